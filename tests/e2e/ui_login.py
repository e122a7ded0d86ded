# SPDX-License-Identifier: MIT
"""The steps by which a person invites somebody in the dashboard, and accepts an invitation."""
from browser import Browser, fill, open_details, press


def invite(browser: Browser, name: str, role: str | None) -> str:
    """On the page of people: the link for a person with ROLE, or (None) for a wall screen."""
    title = "Invite a person" if role else "Add a wall screen"
    open_details(browser, title)
    fill(browser, "Name", name)
    if role:
        fill(browser, "Role", role)
    press(browser, "Create link")
    browser.wait_text("details[open] [role=status]", name)
    link = browser.text("details[open] .copy code")
    open_details(browser, title)  # closes it
    return link


def accept(browser: Browser, link: str) -> None:
    browser.open(link)
    press(browser, "Accept and log in")
