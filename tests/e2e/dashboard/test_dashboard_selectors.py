# SPDX-License-Identifier: MIT
"""Every form with a selector shows the monitors that it matches, and asks before it saves one that matches none."""
from kit.api import V1
from kit.browser import Browser, fill, pick, press
from kit.dashboard import log_in, look, visit
from lab import Lab, equal
from needs import needs


@needs("browser", "slow", seconds=30)
def test_dashboard_unmatched(lab: Lab) -> None:
    """The same steps for each form. A text that a picker cannot take is explained."""
    c = lab.coordinator().start()
    must = c.api.must
    lab.monitor(c, "Checkout", "tcp", "127.0.0.1:9", service="Payments")
    web = {"services": ["Payments"], "match": "all"}
    must("PUT", f"{V1}/secrets/hook", {"value": "http://127.0.0.1:9/"})
    must("PUT", f"{V1}/receivers/default", {"channels": [{"name": "ken", "webhook": {"secret": "hook"}}],
                                            "routes": [{"name": "r", "services": ["Payments"], "to": ["ken"]}]})
    window = must("POST", f"{V1}/maintenances", {**web, "for": "1h", "reason": "patches"})["id"]
    must("POST", f"{V1}/objectives", {**web, "name": "web", "organization": "default", "target": "99%"})
    must("POST", f"{V1}/status-pages", {"name": "shop", "components": [{**web, "name": "Shop"}]})
    browser = Browser(lab)
    log_in(lab, c, browser)

    def begin_exclusion() -> None:
        for label, value in (("Reason", "power cut"), ("From", "2025-01-01T10:00"), ("To", "2025-01-01T11:00")):
            fill(browser, label, value)
        pick(browser, "Services", "Payments")

    def type_monitor() -> None:
        fill(browser, "Services and labels", "checkout")
        browser.wait_text(".route .offers", "A route selects it by its service or a label: Payments.")
        equal(browser.run("return document.querySelectorAll('[role=option]').length"), 0, "the choices for a monitor's name")

    def type_half_a_label() -> None:
        fill(browser, "Labels", "production")
        browser.wait_text("main form", "such as env=production.")

    for page, path, begin, label, button in (
        ("/notifications", "/receivers/default", type_monitor, "Services and labels", "Save"),
        (f"/settings/maintenance?edit={window}", "/maintenances", type_half_a_label, "Labels", "Save"),
        ("/reports/slos?edit=default/web", "/objectives", lambda: None, "Labels", "Save"),
        ("/settings/status-pages?edit=shop", "/status-pages/shop", lambda: browser.click(".sp-component .field > [aria-controls]"),
         "Labels", "Save"),
        ("/reports/exclusions?new=1", "/exclusions", begin_exclusion, "Labels", "Create"),
    ):
        visit(browser, page)
        begin()
        browser.wait_text(".matches", "Matches 1 monitor now: Checkout")
        fill(browser, label, "tier=gold")
        browser.click("[role=option]")
        browser.wait_text(".matches", "No monitor matches now.")
        press(browser, button, "main form")
        browser.wait_text("dialog", "No monitor matches “Payments and tier=gold” now.")
        if page == "/notifications":
            look(browser, "unmatched-route")
        press(browser, "Cancel", "dialog")
        browser.wait_text("main form", "Not saved.")
        equal("gold" in str(must("GET", V1 + path)), False, f"whether {page} saved what was declined")
        press(browser, button, "main form")
        press(browser, "Save anyway", "dialog")
        browser.wait_run(f"{page} to be saved", "return document.querySelector('.outcome')?.innerText.includes('Saved.') ?? true")
        equal("gold" in str(must("GET", V1 + path)), True, f"whether {page} saved what was confirmed")
        equal("tier=gold" in browser.run("return document.querySelector('.change-warnings')?.innerText ?? ''"), False, f"whether {page} repeats it")


@needs("browser", seconds=8)
def test_dashboard_widened(lab: Lab) -> None:
    """A monitor that is added to a service with a label would bring in the whole service. The form asks, and the list shows how criteria combine."""
    c = lab.coordinator().start()
    for name, more in (("db", {}), *((f"shop-{env}", {"service": "shop", "labels": {"env": env}}) for env in ("staging", "production"))):
        c.api.must("POST", f"{V1}/monitors", {"name": name, "heartbeat": "1d", **more})
    c.api.must("POST", f"{V1}/maintenances", {"services": ["shop"], "labels": {"env": "staging"}, "for": "1h"})
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, "/settings/maintenance?new=1")
    for label, name in (("Services", "shop"), ("Labels", "env=staging"), ("Monitors", "db")):
        pick(browser, label, name)
    press(browser, "Create", "main form")
    browser.wait_text("dialog", "so it also covers shop-production.")
    look(browser, "widened")
    equal(len(c.api.items(f"{V1}/maintenances")), 1, "the windows before the answer")
    press(browser, "Save anyway", "dialog")
    for words in ("1 (shop and env=staging)", "3 (db or shop or env=staging)"):
        browser.wait_text("main tbody", words)
