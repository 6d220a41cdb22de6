#!/usr/bin/env python3
"""Usage: benchmark_test.py ASSAY"""
import json
import re
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
from benchmark import Bench, score_lines  # noqa: E402
from bugs import Bug, Run, read_bugs  # noqa: E402
from releases import REPOSITORY, FetchError, Release, read_releases  # noqa: E402

ASSAY = Path(sys.argv.pop(1))


def bug(name="a", fingerprint="stale-read", **more):
    return Bug(name, "summary", "source", "old", [], fingerprint, **more)


class FlawedDemo(Bench):
    def options(self, release):
        return ["--backend=sim", "--set=raft.local-reads=true", "--case=failovers", "-q"]


class BenchmarkTest(unittest.TestCase):
    def test_each_bug_names_releases_and_files_that_exist(self):
        releases = read_releases()
        for one in read_bugs():
            with self.subTest(one.name):
                self.assertIn(one.affected, releases)
                self.assertIn(one.fixed, ["", *releases])
                for pattern in [one.fingerprint, *one.report, *one.unless]:
                    re.compile(pattern)
                for word in one.aimed:
                    self.assertTrue(word.startswith("--") or (REPOSITORY / word).is_file(), word)

    def test_the_edits_fit_the_shipped_descriptions(self):
        edited = [release for release in read_releases().values() if release.edits]
        self.assertTrue(edited)
        for release in edited:
            with tempfile.TemporaryDirectory() as folder:
                release.copy_description(Path(folder))
                json.loads(next(Path(folder).glob("*.json")).read_text())

    def test_an_edit_that_does_not_fit_is_an_error(self):
        release = Release("old", [], description="targets/adapters/shipped/postgres",
                          edits={"node.sh": {"no such text": ""}})
        with tempfile.TemporaryDirectory() as folder, self.assertRaises(FetchError):
            release.copy_description(Path(folder))

    def test_the_report_tells_bugs_with_one_fingerprint_apart(self):
        one = bug(report=["paused"], unless=["failing disk"])
        self.assertTrue(one.shows_in(Run("invalid", ["lost-write", "stale-read"], "n1 paused")))
        self.assertFalse(one.shows_in(Run("invalid", ["lost-write"], "n1 paused")))
        self.assertFalse(one.shows_in(Run("invalid", ["stale-read"], "n1 killed")))
        self.assertFalse(one.shows_in(Run("invalid", ["stale-read"], "paused, failing disk")))

    def test_most_seeds_must_find_a_bug_and_one_set_aside_is_not_named(self):
        finds = {"often": 2, "rarely": 1, "hidden": 3}
        bugs = [bug("often"), bug("rarely"), bug("hidden", set_aside=True)]
        self.assertEqual(score_lines(bugs, 3, lambda one: finds[one.name]), [
            "2 of 3  often: summary", "1 of 3  rarely: summary",
            "found 1 of the 2 bugs worked with", "found 1 of the 1 bugs set aside"])

    def test_a_certificate_is_made_once(self):
        with tempfile.TemporaryDirectory() as folder:
            bench = FlawedDemo(ASSAY, Path(folder))
            runs = bench.certificate("demo", 1)
            self.assertTrue(any(map(bug(report=["^## INVALID"]).shows_in, runs)))
            self.assertEqual(bench.certificate("demo", 1), runs)
            self.assertEqual(len([*Path(folder).glob("*/demo/1/2*")]), 1)


unittest.main()
