# SPDX-License-Identifier: MIT
"""Enrolment keys in the dashboard."""
from kit.browser import Browser, fill, pick, press, remove_row
from kit.dashboard import log_in, look
from kit.probes import door_coordinator
from lab import Lab, wait_for
from needs import needs


@needs("browser", "slow", seconds=10)
def test_dashboard_enrolment(lab: Lab) -> None:
    """A key is created, shown once, and removed."""
    c = door_coordinator(lab)
    lab.regions(c, ["cloud"])
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/settings/enrolment-keys?new=1")
    fill(browser, "Name", "group")
    pick(browser, "Region", "cloud")
    press(browser, "Create")
    browser.wait_text("main", "QUORATE_JOIN=quorate-enrol-1:", 60)
    browser.wait_text("main", "0 / 20", 60)
    look(browser, "enrolment-keys")
    remove_row(browser, "main", "group")
    wait_for(lambda: c.api.items("/api/v1/enrolment-keys") == [], "the removal", 30)
