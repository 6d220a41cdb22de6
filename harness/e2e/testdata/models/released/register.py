"""A register with compare-and-set, as a workload program."""
from random import Random
from typing import Any

from assay_workload import ANY, Workload, serve


class Register(Workload):
    observers = ["read"]

    def next(self, random: Random, index: int) -> tuple[str, Any]:
        old, new = random.randrange(5), random.randrange(5)
        return random.choice([("read", None), ("write", new), ("cas", [old, new])])

    def step(self, state: Any, f: str, value: Any) -> Any:
        if f == "cas":
            return (value[1], ANY) if state == value[0] else None
        return (state, state) if f == "read" else (value, ANY)


serve(Register)
