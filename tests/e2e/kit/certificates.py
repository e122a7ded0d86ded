# SPDX-License-Identifier: MIT
"""Certificates from openssl, and servers that present them."""
import socketserver
import ssl
import subprocess
import threading

from kit.clocks import faketime
from lab import check, wait_for, write

CA = "basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign,cRLSign\n"
P256 = ("ec", "-pkeyopt", "ec_paramgen_curve:prime256v1")


class Bank:
    """Keys and certificates by name, made at any time: NAME.key, NAME.crt."""

    def __init__(self, lab):
        self.lab, self.env = lab, {**lab.env, "LD_PRELOAD": faketime()}
        self.issue("ca", None, CA, days=9000, at="-1000d")
        self.issue("stranger", None, CA, days=9000, at="-1000d")
        self.issue("via", "ca", CA, days=9000, at="-900d")
        self.issue("late", "ca", CA, days=30, at="-90d")

    def path(self, name, end="crt"):
        return self.lab.file(f"{name}.{end}")

    def openssl(self, *argv, at="+0"):
        env = {**self.env, "FAKETIME": at} if at != "+0" else self.lab.env
        done = subprocess.run(["openssl", *argv], env=env, capture_output=True, timeout=20)
        check(done.returncode == 0, f"openssl {argv}: {done.stderr.decode()}")
        return done.stdout

    def issue(self, name, issuer, ext=None, names="DNS:localhost", days=30, at="-1d", key=P256, md="-sha256", more=""):
        ext = ext or f"subjectAltName={names}\nbasicConstraints=CA:FALSE\nextendedKeyUsage=serverAuth\n{more}"
        self.openssl("req", "-newkey", *key, "-nodes", "-keyout", self.path(name, "key"), "-out", self.path(name, "csr"), "-subj", f"/CN={name}")
        by = ["-CA", self.path(issuer), "-CAkey", self.path(issuer, "key"), "-CAcreateserial"] if issuer else ["-signkey", self.path(name, "key")]
        self.openssl("x509", "-req", "-in", self.path(name, "csr"), *by, "-out", self.path(name), "-days", str(days), md,
                     "-extfile", write(self.path(name, "ext"), ext), at=at)
        return name

    def staple(self, name, issuer, status):
        """An OCSP response: STATUS as in openssl's index, V (good) or R (revoked)."""
        serial = self.openssl("x509", "-in", self.path(name), "-noout", "-serial").decode().strip().split("=")[1]
        index = write(self.path(name, "index"), f"{status}\t361122000000Z\t{'200101000000Z' if status == 'R' else ''}\t{serial}\tunknown\t/CN=x\n")
        write(index + ".attr", "unique_subject = no\n")
        ask, answer = self.path(name, "ask"), self.path(name, "ocsp")
        self.openssl("ocsp", "-issuer", self.path(issuer), "-cert", self.path(name), "-reqout", ask, "-no_nonce")
        self.openssl("ocsp", "-index", index, "-rsigner", self.path(issuer), "-rkey", self.path(issuer, "key"), "-CA", self.path(issuer),
                     "-reqin", ask, "-respout", answer, "-ndays", "7")
        return ("-status_file", answer)


class Front(socketserver.ThreadingTCPServer):
    """The proxy of one probe. It responds to the tunnelled request itself, with the certificate that serve() has chosen."""

    daemon_threads = True

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            self.request.recv(4096)
            self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            self.server.checks += 1
            with self.server.context.wrap_socket(self.request, server_side=True) as tls:
                tls.recv(4096)
                tls.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")

    def __init__(self, bank):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.bank, self.checks = bank, 0
        self.serve("new")
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_):
        pass

    def serve(self, name):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.bank.path(name), self.bank.path(name, "key"))
        self.context = context


def wait_checks(fronts: list[Front], n: int) -> None:
    goals = [front.checks + n for front in fronts]
    wait_for(lambda: all(front.checks >= goal for front, goal in zip(fronts, goals)), f"{n} checks of each probe", 60)
