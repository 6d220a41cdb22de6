"""Clients append to a list under a lock. If the lock excludes, no append is lost."""
from random import Random
from typing import Any

from assay_workload import Op, Violation, Workload, serve


class LockedList(Workload):
    def next(self, random: Random, index: int) -> tuple[str, Any]:
        return ("locked-append", index) if random.random() < 0.5 else ("items", None)

    def check(self, history: list[Op]) -> None:
        appends = [op for op in history if op.f == "locked-append" and op.type == "ok"]
        reads = [op for op in history if op.f == "items" and op.type == "ok"]
        for read in reads:
            for append in appends:
                if append.end < read.start and append.value not in read.result:
                    raise Violation(f"Lost update: {append.value} was appended under the lock, "
                                    "but a later read lacks it.", append, read)


serve(LockedList)
