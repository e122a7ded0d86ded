#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: page.py COMMAND…   runs COMMAND, shows what it prints, and writes the figures that it measured into docs/benchmarks.md.
       page.py --check    says whether the README's headline figures are those of that page

A program that finds FIGURES in its environment tells its figures in lines of JSON behind "figures: ":
  figures: {"table": "many", "rows": {"ROW": {"COLUMN": "TEXT", "COLUMN": 1.5, "COLUMN": [MEAN, LEAST, MOST]}}}
TABLE, ROW and COLUMN are in the page already: a figure without a place there is an error, unless NOT_SHOWN names it. Readers compare
the figures of a table, so a run that leaves some of them as they were is an error too (PER_COLUMN has the exceptions). The README's
headline figures are copies of some cells (MEASURED, SIMULATION). The page's first paragraph names the version and the processor. A
table of another run names its own; once all figures are new, change that paragraph by hand, and run `page.py true`."""
import json
import os
import re
import subprocess
import sys
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE, README = (os.path.join(ROOT, name) for name in ("docs/benchmarks.md", "README.md"))
PREFIX = "figures: "
SIMULATED = {"fleet", "fleet costs", "harder fleet", "partial outages", "harmless failures", "replay", "recorded outages", "restored outages"}
# Rows and columns that the simulations print, and the page omits
NOT_SHOWN = {"five seats, `second_opinion: false`", "five seats, one probe lies, no quarantine", "five seats, one probe lies, `second_opinion: true`",
             "majority of responses", "half fails, five seats, `second_opinion: false`", "two regions, three seats among 24 probes",
             "one region, no other faults", "one host, no other faults", "quorate, `wake_after: 1m`", "90th percentile to page",
             "half fails, three probes", "half fails, five seats", "a quarter fails, three probes", "a quarter fails, five seats",
             "back end, three probes", "samples per monitor"}
# Tables in which each column is a run of its own.
PER_COLUMN = {"coordinator", "capacity"}
# The README's columns -> those of the arena
SYSTEMS = [("three regions", "quorate-3"), ("one server", "quorate-1"), ("Prometheus, three regions", "prometheus-3")]
# The README's rows -> the rows of the arena whose cells fill the text
MEASURED = [
    ("Seconds from the outage to the page: median (worst)", "{}", ["Seconds to the page: median (worst)"]),
    ("Outages of 4 minutes or more that paged while they lasted", "{} of {}", ["… paged while they lasted", "Outages of 4 min or more"]),
    ("Needless pages for a healthy target", "{}", ["Needless pages: healthy target"]),
    ("Needless pages for an outage of 20 or 90 s", "{}", ["Needless pages: outage of 20 or 90 s"]),
    ("Processor time of one run, and memory, of all processes", "{} s, {} MB", ["CPU seconds in one run", "Resident MB, all processes"]),
]


def read(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


def machine() -> str:
    model = next((line.split(":")[1].strip() for line in read("/proc/cpuinfo").splitlines() if line.startswith("model name")), os.uname().machine)
    return f"{os.cpu_count()} × {model}"


def origin(table: str) -> str:
    """The version and the processor of a run. BIN names the programs if they are not those of this tree."""
    command = [os.path.join(os.environ["BIN"], "quorate"), "--version"] if table == "arena" and os.environ.get("BIN") else ["sh", "packaging/version.sh"]
    version = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout.split()[-1].partition(".g")[0]
    return version if table in SIMULATED else f"{version} on {machine()}"


def cells_of(line: str) -> list[str]:
    return [cell.strip() for cell in line.strip().strip("|").split("|")]


def part(page: str, table: str) -> tuple[int, int]:
    """Where TABLE's lines are in PAGE: (begin, end)."""
    found = re.search(rf"(?s)<!-- figures: {re.escape(table)} -->\n(.*?)<!-- end -->", page)
    if not found:
        sys.exit(f"page.py: no table '{table}' in the page")
    return found.span(1)


def pretty(value: str | float | list[float]) -> str:
    """A number with three digits that count; a whole number and a text as they are; a mean with its range."""
    if isinstance(value, list):
        mean, least, most = map(pretty, value)
        return mean if least == most else f"{mean} ({least} to {most})"
    if isinstance(value, str):
        return value
    if isinstance(value, int):
        return f"{value:,}"
    return f"{value:,.0f}" if value == 0 or value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.2f}" if value >= 1 else f"{value:.2g}"


def put(page: str, figures: dict[str, Any]) -> str:
    """PAGE with FIGURES in their places."""
    begin, end = part(page, figures["table"])
    lines = page[begin:end].split("\n")
    heads = cells_of(next(line for line in lines if line.startswith("|")))
    for row, values in figures["rows"].items():
        if row in NOT_SHOWN:
            continue
        at = next((i for i, line in enumerate(lines) if line.startswith("|") and cells_of(line)[0] == row), None)
        if at is None:
            sys.exit(f"page.py: table '{figures['table']}' has no row '{row}'")
        cells = cells_of(lines[at])
        for column, text in values.items():
            if column in NOT_SHOWN:
                continue
            if column not in heads:
                sys.exit(f"page.py: table '{figures['table']}' has no column '{column}'")
            cells[heads.index(column)] = pretty(text)
        lines[at] = f"| {' | '.join(cells)} |"
    return page[:begin] + "\n".join(lines) + page[end:]


def column_of(page: str, table: str, column: str) -> dict[str, str]:
    """The cells of COLUMN by their rows."""
    begin, end = part(page, table)
    rows = [cells_of(line) for line in page[begin:end].split("\n") if line.startswith("|")]
    return {row[0]: row[rows[0].index(column)] for row in rows[2:]}


def cell(page: str, table: str, row: str, column: str) -> str:
    return column_of(page, table, column)[row]


def require_one_run(page: str, table: str, written: set[tuple[str, str]]) -> None:
    """Exits if TABLE has a figure of an earlier run beside WRITTEN, the (row, column) of each new one."""
    begin, end = part(page, table)
    heads, _, *rows = (cells_of(line) for line in page[begin:end].split("\n") if line.startswith("|"))
    old = {(row[0], head) for row in rows for head, text in zip(heads[1:], row[1:]) if text != "–"} - written
    if table in PER_COLUMN:
        old = {at for at in old if any(at[1] == column for _, column in written)}
    if old:
        sys.exit(f"page.py: nothing is written, because table '{table}' would mix two runs; this one lacks {sorted(old)}")


def with_part(page: str, table: str, text: str) -> str:
    begin, end = part(page, table)
    return page[:begin] + text + page[end:]


def with_origin(page: str, table: str, written: set[tuple[str, str]]) -> str:
    """PAGE with the origin of the run that has WRITTEN cells of TABLE."""
    begin, end = part(page, table)
    lines = page[begin:end].splitlines(True)
    verbs = ["Simulated" if table in SIMULATED else "Measured"]
    if table in PER_COLUMN:
        verbs = sorted({f"The column {column} was measured" for _, column in written})
    rows = [line for line in lines if line.startswith("|")]
    others = [line for line in lines if not line.startswith(("|", "\n", *verbs))]
    return with_part(page, table, "".join([*rows, "\n", *others, *(f"{verb} with {origin(table)}.\n" for verb in verbs)]))


def without_repeated_origin(page: str) -> str:
    version, processor = (re.escape(str(text)) for text in re.findall(r"the figures are those of (\S+) on (.*)\.\n", page)[0])
    page = re.sub(rf"(?m)^(Simulated|Measured|The column .* was measured) with {version}( on {processor})?\.\n", "", page)
    page = re.sub(rf"(?m)^(.*easured with \S+) on {processor}\.$", r"\1.", page)
    return page.replace("\n\n<!-- end -->", "\n<!-- end -->")


def with_headlines(readme: str, page: str) -> str:
    rows = [["", *(words for words, _ in SYSTEMS)]]
    rows += [[words, *(form.format(*(cell(page, "arena", row, system) for row in cells)) for _, system in SYSTEMS)] for words, form, cells in MEASURED]
    head, *lines = (f"| {' | '.join(row)} |\n" for row in rows)
    return with_part(readme, "measured", head + "|---" * len(rows[0]) + "|\n" + "".join(lines))


def write(path: str, text: str) -> None:
    if read(path) != text:
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        print(f"{os.path.relpath(path, ROOT)} has the new figures")


def main() -> int:
    if sys.argv[1:] == ["--check"]:
        if with_headlines(read(README), read(PAGE)) != read(README):
            sys.exit("README.md: the headline figures are not those of docs/benchmarks.md: python3 tests/bench/page.py true")
        return 0
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    page = read(PAGE)
    written: dict[str, set[tuple[str, str]]] = {}
    env = {**os.environ, "FIGURES": "1"}
    with subprocess.Popen(sys.argv[1:], stdout=subprocess.PIPE, text=True, errors="replace", env=env, close_fds=False) as child:
        assert child.stdout  # a pipe
        for line in child.stdout:
            if line.strip().startswith(PREFIX):
                figures = json.loads(line.strip()[len(PREFIX):])
                written.setdefault(figures["table"], set()).update((row, column) for row, cells in figures["rows"].items() for column in cells)
                page = put(page, figures)
            else:
                print(line, end="", flush=True)
    if child.returncode == 0:
        for table, cells in written.items():
            require_one_run(page, table, cells)
            page = with_origin(page, table, cells)
        write(PAGE, without_repeated_origin(page))
        write(README, with_headlines(read(README), page))
    return child.returncode


if __name__ == "__main__":
    sys.exit(main())
