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


def _is_atom(item: Any) -> bool:
    return type(item) in (object, bool, float, bytes) or type(item) in _OWN_KEYS or callable(item)


def _contents(item: Any) -> list[Any]:
    """Of an object, as pickle sees them."""
    return [list(p) if isinstance(p, Iterator) else p for p in item.__reduce_ex__(4)[1:]]


def _frozen(item: Any, sentinels: dict[int, Any], pairs: Callable[[Any], Hashable]) -> Hashable:
    """Is equal for items of equal types and contents. `pairs` collects those of a dict."""
    kind = type(item)
    if kind is dict:
        return pairs([(k if type(k) in _OWN_KEYS else _frozen(k, sentinels, pairs),
                       v if type(v) in _OWN_KEYS else _frozen(v, sentinels, pairs))
                      for k, v in item.items()])
    if kind in (list, tuple, set, frozenset):
        parts = [p if type(p) in _OWN_KEYS else _frozen(p, sentinels, pairs) for p in item]
        return kind, tuple(parts) if kind in (list, tuple) else frozenset(parts)
    if kind is object:
        sentinels[id(item)] = item
    if _is_atom(item):
        return kind, item
    contents = dict(item) if kind in (Counter, defaultdict) else _contents(item)
    return kind, _frozen(contents, sentinels, pairs)


def _frozen_cycle(state: Any, sentinels: dict[int, Any]) -> Hashable:
    """The same for a state in which a part points back at its owner; None for any other."""
    seen: dict[int, tuple[int, Any]] = {}  # keeps each item alive, so that its id stays its own
    owners: set[int] = set()
    has_cycle = False

    def freeze(item: Any) -> Hashable:
        nonlocal has_cycle
        kind = type(item)
        if _is_atom(item):
            return _frozen(item, sentinels, tuple)
        if id(item) in seen:
            has_cycle |= id(item) in owners
            return seen[id(item)][0]
        if kind not in (tuple, frozenset):
            seen[id(item)] = len(seen), item
        owners.add(id(item))
        is_plain = kind in (list, tuple, set, frozenset)
        parts = [*map(freeze, item.items() if kind is dict
                      else item if is_plain else _contents(item))]
        owners.discard(id(item))
        return kind, frozenset(parts) if kind in (set, frozenset) else tuple(parts)

    frozen = freeze(state)
    return frozen if has_cycle else None


class _Unpicklable:
    def __init__(self, state: Any, sentinels: dict[int, Any]) -> None:
        self.sentinels, self.state = sentinels, state
        self.state = self.copy()

    def copy(self) -> Any:
        from copy import deepcopy
        return deepcopy(self.state, dict(self.sentinels))


def _stored(state: Any, sentinels: dict[int, Any]) -> Any:
    try:
        return _Unpicklable(state, sentinels) if sentinels else pickle.dumps(state)
    except (pickle.PicklingError, AttributeError):
        return _Unpicklable(state, sentinels)


def _copy(kept: Any) -> Any:
    if type(kept) is bytes:
        return pickle.loads(kept)
    return kept.copy() if type(kept) is _Unpicklable else kept


class States:
    """Keeps each distinct state once. A model gets copies, so it may change them.

    Unless `ordered`, states that differ only in the order of a dict count as one, which saves much
    of a search. The latest of those forms are kept too, to test that the model treats them alike.
    """

    def __init__(self, initial: Any, ordered: bool = False) -> None:
        self._pairs: Callable[[Any], Hashable] = tuple if ordered else frozenset
        self._kept: list[Any] = []
        self._numbers: dict[Hashable, int] = {}
        self._forms: dict[Hashable, tuple[int, Any]] = {}  # by contents in their order
        self._latest: dict[int, tuple[Any, Any]] = {}
        self._may_cycle = _frozen_cycle(initial, {}) is not None
        self.number_of(initial)

    def copy_of(self, number: int) -> Any:
        return _copy(self._kept[number])

    def other_forms(self, number: int) -> list[Any]:
        """Copies of the last two forms in which the state came, if it has several."""
        return [*map(_copy, self._latest.get(number, ()))]

    def number_of(self, state: Any) -> int:
        new = len(self._kept)
        if type(state) in _OWN_KEYS:
            number = self._numbers.setdefault(state, new)
            if number == new:
                self._kept.append(state)
            return number
        sentinels: dict[int, Any] = {}
        key = _frozen_cycle(state, sentinels) if self._may_cycle else None
        if key is None:
            try:
                key = text = marshal.dumps(state, 2)  # this version ignores the identity of objects
            except ValueError:
                return self._number_of_object(state)
            if 123 in text or 60 in text or 62 in text:  # the codes of dicts and sets
                return self._number_of_form(text, state)
        number = self._numbers.setdefault(key, new)
        if number == new:
            self._kept.append(_stored(state, sentinels))
        return number

    def _number_of_object(self, state: Any) -> int:
        try:
            return self._number_of_form(_frozen(state, {}, tuple), state)
        except RecursionError:
            if self._may_cycle:
                raise
        self._may_cycle = True
        return self.number_of(state)

    def _number_of_form(self, form: Hashable, state: Any) -> int:
        if (known := self._forms.get(form)) is None:
            sentinels: dict[int, Any] = {}
            contents = _frozen(state, sentinels, self._pairs)
            number = self._numbers.setdefault(contents, len(self._kept))
            known = self._forms[form] = number, _stored(state, sentinels)
            if number == len(self._kept):
                self._kept.append(known[1])
        number, kept = known
        last = self._latest[number][1] if number in self._latest else self._kept[number]
        if kept is not last:
            self._latest[number] = last, kept
        return number


class Search:
    """Looks for a linearization, which Assay verifies (docs/internals/algorithms.md).

    A node is a rank, its detours, the open operations, the number of invoked ones, and a path.
    """

    def __init__(self, operations: list[int], step: Callable[[int, int], list[int]],
                 by_call: bool = False) -> None:
        self._by_call = by_call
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
        return {"more": bool(self._heap), "rejected": self._rejected}

    def _visit(self, detours: int, pending: list[int], invoked: int, path: Any) -> list[int] | None:
        """Takes what leaves the state as it is at once, and branches on the rest."""
        starts, ends, answers = self._starts, self._ends, self._answers
        taken, state, _ = path
        pending = [op for op in pending if op != taken]
        if (node := (state, invoked, *pending)) in self._seen:
            return None
        self._seen.add(node)
        deadline, left, unchanged = _NEVER, [], [state]
        fitting: list[int] = []
        pending.reverse()
        while pending or starts[invoked] < deadline:
            if pending:
                op = pending.pop()
            else:
                op, invoked = invoked, invoked + 1
            if (states := answers[op].get(state)) is None:
                states = answers[op][state] = self._step(state, self._calls[op])
            if states != unchanged or (self._by_call and fitting):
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
        if not self._by_call:
            fitting.sort(key=ends.__getitem__)
        for op in fitting:
            count = detours + (op != fitting[0])
            for after in answers[op][state]:
                self._pushed += 1
                rank = ((count * _DETOUR - deadline) << 32) - self._pushed
                heappush(self._heap, (rank, count, left, invoked, (op, after, path)))
        return None
