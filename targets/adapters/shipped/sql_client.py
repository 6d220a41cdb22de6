"""Assay client for the protocols of PostgreSQL and MySQL.

postgres/README.md and mariadb/README.md explain the mapping.

Only an error at COMMIT, or of a statement that commits by itself, leaves an outcome unknown.
"""
import argparse
import os
import sys
from contextlib import suppress
from typing import Any

from assay_client import (Fail, Info, Json, Session, Unsuccessful, add_credentials, decode, encode,
                          pairs, serve)
from sql_dialects import Database, MariaDb, Postgres, like
from sql_mixes import Transaction

STOCK_CALLS = {"add", "read-set", "increment", "read-counter", "generate", "transfer",
               "read-balances"}
TRANSACTIONS = {"list-txn", "register-txn", "transfer", "read-balances"}
LISTS = {"list", "list-view"}
EXEMPT_USER = ("read_only does not bind this user, so a write can reach a replica during a "
               "switchover; use one without SUPER, CONNECTION_ADMIN and READ_ONLY ADMIN")


class Sql(Session):
    tables: set[str] = set()  # that any session has seen
    has_warned = False

    def __init__(self, database: Database) -> None:
        self.database = database
        self.errors = (database.driver.Error, TimeoutError)
        self.table = database.options.table
        self.in_doubt = False  # COMMIT was sent and not answered
        self.transaction: Transaction | None = None

    def connect(self) -> None:
        self.connection = self.database.connect(self.host, self.port)
        self.cursor = self.connection.cursor()
        self.is_exempt = self.database.can_write_to_replica(self.cursor)
        if self.is_exempt and not Sql.has_warned:
            Sql.has_warned = True
            print("warning:", EXEMPT_USER, file=sys.stderr)

    def close(self) -> None:
        self.connection.close()

    def create_table(self, table: str) -> None:
        """Asks first, because a user may use the table without the right to create it."""
        try:
            self.cursor.execute(f"SELECT v FROM {table} WHERE k = ''")
        except self.database.driver.Error as error:
            if self.database.code_of(error) != self.database.missing_table:
                raise
            self.cursor.execute(self.definition_of(table))
        Sql.tables.add(table)

    def definition_of(self, table: str) -> str:
        if table == self.table:
            return f"CREATE TABLE IF NOT EXISTS {table} {self.database.columns}"
        storage = self.database.storage_of(self.cursor, self.table)  # the user may have chosen it
        return self.database.indexed_table.format(table=table, storage=storage)

    def roll_back(self) -> None:
        """Closing the connection is a rollback too."""
        with suppress(self.database.driver.Error):
            self.cursor.execute("ROLLBACK")
            return
        self.disconnect()

    def read(self, key: str, lock: str = "") -> Any:
        self.cursor.execute(f"SELECT v FROM {self.table} WHERE k = %s{lock}", (key,))
        row = self.cursor.fetchone()
        return None if row is None else decode(str(row[0]))

    def upsert(self, key: str, value: Any, if_present: str) -> None:
        self.cursor.execute(f"INSERT INTO {self.table} VALUES (%s, %s) {self.database.upsert} "
                            + if_present.format(table=self.table), (key, encode(value)))

    def touch(self, key: str) -> None:
        """Changes the row's text but not its value, and creates it if it is missing.

        Only a transaction that changes a row is replicated. Any other could commit on a stale node.
        """
        self.upsert(key, None, f"CONCAT({self.database.old}, ' ')")

    def rows_under(self, prefix: str, by_index: bool = False) -> list[list[Any]]:
        if not by_index:
            self.cursor.execute(f"SELECT k, v FROM {self.table} WHERE k LIKE %s", (like(prefix),))
        elif not self.database.select_by_index(self.cursor, self.table, prefix):
            sys.exit(f"the view needs the index {self.table}_by_key (docs/maintenance.md)")
        return [[os.fsdecode(k), decode(v), None] for k, v in self.cursor.fetchall()]

    def rows_of(self, key: str) -> Json:
        """The elements of a set and the accounts of a bank have a row each."""
        return {k[len(key) + 1:]: v for k, v, _ in self.rows_under(key + "/")}

    def run_stock_call(self, f: str, key: str, value: Any) -> Any:
        old, new = self.database.old, self.database.new
        if f == "read-set":
            return list(self.rows_of(key).values())
        if f == "read-balances":
            return self.rows_of(key)
        if f == "add":
            self.upsert(f"{key}/{value}", value, new)
        if f in ("increment", "generate"):
            self.upsert(key, 1 if value is None else value,
                        f"CAST({old} AS DECIMAL(20)) + CAST({new} AS DECIMAL(20))")
        if f == "transfer":  # reads and then writes, so that isolation is what protects it
            changes = {f"{key}/{value['from']}": -value["amount"],
                       f"{key}/{value['to']}": value["amount"]}
            balances = {account: self.read(account) or 0 for account in sorted(changes)}
            for account, balance in balances.items():
                self.upsert(account, balance + changes[account], new)
        return self.read(key) or 0 if f in ("read-counter", "generate") else None

    def run(self, request: Json) -> Json | None:
        """Returns None for a CAS that found another value."""
        f, key = request["f"], request.get("key", "")
        value: Any = request.get("value")
        if f == "read":
            return {"value": self.read(key)}
        if f in LISTS:
            rows = self.rows_under(key, by_index=f == "list-view")
            return {"value": [row for row in rows if row[1] is not None]}
        if f == "load":
            self.database.load(self.cursor, self.table, pairs(request))
            return {}
        if f in STOCK_CALLS:
            return {"value": self.run_stock_call(f, key, value)}
        if self.transaction:
            return {"value": self.transaction.run()}
        self.touch(key)
        matches = True
        if f == "cas":
            current = self.read(key, " FOR UPDATE")
            matches = encode(current) == encode(value[0])
            value = value[1] if matches else current
        self.upsert(key, value, self.database.new)
        return {} if matches else None

    def perform(self, request: Json) -> Json:
        self.in_doubt = False
        self.transaction = (Transaction(self.database, self.cursor, request)
                            if request["f"].endswith("-txn") else None)
        try:
            return self.with_statements(self.execute(request))
        except self.errors as error:
            outcome = self.failure(error, request["f"])
        except Unsuccessful as raised:
            outcome = raised
        if isinstance(outcome, Fail) and not self.connected:  # a session's guarantees end here
            outcome = Fail("reset", outcome.response["error"]["text"])
        self.with_statements(outcome.response)
        raise outcome

    def with_statements(self, response: Json) -> Json:
        if self.transaction:
            response["statements"] = "; ".join(self.transaction.sent)
        return response

    def isolation_of(self, f: str) -> tuple[str, str]:
        """Returns the option that sets a call's level, and the level."""
        options = self.database.options
        if f not in TRANSACTIONS | STOCK_CALLS:
            return "key-isolation", options.key_isolation
        if f not in TRANSACTIONS and options.isolation == "read-uncommitted":
            return "isolation", "read-committed"  # their checkers allow no dirty read
        return "isolation", options.isolation

    def execute(self, request: Json) -> Json:
        if request["f"] == "status":
            is_replica = self.database.transactions_reach_replica(self.cursor)
            self.cursor.execute("SELECT 1")
            return {"value": {"role": "follower" if is_replica else "leader"}}
        writes = not request["f"].startswith("read") and request["f"] not in LISTS
        cursor, tables = self.cursor, {self.table}
        if transaction := self.transaction:
            writes, cursor = transaction.writes, transaction
            tables.update(transaction.tables.values())
        # A switchover changes the role and keeps the connections.
        on_replica = self.database.transactions_reach_replica(self.cursor)
        if on_replica and (writes or self.database.options.reads != "replica"):
            raise Fail("not-leader")
        for table in sorted(tables - Sql.tables):  # the main one comes first
            self.create_table(table)
        level = self.isolation_of(request["f"])[1].replace("-", " ").upper()
        unguarded = writes and self.is_exempt  # the server would not refuse it after a demotion
        needs_begin = on_replica or unguarded or (self.database.splits_reads and not writes)
        if transaction and not needs_begin and transaction.autocommits():
            transaction.prefix = self.database.prefix_for_level(cursor, level)
            self.time_left()
            self.in_doubt = writes
            return {"value": transaction.run()}
        self.database.begin(cursor, level, on_replica)
        response = self.run(request)
        if unguarded and self.database.is_replica(self.cursor):
            self.roll_back()
            raise Fail("not-leader")
        self.time_left()  # nobody waits for a later COMMIT
        self.in_doubt = writes and response is not None
        cursor.execute("COMMIT")
        if response is None:
            raise Fail("mismatch")
        if unguarded:
            self.confirm_primary()
        return response

    def confirm_primary(self) -> None:
        """Follows a COMMIT, so no error here means a rollback."""
        with suppress(self.database.driver.Error):
            if not self.database.transactions_reach_replica(self.cursor):
                return
        raise Info("unknown", EXEMPT_USER)

    def failure(self, error: Exception, f: str) -> Unsuccessful:
        code = None if isinstance(error, TimeoutError) else self.database.code_of(error)
        text = str(error).strip().partition("\n")[0]
        if self.in_doubt and not self.database.is_definite_at_commit(code):
            return Info("reset", text)
        self.roll_back()
        if code in self.database.unsupported:
            option, _ = self.isolation_of(f)
            sys.exit(f"the server does not support this SQL; check the option {option}: {text}")
        if code == self.database.read_only:
            return Fail("not-leader", text)
        if code == self.database.missing_table:  # once it is back, reads show what was lost
            Sql.tables.clear()
        conflict = self.in_doubt or code in {*self.database.aborts, *self.database.lock_timeouts,
                                             self.database.duplicate_key}
        is_txn = f in TRANSACTIONS | STOCK_CALLS
        # For a CAS, "conflict" would say that it found another value.
        return Fail("conflict" if conflict and is_txn else "unavailable", text)


def main() -> None:
    dialects: dict[str, type[Database]] = {"postgres": Postgres, "mariadb": MariaDb}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("dialect", choices=dialects)
    parser.add_argument("isolation")
    parser.add_argument("reads", nargs="?", choices=["primary", "replica"])
    parser.add_argument("key_isolation", nargs="?", default="read-committed")
    parser.add_argument("sql", nargs="?", choices=["plain", "mixed"])
    parser.add_argument("--database")
    parser.add_argument("--table", default="t")
    parser.add_argument("--definite-at-commit", default="default")
    add_credentials(parser, "assay")
    options = parser.parse_args()
    database = dialects[options.dialect](options)
    serve(lambda: Sql(database))


if __name__ == "__main__":
    main()
