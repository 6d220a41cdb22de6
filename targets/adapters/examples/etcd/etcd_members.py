#!/usr/bin/env python3
"""The "membership" commands of a description: etcd_members.py ADDRESS list|remove|add [PEER]

ADDRESS is the client address of the member to ask, and PEER the peer address of the one to change.
"""
import json
import sys
import urllib.error
import urllib.request
from typing import Any


def post(address: str, action: str, body: dict[str, Any]) -> Any:
    url = f"http://{address}/v3/cluster/member/{action}"
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with direct.open(url, json.dumps(body).encode(), timeout=2) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        sys.exit(error.read().decode(errors="replace"))
    except OSError as error:
        sys.exit(str(error))


def main(address: str, action: str, peer: str = "") -> None:
    ids = {member["peerURLs"][0].removeprefix("http://"): member["ID"]
           for member in post(address, "list", {})["members"]}
    if action == "list":
        print("\n".join(ids))
    elif action == "add":
        post(address, "add", {"peerURLs": [f"http://{peer}"]})
    elif peer in ids:
        post(address, "remove", {"ID": ids[peer]})


if __name__ == "__main__":
    main(*sys.argv[1:])
