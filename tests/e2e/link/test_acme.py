# SPDX-License-Identifier: MIT
"""Certificates by ACME, from Pebble, the test CA of Let's Encrypt. Pebble resolves the names, and validates them at the door."""
import base64
import datetime
import http.client
import http.server
import json
import os
import re
import shutil
import signal
import ssl
import subprocess
import threading
import urllib.request

import yaml

from kit.cluster import Pair
from kit.coordinators import status_page
from kit.fronts import NAME, PAGE, Pebble
from kit.playbook import local
from kit.probes import Joined, add
from lab import BUILD, ROOT, Coordinator, Lab, check, equal, free_port, read, stays, wait_for, write
from needs import needs
from peers import Receiver, Site, certificates


def decode(base64url: str) -> bytes:
    return base64.urlsafe_b64decode(base64url + "==")


class RenewalInfoMock:
    """A mock of RFC 9773, which Debian 12's Pebble lacks. It responds to the queries itself, and passes all other requests to Pebble."""

    def __init__(self, lab: Lab, ca: Pebble) -> None:
        self.ca, self.port = ca, free_port()
        self.windows: dict[str, tuple[int, int]] = {}  # by serial number, in days from now; others get status 500
        self.replaces: list[str | None] = []  # the serial number in each order that was accepted or rejected
        self.rejects_replacements = False
        mock = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                code, headers, body = mock.respond(self, self.rfile.read(int(self.headers.get("content-length", 0))))
                self.send_response(code)
                for name, value in {**headers, "Content-Length": str(len(body))}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            do_POST = do_GET

            def log_message(self, *_: object) -> None:
                pass

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificates(lab)[1:])
        server = http.server.ThreadingHTTPServer(("127.0.0.1", self.port), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lab.closers.append(server.shutdown)

    @staticmethod
    def serial_of(certificate_id: str) -> str:
        return decode(certificate_id.split(".")[1]).lstrip(b"\0").hex().upper()

    def respond(self, request: http.server.BaseHTTPRequestHandler, body: bytes) -> tuple[int, dict[str, str], bytes]:
        if request.path.startswith("/renewal-info/"):
            days, now = self.windows.get(self.serial_of(request.path)), datetime.datetime.now(datetime.timezone.utc)
            if not days:
                return 500, {}, b""
            window = {name: (now + datetime.timedelta(days=n)).isoformat() for name, n in zip(("start", "end"), days)}
            return 200, {"Retry-After": "21600"}, json.dumps({"suggestedWindow": window, "explanationURL": "https://ca.invalid/why"}).encode()
        replaces = json.loads(decode(json.loads(body)["payload"])).get("replaces") if request.path == "/order-plz" else None
        if replaces and self.rejects_replacements:
            self.replaces.append(self.serial_of(replaces))
            return 409, {}, b'{"type": "urn:ietf:params:acme:error:alreadyReplaced"}'
        pebble = http.client.HTTPSConnection("localhost", self.ca.port, context=ssl.create_default_context(cafile=self.ca.ca_file))
        pebble.request(request.command, request.path, body or None, dict(request.headers))  # Pebble's URLs follow the header Host
        response = pebble.getresponse()
        body = response.read()
        pebble.close()
        if request.path == "/dir":
            body = json.dumps({**json.loads(body), "renewalInfo": f"https://localhost:{self.port}/renewal-info"}).encode()
        if request.path == "/order-plz" and response.status == 201:
            self.replaces.append(replaces and self.serial_of(replaces))
        return response.status, {name: response.headers[name] for name in ("Location", "Replay-Nonce") if name in response.headers}, body


@needs("netns", "acme", seconds=30)
def test_acme_issue(lab: Lab) -> None:
    """A CA that is down delays no alert and is notified. Then each name gets its certificate, which survives a restart; probes keep their pin."""
    port, receiver, shop = free_port(), Receiver(lab), Site(lab, "shop")
    ca = Pebble(lab, port)
    door = {**ca.door(port, names=[NAME], status_pages=True), "addresses": [f"127.0.0.1:{port}"]}
    c = lab.coordinator(door=door, channels=[receiver.channel]).start()
    problem = receiver.wait("the failure", type="coordinator.degraded", certificate=NAME).alert["detail"]
    check(problem.startswith(f"{NAME} has no certificate: reading the CA's directory failed: "), problem)
    check(f"{NAME} has no certificate" in status_page(lab, c), "quorate status shows the failure")
    lab.regions(c, ["tokyo"])
    line, pin = add(lab, c, "tokyo-2", "tokyo"), c.status()["door"]["pin"]
    probe = lab.probe(c, "tokyo-1", "tokyo", coordinator={"addresses": [f"127.0.0.1:{port}"], "pin": [pin]}).start()
    shop.down()
    lab.monitor(c, "shop", "http", shop.url)
    receiver.wait("an alert while the CA is down", 60, type="alert.opened")
    equal(c.text().count("acme.ordering"), 1, "orders before the backoff has passed")

    ca.start()
    c.signal(signal.SIGHUP)
    serial = wait_for(lambda: ca.serial(port), "a verified certificate", 60)
    receiver.wait("the recovery", type="coordinator.recovered", certificate=NAME)
    check(f"certificate {NAME} expires at" in status_page(lab, c), "quorate status shows the expiry")
    state = os.path.join(c.dir, "acme.json")
    equal(os.stat(state).st_mode & 0o777, 0o600, "the mode of the keys")
    for key in ("account_key", "certificate_key"):
        lab.secret(json.loads(read(state))[key].split("\n")[2])

    ca.resolve(PAGE, False)
    c.api.must("POST", "/api/v1/status-pages", {"name": "shop", "host": PAGE, "components": [{"name": "Shop", "monitors": ["shop"]}]})
    problem = receiver.wait("the failed validation", 60, type="coordinator.degraded", certificate=PAGE).alert["detail"]
    check("validation failed: the CA must reach the door at port 443" in problem, problem)
    equal(ca.serial(port), serial, "the other name's certificate")
    ca.resolve(PAGE, True)

    c.stop()
    c.start()
    equal(ca.serial(port), serial, "the certificate after a restart")
    wait_for(lambda: ca.serial(port, PAGE), "the status page's certificate", 60)
    receiver.wait("the end of a problem from before the restart", 60, type="coordinator.recovered", certificate=PAGE)
    equal((ca.orders(), ca.accounts()), (3, 1), "orders (one for the coordinator, two for the page) and accounts")
    equal(c.status()["door"]["pin"], pin, "the pin")
    done = Joined(lab, "tokyo-2").join(line)
    equal(done.returncode, 0, f"a join string from before the certificate: {done.stderr}")
    lab.wait_connected(c, probe, timeout=60)

    # a damaged file is reported, and left for the operator
    c.stop()
    write(state, "{", 0o600)
    c.start()
    wait_for(lambda: f"{state} is damaged" in (c.status()["door"]["certificate_problem"] or ""), "the damaged file in the status")
    equal((read(state), ca.orders()), ("{", 3), "the file, and the orders")


@needs("netns", "acme", "slow", seconds=70)
def test_acme_renew(lab: Lab) -> None:
    """Certificates of 30 s are renewed. A renewal that fails is notified, shows as expired, and recovers without help."""
    port, receiver = free_port(), Receiver(lab)
    ca = Pebble(lab, port, lifetime_s=30).start()
    c = lab.coordinator(door=ca.door(port), channels=[receiver.channel]).start()
    first = wait_for(lambda: ca.serial(port), "a verified certificate", 60)
    wait_for(lambda: ca.serial(port) not in (first, None), "the renewed certificate", 60)
    ca.resolve(NAME, False)
    wait_for(lambda: [m for m in receiver.messages(type="coordinator.degraded") if "validation failed" in m.alert["detail"]], "the failure", 60)
    wait_for(lambda: f"the certificate for {NAME} expired at" in status_page(lab, c), "the expiry in quorate status", 60)
    ca.resolve(NAME, True)
    wait_for(lambda: ca.serial(port), "a valid certificate again", 60)
    receiver.wait("the recovery", type="coordinator.recovered", certificate=NAME)
    equal(ca.accounts(), 1, "accounts")


@needs("netns", "acme", "slow", seconds=20)
def test_acme_renewal_info(lab: Lab) -> None:
    """A window in the past, as for a revoked certificate, starts a renewal, and its failure is notified. The CA's windows are a mock's."""
    port, receiver = free_port(), Receiver(lab)
    ca = Pebble(lab, port).start()
    mock, door = RenewalInfoMock(lab, ca), ca.door(port)
    door["acme"]["directory"] = f"https://localhost:{mock.port}/dir"
    c = lab.coordinator(door=door, channels=[receiver.channel]).start()
    first = wait_for(lambda: ca.serial(port), "a verified certificate", 60)
    wait_for(lambda: re.search(r"acme.renewal_info_failed .*HTTP status 500.* retry_s=120", c.text()), "the failed query", 60)
    equal(c.status()["door"]["certificate_problem"], None, "the problem after a failed query")

    mock.windows[first] = (30, 31)
    c.signal(signal.SIGHUP)
    at, = wait_for(lambda: re.findall(r"acme.renewal_scheduled .* at=(\S+) explanation=.?https://ca.invalid/why", c.text()), "the window", 60)
    check((datetime.datetime.fromisoformat(at) - datetime.datetime.now(datetime.timezone.utc)).days in (29, 30), f"the renewal at {at}")

    mock.windows[first] = (-2, -1)
    ca.resolve(NAME, False)
    c.signal(signal.SIGHUP)
    receiver.wait("the failed renewal", 60, type="coordinator.degraded", certificate=NAME)
    equal(mock.replaces, [None, first], "the certificates that the orders replace")

    mock.rejects_replacements = True
    ca.resolve(NAME, True)
    c.signal(signal.SIGHUP)
    receiver.wait("the recovery", 60, type="coordinator.recovered", certificate=NAME)
    check(ca.serial(port) not in (first, None), "the renewed certificate")
    equal(mock.replaces, [None, first, first, None], "the certificates that the orders replace")


@needs("netns", "acme", seconds=10)
def test_acme_external_account(lab: Lab) -> None:
    """A CA that requires an external account rejects a missing and a wrong key, and accepts its own. Later orders need no key."""
    port, key = free_port(), lab.secret(base64.urlsafe_b64encode(b"\xfb\xff" + os.urandom(30)).decode().rstrip("="))
    ca = Pebble(lab, port, externalAccountBindingRequired=True, externalAccountMACKeys={"customer-1": key}).start()
    c = lab.coordinator(door=ca.door(port)).start()
    wait_for(lambda: "set door.acme.eab_key_id" in status_page(lab, c), "the missing binding in quorate status", 60)
    path = write(lab.file("eab.key"), key[::-1] + "\n", 0o600)
    c.configure(door=ca.door(port, eab_key_id="customer-1", eab_key_file=path))
    c.signal(signal.SIGHUP)
    wait_for(lambda: "binding JWS verification error" in status_page(lab, c), "the wrong key in quorate status", 60)
    write(path, key + "\n", 0o600)
    c.signal(signal.SIGHUP)
    wait_for(lambda: ca.serial(port), "a verified certificate", 60)
    c.configure(door=ca.door(port, names=[PAGE]))
    c.signal(signal.SIGHUP)
    wait_for(lambda: ca.serial(port, PAGE), "a certificate for the bound account", 60)


@needs("netns", "root", "servers", "acme", "slow", seconds=60)
def test_acme_failover(lab: Lab) -> None:
    """The CA validates at the standby's door. Both doors serve the certificate, and after a failover it stays, with the same account."""
    pair = Pair(lab)
    ports = [int(address.split(":")[1]) for address in pair.addresses]
    ca = Pebble(lab, ports[1]).start()

    def configure(coordinator: Coordinator, port: int, *names: str) -> None:
        coordinator.configure(door={**ca.door(port, names=names), "addresses": pair.addresses})

    configure(pair.second, ports[1], NAME)
    pair.second.stop()
    pair.stand_by(pair.second)
    configure(pair.first, ports[0], NAME)
    pair.first.signal(signal.SIGHUP)
    serial = wait_for(lambda: ca.serial(ports[0]), "the certificate at the active coordinator", 90)
    wait_for(lambda: ca.serial(ports[1]) == serial, "the certificate at the standby", 60)
    key = json.loads(read(os.path.join(pair.first.dir, "acme.json")))["account_key"]
    lab.secret(key.split("\n")[2])

    pair.first.kill()
    wait_for(lambda: "coordinator.started" in pair.second.text(), "the failover", 60)
    stays(lambda: ca.serial(ports[1]) == serial, "the certificate after the failover", 3)
    configure(pair.second, ports[1], NAME, PAGE)
    pair.second.signal(signal.SIGHUP)
    wait_for(lambda: ca.serial(ports[1], PAGE), "a certificate that the new active coordinator has ordered", 90)
    equal((ca.orders(), ca.accounts()), (2, 1), "orders and accounts")


@needs(seconds=3)
def test_acme_configuration(lab: Lab) -> None:
    """Mistakes in door.acme are rejected with the key and what is accepted."""
    acme = {"directory": "https://ca.invalid/directory", "agree_to_terms": True, "names": [NAME]}
    key, bad, public = (write(lab.file(n), text, mode) for n, text, mode in (("key", "YQ==\n", 0o600), ("bad", "a b", 0o600), ("public", "YQ", 0o644)))
    for change, door, message in (
        ({}, {}, ""),
        ({"names": None}, {"addresses": [f"{NAME}:443"], "tls_min": "TLSv1.2"}, ""),
        ({"agree_to_terms": None}, {}, "door.acme.agree_to_terms: the CA issues certificates only under its terms"),
        ({"agree_to_terms": False}, {}, "door.acme.agree_to_terms"),
        ({"directory": None}, {}, "door.acme.directory: missing"),
        ({"directory": "http://ca.invalid/"}, {}, "an https:// URL"),
        ({"names": ["*.example.net"]}, {}, "without ports, wildcards"),
        ({"names": ["192.0.2.1"]}, {}, "without ports, wildcards"),
        ({"names": None}, {"addresses": ["192.0.2.1:443"]}, "door.acme.names: missing"),
        ({"email": "ops"}, {}, "one email address"),
        ({"eab_key_id": "k", "eab_key_file": key}, {}, ""),
        ({"eab_key_id": "k"}, {}, "door.acme.eab_key_file: missing"),
        ({"eab_key_file": key}, {}, "door.acme.eab_key_id: missing"),
        ({"eab_key_id": "k\u00e9", "eab_key_file": key}, {}, "printable ASCII"),
        ({"eab_key_id": "k", "eab_key_file": bad}, {}, f"{bad} contains no valid key"),
        ({"eab_key_id": "k", "eab_key_file": public}, {}, "chmod 600"),
        ({"eab_key_id": "k", "eab_key_file": key + "s"}, {}, "No such file"),
        ({}, {"listen": None}, "door.listen: missing"),
        ({}, {"certificate": "a.pem", "key": "a.key"}, "cannot be combined with door.acme"),
    ):
        path = write(lab.file("coordinator.yml"), json.dumps({"door": {"listen": "127.0.0.1:443", "acme": {**acme, **change}, **door}}), 0o600)
        done = subprocess.run([os.path.join(BUILD, "quorate-coordinator"), "-c", path, "--check-config"], env=lab.env, capture_output=True, text=True)
        check(bool(done.returncode) == bool(message) and message in done.stdout + done.stderr, f"{change} {door}: {done.returncode} {done.stderr}")


@needs("root", seconds=3)
def test_certificate_unreadable(lab: Lab) -> None:
    """A certificate that the coordinator may not read is reported with its path."""
    _, cert, key = certificates(lab)
    os.chmod(cert, 0)
    c = lab.coordinator(door={"listen": f"127.0.0.1:{free_port()}", "certificate": cert, "key": key},
                        prefix=["setpriv", "--bounding-set", "-dac_override,-dac_read_search"]).start()
    check(c.status()["door"]["certificate_problem"].startswith(f"cannot read {cert}: Permission denied; this program runs as"), "the problem")


@needs("slow", seconds=15)
def test_ansible_certificates(lab: Lab) -> None:
    """The files that the role derives from its variables: ACME, the ports that stay open, and a certificate, which a coordinator serves.
    The role's tasks need a host with systemd, and do not run here."""
    role, folder = os.path.join(ROOT, "ansible/roles/coordinator"), lab.file("credentials")
    shutil.copytree(f"{role}/templates", lab.file("templates"))
    os.makedirs(folder)

    def files(**variables: object) -> dict:
        """Writes them to FOLDER, and returns the configuration."""
        results = local(lab, [("include_vars", {"file": f"{role}/defaults/main.yml"}), ("include_vars", {"file": f"{role}/vars/main.yml"}), {
            "copy": {"dest": folder + "/{{ item.path | basename }}", "content": "{{ item.secret | default(item.content) }}",
                     "mode": "{{ item.mode | default('0644') }}"},
            "loop": "{{ quorate_coordinator_files }}", "when": "item.secret | default(item.content) | length > 0"}],
            "-e", "@" + write(lab.file("variables.json"), json.dumps({"quorate_coordinator_addresses": [f"{NAME}:443"], **variables}), 0o600))
        equal([r.get("msg") for r in results if r.get("failed")], [], "tasks that failed")
        done = subprocess.run([os.path.join(BUILD, "quorate-coordinator"), "-c", f"{folder}/coordinator.yml", "--check-config"],
                              env=lab.env, capture_output=True, text=True)
        equal(done.returncode, 0, done.stderr)
        return yaml.safe_load(read(f"{folder}/coordinator.yml"))

    acme = {"directory": "https://ca.invalid/directory", "agree_to_terms": True}
    equal(files(quorate_coordinator_acme=acme)["door"]["acme"], acme, "door.acme")

    used = {"listen": "[::]:7443", "addresses": [f"{NAME}:7443"]}
    for installed, variables, former in ((used, {}, [7443]), ({"listen": "[::]:7443"}, {}, None), ({**used, "former_ports": [443, 8443]}, {}, [8443, 7443]),
                                         (used, {"quorate_coordinator_former_ports": []}, None)):
        content = base64.b64encode(json.dumps({"door": installed}).encode()).decode()
        equal(files(quorate_coordinator_installed={"content": content}, **variables)["door"].get("former_ports"), former, f"after {installed}")

    (ca, cert, key), port = certificates(lab), free_port()
    door = files(quorate_coordinator_certificate=read(cert), quorate_coordinator_certificate_key=read(key))["door"]
    c = lab.coordinator(door={**door, "listen": f"127.0.0.1:{port}"})
    c.env["CREDENTIALS_DIRECTORY"] = folder  # in place of /etc/quorate
    c.start()
    with urllib.request.urlopen(f"https://localhost:{port}/healthz", context=ssl.create_default_context(cafile=ca)) as response:
        equal(response.status, 200, "a verified request")
