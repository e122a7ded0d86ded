# SPDX-License-Identifier: MIT
"""What a user does in the dashboard to be notified. Each step begins on any page, in English, and ends on its list."""
from kit.browser import Browser, fill, open_details, pick, press

# The tab of a group leads to its first page; these pages are behind it.
TABS = {"/probes": ("regions", "enrolment-keys"), "/settings/files": ("secrets", "shared-graphs", "organizations", "log")}


def open_settings(browser: Browser, page: str) -> None:
    if page in ("channels", "contacts", "routes", "on-call"):
        browser.click("header nav a[href='/notifications']")
        if page == "routes":
            return
    elif page == "maintenance":
        browser.click("header nav a[href='/settings/maintenance']")
        return
    else:
        browser.click("header nav a[href='/settings']")
    for tab, pages in TABS.items():
        if page in pages:
            browser.click(f"nav.section a[href='{tab}']")
    browser.click(f"nav.section a[href='/settings/{page}']")


def tick(browser: Browser, legend: str, *names: str) -> None:
    """Ticks the boxes NAMES of the question LEGEND, in this order."""
    for name in names:
        browser.wait_run(f"the box {name!r} of {legend!r}", """const set = [...document.querySelectorAll('fieldset')].find((x) =>
                x.querySelector('legend').textContent === arguments[0] && x.checkVisibility());
            const box = [...set?.querySelectorAll('label') ?? []].find((x) => x.textContent.trim() === arguments[1])?.querySelector('input');
            box?.click(); return Boolean(box)""", legend, name)


def choose(browser: Browser, label: str, *names: str) -> None:
    """Opens the first picker with this LABEL, and clicks each of NAMES without typing."""
    for name in names:
        browser.wait_run(f"{name!r} in the list of {label!r}", """const [words, name] = arguments;
            const label = [...document.querySelectorAll('label')].find((x) => x.textContent === words && x.checkVisibility());
            const list = [...document.querySelectorAll('[role=listbox]')].find((x) => x.ariaLabel === words);
            const found = [...list?.children ?? []].find((x) => x.firstChild.textContent === name);
            (found ?? label?.control)?.click(); return Boolean(found)""", label, name)


def edit_row(browser: Browser, row: str, words: str = "Edit") -> None:
    """Follows the link WORDS in the row that begins with ROW."""
    browser.wait_run(f"the link {words!r} of {row}", """const found = [...document.querySelectorAll('main tr a')].find((x) =>
            x.textContent === arguments[1] && x.closest('tr').textContent.startsWith(arguments[0]));
        found?.click(); return Boolean(found)""", row, words)


def save(browser: Browser, words: str = "Save") -> None:
    """Submits the form, and waits until the list is back."""
    press(browser, words, "main form")
    browser.wait_run("the form to close", "return !document.querySelector('main form:not(.route form)')")  # a listed route is a form


def create_channel(browser: Browser, name: str, url: str, secret: str = "") -> None:
    """A webhook. For a URL on loopback, coordinator.yml needs receivers.allow and receivers.ports. SECRET signs its requests."""
    open_settings(browser, "channels")
    press(browser, "New channel")
    fill(browser, "Type", "webhook")
    fill(browser, "URL", url)
    fill(browser, "Name", name)
    if secret:
        browser.click("main form > .generated > details:last-child > summary")
        fill(browser, "Signing secret", secret)
    save(browser)
    browser.wait_text("main table", name, 60)


def create_rota(browser: Browser, name: str, *members: str) -> None:
    open_settings(browser, "on-call")
    press(browser, "New schedule")
    fill(browser, "Name", name)
    pick(browser, "Members, in the order of their turns", *members)
    save(browser)
    browser.wait_text(".schedule", "is on call", 60)


def save_route(browser: Browser, anyway: str = "") -> None:
    """Saves the route that has changes. ANYWAY is a consequence that the page has to name first."""
    browser.run("document.querySelector('.toast button')?.click()")  # that of an earlier save
    press(browser, "Save", ".route")
    if anyway:
        browser.wait_text("dialog", anyway, 60)
        press(browser, "Save anyway", "dialog")
    browser.wait_run("the route to be saved", "return [...document.querySelectorAll('.toast, .route .outcome')].some((x) => x.innerText.includes('Saved.'))")


def create_route(browser: Browser, name: str, *recipients: str, anyway: str = "") -> None:
    """The first route, for every alert."""
    open_settings(browser, "routes")
    pick(browser, "Notify", *recipients)
    open_details(browser, "Name and options")
    fill(browser, "Name", name)
    save_route(browser, anyway)
    browser.wait_text(".route h2", name, 60)
