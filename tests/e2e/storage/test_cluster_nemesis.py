# SPDX-License-Identifier: MIT
"""Two coordinators on a database with a synchronous standby, nine probes, sites and jobs that fail and recover, people who acknowledge alerts,
and pg_dump, while a nemesis harms coordinators, database and probes. Afterwards the books of the database and of the receivers have to agree."""
from __future__ import annotations

import os

from kit.cluster_play import Play
from kit.faults import HARMS, HARMS_LONG, Nemesis
from kit.nemesis import Harms
from lab import Lab
from needs import needs

LONG_S = 600.0


@needs("netns", "root", "servers", "long", seconds=120, limit=900 + float(os.environ.get("NEMESIS_SECONDS") or 0))
def test_cluster_calm(lab: Lab) -> None:
    """Nothing is harmed: each outage is told once, and nobody takes over."""
    play = Play(lab)
    play.go(Harms(play.dice), float(os.environ.get("NEMESIS_SECONDS") or 20))
    play.judge()


@needs("netns", "root", "servers", "slow", seconds=120, limit=900 + float(os.environ.get("NEMESIS_SECONDS") or 0))
def test_cluster_nemesis(lab: Lab) -> None:
    """Coordinators, database, roads and clocks are harmed at random (SEED=…)."""
    play, seconds = Play(lab), float(os.environ.get("NEMESIS_SECONDS") or 75)
    nemesis = Nemesis(play.dice, play.stage, HARMS if seconds < LONG_S else HARMS_LONG)
    play.go(nemesis, seconds)
    play.judge(nemesis)
