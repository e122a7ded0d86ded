# SPDX-License-Identifier: MIT
"""The targets and the seeded script of events. The script is the ground truth."""
import itertools
import random
from dataclasses import dataclass, field

REGIONS = ("a", "b", "c")
HOSTS = range(1, 7)
SHARED_HOST = 1
CALM_START, CALM_END = 220, 240  # seconds without a disturbance; without any event
REST = 240                       # between two outages of one target
LENGTHS = (20, 90, 240, 600)
WEB = ("https", "redirect")
OUTAGES = {"refused": (*WEB, "tcp"), "blackhole": (*WEB, "tcp", "ping"), "5xx": WEB, "certificate": WEB,
           "dns": (*WEB, "tcp", "ping")}
# Kind, seconds, number of regions, whether it concerns one host only. These follow one another.
NETWORK = (("path", 200, 1, False), ("path", 200, 1, True), ("line", 240, 1, False), ("path", 45, 2, False),
           ("path", 150, 2, True), ("loss", 180, 3, False), ("resolver", 240, 1, False), ("reboot", 45, 1, False),
           ("probe-dead", 600, 1, False), ("cut", 180, 3, False))
# These come at any time, so they can coincide with the above.
CENTRE = (("restart", 3), ("kill", 45), ("receiver", 120))


@dataclass(frozen=True)
class Target:
    name: str
    type: str
    host: int
    address: str

    @property
    def domain(self) -> str:
        return self.name + ".example.com"

    @property
    def locator(self) -> str:
        return {"https": "https://%s/", "redirect": "http://%s/", "tcp": "%s:5432", "ping": "%s"}[self.type] % self.domain


@dataclass(eq=False)
class Event:
    """An outage if it has targets, and otherwise a disturbance of the monitoring."""
    kind: str
    start: int
    end: int
    targets: list[str] = field(default_factory=list)
    regions: list[str] = field(default_factory=list)
    host: int = 0
    cycle: tuple[int, ...] = ()  # of a crash loop: seconds down, seconds up

    def spans(self) -> list[tuple[int, int]]:
        if not self.cycle:
            return [(self.start, self.end)]
        return [(t, t + self.cycle[0]) for t in range(self.start, self.end, sum(self.cycle))]

    def __str__(self) -> str:
        words = [self.kind, *self.targets[:1], "+".join(self.regions), f"host{self.host}" if self.host else "",
                 "/".join(map(str, self.cycle)), f"{self.start}-{self.end}"]
        return " ".join(filter(None, words))


def make_targets() -> dict[str, Target]:
    """Ten sites on one address, and five hosts with six addresses each."""
    rows = [("https", SHARED_HOST, 1)] * 10
    rows += [(kind, host, n) for host in HOSTS[1:] for n, kind in enumerate(("https",) * 3 + ("redirect", "tcp", "ping"), 1)]
    targets = [Target(f"site{i:02}", kind, host, f"198.19.{host}.{n}") for i, (kind, host, n) in enumerate(rows, 1)]
    return {t.name: t for t in targets}


TARGETS = make_targets()


def disturbances(rng: random.Random, first: int, last: int) -> list[Event]:
    deck = rng.sample(NETWORK, len(NETWORK))
    turn = itertools.cycle(rng.sample(REGIONS, 3))
    gap = max(45, (last - first - sum(row[1] for row in deck)) // (len(deck) - 1))
    events, now = [], first
    for kind, seconds, regions, one_host in deck:
        if now + seconds <= last:
            events.append(Event(kind, now, now + seconds, regions=sorted(next(turn) for _ in range(regions)),
                                host=rng.choice(HOSTS[1:]) if one_host else 0))
            now += seconds + gap
    slot = (last - first) // len(CENTRE)
    for i, (kind, seconds) in enumerate(rng.sample(CENTRE, len(CENTRE))):
        if seconds < slot:
            start = first + i * slot + rng.randrange(slot - seconds)
            events.append(Event(kind, start, start + seconds))
    return events


def outages(rng: random.Random, first: int, last: int, troubles: list[Event]) -> list[Event]:
    events: list[Event] = []
    free = [t for t in TARGETS.values() if t.host != SHARED_HOST]

    def place(kind: str, seconds: int, start: int | None = None, host: int = 0) -> None:
        """Gives the outage to a target that is at rest and has had at most one other."""
        if last - first <= seconds:
            return
        start = min(rng.randrange(first, last - seconds) if start is None else start, last - seconds)
        for t in sorted(rng.sample(free, len(free)), key=lambda t: (t.host != host, t.type in WEB)):
            own = [e for e in events if t.name in e.targets]
            if t.type in OUTAGES[kind] and len(own) < 2 and all(e.end + REST < start or start + seconds + REST < e.start for e in own):
                kind = rng.choice(("nxdomain", "servfail")) if kind == "dns" else kind
                events.append(Event(kind, start, start + seconds, [t.name]))
                return

    if last - first >= 1800:
        for down, up in ((50, 20), (100, 30)):  # early enough for a flapping alert to end within the run
            target = rng.choice([t for t in free if t.type == "https"])
            free.remove(target)
            start = rng.randrange(first, last - 1500)
            events.append(Event("crashloop", start, start + 780 // (down + up) * (down + up) - up, [target.name], cycle=(down, up)))
        shared, half = [t.name for t in TARGETS.values() if t.host == SHARED_HOST], (last - first) // 2
        for i, seconds in enumerate(rng.sample((90, rng.choice((240, 600))), 2)):
            start = first + i * half + rng.randrange(half - seconds - REST)
            events.append(Event("host", start, start + seconds, shared, host=SHARED_HOST))
    for kind in OUTAGES:
        place(kind, 240, first + rng.randrange(20))
    for trouble in troubles:
        place(rng.choice(list(OUTAGES)), 240, trouble.start + rng.randrange(-100, 30), trouble.host)
        if trouble.kind in ("cut", *dict(CENTRE)):
            place(rng.choice(list(OUTAGES)), 90, trouble.start - rng.randrange(30, 85))
    for seconds, kind in itertools.product(reversed(LENGTHS), OUTAGES):
        place(kind, seconds)
    return events


def make_script(seed: int, minutes: int) -> list[Event]:
    """A run of 50 minutes has every kind of event. A shorter one has those that fit; a longer one has more rounds."""
    rng, events = random.Random(seed), []
    rounds = max(1, minutes // 50)
    length = minutes * 60 // rounds
    for begin in range(0, rounds * length, length):
        last = begin + length - CALM_END
        troubles = disturbances(rng, begin + CALM_START, last)
        events += troubles + outages(rng, begin + 5, last, troubles)
    return sorted(events, key=lambda e: e.start)
