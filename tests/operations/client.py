# SPDX-License-Identifier: MIT
"""Requests to the API, several of which may be in flight. Each must get a complete response in time, and none the status 500."""
import contextlib
import dataclasses
import http.client
import io
import json
import socket
from collections.abc import Callable
from typing import Any, cast

from .world import Finding, Json, World

RESPONSE_TIMEOUT_S = 400  # the test of a channel waits for its call, which may last five minutes
STREAMS = ("streamAlerts", "streamEvents")
STREAMS_MAX = 3


@dataclasses.dataclass(eq=False)
class Exchange:
    """A request, and later its response."""
    operation: str
    actor: str
    method: str
    target: str
    headers: dict[str, str]
    body: Json | str | None = None
    sent_at: float = 0
    received: bytes = b""
    status: int = 0  # 0: there is no response yet
    cookie: str = ""
    location: str = ""
    text: str = ""
    json: Any = None

    @property
    def ok(self) -> bool:
        return 200 <= self.status < 400

    def payload(self) -> str:
        return json.dumps(self.body) if isinstance(self.body, dict) else self.body or ""

    def encode(self) -> bytes:
        payload = self.payload().encode()
        headers = {"Host": "localhost", "Connection": "close", "Content-Length": str(len(payload)), **self.headers}
        if self.body is not None:
            headers["Content-Type"] = "application/json" if isinstance(self.body, dict) else "application/x-www-form-urlencoded"
        lines = [f"{self.method} {self.target} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
        return "\r\n".join(lines).encode() + b"\r\n\r\n" + payload

    def makefile(self, mode: str) -> io.BytesIO:
        """For http.client, which reads a response from anything with this method."""
        return io.BytesIO(self.received)

    def decode(self) -> None:
        response = http.client.HTTPResponse(cast(socket.socket, self))
        response.begin()
        if self.operation not in STREAMS:
            self.text = response.read().decode(errors="replace")
        self.status = response.status
        self.cookie = response.getheader("Set-Cookie", "").partition(";")[0]
        self.location = response.getheader("Location", "")
        if self.text and "json" in response.getheader("Content-Type", ""):
            self.json = json.loads(self.text)

    def __str__(self) -> str:
        return f"{self.actor}: {self.method} {self.target} {self.payload()}".strip()


class Client:
    def __init__(self, world: World, on_response: Callable[[Exchange], None]) -> None:
        self.world, self.on_response = world, on_response
        self.in_flight: dict[Exchange, socket.socket] = {}

    def send(self, exchange: Exchange) -> None:
        streams = [e for e in self.in_flight if e.status]
        if len(streams) > STREAMS_MAX:
            self.abandon(streams[0])
        connection = self.in_flight[exchange] = socket.socket(socket.AF_UNIX)
        exchange.sent_at = self.world.now()
        with contextlib.suppress(OSError):  # a rejection can precede the body, and receive() reports anything else
            connection.connect(self.world.state_dir + "/api.sock")
            connection.sendall(exchange.encode())
        connection.setblocking(False)

    def abandon(self, *exchanges: Exchange) -> None:
        for exchange in exchanges:
            self.in_flight.pop(exchange).close()

    def receive(self, exchange: Exchange) -> None:
        try:
            while part := self.in_flight[exchange].recv(1 << 18):
                exchange.received += b"" if exchange.status else part
            is_over = True
        except OSError as error:
            is_over = not isinstance(error, BlockingIOError)
        if is_over:
            self.abandon(exchange)
        if exchange.status:
            return
        if is_over or exchange.operation in STREAMS and b"\r\n\r\n" in exchange.received:
            self.judge(exchange)
        elif self.world.now() - exchange.sent_at > RESPONSE_TIMEOUT_S:
            raise Finding(f"no response to {exchange.operation}", str(exchange))

    def judge(self, exchange: Exchange) -> None:
        try:
            exchange.decode()
        except (http.client.HTTPException, ValueError) as error:
            self.world.wait(1000)  # a crash is the better finding
            if not self.has_lost_access(exchange):
                raise Finding(f"no complete response to {exchange.operation}", f"{exchange}\n{error!r}") from None
            exchange.status = 401
        self.on_response(exchange)
        if exchange.status == 500:
            raise Finding(f"status 500 for {exchange.operation}", f"{exchange}\n{exchange.text}")

    def has_lost_access(self, exchange: Exchange) -> bool:
        """The coordinator deliberately closes the connections of a key or a session that was revoked."""
        if exchange.operation == "a test of access" or not {"Authorization", "Cookie"} & set(exchange.headers):
            return False
        test = Exchange("a test of access", exchange.actor, "GET", "/api/v1/session", exchange.headers)
        self.send(test)
        self.wait_for(test)
        return test.status == 401

    def poll(self) -> None:
        for exchange in list(self.in_flight):
            if exchange in self.in_flight:  # has_lost_access() polls too
                self.receive(exchange)

    def wait_for(self, exchange: Exchange) -> None:
        pause_ms = 0
        while not exchange.status:
            self.world.wait(pause_ms, self.in_flight[exchange])
            self.poll()
            pause_ms = min(4 * pause_ms + 1, 500)

    def wait_for_all(self, operation: str = "") -> None:
        for exchange in [e for e in self.in_flight if operation in ("", e.operation)]:
            self.wait_for(exchange)
