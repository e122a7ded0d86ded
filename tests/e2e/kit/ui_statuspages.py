# SPDX-License-Identifier: MIT
"""What a user does with status pages in the dashboard."""
from kit.browser import Browser, fill, pick, press


def open_status_pages(browser: Browser) -> None:
    browser.click("nav a[href='/settings/status-pages']")


def begin_status_page(browser: Browser, name: str, component: str, monitor: str) -> None:
    """Fills in the form, from the list of status pages."""
    press(browser, "New status page")
    fill(browser, "Name", name)
    pick(browser, "Add a service or monitor", monitor)
    fill(browser, "Public name", component)


def add_status_page(browser: Browser, name: str, component: str, monitor: str) -> None:
    open_status_pages(browser)
    begin_status_page(browser, name, component, monitor)
    press(browser, "Create")
    browser.wait_text("main tbody", f"/s/{name}", 60)


def tick(browser: Browser, label: str) -> None:
    """Clicks a stage or a component in the open dialog."""
    browser.wait_run(f"the choice {label!r}", """const found = [...document.querySelectorAll('dialog label')].find((x) => x.textContent.trim() === arguments[0]);
        found?.click(); return Boolean(found)""", label)


def write_notice(browser: Browser, page: str, title: str, text: str) -> None:
    """From the list of status pages."""
    browser.click(f"main a[href$='page={page}']")
    press(browser, "Report an incident")
    fill(browser, "Title", title)
    fill(browser, "Message", text)
    press(browser, "Publish")
    browser.wait_text("main article", title, 60)
