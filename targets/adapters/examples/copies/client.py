#!/usr/bin/env python3
"""The client of the store beside it, which takes Assay's requests as they are."""
import json
import socket

from assay_client import Fail, Json, Session, serve


class Copies(Session):
    def connect(self) -> None:
        self.socket = socket.create_connection((self.host, self.port), self.time_left())

    def close(self) -> None:
        self.socket.close()

    def perform(self, request: Json) -> Json:
        self.socket.settimeout(self.time_left())
        self.socket.sendall(json.dumps(request).encode() + b"\n")
        reply = json.loads(self.socket.makefile().readline())
        if not reply["ok"]:
            raise Fail("mismatch")
        return {"value": reply.get("value", request.get("value"))}


serve(Copies)
