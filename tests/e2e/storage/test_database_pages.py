# SPDX-License-Identifier: MIT
"""When the failure of PostgreSQL itself pages, with wake_after. deferred_pages_test has the exact times."""
import os
import signal
import time

from kit.cluster import Pair, coordinator_on
from kit.pager import Pager, WebhookPager, accepted
from kit.postgresql import Postgresql
from kit.twilio import Twilio
from lab import Child, Coordinator, Lab, check, equal, free_port, read, wait_for
from needs import needs
from peers import Receiver, run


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


def fail_to_start(coordinator: Coordinator) -> None:
    Child.start(coordinator)
    equal(coordinator.process.wait(90), 1, "the exit status of a start without the database")


def fail_to_start_for(coordinator: Coordinator, seconds: float) -> None:
    until = time.monotonic() + seconds
    wait_for(lambda: fail_to_start(coordinator) or time.monotonic() > until, "failed starts", seconds + 90)


@needs("netns", "root", "servers", seconds=25)
def test_database_page_survives_restart(lab: Lab) -> None:
    """The disk is full, the database stops, and the coordinator is restarted during the wait. Its failed starts page once, and call each
    number once. The start that finds the database resolves the incident."""
    numbers = ["+819000000001", "+819000000002"]
    server, pager, twilio = Postgresql(lab).start(), Pager(lab, "pager"), Twilio(lab, {number: lambda call: None for number in numbers})
    tool = WebhookPager(lab, "tool")
    phone = {"name": "phone", "phone": numbers, "from": "+815000000000", "account": twilio.account, "token": twilio.token,
             "api_url": twilio.url, "callback_url": "https://127.0.0.1:1/"}
    c = coordinator_on(lab, server, wake_after="1h", channels=[pager.channel, tool.channel, phone])
    c.ends = (*c.ends, 1)
    run("mount", "-t", "tmpfs", "-o", "size=1m,mode=700", "tmpfs", c.dir)
    lab.closers.append(lambda: run("umount", "-l", c.dir))
    c.start(60)
    free = os.statvfs(c.dir)
    with open(os.path.join(c.dir, "filler"), "wb") as filler:
        filler.write(bytes(free.f_bavail * free.f_frsize))
    server.crash()
    fail_to_commit(c)
    c.kill()
    c.configure(wake_after="3s")
    wait_for(lambda: fail_to_start(c) or pager.pages(), "the page")
    fail_to_start_for(c, 4)
    equal((actions(pager), [call.fields["To"] for call in twilio.calls]), (["resolve", "trigger"], numbers), "one page, and one call each")
    check(b"cannot start, so nothing is monitored" in pager.deliveries[-1].body, "the page says what this means")
    check("<Say" in twilio.calls[0].fields["Twiml"] and "Url" not in twilio.calls[0].fields, "a call needs no callback")
    os.remove(os.path.join(c.dir, "filler"))
    server.start()
    c.start(60)
    wait_for(lambda: actions(pager) == ["resolve", "trigger", "resolve"], "the resolution")
    wait_for(lambda: accepted(tool) == accepted(pager), "the same actions at a webhook with the format pager")


@needs("netns", "root", "servers", "slow", seconds=30)
def test_database_page_without_file(lab: Lab) -> None:
    """Failed starts page once although their file is missing or too large, or cannot be written."""
    server, pager = Postgresql(lab).start(), Pager(lab, "pager")
    c = coordinator_on(lab, server, wake_after="2s", channels=[pager.channel])
    c.ends = (*c.ends, 1)
    file, expected = os.path.join(c.dir, "database-page.json"), []
    c.start(60)
    for harm in (os.remove, lambda path: os.truncate(path, 2 << 20), None):
        c.stop()
        server.crash()
        expected += ["resolve", "trigger"]
        if harm:
            harm(file)
            wait_for(lambda: fail_to_start(c) or actions(pager) == expected, "the page")
            fail_to_start_for(c, 3)
            server.start()
            c.start(60)
        else:
            run("mount", "--bind", "-o", "ro", c.dir, c.dir)
            lab.closers.append(lambda: run("umount", "-l", c.dir))
            Child.start(c)
            wait_for(lambda: actions(pager) == expected, "the page from a read-only directory")
            server.start()
            run("mount", "-o", "remount,bind,rw", c.dir)
        expected.append("resolve")
        wait_for(lambda: actions(pager) == expected, "its resolution")
    equal(c.process.wait(60), 1, "the exit status of the start that has waited")


@needs("netns", "root", "servers", "slow", seconds=40)
def test_database_page_in_pair(lab: Lab) -> None:
    """A coordinator that cannot start pages only when the other one is not active, and resolves the incident as a standby."""
    pager = Pager(lab, "pager")
    pair = Pair(lab, alone=True, wake_after="3s", channels=[pager.channel])
    first, second = pair.all
    pair.stand_by(second)
    wait_for(lambda: pair.addresses[1] in read(os.path.join(first.dir, "database-page.json")), "the first to know the second")
    first.kill()
    wait_for(lambda: "coordinator.started" in second.text(), "the takeover")
    first.configure(store=f"postgresql://quorate@127.0.0.1:{free_port()}/quorate")
    fail_to_start_for(first, 7)
    equal(actions(pager), [], "pages while the second is active")
    second.kill()
    wait_for(lambda: fail_to_start(first) or pager.pages(), "the page")
    second.start(60)
    first.configure(store=pair.server.address)
    pair.stand_by(first)
    wait_for(lambda: not os.path.exists(os.path.join(first.dir, "database-page.json")), "the standby to forget the page")
    equal(actions(pager), ["resolve", "trigger", "resolve"], "one incident")


@needs("netns", "root", "servers", "slow", seconds=45)
def test_database_page_of_standby(lab: Lab) -> None:
    """A standby without the database stays quiet while its partner is active, and pages once when that is gone too. When the former
    partner returns as a standby, it tells the webhook that the database is back."""
    pager, hook = Pager(lab, "pager"), Receiver(lab)
    pair = Pair(lab, patience_ms=2000, wake_after="1h", channels=[pager.channel, hook.channel])
    pair.second.stop()
    pair.second.configure(wake_after="2s")
    pair.stand_by(pair.second)
    pair.trio()
    pair.server.crash()
    fail_to_commit(pair.first)
    hook.wait("the event", type="coordinator.degraded", store="state")
    until = time.monotonic() + 12  # longer than the standby's least wait
    wait_for(lambda: pager.deliveries or time.monotonic() > until, "the end of the wait")
    equal(actions(pager), [], "pages while the first is active")
    pair.first.kill()
    wait_for(pager.pages, "the page")
    check(b"neither the database nor an active coordinator" in pager.deliveries[-1].body, "the page says what is lost")
    pair.server.start()
    wait_for(lambda: actions(pager) == ["resolve", "trigger", "resolve"], "the resolution", 60)
    pair.stand_by(pair.first)
    hook.wait("the recovery", type="coordinator.recovered", store="state")


@needs("netns", "root", "servers", seconds=20)
def test_database_recovery_after_restart(lab: Lab) -> None:
    """The coordinator is killed before it could store that it has reported the failure."""
    server, hook = Postgresql(lab).start(), Receiver(lab)
    c = coordinator_on(lab, server, wake_after="1h", channels=[hook.channel]).start(60)
    server.crash()
    fail_to_commit(c)
    hook.wait("the event", type="coordinator.degraded", store="state")
    wait_for(lambda: '"state":true' in read(os.path.join(c.dir, "database-page.json")), "the file to have it")
    c.kill()
    server.start()
    c.start(60)
    hook.wait("the recovery", type="coordinator.recovered", store="state")
