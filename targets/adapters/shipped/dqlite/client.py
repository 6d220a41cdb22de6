"""Assay client for dqlite: sends SQL to the program in node/.

The argument maps peer addresses to node names. README.md explains the mapping.
"""
import json
import socket
import sys
from typing import Any

from assay_client import Code, Fail, Json, Session, decode, encode, serve

# dqlite replicates a transaction only if it changes a page, and any other may see stale data.
# So `writes` changes with every write, and a comparison also writes the empty key.
UPSERT = "ON CONFLICT (k) DO UPDATE SET v = excluded.v, writes = writes + 1"
WRITE = f"INSERT INTO kv VALUES (?, ?, 0) {UPSERT}"
SWAP = ("INSERT INTO kv SELECT '', 'null', 0 UNION ALL SELECT ?, ?, 0 "
        f"WHERE coalesce((SELECT v FROM kv WHERE k = ?), 'null') = ? {UPSERT}")
APPEND = "INSERT INTO list VALUES (?, ?)"
READ_LIST = "SELECT v FROM list WHERE k = ? ORDER BY rowid"
CREDIT = ("INSERT INTO bank VALUES (?, ?, ?) "
          "ON CONFLICT (k, account) DO UPDATE SET v = v + excluded.v")
BALANCES = "SELECT json_group_object(account, v) FROM bank WHERE k = ?"


class Dqlite(Session):
    errors = (OSError,)

    def __init__(self, names: dict[str, str]) -> None:
        self.names = names

    def connect(self) -> None:
        self.socket = socket.create_connection((self.host, self.port), self.time_left())
        self.lines = self.socket.makefile("rb")

    def close(self) -> None:
        self.lines.close()
        self.socket.close()

    def call(self, **request: Any) -> Any:
        left = self.time_left()
        self.socket.settimeout(left)
        # The node gives up a little earlier, so that it can still say whether it sent anything.
        self.socket.sendall(json.dumps({**request, "Millis": int(left * 900)}).encode() + b"\n")
        line = self.lines.readline()
        if not line.endswith(b"\n"):
            raise ConnectionResetError("the node closed the connection")
        reply = json.loads(line)
        if reply["Code"]:
            raise Code(reply["Code"], reply["Text"])
        return reply["Results"]

    def sql(self, *statements: list[Any]) -> Any:
        return self.call(SQL=statements)

    def status(self, request: Json) -> Json:
        view, = self.call(Op="status")
        roles = {self.names[address]: role for address, role in view["Roles"].items()}
        node, leader = request["node"], self.names.get(view["Leader"], "")
        status: Json = {"role": "learner" if roles.get(node) == "stand-by" else "spare"}
        if roles.get(node) == "voter":  # the others never name a leader
            status = {"role": "leader" if leader == node else "follower", "leader": leader}
        if voters := sorted(name for name, role in roles.items() if role == "voter"):
            status["voters"] = voters
        return {"value": status}

    def read(self, request: Json) -> Json:
        rows, = self.sql(["SELECT v FROM kv WHERE k = ?", request["key"]])
        return {"value": decode(rows[0]) if rows else None}

    def write(self, request: Json) -> None:
        self.sql([WRITE, request["key"], encode(request["value"])])

    def cas(self, request: Json) -> None:
        key, (old, new) = request["key"], map(encode, request["value"])
        changed, = self.sql([SWAP, key, new, key, old])
        if changed == 1:
            raise Fail("mismatch")

    def list_txn(self, request: Json) -> Json:
        steps = request["value"]
        results = self.sql(*([READ_LIST, str(k)] if f == "r" else [APPEND, str(k), v]
                             for f, k, v in steps))
        return {"value": [[f, k, rows if f == "r" else v]
                          for (f, k, v), rows in zip(steps, results)]}

    def add(self, request: Json) -> None:
        self.sql([APPEND, request["key"], request["value"]])

    def read_set(self, request: Json) -> Json:
        return {"value": self.sql([READ_LIST, request["key"]])[0]}

    def transfer(self, request: Json) -> None:
        key, move = request["key"], request["value"]
        self.sql([CREDIT, key, move["from"], -move["amount"]],
                 [CREDIT, key, move["to"], move["amount"]])

    def read_balances(self, request: Json) -> Json:
        rows, = self.sql([BALANCES, request["key"]])
        return {"value": json.loads(rows[0])}


if __name__ == "__main__":
    serve(lambda: Dqlite(dict(pair.split("=") for pair in sys.argv[1].split(","))))
