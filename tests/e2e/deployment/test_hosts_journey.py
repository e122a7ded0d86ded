# SPDX-License-Identifier: MIT
"""From one server to a fleet, with the manual's own commands on real hosts: `make e2e-journey`.

The server starts with the previous release, and is upgraded before it grows. A second journey begins with Ansible, and needs no previous release.
"""
import json
import os
import re
import shutil
import time

import yaml

from deployment.published import debian_packages, release
from kit.hosts import Host
from kit.manual import COORDINATOR, PROBE
from kit.manual_hosts import ANSIBLE, HERE, PUBLIC_NAMES, QUICKSTART, SITES, OnSqlite, World, block, bring_packages, check_running, furnish, phrase, version_in
from kit.playbook import Recap
from kit.released import Released
from lab import ROOT, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Nginx, server

REGIONS = ("tokyo", "frankfurt")
INTRANET = {"wiki.corp.example": "10.20.0.5", "git.corp.example": "10.20.0.6"}
HOOK = "https://hooks.example.com/quorate"


class Journey(World):
    """Three bare hosts and a package repository."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, {**PUBLIC_NAMES, **INTRANET})
        earlier = os.path.join(Released().folder, "packages")
        self.old, self.new = version_in(earlier), version_in(os.path.join(ROOT, "build/deb"))
        self.server = Host(lab, self.network, "coordinator")
        self.manual = OnSqlite(self.server)
        self.probes = {region: Host(lab, self.network, f"{region}-1") for region in REGIONS}
        self.hosts = [self.server, *self.probes.values()]
        debian, intranet = debian_packages(lab), "".join(f"{address} {name}\n" for name, address in INTRANET.items())
        for host in self.hosts:
            furnish(host, debian, self.ca, intranet if host is self.server else "")
            host.put("/etc/resolv.conf", f"nameserver {HERE}\n")
            bring_packages(host, "/home/admin", *([earlier] if host is self.server else []))
            host.start()
        self.serve_names({**PUBLIC_NAMES, "packages.example.net": HERE, **{f"{host.name}.example.net": host.address for host in self.hosts}})
        self.release = release(lab, earlier)
        Nginx(lab, "packages", [server(f"{HERE}:443", f"location /quorate/ {{ alias {self.release}/apt/; }}", self.tls)]).start((HERE, 443))
        self.url = f"https://{self.server.address}:7443"
        self.inventory = yaml.safe_load(block(ANSIBLE, "yaml", "local-1").replace(HOOK, self.receiver.url))
        self.variables = self.inventory["quorate_coordinator"]["hosts"]["coordinator.example.net"]
        for host in self.hosts:
            host.wait_booted().sh("apt-get update")

    def site(self, log: str, *options: str, refused: str = "") -> Recap:
        for host in self.hosts:  # the controller has no name server
            self.inventory["quorate_probes"]["hosts"][f"{host.name}.example.net"]["ansible_host"] = host.address
        return self.play(log, "site", *options, refused=refused, quorate_packages=self.release)

    def all_up(self) -> dict[str, str]:
        return {monitor: "up" for monitor in (*re.findall(r"https://\S+", block(QUICKSTART, "sh", "apt install")), *map("http://{}/".format, INTRANET))}

    def wait_votes(self) -> None:
        """Until each monitor is up by the votes of all regions, or by that of the server's own region if it is in the intranet."""
        for monitor in self.all_up():
            regions = ["local"] if ".corp." in monitor else sorted(["local", *REGIONS])

            def voters() -> list[str]:
                return sorted(vote["region"] for vote in self.ask(f"explain {monitor}")["votes"] if vote["fate"] == "counted")
            wait_for(lambda: voters() == regions or time.sleep(1), f"the votes of {regions} on {monitor}", 180)
        check_running(self.server, self.new, self.all_up())

    def tokens(self) -> list[str]:
        return [read(host.root + "/var/lib/quorate-probe/token") for host in self.hosts]

    def doors(self) -> list[list[str]]:
        """The addresses of the coordinator that each probe has stored."""
        return [json.loads(read(host.root + "/var/lib/quorate-probe/coordinator.json"))["addresses"] for host in self.hosts]


def step_quick_start(j: Journey) -> None:
    """the quick start with the previous release, monitors of the intranet, and a channel"""
    j.paste("\n".join(block(QUICKSTART, "sh", "apt install").splitlines()[:-1]))  # the last command follows the alerts
    j.append(PROBE, "allow: [10.0.0.0/8]\n")  # `setup --allow` needs 0.10.0
    j.paste("sudo systemctl reload quorate-probe")
    wait_for(lambda: "10.0.0.0/8" in j.server.sh("quorate probe show local-1 -o json"), "the probe to announce its networks")
    for name in INTRANET:
        j.paste(phrase(QUICKSTART, "wiki.corp.example").replace("wiki.corp.example", name) + " --interval 10s")
    j.server.sh("apt-get install -y curl")
    j.paste(block("docs/webhooks.md", "sh", "openssl rand").replace("whsec_$(openssl rand -base64 32)", j.receiver.secret))
    j.append(COORDINATOR, f"channels: {json.dumps(j.variables['quorate_coordinator_channels'])}\n")
    j.server.sh(phrase("docs/channels.md", "systemctl reload"))
    check_running(j.server, j.old, j.all_up())
    j.outage("example.com", "wiki.corp.example")


def step_upgrade(j: Journey) -> None:
    """the upgrade from the package repository"""
    j.manual.upgrade()
    check_running(j.server, j.new, j.all_up())
    j.outage("www.example.com")


def step_roll_back(j: Journey) -> None:
    """the rollback"""
    j.manual.roll_back(j.old)
    check_running(j.server, j.old, j.all_up())
    j.outage("shop.example.com")


def step_upgrade_again(j: Journey) -> None:
    """the second upgrade, of a state that both versions have written"""
    j.manual.upgrade()
    j.paste(phrase(QUICKSTART, "setup --allow"))
    check_running(j.server, j.new, j.all_up())
    j.outage("blog.example.com")


def step_regions(j: Journey) -> None:
    """two more regions, which cannot reach the intranet"""
    for region, host in j.probes.items():
        shown = j.paste(block(QUICKSTART, "sh", "region add").replace("tokyo", region))
        host.put(f"/home/admin/{host.name}.join", j.lab.secret(re.findall(r"(?m)^quorate-join-\S+", shown)[0]))
        j.paste(block("docs/separate-hosts.md", "sh", "quorate-probe join").replace("tokyo", region), host)
    j.wait_votes()
    j.outage("api.example.com", "wiki.corp.example")


def step_adoption(j: Journey) -> None:
    """Ansible adopts all hosts, and gives the coordinator its name"""
    tokens, tokyo = j.tokens(), j.inventory["quorate_probes"]["hosts"]["tokyo-1.example.net"]
    name = tokyo.pop("quorate_probe_name")
    j.site("renamed", "--check", "--limit", "tokyo-1.example.net", refused="set quorate_probe_name to tokyo-1.")
    tokyo["quorate_probe_name"] = name

    j.site("adoption")
    j.url = "https://coordinator.example.net:7443"
    j.wait_votes()
    equal(j.tokens() == tokens, True, "whether the probes have kept their tokens")
    equal(j.doors(), [["127.0.0.1:7443"], *[["coordinator.example.net:7443"]] * 2], "the addresses of the coordinator")
    j.outage("example.com", "git.corp.example")


def step_port(j: Journey) -> None:
    """the door moves to port 443, all probes follow by themselves, and the old port is closed"""
    j.variables["quorate_coordinator_listen"] = "[::]:443"
    recap = j.site("port", "--tags", "coordinator")
    check("former port 7443 is open" in recap.said("Show the warnings of quorate status"), f"the warnings: {recap.text[-2000:]}")
    moved = [["127.0.0.1:443"], *[["coordinator.example.net:443"]] * 2]
    wait_for(lambda: j.doors() == moved and "not moved" not in j.server.sh("quorate status"), "all probes to move", 180)

    recap = j.site("close", "--limit", "coordinator.example.net", "-e", phrase(ANSIBLE, "former_ports\": []").split("'")[1])
    equal((recap.sum("changed"), "former port" in recap.text), (1, False), f"changes, and the warning: {recap.text[-4000:]}")
    equal(j.server.sh("ss -Htln sport = :7443"), "", "listeners on the old port")
    j.url = "https://coordinator.example.net"
    j.wait_votes()
    j.outage("www.example.com", "git.corp.example")


STEPS = (step_quick_start, step_upgrade, step_roll_back, step_upgrade_again, step_regions, step_adoption, step_port)


@needs("netns", "root", "hosts", "by_name", limit=5400)
def test_hosts_journey(lab: Lab) -> None:
    """One server is upgraded and rolled back, and grows into a fleet that Ansible manages. After each step an outage reaches the channel, and nothing else does."""
    journey = Journey(lab)
    for step in STEPS:
        began = time.monotonic()
        step(journey)
        print(f"    {time.monotonic() - began:6.1f} s  {step.__doc__}", flush=True)


# ---- the Ansible guide alone

SERVER, TOKYO, FRANKFURT, VIRGINIA = (f"{name}.example.net" for name in ("coordinator", "tokyo-1", "frankfurt-1", "virginia-1"))


class Deployment(World):
    """Four bare hosts, and the inventory of "First deployment"."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab, PUBLIC_NAMES)
        self.url, self.outages = f"https://{SERVER}", 0
        self.inventory = yaml.safe_load(block(ANSIBLE, "yaml", "virginia").replace(HOOK, self.receiver.url))
        self.inventory["quorate_coordinator"]["vars"] = {"vault_quorate_webhook_secret": self.receiver.secret}
        self.probes = self.inventory["quorate_probes"]["hosts"]
        self.hosts = {name: self.boot(name) for name in self.probes}
        self.boot_server()
        write(self.folder + "/monitors.yml", json.dumps({"monitors": [{"name": url, "http": url, "interval": "10s"} for url in map("https://{}/".format, SITES)]}))

    def boot(self, name: str) -> Host:
        """A bare host, which Ansible reaches under NAME from now on."""
        host = Host(self.lab, self.network, f"{name.split('.')[0]}-{self.network.n}")
        host.put("/usr/local/share/ca-certificates/laboratory.crt", read(self.ca))
        host.put("/etc/resolv.conf", f"nameserver {HERE}\n")
        self.inventory["quorate_coordinator" if name == SERVER else "quorate_probes"]["hosts"][name]["ansible_host"] = host.address
        host.start().wait_booted()
        return host

    def boot_server(self) -> None:
        self.server = self.boot(SERVER)
        self.serve_names({**PUBLIC_NAMES, SERVER: self.server.address})

    def guide(self, log: str, words: str, host: str = "", refused: str = "") -> Recap:
        """Runs the guide's ansible-playbook command that has WORDS."""
        return self.play(log, *phrase(ANSIBLE, words).replace("HOST", host).removeprefix("ansible-playbook quorate.quorate.").split(), refused=refused)

    def follow(self) -> None:
        self.server.sh(f"systemd-run --unit=follow -p StandardOutput=append:/var/log/alerts {phrase(ANSIBLE, 'alert follow')}")
        wait_for(lambda: "following" in self.server.sh("cat /var/log/alerts"), "the stream")

    def verify(self) -> None:
        """Three regions vote on every site. The outage of the next one reaches the channel and the stream, and nothing else has."""
        def votes(site: str) -> int:
            return sum(vote["fate"] == "counted" and vote["verdict"] == "up" for vote in self.ask(f"explain https://{site}/")["votes"])
        wait_for(lambda: all(votes(site) >= 3 for site in SITES) or time.sleep(1), "three votes on every site", 180)
        stream, site = self.server.root + "/var/log/alerts", SITES[self.outages % len(SITES)]
        before = len(read(stream))
        self.outages += 1
        self.outage(site)
        wait_for(lambda: read(stream)[before:].count(f"https://{site}/") >= 2, "both events in the stream")


def step_deploy(d: Deployment) -> None:
    """three regions, five URLs, a channel, the dashboard's link and the stream"""
    d.play("deploy", "site")
    d.paste(phrase(ANSIBLE, "channel test"))
    d.seen += 1
    equal(len(d.receiver.messages()), 1, "test messages")
    check(d.url + "/" in d.paste(phrase(ANSIBLE, "quorate dashboard")), "the login link")
    d.follow()


def step_add(d: Deployment) -> None:
    """a fourth probe, on the coordinator's host"""
    d.probes[SERVER] = {"quorate_probe_region": "local"}
    d.guide("add", "probes --limit", SERVER)
    equal(set(d.states()), set(d.probes), "the probes")


def step_drain(d: Deployment) -> None:
    """a probe is drained, and an upgrade leaves it so"""
    d.paste(phrase(ANSIBLE, "probe drain").replace("NAME", TOKYO))
    d.drained = {TOKYO}
    check("stays drained" in d.play("drained", "upgrade", "--limit", TOKYO).text, "the warning")


def step_rebuild(d: Deployment) -> None:
    """a new host takes over that probe, but only after the old one is shut down"""
    old, d.hosts[TOKYO] = d.hosts[TOKYO], d.boot(TOKYO)
    d.guide("too-early", "probes --limit", TOKYO, refused="is connected from another host")
    old.clean()
    d.guide("rebuild", "probes --limit", TOKYO)
    equal(d.states()[TOKYO], "drained", "the rebuilt probe")
    d.paste(phrase(ANSIBLE, "probe undrain").replace("NAME", TOKYO))
    d.drained = set()


def step_remove(d: Deployment) -> None:
    """the probe on the coordinator's host is removed"""
    d.guide("remove", "quorate_remove=true", SERVER)
    del d.probes[SERVER]
    equal((set(d.states()), d.server.pid("quorate-probe")), (set(d.probes), 0), "the probes, and the removed one's process")


def step_change(d: Deployment) -> None:
    """one probe gets a provider and one a new name, a region at a time"""
    d.probes[FRANKFURT]["quorate_probe_provider"] = "another-cloud"
    d.probes[VIRGINIA]["quorate_probe_name"] = "virginia-2"
    text = d.play("change", "probes", "--limit", f"{FRANKFURT},{VIRGINIA}").text
    joins = [re.findall(r"changed: \[(.*)\]", task) for task in text.split("TASK [") if task.startswith("quorate.quorate.probe : Join]")]
    equal(joins, [[FRANKFURT], [VIRGINIA]], "the hosts that joined in each turn")
    equal({p["name"]: p.get("provider") for p in d.ask("probe list")["items"]}, {TOKYO: None, FRANKFURT: "another-cloud", "virginia-2": None}, "the probes")


def step_restore(d: Deployment) -> None:
    """the coordinator is removed, and its last backup is restored on a new host"""
    old, probes = d.server, {p["id"] for p in d.ask("probe list")["items"]}
    backup = re.findall(r"The backup is (\S+)", d.guide("remove-coordinator", "quorate_remove=true", "quorate_coordinator").text)[0]
    d.names.stop()
    d.boot_server()
    d.guide("new-coordinator", "quorate.site --tags coordinator")
    shutil.copytree(old.root + backup, d.server.root + "/root/backup")
    old.clean()
    d.paste(phrase(ANSIBLE, "restore BACKUP").replace("BACKUP", "/root/backup"))
    equal(d.play("restored", "site").sum("changed"), 0, "changes after the restore")
    equal({p["id"] for p in d.ask("probe list")["items"]}, probes, "the probes")
    d.follow()


def step_repair(d: Deployment) -> None:
    """a probe that does not start with its damaged token joins again"""
    d.paste(phrase(ANSIBLE, "probe drain").replace("NAME", TOKYO))
    d.hosts[TOKYO].sh("systemctl stop quorate-probe; : >/var/lib/quorate-probe/token")
    d.guide("repair", "probes --limit", TOKYO)
    d.paste(phrase(ANSIBLE, "probe undrain").replace("NAME", TOKYO))


@needs("netns", "root", "hosts", "by_name", limit=5400)
def test_hosts_journey_ansible(lab: Lab) -> None:
    """A fleet is deployed and changed by the Ansible guide alone. After each step an outage reaches the channel and the stream, and nothing else does."""
    deployment = Deployment(lab)
    for step in (step_deploy, step_add, step_drain, step_rebuild, step_remove, step_change, step_restore, step_repair):
        began = time.monotonic()
        step(deployment)
        deployment.verify()
        print(f"    {time.monotonic() - began:6.1f} s  {step.__doc__}", flush=True)
