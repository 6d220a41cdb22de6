"""Assay client for ZooKeeper; README.md explains the mapping.

A deleted key is a znode that holds null. ZooKeeper can guard a write only by a znode's version,
which would start again at 0 if the znode were removed.
"""
import argparse
import logging
import socket
import ssl
from contextlib import suppress
from typing import Any, Iterable, NamedTuple
from urllib.parse import quote, unquote

from assay_client import Fail, Json, Session, add_credentials, decode, encode, serve
from kazoo import client, exceptions  # type: ignore
from kazoo.protocol import serialization as wire  # type: ignore

ROOT = "/assay"


def path_of(key: str) -> str:
    return f"{ROOT}/k-{quote(key, safe='')}"


def keys_under(prefix: str, children: list[str]) -> set[str]:
    keys = (unquote(child[2:]) for child in children if child.startswith("k-"))
    return {key for key in keys if key.startswith(prefix)}


class Znode(NamedTuple):
    value: Any = None
    stat: Any = None  # None: it does not exist


class Snapshot(NamedTuple):
    zxid: int
    znodes: dict[str, Znode]
    children: list[str]  # of ROOT, if requested


class MultiRead:
    """A read-only multi, which kazoo lacks. A server applies no write while it serves one."""
    type = 22

    def __init__(self, zk: Any, keys: list[str], children: bool) -> None:
        self.zk, self.keys, self.children = zk, keys, children

    def serialize(self) -> Any:
        reads = [wire.GetData(path_of(key), None) for key in self.keys]
        if self.children:
            reads.append(wire.GetChildren(ROOT, None))
        return wire.Transaction(reads).serialize()

    def deserialize(self, buffer: bytes, offset: int) -> Snapshot:
        znodes, children = {}, []
        for key in self.keys:
            header, offset = wire.MultiHeader.deserialize(buffer, offset)
            offset += 4  # an error code, or the length of the data
            if header.err == exceptions.NoNodeError.code:
                znodes[key] = Znode()
            elif header.err:
                raise exceptions.EXCEPTIONS[header.err]()
            else:
                data, stat = wire.GetData.deserialize(buffer, offset - 4)
                offset += len(data or b"") + wire.stat_struct.size
                znodes[key] = Znode(decode(data or b""), stat)
        if self.children:
            header, offset = wire.MultiHeader.deserialize(buffer, offset)
            if header.err:
                raise exceptions.EXCEPTIONS[header.err]()
            children = wire.GetChildren.deserialize(buffer, offset)
        # kazoo has just taken last_zxid from this response's header.
        return Snapshot(self.zk.last_zxid, znodes, children)


class ZooKeeper(Session):
    errors = (OSError, exceptions.KazooException)

    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.by_zxid = options.token == "revision"
        self.zk: Any = None
        self.in_doubt = False  # a change was sent and not answered

    def wait(self, pending: Any) -> Any:
        if not pending.wait(self.time_left()):
            raise TimeoutError()
        return pending.get()

    def server_socket(self) -> socket.socket:
        server = socket.create_connection((self.host, self.port), self.time_left())
        if not self.options.tls:
            return server
        # kazoo does not check the server's name; each session does, here.
        tls = ssl.create_default_context(cafile=self.options.cacert)
        if self.options.cert:
            tls.load_cert_chain(self.options.cert, self.options.key)
        return tls.wrap_socket(server, server_hostname=self.options.server_name or self.host)

    def role(self) -> str:
        with self.server_socket() as server:
            server.sendall(b"srvr")
            modes = [line.split()[1] for line in server.makefile() if line.startswith("Mode: ")]
        if not modes:
            return "candidate"
        return "leader" if modes[0] in ("leader", "standalone") else "follower"

    def close(self) -> None:
        if self.zk:
            self.zk.stop()
            self.zk.close()
        self.zk = None

    def open_session(self, address: str) -> None:
        """Opening a session is a quorum write, so a new one never reads older data."""
        if self.zk and self.zk.connected:
            return
        if self.role() == "candidate":
            raise ConnectionError("the server is in an election")
        self.close()
        options = self.options
        login = [("digest", f"{options.user}:{options.password or ''}")] if options.user else None
        # No reconnection. What max_tries=0 means differs between releases of kazoo.
        self.zk = client.KazooClient(
            address, timeout=10, connection_retry={"deadline": 0}, auth_data=login,
            use_ssl=options.tls, ca=options.cacert, certfile=options.cert, keyfile=options.key)
        if not self.zk.start_async().wait(self.time_left()):
            raise TimeoutError()

    def create_root(self) -> None:
        with suppress(exceptions.NodeExistsError):
            self.wait(self.zk.create_async(ROOT))

    def quorum_write(self) -> None:
        """Makes the next read linearizable. ZooKeeper does not promise that of sync."""
        try:
            self.wait(self.zk.set_async(ROOT, b""))
        except exceptions.NoNodeError:
            self.create_root()
            self.quorum_write()

    def snapshot(self, keys: Iterable[str], children: bool = False) -> Snapshot:
        pending = self.zk.handler.async_result()
        self.zk._call(MultiRead(self.zk, list(keys), children), pending)
        snapshot: Snapshot = self.wait(pending)
        return snapshot

    def token(self, znode: Znode) -> int:
        if znode.value is None:
            return 0
        return int(znode.stat.mzxid if self.by_zxid else znode.stat.version)

    def read(self, key: str) -> Json:
        seen = self.snapshot([key])
        znode = seen.znodes[key]
        return {"type": "ok", "value": znode.value, "revision": self.token(znode), "at": seen.zxid}

    def list_keys(self, prefix: str) -> Json:
        if not self.wait(self.zk.exists_async(ROOT)):
            self.create_root()
        keys = keys_under(prefix, self.wait(self.zk.get_children_async(ROOT)))
        while True:
            seen = self.snapshot(keys, children=True)
            # Keys created just before the snapshot can be read later, unless they have changed.
            missed = keys_under(prefix, seen.children) - keys
            late = self.snapshot(missed).znodes if missed else {}
            if all(znode.stat.mzxid <= seen.zxid for znode in late.values()):
                break
            keys |= missed
        rows = [[key, znode.value, self.token(znode)]
                for key, znode in (seen.znodes | late).items() if znode.value is not None]
        return {"type": "ok", "value": rows, "at": seen.zxid}

    def rejection(self, seen: Snapshot, tokens: Json, values: Json) -> Json | None:
        for key, znode in seen.znodes.items():
            current = self.token(znode)
            if tokens.get(key, current) != current or values.get(key, znode.value) != znode.value:
                return {"type": "fail", "at": seen.zxid, "error": {
                    "class": "conflict" if tokens else "mismatch", "key": key, "current": current}}
        return None

    def multi(self, writes: Json, guarded: Json, seen: Snapshot) -> dict[str, Znode] | None:
        """Returns the written znodes, or None if the server has moved on from `seen`."""
        multi = self.zk.transaction()
        for key, znode in seen.znodes.items():
            if znode.stat is None:
                multi.create(path_of(key), b"null")
            elif key in guarded:
                multi.check(path_of(key), znode.stat.version)
        for key, value in writes.items():
            multi.set_data(path_of(key), encode(value).encode())
        self.in_doubt = True
        results = self.wait(multi.commit_async())
        errors = [result for result in results if isinstance(result, Exception)
                  and not isinstance(result, exceptions.RolledBackError)]
        if not errors:
            stats = results[len(results) - len(writes):]
            return {key: Znode(writes[key], stat) for key, stat in zip(writes, stats)}
        self.in_doubt = False
        if isinstance(errors[0], exceptions.NoNodeError):
            if seen.znodes:
                self.create_root()
        elif not isinstance(errors[0], (exceptions.BadVersionError, exceptions.NodeExistsError)):
            raise errors[0]
        return None

    def change(self, writes: Json, tokens: Json, values: Json) -> Json:
        """Applies `writes` if the keys have these tokens and values."""
        guarded = tokens | values
        seen = self.snapshot(guarded | writes) if guarded else Snapshot(0, {}, [])
        confirmed = False
        while True:
            if rejection := self.rejection(seen, tokens, values):
                if confirmed:
                    return rejection
                self.quorum_write()  # the local read may have been stale
                confirmed = True
            elif (written := self.multi(writes, guarded, seen)) is not None:
                break
            seen = self.snapshot(guarded | writes)
        response: Json = {"type": "ok", "revisions": []}
        for key, znode in written.items():
            response["revisions"].append([key, self.token(znode)])
            response["at"] = znode.stat.mzxid
        return response

    def txn(self, request: Json) -> Json:
        writes = {key: value for _, key, value in request["value"]}
        response = self.change(writes, dict(request.get("guards", [])), {})
        if self.by_zxid and response.pop("revisions", None):
            response["revision"] = response["at"]
        return response

    def change_key(self, request: Json) -> Json:
        key, value = request["key"], None if request["f"] == "delete" else request.get("value")
        tokens = {key: request["expected"]} if "expected" in request else {}
        values = {}
        if request["f"] == "cas":
            old, value = request["value"]
            values = {} if tokens else {key: old}
        response = self.change({key: value}, tokens, values)
        if response["type"] == "ok":
            response["revision"] = response.pop("revisions")[0][1]
        else:
            del response["error"]["key"]
        return response

    def execute(self, request: Json) -> Json:
        f, key = request["f"], request.get("key", "")
        if f == "status":
            role = self.role()
            leader = request["node"] if role == "leader" else ""
            return {"type": "ok", "value": {"role": role, "leader": leader}}
        self.open_session(request["address"])
        if f not in ("read", "list"):
            return self.txn(request) if f == "txn" else self.change_key(request)
        if self.options.reads == "quorum":
            self.quorum_write()
        elif self.options.reads == "sync":
            self.wait(self.zk.sync_async(ROOT))
        return self.read(key) if f == "read" else self.list_keys(key)

    def perform(self, request: Json) -> Json:
        self.in_doubt = False
        try:
            response = self.execute(request)
        except self.errors as error:
            if self.in_doubt:
                raise
            refused = isinstance(error, ConnectionRefusedError)
            raise Fail("refused" if refused else "unavailable", repr(error))
        if not self.by_zxid:
            response.pop("at", None)
        return response


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("reads", choices=["quorum", "sync", "local"])
    parser.add_argument("token", choices=["revision", "key-version"])
    add_credentials(parser, "")
    options = parser.parse_args()
    logging.disable(logging.CRITICAL)
    serve(lambda: ZooKeeper(options))


if __name__ == "__main__":
    main()
