# SPDX-License-Identifier: MIT
"""What a nemesis needs: sites that go down and come back, harms that are undone after a while, and how long an alert may take.

test_nemesis.py has one coordinator, and test_cluster_nemesis.py two on a database with a standby.
"""
from __future__ import annotations

import random
import time
from collections.abc import Callable, Sequence

from lab import Child, Coordinator, Failure, Lab, Probe
from peers import Delivery, Receiver, Taker

FROM_MEMORY_S = 60.0  # the promise: by then a new outage is reported, though the database is away
IN_TIME_S = 45.0  # from an outage to its message, on a machine that runs other tests, too


class Outages:
    """The outages of one monitor, and what was reported about them. Each outage lasts until it was reported."""

    rest_s = 12.0  # the longest pause between two turns
    period_s = 0.0  # how long an outage takes to show; it may begin again whenever somebody was away

    def __init__(self, name: str, monitor: str, receiver: Receiver) -> None:
        self.name, self.monitor, self.receiver = name, monitor, receiver
        self.happened: list[str] = []
        self.since = time.monotonic()
        self.next_at = 0.0
        self.slowest = 0.0

    def fail(self) -> None:
        raise NotImplementedError

    def recover(self) -> None:
        raise NotImplementedError

    def may_turn(self, harms: Harms) -> bool:
        """Whether all else has happened that belongs to the last turn, which was reported."""
        return True

    def is_subject_of(self, message: Delivery) -> bool:
        return bool((message.alert.get("monitor") or {}).get("id") == self.monitor)

    def reported(self) -> list[str]:
        """The outages and recoveries of this site that the receiver got, in order. An outage that fewer than the quorum saw
        at first opens as a regional alert, and is reported as a change of that one to "down"."""
        reported, known = [], set()
        for d in self.receiver.messages(kind="down"):
            case = d.alert["case"]
            if not self.is_subject_of(d):
                continue
            if d.type == "alert.closed":
                reported.append(d.type)
            elif case not in known:
                reported.append("alert.opened")
            known.add(case)
        return reported

    def turn(self) -> None:
        """The site goes down, or comes back."""
        self.since = time.monotonic()
        if len(self.happened) % 2 == 0:
            self.fail()
            self.happened.append("alert.opened")
        else:
            self.recover()
            self.happened.append("alert.closed")

    def is_settled(self, harms: Harms) -> bool:
        """Whether the last turn was reported; fails when that takes too long, the times of HARMS left out."""
        reported = self.reported()
        waited, excused_s = time.monotonic() - self.since, harms.excused(self.since)
        if reported == self.happened:
            return True
        if reported != self.happened[:len(reported)]:
            raise Failure(f"{self.name}: {self.happened} happened, {reported} was reported")
        if self.happened[-1] == "alert.opened":
            excused_s = min(excused_s, FROM_MEMORY_S) + self.period_s * (1 + sum(end > self.since for _, end in harms.away))
        if waited - excused_s > IN_TIME_S:
            raise Failure(f"{self.name}: {self.happened[-1]} was not reported within {waited:.0f} s, of which {excused_s:.0f} s are excused")
        return False


class Site(Outages):
    """A port that is open or closed. MORE: further options of its monitor."""

    def __init__(self, lab: Lab, coordinator: Coordinator, receiver: Receiver, number: int, address: str, seats: int, **more: object) -> None:
        self.lab, self.address, name = lab, address, f"site {number}"
        self.taker = Taker(lab, address)
        self.port = self.taker.port
        monitor = lab.monitor(coordinator, name, "tcp", self.taker.where, interval="2s", quorum={"seats": seats, "rounds": 2, "gap": "500ms"}, **more)
        super().__init__(name, monitor, receiver)

    def fail(self) -> None:
        self.taker.close()

    def recover(self) -> None:
        self.taker = Taker(self.lab, self.address, self.port)


class Harms:
    """Harms that are undone after a while, and the times for which they excuse a late alert."""

    def __init__(self, dice: random.Random) -> None:
        self.dice = dice
        self.cures: list[tuple[float, Child | Receiver, Callable[[], object]]] = []
        self.count: dict[str, int] = {}
        self.away: list[tuple[float, float]] = []  # from when until when nobody could judge, or send
        self.kills: list[tuple[Probe, float]] = []  # which probe was killed when, by the wall clock

    def harm(self, name: str, who: Child | Receiver, seconds: float, harm: Callable[[], object], cure: Callable[[], object]) -> None:
        harm()
        self.cures.append((time.monotonic() + seconds, who, cure))
        self.note(name)

    def note(self, name: str) -> None:
        self.count[name] = self.count.get(name, 0) + 1

    def harm_probe(self, probes: list[Probe], at_once: int) -> None:
        """Kills or stops one of PROBES, unless as many as AT_ONCE are ill already."""
        ill = [who for _, who, _ in self.cures if who in probes]
        if len(ill) >= at_once:
            return
        probe = self.dice.choice([p for p in probes if p not in ill])
        if self.dice.random() < 0.5:
            self.kills.append((probe, time.time()))
            self.harm("kill a probe", probe, self.dice.uniform(0.2, 8), probe.kill, probe.start)
        else:
            self.harm("stop a probe", probe, self.dice.uniform(0.2, 8), probe.freeze, probe.thaw)

    def act(self) -> None:
        """Does what is due. Without a nemesis there is nothing to do."""
        self.cure()

    def cure(self) -> None:
        """Undoes the harms whose time is over."""
        now = time.monotonic()
        for cure in [c for c in self.cures if c[0] <= now]:
            self.cures.remove(cure)
            cure[2]()

    def rest(self) -> None:
        """Undoes every harm."""
        for _, _, cure in self.cures:
            cure()
        self.cures = []

    def has_just_struck(self) -> bool:
        """Whether a harm to the coordinator that works, or to its database, has begun within the last seconds."""
        return any(time.monotonic() - began < 2 for began, _ in self.away)

    def excused(self, since: float) -> float:
        """For how many seconds since SINCE somebody was away. Times that overlap count once."""
        total, until = 0.0, since
        for began, end in sorted(self.away):
            total += max(0.0, end - max(began, until))
            until = max(until, end)
        return total


def look(site: Outages, harms: Harms, ending: bool) -> None:
    """Lets SITE turn again some time after its last turn was reported; at the end it only comes back."""
    excused = harms.excused(site.since)
    if not site.is_settled(harms):
        return
    now = time.monotonic()
    if site.next_at == 0.0:
        site.slowest = max(site.slowest, now - site.since - excused)
        site.next_at = now + harms.dice.uniform(0, site.rest_s)
    if not site.may_turn(harms):
        return
    if (now >= site.next_at and not ending) or (ending and len(site.happened) % 2):
        site.turn()
        site.next_at = 0.0


def is_over(sites: Sequence[Outages], harms: Harms) -> bool:
    """Whether all sites are well again, and everything about them was reported."""
    return all(s.is_settled(harms) and len(s.happened) % 2 == 0 for s in sites)
