# SPDX-License-Identifier: MIT
"""When the registration of a domain ends."""
import contextlib
import datetime
import http.server
import json
import threading
from typing import Any

from lab import Lab, check, equal, wait_for, write
from needs import needs
from test_check import Checks

V1 = "/api/v1"
# Registries that answer with something else, by the beginning of their path
HOSTILE = {"page": b"<html>200 OK</html>", "list": b'["domain"]', "deep": b"[" * 100000, "huge": b'{"objectClassName": "domain", "x": "' + b"x" * 20_000_000}


class Registry:
    """A mock of a registry, and the list of all registries: written from RFC 9082, 9083 and 9224, and never compared with a real one."""

    def __init__(self, lab: Lab) -> None:
        self.domains, self.requests = dict[str, tuple[int, dict[str, Any]]](), list[str]()
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                owner.requests.append(self.path)
                if self.path.startswith(("/moved/", "/loop/")):
                    self.send_response(302)
                    self.send_header("location", self.path.replace("/moved/", "/rdap/"))
                    self.send_header("content-length", "0")
                    self.end_headers()
                    return
                status, answer = owner.answer(self.path) if "application/rdap+json" in self.headers["accept"] else (406, {})
                data = HOSTILE.get(self.path.split("/")[1], json.dumps(answer).encode())
                self.send_response(status)
                self.send_header("content-type", "application/rdap+json")
                self.send_header("content-length", str(len(data)))
                self.end_headers()
                with contextlib.suppress(ConnectionError):  # a probe reads no more than body_max
                    self.wfile.write(data)

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def answer(self, path: str) -> tuple[int, dict[str, Any]]:
        if path == "/dns.json":
            return 200, {"version": "1.0", "publication": "2026-12-01T00:00:00Z", "description": "RDAP bootstrap file for Domain Name System registrations",
                         "services": [[["com", "net"], [self.url + "/moved/"]], [["org"], [self.url + "/broken/"]],
                                      *([[name], [f"{self.url}/{name}/"]] for name in ("loop", *HOSTILE))]}
        if path.startswith("/rdap/domain/"):
            return self.domains.get(path.removeprefix("/rdap/domain/"), (404, {"errorCode": 404, "title": "Not Found"}))
        return 200 if path.split("/")[1] in HOSTILE else 503, {}

    def register(self, domain: str, days: int, *status: str) -> None:
        ends = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days, hours=1)
        self.domains[domain] = 200, {
            "rdapConformance": ["rdap_level_0"], "objectClassName": "domain", "ldhName": domain, "status": list(status),
            "events": [{"eventAction": "registration", "eventDate": "1995-08-14T04:00:00Z"},
                       {"eventAction": "expiration", "eventDate": ends.strftime("%Y-%m-%dT%H:%M:%SZ")}]}


@needs(seconds=50)
def test_domain_expiry(lab: Lab) -> None:
    """Registrations that end soon raise an alert, and so do domains that are held or gone; a registry that fails says nothing about a domain."""
    registry, c = Registry(lab), lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    registry.register("far.com", 300, "client transfer prohibited")
    registry.register("soon.com", 20)
    registry.register("late.net", 3)
    registry.register("held.com", 300, "client hold")
    expected = {"far.com": ("ok", "registered until"), "soon.com": ("domain.expires", "in 20 days"), "late.net": ("domain.expires", "in 3 days"),
                "held.com": ("domain.on_hold", "client hold"), "gone.com": ("domain.unregistered", "is not registered"),
                "any.org": ("internal.registry", "status 503"), "any.loop": ("internal.registry", "status 302"),
                **{f"any.{name}": ("internal.registry", "") for name in HOSTILE}, "any.nowhere": ("internal.registry", "no registry")}
    for domain in expected:
        made = c.api.must("POST", f"{V1}/monitors", {"name": domain, "registration": domain, "request": {"directory": registry.url + "/dns.json"}})
        equal(made["interval"], "1d", "how often a registry is asked")

    def votes() -> dict[str, Any]:
        return {domain: c.explain(domain)["votes"][0] for domain in expected}

    wait_for(lambda: all(vote["reason"] for vote in votes().values()), "a first answer for each, within seconds", 40)
    for domain, vote in votes().items():
        reason, words = expected[domain]
        equal(vote["reason"], reason, f"the reason of {domain} ({vote['detail']})")
        check(words in vote["detail"], f"{domain}: {vote['detail']}")
    alerts = wait_for(lambda: len(found := c.alerts(kind="value", state="open")) == 2 and found, "the alerts", 40)
    equal({(a["monitor"]["name"], a["severity"]) for a in alerts}, {("soon.com", "warning"), ("late.net", "critical")}, "what ends soon")
    refused = c.api.call("POST", f"{V1}/monitors", {"name": "often", "registration": "far.com", "interval": "5m"})
    check(refused.status == 422 and "too often for a registry" in str(refused.json), f"{refused}")
    equal(len([p for p in registry.requests if p == "/rdap/domain/far.com"]), 1, "how often a registry was asked")
    equal(registry.requests.count("/dns.json"), 1, "how often the directory was fetched")


@needs(seconds=10)
def test_domain_names_and_grace(lab: Lab) -> None:
    """A subdomain means its registered domain. After an automatic renewal the registrar's date counts."""
    registry, c = Registry(lab), Checks(lab, allow=["127.0.0.0/8"])

    def paid(domain: str, days: int) -> None:
        until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days, hours=-1)
        registry.domains[domain][1]["events"].append({"eventAction": "registrar expiration", "eventDate": until.isoformat()})

    for domain in "shop.com", "third.level.net", "at-registrar":
        registry.register(domain, 355)
    for domain in "lapsed.com", "paid.com", "unsure.com", "linked.com", "broken-link.com":
        registry.register(domain, 355, "auto renew period")
    registry.register("camel.com", 300, "clientHold")
    registry.domains["dateless.com"] = 200, {"objectClassName": "domain"}
    paid("lapsed.com", -10)
    paid("paid.com", 355)
    paid("at-registrar", -10)
    for domain, path in ("linked.com", "/rdap/domain/at-registrar"), ("broken-link.com", "/broken/"):
        registry.domains[domain][1]["links"] = [{"rel": "related", "type": "application/rdap+json", "href": registry.url + path}]
    for domain, status, reason, words in [
            ("WWW.Shop.com.", 0, "ok", "shop.com is registered"), ("*.shop.com", 0, "ok", "shop.com is registered"),
            ("third.level.net", 0, "ok", "third.level.net is registered"), ("www.gone.com", 2, "domain.unregistered", "that gone.com is not"),
            ("lapsed.com", 1, "domain.expires", "10 days ago"), ("linked.com", 1, "domain.expires", "10 days ago"), ("paid.com", 0, "ok", ""),
            ("unsure.com", 1, "domain.expires", "grace period"), ("broken-link.com", 1, "domain.expires", "grace period"),
            ("camel.com", 2, "domain.on_hold", "client hold"), ("dateless.com", 3, "internal.registry", "no expiry date")]:
        r, = c.result("registration", domain, "--directory", registry.url + "/dns.json", status=status)
        check(r["reason"] == reason and words in r["detail"], f"{domain}: {r['reason']}: {r['detail']}")
    only_status = {"name": "status", "registration": "dateless.com", "request": {"directory": registry.url + "/dns.json"},
                   "expect": {"registration_days": {}}}
    c.run("-f", write(lab.file("status.yml"), json.dumps({"monitors": [only_status]})), status=0)
