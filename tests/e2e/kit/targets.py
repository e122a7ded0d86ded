# SPDX-License-Identifier: MIT
"""Servers of gRPC, WebSocket, RDAP and QUIC."""
import contextlib
import datetime
import http.server
import json
import os
import signal
import threading
from typing import Any

from kit.prometheus import PROGRAMS
from lab import PEERS, Child, Lab, free_port, wait_for
from peers import port_open, server

WEBSOCKET_LIBRARY = os.path.join(os.path.dirname(PEERS), "root/usr/lib/python3/dist-packages")
WEBSOCKET_SERVER = """
import asyncio, sys, websockets
async def talk(socket):
    await socket.send("welcome")
    try:
        async for text in socket:
            if text == "ping me":
                await socket.ping("one")
                await (await socket.ping("two"))  # until the second pong is there
            await socket.send("you said " + text)
    finally:
        print("closed with", socket.close_code, flush=True)
async def main():
    async with websockets.serve(talk, "127.0.0.1", int(sys.argv[1])):
        await asyncio.Future()
asyncio.run(main())
"""
UPGRADE = 'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;'
# Registries that answer with something else, by the beginning of their path
HOSTILE_RDAP = {"page": b"<html>200 OK</html>", "list": b'["domain"]', "deep": b"[" * 100000, "huge": b'{"objectClassName": "domain", "x": "' + b"x" * 20_000_000}
CADDY = os.path.join(PEERS.replace("build/peers", "build/peers-quic"), "caddy")


def etcd(lab: Lab, name: str, *more: str, scheme: str = "http") -> int:
    """The port for clients, once it is open."""
    clients, peers = free_port(), free_port()
    program = Child(lab, name, [os.path.join(PROGRAMS, "etcd"), "--name", name, "--data-dir", lab.file(name),
                                "--listen-client-urls", f"{scheme}://127.0.0.1:{clients}", "--advertise-client-urls", f"{scheme}://127.0.0.1:{clients}",
                                "--listen-peer-urls", f"http://127.0.0.1:{peers}", "--initial-advertise-peer-urls", f"http://127.0.0.1:{peers}",
                                "--initial-cluster", f"{name}=http://127.0.0.1:{peers}", *more]).start()
    program.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", clients), f"{name} to listen")
    return clients


class Registry:
    """A mock of a registry, and the list of all registries: written from RFC 9082, 9083 and 9224, and never compared with a real one."""

    def __init__(self, lab: Lab) -> None:
        self.domains, self.requests = dict[str, tuple[int, dict[str, Any]]](), list[str]()
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                owner.requests.append(self.path)
                if self.path.startswith(("/moved/", "/loop/")):
                    self.send_response(302)
                    self.send_header("location", self.path.replace("/moved/", "/rdap/"))
                    self.send_header("content-length", "0")
                    self.end_headers()
                    return
                status, answer = owner.answer(self.path) if "application/rdap+json" in self.headers["accept"] else (406, {})
                data = HOSTILE_RDAP.get(self.path.split("/")[1], json.dumps(answer).encode())
                self.send_response(status)
                self.send_header("content-type", "application/rdap+json")
                self.send_header("content-length", str(len(data)))
                self.end_headers()
                with contextlib.suppress(ConnectionError):  # a probe reads no more than body_max
                    self.wfile.write(data)

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def answer(self, path: str) -> tuple[int, dict[str, Any]]:
        if path == "/dns.json":
            return 200, {"version": "1.0", "publication": "2026-12-01T00:00:00Z", "description": "RDAP bootstrap file for Domain Name System registrations",
                         "services": [[["com", "net"], [self.url + "/moved/"]], [["org"], [self.url + "/broken/"]],
                                      *([[name], [f"{self.url}/{name}/"]] for name in ("loop", *HOSTILE_RDAP))]}
        if path.startswith("/rdap/domain/"):
            return self.domains.get(path.removeprefix("/rdap/domain/"), (404, {"errorCode": 404, "title": "Not Found"}))
        return 200 if path.split("/")[1] in HOSTILE_RDAP else 503, {}

    def register(self, domain: str, days: int, *status: str) -> None:
        ends = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days, hours=1)
        self.domains[domain] = 200, {
            "rdapConformance": ["rdap_level_0"], "objectClassName": "domain", "ldhName": domain, "status": list(status),
            "events": [{"eventAction": "registration", "eventDate": "1995-08-14T04:00:00Z"},
                       {"eventAction": "expiration", "eventDate": ends.strftime("%Y-%m-%dT%H:%M:%SZ")}]}


def quic_server(address, body, tls, port=443):
    """A server block for both TCP and QUIC."""
    return server(f"{address}:{port}", f"listen {address}:{port} quic; http2 on; {body}", tls)
