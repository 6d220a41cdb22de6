"""A read-modify-write under etcd's lock, over the JSON gateway.

A paused node holds a write back until the lease has expired and others have taken the lock.
Only a write that is conditional on the lock key (fence=yes) is then rejected.
The pause must outlast the lease, and the client must wait for the pause to end:

    assay run --target ./etcd-lock.json --workload locked-list --nodes 3 --rate 200 \
        --concurrency 40 --op-timeout 8s --nemesis pause:one --fault-duration 4s \
        --nemesis-interval 6s --time-limit 90s
"""
import json
import sys
import time
from base64 import b64decode, b64encode
from http.client import HTTPConnection, HTTPException

from assay_client import Code, Fail, Json, Session, serve

FENCE = sys.argv[1] == "yes"
LEASE_SECONDS = 2
WORK_SECONDS = 0.02  # lets a pause begin between the read and the write


def base64(text: str) -> str:
    return b64encode(text.encode()).decode()


class Etcd(Session):
    errors = (OSError, HTTPException, ValueError)

    def connect(self) -> None:
        self.http = HTTPConnection(self.host, self.port, self.time_left())
        self.http.connect()

    def close(self) -> None:
        self.http.close()

    def items(self, request: Json) -> Json:
        found = self.call("kv/range", key=base64(request["key"])).get("kvs")
        return {"value": json.loads(b64decode(found[0]["value"])) if found else []}

    def locked_append(self, request: Json) -> None:
        # The client writes only in the first half of its lease, so it cannot be the late one.
        deadline = time.monotonic() + LEASE_SECONDS / 2
        lease = self.call("lease/grant", TTL=LEASE_SECONDS)["ID"]
        try:
            lock = self.call("lock/lock", name=base64("lock/" + request["key"]), lease=lease)
            items = self.items(request)["value"] + [request["value"]]
            time.sleep(WORK_SECONDS)
            if time.monotonic() > deadline:
                raise Fail("unavailable", "too little of the lease is left")
            self.put(request["key"], items, lock["key"])
        finally:
            self.unlock(lease)

    def put(self, key: str, items: list[int], lock_key: str) -> None:
        # The lock key is named after the lease, so it exists only while this client has the lock.
        held = {"key": lock_key, "target": "CREATE", "result": "GREATER", "create_revision": 0}
        put = {"request_put": {"key": base64(key), "value": base64(json.dumps(items))}}
        if not self.call("kv/txn", compare=[held] if FENCE else [], success=[put]).get("succeeded"):
            raise Fail("unavailable", "the lock was lost")

    def unlock(self, lease: str) -> None:
        """An error here must not change the outcome of the write; the lease expires anyway."""
        try:
            self.call("lease/revoke", ID=lease)
        except (Code, OSError, HTTPException, ValueError):
            self.disconnect()

    def call(self, path: str, **body: object) -> Json:
        if self.http.sock is None:
            raise ConnectionError("etcd closed the connection")
        self.http.sock.settimeout(self.time_left())
        self.http.request("POST", "/v3/" + path, json.dumps(body).encode())
        response = self.http.getresponse()
        reply: Json = json.load(response)
        if response.status != 200:
            raise Code(reply["message"])
        return reply


serve(Etcd)
