# SPDX-License-Identifier: MIT
"""Servers respond before they have read the body of a request. Debian 12's curl fails there too, so the judge is their configuration."""
import itertools
import json
import subprocess

from checks.loading_cases import Json
from checks.loading_servers import EARLY, HOST, Server, Site
from kit.checks import PROBE
from kit.names import serve_names
from lab import Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Network, port_open

# With 65,536 bytes, one more than HTTP/2's first window, libcurl 7.88 sometimes never finishes a request to Apache.
SMALL, LARGE = (10, 1000), (20000, 60000)
POST = {"method": "POST", "body": "x" * 65536}
# The path is the error code with which it resets an HTTP/2 stream.
NODE = """const [key, cert, ...ports] = process.argv.slice(1), read = require('fs').readFileSync;
process.on('SIGTERM', () => process.exit());
ports.forEach((port, i) => require('http2').createSecureServer({key: read(key), cert: read(cert), allowHTTP1: i === 0}, (request, response) => {
    if (request.httpVersion !== '2.0' || request.url === '/') return response.end('ok');
    request.stream.on('error', () => {}).close(Number(request.url.slice(1)));
}).listen(port, '127.0.0.1'));"""


def results_of(site: Site, monitors: list[Json]) -> list[Json]:
    lab = site.lab
    conf = {"state_dir": lab.dir, "per_destination": 1000, "allow": [site.address], "name_servers": [serve_names(lab, [HOST], site.address).address]}
    done = subprocess.run([PROBE, "check", "-c", write(lab.file("probe.yml"), json.dumps(conf)), "-o", "ndjson", "--concurrency", "25", "-f",
                           write(lab.file("monitors.yml"), json.dumps({"monitors": [{"timeout": "60s", **m} for m in monitors]}, indent=1))],
                          env={**lab.env, "SSL_CERT_FILE": site.ca}, capture_output=True, text=True)
    equal(len(done.stdout.splitlines()), len(monitors), f"results: {done.stderr[:2000]}")
    return [json.loads(line) for line in done.stdout.splitlines()]


def monitors_of(server: Server) -> list[Json]:
    # HAProxy resets the stream of an unfinished request with CANCEL, which is an error for curl 8.14 too.
    sizes = SMALL if server.name == "haproxy" else SMALL + LARGE
    return [{"name": f"{server.name} {status} {size} {follow}", "http": f"https://{HOST}:{server.ports['h2']}{path}",
             "quorum": {"rounds": 2 if size in LARGE else 0},
             "request": {"method": "POST", "body": "x" * size}, "expect": {"follow": follow, "status": [200, 204, 301, 401]}}
            for (path, status), size, follow in itertools.product(EARLY.items(), sizes, (False, True))]


def expected_of(name: str) -> tuple[str, int]:
    _, status, _, follow = name.split()
    return "down" if status == "503" else "up", 200 if (status, follow) == ("301", "True") else int(status)


@needs("netns", "root", "peers", "apache", "quic", seconds=10)
def test_loading_early(lab: Lab) -> None:
    """A POST gets the status that nginx, Apache, Caddy and HAProxy were configured to send early; a large one needs confirmation rounds."""
    Network(lab)
    site = Site(lab, "10.77.0.1")
    monitors = {m["name"]: m for server in (site.nginx(), site.apache(), site.caddy(), site.haproxy()) for m in monitors_of(server)}
    # A server that closes with unread data occasionally resets the connection before its response is read (RFC 9112, section 9.6).
    # And the kernel sends the headers alone if the probe is descheduled before it writes the body. Such a check is repeated once,
    # as a confirmation would repeat it.
    results = [results_of(site, [monitors[r["name"]]])[0] if r.get("reason") in ("tcp.reset", "http.protocol") else r
               for r in results_of(site, list(monitors.values()))]
    wrong = [f"\n    {r['name']}: {r['verdict']} {r.get('status')} {r.get('reason')}: {r.get('detail')}"
             for r in results if (r["verdict"], r.get("status")) != expected_of(r["name"])]
    check(not wrong, f"{len(wrong)} of {len(results)} results differ from the configuration:{''.join(wrong)}")


def unrepeatable(server: Server) -> list[Json]:
    url = f"https://{HOST}:{server.ports['h2']}/early/empty?"
    return [{"name": "plain", "http": url + "plain", "request": POST},
            {"name": "journey", "journey": url + "journey", "quorum": {"rounds": 2}, "steps": [{"name": "order", **POST}]},
            {"name": "stated", "http": url + "stated", "quorum": {"rounds": 2}, "request": {**POST, "http_version": "2"}}]


@needs("netns", "root", "quic")
def test_loading_early_once(lab: Lab) -> None:
    """A POST is sent only once if the monitor has no rounds, is a journey, or states a version. nginx's response is complete, and is used."""
    Network(lab)
    site = Site(lab, "10.77.0.1")
    for r in results_of(site, unrepeatable(site.nginx())):
        equal(r["verdict"], "up", f"the result of nginx: {r}")
        equal(wait_for(lambda: read(lab.file("early.log")).count("?" + r["name"]), "nginx's log"), 1, f"the requests of {r['name']}")
    for r in results_of(site, unrepeatable(site.caddy())):
        check(r["verdict"] == "up" or "http_version" in r["detail"], f"a failure names the remedy: {r}")
        check(r.get("http_version") != "1.1", f"the request was repeated: {r}")


@needs("peers")
def test_loading_early_scheduled(lab: Lab) -> None:
    """With the defaults, a POST that HAProxy does not read is up or down by its status."""
    site = Site(lab, "127.0.0.1")
    url = f"https://{HOST}:{site.haproxy().ports['h2']}/early/"
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.probe(c, "tokyo-1", "tokyo", env={"SSL_CERT_FILE": site.ca}, name_servers=[serve_names(lab, [HOST], site.address).address]).start()
    small = {**POST, "body": "ping"}
    monitors = json.dumps({"monitors": [{"name": name, "http": url + name, "request": small, "interval": "10s"} for name in ("page", "broken")]})
    done = lab.cli(c, "apply", "-f", "-", input=monitors)
    equal(done.returncode, 0, done.stderr)
    ids = {m["name"]: m["id"] for m in c.api.items("/api/v1/monitors")}
    lab.wait_state(c, ids["page"], "up")
    wait_for(lambda: c.alerts(kind="down"), "the outage")
    equal([(a["monitor"]["name"], a["reason"]["code"]) for a in c.alerts(kind="down")], [("broken", "http.status")], "the alerts")


@needs("node")
def test_loading_early_broken(lab: Lab) -> None:
    """HTTP/1.1 hides no failure of HTTP/2, and a server that offers only HTTP/2 is not blamed for refusing it."""
    site, both, only = Site(lab, "127.0.0.1"), free_port(), free_port()
    Child(lab, "node", ["node", "-e", NODE, site.key, site.cert, str(both), str(only)]).start()
    wait_for(lambda: port_open(site.address, only), "Node.js to listen", asserts=False)
    for r in results_of(site, [{"name": f"{code} {rounds}", "http": f"https://{HOST}:{both}/{code}", "request": POST, "quorum": {"rounds": rounds}}
                               for code, rounds in itertools.product((0, 1, 2, 8, 11), (0, 2))]):
        equal(r["verdict"], "down", f"a reset stream: {r}")
    for r in results_of(site, [{"name": str(i), "http": f"https://{HOST}:{only}/", "request": POST, "quorum": {"rounds": 2}} for i in range(8)]):
        check(r["verdict"] == "up" or "HTTP/2" in r["detail"], f"the result of HTTP/2: {r}")
