# SPDX-License-Identifier: MIT
"""Health checks by gRPC of etcd, a real server."""
from __future__ import annotations

from kit.checks import Checks
from kit.targets import etcd
from lab import Lab, check, equal, free_port
from needs import needs
from peers import Nginx, certificates, server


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
