# SPDX-License-Identifier: MIT
"""The steps by which a person invites somebody in the dashboard, and accepts an invitation."""
from kit.browser import Browser, fill, press


def invite(browser: Browser, name: str, role: str | None, email: str = "", identifier: str = "") -> str:
    """On the page of people: the link for a person with ROLE, or (None) for a wall screen."""
    press(browser, "New person" if role else "Add a wall screen")
    fill(browser, "Name", name)
    if identifier:
        fill(browser, "Identifier", identifier)
    if email:
        fill(browser, "Email address", email)
    if role:
        fill(browser, "Role", role)
    press(browser, "Save" if role else "Create link")
    browser.wait_text("dialog", f"{name}. It works once")
    link = browser.text("dialog .copy code")
    press(browser, "Done", "dialog")
    return link


def accept(browser: Browser, link: str) -> None:
    browser.open(link)
    press(browser, "Accept and log in")
