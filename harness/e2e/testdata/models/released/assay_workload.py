"""Assay's protocol for workload programs, for Python 3.10 and later (docs/own-workloads.md).

Subclass Workload with `next`, and with `step`, `check` or both. Pass the class to serve().
"""
import faulthandler
import inspect
import json
import signal
import sys
from dataclasses import dataclass
from random import Random
from typing import Any

Json = dict[str, Any]

ANY = object()  # as the result of a step: whatever the store returned


@dataclass(frozen=True)
class Op:
    """An operation in a history. `a.end < b.start` if `a` completed before `b` was invoked."""

    id: int
    process: int
    f: str
    value: Any
    type: str  # "ok", "fail", or "info" if the outcome is unknown
    result: Any  # None unless it is ok
    start: int
    end: float  # infinite for an unknown outcome, which may take effect at any later time
    final: bool  # it belongs to the reads after the last fault


class Violation(Exception):
    """What `check` raises: a sentence, and the operations that show it."""

    def __init__(self, text: str, *witness: Op) -> None:
        super().__init__(text)
        self.witness = witness


class Workload:
    initial: Any = None  # the state of a new key; states, values and results are JSON
    observers: list[str] = []  # speeds up `assay check` of a history that Assay did not record

    def next(self, random: Random, index: int) -> tuple[str, Any]:
        """Draws the name and value of an operation. `index` counts those of a key, from 1."""
        raise NotImplementedError("a workload needs the method next")

    def step(self, state: Any, f: str, value: Any) -> Any:
        """Returns (new state, result), or None if the operation cannot succeed in this state.

        To allow several outcomes, yield each pair instead.
        """
        raise NotImplementedError

    def check(self, history: list[Op]) -> None:
        """Raises Violation if the operations of one key, in order of invocation, are wrong."""
        raise NotImplementedError


def _outcome(pair: Any) -> Json:
    if not isinstance(pair, tuple) or len(pair) != 2:
        raise TypeError(f"step: expected a tuple (state, result), found {pair!r}")
    return {"state": pair[0]} if pair[1] is ANY else {"state": pair[0], "result": pair[1]}


def _step(workload: Workload, request: Json) -> Json:
    made = workload.step(request["state"], request["f"], request["value"])
    if inspect.isgenerator(made):  # copied, because it may go on to change what it has yielded
        return {"outcomes": [json.loads(json.dumps(_outcome(pair))) for pair in made]}
    return {"outcomes": [] if made is None else [_outcome(made)]}


def _draw(workload: Workload, request: Json) -> Json:
    random, first = Random(request["seed"]), request["first"]
    return {"operations": [workload.next(random, first + i) for i in range(request["count"])]}


def _check(workload: Any, request: Json) -> Json:
    defaults: Json = {"end": float("inf")}
    try:
        returned = workload.check([Op(**{**defaults, **op}) for op in request["history"]])
    except Violation as violation:
        return {"violation": str(violation), "witness": [op.id for op in violation.witness]}
    if returned is not None:  # `return False` must not pass
        raise TypeError(f"check: expected it to raise Violation or return None, found {returned!r}")
    return {"violation": None}


def _describe(workload: Workload, request: Json) -> Json:
    return {"initial": workload.initial, "observers": workload.observers,
            "step": type(workload).step is not Workload.step,
            "check": type(workload).check is not Workload.check}


def serve(new_workload: type[Workload]) -> None:
    """Answers requests until the input ends. From here on, print() goes to standard error."""
    output, sys.stdout = sys.stdout, sys.stderr
    faulthandler.register(signal.SIGQUIT)  # Assay sends it to a program that hangs
    workload = new_workload()
    answers = {"describe": _describe, "draw": _draw, "step": _step, "check": _check}
    for line in sys.stdin.buffer:
        request = json.loads(line)
        output.write(json.dumps(answers[request["ask"]](workload, request)) + "\n")
        output.flush()
