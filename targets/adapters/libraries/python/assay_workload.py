"""Assay's protocol for workload programs, for Python 3.10 and later (docs/own-workloads.md).

Subclass Workload with `next`, and with a model (`step` or `next_states`), `check` or both. Pass the
class to serve().
"""
import faulthandler
import gc
import inspect
import json
import marshal
import os
import signal
import sys
from collections.abc import Callable, Hashable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from random import Random
from types import GeneratorType
from typing import Any, TextIO

from assay_states import Search, States

Json = dict[str, Any]

ANY = object()  # matches a whole result, or a part of one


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
    key: str = ""  # only if the keys are shared
    start_time: float = 0.0  # in seconds; `start` and `end` are only positions in the history
    end_time: float = float("inf")


@dataclass(frozen=True)
class Fault:
    """From when it was asked for until it was healed, on the clock of `Op.start_time`."""

    kind: str
    effect: str
    nodes: list[str]
    start_time: float
    end_time: float


def _json_key(key: Any) -> str:
    return key if isinstance(key, str) else json.dumps(key)


def _matches(expected: Any, found: Any) -> bool:
    """Compares as JSON does, for which a tuple is a list and True is not 1."""
    if expected is None or isinstance(expected, (str, int, float)):
        return bool(expected == found) and isinstance(expected, bool) == isinstance(found, bool)
    if isinstance(expected, (list, tuple)):
        return (type(found) is list and len(found) == len(expected)
                and all(map(_matches, expected, found)))
    if isinstance(expected, dict):
        if type(found) is not dict or len(found) != len(expected):
            return False
        for key, member in expected.items():
            name = _json_key(key)
            if name not in found or not _matches(member, found[name]):
                return False
        return True
    if expected is not ANY:
        raise TypeError(f"expected a result of JSON's types or ANY, found {expected!r}")
    return True


def _shown(result: Any) -> str:
    text = json.dumps(result, ensure_ascii=False, separators=(",", ":"),
                      default=lambda item: "\0any" if item is ANY else repr(item))
    return text.replace(json.dumps("\0any"), "ANY")


class Call:
    """An operation as a model sees it.

    If its outcome is `unknown`, `result` is None, and a model says what the call does if it takes
    effect. Assay also considers that it never does.
    """

    def __init__(self, members: Json) -> None:
        self.f: str = members["f"]
        self.key: str = members.get("key", "")
        self.process: int = members.get("process", 0)
        self.value: Any = members["value"]
        self.result: Any = members.get("result")
        self.unknown = "result" not in members
        self._expected: list[str] | None = None  # collected for a witness

    def returned(self, expected: Any) -> bool:
        """Whether the result matches this one, or is unknown. A witness shows what was expected."""
        if self._expected is not None:
            self._expected.append(_shown(expected))
        return self.unknown or expected is ANY or _matches(expected, self.result)


class Violation(Exception):
    """What `check` raises: a sentence, and the operations that show it."""

    def __init__(self, text: str, *witness: Op) -> None:
        super().__init__(text)
        self.witness = witness


class Workload:
    initial: Any = None  # the state of a new key: any object that can be copied
    observers: list[str] = []  # speeds up `assay check` of a history that Assay did not record
    shared_keys = False  # True: all keys have one state
    run_faults: list[Fault] = []  # those of the whole history, for `check`

    def next(self, random: Random, index: int) -> tuple[str, Any]:
        """Draws the name and value of an operation. `index` counts those of a key, from 1."""
        raise NotImplementedError("a workload needs the method next")

    def next_after(self, random: Random, index: int, earlier: list[Call]) -> tuple[str, Any]:
        """Instead of `next`. `earlier` has this client's calls on the key that did not fail."""
        return self.next(random, index)

    def next_states(self, state: Any, call: Call) -> Iterable[Any] | None:
        """Yields each state that the call may lead to, or returns a list of them.

        There is none if the call cannot have had its result. Use this or `step`.
        """
        raise NotImplementedError

    def step(self, state: Any, f: str, value: Any) -> Any:
        """Returns (new state, result), or None if the operation cannot succeed in this state.

        To allow several outcomes, yield each pair instead. A further parameter named `result` gets
        the actual one, which is None if the outcome is unknown.
        """
        raise NotImplementedError

    def partition_of_call(self, call: Call) -> Hashable:
        """Takes the place of keys: calls for which it returns the same share a state."""
        raise NotImplementedError

    def describe_call(self, call: Call) -> str:
        """Words a call for a witness."""
        raise NotImplementedError

    def check(self, history: list[Op]) -> None:
        """Raises Violation if the operations of one key, in order of invocation, are wrong."""
        raise NotImplementedError


def _overrides(workload: Workload, method: str) -> bool:
    return getattr(type(workload), method) is not getattr(Workload, method)


def _pairs(generator: Any) -> Iterator[Any]:
    if (returned := (yield from generator)) is not None:
        yield returned


def _states(made: Any) -> Iterator[Any]:
    if isinstance(made, GeneratorType):
        made = yield from made
    if not isinstance(made, list) and made is not None:
        raise TypeError(f"next_states: expected a list of states, found {made!r}")
    yield from made or ()


class _Model:
    """A workload's model, with states and calls as numbers."""

    def __init__(self, workload: Any) -> None:
        self.workload = workload
        # An older program may have a helper of this name.
        self.predicts = _overrides(workload, "step") or not _overrides(workload, "next_states")
        self.passes_result = "result" in list(inspect.signature(workload.step).parameters)[3:]
        self.sees_results = self.passes_result or not self.predicts
        self.calls: list[tuple[Call, bytes | None]] = []
        self.needs_order = False  # of a dict

    def add_calls(self, request: Json) -> Json:
        if request["reset"]:
            self.calls, self.search = [], Search([], self.step)
            self.states = States(self.workload.initial, self.needs_order)
        for call in map(Call, request["calls"]):
            can_change = (isinstance(call.value, (list, dict))
                          or self.sees_results and isinstance(call.result, (list, dict)))
            original = marshal.dumps((call.value, call.result)) if can_change else None
            self.calls.append((call, original))
        return {}

    def step(self, number: int, call_number: int, form: Any = None) -> list[int]:
        call, original = self.calls[call_number]
        if original:
            call.value, call.result = marshal.loads(original)
        state = self.states.copy_of(number) if form is None else form
        try:
            if self.predicts:
                return self._step_with_pairs(state, call)
            made = self.workload.next_states(state, call)
            return [*map(self.states.number_of, made if type(made) is list else _states(made))]
        except Exception:
            outcome = "unknown" if call.unknown else f"{call.result!r:.200}"
            print(f"At {call.f} {call.value!r:.200}, whose result is {outcome},",
                  f"in the state {self.states.copy_of(number)!r:.200}:")
            raise

    def _step_with_pairs(self, state: Any, call: Call) -> list[int]:
        if self.passes_result:
            made = self.workload.step(state, call.f, call.value, result=call.result)
        else:
            made = self.workload.step(state, call.f, call.value)
        numbers = []
        for pair in _pairs(made) if type(made) is GeneratorType else () if made is None else [made]:
            if not isinstance(pair, tuple) or len(pair) != 2:
                raise TypeError(f"step: expected a tuple (state, result), found {pair!r}")
            if call.returned(pair[1]):
                numbers.append(self.states.number_of(pair[0]))
        return numbers

    def steps(self, request: Json) -> Json:
        answers: list[int | list[int]] = []
        for number, call in zip(request["steps"][0::2], request["steps"][1::2]):
            forms = [] if self.needs_order else self.states.other_forms(number)
            states = self.step(number, call)
            if any(set(self.step(number, call, form)) != set(states) for form in forms):
                self.needs_order = True
                return {"again": True}
            answers.append(states[0] if len(states) == 1 else states or -1)
        return {"states": answers}

    def show(self, request: Json) -> Json:
        results: list[str] = []
        if "call" in request:
            call = self.calls[request["call"]][0]
            call._expected = results
            self.step(request["state"], request["call"])
            call._expected = None
        state = self.states.copy_of(request["state"])
        if " object at 0x" in repr(state):
            state = getattr(state, "__dict__", state)
        return {"state": repr(state), "results": results}

    def continue_search(self, request: Json) -> Json:
        if "operations" in request:
            self.search = Search(request["operations"], self.step, request.get("by_call", False))
        return self.search.run(request["nodes"])


def _draw(workload: Workload, request: Json) -> Json:
    random, first = Random(request["seed"]), request["first"]
    earlier = [Call(call) for call in request.get("earlier", [])]
    return {"operations": [workload.next_after(random, first + i, earlier)
                           for i in range(request["count"])]}


def _check(workload: Any, request: Json) -> Json:
    def time(seconds: float | None) -> float:
        return float("inf") if seconds is None else seconds

    ops: list[Json] = [{"end": time(None), **op} for op in request["history"]]
    for op, (start, end) in zip(ops, request.get("times", [])):
        op.update(start_time=start, end_time=time(end))
    workload.run_faults = [
        Fault(one["kind"], one["effect"], one["nodes"], one["start_time"], time(one["end_time"]))
        for one in request.get("faults", [])]
    try:
        returned = workload.check([Op(**op) for op in ops])
    except Violation as violation:
        return {"violation": str(violation), "witness": [op.id for op in violation.witness]}
    if returned is not None:  # `return False` must not pass
        raise TypeError(f"check: expected it to raise Violation or return None, found {returned!r}")
    return {"violation": None}


def _partition(workload: Workload, request: Json) -> Json:
    parts: dict[Hashable, list[int]] = {}
    for position, call in enumerate(request["calls"]):
        parts.setdefault(workload.partition_of_call(Call(call)), []).append(position)
    return {"parts": [*parts.values()]}


def _describe(workload: Workload, model: _Model) -> Json:
    names: Any = workload.observers
    return {"step": _overrides(workload, "step") or _overrides(workload, "next_states"),
            "check": _overrides(workload, "check"), "handles": True, "search": True,
            "sees_results": model.sees_results, "sees_earlier": _overrides(workload, "next_after"),
            "observers": [names] if isinstance(names, str) else list(names),
            "shared_keys": workload.shared_keys,
            "partition": _overrides(workload, "partition_of_call"),
            "word": _overrides(workload, "describe_call")}


def _open_responses() -> TextIO:
    """Assay offers a pipe, because any library may write to standard output."""
    output, sys.stdout = sys.stdout, sys.stderr
    with suppress(OSError):
        if os.readlink("/proc/self/fd/4") == os.environ.pop("ASSAY_RESPONSES", None):
            output = open(4, "w", closefd=False)
            os.set_inheritable(4, False)
            print(file=output, flush=True)
    return output


def serve(new_workload: type[Workload]) -> None:
    """Answers requests until the input ends. From here on, print() goes to standard error."""
    printed, output = sys.stdout, _open_responses()
    printed.flush()
    faulthandler.register(signal.SIGQUIT)  # Assay sends it to a program that hangs
    gc.set_threshold(100_000)  # a search keeps most of what it allocates
    workload = new_workload()
    model = _Model(workload)
    answers: dict[str, Callable[[Json], Json]] = {
        "describe": lambda _: _describe(workload, model),
        "draw": lambda request: _draw(workload, request),
        "check": lambda request: _check(workload, request),
        "partition": lambda request: _partition(workload, request),
        "word": lambda request: {"text": workload.describe_call(Call(request["calls"][0]))},
        "calls": model.add_calls, "steps": model.steps, "show": model.show,
        "search": model.continue_search}
    for line in sys.stdin.buffer:
        request = json.loads(line)
        output.write(json.dumps(answers[request["ask"]](request)) + "\n")
        output.flush()
