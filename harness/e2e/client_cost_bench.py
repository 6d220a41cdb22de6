#!/usr/bin/env python3
"""Compares the cost of client programs: client_cost_bench.py ASSAY DESCRIPTION DESCRIPTION...

Runs each description under the same faults, and prints its client programs' number, CPU time and
peak memory, and the ratios to the first. Needs root, to read the memory of the run's processes.
"""
import json
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path

RUN = ["--nodes", "3", "--nemesis", "partition,pause,kill", "--rate", "300", "--time-limit", "20s",
       "--seed", "1"]


def client_memory(out: str, script: str) -> dict[str, int]:
    """The proportional set size in KiB of each client program of the run in `out`, by pid."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError, IndexError):  # it has ended
            if script in (process / "cmdline").read_text(errors="replace") and \
                    str((process / "cwd").readlink()).startswith(out):
                sizes = (process / "smaps_rollup").read_text()
                found[process.name] = int(sizes.split("Pss:")[1].split()[0])
    return found


def measure(assay: str, description: str) -> tuple[float, float, float]:
    client = json.loads(Path(description).read_text())["client"]
    command = client["command"] if isinstance(client, dict) else client
    script = next(Path(word).name for word in command if word.startswith("{bin}"))
    programs: set[str] = set()
    peak = 0
    with tempfile.TemporaryDirectory() as out:
        run = subprocess.Popen([assay, "run", "-q", "--target", description, "--out", out, *RUN])
        while run.poll() is None:
            sizes = client_memory(out, script)
            programs.update(sizes)
            peak = max(peak, sum(sizes.values()))
            time.sleep(0.25)
        with open(f"{out}/latest/history.jsonl") as history:
            usage = [json.loads(line)["value"] for line in history if '"f":"usage"' in line]
    cpu = max(line.get("clients", 0) for line in usage)
    return len(programs), cpu / 1e9, peak / 1024


def main(assay: str, *descriptions: str) -> None:
    costs = [measure(assay, description) for description in descriptions]
    for description, (programs, cpu, memory) in zip(descriptions, costs):
        print(f"{description}: {programs} programs, {cpu:.1f} CPU s ({cpu / costs[0][1]:.2f}), "
              f"{memory:.0f} MiB ({memory / costs[0][2]:.2f})")


if __name__ == "__main__":
    main(*sys.argv[1:])
