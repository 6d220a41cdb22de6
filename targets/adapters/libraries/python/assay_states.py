"""Private to assay_workload: numbers for a model's states, and a search among them."""
import marshal
import pickle
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterator
from heapq import heappop, heappush
from typing import Any

_OWN_KEYS = frozenset({str, int, type(None)})
_NEVER = 2**31 - 1  # the end of an operation that may never take effect
_DETOUR = 20  # what one costs, in events


def _frozen(item: Any, sentinels: dict[int, Any]) -> Hashable:
    """Is equal for items of equal types and contents, whatever the order in a dict or set."""
    kind = type(item)
    if kind is dict:
        return frozenset([(k if type(k) in _OWN_KEYS else _frozen(k, sentinels),
                           v if type(v) in _OWN_KEYS else _frozen(v, sentinels))
                          for k, v in item.items()])
    if kind in (list, tuple, set, frozenset):
        parts = [part if type(part) in _OWN_KEYS else _frozen(part, sentinels) for part in item]
        return kind, tuple(parts) if kind in (list, tuple) else frozenset(parts)
    if kind is object:
        sentinels[id(item)] = item
    if kind in (object, bool, float, bytes) or kind in _OWN_KEYS or callable(item):
        return kind, item
    if kind in (Counter, defaultdict):
        return kind, _frozen(dict(item), sentinels)
    reduced = item.__reduce_ex__(4)[1:]
    return kind, _frozen([list(p) if isinstance(p, Iterator) else p for p in reduced], sentinels)


class _Unpicklable:
    def __init__(self, state: Any, sentinels: dict[int, Any]) -> None:
        self.sentinels, self.state = sentinels, state
        self.state = self.copy()

    def copy(self) -> Any:
        from copy import deepcopy
        return deepcopy(self.state, dict(self.sentinels))


class States:
    """Keeps each distinct state once. A model gets copies, so it may change them."""

    def __init__(self) -> None:
        self._kept: list[Any] = []
        self._numbers: dict[Hashable, int] = {}

    def copy_of(self, number: int) -> Any:
        kept = self._kept[number]
        if type(kept) is bytes:
            return pickle.loads(kept)
        return kept.copy() if type(kept) is _Unpicklable else kept

    def number_of(self, state: Any) -> int:
        new = len(self._kept)
        if type(state) in _OWN_KEYS:
            number = self._numbers.setdefault(state, new)
            if number == new:
                self._kept.append(state)
            return number
        try:
            key = marshal.dumps(state, 2)  # this version ignores the identity of objects
        except ValueError:
            return self._number_by_contents(state)
        number = self._numbers.setdefault(key, new)
        if number != new:
            return number
        if 123 in key or 60 in key or 62 in key:  # the codes of dicts and sets
            number = self._numbers[key] = self._number_by_contents(state)
        else:
            self._kept.append(pickle.dumps(state))
        return number

    def _number_by_contents(self, state: Any) -> int:
        sentinels: dict[int, Any] = {}
        number = self._numbers.setdefault(_frozen(state, sentinels), len(self._kept))
        if number == len(self._kept):
            try:
                kept = _Unpicklable(state, sentinels) if sentinels else pickle.dumps(state)
            except (pickle.PicklingError, AttributeError):
                kept = _Unpicklable(state, sentinels)
            self._kept.append(kept)
        return number


class Search:
    """Looks for a linearization, which Assay verifies (docs/internals/algorithms.md).

    A node is a rank, its detours, the open operations, the number of invoked ones, and a path.
    """

    def __init__(self, operations: list[int], step: Callable[[int, int], list[int]]) -> None:
        self._calls, self._ends = operations[0::3], operations[2::3]
        self._starts = [*operations[1::3], _NEVER]
        answers: dict[int, dict[int, list[int]]] = {}
        self._answers = [answers.setdefault(call, {}) for call in self._calls]
        self._step = step
        self._heap: list[tuple[int, int, list[int], int, Any]] = [(0, 0, [], 0, (-1, 0, None))]
        self._pushed = self._furthest = 0
        self._seen: set[tuple[int, ...]] = set()
        self._rejected = False

    def run(self, nodes: int) -> dict[str, Any]:
        while self._heap and nodes > 0:
            nodes -= 1
            if (order := self._visit(*heappop(self._heap)[1:])) is not None:
                return {"order": order, "rejected": self._rejected}
        return {"more": bool(self._heap)}

    def _visit(self, detours: int, pending: list[int], invoked: int, path: Any) -> list[int] | None:
        """Takes what leaves the state as it is at once, and branches on the rest."""
        starts, ends, answers = self._starts, self._ends, self._answers
        taken, state, _ = path
        pending = [op for op in pending if op != taken]
        if (node := (state, invoked, *pending)) in self._seen:
            return None
        self._seen.add(node)
        deadline, left, fitting, unchanged = _NEVER, [], [], [state]
        pending.reverse()
        while pending or starts[invoked] < deadline:
            if pending:
                op = pending.pop()
            else:
                op, invoked = invoked, invoked + 1
            if (states := answers[op].get(state)) is None:
                states = answers[op][state] = self._step(state, self._calls[op])
            if states != unchanged:
                if states:
                    fitting.append(op)
                elif ends[op] != _NEVER:
                    self._rejected = True
            elif ends[op] != _NEVER:
                path = (op, state, path)
                continue
            left.append(op)
            if ends[op] < deadline:
                deadline = ends[op]
        if deadline == _NEVER:
            order: list[int] = []
            while path[2]:
                op, state, path = path
                order += (state, op)
            return order[::-1]
        if deadline > self._furthest:
            self._furthest, detours = deadline, 0
        fitting.sort(key=ends.__getitem__)
        for op in fitting:
            count = detours + (op != fitting[0])
            for after in answers[op][state]:
                self._pushed += 1
                rank = ((count * _DETOUR - deadline) << 32) - self._pushed
                heappush(self._heap, (rank, count, left, invoked, (op, after, path)))
        return None
