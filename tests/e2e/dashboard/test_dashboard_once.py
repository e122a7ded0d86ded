# SPDX-License-Identifier: MIT
"""Forms of the dashboard that get more clicks than they need."""
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, visit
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
