#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: page.py COMMAND…   runs COMMAND, shows what it prints, and writes the figures that it measured into docs/benchmarks.md.
       page.py --check    says whether the README's headline figures are those of that page

A program that finds FIGURES in its environment tells its figures in lines of JSON behind "figures: ":
  figures: {"table": "many", "rows": {"ROW": {"COLUMN": "TEXT", "COLUMN": 1.5, "COLUMN": [MEAN, LEAST, MOST]}}}
TABLE, ROW and COLUMN are in the page already: a figure without a place there is an error, unless NOT_SHOWN names it. Readers compare
the figures of a table, so a run that leaves some of them as they were is an error too (PER_RUN has the exceptions). The README's
headline figures are copies of some cells (HEADLINES). Figures of another machine than the one that the page names are not written,
except those of simulations."""
import json
import os
import re
import subprocess
import sys
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE, README = (os.path.join(ROOT, name) for name in ("docs/benchmarks.md", "README.md"))
PREFIX = "figures: "
SIMULATED = {"fleet", "fleet costs", "harder fleet", "replay", "recorded outages", "restored outages"}
# Rows and columns that the simulations print, and the page omits
NOT_SHOWN = {"five seats, `second_opinion: false`", "five seats, one probe lies, no quarantine", "five seats, one probe lies, `second_opinion: true`",
             "majority of responses", "half fails, five seats, `second_opinion: false`", "two regions, three seats among 24 probes",
             "one region, no other faults", "one host, no other faults", "quorate, `wake_after: 1m`", "90th percentile to page"}
# Tables in which each row (0) or each column (1) is a run of its own, as the page says
PER_RUN = {"first alert": 0, "coordinator": 1}
# README's words -> how the cells (table, row, column) are put into them
HEADLINES = [
    *((f"Outage to alert, five probes, 60 s interval, target {how}", "median {} s, 99th percentile {} s", [("detection", how, "median"), ("detection", how, "99 %")])
      for how in ("refuses connections", "does not respond")),
    ("Memory of a probe with 10,000 monitors", "{}", [("many", "memory of a probe with 10,000 monitors", "figure")]),
    ("CPU time of an HTTPS check by host name", "{} (blackbox_exporter: {})",
     [("by name", "HTTPS, P-256", column) for column in ("by host name", "blackbox_exporter, by host name")]),
]
# README's words -> the row of the simulation, the end of the names of its harder worlds, and the row of the replay; "": it has none
FLEETS = [
    ("one probe, with Gatus's rule", "one probe, as Gatus", "", ""),
    ("one probe", "one probe", "", ""),
    ("three probes", "three probes", ", three probes", "three probes"),
    ("five seats, with spare probes", "five seats among 24 probes", ", five seats", "five seats, a spare probe in each region"),
]
# README's words -> the table and its column; of "harder fleet", the world with the highest mean
VERDICTS = [
    ("Needless wake-ups", "fleet", "needless wake-ups"),
    ("… in the worst of the harder worlds", "harder fleet", "needless wake-ups"),
    ("Doubtful wake-ups on recorded Internet paths", "replay", "doubtful wake-ups"),
    ("Outages of ten minutes or more that wake nobody, of about 120", "fleet", "long outages not paged"),
    ("… in the worst of the harder worlds", "harder fleet", "long outages not paged"),
    ("Median time to the alert", "fleet", "median to alert"),
    ("Median time to the page", "fleet", "median to page"),
    ("False `down` alerts", "fleet", "false `down` alerts"),
    ("Alerts about probes, per fleet; they wake nobody", "fleet costs", "`probe` alerts per fleet"),
]
WAKE_UPS = ("On [recorded outages of 334 sites](docs/benchmarks.md#wake-ups), with brief ones restored by a model, 50 monitors wake their owner {} times a month\n"
            "with `wake_after: 2m`, which `quorate setup` sets, and {} times without it; models of the default rules of Uptime Kuma and Gatus give {} and {}.\n")
WAKE_UP_ROWS = ["quorate, `wake_after: 2m`", "quorate without `wake_after`", "Uptime Kuma, default (no retry)", "Gatus, default (3 failures)"]


def read(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


def machine() -> str:
    model = next((line.split(":")[1].strip() for line in read("/proc/cpuinfo").splitlines() if line.startswith("model name")), os.uname().machine)
    return f"{model}, {os.cpu_count()} processor{'s' if os.cpu_count() != 1 else ''}, Linux {os.uname().release}"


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
    if table in PER_RUN:
        axis = PER_RUN[table]
        old = {at for at in old if any(at[axis] == new[axis] for new in written)}
    if old:
        sys.exit(f"page.py: nothing is written, because table '{table}' would mix two runs; this one lacks {sorted(old)}")


def verdict(page: str, table: str, column: str, simulated: str, harder: str, replayed: str) -> str:
    cells = column_of(page, table, column)
    if table != "harder fleet":
        return cells.get(replayed if table == "replay" else simulated, "–")
    figures = [text for row, text in cells.items() if harder and row.endswith(harder) and text != "–"]
    return max(figures, key=lambda text: float(text.split()[0].replace(",", "")), default="–")


def with_table(readme: str, table: str, rows: list[list[str]]) -> str:
    begin, end = part(readme, table)
    lines = [f"| {' | '.join(row)} |\n" for row in rows]
    return readme[:begin] + lines[0] + "|---" * len(rows[0]) + "|\n" + "".join(lines[1:]) + readme[end:]


def with_headlines(readme: str, page: str) -> str:
    verdicts = [[words, *(verdict(page, table, column, *fleet[1:]) for fleet in FLEETS)] for words, table, column in VERDICTS]
    measured = [[words, form.format(*(cell(page, *at) for at in cells))] for words, form, cells in HEADLINES]
    readme = with_table(readme, "verdicts", [["per monitor and year", *(fleet[0] for fleet in FLEETS)], *verdicts])
    begin, end = part(readme, "wake-ups")
    readme = readme[:begin] + WAKE_UPS.format(*(cell(page, "restored outages", row, "wake-ups") for row in WAKE_UP_ROWS)) + readme[end:]
    return with_table(readme, "headlines", [["measured on two cores", "figure"], *measured])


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
    if written.keys() - SIMULATED and f"Machine: {machine().rpartition(', Linux')[0]}\n" not in page:
        print(f"docs/benchmarks.md keeps its figures, which are of another machine than this one ({machine()})")
    elif child.returncode == 0:
        for table, cells in written.items():
            require_one_run(page, table, cells)
        write(PAGE, page)
        write(README, with_headlines(read(README), page))
    return child.returncode


if __name__ == "__main__":
    sys.exit(main())
