# SPDX-License-Identifier: MIT
"""The nemesis finds coordinators with a mistake on purpose (mutants.py): otherwise its silence would mean nothing."""
from __future__ import annotations

import os
from collections.abc import Iterator

from kit.cluster_play import Play
from kit.faults import Nemesis
from lab import BUILD, Failure, Lab, check
from needs import needs

SECONDS = 60.0


def faults(lab: Lab, program: str, harms: list[str]) -> Iterator[str]:
    """What is wrong after the nemesis has done HARMS for a while. What was seen first may follow from something else in the books."""
    play = None
    try:
        play = Play(lab, program)
        nemesis = Nemesis(play.dice, play.stage, harms)
        play.go(nemesis, SECONDS)
        play.judge(nemesis)
    except Failure as failure:
        yield str(failure)
        if play:
            yield from play.books.faults()


def find(lab: Lab, mutant: str, harms: list[str], expected: str) -> None:
    program = os.path.join(BUILD, "mutants", mutant, "quorate-coordinator")
    check(os.path.exists(program), f"{program} is missing: make cluster-mutants")
    found = list(faults(lab, program, harms))
    print("".join(f"    found: {fault[:300]}\n" for fault in found), end="")
    check(any(expected in fault for fault in found), f"{mutant}: this was not found: {expected}")


@needs("netns", "root", "servers", "mutants", "by_name", seconds=120)
def test_cluster_without_fences(lab: Lab) -> None:
    """A coordinator that was replaced goes on, and commits."""
    find(lab, "without_fences", ["cut_from_database", "stop"], "a coordinator that was replaced has committed")


@needs("netns", "root", "servers", "mutants", "by_name", seconds=120)
def test_cluster_wall_clocks(lab: Lab) -> None:
    """Leases are measured with wall clocks: one ends too early."""
    find(lab, "wall_clocks", ["set_clock"], "a coordinator was replaced before its lease had ended")


@needs("netns", "root", "servers", "mutants", "by_name", seconds=120)
def test_cluster_beats_wait(lab: Lab) -> None:
    """Beats wait for the standby of the database, and a coordinator loses its lease with it."""
    find(lab, "beats_wait", ["cut_standby"], "had no lease")


@needs("netns", "root", "servers", "mutants", "by_name", seconds=120)
def test_cluster_all_sessions(lab: Lab) -> None:
    """Whoever takes over ends the sessions of all coordinators."""
    find(lab, "all_sessions", ["kill"], "ended the sessions of a coordinator that was not replaced")


@needs("netns", "root", "servers", "mutants", "by_name", seconds=120)
def test_cluster_nobody(lab: Lab) -> None:
    """The name of a run is that of no run: two of them are not told apart."""
    find(lab, "nobody", ["kill"], "coordinator ended at its start")
