# SPDX-License-Identifier: MIT
"""States in samples/ that the coordinator of an old release has written. They take the place of its programs, which no test builds."""
import json
import os
import time
from typing import Any

from kit.clocks import WallClock
from kit.postgresql import Postgresql
from lab import ROOT, Lab, read, write
from peers import run

SAMPLES = os.path.join(ROOT, "tests/e2e/samples")


def load_dump(lab: Lab) -> Postgresql:
    """A server with the content of dump.sql in LAB."""
    server: Postgresql = Postgresql(lab).start()
    dump = write(os.path.join(server.folder, "dump.sql"), read(lab.file("dump.sql")), 0o644)
    server.run("psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-h", server.folder, "-U", "quorate", "-d", "postgres", "-f", dump)
    return server


class OldState:
    """The sample NAME, unpacked into LAB. A coordinator with the settings .conf continues it at the time when it was written."""

    def __init__(self, lab: Lab, name: str) -> None:
        run("tar", "-C", lab.dir, "--no-same-owner", "-xJf", os.path.join(SAMPLES, name + ".tar.xz"))
        self.facts: dict[str, Any] = json.loads(read(lab.file("facts.json")))
        self.clock = WallClock(lab, "fixed", round(self.facts["written_at"] + 2 - time.time()))
        self.server = load_dump(lab) if os.path.exists(lab.file("dump.sql")) else None
        self.conf: dict[str, Any] = {"prefix": self.clock.prefix}
        if self.server:
            self.conf.update(store=self.server.address, store_password_file=self.server.password_file)
