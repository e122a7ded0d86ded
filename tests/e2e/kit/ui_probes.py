# SPDX-License-Identifier: MIT
"""The steps by which a person adds a probe and an SLO in the dashboard."""
import re

from kit.browser import Browser, fill, pick, press
from kit.probes import Joined
from lab import Failure, Lab, equal, wait_for


def paste_line(lab: Lab, browser: Browser, probe: Joined) -> None:
    """Joins PROBE with the join string of the line that the page shows."""
    browser.wait_text(".joining code", "quorate-probe join", 60)
    line = re.fullmatch(r"echo '(quorate-join-1:[^']+)' \| sudo quorate-probe join", browser.text(".joining code"))
    if not line:
        raise Failure("the page shows no line that joins a probe")
    done = probe.join(lab.secret(line[1]) + "\n")
    equal(done.returncode, 0, f"the exit status of join, which says {done.stderr!r}")


def add_probe(lab: Lab, browser: Browser, region: str, **conf: str) -> Joined:
    """On the page of probes. Returns when the page says that the probe is active."""
    fill(browser, "Region", region)
    press(browser, "Add a probe")
    probe = Joined(lab, f"{region}-1", **conf)
    paste_line(lab, browser, probe)
    probe.start()
    wait_for(lambda: f"{region}-1 is active." in browser.text("main"), f"{region}-1 to join", 60)
    return probe


def create_slo(browser: Browser, name: str, target: str, organization: str = "") -> None:
    """An SLO for all monitors of the organization."""
    browser.click("nav a[href='/reports']")
    browser.click("nav a[href='/reports/slos']")
    press(browser, "Create an SLO")
    fill(browser, "Name", name)
    fill(browser, "Target", target)
    if organization:
        pick(browser, "Organization", organization)
    press(browser, "Create")
    browser.wait_text("main tbody", name, 60)
