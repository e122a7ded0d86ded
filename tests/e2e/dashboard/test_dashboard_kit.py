# SPDX-License-Identifier: MIT
"""The components that all pages share, used by keyboard on real pages."""
from kit.api import V1
from kit.browser import Browser, choose, fill, navigate, pick, press, value_of
from kit.dashboard import log_in, speak, visit
from kit.ui_editor import add_option, save
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs

TAB, ENTER, ESCAPE, END, HOME, UP, DOWN = "\ue004", "\ue007", "\ue00c", "\ue010", "\ue011", "\ue013", "\ue015"


def keys(browser: Browser, strokes: str, focus: str) -> None:
    """Presses each of STROKES. The focus must then come to the element whose name or text is FOCUS."""
    for key in strokes:
        browser.press(key)
    browser.wait_run(f"the focus on {focus!r}", """const x = document.activeElement;
        return (x.ariaLabel ?? x.labels?.[0]?.textContent ?? x.textContent) === arguments[0]""", focus)


def focus_on(browser: Browser, selector: str) -> None:
    browser.wait_run(selector, "const x = document.querySelector(arguments[0]); x?.focus(); return Boolean(x)", selector)


def use_menus(browser: Browser) -> None:
    user, is_open = "Logged in as first admin", "return document.querySelector('header [role=menu]').checkVisibility()"
    browser.resize(390, 240)  # too low for the menu to fit below its button
    focus_on(browser, "header .user")
    for strokes, focus in ((ENTER, "first admin"), (DOWN, "日本語"), (END, "Log out"), (DOWN, "first admin"), (UP, "Log out"), (HOME, "first admin")):
        keys(browser, strokes, focus)
    box = browser.run("return document.querySelector('header [role=menu]').getBoundingClientRect()")
    check(0 <= box["left"] < box["right"] <= 390 and 0 <= box["top"] < box["bottom"] <= 240, f"the menu is within the window: {box}")
    browser.resize(390)
    equal(browser.faults(), [], "what axe finds with an open menu")
    keys(browser, ESCAPE, user)
    check(not browser.run(is_open), "Escape closes the menu")
    keys(browser, UP + UP + ENTER, user)
    equal((browser.run("return document.documentElement.dataset.theme"), browser.run(is_open)), ("dark", False), "the theme and the menu after a choice")
    for expected in (True, False):
        browser.click("header .user")
        equal(browser.run(is_open), expected, "the menu after a click on its button")
    browser.press(DOWN)
    browser.press(TAB)
    check(not browser.run(is_open), "Tab closes the menu")

    focus_on(browser, "#open-navigation")
    keys(browser, ENTER + TAB, "Overview")
    keys(browser, ESCAPE, "Pages")
    navigate(browser, "/settings/maintenance")
    browser.wait_run("the navigation to close", "return !document.querySelector('header nav').checkVisibility()")


def use_dialog(c: Coordinator, browser: Browser) -> None:
    c.api.must("POST", f"{V1}/regions", {"name": "osaka"})
    visit(browser, "/settings/regions")
    browser.wait_text("tbody", "osaka")
    focus_on(browser, "tbody button")
    for refusal in (ESCAPE, ENTER):
        keys(browser, ENTER, "Cancel")
        check("osaka" in browser.text("dialog"), "the dialog names the region")
        keys(browser, refusal, "Remove")
        equal((browser.text("dialog"), len(c.api.items(f"{V1}/regions"))), ("", 1), "the dialog and the regions after a refusal")
    keys(browser, ENTER, "Cancel")
    equal(browser.faults(), [], "what axe finds with an open dialog")
    browser.run("history.back()")
    browser.wait_run("the question to leave with its page", "return !document.querySelector('dialog')")
    visit(browser, "/settings/regions")
    browser.wait_text("tbody", "osaka")
    focus_on(browser, "tbody button")
    keys(browser, ENTER, "Cancel")
    keys(browser, TAB, "Remove")
    browser.press(ENTER)
    wait_for(lambda: c.api.items(f"{V1}/regions") == [], "the removal of the region")


def use_controls(c: Coordinator, browser: Browser) -> None:
    path = f"{V1}/monitors/" + c.api.must("POST", f"{V1}/monitors", {"name": "shop", "type": "http", "target": "http://127.0.0.1:9/", "timeout": "7s"})["id"]
    visit(browser, path.removeprefix(V1) + "/edit")
    wait_for(lambda: value_of(browser, "Timeout") == "7s", "the stored duration")
    add_option(browser, "Verify certificates")
    keys(browser, "", "Verify certificates")
    equal(browser.run("const x = document.activeElement; return [x.role, x.checked]"), ["switch", True], "the control of a boolean, with its default")
    keys(browser, "  ", "Verify certificates")
    check("Unsaved" not in browser.text(".outcome"), "a switch that is back at its default has changed nothing")
    browser.press(" ")
    browser.wait_text(".outcome", "Unsaved")
    save(browser)
    equal(c.api.must("GET", path)["request"]["verify"], False, "the stored boolean")

    speak(browser, "ja")
    field, button = browser.run("return ['input', 'button'].map((x) => document.querySelector(`.with-check ${x}`).getBoundingClientRect())")
    check(field["right"] <= button["left"] or field["bottom"] <= button["top"], f"the button does not cover the target: {field}, {button}")
    speak(browser, "en")

    window = c.api.must("POST", f"{V1}/maintenances", {"reason": "patches", "monitors": ["shop"], "from": "2099-01-01T00:00:00Z", "for": "1h"})["id"]
    # After a Tab, letters select the unit.
    for typed, end in (("4", "04:00"), (f"45{TAB}min", "00:45"), ("1h30m", "01:30"), (f"２.5{TAB}h", "02:30")):
        visit(browser, f"/settings/maintenance?edit={window}")
        fill(browser, "Duration", "")
        browser.type(".duration input", typed)
        press(browser, "Save")
        browser.wait_text("tbody", "patches")
        equal(c.api.must("GET", f"{V1}/maintenances/{window}")["to"][11:16], end, f"the end for {typed!r}")

    c.api.must("PUT", f"{V1}/secrets/hook", {"value": "http://127.0.0.1:9/"})
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": [{"name": "hook", "webhook": {"secret": "hook"}}]})
    visit(browser, "/settings/on-call?list=rotas")
    fill(browser, "Name", "week")
    pick(browser, "Members, in the order of their turns", "hook")
    fill(browser, "Handover time", "3:00")
    press(browser, "Save")
    browser.wait_text(".schedule", "is on call")
    equal(c.api.must("GET", f"{V1}/rotas/week")["at"], "03:00", "a time of day without its leading zero")
    visit(browser, "/settings/maintenance")


def log_in_elsewhere(lab: Lab, c: Coordinator, browser: Browser) -> None:
    choose(browser, "Log out", "header")
    browser.wait_text("h1", "Log in")
    first = browser.call("GET", f"{browser.session}/window")
    browser.call("POST", f"{browser.session}/window", {"handle": browser.call("POST", f"{browser.session}/window/new", {"type": "tab"})["handle"]})
    log_in(lab, c, browser)
    browser.call("POST", f"{browser.session}/window", {"handle": first})
    browser.wait_text("h1", "Maintenance")


@needs("browser", "slow", seconds=20)
def test_dashboard_kit(lab: Lab) -> None:
    """Menus, a confirmation, a switch and a duration work by keyboard, on a phone. A login in one tab ends the login form in another."""
    c = lab.coordinator().start()
    browser = Browser(lab, latency_ms=0)
    log_in(lab, c, browser)
    use_menus(browser)
    use_dialog(c, browser)
    use_controls(c, browser)
    equal(browser.messages(), [], "what the browser complains about")
    log_in_elsewhere(lab, c, browser)
