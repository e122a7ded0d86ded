# SPDX-License-Identifier: MIT
"""A waiting message survives a restart although the outbox and its index disagree about it."""
import contextlib
import shutil
import sqlite3
import urllib.parse

from kit.coordinators import state_file
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver
from storage.page_damage import flipped_bit, passes_integrity_check


def damage_index(path: str) -> None:
    """Byte 2 of an entry is the type of the column `state`: 8 stands for 0 (waiting), and 9 for 1 (sent)."""
    flipped_bit(path, "message_state", 2).apply(path)


def damage_table(path: str) -> None:
    """The row says that the message was sent, and the index stays as it is."""
    with contextlib.closing(sqlite3.connect(path)) as db, db:
        db.execute("UPDATE message SET state = 1")
    damage_index(path)


@needs(seconds=5)
def test_damaged_outbox(lab: Lab) -> None:
    """Whether the index or the table has the flipped bit, the start repairs the outbox, and sends the message."""
    receiver = Receiver(lab)
    receiver.answer = 503
    original = lab.coordinator(channels=[receiver.channel]).start()
    original.api.must("POST", "/api/v1/monitors", {"name": "backup", "heartbeat": "1d"})
    report = urllib.parse.urlsplit(original.api.must("GET", "/api/v1/monitors/backup/heartbeat")["address"]).path
    original.api.get(report + "/fail", key=None)
    wait_for(lambda: original.status()["outbox"]["failed_attempts"], "a failed attempt")
    equal(original.stop(), 0, "the exit code")
    receiver.answer = 200
    for damage in damage_index, damage_table:
        c = lab.coordinator(name=damage.__name__, channels=[receiver.channel])
        shutil.copytree(original.dir, c.dir, dirs_exist_ok=True, ignore=shutil.ignore_patterns("reserve", "*.sock"))
        damage(state_file(c))
        check(not passes_integrity_check(state_file(c)), "the file is damaged")
        receiver.deliveries.clear()
        c.start()
        receiver.wait("the waiting message", type="alert.opened")
        check("store.outbox_damaged repaired=1" in c.text(), "the log names the damage")
        equal(c.stop(), 0, "the exit code")
        c.check_integrity()
