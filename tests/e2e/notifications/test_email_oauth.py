# SPDX-License-Identifier: MIT
"""Mails log in by XOAUTH2 at a real Postfix, whose Dovecot verifies the tokens. The token endpoint is a mock, written from the documents of
Microsoft ("OAuth 2.0 client credentials flow") and Google ("Using OAuth 2.0 for Server to Server Applications"): no real one can be had."""
import http.server
import json
import os
import secrets
import subprocess
import threading
import time
import urllib.parse
from typing import Any

from kit.mail import MailServer
from kit.providers import decode
from lab import Lab, check, equal, free_port, read, wait_for, write
from needs import needs

USER, CLIENT, ACCOUNT = "quorate@example.test", "client01", "quorate@project.iam.example.test"


class Issuer:
    """Issues tokens at /token, and tells Dovecot at /introspect whether one is valid (RFC 7662)."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.port = lab, free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.secret, self.refresh = lab.secret("a+b&" + secrets.token_hex(8)), lab.secret("1//" + secrets.token_hex(8))
        self.key = lab.file("account.key")
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True, capture_output=True)
        os.chmod(self.key, 0o600)
        self.valid: set[str] = set()
        self.grants: list[str] = []
        self.lifetime = 3599
        issuer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["content-length"])).decode()))
                status, body = issuer.issue(form) if self.path == "/token" else (200, {"active": form["token"] in issuer.valid, "email": USER})
                text = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("content-type", "application/json")
                self.send_header("content-length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers.append(server.shutdown)

    def is_genuine(self, assertion: str) -> bool:
        content, _, signature = assertion.rpartition(".")
        claims = json.loads(decode(content.split(".")[1]))
        expected = subprocess.run(["openssl", "dgst", "-sha256", "-sign", self.key], input=content.encode(), capture_output=True).stdout
        return (decode(signature) == expected and claims["iat"] <= time.time() < claims["exp"] <= claims["iat"] + 3600
                and [claims[k] for k in ("iss", "sub", "scope", "aud")] == [ACCOUNT, USER, "https://mail.google.com/", "https://oauth2.googleapis.com/token"])

    def issue(self, form: dict[str, str]) -> tuple[int, dict[str, Any]]:
        client = {"client_id": CLIENT, "client_secret": self.secret}
        if form not in ({"grant_type": "client_credentials", "scope": "https://outlook.office365.com/.default", **client},
                        {"grant_type": "refresh_token", "refresh_token": self.refresh, **client}):
            if form["grant_type"] != "urn:ietf:params:oauth:grant-type:jwt-bearer" or not self.is_genuine(form["assertion"]):
                return 401, {"error": "invalid_client", "error_description": f"no such client: {form}"}
        token = self.lab.secret(secrets.token_hex(1000))  # as long as those of Microsoft
        self.valid.add(token)
        self.grants.append(form["grant_type"].rpartition(":")[2])
        return 200, {"token_type": "Bearer", "expires_in": self.lifetime, "access_token": token}


def common(server: MailServer, issuer: Issuer) -> dict[str, Any]:
    return {"from": USER, "server": f"localhost:{server.ports['starttls']}", "user": USER, "auth_url": issuer.url + "/token"}


@needs("netns", "root", "servers", "slow", seconds=40)
def test_email_oauth(lab: Lab) -> None:
    """Each grant works. A token is reused until it expires soon or is revoked, and a wrong secret is reported without being shown."""
    issuer = Issuer(lab)
    server = MailServer(lab, "plain xoauth2", issuer.url + "/introspect")
    client = {"client_id": CLIENT, "client_secret_file": write(lab.file("client"), issuer.secret + "\n", 0o600)}
    ways = {"microsoft": {"oauth": "microsoft", **client},
            "gmail": {"oauth": "google", "refresh_token_file": write(lab.file("refresh"), issuer.refresh + "\n", 0o600), **client},
            "workspace": {"oauth": "google", "service_account": ACCOUNT, "private_key_file": issuer.key},
            "wrong": {"oauth": "microsoft", "client_id": CLIENT, "client_secret": lab.secret("expired-secret")}}
    c = lab.coordinator(channels=[{"name": name, "email": "ops@example.test", "ca_file": server.ca, **common(server, issuer), **keys}
                                  for name, keys in ways.items()]).start()

    def grants_for(*names: str) -> list[str]:
        issuer.grants.clear()
        for name in names:
            said = lab.cli(c, "channel", "test", name, timeout=60)
            equal(said.returncode, 0, f"{name}: {said.stderr}")
        return issuer.grants

    equal(grants_for(*["microsoft", "gmail", "workspace"] * 2), ["client_credentials", "refresh_token", "jwt-bearer"], "tokens for two rounds")
    issuer.valid.clear()
    issuer.lifetime = 60
    equal(grants_for("microsoft"), ["client_credentials"], "after a revocation")
    equal(grants_for("microsoft"), ["client_credentials"], "when the token expires soon")
    wait_for(lambda: server.logins() == ["XOAUTH2"] * 8 and len(server.mails()) == 8, "all mails", 20)
    said = lab.cli(c, "channel", "test", "wrong")
    check("no OAuth access token: HTTP status 401: invalid_client" in said.stderr and "expired-secret" not in said.stderr, said.stderr)


@needs("netns", "root", "servers", seconds=40)
def test_email_oauth_of_organization(lab: Lab) -> None:
    """An organization logs in with its own secrets, and not with the operator's Kerberos ticket. A test names a rejected address, and the log does not."""
    issuer = Issuer(lab)
    server = MailServer(lab, "plain xoauth2", issuer.url + "/introspect")
    trusting = ["unshare", "-m", "sh", "-c", f'mount --bind {server.ca} /etc/ssl/certs/ca-certificates.crt && exec "$@"', "sh"]
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [issuer.port, server.ports["starttls"]]}, prefix=trusting).start()
    for name, value in (("ops", "ops@example.test"), ("boss", lab.secret("boss@example.test")), ("key", read(issuer.key))):
        c.api.must("PUT", f"/api/v1/secrets/{name}", {"value": value})
    mail = {"email": [{"secret": "ops"}, {"secret": "boss"}], **common(server, issuer)}
    c.api.must("PUT", "/api/v1/receivers/default", {"channels": [
        {**mail, "name": "mail", "oauth": "google", "service_account": ACCOUNT, "private_key": {"secret": "key"}},
        {**mail, "name": "ticket", "auth_url": None, "auth": "gssapi", "password": {"secret": "ops"}}]})
    said = lab.cli(c, "channel", "test", "default/mail")
    equal(said.returncode, 0, said.stderr)
    server.refuse({"boss@example.test": "550 5.1.1 unknown"})
    said = lab.cli(c, "channel", "test", "default/mail")
    check("boss@example.test: rejected (550)" in said.stderr and "boss@" not in c.text(), said.stderr)
    check("gssapi is for channels in coordinator.yml only" in lab.cli(c, "channel", "test", "default/ticket").stderr, "the operator's ticket")
