# SPDX-License-Identifier: MIT
"""Receivers of messages: ntfy and Alertmanager, and mocks of the providers that cannot run here."""
import base64
import http.server
import json
import os
import subprocess
import threading
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, NamedTuple

from lab import PEERS, ROOT, Child, Failure, Lab, equal, free_port, patient, wait_for, write
from peers import Receiver

NTFY = os.path.join(ROOT, "build/ntfy/bin/ntfy")
PACKAGES = os.path.join(ROOT, "build/providers/node_modules")
ACCOUNT = "AC" + "0123456789abcdef" * 2
REACHED, BLOCKED = "+819012345678", "+12025550101"
MESSAGES = f"/2010-04-01/Accounts/{ACCOUNT}/Messages"
RESOLVE_SECONDS = 4  # Alertmanager ends an alert that was not repeated for so long


class Ntfy:
    """A server on which only the owner of `token` may read and write. It has no upstream, so it forwards nothing."""

    def __init__(self, lab: Lab) -> None:
        self.port, conf = free_port(), lab.file("ntfy.yml")
        self.url, self.token = f"http://127.0.0.1:{self.port}", lab.secret("tk_" + "a1" * 14 + "a")
        unused_password = "$2a$10$" + "a" * 53
        write(conf, json.dumps({"listen-http": f"127.0.0.1:{self.port}", "auth-file": lab.file("ntfy.db"), "auth-default-access": "deny-all",
                                "auth-users": [f"oncall:{unused_password}:admin"], "auth-tokens": [f"oncall:{self.token}"],
                                "cache-file": lab.file("ntfy-cache.db"),  # its cache in memory rejects a poll during a write
                                "visitor-request-limit-burst": 10000}))  # the test polls
        server = Child(lab, "ntfy", [NTFY, "serve", "-c", conf])
        server.ends = (*server.ends, -15)
        server.start()
        wait_for(self.responds, "ntfy to listen", 30)

    def responds(self) -> bool:
        try:
            return self.messages("none") == []
        except OSError:
            return False

    def messages(self, topic: str) -> list[dict[str, Any]]:
        request = urllib.request.Request(f"{self.url}/{topic}/json?poll=1", headers={"Authorization": f"Bearer {self.token}"})
        with urllib.request.urlopen(request, timeout=patient(10)) as response:
            return [json.loads(line) for line in response]

    def wait(self, topic: str, count: int) -> dict[str, Any]:
        def arrived() -> list[dict[str, Any]]:
            try:
                return self.messages(topic)[count - 1:]
            except urllib.error.HTTPError as error:
                equal(error.code, 403, "ntfy's status")  # it sometimes refuses a valid token while another request is running
                return []
        message: dict[str, Any] = wait_for(arrived, f"message {count} in ntfy", 60)[0]
        return message


class Request(NamedTuple):
    path: str
    query: dict[str, str]
    authorization: str | None
    body: dict[str, Any]


class Mock:
    """Not a real provider: it accepts and records every request, by the first segment of its path."""

    def __init__(self, lab: Lab) -> None:
        self.got: dict[str, list[Request]] = {"telegram": [], "google": [], "twilio": []}
        got = self.got

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                text, url = self.rfile.read(int(self.headers["content-length"])).decode(), urllib.parse.urlsplit(self.path)
                _, name, path = url.path.split("/", 2)
                body = json.loads(text) if self.headers["content-type"] == "application/json" else dict(urllib.parse.parse_qsl(text))
                got[name].append(Request(path, dict(urllib.parse.parse_qsl(url.query)), self.headers["authorization"], body))
                self.send_response(200)
                self.send_header("content-length", "0")
                self.end_headers()

            def log_message(self, format: str, *args: Any) -> None:
                pass

        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lab.closers.append(server.shutdown)

    def wait(self, count: int) -> None:
        wait_for(lambda: all(len(requests) >= count for requests in self.got.values()), f"{count} requests for each provider", 90)


def node(lab: Lab, *argv: str) -> str:
    done = subprocess.run(["node", *argv], cwd=lab.dir, capture_output=True, text=True, timeout=patient(300))
    equal(done.returncode, 0, f"the exit code of node: {done.stdout}{done.stderr}")
    return done.stdout


class MockTwilio:
    """Queues every message. Its status is then `undelivered` for BLOCKED, as for a sender without A2P 10DLC registration, or `delivered`."""

    def __init__(self, lab: Lab) -> None:
        self.numbers: list[str] = []
        self.texts: list[str] = []
        self.fetches: list[tuple[str, str]] = []  # the path and the credentials
        twilio = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def respond(self, http_status: int, index: int, status: str, error: int | None) -> None:
                body = json.dumps({"sid": f"SM{index:032x}", "status": status, "error_code": error}).encode()
                self.send_response(http_status)
                self.send_header("content-type", "application/json")
                self.send_header("content-length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_POST(self) -> None:
                form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["content-length"])).decode()))
                twilio.numbers.append(form.get("To", ""))
                twilio.texts.append(form.get("Body", ""))
                self.respond(201, len(twilio.numbers) - 1, "queued", None)

            def do_GET(self) -> None:
                twilio.fetches.append((self.path, self.headers["authorization"]))
                index = int(self.path.removeprefix(f"{MESSAGES}/SM").removesuffix(".json"), 16)
                blocked = twilio.numbers[index] == BLOCKED
                self.respond(200, index, "undelivered" if blocked else "delivered", 30034 if blocked else None)

            def log_message(self, format: str, *args: Any) -> None:
                pass

        port = free_port()
        self.url = f"http://127.0.0.1:{port}"
        server = http.server.HTTPServer(("127.0.0.1", port), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lab.closers.append(server.shutdown)


class Alertmanager(Child):
    """Debian's Alertmanager, without a cluster. It reports to RECEIVER as it does to people."""

    def __init__(self, lab: Lab, receiver: Receiver, resolve_seconds: int = RESOLVE_SECONDS) -> None:
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        program = os.path.join(PEERS, "prometheus-alertmanager")
        if not os.path.exists(program):
            raise Failure("build/peers/bin/prometheus-alertmanager is missing: run sh tests/systems/peers.sh")
        conf = write(lab.file("alertmanager.yml"), json.dumps({
            "global": {"resolve_timeout": f"{resolve_seconds}s"},
            "route": {"receiver": "people", "group_by": ["alertname"], "group_wait": "100ms", "group_interval": "200ms"},
            "receivers": [{"name": "people", "webhook_configs": [{"url": receiver.url}]}]}))
        # Debian's program reads its templates from /usr/share only, so these are put there, for it alone
        share = os.path.join(os.path.dirname(PEERS), "root/usr/share")
        templates = f"mount -t overlay overlay -o lowerdir={share}:/usr/share /usr/share && exec \"$@\""
        super().__init__(lab, "alertmanager", [program, f"--config.file={conf}", f"--storage.path={lab.file('alertmanager')}",
                                               f"--web.listen-address=127.0.0.1:{self.port}", "--cluster.listen-address="],
                         prefix=["unshare", "-m", "sh", "-c", templates, "sh"])

    def up(self) -> None:
        self.start()
        wait_for(self.answers, "Alertmanager", 20, asserts=False)

    def answers(self) -> bool:
        try:
            with urllib.request.urlopen(self.url + "/-/ready", timeout=2) as answer:
                return bool(answer.status == 200)
        except OSError:
            return False

    def firing(self) -> list[dict[str, Any]]:
        """The alerts that last for Alertmanager."""
        with urllib.request.urlopen(self.url + "/api/v2/alerts", timeout=5) as answer:
            found: list[dict[str, Any]] = json.load(answer)
        return found


def decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))
