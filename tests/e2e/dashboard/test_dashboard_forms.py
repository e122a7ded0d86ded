# SPDX-License-Identifier: MIT
"""What forms accept, propose and say, in cases that are easy to get wrong."""
from kit.api import V1
from kit.browser import fill, press
from kit.dashboard import definition, start, visit
from lab import Lab, equal, wait_for
from needs import needs


@needs("browser", seconds=6)
def test_dashboard_other_hosts(lab: Lab) -> None:
    """The option is found as "servers", takes hosts with commas, and can be emptied."""
    c, browser = start(lab)
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    visit(browser, "/monitors/shop/edit")
    fill(browser, "Add an option", "servers")
    browser.wait_text("[role=option]", "Other hosts")
    browser.click("[role=option]")
    fill(browser, "Down when fewer hosts work than", "2")

    def hosts() -> tuple[object, object]:
        stored = definition(c, "shop")
        return stored.get("request", {}).get("other_hosts"), stored.get("expect", {}).get("working_hosts")

    for typed, expected in (("127.0.0.2, 127.0.0.3", (["127.0.0.2", "127.0.0.3"], 2)), ("", (None, None))):
        fill(browser, "Other hosts", typed)
        press(browser, "Save", ".outcome")
        browser.wait_text(".outcome", "Saved.")
        equal(hosts(), expected, f"the hosts after {typed!r}")


@needs("browser", seconds=8)
def test_dashboard_probe_names(lab: Lab) -> None:
    """The second probe of a region gets a free name, and a removed probe leaves no nameless region on a monitor's page."""
    c, browser = start(lab)
    lab.trio(c)
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    first = c.api.items(f"{V1}/probes")[0]
    wait_for(lambda: any(r["probe"] == first["name"] for r in c.api.must("GET", f"{V1}/monitors/shop/results")["items"]), "its result", 60)
    c.api.must("DELETE", f"{V1}/probes/{first['name']}")
    visit(browser, "/monitors/shop")
    browser.wait_run("the regions", "return document.querySelectorAll('table.regions tbody tr').length >= 2")
    equal(browser.run("return document.querySelectorAll('table.regions tbody tr').length"), 2, "the rows of regions")
    visit(browser, "/probes")
    for name in ("lima-1", "lima-2"):
        fill(browser, "Region", "lima")
        browser.wait_text("main form", name)
        press(browser, "Add a probe", "main form")
        browser.wait_run(f"the probe {name}", "return [...document.querySelectorAll('.joining')].some((x) => x.innerText.includes(arguments[0]))", name)
