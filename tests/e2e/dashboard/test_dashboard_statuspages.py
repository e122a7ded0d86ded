# SPDX-License-Identifier: MIT
"""Status pages in the dashboard: their incidents."""
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.ui_statuspages import add_status_page, tick, write_notice
from lab import Lab, equal
from needs import needs

PAGE = "/api/v1/status-pages/acme"


@needs("browser", seconds=40)
def test_dashboard_status_pages(lab: Lab) -> None:
    """An incident is resolved and edited; drafts outlast a reload."""
    coordinator = lab.coordinator().start()
    lab.monitor(coordinator, "shop", "tcp", f"127.0.0.1:{coordinator.port}")
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    add_status_page(browser, "acme", "Shop <b>", "shop")
    write_notice(browser, "acme", "Orders fail", "Orders by **phone** work & <b>:\n- [call](https://a.example/?a&b)")
    equal(browser.run("const text = document.querySelector('.incident-text'); return [text.textContent, text.querySelector('li a').href]"),
          ["Orders by phone work & <b>:call", "https://a.example/?a&b"], "the Markdown")
    press(browser, "Post an update")
    fill(browser, "Message", "A server is being replaced.")
    tick(browser, "Resolved")
    tick(browser, "Shop <b>")
    browser.open(browser.run("return location.href"))
    press(browser, "Post an update")
    browser.wait_text("dialog form", "Your unsaved changes were restored.")
    press(browser, "Publish")
    browser.wait_text("main article .badge", "Resolved")
    browser.click("main article li:last-child > .cluster button")
    fill(browser, "Message", "Orders by *phone* work.")
    press(browser, "Save")
    browser.wait_text("main article", "edited")
    look(browser, "status-page-incidents")
    browser.click(".page-back a")
    browser.click("main a[href$='edit=acme']")
    fill(browser, "Title", "ACME Ltd.")
    browser.wait_text("h1", "Edit the status page acme")
    equal(browser.run("return [...document.querySelectorAll('main label')].some((x) => x.textContent === 'Name')"), False, "a field for the name")
    press(browser, "Save")
    browser.wait_text("main tbody", "/s/acme", 60)
    browser.resize(1440)
    equal(browser.run("return [...document.querySelectorAll('main tbody :is(th bdi, .row-actions)')].map((x) => x.offsetHeight < 45)"), [True, True], "one line each")
    page = coordinator.api.must("GET", PAGE)
    notice, = page["notices"]
    equal((page["title"], notice["components"], [(t["stage"], t["text"]) for t in notice["texts"]]),
          ("ACME Ltd.", ["Shop <b>"], [("investigating", "Orders by *phone* work."), ("resolved", "A server is being replaced.")]), "the page")
