# SPDX-License-Identifier: MIT
"""request.http_version: 3, against nginx and Caddy."""
import collections
import json
import os

from checks.options import differences
from kit.current_libraries import current_nginx, current_programs
from kit.manual import HTTP3_EXAMPLE, blocks
from kit.matrix_lab import ALIVE, FORBIDDEN, NEEDS, PROHIBITED, ZONE, World, require_none
from kit.paths import filter_input
from kit.released import Released
from kit.targets import CADDY, quic_server
from lab import Child, check, equal, read, wait_for, write
from needs import needs
from peers import Receiver, port_open, run

BODY_MAX_BYTES = 100000


def start_caddy(lab, address, tls, files):
    routes = [{"match": [{"path": ["/*.html"]}], "handle": [{"handler": "encode", "encodings": {"gzip": {}}}, {"handler": "file_server", "root": files}]},
              {"handle": [{"handler": "static_response", "body": "by {http.request.proto}"}]}]
    conf = write(lab.file("caddy.json"), json.dumps({"admin": {"disabled": True, "config": {"persist": False}}, "apps": {
        "http": {"servers": {"s": {"listen": [f"{address}:443"], "automatic_https": {"disable": True}, "tls_connection_policies": [{}], "routes": routes}}},
        "tls": {"certificates": {"load_files": [{"certificate": tls[0], "key": tls[1]}]}}}}))
    Child(lab, "caddy", [CADDY, "run", "--config", conf], env={"XDG_DATA_HOME": lab.dir, "XDG_CONFIG_HOME": lab.dir}).start()
    wait_for(lambda: port_open(address, 443), "Caddy to listen", asserts=False)


def flood(s):
    """The application behind nginx. It sends 1 GB, unless the connection ends earlier."""
    s.recv(4096)
    s.sendall(b"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n")
    for _ in range(10000):
        s.sendall(b"x" * 100000)


def start_world(lab):
    """The sites "nginx" and "caddy" work. "dark" drops UDP, "two" has that address and a working one, and "shop" has only TCP."""
    world = World(lab)
    nginx, caddy, dark, six = world.address(), world.address(), world.address(), "fd77::3"
    world.addresses.append(six)
    for label, addresses in {"nginx": [nginx], "caddy": [caddy], "dark": [dark], "two": [dark, nginx], "six": [six], "inside": [FORBIDDEN],
                             "prohibited": [PROHIBITED]}.items():
        world.name(label, *addresses)
    world.scripted("flood", flood)
    endless = f"proxy_pass http://{world.addresses[-1]}; proxy_buffering off;"
    world.start()
    world.program = os.environ.get("PROBE") or os.path.join(current_programs(lab).folder, "quorate-probe")
    write(f"{world.files}/big", "x" * 3000000 + "needle")
    padding = "".join(f"add_header X-{i} {'x' * 3000};" for i in range(100))
    pages = f"""root {world.files}; location = / {{ return 200 'by $server_protocol'; }} location /502 {{ return 502; }}
        location /self {{ return 301 /; }} location /away {{ return 302 https://{world.host}/; }} location /drop {{ return 444; }}
        location /inside {{ return 302 https://inside.{ZONE}/; }} location /slow {{ limit_rate 200; alias {world.files}/big; }}
        location /headers {{ {padding} return 200; }} location /endless {{ {endless} }} location /bomb {{ gzip on; {endless} }}"""
    world.nginx = current_nginx(lab, [
        *(quic_server(address, pages, world.good) for address in (nginx, dark, f"[{six}]")),
        quic_server(nginx, pages, world.certificate(["other.example"]), 8441), quic_server(nginx, f"quic_retry on; {pages}", world.good, 8442),
        quic_server(nginx, "ssl_reject_handshake on;", world.good, 8443),
        quic_server(nginx, f"ssl_verify_client on; ssl_client_certificate {world.ca}; {pages}", world.good, 8444)]).start((nginx, 443))
    write(f"{world.files}/page.html", "<p>text</p>" * 1000)
    start_caddy(lab, caddy, world.good, world.files)
    filter_input(f"ip daddr {dark} udp dport 443 drop")
    return world


def monitor(label, rest="/", expect=None, timeout="30s", kind="http", **request):
    return {kind: f"https://{label}.{ZONE}{rest}", "timeout": timeout, "request": {"http_version": "3", **request}, "expect": expect or {}}


def says(*words):
    return lambda detail: all(word in detail for word in words)


BY_QUIC = {"body_contains": "HTTP/3"}
WORKS = {"reason": "ok", "http_version": "3", "certificate.alpn": "h3", "certificate.tls_version": "TLSv1.3", "phases.connect_us": 0,
         "phases.tls_us": lambda us: us > 0}
STEPS = [{"name": name, "url": url, "expect": BY_QUIC} for name, url in (("a", "/"), ("b", "/self"), ("c", "/"))]
CASES = {
    "nginx": (monitor("nginx", expect=BY_QUIC), WORKS),
    "Caddy": (monitor("caddy", expect=BY_QUIC), WORKS),
    "IPv6": (monitor("six", expect=BY_QUIC), WORKS),
    "a small ClientHello": (monitor("nginx", post_quantum=False), WORKS),
    "a Retry packet": (monitor("nginx", ":8442/"), WORKS),
    "3 MB": (monitor("nginx", "/big", {"body_contains": "needle"}), "ok"),
    "HEAD": (monitor("nginx", method="HEAD"), WORKS),
    "HEAD, to which Caddy 2.6 sends an empty gzip body": (monitor("caddy", "/page.html", method="HEAD"), WORKS),
    "POST": (monitor("caddy", method="POST", body="x" * 30000), WORKS),
    "status 502": (monitor("nginx", "/502"), "http.status"),
    "a redirect within the origin": (monitor("nginx", "/self", BY_QUIC), WORKS),
    "a redirect to another origin": (monitor("nginx", "/away"), {"reason": "ok", "http_version": "2"}),
    "a redirect to a forbidden address": (monitor("nginx", "/inside"), "dns.forbidden_address"),
    "a forbidden address": (monitor("inside"), "internal.policy"),
    "the type redirect": (monitor("nginx", "/self", kind="redirect"), {"reason": "ok", "http_version": "3"}),
    "a journey": ({**monitor("nginx", kind="journey"), "steps": STEPS}, "ok"),
    "a journey to dropped UDP": ({**monitor("dark", kind="journey", timeout="3s"), "steps": STEPS}, {"reason": "udp.no_answer", "detail": says("QUIC")}),
    "connect_to": (monitor("dark", connect_to=f"caddy.{ZONE}:443"), WORKS),
    "other_hosts": (monitor("nginx", other_hosts=[f"shop.{ZONE}"]), {"reason": "addresses.failing", "detail": says("UDP port is closed")}),
    "another name": (monitor("nginx", ":8441/"), "tls.wrong_name"),
    "another name, not verified": (monitor("nginx", ":8441/", verify=False), WORKS),
    "a rejected handshake": (monitor("nginx", ":8443/"), {"reason": "tls.handshake", "detail": says("QUIC handshake")}),
    "a client certificate": (monitor("nginx", ":8444/", client_certificate={"secret": "identity"}), WORKS),
    "no client certificate": (monitor("nginx", ":8444/"), {"verdict": "down"}),
    "only TCP": (monitor("shop"), {"reason": "udp.refused", "detail": says("no HTTP/3")}),
    "dropped UDP": (monitor("dark", timeout="3s"), {"reason": "udp.no_answer", "detail": says("firewall")}),
    "dropped UDP, beyond libcurl's 10 s": (monitor("dark", timeout="12s"), {"reason": "udp.no_answer", "duration_ms": lambda ms: ms > 11000}),
    "rejected UDP": (monitor("prohibited"), "l3.prohibited"),
    "the first address drops UDP": (monitor("two", timeout="12s"), WORKS),
    "one of all addresses drops UDP": (monitor("two", timeout="12s", addresses="all"), "addresses.failing"),
    "a reset stream": (monitor("nginx", "/drop"), {"reason": "http.protocol", "detail": says("HTTP/3")}),
    "a slow body": (monitor("nginx", "/slow", {"body_contains": "needle"}, "12s"), "http.timeout"),
    "a foreign source": (monitor("nginx", source="192.0.2.77"), "internal.source"),
}
FLOODS = {
    "a body of 1 GB": (monitor("nginx", "/endless", compression=False), {"reason": "ok", "bytes": lambda n: n < 10 * BODY_MAX_BYTES}),
    "the same, compressed": (monitor("nginx", "/bomb"), {"reason": "ok", "bytes": lambda n: n < 10 * BODY_MAX_BYTES}),
    "300 kB of headers": (monitor("nginx", "/headers"), {"verdict": "down", "reason": lambda reason: reason != "http.timeout"}),
}


def problems_of(world, cases, *words, **conf):
    results = world.check([monitor for monitor, _ in cases.values()], *words, **conf)
    return [f"{name}: {found} ({result['reason']}: {result.get('detail')})" for (name, (_, outcome)), result in zip(cases.items(), results)
            if (found := ", ".join(differences(result, outcome)))]


@needs(*NEEDS, "http3", "quic", "decoder", seconds=20)
def test_http3(lab):
    """Each situation has the reason that a user expects, and a server that floods is cut off."""
    world = start_world(lab)
    identity = world.temporary("".join(map(read, world.certificate([]))))
    problems = problems_of(world, CASES, "--secret", f"identity={identity}") + problems_of(world, FLOODS, body_max=BODY_MAX_BYTES)
    run("nft", "add chain inet greeting out { type filter hook output priority 0; }; add rule inet greeting out udp dport 443 drop")
    problems += problems_of(world, {"the probe's own firewall": (monitor("nginx"), "internal.permission")})
    require_none(problems + world.invalid_results())


@needs(*NEEDS, "http3", "quic", "slow", seconds=60)
def test_http3_loss(lab):
    """300 checks of each server stay up if every twentieth datagram is lost. They are dropped on arrival, since a sender would get an error."""
    world = start_world(lab)
    filter_input("udp dport 443 numgen inc mod 20 0 counter drop", "udp sport 443 numgen inc mod 20 0 counter drop")
    for label in ("nginx", "caddy"):
        reasons = collections.Counter(r["reason"] for _ in range(15) for r in world.check([monitor(label, expect=BY_QUIC)] * 20))
        equal(reasons, {"ok": 300}, f"the results of {label}")
    check("packets 0 " not in run("nft", "list chain inet greeting in"), "packets were lost in both directions")


@needs(*NEEDS, "http3", "quic", "released", "slow", seconds=60)
def test_http3_fleet(lab):
    """Probes without HTTP/3 get no seat. Regions that have never passed UDP page nobody, and the loss of UDP at the target does."""
    world, hook = start_world(lab), Receiver(lab)
    c = lab.coordinator(channels=[hook.channel]).start()
    lab.regions(c, ["old", "a", "b", "c"])
    options = {"env": world.env, "allow": world.conf["allow"]}
    lab.wait_connected(c, Released().run(lab.probe(c, "old-1", "old", **options)).start())
    words = ("--http-version", "3", "--interval", "2s", "--timeout", "2s")
    done = lab.cli(c, "monitor", "add", "first", "--http", f"https://nginx.{ZONE}/", *words)
    check(done.returncode != 0 and "has no HTTP/3" in done.stderr and "quorate_probe_install: http3" in done.stderr, f"the refusal: {done.stdout}{done.stderr}")

    users = {"a": 0, "b": 1, "c": 2}  # the firewall tells the probes apart by their groups
    current = current_programs(lab)  # once, because a script cannot be started while it is being rewritten
    lab.wait_connected(c, *(current.run(lab.probe(c, f"{region}-1", region, prefix=["setpriv", f"--regid={gid}", "--clear-groups"], **options)).start()
                            for region, gid in users.items()))
    example, = (text for _, _, text in blocks("docs/check-types.md") if text.startswith(HTTP3_EXAMPLE))
    done = lab.cli(c, "apply", "--dry-run", "-f", "-", input=example)
    equal(done.returncode, 0, f"the example of the manual: {done.stderr}")
    done = lab.cli(c, "monitor", "add", "away", "--http", f"https://nginx.{ZONE}/away", *words, timeout=60)
    check(f"the page of shop.{ZONE} comes over TCP" in done.stdout + done.stderr, f"the notice: {done.stdout}{done.stderr}")
    equal([(r["probe"], r["why"]) for r in c.explain("away")["refusals"]], [("old-1", "has no HTTP/3")], "the refusals")
    equal(lab.cli(c, "monitor", "remove", "away", "--yes").returncode, 0, "monitor remove")

    run("nft", "add chain inet greeting out { type filter hook output priority 0; }; add rule inet greeting out meta skgid != 0 udp dport 443 meta mark set 1")
    filter_input("meta mark 1 drop")
    edited = lab.monitor(c, "edited", "http", f"https://nginx.{ZONE}/", regions=list(users), interval="2s", timeout="2s")
    lab.wait_all_votes(c, edited)
    lab.wait_state(c, edited, "up")
    equal(lab.cli(c, "monitor", "set", "edited", *words, timeout=60).returncode, 0, "monitor set")
    unproven = ("udp.no_answer", "its location has never reached the target")
    wait_for(lambda: [(v["reason"], v.get("why")) for v in c.explain(edited)["votes"]].count(unproven) == 2, "the proofs by TCP to be gone", 30)
    lab.wait_state(c, edited, "up")
    equal(c.alerts(kind="down"), [], "outages")
    filter_input(f"ip saddr {ALIVE} udp dport 443 drop")
    hook.wait("the outage", 60, type="alert.opened", kind="down")
