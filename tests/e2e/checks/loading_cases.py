# SPDX-License-Identifier: MIT
"""The random cases of test_loading.py: a page, the way to it, and a monitor that reads it."""
import base64
import dataclasses
import json
import random
import struct
from typing import Any

from checks.loading_application import Response
from checks.loading_servers import GRPC_PATH, HOST, Server, Site

Json = dict[str, Any]
KEYWORD = "end of the page"
BODY_MAX = 1 << 20
EXTENDED_BODY_MAX = 16 << 20  # while a keyword has not been found
USUAL_CODINGS = "gzip, deflate"  # of request.compression
ADDED = ("name", "url")  # made by `quorate monitor add`; all others come from a file
PAGES = ("status", "keyword", "regex", "journey", "redirect")
DOCUMENTS = ("token", "rdap", "dns", "grpc")


@dataclasses.dataclass
class Case:
    name: str
    kind: str
    server: Server
    protocol: str
    path: str
    response: Response
    coding: str = ""  # Accept-Encoding
    moved: bool = False
    proxied: bool = False
    headers: dict[str, str] = dataclasses.field(default_factory=dict)
    upload: str = ""

    @property
    def origin(self) -> str:
        return f"{'https' if self.protocol in ('https', 'h2') else 'http'}://{HOST}:{self.server.ports[self.protocol]}"

    @property
    def url(self) -> str:
        return self.origin + (GRPC_PATH if self.kind == "grpc" else "/moved" * self.moved + self.path)

    @property
    def timeout_s(self) -> int:
        return 1 if self.response.fault == "stall" else 60

    def __str__(self) -> str:
        return (f"{self.kind} {self.server.name} {self.protocol} {self.url} coding={self.coding!r} proxied={self.proxied} upload={len(self.upload)} "
                f"headers={len(self.headers)} {len(self.response.body)} bytes {self.response._replace(body=b'')}")


# ---- bodies, with the part that the check needs at their end
def text(rng: random.Random, size: int, repeats: int) -> bytes:
    """Compresses to about 3/4 of SIZE, divided by REPEATS."""
    return b"".join(base64.b64encode(rng.randbytes(192)) * repeats for _ in range(size // (256 * repeats) + 1))[:max(size, 0)]


def content(rng: random.Random, kind: str, size: int, repeats: int) -> Response:
    def between(head: str, tail: str) -> bytes:
        return head.encode() + text(rng, size - len(head) - len(tail), repeats) + tail.encode()

    if kind in ("token", "rdap"):
        members: Json = {"access_token": "abcdefgh", "token_type": "Bearer"} if kind == "token" else {
            "objectClassName": "domain", "ldhName": "example.com", "events": [{"eventAction": "expiration", "eventDate": "2099-01-01T00:00:00Z"}]}
        return Response(between('{"note": "', '", ' + json.dumps(members)[1:]), "application/json")
    if kind == "dns":  # one address, and the padding of RFC 7830
        n = max(size - 60, 0)
        return Response(struct.pack("!6H", 0, 0x8180, 1, 1, 0, 1) + b"\7example\3com\0\0\1\0\1" + struct.pack("!3HIH4B", 0xc00c, 1, 1, 60, 4, 192, 0, 2, 1)
                        + struct.pack("!BHHI3H", 0, 41, 1232, 0, n + 4, 12, n) + bytes(n), "application/dns-message")
    if kind == "grpc":  # an unknown field, and the status SERVING
        n = max(size - 11, 0)
        return Response(struct.pack("!BI4B", 0, n + 6, 0x12, n & 127 | 128, n >> 7 & 127 | 128, n >> 14) + bytes(n) + b"\x08\x01", "application/grpc")
    return Response(between("<p>", KEYWORD))


# ---- drawing
def draw_size(rng: random.Random, limit: int) -> int:
    if rng.random() < 0.5:
        return int(32 * (limit / 32) ** rng.random())
    return min(limit, (1 << rng.randrange(10, limit.bit_length())) + rng.choice((-1, 0, 1, rng.randint(-400, 400))))


def draw_delivery(rng: random.Random, case: Case) -> Response:
    size = len(case.response.body)
    offsets = sorted(rng.choice((0, size, rng.randrange(size), rng.randrange(size))) for _ in range(rng.choice((0, 0, 1, 4))))
    has_length = rng.random() < 0.35 and case.kind != "grpc"
    # Without a length, curl itself can miss the end after headers that fill its buffer.
    most = (110000 if has_length else 40000) if case.server.name == "nginx" and not case.proxied else 7000
    return case.response._replace(
        has_length=has_length, header_bytes=rng.choice((0, 0, 0, 600, 3000, min(most, 40000) if case.coding else most)),
        pauses=tuple((offset, rng.choices((0.002, 0.06, 0.3), (24, 5, 1))[0]) for offset in offsets),  # the probe frees TLS buffers after 0.25 s
        tiny_chunks=size < 20000 and rng.random() < (0.7 if case.server.name == "application" else 0.05),
        fault=rng.choices(("", "cut", "stall"), (90, 7, 3))[0] if case.kind not in ADDED else "")


def draw_request(rng: random.Random, case: Case, has_proxy: bool) -> None:
    case.coding = rng.choice(("", *case.server.codings, *[USUAL_CODINGS] * (case.kind != "redirect")))
    case.moved = case.kind == "redirect" or rng.random() < 0.2
    case.proxied = has_proxy and case.protocol != "h2c" and rng.random() < 0.2
    if rng.random() < 0.1:  # enlarges the probe's upload buffer
        case.headers = {f"X-Filler-{i}": "x" * 2000 for i in range(5)}
    if case.kind == "keyword" and not case.path.startswith("/files/") and rng.random() < 0.2:
        case.upload = "x" * draw_size(rng, 32768)


def draw(rng: random.Random, name: str, server: Server, has_proxy: bool) -> Case:
    kinds = [*PAGES, *PAGES, "keyword", "keyword"]
    if "h2" in server.ports:
        kinds += [kind for kind in (*ADDED, *DOCUMENTS) if kind != "grpc" or server.name == "nginx"]  # the others add no trailer
    kind = rng.choice(kinds)
    protocols = ("h2", "h2", "h2c", "https", "http") if kind in PAGES else ("h2", "h2c") if kind == "grpc" else ("h2",)
    folder = rng.choice(("app", "live", *["files"] * (server.has_files and kind not in DOCUMENTS)))
    # Large pages take most of the test's time, so they are few.
    limit = 65000 if kind in ("dns", "token") else rng.choices((1 << 17, BODY_MAX, EXTENDED_BODY_MAX), (80, 18, 2 * (kind == "keyword")))[0]
    case = Case(name, kind, server, rng.choice([p for p in protocols if p in server.ports]),
                f"/{folder}/{name}" + ("/domain/example.com" if kind == "rdap" else ".html"), content(rng, kind, draw_size(rng, limit), rng.choice((1, 4, 30))))
    if kind in PAGES:
        draw_request(rng, case, has_proxy)
    elif kind == "name":
        case.coding, case.moved = USUAL_CODINGS, rng.random() < 0.3
    elif kind in (*ADDED, "token"):  # these monitors have the default
        case.coding = USUAL_CODINGS
    elif kind == "grpc":
        case.headers = {"X-Page": case.path}
    if folder != "files":
        case.response = draw_delivery(rng, case)
    return case


def full_reads(rng: random.Random, nginx: Server) -> list[Case]:
    """Compressed pages that just fit into one read from the connection, but no longer once their headers are decoded.
    libcurl 7.88 misses their end if its receive buffer is only as large as that read. Random sizes seldom meet this.
    With TLS, nginx mostly sends the headers in a record of their own, so only the cases without it are reliable."""
    return [Case(f"full-{protocol}-{size}", "keyword", nginx, protocol, f"/files/policy/{protocol}-{size}.html", content(rng, "keyword", size, 1), USUAL_CODINGS)
            for protocol, read in (("h2", 16384), ("h2c", 16384), ("h2c", 32768))
            for size in range((read - 3900) * 4 // 3, (read - 1800) * 4 // 3, 400)]


def broken_tunnels(rng: random.Random, nginx: Server) -> list[Case]:
    """The response breaks in a proxy's tunnel that the redirect before it has opened. That is no fault of the proxy."""
    return [Case(f"tunnel-{protocol}", "journey", nginx, protocol, f"/live/tunnel-{protocol}.html",
                 content(rng, "journey", 20000, 1)._replace(fault="cut"), moved=True, proxied=True) for protocol in ("https", "h2")]


# ---- monitors
def request_of(case: Case) -> Json:
    request = {"headers": {**case.headers, **({"Accept-Encoding": case.coding} if case.coding not in ("", USUAL_CODINGS) else {})},
               "compression": case.coding == USUAL_CODINGS, "http_version": {"https": "1.1", "h2c": "2"}.get(case.protocol),
               "proxy": case.proxied and "squid", "method": case.upload and "POST", "body": case.upload}
    return {key: value for key, value in request.items() if value or (key == "compression" and case.kind in ("status", "keyword", "regex"))}


def monitor_of(case: Case, site: Site) -> Json:
    """The monitor as a file has it. Also publishes what it requests besides the page."""
    request, found, other = request_of(case), {"body_contains": KEYWORD}, f"/app/{case.name}.json"
    if case.kind in ("rdap", "token"):
        directory = {"version": "1.0", "services": [[["com"], [case.url.removesuffix("domain/example.com")]]]}
        site.publish(other, Response(json.dumps(directory).encode(), "application/json"))
    monitors: dict[str, Json] = {
        "status": {"http": case.url, "request": request, "expect": {"follow": case.moved}},
        "keyword": {"http": case.url, "request": request, "expect": {"follow": case.moved, **found}},
        "regex": {"http": case.url, "request": request, "expect": {"follow": case.moved, "body_regex": KEYWORD + "$"}},
        "journey": {"journey": case.url, "request": request, "steps": [{"name": "first", "expect": found}, {"name": "again", "url": case.url, "expect": found}]},
        "redirect": {"redirect": case.url, "request": request, "expect": {"final_status": 200}},
        "token": {"http": case.origin + other, "request": {"auth": {"token_url": case.url, "user": "probe", "password": "password"}}},
        "rdap": {"registration": "example.com", "request": {"directory": case.origin + other}},
        "dns": {"dns": "example.com", "request": {"server": case.url}},
        "grpc": {"grpc": case.origin.partition("//")[2], "request": {"tls": case.protocol == "h2", "headers": case.headers}},
    }
    return monitors[case.kind]
