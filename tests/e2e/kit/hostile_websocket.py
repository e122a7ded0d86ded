# SPDX-License-Identifier: MIT
"""What servers can do to a check that wants the WebSocket protocol, and a message in it."""
from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Callable

from kit.hostile import Case, Peer

TEXT, BINARY, CLOSE, PING = 0x81, 0x82, 0x88, 0x89


def message(data: bytes, kind: int = TEXT) -> bytes:
    """A frame of less than 64 KiB."""
    size = bytes([len(data)]) if len(data) < 126 else b"\x7e" + len(data).to_bytes(2, "big")
    return bytes([kind]) + size + data


def shake(peer: Peer, answer: bytes = b"101 Switching Protocols", key: bytes | None = None) -> None:
    """KEY: the right answer to the client's, if not given."""
    found = re.search(rb"Sec-WebSocket-Key: (\S+)", peer.request())
    asked = found[1] if found else b""
    accept = key if key is not None else base64.b64encode(hashlib.sha1(asked + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
    peer.send(b"HTTP/1.1 " + answer + b"\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: " + accept + b"\r\n\r\n")


def after(*frames: bytes, then: Callable[[Peer], None] = Peer.hang) -> Callable[[Peer], None]:
    def serve(peer: Peer) -> None:
        shake(peer)
        for frame in frames:
            peer.send(frame)
        then(peer)
    return serve


def flood(data: bytes) -> Callable[[Peer], None]:
    return after(then=lambda peer: peer.flood(data))


def strange_key(peer: Peer) -> None:
    shake(peer, key=b"AAAAAAAAAAAAAAAAAAAAAAAAAAA=")
    peer.send(message(b"hello"))
    peer.hang()


def redirect(peer: Peer) -> None:
    shake(peer, b"301 Moved\r\nLocation: http://169.254.169.254/\r\nContent-Length: 0")
    peer.hang()


CASES = [Case(f"websocket: {name}", reason, serve, type="websocket", expect={"body_contains": "hello"}) for name, reason, serve in [
    ("says hello", "ok", after(message(b"hello"))),
    ("says hello in the end", "ok", after(*[message(b"news")] * 500, message(b"hello"))),
    ("says hello at the end of 3 MB", "ok", after(b"\x81\x7f" + (3000005).to_bytes(8, "big") + b"x" * 3000000 + b"hello")),
    ("says hello in pieces", "ok", after(b"\x01\x03hel", message(b"are you there?", PING), b"\x80\x02lo")),
    ("says hello, then resets", "ok", after(message(b"hello"), then=Peer.reset)),
    ("never says hello", "content.timeout", after(message(b"news"))),
    ("says nothing", "content.timeout", after()),
    ("has other news for ever", "internal.limit", flood(message(b"news"))),
    ("asks for signs of life for ever", ("content.timeout", "http.too_large"), flood(message(b"x" * 125, PING))),
    ("closes", "websocket.closed", after(message(b"\x03\xf3\x1b[2J no seat is free", CLOSE))),
    ("closes without a reason", "websocket.closed", after(message(b"", CLOSE))),
    ("ends the connection", "websocket.closed", after(then=lambda peer: None)),
    ("masks what it says", "websocket.malformed", after(b"\x81\x85\0\0\0\0hello")),
    ("talks HTTP on", "websocket.malformed", after(b"HTTP/1.1 200 OK\r\n\r\nhello")),
    ("announces 16 EiB", "internal.limit", flood(b"\x82\x7f" + b"\x7f" * 8 + b"x" * 100000)),
    ("sends a frame that never ends", ("content.timeout", "http.too_large"), after(b"\x01\x01x", then=lambda peer: peer.flood(b"\0\x01x"))),
    ("does not know the key", "websocket.refused", strange_key),
    ("stays with HTTP", "websocket.refused", lambda peer: (peer.request(), peer.send(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello"), peer.hang())),
    ("leads elsewhere", "websocket.refused", redirect),
    ("hangs before it answers", "http.timeout", lambda peer: peer.hang()),
]]
