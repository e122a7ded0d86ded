# SPDX-License-Identifier: MIT
"""What forms accept, propose and say, in cases that are easy to get wrong."""
from kit.api import V1
from kit.browser import fill, press
from kit.dashboard import definition, start, visit
from lab import Lab, equal, wait_for
from needs import needs


@needs("browser", seconds=6)
def test_dashboard_other_hosts(lab: Lab) -> None:
    """The option is found as "servers", takes hosts with commas, and can be emptied."""
    c, browser = start(lab)
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    visit(browser, "/monitors/shop/edit")
    fill(browser, "Add an option", "servers")
    browser.wait_text("[role=option]", "Other hosts")
    browser.click("[role=option]")
    fill(browser, "Down when fewer hosts work than", "2")

    def hosts() -> tuple[object, object]:
        stored = definition(c, "shop")
        return stored.get("request", {}).get("other_hosts"), stored.get("expect", {}).get("working_hosts")

    for typed, expected in (("127.0.0.2, 127.0.0.3", (["127.0.0.2", "127.0.0.3"], 2)), ("", (None, None))):
        fill(browser, "Other hosts", typed)
        press(browser, "Save", ".outcome")
        browser.wait_text(".outcome", "Saved.")
        equal(hosts(), expected, f"the hosts after {typed!r}")
