# SPDX-License-Identifier: MIT
"""The navigation of the dashboard, and its words."""
import json
import re
import subprocess

from kit.browser import Browser, fill, pick, press
from kit.dashboard import log_in, look, speak, visit
from lab import ROOT, Lab, check, equal, free_port, wait_for
from needs import needs

# Each address, and the entries that are marked on its page, from the main navigation down.
PLACES = {
    "/regions": "Regions",
    "/settings": "Settings › Users",
    "/settings/channels": "Notifications › Channels",
    "/notifications": "Notifications › Who is notified",
    "/settings/on-call": "Notifications › Schedules",
    "/settings/contacts": "Notifications › People",
    "/settings/maintenance": "Maintenance",
    "/settings/people": "Settings › Users",
    "/probes": "Settings › Probes › Probes",
    "/settings/regions": "Settings › Probes › Regions",
    "/settings/enrolment-keys": "Settings › Probes › Enrolment keys",
    "/settings/status-pages": "Status pages",
    "/reports/slos": "Reports › SLOs",
    "/settings/files": "Settings › Advanced › Files and defaults",
    "/settings/secrets": "Settings › Advanced › Secrets",
    "/settings/shared-graphs": "Settings › Advanced › Shared graphs",
    "/settings/log": "Settings › Advanced › Audit log",
    "/settings/organizations": "Settings › Advanced › Organizations",
}


@needs("browser", seconds=30)
def test_dashboard_navigation(lab: Lab) -> None:
    """Every address has its place in the navigation. On a phone, the header and the groups of the settings take one row each."""
    coordinator = lab.coordinator().start()
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    for path, place in PLACES.items():
        visit(browser, path)
        browser.wait_run(f"{path} at {place}", """return Boolean(document.querySelector('main h1:not(.unseen)')) &&
            [...document.querySelectorAll('nav a[aria-current]')].map((a) => a.textContent).join(' › ') === arguments[0]""", place)
    groups = browser.run("return [...document.querySelector('nav.section').children].map((a) => a.textContent)")
    equal(groups, ["Users", "Probes", "Advanced"], "the groups of the settings")
    look(browser, "navigation")
    browser.resize(390)
    for language in ("ja", "en"):
        speak(browser, language)
        for bar in (".bar", "nav.section"):
            check(browser.run("const bar = document.querySelector(arguments[0]); return bar.scrollHeight < 60 && bar.scrollWidth <= 390", bar),
                  f"{bar} has one row in {language}")


@needs("browser", seconds=3)
def test_dashboard_fields_translated(lab: Lab) -> None:
    """Each field of a generated form has a Japanese label and help. A field without them would appear in English."""
    document = lab.coordinator().start().api.must("GET", "/api/v1/openapi.json")

    def faults() -> list[str]:
        return subprocess.run(["node", f"{ROOT}/tests/web/fields.mjs"], input=json.dumps(document), stdout=subprocess.PIPE, encoding="utf-8",
                              check=True, timeout=60).stdout.splitlines()

    missing = faults()
    check(not missing, "\n".join(missing))
    document["components"]["schemas"]["monitor"]["properties"]["untranslated"] = {"type": "string", "description": "A new option."}
    equal(len(faults()), 2, "the faults of a field without a label and help")


@needs("browser", "slow", seconds=20)
def test_dashboard_one_organization(lab: Lab) -> None:
    """No page for reading names the organization until there is a second one."""
    c = lab.coordinator().start()
    must = c.api.must
    must("PUT", "/api/v1/secrets/hook", {"value": f"http://127.0.0.1:{free_port()}/"})
    must("PUT", "/api/v1/receivers/default", {"channels": [{"name": "chat", "webhook": {"secret": "hook"}}], "routes": [{"name": "all", "to": ["chat"]}]})
    monitor = must("POST", "/api/v1/monitors", {"name": "backup", "service": "shop", "heartbeat": "1d"})["id"]
    must("POST", "/api/v1/objectives", {"name": "uptime", "services": ["shop"], "target": "99%"})
    beat = must("GET", f"/api/v1/monitors/{monitor}/heartbeat")["address"].rpartition("/beat/")[2]
    equal(c.api.call("POST", f"/beat/{lab.secret(beat)}/fail", key=None).status, 200, "the job's report")
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]["case"]
    # Each page, and a text that it has once it is complete.
    pages = {"/": case, "/alerts": case, f"/alerts/{case}": "chat", f"/monitors/{monitor}": "chat", "/reports/slos": "uptime", "/settings/log": "hook"}
    browser = Browser(lab)
    log_in(lab, c, browser)

    def named(path: str) -> list[str]:
        visit(browser, "/settings/people")  # the previous page may have the same text
        browser.wait_text("nav.section [aria-current]", "Users")
        visit(browser, path)
        browser.wait_text("main", pages[path])
        return re.findall(r".*\bdefault\b.*", browser.run("return document.querySelector('main').innerText"))

    equal({path: named(path) for path in pages}, {path: [] for path in pages}, "the organization on pages")
    visit(browser, "/")
    look(browser, "one-organization")
    visit(browser, "/settings/organizations")
    browser.wait_text("main h1", "Organizations")
    must("POST", "/api/v1/organizations", {"name": "acme"})
    wait_for(lambda: named("/"), "the organization in the overview")
    equal([path for path in pages if not named(path)], [], "pages without the organization")

    visit(browser, "/settings/people")
    for form, label, button, path, table in (("New person", "Organizations", "Save", "invitations", ".team"),
                                             ("New key", "Only for the organization", "Create", "keys", "[aria-labelledby=keys]")):
        press(browser, form)
        fill(browser, "Name", path)
        fill(browser, "Role", "viewer")
        pick(browser, label, "acme")
        press(browser, button)
        press(browser, "Done", "dialog")
        fill(browser, "Organization", "acme")  # a person is listed under their own organization
        browser.wait_text(f"{table} tbody", "acme")
