# SPDX-License-Identifier: MIT
"""What tests do to a coordinator: reloads, full disks, lost files, and measurements."""
import glob
import os
import signal
import subprocess
from typing import Any

from kit.api import V1
from lab import Coordinator, Lab, Skip, check, equal, free_port, read, wait_for
from peers import Receiver, Relay, Site, without_promotions


def reload(c: Coordinator, **changes: Any) -> None:
    seen = c.text().count("config.reloaded")
    c.configure(**changes)
    c.signal(signal.SIGHUP)
    wait_for(lambda: c.text().count("config.reloaded") > seen, "the new configuration", asserts=False)


def of(receiver, monitor):
    return [d for d in without_promotions(receiver.messages()) if (d.alert.get("monitor") or {}).get("id") == monitor]


def small_disk(lab, megabytes):
    """A coordinator's state folder on a disk of its own."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") != "1":
        raise Skip("needs a mount namespace")
    folder = lab.file("coordinator")
    os.makedirs(folder, mode=0o700)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m,mode=0700", "tmpfs", folder], check=True)
    lab.closers.append(lambda: subprocess.run(["umount", "-l", folder]))
    return folder


def readiness(coordinator):
    return coordinator.api.must("GET", "/readyz", key=None)["status"]


def check_alerts_are_not_hidden(lab, c, case):
    """The store lacks the open alert CASE."""
    for query in ("", "?state=any", "?state=closed"):
        equal(c.api.call("GET", f"/api/v1/alerts{query}").status, 503, f"GET /alerts{query}")
    listed = lab.cli(c, "alert", "list")
    check(listed.returncode == 1 and "--state open" in listed.stderr, f"an error with the remedy: {listed}")
    check(case in lab.cli(c, "alert", "list", "--state", "open").stdout, "the open alert")


def fill(path):
    with open(path, "ab", buffering=0) as f:
        try:
            while True:
                f.write(b"x" * 4096)
        except OSError:
            pass


def leave_free(folder, percent):
    """Makes or cuts a file so that this share of the disk is left."""
    path = os.path.join(folder, "hog")
    disk = os.statvfs(folder)
    size = os.path.getsize(path) if os.path.exists(path) else 0
    size += (disk.f_bavail - disk.f_blocks * percent // 100) * disk.f_frsize
    with open(path, "ab") as f:
        f.truncate(min(size, os.path.getsize(path)))
        os.posix_fallocate(f.fileno(), 0, size)


def in_one_folder(lab: Lab, **options: object) -> Coordinator:
    """With the store beside the keys, as the package has it."""
    coordinator = lab.coordinator(**options)
    coordinator.configure(store="sqlite:" + coordinator.dir)
    return coordinator


def remove(folder: str, pattern: str) -> None:
    for path in glob.glob(os.path.join(folder, pattern)):
        os.unlink(path)


def state_file(c: Coordinator) -> str:
    return f"{c.dir}/store/state.db"


def in_use(lab: Lab, name: str = "coordinator", **options: object) -> Coordinator:
    """A running coordinator with a door and a probe."""
    address = f"127.0.0.1:{free_port()}"
    c = in_one_folder(lab, name=name, door={"listen": address, "addresses": [address]}, **options).start()
    lab.regions(c, ["tokyo"])
    lab.secret(c.api.must("POST", "/api/v1/probes", {"name": name, "region": "tokyo"})["token"])
    wait_for(lambda: os.path.exists(c.dir + "/installation.json"), "the record")
    return c


def status_page(lab: Lab, c: Coordinator) -> str:
    """The output of `quorate status` in one line."""
    return " ".join(lab.cli(c, "status").stdout.split())


def processor_s(pid: int) -> float:
    """The processor time that a process has used."""
    fields = read(f"/proc/{pid}/stat").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class System:
    """A coordinator of its own with three probes, a site and three monitors of it, settled and UP."""

    def __init__(self, lab, name, link_of=None, address="127.0.0.1", **conf):
        self.lab, self.name = lab, name
        self.receiver = Receiver(lab, name)
        self.site = Site(lab, name + "-site", address)
        self.coordinator = lab.coordinator(name=name, channels=[self.receiver.channel], **conf).start()
        self.link_of = link_of or (lambda city: None)

    def start(self, prefix_of=lambda city: (), **options):
        lab, c = self.lab, self.coordinator
        lab.regions(c)
        self.probes = []
        for city, region in (("tokyo", "ap-northeast-1"), ("frankfurt", "eu-central-1"), ("virginia", "us-east-1")):
            self.probes.append(lab.probe(c, f"{city}-{self.name}", region, link=self.link_of(city), prefix=prefix_of(city)).start())
        lab.wait_connected(c, *self.probes)
        host = self.site.where
        self.monitors = [lab.monitor(c, f"page {i}", "http", self.site.url + str(i), **options) for i in range(2)]
        self.monitors.append(lab.monitor(c, "port", "tcp", f"{host[0]}:{host[1]}", **options))
        return self

    def settle(self):
        for monitor in self.monitors:
            self.lab.wait_state(self.coordinator, monitor, "up")
            self.lab.wait_all_votes(self.coordinator, monitor)
        self.lab.wait_settled(self.coordinator)
        equal(self.coordinator.alerts(), [], f"{self.name}: alerts before the fault")
        return self

    def relays(self, site=None):
        """Two relays to the coordinator's link; what a probe is configured with."""
        self.wires = [Relay(self.lab, self.coordinator.report_port, site), Relay(self.lab, self.coordinator.orders_port, site)]
        return {"report": self.wires[0].url, "orders": self.wires[1].url}

    def verdicts_stand(self):
        for monitor in self.monitors:
            equal(self.coordinator.state(monitor), "up", f"{self.name}: a monitor's state")
        equal([a for a in self.coordinator.alerts() if a["kind"] in ("down", "undetermined")], [], f"{self.name}: false alerts")

    def said_once(self, kinds, timeout):
        """Exactly one alert, of one of KINDS."""
        wait_for(lambda: self.coordinator.alerts(), f"{self.name}: an alert that says so", timeout)
        alerts = self.coordinator.alerts()
        check(len(alerts) == 1 and alerts[0]["kind"] in kinds, f"{self.name}: {[(a['kind'], a.get('probe'), a['severity']) for a in alerts]}")
        return alerts[0]


def ipc(lab, name):
    return {"link": {"report": f"ipc://{lab.file(name + '.report')}", "orders": f"ipc://{lab.file(name + '.orders')}"}}


def channels(chat: Receiver, pager: Receiver) -> list[dict[str, str]]:
    return [{"name": "chat", "slack": chat.url}, {"name": "pager", "pagerduty": "a" * 32, "events_url": pager.url, "incidents": "per_alert"}]


def start(lab: Lab, for_browser: bool = False) -> Coordinator:
    """With the channels `chat` and `phone`, and no route. A public `url` spares the warning about heartbeats, but a browser cannot log in with it."""
    receiver = Receiver(lab)
    public = {} if for_browser else {"url": "https://monitor.example.net"}
    c: Coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [receiver.port]}, **public).start()
    equal(lab.cli(c, "secret", "set", "hook", input=receiver.url).returncode, 0, "setting the secret")
    c.api.must("POST", f"{V1}/apply", {"channels": [{"name": name, "webhook": {"secret": "hook"}} for name in ("chat", "phone")]})
    return c
