# SPDX-License-Identifier: MIT
"""One run of the nemesis against a pair of coordinators."""
import random
import time
from collections import Counter

from kit.books import Books
from kit.faults import Nemesis
from kit.follower import Follower
from kit.nemesis import Harms, Outages, Site, is_over, look
from kit.nemesis_actors import AttendedSite, Backups, Job, add_route
from kit.stage import HERE, Stage
from lab import Lab, check, choose_seed, equal, wait_for
from peers import Network, Receiver

SITES, JOBS = 12, 4  # fewer than 20: a mass flip would hold the alerts back
ATTENDED = 4  # of the sites
DISTURBED_S = 15.0  # a coordinator is replaced within this time after it was harmed


class Clerk(Receiver):
    """The coordinators' wall clocks may be hours away from the true time."""

    def verify(self, headers: dict[str, str], body: bytes) -> str | None:
        problem: str | None = super().verify(headers, body)
        return None if problem and problem.startswith("timestamp") else problem


class Play:
    """The stage, its targets, and what has to be true in the end."""

    def __init__(self, lab: Lab, program: str | None = None) -> None:
        """PROGRAM: another coordinator than the one that was built. It has sites only, so that its mistake is what the books find."""
        self.seed = choose_seed()
        self.dice = random.Random(self.seed)
        network = Network(lab)
        self.receiver = Clerk(lab, address=HERE)
        steps: list[Receiver] = [Clerk(lab, name, address=HERE) for name in ("first", "second")]
        self.stage = Stage(lab, network, [self.receiver, *steps], program)
        self.books = Books(lab, self.stage.databases, [self.receiver, *steps])
        self.follower = Follower(lab, self.stage.members)
        seats = len(self.stage.probes)
        add_route(self.stage, steps)
        self.attended = [AttendedSite(lab, self.stage, self.receiver, i, steps) for i in range(0 if program else ATTENDED)]
        self.jobs = [Job(lab, self.stage, self.receiver, i, periodic=i % 2 == 0) for i in range(0 if program else JOBS)]
        self.backups = None if program else Backups(lab, self.stage, self.seed)
        self.sites: list[Outages] = [*self.attended, *self.jobs]
        self.sites += [Site(lab, self.stage.first, self.receiver, i, HERE, seats) for i in range(len(self.attended), SITES)]
        self.steady = [Site(lab, self.stage.first, self.receiver, SITES + i, HERE, seats) for i in range(2)]
        for site in (*self.sites, *self.steady):
            lab.wait_state(self.stage.first, site.monitor, "up", 60)
        lab.wait_settled(self.stage.first)

    def go(self, harms: Harms, seconds: float) -> None:
        for site in self.sites:
            site.next_at = time.monotonic() + self.dice.uniform(0, 15)
        if self.backups:
            self.backups.start()
        end = time.monotonic() + seconds
        while time.monotonic() < end or not is_over(self.sites, harms):
            if time.monotonic() >= end:
                harms.rest()
            else:
                harms.act()
            for site in self.sites:
                look(site, harms, ending=time.monotonic() >= end)
            time.sleep(0.05)  # the pace of the play; every condition is looked at again
        harms.rest()

    def judge(self, nemesis: Nemesis | None = None) -> None:
        self.stage.wait_whole()
        for site in self.sites:
            equal(site.reported(), site.happened, f"all outages of {site.name}")
        for site in self.steady:
            equal(site.reported(), [], "outages of a site that was always up")
        equal([problem for one in self.books.receivers for problem in one.problems], [], "signatures")
        self._judge_actors()
        self.books.judge()
        self.follower.check(self.books.events())
        self._judge_leases(nemesis)
        for probe in self.stage.probes:
            probe.stop()
        results = self.books.check_results(self.stage.probes, nemesis.kills if nemesis else [])
        turns = sum(len(s.happened) for s in self.sites)
        check(turns >= SITES, f"only {turns} outages and recoveries")
        print(f"    {turns} outages and recoveries, the slowest reported after {max(s.slowest for s in self.sites):.1f} s; "
              f"{len(self.receiver.messages())} messages, {len(self.receiver.deliveries) - len(self.receiver.messages())} of them twice; {results} results")

    def _judge_actors(self) -> None:
        if not self.backups:
            return
        self.backups.judge()
        wait_for(lambda: all(site.is_delivered() for site in self.attended), "the closings at the channels of the route", 60)
        events = self.books.events()
        for site in self.attended:
            site.judge(events)
        count = Counter(type for type, _, _ in events)
        refused = sum(one.client.statuses[503] for one in self.jobs) + sum(one.client.statuses[503] for one in self.attended)
        print(f"    {sum(len(job.happened) // 2 for job in self.jobs)} outages of jobs, {count['alert.acknowledged']} acknowledgements, "
              f"{count['alert.escalated']} escalation steps, {count['alert.reminder']} reminders; {refused} requests got 503; "
              f"{self.backups.complete} complete dumps, {self.backups.broken} broken off")

    def _judge_leases(self, nemesis: Nemesis | None) -> None:
        """A coordinator is replaced only after it was harmed, and loses its lease only then or with the database."""
        true_time = time.time() - time.monotonic()
        for at, place in self.books.owners()[1:]:
            print(f"    {at - true_time - self.stage.began:6.1f} s  {place} took over")
        databases = {s.site.address for s in self.stage.databases.servers}
        lost = [(since, until, place, "had no lease", databases) for since, until, place in self.books.silences()]
        for at, place in self.books.replaced():
            since = at - DISTURBED_S
            # No failover completes without the database, so the harm may have preceded its outage.
            for d in reversed(nemesis.done if nemesis else []):
                if d.began < at - true_time and d.until > since - true_time and any(s.address in databases for s in d.sites):
                    since = min(since, d.began + true_time - DISTURBED_S)
            lost.append((since, at, place, "was replaced", set()))
        for since, until, place, what, others in lost:
            harms = [d for d in (nemesis.done if nemesis else []) if d.began < until - true_time and d.until > since - true_time]
            check(any(s.address in {place, *others} for d in harms for s in d.sites),
                  f"{place} {what} at {until - true_time - self.stage.began:.1f} s, and was not harmed: {'; '.join(map(str, harms)) or 'nothing was'}")
