#!/usr/bin/env python3
"""A client for etcd v3's JSON gateway that implements the whole client protocol.

etcd's errors are passed on as codes, and the description's "errors" say what they mean."""
import base64
import http.client
import json
import sys
import time
import zlib
from typing import Any, Optional

from assay_client import Code, Fail, Info, Json, Session, decode, encode, serve
from etcd_calls import Prefix

# The token is mod_revision, or the text "create_revision.version".
BY_REVISION = {"revision": True, "key-version": False}[sys.argv[1] if sys.argv[1:] else "revision"]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def decoded(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")


def stored(value: Any) -> str:
    return encoded(encode(value))


def value_of(kv: Json) -> Any:
    return decode(base64.b64decode(kv.get("value", ""))) if kv else None


def token_of(kv: Json) -> Any:
    if BY_REVISION or not kv:
        return int(kv.get("mod_revision", 0))
    return kv["create_revision"] + "." + kv["version"]


def revision_of(answer: Json) -> Optional[int]:
    return int(answer["header"]["revision"]) if BY_REVISION else None


def keys_under(prefix: str) -> Json:
    end = prefix[:-1] + chr(ord(prefix[-1]) + 1) if prefix else "\0"
    return {"key": encoded(prefix or "\0"), "range_end": encoded(end)}


def has_token(key: str, token: Any) -> list[Json]:
    if BY_REVISION or token == 0:
        return [{"key": encoded(key), "target": "MOD", "mod_revision": str(token)}]
    created, version = token.split(".")
    return [{"key": encoded(key), "target": "CREATE", "create_revision": created},
            {"key": encoded(key), "target": "VERSION", "version": version}]


def change_of(event: Json) -> list[Any]:
    kv, previous = event["kv"], event.get("prev_kv")
    revision, created = int(kv["mod_revision"]), int(kv.get("create_revision", 0))
    row = [revision, decoded(kv["key"])]
    row += ["delete", None] if event.get("type") == "DELETE" else ["put", value_of(kv)]
    if previous:
        return row + [[int(previous["mod_revision"]), value_of(previous)], created]
    return row + [None, created] if created == revision else row  # else compaction removed it


class Etcd(Session):
    errors = (*Session.errors, http.client.HTTPException)
    member_names: dict[int, str] = {}

    def new_connection(self) -> http.client.HTTPConnection:
        fresh = http.client.HTTPConnection(self.host, self.port, self.time_left())
        fresh.connect()
        fresh.auto_open = 0  # a lost connection is an error, not a reason to send again
        return fresh

    def connect(self) -> None:
        self.http = self.new_connection()

    def close(self) -> None:
        self.http.close()

    def post(self, path: str, body: Json) -> Any:
        self.http.request("POST", path, json.dumps(body).encode())
        answer = self.http.getresponse()
        result = json.loads(answer.read())
        self.connected = not answer.will_close
        if answer.status != 200:
            error = result["error"] if isinstance(result.get("error"), dict) else result
            code = error.get("message") or error.get("error", "HTTP %d" % answer.status)
            raise Code(code, json.dumps(result))
        return result

    def read(self, request: Json) -> Json:
        answer = self.post("/v3/kv/range", {"key": encoded(request["key"])})
        kv = answer.get("kvs", [{}])[0]
        return {"value": value_of(kv), "revision": token_of(kv), "at": revision_of(answer)}

    def list_keys(self, request: Json) -> Json:
        answer = self.post("/v3/kv/range", keys_under(request.get("key", "")))
        rows = [[decoded(kv["key"]), value_of(kv), token_of(kv)] for kv in answer.get("kvs", [])]
        return {"value": rows, "at": revision_of(answer)}

    def commit(self, request: Json, compare: list[Json], writes: Json) -> tuple[Json, Json]:
        """Runs one etcd transaction. Returns its answer and the tokens that the keys have then."""
        keys = [*writes, *(key for key, _ in request.get("guards", []) if key not in writes)]
        gets = [{"request_range": {"key": encoded(key), "keys_only": True}} for key in keys]
        puts: list[Json] = [
            {"request_delete_range": {"key": encoded(key)}} if value is None else
            {"request_put": {"key": encoded(key), "value": stored(value)}}
            for key, value in writes.items()]
        answer = self.post("/v3/kv/txn",
                           {"compare": compare, "success": puts + gets, "failure": gets})
        found = answer.get("responses", [])[-len(keys):]
        return answer, {key: token_of(response["response_range"].get("kvs", [{}])[0])
                        for key, response in zip(keys, found)}

    def change(self, request: Json) -> Json:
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
        answer, tokens = self.commit(request, compare, {key: new})
        at = revision_of(answer)
        if not answer.get("succeeded"):
            kind = "conflict" if "expected" in request else "mismatch"
            raise Fail(kind, at=at, current=tokens[key])
        result = {"revision": tokens[key], "at": at}
        if new is None:
            deletion = answer["responses"][0]["response_delete_range"]
            result["deleted"] = int(deletion.get("deleted", 0))
        return result

    write = cas = delete = change

    def txn(self, request: Json) -> Json:
        guards = request.get("guards", [])
        writes = {key: value for _, key, value in request["value"]}
        compare = [c for guard in guards for c in has_token(*guard)]
        answer, tokens = self.commit(request, compare, writes)
        at = revision_of(answer)
        if not answer.get("succeeded"):
            key = next((key for key, token in guards if tokens[key] != token), guards[0][0])
            raise Fail("conflict", at=at, key=key, current=tokens[key])
        if BY_REVISION:
            return {"revision": at, "at": at}
        return {"revisions": [[key, tokens[key]] for key in writes]}

    def watch(self, request: Json) -> Json:
        deadline = time.monotonic() + request["for_ms"] / 1000
        scope, prefix = request["value"].get("scope"), Prefix(request["value"]["prefix"])
        keys = prefix.watched(scope) if scope else keys_under(request["value"]["prefix"])
        wanted = {**keys, "prev_kv": True,
                  "progress_notify": True, "start_revision": str(request["value"].get("from", 0))}
        try:
            stream, started = self.new_connection(), False
        except OSError as error:
            raise Fail("refused", str(error))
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
                    self.emit(changes=[prefix.change(e) if scope else change_of(e)
                                       for e in result["events"]])
                elif not result.get("created"):
                    self.emit(progress=revision)
                elif wanted["start_revision"] == "0":
                    self.emit(start=revision + 1)
        except self.errors:
            if not started:
                raise
        finally:
            stream.close()
        return {"value": {"end": "done" if time.monotonic() >= deadline else "cut"}}

    def compact(self, request: Json) -> Json:
        answer = self.post("/v3/kv/compaction", {"revision": str(request["value"])})
        return {"at": revision_of(answer)}

    def api_call(self, request: Json) -> Json:
        prefix = Prefix(request["key"])
        answer = self.post(*prefix.request(request["value"], request.get("stale", False)))
        return {"value": prefix.answer(answer), "at": revision_of(answer)}

    api_read = api_write = api_call

    def lease_grant(self, request: Json) -> Json:
        lease = self.post("/v3/lease/grant", {"TTL": -(-request["value"]["ttl_ms"] // 1000)})
        return {"value": {"id": lease["ID"], "ttl_ms": int(lease["TTL"]) * 1000}}

    def lease_renew(self, request: Json) -> Json:
        message = self.post("/v3/lease/keepalive", {"ID": request["value"]["id"]})
        if "result" not in message:  # a stream reports its errors with status 200
            raise Info("unknown", json.dumps(message))
        ttl = int(message["result"].get("TTL", 0))
        if ttl <= 0:
            raise Fail("no-lease")
        return {"value": {"ttl_ms": ttl * 1000}}

    def lease_revoke(self, request: Json) -> None:
        self.post("/v3/lease/revoke", {"ID": request["value"]["id"]})

    def hash(self, request: Json) -> Json:
        """Of the live keys: etcd's own hash also depends on how far a member has compacted."""
        answer = self.post("/v3/kv/range", {**keys_under(""), "serializable": True})
        digest = zlib.crc32(json.dumps(answer.get("kvs", []), sort_keys=True).encode())
        return {"value": {"index": int(answer["header"]["revision"]), "hash": "%08x" % digest}}

    def status(self, request: Json) -> Json:
        """Leader and term come from /debug/vars: the status API does not read them atomically."""
        applied = int(self.post("/v3/maintenance/status", {}).get("raftAppliedIndex", 0))
        self.http.request("GET", "/debug/vars")
        raft = json.loads(self.http.getresponse().read())["raft.status"]
        leader = int(raft["lead"], 16)
        if leader and not self.member_names.get(leader):
            for member in self.post("/v3/cluster/member/list", {})["members"]:
                self.member_names[int(member["ID"])] = member.get("name", "")
        roles = {"StateLeader": "leader", "StateFollower": "follower"}
        return {"value": {"role": roles.get(raft["raftState"], "candidate"), "term": raft["term"],
                          "leader": self.member_names.get(leader, ""), "commit": raft["commit"],
                          "applied": applied}}


serve(Etcd)
