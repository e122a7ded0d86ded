# SPDX-License-Identifier: MIT
"""Status pages: what customers see of their services, without a key."""
import base64
import contextlib
import datetime
import http.client
import os
import re
import socket
import sqlite3
import ssl
import subprocess
import threading
import time
import uuid
import xml.etree.ElementTree as ElementTree

from kit.api import V1
from kit.browser import Browser
from kit.clocks import noon_of
from kit.status_pages import ATOM, at_host, cli, headline, look, page, remember, set_up, visit
from kit.ui_history import encode_rollup
from lab import ROOT, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, certificates


@needs("virtual", check=True)
def test_status_page_outage(lab: Lab) -> None:
    """The page follows the quorum within seconds, in all its forms; a notice stands beside what was measured, and does not change it."""
    coordinator, site = set_up(lab)
    url = cli(lab, coordinator, "add", "acme", "--org", "acme", "--component", "Shop & more=service:shop")
    equal(url, f"{coordinator.conf.get('url', 'http://127.0.0.1:7443')}/s/acme/", "the address of the page")
    text = page(coordinator, "acme")
    equal(headline(text), "All systems operational", "the headline")
    check("Shop &amp; more" in text and "ACME &lt;Ltd.&gt;" in text and "JST" in text, "names as text, and times with their zone")
    for secret in ("front-7", site.url, "tokyo"):
        check(secret not in text, f"the page has no {secret}")
    site.down()
    wait_for(lambda: headline(page(coordinator, "acme")) == "Outage: Shop &amp; more" or None, "the outage on the page", 40)
    cli(lab, coordinator, "notice", "acme", "All is well", "Believe <b>me</b>.")
    text = wait_for(lambda: "All is well" in page(coordinator, "acme") and page(coordinator, "acme"), "the notice on the page")
    equal(headline(text), "Outage: Shop &amp; more", "the headline, whatever people write")
    check("Believe &lt;b&gt;me&lt;/b&gt;." in text, "what people write stays text")
    status = visit(coordinator, "/s/acme/status.json").json
    equal((status["state"], status["components"][0]["state"], len(status["components"][0]["days"])), ("down", "down", 90), "the page for programs")
    check(status["components"][0]["days"][-1]["down_s"] > 0, "the outage is in the bar of today")
    feed = ElementTree.fromstring(visit(coordinator, "/s/acme/feed.atom").body)
    equal([entry.findtext(f"{ATOM}title") for entry in feed.iter(f"{ATOM}entry")][0], "All is well", "the newest entry of the feed")
    check(b"Does not work" in visit(coordinator, "/s/acme/badge.svg").body, "the badge")
    site.up()
    wait_for(lambda: headline(page(coordinator, "acme")) == "All is well" or None, "the notice in the headline once all is measured up", 40)
    cli(lab, coordinator, "notice", "acme", "All is well", "It is.", "--end")
    wait_for(lambda: headline(page(coordinator, "acme")) == "All systems operational" or None, "the end of the notice")
    check("outage on one day" in page(coordinator, "acme"), "the outage stays in the past")
    equal(len(coordinator.api.must("GET", f"{V1}/status-pages/acme")["notices"][0]["texts"]), 2, "texts of the one notice")


@needs("virtual")
def test_status_page_unknown(lab: Lab) -> None:
    """What nobody observes is not green: a paused monitor, a word that fits no monitor, silent probes, and a coordinator that has just started."""
    coordinator, _ = set_up(lab)
    components = ["--component", "Shop=service:shop", "--component", "Typo=service:shopp"]
    said = lab.cli(coordinator, "status-page", "add", "acme", "--org", "acme", *components)
    check("components[1].services: no monitor of organization 'acme' has the service 'shopp'" in said.stderr, f"a warning: {said.stderr!r}")
    equal(headline(page(coordinator, "acme")), "All monitored systems operational", "the headline")
    cli(lab, coordinator, "set", "acme", *components[:2])
    equal(headline(page(coordinator, "acme")), "All systems operational", "the headline")
    coordinator.api.must("POST", f"{V1}/monitors/acme%2Ffront-7.internal/pause")
    wait_for(lambda: headline(page(coordinator, "acme")) == "Not monitored: Shop" or None, "the pause on the page")
    coordinator.api.must("POST", f"{V1}/monitors/acme%2Ffront-7.internal/resume")
    wait_for(lambda: headline(page(coordinator, "acme")) == "All systems operational" or None, "the end of the pause", 20)
    probes = [child for child in lab.children if child.name.startswith("probe") or child.name.endswith("-1")]
    equal(len(probes), 3, "probes")
    for probe in probes:
        probe.kill()
    wait_for(lambda: headline(page(coordinator, "acme")) == "Status unknown: Shop" or None, "that nobody knows", 60)
    coordinator.kill()
    coordinator.start()
    equal(headline(page(coordinator, "acme")), "Status unknown: Shop", "the headline after a restart")


@needs("virtual")
def test_status_page_private(lab: Lab) -> None:
    """A private page is found by its whole address only, no cache and no log keeps it, and another address takes its place at once."""
    coordinator, _ = set_up(lab, log_level="debug")
    url = cli(lab, coordinator, "add", "acme", "--org", "acme", "--private", "--component", "Shop=service:shop")
    path = url[url.index("/s/"):]
    address = lab.secret(path[3:-1])
    check(re.fullmatch("acme-[0-9a-f]{32}", address), f"the address: {len(address)} characters")
    answer = visit(coordinator, path)
    equal([answer.status, *(answer.headers.get(name) for name in ("cache-control", "referrer-policy", "x-robots-tag", "etag"))],
          [200, "private, no-store", "no-referrer", "noindex", None], "the answer")
    digit = "0" if address[-1] != "0" else "1"
    for wrong in ("acme", address[:-1], address[:-1] + digit, address + "0", "acme-", "-" + address[5:]):
        equal(visit(coordinator, f"/s/{wrong}/").status, 404, f"the status of /s/{wrong[:6]}…/")
    moved = cli(lab, coordinator, "set", "acme", "--new-address")
    lab.secret(moved[moved.index("/s/") + 3:-1])
    equal([visit(coordinator, path).status, visit(coordinator, moved[moved.index("/s/"):]).status], [404, 200], "the old address and the new one")
    equal(visit(coordinator, moved[moved.index("/s/"):-1]).headers["location"], moved[moved.index("/s/") + 3:], "where it leads without the slash")
    equal(visit(coordinator, path + "badge.svg").status, 404, "a file at the old address")


@needs("virtual")
def test_status_page_host(lab: Lab) -> None:
    """At a host name of its own there is the page and nothing else; only an operator gives one, and never the coordinator's."""
    coordinator, _ = set_up(lab, url="https://monitor.example:7443")
    body = {"name": "acme", "organization": "acme", "components": [{"name": "Shop", "services": ["shop"]}]}
    key = coordinator.api.must("POST", f"{V1}/keys", {"name": "customer", "role": "editor", "organization": "acme"})["secret"]
    put = lambda host, key="own": coordinator.api.call("PUT", f"{V1}/status-pages/acme", {**body, "host": host}, key=key)
    for host, who, why in (("status.acme.example", lab.secret(key), "only a key for all"), ("monitor.example", "own", "the coordinator itself"),
                           ("Status.acme.example", "own", "lower case"), ("192.0.2.1", "own", "a host name")):
        answer = put(host, who)
        check(answer.status == 422 and why in answer.body.decode(), f"{host}: {answer}")
    equal(put("status.acme.example").json["url"], "https://status.acme.example/", "the address of the page")
    equal(put("status.acme.example", key).status, 200, "a change by the customer that leaves the host as it is")
    at = lambda path, host="status.acme.example": at_host(coordinator, path, host)
    equal([at("/"), at("/feed.atom"), at("/page.js?v=1"), at("/", "STATUS.acme.example.:443"), at("/s/acme/", "monitor.example:7443")], [200] * 5, "the page and its files")
    for path in (f"{V1}/status", f"{V1}/openapi.json", "/s/acme/", "/healthz", "/metrics", "/alerts", "/../api/v1/status", "/x//"):
        equal(at(path), 404, f"{path} at the host of the page")


@needs()
def test_status_page_front(lab: Lab) -> None:
    """Behind nginx, configured as docs/status-pages.md says, with a certificate of the page's own."""
    port, front = free_port(), free_port()
    coordinator, _ = set_up(lab, door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]})
    cli(lab, coordinator, "add", "acme", "--org", "acme", "--component", "Shop=service:shop", "--host", "status.acme.example")
    pem = write(lab.file("door.pem"), lab.cli(coordinator, "door", "certificate").stdout)
    ca, *tls = certificates(lab, names="DNS:status.acme.example")
    text = check(re.search("```nginx\n(.*?)```", read(os.path.join(ROOT, "docs/status-pages.md")), re.S), "the block of nginx")[1]
    live = "/etc/letsencrypt/live/status.acme.example"
    for old, new in (("/var/cache/nginx/quorate", lab.file("cache")), ("443 ssl", f"127.0.0.1:{front} ssl"), (f"{live}/fullchain.pem", tls[0]),
                     (f"{live}/privkey.pem", tls[1]), ("coordinator.example.net:7443", f"127.0.0.1:{port}"), ("/etc/nginx/quorate.pem", pem)):
        check(old in text, f"{old} in the page")
        text = text.replace(old, new)
    Nginx(lab, "front", [text]).start(("127.0.0.1", front))
    context = ssl.create_default_context(cafile=ca)
    for _ in range(2):
        with context.wrap_socket(socket.create_connection(("127.0.0.1", front), 10), server_hostname="status.acme.example") as s:
            s.sendall(b"GET / HTTP/1.0\r\nHost: status.acme.example\r\n\r\n")
            answer = b"".join(iter(lambda: s.recv(65536), b"")).decode()
        equal(headline(answer), "All systems operational", "the headline")


@needs("virtual")
def test_status_page_rights(lab: Lab) -> None:
    """A customer's key manages the customer's pages and learns of no others; a responder writes notices only."""
    coordinator, _ = set_up(lab)
    api, page_of = coordinator.api, lambda name, **more: {"name": name, "components": [{"name": "Shop", "services": ["shop"]}], **more}
    keys = {role: lab.secret(api.must("POST", f"{V1}/keys", {"name": role, "role": role, "organization": "acme"})["secret"]) for role in ("editor", "responder")}
    api.must("POST", f"{V1}/status-pages", page_of("foreign", organization="default"))
    equal(api.must("POST", f"{V1}/status-pages", page_of("own"), key=keys["editor"])["organization"], "acme", "whose page it is")
    equal([one["name"] for one in api.must("GET", f"{V1}/status-pages", key=keys["editor"])["items"]], ["own"], "pages that the customer sees")
    for method, path, body in (("GET", "", None), ("DELETE", "", None), ("GET", "/files", None), ("POST", "/notices", {"title": "a", "text": "b"})):
        equal(api.call(method, f"{V1}/status-pages/foreign{path}", body, key=keys["editor"]).status, 404, f"{method} foreign{path}")
    equal(api.call("PUT", f"{V1}/status-pages/foreign", page_of("foreign"), key=keys["editor"]).status, 422, "a page of this name for the customer")
    equal(api.call("PUT", f"{V1}/status-pages/own", page_of("own"), key=keys["responder"]).status, 403, "a change by a responder")
    equal(api.call("POST", f"{V1}/status-pages/own/notices", {"title": "a", "text": "b"}, key=keys["responder"]).status, 200, "a notice of a responder")
    last = api.must("GET", f"{V1}/audit?organization=acme&limit=1")["items"][0]
    equal((last["what"], last["name"], last["by"]), ("status page", "own", "responder"), "the newest entry of the audit log")
    equal(api.call("DELETE", f"{V1}/organizations/acme").status, 422, "the removal of an organization that has a page")


@needs(seconds=3)
def test_status_page_other_organizations(lab: Lab) -> None:
    """Settings without an organization get a warning about the monitors of others, and can be sent back with it. A notice gets none."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("POST", f"{V1}/monitors", {"name": "job", "organization": "acme", "service": "shop", "heartbeat": "1d"})
    made = must("POST", f"{V1}/status-pages", {"name": "own", "components": [{"name": "Shop", "services": ["shop"]}]})
    equal(made["components"][0]["other_organizations"], ["acme"], "the warning")
    for response in (must("PUT", f"{V1}/status-pages/own", made), must("POST", f"{V1}/status-pages/own/notices", {"title": "a", "text": "b"})):
        equal(response["components"], [{"name": "Shop", "services": ["shop"], "covers": 0}], "the components")


@needs(seconds=3)
def test_status_page_errors(lab: Lab) -> None:
    """Outside of the API, a browser gets every error as a page in its language, and other clients get a problem document."""
    coordinator = lab.coordinator().start()
    coordinator.api.must("POST", f"{V1}/status-pages", {"name": "own", "host": "status.example.com", "components": [{"name": "A", "services": ["a"]}]})

    def get(path: str, **headers: str) -> tuple[int, str, str]:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", coordinator.port, timeout=10)) as connection:
            connection.request("GET", path, headers={name.replace("_", "-"): value for name, value in headers.items()})
            response = connection.getresponse()
            return response.status, response.headers.get_content_type(), response.read().decode()

    missing = ("/s/none", "/s/none/", "/s/none/feed.atom", "/s/own/none", "/s/own/a/b", "/s/", "/subscription/a/b", "/alerts/none", "/calendar/none",
               "/assets/none", "/beat/none")
    cases = [(path, {}, 404) for path in missing] + [("/subscription/a/confirm", {}, 405), ("/s/%ff/", {}, 400), ("/calendar/a?%3Cb%3E=1", {}, 400)]
    cases += [(path, {"Host": "status.example.com"}, 404) for path in ("/none", f"{V1}/status", "/subscription/a/b")]
    for path, host, status in cases:
        equal(get(path, Accept="*/*", **host)[:2], (status, "application/problem+json"), f"{path} for a program")
        *head, text = get(path, Accept="text/html,*/*;q=0.8", **host)
        equal(head, [status, "text/html"], f"{path} for a browser")
        check("<h1>" in text and not any(word in text for word in ("<script", "<b>", "openapi")), f"{path}: {text}")
    equal(get(f"{V1}/status-pages/none", Accept="text/html")[:2], (401, "application/problem+json"), "the API for a browser")
    text = visit(coordinator, "/s/none", Accept="text/html", Accept_Language="ja").body.decode()
    check(headline(text) == "ページが見つかりません" and "ステータスページはありません" in text, text)


@needs("virtual")
def test_status_page_export(lab: Lab) -> None:
    """The files work on another host; when the coordinator is away, they say that they are old. `quorate apply` makes pages, too."""
    coordinator, _ = set_up(lab)
    file = lab.file("pages.yml")
    with open(file, "w") as f:
        f.write("organization: acme\nstatus_pages:\n  - {name: acme, components: [{name: Shop, services: shop}]}\n"
                "  - {name: hidden, private: true, components: [{name: Shop, monitors: front-7.internal}]}\n")
    for mark in ("+ create   ", "= unchanged"):
        done = lab.cli(coordinator, "apply", "-f", file)
        equal((done.returncode, done.stdout.splitlines()[:-1]), (0, [f"{mark}  status page acme/acme", f"{mark}  status page acme/hidden"]),
              f"quorate apply, which says {done.stderr!r}")
    with open(file, "a") as f:
        f.write("  - {name: third, components: [{name: Shop, monitors: front-8.internal}]}\n")
    done = lab.cli(coordinator, "apply", "-f", file)
    check(done.returncode == 1 and f"{file}:5:" in done.stderr and "did you mean 'front-7.internal'" in done.stderr, f"a mistake in the file: {done}")
    folder = lab.file("www")
    cli(lab, coordinator, "export", folder)
    equal(sorted(os.listdir(folder)), ["acme"], "pages that are exported unless somebody names them")
    equal(sorted(name for name in os.listdir(f"{folder}/acme") if name.count(".") == 1),  # test_badges.py has the others
          ["badge.svg", "feed.atom", "history.html", "icon.svg", "index.html", "page.css", "page.js", "status.json"],
          "files of a page")
    cli(lab, coordinator, "export", f"{folder}/hidden", "hidden")
    index = f"{folder}/acme/index.html"
    with open(index) as f:
        check(headline(f.read()) == "All systems operational", "the exported page")
    coordinator.kill()
    equal(lab.cli(coordinator, "status-page", "export", folder).returncode, 1, "an export without a coordinator")
    with open(index) as f:
        check("<body>" in f.read(), "a page that is seconds old stays as it is")
    os.utime(index, (0, 0))
    lab.cli(coordinator, "status-page", "export", folder)
    with open(index) as f:
        check("<body class=stale>" in f.read(), "an old page says so")


def spent_s(coordinator: Coordinator) -> float:
    """Processor time of the coordinator since its start."""
    fields = read(f"/proc/{coordinator.pid}/stat").rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@needs("idle", "slow", seconds=60)
def test_status_page_crowd(lab: Lab) -> None:
    """A crowd that loads the page over TLS, each visitor with a connection of his own, costs little and delays no alert."""
    port = free_port()
    lab.env["OPENSSL_CONF"] = "/dev/null"  # a machine's own choice of curves may cost four times as much as OpenSSL's
    coordinator, site = set_up(lab, door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]})
    coordinator.api.must("PUT", f"{V1}/status-pages/acme",
                         {"organization": "acme", "components": [{"name": "Shop", "services": ["shop"], "show_response_time": True}]})
    page(coordinator, "acme")

    def outage() -> float:
        """How long it takes until the alert is open."""
        began = time.monotonic()
        site.down()
        wait_for(lambda: coordinator.alerts(kind="down", state="open") or None, "the alert", 60)
        took = time.monotonic() - began
        site.up()
        wait_for(lambda: not coordinator.alerts(kind="down", state="open") or None, "its end", 60)
        return took

    quiet = outage()
    before, began = spent_s(coordinator), time.monotonic()
    codes: list[str] = []
    over = threading.Event()

    def visit_again_and_again() -> None:
        """Each request has a connection of its own, since it asks for the end of the last one. The door lets one address have 64."""
        argv = ["curl", "--silent", "--insecure", "--parallel", "--parallel-max", "40", "--max-time", "20", "--header", "Connection: close",
                "--output", "/dev/null", "--write-out", "%{http_code}\n", f"https://127.0.0.1:{port}/s/acme/?[1-500]"]
        while not over.is_set():
            codes.extend(subprocess.run(argv, capture_output=True, text=True, timeout=200, env=lab.env).stdout.split())

    crowd = threading.Thread(target=visit_again_and_again)
    crowd.start()
    try:
        crowded = outage()
    finally:
        over.set()
        crowd.join()
    took, each_us = time.monotonic() - began, (spent_s(coordinator) - before) / len(codes) * 1e6
    check(codes.count("200") > 0.9 * len(codes), f"{codes.count('200')} of {len(codes)} visitors got the page")
    before = spent_s(coordinator)
    argv = ["curl", "--silent", "--fail", "--output", "/dev/null", f"http://127.0.0.1:{coordinator.port}/s/acme/?[1-5000]"]
    equal(subprocess.run(argv, timeout=200, env=lab.env).returncode, 0, "the exit status of curl with one connection")
    print(f"    {len(codes) / took:.0f} visitors a second, {each_us:.0f} µs of the coordinator's processor time for each, and "
          f"{(spent_s(coordinator) - before) / 5000 * 1e6:.0f} µs over a connection that stays; an alert after {crowded:.1f} s, and {quiet:.1f} s without them")
    lab.bound("seconds by which the crowd delays an alert", crowded - quiet, at_most=10)


@needs("browser", "slow", seconds=60)
def test_status_page_browser(lab: Lab) -> None:
    """The page in Chromium, in both languages and themes: up, with an outage, a notice and planned maintenance; and when it is old."""
    coordinator, site = set_up(lab)
    must = coordinator.api.must
    monitors = [lab.monitor(coordinator, service, "tcp", f"127.0.0.1:{coordinator.port}", organization="acme", service=service, interval=f"{number + 2}s")
                for number, service in enumerate(("booking", "mail"))]
    day, up, down, undetermined, maintenance = 86400, 1, 3, 5, 6  # the states by their numbers in the ledger
    remember(coordinator, monitors[0], [(200 * day, 0, up), (61 * day, 61 * day - 900, down), (33 * day, 33 * day - 5000, down), (32 * day, 32 * day - 60, down),
                                        (20 * day, 20 * day - 7200, maintenance), (9 * day, 9 * day - 14000, undetermined), (4 * day, 2 * day, down)])
    remember(coordinator, monitors[1], [(50 * day, 0, up), (25 * day, 20 * day, undetermined)])
    lab.wait_settled(coordinator)
    body = {"organization": "acme", "components": [{"name": "予約フォーム", "services": ["booking"]}, {"name": "Shop", "services": ["shop"]},
                                                   {"name": "Mail", "services": ["mail"]}, {"name": "Old entrance", "services": ["none"]}]}
    must("PUT", f"{V1}/status-pages/acme", body)
    must("POST", f"{V1}/maintenances", {"organization": "acme", "services": ["mail"], "from": "2999-01-01T00:00:00Z", "for": "2h", "announce": "too far away"})
    must("POST", f"{V1}/maintenances", {"organization": "acme", "services": ["mail"], "for": "2h", "announce": "We move the mailboxes to a new server."})
    site.down()
    must("POST", f"{V1}/status-pages/acme/notices", {"title": "Orders fail", "text": "We see that orders fail, and are looking for the cause."})
    must("POST", f"{V1}/status-pages/acme/notices", {"title": "Orders fail", "text": "A server is being replaced.\nOrders by phone are not affected: 03-0000-0000."})
    browser = Browser(lab)
    url = f"http://127.0.0.1:{coordinator.port}/s/acme"
    wait_for(lambda: headline(page(coordinator, "acme")) == "Outage: Shop" or None, "the outage", 40)
    browser.open(url)
    browser.wait_text("h1", "Outage: Shop")
    check("2 d 1 h of outage on" in browser.text(), f"the outages of the last 90 days in {browser.text()!r}")
    check("too far away" not in browser.text() and "new server" in browser.text(), "the announced maintenance")
    look(browser, "status-en")
    equal(browser.run("return getComputedStyle(document.querySelector('#old span')).visibility"), "hidden", "the bar of a new page")
    browser.run("for (const a of document.getAnimations()) a.currentTime = 300001")
    equal(browser.run("return getComputedStyle(document.querySelector('#old span')).visibility"), "visible", "the bar after five minutes")
    must("PUT", f"{V1}/organizations/acme", {"title": "株式会社さくら", "language": "ja", "time_zone": "Asia/Tokyo"})
    wait_for(lambda: headline(page(coordinator, "acme")) == "Shopで障害が発生しています" or None, "the page in Japanese")
    browser.open(f"{url}/?")  # which the browser has not kept
    browser.wait_text("h1", "Shopで障害が発生しています")
    look(browser, "status-ja")


@needs("browser", "slow", seconds=20)
def test_status_page_brand(lab: Lab) -> None:
    """The logo, the color and the links pass the page's policy; the logo is in the export; an SVG file is refused whatever its name."""
    coordinator = lab.coordinator().start()
    shop = lab.monitor(coordinator, "shop", "tcp", f"127.0.0.1:{coordinator.port}")
    day, up, down = 86400, 1, 3
    remember(coordinator, shop, [(200 * day, 0, up), (30 * day, 30 * day - 900, down)])
    cli(lab, coordinator, "add", "acme", "--title", "ACME Ltd.", "--component", "Shop=monitor:shop")
    logo = write(lab.file("logo.png"), '<svg xmlns="http://www.w3.org/2000/svg"/>')
    check("has another format" in lab.cli(coordinator, "status-page", "set", "acme", "--logo", logo).stderr, "the error for an SVG file")
    with open(logo, "wb") as f:
        f.write(base64.b64decode(gif := "R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7"))
    cli(lab, coordinator, "set", "acme", "--logo", logo, "--color", "#ffd400", "--home", "https://acme.example/", "--contact", "help@acme.example")
    for option, value in (("--color", "red"), ("--home", "www.acme.example")):
        equal(lab.cli(coordinator, "status-page", "set", "acme", option, value).returncode, 1, f"the exit status of {option} {value}")
    cli(lab, coordinator, "export", lab.file("www"), "acme")
    check(f"data:image/gif;base64,{gif}" in read(lab.file("www/page.css")), "the logo in the exported page")
    browser = Browser(lab)
    browser.open(f"http://127.0.0.1:{coordinator.port}/s/acme/")
    browser.wait_text(".a", "99.98% uptime")
    equal(browser.run("return [document.querySelector('.logo').offsetWidth, getComputedStyle(document.querySelector('header')).backgroundColor,"
                      "[...document.querySelectorAll('header a')].map((a) => a.href)]"),
          [1, "rgb(255, 212, 0)", ["https://acme.example/", "mailto:help@acme.example"]], "the logo, the color and the links")
    target = "[...document.querySelectorAll('.days [data-t]')].find((e) => e.dataset.t.includes('of outage'))"
    check(browser.run(f"const e = {target}, r = e.getBoundingClientRect(); return document.elementFromPoint(r.x + r.width / 2, r.y + r.height / 2) === e"),
          "the day of the outage is under the pointer")
    look(browser, "status-brand")


@needs("browser", "slow", seconds=20)
def test_status_page_graph(lab: Lab) -> None:
    """Only a component that asks for it has a graph: the median of all regions, of its slowest monitor that is no job, without a name of either."""
    clock = noon_of(lab, datetime.date(2027, 1, 15))
    coordinator = lab.coordinator(prefix=clock.prefix).start()
    must, now = coordinator.api.must, int(clock.now()) // 3600
    ids = {name: must("POST", f"{V1}/monitors", {"name": name, "service": "shop", "tcp": "127.0.0.1:9"})["id"] for name in ("front-7", "cart-7")}
    ids["job-7"] = must("POST", f"{V1}/monitors", {"name": "job-7", "service": "shop", "heartbeat": "1d"})["id"]
    ids["late-7"] = must("POST", f"{V1}/monitors", {"name": "late-7", "tcp": "127.0.0.1:9"})["id"]
    must("PUT", f"{V1}/monitors/late-7", {"name": "late-7", "service": "shop", "tcp": "127.0.0.1:9"})  # it was not a part in those hours
    coordinator.kill()
    day = [hour for hour in range(-30, 1) if hour not in (-9, -8, -6, -5)]
    times_ms = {("front-7", "tokyo"): {hour: 100 + 4 * (hour % 7) for hour in day}, ("front-7", "osaka"): dict.fromkeys(day, 20),
                ("front-7", "lima"): dict.fromkeys(day, 3000), ("cart-7", "tokyo"): {-25: 9000, -15: 410, -14: 50, -1: 156, 0: 9000},
                ("job-7", "tokyo"): {-3: 9000}, ("late-7", "tokyo"): {-3: 9000}}
    with contextlib.closing(sqlite3.connect(next(path for path in coordinator.databases() if path.endswith("results.db")))) as db, db:
        for (name, region), hours in times_ms.items():
            series = db.execute("INSERT INTO series(monitor, region) VALUES(?, ?)", (uuid.UUID(ids[name]).bytes, region)).lastrowid
            db.executemany("INSERT INTO rollup VALUES(?, 0, ?, ?)", [(series, now + hour, encode_rollup([[ms * 1000] * 6])) for hour, ms in hours.items()])
    coordinator.start()
    file = write(lab.file("pages.yml"), """status_pages:
  - name: acme
    components:
      - {name: Shop, services: shop, show_response_time: true}
      - {name: Cart, monitors: cart-7}
      - {name: Backup, monitors: job-7, show_response_time: true}
""")
    equal(lab.cli(coordinator, "apply", "-f", file).returncode, 0, "the exit status of apply")
    text = page(coordinator, "acme")
    equal(re.findall("<figcaption>(.*?)<.*?aria-label=\"(.*?)\"", text),
          [("Response time, hourly median (latest: 156 ms)", "In the last 24 hours, the response time was between 102 ms and 410 ms.")], "the graphs")
    equal(text.count("No response times"), 1, "components without times")
    for secret in (*ids, *ids.values(), "127.0.0.1:9", "tokyo", "osaka", "lima"):
        check(secret not in text, f"the page has {secret}")
    browser = Browser(lab)
    url = f"http://127.0.0.1:{coordinator.port}/s"
    browser.open(f"{url}/acme/")
    browser.wait_text("figure", "500 ms")
    look(browser, "status-graph-en", (390, 1440))
    must("POST", f"{V1}/organizations", {"name": "default", "language": "ja", "time_zone": "Asia/Tokyo"})
    wait_for(lambda: "lang=ja" in page(coordinator, "acme"), "the page in Japanese")
    browser.open(f"{url}/acme/?")
    browser.wait_text("figure", "最新 156 ms")
    look(browser, "status-graph-ja", (390, 1440))
