# SPDX-License-Identifier: MIT
"""Gotify and Matrix. Debian packages no server of either, so the server is a strict mock, which Apprise has to be able to use too."""
import http.server
import json
import re
import subprocess
import threading
import urllib.parse
from typing import Any

from kit.commands import said
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Site

Json = dict[str, Any]
GOTIFY_TOKEN, MATRIX_TOKEN, ROOM = "AbCdEf.0123_456", "syt_cXVvcmF0ZQ_0123456789", "!abc:example.test"
SHORT_LIVED_TOKEN = "mat_invented"


class Handler(http.server.BaseHTTPRequestHandler):
    server: "Mock"

    def gotify(self, message: Json) -> tuple[int, Json]:
        types = {"message": str, "title": str, "priority": int, "extras": dict}
        if self.headers["X-Gotify-Key"] != GOTIFY_TOKEN:
            return 401, {"errorCode": 401}
        if not message.get("message") or any(type(value) is not types.get(key) for key, value in message.items()):
            return 400, {"errorCode": 400}
        self.server.pushes.append(message)
        return 200, {"id": len(self.server.pushes), **message}

    def matrix(self, path: list[str], content: Json) -> tuple[int, Json]:
        if path == ["login"]:
            return 200, {"access_token": MATRIX_TOKEN, "user_id": "@quorate:example.test", "home_server": "example.test"}
        if self.headers["Authorization"] not in ("Bearer " + MATRIX_TOKEN, "Bearer " + SHORT_LIVED_TOKEN):
            return 401, {"errcode": "M_UNKNOWN_TOKEN"}
        if path in (["join", ROOM], ["logout"]):
            return 200, {"room_id": ROOM}
        # Apprise 1.2 posts without a transaction id, which homeservers accept beside the specified PUT.
        if path[:1] + path[2:4] != ["rooms", "send", "m.room.message"] or (self.command, len(path)) not in (("PUT", 5), ("POST", 4)):
            return 404, {"errcode": "M_UNRECOGNIZED"}
        if path[1] != ROOM:
            return 403, {"errcode": "M_FORBIDDEN"}
        if len(json.dumps(content)) > 65536 or not all(isinstance(content.get(key), str) for key in ("msgtype", "body")):
            return 400, {"errcode": "M_BAD_JSON"}
        self.server.events.setdefault(self.path, content)
        return (502, {}) if self.server.loses_responses else (200, {"event_id": f"${len(self.server.events)}"})

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        matrix = re.fullmatch("/_matrix/client/(?:r0|v3)/(.*)", self.path)
        status, response = 404, Json()
        if self.headers["Content-Type"] != "application/json":
            status = 400
        elif matrix:
            status, response = self.matrix([urllib.parse.unquote(part) for part in matrix[1].split("/")], body)
        elif (self.command, self.path) == ("POST", "/gotify/message"):
            status, response = self.gotify(body)
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(response).encode())

    do_PUT = do_POST


class Mock(http.server.ThreadingHTTPServer):
    def __init__(self, lab: Lab) -> None:
        super().__init__(("127.0.0.1", free_port()), Handler)
        self.pushes: list[Json] = []
        self.events: dict[str, Json] = {}
        self.loses_responses, self.host = False, f"localhost:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()
        lab.closers.append(self.shutdown)


@needs("apprise")
def test_gotify_matrix_mock(lab: Lab) -> None:
    """Apprise, an independent client, can send to the mock."""
    mock = Mock(lab)
    done = subprocess.run(["apprise", "-v", "--body", "hello", f"gotify://{mock.host}/gotify/{GOTIFY_TOKEN}", f"matrix://quorate:password@{mock.host}/{ROOM}"],
                          env=lab.env, capture_output=True, text=True)
    equal([m["message"] for m in mock.pushes] + [e["body"].strip() for e in mock.events.values()], ["hello"] * 2, f"the messages: {done}")


@needs()
def test_matrix_short_lived_token(lab: Lab) -> None:
    """The test of a channel warns of a token that works now, but expires within minutes."""
    mock, tokens = Mock(lab), {"lasting": MATRIX_TOKEN, "brief": SHORT_LIVED_TOKEN}
    c = lab.coordinator(channels=[{"name": name, "matrix": lab.secret(token), "server_url": f"http://{mock.host}", "room_id": ROOM}
                                  for name, token in tokens.items()]).start()
    equal([name for name in tokens if "expires" in said(lab, c, "channel", "test", name)], ["brief"], "the channels with a warning")


@needs("virtual", "fast")
def test_gotify_matrix_outage(lab: Lab) -> None:
    """An outage reaches both with its link. Matrix posts it once, although its response is lost and the coordinator is killed."""
    mock, shop = Mock(lab), Site(lab)
    room = {"matrix": lab.secret(MATRIX_TOKEN), "server_url": f"http://{mock.host}"}
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [mock.server_port]}, channels=[
        {"name": "room", **room, "room_id": ROOM, "kinds": ["down"]}, {"name": "other", **room, "room_id": "!other", "kinds": ["loss"]}]).start()
    said(lab, c, "secret", "set", "token", given=lab.secret(GOTIFY_TOKEN))
    said(lab, c, "channel", "add", "push", "gotify={secret: token}", f"server_url=http://{mock.host}/gotify/")
    said(lab, c, "channel", "add", "typed", "matrix={secret: token}", f"server_url=http://{mock.host}", f"room_id={ROOM}", "kinds=[loss]")
    check("has not joined the room" in said(lab, c, "channel", "test", "other", code=1), "the error for another room")
    lab.trio(c)
    lab.wait_state(c, lab.monitor(c, "shop @room", "http", shop.url), "up")
    mock.loses_responses = True
    shop.down()
    push = wait_for(lambda: mock.events and mock.pushes, "the messages")[0]
    equal(push["priority"], 8, "the priority")
    check(b"<form" in c.api.get(urllib.parse.urlsplit(push["extras"]["client::notification"]["click"]["url"]).path, key=None).body, "a tap opens the form")
    c.kill()
    mock.loses_responses = False
    c.start()
    wait_for(lambda: (outbox := c.status()["outbox"])["sent"] and not outbox["pending"], "the retry")
    equal(len(mock.events), 1, "the events in the room")
    event, = mock.events.values()
    check("/ack/" in event["body"] and "@room" not in event["body"] and event["m.mentions"] == {}, str(event))
