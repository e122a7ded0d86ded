# SPDX-License-Identifier: MIT
"""Small tasks of every day in the dashboard."""
import csv
import urllib.parse

from kit.api import V1
from kit.browser import Browser, fill, press
from kit.coordinators import start as start_with_channels
from kit.dashboard import log_in, look
from kit.providers import Mock
from kit.ui_editor import save, visit
from kit.ui_notifications import save as save_item
from lab import REGIONS, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site

NOTIFIED = ".panel:has(#notified)"
KEEP_DOWNLOAD = "URL.createObjectURL = (blob) => { blob.text().then((x) => { window.saved = x; }); return '#'; }; HTMLAnchorElement.prototype.click = () => {}"


@needs("browser", "slow", seconds=30)
def test_dashboard_everyday_monitors(lab: Lab) -> None:
    """A monitor is silenced, its repair is checked at once, and its outage is saved and excluded. A status page offers badges, and a job lists its runs."""
    c = lab.coordinator(channels=[Receiver(lab, "ops").channel]).start()
    lab.trio(c)
    site, browser = Site(lab), Browser(lab)
    site.down()
    shop = lab.monitor(c, "=shop", "http", site.url, interval="12h")
    log_in(lab, c, browser)
    browser.wait_text(".first-steps", "Create your own login")
    look(browser, "everyday-login")

    visit(browser, f"/monitors/{shop}/edit")
    fill(browser, "Notify nobody", "true")
    browser.wait_text(NOTIFIED, "keeps its alerts from")
    browser.wait_text(NOTIFIED, "ops")
    look(browser, "everyday-silent")
    save(browser)
    check("silent_route" in c.api.must("GET", f"{V1}/monitors/{shop}/receivers"), "the monitor is silent")
    visit(browser, "/notifications")
    browser.wait_text(".route", "Send no notifications for")
    look(browser, "everyday-route")

    lab.wait_state(c, shop, "down")
    visit(browser, f"/monitors/{shop}")
    browser.wait_text("main", "CSV")
    look(browser, "everyday-down")
    site.up()
    press(browser, "Check now")
    browser.wait_text("dialog", "so the probes check again", 60)
    look(browser, "everyday-check")
    wait_for(lambda: c.api.items(f"{V1}/monitors/{shop}/outages")[0]["to"], "the end of the outage", 60)
    browser.run(KEEP_DOWNLOAD)
    press(browser, "CSV")
    saved = wait_for(lambda: browser.run("return window.saved"), "the file").splitlines()
    equal(saved, lab.cli(c, "report", "outages", "--csv", "--spreadsheet").stdout.lstrip("\ufeff").splitlines(), "the file of the command")
    row, = csv.DictReader(saved)
    check(row["monitor"] == '="=shop"' and row["reason"] and row["start"] < row["end"], str(row))
    visit(browser, f"/monitors/{shop}")
    press(browser, "Exclude")
    fill(browser, "Reason", "a typo")
    look(browser, "everyday-exclude")
    browser.click("dialog button[type=submit]")
    excluded, = wait_for(lambda: c.api.items(f"{V1}/exclusions"), "the exclusion")
    equal((excluded["from"], excluded["to"], excluded["covers"]), (row["start"], row["end"], 1), "the excluded period")
    browser.wait_text("[aria-labelledby=past-outages]", "Excluded")
    look(browser, "everyday-excluded")

    c.api.must("PUT", f"{V1}/status-pages/acme", {"components": [{"name": "Shop", "monitors": [shop]}]})
    visit(browser, "/settings/status-pages")
    browser.wait_text("main tbody", "Badges")
    look(browser, "everyday-pages")
    browser.click("main a[href$='badges=acme']")
    browser.wait_text("h1", "Badges")
    browser.wait_run("the badges", "return document.querySelectorAll('main option').length === 5")
    fill(browser, "Badge", c.api.items(f"{V1}/status-pages/acme/badges")[2]["url"])
    browser.wait_text(".copy", "/s/acme/badge.shop.30d.svg)]")
    browser.wait_run("the image", "return document.querySelector('.sp-badge').naturalWidth > 0")
    look(browser, "everyday-badges")
    visit(browser, "/reports/exclusions?new=1")
    fill(browser, "Also remove from status pages", "true")
    look(browser, "everyday-exclusion")

    job = c.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1h"})["id"]
    path = urllib.parse.urlsplit(c.api.must("GET", f"{V1}/monitors/{job}/heartbeat")["address"]).path
    for n, events in enumerate((("/start", ""), ("/fail",)), 1):
        for event in events:
            c.api.get(path + event, key=None)
        wait_for(lambda: len(c.api.items(f"{V1}/monitors/{job}/results")) == n, "the run")
    visit(browser, f"/monitors/{job}")
    for words in ("Succeeded", "Failed"):
        browser.wait_text("[aria-labelledby=past-runs]", words)
    equal(browser.text("[aria-labelledby=past-runs]").count("–"), 1, "the runs without a duration")
    look(browser, "everyday-runs")


@needs("browser", "slow", seconds=20)
def test_dashboard_everyday_channels(lab: Lab) -> None:
    """The forms of Gotify, Matrix and Pushover, and two email addresses in one field."""
    receiver = Mock(lab)
    receiver.got["pushover"] = []
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [receiver.port, 9]}).start()
    c.api.must("PUT", f"{V1}/receivers/default", {"senders": [{"name": "email", "server": "127.0.0.1:9", "from": "quorate@example.test"}]})
    browser = Browser(lab)
    log_in(lab, c, browser)
    forms = {"gotify": {"Application token": "Atoken", "Server URL": "http://127.0.0.1:9"},
             "matrix": {"Access token": "syt_token", "Server URL": "http://127.0.0.1:9", "Room ID": "!room:example.test"},
             "pushover": {"Application token": "app", "User key": "me", "URL": f"{receiver.url}/pushover/1"},
             "email": {"Recipient": "a@example.test, b@example.test"}}
    for kind, fields in forms.items():
        visit(browser, "/settings/channels?list=channels")
        for label, value in {"Type": kind, "Name": kind, **fields}.items():
            fill(browser, label, value)
        if kind != "email":
            look(browser, f"everyday-{kind}")
        save_item(browser)
    channels = {x["name"].split("/")[1]: x for x in c.api.items(f"{V1}/channels")}
    equal({name: x["type"] for name, x in channels.items()}, {kind: kind.replace("pushover", "webhook") for kind in forms}, "the types")
    equal(channels["email"]["recipients"], ["a@example.test", "b@example.test"], "the recipients")
    lab.cli(c, "channel", "test", "default/pushover")
    sent = receiver.got["pushover"][0].body
    equal((sent["token"], sent["user"]), ("app", "me"), "the keys in the request")


@needs("browser", "slow", seconds=10)
def test_dashboard_everyday_pager(lab: Lab) -> None:
    """The recipe for GoAlert, entered in the form of an on-call tool."""
    receiver = Mock(lab)
    receiver.got["goalert"] = []
    c = lab.coordinator(wake_after="2m", receivers={"allow": ["127.0.0.1/32"], "ports": [receiver.port]}).start()
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, "/settings/channels?list=channels")
    for label, value in {"Type": "pager", "Name": "goalert", "URL": f"{receiver.url}/goalert/1",
                         "Body": '{"action": "{{action}}", "dedup": "{{key}}"}'}.items():
        fill(browser, label, value)
    browser.run("[...document.querySelectorAll('summary')].find((x) => x.textContent === 'Action names').click()")
    fill(browser, "Trigger", "open")
    fill(browser, "Resolve", "close")
    look(browser, "everyday-pager")
    save_item(browser)
    lab.cli(c, "channel", "test", "default/goalert")
    equal([request.body["action"] for request in receiver.got["goalert"]], ["open", "close"], "the actions of a test")


@needs("browser", "slow", seconds=25)
def test_dashboard_notified(lab: Lab) -> None:
    """A monitor's form shows its recipients and its silence as they are, and what an edit leaves empty. The overview marks a silent outage."""
    c = start_with_channels(lab, for_browser=True)
    must = c.api.must
    must("POST", f"{V1}/apply", {"monitors": [{"name": "shop", "heartbeat": "1d", "service": "store"}, {"name": "lab", "heartbeat": "1d", "labels": {"notify": "nobody"}}],
                                 "routes": [{"name": "wakeup", "services": ["store"], "to": ["phone"]}, {"name": "rest", "default": True, "to": ["chat"]}]})
    shop, quiet = (must("GET", f"{V1}/monitors/{name}")["id"] for name in ("shop", "lab"))
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, f"/new?from={shop}")
    browser.wait_text(NOTIFIED, "phone")
    visit(browser, f"/monitors/{shop}/edit")
    browser.wait_text(NOTIFIED, "phone")
    browser.click("[data-option=service] .chip button, [data-option=service] > .button")
    browser.wait_text(NOTIFIED, "chat")
    browser.wait_text(NOTIFIED, "'wakeup' loses its last monitor")
    look(browser, "notified-emptied")
    press(browser, "Discard my changes")

    visit(browser, f"/monitors/{quiet}/edit")
    browser.wait_text(NOTIFIED, "has no effect")
    fill(browser, "Name", "test system")
    save(browser)
    check("silent_route" not in must("GET", f"{V1}/monitors/{quiet}/receivers"), "another edit has silenced the monitor")
    look(browser, "notified-label")
    press(browser, "Add the silent route")
    browser.wait_text(NOTIFIED, "keeps its alerts from")

    for monitor in (shop, quiet):
        c.api.get(urllib.parse.urlsplit(must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]).path + "/fail", key=None)
        lab.wait_state(c, monitor, "down")
    visit(browser, "/")
    browser.wait_text("h1", "shop and test system (silent)")
    browser.wait_text(".problems tbody tr:last-child", "test system (silent)")
    look(browser, "notified-overview")
    visit(browser, f"/monitors/{quiet}")
    browser.wait_text(".waking", "The silent route “Notify nobody”")


@needs("browser", seconds=10)
def test_dashboard_private_name(lab: Lab) -> None:
    """The check of a name whose address the probe may not contact shows the remedy."""
    c = lab.coordinator().start()
    lab.regions(c)
    lab.wait_connected(c, lab.probe(c, *next(iter(REGIONS.items())), allow=["10.77.0.0/16"]).start())
    shop = lab.monitor(c, "shop", "http", f"http://localhost:{free_port()}/")
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, f"/monitors/{shop}")
    press(browser, "Check now")
    browser.wait_text("dialog", "To check a private address", 60)
    look(browser, "private-name")
