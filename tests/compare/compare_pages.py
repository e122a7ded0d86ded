# SPDX-License-Identifier: MIT
"""Reads pages from the record of a simulation (tests/whole/record.h), and pairs those of two versions. It knows no rule of the product."""
import json
import re
import subprocess
from typing import Iterator, NamedTuple, Optional

from compare_histories import Failure, History

RECEIVERS = ("pager", "push")
TOLERANCE_S = 60


class Page(NamedTuple):
    second: int
    receiver: str
    monitors: list[str]


def play(program: str, history: History) -> list[Page]:
    """A page is a loud message of ntfy, or a trigger that opens an incident. The latter stands for the monitors that the incident has by a minute later."""
    pages: list[Page] = []
    incidents: dict[str, Page] = {}
    members: dict[str, set[str]] = {}
    for entry in json.loads(subprocess.check_output([program, "record", "/dev/stdin"], input=history.text, text=True)):
        second, body = entry["at_ms"] // 1000, entry.get("body", {})
        if "action" in entry and history.actions[entry["action"]][1:] == ["pagerduty", "resolve"]:
            incidents.clear()
        if body.get("priority") == 5:
            pages.append(Page(second, "push", [m for m in history.monitors if re.search(rf"\b{m}\b", body["message"])]))
        if "event" not in entry or entry["service"] != 0:
            continue
        event, key = entry["event"], entry["event"]["dedup_key"]
        if event["event_action"] == "resolve":
            incidents.pop(key, None)
        elif event["event_action"] == "trigger":
            members.setdefault(key, set()).add(event["payload"]["source"])
            if key not in incidents:
                incidents[key] = Page(second, "pager", [])
                pages.append(incidents[key])
            if second <= incidents[key].second + TOLERANCE_S:
                incidents[key].monitors[:] = sorted(members[key])
    return pages


class Pair(NamedTuple):
    failure: Failure
    old_s: Optional[int]
    new_s: Optional[int]

    @property
    def outcome(self) -> str:
        if self.old_s is None or self.new_s is None:
            return "new" if self.old_s is None else "lost"
        return "later" if self.new_s > self.old_s + TOLERANCE_S else "sooner" if self.new_s < self.old_s - TOLERANCE_S else "same"


def pair(failures: list[Failure], old: list[int], new: list[int]) -> Iterator[Pair]:
    """The n-th page for a failure in one version belongs to the n-th in the other. Pages within the tolerance match across its borders."""
    def failure_at(second: int) -> Failure:
        return next(f for f in reversed(failures) if f.from_s <= second)

    left = list(new)
    for second in old:
        match = next((s for s in left if failure_at(s) is failure_at(second) or abs(s - second) <= TOLERANCE_S), None)
        if match is not None:
            left.remove(match)
        yield Pair(failure_at(second), second, match)
    yield from (Pair(failure_at(second), None, second) for second in left)
