#!/usr/bin/env python3
"""Tests .ci/lint in a scratch repository."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
BAD_HEADER = "#pragma once\ninline int* none() { return 0; }\n"


class LintTest(unittest.TestCase):
    def setUp(self) -> None:
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.repo = self.scratch / "my repo"
        shutil.copytree(ROOT / ".ci", self.repo / ".ci")
        for config in (".clang-format", ".clang-tidy"):
            shutil.copy(ROOT / config, self.repo)
        self.write("old.h", BAD_HEADER)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "Baseline")
        self.git("tag", "baseline")

    def git(self, *args: str) -> None:
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *args],
                       cwd=self.repo, check=True, capture_output=True)

    def write(self, name: str, text: str) -> None:
        (self.repo / name).parent.mkdir(exist_ok=True)
        (self.repo / name).write_text(text)

    def lint(self, code: int, *files: str) -> str:
        done = subprocess.run([".ci/lint", "--baseline=baseline", *files], cwd=self.repo,
                              env={**os.environ, "XDG_CACHE_HOME": str(self.scratch)},
                              capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_rejects_bad_new_files(self) -> None:
        cases = [("format.cc", "int  x;\n", "clang-format-violations"),
                 ("warning.cc", "void f() { int x; }\n", "unused-variable"),
                 ("lost.cc", '#include "absent.h"\n', "file not found"),
                 ("use.cc", "[[deprecated]] int f();\nint x = f();\n", "deprecated-declarations"),
                 ("alone.h", BAD_HEADER, "modernize-use-nullptr"),
                 ("script", "#!/bin/sh\nls $1\n", "SC2086"),
                 ("style_test.py", "import os\n", "F401"),
                 ("typed.py", "x: int = ''\n", "Incompatible types"),
                 ("page.js", "let x;\n", "no-unused-vars"),
                 ("typed.js", "document.title = 1;\n", "TS2322"),
                 ("go/main.go", "package main\n\nfunc f(x int) { x = x }\n", "self-assignment"),
                 ("Raw.java", "class Raw {\n  java.util.List x;\n}\n", "rawtypes"),
                 ("tool.rb", "x = 1\n", "tool.rb: no linter")]
        for name, text, _ in cases:
            self.write(name, text)
        report = self.lint(1)
        for _, _, finding in cases:
            self.assertIn(finding, report)

    def test_exempts_an_old_file_that_was_moved_and_then_rewritten(self) -> None:
        self.git("mv", "old.h", "moved.h")
        self.write("new.cc", '#include "moved.h"\n')
        self.lint(0)
        self.git("commit", "-m", "Move")
        self.write("moved.h", "char  *other=0;\n")
        self.lint(0)

    def test_rechecks_a_cached_file_when_its_header_changes(self) -> None:
        self.write("new.cc", '#include "new.h"\n')
        self.write("new.h", "#pragma once\n")
        self.lint(0)
        self.write("new.h", BAD_HEADER)
        self.assertIn("new.h:2", self.lint(1))
        self.lint(1)  # a failure is never cached as a pass

    def test_rechecks_a_cached_file_when_the_checks_change(self) -> None:
        self.write("new.cc", "typedef int Number;\n")
        self.lint(0)
        self.write(".clang-tidy", "Checks: '-*,modernize-use-using'\n")
        self.assertIn("modernize-use-using", self.lint(1))

    def test_checks_only_the_named_files(self) -> None:
        self.write("bad.h", BAD_HEADER)
        self.write("a.cc", "int main() {}\n")
        self.write("b.cc", "int main() {}\n")
        self.lint(0, "a.cc", "b.cc")
        self.lint(254, "missing.cc")


if __name__ == "__main__":
    unittest.main()
