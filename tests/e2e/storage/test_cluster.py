# SPDX-License-Identifier: MIT
"""Two coordinators on one database: one works, and the other one takes over when it is gone."""
import ctypes
import json
import os
import signal
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from kit.cluster import TAKES_MS, Pair, coordinators, judged, works
from kit.probes import Joined, add
from kit.released import NOW, Released, joined
from lab import Lab, check, equal, read, wait_for
from needs import needs
from peers import Receiver, Site, without_promotions


@needs("netns", "root", "servers", "idle", seconds=60)
def test_cluster_fails_over(lab: Lab) -> None:
    """The coordinator that works is killed, and the next one stopped, while sites go down and up: each alert is told once, with its old key."""
    receiver, shop, blog = Receiver(lab), Site(lab, "shop"), Site(lab, "blog")
    pair = Pair(lab, channels=[receiver.channel])
    first, second = pair.all
    pair.trio()
    monitors = {name: lab.monitor(first, name, "http", site.url) for name, site in (("shop", shop), ("blog", blog))}
    rare = lab.monitor(first, "rare", "http", Site(lab, "rare").url, interval="40s")
    for monitor in (*monitors.values(), rare):
        lab.wait_state(first, monitor, "up", 60)
    wait_for(lambda: all(v.get("age_ms") is not None for v in first.explain(rare)["votes"]), "all votes about the rare checks", 60)
    shop.down()
    opened = receiver.wait("the alert about the shop", 60, type="alert.opened")

    blog.down()
    began = time.monotonic()
    first.kill()
    judged("kill -9", began, second, rare, "up")  # by what the probes repeat, since their next checks are far away
    judged("kill -9", began, second, monitors["blog"], "down")
    receiver.wait("the alert about the blog", 30, count=2, type="alert.opened")
    equal({(a["monitor"]["name"], a["state"]) for a in second.alerts()}, {("shop", "open"), ("blog", "open")}, "the alerts")
    check(opened.alert["id"] in [a["id"] for a in second.alerts()], "the alert of the first coordinator goes on")
    pair.stand_by(first)
    shop.up()
    equal(receiver.wait("the end of the alert", 30, type="alert.closed").alert["id"], opened.alert["id"], "the alert that ended")

    blog.up()
    began = time.monotonic()
    second.freeze()
    judged("SIGSTOP", began, first, monitors["blog"], "up")
    second.thaw()
    wait_for(lambda: not second.alive(), "the end of the coordinator that was replaced", 10)
    check("store.replaced" in second.text(), f"it says why: {second.text()[-500:]}")
    receiver.wait("the end of the second alert", 30, count=2, type="alert.closed")
    pair.stand_by(second)

    told = Counter((d.type, d.alert["monitor"]["name"]) for d in without_promotions(receiver.messages()))
    equal(told, Counter({(t, m): 1 for t in ("alert.opened", "alert.closed") for m in monitors}), "what was told, by the keys of messages")
    equal([a["state"] for a in first.alerts()], ["closed", "closed"], "the alerts in the end")
    repeated = Counter(d.id for d in receiver.deliveries)
    check(all(n <= 2 for n in repeated.values()), f"messages that were on their way came once more at most: {repeated}")


@needs("netns", "root", "servers", "released", "idle", seconds=60)
def test_cluster_released_probes(lab: Lab) -> None:
    """Probes of the previous release find the coordinator that took over, and the outage of that moment is told once."""
    receiver, shop = Receiver(lab, "ops"), Site(lab, "shop")
    pair = Pair(lab, channels=[receiver.channel])
    lab.regions(pair.first)
    joined(lab, pair.first, NOW, Released())
    monitor = lab.monitor(pair.first, "shop", "http", shop.url)
    lab.wait_state(pair.first, monitor, "up", 60)
    wait_for(lambda: works(pair.first, monitor, "up"), "the first coordinator to judge", 40)
    shop.down()
    began = time.monotonic()
    pair.first.kill()
    judged("kill -9, by probes of the previous release", began, pair.second, monitor, "down")
    receiver.wait("the alert", 30, type="alert.opened")
    shop.up()
    receiver.wait("its end", 60, type="alert.closed")
    told = Counter(d.type for d in without_promotions(receiver.messages()))
    equal(told, Counter({"alert.opened": 1, "alert.closed": 1}), "what was told")


class Hung:
    """The first thread of a program stands still, and the others go on."""

    SEIZE, DETACH, INTERRUPT = 0x4206, 17, 0x4207  # of ptrace(2)

    def __init__(self, pid: int) -> None:
        self.pid, self.libc = pid, ctypes.CDLL(None, use_errno=True)

    def ask(self, request: int) -> None:
        if self.libc.ptrace(request, self.pid, None, None) == -1:
            raise OSError(ctypes.get_errno(), "ptrace")

    def __enter__(self) -> None:
        self.ask(self.SEIZE)
        self.ask(self.INTERRUPT)
        os.waitpid(self.pid, 0x40000000)  # __WALL

    def __exit__(self, *_: object) -> None:
        try:
            self.ask(self.DETACH)
        except OSError:
            pass  # it has ended meanwhile


@needs("netns", "root", "servers", "idle", "slow", seconds=60)
def test_cluster_hangs(lab: Lab) -> None:
    """The coordinator that works hangs in its main thread: the thread of its lease notices this and ends the program, and the other one takes over."""
    pair = Pair(lab)
    first, second = pair.all
    pair.trio()
    monitor = lab.monitor(first, "shop", "http", Site(lab).url)
    lab.wait_state(first, monitor, "up", 60)
    began = time.monotonic()
    with Hung(first.pid):
        judged("the main thread stood still", began, second, monitor, "up")
    wait_for(lambda: not first.alive(), "the end of the program that hung", 20)
    check("cluster.hangs" in first.text(), f"it says why: {first.text()[-500:]}")


@needs("netns", "root", "servers", "idle", "slow", seconds=60)
def test_cluster_any_door(lab: Lab) -> None:
    """A coordinator that stands by answers the API by the one that works: with its rights, its audit log, and the client's address."""
    pair = Pair(lab)
    first, second = pair.all
    made = second.api.must("POST", "/api/v1/keys", {"name": "reader", "role": "viewer"})
    second.api.must("POST", "/api/v1/regions", {"name": "tokyo"})
    equal([r["name"] for r in first.api.items("/api/v1/regions")], ["tokyo"], "what was written by the other door")
    equal(second.api.items("/api/v1/audit"), first.api.items("/api/v1/audit"), "the audit log")
    equal(second.api.get("/api/v1/regions", key=None).status, 401, "without a key")
    refused = second.api.call("POST", "/api/v1/regions", {"name": "osaka"}, key=lab.secret(made["secret"]))
    equal(refused.status, 403, "a key that may only read")
    first.freeze()
    answer = second.api.get("/api/v1/regions", timeout=20)
    check(answer.status in (200, 503), f"while nobody works: {answer}")
    wait_for(lambda: second.api.answers(), "the API of the second coordinator", TAKES_MS / 1000)
    equal([r["name"] for r in second.api.items("/api/v1/regions")], ["tokyo"], "what the second coordinator has")
    first.thaw()


@needs("netns", "root", "servers", "slow", seconds=60)
def test_cluster_database_restarts(lab: Lab) -> None:
    """The database crashes and comes back: nobody takes over, and an alert that opened meanwhile is told once, afterwards."""
    receiver, site = Receiver(lab), Site(lab)
    pair = Pair(lab, channels=[receiver.channel])
    first, second = pair.all
    pair.trio()
    monitor = lab.monitor(first, "shop", "http", site.url)
    lab.wait_state(first, monitor, "up", 60)
    wait_for(lambda: works(first, monitor, "up"), "the first coordinator to judge", 30)
    pair.server.crash()
    site.down()
    wait_for(lambda: first.api.must("GET", "/api/v1/alerts?state=open")["items"], "an alert without the database", 60)
    wait_for(lambda: "store.degraded part=state" in first.text(), "the coordinator to say that it cannot write", 30)
    equal(receiver.deliveries, [], "messages while another coordinator might be sending them")
    pair.server.start()
    receiver.wait("the alert", 60, type="alert.opened")
    site.up()
    receiver.wait("its end", 60, type="alert.closed")
    told = [d.type for d in without_promotions(receiver.deliveries) if d.type.startswith("alert.")]
    equal(told, ["alert.opened", "alert.closed"], "all messages about it")
    check(first.alive() and second.alive() and "coordinator.started" not in second.text(), "the second one stands by all the time")


@needs("netns", "root", "servers", "idle", "slow", seconds=60)
def test_cluster_grows(lab: Lab) -> None:
    """A probe that joined when there was one coordinator learns the address of the second, and finds it. SIGHUP is no harm to one that stands by."""
    pair = Pair(lab, alone=True)
    first, second = pair.all
    lab.regions(first, ["tokyo"])
    probe = Joined(lab, "tokyo-1")
    equal(probe.join(add(lab, first, probe.name, "tokyo")).returncode, 0, "join")
    probe.token()
    probe.start()
    lab.wait_connected(first, probe)
    addresses = lambda: json.loads(read(os.path.join(probe.dir, "coordinator.json")))["addresses"]
    equal(addresses(), pair.addresses[:1], "the addresses that the probe joined with")

    equal(first.stop(), 0, "the end of the first")
    first.configure(door={"listen": pair.addresses[0], "addresses": pair.addresses})
    first.start(60)
    wait_for(lambda: addresses() == pair.addresses, "the probe to learn both addresses", 30)
    pair.stand_by(second)
    second.signal(signal.SIGHUP)
    wait_for(lambda: "config.reloaded" in second.text(), "the second to stand by with its configuration read again", 30)
    first.kill()
    wait_for(lambda: "coordinator.started" in second.text(), "the second to take over", TAKES_MS / 1000)
    lab.wait_connected(second, probe, timeout=TAKES_MS / 1000)


@needs("netns", "root", "servers", "idle", seconds=60)
def test_cluster_stops(lab: Lab) -> None:
    """The coordinator that works is stopped by its operator: the other one takes over at once."""
    pair = Pair(lab)
    first, second = pair.all
    equal(first.stop(), 0, "the end of the first")
    ended = time.monotonic()
    wait_for(lambda: "coordinator.started" in second.text(), "the second to take over", TAKES_MS / 1000)
    print(f"taken over after {time.monotonic() - ended:.1f} s")
    pair.stand_by(first)
    equal(first.stop(), 0, "the end of a coordinator that stands by")


@needs("netns", "root", "servers", seconds=60)
def test_cluster_log_level(lab: Lab) -> None:
    """A coordinator that stands by changes its log level by signals and by a reload, and goes on standing by."""
    pair = Pair(lab)
    first, second = pair.all
    for number, level in ((signal.SIGUSR1, "debug"), (signal.SIGUSR2, "configured")):
        second.signal(number)
        wait_for(lambda: f"log.level to={level}" in second.text(), f"the answer to {number.name}", 30)
    second.configure(log_level="warning")
    second.signal(signal.SIGHUP)
    wait_for(lambda: "config.reloaded" in second.text(), "the reload", 30)
    equal(first.stop(), 0, "the end of the first")
    wait_for(lambda: second.api.answers() and second.api.get("/api/v1/monitors").status == 200, "the second to take over", 60)
    check("coordinator.started" not in second.text(), "the second logs no information at the level 'warning'")


@needs("netns", "root", "servers", seconds=30)
def test_cluster_reload_without_database(lab: Lab) -> None:
    """A standby that is reloaded during an outage of the database keeps running, and takes over later, with the password that its file has by then."""
    pair = Pair(lab)
    first, second = pair.all
    pair.server.ask("ALTER ROLE quorate PASSWORD 'another one'")
    pair.server.password = lab.secret("another one")
    with open(pair.server.password_file, "w") as file:
        file.write(pair.server.password)
    pair.server.crash()
    for count in (1, 2):
        second.signal(signal.SIGHUP)
        wait_for(lambda: not second.alive() or second.text().count("config.reloaded") == count, "the reload", 30)
        check(second.alive(), f"the standby runs: {second.text()[-500:]}")
    first.kill()
    pair.server.start()
    wait_for(lambda: "coordinator.started" in second.text(), "the second to take over", 60)


class Patient(Receiver):
    """Lets its clients wait while `answers` is not set."""

    def __init__(self, lab: Lab) -> None:
        self.begun, self.answers = 0, threading.Event()
        self.answers.set()
        super().__init__(lab)

    def judge(self) -> tuple[int, dict[str, str]]:
        self.begun += 1
        self.answers.wait(60)
        return self.answer, {}


@needs("netns", "root", "servers", "idle", "slow", seconds=60)
def test_cluster_drains(lab: Lab) -> None:
    """The coordinator that works hands over: its message arrives before that, monitors are judged meanwhile, and nothing is told twice."""
    receiver, shop, blog = Patient(lab), Site(lab, "shop"), Site(lab, "blog")
    pair = Pair(lab, channels=[receiver.channel])
    first, second = pair.all
    pair.trio()
    monitors = {name: lab.monitor(first, name, "http", site.url) for name, site in (("shop", shop), ("blog", blog))}
    for monitor in monitors.values():
        lab.wait_state(first, monitor, "up", 60)
    wait_for(lambda: works(first, monitors["shop"], "up"), "the first coordinator to judge", 40)
    equal(coordinators(second), {pair.addresses[0]: (True, None), pair.addresses[1]: (False, None)}, "who works")

    receiver.answers.clear()
    shop.down()
    wait_for(lambda: receiver.begun, "a message that is on its way", 60)
    with ThreadPoolExecutor() as beside:
        drained = beside.submit(second.api.call, "POST", "/api/v1/coordinators/drain", timeout=40)
        blog.down()
        wait_for(lambda: len(first.alerts(state="open")) == 2, "an alert while the first one is about to hand over", 30)
        check(not drained.done() and receiver.begun == 1, "it waits for the answer to its message, and sends no other one")
        receiver.answers.set()
        equal(drained.result().json, {"successor": pair.addresses[1]}, "the answer")
    began = time.monotonic()
    judged("the end of the first one's work", began, second, monitors["blog"], "down")
    receiver.wait("both alerts", 60, count=2, type="alert.opened")
    wait_for(lambda: coordinators(first) == {pair.addresses[0]: (False, None), pair.addresses[1]: (True, None)}, "the first one to stand by", 30)

    run = lab.cli(first, "coordinator", "drain", timeout=90)
    check(run.returncode == 0 and f"{pair.addresses[0]} is now active" in run.stderr, f"back again: {run.stdout}{run.stderr}")
    for site in (shop, blog):
        site.up()
    receiver.wait("the end of both alerts", 60, count=2, type="alert.closed")
    equal([n for n in Counter(d.id for d in receiver.deliveries).values() if n > 1], [], "messages that came twice")
    check(not any("repeated" in d.json for d in receiver.deliveries), "no message says that it may have come before")

    second.kill()
    wait_for(lambda: coordinators(first).get(pair.addresses[1]) != (False, None), "the first to notice that the second is gone", 30)
    run = lab.cli(first, "coordinator", "drain")
    check(run.returncode == 1 and "there is no standby" in run.stderr, f"a refusal: {run.stderr}")
    check(pair.addresses[0] in lab.cli(first, "coordinator", "list").stdout, "the list for people")
    lab.wait_state(first, monitors["shop"], "up", 30)
