# SPDX-License-Identifier: MIT
"""Databases of Uptime Kuma that are incomplete, out of use, or very large."""
import contextlib
import json
import os
import resource
import shutil
import sqlite3
import subprocess

from lab import BUILD, Lab, check, equal, write
from needs import needs

TABLES = """
create table monitor (id integer primary key, name, type default 'http', url default 'http://a/', hostname default 'a', parent, headers, conditions);
create table notification (id integer primary key, name, config);
create table tag (id integer primary key, name);
create table monitor_tag (id integer primary key, monitor_id, tag_id, value);
create table status_page (id integer primary key, slug, title, icon default '/icon.svg', custom_css default 'body {\n  \n}\n');
create table "group" (id integer primary key, name, public default 1, status_page_id default 1);
create table monitor_group (id integer primary key, monitor_id default 1, group_id);
"""
SHOP = "insert into monitor (name) values ('shop');"
PAGE = """insert into status_page (slug, title) values ('shop', 'Shop'); insert into "group" (name) values ('Web');
    insert into monitor_group (group_id) values (1);"""


def convert(path: str, status: int = 0) -> str:
    """The messages and the report, without line breaks. Quadratic work on the large inputs exceeds the limit of processor time."""
    done = subprocess.run([os.path.join(BUILD, "quorate"), "import", "uptime-kuma", "--all", path], capture_output=True, text=True, timeout=300,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (20, 20)))
    equal(done.returncode, status, f"the import of {path}: {done.stderr[:500]}")
    return " ".join(done.stderr.split())


@needs(seconds=1)
def test_import_kuma_files(lab: Lab) -> None:
    """The import says what to do if the write-ahead log is missing, or if Uptime Kuma uses MariaDB."""
    path, copy, advice = lab.file("kuma.db"), lab.file("copy.db"), "stop Uptime Kuma and copy the database again"
    with contextlib.closing(sqlite3.connect(path)) as db:
        db.executescript("pragma journal_mode = wal;" + TABLES + SHOP + PAGE)
        report = convert(path)
        check(advice not in report, "a database with its log is complete")
        check("icon" not in report and "custom_css" not in report, f"the defaults of a status page are no loss: {report}")
        check(advice in convert(shutil.copy(path, copy), 2), "a copy without any table")
        db.executescript("pragma wal_checkpoint; insert into monitor (name) values ('newest')")
        check(advice in convert(shutil.copy(path, copy)), "a copy without the newest monitor")
        db.execute("pragma journal_mode = delete")
    check(advice not in convert(path), "a database that has no log")
    write(lab.file("db-config.json"), '{"type": "sqlite"}')
    check("MariaDB" not in convert(path), "the configuration for SQLite")
    write(lab.file("db-config.json"), '{"type": "mariadb"}')
    check("may be out of date" in convert(path), "a database from before the change to MariaDB")


@needs("slow", seconds=5)
def test_import_kuma_large(lab: Lab) -> None:
    """Many groups, and values of several megabytes, take linear time."""
    many, size = range(2, 20002), 8 << 20
    cases: dict[str, tuple[str, list[tuple[object, ...]]]] = {
        "groups": ("insert into monitor (id, name, type, parent) values (?, ?, 'group', ?)", [(i, f"g{i}", i - 1) for i in many]),
        "sections": ('insert into "group" (id, name) values (?, ?)', [(i, f"g{i}") for i in many]),
        "title": ("update status_page set title = ?", [("a=b " * (size // 4),)]),
        "name": ("update monitor set name = ?", [("a b" * (size // 3),)]),
        "headers": ("update monitor set headers = ?", [(json.dumps({f"h{i}": "v" for i in range(size // 32)}),)]),
        "conditions": ("update monitor set type = 'dns', conditions = ?", [(json.dumps([{"operator": "equals", "value": "a" * 20}] * (size // 55)),)]),
        "tags": ("insert into monitor_tag (monitor_id, tag_id, value) values (1, 1, ?)", [("x" * 400,) for _ in many]),
        "settings": ("insert into notification (name, config) values ('chat', ?)",
                     [(json.dumps({"type": "slack", "slackwebhookURL": "https://127.0.0.1/chat", **{f"k{i}": 1 for i in range(size // 12)}}),)])}
    for name, (statement, rows) in cases.items():
        with contextlib.closing(sqlite3.connect(lab.file(f"{name}.db"))) as db:
            db.executescript(TABLES + SHOP + PAGE)
            db.executemany(statement, rows)
            db.commit()
        convert(lab.file(f"{name}.db"))
