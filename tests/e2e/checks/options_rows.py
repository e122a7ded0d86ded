# SPDX-License-Identifier: MIT
"""The table of options: for each option, a site on which it makes a difference, and the results without and with it.

A row is written once, and runs on every type that accepts its option. options.py describes the fields, and options_lab.py the sites.
"""
from collections.abc import Iterator
from typing import Any

from checks.options import FAILS, TIMES_OUT, Outcome, Row
from checks.options_lab import OTHER_NAME, WORD, WRONG_CLOCK
from kit.matrix_columns import CONTACT, PAGE, TLS, Column
from kit.matrix_lab import ALIVE, ALIVE_TOO, GREETING, SILENT, UNREACHABLE, ZONE, Json

SHOP = f"shop.{ZONE}"
IDENTITY = {"secret": "identity"}
WS, PLAIN_TCP = ("ws", "wss"), ("tcp",)


def port_of(column: Column) -> int:
    return 443 if TLS in column.traits else 50051 if column.type == "grpc" else 80


def thresholds(option: str, value: Any, reason: str, kind: str, **more: Any) -> list[Row]:
    """The rows of a threshold that the site crosses."""
    return [Row(f"{option}.{level}", value, "ok", {"reason": reason, f"severity.{kind}": level}, **more) for level in ("warning", "critical")]


def also_in_steps(*rows: Row) -> Iterator[Row]:
    """An expectation means the same in a step."""
    def moved(options: Json) -> Json:
        return {f"steps[].{option}": value for option, value in options.items()}
    for row in rows:
        yield row
        if not row.only:
            yield row._replace(option=f"steps[].{row.option}", given=moved(row.given), instead=moved(row.instead))


CONNECTIONS = [
    Row("timeout", "1s", "ok", FAILS, "slower"),
    Row("request.family", "ipv6", "ok", FAILS, "dead6", instead={"request.family": "ipv4"}, traits=CONTACT),
    Row("request.family", "both", "ok", FAILS, "dead6", instead={"request.family": "ipv4"}, traits=CONTACT, skip=["browser"]),
    Row("request.source", ALIVE_TOO, FAILS, "ok", "sourced", traits=CONTACT),
    Row("request.addresses", "all", "ok", "addresses.failing", "half"),
    Row("expect.working_addresses", "all", "addresses.failing", FAILS, "half", given={"request.addresses": "all"}),
    Row("request.other_hosts", [UNREACHABLE], "ok", "addresses.failing", traits=CONTACT),
    Row("expect.working_hosts", "all", "addresses.failing", FAILS, given={"request.other_hosts": [UNREACHABLE]}, traits=CONTACT),
    Row("request.proxy", "squid", FAILS, "ok", "proxied"),
    Row("request.connect_to", lambda column: f"{SHOP}:{port_of(column)}", "tcp.refused", "ok", "closed"),
    Row("expect.port", "closed", "tcp.refused", "ok", "closed", given={"request.dialogue": None}, only=PLAIN_TCP),
    *thresholds("expect.connect_time", "50ms", "slow.connect", "slow", site="far"),
    *thresholds("expect.response_time", "50ms", "slow.response", "slow", site="slow", skip=["browser"]),
    Row("expect.response_time.average_over", "10m", {"detail": lambda text: "average" not in text},
        {"reason": "slow.response", "detail": lambda text: "on average over 10m" in text}, "slow",
        given={"expect.response_time.warning": "50ms"}, skip=["browser"]),
]

WRONG_CERTIFICATE = "tls.wrong_certificate"
# A TLS 1.3 server rejects the client after the handshake, so its reset can reach a client that is sending before its alert is read.
REJECTED: Outcome = {"reason": lambda reason: reason in ("tls.client_certificate", "tcp.reset")}
SECURITY = [
    Row("request.verify", False, "tls.wrong_name", "ok", "misnamed", traits=TLS),
    Row("request.client_certificate", IDENTITY, REJECTED, "ok", "mutual", traits=TLS),
    Row("request.server_name", OTHER_NAME, "tls.alert", "ok", "sni", traits=TLS, skip=["dns+https"]),  # which rejects the option
    Row("request.alpn", ["imap"], "ok", "tls.alpn", traits=TLS),
    Row("request.alpn", ["h2"], {"certificate.alpn": None}, {"certificate.alpn": "h2"}, only=["tls"]),
    Row("request.post_quantum", True, "ok", FAILS, "narrow", instead={"request.post_quantum": False}, traits=TLS),
    Row("request.tls", True, "ok", "tls.not_tls", only=["tcp", "grpc"]),
    Row("request.starttls", "postgres", "ok", "tls.starttls_unexpected", only=["tcp", "tls"]),  # test_starttls.py has servers that agree
    Row("expect.tls_version.min", "TLSv1.3", "ok", "tls.version", "tls12", traits=TLS),
    Row("expect.tls_version.max", "TLSv1.2", "ok", "tls.version", traits=TLS),
    Row("expect.tls_version.min", "TLSv1.1", "tls.old_version", "ok", "tls11", traits=TLS),
    Row("expect.tls_version.max", "TLSv1.1", "tls.old_version", "ok", "tls11", traits=TLS),
    Row("expect.issuer", "Other CA", "ok", WRONG_CERTIFICATE, instead={"expect.issuer": "laboratory CA"}, traits=TLS),
    Row("expect.fingerprint", "00" * 32, "ok", WRONG_CERTIFICATE, traits=TLS),
    *thresholds("expect.certificate_days", 100, "tls.expires_soon", "certificate", traits=TLS),
    Row("expect.same.certificate", "key", {"seen": None}, {"seen.text": lambda text: text.startswith("sha256//")}, traits=TLS),
]

KEY = {"X-Key": WORD}
DENIED: Outcome = {"reason": lambda reason: reason in ("http.status", "websocket.refused"), "status": 401}
LOGIN = {"request.auth.user": "monitor", "request.auth.password": WORD}


def client(word: str) -> Json:
    """An OAuth client whose token endpoint requires WORD in the form."""
    return {**LOGIN, "request.auth.token_url": f"https://{SHOP}/wants/{word}"}


CREDENTIALS = [
    Row("request.headers", KEY, FAILS, "ok", "keyed"),
    Row("request.auth.user", "monitor", FAILS, "ok", "basic", given=LOGIN, instead={"request.auth.user": "guest"}),
    Row("request.auth.password", WORD, FAILS, "ok", "basic", given=LOGIN, instead={"request.auth.password": "guess"}),
    Row("request.auth.scheme", "digest", FAILS, "ok", "digest", given=LOGIN),
    Row("request.auth.user", "monitor", DENIED, "ok", "digest", given={**LOGIN, "request.auth.scheme": "digest"}, instead={"request.auth.user": "guest"}),
    Row("request.auth.token", WORD, FAILS, "ok", "bearer"),
    Row("request.auth.token_url", f"https://{SHOP}/wants/grant_type", FAILS, "ok", "bearer", given=LOGIN),
    *(Row(f"request.auth.{name}", "shop", "http.token", "ok", "bearer", given=client(name)) for name in ("scope", "audience", "resource")),
    Row("request.auth.credentials_in", "body", "http.token", "ok", "bearer", given=client("client_secret")),
    Row("request.credential_hosts", [f"keyed.{ZONE}"], FAILS, "ok", path="/to/keyed", given={"request.headers": KEY}),
    Row("request.credential_hosts", [f"basic.{ZONE}"], FAILS, "ok", path="/to/basic", given=LOGIN, skip=["browser"]),
    Row("request.credential_hosts", [f"mutual.{ZONE}"], REJECTED, "ok", path="/to/mutual",
        given={"request.client_certificate": IDENTITY}, traits=TLS, skip=["browser"]),
]

HTTP = [
    Row("request.method", "HEAD", FAILS, "ok", path="/head", given={"expect.body_contains": None}),
    Row("request.body", WORD, "http.status", "ok", path=f"/wants/{WORD}", given={"request.method": "POST"}),
    Row("request.http_version", "1.1", FAILS, "ok", "http1", traits=TLS),
    Row("request.http_version", "2", FAILS, "ok", given={"target": f"http://{SHOP}:50051/"}),
    Row("request.compression", True, "http.status", "ok", path="/gzip", instead={"request.compression": False}),
    Row("request.cookies", True, "http.redirect_loop", "ok", path="/cookie",
        given={"expect.follow": lambda column: 20 if column.type == "http" else None}),  # true would keep cookies
    Row("request.grpc_service", "shop.Cart", "ok", "grpc.unknown_service"),
    Row("expect.http_version", "1.1", "ok", "http.version", traits=TLS),
    Row("expect.allow_downgrade", True, "http.redirect_downgrade", "ok", path="/downgrade", traits=TLS | PAGE,
        instead={"expect.allow_downgrade": False}),
    Row("expect.foreign_hosts", ["forbid"], "ok", "http.redirect_foreign", path="/to/www"),
    Row("expect.hops[].status", 301, "ok", "http.redirect_hop", path="/moved", instead={"expect.hops[].status": 302}),
    Row("expect.hops[].location", f"https://{SHOP}/new", "ok", "http.redirect_hop", path="/moved", instead={"expect.hops[].location": f"https://{SHOP}/"}),
    Row("expect.final_url", f"https://{SHOP}/new", "ok", "http.redirect_final", path="/moved"),
    Row("expect.final_status", 204, "ok", "http.status", path="/moved"),
    Row("expect.max_hops", 1, "ok", "http.too_many_redirects", path="/twice"),
]

DATA = "/data.json"
QUEUE, WORD_IN_JSON, HEADER = {"expect.json[].pointer": "/queue"}, {"expect.json[].pointer": "/word"}, {"expect.headers[].name": "X-Word"}
NEVER_COMES: dict[str, Outcome] = {"websocket": TIMES_OUT}  # a later message could still match
CONTENT = [
    *also_in_steps(
        Row("expect.status", 204, "ok", "http.status"),
        Row("expect.follow", 0, "ok", "content.missing", path="/moved", instead={"expect.follow": 1}),
        Row("expect.body_contains", "goodbye", "ok", "content.missing", but=NEVER_COMES),
        Row("expect.body_not_contains", "welcome", "ok", "content.unwanted"),
        Row("expect.body_regex", "good.ye", "ok", "content.missing", but=NEVER_COMES),
        Row("expect.body_not_regex", "wel.ome", "ok", "content.unwanted"),
        Row("expect.visible", "#cart", "ok", "browser.element"),
        Row("expect.json[].pointer", "/stock", "ok", "content.json", path=DATA, instead=QUEUE),
        *(Row(f"expect.json[].{name}", value, "ok", "content.json", path=DATA, given=QUEUE)
          for name, value in (("exists", False), ("equals", 8), ("not_equals", 7), ("less", 7), ("greater", 7))),
        Row("expect.json[].matches", "^open", "ok", "content.json", path=DATA, given=WORD_IN_JSON),
        Row("expect.headers[].name", "X-Absent", "ok", "http.header", instead=HEADER),
        *(Row(f"expect.headers[].{name}", value, "ok", "http.header", given=HEADER)
          for name, value in (("absent", True), ("equals", "open"), ("matches", "^open")))),
    Row("expect.value.json", "/queue", {"value": None}, {"value": 7}, path=DATA),
    Row("expect.value.regex", r":(\d+)", {"value": None}, {"value": 7}, path=DATA),
    *thresholds("expect.value.above", 5, "content.value", "value", path=DATA, given={"expect.value.json": "/queue"}),
    *thresholds("expect.value.below", 9, "content.value", "value", path=DATA, given={"expect.value.json": "/queue"}),
    *(Row(f"expect.same.{name}", value, {"seen": None}, {"seen.text": text}, path=DATA) for name, value, text in (
        ("json", "/queue", "7"), ("header", "X-Word", WORD), ("regex", r":(\d+)", "7"), ("body", True, lambda text: " bytes #" in text))),
]


def saves(field: str, value: str, wrong: str | None, **given: str) -> Row:
    """The second step passes if the first has saved WORD as "word"."""
    steps = [{"name": "save", "save": [{"name": "word", **given}]}, {"name": "use", "expect": {"body_contains": '"word":"{{word}}"'}}]
    return Row(f"steps[].save[].{field}", value, "content.missing", "ok", path=DATA, given={"steps": steps}, instead={f"steps[].save[].{field}": wrong})


ORDERED = {"steps[].click": {"text": "Order"}, "steps[].expect.body_contains": f"ordered: {WORD}."}
STEPS = [
    Row("steps[].name", "pay", {"journey.0.name": "step"}, {"journey.0.name": "pay"}, instead={"steps[].name": "step"}, given={"steps[].url": "/"}),
    Row("steps[].url", "/missing", "ok", "http.status", given={"steps[].expect.body_contains": GREETING}),
    Row("steps[].method", "HEAD", "http.status", "ok", path="/head", given={"steps[].expect.body_contains": None}),
    Row("steps[].headers", KEY, "http.status", "ok", "keyed"),
    *(Row(f"steps[].{name}", value, "http.status", "ok", path=f"/wants/{WORD}", given={"steps[].method": "POST"})
      for name, value in (("form", {"word": WORD}), ("json", {"word": WORD}), ("body", WORD))),
    *thresholds("steps[].expect.response_time", "50ms", "slow.response", "slow", site="slow", only=["journey"]),
    saves("name", "word", "other", json="/word"),
    saves("json", "/word", "/queue"),
    saves("header", "X-Word", "X-Other"),
    saves("cookie", "word", "other"),
    saves("regex", r'"word":"(\w+)', r"(\d+)"),
    saves("decode", "url", None, cookie="encoded"),
    Row("steps[].fill", {"input": WORD}, "content.missing", "ok", path="/form", given=ORDERED),
    Row("steps[].click", {"text": "Order"}, "content.missing", "ok", path="/form", given={**ORDERED, "steps[].fill": {"input": WORD}}),
    Row("steps[].optional", True, "browser.element", "ok", given={"steps[].click": "#consent"}),
    Row("request.hosts", [f"cdn.{ZONE}"], "browser.foreign_host", "ok", path="/to/cdn"),
]


def dns_query(label: str) -> str:
    return rf"id\x01\0\0\x01\0\0\0\0\0\0\x{len(label):02x}{label}\x03lab\x04test\0\0\x01\0\x01"


def talk(port: int) -> Json:
    return {"target": f"{SHOP}:{port}", "request.dialogue": [{}, {"expect": GREETING}]}


MESSAGES = [
    Row("request.dialogue[].expect", "goodbye", "ok", "content.missing", instead={"request.dialogue[].expect": GREETING}),
    Row("request.dialogue[].expect_regex", "good.ye", "ok", "content.missing", given={"request.dialogue": [{}]},
        instead={"request.dialogue[].expect_regex": "wel.ome"}),
    Row("request.dialogue[].send", "GET /\r\n", FAILS, "ok", given=talk(80), instead={"request.dialogue[].send": "GET /missing\r\n"}, only=PLAIN_TCP),
    Row("request.dialogue[].starttls", True, FAILS, "ok", given=talk(465), instead={"request.dialogue[].send": "hello\r\n"}, only=PLAIN_TCP),
    Row("request.dialogue[].expect", "ready", FAILS, "ok", instead={"request.dialogue[].send": "\r\n"}, only=PLAIN_TCP,
        given={"target": f"upgrading.{ZONE}:80", "request.dialogue": [{}, {"starttls": True}, {"expect": GREETING}]}),
    Row("request.send", WORD, TIMES_OUT, "ok", given={"expect.body_contains": f"you said {WORD}"}, only=WS),
    Row("request.send", dns_query(WORD), "content.missing", "ok", given={"target": f"{SHOP}:53", "expect.body_contains": WORD},
        instead={"request.send": dns_query("other")}, only=["udp"]),
    Row("expect.silence", True, "udp.no_answer", "ok", given={"target": f"{SILENT}:7", "timeout": "1s", "expect.body_contains": None}),
]

PING = [
    Row("request.packets", 3, {"ping.sent": 5}, {"ping.sent": 3}),
    Row("request.packet_interval", "2s", "ok", {"duration_ms": lambda ms: ms >= 2000}),
    Row("request.size", 1000, FAILS, "ok", "large"),
    Row("request.df", True, FAILS, "ok", "whole", given={"request.size": 1000}),  # smaller packets are never fragmented
    Row("request.ttl", 7, FAILS, "ok", "ttl7"),
    *thresholds("expect.loss", "10%", "l3.loss", "loss", site="lossy"),
    *thresholds("expect.rtt", "50ms", "slow.rtt", "slow", site="far"),
    *thresholds("expect.jitter", "1ms", "slow.jitter", "slow", site="far", given={"request.packets": 4}),
]

DNS = [
    Row("request.server", f"closed.{ZONE}", "ok", FAILS, only=["lookup"]),
    *(Row("request.transport", name, {"dns.transport": "udp"}, {"dns.transport": name}, only=["dns"]) for name in ("tcp", "tls", "https")),
    Row("request.record", "AAAA", "ok", "dns.no_record"),
    Row("request.recursion", False, {"dns.flags": lambda flags: "rd" in flags}, {"dns.flags": lambda flags: "rd" not in flags}),
    Row("expect.rcode", ["NXDOMAIN"], "ok", "dns.rcode"),
    *(Row(f"expect.answers.{name}", [address], "ok", "dns.answer")
      for name, address in (("all", ALIVE_TOO), ("any", ALIVE_TOO), ("exactly", ALIVE_TOO), ("none", ALIVE))),
    Row("expect.ttl.min", "1h", "ok", "dns.ttl", given={"target": f"lasting.{ZONE}"}),
    Row("expect.ttl.max", "1m", "ok", "dns.ttl", given={"target": f"lasting.{ZONE}"}),
    Row("expect.authenticated", True, "ok", "dns.not_authenticated"),
    Row("expect.same.answers", True, {"seen": None}, {"seen.text": ALIVE}),
]

OTHERS = [
    Row("expect.clock_offset", "1m", "ntp.offset", "ok", given={"target": WRONG_CLOCK, "expect.root_distance": "1m"}),
    Row("expect.root_distance", "10ms", "ok", "ntp.root_distance", given={"target": WRONG_CLOCK, "expect.clock_offset": "1m"},
        instead={"expect.root_distance": "1m"}),
    Row("request.directory", f"https://{SHOP}/rdap.json", FAILS, "ok", instead={"request.directory": f"https://{SHOP}/missing"}),
    *thresholds("expect.registration_days", 400, "domain.expires", "value"),
    Row("request.host", f"closed.{ZONE}", "ok", "program.critical", instead={"request.host": SHOP}),
    Row("request.arguments", {"port": "81"}, "ok", "program.critical", given={"target": "port"}, instead={"request.arguments": {"port": "80"}}),
]

ROWS = CONNECTIONS + SECURITY + CREDENTIALS + HTTP + CONTENT + STEPS + MESSAGES + PING + DNS + OTHERS

# The coordinator applies these keys and their options, without regard to how a type checks. The simulations test them.
NOT_OF_CHECKS = {"name", "type", "target", "external_id", "organization", "service", "memo", "labels", "enabled", "interval", "regions",
                 "parents", "quorum", "alert"}

# Cells that are tests of their own: options, the types for which the test counts (all, if empty), its file in tests/, and its function.
ELSEWHERE: list[tuple[list[str], list[str], str, str]] = [
    (["expect.authoritative"], ["dns"], "e2e/checks/test_dns.py", "test_dns_servers"),
    (["request.whois"], ["registration"], "e2e/checks/test_whois.py", "test_whois"),
    (["expect.grace", "expect.run_time"], ["heartbeat"], "e2e/alerts/test_jobs.py", "test_job_is_missing"),
    (["expect.early"], ["heartbeat"], "unit/heartbeat_job_test.c", "test_early_is_an_option"),
    (["expect.time_zone"], ["heartbeat"], "unit/heartbeat_job_test.c", "test_due"),
    (["timeout", "request.verify"], ["browser"], "e2e/checks/test_browser_check.py", "test_browser_failures"),
    ([f"steps[].{name}" for name in ("name", "url", "fill", "click")], ["browser"], "e2e/checks/test_browser_check.py", "test_browser_login"),
    (["request.headers", "request.credential_hosts", "request.hosts", "expect.allow_downgrade"], ["browser"], "e2e/checks/test_browser_visitor.py",
     "test_browser_headers"),
    (["expect.body_not_contains"], ["browser"], "e2e/checks/test_browser_visitor.py", "test_browser_waiting"),
    (["steps[].optional"], ["browser"], "e2e/checks/test_browser_visitor.py", "test_browser_ordinary_sites"),
    # A real browser's times are not judged on a loaded machine, so this test has a mock.
    ([f"{name}.{level}" for name in ("expect.response_time", "expect.largest_paint", "steps[].expect.response_time") for level in ("warning", "critical")]
     + ["expect.response_time.average_over"], ["browser"], "unit/check_browser_test.c", "times_are_judged_unless_the_probe_is_busy"),
    # The coordinator applies these to the verdicts and severities, which the rows show for each type.
    ([f"expect.{name}.counts_as" for name in ("response_time", "connect_time", "rtt", "jitter", "largest_paint", "certificate_days", "loss", "value")],
     [], "unit/rule_test.c", "each_threshold_can_count_as_down"),
    ([f"expect.failures.{name}" for name in ("window", "warning", "critical")], [], "unit/rule_test.c", "failures_are_counted_if_there_is_a_window"),
]

# The rows do not run in a browser, and no test is named for these cells.
UNTESTED = {(option, "browser") for option in ("request.family", "request.source", "expect.body_contains", "expect.visible", "steps[].expect.visible",
                                               "steps[].expect.body_contains", "steps[].expect.body_not_contains")}
