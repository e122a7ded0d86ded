# SPDX-License-Identifier: MIT
"""The steps of a user in the monitor editor. The browser is logged in as an editor, and shows English."""
from kit.browser import Browser, fill, press

# For each type: the target, and the other fields that it needs. All targets are on loopback.
EXAMPLES: dict[str, tuple[str, dict[str, str]]] = {
    "ping": ("127.0.0.1", {}),
    "tcp": ("127.0.0.1:9", {"Response time limit (ms)": "800"}),
    "http": ("http://127.0.0.1:9/", {"The page contains": "shop\nwelcome"}),
    "redirect": ("http://127.0.0.1:9/old", {"Final URL": "http://127.0.0.1:9/new"}),
    "tls": ("127.0.0.1:9", {"Certificate expiry (days)/Certificate valid for at least (days)": "30"}),
    "dns": ("shop.test", {"Record type": "MX", "Server": "127.0.0.1:9"}),
    "registration": ("shop.test", {"RDAP directory": "https://127.0.0.1:9/dns.json"}),
    "program": ("check_disk", {}),
    "journey": ("http://127.0.0.1:9/", {"Step name": "home"}),
    "udp": ("127.0.0.1:9", {"Send": "hello"}),
    "ntp": ("127.0.0.1:9", {}),
    "grpc": ("127.0.0.1:9", {"gRPC service": "shop.Cart"}),
    "websocket": ("ws://127.0.0.1:9/", {}),
    "browser": ("http://127.0.0.1:9/", {"The response contains": "Welcome"}),
    "heartbeat": ("1h", {"Grace period": "10m"}),
}
TARGET_LABELS = {"heartbeat": "Schedule", "program": "Program"}


def visit(browser: Browser, path: str) -> None:
    browser.open(browser.run("return location.origin") + path)


def labels(browser: Browser) -> list[str]:
    """Those of the form, in its order."""
    browser.wait_text(".add-option", "Add an option")
    return list(browser.run("return [...document.querySelectorAll('.fields label')].filter((x) => x.checkVisibility()).map((x) => x.textContent)"))


def add_option(browser: Browser, search: str) -> None:
    """Takes the best match."""
    browser.type(".add-option input", search + "\ue007")


def fill_all(browser: Browser, fields: dict[str, str]) -> None:
    """A key is a label, or OPTION/LABEL if the option has several fields. An option that the form lacks is added."""
    for key, value in fields.items():
        names = key.split("/")
        if names[-1] not in labels(browser):
            add_option(browser, names[0])
        fill(browser, names[-1], value)


def create_monitor(browser: Browser, kind: str, name: str, target: str, fields: dict[str, str] | None = None) -> str:
    """Creates a monitor through the form of its type, and returns its id."""
    visit(browser, "/new")
    browser.click(f".types [value={kind}]")
    fill_all(browser, {"Name": name, TARGET_LABELS.get(kind, "Target"): target, **(fields or {})})
    press(browser, "Create monitor")
    browser.wait_run(f"the response for {name}", "return location.pathname !== '/new' || Boolean(document.querySelector('.fields .t-down'))")
    path = browser.run("return location.pathname")
    assert path != "/new", f"{name} was not created: {browser.text('.fields .t-down')}"
    return str(path.split("/")[2])


def create_each_type(browser: Browser) -> dict[str, str]:
    """The ids by type. Each monitor is named after its type."""
    return {kind: create_monitor(browser, kind, kind, target, fields) for kind, (target, fields) in EXAMPLES.items()}


def save(browser: Browser) -> None:
    press(browser, "Save")
    browser.wait_text(".fields", "Saved.")


def edit_monitor(browser: Browser, monitor: str, fields: dict[str, str]) -> None:
    visit(browser, f"/monitors/{monitor}/edit")
    browser.wait_text(".options", "Name")
    fill_all(browser, fields)
    save(browser)
