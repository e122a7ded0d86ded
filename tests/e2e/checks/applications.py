# SPDX-License-Identifier: MIT
"""The backend of the applications in tests/e2e/npm/applications. It runs behind nginx, which gets RULES."""
import http.server
import json
import os
import threading
import time
from typing import Any

from lab import ROOT, Lab, read

ADDRESS = ("10.77.0.1", 8080)
RULES = f"location ~ ^/(api|app)/ {{ proxy_pass http://{ADDRESS[0]}:{ADDRESS[1]}; proxy_buffering off; proxy_read_timeout 1h; }}"
SCRIPTS = os.path.join(ROOT, "build/applications/site")
SLOW_S = 5  # longer than the 2 s after which a loaded page counts as settled


def page(script: str, body: str = "") -> str:
    return f"<div id=app>{body}</div><script type=module src=/app/{script}.js></script>"


class Backend(http.server.ThreadingHTTPServer):
    """`requested` has the time of the last request for each path, and `reports` what was posted."""

    def __init__(self, lab: Lab) -> None:
        lab.declares("applications")
        super().__init__(ADDRESS, Handler)
        self.requested: dict[str, float] = {}
        self.reports: list[dict[str, Any]] = []
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.closers.append(self.close)

    def close(self) -> None:
        self.closing.set()
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    server: Backend

    def respond(self, content_type: str, body: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self) -> None:
        self.server.requested[self.path] = time.monotonic()
        if self.path.startswith(("/app/vue_login", "/api/slow")):
            time.sleep(SLOW_S)
        if self.path.startswith("/app/"):
            self.respond("text/javascript", read(os.path.join(SCRIPTS, os.path.basename(self.path))))
        elif self.path == "/api/poll":
            self.server.closing.wait()
        elif self.path == "/api/events":
            self.respond("text/event-stream", "data: hello\n\n")
            self.server.closing.wait()
        elif self.path.startswith("/api/say/"):
            self.respond("text/html", os.path.basename(self.path))
        else:
            self.respond("application/json", json.dumps({"/api/orders": ["tea", "rice", "miso"], "/api/slow-null": None}[self.path]))

    def do_POST(self) -> None:
        headers = {"header." + name.lower(): value for name, value in self.headers.items() if name.lower() != "content-length"}
        self.server.reports.append({**json.loads(self.rfile.read(int(self.headers["Content-Length"]))), **headers})
        self.respond("text/plain", "")

    def log_message(self, format: str, *args: Any) -> None:
        pass
