# SPDX-License-Identifier: MIT
"""The history of a monitor: the route, the command, and what becomes of it when its results are summed up."""
import contextlib
import json
import sqlite3
from typing import Any

from kit.api import V1
from kit.clocks import WallClock
from lab import REGIONS, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site


def history(c: Coordinator, monitor: str, query: str = "") -> dict[str, Any]:
    return c.api.must("GET", f"{V1}/monitors/{monitor}/history?{query}")


def count(c: Coordinator, monitor: str, step: str) -> int:
    return sum(s["count"] for s in history(c, monitor, f"step={step}")["steps"])


def rolled_up(c: Coordinator) -> bool:
    """Whether all results that are stored have been summed up."""
    path = next(p for p in c.databases() if p.endswith("results.db"))
    with contextlib.closing(sqlite3.connect(path)) as db:
        return bool(db.execute("SELECT done > 0 AND done = top AND NOT EXISTS (SELECT 1 FROM result WHERE id > done) FROM roll").fetchone()[0])


@needs("virtual")
def test_history(lab: Lab) -> None:
    """A history has each result once: before it is summed up, afterwards, and after kill -9; and the states of the monitor."""
    clock, site = WallClock(lab, "coordinator"), Site(lab)
    c = lab.coordinator(prefix=clock.prefix).start()
    probes = lab.trio(c)
    shop = lab.monitor(c, "shop", "http", site.url)
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    site.down()
    alert = wait_for(lambda: c.alerts(kind="down"), "the alert", 30)[0]
    down = lambda: any(s["state"] == "down" and s["seconds"] > 1 for s in history(c, "shop")["states"])
    wait_for(down, "the outage to last for more than a second, as the ledger counts seconds", 20)
    site.up()
    lab.wait_state(c, shop, "up")
    c.api.must("POST", f"{V1}/monitors/shop/pause")

    def results() -> int:
        return len(c.api.items(f"{V1}/monitors/shop/results"))

    wait_for(lambda: any(s["state"] == "paused" for s in history(c, "shop")["states"]), "the pause in the ledger")
    found = history(c, "shop", "step=1d")
    equal({s["region"] for s in found["steps"]}, set(REGIONS.values()), "regions")
    check(any(s["verdict"] == "down" and s["reasons"].get("tcp.refused") for s in found["steps"]), f"the outage: {found['steps']}")
    check(all(0 < s["p50_us"] <= s["p95_us"] for s in found["steps"]), f"response times: {found['steps']}")
    check(any(s["state"] == "down" and s["case"] == alert["case"] for s in found["states"]), f"states: {found['states']}")

    def all_there(when: str) -> None:
        for step in ("1m", "1h", "1d"):
            equal(count(c, "shop", step), results(), f"results in steps of {step} {when}")

    for probe in probes:
        probe.stop()
    c.stop()  # all that has arrived is stored
    c.start()
    check(results() > 6, f"{results()} results")
    all_there("at first")
    c.kill()
    clock.set(3600)  # the hour in which they came is over
    c.start()
    wait_for(lambda: rolled_up(c), "the roll-ups", 30)
    all_there("when they are summed up")
    c.kill()
    c.start()
    all_there("after a crash")
    c.check_integrity()

    packed = c.api.get(f"{V1}/monitors/shop/history?step=1d", headers={"Accept-Encoding": "br, gzip;q=0.5"})
    equal(packed.headers["Content-Encoding"], "gzip", "the encoding")
    equal(packed.json["steps"], history(c, "shop", "step=1d")["steps"], "the compressed answer")
    for refused in ("", "identity", "gzip;q=0"):
        equal(c.api.get(f"{V1}/monitors/shop/history", headers={"Accept-Encoding": refused}).headers.get("Content-Encoding"), None, refused)
    room = c.status()["store"]["results"]
    check(room["used_bytes"] > 0 and room["oldest_at"] and room["limit_days"] == 7, f"the room of results: {room}")


@needs("virtual")
def test_history_command(lab: Lab) -> None:
    """`quorate history` shows steps and states; a wrong time, step or phase is refused with what is accepted."""
    c = lab.coordinator().start()
    lab.trio(c)
    lab.wait_state(c, lab.monitor(c, "shop", "http", Site(lab).url), "up")
    wait_for(lambda: history(c, "shop")["states"][-1]["state"] == "up", "the ledger")
    # Two of the three votes make the monitor "up", so the third region may have no result yet.
    wait_for(lambda: {s["region"] for s in history(c, "shop")["steps"]} == set(REGIONS.values()), "a result of each region")
    done = wait_for(lambda: REGIONS["tokyo"] in (one := lab.cli(c, "history", "shop", "--from", "2h")).stdout and one, "the region in steps of minutes")
    check(done.returncode == 0 and all(w in done.stdout for w in ("REGION", "P95", REGIONS["tokyo"], "STATE", "not_watched")), done.stdout + done.stderr)
    equal(json.loads(lab.cli(c, "-o", "json", "history", "shop", "--from", "90d").stdout)["step"], "7d", "the step for 90 days")
    week = ("--from", "2024-01-01T00:00:30Z", "--to", "2024-01-08T00:00:30Z")  # a week until now has one step less at a full minute
    for argv, words in ((("--step", "90m"), "whole hours"), (("--step", "1m", *week), "10081 steps"), (("--phase", "tsl"), "did you mean 'tls'"),
                        (("--step", "1m", "--from", "7d"), "accepted: at most 1500"),
                        (("--from", "soon"), "accepted: a time"), (("--from", "1h", "--to", "2h"), "not before")):
        refused = lab.cli(c, "history", "shop", *argv)
        check(refused.returncode != 0 and words in refused.stderr, f"{argv}: {refused.stderr}")
