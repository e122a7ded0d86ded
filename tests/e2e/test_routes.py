# SPDX-License-Identifier: MIT
"""Routes and groups of an organization are written in the dashboard."""
from typing import Any

from browser import Browser, fill, open_details, pick, press, remove_row
from lab import Lab, check, equal, wait_for
from needs import needs
from test_dashboard import log_in, look
from ui_notifications import open_settings

V1 = "/api/v1"


@needs("browser", seconds=60)
def test_routes_written(lab: Lab) -> None:
    """A route is made, and shows who would be told by it; its mistakes stand at their fields; routes change places, and are removed."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    for name in ("chat", "phone"):
        must("PUT", f"{V1}/secrets/{name}", {"value": lab.secret(f"https://192.0.2.1/{name}/invented")})
    channels = [{"name": name, "webhook": {"secret": name}} for name in ("chat", "phone")]
    must("PUT", f"{V1}/receivers/default", {"channels": channels, "routes": [{"name": "rest", "default": True, "to": ["chat"], "customer_links": True}]})
    lab.monitor(coordinator, "shop front", "tcp", "127.0.0.1:9", service="shop", labels={"tier": "gold"})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("main", "shop front", 60)
    open_settings(browser, "routes")
    routes = "main"
    browser.wait_text(routes, "alerts that match no other route", 60)

    def stored() -> dict[str, Any]:
        return dict(must("GET", f"{V1}/receivers/default"))

    press(browser, "New group", routes)
    fill(browser, "Name", "team")
    pick(browser, "Members", "chat", "phone")
    press(browser, "Save", routes)
    browser.wait_text(routes, "chat, phone", 60)
    equal(stored()["groups"], [{"name": "team", "members": ["chat", "phone"]}], "the group")

    press(browser, "New route", routes)
    fill(browser, "Name", "rest")
    pick(browser, "Notify", "chat")
    open_details(browser, "Match alerts by")
    pick(browser, "Labels", "tier=gold")
    press(browser, "Save", routes)
    at = """return [...document.querySelectorAll('.field')].filter((x) => x.querySelector('.t-down')).map((x) => x.querySelector('label, legend').textContent)"""
    wait_for(lambda: browser.run(at) == ["Name"], "the mistake in the name", 60)
    fill(browser, "Name", "shop")
    press(browser, "Add step")
    browser.type(".nested .nested input[type=text]", "10m")
    pick(browser, "Escalate to", "team")
    wait_for(lambda: "phone · after 10 min" in browser.text(f"{routes} [aria-labelledby=told]"), "who would be told", 60)
    browser.messages()  # it has noted each refusal
    look(browser, "route")
    press(browser, "Save", routes)
    browser.wait_text(routes, "chat · after 10 min: team", 60)
    rest, shop = stored()["routes"]
    equal((shop["labels"], shop["to"], shop["then"]), ({"tier": "gold"}, ["chat"], [{"after": "10m", "to": ["team"]}]), "the route")
    check(rest["customer_links"], "what the form does not show stays")

    browser.click(f"{routes} button[aria-label='Move shop up']")
    wait_for(lambda: [r["name"] for r in stored()["routes"]] == ["shop", "rest"], "the new order", 60)
    browser.wait_text(f"{routes} tbody tr", "shop", 60)  # the page has the new revision, without which a change is refused
    remove_row(browser, routes, "team")
    browser.wait_text(routes, "no group 'team'", 60)
    equal(len(stored()["groups"]), 1, "groups, of which a route needs one")


@needs("browser", seconds=30)
def test_routes_for_customers(lab: Lab) -> None:
    """The pickers of a route offer the ways of people and rotas, and all organizations."""
    c = lab.coordinator().start()
    c.api.must("PUT", f"{V1}/receivers/default", {
        "senders": [{"name": "email", "server": "localhost", "from": "quorate@example.test"}],
        "people": [{"name": "yuki", "title": "Yuki Mori", "email": "yuki@example.test"}],
        "rotas": [{"name": "oncall", "members": ["yuki"], "from": "2026-01-05"}]})
    lab.monitor(c, "shop front", "tcp", "127.0.0.1:9")
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text("main", "shop front", 60)
    open_settings(browser, "routes")
    press(browser, "New route", "main")
    fill(browser, "Name", "customers")
    pick(browser, "Notify", "oncall (Email)", "Yuki Mori (Email)")
    open_details(browser, "Match alerts by")
    pick(browser, "Organizations", "All organizations")
    press(browser, "Save", "main")
    browser.wait_text("main tbody", "All organizations", 60)
    route = c.api.must("GET", f"{V1}/receivers/default")["routes"][0]
    equal((route["to"], route["organizations"]), (["oncall.email", "yuki.email"], ["all"]), "the route")


@needs("browser", seconds=30)
def test_routes_reasons_and_take_overs(lab: Lab) -> None:
    """A route selects by reasons, and a mistyped one is refused with the nearest. The recipients include who has taken over."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("PUT", f"{V1}/secrets/hook", {"value": lab.secret("https://hook.invalid/invented")})
    must("PUT", f"{V1}/receivers/default", {"channels": [{"name": name, "webhook": {"secret": "hook"}} for name in ("yuki", "mai")],
                                            "rotas": [{"name": "oncall", "members": ["yuki"], "from": "2026-01-05"}]})
    must("POST", f"{V1}/rotas/oncall/exceptions", {"who": "mai", "for": "12h"})
    lab.monitor(coordinator, "shop", "tcp", "127.0.0.1:9")
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("main", "shop", 60)
    open_settings(browser, "routes")
    routes = "main"
    press(browser, "New route", routes)
    fill(browser, "Name", "names")
    pick(browser, "Notify", "oncall")
    open_details(browser, "Match alerts by")
    fill(browser, "Reasons", "dns.timout")
    press(browser, "Save", routes)
    browser.wait_text(routes, "did you mean 'dns.timeout'?", 60)
    fill(browser, "Reasons", "dns.*\ntls.expired")
    fill(browser, "Reason", "dns.timeout")
    wait_for(lambda: "mai · " in browser.text(f"{routes} [aria-labelledby=told]"), "who would be notified", 60)
    browser.messages()  # it has noted each refusal
    press(browser, "Save", routes)
    browser.wait_text(routes, "dns.* · tls.expired", 60)
    equal(must("GET", f"{V1}/receivers/default")["routes"][0]["reasons"], ["dns.*", "tls.expired"], "the reasons")
