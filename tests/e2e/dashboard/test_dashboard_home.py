# SPDX-License-Identifier: MIT
"""The home page and the list of alerts in Chromium, with the monitors of a whole company."""
import os
import re

from kit.api import V1
from kit.browser import Browser, press
from kit.dashboard import PICTURES, log_in, look, visit
from kit.showcase import SERVICES, Showcase
from kit.ui_list import column, sort_by
from lab import Lab, equal, wait_for
from needs import needs


def wait_texts(browser: Browser, selector: str, *texts: str) -> None:
    browser.wait_run(f"{texts} in {selector}", "return String([...document.querySelectorAll(arguments[0])].map((x) => x.innerText)) === String(arguments[1])",
                     selector, texts)


def miss(shop: Showcase, name: str) -> None:
    """Adds a job that reports once, and never again."""
    shop.coordinator.api.must("POST", f"{V1}/monitors", {"name": name, "heartbeat": "1s", "service": "Payments", "expect": {"grace": "1s"}})
    shop.report(name)


def save_pictures(browser: Browser, shop: Showcase) -> None:
    """Writes the pictures of the manual, and ends on the overview."""
    os.makedirs(f"{PICTURES}/manual", exist_ok=True)
    press(browser, "Hide")  # the first steps
    for name, path, height, is_ready in (
        ("monitor", f"/monitors/{shop.ids['Checkout']}", 645, "document.querySelector('main canvas') && /checks succeeded.*Anna Weber/s.test(document.body.innerText)"),
        ("notifications", "/notifications", 610, "document.querySelector('.route') && document.querySelector('main').innerText.includes('Anna Weber')"),
        ("overview", "/", 780, "document.querySelectorAll('.problems button').length === 2 && !document.querySelector('td.l-day:empty')"),
    ):
        browser.resize(1280, height)
        visit(browser, path)
        browser.wait_run(f"the whole page {path}", f"return Boolean({is_ready})")
        browser.picture(f"{PICTURES}/manual/{name}.png", whole=False)


@needs("browser", "netns", "slow", seconds=40)
def test_dashboard_home(lab: Lab) -> None:
    """Monitors are listed by service, and the view is remembered. Outages come before newer warnings, and are acknowledged on the spot."""
    shop = Showcase(lab)
    c, base = shop.coordinator, f"http://127.0.0.1:{shop.coordinator.port}"
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text("h1", "Everything is up")
    browser.wait_run("24 green hours in the second row",
                     "return document.querySelectorAll('.l-day path.s-up')[1]?.getAttribute('d').match(/M/g).length === 24")
    equal(column(browser, "name")[:2], ["Login", "Login certificate"], "the first monitors of the first service")
    browser.click("[aria-label='Collapse all groups']")
    wait_texts(browser, ".l-group button", *sorted(SERVICES))
    press(browser, "Payments", ".monitors")
    sort_by(browser, "availability")
    browser.open(f"{base}/")
    wait_for(lambda: column(browser, "name")[:2] == ["Checkout", "Payment gateway"], "the remembered order in the one open group")
    equal(len(column(browser, "name")), 8, "the monitors of the open group")
    browser.type("#search", "redis")
    wait_texts(browser, ".l-name a", "Redis cache", "Redis sessions")
    browser.open(f"{base}/")
    browser.click("select[name=group] option[value='label:tier']")
    browser.open(f"{base}/")
    wait_texts(browser, ".l-group button", "critical", "standard")
    browser.open(f"{base}/?sort=name")
    wait_for(lambda: column(browser, "name")[:2] == ["API certificate", "API gateway"], "the order of a link, whatever is remembered")
    browser.run("scrollTo(0, 1e6)")
    wait_for(lambda: column(browser, "name")[-1:] == ["Wiki"] and "API gateway" not in column(browser, "name"), "only the last rows")

    browser.run("localStorage.clear()")
    browser.open(f"{base}/")
    case = shop.start_outage("Checkout")["case"]
    shop.start_outage("Login", "slow")
    save_pictures(browser, shop)
    miss(shop, "Invoice export")
    wait_texts(browser, ".problems .badge", "Down", "Missed", "Slow")
    equal(c.explain("Invoice%20export")["label"], "missed", "the label of one monitor")
    look(browser, "home")

    def acknowledged() -> list[str]:
        return sorted(a["monitor"]["name"] for a in c.alerts(state="acknowledged"))

    def texts() -> list[str]:
        return [next(part for part in mail.walk() if part.get_content_type() == "text/plain").get_content() for mail in shop.mails]

    # If a busy machine has caused an earlier alert, this one comes in a digest.
    link = re.findall(r"/ack/[\w-]+", wait_for(lambda: next((text for text in texts() if case in text), None), "the email", 120))[0]
    c.api.call("POST", f"{lab.secret(link)}/{case}", raw=b"confirm=1", key=None, headers={"Content-Type": "application/x-www-form-urlencoded"})
    browser.wait_text(".problems .owner", "Anna Weber")
    browser.click("[aria-label='Acknowledge Invoice export']")
    wait_for(lambda: acknowledged() == ["Checkout", "Invoice export"], "one more acknowledged alert")

    for i in range(3):
        miss(shop, f"Job {i}")
    browser.click("nav a[href='/alerts']")
    wait_texts(browser, ".problems .badge", *["Critical"] * 5, "Warning")
    for name in ("Job 0", "Login"):
        browser.click(f"[aria-label='Select the alert of {name}']")
    press(browser, "Acknowledge 2 selected")
    browser.wait_text(".toast", "Alerts acknowledged: 2")
    wait_for(lambda: acknowledged() == ["Checkout", "Invoice export", "Job 0", "Login"], "the selected alerts, and no others")
    equal(browser.faults(), [], "what axe finds in the list of alerts")
    browser.click("header .name")
    press(browser, "Acknowledge all 2")
    wait_for(lambda: len(acknowledged()) == 6, "all alerts")
