"""A FIFO queue of unique integers.

A `step` model is shorter, but under faults its search tries every order of the unknown offers."""
from itertools import combinations
from random import Random
from typing import Any

from assay_workload import Op, Violation, Workload, serve


class Queue(Workload):
    def next(self, random: Random, index: int) -> tuple[str, Any]:
        return random.choice([("offer", index), ("poll", None), ("items", None)])

    def check(self, history: list[Op]) -> None:
        offers = {op.value: op for op in history if op.f == "offer" and op.type != "fail"}
        unknown_polls = [op for op in history if op.f == "poll" and op.type == "info"]
        # A poll returns a list of at most one item, so both operations show the queue's front.
        views = [op for op in history if op.f != "offer" and op.type == "ok"]
        taken = {item: op for op in views if op.f == "poll" for item in op.result}
        for view in views:
            for item in view.result:
                if item not in offers or view.end < offers[item].start:
                    raise Violation(f"{item} had not been offered.", view)
                poll = taken.get(item, view)
                if poll is not view and (view.f == "poll" or poll.end < view.start):
                    raise Violation(f"{item} had already been taken.", poll, view)
            for a, b in combinations(view.result, 2):
                if a == b or offers[b].end < offers[a].start:
                    raise Violation(f"{a} overtook {b}.", offers[b], offers[a], view)
            # Each item offered before this time must be in the result, or gone.
            due = offers[view.result[0]].start if view.f == "poll" and view.result else view.start
            excuses = sum(op.start < view.end for op in unknown_polls)
            for item, offer in offers.items():
                if offer.end >= due or item in view.result:
                    continue
                if item not in taken and excuses:
                    excuses -= 1
                elif item not in taken or view.end < taken[item].start:
                    raise Violation(f"{item} was lost or skipped.", offer, view)


serve(Queue)
