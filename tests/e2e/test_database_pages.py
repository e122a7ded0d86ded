# SPDX-License-Identifier: MIT
"""When the failure of PostgreSQL itself pages, with wake_after. deferred_pages_test has the exact times."""
import signal

from lab import Coordinator, Lab, equal, wait_for
from needs import needs
from pager import Pager
from peers import Receiver
from postgresql import Postgresql
from test_cluster import Pair
from test_postgresql import coordinator_on


def fail_to_commit(coordinator: Coordinator) -> None:
    equal(coordinator.api.call("POST", "/api/v1/regions", {"name": "tokyo"}).status, 503, "a change")


def actions(pager: Pager) -> list[str]:
    return [d.json["event_action"] for d in pager.deliveries if d.json["dedup_key"] == "quorate-store-connection"]


@needs("netns", "root", "servers", seconds=15)
def test_database_restart_informs(lab: Lab) -> None:
    """A restart of PostgreSQL only informs. A server that responds with an error, because it is full or read-only, pages at once."""
    server, hook, pager = Postgresql(lab).start(), Receiver(lab), Pager(lab, "pager")
    c = coordinator_on(lab, server, wake_after="1h", channels=[hook.channel, pager.channel]).start(60)
    server.signal(signal.SIGINT)
    server.process.wait()
    fail_to_commit(c)
    hook.wait("the event", type="coordinator.degraded", store="state")
    server.start()
    hook.wait("the recovery", type="coordinator.recovered", store="state")
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox")
    equal(pager.deliveries, [], "requests to the pager")

    full = ("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$;"
            "CREATE TRIGGER refuse BEFORE UPDATE ON node FOR EACH ROW EXECUTE FUNCTION refuse()")
    server.ask(full)
    fail_to_commit(c)
    wait_for(lambda: any(b"disk_full" in d.body for d in pager.deliveries), "the page about the disk")
    server.ask("DROP TRIGGER refuse ON node")
    wait_for(lambda: set(pager.incidents()) == set(pager.incidents("resolve")), "its resolution")

    server.ask("ALTER SYSTEM SET default_transaction_read_only = on")
    server.ask("SELECT pg_reload_conf()")
    wait_for(lambda: c.api.call("POST", "/api/v1/keys", {"name": "reader", "role": "viewer"}).status == 503, "a change that fails")
    wait_for(lambda: any(b"read-only" in d.body for d in pager.deliveries), "the page about the read-only database")
    c.kill()


@needs("netns", "root", "servers", "slow", seconds=30)
def test_database_outage_pages_once(lab: Lab) -> None:
    """A pair with only a pager loses its database for longer than wake_after. One incident opens from memory, and is resolved."""
    pager = Pager(lab, "pager")
    pair = Pair(lab, patience_ms=6000, wake_after="10s", channels=[pager.channel])
    pair.trio()
    pair.server.crash()
    fail_to_commit(pair.first)
    wait_for(pager.pages, "the page")
    pair.server.start()
    wait_for(lambda: actions(pager)[-1] == "resolve", "its resolution")
    wait_for(lambda: pair.first.status()["outbox"]["pending"] == 0, "an empty outbox")
    equal((len(pager.incidents()), actions(pager)), (1, ["resolve", "trigger", "resolve"]), "one incident, after any stale one")


@needs("netns", "root", "servers", "slow", seconds=20)
def test_database_outage_pages_default(lab: Lab) -> None:
    """A lasting outage wakes a pager of the organization default if nothing else can get it."""
    server, pager = Postgresql(lab).start(), Pager(lab, "pager")
    c = coordinator_on(lab, server, wake_after="2s", receivers={"allow": ["127.0.0.1/32"], "ports": [pager.port]}).start(60)
    c.api.must("PUT", "/api/v1/secrets/key", {"value": pager.channel["pagerduty"]})
    c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{**pager.channel, "pagerduty": {"secret": "key"}}]})
    server.crash()
    fail_to_commit(c)
    wait_for(pager.pages, "the page", 60)
    server.start()
    wait_for(lambda: actions(pager)[-1] == "resolve", "its resolution", 60)
