# SPDX-License-Identifier: MIT
"""The changes after the first deployment, on real hosts, one of them without apt: `make e2e-ansible`."""
import glob
import json
import os
import shutil
import time

from deployment.fleet import HERE, Fleet
from kit.artifacts import built, native
from kit.hosts import Host
from kit.playbook import local
from lab import ROOT, Api, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Network, run

MONITORS = f"monitors: [{{name: controller, ping: {HERE}, interval: 3s, timeout: 3s}}]\n"
DROP_IN = "/etc/systemd/system/quorate-probe.service.d/no-user-namespace.conf"


class Mixed(Fleet):
    """A coordinator, a Debian host, and a container without apt that may not create namespaces. No address is configured: the
    inventory has aliases and ansible_host. The third host is Debian's tree without its package tools and its name."""

    def __init__(self, lab):
        self.lab, self.folder, self.packages, self.static = lab, lab.file("fleet"), lab.file("packages"), lab.file("static")
        self.network = Network(lab)
        run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        self.coordinator, self.debian = Host(lab, self.network, "coordinator"), Host(lab, self.network, "debian-1")
        self.other = Host(lab, self.network, "other-1", "--system-call-filter=~unshare")
        self.hosts = {host.name: host for host in (self.coordinator, self.debian, self.other)}
        for pattern in ("usr/bin/apt*", "usr/bin/dpkg*", "var/lib/dpkg", "etc/apt", "etc/debian_version"):
            run("rm", "-r", *glob.glob(f"{self.other.root}/{pattern}"))
        self.other.put("/usr/lib/os-release", 'NAME="Other Linux"\nID=other\nVERSION_ID=1\n')
        for host in self.hosts.values():
            host.start()
        shutil.copytree(os.path.join(ROOT, "ansible/example"), self.folder)
        self.write_packages()
        os.makedirs(self.static)
        found = glob.glob(f"{ROOT}/build/static/quorate-probe-[0-9]*-linux-{run('dpkg', '--print-architecture').strip()}")
        check(found, "no static probe in build/static: make static")
        self.binary = shutil.copy(max(found, key=os.path.getmtime), self.static)
        write(self.folder + "/monitors.yml", MONITORS)
        self.variables, self.probe_names = {}, ["debian-1", "other-1"]
        self.vault_password = write(lab.file("vault-password"), "unused\n", 0o600)
        for host in self.hosts.values():
            host.wait_booted()
        self.api = Api(socket_path=None)

    def inventory(self):
        def group(*names):
            return {"hosts": {name: {"ansible_host": self.hosts[name].address} for name in names}}
        return {"all": {"vars": {
            **self.access(), "quorate_probe_static": self.static, "quorate_probe_region": "{{ inventory_hostname[:-2] }}",
            "quorate_probe_allow_addresses": ["10.77.0.0/16"], "quorate_probe_settings": {"min_interval": "1s"},
            "quorate_probe_egress": ["10.77.0.0/16"], "quorate_coordinator_monitors": ["monitors.yml"], **self.variables,
        }, "children": {"quorate_coordinator": group("coordinator"), "quorate_probes": group(*self.probe_names), "quorate_cli": group()}}}

    def run(self, log, name, *options, fails=False, patient=True, **variables):
        """Plays NAME; VARIABLES hold for this run only."""
        write(self.folder + "/inventory.yml", json.dumps(self.inventory(), indent=1))
        recap = self.play(name, *options, "-e", json.dumps(variables), log=log, patient=patient)
        equal(recap.code != 0, fails, f"whether {log} fails: {recap.text[-4000:]}")
        return recap

    def wait_votes(self):
        self.connect()
        wait_for(lambda: all(self.standing(name) == "voting" for name in self.probe_names), "all probes to vote", 90)
        self.wait_states("up")


def configuration(host):
    return host.sh("find /etc/quorate /etc/systemd/system/quorate-*.d -type f | sort | xargs sha256sum")


def stage_deploy(fleet):
    """one play deploys a package and a static binary"""
    fleet.bare = fleet.other.files()
    fleet.run("deploy", "site")
    fleet.wait_votes()
    equal(fleet.other.sh("sha256sum </usr/bin/quorate-probe").split()[0], run("sha256sum", fleet.binary).split()[0], "the binary")
    equal(fleet.other.sh("ps -o user:20= -C quorate-probe; systemctl is-enabled quorate-probe").split(), ["quorate-probe", "enabled"], "its service")
    equal([os.path.exists(host.root + DROP_IN) for host in (fleet.debian, fleet.other)], [False, True], "who has the drop-in")
    fleet.debian.sh("dpkg -s quorate-probe")


def stage_again(fleet):
    """a second run changes nothing"""
    recap = fleet.run("again", "site")
    equal(recap.sum("changed"), 0, recap.text[-4000:])
    check("not in the inventory" not in recap.text, "a probe of the inventory is reported as missing from it")


def stage_port(fleet):
    """the coordinator gets another port, the probes follow by themselves, and the old port stays open until it is closed"""
    fleet.variables["quorate_coordinator_listen"] = "0.0.0.0:7443"
    fleet.run("port", "site", "--tags", "coordinator")
    wait_for(lambda: all(json.loads(read(host.root + "/var/lib/quorate-probe/coordinator.json"))["addresses"] == [f"{fleet.coordinator.address}:7443"]
                         for host in (fleet.debian, fleet.other)) or None, "probes that have moved")
    equal(fleet.run("moved", "site").sum("changed"), 0, "changes after the move")
    check(fleet.coordinator.sh("ss -Htln sport = :443"), "the old port was closed")
    fleet.run("close", "site", "--tags", "coordinator", quorate_coordinator_former_ports=[])
    fleet.wait_votes()
    equal(fleet.coordinator.sh("ss -Htln sport = :443"), "", "listeners on the old port")


def stage_rollback(fleet):
    """a coordinator that cannot start gets its files back; what its user cannot read is refused, unless systemd passes it on"""
    host = fleet.coordinator
    before = configuration(host)
    recap = fleet.run("occupied", "site", "--tags", "coordinator", fails=True, quorate_coordinator_listen="0.0.0.0:22")  # its own sshd
    check("Address already in use" in recap.text and "restored, and it runs again" in recap.text, recap.text[-4000:])
    equal(configuration(host), before, "configuration and drop-ins")
    pid = host.pid("quorate-coordinator")
    host.put("/etc/hook.secret", fleet.lab.secret("whsec_" + "QUJD" * 8), 0o600)
    channels = [{"name": "ops", "webhook": f"http://{HERE}/", "secret_file": "/etc/hook.secret"}]
    recap = fleet.run("unreadable", "site", "--tags", "coordinator", fails=True, quorate_coordinator_channels=channels)
    check("Permission denied" in recap.text and "nothing was changed" in recap.text, recap.text[-4000:])
    equal((configuration(host), host.pid("quorate-coordinator")), (before, pid), "files and process")
    host.put("/etc/systemd/system/quorate-coordinator.service.d/credentials.conf", "[Service]\nLoadCredential=hook.secret:/etc/hook.secret\n")
    host.sh("systemctl daemon-reload")
    equal(fleet.run("credential", "site", "--tags", "coordinator", quorate_coordinator_channels=channels).sum("changed"), 1, "changes")
    fleet.wait_votes()


def stage_upgrade(fleet):
    """a static binary that does not start is rolled back; check mode changes nothing; a newer binary is installed"""
    installed = "sha256sum </usr/bin/quorate-probe"
    before, newer = fleet.other.sh(installed), os.path.join(fleet.static, "quorate-probe-99.0.0-linux-" + fleet.binary.rpartition("-")[2])
    write(newer, "#!/bin/sh\necho this build is broken >&2\nexit 1\n")
    recap = fleet.run("broken", "upgrade", "--limit", "other-1", fails=True)
    check("this build is broken" in recap.text and "restored, and it runs again" in recap.text, recap.text[-4000:])
    shutil.copy(fleet.binary, newer)
    with open(newer, "ab") as f:
        f.write(b"another checksum")
    equal(fleet.run("check", "upgrade", "--limit", "other-1", "--check", "--diff").sum("changed"), 1, "changes in check mode")
    equal(fleet.other.sh(installed), before, "the binary")
    fleet.run("upgrade", "upgrade", "--limit", "other-1")
    equal(fleet.other.sh(f"sha256sum </proc/{fleet.other.pid('quorate-probe')}/exe").split()[0], run("sha256sum", newer).split()[0], "what runs")


def stage_remove(fleet):
    """a probe that the inventory lacks is named; one whose host is gone is removed; the static probe leaves nothing behind"""
    fleet.probe_names = ["other-1"]
    recap = fleet.run("lacking", "site", "--tags", "probes", "--limit", "coordinator")
    check("not in the inventory: debian-1." in recap.text, recap.text[-4000:])
    fleet.probe_names = list(fleet.hosts)[1:]
    fleet.hang_up()
    fleet.debian.site.firewall("drop")
    recap = fleet.run("remove", "remove", "--limit", "quorate_probes", patient=False, quorate_remove=True)
    check("debian-1 is unreachable" in recap.text, recap.text[-4000:])
    equal(fleet.connect().api.items("/api/v1/probes"), [], "registered probes")
    equal(sorted(fleet.other.files() ^ fleet.bare), [], "files that differ on the host without apt")
    equal(fleet.other.sh("grep -h quorate /etc/passwd /etc/group; pgrep quorate", ok=False), "", "users and processes")


@needs("netns", "root", "hosts", "by_name", limit=1800)
def test_ansible_http3(lab: Lab) -> None:
    """quorate_probe_install replaces the package and the static probe by the HTTP/3 build, and back. The probe keeps its token, and votes."""
    fleet = Mixed(lab)
    host, fleet.probe_names = fleet.debian, ["debian-1"]
    static, http3 = (run("sha256sum", file).split()[0] for file in (fleet.binary, shutil.copy(built("quorate-probe-http3", native()), fleet.static)))
    fleet.run("deploy", "site")
    fleet.wait_votes()

    def identity() -> tuple[str, str]:
        return host.sh("sha256sum /var/lib/quorate-probe/token"), configuration(host)

    def running() -> str:
        return str(host.sh(f"sha256sum </proc/{host.pid('quorate-probe')}/exe").split()[0])

    def change(log: str, install: str, binary: str) -> None:
        fleet.variables["quorate_probe_install"] = install
        fleet.run(log, "site", "--tags", "probes")
        fleet.wait_votes()
        equal((running(), identity(), host.sh("systemctl is-enabled quorate-probe")), (binary, before, "enabled"), f"the probe after {log}")

    before, packaged = identity(), running()
    broken = write(os.path.join(fleet.static, f"quorate-probe-http3-99.0.0-linux-{native()}"), "#!/bin/sh\nexit 1\n")
    recap = fleet.run("broken", "site", "--tags", "probes", fails=True, quorate_probe_install="http3")
    check("restored, and it runs again" in recap.text, recap.text[-4000:])
    equal((running(), host.sh("dpkg --verify quorate-probe | grep -v /usr/share/", ok=False)), (packaged, ""), "the package after a broken binary")
    os.remove(broken)

    change("from-package", "http3", http3)
    # An operator tidies up, with the settings of a minimal system.
    host.sh("dpkg --purge quorate-probe && apt-get -y autoremove --purge -o APT::AutoRemove::RecommendsImportant=0 -o APT::AutoRemove::SuggestsImportant=0")
    host.sh("test -s /etc/ssl/certs/ca-certificates.crt && systemctl restart quorate-probe")
    equal(identity(), before, "token and configuration after the tidying")
    equal(fleet.run("again", "site", "--tags", "probes").sum("changed"), 0, "changes of a second run")
    change("static", "static", static)
    change("from-static", "http3", http3)
    change("package", "package", packaged)


@needs("netns", "root", "hosts", "by_name", limit=5400)
def test_ansible_changes(lab):
    """Probes on a Debian host and on one without apt survive another port, a wrong configuration and a broken build, and are removed."""
    fleet = Mixed(lab)
    for stage in (stage_deploy, stage_again, stage_port, stage_rollback, stage_upgrade, stage_remove):
        began = time.monotonic()
        stage(fleet)
        print(f"    {time.monotonic() - began:6.1f} s  {stage.__doc__}", flush=True)


@needs()
def test_ansible_static_choice(lab):
    """Which hosts get the static binary, and which one. The facts are written here: such hosts cannot be booted."""
    hosts = {("Debian", "12", "apt", "x86_64", "64"): "False amd64", ("Debian", "NA", "apt", "aarch64", "64"): "False arm64",
             ("Debian", "11", "apt", "x86_64", "64"): "True amd64", ("Debian", "12", "apt", "aarch64", "32"): "True armhf",
             ("Debian", "12", "apt", "armv7l", "32"): "True armhf", ("Ubuntu", "22", "apt", "x86_64", "64"): "True amd64",
             ("Ubuntu", "24", "apt", "x86_64", "64"): "False amd64", ("Amazon", "2023", "dnf", "aarch64", "64"): "True arm64"}
    keys = ("distribution", "distribution_major_version", "pkg_mgr", "architecture", "userspace_bits")
    tasks = [("include_vars", {"file": f"{ROOT}/ansible/roles/probe/{folder}/main.yml"}) for folder in ("defaults", "vars")]
    tasks += [{"debug": {"msg": "{{ quorate_probe_is_static }} {{ quorate_probe_architecture }}"}, "vars": {"ansible_facts": dict(zip(keys, facts))}}
              for facts in hosts]
    equal([result["msg"] for result in local(lab, tasks)[2:]], list(hosts.values()), "static or not, and the architecture")
