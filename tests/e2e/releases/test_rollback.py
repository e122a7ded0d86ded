# SPDX-License-Identifier: MIT
"""The previous release starts on a store of the current one only while it would read everything correctly, and `rollback` says so beforehand.
NEXT stands in for a version with new stored fields: see tests/unit/next_fields.h."""
import contextlib
import glob
import json
import os
import shutil
import sqlite3
import subprocess
from collections.abc import Iterator

import lab as laboratory
from kit.api import open_alert
from kit.cluster import Pair, coordinator_on, coordinators
from kit.commands import refusal
from kit.coordinators import small_disk
from kit.manual import follow_manual
from kit.old_state import load_dump
from kit.pager import Pager
from kit.postgresql import Postgresql
from kit.released import NOW, PREVIOUS, Programs, Released, run_each, versions
from lab import BUILD, ROOT, check, equal, read, wait_for, write
from needs import needs
from peers import Site

NEXT = Programs(os.path.join(BUILD, "tests/e2e"))
NEWER = "written by a newer quorate"
WAY_OF_A_ROTA = """
senders: [{name: email, server: 'mail.example.test:587', from: quorate@example.test}]
people: [{name: aiko, email: aiko@example.test}]
rotas: [{name: oncall, members: [aiko], from: 2026-01-05}]
routes: [{name: all, to: [oncall.email]}]
"""


def mute(coordinator, **more):
    """For NEXT, match="all" is a new field."""
    coordinator.api.must("POST", "/api/v1/mutes", {"services": ["shop"], "labels": {"env": "staging"}, "match": "any", "for": "1d", **more})


def pause(coordinator, *reasons):
    """For NEXT, a second pause is a new field."""
    [monitor] = (m for m in coordinator.api.items("/api/v1/monitors") if m["name"] == "shop")
    for reason in reasons:
        coordinator.api.must("POST", f"/api/v1/monitors/{monitor['id']}/pause", {"reason": reason})


def count_mutes(programs, coordinator):
    """Starts and stops COORDINATOR as this version."""
    programs.run(coordinator).start(60)
    n = len(coordinator.api.items("/api/v1/mutes"))
    coordinator.stop()
    return n


def rejects(coordinator):
    administer(NEXT, coordinator, "rollback", PREVIOUS, status=3)
    error = refusal(Released().run(coordinator))
    check(NEWER in error, f"why {PREVIOUS} does not start: {error}")


def with_monitor(coordinator):
    coordinator.api.must("POST", "/api/v1/regions", {"name": "tokyo"})
    coordinator.api.must("POST", "/api/v1/monitors", {"name": "shop", "type": "heartbeat", "target": "1d", "service": "shop", "labels": {"env": "staging"}})
    return coordinator


def administer(programs, coordinator, command, *argv, status=0):
    program, *options = programs.run(coordinator).argv
    done = subprocess.run([program, command, *options, *argv], env=coordinator.env, capture_output=True, text=True, timeout=60)
    equal(done.returncode, status, f"{command}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def add_job(coordinator, name):
    return coordinator.api.must("POST", "/api/v1/monitors", {"name": name, "type": "heartbeat", "target": "1d"})


def monitors(coordinator):
    return sorted(m["name"] for m in coordinator.api.items("/api/v1/monitors"))


@needs("next", seconds=3)
def test_rollback_command(lab):
    """A copy is used only if the previous release needs it, after its losses were listed. The newer state can be restored."""
    folder = lab.file("store")
    c = with_monitor(NEXT.run(lab.coordinator(store="sqlite:" + folder)).start(60))
    gone = add_job(c, "gone")
    c.api.must("POST", "/api/v1/probes", {"name": "stolen", "region": "tokyo"})
    pause(c, "retired", "moving")
    add_job(c, "later")
    c.api.must("DELETE", f"/api/v1/monitors/{gone['id']}")
    c.api.must("POST", "/api/v1/probes/stolen/revoke")
    equal(lab.cli(c, "apply", "-f", write(lab.file("people.yml"), WAY_OF_A_ROTA)).returncode, 0, "apply")
    [copy] = glob.glob(folder + "/state.db.schema-*")

    def says(arguments, status, *phrases):
        text = administer(NEXT, c, "rollback", *arguments.split(), status=status)
        equal([phrase for phrase in phrases if phrase not in text], [], f"what is missing in {text}")

    says("0.9.0", 2, "accepted: the previous release", "restore a backup that it made")
    says(PREVIOUS, 3, "cannot read the state", copy, "monitors: 1 added (later)", "monitors: 1 removed (gone)",
         "pauses: 1 changed (shop)", "probes: 1 changed (stolen)", "people: 1 added (aiko)")
    says(f"--replace {PREVIOUS}", 1, "stop it first")
    c.stop()
    os.rename(copy, lab.file("copy"))
    write(copy, "")
    says(f"--replace {PREVIOUS}", 3, "is empty", "has no copy")
    os.rename(lab.file("copy"), copy)
    with contextlib.closing(sqlite3.connect(folder + "/state.db")) as reader:
        reader.execute("SELECT count(*) FROM object").fetchall()
        says(f"--replace {PREVIOUS}", 1, "another program")
    equal(monitors(c.start(60)), ["later", "shop"], "monitors while nothing was replaced")
    open_alert(c, "last")
    lab.regions(c, ["osaka"])  # commits the alert too
    c.kill()

    says(f"--replace {PREVIOUS}", 0, "monitors: 2 added", "alerts: 1 opened (", folder + "/before-rollback.\n", "stolen stays revoked")
    says(f"--replace {PREVIOUS}", 0, " can read the state")
    equal(monitors(c.start(60)), ["gone", "shop"], "monitors of the copy")
    equal(c.api.must("GET", "/api/v1/probes/stolen")["standing"], "revoked", "the revoked probe")
    c.stop()
    administer(NEXT, c, "restore", "--replace", folder + "/before-rollback")
    equal(monitors(c.start(60)), ["last", "later", "shop"], "monitors of the newer state")
    c.stop()

    # The newest copy counts, whatever its number.
    with contextlib.closing(sqlite3.connect(shutil.copy(copy, folder + "/state.db.schema-11"))) as later:
        later.executescript("UPDATE audit SET wall_ms = wall_ms + 3600000")
    says(f"--replace {PREVIOUS}", 0, "/state.db.schema-11,", "/before-rollback.2")


def on_both(lab: laboratory.Lab, **options: object) -> Iterator[laboratory.Coordinator]:
    yield lab.coordinator(name="on-sqlite", **options)
    yield coordinator_on(lab, Postgresql(lab).start(), **options)


@needs("netns", "root", "servers", "released", "next", seconds=10)
def test_rollback_withdrawn_option(lab: laboratory.Lab) -> None:
    """On both databases, an option that was removed again does not prevent a rollback."""
    for c in on_both(lab):
        mute(with_monitor(NEXT.run(c).start(60)), match="all")
        check("cannot read" in administer(NEXT, c, "rollback", PREVIOUS, status=3), "the output while the option is in use")
        c.api.must("DELETE", "/api/v1/mutes/" + c.api.items("/api/v1/mutes")[0]["id"])
        check("stop every coordinator" in administer(NEXT, c, "rollback", PREVIOUS, status=3), "the output while the coordinator runs")
        c.stop()
        administer(NEXT, c, "rollback", PREVIOUS)
        equal(monitors(Released().run(c).start(60)), ["shop"], "monitors")
        c.stop()


@needs("netns", "root", "slow", seconds=5)
def test_rollback_full_disk(lab: laboratory.Lab) -> None:
    """The coordinator still starts after the command has run on a full disk."""
    folder = small_disk(lab, 32)
    c = lab.coordinator().start(60)
    lab.trio(c)
    lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}")
    wait_for(lambda: c.api.items("/api/v1/monitors/api/results"), "results", 60)
    c.stop()
    os.unlink(folder + "/store/reserve")  # as after the first write to a full disk
    fill = ["sh", "-c", f"head -c 32M /dev/zero >>{folder}/filler"]
    for argv in (fill, [c.argv[0], "rollback", *c.argv[1:], PREVIOUS], fill):
        subprocess.run(argv, env=c.env, capture_output=True, timeout=60)
    equal(monitors(c.start(60)), ["api"], "monitors")
    os.unlink(folder + "/filler")


@needs("netns", "root", "servers", "released", seconds=40)
def test_rollback_during_outage(lab: laboratory.Lab) -> None:
    """On both databases, an outage that spans an upgrade and a rollback pages once, and its incident is resolved. Results outlast both."""
    pager, shop = Pager(lab, "pager"), Site(lab)
    for n, c in enumerate(on_both(lab, channels=[pager.channel], wake_after="1s"), 1):
        probes = lab.trio(Released().run(c).start(60), suffix=str(n))
        monitor = lab.monitor(c, "shop", "http", shop.url)
        lab.wait_state(c, monitor, "up", 60)
        lab.wait_settled(c)
        shop.down()
        wait_for(lambda: len(pager.pages()) == n, "the page", 60)
        for programs in NOW, Released():
            first = c.api.items(f"/api/v1/monitors/{monitor}/results")[-1]
            c.stop()
            administer(NOW, c, "rollback", PREVIOUS)
            lab.wait_settled(programs.run(c).start(60))
            lab.wait_state(c, monitor, "down", 60)
            check(first["started_at"] in [r["started_at"] for r in c.api.items(f"/api/v1/monitors/{monitor}/results")], "an earlier result")
        shop.up()
        key = [d.json["dedup_key"] for d in pager.deliveries if d.json["event_action"] == "trigger"][-1]
        actions = lambda: [d.json["event_action"] for d in pager.deliveries if d.json["dedup_key"] == key]
        wait_for(lambda: "resolve" in actions(), "the resolution", 60)
        equal((actions(), len(pager.pages())), (["trigger", "resolve"], n), "the incident, and all pages")
        for child in (*probes, c):
            child.stop()


@needs("netns", "root", "servers", seconds=20)
def test_rollback_floor(lab: laboratory.Lab) -> None:
    """The first start raises the store of every release up to the previous one to that one's level, so an older coordinator refuses it."""
    floor = json.loads(read(ROOT + "/tests/stored-documents"))["version"]

    def test(lab: laboratory.Lab, version: str, name: str) -> None:
        sample = f"{ROOT}/tests/released-interface/{version}/{name}.tar.xz"
        if not os.path.exists(sample):  # the first release had no PostgreSQL
            return
        subprocess.run(["tar", "-C", lab.dir, "--no-same-owner", "-xJf", sample], check=True)
        server = load_dump(lab) if "postgresql" in name else None
        c = coordinator_on(lab, server) if server else lab.coordinator()
        c.start(60).stop()
        if server:
            found = int(server.ask("SELECT version FROM quorate.min_version")[0][0])
        else:
            with contextlib.closing(sqlite3.connect(c.dir + "/store/state.db")) as db:
                [found] = db.execute("PRAGMA user_version").fetchone()
        equal(found, floor, "the minimum version")
        check("can read the state" in administer(NOW, c, "rollback", PREVIOUS), "the answer")

    for name in ("state", "objects-postgresql"):
        with laboratory.Lab(lab.file(name)) as own:
            os.chmod(lab.dir, 0o711)
            run_each(own, lambda lab, version: test(lab, version, name), versions()[:versions().index(PREVIOUS) + 1])


@needs("netns", "root", "servers", "next", seconds=5)
def test_rollback_keeps_schema(lab):
    """The manual's commands load the dump beside the newer state, which can return."""
    server = Postgresql(lab).start()
    c = with_monitor(NEXT.run(coordinator_on(lab, server)).start(60))
    follow_manual(lab, server, "pg_dump")
    pause(c, "retired", "moving")
    add_job(c, "later")
    check("It needs your dump" in administer(NEXT, c, "rollback", PREVIOUS, status=3), "the advice")
    c.stop()
    follow_manual(lab, server, "psql")
    administer(NEXT, c, "rollback", PREVIOUS)
    equal(monitors(c.start(60)), ["shop"], "monitors of the dump")
    c.stop()
    server.ask("ALTER SCHEMA quorate RENAME TO older; ALTER SCHEMA quorate_before_rollback RENAME TO quorate")
    equal(monitors(c.start(60)), ["later", "shop"], "monitors of the newer state")


@needs("netns", "root", "servers", "released", "next", seconds=15)
def test_rollback_answer(lab: laboratory.Lab) -> None:
    """The previous release uses an upgraded store until it holds a new field. It then needs the copy from just before that, or the dump."""
    old, server = Released(), Postgresql(lab).start()
    for c, mutes in ((lab.coordinator(name="on-sqlite"), 1), (coordinator_on(lab, server), 0)):
        with_monitor(old.run(c).start(60)).stop()
        if not mutes:
            follow_manual(lab, server, "pg_dump")
        mute(NEXT.run(c).start(60))
        c.stop()
        administer(NEXT, c, "rollback", PREVIOUS)
        equal(count_mutes(old, c), 1, "mutes before a new field is used")
        mute(NEXT.run(c).start(60), match="all")
        c.stop()
        rejects(c)
        if mutes:
            administer(NEXT, c, "rollback", "--replace", PREVIOUS)
        else:
            follow_manual(lab, server, "psql")
        equal([count_mutes(programs, c) for programs in (old, NEXT)], [mutes] * 2, "mutes after the rollback, and after another upgrade")


@needs("netns", "root", "servers", "released", "next", seconds=30)
def test_rollback_rolling_upgrade(lab):
    """The previous release shares the database. When it would misread it, it is removed as a standby and cannot return."""
    pair = Pair(lab, alone=True, programs=Released())
    old, new = pair.all
    mute(with_monitor(old))
    pair.stand_by(NEXT.run(new))
    wait_for(lambda: coordinators(old).get(pair.addresses[1]) == (False, None), "the new version to be ready", 30)
    old.api.must("POST", "/api/v1/coordinators/drain", timeout=40)
    wait_for(lambda: "coordinator.started" in new.text() and new.api.answers(), "the new version to take over", 60)
    wait_for(lambda: coordinators(new) == {pair.addresses[0]: (False, None), pair.addresses[1]: (True, None)}, "the exchange of roles", 30)
    del laboratory.watcher.programs[new.port]  # as a standby, it had passed on the openapi.json of the previous release
    laboratory.watcher.started(new)

    pause(new, "retired", "moving")
    wait_for(lambda: NEWER in old.text(), "the old standby to log why it cannot join again", 30)
    wait_for(lambda: list(coordinators(new)) == [pair.addresses[1]], "a list without the old standby", 30)
    old.stop()
    rejects(old)
    pair.stand_by(NEXT.run(old))
    equal(len(new.api.items("/api/v1/mutes")), 1, "mutes")


@needs("netns", "root", "servers", "released", "next", seconds=15)
def test_rollback_import_and_backup(lab):
    """The minimum version follows the content from SQLite to PostgreSQL, back again, and through a backup."""
    server, folder = Postgresql(lab).start(), lab.file("store")
    c = with_monitor(NEXT.run(lab.coordinator(store="sqlite:" + folder)).start(60))
    mute(c, match="all")
    c.stop()
    c.configure(store=server.address, store_password_file=server.password_file)
    administer(NEXT, c, "import", "sqlite:" + folder)
    rejects(c)

    c.configure(store="sqlite:" + lab.file("again"))
    administer(NEXT, c, "import", server.address)
    rejects(c)
    backup = lab.file("backup")
    administer(NEXT, c, "backup", backup)
    error = administer(Released(), c, "restore", "--replace", backup, status=1)
    check(NEWER in error, f"why the previous release does not restore the backup: {error}")
    equal(count_mutes(NEXT, c), 1, "mutes in the store, which has stayed in place")
