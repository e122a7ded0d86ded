# SPDX-License-Identifier: MIT
"""Programs as checks: real plugins against servers of the test, and programs that misbehave."""
import json
import os
import signal
import socket
import threading
from typing import Any

from kit.api import V1
from kit.checks import plugins, samples, script
from lab import Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Names, Taker


class Greeter:
    """Greets each client with LINE."""

    def __init__(self, lab: Lab, line: bytes) -> None:
        self.socket, self.line = socket.create_server(("127.0.0.1", 0)), line
        self.port = self.socket.getsockname()[1]
        lab.closers.append(self.close)
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        try:
            while True:
                client = self.socket.accept()[0]
                client.sendall(self.line)
                client.settimeout(5)
                client.recv(100)
                client.close()
        except OSError:
            pass

    def close(self) -> None:
        self.socket.close()


def votes(coordinator: Coordinator, monitor: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = coordinator.explain(monitor)["votes"]
    return found


def wait_reason(coordinator: Coordinator, monitor: str, reason: str) -> str:
    """What the first voter saw, once all voters give REASON."""
    wait_for(lambda: {vote["reason"] for vote in votes(coordinator, monitor)} == {reason} or None, f"{monitor} to be {reason}", 40)
    return str(votes(coordinator, monitor)[0]["detail"])


@needs("peers", seconds=40)
def test_programs(lab: Lab) -> None:
    """check_tcp, check_ssh and check_disk vote, alert and recover like any other check; what they measure is in results, history and metrics."""
    c = lab.coordinator().start()
    folder = plugins(lab, "check_tcp", "check_ssh", "check_disk")
    port = {"port": "[0-9]{1,5}"}
    lab.trio(c, programs=[
        {"name": "tcp", "command": [f"{folder}/check_tcp", "-H", "{address}", "-p", "{port}", "-w", "5", "-c", "8"], "arguments": port},
        {"name": "ssh", "command": [f"{folder}/check_ssh", "-p", "{port}", "{address}"], "arguments": port},
        {"name": "disk", "command": [f"{folder}/check_disk", "-w", "100%", "-c", "0%", "/"]}])
    lab.wait_settled(c)
    server, ssh = Taker(lab, "127.0.0.1"), Greeter(lab, b"SSH-2.0-OpenSSH_9.2p1 Debian-2\r\n")
    more = {"interval": "2s", "timeout": "2s"}
    lab.monitor(c, "door", "program", "tcp", request={"host": "localhost", "family": "ipv4", "arguments": {"port": str(server.port)}}, **more)
    lab.monitor(c, "shell", "program", "ssh", request={"host": "127.0.0.1", "arguments": {"port": str(ssh.port)}}, **more)
    lab.monitor(c, "disk", "program", "disk", **more)
    lab.wait_state(c, "door", "up", 40)
    check("SSH OK - OpenSSH_9.2p1" in wait_reason(c, "shell", "ok"), "check_ssh tells the server's version")
    check("DISK WARNING" in wait_reason(c, "disk", "program.warning"), "check_disk warns, since less than 100 % are free")

    measures = c.api.items(f"{V1}/monitors/door/results")[0]["measures"]
    equal((measures[0]["name"], measures[0]["unit"], measures[0]["max"]), ("time", "s", 10), "what check_tcp measures")
    check(0 < measures[0]["value"] < 10, f"the time: {measures}")
    lines = wait_for(lambda: len(samples(c, "door")) == 3 and samples(c, "door"), "a sample of the time of each probe")
    check(all('name="time",unit="s"' in line for line in lines), str(lines))

    server.close()
    alert = wait_for(lambda: next(iter(c.alerts(kind="down", state="open")), None), "the alert", 40)
    equal((alert["monitor"]["name"], alert["reason"]["code"]), ("door", "program.critical"), "the alert")
    check("Connection refused" in alert["reason"]["text"], alert["reason"]["text"])
    Taker(lab, "127.0.0.1", server.port)
    wait_for(lambda: not c.alerts(kind="down", state="open"), "the end of the alert", 40)


@needs(seconds=20)
def test_programs_endings(lab: Lab) -> None:
    """Each end of a program has its reason. Only critical, and no end in time, are votes for down; nothing is left of a program."""
    c = lab.coordinator().start()
    expected = {
        "unknown": ("exit 3", "internal.program_unknown"), "other": ("echo odd; exit 4", "internal.program_status"),
        "crash": ("kill -SEGV $$", "internal.program_killed"), "endless": ("exec yes", "internal.program_output"),
        "slow": ("trap '' TERM; echo begun; sleep 77.321", "program.timeout"), "critical": ("exit 2", "program.critical"),
        "binary": ("head -c 300 /dev/urandom; exit 2", "program.critical")}
    programs = [script(name, text) for name, (text, _) in expected.items()] + [{"name": "missing", "command": ["/nonexistent/check"]}]
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", programs=programs).start())
    for name in (*expected, "missing"):
        lab.monitor(c, name, "program", name, interval="3s", timeout="3s")
    for name, (_, reason) in expected.items():
        wait_reason(c, name, reason)
        equal(votes(c, name)[0]["verdict"], "none" if reason.startswith("internal.") else "down", f"the vote of {name}")
    wait_for(lambda: "begun" in votes(c, "slow")[0]["detail"], "what the slow program had written", 40)
    check("No such file" in wait_reason(c, "missing", "internal.program_missing"), "why it could not be started")
    for name in (*expected, "missing"):
        c.api.must("DELETE", f"{V1}/monitors/{name}")
    wait_for(lambda: not [pid for pid in os.listdir("/proc") if pid.isdigit() and b"77.321" in cmdline(pid)], "the end of all that a program has started")


def cmdline(pid: str) -> bytes:
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as f:
            return f.read()
    except OSError:
        return b""


@needs("virtual")
def test_programs_eligible(lab: Lab) -> None:
    """Only probes that have a program run it. A monitor of which nobody has the program is refused, and a probe tells what changes in its file."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo", "osaka"])
    has = lab.probe(c, "tokyo-1", "tokyo", programs=[script("fine", "echo fine")]).start()
    lacks = lab.probe(c, "osaka-1", "osaka").start()
    lab.wait_connected(c, has, lacks)
    refused = c.api.call("POST", f"{V1}/monitors", {"name": "nobody", "program": "fnie"})
    check(refused.status == 422 and "has no program 'fnie'" in str(refused.json), str(refused))
    secret = c.api.call("POST", f"{V1}/monitors", {"name": "inside", "program": "fine", "request": {"host": "10.1.2.3"}})
    check(secret.status == 422 and "may not contact 10.1.2.3" in str(secret.json), str(secret))
    lab.monitor(c, "fine", "program", "fine")
    lab.wait_state(c, "fine", "up", 40)
    equal([vote["probe"] for vote in votes(c, "fine")], ["tokyo-1"], "who votes")
    said = lab.cli(c, "explain", "fine").stdout
    check("osaka-1" in said and "has no program 'fine'" in said, f"the reason for the missing seat: {said}")
    lacks.conf["programs"] = [script("fine", "echo fine, too")]
    write(lacks.path, json.dumps(lacks.conf))
    lacks.signal(signal.SIGHUP)
    wait_for(lambda: len(votes(c, "fine")) == 2 or None, "the second voter", 40)
    wait_for(lambda: "fine, too" in str(votes(c, "fine")), "its vote", 40)


@needs("netns", "peers", seconds=10)
def test_programs_dns(lab: Lab) -> None:
    """check_dns, which starts nslookup, asks a name server of the test."""
    Names(lab, "127.0.0.1")
    c = lab.coordinator().start()
    folder = plugins(lab, "check_dns")
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", programs=[
        {"name": "dns", "command": [f"{folder}/check_dns", "-H", "{name}", "-s", "{address}"], "arguments": {"name": "[a-z.]+"}}]).start())
    lab.monitor(c, "names", "program", "dns", interval="10s", timeout="10s", request={"host": "127.0.0.1", "arguments": {"name": "www.example.com"}})
    check("returns 127.0.0.1" in wait_reason(c, "names", "ok"), "what check_dns was told")
