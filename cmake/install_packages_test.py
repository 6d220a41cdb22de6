#!/usr/bin/env python3
"""Runs a copy of ./assay against mock package tools in a scratch root."""
import os
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

SOURCE = Path(os.environ.get("ASSAY_SOURCE") or Path(__file__).resolve().parent.parent)

# Each package has one service of its name. "store" depends on "helper", and upgrades "old".
MOCKS = {
    "id": "echo 0",
    "micromamba": "echo 'no route to conda-forge'; exit 1",
    "dpkg-query": r"""
        cd "$DPKG_ROOT/var/lib/dpkg"
        if [ "$1" = -L ]; then printf '/lib/systemd/system/%s.service\n/etc/init.d/%s\n' "$2" "$2"
        elif [ $# = 4 ]; then cat "$4"
        else for package in *; do echo "$package $(cat "$package")"; done; fi""",
    "configure": r"""
        cd "$DPKG_ROOT"
        ln -sf "/lib/systemd/system/$1.service" etc/systemd/system/multi-user.target.wants/
        ln -sf "/lib/systemd/system/$1.service" "etc/systemd/system/$1-alias.service"
        ln -sf "../init.d/$1" "etc/rc2.d/S01$1"
        if [ "$1" = postgresql-15 ]; then
          mkdir -p etc/postgresql/15/main && echo auto >etc/postgresql/15/main/start.conf
        fi
        usr/sbin/policy-rc.d "$1" start
        [ $? = 101 ] || echo "$1" >>started
        echo installed >"var/lib/dpkg/$1"
        """,
    "dpkg": r"""
        cd "$DPKG_ROOT/var/lib/dpkg"
        for package in $(grep -l unpacked ./*); do configure "${package#./}"; done""",
    "apt-get": r"""
        cd "$DPKG_ROOT"
        echo "$*" >>apt-calls
        case $* in
          update | *--download-only*) exit 0 ;;
          *--simulate*)
            cat removals 2>/dev/null
            printf 'Inst old [1] (2 Debian)\n'
            printf 'Inst %s (1 Debian)\n' helper postgresql-15 store
            exit 0 ;;
        esac
        for package in helper postgresql-15 store; do echo unpacked >var/lib/dpkg/$package; done
        configure helper
        if [ -e hold ]; then
          echo $PPID $$ >pids.new && mv pids.new pids
          while [ -e hold ]; do sleep 0.02; done
        fi
        [ ! -e broken ] || exit 100
        configure postgresql-15
        configure store""",
    "update-rc.d": r"""[ "$2" = disable ] && cd "$DPKG_ROOT/etc/rc2.d" && mv "S01$1" "K01$1" """,
}


class InstallTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp(prefix="assay-install-"))
        self.addCleanup(shutil.rmtree, self.root)
        for folder in ("bin", "usr/sbin", "var/lib/dpkg", "etc/rc2.d", "src/cmake",
                       "etc/systemd/system/multi-user.target.wants"):
            (self.root / folder).mkdir(parents=True)
        for name, text in MOCKS.items():
            self.script(f"bin/{name}", text)
        for file in ("assay", "cmake/install_packages.sh", "cmake/progress.sh"):
            shutil.copy(SOURCE / file, self.root / "src" / file)
        (self.root / "src/packages.txt").write_text("[test]\nstore\n[conda-kubernetes]\nk8s\n")
        self.env = {"DPKG_ROOT": str(self.root), "PATH": f"{self.root}/bin:/usr/bin:/bin"}
        self.policy = self.root / "usr/sbin/policy-rc.d"
        subprocess.run(["configure", "old"], env=self.env, check=True, capture_output=True)
        (self.root / "started").unlink()
        self.before = self.enabled()

    def script(self, name, text):
        (self.root / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.root / name).chmod(0o755)

    def enabled(self):
        links = (path for path in (self.root / "etc").rglob("*") if path.is_symlink())
        return sorted(link.name for link in links if not link.name.startswith("K"))

    def start(self, *arguments):
        return subprocess.Popen([self.root / "src/assay", "deps", *arguments], env=self.env,
                                text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                start_new_session=True,
                                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))

    def finish(self, process, status):
        output = process.communicate(timeout=60)[0]
        self.assertEqual(process.returncode, status, output)
        return output

    def start_and_hold(self):
        """Returns ./assay and the ids of apt and its parent, once one service is enabled."""
        (self.root / "hold").touch()
        process = self.start()
        while not (self.root / "pids").exists():
            self.assertIsNone(process.poll())
            time.sleep(0.01)
        self.assertIn("helper.service", self.enabled())
        return process, [int(pid) for pid in (self.root / "pids").read_text().split()]

    def assert_as_before(self, policies=()):
        self.assertEqual(self.enabled(), self.before)
        self.assertFalse((self.root / "started").exists())
        self.assertEqual(os.listdir(self.root / "usr/sbin"), list(policies))

    def assert_installed(self):
        self.assertEqual((self.root / "var/lib/dpkg/store").read_text(), "installed\n")
        self.assertEqual(os.listdir(self.root / "var/lib"), ["dpkg"])

    def test_new_services_are_disabled_and_old_ones_stay(self):
        self.finish(self.start(), 0)
        self.assert_installed()
        self.assert_as_before()
        self.assertEqual(self.before, ["S01old", "old-alias.service", "old.service"])
        self.assertEqual((self.root / "etc/postgresql/15/main/start.conf").read_text(), "manual\n")

    def test_apt_chooses_among_alternatives_after_it_has_package_lists(self):
        (self.root / "src/packages.txt").write_text("[test]\ngone | store\nnew | old\nhelper\n")
        self.finish(self.start(), 0)
        calls = (self.root / "apt-calls").read_text().splitlines()
        self.assertEqual(calls[0], "update")
        self.assertEqual(calls[-1], "-y --no-install-recommends satisfy gone|store, helper")

    def test_the_fuzzers_get_the_runtime_of_the_default_clang_whatever_else_is_offered(self):
        shutil.copy(SOURCE / "packages.txt", self.root / "src")
        self.script("bin/id", "echo 1000")
        self.assertIn("'clang, libclang-rt-dev'",
                      self.finish(self.start("--groups", "test-fuzzers"), 255))

    def test_the_advice_without_root_keeps_the_alternatives(self):
        (self.root / "src/packages.txt").write_text("[test]\ngone | store\n")
        self.script("bin/id", "echo 1000")
        self.assertRegex(self.finish(self.start(), 255),
                         r"apt-get update && apt-get satisfy .* 'gone\|store'")

    def test_a_policy_that_allows_starts_is_overruled_and_restored(self):
        self.script("bin/allow", "exit 0")
        self.policy.symlink_to("../../bin/allow")
        self.finish(self.start(), 0)
        self.assert_as_before(["policy-rc.d"])
        self.assertEqual(os.readlink(self.policy), "../../bin/allow")

    def test_ctrl_c_lets_dpkg_finish_and_cleans_up(self):
        process, _ = self.start_and_hold()
        os.killpg(process.pid, signal.SIGINT)
        (self.root / "hold").unlink()
        self.finish(process, 130)
        self.assert_installed()
        self.assert_as_before()

    def test_the_installer_outlives_a_killed_assay(self):
        process, _ = self.start_and_hold()
        os.killpg(process.pid, signal.SIGKILL)
        (self.root / "hold").unlink()
        self.finish(process, -signal.SIGKILL)
        subprocess.run(["flock", self.root / "var/lib/dpkg", "true"], check=True, timeout=60)
        self.assert_installed()
        self.assert_as_before()

    def test_terminating_apt_and_the_installer_cleans_up(self):
        process, pids = self.start_and_hold()
        for pid in pids:
            os.kill(pid, signal.SIGTERM)
        self.finish(process, 255)
        self.assert_as_before()

    def test_the_next_run_repairs_what_sigkill_left(self):
        process, pids = self.start_and_hold()
        for pid in pids:
            os.kill(pid, signal.SIGKILL)
        self.finish(process, 255)
        self.assertTrue(self.policy.exists())
        (self.root / "hold").unlink()
        # The administrator enables something else in between.
        (self.root / "etc/rc2.d/S01web").symlink_to("../init.d/web")
        self.before = sorted(self.before + ["S01web"])
        self.finish(self.start(), 0)
        self.assert_installed()
        self.assert_as_before()

    def test_a_failed_installation_cleans_up(self):
        (self.root / "broken").touch()
        self.assertIn("installation failed", self.finish(self.start(), 255))
        self.assert_as_before()

    def test_no_service_is_removed_to_make_room(self):
        (self.root / "removals").write_text("Remv old [1]\n")
        self.assertIn("apt would remove old", self.finish(self.start(), 255))
        self.assertEqual(os.listdir(self.root / "var/lib/dpkg"), ["old"])

    def test_the_tests_run_without_kube_apiserver(self):
        if shutil.which("kube-apiserver", path="/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin"):
            self.skipTest("kube-apiserver is installed")
        output = self.finish(self.start("--groups", "target-kubernetes"), 0)
        self.assertIn("continuing without kube-apiserver: micromamba could not", output)

    def test_only_the_named_groups_are_installed(self):
        (self.root / "src/packages.txt").write_text("[test]\nstore\n[lab]\nhelper\n")
        self.assertIn("found tset", self.finish(self.start("--groups", "tset"), 254))
        self.finish(self.start("--groups", "test"), 0)
        self.assertTrue((self.root / "apt-calls").read_text().endswith("satisfy store\n"))

    def test_a_long_installation_reports_progress(self):
        self.env["ASSAY_PROGRESS_SECONDS"] = "0.05"
        process, _ = self.start_and_hold()
        self.assertTrue(any("still installing" in line for line in process.stdout))
        (self.root / "hold").unlink()
        self.finish(process, 0)


if __name__ == "__main__":
    unittest.main()
