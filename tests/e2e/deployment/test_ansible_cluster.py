# SPDX-License-Identifier: MIT
"""Two coordinators on real hosts, deployed with the collection: `make e2e-ansible`."""
import json
import os
import time
from typing import Any

from deployment.fleet import HERE, Fleet
from kit.hosts import Host
from kit.postgresql import Postgresql
from lab import Lab, check, equal, wait_for, write
from needs import needs


class Pair(Fleet):
    """Two coordinators, and their database on the controller's machine."""

    coordinators = ("coordinator-1", "coordinator-2")

    def __init__(self, lab: Lab) -> None:
        self.database = Postgresql(lab, listen=HERE)
        with open(self.database.data + "/pg_hba.conf", "a") as f:
            f.write("host all all 10.77.0.0/16 scram-sha-256\n")
        super().__init__(lab)
        self.database.start()

    def inventory(self) -> dict[str, Any]:
        """What a user adds for the second coordinator: its name, and the store."""
        inventory: dict[str, Any] = super().inventory()
        group = inventory["all"]["children"]["quorate_coordinator"]
        pair = [self.hosts[name] for name in self.coordinators]
        group["hosts"] = {h.name: {"ansible_host": h.address} for h in pair}
        group["vars"] |= {"quorate_coordinator_addresses": [f"{h.address}:443" for h in pair],
                          "quorate_coordinator_store": f"postgresql://quorate@{HERE}/postgres",
                          "quorate_coordinator_store_password": self.database.password}
        return inventory

    def working(self) -> str:
        """The name of the coordinator that works; "": none, or nobody answers."""
        for host in (self.hosts[name] for name in self.coordinators):
            said = host.sh("quorate coordinator list -o json", ok=False)
            for one in json.loads(said)["items"] if said.startswith("{") else []:
                if one["works"]:
                    return next(h.name for h in self.hosts.values() if one["address"] == f"{h.address}:443")
        return ""

    def deploy(self, log: str) -> None:
        recap = self.play("site", log=log)
        equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])


def told(fleet: Pair, before: int) -> list[tuple[str, str]]:
    """The alerts that began or ended after the first BEFORE messages."""
    return [(d.type, d.alert["case"]) for d in fleet.receiver.messages()[before:] if d.type in ("alert.opened", "alert.closed")]


def kill_during_outage(fleet: Pair) -> None:
    """The coordinator that works is killed when a site fails, and the other one reports it, once."""
    name = fleet.working()
    host: Host = fleet.hosts[name]
    other: Host = next(fleet.hosts[n] for n in fleet.coordinators if n != name)
    before = len(fleet.receiver.messages())
    fleet.shop.stop()
    host.sh("systemctl kill -s KILL quorate-coordinator")
    began = time.monotonic()
    fleet.connect(other)
    wait_for(lambda: fleet.working() == other.name, f"{other.name} to take over", 30)
    case = wait_for(lambda: told(fleet, before), "the alert", 60)[0][1]
    print(f"             {name} killed: {other.name} reported the outage {time.monotonic() - began:.1f} s later")
    fleet.shop.start()
    wait_for(lambda: len(told(fleet, before)) > 1, "its end", 60)
    fleet.wait_states("up")
    equal(set(told(fleet, before)), {("alert.opened", case), ("alert.closed", case)}, "all alerts")
    wait_for(lambda: "standby" in host.sh("systemctl show -p StatusText quorate-coordinator"), f"{name} to stand by", 30)


def upgrade(fleet: Pair) -> None:
    fleet.raise_version("+1")
    said, worked = len(fleet.receiver.messages()), fleet.working()
    recap = fleet.play("upgrade")
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    fleet.check_versions("+1")
    equal([repr(d) for d in fleet.receiver.messages()[said:]], [], "messages during the upgrade")
    check(fleet.working(), f"somebody works; before the upgrade: {worked}")
    fleet.wait_states("up")


@needs("netns", "root", "peers", "servers", "hosts", "by_name", limit=3600)
def test_ansible_cluster(lab: Lab) -> None:
    """One run makes two coordinators of bare hosts. Either may be killed without losing an alert, and both are upgraded without a message."""
    fleet = Pair(lab)
    fleet.deploy("deploy")
    fleet.connect().wait_states("up")
    equal(fleet.working(), "coordinator-1", "the coordinator that works")
    check("standby" in fleet.hosts["coordinator-2"].sh("systemctl show -p StatusText quorate-coordinator"), "the second one stands by")
    for options in ((), ("--check", "--diff")):
        recap = fleet.play("site", *options, log="again")
        equal((recap.code, recap.sum("failed"), recap.sum("changed")), (0, 0, 0), recap.text[-3000:])
    kill_during_outage(fleet)
    kill_during_outage(fleet)
    upgrade(fleet)


@needs("netns", "root", "peers", "servers", "hosts", "by_name", limit=3600)
def test_ansible_move(lab: Lab) -> None:
    """A coordinator that has worked with SQLite gets a second one: it takes everything along. Without the store in the inventory, the play stops."""
    fleet = Pair(lab)
    both = fleet.inventory()
    alone = json.loads(json.dumps(both))
    group = alone["all"]["children"]["quorate_coordinator"]
    del group["hosts"]["coordinator-2"]
    for name in ("store", "store_password"):
        del group["vars"]["quorate_coordinator_" + name]
    path = os.path.join(fleet.folder, "inventory.yml")
    write(path, json.dumps(alone, indent=1))
    fleet.deploy("alone")
    fleet.connect().wait_states("up")
    fleet.coordinator.sh("quorate monitor pause 'way out'")
    write(path, json.dumps(both, indent=1))
    fleet.deploy("both")
    fleet.connect(fleet.hosts["coordinator-2"])
    wait_for(lambda: (fleet.states() or {}) == {"shop": "up", "no telnet": "up", "way out": "paused"}, "what was there before", 60)
    equal(fleet.working(), "coordinator-1", "the coordinator that works")
    write(path, json.dumps(alone, indent=1))
    recap = fleet.play("site", log="back")
    check(recap.code != 0 and "Set quorate_coordinator_store again" in recap.text, f"it would forget its state: {recap.text[-2000:]}")
    equal(fleet.working(), "coordinator-1", "the coordinator that works afterwards")
