# SPDX-License-Identifier: MIT
"""What a user does with the history of a monitor, and a past for it to show."""
import collections
import contextlib
import datetime
import math
import os
import sqlite3
import time
import uuid

from kit.browser import Browser, press
from lab import Coordinator

HOUR, DAY = 3600, 86400
UP, DOWN, MAINTENANCE = 1, 3, 6  # of enum ledger_state


def encode_rollup(checks: list[list[int]], failed: int = 0) -> bytes:
    """The stored form (store/rollup.c) of FAILED checks and successful CHECKS, each with the microseconds of its response time and of its five phases."""
    counts = +collections.Counter({1: len(checks), 3: failed})
    for times in checks:
        for phase, us in enumerate(times):
            shift = us.bit_length() - 4
            counts[8 + 240 * phase + 8 * shift + (us >> shift)] += 1
    bits, least = "", 0
    for key, n in sorted(counts.items()):
        bits += "".join(f"{x:0{2 * x.bit_length() - 1}b}" for x in (key - least + 1, n))
        least = key + 1
    bits += "0" * (-len(bits) % 8)
    return int(bits, 2).to_bytes(len(bits) // 8, "big")


def write_past(coordinator: Coordinator, monitor: str, medians_ms: dict[str, int], spans: list[tuple[int, int, int]]) -> None:
    """Gives MONITOR 90 days of hourly roll-ups, until two days ago. In each region the median varies by a fifth around MEDIANS_MS, and the 95th
    percentile is three times that. SPANS are put into its ledger: begin and end in seconds before now, and the state. The coordinator restarts."""
    coordinator.kill()
    now, key = int(time.time()), uuid.UUID(monitor).bytes
    path = {os.path.basename(path): path for path in coordinator.databases()}
    with contextlib.closing(sqlite3.connect(path["results.db"])) as db, db:
        for region, median in medians_ms.items():
            db.execute("INSERT OR IGNORE INTO series(monitor, region) VALUES(?, ?)", (key, region))
            series, = db.execute("SELECT id FROM series WHERE monitor = ? AND region = ?", (key, region)).fetchone()
            for hour in range(now // HOUR - 90 * 24, now // HOUR - 48):
                usual = median * (1 + math.sin(hour * math.tau / 24) / 5)
                checks = [[int(usual * slower * part) for part in (1000, 50, 150, 200, 500, 100)] for slower in (0.8, 0.9, 1, 1, 1, 1.1, 1.3, 3)]
                db.execute("INSERT INTO rollup VALUES(?, 0, ?, ?)", (series, hour, encode_rollup(checks)))
    with contextlib.closing(sqlite3.connect(path["state.db"])) as db, db:
        db.execute("UPDATE span SET number = number + 1000000 WHERE monitor = ?", (key,))
        db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [(key, i + 1, now - begin, now - end, state) for i, (begin, end, state) in enumerate(spans)])
    coordinator.start()


def drawn_s(browser: Browser) -> float:
    """The length of the period that the chart shows; 0: none is drawn."""
    period = browser.run("return document.querySelector('.plot')?.dataset.drawn")
    if not period:
        return 0
    begin, end = map(datetime.datetime.fromisoformat, period.split("/"))
    return (end - begin).total_seconds()


def show_graph(browser: Browser, days: int = 7) -> str:
    """On the page of a monitor, chooses the range of 1, 7, 30 or 90 DAYS. Returns the text of the chart's legend."""
    press(browser, "24 h" if days == 1 else f"{days} d", ".history")
    browser.wait_run(f"the graph of {days} days", """const [from, to] = document.querySelector('.plot')?.dataset.drawn?.split('/') ?? [];
        return Math.round((Date.parse(to) - Date.parse(from)) / 864e5) === arguments[0]""", days)
    return browser.text(".chart-values")
