# SPDX-License-Identifier: MIT
"""Lost, damaged and foreign files never pass for a new installation, and each message names the file and the way back."""
import os
import re
import shutil
import subprocess
from typing import NamedTuple

from kit.cluster import coordinator_on
from kit.commands import coordinator_command, refusal
from kit.coordinators import in_one_folder, in_use, remove, status_page
from kit.jobs import Service
from kit.postgresql import Postgresql
from lab import BUILD, ROOT, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver

FAULTS = ("missing", "empty", "damaged", "foreign")
NOBODY = 65534


class Outcome(NamedTuple):
    where: str  # "refusal": it does not start; "status" or "log": it starts, and says so there; "": there is nothing to say
    words: tuple[str, ...] = ()  # besides the name of the file


def refused(*words: str) -> Outcome:
    return Outcome("refusal", words)


def shown(*words: str) -> Outcome:
    return Outcome("status", words)


def logged(*words: str) -> Outcome:
    return Outcome("log", words)


FINE = Outcome("")
RESTORE = "restore --replace BACKUP"
FILES = {  # the outcome of each of FAULTS
    "state.key": [refused("missing", RESTORE), refused("empty", RESTORE), refused("damaged", RESTORE), refused("belongs to the", RESTORE)],
    "state.db": [refused("missing", RESTORE), refused("empty", RESTORE), refused("damaged", RESTORE), refused("restore both")],
    "results.db": [shown("restore a backup")] * 2 + [shown("results.damaged"), logged("another installation", "restore a backup")],
    "installation.json": [logged("installation.recorded")] + [logged("record_damaged", "restore a backup")] * 2 + [refused("if the change is intended")],
    "door.key": [refused("missing", "rename door.next.key")] + [refused("damaged", "from a backup")] * 2 + [shown("from a backup", "join again")],
    "door.next.key": [logged("was lost or replaced")] + [refused("damaged", "or delete it")] * 2 + [logged("was lost or replaced")],
    "door.crt": [logged("door.certificate_made")] * 4,
    "admin.key": [FINE, logged("admin_key.made")] + [logged("admin_key.invalid", "empty it and restart")] * 2,
    "last-backup": [FINE] + [shown("the next backup")] * 2 + [FINE],
}
# After a clean stop these hold nothing.
DISPOSABLE = {"lock", "reserve", "state.db-wal", "state.db-shm", "results.db-wal", "results.db-shm"}
SOCKETS = {"api.sock", "report.sock", "orders.sock"}
# Only a feature or an event creates these, and this table does not try them.
ELSEWHERE = {"acme.json", "database-page.json", "door.public", "from-memory", "results.damaged", "results.damaged-log", "results.db-log",
             "results.db-log.old", "results.db-recent", "state.db.schema-N"}


def sample(lab: Lab, c: Coordinator) -> str:
    """Stops C, and returns a copy of its directory."""
    coordinator_command(c, "backup", "--keep", "1", lab.file(c.name + "-backups"))
    equal(set(os.listdir(c.dir)) - set(FILES) - DISPOSABLE - SOCKETS, set(), "files without a row")
    equal(c.stop(), 0, "the coordinator ends")
    write(c.dir + "/reserve", "small, for a fast copy", 0o600)
    return str(shutil.copytree(c.dir, lab.file(c.name + "-sample"), ignore=shutil.ignore_patterns(*SOCKETS)))


def spoil(path: str, fault: str, foreign: str) -> None:
    if fault == "missing":
        os.unlink(path)
    elif fault == "foreign":
        shutil.copy(os.path.join(foreign, os.path.basename(path)), path)
    else:
        write(path, "" if fault == "empty" else "garbage " * 100, 0o600)


def content(path: str) -> bytes | None:
    if not os.path.exists(path):
        return None
    with open(path, "rb") as f:
        return f.read()


def start_with_key(c: Coordinator, key: str) -> None:
    """Unlike start(), this does not need admin.key."""
    super(Coordinator, c).start()
    wait_for(lambda: not c.alive() or c.api.answers(), "the start", 60, asserts=False)
    check(c.alive(), c.text()[-1000:])
    c.api.key = key


@needs("slow", "virtual", seconds=11)
def test_installation_files(lab: Lab) -> None:
    """Every file of the state directory: missing, empty, damaged, and from another installation."""
    documented = set(re.findall(r"/var/lib/quorate-coordinator/(\S+)", read(ROOT + "/docs/man/quorate-coordinator.8").split(".Sh FILES")[1]))
    equal(documented - set(FILES) - DISPOSABLE - SOCKETS - ELSEWHERE, set(), "files of the man page without a row")
    c = in_use(lab)
    key, identity = c.api.key, (c.status()["installation"]["id"], c.status()["door"]["pin"])
    own, foreign = sample(lab, c), sample(lab, in_use(lab, "other"))

    def attempt(names: list[str], fault: str, outcome: Outcome) -> None:
        shutil.rmtree(c.dir)
        shutil.copytree(own, c.dir)
        for name in names:
            spoil(os.path.join(c.dir, name), fault, foreign)
        what, path, logged_before = f"{names} {fault}", os.path.join(c.dir, names[0]), len(c.text())

        def says(text: str) -> bool:
            return any(all(word in line for word in (names[0], *outcome.words)) for line in text.splitlines())

        if outcome.where == "refusal":
            before, error = content(path), refusal(c)
            check(says(error), f"{what}: {error}")
            if (names[0], fault) != ("state.db", "foreign"):  # the store has opened it
                equal(content(path), before, f"{what}: the file after the refusal")
            return
        start_with_key(c, key)
        equal([p["name"] for p in c.api.items("/api/v1/probes")], ["coordinator"], f"{what}: the probes")
        if outcome.where == "status":
            wait_for(lambda: says(status_page(lab, c)), f"{what} in `quorate status`")
        else:
            status = c.status()
            equal((status["installation"]["id"], status["door"]["pin"]), identity, f"{what}: id and pin")
            equal(status["installation"]["problem"], None, f"{what}: the problem")
        equal(c.stop(), 0, "the coordinator ends")
        check(outcome.where != "log" or says(c.text()[logged_before:]), f"{what}: {c.text()[logged_before:]}")

    for i, fault in enumerate(FAULTS):
        attempt(sorted(DISPOSABLE), fault, FINE)
        for name, outcomes in FILES.items():
            attempt([name], fault, outcomes[i])


@needs("virtual")
def test_installation_lost_door_keys(lab: Lab) -> None:
    """New door keys are notified, and reported across restarts until the operator accepts them."""
    receiver = Receiver(lab)
    c = in_use(lab, channels=[receiver.channel])
    for _ in range(2):
        equal(lab.cli(c, "door", "rotate").returncode, 0, "a rotation")
    c.stop()
    equal(c.start().status()["installation"]["problem"], None, "the problem after rotations")
    c.stop()
    remove(c.dir, "door.*")
    c.start()
    check("door.key was lost" in receiver.wait("the notification", 60, type="coordinator.degraded", store="files").alert["detail"], "its text")
    c.stop()
    check("door.key was lost" in c.start().status()["installation"]["problem"], "the problem after a restart")
    os.unlink(c.dir + "/installation.json")
    receiver.wait("the recovery", 60, type="coordinator.recovered", store="files")
    c.stop()
    equal(c.start().status()["installation"]["problem"], None, "the problem in the end")


@needs(seconds=8)
def test_installation_not_mounted(lab: Lab) -> None:
    """On an empty directory a pinned coordinator does not start, and another one does not vouch for the lost installation."""
    service = Service(lab)
    c = in_use(lab, heartbeats=[{"url": f"http://127.0.0.1:{service.server.server_port}/", "every": "10s"}])
    own, backup = c.status()["installation"]["id"], lab.file("backup")
    coordinator_command(c, "backup", backup)
    c.stop()
    os.rename(c.dir, lab.file("volume"))
    pin = write(c.path + ".id", own + "\n")
    error = refusal(c)
    check(all(words in error for words in ("state.key is missing", own, "mount its volume", f"delete {pin}")), error)
    equal(os.listdir(c.dir), [], "files after the refusal")
    write(pin, "no id\n")
    check(f"{pin} is damaged" in refusal(c), "a damaged pin")

    os.unlink(pin)
    requests = len(service.paths)
    c.start()
    wait_for(lambda: "withheld, because there are no monitors and no probes" in status_page(lab, c), "the reason in `quorate status`")
    lab.wait_settled(c)
    equal((c.status()["status"], len(service.paths)), ("degraded: installation", requests), "the status, and the requests")
    check("check that its state directory is mounted" in status_page(lab, c), "the line `empty`")
    new = c.status()["installation"]["id"]
    c.stop()
    write(pin, own)
    check(f"belongs to the installation {new}" in refusal(c), "the directory below the mount point holds another installation")

    write(pin, new)
    coordinator_command(c, "restore", backup)
    equal(read(pin), own + "\n", "the pin after a restore")
    equal(c.start().status()["installation"], {"id": own, "empty": False, "problem": None}, "the restored installation")
    wait_for(lambda: len(service.paths) > requests, "a request")


@needs("virtual")
def test_installation_deleted_while_running(lab: Lab) -> None:
    """A change is not confirmed into a file that the next start would not find."""
    receiver = Receiver(lab)
    c = in_use(lab, channels=[receiver.channel])
    for n, name in enumerate(("state.db", "state.db-wal"), 1):
        os.rename(os.path.join(c.dir, name), lab.file("away"))
        check(lab.cli(c, "region", "add", f"lost-{n}").returncode != 0, f"a change without {name}")
        wait_for(lambda: f"{name} was deleted" in (c.status()["store"]["problem"] or ""), "the problem in the status")
        wait_for(lambda: len(receiver.messages(type="coordinator.degraded", store="state")) == n, "the notification", 30)
        os.rename(lab.file("away"), os.path.join(c.dir, name))
        wait_for(lambda: len(receiver.messages(type="coordinator.recovered", store="state")) == n, "the recovery", 30)
    lab.probe(c, "tokyo-1", "tokyo").start()
    remove(c.dir, "results.db*")
    lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}")
    wait_for(lambda: "results.db was deleted" in (c.status()["store"]["results_problem"] or ""), "the problem of the results", 60)


@needs("netns", "root", "servers", "slow", seconds=20)
def test_installation_postgresql(lab: Lab) -> None:
    """A dump that is restored under a running coordinator is noticed, and so are a lost key and an empty database."""
    server, receiver = Postgresql(lab).start(), Receiver(lab)
    c = coordinator_on(lab, server, channels=[receiver.channel]).start(60)
    login, dump = ("-h", server.folder, "-U", "quorate", "-d", "postgres"), server.folder + "/dump.sql"
    lab.regions(c, ["tokyo"])
    server.run("pg_dump", *login, "--schema=quorate", "--file", dump)
    lab.probe(c, "tokyo-1", "tokyo").start()
    lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}")
    results = "SELECT 1 FROM quorate.result JOIN quorate.source ON source.id = source LIMIT 1"
    wait_for(lambda: server.ask(results), "results", 60)
    c.freeze()  # avoids a deadlock between the restore and a commit, which the server would resolve at random
    server.ask("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle in transaction'")
    server.run("psql", *login, "-Xq1", "--set=ON_ERROR_STOP=1", "--command=DROP SCHEMA quorate CASCADE", "--file", dump)
    c.thaw()
    lab.regions(c, ["paris"])
    wait_for(lambda: "went backwards" in (c.status()["store"]["history_problem"] or ""), "the problem in the status", 60)
    receiver.wait("the notification", 30, type="coordinator.degraded", store="history")
    wait_for(lambda: server.ask(results), "new results", 60)
    c.stop()
    equal([m["name"] for m in c.start(60).api.items("/api/v1/monitors")], ["api"], "the monitors after a restart")
    c.stop()

    os.rename(c.dir + "/state.key", lab.file("key"))
    check("copy state.key from another coordinator" in refusal(c), "without the key")
    os.rename(lab.file("key"), c.dir + "/state.key")
    server.ask("DROP SCHEMA quorate CASCADE")
    check("the database has no tables" in refusal(c), "without the tables")
    os.unlink(c.dir + "/installation.json")
    equal(c.start(60).status()["installation"]["empty"], True, "a new installation on purpose")


def as_nobody(lab: Lab, *groups: str) -> list[str]:
    """Also lets that user reach the programs and the files of the test."""
    os.chmod(lab.dir, 0o711)
    os.chmod(lab.file("sanitizer"), 0o777)
    return ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", *(groups or ["--clear-groups"])]


@needs("root", seconds=6)
def test_installation_permissions(lab: Lab) -> None:
    """Each error names the user, and the command in it repairs the fault."""
    source = in_use(lab, "source")
    backup, password = lab.file("backup"), write(lab.file("password"), "secret\n", 0o600)
    coordinator_command(source, "backup", backup)
    c = in_one_folder(lab, prefix=as_nobody(lab), receivers={"proxy": "http://user@127.0.0.1:9", "proxy_password_file": password})
    os.chmod(c.path, 0o644)
    program = os.path.join(BUILD, "quorate-coordinator")

    def repair(*argv: str, about: str) -> None:
        done = subprocess.run([*as_nobody(lab), *argv], env=lab.env, capture_output=True, text=True, timeout=60)
        found = re.findall(rf"runs as nobody \(uid {NOBODY}\); (?:run|to give it access): ([^\"\n]*)", done.stderr)
        check(done.returncode != 0 and found and about in found[0], f"{argv} about {about}: {done.stderr}")
        subprocess.run(found[0], shell=True, check=True)

    repair(program, "-c", c.path, about=password)
    os.chown(password, 0, 0)
    os.chmod(password, 0o644)
    repair(program, "-c", c.path, about=f"chmod 600 {password}")
    repair(program, "-c", c.path, about=c.dir)
    os.chmod(c.dir, 0o777)
    repair(program, "-c", c.path, about=f"chmod 700 {c.dir}")
    repair(program, "restore", "-c", c.path, backup, about=backup)
    restored = subprocess.run([*as_nobody(lab), program, "restore", "-c", c.path, backup], env=lab.env, capture_output=True, text=True, timeout=60)
    equal(restored.returncode, 0, restored.stderr)
    os.chown(c.dir + "/state.key", 0, 0)
    repair(program, "-c", c.path, about="state.key")
    equal(len(c.start().api.items("/api/v1/probes")), 1, "the probes after all repairs")
    key = write(lab.file("key"), c.api.key, 0o600)
    repair(os.path.join(BUILD, "quorate"), "status", "--url", c.conf["url"], "--key-file", key, about=key)
    probe = lab.probe(c, "tokyo-1", "tokyo")
    os.chmod(probe.dir, 0o711)
    os.chmod(probe.path, 0o644)
    repair(*probe.argv, about=probe.token_file)


@needs("root", seconds=3)
def test_installation_group_volume(lab: Lab) -> None:
    """Volumes as Kubernetes prepares them for fsGroup, which it repeats at each mount."""
    os.mkdir(lab.file("secrets"))
    password = write(lab.file("secrets", "password"), "secret\n", 0o440)
    c = in_one_folder(lab, prefix=as_nobody(lab, "--groups=4711"), door={"listen": f"127.0.0.1:{free_port()}"},
                      receivers={"proxy": "http://user@127.0.0.1:9", "proxy_password_file": password})
    os.chmod(c.path, 0o644)
    for region in ("first", "second"):
        subprocess.run(["sh", "-ec", 'chgrp -R 4711 "$0" "$1"; chmod -R g+rwX "$0"; chmod 2775 "$0" "$1"', c.dir, lab.file("secrets")], check=True)
        lab.regions(c.start(), [region])
        c.stop()
    os.chmod(c.dir, 0o2777)
    c.configure(receivers={})
    check("other users can write" in refusal(c), "a directory for everybody")
