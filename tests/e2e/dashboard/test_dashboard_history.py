# SPDX-License-Identifier: MIT
"""The history of a monitor: the data of its graph, links that share it, and its page in Chromium."""
import json
import re
import statistics
import time
from typing import Any

from kit.api import V1
from kit.browser import Browser, fill, open_details, press
from kit.dashboard import log_in, look
from kit.ui_history import DAY, DOWN, HOUR, MAINTENANCE, UP, drawn_s, show_graph, write_past
from lab import REGIONS, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site

MEDIANS = dict(zip(sorted(REGIONS.values()), (100, 200, 400)))
SPANS = [(90 * DAY, 0, UP), (20 * DAY, 20 * DAY - 6 * HOUR, DOWN), (5 * DAY, 5 * DAY - 4 * HOUR, MAINTENANCE), (3 * DAY, 3 * DAY - HOUR, DOWN)]
MEMO = "call the night shift"


def ago(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - seconds))


def shop_with_past(lab: Lab, c: Coordinator, url: str, medians: dict[str, int] = MEDIANS) -> str:
    expect = {"response_time": {"warning": "600ms", "critical": "900ms"}}
    shop = lab.monitor(c, "shop", "http", url, memo=MEMO, expect=expect)
    write_past(c, shop, medians, SPANS)
    return str(shop)


def median_ms(series: dict[str, Any], column: str = "p50_us") -> float:
    return statistics.median(us for us in series[column] if us) / 1000


def near(found: float, expected: float, what: str) -> None:
    check(abs(found / expected - 1) < 0.15, f"{what} is {found}; expected about {expected}")


@needs("virtual")
def test_graph_data(lab: Lab) -> None:
    """The columns have the stored times, and availability is counted as in reports."""
    c = lab.coordinator().start()
    shop_with_past(lab, c, Site(lab).url)
    graph = c.api.must("GET", f"{V1}/monitors/shop/graph?from={ago(7 * DAY)}")
    equal((graph["step_s"], graph["warning_us"], graph["critical_us"]), (HOUR, 600000, 900000), "step and thresholds")
    equal([s["state"] for s in graph["states"] if s["from"] < ago(DAY)], ["maintenance", "down"], "the states of a week")
    equal([r["region"] for r in graph["regions"]], list(MEDIANS), "the regions")
    for series in graph["regions"]:
        near(median_ms(series), MEDIANS[series["region"]], "the median")
        near(median_ms(series, "p95_us"), 3 * MEDIANS[series["region"]], "the 95th percentile")
        equal(series["p50_us"][-40:], [None] * 40, "steps without results")
    region = list(MEDIANS)[2]
    phases = {p["phase"]: p for p in c.api.must("GET", f"{V1}/monitors/shop/graph?from={ago(7 * DAY)}&region={region}")["phases"]}
    near(median_ms(phases["first_byte"]), 200, "the time to the first byte in one region")
    old = c.api.must("GET", f"{V1}/monitors/shop/graph?from={ago(11 * DAY)}&to={ago(10 * DAY)}")
    equal((old["step_s"], len(old["regions"])), (HOUR, 3), "a day of which only roll-ups are left")
    for query in (f"from={ago(400 * DAY)}", f"from={ago(0)}&to={ago(HOUR)}", "region=", "to=yesterday"):
        equal(c.api.get(f"{V1}/monitors/shop/graph?{query}").status, 400, query)

    def periods() -> dict[int, Any]:
        return {p["days"]: p for p in c.api.items(f"{V1}/monitors/shop/availability")}

    equal({days: p["down_s"] for days, p in periods().items()}, {1: 0, 7: HOUR, 30: 7 * HOUR, 90: 7 * HOUR}, "the downtime")
    equal(periods()[7]["available"], 99.39, "163 of 164 hours")
    c.api.must("POST", f"{V1}/exclusions", {"monitors": ["shop"], "from": ago(4 * DAY), "for": "2d", "reason": "test"})
    equal(periods()[7]["available"], 100, "the availability without the excluded outage")


@needs("slow")
def test_graph_shared(lab: Lab) -> None:
    """A link shows one period of one graph and nothing else, at a limited rate, until it is revoked, expires or loses its monitor."""
    c = lab.coordinator().start()
    site = Site(lab)
    shop = shop_with_past(lab, c, site.url)

    def share(*options: str) -> str:
        said = lab.cli(c, "graph", "share", "shop", *options)
        equal(said.returncode, 0, f"the exit status, with {said.stderr!r}")
        return f"{V1}/shared/" + lab.secret(said.stdout.strip().rpartition("/")[2])

    def status(path: str) -> int:
        return int(c.api.get(path, key=None).status)

    week, fixed = share("--title", "Our site"), share("--from", "21d", "--to", "19d")
    c.kill()
    c.start()
    seen = c.api.must("GET", f"{week}?from={ago(60 * DAY)}", key=None)
    equal((seen["title"], len(seen["regions"])), ("Our site", 3), "what a visitor gets after a restart")
    check(seen["from"] >= ago(7 * DAY + HOUR), f"the link of a week shows the time from {seen['from']}")
    for private in (shop, "shop", str(site.port) + "/", MEMO):
        check(private not in json.dumps(seen), f"a visitor sees {private}")
    check(c.api.must("GET", f"{fixed}?from={ago(DAY)}&to={ago(0)}", key=None)["to"] <= ago(19 * DAY), "a fixed period cannot be left")
    equal(c.api.get(f"{V1}/monitors/shop/graph", key=week.rpartition("/")[2]).status, 401, "the secret as an API key")
    wait_for(lambda: status(fixed) == 429, "the rate limit", 60)
    equal(status(week), 200, "another link meanwhile")

    for wrong in ({"monitor": "shoe"}, {"from": ago(DAY)}, {"last": "1d", "from": ago(DAY), "to": ago(0)}, {"last": "400d"}, {"expires_at": ago(5)}):
        equal(c.api.call("POST", f"{V1}/shared-graphs", {"monitor": "shop", **wrong}).status, 422, str(wrong))
    links = {g["title"]: g["id"] for g in c.api.items(f"{V1}/shared-graphs")}
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    customer = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "role": "editor", "organization": "acme"})["secret"])
    equal(c.api.must("GET", f"{V1}/shared-graphs", key=customer)["items"], [], "the links of another organization")
    equal(c.api.call("POST", f"{V1}/shared-graphs", {"monitor": shop, "organization": "default"}, key=customer).status, 422, "a link to its monitor")
    equal(c.api.call("DELETE", f"{V1}/shared-graphs/{links['Our site']}", key=customer).status, 404, "revoking its link")

    check("Our site" in lab.cli(c, "graph", "list").stdout, "the list")
    equal(lab.cli(c, "graph", "revoke", links["Our site"]).returncode, 0, "the exit status of revoke")
    equal(status(week), 404, "a revoked link")
    brief = share("--expires", ago(-5))
    wait_for(lambda: status(brief) == 404, "the expiry", 30)
    last = share()
    c.api.must("DELETE", f"{V1}/monitors/shop")
    equal(status(last), 404, "a link without its monitor")
    wait_for(lambda: c.api.items(f"{V1}/shared-graphs") == [], "the ended links to be deleted", 30)


def move_mouse(browser: Browser, *parts: float) -> None:
    """Points at the first of PARTS of the chart's width; with a second one, drags to that."""
    box = browser.run("const x = document.querySelector('.u-over'); x.scrollIntoView({ block: 'center' }); return x.getBoundingClientRect().toJSON()")
    first, *rest = ({"type": "pointerMove", "x": int(box["x"] + part * box["width"]), "y": int(box["y"] + 100)} for part in parts)
    actions = [first, {"type": "pointerDown", "button": 0}, *rest, {"type": "pointerUp", "button": 0}] if rest else [first]
    browser.call("POST", f"{browser.session}/actions", {"actions": [{"type": "pointer", "id": "mouse", "actions": actions}]})


def legend_ms(browser: Browser) -> list[float]:
    return [float(n.replace(",", "")) for n in re.findall(r"([\d,.]+) ms", browser.text(".chart-values"))]


@needs("browser", "slow", seconds=40)
def test_dashboard_history(lab: Lab) -> None:
    """Availability, the graph of a week with its values, zoom and phases, the view in the URL, and a shared link without a login."""
    c = lab.coordinator().start()
    shop = shop_with_past(lab, c, Site(lab).url)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{shop}")
    browser.wait_text(".availability", "99.39 %", 60)
    browser.wait_run("the outages, which are older than the graph's day", """return [...document.querySelectorAll('[aria-labelledby=past-outages] tbody tr')]
        .map((x) => x.cells[1].innerText).join() === '1 h,6 h'""")
    show_graph(browser, 7)
    for words in ("Down", "Maintenance", "Warning from 600 ms", "Critical from 900 ms"):
        check(words in browser.text(".chart-keys"), f"{words} in the legend")
    latest = browser.text(".chart-values")
    move_mouse(browser, 0.1)
    wait_for(lambda: browser.text(".chart-values") != latest, "the values under the pointer", 30)
    medians = legend_ms(browser)
    near(medians[2] / medians[0], 4, "the ratio of two regions")
    press(browser, "95th percentile")
    move_mouse(browser, 0.101)
    wait_for(lambda: legend_ms(browser)[0] > 2 * medians[0], "the 95th percentile", 30)
    open_details(browser, "States and failed checks")
    browser.wait_text(".history .figures", "4 h")
    look(browser, "history")

    move_mouse(browser, 0.2, 0.7)
    wait_for(lambda: 3 * DAY < drawn_s(browser) < 4 * DAY, "half of the week", 30)
    press(browser, "By phase")
    browser.wait_text(".chart-values", "First byte")
    zoomed = drawn_s(browser)
    browser.open(browser.run("return location.href"))
    browser.wait_text(".chart-values", "First byte")
    wait_for(lambda: drawn_s(browser) == zoomed, "the same period from the URL", 30)
    equal(browser.run("return [...document.querySelectorAll('.history [aria-pressed=true]')].map((x) => x.textContent)"), ["By phase", "95th percentile"], "the view")
    open_details(browser, "Values as a table")
    browser.wait_text(".chart-table", "Maintenance")
    open_details(browser, "Share this graph")
    fill(browser, "Title", "<b>Ours</b>")
    press(browser, "Create link")
    browser.wait_text(".share .figures", "<b>Ours</b>")
    path = browser.text(".share code").partition("/shared/")[2]
    lab.secret(path.partition("?")[0])
    look(browser, "history-phases")

    cookies = browser.call("GET", f"{browser.session}/cookie")
    browser.call("DELETE", f"{browser.session}/cookie")
    browser.open(f"http://127.0.0.1:{c.port}/shared/{path}")
    browser.wait_text("h1", "<b>Ours</b>")
    browser.wait_text(".chart-values", "First byte")
    check("shop" not in browser.text() and MEMO not in browser.text(), f"a visitor sees {browser.text()!r}")
    equal([m for m in browser.messages() if "401" not in m], [], "errors other than the missing login")
    look(browser, "history-shared")
    for cookie in cookies:
        browser.call("POST", f"{browser.session}/cookie", {"cookie": cookie})
    browser.open(f"http://127.0.0.1:{c.port}/settings/shared-graphs")
    press(browser, "Revoke")
    press(browser, "Revoke", "dialog")
    browser.wait_text("main", "No graph is shared")
    browser.open(f"http://127.0.0.1:{c.port}/shared/{path}")
    browser.wait_text("main", "it was revoked")


@needs("browser", "netns", "slow", seconds=30)
def test_dashboard_monitor_types(lab: Lab) -> None:
    """The page of a ping has the round trip, that of a heartbeat has its job, and probes that refuse a check say why."""
    c = lab.coordinator().start()
    lab.trio(c, programs=[{"name": "true", "command": ["/bin/true"]}])
    ping = lab.monitor(c, "router", "ping", "127.0.0.1", interval="2s", timeout="2s")
    refused = lab.monitor(c, "plugin", "program", "true", request={"host": "127.0.0.1"})
    job = c.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1h"})["id"]
    browser = Browser(lab)
    log_in(lab, c, browser)

    lab.wait_all_votes(c, "router", 60)
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{ping}")
    browser.wait_text(".regions td.num", " ms")
    check(float(browser.text(".regions td.num").split()[0]) < 400, "the round trip, without the pauses between packets")
    browser.type(".back input", "\ue012")
    browser.wait_run("the earlier result in the URL", "return location.search === '?back=1'")
    browser.open(browser.run("return location.href"))
    browser.wait_run("the earlier result from the URL", "return document.querySelector('.back input')?.value === '-1'")
    check(" ms" in show_graph(browser, 1) and max(legend_ms(browser)) < 400, f"the graph of a ping has {legend_ms(browser)}")

    vote = wait_for(lambda: (v := c.explain("plugin")["votes"]) and all(x.get("detail") for x in v) and v[0], "the refusals", 60)
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{refused}")
    browser.wait_text("main", "The check cannot run in")
    check(vote["detail"] in browser.text(".regions") and "no result for" not in browser.text(".regions"), browser.text(".regions"))
    look(browser, "monitor-refused")

    browser.open(f"http://127.0.0.1:{c.port}/monitors/{job}")
    browser.wait_text(".beat", "None yet")
    path = "/beat/" + lab.secret(browser.text(".beat code").rpartition("/")[2])
    equal(c.api.get(path, key=None).status, 200, "a report to the URL on the page")
    browser.wait_text(".beat", "s ago)")
    check("Next report due" in browser.text(".beat") and "Check now" not in browser.text("main"), browser.text("main"))
    look(browser, "monitor-heartbeat")


@needs("browser", "idle", "slow", seconds=30)
def test_graph_speed(lab: Lab) -> None:
    """The graph of 90 days in five regions is drawn within 0.3 s after the click."""
    c = lab.coordinator().start()
    shop = shop_with_past(lab, c, Site(lab).url, {f"region-{n}": 100 * n for n in range(1, 6)})
    browser = Browser(lab, latency_ms=0)  # the delay would add to what is measured
    log_in(lab, c, browser)
    script = """const done = arguments[0], began = performance.now();
        [...document.querySelectorAll('.history button')].find((x) => x.textContent === '90 d').click();
        const isDrawn = () => Date.now() - Date.parse(document.querySelector('.plot').dataset.drawn.split('/')[0]) > 89 * 864e5;
        const poll = () => requestAnimationFrame(() => (isDrawn() ? done(performance.now() - began) : poll()));
        poll()"""
    times = []
    for _ in range(5):
        browser.open(f"http://127.0.0.1:{c.port}/monitors/{shop}")
        wait_for(lambda: drawn_s(browser), "the graph of a day", 60)
        times.append(browser.call("POST", f"{browser.session}/execute/async", {"script": script, "args": []}) / 1000)
        equal((round(drawn_s(browser) / DAY), len(legend_ms(browser))), (90, 5), "days and regions of the graph")
    print(f"  graph of 90 days: {', '.join(f'{s:.3f}' for s in times)} s")
    lab.bound("seconds until the graph of 90 days is drawn", statistics.median(times), at_most=0.3)
