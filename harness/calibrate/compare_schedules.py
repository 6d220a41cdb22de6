#!/usr/bin/env python3
"""Compares named sequences with generated episodes on the planted bugs, in the simulator.

Each schedule runs the profile's test cases in their order, until one finds the bug or the simulated
time of one pass with sequences is spent. See docs/internals/measurements.md.
"""

import argparse
import itertools
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from enum import Enum
from functools import cache
from pathlib import Path

from rank_cases import Case, Score, Trial, measure, read_cases


class Schedule(Enum):
    SEQUENCES = "sequences"
    EPISODES = "episodes"
    BOTH = "both"


def lightened(case: Case) -> Case:
    """Large values and high rates take most of the processor's time, under any schedule."""
    kept = {k: v for k, v in case.items() if k not in ("value_bytes", "vary_values")}
    return kept | {"rate": 100}


def scheduled(case: Case, schedule: Schedule) -> Case:
    if schedule is Schedule.SEQUENCES or case.get("sequences") == "none":
        return case
    if "," in case["nemesis"]:
        case = case | {"episodes": "all"}
    return case | {"sequences": "none"} if schedule is Schedule.EPISODES else case


@cache
def run_once(assay: str, case: str, bug: str, seed: int) -> Score:
    return measure(Trial(assay, "sim", f"{seed}..{seed}", 1), json.loads(case), bug)


def search(args: argparse.Namespace, cases: list[Case], bug: str, budget: float) -> Score:
    spent = 0.0
    for runs, case in enumerate(itertools.cycle(cases), 1):
        score = run_once(args.assay, json.dumps(case), bug, args.seed * 1000 + runs)
        spent += score.seconds
        if score.found or spent >= budget:
            break
    return Score(score.case, score.found, runs, spent)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("profile", type=Path)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--assay", default="assay", help="the program to run")
    args = parser.parse_args()
    listed = json.loads(subprocess.check_output([args.assay, "list", "bugs", "--json"]))
    bugs = ["none"] + [one["bug"] for one in listed if one["simulated"] == "yes"]
    cases, budget = list[Case](), 0.0
    for case in map(lightened, read_cases(args.profile, [])):
        if "episodes" in case:
            continue
        score = run_once(args.assay, json.dumps(case), "none", args.seed * 1000 + len(cases) + 1)
        cases += [case] * score.runs
        budget += score.seconds
    print(f"{len(cases)} test cases, {budget:.0f} s for each bug and schedule")

    def compare(bug: str) -> list[Score]:
        scores = [search(args, [scheduled(case, schedule) for case in cases], bug, budget)
                  for schedule in Schedule]
        print(f"{bug}: " + "; ".join(str(s) if s.found else "-" for s in scores), flush=True)
        return scores

    with ThreadPoolExecutor(args.jobs) as pool:
        columns = zip(*pool.map(compare, bugs))
    for schedule, (correct, *scores) in zip(Schedule, columns):
        early = sum(s.found for s in scores if s.seconds <= budget / 4)
        print(f"{schedule.value}: {sum(s.found for s in scores)} of {len(scores)}, "
              f"{early} in a quarter of the time; {correct.found} false alarms")


if __name__ == "__main__":
    main()
