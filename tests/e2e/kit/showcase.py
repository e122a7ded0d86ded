# SPDX-License-Identifier: MIT
"""A fictitious shop with 60 monitors, a month of history, two people on call and a status page, for screenshots and for tests of whole pages.

    @needs("browser", "netns")
    def test_pages(lab):
        shop = Showcase(lab)
        log_in(lab, shop.coordinator, browser)
        case = shop.start_outage("Checkout")["case"]

All names are below example.com and resolve to loopback. The servers have their usual ports, so the test needs a network namespace. The mail
server is a mock that accepts everything."""
import contextlib
import email
import email.message
import email.policy
import http.server
import math
import os
import socket
import socketserver
import sqlite3
import ssl
import threading
import time
import urllib.parse
import uuid
import zlib
from typing import Any

from kit.names import Unbound
from kit.ui_history import DAY, DOWN, HOUR, MAINTENANCE, UP, encode_rollup
from lab import Lab, wait_for
from peers import certificates

V1 = "/api/v1"
DEGRADED = 2  # of enum ledger_state
ADDRESSES = {"frankfurt": "127.0.0.1", "virginia": "127.0.0.2", "tokyo": "127.0.0.3"}  # of the servers, as each region resolves them
DISTANCE = {"frankfurt": 1.0, "virginia": 1.6, "tokyo": 2.4}  # a factor of the response time

# The team and the monitors of each service. A monitor is NAME=TARGET, and its type is http unless the target begins with another.
SERVICES = {
    "Storefront": ("web", "Home page=www/, Product page=www/products/desk-lamp, Category page=www/lighting, Search=search/?q=lamp, "
                   "Autocomplete=search/suggest?q=la, Reviews=reviews/health, Recommendations=recommend/health, Images=img/logo.png, "
                   "Storefront Japan=jp/, Storefront certificate=tls www"),
    "Payments": ("payments", "Checkout=checkout/, Cart=cart/health, Payment gateway=pay/health, Gift cards=gifts/health, Tax calculation=tax/health, "
                 "Fraud check=fraud/health, Invoices=invoices/health, Daily settlement=heartbeat 1d"),
    "Accounts": ("identity", "Login=login/, Sign-up=login/register, Password reset=login/reset, Single sign-on=sso/health, Profile=account/health, "
                 "Order history=account/orders, Login certificate=tls login"),
    "Public API": ("platform", "API gateway=api/health, Orders API=api/v2/orders, Catalog API=api/v2/products, Inventory API=api/v2/stock, "
                   "GraphQL=api/graphql, Webhooks=hooks/health, API reference=developer/, API certificate=tls api"),
    "Fulfillment": ("logistics", "Warehouse Leipzig=wms-lej/health, Warehouse Osaka=wms-osa/health, Shipping rates=shipping/rates, "
                    "Parcel tracking=tracking/health, Label printing=shipping/labels, Returns portal=returns/, Stock import=heartbeat 1h"),
    "Databases": ("platform", "PostgreSQL primary=tcp db1:5432, PostgreSQL replica=tcp db2:5432, Redis sessions=tcp sessions:6379, "
                  "Redis cache=tcp cache:6379, Message queue=tcp queue:5672, Search cluster=index/health, Nightly backup=heartbeat 1d"),
    "Network": ("platform", "DNS www=dns www, DNS api=dns api, CDN edge=cdn/health, Load balancer=tcp lb:443, VPN gateway=tcp vpn:443, "
                "Mail relay=tcp mail:587"),
    "Company": ("it", "Help center=help/, Support chat=chat/health, Blog=blog/, Careers=jobs/, Wiki=wiki/, Back office=admin/, Newsletter=news/health"),
}
CRITICAL = ("Home page", "Checkout", "Cart", "Payment gateway", "Login", "API gateway", "PostgreSQL primary", "Load balancer")
RUNBOOK = """Customers cannot pay while this is down.
1. Look for a deployment in the last hour: https://deploy.example.com/checkout
2. If there is one, roll it back: https://wiki.example.com/runbooks/checkout#rollback
3. Otherwise check the upstreams: https://metrics.example.com/d/checkout"""
# Monitor -> (seconds since the beginning, minutes, state), the oldest first.
INCIDENTS = {
    "Checkout": [(19 * DAY, 23, DOWN), (6 * DAY + 5 * HOUR, 8, DOWN)],
    "Payment gateway": [(19 * DAY, 21, DOWN)],
    "Search": [(11 * DAY, 95, DEGRADED), (7 * HOUR, 40, DEGRADED)],
    "Recommendations": [(24 * DAY, 130, DOWN), (15 * HOUR, 12, DOWN)],
    "Login": [(13 * DAY, 4, DOWN), (5 * HOUR, 50, DEGRADED)],
    "Order history": [(17 * HOUR + 1200, 9, DOWN)],
    "Profile": [(9 * HOUR - 300, 45, MAINTENANCE)],
    "Orders API": [(3 * DAY, 16, DOWN), (4 * HOUR, 25, DEGRADED)],
    "Warehouse Osaka": [(9 * DAY, 47, DOWN), (20 * HOUR, 6, DOWN)],
    "PostgreSQL replica": [(10 * HOUR, 90, MAINTENANCE)],
    "Blog": [(2 * DAY, 62, DOWN)],
}


def describe(service: str, team: str, entry: str) -> dict[str, Any]:
    name, _, target = entry.partition("=")
    kind, _, target = target.rpartition(" ")
    host, slash, path = target.partition("/")
    host, colon, port = host.partition(":")
    target = target if kind == "heartbeat" else f"{'' if kind else 'https://'}{host}.example.com{colon}{port}{slash}{path}"
    monitor: dict[str, Any] = {"name": name, "type": kind or "http", "target": target, "service": service,
                               "labels": {"team": team, "tier": "critical" if name in CRITICAL else "standard"}}
    if kind != "heartbeat":
        monitor["quorum"] = {"seats": 3, "gap": "500ms"}
    if name in CRITICAL:
        monitor.update(interval="10s", timeout="5s")
    if name == "Login":  # only one, because a loaded machine would make all of them slow
        monitor["expect"] = {"response_time": {"warning": "2s"}}
    return {**monitor, "memo": RUNBOOK} if name == "Checkout" else monitor


MONITORS = {m["name"]: m for service, (team, entries) in SERVICES.items() for m in (describe(service, team, e) for e in entries.split(", "))}


def usual_ms(target: str, region: str) -> float:
    return (40 + zlib.crc32(target.encode()) % 140) * DISTANCE[region]


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 256
    showcase: "Showcase"

    def handle_error(self, *_: Any) -> None:
        """Checks of ports and certificates hang up without a request."""


class Web(http.server.BaseHTTPRequestHandler):
    server_version, sys_version = "envoy", ""
    server: Server

    def setup(self) -> None:
        self.request = self.server.showcase.tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def do_GET(self) -> None:
        url = f"https://{self.headers['Host']}{self.path}"
        region = next(name for name, address in ADDRESSES.items() if address == self.request.getsockname()[0])
        fault = self.server.showcase.faults.get(url)
        status, body = (503, b"no healthy upstream") if fault in ("down", region) else (200, b"ok")
        time.sleep(usual_ms(url, region) / 1000 + (2.3 if fault == "slow" else 0))
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class Smtp(socketserver.StreamRequestHandler):
    server: Server

    def handle(self) -> None:
        self.wfile.write(b"220 mail.example.com\r\n")
        for line in self.rfile:
            if line.upper().startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                text = b"".join(iter(lambda: self.rfile.readline() or b".\r\n", b".\r\n"))
                self.server.showcase.mails.append(email.message_from_bytes(text, policy=email.policy.default))
            self.wfile.write(b"221 bye\r\n" if line.upper().startswith(b"QUIT") else b"250 ok\r\n")


class Showcase:
    """Returns when all monitors are up. `ids` has their ids by name, `mails` the emails that were sent, and the status page is /s/shop."""

    def __init__(self, lab: Lab, days: int = 31) -> None:
        lab.declares("netns")
        self.faults: dict[str, str] = {}
        self.mails: list[email.message.Message] = []
        ca, *pair = certificates(lab, names="DNS:*.example.com")
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(*pair)
        self._serve(lab)
        self.coordinator = c = lab.coordinator(receivers={"allow": ["127.0.0.0/8"]}).start()
        self._register()
        self.ids: dict[str, str] = {m["name"]: m["id"] for m in c.api.items(f"{V1}/monitors")}
        self._write_past(days)
        hosts = {m["target"].removeprefix("https://").split("/")[0].split(":")[0] for m in MONITORS.values() if m["type"] != "heartbeat"}
        self.probes = []
        for region, address in ADDRESSES.items():
            names = Unbound(lab, f"names-{region}", dict.fromkeys(hosts, address)).run()
            c.api.must("POST", f"{V1}/regions", {"name": region, "title": region.title()})
            # With a boot id of its own, a probe counts as a separate host.
            env = {"SSL_CERT_FILE": ca, "QUORATE_BOOT_ID": str(uuid.uuid5(uuid.NAMESPACE_DNS, region))}
            self.probes.append(lab.probe(c, f"{region}-1", region, env=env, name_servers=[names.address]).start())
        lab.wait_connected(c, *self.probes)
        for name in (name for name, m in MONITORS.items() if m["type"] == "heartbeat"):
            self.report(name)
        wait_for(lambda: all(m["state"] == "up" for m in c.api.must("GET", f"{V1}/overview")["monitors"]), "all monitors to be up", 120)
        lab.wait_settled(c)

    def _serve(self, lab: Lab) -> None:
        for address in ADDRESSES.values():
            for port, handler in ((443, Web), (587, Smtp)):
                server = Server((address, port), handler)
                server.showcase = self
                threading.Thread(target=server.serve_forever, args=(0.2,), daemon=True).start()
                lab.closers.append(server.shutdown)
            for port in (5432, 5672, 6379):
                lab.closers.append(socket.create_server((address, port), backlog=4096).close)

    def _register(self) -> None:
        must = self.coordinator.api.must
        must("POST", f"{V1}/apply", {"monitors": list(MONITORS.values())})
        must("PUT", f"{V1}/receivers/default", {
            "senders": [{"name": "email", "server": "127.0.0.1:587", "tls": "none", "from": "alerts@example.com"}],
            "people": [{"name": "anna", "title": "Anna Weber", "email": "anna@example.com"}, {"name": "ken", "title": "Ken Mori", "email": "ken@example.com"}],
            "rotas": [{"name": "weekly", "members": ["anna", "ken"], "from": time.strftime("%Y-%m-%d", time.gmtime(time.time() - 2 * DAY))}],
            "routes": [{"name": "on-call", "default": True, "to": ["weekly"], "then": [{"after": "15m", "to": ["ken"]}]}]})
        components = [{"name": name, "services": [name]} for name in ("Storefront", "Payments", "Accounts", "Public API", "Fulfillment")]
        must("POST", f"{V1}/status-pages", {"name": "shop", "title": "Example Shop", "components": components})

    def _write_past(self, days: int) -> None:
        """DAYS in the ledger of every monitor, and a month in the roll-ups of the critical web monitors. The coordinator restarts."""
        c = self.coordinator
        c.stop(30)
        now = int(time.time())
        path = {os.path.basename(path): path for path in c.databases()}
        with contextlib.closing(sqlite3.connect(path["state.db"])) as db, db:
            db.execute("DELETE FROM span")
            for name, monitor in self.ids.items():
                edges = [(now - days * DAY, UP)]
                for ago, minutes, state in INCIDENTS.get(name, []):
                    edges += [(now - ago, state), (now - ago + 60 * minutes, UP)]
                db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [
                    (uuid.UUID(monitor).bytes, n + 1, begin, end, state) for n, ((begin, state), (end, _)) in enumerate(zip(edges, [*edges[1:], (now, UP)]))])
        with contextlib.closing(sqlite3.connect(path["results.db"])) as db, db:
            for name in (name for name in CRITICAL if MONITORS[name]["type"] == "http"):
                for region in ADDRESSES:
                    series = db.execute("INSERT INTO series(monitor, region) VALUES(?, ?)", (uuid.UUID(self.ids[name]).bytes, region)).lastrowid
                    usual = usual_ms(MONITORS[name]["target"], region)
                    checks = [[[int(usual * (1 + math.sin(hour * math.tau / 24) / 6) * slower * part) for part in (1000, 50, 150, 200, 500, 100)]
                               for slower in (0.9, 1, 1, 1.1, 1.8)] for hour in range(24)]
                    hours, day = [encode_rollup(x) for x in checks], encode_rollup([check for x in checks for check in x])
                    db.executemany("INSERT INTO rollup VALUES(?, 0, ?, ?)",
                                   [(series, hour, hours[(hour + hour * hour % 5) % 24]) for hour in range(now // HOUR - 31 * 24, now // HOUR)])
                    db.executemany("INSERT INTO rollup VALUES(?, 1, ?, ?)", [(series, n, day) for n in range(now // DAY - 31, now // DAY)])
        c.start()

    def report(self, name: str) -> None:
        """Reports a successful run of a job."""
        address = self.coordinator.api.must("GET", f"{V1}/monitors/{urllib.parse.quote(name)}/heartbeat")["address"]
        self.coordinator.api.get("/beat/" + self.coordinator.lab.secret(address.rpartition("/")[2]), key=None)

    def _open_alerts(self, name: str) -> list[dict[str, Any]]:
        return list(self.coordinator.api.items(f"{V1}/alerts?state=open&monitor={self.ids[name]}"))

    def start_outage(self, name: str = "Checkout", fault: str = "down") -> dict[str, Any]:
        """Lets an http monitor fail, and returns its alert. FAULT is "down" (status 503), "slow" (for Login), or the one region that gets the status 503.
        The CRITICAL monitors are the quickest: about 5, 15 and 35 s."""
        self.faults[MONITORS[name]["target"]] = fault
        return dict(wait_for(lambda: self._open_alerts(name), f"the alert of {name}", 240)[0])

    def end_outage(self, name: str = "Checkout") -> None:
        del self.faults[MONITORS[name]["target"]]
        wait_for(lambda: not self._open_alerts(name), f"the end of the alert of {name}", 120)
