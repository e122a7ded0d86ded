# SPDX-License-Identifier: MIT
"""The manual's check of QUIC, against Caddy."""
import json
import os
import re
import subprocess

from kit.targets import CADDY
from lab import BUILD, ROOT, Child, Lab, equal, free_port, read, wait_for, write
from needs import needs
from peers import certificates, port_open


@needs("quic", seconds=8)
def test_quic(lab: Lab) -> None:
    """The command of the manual makes a monitor that is up for a server with HTTP/3, and down for one that has HTTPS over TCP only."""
    _, cert, key = certificates(lab)
    ports = {"up": free_port(), "down": free_port()}
    servers = {state: {"listen": [f"127.0.0.1:{port}"], "protocols": ["h1", "h2"] + ["h3"] * (state == "up"), "automatic_https": {"disable": True},
                       "tls_connection_policies": [{}]} for state, port in ports.items()}
    conf = write(lab.file("caddy.json"), json.dumps({"admin": {"disabled": True, "config": {"persist": False}}, "apps": {
        "http": {"servers": servers}, "tls": {"certificates": {"load_files": [{"certificate": cert, "key": key}]}}}}))
    Child(lab, "caddy", [CADDY, "run", "--config", conf], env={"XDG_DATA_HOME": lab.dir, "XDG_CONFIG_HOME": lab.dir}).start()
    wait_for(lambda: all(port_open("127.0.0.1", port) for port in ports.values()), "Caddy to listen")
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    lab.wait_connected(coordinator, lab.probe(coordinator, "tokyo-1", "tokyo").start())

    command, = re.findall(r"(?s)```sh\n(quorate monitor add 'shop QUIC'.*?)\n```", read(os.path.join(ROOT, "docs/check-types.md")))
    env = {**lab.env, "PATH": f"{BUILD}:{lab.env['PATH']}", "QUORATE_URL": f"http://127.0.0.1:{coordinator.port}", "QUORATE_API_KEY": coordinator.api.key}
    for state, port in ports.items():
        line = command.replace("shop QUIC", state).replace("shop.example.com:443", f"127.0.0.1:{port} --interval 2s --timeout 2s")
        done = subprocess.run(["sh", "-c", line], env=env, capture_output=True, text=True)
        equal(done.returncode, 0, f"the command of the manual: {done.stderr}")
    for monitor in coordinator.api.items("/api/v1/monitors"):
        lab.wait_state(coordinator, monitor["id"], monitor["name"])
