#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Whether a coordinator and a probe stay flat while objects come and go: `make bench-churn`. churn_load.py has the load.

usage: churn.py SECONDS        run, write the samples to BUILD/churn.jsonl, and judge them
       churn.py SAMPLES.jsonl  judge an earlier run

The first third of a run is the warm-up. The rest is split into four windows, and each is represented by its minimum: a leak raises the
minimum, and a request in progress does not. A figure is flat if the last window exceeds the first by no more than its tolerance.
The first roll-up after the full hour takes about 400 KiB once. If it would fall into a window, the run starts later.

Stored history is expected to grow. It is separated in three ways:
- The bytes of the databases are shown, but not judged. Those of all other files are.
- The rows of each table are judged, except in the tables of HISTORY.
- History enters the memory only through SQLite's page caches of 2 MB each. In a run of the default length they fill during the warm-up."""
import collections
import contextlib
import json
import os
import re
import resource
import sched
import sqlite3
import sys
import time
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "e2e"))
from churn_load import LIVES, Life, World  # noqa: E402
from lab import BUILD, ROOT, Child, Failure, Lab, read  # noqa: E402

SAMPLE_S = 5
WINDOWS = 4
JUDGED_FROM_S = 900  # in a shorter run, the caches are still filling after the warm-up
HISTORY = {"alert closed", "message sent", "object former", "event", "audit", "span",
           "result", "ident", "received", "place", "series", "rollup", "reason", "pack", "packed"}
# By the last word of a figure's name. The population varies a little, because the steps of the lives are not exactly on time.
TOLERANCE = {"KiB": 256, "descriptors": 2, "threads": 0, "files": 1, "rows": 10}

Sample = dict[str, float]


def enum_names(name: str) -> dict[int, str]:
    """The values of an enum of store.h, without their prefix."""
    body = read(os.path.join(ROOT, "coordinator/store/store.h")).partition(f"enum {name} {{")[2].partition("};")[0]
    return dict(enumerate(re.findall(r"^\t[a-z]+_(\w+)", body.lower(), re.M)))


# Tables that hold both history and current state are counted by a column.
PARTS = {"object": ("kind", enum_names("store_kind")), "message": ("state", enum_names("message_state")), "alert": ("open", {0: "closed", 1: "open"})}


def measure_process(child: Child, folder: str) -> Sample:
    status = dict(line.split(":", 1) for line in read(f"/proc/{child.pid}/status").splitlines())
    files = {"databases": 0, "other files": 0}
    count = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                files["databases" if ".db" in name or ".sqlite" in name else "other files"] += os.lstat(os.path.join(parent, name)).st_size
                count += 1
    return {"anonymous memory, KiB": int(status["RssAnon"].split()[0]) + int(status["VmSwap"].split()[0]),
            "descriptors": len(os.listdir(f"/proc/{child.pid}/fd")), "threads": int(status["Threads"]), "files": count,
            **{f"{kind}, KiB": size // 1024 for kind, size in files.items() if size}}


def count_rows(path: str) -> Sample:
    with contextlib.closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as db:
        tables = [name for name, in db.execute("SELECT name FROM sqlite_schema WHERE type = 'table'")]
        rows = {table: db.execute(f'SELECT count(*) FROM "{table}"').fetchone()[0] for table in tables if table not in PARTS}
        for table in PARTS.keys() & tables:
            column, names = PARTS[table]
            rows |= {f"{table} {names.get(value, value)}": n for value, n in db.execute(f"SELECT {column}, count(*) FROM {table} GROUP BY 1")}
    return {f"{os.path.basename(path)} {name}, rows": n for name, n in rows.items()}


def measure(w: World) -> Sample:
    sample = {f"{who} {name}": value for who, child in (("coordinator", w.coordinator), ("probe", w.probe))
              for name, value in measure_process(child, child.dir).items()}
    for path in w.coordinator.databases():
        if not path.endswith(("-wal", "-shm")):
            sample |= count_rows(path)
    return sample


def run(seconds: int, path: str) -> list[str]:
    """Writes the samples to PATH, and returns what went wrong with the load."""
    errors: list[str] = []
    lived: collections.Counter[str] = collections.Counter()
    with Lab() as lab, open(path, "w", buffering=1) as out:
        w, agenda, began = World(lab), sched.scheduler(), time.monotonic()

        def step(name: str, life: Life) -> None:
            try:
                agenda.enter(next(life), 0, step, (name, life))
            except StopIteration:
                lived[name] += 1
            except Failure as e:
                errors.append(f"{name} at {time.monotonic() - began:.0f} s: {e}")
                print(errors[-1], file=sys.stderr)

        def sample() -> None:
            w.count_notifications()
            print(json.dumps({"at_s": round(time.monotonic() - began), **measure(w)}), file=out)

        def finish() -> None:
            for event in agenda.queue:
                agenda.cancel(event)

        for kind, every_s in LIVES.items():
            for n in range(int(seconds / every_s)):
                agenda.enterabs(began + n * every_s, 0, step, (kind.__name__, kind(w, n)))
        for at_s in range(SAMPLE_S, seconds + 1, SAMPLE_S):
            agenda.enterabs(began + at_s, 1, sample)
        agenda.enterabs(began + seconds, 2, finish)
        agenda.run()
    used_s = sum(u.ru_utime + u.ru_stime for u in map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)))
    print(f"{seconds} s at {used_s / seconds:.0%} of a core, all processes together")
    for title, counts in (("completed", lived), ("notified", w.notified)):
        print(f"{title}: {', '.join(f'{n} {name}' for name, n in sorted(counts.items()))}")
    return errors + ([] if w.notified["alert.closed"] else ["no alert was closed"])


def judge(samples: list[dict[str, Any]]) -> list[str]:
    """Prints the windows of each figure, and returns the names of those that grow."""
    steady = samples[len(samples) // 3:]
    windows = [steady[i * len(steady) // WINDOWS:(i + 1) * len(steady) // WINDOWS] for i in range(WINDOWS)]
    print(f"{'minimum from':<46}" + "".join(f"{window[0]['at_s']:>7} s" for window in windows))
    growing = []
    for name in dict.fromkeys(name for sample in steady for name in sample if name != "at_s"):
        lows = [min(sample.get(name, 0) for sample in window) for window in windows]
        if "databases" in name or name.removesuffix(", rows").partition(" ")[2] in HISTORY:
            verdict = "history"
        elif lows[-1] - lows[0] <= TOLERANCE[name.split()[-1]]:
            verdict = "flat"
        else:
            verdict = "GROWS"
            growing.append(name)
        if any(lows):
            print(f"{name:<46}" + "".join(f"{low:>9,}" for low in lows) + f"  {verdict}")
    return growing


def delay_s(seconds: int, now_s: float) -> float:
    """How long a run of SECONDS waits, so that the next full hour is early in its warm-up or after its end."""
    hour_in_s, early_s = -now_s % 3600, seconds / 6
    return hour_in_s - early_s if seconds >= JUDGED_FROM_S and early_s < hour_in_s < seconds + 60 else 0


def main(given: str = "") -> int:
    if given.isdigit() and int(given) >= 60:
        path, delay = os.path.join(BUILD, "churn.jsonl"), delay_s(int(given), time.time())
        if delay:
            print(f"starting in {delay:.0f} s, so that the full hour is in the warm-up", flush=True)
            time.sleep(delay)
        errors = run(int(given), path)
    elif given.endswith(".jsonl"):
        path, errors = given, []
    else:
        sys.exit(f"churn.py: got {given!r}; accepted: a number of seconds from 60, or a file of samples")
    samples = [json.loads(line) for line in read(path).splitlines()]
    growing = judge(samples)
    if samples[-1]["at_s"] < JUDGED_FROM_S:
        print(f"growth is no failure in a run of less than {JUDGED_FROM_S} s, whose warm-up is too short")
    else:
        errors += [f"{name} grows" for name in growing]
    for error in errors:
        print("FAIL", error)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
