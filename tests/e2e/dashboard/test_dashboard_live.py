# SPDX-License-Identifier: MIT
"""Pages of the dashboard that stay open while somebody else changes what they show."""
from kit.api import V1
from kit.browser import Browser
from kit.dashboard import log_in, look, visit
from lab import Lab, equal, wait_for
from needs import needs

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
            ("/settings/secrets", "New secret", "PUT", "/secrets/token", {"value": "http://127.0.0.1:9/"}, "token"),
            ("/settings/shared-graphs", "No graph", "POST", "/shared-graphs", {"monitor": shop, "title": "Speed", "last": "1d"}, "Speed"),
            ("/settings/contacts", "first admin", "PUT", "/receivers/default",
             {"channels": [{"name": "hook", "webhook": {"secret": "token"}}], "people": [{"name": "anna", "channels": ["hook"]}]}, "anna"),
            ("/settings/log", "Created: receivers", "POST", "/regions", {"name": "attic"}, "attic")):
        visit(browser, page)
        browser.wait_text("main", empty)
        must(method, V1 + path, body)
        browser.wait_text("main", words)


@needs("browser", "slow", seconds=30)
def test_dashboard_removed_monitor(lab: Lab) -> None:
    """An outage stays in the headline while a restarted coordinator has no votes. After the removal, the pages of the monitor and its alert say so."""
    c = lab.coordinator().start()
    probes = lab.trio(c)
    shop = lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    alert = wait_for(lambda: c.alerts(state="open", kind="down"), "the alert", 60)[0]
    for program in (c, *probes):
        program.stop()
    c.start()
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text("h1", "shop is down")
    look(browser, "restarted")

    visit(browser, "/monitors/shop")
    browser.wait_text(".monitor-actions", "Acknowledge")
    c.api.must("DELETE", f"{V1}/monitors/{shop}")
    for name, path in (("open", None), ("alert", f"/alerts/{alert['case']}"), ("link", f"/monitors/{shop}")):
        if path:
            browser.open(f"http://127.0.0.1:{c.port}{path}")
        browser.wait_text("main", "This monitor was removed")
        browser.wait_run("all parts of the page", "return !document.querySelector('main .skeleton')")
        equal([words for words in (shop, "no monitor", "recovered") if words in browser.text("main")], [], f"what is wrong on the page: {name}")
        equal(browser.text(".monitor-actions"), "", "the buttons")
        browser.messages()  # the monitor is not found
        look(browser, f"removed-{name}")
    visit(browser, "/monitors/never")
    browser.wait_text("h1", "Not found")
