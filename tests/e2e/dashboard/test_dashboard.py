# SPDX-License-Identifier: MIT
"""The dashboard: its log-in, and its pages in Chromium with a real coordinator, probes and a site."""
import re

from kit.api import V1
from kit.browser import Browser, choose, fill, press
from kit.dashboard import ENTER, begin_session, log_in, look
from lab import Lab, Response, check, equal, free_port, wait_for
from needs import needs
from peers import Site


@needs("dashboard")
def test_dashboard_session(lab: Lab) -> None:
    """A cookie stands for the key: with its role, for pages of this coordinator only, and no longer than the key is there."""
    coordinator = lab.coordinator().start()
    key = coordinator.api.must("POST", f"{V1}/keys", {"name": "night shift", "role": "editor"})
    cookie = begin_session(lab, coordinator, {"key": lab.secret(key["secret"])})

    def call(method: str, path: str, body: dict[str, str] | None = None, cookie: str = cookie, site: str | None = "same-origin") -> Response:
        headers = {"Cookie": f"theme=dark; {cookie}", **({"Sec-Fetch-Site": site} if site else {})}
        return coordinator.api.call(method, V1 + path, body, key=None, headers=headers)

    who = call("GET", "/session").json
    equal((who["name"], who["role"], who["organizations"]), ("night shift", "editor", None), "who is logged in")
    equal(call("POST", "/regions", {"name": "attic"}).status, 201, "a change by the dashboard")
    for site in ("cross-site", "same-site", "none", None):
        equal(call("POST", "/regions", {"name": "cellar"}, site=site).status, 403, f"a change by a page that is {site}")
    equal(call("GET", "/keys").status, 403, "what needs a higher role")
    digit = "0" if cookie[-1] != "0" else "1"
    for forged in (cookie[:-1] + digit, cookie[:-9], "quorate=", "quorate=..", "quorate=" + "a." * 400):
        equal(call("GET", "/status", cookie=forged).status, 401, f"the status for the cookie {forged[:60]}")
    coordinator.kill()
    coordinator.start()
    equal(call("GET", "/status").status, 200, "a session after a restart of the coordinator")
    other = begin_session(lab, coordinator, {"key": key["secret"]})
    equal(call("DELETE", "/session").status, 204, "the log-out")
    equal((call("GET", "/status").status, call("GET", "/status", cookie=other).status), (401, 200), "a copy of the cookie, and another session of the key")
    coordinator.kill()
    coordinator.start()
    equal((call("GET", "/status").status, call("GET", "/status", cookie=other).status), (401, 200), "the same after a restart")
    coordinator.api.must("DELETE", f"{V1}/keys/{key['id']}")
    equal(call("GET", "/status", cookie=other).status, 401, "a session whose key was removed")


@needs("dashboard")
def test_dashboard_link(lab: Lab) -> None:
    """`quorate dashboard` prints a link that logs in once, with the rights of its key; a newer link takes its place."""
    coordinator = lab.coordinator(url="https://monitor.example:7443").start()
    links = [lab.cli(coordinator, "dashboard").stdout.strip() for _ in range(2)]
    check(all(link.startswith("https://monitor.example:7443/#link=") for link in links), f"the links: {links}")
    old, new = (lab.secret(link.partition("#link=")[2]) for link in links)
    refused = lambda link: coordinator.api.call("POST", f"{V1}/session", {"link": link}, key=None).status
    equal(refused(old), 403, "a link with a successor")
    cookie = begin_session(lab, coordinator, {"link": new}, "https://monitor.example:7443")
    equal(refused(new), 403, "a link that was used")
    equal(refused(""), 422, "no link")
    who = coordinator.api.must("GET", f"{V1}/session", key=None, headers={"Cookie": cookie})
    equal((who["name"], who["role"]), ("first admin", "operator"), "who is logged in")


@needs("dashboard")
def test_dashboard_files(lab: Lab) -> None:
    """Browsers get the dashboard at each of its addresses, under its policy; other clients that follow a link in a message get a text."""
    coordinator = lab.coordinator().start()
    page = lambda path, accept: coordinator.api.get(path, key=None, headers={"Accept": accept})
    for path in ("/", "/alerts", "/alerts/K7F-2QX", "/monitors/shop", "/probes", "/?state=down&wall=1", "/alerts?from=chat"):
        answer = page(path, "text/html,*/*;q=0.8")
        check(b"<!doctype html>" in answer.body, f"{path}: {answer}")
        check("script-src 'self';" in answer.headers["content-security-policy"], f"{path}: {answer.headers}")
    for path, accept, kind in (("/add", "text/html", "text/html"), ("/add", "*/*", "application/problem+json"),
                               ("/api/v1/add", "text/html", "application/problem+json")):
        answer = page(path, accept)
        equal((answer.status, answer.headers["content-type"].split(";")[0]), (404, kind), f"the unknown address {path} for {accept}")
    check("quorate explain K7F-2QX" in page("/alerts/K7F-2QX", "*/*").body.decode(), "the text for other clients")
    names = re.findall(r'/assets/([\w.]+)', page("/", "text/html").body.decode())
    check({name.rpartition(".")[2] for name in names} == {"svg", "css", "js"}, f"files of the page, which are {names}")
    for name in names:
        answer = page(f"/assets/{name}", "*/*")
        equal((answer.status, answer.headers["cache-control"].split("=")[0]), (200, "max-age"), name)
    equal(page("/assets/index.html", "*/*").status, 404, "the page has no second address")


@needs("browser", "slow", seconds=60)
def test_dashboard_night(lab: Lab) -> None:
    """A night shift: log in, register an address, see it up, its site breaks, the alert arrives, take it with two clicks, the site is repaired, the
    alert closes."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    site = Site(lab)
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", "No monitors yet", 60)
    equal(browser.run("return location.hash"), "", "the address after the log-in, whose secret must not stay")
    browser.click("main a[href='/new']")
    browser.type("#what", site.url + ENTER)
    browser.wait_text(".fields", "Response time limit", 60)
    fill(browser, "Name", "shop <b>front</b>")
    fill(browser, "Interval", "10s")
    browser.click(".fields button.main")
    browser.wait_text(".summary", "Up", 90)
    browser.click("header .name")
    browser.wait_text("h1", "Everything is up", 60)
    look(browser, "up")
    site.down()
    browser.wait_text("h1", "shop <b>front</b> is down", 90)
    browser.wait_text(".problems", "3 of 3 report down")
    look(browser, "down")
    browser.click(".problems .case")
    browser.click(".monitor-actions .main")  # the second click
    browser.wait_text(".timeline", "Acknowledged by first admin")
    choose(browser, "Close manually")
    browser.wait_text(".timeline", "Closed by first admin")
    press(browser, "Reopen alert")
    browser.wait_text(".monitor-actions .main", "Acknowledge")
    browser.wait_text(".timeline", "Closed by first admin")
    look(browser, "alert-open")
    browser.type("textarea", "I look at the web server.")
    press(browser, "Acknowledge")
    browser.wait_text(".timeline", "I look at the web server.")
    look(browser, "alert")
    site.up()
    browser.wait_text(".summary", "Closed after", 90)
    alert = coordinator.alerts(kind="down")[0]
    equal((alert["acknowledged_by"], alert["state"]), ("first admin", "closed"), "who took the alert, and its state")
    browser.click("h1 a")
    browser.wait_text(".regions", "status 200")
    look(browser, "monitor")
    browser.click("nav a[href='/settings']")
    browser.click("nav a[href='/probes']")
    browser.wait_text("h1", "3 probes are active")
    look(browser, "probes")


@needs("browser", "slow", seconds=60)
def test_dashboard_cut(lab: Lab) -> None:
    """While the coordinator does not answer, the page says since when and has no colours; it recovers by itself, also from a restart."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "shop", "http", Site(lab).url), "up")
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", "Everything is up", 60)
    mark = "return getComputedStyle(document.querySelector('.l-day path.s-up')).fill"
    browser.wait_run("the bar of the monitor", "return Boolean(document.querySelector('.l-day path.s-up'))")
    green = browser.run(mark)
    coordinator.freeze()
    browser.wait_text(".banner", "Stale since", 60)
    check(browser.run(mark) != green, "a mark of an old state has no colour")
    check(str(browser.run("return document.title")).startswith("? "), "the title of the tab asks")
    coordinator.thaw()
    wait_for(lambda: not browser.text(".banner") or None, "the end of the bar", 60)
    equal(browser.run(mark), green, "the colour of a mark afterwards")
    coordinator.kill()
    browser.wait_text(".banner", "Stale since", 60)
    coordinator.start()
    wait_for(lambda: "Stale" not in browser.text(".banner") or None, "the end of the bar after a restart", 90)


@needs("browser", "slow", seconds=60)
def test_dashboard_customer(lab: Lab) -> None:
    """A customer's key shows the customer's monitors and nothing foreign on any page; in Japanese, and through the door."""
    place = f"127.0.0.1:{free_port()}"
    coordinator = lab.coordinator(door={"listen": place, "addresses": [place]}, url=f"https://{place}").start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    site = Site(lab)
    own = lab.monitor(coordinator, "予約フォーム", "http", site.url, organization="sakura")
    foreign = lab.monitor(coordinator, "foreign-shop", "http", site.url, organization="nordwind")
    site.down()
    wait_for(lambda: len(coordinator.alerts(kind="down")) == 2, "both alerts", 60)
    cases = {alert["organization"]: alert["case"] for alert in coordinator.alerts(kind="down")}
    keys = {name: coordinator.api.must("POST", f"{V1}/keys", {"name": name, "organization": name})["secret"] for name in ("sakura", "nordwind")}
    browser = Browser(lab)
    browser.open(f"{coordinator.conf['url']}/?lang=ja")
    browser.type("#key", lab.secret(keys["sakura"]))
    equal(len(browser.messages()), 1, "complaints of the browser, which is told that it has no session yet")
    browser.click("form button")
    browser.wait_text("h1", "予約フォーム が停止しています", 60)
    look(browser, "customer")
    shown = {"/": "予約フォーム", "/alerts": cases["sakura"], f"/alerts/{cases['sakura']}": "予約フォーム", f"/monitors/{own}": "お客様のチャネルには届きません", "/probes": "プローブ",
             "/reports": "予約フォーム", "/settings/organizations": "sakura", "/settings/channels": "お客様のチャネル",
             "/notifications": "まだ誰にも通知されません", "/settings/on-call": "当番表はまだありません",
             "/settings/maintenance": "計画はありません", "/new": "editor 以上のロール",
             f"/alerts/{cases['nordwind']}": "見つかりません", f"/monitors/{foreign}": "見つかりません"}
    for path, words in shown.items():
        browser.open(f"{coordinator.conf['url']}{path}?lang=ja")
        browser.wait_text("main", words, 60)
        said = browser.text()
        check("foreign-shop" not in said and "nordwind" not in said, f"{path} shows something foreign: {said}")
    browser.open(f"{coordinator.conf['url']}/?lang=ja")
    browser.run("window.loggedIn = true")
    choose(browser, "ログアウト", "header")
    browser.wait_run("the page to be loaded again", "return !window.loggedIn")
    browser.type("#key", lab.secret(keys["nordwind"]))
    browser.click("form button")
    browser.wait_text("h1", "foreign-shop が停止しています", 60)
    check("予約フォーム" not in browser.text(), "the next customer in the same window sees nothing of the last one")
