# SPDX-License-Identifier: MIT
"""Receivers that are slow, away or gone: each alert arrives as soon as its receiver takes it, and the operator sees what is wrong."""
import concurrent.futures
import http.client
import itertools
import json
import random
import sqlite3
import threading
import time
from typing import Any

from kit.coordinators import reload
from lab import Coordinator, Lab, check, choose_seed, equal, wait_for
from needs import needs
from peers import Names, Network, Receiver, Site


class OneASecond(Receiver):
    """Takes one message a second, and answers the others with 429 and Retry-After: 1."""

    lock, last = threading.Lock(), 0.0

    def judge(self) -> tuple[int, dict[str, str]]:
        with self.lock:
            now = time.monotonic()
            if now - self.last < 1:
                return 429, {"retry-after": "1"}
            self.last = now
            return 200, {}


def outage(lab: Lab, receiver: Receiver, monitors: int, **more: Any) -> tuple[Coordinator, Site]:
    """A coordinator whose monitors were all up, and whose site has just gone down."""
    site = Site(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(coordinator)
    ids = [lab.monitor(coordinator, f"shop {i}", "http", f"{site.url}{i}", **more) for i in range(monitors)]
    for monitor in ids:
        lab.wait_state(coordinator, monitor, "up")
    lab.wait_settled(coordinator)
    site.down()
    return coordinator, site


@needs("long", "idle", seconds=90)
def test_receiver_one_a_second_long(lab: Lab) -> None:
    """Forty alerts at once reach a receiver that takes one a second within 45 s, and it is not flooded meanwhile."""
    receiver = OneASecond(lab)
    # All monitors notice the outage within a second. A confirmation that takes longer makes it a mass flip before the first alert,
    # so that all forty open together: after a mass flip's second look. Otherwise some could open 10 s earlier than the others.
    coordinator, _ = outage(lab, receiver, 40, quorum={"seats": 3, "rounds": 2, "gap": "3s"})
    wait_for(lambda: receiver.messages(type="alert.opened"), "a first alert", 90)
    wait_for(lambda: len(receiver.messages(type="alert.opened")) >= 40 or None, "all forty", 90)
    arrived = [d.at for d in receiver.messages(type="alert.opened")]
    refused = [d for d in receiver.deliveries if d.answered == 429]
    print(f"    40 alerts within {arrived[-1] - arrived[0]:.1f} s, {len(refused)} attempts refused")
    lab.bound("seconds from the first alert to the last", arrived[-1] - arrived[0], at_most=45)
    check(len(refused) <= 10, f"{len(refused)} attempts were refused")
    equal(coordinator.status()["outbox"]["failed_attempts"], 0, "attempts counted as failed")


@needs("long", seconds=60)
def test_receiver_restarts_long(lab: Lab) -> None:
    """An alert that meets a receiver during a restart of 12 s arrives within a minute after its return."""
    receiver = Receiver(lab, start=False)
    coordinator, _ = outage(lab, receiver, 1)
    wait_for(lambda: coordinator.status()["outbox"]["failed_attempts"], "a first attempt", 20)
    channel = coordinator.status()["outbox"]["channels"][0]
    equal((channel["name"], channel["stopped"]), ("ops", False), "the channel's status")
    check(channel["problem"] in ("Couldn't connect to server", "Could not connect to server"), f"the message of libcurl 7 or 8: {channel}")
    check(f"ops: {channel['problem']}" in lab.cli(coordinator, "status").stdout, "`quorate status` names the channel")
    time.sleep(12)  # as long as the restart takes
    receiver.start()
    back = time.monotonic()
    message = receiver.wait("the alert", 60, type="alert.opened")
    print(f"    {message.at - back:.1f} s after the receiver was back")
    equal(coordinator.status()["outbox"]["channels"][0]["problem"], None, "the channel's problem")


# ---- messages that wait, and dead letters


@needs("virtual")
def test_renamed_channel(lab: Lab) -> None:
    """Messages of a channel that was renamed wait; `quorate status` says how to go on, and then they arrive with their old id."""
    receiver = Receiver(lab)
    receiver.answer = 503
    coordinator, _ = outage(lab, receiver, 1)
    wait_for(lambda: receiver.deliveries, "a first attempt", 20)
    renamed = {**receiver.channel, "name": "alarms"}
    reload(coordinator, channels=[renamed])
    said = lab.cli(coordinator, "status").stdout
    check("ops: no longer configured" in said and "'formerly'" in said, f"status: {said}")
    receiver.answer = 200
    reload(coordinator, channels=[{**renamed, "formerly": ["ops"]}])
    # Between the reloads, the new name may have got messages of its own.
    wait_for(lambda: any(m.type == "alert.opened" and m.id == receiver.deliveries[0].id for m in receiver.messages()), "the alert with its old id", 10)
    check("ops" not in lab.cli(coordinator, "status").stdout, "the old name is forgotten")


class SilentNames(Names):
    """Takes questions, and answers none."""

    def _run(self) -> None:
        pass


@needs("netns", "idle")
def test_silent_name_server(lab: Lab) -> None:
    """A message whose receiver's name cannot be looked up is given up in time, and the coordinator answers meanwhile."""
    Network(lab)
    SilentNames(lab, "10.77.0.1")
    c = lab.coordinator(channels=[{"name": "lost", "webhook": "https://hooks.example.com/", "timeout": "1s"}]).start()
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        tried = pool.submit(lab.cli, c, "channel", "test", "lost")
        slowest = 0.0
        while time.monotonic() < began + 4:
            asked = time.monotonic()
            c.status()
            slowest = max(slowest, time.monotonic() - asked)
        equal(tried.result().returncode, 1, "exit code of the test message")
    lab.bound("seconds of the slowest API response", slowest, at_most=2)


@needs("virtual", seconds=7)
def test_dead_letters(lab: Lab) -> None:
    """Messages for which there is no room are listed, survive a kill -9, and arrive when they are sent again."""
    receiver = Receiver(lab)
    coordinator, _ = outage(lab, receiver, 8, memo="Runbook. " * 440)  # long messages: not many find room
    receiver.wait("the last alert", 60, count=8, type="alert.opened")
    alerts = [alert["id"] for alert in coordinator.alerts(state="open")]
    receiver.stop()
    reload(coordinator, outbox_mib=1)
    made, dead = len(alerts), lambda: coordinator.status()["outbox"]["dead"]
    with concurrent.futures.ThreadPoolExecutor(len(alerts)) as pool:  # changes at the same time share a commit
        for verb in itertools.cycle(("ack", "reopen")):
            list(pool.map(lambda alert: coordinator.api.must("POST", f"/api/v1/alerts/{alert}/{verb}"), alerts))
            made += len(alerts)
            if dead():
                break
    check(made > 50, f"only {made} messages found room in 1 MiB")
    given_up = dead()
    coordinator.kill()
    coordinator.start()
    equal(dead(), given_up, "dead letters after the crash")
    listed = lab.cli(coordinator, "deadletter", "list").stdout
    equal(listed.count("has reached its size limit"), given_up, f"what is listed: {listed}")
    receiver.start()
    wait_for(lambda: len(receiver.messages()) == made - given_up or None, "the messages that found room", 60)
    equal(lab.cli(coordinator, "deadletter", "send", "--channel", "ops").returncode, 0, "sending again")
    wait_for(lambda: len(receiver.messages()) == made or None, "the dead letters", 20)
    equal((dead(), receiver.problems), (0, []), "dead letters that are left, and signatures")


# ---- kill -9

class Unhurried(Receiver):
    """Needs some milliseconds for each message, so that there are always some on their way."""

    def judge(self) -> tuple[int, dict[str, str]]:
        time.sleep(random.uniform(0, 0.02))
        return super().judge()


def change_until_killed(coordinator: Coordinator, alert: str) -> int:
    """Acknowledges ALERT and reopens it in turn, for as long as the coordinator answers: the number of changes that it confirmed."""
    for n in itertools.count():
        try:
            answer = coordinator.api.call("POST", f"/api/v1/alerts/{alert}/{('ack', 'reopen')[n % 2]}")
        except (OSError, http.client.HTTPException):
            break
        equal(answer.status, 200, f"a change of alert {alert}")
    return n


def stored_events(coordinator: Coordinator) -> list[dict[str, Any]]:
    """The events in the store of a coordinator that does not run, in the order of their commits."""
    with sqlite3.connect(next(p for p in coordinator.databases() if p.endswith("state.db"))) as db:
        rows = db.execute("SELECT sequence, document FROM event ORDER BY sequence").fetchall()
    db.close()
    equal([number for number, _ in rows], list(range(1, len(rows) + 1)), "numbers of events")
    return [json.loads(document) for _, document in rows]


def name_of(message: dict[str, Any]) -> str:
    """A message without the mark that tells of a repetition, and without its text for people: as each transition is stored."""
    return json.dumps({**message, "repeated": None, "text": None}, sort_keys=True)


def kill_while_alerts_change(lab: Lab, kills: int, changes: int) -> None:
    """KILLS times: four alerts are changed as fast as the coordinator takes it, until it is killed."""
    seed = choose_seed()
    dice, receiver = random.Random(seed), Unhurried(lab)
    coordinator, _ = outage(lab, receiver, 4)
    receiver.wait("the fourth alert", 60, count=4, type="alert.opened")
    alerts = [alert["id"] for alert in coordinator.alerts(state="open")]
    for probe in lab.children:
        if probe.name.endswith("-1"):
            equal(probe.stop(), 0, f"{probe.name} ends")
    confirmed = 0
    with concurrent.futures.ThreadPoolExecutor(len(alerts)) as pool:
        for _ in range(kills):
            workers = [pool.submit(change_until_killed, coordinator, alert) for alert in alerts]
            time.sleep(dice.uniform(0, 0.3))  # a random instant is the point of the test
            coordinator.kill()
            confirmed += sum(worker.result() for worker in workers)
            coordinator.start()
    waiting = coordinator.status()["outbox"]["pending"]
    limit = 60 + waiting // 50  # the receiver needs some milliseconds for each; the changes between the kills did not wait for it
    wait_for(lambda: coordinator.status()["outbox"]["pending"] == 0 or None, f"{waiting} messages to be delivered", limit)
    equal(coordinator.stop(), 0, "the coordinator ends")
    check(confirmed >= changes, f"only {confirmed} changes were confirmed")
    repeated = judge_deliveries(receiver, stored_events(coordinator), kills)
    print(f"    seed {seed}: {kills} kills, {confirmed} confirmed changes, {repeated} messages came twice")


def judge_deliveries(receiver: Receiver, events: list[dict[str, Any]], kills: int) -> int:
    """Each event arrived, under one id, and again only after a kill; the number of repetitions."""
    ids: dict[str, set[str]] = {}
    for delivery in receiver.deliveries:
        ids.setdefault(name_of(delivery.json), set()).add(delivery.id)
    names = [name_of(event) for event in events]
    equal(len([n for n in names if n not in ids]), 0, f"lost messages of {len(names)}")
    equal(len(ids), len(names), "different messages")
    equal([i for i in ids.values() if len(i) > 1], [], "messages with a second id")
    equal(receiver.problems, [], "signatures")
    first = receiver.messages()
    for alert in {d.alert["id"] for d in first}:
        order = [name_of(d.json) for d in first if d.alert["id"] == alert]
        equal(order == [n for n, e in zip(names, events) if e["data"]["id"] == alert], True, "messages of an alert come in order")
    again = len(receiver.deliveries) - len(first)
    marked = [d for d in receiver.deliveries if d.json.get("repeated")]
    check(again <= len(marked) <= 4 * kills, f"{again} messages came again, {len(marked)} say so, after {kills} kills with 4 on their way at most")
    return again


@needs("slow", seconds=15)
def test_kill_while_alerts_change(lab: Lab) -> None:
    """Fifteen kill -9 while alerts change without a pause: each message arrives, and a repeated one has its old id."""
    kill_while_alerts_change(lab, 15, 10)


@needs("long", seconds=600, limit=3600)
def test_kill_while_alerts_change_long(lab: Lab) -> None:
    """The same with 500 kills, during 1,000 changes and more."""
    kill_while_alerts_change(lab, 500, 1000)
