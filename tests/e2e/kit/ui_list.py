# SPDX-License-Identifier: MIT
"""What a user does with the list of monitors."""
from kit.browser import Browser, fill, press
from lab import wait_for


def column(browser: Browser, name: str) -> list[str]:
    """The texts of a column, from the top."""
    return list(browser.run("return [...document.querySelectorAll(`.monitors tbody .l-${arguments[0]}`)].map((x) => (x.querySelector('a') ?? x).innerText)", name))


def wait_order(browser: Browser, *names: str) -> None:
    wait_for(lambda: column(browser, "name") == list(names), f"the rows {names}", 30)


def sort_by(browser: Browser, name: str) -> None:
    browser.click(f".monitors thead .l-{name} button")


def select(browser: Browser, *names: str) -> None:
    """Monitors or groups."""
    for name in names:
        box = f".monitors input[aria-label='Select {name}']"
        browser.run("document.querySelector(arguments[0])?.scrollIntoView({ block: 'center' })", box)  # the bar of the actions may cover it
        browser.click(box)


def act(browser: Browser, action: str, fields: dict[str, str], outcome: str) -> None:
    """Runs a bulk ACTION on the selection, until it has ended with OUTCOME."""
    press(browser, action, ".bulk")
    for label, value in fields.items():
        fill(browser, label, value)
    confirm(browser, action, outcome)


def confirm(browser: Browser, action: str, outcome: str) -> None:
    browser.click(".bulk button.main")
    browser.wait_text(".bulk [aria-busy=false]", f"{action}: {outcome}")
