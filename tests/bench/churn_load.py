# SPDX-License-Identifier: MIT
"""The load of churn.py: objects that are created, used and removed at a steady rate.

The life of an object is a generator that yields the seconds until its next step. Every object has a new name, so that anything
that is remembered by name accumulates."""
import collections
import os
import shutil
from typing import Callable, Iterator

from kit.probes import Joined
from lab import BUILD, Child, Lab, free_port, read, write
from peers import Nginx, Receiver, Stream, certificates, server

V1 = "/api/v1"
Life = Iterator[float]


class World:
    """The coordinator, a probe that stays and has a seat of every monitor, a site, and a webhook's receiver."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.receiver, door = lab, Receiver(lab), f"127.0.0.1:{free_port()}"
        self.coordinator = lab.coordinator(channels=[self.receiver.channel], door={"listen": door, "addresses": [door]}).start()
        self.api = self.coordinator.api
        self.broken, self.http, self.https = lab.file("broken"), free_port(), free_port()
        os.mkdir(self.broken)
        page = f'location / {{ if (-f {self.broken}$uri) {{ return 500; }} return 200 "ok"; }}'
        Nginx(lab, "site", [server(f"127.0.0.1:{self.http}", page), server(f"127.0.0.1:{self.https}", page, certificates(lab)[1:])]).start(
            ("127.0.0.1", self.http), ("127.0.0.1", self.https))
        lab.regions(self.coordinator, ["stays", "registered", "enrolled"])
        self.enrolment_key = self.api.must("POST", f"{V1}/enrolment-keys", {"name": "group", "region": "enrolled", "remove_after": "35s"})["join"]
        self.probe = Joined(lab, "stays", per_destination=1000, per_second=1000)
        self.probe.join(self.api.must("POST", f"{V1}/probes", {"name": "stays", "region": "stays"})["join"]).check_returncode()
        lab.wait_connected(self.coordinator, self.probe.start())
        self.notified: collections.Counter[str] = collections.Counter()

    def count_notifications(self) -> None:
        while self.receiver.deliveries:
            self.notified[self.receiver.deliveries.pop().type] += 1


def monitor(w: World, n: int) -> Life:
    """Two of three monitors fail. Of their alerts, some recover, some are muted or acknowledged, and some are open at the removal."""
    name = f"monitor-{n}"
    path, flag = f"{V1}/monitors/{name}", os.path.join(w.broken, name)
    target = ({"http": f"http://127.0.0.1:{w.http}/{name}"}, {"http": f"http://localhost:{w.http}/{name}", "request": {"family": "ipv4"}},
              {"http": f"https://127.0.0.1:{w.https}/{name}", "request": {"verify": False}}, {"tcp": f"127.0.0.1:{w.http}"})[n % 4]
    w.api.must("POST", f"{V1}/monitors", {"name": name, **target, "interval": "5s", "timeout": "3s", "labels": {"shard": name},
                                          "quorum": {"rounds": 2, "gap": "500ms"}})
    yield 4
    if n % 3:
        write(flag, "")
    mute = w.api.must("POST", f"{V1}/mutes", {"monitors": [name], "for": "12s"}) if n % 5 < 2 else None
    yield 9
    if mute and n % 5:  # the others expire
        w.api.call("DELETE", f"{V1}/mutes/{mute['id']}")
    w.api.must("GET", f"{path}/explain")
    yield 3
    if n % 3 == 1:
        os.remove(flag)
    yield 7
    for alert in w.api.items(f"{V1}/alerts?monitor={name}") if n % 6 == 2 else ():
        w.api.must("POST", f"{V1}/alerts/{alert['case']}/ack", {"comment": "on it"})
    yield 3
    w.api.must("GET", f"{path}/results")
    w.api.must("DELETE", path)
    if n % 3 == 2:
        os.remove(flag)


def end(w: World, probe: Child, crash: bool) -> None:
    if crash:
        probe.kill()
    else:
        probe.stop()
    w.lab.children.remove(probe)


def registered_probe(w: World, n: int) -> Life:
    """It joins through the door. Every third one crashes, and is lost before it is removed."""
    name = f"probe-{n}"
    probe = Joined(w.lab, name, per_destination=1000, per_second=1000)
    probe.join(w.api.must("POST", f"{V1}/probes", {"name": name, "region": "registered"})["join"]).check_returncode()
    probe.start()
    yield 25
    end(w, probe, crash=n % 3 == 0)
    yield 40 if n % 3 == 0 else 1
    w.api.must("DELETE", f"{V1}/probes/{name}")
    shutil.rmtree(probe.dir)


def enrolled_probe(w: World, n: int) -> Life:
    """It leaves on SIGTERM. Every third one crashes, and the coordinator removes it."""
    probe = Child(w.lab, f"enrolled-{n}", [os.path.join(BUILD, "quorate-probe")], env={
        "QUORATE_JOIN": w.enrolment_key, "QUORATE_PROBE_ALLOW": "127.0.0.0/8", "QUORATE_PROBE_MIN_INTERVAL": "1s",
        "QUORATE_PROBE_PER_DESTINATION": "1000", "QUORATE_PROBE_PER_SECOND": "1000", "TMPDIR": w.lab.dir}).start()
    yield 25
    assert probe.alive(), read(probe.log)
    end(w, probe, crash=n % 3 == 0)


def sign_in(w: World, key: str) -> dict[str, str]:
    """The headers of a browser with a new session of KEY."""
    link = w.api.must("POST", f"{V1}/session/link", key=key)["url"].partition("#link=")[2]
    page = {"Sec-Fetch-Site": "same-origin"}
    response = w.api.call("POST", f"{V1}/session", {"link": link}, key=None, headers=page)
    return {**page, "Cookie": response.headers["Set-Cookie"].partition(";")[0]}


def key_with_sessions(w: World, n: int) -> Life:
    """One of its two sessions signs out, and the other ends with the key."""
    key = w.api.must("POST", f"{V1}/keys", {"name": f"key-{n}"})
    browsers = [sign_in(w, key["secret"]) for _ in range(2)]
    yield 5
    for browser, path in zip(browsers, ("monitors", "alerts")):
        w.api.must("GET", f"{V1}/{path}", key=None, headers=browser)
    w.api.must("DELETE", f"{V1}/session", key=None, headers=browsers[0])
    yield 5
    w.api.must("DELETE", f"{V1}/keys/{key['id']}")


def stream(w: World, n: int) -> Life:
    events = Stream(w.coordinator, path=f"{V1}/stream" if n % 2 else f"{V1}/alerts/stream")
    yield 6
    events.close()


def scrape(w: World, n: int) -> Life:
    assert w.api.get("/metrics").status == 200
    yield 0


# Each kind of life, and the seconds between two beginnings
LIVES: dict[Callable[[World, int], Life], float] = {
    monitor: 1, registered_probe: 10, enrolled_probe: 10, key_with_sessions: 2, stream: 1, scrape: 15}
