# SPDX-License-Identifier: MIT
"""The stream "memos" between coordinators: who may send one, and what a door accepts as its line."""
import hmac
import json
import os
import socket
import uuid
from pathlib import Path

from kit.cluster import Pair
from kit.probes import client_context
from lab import WAIT_S, Lab, equal
from needs import needs


def send(address: str, secret: str, line: str) -> str:
    """Returns "accepted", the code of the refusal, or "closed"."""
    host, port = address.split(":")
    preface = json.dumps({"type": "preface", "version": 1, "stream": "memos", "probe": "coordinator", "token": secret})
    with socket.create_connection((host, int(port)), timeout=WAIT_S) as plain, client_context("quorate/1").wrap_socket(plain) as link:
        link.sendall(f"{preface}\n{line}\n".encode())
        try:
            response = link.makefile("rb").readline()
        except ConnectionResetError:
            return "closed"
    return str(json.loads(response).get("code", json.loads(response)["type"])) if response else "closed"


@needs("netns", "root", "servers", seconds=20)
def test_snapshots_need_the_secret(lab: Lab) -> None:
    """The coordinator that works and the one that stands by refuse a snapshot with a wrong secret, and keep nothing of it."""
    pair = Pair(lab)
    secret = lab.secret(hmac.new(Path(pair.first.dir, "state.key").read_bytes(), b"coordinators know each other", "sha256").hexdigest())
    alert = str(uuid.UUID(int=1))
    line = json.dumps([{"alert": {"id": alert}}])
    for coordinator, address in zip(pair.all, pair.addresses):
        for wrong in (secret[:-1] + ("1" if secret[-1] == "0" else "0"), secret[:-1], secret + "0"):
            equal(send(address, wrong, line), "unauthorized", f"a wrong secret at {coordinator.name}")
        for malformed in ("", "{}", "[", '[{"alert": {"id": "../state.key"}}]'):
            equal(send(address, secret, malformed), "closed", f"the line {malformed!r} at {coordinator.name}")
        equal(os.path.exists(os.path.join(coordinator.dir, "from-memory")), False, f"whether {coordinator.name} has kept anything")
        equal(send(address, secret, line), "accepted", f"the right secret at {coordinator.name}")
    equal(os.listdir(os.path.join(pair.second.dir, "from-memory")), [alert], "the snapshots of the one that stands by")
