#!/usr/bin/env python3
"""Drives the starter's client in each language against a scripted store."""
import json
import os
import shutil
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
STARTER = HERE.parent / "examples/starter"


class ClientCases:
    def setUp(self):
        self.store = socket.create_server(("127.0.0.1", 0))
        self.store.settimeout(30)
        self.address = "127.0.0.1:%d" % self.store.getsockname()[1]
        self.client = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                       env={**os.environ, "PYTHONPATH": str(HERE / "python")})
        self.addCleanup(self.store.close)
        self.addCleanup(self.client.__exit__, None, None, None)
        self.addCleanup(self.client.kill)

    def send(self, id, f, **members):
        request = {"id": id, "f": f, "key": "k", "address": self.address, "timeout_ms": 30000}
        self.client.stdin.write(json.dumps({**request, **members}).encode() + b"\n")
        self.client.stdin.flush()

    def response(self):
        response = json.loads(self.client.stdout.readline())
        return response["id"], response["type"], response.get("error", {}).get("class")

    def accept(self):
        connection = self.store.accept()[0]
        connection.settimeout(30)
        self.addCleanup(connection.close)
        self.assertIn(b'"key"', connection.recv(1000))
        return connection

    def test_a_stuck_session_blocks_neither_another_nor_its_own_close(self):
        self.send(1, "write", value=1, session=1)
        stuck = self.accept()
        self.send(2, "cas", value=[1, 2], session=2)
        self.accept().sendall(b'{"matched": false, "value": 3}\n')
        self.assertEqual(self.response(), (2, "fail", "mismatch"))
        self.send(3, "close", session=1)
        self.assertEqual(self.response(), (3, "ok", None))
        stuck.sendall(b'{"matched": true, "value": null}\n')
        self.assertEqual(self.response(), (1, "ok", None))
        self.assertEqual(stuck.recv(1000), b"")

    def test_after_a_timeout_the_connection_is_not_used_again(self):
        self.send(1, "write", value=1, session=1, timeout_ms=1000)
        first = self.accept()
        self.assertEqual(self.response(), (1, "info", "timeout"))
        self.assertEqual(first.recv(1000), b"")
        self.send(2, "write", value=2, session=1)
        self.accept().close()
        self.assertEqual(self.response(), (2, "info", "reset"))

    def test_no_connection_is_a_definite_failure(self):
        with socket.socket() as bound:
            bound.bind(("127.0.0.1", 0))
            self.send(1, "write", value=1, address="127.0.0.1:%d" % bound.getsockname()[1])
            self.assertEqual(self.response(), (1, "fail", "refused"))

    def test_it_answers_and_exits_at_the_end_of_its_input(self):
        self.send(1, "read")
        self.accept().sendall(b'{"matched": true, "value": 9223372036854775807}\n')
        output = self.client.communicate(timeout=30)[0]
        self.assertEqual(json.loads(output), {"id": 1, "type": "ok", "value": 2**63 - 1})
        self.assertEqual(self.client.returncode, 0)


class Python(ClientCases, unittest.TestCase):
    command = ["python3", STARTER / "client.py"]

    def test_a_bug_in_the_client_is_not_blamed_on_the_store(self):
        self.send(1, "read")
        self.accept().sendall(b"{}\n")
        self.assertEqual(self.client.wait(30), 1)


class Go(ClientCases, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        module = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, module)
        shutil.copytree(HERE / "go", module / "assay")
        shutil.copy(STARTER / "go/client.go", module)
        (module / "go.mod").write_text("module client\n\ngo 1.19\n")
        env = {"HOME": str(module), **os.environ, "GOPROXY": "off", "CGO_ENABLED": "0"}
        for command in (["go", "vet", "./..."], ["go", "build"]):
            subprocess.run(command, cwd=module, env=env, check=True)
        cls.command = [module / "client"]


if __name__ == "__main__":
    unittest.main()
