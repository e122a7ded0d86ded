# SPDX-License-Identifier: MIT
"""A team runs quorate from the dashboard alone."""
import datetime
import json
import socket

from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.mail import PASSWORD, MailServer
from kit.oidc import Provider, log_in_with_provider
from kit.ui_editor import create_each_type, create_monitor, visit
from kit.ui_history import show_graph
from kit.ui_notifications import choose, create_channel, create_rota, create_route, edit_row, open_settings, save
from kit.ui_probes import add_probe, create_slo
from kit.ui_statuspages import add_status_page, open_status_pages
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site


@needs("browser", "oidc", "slow", seconds=90)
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


@needs("browser", "netns", "root", "servers", "slow", seconds=60)
def test_dashboard_journey_people(lab: Lab) -> None:
    """With a mail server, two people with a weekly schedule and an escalation take ten clicks at most. Postfix gets their emails."""
    postfix, site = MailServer(lab), Site(lab)
    trusting = ["unshare", "-m", "sh", "-c", f'mount --bind {postfix.ca} /etc/ssl/certs/ca-certificates.crt && exec "$@"', "sh"]
    c = lab.coordinator(prefix=trusting, receivers={"allow": ["127.0.0.1/32"], "ports": [postfix.ports["starttls"]]}).start()
    lab.trio(c)
    browser = Browser(lab)
    log_in(lab, c, browser)
    shop = create_monitor(browser, "http", "shop", site.url, {"Interval": "10s"})

    open_settings(browser, "channels")
    edit_row(browser, "Mail server", "Set up")
    for label, value in (("Server", f"localhost:{postfix.ports['starttls']}"), ("Sender address", "quorate"), ("User", "quorate"),
                         ("Password", lab.secret(PASSWORD))):
        fill(browser, label, value)
    press(browser, "Save")
    browser.wait_text("main .field .t-down", "a plain address", 60)
    browser.messages()  # it has noted the error
    fill(browser, "Sender address", "quorate@example.test")
    fill(browser, "Address for a test", "ken@example.test")
    press(browser, "Send a test")
    browser.wait_text(".outcome", "Accepted.", 60)
    save(browser)
    equal(len(c.api.must("GET", f"{V1}/secrets")["items"]), 1, "secrets, after a rejected and an accepted form")
    edit_row(browser, "Twilio account", "Set up")  # nobody has a number, so it is never used
    for label, value in (("Account SID", "AC" + "0" * 32), ("Auth token", lab.secret("an invented token")), ("Twilio number", "+815012345678")):
        fill(browser, label, value)
    look(browser, "twilio-account")
    save(browser)
    ken, yuki = "Ken <b>Mori</b>", "田中 ゆき"

    def enter(label: str, text: str) -> None:
        field = wait_for(lambda: browser.run("""return [...document.querySelectorAll('label')].find((x) =>
            x.textContent === arguments[0] && x.checkVisibility())?.htmlFor""", label), f"the field {label!r}", 60)
        browser.type(f"[id='{field}']", text)

    def click(within: str, words: str) -> None:
        browser.wait_run(f"{words!r} in {within}", """document.querySelector('[data-next]')?.removeAttribute('data-next');
            const found = [...document.querySelectorAll(arguments[0])].find((x) => x.firstChild?.textContent === arguments[1] || x.textContent === arguments[1]);
            found?.setAttribute('data-next', ''); return Boolean(found)""", within, words)
        browser.click("[data-next]")

    visit(browser, "/")
    browser.wait_text("main", "shop", 60)
    browser.run("window.clicks = 0; addEventListener('click', (event) => { clicks += Number(event.detail > 0) }, true)")
    browser.click("header nav a[href='/notifications']")
    browser.wait_text("main", "Nobody is notified yet", 60)
    browser.click(".sentence .field:last-child [role=combobox]")
    click("[role=option]", "New on-call schedule…")
    for label, text in (("Name", "Weekly"), ("New person 1", yuki), ("Email address 1", "yuki@example.test"), ("New person 2", ken),
                        ("Email address 2", "ken@example.test")):
        enter(label, text)
    fill(browser, "First day", str(datetime.date.today() - datetime.timedelta(days=3)))  # far from a handover in any time zone
    browser.wait_text("dialog", "Identifier in files and the API: weekly")
    click("dialog button", "Save")
    browser.wait_text(".sentence", "Weekly", 60)
    click(".route button", "Add an escalation")
    browser.click(".sentence + .sentence [role=combobox]")
    click("[role=option]", ken)
    fill(browser, "Delay of escalation 1", "10s")
    browser.wait_text("[aria-labelledby=told]", f"{ken} (Email) · after 10 s", 60)
    click(".route button", "Save")
    browser.wait_run("the stored route", "return Boolean(document.querySelector('.route.unchanged'))")
    clicks = browser.run("return clicks")
    check(0 < clicks <= 10, f"{clicks} clicks")
    stored = c.api.must("GET", f"{V1}/receivers/default")
    equal([(x["name"], x.get("title")) for x in stored["people"] + stored["rotas"]], [("yuki", yuki), ("ken-b-mori-b", ken), ("weekly", "Weekly")],
          "the identifiers and the typed names")

    press(browser, "Send a test alert")
    browser.wait_text(".notified", "Sent", 60)
    tests = wait_for(lambda: len(mails := postfix.mails()) >= 2 and mails, "the test messages")
    equal([mail["To"] for mail in tests], ["ken@example.test", "yuki@example.test"], "the tests of the mail server, and of who is on call")
    browser.wait_text(".on-call", f"{yuki} is on call until", 60)
    look(browser, "who-is-notified")

    open_status_pages(browser)
    press(browser, "New status page")
    fill(browser, "Name", "public")
    choose(browser, "Add a service or monitor", "shop")
    fill(browser, "Public name", "Online store")
    press(browser, "Create")
    browser.wait_text("main tbody", "/s/public", 60)

    lab.wait_state(c, shop, "up", 60)
    equal(len(postfix.mails()), len(tests), "emails before the outage")
    site.down()
    first, second = wait_for(lambda: len(mails := postfix.mails()[len(tests):]) >= 2 and mails, "the alert and its escalation", 120)
    equal([(mail["Delivered-To"], mail["To"]) for mail in (first, second)], [(f"{name}@example.test",) * 2 for name in ("yuki", "ken")],
          "the recipients: who is on call, then the escalation")
    case = c.alerts(kind="down")[0]["case"]
    equal(second["Subject"], first["Subject"], "the subjects")
    check(first["Subject"].startswith("shop: down, ") and first["Subject"].endswith(f"({case})"), first["Subject"])
    visit(browser, "/s/public")
    browser.wait_text("body", "Online store", 60)


@needs("browser", "slow", seconds=40)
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
