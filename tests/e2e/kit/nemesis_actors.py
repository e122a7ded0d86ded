# SPDX-License-Identifier: MIT
"""Those who use the coordinators while a nemesis is at work: jobs that report, people who acknowledge alerts, and a backup.

They behave as the manual says: a request is repeated, at one coordinator after the other, until it succeeds, and never after that.
"""
from __future__ import annotations

import http.client
import os
import random
import subprocess
import threading
import time
from collections import Counter

from kit.follower import Event
from kit.nemesis import IN_TIME_S, Harms, Outages, Site
from kit.postgresql import PROGRAMS
from kit.stage import HERE, Stage
from lab import Failure, Lab, UnixConnection, check, equal
from peers import Delivery, Receiver

PAUSE_S = 1.0  # between two attempts
PATIENT_S = 30.0  # longer than a coordinator is stopped, so that no abandoned request arrives after a later one
EVERY_S, GRACE_S = 10, 20  # of a periodic job
AMBUSH_S = 25.0  # a request that is sent only once waits so long for a harm, since that is when it could be lost
STEP_S, REMIND_S = 8, 10
ESCALATED = "escalated"  # the service whose alerts have a route


class Client:
    """Sends one request at a time, in a thread. A new request replaces one that has not succeeded yet."""

    def __init__(self, lab: Lab, stage: Stage, timeout: float = PATIENT_S) -> None:
        self.members, self.timeout = list(stage.members), timeout
        self.path: str | None = None
        self.periodic = False
        self.statuses = Counter[int]()  # 0: no response
        self.lock, self.closed = threading.Lock(), threading.Event()
        lab.closers.append(self.closed.set)
        threading.Thread(target=self._run, daemon=True).start()

    def send(self, path: str | None, periodic: bool = False) -> None:
        """PERIODIC: the request is also repeated after a success."""
        with self.lock:
            self.path, self.periodic = path, periodic

    def _run(self) -> None:
        while not self.closed.wait(PAUSE_S):
            path = self.path
            if path is None:
                continue
            status = self._post(path)
            self.statuses[status] += 1
            with self.lock:
                if status != 200:
                    self.members.reverse()
                elif self.path == path and not self.periodic:
                    self.path = None

    def _post(self, path: str) -> int:
        api = self.members[0].api
        connection = UnixConnection(api.socket_path, self.timeout)
        try:
            connection.request("POST", path, headers={"Authorization": f"Bearer {api.key}"})
            return int(connection.getresponse().status)
        except (OSError, http.client.HTTPException):
            return 0
        finally:
            connection.close()


class Job(Outages):
    """A PERIODIC job has an outage by falling silent. Any other one reports its failure, and then its success, only once."""

    def __init__(self, lab: Lab, stage: Stage, receiver: Receiver, number: int, periodic: bool) -> None:
        name, api = f"job {number}", stage.first.api
        schedule = {"heartbeat": f"{EVERY_S}s", "expect": {"grace": f"{GRACE_S}s"}} if periodic else {"heartbeat": "30d"}
        monitor = api.must("POST", "/api/v1/monitors", {"name": name, **schedule, "alert": {"flapping": {"changes": 0}}})["id"]
        super().__init__(name, monitor, receiver)
        self.path = "/beat/" + api.must("GET", f"/api/v1/monitors/{monitor}/heartbeat")["address"].partition("/beat/")[2]
        self.periodic, self.client = periodic, Client(lab, stage, 3 if periodic else PATIENT_S)
        self.period_s = EVERY_S + GRACE_S if periodic else 0  # a report that was due while no coordinator ran gets more time
        self.rest_s = self.rest_s if periodic else 0
        self.recover()

    def may_turn(self, harms: Harms) -> bool:
        return self.periodic or harms.has_just_struck() or time.monotonic() - self.since > AMBUSH_S

    def fail(self) -> None:
        self.client.send(None if self.periodic else self.path + "/fail")

    def recover(self) -> None:
        self.client.send(self.path, self.periodic)


def add_route(stage: Stage, steps: list[Receiver]) -> None:
    """The alerts of the service ESCALATED go to the first of STEPS at once, and to the second one later."""
    api = stage.first.api
    for one in steps:
        api.must("PUT", f"/api/v1/secrets/{one.name}-url", {"value": one.url})
        api.must("PUT", f"/api/v1/secrets/{one.name}-key", {"value": one.secret})
    api.must("PUT", "/api/v1/receivers/default", {
        "channels": [{"name": one.name, "webhook": {"secret": f"{one.name}-url"}, "secret": {"secret": f"{one.name}-key"}} for one in steps],
        "routes": [{"name": "on-call", "services": [ESCALATED], "to": [steps[0].name], "then": [{"after": f"{STEP_S}s", "to": [steps[1].name]}]}]})


class AttendedSite(Site):
    """A site whose alerts somebody acknowledges: in turn at once, and only after the escalation and a reminder have arrived.
    The outage then lasts for so long that a forgotten acknowledgement would lead to another reminder."""

    def __init__(self, lab: Lab, stage: Stage, receiver: Receiver, number: int, steps: list[Receiver]) -> None:
        super().__init__(lab, stage.first, receiver, number, HERE, len(stage.probes), service=ESCALATED,
                         alert={"remind": f"{REMIND_S}s", "flapping": {"changes": 0}})
        self.steps, self.number, self.client = steps, number, Client(lab, stage)
        self.acknowledged: list[str] = []  # cases
        self.confirmed_at = 0.0

    def _messages(self, receiver: Receiver, case: str) -> list[Delivery]:
        return list(receiver.messages(case=case))

    def _awaited(self, harms: Harms) -> str | None:
        """Takes the person's next step. Returns what the coordinators still owe for the present outage."""
        case = [d.alert["case"] for d in self.receiver.messages(kind="down") if self.is_subject_of(d)][-1]
        if case not in self.acknowledged:
            if (self.number + len(self.acknowledged)) % 2 == 0:
                if not self._messages(self.steps[1], case):
                    return f"the escalation of {case}"
                if not self.steps[0].messages(case=case, type="alert.reminder"):
                    return f"a reminder of {case}"
                if not harms.has_just_struck() and time.monotonic() - self.since < REMIND_S + AMBUSH_S:
                    return "a harm"
            self.acknowledged.append(case)
            self.client.send(f"/api/v1/alerts/{case}/ack")
            self.confirmed_at = 0.0
        return f"the success of the acknowledgement of {case} ({self.client.statuses})" if self.client.path else None

    def may_turn(self, harms: Harms) -> bool:
        if len(self.happened) % 2 == 0:
            return True
        awaited, now, excused_s = self._awaited(harms), time.monotonic(), harms.excused(self.since)
        if awaited and now - self.since - excused_s > 2 * IN_TIME_S + REMIND_S:
            raise Failure(f"{self.name}: {awaited} did not come within {now - self.since:.0f} s, of which {excused_s:.0f} s are excused")
        if awaited:
            return False
        self.confirmed_at = self.confirmed_at or now
        return now - self.confirmed_at > REMIND_S + 2

    def is_delivered(self) -> bool:
        """Whether the last message about each case has reached the channels that got a first one."""
        lists = [self._messages(step, case) for step in self.steps for case in self.acknowledged]
        return all(messages[-1].type == "alert.closed" for messages in lists if messages)

    def judge(self, events: list[Event]) -> None:
        for case in self.acknowledged:
            stored = [type for type, _, of in events if of == case]
            what = f"{self.name}, {case}, with the events {stored}"
            equal(stored.count("alert.acknowledged"), 1, f"acknowledgements of {what}")
            check(not {"alert.reminder", "alert.escalated"} & set(stored[stored.index("alert.acknowledged"):]),
                  f"somebody was notified after the acknowledgement of {what}")
            check(stored.count("alert.escalated") <= 1, f"the step was taken twice for {what}")
            first, second = ([d.type for d in self._messages(step, case) if d.type != "alert.changed"] for step in self.steps)
            equal(first, ["alert.opened", *["alert.reminder"] * stored.count("alert.reminder"), "alert.acknowledged", "alert.closed"],
                  f"messages to the first step of {what}")
            equal([type for type in second if type != "alert.reminder"],
                  ["alert.opened", "alert.acknowledged", "alert.closed"] * stored.count("alert.escalated"), f"messages to the second step of {what}")
            numbers = [d.alert["reminders"] for d in self.steps[0].messages(case=case, type="alert.reminder")]
            equal(numbers, list(range(1, len(numbers) + 1)), f"the numbers of the reminders of {what}")


class Backups:
    """pg_dump runs at random times. Its output is not read for a while, so it holds its locks as it would on a large database."""

    def __init__(self, lab: Lab, stage: Stage, seed: int) -> None:
        self.databases, self.dice = stage.databases, random.Random(seed)
        self.complete = self.broken = 0  # a harm to the database may break one off
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)
        lab.closers.append(self.ended.set)

    def _run(self) -> None:
        while not self.ended.wait(self.dice.uniform(0, 20)):
            self._dump(self.dice.uniform(0, 25))

    def _dump(self, seconds: float) -> None:
        server = self.databases.primary
        with subprocess.Popen([*server.inside, PROGRAMS + "pg_dump", "-h", server.folder, "-U", "quorate", "postgres"], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL, env={**os.environ, "PGPASSWORD": server.password}) as dump:
            self.ended.wait(seconds)
            complete = b"PostgreSQL database dump complete" in dump.communicate()[0]
        self.complete += complete
        self.broken += not complete

    def start(self) -> None:
        self.thread.start()

    def judge(self) -> None:
        """The database is whole by now, so one more dump has to be complete."""
        self.ended.set()
        self.thread.join(60)
        before = self.complete
        self._dump(0)
        check(self.complete > before, "pg_dump fails")
