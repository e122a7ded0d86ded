# SPDX-License-Identifier: MIT
"""Two coordinators whose database does not answer for long: outages are told from memory, by the one that the probes speak to."""
import os
import shutil
import time
from collections import Counter

from kit.api import V1
from kit.cluster import Pair, judged, works
from kit.postgresql import Way
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site, Stream, without_promotions


def without_database(lab: Lab, patience_ms: int, away_s: float) -> None:
    """The database is away for AWAY_S at least. An outage is told after PATIENCE_MS, or after the real 40 s if this is 0."""
    receiver, shop, blog = Receiver(lab), Site(lab, "shop"), Site(lab, "blog")
    pair = Pair(lab, patience_ms=patience_ms, channels=[receiver.channel])
    first, second = pair.all
    pair.trio()
    monitors = {name: lab.monitor(first, name, "http", site.url) for name, site in (("shop", shop), ("blog", blog))}
    for monitor in monitors.values():
        lab.wait_state(first, monitor, "up", 60)
    wait_for(lambda: works(first, monitors["shop"], "up"), "the first coordinator to judge", 40)

    pair.server.crash()
    began = time.monotonic()
    shop.down()
    opened = receiver.wait("the outage that is told from memory", 120, type="alert.opened")
    print(f"told {time.monotonic() - began:.1f} s after the database and the shop went away")
    check(opened.json.get("from_memory") is True and "repeated" not in opened.json, f"it says so: {opened.json}")
    check(receiver.wait("what is wrong with the coordinator", 30, type="coordinator.degraded").json.get("from_memory"), "the same")
    check(first.status()["standby"]["from_memory"], "the status")
    blog.down()
    began = time.monotonic()
    receiver.wait("the next outage", 60, count=2, type="alert.opened")
    print(f"the next outage is told after {time.monotonic() - began:.1f} s")
    for _ in range(2):
        refused = lab.cli(first, "alert", "ack", opened.alert["case"])
        check(refused.returncode == 1 and "this is in effect, but the store could not commit it yet" in refused.stderr, f"the acknowledgement: {refused}")
    shop.up()
    wait_for(lambda: len(first.api.must("GET", f"{V1}/alerts?state=open")["items"]) == 1, "the end of the first outage", 60)
    wait_for(lambda: time.monotonic() - began >= away_s, "the time without the database", away_s + 10)
    equal({d.type for d in without_promotions(receiver.deliveries)}, {"alert.opened", "coordinator.degraded"}, "what is told without the database")

    pair.server.start()
    receiver.wait("the end of the outage", 60, type="alert.closed")
    blog.up()
    receiver.wait("the end of the other one", 60, count=2, type="alert.closed")
    told = Counter((d.type, d.alert["monitor"]["name"]) for d in receiver.deliveries if d.type in ("alert.opened", "alert.closed"))
    equal(told, Counter({(t, m): 1 for t in ("alert.opened", "alert.closed") for m in monitors}), "each thing is told once")
    equal([a["state"] for a in first.alerts()], ["closed", "closed"], "the alerts in the end")
    states = {(d["event"], d["state"]) for d in first.api.items(f"{V1}/alerts/{opened.alert['id']}/deliveries")}
    check(("alert.opened", "delivered") in states, f"the database knows what was sent: {states}")
    check(not first.status()["standby"]["from_memory"], "the status in the end")
    check(first.alive() and "coordinator.started" not in second.text(), "the second one stands by all the time")
    wait_for(lambda: len(first.api.items(f"{V1}/monitors/{monitors['shop']}/results")) > away_s, "the results that had to wait", 60)


@needs("netns", "root", "servers", seconds=60)
def test_cluster_without_database(lab: Lab) -> None:
    """No database: new outages are told from memory, all else waits, and afterwards nothing is told again. With a shorter patience."""
    without_database(lab, 12000, 0)


@needs("netns", "root", "servers", "long", seconds=700, limit=2400)
def test_cluster_ten_minutes(lab: Lab) -> None:
    """The same for ten minutes, with the real times."""
    without_database(lab, 0, 600)


@needs("netns", "root", "servers", "idle", "slow", seconds=60)
def test_cluster_cut_off(lab: Lab) -> None:
    """Only the coordinator that works is cut off from the database: the other one takes over, the probes go there, and an outage is told once."""
    receiver, site = Receiver(lab), Site(lab)
    pair = Pair(lab, alone=True, channels=[receiver.channel])
    first, second = pair.all
    way = Way(lab, pair.server, "way")
    equal(first.stop(), 0, "the end of the first one, which gets another way to the database")
    first.configure(store=way.address, door={"listen": pair.addresses[0], "addresses": pair.addresses})
    first.start(60)
    pair.stand_by(second)
    pair.trio()
    monitor = lab.monitor(first, "shop", "http", site.url)
    lab.wait_state(first, monitor, "up", 60)
    way.is_cut = True
    began = time.monotonic()
    site.down()
    judged("the way to the database was cut", began, second, monitor, "down")
    receiver.wait("the outage", 60, type="alert.opened")
    wait_for(lambda: time.monotonic() - began > 60, "the time in which the first one might tell it, too", 70)
    equal([("from_memory" in d.json) for d in receiver.deliveries if d.type == "alert.opened"], [False], "the outage is told once, by the second")
    way.is_cut = False
    wait_for(lambda: not first.alive(), "the end of the first one, which was replaced", 60)


@needs("netns", "root", "servers", "slow", seconds=60)
def test_cluster_ends_without_database(lab: Lab) -> None:
    """A coordinator whose database does not answer ends in time when it is told to."""
    pair = Pair(lab, alone=True)
    way = Way(lab, pair.server, "way")
    equal(pair.first.stop(), 0, "the end of the first one, which gets another way to the database")
    pair.first.configure(store=way.address)
    pair.first.start(60)
    way.is_cut = True
    wait_for(lambda: "cluster.no_answer" in pair.first.text(), "the coordinator to notice", 30)
    equal(pair.first.stop(), 0, "its end, within 5 s")
    way.is_cut = False
    wait_for(lambda: not way.pairs, "the end of the sessions at the server, which could not end otherwise", 20)


def reported_from_memory(lab: Lab, alone: bool = False) -> tuple[Pair, Receiver, Site, dict]:
    """An outage of a site and one of a job are reported from memory, and then that coordinator is killed. Returns the alerts by monitor."""
    receiver, shop = Receiver(lab), Site(lab, "shop")
    pair = Pair(lab, alone=alone, patience_ms=8000, channels=[receiver.channel])
    first = pair.first
    pair.trio()
    monitor = lab.monitor(first, "shop", "http", shop.url)
    first.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1d"})
    beat = "/beat/" + first.api.must("GET", f"{V1}/monitors/backup/heartbeat")["address"].split("/beat/")[1]
    first.api.call("GET", beat)
    wait_for(lambda: works(first, monitor, "up"), "the first coordinator to judge", 60)
    wait_for(lambda: len(pair.server.ask("SELECT name FROM shared_file WHERE name LIKE 'door%'")) == 2, "the keys of the door in the database", 30)
    pair.server.crash()
    shop.down()
    receiver.wait("the outage of the site", 120, type="alert.opened")
    first.api.call("GET", beat + "/fail")
    receiver.wait("the outage of the job", 120, count=2, type="alert.opened")
    first.kill()
    pair.beat = beat
    return pair, receiver, shop, {d.alert["monitor"]["name"]: d.alert for d in receiver.deliveries if d.type == "alert.opened"}


def closes_the_same_cases(coordinator, receiver: Receiver, told: dict) -> None:
    cases = {alert["case"] for alert in told.values()}
    wait_for(lambda: cases <= {d.alert["case"] for d in receiver.deliveries if d.type == "alert.closed"}, "the closing of both cases", 60)
    stream = Stream(coordinator, last_id=0)
    for alert in told.values():
        for event in ("alert.opened", "alert.closed"):
            stream.wait(event, lambda e: e[2].get("type") == event and e[2]["data"].get("case") == alert["case"])
        equal(len({d.id for d in receiver.deliveries if d.type == "alert.opened" and d.alert["id"] == alert["id"]}), 1, "keys of its opening")
        equal(coordinator.api.must("GET", f"{V1}/alerts/{alert['case']}")["state"], "closed", "the alert in the API")
    stream.close()
    wait_for(lambda: not os.listdir(os.path.join(coordinator.dir, "from-memory")), "the removal of the snapshots", 30)


def goes_on(pair: Pair, heir, receiver: Receiver, shop: Site, told: dict) -> None:
    wait_for(lambda: works(heir, told["shop"]["monitor"]["id"], "down") and works(heir, "backup", "down"), "both outages to go on", 90)
    equal({(a["case"], a["state"]) for a in heir.alerts() if a["kind"] == "down"}, {(a["case"], "open") for a in told.values()}, "the alerts")
    shop.up()
    heir.api.call("GET", pair.beat)
    closes_the_same_cases(heir, receiver, told)


@needs("netns", "root", "servers", "slow", seconds=60)
def test_cluster_adopts(lab: Lab) -> None:
    """Outages that were reported from memory keep their cases at the coordinator that takes over, and get their closing."""
    pair, receiver, shop, told = reported_from_memory(lab)
    pair.server.start()
    goes_on(pair, pair.second, receiver, shop, told)
    before = len(pair.second.alerts())
    pair.stand_by(pair.first)  # it passes its own snapshots on
    equal(pair.second.stop(), 0, "the end of the second one")
    wait_for(lambda: works(pair.first, "shop", "up"), "the first one to take over", 60)
    wait_for(lambda: not os.listdir(os.path.join(pair.first.dir, "from-memory")), "the removal of its snapshots", 30)
    equal([a["state"] for a in pair.first.alerts() if a["kind"] == "down"], ["closed", "closed"], f"of {before} alerts, none is opened again")


@needs("netns", "root", "servers", "slow", seconds=60)
def test_cluster_adopts_late(lab: Lab) -> None:
    """No other coordinator was there to get the snapshots. They arrive when the first one returns, and the cases are closed."""
    pair, receiver, shop, told = reported_from_memory(lab, alone=True)
    pair.server.start()
    for name in ("state.key", "admin.key"):
        shutil.copy(os.path.join(pair.first.dir, name), pair.second.dir)
    pair.second.start(60)
    wait_for(lambda: pair.second.api.answers() and any(a["kind"] == "down" for a in pair.second.alerts()), "another case", 90)
    other = next(a["case"] for a in pair.second.alerts() if a["kind"] == "down")
    pair.stand_by(pair.first)
    closes_the_same_cases(pair.second, receiver, told)
    equal(pair.second.api.must("GET", f"{V1}/alerts/{told['shop']['case']}")["closed_because"], f"it continues as case {other}", "the reason")
    equal(pair.second.api.must("GET", f"{V1}/alerts/{other}")["state"], "open", "the other case")
