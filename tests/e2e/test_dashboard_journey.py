# SPDX-License-Identifier: MIT
"""A team runs quorate from the dashboard alone."""
import json

from browser import Browser, press
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from oidc import Provider, log_in_with_provider
from peers import Receiver, Site
from ui_editor import create_each_type, create_monitor, visit
from ui_history import show_graph
from ui_notifications import create_channel, create_rota, create_route
from ui_probes import add_probe, create_slo
from ui_statuspages import add_status_page

V1 = "/api/v1"


@needs("browser", "oidc", seconds=90)
def test_dashboard_journey(lab: Lab) -> None:
    """From an empty coordinator to an acknowledged outage and its graph. The only commands are the lines that join the probes."""
    provider, hook, site, door = Provider(lab), Receiver(lab), Site(lab), f"127.0.0.1:{free_port()}"
    c = provider.coordinator(url=f"https://{door}", door={"listen": door, "addresses": [door]},
                             receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port]}).start()
    browser = Browser(lab)
    browser.open(c.conf["url"] + "/")
    log_in_with_provider(browser, "alice")

    browser.click(".first-steps a[href='/probes']")
    for region in ("tokyo", "frankfurt", "virginia"):
        add_probe(lab, browser, region, programs="[{name: check_disk, command: [/bin/true]}]")
    created = create_each_type(browser)
    types = c.api.must("GET", f"{V1}/openapi.json")["components"]["schemas"]["monitor"]["properties"]["type"]["enum"]
    equal(sorted(created), sorted(types), "the types of the monitors that were created")
    shop = create_monitor(browser, "http", "shop", site.url, {"Interval": "10s"})
    create_channel(browser, "ops", hook.url, hook.secret)
    create_rota(browser, "weekly", "ops")
    create_route(browser, "everything", "weekly")
    create_slo(browser, "sites", "99.9%")
    add_status_page(browser, "public", "Shop", "shop")
    lab.wait_state(c, shop, "up", 60)

    site.down()

    def link() -> str | None:
        alerts = (json.loads(d.body).get("data", {}) for d in list(hook.deliveries) if b'"alert.opened"' in d.body)
        return next((a["url"] for a in alerts if a["kind"] == "down" and a["monitor"]["name"] == "shop"), None)

    browser.open(wait_for(link, "the message about the outage", 120))
    browser.wait_text("h1", "shop", 60)
    press(browser, "Acknowledge")
    browser.wait_text(".timeline", "Acknowledged by alice", 60)
    browser.click(f"main a[href^='/monitors/{shop}']")
    legend = show_graph(browser, 7)
    check(all(region in legend for region in ("tokyo", "frankfurt", "virginia")), f"the regions in the graph of a week: {legend!r}")
    visit(browser, "/s/public")
    browser.wait_text("body", "Shop", 60)
    equal(hook.problems, [], "wrong signatures")
