# SPDX-License-Identifier: MIT
"""Pages of the dashboard that stay open while somebody else changes what they show."""
from browser import Browser
from lab import Lab
from needs import needs
from test_dashboard import V1, log_in
from test_dashboard_words import visit

# Runs the page's timers of up to 5 s twenty times as often, and the slower ones never. So only a page that follows within 5 s passes.
HURRY = """const real = setInterval;
    window.setInterval = (run, ms) => real(run, ms <= 5000 ? ms / 20 : 1e9)"""


@needs("browser", seconds=10)
def test_dashboard_live(lab: Lab) -> None:
    """Each list shows a change that was made elsewhere, without a reload."""
    c = lab.coordinator().start()
    must = c.api.must
    shop = lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    browser = Browser(lab, latency_ms=0)
    log_in(lab, c, browser)
    browser.run(HURRY)
    period = {"monitors": [shop], "for": "1h"}
    for page, empty, method, path, body, words in (
            ("/settings/maintenance", "No monitor is muted", "POST", "/mutes", {**period, "reason": "noisy"}, "noisy"),
            ("/settings/maintenance", "Nothing is planned", "POST", "/maintenances", {**period, "reason": "patches"}, "patches"),
            ("/settings/secrets", "New secret", "PUT", "/secrets/token", {"value": lab.secret("s3cr3t-value")}, "token"),
            ("/settings/shared-graphs", "No graph", "POST", "/shared-graphs", {"monitor": shop, "title": "Speed", "last": "1d"}, "Speed"),
            ("/settings/contacts", "first admin", "PUT", "/receivers/default",
             {"channels": [{"name": "hook", "webhook": "http://127.0.0.1:9/"}], "people": [{"name": "anna", "channels": ["hook"]}]}, "anna"),
            ("/settings/log", "anna", "POST", "/regions", {"name": "attic"}, "attic")):
        visit(browser, page)
        browser.wait_text("main", empty)
        must(method, V1 + path, body)
        browser.wait_text("main", words)
