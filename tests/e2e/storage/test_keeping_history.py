# SPDX-License-Identifier: MIT
"""The history survives backups, restores and moves between databases, and damage to it is reported. The released samples supply one of everything."""
import contextlib
import glob
import os
import shutil
import sqlite3
import time

from kit.api import V1
from kit.commands import coordinator_command
from kit.postgresql import Postgresql
from kit.released import NOW
from kit.released_objects import WRITTEN_AT, Installation, each_sample, goes_on, write_postgresql, write_sqlite
from lab import check, equal, read, wait_for, write
from needs import needs
from peers import Receiver


def past(site):
    """The hourly history, the daily history, and the raw results."""
    site.start(NOW, 600)
    api = site.coordinator.api
    since = time.strftime("%Y-%m-%dT00:00:00Z", time.gmtime(WRITTEN_AT - 86400))
    found = [api.must("GET", f"{V1}/monitors/steady/history?from={since}&step={step}")["steps"] for step in ("1h", "1d")]
    found.append(api.items(f"{V1}/monitors/steady/results"))
    site.stop()
    return found


def remove(site, pattern):
    for path in glob.glob(os.path.join(site.coordinator.dir, "store", pattern)):
        shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)


def rows(site):
    """All rows that a move has to keep. The other tables are derived, or number things in their own way."""
    store = os.path.join(site.coordinator.dir, "store")
    with contextlib.closing(sqlite3.connect(store + "/state.db")) as db:
        tables = db.execute("SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT IN ('seal', 'pulse', 'sqlite_sequence')").fetchall()
        found = {name: sorted(db.execute(f"SELECT * FROM {name}"), key=repr) for name, in tables}
    with contextlib.closing(sqlite3.connect(store + "/results.db")) as db:
        for name, sql in (("rollup", "monitor, region, daily, number, counts FROM rollup JOIN series ON id = series"),
                          ("pack", "key, from_wall_ms, to_wall_ms, last_id, n, content FROM pack JOIN ident ON ident.id = monitor")):
            found[name] = sorted(db.execute("SELECT " + sql))
    return found


@needs("released", "slow", seconds=15)
def test_backup_keeps_history(lab):
    """A backup without results has the history. A restore keeps an intact results.db, and brings the history back to a lost or damaged one."""
    def test(lab, facts):
        site = Installation(lab, facts["ports"])
        c, folder = site.coordinator, lab.file("nightly")
        results = os.path.join(c.dir, "store", "results.db")
        hours, days, raw = past(site)
        check(hours and days and raw, "the sample has a past")
        check(": 0 results" in coordinator_command(c, "backup", "--without-results", folder), "the backup has no raw results")

        remove(site, "state.db*")
        check("results.db was intact and stays" in coordinator_command(c, "restore", "--replace", folder), "what restore says")
        equal(past(site), [hours, days, raw], "the past after the loss of state.db")

        remove(site, "before-restore")
        remove(site, "results.db-*")
        with open(results, "r+b") as f:
            f.write(b"garbage" * 50)
        check("history" in coordinator_command(c, "backup", "--without-results", lab.file("later"), status=1), "a backup of a damaged history fails")
        check("whole" in coordinator_command(c, "check", lab.file("later")), "but it has the state")
        coordinator_command(c, "restore", "--replace", folder)
        equal(past(site), [hours, days, []], "the past after damage to results.db")
        check(os.path.exists(os.path.join(c.dir, "store", "before-restore", "results.db")), "the damaged file is put aside")

    each_sample(lab, "objects.tar.xz", write_sqlite, test)


@needs("netns", "root", "servers", "released", "slow", seconds=15)
def test_postgresql_round_trip(lab):
    """SQLite, PostgreSQL, and SQLite again: each row is the same, and the coordinator goes on."""
    def test(lab, facts):
        server = Postgresql(lab).start()
        site = Installation(lab, facts["ports"])
        c, sqlite = site.coordinator, site.coordinator.conf["store"]
        c.configure(store=server.address, store_password_file=server.password_file)
        coordinator_command(c, "import", sqlite)
        before = rows(site)
        check(before["pack"] and before["rollup"] and before["span"], "the sample has a past")
        c.configure(store=sqlite)
        check("state.db already exists" in coordinator_command(c, "import", server.address, status=1), "a store is not overwritten")
        remove(site, "*.db*")
        coordinator_command(c, "import", server.address)
        after = rows(site)
        for table in before:
            equal(after[table], before[table], f"the table {table}")
        check("whole" in coordinator_command(c, "check"), "check")
        goes_on(site, facts)

    each_sample(lab, "objects.tar.xz", write_sqlite, test)


@needs("netns", "root", "servers", "released", "slow", seconds=15)
def test_postgresql_way_back(lab):
    """What the released version wrote into PostgreSQL goes on in SQLite."""
    def test(lab, facts):
        server = Postgresql(lab).start()
        dump = write(os.path.join(server.folder, "dump.sql"), read(lab.file("dump.sql")), 0o644)
        server.run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-h", server.folder, "-U", "quorate", "-d", "postgres", "-f", dump)
        site = Installation(lab, facts["ports"], store_password_file=server.password_file)
        coordinator_command(site.coordinator, "import", server.address)
        goes_on(site, facts)

    each_sample(lab, "objects-postgresql.tar.xz", write_postgresql, test)


@needs("virtual")
def test_damaged_table(lab):
    """Damage that does not stop the start shows in `status`, and is sent to the channels."""
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.regions(c)
    monitor = lab.monitor(c, "shop", "http", "http://127.0.0.1:9/")
    c.stop()
    path = os.path.join(c.dir, "store", "results.db")
    with contextlib.closing(sqlite3.connect(path)) as db:
        (page,), (size,) = db.execute("SELECT rootpage FROM sqlite_schema WHERE name = 'reason'").fetchone(), db.execute("PRAGMA page_size").fetchone()
    with open(path, "r+b") as f:
        f.seek((page - 1) * size)
        f.write(b"\xff" * size)
    c.start()
    check(c.api.get(f"{V1}/monitors/{monitor}/history").status >= 500, "the history cannot be read")
    wait_for(lambda: "the table reason of results.db is damaged" in lab.cli(c, "status").stdout, "the damage in `status`", 90)
    wait_for(lambda: receiver.messages(type="coordinator.degraded", store="history"), "the notification")
