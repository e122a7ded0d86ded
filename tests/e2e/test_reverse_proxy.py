# SPDX-License-Identifier: MIT
"""nginx and Caddy as reverse proxies that terminate TLS, configured as in docs/remote.md."""
import http.client
import os
import re
import ssl
from collections.abc import Callable

import yaml

from lab import ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, Site, certificates, port_open
from test_fronts import replace
from test_join import Joined, add
from test_quic import CADDY


def example(language: str, word: str) -> str:
    block, = (b for b in re.findall(rf"(?s)```{language}\n(.*?)```", read(os.path.join(ROOT, "docs/remote.md"))) if word in b)
    return block


def through(lab: Lab, start_proxy: Callable[[int, int, str], None]) -> None:
    door, port, shop = free_port(), free_port(), Site(lab, "shop")
    conf = yaml.safe_load(example("yaml", "per_address"))
    conf["door"].update(listen=f"127.0.0.1:{door}", addresses=[f"127.0.0.1:{door}"])
    c = lab.coordinator(door=conf["door"], url=f"https://localhost:{port}").start()
    start_proxy(port, door, write(lab.file("quorate.pem"), lab.cli(c, "door", "certificate").stdout))

    def request(path: str) -> http.client.HTTPResponse:
        connection = http.client.HTTPSConnection("localhost", port, timeout=60, context=ssl.create_default_context(cafile=certificates(lab)[0]))
        lab.closers.append(connection.close)
        connection.request("GET", path, headers={"Authorization": "Bearer " + c.api.key})
        response = connection.getresponse()
        equal(response.status, 200, path)
        return response

    check(c.status()["started_at"].encode() in request("/api/v1/status").read(), "the coordinator's status")
    stream = request("/api/v1/stream")
    lab.regions(c, ["tokyo"])
    probe = Joined(lab, "tokyo-1")
    equal(probe.join(add(lab, c, "tokyo-1", "tokyo")).returncode, 0, "the probe joins at the door")
    probe.token()
    probe.start()
    shop.down()
    lab.monitor(c, "shop", "http", shop.url)
    wait_for(lambda: b"alert.opened" in stream.readline(), "the alert on the open event stream", 60)


@needs(seconds=10)
def test_reverse_proxy_nginx(lab: Lab) -> None:
    """The API and the event stream work through nginx, which verifies the door, while a probe connects directly."""
    def start(port: int, door: int, pem: str) -> None:
        _, cert, key = certificates(lab)
        text, live = example("nginx", "proxy_pass"), "/etc/letsencrypt/live/coordinator.example.net"
        for old, new in (("listen 443", f"listen 127.0.0.1:{port}"), (":7443", f":{door}"), ("/etc/nginx/quorate.pem", pem),
                         (f"{live}/fullchain.pem", cert), (f"{live}/privkey.pem", key)):
            text = replace(text, old, new)
        Nginx(lab, "proxy", [text]).start(("127.0.0.1", port))
    through(lab, start)


@needs("netns", "quic", seconds=10)
def test_reverse_proxy_caddy(lab: Lab) -> None:
    """The same through Caddy, with the test's certificate in place of one that Caddy would order."""
    def start(port: int, door: int, pem: str) -> None:
        _, cert, key = certificates(lab)
        text = example("caddyfile", "reverse_proxy")
        for old, new in (("coordinator.example.net {", f"localhost:{port} {{\nbind 127.0.0.1\ntls {cert} {key}"), (":7443", f":{door}"),
                         ("/etc/caddy/quorate.pem", pem)):
            text = replace(text, old, new)
        conf = write(lab.file("Caddyfile"), "{\nadmin off\nauto_https off\n}\n" + text)
        Child(lab, "caddy", [CADDY, "run", "--config", conf], env={"XDG_DATA_HOME": lab.dir, "XDG_CONFIG_HOME": lab.dir}).start()
        wait_for(lambda: port_open("127.0.0.1", port), "Caddy to listen")
    through(lab, start)
