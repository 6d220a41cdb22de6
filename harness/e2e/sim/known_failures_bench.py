#!/usr/bin/env python3
"""known_failures_bench.py ASSAY PROFILE BUG...: how well a proposed entry holds, in the simulator.

For each planted bug that the first night finds, up to ten more nights run with the proposed entry
and should exit 0. Then the next bug with another symptom joins it, and should fail the night.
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
INVALID, BLOCKED = 1, 3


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


def trial(bug: str, entry: str, other: str) -> tuple[bool, bool]:
    """Whether the entry passes every night, and whether a night with the other bug too fails."""
    codes = ""
    for seed in range(2, 12):
        code, names, _ = night(bug, seed, entry)
        codes += str(code)
        if code != 0:
            break
    both, _, _ = night(f"{bug}+{other}", 1, entry)
    print(bug, codes, f"+{other}: {both}", entry, "new:", sorted(names), flush=True)
    return code == 0, both in (INVALID, BLOCKED)


def main() -> None:
    cores = os.cpu_count() or 1
    first: dict[str, tuple[set[str], str]] = {}
    with ThreadPoolExecutor(cores) as pool:
        waiting = BUGS
        while waiting and len(first) < BUGS_MAX:
            batch, waiting = waiting[:cores], waiting[cores:]
            for bug, (_, names, entry) in zip(batch, pool.map(lambda one: night(one, 1), batch)):
                if names and len(first) < BUGS_MAX:
                    first[bug] = names, entry

        def other_than(bug: str) -> str:
            found = list(first)
            return next(one for one in found[found.index(bug):] + found
                        if not first[one][0] & first[bug][0])

        results = list(pool.map(lambda bug: trial(bug, first[bug][1], other_than(bug)), first))
    print(f"{sum(holds for holds, _ in results)} of {len(results)} pass every night;",
          f"with a second bug, {sum(fails for _, fails in results)} fail")


main()
