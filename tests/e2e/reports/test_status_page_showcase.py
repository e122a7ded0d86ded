# SPDX-License-Identifier: MIT
"""A whole status page with realistic data, and its picture for the manual."""
import os
import time

from kit.browser import Browser
from kit.dashboard import PICTURES
from kit.showcase import V1, Showcase
from kit.status_pages import headline, look, page
from lab import Lab, wait_for
from needs import needs

# The logo is drawn in the browser, so that the repository needs no image file.
LOGO = """const canvas = Object.assign(document.createElement('canvas'), { width: 72, height: 72 }), c = canvas.getContext('2d');
    c.fillStyle = '#4338ca'; c.roundRect(0, 0, 72, 72, 18); c.fill();
    c.fillStyle = c.strokeStyle = '#fff'; c.lineWidth = 5; c.beginPath(); c.roundRect(17, 28, 38, 29, 5); c.fill();
    c.beginPath(); c.arc(36, 27, 10, Math.PI, 0); c.stroke(); return canvas.toDataURL()"""


@needs("browser", "netns", "long", seconds=60)
def test_status_page_showcase(lab: Lab) -> None:
    """With groups, a graph, 90 days of history and incidents, the page has no fault in either language. Writes the manual's picture."""
    shop = Showcase(lab, days=91)
    c, browser = shop.coordinator, Browser(lab, latency_ms=0)
    components = [{"name": "Storefront", "group": "Online shop", "services": ["Storefront"]}, {"name": "Checkout", "group": "Online shop", "monitors": ["Checkout"]},
                  {"name": "Accounts", "services": ["Accounts"]}, {"name": "Public API", "services": ["Public API"], "show_response_time": True}]

    def update(minutes_ago: int, stage: str, text: str) -> dict[str, str]:
        return {"at": time.strftime("%Y-%m-%dT%H:%M:00Z", time.gmtime(time.time() - 60 * minutes_ago)), "stage": stage, "text": text}

    settings = {"title": "Example Shop", "logo": browser.run(LOGO), "contact": "https://help.example.com/", "components": components,
                "links": [{"text": "Help center", "url": "https://help.example.com/"}, {"text": "Privacy", "url": "https://www.example.com/privacy"}]}
    incidents = [{"title": "Errors from the orders API", "components": ["Public API"], "updates": [
        update(3 * 1440 - 4, "investigating", "Some requests for orders fail."), update(3 * 1440 - 20, "resolved", "We have rolled back a faulty release.")]},
        {"title": "Payments fail at checkout", "components": ["Checkout"], "updates": [
            update(0, "identified", "Our payment service is unavailable. Your cart is saved. The next update follows within 20 minutes.")]}]
    shop.start_outage("Checkout")
    for language, words in (("ja", "Checkoutで障害が発生しています"), ("en", "Outage: Checkout")):
        c.api.must("PUT", f"{V1}/status-pages/shop", {**settings, "language": language, "incidents": incidents})
        wait_for(lambda: headline(page(c, "shop")) == words, "the outage on the page")
        browser.open(f"http://127.0.0.1:{c.port}/s/shop/?{language}")
        look(browser, f"status-showcase-{language}", (390, 1440))
    browser.theme("light")
    browser.resize(960)
    browser.open(f"http://127.0.0.1:{c.port}/s/shop/")
    browser.resize(960, browser.run("return Math.round(document.querySelector('#components .panel > li:nth-child(2)').getBoundingClientRect().bottom)"))
    os.makedirs(f"{PICTURES}/manual", exist_ok=True)
    browser.picture(f"{PICTURES}/manual/status-page.png", whole=False)
