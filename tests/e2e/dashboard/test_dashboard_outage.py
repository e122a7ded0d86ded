# SPDX-License-Identifier: MIT
"""The beginning of an outage in Chromium: the headline, the tab's icon, the bars and the graph."""
import os
import re

from kit.api import V1
from kit.browser import Browser
from kit.dashboard import log_in, look, visit
from kit.ui_editor import create_monitor
from lab import Lab, check, equal, wait_for, write
from needs import needs
from peers import Site

HAS_RED_ICON = "return document.querySelector('link[rel=icon]').href.endsWith('/outage.svg')"
# The hues of the opaque pixels above the bar of the states, and to the right of the axis, where only the crosses are.
CROSS_HUES = """const canvas = document.querySelector('.plot canvas'), scale = devicePixelRatio;
    const { data } = canvas.getContext('2d').getImageData(70 * scale, 0, canvas.width - 70 * scale, 30 * scale), hues = new Set();
    for (let i = 0; i < data.length; i += 4) if (data[i + 3] > 200) hues.add(data[i] > 1.5 * data[i + 1] && data[i] > 1.5 * data[i + 2] ? 'red' : 'other');
    return [...hues]"""


@needs("browser", "slow", seconds=120)
def test_dashboard_outage_begins(lab: Lab) -> None:
    """The headline counts a failure before it is confirmed. Then the icon and the bar are red, and the bar opens its results."""
    c = lab.coordinator().start()
    lab.trio(c)
    lab.wait_settled(c)
    site = Site(lab)
    shop = lab.monitor(c, "shop", "http", site.url, interval="40s", quorum={"seats": 3, "rounds": 3, "gap": "10s"})
    lab.wait_state(c, "shop", "up", 60)
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, "/monitors/shop")
    browser.wait_text("[aria-labelledby=change]", "Down")
    check("if no new result arrives" not in browser.text(), "a healthy monitor has no countdown")
    visit(browser, "/")
    browser.wait_text("h1", "Everything is up")
    equal(browser.run(HAS_RED_ICON), False, "the icon without an outage")

    site.down()
    wait_for(lambda: c.api.must("GET", "/api/v1/overview")["monitors"][0].get("confirming"), "the first failure", 60)
    browser.wait_text("h1", "1 failure is being confirmed", 15)
    browser.wait_text("h1", "shop is down", 60)
    equal(browser.run(HAS_RED_ICON), True, "the icon in an outage")
    equal(browser.run("return fetch('/assets/outage.svg').then((r) => r.headers.get('Content-Type'))"), "image/svg+xml", "the icon's file")
    latest = c.api.must("GET", f"/api/v1/overview/checks?ids={shop}")["items"][0]
    check(latest["checks"].endswith("d") and len(latest["starts"]) == len(latest["checks"]), f"the latest checks: {latest}")
    browser.wait_run("a red bar", "return document.querySelector('td.l-day .s-down')")
    look(browser, "outage-begins")

    browser.run("""const { left, top } = document.querySelector('td.l-day .s-down').getBoundingClientRect();
        document.querySelector('td.l-day svg').dispatchEvent(new MouseEvent('click', { bubbles: true, clientX: left + 3, clientY: top + 3 }))""")
    browser.wait_text(".history .chart-fold[open]", "refused")
    check("from=" in browser.run("return location.search"), "the period of the bar")
    equal(browser.run(CROSS_HUES), ["red"], "the colours of the crosses")
    look(browser, "outage-period")


@needs("browser", seconds=20)
def test_dashboard_alert_duration(lab: Lab) -> None:
    """The overview counts from the first failure, as the alert's page does, and not from the opening of the alert."""
    c = lab.coordinator().start()
    lab.trio(c)
    site = Site(lab)
    lab.monitor(c, "shop", "http", site.url, alert={"after": "5s", "recovered_after": "10m"})
    lab.wait_state(c, "shop", "up", 60)
    site.down()
    alert = wait_for(lambda: next(iter(c.alerts(state="open", kind="down")), None), "the alert", 60)
    site.up()
    wait_for(lambda: c.state("shop") != "down", "the recovery", 60)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text(".problems", alert["case"])
    equal(browser.run("return document.querySelector('.problems .a-time time').dateTime"), alert["started_at"], "the start of the duration")


@needs("browser", seconds=15)
def test_dashboard_saved_goes(lab: Lab) -> None:
    """The confirmation of a new monitor can be closed, and does not call a monitor up that has gone down."""
    c = lab.coordinator().start()
    lab.trio(c)
    lab.wait_settled(c)
    site = Site(lab)
    browser = Browser(lab)
    log_in(lab, c, browser)

    def create(name: str) -> None:
        create_monitor(browser, "http", name, site.url)
        browser.wait_text(".outcome.after", "The monitor is up.", 60)

    create("blog")
    look(browser, "saved")
    browser.click(".outcome.after button")
    browser.wait_run("the bar to close", "return !document.querySelector('.outcome.after')")
    create("shop")
    site.down()
    c.api.must("PUT", f"{V1}/monitors/shop", {"name": "shop", "http": site.url, "interval": "3s", "timeout": "3s", "quorum": {"gap": "500ms"}})
    browser.wait_text("main .badge", "Down", 60)
    browser.wait_run("the bar to go", "return !document.querySelector('.outcome.after')")


@needs("browser", seconds=20)
def test_dashboard_flapping_outage(lab: Lab) -> None:
    """While a flapping monitor is down, the overview and the pages of the monitor and of the alert show that outage."""
    c = lab.coordinator().start()
    lab.trio(c)
    lab.wait_settled(c)
    broken = lab.file("broken")
    site = Site(lab, rules=f'if (-f {broken}) {{ return 503 "the database is gone"; }}')
    lab.monitor(c, "shop", "http", site.url, alert={"flapping": {"changes": 2}})
    lab.wait_state(c, "shop", "up", 60)
    write(broken, "")
    wait_for(lambda: c.alerts(state="open", kind="down"), "the first outage", 60)
    os.remove(broken)
    wait_for(lambda: c.alerts(state="open", kind="flapping"), "the flapping alert", 60)
    lab.wait_state(c, "shop", "up", 60)
    write(broken, "")
    alert = wait_for(lambda: next((a for a in c.alerts(state="open", kind="flapping") if "down_since" in a), None), "the second outage", 60)
    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="UTC")
    log_in(lab, c, browser)
    browser.wait_text(".problems", alert["case"])
    equal(browser.run("return document.querySelector('.problems .a-time time').dateTime"), alert["down_since"], "the start in the overview")
    for page in ("/monitors/shop", f"/alerts/{alert['case']}"):
        visit(browser, page)
        browser.wait_text("main", "Timeline" if "alerts" in page else "Availability")
        for part, words in ((".summary h2", f"Down since {alert['down_since'][11:19]}"), (".summary-reason", "503"), (".response", "503 the database is gone")):
            browser.wait_text(part, words)
    check("0 of 3" not in browser.text("main") and "status 200" not in browser.text("main"), f"the alert's page: {browser.text('main')}")
    look(browser, "flapping-outage")


@needs("browser", seconds=12)
def test_dashboard_failing_hosts(lab: Lab) -> None:
    """With several hosts, the rows count them, each failure has its own cause, and a page has one count of regions."""
    c = lab.coordinator().start()
    lab.trio(c)
    lab.wait_settled(c)
    site = Site(lab)
    Site(lab, "second", "127.0.0.2", site.port, "return 503;")
    lab.monitor(c, "shop", "http", site.url, request={"other_hosts": ["127.0.0.2", "127.0.0.3"]})
    alert = wait_for(lambda: next(iter(c.alerts(state="open", kind="addresses")), None), "the alert", 60)
    browser = Browser(lab)
    log_in(lab, c, browser)
    for part in (".problems", "main tbody:not(.problems tbody)"):
        browser.wait_text(part, f"{site.url} and 2 more hosts")
    for page in ("/monitors/shop", f"/alerts/{alert['case']}"):
        visit(browser, page)
        browser.wait_text("main", "Timeline" if "alerts" in page else "Availability")
        browser.wait_run("the present reason", "return document.querySelector('.summary-reason')?.innerText.endsWith('1 of 3 hosts work')")
        check(re.search(r"127.0.0.2 fails \(.*503.*\), 127.0.0.3 fails \(.*refused", browser.text(".summary-reason")), browser.text(".summary"))
    look(browser, "failing-hosts")
