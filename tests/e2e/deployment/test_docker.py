# SPDX-License-Identifier: MIT
"""The Compose commands of docs/containers.md, as they stand there, with a real Docker (docker_host.py).

The clone differs from the project in two ways. Its Containerfile only names images that `make images` has built, because the guest has no
registry and is too slow to compile. And the coordinator's health check has more time.
"""
import re

from kit.artifacts import ALLOW, HERE, THREE, Operator, add_channel, commands, reports_outage
from kit.docker_host import NEAR, NEAR6
from lab import Lab, check, equal, read
from needs import needs
from peers import Nginx, Receiver, certificates, server


@needs("netns", "root", "docker", "by_name", seconds=300, limit=7200)
def test_docker_settings(lab: Lab) -> None:
    """A new installation has one probe. It gets a password file, a private CA and IPv6, and reports an outage. Then it is discarded."""
    me = Operator(lab)
    me.publish_current()
    ca, *tls = certificates(lab, names="DNS:*.example.com")
    receiver = Receiver(lab)
    Nginx(lab, "hooks", [server(f"{NEAR}:8443", f"location / {{ proxy_pass {receiver.url}; }}", tls)]).start((NEAR, 8443))
    shop = Nginx(lab, "shop", [server(f"{NEAR}:80", "return 200;"), server(f"[{NEAR6}]:80", "return 200;"), server(f"{NEAR}:443", "return 200;", tls)])
    shop.start((NEAR, 80))

    me.host.sh(f"git clone -q origin quorate; {HERE}{ALLOW}")
    first, = commands("Docker Compose")
    # The CA of the shop is not trusted yet, and `alert follow` does not end.
    said = me.host.sh("cd quorate\n" + re.sub(r".*alert follow.*", "", first).replace("https://shop", "http://shop"))
    check("https://localhost:7443/" in said, f"the login link: {said}")
    me.read_key()
    me.has_probes(["local"])
    me.is_up("shop")
    equal(me.sh("cat coordinator.yml.id").strip(), me.api("status")["installation"]["id"], "the id beside coordinator.yml")

    add_channel(me, receiver, "https://hooks.example.com:8443/")
    me.sh("cat >company-ca.crt", read(ca))
    me.sh(commands("A private CA")[0] + commands("IPv6")[0])
    me.has_probes(["local"])
    me.monitor("private-ca", "https://shop.example.com/")
    me.monitor("ipv6", f"http://[{NEAR6}]/")
    reports_outage(me, shop, receiver)

    me.sh(commands("A missing volume")[0])
    me.read_key()
    me.has_probes(["local"])
    equal(me.api("monitors")["items"], [], "the monitors of the new installation")


@needs("netns", "root", "docker", "by_name", seconds=300, limit=7200)
def test_docker_restore(lab: Lab) -> None:
    """A backup is copied out, and all volumes are lost. A new clone gets the installation back with its password file, and reports an outage."""
    me = Operator(lab)
    me.publish_current()
    receiver = Receiver(lab, address=NEAR)
    shop = Nginx(lab, "shop", [server(f"{NEAR}:80", "return 200;")])
    shop.start((NEAR, 80))
    me.host.sh(f"git clone -q origin quorate; {HERE}{ALLOW}")
    add_channel(me, receiver, receiver.url)
    me.sh("docker compose up --detach")
    me.read_key()
    me.has_probes(["local"])
    me.monitor("shop", "http://shop.example.com/")

    me.sh(commands("Backups")[0])
    backups = me.sh("ls backups").split()
    check(len(backups) >= 2, f"the daily backup and the additional one: {backups}")
    me.sh("docker compose down --volumes")
    check(me.host.run(HERE + "docker compose up --detach").returncode != 0, "the coordinator has started on an empty volume")
    check("coordinator.yml.id names the installation" in me.sh("docker compose logs coordinator"), "the reason in its log")

    me.sh(f"docker compose down --volumes; cd; mv quorate lost; git clone -q origin quorate; {HERE}cp -r ~/lost/packaging/containers/{{backups,probe.yml}} .")
    restore, join, rename = (block.replace("BACKUP", backups[-1]) for block in commands("Restore"))
    check("systemctl" not in me.sh("docker compose build\n" + restore), "the restore advises systemctl")
    me.sh(join)
    me.has_probes(["local"])
    me.is_up("shop")
    reports_outage(me, shop, receiver)

    aside = "sudo test -e /var/lib/docker/volumes/quorate_coordinator/_data/before-restore"
    me.sh(f"{restore}{aside}\n{rename}! {aside}")
    me.sh(join)  # the backup has the token from before the first restore
    me.has_probes(["local"])


def runs_one_version(me: Operator) -> str:
    """Exactly the three probes vote, with the version of the coordinator, which is returned."""
    probes = me.has_probes(THREE)
    version = me.wait("status", bool, "the coordinator")["version"]
    equal({probe["software"] for probe in probes}, {f"quorate-probe/{version}"}, "the versions of the probes")
    return str(version)
