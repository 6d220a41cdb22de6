#!/usr/bin/env python3
"""Runs the SQL client on SQLite, as a node that can commit a change only while it has peers."""
import argparse
import importlib
import sqlite3
import sys
import unittest
from pathlib import Path
from unittest import mock

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path += [str(HERE / "shipped"), str(HERE / "libraries/python")]
sql = importlib.import_module("sql_client")


class Node(sql.Postgres):
    """Is its own connection and cursor. Like MariaDB, it ignores an update to the same text."""
    module = "sqlite3"
    isolated = False
    code = None

    def connect(self, host, port):
        self.db = sqlite3.connect(":memory:", isolation_level=None)
        self.db.create_function("CONCAT", -1, lambda *parts: "".join(parts))
        self.db.create_function("changed", 0, lambda: setattr(self, "changed", True))
        self.db.executescript(f"""CREATE TABLE t {self.columns};
            CREATE TRIGGER i AFTER INSERT ON t BEGIN SELECT changed(); END;
            CREATE TRIGGER u AFTER UPDATE ON t WHEN old.v != new.v BEGIN SELECT changed(); END;""")
        return self

    def cursor(self):
        return self

    def execute(self, text, arguments=()):
        if text == "COMMIT" and self.changed and self.isolated:
            self.db.execute("ROLLBACK")
            self.db.execute("BEGIN")
            raise sqlite3.OperationalError("no peers")
        rows = self.db.execute(text.replace("%s", "?").replace(" FOR UPDATE", ""), arguments)
        self.fetchone = rows.fetchone

    def begin(self, cursor, isolation, on_replica):
        self.changed = False
        self.db.execute("BEGIN")

    def code_of(self, error):
        return self.code

    def is_replica(self, cursor):
        return False


class SqlClient(unittest.TestCase):
    def setUp(self):
        self.node = Node(argparse.Namespace(table="t", isolation="serializable", reads="primary",
                                            definite_at_commit="default"))
        self.session = sql.Sql(self.node)
        self.session.time_left = lambda: 1
        self.session.connect()

    def ask(self, f, value=None):
        try:
            return self.session.perform({"f": f, "key": "k", "value": value}).get("value", "ok")
        except sql.Unsuccessful as outcome:
            return outcome.response["type"], outcome.response["error"]["class"]

    def test_a_register(self):
        self.assertEqual(self.ask("cas", [1, 2]), ("fail", "mismatch"))
        self.assertIsNone(self.ask("read"))
        self.assertEqual(self.ask("write", 1), "ok")
        self.assertEqual(self.ask("cas", [3, 4]), ("fail", "mismatch"))
        self.assertEqual(self.node.db.execute("SELECT v FROM t").fetchall(), [("1",)])
        self.assertEqual(self.ask("cas", [1, 2]), "ok")
        self.assertEqual(self.ask("read"), 2)

    def test_an_isolated_node_answers_only_reads(self):
        self.ask("write", 1)
        self.node.isolated = True
        self.assertEqual(self.ask("cas", [2, 3]), ("fail", "unavailable"))
        self.assertEqual(self.ask("cas", [1, 1]), ("info", "reset"))
        self.node.db.execute("ROLLBACK")
        self.assertEqual(self.ask("read"), 1)
        self.assertEqual(self.ask("write", 1), ("info", "reset"))

    def test_an_abort_is_no_comparison(self):
        self.node.isolated, self.node.code = True, "40001"
        self.assertEqual(self.ask("cas", [None, 1]), ("fail", "unavailable"))
        self.assertEqual(self.ask("register-txn", [["w", "k", 1]]), ("fail", "conflict"))

    def test_only_listed_codes_are_definite_at_commit(self):
        self.node.options.definite_at_commit = "9007,40P01"
        self.node.isolated, self.node.code = True, 9007
        self.assertEqual(self.ask("register-txn", [["w", "k", 1]]), ("fail", "conflict"))
        self.node.code = "40001"
        self.assertEqual(self.ask("register-txn", [["w", "k", 1]]), ("info", "reset"))

    def test_refusals_that_are_no_outage(self):
        self.node.begin = mock.Mock(side_effect=sqlite3.OperationalError("refused"))
        self.session.disconnect = lambda: None
        self.node.code = "25006"
        self.assertEqual(self.ask("write", 1), ("fail", "not-leader"))
        self.node.code = "0A000"
        self.assertRaisesRegex(SystemExit, "isolation: refused", self.ask, "write", 1)

    def test_a_read_only_mysql_server_is_a_replica(self):
        for answer, is_replica in ((0, False), ("OFF", False), (1, True), ("NO_LOCK", True)):
            cursor = mock.Mock(fetchone=lambda: [answer])
            self.assertEqual(sql.MariaDb.is_replica(None, cursor), is_replica)


if __name__ == "__main__":
    unittest.main()
