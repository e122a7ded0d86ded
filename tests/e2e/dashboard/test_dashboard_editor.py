# SPDX-License-Identifier: MIT
"""The monitor editor and the page of files in Chromium, and the operations of the API behind them. All targets are on loopback."""
import os

from kit.api import V1
from kit.browser import Browser, fill, press, value_of
from kit.dashboard import ENTER, RICH, definition, look, start
from kit.ui_editor import add_option, create_each_type, edit_monitor, fill_all, labels, save, visit
from lab import Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Site


def open_editor(browser: Browser) -> None:
    """From the page of a monitor, where Edit is a button or, while checks fail, in the menu."""
    browser.wait_run("Edit", "const x = document.querySelector(`.monitor-actions a[href$='/edit']`); x?.click(); return Boolean(x)")


@needs("browser", "slow", seconds=60)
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
    browser.wait_text(".types", "Website or API (http)")
    check("_type_" not in browser.text(".types"), f"a type lacks its title or explanation: {browser.text('.types')}")
    look(browser, "editor-types")
    for kind in ("tls", "udp", "grpc", "ntp"):
        browser.type("#what", f"{kind}://127.0.0.1:9{ENTER}")
        wait_for(lambda: (value_of(browser, "Type"), value_of(browser, "Target")) == (kind, "127.0.0.1:9"), f"the form of {kind}")
        press(browser, "Discard my changes")
    browser.messages()  # a UDP check without a payload is rejected

    browser.type("#what", f"https://127.0.0.1:9/{ENTER}")
    fill_all(browser, {"Name": "shop", "Method": "HEAD"})
    fill(browser, "Type", "websocket")
    wait_for(lambda: value_of(browser, "Target") == "wss://127.0.0.1:9/", "the target for another type")
    equal((value_of(browser, "Name"), value_of(browser, "Method")), ("shop", None), "the entries for another type")
    fill(browser, "Type", "http")
    wait_for(lambda: value_of(browser, "Method") == "HEAD", "the option of the first type")
    press(browser, "Discard my changes")
    fill(browser, "A URL or host, or rows of a spreadsheet", "a\ttls://127.0.0.1\nb\tntp://127.0.0.1")
    browser.type("#what", ENTER)
    browser.wait_text("main", "Create 2 monitors")


@needs("browser", "slow", seconds=60)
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
    browser.wait_text("main .callout", "“git”")
    edit_monitor(browser, shop, {"Authentication/Password": "typed", "User": "bob", "Password": ""})
    equal(differences(), ["request.auth.user"], "the changes after a password was typed and erased")

    fill_all(browser, {"Interval": "1ms", "Confirmation rounds": "many"})
    press(browser, "Save")
    wait_for(lambda: browser.run("return [...document.querySelectorAll('[aria-invalid=true]')].filter((x) => x.checkVisibility()).length") == 2,
             "both errors at their fields")
    equal(browser.text(".fields [role=alert]"), "", "errors without a field")
    browser.messages()
    look(browser, "editor")
    browser.wait_text("[data-option=interval]", "from 10s to 1d")  # what probes accept by default
    fill(browser, "Interval", "5m")
    browser.click("[aria-label='Remove Confirmation rounds']")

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
    browser.wait_text("main .callout", "not copied")
    equal(browser.run("return document.querySelectorAll('[placeholder^=Stored]').length"), 0, "fields of a copy that claim a stored value")
    press(browser, "YAML")
    text = wait_for(lambda: value_of(browser, "YAML"), "the YAML")
    fill(browser, "YAML", text.replace("[redacted]", "other"))
    press(browser, "Dry run")
    browser.wait_text(".plan", "1 to create")
    press(browser, "Create monitor")
    copy = wait_for(lambda: [m for m in c.api.items(f"{V1}/monitors") if m["id"] != shop], "the copy")[0]
    equal((copy["name"], copy["expect"], copy.get("external_id")), ("store (copy)", before["expect"], None), "the copy")
    c.api.must("POST", f"{V1}/objectives", {"name": "copied", "monitors": [copy["id"]], "target": "99%"})
    visit(browser, f"/monitors/{copy['id']}/edit")
    press(browser, "Remove")
    browser.wait_text("dialog .callout", "Objective 'copied' lists this monitor")
    check("Name:" not in browser.text("dialog"), f"the warning names a field: {browser.text('dialog')}")
    press(browser, "Remove anyway", "dialog")
    wait_for(lambda: [m["id"] for m in c.api.items(f"{V1}/monitors")] == [shop], "the removal")


@needs("browser", seconds=60)
def test_editor_check(lab: Lab) -> None:
    """The one check button uses the whole form, hidden headers included, and changes nothing in it. Only what was entered or accepted is saved."""
    c, browser = start(lab)
    lab.trio(c)
    site = Site(lab, rules="""location /orders { if ($http_x_key != sesame) { return 401; } return 200 "<title>Orders ($msec open)</title>"; }
        location /random { sub_filter_types *; sub_filter_once off; DIGITS return 200 "<title>$request_id</title>"; }
        """.replace("DIGITS", " ".join(f"sub_filter {digit} {letter};" for digit, letter in enumerate("ghijklmnop"))))
    browser.click("nav a[href='/new']")
    browser.type("#what", f"{site.url}orders{ENTER}")
    browser.wait_text(".trial", "0 of 3 regions report up", 60)
    equal(labels(browser), ["Type", "Target", "Name", "The page contains", "Response time limit (ms)", "Interval", "Memo", "Add an option", "Notify nobody"], "the fields")
    fill(browser, "Name", "Orders")
    add_option(browser, "request head")
    browser.click("[aria-label='Add to Request headers']")
    browser.type("[aria-label='Request headers 1: Name']", "X-Key")
    browser.type("[aria-label='Request headers 1: Value']", "sesame")
    browser.wait_text(".trial", "The settings have changed")
    press(browser, "Run check")
    browser.wait_text(".offer", "Found in two responses: “Orders”", 60)
    browser.wait_text(".trial", "3 of 3 regions report up with these settings")
    equal((value_of(browser, "Name"), value_of(browser, "The page contains")), ("Orders", ""), "the form after the check")
    look(browser, "editor-new")
    press(browser, "Create monitor")
    made = wait_for(lambda: c.api.items(f"{V1}/monitors"), "the monitor")[0]
    equal((made["expect"], made.get("interval")), ({"follow": True, "allow_downgrade": True}, None), "what was saved")

    open_editor(browser)
    press(browser, "Run check")
    press(browser, "Use")
    browser.wait_text(".trial", "3 of 3 regions report up with these settings", 60)
    equal(value_of(browser, "The page contains"), "Orders", "the accepted keyword")
    fill(browser, "The page contains", "Invoices")
    browser.type(".with-check input", ENTER)
    browser.wait_text(".trial", "0 of 3 regions report up with these settings", 60)
    fill(browser, "Target", f"{site.url}other")
    press(browser, "Run check")
    browser.wait_text(".with-check", "only to the saved destination")
    equal(definition(c, made["id"])["revision"], made["revision"], "the revision after the checks")
    press(browser, "Discard my changes")

    # The title of this page has no digit, and is different in every response.
    browser.click("nav a[href='/new']")
    browser.type("#what", f"{site.url}random{ENTER}")
    browser.wait_text(".trial", "3 of 3 regions report up", 60)
    check("Found in two responses" not in browser.text("main"), "an offer for a page that changes")


@needs("browser", "slow", seconds=60)
def test_editor_draft(lab: Lab) -> None:
    """Defaults are placeholders. Entries outlast navigation, and go on top of somebody else's change, which the bar reports in the window."""
    c, browser = start(lab)
    c.api.must("POST", f"{V1}/apply", {"organizations": [{"name": "default", "defaults": {"interval": "5m"}}]})
    visit(browser, "/new")
    browser.run("""new MutationObserver(() => {
        if (document.querySelector('.with-check')) window.firstFocus ??= document.activeElement.labels?.[0].textContent ?? 'none';
    }).observe(document.body, { childList: true, subtree: true })""")
    browser.type("#what", f"https://127.0.0.1:9/{ENTER}")
    equal(wait_for(lambda: browser.run("return window.firstFocus"), "the form"), "Target", "the focus before a key can reach the new form")
    browser.wait_text(".offer", "less if it is short-lived")
    browser.wait_run("the organization's interval", "return document.querySelector('[data-option=interval] input').placeholder === '5'"
                     " && document.querySelector('[data-option=interval] select').value === 'm'")
    add_option(browser, "description")
    equal(wait_for(lambda: browser.run("return document.activeElement.closest('[data-option]')?.dataset.option"), "the focus"), "memo",
          "the field to which a synonym leads")
    add_option(browser, "ignore TLS error")
    browser.wait_text("[data-option='request.verify']", "Verify certificates")
    add_option(browser, "upside down")
    browser.wait_text(".add-option .callout", "TCP port")
    fill(browser, "Memo", "Restart the cache.")
    browser.click("nav a[href='/alerts']")
    browser.click("nav a[href='/new']")
    browser.wait_text(".outcome", "restored")
    press(browser, "Create monitor")
    made = wait_for(lambda: c.api.items(f"{V1}/monitors"), "the monitor")[0]
    equal((made["name"], made["memo"], made["expect"]), ("127.0.0.1:9", "Restart the cache.", {"follow": True, "allow_downgrade": True}), "what was saved")

    browser.resize(1280, 600)
    open_editor(browser)
    fill(browser, "The page contains", "Add to cart")
    browser.click("nav a[href='/alerts']")
    browser.run("history.back()")
    wait_for(lambda: value_of(browser, "The page contains") == "Add to cart", "the entry after going back")
    c.api.must("PUT", f"{V1}/monitors/{made['id']}", {**definition(c, made["id"]), "timeout": "7s"})
    press(browser, "Save")
    browser.wait_text(".outcome [role=alert]", "Timeout (now 7s)")
    check(browser.run("""const box = document.querySelector('.outcome [role=alert]').getBoundingClientRect();
        return box.top >= 0 && box.bottom <= innerHeight"""), "the message is outside the window")
    equal(value_of(browser, "Timeout"), "7s", "the option that somebody else has set")
    look(browser, "editor-conflict")
    press(browser, "Save my changes on top")
    browser.wait_text(".outcome", "Saved.")
    after = definition(c, made["id"])
    equal((after["timeout"], after["expect"]["body_contains"]), ("7s", ["Add to cart"]), "both changes")


FILE = """\
organization: acme
organizations: [{name: acme, title: ACME}]
defaults: {interval: 5m}
monitors:
  - {name: gate, ping: 127.0.0.1, memo: "two lines\\n\\n"}
  - {name: mail, tcp: "127.0.0.1:9"}
"""


@needs("browser", "slow", seconds=60)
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
