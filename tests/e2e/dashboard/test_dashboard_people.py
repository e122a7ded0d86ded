# SPDX-License-Identifier: MIT
"""Logging in to the dashboard without single sign-on: links, invitations, the phone and wall screens."""
from kit.api import V1
from kit.browser import Browser, confirm, fill, press
from kit.dashboard import look
from kit.ui_login import accept, invite
from lab import Lab, check, equal, wait_for
from needs import needs


@needs("browser", "slow", seconds=60)
def test_dashboard_people(lab: Lab) -> None:
    """A link that is pasted into the login form's tab leads to the wanted page; an admin invites a person and a wall screen, and logs the screen out."""
    c = lab.coordinator().start()
    url, browser = c.conf["url"], Browser(lab)
    sessions = lambda: [(s["name"], s["kind"]) for s in c.api.items(f"{V1}/sessions")]

    def show_form(path):
        browser.debug("Network.clearBrowserCookies")
        browser.open(url + path)
        browser.wait_text("h1", "Log in")
        browser.messages()  # the 401 of a browser without a session

    show_form("/")
    look(browser, "login")
    old, new = (lab.cli(c, "dashboard") for _ in range(2))
    equal(["previous link" in said.stderr for said in (old, new)], [False, True], "which link says that it replaces another")
    browser.open(old.stdout.strip())  # only the fragment changes
    browser.wait_text("#key-error", "replaced by a newer link")
    show_form("/settings/people")
    browser.click("#stay")
    wait_for(lambda: browser.run("return JSON.parse(sessionStorage.login).stay"), "the choice to stay")
    browser.open(new.stdout.strip())
    browser.wait_text("[aria-labelledby=sessions]", "Chrome, Linux · this browser")
    equal((browser.text("header .who"), sessions()), ("first admin", [("first admin", "long")]), "who is logged in")

    alice, lobby = invite(browser, "Alice <b>Sato</b>", "responder"), invite(browser, "Lobby", None)
    invite(browser, "Carol", "viewer")
    fill(browser, "Name of the person", "Carol")
    press(browser, "Show data")
    browser.wait_text("[aria-labelledby=person]", "Carol: 1 entry")
    press(browser, "Log in on my phone")
    browser.wait_text("[aria-labelledby=sessions]", "Scan this")
    phone = browser.text("[aria-labelledby=sessions] .copy code")
    look(browser, "people")
    confirm(browser, "Forget this person")
    browser.wait_text("[aria-labelledby=person]", "Carol: 0 entries")

    show_form("/")
    browser.open(alice)
    browser.wait_text("h1", "Invitation for Alice <b>Sato</b>")
    look(browser, "invitation")
    show_form("/")  # opening the link has not used it
    accept(browser, alice)
    browser.wait_text(".copy", "qk_")
    lab.secret(browser.text(".copy code"))
    press(browser, "Continue")
    browser.click("header .user")
    browser.click("header .who")
    browser.wait_text("[aria-labelledby=sessions]", "Alice <b>Sato</b>")
    check("first admin" not in browser.text() and "Invite" not in browser.text(), "a responder sees only her own sessions")
    browser.open(alice)
    browser.wait_text("main", "already used")

    accept(browser, lobby)
    browser.wait_run("the wall screen", "return location.search === '?wall=1' && Boolean(document.querySelector('header nav'))")
    equal(browser.run("return [...document.querySelectorAll('header nav > a')].map((a) => a.pathname)"), ["/"], "the tabs of the wall screen")
    browser.wait_run("the wall screen's data", "return Boolean(document.querySelector('.live time'))")
    equal(browser.run("return performance.getEntriesByType('resource').filter((r) => r.responseStatus === 403).map((r) => r.name)"), [], "refused requests")
    show_form("/settings/people")
    browser.open(phone)
    confirm(browser, "Log out", "main", "Lobby")
    wanted = [("first admin", "long"), ("first admin", "long"), ("Alice <b>Sato</b>", "short")]
    wait_for(lambda: sessions() == wanted, "the end of the wall screen's session")
