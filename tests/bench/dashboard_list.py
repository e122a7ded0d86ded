#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""The list of 10,000 monitors in Chromium: `make bench T=dashboard`, and MONITORS= for another number.

Simulated probes send the results, and each monitor has a ledger of 30 days with an outage in each week. Times are by the clock, from
the navigation or click until the frame that shows the result. The exit status is 1 if a limit is exceeded."""
import os
import sqlite3
import statistics
import sys
import time
import uuid

from coordinator import SEATS, Bench, Lab, wait_for  # it also makes tests/e2e importable
from kit.browser import Browser
from kit.dashboard import log_in

DAY, UP, DOWN = 86400, 1, 3
ROUNDS, USABLE_S, SORT_S, TURN_MS = 5, 1.0, 0.5, 100
HAS_FIGURES = "document.querySelector('.monitors[aria-busy=false] .l-day svg')"


def write_ledgers(b: Bench) -> None:
    ids = [m["id"] for m in b.c.api.must("GET", "/api/v1/overview")["monitors"]]
    b.c.stop(60)
    now, rows = int(time.time()), []
    for i, monitor in enumerate(ids):
        outages = [now - days * DAY + i % DAY // 2 for days in (29, 22, 15, 8, 1)]
        edges = [now - 31 * DAY, *(at for began in outages for at in (began, began + 60 + i % 900)), now]
        rows += [(uuid.UUID(monitor).bytes, n + 1, edges[n], edges[n + 1], DOWN if n % 2 else UP) for n in range(len(edges) - 1)]
    with sqlite3.connect(next(path for path in b.c.databases() if path.endswith("state.db"))) as db:
        db.execute("DELETE FROM span")
        db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", rows)
    db.close()
    b.c.start(120)


def seconds_until(browser: Browser, condition: str, action: str = "") -> float:
    """Since the script ACTION; without one, since the navigation."""
    return float(browser.run(f"""const began = {'performance.now()' if action else 0}; {action};
        return new Promise((done) => {{
            const frame = () => requestAnimationFrame(() => setTimeout({condition} ? () => done((performance.now() - began) / 1000) : frame));
            frame() }})"""))


def seconds_to_sort(browser: Browser, column: str) -> float:
    return seconds_until(browser, f"{HAS_FIGURES} && document.querySelector('.l-{column}[aria-sort]')",
                         f"document.querySelector('thead .l-{column} button').click()")


def main() -> None:
    with Lab() as lab:
        b = Bench(lab, int(os.environ.get("MONITORS") or 10000))
        b.add_monitors()
        write_ledgers(b)
        b.turns.take_longest_ms()  # those of the setup do not count
        played = b.join()
        wait_for(lambda: played.told()["stored"] >= b.monitors * SEATS, "a result from each seat", 300)
        browser = Browser(lab, latency_ms=0)
        browser.call("POST", f"{browser.session}/timeouts", {"script": 100000})
        log_in(lab, b.c, browser)
        b.turns.take_longest_ms()
        times = []
        for _ in range(ROUNDS):
            browser.open(f"http://127.0.0.1:{b.c.port}/?sort=name")
            times.append(seconds_until(browser, HAS_FIGURES))
        usable_s = statistics.median(times)
        b.tell("open the list, until its rows have their figures", f"{usable_s:.2f} s")
        # Each of these columns needs other figures than the one before it, so every click makes its request again.
        # The columns of the regions replace that of the response time if both do not fit.
        columns = ("state", "response" if browser.run("return Boolean(document.querySelector('thead .l-response'))") else "region", "availability")
        sorts = [[seconds_to_sort(browser, column) for column in columns] for _ in range(ROUNDS)]
        sort_s = [statistics.median(of_column) for of_column in zip(*sorts)]
        for column, took in zip(columns, sort_s):
            b.tell(f"sort by {column}", f"{took:.2f} s")
        last = f"document.querySelector('[aria-rowindex=\"{b.monitors + 1}\"] .l-day svg')"
        b.tell("scroll to the end, until its rows have their figures", f"{seconds_until(browser, last, 'scrollTo(0, 1e9)'):.2f} s")
        took = seconds_until(browser, "document.querySelector('.bulk')", "document.querySelector('thead input').click()")
        b.tell("select all", f"{took:.2f} s")
        turn_ms = b.turns.take_longest_ms()
        b.tell("longest turn of the coordinator's loop meanwhile", f"{turn_ms:.0f} ms")
    if usable_s > USABLE_S or max(sort_s) > SORT_S or turn_ms > TURN_MS:
        sys.exit(f"bench: the list has to be usable within {USABLE_S} s, sorting may take {SORT_S} s, and a turn may take {TURN_MS} ms")


if __name__ == "__main__":
    main()
