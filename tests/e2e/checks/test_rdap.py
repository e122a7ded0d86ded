# SPDX-License-Identifier: MIT
"""When the registration of a domain ends."""
import datetime
import json
from typing import Any

from kit.api import V1
from kit.checks import Checks
from kit.targets import HOSTILE_RDAP, Registry
from lab import Lab, check, equal, wait_for, write
from needs import needs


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
                **{f"any.{name}": ("internal.registry", "") for name in HOSTILE_RDAP}, "any.nowhere": ("internal.registry", "no registry")}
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
