# SPDX-License-Identifier: MIT
"""A small shop with a log-in form, sessions, tokens against forged requests, a cart and its total; nginx stands in front of it."""
import html
import http.cookies
import http.server
import json
import secrets
import threading
import urllib.parse
from typing import Any

from lab import Lab, free_port
from peers import Nginx, certificates, server

USER = "monitor"


class Session:
    def __init__(self) -> None:
        self.csrf = secrets.token_hex(8) + '+/&"=<é'  # a page has to escape this, and so does a form
        self.user, self.cart = "", list[dict[str, Any]]()


class Shop:
    """What `broken` names does not work: login, cart, total. `seen` has every request, `told` all that nobody but a visitor may know."""

    def __init__(self, lab: Lab, password: str) -> None:
        self.password, self.sessions = password, dict[str, Session]()
        self.broken, self.seen, self.told = set[str](), list[str](), set[str]()
        shop = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def handle_one(self) -> None:
                length = int(self.headers.get("content-length") or 0)
                status, headers, body = shop.answer(self.command, self.path, dict(self.headers.items()), self.rfile.read(length))
                self.send_response(status)
                for name, value in {"Content-Type": "text/html; charset=utf-8", "Content-Length": str(len(body)), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST = handle_one

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)
        port = free_port()
        _, cert, key = certificates(lab)
        proxy = f"location / {{ proxy_pass http://127.0.0.1:{self.server.server_port}; proxy_set_header X-Connection $connection; }}"
        Nginx(lab, "front", [server(f"127.0.0.1:{port}", proxy, (cert, key))]).start(("127.0.0.1", port))
        self.url = f"https://localhost:{port}"

    def session(self, headers: dict[str, str]) -> Session | None:
        cookies: http.cookies.SimpleCookie[str] = http.cookies.SimpleCookie(headers.get("Cookie", ""))
        return self.sessions.get(cookies["sid"].value) if "sid" in cookies else None

    def begin(self, user: str = "") -> tuple[Session, dict[str, str]]:
        """A new session, and the header that tells it."""
        sid, session = secrets.token_urlsafe(24), Session()
        session.user = user
        self.sessions[sid] = session
        self.told |= {sid, session.csrf[:16]}
        return session, {"Set-Cookie": f"sid={sid}; Path=/; HttpOnly; Secure"}

    def answer(self, method: str, path: str, headers: dict[str, str], body: bytes) -> tuple[int, dict[str, str], bytes]:
        session = self.session(headers)
        self.seen.append(f"{method} {path} {headers.get('X-Connection')}")
        if path == "/login" and method == "GET":
            session, cookie = self.begin()
            return 200, cookie, f'<form method=post><input name="csrf" value="{html.escape(session.csrf)}">'.encode()
        if not session:
            return 403, {}, b"no session"
        if path == "/login":
            form = urllib.parse.parse_qs(body.decode(), keep_blank_values=True, strict_parsing=True)
            if form != {"user": [USER], "password": [self.password], "csrf": [session.csrf]} or "login" in self.broken:
                return 200, {}, b"Wrong user or password"
            return 303, {"Location": "/account", **self.begin(USER)[1]}, b""
        if not session.user:
            return 303, {"Location": "/login"}, b""
        if path == "/account":
            return 200, {"X-Token": session.csrf[:16]}, f"Welcome, {session.user}".encode()
        return self.trade(session, method, path, headers, body)

    def trade(self, session: Session, method: str, path: str, headers: dict[str, str], body: bytes) -> tuple[int, dict[str, str], bytes]:
        said = {"Content-Type": "application/json"}
        if headers.get("X-Token") != session.csrf[:16] and method == "POST":
            return 403, said, b'{"error": "forged"}'
        if path == "/api/cart" and method == "POST" and "cart" not in self.broken:
            session.cart.append(json.loads(body))
            return 201, said, json.dumps({"cart": {"id": 4711, "owner": "Zoë & Co"}, "next": "/api/cart/4711?for=Zo%C3%AB"}).encode()
        if path.startswith("/api/cart/4711?for=Zo%C3%AB") and "total" not in self.broken:
            return 200, said, json.dumps({"total": 19.9 * sum(item["quantity"] for item in session.cart), "items": session.cart}).encode()
        return 500, said, b'{"error": "out of order"}'


def journey(url: str, password: Any) -> dict[str, Any]:
    """Logs in, fills the cart and reads its total, as a monitor."""
    return {
        "name": "checkout", "journey": url + "/login", "expect": {"value": {"json": "/total", "above": {"warning": 1000}}},
        "steps": [
            {"name": "log-in page", "save": [{"name": "csrf", "regex": 'name="csrf" value="([^"]*)"'}]},
            {"name": "log in", "url": "/login", "form": {"user": USER, "password": password, "csrf": "{{csrf}}"},
             "expect": {"body_contains": "Welcome"}, "save": [{"name": "token", "header": "X-Token"}]},
            {"name": "fill the cart", "url": "/api/cart", "headers": {"X-Token": "{{token}}"}, "json": {"article": 17, "quantity": 2, "note": "{{csrf}}"},
             "expect": {"status": 201}, "save": [{"name": "id", "json": "/cart/id"}, {"name": "owner", "json": "/cart/owner"}]},
            {"name": "read the total", "url": "/api/cart/{{id}}?for={{owner}}", "expect": {"json": [{"pointer": "/total", "equals": 39.8}]}},
        ],
    }
