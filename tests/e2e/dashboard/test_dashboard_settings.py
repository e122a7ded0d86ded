# SPDX-License-Identifier: MIT
"""Channels, on-call schedules, maintenance, secrets and organizations in the dashboard."""
import datetime

from kit.api import V1
from kit.browser import Browser, choose, confirm, fill, open_details, pick, press, remove_row
from kit.dashboard import log_in, look, speak
from kit.ui_editor import visit
from kit.ui_login import invite
from kit.ui_notifications import create_channel, create_rota, create_route, edit_row, open_settings, save, save_route, tick
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver


@needs("browser", "slow", seconds=60)
def test_dashboard_channels(lab: Lab) -> None:
    """A channel that is created in an empty coordinator gets the first outage. Its URL is a secret, which is removed with its last use."""
    hook, chat = Receiver(lab), Receiver(lab, "chat")
    coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port, chat.port]}).start()
    api = coordinator.api
    lab.trio(coordinator)
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    create_channel(browser, "ops", hook.url, hook.secret)
    press(browser, "Send a test")
    browser.wait_text("main", "Accepted.", 60)
    lab.monitor(coordinator, "shop", "tcp", f"127.0.0.1:{free_port()}")
    wait_for(lambda: any(b'"alert.opened"' in d.body for d in hook.deliveries), "the notification of the outage", 90)
    equal(hook.problems, [], "wrong signatures")

    def secrets() -> list[str]:
        return [s["name"] for s in api.items(f"{V1}/secrets")]

    first = secrets()
    edit_row(browser, "ops")
    press(browser, "Send a test", "main form")
    browser.wait_text(".outcome", "Accepted.", 60)
    check(hook.url not in browser.run("return document.body.innerHTML + [...document.querySelectorAll('input')].map((x) => x.value)"), "the URL is hidden")
    save(browser)
    equal(secrets(), first, "the secrets after a change that keeps them")

    press(browser, "New channel")
    fill(browser, "Name", "chat")
    for url, words in (("no URL", "Correct the marked fields"), (f"http://127.0.0.1:{free_port()}/", "Delivery failed"), (chat.url, "Accepted.")):
        fill(browser, "Webhook URL", url)
        press(browser, "Send a test")
        browser.wait_text(".outcome", words, 60)
    equal((len(chat.deliveries), secrets()), (1, first), "messages and secrets after the tests of a form")
    browser.messages()  # it has noted the refusal
    fill(browser, "Type", "email")
    check("Twilio" not in browser.run("return [...document.querySelectorAll('main .field > small')].map((x) => x.textContent).join()"), "no help of SMS")
    for label, value in (("Recipient", "a@example.com"), ("Recipient 2", "b@example.com"), ("Name", "mail"), ("Sender", "nobody"),
                         ("Server", f"127.0.0.1:{hook.port}")):
        fill(browser, label, value)
    open_details(browser, "Message and template")
    fill(browser, "Text template", "<b>{{ monitor }}</b> needs you")
    browser.wait_text("pre.message", "<b>shop</b> needs you", 60)
    press(browser, "Save")
    browser.wait_run("the error at the sender", "return document.activeElement.labels?.[0].textContent === 'Sender'")
    equal(secrets(), first, "the secrets after a refusal")
    browser.messages()  # it has noted the refusal
    look(browser, "channel-form")
    fill(browser, "Sender", "quorate@example.com")
    save(browser)
    equal(len(secrets()), len(first) + 2, "the secrets with one for each address")
    browser.wait_text("main table", "a@example.com, b@example.com", 60)
    edit_row(browser, "mail")
    browser.wait_run("the recipients", "return [...document.querySelectorAll('main input')].some((x) => x.value === 'b@example.com')")
    fill(browser, "Recipient 2", "c@example.com")
    save(browser)
    browser.wait_text("main table", "a@example.com, c@example.com", 60)
    equal(len(secrets()), len(first) + 2, "the secrets after the change of an address")
    create_route(browser, "all", "ops", anyway="mail gets no more alerts.")
    open_settings(browser, "channels")
    browser.wait_text("main", "No route leads here", 60)
    remove_row(browser, "main", "mail")
    wait_for(lambda: secrets() == first, "the removal of the channel's secrets", 60)
    open_settings(browser, "routes")
    open_details(browser, "Name and options")
    open_details(browser, "Match alerts by")
    tick(browser, "Alert kinds", "Down", "Value changed")
    save_route(browser)
    equal(coordinator.api.must("GET", f"{V1}/receivers/default")["routes"][0]["kinds"], ["down", "changed"], "the kinds of the route")


@needs("browser", "slow", seconds=60)
def test_dashboard_channel_states(lab: Lab) -> None:
    """A channel of coordinator.yml is read-only and shows its failure; one that was applied names its source."""
    hook = Receiver(lab)
    hook.answer = 503
    coordinator = lab.coordinator(channels=[hook.channel]).start()
    coordinator.api.must("PUT", f"{V1}/secrets/hook", {"value": hook.url})
    path = lab.file("receivers.yml")
    with open(path, "w") as f:
        f.write("channels:\n  - {name: chat, slack: {secret: hook}, kinds: [slow]}\n")
    applied = lab.cli(coordinator, "apply", "-f", path, "--source", "git")
    equal(applied.returncode, 0, f"the exit status of apply, which says {applied.stderr!r}")
    lab.trio(coordinator)
    lab.monitor(coordinator, "shop", "tcp", f"127.0.0.1:{free_port()}")
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    open_settings(browser, "channels")
    for words in ("In coordinator.yml; read-only", "From git", "Failing since"):
        browser.wait_text("main table", words, 120)
    equal(browser.run("return [...document.querySelectorAll('main table a')].map((a) => a.closest('tr').cells[0].textContent)"),
          ["chat", "Mail server", "Twilio account"], "the rows with a link to a form")
    look(browser, "channels")
    edit_row(browser, "chat")
    browser.wait_text("main form", "The next apply overwrites", 60)

    sender = {"name": "email", "from": "quorate@example.com", "server": f"127.0.0.1:{hook.port}"}
    coordinator.api.must("PUT", f"{V1}/receivers/default", {"senders": [sender], "people": [{"name": "yuki", "email": "yuki@example.com"}]})
    open_settings(browser, "routes")
    open_settings(browser, "channels")
    browser.wait_text("main table", "An address of yuki", 60)
    press(browser, "New channel")
    for label, value in (("Type", "email"), ("Name", "team"), ("Recipient", "team@example.com")):
        fill(browser, label, value)
    browser.wait_text("main form", "through the shared mail server", 60)
    press(browser, "Send a test")
    browser.wait_text(".outcome", "may not be contacted", 60)
    look(browser, "channel-form-sender")
    press(browser, "Use another account")
    fill(browser, "Server", "mail.example.com")


@needs("browser", "slow", seconds=30)
def test_dashboard_contacts(lab: Lab) -> None:
    """A person is edited and removed. A sender's password is a generated secret, which no form offers and which goes with the sender."""
    c, receivers = lab.coordinator().start(), f"{V1}/receivers/default"
    must, ken = c.api.must, {"name": "ken", "email": "ken@example.com", "channels": []}
    must("PUT", f"{V1}/secrets/shared", {"value": lab.secret("a shared password")})
    must("PUT", receivers, {"senders": [{"name": "email", "from": "quorate@example.com", "server": "127.0.0.1:9"}],
                            "people": [ken, {"name": "mai", "email": "mai@example.com"}], "routes": [{"name": "all", "to": ["ken"]}]})
    browser = Browser(lab)
    log_in(lab, c, browser)
    open_settings(browser, "contacts")
    choose(browser, "Edit", row="mai")
    fill(browser, "Name", "Mai Ito")
    fill(browser, "Email address", "ito@example.com")
    save(browser)
    equal(must("GET", receivers)["people"], [ken, {**ken, "name": "mai", "title": "Mai Ito", "email": "ito@example.com"}], "the people after a change")

    # Names are not unique, so a namesake of the user is somebody else.
    namesake = must("POST", f"{V1}/invitations", {"name": "first admin", "role": "viewer"})["url"]
    lab.secret(must("POST", f"{V1}/invitation/accept", {"secret": namesake.partition("=")[2]}, key=None)["secret"])
    choose(browser, "Revoke the login", row="first adminViewer")
    press(browser, "Revoke the login", "dialog")
    wait_for(lambda: "viewer" not in [k["role"] for k in c.api.items(f"{V1}/keys")], "the removal of the namesake's key", 60)

    # An invitation creates the login and the ways, and both stay in one row.
    link = invite(browser, "佐藤 花子", "responder", "hanako@example.com", identifier="hanako")
    must("POST", f"{V1}/invitation/accept", {"secret": link.partition("=")[2]}, key=None)
    choose(browser, "Editor", row="佐藤 花子")
    browser.wait_text(".toast", "now has the role Editor", 60)
    equal([(k["role"], k["person"]) for k in c.api.items(f"{V1}/keys") if k["name"] == "佐藤 花子"], [("editor", "default/hanako")], "her key")
    equal(browser.text(".team").count("佐藤 花子"), 1, "her rows")
    look(browser, "team")
    choose(browser, "Stop notifying", row="佐藤 花子")
    press(browser, "Remove", "dialog")
    wait_for(lambda: "hanako@" not in browser.text(".team"), "the removal of her address", 60)

    open_settings(browser, "channels")
    browser.wait_text("main table", "Cannot deliver: the receiver's address or port may not be contacted", 60)
    check("No failure" not in browser.text("main table"), "a channel whose port is not permitted is called healthy")
    look(browser, "channels-forbidden")
    speak(browser, "ja")
    browser.wait_text("main table", "接続できません")
    speak(browser, "en")
    press(browser, "Remove", row="Mail server")
    browser.wait_text(".toast", "“Mail server” is still needed by ken, Mai Ito.", 60)
    browser.messages()  # the refusal
    edit_row(browser, "Mail server")
    fill(browser, "User", "quorate")
    fill(browser, "Password", lab.secret("a typed password"))
    save(browser)
    edit_row(browser, "Mail server")
    browser.wait_run("the stored secrets", "return document.querySelector('main option[value=shared]') !== null")
    check(".auto-" not in browser.run("return document.querySelector('main').innerHTML"), "the form names the generated secret")
    open_settings(browser, "secrets")
    browser.wait_text("main table", "Mail server", 60)

    open_settings(browser, "contacts")
    choose(browser, "Remove", row="ken")
    for words in ("“all” is removed, too.", "Mai Ito gets all alerts"):
        browser.wait_text("dialog", words, 60)
    press(browser, "Cancel", "dialog")
    choose(browser, "Remove", row="Mai Ito")
    press(browser, "Remove", "dialog")
    wait_for(lambda: must("GET", receivers)["people"] == [ken], "the removal of a person", 60)

    # What a schedule depends on is not changed unawares: its only member, and the time zone of its handover.
    first = str(datetime.date.today() - datetime.timedelta(days=3))
    must("PUT", receivers, {"people": [ken, {**ken, "name": "anna"}], "routes": [], "rotas": [
        {"name": "solo", "title": "Nights", "members": ["ken"], "from": first}, {"name": "days", "members": ["anna", "ken"], "from": first}]})
    visit(browser, "/settings/contacts")
    choose(browser, "Remove", row="ken")
    browser.wait_text(".toast", "ken is the only member of “Nights”.", 60)
    visit(browser, "/settings/on-call")
    browser.wait_text("main table", "ken is on call, and nobody takes over (UTC).", 60)
    look(browser, "schedules")
    visit(browser, "/notifications?zone=1")
    pick(browser, "Time zone", "Asia/Tokyo")
    press(browser, "Save", "dialog")
    browser.wait_text(".consequences", "anna is on call in “days” only until", 60)
    press(browser, "Save anyway", "dialog")
    browser.wait_text("main", "Your team’s time zone is Asia/Tokyo.", 60)
    pick(browser, "Notify", "Nights")
    press(browser, "Save", ".route")
    press(browser, "Save anyway", "dialog")
    browser.wait_text(".route.unchanged h2", "Route 1", 60)

    must("PUT", receivers, {"people": [], "rotas": [], "routes": []})
    open_settings(browser, "channels")
    remove_row(browser, "main", "Mail server")
    wait_for(lambda: [s["name"] for s in c.api.items(f"{V1}/secrets")] == ["shared"], "the removal of the generated secret", 60)


@needs("browser", seconds=60)
def test_dashboard_on_call(lab: Lab) -> None:
    """A schedule is created, a day of it gets an override, and that is cancelled."""
    hook = Receiver(lab)
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("PUT", f"{V1}/secrets/hook", {"value": hook.url})
    must("PUT", f"{V1}/receivers/default", {"channels": [{"name": name, "webhook": {"secret": "hook"}} for name in ("mai", "yuki", "ken")]})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    create_rota(browser, "oncall", "yuki", "mai")
    equal(must("GET", f"{V1}/rotas/oncall")["members"], ["yuki", "mai"], "the members, in the order in which they were chosen")
    browser.wait_text(".schedule", "No route uses this schedule", 60)
    press(browser, "Send alerts to this schedule")
    browser.wait_text("dialog", "ken gets no more alerts.", 60)
    press(browser, "Save anyway", "dialog")
    wait_for(lambda: "No route uses" not in browser.text(".schedule"), "the warning to go", 60)
    equal([route["to"] for route in must("GET", f"{V1}/receivers/default")["routes"]], [["oncall"]], "the routes")
    browser.click(".calendar [aria-current] button")
    pick(browser, "On call instead", "ken")
    save(browser)
    browser.wait_text("main", "ken is on call until", 60)
    browser.wait_text(".calendar [aria-current]", "ken", 60)
    confirm(browser, "New calendar link")
    browser.wait_text("main", "/calendar/", 60)
    press(browser, "Add an override")
    look(browser, "on-call")
    confirm(browser, "Cancel the override")
    wait_for(lambda: "Cancel the override" not in browser.text("main"), "the override to leave the list", 60)
    check(must("GET", f"{V1}/rotas/oncall")["on_call"]["who"] != "ken", "the override has ended")


@needs("browser", "slow", seconds=60)
def test_dashboard_settings(lab: Lab) -> None:
    """Maintenance, mutes, secrets and organizations are created, changed and removed."""
    coordinator = lab.coordinator().start()
    api = coordinator.api
    shop = lab.monitor(coordinator, "shop", "tcp", f"127.0.0.1:{free_port()}")
    api.must("POST", f"{V1}/mutes", {"monitors": [shop], "for": "1h", "reason": "noisy"})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    open_settings(browser, "maintenance")
    press(browser, "Plan maintenance")
    fill(browser, "Reason", "patches")
    pick(browser, "Monitors", "shop")
    fill(browser, "Announcement", "Weekly updates")
    open_details(browser, "Repeat")
    tick(browser, "Days", "Sunday")
    fill(browser, "Time of day", "02:00")
    browser.wait_text(".next-run", "(UTC)", 60)
    look(browser, "maintenance-form")
    save(browser, "Create")
    edit_row(browser, "patches")
    fill(browser, "Duration", "2h")
    save(browser)
    browser.wait_text("main table", "Sunday 02:00 UTC", 60)
    planned, = api.items(f"{V1}/maintenances")
    equal([planned[key] for key in ("covers", "for", "announce")], [1, "2h", "Weekly updates"], "the maintenance")
    press(browser, "Unmute", row="noisy")
    browser.wait_text("main", "No monitor is muted.", 60)
    begun = api.must("POST", f"{V1}/maintenances", {"monitors": [shop], "for": "1h", "reason": "reboot"})
    ended = api.must("POST", f"{V1}/maintenances/{begun['id']}/end")
    browser.open(browser.run("return location.href"))
    browser.wait_text("main table", "reboot")
    equal(browser.run("return [...document.querySelectorAll('main tbody tr:last-child time')].map((x) => x.dateTime)"), [ended["from"], ended["to"]],
          "the dates of an ended maintenance")
    browser.resize(390)
    edges = browser.run("return [...document.querySelectorAll('main [data-head]')].map((x) => x.getBoundingClientRect().left)")
    equal(len(set(edges)), 1, "the number of columns in which the values begin on a phone")
    look(browser, "maintenance-list")

    open_settings(browser, "secrets")
    press(browser, "New secret")
    fill(browser, "Name", "token")
    fill(browser, "Value", lab.secret("invented-first"))
    save(browser)
    edit_row(browser, "token", "Replace the value")
    fill(browser, "Value", lab.secret("invented-second"))
    save(browser)
    equal(api.must("GET", f"{V1}/secrets/token")["revision"], 2, "the revision of the secret")
    remove_row(browser, "main", "token")
    wait_for(lambda: api.items(f"{V1}/secrets") == [], "the removal of the secret", 60)

    open_settings(browser, "organizations")
    press(browser, "New organization")
    fill(browser, "Name", "ACME Ltd.")
    browser.wait_text("main form", "Identifier in files and the API: acme-ltd")
    press(browser, "Change")
    fill(browser, "Identifier", "acme")
    save(browser, "Create")
    for row, name in (("ACME Ltd. (acme)", "acme"), ("default", "default")):  # the second is known from its monitor only
        edit_row(browser, row)
        open_details(browser, "Quotas")
        fill(browser, "Monitors", "50")
        save(browser)
        equal(api.must("GET", f"{V1}/organizations/{name}")["quotas"], {"monitors": 50}, f"the quotas of {name}")
    browser.wait_text("main table", "0 / 50", 60)
    remove_row(browser, "main", "ACME")
    wait_for(lambda: [o["name"] for o in api.items(f"{V1}/organizations")] == ["default"], "the removal of the organization", 60)
    equal(browser.messages(), [], "what the browser complains about")
