#!/usr/bin/env python3
"""One node that starts locked, recognizes retries, lets keys expire and indexes values.

store.py serve HOST PORT FLAW, or store.py init|unlock HOST PORT SECRET
"""
import json
import os
import socket
import sys
import threading
import time
from typing import Any

task, host, port, word = sys.argv[1:5]
lock = threading.Lock()
rows: dict[str, tuple[Any, float]] = {}  # a value, and when it expires
index: dict[str, set[str]] = {}
answers: dict[str, Any] = {}
is_locked = True


def apply(request: str, answer: Any, key: str, value: Any, expiry: float) -> None:
    answers[request] = answer
    if "error" in answer:
        return
    if key in rows and word != "stale-rows":
        index[json.dumps(rows[key][0])].discard(key)
    rows[key] = (value, expiry)
    index.setdefault(json.dumps(value), set()).add(key)


def read(key: str) -> Any:
    value, expiry = rows.get(key, (None, 0))
    return value if time.time() < expiry or word == "never-expires" else None


def change(request: str, f: str, key: str, value: Any) -> None:
    answer = {"error": "mismatch"} if f == "cas" and read(key) != value[0] else {}
    expiry = time.time() + value[1] / 1000 if f == "put-ttl" and value[1] else float("inf")
    if word == "keeps-old-timer" and read(key) is not None:
        expiry = min(expiry, rows[key][1])
    new = value[1] if f == "cas" else value[0] if f == "put-ttl" else value
    new = None if f == "delete" else new
    with open("data/log", "a") as log:
        print(json.dumps([request, answer, key, new, expiry]), file=log)
    apply(request, answer, key, new, expiry)


def execute(request: str, f: str, key: str, value: Any) -> Any:
    global is_locked
    if f == "init":
        with open("data/secret", "x") as secret:
            secret.write(os.urandom(8).hex())
        return {"text": open("data/secret").read()}
    if f == "unlock":
        is_locked = value != open("data/secret").read()
    if is_locked:
        return {"error": "unavailable", "text": "locked"}
    if f == "unlock":
        return {}
    if f == "read":
        return {"value": read(key)}
    if f == "list-view":
        return {"value": [[one, value] for one in index.get(json.dumps(value), [])]}
    if request not in answers:
        change(request, f, key, value)
    return answers[request]


def answer(client: socket.socket) -> None:
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    try:
        for line in client.makefile():
            with lock:
                reply = execute(*json.loads(line))
            client.sendall(json.dumps(reply).encode() + b"\n")
    except OSError:
        client.close()


def serve() -> None:
    os.makedirs("data", exist_ok=True)
    with open("data/log", "a+") as log:
        log.seek(0)
        for line in log:
            apply(*json.loads(line))
    if word == "forgets-requests":
        answers.clear()
    with socket.create_server((host, int(port)), backlog=200) as server:
        while True:
            threading.Thread(target=answer, args=[server.accept()[0]], daemon=True).start()


def operate() -> None:
    link = socket.create_connection((host, int(port)), 3).makefile("rw")
    print(json.dumps(["", task, "", word]), file=link, flush=True)
    reply = json.loads(link.readline())
    print(reply.get("text", ""))
    sys.exit(reply.get("error"))


serve() if task == "serve" else operate()
