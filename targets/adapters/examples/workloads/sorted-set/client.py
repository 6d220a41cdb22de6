"""Redis's sorted set commands, over RESP2."""
import socket
from typing import Any

from assay_client import Code, Fail, Json, Session, serve


def entries(reply: list[str]) -> Json:
    return {"value": [[member, int(score)] for member, score in zip(reply[::2], reply[1::2])]}


class Redis(Session):
    errors = (OSError,)

    def connect(self) -> None:
        self.socket = socket.create_connection((self.host, self.port), self.time_left())
        self.input = self.socket.makefile("rb")

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def zadd(self, request: Json) -> Json:
        member, score = request["value"]
        return {"value": self.call("ZADD", request["key"], score, member)}

    def zincrby(self, request: Json) -> Json:
        member, amount = request["value"]
        return {"value": int(self.call("ZINCRBY", request["key"], amount, member))}

    def zpopmin(self, request: Json) -> Json:
        return entries(self.call("ZPOPMIN", request["key"]))

    def zrange(self, request: Json) -> Json:
        if not self.is_primary():  # a replica's answer may be stale even without faults
            raise Fail("not-leader")
        return entries(self.call("ZRANGE", request["key"], 0, -1, "WITHSCORES"))

    def status(self, request: Json) -> Json:
        return {"value": {"role": "leader" if self.is_primary() else "follower"}}

    def is_primary(self) -> bool:
        return bool(self.call("ROLE")[0] == "master")

    def call(self, *command: object) -> Any:
        words = "".join(f"${len(str(word).encode())}\r\n{word}\r\n" for word in command)
        self.socket.settimeout(self.time_left())
        self.socket.sendall(f"*{len(command)}\r\n{words}".encode())
        return self.read_reply()

    def read_reply(self) -> Any:
        line = self.read_line()
        kind, rest = line[0], line[1:]
        if kind == "-":
            raise Code(rest.split()[0])
        if kind == "*":
            return [self.read_reply() for _ in range(int(rest))]
        if kind == "$":  # these commands return no null and no line break
            return self.read_line()
        return int(rest) if kind == ":" else rest

    def read_line(self) -> str:
        line = self.input.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("Redis closed the connection")
        return line[:-2].decode()


serve(Redis)
