# SPDX-License-Identifier: MIT
"""Samples of what a released coordinator stored for organizations, routing, objectives and status pages: as SQLite files, as a
backup, and as a dump of PostgreSQL. They are in tests/released-interface, so no old program is needed.

With RELEASED=VERSION (tests/released-interface/make.sh) that version first writes the samples that it lacks, so FILE and COMMANDS
may use whatever is new. The enabled monitors are heartbeats, which need no probes; stored.py has the state of probes.
"""
import os
from typing import Any

from kit.old_state import load_dump
from kit.released import NOW
from kit.released_objects import Installation, each_sample, goes_on, write_postgresql, write_sqlite
from lab import Lab
from needs import needs


# ---- reading


@needs("released")
def test_released_objects(lab: Lab) -> None:
    """Organizations, people, routes, rotas, objectives, status pages, packed results and a pending escalation in SQLite are opened whole."""
    each_sample(lab, "objects.tar.xz", write_sqlite, lambda lab, facts: goes_on(Installation(lab, facts["ports"]), facts))


@needs("released")
def test_released_objects_backup(lab: Lab) -> None:
    """The same, from the released version's backup."""
    def test(lab: Lab, facts: dict[str, Any]) -> None:
        os.rename(lab.file("coordinator"), lab.file("unused"))
        site = Installation(lab, facts["ports"])
        site.administer(NOW, "restore", lab.file("backup"))
        goes_on(site, facts)

    each_sample(lab, "objects.tar.xz", write_sqlite, test)


@needs("netns", "root", "servers", "released")
def test_released_objects_postgresql(lab: Lab) -> None:
    """The same, from a dump of the released version's PostgreSQL database."""
    def test(lab: Lab, facts: dict[str, Any]) -> None:
        server = load_dump(lab)
        goes_on(Installation(lab, facts["ports"], store=server.address, store_password_file=server.password_file), facts)

    each_sample(lab, "objects-postgresql.tar.xz", write_postgresql, test)
