# SPDX-License-Identifier: MIT
"""For users of blackbox_exporter: imported monitors agree with the real exporter, and their alert rules keep working."""
import http.server
import json
import os
import re
import signal
import subprocess
import threading
import urllib.parse
from collections.abc import Callable
from typing import Any

import yaml

from kit.importing import EXPORTER
from kit.name_servers import name_servers
from kit.prometheus import Prometheus, promtool, scrape_of
from kit.targets import etcd
from lab import BUILD, ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, certificates, may_ping, port_open, run, server

RULES = os.path.join(ROOT, "packaging/monitoring/blackbox-rules.yml")
PAGES = r"""
    location = /ok { add_header X-Version 1.2; return 200 "all is well"; }
    location = /line { return 200 "all is well\n"; }
    location = /sorry { add_header X-Version 2.0; add_header Set-Cookie a=b; return 200 "database error"; }
    location = /empty { return 204; }
    location = /missing { return 404; }
    location = /broken { return 503; }
    location = /moved { return 302 /ok; }
    location = /moved-badly { return 302 /broken; }
    location = /loop { return 302 /loop; }
    location = /unchanged { return 304; }
    location = /cookie { add_header Set-Cookie seen=1; return 302 /with-cookie; }
    location = /with-cookie { if ($cookie_seen != 1) { return 403; } return 200; }
    location = /post { if ($request_method != POST) { return 405; } return 200; }
    location = /basic { if ($http_authorization != "Basic bWU6b3Blbi1zZXNhbWU=") { return 401; } return 200; }
    location = /bearer { if ($http_authorization != "Bearer good-token") { return 401; } return 200; }
    location = /host { if ($host != shop.test) { return 421; } return 200; }
"""
Case = tuple[dict[str, Any], list[str], list[str]]  # a module, targets that pass, and targets that fail


def token_server(lab: Lab) -> str:
    """A mock of an OAuth server, with a token for one client, scope and audience. Returns its URL."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["content-length"])).decode())
            good = (self.headers["authorization"], form.get("scope"), form.get("audience")) == ("Basic bWU6b3Blbi1zZXNhbWU=", ["a b"], ["shop"])
            body = json.dumps({"access_token": "good-token" if good else "bad-token", "token_type": "Bearer", "expires_in": 3600}).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    tokens = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
    threading.Thread(target=tokens.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{tokens.server_port}/token"


def cases(lab: Lab) -> dict[str, Case]:
    """Starts the targets. Those of the certificate are 127.0.0.1 and shop.test, but not 127.0.0.2."""
    ca, cert, key = certificates(lab, names="DNS:shop.test,IP:127.0.0.1")
    plain, tls, old, mutual, closed = (f"127.0.0.1:{free_port()}" for _ in range(5))
    stranger = f"127.0.0.2:{free_port()}"
    pages = PAGES + f"location = /secure {{ return 302 https://{tls}/ok; }}"
    Nginx(lab, "nginx", [
        server(plain, pages), server(tls + " http2", "ssl_protocols TLSv1.2 TLSv1.3;" + pages, (cert, key)), server(stranger, pages, (cert, key)),
        server(old, "ssl_protocols TLSv1.2;" + pages, (cert, key)),
        server(mutual, f"ssl_client_certificate {ca}; ssl_verify_client on;" + pages, (cert, key)),
    ]).start(("127.0.0.1", int(plain.split(":")[1])))
    nsd, grpc = f"127.0.0.1:{name_servers(lab)[0]}", f"127.0.0.1:{etcd(lab, 'etcd')}"
    password, token = write(lab.file("password"), "open-sesame\n"), write(lab.file("token"), "good-token\n")
    oauth = {"client_id": "me", "token_url": token_server(lab), "scopes": ["a", "b"], "endpoint_params": {"audience": "shop"}}

    def at(*paths: str) -> list[str]:
        return [f"http://{plain}/{path}" for path in paths]

    def over_tls(*addresses: str) -> list[str]:
        return [f"https://{address}/ok" for address in addresses]

    def module(prober: str) -> Any:
        return lambda **options: {"prober": prober, prober: options}

    web, tcp, dns, health = module("http"), module("tcp"), module("dns"), module("grpc")

    def records(name: str, kind: str, **rules: str) -> Any:
        return dns(query_name=name, query_type=kind, validate_answer_rrs={f"fail_if_{rule}_regexp": [regex] for rule, regex in rules.items()})

    def dialogue(request: str, expected: str) -> Any:
        return tcp(query_response=[{"send": request + " HTTP/1.0\r"}, {"send": "Authorization: Bearer good-token\r"}, {"send": "\r"}, {"expect": expected}])

    return {
        "http_2xx": (web(), [*at("ok", "empty", "moved", "cookie", "secure"), f"{plain}/ok", *over_tls(tls)],
                     [*at("missing", "broken", "moved-badly", "loop", "unchanged"), f"http://{closed}/", *over_tls(stranger, mutual, plain)]),
        "no_redirects": (web(follow_redirects=False), at("ok"), at("moved")),
        "status": (web(valid_status_codes=[302, 404], no_follow_redirects=True), at("moved", "missing"), at("ok")),
        "post": (web(method="POST", body="{}", headers={"Content-Type": "application/json"}), at("post"), at("broken")),
        "head": (web(method="HEAD"), at("ok"), at("post")),
        "body": (web(fail_if_body_not_matches_regexp=["(?i)^ALL", "well$"]), at("ok", "moved"), at("sorry", "line", "empty")),
        "not_body": (web(fail_if_body_matches_regexp=["error", "panic"]), at("ok", "empty"), at("sorry")),
        "header": (web(fail_if_header_not_matches=[{"header": "x-version", "regexp": r"^1\."}]), at("ok"), at("sorry", "empty")),
        "not_header": (web(fail_if_header_matches=[{"header": "X-Version", "regexp": "^2"}]), at("ok"), at("sorry", "empty")),
        "no_cookie": (web(fail_if_header_matches=[{"header": "Set-Cookie", "regexp": ".*", "allow_missing": True}]), at("ok"), at("sorry")),
        "http2": (web(valid_http_versions=["HTTP/2.0"]), over_tls(tls), over_tls(old)),
        "http1": (web(valid_http_versions=["HTTP/1.0", "HTTP/1.1"]), over_tls(old), over_tls(tls)),
        "without_http2": (web(valid_http_versions=["HTTP/1.1"], enable_http2=False), over_tls(tls), []),
        "ssl": (web(fail_if_not_ssl=True), [*over_tls(tls), *at("secure")], at("ok")),
        "insecure": (web(tls_config={"insecure_skip_verify": True}), over_tls(stranger), over_tls(plain)),
        "tls13": (web(tls_config={"min_version": "TLS13"}), over_tls(tls), over_tls(old)),
        "tls12": (web(tls_config={"max_version": "TLS12"}), over_tls(tls, old), []),
        "server_name": (web(tls_config={"server_name": "shop.test"}), over_tls(stranger), [f"https://{stranger}/host"]),
        "other_name": (web(tls_config={"server_name": "other.test"}), [], over_tls(tls)),
        "host": (web(headers={"Host": "shop.test"}), [*at("host"), f"https://{stranger}/host"], []),
        "client": (web(tls_config={"cert_file": cert, "key_file": key}), over_tls(mutual), []),
        "basic": (web(basic_auth={"username": "me", "password": "open-sesame"}), at("basic"), at("bearer")),
        "basic_file": (web(basic_auth={"username": "me", "password_file": password}), at("basic"), at("bearer")),
        "bearer": (web(authorization={"credentials": "good-token"}), at("bearer"), at("basic")),
        "bearer_file": (web(bearer_token_file=token), at("bearer"), at("basic")),
        "oauth": (web(oauth2={**oauth, "client_secret": "open-sesame"}), at("bearer"), at("basic")),
        "oauth_file": (web(oauth2={**oauth, "client_secret_file": password}), at("bearer"), []),
        "oauth_wrong": (web(oauth2={**oauth, "client_secret": "another-one"}), [], at("bearer")),
        "only_ipv4": (web(preferred_ip_protocol="ip4", ip_protocol_fallback=False), at("ok"), []),
        "tcp": (tcp(), [plain], [closed]),
        "tcp_tls": (tcp(tls=True), [tls], [plain, stranger]),
        "tcp_name": (tcp(tls=True, tls_config={"server_name": "shop.test"}), [stranger], []),
        "dialogue": (dialogue("GET /bearer", r"^HTTP/1\.1 200 OK$"), [plain], [old]),
        "wrong_dialogue": (dialogue("GET /broken", " 200 "), [], [plain]),
        "grpc": (health(), [grpc], [plain, closed]),
        "grpc_service": (health(service="shop.Cart"), [], [grpc]),
        "dns": (dns(query_name="www.probe.test", query_type="A"), [nsd], [closed]),
        "dns_tcp": (dns(query_name="probe.test.", query_type="SOA", transport_protocol="tcp"), [nsd], [closed]),
        "dns_any": (dns(query_name="probe.test"), [nsd], []),
        "dns_no_data": (dns(query_name="www.probe.test", query_type="MX"), [nsd], []),
        "dns_no_name": (dns(query_name="gone.probe.test", query_type="A"), [], [nsd]),
        "dns_rcode": (dns(query_name="gone.probe.test", query_type="A", valid_rcodes=["NXDOMAIN"]), [nsd], []),
        "dns_each": (records("www.probe.test", "A", not_matches="www.probe.test.\t300\tIN\tA\t192.0.2.[12]"), [nsd], []),
        "dns_not_each": (records("www.probe.test", "A", not_matches="www.probe.test.\t300\tIN\tA\t192.0.2.1"), [], [nsd]),
        "dns_one": (records("probe.test", "MX", none_matches=r"\tMX\t10 mail\.probe\.test\.$"), [nsd], []),
        "dns_not_one": (records("probe.test", "MX", none_matches=r"\tMX\t30 "), [], [nsd]),
        "dns_none": (records("www.probe.test", "A", matches=".*127.0.0.1"), [nsd], []),
        "dns_not_none": (records("www.probe.test", "A", matches=".*192.0.2.2"), [], [nsd]),
        "dns_owner": (records("www.probe.test", "A", not_matches="probe.test"), [nsd], []),
        "dns_needs_record": (records("www.probe.test", "MX", not_matches=".*"), [], [nsd]),
        **({"icmp": ({"prober": "icmp"}, ["127.0.0.1"], [])} if may_ping() else {}),
    }


def wait_for_verdicts(who: str, verdicts: Callable[[], dict[str, bool | None]], wanted: dict[str, bool]) -> None:
    """Fails with the cases that differ."""
    differences: dict[str, bool | None] = {}

    def agree() -> bool:
        nonlocal differences
        found = verdicts()
        differences = {case: found.get(case) for case in {*wanted, *found} if found.get(case) != wanted.get(case)}
        return not differences

    try:
        wait_for(agree, f"the verdicts of {who}")
    finally:
        equal(differences, {}, f"verdicts of {who} that differ from the table")


@needs("peers", "monitoring", "exporter", "slow", seconds=40)
def test_blackbox_import(lab: Lab) -> None:
    """Prometheus with the real exporter, and the monitors imported from their two files, give the same verdicts on healthy and broken targets."""
    table, port = cases(lab), free_port()
    trust = {"SSL_CERT_FILE": certificates(lab)[0]}
    modules = write(lab.file("blackbox.yml"), yaml.safe_dump({"modules": {name: case[0] for name, case in table.items()}}))
    exporter = Child(lab, "exporter", [EXPORTER, f"--config.file={modules}", f"--web.listen-address=127.0.0.1:{port}"], env=trust).start()
    exporter.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", port), "the exporter to listen")

    wanted = {f"{name} {target}": target in good for name, (_, good, bad) in table.items() for target in good + bad}
    groups = [{"targets": [case.replace(" ", ";") for case in wanted]}, {"targets": ["tcp;127.0.0.1:1"], "labels": {"retired": "true"}}]
    job = {"job_name": "blackbox", "metrics_path": "/probe", "static_configs": groups, "relabel_configs": [
        {"source_labels": ["retired"], "regex": True, "action": "drop"},
        {"source_labels": ["__address__"], "regex": "(?P<module>.*);(.*)", "target_label": "__param_module", "replacement": "${module}"},
        {"source_labels": ["__address__"], "regex": "(.*);(.*)", "target_label": "__param_target", "replacement": "$2"},
        {"source_labels": ["__param_module", "__param_target"], "separator": " ", "target_label": "case"},
        {"source_labels": ["__param_target"], "target_label": "instance"},
        {"target_label": "__address__", "replacement": f"127.0.0.1:{port}"}]}
    prometheus = Prometheus(lab, {"global": {"scrape_interval": "5s"}, "scrape_configs": [job]})

    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    lab.wait_connected(coordinator, lab.probe(coordinator, "tokyo-1", "tokyo", env=trust).start())
    imported = lab.cli(coordinator, "import", "blackbox", modules, lab.file("prometheus.yml"), "--secrets", lab.file("secrets.sh"))
    equal(imported.returncode, 0, f"the import: {imported.stderr}")
    check("open-sesame" not in imported.stdout + imported.stderr and "good-token" not in imported.stdout + imported.stderr, "credentials are in the script only")
    script = subprocess.run(["sh", lab.file("secrets.sh")], capture_output=True, text=True, env={
        **lab.env, "PATH": f"{BUILD}:{lab.env['PATH']}", "QUORATE_URL": f"http://127.0.0.1:{coordinator.port}", "QUORATE_API_KEY": coordinator.api.key})
    equal(script.returncode, 0, f"the script of the secrets: {script.stderr}")
    applied = lab.cli(coordinator, "apply", "-f", write(lab.file("monitors.yml"), imported.stdout))
    equal(applied.returncode, 0, f"apply: {applied.stderr}")

    # The one difference: an http monitor cannot require that redirects end with TLS, and the report says so.
    lost = table["ssl"][2][0]
    impossible = imported.stderr.partition("Not possible:")[2].partition("Approximated:")[0]
    equal(re.findall(r"(?m)^  (\S+)$", impossible), ["http.fail_if_not_ssl", "http.tls_config.max_version"], f"what the report calls impossible: {impossible}")
    check(f"{lost} (ssl)" in impossible, f"the report names the monitor: {impossible}")

    def of_exporter() -> dict[str, bool | None]:
        return {series["case"]: value == 1 for series, value in prometheus.values("probe_success")}

    def of_quorate() -> dict[str, bool | None]:
        return {m["labels"]["case"]: {"up": True, "down": False}.get(m["state"]) for m in coordinator.api.items("/api/v1/monitors")}

    wait_for_verdicts("the exporter", of_exporter, wanted)
    wait_for_verdicts("quorate", of_quorate, {**wanted, f"ssl {lost}": True})
    print(f"    {len(table)} modules, {len(wanted)} targets, of which {list(wanted.values()).count(False)} fail")


@needs("monitoring")
def test_blackbox_rules_even_seats(lab: Lab) -> None:
    """With an even number of seats the status code is one that a probe saw; a monitor without a verdict has no probe_success."""
    codes = [{"series": f'seat_probe_http_status_code{{monitor="a",probe="{i}",region="{i}"}}', "values": str(code)} for i, code in enumerate((200, 200, 503, 503))]
    states = [{"series": f'quorate_monitor_state{{monitor="{now}",type="http",state="{state}"}}', "values": str(int(state == now))}
              for now in ("degraded", "down", "paused") for state in ("up", "degraded", "down", "paused")]
    wanted = {"probe_http_status_code": {"a": 200}, "probe_success": {"degraded": 1, "down": 0}}
    check("SUCCESS" in promtool("test", "rules", write(lab.file("test.yml"), json.dumps({"rule_files": [RULES], "tests": [{
        "interval": "1m", "input_series": codes + states, "promql_expr_test": [
            {"expr": metric, "eval_time": "0m", "exp_samples": [{"labels": f'{metric}{{monitor="{name}"}}', "value": value} for name, value in samples.items()]}
            for metric, samples in wanted.items()]}]}))), "the unit test of the rules")


@needs("monitoring", "slow", seconds=25)
def test_blackbox_rules(lab: Lab) -> None:
    """With the recording rules, `probe_success == 0` fires once for an outage, names the monitor, and ignores one region's failure."""
    ca, cert, key = certificates(lab)
    port = free_port()
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", "ssl_protocols TLSv1.3;" + PAGES, (cert, key))]).start(("127.0.0.1", port))
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["a", "b", "c"])
    other = lab.file("other.pem")
    run("openssl", "req", "-x509", "-key", key, "-subj", "/CN=another authority", "-out", other)
    trust = {"a": ca, "b": ca, "c": other}  # c rejects the certificate
    lab.wait_connected(coordinator, *(lab.probe(coordinator, f"{r}-1", r, env={"SSL_CERT_FILE": file}).start() for r, file in trust.items()))
    for name, path in (("shop", "moved"), ("blog", "broken")):
        lab.monitor(coordinator, name, "http", f"https://127.0.0.1:{port}/{path}", expect={"follow": 5}, interval="3s", timeout="3s")
    alerts = write(lab.file("alerts.yml"), json.dumps({"groups": [{"name": "usual", "rules": [{"alert": "ProbeFailed", "expr": "probe_success == 0"}]}]}))
    relabeling = yaml.safe_load("\n".join(re.findall(r"(?m)^#   (.*)", read(RULES))))
    prometheus = Prometheus(lab, scrape_of(lab, coordinator, [RULES, alerts], **relabeling))

    def values(expression: str) -> list[tuple[str, float]]:
        return sorted((series["instance"], value) for series, value in prometheus.values(expression))

    wait_for(lambda: values('seat_probe_success{region="c"}') == [("blog", 0), ("shop", 0)], "the failures of one region")
    wait_for(lambda: values("probe_success") == [("blog", 0), ("shop", 1)], "one series for each monitor")
    wait_for(lambda: values("ALERTS") == [("blog", 1)], "one alert, about the site that is down")
    for metric, value in {"http_status_code": 200, "http_ssl": 1, "http_redirects": 1, "http_uncompressed_body_length": len("all is well"), "ip_protocol": 4,
                          'tls_version_info{version="TLS 1.3"}': 1}.items():
        wait_for(lambda: ("shop", value) in values(f"probe_{metric}"), f"probe_{metric} to be {value}")
    families = set(re.findall(r"# TYPE (probe_\w+)", coordinator.api.get("/metrics").body.decode()))
    equal(families - set(re.findall(r"record: (\w+)", read(RULES))), set(), "metrics without a recording rule")
