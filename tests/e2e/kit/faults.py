# SPDX-License-Identifier: MIT
"""The harms that a nemesis does to coordinators, their database and the roads between them: one great one after the other, each of them
once before any comes again, while probes are killed and stopped all the time."""
from __future__ import annotations

import os
import random
import time
from collections.abc import Callable, Sequence

from kit.nemesis import Harms
from kit.stage import Member, Stage
from lab import wait_for
from peers import NetworkSite

LEASE_S = 5.0
TAKES_S = 10.0  # the promise: another coordinator judges
DATABASE_S = 30.0  # the promise: alerts are this late at most when the primary fails
QUIET_S = (2.0, 9.0)  # between two great harms

HARMS = os.environ.get("HARMS", "").split() or (
    "kill", "lose_machine", "stop", "set_clock", "restart", "upgrade", "cut_from_database", "cut_from_probes", "cut_standby", "fail_over", "crash_database", "fill_disk")
HARMS_LONG = (*HARMS, "lose_database")  # for runs of many minutes

Roads = list[tuple[NetworkSite, NetworkSite]]


class Done:
    """A great harm, from when until when. UNTIL is in the future while it lasts. SITES are those that may lose their lease by it; if the
    primary of the database is one of them, every coordinator may."""

    def __init__(self, name: str, sites: list[NetworkSite], until: float) -> None:
        self.name, self.sites, self.began, self.until = name, sites, time.monotonic(), until

    def __str__(self) -> str:
        return ", ".join([self.name, *(s.name for s in self.sites)])


class Nemesis(Harms):
    def __init__(self, dice: random.Random, stage: Stage, harms: Sequence[str] = HARMS) -> None:
        """HARMS are names of methods."""
        super().__init__(dice)
        self.stage = stage
        self.great: list[Callable[[], None]] = [getattr(self, name) for name in harms]
        self.deck: list[Callable[[], None]] = []
        self.done: list[Done] = []
        self.next_at = time.monotonic() + dice.uniform(0, 5)
        self.probe_at = 0.0

    def act(self) -> None:
        self.cure()
        self.stage.revive()
        now = time.monotonic()
        if now >= self.probe_at:
            self.harm_probe(self.stage.probes, 1)  # the probes of one region may be away besides
            self.probe_at = now + self.dice.uniform(0.5, 6)
        if now >= self.next_at:
            self.next_at = float("inf")  # until it is undone
            self.deck = self.deck or self.dice.sample(self.great, len(self.great))
            self.deck.pop()()

    def rest(self) -> None:
        super().rest()
        self.stage.revive()

    # ---- one great harm at a time

    def _begin(self, name: str, sites: list[NetworkSite], seconds: float, harm: Callable[[], object], undo: Callable[[], object]) -> None:
        done = Done(name, sites, time.monotonic() + seconds)

        def cure() -> None:
            undo()
            done.until = time.monotonic()
            self.next_at = done.until + self.dice.uniform(*QUIET_S)
            print(f"    {done.began - self.stage.began:6.1f} s  {done}: for {done.until - done.began:.1f} s")
        self.done.append(done)
        self.harm(name, self.stage.databases.primary, seconds, harm, cure)

    def _excuse(self, seconds: float) -> None:
        now = time.monotonic()
        self.away.append((now, now + seconds))

    def _victim(self) -> Member:
        """Mostly the coordinator that works."""
        working = self.stage.working()
        victim = working if working and self.dice.random() < 0.8 else self.dice.choice(self.stage.members)
        if victim is working:
            self._excuse(TAKES_S)
        return victim

    def _one_way(self, roads: Roads) -> tuple[str, Roads]:
        """ROADS in both directions, or in one of them."""
        back = [(b, a) for a, b in roads]
        return self.dice.choice([("both ways", roads + back), ("one way", roads), ("the other way", back)])

    def _cut(self, name: str, sites: list[NetworkSite], roads: Roads, seconds: float) -> None:
        how, cut = self._one_way(roads)
        self._begin(f"{name}, {how}", sites, seconds, lambda: self.stage.roads.cut(cut), lambda: self.stage.roads.heal(cut))

    # ---- coordinators

    def kill(self) -> None:
        """The program is there again before another coordinator may take over."""
        self._kill("kill -9", self.dice.uniform(0, LEASE_S - 1))

    def lose_machine(self) -> None:
        self._kill("machine lost", self.dice.uniform(LEASE_S + 1, 3 * LEASE_S))

    def _kill(self, name: str, seconds: float) -> None:
        victim = self._victim()

        def harm() -> None:
            victim.wanted = False
            victim.kill()

        def undo() -> None:
            victim.wanted = True
            victim.begin()
        self._begin(name, [victim.site], seconds, harm, undo)

    def stop(self) -> None:
        victim = self._victim()
        self._begin("SIGSTOP", [victim.site], self.dice.uniform(0.5, 3 * LEASE_S), victim.freeze, victim.thaw)

    def set_clock(self) -> None:
        """The coordinator that works stands still for about as long as a lease lasts, and the clock of the other one is set meanwhile."""
        other = self.stage.working() or self.stage.members[0]
        one = next(m for m in self.stage.members if m is not other)
        hours = self.dice.uniform(-6, 12)

        def harm() -> None:
            other.freeze()
            one.clock.set(round(hours * 3600))
        self._excuse(TAKES_S)
        self._begin(f"clock set by {hours:+.1f} h, and the other stopped", [one.site, other.site], self.dice.uniform(LEASE_S - 0.5, LEASE_S + 1), harm, other.thaw)

    def restart(self) -> None:
        victim = self._victim()

        def harm() -> None:
            victim.stop(20)
            victim.begin()
        self._begin("restart", [victim.site], 0, harm, lambda: None)

    def upgrade(self) -> None:
        """As the manual says: first the coordinator that stands by, and then the other one, when it was drained."""
        def harm() -> None:
            working = self.stage.wait_whole()
            self._excuse(2 * TAKES_S)
            for member in sorted(self.stage.members, key=lambda m: m is working):
                if member is working:
                    wait_for(lambda: working.api.call("POST", "/api/v1/coordinators/drain", timeout=40).status == 200, "a successor", 30)
                    self.stage.wait_whole()
                member.stop(20)
                member.begin()
                self.stage.wait_whole()
        self._begin("upgrade", [m.site for m in self.stage.members], 0, harm, lambda: None)

    # ---- roads

    def cut_from_database(self) -> None:
        victim = self._victim()
        servers = [s.site for s in self.stage.databases.servers]
        self._cut("cut from the database", [victim.site], [(victim.site, s) for s in servers], self.dice.uniform(1, 3 * LEASE_S))

    def cut_from_probes(self) -> None:
        region, members = self.dice.choice(self.stage.regions), [m.site for m in self.stage.members]
        self._cut("cut from coordinators", [region], [(region, m) for m in members], self.dice.uniform(1, 3 * LEASE_S))

    def cut_standby(self) -> None:
        """Commits wait meanwhile, and beats do not."""
        primary, standby = (s.site for s in self.stage.databases.servers)
        seconds = self.dice.uniform(1, 10)
        self._excuse(seconds + TAKES_S)
        self._cut("standby of the database cut off", [], [(primary, standby)], seconds)

    # ---- the database

    def fail_over(self) -> None:
        """The standby becomes the primary. The old one refuses connections, or its whole machine is gone, and nothing answers there."""
        databases, old = self.stage.databases, self.stage.databases.primary.site
        roads = [(m.site, old) for m in self.stage.members] if self.dice.random() < 0.5 else []

        def harm() -> None:
            self.stage.roads.cut(roads)
            databases.fail_over()

        def undo() -> None:
            self.stage.roads.heal(roads)
            databases.add_standby()
        self._excuse(DATABASE_S)
        self._begin("fail over" + (", machine gone" if roads else ""), [s.site for s in databases.servers], self.dice.uniform(0, 8), harm, undo)

    def crash_database(self) -> None:
        self._database_away("database away", self.dice.uniform(0, 20))

    def lose_database(self) -> None:
        """For so long that new outages are told from memory."""
        self._database_away("database lost", self.dice.uniform(50, 300))

    def _database_away(self, name: str, seconds: float) -> None:
        primary = self.stage.databases.primary
        self._excuse(seconds + DATABASE_S)
        self._begin(name, [primary.site], seconds, primary.crash, primary.start)

    def fill_disk(self) -> None:
        primary, seconds = self.stage.databases.primary, self.dice.uniform(1, 10)
        self._excuse(seconds + DATABASE_S)
        self._begin("disk full", [primary.site], seconds, primary.fill_disk, primary.empty_disk)
