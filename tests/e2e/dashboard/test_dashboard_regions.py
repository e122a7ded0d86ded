# SPDX-License-Identifier: MIT
"""The regions in Chromium: in the overview, on their own page, and on a monitor's."""
from kit.api import V1
from kit.browser import Browser, press
from kit.dashboard import ENTER, log_in, look, visit
from kit.regions_lab import ROUTED_ADDRESS, SITES, Regions
from kit.ui_list import column, wait_order
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Site


def cells(browser: Browser, name: str) -> list[str]:
    """What a screen reader gets of the regions in the row of the monitor NAME."""
    return list(browser.run("""const row = [...document.querySelectorAll('.monitors tbody tr')].find((x) => x.querySelector('a')?.innerText === arguments[0]);
        return [...(row?.querySelectorAll('.l-region, .l-regions') ?? [])].map((x) => x.textContent.replace(/[\\d.,]+ ms/, 'N ms'))""", name))


def wait_cells(browser: Browser, name: str, *texts: str) -> None:
    wait_for(lambda: cells(browser, name) == list(texts), f"the regions of {name} to be {texts}", 60)


def wait_lines(browser: Browser, *beginnings: str) -> None:
    """The overview's lines about regions."""
    browser.wait_run(f"the lines {beginnings}", """const lines = [...document.querySelectorAll('.region-trouble .callout')];
        return lines.length === arguments[0].length && lines.every((x, i) => x.innerText.startsWith(arguments[0][i]))""", beginnings)


@needs("browser", "slow", seconds=240, limit=900)
def test_dashboard_regions(lab: Lab) -> None:
    """A slow region, one site in one region, an outage, many sites in one region and a lost probe each look different."""
    w = Regions(lab)
    browser = Browser(lab)
    log_in(lab, w.c, browser)
    wait_cells(browser, "docs", "Up N ms", "Up N ms", "Up N ms")
    browser.wait_text("thead .l-day", "Latest checks")
    look(browser, "regions-3-healthy")

    w.harm("slow", SITES, "virginia")
    wait_lines(browser, "Virginia is slower than usual")
    look(browser, "regions-3-slow")
    w.repair()

    w.harm("down", ("docs",), "tokyo")
    wait_cells(browser, "docs", "Up N ms", "Down", "Up N ms")
    browser.wait_text(".problems", "Fails only in Tokyo", 60)
    browser.wait_text("h1", "1 monitor fails from Tokyo")
    wait_lines(browser)
    look(browser, "regions-3-one-site")
    browser.resize(390)
    wait_cells(browser, "docs", "Down: Tokyo2 up")
    browser.resize(1440)

    w.harm("down", ("blog", "search", "shop"), "tokyo")
    wait_lines(browser, "Tokyo: 4 of 6 monitors fail only from there")
    look(browser, "regions-3-many-sites")
    browser.click("nav a[href='/regions']")
    browser.wait_text("h1", "A problem in Tokyo")
    look(browser, "regions-3-page")
    browser.click(".region-status th a")
    wait_order(browser, "blog", "docs", "search", "shop")
    browser.click(".clear")
    browser.click(".monitors thead th:nth-of-type(4) button")
    wait_for(lambda: column(browser, "name")[:4] == ["blog", "docs", "search", "shop"] and "tokyo" in browser.run("return location.search"), "Tokyo's order")

    wait_for(lambda: w.c.api.must("GET", f"{V1}/monitors/docs/regional-outages")["items"], "a whole minute of failures", 180)
    visit(browser, "/monitors/docs")
    browser.wait_text("[aria-labelledby=regional-outages]", "so far")
    browser.wait_text(".region-tiles .is-down", "% of checks succeeded")
    browser.wait_text(".chart-keys", "Failed checks")
    browser.wait_text(".availability", "100 %")
    look(browser, "regions-3-monitor")
    browser.click(".chart .chart-fold summary")
    browser.wait_text(".chart-table", " failed")
    w.repair()

    visit(browser, "/?sort=name")
    wait_for(lambda: not w.c.api.items(f"{V1}/alerts?state=open"), "the end of all alerts", 120)
    w.harm("down", ("checkout",))
    browser.wait_text(".problems", "3 of 3 report down: Frankfurt, Tokyo, Virginia", 60)
    wait_cells(browser, "checkout", "Down", "Down", "Down")
    wait_lines(browser)
    look(browser, "regions-3-outage")
    w.repair()
    browser.wait_text("h1", "Everything is up", 60)

    w.probes["frankfurt"].kill()
    w.wait_status("trouble", frankfurt="silent")
    wait_lines(browser, "No results from Frankfurt")
    wait_cells(browser, "docs", "No result –", "Up N ms", "Up N ms")
    look(browser, "regions-3-lost")


@needs("browser", "netns", "slow", seconds=90, limit=900)
def test_dashboard_many_regions(lab: Lab) -> None:
    """Twelve regions share one column, which names those that fail."""
    w = Regions(lab, 12, "5s", routed=True)
    browser = Browser(lab)
    log_in(lab, w.c, browser)
    wait_cells(browser, "docs", "9 up")
    first, second, *_ = w.of_monitor("docs")
    w.harm("down", ("docs",), first, second)
    w.harm("down", ("checkout",))
    wait_cells(browser, "docs", f"Down: {first.title()}, {second.title()}7 up")
    wait_cells(browser, "checkout", "Down: all 9")
    browser.wait_text(".problems", "and 6 more", 60)
    look(browser, "regions-12-overview")
    for path, part, words in (("/regions", ".region-status", ROUTED_ADDRESS), ("/monitors/docs", ".chart-values", "failed")):
        visit(browser, path)
        browser.wait_text(part, words)
        look(browser, f"regions-12-{path.split('/')[1]}")


@needs("browser", seconds=25)
def test_dashboard_first_evening(lab: Lab) -> None:
    """The first screen takes a URL. With one region, the list has no column for it, and shows the latest checks of the new monitor."""
    c, site = lab.coordinator().start(), Site(lab)
    lab.regions(c, ["home"])
    lab.wait_connected(c, lab.probe(c, "home-1", "home").start())
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text(".paste", "quorate import")
    look(browser, "regions-1-first")
    browser.type("#first-target", site.url + ENTER)
    browser.wait_text(".fields", "Response time limit", 60)
    press(browser, "Create monitor")
    browser.wait_text(".summary", "Up", 90)
    check(not browser.text(".region-tiles"), "one region has no tiles")
    visit(browser, "/")
    browser.wait_text("thead .l-day", "Latest checks", 60)
    equal(browser.run("return [...document.querySelectorAll('.l-day path, .l-region, .l-regions')].map((x) => x.getAttribute('class'))"), ["s-up"], "the row")
    browser.click("td.l-day svg")  # its middle is an empty slot, and look() notices an exception
    look(browser, "regions-1-overview")
    visit(browser, "/regions")
    browser.wait_text("h1", "No region has a problem")
    look(browser, "regions-1-page")
