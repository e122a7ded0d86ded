# SPDX-License-Identifier: MIT
"""Everything that a coordinator and its probes store: written by one version, opened by another."""
import contextlib
import json
import os
import re
import socket
import sqlite3
import time
from collections.abc import Iterator, Sequence
from typing import Any

from kit.clocks import WallClock
from kit.probes import Joined, spooled, stored
from kit.released import Programs, Released, joined
from lab import REGIONS, ROOT, Coordinator, Failure, Lab, check, claim_port, equal, free_port, read, wait_for, write
from peers import Receiver, Site, may_ping, run

# A check of every type. "shop" is down until its site is there, which wants to see the secret; "queue" and "names" stay down.
SECRET = "Bearer invented"
MONITORS = """
defaults: {{interval: 3s, timeout: 3s, quorum: {{seats: 3, rounds: 1, gap: 500ms}}, alert: {{flapping: {{changes: 0}}}}}}
monitors:
  - {{name: shop, http: "http://127.0.0.1:{shop}/", external_id: shop-1, service: shop, labels: {{tier: gold}}, memo: Runbook 7,
      request: {{headers: {{Authorization: {{secret: token}}}}}}}}
  - {{name: page, http: "http://127.0.0.1:{steady}/"}}
  - {{name: entrance, redirect: "http://127.0.0.1:{steady}/", parents: [page]}}
  - {{name: door, tls: "127.0.0.1:{door}", request: {{verify: false}}}}
  - {{name: machine, ping: 127.0.0.1, request: {{packets: 2}}}}
  - {{name: queue, tcp: "127.0.0.1:{nobody}"}}
  - {{name: cellar, tcp: "127.0.0.1:{steady}"}}
  - {{name: names, dns: example.com, request: {{server: "127.0.0.1:{nobody}"}}}}
"""

# Lists that `quorate -o json` prints, and the members in them that are about the moment.
LISTS = {
    "region list": (), "secret list": (), "key list": (), "alert list": (), "door show": ("unaware",),
    "maintenance list": ("on", "window"), "monitor list": ("state", "since"),
    "probe list": ("standing", "heard_at", "software", "monitors", "results", "spooled", "loop_lag_ms", "self_test", "session_age_ms"),
}

# Phrases that are not stored, but generated from what is, and their current wording.
REWORDED = {" said down": " voted down", " said up": " voted up", "closed by hand, by": "closed manually by",
            "while its cause lasted": "while its cause persisted", "because it was over": "because its cause ended"}


def lacks(old: Any, now: Any, path: str) -> Iterator[str]:
    """Where NOW has not what is in OLD; it may have more."""
    if isinstance(old, dict) and isinstance(now, dict):
        for name, value in old.items():
            yield from lacks(value, now.get(name), f"{path}.{name}")
    elif isinstance(old, list) and isinstance(now, list) and len(old) == len(now):
        for i, value in enumerate(old):
            yield from lacks(value, now[i], f"{path}[{i}]")
    elif old != now and not (isinstance(old, str) and re.sub("|".join(REWORDED), lambda m: REWORDED[m[0]], old) == now):
        yield f"{path}: {old!r}, now {now!r}"


def without(document: Any, names: tuple[str, ...]) -> Any:
    if isinstance(document, list):
        return [without(item, names) for item in document]
    if isinstance(document, dict):
        return {name: without(value, names) for name, value in document.items() if name not in names}
    return document


class State:
    """What a stopped coordinator and its three stopped probes left behind, and the world around them."""

    def __init__(self, lab: Lab, door: int | None = None, shop: int | None = None, prefix: Sequence[str] = (), **conf: str) -> None:
        """DOOR and SHOP are ports that what was stored names; None: any."""
        for port in filter(None, (door, shop)):
            claim_port(port)
        self.lab, self.receiver = lab, Receiver(lab)
        self.shop = Site(lab, "shop", port=shop, rules=f'if ($http_authorization != "{SECRET}") {{ return 403; }}\n    ')
        self.shop.down()
        self.door = door or free_port()
        self.coordinator = lab.coordinator(channels=[self.receiver.channel], retention_days=3650, prefix=prefix, **conf,
                                           door={"listen": f"127.0.0.1:{self.door}", "addresses": [f"127.0.0.1:{self.door}"]})
        self.probes: list[Joined] = []
        self.documents: dict[str, Any] = {}
        self.metrics: list[str] = []
        self.messages: list[tuple[str, str]] = []  # undelivered: idempotency key and body
        self.results: dict[str, list[int]] = {}  # boot of a probe -> the sequence numbers that it used

    def quorate(self, programs: Programs, *argv: str, input: str = "") -> str:
        done = programs.quorate(self.lab, self.coordinator, *argv, input=input)
        equal(done.returncode, 0, f"quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
        return done.stdout

    def look(self, programs: Programs) -> dict[str, Any]:
        """What command line and API say about everything that is kept."""
        out = {c: without(json.loads(self.quorate(programs, "-o", "json", *c.split())), names) for c, names in LISTS.items()}
        api = self.coordinator.api
        out["with defaults"] = without(api.items("/api/v1/monitors?effective=true"), ("state", "since", "rule"))
        out["alerts explained"] = [api.must("GET", f"/api/v1/alerts/{a['case']}/explain") for a in out["alert list"]["items"]]
        for explained in out["alerts explained"]:  # these are the present votes; the list has the stored regions
            explained["alert"].pop("regions", None)
        return out

    def scrape(self) -> list[str]:
        """Names and types of the metrics that there are now."""
        return re.findall(r"(?m)^# TYPE (\S+ \S+)", self.coordinator.api.get("/metrics").body.decode())


# ---- writing

def write_state(lab: Lab, released: Released) -> State:
    """Lets RELEASED store everything that it can; nothing of it runs any more."""
    state, steady = State(lab), Site(lab, "steady")
    coordinator = released.run(state.coordinator).start()
    lab.regions(coordinator)
    state.probes = joined(lab, coordinator, released, released)
    ports = {"shop": state.shop.port, "steady": steady.port, "door": state.door, "nobody": free_port()}
    register(state, released, write(lab.file("monitors.yml"), MONITORS.format(**ports)))
    state.receiver.wait("the third alert", type="alert.opened", count=3)
    cases = {alert["monitor"]["name"]: alert["case"] for alert in coordinator.alerts()}
    equal(sorted(cases), ["names", "queue", "shop"], "monitors with an alert")
    with silence(state.receiver):
        state.quorate(released, "alert", "ack", cases["names"], "--comment", "on it")
        state.quorate(released, "alert", "comment", cases["names"], "it is the switch")
        state.quorate(released, "alert", "close", cases["queue"])
        state.documents, state.metrics = state.look(released), state.scrape()
        if any(os.path.exists(path + log) for path in coordinator.databases() for log in ("-recent", "-log")):
            coordinator.kill()  # only a crash leaves that file behind
        else:
            equal(coordinator.stop(), 0, "the released coordinator ends")
    state.messages = undelivered(coordinator)
    check(len(state.messages) > 2, f"messages that wait: {state.messages}")
    for probe in state.probes:
        wait_for(lambda: sum(map(len, spooled(probe).values())) > 10, f"results on the disk of {probe.name}")
        equal(probe.stop(), 0, f"{probe.name} ends")
    state.results = results(state)
    return state


def other_day() -> str:
    """A weekday that is neither today's, yesterday's nor tomorrow's: a maintenance that lasts is shown differently after a start."""
    return time.strftime("%A", time.gmtime(time.time() + 3 * 86400)).lower()


def register(state: State, released: Released, monitors: str) -> None:
    """One of everything that an operator registers."""
    for command, input in (
        ("region add osaka --title Osaka --provider west --org acme --set japan", ""),
        ("probe add osaka-1 --region osaka --org acme", ""),
        ("probe drain osaka-1", ""),
        ("secret set token", SECRET),
        ("key add robot --role editor --org acme", ""),
        (f"apply -f {monitors}", ""),
        ("monitor pause cellar --reason cable", ""),
        (f"maintenance add page --every last-{other_day()} --at 02:00 --zone Asia/Tokyo --for 2h --reason disks", ""),
        ("maintenance add --service nobody --from 2090-12-24T02:00:00+09:00 --for 2h", ""),
    ):
        said = state.quorate(released, *command.split(), input=input)
        if command.startswith(("key", "probe add")):
            state.lab.secret(said.strip())


@contextlib.contextmanager
def silence(receiver: Receiver) -> Iterator[None]:
    """Connections to RECEIVER's port are taken, and nobody answers: the first attempt lasts, and is not counted as failed."""
    receiver.stop()
    with socket.create_server(("127.0.0.1", receiver.port)):
        yield


def undelivered(coordinator: Coordinator) -> list[tuple[str, str]]:
    """Key and body of each message that waits in state.db of a coordinator that does not run."""
    path = next(p for p in coordinator.databases() if p.endswith("state.db"))
    with contextlib.closing(sqlite3.connect(path)) as db:
        return db.execute("SELECT key, body FROM message WHERE state IN (0, 3) ORDER BY sequence").fetchall()  # pending, or being sent


def arrived(state: State) -> dict[str, set[int]]:
    """The results that the store has: boot of the probe -> their sequence numbers."""
    return {source[32:]: set(of) for source, of in stored(state.coordinator).items()}


def results(state: State) -> dict[str, list[int]]:
    """The same, with those that wait on the probes' disks."""
    out = arrived(state)
    for probe in state.probes:
        for boot, of in spooled(probe).items():
            out.setdefault(boot, set()).update(of)
    return {boot: sorted(numbers) for boot, numbers in out.items()}


# ---- samples: what a released version stored, for when it cannot be built

def state_sample(version: str) -> str:
    return os.path.join(ROOT, "tests/released-interface", version, "state.tar.xz")


def save_state(state: State, path: str) -> None:
    """Everything but the room that the coordinator holds back, which is empty."""
    facts = {"written_at": time.time(), "door": state.door, "shop": state.shop.port, "url": state.coordinator.conf["url"],
             "documents": state.documents, "metrics": state.metrics, "messages": state.messages, "results": state.results}
    write(state.lab.file("facts.json"), json.dumps(facts))
    folders = [os.path.basename(child.dir) for child in (state.coordinator, *state.probes)]
    run("tar", "-C", state.lab.dir, "--exclude=reserve", "--exclude=*.sock", "--exclude=*-shm", "--owner=0", "--group=0", "-cJf", path, "facts.json", *folders)


def load_state(lab: Lab, path: str) -> State:
    """As if no time had passed since: the programs' clocks show when it was written."""
    run("tar", "-C", lab.dir, "--no-same-owner", "-xJf", path)
    facts = json.loads(read(lab.file("facts.json")))
    clock = WallClock(lab, "then", round(facts["written_at"] - time.time()))
    state = State(lab, facts["door"], facts["shop"], clock.prefix, url=facts["url"])
    state.receiver.stop()
    state.documents, state.metrics, state.messages, state.results = (facts[n] for n in ("documents", "metrics", "messages", "results"))
    state.probes = [Joined(lab, f"{city}-1", prefix=clock.prefix, per_destination=100) for city in REGIONS]
    return state


# ---- reading

def open_state(state: State, programs: Programs) -> None:
    """Starts PROGRAMS on what is there: all of it is there, what waited arrives, and the open alert closes."""
    coordinator, receiver = state.coordinator, state.receiver
    seen = len(receiver.deliveries)
    receiver.start()
    programs.run(coordinator)
    coordinator.start()
    equal(list(lacks(state.documents, state.look(programs), "")), [], "what is missing or changed")
    wait_for(lambda: len(receiver.deliveries) >= seen + len(state.messages), "the messages that waited", 20)
    # The text for people is added when a message is sent, and so is the mark of one that may have arrived before.
    bodies = {d.id: {name: value for name, value in d.json.items() if name not in ("text", "repeated")} for d in receiver.deliveries[seen:]}
    equal([(key, bodies.get(key)) for key, _ in state.messages], [(key, json.loads(body)) for key, body in state.messages], "their keys and bodies")
    for probe in state.probes:
        programs.run(probe)
        probe.start()
    state.lab.wait_connected(coordinator, *state.probes)
    for boot, numbers in state.results.items():
        wait_for(lambda: set(numbers) <= arrived(state).get(boot, set()), f"all results of boot {boot}")
    state.lab.wait_settled(coordinator)
    state.shop.up()
    opened = next(a for a in state.documents["alert list"]["items"] if a["monitor"]["name"] == "shop")
    closed = receiver.wait("the end of the open alert", type="alert.closed", case=opened["case"], closed_by=None).alert
    equal(sorted(set(opened) - set(closed)), [], "members that a message about an alert has no more")
    # Probes of an ordinary user usually may not ping. released_state, which runs where they may, compares those metrics.
    expected = {metric for metric in state.metrics if may_ping() or not metric.startswith(("probe_icmp_", "quorate_ping_"))}
    gone = lambda: sorted(expected - set(state.scrape()))
    with contextlib.suppress(Failure):  # the comparison below names what is missing
        wait_for(lambda: not gone(), "the metrics that appear with the first new result of their type of check")
    equal(gone(), [], "metrics that are gone")
