"""A Redis sorted set, modelled as a map from members to scores."""
from random import Random
from typing import Any

from assay_workload import Workload, serve


class SortedSet(Workload):
    initial: dict[str, int] = {}

    def next(self, random: Random, index: int) -> tuple[str, Any]:
        # Few members and scores cause ties, and keep the search small.
        entry = [random.choice("abcd"), random.randint(1, 5)]
        return random.choice([("zadd", entry), ("zincrby", entry),
                              ("zpopmin", None), ("zrange", None)])

    def step(self, state: dict[str, int], f: str, value: Any) -> tuple[dict[str, int], Any]:
        ranked = sorted(state.items(), key=lambda entry: (entry[1], entry[0]))
        if f == "zrange":
            return state, ranked
        if f == "zpopmin":
            return dict(ranked[1:]), ranked[:1]
        member, score = value
        if f == "zadd":
            return {**state, member: score}, int(member not in state)
        score += state.get(member, 0)
        return {**state, member: score}, score


serve(SortedSet)
