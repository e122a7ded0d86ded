#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Runs quorate beside Prometheus in real time, and compares their pages with a script of failures (docs/benchmarks.md, "Beside Prometheus")."""
import argparse
import dataclasses
import json
import os
import sched
import subprocess
import sys
import tempfile
import time
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from judge import Run, report
from script import Event, make_script
from systems import Quorate, System, start_all
from world import Journal, World

WARM_UP = 70        # seconds in which every system checks every target once
SAMPLE_EVERY = 30
WITNESS_DELAY = 13  # after a change; longer than the caches of DNS
NICENESS = -10
PREVIOUS = "previous-3"
FULL_MINUTES = 50   # a shorter script lacks some kinds of events
# No packet leaves these namespaces, and no process outlives their first one.
ISOLATED = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]


def raise_priority() -> None:
    os.setpriority(os.PRIO_PROCESS, 0, NICENESS)
    os.setsid()
    if (group := Path("/proc/self/autogroup")).exists():  # with autogroups, niceness counts only within a process session
        group.write_text(str(NICENESS))


def play(events: list[Event], seconds: int, world: World, systems: list[System]) -> None:
    journal, clock, zero = world.journal, sched.scheduler(), time.monotonic()
    witnesses = ThreadPoolExecutor(8)
    hands = {system: ThreadPoolExecutor(1) for system in systems}  # a slow shutdown delays nothing else
    jobs: list[Future[None]] = []

    def change(event: Event, begins: bool, due: int) -> None:
        world.change(event, begins)
        jobs.extend(hand.submit(system.change, event, begins) for system, hand in hands.items())
        journal.add("change", event=str(event), begins=begins, late=round(time.monotonic() - zero - due, 2))

    def witness(event: Event, down: bool) -> None:
        jobs.append(witnesses.submit(lambda: journal.add("witness", event=str(event), agrees=world.works(event.targets[0]) != down)))

    def sample() -> None:
        journal.add("load", load=os.getloadavg()[0])
        jobs.extend(hand.submit(system.sample) for system, hand in hands.items())

    journal.add("start", seconds=seconds, events=[dataclasses.asdict(e) for e in events])
    for event in events:
        for span in event.spans():
            for due, begins in zip(span, (True, False)):
                clock.enterabs(zero + due, 0, change, (event, begins, due))
                if event.targets:
                    clock.enterabs(zero + due + WITNESS_DELAY, 1, witness, (event, begins))
    for due in range(0, seconds + 1, SAMPLE_EVERY):
        clock.enterabs(zero + due, 2, sample)
    clock.run()
    for job in jobs:
        if job.exception():
            journal.add("error", text=repr(job.exception()))


def run_seed(seed: int, minutes: int, programs: Path, previous: Path | None, folder: Path) -> None:
    raise_priority()
    folder.mkdir(parents=True)
    # A brief trial plays the beginning of a longer script, because its own would be empty.
    events = [e for e in make_script(seed, max(minutes, 7)) if e.end + WITNESS_DELAY <= minutes * 60]
    world = World(folder / "world", Journal(folder / "journal.jsonl"), events)
    systems = start_all(world, programs)
    if previous:
        world.machines = {place: world.add_machine(place) for place in world.machines}  # the door's port is taken on the first ones
        systems.append(Quorate(PREVIOUS, world, previous.resolve(), fleet=True))
    time.sleep(WARM_UP)
    play(events, minutes * 60, world, systems)
    for system in systems:
        system.collect()
    world.journal.add("end")


def judge(folder: Path) -> None:
    runs = [Run(journal.parent) for journal in sorted(folder.glob("seed-*/journal.jsonl"))]
    if not runs:
        sys.exit(f"arena.py: {folder} has no seed-*/journal.jsonl")
    rows = report(runs)
    if defects := [f"arena.py: {run.name}: {text}" for run in runs for text in run.defects()]:
        sys.exit("\n".join(defects))
    if any(run.seconds < FULL_MINUTES * 60 for run in runs):
        print(f"Runs of less than {FULL_MINUTES} minutes write no figures.")
    elif "FIGURES" in os.environ:
        shown = {title: {name: cell for name, cell in cells.items() if name != PREVIOUS} for title, cells in rows.items()}
        print("figures:", json.dumps({"table": "arena", "rows": shown}))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2], help="they run side by side; default: 1 2")
    parser.add_argument("--minutes", type=int, default=FULL_MINUTES)
    parser.add_argument("--programs", type=Path, default=Path("build"), help="the directory of quorate's programs")
    parser.add_argument("--previous", type=Path, help="the programs of another release, which then runs too")
    parser.add_argument("--records", type=Path, help="a new directory with a short path; if it exists, its runs are only judged")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.isolated:
        assert os.getpid() == 1  # the world changes the network and the mounts
        run_seed(args.seeds[0], args.minutes, args.programs.resolve(), args.previous, args.records.resolve() / f"seed-{args.seeds[0]}")
        return
    if args.records and args.records.exists():
        print(f"Judging the earlier runs in {args.records}")
        judge(args.records)
        return
    if os.geteuid() != 0:
        parser.error("a run needs root")
    if not (args.programs / "quorate-coordinator").exists():
        parser.error(f"--programs: {args.programs} has no quorate-coordinator")
    folder = args.records or Path(tempfile.mkdtemp(prefix="arena-"))
    print(f"The records are in {folder}", flush=True)
    children = [subprocess.Popen([*ISOLATED, sys.executable, "-B", *sys.argv, "--isolated", "--seeds", str(seed), "--records", str(folder)])
                for seed in set(args.seeds)]
    if any([child.wait() for child in children]):
        sys.exit("arena.py: a run has failed")
    judge(folder)


if __name__ == "__main__":
    main()
