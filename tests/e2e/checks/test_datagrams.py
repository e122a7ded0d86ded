# SPDX-License-Identifier: MIT
"""Checks over UDP of real servers."""
from __future__ import annotations

import json
import os
import socket
import struct
import subprocess
import time
from typing import Any

from kit.checks import PROGRAM, Checks, samples
from kit.clocks import System, WallClock
from kit.name_servers import is_up, name_servers
from kit.probes import votes_of
from lab import PEERS, Child, Lab, check, equal, free_port, wait_for, write
from needs import needs


def as_bytes(data: bytes) -> str:
    """DATA as request.send has it."""
    return "".join(f"\\x{byte:02x}" for byte in data)


@needs("peers", seconds=4)
def test_udp(lab: Lab) -> None:
    """A datagram that nsd answers, an answer that is not the expected one, a port that nobody uses, and one whose user is silent."""
    authority, _, _ = name_servers(lab)
    c = Checks(lab, allow=["127.0.0.0/8"])
    wait_for(lambda: is_up(c, authority), "the name server")
    name = b"".join(bytes([len(label)]) + label for label in (b"www", b"probe", b"test")) + b"\0"
    question = as_bytes(struct.pack(">HHHHHH", 0x1234, 0, 1, 0, 0, 0) + name + struct.pack(">HH", 1, 1))
    address = as_bytes(socket.inet_aton("192.0.2.1"))
    target = f"127.0.0.1:{authority}"

    r, = c.result("udp", target, "--send", question, "--body-regex", f"(?s)^\\x12\\x34.*{address}", status=0)
    equal((r["reason"], r["address"], r["verdict"]), ("ok", target, "up"), "what nsd answers")
    check(r["phases"]["first_byte_us"] > 0 and r["bytes"] > 40, f"evidence: {r}")
    r, = c.result("udp", target, "--send", question, "--body-contains", "hello", status=2)
    equal(r["reason"], "content.missing", "an answer without the expected text")

    r, = c.result("udp", f"127.0.0.1:{free_port()}", status=2)
    equal(r["reason"], "udp.refused", "a port that nobody uses")
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        target = f"127.0.0.1:{silent.getsockname()[1]}"
        r, = c.result("udp", target, "--timeout", "500ms", status=2)
        equal(r["reason"], "udp.no_answer", "a server that is silent")
        r, = c.result("udp", target, "--timeout", "500ms", "--silence", status=0)
        equal(r["reason"], "ok", "a server that may be silent")
        equal(silent.recv(100), b"", "an empty datagram")


def time_server(lab: Lab, name: str, *more: str) -> int:
    """The port of a chronyd that leaves this machine's clock alone, once it answers."""
    port = free_port()
    conf = write(lab.file(name + ".conf"), "\n".join([f"port {port}", "bindaddress 127.0.0.1", "allow 127.0.0.0/8", "cmdport 0", "bindcmdaddress /",
                                                      f"pidfile {lab.file(name + '.pid')}", *more]) + "\n")
    Child(lab, name, [os.path.join(PEERS, "chronyd"), "-d", "-x", "-U", "-u", "root", "-f", conf]).start()  # -u root: it stays who it is
    question = b"\x23" + bytes(47)
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(0.2)
        client.connect(("127.0.0.1", port))

        def answers() -> bool:
            try:
                client.send(question)
                return len(client.recv(100)) == 48
            except OSError:
                return False
        wait_for(answers, f"{name} to answer")
    return port


@needs("peers", "idle", seconds=12)
def test_ntp(lab: Lab) -> None:
    """chronyd with a source of time and without one; a probe with a wrong clock calls it down alone, but does not vote where the coordinator knows better."""
    good, lost = time_server(lab, "good", "local stratum 3"), time_server(lab, "lost")
    c = Checks(lab, allow=["127.0.0.0/8"])
    began = time.monotonic()
    r, = c.result("ntp", f"127.0.0.1:{good}", "--clock-offset", "30s", status=0)
    measures = {m["name"]: m["value"] for m in r["measures"]}
    equal((r["reason"], measures["stratum"]), ("ok", 3), "a synchronized server")
    check(abs(measures["offset"]) <= time.monotonic() - began, f"one clock differs from itself by more than the round trip: {measures}")
    lab.bound("seconds by which the clock differs from itself", abs(measures["offset"]), at_most=0.2)
    r, = c.result("ntp", f"127.0.0.1:{lost}", status=2)
    equal(r["reason"], "ntp.unsynchronized", "a server without a source of time")
    r, = c.result("ntp", f"127.0.0.1:{free_port()}", status=2)
    equal(r["reason"], "udp.refused", "a port that nobody uses")

    system = System(lab, [None, None, WallClock(lab, "slow", -100)])
    monitor = lab.monitor(system.coordinator, "time", "ntp", f"127.0.0.1:{good}")
    lab.wait_state(system.coordinator, monitor, "up")
    votes = wait_for(lambda: len(v := votes_of(system.coordinator, monitor)) == 3 and all(one["verdict"] for one in v.values()) and v, "three votes")
    found = sorted((one["verdict"], one["reason"]) for one in votes.values())
    equal(found, [("none", "internal.clock"), ("up", "ok"), ("up", "ok")], "votes about a good server")
    lines = wait_for(lambda: len(found := samples(system.coordinator, "time")) == 9 and found, "three measures of each probe")
    equal(sum('name="offset",unit="s"' in line for line in lines), 3, "the differences as metrics")


@needs("peers", seconds=15)
def test_ntp_root_distance(lab: Lab) -> None:
    """A chronyd that has lost its source still claims its stratum, while its error grows. The check rejects it, as chrony does."""
    source = time_server(lab, "source", "local stratum 3")
    port = time_server(lab, "drifting", f"server 127.0.0.1 port {source} minpoll -4 maxpoll -4", "maxclockerror 1000000")  # 1 s each second
    c = Checks(lab, allow=["127.0.0.0/8"])

    def result(*more: str) -> dict[str, Any]:
        done = subprocess.run([PROGRAM, "check", "-c", c.conf, "-o", "ndjson", "ntp", f"127.0.0.1:{port}", "--clock-offset", "30s", *more],
                              env=c.env, capture_output=True, timeout=30)
        return dict(json.loads(done.stdout))

    def chrony_accepts(server: int) -> bool:
        return subprocess.run([os.path.join(PEERS, "chronyd"), "-Q", "-U", "-u", "root", "-t", "3", f"pidfile {lab.file('client.pid')}",
                               f"server 127.0.0.1 port {server} minpoll -4 maxpoll -4"], capture_output=True, timeout=30).returncode == 0

    wait_for(lambda: result()["reason"] == "ok", "a synchronized server", 30)
    wait_for(lambda: chrony_accepts(port), "chrony to accept it", 30)
    next(child for child in lab.children if child.name == "source").stop()
    r = wait_for(lambda: (found := result())["reason"] != "ok" and found, "the error to grow", 30)
    equal((r["reason"], r["verdict"]), ("ntp.root_distance", "down"), r["detail"])
    check(not chrony_accepts(port), "chrony accepts a server that the check rejects")
    equal(result("--root-distance", "1h")["reason"], "ok", "with a higher limit")
