# SPDX-License-Identifier: MIT
"""The manual's commands that need systemd, its journal or a package repository, run as they stand on real hosts: `make e2e-ansible`.

test_pages.py runs the same pages within `make check`, where a script stands in for systemctl.
"""
import json
import os
import shutil
import time

from deployment.published import debian_packages, release
from kit.hosts import Host
from kit.manual import COORDINATOR, PAGES, PIN, blocks
from kit.manual_hosts import HERE, PUBLIC, SITES, as_user, block, bring_packages, furnish
from lab import ROOT, Lab, check, equal, read, wait_for
from needs import needs
from peers import Network, Nginx, certificates, run, server

NAMES = ("coordinator.example.net", "packages.example.net", "shop.example.com")
ONLY_ON_HOSTS = ("systemctl ", "journalctl ", "apt install ", "apt-get update ")


class Reader:
    """Somebody with three bare hosts, who pastes the blocks of the pages into their shells."""

    def __init__(self, lab: Lab) -> None:
        network = Network(lab)
        run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        self.ca, *self.tls = certificates(lab, names=",".join("DNS:" + name for name in NAMES))
        self.coordinator, self.probe, self.other = (Host(lab, network, name) for name in ("coordinator", "tokyo-1", "other"))
        self.pasted: set[str] = set()
        debian = debian_packages(lab)
        for host in (self.coordinator, self.probe, self.other):
            furnish(host, debian, self.ca, f"{self.coordinator.address} {NAMES[0]}\n{HERE} {' '.join(NAMES[1:])}\n")
            host.start()
        os.chmod(lab.dir, 0o711)
        pages = f'location /quorate/ {{ alias {release(lab)}/apt/; }} location / {{ return 200 "welcome\\n"; }}'
        Nginx(lab, "world", [server(f"{HERE}:443", pages, self.tls)]).start((HERE, 443))
        for host in (self.coordinator, self.probe, self.other):
            host.wait_booted().sh("apt-get update")

    def paste(self, host: Host, page: str, words: str, user: str = "root") -> str:
        """Runs the block of PAGE that has WORDS in the home of USER. Returns what it printed."""
        script = block(page, "sh", words)
        self.pasted.add(script)
        return host.sh(as_user(script, user))

    def wait_voting(self) -> None:
        wait_for(lambda: " voting " in self.coordinator.sh("quorate probe list"), "the probe to vote", 40)


def stage_install(r: Reader) -> None:
    """docs/separate-hosts.md: the packages, the coordinator's address, and a probe that joins and votes"""
    bring_packages(r.coordinator, "/home/admin/build/deb")
    r.paste(r.coordinator, "docs/separate-hosts.md", "apt install ./build", "admin")
    r.coordinator.put(COORDINATOR, block("docs/separate-hosts.md", "yaml", "door:"))
    r.paste(r.coordinator, "docs/separate-hosts.md", "region add tokyo", "admin")
    bring_packages(r.probe, "/home/admin")
    shutil.copy(r.coordinator.root + "/home/admin/tokyo-1.join", r.probe.root + "/home/admin")
    r.probe.sh("chown admin /home/admin/tokyo-1.join")
    r.paste(r.probe, "docs/separate-hosts.md", "quorate-probe join", "admin")
    r.wait_voting()


def stage_repository(r: Reader) -> None:
    """docs/install.md: the probe's package from a repository"""
    r.other.sh("apt-get install -y curl ca-certificates")
    r.paste(r.other, "docs/install.md", "/etc/apt/keyrings")
    check(r.other.pid("quorate-probe"), "the probe's unit runs")


def stage_logs(r: Reader) -> None:
    """docs/operate.md: the journal selects by event, and the signal turns debug lines on"""
    host, before = r.coordinator, r.coordinator.pid("quorate-coordinator")
    check("probe.joined" not in r.paste(host, "docs/operate.md", "journalctl"), "other events are left out")
    joined = host.sh("journalctl -q -u quorate-coordinator QUORATE_EVENT=probe.joined").splitlines()
    check(joined and all("tokyo-1" in line for line in joined), f"the entries of one event: {joined}")
    wait_for(lambda: host.sh("quorate status >/dev/null; journalctl -q -u quorate-coordinator PRIORITY=7"), "a debug line")
    host.sh("systemctl kill -s USR2 --kill-whom=main quorate-coordinator")
    equal(host.pid("quorate-coordinator"), before, "the coordinator's process after the signals")


def stage_admin_key(r: Reader) -> None:
    """docs/operate.md: a new admin key"""
    path = r.coordinator.root + "/var/lib/quorate-coordinator/admin.key"
    before = read(path)
    r.paste(r.coordinator, "docs/operate.md", "admin.key")
    check(read(path) not in ("", before), "the file has another key")
    r.wait_voting()


def stage_sign_on(r: Reader) -> None:
    """docs/dashboard.md: the socket for a proxy"""
    host = r.coordinator
    host.put(COORDINATOR, read(host.root + COORDINATOR) + block("docs/dashboard.md", "yaml", "quorate-sign-on/socket"))
    r.paste(host, "docs/dashboard.md", "single-sign-on.conf", "admin")
    writable = "runuser -u {} -- test -w /run/quorate-sign-on/socket && echo yes"
    equal([host.sh(writable.format(user), ok=False) for user in ("www-data", "nobody")], ["yes", ""], "who may open the socket")


def stage_discover(r: Reader) -> None:
    """docs/discovery.md: the unit that keeps monitors for an inventory"""
    host = r.coordinator
    pin = json.loads(host.sh("quorate door show -o json"))["pin"]
    host.put("/etc/quorate/discover.yml", block("docs/discovery.md", "yaml", "file_sd").replace(PIN, pin))
    host.put("/etc/prometheus/targets/web.yml", "- targets: [shop.example.com]\n  labels: {team: web}\n")
    r.paste(host, "docs/discovery.md", "enable --now quorate-discover\n")
    wait_for(lambda: "web shop.example.com" in host.sh("quorate monitor list"), "the monitor that was discovered")


def stage_heartbeat(r: Reader) -> None:
    """docs/heartbeats.md: a unit reports its success and its failure"""
    host = r.coordinator
    host.sh("apt-get install -y curl && mkdir /etc/cron.d")  # the host has no cron
    for words in ("--heartbeat '30 3", "--script", "OnSuccess="):
        r.paste(host, "docs/heartbeats.md", words)
    for program, state in (("true", " up "), ("false", " down ")):
        host.put("/etc/systemd/system/backup.service", f"[Service]\nType=oneshot\nExecStart=/bin/{program}\n")
        host.sh("systemctl daemon-reload; systemctl start backup", ok=False)
        wait_for(lambda: state in host.sh("quorate monitor list | grep 'database backup'"), f"the heartbeat to be{state}", 40)


def stage_certificate(r: Reader) -> None:
    """docs/remote.md: a certificate of the operator's is in use after a reload"""
    host = r.coordinator
    os.makedirs(host.root + "/etc/letsencrypt/renewal-hooks/deploy")
    for path, name in zip(r.tls, ("fullchain.pem", "privkey.pem")):
        host.put(f"/etc/letsencrypt/live/{NAMES[0]}/{name}", read(path), 0o600)
    host.put(COORDINATOR, block("docs/remote.md", "yaml", "fullchain.pem"))
    r.paste(host, "docs/remote.md", "renewal-hooks")
    wait_for(lambda: r.other.sh(f"curl -fs https://{NAMES[0]}:7443/api/v1/openapi.json | head -c 9", ok=False), "a client to accept it", 20)


def stage_restore(r: Reader) -> None:
    """docs/backup.md: a backup is restored on another host"""
    r.coordinator.sh("systemctl start quorate-coordinator-backup; systemctl disable --now quorate-coordinator-backup.timer")
    r.paste(r.coordinator, "docs/backup.md", "quorate-coordinator backup /var")
    shutil.copytree(r.coordinator.root + "/var/backups", r.other.root + "/var/backups", dirs_exist_ok=True)
    r.other.sh("apt-get install -y quorate quorate-coordinator")
    remaining = r.paste(r.other, "docs/backup.md", "quorate-coordinator restore").split("\n- ")
    r.other.sh(" && ".join(remaining[-2:]))
    check("database backup" in r.other.sh("quorate monitor list"), "the monitors are on the other host")


def stage_port_443(r: Reader) -> None:
    """docs/operate.md: the drop-in lets the door listen on port 443"""
    host = r.coordinator
    host.put(COORDINATOR, block("docs/separate-hosts.md", "yaml", "door:").replace(":7443", ":443"))
    r.paste(host, "docs/operate.md", "port-443.conf")
    check("quorate-coord" in host.sh("ss -Hltnp sport :443"), "the coordinator listens there")


@needs("netns", "root", "hosts", "by_name", limit=1800)
def test_hosts_follow_manual(lab: Lab) -> None:
    """Each block of the manual with systemctl, journalctl or apt does what its page says."""
    reader = Reader(lab)
    reader.pasted |= {block("docs/quickstart.md", "sh", "apt install"), block("docs/install.md", "sh", "-systemd.tar.gz")}  # the next test
    reader.pasted |= {block("docs/upgrade.md", "sh", words) for words in ("--only-upgrade", "rollback VERSION", "--allow-downgrades")}  # test_hosts_upgrade
    reader.pasted |= {block("docs/postgresql.md", "sh", words) for words in ("libpq5", "import sqlite:")}  # test_hosts_upgrade_postgresql
    reader.pasted |= {block("docs/high-availability.md", "sh", words) for words in ("tar -cf", "tar -xf", "systemctl start")}  # test_hosts_standby
    reader.pasted |= {block("docs/discovery.md", "sh", "quorate-discover-docker")}  # these hosts have no Docker
    reader.pasted |= {block("docs/ansible.md", "sh", "KEYS")}  # test_hosts_redeploy_postgresql
    for name, stage in list(globals().items()):
        if name.startswith("stage_"):
            began = time.monotonic()
            stage(reader)
            print(f"    {time.monotonic() - began:6.1f} s  {stage.__doc__}", flush=True)
    equal([f"{page}:{line}" for page in PAGES for line, language, text in blocks(page)
           if language == "sh" and any(words in text for words in ONLY_ON_HOSTS) and text not in reader.pasted], [], "blocks that no stage has run")


@needs("netns", "root", "hosts", "by_name", limit=900)
def test_hosts_quickstart(lab: Lab) -> None:
    """The four commands of the quick start lead from a bare host to an alert. The static probe, installed as its page says, joins."""
    network = Network(lab)
    run("sysctl", "-qw", "net.ipv4.ip_forward=1")
    run("ip", "address", "add", f"{PUBLIC}/32", "dev", "lo")
    ca, *tls = certificates(lab, names=",".join("DNS:" + name for name in SITES))
    os.chmod(lab.dir, 0o711)
    nginx = Nginx(lab, "world", [server(f"{PUBLIC}:443", 'return 200 "welcome\\n";', tls)]).start((PUBLIC, 443))
    first, second, debian = Host(lab, network, "server"), Host(lab, network, "tokyo-1"), debian_packages(lab)
    for host in (first, second):
        furnish(host, debian, ca, f"{PUBLIC} {' '.join(SITES)}\n")
        host.start()
    bring_packages(first, "/home/admin")
    first.wait_booted().sh("apt-get update")

    began = time.monotonic()
    *commands, follow = block("docs/quickstart.md", "sh", "apt install").splitlines()
    shown = first.sh(as_user("\n".join(commands), "admin"))
    equal(sum(line.startswith("up ") for line in shown.splitlines()), len(SITES), f"first verdicts in {shown[-1500:]}")
    first.sh(f"systemd-run --unit=follow -p StandardOutput=file:/run/alerts {follow}")
    wait_for(lambda: "following" in first.sh("cat /run/alerts"), "the stream")
    nginx.stop()
    wait_for(lambda: " down: https://" in first.sh("cat /run/alerts"), "the first alert", 120)
    lab.bound("s from a bare host to the first alert", round(time.monotonic() - began), at_most=120)

    version = run("sh", "-c", f"dpkg-deb -f {ROOT}/build/deb/quorate_*_amd64.deb Version").strip()
    run("env", "-C", ROOT, "SOURCE_DATE_EPOCH=0", "sh", "packaging/static/release.sh", second.root + "/root", version, "amd64")
    second.wait_booted().sh(as_user(block("docs/install.md", "sh", "-systemd.tar.gz"), "root"))
    second.put("/root/join", lab.secret(first.sh("quorate region add tokyo >&2; quorate probe add tokyo-1 --region tokyo").strip()), 0o600)
    second.sh("quorate-probe join </root/join")
    wait_for(lambda: first.sh("quorate probe list").count(" voting ") == 2, "the static probe to vote", 60)
