# SPDX-License-Identifier: MIT
"""Whatever a released version offered and stored works with the current one; tests/released names these versions."""
import os
import re
import subprocess

from lab import ROOT, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, Site, run
from released import NOW, Programs, Released, certificate, each_record, each_version, joined, tour
from stored import load_state, open_state, save_state, state_sample, write_state


# Types of checks that the first release did not have
NEW_CHECKS = {"udp": "127.0.0.1:9", "ntp": "127.0.0.1", "grpc": "127.0.0.1:9", "websocket": "ws://127.0.0.1:9/"}


def side_by_side(lab: Lab, released: Released, coordinators: Programs, others: Programs) -> None:
    """A coordinator of one version, probes and command line of another: an outage is alerted and closed, and every command works."""
    port, receiver, site = free_port(), Receiver(lab), Site(lab)
    coordinator = lab.coordinator(channels=[{**receiver.channel, "name": "automation"}], door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]})
    coordinators.run(coordinator)
    coordinator.start()
    lab.regions(coordinator)
    probes = joined(lab, coordinator, others, others)
    shop = lab.monitor(coordinator, "shop", "http", site.url)
    lab.wait_state(coordinator, shop, "up")
    wait_for(lambda: {v["probe"] for v in coordinator.explain(shop)["votes"] if v["fate"] == "counted"} == {p.name for p in probes}, "three votes")
    lab.wait_settled(coordinator)
    site.down()
    opened = receiver.wait("the alert", type="alert.opened").alert
    tour(lab, released, others, coordinator, opened["case"])
    site.up()
    receiver.wait("the quorum's close", type="alert.closed", id=opened["id"], closed_by=None)
    equal(receiver.problems, [], "signatures")
    equal([p["standing"] for p in coordinator.api.items("/api/v1/probes")], ["voting"] * 3, "the probes in the end")


@needs("released", limit=1800)
def test_released_probes(lab: Lab) -> None:
    """Probes and the command line of each released version at the current coordinator."""
    each_version(lab, lambda lab, version: side_by_side(lab, Released(version), NOW, Released(version)))


@needs("released", limit=1800)
def test_released_coordinator(lab: Lab) -> None:
    """Current probes and the current command line at the coordinator of each released version."""
    each_version(lab, lambda lab, version: side_by_side(lab, Released(version), Released(version), NOW))


@needs("released")
def test_released_probes_new_checks(lab: Lab) -> None:
    """Where all probes are of a released version, only the types of check that are newer than they are refused, with that reason."""
    def test(lab: Lab, version: str) -> None:
        port = free_port()
        coordinator = lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
        lab.regions(coordinator)
        released = Released(version)
        joined(lab, coordinator, NOW, released)
        known = released.offers("quorate-coordinator")["monitors.yml type"]["names"]
        wait_for(lambda: all(p["standing"] == "voting" for p in coordinator.api.items("/api/v1/probes")), "three probes")
        for kind, target in NEW_CHECKS.items():
            answer = coordinator.api.call("POST", "/api/v1/monitors", {"name": kind, "type": kind, "target": target, "interval": "10s"})
            equal(answer.status, 201 if kind in known else 422, f"the status for {kind}")
            if kind not in known:
                check(f"is too old for checks of type {kind}" in answer.json["detail"] and "probe.yml" not in answer.json["detail"], answer.json["detail"])

    each_version(lab, test)


def check_files(lab: Lab, folder: str, programs: Programs) -> None:
    """PROGRAMS accept the three files in FOLDER, which use every key of a version."""
    own = lab.file("etc")
    os.makedirs(own)
    for name in ("people.secret", "token", "proxy.password", "works.key"):
        write(os.path.join(own, name), lab.secret("whsec_" + "aW52ZW50ZWQgZm9yIHRlc3RzLCBubyBzZWNyZXQ=") + "\n", 0o600)
    write(os.path.join(own, "eab.key"), lab.secret("aW52ZW50ZWQgZm9yIHRlc3RzLCBub3QgYSBrZXkgISE") + "\n", 0o600)
    for name in ("coordinator", "probe"):
        text = re.sub("/etc/quorate|/var/lib/quorate-[a-z]+", own, read(os.path.join(folder, name + ".yml")))
        path = write(os.path.join(own, name + ".yml"), text)
        done = subprocess.run([os.path.join(programs.folder, "quorate-" + name), "-c", path, "--check-config"], env=lab.env, capture_output=True, text=True)
        # The anchors of these files are addresses for documentation, of which later versions warn.
        complaints = [line for line in done.stderr.splitlines() if not re.search(r"warning: anchors\[\d+\]: .* is reserved for documentation", line)]
        equal((done.returncode, complaints), (0, []), f"{name}.yml")
    coordinator = programs.run(lab.coordinator()).start()
    lab.regions(coordinator, ["tokyo"])
    coordinator.api.must("POST", "/api/v1/regions", {"name": "paris", "sets": ["europe"]})
    monitors = os.path.join(folder, "monitors.yml")
    for secret in set(re.findall(r"{secret: ([^}]+)}", read(monitors))):
        value = certificate() if secret.endswith("certificate") else "invented"
        equal(programs.quorate(lab, coordinator, "secret", "set", secret, input=value).returncode, 0, f"secret {secret}")
    done = programs.quorate(lab, coordinator, "apply", "--dry-run", "-f", monitors)
    created = re.findall(r"(?m)^\+ create +(.*)", done.stdout)
    equal((done.returncode, created), (0, re.findall("(?m)^  - name: (.*)", read(monitors))), f"monitors.yml: {done.stdout}{done.stderr}")


@needs(check=True)
def test_released_files(lab: Lab) -> None:
    """Configuration and monitors of each released version, with every key that it had, are accepted as they stand."""
    each_record(lab, lambda lab, version: check_files(lab, os.path.join(ROOT, "tests/released-interface", version), NOW))


@needs("netns", "released")
def test_released_state(lab: Lab) -> None:
    """What a released coordinator and its probes stored is opened whole: all objects, alerts, undelivered messages and results."""
    def test(lab: Lab, version: str) -> None:
        state, sample = write_state(lab, Released(version)), state_sample(version)
        if os.environ.get("RELEASED") == version and not os.path.exists(sample):
            save_state(state, sample)
        open_state(state, NOW)

    each_version(lab, test)


@needs(seconds=25)
def test_released_sample(lab: Lab) -> None:
    """The same of what lies in tests/released-interface, for which no old program is needed."""
    each_record(lab, lambda lab, version: open_state(load_state(lab, state_sample(version)), NOW))


@needs("released")
def test_released_backup(lab: Lab) -> None:
    """A backup that a released version made of this sample is restored into an empty folder, and opened whole."""
    def test(lab: Lab, version: str) -> None:
        state, backup = load_state(lab, state_sample(version)), lab.file("backup")
        run(os.path.join(Released(version).folder, "quorate-coordinator"), "backup", "-c", state.coordinator.path, backup)
        os.rename(state.coordinator.dir, lab.file("lost"))
        os.mkdir(state.coordinator.dir, 0o700)
        run(os.path.join(NOW.folder, "quorate-coordinator"), "restore", "-c", state.coordinator.path, backup)
        if version == "0.1.0":  # its backups have no admin.key, so the next start would add a key to the list
            os.replace(lab.file("lost/admin.key"), os.path.join(state.coordinator.dir, "admin.key"))
        open_state(state, NOW)

    each_version(lab, test)
