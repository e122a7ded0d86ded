#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What a check costs, beside others: the same local servers on one processor, who probes on the other, in interleaved
rounds, as ratios of the same round. `make bench`; T=NAME runs one case, BENCH=quick fewer rounds, BENCH=counted counts instructions where
the machine cannot (counted.py: this program in an emulated machine).

  icmp udp ntp tcp http https_p256 https_rsa https_le redirect grpc websocket    one check, set beside a bare loop in C, plain libcurl and the tools that people use
  greeting               the large ClientHello and HTTP/3, beside the small ClientHello
  by_name                HTTP and HTTPS by host name, with unbound as the resolver, beside the same checks by address
  programs               a Nagios plugin run by the probe, beside the same plugin alone
  journey                several requests on one connection, beside checks with a connection each
  memory memory_tls memory_stalled isolation accuracy    many monitors on their schedule
  mass_event             every monitor of a coordinator changes at once
"""
import functools
import json
import os
import signal
import subprocess
import sys

import ground
import many
import resolved
from ground import BUILD, PROBER, ROOT, Blackbox, child_us, echo, etcd, fping, on, plugin, program, time_server, websocket_server
from greeting import greeting
from page import machine
from report import COUNTED, QUICK, cost, cost_beside_others, figure, goal, goals, measure, middle, ratio, seldom, table, tell_figures


def quorate(monitor, n, at_a_time=20, env=None):  # 20: a thousand a second that take 20 ms each
    return program("checks", n, at_a_time, json.dumps({"name": "bench", **monitor}), env=env)[0]


# ---- the cases


def icmp(g):
    blackbox, n = Blackbox(g), 3000 if QUICK else 20000
    one = {"ping": "127.0.0.1", "request": {"packets": 1}}
    ten = {"ping": "127.0.0.1", "request": {"packets": 10, "packet_interval": "10ms"}}

    def of_ten():
        found = quorate(ten, n // 10, at_a_time=500)
        return {key: value / 10 if key in ("cpu_us", "instructions") else value for key, value in found.items()}
    found = measure({
        "quorate": lambda: quorate(one, n),
        "quorate, 64 at a time": lambda: quorate(one, n, at_a_time=64),
        "quorate, of 10 packets each": of_ten,
        "bare sendmmsg loop": lambda: program("floor", "icmp", 4 * n, 64)[0],
        "… 20 at a time": lambda: program("floor", "icmp", 4 * n, 20)[0],
        "… with source and timestamp": lambda: program("floor", "icmp_timed", n, 20)[0],
        "fping": lambda: fping(n),
        "blackbox": lambda: blackbox.run("icmp", "127.0.0.1", 200 if QUICK else 500),
        "check_icmp": seldom(lambda: plugin("check_icmp", "-n", "1", "127.0.0.1")),
    })
    table("ICMP: one echo request and its reply", found)
    cost_beside_others(found, "ping", "… 20 at a time")
    limit = 1.15
    goal("ICMP, 20 at a time ÷ bare sendmmsg loop, 64", ratio(found, "quorate", "bare sendmmsg loop"), limit)
    goal("ICMP ÷ bare sendmmsg loop, both 20 at a time", ratio(found, "quorate", "… 20 at a time"), limit)
    goal("ICMP ÷ bare sendmmsg loop, both 64 at a time", ratio(found, "quorate, 64 at a time", "bare sendmmsg loop"), limit)
    goal("ICMP ÷ fping's CPU", ratio(found, "quorate", "fping"), 0.75)
    if not COUNTED:
        goal("pings/s/core", 1e6 / middle(found["quorate"], "cpu_us"), 100000, least=True)


def udp(g):
    port, n = echo(g), 2000 if QUICK else 5000
    found = measure({
        "quorate": lambda: quorate({"udp": f"127.0.0.1:{port}", "request": {"send": "hello"}}, n),
        "bare loop": lambda: program("floor", "udp", n, port)[0],
    })
    table("UDP: one datagram and its answer", found)


def ntp(g):
    found = measure({"quorate": lambda: quorate({"ntp": f"127.0.0.1:{time_server(g)}"}, 2000 if QUICK else 5000)})
    table("NTP: one question", found)


def tcp(g):
    blackbox, n = Blackbox(g), 2000 if QUICK else 5000
    found = measure({
        "quorate": lambda: quorate({"tcp": f"127.0.0.1:{g.http}"}, n),
        "bare connect + close": lambda: program("floor", "tcp", n, g.http)[0],
        "… 20 at a time": lambda: program("floor", "tcp20", n, g.http)[0],
        "blackbox": lambda: blackbox.run("tcp", f"127.0.0.1:{g.http}", 200 if QUICK else 500),
        "check_tcp": seldom(lambda: plugin("check_tcp", "-H", "127.0.0.1", "-p", str(g.http))),
    })
    table("TCP connect", found)
    cost_beside_others(found, "TCP", "… 20 at a time")
    goal("TCP, 20 at a time ÷ bare connect + close, one by one", ratio(found, "quorate", "bare connect + close"), 1.3)
    goal("TCP ÷ bare connect + close, both 20 at a time", ratio(found, "quorate", "… 20 at a time"), 1.3)


def http(g):
    blackbox, n = Blackbox(g), 1000 if QUICK else 3000
    url = f"http://127.0.0.1:{g.http}/"
    found = measure({
        "quorate": lambda: quorate({"http": url}, n),
        "bare loop": lambda: program("floor", "http", n, g.http)[0],
        "plain libcurl": lambda: program("floor", "curl", n, g.http)[0],
        "… with the probe's headers": lambda: program("floor", "curl_headers", n, g.http)[0],
        "blackbox": lambda: blackbox.run("http", url, 200 if QUICK else 500),
        "check_http": seldom(lambda: plugin("check_http", "-I", "127.0.0.1", "-p", str(g.http))),
    })
    table("HTTP, new connection", found)
    cost_beside_others(found, "HTTP", "bare loop")
    goal("HTTP ÷ plain libcurl", ratio(found, "quorate", "plain libcurl"), 1.1)


def same_handshake(g, clients):
    """What all CLIENTS negotiate. A client with another curve can cost four times as much, and is no floor."""
    found = {name: g.negotiated(lambda port: client(1, port)) for name, client in clients.items()}
    if len(set(found.values())) > 1:
        sys.exit(f"bench: the handshakes differ: {found}")
    return found["quorate"]


def https(g, name, title, limit, stretch=None):
    blackbox, n, port = Blackbox(g), 200 if QUICK else 500, g.https[name]
    url = f"https://127.0.0.1:{port}/"
    clients = {
        "quorate": lambda n, port: quorate({"http": f"https://127.0.0.1:{port}/"}, n, env={"SSL_CERT_FILE": g.roots}),
        "bare OpenSSL handshake": lambda n, port: program("floor", "tls", n, port, g.roots)[0],
        "plain libcurl": lambda n, port: program("floor", "curls", n, port, g.roots)[0],
    }
    handshake = same_handshake(g, clients)
    found = measure({
        **{name: functools.partial(client, n, port) for name, client in clients.items()},
        "blackbox": lambda: blackbox.run("http", url, n // 2),
        "check_http": seldom(lambda: plugin("check_http", "-S", "-I", "127.0.0.1", "-p", str(port))),
    })
    table(f"{title}, new connection, full handshake ({handshake})", found)
    if name != "rsa":
        cost_beside_others(found, title, "bare OpenSSL handshake")
    goal(f"{title} ÷ blackbox", ratio(found, "quorate", "blackbox"), limit)
    if stretch:
        print(f"            stretch ≤ {stretch}: {'reached' if ratio(found, 'quorate', 'blackbox') <= stretch else 'not reached'}")


def https_p256(g):
    https(g, "p256", "HTTPS, P-256", 0.95, 0.8)


def https_rsa(g):
    https(g, "rsa", "HTTPS, RSA-2048", 0.95, 0.8)


def https_le(g):  # P-256, P-384, RSA-4096
    https(g, "le", "HTTPS, chain like Let's Encrypt's", 0.45)


def redirect(g: ground.Ground) -> None:
    blackbox, n, port = Blackbox(g), 200 if QUICK else 500, g.https["p256"]
    url = f"http://127.0.0.1:{g.redirect}/"
    monitor = {"redirect": url, "expect": {"final_url": f"https://127.0.0.1:{port}/"}}

    def bare() -> dict[str, float]:
        plain, secure = program("floor", "http", n, g.http)[0], program("floor", "tls", n, port, g.roots)[0]
        return {key: plain[key] + secure[key] for key in ("cpu_us", "instructions", "failed") if key in plain}

    found = measure({
        "quorate": lambda: quorate(monitor, n, env={"SSL_CERT_FILE": g.roots}),
        "bare HTTP + bare HTTPS": bare,
        "blackbox": lambda: blackbox.run("http", url, n // 2),
    })
    table("Redirect from HTTP to HTTPS, P-256", found)
    cost_beside_others(found, "redirect from HTTP to HTTPS, P-256", "bare HTTP + bare HTTPS")


def by_name(_):
    for title, found in resolved.measure_in_namespaces().items():
        table(f"{title}, by host name", found)
        for name, column in (("… by address", "by address"), ("quorate", "by host name"), ("blackbox", "blackbox_exporter, by host name")):
            figure(title, f"{middle(found[name], 'cpu_us'):,.0f} µs", column, "by name")
        goal(f"{title}: by host name ÷ by address", ratio(found, "quorate", "… by address"), 1.15)


def grpc(g):
    port = etcd(g)
    found = measure({"quorate": lambda: quorate({"grpc": f"127.0.0.1:{port}"}, 500 if QUICK else 1500)})
    table("gRPC health check, without TLS", found)


def websocket(g):
    port = websocket_server(g)
    found = measure({"quorate": lambda: quorate({"websocket": f"ws://127.0.0.1:{port}/", "request": {"send": "hello"}}, 500 if QUICK else 1500)})
    table("WebSocket: the handshake, a message and its answer", found)


def programs(g):
    """check_tcp as a check of the probe: sandbox, helper process and the plugin together."""
    conf, n = os.path.join(g.dir, "probe.yml"), 20 if QUICK else 100
    with open(conf, "w") as f:
        path = os.path.join(ROOT, "build/peers/root/usr/lib/nagios/plugins/check_tcp")
        json.dump({"allow": ["127.0.0.0/8"], "programs": [{"name": "tcp", "command": [path, "-H", "{address}", "-p", str(g.http)]}]}, f)

    def spent(count):
        began = child_us()
        subprocess.run(on(PROBER, [os.path.join(BUILD, "quorate-probe"), "check", "-c", conf, "program", "tcp", "--host", "127.0.0.1",
                                   "--count", str(count), "--interval", "100ms"]), stdout=subprocess.DEVNULL, check=True)
        return child_us() - began

    def ours():  # without what the start of the probe takes
        return {"cpu_us": (spent(n + 1) - spent(1)) / n}
    found = measure({"quorate": ours, "check_tcp": lambda: plugin("check_tcp", "-H", "127.0.0.1", "-p", str(g.http), n=n)})
    table("A program: check_tcp", found)
    cost(found, "a program (check_tcp)")
    goal("program ÷ the same plugin alone", ratio(found, "quorate", "check_tcp"), 2)


def journey(g):
    """Five requests on one connection, beside as many checks with a connection each."""
    n, url, env = 100 if QUICK else 300, f"https://127.0.0.1:{g.https['p256']}/", {"SSL_CERT_FILE": g.roots}

    def apart():
        one = quorate({"http": url}, 5 * n, env=env)
        return {**one, "cpu_us": 5 * one["cpu_us"]}

    found = measure({
        "quorate": lambda: quorate({"journey": url, "steps": [{"name": str(i)} for i in range(5)]}, n, env=env),
        "five HTTPS checks": apart,
    })
    table("Journey of five HTTPS requests", found)
    goal("journey ÷ five HTTPS checks", ratio(found, "quorate", "five HTTPS checks"), 0.5)


def mass_event(_):
    print("\nEvery monitor of a coordinator changes at once", flush=True)
    subprocess.run([os.path.join(ground.BUILD, "tests/bench/mass_event")], check=True)


CASES = {f.__name__: f for f in (icmp, udp, ntp, tcp, http, https_p256, https_rsa, https_le, greeting, redirect, by_name, grpc, websocket, journey, programs, many.memory, many.memory_tls, many.memory_stalled, many.isolation, many.accuracy, mass_event)}


def calibrate():
    """Counted figures are worth nothing if CPU time here is not instructions."""
    counted = program("floor", "million", 100, 0)[0]["cpu_us"] * 1000
    print(f"calibration: a million instructions are counted as {counted:,.0f}", flush=True)
    if not 0.99e6 <= counted <= 1.01e6:
        sys.exit("bench: CPU time is not instructions on this machine, an instruction a nanosecond")


def main():
    chosen = sys.argv[1:] or list(CASES)
    for name in chosen:
        if name not in CASES:
            sys.exit(f"bench: '{name}' is no case; accepted: {', '.join(CASES)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # what was started is stopped
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}; servers on processor {ground.SERVER}, who probes on {ground.PROBER}")
    os.environ["OPENSSL_CONF"] = os.devnull  # the figures must not depend on a machine's own choice of curves
    if COUNTED:
        calibrate()
    g = ground.Ground()
    try:
        for name in chosen:
            CASES[name](g)
    finally:
        g.close()
    if goals:
        print(f"\n{sum(goals)} of {len(goals)} goals held")
    tell_figures()


if __name__ == "__main__":
    main()
