# SPDX-License-Identifier: MIT
"""Plays the same histories on this tree and on a release, and lists the pages that are lost, later or new. See README.md here."""
import argparse
import hashlib
import json
import os
import statistics
import subprocess
import sys
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compare_histories import Failure, History, draw
from compare_pages import RECEIVERS, Page, Pair, pair, play

HERE = Path(__file__).parent
OUTPUT = Path("build/compare")
OUTCOMES = ("same", "sooner", "later", "lost", "new")
LONG_S = 300
PARTIAL_SHARE = 0.9  # other samples meet other errors, so single partial outages differ by chance


def rows_of(path: Path) -> list[str]:
    return [line for line in path.read_text().splitlines() if line and not line.startswith("#")]


def play_all(program: str, histories: list[History]) -> list[list[Page]]:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return list(pool.map(lambda history: play(program, history), histories))


def released_pages(version: str, commit: str, histories: list[History], records: bool) -> list[list[Page]]:
    """The release is built only if a history is not in its recording."""
    path = HERE / f"pages-{version}"
    keys = [hashlib.sha256(history.text.encode()).hexdigest()[:12] for history in histories]
    recorded = dict(row.split(" ", 1) for row in rows_of(path)) if path.exists() and not records else {}
    if all(key in recorded for key in keys):
        return [[Page(*page) for page in json.loads(recorded[key])] for key in keys]
    subprocess.run(["sh", HERE / "build.sh", version, commit], check=True)
    pages = play_all(f"{OUTPUT}/{version}/build/tests/whole", histories)
    if records:
        path.write_text("# Written by `make compare RECORD=1`: the checksum of each history, and its pages.\n" +
                        "".join(f"{key} {json.dumps(some, separators=(',', ':'))}\n" for key, some in zip(keys, pages)))
    return pages


def class_of(failure: Failure) -> str:
    if failure.kind != "total":
        return "other failures"
    return "total, 5 min or more" if failure.until_s - failure.from_s >= LONG_S else "total, shorter"


class Comparison:
    def __init__(self, version: str) -> None:
        self.version = version
        self.accepted = dict(row.split(": ", 1) for row in rows_of(HERE / "accepted"))
        self.outcomes: dict[tuple[str, str], Counter[str]] = defaultdict(Counter)
        self.totals: dict[str, list[int]] = defaultdict(lambda: [0, 0])
        self.partial_delays: tuple[list[int], list[int]] = ([], [])
        self.failed: set[str] = set()

    def add_pair(self, history: History, receiver: str, monitor: str, p: Pair) -> None:
        self.outcomes[class_of(p.failure), receiver][p.outcome] += 1
        if p.outcome in ("same", "sooner"):
            return
        reason = self.accepted.get(f"{self.version} {history.name} {p.old_s}")
        fails = p.outcome != "new" and not reason
        if fails:
            self.failed.add(history.name)
        print(f"{'FAIL:' if fails else '':5} {p.outcome:5} history {history.name}, {receiver}, {monitor}, {p.failure.kind} from {p.failure.from_s} to "
              f"{p.failure.until_s}: {p.old_s or 'none'} -> {p.new_s or 'none'}" + (f" (accepted: {reason})" if reason else ""))

    def add_partial(self, failure: Failure, receiver: str, seconds: list[list[int]]) -> None:
        for side in (0, 1):
            delays = [s - failure.from_s for s in seconds[side] if failure.from_s <= s < failure.next_s]
            self.totals[f"pages for partial outages, {receiver}"][side] += len(delays)
            if receiver == "pager":
                self.partial_delays[side].extend(delays[:1])

    def add(self, history: History, *pages: list[Page]) -> None:
        for receiver in RECEIVERS:
            for side in (0, 1):
                self.totals[f"pages in histories {'with' if history.is_partial else 'without'} partial outages, {receiver}"][side] += \
                    sum(page.receiver == receiver for page in pages[side])
            for monitor in history.monitors:
                failures = history.failures(monitor)
                seconds = [[page.second for page in some if page.receiver == receiver and monitor in page.monitors] for some in pages]
                for p in pair(failures, *seconds):
                    if p.failure.kind != "partial":
                        self.add_pair(history, receiver, monitor, p)
                for failure in failures:
                    if failure.kind == "partial":
                        self.add_partial(failure, receiver, seconds)

    def summarize(self) -> None:
        print(f"\n{'pages of each monitor':30}" + "".join(f"{outcome:>8}" for outcome in OUTCOMES))
        for row, counts in sorted(self.outcomes.items()):
            print(f"{', '.join(row):30}" + "".join(f"{counts[outcome]:8}" for outcome in OUTCOMES))
        old, new = self.totals["partial outages that paged"] = [len(delays) for delays in self.partial_delays]
        self.totals["partial outages that paged: median seconds"] = [round(statistics.median(delays or [0])) for delays in self.partial_delays]
        print(f"\n{'':54}{self.version:>8}{'now':>8}")
        for name, (before, after) in sorted(self.totals.items()):
            print(f"{name:54}{before:8}{after:8}")
        if new < PARTIAL_SHARE * old:
            print(f"FAIL: {new} partial outages have paged, and {old} in {self.version}")
            self.failed.add("partial outages")


def main() -> bool:
    version, commit = subprocess.check_output(["sh", HERE.parent / "systems/previous.sh"], text=True).split()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="this tree's build of tests/whole")
    parser.add_argument("files", nargs="*", type=Path, help="histories to play instead of random ones")
    parser.add_argument("--with", dest="commit", help="a later commit to compare with, instead of the previous release")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--histories", type=int, default=100)
    parser.add_argument("--record", action="store_true", help="write the release's pages into the source tree")
    args = parser.parse_intermixed_args()

    histories = [History(path.name, path.read_text()) for path in args.files]
    if not histories:
        histories = [draw(args.program, seed) for seed in range(args.seed, args.seed + args.histories)]
        (OUTPUT / "histories").mkdir(parents=True, exist_ok=True)
        for history in histories:
            (OUTPUT / "histories" / history.name).write_text(history.text)
    old = released_pages(args.commit or version, args.commit or commit, histories, args.record)
    comparison = Comparison(args.commit or version)
    for played in zip(histories, old, play_all(args.program, histories)):
        comparison.add(*played)
    comparison.summarize()
    print(f"{sum(history.name not in comparison.failed for history in histories)} passed, {len(comparison.failed)} failed")
    return not comparison.failed


if __name__ == "__main__":
    sys.exit(not main())
