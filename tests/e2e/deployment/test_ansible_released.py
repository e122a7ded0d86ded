# SPDX-License-Identifier: MIT
"""What operators of a released version have on their hosts, upgraded to the current one: `make e2e-ansible`."""
import os

from deployment.fleet import Fleet
from kit.playbook import install
from kit.released import Released
from lab import Lab, equal
from needs import needs


def deploy(fleet: Fleet, released: Released) -> None:
    """With the packages and the collection of that version."""
    install(fleet.lab, os.path.join(released.folder, "ansible"))
    fleet.write_packages(os.path.join(released.folder, "packages"))
    recap = fleet.play("site", log="released")
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    fleet.connect().wait_states("up")


def upgrade(fleet: Fleet) -> None:
    """As docs/upgrade.md says."""
    install(fleet.lab)
    fleet.write_packages()
    fleet.raise_version("+1")
    for name in ("upgrade", "site"):
        recap = fleet.play(name)
        equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    fleet.check_versions("+1")


def roll_back(fleet: Fleet, released: Released) -> None:
    """The coordinator is stopped, as the first step of a rollback leaves it."""
    fleet.coordinator.sh("systemctl stop quorate-coordinator")
    fleet.write_packages(os.path.join(released.folder, "packages"))
    recap = fleet.play("upgrade", "-e", "quorate_packages_allow_downgrade=true", log="rollback")
    equal((recap.code, recap.sum("failed"), recap.sum("unreachable")), (0, 0, 0), recap.text[-3000:])
    equal(fleet.connect().states(), {"shop": "up", "no telnet": "up", "way out": "paused"}, "states after the rollback")


@needs("netns", "root", "peers", "released", "hosts", "by_name", limit=7200)
def test_ansible_released(lab: Lab) -> None:
    """A fleet of the previous release is upgraded during an outage: its alert goes on, and ends with the outage. What was set stays set, also in a rollback."""
    released = Released()
    fleet = Fleet(lab)
    deploy(fleet, released)
    fleet.coordinator.sh("quorate monitor pause 'way out'")
    fleet.shop.stop()
    opened = fleet.receiver.wait("the alert", timeout=60, type="alert.opened", kind="down")
    upgrade(fleet)
    equal(fleet.connect().states(), {"shop": "down", "no telnet": "up", "way out": "paused"}, "states after the upgrade")
    fleet.shop.start()
    fleet.receiver.wait("its end", timeout=60, type="alert.closed", kind="down")
    equal([(d.type, d.alert["case"]) for d in fleet.receiver.messages()],
          [(t, opened.alert["case"]) for t in ("alert.opened", "alert.closed")], "all messages")
    roll_back(fleet, released)
