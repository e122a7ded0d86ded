# SPDX-License-Identifier: MIT
"""The sites, inboxes and name servers for real programs. They have fixed ports, and need a network namespace.

Each probe has its own name server, so that a site can fail for only some of them.
"""
import http.server
import json
import random
import re
import socket
import socketserver
import ssl
import struct
import threading
import time
from collections.abc import Callable
from typing import Any

from .world import HTTP_PORT, HTTPS_PORT, INBOXES, PROBES, SERVERS, SITES, SMTP_PORT, Condition, Reaction

FIRST_DNS_PORT = 5300
AFFECTED, SPARED = "127.0.1.", "127.0.2."  # the networks of the sites
SPEED = 3  # long delays are divided by this


class Mocks:
    def __init__(self, certificate: str, key: str, on_message: Callable[[tuple[str, str]], None]) -> None:
        self.conditions, self.reactions, self.on_message = [Condition()] * SITES, [Reaction()] * INBOXES, on_message
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        secure = Server(self, HTTPS_PORT, Web)
        secure.socket = context.wrap_socket(secure.socket, server_side=True, do_handshake_on_connect=False)
        for server in (secure, Server(self, HTTP_PORT, Web), Server(self, SMTP_PORT, Mail)):
            threading.Thread(target=server.serve_forever, daemon=True).start()
        for probe in range(PROBES):
            threading.Thread(target=self.serve_names, args=(probe,), daemon=True).start()

    def serve_names(self, probe: int) -> None:
        with socket.socket(type=socket.SOCK_DGRAM) as server:
            server.bind(("127.0.0.1", FIRST_DNS_PORT + probe))
            while True:
                query, peer = server.recvfrom(1024)
                server.sendto(self.resolve(query, probe), peer)

    def resolve(self, query: bytes, probe: int) -> bytes:
        question = query[12:query.index(0, 12) + 5]
        site = number_after("site", question.decode("latin-1"))
        condition = self.conditions[site]
        exists, record = condition.reason != "dns.nxdomain", b""
        if exists and question.endswith(b"\0\1\0\1"):  # the type A
            address = f"{AFFECTED if probe < condition.probes else SPARED}{1 + site % SERVERS}"
            record = struct.pack(">HHHIH", 0xC00C, 1, 1, 1, 4) + socket.inet_aton(address)
        return query[:2] + struct.pack(">5H", 0x8180 if exists else 0x8183, 1, bool(record), 0, 0) + question + record


def number_after(word: str, text: str) -> int:
    match = re.search(word + r"(\d)", text)
    return int(match[1]) if match else 0


class Server(socketserver.ThreadingTCPServer):
    request_queue_size, daemon_threads = 256, True

    def __init__(self, mocks: Mocks, port: int, handler: type[socketserver.BaseRequestHandler]) -> None:
        super().__init__(("", port), handler)
        self.mocks = mocks

    def handle_error(self, *_: Any) -> None:
        """Clients are killed, time out, or speak another protocol."""


class Web(http.server.BaseHTTPRequestHandler):
    server: Server

    def respond(self, status: int, text: str) -> None:
        if status <= 0:
            return
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": str(len(text)), "Location": "/"}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())

    def serve_site(self) -> None:
        condition = self.server.mocks.conditions[number_after("site", self.headers["Host"])]
        if self.connection.getsockname()[0].startswith(SPARED) or random.randrange(100) >= condition.percent:
            condition = Condition()
        time.sleep(condition.duration_ms / 1000)
        self.respond(302 if self.path == "/moved" else condition.status, json.dumps({"n": condition.value}))

    def serve_inbox(self) -> None:
        reaction = self.server.mocks.reactions[number_after("inbox", self.path)]
        self.server.mocks.on_message((self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()))
        time.sleep(reaction.delay_ms / 1000 / SPEED)
        self.respond(reaction.status, reaction.text(is_call="/Calls" in self.path))

    def do_GET(self) -> None:
        if self.path.startswith("/inbox"):
            self.serve_inbox()
        else:
            self.serve_site()

    do_POST = do_PUT = do_GET

    def log_message(self, *_: Any) -> None:
        pass


class Mail(socketserver.StreamRequestHandler):
    server: Server

    def read_mail(self) -> bytes:
        self.wfile.write(b"354 go on\r\n")
        lines = iter(lambda: self.rfile.readline() or b".\r\n", b".\r\n")
        self.server.mocks.on_message(("smtp:", b"".join(lines).decode()))
        reaction = self.server.mocks.reactions[0]
        time.sleep(reaction.delay_ms / 1000 / SPEED)
        return {200: b"250 ok", 413: b"552 5.3.4 too large", 401: b"554 5.7.1 denied"}.get(reaction.status, b"451 later")

    def handle(self) -> None:
        self.wfile.write(b"220 mail.shop.test\r\n")
        for line in self.rfile:
            reply = self.read_mail() if line.startswith(b"DATA") else b"221 bye" if line.startswith(b"QUIT") else b"250 ok"
            self.wfile.write(reply + b"\r\n")
