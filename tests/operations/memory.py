# SPDX-License-Identifier: MIT
"""What the users know from earlier responses and messages: keys, secret URLs, and lists of objects."""
import base64
import collections
import email
import json
import re
import urllib.parse
from collections.abc import Callable

from .client import Exchange
from .world import URL, Json

KEPT = 6  # of each kind of secret; older ones have mostly expired
MONITORS = "/api/v1/monitors"  # nearly every step needs this list, so it is kept up to date
LINK = re.compile(re.escape(URL) + r"(/[\w/?=%.-]*[\w/])")


def join_secret(response: Json) -> str:
    return str(json.loads(base64.urlsafe_b64decode(response["join"].partition(":")[2] + "=="))["secret"])


def last_part(url: str) -> str:
    return re.split("[/=]", url)[-1]


# The operations whose responses have a secret that later requests need.
SECRETS: dict[str, Callable[[Json], str]] = {
    "createSharedGraph": lambda response: last_part(response["url"]),
    "createRotaFeed": lambda response: last_part(response["url"]),
    "createInvitation": lambda response: last_part(response["url"]),
    "createLink": lambda response: last_part(response["url"]),
    "getHeartbeat": lambda response: last_part(response["address"]),
    "createStatusPreview": lambda response: response["id"],
    "getOverview": lambda response: response["revision"],
    "createEnrolmentKey": lambda response: f"{response['name']} {join_secret(response)}",
}
# The same for the links in messages.
LINK_KINDS = {"/ack/": "link", "/subscription/": "subscription", "/api/v1/calls/": "call", "/alerts?digest=": "digest"}


def plain_text(url: str, body: str) -> str:
    if url.startswith("smtp"):
        parts = email.message_from_string(body).walk()
        return " ".join(part.get_payload(decode=True).decode() for part in parts if part.get_content_maintype() == "text")
    return urllib.parse.unquote_plus(body) if "/Accounts/" in url else body


class Memory:
    def __init__(self) -> None:
        self.keys: dict[str, str] = {}  # by their names
        self.cookies: dict[str, str] = {}  # by their keys
        self.tokens: dict[int, str] = {}  # of the probes
        self.settings: Json = {}  # coordinator.yml
        self.secrets: dict[str, collections.deque[str]] = collections.defaultdict(lambda: collections.deque(maxlen=KEPT))
        self.lists: dict[str, list[Json]] = {}  # by their paths
        self.alerts: list[Json] = []
        self.links: dict[str, bool] = {}  # all links in messages, and whether they were opened

    def read_response(self, exchange: Exchange) -> None:
        if exchange.status == 401:
            self.forget_credentials(exchange)
        if exchange.status == 404:
            self.forget_list(exchange)
        if not exchange.ok:
            return
        if exchange.operation in SECRETS:
            self.secrets[exchange.operation].append(SECRETS[exchange.operation](exchange.json))
        if exchange.operation == "logIn" and isinstance(exchange.body, dict) and "key" in exchange.body:
            self.cookies[exchange.body["key"]] = exchange.cookie
        self.update_lists(exchange)

    def update_lists(self, exchange: Exchange) -> None:
        if exchange.operation in ("applyMonitors", "deleteOrganization"):
            self.lists.clear()
        elif exchange.operation in ("createMonitor", "replaceMonitor", "pauseMonitor", "resumeMonitor") and MONITORS in self.lists:
            self.lists[MONITORS] = [monitor for monitor in self.lists[MONITORS] if monitor["id"] != exchange.json["id"]] + [exchange.json]
        elif exchange.method == "DELETE" or exchange.method != "GET" and not exchange.target.startswith(MONITORS):
            self.forget_list(exchange)

    def forget_list(self, exchange: Exchange) -> None:
        self.lists = {path: items for path, items in self.lists.items() if not exchange.target.startswith(path)}

    def forget_credentials(self, exchange: Exchange) -> None:
        self.keys = {name: key for name, key in self.keys.items() if f"Bearer {key}" != exchange.headers.get("Authorization")}
        self.cookies = {key: cookie for key, cookie in self.cookies.items() if cookie != exchange.headers.get("Cookie")}

    def read_message(self, url: str, body: str) -> None:
        for path in LINK.findall(plain_text(url, body)):
            if path in self.links:
                continue
            self.links[path] = path.startswith("/api/")  # a provider posts to such a URL
            for prefix, kind in LINK_KINDS.items():
                if path.startswith(prefix):
                    self.secrets[kind].append(re.split("[/?]", path.removeprefix(prefix))[0])
