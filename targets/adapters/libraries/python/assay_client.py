"""Assay's client protocol for Python 3.10 and later (docs/clients.md).

Subclass Session with a method for each operation, and pass the class to serve(). Each session has
its own object and thread, so a method may block.
"""
import json
import os
import queue
import sys
import threading
import time
import traceback
from contextlib import suppress
from typing import Any, Callable, TextIO

Json = dict[str, Any]

_output = sys.stdout
_output_lock = threading.Lock()


class Unsuccessful(Exception):
    """Ends an operation with this response."""

    def __init__(self, response: Json) -> None:
        super().__init__(response["error"])
        self.response = response


class Fail(Unsuccessful):
    """The operation never took effect and never will. `details`: `current` and `key`."""

    def __init__(self, error_class: str, text: str = "", at: Any = None, **details: Any) -> None:
        error = {"class": error_class, "text": text, **details}
        super().__init__({"type": "fail", "at": at, "error": error})


class Info(Unsuccessful):
    """The outcome is unknown."""

    def __init__(self, error_class: str, text: str = "") -> None:
        super().__init__({"type": "info", "error": {"class": error_class, "text": text}})


class Code(Unsuccessful):
    """The description's "errors" decide what this code means."""

    def __init__(self, code: str, text: str = "") -> None:
        super().__init__({"error": {"code": code, "text": text}})


def encode(value: Any) -> str:
    """The text to store for a value. Equal values have equal texts."""
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"), sort_keys=True)


def decode(stored: str | bytes) -> Any:
    """What is not JSON comes back as a string, so that the checkers see the damage."""
    try:
        return json.loads(stored)
    except ValueError:
        return stored if isinstance(stored, str) else stored.decode(errors="replace")


def pairs(request: Json) -> list[tuple[str, str]]:
    """The keys of a `load` request, each with the text to store."""
    return [(key, encode(value)) for key, value in request["value"]]


def add_credentials(parser: Any, default_user: str) -> None:
    """Adds the login and TLS options of Assay's protocol clients to an argparse parser."""
    def first_line(path: str) -> str:
        with open(path) as file:
            return file.readline().rstrip("\r\n")

    parser.add_argument("--user", default=default_user)
    parser.add_argument("--password-file", dest="password", type=first_line)
    parser.add_argument("--tls", action="store_true")
    for name in ("--cacert", "--cert", "--key", "--server-name"):
        parser.add_argument(name)


def _respond(request: Json, response: Json) -> None:
    line = json.dumps({"id": request["id"], **response}) + "\n"
    with _output_lock:
        _output.write(line)
        _output.flush()


class Session:
    """One worker's connection to one node.

    The method of an operation is named after it, with _ for -, except that `list` is `list_keys`.
    It takes the request, and returns the members of an ok response, or None.
    """

    # What the store's library raises. Any other exception counts as a bug in the client.
    errors: tuple[type[Exception], ...] = (OSError, EOFError, ValueError)

    host = ""
    port = 0
    connected = False
    _request: Json = {}
    _deadline = 0.0

    def connect(self) -> None:
        """Runs before an operation unless connected. Must change no key."""

    def close(self) -> None:
        """Runs after one of `errors`, after Info, and when the session ends."""

    def outcome_of(self, error: Exception) -> Unsuccessful:
        """Maps one of `errors` that an operation raised. The connection is closed in any case."""
        return Info("timeout" if isinstance(error, TimeoutError) else "reset", repr(error))

    def shard_of(self, request: Json) -> str | None:
        """Names the shard that a request was for, whatever its outcome (docs/groups.md)."""
        return None

    def perform(self, request: Json) -> Json | None:
        name = "list_keys" if request["f"] == "list" else request["f"].replace("-", "_")
        response: Json | None = getattr(self, name)(request)
        return response

    def time_left(self) -> float:
        """Seconds until the response is due. Raises TimeoutError after that."""
        left = self._deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("the request has timed out")
        return left

    def emit(self, **event: Any) -> None:
        """Reports an event of the watch under way."""
        _respond(self._request, {"event": event})

    def disconnect(self) -> None:
        """The next operation connects again."""
        self.connected = False
        with suppress(AttributeError, *self.errors):  # connect() may have stopped halfway
            self.close()

    def _attempt(self, request: Json) -> Json:
        if not self.connected:
            host, port = request["address"].rsplit(":", 1)
            self.host, self.port = host.strip("[]"), int(port)
            try:
                self.connect()
            except self.errors as error:
                raise Fail("refused", str(error).strip() or repr(error))
            self.connected = True
        try:
            return {"type": "ok", **(self.perform(request) or {})}
        except self.errors as error:
            self.connected = False
            raise self.outcome_of(error)

    def _complete(self, request: Json, response: Json) -> None:
        shard = self.shard_of(request)
        _respond(request, {"shard": shard, **response} if shard else response)

    def _handle(self, request: Json, deadline: float) -> None:
        self._request, self._deadline = request, deadline
        try:
            self._complete(request, self._attempt(request))
        except Unsuccessful as outcome:
            self._complete(request, outcome.response)
            if isinstance(outcome, Info) or not self.connected:
                self.disconnect()


_Inbox = queue.SimpleQueue[tuple[Json, float] | None]


def _run_session(new_session: Callable[[], Session], inbox: _Inbox) -> None:
    try:
        session = new_session()
        while (item := inbox.get()) is not None:
            session._handle(*item)
        if session.connected:
            session.disconnect()
    except BaseException:
        # Assay then knows that the client is at fault, not the store.
        traceback.print_exc()
        os._exit(1)


def _open_responses() -> TextIO:
    """Assay offers a pipe, because any library may write to standard output."""
    output, sys.stdout = _output, sys.stderr
    with suppress(OSError):
        if os.readlink("/proc/self/fd/4") == os.environ.pop("ASSAY_RESPONSES", None):
            output = open(4, "w", closefd=False)
            os.set_inheritable(4, False)
            print(file=output, flush=True)
    return output


def serve(new_session: Callable[[], Session]) -> None:
    """Answers requests until the input ends. What the program prints goes to client.log."""
    global _output
    _output = _open_responses()
    inboxes: dict[int, _Inbox] = {}
    for line in sys.stdin.buffer:
        request = json.loads(line)
        number = request.get("session", 0)
        if request["f"] == "close":
            if number in inboxes:
                inboxes.pop(number).put(None)
            _respond(request, {"type": "ok"})
            continue
        if number not in inboxes:
            inboxes[number] = queue.SimpleQueue()
            threading.Thread(target=_run_session, args=(new_session, inboxes[number])).start()
        span_ms = request["timeout_ms"] + request.get("for_ms", 0)
        inboxes[number].put((request, time.monotonic() + span_ms / 1000))
    for inbox in inboxes.values():
        inbox.put(None)
