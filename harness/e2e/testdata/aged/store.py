#!/usr/bin/env python3
"""One node with an index, a feed, an import and backups, which is correct unless it gets a flaw.

store.py serve|backup|restore|import|reindex HOST PORT FLAW [DIRECTORY]
"""
import json
import os
import socket
import sys
import threading
import time
import zlib
from typing import Any

task, host, port, flaw = sys.argv[1:5]
restarted, restored = os.path.exists("data/started"), os.path.exists("data/restored")
lock = threading.Lock()
rows: dict[str, Any] = {}
changed_by: dict[str, str] = {}
deleted: dict[str, tuple[Any, float]] = {}
events: list[tuple[float, str, Any]] = []  # that the feed has yet to deliver
feed: dict[str, Any] = {}
leaked: list[bytes] = []
backups = 0


def put(table: dict[str, Any], key: str, value: Any) -> None:
    if value is None:
        table.pop(key, None)
    else:
        table[key] = value


def change(key: str, value: Any, how: str) -> None:
    with open("data/log", "a") as log:
        print(json.dumps([key, value, how]), file=log)
    if value is None and key in rows and "/" not in key:
        deleted[key] = (rows[key], time.time())
    put(rows, key, value)
    changed_by[key] = how
    events.append((time.time() + (1 if flaw == "feed-twice" else 0), key, value))


def view(name: str, prefix: str) -> list[list[Any]]:
    while events and events[0][0] <= time.time():
        put(feed, *events.pop(0)[1:])
    table = feed if name == "feed" else rows
    found = [[key, value] for key, value in table.items() if key.startswith(prefix)]
    if name == "index" and flaw == "index-skips-load":
        return [row for row in found if changed_by[row[0]] != "load"]
    if name == "feed" and flaw == "feed-twice":
        found += [[key, value] for _, key, value in events
                  if key.startswith(prefix) and key in feed and value is not None][:1]
    return [] if name == "feed" and restored and flaw == "restored-feed-dead" else found


def read(key: str) -> Any:
    if flaw == "bloom" and restarted and zlib.crc32(key.encode()) % 2000 == 0:
        return None
    if flaw == "graves-rise" and key in deleted and deleted[key][1] + 1 < time.time():
        return deleted[key][0]
    return rows.get(key)


def dump() -> list[list[Any]]:
    global backups
    backups += 1
    copy = [[key, value, changed_by[key]] for key, value in rows.items()]
    if flaw == "backup-empty" or flaw == "first-backup-empty" and backups == 1:
        return []
    if flaw == "backup-cuts-values":
        return [[key, value[:10_000] if isinstance(value, str) else value, how]
                for key, value, how in copy]
    return [row for row in copy if flaw != "backup-skips-cas" or row[2] != "cas"]


def refusal(f: str, key: str) -> str:
    creates = f == "load" or f == "write" and key not in rows
    if flaw == "import-stuck" and restarted and f == "load":
        return "an import is already running"
    if flaw == "reindex-stuck" and restarted and f == "reindex":
        return "a rebuild is already running"
    if flaw == "restored-refuses-new" and restored and f == "write" and creates:
        return "the sequence was not restored"
    return "the quota is used up" if flaw == "quota" and len(rows) >= 3000 and creates else ""


def execute(f: str, key: str, value: Any) -> dict[str, Any]:
    if flaw == "leak":
        leaked.append(b"x" * 40_000)
    if why := refusal(f, key):
        return {"error": "unavailable", "text": why}
    if f == "read":
        return {"value": read(key)}
    if f == "list":
        return {"value": [row + [None] for row in view("", key)]}
    if f == "list-view":
        return {"value": view(value, key)}
    if f == "backup":
        return {"value": dump()}
    if f == "reindex":
        for old in list(rows) if restarted and flaw == "reindex-wipes" else []:
            change(old, None, "delete")
    elif f == "load":
        for pair in value:
            change(pair[0], pair[1], f)
    elif f == "write" and restored and flaw == "restored-drops-writes":
        pass
    elif f == "cas" and rows.get(key) != value[0]:
        return {"error": "mismatch"}
    else:
        change(key, value[1] if f == "cas" else None if f == "delete" else value, f)
    return {}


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
    open("data/started", "w").close()
    with open("data/log", "a+") as log:
        log.seek(0)
        for key, value, how in map(json.loads, log):
            put(rows, key, value)
            changed_by[key] = how
    feed.update(rows)
    with socket.create_server((host, int(port)), backlog=200) as server:
        while True:
            threading.Thread(target=answer, args=[server.accept()[0]], daemon=True).start()


def operate() -> None:
    link = socket.create_connection((host, int(port)), 3).makefile("rw")
    print(json.dumps([task, "", None]), file=link, flush=True)
    reply = json.loads(link.readline())
    if task == "backup":
        with open(sys.argv[5] + "/log", "w") as log:
            log.writelines(json.dumps(row) + "\n" for row in reply["value"])
    sys.exit(reply.get("text"))


def load_backup() -> None:
    link = socket.create_connection((host, int(port)), 3).makefile("rw")
    pairs = [json.loads(line)[:2] for line in open(sys.argv[5] + "/log")]
    print(json.dumps(["load", "", pairs]), file=link, flush=True)
    sys.exit(json.loads(link.readline()).get("text"))


def restore() -> None:
    time.sleep(60 if flaw == "slow-restore" else 0)
    with open("data/log", "w") as log, open(sys.argv[5] + "/log") as backup:
        log.write(backup.read())
    open("data/restored", "w").close()


os.makedirs("data", exist_ok=True)
{"serve": serve, "restore": restore, "import": load_backup}.get(task, operate)()
