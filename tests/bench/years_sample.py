# SPDX-License-Identifier: MIT
"""The sample from which years_history.py makes years: real probes supply a result and an outage, and a real coordinator packs copies of
that result. Their times are drawn, because those of the loopback are unlike a network's, and depend on the load of the machine."""
import contextlib
import datetime
import json
import os
import random
import sqlite3
import subprocess
import sys
import time
import uuid
from collections.abc import Iterator
from typing import Any

from coordinator import INTERVAL_S  # it also makes tests/e2e importable
from lab import Coordinator, Lab, wait_for, write
from peers import Nginx, certificates, server

MONITORS, HOUR_S, DAY_S = 500, 3600, 86400
URL = "https://localhost/"
# The shortest time of each phase in µs, and the mean excess over it. Servers vary more than round trips, and more variation takes more space.
PHASES = {"resolve_us": (700, 0.3), "connect_us": (21000, 0.05), "tls_us": (24000, 0.05), "first_byte_us": (60000, 0.3), "transfer_us": (3000, 0.3)}


def enter_namespace() -> None:
    """Runs the program again in a network of its own, whose packets have the size of Ethernet's."""
    if sys.argv[1:] != ["--inside"]:
        user = [] if os.geteuid() == 0 else ["--map-root-user"]
        os.execvp("unshare", ["unshare", *user, "--net", sys.executable, sys.argv[0], "--inside"])
    subprocess.run(["ip", "link", "set", "lo", "up", "mtu", "1500", "gso_max_segs", "1"], check=True)


def start_site(lab: Lab) -> Nginx:
    """URL has a page of 100 kB, and URL + "empty" none."""
    lab.env["SSL_CERT_FILE"], *tls = certificates(lab)
    lab.env["OPENSSL_CONF"] = os.devnull
    write(lab.file("index.html"), "x" * 100000)
    site = Nginx(lab, "nginx", [server("443", f"root {lab.dir}; location /empty {{ return 200; }}", tls)])
    site.start(("127.0.0.1", 443))
    return site


@contextlib.contextmanager
def database(state_dir: str, name: str) -> Iterator[sqlite3.Connection]:
    with contextlib.closing(sqlite3.connect(f"{state_dir}/store/{name}", timeout=60)) as db, db:
        yield db


def record_outage(lab: Lab, c: Coordinator) -> None:
    """A site works, fails, is acknowledged, and recovers."""
    site, probes = start_site(lab), lab.trio(c, name_servers=["127.0.0.1"])
    monitor = lab.monitor(c, "site 0", "http", URL, expect={"follow": True})  # as in the dashboard; it adds `hops` to results
    lab.wait_state(c, monitor, "up")
    site.stop()
    (alert,) = wait_for(lambda: c.alerts(kind="down"), "the alert")
    c.api.must("POST", f"/api/v1/alerts/{alert['case']}/ack", {})
    site.start()
    wait_for(lambda: c.alerts(kind="down", state="closed"), "the recovery")
    c.api.must("DELETE", f"/api/v1/monitors/{monitor}")
    for child in *probes, site:
        child.stop()


class Sample:
    """`dir` is a state directory with the monitors, one outage, and a pack of each monitor for the hour from `begin_s`.
    `hours` and `days` are stored roll-ups of one monitor and region."""

    def __init__(self, lab: Lab) -> None:
        self.c, self.dice, self.sequence = lab.coordinator().start(), random.Random(1), 10**6
        self.dir, self.begin_s = self.c.dir, (int(time.time()) // DAY_S - 2) * DAY_S
        record_outage(lab, self.c)
        self.verdict, self.reason, document = self.c.ask_results(
            "SELECT verdict, reason, document FROM result WHERE document ->> 'verdict' = 'up' ORDER BY length(document) LIMIT 1")[0]
        self.result: dict[str, Any] = json.loads(document)
        self.c.api.must("POST", "/api/v1/apply", {"monitors": [{"name": f"site {i}", "http": f"{URL}?{i}"} for i in range(MONITORS)]})
        self.monitors = [uuid.UUID(monitor["id"]) for monitor in self.c.api.items("/api/v1/monitors")]
        self.c.stop()
        self.pack(self.monitors[:1], DAY_S)
        with database(self.dir, "results.db") as db:
            self.hours, self.days = ([counts for (counts,) in db.execute("SELECT counts FROM rollup WHERE daily = ?", (daily,))] for daily in (0, 1))
        self.pack(self.monitors, HOUR_S)

    def draw_us(self, shortest_us: int, excess: float) -> int:
        """One time in fifty is an outlier."""
        return int(shortest_us * (1 + excess * self.dice.expovariate(1) + (self.dice.random() < 0.02)))

    def document(self, monitor: uuid.UUID, sequence: int, wall_ms: int) -> str:
        phases = {name: self.draw_us(*spread) for name, spread in PHASES.items()}
        hop_us = sum(phases.values()) + self.dice.randrange(60)
        total_us = hop_us + self.dice.randrange(150, 210)
        started = datetime.datetime.fromtimestamp(wall_ms / 1000, datetime.timezone.utc).isoformat(timespec="milliseconds")
        (hop,) = self.result["hops"]
        return json.dumps({
            **self.result, "monitor": str(monitor), "sequence": sequence, "started_at": started.replace("+00:00", "Z"),
            "duration_ms": total_us // 1000, "age_ms": self.dice.randrange(1000), "loop_lag_us": self.dice.randrange(300),
            "phases": {**phases, "total_us": total_us}, "hops": [{**hop, "total_us": hop_us, "phases": phases}],
        }, separators=(",", ":"))

    def add_results(self, db: sqlite3.Connection, monitors: list[uuid.UUID], seconds: int) -> None:
        sources = [source for (source,) in db.execute("SELECT id FROM ident WHERE length(key) = 32")]
        db.executemany("INSERT OR IGNORE INTO ident(key) VALUES(?)", [(monitor.bytes,) for monitor in monitors])
        for minute_s in range(self.begin_s, self.begin_s + seconds, INTERVAL_S):
            for i in sorted(range(len(monitors)), key=lambda i: i + self.dice.uniform(0, 3)):  # checks overtake each other
                self.sequence += 1
                for source in sources:
                    wall_ms = minute_s * 1000 + i * INTERVAL_S * 1000 // len(monitors) + self.dice.randrange(4)
                    db.execute("INSERT INTO result VALUES(NULL, ?, ?, (SELECT id FROM ident WHERE key = ?), ?, ?, ?, 0, ?)", (
                        source, self.sequence, monitors[i].bytes, wall_ms, self.verdict, self.reason, self.document(monitors[i], self.sequence, wall_ms)))

    def has_packed_all(self) -> bool:
        with database(self.dir, "results.db") as db:
            return not db.execute("SELECT 1 FROM result LIMIT 1").fetchone()

    def pack(self, monitors: list[uuid.UUID], seconds: int) -> None:
        """Replaces all results with those of MONITORS for SECONDS, packed and summed up."""
        with database(self.dir, "results.db") as db:
            db.executescript("DELETE FROM result; DELETE FROM staged; DELETE FROM received; DELETE FROM pack; DELETE FROM rollup; DELETE FROM series")
            self.add_results(db, monitors, seconds)
            db.execute("INSERT INTO received SELECT ?, max(id) FROM result", ((self.begin_s + seconds) * 1000,))
        self.c.start()
        wait_for(self.has_packed_all, "the packing", 600)
        self.c.stop()
