# SPDX-License-Identifier: MIT
"""The editor of a status page in the dashboard."""
from kit.browser import Browser, fill, open_details, pick, press
from kit.dashboard import log_in, look
from kit.ui_statuspages import begin_status_page, open_status_pages
from lab import Lab, check, equal
from needs import needs

PAGE = "/api/v1/status-pages/acme"
FRAME = "document.querySelector('iframe:not([hidden])')?.contentDocument"
CHOOSE_NOISE = """const canvas = Object.assign(document.createElement('canvas'), { width: 600, height: 300 }), c = canvas.getContext('2d');
    const image = c.createImageData(600, 300);
    for (let i = 0, x = 1; i < image.data.length; i++) image.data[i] = i % 4 === 3 ? 255 : (x = x * 16807 % 2147483647) & 255;
    c.putImageData(image, 0, 0);
    canvas.toBlob((blob) => { for (const input of document.querySelectorAll('input[type=file]')) { const files = new DataTransfer();
        files.items.add(new File([blob], 'logo.png', { type: blob.type })); input.files = files.files; input.dispatchEvent(new Event('change')) } })"""

CHOOSE_MISNAMED = """const canvas = Object.assign(document.createElement('canvas'), { width: 16, height: 16 });
    canvas.getContext('2d').fillRect(0, 0, 8, 8);
    canvas.toBlob((png) => { const input = document.querySelectorAll('input[type=file]')[2], files = new DataTransfer();
        files.items.add(new File([png], 'icon.jpg', { type: 'image/jpeg' })); input.files = files.files; input.dispatchEvent(new Event('change')) })"""


def choose_in_row(browser: Browser, name: str, words: str) -> None:
    browser.click(f"button[aria-label='Move or remove {name}']")
    press(browser, words, ":popover-open")


@needs("browser", "slow", seconds=15)
def test_dashboard_status_page_editor(lab: Lab) -> None:
    """A component is one row, an error stands in its row, the preview follows the form and stores nothing, and large images are scaled down."""
    coordinator = lab.coordinator().start()
    for name, more in (("shop", {}), ("cart", {"service": "Payments"})):
        coordinator.api.must("POST", "/api/v1/monitors", {"name": name, "heartbeat": "1d", **more})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    open_status_pages(browser)
    begin_status_page(browser, "ACME", "Shop <b>", "shop")
    pick(browser, "Add a service or monitor", "Payments", "cart")
    fill(browser, "Group", "Store")
    browser.click("[aria-label='Graph of the response time of Payments']")
    check(browser.run("return document.querySelector('.sp-rows > li:nth-child(2)').offsetHeight") < 60, "a component is one row")
    choose_in_row(browser, "Payments", "Move up")
    choose_in_row(browser, "cart", "Remove")
    for title in ("Appearance", "Language and time zone", "Subscriptions and access"):
        open_details(browser, title)
    fill(browser, "Color", "#0b5fff")
    press(browser, "Add link")
    fill(browser, "Link text", "Privacy")
    fill(browser, "Link URL", "acme.example")
    fill(browser, "Language", "ja")
    pick(browser, "Time zone", "Asia/Tokyo")
    fill(browser, "Sites that may embed the page", "https://app.acme.example")
    press(browser, "Custom component")
    press(browser, "Create")
    browser.wait_text(".sp-rows > li:nth-child(3) .t-down", "is required")
    browser.wait_text("li.sp-row .t-down", "mailto")
    choose_in_row(browser, "row 3", "Remove")
    fill(browser, "Link URL", "https://acme.example/privacy")
    browser.run(CHOOSE_NOISE)
    browser.wait_run("the three images", "return document.querySelectorAll('.sp-image img').length === 3")
    browser.run(CHOOSE_MISNAMED)
    browser.wait_run("the small icon", "return document.querySelectorAll('.sp-image img')[2].naturalWidth === 16")
    browser.wait_run("the preview", f"return {FRAME}?.querySelector('h4')?.textContent === 'Shop <b>' && {FRAME}.querySelector('.logo')?.offsetHeight === 36")
    fill(browser, "Dark mode", "true")
    browser.wait_run("the dark preview", f"return {FRAME}.defaultView.matchMedia('(prefers-color-scheme: dark)').matches")
    equal(coordinator.api.get(PAGE).status, 404, "the page before it is created")
    browser.open(browser.run("return location.href"))
    browser.wait_run("the logo after a reload", f"return {FRAME}?.querySelector('.logo')?.offsetHeight === 36")
    browser.run("for (const one of document.querySelectorAll('main details')) one.open = true")
    browser.click(".sp-row [aria-expanded][aria-controls]")
    browser.messages()  # previews of the unfinished form are refused
    look(browser, "status-page-editor")
    press(browser, "Create")
    browser.wait_text("main", "/s/acme", 60)
    page = coordinator.api.must("GET", PAGE)
    equal([[one.get(key) for key in ("name", "group", "services", "monitors", "show_response_time")] for one in page["components"]],
          [["Payments", None, ["Payments"], None, True], ["Shop <b>", "Store", None, ["shop"], None]], "the components")
    equal([page[key] for key in ("title", "color", "links", "language", "time_zone", "embed_origins")],
          ["ACME", "#0b5fff", [{"text": "Privacy", "url": "https://acme.example/privacy"}], "ja", "Asia/Tokyo", ["https://app.acme.example"]], "the settings")
    equal([page[key].partition(";")[0] for key in ("logo", "dark_logo", "icon")], ["data:image/webp", "data:image/webp", "data:image/png"], "the images")
    coordinator.api.must("POST", "/api/v1/organizations", {"name": "nordwind", "title": "Nordwind GmbH"})
    coordinator.api.must("PUT", "/api/v1/status-pages/nw", {"organization": "nordwind", "title": "Ferries", "components": [{"name": "All", "services": ["x"]}]})
    browser.open(browser.run("return location.href"))
    browser.wait_text("main tbody", "Ferries\tNordwind GmbH")
    look(browser, "status-page-list")
