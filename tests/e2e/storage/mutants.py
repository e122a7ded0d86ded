#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Coordinators with a mistake on purpose, which the nemesis has to find. `mutants.py NAME FOLDER` writes the changed copies of their
sources into FOLDER, and the Makefile links them in place of the others. The product itself has no switch for this."""
import os
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
CLUSTER, POSTGRES = "coordinator/cluster/cluster.c", "coordinator/store/postgres/"

# For each mutant: file, text, and what stands there instead.
MUTANTS = {
    # A coordinator that was replaced learns of it nowhere, and goes on.
    "without_fences": [
        (CLUSTER, "\tif (atomic_load(&m->works))\n\t\tpostgres_end_replaced();\n", "\tif (atomic_load(&m->works))\n\t\treturn;\n"),
        (CLUSTER, "\tif (works && !owner)\n\t\tpostgres_end_replaced();\n", "\tif (works && !owner)\n\t\treturn;\n"),
        (CLUSTER, "return clock_boot_ms() < atomic_load(&m->valid_until_ms);", "return atomic_load(&m->valid_until_ms) != 0;"),
        (POSTGRES + "schema.c", "\"  RAISE EXCEPTION 'another coordinator has taken over' USING ERRCODE = 'QF001';\"", "\"  RETURN;\""),
        (POSTGRES + "owner.c", "if (end == PG_DONE && !settled.found)", "if (end == PG_DONE && !settled.found && !session->conn)"),
    ],
    "wall_clocks": [(CLUSTER, "clock_boot_ms()", "clock_wall_ms()")],
    "beats_wait": [(POSTGRES + "runs.c", "SET synchronous_commit = off; ", "")],
    # Whoever takes over ends the sessions of all runs, also of the next one on the same machine.
    "all_sessions": [(POSTGRES + "schema.c", "'quorate-coordinator ' || left(gone::text, 8) || ' %';",
                      "'quorate-coordinator %' AND pid <> pg_backend_pid();")],
    # The name of a run is the same as that of no run.
    "nobody": [(POSTGRES + "postgres.c", "rand_bytes(&s->boot, sizeof(s->boot));", "memset(&s->boot, 0, sizeof(s->boot));")],
}


def write_sources(name: str, folder: str) -> None:
    texts: dict[str, str] = {}
    for path, old, new in MUTANTS[name]:
        if path not in texts:
            with open(os.path.join(ROOT, path)) as f:
                texts[path] = f.read()
        if old not in texts[path]:
            sys.exit(f"tests/e2e/storage/mutants.py: {path} does not have {old!r} any more: change the mutant {name}")
        texts[path] = texts[path].replace(old, new)
    os.makedirs(folder, exist_ok=True)
    for path, text in texts.items():
        with open(os.path.join(folder, os.path.basename(path)), "w") as f:
            f.write(text)


if __name__ == "__main__":
    write_sources(*sys.argv[1:])
