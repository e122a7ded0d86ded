# SPDX-License-Identifier: MIT
"""Fills the state.db of a stopped coordinator with copies of a real outage. The times inside the documents stay those of the original."""
import random
import sqlite3
import uuid

CASE_LETTERS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"


class PastOutages:
    def __init__(self, db: sqlite3.Connection) -> None:
        self.db, self.dice = db, random.Random(1)
        self.id, self.case, self.monitor, self.organization, self.document = db.execute(
            "SELECT id, case_id, monitor_id, organization, document FROM alert WHERE kind = 'down' AND NOT open").fetchone()
        self.events = db.execute("SELECT type, document FROM event WHERE alert = ? ORDER BY sequence", (self.id,)).fetchall()

    def add(self, monitor: str, wall_ms: int, padding: int = 0) -> str:
        """Adds a closed alert and its events, with PADDING blanks after each document. Returns its case."""
        alert = wall_ms.to_bytes(6, "big") + self.dice.randbytes(10)
        case = "".join(letter if letter == "-" else self.dice.choice(CASE_LETTERS) for letter in self.case)
        names = {str(uuid.UUID(bytes=self.id)): str(uuid.UUID(bytes=alert)), self.case: case, self.monitor: monitor}

        def copy(document: str) -> str:
            for old, new in names.items():
                document = document.replace(old, new)
            return document + " " * padding

        self.db.execute("INSERT INTO alert(id, case_id, open, opened_wall_ms, kind, monitor_id, organization, document) VALUES(?, ?, 0, ?, 'down', ?, ?, ?)",
                        (alert, case, wall_ms, monitor, self.organization, copy(self.document)))
        self.db.executemany("INSERT INTO event(type, alert, wall_ms, organization, document) VALUES(?, ?, ?, ?, ?)",
                            [(kind, alert, wall_ms, self.organization, copy(document)) for kind, document in self.events])
        return case
