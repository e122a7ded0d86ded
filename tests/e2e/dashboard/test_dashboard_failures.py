# SPDX-License-Identifier: MIT
"""The dashboard with responses that it cannot use."""
from kit.browser import Browser, navigate
from kit.dashboard import log_in, look
from lab import Lab, check, equal
from needs import needs

# Replaces the body of each response whose address contains window.spoiled.path. A body of null breaks off.
SPOIL = """const real = fetch;
    window.fetch = async (url, options) => {
        const response = await real(url, options);
        if (!window.spoiled || !url.includes(spoiled.path)) return response;
        return new Response(spoiled.body ?? new ReadableStream({ start: (c) => c.error(new TypeError('network error')) }), response);
    }"""


@needs("browser", "slow", seconds=15)
def test_dashboard_failures(lab: Lab) -> None:
    """An incomplete response is a failed request. A view that throws an error is replaced by a message, and the other pages work."""
    c = lab.coordinator().start()
    c.api.must("POST", "/api/v1/regions", {"name": "osaka"})
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.run(SPOIL)

    def open_regions(spoiled: dict[str, str | None] | None, expected: str) -> None:
        navigate(browser, "/settings/maintenance")
        browser.wait_run("only the next page", "return [...document.querySelectorAll('main h1')].map((h) => h.textContent).join() === 'Maintenance'")
        browser.run("window.spoiled = arguments[0]; history.pushState(null, '', '/settings/regions'); dispatchEvent(new PopStateEvent('popstate'))", spoiled)
        browser.wait_text("main", expected)

    for body in (None, "", '{"items": [', "<html>Accept the terms of this network"):
        open_regions({"path": "/regions", "body": body}, "No response from the coordinator")
    equal(browser.messages(), [], "the script errors")

    open_regions({"path": "/regions", "body": '{"items": [null]}'}, "This page could not be loaded")
    check(any("TypeError" in message for message in browser.messages()), "the console has the error")
    look(browser, "failed")
    open_regions(None, "osaka")
