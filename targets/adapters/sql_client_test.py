#!/usr/bin/env python3
"""Runs the SQL client on SQLite, as a node that can commit a change only while it has peers."""
import argparse
import importlib
import re
import sqlite3
import sys
import unittest
from pathlib import Path
from unittest import mock

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path += [str(HERE / "shipped"), str(HERE / "libraries/python")]
sql = importlib.import_module("sql_client")
mixes = importlib.import_module("sql_mixes")


class Node(sql.Postgres):
    """Is its own connection and cursor. Like MariaDB, it ignores an update to the same text."""
    module = "sqlite3"
    isolated = False
    code = None
    roles = ()  # the next answers of is_replica
    has_router = False  # which sends a lone SELECT to a replica

    def connect(self, host, port):
        self.db = sqlite3.connect(":memory:", isolation_level=None)
        self.db.create_function("CONCAT", -1, lambda *parts: "".join(parts))
        self.db.create_function("changed", 0, lambda: setattr(self, "changed", True))
        self.indexed_table = "CREATE TABLE {table} (k text PRIMARY KEY, v text NOT NULL, sk text)"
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
        text = re.sub(r"^SET TRANSACTION [A-Z ]+; ", "", text)
        rows = self.db.execute(text.replace("%s", "?").replace(" FOR UPDATE", ""), arguments)
        self.fetchone, self.fetchall = rows.fetchone, rows.fetchall
        self.rowcount = rows.rowcount

    def storage_of(self, cursor, table):
        return ""

    def begin(self, cursor, isolation, on_replica):
        self.changed, self.level = False, isolation
        self.db.execute("BEGIN")

    def code_of(self, error):
        if isinstance(error, sqlite3.IntegrityError):
            return self.duplicate_key
        return self.missing_table if "no such table" in str(error) else self.code

    def is_replica(self, cursor):
        if self.has_router:
            return not self.db.in_transaction
        return bool(self.roles) and self.roles.pop(0)

    def close(self):
        pass


class SqlClient(unittest.TestCase):
    def setUp(self):
        self.node = Node(argparse.Namespace(table="t", isolation="serializable", reads="primary",
                                            key_isolation="read-committed", sql="plain",
                                            definite_at_commit="default"))
        self.session = sql.Sql(self.node)
        self.session.time_left = lambda: 1
        self.session.connect()
        self.session.connected = True
        sql.Sql.tables.clear()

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

    def test_every_mix_gives_the_same_results_and_names_its_statements(self):
        self.node.options.sql = "mixed"
        random, lists, sent = mixes.Random(1), {}, set()
        for value in range(3000):
            steps = [[random.choice(["r", "append"]), f"k{value // 20 + random.randrange(4)}",
                      value * 10 + step] for step in range(random.randint(1, 3))]
            try:
                done = self.session.perform({"f": "list-txn", "value": steps, "mix": value // 30})
            except sql.Fail as outcome:
                self.assertRegex(outcome.response["statements"], "; ROLLBACK$")
                sent.add("ROLLBACK")
                continue
            for (kind, key, element), (_, _, result) in zip(steps, done["value"]):
                if kind == "append":
                    lists.setdefault(key, []).append(element)
                self.assertEqual(result, lists.get(key, []) if kind == "r" else element)
            sent.add(done["statements"])
        for part in ("WHERE sk =", "WHERE CONCAT(k, '') =", "ROLLBACK TO SAVEPOINT upsert; UPDATE",
                     "FOR UPDATE; DELETE", "ROLLBACK TO SAVEPOINT undone", "INSERT INTO t_7 "):
            self.assertTrue(any(part in text for text in sent), part)
        self.assertIn("ROLLBACK", sent)
        self.assertTrue(any(re.fullmatch("SET [^;]*; INSERT [^;]*", text) for text in sent))

    def lone_statement(self, *step):
        """Returns the messages that the server gets."""
        self.node.options.sql = "mixed"
        self.ask("read")
        with (mock.patch.object(mixes, "draw_mix", return_value=mixes.Mix(autocommits=1)),
              mock.patch.object(self.node, "execute", wraps=self.node.execute) as execute):
            self.session.perform({"f": "list-txn", "value": [list(step)], "mix": 1})
        return [call.args[0] for call in execute.call_args_list]

    def test_a_lone_statement_needs_no_setting_that_a_pooler_would_drop(self):
        for step in (("append", "k4", 1), ("r", "k4", None)):
            [message] = self.lone_statement(*step)
            self.assertRegex(message, "^SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; [A-Z]+ ")

    def test_behind_a_router_the_role_is_that_of_the_server_of_transactions(self):
        self.node.has_router = True
        self.assertEqual(self.ask("status"), {"role": "leader"})
        self.assertEqual(self.ask("write", 1), "ok")
        self.assertEqual(self.ask("read"), 1)
        self.assertEqual(self.lone_statement("r", "k4", None)[-1], "COMMIT")
        self.session.is_exempt = True
        self.assertEqual(self.ask("write", 2), "ok")

    def test_a_connection_that_breaks_before_commit_ends_the_session(self):
        self.assertEqual(self.ask("write", 1), "ok")
        self.session.cursor = mock.Mock(**{"execute.side_effect": sqlite3.OperationalError("gone")})
        self.assertEqual(self.ask("register-txn", [["w", "k", 1]]), ("fail", "reset"))

    def test_further_tables_are_stored_as_the_main_one(self):
        options = "ENGINE=ROCKSDB COMMENT='a)'\n PARTITION BY KEY (`k`)"
        shown = f"CREATE TABLE `t` (\n  `k` varbinary(255),\n  PRIMARY KEY (`k`)\n) {options}"
        for dialect, row, wanted in ((sql.MariaDb, ["t", shown], f"INDEX (sk))  {options}"),
                                     (sql.Postgres, ["orioledb"], "sk text) USING orioledb; "),
                                     (sql.Postgres, None, "sk text) ; ")):
            self.session.database = dialect.__new__(dialect)
            self.session.cursor = mock.Mock(**{"fetchone.return_value": row})
            self.assertIn(wanted, self.session.definition_of("t_7"))

    def test_the_main_table_is_created_before_a_further_one(self):
        self.node.options.sql = "mixed"
        self.node.db.execute("DROP TABLE t")
        self.node.storage_of = lambda cursor, table: cursor.execute(f"SELECT v FROM {table}") or ""
        steps = [["append", "k1", 1]]
        self.assertEqual(self.session.perform({"f": "list-txn", "value": steps})["value"], steps)

    def test_a_lone_statement_that_fails_may_have_committed(self):
        self.node.options.sql = "mixed"
        self.ask("read")
        self.session.cursor = mock.Mock(**{"execute.side_effect": sqlite3.OperationalError("gone")})
        with mock.patch.object(mixes, "draw_mix", return_value=mixes.Mix(autocommits=1)):
            with self.assertRaises(sql.Info):
                self.session.perform({"f": "list-txn", "value": [["append", "k4", 1]], "mix": 1})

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
        self.assertRaisesRegex(SystemExit, "option key-isolation: refused", self.ask, "write", 1)
        self.assertRaisesRegex(SystemExit, "option isolation: refused", self.ask, "add", 1)

    def test_each_call_runs_at_the_level_of_its_option(self):
        self.node.options.key_isolation = "repeatable-read"
        for f in ("add", "read-set", "increment", "read-counter", "generate", "read", "write"):
            self.ask(f, 1)
            self.assertEqual(self.node.level,
                             "REPEATABLE READ" if f in ("read", "write") else "SERIALIZABLE")
        self.node.options.isolation = "read-uncommitted"
        self.ask("read-set")
        self.assertEqual(self.node.level, "READ COMMITTED")

    def test_a_connection_follows_the_role_of_its_server(self):
        self.ask("write", 1)
        self.node.roles = [True] * 4
        self.assertEqual(self.ask("read"), ("fail", "not-leader"))
        self.assertEqual(self.ask("write", 2), ("fail", "not-leader"))
        self.assertEqual(self.ask("read"), 1)

    def test_a_privileged_write_during_a_demotion_is_not_acknowledged(self):
        self.session.is_exempt = True
        self.node.roles = [False, True]
        self.assertEqual(self.ask("write", 1), ("fail", "not-leader"))
        self.assertIsNone(self.ask("read"))
        self.node.roles = [False, False, True, True]
        self.assertEqual(self.ask("write", 1), ("info", "unknown"))

    def test_only_global_privileges_exempt_from_read_only(self):
        for grant, exempt in (("ALL PRIVILEGES ON *.*", True), ("ALL PRIVILEGES ON `a`.*", False),
                              ("READ_ONLY ADMIN, FILE ON *.*", True), ("USAGE ON *.*", False)):
            cursor = mock.Mock(fetchall=lambda: [[f"GRANT {grant} TO `SUPER`@`%`"]])
            self.assertEqual(sql.MariaDb.can_write_to_replica(None, cursor), exempt)

    def test_the_errors_of_a_mysql_group(self):
        self.session.database = sql.MariaDb.__new__(sql.MariaDb)
        self.session.database.options = self.node.options
        self.session.roll_back = lambda: None
        self.session.in_doubt = True
        for code, text, outcome in (
                (1180, "Got error 149 - 'Lock deadlock; Retry transaction' during COMMIT", "fail"),
                (1180, "Got error 1 - 'Operation not permitted' during COMMIT", "info"),
                (3101, "Plugin instructed the server to rollback the current transaction", "info")):
            response = self.session.failure(Exception(code, text), "list-txn").response
            self.assertEqual((response["type"], response["error"]["class"]),
                             (outcome, "conflict" if outcome == "fail" else "reset"))
        self.session.in_doubt = False
        self.assertRaisesRegex(SystemExit, "check the option isolation", self.session.failure,
                               Exception(3098, "The table does not comply"), "list-txn")

    def test_a_read_only_mysql_server_is_a_replica(self):
        for answer, is_replica in ((0, False), ("OFF", False), (1, True), ("NO_LOCK", True)):
            cursor = mock.Mock(fetchone=lambda: [answer])
            self.assertEqual(sql.MariaDb.is_replica(None, cursor), is_replica)


if __name__ == "__main__":
    unittest.main()
