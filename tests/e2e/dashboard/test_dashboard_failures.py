# SPDX-License-Identifier: MIT
"""The dashboard with responses that it cannot use."""
from kit.browser import Browser, navigate
from kit.dashboard import log_in, look, start, visit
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


@needs("browser", seconds=5)
def test_dashboard_loading_lists(lab: Lab) -> None:
    """A list whose response has not arrived does not claim to be empty."""
    c, browser = start(lab)
    c.api.must("PUT", "/api/v1/status-pages/shop", {"components": [{"name": "Shop", "services": ["shop"]}]})
    browser.run("""const real = fetch;
        window.fetch = (url, options) => (/\\/(subscribers|keys)\\b/.test(url) ? new Promise(() => {}) : real(url, options))""")
    for page, part, untrue in (("/settings/status-pages?page=shop", "[aria-labelledby=sp-subscribers]", "(0)"), ("/settings/people", ".team", "Nobody yet")):
        visit(browser, page)
        browser.wait_run(f"the list of {page}", "return document.querySelector(arguments[0])", part)
        check(untrue not in browser.text(part), f"{page} says {untrue}")
        check(browser.run("return Boolean(document.querySelector(arguments[0] + ' [role=progressbar]'))", part), f"{page} is loading")
