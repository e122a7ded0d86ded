#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""Lists the operations of the API that no page of the dashboard uses.

It compares the rows of routes in the coordinator's sources with the paths in the dashboard's sources. A path counts for the method that
stands directly before it, and otherwise for GET. `collection: '/PATH'` describes a generated page, which lists, creates, reads, replaces
and deletes."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
Operation = tuple[str, str]  # the method, and the path below /api/v1 with {} for each parameter


def offered() -> dict[Operation, str]:
    """The id of each operation."""
    rows = (row for file in (ROOT / "coordinator").rglob("*.c")
            for row in re.findall(r'\{"([A-Z]+)",\s+API_V1\s+"([^"]+)",\s+"(\w+)"', file.read_text()))
    return {(method, re.sub(r"\{\w+\}", "{}", path)): name for method, path, name in rows}


def used() -> set[Operation]:
    found: set[Operation] = set()
    for file in (ROOT / "coordinator/web/src").rglob("*.js*"):
        text = file.read_text()
        for _ in range(3):  # innermost expressions first
            text = re.sub(r"\$\{[^{}]*\}", "\0", re.sub(r"(?<=\()\{[^{}]*\}(?=\))", "", text))
        for before, path in re.findall(r"""('[A-Z]+',\s+|collection[:=] ?|<Make\b[^<]*?path=\{?|href=\{?|path: )?['"`](?:/api/v1)?(/[\w/.\0-]+)""", text):
            path = re.sub(r"(?<!/)\0", "", path).replace("\0", "{}")
            if before.startswith("collection"):
                found |= {("GET", path), ("POST", path), *((method, path + "/{}") for method in ("GET", "PUT", "DELETE"))}
            elif file.name != "pages.js" and not before.startswith("href"):
                found.add((before.strip("', \n") if before[:1] == "'" else "POST" if before[:1] == "<" else "GET", path))
    return found


def unused() -> dict[Operation, str]:
    known = used()
    return {operation: name for operation, name in sorted(offered().items(), key=lambda row: row[0][::-1]) if operation not in known}


if __name__ == "__main__":
    for (method, path), name in unused().items():
        print(f"{method:7}{path:45}{name}")
