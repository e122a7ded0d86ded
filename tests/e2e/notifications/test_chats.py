# SPDX-License-Identifier: MIT
"""Messages for chats and pagers, which take no other messages than their documents describe."""
import http.server
import json
import re
import threading
import urllib.parse
from collections.abc import Callable
from email.message import Message
from typing import Any

from lab import Lab, equal, free_port, wait_for
from needs import needs
from peers import Site

CARD = "application/vnd.microsoft.card.adaptive"


def units(text: str) -> int:
    """Discord counts characters as JavaScript does."""
    return len(text.encode("utf-16-le")) // 2


def slack(body: dict[str, Any]) -> tuple[int, str]:
    """docs.slack.dev, "Incoming webhooks": a text at the top, of 40,000 characters at most. "Section block": 1 to 3,000 characters."""
    text = body.get("text")
    blocks = [block for part in (body, *body.get("attachments", [])) for block in part["blocks"]]
    if not 0 < len(blocks) <= 50 or not all(0 < units(block["text"]["text"]) <= 3000 for block in blocks):
        return 400, "invalid_blocks"
    return (400, "no_text") if not isinstance(text, str) or not text else (400, "msg_too_long") if len(text) > 40000 else (200, "ok")


def mattermost(body: dict[str, Any]) -> tuple[int, str]:
    """developers.mattermost.com, "Incoming webhooks": a text or attachments."""
    return (200, "ok") if isinstance(body.get("text"), str) and body["text"] else (400, "no text")


def discord(body: dict[str, Any]) -> tuple[int, str]:
    """discord-api-docs, "Execute Webhook": a content of 2,000 characters at most; 204 without a body."""
    text = body.get("content")
    return (204, "") if isinstance(text, str) and 0 < units(text) <= 2000 else (400, '{"content": ["Must be 2000 or fewer in length."]}')


def teams(body: dict[str, Any]) -> tuple[int, str]:
    """learn.microsoft.com, "Incoming webhooks": an adaptive card; the whole message has 28 kB at most."""
    cards = body.get("attachments") or [{}]
    whole = body.get("type") == "message" and all(
        c.get("contentType") == CARD and c["content"]["type"] == "AdaptiveCard" and c["content"]["version"] and c["content"]["body"] for c in cards)
    return (400, "no card") if not whole else (413, "too large") if len(json.dumps(body)) > 28000 else (202, "")


def pagerduty(body: dict[str, Any]) -> tuple[int, str]:
    """developer.pagerduty.com, "Events API v2": an event of an incident, whose summary has 1,024 characters at most."""
    payload = body.get("payload", {})
    fine = len(body["routing_key"]) == 32 and 0 < len(body["dedup_key"]) <= 255 and (
        body["event_action"] in ("acknowledge", "resolve") or body["event_action"] == "trigger" and 0 < len(payload["summary"]) <= 1024
        and payload["source"] and payload["severity"] in ("critical", "error", "warning", "info"))
    return (202, '{"status": "success"}') if fine else (400, '{"status": "invalid event"}')


def line(body: dict[str, Any]) -> tuple[int, str]:
    """developers.line.biz, "Send push message": one to five messages, each of 5,000 characters at most."""
    messages = body["messages"]
    fine = body["to"] and 1 <= len(messages) <= 5 and all(m["type"] == "text" and 0 < units(m["text"]) <= 5000 for m in messages)
    return (200, "{}") if fine else (400, '{"message": "The request body has errors"}')


def json_of(judge: Callable[[dict[str, Any]], tuple[int, str]]) -> "Judge":
    return lambda headers, text: judge(json.loads(text)) if headers["content-type"] == "application/json" else (400, "invalid_payload")


def with_retry_key(headers: Message, text: str) -> tuple[int, str]:
    known = headers["authorization"] == "Bearer TOKEN" and re.fullmatch(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", headers["x-line-retry-key"])
    return json_of(line)(headers, text) if known else (401, "{}")


def chatwork(headers: Message, text: str) -> tuple[int, str]:
    """developer.chatwork.com, "Endpoints": a form with the body of the message, and the token in a header."""
    form = urllib.parse.parse_qs(text, strict_parsing=True)
    fine = headers["content-type"] == "application/x-www-form-urlencoded" and headers["x-chatworktoken"] == "TOKEN" and 0 < len(form["body"][0]) < 40000
    return (200, '{"message_id": "1234"}') if fine else (400, '{"errors": ["Invalid"]}')


Judge = Callable[[Message, str], tuple[int, str]]
CHATS: dict[str, Judge] = {"slack": json_of(slack), "mattermost": json_of(mattermost), "discord": json_of(discord), "teams": json_of(teams),
                           "pagerduty": json_of(pagerduty), "line": with_retry_key, "chatwork": chatwork}


class Chats:
    """All of them at one address. Each message is judged by its chat's rules, and its text is kept when it is taken."""

    def __init__(self, lab: Lab) -> None:
        self.taken: dict[str, list[str]] = {name: [] for name in CHATS}
        self.refused: list[tuple[str, str, str]] = []
        chats = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                text = self.rfile.read(int(self.headers["content-length"])).decode()
                name = self.path.split("/")[1]
                status, answer = chats.judge(name, self.headers, text)
                self.send_response(status)
                self.send_header("content-length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer.encode())

            def log_message(self, format: str, *args: Any) -> None:
                pass

        self.port = free_port()
        server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lab.closers.append(server.shutdown)

    def judge(self, name: str, headers: Message, text: str) -> tuple[int, str]:
        status, answer = CHATS[name](headers, text)
        if status < 300:
            self.taken[name].append(urllib.parse.unquote_plus(text) if name == "chatwork" else text)
        else:
            self.refused.append((name, answer, text[:300]))
        return status, answer

    def has(self, word: str) -> bool:
        return all(any(word in text for text in texts) for texts in self.taken.values())


@needs("virtual", seconds=13)
def test_chats(lab: Lab) -> None:
    """Slack, Mattermost, Discord, Teams, PagerDuty, LINE and Chatwork take the message about an outage with a long memo, and the others, most in a digest."""
    chats, shop, pages = Chats(lab), Site(lab, "shop"), Site(lab, "pages")
    url = f"http://127.0.0.1:{chats.port}"
    channels: list[dict[str, Any]] = [{"name": name, name: f"{url}/{name}/TOKEN", "digest": "30s"} for name in ("slack", "mattermost", "discord", "teams")]
    channels += [{"name": "pagerduty", "pagerduty": "0123456789abcdef" * 2, "events_url": f"{url}/pagerduty"},
                 {"name": "line", "line": "TOKEN", "to": "C0123", "api_url": f"{url}/line", "digest": "30s"},
                 {"name": "chatwork", "chatwork": "TOKEN", "room": 42, "api_url": f"{url}/chatwork", "digest": "30s"}]
    coordinator = lab.coordinator(channels=channels).start()
    lab.trio(coordinator)
    one = lab.monitor(coordinator, "店 & <shop>", "http", shop.url, memo="障害の手順 😀 " * 120)
    others = [lab.monitor(coordinator, f"a rather long name of a page, number {i}", "http", f"{pages.url}{i}") for i in range(40)]
    for monitor in (one, *others):
        lab.wait_state(coordinator, monitor, "up")
    shop.down()
    wait_for(lambda: chats.has("店") or None, "the first message in each chat", 30)
    pages.down()
    wait_for(lambda: chats.has("number 3") or None, "the digest in each chat", 60)
    equal(chats.refused, [], "messages that a chat does not take")
