# SPDX-License-Identifier: MIT
"""Faults of TLS and of the path, with Chromium as the judge."""
import contextlib
import os
import select
import socket
import socketserver
import struct
import tempfile

from kit import pki
from kit.current_libraries import current_nginx
from kit.matrix_dns import TcpServer, serve
from kit.matrix_lab import ALIVE, GREETING, NEEDS, PROGRAM, PROHIBITED, REFUSED, SILENT, UNREACHABLE, ZONE, World, in_parallel, require_none
from kit.paths import LARGE, filter_input, probes
from kit.targets import quic_server
from lab import check
from needs import needs
from peers import run, server

SEGMENT_BYTES = 1460
DECODE_ERROR = bytes.fromhex("15030300020232")

# docs/check-types.md states each of these.
UP_ALTHOUGH_CHROMIUM_FAILS = {"only-p521", "only-cbc-sha384"}
DOWN_WITHOUT_ML_KEM = {"only-ml-kem"}
HEALTHY = {"healthy", "tls12", "only-p384", "quic-healthy", "quic-retry", *DOWN_WITHOUT_ML_KEM}


def reset(s):
    s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    s.close()


def hang(s):
    while s.recv(4096):
        pass


def alert(s):
    s.sendall(DECODE_ERROR)
    hang(s)


def close(s):
    s.shutdown(socket.SHUT_WR)
    hang(s)


def serve_balancer(lab, address, reject):
    """A mock of a load balancer that needs the whole ClientHello in the first packet, and otherwise calls REJECT."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            with contextlib.suppress(OSError):
                first = self.request.recv(SEGMENT_BYTES)
                if len(first) < 5 + int.from_bytes(first[3:5]):
                    return reject(self.request)
                with socket.create_connection((ALIVE, 443)) as far:
                    far.sendall(first)
                    other = {far: self.request, self.request: far}
                    while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                        other[ready].sendall(data)
    serve(lab, TcpServer((address, 443), Handler))


def start_sites(lab, world):
    """Returns the label of each site. Those that begin with "quic" are for HTTP/3."""
    pki_folder, rules, servers = lab.file("pki"), [], []
    stranger = pki.Issuer("somebody else", pki.Key(pki_folder, "ec", 256))
    middle = pki.Issuer("intermediate", world.issuer.key)
    wrong_name, tls12 = world.certificate(["other.example"]), "ssl_protocols TLSv1.2;"
    sites = {
        "healthy": {}, "tls12": {"tls": tls12}, "only-p384": {"tls": "ssl_ecdh_curve secp384r1;"},
        "only-p521": {"tls": "ssl_protocols TLSv1.3; ssl_ecdh_curve secp521r1;"},
        "only-cbc-sha384": {"tls": f"{tls12} ssl_ciphers ECDHE-ECDSA-AES256-SHA384;"},
        "only-aria": {"tls": f"{tls12} ssl_ciphers ECDHE-ECDSA-ARIA128-GCM-SHA256;"},
        "tls11": {"tls": "ssl_protocols TLSv1.1; ssl_ciphers DEFAULT:@SECLEVEL=0;"},
        "rejects": {"rules": "ssl_reject_handshake on;"},
        "wants-certificate": {"rules": f"ssl_verify_client on; ssl_client_certificate {world.ca};"},
        "expired": {"certificate": world.certificate(start=-9 * pki.DAY, end=-pki.DAY)}, "early": {"certificate": world.certificate(start=pki.DAY)},
        "wrong-name": {"certificate": wrong_name}, "unknown-issuer": {"certificate": world.certificate(issuer=stranger)},
        "self-signed": {"certificate": world.certificate(issuer=pki.Issuer("shop", world.key))},
        "no-intermediate": {"certificate": world.certificate(issuer=middle)},
        "sha1": {"tls": "ssl_ciphers DEFAULT:@SECLEVEL=0;", "certificate": world.certificate(digest="sha1")},
    }
    for label, options in sites.items():
        world.site(label, **options)
    paths = {"large-lost": f"ip daddr {{}} {LARGE} drop", "large-reset": f"ip daddr {{}} {LARGE} meta l4proto tcp reject with tcp reset",
             "responses-lost": "ip saddr {} meta length > 500 drop", "any-hello-reset": "ip daddr {} meta length > 200 tcp dport 443 reject with tcp reset"}
    for label, rule in paths.items():
        world.site(label)
        rules.append(rule.format(world.addresses[-1]))
    dead = {"refused": REFUSED, "silent": SILENT, "unreachable": UNREACHABLE, "prohibited": PROHIBITED}
    balancers = {"split-reset": reset, "split-hangs": hang, "split-alert": alert, "split-closed": close}
    at = {label: world.address() for label in (*balancers, "not-tls", "only-ml-kem", "quic-healthy", "quic-retry", "quic-closed", "quic-dropped",
                                               "quic-large-lost", "quic-wrong-name", "quic-rejects")}
    for label, address in {**dead, **at}.items():
        world.name(label, address)
    world.start().trust_in_chromium()

    page = f'return 200 "{GREETING}";'
    servers += [server(f"{at['not-tls']}:443", page), server(f"{at['quic-closed']}:443", page, world.good),
                server(f"{at['only-ml-kem']}:443", f"ssl_protocols TLSv1.3; ssl_ecdh_curve X25519MLKEM768; {page}", world.good),
                quic_server(at["quic-retry"], f"quic_retry on; {page}", world.good), quic_server(at["quic-wrong-name"], page, wrong_name),
                quic_server(at["quic-rejects"], "ssl_reject_handshake on;", world.good),
                *(quic_server(at[label], page, world.good) for label in ("quic-healthy", "quic-dropped", "quic-large-lost"))]
    current_nginx(lab, servers).start((at["not-tls"], 443))
    filter_input(*rules, f"ip daddr {at['quic-dropped']} udp dport 443 drop", f"ip daddr {at['quic-large-lost']} meta length > 1200 udp dport 443 drop")
    for label, reject in balancers.items():
        serve_balancer(lab, at[label], reject)
    return [*sites, *paths, *dead, *at]


def loads(lab, world, label):
    host = f"{label}.{ZONE}"
    transport = f"--origin-to-force-quic-on={host}:443" if label.startswith("quic") else "--disable-quic"
    home = tempfile.mkdtemp(dir=lab.dir)
    done = world.execute(["env", f"HOME={home}", f"TMPDIR={home}", "chromium", "--headless", "--no-sandbox", "--disable-gpu", "--no-first-run", "--no-proxy-server",
                          "--disable-background-networking", "--disable-component-update", f"--user-data-dir={home}", transport,
                          "--dump-dom", f"https://{host}/"], timeout_s=400)
    check(done.returncode == 0, f"Chromium has failed for {label}: {done.stderr[-500:]}")
    return GREETING in done.stdout


@needs(*NEEDS, "chromium", "http3", "slow", seconds=200)
def test_chromium_tls(lab):
    """A check is down exactly where Chromium fails, with both sets of libraries, apart from the differences that are listed above."""
    world = World(lab)
    labels, loaded = start_sites(lab, world), {}
    # Chromium waits longest for these, so they begin first.
    labels.sort(key=lambda label: not any(word in label for word in ("silent", "lost", "hangs")))
    problems = in_parallel(lambda label: loaded.update({label: loads(lab, world, label)}) or [], labels, 6)
    problems += [f"Chromium {'loads' if shown else 'does not load'} {label}" for label, shown in loaded.items() if shown != (label in HEALTHY)]
    for libraries, world.program in {**probes(lab), **({"PROBE": os.environ["PROBE"]} if "PROBE" in os.environ else {})}.items():
        is_old = world.program == PROGRAM and " 3.0." in run("openssl", "version")
        chosen = [label for label in labels if not (world.program == PROGRAM and label.startswith("quic"))]
        results = world.check([{"http": f"https://{label}.{ZONE}/", "timeout": "30s" if label in HEALTHY else "10s",
                                "request": {"http_version": "3" if label.startswith("quic") else "auto"}} for label in chosen])
        for label, result in zip(chosen, results):
            differs = label in UP_ALTHOUGH_CHROMIUM_FAILS or (is_old and label in DOWN_WITHOUT_ML_KEM)
            if result["verdict"] != ("up" if loaded.get(label) != differs else "down"):
                problems.append(f"{libraries}, {label}: {result['reason']}: {result.get('detail')}")
    # The mocks and the filters fail for the size alone.
    small = [label for label in labels if label.startswith(("split", "large"))]
    problems += [f"{label} without post_quantum: {result['reason']}" for label, result in zip(small, world.check(
        [{"http": f"https://{label}.{ZONE}/", "request": {"post_quantum": False}} for label in small])) if result["reason"] != "ok"]
    print(f"    {len(labels) - len(HEALTHY)} faults, {len(HEALTHY)} healthy sites")
    require_none(problems)
