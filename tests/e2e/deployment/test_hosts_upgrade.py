# SPDX-License-Identifier: MIT
"""The upgrade and the rollback of docs/upgrade.md and docs/postgresql.md on a real host, with the packages of the previous release: `make e2e-upgrade`."""
import json
import os
import shutil

from deployment.published import debian_packages, release
from kit.hosts import Host
from kit.manual import COORDINATOR, follow_manual
from kit.manual_hosts import HERE, POSTGRESQL, PROGRAMS, PUBLIC, Database, OnSqlite, as_user, block, check_running, furnish, version_in
from kit.released import Released
from lab import ROOT, Lab, equal, read
from needs import needs
from peers import Network, Nginx, Receiver, certificates, run, server


def open_cases(host: Host) -> list[str]:
    return [alert["case"] for alert in json.loads(host.sh("quorate alert list -o json"))["items"] if alert["state"] != "closed"]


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
