# SPDX-License-Identifier: MIT
"""OpenID providers for the tests, and the steps of a login.

    provider = Provider(lab)                      # the test declares @needs("browser", "oidc")
    c = provider.coordinator().start()            # takes the options of Lab.coordinator()
    browser.open(c.conf["url"] + "/alerts")
    log_in_with_provider(browser, "alice")        # an operator; the browser is back at /alerts
"""
import base64
import hashlib
import http.server
import json
import os
import secrets
import shutil
import signal
import ssl
import subprocess
import threading
import time
import urllib.parse
from typing import Any

from kit.browser import Browser
from lab import ROOT, Child, Coordinator, Lab, Response, equal, free_port, wait_for, write
from peers import certificates, port_open

CLIENT = "quorate"
GROUPS: list[dict[str, Any]] = [{"group": "sre", "role": "operator"}, {"group": "support", "role": "responder"}]


def account(name: str, *groups: str) -> dict[str, Any]:
    return {"email": f"{name}@example.com", "email_verified": True, "groups": list(groups)}


class Issuer:
    """What both providers have: a host name with a certificate, and one client."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.port = lab, free_port()
        self.url = f"https://localhost:{self.port}"
        self.ca, self.certificate, self.key = certificates(lab)
        self.secret = lab.secret("a+b:c%d/" + secrets.token_hex(8))  # with characters that have to be encoded
        self.secret_file = write(lab.file(f"sign-on-{self.port}.secret"), self.secret + "\n", 0o600)

    def conf(self, **changes: Any) -> dict[str, Any]:
        """The section single_sign_on."""
        return {"issuer": self.url, "client_id": CLIENT, "client_secret_file": self.secret_file, "ca_file": self.ca,
                "scopes": ["email", "groups"], "groups": GROUPS, **changes}


class Node(Child):
    ends = (0, -signal.SIGKILL, -signal.SIGTERM)


class Provider(Issuer):
    """oidc-provider, a certified implementation. Its ID tokens have neither address nor groups, so the userinfo endpoint is needed."""

    def __init__(self, lab: Lab, algorithm: str = "RS256") -> None:
        lab.declares("oidc")
        super().__init__(lab)
        self.accounts = {"alice": account("alice", "sre"), "bob": account("bob", "support"), "stranger": account("stranger", "sales")}
        self.client: dict[str, Any] = {"client_id": CLIENT, "client_secret": self.secret, "id_token_signed_response_alg": algorithm}
        folder = lab.file(f"oidc-{self.port}")
        os.mkdir(folder)
        for name in ("package.json", "provider.js"):
            shutil.copy(os.path.join(ROOT, "tests/e2e/npm/oidc", name), folder)
        os.symlink(os.path.join(ROOT, "build/oidc/node_modules"), os.path.join(folder, "node_modules"))
        self.settings = os.path.join(folder, "settings.json")
        self.node = Node(lab, "oidc-provider", ["node", os.path.join(folder, "provider.js"), self.settings])

    def save(self) -> None:
        """Applies changes of `accounts`."""
        write(self.settings, json.dumps({"issuer": self.url, "port": self.port, "certificate": self.certificate, "key": self.key,
                                         "client": self.client, "accounts": self.accounts}), 0o600)

    def coordinator(self, **options: Any) -> Coordinator:
        """A coordinator that is not started yet. The provider starts with it as its client."""
        c: Coordinator = self.lab.coordinator(single_sign_on=self.conf(), **options)
        self.client["redirect_uris"] = [c.conf["url"] + "/sign-on/back"]
        self.save()
        self.node.start()
        wait_for(lambda: port_open("127.0.0.1", self.port), "the OpenID provider", 60, asserts=False)
        return c


def authenticate(browser: Browser, name: str) -> None:
    """From the dashboard's login page through the form of the provider."""
    browser.click("#sign-on")
    browser.type("input[name=account]", name)
    browser.click("#allow")


def log_in_with_provider(browser: Browser, name: str = "alice") -> None:
    """Begins on any page of the dashboard, and ends on the same page, logged in."""
    address = browser.run("return location.href")
    authenticate(browser, name)
    browser.wait_run("the dashboard after the login", "return location.href === arguments[0] && Boolean(document.querySelector('header nav'))", address)


# ---- the mock

def encode(data: bytes | dict[str, Any]) -> str:
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode().rstrip("=")


def openssl(*argv: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *argv], input=data, capture_output=True, check=True).stdout


def cookies_of(response: Response) -> str:
    """The Cookie header that a browser sends after RESPONSE."""
    return "; ".join(line.partition(";")[0] for line in response.headers.get_all("Set-Cookie", []) if "Max-Age=0;" not in line + ";")


class MockProvider(Issuer):
    """A mock, because a real provider makes no wrong tokens and responses. It checks the client secret and PKCE, and has no login page."""

    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.codes: dict[str, tuple[str, str]] = {}  # the PKCE challenge, and the ID token
        self.requests: list[str] = []
        self.responses: dict[str, tuple[int, Any]] = {}  # by path
        self.discovery: dict[str, Any] = {"issuer": self.url, "authorization_endpoint": self.url + "/auth", "token_endpoint": self.url + "/token",
                                          "jwks_uri": self.url + "/keys", "userinfo_endpoint": self.url + "/me"}
        self.responses["/.well-known/openid-configuration"] = (200, self.discovery)
        self.tokens_pass = threading.Event()  # while it is clear, the token endpoint waits
        self.tokens_pass.set()
        self.rotate()
        self._serve()

    def rotate(self, publish: bool = True) -> None:
        """Signs with a new key from now on."""
        self.kid = secrets.token_hex(4)
        self.signing_key = write(self.lab.file(f"signing-{self.kid}.key"), openssl("genrsa", "2048").decode(), 0o600)
        modulus = bytes.fromhex(openssl("rsa", "-in", self.signing_key, "-noout", "-modulus").decode().strip().partition("=")[2])
        if publish:
            self.responses["/keys"] = (200, {"keys": [{"kty": "RSA", "kid": self.kid, "n": encode(modulus), "e": "AQAB"}]})

    def _redeem(self, authorization: str, body: bytes) -> tuple[int, Any]:
        form = dict(urllib.parse.parse_qsl(body.decode()))
        basic = [urllib.parse.unquote(part) for part in base64.b64decode(authorization.removeprefix("Basic ")).decode().split(":")]
        in_form = "token_endpoint_auth_methods_supported" in self.discovery
        self.tokens_pass.wait(120)
        if ([form.get("client_id"), form.get("client_secret")] if in_form else basic) != [CLIENT, self.secret]:
            return 401, {"error": "invalid_client"}
        challenge, token = self.codes.pop(form["code"], ("", ""))
        if challenge != encode(hashlib.sha256(form["code_verifier"].encode()).digest()):
            return 400, {"error": "invalid_grant"}
        return 200, {"id_token": token, "access_token": self.lab.secret(secrets.token_hex(16)), "token_type": "Bearer"}

    def _serve(self) -> None:
        mock = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                mock.requests.append(self.path)
                sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, value = mock.responses.get(self.path) or (mock._redeem(self.headers.get("Authorization", ""), sent) if sent else (404, {}))
                body = json.dumps(value).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            do_POST = do_GET

            def log_message(self, *_: Any) -> None:
                pass

        class Server(http.server.ThreadingHTTPServer):
            request_queue_size = 32

            def handle_error(self, *_: Any) -> None:
                """The coordinator closes connections that it refuses."""

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.key)
        server = Server(("127.0.0.1", self.port), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.lab.closers += [server.server_close, server.shutdown, self.tokens_pass.set]

    def authorize(self, c: Coordinator, name: str = "alice", page: str = "/", **claims: Any) -> tuple[str, str]:
        """Begins a login: the path to which the browser returns, and its cookies. CLAIMS change the ID token; None removes one."""
        begun = c.api.get("/sign-on?moved=1&next=" + urllib.parse.quote(page, safe=""), key=None)
        equal(begun.status, 303, f"the start of a login: {begun}")
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(begun.headers["Location"]).query))
        claims = {"iss": self.url, "aud": CLIENT, "sub": name, "exp": int(time.time()) + 3600, "nonce": query["nonce"], **account(name, "sre"), **claims}
        signed = encode({"alg": "RS256", "kid": self.kid}) + "." + encode({k: v for k, v in claims.items() if v is not None})
        signature = self.lab.secret(encode(openssl("dgst", "-sha256", "-sign", self.signing_key, data=signed.encode())))
        code = self.lab.secret(secrets.token_hex(16))
        self.codes[code] = (query["code_challenge"], f"{signed}.{signature}")
        return f"/sign-on/back?code={code}&state={query['state']}", cookies_of(begun)

    def log_in(self, c: Coordinator, name: str = "alice", page: str = "/", **claims: Any) -> Response:
        """The response of /sign-on/back."""
        path, cookies = self.authorize(c, name, page, **claims)
        response: Response = c.api.get(path, key=None, headers={"Cookie": cookies})
        return response
