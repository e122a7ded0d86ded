# SPDX-License-Identifier: MIT
"""expect.same with three probes: nginx as the origin and as a cache of each region, and nsd with a zone that changes."""
import base64
import gzip
import hashlib
import json
import os
import re
import signal
import subprocess

from kit.api import V1
from kit.browser import Browser, fill, press
from kit.cluster import Pair, works
from kit.dashboard import log_in, look
from kit.name_servers import dnsmasq
from kit.names import Unbound
from lab import BUILD, PEERS, REGIONS, Child, check, equal, free_port, patient, wait_for, write
from needs import needs
from peers import Nginx, Receiver, certificates, port_open, server

TOKYO = REGIONS["tokyo"]
EDGES = {city: f"127.0.1.{n}" for n, city in enumerate(REGIONS, 1)}
VERSION = {"same": {"json": "/version"}}
PATIENT = {"timeout": "2s", "interval": "2s"}


class Cdn:
    """An origin, and a cache before it for each region. The name leads each probe to the cache of its region.
    /fresh is never cached. The cache of Tokyo keeps /stale for a day, and the others for a second."""

    def __init__(self, lab, coordinator):
        self.root, self.port, origin = lab.file("origin"), free_port(), free_port()
        self.cache = lab.file("cache")
        os.makedirs(self.root)
        os.makedirs(self.cache)
        self.release("41")
        blocks = [server(f"127.0.0.1:{origin}", f'root {self.root}; try_files /version.json =404; '
                                                'location = /random { return 200 \'{"version": "$request_id"}\'; }')]
        for city, address in EDGES.items():
            blocks += [f"  proxy_cache_path {self.cache}/{city} keys_zone={city}:1m;\n", server(f"{address}:{self.port}", f"""
                location / {{ proxy_pass http://127.0.0.1:{origin}; }}
                location = /stale {{ proxy_pass http://127.0.0.1:{origin}; proxy_cache {city};
                                     proxy_cache_valid {'1d' if city == 'tokyo' else '1s'}; }}""")]
        Nginx(lab, "cdn", blocks).start((EDGES["tokyo"], self.port))
        lab.regions(coordinator)
        self.probes = [lab.probe(coordinator, f"{city}-1", region,
                                 name_servers=[Unbound(lab, f"dns-{city}", {"shop.test": EDGES[city]}).run().address]).start()
                       for city, region in REGIONS.items()]
        lab.wait_connected(coordinator, *self.probes)

    def url(self, path):
        return f"http://shop.test:{self.port}{path}"

    def release(self, version):
        os.replace(write(f"{self.root}/next", json.dumps({"version": version})), f"{self.root}/version.json")

    def purge(self):
        for name in os.listdir(f"{self.cache}/tokyo"):
            os.remove(f"{self.cache}/tokyo/{name}")


class Zone:
    """nsd with the zone mail.test."""

    def __init__(self, lab):
        self.folder, self.serial, port = lab.file("nsd"), 0, free_port()
        self.request = {"record": "MX", "server": f"127.0.0.1:{port}"}
        os.makedirs(self.folder)
        self.write("10 mx1", "20 mx2")
        conf = write(f"{self.folder}/nsd.conf", "\n".join([
            "server:", f"ip-address: 127.0.0.1@{port}", 'username: ""', 'chroot: ""', f'zonesdir: "{self.folder}"', 'database: ""',
            'pidfile: ""', 'xfrdfile: "xfrd.state"', 'zonelistfile: "zone.list"', 'cookie-secret-file: ""', "round-robin: yes",
            "remote-control:", "control-enable: no", "zone:", "name: mail.test", "zonefile: zone", ""]))
        self.nsd = Child(lab, "nsd", [os.path.join(PEERS, "nsd"), "-d", "-c", conf])
        self.nsd.start()
        wait_for(lambda: port_open("127.0.0.1", port), "nsd", asserts=False)

    def write(self, *exchanges):
        """Each version of the zone has another TTL."""
        self.serial += 1
        lines = ["$ORIGIN mail.test.", f"$TTL {300 + self.serial}", f"@ SOA ns hostmaster {self.serial} 3600 600 86400 60", "@ NS ns",
                 *(f"@ MX {x}" for x in exchanges), ""]
        os.utime(write(f"{self.folder}/zone", "\n".join(lines)), (self.serial, self.serial + 2e9))

    def change(self, *exchanges):
        self.write(*exchanges)
        self.nsd.signal(signal.SIGHUP)

    def monitor(self, lab, coordinator):
        monitor = lab.monitor(coordinator, "mail", "dns", "mail.test", request=self.request, expect={"same": {"answers": True}},
                              alert={"changed": True}, **PATIENT)
        wait_accepted(coordinator, monitor, OLD)
        return monitor


OLD, NEW, THIRD = "10 mx1.mail.test, 20 mx2.mail.test", "10 mx.elsewhere.test", "5 third.mail.test"


def findings(coordinator, monitor, query=""):
    explained = coordinator.api.must("GET", f"{V1}/monitors/{monitor}/explain{query}")
    return {f["what"]: f["words"] for f in explained["agreement"]["findings"]}


def wait_seen(coordinator, monitor, text):
    wait_for(lambda: findings(coordinator, monitor)["values"] == f'3 of 3 seats see "{text}"', f"all seats to see {text}", 30)


def wait_accepted(coordinator, monitor, text):
    wait_for(lambda: (coordinator.explain(monitor)["agreement"]["accepted"] or {}).get("text") == text, f"{text} to be accepted", 30)


def notified(receiver, *kinds):
    return [(d.type, d.alert["monitor"]["name"]) for d in receiver.messages() if d.alert.get("kind") in kinds]


def restart(lab, coordinator):
    coordinator.kill()
    coordinator.start()
    lab.wait_settled(coordinator)


@needs("virtual", seconds=6)
def test_agreement_stale_cache(lab):
    """A cache that keeps the old version for one region opens `differs`. The same release opens nothing where it reaches all regions."""
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[{**receiver.channel, "kinds": ["differs", "changed"]}]).start()
    cdn = Cdn(lab, c)
    stale, fresh, random = (lab.monitor(c, name, "http", cdn.url(f"/{name}"), expect=VERSION, alert={"differs_after": "3s"}, **PATIENT)
                            for name in ("stale", "fresh", "random"))
    wait_seen(c, stale, "41")
    wait_seen(c, fresh, "41")
    cdn.release("42")
    alert = receiver.wait("the alert", 40, type="alert.opened").alert
    sentence = f'2 of 3 seats see "42"; others: "41" ({TOKYO})'
    equal((alert["kind"], alert["severity"], alert["reason"]), ("differs", "warning", {"code": "same.differs", "text": sentence}), "the alert")
    equal({v["region"]: (v["seen"]["text"], "crossed" in v) for v in alert["votes"]},
          {region: ("41", True) if region == TOKYO else ("42", False) for region in REGIONS.values()}, "its votes")
    equal(c.state(stale), "up", "the state")
    wait_seen(c, fresh, "42")
    wait_for(lambda: "restless" in findings(c, random), "a value that changes too often", 30)
    for command in (("explain", "stale"), ("explain", alert["case"]), ("alert", "show", alert["case"])):
        out = lab.cli(c, *command).stdout
        wanted = sentence.replace("seats", "regions") if command[0] == "alert" else sentence
        check(wanted in " ".join(out.split()) and 'sees "41"' in out, f"quorate {' '.join(command)}: {out}")
    out = lab.cli(c, "alert", "follow", "--after", "0", "--count", "1").stdout
    check(sentence.replace("seats", "regions") in out, f"quorate alert follow: {out}")
    equal(findings(c, stale, "?lang=ja&audience=customer")["values"], f'3 リージョン中 2 は "42"、その他は "41" ({TOKYO})', "in Japanese")
    hashes = re.findall(r'^quorate_seen_hash{monitor="stale".* (\d+)$', c.api.get("/metrics").body.decode(), re.M)
    equal(sorted(map(int, hashes)), sorted(int(hashlib.sha256(v).hexdigest()[:8], 16) for v in (b"41", b"42", b"42")), "the metrics")
    trial = c.api.must("POST", f"{V1}/monitors/{random}/check")
    equal([f["what"] for f in trial["agreement"]["findings"]], ["values", "restless"], "the trial")
    misspelled = lab.monitor(c, "misspelled", "http", c.api.must("GET", f"{V1}/monitors/{fresh}")["target"], expect={"same": {"json": "/verison"}})
    wait_for(lambda: "expect.same" in findings(c, misspelled).get("absent", ""), "a value that no response has", 30)

    cdn.release("43")
    sentence = sentence.replace("42", "43")
    wait_for(lambda: findings(c, stale)["values"] == sentence, "the next release", 30)
    equal(lab.cli(c, "monitor", "set", "stale", "--service", "shop").returncode, 0, "another service")
    wait_for(lambda: findings(c, stale).get("values") == sentence, "the results after that edit", 30)
    c.api.must("POST", f"{V1}/alerts/{alert['case']}/ack", {})
    later = receiver.wait("the acknowledgement", 30, type="alert.acknowledged").alert
    equal((later["reason"]["text"], later["monitor"]["service"]), (sentence, "shop"), "a later message has the present facts")
    equal(lab.cli(c, "monitor", "set", "stale", "--interval", "3s").returncode, 0, "another interval")
    wait_for(lambda: findings(c, stale).get("values") == sentence, "the results after the edit", 30)
    equal([a["case"] for a in c.alerts(kind="differs", state="acknowledged")], [alert["case"]], "the alert after the edit")

    cdn.probes[0].stop()
    restart(lab, c)
    wait_for(lambda: findings(c, stale)["values"] == '2 of 3 seats see "43"', "the others to agree", 30)
    check(TOKYO in findings(c, stale)["silent"], "the silent seat keeps the alert open, also after a restart")
    cdn.purge()
    cdn.probes[0].start()
    closed = receiver.wait("the end", 40, type="alert.closed").alert
    equal([v["seen"]["text"] for v in closed["recovery"]["votes"]], ["43"] * 3, "the votes that closed it")
    equal(notified(receiver, "differs", "changed"), [(f"alert.{event}", "stale") for event in ("opened", "acknowledged", "closed")], "all notifications")


@needs("peers", "slow", seconds=60)
def test_agreement_changed_zone(lab):
    """A changed zone opens `changed`. Closing the alert accepts the records, through restarts and a pause; so does maintenance."""
    receiver, zone = Receiver(lab), Zone(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(c)
    monitor = zone.monitor(lab, c)

    def opened(count, new, old):
        alert = receiver.wait(f"the alert about {new}", 40, count=count, type="alert.opened", kind="changed").alert
        check(alert["reason"]["text"].endswith(f'of 3 seats see "{new}" in place of "{old}"'), alert["reason"]["text"])
        return alert["case"]

    zone.change("20 MX2", "10 mx1")
    wait_for(lambda: {r["dns"]["ttl"] for r in c.api.must("POST", f"{V1}/monitors/{monitor}/check")["results"]} == {302}, "the next zone")
    c.kill()
    zone.change("10 mx.elsewhere.test.")
    c.start()
    case = opened(1, NEW, OLD)  # a change while no coordinator runs
    restart(lab, c)
    said = lab.cli(c, "alert", "close", case)
    check("accepted" in said.stderr, said.stderr)
    restart(lab, c)
    wait_seen(c, monitor, NEW)
    wait_accepted(c, monitor, NEW)

    equal(lab.cli(c, "monitor", "pause", "mail").returncode, 0, "the pause")
    zone.change("5 third")
    restart(lab, c)
    equal(lab.cli(c, "monitor", "resume", "mail").returncode, 0, "its end")
    opened(2, THIRD, NEW)
    zone.change("10 mx.elsewhere.test.")
    back = receiver.wait("the return of the accepted value", 40, count=2, type="alert.closed", kind="changed").alert
    check("closed_because" not in back, f"a recovery: {back}")

    window = c.api.must("POST", f"{V1}/maintenances", {"monitors": ["mail"], "for": "1h"})
    lab.wait_state(c, monitor, "maintenance")
    zone.change("10 mx1", "20 mx2")
    wait_accepted(c, monitor, OLD)
    c.api.must("DELETE", f"{V1}/maintenances/{window['id']}")
    lab.wait_state(c, monitor, "up")
    zone.change("5 third")
    case = opened(3, THIRD, OLD)
    equal(lab.cli(c, "monitor", "set", "mail", "--interval", "3s").returncode, 0, "another interval")
    restart(lab, c)
    wait_seen(c, monitor, THIRD)
    wait_accepted(c, monitor, OLD)
    equal([a["case"] for a in c.alerts(kind="changed", state="open")], [case], "the alert after an edit of the interval")
    c.api.must("PUT", f"{V1}/monitors/{monitor}", {**c.api.must("GET", f"{V1}/monitors/{monitor}"), "request": {**zone.request, "transport": "tcp"}})
    withdrawn = receiver.wait("the end", count=3, type="alert.closed", kind="changed").alert
    equal(withdrawn["closed_because"], "the monitor was changed", "why it is closed")
    wait_accepted(c, monitor, THIRD)
    equal(notified(receiver, "differs", "changed"), [("alert.opened", "mail"), ("alert.closed", "mail")] * 3, "all notifications")


@needs("peers", "slow", seconds=25)
def test_agreement_acknowledged(lab):
    """An acknowledgement of `changed` lapses for a third value, and lasts when the alert says that values alternate."""
    receiver, zone = Receiver(lab), Zone(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(c)
    monitor = zone.monitor(lab, c)
    records = {OLD: ("10 mx1", "20 mx2"), NEW: ("10 mx.elsewhere.test.",), THIRD: ("5 third",)}

    def serve(*values):
        for value in values:
            zone.change(*records[value])
            wait_seen(c, monitor, value)

    serve(OLD, NEW)
    case = receiver.wait("the alert", 40, type="alert.opened", kind="changed").alert["case"]
    c.api.must("POST", f"{V1}/alerts/{case}/ack", {})
    serve(THIRD)
    third = receiver.wait("the third value", 40, type="alert.changed", kind="changed")
    equal((third.alert["state"], third.json.get("acknowledgement_lapsed")), ("open", True), "the acknowledgement")

    serve(NEW)
    receiver.wait("the return to the second value", 40, count=2, type="alert.changed", kind="changed")
    c.api.must("POST", f"{V1}/alerts/{case}/ack", {})
    serve(THIRD, OLD, NEW)
    alert = receiver.wait("the alternation", 40, count=3, type="alert.changed", kind="changed").alert
    equal((alert["case"], alert["state"], alert["reason"]["text"]),
          (case, "acknowledged", f'responses alternate between "{NEW}" and the accepted value "{OLD}"'), "the alert")
    equal(lab.cli(c, "alert", "close", case).returncode, 0, "the acceptance")
    shown = lab.cli(c, "alert", "show", case).stdout
    check(re.search("because +the new value was accepted", shown), shown)


@needs("netns", "root", "servers", "peers", "slow", seconds=40)
def test_agreement_failover(lab):
    """The coordinator that takes over on PostgreSQL knows the value that a person has accepted."""
    receiver, zone = Receiver(lab), Zone(lab)
    pair = Pair(lab, channels=[receiver.channel])
    pair.trio()
    monitor = zone.monitor(lab, pair.first)
    zone.change("10 mx.elsewhere.test.")
    case = receiver.wait("the alert", 40, type="alert.opened", kind="changed").alert["case"]
    pair.first.api.must("POST", f"{V1}/alerts/{case}/close", {})
    pair.first.kill()
    zone.change("10 mx1", "20 mx2")
    wait_for(lambda: works(pair.second, monitor, "up"), "the second coordinator", 60)
    seen = receiver.wait("the next alert", 40, count=2, type="alert.opened", kind="changed").alert["observed"]
    equal((seen["seen"]["text"], seen["accepted"]["text"]), (OLD, NEW), "the values")


@needs("netns", seconds=10)
def test_agreement_values(lab):
    """quorate-probe check --same-…: each source of a value, several addresses, secrets, and bad input."""
    port, secure, page = free_port(), free_port(), b"<p>build 7</p>" + bytes(range(256)) * 20
    ca, cert, key = certificates(lab, names="DNS:one.shop.test")
    with open(lab.file("page.gz"), "wb") as file:
        file.write(gzip.compress(page))
    pages = f"""location = /json {{ return 200 '{{"v": "\\\\u0034%s", "n": 4.50, "o": {{"b": 1,  "a": [null]}}}}'; }}
        location = /page {{ alias {lab.file("page.gz")}; add_header Content-Encoding gzip; }}
        location = /echo {{ add_header X-Echo "for $http_x_api_key"; return 200; }}
        location = /long {{ add_header X-Tag {"x" * 200}; return 200; }}
        location = /broken {{ add_header X-Tag a always; return 503; }}
        location / {{ add_header X-Tag a; add_header X-Tag b; return 200 ok; }}"""
    a, b = EDGES["tokyo"], EDGES["frankfurt"]
    Nginx(lab, "nginx", [server(f"{a}:{port}", pages % "1"), server(f"{b}:{port}", pages % "2"),
                         server(f"{a}:{secure}", "return 200;", (cert, key))]).start((a, port))
    names = dnsmasq(lab, {"one.shop.test": [a], "two.shop.test": [b, a]})
    limits = {"name_servers": [names], "allow": ["127.0.0.0/8"]}
    one, two, tls = f"http://one.shop.test:{port}", f"http://two.shop.test:{port}", f"one.shop.test:{secure}"

    def probe(*argv, **more):
        conf = write(lab.file("probe.yml"), json.dumps({**limits, **more}))
        return subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-c", conf, *argv],
                              env={**lab.env, "SSL_CERT_FILE": ca}, capture_output=True, text=True, timeout=patient(20))

    def seen(*argv, **more):
        done = probe(*argv, "-o", "ndjson", **more)
        check(done.stdout, f"{argv}: {done.stderr}")
        return json.loads(done.stdout).get("seen")

    def value(data, text=None):
        digest = hashlib.sha256(data).hexdigest()
        return {"hash": digest[:32], "text": f"{text} #{digest[:8]}" if text else data.decode()}

    public = subprocess.run(["openssl", "pkey", "-in", key, "-pubout", "-outform", "der"], capture_output=True, check=True).stdout
    pin = value(b"sha256//" + base64.b64encode(hashlib.sha256(public).digest()))
    absent = {"hash": hashlib.sha256(b"\0absent").hexdigest()[:32]}
    for argv, expected in (
        ([f"{one}/json"], None),
        ([f"{one}/json", "--same-json", "/v"], value(b"41")),
        ([f"{one}/json", "--same-json", "/n"], value(b"4.50")),
        ([f"{one}/json", "--same-json", "/o"], value(b'{"a":[null],"b":1}')),
        ([f"{one}/json", "--same-json", "/none"], absent),
        ([f"{one}/", "--same-json", "/v"], absent),
        ([f"{one}/", "--same-header", "x-tag"], value(b"a, b")),
        ([f"{one}/", "--same-header", "ETag"], absent),
        ([f"{one}/long", "--same-header", "X-Tag"], value(b"x" * 200, "x" * 114 + "…")),
        ([f"{one}/broken", "--same-header", "X-Tag"], None),
        ([f"{one}/page", "--same-regex", r"build (\d+)"], value(b"7")),
        ([f"{one}/page", "--same-regex", "release"], absent),
        ([f"{one}/page", "--same-body"], value(page, f"{len(page)} bytes")),
        ([f"{one}/echo", "--same-header", "X-Echo", "--header", "X-Api-Key: hunter2hunter2"], value(b"for [redacted]")),
        ([f"https://{tls}/", "--same-certificate", "key"], pin),
        (["tls", tls, "--same-certificate", "key"], pin),
        (["tcp", tls, "--tls", "--same-certificate", "issuer"], value(b"quorate laboratory CA")),
        (["tls", tls, "--same-certificate", "key", "--issuer", "another"], None),
        (["dns", "two.shop.test", "--same-answers"], value(f"{a}, {b}".encode())),
        (["dns", "none.shop.test", "--same-answers", "--rcode", "NXDOMAIN"], value(b"NXDOMAIN")),
        ([f"{two}/json", "--same-json", "/n", "--addresses", "all"], value(b"4.50")),
    ):
        equal(seen(*argv), expected, argv)
    mixed = seen(f"{two}/json", "--same-json", "/v", "--addresses", "all")
    equal((mixed["mixed"], mixed["text"]), (True, f'"41" at {a}:{port} and "42" at {b}:{port}'), "addresses that differ")
    equal(list(seen(f"{one}/page", "--same-body", body_max=4096)), ["text"], "a body that was cut off has no value")
    equal(seen(f"{one}/page", "--same-regex", r"build (\d+)", body_max=4096), value(b"7"), "but a match in its beginning")
    check(re.search(r'compared +"41"', probe(f"{one}/json", "--same-json", "/v").stdout), "the value for people")
    for argv, words in (
        ([one, "--same-body", "--same-header", "ETag"], "one value to compare"),
        ([one, "--no-follow", "--same-certificate", "key"], "sees no certificate"),
        ([one, "--same-body", "--method", "HEAD"], "has no body"),
        ([one, "--same-json", "version"], "JSON Pointer"),
        ([one, "--same-answers"], "dns"),
    ):
        done = probe(*argv)
        check(done.returncode != 0 and words in done.stderr, f"{argv}: {done.stderr}")


@needs(seconds=5)
def test_agreement_options(lab):
    """The options on the command line, in an export and back; and their errors."""
    c = lab.coordinator().start()
    add = ("monitor", "add", "shop", "--http", "http://localhost:9/", "--paused")
    for more, words in ((["--changed"], "accepted with: expect.same"), (["--differs-after", "1m"], "accepted with: expect.same"),
                        (["--same-body", "--seats", "2"], "3 or more")):
        done = lab.cli(c, *add, *more)
        check(done.returncode != 0 and words in " ".join(done.stderr.split()), f"{more}: {done.stderr}")
    done = lab.cli(c, *add, "--same-header", "ETag", "--differs-after", "0s", "--changed")
    equal(done.returncode, 0, done.stderr)
    made = c.api.items(f"{V1}/monitors")[0]
    equal((made["expect"]["same"], made["alert"]), ({"header": "ETag"}, {"differs_after": "0s", "changed": True}), "the monitor")
    exported = write(lab.file("export.yml"), lab.cli(c, "export").stdout)
    equal(lab.cli(c, "monitor", "remove", "shop", "--yes").returncode, 0, "the removal")
    equal(lab.cli(c, "apply", "-f", exported).returncode, 0, "the export applies")
    back = c.api.items(f"{V1}/monitors")[0]
    equal((back["expect"], back["alert"]), (made["expect"], made["alert"]), "the monitor from the export")

    defaults = {"enabled": False, "alert": {"differs_after": "1h"}}
    monitors = [{"name": "plain", "http": "http://localhost:9/"}, {"name": "own", "http": "http://localhost:9/", "expect": VERSION}]
    for more, expected in (({}, None), ({"expect": {"same": {"body": True}}}, {"differs_after": "1h"})):
        done = lab.cli(c, "apply", "-f", write(lab.file("defaults.yml"), json.dumps({"defaults": {**defaults, **more}, "monitors": monitors})))
        equal(done.returncode, 0, done.stderr)
        made = {m["name"]: m for m in c.api.items(f"{V1}/monitors")}
        equal((made["plain"].get("alert"), made["own"]["alert"], made["own"]["expect"]["same"]), (expected, defaults["alert"], VERSION["same"]), "with defaults")


@needs("browser", "slow", seconds=60)
def test_agreement_dashboard(lab):
    """The editor tries a value, the pages show who sees what, and a button accepts a change."""
    c = lab.coordinator().start()
    cdn = Cdn(lab, c)
    monitor = lab.monitor(c, "release", "http", cdn.url("/stale"), expect=VERSION, alert={"differs_after": "3s", "changed": True}, **PATIENT)
    wait_seen(c, monitor, "41")
    cdn.release("<b>42</b>")
    browser = Browser(lab)
    log_in(lab, c, browser)
    differs, changed = (wait_for(lambda: c.alerts(kind=kind), kind, 60)[0]["case"] for kind in ("differs", "changed"))
    for path in (f"alerts/{differs}", f"monitors/{monitor}"):
        browser.open(f"http://127.0.0.1:{c.port}/{path}")
        browser.wait_text("main", '2 of 3 regions see "<b>42</b>"; others: "41"', 60)
    look(browser, "agreement-monitor")
    browser.open(f"http://127.0.0.1:{c.port}/alerts/{changed}")
    browser.wait_text("main", 'in place of "41"', 60)
    press(browser, "Accept the new value")
    wait_accepted(c, monitor, "<b>42</b>")

    browser.open(f"http://127.0.0.1:{c.port}/monitors/{monitor}/edit")
    fill(browser, "Target", cdn.url("/random"))
    press(browser, "Run check")
    browser.wait_text("main", "it may change too often to be compared", 60)
    look(browser, "agreement-trial")
