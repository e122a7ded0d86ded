# SPDX-License-Identifier: MIT
"""Health checks by gRPC of etcd, a real server."""
from __future__ import annotations

import os
import signal

from lab import Child, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, certificates, port_open, server
from prometheus import PROGRAMS
from test_check import Checks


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


@needs("monitoring", seconds=6)
def test_grpc(lab: Lab) -> None:
    """etcd is well, with and without TLS; it does not know a service; and a web server speaks no gRPC."""
    _, cert, key = certificates(lab)
    plain = etcd(lab, "plain")
    secured = etcd(lab, "secured", "--cert-file", cert, "--key-file", key, scheme="https")
    web = free_port()
    Nginx(lab, "nginx", [server(f"127.0.0.1:{web}", 'location / { return 200 "a shop"; }')]).start(("127.0.0.1", web))
    c = Checks(lab, allow=["127.0.0.0/8"])

    r, = c.result("grpc", f"127.0.0.1:{plain}", status=0)
    equal((r["reason"], r["status"], r["http_version"]), ("ok", 200, "2"), "without TLS")
    r, = c.result("grpc", f"localhost:{secured}", "--tls", status=0)
    equal((r["reason"], r["certificate"]["days"]), ("ok", 89), "with TLS")
    r, = c.result("grpc", f"127.0.0.1:{plain}", "--grpc-service", "shop.Cart", status=2)
    equal(r["reason"], "grpc.unknown_service", "a service that it does not have")
    r, = c.result("grpc", f"127.0.0.1:{web}", status=2)
    check(r["reason"] in ("http.no_response", "http.protocol", "http.malformed"), f"a web server without HTTP/2: {r}")
    r, = c.result("grpc", f"127.0.0.1:{free_port()}", status=2)
    equal(r["reason"], "tcp.refused", "a port that nobody uses")
