# SPDX-License-Identifier: MIT
"""The start does not check the tables of alerts and events. With damage in them, either it stops, or a new outage and the notice of the
damage are both delivered. A notice is due for all that SQLite's integrity check of the whole file finds."""
import collections
import contextlib
import json
import shutil
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor

from kit.clocks import WallClock
from kit.coordinators import state_file
from kit.past_outages import PastOutages
from lab import Child, Coordinator, Failure, Lab, Probe, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, Taker
from storage.page_damage import Damage, damages, flipped_bit, lost_row, lost_write, passes_integrity_check

OUTAGES = 500  # enough for indexes of several pages
FIRST_VERIFICATION_S, AT_ONCE = 60, 8
STOPPED, NOTIFIED, FROM_MEMORY, UNDETECTABLE = "the start stops", "notified", "notified from memory", "outage notified, and integrity_check passes"


class Original:
    """A stopped installation with many closed alerts and an open one. The target of the monitor "shop" has failed since."""

    def __init__(self, lab: Lab) -> None:
        c = lab.coordinator().start()
        lab.regions(c, ["tokyo"])
        probe = lab.probe(c, "probe", "tokyo").start()
        lab.wait_connected(c, probe)
        port = free_port()
        self.shop = lab.monitor(c, "shop", "tcp", f"127.0.0.1:{port}")
        lab.monitor(c, "broken", "tcp", f"127.0.0.1:{free_port()}")
        wait_for(lambda: len(c.alerts(kind="down")) == 2, "both alerts")
        target = Taker(lab, "127.0.0.1", port)
        wait_for(lambda: c.alerts(kind="down", state="closed"), "the recovery")
        equal((c.stop(), probe.stop()), (0, 0), "exit codes")
        target.close()
        self.dir, self.token, self.path = c.dir, read(probe.token_file).strip(), state_file(c)
        with contextlib.closing(sqlite3.connect(self.path)) as db, db:
            past = PastOutages(db)
            for hours in range(OUTAGES, 0, -1):
                past.add(self.shop, int(time.time() - hours * 3600) * 1000, padding=10000 if hours % 100 == 1 else 0)

    def damages(self) -> list[Damage]:
        return [one for table in ("alert", "event")
                for one in (*damages(self.path, table, "object"), lost_write(self.path, table), lost_row(self.path, table))
                ] + [flipped_bit(self.path, "alert_open", 10)]


def starts(c: Coordinator) -> bool:
    Child.start(c)
    wait_for(lambda: not c.alive() or c.api.answers(), "the start or its failure")
    if c.alive():
        return True
    c.ends = (1,)
    equal(c.stop(), 1, "the exit code")
    check("state.db is damaged" in c.text() and "restore a backup" in c.text(), f"the cause and the remedy in {c.text()}")
    return False


def outcome_of(lab: Lab, original: Original, damage: Damage, name: str) -> str:
    receiver, clock = Receiver(lab), WallClock(lab, name)
    c = lab.coordinator(name=name, channels=[receiver.channel], prefix=[word for word in clock.prefix if "DONT_FAKE_MONOTONIC" not in word])
    probe = Probe(lab, f"{name}-probe", original.token, c.conf["link"])
    shutil.copytree(original.dir, c.dir, dirs_exist_ok=True, ignore=shutil.ignore_patterns("reserve", "*.sock"))
    damage.apply(state_file(c))
    is_detectable = not passes_integrity_check(state_file(c))
    try:
        if not starts(c):
            return STOPPED
        write(probe.path, json.dumps({**probe.conf, "name": "probe"}))
        probe.start()
        wait_for(lambda: [m for m in receiver.messages(type="alert.opened", kind="down") if m.alert["monitor"]["id"] == original.shop], "the outage")
        if not is_detectable:
            return UNDETECTABLE
        clock.set(FIRST_VERIFICATION_S)
        notice = receiver.wait("the notice of the damage", type="coordinator.degraded", store="history").json["text"]
        check("state.db is damaged: restore a backup" in notice, notice)
        return FROM_MEMORY if receiver.messages(type="coordinator.degraded", store="state") else NOTIFIED
    except Failure as failure:
        return f"{name} ({damage.name}): {failure}"
    finally:
        for child in c, probe:
            if child.alive():
                child.kill()
        receiver.stop()
        shutil.rmtree(c.dir)


def try_all(lab: Lab, original: Original, chosen: list[Damage]) -> None:
    with ThreadPoolExecutor(AT_ONCE) as pool:
        outcomes = collections.Counter(pool.map(lambda i: outcome_of(lab, original, chosen[i], f"case-{i}"), range(len(chosen))))
    for outcome, n in outcomes.items():
        print(f"    {n} of {len(chosen)}: {outcome}")
    equal(set(outcomes) - {UNDETECTABLE}, {STOPPED, NOTIFIED, FROM_MEMORY}, "the outcomes")


@needs("virtual", seconds=11)
def test_damaged_alerts(lab: Lab) -> None:
    """Damage in alerts or events stops the start, or is notified and does not hide a new outage: one case for each way to find it."""
    original = Original(lab)
    by_name = {damage.name: damage for damage in original.damages()}
    try_all(lab, original, [by_name[name] for name in (
        "event, last leaf page: zeros", "alert_open, first leaf page: zeros", "alert_organization, first leaf page: zeros",
        "event, first leaf page: zeros", "alert, last leaf page: zeros", "event_alert, first internal page: loop", "event: lost write",
        "alert: lost row", "event: lost row", "alert_open: flipped bit")])


@needs("virtual")
def test_damaged_alerts_stay_reported(lab: Lab) -> None:
    """A stream names the damage that it cannot replay, and a restart is not taken for a repair."""
    original, receiver, clock = Original(lab), Receiver(lab), WallClock(lab, "copy")
    c = lab.coordinator(name="copy", channels=[receiver.channel], prefix=[word for word in clock.prefix if "DONT_FAKE_MONOTONIC" not in word])
    shutil.copytree(original.dir, c.dir, dirs_exist_ok=True, ignore=shutil.ignore_patterns("reserve", "*.sock"))
    next(damage for damage in original.damages() if damage.name == "event, first leaf page: zeros").apply(state_file(c))
    c.start()
    clock.set(FIRST_VERIFICATION_S)
    receiver.wait("the notice of the damage", type="coordinator.degraded", store="history")
    done = lab.cli(c, "alert", "follow", "--after", "0")
    check(done.returncode == 1 and "the database is damaged" in done.stderr, str(done))
    equal(c.stop(), 0, "the exit code")
    c.start()
    clock.set(2 * FIRST_VERIFICATION_S)
    wait_for(lambda: c.status()["store"]["history_problem"] and not c.status()["outbox"]["pending"], "the second verification")
    equal(receiver.messages(type="coordinator.recovered", store="history"), [], "the recoveries")


@needs("slow", seconds=200, limit=1800)
def test_damaged_alerts_everywhere(lab: Lab) -> None:
    """The same for each kind of damage, in each kind of page of both tables and of all their indexes."""
    original = Original(lab)
    try_all(lab, original, original.damages())
