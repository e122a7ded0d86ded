# SPDX-License-Identifier: MIT
"""The first visit to the dashboard, and the life of a probe there."""
from kit.browser import Browser, confirm, fill, pick, press
from kit.dashboard import log_in, look
from kit.probes import door_coordinator, standing
from kit.ui_probes import add_probe, paste_line
from lab import Lab, equal
from needs import needs

DONE = "return [...document.querySelectorAll('.first-steps li')].map((x) => x.className).join() === arguments[0]"


@needs("browser", "slow", seconds=40)
def test_dashboard_probes(lab: Lab) -> None:
    """The first steps tick themselves off. A probe joins with the line that the page shows, and is drained, renewed, revoked and removed."""
    c = door_coordinator(lab)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_run("five open steps", DONE, ",,,,")
    look(browser, "first-visit")
    browser.click(".first-steps a[href='/probes']")
    browser.wait_text("h1", "No probe is registered yet")
    tokyo = add_probe(lab, browser, "tokyo")
    fill(browser, "Region", "São Paulo")
    fill(browser, "Name", "Rack 7")
    for words in ("Identifier in files and the API: sao-paulo", "It will be saved as rack-7."):
        browser.wait_text("main form", words)
    fill(browser, "Name", "tokyo-1")
    press(browser, "Add a probe")
    browser.wait_run("the error at the name", "return document.querySelector('[aria-invalid=true]')?.value === 'tokyo-1'")
    equal([r["name"] for r in c.api.items("/api/v1/regions")], ["tokyo"], "a refused probe leaves no region behind")
    fill(browser, "Name", "")
    fill(browser, "Region", "frankfurt")
    browser.wait_text("main", "With two regions, both must agree", 60)
    for region in ("frankfurt", "virginia"):
        add_probe(lab, browser, region)
    browser.click("nav a[href='/']")
    browser.wait_run("the step of the probes", DONE, ",done,,,")
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    browser.wait_run("the step of the monitor", DONE, ",done,done,,")
    browser.click(".first-steps a[href^='/notifications?zone']")
    pick(browser, "Time zone", "Asia/Tokyo")
    press(browser, "Save", "dialog")
    browser.wait_text("main", "Your team’s time zone is Asia/Tokyo.", 60)
    equal(c.api.must("GET", "/api/v1/organizations/default")["time_zone"], "Asia/Tokyo", "the time zone")

    browser.click("nav a[href='/settings']")
    browser.click("nav a[href='/probes']")
    browser.click("a[href='/probes/tokyo-1']")
    press(browser, "Drain")
    browser.wait_text("main", "Return to service")
    browser.wait_text(".page-header", "run quorate probe undrain tokyo-1")
    equal(standing(c, "tokyo-1"), "drained", "the probe")
    press(browser, "Return to service")
    browser.wait_text(".page-header", "Active", 60)
    confirm(browser, "New token")
    browser.wait_text("main", "Waiting for tokyo-1")
    browser.messages()  # the refused name, and the regions that did not exist
    look(browser, "probe")
    browser.wait_text("main", "Waiting for tokyo-1")
    tokyo.stop()
    paste_line(lab, browser, tokyo)
    tokyo.start()
    browser.wait_text("main", "tokyo-1 is active.", 60)
    confirm(browser, "Revoke")
    browser.wait_text(".page-header", "Revoked")
    browser.wait_text(".page-header", "run quorate probe token tokyo-1")
    confirm(browser, "Remove")
    browser.wait_text("h1", "2 probes", 60)
    browser.click("nav a[href='/settings/regions']")
    confirm(browser, "Remove", row="tokyo")
    browser.wait_run("two regions", "return document.querySelectorAll('main tbody tr').length === 2")
