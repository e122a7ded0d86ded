# SPDX-License-Identifier: MIT
"""The judge of a pair: one coordinator on SQLite and two on PostgreSQL watch the same sites, and must page for the same outages."""
import signal
import time
from collections.abc import Callable
from typing import Any

from kit.cluster import Pair
from kit.pager import PAGER_KEY, Pager
from kit.postgresql import Way
from kit.released import NOW, Programs
from lab import Coordinator, Lab, check, equal, wait_for
from peers import Receiver, Site

V1 = "/api/v1"
WAKE_S, STEP_S = 8, 10  # a new installation waits two minutes, and a usual step ten
FROM_MEMORY_S = 8  # in place of 40
DELAY_S = 20  # docs/high-availability.md: of a failover, or beyond FROM_MEMORY_S without the database
# Each site is named after the stage of its outage at the moment of the harm.
STAGES = ("before-step", "after-page", "in-wait", "acknowledged", "before-alert")
# A further stage, which takes real time: the alert is more than a minute old, and its page is still to come.
LONG_WAIT, LONG_WAIT_S, HEAD_START_S = "long-wait", 85, 52


class People:
    """A chat and a pager in coordinator.yml, and a second pager as the escalation step of a route."""

    def __init__(self, lab: Lab, wake_after: str) -> None:
        self.chat, self.pager, self.step = Receiver(lab, "chat"), Pager(lab, "pager"), Pager(lab, "step")
        self.on_call = Pager(lab, "on-call")
        self.settings: dict[str, Any] = {
            "wake_after": wake_after, "channels": [{"name": "chat", "slack": self.chat.url}, self.pager.channel],
            "receivers": {"allow": ["127.0.0.1/32"], "ports": [self.on_call.port, self.step.port]}}

    def add_route(self, coordinator: Coordinator) -> None:
        coordinator.api.must("PUT", f"{V1}/secrets/pager-key", {"value": PAGER_KEY})
        coordinator.api.must("PUT", f"{V1}/receivers/default", {
            "channels": [{**pager.channel, "pagerduty": {"secret": "pager-key"}} for pager in (self.on_call, self.step)],
            "routes": [{"name": "all", "to": ["on-call"], "then": [{"after": f"{STEP_S}s", "to": ["step"]}]}]})

    def first_pages(self) -> dict[tuple[str, str], float]:
        """When each pager was first paged for each site."""
        found: dict[tuple[str, str], float] = {}
        for pager in (self.pager, self.on_call, self.step):
            for at, summary in pager.pages():
                for stage in (*STAGES, LONG_WAIT):
                    if stage in summary:
                        found.setdefault((pager.name, stage), at)
        return found

    def summaries(self) -> list[str]:
        return [summary for pager in (self.pager, self.on_call, self.step) for _, summary in pager.pages()]


def watch(lab: Lab, coordinators: list[Coordinator], sites: dict[str, Site]) -> None:
    for coordinator in coordinators:
        for name, site in sites.items():
            wait = {"alert": {"wake_after": f"{LONG_WAIT_S}s"}} if name == LONG_WAIT else {}
            lab.monitor(coordinator, name, "http", site.url, interval="2s", **wait)
    for coordinator in coordinators:
        for name in sites:
            lab.wait_state(coordinator, name, "up", 60)
        lab.wait_settled(coordinator)


class Trial:
    """Both installations, with their own probes and people. With OWN_WAYS, each coordinator of the pair can be cut off from the database."""

    def __init__(self, lab: Lab, own_ways: bool = False, stages: tuple[str, ...] = STAGES) -> None:
        self.lab = lab
        self.of_single, self.of_pair = People(lab, f"{WAKE_S}s"), People(lab, f"{WAKE_S}s")
        # Outages of one host would share a page.
        self.sites = {stage: Site(lab, stage, f"127.0.0.{10 + i}") for i, stage in enumerate(stages)}
        self.single = lab.coordinator(name="single", **self.of_single.settings).start(60)
        self.pair = pair = Pair(lab, alone=own_ways, patience_ms=FROM_MEMORY_S * 1000, **self.of_pair.settings)
        self.ways = [Way(lab, pair.server, f"way-{c.name}") for c in pair.all if own_ways]
        if own_ways:
            pair.first.stop()
            for coordinator, address, way in zip(pair.all, pair.addresses, self.ways):
                coordinator.configure(store=way.address, door={"listen": address, "addresses": pair.addresses})
            pair.first.start(60)
            pair.stand_by(pair.second)
        lab.trio(self.single, suffix="single")
        pair.trio()
        self.of_single.add_route(self.single)
        self.of_pair.add_route(pair.first)
        watch(lab, [self.single, pair.first], self.sites)

    def cut(self, *ways: Way) -> None:
        for way in ways:
            way.is_cut = True
        self.lab.closers.append(self.pair.server.crash)  # it would wait for the sessions that were cut off

    def fail(self, *stages: str) -> list[tuple[Coordinator, str]]:
        """Takes the sites of STAGES down, and waits for their alerts. Returns each coordinator's case for the last one."""
        def case(coordinator: Coordinator, stage: str) -> str | None:
            return next((a["case"] for a in coordinator.alerts(kind="down") if a["monitor"]["name"] == stage), None)
        for stage in stages:
            self.sites[stage].down()
        return [(c, [wait_for(lambda: case(c, stage), f"the alert of {stage}") for stage in stages][-1]) for c in (self.single, self.pair.first)]

    def reach_stages(self) -> None:
        def wait_for_page(stage: str) -> None:
            wait_for(lambda: all(("on-call", stage) in p.first_pages() for p in (self.of_single, self.of_pair)), f"the page for {stage}")
        if LONG_WAIT in self.sites:
            self.fail(LONG_WAIT)
            opened_at = time.monotonic()
            wait_for(lambda: time.monotonic() - opened_at > HEAD_START_S, "the alert to age", 90)
        self.fail("before-step")
        self.fail("after-page")
        wait_for_page("before-step")
        for coordinator, case in self.fail("in-wait", "acknowledged"):
            coordinator.api.must("POST", f"{V1}/alerts/{case}/ack", {})
        wait_for_page("after-page")
        self.sites["before-alert"].down()

    def judge(self, harm: Callable[[], object], without_database: bool = False) -> None:
        """After HARM, the pair must send the first pages of the single coordinator in time, and no others for a site."""
        self.reach_stages()
        harmed_at = time.monotonic()
        harm()
        due = {(pager, stage) for pager in ("pager", "on-call", "step") for stage in self.sites if stage != "acknowledged"}
        wait_for(lambda: due <= set(self.of_single.first_pages()), "the pages of the single coordinator", 90)
        deadline = time.monotonic() + 60
        wait_for(lambda: due <= set(self.of_pair.first_pages()) or time.monotonic() > deadline, "the pages of the pair", 90)
        single, pair = self.of_single.first_pages(), self.of_pair.first_pages()
        equal(sorted(set(single) - set(pair)), [], "pages that the pair has lost")
        equal(sorted(set(pair) - set(single)), [], "pages that only the pair has sent")
        check(("pager", "acknowledged") not in pair, "an acknowledged alert does not page")
        print("    due after the harm:", ", ".join(f"{stage}/{pager}" for (pager, stage), at in sorted(single.items()) if at > harmed_at))
        self.lab.bound("the longest delay of a page, in s", round(max(pair[page] - single[page] for page in single), 1),
                       at_most=DELAY_S + (FROM_MEMORY_S if without_database else 0))
        if not without_database:
            equal([s for s in self.of_pair.summaries() if not any(stage in s for stage in self.sites)], [], "pages about the coordinators")


class Maintenance:
    """A pair with the real wake_after, whose site works all the time."""

    def __init__(self, lab: Lab, programs: Programs = NOW) -> None:
        self.lab, self.people, self.hook = lab, People(lab, "2m"), Receiver(lab, "hook")
        chat = {"name": "chat", "slack": self.people.chat.url, "digest": "0s"}  # so that the outbox is soon empty
        settings: dict[str, Any] = {**self.people.settings, "channels": [chat, self.people.pager.channel, self.hook.channel]}
        self.pair = Pair(lab, programs=programs, url="https://quorate.example.net", **settings)
        self.pair.trio()
        self.people.add_route(self.pair.first)
        self.site = Site(lab)
        watch(lab, [self.pair.first], {"shop": self.site})

    def reboot(self, coordinator: Coordinator) -> None:
        """It stays away until the other one has reported that."""
        before = len(self.hook.messages(type="coordinator.degraded", standby="missing"))
        equal(coordinator.stop(), 0, "the exit status")
        self.hook.wait("the event about the standby", 120, count=before + 1, type="coordinator.degraded", standby="missing")
        self.pair.stand_by(coordinator)
        self.hook.wait("its recovery", count=before + 1, type="coordinator.recovered", standby="missing")

    def judge(self) -> None:
        """Nobody was woken by the time that all probes vote and everything is sent."""
        asked = self.pair.first
        wait_for(lambda: asked.api.answers() and asked.api.get(f"{V1}/status").status == 200, "an active coordinator")
        self.lab.wait_settled(asked)
        self.lab.wait_all_votes(asked, "shop")
        wait_for(lambda: asked.status()["outbox"]["pending"] == 0, "an empty outbox")
        equal(self.people.summaries(), [], "pages")


def restart_database(pair: Pair) -> None:
    """The server stays away until a commit has failed."""
    before = sum(c.text().count("store.degraded") for c in pair.all)
    pair.server.signal(signal.SIGINT)
    pair.server.process.wait()
    wait_for(lambda: sum(c.text().count("store.degraded") for c in pair.all) > before, "a commit that fails")
    pair.server.start()


def drain(pair: Pair, active: Coordinator) -> None:
    """Returns when the roles are exchanged."""
    def is_ready() -> bool:
        listed = active.api.get(f"{V1}/coordinators") if active.api.answers() else None
        return bool(listed and listed.status == 200 and [c["obstacle"] for c in listed.json["items"]] == [None, None])
    before = active.text().count("cluster.stands_by")
    wait_for(is_ready, "a standby that is ready")
    active.api.must("POST", f"{V1}/coordinators/drain", timeout=40)
    wait_for(lambda: active.text().count("cluster.stands_by") > before and is_ready(), "the exchange of roles")
