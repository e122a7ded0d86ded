# SPDX-License-Identifier: MIT
"""ntfy with its real server. Telegram, Google Chat and Twilio cannot run locally: a mock records the requests, and SDKs judge them."""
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

from lab import ROOT, Child, Coordinator, Lab, check, equal, free_port, patient, wait_for, write
from needs import needs
from peers import Site
from test_receivers import said

NTFY = os.path.join(ROOT, "build/ntfy/bin/ntfy")
PACKAGES = os.path.join(ROOT, "build/providers/node_modules")
ACCOUNT = "AC" + "0123456789abcdef" * 2


def own_channel(lab: Lab, coordinator: Coordinator, secrets: dict[str, str], *keys: str) -> None:
    """Gives the organization `default` the channel `own` with KEYS, and with a secret for each key in SECRETS."""
    for name, value in secrets.items():
        said(lab, coordinator, "secret", "set", name, given=value + "\n")
    said(lab, coordinator, "channel", "add", "own", *(f"{name}={{secret: {name}}}" for name in secrets), *keys)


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


@needs("ntfy", seconds=20)
def test_ntfy(lab: Lab) -> None:
    """The real ntfy accepts a test, an outage with a button, a long Japanese text and a recovery, also from an organization's channel."""
    ntfy, shop = Ntfy(lab), Site(lab)
    usual, long, own = (lab.secret(f"topic-{name}") for name in ("usual", "long", "own"))
    write(lab.file("ntfy.token"), ntfy.token + "\n", 0o600)
    common = {"token_file": lab.file("ntfy.token"), "digest": "0s"}
    coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [ntfy.port]}, channels=[
        {"name": "usual", "ntfy": f"{ntfy.url}/{usual}", **common},
        {"name": "long", "ntfy": f"{ntfy.url}/{long}", "language": "ja", "text": "{{headline}}" + '障害"\\' * 1500, **common},
        {"name": "anonymous", "ntfy": f"{ntfy.url}/{usual}", "kinds": ["loss"]}]).start()
    own_channel(lab, coordinator, {"ntfy": f"{ntfy.url}/{own}", "token": ntfy.token})
    said(lab, coordinator, "channel", "test", "default/own")
    check("This is a test" in ntfy.wait(own, 1)["message"], "the test message")
    refused = said(lab, coordinator, "channel", "test", "anonymous", code=1)
    check("403" in refused and usual not in refused, refused)

    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "店", "http", shop.url), "up")
    shop.down()
    opened, cut = ntfy.wait(usual, 1), ntfy.wait(long, 1)
    equal(opened["priority"], 5, "the priority of an outage")
    check("店" in opened["title"] and "店 has been down" in opened["message"], str(opened))
    button, = opened["actions"]
    equal((button["action"], button["label"]), ("view", "Acknowledge"), "the button")
    with urllib.request.urlopen(button["url"], timeout=patient(10)) as page:
        check("<form" in page.read().decode(), "the button opens the page that acknowledges")
    check("停止" in cut["message"] and cut["message"].endswith("…") and 3000 < len(cut["message"].encode()) <= 4000, cut["message"])
    shop.up()
    closed = ntfy.wait(usual, 2)
    equal((closed["priority"], closed.get("actions")), (2, None), "the priority and the buttons of a recovery")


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


def check_types(lab: Lab, mock: Mock) -> None:
    """TypeScript refuses unknown members and wrong types. The types are Google's own, and grammY's for Telegram, which publishes none."""
    telegram = [r.body for r in mock.got["telegram"]]
    google = [{**{k: v for k, v in r.query.items() if k != "token"}, "requestBody": r.body} for r in mock.got["google"]]  # only webhooks have a token
    write(lab.file("requests.ts"), f"""import type {{ ApiMethods }} from '@grammyjs/types';
        import type {{ chat_v1 }} from '@googleapis/chat';
        export const telegram: Parameters<ApiMethods<never>['sendMessage']>[0][] = {json.dumps(telegram)};
        export const google: chat_v1.Params$Resource$Spaces$Messages$Create[] = {json.dumps(google)};""")
    node(lab, os.path.join(PACKAGES, "typescript/bin/tsc"), "--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "--target", "es2022", "requests.ts")


def twilio_request(lab: Lab, token: str, body: str) -> Request:
    """The request that Twilio's SDK makes for the same message. Its HTTP client only prints it."""
    script = """const [account, token, body] = process.argv.slice(1);
        const httpClient = { request: async (r) => (console.log(JSON.stringify(r)), { statusCode: 201, body: {} }) };
        require('twilio')(account, token, { httpClient }).messages.create({ to: '+819012345678', from: '+815012345678', body });"""
    made = json.loads(node(lab, "-e", script, ACCOUNT, token, body))
    login = base64.b64encode(f"{made['username']}:{made['password']}".encode()).decode()
    return Request(made["uri"].removeprefix("https://api.twilio.com/2010-04-01/"), {}, f"Basic {login}", made["data"])


@needs("providers", "slow", seconds=50)
def test_mobile_requests(lab: Lab) -> None:
    """The requests to Telegram, Google Chat and Twilio for a test, an outage and its recovery are those that the SDKs describe."""
    mock, shop = Mock(lab), Site(lab)
    bot, hook, token = lab.secret("123456:AAH-bot_token"), lab.secret("hook-token"), lab.secret("twilio-token")
    coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [mock.port]}, channels=[
        {"name": "telegram", "telegram": bot, "to": "-1001234567890", "topic": 17, "api_url": f"{mock.url}/telegram", "digest": "0s", "language": "ja"},
        {"name": "google", "google_chat": f"{mock.url}/google/v1/spaces/S/messages?key=K&token={hook}", "digest": "0s"}]).start()
    own_channel(lab, coordinator, {"sms": "+819012345678", "token": token}, 'from="+815012345678"', f"account={ACCOUNT}", f"api_url={mock.url}/twilio", "digest=30s")
    for name in ("telegram", "google", "default/own"):
        said(lab, coordinator, "channel", "test", name)
    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "shop", "http", shop.url), "up")
    shop.down()
    mock.wait(2)
    case = coordinator.alerts(kind="down")[0]["case"]
    shop.up()
    mock.wait(3)

    equal([(r.path, r.body["message_thread_id"], r.body["disable_notification"]) for r in mock.got["telegram"]],
          [(f"bot{bot}/sendMessage", 17, silent) for silent in (False, False, True)], "only the recovery is silent in Telegram")
    check("停止" in mock.got["telegram"][1].body["text"], "Telegram gets Japanese")
    equal([r.body.get("thread") for r in mock.got["google"]], [None, {"threadKey": case}, {"threadKey": case}], "the threads in Google Chat")
    equal(mock.got["google"][1].query, {"key": "K", "token": hook, "messageReplyOption": "REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD"}, "its parameters")
    sms = mock.got["twilio"][1]
    check(sms.body["Body"].startswith("shop is DOWN since") and f"\n{case}\nAcknowledge: " in sms.body["Body"], sms.body["Body"])
    os.symlink(PACKAGES, lab.file("node_modules"))
    equal(sms, twilio_request(lab, token, sms.body["Body"]), "the request for an SMS")
    check_types(lab, mock)
