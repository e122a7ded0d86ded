# SPDX-License-Identifier: MIT
"""A small Internet: one namespace for each machine, with the caller's own namespace as the router."""
import functools
import http.server
import json
import os
import signal
import socketserver
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from script import HOSTS, TARGETS, Event

FIRST_OCTET = {"a": 16, "b": 32, "c": 48, "centre": 64}  # each place has a /20 of 198.18.0.0/16
RECEIVER, RECEIVER_URL = "198.18.0.1", "https://hooks.example.com"
SYSTEM_CAS = "/etc/ssl/certs/ca-certificates.crt"
LOSS_PERCENT = 15
# The local openssl.cnf may prefer costly groups such as P-384, which programs written in Go would not follow.
ENV = {"PATH": os.environ["PATH"], "TZ": "UTC", "OPENSSL_CONF": os.devnull}


def run(*words: object, **more: Any) -> str:
    result = subprocess.run([str(w) for w in words], capture_output=True, text=True, **more)
    if result.returncode:
        raise RuntimeError(f"{words}: {result.stdout}{result.stderr}")
    return result.stdout


def wait_for(fact: Callable[[], object], what: str, seconds: int = 120, step: float = 0.5) -> None:
    end = time.monotonic() + seconds
    while not fact():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(step)


def write(path: Path, content: object) -> Path:
    """Anything but a string is written as JSON, which is also YAML."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(content if isinstance(content, str) else json.dumps(content, indent=1))
    return path


def network_of(place: str) -> str:
    return f"198.18.{FIRST_OCTET[place]}.0/20"


class Journal:
    """Everything that the judge reads, as one JSON object a line."""

    def __init__(self, path: Path) -> None:
        self.file, self.lock = open(path, "w", buffering=1), threading.Lock()

    def add(self, what: str, **facts: object) -> None:
        with self.lock:
            self.file.write(json.dumps({"at": round(time.time(), 2), "what": what, **facts}) + "\n")


class Machine:
    def __init__(self, folder: Path, name: str, net: str, resolver: "Machine | None" = None, addresses: int = 1) -> None:
        self.address = net + ".1"
        holder = subprocess.Popen(["unshare", "-n", "-m", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
        assert holder.stdout  # a pipe
        holder.stdout.readline()
        self.enter = ["nsenter", "-n", "-m", "-t", str(holder.pid)]
        run("ip", "-batch", "-", input=f"link add name {name} type veth peer name eth0 netns {holder.pid}\n"
            f"address add {net}.254/24 dev {name}\nlink set dev {name} up\n")
        self.run("ip", "-batch", "-", input="link set lo up\nlink set eth0 up\n"
                 + "".join(f"address add {net}.{n + 1}/24 dev eth0\n" for n in range(addresses)) + f"route add default via {net}.254\n")
        self.run("sysctl", "-w", "net.ipv4.ping_group_range=0 2147483647")
        conf = write(folder / f"{name}.resolv.conf", f"nameserver {(resolver or self).address}\n")
        self.run("mount", "--bind", conf, "/etc/resolv.conf")

    def run(self, *words: object, env: dict[str, str] | None = None, **more: Any) -> str:
        return run(*self.enter, *words, env={**ENV, **(env or {})}, **more)

    def succeeds(self, *words: str) -> bool:
        return subprocess.run([*self.enter, *words], capture_output=True, env=ENV).returncode == 0


class Daemon:
    def __init__(self, machine: Machine, log: Path, *words: object, env: dict[str, str] | None = None) -> None:
        self.words, self.log, self.env = [*machine.enter, *map(str, words)], log, {**ENV, **(env or {})}
        self.start()

    def start(self) -> None:
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=self.env)
        self.wanted = True

    def stop(self, how: int) -> None:
        self.wanted = False
        self.process.send_signal(how)

    def usage(self) -> dict[str, float] | None:
        """None unless it is running."""
        proc = Path(f"/proc/{self.process.pid}")
        try:
            ticks = (proc / "stat").read_text().rpartition(")")[2].split()[11:15]
            status = dict(line.split(":", 1) for line in (proc / "status").read_text().splitlines())
            return {"pid": self.process.pid, "cpu": sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK"), "fds": len(os.listdir(proc / "fd")),
                    "rss": int(status["VmRSS"].split()[0]), "heap": int(status["RssAnon"].split()[0])}
        except (OSError, KeyError):
            return None


class Receiver(http.server.BaseHTTPRequestHandler):
    """Records POST /INBOX/chat as Slack and /INBOX/pager as PagerDuty."""

    def __init__(self, world: "World", *request: Any) -> None:
        self.world = world
        super().__init__(*request)

    def do_POST(self) -> None:
        world, (inbox, channel) = self.world, self.path.split("/")[1:3]
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, response = (202, b'{"status":"success"}') if channel == "pager" else (200, b"ok")
        if any(e.kind == "receiver" for e in world.active):
            status, response = 503, b"unavailable"
        world.journal.add("message", inbox=inbox, channel=channel, accepted=status < 300, body=body)
        self.send_response(status)
        self.send_header("Content-Length", str(len(response)))
        self.end_headers()
        self.wfile.write(response)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class World:
    def __init__(self, folder: Path, journal: Journal, events: list[Event]) -> None:
        self.folder, self.journal, self.serial = folder, journal, 0
        self.active: list[Event] = []
        # Caches would blur the truth about an outage of a name, so such names have a short lifetime.
        self.short_lived = {e.targets[0] for e in events if e.kind in ("nxdomain", "servfail")}
        folder.mkdir()
        run("ip", "-batch", "-", input=f"link set lo up\naddress add {RECEIVER}/32 dev lo\n")
        run("sysctl", "-w", "net.ipv4.ip_forward=1")
        self.make_certificates()
        self.start_name_server("root", "198.18.1", {".": write(folder / "root.zone", ROOT_ZONE)})
        self.start_name_server("auth", "198.18.2", {"example.com": self.write_zone(), "example.org": folder / "missing.zone"})
        self.resolvers: dict[str, Daemon] = {}
        self.residents = {place: [self.start_resolver(place, f"198.18.{octet}")] for place, octet in FIRST_OCTET.items()}
        self.machines = {place: self.add_machine(place) for place in FIRST_OCTET}
        self.web = {host: self.start_web(host) for host in HOSTS}
        self.start_receiver()
        for name in TARGETS:
            wait_for(lambda: self.works(name), name + " does not work", 30)

    def add_machine(self, place: str) -> Machine:
        residents = self.residents[place]
        n = len(residents)
        residents.append(Machine(self.folder, f"{place}-{n}", f"198.18.{FIRST_OCTET[place] + n}", resolver=residents[0]))
        return residents[-1]

    def make_certificates(self) -> None:
        key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        sign = "x509 -req -in site.csr -CA ca.pem -CAkey ca.key -copy_extensions copy"
        for line in (f"req -x509 {key} -keyout ca.key -out ca.pem -days 3650 -subj /CN=Arena",
                     f"req {key} -keyout site.key -out site.csr -subj /CN=example.com -addext subjectAltName=DNS:*.example.com",
                     f"{sign} -days 90 -out good.pem", f"{sign} -days 0 -out expired.pem"):
            run("openssl", *line.split(), cwd=self.folder)
        self.ca = self.folder / "ca.pem"
        run("mount", "--bind", write(self.folder / "bundle.pem", Path(SYSTEM_CAS).read_text() + self.ca.read_text()), SYSTEM_CAS)

    def start_name_server(self, name: str, net: str, zones: dict[str, Path]) -> None:
        base = self.folder / name
        conf = NSD.format(base=base, address=net + ".1") + "".join(f'zone:\n name: "{z}"\n zonefile: "{f}"\n' for z, f in zones.items())
        Daemon(Machine(self.folder, name, net), base.with_suffix(".log"), "nsd", "-d", "-c", write(base.with_suffix(".conf"), conf))

    def write_zone(self) -> Path:
        self.serial += 1
        lines = ["$ORIGIN example.com.", "$TTL 300", f"@ SOA ns hostmaster {self.serial} 3600 600 86400 5", "@ NS ns",
                 "ns A 198.18.2.1", f"hooks A {RECEIVER}"]
        for name, target in TARGETS.items():
            if self.suffers(name, "servfail"):
                lines.append(f"{name} 5 CNAME {name}.example.org.")
            elif not self.suffers(name, "nxdomain"):
                lines.append(f"{name} {5 if name in self.short_lived else 300} A {target.address}")
        return write(self.folder / "auth.zone", "\n".join(lines) + "\n")

    def start_resolver(self, place: str, net: str) -> Machine:
        machine = Machine(self.folder, "dns-" + place, net)
        hints = write(self.folder / f"hints-{place}", ". 86400 NS ns.root.\nns.root. 86400 A 198.18.1.1\n")
        conf = write(self.folder / f"unbound-{place}.conf", UNBOUND.format(address=machine.address, hints=hints))
        self.resolvers[place] = Daemon(machine, conf.with_suffix(".log"), "unbound", "-d", "-c", conf)
        return machine

    def write_web(self, host: int) -> Path:
        sites = "".join(NGINX_SITE.format(t=t, folder=self.folder, certificate="expired" if self.suffers(t.name, "certificate") else "good",
                                          status=503 if self.suffers(t.name, "5xx") else 200) for t in TARGETS.values() if t.host == host)
        return write(self.folder / f"web{host}.conf", NGINX.format(base=self.folder / f"web{host}", sites=sites))

    def start_web(self, host: int) -> Daemon:
        machine = Machine(self.folder, f"web{host}", f"198.19.{host}", addresses=6)
        return Daemon(machine, self.folder / f"web{host}.log", "nginx", "-e", "stderr", "-c", self.write_web(host))

    def start_receiver(self) -> None:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "good.pem", self.folder / "site.key")
        server = socketserver.ThreadingTCPServer((RECEIVER, 443), functools.partial(Receiver, self))
        server.socket.listen(256)
        server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(5,), daemon=True).start()

    def works(self, name: str) -> bool:
        """The witness: curl or ping, over a path that no event disturbs."""
        target, centre = TARGETS[name], self.machines["centre"]
        if target.type == "ping":
            return centre.succeeds("ping", "-n", "-c1", "-W3", target.domain)
        return centre.succeeds("curl", "-fsL", "-m4", "--cacert", str(self.ca), target.locator)

    def suffers(self, name: str, kind: str) -> bool:
        return any(e.kind == kind and name in e.targets for e in self.active)

    def drops(self, event: Event) -> Iterator[str]:
        """The packets that EVENT loses, as expressions of nftables."""
        def between(one: str, other: str) -> list[str]:
            return [f"ip saddr {one} ip daddr {other}", f"ip saddr {other} ip daddr {one}"]

        if event.kind in ("blackhole", "host"):
            yield f"ip daddr {TARGETS[event.targets[0]].address}"
        sites = f"198.19.{event.host}.0/24" if event.host else "198.19.0.0/16"
        for region in event.regions:
            net = network_of(region)
            yield from {"path": between(net, sites), "line": between(net, "!= " + net), "cut": between(net, network_of("centre")),
                        "loss": [f"{way} numgen random mod 100 < {LOSS_PERCENT}" for way in between(net, sites)],
                        "probe-dead": between(self.machines[region].address, "0.0.0.0/0")}.get(event.kind, [])

    def change(self, event: Event, begins: bool) -> None:
        self.active = [e for e in self.active if e is not event] + [event] * begins
        if event.kind in ("5xx", "certificate"):
            host = TARGETS[event.targets[0]].host
            self.write_web(host)
            self.web[host].process.send_signal(signal.SIGHUP)
        elif event.kind in ("nxdomain", "servfail"):
            self.write_zone()
            os.kill(int((self.folder / "auth.pid").read_text()), signal.SIGHUP)
        elif event.kind == "resolver":
            resolver = self.resolvers[event.regions[0]]
            if begins:
                resolver.stop(signal.SIGKILL)
            else:
                resolver.start()
        else:
            refused = [TARGETS[e.targets[0]].address for e in self.active if e.kind in ("refused", "crashloop")]
            run("nft", "-f", "-", input=NFT.format(
                drops="".join(f"{match} drop\n" for e in self.active for match in self.drops(e)),
                resets="".join(f"ip daddr {a} ip protocol tcp reject with tcp reset\n" for a in refused)))


ROOT_ZONE = """$TTL 86400
. SOA ns.root. hostmaster.root. 1 3600 600 86400 900
. NS ns.root.
ns.root. A 198.18.1.1
example.com. NS ns.example.com.
example.org. NS ns.example.org.
ns.example.com. A 198.18.2.1
ns.example.org. A 198.18.2.1
"""
NSD = """server:
 ip-address: {address}
 username: ""
 chroot: ""
 database: ""
 zonesdir: ""
 pidfile: "{base}.pid"
 xfrdfile: "{base}.xfrd"
 xfrdir: "{base.parent}"
 zonelistfile: "{base}.list"
 rrl-ratelimit: 0
remote-control:
 control-enable: no
"""
UNBOUND = """server:
 interface: {address}
 access-control: 198.18.0.0/15 allow
 root-hints: "{hints}"
 module-config: "iterator"
 do-ip6: no
 chroot: ""
 directory: ""
 username: ""
 pidfile: ""
 use-syslog: no
 infra-host-ttl: 10  # or else it shuns the only server of a zone long after a broken line has healed
remote-control:
 control-enable: no
"""
NGINX = """daemon off; pid {base}.pid; error_log stderr;
events {{}}
http {{
 access_log off; ssl_protocols TLSv1.2 TLSv1.3; default_type text/html;
 client_body_temp_path {base}.tmp; proxy_temp_path {base}.tmp; fastcgi_temp_path {base}.tmp; uwsgi_temp_path {base}.tmp; scgi_temp_path {base}.tmp;
 server {{ listen 80; return 301 https://$host/; }}
 server {{ listen 5432; return 200; }}
{sites}}}
"""
NGINX_SITE = """ server {{ listen {t.address}:443 ssl http2; server_name {t.domain}; return {status} "<p>Hello</p>";
  ssl_certificate {folder}/{certificate}.pem; ssl_certificate_key {folder}/site.key; }}
"""
NFT = """table ip arena
delete table ip arena
table ip arena {{
 chain lose {{ type filter hook prerouting priority 0;
{drops} }}
 chain refuse {{ type filter hook forward priority 0;
{resets} }}
}}
"""
