# SPDX-License-Identifier: MIT
"""The page of an alert, and the list of alerts."""
from browser import Browser, fill, open_details, press
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site
from test_dashboard import log_in, look

V1 = "/api/v1"


@needs("browser", seconds=60)
def test_dashboard_alert(lab: Lab) -> None:
    """The page has the runbook, the response, the votes and the recipients; it mutes. The list keeps its view in the URL."""
    receiver, site = Receiver(lab), Site(lab)
    c = lab.coordinator(channels=[receiver.channel, {"name": "broken", "webhook": f"http://127.0.0.1:{free_port()}/", "secret": receiver.secret}]).start()
    lab.trio(c)
    lab.wait_settled(c)
    lab.monitor(c, "shop", "http", site.url, memo="See https://wiki.example/shop?a=1. Not ftp://old or <b>this</b>.", expect={"body_contains": "absent"})
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 90)[0]["case"]
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.click(".problems .case")
    browser.wait_text(".runbook", "<b>this</b>")
    equal(browser.run("return [...document.querySelectorAll('.runbook a')].map((a) => a.href)"), ["https://wiki.example/shop?a=1"], "the links")
    browser.wait_text(".recipients", "Notified")
    browser.wait_text(".recipients", "1 notification not delivered; retrying")
    equal(browser.run("return [...document.querySelectorAll('main h2')].map((h) => h.id)"), ["runbook", "excerpt", "graph", "votes", "recipients", "line"], "the order")
    equal(browser.run("return document.querySelectorAll('[aria-labelledby=votes] tr').length"), 1, "the rows of three equal votes")
    open_details(browser, "Mute")
    fill(browser, "Reason", "known")
    press(browser, "Mute")
    browser.wait_text("main", "Muted until")
    look(browser, "alert-night")
    c.api.must("POST", f"{V1}/alerts/{case}/close", {})
    browser.click("nav a[href='/alerts']")
    press(browser, "Show closed")
    browser.wait_text(".problems .closed", case)
    browser.type(".alert-filter", "other")
    browser.wait_text("main", "No alert matches.")
    equal(browser.run("return location.pathname + location.search"), "/alerts?closed=1&filter=other", "the URL")
    text = c.api.items(f"{V1}/alerts?lang=ja")[0]["reason"]["text"]
    check(text.startswith("本文に") and "absent" in text, f"the reason in Japanese: {text}")
