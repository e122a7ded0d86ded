# SPDX-License-Identifier: MIT
"""The upgrade and the rollback of docs/upgrade.md and docs/postgresql.md on a real host, with the packages of the previous release: `make e2e-upgrade`."""
import glob
import json
import os
import shutil

from hosts import Host
from lab import ROOT, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Network, Nginx, Receiver, certificates, run, server
from postgresql import Postgresql
from published import debian_packages, release
from released import Released
from test_hosts_manual import HERE, PUBLIC, as_user, block, furnish
from test_pages import COORDINATOR
from test_rollback import follow_manual

PROGRAMS = ("quorate", "quorate-coordinator", "quorate-probe")
POSTGRESQL = "docs/postgresql.md"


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


def open_cases(host: Host) -> list[str]:
    return [alert["case"] for alert in json.loads(host.sh("quorate alert list -o json"))["items"] if alert["state"] != "closed"]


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


class OnPostgresql(OnSqlite):
    """The same with PostgreSQL. pg_dump and psql run on the database's machine."""

    def __init__(self, host: Host, database: Database) -> None:
        super().__init__(host)
        self.database = database

    def set_up(self) -> None:
        super().set_up()
        host = self.host
        host.sh(as_user(block(POSTGRESQL, "sh", "libpq5"), "root"))
        with open(host.root + "/etc/quorate/store.password", "w") as file:
            file.write(self.database.password + "\n")
        host.put(COORDINATOR, read(host.root + COORDINATOR) + block(POSTGRESQL, "yaml", "store:"), 0o640)
        host.sh(as_user(block(POSTGRESQL, "sh", "import sqlite:"), "root"))

    def upgrade(self) -> None:
        follow_manual(self.host.lab, self.database, "pg_dump")
        super().upgrade()

    def use_copy(self, version: str) -> None:
        follow_manual(self.host.lab, self.database, "psql")


def upgrade_during_outage(lab: Lab, postgresql: bool) -> None:
    earlier = os.path.join(Released().folder, "packages")
    old, new = version_in(earlier), version_in(os.path.join(ROOT, "build/deb"))
    network = Network(lab)
    run("ip", "address", "add", f"{PUBLIC}/32", "dev", "lo")
    ca, *tls = certificates(lab, names="DNS:shop.example.com,DNS:packages.example.net,DNS:db1.example.net")
    os.chmod(lab.dir, 0o711)
    host = Host(lab, network, "server")
    furnish(host, debian_packages(lab), ca, f"{PUBLIC} shop.example.com\n{HERE} packages.example.net db1.example.net\n")
    shop = Nginx(lab, "shop", [server(f"{PUBLIC}:443", 'return 200 "welcome\\n";', tls)]).start((PUBLIC, 443))
    Nginx(lab, "packages", [server(f"{HERE}:443", f"location /quorate/ {{ alias {release(lab, earlier)}/apt/; }}", tls)]).start((HERE, 443))
    receiver = Receiver(lab, address=HERE)
    manual = OnPostgresql(host, Database(lab, *tls)) if postgresql else OnSqlite(host)
    shutil.copytree(earlier, host.root + "/srv/earlier")
    host.start().wait_booted().sh("apt-get update && apt-get install -y curl ca-certificates")

    host.sh("apt-get install -y " + " ".join(f"/srv/earlier/{name}_*.deb" for name in PROGRAMS))
    manual.set_up()
    host.put(COORDINATOR, read(host.root + COORDINATOR) + f"channels: {json.dumps([receiver.channel])}\n", 0o640)
    host.sh("systemctl restart quorate-coordinator && quorate monitor add shop --http https://shop.example.com/ --interval 10s")
    host.sh("quorate monitor add job --heartbeat 1d && quorate monitor pause job --reason moving")
    check_running(host, old, {"shop": "up", "job": "paused"})
    shop.stop()
    case = receiver.wait("the alert", timeout=120, type="alert.opened", kind="down").alert["case"]

    manual.upgrade()
    monitors = {"shop": "down", "job": "paused"}
    check_running(host, new, monitors)
    equal(open_cases(host), [case], "open alerts after the upgrade")
    host.sh("quorate monitor add later --heartbeat 1d && quorate monitor pause later")

    is_earlier = manual.roll_back(old)
    check_running(host, old, monitors if is_earlier else {**monitors, "later": "paused"})
    equal(open_cases(host), [case], "open alerts after the rollback")

    shop.start((PUBLIC, 443))
    receiver.wait("the recovery", timeout=120, type="alert.closed", kind="down")
    equal([(message.type, message.alert.get("case")) for message in receiver.messages()], [("alert.opened", case), ("alert.closed", case)], "all messages")
    equal(receiver.problems, [], "signatures")


@needs("netns", "root", "hosts", "by_name", limit=1800)
def test_hosts_upgrade(lab: Lab) -> None:
    """A bare host with the previous release is upgraded from the package repository during an outage, and rolled back. One alert spans both."""
    upgrade_during_outage(lab, postgresql=False)


@needs("netns", "root", "servers", "hosts", "by_name", limit=1800)
def test_hosts_upgrade_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL, where the rollback loads a dump from before the upgrade if it must."""
    upgrade_during_outage(lab, postgresql=True)
