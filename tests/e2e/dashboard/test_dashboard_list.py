# SPDX-License-Identifier: MIT
"""The lists of monitors and probes in Chromium."""
import os

from kit.api import V1
from kit.browser import Browser, pick, press
from kit.dashboard import ENTER, PICTURES, log_in, look, visit
from kit.importing import GONE
from kit.status_pages import remember
from kit.targets import Registry
from kit.ui_list import act, column, confirm, select, sort_by, wait_order
from lab import Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, Receiver, Site, certificates, server

HOLD_SECOND_REMOVAL = """const real = fetch;
    let n = 0;
    window.fetch = async (url, options) => {
        if (options.method === 'DELETE' && ++n === 2) await new Promise((resolve) => { window.release = resolve; });
        return real(url, options);
    }"""


@needs("browser", "slow")
def test_dashboard_filter(lab: Lab) -> None:
    """The filter finds labels and types; a customer sees shared probes by their regions, without commands."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    lab.monitor(coordinator, "shop", "tcp", "127.0.0.1:9", organization="acme", labels={"tier": "gold"})
    lab.monitor(coordinator, "gate", "ping", "127.0.0.1", organization="acme", labels={"team": "gold"})
    must("POST", f"{V1}/regions", {"name": "attic"})
    lab.secret(must("POST", f"{V1}/probes", {"name": "rack-7", "region": "attic"})["token"])
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    browser, base = Browser(lab), f"http://127.0.0.1:{coordinator.port}"
    browser.open(f"{base}/probes")
    browser.type("#key", key)
    browser.click("form button")
    browser.wait_text(".probes", "attic")
    shown = browser.text("main")
    check("rack-7" not in shown and "quorate" not in shown, f"what a customer reads about probes: {shown}")
    for query, name in (("tier%3Dgold", "shop"), ("ping", "gate")):
        browser.open(f"{base}/?q={query}")
        browser.wait_text("#found", "1 of 2")
        browser.wait_text("[aria-labelledby=found]", name)


@needs("browser", "slow", seconds=40)
def test_dashboard_list(lab: Lab) -> None:
    """The list shows figures, sorts by them, and groups; its address restores the view. A wall screen has room for five outages."""
    coordinator = lab.coordinator().start()
    must, site, registry = coordinator.api.must, Site(lab), Registry(lab)
    ca, cert, key = certificates(lab, days=40)
    port = free_port()
    Nginx(lab, "secure", [server(f"127.0.0.1:{port}", "return 200;", (cert, key))]).start(("127.0.0.1", port))
    registry.register("far.com", 300)
    lab.trio(coordinator, env={"SSL_CERT_FILE": ca})
    must("PUT", f"{V1}/organizations/acme", {"title": "Roadrunner <b>Supplies</b>"})
    blog = lab.monitor(coordinator, "blog", "http", site.url, organization="acme", service="web")
    lab.monitor(coordinator, "portal", "tls", f"127.0.0.1:{port}", organization="acme", service="web")
    lab.monitor(coordinator, "queue", "tcp", "127.0.0.1:9", service="jobs")
    remember(coordinator, blog, [(864000, 20400, 1), (20400, 19800, 3), (19800, 0, 1)])
    must("POST", f"{V1}/monitors", {"name": "domain", "registration": "far.com", "request": {"directory": registry.url + "/dns.json"}})
    for name, state in (("blog", "up"), ("portal", "up"), ("domain", "up"), ("queue", "down")):
        lab.wait_state(coordinator, name, state, 30)
    browser, base = Browser(lab), f"http://127.0.0.1:{coordinator.port}"
    log_in(lab, coordinator, browser)
    wait_order(browser, "domain", "queue", "blog", "portal")  # by organization
    browser.click("select[name=group] option[value='']")
    wait_order(browser, "blog", "domain", "portal", "queue")
    sort_by(browser, "expires")
    wait_order(browser, "portal", "domain", "blog", "queue")
    equal(column(browser, "expires"), ["39 days", "300 days", "–", "–"], "the expiry of a certificate and a domain")
    sort_by(browser, "expires")
    wait_order(browser, "domain", "portal", "blog", "queue")
    equal(browser.run("return location.search"), "?sort=-expires", "the address")
    sort_by(browser, "day")
    wait_order(browser, "blog", "queue", "domain", "portal")
    equal(browser.run("return document.querySelector('.l-day svg').ariaLabel"), "Down for 10 min in the last 24 hours", "the bars in words")
    browser.open(f"{base}/?sort=availability")
    wait_order(browser, "queue", "blog", "domain", "portal")
    equal(column(browser, "availability")[1:], ["99.93 %", "100 %", "100 %"], "the availability")
    browser.click("select[name=group] option[value=service]")
    wait_order(browser, "queue", "blog", "portal", "domain")
    select(browser, "web")
    browser.wait_text(".bulk", "2 selected")
    press(browser, "Maintenance", ".bulk")
    look(browser, "list")
    browser.type("#search", "roadrunner")
    wait_order(browser, "blog", "portal")

    for i in range(4):
        lab.monitor(coordinator, f"Checkout of the shop number {i}", "http", f"http://127.0.0.1:9/a/long/address/of/the/checkout/{i}", organization="acme")
    browser.resize(390, 844)
    browser.open(f"{base}/?q=number")
    browser.wait_text(".monitors", "Checkout of the shop number 3")
    equal(browser.run("""return [...document.querySelectorAll('.monitors .l-name a')]
        .filter((x) => x.scrollWidth > x.clientWidth || x.scrollHeight > x.clientHeight + 1).map((x) => x.textContent)"""), [], "the names that a phone cuts")
    browser.picture(os.path.join(PICTURES, "list-long-names.png"))
    browser.resize(1440, 900)
    browser.open(f"{base}/?wall=1")
    browser.wait_run("five outages", "return document.querySelectorAll('.problems .case').length === 5")
    browser.wait_text(".reach", "Nobody")
    browser.picture(os.path.join(PICTURES, "list-wall.png"))
    bottom = browser.run("return document.querySelector('.problems').getBoundingClientRect().bottom")
    check(bottom <= 900, f"the last outage ends at {bottom} px")


@needs("browser", "slow", seconds=30)
def test_dashboard_bulk(lab: Lab) -> None:
    """Each bulk action changes the selected monitors and no others, and names those that it could not change."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    for name, organization, label in (("a", "acme", "old"), ("b", "nordwind", "old"), ("other", "acme", "zone")):
        lab.monitor(coordinator, name, "tcp", "127.0.0.1:9", organization=organization, labels={"team": "ops", label: "east"})
    must("POST", f"{V1}/monitors", {"name": "domain", "registration": "far.com", "request": {"directory": Registry(lab).url + "/dns.json"}})
    file = write(lab.file("monitors.json"), '{"monitors": [{"name": "filed", "tcp": "127.0.0.1:9"}]}')
    equal(lab.cli(coordinator, "apply", "-f", file, "--source", "infra").returncode, 0, "the exit status of apply")

    def having(member: str, value: object) -> list[str]:
        return sorted(m["name"] for m in coordinator.api.items(f"{V1}/monitors") if m.get(member) == value)

    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text(".first-steps", "probe")  # they arrive later, and move the list
    select(browser, "a", "b")
    act(browser, "Pause", {"Duration": "90m"}, "2 of 2")  # as for one monitor: any duration, and no reason
    equal(having("state", "paused"), ["a", "b"], "what is paused")
    must("POST", f"{V1}/monitors/a/pause", {"reason": "move"})
    select(browser, "a", "b")
    act(browser, "Pause", {"Reason": "move"}, "2 of 2")
    check("until" not in must("GET", f"{V1}/monitors/a")["pause"], "a bulk pause shortens none")
    must("POST", f"{V1}/monitors/b/pause", {"reason": GONE})
    select(browser, "a", "b")
    act(browser, "Resume", {}, "2 of 2")
    browser.wait_text(".bulk li", "b: Stays paused")
    equal(having("state", "paused"), ["b"], "a bulk resume keeps the pause of discovery")
    must("POST", f"{V1}/monitors/b/resume")
    equal(having("state", "paused"), [], "what is paused")
    select(browser, "a", "b")
    act(browser, "Mute", {"Reason": "move"}, "2 of 2")
    equal([name for name in ("a", "b", "other") if coordinator.explain(name).get("mute")], ["a", "b"], "what is muted")
    select(browser, "a", "b")
    act(browser, "Maintenance", {"Reason": "move"}, "2 of 2")
    wait_for(lambda: having("state", "maintenance") == ["a", "b"], "the maintenance")
    select(browser, "a", "b")
    press(browser, "Label", ".bulk")
    pick(browser, "Set labels", "zone=east")
    browser.type(".bulk [role=combobox]", "tier=gold" + ENTER)
    pick(browser, "Remove labels", "old")
    browser.click(".bulk [role=combobox]")
    look(browser, "list-labels")
    confirm(browser, "Label", "2 of 2")
    equal(having("labels", {"team": "ops", "zone": "east", "tier": "gold"}), ["a", "b"], "what has the kept, the picked and the new label")

    select(browser, "a", "b")
    press(browser, "Service", ".bulk")
    browser.type(".bulk [role=combobox]", "checkout" + ENTER)
    look(browser, "list-service")
    confirm(browser, "Service", "2 of 2")
    equal(having("service", "checkout"), ["a", "b"], "what has the new service")
    select(browser, "b")
    act(browser, "Service", {}, "1 of 1")
    equal(having("service", "checkout"), ["a"], "what keeps the service")

    select(browser, "a", "domain", "filed")
    act(browser, "Interval", {"Interval": "5m"}, "1 of 3 done. 2 failed")
    equal(having("interval", "5m"), ["a"], "what has the new interval")
    for words in ("too often for a registry", "filed: skipped, because it comes from infra", "2 selected"):
        browser.wait_text(".bulk", words)
    check(all("422" in message for message in browser.messages()), "the browser complains only of the refusal")
    look(browser, "list-failures")

    select(browser, "all monitors of the list")
    visit(browser, "/?q=tier%3Dgold")
    browser.wait_text(".bulk", "2 selected")
    press(browser, "Clear selection", ".bulk")
    visit(browser, "/")
    browser.wait_text(".monitors", "filed")
    equal(browser.run("return document.querySelectorAll('.monitors :checked').length"), 0, "what stays selected of the hidden monitors")

    select(browser, "all monitors of the list")
    browser.type("#search", "tier=gold")
    wait_order(browser, "a", "b")
    browser.run(HOLD_SECOND_REMOVAL)
    press(browser, "Remove", ".bulk")
    browser.click(".bulk button.main")
    browser.wait_text(".bulk [aria-busy=true]", "1 of 2")
    browser.wait_run("the second removal", "window.release?.(); return Boolean(window.release)")
    browser.wait_text(".bulk [aria-busy=false]", "2 of 2")
    equal(sorted(m["name"] for m in coordinator.api.items(f"{V1}/monitors")), ["domain", "filed", "other"], "what the filter has hidden")

    # In the order of the list, each parent comes before its dependent. The dependent of p9 is not selected.
    chain = [{"name": f"p{i}", "tcp": "127.0.0.1:9", "service": "chain", "parents": [f"p{i - 1}"] if 0 < i < 9 else []} for i in (0, 1, 2, 3, 4, 9)]
    must("POST", f"{V1}/apply", {"monitors": [*chain, {"name": "kept", "tcp": "127.0.0.1:9", "parents": ["p9"]}]})
    must("POST", f"{V1}/objectives", {"name": "chain", "monitors": ["p4"], "target": "99%"})
    browser.open(f"http://127.0.0.1:{coordinator.port}/?sort=name&group=service")
    select(browser, "chain")
    act(browser, "Remove", {}, "5 of 6 done. 1 failed")
    browser.wait_text(".bulk li", "The monitor 'p9' is used by the monitor 'kept'.")
    browser.wait_text(".bulk", "objective 'chain' lists this monitor")
    equal(having("service", "chain"), ["p9"], "what is left of the chain")
    check(all("422" in message for message in browser.messages()), "the browser complains only of the refusals")


@needs("browser", seconds=30)
def test_dashboard_reach(lab: Lab) -> None:
    """Every page warns while nobody would be notified or a channel fails; a customer reads only about its own monitors and channels."""
    coordinator = lab.coordinator().start()
    must, hook = coordinator.api.must, Receiver(lab)
    lab.trio(coordinator)
    for organization in ("acme", "nordwind"):
        lab.monitor(coordinator, organization, "tcp", f"127.0.0.1:{coordinator.port}", organization=organization)
    browser, base = Browser(lab), f"http://127.0.0.1:{coordinator.port}"
    log_in(lab, coordinator, browser)
    browser.wait_text(".reach", "there is no channel")
    equal(browser.text(".reach a[href='/settings/contacts']"), "Add people", "the link to the people")
    hook.answer = 500
    must("PUT", f"{V1}/secrets/acme%2Fhook", {"value": hook.url})
    must("PUT", f"{V1}/receivers/acme", {"channels": [{"name": "hook", "webhook": {"secret": "acme/hook"}}]})
    browser.click("nav a[href='/alerts']")
    browser.wait_text(".reach", "an outage of 1 monitor (nordwind)")
    lab.monitor(coordinator, "closed", "tcp", "127.0.0.1:9", organization="acme")
    browser.wait_text(".reach", "Channel acme/hook has been failing", 60)
    browser.click(".reach a")
    browser.wait_run("the page of the channels", "return location.pathname === '/settings/channels'")

    for organization, own, foreign in (("nordwind", "Nobody", "acme"), ("acme", "Channel hook", "Nobody")):
        key = lab.secret(must("POST", f"{V1}/keys", {"name": organization, "organization": organization})["secret"])
        browser.debug("Network.clearBrowserCookies")
        browser.open(f"{base}/")
        browser.type("#key", key + ENTER)
        browser.wait_text(".reach", own)
        check(foreign not in browser.text(".reach"), f"the bar of {organization}: {browser.text('.reach')}")
        equal(browser.run("return document.querySelectorAll('.monitors input').length"), 0, "check boxes for a viewer")
    coordinator.api.key = key
    said = lab.cli(coordinator, "status").stdout
    check("acme/hook: cannot deliver" in said and "nordwind" not in said, f"quorate status for a customer: {said}")
