"""A client for the line protocol of server.lua."""
import json
import socket
from typing import Any

from assay_client import Fail, Json, Session, serve


class Store(Session):
    def connect(self) -> None:
        self.socket = socket.create_connection((self.host, self.port), self.time_left())

    def close(self) -> None:
        self.socket.close()

    def call(self, *words: Any) -> Any:
        self.socket.settimeout(self.time_left())
        request = "\t".join(json.dumps(word, sort_keys=True) for word in words)
        self.socket.sendall(request.encode() + b"\n")
        line = self.socket.makefile().readline()
        if not line.endswith("\n"):
            raise ConnectionResetError()
        return json.loads(line)

    def read(self, request: Json) -> Json:
        return {"value": self.call(request["key"])}

    def write(self, request: Json) -> None:
        self.call(request["key"], request["value"])

    def delete(self, request: Json) -> None:
        self.call(request["key"], None)

    def cas(self, request: Json) -> None:
        old, new = request["value"]
        if not self.call(request["key"], new, old):
            raise Fail("mismatch")


serve(Store)
