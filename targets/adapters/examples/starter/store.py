#!/usr/bin/env python3
"""A stand-in for your store: store.py NAME NAME=ADDRESS,... DATA_DIRECTORY CHECKPOINT_PAGES

The first node leads and keeps the data, and the others forward to it. That is linearizable, but
unavailable while the first node cannot be reached.

POST /status  200 {"role", "leader"}
POST /kv      takes {"key"}, and optionally "set" (null deletes), "if_value" and "if_revision"
              200 {"value": before the request, "revision": after it; 0 for an absent key}
              409 {"error": "mismatch" or "conflict", "revision"}
              503 {"error": "no-leader"}: the request was not forwarded
              504 {"error": "no-reply"}: it was, and may take effect
"""
import json
import os
import sqlite3
import sys
import threading
from contextlib import closing, suppress
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any

Json = dict[str, Any]

name, peers, directory, checkpoint_pages = sys.argv[1:]
addresses = dict(peer.split("=") for peer in peers.split(","))
leader = next(iter(addresses))
os.makedirs(directory, exist_ok=True)
database = sqlite3.connect(directory + "/store.db", isolation_level=None, check_same_thread=False)
# AUTOINCREMENT never reuses a revision, even after a deletion.
database.executescript(f"""PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF;
    PRAGMA wal_autocheckpoint = {int(checkpoint_pages)};
    CREATE TABLE IF NOT EXISTS data
        (revision INTEGER PRIMARY KEY AUTOINCREMENT, key TEXT UNIQUE, value TEXT)""")
lock = threading.Lock()


def put(key: str, value: Any) -> int | None:
    if value is None:
        database.execute("DELETE FROM data WHERE key = ?", [key])
        return 0
    text = json.dumps(value, sort_keys=True)
    return database.execute("REPLACE INTO data VALUES (NULL, ?, ?)", [key, text]).lastrowid


def execute(command: Json) -> tuple[int, Json]:
    with lock:
        rows = database.execute("SELECT revision, value FROM data WHERE key = ?", [command["key"]])
        revision, text = rows.fetchone() or (0, "null")
        if command.get("if_revision", revision) != revision:
            return 409, {"error": "conflict", "revision": revision}
        if "if_value" in command and json.dumps(command["if_value"], sort_keys=True) != text:
            return 409, {"error": "mismatch", "revision": revision}
        if "set" in command:
            revision = put(command["key"], command["set"])
    return 200, {"value": json.loads(text), "revision": revision}


def forward(command: Json) -> tuple[int, Json]:
    with closing(HTTPConnection(addresses[leader], timeout=0.5)) as upstream:
        try:
            upstream.connect()
        except OSError:
            return 503, {"error": "no-leader"}
        try:
            upstream.request("POST", "/kv", json.dumps(command))
            response = upstream.getresponse()
            return response.status, json.load(response)
        except (OSError, HTTPException, ValueError):
            return 504, {"error": "no-reply"}


def route(path: str, command: Json) -> tuple[int, Json]:
    if path == "/status":
        return 200, {"role": "leader" if name == leader else "follower", "leader": leader}
    if path == "/kv":
        return execute(command) if name == leader else forward(command)
    return 404, {"error": "not-found"}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # keeps connections open
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with suppress(ConnectionError):  # clients hang up when they time out
            super().handle()

    def do_POST(self) -> None:
        command = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, reply = route(self.path, command)
        body = json.dumps(reply).encode()
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


host, port = addresses[name].rsplit(":", 1)
Server((host, int(port)), Handler).serve_forever()
