# SPDX-License-Identifier: MIT
"""Monitors are registered in the dashboard: from an address, and from the rows of a spreadsheet."""
from kit.api import V1
from kit.browser import Browser, pick, press
from kit.dashboard import ENTER, log_in, look
from lab import Lab, equal, wait_for
from needs import needs
from peers import Site


@needs("browser", "slow", seconds=60)
def test_registration_address(lab: Lab) -> None:
    """Paste an address, see what each region sees, choose what has to stay true, save, and see it up."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    site = Site(lab)
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", "No monitors yet", 60)
    browser.click("main a[href='/new']")
    browser.type("#what", site.url + ENTER)
    press(browser, "Use")
    browser.wait_text(".trial", "3 of 3 regions report up with these settings", 60)
    equal(browser.run("return [...document.querySelectorAll('.evidence .badge')].map((x) => x.innerText.trim())"), ["Up"] * 3, "what the regions see")
    text = browser.run("return document.querySelector('.fields textarea').value")
    look(browser, "new")
    browser.click(".fields button.main")
    browser.wait_text("h1", site.url.removeprefix("http://").rstrip("/"), 60)
    saved = wait_for(lambda: coordinator.api.items(f"{V1}/monitors"), "the monitor")[0]
    equal((saved["target"], saved["expect"].get("body_contains")), (site.url, [text]), "what was saved")
    lab.wait_state(coordinator, saved["id"], "up", 90)


@needs("browser", seconds=60)
def test_registration_rows(lab: Lab) -> None:
    """Rows of a spreadsheet, with a header and quotes, become monitors, all or none; an unreadable row and a rejected one are named."""
    coordinator = lab.coordinator().start()
    coordinator.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    rows = ["customer\\taddress", '"予約\\n""A"", B"\\thttps://yoyaku.example.com/?f=id,name', "ASP.NET\\thttps://app.example.com/",
            "<img src=x onerror=alert(1)>\\tmail.example.com:25", "router\\t192.0.2.1"]
    browser.click("nav a[href='/new']")
    browser.type("#what", "x")

    def paste(text: str) -> None:
        browser.run(f"""const box = document.querySelector('#what'); box.value = '{text}';
            box.dispatchEvent(new Event('input', {{ bubbles: true }}))""")
        browser.click(".paste button")

    paste("\\n".join([*rows, "no address", "twin\\thttps://a.example.com/", "twin\\thttps://b.example.com/"]))
    browser.wait_text("[role=alert]", "Line 7: no URL or host")
    browser.wait_text("[role=alert]", "Line 9: line 8 has the name 'twin' too")
    paste("\\n".join([*rows, "port\\thttps://a.example.com:0/"]))
    browser.wait_text("main", "Nothing was saved", 60)
    equal(len(browser.messages()), 1, "complaints of the browser, which notes the refusal")
    paste("\\n".join(rows))
    browser.wait_text("main", "Create 4 monitors")
    wait_for(lambda: browser.run("return document.querySelector('section button.main')?.disabled") is False, "the answer to the rehearsal", 60)
    pick(browser, "Organization", "acme")
    wait_for(lambda: browser.run("return document.querySelector('section button.main')?.disabled") is False, "the plan for acme", 60)
    look(browser, "rows")
    browser.click("section button.main")
    wait_for(lambda: browser.run("return location.search") == "?org=acme", "the monitors of acme", 60)
    equal(sorted((m["type"], m["target"], m["name"]) for m in coordinator.api.items(f"{V1}/monitors?organization=acme")),
          [("http", "https://app.example.com/", "ASP.NET"), ("http", "https://yoyaku.example.com/?f=id,name", '予約 "A", B'),
           ("ping", "192.0.2.1", "router"), ("tcp", "mail.example.com:25", "<img src=x onerror=alert(1)>")], "the monitors")
