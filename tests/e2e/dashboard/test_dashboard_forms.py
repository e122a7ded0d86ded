# SPDX-License-Identifier: MIT
"""What forms accept, propose and say, in cases that are easy to get wrong."""
import datetime
import os
import re
import socketserver
import threading

from kit.api import V1, open_alert
from kit.browser import Browser, confirm, fill, press
from kit.clocks import noon_of
from kit.dashboard import PICTURES, definition, log_in, look, speak, start, visit
from kit.showcase import Server
from lab import Lab, check, equal, wait_for
from needs import needs


@needs("browser", seconds=6)
def test_dashboard_other_hosts(lab: Lab) -> None:
    """The option is found as "servers", takes hosts with commas, and can be emptied."""
    c, browser = start(lab)
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    visit(browser, "/monitors/shop/edit")
    fill(browser, "Add an option", "servers")
    browser.wait_text("[role=option]", "Other hosts")
    browser.click("[role=option]")
    fill(browser, "Down when fewer hosts work than", "2")

    def hosts() -> tuple[object, object]:
        stored = definition(c, "shop")
        return stored.get("request", {}).get("other_hosts"), stored.get("expect", {}).get("working_hosts")

    for typed, expected in (("127.0.0.2, 127.0.0.3", (["127.0.0.2", "127.0.0.3"], 2)), ("", (None, None))):
        fill(browser, "Other hosts", typed)
        press(browser, "Save", ".outcome")
        browser.wait_text(".outcome", "Saved.")
        equal(hosts(), expected, f"the hosts after {typed!r}")


@needs("browser", seconds=8)
def test_dashboard_probe_names(lab: Lab) -> None:
    """The second probe of a region gets a free name, and a removed probe leaves no nameless region on a monitor's page."""
    c, browser = start(lab)
    lab.trio(c)
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    first = c.api.items(f"{V1}/probes")[0]
    wait_for(lambda: any(r["probe"] == first["name"] for r in c.api.must("GET", f"{V1}/monitors/shop/results")["items"]), "its result", 60)
    c.api.must("DELETE", f"{V1}/probes/{first['name']}")
    visit(browser, "/monitors/shop")
    browser.wait_run("the regions", "return document.querySelectorAll('table.regions tbody tr').length >= 2")
    equal(browser.run("return document.querySelectorAll('table.regions tbody tr').length"), 2, "the rows of regions")
    visit(browser, "/probes")
    for name in ("lima-1", "lima-2"):
        fill(browser, "Region", "lima")
        browser.wait_text("main form", name)
        press(browser, "Add a probe", "main form")
        browser.wait_run(f"the probe {name}", "return [...document.querySelectorAll('.joining')].some((x) => x.innerText.includes(arguments[0]))", name)


@needs("browser", seconds=5)
def test_dashboard_ended_window(lab: Lab) -> None:
    """The form of a weekly window shows its days, and does not call a window current that was ended."""
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix).start()
    window = c.api.must("POST", f"{V1}/maintenances", {"organization": "default", "every": ["friday"], "at": "11:00", "for": "3h", "zone": "UTC"})["id"]
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, f"/settings/maintenance?edit={window}")
    browser.wait_text(".next-run", "In effect until")
    visit(browser, "/settings/maintenance")
    confirm(browser, "End now")
    wait_for(lambda: not c.api.must("GET", f"{V1}/maintenances/{window}")["on"], "the end")
    visit(browser, f"/settings/maintenance?edit={window}")
    browser.wait_text(".next-run", "22 Jan")
    browser.wait_text("main form details[open]", "Fri")
    look(browser, "ended-window")


class PickySmtp(socketserver.StreamRequestHandler):
    """Rejects the mailbox gone@."""

    def handle(self) -> None:
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            if line.startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                any(part == b".\r\n" for part in self.rfile)
            self.wfile.write(b"550 5.1.1 no such user\r\n" if b"<gone@" in line else b"250 ok\r\n")


@needs("browser", seconds=8)
def test_dashboard_rejected_mail(lab: Lab) -> None:
    """The test of a channel names the address that is rejected, and an undelivered notification names its person, monitor and case."""
    smtp = Server(("127.0.0.1", 0), PickySmtp)
    threading.Thread(target=smtp.serve_forever, daemon=True).start()
    lab.closers.append(smtp.shutdown)
    port = smtp.server_address[1]
    c = lab.coordinator(receivers={"allow": ["127.0.0.0/8"], "ports": [port]}).start()
    for name in ("anna", "gone"):
        c.api.must("PUT", f"{V1}/secrets/{name}", {"value": f"{name}@example.test"})
    c.api.must("PUT", f"{V1}/receivers/default", {
        "senders": [{"name": "email", "server": f"127.0.0.1:{port}", "tls": "none", "from": "alerts@example.test"}],
        "channels": [{"name": "team", "email": [{"secret": "anna"}, {"secret": "gone"}]}],
        "people": [{"name": "ken", "title": "Ken Sato", "email": "gone@example.test"}], "routes": [{"name": "all", "to": ["ken"]}]})
    lab.wait_settled(c)
    open_alert(c, "shop")
    case = wait_for(lambda: c.api.items(f"{V1}/deadletters") and c.alerts(kind="down")[0]["case"], "the dead letter", 60)
    browser = Browser(lab)
    log_in(lab, c, browser)
    visit(browser, "/settings/channels")
    browser.wait_text("[aria-labelledby=dead]", f"Ken Sato, by email\tshop {case}")
    press(browser, "Send a test", row="team")
    browser.wait_text("main tbody", "anna@example.test: delivered, gone@example.test: rejected (550)")
    look(browser, "rejected-mail")


@needs("browser", seconds=10)
def test_dashboard_japanese_forms(lab: Lab) -> None:
    """A new customer gets the dashboard's language. Errors have the true length of a text, local times, and no English names."""
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix).start()
    must = c.api.must
    must("PUT", f"{V1}/receivers/default", {"senders": [{"name": "email", "server": "127.0.0.1:9", "tls": "none", "from": "status@example.test"}]})
    page = {"name": "shop", "components": [{"name": "Shop", "services": ["shop"]}], "email_channel": "sender:email"}
    must("POST", f"{V1}/status-pages", page)
    for method, path, body, words in (("POST", "status-pages", page, "ステータスページ"), ("PUT", "receivers/default", {"senders": []}, "メールサーバー"),
                                      ("PUT", "status-pages/shop", page | {"title": "あ" * 27}, "全角は 26 文字まで")):
        message = c.api.call(method, f"{V1}/{path}", body, headers={"Accept-Language": "ja-x-form"}).json["errors"][0]["message"]
        check(words in message and not re.search("[a-z]{3}", message.replace("'shop'", "")), message)
    must("PUT", f"{V1}/status-pages/shop", page | {"title": "あ" * 26})

    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="Asia/Tokyo")
    log_in(lab, c, browser)
    speak(browser, "ja")
    visit(browser, "/settings/organizations?new=1")
    fill(browser, "名前", "west")
    browser.click("main form [type=submit]")
    west = wait_for(lambda: next((o for o in c.api.items(f"{V1}/organizations") if o["name"] == "west"), None), "the customer")
    equal(west.get("language"), "ja", "its language")
    must("POST", f"{V1}/seals", {"organization": "west", "month": "2026-11"})
    must("DELETE", f"{V1}/organizations/west")
    must("POST", f"{V1}/organizations", {"name": "west"})
    browser.open(f"http://127.0.0.1:{c.port}/reports/seals")
    browser.wait_text("main tbody", "west（削除済み）")
    visit(browser, "/reports/seals?new=1")
    browser.type("main form input[type=text]:not([role])", "2027-01")
    browser.click("main form [type=submit]")
    browser.wait_text("main form", "2027年2月1日 10:00")
    browser.resize(390)
    browser.picture(os.path.join(PICTURES, "japanese-error.png"))
