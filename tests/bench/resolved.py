# SPDX-License-Identifier: MIT
"""HTTP and HTTPS checks by host name. blackbox_exporter takes its name server from /etc/resolv.conf only, so the rounds run in a
process with its own mounts and network, where that file names an unbound on port 53. As on most sites, the name has no IPv6 address."""
import json
import os
import signal
import subprocess
import sys
from typing import Any

from ground import HOST, PEERS, SERVER, Blackbox, Ground, on, program
from report import QUICK, measure

Rounds = dict[str, list[dict[str, Any]]]


def start_resolver(g: Ground) -> None:
    conf, resolv = os.path.join(g.dir, "unbound.conf"), os.path.join(g.dir, "resolv.conf")
    with open(conf, "w") as f:
        f.write(f'server:\ndirectory: "{g.dir}"\nchroot: ""\nusername: ""\npidfile: ""\nuse-syslog: no\ninterface: 127.0.0.1\n'
                f'module-config: "iterator"\nlocal-zone: "." static\nlocal-data: "{HOST} 300 A 127.0.0.1"\n'
                "remote-control:\ncontrol-enable: no\n")
    with open(resolv, "w") as f:
        f.write("nameserver 127.0.0.1\n")
    g.start(on(SERVER, [os.path.join(PEERS, "unbound"), "-d", "-c", conf]), 53, stderr=subprocess.DEVNULL)
    subprocess.run(["mount", "--no-mtab", "--bind", resolv, "/etc/resolv.conf"], check=True)


def compare(g: Ground, blackbox: Blackbox, scheme: str, port: int, n: int) -> Rounds:
    def ours(host: str) -> Any:
        monitor = {"name": "bench", "http": f"{scheme}://{host}:{port}/"}
        return program("checks", n, 20, json.dumps(monitor), env={"SSL_CERT_FILE": g.roots})[0]

    found: Rounds = measure({
        "quorate": lambda: ours(HOST),
        "… by address": lambda: ours("127.0.0.1"),
        "blackbox": lambda: blackbox.run("http", f"{scheme}://{HOST}:{port}/", 100 if QUICK else 250),
    })
    if any(one.get("failed") for rounds in found.values() for one in rounds):
        sys.exit(f"bench: checks of {scheme}://{HOST} failed")
    return found


def measure_in_namespaces() -> dict[str, Rounds]:
    """What each round found, by the title of the check."""
    user = [] if os.geteuid() == 0 else ["--map-root-user"]
    done = subprocess.run(["unshare", *user, "--mount", "--net", sys.executable, "-c", "import resolved; resolved.main()"],
                          cwd=os.path.dirname(os.path.abspath(__file__)), stdout=subprocess.PIPE, text=True)
    if done.returncode:
        sys.exit("bench: the checks by host name failed; they need root or user namespaces")
    found: dict[str, Rounds] = json.loads(done.stdout)
    return found


def main() -> None:
    """Runs inside of the new namespaces only: it replaces /etc/resolv.conf."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the servers are stopped
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    g = Ground()
    try:
        start_resolver(g)
        blackbox = Blackbox(g)
        print(json.dumps({"HTTP": compare(g, blackbox, "http", g.http, 1000 if QUICK else 3000),
                          "HTTPS, P-256": compare(g, blackbox, "https", g.https["p256"], 200 if QUICK else 500)}))
    finally:
        g.close()
