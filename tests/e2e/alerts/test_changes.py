# SPDX-License-Identifier: MIT
"""An alert says what changed before the outage, and says nothing about a target that varies while it is healthy."""
import os
import signal
import subprocess
from collections import Counter
from typing import Any, NamedTuple

from kit.api import edit
from kit.names import Unbound
from lab import REGIONS, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, Receiver, server

STEADY = 10
MAIN, SECOND, THIRD, UNUSED, PARKED = "127.0.5.1", "127.0.5.2", "127.0.5.3", "127.0.5.4", "127.0.5.99"
PROVIDER_IDS = ["Apigw-Requestid", "CDN-RequestId", "x-ms-request-id", "X-GitHub-Request-Id"]
WORKS, FAILS = 'location / { return 200 "Add to cart"; }', "return 503;"


class Case(NamedTuple):
    """A site NAME.shop.test. Each pair has its state before and after the failure."""
    expected: list[str]
    body: tuple[str, str] = (WORKS, FAILS)
    certificate: tuple[str, str] | None = None  # None: plain HTTP, which costs much less processor time
    addresses: tuple[list[str], list[str]] = ([MAIN], [MAIN])
    request: dict[str, Any] = {}
    expect: dict[str, Any] = {}


def redirect(to: str, rest: str = "") -> str:
    return f"location = / {{ return 302 {to}; }} {rest}"


def cases(port: int) -> dict[str, Case]:
    other = f"http://other.shop.test:{port}"
    with_token, in_path = "/login?state=$request_id", "/session/$request_id"
    slow = f'location / {{ limit_rate 1k; return 200 "Add to cart{" " * 1500}"; }}'
    return {
        "moved": Case([f"the address, from {MAIN} to {PARKED}"], (WORKS, WORKS), ("shop", "shop"), ([MAIN], [PARKED])),
        "replaced": Case(["the certificate, from *.shop.test (Lab CA) to default.hoster.test (Lab CA)"], (WORKS, WORKS), ("shop", "parked")),
        "untrusted": Case(["the certificate, from *.shop.test (Lab CA, notAfter "], (WORKS, WORKS), ("shop", "untrusted")),
        "edited": Case(["the monitor was edited "], (WORKS, WORKS)),
        "login": Case([f"a new redirect to {other}/sso"], (WORKS, redirect(f"{other}/sso?next=secret"))),
        "slow": Case(["the time of the transfer, from "], (WORKS, slow), expect={"response_time": {"warning": "800ms"}}),
        # These fail too, but nothing that was steady has changed.
        "plain": Case([], (WORKS, 'add_header X-Request-Id req-7f3a always; add_header Set-Cookie session=s3cr3t always;'
                                  + "".join(f"add_header {name.upper()} 1 always;" for name in PROVIDER_IDS) +
                                  'add_header Via "1.1 inner-proxy" always; return 500 "pool exhausted";')),
        "pool": Case([], addresses=([MAIN, SECOND], [SECOND, MAIN])),
        "shrunk": Case([], addresses=([MAIN, SECOND], [THIRD, MAIN, SECOND])),
        "rotating": Case([], addresses=([MAIN], [THIRD])),
        "geographic": Case([]),
        "dual": Case([], addresses=([MAIN, "::1"], [MAIN])),
        "both": Case([], addresses=([MAIN, "::1"], [MAIN, "::1"]), request={"family": "both"}),
        "each": Case([], addresses=([MAIN, SECOND], [SECOND, MAIN]), request={"addresses": "all"}),
        "balanced": Case([], certificate=("$either", "$either")),
        "renewed": Case([], certificate=("shop", "renewed")),
        "first-hop": Case([], (redirect(other), FAILS)),
        "second-hop": Case([], (redirect(f"http://gone.shop.test:{port}/"),) * 2),
        "query": Case([], (redirect(with_token, WORKS), redirect(with_token, "location / { return 503; }"))),
        "path": Case([], (redirect(in_path, WORKS), redirect(in_path, "location / { return 503; }"))),
        "relabelled": Case([]),
        "edited-well": Case([]),
    }


class World:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.port, self.tls_port = lab, free_port(), free_port()
        self.cases = cases(self.port)
        self.make_certificates()
        self.nginx = Nginx(lab, "nginx", self.servers(0)).start((MAIN, self.port))
        self.resolvers = [Unbound(lab, f"unbound-{city}") for city in REGIONS]
        self.set_names(0)
        for resolver in self.resolvers:
            resolver.run()

    def make_certificates(self) -> None:
        def issue(name: str, subject: str, days: int, *more: str) -> None:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", str(days),
                            "-subj", subject, "-keyout", f"{name}.key", "-out", f"{name}.pem", *more], cwd=self.lab.dir, check=True, capture_output=True)

        issue("ca", "/O=Lab CA/CN=Lab", 200)
        issue("foreign", "/O=Foreign CA/CN=Foreign", 200)
        for name, host, days, ca in (("shop", "*.shop.test", 80, "ca"), ("renewed", "*.shop.test", 90, "ca"),
                                     ("untrusted", "*.shop.test", 90, "foreign"), ("parked", "default.hoster.test", 80, "ca")):
            issue(name, f"/CN={host}", days, "-CA", f"{ca}.pem", "-CAkey", f"{ca}.key", "-addext", f"subjectAltName=DNS:{host}",
                  "-addext", "basicConstraints=CA:FALSE")

    def servers(self, state: int) -> list[str]:
        def site(addresses: list[str], name: str, body: str, certificate: str | None = None) -> str:
            first, *rest = [f"{address}:{self.tls_port if certificate else self.port}" for address in addresses]
            listens = "".join(f"listen {place}{' ssl' if certificate else ''}; " for place in rest)
            files = certificate and (self.lab.file(f"{certificate}.pem"), self.lab.file(f"{certificate}.key"))
            return server(first, f"{listens}server_name {name}; {body}", files)

        everywhere = [MAIN, SECOND, THIRD, "[::1]"]
        return ['split_clients $remote_port $either { 50% shop; * renewed; }\n', site([PARKED], "_", WORKS, "parked"),
                site(everywhere, "other.shop.test", f"{WORKS} location /sso {{ return 200 'Sign in'; }}"),
                site(everywhere, "gone.shop.test", WORKS),
                *(site(everywhere, f"{name}.shop.test", case.body[state], case.certificate and case.certificate[state]) for name, case in self.cases.items())]

    def set_names(self, state: int, rotating: str = "") -> None:
        for resolver, nearest in zip(self.resolvers, (MAIN, SECOND, THIRD)):
            records = {name: case.addresses[state] for name, case in self.cases.items()}
            records |= {"geographic": [nearest], "other": [SECOND], "gone": [] if state else [THIRD]} | ({"rotating": [rotating]} if rotating else {})
            resolver.write_records({f"{name}.shop.test": addresses for name, addresses in records.items()})
            if resolver.alive():
                resolver.signal(signal.SIGHUP)

    def fail(self) -> None:
        """nginx comes first, so that no check succeeds at a new address."""
        conf = self.lab.file("nginx", "nginx.conf")
        write(conf, read(conf).replace("".join(self.servers(0)), "".join(self.servers(1))))
        self.nginx.signal(signal.SIGHUP)
        self.set_names(1)


def wait_for_results(c: Coordinator, monitor: str, n: int, **match: object) -> None:
    def least() -> int:
        results = c.api.must("GET", f"/api/v1/monitors/{monitor}/results?limit={3 * (n + 2)}")["items"]
        counts = Counter(r["region"] for r in results if r["verdict"] == "up" and not r.get("round") and all(r.get(k) == v for k, v in match.items()))
        return min(counts[region] for region in REGIONS.values())
    wait_for(lambda: least() >= n, f"{n} results of {monitor} from each region", 120)


@needs(seconds=45)
def test_changes(lab: Lab) -> None:
    """Six sites fail after a change, which their first event names. Sixteen others vary or fail without one, and their alerts name none."""
    world, receiver = World(lab), Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.regions(c)
    probes = [lab.probe(c, city, region, env={"SSL_CERT_FILE": lab.file("ca.pem")}, name_servers=[resolver.address], allow=["127.0.0.0/8", "::1/128"]).start()
              for (city, region), resolver in zip(REGIONS.items(), world.resolvers)]
    lab.wait_connected(c, *probes)
    expect = {"follow": True, "body_contains": "Add to cart"}
    for name, case in world.cases.items():
        url = f"https://{name}.shop.test:{world.tls_port}/" if case.certificate else f"http://{name}.shop.test:{world.port}/"
        lab.monitor(c, name, "http", url, interval="2s", timeout="2s", request=case.request, expect=expect | case.expect)
    wait_for_results(c, "rotating", 1)
    world.set_names(0, rotating=SECOND)
    wait_for_results(c, "rotating", STEADY, address=f"{SECOND}:{world.port}")
    for name in world.cases:
        wait_for_results(c, name, STEADY)
    edit(c, "edited-well", expect=expect | {"body_contains": "cart"})
    wait_for_results(c, "edited-well", 1, monitor_revision=2)

    edit(c, "edited", expect=expect | {"body_contains": "Add to basket"})
    edit(c, "relabelled", labels={"tier": "gold"}, memo="Call the shop.")
    world.fail()

    def first_alerts() -> dict[str, Any]:
        return {d.alert["monitor"]["name"]: d.alert for d in reversed(receiver.messages(type="alert.opened"))
                if d.alert["kind"] == ("slow" if d.alert["monitor"]["name"] == "slow" else "down")}
    wait_for(lambda: set(first_alerts()) == set(world.cases), "an alert for each site", 120)
    for name, alert in first_alerts().items():
        words, expected = [change["words"] for change in alert.get("changes", [])], world.cases[name].expected
        check(len(words) == len(expected) and all(map(str.startswith, words, expected)), f"{name}: {words}, and not {expected}")
    judge_views(lab, c, receiver, first_alerts())

    judge_restart(c, first_alerts())

    world.cases["moved"] = Case([], addresses=([MAIN], [UNUSED]))
    world.set_names(1)
    path = f"/api/v1/alerts/{first_alerts()['moved']['case']}"
    wait_for(lambda: "changes" not in c.api.must("GET", path), "the site to fail otherwise, without its old change", 60)


def judge_restart(c: Coordinator, alerts: dict[str, Any]) -> None:
    """The results after a restart still show each change, except for the edit."""
    c.stop()
    c.start()
    for name in "moved", "replaced", "untrusted", "login", "edited":
        wait_for(lambda name=name: any(v["fate"] == "counted" and v.get("detail") for v in c.explain(name)["votes"]), f"a new vote on {name}", 60)
    for name, kinds in ("moved", ["address"]), ("replaced", ["certificate"]), ("untrusted", ["certificate"]), ("login", ["redirect"]), ("edited", []):
        path = f"/api/v1/alerts/{alerts[name]['case']}"
        wait_for(lambda path=path, kinds=kinds: [change["what"] for change in c.api.must("GET", path).get("changes", [])] == kinds, f"the changes of {name}", 30)


def judge_views(lab: Lab, c: Coordinator, receiver: Receiver, alerts: dict[str, Any]) -> None:
    equal(alerts["edited"]["changes"][0]["options"], ["expect.body_contains"], "the edited options")
    check("basket" not in alerts["edited"]["changes"][0]["words"] and "secret" not in str(alerts["login"]["changes"]), "no values")
    moved, plain = (f"/api/v1/alerts/{alerts[name]['case']}" for name in ("moved", "plain"))
    words = f"the address, from {MAIN} to {PARKED} (3 of 3 regions)"
    wait_for(lambda: c.api.must("GET", moved)["changes"][0]["words"] == words, "the change in all regions")
    equal(c.api.must("GET", moved)["regions"]["failing"], sorted(REGIONS.values()), "the failing regions")
    check(f"What changed: the address, from {MAIN}" in receiver.messages(case=alerts["moved"]["case"])[0].json["text"], "the text of the first event")
    for command in ("alert", "show", alerts["moved"]["case"]), ("explain", alerts["moved"]["case"]), ("explain", "moved"):
        check(words in " ".join(lab.cli(c, *command).stdout.split()), f"the change in {command}")
    equal(c.api.must("GET", moved + "?lang=ja")["changes"][0]["words"], f"アドレス（{MAIN} → {PARKED}）（3リージョン中3）", "the change in Japanese")
    check(MAIN not in str(c.api.must("GET", moved + "?audience=customer")), "a customer sees no address")

    address = alerts["pool"]["observed"]["address"]
    check(f"Address: {address} (the name has 2 addresses)" in receiver.messages(case=alerts["pool"]["case"])[0].json["text"], "the address that has failed")
    equal(alerts["plain"]["observed"].get("address_count"), None, "a name with one address")

    headers = {"X-Request-Id": "req-7f3a", "Server": "nginx", "Via": "1.1 inner-proxy"} | dict.fromkeys(PROVIDER_IDS, "1")
    equal({h["name"]: h["value"] for h in alerts["plain"]["observed"]["response_headers"]}, headers, "the headers")
    check("X-Request-Id: req-7f3a" in lab.cli(c, "alert", "show", alerts["plain"]["case"]).stdout, "the request's id in `alert show`")
    equal([h["name"] for h in c.api.must("GET", plain + "?audience=customer")["observed"]["response_headers"]], ["X-Request-Id", *PROVIDER_IDS, "Server"], "a customer's headers")
    check(not any("s3cr3t" in read(os.path.join(lab.dir, "log", name)) for name in os.listdir(lab.file("log"))) and "s3cr3t" not in str(alerts), "no cookie")
