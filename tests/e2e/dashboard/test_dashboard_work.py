# SPDX-License-Identifier: MIT
"""What people do in the dashboard by day: change monitors, read reports, and look after channels and keys."""
from kit.api import V1
from kit.browser import Browser, fill, press, remove_row
from kit.dashboard import log_in, look
from kit.ui_notifications import open_settings
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site

# Lets the page ask for an address again, and holds the answers back in window.held. Nothing else is read from then on, so nothing corrects them.
HOLD_ANSWERS = """const [path] = arguments, real = fetch;
    Object.assign(window, { held: [], asked: 0 });
    window.fetch = async (url, options) => {
        if (options.method !== 'GET') return real(url, options);
        if (!url.startsWith(path)) return window.asked ? new Promise(() => {}) : real(url, options);
        window.asked++;
        const answer = await real(url, options), value = await answer.json();
        answer.json = async () => value;
        return new Promise((done) => window.held.push(() => done(answer)));
    };
    dispatchEvent(new Event('visibilitychange'))"""


@needs("browser", seconds=60)
def test_dashboard_actions(lab: Lab) -> None:
    """On the page of a monitor: check it now, and change a threshold and nothing else."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    site = Site(lab)
    shop = lab.monitor(coordinator, "shop", "http", site.url, memo="call the shop", expect={"follow": 3, "body_contains": ["shop", "welcome"]})
    before = coordinator.api.must("GET", f"{V1}/monitors/{shop}")
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", "up", 90)
    browser.open(f"http://127.0.0.1:{coordinator.port}/monitors/{shop}")
    press(browser, "Check now")
    wait_for(lambda: browser.run("return document.querySelectorAll('.evidence .badge.tone-up').length") == 3, "what three regions see", 60)
    browser.click("dialog > button")
    browser.click(".monitor-actions a[href$='/edit']")
    browser.wait_text(".fields", "Response time limit", 60)
    look(browser, "edit")
    fill(browser, "Response time limit (ms)", "900")
    press(browser, "Replay past results")
    browser.wait_text(".fields", "these settings would have raised 0 alerts; the saved settings, 0.", 60)
    press(browser, "Save")
    browser.wait_text(".fields", "Saved.", 60)
    after = wait_for(lambda: (m := coordinator.api.must("GET", f"{V1}/monitors/{shop}"))["revision"] > before["revision"] and m, "the change", 60)
    equal(after["expect"], {**before["expect"], "response_time": {"warning": "900ms"}}, "the expectations")
    equal({k for k in after if after[k] != before.get(k)} - {"revision", "expect", "state", "since"}, set(), "what else has changed")


@needs("browser", "slow", seconds=60)
def test_dashboard_late_answer(lab: Lab) -> None:
    """An alert stays acknowledged on its page when an answer from before the click arrives after it."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    lab.monitor(coordinator, "shop", "tcp", "127.0.0.1:9")
    case = wait_for(lambda: coordinator.alerts(kind="down"), "the alert", 90)[0]["case"]
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.click(".problems .case")
    browser.wait_text(".monitor-actions", "Acknowledge", 60)
    browser.run(HOLD_ANSWERS, f"{V1}/alerts/{case}")
    browser.wait_run("an answer that is held back", "return window.held.length > 0 && window.asked === window.held.length")
    press(browser, "Acknowledge")
    browser.wait_text(".timeline", "Acknowledged by first admin", 60)
    browser.run("for (const arrive of window.held) arrive(); return new Promise((done) => requestAnimationFrame(() => setTimeout(done)))")
    check("Acknowledged by first admin" in browser.text(".timeline"), f"the alert after the late answer: {browser.text('main')}")


@needs("browser", "slow", seconds=60)
def test_dashboard_office(lab: Lab) -> None:
    """The report names the outage with its case; a channel is tested, and a key is made and removed."""
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    site = Site(lab)
    shop = lab.monitor(coordinator, "=shop", "http", site.url)
    lab.wait_state(coordinator, shop, "up", 60)
    site.down()
    case = wait_for(lambda: coordinator.alerts(kind="down"), "the alert", 90)[0]["case"]
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.click("nav a[href='/reports']")
    browser.wait_text("main", case, 60)
    check(" ms" in browser.text("[aria-labelledby=figures]"), "the report has the response time")
    browser.run("""URL.createObjectURL = (blob) => { blob.arrayBuffer().then((b) => { window.saved = [...new Uint8Array(b)]; }); return '#'; };
        HTMLAnchorElement.prototype.click = () => {}""")
    press(browser, "CSV")
    saved = bytes(wait_for(lambda: browser.run("return window.saved"), "the download")).decode().splitlines()
    browser.run("delete HTMLAnchorElement.prototype.click")
    printed = lab.cli(coordinator, "report", "availability", "--csv", "--spreadsheet").stdout.splitlines()
    equal([saved[0], saved[1].split(",")[:3]], [printed[0], printed[1].split(",")[:3]], "the download has the format of --csv --spreadsheet")
    browser.run("""for (const table of document.querySelectorAll('.figures tbody'))
        while (table.rows.length < 40) table.append(table.rows[0].cloneNode(true))""")  # as many as a table has at most
    check(1 <= browser.printed_pages() <= 3, f"a full report has {browser.printed_pages()} pages")
    open_settings(browser, "channels")
    browser.wait_text("main", receiver.channel["name"], 60)
    press(browser, "Send a test")
    browser.wait_text("main", "Accepted.", 60)
    look(browser, "settings")
    open_settings(browser, "people")
    press(browser, "New key")
    fill(browser, "Name", "night shift")
    fill(browser, "Role", "responder")
    press(browser, "Create")
    browser.wait_text("dialog .copy", "qk_", 60)
    lab.secret(browser.text("dialog code"))
    press(browser, "Done", "dialog")
    made = next(k for k in coordinator.api.items(f"{V1}/keys") if k["name"] == "night shift")
    equal(made["role"], "responder", "the role of the key")
    remove_row(browser, "[aria-labelledby=keys]", "night shift")
    wait_for(lambda: all(k["name"] != "night shift" for k in coordinator.api.items(f"{V1}/keys")), "the removal of the key", 60)
    check(browser.messages() == [], "the browser complains about nothing")


@needs("browser", "slow", seconds=60)
def test_dashboard_begin(lab: Lab) -> None:
    """A new installation says what it lacks: probes, monitors and channels."""
    coordinator = lab.coordinator().start()
    browser = Browser(lab)
    log_in(lab, coordinator, browser)
    browser.wait_text("h1", "No monitors yet", 60)
    browser.click("nav a[href='/settings']")
    browser.click("nav a[href='/probes']")
    browser.wait_text("h1", "No probe is registered yet")
    lab.monitor(coordinator, "shop", "tcp", "127.0.0.1:9")
    open_settings(browser, "channels")
    browser.wait_text("main", "Nobody is notified of alerts yet", 60)
