# SPDX-License-Identifier: MIT
"""Hosts that are set up as the manual says."""
import glob
import json
import os
import re
import shlex
import shutil

from kit.hosts import HOSTS, Host, ssh_keys
from kit.manual import blocks
from kit.playbook import Recap, playbook
from kit.postgresql import Postgresql
from lab import ROOT, Child, Lab, check, equal, read, wait_for, write
from peers import Network, Nginx, Receiver, certificates, port_open, run, server

HERE = "10.77.0.1"
PUBLIC = "11.0.0.80"  # for sites, since a probe contacts no private address by default; it exists only in the test's namespace
SITES = ("example.com", "www.example.com", "shop.example.com", "blog.example.com", "api.example.com")
QUICKSTART, ANSIBLE = "docs/quickstart.md", "docs/ansible.md"
PUBLIC_NAMES = {name: f"11.0.{i}.80" for i, name in enumerate(SITES)}  # these addresses exist only in the test's namespace
PROGRAMS = ("quorate", "quorate-coordinator", "quorate-probe")
POSTGRESQL = "docs/postgresql.md"


def furnish(host: Host, debian: str, ca: str, names: str) -> None:
    shutil.copytree(debian, host.root + "/srv/debian")
    host.put("/etc/apt/sources.list", "deb [trusted=yes] file:/srv/debian ./\n")
    host.put("/usr/local/share/ca-certificates/laboratory.crt", read(ca))
    host.put("/etc/hosts", read(host.root + "/etc/hosts") + names)


def as_user(script: str, user: str) -> str:
    """The command that runs SCRIPT in the home of USER, who answers "y" to apt's question."""
    return f"echo y | runuser -l {user} -c {shlex.quote('bash -e -c ' + shlex.quote(script))} 2>&1"


def block(page: str, language: str, words: str) -> str:
    found = [text for _, kind, text in blocks(page) if kind == language and words in text]
    equal(len(found), 1, f"blocks of {page} with {words!r}")
    return found[0]


def bring_packages(host: Host, folder: str, built: str = os.path.join(ROOT, "build/deb")) -> None:
    os.makedirs(host.root + folder, exist_ok=True)
    for path in glob.glob(os.path.join(built, f"*_{run('dpkg', '--print-architecture').strip()}.deb")):
        shutil.copy(path, host.root + folder)


def phrase(page: str, words: str) -> str:
    """The code within a sentence of PAGE that has WORDS."""
    found = {code for code in re.findall(r"(?<!`)`([^`\n]+)`", read(os.path.join(ROOT, page))) if words in code}
    equal(len(found), 1, f"phrases of {page} with {words!r}")
    return found.pop()


class World:
    """The sites that the probes check, the receiver of a channel, and Ansible's controller."""
    server: Host
    url: str
    inventory: dict

    def __init__(self, lab: Lab, sites: dict[str, str]) -> None:
        self.lab, self.folder, self.network = lab, lab.file("fleet"), Network(lab)
        run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        os.chmod(lab.dir, 0o711)
        self.ca, *self.tls = certificates(lab, names=",".join("DNS:" + name for name in (*SITES, "packages.example.net")))
        self.sites = {name: self.start_site(name, address, self.tls) for name, address in sites.items()}
        self.receiver = Receiver(lab, address=HERE)
        self.seen = 0  # how many of the receiver's messages were expected
        self.drained: set[str] = set()
        shutil.copytree(os.path.join(ROOT, "ansible/example"), self.folder)

    def start_site(self, name: str, address: str, tls: list[str]) -> Nginx:
        run("ip", "address", "add", f"{address}/32", "dev", "lo")
        port = 443 if name in PUBLIC_NAMES else 80
        site: Nginx = Nginx(self.lab, name, [server(f"{address}:{port}", 'return 200 "welcome\\n";', tls if name in PUBLIC_NAMES else None)])
        site.start((address, port))
        return site

    def serve_names(self, records: dict[str, str]) -> None:
        """All other names do not exist, those of the intranet included."""
        self.names = Child(self.lab, "dnsmasq", [
            shutil.which("dnsmasq"), "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/#/",
            "--bind-interfaces", f"--listen-address={HERE}", *(f"--host-record={n},{a}" for n, a in records.items())]).start()
        wait_for(lambda: port_open(HERE, 53), "dnsmasq", asserts=False)

    def paste(self, script: str, host: Host | None = None) -> str:
        return str((host or self.server).sh(as_user(script, "admin")))

    def append(self, path: str, text: str) -> None:
        with open(self.server.root + path, "a") as file:
            file.write(text)

    def ask(self, command: str) -> dict:
        return json.loads(self.server.sh(f"quorate {command} -o json"))

    def play(self, log: str, *argv: str, refused: str = "", **variables: object) -> Recap:
        user, known = ssh_keys(self.lab)
        write(self.folder + "/inventory.yml", json.dumps({**self.inventory, "quorate_cli": {"hosts": {}}, "all": {"vars": {
            "ansible_user": "admin", "ansible_ssh_private_key_file": user, "ansible_python_interpreter": "/usr/bin/python3",
            "ansible_ssh_common_args": f"-o UserKnownHostsFile={known} -o StrictHostKeyChecking=yes",
            "quorate_packages": os.path.join(ROOT, "build/deb"), "quorate_packages_cache": os.path.join(HOSTS, "cache"), **variables}}}))
        recap: Recap = playbook(self.lab, self.folder, *argv, log=log)
        equal((recap.code != 0, refused in recap.text), (bool(refused), True), f"whether {log} fails, and why: {recap.text[-4000:]}")
        return recap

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
        states = self.states()
        equal(states, {name: "drained" if name in self.drained else "voting" for name in states}, "the states of the probes")

    def states(self) -> dict[str, str]:
        return {probe["name"]: probe["standing"] for probe in self.ask("probe list")["items"]}

    def messages(self) -> list[tuple[str, str, str]]:
        """Type, kind and site of the messages since the previous outage. One that is about no site has its whole text instead."""
        return [(m.type, m.alert.get("kind", ""), m.alert["monitor"]["name"].split("/")[2] if m.alert.get("monitor") else m.body.decode())
                for m in self.receiver.messages()[self.seen:]]


def version_in(folder: str) -> str:
    return str(run("dpkg-deb", "-f", glob.glob(os.path.join(folder, "quorate_*.deb"))[0], "Version").strip())


def check_running(host: Host, version: str, monitors: dict[str, str]) -> None:
    """The installed programs have VERSION and are those that run, the probe votes, and the monitors have these states."""
    equal([host.sh(f"{name} --version") for name in PROGRAMS], [f"{name} {version}" for name in PROGRAMS], "the versions")
    wait_for(lambda: " voting " in host.sh("quorate probe list", ok=False), f"the probe of {version} to vote", 90)
    for name in PROGRAMS[1:]:
        equal(host.sh(f"readlink /proc/{host.pid(name)}/exe"), f"/usr/bin/{name}", "the program of the unit")

    def states() -> dict[str, str]:
        return {monitor["name"]: monitor["state"] for monitor in json.loads(host.sh("quorate monitor list -o json"))["items"]}
    wait_for(lambda: states() == monitors, f"the monitors to be {monitors} with {version}", 90)


class OnSqlite:
    """The manual's steps on a host whose coordinator has the default store."""

    def __init__(self, host: Host) -> None:
        self.host = host

    def set_up(self) -> None:
        self.host.sh("quorate setup")

    def upgrade(self) -> None:
        """Adds the package repository, and upgrades from it."""
        add_repository = block("docs/install.md", "sh", "/etc/apt/keyrings").splitlines()[:-1]
        self.host.sh(as_user("\n".join([*add_repository, block("docs/upgrade.md", "sh", "--only-upgrade")]), "root"))

    def paste(self, words: str, version: str, ok: bool = True) -> str:
        return str(self.host.sh(as_user(block("docs/upgrade.md", "sh", words).replace("VERSION", version), "root"), ok=ok))

    def use_copy(self, version: str) -> None:
        self.paste("rollback --replace", version)

    def roll_back(self, version: str) -> bool:
        """Returns whether the state is an earlier one, which lacks later changes."""
        answer = self.paste("rollback VERSION", version, ok=False)
        needs_copy = "cannot read the state" in answer
        check(needs_copy or "can read the state" in answer, f"the answer for {version}: {answer}")
        if needs_copy:
            self.use_copy(version)
        self.paste("--allow-downgrades", version)
        return needs_copy


class Database(Postgresql):
    """The manual's database on the controller's machine, with TLS. Its role quorate is no superuser."""

    def __init__(self, lab: Lab, certificate: str, key: str) -> None:
        super().__init__(lab, listen=HERE)
        for source, name in ((certificate, "server.crt"), (key, "server.key")):
            shutil.chown(write(os.path.join(self.data, name), read(source), 0o600), "nobody")
        write(os.path.join(self.data, "postgresql.auto.conf"), "ssl = on\n")
        write(os.path.join(self.data, "pg_hba.conf"), "local all all scram-sha-256\nhostssl all all 10.77.0.0/16 scram-sha-256\n")
        self.start()
        script = write(lab.file("set-up.sql"), block(POSTGRESQL, "sql", "CREATE ROLE").replace("…", self.password), 0o644)
        self.run("psql", "-X", "-v", "ON_ERROR_STOP=1", "-h", self.folder, "-U", "postgres", "-f", script)
        self.address = f"postgresql://quorate@/quorate?host={self.folder}"

    def make_data(self) -> None:
        self.run("initdb", "-D", self.data, "-U", "postgres", "-E", "UTF8", "--locale=C.UTF-8", "--pwfile", self.password_file, "--no-sync")
