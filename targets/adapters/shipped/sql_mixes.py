"""Runs a transaction's steps as statements that applications write (docs/clients.md).

All choices give the same result in a correct database, so the checkers need not know them.
"""
import re
import time
from dataclasses import dataclass
from enum import Enum
from functools import lru_cache
from random import Random
from typing import Any, TypeVar

from assay_client import Fail, Json, decode, encode
from sql_dialects import Database

KEYS_PER_SET_OF_TABLES, SETS_OF_TABLES = 30, 32
UNDONE = -1  # no workload writes it, so a read of it is garbage
Choice = TypeVar("Choice")


class Access(Enum):
    KEY = "k = %s"
    INDEX = "sk = %s"
    SCAN = "CONCAT(k, '') = %s"


class Upsert(Enum):
    ON_CONFLICT, UPDATE_OR_INSERT, INSERT_OR_UPDATE, DELETE_AND_INSERT = range(4)


@dataclass(frozen=True)
class Mix:
    """The numbers are chances, except for the longest pause in seconds."""
    accesses: tuple[Access, ...] = (Access.KEY,)
    upserts: tuple[Upsert, ...] = (Upsert.ON_CONFLICT,)
    undone_changes: float = 0
    rollbacks: float = 0
    autocommits: float = 0
    pause: float = 0


@lru_cache(maxsize=8)
def draw_mix(seed: int, has_dirty_reads: bool) -> Mix:
    """Each mix leaves most features out, because they get in each other's way."""
    random = Random(seed)

    def some(choices: list[Choice]) -> tuple[Choice, ...]:
        return tuple(random.sample(choices, random.randint(1, len(choices))))

    def at_times(amount: float) -> float:
        return amount if random.random() < 1 / 3 else 0

    # A dirty read would see a row missing, or a value that no step wrote.
    upserts = [upsert for upsert in Upsert
               if not has_dirty_reads or upsert is not Upsert.DELETE_AND_INSERT]
    return Mix(some([Access.KEY, *Access]), some(upserts), 0 if has_dirty_reads else at_times(0.2),
               at_times(0.1), at_times(0.9), at_times(0.005))


def table_of(key: str, main: str) -> str:
    """Workloads number their keys, so new keys come to new, empty tables."""
    digits = re.search(r"\d+$", key)
    number = int(digits[0]) if digits else 0
    if number % 4 == 0:
        return main
    return f"{main}_{number // KEYS_PER_SET_OF_TABLES % SETS_OF_TABLES * 3 + number % 4}"


class Transaction:
    """Stands in for its cursor, to note what is sent."""

    def __init__(self, database: Database, cursor: Any, request: Json) -> None:
        options = database.options
        self.database, self.cursor = database, cursor
        self.steps: list[list[Any]] = request["value"]
        self.of_lists = request["f"] == "list-txn"
        self.writes = any(kind != "r" for kind, _, _ in self.steps)
        is_mixed = options.sql == "mixed"
        self.tables = {key: table_of(key, options.table) if is_mixed else options.table
                       for _, key, _ in self.steps}
        self.mix = (draw_mix(request["mix"], options.isolation == "read-uncommitted")
                    if is_mixed and "mix" in request else Mix())
        self.random = Random(f"{request.get('mix')} {self.steps}")
        self.sent: list[str] = []
        self.prefix = ""  # of the message of a statement that commits by itself

    def execute(self, text: str, *arguments: str) -> int:
        """Returns the number of rows."""
        text = self.prefix + text
        self.sent.append(text % tuple(f"'{argument}'" for argument in arguments))
        self.cursor.execute(text, arguments)
        return int(self.cursor.rowcount)

    def happens(self, chance: float) -> bool:
        return self.random.random() < chance

    def autocommits(self) -> bool:
        """If so, the transaction is a single statement from now on."""
        if len(self.steps) > 1 or not self.happens(self.mix.autocommits):
            return False
        self.mix = Mix(self.mix.accesses)
        return True

    def run(self) -> list[list[Any]]:
        results = [self.run_step(*step) for step in self.steps]
        if self.writes and self.happens(self.mix.rollbacks):
            self.execute("ROLLBACK")
            raise Fail("conflict", "the client rolled back on purpose")
        return results

    def run_step(self, kind: str, key: str, value: Any) -> list[Any]:
        if self.mix.pause:
            time.sleep(self.random.uniform(0, self.mix.pause))
        if self.writes and self.happens(self.mix.undone_changes):
            self.change_and_undo(key)
        if kind != "r":
            self.write(key, encode(value), self.random.choice(self.mix.upserts))
        elif (text := self.select(key)) is None:
            value = [] if self.of_lists else None
        else:
            value = [decode(part) for part in text.split(",")] if self.of_lists else decode(text)
        return [kind, key, value]

    def is_in_main_table(self, key: str) -> bool:
        """That table has two columns, and other workloads' rows, which a scan would lock."""
        return bool(self.tables[key] == self.database.options.table)

    def condition(self, key: str) -> str:
        access = Access.KEY if self.is_in_main_table(key) else self.random.choice(self.mix.accesses)
        return access.value

    def select(self, key: str, lock: str = "") -> str | None:
        self.execute(f"SELECT v FROM {self.tables[key]} WHERE {self.condition(key)}{lock}", key)
        rows = self.cursor.fetchall()
        return ",".join(str(row[0]) for row in rows) if rows else None  # a twin shows as damage

    def insert(self, key: str, text: str, on_conflict: str = "") -> None:
        row = [key, text] if self.is_in_main_table(key) else [key, text, key]
        self.execute(f"INSERT INTO {self.tables[key]} VALUES ({', '.join(['%s'] * len(row))})"
                     + on_conflict, *row)

    def update(self, key: str, text: str) -> bool:
        new = "CONCAT(v, ',', %s)" if self.of_lists else "%s"
        return self.execute(f"UPDATE {self.tables[key]} SET v = {new} WHERE {self.condition(key)}",
                            text, key) > 0

    def delete(self, key: str) -> None:
        self.execute(f"DELETE FROM {self.tables[key]} WHERE {self.condition(key)}", key)

    def write(self, key: str, text: str, upsert: Upsert) -> None:
        """An INSERT that loses a race fails on the primary key, and the transaction with it."""
        if upsert is Upsert.ON_CONFLICT:
            old, new = self.database.old.format(table=self.tables[key]), self.database.new
            value = f"CONCAT({old}, ',', {new})" if self.of_lists else new
            self.insert(key, text, f" {self.database.upsert} {value}")
        elif upsert is Upsert.INSERT_OR_UPDATE:
            self.insert_or_update(key, text)
        elif upsert is Upsert.DELETE_AND_INSERT:
            if (before := self.select(key, " FOR UPDATE")) is not None:
                self.delete(key)
            self.insert(key, f"{before},{text}" if self.of_lists and before is not None else text)
        elif not self.update(key, text):
            self.insert(key, text)

    def insert_or_update(self, key: str, text: str) -> None:
        self.execute("SAVEPOINT upsert")
        try:
            self.insert(key, text)
        except self.database.driver.Error as error:
            if self.database.code_of(error) != self.database.duplicate_key:
                raise
            self.execute("ROLLBACK TO SAVEPOINT upsert")
            if not self.update(key, text):
                raise

    def change_and_undo(self, key: str) -> None:
        self.execute("SAVEPOINT undone")
        if self.happens(0.5):
            self.delete(key)
        else:
            self.write(key, encode(UNDONE), Upsert.ON_CONFLICT)
        self.execute("ROLLBACK TO SAVEPOINT undone")
