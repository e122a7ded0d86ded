# SPDX-License-Identifier: MIT
"""The page of an alert, and the list of alerts."""
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from kit.api import V1
from kit.browser import Browser, choose, fill, open_details, press
from kit.dashboard import log_in, look, speak
from kit.jobs import add, curl, start
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site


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
    browser.wait_text(".recipients", "Sent (")
    browser.wait_text(".recipients", "1 notification not delivered; retrying")
    equal(browser.text(".response").strip(), "200 welcome to the shop", "the response")
    equal(browser.run("return document.querySelectorAll('[aria-labelledby=votes] tr').length"), 1, "the rows of three equal votes")
    open_details(browser, "Why the alert opened")
    browser.wait_text(".decision", c.api.must("GET", f"{V1}/alerts/{case}/explain")["sentence"].replace(" seats ", " regions "))
    choose(browser, "Mute")
    fill(browser, "Reason", "known")
    press(browser, "Mute", "dialog")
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


class SlowSite(ThreadingHTTPServer):
    """A mock of an application that takes DELAY_S for a response, which nginx cannot do without a module."""
    delay_s = 0.0

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            assert isinstance(self.server, SlowSite)
            time.sleep(self.server.delay_s)
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", free_port()), self.Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()


@needs("browser", "slow", seconds=40)
def test_dashboard_alert_slow(lab: Lab) -> None:
    """A slow alert names the phase that grew, and who is next until it is acknowledged. Japanese has its figures."""
    receivers = Receiver(lab, "chat"), Receiver(lab, "boss")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [one.port for one in receivers]}).start()
    lab.trio(c)
    for one in receivers:
        c.api.must("PUT", f"{V1}/secrets/{one.name}", {"value": one.url})
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": [{"name": name, "webhook": {"secret": name}} for name in ("chat", "boss")],
                                                  "routes": [{"name": "all", "to": ["chat"], "then": [{"after": "30m", "to": ["boss"]}]}]})
    with SlowSite() as site:
        shop = lab.monitor(c, "shop", "http", f"http://127.0.0.1:{site.server_port}/", interval="3s", timeout="3s",
                           expect={"response_time": {"warning": "900ms"}})
        lab.wait_state(c, shop, "up")
        site.delay_s = 1
        browser = Browser(lab)
        wait_for(lambda: c.alerts(kind="slow"), "the alert", 90)
        log_in(lab, c, browser)
        speak(browser, "ja")
        browser.wait_text(".problems", "警告のしきい値 900 ms")
        browser.click(".problems .case")
        browser.wait_text(".summary", "警告のしきい値 900 ms")
        speak(browser, "en")
        browser.wait_text("main", "Time to first byte grew from")
        browser.wait_text(".recipients li:last-child", "Next: in 2")
        check("boss" in browser.text(".recipients li:last-child"), "who is next")
        browser.wait_run("the graph", "return Boolean(document.querySelector('[aria-labelledby=graph] canvas'))")
        look(browser, "alert-slow")
        press(browser, "Acknowledge")
        browser.wait_run("nobody to be next", "return !document.querySelector('main').innerText.includes('Next:')")
        site.shutdown()


@needs("browser", "slow", seconds=40)
def test_dashboard_alert_slo(lab: Lab) -> None:
    """The alert of an SLO needs attention, and has the current budget and its monitors. A customer reads no name of a shared probe."""
    c, site = lab.coordinator().start(), Site(lab, rules="location /cart { return 503; }")
    probes = lab.trio(c)
    lab.monitor(c, "blog", "http", site.url, organization="acme")
    cart = lab.monitor(c, "cart", "http", f"{site.url}cart", organization="acme", service="checkout")
    slo = {"name": "checkout", "organization": "acme", "services": ["checkout"], "period": "30d"}
    c.api.must("POST", f"{V1}/objectives", {**slo, "target": 99.995})  # 129 s, of which 2 % are 3 s
    key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    browser = Browser(lab)
    browser.open(f"http://127.0.0.1:{c.port}/?lang=ja")
    browser.type("#key", key)
    equal(len(browser.messages()), 1, "complaints of the browser, which has no session yet")
    browser.click("form button")
    browser.wait_text(".problems", "ステータスコード 503", 90)
    browser.wait_text(".problems .slo", "のエラーバジェットの", 90)
    speak(browser, "en")
    look(browser, "overview-slo")
    browser.click(".problems .slo .case")
    budget = "[aria-labelledby=budget]"
    browser.wait_text(budget, "(target 99.995 %)")
    before = browser.text(f"{budget} .lead")
    wait_for(lambda: browser.text(f"{budget} .lead") != before, "a smaller budget", 60)
    equal(browser.run(f"return [...document.querySelectorAll('{budget} a')].map((a) => a.pathname)"), [f"/monitors/{cart}", "/reports/slos"], "the links")
    check(not browser.run("return document.querySelector('#votes')"), "an SLO has no votes")
    look(browser, "alert-slo")
    for path in (f"/monitors/{cart}", f"/alerts/{c.alerts(kind='down')[0]['case']}"):
        browser.open(f"http://127.0.0.1:{c.port}{path}")
        browser.wait_text("main", "status 503")
        shown = browser.text()
        check(not any(p.name in shown for p in probes), f"{path} names a shared probe: {shown}")


@needs("browser", "slow", seconds=30)
def test_dashboard_alert_pages(lab: Lab) -> None:
    """The list has 100 alerts, and further ones on request."""
    c = start(lab)
    for i in range(101):
        equal(curl(add(lab, c, f"job-{i}", "1d"), "/1"), "OK\n", "a failure")
    wait_for(lambda: len(c.alerts(kind="down")) == 101, "all alerts", 90)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.click("nav a[href='/alerts']")
    cases = "return new Set([...document.querySelectorAll('.problems .case')].map((a) => a.innerText)).size === arguments[0]"
    browser.wait_run("the first page", cases, 100)
    press(browser, "Show more alerts")
    browser.wait_run("both pages", cases, 101)
    check("Show more alerts" not in browser.text("main"), "the last page has no button")
