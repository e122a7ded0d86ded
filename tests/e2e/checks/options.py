# SPDX-License-Identifier: MIT
"""Runs the table of options (options_rows.py). A cell is a row on a column of the matrix: two checks that differ in one option."""
import copy
import json
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from checks.options_lab import Sites
from kit.matrix_columns import COLUMNS, Column, Option, Trait
from kit.matrix_lab import ZONE, Json, in_parallel, require_none
from lab import ROOT, read

# A reason code, or fields of the result by their paths, each with its value or a predicate.
Outcome = str | Mapping[str, Any]
FAILS: Outcome = {"verdict": "down"}  # where the reason depends on the type
TIMES_OUT: Outcome = {"verdict": "down"}  # the check gets SHORT_TIMEOUT, because it waits for what never comes
SHORT_TIMEOUT = "3s"


class Row(NamedTuple):
    """The row applies to each column that accepts the option and has the traits. Options are written as in the reference, where []
    is the first item of a list. A value may be a function of the column, and None removes an option."""
    option: str
    value: Any
    without: Outcome
    then: Outcome
    site: str = "shop"  # a label of options_lab.py
    path: str = "/"
    given: Json = {}  # more options of both checks
    instead: Json = {}  # more options of the check without the option, if it would be incomplete
    traits: Trait = Trait(0)
    only: Sequence[str] = ()  # names of columns
    skip: Sequence[str] = ()
    but: Mapping[str, Outcome] = {}  # replaces `then` for these types


class Check(NamedTuple):
    label: str
    type: str
    monitor: str  # JSON
    outcome: Outcome


def accepted_options() -> dict[str, set[str]]:
    """Each option that users can set, and the types that accept it. `make check` keeps the schema file equal to the tables in C."""
    monitor = json.loads(read(os.path.join(ROOT, "docs/quorate.schema.json")))["$defs"]["monitor"]
    every_type: set[str] = set(monitor["properties"]["type"]["enum"]) - {None}

    def leaves(path: str, schema: Json, types: set[str]) -> Iterator[tuple[str, set[str]]]:
        only = re.search(r"Only of: ([a-z ]+)$", schema.get("description", ""))
        types = types & set(only[1].split()) if only else types
        if "properties" in schema.get("items", {}):
            path, schema = path + "[]", schema["items"]
        if "properties" not in schema:
            yield path, types
        for name, field in schema.get("properties", {}).items():
            if not field.get("readOnly") and (path or name not in every_type):  # the short forms, such as http: URL
                yield from leaves(f"{path}.{name}".lstrip("."), field, types)
    return dict(leaves("", monitor, every_type))


def columns_of(row: Row, accepted: Mapping[str, set[str]]) -> dict[str, Column]:
    return {name: column for name, column in COLUMNS.items() if column.type in accepted.get(row.option, ())
            and row.traits in column.traits and name in (row.only or COLUMNS) and name not in row.skip}


def put(monitor: Json, option: str, value: Any) -> None:
    *parents, last = option.split(".")
    for name in parents:
        if value is None and name.removesuffix("[]") not in monitor:
            return
        if name.endswith("[]"):
            monitor = monitor.setdefault(name[:-2], [{"name": "step"} if name == "steps[]" else {}])[0]
        else:
            monitor = monitor.setdefault(name, {})
    if value is None:
        monitor.pop(last, None)
    else:
        monitor[last] = copy.deepcopy(value)


def checks_of(row: Row, name: str, column: Column) -> Iterator[Check]:
    for side, options, outcome in (("without it", {row.option: None, **row.instead}, row.without),
                                   ("with it", {row.option: row.value}, row.but.get(column.type, row.then))):
        monitor = copy.deepcopy(column.monitor(f"{row.site}.{ZONE}", row.path, ~Option(0)))
        for option, value in [*row.given.items(), *options.items()]:
            put(monitor, option, value(column) if callable(value) else value)
        if outcome is TIMES_OUT:
            monitor["timeout"] = SHORT_TIMEOUT
        if column.type == "registration" and (outcome is FAILS or str(outcome).startswith("tls.")):
            outcome = "internal.registry"  # a registry that fails says nothing about the domain
        yield Check(f"{row.option} on {name} at {row.site}{row.path}, {side}", column.type, json.dumps(monitor, sort_keys=True), outcome)


def differences(result: Json, outcome: Outcome) -> Iterator[str]:
    for path, expected in ({"reason": outcome} if isinstance(outcome, str) else outcome).items():
        found: Any = result
        for name in path.split("."):
            found = None if not found else found[int(name)] if name.isdigit() else found.get(name)
        if not (found is not None and expected(found) if callable(expected) else found == expected):
            yield f"{path} is {found!r}" + ("" if callable(expected) else f" instead of {expected!r}")


def try_rows(world: Sites, rows: Sequence[Row], chosen: Callable[[Column], bool], at_once: int) -> None:
    """Runs the cells of the CHOSEN columns. The environment variable ROWS selects options by a regular expression."""
    accepted = accepted_options()
    checks = [check for row in rows if re.search(os.environ.get("ROWS", ""), row.option)
              for name, column in columns_of(row, accepted).items() if chosen(column) for check in checks_of(row, name, column)]
    # Many cells share a monitor. Pings of one process would share their sequence numbers, by which the far site loses them.
    alone = sorted({check.monitor for check in checks if check.type in ("ping", "browser")})
    others = sorted({check.monitor for check in checks} - set(alone))
    results: dict[str, Json] = {}

    def run(batch: list[str]) -> list[str]:
        secret = ["--secret", f"identity={world.identity}"] if '"identity"' in "".join(batch) else []
        results.update(zip(batch, world.check([json.loads(monitor) for monitor in batch], *secret)))
        return []
    problems = in_parallel(run, [[monitor] for monitor in alone] + [others[i:i + 8] for i in range(0, len(others), 8)], at_once)
    for check in checks:
        if check.monitor in results and (found := ", ".join(differences(result := results[check.monitor], check.outcome))):
            problems.append(f"{check.label}: {found} ({result['reason']}: {result.get('detail')})")
    print(f"    {len(checks) // 2} cells, {len(results)} checks")
    require_none(problems + world.invalid_results())
