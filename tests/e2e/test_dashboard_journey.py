# SPDX-License-Identifier: MIT
"""A team runs quorate from the dashboard alone."""
import json
import socket

from browser import Browser, press
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from oidc import Provider, log_in_with_provider
from peers import Receiver, Site
from test_dashboard import log_in, look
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

    with socket.socket(socket.AF_UNIX) as unused:  # enough for probes to accept browser monitors
        unused.bind(lab.file("browser.socket"))
    browser.click(".first-steps a[href='/probes']")
    for region in ("tokyo", "frankfurt", "virginia"):
        add_probe(lab, browser, region, programs="[{name: check_disk, command: [/bin/true]}]", browser_socket=lab.file("browser.socket"))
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


@needs("browser", seconds=40)
def test_dashboard_lists(lab: Lab) -> None:
    """The lists that no other test shows to axe keep a user's markup as text."""
    c, markup = lab.coordinator().start(), "<img src=x onerror=alert(1)>"
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": markup})
    must("POST", f"{V1}/regions", {"name": "tokyo", "title": markup})
    must("PUT", f"{V1}/secrets/acme%2Ftoken", {"value": lab.secret("a value of the test")})
    monitor = must("POST", f"{V1}/monitors", {"name": markup, "organization": "acme", "tcp": "127.0.0.1:9"})["id"]
    must("POST", f"{V1}/shared-graphs", {"monitor": monitor})
    must("POST", f"{V1}/seals", {"organization": "acme", "month": "2020-01", "note": markup})
    browser = Browser(lab)
    log_in(lab, c, browser)
    for path, words in (("/settings/organizations", markup), ("/settings/regions", markup), ("/settings/secrets", "acme/token"),
                        ("/settings/shared-graphs", markup), ("/settings/log", markup), ("/reports/seals", markup)):
        visit(browser, path)
        browser.wait_text("main", words, 60)
        look(browser, path.rpartition("/")[2])
