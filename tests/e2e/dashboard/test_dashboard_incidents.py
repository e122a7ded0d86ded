# SPDX-License-Identifier: MIT
"""From a monitor in an outage to a published incident."""
from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.status_pages import look as look_public
from kit.ui_statuspages import tick
from lab import Lab, equal
from needs import needs

WIDE_LOGO = "data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAAHgAAAAYAQAAAAAZ6wQlAAAADUlEQVR4nGNgGAUDCQABgAABtJUz7AAAAABJRU5ErkJggg=="


@needs("browser", "slow", seconds=20)
def test_dashboard_tell_customers(lab: Lab) -> None:
    """One click publishes on each page of the monitor, in its language and without internal names; the next time, the incident gets an update."""
    c = lab.coordinator().start()
    must = c.api.must
    monitor = must("POST", f"{V1}/monitors", {"name": "db-7.internal", "heartbeat": "1d", "service": "shop"})["id"]
    address = must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]
    lab.wait_settled(c)
    c.api.get("/" + address.split("/", 3)[3] + "/fail", key=None)
    lab.wait_state(c, monitor, "down")
    browser = Browser(lab)
    log_in(lab, c, browser)

    def tell() -> None:
        browser.open(f"http://127.0.0.1:{c.port}/monitors/{monitor}")
        press(browser, "Tell customers")

    def published() -> list[list[tuple[str, list[str], list[str]]]]:
        browser.wait_run("the dialog to close", "return !document.querySelector('dialog')")
        return [[(n["title"], n["components"], [t["stage"] for t in n["texts"]]) for n in page["notices"]] for page in c.api.items(f"{V1}/status-pages")]

    tell()
    browser.wait_text("dialog", "This monitor is on no status page")
    browser.click("dialog a")
    browser.wait_text("h1", "Status pages")
    must("PUT", f"{V1}/receivers/default", {"senders": [{"name": "email", "server": "127.0.0.1:9", "tls": "none", "from": "status@example.test"}]})
    for language, name, more in (("en", "Shop <b>", {"email_channel": "sender:email"}), ("ja", "ショップ", {})):
        must("PUT", f"{V1}/status-pages/{language}", {"language": language, "components": [{"name": name, "services": ["shop"]}, {"name": "API", "services": ["api"]}], **more})
    tell()
    browser.wait_text("dialog", "Affected components")
    equal(browser.text("dialog").count("Subscribers get this by email."), 1, "the pages that say that they send emails")
    look(browser, "tell-customers")
    press(browser, "Publish", "dialog")
    equal(published(), [[("Outage affecting Shop <b>", ["Shop <b>"], ["investigating"])], [("ショップで障害が発生しています", ["ショップ"], ["investigating"])]], "the incidents")
    browser.open(f"http://127.0.0.1:{c.port}/")
    browser.wait_text(".problems", "Outage affecting Shop <b>")
    look(browser, "home-incident")
    tell()
    browser.wait_text("dialog", "Post an update to “Outage affecting Shop <b>”")
    fill(browser, "On the status page ja", "skip")
    tick(browser, "Identified")
    fill(browser, "Message", "A disk is full.")
    press(browser, "Publish", "dialog")
    equal([[stages for _, _, stages in page] for page in published()], [[["investigating", "identified"]], [["investigating"]]], "the updates")
    tell()
    browser.wait_text("dialog", "Use the stage and message above")
    fill(browser, "Message", "It works again.")
    tick(browser, "Resolved")
    press(browser, "Use the stage and message above", "dialog")
    press(browser, "Publish", "dialog")
    equal([page[0][2][-1] for page in published()], ["resolved", "resolved"], "one update for both pages")
    equal(must("GET", f"{V1}/overview")["incidents"], [], "the incidents that need attention")


@needs("browser", seconds=10)
def test_dashboard_public_incident(lab: Lab) -> None:
    """Visitors see the incident on its component, a wide logo without the name beside it, and on a phone 30 bars."""
    c = lab.coordinator().start()
    c.api.must("PUT", f"{V1}/status-pages/acme", {"logo": WIDE_LOGO, "components": [{"name": "Shop", "group": "Store", "services": ["shop"]}]})
    c.api.must("POST", f"{V1}/status-pages/acme/notices", {"title": "Payments fail", "text": "We are on it.", "components": ["Shop"]})
    browser = Browser(lab)
    browser.open(f"http://127.0.0.1:{c.port}/s/acme/")
    browser.wait_text("#components", "Ongoing incident")
    browser.wait_run("the name to be hidden", "return getComputedStyle(document.querySelector('.brand bdi')).clipPath !== 'none'")
    for width, bars in ((390, 30), (1440, 90)):
        browser.resize(width)
        equal(browser.run("return [...document.querySelectorAll('.days li')].filter((e) => getComputedStyle(e).visibility === 'visible').length"), bars, "the bars")
    look_public(browser, "status-incident", (390, 1440))
