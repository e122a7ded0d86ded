# SPDX-License-Identifier: MIT
"""Servers about which other tools said something wrong: each was reported on a public bug tracker, whose page its row names."""
import json
import os
import re
import socket
import ssl
import subprocess
import threading
import zlib
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from kit.hostile import Peer, close_softly
from kit.hostile_tls import Pki
from kit.pki import pem
from lab import BUILD, Lab, equal, write
from needs import needs

Serve = Callable[[Peer], None]
GITHUB = "https://github.com/"
PLUGINS = "monitoring-plugins/monitoring-plugins/issues/"


def answer(peer: Peer, status: str, headers: str = "", body: bytes = b"well") -> None:
    peer.send(f"HTTP/1.1 {status}\r\n{headers}Content-Length: {len(body)}\r\n\r\n".encode() + body)


def says(headers: str = "", body: bytes = b"well", before: bytes = b"") -> Serve:
    def serve(peer: Peer) -> None:
        peer.request()
        peer.send(before)
        answer(peer, "200 OK", headers, body)
    return serve


def leads_to(location: str, wanted: str, host: str = "127.0.0.1", others: str = "") -> Serve:
    """Every request but that of WANTED at HOST is sent to LOCATION, in which PORT is this server's port; a wrong one at HOST ends with 404."""
    def serve(peer: Peer) -> None:
        head = peer.request().decode()
        path, port = head.split()[1], peer.socket.getsockname()[1]
        if path == "/shop/":
            answer(peer, "302 Found", f"{others}Location: {location.replace('PORT', str(port))}\r\n")
        else:
            right = re.fullmatch(wanted, path) and f"\r\nHost: {host}:{port}\r\n" in head
            answer(peer, "200 OK" if right else "404 Not Found")
    return serve


def raw_deflate(text: bytes) -> bytes:
    packer = zlib.compressobj(wbits=-15)
    return packer.compress(text) + packer.flush()


@dataclass
class Row:
    """NAME: what the server does. REASON: what the check has to end with."""
    name: str
    page: str
    serve: Serve
    reason: str = "ok"
    options: dict[str, Any] = field(default_factory=dict)


def redirects(name: str, page: str, location: str, wanted: str, **more: str) -> Row:
    return Row("redirects " + name, page, leads_to(location, wanted, **more), options={"expect": {"follow": 5}})


ROWS = [
    Row("has 60 kB of headers", "louislam/uptime-kuma/issues/4618", says("".join(f"X-{i}: {'y' * 3000}\r\n" for i in range(20)))),
    Row("packs without the head of zlib", "louislam/uptime-kuma/issues/3816", says("Content-Encoding: deflate\r\n", raw_deflate(b"all is well")),
        options={"request": {"compression": True}, "expect": {"body_contains": "is well"}}),
    Row("says UP first, and DOWN later", "louislam/uptime-kuma/issues/2030", says(body=b"shop: UP, basket: DOWN"), "content.unwanted",
        {"expect": {"body_contains": "UP", "body_not_contains": "DOWN"}}),
    Row("says early hints first", "snoyberg/http-client/issues/521", says(before=b"HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n")),
    redirects("to an address with a query", PLUGINS + "2192", "/chat?a=1&b=2", r"/chat\?a=1&b=2"),
    redirects("from its folder", PLUGINS + "252", "themes/login.asp?u=1", r"/shop/themes/login\.asp\?u=1"),
    redirects("to angle brackets", PLUGINS + "1389", "/?custom=<HOME/>", r"/\?custom=(<|%3C)HOME/(>|%3E)"),
    redirects("without a scheme", "monitoring-plugins/monitoring-plugins/pull/1449", "//localhost:PORT/next", "/next", host="localhost"),
    redirects("to another name", "prometheus/blackbox_exporter/issues/275", "http://localhost:PORT/next", "/next", host="localhost"),
    redirects("after it said when the page changed", PLUGINS + "604", "/next", "/next", others="Last-Modified: Wed, 20 Sep 2006 06:12:31 GMT\r\n"),
]


def by_name(folder: str) -> Serve:
    """A server of two sites: who does not say which one it wants is shown the other's certificate."""
    pki = Pki(folder)
    contexts = {}
    for name in ("localhost", "other.example"):
        with open(os.path.join(folder, name + ".pem"), "w") as f:
            f.write(pem(pki.leaf(names=(name,))))
        contexts[name] = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        contexts[name].load_cert_chain(f.name, pki.ec.path)

    def choose(connection: ssl.SSLObject, name: str | None, _: ssl.SSLContext) -> None:
        connection.context = contexts.get(name or "", contexts["other.example"])
    contexts["other.example"].sni_callback = choose

    def serve(peer: Peer) -> None:
        with contexts["other.example"].wrap_socket(peer.socket, server_side=True) as secured:
            says()(Peer(secured, folder))
    return serve


def attend(listener: socket.socket, serve: Serve) -> None:
    """Until the listener is closed."""
    while True:
        try:
            connection = listener.accept()[0]
        except OSError:
            return
        try:
            serve(Peer(connection, ""))
        except OSError:
            pass  # the check has seen enough
        close_softly(connection)


def end(listener: socket.socket) -> None:
    listener.shutdown(socket.SHUT_RDWR)  # closing alone does not wake the thread that waits in accept()
    listener.close()


def monitor(lab: Lab, row: Row, scheme: str) -> dict[str, Any]:
    listener = socket.create_server(("127.0.0.1", 0))
    lab.closers.append(lambda: end(listener))
    threading.Thread(target=attend, args=(listener, row.serve), daemon=True).start()
    target = f"{scheme}:{listener.getsockname()[1]}/shop/"
    return {"name": row.name, "type": "http", "target": target, "timeout": "10s", **row.options}


@needs()
def test_reported(lab: Lab) -> None:
    """Eleven servers that other tools judged wrongly: each check ends with the right reason."""
    named = Row("has a certificate for each name", PLUGINS + "1510", by_name(lab.dir))
    monitors = [monitor(lab, row, "http://127.0.0.1") for row in ROWS] + [monitor(lab, named, "https://localhost")]
    conf = write(lab.file("probe.yml"), json.dumps({"state_dir": lab.dir, "allow": ["127.0.0.0/8"]}))
    path = write(lab.file("monitors.yml"), json.dumps({"defaults": {"regions": ["tokyo"]}, "monitors": monitors}))
    done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-c", conf, "-f", path, "-o", "ndjson"], capture_output=True, text=True,
                          env={**lab.env, "SSL_CERT_FILE": lab.file("ca.pem")}, timeout=60)
    equal(done.stderr, "", "standard error")
    seen = {result["name"]: result["reason"] for result in map(json.loads, done.stdout.splitlines())}
    for row in (*ROWS, named):
        equal(seen.get(row.name), row.reason, f"a server that {row.name}, as in {GITHUB}{row.page}")
