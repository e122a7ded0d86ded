# SPDX-License-Identifier: MIT
"""A coordinator that keeps everything in PostgreSQL."""
import os
import shutil
import subprocess
import time

from kit.cluster import coordinator_on, run_store_tests
from kit.coordinators import of
from kit.postgresql import Postgresql
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site


@needs("netns", "root", "servers", "store_tests", seconds=60)
def test_postgresql_store(lab: Lab) -> None:
    """What every store has to do, on a real PostgreSQL server."""
    run_store_tests(lab, Postgresql(lab).start())


@needs("netns", "root", "servers", seconds=60)
def test_postgresql_coordinator(lab: Lab) -> None:
    """Alerts, their messages and results survive a kill -9 of the coordinator and a crash of the server, and come once."""
    began = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    server = Postgresql(lab).start()
    receiver, site = Receiver(lab), Site(lab)
    coordinator = coordinator_on(lab, server, channels=[receiver.channel]).start(60)
    lab.trio(coordinator)
    monitor = lab.monitor(coordinator, "shop", "http", site.url)
    lab.wait_state(coordinator, monitor, "up", 60)
    lab.wait_settled(coordinator)
    site.down()
    receiver.wait("the alert", 60, type="alert.opened")
    alert = coordinator.alerts()[0]

    coordinator.kill()
    coordinator.start(60)
    equal([(a["id"], a["state"]) for a in coordinator.alerts()], [(alert["id"], "open")], "the alert after a kill -9")
    lab.wait_settled(coordinator)
    server.crash()
    site.up()
    receiver.wait("the end of the alert while the server is away", 90, type="alert.closed")
    check("store.degraded part=state" in coordinator.text(), "the coordinator says that it cannot write")
    server.start()
    wait_for(lambda: "store.recovered part=state" in coordinator.text(), "the coordinator to write again", 60)
    equal([m.type for m in of(receiver, monitor)], ["alert.opened", "alert.closed"], "all messages, each once")
    wait_for(lambda: coordinator.api.must("GET", f"/api/v1/monitors/{monitor}/results?limit=5")["items"], "results", 30)
    oldest = wait_for(lambda: coordinator.api.must("GET", "/api/v1/status")["store"]["results"]["oldest_at"], "the time of the oldest result", 30)
    check(oldest[:19] >= began, f"the oldest result precedes the test: {oldest}")
    events = coordinator.api.must("GET", "/api/v1/alerts?state=any")["items"]
    equal([a["state"] for a in events], ["closed"], "the alert in the end")


@needs("netns", "root", "servers", "slow", seconds=60)
def test_postgresql_has_one_coordinator(lab: Lab) -> None:
    """A second coordinator does not start on the same database, and says which one is there."""
    server = Postgresql(lab).start()
    first = coordinator_on(lab, server).start(60)
    second = coordinator_on(lab, server, name="second")
    run = subprocess.run(second.argv, env=second.env, capture_output=True, text=True, timeout=90)
    equal(run.returncode, 1, "the second coordinator's exit code")
    check("another coordinator is using this database (quorate-coordinator" in run.stderr, run.stderr)
    check(first.alive() and first.api.answers(), "the first one goes on")
    equal(first.stop(), 0, "the first one ends")
    run = subprocess.run(second.argv, env=second.env, capture_output=True, text=True, timeout=90)
    check(run.returncode == 1 and "state.key is missing: copy it" in run.stderr, f"without the key of the database: {run.stderr}")
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(first.dir, name), second.dir)
    second.start(60)


@needs("netns", "root", "servers", "slow", seconds=60)
def test_postgresql_replaced(lab: Lab) -> None:
    """A coordinator that stood still while another one took over its database ends at once when it goes on."""
    server = Postgresql(lab).start()
    first = coordinator_on(lab, server).start(60)
    first.freeze()
    server.crash()  # its sessions end, as when the server learns that a machine is gone
    server.start()
    second = coordinator_on(lab, server, name="second")
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(first.dir, name), second.dir)
    second.start(60)
    first.ends = (*first.ends, 1)
    first.thaw()
    wait_for(lambda: not first.alive(), "the end of the first coordinator", 60)
    check("store.replaced" in first.text(), f"it says why: {first.text()[-1000:]}")
    check(second.alive() and second.api.answers(), "the second one goes on")


@needs("netns", "root", "servers", "slow", seconds=60)
def test_postgresql_import(lab: Lab) -> None:
    """A store on SQLite moves to PostgreSQL with an open alert, results, history and keys; a database in use is refused."""
    server = Postgresql(lab).start()
    site = Site(lab)
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    monitor = lab.monitor(coordinator, "shop", "http", site.url)
    lab.wait_state(coordinator, monitor, "up", 60)
    lab.wait_settled(coordinator)
    site.down()
    wait_for(lambda: coordinator.alerts(state="open"), "an alert", 60)
    results = f"/api/v1/monitors/{monitor}/results?limit=100&to=" + coordinator.alerts()[0]["opened_at"]
    read = lambda path: coordinator.api.must("GET", path)["items"]
    wait_for(lambda: read(results), "results", 30)
    before = {path: read(path) for path in ("/api/v1/monitors", "/api/v1/audit", "/api/v1/keys")}
    alert = coordinator.alerts()[0]
    seen = [(r["probe"], r["started_at"]) for r in read(results)]
    equal(coordinator.stop(), 0, "the coordinator ends")

    old = coordinator.conf["store"]
    coordinator.configure(store=server.address, store_password_file=server.password_file)
    command = [coordinator.argv[0], "import", "-c", coordinator.path, old]
    run = subprocess.run(command, env=lab.env, capture_output=True, text=True, timeout=120)
    equal((run.returncode, run.stderr), (0, ""), "the import")
    coordinator.start(60)
    lab.wait_settled(coordinator)
    for path, items in before.items():
        equal([i.get("id") for i in read(path)], [i.get("id") for i in items], path)
    equal((coordinator.alerts()[0]["id"], coordinator.alerts()[0]["state"]), (alert["id"], "open"), "the alert")
    equal([(r["probe"], r["started_at"]) for r in read(results)][-len(seen):], seen, "the results")
    site.up()
    wait_for(lambda: coordinator.alerts(state="closed"), "the end of the alert", 60)
    equal(coordinator.stop(), 0, "the coordinator ends")
    run = subprocess.run(command, env=lab.env, capture_output=True, text=True, timeout=120)
    check(run.returncode == 1 and "the database is not empty" in run.stderr, run.stderr)
