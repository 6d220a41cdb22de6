#!/usr/bin/env python3
"""A store with a fixed primary and one flaw: store.py ADDRESS ALL_ADDRESSES FOLDER FLAW[+FLAW]

none         correct, and syncs each write
deaf         followers read their own copy; one that misses an update never gets another
unreadable   after a restart, every request for a key that existed before it is an error
bad-block    the same for a tenth of those keys
cas-dies     after a restart, every compare-and-set is an error
n3-no-writes the third node refuses every write
outside      the database is beside {folder}/data and is never synced; only a journal is inside
race         prints the reports of ThreadSanitizer and of Go's race detector, and goes on
assert       reports a failed assertion as the Antithesis SDKs do, and goes on
unflushed    the same, but it never flushes that file
own-log      reports lost data in a log file with a number in its name
fatal        prints a line that the description calls fatal, and goes on
hang         after its first restart it serves nothing for 12 s
spin         the same, while 40 threads spin
stall        after 150 requests it serves nothing for 8 s
amnesia      a restart deletes all keys, whatever the files hold
stop-wipes   SIGTERM deletes all keys
backup-wipes so does a backup, which the file "backup" asks for
stop-unsyncs the process that starts after a SIGTERM does not sync
backup-unsyncs a backup turns syncing off
stop-segv    SIGTERM ends in a segmentation fault
stuck-task   after a crash during a task, no task ever starts
loud-stop    correct, but logs a fatal line at SIGTERM and takes 3 s to exit
once         the other flaws show only in a certificate's first run, as a rare bug would
duplicate    a log stores its 20th record twice
forget       a restart empties the logs"""
import hashlib
import json
import os
import queue
import signal
import socket
import sqlite3
import sys
import threading
import time
from typing import Any, Callable

own, nodes, folder, flaws = sys.argv[1], sys.argv[2].split(","), sys.argv[3], sys.argv[4].split("+")
primary = nodes[0]
if "once" in flaws and sum(name != "latest" for name in os.listdir(folder + "/../../..")) > 1:
    flaws = []
os.makedirs(folder + "/data", exist_ok=True)
path = folder + ("/store.db" if "outside" in flaws else "/data/store.db")
db = sqlite3.connect(path, isolation_level=None, check_same_thread=False)
db.executescript(f"""PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL;
    PRAGMA synchronous = {"OFF" if "outside" in flaws else "FULL"};
    CREATE TABLE IF NOT EXISTS data (key TEXT PRIMARY KEY, value TEXT);
    CREATE TABLE IF NOT EXISTS log (at INTEGER PRIMARY KEY AUTOINCREMENT, key TEXT, value TEXT);
    CREATE TABLE IF NOT EXISTS starts (n); INSERT INTO starts VALUES (1)""")
restarts = db.execute("SELECT count(*) - 1 FROM starts").fetchone()[0]
old_keys = {key for key, in db.execute("SELECT key FROM data")}
if "bad-block" in flaws:
    old_keys = {key for key in old_keys if hashlib.md5(key.encode()).digest()[0] < 26}
    flaws.append("unreadable")
journal = open(folder + "/data/journal", "a", buffering=1) if "outside" in flaws else None
if "stop-unsyncs" in flaws and os.path.exists(folder + "/stopped"):
    os.remove(folder + "/stopped")
    db.execute("PRAGMA synchronous = OFF")
if "amnesia" in flaws:
    db.execute("DELETE FROM data")
if "forget" in flaws:
    db.execute("DELETE FROM log")
has_sdk = {"assert", "unflushed"} & set(flaws)
assertions = open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "w") if has_sdk else None
lock, requests = threading.Lock(), 0
hangs = restarts == 1 and own == primary and bool({"hang", "spin"} & set(flaws))
stuck_until = time.time() + 12 * hangs


def background(function: Callable[..., None], *arguments: Any) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def spin() -> None:
    while time.time() < stuck_until:
        hashlib.pbkdf2_hmac("sha256", b"", b"", 20000)  # releases the interpreter's lock


def ask(address: str, command: Any, timeout: float = 1) -> Any:
    host, port = address.rsplit(":", 1)
    with socket.create_connection((host, int(port)), timeout) as peer:
        peer.sendall(json.dumps(command).encode() + b"\n")
        return json.loads(peer.makefile().readline())


def replicate(address: str, updates: queue.Queue[Any]) -> None:
    try:
        while True:
            ask(address, updates.get(), 0.5)
    except (OSError, ValueError):
        print("giving up on", address, flush=True)


followers = {node: queue.Queue[Any]() for node in nodes[1:] if "deaf" in flaws and own == primary}
for follower in followers.items():
    background(replicate, *follower)


def stop(*_: Any) -> None:
    with lock:
        if "stop-segv" in flaws:
            os.kill(os.getpid(), signal.SIGSEGV)
        if "stop-wipes" in flaws:
            db.execute("DELETE FROM data")
        if "stop-unsyncs" in flaws:
            open(folder + "/stopped", "w").close()
        if "loud-stop" in flaws and not restarts:
            print("FATAL: terminating connections", flush=True)
            time.sleep(3)
        os._exit(0)


signal.signal(signal.SIGTERM, stop)


def execute(command: Any) -> Any:
    global requests, stuck_until
    key, requests = command["key"], requests + 1
    if "backup-wipes" in flaws and os.path.exists(folder + "/backup"):
        db.execute("DELETE FROM data")
    if "backup-unsyncs" in flaws and os.path.exists(folder + "/backup"):
        db.execute("PRAGMA synchronous = OFF")
    if requests == 1 and "spin" in flaws:
        for _ in range(40):
            background(spin)
    if requests == 150 and "stall" in flaws:
        stuck_until = time.time() + 8
    if requests == 150 and "race" in flaws:
        print("WARNING: ThreadSanitizer: data race (pid=7)\nWARNING: DATA RACE", flush=True)
    if requests == 150 and assertions:
        print(json.dumps({"antithesis_assert": {
            "details": {"state": "x" * 50000 * ("assert" in flaws)}, "assert_type": "always",
            "hit": True, "condition": False, "message": "the log is whole"}}),
            file=assertions, flush="assert" in flaws)
    if requests == 150 and "own-log" in flaws:
        with open(f"{folder}/server-{os.getpid()}.log", "w") as log:
            print("lost a record", file=log)
    if requests == 150 and "fatal" in flaws:
        print("FATAL: the apply thread has died", flush=True)
    if (time.time() < stuck_until or "unreadable" in flaws and key in old_keys
            or "cas-dies" in flaws and restarts and "if" in command):
        return {"error": "internal error"}
    if "append" in command:
        size = db.execute("SELECT count(*) FROM log WHERE key = ?", [key]).fetchone()[0]
        for _ in range(2 if "duplicate" in flaws and size == 19 else 1):
            at = db.execute("INSERT INTO log VALUES (NULL, ?, ?)",
                            [key, json.dumps(command["append"])]).lastrowid
        return {"value": at}
    if "from" in command:
        rows = db.execute("SELECT at, value FROM log WHERE key = ? AND at >= ? LIMIT 200",
                          [key, command["from"]])
        return {"value": [[at, json.loads(value)] for at, value in rows]}
    row = db.execute("SELECT value FROM data WHERE key = ?", [key]).fetchone()
    value = json.loads(row[0]) if row else None
    matched = command.get("if", value) == value
    if matched and "set" in command:
        db.execute("REPLACE INTO data VALUES (?, ?)", [key, json.dumps(command["set"])])
        for updates in followers.values():
            updates.put({"key": key, "set": command["set"], "copy": True})
    return {"value": value, "matched": matched}


def run_task(seconds: float) -> Any:
    with lock:
        os.makedirs(folder + "/data/task", exist_ok="stuck-task" not in flaws)
        time.sleep(seconds)
        os.rmdir(folder + "/data/task")
    return {}


def answer(command: Any) -> Any:
    if "status" in command:
        return {"value": {"role": "leader" if own == primary else "follower"}}
    if "task" in command:
        return run_task(command["task"])
    if os.path.exists(folder + "/rebuilt") and time.time() < os.path.getmtime(folder + "/rebuilt"):
        return {"error": "rebuilding"}
    if journal:
        journal.write(command["key"] + "\n")
    if "n3-no-writes" in flaws and own == nodes[2] and "set" in command:
        return {"error": "read only"}
    if own == primary or "copy" in command or "deaf" in flaws and "set" not in command:
        with lock:
            return execute(command)
    return ask(primary, command)


def serve(client: socket.socket) -> None:
    with client:
        try:
            for line in client.makefile():
                client.sendall(json.dumps(answer(json.loads(line))).encode() + b"\n")
        except (OSError, ValueError):
            pass


with socket.create_server((own.rsplit(":", 1)[0], int(own.rsplit(":", 1)[1]))) as server:
    while True:
        background(serve, server.accept()[0])
