# SPDX-License-Identifier: MIT
"""From one server to a fleet, with the manual's own commands on real hosts: `make e2e-journey`.

The server starts with the previous release, and is upgraded before it grows.
"""
import json
import os
import re
import shutil
import time

import yaml

from hosts import HOSTS, Host, ssh_keys
from lab import ROOT, Child, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Network, Nginx, Receiver, certificates, port_open, run, server
from playbook import Recap, playbook
from published import debian_packages, release
from released import Released, versions
from test_hosts_manual import HERE, SITES, as_user, block, bring_packages, furnish
from test_hosts_upgrade import OnSqlite, check_running, version_in
from test_pages import COORDINATOR, PROBE

QUICKSTART, ANSIBLE = "docs/quickstart.md", "docs/ansible.md"
REGIONS = ("tokyo", "frankfurt")
PUBLIC = {name: f"11.0.{i}.80" for i, name in enumerate(SITES)}  # these addresses exist only in the test's namespace
INTRANET = {"wiki.corp.example": "10.20.0.5", "git.corp.example": "10.20.0.6"}
HOOK = "https://hooks.example.com/quorate"


def phrase(page: str, words: str) -> str:
    """The code within a sentence of PAGE that has WORDS."""
    found = {code for code in re.findall(r"(?<!`)`([^`\n]+)`", read(os.path.join(ROOT, page))) if words in code}
    equal(len(found), 1, f"phrases of {page} with {words!r}")
    return found.pop()


class Journey:
    """Three bare hosts, the sites that they will check, a package repository and the receiver of a channel."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.folder = lab, lab.file("fleet")
        earlier = os.path.join(Released(versions()[-1]).folder, "packages")
        self.old, self.new = version_in(earlier), version_in(os.path.join(ROOT, "build/deb"))
        network = Network(lab)
        run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        os.chmod(lab.dir, 0o711)
        self.server = Host(lab, network, "coordinator")
        self.manual = OnSqlite(self.server)
        self.probes = {region: Host(lab, network, f"{region}-1") for region in REGIONS}
        self.hosts = [self.server, *self.probes.values()]
        ca, *tls = certificates(lab, names=",".join("DNS:" + name for name in (*SITES, "packages.example.net")))
        debian, intranet = debian_packages(lab), "".join(f"{address} {name}\n" for name, address in INTRANET.items())
        for host in self.hosts:
            furnish(host, debian, ca, intranet if host is self.server else "")
            host.put("/etc/resolv.conf", f"nameserver {HERE}\n")
            bring_packages(host, "/home/admin", *([earlier] if host is self.server else []))
            host.start()
        self.sites = {name: self.start_site(name, address, tls) for name, address in {**PUBLIC, **INTRANET}.items()}
        self.serve_names({**PUBLIC, "packages.example.net": HERE, **{f"{host.name}.example.net": host.address for host in self.hosts}})
        self.release = release(lab, earlier)
        Nginx(lab, "packages", [server(f"{HERE}:443", f"location /quorate/ {{ alias {self.release}/apt/; }}", tls)]).start((HERE, 443))
        self.receiver = Receiver(lab, address=HERE)
        self.seen = 0  # how many of the receiver's messages were expected
        self.url = f"https://{self.server.address}:7443"
        self.inventory = yaml.safe_load(block(ANSIBLE, "yaml", "local-1").replace(HOOK, self.receiver.url))
        self.variables = self.inventory["quorate_coordinator"]["hosts"]["coordinator.example.net"]
        shutil.copytree(os.path.join(ROOT, "ansible/example"), self.folder)
        for host in self.hosts:
            host.wait_booted().sh("apt-get update")

    def start_site(self, name: str, address: str, tls: list[str]) -> Nginx:
        run("ip", "address", "add", f"{address}/32", "dev", "lo")
        port = 443 if name in PUBLIC else 80
        site: Nginx = Nginx(self.lab, name, [server(f"{address}:{port}", 'return 200 "welcome\\n";', tls if name in PUBLIC else None)])
        site.start((address, port))
        return site

    def serve_names(self, records: dict[str, str]) -> None:
        """All other names do not exist, those of the intranet included."""
        Child(self.lab, "dnsmasq", [shutil.which("dnsmasq"), "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/",
                                    "--bind-interfaces", f"--listen-address={HERE}", *(f"--host-record={n},{a}" for n, a in records.items())]).start()
        wait_for(lambda: port_open(HERE, 53), "dnsmasq", asserts=False)

    def paste(self, script: str, host: Host | None = None) -> str:
        return str((host or self.server).sh(as_user(script, "admin")))

    def append(self, path: str, text: str) -> None:
        with open(self.server.root + path, "a") as file:
            file.write(text)

    def ask(self, command: str) -> dict:
        return json.loads(self.server.sh(f"quorate {command} -o json"))

    def site(self, log: str, *options: str, refused: str = "") -> Recap:
        user, known = ssh_keys(self.lab)
        for host in self.hosts:  # the controller has no name server
            self.inventory["quorate_probes"]["hosts"][f"{host.name}.example.net"]["ansible_host"] = host.address
        write(self.folder + "/inventory.yml", json.dumps({**self.inventory, "quorate_cli": {"hosts": {}}, "all": {"vars": {
            "ansible_user": "admin", "ansible_ssh_private_key_file": user, "ansible_python_interpreter": "/usr/bin/python3",
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={known} -o StrictHostKeyChecking=yes",
            "quorate_packages": self.release, "quorate_packages_cache": os.path.join(HOSTS, "cache")}}}))
        recap: Recap = playbook(self.lab, self.folder, "site", *options, log=log)
        equal((recap.code != 0, refused in recap.text), (bool(refused), True), f"whether {log} fails, and why: {recap.text[-4000:]}")
        return recap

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

    def outage(self, *names: str) -> None:
        """The channel gets the beginning and the end of an outage of these sites, and has got nothing else since the previous one.
        A site has at most two outages, because a third would count as flapping."""
        expected = []
        for change, event in ((Nginx.stop, "alert.opened"), (Nginx.start, "alert.closed")):
            for name in names:
                change(self.sites[name])
            expected += [(event, "down", name) for name in names]
            wait_for(lambda: len(self.messages()) >= len(expected), f"{event} for {names}", 240)
            equal(sorted(self.messages()), sorted(expected), "the messages")
        for message in self.receiver.messages()[self.seen:]:
            equal(message.alert["url"], f"{self.url}/alerts/{message.alert['case']}", "the link of the alert")
        self.seen += len(expected)
        equal(self.receiver.problems, [], "signatures")
        # An alert about a probe or the coordinator may wait for minutes before it is sent.
        equal(self.ask("status")["alerts"]["open"], 0, "open alerts")
        equal({probe["standing"] for probe in self.ask("probe list")["items"]}, {"voting"}, "the states of the probes")

    def messages(self) -> list[tuple[str, str, str]]:
        """Type, kind and site of the messages since the previous outage. One that is about no site has its whole text instead."""
        return [(m.type, m.alert.get("kind", ""), m.alert["monitor"]["name"].split("/")[2] if m.alert.get("monitor") else m.body.decode())
                for m in self.receiver.messages()[self.seen:]]

    def tokens(self) -> list[str]:
        return [read(host.root + "/var/lib/quorate-probe/token") for host in self.hosts]

    def doors(self) -> list[list[str]]:
        """The addresses of the coordinator that each probe has stored."""
        return [json.loads(read(host.root + "/var/lib/quorate-probe/coordinator.json"))["addresses"] for host in self.hosts]


def step_quick_start(j: Journey) -> None:
    """the quick start with the previous release, monitors of the intranet, and a channel"""
    j.paste("\n".join(block(QUICKSTART, "sh", "apt install").splitlines()[:-1]))  # the last command follows the alerts
    j.append(PROBE, phrase(QUICKSTART, "allow: ") + "\n")
    j.paste(phrase(QUICKSTART, "reload quorate-probe"))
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
