# SPDX-License-Identifier: MIT
"""Expiry of domains whose registry has WHOIS only."""
import contextlib
import datetime
import socketserver
import threading

from kit.checks import Checks
from kit.targets import Registry
from lab import Lab, check, equal, free_port
from needs import needs

JST = datetime.timezone(datetime.timedelta(hours=9))


class MockWhois:
    """A mock, since no registry publishes its server. It follows RFC 3912 and the layouts of JPRS and IANA, with invented data."""

    def __init__(self, lab, responses, address="127.0.0.1"):
        queries = self.queries = []

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                queries.append(query := self.rfile.readline(300).decode())
                response = responses.get(query.removesuffix("\r\n"), "No match!!\n")
                with contextlib.suppress(ConnectionError):
                    if response is None:
                        self.rfile.read(1)  # silent until the client gives up
                    else:
                        self.wfile.write(("% This server is a mock.\n\n" + response).encode())

        server = socketserver.ThreadingTCPServer((address, 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lab.closers.append(server.shutdown)
        self.address = f"{address}:{server.server_address[1]}"


def day(days):
    return (datetime.datetime.now(JST) + datetime.timedelta(days=days)).strftime("%Y/%m/%d")


def general(name, days, status="Active"):
    return f"Domain Information:\n[Domain Name]   {name}\n\n[Created on]    2001/02/02\n[Expires on]    {day(days)}\n[Status]        {status}\n"


@needs(seconds=15)
def test_whois(lab: Lab) -> None:
    """Dates and statuses of .jp and .co.jp, referrals, and the address policy; a server that fails says nothing about a domain."""
    forbidden = MockWhois(lab, {}, "127.0.0.2")
    responses = {
        "far.jp/e": general("FAR.JP", 300), "soon.jp/e": general("SOON.JP", 20), "held.jp/e": general("HELD.JP", -3, "Suspended"),
        "given-up.jp/e": general("GIVEN-UP.JP", 200, "To be suspended"),
        "shop.co.jp/e": f"Domain Information:\na. [Domain Name]   SHOP.CO.JP\n[State]   Connected ({day(3)})\n",
        "-T dn,ace shop.de": "Domain: shop.de\nStatus: connect\n", "vague.it": "Domain: vague.it\nExpire Date: 03/04/2099\n",
        "busy.it": "Too many queries.\n", "huge.it": "x" * 70000, "silent.it": None, "away.it": f"refer: {forbidden.address}\n",
        "odd.it": "refer: http://127.0.0.1/\n", "closed.it": f"refer: 127.0.0.1:{free_port()}\n"}
    registry = MockWhois(lab, responses)
    responses["loop.it"] = f"refer: {registry.address}\n"
    root = MockWhois(lab, {"far.jp/e": f"refer:        {registry.address}\n\ndomain:       JP\nstatus:       ACTIVE\n"})
    c = Checks(lab, allow=["127.0.0.1/32"])
    for domain, status, reason, words in [
            ("far.jp", 0, "ok", day(300).replace("/", "-")), ("WWW.Far.JP.", 0, "ok", "far.jp is registered"),
            ("soon.jp", 0, "ok", "soon.jp is registered"), ("www.shop.co.jp", 0, "ok", "shop.co.jp is registered"),
            ("given-up.jp", 1, "domain.expires", "to be suspended"), ("held.jp", 2, "domain.on_hold", "suspended"),
            ("gone.jp", 2, "domain.unregistered", "not registered"),
            *((name, 3, "internal.registry", words) for name, words in [
                ("co.jp", "can be registered"), ("shop.de", "publishes no expiry date"), ("vague.it", "ambiguous"), ("busy.it", "no record"),
                ("huge.it", "larger than"), ("away.it", "may not contact 127.0.0.2"), ("odd.it", "not a host name"), ("closed.it", "refused"),
                ("loop.it", "no record")])]:
        r, = c.result("registration", domain, "--whois", registry.address, status=status)
        check(r["reason"] == reason and words in r["detail"], f"{domain}: {r['reason']}: {r['detail']}")
    for domain, words in ("soon.jp", "expires on"), ("www.shop.co.jp", "of shop.co.jp expires"):
        r, = c.result("registration", domain, "--whois", registry.address, "--registration-days-warning", "30", status=1)
        check(r["reason"] == "domain.expires" and words in r["detail"], f"{domain} with a threshold: {r['reason']}: {r['detail']}")
    equal((forbidden.queries, registry.queries.count("loop.it\r\n")), ([], 2), "queries to a forbidden address, and in a loop")
    r, = c.result("registration", "silent.it", "--whois", registry.address, "--timeout", "300ms", status=3)
    check("no response in time" in r["detail"], r["detail"])

    rdap = Registry(lab)
    rdap.register("far.com", 300)
    for domain in "far.com", "far.jp":
        c.result("registration", domain, "--directory", rdap.url + "/dns.json", "--whois", root.address, status=0)
    equal(root.queries, ["far.jp/e\r\n"], "WHOIS is queried only for what the directory does not list")
