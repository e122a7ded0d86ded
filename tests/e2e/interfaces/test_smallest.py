# SPDX-License-Identifier: MIT
"""What the owner of an installation with one probe reads: local times, names, and nothing about votes."""
import json
import re

from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.providers import Mock
from kit.ui_editor import visit
from kit.ui_history import drawn_s
from kit.ui_notifications import save
from lab import Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Site

JARGON = re.compile(r".*(quorum|seat|\bvot|undetermined|seen from|1 of 1 re|\broute).*", re.IGNORECASE)


@needs()
def test_maintenance_zone(lab: Lab) -> None:
    """A recurring window gets the local zone by every way, and keeps it."""
    c = lab.coordinator().start()
    for name, zone in (("default", "Asia/Tokyo"), ("acme", "Europe/Berlin"), ("bare", "")):
        c.api.must("POST", f"{V1}/organizations", {"name": name, "time_zone": zone})
    c.api.must("POST", f"{V1}/monitors", {"name": "db", "tcp": "db.example.net:5432", "service": "db"})
    nightly = ("--service", "nas", "--every", "day", "--at", "02:00", "--for", "1h")
    window = {"services": ["nas"], "every": ["day"], "at": "02:00", "for": "1h"}

    def zones() -> list[str]:
        return [m["zone"] for m in c.api.items(f"{V1}/maintenances")]

    def apply(**lists: object) -> None:
        done = lab.cli(c, "apply", "-f", write(lab.file("nightly.yml"), json.dumps(lists)))
        equal(done.returncode, 0, f"apply: {done.stderr}")

    def clear() -> None:
        for m in c.api.items(f"{V1}/maintenances"):
            c.api.must("DELETE", f"{V1}/maintenances/{m['id']}")

    for more, given, zone in (((), {}, "Asia/Tokyo"), (("--org", "acme"), {"organization": "acme"}, "Europe/Berlin"),
                              (("--org", "bare"), {"organization": "bare"}, "Asia/Tokyo"), (("--zone", "UTC"), {"zone": "UTC"}, "UTC")):
        apply(maintenances=[window | given])
        lab.cli(c, "maintenance", "add", *nightly, *more)
        c.api.must("POST", f"{V1}/maintenances", window | given)
        equal(zones(), [zone] * 3, f"the zones by file, command line and API, with {given}")
        clear()

    apply(maintenances=[window | {"zone": "UTC"}])
    apply(maintenances=[window | {"for": "2h"}])
    c.api.must("PUT", f"{V1}/maintenances/{c.api.items(f'{V1}/maintenances')[0]['id']}", window | {"organization": "default"})
    equal(zones(), ["UTC"], "the zone after updates that omit it")
    clear()

    apply(organizations=[{"name": "new", "time_zone": "America/Lima"}], maintenances=[window | {"organization": "new"}])
    once = c.api.must("POST", f"{V1}/maintenances", {"services": ["db"], "for": "1h"})
    c.api.must("PUT", f"{V1}/maintenances/{once['id']}", window)
    equal(sorted(zones()), ["America/Lima", "Asia/Tokyo"], "the zones of an organization in the same file, and of a window that begins to recur")


@needs()
def test_organization_zone(lab: Lab) -> None:
    """A new organization gets the zone of `default` by every way, and no update, registration or export moves a schedule."""
    c, other = lab.coordinator().start(), lab.coordinator(name="other").start()

    def zones(of: Coordinator = c) -> dict[str, str | None]:
        return {o["name"]: o.get("time_zone") for o in of.api.items(f"{V1}/organizations")}

    def run(*words: str, at: Coordinator = c, text: str = "") -> str:
        done = lab.cli(at, *words, input=text)
        equal(done.returncode, 0, f"{words}: {done.stderr}")
        return str(done.stdout)

    c.api.must("POST", f"{V1}/monitors", {"name": "backup", "organization": "older", "heartbeat": "30 3 * * *"})
    run("apply", "-f", "-", text="organizations: [{name: file}, {name: older}, {name: default, time_zone: Asia/Tokyo}]")
    run("org", "add", "command")
    c.api.must("POST", f"{V1}/organizations", {"name": "api"})
    run("org", "add", "removed")
    run("org", "set", "removed", "--zone", "")
    expected = dict.fromkeys(("api", "command", "default", "file"), "Asia/Tokyo") | {"older": None, "removed": None}
    equal(zones(), expected, "the zones")
    run("apply", "-f", "-", text="organizations: [{name: default, language: ja}, {name: removed, language: ja}]")
    c.api.must("PUT", f"{V1}/organizations/api", {"title": "API"})
    equal(zones(), expected, "the zones after updates that omit them")
    for at in c, other:
        run("apply", "-f", "-", at=at, text=run("export", "--all"))
        equal(zones(at), expected, "the zones after an export")


@needs()
def test_first_key_removed(lab: Lab) -> None:
    """Only the removal of the key in admin.key gives a warning."""
    c = lab.coordinator().start()
    for name in ("old", "anna"):
        c.api.key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": name, "role": "admin"})["secret"])
    equal(["admin.key" in lab.cli(c, "key", "remove", name).stderr for name in ("old", "first admin")], [False, True], "the warnings")


@needs("browser", "slow", seconds=60)
def test_dashboard_one_probe(lab: Lab) -> None:
    """No page or message mentions votes. Customers are named by their titles, and the first key is not removed unawares."""
    site, chat = Site(lab), Mock(lab)
    chat.got["slack"] = []
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port]}).start()
    c.api.key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "Anna", "role": "admin"})["secret"])
    c.api.must("POST", f"{V1}/organizations", {"name": "default", "time_zone": "Asia/Tokyo"})
    lab.regions(c, ["local"])
    probe = lab.probe(c, "local-1", "local").start()
    lab.wait_connected(c, probe)
    nas = lab.monitor(c, "nas", "http", Site(lab, "nas").url, quorum={"undetermined_after": "5s"})
    browser = Browser(lab)
    log_in(lab, c, browser)

    def read(path: str, words: str, picture: str = "") -> None:
        visit(browser, path)
        browser.wait_text("main", words, 60)
        if picture:
            look(browser, f"one-probe-{picture}")
        equal([found[0] for found in JARGON.finditer(browser.text("main"))], [], f"the jargon of {path}")

    read("/notifications", "Add a channel, and it gets every alert", "channel")
    browser.click(".page-header a[href*='list=channels']")
    fill(browser, "Name", "チャット")
    fill(browser, "Identifier", "chat")
    fill(browser, "Webhook URL", f"{chat.url}/slack/hook")
    save(browser)
    read("/notifications", "Every alert goes to チャット")
    read("/probes", "1 probe is active")
    read(f"/monitors/{nas}", "The last check succeeded")
    check(wait_for(lambda: drawn_s(browser), "the graph") < 3600, "the graph begins long before the first result")

    visit(browser, "/settings/maintenance?new=1")
    browser.wait_run("the days", "for (const x of document.querySelectorAll('main details')) x.open = true; return !!document.querySelector('details [type=checkbox]')")
    browser.click("details [type=checkbox]")
    browser.wait_run("the default zone of a recurring maintenance", "return !!document.querySelector('main [placeholder*=\"Asia/Tokyo\"]')")
    browser.click("main form .outcome a")

    visit(browser, "/settings/people")
    press(browser, "Remove", row="first admin")
    browser.wait_text("dialog", "The command line on the server uses this key")
    look(browser, "one-probe-key")

    visit(browser, "/settings/organizations?new=1")
    fill(browser, "Name", "椿電機")
    fill(browser, "Identifier", "tsubaki")
    look(browser, "one-probe-customer")
    save(browser, "Create")
    c.api.must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME Ltd."})
    stored = c.api.must("GET", f"{V1}/receivers/default")
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": stored["channels"], "routes": [{"name": "all", "organizations": ["all"], "to": ["chat"]}]})
    sites = [lab.monitor(c, "website", "http", site.url, organization=name) for name in ("tsubaki", "acme")]
    for monitor in sites:
        lab.wait_state(c, monitor, "up")
    site.down()
    wait_for(lambda: len(c.alerts(kind="down")) == 2, "the outages", 60)
    read("/", "website of 椿電機", "overview")
    browser.wait_text(".more-regions", "two more regions")
    read(f"/alerts/{c.alerts(kind='down')[0]['case']}", "Result when the alert opened", "alert")

    probe.stop()
    wait_for(lambda: c.alerts(kind="undetermined"), "the alert of nas", 120)
    read(f"/monitors/{nas}", "the probe sends no results", "monitor")
    for path in ("/", "/alerts"):
        read(path, "Not checked")

    def messages() -> str:
        return "\n".join(json.dumps(r.body, ensure_ascii=False) for r in chat.got["slack"])

    wait_for(lambda: all(words in messages() for words in ("椿電機", "ACME Ltd", "the probe sends no results")), "the messages", 120)
    check(not JARGON.search(messages()) and "tsubaki" not in messages(), messages())
