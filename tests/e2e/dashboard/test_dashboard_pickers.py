# SPDX-License-Identifier: MIT
"""Whatever refers to something is chosen from a list, and a selector shows the monitors that it matches."""
import re
from collections.abc import Iterator
from typing import Any

from kit.api import V1
from kit.browser import Browser, fill, open_details, pick, press
from kit.dashboard import ENTER, log_in, look, visit
from kit.probes import door_coordinator
from kit.ui_editor import add_option
from kit.ui_notifications import edit_row, save, save_route, tick
from lab import Lab, check, equal
from needs import needs

DOWN, ESCAPE = "\ue015", "\ue00c"

# A text field with such a name is a reference, unless it is listed below.
REFERRING = re.compile(r"(\w+_)?(monitor|parent|service|label|channel|member|region|set|zone|color|organization)s?|to|who")
NO_REFERENCES = {
    r"first_results_request\.monitors": "the ids that a change has returned, and in no form",
    r".*\.grpc_service": "a name on the target",
    r"channel_settings\.(line|telegram)\.to": "an ID at the provider",
    r"channel_settings\.eventbridge\.region": "a region of AWS",
    r"template_preview\.channel": "set by the channel's editor, and in no form",
    r"schedule_draft\..*": "copied from the form whose next run is shown, and in no form of its own",
}


def text_fields(schema: Any, path: str) -> Iterator[tuple[str, str | None]]:
    """The path and the mark of each writable field that holds a free text, or several."""
    if not isinstance(schema, dict) or schema.get("readOnly"):
        return
    for name, field in schema.get("properties", {}).items():
        inner = field.get("items") or field.get("additionalProperties") or field
        if not field.get("readOnly") and isinstance(inner, dict) and inner.get("type") == "string" and not {"enum", "format"} & set(inner):
            yield f"{path}.{name}", field.get("x-refers-to")
        yield from text_fields(field, f"{path}.{name}")
    for name, form in schema.get("x-forms", {}).items():
        yield from text_fields(form, f"{path}.{name}")
    for inner in (schema.get("items"), schema.get("additionalProperties"), *schema.get("oneOf", ())):
        yield from text_fields(inner, path)


@needs("dashboard")
def test_dashboard_references(lab: Lab) -> None:
    """Each reference in a request is marked in openapi.json."""
    document = lab.coordinator().start().api.must("GET", f"{V1}/openapi.json")
    bodies = str([operation.get("requestBody") for path in document["paths"].values() for operation in path.values() if isinstance(operation, dict)])
    names = {"channel_settings", *re.findall(r"#/components/schemas/(\w+)", bodies)}
    fields = dict(field for name in names for field in text_fields(document["components"]["schemas"][name], name))
    unmarked = [path for path, kind in fields.items() if not kind and REFERRING.fullmatch(path.rpartition(".")[2])]
    equal([path for path in unmarked if not any(re.fullmatch(x, path) for x in NO_REFERENCES)], [], "references without .refers")


def unfold(browser: Browser, path: str) -> None:
    """Shows the form at PATH with all its fields."""
    visit(browser, path)
    browser.wait_run(f"the form at {path}", """document.querySelectorAll('.generated details').forEach((x) => { x.open = true });
        return Boolean(document.querySelector('.generated'))""")


def focus(browser: Browser, label: str) -> None:
    browser.run("[...document.querySelectorAll('label')].find((x) => x.textContent === arguments[0]).control.focus()", label)


@needs("browser", "slow", seconds=40)
def test_dashboard_selector(lab: Lab) -> None:
    """The form names the monitors that the coordinator then covers. A picker works by keyboard, and never drops or guesses a typed text."""
    c = lab.coordinator().start()
    for name, service, env in (("shop <b>", "web", "prod"), ("shop-test", "web", "test"), ("db", "データ", "prod")):
        lab.monitor(c, name, "tcp", "127.0.0.1:9", service=service, labels={"env": env})
    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="Asia/Kolkata")  # Chromium calls it Asia/Calcutta
    log_in(lab, c, browser)
    visit(browser, "/settings/maintenance?new=1")
    fill(browser, "Reason", "patches")
    check("Organization" not in browser.text("main form"), "the only organization is asked for")
    open_details(browser, "Repeat")
    tick(browser, "Days", "Sunday")
    fill(browser, "Time of day", "02:00")

    def saved(*names: str) -> dict[str, Any]:
        """Saves, compares the form's monitors with the coordinator's, and opens the form again."""
        browser.wait_run(f"the matches {names}", "return document.querySelector('.matches bdi').textContent === arguments[0]", ", ".join(names))
        save(browser, "Save" if c.api.items(f"{V1}/maintenances") else "Create")
        stored, = c.api.items(f"{V1}/maintenances")
        equal(sorted(stored["covered"]), sorted(f"default/{name}" for name in names), "the monitors that are covered")
        edit_row(browser, "patches")
        browser.wait_text(".matches", "Matches")
        return dict(stored)

    browser.click("p.choices input")
    equal(saved("db", "shop <b>", "shop-test")["zone"], "Asia/Kolkata", "the time zone by default")
    pick(browser, "Services", "web")
    pick(browser, "Labels", "env=prod")
    equal(saved("shop <b>")["match"], "all", "how a new selector combines its criteria")
    fill(browser, "A monitor must match", "any")
    saved("db", "shop <b>", "shop-test")
    browser.click("button[aria-label='Remove env=prod']")
    browser.click("button[aria-label='Remove web']")
    focus(browser, "Services")
    fill(browser, "Services", "テ\u3099ータ")  # decomposed, as macOS writes it
    browser.press(ENTER)
    focus(browser, "Monitors")
    fill(browser, "Monitors", "nothing")
    browser.wait_text(".offers", "Nothing matches.")
    press(browser, "Save")
    equal(browser.run("return document.querySelector('input:invalid')?.value"), "nothing", "the text that prevents saving")
    browser.press(ESCAPE)
    browser.press(DOWN)
    browser.wait_text("[role=listbox]", "shop-test")
    for key in (DOWN, DOWN, ENTER, DOWN):
        browser.press(key)
    browser.wait_text("[role=listbox]", "shop <b>")
    look(browser, "selector")
    saved("db", "shop-test")
    equal(browser.text(".chip bdi"), "shop-test", "a stored monitor")
    focus(browser, "Monitors")
    browser.press(DOWN)
    browser.wait_text("[role=listbox]", "db")
    check("shop-test" not in browser.text("[role=listbox]"), "a monitor is offered twice")


@needs("browser", "slow", seconds=40)
def test_dashboard_pickers(lab: Lab) -> None:
    """Each kind of reference is chosen by the name that people know, and is stored as the API names it. The test above has services and labels."""
    c = door_coordinator(lab)
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME Ltd."})
    must("POST", f"{V1}/regions", {"name": "tokyo", "title": "Tokyo, Japan", "sets": ["asia"]})
    must("PUT", f"{V1}/secrets/acme%2Fto", {"value": "ops@example.test"})
    mail = {"name": "mail", "email": [{"secret": "acme/to"}], "from": "status@example.test", "server": f"127.0.0.1:{c.port}"}
    must("PUT", f"{V1}/receivers/acme", {
        "channels": [mail, {**mail, "name": "pager"}], "people": [{"name": "yuki", "title": "Yuki Sato", "channels": ["mail"]}],
        "groups": [{"name": "team", "members": ["mail"]}], "routes": [{"name": "all", "to": ["mail"]}]})
    lab.monitor(c, "elsewhere", "tcp", "127.0.0.1:9")
    lab.monitor(c, "router", "tcp", "127.0.0.1:9", organization="acme")
    shop = lab.monitor(c, "shop", "tcp", "127.0.0.1:9", organization="acme")
    browser = Browser(lab)
    log_in(lab, c, browser)

    unfold(browser, "/settings/status-pages?new=1")
    fill(browser, "Name", "acme")
    press(browser, "Custom component")
    fill(browser, "Public name", "Shop")
    pick(browser, "Organization", "ACME Ltd.")
    fill(browser, "Monitors", "elsewhere")
    browser.wait_text(".offers", "Nothing matches.")
    pick(browser, "Monitors", "shop")
    pick(browser, "Email channel", "mail")
    fill(browser, "Color", "#0b5fff")
    browser.wait_run("the preview", "return Boolean(document.querySelector('iframe')) && !document.querySelector('.sp-preview [role=status]').innerText")
    browser.messages()  # previews of the unfinished form are refused
    look(browser, "pickers")
    save(browser, "Create")
    page = must("GET", f"{V1}/status-pages/acme")
    equal([page["organization"], page["email_channel"], page["color"], page["components"][0]["monitors"], page["components"][0].get("match")],
          ["acme", "acme/mail", "#0b5fff", ["shop"], None], "the status page")

    unfold(browser, "/settings/regions?new=1")
    fill(browser, "Name", "osaka")
    pick(browser, "Sets", "asia")
    save(browser, "Create")
    equal(must("GET", f"{V1}/regions/osaka")["sets"], ["asia"], "the sets of the region")

    unfold(browser, "/settings/enrolment-keys?new=1")
    fill(browser, "Name", "fleet")
    pick(browser, "Region", "Tokyo, Japan")
    save(browser, "Create")
    equal(c.api.items(f"{V1}/enrolment-keys")[0]["region"], "tokyo", "the region of the enrolment key")

    unfold(browser, "/settings/organizations?edit=acme")
    pick(browser, "Time zone", "Europe/Berlin")
    save(browser)
    equal(must("GET", f"{V1}/organizations/acme")["time_zone"], "Europe/Berlin", "the time zone")

    for section, items, name, label, entry, key, value in (
        ("settings/contacts", "people", "yuki", "Other channels", "pager", "channels", ["mail", "pager"]),
        ("notifications", "groups", "team", "Members", "Yuki Sato", "members", ["mail", "yuki"]),
        ("notifications", "routes", "all", "Notify", "team", "to", ["mail", "team"]),
    ):
        unfold(browser, f"/{section}?org=acme&list={items}&edit={name}")
        pick(browser, label, entry)
        (save_route if items == "routes" else save)(browser)
        equal(must("GET", f"{V1}/receivers/acme")[items][0][key], value, f"the {key} of {name}")

    visit(browser, f"/monitors/{shop}/edit")
    browser.wait_text(".add-option", "Add an option")
    for label, entry in (("Regions", "@asia"), ("Depends on", "router")):
        add_option(browser, label)
        pick(browser, label, entry)
    press(browser, "Save")
    browser.wait_text(".fields", "Saved.")
    monitor = must("GET", f"{V1}/monitors/{shop}")
    equal([monitor["regions"], monitor["parents"]], [["@asia"], ["router"]], "the monitor")
