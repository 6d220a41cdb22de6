"""Assay client for the Kubernetes API; README.md explains the mapping.

Usage: client.py KIND READS UPDATES ETCD_PORT
"""
import hashlib
import http.client
import json
import select
import ssl
import sys
import time
from typing import Any, Optional

from assay_client import Fail, Info, Json, Session, Unsuccessful, serve

KIND, READS, UPDATES, ETCD_PORT = sys.argv[1:]
API_VERSION, COLLECTION = {
    "ServiceAccount": ("v1", "/api/v1/namespaces/default/serviceaccounts"),
    "Deployment": ("apps/v1", "/apis/apps/v1/namespaces/default/deployments"),
}[KIND]
READ_QUERY = "?resourceVersion=0" if READS == "cached" else ""
HEADERS = {"Authorization": "Bearer assay", "Content-Type": "application/json"}
# The server sends these before it reaches storage. Any other error may follow a write.
REJECTED = {400: "invalid", 401: "unavailable", 403: "unavailable", 413: "invalid",
            422: "invalid", 429: "unavailable"}

# The certificate was made for this run and is signed by nobody.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


def name_of(key: str) -> str:
    """Object names are DNS names, and keys are not."""
    return "k" + hashlib.sha256(key.encode()).hexdigest()[:24]


def to_object(key: str, value: Any, version: Optional[int]) -> Json:
    metadata: Json = {"name": name_of(key), "annotations": {
        "key": key, "value": json.dumps(value, separators=(",", ":"))}}
    if version:
        metadata["resourceVersion"] = str(version)
    made: Json = {"apiVersion": API_VERSION, "kind": KIND, "metadata": metadata}
    if KIND == "Deployment":
        fields = value if isinstance(value, dict) else {}
        app = {"app": metadata["name"]}
        metadata["labels"] = fields.get("labels")
        made["spec"] = {
            "replicas": fields.get("replicas"), "selector": {"matchLabels": app},
            "template": {"metadata": {"labels": app},
                         "spec": {"containers": [{"name": "app", "image": "app"}]}}}
    return made


def key_of(found: Json) -> Optional[str]:
    key: Optional[str] = found["metadata"].get("annotations", {}).get("key")
    return key


def value_of(found: Optional[Json]) -> Any:
    if found is None:
        return None
    text = found["metadata"]["annotations"]["value"]
    try:
        value = json.loads(text)
    except ValueError:  # damaged: the checkers must see it
        return text
    if KIND == "Deployment" and isinstance(value, dict):
        real = {"replicas": found["spec"]["replicas"], "labels": found["metadata"].get("labels")}
        value.update({field: real[field] for field in real if value.get(field)})
    return value


def version_of(found: Optional[Json]) -> int:
    return int(found["metadata"]["resourceVersion"]) if found else 0


def error_of(status: int, body: bytes) -> Unsuccessful:
    text = f"HTTP {status}: {body.decode(errors='replace')[:300]}"
    if status in REJECTED:
        return Fail(REJECTED[status], text)
    return Info("timeout" if status == 504 else "unknown", text)


def refusal(error_class: str, current: Optional[int] = None) -> Json:
    return {"type": "fail", "error": {"class": error_class, "current": current}}


class Kubernetes(Session):
    errors = (*Session.errors, http.client.HTTPException)
    member_names: dict[int, str] = {}

    def new_connection(self) -> http.client.HTTPSConnection:
        try:
            fresh = http.client.HTTPSConnection(self.host, self.port, timeout=self.time_left(),
                                                context=TLS)
            fresh.connect()
        except OSError as error:
            raise Fail("refused", str(error))
        fresh.auto_open = 0  # never resend
        return fresh

    def connect(self) -> None:
        self.started = False  # the API server has finished its start-up
        self.connection = self.new_connection()

    def close(self) -> None:
        self.connection.close()

    def perform(self, request: Json) -> Optional[Json]:
        """An operation that changes nothing has no unknown outcome."""
        if request["f"] not in ("read", "list", "status"):
            return super().perform(request)
        try:
            return super().perform(request)
        except Info as unknown:
            cause = unknown.response["error"]
        except self.errors as error:
            cause = self.outcome_of(error).response["error"]
        self.connected = False
        raise Fail(cause["class"], cause["text"])

    def send(self, method: str, path: str, body: Optional[Json] = None) -> tuple[int, bytes]:
        # An idle connection is readable only if the server has closed it.
        if self.connection.sock is None or select.select([self.connection.sock], [], [], 0)[0]:
            self.close()
            self.connect()
        self.connection.sock.settimeout(self.time_left())
        self.connection.request(method, path, json.dumps(body).encode() if body else None, HEADERS)
        response = self.connection.getresponse()
        return response.status, response.read()

    def call(self, method: str, path: str, body: Optional[Json] = None) -> tuple[int, Any]:
        """Returns the status and the object, which is None for 404 and 409."""
        status, text = self.send(method, COLLECTION + path, body)
        if status in (200, 201):
            return status, json.loads(text)
        # A 404 can also come from a server that has not registered the resource yet.
        if status in (404, 409) and json.loads(text).get("details", {}).get("name"):
            return status, None
        raise error_of(status, text)

    def get(self, key: str, query: str = "") -> Optional[Json]:
        found: Optional[Json] = self.call("GET", f"/{name_of(key)}{query}")[1]
        return found

    def read(self, request: Json) -> Json:
        found = self.get(request["key"], READ_QUERY)
        return {"value": value_of(found), "revision": version_of(found)}

    def list_keys(self, request: Json) -> Json:
        listing = self.call("GET", READ_QUERY)[1]
        rows = [[key, value_of(item), version_of(item)] for item in listing["items"]
                if (key := key_of(item)) is not None and key.startswith(request.get("key", ""))]
        return {"value": rows, "at": version_of(listing)}

    def remove(self, key: str, version: Optional[int]) -> Json:
        if version == 0:
            current = version_of(self.get(key))
            return refusal("conflict", current) if current else {"revision": 0, "deleted": 0}
        options = {"preconditions": {"resourceVersion": str(version)}} if version else None
        status, gone = self.call("DELETE", "/" + name_of(key), options)
        if gone is not None:
            # Only some kinds return the object, with the version of its deletion.
            at = None if gone["kind"] == "Status" else version_of(gone)
            return {"revision": 0, "deleted": 1, "at": at}
        if status == 404 and not version:
            return {"revision": 0, "deleted": 0}
        return refusal("conflict", 0 if status == 404 else None)

    def store(self, key: str, value: Any, version: Optional[int]) -> Json:
        """Writes if the key has this version; 0: if it is absent; None: if it exists."""
        if value is None:
            return self.remove(key, version)
        if version == 0:
            status, stored = self.call("POST", "", to_object(key, value, None))
        else:
            sent = to_object(key, value, version if UPDATES == "conditional" else None)
            status, stored = self.call("PUT", "/" + name_of(key), sent)
        if stored is None:
            return refusal("conflict", 0 if status == 404 else None)
        return {"revision": version_of(stored), "at": version_of(stored)}

    def change(self, request: Json) -> Json:
        key = request["key"]
        old, new = request["value"] if request["f"] == "cas" else (None, request.get("value"))
        if "expected" in request:
            return self.store(key, new, request["expected"])
        version: Optional[int] = None
        # Each repetition follows a definite rejection.
        deadline = time.monotonic() + request["timeout_ms"] / 1000
        while time.monotonic() < deadline:
            if request["f"] == "cas":
                found = self.get(key)
                version = version_of(found)
                if value_of(found) != old:
                    return refusal("mismatch", version)
            response = self.store(key, new, version)
            if "error" not in response:
                return response
            version = 0 if version is None and new is not None else None
        return refusal("unavailable")

    write = cas = delete = change

    def watch(self, request: Json) -> Json:
        end = time.monotonic() + request["for_ms"] / 1000
        start = request["value"].get("from", 0)
        if start == 0:
            start = version_of(self.call("GET", "?limit=1")[1]) + 1
            self.emit(start=start)
        stream = self.new_connection()
        sock = stream.sock
        try:
            after = max(start - 1, 1)  # 0 would mean "any"
            timeout = request["for_ms"] // 1000 + 2  # a bookmark comes 2 s before it
            stream.request("GET", f"{COLLECTION}?watch=1&resourceVersion={after}"
                           f"&allowWatchBookmarks=true&timeoutSeconds={timeout}", headers=HEADERS)
            events = stream.getresponse()
            if events.status == 410:
                return {"value": {"end": "compacted"}}
            if events.status != 200:
                raise error_of(events.status, events.read())
            return {"value": {"end": follow(self, request["value"]["prefix"], events, sock, end)}}
        finally:
            stream.close()

    def ask_etcd(self, method: str, path: str) -> Any:
        etcd = http.client.HTTPConnection(self.host, int(ETCD_PORT), timeout=self.time_left())
        try:
            etcd.request(method, path, "{}" if method == "POST" else None)
            return json.loads(etcd.getresponse().read())
        finally:
            etcd.close()

    def status(self, _: Json) -> Json:
        """The role is that of the node's etcd member; API servers elect no leader."""
        self.send("GET", "/livez/ping")  # notices a restart
        if not self.started:
            status, _body = self.send("GET", "/readyz?exclude=etcd&exclude=etcd-readiness")
            if status != 200:
                raise Fail("unavailable", "the API server is starting")
            self.started = True
        raft = self.ask_etcd("GET", "/debug/vars")["raft.status"]
        leader = int(raft["lead"], 16)
        if leader and not self.member_names.get(leader):
            for member in self.ask_etcd("POST", "/v3/cluster/member/list").get("members", []):
                self.member_names[int(member["ID"])] = member.get("name", "")
        role = {"StateLeader": "leader", "StateFollower": "follower"}.get(raft["raftState"])
        return {"value": {"role": role or "candidate", "term": raft["term"],
                          "leader": self.member_names.get(leader, "")}}


def follow(session: Session, prefix: str, events: http.client.HTTPResponse, sock: Any,
           end: float) -> str:
    """Reports events until `end`, and returns why the watch ended."""
    try:
        while (left := end - time.monotonic()) > 0:
            sock.settimeout(left)
            event = json.loads(events.readline())
            found = event["object"]
            if event["type"] == "ERROR":
                return "compacted" if found.get("code") == 410 else "cut"
            key = key_of(found)
            if event["type"] == "BOOKMARK":
                session.emit(progress=version_of(found))
            elif key is not None and key.startswith(prefix):
                what = ["delete", None] if event["type"] == "DELETED" else ["put", value_of(found)]
                session.emit(changes=[[version_of(found), key, *what]])
    except TimeoutError:
        pass
    except (OSError, http.client.HTTPException, ValueError):
        return "cut"
    return "done"


if __name__ == "__main__":
    serve(Kubernetes)
