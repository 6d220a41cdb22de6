"""Assay client for RabbitMQ's quorum queues, through pika.

README.md explains the mapping.
"""
import importlib
import sys
from typing import Any

from assay_client import Fail, Info, Json, Session, Unsuccessful, decode, encode, serve

pika = importlib.import_module("pika")  # it has no type stubs
NOT_FOUND = 404


class RabbitMq(Session):
    errors = (pika.exceptions.AMQPError, OSError,
              pika.adapters.utils.connection_workflow.AMQPConnectorException)
    declared: set[str] = set()

    def __init__(self, replicas: int) -> None:
        self.replicas = replicas
        self.held: tuple[int, Any] | None = None  # delivery tag and message

    def connect(self) -> None:
        self.held = None
        # A blocking connection sends no heartbeats while it is idle.
        self.connection = pika.BlockingConnection(pika.ConnectionParameters(
            self.host, self.port, heartbeat=0, socket_timeout=self.time_left(),
            stack_timeout=self.time_left()))
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def close(self) -> None:
        self.connection.close()

    def outcome_of(self, error: Exception) -> Unsuccessful:
        # A queue that has vanished is declared again, so that its messages count as lost.
        if isinstance(error, pika.exceptions.UnroutableError):
            self.declared.clear()
            return Fail("unavailable", "the queue does not exist")
        if getattr(error, "reply_code", None) == NOT_FOUND:
            self.declared.clear()
        if isinstance(error, pika.exceptions.NackError):
            return Info("unknown", "the broker did not confirm the message")
        return super().outcome_of(error)

    def queue(self, request: Json) -> str:
        name: str = request["key"]
        if name not in self.declared:
            # From 4.0 on, a message is dropped after 20 deliveries unless the limit is raised.
            arguments = {"x-queue-type": "quorum", "x-quorum-initial-group-size": self.replicas,
                         "x-delivery-limit": 1_000_000}
            try:
                self.channel.queue_declare(name, durable=True, arguments=arguments)
            except self.errors as error:
                self.disconnect()
                raise Fail("unavailable", repr(error))
            self.declared.add(name)
        try:
            self.time_left()
        except TimeoutError:
            raise Fail("unavailable", "the request timed out before it was sent")
        return name

    def enqueue(self, request: Json) -> None:
        self.channel.basic_publish("", self.queue(request), encode(request["value"]).encode(),
                                   pika.BasicProperties(delivery_mode=2), mandatory=True)

    def dequeue(self, request: Json) -> Json:
        if self.held is not None:
            self.channel.basic_reject(self.held[0], requeue=True)
            self.held = None
        method, _, body = self.channel.basic_get(self.queue(request))
        if method is None:
            return {"value": None}
        self.held = (method.delivery_tag, decode(body))
        return {"value": self.held[1]}

    def ack(self, request: Json) -> None:
        if self.held is None or self.held[1] != request["value"]:
            raise Fail("refused", "this connection does not hold the message")
        self.channel.basic_ack(self.held[0])
        self.held = None


if __name__ == "__main__":
    serve(lambda: RabbitMq(int(sys.argv[1])))
