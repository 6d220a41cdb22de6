#!/usr/bin/env python3
"""Runs action.sh against a release in a scratch folder, with mocks for curl, dpkg and sudo."""
import hashlib
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

MOCKS = {
    "curl": 'cp "$4" "$3"',
    "dpkg": "echo amd64",
    # Like the real one, it passes on no variable that the loader removes.
    "sudo": 'for word in "$@"; do case $word in *.deb) cat "$word" && exit ;; esac; done\n'
            'case $1 in apt-get) ;; *) exec env -i "HOME=$HOME/root" "$@" ;; esac',
    "assay": 'env >"$RUNNER_TEMP/kept"',
}


class ActionTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = Path(scratch.name)
        for name, text in MOCKS.items():
            (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.root / name).chmod(0o755)
        self.set_version("1.2.3")
        self.deb = self.root / "owner/assay/releases/download/v1.2.3/assay_1.2.3_amd64.deb"
        self.deb.parent.mkdir(parents=True)
        self.deb.write_text("released")
        digest = hashlib.sha256(b"released").hexdigest()
        self.deb.with_name("SHA256SUMS").write_text(f"{digest}  {self.deb.name}\n")

    def set_version(self, version):
        text = (Path(__file__).resolve().parents[1] / "CMakeLists.txt").read_text()
        (self.root / "CMakeLists.txt").write_text(
            re.sub(r"assay VERSION \S+", f"assay VERSION {version}", text))

    def run_action(self, ref, package=""):
        """Returns the exit code and the content of the package that was installed."""
        env = {"PATH": f"{self.root}:/usr/bin:/bin", "RUNNER_TEMP": self.root,
               "GITHUB_SERVER_URL": self.root, "GITHUB_OUTPUT": self.root / "output",
               "ACTION_REPOSITORY": "owner/assay", "ACTION_REF": ref, "INPUT_PACKAGE": package,
               "INPUT_TARGET": "raft", "INPUT_PROFILE": "quick", "INPUT_ARGUMENTS": "",
               "GITHUB_ACTION_PATH": self.root,
               "INPUT_PACKAGES": "", "HOME": self.root, "XDG_RUNTIME_DIR": self.root,
               "LD_LIBRARY_PATH": "/dist/lib", "TMPDIR": self.root, "ODD": "a 'b' $c"}
        ended = subprocess.run([Path(__file__).resolve().with_name("action.sh")], env=env,
                               text=True, capture_output=True)
        return ended.returncode, ended.stdout

    def test_a_tag_installs_its_release(self):
        self.assertEqual(self.run_action("v1.2.3"), (0, "released"))

    def test_a_commit_installs_the_release_of_its_checkout(self):
        self.assertEqual(self.run_action("0123456789" * 4), (0, "released"))

    def test_other_actions_are_pinned_to_commits(self):
        text = (Path(__file__).resolve().parents[1] / "action.yml").read_text()
        self.assertEqual({len(ref) for ref in re.findall(r"uses: \S+@(\w+)", text)}, {40})

    def test_a_given_package_is_used_at_any_ref(self):
        (self.root / "mine").write_text("mine")
        for ref in ("v1.2.3", "main"):
            self.assertEqual(self.run_action(ref, self.root / "mine"), (0, "mine"))

    def test_logins_reach_assay(self):
        (self.root / "containers").mkdir()
        (self.root / "containers/auth.json").write_text("{}")
        self.run_action("v1.2.3")
        kept = (self.root / "kept").read_text().splitlines()
        self.assertIn(f"REGISTRY_AUTH_FILE={self.root}/containers/auth.json", kept)
        self.assertIn(f"DOCKER_CONFIG={self.root}/.docker", kept)

    def test_the_variables_that_sudo_drops_reach_assay(self):
        self.run_action("v1.2.3")
        kept = (self.root / "kept").read_text().splitlines()
        for line in ("LD_LIBRARY_PATH=/dist/lib", f"TMPDIR={self.root}", "ODD=a 'b' $c",
                     f"HOME={self.root}/root"):
            self.assertIn(line, kept)

    def uploaded(self, with_data: str) -> set[str]:
        output = self.root / "output"
        output.write_text("")
        subprocess.run([Path(__file__).resolve().with_name("action_upload.sh"),
                        self.root / "nodes/job/results"], check=True,
                       env={"PATH": f"{self.root}:/usr/bin:/bin", "GITHUB_OUTPUT": output,
                            "HOME": self.root, "INPUT_UPLOAD_NODE_DATA": with_data})
        folder = Path(output.read_text().strip().removeprefix("upload="))
        return {str(file.relative_to(folder)) for file in folder.rglob("*") if file.is_file()}

    def test_the_nodes_data_is_uploaded_only_if_asked_and_stays_in_the_folder(self):
        results = {"c/summary.md", "c/runs/r/history.jsonl", "c/runs/r/nodes/n1/node.log"}
        data = {f"c/runs/r/nodes/{name}" for name in (
            "shared", "n1/data/node.log", "n1/after-disk-fault/db", "n1/wal.log", "n1/store.conf")}
        for name in results | data:
            file = self.root / "nodes/job/results" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text("x")
        self.assertEqual(self.uploaded("false"), results)
        self.assertEqual(self.uploaded("true"), results | data)

    def test_a_branch_needs_a_package(self):
        self.assertEqual(self.run_action("main"), (254, ""))

    def test_a_missing_or_altered_release_is_not_installed(self):
        self.deb.write_text("altered")
        for version in ("1.2.3", "9.9.9"):
            self.set_version(version)
            self.assertEqual(self.run_action(f"v{version}"), (255, ""))


if __name__ == "__main__":
    unittest.main()
