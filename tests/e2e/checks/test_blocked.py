# SPDX-License-Identifier: MIT
"""Targets that refuse the probes, or that limit the rate of their requests."""
import json
import os
import time

from lab import Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, Receiver, Site, server


class Limited:
    """An nginx that serves one request a second to all its clients together, and rejects each request for /always."""

    def __init__(self, lab: Lab) -> None:
        port, self.log = free_port(), lab.file("access.log")
        self.url = f"http://127.0.0.1:{port}/"
        page = write(lab.file("index.html"), "welcome\n")
        # `return` would respond before the limit applies.
        rules = (f"access_log {self.log} status; limit_req_status 429; limit_req_log_level info; location /always {{ return 429; }} "
                 f"location / {{ limit_req zone=all; root {os.path.dirname(page)}; try_files /index.html =404; }}")
        zone = "limit_req_zone $server_port zone=all:1m rate=1r/s; log_format status $status;\n"
        Nginx(lab, "limited", [zone, server(f"127.0.0.1:{port}", rules)]).start(("127.0.0.1", port))

    def statuses(self) -> list[int]:
        return [int(line) for line in read(self.log).split()]


@needs(seconds=20)
def test_rate_limit_early_checks(lab: Lab) -> None:
    """A new or changed monitor of a target that allows one request a second is up long before its scheduled checks, and never down."""
    c, site = lab.coordinator().start(), Limited(lab)
    lab.trio(c)
    body = {"name": "api", "type": "http", "target": site.url, "interval": "24h"}
    monitor = c.api.must("POST", "/api/v1/monitors", body)["id"]

    def is_up() -> bool:
        explained = c.explain(monitor)
        check(explained["state"] != "down", f"the state of {explained}")
        return explained["state"] == "up" and [(v["fate"], v["verdict"]) for v in explained["votes"]] == [("counted", "up")] * 3

    wait_for(is_up, "three votes on the new monitor")
    check(429 in site.statuses(), "the limit had no effect")
    before, began = len(site.statuses()), time.monotonic()
    c.api.must("PUT", f"/api/v1/monitors/{monitor}", {**body, "timeout": "9s"})
    wait_for(lambda: len(site.statuses()) >= before + 3, "the early checks of the changed monitor")
    check(time.monotonic() - began > 2.2, "the early checks of the changed monitor were not spread")
    equal(c.api.items("/api/v1/alerts?state=any"), [], "the alerts")


@needs(seconds=20)
def test_rate_limit_trials(lab: Lab) -> None:
    """Trials pass against a target that allows one request a second, also side by side. A 429 that persists is a failure."""
    c, site = lab.coordinator().start(), Limited(lab)
    lab.trio(c)
    file = write(lab.file("monitors.yml"), json.dumps({"monitors": [{"name": name, "http": site.url + name} for name in ("cart", "search")]}))
    done = lab.cli(c, "test", "--strict", "-f", file, timeout=60)
    equal((done.returncode, done.stdout.count("up in 3 of 3 regions")), (0, 2), done.stdout + done.stderr)
    check(429 in site.statuses(), "the limit had no effect")
    trial = c.api.must("POST", "/api/v1/trial", {"name": "always", "type": "http", "target": site.url + "always"})
    equal([(r["verdict"], r["status"]) for r in trial["results"]], [("down", 429)] * 3, "the results of a target that rejects everything")


@needs("virtual")
def test_blocked_probes(lab: Lab) -> None:
    """An outage in which all seats get 403 or 429 says that the probes may be blocked, and a route can select it."""
    chat, pager = Receiver(lab, "chat"), Receiver(lab, "pager")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port, pager.port]}).start()
    for receiver in (chat, pager):
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}", {"value": lab.secret(receiver.url)})
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}-key", {"value": receiver.secret})
    c.api.must("PUT", "/api/v1/receivers/default", {
        "channels": [{"name": name, "webhook": {"secret": name}, "secret": {"secret": f"{name}-key"}} for name in ("chat", "pager")],
        "routes": [{"name": "blocked", "reasons": ["blocked"], "to": ["chat"]}, {"name": "rest", "default": True, "to": ["pager"]}]})
    lab.trio(c)
    statuses = (403, 429, 503)
    site = Site(lab, rules="".join(f"location /{status} {{ return {status}; }}" for status in statuses))
    for status in statuses:
        lab.monitor(c, str(status), "http", f"{site.url}{status}")
    for reason, expected in (("blocked", ["blocked"]), ("http.status", ["rest"])):
        explained = json.loads(lab.cli(c, "-o", "json", "route", "explain", "403", "--reason", reason).stdout)
        equal([one["route"] for one in explained["receivers"]], expected, f"the routes for {reason}")

    def outages(receiver: Receiver) -> dict[str, tuple[str, bool | None]]:
        alerts = [one.alert for one in receiver.messages(kind="down")]
        return {a["monitor"]["name"]: (a["reason"]["code"], a["reason"].get("blocked")) for a in alerts}

    wait_for(lambda: len(outages(chat) | outages(pager)) == len(statuses), "three alerts", 60)
    equal(outages(chat), {"403": ("http.status", True), "429": ("http.status", True)}, "the alerts of the route for blocked probes")
    equal(outages(pager), {"503": ("http.status", None)}, "the other alerts")
    for receiver, name in ((chat, "403"), (pager, "503")):
        message = next(one for one in receiver.messages(kind="down") if one.alert["monitor"]["name"] == name)
        for text in (json.loads(message.body)["text"], c.explain(name)["sentence"], lab.cli(c, "explain", message.alert["case"]).stdout):
            equal("the probes may be blocked" in " ".join(text.split()), receiver is chat, text)
