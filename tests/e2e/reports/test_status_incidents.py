# SPDX-License-Identifier: MIT
"""The incidents of a status page, from the command line and from files to their own URLs."""
import datetime
import json
import os
import re
from urllib.parse import urlparse

from kit.api import V1
from kit.browser import Browser
from kit.status_pages import at_host, cli, look, page, visit
from lab import Lab, check, equal, read, write
from needs import needs


@needs("virtual")
def test_status_incidents(lab: Lab) -> None:
    """An incident keeps its URL through edits, on a page's own host and on a private page; an export has all of them, and no removed one."""
    c = lab.coordinator().start()
    c.api.must("POST", f"{V1}/monitors", {"name": "db-7.internal", "heartbeat": "1d", "service": "shop"})
    equal(c.api.items(f"{V1}/monitors/db-7.internal/notice-drafts"), [], "the drafts for a monitor that no page shows")
    cli(lab, c, "add", "acme", "--component", "Shop=service:shop", "--component", "API=service:api")
    draft, = c.api.items(f"{V1}/monitors/db-7.internal/notice-drafts")
    equal((draft["title"], draft["components"], draft["stage"], draft["open"]), ("Problem affecting Shop", ["Shop"], "investigating", None), "the draft")

    cli(lab, c, "notice", "acme", "Orders fail", "Affected:\n- **Cards** <b>", "--format", "markdown", "--stage", "identified", "--component", "Shop")
    notice, = c.api.must("GET", f"{V1}/status-pages/acme")["notices"]
    equal(c.api.items(f"{V1}/monitors/db-7.internal/notice-drafts")[0]["open"]["id"], notice["id"], "the incident that could get an update")
    equal([(x["id"], x["page"]) for x in c.api.must("GET", f"{V1}/overview")["incidents"]], [(notice["id"], "acme")], "the open incidents")
    path = urlparse(notice["url"]).path
    name = os.path.basename(path)
    check("<li><strong>Cards</strong> &lt;b&gt;</li>" in visit(c, path).body.decode(), "the incident's own page")
    cli(lab, c, "notice", "acme", notice["id"], "Fixed.", "--stage", "resolved")
    cli(lab, c, "edit-notice", "acme", "Orders fail", "--title", "Payments fail", "--update", "1", "--text", "*Wallets*")
    for text in (visit(c, path).body.decode(), page(c, "acme")):
        check(all(part in text for part in ("Payments fail", "<em>Wallets</em>", "Fixed.", "Identified", "edited")), f"the whole timeline: {text}")
    check(re.search(r"Payments fail +resolved +Shop", cli(lab, c, "notices", "acme")), "the list")
    equal(visit(c, "/s/acme/status.json").json["notices"][0]["url"], notice["url"], "the URL in the JSON")

    start = datetime.datetime(2020, 1, 1, tzinfo=datetime.timezone.utc)
    old = "".join(f"      - {{title: Old {i}, updates: [{{at: '{(start + datetime.timedelta(days=i)).isoformat()}', text: Over., stage: resolved}}]}}\n"
                  for i in range(120))
    write(lab.file("pages.yml"), "status_pages:\n  - name: acme\n    host: status.acme.example\n    components: [{name: Store, services: shop}]\n"
          f"    incidents:\n{old}")
    for _ in range(2):
        done = lab.cli(c, "apply", "-f", lab.file("pages.yml"))
        equal(done.returncode, 0, f"apply: {done.stdout}{done.stderr}")
    check("1 unchanged" in done.stdout + done.stderr, f"the second apply: {done.stdout}{done.stderr}")
    check("Affected: Store" in visit(c, path).body.decode(), "the incident after its component was renamed")
    equal([at_host(c, f"/{file}", "status.acme.example") for file in (name, "history-5.html", "history-6.html")], [200, 200, 404], "on its own host")

    folder = lab.file("site")
    cli(lab, c, "export", folder, "acme")
    files = set(os.listdir(folder))
    links = {link for file in files if file.endswith(".html") for link in re.findall(r"href=((?:incident|history)[\w.-]+)", read(os.path.join(folder, file)))}
    equal((len(links), links - files), (126, set()), "the links between exported files, and the dead ones")
    write(os.path.join(folder, "incident-policy.html"), "the owner's")
    cli(lab, c, "notice", "acme", "Payments fail", "--remove")
    cli(lab, c, "export", folder, "acme")
    equal((files ^ set(os.listdir(folder)), visit(c, path).status), ({name, "incident-policy.html"}, 404), "after the removal")

    cli(lab, c, "set", "acme", "--private", "--host", "")
    secret = urlparse(c.api.must("GET", f"{V1}/status-pages/acme")["notices"][0]["url"]).path
    response = visit(c, secret)
    equal((response.status, response.headers["Cache-Control"]), (200, "private, no-store"), "an incident of a private page")
    equal([visit(c, f"/s/acme/{file}").status for file in (os.path.basename(secret), "history.html")], [404, 404], "without the secret")


@needs("virtual")
def test_status_incident_commands(lab: Lab) -> None:
    """The commands say what they did to which incident, a long history does not block changes, and a prune counts what it would delete."""
    c = lab.coordinator().start()

    def run(status: int, message: str, *words: str) -> None:
        done = lab.cli(c, *words)
        check(done.returncode == status and message in done.stderr, f"{words}: {done.returncode}, {done.stderr}")

    def apply(name: str, *incidents: object) -> tuple[str, ...]:
        write(lab.file("pages.json"), json.dumps({"status_pages": [{"name": name, "components": [{"name": "Shop", "services": ["shop"]}], "incidents": incidents}]}))
        return "apply", "-f", lab.file("pages.json"), "--source", "git"

    run(0, "", *apply("acme", *({"title": "Old", "updates": [{"at": f"{1990 + i}-01-01T00:00:00Z", "text": "x" * 9000, "stage": "resolved"}]} for i in range(30))))
    cli(lab, c, "set", "acme", "--title", "ACME")
    stored = c.api.must("GET", f"{V1}/status-pages/acme")
    equal((stored["title"], len(c.api.must("PUT", f"{V1}/status-pages/acme", stored)["notices"])), ("ACME", 30), "the page, also when it is sent back whole")

    title = "一部のお客様でクレジットカード決済がご利用いただけない障害について"
    for status, message, *words in (
            (0, "Published a new incident: http", title, "a"), (0, "Updated the incident", title, "b"),
            (1, "no unresolved notice 'Typo'", "Typo", "c", "--stage", "resolved"), (0, "so none was resolved", "Over", "d", "--end"),
            (0, "Resolved the incident", title, "e", "--stage", "resolved"), (0, "a resolved incident has the same title", title, "f")):
        run(status, message, "status-page", "notice", "acme", *words)
    run(1, "2 notices have the title", "status-page", "edit-notice", "acme", title, "--text", "g")
    equal([[t["text"] for t in n["texts"]] for n in c.api.must("GET", f"{V1}/status-pages/acme")["notices"][30:]], [["a", "b", "e"], ["d"], ["f"]], "the updates")
    for options in (("--dry-run",), ()):
        run(1, "its incidents (33) and subscribers (0) would be deleted", *apply("acme2"), "--prune", *options)

    def outage(day: int) -> dict[str, object]:
        return {"title": "Outage", "updates": [{"at": f"2020-01-0{day}T00:00:00Z", "text": "Over.", "stage": "resolved"}]}

    run(0, "", *apply("acme2", outage(1)))
    first = c.api.must("GET", f"{V1}/status-pages/acme2")["notices"][0]["id"]
    run(1, f"to correct its time, add id: {first}", *apply("acme2", outage(2)))
    run(0, "", *apply("acme2", {**outage(2), "id": first}))
    equal([(n["id"], [t["at"][:10] for t in n["texts"]]) for n in c.api.must("GET", f"{V1}/status-pages/acme2")["notices"]], [(first, ["2020-01-02"])],
          "the incident after its time was corrected")


@needs("browser", "slow", seconds=15)
def test_status_incidents_browser(lab: Lab) -> None:
    """From the page to an incident and on to the history, in both languages; its times are in the visitor's zone."""
    c = lab.coordinator().start()
    start = datetime.datetime.now(datetime.timezone.utc).replace(second=0, microsecond=0)

    def incident(title: str, minutes_ago: int, *updates: tuple[str, str]) -> dict[str, object]:
        return {"title": title, "components": ["Checkout", "API"], "updates": [
            {"at": (start - datetime.timedelta(minutes=minutes_ago - 17 * i)).isoformat(), "stage": stage, "text": text, "format": "markdown"}
            for i, (stage, text) in enumerate(updates)]}

    body = {"title": "ACME", "components": [{"name": name, "services": [name.lower()]} for name in ("Checkout", "API")], "incidents": [
        incident("Slow responses", 60000, ("investigating", "Some requests take longer than usual."), ("resolved", "Response times are back to normal.")),
        incident("Logins fail", 4000, ("investigating", "Some customers cannot log in."), ("resolved", "We have reverted a change, and logins work again.")),
        incident("Card payments are declined", 50, ("investigating", "We are investigating declined card payments."),
                 ("identified", "Our payment provider has an outage. **No card was charged twice.** Meanwhile:\n- pay by bank transfer\n- or [write to us](mailto:help@acme.example)"),
                 ("monitoring", "Payments succeed again. We are watching the error rate."))]}
    c.api.must("POST", f"{V1}/monitors", {"name": "api", "heartbeat": "1d", "service": "api"})
    window = start + datetime.timedelta(days=2)
    c.api.must("POST", f"{V1}/maintenances", {"services": ["api"], "from": window.isoformat(), "for": "2h", "announce": "We replace a server."})
    moved = c.api.must("POST", f"{V1}/maintenances", {"services": ["api"], "for": "1h", "announce": "We <moved> the database."})
    c.api.must("POST", f"{V1}/maintenances/{moved['id']}/end")
    end = window + datetime.timedelta(hours=2 + 5, minutes=45)
    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="Asia/Kathmandu")
    began = start + datetime.timedelta(hours=5, minutes=45 - 50)
    for language, history, width in (("en", "Incident history", 1440), ("ja", "インシデント履歴", 390)):
        c.api.must("PUT", f"{V1}/status-pages/{language}", dict(body, language=language))
        browser.open(f"http://127.0.0.1:{c.port}/s/{language}/")
        browser.wait_text(".planned .in-facts", "API")
        check(re.search(rf"{end.hour}\D{end.minute:02}", browser.text(".planned time")), f"the end of the maintenance: {browser.text('.planned')}")
        check("We <moved> the database." in browser.text("#ended") and "moved" not in browser.text("#planned"), "the ended maintenance")
        look(browser, f"incidents-{language}", (width,))
        browser.click("article h3 a")
        browser.wait_text("article h1", "Card payments are declined")
        browser.wait_text(".in-line > li:last-child time", began.strftime("%H:%M"))
        look(browser, f"incident-{language}", (width,))
        browser.click("a[href='history.html']")
        browser.wait_text("h1", history)
        look(browser, f"incident-history-{language}", (width,))
