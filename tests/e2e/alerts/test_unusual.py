# SPDX-License-Identifier: MIT
"""Slower than usual, with real probes and a server that becomes slow. The history is real too: the clocks jump through two days."""
import datetime
import http.server
import json
import threading
import time

from kit.api import V1
from kit.browser import Browser
from kit.clocks import noon_of
from kit.dashboard import log_in, look
from kit.postgresql import Postgresql
from kit.ui_editor import edit_monitor, visit
from lab import REGIONS, check, equal, free_port, wait_for, write
from needs import needs
from peers import Receiver

HOUR, DAY = 3600, 86400


class SlowSite:
    """An HTTP server that responds after `delay_s`."""

    def __init__(self, lab):
        site, self.delay_s = self, 0.1

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                time.sleep(site.delay_s)
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers.append(server.shutdown)
        self.url = f"http://localhost:{server.server_port}/"


class Shop:
    """A monitor with results from 11:00 to 13:00 on two days. It is noon of the third day."""

    def __init__(self, lab, **conf):
        self.lab, self.site, self.receiver = lab, SlowSite(lab), Receiver(lab)
        self.clock = noon_of(lab, datetime.date(2027, 1, 15))
        self.c = c = lab.coordinator(prefix=self.clock.prefix, channels=[self.receiver.channel], **conf).start()
        lab.trio(c, prefix=self.clock.prefix)
        self.jump(-HOUR)
        self.id = lab.monitor(c, "shop", "http", self.site.url, request={"family": "ipv4"})
        for seconds in (HOUR, HOUR, DAY - 2 * HOUR, HOUR, HOUR, DAY - HOUR):
            self.wait_results()
            self.jump(seconds)
        self.run("monitor", "set", "shop", "--interval", "3s", "--timeout", "3s")

    def jump(self, seconds):
        self.clock.set(self.clock.offset_s + seconds)

    def wait_results(self):
        """Until each region has stored a successful check that begins after now, and is not late."""
        since = datetime.datetime.fromtimestamp(self.clock.now(), datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        wait_for(lambda: {r["region"] for r in self.c.api.items(f"{V1}/monitors/shop/results?from={since}") if r["verdict"] == "up" and not r.get("late")}
                 == set(REGIONS.values()), "a result of each region", 60)

    def let_pass(self, minutes):
        for _ in range(minutes // 2):
            self.wait_results()
            self.jump(120)
        self.wait_results()

    def restart(self):
        """From the first restart on, the jumps of the clock are time that passes for the coordinator."""
        self.c.stop()
        self.c.prefix = [word for word in self.clock.prefix if word != "FAKETIME_DONT_FAKE_MONOTONIC=1"]
        self.c.start()

    def run(self, *argv):
        done = self.lab.cli(self.c, *argv)
        equal(done.returncode, 0, f"quorate {argv}: {done.stderr}")
        return done.stdout + done.stderr

    def limits(self):
        return [region["limit_us"] for region in self.c.explain(self.id)["unusual"]]

    def slow_alerts(self):
        return self.c.alerts(kind="slow")

    def become_slow(self):
        """Returns the alert."""
        before = len(self.slow_alerts())
        self.run("monitor", "set", "shop", "--unusual", "1.5", "--unusual-for", "5m")
        self.restart()
        wait_for(lambda: len(self.limits()) == 3 and all(self.limits()), "the limits of three regions")
        check(all(140000 < limit < 1700000 for limit in self.limits()), f"limits for a response after 100 ms: {self.limits()}")
        self.site.delay_s = max(self.limits()) / 1e6 + 0.3
        self.let_pass(4)
        check(self.c.state(self.id) != "degraded" and len(self.slow_alerts()) == before, "four minutes are too short for a warning")
        self.let_pass(2)
        return self.receiver.wait("the warning", 60, count=before + 1, type="alert.opened", kind="slow").alert

    def survives_restart(self):
        self.restart()
        self.wait_results()
        self.lab.wait_settled(self.c)
        self.wait_results()
        equal([a["state"] for a in self.slow_alerts()], ["open"], "alerts after a restart")
        equal(self.c.state(self.id), "degraded", "the state after a restart")


@needs("slow", "virtual", seconds=44)
def test_unusual(lab):
    """A site becomes slow: one warning, which explains itself, survives a restart, and closes. A rehearsal finds it too."""
    shop = Shop(lab)
    c = shop.c
    equal(c.explain(shop.id)["unusual"], [], "limits while it is off")
    alert = shop.become_slow()
    equal((alert["severity"], alert["reason"]["code"]), ("warning", "slow.unusual"), "the alert")
    check("usually below" in alert["reason"]["text"] and "of 3 seats have been above their limit for 5m" in alert["reason"]["text"], alert["reason"]["text"])
    lasted = datetime.datetime.fromisoformat(alert["opened_at"]) - datetime.datetime.fromisoformat(alert["started_at"])
    check(lasted.total_seconds() >= 299, f"the alert dates from the beginning of the slowdown: {lasted}")
    explained = shop.run("explain", "shop")
    check(all(f"{region}: usually below" in explained for region in REGIONS.values()), explained)
    check("この時間帯は通常" in shop.run("explain", "shop", "--lang", "ja", "--audience", "customer"), "the limits in Japanese, for a customer")
    for language, words in (("en", ("has been slower than usual", "usually below")), ("ja", ("通常より遅く", "5分にわたり"))):
        message = shop.run("template", "preview", "--case", alert["case"], "--lang", language)
        check(all(word in message for word in words), message)

    shop.survives_restart()
    shop.site.delay_s = 0
    shop.let_pass(2)
    equal([a["state"] for a in shop.slow_alerts()], ["open"], "alerts after two fast minutes")
    shop.let_pass(4)
    closed = shop.receiver.wait("the recovery", 60, type="alert.closed", kind="slow").alert
    equal(closed.get("closed_because"), None, "a recovery needs no other reason")
    equal([m.type for m in shop.receiver.messages(kind="slow")], ["alert.opened", "alert.closed"], "all messages")

    period = ("--from", "2027-01-15T00:00:00Z", "--to", "2027-01-18T00:00:00Z")
    for factor, duration, expected in ((1.5, "5m", ["slow.unusual"]), (1.5, "1h", [])):
        unusual = {"unusual": {"factor": factor, "for": duration}}
        done = lab.cli(c, "rehearse", "-o", "json", "--policy", write(lab.file("policy.yml"), json.dumps({"alert": unusual})), *period, "shop")
        found = [a for a in json.loads(done.stdout)["alerts"] if a["kind"] == "slow"]
        equal([(a["reason"]["code"], a["really"]) for a in found], [(code, alert["case"]) for code in expected], f"the rehearsal of {unusual}")
        monitor = {**c.api.must("GET", f"{V1}/monitors/shop"), "alert": unusual}
        preview = c.api.must("POST", f"{V1}/monitors/shop/rehearsal", monitor)
        equal([a["reason"] for a in preview["alerts"] if a["kind"] == "slow"], expected, f"the editor's preview of {unusual}")
    text = shop.run("rehearse", *period, "shop")
    check("have no limit for alert.unusual" in text, f"the first days cannot be rehearsed: {text}")

    second = shop.become_slow()
    shop.run("monitor", "set", "shop", "--unset", "alert.unusual")
    closed = shop.receiver.wait("the end without the option", 60, type="alert.closed", case=second["case"]).alert
    equal(closed["closed_because"], "the monitor was changed", "turning it off is no recovery")

    shop.run("monitor", "set", "shop", "--unusual", "1.5", "--http", shop.site.url + "other")
    for _ in range(2):
        wait_for(lambda: all("two days" in region["words"] for region in c.explain(shop.id)["unusual"]), "no limits for another target")
        equal(c.api.must("GET", f"{V1}/monitors/shop/usual-times")["regions"], [], "the usual times of another target")
        shop.restart()


@needs("servers", "root", "slow", seconds=120)
def test_unusual_postgresql(lab):
    """The limits come from PostgreSQL. A site that stays slow becomes usual on the next day, and the last message says so."""
    server = Postgresql(lab).start()
    shop = Shop(lab, store=server.address, store_password_file=server.password_file)
    shop.become_slow()
    before = shop.limits()
    shop.survives_restart()
    shop.jump(DAY)
    wait_for(lambda: all(now > then for now, then in zip(shop.limits(), before)), "the limits of the next day", 60)
    shop.let_pass(6)
    closed = shop.receiver.wait("the end", 60, type="alert.closed", kind="slow").alert
    equal(closed["closed_because"], "responses are not faster, but the limit has risen", "why it closed")


@needs("browser", "slow", seconds=60)
def test_unusual_dashboard(lab):
    """The editor turns it on and off, and the monitor's page shows the limit of each region."""
    shop, browser = Shop(lab), Browser(lab)
    log_in(lab, shop.c, browser)
    edit_monitor(browser, shop.id, {"Slower than usual/Factor": "2.5"})
    equal(shop.c.api.must("GET", f"{V1}/monitors/shop")["alert"]["unusual"], {"factor": 2.5, "for": "15m"}, "what the form saves")
    wait_for(lambda: all(shop.limits()), "the limits")
    visit(browser, f"/monitors/{shop.id}")
    for region in REGIONS.values():
        browser.wait_text("[aria-labelledby=change]", f"{region}: usually below")
    look(browser, "unusual")
    edit_monitor(browser, shop.id, {"Factor": "", "Duration": ""})
    equal(shop.limits(), [], "limits after the fields were emptied")


FILE = """
defaults:
  alert: {unusual: {}}
monitors:
  - {name: site, http: "http://shop.invalid/", enabled: false}
  - {name: daily, tls: shop.invalid, interval: 1d, enabled: false, alert: {unusual: {factor: 2.1}}}
  - {name: noisy, tcp: "shop.invalid:25", enabled: false, alert: {unusual: null}}
  - {name: backup, heartbeat: 1d}
  - {name: domain, registration: example.com, enabled: false}
"""


@needs(seconds=5)
def test_unusual_in_files(lab):
    """As a default it applies to the monitors that have a response time, survives an export, and refuses bad input."""
    c = lab.coordinator().start()
    lab.regions(c)
    done = lab.cli(c, "apply", write(lab.file("monitors.yml"), FILE))
    equal(done.returncode, 0, done.stderr)
    equal({m["name"]: m.get("alert", {}).get("unusual") for m in c.api.items(f"{V1}/monitors")},
          {"site": {"factor": 1.5, "for": "15m"}, "daily": {"factor": 2.1, "for": "15m"}, "noisy": None, "backup": None, "domain": None}, "the policies")
    exported = lab.cli(c, "export").stdout
    check("factor: 2.1\n" in exported, exported)
    for text in (FILE, exported):
        done = lab.cli(c, "apply", write(lab.file("again.yml"), text))
        check("5 unchanged" in done.stdout + done.stderr, done.stdout + done.stderr)
    for monitor, error in (("{name: a, tls: a.invalid, alert: {unusual: {factor: 1.1}}}", "accepted: a number from 1.2 to 10"),
                           ("{name: a, tls: a.invalid, alert: {unusual: {factor: 150%}}}", "accepted: a number from 1.2 to 10"),
                           ("{name: a, tls: a.invalid, alert: {unusual: {for: 1m}}}", "from 5m to 6h"),
                           ("{name: a, tls: a.invalid, alert: {unusual: true}}", "factor, for"),
                           ("{name: a, heartbeat: 1d, alert: {unusual: {}}}", "not an option of type heartbeat")):
        done = lab.cli(c, "apply", write(lab.file("bad.yml"), f"monitors: [{monitor}]\n"))
        check(done.returncode != 0 and "alert.unusual" in done.stderr and error in done.stderr, f"{monitor}: {done.stderr}")
    equal(lab.cli(c, "monitor", "set", "site", "--unset", "alert.unusual").returncode, 0, "turning it off")
    equal(c.api.must("GET", f"{V1}/monitors/site").get("alert"), None, "the policy afterwards")
