# SPDX-License-Identifier: MIT
"""A change says what it would cut off in silence, and names the remedy of an ordinary mistake."""
import re
import urllib.request
from typing import Any

from kit.api import messages
from kit.old_state import OldState
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver

APPLY = "/api/v1/apply"
SHOP = {"name": "shop", "tcp": "127.0.0.1:9"}
# The days, the duration, and whether that leaves a gap.
WINDOWS = [(["day"], "30m", True), (["day"], "22h", True), (["day"], "24h", False), (["day"], "30h", False),
           (["monday"], "6d", True), (["monday"], "7d", False), (["monday", "thursday"], "3d", True), (["monday", "thursday"], "4d", False),
           (["1"], "30d", True), (["1"], "31d", False), (["30"], "31d", True), (["first-monday"], "31d", True), (["1", "16"], "16d", False)]


def window(every: list[str], duration: str, **more: Any) -> dict[str, Any]:
    return {"monitors": ["shop"], "every": every, "at": "02:00", "zone": "Europe/Berlin", "for": duration, **more}


@needs("virtual")
def test_window_without_gap(lab: Lab) -> None:
    """A new or changed window must leave a gap. One that 0.10.0 has stored still applies, and `status` names it."""
    c = lab.coordinator(**OldState(lab, "endless-window-0.10.0").conf).start(60)
    stored = {"monitors": [SHOP], "maintenances": [window(["day"], "30h")]}
    endless = c.api.items("/api/v1/maintenances")[0]["id"]
    check(f"{endless} never ends" in lab.cli(c, "status").stdout, "the status")
    equal([item["kind"] for item in c.api.must("POST", APPLY, stored)["objects"]], ["unchanged"], "the same file")
    equal(c.api.call("PUT", f"/api/v1/maintenances/{endless}", window(["day"], "30h", services=["web"])).status, 422, "a wider selector")
    c.api.must("PUT", f"/api/v1/maintenances/{endless}", window(["day"], "30m"))
    for every, duration, has_gap in WINDOWS:
        response = c.api.call("POST", "/api/v1/maintenances", window(every, duration))
        equal((response.status, "would never alert" in str(response.json)), (201, False) if has_gap else (422, True), f"{every} for {duration}")
    check("never ends" not in lab.cli(c, "status").stdout, "the status afterwards")


@needs(seconds=2)
def test_urls_that_stop_working(lab: Lab) -> None:
    """A prune names the jobs that still report and the graphs that are shared, and no other monitor."""
    c = lab.coordinator().start()
    monitors = [SHOP, {**SHOP, "name": "shared"}, {"name": "backup", "heartbeat": "1h"}, {"name": "unused", "heartbeat": "1h"}]
    c.api.must("POST", APPLY, {"monitors": monitors, "source": "git"})
    c.api.must("POST", "/api/v1/shared-graphs", {"monitor": "shared"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(c.api.must("GET", "/api/v1/monitors/backup/heartbeat")["address"], timeout=10):
        wait_for(lambda: c.api.must("GET", "/api/v1/monitors/backup")["state"] == "up", "the job's report")
    pruned = c.api.must("POST", APPLY, {"monitors": [], "source": "git", "prune": True, "dry_run": True})["items"]
    for found in ({item["name"]: messages(item) for item in pruned},
                  {m["name"]: messages(c.api.must("GET", f"/api/v1/monitors/{m['name']}/removal-warnings")) for m in monitors}):
        equal({name: re.findall("its job|its graph", str(texts)) for name, texts in found.items()},
              {"shop": [], "shared": ["its graph"], "backup": ["its job"], "unused": []}, "the warnings")
    check("its job" in str(c.api.must("POST", "/api/v1/monitors/backup/dry-run", {**SHOP, "name": "backup"})), "another type")


@needs(seconds=2)
def test_remedies_of_mistakes(lab: Lab) -> None:
    """The response to each mistake names the option that repairs it, and the repaired monitor gets no such advice."""
    c = lab.coordinator().start()
    host, mx = {"headers": {"Host": "shop.example.com"}}, {"dns": "example.com", "expect": {"answers": {"all": ["10 mail.example.com."]}}}
    rows: list[tuple[dict[str, Any], str, dict[str, Any]]] = [
        ({**SHOP, "timeout": 5000}, "for example 5000ms", {**SHOP, "timeout": "5000ms"}),
        ({"http": "http://shop.example.com:443/"}, "with https://", {"http": "https://shop.example.com:443/"}),
        ({"http": "https://192.0.2.1/", "request": host}, "request.connect_to", {"http": "https://shop.example.com/", "request": {"connect_to": "192.0.2.1:443"}}),
        (mx, "request.record", {**mx, "request": {"record": "MX"}})]
    for mistake, remedy, repaired in rows:
        before, after = (c.api.call("POST", APPLY, {"monitors": [{**monitor, "name": "m"}], "dry_run": True}) for monitor in (mistake, repaired))
        equal((remedy in str(before.json), after.status, remedy in str(after.json)), (True, 200, False), f"{before.json}, and then {after.json}")


@needs("virtual")
def test_chosen_margin(lab: Lab) -> None:
    """`status` warns of a quorum without a seat to spare, unless the monitor asks for that."""
    c = lab.coordinator(channels=[Receiver(lab).channel]).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    for n, (settings, warns) in enumerate((({"regions": ["tokyo"]}, False), ({}, True)), 1):
        lab.monitor(c, f"m{n}", "tcp", f"127.0.0.1:{c.port}", **settings)
        wait_for(lambda n=n: c.api.must("GET", "/api/v1/status")["margin"]["none"] == n, "the first state", 30)
        equal("1 monitor would lose the quorum" in lab.cli(c, "status").stdout, warns, f"the warning with {settings}")
