# SPDX-License-Identifier: MIT
"""Deletion by age under wall clocks that are wrong by ten years. tests/prop/retention_clock_prop.c has the long sequences."""
import datetime
import signal

from kit.api import V1
from kit.clocks import WallClock
from kit.postgresql import Postgresql
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Site

TEN_YEARS_S = 3650 * 86400


def survives_wrong_clocks(lab: Lab, **conf: str) -> None:
    clock, site = WallClock(lab, "coordinator"), Site(lab)
    c = lab.coordinator(prefix=clock.prefix, **conf).start(60)
    lab.trio(c)
    shop = lab.monitor(c, "shop", "http", site.url)
    results = lambda query="": {(r["probe"], r["started_at"]) for r in c.api.items(f"{V1}/monitors/{shop}/results?limit=500{query}")}
    audit = lambda: c.api.items(f"{V1}/audit")
    difference = lambda: c.status()["store"]["retention_clock"]
    tomorrow = (datetime.datetime.utcnow() + datetime.timedelta(days=1)).strftime("%Y-%m-%dT%H:%M:%SZ")
    equal(lab.cli(c, "mute", "add", "shop", "--to", tomorrow).returncode, 0, "a mute")
    before = wait_for(results, "results", 60)
    entries = audit()
    equal(difference(), None, "the retention clock of a new store")

    def prune(name: str) -> None:
        """A reload makes both writers prune after their next commit. The audit log gets entries with the present clock's time."""
        reloads = c.text().count("config.reloaded")
        c.signal(signal.SIGHUP)
        wait_for(lambda: c.text().count("config.reloaded") > reloads, "the reload", 30)
        for i in range(2):
            lab.regions(c, [f"{name}-{i}"])
            entries.insert(0, audit()[0])
            known = results("&to=2100-01-01T00:00:00Z")
            wait_for(lambda: results("&to=2100-01-01T00:00:00Z") - known, "another commit of results", 60)

    for n, (offset_s, at_start) in enumerate(((-TEN_YEARS_S, True), (TEN_YEARS_S, True), (TEN_YEARS_S, False), (-TEN_YEARS_S, False))):
        if at_start:
            equal(c.stop(30), 0, "the stop")
        clock.set(offset_s)
        if at_start:
            c.start(60)
        prune(f"wrong-{n}")
        check(abs(difference()["wall_ahead_ms"] / 1000 - offset_s) < 3600, f"the status with {offset_s} s: {difference()}")
        said = lab.cli(c, "status").stdout
        check(f"{'ahead of' if offset_s > 0 else 'behind'} the retention clock" in " ".join(said.split()), said)
        equal(len(c.api.items(f"{V1}/mutes")), int(offset_s < 0), "mutes in effect by the wall clock")
        clock.set(0)
        if at_start:
            equal(c.stop(30), 0, "the stop")
            c.start(60)
        prune(f"right-{n}")
        equal(before - results(), set(), f"results lost after {offset_s} s")
        equal(audit(), entries, f"the audit log after {offset_s} s")
        equal(len(c.api.items(f"{V1}/mutes")), 1, f"mutes after {offset_s} s")


@needs("virtual", seconds=8)
def test_retention_clock(lab: Lab) -> None:
    """A clock that is ten years ahead or behind, at a start or while running, deletes no result, audit entry or mute; `status` shows it."""
    survives_wrong_clocks(lab)


@needs("netns", "root", "servers", "slow", seconds=50)
def test_retention_clock_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    server = Postgresql(lab).start()
    survives_wrong_clocks(lab, store=server.address, store_password_file=server.password_file)
