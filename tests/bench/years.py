#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What one and five years of history cost: `make bench T=years`. With PREVIOUS=DIR, the programs in DIR run beside ours.

Each coordinator gets a copy of a directory of years_history.py, and has no probes. Starts are measured in turns. The integrity checks
and the backups run side by side, since they mostly wait, so only processor time is reported. BENCH=quick omits both."""
import contextlib
import ctypes
import glob
import json
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import previous
from coordinator import seconds_of  # it also makes tests/e2e importable
from lab import BUILD, Child, Lab, equal, read, wait_for
from page import machine, pretty
from years_history import AGES, directory
from years_sample import URL, database, enter_namespace, start_site

STARTS, LIMIT_S = 5, 1800
START, VERIFIER, BACKUP = "start, s", "daily integrity check, s", "nightly backup, s"
BACKUP_SIZE = "one nightly backup, MB"
NOISE = {START: 0.05, VERIFIER: 2.0, BACKUP: 2.0, BACKUP_SIZE: 1.0}
Figures = dict[str, dict[str, float]]  # by row and column


def size_mb(pattern: str) -> float:
    return sum(os.path.getsize(path) for path in glob.glob(pattern, recursive=True)) / 1e6


def process_seconds(pid: int) -> float:
    """Unlike seconds_of(), this includes threads that have ended."""
    clock = ctypes.c_int()
    equal(ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)), 0, "clock_getcpuclockid()")
    return time.clock_gettime(clock.value)


class Installation:
    def __init__(self, lab: Lab, name: str, programs: str, age: str) -> None:
        self.lab, self.age = lab, age
        self.c = lab.coordinator(name=f"{name}-{AGES[age]}")
        self.c.argv[0] = os.path.join(programs, "quorate-coordinator")
        shutil.copytree(directory(AGES[age]), self.c.dir, dirs_exist_ok=True)
        self.costs: dict[str, float] = {}

    def start_s(self) -> float:
        """Processor time until the coordinator notifies systemd that it is ready."""
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind("\0" + self.c.name)
            manager.settimeout(LIMIT_S)
            self.c.env["NOTIFY_SOCKET"] = "@" + self.c.name
            Child.start(self.c)
            equal(manager.recv(4096).split()[0], b"READY=1", "the first notification")
            seconds = process_seconds(self.c.pid)
            equal(self.c.stop(), 0, "the exit code")
        del self.c.env["NOTIFY_SOCKET"]
        return seconds

    def threads(self) -> set[int]:
        return set(map(int, os.listdir(f"/proc/{self.c.pid}/task")))

    def measure_verifier(self) -> None:
        """Of the threads that begin after the start, only the verifier takes a second of processor time."""
        permanent = self.threads()
        spent: dict[int, float] = {}

        def has_ended() -> bool:
            running = self.threads() - permanent
            for thread in running:
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    spent[thread] = seconds_of(self.c.pid, thread)
            return any(seconds > 1 and thread not in running for thread, seconds in spent.items())

        wait_for(has_ended, "the end of the verifier", LIMIT_S)
        self.costs[VERIFIER] = max(spent.values())
        time.sleep(6)  # Damage would have ended the pass early. It is reported within five seconds.
        equal(self.c.status()["store"]["history_problem"], None, "damage")

    def measure_backup(self) -> None:
        folder = self.lab.file(self.c.name + "-backups")
        os.mkdir(folder, 0o700)
        argv = [self.c.argv[0], "backup", "-c", self.c.path, "--keep", "7", "--without-results", folder]
        backup = Child(self.lab, self.c.name + "-backup", argv).start()
        _, status, usage = os.wait4(backup.pid, 0)
        equal(status, 0, f"the status of the backup ({backup.text()})")
        self.costs.update({BACKUP: usage.ru_utime + usage.ru_stime, BACKUP_SIZE: size_mb(f"{folder}/**")})
        shutil.rmtree(folder)

    def measure_day(self) -> None:
        self.c.start(LIMIT_S)
        with ThreadPoolExecutor() as pool:
            verifier = pool.submit(self.measure_verifier)
            self.measure_backup()
            verifier.result()
        self.c.stop()

    def sizes(self) -> dict[str, float]:
        with database(self.c.dir, "results.db") as db:
            packs, index, rollups = (db.execute("SELECT pgsize FROM dbstat('main', 1) WHERE name = ?", (name,)).fetchone()[0]
                                     for name in ("pack", "pack_monitor", "rollup"))
            (results,) = db.execute("SELECT sum(n) FROM pack").fetchone()
        return {"both databases, MB": size_mb(f"{self.c.dir}/store/*.db"), "… a week of results": (packs + index) / 1e6,
                "… hourly and daily history": rollups / 1e6, "… alerts, events and other state": size_mb(f"{self.c.dir}/store/state.db"),
                "a packed result, bytes": (packs + index) / results}


def loopback_bytes() -> int:
    return int(read("/proc/net/dev").split("lo:")[1].split()[0])


def measure_traffic(lab: Lab) -> Figures:
    """The packets of one check, in both directions. Nothing else uses the network yet."""
    site, rows = start_site(lab), {}
    for row, url in ("empty", URL + "empty"), ("100 kB", URL):
        before = loopback_bytes()
        subprocess.run([f"{BUILD}/quorate-probe", "check", "--allow", "127.0.0.0/8", url], env=lab.env, stdout=subprocess.DEVNULL, check=True)
        rows[row] = {"kB per check": (loopback_bytes() - before) / 1000}
    site.stop()
    return rows


def measure(installations: list[Installation]) -> None:
    os.sync()  # writing the copies would slow the first starts
    rounds = [[one.start_s() for one in installations] for _ in range(STARTS)]
    for one, seconds in zip(installations, zip(*rounds)):
        one.costs[START] = statistics.median(seconds)
    if os.environ.get("BENCH") != "quick":
        with ThreadPoolExecutor(len(installations)) as pool:
            list(pool.map(Installation.measure_day, installations))


def report(table: str, rows: Figures) -> None:
    print(f"  {table:36}" + "".join(f"{column:>14}" for column in next(iter(rows.values()))))
    for row, cells in rows.items():
        print(f"  {row:36}" + "".join(f"{pretty(cell):>14}" for cell in cells.values()), flush=True)
    if os.environ.get("FIGURES"):
        print("figures: " + json.dumps({"table": table, "rows": rows}))


def costs_of(installations: list[Installation]) -> dict[str, float]:
    return {f"{one.age}: {row}": cost for one in installations for row, cost in one.costs.items()}


def main() -> None:
    enter_namespace()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the programs are stopped
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}", flush=True)
    older = previous.directory()
    # A lab that is not kept would copy all databases after a failure.
    with tempfile.TemporaryDirectory(prefix="quorate-", dir="/var/tmp") as folder, Lab(folder, keep=True) as lab:
        report("traffic", measure_traffic(lab))
        ours = [Installation(lab, "ours", BUILD, age) for age in AGES]
        theirs = [Installation(lab, "previous", older, age) for age in AGES] if older else []
        measure(ours + theirs)
        rows: Figures = {}
        for one in ours:
            for row, value in {**one.costs, **one.sizes()}.items():
                rows.setdefault(row, {})[one.age] = value
    report("years", rows)
    if theirs:
        previous.compare(costs_of(ours), costs_of(theirs), {f"{one.age}: {row}": NOISE[row] for one in ours for row in one.costs})


if __name__ == "__main__":
    main()
