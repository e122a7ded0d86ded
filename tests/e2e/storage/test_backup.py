# SPDX-License-Identifier: MIT
"""Backup, restore and check: on the running coordinator, onto a new machine, interrupted, damaged."""
import os
import re
import shutil
import sqlite3
import stat
import subprocess
import tempfile

from kit.commands import PROGRAM, coordinator_command
from kit.probes import dialler, with_door
from lab import REGIONS, Lab, Skip, check, equal, read, wait_for, write
from needs import is_root, needs
from peers import Receiver, Site


def events(folder):
    with sqlite3.connect(os.path.join(folder, "state.db")) as db:
        return db.execute("SELECT sequence, type FROM event ORDER BY sequence").fetchall()


@needs("virtual", check=True, seconds=6)
def test_backup_restore(lab):
    """A backup of the running coordinator, restored on a new machine: probes are back without joining, the open alert is the same, and what comes next is new to every receiver."""
    receiver = Receiver(lab)
    site, other = Site(lab), Site(lab, "other")
    old = with_door(lab, channels=[receiver.channel])
    lab.regions(old)
    probes = [dialler(lab, old, f"{city}-1", region).start() for city, region in REGIONS.items()]
    lab.wait_connected(old, *probes)
    shop, page = lab.monitor(old, "shop", "http", site.url), lab.monitor(old, "page", "http", other.url)
    for monitor in (shop, page):
        lab.wait_state(old, monitor, "up")
    lab.wait_settled(old)
    site.down()
    opened = receiver.wait("the alert", 30, type="alert.opened")

    folder = lab.file("backup")
    said = coordinator_command(old, "backup", folder)
    for words in ("3 regions", "3 probes, 2 monitors", "1 alert (1 open)", "results since", "The link key and the secret key are inside"):
        check(words in said, f"'{words}' in {said}")
    equal(said, coordinator_command(old, "check", folder), "what check says of it")
    check("whole" in coordinator_command(old, "check"), "check of the running coordinator")
    equal(stat.S_IMODE(os.stat(folder).st_mode), 0o700, "the folder's mode")
    for name in os.listdir(folder):
        equal(stat.S_IMODE(os.stat(os.path.join(folder, name)).st_mode), 0o600, f"mode of {name}")
    check("already exists" in coordinator_command(old, "backup", folder, status=1), "a backup is not overwritten")
    check("stop it first" in coordinator_command(old, "restore", folder, status=1), "no restore under a running coordinator")
    equal([m.type for m in receiver.messages()], ["alert.opened"], "messages before the loss")
    other.down()
    receiver.wait("an alert that the backup does not know", 30, count=2, type="alert.opened")
    other.up()
    receiver.wait("its close", 30, type="alert.closed")
    old.kill()
    lost = {m.id for m in receiver.messages()}

    new = lab.coordinator(name="elsewhere", channels=[receiver.channel], door=old.conf["door"])
    equal(new.api.answers(), False, "the new one before its start")
    coordinator_command(new, "restore", folder)
    new.start()
    lab.wait_connected(new, *probes, timeout=20)
    equal([(a["id"], a["state"]) for a in new.alerts()], [(opened.alert["id"], "open")], "alerts after the restore")
    lab.wait_settled(new)
    site.up()
    closed = receiver.wait("the close", 40, count=2, type="alert.closed")
    equal(closed.alert["id"], opened.alert["id"], "what is closed")
    check(closed.id not in lost, f"the id of a message that was sent before: {closed.id} in {lost}")
    equal(receiver.problems, [], "signatures")
    check("coordinator.restored" in [t for _, t in events(os.path.join(new.dir, "store"))], "the event of the restore")


@needs("slow", seconds=10)
def test_restore_interrupted(lab):
    """A restore that ends half-way keeps the coordinator from starting on half a state, and is finished by running it again; a damaged backup changes nothing."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator)
    folder, store = lab.file("backup"), os.path.join(coordinator.dir, "store")
    coordinator_command(coordinator, "backup", folder)
    coordinator.api.must("POST", "/api/v1/regions", {"name": "later-1"})
    coordinator.stop()

    damaged = lab.file("damaged")
    shutil.copytree(folder, damaged)
    with open(os.path.join(damaged, "state.db"), "r+b") as f:
        f.seek(8192 + 100)
        f.write(b"\xff" * 4000)
    before = events(store)
    check("damaged" in coordinator_command(coordinator, "check", damaged, status=1), "check of a damaged backup")
    coordinator_command(coordinator, "restore", "--replace", damaged, status=1)
    check("--replace moves it aside" in coordinator_command(coordinator, "restore", folder, status=1), "what is there is not overwritten unasked")
    equal(events(store), before, "the state after what was refused")

    swaps = 0
    no_ptrace = {**os.environ, "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":detect_leaks=0"}  # LSan is a tracer, too
    for syscall in range(1, 40):  # killed at every rename of the restore, one after the other
        done = subprocess.run(["strace", "-f", "-qq", "-o", "/dev/null", "-e", "trace=rename", "-e", f"inject=rename:signal=KILL:when={syscall}",
                               PROGRAM, "restore", "-c", coordinator.path, "--replace", folder], capture_output=True, text=True, timeout=60, env=no_ptrace)
        if done.returncode == 0:
            break
        check("before-restore still exists" not in done.stderr, done.stderr)
        swaps += 1
        failed = subprocess.run([PROGRAM, "-c", coordinator.path], capture_output=True, text=True, timeout=20)
        equal((failed.returncode, "run it again" in failed.stderr), (1, True), f"start after an interrupted restore: {failed.stderr}")
    equal(done.returncode, 0, f"the restore in the end: {done.stderr}")
    check(swaps >= 3, f"{swaps} interruptions")
    coordinator.start()
    equal({r["name"] for r in coordinator.api.items("/api/v1/regions")}, set(REGIONS.values()), "regions as in the backup")
    check(os.path.exists(os.path.join(store, "before-restore", "state.db")), "what was there is kept")


@needs(seconds=5)
def test_backup_without_keys(lab):
    """A backup without keys holds no key and no configuration, says so, and is restored only beside the right key."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator)
    folder, store = lab.file("backup"), os.path.join(coordinator.dir, "store")
    said = coordinator_command(coordinator, "backup", "--without-keys", "--without-results", folder)
    check("Neither the link key nor the secret key is inside" in said, said)
    equal(os.listdir(folder), ["state.db"], "what is inside")
    coordinator.stop()
    elsewhere = lab.coordinator(name="elsewhere")
    check("holds no state.key" in coordinator_command(elsewhere, "restore", folder, status=1), "without a key")
    os.makedirs(os.path.join(elsewhere.dir, "store"), mode=0o700, exist_ok=True)
    with open(os.path.join(elsewhere.dir, "store", "state.key"), "wb") as f:
        f.write(os.urandom(32))
    check("is not the key of state.db" in coordinator_command(elsewhere, "restore", folder, status=1), "beside another key")
    check("copy the state.key of the old coordinator into" in coordinator_command(elsewhere, "restore", folder, status=1), "the remedy")
    completed = shutil.copytree(folder, lab.file("completed"))
    shutil.copy(os.path.join(store, "state.key"), completed)
    other = lab.coordinator(name="other").start()
    other.stop()
    check("valid again" not in coordinator_command(other, "restore", "--replace", completed), "another installation has revoked nothing")
    shutil.copy(os.path.join(store, "state.key"), os.path.join(elsewhere.dir, "store", "state.key"))
    coordinator_command(elsewhere, "restore", folder)
    shutil.copy(os.path.join(coordinator.dir, "admin.key"), elsewhere.dir)
    elsewhere.start()
    equal({r["name"] for r in elsewhere.api.items("/api/v1/regions")}, set(REGIONS.values()), "regions")


@needs(seconds=5)
def test_restore_revocations(lab: Lab) -> None:
    """A revoked probe stays revoked, and each other credential that becomes valid again gets a command that revokes it."""
    c, folder = with_door(lab), lab.file("backup")

    def cli(command: str) -> None:
        done = lab.cli(c, *command.split())
        equal(done.returncode, 0, f"{command}: {done.stderr}")

    lab.regions(c, ["tokyo"])
    for name in ("kept", "revoked", "removed", "rebuilt"):
        cli(f"probe add {name} --region tokyo")
    cli("enrolment create pool --region tokyo")
    key = c.api.must("POST", "/api/v1/keys", {"name": "a script"})["id"]
    coordinator_command(c, "backup", folder)
    commands = {"probe remove removed", "probe token rebuilt", f"key remove {key}", "enrolment revoke pool"}
    for command in ("probe revoke revoked", *sorted(commands)):
        cli(command)
    c.kill()
    steps = coordinator_command(c, "restore", "--replace", folder)
    equal(set(re.findall(r"(?m): quorate (.*)$", steps)), commands, "the printed commands")
    check("Probe revoked stays revoked" in steps, steps)
    c.start()
    equal([p["name"] for p in c.api.items("/api/v1/probes") if p["standing"] == "revoked"], ["revoked"], "the revoked probes")
    for command in sorted(commands):
        cli(command)


@needs("virtual")
def test_backup_several(lab):
    """Regular backups: the newest are kept, and a failure reaches the channels and `quorate status` until the next success."""
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    folder = lab.file("backups")
    coordinator_command(coordinator, "backup", "--keep", "2", folder)
    newest = os.path.join(folder, os.listdir(folder)[0])
    for older in ("2026-01-01T00-00-00Z", "2026-01-02T00-00-00Z", "2026-01-03T00-00-00Z", "2026-01-04T00-00-00Z.partial"):
        shutil.copytree(newest, os.path.join(folder, older))
    os.makedirs(os.path.join(folder, "of-somebody-else"))
    shutil.rmtree(newest)
    coordinator_command(coordinator, "backup", "--keep", "2", folder)
    left = sorted(os.listdir(folder))
    equal([left[0], left[2]], ["2026-01-03T00-00-00Z", "of-somebody-else"], f"what is left of {left}")
    check("whole" in coordinator_command(coordinator, "check", os.path.join(folder, left[1])), "the newest one")

    with open(lab.file("no-folder"), "w"):
        pass
    check("no-folder: " in coordinator_command(coordinator, "backup", "--keep", "2", lab.file("no-folder"), status=1), "a backup that fails")
    told = receiver.wait("the failure", 20, type="coordinator.degraded")
    check("no-folder: " in told.alert["detail"], f"why: {told.alert}")
    problem = lambda: coordinator.status()["backup"]["problem"]
    equal(problem(), told.alert["detail"], "the status")
    shutil.rmtree(os.path.join(folder, left[1]))
    coordinator_command(coordinator, "backup", "--keep", "2", folder)
    receiver.wait("the next success", 20, type="coordinator.recovered")
    equal(problem(), None, "the status after it")

    # As after a boot with a clock that is behind: the other backups have later names.
    folder = lab.file("later")
    os.makedirs(os.path.join(folder, "2999-01-01T00-00-00Z"))
    coordinator_command(coordinator, "backup", "--keep", "1", folder)
    check("whole" in coordinator_command(coordinator, "check", os.path.join(folder, min(os.listdir(folder)))), "the backup that was just made")

    # The names are in the reverse order of the making.
    folder, names = lab.file("reverse"), [f"{year}-01-01T00-00-00Z" for year in (2999, 2998, 1971, 1970)]
    for i, name in enumerate(names):
        coordinator_command(coordinator, "backup", "--keep", "2", folder)
        made, = set(os.listdir(folder)) - set(names)
        os.rename(os.path.join(folder, made), os.path.join(folder, name))
        equal(sorted(os.listdir(folder), reverse=True), names[:i + 1][-2:], "the last two that were made")


@needs("virtual")
def test_backup_invalid_config(lab: Lab) -> None:
    """A regular backup that fails on a typo in coordinator.yml is reported like any other failure."""
    coordinator = lab.coordinator().start()
    valid, record = read(coordinator.path), os.path.join(coordinator.dir, "last-backup")
    state = f"state_dir: {coordinator.dir} # a comment\n"
    for text, recorded in ((state + "store: postgresql://db/q?sslmode=require\nchannels: [", False), (state + "chanels: []", True),
                           (state + "wake_after: soon", True), ("url: 'open\n" + state, True), (valid + "]", True)):
        if os.path.exists(record):
            os.remove(record)
        write(coordinator.path, text, 0o600)
        coordinator_command(coordinator, "backup", "--keep", "2", lab.file("backups"), status=1)
        equal(os.path.exists(record), recorded, f"the record for {text!r}")
    wait_for(lambda: f"{coordinator.path} is invalid" in lab.cli(coordinator, "status").stdout, "the failure in the status", 60)


@needs("root")
def test_backup_link(lab):
    """The nightly backup runs as root in a folder of the coordinator's: it follows no link that the coordinator could have made."""
    if os.geteuid():
        raise Skip("needs root, who may read everything")
    coordinator = lab.coordinator().start()
    link = os.path.join(coordinator.dir, "door.crt")
    os.symlink("/etc/hostname", link)
    coordinator_command(coordinator, "backup", lab.file("one"))
    os.lchown(link, 990, 990)
    check("door.crt is a symbolic link that root does not own" in coordinator_command(coordinator, "backup", lab.file("two"), status=1), "a foreign link")


@needs()
def test_restore_directory(lab):
    """Root restores a password file whose directory is missing. The coordinator is another user, and must get through the new directory."""
    password = lab.file("secrets", "password")
    os.makedirs(os.path.dirname(password))
    receiver = Receiver(lab)
    write(password, receiver.secret, 0o600)
    coordinator = lab.coordinator(channels=[{"name": "ops", "webhook": receiver.url, "secret_file": password}]).start()
    coordinator_command(coordinator, "backup", lab.file("backup"))
    coordinator.stop()
    shutil.rmtree(os.path.dirname(password))
    coordinator_command(lab.coordinator(name="elsewhere"), "restore", lab.file("backup"))
    equal([stat.S_IMODE(os.stat(path).st_mode) for path in (os.path.dirname(password), password)], [0o755, 0o600], "the modes of directory and file")


@needs()
def test_restore_other_disk(lab):
    """The store is on another file system than state_dir. The keys are restored with the right owner, both into a missing state_dir and over existing keys."""
    disk = tempfile.TemporaryDirectory(dir="/dev/shm")
    lab.closers.append(disk.cleanup)
    check(os.stat(disk.name).st_dev != os.stat(lab.dir).st_dev, "two file systems")
    old, folder = with_door(lab), lab.file("backup")
    coordinator_command(old, "backup", folder)
    old.stop()
    new = lab.coordinator(name="elsewhere", store="sqlite:" + disk.name)
    os.rmdir(new.dir)
    if is_root():
        os.chown(disk.name, 990, 990)
    for options in ((), ("--replace",)):
        coordinator_command(new, "restore", *options, folder)
        for name in ("door.key", "door.next.key", "admin.key"):
            path = os.path.join(new.dir, name)
            equal((read(path), os.stat(path).st_uid, stat.S_IMODE(os.stat(path).st_mode)), (read(os.path.join(folder, name)), os.stat(disk.name).st_uid, 0o600), name)
    check(os.path.exists(os.path.join(disk.name, "before-restore", "door.key")), "the former key is kept")
