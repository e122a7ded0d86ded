# SPDX-License-Identifier: MIT
"""Reports for other periods than a month, and the file for spreadsheets, which Gnumeric opens here."""
import contextlib
import csv
import datetime
import gzip
import json
import sqlite3
import subprocess
import uuid
from xml.etree import ElementTree

from kit.api import V1
from kit.clocks import noon_of
from lab import Lab, check, equal, write
from needs import needs

DAY = datetime.date(2027, 1, 15)
HOUR = 3600


@needs(seconds=10)
def test_report_periods(lab: Lab) -> None:
    """A quarter, a year, any range and business hours are those of the organization's time zone; a wrong period is refused."""
    clock = noon_of(lab, DAY - datetime.timedelta(days=20))
    c = lab.coordinator(prefix=clock.prefix).start()
    c.api.must("POST", f"{V1}/organizations", {"name": "acme", "time_zone": "Asia/Tokyo"})
    c.api.must("POST", f"{V1}/monitors", {"name": "shop", "organization": "acme", "heartbeat": "1d"})
    c.stop()
    clock.set(clock.offset_s + 20 * 24 * HOUR)
    c.start()
    c.api.must("POST", f"{V1}/exclusions", {"organization": "acme", "from": "2027-01-08T17:00:00+09:00", "for": "2h", "reason": "power cut"})

    def report(*argv: str) -> dict:
        done = lab.cli(c, "-o", "json", "report", "availability", *argv)
        equal((done.returncode, done.stderr), (0, ""), " ".join(argv))
        return json.loads(done.stdout)["items"][0]

    for argv in (["--quarter", "2027-Q1"], ["--year", "2027"], ["--from", "2027-01-01"]):
        item = report(*argv)
        equal((item["from"], item["to"][:10], item["seconds"]["excluded"]), ("2026-12-31T15:00:00.000Z", str(DAY), 2 * HOUR), str(argv))
    item = report("--from", "2027-01-04", "--to", "2027-01-31", "--hours", "mon-fri 09:00-18:00")
    equal((item["hours"], item["seconds"]["excluded"]), ("mon-fri 09:00-18:00", HOUR), "only the first hour of the exclusion is business time")
    equal(sum(item["seconds"].values()), 10 * 9 * HOUR, "two weeks, until Friday evening in Tokyo")

    for argv, words in ((["--quarter", "4"], "2026-Q4"), (["--year", "2026", "--month", "2026-01"], "one of month"), (["--to", "2027-01-01"], "with from"),
                        (["--from", "2027-01-02", "--to", "2027-01-01"], "after from"), (["--hours", "9-5"], "mon-fri 09:00-18:00"),
                        (["--from", "2000-01-01", "--hours", "mon 09:00-10:00"], "at most 3660")):
        done = lab.cli(c, "report", "availability", *argv)
        check(done.returncode != 0 and words in done.stderr, f"{argv}: {done.stderr}")


@needs(seconds=10)
def test_report_new_monitor(lab: Lab) -> None:
    """The time before a monitor existed is in no column, except in a month that version 0.2 has sealed."""
    clock = noon_of(lab, DAY)
    c = lab.coordinator(prefix=clock.prefix).start()
    c.api.must("POST", f"{V1}/monitors", {"name": "shop", "service": "shop", "heartbeat": "90d"})
    c.api.must("POST", f"{V1}/exclusions", {"services": ["shop"], "from": "2027-01-08T00:00:00Z", "for": "2h", "reason": "before it existed"})

    def counted(by: str = "monitor") -> tuple[int, int]:
        """The hours in all columns of the CSV file, and the excluded ones."""
        row, = csv.DictReader(lab.cli(c, "report", "availability", "--month", "2027-01", "--by", by, "--csv").stdout.splitlines())
        return round(sum(int(n or 0) for name, n in row.items() if name.endswith("_seconds")) / HOUR), int(row["excluded_seconds"]) // HOUR

    equal([counted(by) for by in ("monitor", "service", "label")], [(0, 0)] * 3, "the first seconds")
    c.stop()
    clock.set(clock.offset_s + 18 * 24 * HOUR)
    c.start()
    equal(counted(), (16 * 24 + 12, 0), "from noon of 15 January")
    seal = c.api.must("POST", f"{V1}/seals", {"month": "2027-01"})
    c.stop()
    c.start()
    equal(counted(), (16 * 24 + 12, 0), "the sealed month")
    c.stop()
    with contextlib.closing(sqlite3.connect(next(path for path in c.databases() if path.endswith("state.db")))) as db, db:
        # The response has the fields that version 0.2 stored, and the store still reads documents that are not encrypted.
        changed = db.execute("UPDATE object SET document = ? WHERE id = ?", (json.dumps(seal).encode(), uuid.UUID(seal["id"]).bytes))
        equal(changed.rowcount, 1, "stored seals")
    c.start()
    equal(counted(), (31 * 24, 2), "the month with a seal as version 0.2 stores it")


@needs("spreadsheet", seconds=10)
def test_report_spreadsheet(lab: Lab) -> None:
    """A spreadsheet program shows each name as it is, and takes figures for numbers. Plain CSV has neither a mark nor formulas."""
    c = lab.coordinator().start()
    names = ["予約サイト", "0123", "1E5", "3-4", "Mar 1", "TRUE", "50%", "１２３", "=1+1", "-5", "a,b", "shop"]
    for name in names:
        c.api.must("POST", f"{V1}/monitors", {"name": name, "heartbeat": "1d"})

    def opened(*options: str) -> tuple[str, list[str]]:
        text = lab.cli(c, "report", "availability", "--csv", *options).stdout
        path, book, shown = write(lab.file("report.csv"), text), lab.file("report.gnumeric"), lab.file("shown.txt")
        subprocess.run(["ssconvert", path, book], check=True, capture_output=True)
        subprocess.run(["ssconvert", "--recalc", "-O", "separator=| quoting-mode=never charset=UTF-8", book, shown], check=True, capture_output=True)
        with gzip.open(book) as file:
            cells = ElementTree.parse(file).findall(".//{*}Cell[@Col='5']")
        equal({cell.get("ValueType") for cell in cells[1:]}, {"40"}, "the count of monitors is a number")
        with open(shown, encoding="utf-8") as lines:
            return text, [line.split("|")[1] for line in lines][1:]

    text, shown = opened("--spreadsheet")
    check(text.startswith("\ufefforganization,name,"), "the byte order mark")
    equal(sorted(shown), sorted(names), "the names in the spreadsheet")
    text, shown = opened()
    check(text.startswith("organization,name,") and '"default","0123",' in text, f"plain CSV: {text}")
    check(sorted(shown) != sorted(names), "the program changes names in plain CSV, so the test can fail")
    check("--spreadsheet has no effect" in lab.cli(c, "report", "availability", "--spreadsheet").stderr, "the option needs --csv")
