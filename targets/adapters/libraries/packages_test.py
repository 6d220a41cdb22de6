#!/usr/bin/env python3
"""packages_test.py ASSAY: each library installs offline with its tool, and passes `assay try`."""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ASSAY = sys.argv.pop(1)


class Packages(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(HERE, self.folder / "repo/targets/adapters/libraries", symlinks=True)
        self.shell("""cd repo; git init -q -b main; git add .
            git -c user.name=test -c user.email=test@example.com commit -q -m Libraries""")

    def shell(self, script):
        env = {**os.environ, "HOME": str(self.folder), "ASSAY": ASSAY}
        done = subprocess.run(["sh", "-ec", script], cwd=self.folder, env=env, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=250)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def expect_a_passed_trial(self):
        self.assertIn("workload getset", self.shell('"$ASSAY" try s/s.json'))

    def test_pip(self):
        # -I ignores the PYTHONPATH on which Assay offers its own version.
        self.shell(r'''"$ASSAY" init s --workload; rm s/assay_*.py
            /usr/bin/python3 -m venv --system-site-packages --without-pip venv
            venv/bin/python -m pip install --no-index --no-build-isolation \
              "git+file://$HOME/repo#subdirectory=targets/adapters/libraries/python"
            ls venv/lib/*/site-packages/assay_workload/py.typed
            sed -i "/command/s|\"python3\"|\"$HOME/venv/bin/python\", \"-I\"|" s/s.json''')
        self.expect_a_passed_trial()

    def test_go(self):
        self.shell(r'''"$ASSAY" init s --workload --language go; cd s; rm -r assay
            sed -i s,client/assay,assay.invalid/libraries/go, client.go workload/getset.go
            git config --global "url.file://$HOME/repo.insteadOf" git://git.invalid/assay
            export GOPRIVATE='*' GOFLAGS=-modcacherw GIT_ALLOW_PROTOCOL=file CGO_ENABLED=0
            go mod edit -replace \
              assay.invalid/libraries=git.invalid/assay.git/targets/adapters/libraries@main
            go mod tidy; go build; go build -o getset ./workload''')
        self.expect_a_passed_trial()

    def test_maven(self):
        said = self.shell('"$ASSAY" init s --workload --language java')
        version = re.search(r"assay:assay-client:([\d.]+\d)", said)[1]
        self.assertIn(f'version = "{version}"', (HERE / "python/pyproject.toml").read_text())
        self.shell(rf'''rm -r s/assay; cp -rs /usr/share/maven-repo m2
            mvn -q -o -Dmaven.repo.local="$HOME/m2" -f repo/targets/adapters/libraries/java \
              compile jar:jar install:install
            cd s; jar=$HOME/m2/assay/assay-client/{version}/assay-client-{version}.jar
            javac -cp "$jar" -d classes Client.java GetSet.java; echo "Class-Path: $jar" >manifest
            jar cfme getset.jar manifest GetSet -C classes .; cp getset.jar client.jar''')
        self.expect_a_passed_trial()


if __name__ == "__main__":
    unittest.main()
