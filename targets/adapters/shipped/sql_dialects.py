"""What differs between the SQL of PostgreSQL and of MySQL, and between their drivers."""
import argparse
import csv
import importlib
import io
import os
import re
import sys
from abc import ABC, abstractmethod
from typing import Any

from assay_client import Fail


def like(prefix: str) -> str:
    return re.sub(r"[\\%_]", r"\\\g<0>", prefix) + "%"


class Database(ABC):
    module: str  # the driver, and its Debian package
    package: str
    columns: str  # of a table that the client creates
    indexed_table: str  # creates {table} with a further column sk, an index on it, and {storage}
    upsert: str  # follows an INSERT, before the value for a row that exists
    old: str  # that row's value
    new: str  # the inserted value
    aborts: set[Any]  # error codes that mean a rollback, by default even at COMMIT
    unsupported: set[Any]  # SQL that the server will never accept
    read_only: Any
    lock_timeouts: set[Any]
    duplicate_key: Any
    missing_table: Any
    splits_reads = False  # a router was seen to send a lone SELECT to a replica

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        try:
            self.driver = importlib.import_module(self.module)
        except ImportError as error:
            sys.exit(f"{error}: apt-get install {self.package}")

    @abstractmethod
    def connect(self, host: str, port: int) -> Any:
        """Returns a connection that neither reconnects nor starts transactions by itself."""

    @abstractmethod
    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        """Starts a transaction."""

    @abstractmethod
    def prefix_for_level(self, cursor: Any, isolation: str) -> str:
        """Sets the level of the next statement, which commits by itself.

        Returns the text that must precede that statement in its message.
        """

    @abstractmethod
    def storage_of(self, cursor: Any, table: str) -> str:
        """Returns the clause of CREATE TABLE that stores another table as this one."""

    @abstractmethod
    def code_of(self, error: Any) -> Any:
        """Returns the server's error code."""

    @abstractmethod
    def is_replica(self, cursor: Any) -> bool:
        """Asks the server that gets this statement."""

    @abstractmethod
    def select_by_index(self, cursor: Any, table: str, prefix: str) -> bool:
        """Reads through the secondary index TABLE_by_key. Returns False if there is none."""

    def load(self, cursor: Any, table: str, rows: list[tuple[str, str]]) -> None:
        cursor.execute(f"INSERT INTO {table} VALUES {', '.join(['(%s, %s)'] * len(rows))} "
                       f"{self.upsert} {self.new}", [text for row in rows for text in row])

    def transactions_reach_replica(self, cursor: Any) -> bool:
        """Call it between transactions. A router may send them elsewhere than a lone SELECT."""
        if not self.is_replica(cursor):
            return False
        cursor.execute("BEGIN")
        is_replica = self.is_replica(cursor)
        cursor.execute("ROLLBACK")
        if not is_replica:
            self.splits_reads = True
        return is_replica

    def can_write_to_replica(self, cursor: Any) -> bool:
        return False

    def is_definite_at_commit(self, code: Any) -> bool:
        listed = self.options.definite_at_commit
        return code in self.aborts if listed == "default" else (
            code is not None and str(code) in listed.split(","))


class Postgres(Database):
    module, package = "psycopg2", "python3-psycopg2"
    columns = "(k text PRIMARY KEY, v text NOT NULL)"
    indexed_table = ("CREATE TABLE {table} (k text PRIMARY KEY, v text NOT NULL, sk text) "
                     "{storage}; CREATE INDEX ON {table} (sk)")
    upsert = "ON CONFLICT (k) DO UPDATE SET v ="
    old, new = "{table}.v", "excluded.v"
    aborts = {"40001", "40P01"}
    lock_timeouts = {"55P03"}
    duplicate_key = "23505"
    unsupported = {"0A000", "42601"}
    read_only = "25006"
    missing_table = "42P01"

    def connect(self, host: str, port: int) -> Any:
        options = self.options
        connection = self.driver.connect(
            host=options.server_name or host, hostaddr=host, port=port, user=options.user,
            password=options.password or None, dbname=options.database or "postgres",
            gssencmode="disable", sslmode="verify-full" if options.tls else "disable",
            sslrootcert=options.cacert, sslcert=options.cert, sslkey=options.key)
        connection.autocommit = True
        return connection

    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        if on_replica and isolation == "SERIALIZABLE":
            isolation = "REPEATABLE READ"  # the most that a standby offers
        cursor.execute(f"BEGIN ISOLATION LEVEL {isolation}")

    def prefix_for_level(self, cursor: Any, isolation: str) -> str:
        # One message is one transaction. A pooler keeps no setting from one to the next.
        return f"SET TRANSACTION ISOLATION LEVEL {isolation}; "

    def storage_of(self, cursor: Any, table: str) -> str:
        cursor.execute("SELECT quote_ident(amname) FROM pg_class JOIN pg_am ON pg_am.oid = relam "
                       f"WHERE pg_class.oid = '{table}'::regclass AND amtype = 't'")
        method = cursor.fetchone()
        return f"USING {method[0]}" if method else ""

    def code_of(self, error: Any) -> Any:
        return error.pgcode

    def is_replica(self, cursor: Any) -> bool:
        cursor.execute("SELECT pg_is_in_recovery()")
        return bool(cursor.fetchone()[0])

    def select_by_index(self, cursor: Any, table: str, prefix: str) -> bool:
        cursor.execute(f"SET LOCAL enable_seqscan = off; SELECT to_regclass('{table}_by_key')")
        exists = cursor.fetchone()[0] is not None
        # The primary key cannot serve these operators.
        cursor.execute(f"SELECT k, v FROM {table} WHERE k ~>=~ %s AND k ~<~ %s",
                       (prefix, prefix + "~"))
        return exists

    def load(self, cursor: Any, table: str, rows: list[tuple[str, str]]) -> None:
        cursor.execute(f"SELECT 1 FROM {table} WHERE k IN %s", (tuple(key for key, _ in rows),))
        if cursor.fetchone():  # COPY only inserts
            return super().load(cursor, table, rows)
        text = io.StringIO()
        csv.writer(text).writerows(rows)
        text.seek(0)
        cursor.copy_expert(f"COPY {table} FROM STDIN (FORMAT csv)", text)


class MariaDb(Database):
    module, package = "MySQLdb", "python3-mysqldb"
    columns = "(k varbinary(255) PRIMARY KEY, v mediumtext CHARACTER SET utf8mb4 NOT NULL)"
    indexed_table = ("CREATE TABLE IF NOT EXISTS {table} (k varbinary(255) PRIMARY KEY, "
                     "v mediumtext NOT NULL, sk varbinary(255), INDEX (sk)) {storage}")
    upsert = "ON DUPLICATE KEY UPDATE v ="
    old, new = "v", "VALUES(v)"
    aborts = {1213, 1020}
    lock_timeouts = {1205}
    duplicate_key = 1062
    unsupported = {1064, 1235, 3098, 8048}  # Group Replication and TiDB refuse levels
    read_only = 1290
    missing_table = 1146
    missing_database = 1049
    missing_index = 1176

    def connect(self, host: str, port: int) -> Any:
        options = self.options
        files = {"ca": options.cacert, "cert": options.cert, "key": options.key}
        tls = {"ssl": {name: path for name, path in files.items() if path}} if options.tls else {}
        connection = self.driver.connect(host=host, port=port, user=options.user, charset="utf8mb4",
                                         passwd=options.password or "", autocommit=True, **tls)
        cursor, database = connection.cursor(), options.database or "assay"
        if options.tls:  # the driver falls back to plain text
            cursor.execute("SHOW STATUS LIKE 'Ssl_cipher'")
            if not cursor.fetchone()[1]:
                raise Fail("refused", "the server does not offer TLS")
        try:
            connection.select_db(database)
        except self.driver.Error as error:
            if (self.code_of(error) != self.missing_database
                    or self.transactions_reach_replica(cursor)):
                raise
            cursor.execute(f"CREATE DATABASE IF NOT EXISTS {database}")
            connection.select_db(database)
        return connection

    def begin(self, cursor: Any, isolation: str, on_replica: bool) -> None:
        cursor.execute(self.prefix_for_level(cursor, isolation) + "START TRANSACTION")

    def prefix_for_level(self, cursor: Any, isolation: str) -> str:
        # A message of several statements is no transaction here, and proxies track this setting.
        cursor.execute(f"SET TRANSACTION ISOLATION LEVEL {isolation}")
        return ""

    def storage_of(self, cursor: Any, table: str) -> str:
        cursor.execute(f"SHOW CREATE TABLE {table}")
        return os.fsdecode(cursor.fetchone()[1]).partition("\n)")[2]  # what follows the columns

    def code_of(self, error: Any) -> Any:
        code = error.args[0] if error.args else None
        # Group Replication wraps a deadlock in 1180. Its 3101 is not definite: a member that loses
        # its majority also gives that for a transaction which the others may commit.
        return 1213 if code == 1180 and re.search(r"\berror 149\b", str(error)) else code

    def is_replica(self, cursor: Any) -> bool:
        cursor.execute("SELECT @@read_only")
        return cursor.fetchone()[0] not in (0, "0", "OFF")  # a word from MariaDB 12 on

    def select_by_index(self, cursor: Any, table: str, prefix: str) -> bool:
        try:
            cursor.execute(f"SELECT k, v FROM {table} FORCE INDEX ({table}_by_key) WHERE k LIKE %s",
                           (like(prefix),))
        except self.driver.Error as error:
            if self.code_of(error) != self.missing_index:
                raise
            return False
        return True

    def can_write_to_replica(self, cursor: Any) -> bool:
        exempting = r"\b(ALL PRIVILEGES|SUPER|CONNECTION_ADMIN|READ.ONLY ADMIN)\b.* ON \*\.\* "
        try:
            cursor.execute("SHOW GRANTS")
        except self.driver.Error:
            cursor.execute("SELECT 1")  # raises if it is the connection that failed
            return True
        return any(re.search(exempting, str(row[0])) for row in cursor.fetchall())
