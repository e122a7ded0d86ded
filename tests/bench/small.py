#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What an installation costs in a day, and for each result: `make bench T=small`. With PREVIOUS=DIR, the programs in DIR run beside ours.

A coordinator has the settings of `quorate setup`, and three probes join it through its TLS port. They check MONITORS (40) monitors, half
HTTP and half HTTPS, by host name every 60 s. All runs in a network namespace, with nginx and unbound. Above 250 monitors the probes are
simulated, and only the coordinator's figures count.

A day is the sum of two measurements:
- MINUTES of ordinary operation, scaled to 24 hours. By default that is long enough for the log of results to be replaced twice.
- 24 times the hourly packing of results. The probes produce the results of an hour quickly, and the coordinator is then started with
  its clock two hours ahead. Only the thread that packs is measured. Beyond PACKED_MAX results the packs are smaller than in real use,
  which overstates the cost. BENCH=quick omits this part.

Bytes are those that the kernel accounts for the block device, in whole pages, including a checkpoint of SQLite after each part."""
import contextlib
import glob
import json
import os
import signal
import sqlite3
import subprocess
import sys
import tempfile
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import previous
from coordinator import MANY, NO_LIMIT, memory_mb, seconds_of  # it also makes tests/e2e importable
from lab import BUILD, PEERS, REGIONS, Child, Failure, Lab, free_port, read, wait_for, write
from page import machine
from peers import Nginx, certificates, port_open, server

MONITORS, INTERVAL_S = int(os.environ.get("MONITORS") or 40), 60
SIMULATED, PACKED_MAX, APPLIED_AT_ONCE = MONITORS > 250, 1800000, 5000
RESULTS_PER_HOUR = MONITORS * len(REGIONS) * 3600 // INTERVAL_S
QUICK = os.environ.get("BENCH") == "quick"
CPU, WRITTEN, WAKE_UPS, MEMORY = "processor time, s per day", "written to disk, MB per day", "wake-ups per second", "memory, MB"
CPU_EACH, WRITTEN_EACH = "processor time, µs per result", "written to disk, bytes per result"
NOISE = {CPU: 10.0, WRITTEN: 20.0, WAKE_UPS: 1.0, MEMORY: 2.0}
Figures = dict[str, dict[str, float]]  # by row and column


def written_mb(pid: int, task: int | None = None) -> float:
    """Pages count even if their file is deleted before the kernel writes them."""
    io = dict(line.split(": ") for line in read(f"/proc/{pid}/task/{task}/io" if task else f"/proc/{pid}/io").splitlines())
    return int(io["write_bytes"]) / 1e6


def usage(children: list[Child]) -> dict[str, float]:
    """What CHILDREN have used since they started. A thread wakes up once for each time that it waits."""
    statuses = [read(path) for child in children for path in glob.glob(f"/proc/{child.pid}/task/*/status")]
    return {CPU: sum(seconds_of(child.pid) for child in children), WRITTEN: sum(written_mb(child.pid) for child in children),
            WAKE_UPS: sum(int(status.split("\nvoluntary_ctxt_switches:")[1].split()[0]) for status in statuses)}


def serve_names(lab: Lab, n: int) -> None:
    records = "".join(f'local-data: "site-{i}.bench.test 300 A 127.0.{1 + i // 250}.{1 + i % 250}"\n' for i in range(n))
    conf = write(lab.file("unbound.conf"), (
        f'server:\ndirectory: "{lab.dir}"\nchroot: ""\nusername: ""\npidfile: ""\nuse-syslog: no\ninterface: 127.0.0.1\n'
        f'module-config: "iterator"\nlocal-zone: "." static\n{records}remote-control:\ncontrol-enable: no\n'))
    Child(lab, "unbound", [os.path.join(PEERS, "unbound"), "-d", "-c", conf]).start()
    wait_for(lambda: port_open("127.0.0.1", 53), "unbound")


class Sites:
    """Each monitor has its own host name and address."""

    def __init__(self, lab: Lab) -> None:
        self.urls = [f"{'https' if i % 2 else 'http'}://site-{i}.bench.test/" for i in range(MONITORS)]
        if SIMULATED:
            return
        self.ca, *tls = certificates(lab, names="DNS:*.bench.test")
        Nginx(lab, "nginx", [server("80", "return 200 'hello';"), server("443", "return 200 'hello';", tls)]).start(("127.0.0.1", 443))
        serve_names(lab, MONITORS)


class Installation:
    def __init__(self, lab: Lab, sites: Sites, name: str, programs: str) -> None:
        self.lab, self.sites, self.name, self.programs, self.state = lab, sites, name, programs, lab.file(name)
        door = f"127.0.0.1:{free_port()}"
        self.link = {stream: f"tcp://127.0.0.1:{free_port()}" for stream in ("report", "orders")}
        conf = self.write("coordinator", {"state_dir": self.state, "door": {"listen": door, "addresses": [door]},
                                          "api": {"listen": f"127.0.0.1:{free_port()}"},
                                          "link": self.link, "limits": NO_LIMIT, "per_target": MANY})
        os.makedirs(self.state, mode=0o700)
        self.coordinator = Child(lab, name, [f"{programs}/quorate-coordinator", "-c", conf], env={"RUNTIME_DIRECTORY": self.state})
        self.start()
        if SIMULATED:
            self.tokens = write(lab.file(f"{name}-tokens"), "".join(map(self.register_simulated, REGIONS)), 0o600)
            self.apply(INTERVAL_S)
            self.probes = [self.simulate(INTERVAL_S)]
            return
        self.probes = [self.add_probe(region) for region in REGIONS]
        wait_for(lambda: self.cli("probe", "list").count(" voting ") == len(self.probes), "the probes to vote")
        self.apply(INTERVAL_S)

    def write(self, what: str, content: dict[str, Any]) -> str:
        return str(write(self.lab.file(f"{self.name}-{what}.yml"), json.dumps(content), 0o600))

    def run(self, program: str, *argv: str, text: str = "", **env: str) -> str:
        done = subprocess.run([f"{self.programs}/{program}", *argv], env={**self.lab.env, **env}, input=text, capture_output=True, text=True)
        if done.returncode:
            raise Failure(f"{program} {' '.join(argv)}: {done.stderr}")
        return done.stdout

    def cli(self, *argv: str) -> str:
        return self.run("quorate", *argv, QUORATE_URL=f"unix:{self.state}/api.sock", QUORATE_API_KEY_FILE=f"{self.state}/admin.key")

    def start(self) -> None:
        with contextlib.suppress(FileNotFoundError):
            os.remove(f"{self.state}/api.sock")
        self.coordinator.start()
        wait_for(lambda: os.path.exists(f"{self.state}/api.sock") and os.path.exists(f"{self.state}/admin.key"), "the coordinator", 120)
        self.cli("region", "list")

    def add_probe(self, region: str) -> Child:
        name = f"{self.name}-{region}"
        os.makedirs(self.lab.file(name), mode=0o700)
        conf = self.write(region, {"state_dir": self.lab.file(name), "allow": ["127.0.0.0/8"], "name_servers": ["127.0.0.1"], "min_interval": "1s"})
        env = {"QUORATE_BOOT_ID": str(uuid.uuid4()), "SSL_CERT_FILE": self.sites.ca}  # as if each probe had its own host
        self.cli("region", "add", region)
        self.run("quorate-probe", "join", "-c", conf, text=self.cli("probe", "add", name, "--region", region), **env)
        probe: Child = Child(self.lab, name, [f"{self.programs}/quorate-probe", "-c", conf], env=env).start()
        return probe

    def register_simulated(self, region: str) -> str:
        """Returns lines for played_probes. A probe has at most 40,000 monitors."""
        self.cli("region", "add", region)
        names = [f"{region}-{i}" for i in range(1 + MONITORS // 40000)]
        return "".join(f"{name} {json.loads(self.cli('probe', 'add', name, '--region', region, '--output', 'json'))['token']}\n" for name in names)

    def simulate(self, interval_s: int) -> Child:
        """INTERVAL_S 0: as fast as the coordinator takes the results."""
        argv = [f"{BUILD}/tests/bench/played_probes", *self.link.values(), str(interval_s * 1000)]
        with open(self.tokens) as tokens:
            probes: Child = Child(self.lab, f"{self.name}-played-{interval_s}", argv).start(stdin=tokens)
        return probes

    def apply(self, interval_s: int) -> None:
        monitors = [{"name": f"site {i}", "http": url, "interval": f"{interval_s}s"} for i, url in enumerate(self.sites.urls)]
        for first in range(0, MONITORS, APPLIED_AT_ONCE):
            self.cli("apply", "-f", self.write("monitors", {"monitors": monitors[first:first + APPLIED_AT_ONCE]}))

    def status(self) -> Any:
        return json.loads(self.cli("status", "--output", "json"))

    def has_settled(self) -> bool:
        time.sleep(1)  # each question starts a program
        status = self.status()
        return bool(status["monitors"]["up"] == MONITORS and not status["hold"] and status["link"]["results"] >= 4 * MONITORS)

    def ask(self, database: str, sql: str) -> Any:
        (path,) = glob.glob(f"{self.state}/**/{database}", recursive=True)
        with contextlib.closing(sqlite3.connect(path, timeout=60)) as db:
            return db.execute(sql).fetchone()

    def checkpoint_mb(self) -> float:
        """The coordinator would do this later. Afterwards no page is dirty, so the next write to each one counts."""
        before = written_mb(os.getpid())
        for database in "state.db", "results.db":
            self.ask(database, "PRAGMA wal_checkpoint(FULL)")
        return written_mb(os.getpid()) - before

    def groups(self) -> dict[str, list[Child]]:
        return {"coordinator": [self.coordinator], "three probes": self.probes}

    def begin(self) -> None:
        self.results_before = self.status()["link"]["results"]
        self.checkpoint_mb()
        self.began, self.before = time.monotonic(), {column: usage(children) for column, children in self.groups().items()}

    def end(self) -> Figures:
        """The ordinary operation since begin()."""
        figures: Figures = {row: {} for row in NOISE}
        seconds = time.monotonic() - self.began
        for column, children in self.groups().items():
            for row, value in usage(children).items():
                figures[row][column] = (value - self.before[column][row]) / seconds * (1 if row == WAKE_UPS else 86400)
            figures[MEMORY][column] = sum(memory_mb(child.pid) for child in children)
        figures[WRITTEN]["coordinator"] += self.checkpoint_mb() / seconds * 86400
        status = self.status()
        results, expected = status["link"]["results"] - self.results_before, RESULTS_PER_HOUR * seconds / 3600
        if status["monitors"]["up"] != MONITORS or results < 0.9 * expected:
            raise Failure(f"{self.name}: {results} results instead of {expected:.0f}, and the monitors are {status['monitors']}")
        return figures

    def collect_an_hour(self) -> None:
        if SIMULATED:
            self.probes[0].stop()
            self.probes = [self.simulate(0)]
        else:
            self.apply(1 + MONITORS // 100)
        while self.status()["link"]["results"] < min(RESULTS_PER_HOUR, PACKED_MAX):
            time.sleep(1)
        for child in self.coordinator, *self.probes:
            child.kill()

    def has_packed_all(self) -> bool:
        time.sleep(1)
        if [path for log in ("log*", "recent") for path in glob.glob(f"{self.state}/**/results.db-{log}", recursive=True)]:
            return False
        return not self.ask("results.db", "SELECT 1 FROM result UNION ALL SELECT 1 FROM staged")

    def hourly(self) -> dict[str, float]:
        """The cost of packing the results of an hour."""
        packed = "SELECT total(n) FROM pack"
        before = self.ask("results.db", packed)[0]
        faketime = glob.glob(os.path.join(os.path.dirname(PEERS), "root/usr/lib/*/faketime/libfaketimeMT.so.1"))[0]
        self.coordinator.env.update(LD_PRELOAD=faketime, FAKETIME="+2h", DONT_FAKE_MONOTONIC="1", FAKETIME_FORCE_MONOTONIC_FIX="0")
        self.checkpoint_mb()
        self.start()
        wait_for(self.has_packed_all, "the packing", 1800)
        pid = self.coordinator.pid
        seconds, packer = max((seconds_of(pid, task), task) for task in map(int, os.listdir(f"/proc/{pid}/task")) if task != pid)
        written = written_mb(pid, packer)
        self.coordinator.kill()
        written += self.checkpoint_mb()
        share = (self.ask("results.db", packed)[0] - before) / RESULTS_PER_HOUR
        return {CPU: seconds / share, WRITTEN: written / share}


def measure(lab: Lab, minutes: float) -> list[Figures]:
    """The figures of this build, and those of the previous release."""
    lab.env["OPENSSL_CONF"] = os.devnull  # the machine's file may prefer slower algorithms
    sites = Sites(lab)
    builds = {"ours": BUILD, "previous": previous.directory()}
    installations = [Installation(lab, sites, name, programs) for name, programs in builds.items() if programs]
    for one in installations:
        wait_for(one.has_settled, "all monitors to be up", 300)
    for one in installations:
        one.begin()
    time.sleep(minutes * 60)
    found = [one.end() for one in installations]
    if not QUICK:
        with ThreadPoolExecutor() as pool:
            list(pool.map(Installation.collect_an_hour, installations))
    for one, figures in zip(installations, found):
        for row, cost in ({} if QUICK else one.hourly()).items():
            figures[row]["of this, hourly packing"] = 24 * cost
            figures[row]["coordinator"] += 24 * cost
        for cells in figures.values():
            cells["total"] = cells["coordinator"] + cells["three probes"]
        for each, daily in (CPU_EACH, CPU), (WRITTEN_EACH, WRITTEN):
            figures[each] = {column: cell * 1e6 / (24 * RESULTS_PER_HOUR) for column, cell in figures[daily].items()}
    return found


def show(title: str, figures: Figures) -> None:
    columns = ("total", "three probes", "coordinator", "of this, hourly packing")
    print(f"  {title:34}" + "".join(f"{column:>24}" for column in columns))
    for row, cells in figures.items():
        print(f"  {row:34}" + "".join(f"{cells[column]:24,.1f}" for column in columns if column in cells), flush=True)


def main() -> None:
    if sys.argv[1:] != ["--inside"]:
        user = [] if os.geteuid() == 0 else ["--map-root-user"]
        os.execvp("unshare", ["unshare", *user, "--net", sys.executable, __file__, "--inside"])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the programs are stopped
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    minutes = float(os.environ.get("MINUTES") or (12 if MONITORS < 250 else 3))
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}; {MONITORS} monitors, three probes, every {INTERVAL_S} s, for {minutes:g} minutes", flush=True)
    with Lab(tempfile.mkdtemp(prefix="quorate-", dir="/var/tmp")) as lab:  # /tmp may be in memory
        found = measure(lab, minutes)
    for title, figures in zip(("this build", "previous"), found):
        show(title, figures)
    if found[0][WRITTEN]["coordinator"] == 0:
        sys.exit("bench: the kernel has counted no writes; /var/tmp must be on a block device")
    if os.environ.get("FIGURES") and not os.environ.get("MONITORS"):
        print("figures: " + json.dumps({"table": "small", "rows": found[0]}))
    if len(found) == 2:
        noise = {f"{column}: {row}": NOISE[row] for column in ("coordinator", "three probes") for row in NOISE}
        ours, theirs = ({f"{column}: {row}": cell for row, cells in one.items() for column, cell in cells.items()} for one in found)
        previous.compare(ours, theirs, noise)


if __name__ == "__main__":
    main()
