# SPDX-License-Identifier: MIT
"""What the list of monitors and the bar on every page are made of: figures, the start of a state, and who would be notified."""
import sqlite3
import time
import uuid
from datetime import datetime
from typing import Any

from kit.api import V1
from kit.status_pages import remember
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site

HOUR, DAY = 3600, 86400
UP, DOWN = 1, 3  # their numbers in the ledger


def figures(coordinator: Coordinator, query: str = "", key: str = "own") -> dict[str, dict[str, Any]]:
    return {f["id"]: f for f in coordinator.api.must("GET", f"{V1}/overview/figures{query}", key=key)["items"]}


@needs("virtual")
def test_list_figures(lab: Lab) -> None:
    """Hours, availability and response time agree with the ledger and the results; a restart does not reset the start of a state."""
    coordinator = lab.coordinator().start()
    must, site = coordinator.api.must, Site(lab)
    lab.trio(coordinator)
    shop = lab.monitor(coordinator, "shop", "http", site.url, organization="acme")
    closed = lab.monitor(coordinator, "closed", "tcp", "127.0.0.1:9", organization="nordwind")
    lab.wait_state(coordinator, shop, "up")
    lab.wait_state(coordinator, closed, "down")
    found = figures(coordinator)
    check(0 < found[shop]["response_us"] <= 1000000, f"the response time of {found[shop]}")
    equal(found[closed], {"id": closed, "response_us": None, "expires_at": None}, "the figures of a monitor that is down")
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    for query in ("", "?ledger=true", f"?ledger=true&ids={closed},{shop}"):
        equal(list(figures(coordinator, query, key)), [shop], f"what a customer gets for {query!r}")
    for ids in ("shop", f"{shop},", ",".join([shop] * 101)):
        equal(coordinator.api.get(f"{V1}/overview/figures?ids={ids}").status, 400, f"the status for ids={ids[:80]}")

    must("POST", f"{V1}/apply", {"monitors": [{"name": f"m{i}", "tcp": "127.0.0.1:9", "enabled": False} for i in range(120)]})
    equal(len(figures(coordinator, "?ledger=true")), 122, "the number of monitors in several batches")

    began, ended = 5 * HOUR + 2400, 5 * HOUR + 1800
    remember(coordinator, shop, [(10 * DAY, began, UP), (began, ended, DOWN), (ended, 0, UP)])
    lab.wait_state(coordinator, shop, "up", 40)
    one = figures(coordinator, f"?ledger=true&ids={shop}")[shop]
    equal((one["hours"][:23], one["down_seconds"]), ("u" * 18 + "d" + "u" * 4, 600), "the last hours")

    def up_for_s() -> float:
        overview = must("GET", f"{V1}/overview")
        since = next(m["since"] for m in overview["monitors"] if m["id"] == shop)
        return (datetime.fromisoformat(overview["at"]) - datetime.fromisoformat(since)).total_seconds()

    wait_for(lambda: ended <= up_for_s() < began, "the end of the last outage as the start of the state")
    equal(one["available"], 99.93, "the availability after 600 s of outage in 10 days")


@needs()
def test_list_figures_ranges(lab: Lab) -> None:
    """Monitors whose ledgers are read together each get their own, also beside empty, very long and removed ones, and those of others."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("POST", f"{V1}/apply", {"monitors": [
        {"name": f"m{i}", "tcp": "127.0.0.1:9", "enabled": False, "organization": "acme" if i % 7 else "nordwind"} for i in range(130)]})
    monitors = sorted(coordinator.api.items(f"{V1}/monitors"), key=lambda m: m["id"])
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    # Seconds of outage, each of which is two spans. One query returns 5,000 spans.
    outages = {m["id"]: {0: 3000, 10: 0, 20: 3000, 30: 3000, 40: 1300, 41: 1300, 99: 3000, 129: 0}.get(i, i) for i, m in enumerate(monitors)}
    removed = monitors.pop(30)["id"]
    must("DELETE", f"{V1}/monitors/{removed}")
    coordinator.stop()
    began = int(time.time()) - 5 * HOUR
    with sqlite3.connect(next(path for path in coordinator.databases() if path.endswith("state.db"))) as db:
        db.execute("DELETE FROM span")
        db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [
            (uuid.UUID(monitor).bytes, n + 1, began + n, began + n + 1, DOWN if n % 2 else UP)
            for monitor, seconds in outages.items() for n in range(2 * seconds)])
    db.close()
    coordinator.start()
    for who, seen in (("own", monitors), (key, [m for m in monitors if m["organization"] == "acme"])):
        equal({monitor: f["down_seconds"] for monitor, f in figures(coordinator, "?ledger=true", who).items()},
              {m["id"]: outages[m["id"]] for m in seen}, "the seconds of outage")


@needs("virtual")
def test_status_notifications(lab: Lab) -> None:
    """The status counts the monitors whose outage would reach nobody, for each key its own."""
    coordinator = lab.coordinator().start()
    must, hook = coordinator.api.must, Receiver(lab)
    for name, organization in (("shop", "acme"), ("mail", "acme"), ("gate", "nordwind")):
        lab.monitor(coordinator, name, "tcp", "127.0.0.1:9", organization=organization, service=name)
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])

    def reach(key: str = "own") -> tuple[bool, int, list[str]]:
        found = must("GET", f"{V1}/status", key=key)["notifications"]
        return found["has_channel"], found["unrouted_monitors"], found["unrouted_organizations"]

    equal((reach(), reach(key)), ((False, 3, ["acme", "nordwind"]), (False, 2, ["acme"])), "without a channel")
    said = lab.cli(coordinator, "status").stdout
    check("no route or channel is set up for an outage of 3 monitors in acme, nordwind" in said, said)
    must("PUT", f"{V1}/secrets/acme%2Fhook", {"value": hook.url})
    channels = [{"name": "hook", "webhook": {"secret": "acme/hook"}}]
    must("PUT", f"{V1}/receivers/acme", {"channels": channels})
    equal((reach(), reach(key)), ((True, 1, ["nordwind"]), (True, 0, [])), "with a channel of one organization")
    must("PUT", f"{V1}/receivers/acme", {"channels": channels, "routes": [{"name": "shop", "services": ["shop"], "to": ["hook"]}]})
    equal((reach(), reach(key)), ((True, 2, ["acme", "nordwind"]), (True, 1, ["acme"])), "with a route for one service")
    must("POST", f"{V1}/monitors/mail/pause")
    equal((reach(), reach(key)), ((True, 1, ["nordwind"]), (True, 0, [])), "while the other monitor is paused")
    coordinator.stop()
    coordinator = lab.coordinator(channels=[hook.channel]).start()
    equal(coordinator.status()["notifications"]["unrouted_monitors"], 0, "with a channel of the operator")
    check("nobody" not in lab.cli(coordinator, "status").stdout, "the command does not warn then")
