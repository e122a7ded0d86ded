# SPDX-License-Identifier: MIT
"""Accepted is not delivered. Twilio cannot run locally, so this is a mock, and Twilio's SDK reads its responses and makes the same requests."""
import http.server
import json
import os
import threading
import urllib.parse
from typing import Any

from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Site
from test_mobile_channels import ACCOUNT, PACKAGES, node
from test_receivers import said

REACHED, BLOCKED = "+819012345678", "+12025550101"
MESSAGES = f"/2010-04-01/Accounts/{ACCOUNT}/Messages"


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


def fetch_with_sdk(lab: Lab, twilio: MockTwilio, token: str, index: int) -> Any:
    script = """const [account, token, url, sid] = process.argv.slice(1), client = require('twilio')(account, token);
        client.api.baseUrl = url;
        client.messages(sid).fetch().then((m) => console.log(JSON.stringify([m.status, m.errorCode])));"""
    return json.loads(node(lab, "-e", script, ACCOUNT, token, twilio.url, f"SM{index:032x}"))


@needs("providers", seconds=20)
def test_sms_status(lab: Lab) -> None:
    """A test and an alert are `delivered` only if Twilio says so, and `accepted` by other receivers. A blocked SMS fails the test, and waits."""
    twilio, shop, token = MockTwilio(lab), Site(lab), lab.secret("twilio-token")
    common = {"from": "+815012345678", "account": ACCOUNT, "token": token, "api_url": f"{twilio.url}/2010-04-01"}
    coordinator = lab.coordinator(channels=[
        {"name": "reached", "sms": REACHED, **common}, {"name": "blocked", "sms": BLOCKED, **common},
        {"name": "both", "sms": [REACHED, BLOCKED], **common}, {"name": "hook", "webhook": f"{twilio.url}/hook"}]).start()
    check("was delivered" in said(lab, coordinator, "channel", "test", "reached"), "a confirmed test")
    check("http://" in twilio.texts[0], f"a test has a link, like an alert: {twilio.texts}")
    check("30034" in said(lab, coordinator, "channel", "test", "blocked", code=1), "a blocked test")
    check("not confirmed" in said(lab, coordinator, "channel", "test", "hook"), "an accepted test")
    os.symlink(PACKAGES, lab.file("node_modules"))
    equal([fetch_with_sdk(lab, twilio, token, i) for i in (0, 1)], [["delivered", None], ["undelivered", 30034]], "what the SDK reads")
    equal(twilio.fetches[:2], twilio.fetches[2:], "our status requests and those of the SDK")

    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "shop", "http", shop.url), "up")
    shop.down()
    case = wait_for(lambda: coordinator.alerts(kind="down"), "the alert", 60)[0]["case"]

    def settled() -> dict[str, Any] | None:
        items = {d["channel"]: d for d in coordinator.api.must("GET", f"/api/v1/alerts/{case}/deliveries")["items"] if d["event"] == "alert.opened"}
        return items if len(items) == 4 and all(d["state"] == "delivered" or d["attempts"] for d in items.values()) else None
    deliveries = wait_for(settled, "the first attempts", 60)
    equal({name: (d["state"] == "delivered", d["confirmed"]) for name, d in deliveries.items()},
          {"reached": (True, True), "blocked": (False, False), "both": (True, False), "hook": (True, False)}, "the deliveries")
    equal((deliveries["reached"]["error"], deliveries["both"]["error"]), (None, "[recipients: …5678: delivered, …0101: rejected (30034)]"), "their errors")
    rows = [line.split()[:3] for line in said(lab, coordinator, "alert", "show", case).splitlines()]
    check(["reached", "opened", "delivered"] in rows and ["hook", "opened", "accepted"] in rows, str(rows))
    outbox = coordinator.status()["outbox"]
    equal((outbox["dead"], {c["name"] for c in outbox["channels"] if c["problem"]}), (0, {"blocked", "both"}), "dead letters and failing channels")
