# SPDX-License-Identifier: MIT
"""What a standby responds when it cannot forward a request."""
import os
import shutil

from kit.cluster import Pair
from lab import Child, Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import run


def detail(standby: Coordinator) -> str:
    response = standby.api.get("/api/v1/status")
    return response.json["detail"] if response.status == 503 else ""


@needs("netns", "root", "servers", seconds=15)
def test_standby_without_database(lab: Lab) -> None:
    """A standby that cannot reach the database promises no takeover."""
    pair = Pair(lab)
    pair.server.crash()
    pair.first.kill()
    wait_for(lambda: "cannot reach the database" in detail(pair.second), "a response that names the database")
    done = lab.cli(pair.second, "status", timeout=90)
    check(done.returncode == 1 and "nobody is notified" in done.stderr and "takes over within" not in done.stderr, f"status: {done}")
    pair.server.start()
    wait_for(pair.second.api.answers, "the takeover")


@needs("netns", "root", "servers", seconds=15)
def test_standby_follows_address(lab: Lab) -> None:
    """The name of the active coordinator gets another IP address. The standby resolves it again."""
    hosts = write(lab.file("hosts"), "127.0.0.1 localhost\n127.0.0.2 active.test\n")
    run("mount", "--bind", hosts, "/etc/hosts")
    pair = Pair(lab, alone=True)
    first, second = pair.all
    port = pair.addresses[0].split(":")[1]
    equal(first.stop(), 0, "the exit status")
    first.configure(cluster_address=f"active.test:{port}", door={"listen": f"127.0.0.3:{port}", "addresses": pair.addresses})
    first.start(60)
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(first.dir, name), second.dir)
    Child.start(second)  # its API does not respond yet
    wait_for(lambda: not second.api.answers() and "the other coordinator does not respond" in second.text(), "an attempt at the old address")
    write(hosts, "127.0.0.1 localhost\n127.0.0.3 active.test\n")
    wait_for(second.api.answers, "a response through the standby")
    check("coordinator.started" not in second.text(), "it is still the standby")
