# SPDX-License-Identifier: MIT
"""Compares what the receivers got with the script."""
import json
import re
import statistics
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from script import Event

LONG = 240      # an outage of so many seconds must page; the script's shorter ones (20 s, 90 s) must not
AFTERMATH = 150  # a message so long after an outage is still taken to be about it
OCCASION = 120  # pages with no longer a pause between them wake a person once
LATE_MAX = 10   # for an event of the script
BLINDING = ("cut", "kill", "restart", "receiver")
SITE = re.compile(r"site\d\d")
ABOUT_ITSELF = re.compile(r"Blind|unknown state|not (?:been )?checked|cannot be judged|quorate has a problem")


@dataclass(eq=False)
class Incident:
    opened: float
    summary: str
    target: str | None  # None: it says that the monitoring itself is impaired
    resolved: float | None = None


class Run:
    def __init__(self, folder: Path) -> None:
        self.name = folder.name
        self.lines: dict[str, list[dict[str, Any]]] = defaultdict(list)
        records = [json.loads(line) for line in (folder / "journal.jsonl").read_text().splitlines()]
        start = next(r for r in records if r["what"] == "start")
        for record in records:
            self.lines[record["what"]].append({**record, "at": record["at"] - start["at"]})
        self.seconds, self.events = start["seconds"], [Event(**e) for e in start["events"]]
        self.outages = [e for e in self.events if e.targets and e.end < records[-1]["at"] - start["at"]]

    def defects(self) -> list[str]:
        """Why the figures of this run cannot be trusted."""
        return ([line["text"] for line in self.lines["error"]] + ["it has not ended"] * (not self.lines["end"])
                + [f"the witness contradicts {line['event']}" for line in self.lines["witness"] if not line["agrees"]]
                + [f"{line['event']} was {line['late']} s late" for line in self.lines["change"] if line["late"] > LATE_MAX])

    def messages(self, inbox: str, channel: str | None = None) -> list[dict[str, Any]]:
        return [m for m in self.lines["message"] if m["accepted"] and m["inbox"] == inbox and channel in (None, m["channel"])]

    def incidents(self, inbox: str) -> list[Incident]:
        """As in PagerDuty, a trigger pages unless an incident with its key is open."""
        found = []
        current: dict[str, Incident] = {}
        for m in self.messages(inbox, "pager"):
            key, action = m["body"]["dedup_key"], m["body"]["event_action"]
            if action == "trigger" and key not in current:
                payload = m["body"]["payload"]
                site = None if ABOUT_ITSELF.search(payload["summary"]) else SITE.search(payload["summary"] + payload["source"])
                current[key] = Incident(m["at"], payload["summary"].strip(), site[0] if site else None)
                found.append(current[key])
            elif action == "resolve" and key in current:
                current.pop(key).resolved = m["at"]
        return found

    def disturbances(self, start: float, end: float) -> list[Event]:
        return [e for e in self.events if not e.targets and e.start < end and start < e.end]


class Score:
    """Lists of values by the name of a figure, and a line for each case that went wrong."""

    def __init__(self) -> None:
        self.values: dict[str, list[Any]] = defaultdict(list)
        self.cases: list[str] = []

    def __getitem__(self, figure: str) -> list[Any]:
        return self.values[figure]

    def fault(self, figure: str, run: Run, text: str, start: float, end: float) -> None:
        self[figure].append(text)
        self.cases.append(f"{run.name} {figure}: {text} [{'; '.join(map(str, run.disturbances(start, end)))}]")


def judge_outages(run: Run, inbox: str, score: Score) -> None:
    """The outage of a whole host counts once, by its first page."""
    incidents = run.incidents(inbox)
    mentions = [(m["at"], set(SITE.findall(json.dumps(m["body"])))) for m in run.messages(inbox)]
    alerts = sorted((line["at"] - line["ago"], line["site"]) for line in run.lines["alert"] if line["system"] == inbox)
    for e in run.outages:
        informed = [at - e.start for at, sites in mentions if e.start < at < e.end + AFTERMATH and sites & set(e.targets)]
        pages = [i for i in incidents if i.target in e.targets and i.opened < e.end + AFTERMATH and (i.resolved or run.seconds) > e.start]
        if e.cycle:
            score["crash loops"].append(f"{pages[0].opened - e.start:.0f} s ×{len(pages)}" if pages else "never")
        elif e.end - e.start < LONG:
            score[f"informed {e.end - e.start}"].append(bool(informed))
        else:
            score["long"].append(e)
            score["alerted"].extend([at - e.start for at, site in alerts if e.start < at < e.end + AFTERMATH and site in e.targets][:1])
            score["informed"].extend(informed[:1])
            if not pages or pages[0].opened > e.end:
                score.fault("late" if pages else "missed", run, str(e), e.start, e.end)
                continue
            delay = max(0, pages[0].opened - e.start)
            score["paged"].append(delay)
            if not any(d.kind in BLINDING for d in run.disturbances(e.start, e.start + LONG)):
                score["paged, centre well"].append(delay)
            if e.kind == "host":
                score["host"].append(len(pages))
            if pages[-1].resolved and pages[-1].resolved > e.end:
                score["resolved"].append(pages[-1].resolved - e.end)


def judge_pages(run: Run, inbox: str, score: Score) -> None:
    seen, needless = set(), []
    for i in run.incidents(inbox):
        def fault(figure: str) -> None:
            score.fault(figure, run, f"{i.opened:.0f}-{i.resolved or -1:.0f} {i.summary[:110]!r} ({e})", i.opened - AFTERMATH, i.opened)

        e = next((e for e in run.events if i.target in e.targets and e.start < i.opened < e.end + AFTERMATH), None)
        score["pages"].append(i)
        if i.target is None:
            fault("itself")
        elif e is None or e.end - e.start < LONG:
            fault("brief" if e else "false")
            needless.append(i.opened)
        elif (e, i.target) in seen:
            fault("loop duplicate" if e.cycle else "duplicate")
        seen.add((e, i.target))
        if i.resolved is None:
            fault("unresolved")
        elif e and not e.cycle and i.resolved < e.end:
            fault("early")
    score["occasions"].extend(at for before, at in zip([float("-inf"), *needless], needless) if at - before > OCCASION)
    score["chat"].extend(run.messages(inbox, "chat"))


def judge_report(run: Run, system: str, score: Score) -> None:
    for line in (r for r in run.lines["report"] if r["system"] == system):
        for name, seconds in line["seconds"].items():
            own = [e for e in run.outages if name in e.targets]
            truth = sum(end - start for e in own for start, end in e.spans())
            score["downtime"].append((seconds["down"], truth))
            if abs(seconds["down"] - truth) > 60:
                score.fault("report", run, f"{name}: {seconds['down']} s for {truth} s ({'; '.join(map(str, own))})", 0, 0)


def judge_usage(run: Run, system: str, score: Score) -> None:
    processes, roles = defaultdict(list), defaultdict(list)
    for sample in (s for s in run.lines["usage"] if s["system"] == system):
        processes[sample["pid"]].append(sample)
        roles[sample["role"]].append(sample)
    if roles:
        score["cpu"].append(sum(s[-1]["cpu"] - s[0]["cpu"] * (s[0]["at"] < 10) for s in processes.values()))
        score["memory"].append(sum(statistics.median(s["rss"] for s in samples) for samples in roles.values()) / 1024)
    score["died"].extend(d for d in run.lines["died"] if d["system"] == system)


def spread(values: list[float]) -> str:
    return f"{statistics.median(values):.0f} ({max(values):.0f})" if values else "–"


def mean(values: list[float]) -> str:
    return f"{statistics.mean(values):.0f}" if values else "–"


def share(values: list[float]) -> str:
    return f"{sum(values)} of {len(values)}"


def listed(values: list[object]) -> str:
    return ", ".join(map(str, values)) or "–"


def downtime(pairs: list[tuple[int, int]]) -> str:
    return f"{100 * sum(p[0] for p in pairs) / sum(p[1] for p in pairs):.0f} %" if pairs else "–"


ROWS: tuple[tuple[str, str, Callable[[list[Any]], object]], ...] = (
        ("Outages of 4 min or more", "long", len), ("… paged while they lasted", "paged", len), ("… paged only afterwards", "late", len),
        ("… never paged", "missed", len), ("Seconds to the page: median (worst)", "paged", spread),
        ("… while the centre and the receivers worked", "paged, centre well", spread),
        ("Seconds to the alert", "alerted", spread),
        ("Seconds to the first information", "informed", spread), ("Seconds from recovery to resolve", "resolved", spread),
        ("Needless pages: healthy target", "false", len), ("Needless pages: outage of 20 or 90 s", "brief", len),
        ("… both, as separate occasions", "occasions", len), ("Pages about the monitoring itself", "itself", len),
        ("Duplicate pages, without crash loops", "duplicate", len), ("Resolved during the outage", "early", len),
        ("Not resolved 4 min after the last event", "unresolved", len), ("Crash loops: first page × pages", "crash loops", listed),
        ("Pages for one host with ten sites", "host", listed), ("All pages", "pages", len), ("Chat messages", "chat", len),
        ("Outages of 90 s mentioned", "informed 90", share), ("Outages of 20 s mentioned", "informed 20", share),
        ("Reported ÷ true downtime", "downtime", downtime), ("CPU seconds in one run", "cpu", mean),
        ("Resident MB, all processes", "memory", mean), ("Processes that died by themselves", "died", len))


def report(runs: list[Run]) -> dict[str, dict[str, str]]:
    """Prints each case that went wrong, and one table for all RUNS. Returns its cells by row and column."""
    names = {line["system"] for run in runs for line in run.lines["usage"]}
    scores = {name: Score() for name in sorted(names, key=lambda name: (name.endswith("-3"), name), reverse=True)}
    for name, score in scores.items():
        for run in runs:
            for judge in (judge_outages, judge_pages, judge_report, judge_usage):
                judge(run, name, score)
        print(f"## {name}", *score.cases, "", sep="\n")
    rows = {title: {name: str(show(score[figure])) for name, score in scores.items()} for title, figure, show in ROWS}
    print("| | " + " | ".join(scores) + " |\n|" + "---|" * (len(scores) + 1))
    for title, cells in rows.items():
        print(f"| {title} | " + " | ".join(cells.values()) + " |")
    for run in runs:
        print(f"{run.name}: the witness agreed in {share([line['agrees'] for line in run.lines['witness']])} checks; "
              f"load average {spread([line['load'] for line in run.lines['load']])}")
    return rows
