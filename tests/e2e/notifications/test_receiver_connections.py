# SPDX-License-Identifier: MIT
"""The coordinator's connections to receivers: their protocol, and their death without a reset."""
import concurrent.futures
import http.server
import signal
import threading

from lab import PEERS, WAIT_S, Child, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, certificates, port_open, run, server

BUNDLE = "/etc/ssl/certs/ca-certificates.crt"
IDLE = 4


def trusted_certificate(lab: Lab) -> tuple[str, str]:
    ca, cert, key = certificates(lab)
    run("mount", "--bind", ca, BUNDLE)
    lab.closers.append(lambda: run("umount", BUNDLE))
    return cert, key


class Application(http.server.ThreadingHTTPServer):
    """A mock behind the real proxies. It responds to the first TOGETHER requests when all of them have arrived."""

    def __init__(self, lab: Lab, together: int = 1) -> None:
        self.seen: list[str] = []
        seen, all_arrived = self.seen, threading.Event()

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                seen.append(self.headers["X-Client"])
                if len(seen) >= together:
                    all_arrived.set()
                all_arrived.wait(WAIT_S)
                self.send_response_only(204)
                self.send_header("Connection", "close")
                self.end_headers()

        super().__init__(("127.0.0.1", free_port()), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.closers.append(self.shutdown)


def delivers(c: Coordinator, channel: str) -> bool:
    return bool(c.lab.cli(c, "channel", "test", channel).returncode == 0)


@needs("netns", "root", "peers")
def test_dead_connection(lab: Lab) -> None:
    """Four idle connections to nginx die together, which costs one timeout."""
    port, application = free_port(), Application(lab, IDLE)
    proxy = f"keepalive_timeout 10m; location / {{ proxy_set_header X-Client $remote_port; proxy_pass http://127.0.0.1:{application.server_port}; }}"
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port} http2", proxy, trusted_certificate(lab))]).start(("127.0.0.1", port))
    timeouts = {"hasty": "1s", **{f"ops{i}": "1m" for i in range(IDLE)}}
    c = lab.coordinator(channels=[{"name": name, "webhook": f"https://localhost:{port}/", "timeout": t} for name, t in timeouts.items()]).start()

    with concurrent.futures.ThreadPoolExecutor(IDLE) as pool:
        check(all(pool.map(lambda i: delivers(c, f"ops{i}"), range(IDLE))), "the receiver works")
    check(delivers(c, "ops0"), "a message on an idle connection")
    equal(len(set(application.seen)), IDLE, "the connections")
    run("nft", "add table inet dead; add chain inet dead in { type filter hook input priority 0; }; "
        f"add rule inet dead in tcp sport {{ {', '.join(set(application.seen))} }} tcp dport {port} drop")
    check(not delivers(c, "hasty"), "the connections are dead")
    for i in range(IDLE):
        check(delivers(c, f"ops{i}"), "a later message avoids the other dead connections")


# The options of HAProxy's bind; then the version of three messages, and their number of connections.
OFFERS = {"both": ("alpn h2,http/1.1", "1.1", 1), "only-http2": ("alpn h2 proto h2", "2.0", 3), "no-alpn": ("", "1.1", 2)}


@needs("netns", "root", "peers")
def test_receiver_protocols(lab: Lab) -> None:
    """A message goes by HTTP/1.1 unless the server offers only HTTP/2, and arrives once."""
    (cert, key), application = trusted_certificate(lab), Application(lab)
    pem = write(lab.file("haproxy.pem"), read(cert) + read(key), 0o600)
    ports, h2c = {name: free_port() for name in (*OFFERS, "rejects-http1")}, free_port()
    binds = "".join(f" bind 127.0.0.1:{ports[name]} ssl crt {pem} {options}\n" for name, (options, _, _) in OFFERS.items())
    haproxy = Child(lab, "haproxy", [f"{PEERS}/haproxy", "-db", "-f", write(lab.file("haproxy.cfg"), (
        f"global\n maxconn 99\nlisten site\n mode http\n{binds} bind 127.0.0.1:{h2c} proto h2\n"
        f" http-request set-header X-Client %[req.ver]/%cp\n server application 127.0.0.1:{application.server_port}\n"))]).start()
    haproxy.ends = (-signal.SIGTERM,)
    # nginx's stream module ends a handshake without a common protocol with an alert.
    Nginx(lab, "nginx", [], streams=[server(f"127.0.0.1:{ports['rejects-http1']}", f"ssl_alpn h2; proxy_pass 127.0.0.1:{h2c};", (cert, key))]).start()
    wait_for(lambda: all(port_open("127.0.0.1", port) for port in ports.values()), "the servers")
    c = lab.coordinator(channels=[{"name": name, "webhook": f"https://localhost:{port}/"} for name, port in ports.items()]).start()
    for name, (_, version, connections) in {**OFFERS, "rejects-http1": OFFERS["only-http2"]}.items():
        application.seen.clear()
        check(all(delivers(c, name) for _ in range(3)), f"{name} accepts messages")
        equal([client.split("/")[0] for client in application.seen], [version] * 3, f"the requests to {name}")
        equal(len(set(application.seen)), connections, f"the connections to {name}")
