# SPDX-License-Identifier: MIT
"""Organizations and months that are over."""
import collections
import contextlib
import datetime
import http.client
import os
import sqlite3
import time
import uuid
from typing import Any

from kit.api import V1
from kit.old_state import OldState
from kit.postgresql import Postgresql
from kit.released import NOW
from kit.ui_history import DAY, HOUR, UP, encode_rollup
from lab import Coordinator, Lab, check, equal
from peers import Receiver

BEGIN, END = (int(datetime.datetime.fromisoformat(f"{month}-01T00:00+01:00").timestamp()) for month in ("2026-12", "2027-01"))  # in Berlin


class Site:
    """A coordinator on SQLite or PostgreSQL, and a receiver for the channels of its customers."""

    def __init__(self, lab: Lab, postgresql: bool = False, old: OldState | None = None) -> None:
        self.lab, self.hook, self.now = lab, Receiver(lab), old.clock.now if old else time.time
        self.server = old.server if old else Postgresql(lab).start() if postgresql else None
        store: dict[str, Any] = {"store": self.server.address, "store_password_file": self.server.password_file} if self.server else {}
        self.c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [self.hook.port]}, **(old.conf if old else store))
        self.start()

    def start(self) -> None:
        self.lab.wait_settled(self.c.start(60))

    def quorate(self, line: str, input: str = "", status: int = 0) -> str:
        done = NOW.quorate(self.lab, self.c, *line.split(), input=input)
        equal(done.returncode, status, f"quorate {line}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def ask(self, sql: str, file: str = "state.db") -> list[Any]:
        if self.server:
            return self.server.ask(sql)
        if file == "results.db":
            return self.c.ask_results(sql)
        with contextlib.closing(sqlite3.connect(os.path.join(self.c.dir, "store", file), timeout=60)) as db, db:
            return db.execute(sql).fetchall()

    def count(self, rows: str, file: str = "state.db") -> int:
        return int(self.ask(f"SELECT count(*) FROM {rows}", file)[0][0])

    def removed(self) -> list[str]:
        return [o["name"] for o in self.c.api.items(f"{V1}/organizations?removed=true")]

    def replay(self, key: str, until: str) -> str:
        """What the event stream replays to KEY, up to the first event that contains UNTIL."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.c.port, timeout=60)) as connection:
            connection.request("GET", f"{V1}/alerts/stream?last_event_id=0", headers={"Authorization": "Bearer " + key})
            response, text = connection.getresponse(), ""
            while until not in text:
                line = response.readline().decode()
                check(line, f"the stream ended before {until}")
                text += line
            return text


def write_december(c: Coordinator, incidents: dict[str, list[tuple[int, int, int]]]) -> None:
    """Each monitor was up from November to January, except in its INCIDENTS: begin, end and state. The first one needed 100 ms in its slowest
    region in December, and 2 s, with many more checks, before and after. The coordinator restarts."""
    c.stop(30)
    path = {os.path.basename(path): path for path in c.databases()}
    with contextlib.closing(sqlite3.connect(path["state.db"])) as db, db:
        db.execute("UPDATE span SET number = number + 1000")
        for monitor, spans in incidents.items():
            rows = enumerate([(BEGIN - DAY, END + DAY, UP), *spans], 1)
            db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [(uuid.UUID(monitor).bytes, n, *span) for n, span in rows])
    with contextlib.closing(sqlite3.connect(path["results.db"])) as db, db:
        for region, us in (("near", 20_000), ("far", 100_000)):
            series = db.execute("INSERT INTO series(monitor, region) VALUES(?, ?)", (uuid.UUID(next(iter(incidents))).bytes, region)).lastrowid
            rollups = collections.defaultdict(list)
            for at in range(BEGIN - DAY, END + DAY, HOUR):
                for key in ((0, at // HOUR), (1, at // DAY)):
                    rollups[key] += [[us]] if BEGIN <= at < END else [[2_000_000]] * 100
            db.executemany("INSERT INTO rollup VALUES(?, ?, ?, ?)", [(series, *key, encode_rollup(checks)) for key, checks in rollups.items()])
    c.start()
