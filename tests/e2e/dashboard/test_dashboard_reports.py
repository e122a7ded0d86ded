# SPDX-License-Identifier: MIT
"""The monthly report as a customer receives it, and the pages of SLOs and seals."""
import base64
import datetime
import json
import os

from kit.api import V1
from kit.browser import Browser, fill, pick, press
from kit.clocks import noon_of
from kit.dashboard import PICTURES, log_in, look, visit
from kit.past import BEGIN, write_december
from kit.ui_history import DAY, DOWN, HOUR
from kit.ui_probes import create_slo
from lab import Lab, check, equal, wait_for
from needs import needs


@needs("browser", "slow", seconds=40)
def test_dashboard_monthly_report(lab: Lab) -> None:
    """The report names the customer, the period and its zone, each SLO as met or missed, and the cause of each outage."""
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix).start()
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME <b>Ltd.</b>", "time_zone": "Europe/Berlin"})
    must("POST", f"{V1}/monitors", {"name": "elsewhere", "heartbeat": "1d"})
    shop = must("POST", f"{V1}/monitors", {"name": "shop", "organization": "acme", "heartbeat": "100d"})["id"]
    write_december(c, {shop: [(BEGIN + DAY, BEGIN + DAY + HOUR, DOWN)]})
    for name, event in (("backup", ""), ("checkout", "/fail")):
        monitor = must("POST", f"{V1}/monitors", {"name": name, "organization": "acme", "service": name, "heartbeat": "100d"})["id"]
        must("POST", f"{V1}/objectives", {"name": name, "organization": "acme", "services": [name], "target": "99.9%"})
        beat = must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"].rpartition("/beat/")[2]
        equal(c.api.call("POST", f"/beat/{lab.secret(beat)}{event}", key=None).status, 200, "the job's report")

    def results() -> dict:
        return {x["name"]: x["met"] for x in must("GET", f"{V1}/reports/availability?by=objective")["items"]}

    wait_for(lambda: results() == {"backup": True, "checkout": False}, "one SLO met and one missed", 60)
    alert = wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]
    check("checkout (99.9 % missed)" in lab.cli(c, "report", "availability", "--by", "objective").stdout, "the command line has the result")

    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="Asia/Tokyo")
    log_in(lab, c, browser)
    create_slo(browser, "everything", "９９．５", "ACME <b>Ltd.</b>")
    look(browser, "slos")
    must("DELETE", f"{V1}/objectives/everything")
    browser.click("nav a[href='/reports']")
    fill(browser, "Organization", "acme")
    browser.wait_text("main", "ACME <b>Ltd.</b>", 60)
    browser.wait_text("main", "1 January 2027 to 15 January 2027, time zone Europe/Berlin. The month has not ended.", 60)
    equal(browser.text(".report-summary"), "1 of 2 SLOs met · 1 outage", "the headline")
    outages = browser.text("[aria-labelledby=outages]")
    for words in ("15 Jan, 13:0", "CET", "ongoing", alert["case"], must("GET", f"{V1}/alerts/{alert['case']}")["reason"]["text"]):
        check(words in outages, f"{words!r} is not in {outages!r}")
    check("elsewhere" not in browser.text("main"), "a monitor of another organization is in the report")
    look(browser, "report")
    with open(os.path.join(PICTURES, "report.pdf"), "wb") as f:
        f.write(base64.b64decode(browser.debug("Page.printToPDF", paperWidth=8.27, paperHeight=11.69)["data"]))
    equal(browser.printed_pages(), 1, "pages of the report")

    browser.wait_text(".report-summary", "SLOs met")
    cleared_at = browser.run("performance.clearResourceTimings(); return performance.now()")  # the requests for other languages may still run
    browser.click("main a[aria-label='December 2026']")
    browser.wait_text("main", "1 December 2026 to 31 December 2026")
    browser.wait_text("[aria-labelledby=figures]", "102 ms")  # the roll-ups of November and January have 2 s
    paths = browser.run("return performance.getEntriesByType('resource').filter((x) => x.startTime > arguments[0]).map((x) => new URL(x.name).pathname)", cleared_at)
    equal([x for x in paths if x.startswith((f"{V1}/reports", f"{V1}/monitors/", f"{V1}/alerts/"))], [f"{V1}/reports/monthly"], "the requests of a report")

    must("POST", f"{V1}/objectives", {"name": "gold", "organization": "acme", "monitors": [shop], "target": "99.9%"})
    browser.click("nav a[href='/reports/seals']")
    press(browser, "Seal a month")
    fill(browser, "Month", "2026-12")
    browser.wait_text("main form", "This seals only the reports of default.")
    pick(browser, "Organization", "ACME <b>Ltd.</b>")
    browser.wait_text("main form", "This seals only the reports of ACME <b>Ltd.</b>. Its users can read the note.")
    look(browser, "seal-form")
    press(browser, "Create")
    browser.wait_text("main tbody", "December 2026", 60)
    browser.click("nav a[href='/reports/exclusions']")
    press(browser, "Exclude a period")
    pick(browser, "Monitors", "shop")
    browser.wait_text("main form", "Without an organization, this exclusion is internal.")
    look(browser, "exclusion-form")
    for label, value in (("Reason", "our test"), ("From", "2026-12-02T08:00"), ("To", "2026-12-02T08:30")):  # the first half of the outage
        fill(browser, label, value)
    press(browser, "Create")
    browser.wait_text("main tbody", "Internal (applies to: ACME <b>Ltd.</b>)")
    equal(json.loads(lab.cli(c, "-o", "json", "report", "sealed").stdout)["items"][0]["organization"], "acme", "whose month is sealed")

    visit(browser, f"/monitors/{shop}")
    press(browser, "Exclude")
    browser.wait_text("dialog", "The users of ACME <b>Ltd.</b> can read this reason")
    fill(browser, "Reason", "a power cut")
    look(browser, "exclude-for-customer")
    press(browser, "Exclude", "dialog")
    browser.wait_text("[aria-labelledby=past-outages]", "Excluded")
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{shop}")
    browser.wait_text("[aria-labelledby=past-outages]", "Excluded")
    visit(browser, "/reports?month=2026-12&org=acme")
    for name in ("SLO: gold", "shop"):
        browser.wait_text("[aria-labelledby=corrections]", f"{name}\t99.865 %\t99.932 %\t15 January 2027\t–")
        browser.wait_text("[aria-labelledby=corrections]", f"{name}\t99.865 %\t100.000 %\t15 January 2027\ta power cut")
    look(browser, "report-corrections")
