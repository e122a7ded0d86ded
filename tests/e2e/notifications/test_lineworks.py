# SPDX-License-Identifier: MIT
"""Messages reach a scripted LINE WORKS. No real one can be had, so this one is written from its documents (developers.worksmobile.com,
"Authentication with a Service Account (JWT)" and "Send messages")."""
import http.server
import json
import os
import secrets
import subprocess
import threading
import time
import urllib.parse
from typing import Any

from kit.providers import decode
from lab import Lab, check, equal, free_port, wait_for, write
from needs import needs

ROOM, CLIENT, ACCOUNT = "12345a12-b12c-12d3-e123-f0123456789a", "client01", "abcde.serviceaccount@example"


class LineWorks:
    """Gives a token for an assertion with the right signature, and takes messages with the newest token."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.port = lab, free_port()
        self.url, self.secret = f"http://127.0.0.1:{self.port}", lab.secret(secrets.token_hex(8))
        self.key, self.public = lab.file("works.key"), lab.file("works.pub")
        for argv in (["genrsa", "-out", self.key, "2048"], ["rsa", "-in", self.key, "-pubout", "-out", self.public]):
            subprocess.run(["openssl", *argv], check=True, capture_output=True)
        os.chmod(self.key, 0o600)
        self.tokens: list[str] = []
        self.messages: list[dict[str, Any]] = []
        works = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["content-length"])).decode()
                if self.path == "/oauth2/v2.0/token":
                    status, answer = works.give_token(dict(urllib.parse.parse_qsl(body)))
                else:
                    status, answer = works.take(self.path, self.headers.get("authorization", ""), json.loads(body))
                text = json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("content-length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers.append(self.server.shutdown)

    def is_signed(self, assertion: str) -> bool:
        content, _, signature = assertion.rpartition(".")
        with open(self.lab.file("signature"), "wb") as f:
            f.write(decode(signature))
        done = subprocess.run(["openssl", "dgst", "-sha256", "-verify", self.public, "-signature", self.lab.file("signature")],
                              input=content.encode(), capture_output=True)
        return done.returncode == 0

    def give_token(self, form: dict[str, str]) -> tuple[int, dict[str, Any]]:
        head, claims = (json.loads(decode(part)) for part in form["assertion"].split(".")[:2])
        fine = (head == {"alg": "RS256", "typ": "JWT"} and (claims["iss"], claims["sub"]) == (CLIENT, ACCOUNT)
                and claims["iat"] <= time.time() < claims["exp"] <= claims["iat"] + 3600 and self.is_signed(form["assertion"])
                and form["grant_type"] == "urn:ietf:params:oauth:grant-type:jwt-bearer"
                and (form["client_id"], form["client_secret"], form["scope"]) == (CLIENT, self.secret, "bot"))
        if not fine:
            return 400, {"error": "invalid_grant"}
        self.tokens.append(self.lab.secret(secrets.token_hex(16)))
        return 200, {"access_token": self.tokens[-1], "token_type": "Bearer", "expires_in": "86400", "scope": "bot"}

    def take(self, path: str, authorization: str, message: dict[str, Any]) -> tuple[int, dict[str, Any]]:
        if not self.tokens or authorization != f"Bearer {self.tokens[-1]}":
            return 401, {"code": "UNAUTHORIZED"}
        if path != f"/v1.0/bots/2000001/channels/{ROOM}/messages":
            return 404, {"code": "NOT_FOUND"}
        self.messages.append(message)
        return 201, {}


@needs()
def test_lineworks(lab: Lab) -> None:
    """A token is asked for once, and again when it is not valid any more; a wrong client secret is explained."""
    works = LineWorks(lab)
    channel = {"name": "works", "lineworks": ROOM, "bot": 2000001, "client_id": CLIENT, "service_account": ACCOUNT, "language": "ja",
               "client_secret_file": write(lab.file("client"), works.secret + "\n", 0o600), "private_key_file": works.key,
               "api_url": works.url + "/v1.0", "auth_url": works.url + "/oauth2/v2.0/token"}
    wrong = {**channel, "name": "wrong", "client_secret_file": write(lab.file("wrong"), "wrong\n", 0o600)}
    c = lab.coordinator(channels=[channel, wrong]).start()
    for _ in range(2):
        said = lab.cli(c, "channel", "test", "works")
        equal(said.returncode, 0, f"a test message: {said.stdout}{said.stderr}")
    equal(len(works.tokens), 1, "tokens")
    equal(works.messages, [{"content": {"type": "text", "text": "これはテストです。quorateのアラートはここに届きます"}}] * 2, "the messages")
    works.tokens.append("another")  # so the old one has ended
    said = lab.cli(c, "channel", "test", "works")
    equal(said.returncode, 1, "a test with a token that has ended")
    wait_for(lambda: lab.cli(c, "channel", "test", "works").returncode == 0, "a new token", asserts=False)
    equal(len(works.messages), 3, "the messages")
    said = lab.cli(c, "channel", "test", "wrong")
    check("issued no access token" in said.stdout + said.stderr, f"a wrong secret: {said.stdout}{said.stderr}")
