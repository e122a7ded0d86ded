# SPDX-License-Identifier: MIT
"""Forms of the dashboard that get more clicks than they need, or are sent again after a lost response."""
from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, start, visit
from lab import Lab, equal
from needs import needs

# Counts the requests that may change something.
COUNT = """const real = fetch;
    window.sent = [];
    window.fetch = (url, options) => { if (options.method !== 'GET') sent.push(url); return real(url, options); }"""
# The second half of a double click, which arrives after the response.
LATE_CLICK = "document.querySelector(arguments[0]).dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true, detail: 2 }))"


@needs("browser", seconds=8)
def test_dashboard_sends_once(lab: Lab) -> None:
    """A double click creates one key, invitation or probe, and does not close the dialog that shows the secret."""
    c = lab.coordinator().start()
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.run(COUNT)
    for page, opener, label, shown, requests in (("/settings/people", "New key", "Name", "dialog", ["keys"]),
                                                 ("/settings/people", "Add a wall screen", "Name", "dialog", ["invitations"]),
                                                 ("/probes", None, "Region", ".joining", ["regions", "probes"])):
        visit(browser, page)
        if opener:
            press(browser, opener)
        fill(browser, label, "twice")
        browser.run("""const button = document.querySelector('dialog [type=submit]') ?? document.querySelector('[type=submit]');
            button.click(); button.click()""")
        browser.wait_run("the secret", "return document.querySelector(arguments[0] + ' .copy')", shown)
        equal(browser.run("return sent.splice(0).map((url) => url.split('/').at(-1))"), requests, f"the requests of {opener or page}")
        if opener:
            browser.run(LATE_CLICK, "dialog .main")
            equal(browser.run("return Boolean(document.querySelector('dialog .copy'))"), True, "whether the secret is still shown")
            press(browser, "Done", "dialog")


# The next response to a change at window.lose is lost after the coordinator has made that change.
LOSE = """const real = fetch;
    window.fetch = async (url, options) => {
        const response = await real(url, options);
        if (options.method === 'GET' || !url.endsWith(window.lose)) return response;
        window.lose = undefined;
        throw new TypeError('network error');
    }"""


@needs("browser", seconds=12)
def test_dashboard_lost_response(lab: Lab) -> None:
    """A form that is sent again after a lost response makes its change once, and reports the success."""
    c, browser = start(lab)
    c.api.must("PUT", f"{V1}/status-pages/shop", {"components": [{"name": "Shop", "services": ["shop"]}]})
    browser.run(LOSE)

    def send_twice(path: str, **fields: str) -> None:
        for label, value in fields.items():
            fill(browser, label.replace("_", " "), value)
        browser.run("window.lose = arguments[0]", path)
        browser.click(".outcome [type=submit]")
        browser.wait_text(".outcome", "No response from the coordinator")
        browser.click(".outcome [type=submit]")
        browser.wait_run(f"the success at {path}", "return document.querySelector('.outcome')?.innerText.includes('Saved.') ?? true")

    visit(browser, "/new")
    browser.click(".types [value=http]")
    send_twice("/monitors", Target="http://127.0.0.1:9/", Name="shop")
    monitor, = c.api.items(f"{V1}/monitors")
    visit(browser, f"/monitors/{monitor['id']}/edit")
    browser.wait_text("main", "Edit monitor")
    send_twice(f"/monitors/{monitor['id']}", Name="store")
    visit(browser, "/settings/status-pages?page=shop")
    press(browser, "Report an incident")
    send_twice("/notices", Title="Orders fail", Message="We are on it.")
    equal([len(n["texts"]) for n in c.api.must("GET", f"{V1}/status-pages/shop")["notices"]], [1], "the updates of each incident")
    visit(browser, "/settings/channels")
    press(browser, "New channel")
    send_twice("/receivers/default", Name="hook", Webhook_URL="http://127.0.0.1:9/")
    equal((len(c.api.must("GET", f"{V1}/receivers/default")["channels"]), len(c.api.items(f"{V1}/secrets"))), (1, 1), "channels and secrets")


@needs(seconds=1)
def test_idempotency_key(lab: Lab) -> None:
    """A response is repeated only after a success, and only for the same API key, Idempotency-Key and body."""
    c = lab.coordinator().start()
    other = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "other", "role": "editor"})["secret"])

    def exclude(chosen: str, reason: str = "power cut", **options: str) -> tuple[int, str | None]:
        body = {"monitors": ["shop"], "from": "2026-01-01T00:00:00Z", "for": "1h", "reason": reason}
        response = c.api.call("POST", f"{V1}/exclusions", body, headers={"Idempotency-Key": chosen}, **options)
        return response.status, response.json.get("id")

    equal(exclude("a"), (422, None), "without the monitor")
    c.api.must("POST", f"{V1}/monitors", {"name": "shop", "heartbeat": "1d"})
    first = exclude("a")
    equal((first[0], exclude("a")), (201, first), "the first success, and its repetition")
    equal(len({first, exclude("b"), exclude("a", key=other), exclude("a", "power out")}), 4, "requests with another key of either kind, or another body")
    equal(len(c.api.items(f"{V1}/exclusions")), 4, "the exclusions")
