# SPDX-License-Identifier: MIT
"""Success means stored, with a real database. api_stored_test.c covers each operation."""
from kit.api import V1
from kit.browser import Browser, press
from kit.cluster import Pair, coordinator_on
from kit.coordinators import check_alerts_are_not_hidden
from kit.dashboard import log_in
from kit.postgresql import Postgresql
from lab import Lab, equal, wait_for
from needs import needs


@needs("netns", "root", "servers", "browser", "slow", seconds=40)
def test_stored_acknowledgement(lab: Lab) -> None:
    """Without the database, the dashboard says that an acknowledgement is not stored, and keeps the button until it is."""
    server = Postgresql(lab).start()
    c = coordinator_on(lab, server).start(60)
    c.api.must("POST", f"{V1}/monitors", {"name": "export", "heartbeat": "1d"})
    secret = c.api.must("GET", f"{V1}/monitors/export/heartbeat")["address"].partition("/beat/")[2]
    equal(c.api.get(f"/beat/{secret}/fail", key=None).status, 200, "the report of the job")
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]["case"]
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/alerts/{case}")
    browser.wait_text(".monitor-actions", "Acknowledge", 60)

    server.crash()
    press(browser, "Acknowledge")
    browser.wait_text(".toast", "this is in effect, but the store could not commit it yet", 60)
    equal(c.api.must("GET", f"{V1}/alerts/{case}")["state"], "acknowledged", "the alert in memory")
    check_alerts_are_not_hidden(lab, c, case)

    server.start()
    wait_for(lambda: c.status()["store"]["ok"], "the database", 60)
    press(browser, "Acknowledge")
    browser.wait_run("the button to go", "return !document.querySelector('.monitor-actions .main')")
    equal(server.ask("SELECT count(*) FROM quorate.event WHERE type = 'alert.acknowledged'"), [["1"]], "stored acknowledgements")


@needs("netns", "root", "servers", seconds=30)
def test_stored_door_keys(lab: Lab) -> None:
    """The standby has the new key of the door, though the other coordinator is killed right after the rotation."""
    first, second = Pair(lab).all
    pin = first.api.must("POST", f"{V1}/door/rotate")["pin"]
    first.kill()
    wait_for(lambda: "coordinator.started" in second.text() and second.api.answers(), "the failover", 60)
    equal(second.api.must("GET", f"{V1}/door")["pin"], pin, "the key after the failover")
