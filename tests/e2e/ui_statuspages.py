# SPDX-License-Identifier: MIT
"""What a user does with status pages in the dashboard."""
from browser import Browser, fill, open_details, pick, press


def open_status_pages(browser: Browser) -> None:
    browser.click("nav a[href='/settings/status-pages']")


def begin_status_page(browser: Browser, name: str, component: str, monitor: str) -> None:
    """Fills in the form, from the list of status pages."""
    press(browser, "New status page")
    fill(browser, "Name", name)
    fill(browser, "Public name", component)
    pick(browser, "Monitors", monitor)


def add_status_page(browser: Browser, name: str, component: str, monitor: str) -> None:
    open_status_pages(browser)
    begin_status_page(browser, name, component, monitor)
    press(browser, "Create")
    browser.wait_text("main tbody", f"/s/{name}", 60)


def write_notice(browser: Browser, page: str, title: str, text: str) -> None:
    """From the list of status pages."""
    browser.click(f"main a[href$='page={page}']")
    open_details(browser, "Write a notice")
    fill(browser, "Title", title)
    fill(browser, "Impact, and time of the next update", text)
    press(browser, "Publish")
    browser.wait_text("main article", title, 60)
