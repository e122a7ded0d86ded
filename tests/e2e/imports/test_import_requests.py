# SPDX-License-Identifier: MIT
"""An imported monitor sends the requests of the system that it comes from, or the report names the difference.

blackbox_exporter runs here, and has to send what its column says. The other columns follow from the source code of Gatus,
Uptime Kuma and Zabbix, and from Mackerel's manual. The target is a small server that records its requests.
"""
import dataclasses
import json
import signal
import threading
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from kit.commands import run_program
from kit.importing import EXPORTER
from lab import Child, Lab, equal, free_port, read, wait_for, write
from needs import needs
from peers import port_open

UNLIMITED = 30  # the length of the chain, which is more than any system with a limit follows


class Recorder(BaseHTTPRequestHandler):
    def respond(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.command, self.headers))
        left = int(self.path[1:])
        self.send_response(302 if left else 200)
        for name, value in ("Location", f"/{left - 1}"), ("Set-Cookie", "seen=1"), ("Content-Length", "0"):
            self.send_header(name, value)
        self.end_headers()

    do_GET = do_POST = do_PUT = respond

    def log_message(self, *_):
        pass


def blackbox(url, method, body, seconds):
    return [{"modules": {"m": {"prober": "http", "http": {"method": method, "body": body}}}},
            {"scrape_configs": [{"job_name": "m", "metrics_path": "/probe", "params": {"module": ["m"]}, "scrape_interval": f"{seconds}s",
                                 "static_configs": [{"targets": [url]}],
                                 "relabel_configs": [{"source_labels": ["__address__"], "target_label": "__param_target"},
                                                     {"target_label": "__address__", "replacement": "127.0.0.1:9115"}]}]}]


def gatus(url, method, body, seconds):
    return [{"endpoints": [{"name": "m", "url": url, "method": method, "body": body, "interval": f"{seconds}s", "conditions": ["[STATUS] == 200"]}]}]


def kuma(url, method, body, seconds):
    return [{"version": "1.23.16", "monitorList": [{"id": 1, "name": "m", "type": "http", "url": url, "method": method, "body": body,
                                                    "interval": seconds, "maxredirects": 10, "accepted_statuscodes": ["200-299"]}]}]


def zabbix(url, method, body, seconds):
    item = {"name": "m", "type": "HTTP_AGENT", "key": "m", "url": url, "request_method": method, "posts": body, "delay": f"{seconds}s"}
    return [{"zabbix_export": {"hosts": [{"host": "shop", "items": [item]}]}}]


def mackerel(url, method, body, _):
    return [{"monitors": [{"type": "external", "name": "m", "url": url, "method": method, "requestBody": body, "followRedirect": True}]}]


SYSTEMS = {"blackbox": blackbox, "gatus": gatus, "uptime-kuma": kuma, "zabbix": zabbix, "mackerel": mackerel}
UNKNOWN = object()  # Mackerel's manual does not say


@dataclasses.dataclass
class Row:
    """SEEN takes a fact from the recorded requests. SENT has that fact for each of SYSTEMS. REPORTED are the words for a difference."""
    name: str
    seen: object
    sent: tuple
    reported: str = "no difference is allowed"
    method: str = "GET"
    redirects: int = 1


def first(name):
    return lambda requests: requests[0][1].get(name, "")


FORM = "application/x-www-form-urlencoded"
ROWS = [
    Row("redirects", lambda r: len(r) - 1, (10, UNLIMITED, 10, 10, 2), "quorate follows at most 20", redirects=UNLIMITED),
    Row("cookies over http", lambda r: "Cookie" in r[1][1], (True, False, False, True, True), "keeps cookies only over https"),
    Row("POST", lambda r: [m for m, _ in r], (["POST", "GET"],) * 4 + (UNKNOWN,), method="POST"),
    Row("PUT", lambda r: r[1][0], ("GET", "GET", "PUT", "PUT", UNKNOWN), "changes every method to GET", method="PUT"),
    Row("type of a body", first("Content-Type"), ("", "", "application/json", FORM, UNKNOWN), f"is sent as {FORM}", method="POST"),
    Row("compression", lambda r: "gzip" in first("Accept-Encoding")(r), (False, True, False, True, UNKNOWN)),
    Row("HTML is preferred", lambda r: first("Accept")(r).startswith("text/html"), (False, False, True, False, UNKNOWN)),
    Row("caches", first("Cache-Control"), ("", "", "", "", "no-cache"), "also sends Cache-Control: no-cache"),
    Row("its own name", lambda r: "quorate" not in first("User-Agent")(r), (True,) * 5, "User-Agent is quorate's"),
]


def start_recorder(lab):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Recorder)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    lab.closers.append(server.shutdown)
    return server


def request_of(server, row):
    """Begins a new recording, and returns the URL, method and body of ROW."""
    server.requests = []
    return f"http://127.0.0.1:{server.server_port}/{row.redirects}", row.method, "" if row.method == "GET" else '{"a":1}'


def imported(lab, system, url, method="GET", body="", seconds=60):
    """Writes monitors.json, and returns its monitors and the report on one line."""
    files = [write(lab.file(f"{i}.json"), json.dumps(d)) for i, d in enumerate(SYSTEMS[system](url, method, body, seconds))]
    done = run_program(lab, "quorate", "import", system, *files, "-o", "json", "--report", lab.file("report"))
    write(lab.file("monitors.json"), done.stdout)
    return json.loads(done.stdout)["monitors"], " ".join(read(lab.file("report")).split())


@needs("slow", seconds=10)
def test_import_requests(lab: Lab) -> None:
    """Each row holds for each system: the monitor sends the same and the report is silent, or it differs and the report says so."""
    server, wrong = start_recorder(lab), []
    for row in ROWS:
        for system, sent in zip(SYSTEMS, row.sent, strict=True):
            if sent is UNKNOWN:
                continue
            _, report = imported(lab, system, *request_of(server, row))
            run_program(lab, "quorate-probe", "check", "-f", lab.file("monitors.json"), "--allow", "127.0.0.0/8")
            seen = row.seen(server.requests)
            if (seen != sent) != (row.reported in report):
                wrong.append(f"{system}, {row.name}: {seen!r} for {sent!r}; the report: {report}")
    equal(wrong, [], "differences that are not reported, and reports without a difference")


@needs("exporter")
def test_import_requests_of_exporter(lab: Lab) -> None:
    """The column of blackbox_exporter is what the real one sends."""
    server, port = start_recorder(lab), free_port()
    modules = {row.name: blackbox(*request_of(server, row), 60)[0]["modules"]["m"] for row in ROWS}
    child = Child(lab, "exporter", [EXPORTER, "--config.file=" + write(lab.file("modules.json"), json.dumps({"modules": modules})),
                                    f"--web.listen-address=127.0.0.1:{port}"]).start()
    child.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", port), "the exporter to listen")
    for row in ROWS:
        query = urllib.parse.urlencode({"module": row.name, "target": request_of(server, row)[0]})
        urllib.request.urlopen(f"http://127.0.0.1:{port}/probe?{query}", timeout=60).close()
        equal(row.seen(server.requests), row.sent[0], row.name)


@needs()
def test_import_requests_limits(lab: Lab) -> None:
    """An unknown method skips the monitor, a short interval becomes one that probes accept, and HTTP/2 is used only where it was."""
    url = "https://shop.example.com/"
    for system in SYSTEMS:
        monitors, report = imported(lab, system, url, "PROPFIND")
        equal((monitors, "the monitor is skipped: request.method" in report), ([], True), f"{system}: {report}")
        (monitor,), report = imported(lab, system, url, seconds=5)
        if system != "mackerel":  # it has one interval for all monitors
            equal((monitor["interval"], "raised to 10s" in report), ("10s", True), f"{system}: {report}")
        equal(monitor.get("request", {}).get("http_version"), "1.1" if system in ("gatus", "uptime-kuma") else None, system)
