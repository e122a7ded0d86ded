# SPDX-License-Identifier: MIT
"""The ledger of states and the report of a month, with real programs: what happened to a monitor is what the figures say."""
import csv
import datetime
import io
import json
import time
from typing import Any

from kit.api import V1
from kit.clocks import WallClock, noon_of
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site

DAY = datetime.date(2027, 1, 15)  # the test must not cross the end of a month
Entry = dict[str, Any]


def ledger(c: Coordinator, monitor: str) -> list[Entry]:
    return c.api.items(f"{V1}/monitors/{monitor}/ledger")


def wait_ledger(c: Coordinator, monitor: str, *states: str) -> list[Entry]:
    """The ledger, when it has exactly these states; it is written about a second after the change."""
    found: list[Entry] = []

    def reached() -> list[Entry] | None:
        found[:] = ledger(c, monitor)
        return found if [e["state"] for e in found] == list(states) else None

    wait_for(reached, f"the ledger of {monitor} to be {states}", 60)
    return found


def seconds_of(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


def check_between(earliest: float, instant: str, latest: float, what: str) -> None:
    """The ledger has whole seconds, so an INSTANT may be rounded either way."""
    check(earliest - 1 <= seconds_of(instant) <= latest + 1, f"{what}: {instant} ({seconds_of(instant):.0f}) is not between {earliest:.1f} and {latest:.1f}")


def pass_seconds(seconds: float) -> None:
    end = time.time() + seconds
    wait_for(lambda: time.time() > end, "time to pass", seconds + 60)


@needs("idle", "virtual")
def test_report(lab: Lab) -> None:
    """An outage, a pause, a maintenance and a killed coordinator are in the ledger to the second, and in the report of the month."""
    clock = noon_of(lab, DAY)
    c = lab.coordinator(prefix=clock.prefix).start()
    lab.trio(c, prefix=clock.prefix)
    shop, calm = Site(lab, "shop"), Site(lab, "calm")
    ids = {"shop": lab.monitor(c, "shop", "http", shop.url, service="=checkout", labels={"team": "web"})}
    ids |= {name: lab.monitor(c, name, "http", calm.url) for name in ("paused", "worked")}
    for monitor in ids.values():
        lab.wait_state(c, monitor, "up")
    lab.wait_settled(c)
    pass_seconds(2)  # the ledger is exact to the second, so each state has to last for one

    went_down = clock.now()
    shop.down()
    alert = wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]
    alerted = clock.now()
    c.api.must("POST", f"{V1}/monitors/paused/pause", {"for": "1h"})
    c.api.must("POST", f"{V1}/maintenances", {"monitors": ["worked"], "for": "1h"})
    wait_ledger(c, "worked", "up", "maintenance")
    wait_ledger(c, "paused", "up", "paused")
    came_up = clock.now()
    shop.up()
    outage = wait_ledger(c, "shop", "up", "down", "up")[1]
    equal(outage["case"], alert["case"], "the case of the outage")
    check(abs(seconds_of(outage["from"]) - seconds_of(alert["started_at"])) <= 1, f"an outage begins with its first vote: {outage}, {alert}")
    check_between(went_down - 1, outage["from"], alerted, "the start of the outage")  # a check may have begun a timeout earlier
    check_between(came_up - 1, outage["to"], clock.now(), "the end of the outage")
    lab.bound("seconds by which the outage in the ledger differs from the real one", abs(outage["seconds"] - (came_up - went_down)), at_most=10)
    c.api.must("POST", f"{V1}/monitors/paused/resume")
    c.api.must("POST", f"{V1}/maintenances/worked/end")
    wait_ledger(c, "worked", "up", "maintenance", "up")

    pass_seconds(2)
    c.kill()
    killed = clock.now()
    pass_seconds(3)
    c.check_integrity()
    restarted = clock.now()
    c.start()
    away = clock.now() - killed
    found = wait_ledger(c, "shop", "up", "down", "up", "not_watched", "up")
    check_between(seconds_of(found[2]["from"]), found[3]["from"], killed, "the start of the time without a coordinator")
    check_between(restarted, found[3]["to"], clock.now(), "the end of the time without a coordinator")
    lab.bound("seconds that were not watched, beyond the coordinator's absence", found[3]["seconds"] - away, at_most=25)
    equal([e["to"] for e in found[:-1]], [e["from"] for e in found[1:]], "each state begins where the one before ends")
    equal(found[-1]["to"], None, "the last one lasts")

    report = ["report", "availability", "--month", f"{DAY:%Y-%m}"]

    def run(*argv: str) -> str:
        done = lab.cli(c, *argv)
        equal((done.returncode, done.stderr), (0, ""), " ".join(argv))
        return done.stdout

    items = {i["name"]: i for i in json.loads(run("-o", "json", *report))["items"]}
    equal(set(items), set(ids), "monitors in the report")
    seconds = items["shop"]["seconds"]
    equal(seconds["down"], outage["seconds"], "the outage in the report")
    good = seconds["up"] + seconds["degraded"]
    equal(items["shop"]["available"], good * 100000 // (good + seconds["down"]) / 1000, "the figure")
    equal(items["worked"]["available"], 100, "a maintenance does not count")
    check(items["paused"]["seconds"]["paused"] > 0 and items["worked"]["seconds"]["maintenance"] > 0, f"what stands beside it: {items}")
    check("only " in run(*report) and "NOT MONITORED" in run(*report), "the table says that little was observed")
    rows = list(csv.DictReader(io.StringIO(run(*report, "--by", "service", "--csv"))))
    equal([(r["name"], r["monitors"]) for r in rows], [("'=checkout", "1"), ("", "2")], "text stays text in a spreadsheet")
    check("team=web" in run(*report, "--by", "label"), "by label")
    equal(json.loads(run("-o", "json", "report", "availability", "--month", "2020-01"))["items"], [], "a month before the monitors existed")
    check("2026-12" in lab.cli(c, "report", "availability", "--month", "december").stderr, "what is accepted")

    span = ["--from", outage["from"], "--to", outage["to"]]
    check("reason" in lab.cli(c, "report", "exclude", "shop", *span).stderr, "an exclusion needs a reason")
    made = lab.cli(c, "report", "exclude", "shop", *span, "--reason", "power cut").stdout.strip()
    without = next(i for i in json.loads(run("-o", "json", *report))["items"] if i["name"] == "shop")
    equal((without["available"], without["seconds"]["down"], without["seconds"]["excluded"]), (100, 0, outage["seconds"]), "without the outage")
    check("power cut" in run("report", "excluded") and "power cut" in run("audit"), "the reason is shown")
    equal(ledger(c, "shop")[1], outage, "the ledger stays as it was")
    equal(lab.cli(c, "report", "include", made).returncode, 0, "taken back")

    equal(lab.cli(c, "monitor", "remove", "shop").returncode, 0, "the removal")
    left = {i["name"]: i for i in json.loads(run("-o", "json", *report))["items"]}
    equal((set(left), left["shop"]["seconds"]["down"]), (set(ids), outage["seconds"]), "a month keeps the monitors that were removed")
    check(left["shop"]["removed_at"] and not left["worked"]["removed_at"], f"which one was removed: {left}")
    check("shop (removed)" in run(*report), "the table says it, too")
    equal([i["monitors"] for i in json.loads(run("-o", "json", *report, "--by", "service"))["items"] if i["name"] == "=checkout"], [1], "its service")


@needs("idle", "virtual")
def test_report_clock(lab: Lab) -> None:
    """The coordinator's clock is set an hour forward, and back: an hour that nobody lived is not watched, and nothing older is lost."""
    clock, began = WallClock(lab, "coordinator"), time.monotonic()
    c = lab.coordinator(prefix=clock.prefix).start()
    lab.trio(c)
    shop = lab.monitor(c, "shop", "http", Site(lab).url)
    lab.wait_state(c, shop, "up")
    pass_seconds(3)
    clock.set(3600)
    found = wait_ledger(c, shop, "up", "not_watched", "up")
    check(3590 < found[1]["seconds"] <= 3600 + time.monotonic() - began, f"the hour: {found}")
    lab.bound("seconds that were not watched after a step of an hour", found[1]["seconds"], at_most=3630)
    pass_seconds(3)
    clock.set(0)
    again = wait_ledger(c, shop, "up", "not_watched", "up")
    equal(again[0], found[0], "what was known before")
    check(again[1]["seconds"] <= time.monotonic() - began, f"the time with the wrong clock: {again}")
    lab.bound("seconds that were not watched after the step back", again[1]["seconds"], at_most=30)
