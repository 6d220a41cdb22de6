#!/usr/bin/env python3
"""Sends every operation to store.py as it is."""
import json
import socket
from typing import Any

from assay_client import Fail, Session, serve


class Aged(Session):
    def connect(self) -> None:
        self.link = socket.create_connection((self.host, self.port), self.time_left())
        self.lines = self.link.makefile()

    def close(self) -> None:
        self.lines.close()
        self.link.close()

    def perform(self, request: dict[str, Any]) -> Any:
        self.link.settimeout(self.time_left())
        words = [request["f"], request.get("key") or "", request.get("value")]
        self.link.sendall(json.dumps(words).encode() + b"\n")
        reply = json.loads(self.lines.readline())
        if "error" in reply:
            raise Fail(reply["error"], reply.get("text", ""))
        return reply


serve(Aged)
