# SPDX-License-Identifier: MIT
"""Whatever the coordinator hands out still works after each later change of its certificate, proxy or address. All clients use a host name."""
import itertools
import os
import runpy
import subprocess
import sys
from collections.abc import Callable
from unittest import mock

from kit.fronts import NAME, Pebble, example, replace
from kit.probes import Joined, add, create, enrolled, start
from lab import BUILD, ROOT, WAIT_S, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, certificates, run

HEARTBEAT = "/api/v1/monitors/backup/heartbeat"
NEW_NAME = "moved.example.net"
Use = Callable[[], None]


class World:
    def __init__(self, lab: Lab) -> None:
        self.lab, self.host, self.port, self.numbers = lab, NAME, free_port(), itertools.count()
        run("mount", "--bind", write(lab.file("hosts"), f"127.0.0.1 localhost {NAME} {NEW_NAME}\n"), "/etc/hosts")
        ca, self.certificate, self.key = certificates(lab, names=f"DNS:localhost,DNS:{NAME}")
        self.pebble = Pebble(lab, self.port).start()
        self.env = {**lab.env, "TMPDIR": lab.dir, "CURL_CA_BUNDLE": write(lab.file("trusted.pem"), read(ca) + self.pebble.root)}
        self.door = {"listen": f"127.0.0.1:{self.port}", "addresses": [f"{NAME}:{self.port}"]}
        self.url = f"https://{NAME}:{self.port}"
        self.c = lab.coordinator(door=self.door, url=self.url).start()
        lab.regions(self.c, ["cloud"])
        self.c.api.must("POST", "/api/v1/monitors", {"name": "backup", "heartbeat": "1d", "alert": {"flapping": {"changes": 0}}})

    def name(self) -> str:
        return f"n{next(self.numbers)}"

    def run(self, *argv: str, input: str = "", **env: str) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(argv, env={**self.env, **env}, input=input, capture_output=True, text=True, timeout=WAIT_S)
        equal(done.returncode, 0, f"{os.path.basename(argv[0])}: {done.stderr}")
        return done

    def restart(self, warning: str = "", url: str = "", **door: object) -> None:
        """WARNING is what --check-config says before the change takes effect."""
        self.c.configure(door={**self.door, **door}, url=url or self.url)
        said = self.run(*self.c.argv, "--check-config").stderr
        equal(said.partition("door.certificate_changes to=")[2].partition(" ")[0], warning, "the warning")
        self.c.stop()
        self.c.start()


# ---- What is handed out. Each function returns one that uses it.

def script(w: World) -> Use:
    path = write(w.lab.file(w.name()), w.lab.cli(w.c, "monitor", "heartbeat", "backup", "--script").stdout, 0o700)

    def use() -> None:
        word = w.name()
        equal(w.run(path, "--with-stdout", "echo", word).stderr, "", "the script's errors")
        equal(w.c.api.must("GET", HEARTBEAT)["output"], word, "the reported output")
    return use


def join_string(w: World) -> Use:
    lines = [add(w.lab, w.c, w.name(), "cloud") for _ in CHANGES]  # each can be used once

    def use() -> None:
        done = Joined(w.lab, w.name()).join(lines.pop())
        equal(done.returncode, 0, done.stderr)
    return use


def enrolment_key(w: World) -> Use:
    key = create(w.lab, w.c, w.name(), "cloud")

    def use() -> None:
        probe = start(w.lab, w.name(), key)
        wait_for(lambda: "probe.enrolment_failed" in probe.text() or enrolled(w.c, "voting"), "the probe to vote", 60)
        check("probe.enrolment_failed" not in probe.text(), probe.text())
        probe.stop()
        equal(enrolled(w.c), set(), "the enrolled probes after it has left")
    return use


def login(w: World) -> Use:
    quorate, home = os.path.join(BUILD, "quorate"), w.lab.file(w.name())
    os.mkdir(home)
    key = w.lab.secret(w.c.api.must("POST", "/api/v1/keys", {"name": w.name(), "role": "viewer"})["secret"])
    w.run(quorate, "login", w.url, "--pin", w.c.status()["door"]["pin"], input=key, HOME=home)
    return lambda: check(w.run(quorate, "status", HOME=home).stdout, "the output")


def ansible_pins(w: World) -> Use:
    with mock.patch.dict(sys.modules, {"ansible.module_utils.basic": mock.Mock()}):  # the connection needs nothing of Ansible
        client = runpy.run_path(os.path.join(ROOT, "ansible/plugins/module_utils/client.py"))
    door, host, port = w.c.api.must("GET", "/api/v1/door"), w.host, w.port

    def use() -> None:
        connection = client["PinnedConnection"](host, port, WAIT_S, [door["pin"], door["next_pin"]])
        connection.request("GET", "/healthz")
        equal(connection.getresponse().status, 200, "the status")
        connection.close()
    return use


# ---- The changes, in the order in which they are made.

def self_signed(w: World) -> None:
    check(w.c.api.must("GET", HEARTBEAT)["pins"], "pins for curl")


def own_certificate(w: World) -> None:
    w.restart("public", certificate=w.certificate, key=w.key)
    equal(w.c.api.must("GET", HEARTBEAT)["pins"], None, "pins for curl")


def new_key_of_unknown_ca(w: World) -> None:
    certificate, key = w.lab.file("renewed.pem"), w.lab.file("renewed.key")
    w.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={NAME}",
          "-keyout", key, "-out", certificate)
    w.restart(certificate=certificate, key=key)


def new_address(w: World) -> None:
    former, w.host, w.port = w.port, NEW_NAME, free_port()
    w.door = {"listen": f"127.0.0.1:{w.port}", "addresses": [f"{w.host}:{w.port}"], "former_ports": [former]}
    w.url = f"https://{w.host}:{w.port}"
    w.restart(certificate=w.certificate, key=w.key)


def acme(w: World) -> None:
    w.restart(acme=w.pebble.door(w.port)["acme"])
    wait_for(lambda: w.pebble.serial(w.port, w.host), "the certificate", 60)
    equal(w.c.api.must("GET", HEARTBEAT)["pins"], None, "pins for curl")


def proxy(w: World) -> None:
    port, live = free_port(), f"/etc/letsencrypt/live/{NAME}"
    text, pem = example("nginx", "proxy_pass"), write(w.lab.file("quorate.pem"), w.lab.cli(w.c, "door", "certificate").stdout)
    for old, new in (("listen 443", f"listen 127.0.0.1:{port}"), (":7443", f":{w.port}"), ("/etc/nginx/quorate.pem", pem),
                     (f"{live}/fullchain.pem", w.certificate), (f"{live}/privkey.pem", w.key)):
        text = replace(text, old, new)
    w.nginx = Nginx(w.lab, "proxy", [text])
    w.nginx.start(("127.0.0.1", port))
    w.restart("self-signed", url=f"https://{NAME}:{port}")
    job = w.c.api.must("GET", HEARTBEAT)
    equal((job["pins"], [a["pins"] for a in job["alternatives"]]), (None, [job["door_pins"]]), "pins for curl at the proxy and the door")
    # As if a firewall hid the door from the job.
    text = w.lab.cli(w.c, "monitor", "heartbeat", "backup", "--script").stdout
    w.run(write(w.lab.file(w.name()), replace(text, f'send "{w.url}/', '# "'), 0o700), "--report")


def no_proxy(w: World) -> None:
    w.nginx.stop()
    w.restart()


def rotation(w: World) -> None:
    done = w.lab.cli(w.c, "door", "rotate", "--force")
    check(done.returncode == 0 and "before the previous rotation" in done.stderr, done.stderr)


THINGS = (script, join_string, enrolment_key, login, ansible_pins)
CHANGES = (self_signed, own_certificate, new_key_of_unknown_ca, new_address, acme, proxy, no_proxy, rotation)


@needs("netns", "acme", seconds=60)
def test_handed_out(lab: Lab) -> None:
    """After each change, one of each thing is handed out, and everything that was handed out so far is used."""
    w, handed_out = World(lab), []
    for change in CHANGES:
        change(w)
        handed_out += [(f"{thing.__name__} from {change.__name__}", thing(w)) for thing in THINGS]
        for what, use in handed_out:
            try:
                use()
            except Exception:
                print(f"    {what}, after {change.__name__}:")
                raise
