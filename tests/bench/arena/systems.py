# SPDX-License-Identifier: MIT
"""The systems under test. A fleet has a centre and three regions; a single server stands in region a."""
import json
import signal
import time
import uuid
from datetime import datetime
from pathlib import Path
from typing import Any

from script import REGIONS, TARGETS, Event
from world import RECEIVER_URL, Daemon, Machine, World, wait_for, write

PEERS_SHARE = Path(__file__).resolve().parents[3] / "build/peers/root/usr/share"
PAGER_KEY = "0" * 32


class System:
    """`daemons` has the deciding program as "centre", and the checking programs by their region."""

    def __init__(self, name: str, world: World, fleet: bool) -> None:
        self.name, self.world = name, world
        self.daemons: dict[str, Daemon] = {}
        self.folder = world.folder.parent / name
        self.folder.mkdir()
        self.home = world.machines["centre"] if fleet else world.add_machine("a")
        self.places = {r: world.machines[r] for r in REGIONS} if fleet else {"local": self.home}

    def spawn(self, role: str, machine: Machine, *words: object, **more: Any) -> None:
        self.daemons[role] = Daemon(machine, self.folder / f"{role}.log", *words, **more)

    def sample(self) -> None:
        for role, daemon in self.daemons.items():
            if usage := daemon.usage():
                self.world.journal.add("usage", system=self.name, role=role, **usage)
            elif daemon.wanted:
                self.world.journal.add("died", system=self.name, role=role, status=daemon.process.wait())
                daemon.start()

    def change(self, event: Event, begins: bool) -> None:
        how = {"restart": signal.SIGTERM, "reboot": signal.SIGTERM, "kill": signal.SIGKILL, "probe-dead": signal.SIGKILL}.get(event.kind)
        daemon = self.daemons.get(event.regions[0] if event.regions else "centre")
        if not how or not daemon:
            return
        if begins:
            self.sample()
            daemon.stop(how)
        else:
            daemon.process.wait(90)
            daemon.start()

    def collect(self) -> None:
        """Saves what the system itself says about the run."""


class Quorate(System):
    """What `quorate setup` writes, two channels, and monitors with --follow. Probes must be allowed the arena's addresses."""

    def __init__(self, name: str, world: World, programs: Path, fleet: bool, interval: str | None = None) -> None:
        super().__init__(name, world, fleet)
        self.bin, self.state = programs, self.folder / "state"
        door = f"{self.home.address}:7443"
        conf = write(self.folder / "coordinator.yml", {
            "state_dir": str(self.state), "door": {"listen": door, "addresses": [door]},
            "wake_after": "2m",  # the default, but not in 0.10.0
            "channels": [{"name": "chat", "slack": f"{RECEIVER_URL}/{name}/chat"},
                         {"name": "pager", "pagerduty": PAGER_KEY, "events_url": f"{RECEIVER_URL}/{name}/pager",
                          "incidents": "per_alert"}]})  # as in Prometheus's routing
        conf.chmod(0o600)
        self.spawn("centre", self.home, self.bin / "quorate-coordinator", "-c", conf)
        wait_for(lambda: (self.state / "api.sock").exists() and (self.state / "admin.key").exists(), name + " does not start")
        for region, machine in self.places.items():
            self.add_probe(region, machine)
        wait_for(lambda: self.cli("probe", "list").count(" voting ") == len(self.places), "the probes do not vote")
        monitors: list[dict[str, object]] = [
            {"name": t.name, "http": t.locator, "expect": {"follow": True}} if t.type == "https" else {"name": t.name, t.type: t.locator}
            for t in TARGETS.values()]
        if interval:
            monitors = [{**monitor, "interval": interval} for monitor in monitors]
        self.cli("apply", "-f", write(self.folder / "monitors.yml", {"monitors": monitors}))

    def cli(self, *words: object) -> str:
        return self.home.run(self.bin / "quorate", *words,
                             env={"QUORATE_URL": f"unix:{self.state}/api.sock", "QUORATE_API_KEY_FILE": f"{self.state}/admin.key"})

    def add_probe(self, region: str, machine: Machine) -> None:
        (self.folder / region).mkdir()
        conf = write(self.folder / f"{region}.yml", {"state_dir": str(self.folder / region), "allow": ["198.19.0.0/16"]})
        own_host = {"QUORATE_BOOT_ID": str(uuid.uuid4())}  # the namespaces share one kernel
        self.cli("region", "add", region)
        machine.run(self.bin / "quorate-probe", "join", "-c", conf, env=own_host, input=self.cli("probe", "add", region + "-1", "--region", region))
        self.spawn(region, machine, self.bin / "quorate-probe", "-c", conf, env=own_host)

    def get(self, path: str) -> list[dict[str, Any]]:
        key = (self.state / "admin.key").read_text().strip()
        return json.loads(self.home.run("curl", "-fsS", "-H", "@-", "--unix-socket", self.state / "api.sock",
                                        "http://localhost/api/v1/" + path, input="Authorization: Bearer " + key))["items"]

    def collect(self) -> None:
        self.world.journal.add("report", system=self.name, seconds={r["name"]: r["seconds"] for r in self.get("reports/availability")})
        write(self.folder / "ledger.json", {name: self.get(f"monitors/{name}/ledger") for name in TARGETS})
        write(self.folder / "results.json", {name: self.get(f"monitors/{name}/results?limit=500") for name in TARGETS})
        write(self.folder / "alerts.json", alerts := self.get("alerts?limit=500"))
        for alert in alerts:
            if alert["kind"] == "down":
                self.world.journal.add("alert", system=self.name, site=alert["monitor"]["name"],
                                       ago=time.time() - datetime.fromisoformat(alert["opened_at"]).timestamp())


def rule(name: str, expr: str, to: str, wait: str = "2m") -> dict[str, object]:
    return {"alert": name, "expr": expr, "for": wait, "labels": {"to": to}}


MAJORITY = "count by (instance) (last_over_time(probe_success[5m]) == 0) >= 2"  # a silent region keeps its vote
COPIED_RULES = [rule("Down", "probe_success == 0", "chat pager")]
MAJORITY_RULES = [rule("Failing", MAJORITY, "chat", "0s"), rule("Down", MAJORITY, "pager"),
                  rule("ExporterAbsent", "max by (region) (up) == 0", "chat"),
                  rule("Blind", "sum(max by (region) (up)) < 2", "chat pager")]
ALERT_LINES = "{{ range .Alerts }}{{ .Status }} {{ .Labels.alertname }} {{ .Labels.instance }}{{ .Labels.region }}\n{{ end }}"


class Prometheus(System):
    """Prometheus, blackbox_exporter and Alertmanager, with quorate's interval and timeout."""

    def __init__(self, name: str, world: World, fleet: bool) -> None:
        super().__init__(name, world, fleet)
        modules = {m: {"prober": m, "timeout": "10s", m: {"preferred_ip_protocol": "ip4"}} for m in ("http", "tcp", "icmp")}
        conf = write(self.folder / "blackbox.yml", {"modules": modules})
        for region, machine in self.places.items():
            self.spawn(region, machine, "prometheus-blackbox-exporter", f"--config.file={conf}")
        conf = write(self.folder / "alertmanager.yml", self.routing("5s" if fleet else "30s"))
        # Debian's Alertmanager reads its templates only from /usr/share. The machine has its own mounts.
        self.home.run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir={PEERS_SHARE}:/usr/share", "/usr/share")
        self.spawn("alertmanager", self.home, "prometheus-alertmanager", f"--config.file={conf}",
                   f"--storage.path={self.folder}/alertmanager", "--cluster.listen-address=")
        wait_for(lambda: self.home.succeeds("curl", "-fs", "http://127.0.0.1:9093/-/ready"), f"the Alertmanager of {name} does not start")
        rules = write(self.folder / "rules.yml", {"groups": [{"name": "uptime", "rules": MAJORITY_RULES if fleet else COPIED_RULES}]})
        conf = write(self.folder / "prometheus.yml", {
            "global": {"scrape_interval": "60s", "scrape_timeout": "12s", "evaluation_interval": "15s"}, "rule_files": [str(rules)],
            "alerting": {"alertmanagers": [{"static_configs": [{"targets": ["127.0.0.1:9093"]}]}]},
            "scrape_configs": [self.job(region, machine) for region, machine in self.places.items()]})
        self.spawn("centre", self.home, "prometheus", f"--config.file={conf}", f"--storage.tsdb.path={self.folder}/tsdb",
                   *["--rules.alert.for-grace-period=15s"] * fleet)  # so that `for` survives a restart
        wait_for(lambda: self.home.succeeds("curl", "-fs", "http://127.0.0.1:9090/-/ready"), name + " does not start")

    @staticmethod
    def job(region: str, machine: Machine) -> dict[str, object]:
        return {"job_name": region, "metrics_path": "/probe", "static_configs": [
            {"targets": [machine.address + ":9115"],
             "labels": {"instance": t.name, "region": region, "__param_target": t.locator,
                        "__param_module": {"tcp": "tcp", "ping": "icmp"}.get(t.type, "http")}} for t in TARGETS.values()]}

    def routing(self, group_wait: str) -> dict[str, object]:
        url = f"{RECEIVER_URL}/{self.name}"
        return {"route": {"receiver": "chat", "group_wait": group_wait, "group_interval": "1m", "routes": [
                    {"receiver": "pager", "matchers": ['to=~".*pager"'], "group_by": ["alertname", "instance"], "continue": True},
                    {"receiver": "chat", "matchers": ['to=~"chat.*"'], "group_by": ["alertname"]}]},
                "receivers": [
                    {"name": "chat", "slack_configs": [{"api_url": url + "/chat", "send_resolved": True, "text": ALERT_LINES}]},
                    {"name": "pager", "pagerduty_configs": [{"url": url + "/pager", "routing_key": PAGER_KEY, "description": ALERT_LINES}]}]}


def start_all(world: World, programs: Path) -> list[System]:
    return [Quorate("quorate-3", world, programs, fleet=True), Prometheus("prometheus-3", world, fleet=True),
            Quorate("quorate-1-10s", world, programs, fleet=False, interval="10s"), Quorate("quorate-1", world, programs, fleet=False),
            Prometheus("prometheus-1", world, fleet=False)]
