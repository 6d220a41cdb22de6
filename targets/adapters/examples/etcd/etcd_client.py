#!/usr/bin/env python3
"""A client program for etcd v3's JSON gateway: one request a line in, one answer a line out.

Whatever is not certain is said as a code, and the description's "errors" say what the code means.
It never sends a request twice: a second attempt would turn a refusal into a write that was made."""
import base64
import http.client
import json
import sys
import time
import zlib
from typing import Any, Optional

Json = dict[str, Any]

# The token is mod_revision, or the text "create_revision.version".
BY_REVISION = {"revision": True, "key-version": False}[sys.argv[1] if sys.argv[1:] else "revision"]
connection: Optional[http.client.HTTPConnection] = None
member_names: dict[int, str] = {}


class Refused(Exception):
    """An answer that is an error: its code, and its text."""


def connect(request: Json) -> http.client.HTTPConnection:
    host, port = request["address"].rsplit(":", 1)
    fresh = http.client.HTTPConnection(host.strip("[]"), int(port), request["timeout_ms"] / 1000)
    try:
        fresh.connect()
    except OSError as error:  # nothing was sent
        raise Refused("refused", str(error))
    fresh.auto_open = 0  # a lost connection is an error, not a reason to send again
    return fresh


def post(request: Json, path: str, body: Json) -> Any:
    """The answer as a dictionary; raises OSError, HTTPException or Refused."""
    global connection
    if connection is None or connection.sock is None:  # the server may have closed it
        connection = connect(request)
    connection.request("POST", path, json.dumps(body))
    answer = connection.getresponse()
    result = json.loads(answer.read())
    if answer.status != 200:
        code = result.get("message") or result.get("error", "HTTP %d" % answer.status)
        raise Refused(code, json.dumps(result))
    return result


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decoded(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")


def stored(value: Any) -> str:
    return encoded(json.dumps(value, separators=(",", ":"), sort_keys=True))


def value_of(kv: Json) -> Any:
    text = decoded(kv.get("value", ""))
    try:
        return json.loads(text) if kv else None
    except ValueError:  # damaged: the checkers must see it
        return text


def token_of(kv: Json) -> Any:
    if BY_REVISION or not kv:
        return int(kv.get("mod_revision", 0))
    return kv["create_revision"] + "." + kv["version"]


def revision_of(answer: Json) -> Optional[int]:
    return int(answer["header"]["revision"]) if BY_REVISION else None


def keys_under(prefix: str) -> Json:
    end = prefix[:-1] + chr(ord(prefix[-1]) + 1) if prefix else "\0"
    return {"key": encoded(prefix or "\0"), "range_end": encoded(end)}


def read(request: Json) -> Json:
    answer = post(request, "/v3/kv/range", {"key": encoded(request["key"])})
    kv = answer.get("kvs", [{}])[0]
    return {"value": value_of(kv), "revision": token_of(kv), "at": revision_of(answer)}


def list_keys(request: Json) -> Json:
    answer = post(request, "/v3/kv/range", keys_under(request.get("key", "")))
    rows = [[decoded(kv["key"]), value_of(kv), token_of(kv)] for kv in answer.get("kvs", [])]
    return {"value": rows, "at": revision_of(answer)}


def has_token(key: str, token: Any) -> list[Json]:
    if BY_REVISION or token == 0:
        return [{"key": encoded(key), "target": "MOD", "mod_revision": str(token)}]
    created, version = token.split(".")
    return [{"key": encoded(key), "target": "CREATE", "create_revision": created},
            {"key": encoded(key), "target": "VERSION", "version": version}]


def commit(request: Json, compare: list[Json], writes: Json) -> tuple[Json, Json]:
    """Runs one etcd transaction. Returns its answer and the tokens that the keys have then."""
    keys = [*writes, *(key for key, _ in request.get("guards", []) if key not in writes)]
    gets = [{"request_range": {"key": encoded(key), "keys_only": True}} for key in keys]
    puts: list[Json] = [
        {"request_delete_range": {"key": encoded(key)}} if value is None else
        {"request_put": {"key": encoded(key), "value": stored(value)}}
        for key, value in writes.items()]
    answer = post(request, "/v3/kv/txn",
                  {"compare": compare, "success": puts + gets, "failure": gets})
    found = answer.get("responses", [])[-len(keys):]
    return answer, {key: token_of(response["response_range"].get("kvs", [{}])[0])
                    for key, response in zip(keys, found)}


def change(request: Json) -> Json:
    """A write, delete or cas is one transaction; without a guard nothing is compared."""
    key = request["key"]
    old, new = request["value"] if request["f"] == "cas" else (None, request.get("value"))
    compare = []
    if "expected" in request:
        compare = has_token(key, request["expected"])
    elif old is not None:
        compare = [{"key": encoded(key), "target": "VALUE", "value": stored(old)}]
    elif request["f"] == "cas":
        compare = has_token(key, 0)
    answer, tokens = commit(request, compare, {key: new})
    at = revision_of(answer)
    if not answer.get("succeeded"):
        kind = "conflict" if "expected" in request else "mismatch"
        return {"type": "fail", "at": at, "error": {"class": kind, "current": tokens[key]}}
    result = {"revision": tokens[key], "at": at}
    if new is None:
        result["deleted"] = int(answer["responses"][0]["response_delete_range"].get("deleted", 0))
    return result


def txn(request: Json) -> Json:
    guards = request.get("guards", [])
    writes = {key: value for _, key, value in request["value"]}
    answer, tokens = commit(request, [c for guard in guards for c in has_token(*guard)], writes)
    at = revision_of(answer)
    if not answer.get("succeeded"):
        key = next((key for key, token in guards if tokens[key] != token), guards[0][0])
        error = {"class": "conflict", "key": key, "current": tokens[key]}
        return {"type": "fail", "at": at, "error": error}
    if BY_REVISION:
        return {"revision": at, "at": at}
    return {"revisions": [[key, tokens[key]] for key in writes]}


def change_of(event: Json) -> list[Any]:
    kv, previous = event["kv"], event.get("prev_kv")
    revision, created = int(kv["mod_revision"]), int(kv.get("create_revision", 0))
    row = [revision, decoded(kv["key"])]
    row += ["delete", None] if event.get("type") == "DELETE" else ["put", value_of(kv)]
    if previous:
        return row + [[int(previous["mod_revision"]), value_of(previous)], created]
    return row + [None, created] if created == revision else row  # else compaction removed it


def watch(request: Json) -> Json:
    deadline = time.monotonic() + request["for_ms"] / 1000
    wanted = {**keys_under(request["value"]["prefix"]), "prev_kv": True, "progress_notify": True,
              "start_revision": str(request["value"].get("from", 0))}
    stream, started = connect(request), False
    sock = stream.sock
    try:
        stream.request("POST", "/v3/watch", json.dumps({"create_request": wanted}))
        messages = stream.getresponse()
        while (left := deadline - time.monotonic()) > 0 or not started:
            if started:
                sock.settimeout(left)
            result = json.loads(messages.readline()).get("result", {"canceled": True})
            if oldest := int(result.get("compact_revision", 0)):
                return {"value": {"end": "compacted", "compact_revision": oldest}}
            if result.get("canceled"):
                raise ConnectionResetError(result.get("cancel_reason", "the watch was closed"))
            started, revision = True, int(result["header"]["revision"])
            if "events" in result:
                respond(request, {"event": {"changes": [change_of(e) for e in result["events"]]}})
            elif not result.get("created"):
                respond(request, {"event": {"progress": revision}})
            elif wanted["start_revision"] == "0":
                respond(request, {"event": {"start": revision + 1}})
    except (OSError, http.client.HTTPException, ValueError):
        if not started:
            raise
    finally:
        stream.close()
    return {"value": {"end": "done" if time.monotonic() >= deadline else "cut"}}


def compact(request: Json) -> Json:
    answer = post(request, "/v3/kv/compaction", {"revision": str(request["value"])})
    return {"at": revision_of(answer)}


def local_hash(request: Json) -> Json:
    """Of the live keys: etcd's own hash also depends on how far a member has compacted."""
    answer = post(request, "/v3/kv/range", {**keys_under(""), "serializable": True})
    digest = zlib.crc32(json.dumps(answer.get("kvs", []), sort_keys=True).encode())
    return {"value": {"index": int(answer["header"]["revision"]), "hash": "%08x" % digest}}


def status(request: Json) -> Json:
    """Leader and term come from /debug/vars: the status API does not read them atomically."""
    applied = int(post(request, "/v3/maintenance/status", {}).get("raftAppliedIndex", 0))
    debug = connection or connect(request)
    debug.request("GET", "/debug/vars")
    raft = json.loads(debug.getresponse().read())["raft.status"]
    leader = int(raft["lead"], 16)
    if leader and not member_names.get(leader):
        for member in post(request, "/v3/cluster/member/list", {})["members"]:
            member_names[int(member["ID"])] = member.get("name", "")
    roles = {"StateLeader": "leader", "StateFollower": "follower"}
    return {"value": {"role": roles.get(raft["raftState"], "candidate"), "term": raft["term"],
                      "leader": member_names.get(leader, ""), "commit": raft["commit"],
                      "applied": applied}}


def respond(request: Json, answer: Json) -> None:
    print(json.dumps({"id": request["id"], **answer}), flush=True)


OPERATIONS = {"read": read, "write": change, "cas": change, "delete": change, "list": list_keys,
              "txn": txn, "watch": watch, "compact": compact, "hash": local_hash, "status": status}

for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = {"type": "ok", **OPERATIONS[request["f"]](request)}
    except Refused as error:
        answer = {"error": {"code": error.args[0], "text": error.args[1]}}
    except (OSError, http.client.HTTPException, ValueError) as error:
        code = "timeout" if isinstance(error, TimeoutError) else "reset"
        answer = {"error": {"code": code, "text": repr(error)}}
        connection = None
    respond(request, answer)
