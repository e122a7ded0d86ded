# SPDX-License-Identifier: MIT
"""A released coordinator starts on a store of the current one only while it would read everything correctly, and `rollback` says so beforehand."""
import contextlib
import os
import shutil
import sqlite3
import subprocess
from collections.abc import Callable

import lab as laboratory
from lab import ROOT, check, equal, wait_for, write
from needs import needs
from postgresql import Postgresql
from released import NOW, Released, each_record, each_version, versions
from test_cluster import Pair, coordinators
from test_crash import small_disk
from test_pages import blocks
from test_postgresql import coordinator_on
from test_postgresql_operation import refusal
from test_stream_position import open_alert

NEWER = "written by a newer quorate"
WAY_OF_A_ROTA = """
senders: [{name: email, server: 'mail.example.test:587', from: quorate@example.test}]
people: [{name: aiko, email: aiko@example.test}]
rotas: [{name: oncall, members: [aiko], from: 2026-01-05}]
routes: [{name: all, to: [oncall.email]}]
"""


def mute(coordinator, **more):
    """With match="all", 0.2.1 would mute more monitors."""
    coordinator.api.must("POST", "/api/v1/mutes", {"services": ["shop"], "labels": {"env": "staging"}, "for": "1d", **more})


def pause(coordinator, *reasons):
    """0.3.0 would drop all pauses but the newest."""
    [monitor] = (m for m in coordinator.api.items("/api/v1/monitors") if m["name"] == "shop")
    for reason in reasons:
        coordinator.api.must("POST", f"/api/v1/monitors/{monitor['id']}/pause", {"reason": reason})


def count_mutes(programs, coordinator):
    """Starts and stops COORDINATOR as this version."""
    programs.run(coordinator).start(60)
    n = len(coordinator.api.items("/api/v1/mutes"))
    coordinator.stop()
    return n


def rejects(version, coordinator):
    administer(NOW, coordinator, "rollback", version, status=3)
    error = refusal(Released(version).run(coordinator))
    check(NEWER in error, f"why {version} does not start: {error}")


def with_monitor(coordinator):
    coordinator.api.must("POST", "/api/v1/regions", {"name": "tokyo"})
    coordinator.api.must("POST", "/api/v1/monitors", {"name": "shop", "type": "heartbeat", "target": "1d", "service": "shop", "labels": {"env": "staging"}})
    return coordinator


def follow_manual(lab, server, program):
    """Runs the command of docs/postgresql.md that begins with PROGRAM."""
    [command] = [text for _, _, text in blocks("docs/postgresql.md") if text.startswith(program + " ")]
    done = subprocess.run([*server.inside, "sh", "-c", f"cd {server.folder} && {server.programs}{command}"], capture_output=True, text=True, timeout=60,
                          env={**lab.env, "URL": server.address, "PGPASSWORD": server.password})
    equal(done.returncode, 0, f"{program}: {done.stderr}")


def administer(programs, coordinator, command, *argv, status=0):
    program, *options = programs.run(coordinator).argv
    done = subprocess.run([program, command, *options, *argv], env=coordinator.env, capture_output=True, text=True, timeout=60)
    equal(done.returncode, status, f"{command}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


def add_job(coordinator, name):
    return coordinator.api.must("POST", "/api/v1/monitors", {"name": name, "type": "heartbeat", "target": "1d"})


def monitors(coordinator):
    return sorted(m["name"] for m in coordinator.api.items("/api/v1/monitors"))


@needs(seconds=3)
def test_rollback_command(lab):
    """A copy is used only for a version that needs it, after its losses were listed. The newer state can be restored."""
    folder = lab.file("store")
    c = with_monitor(lab.coordinator(store="sqlite:" + folder).start(60))
    gone = add_job(c, "gone")
    c.api.must("POST", "/api/v1/probes", {"name": "stolen", "region": "tokyo"})
    pause(c, "retired", "moving")
    add_job(c, "later")
    c.api.must("DELETE", f"/api/v1/monitors/{gone['id']}")
    c.api.must("POST", "/api/v1/probes/stolen/revoke")
    equal(lab.cli(c, "apply", "-f", write(lab.file("people.yml"), WAY_OF_A_ROTA)).returncode, 0, "apply")
    write(folder + "/state.db.schema-12", "")

    def says(arguments, status, *phrases):
        text = administer(NOW, c, "rollback", *arguments.split(), status=status)
        equal([phrase for phrase in phrases if phrase not in text], [], f"what is missing in {text}")

    says("0.4", 2, "accepted: a released version")
    says("0.4.0", 0, "0.4.0 can read the state")
    says("0.3.0", 3, "that can is 0.4.0", folder + "/state.db.schema-13", "monitors: 1 added (later)", "monitors: 1 removed (gone)",
         "pauses: 1 changed (shop)", "probes: 1 changed (stolen)", "people: 1 added (aiko)")
    says("--replace 0.3.0", 1, "stop it first")
    c.stop()
    says("--replace 0.4.0", 0, "0.4.0 can read the state")
    says("--replace 0.2.1", 3, "schema-12 is empty", "has no copy")
    with contextlib.closing(sqlite3.connect(folder + "/state.db")) as reader:
        reader.execute("SELECT count(*) FROM object").fetchall()
        says("--replace 0.3.0", 1, "another program")
    equal(monitors(c.start(60)), ["later", "shop"], "monitors while nothing was replaced")
    open_alert(c, "last")
    lab.regions(c, ["osaka"])  # commits the alert too
    c.kill()

    says("--replace 0.3.0", 0, "monitors: 2 added", "alerts: 1 opened (", folder + "/before-rollback.\n", "stolen stays revoked")
    says("--replace 0.3.0", 0, "0.3.0 can read the state")
    equal(monitors(c.start(60)), ["gone", "shop"], "monitors of the copy")
    equal(c.api.must("GET", "/api/v1/probes/stolen")["standing"], "revoked", "the revoked probe")
    c.stop()
    administer(NOW, c, "restore", "--replace", folder + "/before-rollback")
    equal(monitors(c.start(60)), ["last", "later", "shop"], "monitors of the newer state")
    c.stop()

    # The newest copy counts, whatever its number.
    with contextlib.closing(sqlite3.connect(shutil.copy(folder + "/state.db.schema-13", folder + "/state.db.schema-11"))) as later:
        later.executescript("UPDATE audit SET wall_ms = wall_ms + 3600000")
    says("--replace 0.3.0", 0, "/state.db.schema-11,", "/before-rollback.2")


def withdraw_option(lab: laboratory.Lab, c: laboratory.Coordinator, verify: Callable[[], None]) -> None:
    """Sets `customer`, and then makes it false or removes it. VERIFY is called when 0.5.0 must be able to start."""
    def put(**option: bool) -> None:
        c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{"name": "chat", "slack": {"secret": "hook"}, "kinds": ["certificate"], **option}]})

    equal(lab.cli(c.start(60), "secret", "set", "hook", input="https://chat.example.test/").returncode, 0, "the secret")
    for n, option in enumerate(({"customer": False}, {})):
        put(customer=True)
        add_job(c, f"job-{n}")
        check("cannot read" in administer(NOW, c, "rollback", "0.5.0", status=3), "the output while the option is in use")
        put(**option)
        check("stop every coordinator" in administer(NOW, c, "rollback", "0.5.0", status=3), "the output while the coordinator runs")
        c.stop()
        administer(NOW, c, "rollback", "0.5.0")
        verify()
        equal(len(monitors(NOW.run(c).start(60))), n + 1, "monitors")
        equal(["customer" in channel for channel in c.api.must("GET", "/api/v1/receivers/default")["channels"]], [False], "the option")
        administer(NOW, c, "rollback", "0.5.0")
    c.stop()


@needs(seconds=2)
def test_rollback_withdrawn_option(lab: laboratory.Lab) -> None:
    """An option that is false or was removed again does not prevent a rollback."""
    withdraw_option(lab, lab.coordinator(), lambda: None)


@needs("netns", "root", "servers", "older", seconds=10)
def test_rollback_withdrawn_option_released(lab: laboratory.Lab) -> None:
    """0.5.0 then starts on both databases, and accepts the stored channel."""
    def verify() -> None:
        older = Released("0.5.0")
        done = older.quorate(lab, older.run(c).start(60), "channel", "set", "chat", "title=Chat")
        equal(done.returncode, 0, f"an edit: {done.stderr}")
        c.stop()
    for c in (lab.coordinator(name="on-sqlite"), coordinator_on(lab, Postgresql(lab).start())):
        withdraw_option(lab, c, verify)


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
    for argv in (fill, [c.argv[0], "rollback", *c.argv[1:], "0.5.0"], fill):
        subprocess.run(argv, env=c.env, capture_output=True, timeout=60)
    equal(monitors(c.start(60)), ["api"], "monitors")
    os.unlink(folder + "/filler")


@needs("older")
def test_rollback_results(lab):
    """After a crash, 0.5.0 destroys no result of the log, and shows all once the command has run. Its own log is read too."""
    c, older = lab.coordinator().start(60), Released("0.5.0")
    probes = lab.trio(c)
    lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}")
    results = lambda: sorted((r["started_at"], str(r["probe"])) for r in c.api.items("/api/v1/monitors/api/results"))

    def collect_and_crash():
        wait_for(lambda: len(results()) > 5, "results", 60)
        found = results()
        c.kill()
        return found

    ours = collect_and_crash()
    older.run(c).start(60)
    theirs = collect_and_crash()
    for probe in probes:
        probe.stop()
    NOW.run(c).start(60)
    both = results()
    check(set(ours + theirs) <= set(both) and len(set(both)) == len(both), f"each result once: {both}")
    check("repeat this command" in administer(NOW, c, "rollback", "0.5.0"), "the advice while the coordinator runs")
    c.kill()
    check("Converting" in administer(NOW, c, "rollback", "0.5.0"), "the conversion")
    older.run(c).start(60)
    equal(results(), both, "results after the rollback")


@needs(seconds=3)
def test_rollback_samples(lab):
    """Each release reads the store that it wrote, as after an upgrade that failed at once. The oldest known one reads no later store."""
    def test(lab, version):
        if version == versions()[0]:
            return
        subprocess.run(["tar", "-C", lab.dir, "--no-same-owner", "-xJf", f"{ROOT}/tests/released-interface/{version}/objects.tar.xz", "backup"], check=True)
        c = lab.coordinator(store="sqlite:" + lab.file("backup"))
        check("can read the state" in administer(NOW, c, "rollback", version), "the answer before the upgrade")
        administer(NOW, c, "rollback", versions()[1], status=0 if version == versions()[1] else 3)
    each_record(lab, test)


@needs("netns", "root", "servers", "released", seconds=10)
def test_rollback_answer(lab):
    """On both databases, a released coordinator starts after an upgrade exactly if `rollback` says that it can, and else on the copy."""
    def compare(c, version, use_copy):
        old = Released(version)
        with_monitor(NOW.run(c).start(60))
        # `incidents` is new in 0.5.0.
        for argv in (["secret", "set", "key"], ["channel", "add", "pager", "pagerduty={secret: key}", "kinds=[certificate]", "incidents=per_cause"]):
            equal(lab.cli(c, *argv, input="0" * 32).returncode, 0, argv[0])
        c.stop()
        status = subprocess.run([c.argv[0], "rollback", *c.argv[1:], version], env=c.env, capture_output=True, timeout=60).returncode
        if status != 0:
            rejects(version, c)
            use_copy()
        found = monitors(old.run(c).start(60))
        check(status != 0 or found == ["shop"], f"monitors after the rollback: {found}")
        c.stop()

    def test(lab, version):
        if version == versions()[0]:
            return
        with laboratory.Lab(lab.file("sqlite")) as own:
            c = own.coordinator(store="sqlite:" + own.file("store"))
            Released(version).run(c).start(60).stop()
            compare(c, version, lambda: administer(NOW, c, "rollback", "--replace", version))
        server = Postgresql(lab).start()
        c = coordinator_on(lab, server)
        Released(version).run(c).start(60).stop()
        administer(NOW, c, "rollback", version)
        follow_manual(lab, server, "pg_dump")
        compare(c, version, lambda: follow_manual(lab, server, "psql"))
        server.stop()
    each_version(lab, test)


@needs("netns", "root", "servers", seconds=5)
def test_rollback_names_pagers(lab: laboratory.Lab) -> None:
    """On both databases, a webhook with the format pager is named as an obstacle, in coordinator.yml and in an organization."""
    for c in (lab.coordinator(store="sqlite:" + lab.file("store")), coordinator_on(lab, Postgresql(lab).start(), name="second")):
        c.start(60)
        c.api.must("PUT", "/api/v1/secrets/url", {"value": "https://oncall.example.test/"})
        c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{"name": "tool", "webhook": {"secret": "url"}, "format": "pager"}]})
        check("channel 'default/tool'" in administer(NOW, c, "rollback", "0.9.0", status=3), "the organization's channel is named")
        c.api.must("PUT", "/api/v1/receivers/default", {"channels": []})
        c.stop()
        c.configure(channels=[{"name": "own", "webhook": "https://oncall.example.test/", "format": "pager"}])
        check("channel 'own' in coordinator.yml" in administer(NOW, c, "rollback", "0.9.0", status=3), "the operator's channel is named")
        c.configure(channels=[])
        administer(NOW, c, "rollback", "0.9.0")


@needs("netns", "root", "servers", seconds=5)
def test_rollback_keeps_schema(lab):
    """The manual's commands load the dump beside the newer state, which can return."""
    server = Postgresql(lab).start()
    c = with_monitor(coordinator_on(lab, server).start(60))
    follow_manual(lab, server, "pg_dump")
    pause(c, "retired", "moving")
    add_job(c, "later")
    administer(NOW, c, "rollback", "0.4.0")
    check("It needs your dump" in administer(NOW, c, "rollback", "0.3.0", status=3), "the advice")
    c.stop()
    follow_manual(lab, server, "psql")
    administer(NOW, c, "rollback", "0.3.0")
    equal(monitors(c.start(60)), ["shop"], "monitors of the dump")
    c.stop()
    server.ask("ALTER SCHEMA quorate RENAME TO older; ALTER SCHEMA quorate_before_rollback RENAME TO quorate")
    equal(monitors(c.start(60)), ["later", "shop"], "monitors of the newer state")


@needs("older")
def test_rollback_sqlite(lab):
    """0.3.0 uses state.db until it holds a new field, and then the copy from just before that."""
    old, folder = Released("0.3.0"), lab.file("store")
    c = with_monitor(old.run(lab.coordinator(store="sqlite:" + folder)).start(60))
    c.stop()
    mute(NOW.run(c).start(60))
    pause(c, "retired")
    c.stop()
    equal(count_mutes(old, c), 1, "mutes before a new feature is used")
    pause(NOW.run(c).start(60), "moving")
    c.stop()
    rejects("0.3.0", c)

    administer(NOW, c, "rollback", "--replace", "0.3.0")
    old.run(c)
    equal([m["pause"]["reason"] for m in c.start(60).api.items("/api/v1/monitors")], ["retired"], "pauses after the rollback")


@needs("netns", "root", "servers", "older", seconds=15)
def test_rollback_postgresql(lab):
    """Released versions use an upgraded database until it holds a new field. The manual's commands then bring back the dump."""
    server = Postgresql(lab).start()
    c = with_monitor(Released("0.2.1").run(coordinator_on(lab, server)).start(60))
    follow_manual(lab, server, "pg_dump")
    c.stop()
    mute(NOW.run(c).start(60))
    c.stop()
    equal([count_mutes(Released(version), c) for version in ("0.2.1", "0.3.0")], [1, 1], "mutes before a new feature is used")
    mute(NOW.run(c).start(60), match="all")
    c.stop()
    rejects("0.2.1", c)

    follow_manual(lab, server, "psql")
    equal([m["name"] for m in c.start(60).api.items("/api/v1/monitors")], ["shop"], "monitors after the rollback")
    c.stop()
    equal(count_mutes(NOW, c), 0, "mutes after another upgrade")


@needs("netns", "root", "servers", "older", seconds=10)
def test_rollback_after_unmarked_version(lab):
    """0.3.0 stored its new fields without a minimum version. The upgrade finds them."""
    c = with_monitor(Released("0.3.0").run(coordinator_on(lab, Postgresql(lab).start())).start(60))
    mute(c, match="all")
    c.stop()
    equal(count_mutes(NOW, c), 1, "mutes")
    rejects("0.2.1", c)


@needs("netns", "root", "servers", "older", seconds=10)
def test_rollback_way_of_a_rota(lab):
    """0.3.0 would notify nobody for `oncall.email`. 0.4.0 stored that without raising the version, which the upgrade makes up for."""
    for name, writer in (("new", NOW), ("old", Released("0.4.0")), ("pg", Released("0.4.0"))):
        with laboratory.Lab(lab.file(name)) as own:
            c = coordinator_on(lab, Postgresql(lab).start()) if name == "pg" else own.coordinator(store="sqlite:" + own.file("store"))
            done = writer.quorate(lab, writer.run(c).start(60), "apply", "-f", "-", input=WAY_OF_A_ROTA)
            equal(done.returncode, 0, f"apply: {done.stderr}")
            c.stop()
            if writer is not NOW:
                NOW.run(c).start(60).stop()
            rejects("0.3.0", c)


@needs("netns", "root", "servers", "older", seconds=30)
def test_rollback_rolling_upgrade(lab):
    """0.3.0 shares a database that has its own features. When it would misread the database, it is removed as a standby and cannot return."""
    pair = Pair(lab, alone=True, programs=Released("0.3.0"))
    old, new = pair.all
    mute(with_monitor(old), match="all")
    pair.stand_by(NOW.run(new))
    wait_for(lambda: coordinators(old).get(pair.addresses[1]) == (False, None), "the new version to be ready", 30)
    old.api.must("POST", "/api/v1/coordinators/drain", timeout=40)
    wait_for(lambda: "coordinator.started" in new.text() and new.api.answers(), "the new version to take over", 60)
    wait_for(lambda: coordinators(new) == {pair.addresses[0]: (False, None), pair.addresses[1]: (True, None)}, "the exchange of roles", 30)
    del laboratory.watcher.programs[new.port]  # as a standby, it had passed on the openapi.json of 0.3.0
    laboratory.watcher.started(new)
    old.stop()
    rejects("0.2.1", old)
    pair.stand_by(Released("0.3.0").run(old))

    pause(new, "retired", "moving")
    wait_for(lambda: NEWER in old.text(), "the old standby to log why it cannot join again", 30)
    wait_for(lambda: list(coordinators(new)) == [pair.addresses[1]], "a list without the old standby", 30)
    old.stop()
    rejects("0.3.0", old)
    pair.stand_by(NOW.run(old))
    equal(len(new.api.items("/api/v1/mutes")), 1, "mutes")


@needs("netns", "root", "servers", "older", seconds=15)
def test_rollback_import_and_backup(lab):
    """The minimum version follows the content from SQLite to PostgreSQL, back again, and through a backup."""
    server = Postgresql(lab).start()
    folder = lab.file("store")
    c = with_monitor(lab.coordinator(store="sqlite:" + folder).start(60))
    mute(c, match="all")
    c.stop()
    equal(count_mutes(Released("0.3.0"), c), 1, "mutes in SQLite, for the previous version")
    rejects("0.2.1", c)

    c.configure(store=server.address, store_password_file=server.password_file)
    administer(NOW, c, "import", "sqlite:" + folder)
    rejects("0.2.1", c)

    pause(NOW.run(c).start(60), "retired", "moving")
    c.stop()
    c.configure(store="sqlite:" + lab.file("again"))
    administer(NOW, c, "import", server.address)
    rejects("0.3.0", c)
    backup = lab.file("backup")
    administer(NOW, c, "backup", backup)
    error = administer(Released("0.3.0"), c, "restore", "--replace", backup, status=1)
    check(NEWER in error, f"why 0.3.0 does not restore the backup: {error}")
    check(os.path.exists(lab.file("again/state.db")), "the store stays in place")

    server.ask("DROP SCHEMA quorate CASCADE")
    c.configure(store=server.address)
    administer(NOW, c, "import", "sqlite:" + lab.file("again"))
    equal(server.ask("SELECT version FROM quorate.min_version"), [["14"]], "the minimum version after a second import")
    equal(count_mutes(NOW, c), 1, "mutes in the end")
