#!/usr/bin/env python3
"""workload_program_bench.py ASSAY MODEL...: how `assay check --model` scales with the history.

Ten clients share a register for 200 operations, of which 1% have an unknown outcome. Exits 1 if ten
times the operations take more than twelve times as long.
"""
import json
import random
import subprocess
import sys
import tempfile
import time
from typing import Any, Iterator


def key_events(key: int, unique: bool) -> Iterator[dict[str, Any]]:
    """Each operation takes effect at some step between its invocation and its completion."""
    draw, state, left = random.Random(key), None, 200
    running: dict[int, dict[str, Any]] = {}
    while left or running:
        client = draw.randrange(10)
        op = running.get(client)
        if op is None and left:
            left -= 1
            new = key * 200 + left if unique else draw.randrange(5)
            f, value = draw.choice([("read", None), ("read", None), ("write", new),
                                    ("cas", [state, new])])
            running[client] = {"process": key * 200 + left, "type": "invoke", "f": f, "key": key,
                               "value": value}
            yield running[client]
        elif op and op["type"] == "invoke":
            op["type"] = "fail" if op["f"] == "cas" and op["value"][0] != state else "ok"
            if op["f"] == "read":
                op["value"] = state
            elif op["type"] == "ok":
                state = op["value"][1] if op["f"] == "cas" else op["value"]
        elif op:
            yield {**running.pop(client), "type": "info" if draw.random() < 0.01 else op["type"]}


def seconds(assay: str, models: list[str], operations: int, unique: bool) -> Iterator[float]:
    with tempfile.NamedTemporaryFile("w", suffix=".jsonl") as file:
        for key in range(operations // 200):
            file.writelines(json.dumps(event) + "\n" for event in key_events(key, unique))
        file.flush()
        for model in models:
            start = time.monotonic()
            subprocess.run([assay, "check", file.name, "--model", model, "--budget", "10m"],
                           check=True, stdout=subprocess.DEVNULL)
            yield time.monotonic() - start


def main() -> int:
    assay, *models = sys.argv[1:]
    worst = 0.0
    for unique in (False, True):
        small, large = (list(seconds(assay, models, size, unique)) for size in (10**5, 10**6))
        for model, short, long in zip(models, small, large):
            print(f"{model}, {'unique' if unique else 'five'} values: 100,000 in {short:.2f} s,",
                  f"1,000,000 in {long:.2f} s ({long / short:.1f} times)", flush=True)
            worst = max(worst, long / short)
    return 1 if worst > 12 else 0


if __name__ == "__main__":
    sys.exit(main())
