"""A put succeeds only with the current ETag, which the server chooses."""
from random import Random
from typing import Any, Iterator

from assay_workload import Call, Workload, serve


class ConditionalPuts(Workload):
    initial = (None, None)  # the body and its ETag, which is "?" until a client has seen it

    def next_after(self, random: Random, index: int, earlier: list[Call]) -> tuple[str, Any]:
        etags = [None] + [call.result["etag"] for call in earlier if call.result]
        return random.choice([("get", None), ("put", {"body": str(index), "if": etags[-1]})])

    def next_states(self, state: Any, call: Call) -> Iterator[Any]:
        (body, etag), seen = state, call.result["etag"] if call.result else "?"
        if call.f == "put" and call.value["if"] == etag:
            if call.returned({"body": "", "etag": seen}):
                yield call.value["body"], seen
        elif call.f == "put" or body is None:
            if call.returned(None):
                yield state
        elif call.returned({"body": body, "etag": seen if etag == "?" else etag}):
            yield body, seen


serve(ConditionalPuts)
