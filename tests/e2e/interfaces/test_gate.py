# SPDX-License-Identifier: MIT
"""quorate test, with real probes and nginx. junitparser reads its reports."""
import http.server
import json
import os
import re
import socket
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from kit.api import V1
from kit.browser_socket import BrowserSocket
from lab import BUILD, REGIONS, Lab, check, equal, free_port, patient, read, wait_for, write
from needs import needs
from peers import Nginx, Site, server

TOKYO, FRANKFURT, VIRGINIA = REGIONS.values()
PASSING = '<testsuites><testsuite><testcase name="of an earlier run"/></testsuite></testsuites>'


class Shop:
    """A coordinator and three regions. Each probe reaches the shop through an edge of its own, which serves the files of that region."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.report, self.log = lab, lab.file("report.xml"), lab.file("requests")
        self.door = f"127.0.0.1:{free_port()}"
        self.coordinator = lab.coordinator(door={"listen": self.door, "addresses": [self.door]}).start()
        self.must = self.coordinator.api.must
        lab.regions(self.coordinator)
        ports = {region: free_port() for region in REGIONS.values()}
        self.edges = Nginx(lab, "edges", [server(f"127.0.0.1:{port}", f"""root {lab.file(region)}; access_log {self.log};
            location = /order {{ return 503; }}""") for region, port in ports.items()]).start(*(("127.0.0.1", p) for p in ports.values()))
        self.url = Site(lab).url
        self.probes = {region: lab.probe(self.coordinator, city, region, proxies={"edge": f"http://127.0.0.1:{ports[region]}"}).start()
                       for city, region in REGIONS.items()}
        lab.wait_connected(self.coordinator, *self.probes.values())

    def publish(self, path: str, text: str = "welcome", regions=REGIONS.values()) -> None:
        for region in regions:
            os.makedirs(self.lab.file(region), exist_ok=True)
            os.replace(write(self.lab.file("new"), text), self.lab.file(region, path))

    def monitor(self, name: str, path: str = "", **more):
        return {"name": name, "http": self.url + (path or name), "interval": "1h", **more, "request": {"proxy": "edge", **more.get("request", {})}}

    def file(self, *monitors, **more) -> list[str]:
        return ["-f", write(self.lab.file("monitors.yml"), json.dumps({**more, "monitors": monitors}, indent=1))]

    def requests(self, request: str) -> int:
        return len(re.findall(f'"{request.replace(" ", " [^ ]*")} HTTP', read(self.log)))

    def start(self, *argv: str, key: str = "") -> subprocess.Popen:
        """Every run finds the report of an earlier one that has passed."""
        write(self.report, PASSING)
        env = {**self.lab.env, "QUORATE_URL": f"http://127.0.0.1:{self.coordinator.port}", "QUORATE_API_KEY": key or self.coordinator.api.key}
        process = subprocess.Popen([os.path.join(BUILD, "quorate"), "test", "--junit", self.report, *argv], env=env, text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.lab.closers.append(process.kill)
        return process

    def cases(self) -> dict:
        from junitparser import JUnitXml  # `make check` imports this file too, and lacks the package
        (suite,) = JUnitXml.fromfile(self.report)
        stated = (suite.tests, suite.failures, suite.errors, suite.skipped)
        suite.update_statistics()
        equal(stated, (suite.tests, suite.failures, suite.errors, suite.skipped), "the totals of the report")
        return {case.name: case for case in suite}

    def outcomes(self) -> dict[str, str]:
        return {name: type(case.result[0]).__name__ if case.result else "passed" for name, case in self.cases().items()}

    def finish(self, process: subprocess.Popen, status: int, *words: str) -> str:
        out, err = process.communicate(timeout=patient(150))
        print(f"$ quorate test {' '.join(process.args[4:])}\n{err}{out[:2000]}")
        equal(process.returncode, status, "the exit status")
        for word in words:
            check(word in out + err, f"the output has: {word}")
        equal(bool({"Failure", "Error"} & set(self.outcomes().values())), status != 0, "whether the report fails")
        return out

    def test(self, argv: list[str], status: int, *words: str, key: str = "") -> str:
        return self.finish(self.start(*argv, key=key), status, *words)

    def key(self, role: str, **more) -> str:
        return self.lab.secret(self.must("POST", f"{V1}/keys", {"name": role, "role": role, **more})["secret"])


def await_line(process: subprocess.Popen, words: str) -> None:
    check(any(words in line for line in iter(process.stderr.readline, "")), f"the command prints: {words}")


@needs(seconds=10)
def test_gate_files(lab: Lab) -> None:
    """The quorum of each monitor in a file decides, the report has each region, and nothing is registered."""
    shop = Shop(lab)
    shop.publish("front")
    shop.publish("search", regions=[TOKYO, FRANKFURT])
    shop.publish("queue", '{"length": 7}')
    odd = '<a & "b"> ]]> 検索'
    queue = {"json": "/length", "above": {"warning": 1, "critical": 5}}
    file = shop.file(
        shop.monitor("front", parents=["in another file"]), shop.monitor("search"), shop.monitor("cart"), shop.monitor(odd, "front"),
        shop.monitor("unanimous", "search", quorum={"down": 1}), shop.monitor("long queue", "queue", expect={"value": queue}),
        shop.monitor("full queue", "queue", expect={"value": {**queue, "counts_as": "down"}}),
        shop.monitor("off", enabled=False), {"name": "backup", "heartbeat": "1d"})
    shop.test(file, 3, f"up in 2 of 3 regions; {VIRGINIA}: ", "down in 3 of 3 regions", "4 passed, 3 failed, 2 skipped")
    expected = {"front": "passed", "search": "passed", "cart": "Failure", odd: "passed", "unanimous": "Failure", "long queue": "passed",
                "full queue": "Failure", "off": "Skipped", "backup": "Skipped"}
    equal(shop.outcomes(), expected, "the report")
    check(shop.cases()["front"].is_passed and not shop.cases()["cart"].is_passed, "is_passed")
    check(re.search(rf"(?m)^{VIRGINIA}: down: .*404", shop.cases()["search"].system_out), "the result of a region")
    document = json.loads(shop.test([*file, "--strict", "-o", "json"], 3))
    equal(shop.outcomes(), {**expected, "search": "Failure", "long queue": "Failure"}, "the strict report")
    equal((document["passed"], document["items"][0]["outcome"], len(document["items"][0]["trial"]["results"])), (False, "passed", 3), "JSON")
    shop.test(shop.file(shop.monitor("search"), defaults={"quorum": {"down": 1}}), 3)
    shop.test(shop.file(*(shop.monitor(f"page {i}", "front") for i in range(12))), 0, "12 passed")
    equal((shop.coordinator.api.items(f"{V1}/monitors"), shop.coordinator.alerts()), ([], []), "monitors and alerts")

    before = read(shop.log)
    shop.test(shop.file(shop.monitor("front"), shop.monitor("a", timeout="soon")), 2, "monitors.yml:", "soon")
    shop.test(shop.file(shop.monitor("front"), shop.monitor("a", regions=["mars"]),
                        shop.monitor("b", request={"headers": {"X-Key": {"secret": "unset"}}})), 2, "monitors.yml:", "mars", "unset")
    check("mars" in shop.cases()["quorate test"].result[0].message, "the report has the mistake")
    shop.test(shop.file(shop.monitor("front")), 1, "editor", key=shop.key("responder"))
    shop.test([*file, "--wait", "3"], 2, "--wait: '3'")
    shop.test([*file, "--service", "shop"], 2)
    shop.test([], 2, "no monitors are selected")
    shop.test(shop.file(), 1, "no monitors")
    text = read(file[1])
    for path, status in ((file[1], 2), (lab.dir, 2), (lab.file("missing", "report.xml"), 1)):
        equal(lab.cli(shop.coordinator, "test", *file, "--junit", path).returncode, status, f"--junit {path}")
    equal((read(file[1]), read(shop.log)), (text, before), "the file and the requests after these mistakes")


@needs(seconds=10)
def test_gate_registered(lab: Lab) -> None:
    """A responder tests the monitors of its organization, with their secrets and defaults. Their results and states stay."""
    shop = Shop(lab)
    shop.publish("front")
    shop.must("POST", f"{V1}/organizations", {"name": "acme", "defaults": {"quorum": {"down": 1}}})
    shop.must("PUT", f"{V1}/secrets/acme%2Fkey", {"value": lab.secret("a-secret-of-acme")})
    guarded = Site(lab, "guarded", rules='if ($http_x_key != "a-secret-of-acme") { return 403; }')
    private = {"name": "private", "http": guarded.url, "interval": "1h", "request": {"headers": {"X-Key": {"secret": "acme/key"}}}}
    front, *_ = [shop.must("POST", f"{V1}/monitors", {"organization": "acme", "service": "shop", **m})["id"]
                 for m in (shop.monitor("front"), private, shop.monitor("old", service="attic"))]
    shop.must("POST", f"{V1}/monitors", shop.monitor("foreign", service="shop"))
    shop.must("POST", f"{V1}/monitors/acme%2Fold/pause", {})
    key = shop.key("responder", organizations=["acme"])
    shop.test(["--service", "shop"], 0, "2 passed", key=key)
    check("a-secret" not in read(shop.report), "no secret is in the report")
    shop.test(["--service", "shop"], 3, "acme/front", "default/foreign")
    shop.test(["front", "old", "front"], 0, "1 passed, 0 failed, 1 skipped", key=key)
    pin = json.loads(lab.cli(shop.coordinator, "door", "show", "-o", "json").stdout)["pin"]
    shop.test(["front", "--url", f"https://{shop.door}", "--pin", pin], 0, "1 passed", key=key)
    shop.test(["foreign"], 1, key=key)
    shop.test(["--service", "shpo"], 1, "no monitor matches", key=key)
    shop.test(["--service", "shop", "--service", "shpo"], 1, "--service 'shpo'", key=key)
    shop.test(["--service", "attic"], 1, "all monitors were skipped", key=key)
    shop.test(["front"], 1, "responder", key=shop.key("viewer", organizations=["acme"]))

    lab.wait_all_votes(shop.coordinator, front)
    os.remove(lab.file(TOKYO, "front"))
    shop.test(["front"], 3, "down in 1 of 3", key=key)
    shop.test(shop.file(shop.monitor("front"), private, organization="acme"), 3, "1 passed, 1 failed")
    equal(({v["verdict"] for v in shop.coordinator.explain(front)["votes"]}, shop.coordinator.state(front)), ({"up"}, "up"), "the monitor")
    stored = wait_for(lambda: shop.coordinator.api.items(f"{V1}/monitors/{front}/results"), "stored results")
    equal({r["verdict"] for r in stored}, {"up"}, "the stored results")


@needs("virtual")
def test_gate_silence(lab: Lab) -> None:
    """Regions that cannot check, are not asked or do not respond never help a test to pass."""
    shop = Shop(lab)
    shop.publish("front")
    file = shop.file(shop.monitor("front", timeout="5s"))
    lab.regions(shop.coordinator, ["no-edge"])
    lab.wait_connected(shop.coordinator, lab.probe(shop.coordinator, "no-edge-1", "no-edge").start())
    shop.test([*file, "--strict"], 0, "up in 3 of 3 regions; no-edge: not counted")
    shop.test([*shop.file(shop.monitor("front", regions=[TOKYO, "no-edge"])), "--strict"], 1, "no-edge: no probe may run this check")
    file = shop.file(shop.monitor("front", timeout="5s"))

    shop.edges.stop()
    shop.test(file, 1, "up in 0 of 3 regions", "proxy")
    shop.edges.start()
    shop.must("POST", f"{V1}/probes/virginia/drain")
    shop.test(file, 0, "up in 2 of 3 regions", f"{VIRGINIA}: not asked")
    shop.test([*file, "--strict"], 1, "UNDETERMINED")
    shop.must("POST", f"{V1}/probes/frankfurt/drain")
    shop.test(file, 1, "up in 1 of 3 regions")
    equal(shop.outcomes(), {"front": "Error"}, "the report")
    shop.probes[TOKYO].kill()
    shop.test(file, 1, "up in 0 of 3 regions")
    shop.coordinator.stop()
    shop.test(file, 1, "is quorate-coordinator running")


@needs("virtual")
def test_gate_wait(lab: Lab) -> None:
    """--wait follows a release that spreads, also through a restart of the coordinator, and sends a POST only once."""
    shop = Shop(lab)
    shop.publish("front")
    shop.publish("new", regions=[TOKYO])
    file = shop.file(shop.monitor("front"), shop.monitor("order", request={"method": "POST"}), shop.monitor("new"))
    process = shop.start(*file, "--wait", "10m")
    await_line(process, "Waiting for new: down in 2 of 3")
    equal(process.stdout.readline().split()[:2], ["passed", "front"], "the first line")
    check("not repeated" in process.stdout.readline(), "the line of the POST")
    shop.coordinator.stop()
    await_line(process, "is quorate-coordinator running")
    shop.publish("new")
    shop.coordinator.start()
    shop.finish(process, 3, "2 passed, 1 failed")
    equal([shop.outcomes()[name] for name in ("front", "new")], ["passed", "passed"], "the report")
    equal((shop.requests("GET /front"), shop.requests("POST /order")), (3, 3), "the requests of the tests that were not repeated")

    lab.wait_connected(shop.coordinator, *shop.probes.values())
    shop.test([*shop.file(shop.monitor("never")), "--wait", "1s"], 3, "down in 3 of 3")
    process = shop.start(*shop.file(shop.monitor("never")), "--wait", "10m")
    await_line(process, "Waiting for never")
    process.kill()
    shop.finish(process, -9)


@needs("virtual")
def test_gate_flaky(lab: Lab) -> None:
    """After a failure, one pass is not enough, and each report lists the attempts that failed."""
    shop = Shop(lab)
    statuses = []

    class Flaky(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(statuses.pop(0))
            self.end_headers()

    site = http.server.HTTPServer(("127.0.0.1", 0), Flaky)
    threading.Thread(target=site.serve_forever, daemon=True).start()
    lab.closers.append(site.shutdown)
    file = shop.file({"name": "flaky", "http": f"http://127.0.0.1:{site.server_port}/", "regions": [TOKYO]})
    down = f"down in 1 of 1 region; {TOKYO}: status 503"
    statuses[:] = [503, 200, 503] + [200] * 5
    shop.test([*file, "--wait", "10m"], 0, "(8 attempts)", f"attempt 1: {down}", f"attempt 3: {down}")
    check(f"attempt 3: {down}" in shop.cases()["flaky"].system_out, read(shop.report))
    statuses[:] = [503, 200, 200, 503]
    (item,) = json.loads(shop.test([*file, "--wait", "4s", "-o", "json"], 3))["items"]
    equal([(a["first"], a["last"], a["outcome"]) for a in item["failed_attempts"]],
          [(n, n, "failed") for n in (1, 4) if n <= item["attempts"]], "the failed attempts")


@needs("virtual")
def test_gate_busy(lab: Lab) -> None:
    """A test waits while others use all trials of its organization. It fails when the coordinator dies during its trial."""
    shop = Shop(lab)
    shop.publish("front")
    hole = socket.create_server(("127.0.0.1", 0), backlog=64)
    lab.closers.append(hole.close)
    hole.settimeout(patient(10))
    slow = {"name": "slow", "http": f"http://127.0.0.1:{hole.getsockname()[1]}/", "regions": [TOKYO]}
    with ThreadPoolExecutor(5) as pool:
        others = [pool.submit(shop.must, "POST", f"{V1}/trial", {**slow, "timeout": "4s"}, timeout=60) for _ in range(5)]
        connections = [hole.accept()[0] for _ in others]
        shop.test(shop.file(shop.monitor("front")), 0)
        check(any(other.done() for other in others), "the test has waited for another trial")
    process = shop.start(*shop.file({**slow, "timeout": "60s", "interval": "1h"}))
    connections.append(hole.accept()[0])
    shop.coordinator.kill()
    shop.finish(process, 1, "UNDETERMINED")
    for connection in connections:
        connection.close()


@needs("virtual")
def test_gate_quota(lab: Lab) -> None:
    """A customer's test of more monitors than her allowance of manual checks waits for it, and passes."""
    shop = Shop(lab)
    shop.publish("front")
    shop.must("POST", f"{V1}/organizations", {"name": "acme", "quotas": {"checks_of_host": 120}})
    monitors = [shop.monitor(f"page {i}", "front", organization="acme") for i in range(43)]
    key, began = shop.key("editor", organization="acme"), time.monotonic()
    process = shop.start(*shop.file(*monitors), key=key)
    await_line(process, "quotas.checks_of_host")
    shop.finish(process, 0)
    equal(shop.requests("GET /front"), 129, "the requests")
    check(time.monotonic() - began >= 4.4, "nine checks above the allowance have waited for half a second each")


@needs("slow", seconds=10)
def test_gate_many_regions(lab: Lab) -> None:
    """More regions than a monitor can have seats all vote, each with one of its probes."""
    shop = Shop(lab)
    regions = [f"region-{i}" for i in range(13)]
    lab.regions(shop.coordinator, regions)
    probes = [lab.probe(shop.coordinator, f"probe-{i}", region).start() for i, region in enumerate([*regions, TOKYO])]
    lab.wait_connected(shop.coordinator, *probes)
    document = json.loads(shop.test([*shop.file({"name": "front", "http": shop.url}), "--strict", "-o", "json"], 0, "up in 16 of 16 regions"))
    trial = document["items"][0]["trial"]
    equal((trial["quorum"]["down"], len(trial["results"])), (9, 16), "the quorum, and the number of results")


@needs("virtual")
def test_gate_same(lab: Lab) -> None:
    """With expect.same, --strict --wait ends when all regions see the same version."""
    shop = Shop(lab)
    shop.publish("version", '{"version": "42"}')
    shop.publish("version", '{"version": "41 <&\\u0001\\uffff"}', [TOKYO])
    file = shop.file(shop.monitor("version", expect={"same": {"json": "/version"}}))
    shop.test(file, 0, "with different values", f'{FRANKFURT}, {VIRGINIA}: value "42"')
    shop.test([*file, "--strict"], 3, f'{TOKYO}: value "41')
    check("41 <&" in shop.cases()["version"].result[0].message, "the report has the value")
    process = shop.start(*file, "--strict", "--wait", "10m")
    await_line(process, "with different values")
    shop.publish("version", '{"version": "42"}')
    shop.finish(process, 0)


@needs("netns", "root", "chromium", "slow", seconds=30)
def test_gate_browser(lab: Lab) -> None:
    """Browser monitors are tested in the regions that have a browser, and --wait does not repeat a click."""
    shop = Shop(lab)
    lab.wait_connected(shop.coordinator, lab.probe(shop.coordinator, "chromium", TOKYO, browser_socket=BrowserSocket(lab).path).start())
    site = Site(lab, "pages", rules=f"""access_log {shop.log};
        location = / {{ return 200 '<!doctype html><a href=/order>Buy</a>'; }} location = /order {{ return 503; }}""")
    buy = {"name": "buy", "click": {"text": "Buy"}, "expect": {"body_contains": "welcome"}}
    file = shop.file({"name": "page", "browser": site.url}, {"name": "order", "browser": site.url, "steps": [buy]})
    shop.test([*file, "--wait", "10m"], 3, f"up in 1 of 1 region; {FRANKFURT}, {VIRGINIA}: not counted", "not repeated")
    equal((shop.outcomes(), shop.requests("GET /order")), ({"page": "passed", "order": "Failure"}, 1), "the report, and the orders")


@needs("long", seconds=65)
def test_gate_longest_timeout(lab: Lab) -> None:
    """A check that times out after a minute is a failure, and not a timeout of the command's own request."""
    shop = Shop(lab)
    with socket.create_server(("127.0.0.1", 0)) as hole:
        slow = {"name": "slow", "http": f"http://127.0.0.1:{hole.getsockname()[1]}/", "timeout": "60s", "interval": "1h"}
        shop.test(shop.file(slow), 3, "down in 3 of 3")
