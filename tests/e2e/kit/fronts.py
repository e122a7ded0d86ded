# SPDX-License-Identifier: MIT
"""What stands before the door: reverse proxies, and the test CA of Let's Encrypt."""
import http.client
import json
import os
import re
import signal
import socket
import ssl
import urllib.request
from collections.abc import Callable

import yaml

from kit.probes import Joined, add
from lab import PEERS, ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from peers import Site, certificates, port_open

PEBBLE = PEERS.replace("build/peers", "build/peers-acme")
NAME, PAGE = "coordinator.example.net", "status.shop.example"
LIVE = "/etc/letsencrypt/live/coordinator.example.net"


class Pebble:
    """A CA for which all names lead to 127.0.0.1, and port 443 is DOOR_PORT."""

    def __init__(self, lab: Lab, door_port: int, lifetime_s: int = 90 * 86400, **settings: object) -> None:
        self.ca_file, cert, key = certificates(lab)
        self.port, self.management, self.dns_management, dns = (free_port() for _ in range(4))
        conf = write(lab.file("pebble.json"), json.dumps({"pebble": {
            "listenAddress": f"127.0.0.1:{self.port}", "managementListenAddress": f"127.0.0.1:{self.management}", "certificate": cert,
            "privateKey": key, "httpPort": free_port(), "tlsPort": door_port, "certificateValidityPeriod": lifetime_s, **settings}}))
        self.server = Child(lab, "pebble", [f"{PEBBLE}/pebble", "-strict", "-config", conf, "-dnsserver", f"127.0.0.1:{dns}"],
                            env={"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_AUTHZREUSE": "0", "PEBBLE_WFE_NONCEREJECT": "20"})
        self.dns = Child(lab, "pebble-dns", [f"{PEBBLE}/pebble-challtestsrv", "-dns01", f"127.0.0.1:{dns}", "-defaultIPv6", "", "-http01", "",
                                             "-https01", "", "-tlsalpn01", "", "-management", f"127.0.0.1:{self.dns_management}"])
        self.server.ends = self.dns.ends = (0, -signal.SIGTERM, -signal.SIGKILL)
        self.root = ""

    def start(self) -> "Pebble":
        self.dns.start()
        self.server.start()
        wait_for(lambda: all(port_open("127.0.0.1", p) for p in (self.port, self.management, self.dns_management)), "Pebble", 60, asserts=False)
        context = ssl.create_default_context(cafile=self.ca_file)
        with urllib.request.urlopen(f"https://localhost:{self.management}/roots/0", context=context) as response:
            self.root = response.read().decode()
        return self

    def door(self, port: int, **acme: object) -> dict:
        """The door of the manual's example, with this CA."""
        example, = re.findall(r"(?s)```yaml\n([^`]*  acme:.*?)```", read(os.path.join(ROOT, "docs/remote.md")))
        door = yaml.safe_load(example)["door"]
        door["acme"].update(directory=f"https://localhost:{self.port}/dir", ca_file=self.ca_file, **acme)
        return {**door, "listen": f"127.0.0.1:{port}"}

    def resolve(self, name: str, works: bool) -> None:
        url = f"http://127.0.0.1:{self.dns_management}/{'clear' if works else 'set'}-servfail"
        urllib.request.urlopen(url, json.dumps({"host": name + "."}).encode()).close()

    def serial(self, port: int, name: str = NAME) -> str | None:
        """Of the certificate that a client which trusts only this CA verifies for NAME; None: it verifies none."""
        try:
            with socket.create_connection(("127.0.0.1", port), timeout=60) as raw:
                with ssl.create_default_context(cadata=self.root).wrap_socket(raw, server_hostname=name) as s:
                    return (s.getpeercert() or {})["serialNumber"]
        except (ssl.SSLError, ConnectionError):
            return None

    def orders(self) -> int:
        return self.server.text().count("Added order")

    def accounts(self) -> int:
        return self.server.text().count("accounts in memory")


def example(language: str, word: str) -> str:
    block, = (b for b in re.findall(rf"(?s)```{language}\n(.*?)```", read(os.path.join(ROOT, "docs/remote.md"))) if word in b)
    return block


def through(lab: Lab, start_proxy: Callable[[int, int, str], None], plain: bool = False) -> None:
    """START_PROXY gets its own port, that of its backend, and the door's certificate. The backend is the door, or api.listen if PLAIN."""
    door, port, shop = free_port(), free_port(), Site(lab, "shop")
    conf = yaml.safe_load(example("yaml", "per_address"))
    conf["door"].update(listen=f"127.0.0.1:{door}", addresses=[f"127.0.0.1:{door}"])
    c = lab.coordinator(door=conf["door"], url=f"https://localhost:{port}").start()
    start_proxy(port, c.port if plain else door, write(lab.file("quorate.pem"), lab.cli(c, "door", "certificate").stdout))

    def request(path: str) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection("localhost", port, timeout=60, context=ssl.create_default_context(cafile=certificates(lab)[0]))
        lab.closers.append(connection.close)
        connection.request("GET", path, headers={"Authorization": "Bearer " + c.api.key})
        response = connection.getresponse()
        equal(response.status, 200, path)
        return response

    def has_certificate() -> bool:
        """Traefik serves a certificate of its own until it has loaded ours."""
        try:
            request("/api/v1/status").read()
        except ssl.SSLError:
            return False
        return True

    wait_for(has_certificate, "the proxy's certificate", asserts=False)
    check(c.status()["started_at"].encode() in request("/api/v1/status").read(), "the coordinator's status")
    stream = request("/api/v1/stream")
    lab.regions(c, ["tokyo"])
    probe = Joined(lab, "tokyo-1")
    equal(probe.join(add(lab, c, "tokyo-1", "tokyo")).returncode, 0, "the probe joins at the door")
    probe.token()
    probe.start()
    shop.down()
    lab.monitor(c, "https://shop.example.com/", "http", shop.url)
    request("/api/v1/monitors/https%3A%2F%2Fshop.example.com%2F")
    wait_for(lambda: b"alert.opened" in stream.readline(), "the alert on the open event stream", 60)


def replace(text, old, new):
    check(old in text, f"{old!r} is in the page's example")
    return text.replace(old, new)
