# SPDX-License-Identifier: MIT
"""After a restore, an import or a rollback the probes connect again, or a message names the remedy."""
import os
import re
import shutil
import subprocess
import time

from kit.commands import coordinator_command, refusal
from kit.coordinators import in_one_folder, in_use, remove, status_page
from kit.postgresql import Postgresql
from kit.probes import Joined, add
from lab import Coordinator, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Receiver


def pin(c: Coordinator) -> str:
    return c.status()["door"]["pin"]


def problem(c: Coordinator) -> str:
    return c.status()["installation"]["problem"] or ""


def rotate(lab: Lab, c: Coordinator) -> str:
    done = lab.cli(c, "door", "rotate")
    equal(done.returncode, 0, "a rotation: " + done.stderr)
    return pin(c)


def connect(lab: Lab, c: Coordinator) -> Joined:
    probe = Joined(lab, "tokyo-1")
    equal(probe.join(add(lab, c, probe.name, "tokyo")).returncode, 0, "the join")
    probe.start()
    lab.wait_connected(c, probe, timeout=60)
    return probe


@needs(seconds=6)
def test_installation_restore_without_keys(lab: Lab) -> None:
    """A host without the door's key starts, and says that the probes must join again."""
    c, backup = in_use(lab), lab.file("backup")
    coordinator_command(c, "backup", "--without-keys", "--without-results", backup)
    trusted = pin(c)
    used = in_use(lab, "used")
    used.stop()
    c.stop()
    for host in (in_one_folder(lab, name="empty", door=c.conf["door"]), used):
        shutil.copy(c.dir + "/state.key", host.dir)
        check("let all probes join again" in coordinator_command(host, "restore", "--replace", backup), "the advice of restore")
        check("let the probes join again" in problem(host.start()), f"the problem on {host.name}")
        host.stop()
        for name in ("door.key", "door.next.key"):
            shutil.copy(os.path.join(c.dir, name), host.dir)
        equal((pin(host.start()), problem(host)), (trusted, ""), f"{host.name} with the old keys")
        host.stop()


@needs("virtual", seconds=8)
def test_installation_restore_after_rotation(lab: Lab) -> None:
    """A restore keeps the later keys of its installation, and no others. On a new host, the printed steps work."""
    c, backup, keyless = in_use(lab), lab.file("backup"), lab.file("keyless")
    coordinator_command(c, "backup", backup)
    coordinator_command(c, "backup", "--without-keys", keyless)
    pins = [pin(c)]
    time.sleep(1)  # the dates of certificates have whole seconds

    def restore(host: Coordinator, source: str, expected: str, what: str) -> str:
        host.stop()
        shutil.rmtree(host.dir + "/before-restore", ignore_errors=True)
        output = coordinator_command(host, "restore", "--replace", source)
        equal((pin(host.start()), problem(host)), (expected, ""), what)
        wait_for(lambda: os.path.exists(host.dir + "/installation.json"), "the record")
        return output

    for source in (backup, backup, keyless):
        pins.append(rotate(lab, c))
        check("stay in place" in restore(c, source, pins[-1], f"after {len(pins) - 1} rotations"), "the output")
    latest = lab.file("latest")
    coordinator_command(c, "backup", latest)
    c.stop()
    remove(c.dir, "door.*")
    restore(c.start(), latest, pins[-1], "after the keys were lost")

    new = in_use(lab, "new")
    output = restore(new, backup, pins[0], "on the host of another installation")
    check("run 'quorate door rotate'" in output, output)
    restore(new, latest, pins[-1], "on a host with earlier keys")
    new.stop()
    remove(new.dir, "door.*")
    restore(new.start(), backup, pins[0], "on that host again")
    equal(rotate(lab, new), pins[1], "the pin after the advice")

    new.stop()
    subprocess.run(re.findall(r"without its volume: (.*)", output)[0], shell=True, check=True)
    os.rename(new.dir, lab.file("volume"))
    check("mount its volume" in refusal(new), "the start without the volume")


@needs(seconds=4)
def test_installation_outdated_record(lab: Lab) -> None:
    """Versions up to 0.3.0 rotate without updating the record. A probe that connects ends the problem before it is notified."""
    receiver = Receiver(lab)
    c = in_use(lab, channels=[receiver.channel])
    record = read(c.dir + "/installation.json")
    rotate(lab, c)
    rotate(lab, c)
    c.stop()
    write(c.dir + "/installation.json", record, 0o600)
    check("door.key was lost" in problem(c.start()), "the problem without a probe")
    probe = connect(lab, c)
    wait_for(lambda: not problem(c), "the end of the problem")
    probe.stop()
    c.stop()
    equal(problem(c.start()), "", "the problem after a restart")
    equal(receiver.messages(store="files"), [], "notifications")


@needs("netns", "root", "servers", "slow", seconds=15)
def test_installation_back_from_postgresql(lab: Lab) -> None:
    """The SQLite data from before the move, and door keys from before a rotation, are reported."""
    server, receiver = Postgresql(lab).start(), Receiver(lab)
    c = in_use(lab, channels=[receiver.channel])
    c.stop()
    sqlite, old_keys = c.conf["store"], {name: read(os.path.join(c.dir, name)) for name in ("door.key", "door.next.key")}
    c.configure(store=server.address, store_password_file=server.password_file)
    coordinator_command(c, "import", sqlite)
    rotate(lab, c.start(60))
    probe = connect(lab, c)
    wait_for(lambda: "tokyo-1" not in lab.cli(c, "door", "show").stdout, "the probe to confirm the next key", 60)
    probe.stop()
    c.stop()

    c.configure(store=sqlite)
    check("last ran on PostgreSQL" in status_page(lab, c.start()), "the line `files`")
    check("correct the key store" in receiver.wait("the notification", 30, type="coordinator.degraded", store="files").alert["detail"], "its text")
    c.stop()
    remove(c.dir, "*.db*")
    check("last ran on PostgreSQL" in refusal(c), "the start without state.db")

    coordinator_command(c, "import", server.address)
    equal(problem(c.start()), "", "the problem after the way back")
    c.stop()
    remove(c.dir, "*.db*")
    for name, key in old_keys.items():
        write(os.path.join(c.dir, name), key, 0o600)
    coordinator_command(c, "import", server.address)
    check("from the coordinator that was active last" in problem(c.start()), "the problem on a host that has missed the rotation")
