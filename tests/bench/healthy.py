#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Healthy HTTPS sites, beside Prometheus with blackbox_exporter: `make bench T=healthy`.

Both systems check the same sites at the same time, from three regions every 60 s, for MINUTES. nginx's log counts their checks, and shows
that both get the same response by the same protocol. All runs in network and mount namespaces."""
import gzip
import json
import os
import random
import signal
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from typing import Any

import small
from coordinator import memory_mb, seconds_of  # it also makes tests/e2e importable
from ground import make_chain
from lab import BUILD, REGIONS, ROOT, Child, Failure, Lab, free_port, read, wait_for, write
from page import machine
from peers import Nginx, port_open, run, server

SIZES, MINUTES = (40, 1000), int(os.environ.get("MINUTES") or 4)
CPU, MEMORY, SHARE = "processor time, ms per check", "memory, MB", "processor time ÷ that of Prometheus"


class Sites(small.Sites):
    """A page of 100 kB with gzip, by HTTP/2, and a certificate chain like Let's Encrypt's."""

    def __init__(self, lab: Lab, n: int) -> None:
        self.urls, self.log = [f"https://site-{i}.bench.test/page.html" for i in range(n)], lab.file("access.log")
        key, chain, root = make_chain(lab.dir, "le")
        self.ca = lab.file(root + ".pem")
        rng = random.Random(1)
        page = "".join(f'<li><a href="/offers/{rng.getrandbits(64):x}">Offer</a></li>\n' for _ in range(2000))[:100000]
        with open(lab.file("page.html.gz"), "wb") as file:
            self.page_bytes = file.write(gzip.compress(page.encode()))
        site = f"ssl_protocols TLSv1.2 TLSv1.3; root {lab.dir}; gzip_static on; access_log {self.log} checks;"
        Nginx(lab, "nginx", ["log_format checks '$status $server_protocol $body_bytes_sent $http_user_agent';\n",
                             server("443 http2", site, (lab.file(chain), lab.file(key)))]).start(("127.0.0.1", 443))
        small.serve_names(lab, n)

    def checks(self, agent: str) -> int:
        """The complete responses to AGENT so far."""
        return str(read(self.log)).count(f"200 HTTP/2.0 {self.page_bytes} {agent}")


class Quorate(small.Installation):
    agent = "quorate"

    def apply(self, interval_s: int) -> None:
        monitors = [{"name": url, "http": url, "interval": f"{interval_s}s", "request": {"compression": True, "headers": {"User-Agent": self.agent}}}
                    for url in self.sites.urls]
        self.cli("apply", "-f", self.write("monitors", {"monitors": monitors}))

    def processes(self) -> list[Child]:
        return [self.coordinator, *self.probes]

    def sites_up(self) -> int:
        return int(self.status()["monitors"]["up"])


class Prometheus:
    """Three exporters and one alerting rule. There is no Alertmanager, the scrapes have no TLS, and the exporters do not decompress the page."""
    agent = "blackbox"

    def __init__(self, lab: Lab, sites: Sites) -> None:
        def conf(name: str, content: dict[str, Any]) -> str:
            return str(write(lab.file(name), json.dumps(content)))

        http = {"preferred_ip_protocol": "ip4", "headers": {"Accept-Encoding": "gzip", "User-Agent": self.agent}}
        modules = conf("blackbox.yml", {"modules": {"http_2xx": {"prober": "http", "timeout": "10s", "http": http}}})
        self.port, self.children, jobs = free_port(), [], []
        for region in REGIONS:
            address = f"127.0.0.1:{free_port()}"
            argv = [ROOT + "/build/peers-exporter/bin/prometheus-blackbox-exporter", f"--config.file={modules}", f"--web.listen-address={address}"]
            self.children.append(Child(lab, "blackbox-" + region, argv, env={"SSL_CERT_FILE": sites.ca}).start())
            jobs.append({"job_name": region, "metrics_path": "/probe",
                         "static_configs": [{"targets": [address], "labels": {"instance": url, "__param_target": url}} for url in sites.urls]})
        rules = conf("rules.yml", {"groups": [{"name": "uptime", "rules": [{"alert": "Down", "expr": "count by (instance) (probe_success == 0) >= 2"}]}]})
        settings = conf("prometheus.yml", {"global": {"scrape_interval": "60s", "scrape_timeout": "12s"}, "rule_files": [rules], "scrape_configs": jobs})
        self.children.append(Child(lab, "prometheus", [ROOT + "/build/peers-monitoring/bin/prometheus", f"--config.file={settings}",
                                                       f"--storage.tsdb.path={lab.file('tsdb')}", f"--web.listen-address=127.0.0.1:{self.port}"]).start())
        wait_for(lambda: port_open("127.0.0.1", self.port), "Prometheus")

    def processes(self) -> list[Child]:
        return self.children

    def sites_up(self) -> int:
        query = urllib.parse.quote(f"sum by (instance) (probe_success) == {len(REGIONS)}")
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/query?query={query}") as response:
            return len(json.load(response)["data"]["result"])


def measure(lab: Lab, n: int) -> small.Figures:
    lab.env["OPENSSL_CONF"] = os.devnull  # the machine's file may prefer slower algorithms
    run("mount", "--bind", write(lab.file("resolv.conf"), "nameserver 127.0.0.1\n"), "/etc/resolv.conf")
    lab.closers.append(lambda: run("umount", "/etc/resolv.conf"))
    sites, ours, theirs = Sites(lab, n), f"{n:,} monitors: quorate", f"{n:,} monitors: Prometheus"
    systems: dict[str, Quorate | Prometheus] = {theirs: Prometheus(lab, sites), ours: Quorate(lab, sites, "ours", BUILD)}

    def used(system: Quorate | Prometheus) -> tuple[float, int]:
        return sum(seconds_of(child.pid) for child in system.processes()), sites.checks(system.agent)

    time.sleep(1.5 * small.INTERVAL_S)  # first checks cost more
    before = {name: used(system) for name, system in systems.items()}
    time.sleep(MINUTES * 60)
    after = {name: used(system) for name, system in systems.items()}
    figures: small.Figures = {CPU: {}, MEMORY: {}}
    for name, system in systems.items():
        seconds, checks = (now - then for now, then in zip(after[name], before[name]))
        expected = n * len(REGIONS) * MINUTES
        figures[MEMORY][name] = sum(memory_mb(child.pid) for child in system.processes())
        if system.sites_up() != n or abs(checks - expected) > 0.03 * expected:
            raise Failure(f"{name}: {system.sites_up()} sites are up, after {checks} checks instead of {expected}")
        figures[CPU][name] = 1000 * seconds / checks
    return {**figures, SHARE: {ours: figures[CPU][ours] / figures[CPU][theirs]}}


def main() -> None:
    if sys.argv[1:] != ["--inside"]:
        user = [] if os.geteuid() == 0 else ["--map-root-user"]
        os.execvp("unshare", ["unshare", *user, "--net", "--mount", sys.executable, __file__, "--inside"])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the programs are stopped
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}; each size for {MINUTES} minutes", flush=True)
    for n in SIZES:
        with Lab(tempfile.mkdtemp(prefix="quorate-", dir="/var/tmp")) as lab:
            figures = measure(lab, n)
        for row, cells in figures.items():
            print(f"  {row}: " + "; ".join(f"{column} {cell:.2f}" for column, cell in cells.items()), flush=True)
        if os.environ.get("FIGURES"):
            print("figures: " + json.dumps({"table": "healthy", "rows": figures}))


if __name__ == "__main__":
    main()
