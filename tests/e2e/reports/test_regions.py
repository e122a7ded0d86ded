# SPDX-License-Identifier: MIT
"""The figures that tell a region's fault from a site's, in the API and on the command line, with nginx and a resolver for each region."""
import contextlib
import datetime
import json
import os
import re
import sqlite3
import time
import uuid

from kit.api import V1
from kit.regions_lab import SITES, Regions
from kit.ui_history import DAY, HOUR, UP, encode_rollup
from lab import Lab, check, equal, wait_for
from needs import needs


@needs("netns", seconds=45)
def test_region_status(lab: Lab) -> None:
    """One site, many sites, a slow region, slow sites and a lost probe each have their own status. A customer gets only her own figures."""
    w = Regions(lab, owners={"blog": "acme"}, routed=True)
    c = w.c
    rows = lambda: {m["name"]: m for m in c.api.must("GET", f"{V1}/overview")["monitors"]}
    only_in_tokyo = lambda **options: [m["name"] for m in w.status(**options)["tokyo"]["failing_only_here"]["monitors"]]
    keys = {role: lab.secret(c.api.must("POST", f"{V1}/keys", {"name": role, "role": role})["secret"]) for role in ("editor", "viewer")}
    acme = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "role": "admin", "organization": "acme"})["secret"])
    check(re.search(r"tokyo-1 .* 10\.77\.0\.1\n", lab.cli(c, "probe", "list").stdout), "the address of a probe")
    for key in (*keys.values(), acme):
        equal([p for p in c.api.must("GET", f"{V1}/probes", key=key)["items"] if "address" in p], [], "addresses for a key that cannot manage probes")

    w.harm("slow", SITES, "virginia")
    w.wait_status("trouble", virginia="slow")
    check(re.search(r"virginia +slow +1 of 1 +6 +\d{3,} ms, usually \d+ ms", lab.cli(c, "region", "status").stdout), "the slow region")
    w.harm("slow", SITES)
    w.wait_status("speed", **dict.fromkeys(w.addresses, "slower_everywhere"))
    w.wait_status("trouble")
    w.repair()

    revision = c.api.must("GET", f"{V1}/overview")["revision"]
    w.harm("down", ("docs",), "tokyo")
    w.harm("down", ("checkout",))
    wait_for(lambda: only_in_tokyo() == ["docs"] and c.state("checkout") == "down", "one regional failure, and one outage", 60)
    equal((w.status()["tokyo"]["trouble"], w.status()["tokyo"]["failing"]), ("none", 2), "a region in which only one site fails alone")
    check("docs" in [m["name"] for m in c.api.must("GET", f"{V1}/overview?since={revision}")["monitors"]], "a failing region changes the row")
    equal([(rows()[name].get("failing_regions"), rows()[name].get("fails_only_in")) for name in ("docs", "checkout", "wiki")],
          [(["tokyo"], "tokyo"), (["frankfurt", "tokyo", "virginia"], None), (None, None)], "the rows")
    ids = {name: row["id"] for name, row in rows().items()}
    latest = lambda name: c.api.must("GET", f"{V1}/overview/checks?ids={ids[name]}")["items"][0]["checks"]
    for name, letters in (("docs", "u+g+"), ("checkout", "u+g*d+"), ("wiki", "u+")):
        wait_for(lambda name=name, letters=letters: re.search(letters + "$", latest(name)), f"the latest checks of {name}", 30)
    graph = {r["region"]: r for r in c.api.must("GET", f"{V1}/monitors/docs/graph")["regions"]}
    equal([region for region, r in graph.items() if sum(r.get("failed", []))], ["tokyo"], "the regions with marks in the graph")

    w.harm("down", ("blog", "search"), "tokyo")
    w.wait_status("trouble", tokyo="failing")
    wait_for(lambda: sorted(only_in_tokyo()) == ["blog", "docs", "search"], "three sites", 60)
    named = re.search(r"(?m)^tokyo .*  (.+)$", lab.cli(c, "region", "status").stdout)
    equal(named and sorted(named[1].split(", ")), ["acme/blog", "docs", "search"], "the monitors that fail only there")
    equal((only_in_tokyo(key=acme), w.status(key=acme)["tokyo"]["monitors"], w.status(key=acme)["tokyo"]["failing"]), (["blog"], 1, 1), "a customer's figures")
    equal([c.api.get(f"{V1}/monitors/{ids['docs']}/{part}", key=acme).status for part in ("regions", "regional-outages")], [404, 404], "another's monitor")
    equal(c.api.must("GET", f"{V1}/overview/checks?ids={ids['docs']}", key=acme)["items"], [], "another's checks")

    c.api.must("POST", f"{V1}/monitors/docs/pause", {})  # so that the results stop changing

    def counted() -> bool:
        results = [(r["region"], r["verdict"]) for r in c.api.items(f"{V1}/monitors/docs/results?limit=500")]
        shown = json.loads(lab.cli(c, "monitor", "regions", "docs", "-o", "json").stdout)["items"]
        return [(r["succeeded"], r["failed"]) for r in shown] == [(results.count((r, "up")), results.count((r, "down"))) for r in sorted(w.addresses)]
    wait_for(counted, "the counts of each region to be those of its results", 30)
    tokyo = w.of_monitor("docs")["tokyo"]
    equal(tokyo["share"], 100000 * tokyo["succeeded"] // (tokyo["succeeded"] + tokyo["failed"]) / 1000, "the share of successful checks")

    w.repair()
    w.probes["virginia"].kill()
    w.wait_status("trouble", virginia="silent")
    wait_for(lambda: w.of_monitor("wiki")["virginia"]["verdict"] == "none", "no result from the lost probe", 30)


@needs("virtual", seconds=6)
def test_region_partly_silent(lab: Lab) -> None:
    """A region with two probes is not healthy while the monitors of its lost probe lack results."""
    c = lab.coordinator().start()
    tokyo = lab.trio(c)[0]
    region = next(p["region"] for p in c.api.items(f"{V1}/probes") if p["name"] == tokyo.name)
    lab.wait_connected(c, lab.probe(c, "spare", region).start())
    for i in range(40):
        lab.monitor(c, f"port {i}", "tcp", f"127.0.0.1:{c.port}", interval="5s")
    status = lambda: next(r for r in c.api.items(f"{V1}/overview/regions") if r["name"] == region)
    wait_for(lambda: status()["without_result"] == 0, "a result for each monitor", 60)
    tokyo.kill()
    wait_for(lambda: status()["trouble"] == "partly_silent" and 0 < status()["without_result"] < 40, "the missing results", 90)


@needs("slow", seconds=30)
def test_region_past(lab: Lab) -> None:
    """Roll-ups give the times of the day before, and the regional outages whose single results have expired."""
    w = Regions(lab)
    c = w.c
    ids = {m["name"]: uuid.UUID(m["id"]).bytes for m in c.api.items(f"{V1}/monitors")}
    c.stop(30)
    hour, path = int(time.time()) // HOUR, {os.path.basename(path): path for path in c.databases()}
    with contextlib.closing(sqlite3.connect(path["results.db"])) as db, db:
        def put(site: str, region: str, ago: int, rollup: bytes) -> None:
            db.execute("INSERT OR IGNORE INTO series(monitor, region) VALUES(?, ?)", (ids[site], region))
            db.execute("INSERT INTO rollup SELECT id, 0, ?, ? FROM series WHERE monitor = ? AND region = ?", (hour - ago, rollup, ids[site], region))
        for site in SITES:
            for region in w.addresses:
                put(site, region, 23, encode_rollup([[5_000_000 if region == "tokyo" else 20_000]] * 9))
        for ago in (300, 299, 100):
            put("docs", "tokyo", ago, encode_rollup([], failed=1200))
        put("docs", "virginia", 200, encode_rollup([], failed=3))  # its probe was silent for the rest of the hour
    with contextlib.closing(sqlite3.connect(path["state.db"])) as db, db:
        db.execute("UPDATE span SET number = number + 10 WHERE monitor = ?", (ids["docs"],))
        db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [(ids["docs"], 1, (hour - 400) * HOUR, (hour - 100) * HOUR, UP),
                                                                         (ids["docs"], 2, (hour - 100) * HOUR, (hour - 99) * HOUR, 3)])
    w.harm("slow", SITES, "tokyo", "virginia")
    c.start()
    w.wait_status("speed", virginia="slower")  # Tokyo is slower than at first, but not than the day before
    check(w.status()["virginia"]["sample"]["day_before"], "the times are those of the day before")
    since = datetime.datetime.fromtimestamp(time.time() - 90 * DAY, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    found = c.api.must("GET", f"{V1}/monitors/docs/regional-outages?from={since}")["items"]
    equal([(x["region"], datetime.datetime.fromisoformat(x["from"]).timestamp(), x["seconds"]) for x in found], [("tokyo", (hour - 300) * HOUR, 2 * HOUR)],
          "the regional outages, without the real one")
