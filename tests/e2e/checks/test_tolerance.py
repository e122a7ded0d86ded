# SPDX-License-Identifier: MIT
"""Where the probe is stricter than other programs on its machine, the result says so."""
import gzip
import socket
from typing import NamedTuple

from kit import pki
from kit.browser import Browser
from kit.matrix_columns import COLUMNS, NAME
from kit.matrix_lab import GREETING, NEEDS, ZONE, World, require_none
from lab import Failure, check, equal, read, wait_for, write
from needs import needs
from peers import Receiver

WORD = "営業中"
PAGE = f"<!doctype html><meta charset=utf-8><p>{WORD}</p>".encode()
BROWSER = "use a monitor of type browser"
HTTP_1 = "request.http_version: 1.1"
FORBIDDEN, BROKEN = "http.forbidden_header", "http.protocol http.no_response"


class Case(NamedTuple):
    """A response that Chromium shows, unless `shown` is false. The server then keeps the connection open, unless it `closes`."""
    condition: str
    sent: bytes = b""  # by the mock
    rules: str = ""  # of an nginx site instead
    reason: str = "ok"  # several, if it depends on the version of libcurl
    names: tuple[str, ...] = ()  # the cause and the remedy
    shown: bool = True
    closes: bool = False
    in_body: bool = False  # the fault is in the body, which a redirect check ignores


def response(*headers, status=b"200 OK", body=PAGE, length=None):
    sized = [] if length is False else [b"Content-Length: %d" % (len(body) if length is None else length)]
    return b"\r\n".join([b"HTTP/1.1 " + status, b"Content-Type: text/html", b"Connection: close", *sized, *headers, b"", body])


def moved(*headers, to=b"/", **more):
    return response(b"Location: " + to, *headers, status=b"302 Found", **more)


def late_meta(offset):
    return response(body=f"<!doctype html><head><style>{' ' * offset}</style><meta charset=shift_jis></head><p>{WORD}</p>".encode("shift_jis"))


CASES = [
    Case("an ordinary page", response()),
    *(Case(f"{name}: {value} in HTTP/2", rules=f"add_header {name} {value};", reason=FORBIDDEN, names=(f"the header {name},", HTTP_1))
      for name, value in (("Upgrade", "h2,h2c"), ("Keep-Alive", "timeout=5"), ("Connection", "keep-alive"), ("Connection", "close"),
                          ("Proxy-Connection", "keep-alive"), ("TE", "gzip"))),
    # HTTP/1.1 works here, and has a header Keep-Alive unless the client says that it will close.
    Case("Transfer-Encoding in HTTP/2", rules="keepalive_timeout 60 60; set $coding ''; if ($http2) { set $coding chunked; } add_header Transfer-Encoding $coding;",
         reason=BROKEN, names=(HTTP_1,), shown=False),
    Case("a redirect whose chunks never end", moved(b"Transfer-Encoding: chunked", body=b"5\r\nmoved\r\n", length=False)),
    Case("a redirect whose body stalls", moved(body=b"mo", length=100)),
    Case("a redirect without a length", moved(body=b"", length=False)),
    Case("a Location with a login that is not needed", moved(to=b"https://guest:guest@{host}/")),
    Case("a Location with a login that is needed", moved(to=b"https://guest:guest@{host}/private"), reason="http.status",
         names=("user and password", "request.auth")),
    Case("a header line without a colon", response(b"Cache-Control no-cache"), reason="http.malformed", names=("no colon", BROWSER)),
    Case("an empty line before the status line", b"\r\n" + response(), reason="http.malformed", names=("empty line", BROWSER)),
    Case("a Content-Length in letters", response(b"Content-Length: many", length=False), reason="http.malformed", names=("Content-Length", BROWSER),
         closes=True),
    Case("HTTP/1.2", response().replace(b"1.1", b"1.2", 1), reason="http.malformed", names=("HTTP version", BROWSER)),
    Case("an unknown Transfer-Encoding", response(b"Transfer-Encoding: rot13"), reason="http.malformed", names=("Transfer-Encoding", BROWSER)),
    Case("Transfer-Encoding: identity", response(b"Transfer-Encoding: identity")),
    Case("the same without a length", response(b"Transfer-Encoding: identity", length=False), closes=True),
    Case("the same in an empty redirect", moved(b"Transfer-Encoding: identity", body=b"")),
    Case("the same with the word beyond the length", response(b"Transfer-Encoding: identity", length=20), reason="content.missing", shown=False,
         in_body=True),
    Case("the same with half of the body", response(b"Transfer-Encoding: identity", body=PAGE[:20], length=40), reason="tcp.closed_early",
         shown=False, closes=True),
    Case("Transfer-Encoding: none", response(b"Transfer-Encoding: none"), reason="ok http.malformed", names=("Transfer-Encoding", BROWSER)),
    Case("a meta charset after 3 kB", late_meta(3000)),
    Case("a meta charset after 60 kB", late_meta(60000)),
    Case("gzip with a wrong trailer", response(b"Content-Encoding: gzip", body=gzip.compress(PAGE)[:-8] + bytes(8))),
    Case("gzip with a damaged block", response(b"Content-Encoding: gzip", body=gzip.compress(PAGE)[:10] + b"\x07" + gzip.compress(PAGE)[11:]),
         reason="http.malformed", shown=False, in_body=True),
    # Chromium stops after the first member, but RFC 1952 allows more, and other clients read them.
    Case("a second gzip member", response(b"Content-Encoding: gzip", body=gzip.compress(PAGE[:20]) + gzip.compress(PAGE[20:])), shown=False),
]


def respond(s):
    """A mock, because nginx corrects or rejects these responses."""
    with s.makefile("rb") as stream:
        path = stream.readline().decode().partition(" ")[2].partition(" ")[0]
        headers = b"".join(iter(lambda: stream.readline().strip(), b""))
    case = CASES[int(path[6:]) if path.startswith("/case/") else 0]
    if path == "/private" and b"Z3Vlc3Q6Z3Vlc3Q=" not in headers:
        s.sendall(response(b"WWW-Authenticate: Basic realm=shop", status=b"401 Unauthorized", body=b""))
        return
    s.sendall(case.sent.replace(b"{host}", f"mock.{ZONE}".encode()))
    if case.closes:
        s.shutdown(socket.SHUT_WR)
    s.recv(1)


def shows(browser, url):
    browser.open("about:blank")
    try:
        browser.open(url)
    except Failure as e:
        if "net::ERR_" not in str(e):
            raise
        return False
    return WORD in browser.text()


def monitors(url, **request):
    expect = {"follow": True, "body_contains": WORD}
    return [{"http": url, "expect": expect, "request": request}, {"journey": url, "steps": [{"name": "page", "expect": expect}], "request": request},
            {"redirect": url, "request": request}]


def problems(world, browser, case, url, results):
    if shows(browser, url) != case.shown:
        yield f"Chromium {'does not show' if case.shown else 'shows'} the page"
    for result in results:
        reasons = ["ok"] if case.in_body and result["type"] == "redirect" else case.reason.split()
        if result["reason"] not in reasons or (result["reason"] != "ok" and not all(name in result["detail"] for name in case.names)):
            yield f"{result['type']}: {result['reason']}: {result['detail']}"
    if HTTP_1 in case.names and any(result["reason"] != "ok" for result in world.check(monitors(url, http_version="1.1"))):
        yield "the option does not help"


@needs(*NEEDS, "chromium", "slow", seconds=30)
def test_tolerance(lab):
    """Where Chromium shows the page, a check is up, or its result names the cause and the remedy."""
    world = World(lab)
    mock = world.scripted("mock", respond)
    with open(f"{world.files}/page.html", "wb") as f:
        f.write(PAGE)
    urls = [f"https://{world.site(f'site-{i}', case.rules)}/page.html" if case.rules else f"https://{mock}/case/{i}" for i, case in enumerate(CASES)]
    check(all(case.reason == "ok" or case.names or not case.shown for case in CASES), "each stricter result names something")
    world.start()
    browser = Browser(lab, latency_ms=0)
    results = world.check([monitor for url in urls for monitor in monitors(url)])
    require_none([f"{case.condition}: {problem}" for i, case in enumerate(CASES)
                  for problem in problems(world, browser, case, urls[i], results[3 * i:3 * i + 3])])


@needs(*NEEDS, "apache", seconds=10)
def test_tolerance_limits(lab):
    """The limits of what a check accepts as a browser does: repeating a request with HTTP/1.1, and HSTS in later steps."""
    world = World(lab)
    rules = world.apache() + "location = /form { add_header Upgrade h2; if ($request_method != POST) { return 403; } return 200; }"
    page, ending = (f"https://{site}/apache/index.html" for site in (
        world.site("apache", rules), world.site("ending", rules, certificate=world.certificate(start=-300 * pki.DAY, end=10 * pki.DAY))))
    strict = world.site("strict", """add_header Strict-Transport-Security max-age=600; if ($scheme = http) { return 301 https://$host/; }
        location = /form { set $got $request_method$http_x_key; if ($got != POST7) { return 403; } return 200 sent; }
        location = /balanced { return 307 http://$host/form; }
        location = /action { return 200 "action=http://$host/form;"; }""")
    world.start()
    key, post = {"headers": {"X-Key": "7"}}, {"name": "send", "method": "POST", "expect": {"body_contains": "sent"}}
    cases = [
        ({"http": page, "request": {"method": "HEAD"}}, FORBIDDEN),
        ({"http": page, "request": {"proxy": "squid"}}, FORBIDDEN),
        ({"http": page, "request": {"addresses": "all"}}, FORBIDDEN),
        ({"http": page, "request": {"method": "POST"}}, BROKEN),
        ({"http": page, "request": {"http_version": "2"}}, BROKEN),
        ({"http": page, "expect": {"http_version": "2"}}, BROKEN),
        ({"http": page + ".missing"}, "http.status"),
        ({"http": page, "expect": {"body_contains": "sold out"}}, "content.missing"),
        ({"http": ending}, "tls.expires_soon"),
        ({"journey": page, "steps": [{"name": "page"}, {"name": "send", "url": "/form", "method": "POST"}]}, FORBIDDEN),
        ({"http": f"https://{strict}/balanced", "request": {"method": "POST", **key}, "expect": {"follow": True}}, "ok"),
        ({"journey": f"http://{strict}/", "request": key, "steps": [{"name": "page"}, {**post, "url": "/form"}]}, "ok"),
        ({"journey": f"https://{strict}/action", "request": key,
          "steps": [{"name": "page", "save": [{"name": "action", "regex": "action=(.*);"}]}, {**post, "url": "{{action}}"}]}, "ok"),
        ({"journey": f"https://{strict}/", "steps": [{"name": "page"}, {"name": "plain", "url": f"http://{strict}/", "expect": {"follow": 0, "status": 301}}]}, "ok"),
    ]
    require_none([f"{monitor}: {result['reason']}: {result['detail']}" for (monitor, reasons), result in zip(cases, world.check([m for m, _ in cases]))
                  if result["reason"] not in reasons.split()])

    # The warning opens no alert, and those of other causes open as usual.
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(c, env=world.env, allow=world.conf["allow"])
    working, *_ = (lab.monitor(c, name, "http", url, timeout="5s", interval="5s", expect={"body_contains": GREETING})
                   for name, url in (("working", page), ("ending", ending), ("missing", page + ".missing")))
    lab.wait_state(c, working, "degraded", 60)
    wait_for(lambda: len(receiver.messages()) >= 2, "two notifications", 60)
    equal(sorted((a["monitor"]["name"], a["kind"]) for a in c.alerts()), [("ending", "certificate"), ("missing", "down")], "the alerts")


@needs(*NEEDS, "chromium", "slow", seconds=15)
def test_search_list(lab):
    """For every check type, a name that does not exist is reported with the ignored search list, if the probe has one."""
    world = World(lab).start(browser=True)
    servers, found = read("/etc/resolv.conf"), []
    # A registry whose name does not exist gives no vote.
    names = [name for name, column in COLUMNS.items() if NAME in column.traits and column.type != "registration"]
    for line, noted, columns in ((f"search {ZONE}", True, names), (f"domain {ZONE}", True, ["http"]), ("search .", False, ["http"]), ("", False, ["http"])):
        write(lab.file("resolv.conf"), f"{servers}{line}\n")
        for request in ({}, {"addresses": "all"}, {"family": "both"}) if len(columns) > 1 else ({},):
            chosen = columns if not request else ["http"]
            short = [COLUMNS[name].monitor("web.prod") for name in chosen]
            for name, result in zip(chosen, world.check([{**m, "request": {**m["request"], **request}} for m in short])):
                if result["reason"] != "dns.nxdomain" or ("search list: use the full name" in result["detail"]) != noted:
                    found.append(f"{line!r}, {name} {request}: {result['reason']}: {result['detail']}")
    require_none(found)
