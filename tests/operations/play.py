# SPDX-License-Identifier: MIT
"""Plays a sequence in a world."""
import random
from collections.abc import Iterable

from . import events, judge, requests
from .routes import OWNER, ROUTES
from .sequences import Step
from .stage import Stage
from .turn import Missing, Turn

# These wait for checks or for a receiver, which is the time in which other steps matter.
LONG_OPERATIONS = ("checkMonitor", "tryMonitor", "tryMonitorChange", "testChannel", "testChannelDraft")


def perform(t: Turn, name: str) -> None:
    if t.organization not in ("default", *(organization["name"] for organization in t.all("listOrganizations"))):
        events.customer_arrives(t)
    if name in ROUTES:
        requests.perform(t, name)
    else:
        events.EVENTS[name](t)


def take_step(stage: Stage, step: Step) -> None:
    """If an object is missing, the owner creates it, and the step is tried again."""
    r = random.Random(step.seed)
    t = Turn(stage, r, step.actor, step.organization, waits=r.random() < 0.3 and step.name not in LONG_OPERATIONS)
    names, remedies = [step.name], set()
    stage.note(str(step))
    while names:
        try:
            perform(t if len(names) == 1 else t.as_owner(), names[-1])
            names.pop()
        except Missing as missing:
            if not missing.remedy or missing.remedy in remedies:
                break
            remedies.add(missing.remedy)
            names.append(missing.remedy)
    stage.pause(step.pause_ms)


def play(stage: Stage, seed: int, steps: Iterable[Step], taken: list[Step]) -> None:
    """Raises a Finding at the first fault. TAKEN receives the steps up to then."""
    t = Turn(stage, random.Random(seed), OWNER, "default")
    try:
        events.write_settings(t)
        stage.world.start()
        t.fetch("createOrganization", {"name": "acme"})
        events.probes_return(t)
        stage.pause(1000)
        for organization in ("default", "acme"):
            events.customer_arrives(Turn(stage, t.r, OWNER, organization))
        for step in steps:
            taken.append(step)
            take_step(stage, step)
        judge.audit(t)
        stage.world.stop()
    finally:
        stage.client.abandon(*stage.client.in_flight)
