# SPDX-License-Identifier: MIT
"""The manual setup of docs/high-availability.md on two real hosts: `make e2e-upgrade`."""
import json
import os
import shutil

from deployment.published import debian_packages
from kit.hosts import Host
from kit.manual import COORDINATOR
from kit.manual_hosts import HERE, POSTGRESQL, Database, as_user, block, bring_packages, furnish
from lab import Lab, equal, wait_for
from needs import needs
from peers import Network, certificates, run

GUIDE = "docs/high-availability.md"


@needs("netns", "root", "servers", "hosts", "by_name", limit=1800)
def test_hosts_standby(lab: Lab) -> None:
    """The guide's steps give a standby that is ready at its first start, and takes over."""
    network = Network(lab)
    run("sysctl", "-qw", "net.ipv4.ip_forward=1")
    ca, *tls = certificates(lab, names="DNS:db1.example.net")
    os.chmod(lab.dir, 0o711)
    database, debian = Database(lab, *tls), debian_packages(lab)
    first, second = hosts = [Host(lab, network, f"coordinator-{n}") for n in (1, 2)]
    for host in hosts:
        furnish(host, debian, ca, f"{HERE} db1.example.net\n" + "".join(f"{h.address} {h.name}.example.net\n" for h in hosts))
        bring_packages(host, "/srv/packages")
        host.start()
    for host in hosts:
        host.wait_booted().sh("apt-get update && apt-get install -y /srv/packages/quorate_*.deb /srv/packages/quorate-coordinator_*.deb")

    first.sh(as_user(block(POSTGRESQL, "sh", "libpq5"), "root"))
    first.put("/etc/quorate/store.password", database.password + "\n")
    store = block(POSTGRESQL, "yaml", "store:")
    first.put(COORDINATOR, store)
    first.sh("systemctl restart quorate-coordinator")
    first.put(COORDINATOR, store + block(GUIDE, "yaml", "cluster_address").replace("hc-ping.com", "127.0.0.1:1"))
    first.sh(as_user(block(GUIDE, "sh", "tar -cf"), "root"))
    shutil.move(first.root + "/root/standby.tar", second.root + "/root")
    second.sh(as_user(block(GUIDE, "sh", "tar -xf"), "root"))
    second.sh(as_user(block(GUIDE, "sh", "systemctl start"), "root"))

    def listed() -> list[tuple[str, bool, str | None, list | None]]:
        printed = second.sh("quorate coordinator list -o json", ok=False)
        items = json.loads(printed)["items"] if printed.startswith("{") else []
        return sorted((one["address"].split(".")[0], one["works"], one["obstacle"], one.get("warnings")) for one in items)
    wait_for(lambda: listed() == [(first.name, True, None, None), (second.name, False, None, None)], "a standby that is ready")
    first.sh("systemctl stop quorate-coordinator")
    wait_for(lambda: listed() == [(second.name, True, None, None)], "the takeover")
    equal(second.sh("systemctl show -p NRestarts --value quorate-coordinator"), "0", "restarts of the standby")
