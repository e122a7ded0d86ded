# SPDX-License-Identifier: MIT
"""The page of a monitor: its first screen in an outage, its actions in each state, and its strips of results."""
import itertools
import json
import os
import re
import subprocess
import threading
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, NamedTuple

from kit.api import V1
from kit.browser import Browser, choose, open_details, press
from kit.dashboard import log_in, look, speak
from kit.showcase import RUNBOOK, Server, Smtp
from lab import ROOT, Coordinator, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Site, certificates, server


class Facts(NamedTuple):
    """What the API says about a monitor, and where the browser is."""
    state: str
    muted: bool
    alerts: dict[str, str]  # the state of each alert whose cause lasts, by case
    url: str
    dialog: str


def alerts_are(state: str) -> Callable[[Facts, str], bool]:
    return lambda facts, case: {facts.alerts[case]} == {state} if case else set(facts.alerts.values()) == {state}


# What each label promises, and the button of its dialog. The promise must be false before the press, or the label contradicts the state.
PROMISES: dict[str, tuple[Callable[[Facts, str], bool], str]] = {
    "Acknowledge": (alerts_are("acknowledged"), ""),
    "Acknowledge 2 alerts": (alerts_are("acknowledged"), ""),
    "Acknowledge all with this cause": (alerts_are("acknowledged"), ""),
    "Undo acknowledgement": (alerts_are("open"), ""),
    "Close manually": (alerts_are("closed"), ""),
    "Reopen alert": (alerts_are("open"), ""),
    "Check now": (lambda f, _: " ms" in f.dialog, ""),
    "Tell customers": (lambda f, _: "Publish" in f.dialog, ""),
    "Edit": (lambda f, _: f.url.endswith("/edit"), ""),
    "Duplicate": (lambda f, _: "/new?from=" in f.url, ""),
    "Remove": (lambda f, _: "Remove" in f.dialog, ""),
    "Mute": (lambda f, _: f.muted, "Mute"),
    "Unmute": (lambda f, _: not f.muted, ""),
    "Resume": (lambda f, _: f.state != "paused", ""),
    "End maintenance": (lambda f, _: f.state != "maintenance", ""),
    "Maintenance": (lambda f, _: f.state == "maintenance", "Start maintenance"),
    "Pause": (lambda f, _: f.state == "paused", "Pause"),
}
ALWAYS = {"Tell customers", "Edit", "Duplicate", "Remove"}
CHECKED = ALWAYS | {"Maintenance", "Mute", "Pause"}
OPEN = {"Acknowledge", "Acknowledge all with this cause", "Close manually"}
JOB = {"name": "NAME", "heartbeat": "1d", "service": "shop"}
HOUR = {"monitors": ["ID"], "for": "1h"}
FAIL, SUCCEED = ("GET", "BEAT/fail", None), ("GET", "BEAT", None)


class State(NamedTuple):
    """STEPS are the requests that bring a new job into the state; None stands for the one monitor that probes check."""
    name: str
    steps: list[tuple[str, str, Any]] | None
    words: str  # on the page
    labels: set[str]
    asks: str = ""  # the label that needs a confirmation


STATES = [
    State("pending", [], "has not sent a heartbeat", CHECKED),
    State("up, from a file", [("POST", "/apply", {"source": "git", "monitors": [JOB]}), SUCCEED], "Up since", CHECKED),
    State("down", [FAIL], "Unacknowledged", CHECKED | OPEN),
    State("acknowledged", [FAIL, ("POST", "/alerts/CASE/ack", None)], "Acknowledged by first admin", CHECKED | {"Undo acknowledgement", "Close manually"}),
    State("closed by hand", [FAIL, ("POST", "/alerts/CASE/close", None)], "the cause persists", CHECKED | {"Reopen alert"}),
    State("muted twice", [FAIL, ("POST", "/mutes", HOUR), ("POST", "/mutes", {**HOUR, "for": "2h"})], "Muted until", CHECKED - {"Mute"} | OPEN | {"Unmute"}),
    State("in maintenance", [SUCCEED, ("POST", "/maintenances", HOUR)], "In maintenance until", CHECKED - {"Maintenance"} | {"End maintenance"}),
    State("in a shared maintenance", [SUCCEED, ("POST", "/maintenances", HOUR), ("POST", "/maintenances", {**HOUR, "monitors": ["ID", "other"]})],
          "In maintenance until", CHECKED - {"Maintenance"} | {"End maintenance"}, asks="End maintenance"),
    State("paused in several ways", [("POST", "/monitors/ID/pause", {"reason": "its target is not in discover/k8s any more"}),
                                     ("POST", "/monitors/ID/pause", {"reason": "deploy", "for": "1h"})],
          "(a pause has no end): its target is not in discover/k8s any more; deploy", ALWAYS | {"Resume"}),
    State("paused and disabled", [("POST", "/monitors/ID/pause", None), ("PUT", "/monitors/ID", {**JOB, "enabled": False})],
          "disabled in its settings", ALWAYS),
    State("with two alerts", None, "Slow since", CHECKED | OPEN - {"Acknowledge"} | {"Acknowledge 2 alerts", "Check now"}),
]


class Subjects:
    """Makes a monitor in a state, and undoes what a press has done."""

    def __init__(self, lab: Lab, c: Coordinator, url: str) -> None:
        self.lab, self.c, self.url, self.probed, self.numbers = lab, c, url, "", itertools.count()

    def make(self, state: State) -> str:
        must = self.c.api.must
        if state.steps is None:
            expect = {"response_time": {"warning": "1ms"}, "certificate_days": {"warning": 100}}
            self.probed = self.probed or self.lab.monitor(self.c, "shop", "http", self.url, interval="2s", timeout="2s", service="shop", expect=expect)
            wait_for(lambda: len(self.c.explain(self.probed).get("alerts", [])) == 2, "both alerts", 90)
            return self.probed
        name = f"job-{next(self.numbers)}"
        job: str = must("POST", f"{V1}/monitors", {**JOB, "name": name})["id"]
        beat = "/beat/" + self.lab.secret(must("GET", f"{V1}/monitors/{job}/heartbeat")["address"].rpartition("/")[2])
        case = ""
        for step in state.steps:
            method, path, body = json.loads(json.dumps(step).replace("CASE", case).replace("NAME", name).replace("ID", job))
            if step not in (FAIL, SUCCEED):
                must(method, V1 + path, body)
                continue
            self.c.api.get(path.replace("BEAT", beat), key=None)
            wait_for(lambda: self.c.state(job) == ("down" if step == FAIL else "up"), "the report of the job")
            if step == FAIL:
                case, = wait_for(lambda: self.c.explain(job)["alerts"], "the alert of the job")
        return job

    def undo(self, monitor: str) -> None:
        """Reopening also ends the cover of a cause, which would acknowledge the next alerts."""
        for case in self.alerts(self.c.explain(monitor)):
            self.c.api.must("POST", f"{V1}/alerts/{case}/reopen")
        for kind in ("mutes", "maintenances"):
            for one in self.c.api.items(f"{V1}/{kind}"):
                self.c.api.must("DELETE", f"{V1}/{kind}/{one['id']}")
        if monitor != self.probed:
            self.c.api.must("DELETE", f"{V1}/monitors/{monitor}")

    def alerts(self, explanation: dict[str, Any]) -> dict[str, str]:
        cases = explanation.get("alerts", []) + explanation.get("closed_by_hand", [])
        return {case: self.c.api.must("GET", f"{V1}/alerts/{case}")["state"] for case in cases}

    def facts(self, browser: Browser, monitor: str) -> Facts:
        e = self.c.explain(monitor)
        url, dialog = browser.run("return [location.href, document.querySelector('dialog')?.innerText ?? '']")
        return Facts(e["state"], bool(e.get("mute")), self.alerts(e), url, dialog)


def visit(browser: Browser, path: str) -> None:
    """Goes to PATH without loading the dashboard again, by way of a page that makes no requests."""
    for step in ("/nowhere", path):
        browser.run("history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))", step)


def offered(browser: Browser) -> list[str]:
    return list(browser.run("return [...document.querySelectorAll('.monitor-actions :is(a, button):not(.icon-only)')].map((x) => x.textContent)"))


def split(text: str) -> tuple[str, str]:
    """The label and the case in the text of a control."""
    label, _, case = text.removesuffix(")").partition(" (")
    return label, case


@needs("browser", "slow", seconds=60)
def test_dashboard_monitor_actions(lab: Lab) -> None:
    """In each state of a monitor, each offered button and menu entry is accepted and does what its label says, which was not so before."""
    ca, *pair = certificates(lab)
    port, c = free_port(), lab.coordinator().start()
    Nginx(lab, "site", [server(f"127.0.0.1:{port}", "location / { return 200 ok; }", pair)]).start(("127.0.0.1", port))
    lab.trio(c, env={"SSL_CERT_FILE": ca})
    c.api.must("POST", f"{V1}/monitors", {**JOB, "name": "other"})
    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "title": "Shop", "components": [{"name": "Jobs", "services": ["shop"]}]})
    subjects = Subjects(lab, c, f"https://127.0.0.1:{port}/")
    browser = Browser(lab, latency_ms=0)
    log_in(lab, c, browser)
    lab.wait_settled(c)

    def show(state: State) -> str:
        monitor = subjects.make(state)
        visit(browser, f"/monitors/{monitor}")
        browser.wait_text("main .monitor", state.words)
        return monitor

    for state in STATES:
        monitor = show(state)
        equal({split(text)[0] for text in offered(browser)}, state.labels, f"the labels of a monitor that is {state.name}")
        labels = sorted((split(text)[0] for text in offered(browser)), key=list(PROMISES).index)  # a pause, which ends the alerts, comes last
        for i, label in enumerate(labels):
            text = [text for text in offered(browser) if split(text)[0] == label][labels[:i].count(label)]
            (promise, submit), case = PROMISES[label], split(text)[1]
            what = f"{text!r} of a monitor that is {state.name}"
            check(not promise(subjects.facts(browser, monitor), case), f"{what} contradicts the state")
            browser.run("""const found = [...document.querySelectorAll('.monitor-actions :is(a, button)')].find((x) => x.textContent === arguments[0]);
                if (!found.checkVisibility()) found.parentElement.previousElementSibling.click();
                found.click()""", text)
            if submit or label == state.asks:
                press(browser, submit or label, "dialog")
            wait_for(lambda: browser.text(".toast, [role=alert]") or promise(subjects.facts(browser, monitor), case), f"the effect of {what}")
            equal(browser.text(".toast") + browser.text("[role=alert]"), "", f"the refusal of {what}")
            if label == "Remove":
                press(browser, "Cancel", "dialog")
            if label in ALWAYS | {"Check now"}:
                visit(browser, f"/monitors/{monitor}")
                browser.wait_text("main .monitor", state.words)
                continue
            wait_for(lambda: text not in offered(browser), f"{what} to go")
            visit(browser, "/nowhere")
            subjects.undo(monitor)
            if i + 1 < len(labels):
                monitor = show(state)
    equal([m for m in browser.messages() if "404" not in m], [], "errors, other than of late requests for removed jobs")


IS_ON_SCREEN = """const box = document.querySelector(arguments[0])?.getBoundingClientRect();
    return Boolean(box) && box.top >= 0 && box.bottom <= innerHeight && box.right <= innerWidth"""


@needs("browser", "slow", seconds=40)
def test_dashboard_monitor_outage(lab: Lab) -> None:
    """On a phone, the first screen of the monitor and of its alert has the whole outage. From the email to an acknowledged outage with a
    published incident takes at most 5 clicks. The mail server is a mock that accepts everything."""
    mail = Server(("127.0.0.1", free_port()), Smtp)
    inbox: list[Any] = []
    mail.showcase = SimpleNamespace(mails=inbox)
    threading.Thread(target=mail.serve_forever, args=(0.2,), daemon=True).start()
    lab.closers.append(mail.shutdown)
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [mail.server_address[1]]}).start()
    lab.trio(c)
    c.api.must("PUT", f"{V1}/receivers/default", {
        "senders": [{"name": "email", "server": f"127.0.0.1:{mail.server_address[1]}", "tls": "none", "from": "alerts@example.com"}],
        "people": [{"name": "anna", "title": "Anna Weber", "email": "anna@example.com"}, {"name": "ken", "title": "Ken Mori", "email": "ken@example.com"}],
        "routes": [{"name": "all", "to": ["anna"], "then": [{"after": "30m", "to": ["ken"]}]}]})
    site = Site(lab, rules="location /pay { default_type text/plain; return 503 'no <b>healthy</b> upstream'; }")
    monitor = lab.monitor(c, "Checkout", "http", f"{site.url}pay", memo=RUNBOOK)
    c.api.must("POST", f"{V1}/status-pages", {"name": "shop", "title": "Shop", "components": [{"name": "Payments", "monitors": [monitor]}]})
    browser = Browser(lab)
    log_in(lab, c, browser)
    body = wait_for(lambda: inbox, "the email", 90)[0].get_body(("plain",)).get_content()
    link, = set(re.findall(r"http://\S+/alerts/\S+", body))

    browser.resize(390, 844)
    for url in (f"http://127.0.0.1:{c.port}/monitors/{monitor}", link):
        browser.open(url)
        for selector, words in ((".summary h2", "Down since"), (".summary .panel-body > p + p", "of 3 regions)"), (".response", "503 no <b>healthy</b> upstream"),
                                (".recipients .sent", "Anna Weber, by email\nSent"), (".recipients .next", "Ken Mori, by email\nNext: in 2"),
                                (".runbook a", "https://deploy.example.com/checkout"),
                                (".monitor-actions", "Acknowledge\nCheck now\nTell customers\nMaintenance")):
            browser.wait_text(selector, words)
            check(browser.run(IS_ON_SCREEN, selector), f"{words!r} is not on the first screen of {url}")
        equal(browser.text(".runbook"), RUNBOOK, "the runbook")
        browser.wait_run("the graph", "return Boolean(document.querySelector('.plot canvas'))")
        check("anna.email" not in browser.text(), "a channel in place of a name")

    browser.run("window.clicks = 1; addEventListener('click', () => window.clicks++, true)")  # the link was the first
    press(browser, "Acknowledge")
    browser.wait_text(".summary", "Acknowledged by first admin")
    press(browser, "Tell customers")
    press(browser, "Publish", "dialog")
    wait_for(lambda: browser.text(".toast"), "the confirmation")
    clicks = browser.run("return window.clicks")
    check(clicks <= 5, f"it took {clicks} clicks")
    equal(c.alerts(kind="down")[0]["state"], "acknowledged", "the alert")
    notice, = c.api.must("GET", f"{V1}/status-pages/shop")["notices"]
    check(notice["title"] in c.api.get("/s/shop/", key=None).body.decode(), f"the status page lacks {notice}")
    browser.click(".toast button")
    browser.click("h1 a")
    browser.wait_text(".regions", "status 503")
    outages = "[aria-labelledby=past-outages] tbody"
    for language in ("ja", "en"):
        speak(browser, language)
        alert, = c.api.items(f"{V1}/alerts?kind=down&lang={language}")
        browser.wait_text(outages, alert["reason"]["text"])
    check(alert["case"] in browser.text(outages) and "so far" in browser.text(outages), f"the outage reads {browser.text(outages)!r}")
    open_details(browser, "States and failed checks")
    words = {language: c.api.must("GET", f"{V1}/monitors/{monitor}/history?lang={language}")["reason_texts"]["http.status"] for language in ("en", "ja")}
    check(not words["ja"].isascii(), f"the reason in Japanese is {words['ja']!r}")
    browser.wait_text(".history", words["en"])
    check("http.status" not in browser.text(".history"), "a code in place of words")
    look(browser, "monitor-outage")

    choose(browser, "Remove")
    browser.wait_text("dialog .callout", "Status page 'shop' lists this monitor")
    press(browser, "Remove anyway", "dialog")
    browser.wait_text("h1", "No monitors yet")


@needs("browser")
def test_dashboard_monitor_turns(lab: Lab) -> None:
    """After a change of the interval, the time between earlier results is not drawn as missing, but a silence is."""
    def strip(interval: int, *results: tuple[int, int]) -> str:
        """RESULTS: the age in seconds and the revision of each. The present revision is 2, and its turn comes first."""
        script = f"""import {{ turnsByRegion }} from {json.dumps(os.path.join(ROOT, "build/web/src/monitor/turns.js"))};
            const results = {json.dumps(results)}.map(([age, monitor_revision]) =>
                ({{ region: 'tokyo', verdict: 'up', monitor_revision, started_at: new Date(1e9 - 1000 * age).toISOString() }}));
            const [{{ turns }}] = turnsByRegion(results, {{ interval: {1000 * interval}, timeout: 1000, now: 1e9, revision: 2 }});
            console.log(Array.from(turns, (r) => r?.monitor_revision ?? '.').join(''))"""
        return subprocess.run(["node", "--input-type=module", "-e", script], check=True, capture_output=True, text=True).stdout.strip()

    equal(strip(10, (0, 2), (10, 2), (30, 1), (60, 1), (90, 1)), "2211111111", "from 30 s to 10 s")
    equal(strip(10, (0, 2), (30, 1), (60, 1), (120, 1), (150, 1)), "2111111...111111", "with a missing result before the change")
    equal(strip(10, (0, 2), (30, 2), (40, 1), (50, 1), (80, 1), (90, 1)), "2..211..11", "after a change that kept the interval")
    equal(strip(10, (0, 2), (1800, 1)), "2" + "1" * 59, "from an hour to 10 s")
    equal(strip(30, (0, 2), (30, 1), (40, 1), (50, 1), (60, 1)), "211", "from 10 s to 30 s")
