#!/usr/bin/env python3
"""Measures how soon each test case of a profile finds each planted bug.

The simulator's invariants are off, so only what a real run could see counts. Prints, for each bug,
the cases that found it, the fastest first. See docs/internals/measurements.md.
"""

import argparse
import json
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PROFILE_MEMBERS = {"name", "description", "fallback", "with_transactions", "each_token_kind",
                   "each_remaining_fault", "needs_first_fault", "each_listed_workload",
                   "required", "with_actions",
                   "soak_percent", "repetitions", "if_listed"}
REFUSED = 254
Case = dict[str, Any]


@dataclass
class Trial:
    assay: str
    backend: str
    seeds: str
    jobs: int


@dataclass
class Score:
    case: str
    found: int
    runs: int
    seconds: float  # of all runs, on the backend's clock

    def __str__(self) -> str:
        return f"{self.case} {self.found}/{self.runs} ({self.seconds / self.found:.0f} s)"


def plant_in_process(assay: str, bug: str, bin_dir: Path) -> list[str]:
    """Makes a folder whose assay-raft has the bug. Returns the flags that select it."""
    programs = Path(shutil.which(assay) or assay).resolve().parent
    store = [str(programs / "assay-raft-planted")] + ([] if bug == "none" else [f"--bug={bug}"])
    bin_dir.mkdir()
    (bin_dir / "assay-agent").symlink_to(programs / "assay-agent")
    (bin_dir / "assay-raft").write_text(f'#!/bin/sh\nexec {shlex.join(store)} "$@"\n')
    (bin_dir / "assay-raft").chmod(0o755)
    return [f"--bin-dir={bin_dir}"]


def measure(args: Trial, case: Case, bug: str) -> Score:
    """A test case that the store or the backend cannot run has no runs."""
    with tempfile.TemporaryDirectory() as folder:
        spec = Path(folder, "spec.json")
        spec.write_text(json.dumps({k: v for k, v in case.items() if k not in PROFILE_MEMBERS}))
        command = [args.assay, "run", str(spec), f"--backend={args.backend}", f"--out={folder}"]
        command += [f"--seeds={args.seeds}", f"--jobs={args.jobs}", "-q"]
        if args.backend == "sim":
            command += [f"--set=sim.bug={bug}", "--set=sim.invariants=false"]
        else:
            command += plant_in_process(args.assay, bug, Path(folder, "bin"))
        ran = subprocess.run(command, capture_output=True, text=True, check=False)
        if ran.returncode == REFUSED:
            print(f"{case['name']} is left out: {ran.stderr.strip()}", file=sys.stderr)
            return Score(case["name"], 0, 0, 0)
        if not 0 <= ran.returncode <= 4:
            sys.exit(f"{case['name']}, {bug}: exit {ran.returncode}: {ran.stderr.strip()}")
        runs = [json.loads(line) for line in Path(folder, "index.jsonl").read_text().splitlines()]
    found = sum(run["verdict"] in ("invalid", "blocked") for run in runs)
    return Score(case["name"], found, len(runs), sum(run["duration_ms"] for run in runs) / 1000)


def read_cases(path: Path, names: list[str]) -> list[Case]:
    profile = json.loads(path.read_text())
    defaults = profile.get("defaults", {})
    cases = []
    for case in profile["cases"]:
        settings = defaults.get("set", {}) | case.get("set", {})
        if not names or case["name"] in names:
            cases.append(defaults | case | {"set": settings})
    return cases


def check_bug_names(assay: str, bugs: list[str]) -> None:
    """A run refuses an unknown bug as it does a test case that it cannot run."""
    listed = json.loads(subprocess.check_output([assay, "list", "bugs", "--json"]))
    known = {"none"} | {one["bug"] for one in listed}
    for bug in bugs:
        if bug not in known:
            print(f"bugs: expected a name from `assay list bugs`, found {bug!r}", file=sys.stderr)
            sys.exit(REFUSED)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("profile", type=Path)
    parser.add_argument("bugs", nargs="+", help="names from `assay list bugs`, or none")
    parser.add_argument("--case", action="append", default=[], help="default: all cases")
    parser.add_argument("--backend", choices=["sim", "process"], default="sim")
    parser.add_argument("--seeds", default="1..20", metavar="A..B")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--assay", default="assay", help="the program to run")
    args = parser.parse_args()
    check_bug_names(args.assay, args.bugs)
    cases = read_cases(args.profile, args.case)
    trial = Trial(args.assay, args.backend, args.seeds, args.jobs)
    for bug in args.bugs:
        scores = [measure(trial, case, bug) for case in cases]
        finders = sorted((s for s in scores if s.found), key=lambda s: s.seconds / s.found)
        ranking = ", ".join(map(str, finders)) or "not found"
        print(f"{bug} in {sum(s.runs for s in scores)} runs: {ranking}", flush=True)


if __name__ == "__main__":
    main()
