# SPDX-License-Identifier: MIT
"""Plays the tour and random sequences on the simulated coordinator, and shrinks those that fail."""
import argparse
import concurrent.futures
import functools
import itertools
import os
import pathlib
import sys
import time
from collections.abc import Callable, Iterable
from typing import NamedTuple

from .play import play
from .requests import missing_generators
from .routes import ROOT, ROUTES
from .sequences import THEMES, Step, draw_steps, parse_step, shrink
from .simulated import simulated
from .stage import Stage
from .tour import tour, uncovered
from .world import Finding

SAVED = ROOT / "tests/operations/saved"
FAILED = ROOT / "build/operations"


class Outcome(NamedTuple):
    seed: int
    steps: list[Step]
    summary: str  # of the finding; "": there is none
    report: str
    trace: str
    uncovered: list[tuple[str, str]]


def simulate(program: str, seed: int, steps: Callable[[Stage], Iterable[Step]]) -> Outcome:
    taken: list[Step] = []
    summary = report = ""
    with simulated(program, seed) as world:
        stage = Stage(world)
        try:
            play(stage, seed, steps(stage), taken)
        except Finding as finding:
            summary, report = finding.summary, str(finding)
        return Outcome(seed, taken, summary, report, "\n".join([*stage.trace, "", world.log.read_text(errors="replace")]), uncovered(stage))


def run_tour(program: str, seed: int) -> Outcome:
    outcome = simulate(program, seed, lambda stage: tour(stage, seed))
    missing = ", ".join(f"{name} as {actor}" for name, actor in outcome.uncovered)
    return outcome._replace(report=outcome.report or missing and f"never succeeded: {missing}")


def run_random(program: str, seed: int, count: int) -> Outcome:
    return simulate(program, seed, lambda stage: itertools.islice(draw_steps(seed), count))


def run_file(program: str, path: str) -> Outcome:
    first, *lines = [line for line in pathlib.Path(path).read_text().splitlines() if not line.startswith("#")]
    return simulate(program, int(first.removeprefix("seed ")), lambda stage: map(parse_step, lines))


def save(name: str, outcome: Outcome) -> str:
    FAILED.mkdir(parents=True, exist_ok=True)
    (FAILED / name).write_text("\n".join([f"# {outcome.summary}", f"seed {outcome.seed}", *map(str, outcome.steps), ""]))
    (FAILED / f"{name}.trace").write_text(outcome.trace)
    return os.path.relpath(FAILED / name)


def shrink_and_save(program: str, name: str, outcome: Outcome, seconds: int) -> None:
    deadline = time.monotonic() + seconds

    def fails(steps: list[Step]) -> bool:
        if time.monotonic() > deadline:
            return False
        shorter = simulate(program, outcome.seed, lambda stage: steps)
        if shorter.summary == outcome.summary:
            save(name, shorter)
        return shorter.summary == outcome.summary

    print(f"{name} was shrunk to:", *shrink(outcome.steps, fails), sep="\n    ")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="operations", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--seed", type=int, default=1, help="of the tour and the first sequence")
    parser.add_argument("--runs", type=int, default=len(THEMES), help="the number of sequences")
    parser.add_argument("--steps", type=int, default=500, help="in each sequence")
    parser.add_argument("--shrink", type=int, default=300, help="the seconds in which to shrink the shortest failure")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--replay", action="append", help="plays only this file, and saves its trace")
    return parser.parse_args()


def chosen_runs(options: argparse.Namespace) -> dict[str, Callable[[str], Outcome]]:
    runs: dict[str, Callable[[str], Outcome]] = {}
    if not options.replay:
        runs[f"tour-{options.seed}"] = functools.partial(run_tour, seed=options.seed)
        for seed in range(options.seed, options.seed + options.runs):
            runs[f"seed-{seed}"] = functools.partial(run_random, seed=seed, count=options.steps)
    for path in options.replay or sorted(SAVED.glob("*")):
        runs[f"replay-{os.path.basename(path)}"] = functools.partial(run_file, path=path)
    return runs


def main() -> int:
    options = parse_arguments()
    if missing := {name: names for name, route in ROUTES.items() if (names := missing_generators(route))}:
        sys.exit(f"FAIL tests/operations/arguments.py has no generator for {missing}")
    failures: dict[str, Outcome] = {}
    steps = 0
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        runs = {name: pool.submit(run, options.program) for name, run in chosen_runs(options).items()}
        names = list(runs)
        for name in names:
            outcome = runs.pop(name).result()
            steps += len(outcome.steps)
            if outcome.report:
                failures[name] = outcome
                print(f"FAIL {name}, step {len(outcome.steps)}: {outcome.report}")
            else:
                print(f"ok   {name}, {len(outcome.steps)} steps", flush=True)
            if outcome.report or options.replay:
                print(f"make operations SANITIZE=address SEQUENCE={save(name, outcome)}", flush=True)
    findings = sorted((len(outcome.steps), name) for name, outcome in failures.items() if outcome.summary)
    if findings and options.shrink:
        shrink_and_save(options.program, findings[0][1], failures[findings[0][1]], options.shrink)
    print(f"{steps} steps\n{len(names) - len(failures)} passed, {len(failures)} failed")
    return bool(failures)


if __name__ == "__main__":
    sys.exit(main())
