#!/usr/bin/env python3
"""known_failures_bench.py ASSAY PROFILE BUG...: how well a proposed entry holds, in the simulator.

For each planted bug that the first night finds, ten more nights run with the proposed entry and
should exit 0. Then the next bug with another symptom joins it, and should fail the night.
"""
import json
import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ASSAY, PROFILE, *BUGS = sys.argv[1:]
BUGS_MAX = 20


def night(bug: str, seed: int, entry: str = "") -> tuple[int, set[str], str]:
    """The exit code, the new fingerprints and the entry proposed for them."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "known.json").write_text(f"[{entry}]")
        done = subprocess.run(
            [ASSAY, "certify", "--backend=sim", f"--profile={PROFILE}", f"--seed={seed}", "--json",
             "--jobs=1", f"--set=sim.bug={bug}", "--set=sim.invariants=false", f"--out={folder}",
             f"--known-failures={folder}/known.json"], capture_output=True, text=True)
    if not done.stdout:  # such as a bug that cannot be simulated
        print(bug, done.stderr, end="", file=sys.stderr)
        return done.returncode, set(), ""
    new = [group for group in json.loads(done.stdout)["failures"] if group["status"] == "new"]
    proposal = ",".join(group["proposed_entry"] for group in new if group["proposed_entry"])
    return done.returncode, {group["fingerprint"] for group in new}, proposal


def main() -> None:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        first = dict(zip(BUGS, pool.map(lambda bug: night(bug, 1), BUGS)))
        found = [bug for bug in BUGS if first[bug][1]][:BUGS_MAX]
        for index, bug in enumerate(found):
            _, symptoms, entry = first[bug]
            later = list(pool.map(lambda seed: night(bug, seed, entry), range(2, 12)))
            others = [one for one in found[index:] + found if not first[one][1] & symptoms]
            print(bug, "".join(str(code) for code, _, _ in later),
                  *(f"+{one}: {night(f'{bug}+{one}', 1, entry)[0]}" for one in others[:1]),
                  entry, "new:", sorted(name for _, names, _ in later for name in names),
                  flush=True)


main()
