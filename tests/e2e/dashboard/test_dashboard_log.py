# SPDX-License-Identifier: MIT
"""The audit log in the dashboard."""
from kit.browser import Browser
from kit.dashboard import log_in
from kit.ui_notifications import open_settings
from lab import Lab, equal
from needs import needs


@needs("browser", seconds=30)
def test_dashboard_log(lab: Lab) -> None:
    """An entry names each changed field with its old and new value, as text. Long values do not break the time."""
    coordinator = lab.coordinator().start()
    coordinator.api.must("POST", "/api/v1/organizations", {"name": "acme", "title": "ACME"})
    coordinator.api.must("PUT", "/api/v1/organizations/acme", {"title": "<b>ACME</b> Ltd.", "people_days": 30})
    coordinator.api.must("POST", "/api/v1/monitors", {"name": "shop", "type": "tcp", "target": "127.0.0.1:9"})
    shop = coordinator.api.items("/api/v1/monitors")[0]
    coordinator.api.must("PUT", f"/api/v1/monitors/{shop['id']}", {**shop, "memo": "x" * 500})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    open_settings(browser, "log")
    for words in ("title: ACME → <b>ACME</b> Ltd.", "people_days: – → 30", "x" * 100):
        browser.wait_text("[aria-labelledby=audit]", words, 60)
    equal(browser.run("return [...new Set([...document.querySelectorAll('tbody time')].map((x) => x.getClientRects().length))]"), [1], "the lines of a time")
