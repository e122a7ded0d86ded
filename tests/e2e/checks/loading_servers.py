# SPDX-License-Identifier: MIT
"""The servers of test_loading.py, with HTTP/2 and compression. Each serves /files/ from the disk, and passes other paths to the application.

Each responds to the paths of EARLY by itself, without reading the body of the request."""
import os
import signal
from typing import NamedTuple

from checks.loading_application import Application, Response, policy
from lab import ROOT, Child, Lab, free_port, read, wait_for, write
from peers import PEERS, Nginx, certificates, port_open, server

HOST = "shop.example.test"
GRPC_PATH = "/grpc.health.v1.Health/Check"
EARLY = {"/early/page": 200, "/early/empty": 204, "/early/moved": 301, "/early/denied": 401, "/early/broken": 503}


class Server(NamedTuple):
    name: str
    ports: dict[str, int]  # by protocol: "http" and "https" are HTTP/1.1, "h2c" and "h2" are HTTP/2
    codings: tuple[str, ...] = ()
    has_files: bool = True


class Site:
    """The content that all servers on ADDRESS share. Each of the methods that return a Server starts it."""

    def __init__(self, lab: Lab, address: str) -> None:
        self.lab, self.address, self.root = lab, address, lab.file("www")
        self.ca, self.cert, self.key = certificates(lab, names=f"DNS:{HOST}")
        self.responses: dict[str, Response] = {}
        self.plain = Application(lab, address, self.responses)
        self.backend = f"{address}:{self.plain.server_port}"
        os.makedirs(self.root + "/files/policy")

    def publish(self, path: str, response: Response) -> None:
        self.responses[path] = response
        if path.startswith("/files/"):
            with open(self.root + path, "wb") as file:
                file.write(response.body)

    def _run(self, child: Child, *ports: int) -> None:
        child.start()
        wait_for(lambda: all(port_open(self.address, port) for port in ports), f"{child.name} to listen", asserts=False)

    def application(self) -> Server:
        """Only without a server in front do its tiny chunks reach the probe unchanged."""
        secure = Application(self.lab, self.address, self.responses, (self.cert, self.key))
        return Server("application", {"http": self.plain.server_port, "https": secure.server_port}, has_files=False)

    def nginx(self) -> Server:
        http, h2c, tls = free_port(), free_port(), free_port()
        backend = f"proxy_pass http://{self.backend};"
        rules = f"""listen {self.address}:{http}; listen {self.address}:{h2c} http2; root {self.root};
            gzip on; gzip_types application/json; gzip_proxied any; ssl_protocols TLSv1.2 TLSv1.3;
            proxy_http_version 1.1; proxy_buffer_size 128k; proxy_buffers 4 128k;
            location /files/ {{ }}
            location /files/policy/ {{ add_header Content-Security-Policy "{policy(3000)}"; }}
            location /live/ {{ {backend} proxy_buffering off; }}
            location {GRPC_PATH} {{ {backend} add_trailer grpc-status 0; }}
            location /early/page {{ return 200 ok; }}
            location /early/empty {{ return 204; access_log {self.lab.file("early.log")}; }}
            location /early/moved {{ return 301 /early/page; }}
            location /early/denied {{ return 401; }}
            location /early/broken {{ return 503; }}
            location / {{ {backend} }}"""
        Nginx(self.lab, "nginx", [server(f"{self.address}:{tls} http2", rules, (self.cert, self.key))]).start((self.address, tls))
        return Server("nginx", {"http": http, "h2c": h2c, "https": tls, "h2": tls}, ("gzip",))

    def apache(self) -> Server:
        http, tls, folder = free_port(), free_port(), os.path.join(ROOT, "build/peers-apache")
        os.chmod(self.lab.dir, 0o711)  # its workers run as nobody
        modules = "".join(f"LoadModule {name}_module {folder}/root/usr/lib/apache2/modules/mod_{name}.so\n"
                          for name in "mpm_event authz_core alias ssl http2 filter deflate brotli proxy proxy_http".split())
        conf = write(self.lab.file("apache.conf"), f"""{modules}
            ServerName {HOST}
            User nobody
            Group nogroup
            PidFile apache.pid
            ErrorLog log/apache-error.log
            DefaultRuntimeDir .
            Listen {self.address}:{http}
            Listen {self.address}:{tls}
            Protocols h2 h2c http/1.1
            DocumentRoot {self.root}
            AddOutputFilterByType BROTLI_COMPRESS;DEFLATE text/html application/json
            Redirect 200 /early/page
            Redirect 204 /early/empty
            Redirect 301 /early/moved /early/page
            Redirect 401 /early/denied
            Redirect 503 /early/broken
            ProxyPass /early/ !
            ProxyPass /files/ !
            ProxyPass / http://{self.backend}/
            <Location /files/>
                ForceType text/html
            </Location>
            <VirtualHost *:{tls}>
                SSLEngine on
                SSLCertificateFile {self.cert}
                SSLCertificateKeyFile {self.key}
            </VirtualHost>\n""")
        self._run(Child(self.lab, "apache", [f"{folder}/bin/apache2", "-DFOREGROUND", "-d", self.lab.dir, "-f", conf]), http, tls)
        return Server("apache", {"http": http, "h2c": http, "https": tls, "h2": tls}, ("gzip", "br"))

    def caddy(self) -> Server:
        http, tls = free_port(), free_port()
        rules = f"bind {self.address}\nencode zstd gzip\nroot * {self.root}\nfile_server\n@dynamic not path /files/*\nreverse_proxy @dynamic {self.backend}\n"
        rules += "respond /early/page ok\nrespond /early/empty 204\nredir /early/moved /early/page 301\nrespond /early/denied 401\nrespond /early/broken 503\n"
        conf = write(self.lab.file("Caddyfile"), "{\nadmin off\nauto_https off\ngrace_period 1s\n}\n"
                     f"http://{HOST}:{http} {{\n{rules}}}\nhttps://{HOST}:{tls} {{\ntls {self.cert} {self.key}\n{rules}}}\n")
        self._run(Child(self.lab, "caddy", [os.path.join(ROOT, "build/peers-quic/bin/caddy"), "run", "--config", conf]), http, tls)
        return Server("caddy", {"http": http, "https": tls, "h2": tls}, ("gzip", "zstd"))

    def haproxy(self) -> Server:
        http, tls = free_port(), free_port()
        pem = write(self.lab.file("haproxy.pem"), read(self.cert) + read(self.key), 0o600)
        conf = write(self.lab.file("haproxy.cfg"), f"""
            global
                maxconn 400
            listen site
                mode http
                timeout connect 1m
                timeout client 1m
                timeout server 1m
                bind {self.address}:{http}
                bind {self.address}:{tls} ssl crt {pem} alpn h2,http/1.1
                compression algo gzip deflate
                compression type text/html application/json
                http-request return status 200 content-type text/plain string ok if {{ path /early/page }}
                http-request return status 204 if {{ path /early/empty }}
                http-request redirect code 301 location /early/page if {{ path /early/moved }}
                http-request return status 401 if {{ path /early/denied }}
                http-request return status 503 if {{ path /early/broken }}
                server application {self.backend}\n""")
        child = Child(self.lab, "haproxy", [os.path.join(PEERS, "haproxy"), "-db", "-f", conf])
        child.ends = (-signal.SIGTERM,)
        self._run(child, http, tls)
        return Server("haproxy", {"http": http, "h2c": http, "https": tls, "h2": tls}, ("gzip", "deflate"), has_files=False)
