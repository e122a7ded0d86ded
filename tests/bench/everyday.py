#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""How long everyday requests take by the command line, the API and Ansible: `make bench T=interfaces`.

Three probes check 30 and 3,000 healthy monitors that differ in type, options, service and labels. A row has the time by the clock, and the
processor time of the coordinator and the client. It is the median of three runs, unless the request can be made only once."""
import itertools
import json
import os
import resource
import statistics
import subprocess
import time
import urllib.request
from typing import Any, Callable

from coordinator import MANY, seconds_of  # it also makes tests/e2e importable
from page import machine
from kit.playbook import local
from lab import BUILD, Failure, Lab, write
from peers import Site

V1 = "/api/v1"
SIZES = [int(n) for n in (os.environ.get("MONITORS") or "30 3000").split()]
TESTED = 100


def monitor(i: int, site: Site) -> dict[str, Any]:
    kinds: list[dict[str, Any]] = [
        {"http": f"{site.url}{i}", "expect": {"body_contains": ["welcome"]}, "request": {"headers": {"X-Shop": str(i)}}},
        {"http": f"{site.url}{i}", "request": {"post_quantum": False}, "expect": {"response_time": {"warning": f"{2000 + i}ms"}}},
        {"tcp": f"127.0.0.1:{site.port}", "request": {"other_hosts": [f"127.0.{1 + i // 250}.{1 + i % 250}"]}, "timeout": f"{2 + i % 7}s"},
    ]
    return {"name": f"monitor {i}", "interval": f"{3600 + i}s", "service": f"service-{i // TESTED}", "labels": {"team": f"t{i % 17}"}, **kinds[i % 3]}


def client_s() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class Installation:
    def __init__(self, lab: Lab, n: int) -> None:
        self.lab, self.site, self.c = lab, Site(lab, address="0.0.0.0"), lab.coordinator(per_target=MANY).start()
        self.site.url = f"http://127.0.0.1:{self.site.port}/"
        lab.trio(self.c)
        lab.wait_settled(self.c)
        self.monitors = [monitor(i, self.site) for i in range(n)]
        self.file = write(lab.file("monitors.yml"), "monitors:\n" + "".join(f"  - {json.dumps(m)}\n" for m in self.monitors))
        self.serial = itertools.count(n)

    def cli(self, *argv: str) -> None:
        done = self.lab.cli(self.c, *argv, timeout=300)
        if done.returncode:
            raise Failure(f"quorate {' '.join(argv)}: {done.stderr[-1000:]}")

    def api(self, path: str, body: dict[str, Any]) -> Any:
        return self.c.api.must("POST", V1 + path, body, timeout=300)

    def ansible(self, *tasks: tuple[str, dict[str, Any]]) -> None:
        door = {"url": f"http://127.0.0.1:{self.c.port}", "api_key": self.c.api.key}
        path = {"PATH": f"{os.path.abspath(BUILD)}:{os.environ['PATH']}"}
        for result in local(self.lab, [{f"quorate.quorate.{module}": {**options, **door}, "environment": path} for module, options in tasks]):
            if result.get("failed"):
                raise Failure(str(result)[:1000])

    def scrape(self, encoding: str) -> bytes:
        headers = {"Accept-Encoding": encoding, "Authorization": f"Bearer {self.c.api.key}"}
        with urllib.request.urlopen(urllib.request.Request(f"http://127.0.0.1:{self.c.port}/metrics", headers=headers)) as response:
            return bytes(response.read())

    def new(self) -> dict[str, Any]:
        i = next(self.serial)
        return {"name": f"monitor {i}", "type": "http", "target": f"{self.site.url}{i}", "interval": "1h"}

    def row(self, what: str, request: Callable[[], object], runs: int = 3) -> None:
        taken = []
        for _ in range(runs):
            before = time.monotonic(), seconds_of(self.c.pid), client_s()
            request()
            taken.append([now - then for now, then in zip((time.monotonic(), seconds_of(self.c.pid), client_s()), before)])
        clock, coordinator, client = (statistics.median(column) for column in zip(*taken))
        print(f"  {what:52}{clock:8.3f} s   coordinator {coordinator:6.3f} s   client {client:6.3f} s", flush=True)


def measure(at: Installation) -> None:
    window = {"services": ["service-0"], "reason": "deploy"}

    def add() -> None:
        m = at.new()
        at.cli("monitor", "add", m["name"], "--http", m["target"])

    def window_by_command() -> None:
        at.cli("maintenance", "start", "--service", "service-0", "--for", "5m")
        at.cli("maintenance", "end", "--service", "service-0")

    at.row("apply, all new", lambda: at.cli("apply", "-f", at.file), runs=1)
    at.row("apply, unchanged", lambda: at.cli("apply", "-f", at.file))
    at.row("API: apply, unchanged", lambda: at.api("/apply?wait=true", {"monitors": at.monitors}))
    at.row("Ansible: apply, unchanged", lambda: at.ansible(("apply", {"files": [at.file]})))
    at.row("monitor add, with its first result", add)
    at.row("API: the same", lambda: at.api("/monitors?wait=true", at.new()))
    at.row("Ansible: the same", lambda: at.ansible(("monitor", at.new())))
    at.row("maintenance start and end, by service", window_by_command)
    at.row("API: the same", lambda: (at.api("/maintenances", {**window, "for": "5m"}), at.api("/maintenances/end", window)))
    at.row("Ansible: the same", lambda: at.ansible(("maintenance", {**window, "duration": "5m"}), ("maintenance", {**window, "state": "ended"})))
    at.row(f"test of {min(TESTED, len(at.monitors))} monitors", lambda: at.cli("test", "--service", "service-0"))
    at.row("report outages", lambda: at.cli("report", "outages"))
    for encoding in "identity", "gzip":
        at.row(f"/metrics, {encoding}: {len(at.scrape(encoding)) / 1e6:.2f} MB", lambda: at.scrape(encoding))


def measure_json_rules(lab: Lab) -> None:
    """The rules share their path up to a long list."""
    write(lab.file("items.json"), json.dumps({"items": [{"id": i, "name": f"item {i}", "price": i / 4, "tags": ["new"]} for i in range(7000)]}))
    site = Site(lab, rules=f"location = /items.json {{ root {lab.dir}; }}")
    conf = write(lab.file("probe.yml"), "allow: [127.0.0.0/8]\nper_destination: 1000\n")
    for rules in 0, 1, 16:
        expect = {"json": [{"pointer": f"/items/{400 * i}/id", "equals": 400 * i} for i in range(rules)]}
        monitors = write(lab.file("rules.yml"), json.dumps({"monitors": [{"name": f"m{i}", "http": site.url + "items.json", "expect": expect} for i in range(200)]}))
        before = client_s()
        subprocess.run([f"{BUILD}/quorate-probe", "check", "-c", conf, "-f", monitors], check=True, stdout=subprocess.DEVNULL)
        print(f"  {rules:2} JSON rules, {os.path.getsize(lab.file('items.json')) // 1000} kB: {(client_s() - before) * 1000 / 200:.2f} ms for each check", flush=True)


def main() -> None:
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with Lab() as lab:
        measure_json_rules(lab)
    for n in SIZES:
        print(f"{n:,} monitors")
        with Lab() as lab:
            measure(Installation(lab, n))


if __name__ == "__main__":
    main()
