# SPDX-License-Identifier: MIT
"""The lists of monitors and probes in Chromium."""
from browser import Browser
from lab import Lab, check
from needs import needs

V1 = "/api/v1"


@needs("browser")
def test_dashboard_filter(lab: Lab) -> None:
    """The filter finds labels and types; a customer sees shared probes by their regions, without commands."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    lab.monitor(coordinator, "shop", "tcp", "127.0.0.1:9", organization="acme", labels={"tier": "gold"})
    lab.monitor(coordinator, "gate", "ping", "127.0.0.1", organization="acme", labels={"team": "gold"})
    must("POST", f"{V1}/regions", {"name": "attic"})
    lab.secret(must("POST", f"{V1}/probes", {"name": "rack-7", "region": "attic"})["token"])
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    browser, base = Browser(lab), f"http://127.0.0.1:{coordinator.port}"
    browser.open(f"{base}/probes")
    browser.type("#key", key)
    browser.click("form button")
    browser.wait_text(".probes", "attic")
    shown = browser.text("main")
    check("rack-7" not in shown and "quorate" not in shown, f"what a customer reads about probes: {shown}")
    for query, name in (("tier%3Dgold", "shop"), ("ping", "gate")):
        browser.open(f"{base}/?q={query}")
        browser.wait_text("#found", "1 of 2")
        browser.wait_text("[aria-labelledby=found]", name)
