# SPDX-License-Identifier: MIT
"""Cookies beside a stated Cookie header, and in the dashboard's editor."""
import http.server
import json
import os
import subprocess
import threading
from urllib.parse import parse_qs, urlencode, urlsplit

from kit.api import FOLLOW, add_disabled, meaning
from kit.browser import fill, press
from kit.dashboard import look, start
from kit.ui_editor import add_option, labels, visit
from lab import BUILD, Lab, equal, wait_for, write
from needs import needs

STATED = "id=stated; other=1"
BOTH = "id=site; other=1"
# What the first response sets, where it leads (OTHER is another port), more headers, and the Cookie line of the second request.
CASES = [("lang=en", "/b", {}, "lang=en; " + STATED), ("id=site", "/b", {}, BOTH), ("other=2; HttpOnly", "/b", {}, "other=2; id=stated"),
         ("i=1", "/b", {}, "i=1; " + STATED), ("ID=1", "/b", {}, "ID=1; " + STATED),
         ("id=site; Path=/b", "/b/c", {}, BOTH), ("id=site; Path=/b/", "/b?c", {}, BOTH), ("id=site; Path=/b", "/bc", {}, STATED),
         ("id=site; Secure", "/b", {}, STATED), ("id=site; Max-Age=0", "/b", {}, STATED), ("id=site; Max-Age=3600", "/b", {}, BOTH),
         ("id=site", "/b", {"Host": "www.shop.test:81"}, BOTH), ("id=site; Domain=shop.test", "/b", {"Host": "www.shop.test"}, BOTH),
         ("id=site", "/b", {"Cookie": "id=stated"}, "id=site"), ("lang=en", "OTHER/b", {}, "lang=en")]


@needs(check=True)
def test_stated_cookies(lab: Lab) -> None:
    """A request has one Cookie line, in which the site's cookies replace stated ones. Stated ones do not go to another origin."""
    seen = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            query = parse_qs(urlsplit(self.path).query)
            seen.append(self.headers.get_all("Cookie"))
            self.send_response(302 if query else 200)
            for name, values in query.items():
                self.send_header(name, values[0])
            self.end_headers()

        def log_message(self, *_):
            pass

    servers = [http.server.HTTPServer(("127.0.0.2", 0), Handler) for _ in range(2)]
    own, other = (f"http://127.0.0.2:{server.server_port}" for server in servers)
    monitors, wanted = [], []
    for cookie, location, headers, line in CASES:
        url, headers = f"{own}/?" + urlencode({"Set-Cookie": cookie, "Location": location.replace("OTHER", other)}), {"Cookie": STATED, **headers}
        for options in {"http": url, "request": {"headers": headers, "cookies": True}, **FOLLOW}, \
                       {"journey": url, "request": {"headers": headers}, "steps": [{"name": "page"}]}:
            monitors.append({"name": str(len(monitors)), **options})
            wanted += [[headers["Cookie"]], [line]]
    for server in servers:
        threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-c", write(lab.file("probe.yml"), "allow: [127.0.0.0/8]\n"), "-f", "-",
                               "--concurrency", "1"], input=json.dumps({"monitors": monitors}), env=lab.env, capture_output=True, text=True, timeout=120)
    finally:
        for server in servers:
            server.shutdown()
            server.server_close()
    equal(done.returncode, 0, done.stdout + done.stderr)
    equal(seen, wanted, "the Cookie lines of all requests")


@needs("browser", "slow", seconds=15)
def test_editor_keeps_cookies(lab: Lab) -> None:
    """Another number of redirects leaves cookies on, and the form shows that. They end with the redirects."""
    c, browser = start(lab)
    add_disabled(c, fewer=FOLLOW, none=FOLLOW)
    switch, limit = "Follow redirects", "Follow redirects: at most"
    for name, typed, wanted in ("fewer", [(limit, "5")], (5, True)), ("none", [(limit, "2"), (switch, "false")], (0, False)):
        visit(browser, f"/monitors/{c.api.must('GET', '/api/v1/monitors/' + name)['id']}/edit")
        for label, text in typed:
            fill(browser, label, text)
        wait_for(lambda: "Cookies" in labels(browser), "the option")
        press(browser, "Save")
        wait_for(lambda: meaning(c)[name] != (20, True), "the change")
        equal(meaning(c)[name], wanted, name)
    visit(browser, "/")
    browser.wait_text(".monitors", "none")
    visit(browser, "/monitors/none/edit")
    add_option(browser, switch)
    fill(browser, switch, "true")
    look(browser, "editor-follow")
    press(browser, "Save")
    wait_for(lambda: meaning(c)["none"] == (20, True), "the redirects of the added option")


@needs("browser", seconds=5)
def test_editor_timeout_follows(lab: Lab) -> None:
    """A timeout that a short interval has implied follows an edited interval. Other timeouts stay."""
    c, browser = start(lab)
    for name, options, wanted in (("implied", {"interval": "5s"}, "10s"), ("short", {"interval": "5s", "timeout": "3s"}, "3s"),
                                  ("long", {"interval": "30s", "timeout": "30s"}, "30s")):
        add_disabled(c, **{name: options})
        visit(browser, f"/monitors/{c.api.must('GET', '/api/v1/monitors/' + name)['id']}/edit")
        fill(browser, "Interval", "2m")
        press(browser, "Save")
        wait_for(lambda: c.api.must("GET", f"/api/v1/monitors/{name}")["interval"] == "2m", "the change")
        equal(c.api.must("GET", f"/api/v1/monitors/{name}?effective=true")["timeout"], wanted, name)
