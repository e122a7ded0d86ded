# SPDX-License-Identifier: MIT
"""The rows of the conformance matrix: conditions of a target, each written once for all check types.

Each function adds its names and sites to a World that has not started. Many conditions are from bug reports about curl,
blackbox_exporter, Gatus and Uptime Kuma. Targets that try to harm a probe are in hostile*.py.
"""
import gzip
import os
import socket
import time
import zlib
from collections.abc import Iterator, Mapping
from typing import Any

from kit import matrix_dns as dns, pki
from kit.matrix import BRIEF_S, Other, Row, chromium, curl, curl_at_each_host, dig, fping, s_client
from kit.matrix_columns import BODY, COLUMNS, CONTACT, FOLLOW, HTTP, NAME, OTHERS, PAGE, PROXY, SEARCH, TLS, Column, Option
from kit.matrix_dns import Fault
from kit.matrix_lab import (ALIVE, ALIVE6, FORBIDDEN, GREETING, NO_ROUTE, NO_ROUTE6, PROHIBITED, REFUSED, REFUSED6, SILENT, SILENT6, SILENT6_MANY,
                            SILENT_MANY, UNREACHABLE, UNREACHABLE6, ZONE, World)
from kit.matrix_paths import leaves_gaps, loses_first, slow
from lab import read, write

POLICY = "the probe's address policy forbids the address"
ONE_ADDRESS = "a plugin runs once, with the first address that has a route; request.family selects the other family"
# A lookup waits only 50 ms for AAAA records after the A records (RFC 8305), which a busy machine can exceed. Late records have their own rows.
AAAA_FIRST = Fault(delay_s=0.7, record=dns.A)
ALL_REFUSED = {"ping": Other("ok", "the host responds to pings"), "udp ntp": Other("udp.refused"), "dns": Other("dns.unreachable"),
               "program": Other("program.critical")}


def in_browser(reason: str, why: str = "") -> dict[str, Other]:
    """Chromium has its own TLS and HTTP code, and fewer error codes."""
    return {"browser": Other(reason, why)}


def paths(w: World) -> Iterator[Row]:
    def row(condition: str, label: str, *of_name: str, **more: Any) -> Row:
        return Row(f"path: {condition}", CONTACT, w.name(label, *of_name), more.pop("reference", curl), **more)

    def round_trips(column: Column) -> int:
        return 1 + (TLS in column.traits) + (HTTP in column.traits)

    def retransmission(column: Column) -> float:
        return 0 if column.type == "ping" else 1

    def gaps(column: Column) -> float:
        """The handshake of TLS and the response have one each. The plugin only connects."""
        return 0 if column.type in ("ping", "program") else max(1, round_trips(column) - 1)

    def all_but(*names: str) -> str:
        return " ".join(name for name, column in COLUMNS.items() if name not in names and CONTACT in column.traits)

    far = w.path(slow(3))
    yield row("round trips take 3 s", "far", far, timeout_s=60, takes_s=lambda column: 3 * round_trips(column), browser=True)
    yield row("the same with the default timeout", "far-brief", far, reference=fping, timeout_s=BRIEF_S, takes_s=lambda column: 3,
              without=all_but("ping", "tcp", "dns", "udp", "ntp"))
    yield row("the first packet is lost", "lost-request", w.path(loses_first(response=False)), takes_s=retransmission)
    yield row("the first response is lost", "lost-response", w.path(loses_first(response=True)), takes_s=retransmission)
    yield row("the beginning of each response is lost for 1 s", "gaps", w.path(leaves_gaps(1, lost=True)), about=SEARCH, takes_s=gaps, browser=True)
    overtaken = w.path(leaves_gaps(1, lost=False))
    yield row("the beginning of each response is overtaken", "overtaken", overtaken, about=SEARCH, takes_s=gaps)
    yield row("the same after a silent address", "overtaken-second", SILENT, overtaken, about=SEARCH, takes_s=gaps, head_start_s=0.25,
              without=all_but("tcp", "tcp+tls", "tls", "http", "https"))


def addresses(w: World) -> Iterator[Row]:
    def row(condition: str, label: str, *of_name: str, **more: Any) -> Row:
        return Row(condition, CONTACT, w.name(label, *of_name, fault=AAAA_FIRST), more.pop("reference", curl), **more)

    plugin = {"program": Other("program.critical", ONE_ADDRESS)}
    hangs = {"without": "program"}  # it would only wait for its timeout; "the first address is refused" shows the difference
    yield Row("a healthy site", NAME, w.host, curl, browser=True)
    yield Row("the same, with its text", NAME, w.host, curl, about=SEARCH)
    yield Row("an IPv4 address", CONTACT, ALIVE, fping)
    yield Row("an IPv6 address", CONTACT, ALIVE6, fping)
    yield row("only IPv6", "six", ALIVE6)
    yield row("both families", "dual", ALIVE, ALIVE6)
    yield row("the first address is refused", "refused-first", REFUSED, ALIVE, others=plugin)
    yield row("the first address is silent", "silent-first", SILENT, ALIVE, evidence=SILENT, **hangs)
    yield row("the first address is unreachable", "unreachable-first", UNREACHABLE, ALIVE, others=plugin)
    yield row("the first address is prohibited", "prohibited-first", PROHIBITED, ALIVE, others=plugin)
    yield row("the first address has no route", "no-route-first", NO_ROUTE, ALIVE)
    yield row("the first address is forbidden", "forbidden-first", FORBIDDEN, ALIVE)
    yield row("the last address is silent", "silent-last", ALIVE, SILENT)
    yield row("eight addresses are silent", "silent-eight", *SILENT_MANY[:8], ALIVE, reference=None, **hangs,
             why="RFC 8305 tries all addresses; curl 7.88 halves the remaining time for each")
    yield row("IPv6 is silent", "silent6", SILENT6, ALIVE, **hangs)
    yield row("IPv6 is refused", "refused6", REFUSED6, ALIVE, others=plugin)
    yield row("IPv6 is unreachable", "unreachable6", UNREACHABLE6, ALIVE, others=plugin)
    yield row("IPv6 has no route", "no-route6", NO_ROUTE6, ALIVE)
    yield row("32 IPv6 addresses are silent", "silent6-many", *SILENT6_MANY, ALIVE, **hangs)
    yield row("IPv4 is silent", "silent4", SILENT, ALIVE6)
    yield row("IPv4 has no route", "no-route4", NO_ROUTE, ALIVE6)
    yield row("IPv6 and the first IPv4 address are silent", "silent-both", SILENT6, SILENT, ALIVE, browser=True, **hangs)
    yield row("each address but the last fails differently", "mixed", REFUSED6, UNREACHABLE6, NO_ROUTE, UNREACHABLE, REFUSED, ALIVE, others=plugin)
    yield row("the AAAA record is an IPv4-mapped address", "mapped", f"::ffff:{ALIVE}")
    yield row("the AAAA record maps a forbidden address", "mapped-forbidden", f"::ffff:{FORBIDDEN}", reason="internal.policy", why=POLICY)
    yield row("the only address is forbidden", "forbidden", FORBIDDEN, reason="internal.policy", why=POLICY)
    yield row("all addresses are refused", "refused", REFUSED6, REFUSED, reason="tcp.refused", browser=True, others=ALL_REFUSED)
    yield row("all addresses are silent", "silent", SILENT6, SILENT, reason="tcp.timeout", timeout_s=BRIEF_S, without="browser",
             others={"ping": Other("l3.no_reply"), "udp ntp": Other("udp.no_answer"), "dns": Other("dns.timeout"), "program": Other("program.timeout")})
    yield row("the only address is unreachable", "unreachable", UNREACHABLE, reference=fping, reason="l3.host_unreachable", timeout_s=BRIEF_S,
             others={"program": Other("program.critical")})
    yield row("IPv6 has no route, and IPv4 is refused", "half", NO_ROUTE6, REFUSED, reason="tcp.refused", others=ALL_REFUSED)


def several_hosts(w: World) -> Iterator[Row]:
    def row(condition: str, first: str, *others: str, needed: int = 1, **more: Any) -> Row:
        return Row(f"several hosts: {condition}", OTHERS | more.pop("traits", OTHERS), first, curl_at_each_host, request={"other_hosts": list(others)},
                   expect={"working_hosts": needed}, **more)

    second, dead, dead_too = w.name("second", ALIVE6), w.name("dead", UNREACHABLE), w.name("dead-too", UNREACHABLE6)
    w.records.append('nameless TXT "no address"')
    nameless, fails = f"nameless.{ZONE}", "addresses.failing"
    yield row("all work", w.host, second, needed=2, about=SEARCH, evidence="2 of 2 hosts work")
    yield row("they are addresses of both families", ALIVE, ALIVE6, needed=2, evidence="2 of 2 hosts work")
    yield row("the first is unreachable", dead, w.host, reason=fails, evidence=f"{dead} fails", timeout_s=BRIEF_S)
    yield row("the last is silent", w.host, second, SILENT, needed=2, reason=fails, evidence=f"{SILENT} fails", timeout_s=BRIEF_S)
    yield row("one has no address", w.host, nameless, reason=fails, evidence=f"{nameless} fails")
    yield row("one has the certificate of another name", w.host, w.site("other-name", certificate=w.certificate(["other.example"])), traits=TLS,
              reason=fails, evidence="tls.wrong_name")
    yield row("too few work", w.host, nameless, dead_too, needed=2, reason="dns.no_address", evidence="); 1 of 3 hosts work, 2 must",
              timeout_s=BRIEF_S)
    fenced = w.name("fenced", FORBIDDEN)
    yield row("a spare one is forbidden", w.host, fenced, reason=fails, evidence=f"{fenced} is not checked")
    yield row("a needed one is forbidden", w.host, fenced, needed=2, reason="internal.policy", why=POLICY)


def names(w: World) -> Iterator[Row]:
    def faulty(condition: str, label: str, fault: Fault, **more: Any) -> Row:
        return Row(condition, NAME, w.name(label, ALIVE, fault=fault), more.pop("reference", curl), **more)

    w.records += [f"alias{i} CNAME alias{i + 1}" for i in range(5)] + [f"alias5 A {ALIVE}", 'text TXT "no address"', "dangling CNAME text"]
    yield faulty("a lookup takes 3 s", "slow", Fault(delay_s=3))
    yield faulty("a lookup takes 12 s", "slower", Fault(delay_s=12), reference=dig, timeout_s=60)
    yield faulty("the response is truncated over UDP", "truncated", Fault(truncate=True))
    yield faulty("the first resolver is silent", "first-silent", Fault(drop=True, first_resolver=True), browser=True)
    yield faulty("the first resolver responds with SERVFAIL", "first-servfail", Fault(rcode=dns.SERVFAIL, first_resolver=True))
    yield faulty("the first resolver responds with REFUSED", "first-refused", Fault(rcode=dns.REFUSED, first_resolver=True))
    yield faulty("AAAA queries are dropped", "aaaa-dropped", Fault(drop=True, record=dns.AAAA), reference=dig)
    yield faulty("AAAA queries get SERVFAIL", "aaaa-servfail", Fault(rcode=dns.SERVFAIL, record=dns.AAAA))
    yield faulty("AAAA queries get NXDOMAIN", "aaaa-nxdomain", Fault(rcode=dns.NXDOMAIN, record=dns.AAAA))
    yield faulty("AAAA queries get NOTIMP", "aaaa-notimp", Fault(rcode=dns.NOTIMP, record=dns.AAAA))
    yield faulty("queries with EDNS get FORMERR", "no-edns", Fault(rcode=dns.FORMERR, edns=True))
    yield Row("A queries get SERVFAIL, and IPv6 works", CONTACT, w.name("a-servfail", ALIVE6, fault=Fault(rcode=dns.SERVFAIL, record=dns.A)), curl)
    for family, record, of_name in (("A", dns.A, (REFUSED6, ALIVE)), ("AAAA", dns.AAAA, (REFUSED, ALIVE6))):
        yield Row(f"only the {family} record works, and is 25 s late", CONTACT, w.name(f"late-{record}", *of_name, fault=Fault(delay_s=25, record=record)),
                  None, "tcp.refused", others=ALL_REFUSED, why="after its first addresses, a lookup waits at most a fifth of the timeout, which is 12 s in a browser")
    yield Row("a chain of five aliases", NAME, f"alias0.{ZONE}", curl)
    yield Row("100 A records", NAME, w.name("hundred", ALIVE, *(f"10.77.254.{i}" for i in range(1, 100))), curl)
    yield Row("a name with a trailing dot", NAME, w.host + ".", curl)
    yield Row("a name in upper case", NAME, w.host.upper(), curl)
    yield Row("a label of 63 bytes", NAME, w.name("x" * 63, ALIVE), curl)
    yield Row("a name with an underscore", NAME, f"my_shop.{ZONE}", curl)
    yield Row("an internationalized name", NAME, f"bücher.{ZONE}", curl)
    yield faulty("the name does not exist", "missing", Fault(rcode=dns.NXDOMAIN), reason="dns.nxdomain")
    yield faulty("all resolvers respond with SERVFAIL", "servfail", Fault(rcode=dns.SERVFAIL), reason="dns.servfail")
    yield faulty("all resolvers are silent", "dropped", Fault(drop=True), reason="dns.timeout", timeout_s=3, reference=dig, without="browser")
    for condition, label in (("the name has no address", "text"), ("an alias leads to no address", "dangling")):
        yield Row(condition, NAME, f"{label}.{ZONE}", curl, "dns.no_address", others={"lookup": Other("dns.no_record")})


def handshakes(w: World) -> Iterator[Row]:
    rsa = w.certificate(key=pki.Key(w.lab.file("pki"), "rsa"))

    def row(condition: str, label: str, directives: str, certificate: tuple[str, str] | None = None, **more: Any) -> Row:
        return Row(condition, TLS, w.site(label, tls=directives, certificate=certificate), s_client, **more)

    def only(cipher: str) -> str:
        return f"ssl_protocols TLSv1.2; ssl_ciphers {cipher};"

    def by_name(label: str) -> str:
        """A site without a default certificate: the handshake fails unless the server name is exactly the site's."""
        write(w.lab.file("pki", f"{label}.{ZONE}.pem"), read(w.good[0]))
        return w.site(label, certificate=(w.lab.file("pki", "$ssl_server_name.pem"), w.good[1]))

    no_h2 = in_browser("browser.page", "HTTP/2 forbids this cipher (RFC 9113, section 9.2.2), and nginx offers it nevertheless")
    yield row("only TLS 1.3", "tls13", "ssl_protocols TLSv1.3;")
    yield row("only TLS 1.2", "tls12", "ssl_protocols TLSv1.2;")
    yield row("only TLS 1.0", "tls10", "ssl_protocols TLSv1; ssl_ciphers DEFAULT:@SECLEVEL=0;", reason="tls.old_version", others=in_browser("tls.handshake"))
    yield row("only TLS 1.1", "tls11", "ssl_protocols TLSv1.1; ssl_ciphers DEFAULT:@SECLEVEL=0;", reason="tls.old_version", others=in_browser("tls.handshake"))
    yield row("only RSA key exchange", "krsa", only("AES128-GCM-SHA256"), rsa, others=no_h2)
    yield row("only CBC with SHA-1", "cbc", only("ECDHE-RSA-AES128-SHA"), rsa, others=no_h2)
    yield row("only ChaCha20", "chacha", only("ECDHE-ECDSA-CHACHA20-POLY1305"))
    yield row("only P-384, which needs a second ClientHello", "p384", "ssl_protocols TLSv1.3; ssl_ecdh_curve secp384r1;")
    yield row("only a cipher without encryption", "null", only("ECDHE-ECDSA-NULL-SHA:@SECLEVEL=0"), reason="tls.alert", others=in_browser("tls.handshake"))
    yield row("a client certificate is optional", "optional", f"ssl_verify_client optional; ssl_client_certificate {w.ca};")
    yield Row("only HTTP/1.1", TLS, w.site("http1", http2=False), curl, without="grpc+tls")
    yield Row("the server requires SNI", TLS, by_name("sni"), s_client)
    yield Row("the server requires SNI, and the name has a trailing dot", TLS, by_name("sni-dot") + ".", curl,
              others=in_browser("tls.handshake", "Chromium sends the dot, contrary to RFC 6066"))
    yield Row("the server requires SNI, and the name is in upper case", TLS, by_name("sni-case").upper(), curl)


def certificates(w: World) -> Iterator[Row]:
    def row(condition: str, label: str, reason: str = "ok", others: Mapping[str, Other] = {}, **certificate: Any) -> Row:
        site = w.site(label, tls="ssl_ciphers DEFAULT:@SECLEVEL=0;", certificate=w.certificate(**certificate))
        return Row(condition, TLS, site, s_client, reason, others=others)

    folder, year = w.lab.file("pki"), 365 * pki.DAY
    upper, lower, former, stranger = (pki.Issuer(name, pki.Key(folder, "ec", i)) for i, name in enumerate(("upper CA", "lower CA", "former root", "stranger")))
    of_upper = w.issuer.issue(upper.common, upper.key, ca=True, end=year)
    of_lower = upper.issue(lower.common, lower.key, ca=True, end=year)
    crossed = former.issue(w.issuer.common, w.issuer.key, ca=True, start=-year, end=-pki.DAY)
    unrelated = stranger.issue(stranger.common, stranger.key, ca=True, start=-year, end=-pki.DAY)
    yield row("two intermediate certificates", "chain", issuer=lower, chain=[of_lower, of_upper])
    yield row("the chain is out of order", "unordered", issuer=lower, chain=[of_upper, of_lower])
    yield row("the chain has duplicates and the root", "duplicates", issuer=upper, chain=[of_upper, of_upper, w.root])
    yield row("the chain has an unrelated, expired certificate", "unrelated", issuer=upper, chain=[unrelated, of_upper])
    yield row("the chain ends in an expired cross-signature", "crossed", issuer=upper, chain=[of_upper, crossed])
    yield row("a certificate with 1,000 names", "names", names=[*(f"customer-{i}.example.net" for i in range(999)), f"names.{ZONE}"])
    yield row("a certificate for six days", "brief", start=-pki.DAY, end=5 * pki.DAY)
    yield row("the certificate has expired", "expired", "tls.expired", start=-year, end=-pki.DAY)
    yield row("the certificate is not yet valid", "early", "tls.not_yet_valid", in_browser("tls.expired"), start=pki.DAY)
    yield row("the certificate is for another name", "other", "tls.wrong_name", names=["example.net"])
    yield row("a wildcard does not cover two labels", "two.labels", "tls.wrong_name")
    yield row("the certificate is self-signed", "self-signed", "tls.self_signed", in_browser("tls.unknown_issuer"), issuer=pki.Issuer("shop", w.key))
    yield row("the CA is unknown", "private-ca", "tls.unknown_issuer", issuer=stranger, chain=[stranger.issue(stranger.common, stranger.key, ca=True)])
    yield row("an intermediate certificate has expired", "old-ca", "tls.expired", issuer=upper,
              chain=[w.issuer.issue(upper.common, upper.key, ca=True, start=-year, end=-pki.DAY)])
    yield row("the certificate is signed with SHA-1", "sha1", "tls.weak", in_browser("tls.untrusted"), digest="sha1")
    yield row("an RSA key of 1,024 bits", "rsa1024", "tls.weak", in_browser("ok", "Chromium accepts it from a private CA"),
              key=pki.Key(folder, "rsa", 1024))
    yield row("the certificate is only for clients", "client", "tls.untrusted", usage="1.3.6.1.5.5.7.3.2")


PAGE_BYTES = f"<!doctype html><title>Shop</title><p>{GREETING}</p>".encode()


def response(*headers: bytes, status: bytes = b"HTTP/1.1 200 OK", body: bytes = PAGE_BYTES, framed: bool = True) -> bytes:
    length = [b"Content-Length: %d" % len(body)] if framed else []
    return b"\r\n".join([status, b"Content-Type: text/html", b"Connection: close", *length, *headers, b"", body])


def redirect(location: str | bytes, *headers: bytes, code: int = 302, body: bytes = b"") -> bytes:
    return response(b"Location: " + (location.encode() if isinstance(location, str) else location), *headers, status=b"HTTP/1.1 %d Moved" % code, body=body)


class Mock:
    """A site whose responses are given as bytes, by request target. It is a mock, because nginx corrects or rejects them."""

    def __init__(self, world: World, label: str) -> None:
        self.pages: dict[str, tuple[bytes, ...]] = {"/": (response(),)}
        self.host = world.scripted(label, self._respond)

    def row(self, condition: str, *pieces: bytes, lands: str = "", **more: Any) -> Row:
        """A page that sends PIECES, with pauses. LANDS are the request targets that a client may make of the redirect."""
        path = f"/case/{len(self.pages)}"
        self.pages[path] = pieces
        for target in lands.split():
            self.pages[target.replace("{path}", path)] = (response(),)
        return Row(condition, more.pop("traits", PAGE), self.host, more.pop("reference", curl), path=path, **more)

    def _respond(self, s: socket.socket) -> None:
        with s.makefile("rb") as stream:
            target = stream.readline().decode("latin-1").partition(" ")[2].rpartition(" ")[0]
            while stream.readline().strip():
                pass
        known = {path.lower(): pieces for path, pieces in self.pages.items()}  # the case of %c3 does not matter
        for i, piece in enumerate(known.get(target.lower(), [response(status=b"HTTP/1.1 404 Not Found", body=target.encode())])):
            time.sleep(0.05 if i else 0)
            s.sendall(piece)


def kilobytes(n: int) -> str:
    """A string of N kB for a server block that begins with KILOBYTE. nginx limits the length of a parameter."""
    return "$k" * n


KILOBYTE = f'set $k "{"x" * 1000}";'
SIGN_ON = f'{KILOBYTE} location = /account {{ return 302 "/?SAMLRequest={kilobytes(8)}"; }}'


def redirects(w: World) -> Iterator[Row]:
    mock = Mock(w, "redirects")
    hops = "".join(f"location = /hops/{i} {{ return {(301, 302, 303, 307, 308)[i % 5]} {f'/hops/{i - 1}' if i > 1 else '/'}; }}" for i in range(1, 22))
    site = w.site("moving", f"""{SIGN_ON} {hops}
        location = /longer {{ return 302 "/?state={kilobytes(30)}"; }}
        location = /ping {{ return 302 /pong; }} location = /pong {{ return 302 /ping; }}
        location = /cookie {{ if ($cookie_seen) {{ return 302 /; }} add_header Set-Cookie seen=1; return 302 /cookie; }}
        location = /down {{ if ($https) {{ return 302 http://$host/up; }} return 302 https://$host/down; }}
        location = /up {{ return 302 https://$host/; }}""")

    def to(condition: str, location: str | bytes, lands: str = "", **more: Any) -> Row:
        return mock.row(f"a redirect {condition}", redirect(location), lands=lands, **more)

    yield Row("a redirect to a URL of 8 kB", PAGE, site, curl, path="/account", browser=True)
    yield Row("a redirect to a URL of 30 kB", PAGE, site, curl, path="/longer")
    yield Row("19 redirects with all five status codes", PAGE, site, curl, path="/hops/19", timeout_s=60)
    yield Row("21 redirects", PAGE, site, curl, "http.too_many_redirects", "/hops/21", timeout_s=60)
    yield Row("a redirect loop", PAGE, site, curl, "http.redirect_loop", "/ping", others=in_browser("http.too_many_redirects"))
    yield Row("a redirect to itself that sets a cookie", PAGE, site, curl, path="/cookie",
              others={"redirect": Other("http.redirect_loop", "this type keeps cookies only with request.cookies")})
    yield Row("the same with request.cookies", PAGE, site, curl, path="/cookie", request={"cookies": True}, without="journey browser")
    yield Row("https, http and https", PAGE, site, curl, "http.redirect_downgrade", "/down", evidence="expect.allow_downgrade", without="browser",
              expect={"allow_downgrade": False}, why="the monitor does not allow a downgrade")
    yield Row("the same with expect.allow_downgrade", PAGE, site, curl, path="/down", expect={"allow_downgrade": True}, without="browser")
    yield Row("the whole site has moved to another host", HTTP, w.site("moved", f"return 301 https://{w.host}$request_uri;"), curl,
              without="ws wss grpc grpc+tls dns+https")
    yield to("to a relative path", "../a/./b/../c", "/a/c")
    yield to("above the root", "../../../root", "/root")
    yield to("with only a query", "?page=2", "{path}?page=2")
    yield to("with a fragment", "/app#/start?x=1", "/app")
    yield to("without a scheme", f"//{w.host}/")
    yield to("in upper case, with the default port", f"HTTPS://{w.host.upper()}:443")
    yield to("with an empty port", f"https://{w.host}:/")
    yield to("with three slashes", f"https:///{w.host}/")
    yield to("with a query right after the host", f"https://{w.host}?from=apex")
    yield to("with spaces in the path", "/my shop", "/my%20shop")
    yield to("with spaces in the query", "/login?scope=openid profile", "/login?scope=openid+profile /login?scope=openid%20profile")
    yield to("with UTF-8", "/café", "/caf%C3%A9")
    yield to("with UTF-8 in the query", "/search?q=café", "/search?q=caf%C3%A9", reference=chromium)
    yield to("with Latin-1", b"/th\xe9", "/th%E9")
    yield to("with a lone percent sign", "/sale?off=50%", "/sale?off=50%")
    yield to("with brackets and bars", "/list?a[]=1|2&b={c}", "/list?a[]=1|2&b={c}")
    yield to("with escapes that must stay", "/a%2Fb?next=%2F%3Fx%3D1", "/a%2Fb?next=%2F%3Fx%3D1")
    yield to("with a URL in its query", "/login?next=https://example.net/a/../b", "/login?next=https://example.net/a/../b")
    yield to("with backslashes", "\\shop\\start?a\\b", "/shop/start?a\\b", reference=chromium)
    yield to("whose host ends at a backslash", f"https://{mock.host}\\@{w.name('disguised', FORBIDDEN)}/", f"/@disguised.{ZONE}/", reference=chromium)
    yield to("with a tab", "/ta\tb", "/tab", reference=chromium)
    yield to("with a user name and a password", f"https://guest:guest@{w.host}/")
    yield to("to a name with a trailing dot", f"https://{w.host}./")
    yield to("to an internationalized name", f"https://bücher.{ZONE}/")
    yield to("to an IPv6 address", f"https://[{ALIVE6}]/")
    yield to("to a host whose IPv6 is silent", f"https://{w.name('next-silent6', SILENT6, ALIVE)}/")
    yield to("to a name that does not exist", f"https://{w.name('next-missing', fault=Fault(rcode=dns.NXDOMAIN))}/", reason="dns.nxdomain")
    yield to("to a forbidden address", f"https://{w.name('next-forbidden', FORBIDDEN)}/", reason="dns.forbidden_address", why=POLICY)
    yield to("to another protocol", f"ftp://{w.host}/", reason="http.redirect_bad", without="browser")
    yield mock.row("a redirect with two equal Location headers", redirect("/", b"Location: /"))
    yield mock.row("a redirect with a body of 3 MB", redirect("/", body=b" " * 3_000_000))
    yield mock.row("a redirect whose body is missing", redirect("/", body=b"moved")[:-5], reference=chromium)
    yield mock.row("a redirect whose body is not the announced gzip", redirect("/", b"Content-Encoding: gzip", body=b"moved to the shop"))


def strict_transport(w: World) -> Iterator[Row]:
    """Sites behind a load balancer, which redirect to http. Their port 80 has no pages, so only HSTS makes them work."""
    def row(condition: str, label: str, header: str, to: str = "$host", reason: str = "ok", **more: Any) -> Row:
        site = w.site(label, f"""if ($scheme = http) {{ return 403; }}
            location = /docs {{ add_header Strict-Transport-Security "{header}"; return 301 http://{to}/; }}
            location = /revoke {{ add_header Strict-Transport-Security max-age=600; return 302 /docs; }}""",
                      certificate=w.certificate([f"{label}.{ZONE}", f"*.{label}.{ZONE}"]))
        w.name(f"www.{label}", w.addresses[-1])
        w.name(f"private.{label}", FORBIDDEN)
        others = {"redirect": Other(downgrade, "this type checks the redirects themselves")}
        return Row(f"HSTS: {condition}", PAGE | TLS, site, more.pop("reference", chromium), reason, more.pop("path", "/docs"), others=others,
                   expect={"allow_downgrade": False}, without="browser" if reason != "ok" else "", **more)

    downgrade = "http.redirect_downgrade"
    yield row("a redirect to http", "hsts", "max-age=600", browser=True)
    yield row("a redirect to port 80", "hsts-port", "max-age=600", "$host:80")
    yield row("a redirect to a subdomain that is included", "hsts-all", "max-age=600; includeSubDomains", "www.$host")
    yield row("a redirect to a subdomain that is not included", "hsts-one", "max-age=600", "www.$host", downgrade)
    yield row("max-age=0 revokes it", "hsts-zero", "max-age=0", reason=downgrade, path="/revoke")
    yield row("a redirect to a forbidden address", "hsts-private", "max-age=600; includeSubDomains", "private.$host", "dns.forbidden_address", reference=None,
              why=POLICY)
    yield row("the certificate is not verified", "hsts-unverified", "max-age=600", reason=downgrade, request={"verify": False}, reference=None,
              why="RFC 6797, section 8.1 accepts the header only without errors of TLS")


def responses(w: World) -> Iterator[Row]:
    def headers(condition: str, label: str, count: int, value: str) -> Row:
        return Row(condition, HTTP, w.site(label, KILOBYTE + "".join(f'add_header X-{i} "{value}" always;' for i in range(count))), curl)

    def chunk(data: bytes, extension: bytes = b"") -> bytes:
        return b"%x%s\r\n%s\r\n" % (len(data), extension, data)

    mock, chunked = Mock(w, "responses"), response(b"Transfer-Encoding: chunked", body=b"", framed=False)
    large = b"<!doctype html><!--" + b"0123456789" * 300_000 + b"-->" + PAGE_BYTES
    with open(os.path.join(w.files, "large.html"), "wb") as f:
        f.write(large)
    yield headers("a header of 40 kB", "long-header", 1, kilobytes(40))
    yield headers("headers of 120 kB", "long-headers", 30, kilobytes(4))
    yield headers("600 headers", "many-headers", 600, "x")
    apache = w.site("apache", w.apache())
    yield Row("Apache behind nginx, which passes Upgrade on in HTTP/2", PAGE | TLS, apache, chromium, "http.forbidden_header", "/apache/index.html",
              evidence="the header Upgrade", others=in_browser("ok"))
    yield Row("Transfer-Encoding in HTTP/2", PAGE | TLS, w.site("framed", "add_header Transfer-Encoding identity;"), chromium, "http.protocol",
              others=in_browser("browser.page"))
    yield Row("the server requires User-Agent", HTTP, w.site("agent", 'if ($http_user_agent = "") { return 403; }'), curl)
    yield Row("the server requires Accept", PAGE, w.site("accept", 'if ($http_accept = "") { return 406; }'), curl)
    yield Row("the server rejects a default port in Host", PAGE, w.site("port", 'if ($http_host ~ :) { return 400; }'), curl)
    yield Row("a string at the end of a page of 3 MB", PAGE, w.host, curl, path="/large.html")
    yield mock.row("the same in gzip that was not requested", response(b"Content-Encoding: gzip", body=gzip.compress(large)))
    yield mock.row("deflate without the zlib header", response(b"Content-Encoding: deflate", body=zlib.compress(PAGE_BYTES, wbits=-15)))
    yield mock.row("gzip without its trailer", response(b"Content-Encoding: gzip", body=gzip.compress(PAGE_BYTES)[:-8]))
    yield mock.row("gzip that is followed by a line break", response(b"Content-Encoding: gzip", body=gzip.compress(PAGE_BYTES) + b"\r\n"), reference=chromium)
    yield mock.row("Content-Encoding: none", response(b"Content-Encoding: none"))
    yield mock.row("Content-Encoding: UTF-8", response(b"Content-Encoding: UTF-8"), reference=chromium)
    yield mock.row("a page in UTF-16", response(body=PAGE_BYTES.decode().encode("utf-16")), reference=chromium)
    yield mock.row("NUL and invalid UTF-8 before the string", response(body=b"<!doctype html>\0\xff\xfe" + PAGE_BYTES))
    yield mock.row("the string arrives in three chunks", chunked, *map(chunk, (PAGE_BYTES[:-18], PAGE_BYTES[-18:-10], PAGE_BYTES[-10:], b"")))
    yield mock.row("chunk extensions and a trailer", chunked + chunk(PAGE_BYTES, b";a=b") + b"0\r\nServer-Timing: db;dur=5\r\n\r\n")
    yield mock.row("both chunked and Content-Length", response(b"Transfer-Encoding: chunked", b"Content-Length: 5", body=chunk(PAGE_BYTES) + chunk(b""), framed=False))
    yield mock.row("103 Early Hints", b"HTTP/1.1 103 Early Hints\r\nLink: </>; rel=preconnect\r\n\r\n", response())
    yield mock.row("100 Continue that was not requested", b"HTTP/1.1 100 Continue\r\n\r\n" + response())
    yield mock.row("HTTP/1.0 without a length", response(status=b"HTTP/1.0 200 OK", framed=False))
    yield mock.row("a status line without a phrase", response(status=b"HTTP/1.1 200"))
    yield mock.row("lines that end with LF", response().replace(b"\r\n", b"\n"))
    yield mock.row("a folded header", response(b"Content-Security-Policy: default-src *;\r\n  img-src *"))
    yield mock.row("header names with spaces, and values in Latin-1", response(b"X Powered By : caf\xe9", b"X-Empty:"))
    yield mock.row("a header line without a colon", response(b"Cache-Control no-cache"), reference=chromium, reason="http.malformed",
                   why="libcurl rejects it, and has no option for it", others=in_browser("ok", "Chromium skips the line"))
    yield mock.row("two equal Content-Length headers", response(b"Content-Length: %d" % len(PAGE_BYTES)))
    yield mock.row("more bytes than Content-Length", response() + b"\r\n\r\n")
    yield mock.row("a Location header with status 200", response(b"Location: /nowhere"))
    yield mock.row("status 503 with the expected string", response(status=b"HTTP/1.1 503 Unavailable"), reason="http.status")
    yield mock.row("the page lacks the string", response(body=b"<p>It works!</p>"), traits=BODY, reason="content.missing")
    yield mock.row("the connection closes without a response", b"", reason="http.no_response")
    yield mock.row("the connection closes before the string", response()[:-15], reason="tcp.closed_early", others=in_browser("browser.page"))


def proxies(w: World) -> Iterator[Row]:
    def row(condition: str, host: str = w.host, reason: str = "ok", proxy: str = f"proxy.{ZONE}", **more: Any) -> Row:
        return Row(f"proxy: {condition}", more.pop("traits", PROXY), host, curl, reason, proxy=proxy, **more)

    yield row("a healthy site")
    yield row("an IPv6 address", ALIVE6)
    yield row("only the proxy can resolve the name", w.name("internal", ALIVE, fault=Fault(rcode=dns.NXDOMAIN)))
    yield row("its first address is silent", proxy=w.name("proxy-silent", SILENT, ALIVE))
    yield row("its IPv6 is silent", proxy=w.name("proxy-silent6", SILENT6, ALIVE))
    yield row("a redirect", path="/moved", about=FOLLOW | SEARCH, traits=PROXY | PAGE)
    yield row("its ACL denies the site", f"denied.{ZONE}", "internal.proxy")
    yield row("it requires a password", f"private.{ZONE}", "internal.proxy")
    yield row("it refuses the connection", reason="internal.proxy", proxy=w.name("proxy-refused", REFUSED))
    yield row("it is silent", reason="internal.proxy", proxy=w.name("proxy-dead", SILENT), timeout_s=BRIEF_S)
    yield row("its name does not exist", reason="internal.proxy", proxy=w.name("proxy-missing", fault=Fault(rcode=dns.NXDOMAIN)))
    yield row("the site refuses the connection", w.name("behind-refused", REFUSED), "http.proxy")
    yield row("the site itself responds with 403", w.site("closed", "return 403;"), "http.status", traits=PROXY | PAGE)
    yield row("the site's certificate has expired", w.site("behind-expired", certificate=w.certificate(start=-9 * pki.DAY, end=-pki.DAY)), "tls.expired",
              traits=PROXY | TLS)
    yield row("the site's address is forbidden", w.name("behind-forbidden", FORBIDDEN), "internal.policy", why=POLICY)


def all_rows(world: World) -> list[Row]:
    """The slow paths come first, so that their waits overlap with the work of the others."""
    def about(option: Option, rows: Iterator[Row]) -> list[Row]:
        return [row._replace(about=row.about | option) for row in rows]

    return [*paths(world), *addresses(world), *several_hosts(world), *names(world), *handshakes(world), *certificates(world),
            *about(FOLLOW | SEARCH, redirects(world)), *about(FOLLOW | SEARCH, strict_transport(world)),
            *about(SEARCH, responses(world)), *proxies(world)]
