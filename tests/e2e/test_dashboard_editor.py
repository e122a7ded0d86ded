# SPDX-License-Identifier: MIT
"""The monitor editor and the page of files in Chromium, and the operations of the API behind them. No probe runs, so no target is contacted."""
import os

from browser import Browser, fill, open_details, press
from lab import Lab, check, equal, read, wait_for, write
from needs import needs
from test_dashboard import ENTER, log_in, look
from ui_editor import create_each_type, edit_monitor, save, visit

V1 = "/api/v1"
RICH = {
    "name": "shop <b>front</b>", "type": "http", "target": "https://127.0.0.1:9/", "external_id": "shop-1", "labels": {"tier": "gold"}, "memo": "a\nb",
    "request": {"method": "POST", "body": "a=1", "headers": {"X-Key": "hunter2-key"}, "auth": {"user": "ann", "password": "hunter2-password"}},
    "expect": {"status": [200, "3xx"], "certificate_days": {}, "json": [{"pointer": "", "exists": True}, {"pointer": "/n", "equals": "1"}]},
    "quorum": {"down": "60%"}, "alert": {"flapping": {"changes": 0}}}


def start(lab):
    coordinator = lab.coordinator().start()
    browser = Browser(lab, latency_ms=20)
    log_in(lab, coordinator, browser)
    return coordinator, browser


def definition(coordinator, monitor):
    return {k: v for k, v in coordinator.api.must("GET", f"{V1}/monitors/{monitor}").items() if k not in ("state", "since")}


def value_of(browser, label):
    return browser.run("return [...document.querySelectorAll('label')].find((x) => x.textContent === arguments[0])?.control.value", label)


@needs("browser", seconds=60)
def test_editor_types(lab: Lab) -> None:
    """A monitor of each type is created through its form; saving it unchanged changes nothing. Addresses select their type."""
    c, browser = start(lab)
    ids = create_each_type(browser)
    equal(list(ids), c.api.must("GET", f"{V1}/openapi.json")["components"]["schemas"]["monitor"]["properties"]["type"]["enum"], "the types")
    browser.wait_text(".copy", c.api.must("GET", f"{V1}/monitors/heartbeat/heartbeat")["address"])
    before = {kind: definition(c, monitor) for kind, monitor in ids.items()}
    equal([before["http"]["expect"]["body_contains"], before["dns"]["request"]["record"], before["tls"]["expect"]["certificate_days"]["warning"],
           before["journey"]["steps"][0]["name"], before["heartbeat"]["expect"]["grace"]], [["shop", "welcome"], "MX", 30, "home", "10m"], "what was entered")
    for kind, monitor in ids.items():
        edit_monitor(browser, monitor, {})
        equal((before[kind]["type"], definition(c, monitor)), (kind, before[kind]), f"{kind} after saving it unchanged")
    edit_monitor(browser, ids["heartbeat"], {"Name": "backup"})
    equal(definition(c, ids["heartbeat"])["name"], "backup", "the name of the heartbeat")
    equal(browser.messages(), [], "errors in the browser")

    visit(browser, "/new")
    for kind in ("tls", "udp", "grpc", "ntp"):
        fill(browser, "A URL or host, or rows of a spreadsheet", f"{kind}://127.0.0.1:9")
        browser.type("#what", ENTER)
        browser.wait_text(".types [aria-pressed=true]", kind)
        wait_for(lambda: value_of(browser, "Target") == "127.0.0.1:9", f"the target of {kind}")
    press(browser, "websocket", ".types")
    wait_for(lambda: value_of(browser, "Target") == "wss://127.0.0.1:9/", "the target for another type")
    look(browser, "editor-new")
    fill(browser, "A URL or host, or rows of a spreadsheet", "a\ttls://127.0.0.1\nb\tntp://127.0.0.1")
    browser.type("#what", ENTER)
    browser.wait_text("main", "Create 2 monitors")


@needs("browser", seconds=60)
def test_editor_keeps(lab: Lab) -> None:
    """The form and the YAML tab change only what was edited, and keep credentials; a dry run stores nothing. Duplicate and Remove."""
    c, browser = start(lab)
    must = c.api.must
    shop = must("POST", f"{V1}/apply", {"monitors": [RICH], "source": "git"})["items"][0]["id"]
    before = definition(c, shop)

    def differences():
        """From RICH; the coordinator compares the credentials, too."""
        plan = must("POST", f"{V1}/apply", {"monitors": [RICH], "source": "git", "dry_run": True})
        return sorted(change["path"] for change in plan["items"][0]["changes"])

    edit_monitor(browser, shop, {})
    equal(definition(c, shop), before, "the monitor after saving it unchanged")
    browser.wait_text("p.source", "“git”")
    edit_monitor(browser, shop, {"Request/Password": "typed", "User": "bob", "Password": ""})
    equal(differences(), ["request.auth.user"], "the changes after a password was typed and erased")

    fill(browser, "Interval", "1ms")
    open_details(browser, "Regions and quorum")
    fill(browser, "Seats", "many")
    open_details(browser, "Regions and quorum")
    press(browser, "Save")
    wait_for(lambda: browser.run("return [...document.querySelectorAll('[aria-invalid=true]')].filter((x) => x.checkVisibility()).length") == 2,
             "both errors at their fields, also in the folded part")
    equal(browser.text(".fields > [role=alert]"), "", "errors above the form")
    browser.messages()
    browser.run("document.querySelectorAll('.generated > details').forEach((x) => { x.open = true })")
    look(browser, "editor")
    fill(browser, "Interval", "5m")
    fill(browser, "Seats", "")

    press(browser, "YAML")
    text = wait_for(lambda: value_of(browser, "YAML"), "the YAML")
    check("interval: 5m" in text and "[redacted]" in text and "hunter2" not in text, text)
    fill(browser, "YAML", "colour: red\n" + text)
    press(browser, "Dry run")
    browser.wait_text(".fields [role=alert]", "Colour: line 1, column")
    fill(browser, "YAML", text.replace("user: bob", "user: ann").replace("name: shop <b>front</b>", "name: store"))
    press(browser, "Dry run")
    browser.wait_text(".plan", 'name: "shop <b>front</b>" → "store"')
    equal(differences(), ["request.auth.user"], "the changes after a dry run")
    browser.messages()
    look(browser, "editor-yaml")
    press(browser, "Form")
    wait_for(lambda: value_of(browser, "Name") == "store", "the name from the YAML")
    save(browser)
    equal(differences(), ["interval", "name"], "the changes after both tabs")

    browser.click("a[href^='/new?from=']")
    browser.wait_text("p.source", "not copied")
    press(browser, "YAML")
    text = wait_for(lambda: value_of(browser, "YAML"), "the YAML")
    fill(browser, "YAML", text.replace("[redacted]", "other"))
    press(browser, "Dry run")
    browser.wait_text(".plan", "1 to create")
    press(browser, "Create monitor")
    copy = wait_for(lambda: [m for m in c.api.items(f"{V1}/monitors") if m["id"] != shop], "the copy")[0]
    equal((copy["name"], copy["expect"], copy.get("external_id")), ("store (copy)", before["expect"], None), "the copy")
    visit(browser, f"/monitors/{copy['id']}/edit")
    press(browser, "Remove")
    press(browser, "Remove: really?")
    wait_for(lambda: [m["id"] for m in c.api.items(f"{V1}/monitors")] == [shop], "the removal")


FILE = """\
organization: acme
organizations: [{name: acme, title: ACME}]
defaults: {interval: 5m}
monitors:
  - {name: gate, ping: 127.0.0.1, memo: "two lines\\n\\n"}
  - {name: mail, tcp: "127.0.0.1:9"}
"""


@needs("browser", seconds=60)
def test_editor_files(lab: Lab) -> None:
    """A file is applied after its dry run; the export changes nothing when it is applied; defaults are saved."""
    c, browser = start(lab)
    visit(browser, "/settings/files")
    fill(browser, "YAML", FILE.replace("5m", "never"))
    press(browser, "Dry run")
    browser.wait_text("[aria-labelledby=apply] [role=alert]", "Defaults › Interval: line 3, column")
    browser.messages()
    browser.type("input[type=file]", write(lab.file("acme.yml"), FILE))
    wait_for(lambda: value_of(browser, "YAML") == FILE, "the text of the file")
    check(browser.run("return document.querySelector('[aria-labelledby=apply] .main').disabled"), "Apply waits for a dry run")
    press(browser, "Dry run")
    browser.wait_text(".plan", "3 to create")
    equal(c.api.items(f"{V1}/monitors"), [], "the monitors after a dry run")
    look(browser, "files")
    press(browser, "Apply")
    browser.wait_text(".plan", "3 created")
    equal([(m["organization"], m["interval"]) for m in c.api.items(f"{V1}/monitors")], [("acme", "5m")] * 2, "the monitors")

    # More than one part of the export; a text that ends with empty lines makes the writer mark the end of the document.
    many = [{"name": f"m{i}", "type": "ping", "target": "127.0.0.1", "memo": "x" * 3000 + "\n\n"} for i in range(40)]
    c.api.must("POST", f"{V1}/apply", {"monitors": [*many, RICH]})
    visit(browser, "/settings/files")
    browser.debug("Browser.setDownloadBehavior", behavior="allow", downloadPath=lab.file("downloads"))
    press(browser, "Download YAML")
    exported = os.path.join(lab.file("downloads"), "quorate.yml")
    wait_for(lambda: os.path.exists(exported) and "shop-1" in read(exported), "the download")
    check("hunter2" not in read(exported), "a credential is in the export")
    said = lab.cli(c, "apply", "--dry-run", "-f", exported)
    check("0 to create, 0 to update, 44 unchanged" in said.stdout, said.stdout[-300:] + said.stderr)

    fill(browser, "Defaults of organization", "acme")
    browser.wait_text("[aria-labelledby=defaults] form", "Timeout")
    fill(browser, "Timeout", "7s")
    press(browser, "Save")
    browser.wait_text("[aria-labelledby=defaults]", "Saved.")
    acme = c.api.must("GET", f"{V1}/organizations/acme")
    equal((acme["title"], acme["defaults"]), ("ACME", {"timeout": "7s"}), "the organization")


@needs(check=True)
def test_editor_yaml_limits(lab: Lab) -> None:
    """The conversion of YAML reports invalid input with its place, and refuses input that expands too much."""
    c = lab.coordinator().start()
    deep: list[object] = []
    for _ in range(40):
        deep = [deep]
    long = "x" * 100000
    for path, body, words in (
            ("parse", {"text": "a: 1\na: 2"}, "line 2, column 1"),
            ("parse", {"text": "a: 1\n---\nb: 2"}, "several documents"),
            ("parse", {"text": 1}, "accepted"),
            ("parse", {"text": "", "file": True}, "'monitors' is missing"),
            ("parse", {"text": f"a: &a {long}\nb: [{'*a,' * 100}]"}, "too large"),
            ("parse", {"text": f"defaults: {{memo: {long}}}\nmonitors: [{'{},' * 100}]", "file": True}, "too large"),
            ("parse", {"text": f"[{'1,' * 50000}]", "file": True}, "accepted: a monitor"),
            ("format", {"value": deep}, "too deeply nested"),
            ("format", {}, "accepted")):
        response = c.api.call("POST", f"{V1}/yaml/{path}", body)
        check(response.status == 422 and words in response.json["errors"][0]["message"], f"{str(body)[:60]}: {response.status} {response.json}")
