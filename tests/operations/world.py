# SPDX-License-Identifier: MIT
"""The coordinator and its surroundings, as the steps see them. simulated.py and real.py implement this interface."""
import abc
import collections
import json
import os
import socket
from typing import Any, NamedTuple

Json = dict[str, Any]

PROBES, SITES, SERVERS, INBOXES = 4, 6, 2, 4  # as in simulator/
URL = "https://127.0.0.1:7443"  # of the coordinator, in its messages
HTTP_PORT, HTTPS_PORT, SMTP_PORT = 8080, 8443, 2525
CONDUCTS = ("normal", "stopped", "slow", "blind")  # of a probe; a blind one fails its self-test


class Finding(Exception):
    """A fault of the product. Findings with equal summaries count as the same one while a sequence is shrunk."""

    def __init__(self, summary: str, detail: str = "") -> None:
        super().__init__(f"{summary}\n{detail}".strip())
        self.summary = summary


class Condition(NamedTuple):
    """What the first `probes` probes find in `percent` of their checks of a site. For the other checks, the site works."""
    reason: str = "ok"
    status: int = 200  # -1: there is no response
    duration_ms: int = 50
    critical: bool = False
    value: int = 1
    certificate_days: int = 80
    percent: int = 100
    probes: int = PROBES


class Reaction(NamedTuple):
    """How an inbox responds to a notification."""
    status: int = 200  # 0: it does not respond
    delay_ms: int = 200

    def text(self, is_call: bool) -> str:
        """One body has the fields that any provider's channel reads."""
        if self.status != 200:
            return '{"error": "invalid_payload"}'
        if is_call:
            return json.dumps({"sid": "CA" + "0" * 32, "status": "no-answer"})
        return json.dumps({"ok": True, "sid": "SM" + "0" * 32, "status": "queued", "access_token": "abc", "expires_in": 600})


class StoreDelays(NamedTuple):
    state_ms: int = 0
    results_ms: int = 0
    queries_ms: int = 0


def inbox_url(inbox: int) -> str:
    return f"http://127.0.0.1:{HTTP_PORT}/inbox{inbox}"


def write_private(path: str, text: str) -> None:
    """Replaces the file at once, because a program may be reading it."""
    with open(os.open(path + ".new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
        file.write(text)
    os.rename(path + ".new", path)


class World(abc.ABC):
    speed = 1  # pauses and the durations in objects are divided by this
    has_standby = False
    state_dir: str  # of the coordinator that gets the requests

    def __init__(self) -> None:
        self.messages: collections.deque[tuple[str, str]] = collections.deque()  # the URLs and bodies that the inboxes have received

    @abc.abstractmethod
    def now(self) -> float:
        """The coordinator's wall clock, in seconds."""

    @abc.abstractmethod
    def wait(self, ms: int, connection: socket.socket | None = None) -> None:
        """Lets the programs run, and raises a Finding if one has crashed. It may return early when CONNECTION is readable."""

    @abc.abstractmethod
    def configure(self, settings: Json) -> None:
        """Writes coordinator.yml, with the keys that this world requires."""

    @abc.abstractmethod
    def reload(self) -> None: ...

    @abc.abstractmethod
    def start(self) -> None: ...

    @abc.abstractmethod
    def restart(self, kill: bool, downtime_s: int) -> None: ...

    @abc.abstractmethod
    def stop(self) -> None:
        """Stops all programs, and judges their exit statuses and logs."""

    @abc.abstractmethod
    def set_site(self, site: int, condition: Condition) -> None: ...

    @abc.abstractmethod
    def set_inbox(self, inbox: int, reaction: Reaction) -> None: ...

    @abc.abstractmethod
    def set_probe(self, probe: int, token: str, conduct: str) -> None: ...

    @abc.abstractmethod
    def set_store(self, delays: StoreDelays) -> None: ...

    def recover(self) -> None:
        """Waits until a coordinator is active after a disruption."""

    def special_target(self, host: str) -> Json:
        """A monitor of a type that only this world can check."""
        return {"browser": f"https://{host}:{HTTPS_PORT}/"}
