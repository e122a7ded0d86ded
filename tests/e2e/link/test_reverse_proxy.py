# SPDX-License-Identifier: MIT
"""nginx, Caddy, Apache and Traefik as reverse proxies that terminate TLS, configured as in docs/remote.md."""
import os

import yaml

from kit.fronts import LIVE, example, replace, through
from kit.targets import CADDY
from lab import ROOT, Child, Lab, wait_for, write
from needs import needs
from peers import Nginx, certificates, port_open


@needs(seconds=10)
def test_reverse_proxy_nginx(lab: Lab) -> None:
    """The API and the event stream work through nginx, which verifies the door, while a probe connects directly."""
    def start(port: int, door: int, pem: str) -> None:
        _, cert, key = certificates(lab)
        text = example("nginx", "proxy_pass")
        for old, new in (("listen 443", f"listen 127.0.0.1:{port}"), (":7443", f":{door}"), ("/etc/nginx/quorate.pem", pem),
                         (f"{LIVE}/fullchain.pem", cert), (f"{LIVE}/privkey.pem", key)):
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


def plain_example(lab: Lab, language: str, backend: int) -> str:
    _, cert, key = certificates(lab)
    text, listen = example(language, "http://127"), yaml.safe_load(example("yaml", "per_address"))["api"]["listen"]
    for old, new in ((listen, f"127.0.0.1:{backend}"), (f"{LIVE}/fullchain.pem", cert), (f"{LIVE}/privkey.pem", key),
                     ("coordinator.example.net", "localhost")):
        text = replace(text, old, new)
    return text


@needs("netns", "root", "apache", seconds=10)
def test_reverse_proxy_apache(lab: Lab) -> None:
    """The same through Apache, which uses plain HTTP to api.listen."""
    def start(port: int, backend: int, _: str) -> None:
        folder = os.path.join(ROOT, "build/peers-apache")
        modules = "".join(f"LoadModule {name}_module {folder}/root/usr/lib/apache2/modules/mod_{name}.so\n"
                          for name in ("mpm_event", "authz_core", "ssl", "proxy", "proxy_http"))
        conf = write(lab.file("apache.conf"), f"{modules}ServerName localhost\nUser nobody\nGroup nogroup\nPidFile apache.pid\nErrorLog log/apache-error.log\n"
                     f"DefaultRuntimeDir .\nListen 127.0.0.1:{port}\n" + replace(plain_example(lab, "apache", backend), "*:443", f"*:{port}"))
        Child(lab, "apache", [f"{folder}/bin/apache2", "-DFOREGROUND", "-d", lab.dir, "-f", conf]).start()
        wait_for(lambda: port_open("127.0.0.1", port), "Apache to listen")
    through(lab, start, plain=True)


@needs("netns", "traefik", seconds=10)
def test_reverse_proxy_traefik(lab: Lab) -> None:
    """The same through Traefik, which uses plain HTTP to api.listen."""
    def start(port: int, backend: int, _: str) -> None:
        conf = write(lab.file("quorate.toml"), plain_example(lab, "toml", backend))
        traefik = Child(lab, "traefik", [os.path.join(ROOT, "build/traefik/bin/traefik"), f"--entrypoints.web.address=127.0.0.1:{port}",
                                         f"--providers.file.filename={conf}", "--global.checknewversion=false", "--log.level=DEBUG",
                                         "--entrypoints.web.transport.lifecycle.gracetimeout=1s"]).start()
        wait_for(lambda: "Adding route for localhost" in traefik.text(), "Traefik to read its file")
    through(lab, start, plain=True)
