# SPDX-License-Identifier: MIT
"""How long it takes from the instant at which a target breaks, or works again, to the webhook's arrival."""
import json
import os
import random
import selectors
import socket
import subprocess
import threading
import time

from lab import Skip, equal, wait_for
from needs import needs
from peers import Receiver

SEATS = 5
INTERVAL_S, TIMEOUT_S, GAP_S = 60, 10, 3
HABIT_S = 3 * INTERVAL_S + 20  # until every probe knows how long each target takes
OVER_S = 360                   # in which all of them break, and later are repaired, each at a random instant
TARGETS = 240                  # of each kind


class Targets:
    """Loopback addresses, each with a port of its own that accepts connections until it is broken."""

    def __init__(self, lab, n):
        self.sockets, self.selector = {}, selectors.DefaultSelector()
        self.lock, self.ended = threading.Lock(), False
        for i in range(n):
            self.accept(i)
        threading.Thread(target=self.serve, daemon=True).start()
        lab.closers.append(self.stop)

    def address(self, i):
        return f"127.30.{i // 250}.{i % 250 + 1}"

    def serve(self):
        while not self.ended:
            for key, _ in self.selector.select(0.1):
                with self.lock:
                    try:
                        key.fileobj.accept()[0].close()
                    except OSError:  # broken, or gone again
                        pass

    def accept(self, i):
        s = socket.create_server((self.address(i), 7000), backlog=64)
        s.setblocking(False)
        with self.lock:
            self.sockets[i] = s
            self.selector.register(s, selectors.EVENT_READ)

    def refuse(self, i):
        with self.lock:
            self.selector.unregister(self.sockets[i])
            self.sockets[i].close()

    def swallow(self, i, verb="add"):
        subprocess.run(["nft", verb, "element", "inet", "holes", "black", "{ " + self.address(i) + " }"], check=True)

    def answer(self, i):
        self.swallow(i, "delete")

    def stop(self):
        self.ended = True


def quantile(values, share):
    return sorted(values)[min(len(values) - 1, int(share * len(values)))]


def figures(seconds):
    """For docs/benchmarks.md."""
    return {**{head: f"{quantile(seconds, q):.1f}" for head, q in (("10 %", 0.1), ("median", 0.5), ("90 %", 0.9), ("99 %", 0.99))},
            "slowest": f"{max(seconds):.1f}"}


def tell(name, seconds):
    marks = "  ".join(f"{int(100 * q)}% {quantile(seconds, q):5.1f}" for q in (0.1, 0.5, 0.9, 0.99))
    print(f"    {name:<24} {len(seconds)} times, seconds to the webhook:  {marks}  max {max(seconds):5.1f}")
    for low in range(0, int(max(seconds)) + 1, 2):
        n = sum(low <= s < low + 2 for s in seconds)
        print(f"      {low:>3}-{low + 2:<3} {n:>4} {'#' * round(120 * n / len(seconds))}")


def turn(receiver, event, refusing, swallowing):
    """Calls one of the two for each target, at random instants; returns how long the webhook EVENT of each took, by kind of outage."""
    order = random.Random(1)
    plan = sorted((order.uniform(0, OVER_S), i) for i in range(2 * TARGETS))
    began, turned = time.monotonic(), {}
    for at, i in plan:
        time.sleep(max(0, began + at - time.monotonic()))  # the instants are what is wanted
        (refusing if i < TARGETS else swallowing)(i)
        turned[f"target {i}"] = time.monotonic()
    told = lambda: {d.alert["monitor"]["name"]: d.at for d in receiver.messages(type=event, kind="down")}
    wait_for(lambda: len(told()) == 2 * TARGETS or None, f"{event} of every target", 120)
    took = [(int(name.split()[1]), at - turned[name]) for name, at in told().items()]
    return [s for i, s in took if i < TARGETS], [s for i, s in took if i >= TARGETS]


@needs("netns", "long", "idle", seconds=1050, limit=3600)
def test_detection_long(lab):
    """240 targets stop to answer and 240 refuse, at random instants: confirmed by 5 seats at 60 s, half are told within 22 s and
    10 s, 99 % within 30 s and 16 s. When they work again, half of the recoveries are told within 10 s, 99 % within 16 s."""
    if subprocess.run(["nft", "list", "tables"], capture_output=True).returncode:
        raise Skip("needs nftables in a namespace of its own")
    subprocess.run(["nft", "-f", "-"], check=True, text=True, input="""table inet holes {
        set black { type ipv4_addr; }
        chain in {
            type filter hook input priority 0;
            ip daddr @black drop
        }
    }""")
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.regions(coordinator, [f"region-{i}" for i in range(SEATS)])
    probes = [lab.probe(coordinator, f"probe-{i}", f"region-{i}").start() for i in range(SEATS)]
    lab.wait_connected(coordinator, *probes)
    targets = Targets(lab, 2 * TARGETS)
    for i in range(2 * TARGETS):
        lab.monitor(coordinator, f"target {i}", "tcp", f"{targets.address(i)}:7000", interval=f"{INTERVAL_S}s", timeout=f"{TIMEOUT_S}s",
                    quorum={"seats": SEATS, "rounds": 2, "gap": f"{GAP_S}s"})
    began = time.monotonic()
    wait_for(lambda: time.monotonic() - began > HABIT_S or None, "the targets' habits", HABIT_S + 10)
    equal({m["state"] for m in coordinator.api.items("/api/v1/monitors")}, {"up"}, "states before")
    equal(receiver.messages(), [], "alerts before")

    refused, swallowed = turn(receiver, "alert.opened", targets.refuse, targets.swallow)
    tell("refused", refused)
    tell("swallowed", swallowed)
    accepted, answered = turn(receiver, "alert.closed", targets.accept, targets.answer)
    tell("accepted again", accepted)
    tell("answered again", answered)
    if os.environ.get("FIGURES"):  # tests/bench/page.py
        print("figures: " + json.dumps({"table": "detection", "rows": {
            "refuses connections": figures(refused), "does not respond": figures(swallowed),
            "accepts connections again": figures(accepted), "responds again": figures(answered)}}))
    equal(len(receiver.messages()), 4 * TARGETS, "messages in all")
    for name, seconds, median, p99 in (("refused", refused, 10, 16), ("swallowed", swallowed, 22, 30), ("accepted again", accepted, 10, 16),
                                       ("answered again", answered, 10, 16)):
        lab.bound(f"{name}: seconds to the notification, median", quantile(seconds, 0.5), at_most=median)
        lab.bound(f"{name}: seconds to the notification, 99th percentile", quantile(seconds, 0.99), at_most=p99)
