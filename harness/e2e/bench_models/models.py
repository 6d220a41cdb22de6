"""models.py NAME: the models of workload_program_bench.py. Each returns (new state, result)."""
import sys
from typing import Any, Callable

from assay_workload import Workload, serve


def kv(text: str, f: str, value: Any) -> tuple[Any, Any]:
    if f == "get":
        return text, text
    return (value if f == "put" else text + value), value


def versioned(state: tuple[int, int], f: str, value: Any) -> tuple[Any, Any]:
    if f == "get":
        return state, state
    return ((value[0], state[1] + 1), [1]) if value[1] == state[1] else (state, [0])


def accounts(balances: list[int], f: str, value: Any) -> tuple[Any, Any]:
    if f == "get":
        return balances, list(balances)
    source, target, amount = value
    if balances[source] < amount:
        return balances, [0]
    balances[source] -= amount
    balances[target] += amount
    return balances, [1]


def queue(items: list[int], f: str, value: Any) -> tuple[Any, Any]:
    return (items[1:], items[:1]) if f == "get" else (items + value, [])


MODELS: dict[str, tuple[Any, Callable[[Any, str, Any], tuple[Any, Any]]]] = {
    "kv": ("", kv), "versioned": ((0, 0), versioned), "accounts": ([10] * 5, accounts),
    "queue": ([], queue)}

if __name__ == "__main__":
    initial, step = MODELS[sys.argv[1]]
    serve(type("Model", (Workload,), {"initial": initial, "step": staticmethod(step)}))
