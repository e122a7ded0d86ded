# SPDX-License-Identifier: MIT
"""A coordinator that runs out of file descriptors turns clients away, does not spin, and keeps notifying."""
import contextlib
import http.client
import json
import os
import resource
import signal
import socket
import urllib.parse
from collections.abc import Iterator

from kit.cluster import Pair
from kit.probes import open_door, over_the_door
from lab import Coordinator, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site

LIMIT = 256


@contextlib.contextmanager
def no_descriptors(c: Coordinator) -> Iterator[None]:
    """Open descriptors go on working, and every new one fails."""
    before = resource.prlimit(c.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(c.pid, resource.RLIMIT_NOFILE, (3, before[1]))
    try:
        yield
    finally:
        if c.alive():
            resource.prlimit(c.pid, resource.RLIMIT_NOFILE, before)


def flood(lab: Lab, port: int, n: int) -> None:
    """Silent connections, each from an address of its own."""
    for i in range(n):
        s = socket.socket()
        lab.closers.append(s.close)
        s.bind((f"127.0.{1 + i // 250}.{1 + i % 250}", 0))
        s.setblocking(False)
        s.connect_ex(("127.0.0.1", port))


def sleeps(c: Coordinator) -> bool:
    """Whether the main thread is waiting. One that spins on a listener never is."""
    with open(f"/proc/{c.pid}/stat") as stat:
        return stat.read().rsplit(")", 1)[1].split()[0] == "S"


@needs("virtual")
def test_descriptors_flood(lab: Lab) -> None:
    """While strangers want more descriptors than there are, probes stay connected, the API responds, and an outage is notified."""
    receiver, site = Receiver(lab), Site(lab)
    c, port = open_door(lab, channels=[receiver.channel], prefix=["prlimit", f"--nofile={LIMIT}"])
    lab.trio(c, coordinator=over_the_door(c, port))
    lab.wait_state(c, lab.monitor(c, "shop", "http", site.url), "up")
    flood(lab, port, LIMIT + 100)
    wait_for(lambda: "door.accept_failed" in c.text(), "the shortage")
    check(len(os.listdir(f"/proc/{c.pid}/fd")) <= LIMIT - LIMIT // 16, "the reserve is free")
    equal(c.status()["door"]["links"], 6, "the links")
    site.down()
    receiver.wait("the outage", type="alert.opened", kind="down")
    equal(c.status()["outbox"]["failed_attempts"], 0, "the failed attempts")


@needs("virtual")
def test_descriptors_none_left(lab: Lab) -> None:
    """Without any descriptor, work that needs a thread or a socket does not abort the coordinator, and its messages follow later."""
    receiver = Receiver(lab)
    mail = {"name": "mail", "email": ["ops@example.test"], "from": "quorate@example.test", "server": f"localhost:{free_port()}"}
    c, port = open_door(lab, channels=[receiver.channel, mail])
    c.api.must("POST", "/api/v1/monitors", {"name": "backup", "heartbeat": "1d"})
    report = urllib.parse.urlsplit(c.api.must("GET", "/api/v1/monitors/backup/heartbeat")["address"]).path
    connection = http.client.HTTPConnection("127.0.0.1", c.port, timeout=60)
    lab.closers.append(connection.close)

    def status_of(method: str, path: str, body: object = None) -> int:
        connection.request(method, path, body and json.dumps(body), {"Authorization": f"Bearer {c.api.key}", "Content-Type": "application/json"})
        response = connection.getresponse()
        response.read()
        return response.status

    equal(status_of("GET", "/healthz"), 200, "the first response")
    with no_descriptors(c):
        flood(lab, port, 1)
        flood(lab, c.port, 1)
        wait_for(lambda: "door.accept_failed" in c.text() and "api.accept_failed" in c.text(), "the errors of both listeners")
        wait_for(lambda: sleeps(c), "an idle loop")
        equal(status_of("GET", "/api/v1/openapi.json"), 200, "a response that a thread writes")
        equal(status_of("POST", "/api/v1/monitors", {"name": "x" * 1000000}) // 100, 4, "the response to a body that a thread parses")
        equal(status_of("GET", report + "/fail") // 100, 2, "the response to the job")
        c.signal(signal.SIGHUP)
        wait_for(lambda: not c.alive() or all(f'notify.failing channel="{name}"' in c.text() for name in ("ops", "mail")), "the failed attempts")
        check(c.alive(), "the coordinator runs")
    receiver.wait("the failure of the job", type="alert.opened")
    wait_for(c.api.answers, "new connections")


@needs("netns", "root", "servers", "slow", seconds=20)
def test_descriptors_of_standby(lab: Lab) -> None:
    """The local API of a standby pauses too, and resumes."""
    standby = Pair(lab).second
    with no_descriptors(standby):
        flood(lab, standby.port, 1)
        wait_for(lambda: "door.accept_failed" in standby.text(), "the error of the listener")
        wait_for(lambda: sleeps(standby), "an idle loop")
    wait_for(standby.api.answers, "new connections")
