# SPDX-License-Identifier: MIT
"""What the large ClientHello and HTTP/3 cost, with this host's libraries and with Debian 13's (`make http3-libraries`)."""
import functools
import glob
import json
import os
import sys

from ground import ROOT, SERVER, Ground, free_port, on, program
from report import QUICK, goal, measure, ratio, table

SYSROOT = os.path.join(ROOT, "build/deb/sysroot-http3")


def loader() -> list[str]:
    """The words that run a program with the current libraries."""
    lib = f"{SYSROOT}/usr/lib/{os.uname().machine}-linux-gnu"
    return [*glob.glob(f"{lib}/ld-linux*.so.*"), "--library-path", lib]


def start_nginx(g: Ground) -> int:
    """The port of an nginx that has ML-KEM and QUIC."""
    port = free_port()
    with open(os.path.join(g.dir, "current.conf"), "w") as f:
        f.write("daemon off; master_process off; pid current.pid; error_log stderr crit; events { worker_connections 9000; } http { access_log off; "
                + " ".join(f"{kind}_temp_path tmp-{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
                + f"server {{ listen 127.0.0.1:{port} ssl; listen 127.0.0.1:{port} quic; ssl_certificate p256.chain; ssl_certificate_key p256-leaf.key;"
                  " ssl_ecdh_curve X25519MLKEM768:X25519; return 200 'hello\\n'; } }\n")
    g.start(on(SERVER, [*loader(), f"{SYSROOT}/usr/sbin/nginx", "-e", "stderr", "-p", g.dir, "-c", "current.conf"]), port)
    return port


def greeting(g: Ground) -> None:
    url = f"https://127.0.0.1:{start_nginx(g)}/"

    def checks(before: list[str], **request: object) -> dict[str, float]:
        monitor = json.dumps({"name": "bench", "http": url, "request": request})
        found: dict[str, float] = program("checks", 200 if QUICK else 500, 20, monitor, env={"SSL_CERT_FILE": g.roots}, before=before)[0]
        if found.get("failed"):
            sys.exit(f"bench: checks with {request} have failed")
        return found
    found = measure({"quorate": functools.partial(checks, [], post_quantum=False),
                     "padded": functools.partial(checks, []),
                     "3.5, small": functools.partial(checks, loader(), post_quantum=False),
                     "3.5, ML-KEM": functools.partial(checks, loader()),
                     "3.5, HTTP/3": functools.partial(checks, loader(), http_version="3")})
    table("HTTPS, P-256: the ClientHello and HTTP/3", found)
    goal("padded ÷ small ClientHello", ratio(found, "padded", "quorate"), 1.03)
