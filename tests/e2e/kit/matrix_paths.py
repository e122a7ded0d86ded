# SPDX-License-Identifier: MIT
"""Network paths that delay, lose and reorder packets, in user space, because not every kernel has netem.

A tun device returns each IPv4 packet with its addresses swapped, which keeps the checksums valid. So the servers of a local address
seem to be at the far end of each path. No rule is random: each one names the packets of a connection that it affects.
"""
import fcntl
import heapq
import os
import select
import socket
import struct
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from kit.matrix_process import in_own_process
from lab import Lab
from peers import run

SEGMENT_BYTES = 200  # so that even a short response has several packets
ECHO_REQUEST = 8


@dataclass
class Flow:
    """A TCP connection, the datagrams of one socket, or the pings with one identifier."""
    client: bytes  # the port that has sent the first packet
    packets: list[int] = field(default_factory=lambda: [0, 0])  # of the client and of the server
    segments: set[tuple[bool, int]] = field(default_factory=set)  # the direction and the sequence number of those with data
    is_servers_turn: bool = True
    began: dict[int, float] = field(default_factory=dict)  # when each response began, by its first sequence number


@dataclass(frozen=True)
class Packet:
    data: bytes
    is_response: bool
    index: int  # among the packets of its flow and direction
    # Set for the first packet of each response over TCP, with its retransmissions: the time since it was first sent.
    head_age_s: float | None

    @property
    def protocol(self) -> int:
        return self.data[9]


Rule = Callable[[Packet], float | None]  # returns the seconds that the packet takes; None: it is lost


def slow(round_trip_s: float) -> Rule:
    return lambda p: round_trip_s / 2


def loses_first(response: bool) -> Rule:
    """Loses the first request of each flow, such as the SYN, or the first response."""
    return lambda p: None if p.index == 0 and p.is_response == response else 0


def leaves_gaps(seconds: float, lost: bool) -> Rule:
    """The beginning of each response over TCP is missing for SECONDS, while its other packets arrive. It is LOST, or else overtaken. Of
    other protocols, the first response is lost, or late by twice that time, so that the response to a retransmission overtakes it."""
    def rule(p: Packet) -> float | None:
        if p.protocol != socket.IPPROTO_TCP:
            return 0 if p.index > 0 or not p.is_response else None if lost else 2 * seconds
        if p.head_age_s is None or p.head_age_s >= seconds:
            return 0
        return None if lost else seconds - p.head_age_s
    return rule


def classify(data: bytes, flows: dict[bytes, Flow]) -> Packet:
    protocol, source, destination = data[9], data[20:22], data[22:24]
    is_ping, is_tcp = protocol == socket.IPPROTO_ICMP, protocol == socket.IPPROTO_TCP
    key = data[16:20] + data[9:10] + (data[24:26] if is_ping else min(source, destination) + max(source, destination))
    flow = flows.setdefault(key, Flow(source))
    is_response = data[20] != ECHO_REQUEST if is_ping else source != flow.client
    flow.packets[is_response] += 1
    head_age_s = None
    if is_tcp and len(data) > 20 + 4 * (data[32] >> 4):
        sequence = int.from_bytes(data[24:28], "big")
        if (is_response, sequence) not in flow.segments:
            flow.segments.add((is_response, sequence))
            if is_response and flow.is_servers_turn:
                flow.began[sequence] = time.monotonic()
            flow.is_servers_turn = not is_response
        if is_response and sequence in flow.began:
            head_age_s = time.monotonic() - flow.began[sequence]
    return Packet(data, is_response, flow.packets[is_response] - 1, head_age_s)


def reflect(tun: int, rules: Mapping[str, Rule]) -> None:
    flows: dict[bytes, Flow] = {}
    delayed: list[tuple[float, bytes]] = []
    while True:
        while delayed and delayed[0][0] <= time.monotonic():
            data = heapq.heappop(delayed)[1]
            os.write(tun, data[:12] + data[16:20] + data[12:16] + data[20:])
        if not select.select([tun], [], [], max(0, delayed[0][0] - time.monotonic()) if delayed else None)[0]:
            continue
        data = os.read(tun, 65535)
        rule = rules.get(socket.inet_ntoa(data[16:20])) if data[0] == 0x45 else None
        if rule and (seconds := rule(classify(data, flows))) is not None:
            heapq.heappush(delayed, (time.monotonic() + seconds, data))


def start_paths(lab: Lab, local: str, rules: Mapping[str, Rule]) -> None:
    """The servers of LOCAL also respond at each address of RULES. Call it once in a test."""
    tun, tunsetiff, tun_without_header = os.open("/dev/net/tun", os.O_RDWR), 0x400454CA, 0x1001
    fcntl.ioctl(tun, tunsetiff, struct.pack("16sH", b"mirror", tun_without_header))
    run("ip", "link", "set", "mirror", "txqueuelen", "10000", "up")  # a full queue would lose packets that no rule has named
    for address in rules:
        run("ip", "route", "add", address, "dev", "mirror", "src", local, "advmss", str(SEGMENT_BYTES))
    in_own_process(lab, lambda: reflect(tun, rules))
    os.close(tun)  # the device ends with that process
