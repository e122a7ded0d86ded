# SPDX-License-Identifier: MIT
"""A nemesis kills and stops programs at random while sites go down and come back; a webhook receiver keeps the books."""
from __future__ import annotations

import os
import random
import signal
import time
from typing import Callable

from kit.nemesis import Harms, Site, is_over, look
from lab import Coordinator, Lab, Probe, check, choose_seed, equal, wait_for
from needs import needs
from peers import Receiver

SITES = 16  # fewer than 20: a mass flip would hold the alerts back
PROBES = 5
ILL_AT_ONCE = 2  # of five probes: the other three are a quorum
RECEIVER_RESTS_S = 12.0  # between two of its stops: a message that meets both waits for minutes, as its schedule says


class Nemesis(Harms):
    """Does one harm after the other, and undoes each one after a while."""

    def __init__(self, dice: random.Random, coordinator: Coordinator, probes: list[Probe], receiver: Receiver) -> None:
        super().__init__(dice)
        self.coordinator, self.probes, self.receiver = coordinator, probes, receiver
        self.next_at = time.monotonic() + 2
        self.coordinator_at = time.monotonic() + dice.uniform(10, 30)
        self.receiver_at = 0.0

    def _kill_coordinator(self) -> None:
        began = time.monotonic()
        self.coordinator.kill()
        self.coordinator.start(timeout=20)
        self.note("kill the coordinator")
        wait_for(lambda: self.coordinator.status()["hold"] is False, "the end of the hold after the coordinator's start", 40)
        self.away.append((began, time.monotonic()))

    def act(self) -> None:
        self.cure()
        now = time.monotonic()
        if now >= self.coordinator_at:
            self._kill_coordinator()
            self.coordinator_at = time.monotonic() + self.dice.uniform(20, 40)
        elif now >= self.next_at:
            if self.dice.random() < 0.1 and now >= self.receiver_at:
                self.harm("stop the receiver", self.receiver, self.dice.uniform(0.2, 3), self.receiver.stop, self.receiver.start)
                self.receiver_at = now + RECEIVER_RESTS_S
            else:
                self.harm_probe(self.probes, ILL_AT_ONCE)
            self.next_at = now + self.dice.uniform(0.2, 3)


def handles_sigterm(probe: Probe) -> bool:
    """A probe that has only just been started would not end with status 0."""
    with open(f"/proc/{probe.pid}/status", encoding="utf-8") as status:
        return any(int(line.split()[1], 16) >> (signal.SIGTERM - 1) & 1 for line in status if line.startswith(("SigBlk:", "SigCgt:")))


def play(lab: Lab, seconds: float, addresses: Callable[[int], str]) -> None:
    seed = choose_seed()
    seconds = float(os.environ.get("NEMESIS_SECONDS") or seconds)
    dice = random.Random(seed)
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    regions = [f"region-{i}" for i in range(PROBES)]
    lab.regions(coordinator, regions)
    probes = [lab.probe(coordinator, f"probe-{i}", region).start() for i, region in enumerate(regions)]
    lab.wait_connected(coordinator, *probes)
    sites = [Site(lab, coordinator, receiver, i, addresses(i), PROBES) for i in range(SITES)]
    steady = Site(lab, coordinator, receiver, SITES, addresses(SITES), PROBES)
    for site in (*sites, steady):
        lab.wait_state(coordinator, site.monitor, "up")
    lab.wait_settled(coordinator)

    nemesis = Nemesis(dice, coordinator, probes, receiver)
    for site in sites:
        site.next_at = time.monotonic() + dice.uniform(0, 15)
    end = time.monotonic() + seconds
    while time.monotonic() < end or not is_over(sites, nemesis):
        if time.monotonic() >= end:
            nemesis.rest()
        else:
            nemesis.act()
        for site in sites:
            look(site, nemesis, ending=time.monotonic() >= end)
        time.sleep(0.05)  # the pace of the play; every condition is looked at again
    nemesis.rest()
    wait_for(lambda: all(handles_sigterm(probe) for probe in probes), "the restarted probes to handle signals", 20)

    for site in sites:
        equal(site.reported(), site.happened, f"all outages of {site.name} (seed {seed})")
    equal(steady.reported(), [], f"outages of a site that was always up (seed {seed})")
    equal(receiver.problems, [], "signatures")
    turns = sum(len(s.happened) for s in sites)
    check(turns >= SITES, f"only {turns} outages and recoveries in {seconds:.0f} s")
    print(f"    {turns} outages and recoveries, the slowest reported after {max(s.slowest for s in sites):.1f} s; harms: {nemesis.count}")


@needs(seconds=90, limit=900 + float(os.environ.get("NEMESIS_SECONDS") or 0))
def test_nemesis(lab: Lab) -> None:
    """All sites on one address, while probes, coordinator and receiver are killed and stopped at random (SEED=…)."""
    play(lab, 60, lambda _: "127.0.0.1")


@needs("long", seconds=90, limit=900 + float(os.environ.get("NEMESIS_SECONDS") or 0))
def test_nemesis_many(lab: Lab) -> None:
    """The same with an address for each site."""
    play(lab, 60, lambda i: f"127.0.1.{i + 1}")


@needs("long", limit=8400)
def test_nemesis_long(lab: Lab) -> None:
    """An hour of it."""
    play(lab, 3600, lambda i: "127.0.0.1" if i % 2 else f"127.0.1.{i + 1}")
