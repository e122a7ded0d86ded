# SPDX-License-Identifier: MIT
"""An asynchronous standby is promoted while it lacks the newest commits."""
from kit.cluster import Pair, coordinator_on
from kit.coordinators import of
from kit.postgresql import LaggingStandby, Postgresql
from kit.tls_servers import Servers
from lab import check, equal, wait_for
from needs import needs
from peers import Receiver, Site

EVENTS = "SELECT sequence, type, alert FROM quorate.event ORDER BY sequence"


def two_servers(lab):
    servers = Servers(lab)
    primary = Postgresql(lab, servers=servers).start()
    return primary, LaggingStandby(lab, primary, servers).start()


def wait_repaired(coordinator, receiver):
    def notified():
        return [m for m in receiver.messages(type="coordinator.degraded") if "went backwards" in m.alert["detail"]]

    wait_for(notified, "the notification of the loss", 90)
    check("all changes and alerts were restored" in coordinator.status()["store"]["history_problem"], "the status reports the loss")


def monitors(coordinator):
    return sorted(m["name"] for m in coordinator.api.must("GET", "/api/v1/monitors")["items"])


@needs("netns", "root", "servers", "slow", seconds=40)
def test_postgresql_goes_backwards(lab):
    """New probes, a monitor, its alert and the removal of a key are written again, and survive a restart. Events keep their numbers."""
    primary, standby = two_servers(lab)
    receiver, site = Receiver(lab), Site(lab)
    coordinator = coordinator_on(lab, primary, channels=[receiver.channel]).start(60)
    key = coordinator.api.must("POST", "/api/v1/keys", {"name": "leaver", "role": "editor"})
    standby.fall_behind()
    coordinator.api.must("DELETE", f"/api/v1/keys/{key['id']}")
    lab.trio(coordinator)
    monitor = lab.monitor(coordinator, "shop", "http", site.url)
    lab.wait_state(coordinator, monitor, "up", 60)
    lab.wait_settled(coordinator)
    site.down()
    receiver.wait("the alert", 60, type="alert.opened")
    lab.wait_settled(coordinator)
    events = primary.ask(EVENTS)
    check(events and not standby.ask(EVENTS), "only the primary has the events")

    standby.take_over()
    wait_repaired(coordinator, receiver)
    equal(standby.ask(EVENTS)[:len(events)], events, "the events on the new primary")
    regions = "SELECT DISTINCT region FROM quorate.result JOIN quorate.source ON source.id = source WHERE region <> ''"
    wait_for(lambda: len(standby.ask(regions)) == 3, "new results of all regions", 60)

    coordinator.stop()
    coordinator.start(60)
    equal(monitors(coordinator), ["shop"], "the monitors after a restart")
    check("leaver" not in [k["name"] for k in coordinator.api.must("GET", "/api/v1/keys")["items"]], "the key stays removed")
    site.up()
    receiver.wait("the end of the alert", 90, type="alert.closed")
    equal([m.type for m in of(receiver, monitor)], ["alert.opened", "alert.closed"], "all messages, each once")


@needs("netns", "root", "servers", "slow", seconds=20)
def test_postgresql_loses_a_start(lab):
    """The standby lacks even the start of the running coordinator, which does not mistake the run before for a successor."""
    primary, standby = two_servers(lab)
    receiver = Receiver(lab)
    coordinator = coordinator_on(lab, primary, channels=[receiver.channel]).start(60)
    coordinator.stop()
    standby.fall_behind()
    coordinator.start(60)
    lab.monitor(coordinator, "shop", "http", Site(lab).url)
    standby.take_over()
    wait_repaired(coordinator, receiver)
    coordinator.stop()
    equal(monitors(coordinator.start(60)), ["shop"], "the monitors after a restart")


@needs("netns", "root", "servers", "idle", seconds=30)
def test_cluster_database_goes_backwards(lab):
    """The active coordinator writes the lost commits again, and the other one has them when it takes over."""
    primary, standby = two_servers(lab)
    receiver = Receiver(lab)
    first, second = Pair(lab, server=primary, channels=[receiver.channel]).all
    standby.fall_behind()
    lab.monitor(first, "shop", "http", Site(lab).url)
    standby.take_over()
    wait_repaired(first, receiver)
    first.stop()
    wait_for(lambda: "coordinator.started" in second.text() and second.api.answers(), "the takeover", 60)
    equal(monitors(second), ["shop"], "the monitors after the takeover")
