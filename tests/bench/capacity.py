#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""How far one coordinator goes: `make bench T=capacity`, or CASES="postgresql:100000 probes:500" for some of its runs.

sqlite:N and postgresql:N have N monitors and simulated probes, like coordinator.py. PostgreSQL runs on the same machine, with its default
settings, and the coordinator has a standby, which takes over at the end. probes:N has N real probes, which connect by TLS, and check
20 ports of nginx each."""
import json
import os
import resource
import shutil
import sys
import time

from coordinator import INTERVAL_S, SEATS, Bench, Played, memory_mb, rounded, seconds_of, show  # it also makes tests/e2e importable
from page import machine
from kit.postgresql import Postgresql
from lab import Coordinator, Lab, free_port, wait_for, write
from peers import Nginx, server

CASES = "postgresql:100000 sqlite:300000 postgresql:300000 probes:500"
TITLES = {"sqlite": "SQLite", "postgresql": "PostgreSQL"}
MONITORS_PER_PROBE, PROBE_REGIONS = 20, 10
MUTED_MAX = 100000  # with more open alerts, a mute exceeds the timeouts (docs/benchmarks.md)
DATABASE, LAG, FAILOVER = "… of PostgreSQL", "event loop lag in the steady state", "failover, until the probes have all their orders"
JOIN, FALSE_ALERTS = "probes join, until they have all their orders", "… alerts that opened meanwhile"
PAGE_ROWS = ("share of one processor", DATABASE, "memory", "memory while all monitors are down", "restart, until the API responds", JOIN, FALSE_ALERTS,
             FAILOVER, "all monitors are down, until the last alert is stored", "GET /metrics", "longest turn of the loop")


def database_seconds(database: Postgresql) -> float:
    """The server has a process for each connection."""
    with open(f"/proc/{database.pid}/task/{database.pid}/children") as file:
        children = [int(pid) for pid in file.read().split()]
    total = 0.0
    for pid in children:
        try:
            total += seconds_of(pid)
        except FileNotFoundError:  # a worker of autovacuum has ended
            continue
    return total


def start_standby(b: Bench, address: str) -> Coordinator:
    """Simulated probes know one address, so the standby gets the ports of the active coordinator's link."""
    conf = {key: b.c.conf[key] for key in ("store", "store_password_file", "link", "limits", "per_target", "url")}
    standby = b.lab.coordinator(name="standby", cluster_address=address, door={**b.c.conf["door"], "listen": address}, **conf)
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(b.c.dir, name), standby.dir)
    return standby.start(120)


def fail_over(b: Bench, standby: Coordinator, played: Played) -> None:
    if "coordinator.started" in standby.text():
        sys.exit("bench: the standby has replaced a coordinator that was only busy")
    sessions, probes = played.told()["sessions"], played.told()["complete"]
    began = time.monotonic()
    b.c.kill()
    wait_for(lambda: "coordinator.started" in standby.text(), "the standby to take over", 300)
    b.tell("failover, until the standby is active", f"{rounded(time.monotonic() - began)} s")
    wait_for(lambda: played.told()["sessions"] >= sessions + probes and played.told()["complete"] == probes, "all orders", 300)
    b.tell(FAILOVER, f"{rounded(time.monotonic() - began)} s")


def measure(b: Bench, database: Postgresql | None) -> None:
    b.add_monitors()
    b.restart()
    standby = start_standby(b, b.c.conf["door"]["addresses"][1]) if database else None
    played = b.join()
    b.await_all_results(played)
    # If the orders take longer than an interval, some monitors are still new by now, and their first state costs extra writes.
    wait_for(lambda: b.c.status()["monitors"]["up"] == b.monitors, "all monitors to be up", 300)
    time.sleep(INTERVAL_S)
    # Earlier alerts are true: adding the monitors can take minutes, in which no probe is connected.
    b.tell(FALSE_ALERTS, str(b.c.text().rpartition("msg=coordinator.started")[2].count("msg=alert.opened")))
    began, spent = time.monotonic(), database_seconds(database) if database else 0
    b.steady(1)
    if database:
        b.tell(DATABASE, f"{100 * (database_seconds(database) - spent) / (time.monotonic() - began):.1f} %")
    b.tell(LAG, f"{b.c.status()['loop_lag_ms']} ms")
    b.scrape()
    b.outage(played, mutes=b.monitors <= MUTED_MAX)
    b.tell("longest turn of the loop", "{:.0f} ms".format(b.longest_turn[0]))
    if standby:
        fail_over(b, standby, played)
    played.stop(60)
    (standby or b.c).stop(120)


def many_monitors(lab: Lab, store: str, monitors: int) -> None:
    database, conf = None, {}
    if store == "postgresql":
        database = Postgresql(lab)
        database.argv += ["-c", "fsync=on"]
        database.start()
        addresses = [f"127.0.0.1:{free_port()}" for _ in range(2)]
        conf = {"store": database.address, "store_password_file": database.password_file, "cluster_address": addresses[0],
                "door": {"listen": addresses[0], "addresses": addresses}}
    b = Bench(lab, monitors, **conf)
    measure(b, database)
    if os.environ.get("FIGURES"):
        rows = {row: {f"{monitors:,}, {TITLES[store]}": b.figures.get(row, "–")} for row in PAGE_ROWS}
        print("figures: " + json.dumps({"table": "capacity", "rows": rows}))


def many_probes(lab: Lab, n: int) -> None:
    """All probes have one address here, so `door.per_address` is raised too."""
    address, port, monitors = f"127.0.0.1:{free_port()}", free_port(), n * MONITORS_PER_PROBE
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", "return 200;")]).start(("127.0.0.1", port))
    c = lab.coordinator(door={"listen": address, "addresses": [address], "connections": 4 * n, "per_address": 4 * n}).start()
    lab.regions(c, [f"region-{i}" for i in range(PROBE_REGIONS)])
    way = {"addresses": [address], "pin": [c.status()["door"]["pin"]]}
    probes = [lab.probe(c, f"probe-{i}", f"region-{i % PROBE_REGIONS}", coordinator=way).start() for i in range(n)]
    lab.wait_connected(c, *probes, timeout=300)
    wanted = [{"name": f"port {i}", "tcp": f"127.0.0.1:{port}", "interval": f"{INTERVAL_S}s", "quorum": {"seats": SEATS}} for i in range(monitors)]
    done = lab.cli(c, "apply", "-f", write(lab.file("monitors.json"), json.dumps({"monitors": wanted})), timeout=600)
    if done.returncode:
        sys.exit("bench: apply: " + done.stderr[-1000:])

    def are_all_up() -> bool:
        status = c.status()
        return not status["hold"] and status["monitors"]["up"] == monitors

    wait_for(are_all_up, "all monitors to be up", 300)
    began, spent = time.monotonic(), seconds_of(c.pid)
    time.sleep(INTERVAL_S)
    figures = {"share of one processor": f"{100 * (seconds_of(c.pid) - spent) / (time.monotonic() - began):.1f} %", "memory": f"{memory_mb(c.pid):.0f} MB"}
    c.stop(60)
    began = time.monotonic()
    c.start(120)
    lab.wait_connected(c, *probes, timeout=300)
    wait_for(are_all_up, "all monitors to be up again", 300)
    figures["restart, until all probes vote and all monitors are up"] = f"{rounded(time.monotonic() - began)} s"
    figures["alerts"] = str(len(c.alerts()))
    for what, text in figures.items():
        show(what, text)


def main() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    for run in (os.environ.get("CASES") or CASES).split():
        kind, _, size = run.partition(":")
        if kind not in (*TITLES, "probes") or not size.isdigit():
            sys.exit(f"bench: CASES has '{run}'; accepted: sqlite:MONITORS, postgresql:MONITORS and probes:PROBES")
        print(f"{machine()}, load {os.getloadavg()[0]:.1f}; {run}", flush=True)
        with Lab() as lab:
            if kind == "probes":
                many_probes(lab, int(size))
            else:
                many_monitors(lab, kind, int(size))


if __name__ == "__main__":
    main()
