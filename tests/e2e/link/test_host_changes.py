# SPDX-License-Identifier: MIT
"""Running programs notice what changes on their hosts, and --check-config warns of files that they could not use."""
import http.server
import json
import os
import re
import signal
import ssl
import subprocess
import threading
import time
from typing import Any

from kit.probes import Joined, add, door_coordinator, joined_probe, line_of, name_server, standing
from kit.providers import Mock
from lab import Child, Coordinator, Lab, Probe, check, equal, read, wait_for, write
from needs import needs
from peers import certificates, run


def capabilities(c: Coordinator, name: str) -> dict[str, Any]:
    return c.api.must("GET", f"/api/v1/probes/{name}")["capabilities"] or {}


@needs("virtual")
def test_edit_before_join(lab: Lab) -> None:
    """A waiting probe starts with the file as it is at the join, even if that has another state directory."""
    c = door_coordinator(lab)
    lab.regions(c, ["tokyo"])
    p = Joined(lab, "tokyo-1")
    p.argv.append("--wait")
    p.start()
    wait_for(lambda: "probe.waiting" in p.text(), "the probe to wait")
    write(p.path, f"state_dir: {lab.file('elsewhere')}\nports: [443]\n")
    equal(p.join(add(lab, c, p.name, "tokyo")).returncode, 0, "join")
    wait_for(lambda: capabilities(c, p.name).get("ports") == ["443"], "the probe to start with the new limits")


@needs("virtual")
def test_new_token(lab: Lab) -> None:
    """A running probe that joins again uses its new token without a restart."""
    c = door_coordinator(lab)
    lab.regions(c, ["tokyo"])
    p = joined_probe(lab, c).start()
    wait_for(lambda: standing(c, p.name) == "voting", "the probe to vote")
    equal(p.join(line_of(lab, lab.cli(c, "probe", "token", p.name))).returncode, 0, "join")
    p.token()
    wait_for(lambda: c.text().count("probe.joined") > 1 and standing(c, p.name) == "voting", "a session with the new token", 60)
    second = subprocess.run(p.argv, env=lab.env, capture_output=True, text=True, timeout=60)
    check("probe.duplicate" in second.stderr, f"a second process with the new token: {second}")


@needs("netns", seconds=8)
def test_new_ping_permission(lab: Lab) -> None:
    """A probe announces pings once its group may send them."""
    groups = "/proc/sys/net/ipv4/ping_group_range"
    write(groups, "1 0")
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    p = lab.probe(c, "tokyo-1", "tokyo", prefix=["setpriv", "--bounding-set=-net_raw"]).start()
    equal(wait_for(lambda: capabilities(c, p.name), "the probe")["icmp"], False, "pings at the start")
    write(groups, "0 0")
    wait_for(lambda: capabilities(c, p.name)["icmp"], "the announcement", 60)
    lab.wait_state(c, lab.monitor(c, "host", "ping", "127.0.0.1"), "up", 60)


@needs("netns", seconds=6)
def test_resolv_conf_becomes_readable(lab: Lab) -> None:
    """doctor finds a resolv.conf that the probe cannot read, and the running probe follows its remedy."""
    name_server(lab, "127.0.0.53")
    os.chmod("/etc/resolv.conf", 0)
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    p = lab.probe(c, "tokyo-1", "tokyo", prefix=["setpriv", "--bounding-set=-dac_override,-dac_read_search"]).start()
    lab.wait_connected(c, p)
    lab.monitor(c, "shop", "tcp", "shop.example.test:443")

    def diagnosis() -> str:
        return subprocess.run([*p.prefix, *p.argv, "doctor", "--quiet"], env=lab.env, capture_output=True, text=True, timeout=100).stdout

    found = " ".join(diagnosis().split())
    check("cannot be read" in found and "chmod a+r /etc/resolv.conf" in found, found)
    run("chmod", "a+r", "/etc/resolv.conf")
    wait_for(lambda: "resolver.reread" in p.text(), "the probe to read the file again", 30)
    check("resolv.conf" not in diagnosis(), "doctor after the remedy")


class Accepting(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


def tls_receiver(lab: Lab, address: str, cert: str, key: str) -> str:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(cert, key)
    server = http.server.HTTPServer((address, 0), Accepting)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    lab.closers.append(server.shutdown)
    return f"https://{address}:{server.server_port}/"


@needs("netns", seconds=4)
def test_receiver_certificates(lab: Lab) -> None:
    """`channel test` names the fault of a certificate, and a CA that is added to the host is trusted without a restart."""
    ca, cert, key = certificates(lab)
    own, own_key, expired = (lab.file(name) for name in ("own.pem", "own.key", "expired.pem"))
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=own", "-keyout", own_key, "-out", own)
    run("openssl", "x509", "-req", "-in", lab.file("tls", "csr"), "-CA", ca, "-CAkey", lab.file("tls", "ca.key"), "-days", "-1", "-out", expired)
    os.mkdir(lab.file("certs"))
    bundle = write(lab.file("certs", "ca-certificates.crt"), read("/etc/ssl/certs/ca-certificates.crt"))
    run("mount", "--bind", lab.file("certs"), "/etc/ssl/certs")
    servers = {"good": ("127.0.0.1", cert, key), "other": ("127.0.0.2", cert, key), "own": ("127.0.0.1", own, own_key), "old": ("127.0.0.1", expired, key)}
    c = lab.coordinator(channels=[{"name": name, "slack": tls_receiver(lab, *server)} for name, server in servers.items()]).start()

    def assert_says(name: str, *parts: str) -> None:
        done = lab.cli(c, "channel", "test", name)
        check(done.returncode != 0 and all(part in " ".join((done.stdout + done.stderr).split()) for part in parts), f"{name}: {done}")

    wait_for(lambda: time.time() - os.stat(bundle).st_ctime > 2, "a file that is old enough to be cached")
    assert_says("good", "unknown issuer", "update-ca-certificates")
    assert_says("own", "is self-signed", "update-ca-certificates")
    write(bundle, read(ca))
    equal(lab.cli(c, "channel", "test", "good").returncode, 0, "the test with the new CA")
    assert_says("other", "is for another host")
    assert_says("old", "has expired", "renew")


@needs("virtual")
def test_no_probe_may_check(lab: Lab) -> None:
    """The message does not blame a silent probe if a region has none, or none that permits the monitor."""
    chat = Mock(lab)
    chat.got["slack"] = []
    c = lab.coordinator(channels=[{"name": "chat", "slack": f"http://127.0.0.1:{chat.port}/slack/hook", "digest": "0s"}]).start()
    lab.regions(c, ["tokyo", "sydney"])
    p = lab.probe(c, "tokyo-1", "tokyo").start()
    lab.wait_connected(c, p)
    quorum = {"undetermined_after": "5s"}
    lab.wait_state(c, lab.monitor(c, "api", "tcp", f"127.0.0.1:{c.port}", regions=["tokyo"], quorum=quorum), "up")
    lab.monitor(c, "far", "tcp", f"127.0.0.1:{c.port}", regions=["sydney"], quorum=quorum)
    write(p.path, json.dumps({**p.conf, "ports": [443]}))
    p.signal(signal.SIGHUP)

    def messages() -> str:
        return "\n".join(json.dumps(r.body) for r in chat.got["slack"])

    wait_for(lambda: all(re.search(rf"\b{name}\b.{{0,300}}no probe that may check it", messages()) for name in ("api", "far")), "both messages", 90)
    check("sends no results" not in messages(), messages())


def warnings_of(program: Child, *prefix: str, **env: str) -> str:
    done = subprocess.run([*prefix, *program.argv, "--check-config"], env={**program.lab.env, **env}, capture_output=True, text=True, timeout=60)
    equal(done.returncode, 0, f"the exit status of --check-config: {done.stderr}")
    return done.stderr


@needs()
def test_check_config_programs(lab: Lab) -> None:
    """A program that cannot be executed gets a warning."""
    files = {"/bin/true": "", lab.file("absent"): "No such file", write(lab.file("text"), ""): "not executable", lab.dir: "not a regular file"}
    for file, words in files.items():
        said = warnings_of(Probe(lab, "tokyo-1", "t" * 32, {}, programs=[{"name": "disk", "command": [file]}]))
        check(f"warning: programs[0].command: {file}: {words}" in said if words else said == "", f"{file}: {said}")


@needs("netns")
def test_check_config_secrets(lab: Lab) -> None:
    """A channel's secret file that cannot be used gets a warning, unless the service may get it as a credential."""
    token = lab.file("ntfy.token")
    c = lab.coordinator(channels=[{"name": "ops", "ntfy": "https://ntfy.example.test/ops", "token_file": token}])
    check("warning: channels[0].token_file: " + token in warnings_of(c), "a missing file")
    os.mkdir(lab.file("credentials"))
    write(lab.file("credentials", "ntfy.token"), "tk_abc", 0o400)
    equal(warnings_of(c, CREDENTIALS_DIRECTORY=lab.file("credentials")), "", "with the credential")
    equal(warnings_of(c, CREDENTIALS_DIRECTORY=lab.file("withheld")), "", "without the unit's credentials")
    write(token, "tk_abc")
    check("600" in warnings_of(c), "a file that others can read")
    os.chmod(token, 0o600)
    equal(warnings_of(c), "", "after the remedy")
    os.chmod(token, 0)
    unprivileged = ("setpriv", "--bounding-set=-dac_override,-dac_read_search")
    equal(warnings_of(c, *unprivileged), "", "for a user who may not be the service's")
    check(token in warnings_of(c, *unprivileged, "sh", "-c", 'SYSTEMD_EXEC_PID=$$ exec "$0" "$@"'), "for the service's user")
    os.remove(token)
    run("mount", "-t", "tmpfs", "none", "/run")
    os.makedirs("/run/systemd/system/quorate-coordinator.service.d")
    write("/run/systemd/system/quorate-coordinator.service.d/token.conf", "[Service]\nLoadCredential=ntfy.token:/root/token\n")
    equal(warnings_of(c), "", "if a drop-in has the credential")
