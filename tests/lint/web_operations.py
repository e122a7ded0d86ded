#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Fails for each operation of the API that no page of the dashboard uses, except those in EXEMPT.

It compares the rows of routes in the coordinator's sources with the paths in the dashboard's sources. A path counts for the method that
stands directly before it, and otherwise for GET. In the description of a generated page (forms/object_page.jsx), `list` is read and
posted to, and `one` is read, replaced and deleted. This shows that a page has the request, not that a user can cause it."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
Operation = tuple[str, str]  # the method, and the path below /api/v1 with {} for each parameter
EXEMPT = {
    **dict.fromkeys(("getDoor", "rotateDoor", "listCoordinators", "drainCoordinator"), "operation of the coordinator's hosts"),
    "getUsualTimes": "for `quorate rehearse`; the dashboard shows the limits of the explanation",
    "reportAvailability": "for `quorate report`; the dashboard has its figures in the monthly report",
    "reportOutages": "for `quorate report outages`; the dashboard lists them for each monitor",
    "endSelectedMaintenance": "for deploy scripts; the dashboard ends a window by its id",
    "joinProbe": "called by probes",
    "leaveProbe": "called by probes",
    "getStatusFiles": "for the job that copies a status page to another host",
    "answerCall": "called by the telephone provider",
    "streamAlerts": "for programs; the dashboard has /stream",
}


def offered() -> dict[Operation, str]:
    """The id of each operation."""
    rows = (row for file in (ROOT / "coordinator").rglob("*.c")
            for row in re.findall(r'\{"([A-Z]+)",\s+API_V1\s+"([^"]+)",\s+"(\w+)"', file.read_text()))
    return {(method, re.sub(r"\{\w+\}", "{}", path)): name for method, path, name in rows}


def paths_in(text: str) -> Iterator[tuple[str, str]]:
    """Each path in TEXT, after the source text that says how it is used."""
    for _ in range(3):  # innermost expressions first
        text = re.sub(r"\$\{[^{}]*\}", "\0", re.sub(r"(?<=\()\{[^{}`]*\}(?=\))", "", text))
    for before, path in re.findall(r"""('[A-Z]+',\s+|list: |one: \(\w+\) => |<Make\b[^<]*?path=\{?|href=\{?)?['"`](/[\w/.\0-]+)""", text):
        if not before.startswith("href") or path.startswith("/api/v1"):
            yield before, re.sub(r"(?<!/)\0", "", path.removeprefix("/api/v1")).replace("\0", "{}")


def methods_after(before: str) -> list[str]:
    if before.startswith("'"):
        return [before.strip("', \n")]
    return {"list": ["GET", "POST"], "one:": ["GET", "PUT", "DELETE"], "<Mak": ["POST"]}.get(before[:4], ["GET"])


def used() -> set[Operation]:
    files = (file for file in (ROOT / "coordinator/web/src").rglob("*.js*") if file.name != "pages.js")
    return {(method, path) for file in files for before, path in paths_in(file.read_text()) for method in methods_after(before)}


def unused() -> dict[Operation, str]:
    known = used()
    return {operation: name for operation, name in sorted(offered().items(), key=lambda row: row[0][::-1]) if operation not in known}


def main() -> int:
    left = unused()
    for (method, path), name in left.items():
        if name not in EXEMPT:
            print(f"no page of the dashboard uses {name}: {method} {path}")
    for name in EXEMPT.keys() - left.values():
        print(f"{name} is listed in EXEMPT, but is used or does not exist")
    return int(set(left.values()) != EXEMPT.keys())


if __name__ == "__main__":
    sys.exit(main())
