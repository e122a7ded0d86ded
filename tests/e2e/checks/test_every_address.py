# SPDX-License-Identifier: MIT
"""request.addresses: all, against nginx on several addresses, with names from dnsmasq and from the hosts file."""
import json
import os
import re
import subprocess

from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.name_servers import dnsmasq
from lab import BUILD, check, equal, free_port, patient, wait_for, write
from needs import needs
from peers import Nginx, Receiver, certificates, run, server

A, B, C = "127.0.1.1", "127.0.1.2", "127.0.1.3"
ALL = {"addresses": "all"}
WELL, BROKEN = "return 200 ok;", "return 503;"
SLOWLY = {"interval": "2s", "timeout": "2s"}


def hosts_file(lab, records):
    """Gives names their addresses in a fixed order."""
    lines = [f"{address} {name}\n" for name, addresses in records.items() for address in addresses]
    run("mount", "--bind", write(lab.file("hosts"), "".join(["127.0.0.1 localhost\n", *lines])), "/etc/hosts")
    lab.closers.append(lambda: run("umount", "/etc/hosts"))


def two_certificates(lab):
    """(CA, certificate and key of 90 days, the same of 2 days) for *.shop.test."""
    ca, cert, key = certificates(lab, names="DNS:*.shop.test")
    folder, short = os.path.dirname(ca), lab.file("short.pem")
    run("openssl", "x509", "-req", "-in", f"{folder}/csr", "-CA", ca, "-CAkey", f"{folder}/ca.key", "-out", short, "-days", "2",
        "-extfile", f"{folder}/ext")
    return ca, (cert, key), (short, key)


@needs("netns", seconds=25)
def test_every_address_alerts(lab):
    """One failing server of a name is one alert that names it, and no downtime. Without the option nothing is noticed."""
    refusing, erring, secure, rotating = (free_port() for _ in range(4))
    ca, lasting, ending = two_certificates(lab)
    hosts_file(lab, {"ab.shop.test": [A, B], "ba.shop.test": [B, A]})
    names = dnsmasq(lab, {"rotating.shop.test": [A, B, C]})
    Nginx(lab, "nginx", [
        server(f"{A}:{refusing}", WELL),
        server(f"{A}:{erring}", WELL), server(f"{B}:{erring}", BROKEN),
        server(f"{A}:{secure}", WELL, lasting), server(f"{B}:{secure}", WELL, ending),
        server(f"{A}:{rotating}", WELL), server(f"{B}:{rotating}", BROKEN), server(f"{C}:{rotating}", WELL),
    ]).start((A, refusing))
    receiver = Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.trio(c, name_servers=[names], env={**lab.env, "SSL_CERT_FILE": ca})
    days = {"certificate_days": {"warning": 21, "critical": 7}}
    rows = {  # name: URL, expectations, kind of the alert, the beginning and the end of its text
        "second refuses": (f"http://ab.shop.test:{refusing}/", {}, "addresses", f"{B} fails (", "1 of 2 addresses work"),
        "first refuses": (f"http://ba.shop.test:{refusing}/", {}, "addresses", f"{B} fails (", "1 of 2 addresses work"),
        "second errs": (f"http://ab.shop.test:{erring}/", {}, "addresses", f"{B} fails (status 503", "1 of 2 addresses work"),
        "second expires": (f"https://ab.shop.test:{secure}/", days, "certificate", f"{B}: the certificate of ab.shop.test", "critical below 7 days"),
        "one of three errs": (f"http://rotating.shop.test:{rotating}/", {}, "addresses", f"{B} fails (status 503", "2 of 3 addresses work"),
    }
    plain = [lab.monitor(c, f"any: {name}", "http", url, expect=expect, **SLOWLY) for name, (url, expect, *_) in list(rows.items())[:4]]
    ids = {name: lab.monitor(c, name, "http", url, request=ALL, expect=expect, **SLOWLY) for name, (url, expect, *_) in rows.items()}
    strict = lab.monitor(c, "strict", "http", rows["one of three errs"][0], request=ALL, expect={"working_addresses": "all"}, **SLOWLY)

    receiver.wait("an alert for each monitor", count=len(rows) + 1, type="alert.opened", timeout=60)
    for monitor in [*plain, *ids.values()]:
        lab.wait_all_votes(c, monitor)
    opened = [d.alert for d in receiver.messages(type="alert.opened")]
    equal(sorted((a["monitor"]["name"], a["kind"]) for a in opened),
          sorted([("strict", "down"), *((name, row[2]) for name, row in rows.items())]), "the alerts")
    alerts = {a["monitor"]["name"]: a for a in opened}
    for name, (_, _, kind, begins, ends) in rows.items():
        text = alerts[name]["reason"]["text"]
        check(text.startswith(begins) and ends in text, f"{name}: {text}")
        check(kind != "addresses" or text.endswith(" of 3 seats say so"), f"{name}: {text}")
        equal(c.state(ids[name]), "degraded", name)
    equal([c.state(monitor) for monitor in plain], ["up"] * 4, "the states without the option")
    equal((alerts["strict"]["reason"]["code"], c.state(strict)), ("http.status", "down"), "working_addresses: all")

    found = [(A, "up"), (B, "down"), (C, "up")]
    monitor, alert = ids["one of three errs"], alerts["one of three errs"]
    equal((alert["severity"], alert["reason"]["code"]), ("warning", "addresses.failing"), "the alert")
    check("アドレス" in alert["reason"]["ja"], f"the reason in Japanese: {alert['reason']}")
    stored = wait_for(lambda: c.api.items(f"/api/v1/monitors/{monitor}/results"), "stored results")
    for what in [alert["observed"], *c.explain(monitor)["votes"], *stored]:
        equal([(a["address"], a["verdict"]) for a in what["addresses"]], found, "the addresses")
    for command in (("explain", monitor), ("alert", "show", alert["case"])):
        out = lab.cli(c, *command).stdout
        check(f"{B} fails (status 503" in out, f"quorate {' '.join(command)}: {out}")

    Nginx(lab, "repaired", [server(f"{B}:{refusing}", WELL)]).start((B, refusing))
    receiver.wait("the recovery", count=2, type="alert.closed", kind="addresses")
    lab.wait_state(c, ids["first refuses"], "up")


@needs("netns", "slow", seconds=10)
def test_every_address_command(lab):
    """quorate-probe check --addresses all: each type, redirects, long responses, the address policy and address families."""
    port, secure = free_port(), free_port()
    ca, lasting, _ = two_certificates(lab)
    many = [f"127.0.2.{n}" for n in range(1, 21)]
    names = dnsmasq(lab, {"three.shop.test": [C, A, B], "many.shop.test": many, "other.shop.test": [A],
                          "fenced.shop.test": [A, "127.0.3.1"], "outside.shop.test": ["127.0.3.1", "127.0.3.2"],
                          "unrouted.shop.test": [A, "2001:db8::1"], "dual.shop.test": [A, C, "::1"]})
    moves = (f"location = /same {{ return 302 /; }} location = /other {{ return 302 http://other.shop.test:{port}/; }} "
             "location / { %s }")
    Nginx(lab, "nginx", [
        server(f"{A}:{port}", moves % WELL), server(f"{B}:{port}", moves % BROKEN), server(f"{C}:{port}", moves % WELL),
        server(f"{A}:{secure}", WELL, lasting), server(f"{C}:{secure}", WELL, lasting)]).start((A, port))
    conf = write(lab.file("probe.yml"), json.dumps({"name_servers": [names], "allow": ["127.0.1.0/24", "127.0.2.0/24", "::1/128"]}))
    write("/proc/sys/net/ipv4/ping_group_range", "0 0")

    def probe(*argv):
        return subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-c", conf, *argv, "--addresses", "all"],
                              env={**lab.env, "SSL_CERT_FILE": ca}, capture_output=True, text=True, timeout=patient(20))

    def result(*argv):
        done = probe(*argv, "-o", "ndjson")
        check(done.stdout, f"{argv}: {done.stderr}")
        return json.loads(done.stdout)

    def url(name, path="/"):
        return f"http://{name}.shop.test:{port}{path}"

    for argv, verdict, reason, each in (
        ([url("three")], "warning", "addresses.failing", "ok http.status ok"),
        ([url("three"), "--working-addresses", "2"], "warning", "addresses.failing", "ok http.status ok"),
        ([url("three"), "--working-addresses", "3"], "down", "http.status", "ok http.status ok"),
        ([url("three"), "--working-addresses", "4"], "down", "addresses.too_few", ""),
        ([url("three", "/same"), "--follow", "3"], "warning", "addresses.failing", "ok http.status ok"),
        ([url("three", "/other"), "--follow", "3"], "up", "ok", "ok ok ok"),
        ([url("nowhere")], "down", "dns.nxdomain", ""),
        ([url("fenced")], "warning", "addresses.failing", "ok dns.forbidden_address"),
        ([url("outside")], "none", "internal.policy", ""),
        ([url("unrouted")], "up", "ok", "ok"),
        ([url("unrouted"), "--working-addresses", "2"], "none", "internal.network", ""),
        ([url("dual")], "warning", "addresses.failing", "ok ok tcp.refused"),
        ([url("dual"), "--family", "ipv4"], "up", "ok", "ok ok"),
        ([url("dual"), "--family", "both"], "down", "tcp.refused", "ok ok tcp.refused"),
        ([url("three"), "--family", "both"], "down", "dns.no_address", ""),
        (["tcp", f"three.shop.test:{secure}"], "warning", "addresses.failing", "ok tcp.refused ok"),
        (["tls", f"three.shop.test:{secure}"], "warning", "addresses.failing", "ok tcp.refused ok"),
        (["ping", "three.shop.test", "--packets", "1"], "up", "ok", "ok ok ok"),
        (["websocket", f"wss://three.shop.test:{secure}/"], "down", "websocket.refused", "websocket.refused tcp.refused websocket.refused"),
    ):
        r = result(*argv)
        equal((r["verdict"], r.get("reason", "ok"), " ".join(a.get("reason", "ok") for a in r.get("addresses", []))), (verdict, reason, each),
              f"{argv}: {r.get('detail')}")
    grpc = result("grpc", f"three.shop.test:{secure}", "--tls")["addresses"]  # nginx is no gRPC server, but it accepts the connection
    equal([a["reason"] == "tcp.refused" for a in grpc], [False, True, False], f"grpc: {grpc}")
    for _ in range(3):  # dnsmasq rotates them
        r = result("tcp", f"many.shop.test:{port}")
        equal(([a["address"] for a in r["addresses"]], r["addresses_left_out"]), (many[:16], 4), "the addresses of a long response")
    check("(4 more not checked)" in r["detail"], r["detail"])

    done = probe(url("three"))
    rows = [line.split()[:2] for line in done.stdout.splitlines() if line.split()[:1] in ([A], [B], [C]) and "fails" not in line]
    equal((done.returncode, rows), (1, [[A, "up"], [B, "down"], [C, "up"]]), f"a row for each address: {done.stdout}")
    done = probe(url("three"), "--explain")
    steps = done.stdout + done.stderr
    equal((steps.count("looking up"), steps.count(f"{B}: ends: down")), (1, 1), f"the steps: {steps}")


@needs("netns", "browser", "slow", seconds=40)
def test_every_address_dashboard(lab):
    """The page Add offers the option for a name with several addresses. A ping's response time is its round trip."""
    port = free_port()
    write("/proc/sys/net/ipv4/ping_group_range", "0 0")
    Nginx(lab, "nginx", [server(f"{A}:{port}", WELL), server(f"{B}:{port}", WELL)]).start((A, port))
    c = lab.coordinator().start()
    lab.trio(c, name_servers=[dnsmasq(lab, {"two.shop.test": [A, B]})])
    ping = lab.monitor(c, "ping", "ping", A, interval="5s", timeout="5s")  # five packets, 200 ms apart
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/new")
    browser.type("#what", f"http://two.shop.test:{port}/")
    browser.click(".paste button[type=submit]")
    browser.wait_text("main", "This name has 2 addresses", 60)
    look(browser, "every-address")
    fill(browser, "Addresses to check", "all")
    press(browser, "Create monitor")
    made = wait_for(lambda: [m for m in c.api.items("/api/v1/monitors") if m["type"] == "http"], "the monitor")[0]
    equal(made["request"]["addresses"], "all", "the saved option")

    lab.wait_all_votes(c, ping, 60)

    def are_round_trips(values_us):
        """The dashboard rounds to 0.01 ms, and from 10 ms to 1 ms."""
        stored = [r["ping"]["avg_us"] for r in c.api.items(f"/api/v1/monitors/{ping}/results") if "avg_us" in r.get("ping", {})]
        return len(values_us) == 3 and all(any(abs(a - b) <= (5.1 if b < 10000 else 500) for b in stored) for a in values_us)

    metrics = re.findall(r'^probe_duration_seconds{monitor="ping".* (\S+)$', c.api.get("/metrics").body.decode(), re.M)
    wait_for(lambda: are_round_trips([float(s) * 1e6 for s in metrics]), f"probe_duration_seconds {metrics} among the round trips")
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{ping}")
    browser.wait_text(".regions td.num", "ms", 60)
    shown = browser.run("return [...document.querySelectorAll('.regions td.num')].map((td) => td.textContent)")
    wait_for(lambda: are_round_trips([float(ms.split()[0]) * 1000 for ms in shown]), f"the dashboard's {shown} among the round trips")
