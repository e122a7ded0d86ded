# SPDX-License-Identifier: MIT
"""A seat counts only after it has reached the target."""
import contextlib
import os
import sqlite3
from collections.abc import Callable

from kit.cluster import coordinator_on
from kit.names import Unbound, serve_names
from kit.postgresql import Postgresql
from lab import Coordinator, Lab, Probe, equal, wait_for
from needs import needs
from peers import Site

WIKI = "wiki.quorate.test"
# The record has the id of its monitor, and no name.
REMOVE_PROOFS = "DELETE FROM object WHERE id IN (SELECT id FROM object WHERE name = 'wiki') AND name = '' RETURNING kind"


def add_probe(lab: Lab, coordinator: Coordinator, region: str, names: Unbound, name: str = "", **conf: object) -> Probe:
    probe: Probe = lab.probe(coordinator, name or region + "-1", region, name_servers=[names.address], **conf).start()
    lab.wait_connected(coordinator, probe, timeout=30)
    return probe


def wait_seats(coordinator: Coordinator, monitor: str, seats: int, unproven: list[str]) -> None:
    def is_reached() -> bool:
        x = coordinator.explain(monitor)
        found = (x["rule"]["seats"], sorted(x.get("unproven", {}).get("probes", [])), x["state"], x["tally"]["absent"], x["held"])
        return found == (seats, unproven, "up", 0, False)

    wait_for(is_reached, f"{monitor} to be up with {seats} seats, without {unproven}", 60)


def kinds(coordinator: Coordinator) -> list[str]:
    return sorted(a["kind"] for a in coordinator.alerts() if a["kind"] != "probe")


@needs("virtual")
def test_proof_policy(lab: Lab) -> None:
    """A probe that may not contact the resolved address loses its seat, and gets it back when it may."""
    site, names = Site(lab), serve_names(lab, [WIKI])
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["local", "tokyo", "paris"])
    add_probe(lab, coordinator, "local", names)
    tokyo = add_probe(lab, coordinator, "tokyo", names, allow=["127.0.0.2/32"])
    add_probe(lab, coordinator, "paris", names, allow=["127.0.0.2/32"])
    wiki = lab.monitor(coordinator, "wiki", "http", f"http://{WIKI}:{site.port}/")
    wait_for(lambda: [v["probe"] for v in coordinator.explain(wiki)["votes"]] == ["local-1"], "two seats to be given up", 30)
    wait_seats(coordinator, wiki, 1, ["paris-1", "tokyo-1"])

    tokyo.stop()
    with open(tokyo.token_file) as token:
        Probe(lab, "tokyo-1", token.read().strip(), tokyo.conf["link"], name_servers=[names.address]).start()
    wait_seats(coordinator, wiki, 2, ["paris-1"])
    equal(kinds(coordinator), [], "alerts of the monitor")


def upgrade(lab: Lab, coordinator: Coordinator, remove_proofs: Callable[[], object]) -> None:
    """Without stored proofs, as after an upgrade, the results show which of two failing seats has reached the target before."""
    site = Site(lab)
    inside, fading, outside = serve_names(lab, [WIKI]), Unbound(lab, "fading", {WIKI: "127.0.0.1"}).run(), Unbound(lab, "outside").run()
    lab.regions(coordinator, ["local", "tokyo", "paris"])
    add_probe(lab, coordinator, "local", inside)
    tokyo = add_probe(lab, coordinator, "tokyo", fading)
    add_probe(lab, coordinator, "paris", outside)
    wiki = lab.monitor(coordinator, "wiki", "http", f"http://{WIKI}:{site.port}/")
    wait_seats(coordinator, wiki, 2, ["paris-1"])
    tokyo.stop()
    with open(tokyo.token_file) as token:
        Probe(lab, "tokyo-1", token.read().strip(), tokyo.conf["link"], name_servers=[outside.address]).start()
    wait_for(lambda: "regional" in kinds(coordinator), "the alert about tokyo", 60)

    coordinator.stop()
    equal(remove_proofs(), 1, "stored records")
    coordinator.start()
    wait_seats(coordinator, wiki, 2, ["paris-1"])
    equal(coordinator.explain(wiki)["tally"]["down"], 1, "seats that say down")
    site.down()
    lab.wait_state(coordinator, wiki, "down", 60)


@needs("virtual", seconds=6)
def test_proof_upgrade(lab: Lab) -> None:
    """Derives the proofs from the results in SQLite."""
    coordinator = lab.coordinator().start()

    def remove_proofs() -> int:
        path = next(p for p in coordinator.databases() if os.path.basename(p) == "state.db")
        with contextlib.closing(sqlite3.connect(path)) as db, db:
            return len(db.execute(REMOVE_PROOFS).fetchall())

    upgrade(lab, coordinator, remove_proofs)


@needs("netns", "root", "servers", "slow", seconds=60)
def test_proof_upgrade_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    server = Postgresql(lab).start()
    upgrade(lab, coordinator_on(lab, server).start(60), lambda: len(server.ask(REMOVE_PROOFS.replace("object", "quorate.object"))))
