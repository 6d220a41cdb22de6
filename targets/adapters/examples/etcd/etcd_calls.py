"""Translates the client protocol's API calls to etcd's JSON gateway, and its responses back."""
import base64
from typing import Any

Json = dict[str, Any]

PATHS = {"get": "range", "put": "put", "delete": "deleterange", "txn": "txn"}
STEPS = {"get": "range", "put": "put", "delete": "delete_range", "txn": "txn"}
TARGETS = {"key": "KEY", "value": "VALUE", "created": "CREATE", "modified": "MOD",
           "version": "VERSION"}
OPERANDS = {"created": "create_revision", "modified": "mod_revision", "version": "version"}
RESULTS = {"=": "EQUAL", "!=": "NOT_EQUAL", "<": "LESS", ">": "GREATER"}
# Members that differ at most in their name.
MEMBERS = {"limit": "limit", "revision": "revision", "keys_only": "keys_only",
           "count_only": "count_only", "previous": "prev_kv", "lease": "lease",
           "min_created": "min_create_revision", "max_created": "max_create_revision",
           "min_modified": "min_mod_revision", "max_modified": "max_mod_revision"}


def to_base64(text: str) -> str:
    """Each character of the text is one byte."""
    return base64.b64encode(text.encode("latin-1")).decode()


def from_base64(data: str) -> str:
    return base64.b64decode(data).decode("latin-1")


class Prefix:
    """Keys in calls and answers are relative to the request's key."""

    def __init__(self, text: str) -> None:
        self.text = text

    def request(self, call: Json, stale: bool) -> tuple[str, Json]:
        body = self._body(call)
        return "/v3/kv/" + PATHS[call["op"]], {**body, "serializable": True} if stale else body

    def answer(self, response: Json) -> Json:
        kvs = response.get("kvs", []) + response.get("prev_kvs", [])
        if "prev_kv" in response:
            kvs = [response["prev_kv"]]
        return {"entries": [self._entry(kv) for kv in kvs],
                "count": int(response.get("count", response.get("deleted", 0))),
                "more": response.get("more", False),
                "succeeded": response.get("succeeded", False),
                "steps": [self.answer(inner) for step in response.get("responses", [])
                          for inner in step.values()]}

    def watched(self, scope: Json) -> Json:
        filters = {"no_puts": "NOPUT", "no_deletes": "NODELETE"}
        return {**self._range(scope), "filters": [filters[f] for f in filters if scope.get(f)]}

    def change(self, event: Json) -> list[Any]:
        key, value, created, revision, _ = self._entry(event["kv"])
        row = [revision, key, *(["delete", None] if event.get("type") == "DELETE" else
                                ["put", value])]
        if "prev_kv" in event:
            _, old_value, _, old_revision, _ = self._entry(event["prev_kv"])
            return row + [[old_revision, old_value], created]
        return row + [None, created] if created == revision else row  # else it was compacted

    def _entry(self, kv: Json) -> list[Any]:
        return [from_base64(kv["key"]).removeprefix(self.text), from_base64(kv.get("value", "")),
                *(int(kv.get(name, 0)) for name in OPERANDS.values())]

    def _range(self, call: Json) -> Json:
        keys = {"key": to_base64(self.text + call["key"])}
        if call.get("open"):
            stem = self.text.rstrip("\xff")
            keys["range_end"] = to_base64(stem[:-1] + chr(ord(stem[-1]) + 1) if stem else "\0")
        elif "end" in call:
            keys["range_end"] = to_base64(self.text + call["end"])
        return keys

    def _comparison(self, comparison: Json) -> Json:
        field, operand = comparison["field"], comparison["operand"]
        return {**self._range(comparison), "target": TARGETS[field],
                "result": RESULTS[comparison["is"]],
                **({"value": to_base64(operand)} if field == "value" else
                   {OPERANDS[field]: operand})}

    def _steps(self, calls: list[Json]) -> list[Json]:
        return [{"request_" + STEPS[call["op"]]: self._body(call)} for call in calls]

    def _body(self, call: Json) -> Json:
        if call["op"] == "txn":
            return {"compare": [self._comparison(c) for c in call.get("if", [])],
                    "success": self._steps(call.get("then", [])),
                    "failure": self._steps(call.get("else", []))}
        body = {**self._range(call), **{MEMBERS[m]: call[m] for m in call if m in MEMBERS}}
        if "value" in call:
            body["value"] = to_base64(call["value"])
        if "sort" in call or "descending" in call:
            body["sort_target"] = TARGETS[call.get("sort", "key")]
            body["sort_order"] = "DESCEND" if call.get("descending") else "ASCEND"
        return body
