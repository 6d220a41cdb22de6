#!/usr/bin/env python3
"""Usage: rank_cases_test.py ASSAY"""
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ran = subprocess.run([sys.executable, HERE / "rank_cases.py", HERE.parent / "profiles/quick.json",
                      "none", "vote-ignores-log", "vote-ignores-lug", "--assay", sys.argv[1]],
                     capture_output=True, text=True)
assert (ran.returncode, ran.stdout) == (254, ""), ran
assert ran.stderr.endswith("found 'vote-ignores-lug'\n"), ran
