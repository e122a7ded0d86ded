# SPDX-License-Identifier: MIT
"""GET /reports/monthly, for a month whose ledger and roll-ups the test writes."""
import contextlib
import datetime
import json
import os
import sqlite3
import time
import uuid

from kit.api import V1
from kit.clocks import noon_of
from kit.coordinators import processor_s
from kit.past import BEGIN, END, write_december
from kit.ui_history import DAY, DOWN, HOUR, MAINTENANCE, UP, encode_rollup
from lab import Coordinator, Lab, check, equal
from needs import needs

DOWN_UNSEEN = 4  # of enum ledger_state


@needs(seconds=5)
def test_monthly_report(lab: Lab) -> None:
    """Response times, days and outages are those of exactly the month in the organization's zone, and the outages of all monitors count."""
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix).start()
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "time_zone": "Europe/Berlin"})
    names = ["shop", *(f"job {n:02}" for n in range(1, 44))]
    must("POST", f"{V1}/apply", {"monitors": [{"name": name, "organization": "acme", "heartbeat": "100d"} for name in names]})
    must("POST", f"{V1}/monitors", {"name": "foreign", "heartbeat": "100d"})
    ids = {m["name"]: m["id"] for m in c.api.items(f"{V1}/monitors")}
    write_december(c, {
        ids["shop"]: [(BEGIN - HOUR, BEGIN + 600, DOWN), (BEGIN + 2 * DAY, BEGIN + 3 * DAY, MAINTENANCE),
                      (BEGIN + 5 * DAY - 300, BEGIN + 5 * DAY, DOWN), (BEGIN + 5 * DAY, BEGIN + 5 * DAY + 400, DOWN_UNSEEN), (END - 800, END + HOUR, DOWN)],
        ids["foreign"]: [(BEGIN + DAY, BEGIN + 2 * DAY, DOWN)],
        **{ids[name]: [(BEGIN + 10 * DAY - n * HOUR, BEGIN + 10 * DAY - n * HOUR + 30 * n, DOWN)] for n, name in enumerate(names[1:], 1)}})

    report = must("GET", f"{V1}/reports/monthly?month=2026-12&organization=acme")
    equal(report["monitors"], must("GET", f"{V1}/reports/availability?month=2026-12&organization=acme")["items"], "the availability")
    equal([line["name"] for line in report["lines"]], ["shop", *names[:4:-1]], "the lines, the lowest availability first")
    shop = report["lines"][0]
    check(93_000 < shop["p95_us"] < 107_000, f"the P95 of December is {shop['p95_us']} us")
    equal(report["lines"][1]["p95_us"], None, "the P95 without results")
    equal(shop["days"], ["down", "up", "maintenance", "up", "down", "down", *["up"] * 24, "down"], "the days")
    equal((report["outage_count"], report["open"]), (46, False), "the number of outages, and whether the month is open")
    equal([(x["name"], x["seconds"]) for x in report["outages"]],
          [("shop", 600), ("shop", 700), *((f"job {n:02}", 30 * n) for n in range(43, 6, -1)), ("shop", 800)], "the longest outages, in the order of time")
    check(not any(x["ongoing"] for x in report["outages"]), "an outage of a past month is ongoing")

    key = lab.secret(must("POST", f"{V1}/keys", {"name": "customer", "role": "viewer", "organization": "acme"})["secret"])
    equal(must("GET", f"{V1}/reports/monthly?month=2026-12", key=key), report, "the report of a customer's key")
    equal(c.api.get(f"{V1}/reports/monthly?organization=default", key=key).status, 400, "the report of another organization")
    equal(c.api.get(f"{V1}/reports/monthly?month=2026-13").status, 400, "a month that does not exist")
    equal([must("GET", f"{V1}/reports/monthly?month={month}")["outage_count"] for month in ("2020-01", "2030-01")], [0, 0], "months without data")
    steps = must("GET", f"{V1}/monitors/{ids['shop']}/history?from=2026-12-01T00:00:00Z&to=2026-12-31T23:00:00Z&step=90d")["steps"]
    equal([step["count"] for step in steps], [31 * 24 - 1] * 2, "the checks of a step that is longer than the period")


def write_busy_month(c: Coordinator, monitors: list[str], now: int) -> None:
    """31 days until NOW, with a check each minute from three regions and two outages of each monitor. The results of a whole hour are not
    rolled up yet."""
    c.stop(30)
    path = {os.path.basename(path): path for path in c.databases()}
    keys = [uuid.UUID(monitor).bytes for monitor in monitors]
    with contextlib.closing(sqlite3.connect(path["state.db"])) as db, db:
        db.execute("UPDATE span SET number = number + 1000")
        for i, key in enumerate(keys):
            spans = [(now - 31 * DAY, now, UP), *((now - ago, now - ago + 60 + i, DOWN) for ago in (17 * DAY, HOUR))]
            db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [(key, n, *span) for n, span in enumerate(spans, 1)])
    checks = [[(80 + n * n // 9) * part for part in (1000, 50, 150, 200, 500, 100)] for n in range(60)]
    phases = dict(zip(("total_us", "resolve_us", "connect_us", "tls_us", "first_byte_us", "transfer_us"), checks[0]))
    document = json.dumps({"verdict": "up", "reason": "ok", "phases": phases, "address": "192.0.2.1", "http": {"status": 200}, "detail": "x" * 400})
    with contextlib.closing(sqlite3.connect(path["results.db"])) as db, db:
        db.executemany("INSERT INTO series(monitor, region) VALUES(?, ?)", [(key, region) for key in keys for region in "abc"])
        # Only the 40 least available monitors have response times in the report. Hours and results for all would take a minute to write.
        for daily, unit, counts, n in ((0, HOUR, encode_rollup(checks), 40), (1, DAY, encode_rollup(checks * 24), len(keys))):
            db.execute("WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?) INSERT INTO rollup "
                       "SELECT id, ?, i, ? FROM (SELECT id FROM series ORDER BY id DESC LIMIT ?) CROSS JOIN n",
                       ((now - 31 * DAY) // unit, now // unit + daily, daily, counts, 3 * n))
        source, *numbers = (db.execute("INSERT INTO ident(key) VALUES(?)", (key,)).lastrowid for key in (bytes(32), *keys))
        results = ((number, now * 1000 - ago_ms) for ago_ms in range(180, 0, -1) for number in numbers[-40:])
        db.executemany("INSERT INTO result VALUES(NULL, ?, ?, ?, ?, 1, 0, 0, ?)", ((source, n, *x, document) for n, x in enumerate(results, 1)))
        db.execute("INSERT INTO received SELECT ?, max(id) FROM result", (now * 1000,))
    c.start()


@needs("idle", "slow", seconds=10)
def test_monthly_report_cost(lab: Lab) -> None:
    """The processor time of the current month's report, which grows until the end of the month. MONITORS=N changes their number."""
    c = lab.coordinator().start()
    count = int(os.environ.get("MONITORS", 600))
    c.api.must("POST", f"{V1}/organizations", {"name": "default", "time_zone": "Europe/Berlin"})
    c.api.must("POST", f"{V1}/apply", {"monitors": [{"name": f"job {n}", "heartbeat": "100d"} for n in range(count)]})
    write_busy_month(c, [m["id"] for m in c.api.items(f"{V1}/monitors")], int(time.time()))
    before = processor_s(c.process.pid)
    reports = [c.api.must("GET", f"{V1}/reports/monthly") for _ in range(3)]
    lab.bound(f"processor seconds for {count} monitors", (processor_s(c.process.pid) - before) / len(reports), at_most=1)
    equal(len(reports[0]["monitors"]), count, "the monitors")
    begins = time.gmtime(time.time() + 2 * HOUR).tm_mday == 1  # a new month may have no outages yet, and then other monitors have the lines
    check(begins or all(line["p95_us"] for line in reports[0]["lines"]), "a line has no response time")
