#!/usr/bin/env python3
"""Times `assay check` with Go and Python models as whole processes, beside another checker."""
import argparse
import copy
import json
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from random import Random
from typing import Any, Iterator

HERE = Path(__file__).resolve().parent
LIBRARIES = HERE.parents[2] / "targets/adapters/libraries"
sys.path.append(str(LIBRARIES / "python"))
from models import MODELS  # noqa: E402

# The keys, the operations of each, and its clients.
SIZES = {"versioned": (200, 200, 10), "accounts": (1, 20_000, 10), "queue": (20, 200, 10)}


def argument(model: str, draw: Random, state: Any, unique: int) -> list[int]:
    if model == "accounts":
        return [*draw.sample(range(5), 2), draw.randint(1, 5)]
    return [unique, state[1]] if model == "versioned" else [unique]


def key_events(model: str, key: int) -> Iterator[dict[str, Any]]:
    """Each operation takes effect at some step between its invocation and its completion."""
    draw, (_, left, clients) = Random(key), SIZES[model]
    state, step = copy.deepcopy(MODELS[model])
    running: dict[int, dict[str, Any]] = {}
    while left or running:
        client = draw.randrange(clients)
        op = running.get(client)
        if op is None and left:
            left -= 1
            # With a long queue, neither Assay nor Porcupine reaches a verdict.
            gets = draw.random() < 0.5 or (model == "queue" and len(state) >= 4)
            f, value = ("get", None) if gets else ("put", argument(model, draw, state, left))
            running[client] = dict(process=client, type="invoke", f=f, key=f"k{key}", value=value)
            yield running[client]
        elif op and op["type"] == "invoke":
            state, op["value"] = step(state, op["f"], op["value"])
            op["type"] = "ok"
        elif op:
            yield running.pop(client)


def measure(command: list[Any]) -> tuple[float, int]:
    start = time.monotonic()
    code = subprocess.run(command, stdout=subprocess.DEVNULL).returncode
    return time.monotonic() - start, code


def compare(args: argparse.Namespace, folder: Path, model: str, history: Path) -> bool:
    """False if the checkers disagree, or one reaches no verdict."""
    commands = {"reference": [args.reference, model, history]} if args.reference else {}
    for language, program in (("Go", [folder / "client"]),
                              ("Python", [Path(sys.executable), HERE / "models.py"])):
        script = folder / language
        script.write_text(f"#!/bin/sh\nexec {shlex.join(map(str, program))} {model}\n")
        script.chmod(0o755)
        commands[language] = [args.assay, "check", history, "--model", script]
    rounds = [[measure(command) for command in commands.values()] for _ in range(args.rounds)]
    times = [statistics.median(seconds for seconds, _ in runs) for runs in zip(*rounds)]
    codes = {code for runs in rounds for _, code in runs}
    print(history.stem, *(f"{name} {seconds:.3f} s ({seconds / times[0]:.1f})"
                          for name, seconds in zip(commands, times)), codes, sep="\t", flush=True)
    return codes in ({0}, {1})


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("assay")
    parser.add_argument("kv", nargs="*", type=Path, help="Porcupine's key-value histories")
    parser.add_argument("--reference", help="gets a model's name and a file, and exits 0 or 1")
    parser.add_argument("--rounds", type=int, default=3)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(shutil.copytree(HERE, Path(name, "client")))
        shutil.copytree(LIBRARIES / "go", folder / "assay")
        (folder / "go.mod").write_text("module client\ngo 1.19\n")
        subprocess.run(["go", "build"], cwd=folder, check=True)
        agreed = [compare(args, folder, "kv", history) for history in args.kv]
        for model, (keys, _, _) in SIZES.items():
            history = folder / f"{model}.jsonl"
            history.write_text("".join(json.dumps(event) + "\n" for key in range(keys)
                                       for event in key_events(model, key)))
            agreed.append(compare(args, folder, model, history))
    return 0 if all(agreed) else 1


if __name__ == "__main__":
    sys.exit(main())
