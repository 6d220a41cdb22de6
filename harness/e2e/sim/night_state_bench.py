#!/usr/bin/env python3
"""night_state_bench.py ASSAY PROFILE BUG...: which of eight simulated nights find each bug.

It prints the nights' exit codes without and with --state.
"""
import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

ASSAY, PROFILE, *BUGS = sys.argv[1:]


def nights(bug: str, with_state: bool) -> str:
    with tempfile.TemporaryDirectory() as folder:
        command = [ASSAY, "certify", "--backend=sim", f"--profile={PROFILE}", "--jobs=1",
                   "--fail-fast", f"--set=sim.bug={bug}", f"--out={folder}"]
        if with_state:
            command.append(f"--state={folder}/state.json")
        return " ".join(str(subprocess.run([*command, f"--seed={seed}"], capture_output=True)
                            .returncode) for seed in range(1, 9))


with ThreadPoolExecutor(os.cpu_count()) as pool:
    for line in pool.map(lambda bug: f"{bug}: {nights(bug, False)} | {nights(bug, True)}", BUGS):
        print(line, flush=True)
