# SPDX-License-Identifier: MIT
"""Events reach a scripted EventBridge. No real one can be had, so this one is written from AWS's documents: "PutEvents" in the EventBridge
API reference, and "Create a signed AWS API request" for Signature Version 4."""
import hashlib
import hmac
import http.server
import json
import threading
from typing import Any

from lab import Lab, check, equal, free_port, wait_for, write
from needs import needs

ID, REGION = "INVENTEDACCESSKEYID", "ap-northeast-1"


def signature(secret: str, day: str, text: str) -> str:
    key = ("AWS4" + secret).encode()
    for part in (day, REGION, "events", "aws4_request", text):
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    return key.hex()


class EventBridge:
    """Takes events whose signature is right. ANSWERS: the error code for each request; None: the event is taken."""

    def __init__(self, lab: Lab, secret: str, answers: list[str | None]) -> None:
        self.port, self.secret, self.answers = free_port(), secret, answers
        self.entries: list[dict[str, Any]] = []
        bridge = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["content-length"]))
                status, answer = bridge.take(self.path, {k.lower(): v for k, v in self.headers.items()}, body)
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

    def is_signed(self, path: str, headers: dict[str, str], body: bytes) -> bool:
        kind, _, fields = headers.get("authorization", "").partition(" ")
        given = dict(field.strip().split("=", 1) for field in fields.split(","))
        stamp, names = headers["x-amz-date"], given["SignedHeaders"].split(";")
        scope = f"{stamp[:8]}/{REGION}/events/aws4_request"
        request = "\n".join(["POST", path, "", *(f"{name}:{' '.join(headers[name].split())}" for name in names), "", ";".join(names),
                             hashlib.sha256(body).hexdigest()])
        text = "\n".join(["AWS4-HMAC-SHA256", stamp, scope, hashlib.sha256(request.encode()).hexdigest()])
        return (kind == "AWS4-HMAC-SHA256" and given["Credential"] == f"{ID}/{scope}" and "host" in names
                and given["Signature"] == signature(self.secret, stamp[:8], text))

    def take(self, path: str, headers: dict[str, str], body: bytes) -> tuple[int, dict[str, Any]]:
        operation = headers.get("x-amz-target")
        if operation not in ("AWSEvents.PutEvents", "AWSEvents.DescribeEventBus") or headers.get("content-type") != "application/x-amz-json-1.1":
            return 400, {"__type": "UnknownOperationException"}
        if not self.is_signed(path, headers, body):
            return 400, {"__type": "InvalidSignatureException"}
        if operation == "AWSEvents.DescribeEventBus":
            refusal = {"default": None, "private": "AccessDeniedException"}.get(json.loads(body)["Name"], "ResourceNotFoundException")
            return (400, {"__type": refusal}) if refusal else (200, {"Name": "default"})
        (entry,) = json.loads(body)["Entries"]
        error = self.answers.pop(0) if self.answers else None
        if error:
            return 200, {"FailedEntryCount": 1, "Entries": [{"ErrorCode": error, "ErrorMessage": "scripted"}]}
        self.entries.append(entry)
        return 200, {"FailedEntryCount": 0, "Entries": [{"EventId": "11710aed-b79e-4468-a20b-bb3c0c3b4860"}]}


@needs()
def test_eventbridge(lab: Lab) -> None:
    """An event with the right signature is taken; one that the answer 200 calls failed is reported; a wrong secret is explained."""
    secret = lab.secret("invented/for+tests/not+a+key")
    bridge = EventBridge(lab, secret, [None, "ThrottlingException"])
    channel = {"name": "aws", "eventbridge": "default", "region": REGION, "access_key": ID, "endpoint": f"http://127.0.0.1:{bridge.port}/",
               "secret_key_file": write(lab.file("secret"), secret + "\n", 0o600)}
    wrong = {**channel, "name": "wrong", "secret_key_file": write(lab.file("wrong"), secret[1:] + "\n", 0o600)}
    c = lab.coordinator(channels=[channel, wrong, *({**channel, "name": bus, "eventbridge": bus} for bus in ("typo", "private"))]).start()
    said = lab.cli(c, "channel", "test", "aws")
    equal(said.returncode, 0, f"a test message: {said.stdout}{said.stderr}")
    (entry,) = wait_for(lambda: bridge.entries, "the event")
    equal((entry["Source"], entry["DetailType"], entry["EventBusName"]), ("quorate", "quorate channel.test", "default"), "the event")
    equal(json.loads(entry["Detail"])["data"], {"tested": "aws"}, "its detail")
    for name, words in (("aws", "ThrottlingException"), ("wrong", "does not accept the access key"), ("typo", "the event bus does not exist")):
        said = lab.cli(c, "channel", "test", name)
        equal(said.returncode, 1, f"the exit status for {name}")
        check(words in said.stdout + said.stderr, f"{name}: {said.stdout}{said.stderr}")
    equal(lab.cli(c, "channel", "test", "private").returncode, 0, "a test with a key that may not describe the bus")
