# SPDX-License-Identifier: MIT
"""Forms that add something replace nothing that exists, and show the time zone that they assume."""
from kit.api import V1
from kit.browser import Browser, fill, open_details, pick, press
from kit.dashboard import ENTER, RICH, definition, log_in, look, start
from kit.ui_editor import visit
from lab import Lab, check, equal, write
from needs import needs

ROWS = f"Name\tURL\n{RICH['name']}\t{RICH['target']}\nmail\t127.0.0.1:25\nhelp\thttp://127.0.0.1:9/help\nlate\thttp://127.0.0.1:9/late\n"


def existing(c):
    return {m["id"]: definition(c, m["id"]) for m in c.api.items(f"{V1}/monitors")}


def paste(browser):
    visit(browser, "/new")
    fill(browser, "A URL or host, or rows of a spreadsheet", ROWS)
    browser.type("#what", ENTER)


@needs("browser", "slow", seconds=30)
def test_pasted_list_only_adds(lab: Lab) -> None:
    """A pasted list skips the monitors that exist, even one that was created after the preview. New ones get the organization's defaults."""
    c, browser = start(lab)
    c.api.must("POST", f"{V1}/apply", {"monitors": [RICH, {"name": "mail", "tcp": "127.0.0.1:9"}]})
    paste(browser)
    browser.wait_text(".rows", "new")
    equal(browser.run("return [...document.querySelectorAll('.rows td:last-child')].map((x) => x.textContent)"),
          ["skipped: already exists", "skipped: the name exists with another target", "new", "new"], "the preview")
    look(browser, "rows-existing")
    c.api.must("POST", f"{V1}/monitors", {"name": "late", "http": "http://127.0.0.1:9/late", "memo": "Added meanwhile."})
    before = existing(c)
    press(browser, "Create 2 monitors")
    browser.wait_run("the overview", "return location.pathname === '/'")
    after = existing(c)
    equal({monitor: after.pop(monitor) for monitor in before}, before, "the monitors that existed")
    equal([(m["name"], m.get("interval")) for m in after.values()], [("help", None)], "the new monitors, and their own intervals")

    paste(browser)
    browser.wait_text("main section", "Create 0 monitors")
    check(browser.run("return document.querySelector('section button.main').disabled"), "the button is enabled without a new row")


@needs("browser", "slow", seconds=10)
def test_new_monitors_show_their_warnings(lab: Lab) -> None:
    """A list shows them in its preview, and the editor on the page of the new monitor."""
    c, browser = start(lab)
    visit(browser, "/new")
    fill(browser, "A URL or host, or rows of a spreadsheet", "Name\tType\tTarget\na\ttls\t127.0.0.1:3306\nb\ttcp\t127.0.0.1:9\n")
    browser.type("#what", ENTER)
    browser.wait_text(".rows", "max_connect_errors")
    original = c.api.must("POST", f"{V1}/monitors", {"name": "db", "tls": "127.0.0.1:3306"})
    visit(browser, f"/new?from={original['id']}")
    press(browser, "Create monitor")
    browser.wait_run("the new monitor's page", "return location.pathname.startsWith('/monitors/')")
    browser.wait_text(".change-warnings", "max_connect_errors")


@needs(check=True)
def test_list_file_only_adds(lab: Lab) -> None:
    """`monitor add --list` names the rows whose monitors exist, leaves these unchanged, and creates the others."""
    c = lab.coordinator().start()
    c.api.must("POST", f"{V1}/monitors", RICH)
    before = existing(c)
    added = lab.cli(c, "monitor", "add", "--list", write(lab.file("sites.tsv"), ROWS))
    check(added.returncode == 1 and f"sites.tsv:2: '{RICH['name']}' was not created" in added.stderr, added.stderr)
    after = existing(c)
    equal({monitor: after.pop(monitor) for monitor in before}, before, "the monitor that existed")
    equal(sorted(m["name"] for m in after.values()), ["help", "late", "mail"], "the new monitors")


@needs("browser", "slow", seconds=20)
def test_new_secret_only_adds(lab: Lab) -> None:
    """*New secret* rejects a name that is taken, with or without its organization, also if it was taken after the form was opened."""
    c = lab.coordinator().start()
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "ann", "role": "admin", "organization": "acme"})["secret"])
    browser = Browser(lab)
    log_in(lab, c, browser)
    for typed, stored in (("token", "token"), ("default/mail", "mail"), ("token", "acme/token"), ("acme/mail", "acme/mail")):
        if stored == "acme/token":
            browser.debug("Network.clearBrowserCookies")
            visit(browser, "/")
            browser.type("#key", key + ENTER)
            browser.wait_run("the log-in", "return Boolean(document.querySelector('header nav'))")
        visit(browser, "/settings/secrets?new=1")
        fill(browser, "Name", typed)
        fill(browser, "Value", "second")
        c.api.must("PUT", f"{V1}/secrets/{stored.replace('/', '%2F')}", {"value": "first"})
        before = c.api.items(f"{V1}/secrets")
        press(browser, "Save")
        browser.wait_text("main", "A secret of this name exists already.")
        equal(c.api.items(f"{V1}/secrets"), before, f"the secrets after saving {typed}")
        browser.click(".outcome a")  # Cancel


@needs("browser", "slow", seconds=40)
def test_forms_show_time_zone(lab: Lab) -> None:
    """A field for a time zone that is left empty shows the zone in effect, which is not the browser's."""
    c, browser = start(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="Asia/Tokyo")
    c.api.must("PUT", f"{V1}/receivers/default", {  # routes and schedules need a recipient
        "senders": [{"name": "email", "server": "mail.test", "from": "quorate@example.com"}], "people": [{"name": "ann", "email": "ann@example.com"}]})

    def wait_default(zone: str) -> None:
        browser.wait_run(f"the default {zone}", """const label = [...document.querySelectorAll('label')].find((x) => x.textContent === 'Time zone');
            return label?.control.placeholder.includes(arguments[0])""", zone)

    def cron_form(name: str) -> None:
        visit(browser, "/new")
        browser.click(".types [value=heartbeat]")
        fill(browser, "Schedule", "0 3 * * *")
        fill(browser, "Name", name)

    def due(name: str) -> str:
        press(browser, "Create monitor")
        browser.wait_text("main", "Next report due")
        return str(c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")["due_at"][11:16])

    for i, (settings, of_organization, of_heartbeat, utc) in enumerate((
            ({}, "UTC", "UTC", "03:00"),
            ({"time_zone": "Asia/Kolkata"}, "Asia/Kolkata", "Asia/Kolkata", "21:30"),
            ({"time_zone": "Asia/Kolkata", "defaults": {"expect": {"time_zone": "Asia/Dubai"}}}, "Asia/Kolkata", "Asia/Dubai", "23:00"))):
        if settings:
            c.api.must("POST", f"{V1}/apply", {"organizations": [{"name": "default", **settings}]})
        cron_form(f"job{i}")
        wait_default(of_heartbeat)
        if not settings:
            look(browser, "editor-heartbeat")
        equal(due(f"job{i}"), utc, f"the time in UTC of 03:00 in {of_heartbeat}")
        visit(browser, "/notifications")
        open_details(browser, "Name and options")
        open_details(browser, "Only at certain times")
        wait_default(of_organization)
        visit(browser, "/settings/on-call")
        press(browser, "New schedule")
        if not settings:  # it begins with the browser's zone unless the organization has one
            browser.click("[aria-label='Remove Asia/Tokyo']")
        wait_default(of_organization)
        browser.click(".outcome a")  # Cancel, which discards the draft

    cron_form("chosen")
    pick(browser, "Time zone", "Asia/Tokyo")
    equal(due("chosen"), "18:00", "the time in UTC of 03:00 in Tokyo")
