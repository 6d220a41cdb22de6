#!/usr/bin/env python3
"""One conformance test for all languages: the starter's programs, and those in conformance/."""
import collections
import dataclasses
import enum
import functools
import http.client
import json
import os
import random
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
STARTER = HERE.parent / "examples/starter"
ENVIRONMENT = {**os.environ, "PYTHONPATH": str(HERE / "python"), "LC_ALL": "C"}


def receive(connection):
    with connection.makefile("rb") as stream:
        stream.readline()
        return json.loads(stream.read(int(http.client.parse_headers(stream)["Content-Length"])))


def reply(connection, status=200, **members):
    body = json.dumps(members, ensure_ascii=False).encode()
    connection.sendall(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))


def ask(command, requests):
    lines = "".join(json.dumps(request) + "\n" for request in requests).encode()
    done = subprocess.run(command, input=lines, stdout=subprocess.PIPE, env=ENVIRONMENT, timeout=60,
                          check=True)
    return [json.loads(line) for line in done.stdout.splitlines() if line]


def ask_with_pipe(command, requests, offered="$(readlink /proc/self/fd/4)"):
    """As Assay runs it. Its standard output goes nowhere."""
    script = f'exec 4>&1 >/dev/null; ASSAY_RESPONSES={offered} exec "$@"'
    return ask(["sh", "-c", script, "sh", *command], requests)


class ClientCases:
    def setUp(self):
        self.store = socket.create_server(("127.0.0.1", 0))
        self.store.settimeout(30)
        self.address = "127.0.0.1:%d" % self.store.getsockname()[1]
        self.client = subprocess.Popen(self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                       env=ENVIRONMENT)
        self.addCleanup(self.store.close)
        self.addCleanup(self.client.__exit__, None, None, None)
        self.addCleanup(self.client.kill)

    def send(self, id, f, **members):
        request = {"id": id, "f": f, "key": "k", "address": self.address, "timeout_ms": 30000}
        line = json.dumps({**request, **members}, ensure_ascii=False)
        self.client.stdin.write(line.encode() + b"\n")
        self.client.stdin.flush()

    def whole_response(self):
        return json.loads(self.client.stdout.readline())

    def response(self):
        response = self.whole_response()
        return response["id"], response["type"], response.get("error", {}).get("class")

    def accept(self):
        connection = self.store.accept()[0]
        connection.settimeout(30)
        self.addCleanup(connection.close)
        self.received = receive(connection)
        return connection

    def test_a_stuck_session_blocks_neither_another_nor_its_own_close(self):
        self.send(1, "write", value=1, session=1)
        stuck = self.accept()
        self.send(2, "cas", value=[1, 2], session=2)
        reply(self.accept(), 409, error="mismatch", revision=3)
        self.assertEqual(self.response(), (2, "fail", "mismatch"))
        self.send(3, "close", session=1)
        self.assertEqual(self.response(), (3, "ok", None))
        reply(stuck, value=None, revision=4)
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
        reply(self.accept(), value=2**63 - 1, revision=2**53 + 1)
        output = self.client.communicate(timeout=30)[0]
        self.assertEqual(json.loads(output),
                         {"id": 1, "type": "ok", "value": 2**63 - 1, "revision": 2**53 + 1})
        self.assertEqual(self.client.returncode, 0)

    def test_a_conflict_and_a_code_keep_the_connection(self):
        self.send(1, "cas", value=[1, 2], expected=0)
        connection = self.accept()
        self.assertEqual(self.received, {"key": "k", "set": 2, "if_revision": 0})
        reply(connection, 409, error="conflict", revision=7)
        self.assertEqual(self.whole_response()["error"]["current"], 7)
        self.send(2, "delete")
        self.assertEqual(receive(connection), {"key": "k", "set": None})
        reply(connection, 503, error="no-leader")
        response = self.whole_response()
        self.assertEqual((response.get("type"), response["error"]["code"]), (None, "no-leader"))
        self.send(3, "status")
        receive(connection)
        reply(connection, role="follower", leader="n1")
        self.assertEqual(self.whole_response()["value"], {"role": "follower", "leader": "n1"})

    def test_text_is_utf8_in_any_locale(self):
        self.send(1, "getset", key="é", value={"😀": ["\n\0\u2028"]})
        reply(self.accept(), value="ü😀", revision=1)
        self.assertEqual(self.received, {"key": "é", "set": {"😀": ["\n\0\u2028"]}})
        self.assertEqual(self.whole_response(), {"id": 1, "type": "ok", "value": "ü😀"})

    def test_half_a_reply_is_an_unknown_outcome(self):
        self.send(1, "write", value=1)
        with self.accept() as connection:
            connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 20\r\n\r\n{"revision": 1')
        self.assertEqual(self.response(), (1, "info", "reset"))

    def test_a_bug_in_the_client_is_not_blamed_on_the_store(self):
        self.send(1, "cas", value=1)
        self.assertEqual(self.client.wait(30), 1)


LARGE = 2**70 + 1
NEVER = 2**31 - 1


def calls(*members):
    return {"ask": "calls", "reset": True,
            "calls": [{"key": "k", "process": 3, "value": None, **call} for call in members]}


def read(total, process=3):
    return {"f": "read", "result": [total, process, "k", {"time": 1.5}]}


def states_in(answer):
    return [[] if s == -1 else s if isinstance(s, list) else [s] for s in answer["states"]]


class LibraryCases:
    def ask_model(self, *requests):
        return ask_with_pipe([*self.conformance, "workload"], requests)

    def test_a_client_may_print_and_has_events_conflicts_and_shards(self):
        request = {"id": 1, "f": "watch", "key": "shard2", "address": "h:1", "timeout_ms": 1}
        error = {"class": "conflict", "text": "stale", "current": "3", "key": "a"}
        self.assertEqual(ask_with_pipe(self.conformance, [request]), [
            {"id": 1, "event": {"progress": 1}},
            {"id": 1, "type": "fail", "at": 4, "error": error, "shard": "shard2"}])
        self.assertEqual(ask_with_pipe(self.conformance, [request], "another-pipe"), [])

    def test_a_client_gets_the_pairs_of_a_load_and_the_name_of_a_view(self):
        request = {"id": 1, "key": "a/", "address": "h:1", "timeout_ms": 1000}
        answers = ask_with_pipe(self.conformance, [
            {**request, "f": "load", "value": [["a", 1], ["b", "x"]]},
            {**request, "f": "list-view", "value": "index"}])
        self.assertEqual([answer["value"] for answer in answers], ['"x"', "index"])

    def test_the_starter_draws_and_models_getset(self):
        draw = {"ask": "draw", "seed": 5, "first": 1, "count": 20}
        drawn, again, _, steps = ask(self.workload, [
            draw, draw,
            calls({"f": "getset", "value": 7, "result": None}, {"f": "read", "result": 7}),
            {"ask": "steps", "steps": [0, 0, 0, 1, 1, 1, 1, 0]}])
        self.assertEqual({f for f, _ in drawn["operations"]}, {"getset", "read"})
        self.assertEqual(drawn, again)
        self.assertEqual(states_in(steps), [[1], [], [1], []])

    def test_a_workload_describes_itself_draws_from_results_and_checks(self):
        op = {"id": 9, "process": 1, "f": "add", "key": "k7", "value": 1, "type": "info",
              "result": None, "start": 0, "final": True}
        described, drawn, broken, kept = self.ask_model(
            {"ask": "describe"},
            {"ask": "draw", "seed": 1, "first": 8, "count": 1,
             "earlier": calls({"f": "read", "result": LARGE}, {"f": "add"})["calls"]},
            {"ask": "check", "history": [op]}, {"ask": "check", "history": []})
        features = "step check handles search sees_results sees_earlier shared_keys".split()
        described = {name: value for name, value in described.items() if value}
        self.assertEqual(described, {"observers": ["read"], **dict.fromkeys(features, True)})
        self.assertEqual(drawn, {"operations": [["add", [8, LARGE, True]]]})
        self.assertEqual((broken, kept), ({"violation": "k7", "witness": [9]}, {"violation": None}))

    def test_a_model_sees_the_exact_call_and_says_what_it_expected(self):
        _, steps, shown = self.ask_model(
            calls({"f": "add", "value": LARGE}, read(LARGE), read(LARGE - 1), read(0, 4),
                  read(False), read(0.0), {"f": "read"}, {"f": "read", "result": None}),
            {"ask": "steps", "steps": [0, 0, 0, 0, 1, 1, 1, 2, 0, 3, 0, 4, 0, 5, 0, 6, 0, 7]},
            {"ask": "show", "state": 0, "call": 1})
        self.assertEqual(states_in(steps), [[0, 1], [0, 1], [1], [], [], [], [0], [0], []])
        self.assertEqual(shown, {"state": "[0]", "results": ['[0,3,"k",{"time":ANY}]']})

    def test_the_search_resumes_and_respects_real_time(self):
        _, begun, found, none = self.ask_model(
            calls({"f": "add", "value": 5}, read(0), read(5)),
            {"ask": "search", "nodes": 1, "operations": [0, 0, NEVER, 1, 1, 2, 2, 3, 4]},
            {"ask": "search", "nodes": 99},
            {"ask": "search", "nodes": 99, "operations": [2, 0, 1, 0, 2, 3]})
        self.assertEqual((begun["more"], none), (True, {"more": False, "rejected": True}))
        self.assertEqual(found, {"order": [1, 0, 0, 1, 2, 1], "rejected": True})


@dataclasses.dataclass
class Point:
    x: object


Color = enum.Enum("Color", "RED BLUE")
ABSENT = object()


class Python(ClientCases, LibraryCases, unittest.TestCase):
    command = ["python3", STARTER / "client.py"]
    workload = ["python3", STARTER / "getset.py"]
    conformance = ["python3", HERE / "conformance/program_test.py"]

    def test_states_come_back_as_they_were_and_equal_ones_are_one(self):
        sys.path.append(str(HERE / "python"))
        from assay_states import States

        def examples(keys):
            return [None, 1, True, 1.5, "1", b"1", [1], [True], (1,), {1: 1}, {1: True}, {"1": 1},
                    set(keys), dict.fromkeys(keys), Point({*keys}), Point(1), bytearray(b"2"),
                    collections.Counter(keys), collections.deque([1, 2]), collections.deque([2, 1]),
                    collections.defaultdict(lambda: 0, a=1), Color.RED, Color.BLUE, [ABSENT],
                    collections.OrderedDict(a=1, b=1), collections.OrderedDict(b=1, a=1)]

        states = States(None)
        for keys in ([0, 8], [8, 0]):
            for number, state in enumerate(examples(keys)):
                self.assertEqual(states.number_of(state), number, state)
                copy = states.copy_of(number)
                self.assertEqual((copy, type(copy)), (state, type(state)))
                for changed in (state, copy):
                    getattr(changed, "clear", list)()


class Go(ClientCases, LibraryCases, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        module = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, module)
        shutil.copytree(HERE / "go", module / "assay")
        shutil.copytree(STARTER / "go", module, dirs_exist_ok=True)
        shutil.copytree(HERE / "conformance", module / "conformance")
        (module / "go.mod").write_text("module client\n\ngo 1.19\n")
        env = {"HOME": str(module), **os.environ, "GOPROXY": "off", "CGO_ENABLED": "0"}
        subprocess.run(["go", "build", "-o", "bin/", "./..."], cwd=module, env=env, check=True)
        cls.command, cls.workload = [module / "bin/client"], [module / "bin/workload"]
        cls.conformance = [module / "bin/conformance"]

    def test_a_whole_porcupine_model_brings_its_partition_and_words(self):
        adds = calls(*({"f": "add", "value": value} for value in (3, 2, 1)))
        described, parts, word, _, steps = ask([*self.conformance, "whole", "porcupine", "model"], [
            {"ask": "describe"}, {**adds, "ask": "partition"}, {**adds, "ask": "word"}, adds,
            {"ask": "steps", "steps": [0, 0, 1, 2, 0, 2, 3, 0, 2, 1]}])
        self.assertTrue(described["partition"] and described["shared_keys"])
        self.assertEqual((parts, word), ({"parts": [[1], [0, 2]]}, {"text": "add(3)"}))
        self.assertEqual(steps["states"], [1, 2, 3, 2, 4])

    def test_a_step_that_changes_its_state_ends_the_program(self):
        command, first = [*self.conformance, "porcupine", "model"], calls({"f": "add"})
        self.assertEqual(ask(command, [first]), [{}])
        with self.assertRaises(subprocess.CalledProcessError):
            ask(command, [first, {"ask": "steps", "steps": [0, 0]}])


@functools.cache
def java():
    classes = tempfile.mkdtemp()
    unittest.addModuleCleanup(shutil.rmtree, classes)
    sources = [*HERE.rglob("*.java"), *STARTER.rglob("*.java")]
    subprocess.run(["javac", "--release", "11", "-Xlint:all", "-Werror", "-d", classes, *sources],
                   env=ENVIRONMENT, check=True)
    return ["java", "-XX:-UsePerfData", "-cp", classes]


class Java(ClientCases, LibraryCases, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.command = [*java(), "Client"]
        cls.workload, cls.conformance = [*java(), "GetSet"], [*java(), "Conformance"]


def random_value(rng, depth=0):
    def text():
        return "".join(rng.choices('a"\\/\b\f\n\r\t\0\x7fé\u2028\ud800😀', k=rng.randrange(5)))

    size = rng.randrange(4 - depth)
    return rng.choice([
        text,
        lambda: rng.choice([None, True, False, 2**63 - 1, 2**63, -2**63, -0.0, 5e-324]),
        lambda: rng.choice([1, -1]) * rng.getrandbits(rng.randrange(70)),
        lambda: rng.uniform(-1, 1) * 10.0**rng.randrange(-300, 300),
        lambda: [random_value(rng, depth + 1) for _ in range(size)],
        lambda: {text(): random_value(rng, depth + 1) for _ in range(size)}])()


def canonical(value):
    """Unlike ==, tells 1 from 1.0 and True."""
    return json.dumps(value, sort_keys=True, allow_nan=False)


class JavaLibrary(unittest.TestCase):
    def ask(self, *requests):
        return ask([*java(), "AssayTest"], [{"id": 1, "timeout_ms": 1, **r} for r in requests])

    def decode(self, *texts):
        return self.ask(*({"f": "decode", "value": text} for text in texts))

    def test_random_and_damaged_json_is_read_as_python_reads_it(self):
        rng = random.Random(1)
        texts = ["", "[" * 100000, "1e999", "01", "[1,]", '{"a":1,}', '"\\u+123"', '"\\/"']
        for _ in range(3000):
            text = json.dumps(random_value(rng), ensure_ascii=rng.random() < 0.5,
                              indent=rng.choice([None, "\t"]))
            at = rng.randrange(len(text))
            damage = rng.choice(["", *'"\\{}[],:-+.0eu \n٣'])
            texts += [text, text[:at], text[:at] + damage + text[at + rng.randrange(2):]]
        for text, response in zip(texts, self.decode(*texts), strict=True):
            try:
                expected = canonical(json.loads(text))
            except (ValueError, RecursionError):
                expected = canonical(text)
            for member in ("value", "again"):
                self.assertEqual(canonical(response[member]), expected, ascii(text))

    def test_equal_values_have_equal_texts(self):
        for response in self.decode('{"b": 1, "a": "é"}', '{"a": "\\u00e9", "b": 1}'):
            self.assertEqual(response["stored"], '{"a":"é","b":1}')

    def test_a_watch_has_extra_time_and_may_print(self):
        event, response = self.ask({"f": "watch", "for_ms": 60000})
        self.assertGreater(event["event"]["progress"], 1000)
        self.assertEqual(response, {"id": 1, "type": "ok"})

    def test_outcomes_are_found_in_the_causes_of_an_exception(self):
        fail, *others = self.ask({"f": "wrapped-fail"}, {"f": "wrapped-timeout"}, {"f": "info"})
        error = {"class": "conflict", "text": "", "current": "3", "key": "a"}
        self.assertEqual(fail, {"id": 1, "type": "fail", "at": 4, "error": error})
        self.assertEqual([(other["type"], other["error"]["class"]) for other in others],
                         [("info", "timeout"), ("info", "unknown")])

    def test_a_lazy_result_that_loses_its_connection_is_unknown(self):
        self.assertEqual(self.ask({"f": "lazy"})[0]["type"], "info")

    def test_a_result_that_is_not_json_ends_the_program(self):
        self.assertRaises(subprocess.CalledProcessError, self.ask, {"f": "not-json"})


if __name__ == "__main__":
    unittest.main()
