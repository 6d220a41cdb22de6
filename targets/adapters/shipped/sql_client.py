"""Assay client for PostgreSQL and MariaDB.

docs/stores/postgresql.md and docs/stores/mariadb.md explain the mapping.

Usage: sql_client.py postgres|mariadb ISOLATION [primary|replica]

Every change runs in an explicit transaction, so only an error at COMMIT leaves its outcome unknown.
"""
import importlib
import json
import sys
from abc import ABC, abstractmethod
from contextlib import suppress
from typing import Any

Json = dict[str, Any]


def encode(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), sort_keys=True)


def decode(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text


def decode_list(text: str | None) -> list[Any]:
    return [] if text is None else [decode(element) for element in text.split(",")]


class Rejected(Exception):
    """The client gave up before COMMIT. The argument is the error class."""


class Database(ABC):
    upsert: str  # an INSERT; {} is the value for a row that exists
    old: str  # that row's value
    new: str  # the inserted value
    aborts: set[Any]  # error codes that mean a rollback even at COMMIT
    lock_timeouts: set[Any]
    driver: Any

    @abstractmethod
    def connect(self, host: str, port: int) -> Any:
        """Returns a connection that neither reconnects nor starts transactions by itself."""

    @abstractmethod
    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        """Starts a transaction."""

    @abstractmethod
    def code_of(self, error: Any) -> Any:
        """Returns the server's error code."""

    def is_replica(self, cursor: Any) -> bool:
        return False


class Postgres(Database):
    upsert = "INSERT INTO t VALUES (%s, %s) ON CONFLICT (k) DO UPDATE SET v = {}"
    old, new = "t.v", "excluded.v"
    aborts = {"40001", "40P01"}
    lock_timeouts = {"55P03", "23505"}

    def __init__(self) -> None:
        self.driver = importlib.import_module("psycopg2")

    def connect(self, host: str, port: int) -> Any:
        connection = self.driver.connect(host=host, port=port, user="assay", dbname="postgres",
                                         sslmode="disable", gssencmode="disable")
        connection.autocommit = True
        return connection

    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        if on_replica and isolation == "SERIALIZABLE":
            isolation = "REPEATABLE READ"  # the most that a standby offers
        cursor.execute(f"BEGIN ISOLATION LEVEL {isolation}")

    def code_of(self, error: Any) -> Any:
        return error.pgcode

    def is_replica(self, cursor: Any) -> bool:
        cursor.execute("SELECT pg_is_in_recovery()")
        return bool(cursor.fetchone()[0])


class MariaDb(Database):
    upsert = "INSERT INTO t VALUES (%s, %s) ON DUPLICATE KEY UPDATE v = {}"
    old, new = "v", "VALUES(v)"
    aborts = {1213, 1020}
    lock_timeouts = {1205}

    def __init__(self) -> None:
        self.driver = importlib.import_module("MySQLdb")

    def connect(self, host: str, port: int) -> Any:
        return self.driver.connect(host=host, port=port, user="assay", database="assay",
                                   charset="utf8mb4", autocommit=True)

    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        cursor.execute(f"SET TRANSACTION ISOLATION LEVEL {isolation}")
        cursor.execute("START TRANSACTION")

    def code_of(self, error: Any) -> Any:
        return error.args[0] if error.args else None


class Session:
    def __init__(self, database: Database, isolation: str, replica_reads: bool) -> None:
        self.database = database
        self.isolation = isolation.replace("-", " ").upper()
        self.replica_reads = replica_reads
        self.connection: Any = None
        self.cursor: Any = None
        self.on_replica = False
        self.in_doubt = False  # COMMIT was sent and not answered

    def connect(self, address: str) -> None:
        if self.cursor is not None:
            return
        host, port = address.rsplit(":", 1)
        self.connection = self.database.connect(host.strip("[]"), int(port))
        cursor = self.connection.cursor()
        self.on_replica = self.database.is_replica(cursor)
        self.cursor = cursor

    def roll_back(self) -> None:
        """Closing the connection is a rollback too."""
        with suppress(self.database.driver.Error):
            if self.cursor is not None:
                self.cursor.execute("ROLLBACK")
                return
        with suppress(self.database.driver.Error):
            if self.connection is not None:
                self.connection.close()
        self.connection = self.cursor = None

    def select(self, key: str, lock: str = "") -> str | None:
        self.cursor.execute("SELECT v FROM t WHERE k = %s" + lock, (key,))
        row = self.cursor.fetchone()
        return None if row is None else str(row[0])

    def read(self, key: str, lock: str = "") -> Any:
        text = self.select(key, lock)
        return None if text is None else decode(text)

    def upsert(self, key: str, value: Any, if_present: str) -> None:
        self.cursor.execute(self.database.upsert.format(if_present), (key, encode(value)))

    def run_step(self, step: list[Any], of_lists: bool) -> list[Any]:
        kind, key, value = step
        if kind == "r":
            return [kind, key, decode_list(self.select(key)) if of_lists else self.read(key)]
        old, new = self.database.old, self.database.new
        self.upsert(key, value, f"CONCAT({old}, ',', {new})" if of_lists else new)
        return step

    def run(self, request: Json) -> Json:
        f, key = request["f"], request.get("key", "")
        value: Any = request.get("value")
        if f == "read":
            return {"value": self.read(key)}
        if f.endswith("-txn"):
            return {"value": [self.run_step(step, f == "list-txn") for step in value]}
        if f == "cas":
            expected, value = value
            self.upsert(key, None, self.database.old)  # a missing row could not be locked
            if encode(self.read(key, " FOR UPDATE")) != encode(expected):
                raise Rejected("mismatch")
        self.upsert(key, value, self.database.new)
        return {}

    def execute(self, request: Json) -> Json:
        self.connect(request["address"])
        if request["f"] == "status":
            is_replica = self.database.is_replica(self.cursor)
            self.cursor.execute("SELECT 1")
            return {"value": {"role": "follower" if is_replica else "leader"}}
        is_txn = request["f"].endswith("-txn")
        writes = any(s[0] != "r" for s in request["value"]) if is_txn else request["f"] != "read"
        if self.on_replica and (writes or not self.replica_reads):
            raise Rejected("not-leader")
        # Single-key operations are linearizable at this level, and never abort.
        self.database.begin(self.cursor, self.isolation if is_txn else "READ COMMITTED",
                            self.on_replica)
        response = self.run(request)
        self.in_doubt = writes
        self.cursor.execute("COMMIT")
        return response

    def failure(self, error: Any) -> Json:
        code = self.database.code_of(error)
        if code in self.database.aborts:
            outcome, kind = "fail", "conflict"
        elif self.in_doubt:
            outcome, kind = "info", "reset"
        elif code in self.database.lock_timeouts:
            outcome, kind = "fail", "conflict"
        else:
            outcome, kind = "fail", "refused" if self.cursor is None else "unavailable"
        text = str(error).strip().partition("\n")[0]
        return {"type": outcome, "error": {"class": kind, "text": text}}

    def respond(self, request: Json) -> Json:
        self.in_doubt = False
        try:
            return {"id": request["id"], "type": "ok", **self.execute(request)}
        except Rejected as rejection:
            response: Json = {"type": "fail", "error": {"class": rejection.args[0]}}
        except self.database.driver.Error as error:
            response = self.failure(error)
        if response["error"]["class"] != "not-leader":
            self.roll_back()
        return {"id": request["id"], **response}


def main(product: str, isolation: str, reads: str = "primary") -> None:
    database = Postgres() if product == "postgres" else MariaDb()
    session = Session(database, isolation, reads == "replica")
    for line in sys.stdin:
        print(json.dumps(session.respond(json.loads(line))), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
