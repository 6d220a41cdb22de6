#!/usr/bin/env python3
"""A workload for Assay (docs/own-workloads.md): getset writes a value and returns the old one."""
from random import Random
from typing import Any

from assay_workload import Workload, serve


class GetSet(Workload):
    initial = None

    def next(self, random: Random, index: int) -> tuple[str, Any]:
        return ("getset", index) if random.random() < 0.5 else ("read", None)

    def step(self, state: Any, f: str, value: Any) -> tuple[Any, Any]:
        """Returns the new state, and the result that the store must give."""
        return (value if f == "getset" else state), state


serve(GetSet)
