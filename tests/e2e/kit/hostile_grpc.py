# SPDX-License-Identifier: MIT
"""What servers can do to a health check by gRPC. They speak HTTP/2 behind TLS, as in hostile_tls.py."""
from __future__ import annotations

import functools

from kit import hostile_tls
from kit.hostile import Case
from kit.hostile_tls import DATA, END_HEADERS, END_STREAM, HEADERS, NO_FRAMES, STATUS_200, frame

# A server answers when it has read the question, which is the request's body.
h2 = functools.partial(hostile_tls.h2, after=DATA)
h2_flood = functools.partial(hostile_tls.h2_flood, after=DATA)
SERVING = b"\0\0\0\0\2\x08\1"
OPENED = frame(HEADERS, STATUS_200, END_HEADERS, 1)


def header(name: bytes, value: bytes) -> bytes:
    """Written out in HPACK, for names and values of less than 127 bytes."""
    return b"\0" + bytes([len(name)]) + name + bytes([len(value)]) + value


def ended(status: bytes, more: bytes = b"") -> bytes:
    """The trailers."""
    return frame(HEADERS, header(b"grpc-status", status) + more, END_HEADERS | END_STREAM, 1)


def body(data: bytes) -> bytes:
    return frame(DATA, data, 0, 1)


CASES = [Case(f"grpc: {name}", reason, serve, "localhost:{}", type="grpc", request={"tls": True, "grpc_service": "shop.Cart"}) for name, reason, serve in [
    ("is well", "ok", h2(OPENED, body(SERVING), ended(b"0"))),
    ("does not serve", "grpc.not_serving", h2(OPENED, body(b"\0\0\0\0\2\x08\2"), ended(b"0"))),
    ("does not say whether it serves", "grpc.not_serving", h2(OPENED, body(bytes(5)), ended(b"0"))),
    ("does not know the service", "grpc.unknown_service", h2(frame(HEADERS, STATUS_200 + header(b"grpc-status", b"5"), END_HEADERS | END_STREAM, 1))),
    ("has no health check", "grpc.unimplemented", hostile_tls.h2(frame(HEADERS, STATUS_200 + header(b"grpc-status", b"12"), END_HEADERS | END_STREAM, 1))),
    ("does not wait for the question", "grpc.status", hostile_tls.h2(OPENED, ended(b"14"))),
    ("wants a log-in", "grpc.status", h2(OPENED, ended(b"16", header(b"grpc-message", b"who%20are%20you%0a%1b[2J")))),
    ("has a status of its own", "grpc.status", h2(OPENED, ended(b"99999999999999999999"))),
    ("has a status that is no number", "grpc.malformed", h2(OPENED, body(SERVING), ended(b"fine"))),
    ("has no status", "grpc.malformed", h2(OPENED, frame(DATA, SERVING, END_STREAM, 1))),
    ("answers nothing", "grpc.malformed", h2(OPENED, ended(b"0"))),
    ("answers half", "grpc.malformed", h2(OPENED, body(SERVING[:6]), ended(b"0"))),
    ("answers with 4 GiB, it says", "grpc.malformed", h2(OPENED, body(b"\0\xff\xff\xff\xff"), ended(b"0"))),
    ("answers for ever", "http.too_large", h2_flood(frame(DATA, b"x" * 16000, 0, 1), OPENED)),
    ("never ends its answer", "http.timeout", h2(OPENED, body(SERVING))),
    ("sends no headers", NO_FRAMES, h2(frame(DATA, SERVING, END_STREAM, 1))),
    ("is a page", "http.status", h2(frame(HEADERS, b"\x8d", END_HEADERS | END_STREAM, 1))),
]]
