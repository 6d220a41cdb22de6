#!/usr/bin/python3
"""client.py W ADDRESS=NODE,...: Assay client for MongoDB (README.md)."""
import importlib
import itertools
import sys
import threading
import time
import zlib
from contextlib import suppress
from typing import Any

from admin import BUCKETS, owners
from assay_client import Fail, Info, Json, Session, Unsuccessful, decode, encode, serve

bson, pymongo = map(importlib.import_module, ("bson", "pymongo"))  # they have no type stubs

WRITE_CONCERN = {"w": int(sys.argv[1]) if sys.argv[1].isdigit() else sys.argv[1]}
NODES = dict(pair.split("=") for pair in sys.argv[2].split(","))
NOT_PRIMARY = {10107, 13435, 13436}
WRITE_CONFLICT = 112
TRANSACTION_NUMBERS = itertools.count(1)
DriverError = pymongo.errors.PyMongoError


def bucket_of(key: str) -> str:
    return str(zlib.adler32(key.encode()) % BUCKETS)


def document(key: str) -> Json:
    return {"_id": f"{bucket_of(key)}:{key}"}


def code_of(error: Exception) -> Any:
    details = getattr(error, "details", None)
    return details.get("code") if isinstance(details, dict) else None


def text_of(error: Exception) -> str:
    return str(error).partition(", full error")[0].partition(", Timeout: ")[0][:200]


def acknowledged(reply: Json) -> Json:
    if "writeConcernError" in reply:
        raise Info("unknown", reply["writeConcernError"]["errmsg"][:200])
    return reply


class Server:
    """One pool of connections for all sessions, because each pool has its own monitors."""

    known: dict[tuple[str, int], "Server"] = {}
    lock = threading.Lock()

    def __init__(self, host: str, port: int) -> None:
        self.client = pymongo.MongoClient(
            host, port, directConnection=True, retryReads=False, retryWrites=False,
            maxPoolSize=None, serverSelectionTimeoutMS=300, socketTimeoutMS=30000)
        self.owners: dict[str, str] = {}
        self.is_router = True  # until known: it makes fewer errors definite
        threading.Thread(target=self.follow_chunks, daemon=True).start()

    @classmethod
    def at(cls, host: str, port: int) -> "Server":
        with cls.lock:
            if (host, port) not in cls.known:
                cls.known[host, port] = cls(host, port)
            return cls.known[host, port]

    def follow_chunks(self) -> None:
        while self.is_router:
            with suppress(DriverError):
                self.is_router = self.client.is_mongos
                self.owners = owners(self.client) if self.is_router else {}
            time.sleep(0.5)


class Mongo(Session):
    errors = (OSError, DriverError)

    def connect(self) -> None:
        self.server = Server.at(self.host, self.port)

    def shard_of(self, request: Json) -> str | None:
        is_txn = request["f"].endswith("-txn")
        keys = [step[1] for step in request["value"]] if is_txn else [request.get("key")]
        shards = {self.server.owners.get(bucket_of(key)) for key in keys if key}
        return shards.pop() if len(shards) == 1 else None

    def outcome_of(self, error: Exception) -> Unsuccessful:
        if isinstance(error, pymongo.errors.ServerSelectionTimeoutError):
            return Fail("refused", text_of(error))
        if code_of(error) in NOT_PRIMARY and not self.server.is_router:
            return Fail("not-leader", text_of(error))
        if isinstance(error, pymongo.errors.AutoReconnect) and code_of(error) is None:
            return Info("reset", text_of(error))
        timed_out = isinstance(error, (TimeoutError, pymongo.errors.ExecutionTimeout))
        return Info("timeout" if timed_out else "unknown", text_of(error))

    def command(self, name: str, **arguments: Any) -> Any:
        return self.server.client.assay.command(
            name, "kv", maxTimeMS=int(self.time_left() * 1000) + 1, **arguments)

    def find(self, key: str, **arguments: Any) -> Json:
        found = self.command("find", filter=document(key), limit=1, singleBatch=True, **arguments)
        return dict(*found["cursor"]["firstBatch"])

    def update(self, key: str, expression: Json) -> str:
        """Returns the text before. Counting in n keeps the update from being a no-op, which is not
        replicated, so that a deposed primary could acknowledge it."""
        reply = self.command(
            "findAndModify", query=document(key), upsert=True, writeConcern=WRITE_CONCERN,
            update=[{"$set": {"v": expression, "n": {"$sum": ["$n", 1]}}}])
        return str((acknowledged(reply)["value"] or {}).get("v", "null"))

    def read(self, request: Json) -> Json:
        found = self.find(request["key"], readConcern={"level": "linearizable"})
        return {"value": decode(found.get("v", "null"))}

    def write(self, request: Json) -> None:
        self.update(request["key"], {"$literal": encode(request["value"])})

    def delete(self, request: Json) -> None:
        self.write({**request, "value": None})

    def cas(self, request: Json) -> None:
        old, new = ({"$literal": encode(value)} for value in request["value"])
        current = {"$ifNull": ["$v", "null"]}
        before = self.update(request["key"], {"$cond": [{"$eq": [current, old]}, new, current]})
        if before != old["$literal"]:
            raise Fail("mismatch")

    def run_step(self, step: list[Any], of_lists: bool, **transaction: Any) -> list[Any]:
        kind, key, value = step
        if kind == "r":
            found = self.find(key, **transaction)
            value = found.get("list", []) if of_lists else decode(found.get("v", "null"))
        else:
            change = {"$push": {"list": value}} if of_lists else {"$set": {"v": encode(value)}}
            self.command("findAndModify", query=document(key), update=change, upsert=True,
                         fields={"_id": 1}, **transaction)
        return [kind, key, value]

    def list_txn(self, request: Json) -> Json:
        """Avoids the driver's transaction API, which always retries a commit."""
        admin, of_lists = self.server.client.admin, request["f"] == "list-txn"
        start = {"startTransaction": True, "readConcern": {"level": "snapshot"}}
        with self.server.client.start_session(causal_consistency=False) as session:
            txn = {"session": session, "txnNumber": bson.Int64(next(TRANSACTION_NUMBERS)),
                   "autocommit": False}
            try:
                steps = [self.run_step(step, of_lists, **txn, **({} if i else start))
                         for i, step in enumerate(request["value"])]
            except self.errors as error:
                if isinstance(outcome := self.outcome_of(error), Fail):
                    raise outcome
                # The server aborts after its own errors, and else when the transaction expires.
                conflict = code_of(error) == WRITE_CONFLICT
                raise Fail("conflict" if conflict else "unavailable", text_of(error))
            acknowledged(admin.command("commitTransaction", writeConcern=WRITE_CONCERN, **txn))
        return {"value": steps}

    register_txn = list_txn

    def status(self, request: Json) -> Json:
        hello = self.server.client.admin.command("hello")
        return {"value": {"role": "leader" if hello["isWritablePrimary"] else "follower",
                          "leader": NODES.get(hello.get("primary", ""), "")}}


serve(Mongo)
