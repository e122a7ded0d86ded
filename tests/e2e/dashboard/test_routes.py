# SPDX-License-Identifier: MIT
"""Routes and groups of an organization are written in the dashboard."""
from typing import Any

from kit.api import V1
from kit.browser import Browser, choose, fill, open_details, pick, press, remove_row
from kit.dashboard import log_in, look
from kit.ui_notifications import open_settings, save_route
from lab import Lab, check, equal, wait_for
from needs import needs


@needs("browser", "slow", seconds=60)
def test_routes_written(lab: Lab) -> None:
    """Routes are written as sentences, and keep their other options. A removal names its consequences, and a route of a file is read-only."""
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
    browser.wait_text(".route", "Alerts that match no other route", 60)

    def stored() -> dict[str, Any]:
        return dict(must("GET", f"{V1}/receivers/default"))

    press(browser, "New group")
    fill(browser, "Name", "Night team")
    pick(browser, "Members", "chat", "phone")
    press(browser, "Save")
    browser.wait_text("[aria-labelledby=groups]", "chat, phone", 60)
    equal(stored()["groups"], [{"name": "night-team", "title": "Night team", "members": ["chat", "phone"]}], "the group")
    browser.wait_text("main", "No route leads to phone", 60)

    # A change of the sentence keeps the option that it does not show, and that option is named.
    browser.wait_text(".route-summary", "Acknowledgement links for customers: on", 60)
    pick(browser, "Notify", "phone")
    save_route(browser)
    rest, = stored()["routes"]
    equal((rest["to"], rest["customer_links"], rest["default"]), (["chat", "phone"], True, True), "the changed route")

    must("PUT", f"{V1}/receivers/default", {**stored(), "routes": []})
    open_settings(browser, "channels")
    browser.wait_text("h1", "Channels")
    open_settings(browser, "routes")
    browser.wait_text("main", "Every alert goes to chat, phone.", 60)
    pick(browser, "Notify", "chat")
    pick(browser, "Services and labels", "tier=gold")
    press(browser, "Add an escalation")
    press(browser, "Save")
    browser.wait_run("the mistake in the step", "return document.activeElement.labels?.[0].textContent === 'Escalation 1'")
    pick(browser, "Escalation 1", "Night team")
    open_details(browser, "Name and options")
    fill(browser, "Name", "Shop")
    browser.wait_text("[aria-labelledby=told]", "phone · after 10 min", 60)
    browser.messages()  # it has noted each refusal
    look(browser, "route")
    save_route(browser)
    shop, = stored()["routes"]
    equal([shop[key] for key in ("name", "title", "labels", "to", "then")],
          ["shop", "Shop", {"tier": "gold"}, ["chat"], [{"after": "10m", "to": ["night-team"]}]], "the route")

    path = lab.file("routes.yml")
    with open(path, "w") as f:
        f.write("routes:\n  - {name: nights, to: [chat], every: [day], at: '18:00', for: 15h, zone: Asia/Tokyo}\n")
    equal(lab.cli(coordinator, "apply", "-f", path, "--source", "git").returncode, 0, "the exit status of apply")
    choose(browser, "Remove", ".route")
    browser.wait_text("dialog", "phone gets no more alerts.", 60)
    press(browser, "Cancel", "dialog")
    remove_row(browser, "main", "Night team")
    browser.wait_text(".route:has(.callout)", "comes from the file source “git”", 60)
    browser.wait_text(".route:has(.callout) .next-run", "(Asia/Tokyo)", 60)
    check(not browser.run("return document.querySelector('.route:has(.callout) :is(input, button)')"), "a route of a file has controls")
    equal((stored()["groups"], [r.get("then", []) for r in stored()["routes"]]), ([], [[], []]), "the groups and the steps after the removal")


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
    pick(browser, "Notify", "oncall (Email)", "Yuki Mori (Email)")
    open_details(browser, "Name and options")
    open_details(browser, "Match alerts by")
    pick(browser, "Organizations", "All organizations")
    save_route(browser)
    browser.wait_text(".route.unchanged .route-summary", "All organizations", 60)
    route = c.api.must("GET", f"{V1}/receivers/default")["routes"][0]
    equal((route["to"], route["organizations"]), (["oncall.email", "yuki.email"], ["all"]), "the route")


@needs("browser", "slow", seconds=30)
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
    pick(browser, "Notify", "oncall")
    open_details(browser, "Name and options")
    open_details(browser, "Match alerts by")
    fill(browser, "Reasons", "dns.timout")
    press(browser, "Save", routes)
    browser.wait_text(routes, "did you mean 'dns.timeout'?", 60)
    fill(browser, "Reasons", "dns.*\ntls.expired")
    fill(browser, "Reason", "dns.timeout")
    wait_for(lambda: "mai · " in browser.text(f"{routes} [aria-labelledby=told]"), "who would be notified", 60)
    browser.messages()  # it has noted each refusal
    save_route(browser, "1 monitor will notify nobody: shop.")
    browser.wait_text(".route.unchanged", "dns.*, tls.expired", 60)
    equal(must("GET", f"{V1}/receivers/default")["routes"][0]["reasons"], ["dns.*", "tls.expired"], "the reasons")
