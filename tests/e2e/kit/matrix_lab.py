# SPDX-License-Identifier: MIT
"""The laboratory of the conformance matrix: host names, addresses that fail in different ways, and a real server for each check type.

A test declares @needs(*NEEDS), makes a World, adds its names and sites, and calls start(). Everything is on the loopback interface of
the test's own network namespace. Every site offers the same services on their usual ports:

    80, 443    nginx with LOCATIONS: pages, redirects, WebSocket (python3-websockets), DNS over HTTPS, RDAP, and on 443 gRPC (etcd)
    50051      gRPC without TLS
    7, 465     a greeting over TCP and UDP (7), and over TLS (465)
    53, 853    unbound, without and with TLS
    123        chronyd
"""
import base64
import concurrent.futures
import contextlib
import datetime
import json
import os
import signal
import socket
import socketserver
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from kit import pki
from kit.browser_socket import BrowserSocket
from kit.checks import plugins
from kit.matrix_dns import Fault, TcpServer, serve, serve_resolver
from kit.matrix_paths import Rule, start_paths
from kit.targets import UPGRADE, WEBSOCKET_LIBRARY, WEBSOCKET_SERVER, etcd
from lab import BUILD, PEERS, ROOT, Child, Failure, Lab, check, wait_for, write
from peers import Network, Nginx, Squid, port_open, run

Json = dict[str, Any]
Item = TypeVar("Item")

NEEDS = ("netns", "root", "peers", "monitoring", "e2e")  # and "chromium" for World.start(browser=True)
PROGRAM = os.path.join(BUILD, "quorate-probe")
ZONE = "lab.test"
PATIENT_S = 30  # the timeout of a check that must not time out
GREETING = "welcome to the shop"
DOMAIN = "example.com"  # the registry knows every domain under com

# The addresses of the default site. All of these but NO_ROUTE are local, and the firewall decides how each behaves.
ALIVE, ALIVE_TOO, ALIVE6 = "10.77.0.1", "10.77.0.2", "fd77::1"
FORBIDDEN = "10.88.0.1"  # alive, but outside of ALLOW
REFUSED, REFUSED6 = "10.77.0.10", "fd77::10"  # responds to pings, and has no open port
UNREACHABLE, UNREACHABLE6 = "10.77.0.11", "fd77::11"  # ICMP: host unreachable
PROHIBITED = "10.77.0.12"  # ICMP: administratively prohibited
SILENT_MANY, SILENT6_MANY = [f"10.77.0.{i}" for i in range(16, 48)], [f"fd77::1:{i}" for i in range(32)]
SILENT, SILENT6 = SILENT_MANY[0], SILENT6_MANY[0]
NO_ROUTE, NO_ROUTE6 = "10.77.255.1", "fd77:0:0:ff::1"
RESOLVERS = ("10.77.0.53", "10.77.0.54")
ALLOW = ["10.77.0.0/16", "fd77::/16"]

FIREWALL = f"""table inet matrix {{
  chain in {{
    type filter hook input priority 0
    ip daddr {SILENT}-{SILENT_MANY[-1]} drop
    ip6 daddr fd77::1:0/112 drop
    icmp type destination-unreachable accept
    icmpv6 type destination-unreachable accept
    tcp flags rst accept
    ip daddr {UNREACHABLE} reject with icmp type host-unreachable
    ip6 daddr {UNREACHABLE6} reject with icmpv6 type addr-unreachable
    ip daddr {PROHIBITED} reject with icmp type admin-prohibited
    ip daddr {REFUSED} udp dport 123 reject
    ip6 daddr {REFUSED6} udp dport 123 reject
  }}
}}
"""

LOCATIONS = """
    location = / { return 200 "<!doctype html><title>Shop</title><p>%(greeting)s</p>"; }
    location = /moved { return 302 /; }
    location = /socket { proxy_pass http://127.0.0.1:8001; %(upgrade)s }
    location = /dns-query { grpc_pass grpc://127.0.0.1:8053; }
    location /grpc.health.v1.Health/ { grpc_pass grpc://127.0.0.1:%(etcd)d; }
    location = /rdap.json { default_type application/json; return 200 '{"version": "1.0", "services": [[["com"], ["$scheme://$host/rdap/"]]]}'; }
    location ~ ^/rdap/domain/(.*) {
      default_type application/rdap+json;
      return 200 '{"objectClassName": "domain", "ldhName": "$1", "events": [{"eventAction": "expiration", "eventDate": "%(expiry)s"}]}';
    }
"""


def bracketed(address: str) -> str:
    return f"[{address}]" if ":" in address else address


def in_parallel(function: Callable[[Item], Iterable[str]], items: Iterable[Item], at_once: int = 12) -> list[str]:
    """Calls FUNCTION for all ITEMS, and returns the problems that it yields or raises as a Failure. Cells mostly wait, so AT_ONCE
    exceeds the number of processors."""
    def problems(item: Item) -> list[str]:
        try:
            return list(function(item))
        except Failure as e:
            return [str(e)]
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        return [problem for found in pool.map(problems, items) for problem in found]


def require_none(problems: Sequence[str]) -> None:
    check(not problems, f"{len(problems)} problems:\n      " + "\n      ".join(problems))


class World:
    """`host` is the name of the default site, and so is every name in ZONE that has no records of its own. `conf` is the probe's
    configuration, which has the proxy "squid" and the program "tcp". `env` makes the probe, curl and openssl trust the CA."""

    def __init__(self, lab: Lab, rules: str = "") -> None:
        """RULES are more lines for the server block of the default site."""
        self.lab, self.network = lab, Network(lab)
        self.files, self.access_log = lab.file("www"), lab.file("access.log")  # the root of all sites, and their log
        for folder in (self.files, lab.file("pki")):
            os.makedirs(folder)
        self.key = pki.Key(lab.file("pki"), "ec")
        self.issuer = pki.Issuer("quorate laboratory CA", pki.Key(lab.file("pki"), "ec", 256))
        self.root = self.issuer.issue(self.issuer.common, self.issuer.key, ca=True, end=3650 * pki.DAY)
        self.ca = write(lab.file("pki", "ca.pem"), pki.pem(self.root))
        self.env = {**lab.env, "SSL_CERT_FILE": self.ca, "CURL_CA_BUNDLE": self.ca}
        self.conf: Json = {"state_dir": lab.dir, "allow": ALLOW, "per_destination": 1000, "per_second": 1000}
        self.program = PROGRAM  # the probe of check()
        self.records = [f"* A {ALIVE}"]  # lines of the zone file
        self.faults: dict[str, Fault] = {}
        self.paths: dict[str, Rule] = {}  # by their far addresses
        self.servers: list[str] = []  # of nginx
        self.streams: list[str] = []
        self.addresses = [ALIVE, ALIVE_TOO, ALIVE6, FORBIDDEN]  # those with servers
        self.good = self.certificate([f"*.{ZONE}", ALIVE, ALIVE6])
        self.host = f"shop.{ZONE}"
        self._sites = [(self.addresses[:], rules, "", self.good, True)]
        self._has_apache = False
        self._results: list[str] = []  # all lines that check() has read
        self._scripts: dict[str, Callable[[socket.socket], None]] = {}

    # ---- before start()
    def name(self, label: str, *addresses: str, fault: Fault | None = None) -> str:
        """A host name with ADDRESSES, in this order. Its resolvers have the FAULT."""
        self.records += [f"{label} {'AAAA' if ':' in address else 'A'} {address}" for address in addresses]
        if fault:
            self.faults[f"{label}.{ZONE}"] = fault
        return f"{label}.{ZONE}"

    def certificate(self, names: Sequence[str] = (f"*.{ZONE}",), key: Any = None, issuer: Any = None, chain: Sequence[bytes] = (),
                    **options: Any) -> tuple[str, str]:
        """The files of a certificate, followed by CHAIN, and of its key. OPTIONS are those of pki.Issuer.issue()."""
        key = key or self.key
        der = (issuer or self.issuer).issue("shop", key, names, **options)
        return self.temporary("".join(map(pki.pem, [der, *chain]))), key.path

    def address(self) -> str:
        """A new local address."""
        self.addresses.append(f"10.77.200.{len(self.addresses)}")
        return self.addresses[-1]

    def path(self, rule: Rule) -> str:
        """A new address of the default site, at the end of a path with RULE."""
        address = f"10.77.98.{len(self.paths) + 1}"
        self.paths[address] = rule
        return address

    def site(self, label: str, rules: str = "", tls: str = "", certificate: tuple[str, str] | None = None, http2: bool = True) -> str:
        """The name of a site with an address of its own. RULES are more lines of its server block, and TLS are ssl_… directives for all its ports."""
        address = self.address()
        self._sites.append(([address], rules, tls, certificate or self.good, http2))
        return self.name(label, address)

    def scripted(self, label: str, respond: Callable[[socket.socket], None]) -> str:
        """The name of a mock, for responses that nginx does not send. RESPOND gets each connection to port 80, and decrypted to 443."""
        address = self.address()
        self._scripts[address] = respond
        self.streams.append(f"server {{ listen {address}:443 ssl; {self._tls(self.good, '')} proxy_pass {address}:80; }}\n")
        return self.name(label, address)

    def apache(self) -> str:
        """The rules of a site that passes /apache/ to Apache, which has Debian's settings for HTTP/2. The test needs "apache"."""
        self._has_apache = True
        return "location /apache/ { proxy_pass http://127.0.0.1:8002/; }"

    def start(self, browser: bool = False) -> "World":
        self._start_network()
        self._start_names()
        self._start_servers()
        self._start_proxy()
        check_tcp = os.path.join(plugins(self.lab, "check_tcp"), "check_tcp")
        self.conf.setdefault("programs", []).append({"name": "tcp", "command": [check_tcp, "-H", "{address}", "-p", "80", "-t", "60"]})
        if browser:
            self.trust_in_chromium()
            self.conf["browser_socket"] = BrowserSocket(self.lab).path
        return self

    # ---- after start()
    def check(self, monitors: Sequence[Json], *words: str, **conf: Any) -> list[Json]:
        """The results of MONITORS, in their order, from one `quorate-probe check`. WORDS are more of its arguments, and CONF
        overrides keys of the probe's configuration. Any thread may call it."""
        named = [{"timeout": "60s" if monitor.get("type") == "browser" else f"{PATIENT_S}s", **monitor, "name": str(i)} for i, monitor in enumerate(monitors)]
        argv = [self.program, "check", "-c", self.temporary(json.dumps({**self.conf, **conf})), "-f", "-", "-o", "ndjson",
                "--concurrency", str(len(named)), *words]
        done = self.execute(argv, json.dumps({"monitors": named}), 300)
        results = {result["name"]: result for result in map(json.loads, done.stdout.splitlines())}
        if len(results) != len(named) or done.returncode not in (0, 1, 2, 3):
            raise Failure(f"{len(results)} results and exit status {done.returncode} for {str(monitors)[:500]}: {done.stderr[-1000:]}")
        self._results += done.stdout.splitlines()
        return [results[monitor["name"]] for monitor in named]

    def invalid_results(self) -> list[str]:
        """What a coordinator would repair or reject in the results so far. The test needs "decoder"."""
        done = self.execute([os.path.join(BUILD, "tests/e2e/decode_results")], "\n".join(self._results))
        check(done.returncode == 0, f"the decoder has failed: {done.stderr[-1000:]}")
        found = (line.split(" ", 1) for line in done.stdout.splitlines())
        return [f"an invalid result: {problem}: {self._results[int(number)][:600]}" for number, problem in found]

    def execute(self, argv: Sequence[str], stdin: str = "", timeout_s: float = 120) -> "subprocess.CompletedProcess[str]":
        try:
            return subprocess.run(argv, input=stdin, env=self.env, capture_output=True, text=True, errors="replace", timeout=timeout_s)
        except subprocess.TimeoutExpired:
            raise Failure(f"{' '.join(argv)[:300]} did not end within {timeout_s:g} s") from None

    def temporary(self, text: str) -> str:
        """The path of a new file with TEXT, which only its owner can read."""
        fd, path = tempfile.mkstemp(dir=self.lab.file("pki"))
        os.close(fd)
        return write(path, text)

    def types(self) -> list[str]:
        """The check types that probes run, from the error message of the program."""
        error = self.execute([PROGRAM, "--check-config", "-c", self.temporary('{"types": ["?"]}')]).stderr
        found = error.partition("one or more of ")[2].strip().split(", ")
        check("http" in found, f"the check types are in {error!r}")
        return found

    # ---- the parts of start()
    def _start_network(self) -> None:
        local = {*self.addresses, REFUSED, REFUSED6, UNREACHABLE, UNREACHABLE6, PROHIBITED, *SILENT_MANY, *SILENT6_MANY, *RESOLVERS}
        commands = [f"address replace {address} dev lo{' nodad' if ':' in address else ''}" for address in sorted(local)]
        # Otherwise the source of a packet would be its destination, and the firewall would also affect the responses.
        commands += [f"route replace local {address} dev lo table local src {ALIVE}" for address in sorted(local) if ":" not in address]
        run("ip", "-batch", self.temporary("\n".join(commands) + "\n"))
        run("nft", "-f", self.temporary(FIREWALL))
        if self.paths:
            start_paths(self.lab, ALIVE, self.paths)
        run("mount", "--bind", write(self.lab.file("resolv.conf"), "".join(f"nameserver {a}\n" for a in RESOLVERS)), "/etc/resolv.conf")
        self.lab.closers.append(lambda: run("umount", "/etc/resolv.conf"))

    def _start_names(self) -> None:
        zone = self.temporary("\n".join([f"$ORIGIN {ZONE}.", "$TTL 0", "@ SOA ns hostmaster 1 3600 600 86400 0", "@ NS ns", *self.records, ""]))
        lines = ["server:", f'directory: "{self.lab.dir}"', 'chroot: ""', 'username: ""', 'pidfile: ""', "use-syslog: no", 'module-config: "iterator"',
                 *(f"interface: {address}" for address in self.addresses), "interface: 127.0.0.1@8053", "https-port: 8053",
                 "http-notls-downstream: yes", "access-control: 0.0.0.0/0 allow", "access-control: ::/0 allow", "rrset-roundrobin: no",
                 "incoming-num-tcp: 100", "outgoing-range: 16", 'local-zone: "." static', f'local-zone: "{ZONE}." transparent',
                 "auth-zone:", f'name: "{ZONE}."', f'zonefile: "{zone}"', "remote-control:", "control-enable: no", ""]
        self._run("unbound", [os.path.join(PEERS, "unbound"), "-d", "-c", self.temporary("\n".join(lines))], 8053)
        for address in RESOLVERS:
            serve_resolver(self.lab, address, ALIVE, self.faults, address == RESOLVERS[0])

    def _start_servers(self) -> None:
        chrony = f"allow\ncmdport 0\nbindcmdaddress /\nlocal stratum 3\npidfile {self.lab.file('chronyd.pid')}\n"
        Child(self.lab, "chronyd", [os.path.join(PEERS, "chronyd"), "-d", "-x", "-U", "-u", "root", "-f", self.temporary(chrony)]).start()
        self._run("websockets", [sys.executable, "-c", WEBSOCKET_SERVER, "8001"], 8001, {"PYTHONPATH": WEBSOCKET_LIBRARY})
        expiry = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=300)
        locations = LOCATIONS % {"greeting": GREETING, "upgrade": UPGRADE, "etcd": etcd(self.lab, "etcd"), "expiry": f"{expiry:%Y-%m-%dT%H:%M:%SZ}"}
        for addresses, rules, tls, certificate, http2 in self._sites:
            def listen(*ports: str) -> str:
                return " ".join(f"listen {bracketed(address)}:{port};" for address in addresses for port in ports)
            crypto, greet = self._tls(certificate, tls), f'return "{GREETING}\\r\\n";'
            self.servers.append(f"server {{ {listen('80', '443 ssl http2' if http2 else '443 ssl', '50051 http2')} {crypto}\n"
                                f"root {self.files}; access_log {self.access_log}; large_client_header_buffers 8 128k; {rules}\n{locations} }}\n")
            self.streams += [f"server {{ {listen('7', '7 udp', '465 ssl')} {crypto} {greet} }}\n",
                             f"server {{ {listen('853 ssl')} {crypto} proxy_pass {ALIVE}:53; }}\n"]
        for address, respond in self._scripts.items():
            self._serve_script(address, respond)
        if self._has_apache:
            self._start_apache()
        self.nginx = Nginx(self.lab, "nginx", self.servers, streams=self.streams).start((ALIVE, 80))
        for monitor in ({"grpc": f"{self.host}:50051"}, {"ntp": self.host}):
            wait_for(lambda: self.check([{**monitor, "timeout": "5s"}])[0]["reason"] == "ok", f"the server of {monitor}", asserts=False)

    def _start_apache(self) -> None:
        folder, root = os.path.join(ROOT, "build/peers-apache"), tempfile.TemporaryDirectory()
        self.lab.closers.append(root.cleanup)
        os.chmod(root.name, 0o755)  # Apache does not serve as root
        os.chmod(write(os.path.join(root.name, "index.html"), f"<!doctype html><p>{GREETING}</p>"), 0o644)
        modules = "".join(f"LoadModule {name}_module {folder}/root/usr/lib/apache2/modules/mod_{name}.so\n" for name in ("mpm_event", "authz_core", "http2"))
        conf = self.temporary(f"{modules}ServerName localhost\nUser nobody\nGroup nogroup\nPidFile apache.pid\nErrorLog log/apache-error.log\n"
                              f"DefaultRuntimeDir .\nListen 127.0.0.1:8002\nDocumentRoot {root.name}\nProtocols h2 h2c http/1.1\n")
        self._run("apache", [f"{folder}/bin/apache2", "-DFOREGROUND", "-d", self.lab.dir, "-f", conf], 8002)

    def _start_proxy(self) -> None:
        """squid serves everybody, except for names that begin with "denied", and needs a password for those that begin with "private"."""
        rules = "acl denied dstdom_regex ^denied\nacl private dstdom_regex ^private\nhttp_access deny denied\nhttp_access allow !private\nhttp_access allow known"
        self.squid = Squid(self.lab, [443], "probe", "password", first=rules).start()
        self.conf.setdefault("proxies", {})["squid"] = f"http://proxy.{ZONE}:{self.squid.port}"

    def trust_in_chromium(self) -> None:
        """Installs the CA as quorate-browser(8) describes it."""
        run("mount", "-t", "tmpfs", "tmpfs", "/etc/chromium")
        self.lab.closers.append(lambda: run("umount", "--lazy", "/etc/chromium"))
        os.makedirs("/etc/chromium/policies/managed")
        write("/etc/chromium/policies/managed/ca.json", json.dumps({"CACertificates": [base64.b64encode(self.root).decode()]}))

    def _run(self, name: str, argv: list[str], port: int, env: Mapping[str, str] | None = None) -> None:
        child = Child(self.lab, name, argv, env=env).start()
        child.ends = (0, -signal.SIGTERM)
        wait_for(lambda: not child.alive() or port_open("127.0.0.1", port), f"{name} to listen", asserts=False)
        if not child.alive():
            raise Failure(f"{name} exited at its start: {child.text()[-2000:]}")

    def _serve_script(self, address: str, respond: Callable[[socket.socket], None]) -> None:
        class Handler(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                with contextlib.suppress(OSError):
                    respond(self.request)
        serve(self.lab, TcpServer((address, 80), Handler))

    @staticmethod
    def _tls(certificate: tuple[str, str], directives: str) -> str:
        protocols = "" if "ssl_protocols" in directives else "ssl_protocols TLSv1.2 TLSv1.3;"
        return f"ssl_certificate {certificate[0]}; ssl_certificate_key {certificate[1]}; {protocols} {directives}"
