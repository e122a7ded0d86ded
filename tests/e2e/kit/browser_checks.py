# SPDX-License-Identifier: MIT
"""A site for browser checks, and a probe whose screenshots a test decides."""
import base64
import contextlib
import json
import os
import re
import socket
import subprocess
import threading
import time
from typing import Any

from kit.api import V1
from kit.browser_socket import BrowserSocket
from kit.wire import Wire, result
from lab import BUILD, Coordinator, Lab, check, equal, patient, wait_for, write
from peers import Network, Nginx, Receiver, certificates, run, server

SHOP, CDN, FORBIDDEN = "10.77.0.1", "10.77.0.2", "10.88.0.1"
PASSWORD = "Kx7-合言葉-q9Zw"
HEAD = "<!doctype html><meta charset=utf-8>"
LOGIN = """<h1>ショップ</h1><form action=/account><input id=user name=user><input id=password type=password>
<input id=hint><input id=upload type=file><select id=plan name=plan><option>free<option value=p>有料</select><button>ログイン</button></form>
<button id=off disabled>Off</button><p hidden>Unseen</p>
<script>document.forms[0].onsubmit = () => { document.cookie = "length=" + password.value.length }</script>"""
JPEG = b"\xff\xd8\xff\xe0" + bytes(range(256)) * 390 + bytes(154) + b"\xff\xd9"  # as large as one may be
FAILED = [{"url": "https://shop.test/<app>.js", "error": "status 404"}]


class Shop:
    """nginx with PAGES as shop.test, cdn.test and other.test, and a probe's file that allows their addresses."""

    def __init__(self, lab, pages, rules="", **browser):
        self.lab, self.network = lab, Network(lab)
        for address in (CDN, FORBIDDEN):
            run("ip", "address", "add", address + "/32", "dev", "lo")
        hosts = f"127.0.0.1 localhost\n{SHOP} shop.test www.shop.test shop.example.com\n{CDN} cdn.test other.test sub.other.test\n{FORBIDDEN} inside.test\n"
        run("mount", "--bind", write(lab.file("hosts"), hosts), "/etc/hosts")
        os.makedirs(lab.file("site"))
        for name, text in pages.items():
            write(lab.file("site", name), text if "." in name else HEAD + text)
        self.log = lab.file("access.log")
        body = f"root {lab.file('site')}; access_log {self.log}; {rules}"
        tls = certificates(lab, names="DNS:shop.test")[1:]
        servers = [server(f"{SHOP}:80", body), server(f"{CDN}:80", body), *(server(at, body, tls) for at in (f"{SHOP}:443", f"{SHOP}:8443", f"{CDN}:443"))]
        Nginx(lab, "nginx", servers).start((SHOP, 80))
        self.browser = BrowserSocket(lab, **browser)
        self.conf = write(lab.file("probe.yml"), json.dumps({"allow": ["10.77.0.0/16"], "browser_socket": self.browser.path, "state_dir": lab.dir}))
        self.password = write(lab.file("password"), lab.secret(PASSWORD), 0o600)

    def probe(self, *words, **options):
        return subprocess.run([os.path.join(BUILD, "quorate-probe"), *words, "-c", self.conf], env=self.lab.env, capture_output=True, text=True,
                              timeout=patient(200), **options)

    def visit(self, url, *words, **monitor):
        """The result of one check of URL, which may be a path of shop.test."""
        text = json.dumps({"monitors": [{"name": "shop", "browser": url if "://" in url else "http://shop.test" + url, **monitor}]})
        secret = ["--secret", "password=" + self.password] if '"secret"' in text else []
        done = self.probe("check", "-f", "-", "-o", "ndjson", *secret, *words, input=text)
        check(done.stdout, f"a result: {done.stderr}")
        check(PASSWORD not in done.stdout + done.stderr, "the password is not in the output")
        return json.loads(done.stdout)


def ends(result, reason, *parts):
    equal(result["reason"], reason, f"the reason of {result}")
    for part in parts:
        check(part in result["detail"], f"{part!r} is in {result['detail']!r}")
    return result


class Witness:
    """Listens for TCP and UDP, and accepts nothing: whatever arrives stays in the queues."""

    def __init__(self, lab, address, port):
        self.tcp, self.udp = socket.create_server((address, port), backlog=128), socket.socket(type=socket.SOCK_DGRAM)
        self.udp.bind((address, port))
        for s in (self.tcp, self.udp):
            s.setblocking(False)
            lab.closers.append(s.close)

    def was_reached(self):
        for take in (self.tcp.accept, lambda: self.udp.recv(1)):
            try:
                take()
                return True
            except BlockingIOError:
                pass
        return False


class MockProbe:
    """Joins as NAME in REGION, or in a new region of that name, and collects its orders."""

    def __init__(self, lab: Lab, c: Coordinator, name: str, region: str | None = None, **capabilities: Any) -> None:
        if not region:
            c.api.must("POST", f"{V1}/regions", {"name": name})
        self.name, self.sequence = name, 0
        self.token = lab.secret(c.api.must("POST", f"{V1}/probes", {"name": name, "region": region or name})["token"])
        self.asked: list[dict[str, str]] = []
        self.bursts: list[dict[str, Any]] = []
        self.assigned: list[str] = []
        self.lock, self.ended = threading.Lock(), threading.Event()
        self.join(c, **capabilities)
        lab.closers.append(self.ended.set)
        threading.Thread(target=self.beat, daemon=True).start()

    def join(self, c: Coordinator, **capabilities: Any) -> None:
        with self.lock:
            self.wire = Wire(c.report_port, timeout=60)
            self.session = self.wire.hello(self.name, self.token, **{"types": ["http", "browser"], **capabilities})
        threading.Thread(target=self.poll, args=(Wire(c.orders_port, timeout=60), self.session), daemon=True).start()
        self.report()

    def poll(self, wire: Wire, session: str) -> None:
        orders: dict[str, Any] = {}
        try:
            while not orders.get("stale_session"):
                orders = wire.ask({"type": "poll", "session": session, "revision": orders.get("revision", 0)})
                self.asked += orders.get("pictures", [])
                self.bursts += orders.get("bursts", [])
                self.assigned += [order["monitor"]["id"] for order in orders.get("assign", [])]
        except OSError:  # the coordinator has ended
            wire.close()

    def beat(self) -> None:
        with contextlib.suppress(OSError):  # the coordinator has ended
            while not self.ended.wait(5):
                self.ask()

    def ask(self, **members: Any) -> Any:
        with self.lock:
            return self.wire.ask({"type": "report", "session": self.session, **members})

    def report(self, **members: Any) -> None:
        receipt = self.ask(**members)
        check(receipt["status"] in ("stored", "seen"), f"the receipt: {receipt}")

    def vote(self, monitor: str, verdict: str, **more: Any) -> None:
        self.sequence += 1
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        self.report(results=[result(monitor, self.sequence, verdict, started_at=now, **more)])

    def send(self, request: dict[str, str], image: bytes | None) -> None:
        self.report(pictures=[{"id": request["id"], **({"jpeg": base64.b64encode(image).decode()} if image else {})}])


def add_monitor(c: Coordinator, name: str, **more: Any) -> str:
    return str(c.api.must("POST", f"{V1}/monitors", {"name": name, "browser": "https://shop.test/", **more})["id"])


def fail(c: Coordinator, probes: list[MockProbe], name: str, **more: Any) -> dict[str, Any]:
    """Adds a monitor, and returns the alert about its outage."""
    monitor = add_monitor(c, name, quorum={"seats": len(probes), "down": len(probes), "rounds": 0, "gap": "100ms"},
                          regions=[p.name for p in probes], **more)
    for probe in probes:
        probe.vote(monitor, "down", reason="content.missing", detail="step 'log in': the page lacks \"Welcome\"", failed_requests=FAILED,
                   journey=[{"name": "log in", "url": "https://shop.test/", "status": 200, "total_us": 10000}])
    return dict(wait_for(lambda: next((a for a in c.alerts(kind="down") if a["monitor"]["id"] == monitor), None), f"the alert about {name}"))


def next_request(probes: list[MockProbe]) -> tuple[MockProbe, dict[str, str]]:
    probe = wait_for(lambda: next((p for p in probes if p.asked), None), "a request for a screenshot")
    return probe, probe.asked.pop()


def picture_of(c: Coordinator, case: str) -> Any:
    """Waits until the store has the screenshot."""
    return wait_for(lambda: (response := c.api.get(f"{V1}/alerts/{case}/picture")).status == 200 and response, "the screenshot")


def link_in(lab: Lab, chat: Receiver, case: str) -> str:
    text = wait_for(lambda: next((t for d in list(chat.deliveries) if case in (t := d.json["text"]) and "/ack/" in t), None), "the message", 90)
    return "/ack/" + str(lab.secret(text.partition("/ack/")[2].split()[0]))


def pictures_behind(c: Coordinator, link: str) -> list[bytes]:
    """The screenshots that the page of LINK shows."""
    return [c.api.get(path, key=None).body for path in re.findall(r'<img [^>]*src="([^"]+)"', c.api.get(link, key=None).body.decode())]
