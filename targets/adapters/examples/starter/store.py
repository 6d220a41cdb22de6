#!/usr/bin/env python3
"""A stand-in for your store: store.py ADDRESS ALL_ADDRESSES DATA_DIRECTORY

The first node keeps the data and the others forward to it. That is linearizable, but unavailable
while the first node cannot be reached."""
import json
import os
import socket
import sqlite3
import sys
import threading

own, primary, directory = sys.argv[1], sys.argv[2].split(",")[0], sys.argv[3]
os.makedirs(directory, exist_ok=True)
database = sqlite3.connect(directory + "/store.db", isolation_level=None, check_same_thread=False)
database.executescript("""PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF;
    CREATE TABLE IF NOT EXISTS data (key TEXT PRIMARY KEY, value TEXT)""")
lock = threading.Lock()


def endpoint(address: str) -> tuple[str, int]:
    host, port = address.rsplit(":", 1)
    return host, int(port)


def execute(line: str) -> str:
    command = json.loads(line)
    with lock:
        row = database.execute("SELECT value FROM data WHERE key = ?", [command["key"]]).fetchone()
        value = json.loads(row[0]) if row else None
        matched = command.get("if", value) == value
        if matched and "set" in command:
            database.execute("REPLACE INTO data VALUES (?, ?)",
                             [command["key"], json.dumps(command["set"])])
    return json.dumps({"value": value, "matched": matched}) + "\n"


def forward(line: str) -> str:
    with socket.create_connection(endpoint(primary), timeout=1) as upstream:
        upstream.sendall(line.encode())
        return upstream.makefile().readline()


def serve(client: socket.socket) -> None:
    with client:
        try:
            for line in client.makefile():
                client.sendall((execute(line) if own == primary else forward(line)).encode())
        except OSError as error:
            print("closing a connection:", error, flush=True)


with socket.create_server(endpoint(own)) as server:
    while True:
        threading.Thread(target=serve, args=[server.accept()[0]], daemon=True).start()
