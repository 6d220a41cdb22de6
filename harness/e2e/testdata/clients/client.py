#!/usr/bin/env python3
"""client.py retrying|plain FLAW FOLDER: the first resends a request until its time is up."""
import json
import os
import socket
import sys
import time
from typing import Any

from assay_client import Fail, Session, serve

mode, flaw, folder = sys.argv[1:]
mark = folder + "/stuck.pid"


def is_stuck() -> bool:
    """The first retrying program that has run for 2 s, and only that one."""
    if flaw != "client-sticks" or mode != "retrying" or time.monotonic() < began + 2:
        return False
    if not os.path.islink(mark):
        os.symlink(str(os.getpid()), mark)
    return os.readlink(mark) == str(os.getpid())


class Store(Session):
    def send(self, words: list[Any]) -> Any:
        with socket.create_connection((self.host, self.port), self.time_left()) as link:
            link.sendall(json.dumps(words).encode() + b"\n")
            line = link.makefile().readline()
        if not line:
            raise ConnectionResetError()
        return json.loads(line)

    def perform(self, request: dict[str, Any]) -> Any:
        if is_stuck():
            raise Fail("unavailable", "no map of the cluster")
        value = request.get("equals", request.get("value"))
        words = [os.urandom(8).hex(), request["f"], request.get("key") or "", value]
        try:
            reply = self.send(words) if mode == "plain" else self.resend(words)
        except ConnectionRefusedError:
            raise Fail("refused")
        if "error" in reply:
            raise Fail(reply["error"], reply.get("text", ""))
        return {**reply, "served_by": "n1"}

    def resend(self, words: list[Any]) -> Any:
        while self.time_left() > 0.1:
            try:
                reply = self.send(words)
                if reply.get("error") != "unavailable":
                    return reply
            except OSError:
                pass
            time.sleep(0.05)
        raise TimeoutError()


began = time.monotonic()
serve(Store)
