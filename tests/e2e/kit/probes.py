# SPDX-License-Identifier: MIT
"""Probes that dial the door, join or enrol, and what they keep on disk."""
import base64
import glob
import hashlib
import json
import os
import socket
import ssl
import struct
import subprocess
import threading
import zlib

from kit.api import V1
from lab import BUILD, WAIT_S, Api, Child, Coordinator, Lab, Skip, check, equal, free_port, read, write
from peers import run

NOWHERE = {"report": "ipc:///nonexistent/report", "orders": "ipc:///nonexistent/orders"}
PROBE = os.path.join(BUILD, "quorate-probe")
SETTINGS = {"QUORATE_PROBE_ALLOW": "127.0.0.0/8, 192.0.2.0/24", "QUORATE_PROBE_MIN_INTERVAL": "1s", "TMPDIR": "/dev/shm",
            "QUORATE_PROBE_PROGRAMS": """[{name: env, command: [/bin/sh, -c, 'echo OK; test -z "$QUORATE_JOIN"']}]"""}


def door_coordinator(lab, **door):
    """A coordinator with a door on a port of its own."""
    port = free_port()
    return lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"], **door}).start()


class Joined(Child):
    """A probe that has only joined: its configuration says nothing of name, token or coordinator."""

    def __init__(self, lab, folder, prefix=(), **conf):
        self.dir = lab.file(folder)
        os.makedirs(self.dir, mode=0o700, exist_ok=True)
        self.token_file = os.path.join(self.dir, "token")
        self.path = write(lab.file(folder + ".yml"), "\n".join(
            [f"state_dir: {self.dir}", f"token_file: {self.token_file}", "allow: [127.0.0.0/8]", "min_interval: 1s",
             *(f"{key}: {value}" for key, value in conf.items())]) + "\n")
        super().__init__(lab, folder, [os.path.join(BUILD, "quorate-probe"), "-c", self.path], prefix=prefix)

    def join(self, line, *options, stdin=True):
        """Runs `quorate-probe join`, the line on standard input: its CompletedProcess."""
        argv = [*self.prefix, self.argv[0], "join", "-c", self.path, *options]
        done = subprocess.run(argv, env=self.lab.env, input=line if stdin else "", capture_output=True, text=True, timeout=WAIT_S)
        check(not line.strip() or line.strip() not in done.stdout + done.stderr, "the join string was printed again")
        return done

    def token(self):
        return self.lab.secret(read(self.token_file).strip())


def add(lab, coordinator, name, region, *options):
    """`quorate probe add`: the join string, which is all there is on standard output."""
    done = lab.cli(coordinator, "probe", "add", name, "--region", region, *options)
    equal(done.returncode, 0, done.stderr)
    return line_of(lab, done)


def line_of(lab, done):
    check(done.stdout.startswith("quorate-join-1:") and done.stdout.count("\n") == 1, f"not one line: {done.stdout!r}")
    lab.secret(done.stdout.strip())
    return done.stdout


def standing(coordinator, name):
    return coordinator.api.must("GET", f"/api/v1/probes/{name}")["standing"]


def with_door(lab, at=None, prefix=(), **conf):
    """A coordinator with a door on every address, in the site AT; what a probe needs to know of it is in .pin and .door_port."""
    port = free_port()
    coordinator = lab.coordinator(door={"listen": f"[::]:{port}"}, prefix=at.prefix if at else prefix, **conf)
    if at:
        coordinator.api = Api(socket_path=coordinator.conf["api"]["socket"])
    coordinator.start()
    coordinator.door_port = port
    certificate = os.path.join(coordinator.dir, "door.crt")
    key = subprocess.run(["openssl", "x509", "-in", certificate, "-noout", "-pubkey"], capture_output=True, check=True).stdout
    der = subprocess.run(["openssl", "pkey", "-pubin", "-outform", "DER"], input=key, capture_output=True, check=True).stdout
    coordinator.pin = "sha256//" + base64.b64encode(hashlib.sha256(der).digest()).decode()
    return coordinator


def to_door(coordinator, host="127.0.0.1", port=None, **more):
    """The configuration of a probe that dials; it has no other way."""
    return {"addresses": [f"{host}:{port or coordinator.door_port}"], "pin": [coordinator.pin], **more}


def dialler(lab, coordinator, name, region, prefix=(), env=None, **door):
    return lab.probe(coordinator, name, region, link=NOWHERE, prefix=prefix, env=env, coordinator=to_door(coordinator, **door))


def votes_of(coordinator, monitor):
    return {v["probe"]["name"] if isinstance(v["probe"], dict) else v["probe"]: v for v in coordinator.explain(monitor)["votes"]}


def open_door(lab, **more):
    """A running coordinator with a door, and where the door is."""
    port = free_port()
    coordinator = lab.coordinator(door={"listen": f"127.0.0.1:{port}"}, **more).start()
    return coordinator, port


def over_the_door(coordinator, port):
    """What a probe's configuration says of this door."""
    return {"addresses": [f"127.0.0.1:{port}"], "pin": [coordinator.status()["door"]["pin"]]}


def client_context(alpn=None):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    if alpn:
        context.set_alpn_protocols([alpn])
    return context


def links(coordinator):
    return coordinator.status()["door"]["links"]


def name_server(lab, address="127.0.0.1"):
    """A name server that has an answer to everything (an empty one), and a resolv.conf that names it, for this test alone."""
    if os.environ.get("QUORATE_LAB_NAMESPACES") != "1":
        raise Skip("needs a mount namespace, for a resolv.conf of its own")
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.bind((address, 53))
    lab.closers.append(s.close)

    def answer():
        while True:
            try:
                question, asker = s.recvfrom(1500)
            except OSError:
                return
            s.sendto(question[:2] + b"\x81\x80" + question[4:6] + bytes(6) + question[12:], asker)

    threading.Thread(target=answer, daemon=True).start()
    run("mount", "--bind", write(lab.file("resolv.conf"), f"nameserver {address}\n"), "/etc/resolv.conf")


def joined_probe(lab, c, **conf):
    p = Joined(lab, "tokyo-1", **conf)
    done = p.join(add(lab, c, p.name, "tokyo"))
    equal((done.returncode, done.stderr), (0, ""), "join")
    p.token()
    return p


def create(lab: Lab, c: Coordinator, name: str, region: str, *options: str) -> str:
    done = lab.cli(c, "enrolment", "create", name, "--region", region, *options)
    equal(done.returncode, 0, done.stderr)
    check(done.stdout.startswith("quorate-enrol-1:") and done.stdout.count("\n") == 1, "one line")
    return str(lab.secret(done.stdout.strip()))


def start(lab: Lab, label: str, key: str, prefix: tuple[str, ...] = ()) -> Child:
    child: Child = Child(lab, label, [PROBE], env={"QUORATE_JOIN": key, **SETTINGS}, prefix=prefix).start()
    return child


def enrolled(c: Coordinator, standing: str = "") -> set[str]:
    return {p["name"] for p in c.api.items(f"{V1}/probes") if p.get("enrolment_key") and standing in ("", p["standing"])}


def stored(coordinator):
    """{(probe and boot in hex): {sequence: result}} of results.db, which must not have a check twice."""
    rows = coordinator.ask_results("SELECT hex(i.key), r.sequence, r.late, r.document FROM result r JOIN ident i ON i.id = r.source")
    out, checks = {}, set()
    for source, sequence, late, document in rows:
        result = json.loads(document)
        result["late"] = late
        once = (source[:32], result["monitor"], result["started_at"], result.get("round", 0), result.get("assignment"))
        check(once not in checks, f"a check that is stored twice: {once}, sequence {sequence} of {source}")
        checks.add(once)
        out.setdefault(source, {})[sequence] = result
    return out


def spool_files(probe):
    return sorted(glob.glob(os.path.join(probe.dir, "spool", "*.spool")))


def spooled(probe):
    """{(boot in hex): {sequence: result}} of the records that wait on the disk of a probe that does not run."""
    out = {}
    for path in spool_files(probe):
        with open(path, "rb") as f:
            data = f.read()
        at = data.index(b"\n") + 1
        while len(data) - at > 9:
            size, crc, state = struct.unpack_from("<IIc", data, at)
            text = data[at + 9:at + 9 + size]
            if len(text) < size:
                break
            equal(zlib.crc32(data[at:at + 4] + text), crc, "CRC-32 of a record")
            result = json.loads(text)
            if state != b"x":
                out.setdefault(result["boot"].replace("-", "").upper(), {})[result["sequence"]] = result
            at += 9 + size
    return out
