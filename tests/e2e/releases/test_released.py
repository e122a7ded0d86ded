# SPDX-License-Identifier: MIT
"""What the previous release offered, and what any release has stored, works with the current version. tests/released names the releases."""
import os
import re
import subprocess

from kit.released import NOW, PREVIOUS, Programs, Released, certificate, each_record, joined, tour
from kit.stored import load_state, open_state, save_state, state_sample, write_state
from kit.wire import Wire
from lab import ROOT, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, Site, run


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


@needs("released", "virtual", limit=1800, seconds=26)
def test_released_probes(lab: Lab) -> None:
    """Probes and the command line of the previous release at the current coordinator."""
    side_by_side(lab, Released(), NOW, Released())


@needs("released", "virtual", limit=1800, seconds=26)
def test_released_coordinator(lab: Lab) -> None:
    """Current probes and the current command line at the coordinator of the previous release."""
    side_by_side(lab, Released(), Released(), NOW)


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
    """Configuration and monitors of the previous release, with every key that it had, are accepted as they stand."""
    check_files(lab, os.path.join(ROOT, "tests/released-interface", PREVIOUS), NOW)


@needs("netns", "released")
def test_released_state(lab: Lab) -> None:
    """What the coordinator and the probes of the previous release have stored is opened whole: all objects, alerts, undelivered messages and results."""
    state, sample = write_state(lab, Released()), state_sample(PREVIOUS)
    if os.environ.get("RELEASED") == PREVIOUS and not os.path.exists(sample):
        save_state(state, sample)
    open_state(state, NOW)


@needs(seconds=25)
def test_released_sample(lab: Lab) -> None:
    """The same of the sample of each release in tests/released-interface, for which no old program is needed."""
    each_record(lab, lambda lab, version: open_state(load_state(lab, state_sample(version)), NOW))


@needs("released")
def test_released_backup(lab: Lab) -> None:
    """A backup that the previous release has made of this sample is restored into an empty folder, and opened whole."""
    state, backup = load_state(lab, state_sample(PREVIOUS)), lab.file("backup")
    run(os.path.join(Released().folder, "quorate-coordinator"), "backup", "-c", state.coordinator.path, backup)
    os.rename(state.coordinator.dir, lab.file("lost"))
    os.mkdir(state.coordinator.dir, 0o700)
    run(os.path.join(NOW.folder, "quorate-coordinator"), "restore", "-c", state.coordinator.path, backup)
    open_state(state, NOW)


@needs(check=True)
def test_released_old_probe_is_named(lab: Lab) -> None:
    """A probe from before the previous release is welcomed, and `status` asks for its upgrade."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    for name, software in {"new": f"quorate-probe/{PREVIOUS}", "foreign": "other/0.1.0", "old": "quorate-probe/0.3.0"}.items():
        check("not tested" not in lab.cli(c, "status").stdout, f"a warning before {name} has connected")
        token = c.api.must("POST", "/api/v1/probes", {"name": name, "region": "tokyo"})["token"]
        wire = Wire(c.report_port)
        lab.closers.append(wire.close)
        wire.hello(name, token, software=software)
    check("old runs 0.3.0, which is not tested with this coordinator" in " ".join(lab.cli(c, "status").stdout.split()), "the warning")
