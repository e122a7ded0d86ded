# SPDX-License-Identifier: MIT
"""Browser checks of applications that are built with real frameworks, and of what a page sees of the browser."""
import os
import signal
import time

from checks.applications import RULES, Backend, page
from kit.browser_checks import Shop, ends
from lab import Child, check, equal, wait_for
from needs import needs

WAIT_S = 15  # for a page's own requests
LOG_IN = {"name": "log in", "click": {"text": "Log in"}, "expect": {"body_contains": "Welcome"}}

# All else that tests/e2e/npm/applications/environment.js reports must be as in an ordinary Chromium.
INTENDED = {
    ("navigator.userAgent", "navigator.appVersion", "header.user-agent"): "The browser says that it is headless, and names the probe.",
    ("navigator.webdriver", "window.cdc_*"): "The browser does not conceal that ChromeDriver controls it.",
    ("viewport",): "Screenshots have a fixed size.",
    ("scrollbar",): "Screenshots show only the page.",
}


@needs("netns", "root", "chromium", "applications", "xvfb", "slow", seconds=15)
def test_browser_environment(lab):
    """A page, its frames and its workers see the same as in a Chromium that has a window and a network, and no driver."""
    shop = Shop(lab, {"environment": page("environment")}, RULES)
    backend, url = Backend(lab), "https://shop.test/environment"
    ends(shop.visit(url, request={"verify": False, "hosts": ["cdn.test"]}, expect={"body_contains": "Reported"}), "ok")

    shop.network.site("elsewhere")  # gives this network an interface
    # The display has only an abstract socket, which belongs to this network.
    display = Child(lab, "xvfb", ["Xvfb", "-displayfd", "1", "-nolisten", "unix", "-screen", "0", "1920x1080x24"]).start()
    number = wait_for(lambda: [line for line in display.text().splitlines() if line.isdigit()], "the display", 30, asserts=False)[0]
    chromium = Child(lab, "chromium", [
        "env", "-i", "PATH=" + os.environ["PATH"], "HOME=" + lab.dir, "DISPLAY=:" + number, "chromium", "--no-sandbox", "--no-first-run",
        "--ignore-certificate-errors", "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE *.test", url]).start()
    chromium.ends = (0, -signal.SIGTERM, -signal.SIGKILL)
    wait_for(lambda: len(backend.reports) == 2, "the report of the ordinary Chromium", 60)
    chromium.kill()

    ours, ordinary = backend.reports
    ordinary["focus"] = True  # Xvfb has no window manager that would give it reliably
    differences = {name: (ours.get(name), ordinary.get(name)) for name in ours.keys() | ordinary.keys() if ours.get(name) != ordinary.get(name)}
    intended = {name for names in INTENDED for name in names}
    equal({name: pair for name, pair in differences.items() if name not in intended}, {}, "the unintended differences (ours, ordinary)")
    equal(intended - differences.keys(), set(), "the intended differences that do not exist")
    equal([ours[where + ".onLine"] for where in ("page", "frame", "worker", "serviceWorker")], [True] * 4, "navigator.onLine")
    equal([ours[name] for name in ("media.hover", "media.pointer", "viewport")], ["hover", "fine", [1280, 720]], "the mouse and the viewport")


@needs("netns", "root", "chromium", "applications", "slow", seconds=25)
def test_browser_react(lab):
    """TanStack Query calls its API. A placeholder that gives way to a blank page after a slow response is down."""
    shop = Shop(lab, {"react": page("react")}, RULES)
    Backend(lab)
    ends(shop.visit("/react?/api/orders", expect={"body_contains": "Orders: 3"}), "ok")
    ends(shop.visit("/react?/api/slow-null"), "content.missing", "the page is blank", "Uncaught TypeError")


@needs("netns", "root", "chromium", "applications", seconds=15)
def test_browser_vue(lab):
    """A click waits for the chunk that hydrates its button, on the target's page and on one that the step opens."""
    shop = Shop(lab, {"vue": page("vue", "<button>Log in</button>")}, RULES)
    Backend(lab)
    ends(shop.visit("/vue", expect={"body_contains": "Log in"}, steps=[LOG_IN, {**LOG_IN, "name": "again", "url": "/vue?again"}]), "ok", "2 steps")


def says(*words):
    """Buttons of htmx that replace themselves with a word from the backend, and the steps that press them."""
    return ("".join(f"<button id={word} hx-get=/api/say/{word} hx-swap=outerHTML>Next</button>" for word in words),
            [{"name": word, "click": "#" + word, "expect": {"body_contains": word}} for word in words])


@needs("netns", "root", "chromium", "applications", "idle", "slow", seconds=35)
def test_browser_long_poll(lab):
    """A long poll costs the limit, but neither response time nor the timeout, which four whole waits would use up. An expected text may
    disappear during the wait."""
    buttons, steps = says("one", "two", "three", "four")
    toast = "<p id=toast>Hello</p><script>setTimeout(() => toast.remove(), 14000)</script>"
    shop = Shop(lab, {"htmx": page("htmx", "<p hx-get=/api/poll hx-trigger=load></p>" + toast + buttons)}, RULES)
    backend, began = Backend(lab), time.monotonic()
    result = ends(shop.visit("/htmx", expect={"body_contains": "Hello"}, steps=steps), "ok", "4 steps")
    check(backend.requested["/api/say/one"] - backend.requested["/api/poll"] >= WAIT_S, f"the first step has waited: {backend.requested}")
    check(result["phases"]["total_us"] / 1e6 <= time.monotonic() - began - WAIT_S, f"the wait is not part of the response time: {result}")
    lab.bound("seconds until the last step", backend.requested["/api/say/four"] - backend.requested["/api/poll"], at_most=35)  # 20 s are waits


@needs("netns", "root", "chromium", "applications", "idle", seconds=5)
def test_browser_streams(lab):
    """Nothing waits for an event stream, however it is read, for a WebSocket, or for the script of a worker."""
    buttons, steps = says("one")
    streams = """<script>new EventSource('/api/events'); fetch('/api/events', {cache: 'no-store'}).then(r => r.text());
        new WebSocket('ws://shop.test/api/poll'); new Worker('/app/environment.js', {type: 'module'})</script>"""
    shop = Shop(lab, {"htmx": page("htmx", buttons) + streams}, RULES)
    backend = Backend(lab)
    ends(shop.visit("/htmx", steps=steps), "ok")
    lab.bound("seconds until the click", backend.requested["/api/say/one"] - backend.requested["/app/htmx.js"], at_most=WAIT_S - 5)
