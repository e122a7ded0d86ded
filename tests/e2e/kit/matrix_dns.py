# SPDX-License-Identifier: MIT
"""The resolvers of the conformance matrix: relays in front of unbound that delay, drop or replace the responses for single names.

They are mocks, because no real resolver has these faults on demand. All records come from unbound.
"""
import contextlib
import socket
import socketserver
import struct
import threading
import time
from dataclasses import dataclass

from kit.matrix_process import in_own_process
from lab import Lab

A, AAAA = 1, 28
FORMERR, SERVFAIL, NXDOMAIN, NOTIMP, REFUSED = 1, 2, 3, 4, 5


@dataclass(frozen=True)
class Fault:
    """What happens to the queries for one name. The last three fields select the queries; by default all are affected."""
    delay_s: float = 0
    drop: bool = False
    rcode: int = 0
    truncate: bool = False  # over UDP
    record: int = 0  # only queries of this type
    first_resolver: bool = False  # only at the first resolver of resolv.conf
    edns: bool = False  # only queries with an OPT record


def question(query: bytes) -> tuple[str, int, int]:
    """The name and the type of QUERY, and the offset at which its question ends."""
    labels, at = [], 12
    while query[at]:
        labels.append(query[at + 1:at + 1 + query[at]].decode("latin-1").lower())
        at += 1 + query[at]
    return ".".join(labels), int.from_bytes(query[at + 1:at + 3], "big"), at + 5


def without_records(query: bytes, flags: int) -> bytes:
    return query[:2] + struct.pack(">5H", 0x8180 | flags, 1, 0, 0, 0) + query[12:question(query)[2]]


def exchange(upstream: str, query: bytes, udp: bool) -> bytes:
    with socket.socket(type=socket.SOCK_DGRAM if udp else socket.SOCK_STREAM) as s:
        s.settimeout(60)
        s.connect((upstream, 53))
        if udp:
            s.send(query)
            return s.recv(65535)
        s.sendall(len(query).to_bytes(2, "big") + query)
        with s.makefile("rb") as stream:
            return stream.read(int.from_bytes(stream.read(2), "big"))


def serve_resolver(lab: Lab, address: str, upstream: str, faults: dict[str, Fault], is_first: bool) -> None:
    """Relays UDP and TCP from port 53 of ADDRESS to UPSTREAM, with the FAULTS of each name."""
    def respond(query: bytes, udp: bool) -> bytes | None:
        name, record, _ = question(query)
        fault = faults.get(name, Fault())
        if fault.record not in (0, record) or (fault.first_resolver and not is_first) or (fault.edns and query[10:12] == b"\0\0"):
            fault = Fault()
        time.sleep(fault.delay_s)
        if fault.drop:
            return None
        if fault.rcode:
            return without_records(query, fault.rcode)
        return without_records(query, 0x200) if fault.truncate and udp else exchange(upstream, query, udp)

    def reply(query: bytes, client: tuple[str, int]) -> None:
        with contextlib.suppress(OSError):
            if response := respond(query, True):
                datagrams.sendto(response, client)

    def receive() -> None:
        """Only a delayed query gets a thread. On a busy machine, starting one for each would delay the others by seconds."""
        with contextlib.suppress(OSError):
            while True:
                query, client = datagrams.recvfrom(65535)
                if faults.get(question(query)[0], Fault()).delay_s:
                    threading.Thread(target=reply, args=(query, client), daemon=True).start()
                else:
                    reply(query, client)

    class Stream(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError):
                while query := self.rfile.read(int.from_bytes(self.rfile.read(2), "big")):
                    if response := respond(query, False):
                        self.wfile.write(len(response).to_bytes(2, "big") + response)

    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)  # a dropped query would be a fault that no row has asked for
    datagrams.bind((address, 53))
    streams = TcpServer((address, 53), Stream)

    def relay() -> None:
        for _ in range(8):
            threading.Thread(target=receive, daemon=True).start()
        streams.serve_forever()
    with datagrams, streams:
        in_own_process(lab, relay)


class TcpServer(socketserver.ThreadingTCPServer):
    daemon_threads, request_queue_size = True, 256


def serve(lab: Lab, server: socketserver.BaseServer) -> None:
    threading.Thread(target=server.serve_forever, args=(0.2,), daemon=True).start()
    lab.closers.append(server.shutdown)
