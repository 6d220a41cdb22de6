"""admin.py ADDRESS PORT COMMAND ARGUMENT...: an operator's requests to JetStream.

It runs on the nodes, which need not have libnats, so it writes the text protocol itself.
"""
import http.client
import json
import socket
import sys
import uuid
from typing import Any, Callable

SYSTEM_USER = {"user": "operator", "pass": "assay"}
Server = tuple[str, int]


def request(server: Server, subject: str, system: bool = False, **body: Any) -> Any:
    inbox, text = f"_INBOX.{uuid.uuid4().hex}", json.dumps(body) if body else ""
    with socket.create_connection(server, timeout=3) as connection:
        lines = connection.makefile("rb")
        lines.readline()  # INFO
        connection.sendall(f"CONNECT {json.dumps(SYSTEM_USER if system else {})}\r\n"
                           f"SUB {inbox} 1\r\n"
                           f"PUB {subject} {inbox} {len(text)}\r\n{text}\r\n".encode())
        for line in lines:
            if line.startswith(b"MSG "):
                answer = json.loads(lines.read(int(line.split()[-1])))
                if "error" in answer:
                    raise OSError(answer["error"].get("description"))
                return answer
            if line.startswith(b"-ERR"):
                raise OSError(line.decode().strip())
    raise OSError("the server closed the connection")


def step_down(server: Server) -> None:
    request(server, "$JS.API.STREAM.LEADER.STEPDOWN.assay")
    print("the stream's leader agreed to step down")


def meta_step_down(server: Server) -> None:
    request(server, "$JS.API.META.LEADER.STEPDOWN", system=True)
    print("the meta leader agreed to step down")


def peers_of(group: Any, nodes: str) -> dict[str, Any]:
    """A Raft group's peers by node. A server that rejoined has a suffix after its node's name."""
    if not group.get("leader"):
        raise OSError("the group has no leader")
    peers = {peer["name"].partition("_")[0]: peer
             for peer in [{"name": group["leader"]}, *group.get("replicas", [])]}
    # A leader does not know the name of a peer that has been down since before its own start.
    unnamed, missing = peers.keys() - nodes.split(","), set(nodes.split(",")) - peers.keys()
    if len(unnamed) == len(missing) == 1:
        peers[missing.pop()] = peers.pop(unnamed.pop())
    return peers


def stream_peers(server: Server, nodes: str) -> dict[str, Any]:
    return peers_of(request(server, "$JS.API.STREAM.INFO.assay").get("cluster", {}), nodes)


def list_peers(server: Server, nodes: str, monitor_port: str) -> None:
    """Only a healthy server answers, so that a new one catches up before the next change."""
    monitor = http.client.HTTPConnection(server[0], int(monitor_port), timeout=3)
    monitor.request("GET", "/healthz")
    health = monitor.getresponse()
    if health.status != http.client.OK:
        raise OSError(health.read().decode())
    print(*stream_peers(server, nodes), sep="\n")


def remove(server: Server, nodes: str, node: str) -> None:
    if peer := stream_peers(server, nodes).get(node):
        request(server, "$JS.API.SERVER.REMOVE", system=True, peer=peer["name"],
                peer_id=peer.get("peer", ""))


def main() -> None:
    commands: dict[str, Callable[..., None]] = {
        "step-down": step_down, "meta-step-down": meta_step_down, "list": list_peers,
        "remove": remove}
    address, port, command, *arguments = sys.argv[1:]
    try:
        commands[command]((address, int(port)), *arguments)
    except (OSError, ValueError, http.client.HTTPException) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
