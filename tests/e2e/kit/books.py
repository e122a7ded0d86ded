# SPDX-License-Identifier: MIT
"""What coordinators on one database did, written down by triggers of this test in the database itself, and by the receiver.

The trigger for changes of state runs at the end of each transaction. So it sees which coordinator owned the work at that moment, and a
transaction that is rolled back leaves nothing. The schema is copied to the standby like all else: what a failover forgets is not in the
books either.
"""
from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Iterator, Sequence

from kit.databases import Databases
from kit.follower import Event
from kit.probe_run import Run
from kit.probes import spooled
from lab import Lab, Probe, check
from peers import Receiver

CLAIMED = "3"  # OUTBOX_CLAIMED
AT_ONCE_S = 2.0
IN_FLIGHT = 4  # messages of one channel that a coordinator sends at the same time

TRIGGERS = """
CREATE SCHEMA books;
CREATE TABLE books.owner(at timestamptz NOT NULL DEFAULT clock_timestamp(), boot uuid, place text);
CREATE TABLE books.beat(at timestamptz NOT NULL DEFAULT clock_timestamp(), boot uuid NOT NULL, place text NOT NULL);
CREATE TABLE books.gone(at timestamptz NOT NULL DEFAULT clock_timestamp(), boot uuid NOT NULL, place text NOT NULL, remover text NOT NULL);
CREATE TABLE books.written(at timestamptz NOT NULL DEFAULT clock_timestamp(), writer text NOT NULL, place text, owner uuid, what text, id text,
    state text);
CREATE TABLE books.twin(at timestamptz NOT NULL DEFAULT clock_timestamp(), monitor text, kind text);
CREATE TABLE books.result(source bigint NOT NULL, sequence bigint NOT NULL, ended_ms bigint NOT NULL);

CREATE FUNCTION books.take() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO books.owner(boot, place) VALUES(NEW.owner, (SELECT split_part(address, ':', 1) FROM quorate.run WHERE boot = NEW.owner));
    RETURN NULL; END $$;
CREATE TRIGGER books AFTER UPDATE ON quorate.slot FOR EACH ROW WHEN (NEW.id = 0 AND NEW.owner IS DISTINCT FROM OLD.owner)
    EXECUTE FUNCTION books.take();
INSERT INTO books.owner(boot, place) SELECT owner, split_part(address, ':', 1) FROM quorate.slot JOIN quorate.run ON boot = owner WHERE id = 0;

CREATE FUNCTION books.follow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    IF TG_OP = 'DELETE' THEN
        INSERT INTO books.gone(boot, place, remover) VALUES(OLD.boot, split_part(OLD.address, ':', 1), current_setting('application_name'));
    ELSE
        INSERT INTO books.beat(boot, place) VALUES(NEW.boot, split_part(NEW.address, ':', 1));
    END IF;
    RETURN NULL; END $$;
CREATE TRIGGER books AFTER INSERT OR UPDATE OR DELETE ON quorate.run FOR EACH ROW EXECUTE FUNCTION books.follow();

CREATE FUNCTION books.write() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE it jsonb := to_jsonb(NEW); BEGIN
    INSERT INTO books.written(writer, place, owner, what, id, state)
        SELECT current_setting('application_name'), host(inet_client_addr()), owner, TG_TABLE_NAME,
            coalesce(it->>'key', it->>'id', it->>'sequence'), coalesce(it->>'state', it->>'open') FROM quorate.slot WHERE id = 0;
    IF TG_TABLE_NAME = 'alert' THEN
        INSERT INTO books.twin(monitor, kind) SELECT monitor_id, kind FROM quorate.alert
            WHERE open AND monitor_id = it->>'monitor_id' AND kind = it->>'kind' GROUP BY monitor_id, kind HAVING count(*) > 1;
    END IF;
    RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER books AFTER INSERT OR UPDATE ON quorate.message DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION books.write();
CREATE CONSTRAINT TRIGGER books AFTER INSERT OR UPDATE ON quorate.event DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION books.write();
CREATE CONSTRAINT TRIGGER books AFTER INSERT OR UPDATE ON quorate.alert DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION books.write();

CREATE FUNCTION books.store() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO books.result VALUES(NEW.source, NEW.sequence, NEW.started_wall_ms + (NEW.document::json->>'duration_ms')::bigint);
    RETURN NULL; END $$;
CREATE TRIGGER books AFTER INSERT ON quorate.result FOR EACH ROW EXECUTE FUNCTION books.store();
"""

REMOVED = "strpos(remover, ' ' || left(boot::text, 8) || ' ') = 0"  # by another run: it was replaced, and did not leave by itself
LAST_BEAT = "(SELECT max(at) FROM books.beat WHERE beat.boot = gone.boot AND beat.at < gone.at)"

# What must not be there, and the rows that show it.
NEVER = {
    "a coordinator was replaced before its lease had ended": f"SELECT at, place, at - {LAST_BEAT} FROM books.gone "
                                                             f"WHERE {REMOVED} AND at - {LAST_BEAT} < interval '5 s'",
    "a coordinator that was replaced has committed": "SELECT at, writer, what, id, state FROM books.written "
                                                     "WHERE strpos(writer, ' ' || left(owner::text, 8) || ' ') = 0",
    "two alerts of one monitor and kind were open": "SELECT * FROM books.twin",
    "the numbers of events have a gap": "SELECT sequence, next FROM (SELECT sequence, lead(sequence) OVER (ORDER BY sequence) AS next "
                                        "FROM quorate.event) AS event WHERE next <> sequence + 1",
}


class Claim:
    """A commit by which a coordinator noted that it is about to send a message."""

    def __init__(self, at: str, writer: str, place: str, key: str) -> None:
        self.at, self.writer, self.place, self.key = float(at), writer, place, key


class Books:
    def __init__(self, lab: Lab, databases: Databases, receivers: Sequence[Receiver]) -> None:
        self.lab, self.databases, self.receivers = lab, databases, receivers
        databases.primary.ask(TRIGGERS)

    def judge(self) -> None:
        broken = list(self.faults())
        check(not broken, "; ".join(broken))

    def events(self) -> list[Event]:
        return [(type, at, case) for type, at, case in self.databases.primary.ask(
            "SELECT type, document::json->>'timestamp', document::json#>>'{data,case}' FROM quorate.event ORDER BY sequence")]

    def owners(self) -> list[tuple[float, str]]:
        """From when on which address worked, by the true clock."""
        return [(float(at), place) for at, place in self.databases.primary.ask("SELECT extract(epoch FROM at), place FROM books.owner ORDER BY at")]

    def replaced(self) -> list[tuple[float, str]]:
        """When the coordinator at which address was replaced by another one, by the true clock."""
        return [(float(at), place) for at, place in self.databases.primary.ask(
            f"SELECT extract(epoch FROM at), place FROM books.gone WHERE {REMOVED} ORDER BY at")]

    def silences(self) -> list[tuple[float, float, str]]:
        """From when until when the coordinator at which address had no lease, though it went on afterwards."""
        return [(float(since), float(until), place) for since, until, place in self.databases.primary.ask(
            "SELECT extract(epoch FROM since), extract(epoch FROM at), place FROM "
            "(SELECT at, place, lag(at) OVER (PARTITION BY boot ORDER BY at) AS since FROM books.beat) AS beat "
            "WHERE at - since > interval '5 s' ORDER BY at")]

    def claims(self) -> list[Claim]:
        return [Claim(*row) for row in self.databases.primary.ask(
            f"SELECT extract(epoch FROM at), writer, place, id FROM books.written WHERE what = 'message' AND state = '{CLAIMED}'")]

    def faults(self) -> Iterator[str]:
        """Each rule that was broken."""
        for what, rows in NEVER.items():
            found = self.databases.primary.ask(rows + " LIMIT 5")
            if found:
                yield f"{what}: {found}"
        yield from self.faults_of_sessions()
        for receiver in self.receivers:
            yield from self.faults_of_messages(receiver)

    def faults_of_sessions(self) -> Iterator[str]:
        """Whoever takes over ends the sessions of the run that it replaces, and of no other. Each run has one all the time for its beats."""
        gone = [(boot[:8], float(at)) for boot, at in self.databases.primary.ask("SELECT boot, extract(epoch FROM at) FROM books.gone")]
        for server in self.databases.servers:
            for at, boot in re.findall(r"\((\S+)\) \[\d+\] quorate-coordinator (\w{8}) beats FATAL:  terminating connection due to administrator", server.text()):
                if not any(boot == name and abs(float(at) - when) < AT_ONCE_S for name, when in gone):
                    yield f"somebody ended the sessions of a coordinator that was not replaced ({boot})"

    def faults_of_messages(self, receiver: Receiver) -> Iterator[str]:
        """A message is sent after a claim, once for each run of a coordinator that has claimed it, and by a replaced one only if it was on
        its way at that moment. What is told from memory, while the database does not answer, is told once and without a claim."""
        owners, claims, late = self.owners(), self.claims(), Counter[float]()
        runs = {key: {c.writer for c in claims if c.key == key} for key in {c.key for c in claims}}
        from_memory = {d.id for d in receiver.deliveries if d.json.get("from_memory")}
        accepted = Counter(d.id for d in receiver.deliveries if d.answered == 200)
        true_time = time.time() - time.monotonic()
        for key, times in accepted.items():
            if times > (1 if key in from_memory else len(runs.get(key, ()))):
                yield f"message {key} came {times} times, and was claimed by {runs.get(key, 'nobody')}"
        for d in receiver.deliveries:
            at = d.at + true_time
            since, owner = max((o for o in owners if o[0] <= at), default=owners[0])
            if owner != d.sender and d.id not in from_memory:
                late[since] += 1
                if not any(c.key == d.id and c.place == d.sender and c.at <= since for c in claims):
                    yield f"message {d.id} came from {d.sender} {at - since:.1f} s after {owner} had taken over"
        repeated = sum(times - 1 for times in accepted.values())
        if repeated > IN_FLIGHT * (len(owners) - 1):
            yield f"{repeated} messages came again, in {len(owners) - 1} changes of the coordinator"
        if late and max(late.values()) > IN_FLIGHT:
            yield f"{max(late.values())} messages came from a coordinator that was replaced"

    def check_results(self, probes: list[Probe], kills: Sequence[tuple[Probe, float]]) -> int:
        """After the end of PROBES: each of their results is stored or still kept by its probe. Returns how many results there are.
        KILLS: which probe was killed at which time of the wall clock."""
        runs = self.stored_results()
        for probe in probes:
            for boot, kept in spooled(probe).items():
                runs.setdefault((probe.name, boot), Run()).add_spooled(kept)
        for (name, boot), run in runs.items():
            lost = run.lost([at for probe, at in kills if probe.name == name])
            check(not lost, f"{len(lost)} results of {name}, boot {boot}, were acknowledged and are not stored: {lost[:10]}")
        return sum(len(run.numbers) for run in runs.values())

    def stored_results(self) -> dict[tuple[str, str], Run]:
        """The results that were ever stored, by the name and the boot of their probe."""
        runs: dict[tuple[str, str], Run] = {}
        for name, boot, sequence, ended_ms in self.databases.primary.ask(
                "SELECT p.name, s.boot, r.sequence, r.ended_ms FROM books.result r JOIN quorate.source s ON s.id = r.source "
                "JOIN quorate.object p ON p.id = s.probe"):
            runs.setdefault((name, boot.replace("-", "").upper()), Run()).add_stored(int(sequence), int(ended_ms) / 1000)
        return runs
