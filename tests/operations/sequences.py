# SPDX-License-Identifier: MIT
"""Draws, stores and shrinks sequences of steps. Each step has its own seed, so it stays the same when others are removed."""
import random
from collections.abc import Callable, Iterator
from typing import NamedTuple

from .routes import CUSTOMER, OWNER, ROUTES
from .turn import ORGANIZATIONS

PAUSES_MS = {0: 60, 20: 15, 300: 12, 1000: 7, 3000: 4, 15000: 1.5, 60000: 0.3}  # with their weights
# An operation that is not listed has the weight 1, or 2 if it writes.
WEIGHTS = {
    "sites_change": 12, "job_fails": 4, "inbox_changes": 8, "store_slows": 8, "probes_fail": 3, "probes_return": 6, "reload": 6,
    "reload_fixed_key": 0.5, "restart": 1.5, "audit": 0.4, "open_links": 4, "close_tab": 4, "collide": 8, "large_apply": 0.2, "customer_leaves": 1,
    "createMonitor": 8, "replaceMonitor": 10, "pauseMonitor": 4, "resumeMonitor": 4, "applyMonitors": 4, "createMaintenance": 4, "setReceivers": 8,
    "acknowledgeAlert": 4, "reopenAlert": 4, "answerCall": 4, "getDescription": 0.02, "getAlertPicture": 0.2, "showAcknowledgementPicture": 0.2,
    "deleteProbe": 1, "revokeProbe": 1, "drainProbe": 1, "renewProbeToken": 1,
}
# Faults need several steps about one subject in a short time. So each sequence has a theme. In half of the sequences it
# dominates, and there is only one organization, because the activity of other objects can repair a stale state before it is used.
THEMES = (
    "createMonitor replaceMonitor deleteMonitor pauseMonitor resumeMonitor createMaintenance createMute collide sites_change",
    "setReceivers reload reload_fixed_key setSecret inbox_changes job_fails sites_change testChannel sendDeadLetters answerCall",
    "customer_leaves deleteOrganization store_slows job_fails inbox_changes sites_change forgetPerson streamEvents getMonthlyReport",
    "probes_fail deleteProbe drainProbe probes_return sites_change open_links checkMonitor joinProbe leaveProbe",
    "acknowledgeAlert closeAlert reopenAlert commentAlert acknowledgeByLink answerCall explainAlert sites_change store_slows replaceMonitor",
    "setStatusPage deleteStatusPage moveStatusPage getStatusFile getStatusFiles writeNotice editNotice subscribe store_slows sites_change",
    "setObjective deleteObjective createSeal deleteSeal createExclusion reportAvailability applyMonitors store_slows close_tab sites_change",
)


class Step(NamedTuple):
    name: str  # of an operation or an event
    actor: str
    organization: str
    seed: int
    pause_ms: int  # after it

    def __str__(self) -> str:
        return " ".join(map(str, self))


def parse_step(line: str) -> Step:
    name, actor, organization, seed, pause_ms = line.split()
    return Step(name, actor, organization, int(seed), int(pause_ms))


def draw_actor(r: random.Random, name: str) -> str:
    """Mostly one who has the permission."""
    if name not in ROUTES:
        return OWNER
    actors = ROUTES[name].actors()
    return r.choices(actors, [1 if ROUTES[name].permits(actor) else 0.1 for actor in actors])[0]


def draw_step(r: random.Random, name: str, actor: str = "") -> Step:
    actor = actor or draw_actor(r, name)
    organization = r.choices(ORGANIZATIONS, (0 if actor == CUSTOMER else 2, 3, 1))[0]
    return Step(name, actor, organization, r.getrandbits(32), r.choices(list(PAUSES_MS), list(PAUSES_MS.values()))[0])


def draw_steps(seed: int, more_weights: dict[str, float] | None = None) -> Iterator[Step]:
    """An endless sequence."""
    r = random.Random(seed)
    weights = {name: 1.0 if route.method == "GET" else 2.0 for name, route in ROUTES.items()} | WEIGHTS | (more_weights or {})
    theme = {name: min(max(weights[name], 3), 6) for name in THEMES[seed % len(THEMES)].split()}
    is_narrow = seed // len(THEMES) % 2 == 0
    while True:
        table = theme if r.random() < (0.6 if is_narrow else 0.2) else weights
        step = draw_step(r, r.choices(list(table), list(table.values()))[0])
        yield step._replace(organization="acme") if is_narrow else step


def without(steps: list[Step], start: int, count: int) -> list[Step]:
    """The time of the removed steps still passes."""
    last = steps[start - 1]
    pause_ms = last.pause_ms + sum(step.pause_ms for step in steps[start:start + count])
    return [*steps[:start - 1], last._replace(pause_ms=pause_ms), *steps[start + count:]]


def shrink(steps: list[Step], fails: Callable[[list[Step]], bool]) -> list[Step]:
    """Removes ever smaller parts, as long as the sequence still FAILS."""
    steps = [Step("nothing", OWNER, "default", 0, 0), *steps]
    count = len(steps) // 2
    while count > 0:
        for start in reversed(range(1, len(steps), count)):
            shorter = without(steps, start, count)
            if fails(shorter):
                steps = shorter
        count = min(count, len(steps)) // 2
    return steps
