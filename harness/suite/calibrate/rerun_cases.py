#!/usr/bin/env python3
"""Reruns the test cases of a calibration of the correct store with each planted bug.

A whole calibration spends most of its time in cases that cannot find the bug. This runs the same
specs and seeds, each at most once for a bug, but the likeliest first and several bugs at a time.
See docs/internals/calibrate.md.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from rank_cases import check_bug_names, plant_in_process

LIKELY_CASES = Path(__file__).with_name("likely_cases.json")


def finds(assay: str, spec: Path, bug: str) -> str:
    """Returns the reason of an invalid or blocked run, or an empty string."""
    with tempfile.TemporaryDirectory() as folder:
        command = [assay, "run", str(spec), f"--out={folder}", "--json", "-q"]
        command += plant_in_process(assay, bug, Path(folder, "bin"))
        ran = subprocess.run(command, capture_output=True, text=True, check=False)
        if not 0 <= ran.returncode <= 4:
            sys.exit(f"{spec.stem}, {bug}: exit {ran.returncode}: {ran.stderr.strip()}")
        run = json.loads(Path(folder, "index.jsonl").read_text().splitlines()[-1])
    return f"{run['verdict']}: {run['reason']}" if run["verdict"] in ("invalid", "blocked") else ""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="of `assay calibrate --bug none`")
    parser.add_argument("bugs", nargs="*", help="default: all")
    parser.add_argument("--likely-only", action="store_true", help="try no other cases")
    parser.add_argument("--jobs", type=int, default=7)
    parser.add_argument("--assay", default="assay", help="the program to run")
    args = parser.parse_args()
    check_bug_names(args.assay, args.bugs)
    listed = json.loads(subprocess.check_output([args.assay, "list", "bugs", "--json"]))
    likely = json.loads(LIKELY_CASES.read_text())
    correct = args.folder / "bugs/none"
    records = map(json.loads, (correct / "cells.jsonl").read_text().splitlines())
    cases = list(dict.fromkeys(record["id"] for record in records if record["word"] == "valid"))

    def search(bug: str) -> bool:
        first = [case for case in likely.get(bug, likely["default"]) if case in cases]
        order = dict.fromkeys(first + ([] if args.likely_only else cases))
        for case in order:
            if reason := finds(args.assay, correct / f"specs/{case}.json", bug):
                print(f"{bug}: {case}: {reason:.120}", flush=True)
                return True
        print(f"{bug}: not found in {len(order)} cases", flush=True)
        return False

    bugs = args.bugs or [one["bug"] for one in listed]
    with ThreadPoolExecutor(args.jobs) as pool:
        print(f"found {sum(pool.map(search, bugs))} of {len(bugs)}")


if __name__ == "__main__":
    main()
