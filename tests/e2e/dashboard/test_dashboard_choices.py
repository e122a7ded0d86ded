# SPDX-License-Identifier: MIT
"""Whatever a form offers can be saved. test_choices.py compares the API's lists with its rules; this shows that forms request the right list."""
from collections.abc import Callable

from kit.api import V1
from kit.browser import Browser, fill
from kit.dashboard import ENTER, log_in
from kit.objects import populate, receivers
from kit.ui_editor import visit
from lab import Lab, check, equal, wait_for
from needs import needs

# Notes the status of each change. Previews are requested without a click, so they do not count. The request for consequences saves nothing,
# so only its error counts.
WATCH = """const original = fetch;
    window.fetch = async (url, options) => {
        const response = await original(url, options);
        if (options.method !== 'GET' && !/preview|dry-run|\\/monitors\\/.*\\/receivers/.test(url) && !(response.ok && url.endsWith('/consequences')))
            window.saves?.push(response.ok ? 'saved' : await response.clone().text());
        return response;
    }"""
# Leaves the form, which may have been left already, and opens it again without loading the dashboard.
NAVIGATE = "history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))"
FIELDS = """document.querySelectorAll('main form details').forEach((x) => { x.open = true });
    const form = document.querySelector('main form:has(.outcome)');
    const fields = [...form?.querySelectorAll('[role=combobox], .pair > select') ?? []].filter((x) => !x.closest('.add-option'));
    const field = fields[arguments[0]];"""
# The entries of the field; null while they are being requested.
ENTRIES = FIELDS + """if (!field) return null;
    const picker = field.closest('.picker'), list = picker?.querySelector('[role=listbox]');
    if (picker && !list) field.click();
    const entries = picker ? [...picker.querySelectorAll('[role=option]:not([data-action])')] : [...field.options].filter((x) => x.value);
    if (picker && (list ? list.ariaBusy === 'true' : !/nothing/.test(picker.innerText))) return null;"""


def take_each(browser: Browser, path: str, restore: Callable[[], object]) -> list[str]:
    """Saves the form at PATH with each entry of each list. Of the time zones it takes the first two. Returns the labels of the lists."""
    def reopen() -> None:
        browser.run(NAVIGATE, "/alerts")
        browser.wait_run("another page", "return !document.querySelector('main form .outcome')")
        restore()
        browser.run(NAVIGATE, path)

    reopen()
    browser.wait_run(f"the form at {path}", FIELDS + "return fields.length > 0", 0)
    labels: list[str] = []
    while True:
        i = len(labels)
        entries = wait_for(lambda: browser.run(ENTRIES + "return { texts: entries.map((x) => x.textContent) }", i), f"list {i} at {path}")["texts"]
        label, is_last = browser.run(FIELDS + "return [field.ariaLabel ?? field.labels[0].textContent, field === fields.at(-1)]", i)
        labels.append(label)
        for entry in entries[:2] if len(entries) >= 50 else entries:
            browser.wait_run(f"{entry!r} in {label} at {path}", ENTRIES + """const entry = entries.find((x) => x.textContent === arguments[1]);
                if (picker) entry?.click();
                else if (entry) { field.value = entry.value; field.dispatchEvent(new Event('change', { bubbles: true })) }
                return Boolean(entry)""", i, entry)
            browser.run(FIELDS + "window.saves = []; form.querySelector('[type=submit]').click()", i)
            browser.wait_run(f"the response to {entry!r} in {label} at {path}", """
                [...document.querySelectorAll('dialog:has(.consequences) button')].find((x) => x.textContent === 'Save anyway')?.click();
                return saves.length > 0 && !document.querySelector('main form [type=submit]:disabled')""")
            equal(set(browser.run("return saves")), {"saved"}, f"{entry!r} in {label} at {path}")
            reopen()
        if is_last:
            return labels


@needs("browser", "slow", seconds=40)
def test_dashboard_every_choice(lab: Lab) -> None:
    """Each form is saved with each choice that it offers, with two organizations. Enter never takes a monitor by its target."""
    c = lab.coordinator().start()
    must = c.api.must
    populate(lab, c)
    cart = {"name": "cart", "http": "https://shop.acme.example/", "organization": "acme", "parents": ["shop"], "regions": ["tokyo"], "enabled": False}
    page = {"name": "public", "organization": "acme", "components": [{"name": "Shop", "services": ["web"]}]}
    window = {"organization": "acme", "services": ["web"], "every": ["monday"], "at": "02:00", "for": "1h"}
    own = {**receivers("acme"), "routes": [{"name": "all", "to": ["chat"], "every": ["monday"], "at": "09:00", "for": "8h"}]}
    must("POST", f"{V1}/status-pages", page)
    must("PUT", f"{V1}/receivers/acme", own)
    maintenance = must("POST", f"{V1}/maintenances", window)["id"]
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, "/alerts")
    browser.run(WATCH)

    def restore_receivers() -> None:
        must("PUT", f"{V1}/receivers/acme", own)

    def restore_cart() -> None:
        must("PUT", f"{V1}/monitors/{monitor}", {**cart, "request": {"headers": {"X-Token": {"secret": "acme/to"}}}})

    must("DELETE", f"{V1}/monitors/acme%2Fcart")
    monitor = must("POST", f"{V1}/monitors", cart)["id"]
    for path, restore, wanted in (
        ("/settings/status-pages?edit=public", lambda: must("PUT", f"{V1}/status-pages/public", page), "Email channel"),
        (f"/settings/maintenance?edit={maintenance}", lambda: must("PUT", f"{V1}/maintenances/{maintenance}", window), "Monitors"),
        ("/settings/contacts?org=acme&list=people&edit=acme-anna", restore_receivers, "Other channels"),
        ("/notifications?org=acme&list=groups&edit=team", restore_receivers, "Members"),
        ("/notifications?org=acme&list=routes&edit=all", restore_receivers, "Notify"),
        ("/settings/on-call?org=acme&list=rotas&edit=weekly", restore_receivers, "Members, in the order of their turns"),
    ):
        labels = take_each(browser, path, restore)
        check(wanted in labels, f"{path} has only the lists {labels}")

    visit(browser, f"/settings/maintenance?edit={maintenance}")
    fill(browser, "Monitors", "shop.acme")
    browser.wait_text("[role=listbox]", "cart")
    browser.run("[...document.querySelectorAll('label')].find((x) => x.textContent === 'Monitors').control.focus()")
    browser.press(ENTER)
    browser.wait_text("main form", "Choose an entry from the list")
    check("cart" not in browser.run("return [...document.querySelectorAll('.chip')].map((x) => x.innerText).join()"), "Enter took a monitor by its target")

    # The editor of a customer's key has no list of organizations; a move would have to change the secret and the parent too.
    key = must("POST", f"{V1}/keys", {"name": "customer", "role": "editor", "organization": "acme"})["secret"]
    browser.run("fetch('/api/v1/session', {method: 'POST', headers: {'Content-Type': 'application/json'}, referrerPolicy: 'strict-origin',"
                " body: JSON.stringify({key: arguments[0]})}).then(() => { window.switched = true })", lab.secret(key))
    browser.wait_run("the customer's session", "return window.switched")
    browser.run("sessionStorage.clear()")
    visit(browser, "/alerts")
    browser.run(WATCH)
    labels = take_each(browser, f"/monitors/{monitor}/edit", restore_cart)
    check({"Regions", "Depends on", "Request headers 1: Value"} <= set(labels), f"the editor has only the lists {labels}")
