# SPDX-License-Identifier: MIT
"""The steps that only real programs can take."""
import dataclasses
import urllib.parse
from typing import cast

from . import monitors
from .events import event
from .logs import judge_exit
from .real import Cluster, Real
from .routes import VISITOR
from .turn import ORGANIZATIONS, Turn

WEIGHTS: dict[str, float] = {"command": 6, "sign_on": 2, "drainCoordinator": 0.5, "getAlertPicture": 0, "showAcknowledgementPicture": 0}


@event
def command(t: Turn) -> None:
    world, monitor = cast(Real, t.stage.world), f"{t.organization}/{t.monitor()['name']}"
    line = t.one("status", "monitor list", "alert list", "probe list", "channel list", "route list", "objective list", "export --all",
                 "report availability", f"explain {monitor}", f"rehearse {monitor} --from 1h", f"history {monitor}", f"route explain {monitor}",
                 f"monitor move {monitor} {t.one(*ORGANIZATIONS)}", f"monitor set {monitor} --name {t.one(*monitors.NAMES)}",
                 f"maintenance start {monitor} --for 1m", "monitor pause --service web --for 1m --yes", "monitor resume --service web --yes")
    done = world.lab.cli(world.active, *line.split(), input="")
    t.stage.note(f"  quorate {line}: {done.returncode} {done.stderr[:200]!r}")
    t.stage.memory.lists.clear()
    judge_exit("quorate", done.returncode, (0, 1, 2), done.stderr + "".join(world.lab.sanitizer_reports()))


@event
def sign_on(t: Turn) -> None:
    world = cast(Real, t.stage.world)
    path, cookies = world.provider.authorize(world.active, t.one("alice", "kim"))
    visitor = dataclasses.replace(t, actor=VISITOR)
    visitor.request("finishSignOn", None, dict(urllib.parse.parse_qsl(path.partition("?")[2])), {"Cookie": cookies})
    visitor.request("beginSignOn", None, {"moved": 1})


@event
def database_fails_over(t: Turn) -> None:
    with t.stage.disruption():
        cast(Cluster, t.stage.world).fail_over_database()
