# SPDX-License-Identifier: MIT
"""Checks that show who they are: with a client certificate, and with an access token."""
import base64
import http.server
import json
import os
import ssl
import subprocess
import threading
import time
import urllib.parse
from typing import Any

from kit.api import V1
from lab import BUILD, Coordinator, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, certificates, server


def coordinator(lab: Lab, **environment: str) -> Coordinator:
    """With a single probe."""
    c: Coordinator = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    probe = lab.probe(c, "tokyo-1", "tokyo", env=environment or None).start()
    lab.wait_connected(c, probe)
    return c


def finding(c: Coordinator, monitor: str, state: str) -> dict[str, Any]:
    """The only vote, when the monitor has STATE."""
    wait_for(lambda: c.state(monitor) == state, f"{monitor} to be {state}", 30)
    vote: dict[str, Any] = c.explain(monitor)["votes"][0]
    return vote


def client(lab: Lab, name: str, ca: str | None) -> str:
    """A client certificate and its key in one text, signed by CA or by itself."""
    folder = lab.file("tls")
    key, pem, request = (os.path.join(folder, f"{name}.{end}") for end in ("key", "pem", "csr"))
    new = ["openssl", "req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", key, "-subj", f"/CN={name}"]
    if ca:
        subprocess.run([*new, "-out", request], check=True, capture_output=True)
        subprocess.run(["openssl", "x509", "-req", "-in", request, "-CA", ca, "-CAkey", os.path.join(folder, "ca.key"), "-CAcreateserial",
                        "-days", "30", "-out", pem], check=True, capture_output=True)
    else:
        subprocess.run([*new, "-x509", "-days", "30", "-out", pem], check=True, capture_output=True)
    return read(pem) + read(key)


@needs("virtual")
def test_client_certificate(lab: Lab) -> None:
    """nginx demands a client certificate: the one from the secret store is accepted, another one and none are not, and a broken one is refused."""
    ca, certificate, key = certificates(lab)
    port = free_port()
    demand = f"ssl_client_certificate {ca}; ssl_verify_client on; location / {{ return 200 \"hello $ssl_client_s_dn\"; }}"
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", demand, (certificate, key))]).start(("127.0.0.1", port))
    c = coordinator(lab, SSL_CERT_FILE=ca)
    ours, strange = client(lab, "quorate", ca), client(lab, "stranger", None)
    for name, text in (("ours", ours), ("strange", strange), ("half", ours[:ours.index("-----BEGIN PRIVATE")]), ("no-pem", "a password")):
        c.api.must("PUT", f"{V1}/secrets/{name}", {"value": text})

    def monitor(name: str, **request: Any) -> Any:
        return c.api.call("POST", f"{V1}/monitors", {
            "name": name, "http": f"https://localhost:{port}/", "interval": "1s", "timeout": "1s", "quorum": {"seats": 1, "rounds": 0},
            "request": request, "expect": {"status": 200, "certificate_days": {}}})

    for name, words in (("half", "has no private key"), ("no-pem", "has no certificate")):
        refused = monitor(name, client_certificate={"secret": name})
        check(refused.status == 422 and words in str(refused.json), f"{name}: {refused}")
    changed = monitor("shown", client_certificate={"secret": "ours"})
    equal(changed.status, 201, f"{changed}")
    equal(monitor("other", client_certificate={"secret": "strange"}).status, 201, "a certificate of another authority")
    equal(monitor("none").status, 201, "no certificate")
    equal(finding(c, "shown", "up")["status"], 200, "with the certificate")
    for name in ("other", "none"):
        equal(finding(c, name, "down")["status"], 400, f"what nginx answers to {name}")
    refused = c.api.call("PUT", f"{V1}/secrets/ours", {"value": "not PEM any more"})
    check(refused.status == 422 and "shown" in str(refused.json), f"a value with which the monitor could not be checked: {refused}")
    plain = c.api.call("POST", f"{V1}/monitors", {"name": "plain", "http": "http://localhost/", "request": {"client_certificate": {"secret": "ours"}}})
    check(plain.status == 422 and "https://" in str(plain.json), f"{plain}")


class TokenServer:
    """An authorization server, written from RFC 6749, sections 2.3.1, 4.4 and 5; and a service that wants its tokens."""

    def __init__(self, lab: Lab, tls: tuple[str, str]) -> None:
        self.secret, self.lasts_s, self.asked, self.valid = "s3cret/+ 100%:of/it", 3600, 0, set[str]()
        self.nonsense: dict[str, Any] | None = None  # answered instead of a token
        self.in_body, self.wanted = False, {"scope": ["health read"]}
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def answer(self, status: int, body: dict[str, Any]) -> None:
                data = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("content-type", "application/json")
                self.send_header("content-length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            def do_POST(self) -> None:
                form = urllib.parse.parse_qs(self.rfile.read(int(self.headers["content-length"])).decode())
                if owner.in_body:  # a client must not use two methods at once
                    name, secret = form.pop("client_id", [""])[0], form.pop("client_secret", [""])[0] + self.headers.get("authorization", "")
                else:
                    login = base64.b64decode(self.headers["authorization"].removeprefix("Basic ")).decode()
                    name, secret = (urllib.parse.unquote_plus(part) for part in login.split(":"))
                owner.asked += 1
                if owner.nonsense is not None:
                    self.answer(200, owner.nonsense)
                elif (name, secret) != ("quorate", owner.secret):
                    self.answer(401, {"error": "invalid_client", "error_description": "wrong secret"})
                elif form != {"grant_type": ["client_credentials"], **owner.wanted}:
                    self.answer(400, {"error": "invalid_request"})
                else:
                    token = lab.secret(f"token-{owner.asked}-{os.urandom(8).hex()}")
                    owner.valid.add(token)
                    self.answer(200, {"access_token": token, "token_type": "Bearer", "expires_in": owner.lasts_s})

            def do_GET(self) -> None:
                token = (self.headers["authorization"] or "").removeprefix("Bearer ")
                self.answer(200 if token in owner.valid else 401, {"seen": token})

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*tls)
        self.context = context
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)
        self.url = f"https://localhost:{self.server.server_port}"


@needs("virtual")
def test_access_token(lab: Lab) -> None:
    """A check asks for an access token, uses it until it ends or is refused, and never shows it; a wrong secret is named."""
    ca, certificate, key = certificates(lab)
    service = TokenServer(lab, (certificate, key))
    c = coordinator(lab, SSL_CERT_FILE=ca)
    c.api.must("PUT", f"{V1}/secrets/client", {"value": lab.secret(service.secret)})
    auth = {"token_url": f"{service.url}/token", "user": "quorate", "password": {"secret": "client"}, "scope": "health read"}
    c.api.must("POST", f"{V1}/monitors", {
        "name": "orders", "http": f"{service.url}/health", "interval": "1s", "timeout": "1s", "quorum": {"seats": 1, "rounds": 0},
        "alert": {"flapping": {"changes": 0}}, "request": {"auth": auth}, "expect": {"status": 200, "certificate_days": {}}})
    finding(c, "orders", "up")
    seen = len(c.api.items(f"{V1}/monitors/orders/results"))
    wait_for(lambda: len(c.api.items(f"{V1}/monitors/orders/results")) >= seen + 3, "three more checks", 15)
    equal(service.asked, 1, "one token for all checks")
    service.valid.clear()  # as after a restart of that server
    wait_for(lambda: service.asked == 2, "another token", 15)
    finding(c, "orders", "up")
    service.secret, service.valid = "another", set()
    vote = finding(c, "orders", "down")
    wait_for(lambda: "http.token" in [v.get("reason") for v in c.explain("orders")["votes"]], "the reason", 10)
    vote = c.explain("orders")["votes"][0]
    check("status 401, invalid_client: wrong secret" in vote["detail"], vote["detail"])
    check("token-" not in json.dumps(c.api.items(f"{V1}/monitors/orders/results")), "results show a token")
    service.secret = "s3cret/+ 100%:of/it"
    nonsense: list[dict[str, Any]] = [{}, {"access_token": 5}, {"access_token": "two\r\nlines: of it"}, {"access_token": "x" * 100000}]
    for service.nonsense in nonsense:
        asked = service.asked
        wait_for(lambda: service.asked >= asked + 2, "two more questions", 15)  # the answer to the first one was judged
        equal(c.explain("orders")["votes"][0]["reason"], "http.token", f"the reason after {str(service.nonsense)[:60]}")
    service.nonsense = None
    service.lasts_s = 1  # each check needs its own
    finding(c, "orders", "up")
    asked, began = service.asked, time.monotonic()
    wait_for(lambda: service.asked >= asked + 2, "tokens that have ended to be replaced", 15)
    check(time.monotonic() - began > 0.5, "one token for each check")


@needs(seconds=3)
def test_token_options(lab: Lab) -> None:
    """The request for a token has the audience and the resource, and the client's credentials in the body where the server requires that."""
    ca, certificate, key = certificates(lab)
    service = TokenServer(lab, (certificate, key))
    service.in_body, service.wanted = True, {"audience": ["https://api.example.com/?a&b"], "resource": ["urn:shop"]}
    service.context.load_verify_locations(ca)
    service.context.verify_mode = ssl.CERT_REQUIRED  # also for the token
    identity = client(lab, "quorate", ca)

    def run(**auth: str) -> subprocess.CompletedProcess[str]:
        monitor = {"name": "api", "http": f"{service.url}/health", "expect": {"certificate_days": {}},
                   "request": {"client_certificate": identity, "auth": {"user": "quorate", "password": service.secret, **auth}}}
        path = write(lab.file("api.yml"), json.dumps({"monitors": [monitor]}))
        return subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-f", path, "--allow", "127.0.0.0/8"],
                              env={**os.environ, "SSL_CERT_FILE": ca}, capture_output=True, text=True)

    options = {"token_url": f"{service.url}/token", "audience": "https://api.example.com/?a&b", "resource": "urn:shop"}
    done = run(**options, credentials_in="body")
    equal(done.returncode, 0, f"{done}")
    done = run(**options)
    check(done.returncode == 2 and "invalid_client" in done.stdout, f"with the credentials in the header: {done}")
    for name, value in (("audience", "a"), ("resource", "a"), ("credentials_in", "body")):
        done = run(**{name: value})
        check(done.returncode == 3 and f"{name}: needs a token_url" in done.stdout + done.stderr, f"{done}")
