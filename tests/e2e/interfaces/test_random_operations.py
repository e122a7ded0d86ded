# SPDX-License-Identifier: MIT
"""Random operations (tests/operations) with real programs. STEPS sets the length of a sequence."""
import itertools
import os
import random
import sys

from lab import ROOT, Failure, Lab, choose_seed, equal, write
from needs import needs

sys.path.append(os.path.join(ROOT, "tests"))

from operations.play import play
from operations.real import Cluster, Real
from operations.real_events import WEIGHTS
from operations.sequences import Step, draw_step, draw_steps
from operations.stage import Stage
from operations.tour import EXCEPTIONS
from operations.world import Finding

STEPS = int(os.environ.get("STEPS") or 2000)
LIMIT_S = 900 + STEPS


def play_with(lab: Lab, world: Real, first: list[str], **weights: float) -> set[str]:
    """Begins with the steps named in FIRST, and returns the operations that have succeeded."""
    seed, stage = choose_seed(), Stage(world)
    steps = itertools.chain((draw_step(random.Random(seed), name, "operator") for name in first), draw_steps(seed, {**WEIGHTS, **weights}))
    taken: list[Step] = []
    try:
        play(stage, seed, itertools.islice(steps, STEPS), taken)
    except Finding as finding:
        raise Failure(f"seed {seed}, step {len(taken)}: {finding}") from None
    finally:
        write(lab.file("trace"), "\n".join(stage.trace))
    alerts = sum(coordinator.text().count("alert.opened") for coordinator in world.coordinators)
    print(f"    {len(taken)} steps, {stage.statuses.total()} requests, {alerts} alerts")
    return {name for name, _, status in stage.statuses if status < 400}


@needs("netns", "by_name", seconds=400, limit=LIMIT_S)
def test_operations_sqlite(lab: Lab) -> None:
    """No sequence of valid operations crashes a coordinator on SQLite, its probes or the command line."""
    succeeded = play_with(lab, Real(lab), ["sign_on"])
    equal(set(EXCEPTIONS) - succeeded, {"drainCoordinator"}, "the operations that succeed neither here nor in the simulation")


@needs("netns", "root", "servers", "by_name", seconds=600, limit=LIMIT_S)
def test_operations_postgresql(lab: Lab) -> None:
    """The same with two coordinators on PostgreSQL, while the coordinators and the databases fail over."""
    succeeded = play_with(lab, Cluster(lab), ["sign_on", "drainCoordinator", "database_fails_over"], database_fails_over=0.7)
    equal(set(EXCEPTIONS) - succeeded, set(), "the operations that succeed neither here nor in the simulation")
