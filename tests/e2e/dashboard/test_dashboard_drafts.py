# SPDX-License-Identifier: MIT
"""What holds for all editors of the dashboard: a draft outlasts navigation and a login, and a conflict loses nobody's changes."""
import re
from collections.abc import Callable
from typing import Any, NamedTuple

from kit.api import V1
from kit.browser import VALUE, Browser, choose, fill, navigate, press
from kit.dashboard import log_in, look
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs

RECEIVERS = "/receivers/default"
INCIDENTS = "/settings/status-pages?page=acme"
CREDENTIAL = "invented-credential"


class Editor(NamedTuple):
    """TEXT is typed into the field LABEL of PAGE. An editor of a stored object has its path in the API, and the keys that lead to the object
    in the response. TEXT belongs in the member MINE, and somebody else changes the member THEIRS to OTHER."""
    page: str
    label: str
    text: str
    path: str = ""
    keys: tuple[str | int, ...] = ()
    mine: str = ""
    theirs: str = ""
    other: Any = None


def prepare(c: Coordinator) -> list[Editor]:
    """Creates an object of each kind."""
    def create(path: str, **body: Any) -> str:
        return str(c.api.must("POST", V1 + path, body)["id"])

    c.api.must("PUT", f"{V1}/secrets/hook", {"value": "http://127.0.0.1:9/"})
    create("/organizations", name="default", defaults={"interval": "5m"})
    shop = create("/monitors", name="shop", type="http", target="http://127.0.0.1:9/", request={"auth": {"user": "ann", "password": "invented-old"}})
    window = create("/maintenances", reason="patches", monitors=[shop], **{"from": "2099-01-01T00:00:00Z", "for": "1h"})
    create("/objectives", name="web", target="99%", monitors=[shop])
    create("/status-pages", name="acme", components=[{"name": "Shop", "monitors": [shop]}])
    c.api.must("PUT", V1 + RECEIVERS, {
        "channels": [{"name": name, "slack": {"secret": "hook"}} for name in ("ops", "dev", "old", "older")],
        "senders": [{"name": "email", "server": "mail.test", "from": "quorate@example.com"}], "people": [{"name": "mai", "email": "mai@example.com"}],
        "groups": [{"name": "team", "members": ["ops"]}], "routes": [{"name": "all", "to": ["ops"]}],
        "rotas": [{"name": "week", "members": ["ops", "dev"], "from": "2026-01-05"}]})
    return [
        Editor(f"/monitors/{shop}/edit", "Name", "store", f"/monitors/{shop}", (), "name", "interval", "30s"),
        Editor("/settings/channels?list=channels&edit=ops", "Text template", "Help", RECEIVERS, ("channels", 0), "text", "language", "ja"),
        Editor("/notifications?list=routes&edit=all", "Name", "Every alert", RECEIVERS, ("routes", 0), "title", "to", ["ops", "dev"]),
        Editor("/settings/on-call?list=rotas&edit=week", "Handover time", "08:30", RECEIVERS, ("rotas", 0), "at", "zone", "Asia/Tokyo"),
        Editor("/settings/contacts?list=people&edit=mai", "Name", "Mai Ito", RECEIVERS, ("people", 0), "title", "email", "ito@example.com"),
        Editor("/settings/channels?list=senders&edit=email", "Sender address", "noc@example.com", RECEIVERS, ("senders", 0), "from", "language", "ja"),
        Editor(f"/settings/maintenance?edit={window}", "Reason", "kernel", f"/maintenances/{window}", (), "reason", "announce", "Updates"),
        Editor("/reports/slos?edit=default/web", "Target", "99.5%", "/objectives/default%2Fweb", (), "target", "period", "28d"),
        Editor("/settings/status-pages?edit=acme", "Title", "ACME", "/status-pages/acme", (), "title", "color", "#0b5fff"),
        Editor("/settings/files", "Timeout", "7s", "/organizations/default", ("defaults",), "timeout", "interval", "15m"),
        Editor("/settings/organizations?edit=default", "Name", "We", "/organizations/default", (), "title", "language", "ja"),
        Editor(f"/new?from={shop}", "Name", "second shop"),
        Editor("/settings/channels?list=channels", "Name", "chat"),
        Editor("/notifications?list=groups", "Name", "night"),
        Editor("/reports/exclusions?new=1", "Reason", "power cut"),
        Editor("/reports/seals?new=1", "Note", "audited"),
        Editor("/settings/regions?new=1", "Name", "osaka"),
        Editor("/settings/enrolment-keys?new=1", "Name", "fleet"),
        Editor("/settings/secrets?new=1", "Name", "token"),
        Editor(INCIDENTS, "Title", "Orders fail")]


def go(browser: Browser, page: str) -> None:
    """By way of another page, and without loading the dashboard again."""
    browser.run("document.querySelector('dialog')?.close()")
    navigate(browser, "/alerts")
    browser.wait_run("the alerts", "return !document.querySelector('.outcome')")
    browser.run("history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))", page)
    if page == INCIDENTS:  # its form is in a dialog
        press(browser, "Report an incident")


def wait_value(browser: Browser, label: str, text: str) -> None:
    browser.wait_run(f"{text!r} in {label!r}", f"""return [...document.querySelectorAll('label')].some((x) =>
        x.textContent === arguments[0] && ({VALUE})(x.control) === arguments[1])""", label, text)


def enter(browser: Browser, label: str, text: str) -> None:
    """Unfolds the field if necessary."""
    browser.wait_run(f"the field {label!r}", """const label = [...document.querySelectorAll('label')].find((x) => x.textContent === arguments[0]);
        for (let x = label; x; x = x.parentElement) if (x.matches('details')) x.open = true;
        return Boolean(label)""", label)
    fill(browser, label, text)


def wait_outcome(browser: Browser, words: str) -> str:
    """Until a bar has WORDS in the window, with nothing in front of them. Returns that message."""
    script = """return [...document.querySelectorAll('.outcome > p:not(.tools), .outcome [role=status], .outcome.after')].find((x) => {
        const { left, top, height } = x.getBoundingClientRect(), front = document.elementFromPoint(left + 2, top + height / 2);
        return x.innerText.includes(arguments[0]) && (x.matches('.after') ? front : x.contains(front)) })?.innerText"""
    browser.wait_run(f"{words!r} in the bar", script, words)
    message = str(browser.run(script, words))
    check(not re.search(r"If-Match|ETag|revision|\w\[\d+\]|[a-z]\.[a-z_]+:", message), f"the message has words of the API: {message}")
    return message


def within(response: Any, keys: tuple[str | int, ...]) -> Any:
    return within(response[keys[0]], keys[1:]) if keys else response


def change(c: Coordinator, path: str, edit: Callable[[Any], object]) -> None:
    """What somebody else does."""
    stored = c.api.must("GET", V1 + path)
    edit(stored)
    c.api.must("PUT", V1 + path, stored)


def start(lab: Lab) -> tuple[Coordinator, Browser, list[Editor]]:
    c = lab.coordinator().start()
    editors, browser = prepare(c), Browser(lab, latency_ms=0)
    log_in(lab, c, browser)
    browser.resize(390, 600)  # the forms are longer than the window
    return c, browser, editors


@needs("browser", "slow", seconds=60)
def test_dashboard_drafts(lab: Lab) -> None:
    """Entries outlast navigation whole, and a new login without credentials. Another person does not get them, and logging out removes them."""
    c, browser, editors = start(lab)
    monitor, copy = editors[0], next(e.page for e in editors if e.page.startswith("/new"))
    credentials = {monitor.page: "Password", "/settings/channels?list=channels": "Webhook URL", "/settings/secrets?new=1": "Value"}
    typed = [*((e.page, e.label, e.text) for e in editors), *((page, label, CREDENTIAL) for page, label in credentials.items()),
             ("/settings/files", "YAML", f"password: {CREDENTIAL}"), (copy, "Target", f"http://127.0.0.1:9/?token={CREDENTIAL}")]
    for page, label, text in typed:
        go(browser, page)
        enter(browser, label, text)
    for page, label, text in typed:
        go(browser, page)
        wait_value(browser, label, text)
    check(CREDENTIAL not in browser.run("return JSON.stringify([sessionStorage, localStorage])"), "a credential is in the browser's storage")

    go(browser, monitor.page)
    wait_outcome(browser, "Your unsaved changes were restored.")
    browser.debug("Network.clearBrowserCookies")
    press(browser, "Save")
    browser.wait_text("h1", "Log in")
    browser.type("#key", lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "ben", "role": "editor"})["secret"]) + "\ue007")
    wait_value(browser, "Name", "shop")
    log_in(lab, c, browser)  # loads the page again
    for e in editors:
        go(browser, e.page)
        wait_value(browser, e.label, e.text)
        equal("Credentials are not kept" in browser.text("main"), e.page in (*credentials, copy), f"the notice of {e.page}")

    go(browser, monitor.page)
    wait_outcome(browser, "Credentials are not kept")
    press(browser, "Save")
    wait_outcome(browser, "Saved.")
    stored = c.api.must("GET", V1 + monitor.path)
    equal((stored["name"], stored["request"]["auth"]["password"]), (monitor.text, "[redacted]"), "the monitor, which keeps its password")
    go(browser, "/settings/regions?new=1")
    press(browser, "Create")
    wait_outcome(browser, "Saved.")
    go(browser, "/settings/enrolment-keys?new=1")
    browser.click(".outcome a")
    for page in ("/settings/regions?new=1", "/settings/enrolment-keys?new=1"):  # saving and cancelling end a draft
        go(browser, page)
        wait_value(browser, "Name", "")
    choose(browser, "Log out", "header")
    browser.wait_text("h1", "Log in")
    equal([key for key in browser.run("return Object.keys(sessionStorage)") if key.startswith("draft")], [], "the drafts after logging out")


@needs("browser", "slow", seconds=60)
def test_dashboard_conflicts(lab: Lab) -> None:
    """A conflict is shown in the window, and both changes are stored. Changes to other objects do not conflict."""
    c, browser, editors = start(lab)
    for e in (e for e in editors if e.path):
        go(browser, e.page)
        enter(browser, e.label, e.text)
        change(c, e.path, lambda stored: within(stored, e.keys).update({e.theirs: e.other}))
        press(browser, "Save")
        message = wait_outcome(browser, "Not saved. Somebody else has changed")
        check(message.count("(now ") == 1 and f"(now {', '.join(e.other) if isinstance(e.other, list) else e.other})" in message, message)
        check(within(c.api.must("GET", V1 + e.path), e.keys).get(e.mine) != e.text, f"{e.page} has saved without asking")
        if e is editors[2]:
            browser.messages()
            look(browser, "conflict")
            browser.resize(390, 600)
        press(browser, "Save my changes on top")
        if "rotas" in e.keys:  # the handover moves
            press(browser, "Save anyway", "dialog")
        wait_outcome(browser, "Saved.")
        stored = within(c.api.must("GET", V1 + e.path), e.keys)
        equal((stored[e.mine], stored[e.theirs]), (e.text, e.other), f"both changes of {e.page}")

    def names(kind: str) -> list[str]:
        return [x["name"] for x in c.api.must("GET", V1 + RECEIVERS)[kind]]

    go(browser, "/notifications?list=routes&edit=all")
    enter(browser, "Name", "mine")
    change(c, RECEIVERS, lambda r: (r["channels"].pop(), r["routes"].insert(0, {"name": "first", "to": ["dev"]})))
    press(browser, "Save")
    wait_outcome(browser, "Saved.")
    equal((names("routes"), names("channels")), (["first", "all"], ["ops", "dev", "old"]), "the lists after unrelated changes")
    change(c, RECEIVERS, lambda r: r["channels"].pop())
    choose(browser, "Move up")
    wait_for(lambda: names("routes") == ["all", "first"], "the route to move up")
    browser.wait_run("the new order", "return document.querySelector('.route h2').textContent === 'mine'")
    change(c, RECEIVERS, lambda r: r["groups"].pop())
    choose(browser, "Remove", ".route + .route")
    press(browser, "Remove", "dialog")
    wait_for(lambda: names("routes") == ["all"], "the removal of the route")
    equal((names("channels"), names("groups")), (["ops", "dev"], []), "the others' changes")

    go(browser, "/settings/channels")
    change(c, RECEIVERS, lambda r: r["rotas"][0].update(members=["dev"]))
    press(browser, "Remove", row="dev")
    browser.wait_text(".toast", "dev is the only member of “week”.")

    go(browser, "/notifications?list=routes&edit=all")
    enter(browser, "Name", "discarded")
    change(c, RECEIVERS, lambda r: r["routes"][0].update(after="7m"))
    press(browser, "Save")
    wait_outcome(browser, "Not saved.")
    press(browser, "Discard my changes")
    wait_value(browser, "Name", "mine")
    wait_value(browser, "Delay", "7m")
    enter(browser, "Name", "late")
    change(c, RECEIVERS, lambda r: r["routes"].pop())
    press(browser, "Save")
    wait_outcome(browser, "has removed or renamed this")
    equal(names("routes"), [], "the routes")
