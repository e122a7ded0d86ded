# SPDX-License-Identifier: MIT
"""A status page says what visitors notice: no maintenance hides an older outage, and no warning for operators is shown."""
import time
import xml.etree.ElementTree as ElementTree

from kit.api import V1
from kit.status_pages import ATOM, headline, page, set_up, visit
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site


def publish(c: Coordinator, **services: str) -> None:
    """A changed page reads the ledgers again."""
    components = [{"name": name, "services": [service]} for name, service in services.items()]
    c.api.must("PUT", f"{V1}/status-pages/acme", {"organization": "acme", "title": f"ACME {time.monotonic()}", "components": components})


def states(c: Coordinator) -> list[str]:
    return [one["state"] for one in visit(c, "/s/acme/status.json").json["components"]]


def feed(c: Coordinator) -> dict[str, str]:
    entries = ElementTree.fromstring(visit(c, "/s/acme/feed.atom").body).iter(f"{ATOM}entry")
    return {entry.findtext(f"{ATOM}title", ""): entry.findtext(f"{ATOM}content", "") for entry in entries}


def ledger(c: Coordinator, monitor: str) -> list[str]:
    return [span["state"] for span in c.api.items(f"{V1}/monitors/{monitor}/ledger") if span["state"] != "not_watched"]


@needs("virtual")
def test_outage_before_maintenance(lab: Lab) -> None:
    """With and without an alert, an outage lasts into a window until the site works; a failure that begins within it is maintenance."""
    c, site = set_up(lab)
    shop = c.api.must("GET", f"{V1}/monitors/acme%2Ffront-7.internal")["id"]
    other = Site(lab, "other")
    late = lab.monitor(c, "late", "http", site.url, organization="acme", service="late", alert={"after": "30m"})
    inside = lab.monitor(c, "inside", "http", other.url, organization="acme", service="inside")
    for monitor in (late, inside):
        lab.wait_state(c, monitor, "up")
    wait_for(lambda: all(ledger(c, m) == ["up"] for m in (shop, late, inside)), "the start of the ledgers", 30)
    site.down()
    wait_for(lambda: c.alerts(kind="down") and ledger(c, late) == ["up", "down"], "the outage", 60)
    window = c.api.must("POST", f"{V1}/maintenances", {"organization": "acme", "for": "1h", "announce": "We <move>."})
    other.down()
    wait_for(lambda: (c.explain(inside)["maintenance"] or {}).get("finds") == "down", "the failure within the window", 60)
    wait_for(lambda: ledger(c, inside) == ["up", "maintenance"], "the window in the ledger", 30)
    equal([ledger(c, shop), ledger(c, late)], [["up", "down"]] * 2, "the ledgers of the older outages")
    publish(c, Shop="shop", Late="late", Inside="inside")
    equal(states(c), ["down", "down", "maintenance"], "the components")
    equal(headline(page(c, "acme")), "Outage: Shop and Late", "the headline")
    entries = feed(c)
    equal([text for title, text in entries.items() if title.startswith("Maintenance: ")], ["We <move>."], "the announcement in the feed")
    equal({title for title in entries if "outage" in title.lower()}, {"Outage: Shop", "Outage: Late"}, "the outages in the feed")

    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    c.api.must("POST", f"{V1}/exclusions", {"monitors": [late], "from": now, "for": "1h", "reason": "agreed with the customer"})
    wait_for(lambda: states(c) == ["down", "maintenance", "maintenance"], "the exclusion on the page", 30)

    c.kill()
    c.start()
    equal(states(c)[0], "down", "the outage after a restart")
    wait_for(lambda: ledger(c, shop)[-1] == "down" and (c.explain(shop)["maintenance"] or {}).get("finds") == "down", "the outage, measured again", 60)
    wait_for(lambda: len(ledger(c, late)) > 2 and ledger(c, late)[-1] == "down", "the outage without an alert, after a restart", 60)
    check("maintenance" not in ledger(c, shop), f"no second of it is maintenance: {ledger(c, shop)}")
    report = {i["name"]: i["seconds"] for i in c.api.items(f"{V1}/reports/availability")}
    equal((report["front-7.internal"]["maintenance"], report["inside"]["down"]), (0, 0), "the report")
    check(not any("Resolved" in title for title in feed(c)), f"no recovery in the feed: {feed(c)}")
    c.api.must("POST", f"{V1}/monitors/{shop}/pause")
    wait_for(lambda: ledger(c, shop)[-1] == "paused", "the pause, which closes the alert", 30)
    c.api.must("POST", f"{V1}/monitors/{shop}/resume")
    wait_for(lambda: ledger(c, shop)[-1] == "down", "the outage after a pause", 60)

    site.up()
    wait_for(lambda: ledger(c, shop)[-1] == "maintenance", "the recovery", 60)
    publish(c, Shop="shop")
    wait_for(lambda: any(title.startswith("Resolved: outage affecting Shop (") for title in feed(c)), "the recovery in the feed", 30)
    site.down()
    wait_for(lambda: c.explain(shop)["maintenance"]["finds"] == "down", "a new failure within the window", 60)
    publish(c, Shop="shop")
    equal(states(c), ["maintenance"], "the new failure")

    publish(c, Inside="inside")
    ended = time.time()
    c.api.must("DELETE", f"{V1}/maintenances/{window['id']}")
    wait_for(lambda: states(c) == ["down"], "the failure that outlasts the window", 30)
    down_s = visit(c, "/s/acme/status.json").json["components"][0]["days"][-1]["down_s"]
    check(down_s <= time.time() - ended + 2, f"today's outage begins with the end of the window: {down_s} s")


@needs(seconds=20)
def test_status_page_warnings(lab: Lab) -> None:
    """Of two degraded monitors only the slow one is shown as such, also beside a paused one."""
    c, _ = set_up(lab)
    site = Site(lab, "numbers", rules="location /queue { return 200 '{\"n\": 7}'; } "
                f"location /slow {{ limit_rate 2k; return 200 '{'x' * 3000}'; }} ")
    value = lab.monitor(c, "value", "http", site.url + "queue", organization="acme", service="value",
                        expect={"value": {"json": "/n", "above": {"warning": 5}}})
    slow = lab.monitor(c, "slow", "http", site.url + "slow", organization="acme", service="slow", interval="5s", timeout="4s",
                       expect={"response_time": {"warning": "100ms"}})
    paused = lab.monitor(c, "paused", "http", site.url, organization="acme", service="slow")
    c.api.must("POST", f"{V1}/monitors/{paused}/pause")
    for monitor in (value, slow):
        lab.wait_state(c, monitor, "degraded", 60)
    wait_for(lambda: c.alerts(kind="slow") and c.alerts(kind="value"), "both alerts", 60)
    publish(c, Shop="shop", Value="value", Slow="slow", Old="none")
    equal(states(c), ["works", "works", "slow", "not_watched"], "the components")
    equal(headline(page(c, "acme")), "Degraded performance: Slow", "the headline")
    publish(c, Value="value", Old="none")
    equal((headline(page(c, "acme")), visit(c, "/s/acme/status.json").json["state"]), ("All monitored systems operational", "works"), "the page")
