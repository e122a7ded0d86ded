# SPDX-License-Identifier: MIT
"""A seat counts only after it has reached the target."""
import contextlib
import os
import sqlite3
from collections.abc import Callable

from lab import Coordinator, Lab, Probe, check, equal, wait_for
from names import Unbound, serve_names
from needs import needs
from peers import Receiver, Site
from postgresql import Postgresql
from test_postgresql import coordinator_on

WIKI, SHOP = "wiki.quorate.test", "shop.quorate.test"
# The record has the id of its monitor, and no name.
REMOVE_PROOFS = "DELETE FROM object WHERE id IN (SELECT id FROM object WHERE name = 'wiki') AND name = '' RETURNING kind"


def add_probe(lab: Lab, coordinator: Coordinator, region: str, names: Unbound, name: str = "", **conf: object) -> Probe:
    probe: Probe = lab.probe(coordinator, name or region + "-1", region, name_servers=[names.address], **conf).start()
    lab.wait_connected(coordinator, probe, timeout=30)
    return probe


def wait_seats(coordinator: Coordinator, monitor: str, seats: int, unproven: list[str], state: str = "up") -> None:
    def is_reached() -> bool:
        x = coordinator.explain(monitor)
        found = (x["rule"]["seats"], sorted(x.get("unproven", {}).get("probes", [])), x["state"], x["tally"]["absent"], x["held"])
        return found == (seats, unproven, state, 0, False)

    wait_for(is_reached, f"{monitor} to be {state} with {seats} seats, without {unproven}", 60)


def edit(coordinator: Coordinator, monitor: str, changes: dict[str, object]) -> None:
    path = f"/api/v1/monitors/{monitor}"
    old = coordinator.api.must("GET", path)
    coordinator.api.must("PUT", path, {**{key: old[key] for key in ("name", "type", "target", "interval", "timeout")}, **changes})


def kinds(coordinator: Coordinator) -> list[str]:
    return sorted(a["kind"] for a in coordinator.alerts() if a["kind"] != "probe")


@needs(seconds=90)
def test_proof(lab: Lab) -> None:
    """Two regions are added in which the name of an intranet does not exist. It stays up, and its outage still alerts."""
    receiver, site = Receiver(lab), Site(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    inside, outside = serve_names(lab, [WIKI, SHOP]), Unbound(lab, "outside", {SHOP: "127.0.0.1"}).run()
    lab.regions(coordinator, ["local", "tokyo", "paris"])
    add_probe(lab, coordinator, "local", inside)
    wiki, docs = (lab.monitor(coordinator, name, "http", f"http://{WIKI}:{site.port}/{name}") for name in ("wiki", "docs"))
    lab.wait_state(coordinator, wiki, "up")
    add_probe(lab, coordinator, "tokyo", outside)
    paris = add_probe(lab, coordinator, "paris", outside)
    wait_seats(coordinator, wiki, 1, ["paris-1", "tokyo-1"])

    alert = receiver.wait("the message about both monitors", 90, type="alert.opened").alert
    equal((alert["reason"]["code"], alert["severity"], sorted(alert["monitors"])), ("probe.unproven", "warning", ["docs", "wiki"]), "the alert")
    check("docs" in alert["reason"]["text"], f"the message names the monitors: {alert['reason']}")
    check("2 monitors are judged without" in lab.cli(coordinator, "status").stdout, "status counts the monitors")
    check("'regions'" in lab.cli(coordinator, "explain", "wiki").stdout, "explain names the remedy")
    equal(kinds(coordinator), [], "alerts of the monitors")

    # The stored record, not a new result, keeps the seat of a stopped probe out of the quorum. Another path keeps that record.
    paris.stop()
    coordinator.stop()
    coordinator.start()
    edit(coordinator, wiki, {"target": f"http://{WIKI}:{site.port}/health", "timeout": "900ms", "quorum": {"domain": "probe"}})
    wait_seats(coordinator, wiki, 1, ["paris-1", "tokyo-1"])
    paris.start()
    site.down()
    lab.wait_state(coordinator, wiki, "down", 60)
    site.up()
    wait_seats(coordinator, wiki, 1, ["paris-1", "tokyo-1"])
    equal([a["state"] for a in coordinator.alerts() if a["reason"]["code"] == "probe.unproven"], ["open"], "the alert after a restart")

    # Without the only region that has reached it, the monitor cannot be judged, and is not down.
    edit(coordinator, docs, {"regions": ["tokyo", "paris"], "quorum": {"undetermined_after": "10s"}})
    lab.wait_state(coordinator, docs, "undetermined", 60)
    edit(coordinator, docs, {})
    wait_seats(coordinator, docs, 1, ["paris-1", "tokyo-1"])

    # A new host forgets the proofs, so one that nobody can reach is down with all seats.
    edit(coordinator, wiki, {"target": f"http://{SHOP}:1/"})
    wait_seats(coordinator, wiki, 3, [], "down")
    edit(coordinator, docs, {"regions": ["local"]})
    wait_for(lambda: [a["state"] for a in coordinator.alerts() if a["reason"]["code"] == "probe.unproven"] == ["closed"], "the alert to close", 90)


@needs(seconds=20)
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


@needs(seconds=30)
def test_proof_upgrade(lab: Lab) -> None:
    """Derives the proofs from the results in SQLite."""
    coordinator = lab.coordinator().start()

    def remove_proofs() -> int:
        path = next(p for p in coordinator.databases() if os.path.basename(p) == "state.db")
        with contextlib.closing(sqlite3.connect(path)) as db, db:
            return len(db.execute(REMOVE_PROOFS).fetchall())

    upgrade(lab, coordinator, remove_proofs)


@needs("netns", "root", "servers", seconds=60)
def test_proof_upgrade_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    server = Postgresql(lab).start()
    upgrade(lab, coordinator_on(lab, server).start(60), lambda: len(server.ask(REMOVE_PROOFS.replace("object", "quorate.object"))))
