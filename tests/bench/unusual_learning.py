#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What it costs to learn the limits of alert.unusual for many monitors: `make bench T=learning` (needs root, for PostgreSQL).

The roll-ups of 14 days and three regions are written into the database. The coordinator is then started with and without the
option, and the figures are the differences of processor time and memory between these runs. No probe is connected."""
import contextlib
import os
import sqlite3
import time
from typing import Any

from coordinator import Coordinator, Lab, loop_s
from kit.postgresql import Postgresql
from lab import REGIONS, equal

V1 = "/api/v1"
MONITORS = int(os.environ.get("MONITORS") or 10000)
HOURS = 16 * 24  # covers the 14 days at any time of the day


def rollup() -> bytes:
    """An hour of 60 HTTPS checks in the format of rollup_encode(): each of the six phases is spread over eight buckets."""
    counts = [(1, 60)] + [(8 + 240 * phase + 110 + i, n) for phase in range(6) for i, n in enumerate((4, 14, 18, 12, 6, 3, 2, 1))]
    keys = [-1] + [key for key, _ in counts]
    bits = "".join(f"{x:b}".zfill(2 * x.bit_length() - 1) for before, (key, n) in zip(keys, counts) for x in (key - before, n))
    bits += "0" * (-len(bits) % 8)
    return int(bits, 2).to_bytes(len(bits) // 8)


def write_history(c: Coordinator, server: Postgresql | None, ids: list[str]) -> None:
    last = int(time.time()) // 3600 - 1
    regions = list(REGIONS.values())
    if server:  # in the order in which a coordinator writes them
        with open(os.path.join(server.folder, "ids"), "w") as f:
            f.write("\n".join(ids) + "\n")
        server.ask(f"CREATE TABLE ids(id uuid); COPY ids FROM '{server.folder}/ids'")
        for hour in range(last - HOURS, last + 1):
            server.ask(f"INSERT INTO rollup SELECT id, false, {hour}, r, '\\x{rollup().hex()}' FROM ids, unnest(ARRAY{regions}) r")
        server.ask("ANALYZE rollup")
        return
    with contextlib.closing(sqlite3.connect(c.dir + "/store/results.db")) as db, db:
        db.executemany("INSERT INTO series(monitor, region) VALUES(?, ?)", [(bytes.fromhex(i.replace("-", "")), r) for i in ids for r in regions])
        db.execute("WITH RECURSIVE h(n) AS (SELECT ? UNION ALL SELECT n + 1 FROM h WHERE n < ?) "
                   "INSERT INTO rollup SELECT id, 0, n, ? FROM series CROSS JOIN h", (last - HOURS, last, rollup()))


def register(c: Coordinator, alert: dict[str, Any]) -> None:
    for first in range(0, MONITORS, 1000):
        monitors = [{"name": f"m{i}", "http": f"https://m{i}.invalid/", "quorum": {"seats": 3}, "alert": alert}
                    for i in range(first, min(first + 1000, MONITORS))]
        c.api.must("POST", V1 + "/apply", {"monitors": monitors}, timeout=600)


def processor_s(pid: int) -> float:
    """Of a process, and of its children that still run."""
    with open(f"/proc/{pid}/stat") as stat, open(f"/proc/{pid}/task/{pid}/children") as children:
        own = sum(map(int, stat.read().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")
        return own + sum(processor_s(int(child)) for child in children.read().split())


def costs(c: Coordinator, server: Postgresql | None, last_id: str, at_least_s: float | None) -> list[float]:
    """Restarts C, and runs it until the last monitor has its limits, or else for AT_LEAST_S."""
    c.stop(60)
    began, server_s = time.monotonic(), processor_s(server.pid) if server else 0
    c.start(600)
    if at_least_s is None:
        while "not been read" in str(c.explain(last_id)["unusual"]):
            time.sleep(1)
        equal([bool(region["limit_us"]) for region in c.explain(last_id)["unusual"]], [True] * 3, "the limits")
    time.sleep(max(0, began + (at_least_s or 0) - time.monotonic()))
    with open(f"/proc/{c.pid}/statm") as statm:
        memory_mb = int(statm.read().split()[1]) * os.sysconf("SC_PAGESIZE") / 1e6
    return [time.monotonic() - began, processor_s(c.pid), loop_s(c), processor_s(server.pid) - server_s if server else 0, memory_mb]


def measure(name: str) -> None:
    with Lab() as lab:
        server = Postgresql(lab).start() if name == "PostgreSQL" else None
        c = lab.coordinator(**({"store": server.address, "store_password_file": server.password_file} if server else {})).start()
        lab.regions(c)
        for city, region in REGIONS.items():
            lab.probe(c, city, region)
        register(c, {"unusual": {}})
        ids = sorted(m["id"] for m in c.api.items(V1 + "/monitors?limit=500"))
        c.stop(60)
        write_history(c, server, ids)
        on = costs(c, server, ids[-1], None)
        register(c, {})
        off = costs(c, server, ids[-1], on[0])
        _, total_s, in_loop_s, server_s, memory_mb = (a - b for a, b in zip(on, off))
        print(f"| {name} | {total_s:.1f} s | {in_loop_s:.1f} s | {server_s:.1f} s | {memory_mb:.0f} MB |", flush=True)


if __name__ == "__main__":
    print(f"| {MONITORS:,} monitors | coordinator | of this in its loop | database server | memory |\n|---|---|---|---|---|")
    for database in os.environ.get("DATABASES", "SQLite PostgreSQL").split():
        measure(database)
