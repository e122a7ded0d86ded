# SPDX-License-Identifier: MIT
"""Certificates of real servers, nginx and openssl s_server: each failing has its reason, and `openssl s_client` agrees."""
import ctypes
import json
import os
import signal
import socket
import subprocess
import threading

from kit.certificates import Bank
from kit.checks import Checks
from lab import Child, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, port_open, server

AIA = "authorityInfoAccess=caIssuers;URI:http://ca.test/via.crt\n"
WEAK = ("-cipher", "DEFAULT@SECLEVEL=0")


class Server(Child):
    """openssl s_server with the certificate NAME, VIA after it."""

    ends = (*Child.ends, -signal.SIGTERM)

    def __init__(self, bank, name, via=(), options=()):
        self.port = free_port()
        chain = write(bank.path(name, "chain"), "".join(open(bank.path(v)).read() for v in via))
        sent = ["-cert_chain", chain] if via else []
        super().__init__(bank.lab, f"s_server-{name}-{self.port}", ["openssl", "s_server", "-accept", f"127.0.0.1:{self.port}", "-www", "-quiet",
                         "-cert", bank.path(name), "-key", bank.path(name, "key"), *sent, *options])
        self.start()
        wait_for(lambda: not self.alive() or port_open("127.0.0.1", self.port), self.name, asserts=False)
        check(self.alive(), f"{self.name}: {self.text()}")


def s_client(bank, port):
    """What openssl says itself: its verify error, or None."""
    done = subprocess.run(["openssl", "s_client", "-connect", f"127.0.0.1:{port}", "-servername", "localhost", "-verify_hostname", "localhost",
                           "-CAfile", bank.path("ca"), "-verify_return_error", "-status"], input=b"", capture_output=True, timeout=10)
    text = done.stdout.decode(errors="replace") + done.stderr.decode(errors="replace")
    return None if done.returncode == 0 and "Verify return code: 0" in text else text


def rows(bank):
    """(certificate, sent after it, options of the server, reason, words of the sentence, whether s_client refuses it)."""
    issue, rsa = bank.issue, ("rsa:1024",)
    return [
        (issue("good", "via"), ["via"], (), "ok", "", False),
        (issue("root-issued", "ca"), [], (), "ok", "", False),
        (issue("rsa", "via", key=("rsa:2048",)), ["via"], (), "ok", "", False),
        (issue("wildcard", "via", names="DNS:*.localhost"), ["via"], (), "tls.wrong_name", "is not for localhost but for: *.localhost", True),
        (issue("other", "via", names="DNS:other.test"), ["via"], (), "tls.wrong_name", "other.test", True),
        (issue("expired", "via", at="-60d"), ["via"], (), "tls.expired", "expired on", True),
        (issue("expired-other", "via", at="-60d", names="DNS:other.test"), ["via"], (), "tls.expired", "; it is not for localhost but for: other.test",
         True),
        (issue("early", "via", at="+2d"), ["via"], (), "tls.not_yet_valid", "is valid from", True),
        (issue("below-late", "late"), ["late"], (), "tls.expired", "leads to CN=late, which expired on", True),
        (issue("own", None), [], (), "tls.self_signed", "is self-signed (CN=own)", True),
        (issue("foreign", "stranger"), [], (), "tls.unknown_issuer", "is issued by CN=stranger", True),
        (issue("foreign-root", "stranger"), ["stranger"], (), "tls.unknown_issuer", "leads to CN=stranger", True),
        (issue("alone", "via", more=AIA), [], (), "tls.incomplete_chain", "is sent without the certificate of its issuer: CN=via", True),
        (issue("alone-silent", "via"), [], (), "tls.unknown_issuer", "is issued by CN=via", True),
        (issue("short-key", "via", key=rsa), ["via"], WEAK, "tls.weak", "has a key of 1024 bits", True),
        (issue("sha1", "via", md="-sha1"), ["via"], WEAK, "tls.weak", "sha1", True),
        (issue("client-only", "via", ext="subjectAltName=DNS:localhost\nextendedKeyUsage=clientAuth\n"), ["via"], (), "tls.untrusted", "purpose", True),
        ("good", ["via"], ("-tls1_1", *WEAK), "tls.old_version", "neither TLS 1.2 nor TLS 1.3", True),
        ("good", ["via"], ("-Verify", "1", "-verify_return_error", "-tls1_2"), "tls.client_certificate", "client certificate", True),
        ("good", ["via"], ("-Verify", "1", "-verify_return_error"), "tls.client_certificate", "(116)", None),  # s_client has hung up before
        ("good", ["via"], ("-tls1_2", "-cipher", "AES128-SHA"), "tls.alert", "handshake failure", True),
        (issue("stapled", "via"), ["via"], bank.staple("stapled", "via", "V"), "ok", "", False),
        (issue("revoked", "via"), ["via"], bank.staple("revoked", "via", "R"), "tls.revoked", "has been revoked", False),  # s_client only shows it
    ]


@needs("slow", seconds=8)
def test_certificates(lab):
    """Reasons of 23 servers, with s_client beside them; facts with and without verification; the chain and the staple in the table."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    for name, via, options, reason, words, refused in rows(bank):
        s = Server(bank, name, via, options)
        url = f"https://localhost:{s.port}/"
        r, = c.result(url, status=0 if reason == "ok" else 2)
        equal(r["reason"], reason, f"reason of {name} {options}: {r}")
        check(words in r["detail"], f"{words!r} is not in {r['detail']!r}")
        if refused is not None:
            equal(s_client(bank, s.port) is not None, refused, f"s_client refuses {name} {options}")
        facts = r.get("certificate", {})
        if reason not in ("tls.old_version", "tls.alert"):
            equal((facts["subject"], facts["sent"], len(facts["chain"])), (f"CN={name}", 1 + len(via), 1 + len(via)), f"facts of {name}")
        if reason.startswith("tls.") and reason not in ("tls.old_version", "tls.alert", "tls.client_certificate"):
            r, = c.result(url, "--no-verify", "--certificate-days-warning", "40", status=1)
            equal((r["reason"], r["severity"]), ("tls.expires_soon", {"certificate": "warning"}), f"{name} without verification")
        if reason == "tls.client_certificate":  # which TLS 1.3 says when the handshake is done
            r, = c.result("tls", f"localhost:{s.port}", status=2)
            equal(r["reason"], reason, f"a tls check of {name} {options}: {r}")
        if name == "stapled":
            equal(r["certificate"]["ocsp"]["status"], "good", "the staple")
            text = c.run(url, status=0).stdout
            for part in ("chain        1: CN=stapled, until", "\n             2: CN=via, until", "revocation   good, said on", "key          EC, 256 bits",
                         "TLS version  TLSv1.3, TLS_"):
                check(part in text, f"{part!r} is not in\n{text}")
        s.stop()


@needs(seconds=2)
def test_certificates_nginx(lab):
    """nginx: the incomplete chain that browsers forgive, and a client certificate that it asks for in HTTP's words."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    bank.issue("site", "via", more=AIA)
    whole = write(lab.file("whole.pem"), open(bank.path("site")).read() + open(bank.path("via")).read())
    ports = [free_port() for _ in range(4)]
    body = 'location / { return 200 "a shop"; }'
    sealed = f"ssl_verify_client optional; ssl_client_certificate {bank.path('ca')}; location / {{ return 503; }}"
    mutual = f"ssl_verify_client on; ssl_client_certificate {bank.path('ca')}; {body}"
    key = bank.path("site", "key")
    Nginx(lab, "nginx", [server(f"127.0.0.1:{ports[0]}", body, (whole, key)), server(f"127.0.0.1:{ports[1]}", body, (bank.path("site"), key)),
                         server(f"127.0.0.1:{ports[2]}", mutual, (whole, key)),
                         server(f"127.0.0.1:{ports[3]}", sealed, (whole, key))]).start(*(("127.0.0.1", p) for p in ports))
    for port, status, reason in ((ports[0], 0, "ok"), (ports[1], 2, "tls.incomplete_chain"), (ports[2], 2, "http.status")):
        r, = c.result(f"https://localhost:{port}/", status=status)
        equal(r["reason"], reason, f"reason: {r}")
    r, = c.result(f"https://localhost:{ports[2]}/", status=2)
    equal(r["status"], 400, "without a client certificate")
    check("; it asked for a client certificate" in r["detail"], f"the detail: {r['detail']}")
    r, = c.result(f"https://localhost:{ports[3]}/", status=2)
    check(r["status"] == 503 and "client certificate" not in r["detail"], f"a status that no certificate explains: {r}")


@needs("slow", seconds=8)
def test_certificates_short_lived(lab):
    """The default thresholds follow the lifetime, stated ones do not, and each begins when fewer days are left; also after a redirect."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")

    def stated(warning, critical):
        return "--certificate-days-warning", str(warning), "--certificate-days-critical", str(critical)

    cases = [  # lifetime in days, age in hours, options, severity, words
        (6, 1, (), None, ""), (6, 96, (), None, ""), (6, 114, (), "warning", "warning below 33.6 hours"),
        (6, 138, (), "critical", "expires in 5 hours"), (6, 143, (), "critical", " minutes"), (1, 16, (), None, ""), (45, 30 * 24, (), None, ""),
        (45, 35 * 24, (), "warning", "below 10.5 days"), (90, 70 * 24, (), "warning", "below 21 days"), (365, 343 * 24, (), None, ""),
        (14, 11 * 24 + 6, (), None, ""), (14, 12 * 24, (), "warning", "below 2.1 days"),
        (30, 24 * 24, (), None, ""), (30, 26 * 24, (), "warning", "below 4.5 days"),
        (6, 1, stated(21, 7), "critical", "below 7 days"), (20, 1, stated(19, 2), None, ""), (20, 25, stated(19, 2), "warning", "18 days")]
    ports = [free_port() for _ in range(len(cases) + 1)]
    files = [(bank.path(bank.issue(f"c{i}", "ca", days=days, at=f"-{hours}h")), bank.path(f"c{i}", "key")) for i, (days, hours, *_) in enumerate(cases)]
    servers = [server(f"127.0.0.1:{port}", "location / { return 200; }", pair) for port, pair in zip(ports, files)]
    servers.append(server(f"127.0.0.1:{ports[-1]}", f"location / {{ return 302 https://localhost:{ports[7]}/; }}", files[0]))
    Nginx(lab, "nginx", servers).start(*(("127.0.0.1", port) for port in ports))
    for port, (days, hours, options, severity, words) in zip(ports, cases):
        for target in ((f"https://localhost:{port}/",), ("tls", f"localhost:{port}")):
            r, = c.result(*target, *options, status=1 if severity else 0)
            equal(r.get("severity", {}).get("certificate"), severity, f"{days} days, {hours} hours old: {r}")
            check(words in r["detail"], f"{words!r} is not in {r['detail']!r}")
    r, = c.result(f"https://localhost:{ports[-1]}/", "--follow", "1", status=1)
    equal(r["certificate"]["subject"], "CN=c7", "a healthy certificate that ends earlier does not hide an overdue one")


@needs("slow", seconds=8)
def test_certificates_of_clients(lab):
    """https, tls and tcp send a client certificate to s_server, in TLS 1.2 and 1.3. A refusal says what is wrong with it, also nginx's."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    bank.issue("site", "ca")

    def identity(name, issuer, *lock, at="-1d"):
        bank.issue(name, issuer, "extendedKeyUsage=clientAuth\n", at=at)
        key = bank.openssl("pkey", "-in", bank.path(name, "key"), *lock).decode()
        path = write(bank.path(name, "both"), open(bank.path(name)).read() + open(bank.path("via")).read() + key)
        os.chmod(path, 0o600)
        return "--client-certificate", "{secret: c}", "--secret", f"c={path}"

    good, old = identity("good", "via"), identity("old", "via", at="-60d")
    refused = ((old, "client certificate expired on"), (identity("early", "via", at="+2d"), "client certificate is not valid before"),
               (identity("strange", "stranger"), "client certificate was sent"))
    locked = identity("locked", "via", "-aes128", "-passout", "pass:word")
    for version in ("-tls1_2", "-tls1_3"):
        s = Server(bank, "site", options=(version, "-Verify", "3", "-verify_return_error", "-CAfile", bank.path("ca")))
        at = f"localhost:{s.port}"
        for target in ((f"https://{at}/",), ("tls", at), ("tcp", at, "--tls")):
            c.result(*target, *good, status=0)
            for options, words in refused:
                r, = c.result(*target, *options, status=2)
                check(words in r["detail"], f"{version} {target}: {words!r} is not in {r}")
        s.stop()
    check("passphrase" in c.run("tls", at, *locked, status=3).stderr, "a key with a passphrase is named")
    check("request.tls" in c.run("tcp", at, *good, status=3).stderr, "a certificate without TLS is refused")
    port = free_port()
    mutual = f"ssl_verify_client on; ssl_verify_depth 3; ssl_client_certificate {bank.path('ca')}; location / {{ return 200; }}"
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", mutual, (bank.path("site"), bank.path("site", "key")))]).start(("127.0.0.1", port))
    c.result(f"https://localhost:{port}/", *good, status=0)
    r, = c.result(f"https://localhost:{port}/", *old, status=2)
    check(r["status"] == 400 and "client certificate expired on" in r["detail"], f"nginx: {r}")


@needs(seconds=5)
def test_certificates_spellings(lab):
    """Issuers, protocols and expressions as other tools write them, and a maximum version that only an old server meets."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    s = Server(bank, bank.issue("site", "ca"), options=("-alpn", "http/1.1"))
    at = f"localhost:{s.port}"
    for issuer, status in (("CN=ca", 0), ("CN = ca", 0), ("/CN=ca", 0), ("CN=via", 2), ("O = Other, CN = ca", 2)):
        c.result("tls", at, "--issuer", issuer, status=status)
    c.result("tls", at, "--alpn", "h2,http/1.1", status=0)
    for regex, status in ((r"200 ok\r\n", 0), (r"200 ok\r$", 0), ("200 ok$", 0), (r"200\r\n", 2)):
        talk = {"tls": True, "dialogue": [{"send": "GET / HTTP/1.0\r\n\r\n"}, {"expect_regex": regex}]}
        file = write(lab.file("talk.yml"), json.dumps({"monitors": [{"name": "talk", "tcp": at, "request": talk}]}))
        c.result("-f", file, status=status)
    s.stop()
    s = Server(bank, "site", options=("-tls1_1", *WEAK))
    c.result("tls", f"localhost:{s.port}", "--tls-version-max", "TLSv1.1", status=0)
    s.stop()


class OldServer:
    """TLS 1.2 by a server that knows nothing of secure renegotiation (RFC 5746), as devices in front of some sites. GnuTLS can be
    told to be one; apt needs its library, so it is there."""

    def __init__(self, certificate, key):
        self.lib, self.credentials = ctypes.CDLL("libgnutls.so.30"), ctypes.c_void_p()
        self.lib.gnutls_certificate_allocate_credentials(ctypes.byref(self.credentials))
        pem = 1
        equal(self.lib.gnutls_certificate_set_x509_key_file(self.credentials, certificate.encode(), key.encode(), pem), 0, "the certificate")
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            try:
                connection = self.listener.accept()[0]
            except OSError:  # closed: the test is over
                return
            with connection:
                self.answer(connection.fileno())

    def answer(self, fd):
        lib, session, server, of_certificates = self.lib, ctypes.c_void_p(), 1, 1
        lib.gnutls_init(ctypes.byref(session), server)
        lib.gnutls_priority_set_direct(session, b"NORMAL:-VERS-TLS1.3:%DISABLE_SAFE_RENEGOTIATION", None)
        lib.gnutls_credentials_set(session, of_certificates, self.credentials)
        lib.gnutls_transport_set_int2(session, fd, fd)
        request, page = ctypes.create_string_buffer(4096), b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"
        if lib.gnutls_handshake(session) == 0 and lib.gnutls_record_recv(session, request, ctypes.c_size_t(4096)) > 0:
            lib.gnutls_record_send(session, page, ctypes.c_size_t(len(page)))
            lib.gnutls_bye(session, 0)
        lib.gnutls_deinit(session)


@needs(seconds=2)
def test_certificates_old_server(lab):
    """A server without secure renegotiation, which browsers open, is up; OpenSSL 3 refuses it unless it is told not to."""
    bank = Bank(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    c.env["SSL_CERT_FILE"] = bank.path("ca")
    bank.issue("old", "ca")
    s = OldServer(bank.path("old"), bank.path("old", "key"))
    check("unsafe legacy renegotiation" in (s_client(bank, s.port) or ""), "s_client accepts it: the server is not old enough")
    for target in ((f"https://localhost:{s.port}/",), ("tls", f"localhost:{s.port}")):
        r, = c.result(*target, status=0)
        equal((r["reason"], r["certificate"]["tls_version"]), ("ok", "TLSv1.2"), f"{target}: {r}")
    s.listener.close()
