#!/usr/bin/env python3
"""Removes each rule of mutants.json in turn, and expects the verdict oracle to fail.

Usage: mutants.py [WORD...], after `./assay test -R VerdictOracle`. Words select rules by name."""
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = ROOT / "build/release"


def link_inputs() -> list[str]:
    command = subprocess.check_output(
        ["ninja", "-t", "commands", "-s", "bin/harness_oracle_test"],
        cwd=BUILD, text=True)
    return [word for word in shlex.split(command) if re.search(r"^-l|\.(o|a|so[.\d]*)$", word)]


def build(mutant: dict[str, str], folder: Path) -> Path:
    """The oracle with the mutated file, and with a caller into which the original was inlined."""
    text = (ROOT / mutant["file"]).read_text()
    if text.count(mutant["from"]) != 1:
        sys.exit(f"{mutant['file']}: expected once: {mutant['from']}")
    if "caller" in mutant:
        text += f'#include "{mutant["caller"]}"\n'
    source, program = folder / "mutant.cc", folder / "mutant"
    source.write_text(text.replace(mutant["from"], mutant["to"]))
    # The first definition wins, so the libraries need not be built again.
    subprocess.run(["g++", "-std=c++20", "-O1", "-w", f"-I{ROOT}", str(source), *link_inputs(),
                    "-Wl,--allow-multiple-definition", "-o", str(program)], cwd=BUILD, check=True)
    return program


def is_noticed(mutant: dict[str, str]) -> bool:
    with tempfile.TemporaryDirectory(prefix="assay-mutant-") as folder:
        output = subprocess.run(
            [build(mutant, Path(folder)), "--gtest_break_on_failure",
             f"--gtest_filter=*{mutant.get('test', 'Agree')}*"],
            cwd=folder, text=True,
            env={"ASSAY_ORACLE_SEEDS": "1..2000", **os.environ}, capture_output=True).stdout
    failure = re.search(r"^[a-z ]+: seed \d+", output, re.MULTILINE)
    print(f"{mutant['rule']}: {'fails ' + repr(failure[0]) if failure else 'MISSED'}", flush=True)
    return failure is not None


def main() -> int:
    mutants = [mutant for mutant in json.loads((HERE / "mutants.json").read_text())
               if any(word in mutant["rule"] for word in sys.argv[1:] or [""])]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        noticed = sum(pool.map(is_noticed, mutants))
    print(f"{noticed} of {len(mutants)} mutants were noticed")
    return 0 if mutants and noticed == len(mutants) else 1


if __name__ == "__main__":
    sys.exit(main())
