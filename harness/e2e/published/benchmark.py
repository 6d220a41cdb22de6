#!/usr/bin/env python3
"""Tells how many published bugs of real releases an unaimed quick certificate finds.

Exit code: 0 as expected; 1 an aimed run missed its bug, or a fixed release showed it; 254 bad
arguments; 255 a release or a run could not be had. See docs/internals/measurements.md.
"""
import argparse
import hashlib
import json
import signal
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, NoReturn

from bugs import Bug, Run, read_bugs, runs_of_certificate
from releases import REPOSITORY, FetchError, read_releases

VERDICT_CODES = range(6)
# The rarest bug shows in about half of its aimed runs, and is then missed once in 2,000 times.
AIMED_SEEDS = range(1, 12)


def stop(code: int, message: str) -> NoReturn:
    print(f"benchmark: {message}", file=sys.stderr)
    sys.exit(code)


@dataclass(frozen=True)
class Bench:
    assay: Path
    work: Path

    def options(self, release: str) -> list[str]:
        return read_releases()[release].fetch(self.work / "releases")

    def call(self, *arguments: str) -> str:
        child = subprocess.Popen([self.assay, *arguments], cwd=REPOSITORY, text=True,
                                 stdout=subprocess.PIPE)
        try:
            output, _ = child.communicate()
        except KeyboardInterrupt:
            signal.signal(signal.SIGINT, signal.SIG_IGN)
            child.communicate()  # it got the signal too, and must heal its faults and record
            raise
        if child.returncode not in VERDICT_CODES:
            stop(255, f"assay {' '.join(arguments)}: exit code {child.returncode}")
        return output

    def aimed_run(self, bug: Bug, release: str, seed: int) -> Run:
        result = json.loads(self.call("run", *bug.aimed, *self.options(release), f"--seed={seed}",
                                      f"--out={self.work / 'aimed' / bug.name}", "--json", "-q"))
        run = Run.of(result["verdict"], result.get("fingerprints", []), Path(result["run_folder"]))
        print(f"{bug.name}: {release}, seed {seed}: {run.verdict}", *run.fingerprints, flush=True)
        return run

    def certificate(self, release: str, seed: int) -> list[Run]:
        """Each build of Assay has its own folder, in which an interrupted suite goes on."""
        build = hashlib.sha256(self.assay.read_bytes()).hexdigest()[:12]
        out = self.work / build / release / str(seed)
        if not (out / "ended").exists():
            options = self.options(release)
            if begun := next(out.glob("2*"), None):
                self.call("certify", f"--resume={begun}")
            else:
                self.call("certify", *options, f"--seed={seed}", f"--out={out}")
            (out / "ended").touch()
        return runs_of_certificate(next(out.glob("2*")))


def aim(bench: Bench, bug: Bug) -> bool:
    """The fixed release runs with the seed that showed the bug."""
    for seed in AIMED_SEEDS:
        if bug.shows_in(bench.aimed_run(bug, bug.affected, seed)):
            stays = bool(bug.fixed) and bug.shows_in(bench.aimed_run(bug, bug.fixed, seed))
            print(f"{bug.name}: shown", "also by the fixed release" if stays else "as expected")
            return not stays
    print(f"{bug.name}: not shown")
    return False


def finds(bench: Bench, bug: Bug, release: str, seeds: list[int]) -> int:
    return sum(any(map(bug.shows_in, bench.certificate(release, seed))) for seed in seeds)


def score_lines(bugs: list[Bug], seeds: int, finds_of: Callable[[Bug], int]) -> list[str]:
    """A bug counts if most seeds find it. Of those set aside, only the number is told."""
    counts = {bug.name: finds_of(bug) for bug in bugs}
    lines = [f"{counts[bug.name]} of {seeds}  {bug.name}: {bug.summary}"
             for bug in bugs if not bug.set_aside]
    for title, set_aside in ("worked with", False), ("set aside", True):
        found = [counts[bug.name] * 2 > seeds for bug in bugs if bug.set_aside == set_aside]
        lines.append(f"found {sum(found)} of the {len(found)} bugs {title}")
    return lines


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        stop(254, message)


def main() -> int:
    parser = Parser(description=__doc__)
    parser.add_argument("command", choices=["score", "fixed", "aim", "options"],
                        help="score: certify the affected releases; fixed: the fixed ones; aim: "
                        "show each bug by its aimed run; options: print a release's options")
    parser.add_argument("names", nargs="*", help="only these bugs, or those of these releases")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3],
                        help="of the certificates (default: 1 2 3)")
    parser.add_argument("--assay", type=Path, default=REPOSITORY / "build/release/bin/assay",
                        help="the program to score")
    parser.add_argument("--work", type=Path, default=REPOSITORY / "build/published",
                        help="the folder for releases and results")
    asked = parser.parse_args()
    bench = Bench(asked.assay.resolve(), asked.work.resolve())
    if not bench.assay.is_file():
        stop(254, f"--assay: expected a program, found no {bench.assay}; run ./assay build")
    known = [*read_releases()]
    if asked.command != "options":
        known += [bug.name for bug in read_bugs()]
    if unknown := [name for name in asked.names if name not in known]:
        stop(254, f"expected a name of bugs.json or releases.json, found {unknown[0]}")
    if asked.command == "options":
        if not asked.names:
            stop(254, "options: expected a release, found none")
        print(*(option for name in asked.names for option in bench.options(name)))
        return 0

    bugs = [bug for bug in read_bugs()
            if (bug.fixed or asked.command == "aim")
            and (not asked.names or {bug.name, bug.affected} & {*asked.names})]
    if not bugs:
        stop(254, f"{asked.command}: expected bugs of bugs.json or their affected releases, "
             f"found {', '.join(asked.names)}")
    if asked.command == "aim":
        return 0 if all([aim(bench, bug) for bug in bugs]) else 1
    if asked.command == "fixed":
        stay = [bug.name for bug in bugs if finds(bench, bug, bug.fixed, asked.seeds)]
        print("shown by a fixed release:", ", ".join(stay) or "none")
        return 1 if stay else 0
    print(*score_lines(bugs, len(asked.seeds),
                       lambda bug: finds(bench, bug, bug.affected, asked.seeds)), sep="\n")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except FetchError as error:
        stop(255, str(error))
    except KeyboardInterrupt:
        stop(130, "interrupted; the same command goes on from here")
