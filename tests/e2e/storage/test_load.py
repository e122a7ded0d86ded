# SPDX-License-Identifier: MIT
"""Very many monitors, and what goes wrong in the life of a coordinator. Played probes keep the books."""
import json
import os
import sqlite3
import sys
import time
from collections.abc import Iterator
from typing import Any

from kit.coordinators import leave_free, small_disk
from lab import ROOT, Coordinator, Lab, check, read, wait_for, write
from needs import needs

sys.path.insert(0, os.path.join(ROOT, "tests/bench"))

DISK_MB = 6000
Ranges = list[tuple[int, int]]


def stored_of(database: str, source: bytes) -> Ranges:
    """The numbers of the results that the history has of one boot of a probe, as ranges without gaps."""
    db = sqlite3.connect(f"file:{database}?mode=ro", uri=True)
    row = db.execute("SELECT id FROM ident WHERE key = ?", (source,)).fetchone()
    if not row:
        return []
    packed = db.execute("SELECT first, last FROM packed WHERE source = ?", row).fetchall()
    single = [(n, n) for n, in db.execute("SELECT sequence FROM result WHERE source = ?", row)]
    together: Ranges = []
    for first, last in sorted(packed + single):
        if together and first <= together[-1][1] + 1:
            together[-1] = (together[-1][0], max(last, together[-1][1]))
        else:
            together.append((first, last))
    return together


def missing(acknowledged: Ranges, stored: Ranges) -> Iterator[tuple[int, int]]:
    """What was acknowledged and is not stored. A full disk removes the oldest results: they are not missing."""
    oldest = stored[0][0] if stored else sys.maxsize
    for first, last in acknowledged:
        at = max(first, oldest)
        for begin, end in stored:
            if end >= at and begin <= last:
                if begin > at:
                    yield at, begin - 1
                at = end + 1
        if at <= last:
            yield at, last


def books(log: str) -> Iterator[dict[str, Any]]:
    """What the probes wrote down when they ended."""
    for line in log.splitlines():
        if line.startswith('{"probe"'):
            yield json.loads(line)


def check_books(coordinator: Coordinator, log: str) -> tuple[int, int]:
    """How many results were acknowledged, and how many of these a full disk has removed."""
    ids = {p["name"]: p["id"] for p in coordinator.api.items("/api/v1/probes")}
    coordinator.stop(120)
    all_of_them = removed = 0
    for book in books(log):
        source = bytes.fromhex((ids[book["probe"]] + book["boot"]).replace("-", ""))
        acknowledged = [(first, last) for first, last in book["stored"]]
        stored = stored_of(os.path.join(coordinator.dir, "store/results.db"), source)
        lost = list(missing(acknowledged, stored))
        check(not lost, f"{book['probe']}: acknowledged, and not stored: {lost[:5]}")
        n = sum(last - first + 1 for first, last in acknowledged)
        oldest = stored[0][0] if stored else sys.maxsize
        removed += sum(min(last, oldest - 1) - first + 1 for first, last in acknowledged if first < oldest)
        all_of_them += n
    return all_of_them, removed


@needs("netns", "played_probes", "by_name", limit=6000)
def test_load_with_faults(lab: Lab) -> None:
    """100,000 monitors for ten minutes, while the disk fills up, half of the probes leave and return, and the coordinator is killed and restarted:
    each result that was acknowledged is in the history (MONITORS, SECONDS: others)."""
    from coordinator import Bench, Played
    monitors, seconds = int(os.environ.get("MONITORS") or 100000), int(os.environ.get("SECONDS") or 600)
    folder = small_disk(lab, DISK_MB)
    bench = Bench(lab, monitors)
    bench.add_monitors()
    names = read(bench.probes).splitlines(keepends=True)
    halves = [write(lab.file(f"half-{i}"), "".join(names[i::2]), 0o600) for i in range(2)]
    stay, leave = (Played(lab, bench.c, half, 60000) for half in halves)
    wait_for(lambda: stay.told()["assigned"] + leave.told()["assigned"] >= 3 * monitors, "all orders", 300)

    def leave_and_return() -> None:
        leave.stop(60)
        time.sleep(seconds / 20)
        with open(halves[1]) as file:
            leave.start(stdin=file)

    def fill_the_disk() -> None:
        leave_free(folder, 2)
        time.sleep(seconds / 20)
        os.unlink(os.path.join(folder, "hog"))

    def crash() -> None:
        bench.c.kill()
        bench.c.start(120)

    def restart() -> None:
        bench.c.stop(120)
        bench.c.start(120)

    faults, began = [fill_the_disk, leave_and_return, crash, leave_and_return, restart], time.monotonic()
    for i, fault in enumerate(faults):
        time.sleep(max(0.0, began + (i + 1) * seconds / (len(faults) + 1) - time.monotonic()))
        print(f"    after {time.monotonic() - began:.0f} s: {fault.__name__}", flush=True)
        fault()
    time.sleep(max(0.0, began + seconds - time.monotonic()))
    for played in (stay, leave):
        played.stop(60)
    acknowledged, removed = check_books(bench.c, stay.text() + leave.text())
    check(acknowledged > monitors * 3 * seconds / 60 / 2, f"{acknowledged} results were acknowledged")
    print(f"    {acknowledged:,} results were acknowledged, none is missing; the full disk removed {removed:,} of the oldest")
