"""What libraries_test.py asks of each language: a client, or with an argument a workload."""
import os
import sys

import assay_client
from assay_workload import ANY, Violation, Workload, serve


class Noisy(assay_client.Session):
    def shard_of(self, request):
        return request["key"]

    def load(self, request):
        return {"value": dict(assay_client.pairs(request))["b"]}

    def list_view(self, request):
        return {"value": request["value"]}

    def perform(self, request):
        if request["f"] in ("load", "list-view"):
            return super().perform(request)
        os.write(1, b"noise")
        self.emit(progress=1)
        raise assay_client.Fail("conflict", "stale", at=4, current="3", key="a")


class Sums(Workload):
    """An add may be lost. A read returns the sum, the caller, the key and some time."""
    initial = [0]
    observers = ["read"]
    shared_keys = True

    def next_after(self, random, index, earlier):
        return "add", [index, earlier[0].result, earlier[1].unknown]

    def next_states(self, state, call):
        os.write(1, b"noise")
        if call.f == "add":
            return [state, [state[0] + call.value]]
        return [state] if call.returned([state[0], call.process, call.key, {"time": ANY}]) else []

    def check(self, history):
        for op in history:
            if op.final and op.end > 2**62:
                raise Violation(op.key, op)


serve(Sums) if sys.argv[1:] else assay_client.serve(Noisy)
