# SPDX-License-Identifier: MIT
"""What servers can do to a check over UDP."""
from __future__ import annotations

import struct
import time
from collections.abc import Callable

from kit.hostile import Case

SENT = slice(40, 48)  # the time at which a question of NTP was sent
MOST = 65507  # bytes of a datagram over IPv4


def udp(name: str, reason: str, answer: Callable[[bytes], list[bytes]], **expect: object) -> Case:
    return Case(f"udp: {name}", reason, datagrams=answer, type="udp", target="127.0.0.1:{}", request={"send": "hello"}, expect=expect)


def ntp(name: str, reason: str, answer: Callable[[bytes], list[bytes]]) -> Case:
    return Case(f"ntp: {name}", reason, datagrams=answer, type="ntp", target="127.0.0.1:{}")


def told(question: bytes, head: bytes = b"\x24\x02\x06\xe9", reference: bytes = b"", at_s: int | None = None) -> bytes:
    """The answer of a server whose clock says AT_S; by itself the right time."""
    now = time.time() if at_s is None else at_s
    stamp = struct.pack(">II", (int(now) + 2208988800) % 2**32, int(now % 1 * 2**32))
    return head.ljust(12, b"\0") + reference.ljust(12, b"\0") + question[SENT] + stamp + stamp


CASES = [
    udp("answers", "ok", lambda q: [q], body_contains="hello"),
    udp("is silent", "udp.no_answer", lambda q: []),
    udp("is silent, and may be", "ok", lambda q: [], silence=True),
    udp("answers with nothing", "ok", lambda q: [b""]),
    udp("answers with nothing, and has to", "content.missing", lambda q: [b""], body_contains="hello"),
    udp("answers with the largest datagram", "ok", lambda q: [b"x" * MOST]),
    udp("answers 1,000 times", "ok", lambda q: [q] * 1000),
    udp("answers 1,000 times with something else", "content.missing", lambda q: [b"x" * 1400] * 1000, body_contains="hello"),
    udp("answers in pieces", "content.missing", lambda q: [q[:3], q[3:]], body_contains="hello"),
    udp("answers first with something else", "ok", lambda q: [b"wait", q], body_contains="hello"),
    udp("answers with control characters", "content.missing", lambda q: [bytes(range(256)) * 8], body_contains="hello"),
    ntp("tells the time", "ok", lambda q: [told(q)]),
    ntp("is silent", "udp.no_answer", lambda q: []),
    ntp("repeats the question", "ntp.malformed", lambda q: [q]),
    ntp("answers with nothing", "ntp.malformed", lambda q: [b""]),
    ntp("answers half of it", "ntp.malformed", lambda q: [told(q)[:47]]),
    ntp("answers with the largest datagram", "ok", lambda q: [told(q).ljust(MOST, b"x")]),
    ntp("answers 1,000 others first", "ntp.malformed", lambda q: [told(q[:40] + bytes(8))] * 1000),
    ntp("refuses", "ntp.refused", lambda q: [told(q, b"\xe4\0", b"DENY")]),
    ntp("limits the rate", "internal.rate_limited", lambda q: [told(q, b"\xe4\0\x7f", b"RATE")]),
    ntp("refuses in control characters", "ntp.unsynchronized", lambda q: [told(q, b"\xe4\0", b"\x1b[2J")]),
    ntp("has stratum 255", "ntp.unsynchronized", lambda q: [told(q, b"\x24\xff")]),
    ntp("lives in 1970", "ntp.offset", lambda q: [told(q, at_s=0)]),
    ntp("lives in 2094", "ntp.offset", lambda q: [told(q, at_s=2**31 + 1798110000)]),
]
