"""Assay client for NATS JetStream, through the C library libnats.

All logs are subjects of one stream, so an offset is a sequence number of that stream.
README.md explains the mapping.
"""
import argparse
import base64
import ctypes
import http.client
import json
from ctypes import byref, c_char_p, c_int64, c_void_p
from dataclasses import dataclass
from typing import Any

from assay_client import Fail, Info, Json, Session, Unsuccessful, decode, encode, serve

STREAM = "assay"
RECORDS_MAX = 64  # of one poll; each takes a round trip
NO_MESSAGE, NO_STREAM = 10037, 10059  # JetStream's error codes
TIMEOUT, NO_RESPONDERS = 26, 34  # of natsStatus


class NatsError(OSError):
    def __init__(self, status: int, text: str) -> None:
        super().__init__(text)
        self.status = status


@dataclass
class Reply:
    data: bytes
    status: str  # of a direct get
    sequence: str


class Connection:
    """Sends requests to one server, and never reconnects."""

    def __init__(self, library: ctypes.CDLL, url: str, seconds: float) -> None:
        self.library = library
        self.handle = c_void_p()
        options = c_void_p()
        self.call("natsOptions_Create", byref(options))
        try:
            self.call("natsOptions_SetURL", options, url.encode())
            self.call("natsOptions_SetAllowReconnect", options, False)
            self.call("natsOptions_SetSendAsap", options, True)
            self.call("natsOptions_SetTimeout", options, self.milliseconds(seconds))
            self.call("natsConnection_Connect", byref(self.handle), options)
        finally:
            library.natsOptions_Destroy(options)

    @staticmethod
    def milliseconds(seconds: float) -> c_int64:
        return c_int64(max(1, int(seconds * 1000)))

    def call(self, function: str, *arguments: Any) -> None:
        if status := getattr(self.library, function)(*arguments):
            raise NatsError(status, self.library.natsStatus_GetText(status).decode())

    def header(self, message: c_void_p, name: bytes) -> str:
        value = c_char_p()
        self.library.natsMsgHeader_Get(message, name, byref(value))
        return (value.value or b"").decode()

    def request(self, subject: str, text: str, seconds: float) -> Reply:
        message, data = c_void_p(), text.encode()
        self.call("natsConnection_Request", byref(message), self.handle, subject.encode(), data,
                  len(data), self.milliseconds(seconds))
        try:
            return Reply(ctypes.string_at(self.library.natsMsg_GetData(message),
                                          self.library.natsMsg_GetDataLength(message)),
                         self.header(message, b"Status"), self.header(message, b"Nats-Sequence"))
        finally:
            self.library.natsMsg_Destroy(message)

    def close(self) -> None:
        self.library.natsConnection_Destroy(self.handle)
        self.handle = c_void_p()


def subject_of(log: str) -> str:
    return f"{STREAM}.{log.encode().hex()}"


class Nats(Session):
    errors = (OSError, ValueError, http.client.HTTPException)
    was_ready = False

    def __init__(self, library: ctypes.CDLL, options: argparse.Namespace) -> None:
        self.library = library
        self.options = options

    def connect(self) -> None:
        host = f"[{self.host}]" if ":" in self.host else self.host
        self.connection = Connection(self.library, f"nats://{host}:{self.port}", self.time_left())

    def close(self) -> None:
        self.connection.close()

    def outcome_of(self, error: Exception) -> Unsuccessful:
        status = error.status if isinstance(error, NatsError) else None
        if status == NO_RESPONDERS:  # the server passed the request to nobody
            return Fail("unavailable", str(error))
        return Info("timeout", str(error)) if status == TIMEOUT else super().outcome_of(error)

    def api(self, subject: str, text: str) -> Json:
        answer: Json = json.loads(self.connection.request(subject, text, self.time_left()).data)
        return answer

    def create_stream(self) -> Json:
        """Changes nothing if it exists. If it was lost, its offsets are used again, which shows."""
        return self.api(f"$JS.API.STREAM.CREATE.{STREAM}", encode({
            "name": STREAM, "subjects": [f"{STREAM}.*"], "storage": "file",
            "num_replicas": self.options.replicas, "allow_direct": self.options.reads == "direct"}))

    def log_append(self, request: Json) -> Json:
        answer = self.api(subject_of(request["key"]), encode(request["value"]))
        if "error" in answer:  # some of these come after the record was replicated
            raise Info("unknown", answer["error"].get("description", ""))
        return {"value": answer["seq"]}

    def first_record(self, log: str, offset: int) -> list[Any] | None:
        query = encode({"seq": max(offset, 1), "next_by_subj": subject_of(log)})
        if self.options.reads == "direct":
            reply = self.connection.request(f"$JS.API.DIRECT.GET.{STREAM}", query, self.time_left())
            if reply.status not in ("", "404"):
                raise Fail("unavailable", f"status {reply.status}")
            return None if reply.status else [int(reply.sequence), decode(reply.data)]
        answer = self.api(f"$JS.API.STREAM.MSG.GET.{STREAM}", query)
        if "error" not in answer:
            message = answer["message"]
            return [message["seq"], decode(base64.b64decode(message.get("data", "")))]
        if answer["error"].get("err_code") == NO_STREAM:
            self.create_stream()
        if answer["error"].get("err_code") != NO_MESSAGE:
            raise Fail("unavailable", answer["error"].get("description", ""))
        return None

    def log_poll(self, request: Json) -> Json:
        records: list[list[Any]] = []
        offset, spare = request["value"], self.time_left() * 0.8
        while record := self.first_record(request["key"], offset):
            records.append(record)
            offset = record[0] + 1
            if len(records) == RECORDS_MAX or self.time_left() < spare:
                break
        return {"value": records}

    def local_stream(self) -> Json | None:
        """The monitoring port gives this server's own view, even when it is cut off."""
        monitor = http.client.HTTPConnection(self.host, self.options.monitor_port,
                                             timeout=self.time_left())
        try:
            monitor.request("GET", "/jsz?accounts=true&streams=true")
            accounts = json.load(monitor.getresponse()).get("account_details", [])
        finally:
            monitor.close()
        streams: list[Json] = [s for account in accounts for s in account.get("stream_detail", [])]
        return streams[0] if streams else None

    def status(self, request: Json) -> Json:
        """A new node is not ready until it has the stream, which has a leader."""
        stream = self.local_stream()
        group = (stream or {}).get("cluster", {})
        # Until its Raft group runs, a restarted server names itself as leader, without replicas.
        leader = group.get("leader", "") if group.get("replicas") else ""
        leader = leader.partition("_")[0]  # a server that rejoined has a suffix
        if stream and self.options.replicas == 1:
            leader = request["node"]
        if not Nats.was_ready and not leader:
            if not stream and (error := self.create_stream().get("error")):
                raise Fail("unavailable", f"cannot create the stream: {error.get('description')}")
            raise Fail("unavailable", "the stream is being created")
        Nats.was_ready = True
        return {"value": {"role": "leader" if leader == request["node"] else "follower"}}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("library")
    parser.add_argument("monitor_port", type=int)
    parser.add_argument("replicas", type=int)
    parser.add_argument("reads", choices=["leader", "direct"])
    options = parser.parse_args()
    library = ctypes.CDLL(options.library)
    library.natsStatus_GetText.restype = c_char_p
    library.natsMsg_GetData.restype = c_void_p
    serve(lambda: Nats(library, options))


if __name__ == "__main__":
    main()
