#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Writes the state directories that years.py measures into build/years/, unless they are there: `make bench-years-history`.

They repeat the rows of years_sample.py, in the order of time. Sizes and structure are those of real use, but the times inside
packs and documents are those of the sample, so the directories are of no use for queries."""
import os
import random
import shutil
import sqlite3
import time

from years_sample import DAY_S, HOUR_S, Sample, database, enter_namespace  # it also makes tests/e2e importable
from kit.past_outages import PastOutages
from lab import BUILD, Lab

AGES = {"one year": 365, "five years": 5 * 365}  # in days
OUTAGES_PER_DAY, OUTAGE_S, DAYS_PER_RESTART = 41, 300, 30
RESULT_DAYS, HOURLY_DAYS = 7, 400  # the coordinator's retention
LEDGER_UP, LEDGER_DOWN = 1, 3
FRESH_S = 3 * DAY_S  # the coordinator would delete too much of an older history
FAST = "PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -200000"


def directory(days: int) -> str:
    return os.path.join(BUILD, "years", str(days))


class Ledgers:
    def __init__(self, db: sqlite3.Connection, since_s: int) -> None:
        self.db, self.since_s = db, since_s
        self.last: dict[bytes, tuple[int, int]] = {}  # the number and the end of each monitor's last span
        db.execute("DELETE FROM span")

    def extend(self, monitor: bytes, to_s: int, state: int, case: str | None = None) -> None:
        number, from_s = self.last.get(monitor, (0, self.since_s))
        self.db.execute("INSERT INTO span VALUES(?, ?, ?, ?, ?, ?)", (monitor, number + 1, from_s, to_s, state, case))
        self.last[monitor] = number + 1, to_s


def add_outages(db: sqlite3.Connection, sample: Sample, days: range) -> None:
    past, ledgers, dice = PastOutages(db), Ledgers(db, days[0] * DAY_S), random.Random(1)
    for day in days:
        for i, monitor in enumerate(dice.sample(sample.monitors, OUTAGES_PER_DAY)):
            at_s = day * DAY_S + i * DAY_S // OUTAGES_PER_DAY
            ledgers.extend(monitor.bytes, at_s, LEDGER_UP)
            ledgers.extend(monitor.bytes, at_s + OUTAGE_S, LEDGER_DOWN, past.add(str(monitor), at_s * 1000))
        if (days[-1] - day) % DAYS_PER_RESTART == 0:
            for monitor in sample.monitors:
                ledgers.extend(monitor.bytes, (day + 1) * DAY_S, LEDGER_UP)


def add_rollups(db: sqlite3.Connection, sample: Sample, days: range) -> None:
    db.executescript("DELETE FROM rollup; CREATE TEMP TABLE hour(number, counts)")
    db.executemany("INSERT INTO hour VALUES(?, ?)", enumerate(sample.hours[:24]))
    for day in days:
        if day in days[-HOURLY_DAYS:]:
            db.execute("INSERT INTO rollup SELECT id, 0, 24 * ? + number, counts FROM series CROSS JOIN hour", (day,))
        db.execute("INSERT INTO rollup SELECT id, 1, ?, ? FROM series", (day, sample.days[day % len(sample.days)]))
    db.execute("UPDATE roll SET bytes = (SELECT pgsize FROM dbstat('main', 1) WHERE name = 'rollup')")


def add_packs(db: sqlite3.Connection, sample: Sample, days: range) -> None:
    db.executescript("CREATE TEMP TABLE sample AS SELECT * FROM pack; DELETE FROM pack")
    for hour_s in range(days[-RESULT_DAYS] * DAY_S, days.stop * DAY_S, HOUR_S):
        db.execute("INSERT INTO pack SELECT NULL, monitor, from_wall_ms + :shift, to_wall_ms + :shift, last_id, n, content FROM sample",
                   {"shift": (hour_s - sample.begin_s) * 1000})


def generate(sample: Sample, age_days: int) -> None:
    today, partial = int(time.time()) // DAY_S, directory(age_days) + ".partial"
    for old in partial, directory(age_days):
        shutil.rmtree(old, ignore_errors=True)
    shutil.copytree(sample.dir, partial, ignore=shutil.ignore_patterns("*.sock"))
    for name, add in ("state.db", add_outages), ("results.db", add_rollups), ("results.db", add_packs):
        with database(partial, name) as db:
            db.executescript(FAST)
            add(db, sample, range(today - age_days, today))
            db.executescript("PRAGMA journal_mode = WAL")
    os.rename(partial, directory(age_days))


def main() -> None:
    if all(os.path.exists(path) and time.time() - os.path.getmtime(path) < FRESH_S for path in map(directory, AGES.values())):
        return
    enter_namespace()
    with Lab() as lab:
        sample = Sample(lab)
        for age, days in AGES.items():
            print(f"  {age} of history: {directory(days)}", flush=True)
            generate(sample, days)


if __name__ == "__main__":
    main()
