# SPDX-License-Identifier: MIT
"""The owner of a new installation, from the login link to the day after tomorrow."""
from kit.api import V1
from kit.browser import Browser, fill, press
from kit.clocks import WallClock
from kit.dashboard import log_in, look
from kit.providers import Mock
from kit.ui_editor import create_monitor, visit
from kit.ui_notifications import open_settings, save
from lab import Lab, equal
from needs import needs
from peers import Site

OWNER = "Anna Weber"


@needs("browser", "slow", seconds=40)
def test_dashboard_owner(lab: Lab) -> None:
    """The owner gets a login, adds a site and Telegram, gets a test alert, invites who is on call, and returns on two browsers two days later."""
    clock, telegram, site = WallClock(lab, "coordinator"), Mock(lab), Site(lab)
    c = lab.coordinator(prefix=clock.prefix, receivers={"allow": ["127.0.0.1/32"], "ports": [telegram.port]}).start()
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.click(".first-steps li:first-child a")
    fill(browser, "Your name", OWNER)
    look(browser, "owner")
    press(browser, "Create my login", "dialog")
    browser.wait_text("dialog .copy", "qk_")
    name, key = browser.run("return ['username', 'new-password'].map((x) => document.querySelector(`form [autocomplete=${x}]`).value)")
    equal((name, lab.secret(key)), (OWNER, browser.text(".copy code")), "what a password manager saves")
    look(browser, "owner-key")
    press(browser, "Continue", "dialog")
    browser.wait_text(".first-steps li", "Add probes")

    create_monitor(browser, "http", "shop", site.url)
    open_settings(browser, "channels")
    press(browser, "New channel")
    fill(browser, "Type", "telegram")
    fill(browser, "Bot token", lab.secret("123456:AAH-bot_token"))
    browser.run("for (const x of document.querySelectorAll('main form details')) x.open = true")
    for label, value in (("Name", "Team chat"), ("Chat ID", "-1001234567890"), ("API URL", f"{telegram.url}/telegram")):
        fill(browser, label, value)
    save(browser)
    stored = c.api.must("GET", f"{V1}/receivers/default")
    equal(stored["channels"][0]["api_url"], f"{telegram.url}/telegram", "where the test alert goes")
    visit(browser, "/notifications")
    press(browser, "Send a test alert")
    browser.wait_text(".notified", "Sent", 60)
    equal(["alerts from quorate reach you here" in r.body["text"] for r in telegram.got["telegram"]], [True], "the test alert")

    c.api.must("PUT", f"{V1}/receivers/default", {"senders": [{"name": "email", "server": "127.0.0.1:9", "from": "quorate@example.test"}]})
    open_settings(browser, "on-call")
    press(browser, "New schedule")
    for label, value in (("Name", "Weekly"), ("New person 1", "Yuki"), ("Email address 1", "yuki@example.test")):
        fill(browser, label, value)
    browser.click(".new-person ~ fieldset input")
    look(browser, "schedule-invitation")
    press(browser, "Save")
    browser.wait_text("dialog", "Yuki. It works once")
    equal([(x["person"], x["role"], x["organizations"]) for x in c.api.items(f"{V1}/invitations")],
          [("default/yuki", "responder", ["default"])], "the invitation")

    clock.set(2 * 86400)
    second = Browser(lab)
    second.open(c.conf["url"] + "/")
    fill(second, "API key", key)
    press(second, "Log in")
    browser.open(c.conf["url"] + "/")
    for one in (second, browser):
        one.wait_text("main", "shop", 60)
        equal(one.text("header .who"), OWNER, "who is logged in")
