# SPDX-License-Identifier: MIT
"""A scripted Twilio. No real one can be had, so this is written from its documents: twilio.com/docs, "Call resource", "TwiML for Voice",
"Gather" and "Webhooks security". It accepts calls, and calls back through the coordinator's door as Twilio does, signature included."""
import base64
import hashlib
import hmac
import http.server
import json
import secrets
import ssl
import threading
import urllib.error
import urllib.parse
import urllib.request
import xml.etree.ElementTree as ET
from collections.abc import Callable

from lab import Lab, free_port

Person = Callable[["Call"], None]


class Call:
    """A call that the coordinator has asked for. A person answers it or not, hears something, and presses keys."""

    def __init__(self, twilio: "Twilio", fields: dict[str, str]) -> None:
        self.twilio, self.fields, self.sid = twilio, fields, "CA" + secrets.token_hex(16)
        self.heard: list[str] = []
        self.documents: list[ET.Element] = []  # the TwiML of each response
        self.action: str | None = None

    def request(self, url: str, status: str, **more: str) -> str:
        """The body of the coordinator's answer."""
        fields = {"CallSid": self.sid, "AccountSid": self.twilio.account, "From": self.fields["From"], "To": self.fields["To"],
                  "CallStatus": status, "ApiVersion": "2010-04-01", "Direction": "outbound-api", **more}
        return self.twilio.post(url, fields)

    def hear(self, answer: str) -> None:
        """Takes TwiML: what is said, and where the next key goes."""
        response = ET.fromstring(answer)
        assert response.tag == "Response", answer
        self.documents.append(response)
        self.heard += [say.text or "" for say in response.iter("Say")]
        gather = response.find("Gather")
        self.action = gather.get("action") if gather is not None else None

    def answer(self, by: str = "human") -> None:
        detected = {"AnsweredBy": by} if "MachineDetection" in self.fields else {}
        self.hear(self.request(self.fields["Url"], "in-progress", **detected))

    def press(self, key: str) -> None:
        assert self.action, f"nothing waits for a key after {self.heard}"
        self.hear(self.request(self.action, "in-progress", Digits=key))

    def end(self, status: str = "completed") -> None:
        """Twilio tells of the end only, since nothing else was asked for."""
        self.request(self.fields["StatusCallback"], status, CallDuration="7")


class Twilio:
    """The API. PEOPLE: what each number does when it is called."""

    def __init__(self, lab: Lab, people: dict[str, Person]) -> None:
        self.people, self.port = people, free_port()
        self.account, self.token = "AC" + secrets.token_hex(16), lab.secret(secrets.token_hex(16))
        self.url = f"http://127.0.0.1:{self.port}/2010-04-01"
        self.context = ssl._create_unverified_context()  # the certificate of the door is its own in most tests
        self.calls: list[Call] = []
        self.problems: list[str] = []
        twilio = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                text = self.rfile.read(int(self.headers["content-length"])).decode()
                status, answer, call = twilio.take(self.path, self.headers.get("authorization", ""), urllib.parse.parse_qs(text, strict_parsing=True))
                body = json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("content-type", "application/json")
                self.send_header("content-length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
                if call:
                    threading.Thread(target=twilio.ring, args=(call,), daemon=True).start()

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        self.server.daemon_threads = True
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers.append(self.server.shutdown)

    def take(self, path: str, authorization: str, form: dict[str, list[str]]) -> tuple[int, dict[str, object], Call | None]:
        login = "Basic " + base64.b64encode(f"{self.account}:{self.token}".encode()).decode()
        if path != f"/2010-04-01/Accounts/{self.account}/Calls.json" or authorization != login:
            return 401, {"code": 20003, "message": "Authenticate", "status": 401}, None
        fields = {name: values[0] for name, values in form.items()}
        if fields["To"] not in self.people:
            return 400, {"code": 21211, "message": "Invalid 'To' Phone Number", "status": 400}, None
        call = Call(self, fields)
        self.calls.append(call)
        return 201, {"sid": call.sid, "status": "queued"}, call

    def ring(self, call: Call) -> None:
        try:
            self.people[call.fields["To"]](call)
        except (AssertionError, OSError, ET.ParseError) as e:
            self.problems.append(f"{call.fields['To']}: {e!r}")

    def post(self, url: str, fields: dict[str, str], signature: str | None = None) -> str:
        """A request through the door."""
        signed = url + "".join(name + fields[name] for name in sorted(fields))
        mac = hmac.new(self.token.encode(), signed.encode(), hashlib.sha1).digest()
        request = urllib.request.Request(url, urllib.parse.urlencode(fields).encode(), {
            "X-Twilio-Signature": signature or base64.b64encode(mac).decode(), "Content-Type": "application/x-www-form-urlencoded"})
        with urllib.request.urlopen(request, timeout=10, context=self.context) as answer:
            text: str = answer.read().decode()
        return text

    def refused(self, url: str, fields: dict[str, str]) -> int:
        """The status that a request with a wrong signature gets."""
        try:
            self.post(url, fields, signature="AAAAAAAAAAAAAAAAAAAAAAAAAAA=")
        except urllib.error.HTTPError as e:
            return e.code
        return 200
