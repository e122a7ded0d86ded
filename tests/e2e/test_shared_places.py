# SPDX-License-Identifier: MIT
"""Real probes report their host, and the command line and the dashboard warn about one that holds a quorum."""
import uuid

from browser import Browser
from lab import REGIONS, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site
from test_dashboard import log_in, look, speak


def two_on_this_host(lab: Lab) -> tuple[Coordinator, str]:
    """Returns the coordinator and a monitor. The probe in Virginia has the boot id of another host."""
    c = lab.coordinator().start()
    lab.regions(c)
    elsewhere = {"QUORATE_BOOT_ID": uuid.uuid4().hex}
    probes = [lab.probe(c, f"{city}-1", region, env=elsewhere if city == "virginia" else None).start() for city, region in REGIONS.items()]
    lab.wait_connected(c, *probes)
    shop: str = lab.monitor(c, "shop", "http", Site(lab).url)
    lab.wait_all_votes(c, shop)
    lab.wait_settled(c)
    wait_for(lambda: c.status()["shared_places"] or None, "the warning")
    return c, shop


@needs()
def test_shared_host(lab: Lab) -> None:
    """`status` and `explain` name the probes of the host, and exit with 0."""
    c, _ = two_on_this_host(lab)
    status, explain = lab.cli(c, "status"), lab.cli(c, "explain", "shop")
    equal((status.returncode, explain.returncode), (0, 0), "the exit statuses")
    check("one host (frankfurt-1, tokyo-1) holds the quorum of 1 monitor" in status.stdout, status.stdout)
    for words in ("holds 2 seats, a quorum", "really tolerates 0 lying seats, or 0 broken paths and 0 silent seats"):
        check(words in explain.stdout, explain.stdout)


@needs("browser")
def test_dashboard_shared_host(lab: Lab) -> None:
    """The overview and the page of the monitor have the warning, in both languages."""
    c, shop = two_on_this_host(lab)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text("main", "One host (frankfurt-1, tokyo-1) holds the quorum of 1 monitor.")
    look(browser, "shared-host-overview")
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{shop}")
    browser.wait_text("main", "really tolerates 0 broken paths")
    look(browser, "shared-host")
    speak(browser, "ja")
    browser.wait_text("main", "同じホスト")
