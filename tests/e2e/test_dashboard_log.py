# SPDX-License-Identifier: MIT
"""The audit log in the dashboard."""
from browser import Browser
from lab import Lab
from needs import needs
from test_dashboard import log_in
from ui_notifications import open_settings


@needs("browser", seconds=30)
def test_dashboard_log(lab: Lab) -> None:
    """An entry names each changed field with its old and new value, as text."""
    coordinator = lab.coordinator().start()
    coordinator.api.must("POST", "/api/v1/organizations", {"name": "acme", "title": "ACME"})
    coordinator.api.must("PUT", "/api/v1/organizations/acme", {"title": "<b>ACME</b> Ltd.", "people_days": 30})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    open_settings(browser, "log")
    for words in ("title: ACME → <b>ACME</b> Ltd.", "people_days: – → 30"):
        browser.wait_text("[aria-labelledby=audit]", words, 60)
