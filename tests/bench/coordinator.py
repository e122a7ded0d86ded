#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What a coordinator with many monitors costs: `make bench T=coordinator`, and MONITORS=100000 for another number than 1,000.

One coordinator on SQLite has the monitors, each with three seats and a result every 60 s from each of them. Played probes
(played_probes.c) send the results. What has to be fast is measured in processor time of the coordinator's loop, which does
not depend on other load of the machine: a turn of the loop (preload/turns.c), or how long the loop worked on other things
until it gave an answer. Clocks only give the times in brackets.

With PREVIOUS=DIR, the coordinator in DIR runs beside ours, and the run fails if ours is clearly worse."""
import http.client
import json
import mmap
import os
import signal
import statistics
import struct
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import previous
from page import machine

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, "tests/e2e"))
from lab import BUILD, Child, Coordinator, Lab, wait_for, write  # noqa: E402

SEATS, INTERVAL_S, REGIONS = 3, 60, 4
NO_LIMIT = {"results": 1000000, "messages": 1000000, "bytes": 1000000000}
MANY = 1000000


def programs(name: str) -> str:
    return os.path.join(BUILD, "tests/bench", name)


def seconds_of(pid: int, task: int | None = None) -> float:
    """Processor time of a program, or of one of its threads."""
    tasks = [task] if task else [int(name) for name in os.listdir(f"/proc/{pid}/task")]
    spent = 0
    for one in tasks:
        with open(f"/proc/{pid}/task/{one}/schedstat") as file:
            spent += int(file.read().split()[0])
    return spent / 1e9


def loop_s(c: Coordinator) -> float:
    return seconds_of(c.pid, c.pid)


def memory_mb(pid: int, what: str = "VmRSS") -> float:
    with open(f"/proc/{pid}/status") as file:
        return next(int(line.split()[1]) / 1024 for line in file if line.startswith(what))


def rounded(seconds: float) -> str:
    """Two significant digits, and no exponent from 100 s on."""
    return f"{seconds:.2g}" if seconds < 99 else f"{seconds:.0f}"


def show(what: str, text: str) -> None:
    print(f"  {what:76} {text}", flush=True)


class Turns:
    """The turns of the coordinator's loop, which preload/turns.c writes down."""

    def __init__(self, path: str) -> None:
        write(path, "\0" * 24)
        with open(path, "r+b") as file:
            self.at = mmap.mmap(file.fileno(), 24)

    def take_longest_ms(self) -> float:
        """Since the last call."""
        longest_us = struct.unpack_from("q", self.at, 8)[0]
        struct.pack_into("q", self.at, 8, 0)
        return longest_us / 1000


class Played(Child):
    """All probes, as one program. INTERVAL_MS 0: as many results as the coordinator takes."""

    def __init__(self, lab: Lab, c: Coordinator, probes: str, interval_ms: int) -> None:
        super().__init__(lab, f"played-{os.path.basename(probes)}-{interval_ms}", [programs("played_probes"), c.conf["link"]["report"], c.conf["link"]["orders"], str(interval_ms)])
        with open(probes) as file:
            self.start(stdin=file)

    def told(self) -> dict[str, int]:
        lines = [line for line in self.text().splitlines() if line.startswith("{") and line.endswith("}")]
        return json.loads(lines[-1]) if lines else dict.fromkeys(("assigned", "complete", "stored", "seen", "sent", "other"), 0)


class Reader:
    """One client that asks the API for little, again and again, while something else goes on. An answer has taken as long as the
    loop has worked meanwhile."""

    def __init__(self, c: Coordinator) -> None:
        self.c, self.times_ms, self.ends = c, [], False  # type: Coordinator, list[float], bool
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", self.c.port, timeout=60)
        while not self.ends:
            began = loop_s(self.c)
            connection.request("GET", "/api/v1/regions", headers={"Authorization": f"Bearer {self.c.api.key}"})
            connection.getresponse().read()
            self.times_ms.append((loop_s(self.c) - began) * 1000)
            time.sleep(0.005)

    def p99_ms(self) -> float:
        self.ends = True
        self.thread.join()
        return statistics.quantiles(self.times_ms, n=100)[98]


def register_probes(lab: Lab, c: Coordinator, path: str, n: int) -> None:
    """Writes the file that Played reads to PATH."""
    for i in range(REGIONS):
        c.api.must("POST", "/api/v1/regions", {"name": f"region-{i}"})
    made = [c.api.must("POST", "/api/v1/probes", {"name": f"probe-{i}", "region": f"region-{i % REGIONS}"}) for i in range(n)]
    write(path, "".join(f"probe-{i} {lab.secret(one['token'])}\n" for i, one in enumerate(made)), 0o600)


class Bench:
    def __init__(self, lab: Lab, monitors: int, release: str | None = None, **conf: Any) -> None:
        """RELEASE is a directory with another coordinator than that of this build."""
        self.lab, self.monitors, self.release = lab, monitors, release
        self.turns = Turns(lab.file("turns"))
        self.figures: dict[str, str] = {}
        self.longest_turn = (0.0, "")  # milliseconds, and during what
        self.c = lab.coordinator(limits=NO_LIMIT, per_target=MANY, **conf)
        self.c.argv[0] = os.path.join(release or BUILD, "quorate-coordinator")
        self.c.env.update(LD_PRELOAD=programs("turns.so"), TURNS_FILE=lab.file("turns"))
        self.c.start(60)
        self.probes = lab.file("probes")
        register_probes(lab, self.c, self.probes, max(8, monitors * SEATS // 40000))

    def tell(self, what: str, text: str) -> None:
        self.figures[what] = text
        if not self.release:
            show(what, text)

    def cpu_s(self) -> float:
        return seconds_of(self.c.pid)

    def tell_time(self, what: str, loop: float, began: float) -> None:
        self.tell(what, f"{rounded(loop)} s ({rounded(time.monotonic() - began)} s)")

    def tell_longest_turn(self, during: str) -> None:
        ms = self.turns.take_longest_ms()
        self.longest_turn = max(self.longest_turn, (ms, during))
        self.tell(f"longest turn of the loop: {during}", f"{ms:.0f} ms" if ms >= 1 else "< 1 ms")

    def add_monitors(self) -> None:
        """By `quorate apply`, as people do. A newer command line would create nothing at an older coordinator."""
        step = 5000
        for first in range(0, self.monitors, step):
            all_of_them = [{"name": f"monitor {i}", "type": "http", "target": f"http://host-{i}.example.com/", "interval": f"{INTERVAL_S}s",
                            "quorum": {"seats": SEATS}} for i in range(first, min(first + step, self.monitors))]
            path = write(self.lab.file("monitors.json"), json.dumps({"monitors": all_of_them}))
            done = self.lab.cli(self.c, "apply", "-f", path, timeout=600, executable=os.path.join(self.release or BUILD, "quorate"))
            if done.returncode:
                sys.exit("bench: apply: " + done.stderr[-1000:])

    def one_more(self) -> None:
        """What a single new monitor costs beside all the others."""
        costs_ms = []
        for i in range(9):
            before = loop_s(self.c)
            self.c.api.must("POST", "/api/v1/monitors", {"name": f"one more {i}", "type": "tcp", "target": f"more-{i}.example.com:80",
                                                         "quorum": {"seats": SEATS}}, timeout=60)
            costs_ms.append((loop_s(self.c) - before) * 1000)
        self.tell("add one monitor", f"{statistics.median(costs_ms):.1f} ms")
        self.tell_longest_turn("adding monitors")

    def restart(self) -> None:
        self.c.stop(60)
        began = time.monotonic()
        self.c.start(120)
        self.tell_time("restart, until the API responds", loop_s(self.c), began)
        self.turns.take_longest_ms()

    def join(self) -> Played:
        began, spent, seats = time.monotonic(), loop_s(self.c), self.monitors * SEATS
        played = Played(self.lab, self.c, self.probes, INTERVAL_S * 1000)
        wait_for(lambda: played.told()["assigned"] >= seats, "all orders", 300)
        self.tell_time("probes join, until they have all their orders", loop_s(self.c) - spent, began)
        self.tell_longest_turn("probes join")
        return played

    def steady(self, intervals: int) -> None:
        """The cost of scheduled results alone: whole intervals, without requests to the API. Call it after await_all_results()."""
        began, spent = time.monotonic(), self.cpu_s()
        time.sleep(intervals * INTERVAL_S)
        self.tell("share of one processor", f"{100 * (self.cpu_s() - spent) / (time.monotonic() - began):.1f} %")
        self.tell("memory", f"{memory_mb(self.c.pid):.0f} MB")
        self.tell_longest_turn("results of each minute")

    def poll(self, seconds: float) -> None:
        reader = Reader(self.c)
        time.sleep(seconds)
        self.tell("API latency with scheduled results, 99th percentile", f"{reader.p99_ms():.1f} ms")
        self.tell_longest_turn("first results")

    def await_all_results(self, played: Played) -> None:
        """The newest result of each seat stays in memory."""
        wait_for(lambda: played.told()["stored"] >= self.monitors * SEATS, "a result from each seat", 300)
        self.tell("memory with a result from each seat", f"{memory_mb(self.c.pid):.0f} MB")

    def scrape(self) -> None:
        began, spent = time.monotonic(), loop_s(self.c)
        answer = self.c.api.call("GET", "/metrics", timeout=300)
        if answer.status != 200:
            sys.exit(f"bench: /metrics: {answer.status}")
        self.tell_time("GET /metrics", loop_s(self.c) - spent, began)
        self.tell_longest_turn("/metrics")

    def outage(self, played: Played, mutes: bool = True) -> None:
        """All monitors go down at once, and come back. An alert counts when the coordinator has stored it."""
        for title, name, number in ("all monitors are down, until the last alert is stored", "all monitors go down", signal.SIGUSR1), \
                                   ("all monitors are up again, until the last alert is closed", "all monitors come back", signal.SIGUSR2):
            wanted = self.c.status()["monitors"]["total"] if number == signal.SIGUSR1 else 0
            began, spent = time.monotonic(), loop_s(self.c)
            played.signal(number)
            wait_for(lambda: self.c.status()["alerts"]["open"] == wanted, title, 600)
            self.tell_time(title, loop_s(self.c) - spent, began)
            self.tell_longest_turn(name)
            if wanted:
                self.tell("memory while all monitors are down", f"{memory_mb(self.c.pid):.0f} MB (peak {memory_mb(self.c.pid, 'VmHWM'):.0f} MB)")
            if wanted and mutes:
                self.mute_all()

    def mute_all(self) -> None:
        """Alerts are reviewed in the order of their list, so those at its ends are the first and the last to show a change."""
        must = self.c.api.must
        newest = must("GET", "/api/v1/alerts?state=open&limit=1", timeout=60)["items"][0]["case"]
        self.tell_longest_turn("first list of the open alerts")
        with open(self.c.log) as log:
            cases = [newest, next(line.split("case=")[1].split()[0] for line in log if "msg=alert.opened" in line)]

        def count_muted() -> int:
            return sum("muted_until" in must("GET", f"/api/v1/alerts/{case}", timeout=60) for case in cases)

        began, spent = time.monotonic(), loop_s(self.c)
        mute = must("POST", "/api/v1/mutes", {"organization": "default", "for": "1h"}, timeout=60)
        wait_for(lambda: count_muted() == len(cases), "the mute to apply", 300)
        self.tell_time("a mute, until it applies to all alerts", loop_s(self.c) - spent, began)
        must("DELETE", f"/api/v1/mutes/{mute['id']}", timeout=60)
        wait_for(lambda: count_muted() == 0, "the mute to end", 300)
        self.tell_longest_turn("a mute begins and ends")

    def full_speed(self, seconds: float) -> None:
        """As many results as the coordinator takes, and beside it the least that they can cost."""
        played = Played(self.lab, self.c, self.probes, 0)
        wait_for(lambda: played.told()["assigned"] >= self.monitors * SEATS and played.told()["stored"] >= 10000, "all orders, and results", 300)
        results = lambda: self.c.status()["link"]["results"]
        reader, spent, before = Reader(self.c), self.cpu_s(), results()
        loop = loop_s(self.c)
        time.sleep(seconds)
        n, spent, loop = results() - before, self.cpu_s() - spent, loop_s(self.c) - loop
        self.tell("results stored in a second of processor time", f"{n / spent:,.0f}")
        self.tell("… results that the loop takes in a second of its processor time", f"{n / loop:,.0f}")
        self.tell("… by a bare loop of jansson and SQLite", f"{self.floor():,.0f}")
        self.tell("API latency at full speed, 99th percentile", f"{reader.p99_ms():.1f} ms")
        self.tell_longest_turn("results at full speed")
        played.stop()

    def floor(self) -> float:
        done = subprocess.run([programs("result_floor"), "100", self.lab.file("floor.db")], check=True, capture_output=True, text=True)
        return 1e6 / json.loads(done.stdout)["cpu_us"]


def costs(lab: Lab, monitors: int, release: str | None) -> dict[str, str]:
    b = Bench(lab, monitors, release)
    b.add_monitors()
    b.turns.take_longest_ms()
    b.one_more()
    b.restart()
    played = b.join()
    b.poll(15)
    b.scrape()
    b.await_all_results(played)
    b.steady(2)
    b.outage(played)
    played.stop()
    b.full_speed(10)
    b.tell("longest turn of the loop", "{:.0f} ms ({})".format(*b.longest_turn))
    b.c.stop(60)
    return b.figures


# What docs/benchmarks.md shows; the other figures are only printed.
PAGE_ROWS = ("share of one processor", "memory with a result from each seat", "memory while all monitors are down", "restart, until the API responds",
             "all monitors are down, until the last alert is stored", "GET /metrics", "results stored in a second of processor time",
             "… by a bare loop of jansson and SQLite", "API latency at full speed, 99th percentile", "longest turn of the loop")

# The figures that are compared with a previous release, each with a difference that means nothing
PER_RESULT = "processor time of a result at full speed, µs"
NOISE = {"share of one processor": 0.5, "memory with a result from each seat": 2, "memory while all monitors are down": 2, "add one monitor": 1,
         "restart, until the API responds": 0.05, "probes join, until they have all their orders": 0.05, "GET /metrics": 0.02,
         "all monitors are down, until the last alert is stored": 0.2, "all monitors are up again, until the last alert is closed": 0.2, PER_RESULT: 0}


def numbers(figures: dict[str, str]) -> dict[str, float]:
    first = {what: float(text.lstrip("< ").split()[0].replace(",", "")) for what, text in figures.items()}
    return {**first, PER_RESULT: 1e6 / first["results stored in a second of processor time"]}


def main() -> None:
    monitors = int(os.environ.get("MONITORS") or 1000)
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}; {monitors:,} monitors with {SEATS} seats, every {INTERVAL_S} s", flush=True)
    release = previous.directory()
    with Lab() as lab, Lab() as other, ThreadPoolExecutor() as pool:
        theirs = pool.submit(costs, other, monitors, release) if release else None
        figures = costs(lab, monitors, None)
    if theirs:
        previous.compare(numbers(figures), numbers(theirs.result()), NOISE)
    if os.environ.get("FIGURES"):
        rows = {row: {f"{monitors:,}": figures[row]} for row in PAGE_ROWS}
        print("figures: " + json.dumps({"table": "coordinator", "rows": rows}))


if __name__ == "__main__":
    main()
