# SPDX-License-Identifier: MIT
"""The dashboard behind a proxy without TLS, where browsers send no Sec-Fetch-Site."""
from kit.api import V1
from kit.browser import Browser, fill
from kit.dashboard import ENTER, begin_session, log_in
from lab import Lab, check, equal, free_port, read, write
from needs import needs
from peers import Nginx, run


@needs("dashboard")
def test_dashboard_origin_rules(lab: Lab) -> None:
    """Origin counts only without Sec-Fetch-Site, and only with the exact scheme, host and port of `url`."""
    c = lab.coordinator(url="http://Monitor.lan:80").start()
    cookie = begin_session(lab, c, {"key": c.api.key})
    refused = [None, "", "null", "monitor.lan", "https://monitor.lan", "https://monitor.lan:80", "http://monitor.lan:8080", "http://monitor.lan.",
               "http://a.monitor.lan", "http://monitor.lan.example", "http://monitor.la", "http://a@monitor.lan", "http://monitor.lan/a", "http://"]
    rows = [(None, origin, 403) for origin in refused] + [(site, "http://monitor.lan", 403) for site in ("cross-site", "same-site", "none")]
    for i, (site, origin, status) in enumerate([*rows, (None, "http://monitor.lan", 201), ("same-origin", "https://other.lan", 201)]):
        headers = {name: value for name, value in (("Cookie", cookie), ("Sec-Fetch-Site", site), ("Origin", origin)) if value is not None}
        equal(c.api.call("POST", f"{V1}/regions", {"name": f"r{i}"}, key=None, headers=headers).status, status, f"a change with {site} and {origin}")


@needs("dashboard")
def test_dashboard_origin_without_url(lab: Lab) -> None:
    """The error does not present the default as the operator's `url`, and says that it must be set."""
    c = lab.coordinator()
    c.conf.pop("url", None)
    c.configure()
    cookie = begin_session(lab, c.start(), {"key": c.api.key})
    response = c.api.call("POST", f"{V1}/regions", {"name": "r"}, key=None, headers={"Cookie": cookie, "Origin": "http://monitor.lan"})
    check(response.status == 403 and b"url in coordinator.yml must be set" in response.body, f"the remedy: {response.body!r}")


@needs("browser", "netns", "slow", seconds=15)
def test_dashboard_origin_nginx(lab: Lab) -> None:
    """Chromium saves a monitor through nginx at the host of `url`. At another name of the same proxy, the error names the right one."""
    run("mount", "--bind", write(lab.file("hosts"), "127.0.0.1 localhost monitor.lan other.lan\n"), "/etc/hosts")
    lab.closers.append(lambda: run("umount", "/etc/hosts"))
    port, log = free_port(), lab.file("requests")
    url = f"http://monitor.lan:{port}"
    c = lab.coordinator(url=url).start()
    lab.trio(c)
    server = ("log_format origin '$request_method $uri $http_sec_fetch_site $http_origin';\n"
              f"server {{ listen 127.0.0.1:{port}; access_log {log} origin; location / {{ proxy_pass http://127.0.0.1:{c.api.port}; }} }}\n")
    Nginx(lab, "proxy", [server]).start(("127.0.0.1", port))
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"{url}/new")
    browser.type("#what", f"{url}/readyz{ENTER}")
    browser.wait_text(".fields", "Response time limit", 60)
    fill(browser, "Name", "wiki")
    browser.click(".fields button.main")
    browser.wait_text("h1", "wiki", 60)
    equal([m["name"] for m in c.api.must("GET", f"{V1}/monitors")["items"]], ["wiki"], "the monitors")
    check(f"POST {V1}/monitors - {url}\n" in read(log), f"the browser sent Origin and no Sec-Fetch-Site: {read(log)}")

    browser.open(lab.cli(c, "dashboard").stdout.strip().replace("monitor.lan", "other.lan"))
    browser.wait_run("the log-in", "return Boolean(document.querySelector('header nav'))")
    browser.open(f"http://other.lan:{port}/new")
    browser.type("#what", f"{url}/healthz{ENTER}")
    browser.wait_text("main", f"accepted: a page at '{url}'", 60)
