# SPDX-License-Identifier: MIT
"""A pair is never worse than one coordinator. Each harm meets outages at different stages (pair_judge.py)."""
import lab as laboratory
from kit.released import NOW, Released
from lab import Lab, check, equal, wait_for
from needs import needs
from storage.pair_from_memory import FromMemory
from storage.pair_judge import LONG_WAIT, STAGES, V1, Maintenance, Trial, drain, restart_database

IN_CI = ("netns", "root", "servers", "idle")
SLOW = (*IN_CI, "slow")


@needs(*IN_CI, seconds=50)
def test_pair_database_crashes(lab: Lab) -> None:
    """The database crashes and stays away. Every page and escalation step is sent from memory."""
    trial = Trial(lab)
    trial.judge(trial.pair.server.crash, without_database=True)


@needs(*SLOW, seconds=120)
def test_pair_database_hangs(lab: Lab) -> None:
    """The database stops responding to both coordinators, also late in a long wait."""
    trial = Trial(lab, own_ways=True, stages=(*STAGES, LONG_WAIT))
    trial.judge(lambda: trial.cut(*trial.ways), without_database=True)


@needs(*IN_CI, "ntfy", "peers", seconds=110)
def test_pair_from_memory_after_crash(lab: Lab) -> None:
    """The database crashes. Every kind of channel is paged despite a held message and a failed attempt, and Alertmanager keeps its alerts.
    Links, the keys of a call and the reports of a job work through the standby."""
    pair = FromMemory(lab)
    pair.judge(pair.pair.server.crash)


@needs(*SLOW, "ntfy", "peers", seconds=130)
def test_pair_from_memory_while_hung(lab: Lab) -> None:
    """The same with a database that stops responding."""
    pair = FromMemory(lab)
    pair.judge(pair.cut)


@needs(*SLOW, "ntfy", "peers", seconds=90)
def test_pair_waits_for_database(lab: Lab) -> None:
    """With `without_database: wait`, neither pages nor repeats are sent until the database is back."""
    pair = FromMemory(lab, "wait")
    pair.judge_waiting(pair.pair.server.crash)


@needs(*SLOW, seconds=120)
def test_pair_database_and_standby_fail(lab: Lab) -> None:
    """The host with the database and the standby fails, also late in a long wait."""
    trial = Trial(lab, stages=(*STAGES, LONG_WAIT))
    trial.judge(lambda: (trial.pair.second.kill(), trial.pair.server.crash()), without_database=True)


@needs(*SLOW, seconds=60)
def test_pair_database_restarts(lab: Lab) -> None:
    """The database is restarted."""
    trial = Trial(lab)
    trial.judge(lambda: restart_database(trial.pair), without_database=True)


@needs(*IN_CI, seconds=50)
def test_pair_active_is_killed(lab: Lab) -> None:
    """The active coordinator is killed, and the standby sends the remaining pages."""
    trial = Trial(lab)
    trial.judge(trial.pair.first.kill)


@needs(*SLOW, seconds=60)
def test_pair_active_freezes(lab: Lab) -> None:
    """The active coordinator freezes."""
    trial = Trial(lab)
    trial.judge(trial.pair.first.freeze)
    trial.pair.first.kill()


@needs(*SLOW, seconds=60)
def test_pair_active_is_cut_off(lab: Lab) -> None:
    """Only the active coordinator loses the database."""
    trial = Trial(lab, own_ways=True)
    trial.judge(lambda: trial.cut(trial.ways[0]), without_database=True)


@needs(*SLOW, seconds=60)
def test_pair_active_restarts(lab: Lab) -> None:
    """The active coordinator is restarted."""
    trial = Trial(lab)
    trial.judge(lambda: (trial.pair.first.stop(), trial.pair.first.start(60)))


@needs(*SLOW, seconds=60)
def test_pair_active_is_drained(lab: Lab) -> None:
    """The active coordinator is drained."""
    trial = Trial(lab)
    trial.judge(lambda: drain(trial.pair, trial.pair.first))


@needs(*SLOW, seconds=60)
def test_pair_standby_is_killed(lab: Lab) -> None:
    """The standby is killed."""
    trial = Trial(lab)
    trial.judge(trial.pair.second.kill)


@needs("netns", "root", "servers", seconds=25)
def test_pair_maintenance(lab: Lab) -> None:
    """A restart of PostgreSQL and a drain wake nobody."""
    routine = Maintenance(lab)
    restart_database(routine.pair)
    routine.hook.wait("the recovery", type="coordinator.recovered")
    drain(routine.pair, routine.pair.first)
    routine.judge()


@needs("netns", "root", "servers", "slow", seconds=160)
def test_pair_reboots(lab: Lab) -> None:
    """A reboot of the standby's host, and then of the active one's, informs the chat and wakes nobody."""
    routine = Maintenance(lab)
    routine.reboot(routine.pair.second)
    routine.reboot(routine.pair.first)
    routine.judge()
    check(any(b"there is no standby" in d.body for d in routine.people.chat.deliveries), "the chat is informed")


@needs("netns", "root", "servers", "released", "slow", seconds=40)
def test_pair_rolling_upgrade(lab: Lab) -> None:
    """The newest release and this version take over from each other, in both directions. The rolling upgrade wakes nobody."""
    routine = Maintenance(lab, Released())
    pair = routine.pair
    old, new = pair.all
    watcher, laboratory.watcher = laboratory.watcher, None  # a standby forwards the responses of the other version
    new.stop()
    pair.stand_by(NOW.run(new))
    for active, standby in ((old, new), (new, old)):
        wait_for(lambda: [c["obstacle"] for c in active.api.items(f"{V1}/coordinators")] == [None, None], "a standby that is ready")
        before = standby.text().count("coordinator.started")
        active.kill()
        wait_for(lambda: standby.text().count("coordinator.started") > before and standby.api.answers(), f"{standby.name} to take over")
        lab.wait_all_votes(standby, "shop")
        pair.stand_by(active)
    drain(pair, old)
    equal(old.stop(), 0, "the exit status of the old version")
    pair.stand_by(NOW.run(old))
    routine.judge()
    laboratory.watcher = watcher
