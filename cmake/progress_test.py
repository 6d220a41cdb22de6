#!/usr/bin/env python3
"""Runs build.sh on a small project, and checks its progress lines."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(small CXX)
file(GLOB large CONFIGURE_DEPENDS large.cc)
add_library(large ${large})
set_target_properties(large PROPERTIES UNITY_BUILD ON)
add_library(small small.cc)
set_target_properties(small PROPERTIES CXX_COMPILER_LAUNCHER "sh;${PROJECT_SOURCE_DIR}/hold.sh")
"""


class ProgressTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="my clone ")))
        shutil.copytree(SOURCE / "cmake", self.root / "cmake")
        shutil.copy(SOURCE / "CMakePresets.json", self.root)
        for name, text in {"CMakeLists.txt": PROJECT, "large.cc": "// text\n" * 50_000,
                           "small.cc": "", "hold": "",
                           "hold.sh": 'while [ -e ../../hold ]; do sleep 0.05; done; "$@"'}.items():
            (self.root / name).write_text(text)

    def build(self, interval):
        return subprocess.Popen([self.root / "cmake/build.sh", self.root, "large", "small"],
                                env={**os.environ, "ASSAY_PROGRESS_SECONDS": interval,
                                     "CMAKE_BUILD_PARALLEL_LEVEL": "2"},
                                stderr=subprocess.PIPE, text=True)

    def test_reports_while_a_unit_compiles_and_weighs_units_by_size(self):
        build = self.build("0.05")
        lines = (line for line in build.stderr if "configuring" not in line)
        self.assertRegex(next(lines), r"built 0 of 2 units \(0% of the work\), about . min left")
        self.assertRegex(next(line for line in lines if "built 1" in line), r"\(9.% of the work")
        self.assertIn("built 1 of 2", next(lines))
        (self.root / "hold").unlink()
        build.communicate()
        self.assertEqual(build.returncode, 0)
        self.assertEqual(self.build("600").communicate()[1], "", "nothing is left to build")

    def test_a_failure_shows_the_error(self):
        (self.root / "hold").unlink()
        (self.root / "small.cc").write_text("#error broken")
        build = self.build("600")
        self.assertIn("#error broken", build.communicate()[1])
        self.assertEqual(build.returncode, 255)


if __name__ == "__main__":
    unittest.main()
