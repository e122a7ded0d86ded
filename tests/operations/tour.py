# SPDX-License-Identifier: MIT
"""The tour: a sequence that goes on until each actor has called each operation, and has succeeded if it has the permission."""
import random
from collections.abc import Iterator

from .routes import CUSTOMER, ROUTES
from .sequences import Step, draw_step, draw_steps
from .stage import Stage

ROUNDS_MAX = 80
# These are drawn too, but cannot succeed in the simulation. They must succeed with real programs.
EXCEPTIONS = {
    "drainCoordinator": "needs a second coordinator, and thus PostgreSQL",
    "beginSignOn": "needs an OpenID provider, which libcurl contacts in real time",
    "finishSignOn": "likewise",
}
# An operation that is still missing may need new objects, or the removal of old ones. Operations under the same path provide that, and these.
REPAIRS = ("probes_return", "inbox_changes", "setReceivers", "reload", "createInvitation", "createSharedGraph",
           "createRotaFeed", "getHeartbeat", "setStatusPage", "closeAlert")


def uncovered(stage: Stage) -> list[tuple[str, str]]:
    called = {(name, actor) for name, actor, status in stage.statuses if status != 401}
    succeeded = {(name, actor) for name, actor, status in stage.statuses if status < 400}
    return [(name, actor) for name, route in ROUTES.items() for actor in route.actors()
            if (name, actor) not in (succeeded if route.permits(actor) and name not in EXCEPTIONS else called)]


def neighbors(name: str) -> list[str]:
    resource = ROUTES[name].path.split("/")[:4]
    return [other for other, route in ROUTES.items() if route.path.split("/")[:4] == resource and other.startswith(("create", "delete"))]


def tour(stage: Stage, seed: int) -> Iterator[Step]:
    r, others = random.Random(seed), draw_steps(seed)
    for round in range(ROUNDS_MAX):
        stage.client.wait_for_all()
        missing = uncovered(stage)
        if not missing:
            return
        yield from (draw_step(r, name) for name in r.sample(REPAIRS, 4))
        for name, actor in r.sample(missing, len(missing)):
            step = draw_step(r, name, actor)
            if r.random() < 0.2:
                yield next(others)
            if round > 1 and neighbors(name):
                author = CUSTOMER if actor == CUSTOMER and round % 2 else "operator"  # a customer cannot remove its provider's seals
                yield draw_step(r, r.choice(neighbors(name)), author)._replace(organization=step.organization)
            yield step._replace(pause_ms=step.pause_ms // 4)
