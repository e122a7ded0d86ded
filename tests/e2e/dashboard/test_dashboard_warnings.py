# SPDX-License-Identifier: MIT
"""The dashboard shows the coordinator's warnings about each change that it saves."""
from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import ENTER, look, speak, start
from kit.ui_editor import edit_monitor, visit
from kit.ui_notifications import create_channel, create_rota, create_route, save
from lab import Lab, check, equal
from needs import needs

NOTICE = ".change-warnings"


def dismiss(browser: Browser) -> None:
    browser.click(f"{NOTICE} button")
    browser.wait_run("the warnings to go", "return !document.querySelector(arguments[0])", NOTICE)


def is_silent(browser: Browser, words: str) -> None:
    shown = browser.run("return document.querySelector(arguments[0])?.textContent ?? ''", NOTICE)
    check(words not in shown, f"said twice: {shown}")


@needs("browser", "slow", seconds=40)
def test_dashboard_change_warnings(lab: Lab) -> None:
    """Warnings stay until they are dismissed, are text, and omit what the page or a confirmation has said."""
    c, browser = start(lab)
    visit(browser, "/new")
    fill(browser, "A URL or host, or rows of a spreadsheet", "Name\tType\tTarget\n<i>a</i>\ttcp\t127.0.0.1:9\nb\ttcp\t127.0.0.1:9\n")
    browser.type("#what", ENTER)
    browser.wait_text(".rows", "not yet checked")
    press(browser, "Create 2 monitors")
    browser.wait_text(NOTICE, "Monitors (2): '<i>a</i>', 'b'")
    equal(browser.run("return document.querySelectorAll(arguments[0]).length", f"{NOTICE} i"), 0, "markup from a name")

    create_channel(browser, "hook", "http://127.0.0.1:9/")
    browser.wait_text(NOTICE, "cannot deliver")
    browser.wait_text(NOTICE, "not yet checked")  # from the change before, and another page
    look(browser, "change-warnings")
    dismiss(browser)

    create_rota(browser, "oncall", "hook")
    is_silent(browser, "does not yet get alerts")  # the schedule's own page says so
    create_route(browser, "all", "hook")

    monitor = next(m["id"] for m in c.api.items(f"{V1}/monitors") if m["name"] == "b")
    edit_monitor(browser, monitor, {"Name": "c"})
    browser.wait_text(NOTICE, "not yet checked")
    equal(browser.text().count("not yet checked"), 1, "how often the editor says it")
    browser.wait_run("the warnings to be in view", "return document.querySelector(arguments[0]).getBoundingClientRect().top >= 0", NOTICE)
    dismiss(browser)

    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "title": "Shop", "components": [{"name": "Shop", "monitors": ["c"]}]})
    visit(browser, "/settings/status-pages?edit=shop")
    browser.wait_text("main form", "Components")
    browser.run("for (const x of document.querySelectorAll('main details')) x.open = true")
    fill(browser, "Host name", "status.example.com")
    save(browser)
    browser.wait_text(NOTICE, "this host is not yet served")
    dismiss(browser)

    secret = c.api.items(f"{V1}/secrets")[0]["name"]
    visit(browser, f"/settings/secrets?edit={secret}")
    browser.wait_text("main form", "Value")
    speak(browser, "ja")
    fill(browser, "値", "http://127.0.0.1:9/other")
    save(browser, "保存")
    browser.wait_text(NOTICE, "警告")
    check("cannot deliver" not in browser.text(NOTICE) and "hook" in browser.text(NOTICE), browser.text(NOTICE))
