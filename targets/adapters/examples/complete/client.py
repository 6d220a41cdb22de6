#!/usr/bin/env python3
"""The client of store.json (docs/describe.md)."""
import json
from base64 import b64decode, b64encode
from http.client import HTTPConnection, HTTPException
from typing import Any

from assay_client import Code, Fail, Json, Session, decode, encode, serve


def packed(text: str) -> str:
    return b64encode(text.encode()).decode()


class Store(Session):
    errors = (OSError, HTTPException, ValueError)  # after these, the outcome is unknown

    def connect(self) -> None:
        self.http = HTTPConnection(self.host, self.port, self.time_left())  # it never retries
        self.http.connect()

    def close(self) -> None:
        self.http.close()

    def call(self, path: str, **body: Any) -> Json:
        if self.http.sock is None:
            raise ConnectionResetError
        self.http.sock.settimeout(self.time_left())
        self.http.request("POST", "/v3/" + path, json.dumps(body))
        response = self.http.getresponse()
        reply: Json = json.load(response)
        if response.status != 200:  # unknown, unless the description's "errors" call it definite
            raise Code(reply.get("message", "no message"))
        return reply

    def get(self, key: str) -> tuple[Any, int]:
        """The value and its revision."""
        for found in self.call("kv/range", key=packed(key)).get("kvs", []):
            text = b64decode(found.get("value", "")).decode(errors="replace")
            return decode(text), int(found["mod_revision"])
        return None, 0

    def commit(self, writes: Json, revisions: dict[str, int]) -> bool:
        """Writes all at once, if these keys still have these revisions. None deletes."""
        guards = [{"key": packed(key), "target": "MOD", "mod_revision": revision}
                  for key, revision in revisions.items()]
        steps = [{"request_delete_range": {"key": packed(key)}} if value is None
                 else {"request_put": {"key": packed(key), "value": packed(encode(value))}}
                 for key, value in writes.items()]
        return bool(self.call("kv/txn", compare=guards, success=steps).get("succeeded"))

    def read(self, request: Json) -> Json:
        return {"value": self.get(request["key"])[0]}

    def write(self, request: Json) -> None:
        self.commit({request["key"]: request["value"]}, {})

    def delete(self, request: Json) -> None:
        self.commit({request["key"]: None}, {})

    def cas(self, request: Json) -> None:
        key, (old, new) = request["key"], request["value"]
        while True:  # a rejected write had no effect, so it is safe to begin again
            found, revision = self.get(key)
            if encode(found) != encode(old):
                raise Fail("mismatch")
            if self.commit({key: new}, {key: revision}):
                return

    def list_txn(self, request: Json) -> Json:
        lists: Json = {}
        revisions: dict[str, int] = {}
        writes, results = {}, []
        for kind, key, element in request["value"]:
            if key not in lists:
                lists[key], revisions[key] = self.get(key)
            if kind == "append":
                lists[key] = writes[key] = [*(lists[key] or []), element]
            results.append([kind, key, element if kind == "append" else lists[key]])
        if not self.commit(writes, revisions):
            raise Fail("conflict")
        return {"value": results}

    def status(self, request: Json) -> Json:
        reply = self.call("maintenance/status")
        leads = reply.get("leader") == reply["header"]["member_id"]
        return {"value": {"role": "leader" if leads else "follower"}}


serve(Store)
