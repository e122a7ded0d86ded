# SPDX-License-Identifier: MIT
"""What a provider's customer receives, from her first email to her last report."""
import datetime
import threading
import time
from types import SimpleNamespace
from typing import Any

from kit.api import V1
from kit.browser import Browser, fill, pick, press, remove_row, value_of
from kit.clocks import noon_of
from kit.dashboard import log_in, look
from kit.mail import mails_to, subscribe, text
from kit.past import BEGIN, write_december
from kit.showcase import Server, Smtp
from kit.ui_history import DAY, DOWN, HOUR
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs

TITLE = "牡丹製薬株式会社"
SENDER = {"name": "email", "server": "mail.example.test", "from": "status@example.test"}


def exclude(c: Coordinator, begin: int, length: str, reason: str, **more: str) -> None:
    at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(begin))
    c.api.must("POST", f"{V1}/exclusions", {"services": ["web"], "from": at, "for": length, "reason": reason, **more})


def with_december(lab: Lab) -> Coordinator:
    """It is 31 January in UTC, and February for the customer. December had four outages of an hour, of which two and a half are excluded."""
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 31)).prefix).start()
    c.api.must("POST", f"{V1}/organizations", {"name": "botan", "title": TITLE, "time_zone": "Pacific/Auckland", "language": "ja"})
    shop = c.api.must("POST", f"{V1}/monitors", {"name": "shop", "organization": "botan", "service": "web", "heartbeat": "100d"})["id"]
    c.api.must("POST", f"{V1}/objectives", {"name": "sla", "organization": "botan", "monitors": [shop], "target": "99.5%"})
    c.api.must("PUT", f"{V1}/receivers/botan", {"senders": [SENDER]})
    write_december(c, {shop: [(BEGIN + n * DAY, BEGIN + n * DAY + HOUR, DOWN) for n in (2, 4, 6, 8)]})
    exclude(c, BEGIN + 2 * DAY - HOUR, "3h", "Power cut", organization="botan")
    exclude(c, BEGIN + 4 * DAY, "1h", "Internal note", organization="*")
    exclude(c, BEGIN + 6 * DAY + 600, "20m", "Rollback", organization="botan")
    exclude(c, BEGIN + 6 * DAY, "20m", "Release", organization="botan")
    return c


def december(c: Coordinator, organization: str = "botan") -> Any:
    return c.api.must("GET", f"{V1}/reports/monthly?month=2026-12&organization={organization}")


def remove_customer(c: Coordinator) -> None:
    c.api.must("PUT", f"{V1}/receivers/botan", {"senders": [], "people": []})
    for kind in ("status-pages", "objectives", "monitors"):
        for item in c.api.items(f"{V1}/{kind}"):
            c.api.must("DELETE", f"{V1}/{kind}/{item['id']}")
    c.api.must("DELETE", f"{V1}/organizations/botan")


@needs(seconds=3)
def test_customer_report_exclusions(lab: Lab) -> None:
    """The outages that a report counts add up to its downtime, also in a sealed month. It has no reason that the customer may not read."""
    c = with_december(lab)
    report = december(c)
    equal([x.get("excluded") for x in report["outages"]],
          [{"seconds": HOUR, "reasons": ["Power cut"]}, {"seconds": HOUR, "reasons": []}, {"seconds": 1800, "reasons": ["Release", "Rollback"]}, None],
          "the excluded parts")
    line = report["lines"][0]
    equal((report["outage_count"], report["excluded_outage_count"], line["seconds"]["down"], line["excluded_days"]), (4, 2, 5400, [3, 5]), "the figures")
    c.api.must("POST", f"{V1}/seals", {"organization": "botan", "month": "2026-12"})
    exclude(c, BEGIN + 8 * DAY, "1h", "Late note", organization="*")
    sealed = december(c)
    equal(sealed["outages"], report["outages"], "the outages after a correction")
    check(sealed["lines"][0]["seal"]["corrections"][0]["internal"], "the provider's reason is marked as internal")


@needs(seconds=4)
def test_customer_removal(lab: Lab) -> None:
    """One error lists all that is in the way. The report outlasts the removal, a restart and a namesake, which inherits nothing."""
    c = with_december(lab)
    before = december(c)
    c.api.must("POST", f"{V1}/apply", {"monitors": [{"name": f"job {n}", "organization": "botan", "heartbeat": "100d"} for n in range(30)],
                                       "people": [{"name": name, "organization": "botan", "email": "a@example.test"} for name in ("aiko", "ken")]})
    said = lab.cli(c, "org", "remove", "botan").stderr
    for words in ("  monitors 'shop', ", "more) belong to it", "  objective 'sla'", "  people 'aiko', 'ken'", "  sender 'email'"):
        check(words in said, f"{words!r} is not in {said!r}")
    remove_customer(c)
    equal(december(c), before, "the report after the removal")
    c.api.must("POST", f"{V1}/organizations", {"name": "botan"})
    c.stop()
    c.start()
    c.api.must("POST", f"{V1}/seals", {"organization": "botan~1", "month": "2026-12"})
    equal([(x["name"], x["met"], x["time_zone"]) for x in december(c, "botan~1")["objectives"]], [("sla", True, "Pacific/Auckland")], "the SLOs")
    c.api.must("DELETE", f"{V1}/organizations/botan")
    equal({o["name"]: o.get("title") for o in c.api.items(f"{V1}/organizations?removed=true")}, {"botan": None, "botan~1": TITLE}, "the titles")


@needs("netns", "slow", seconds=30)
def test_customer_mail(lab: Lab) -> None:
    """A person who is the customer gets her wording. Subscribers get one email for a renamed component, and one for a recurring maintenance."""
    mails: list[Any] = []
    smtp: Any = Server(("127.0.0.1", 0), Smtp)
    smtp.showcase = SimpleNamespace(mails=mails)
    inbox: Any = SimpleNamespace(mails=lambda: mails)
    threading.Thread(target=smtp.serve_forever, daemon=True).start()
    lab.closers.append(smtp.shutdown)
    c = lab.coordinator(receivers={"allow": ["127.0.0.0/8"], "ports": [smtp.server_address[1]]}).start()
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME"})
    must("PUT", f"{V1}/receivers/acme", {
        "senders": [{**SENDER, "server": f"localhost:{smtp.server_address[1]}", "tls": "none"}],
        "people": [{"name": "aiko", "email": "aiko@example.test", "customer": True}, {"name": "ken", "email": "ken@example.test"}]})
    job = must("POST", f"{V1}/monitors", {"name": "shop", "organization": "acme", "heartbeat": "100d"})["id"]

    def show_as(name: str) -> None:
        must("PUT", f"{V1}/status-pages/acme", {"organization": "acme", "email_channel": "sender:email", "components": [{"name": name, "monitors": [job]}]})

    show_as("Shop")
    subscribe(c, inbox, "anna@example.test")
    beat = must("GET", f"{V1}/monitors/{job}/heartbeat")["address"].rpartition("/beat/")[2]
    c.api.call("POST", f"/beat/{lab.secret(beat)}/fail", key=None)
    equal(["/ack/" in text(mails_to(inbox, f"{name}@example.test", 1)[0]) for name in ("aiko", "ken")], [False, True], "who can acknowledge")
    mails_to(inbox, "anna@example.test", 2)
    show_as("Store")
    must("POST", f"{V1}/maintenances", {"organization": "acme", "every": ["sunday"], "at": "02:00", "for": "1h", "zone": "UTC", "announce": "Updates."})
    equal([m["Subject"] for m in mails_to(inbox, "anna@example.test", 3)[1:]],
          ["[ACME] Outage: Shop", "[ACME] Recurring maintenance: every Sunday at 02:00 (UTC)"], "the emails to a subscriber")


@needs("browser", "slow", seconds=50)
def test_dashboard_customer_service(lab: Lab) -> None:
    """The provider prints a customer's report, adds her as a recipient, creates her page, plans a maintenance, and removes her."""
    c = with_december(lab)
    c.api.must("POST", f"{V1}/organizations", {"name": "default"})
    browser = Browser(lab)
    log_in(lab, c, browser)
    origin = browser.run("return location.origin")
    browser.open(f"{origin}/reports?org=botan")
    browser.wait_text("h1", "February 2027")
    browser.open(f"{origin}/reports?org=botan&month=2026-12")
    browser.wait_text(".report-summary", "1 of 1 SLO met · 2 outages counted, 2 excluded")
    check(all(words in browser.text("[aria-labelledby=outages]") for words in ("Excluded", "Power cut", "30 min excluded")), "the marks")
    look(browser, "customer-report")
    browser.run("window.print = () => { window.printed = document.querySelector('main').innerText; dispatchEvent(new Event('afterprint')) }")
    can_print = "return ![...document.querySelectorAll('main button')].find((x) => x.textContent === 'Print').disabled"
    browser.wait_run("the English report", can_print)
    # The English report stays pending, so the second attempt begins with the Japanese one loaded.
    browser.run("""const fetch = window.fetch;
        window.fetch = (url, options) => String(url).includes('lang=en') ? new Promise(() => {}) : fetch(url, options)""")
    for attempt in ("first", "second"):
        browser.run("window.printed = null")
        press(browser, "Print in Japanese")
        browser.wait_run("the printout", "return Boolean(window.printed)")
        check("うち30分を除外" in browser.run("return window.printed"), f"the {attempt} printout is in Japanese")
        browser.wait_text("h1", "December 2026")
    check(not browser.run(can_print), "the Japanese report cannot be printed in an English page")

    browser.open(f"{origin}/settings/channels?org=default&list=channels")
    browser.wait_text("main form", "Type")
    equal(value_of(browser, "This is the customer"), None, "the question for the provider's own channel")
    fill(browser, "Organization", "botan")
    browser.wait_run("the proposal", "return document.querySelector('main [role=switch]')?.checked")
    look(browser, "customer-channel")
    browser.open(f"{origin}/settings/contacts?org=botan&list=people")
    fill(browser, "Name", "aiko")
    fill(browser, "Email address", "aiko@example.test")
    look(browser, "customer-person")
    press(browser, "Save")
    check(wait_for(lambda: c.api.must("GET", f"{V1}/receivers/botan").get("people"), "the person")[0]["customer"], "she is the customer")

    browser.open(f"{origin}/settings/maintenance?new=1")
    pick(browser, "Organization", TITLE)
    fill(browser, "To", "2027-02-03T10:00")
    look(browser, "customer-maintenance")
    press(browser, "Create")
    check(wait_for(lambda: c.api.items(f"{V1}/maintenances"), "the maintenance")[0]["to"].startswith("2027-02-0"), "its end")

    browser.open(f"{origin}/settings/organizations")
    remove_row(browser, "main", TITLE)
    browser.wait_text("main tbody", "sender 'email'")
    check("Name:" not in browser.text("main tbody"), "the errors name no field")
    browser.messages()  # the status 422
    look(browser, "customer-removal")

    browser.open(f"{origin}/settings/status-pages?new=1")
    pick(browser, "Organization", TITLE)
    fill(browser, "Name", "稼働状況")
    browser.wait_text(".name-field", "botan")
    look(browser, "customer-page")

    remove_customer(c)
    browser.open(f"{origin}/reports?month=2026-12")
    browser.wait_text("main select", f"{TITLE} (removed)")
    fill(browser, "Organization", "botan")
    browser.wait_text(".customer", TITLE)
    browser.wait_text(".report-summary", "1 of 1 SLO met")
