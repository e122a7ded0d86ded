# SPDX-License-Identifier: MIT
"""The static programs, as an ordinary user in a root that has no C library, and on a bare host. Run by `make check-static`."""
import base64
import contextlib
import glob
import ipaddress
import json
import os
import platform
import re
import shutil
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time
import urllib.request

from kit.artifacts import HTTP3, PROCESSORS, built, native
from kit.clocks import faketime
from kit.hosts import Host
from kit.mail import PASSWORD, MailServer
from kit.manual_hosts import as_user, block
from kit.names import Unbound
from lab import ROOT, WAIT_S, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Network, Nginx, certificates, server

NOBODY = 65534
BUNDLES = {"Debian": "etc/ssl/certs/ca-certificates.crt", "RHEL": "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
           "Amazon Linux": "etc/pki/tls/certs/ca-bundle.crt", "Alpine": "etc/ssl/cert.pem", "SUSE": "etc/ssl/ca-bundle.pem"}
TEXTS = {"Shift_JIS": "営業中ｶﾅ", "EUC-JP": "営業中丂", "ISO-2022-JP": "営業中", "EUC-KR": "영업중", "Big5": "營業中", "windows-1252": "geöffnet €",
         "KOI8-R": "открыто", "UTF-16LE": "営業中😀", "UTF-16BE": "営業中😀", "GBK": "营业中"}
PROGRAMS = ("quorate-coordinator", "quorate-probe", "quorate")
KERNELS = {"amd64": "3.2.0", "arm64": "3.7.0", "armhf": "3.2.0"}  # in the ABI note of Debian 12's crt1.o
DAYS = 20 * 365  # beyond a time_t of 32 bits


class Root:
    """A directory with PROGRAMS and the probe's configuration, and qemu if the processor is another."""

    def __init__(self, lab, arch, programs=("quorate-probe",), http3=False):
        self.lab, self.dir = lab, lab.file("root")
        for directory in ("etc/quorate", "state", "tmp"):
            os.makedirs(self.file(directory))
        os.chown(self.file("state"), NOBODY, NOBODY)
        os.chmod(self.file("state"), 0o700)
        os.chmod(self.file("tmp"), 0o1777)
        for program in programs:
            shutil.copy(built(HTTP3 if http3 else program, arch), self.file(program))
        emulator = [] if PROCESSORS[arch] == platform.machine() else ["/qemu"]
        if emulator:
            shutil.copy(f"/usr/bin/qemu-{PROCESSORS[arch]}-static", self.file("qemu"))
        self.enter = [shutil.which("chroot"), f"--userspec={NOBODY}:{NOBODY}", self.dir, *emulator]
        self.argv = [*self.enter, "/quorate-probe"]
        self.put("etc/resolv.conf", "nameserver 127.0.0.1\n")
        self.put("etc/passwd", f"visitor:x:{NOBODY}:{NOBODY}::/:\n")
        self.put("etc/quorate/probe.yml", "state_dir: /state\ntoken_file: /state/token\nallow: [127.0.0.0/8]\nmin_interval: 1s\n")
        # Files of the host that must have no effect.
        self.put("etc/nsswitch.conf", "passwd: sss\nhosts: resolve\nservices: db\n")
        self.put("usr/lib/ssl/openssl.cnf", "config_diagnostics = 1\nopenssl_conf = a\n[a]\nproviders = b\n[b]\nfips = c\n[c]\nactivate = 1\n")

    def file(self, name):
        return os.path.join(self.dir, name)

    def put(self, name, text):
        os.makedirs(os.path.dirname(self.file(name)), exist_ok=True)
        return write(self.file(name), text)

    def put_secret(self, name, text):
        path = self.put(name, text)
        os.chown(path, NOBODY, NOBODY)
        os.chmod(path, 0o600)
        return "/" + name

    def run(self, *argv, program="quorate-probe", input="", **env):
        return subprocess.run([*self.enter, "/" + program, *argv], env=env, input=input, capture_output=True, text=True, timeout=2 * WAIT_S)

    def must(self, program, *argv, **options):
        done = self.run(*argv, program=program, **options)
        equal(done.returncode, 0, f"{program} {argv}: {done.stdout}{done.stderr}")
        return done.stdout

    def check(self, *argv, **env):
        done = self.run("check", "-o", "ndjson", "--timeout", "50s", *argv, **env)
        check(done.stdout.startswith("{"), f"check {argv}: status {done.returncode}: {done.stderr}")
        return json.loads(done.stdout)

    def expect(self, reason, *argv, **env):
        result = self.check(*argv, **env)
        equal("up" if result["verdict"] == "up" else result["reason"], reason, f"check {argv}: {result}")
        return result


def start_servers(lab, tls):
    """unbound on port 53, and nginx; the site's URL."""
    names = Unbound(lab, records=dict.fromkeys(["shop.test", "other.test", "door.test", "mail.test"], "127.0.0.1"))
    write(names.argv[-1], read(names.argv[-1]).replace("server:\n", "server:\ninterface: 127.0.0.1@53\n", 1))
    names.run()
    os.mkdir(lab.file("pages"))
    for charset, text in {**TEXTS, "UTF-8": "open"}.items():
        with open(lab.file("pages", charset), "wb") as page:
            page.write(f"<p>{text}</p>".encode(charset))
    port = free_port()
    pages = "".join(f'location = /{charset} {{ default_type "text/html; charset={charset}"; }}\n' for charset in TEXTS)
    Nginx(lab, "site", [server(f"127.0.0.1:{port} http2", f"root {lab.file('pages')}; index UTF-8; {pages}", tls)]).start(("127.0.0.1", port))
    return f"https://shop.test:{port}/"


def checks(root, url, ca):
    root.expect("internal.error", url)  # no trusted certificates: no vote
    for bundle in BUNDLES.values():
        path = root.put(bundle, read(ca))
        root.expect("up", url)
        os.remove(path)
    root.put("own.pem", read(ca))
    result = root.expect("up", url, "--expect-http-version", "2", "--certificate-days-critical", "14", SSL_CERT_FILE="/own.pem")
    check(f'"{time.gmtime(time.time() + DAYS * 86400).tm_year}-' in json.dumps(result), f"the certificate's expiry in {result}")

    root.put(BUNDLES["SUSE"], read("/etc/ssl/certs/ca-certificates.crt"))
    root.expect("tls.unknown_issuer", url)
    root.put(BUNDLES["SUSE"], read(ca))
    root.expect("tls.wrong_name", url.replace("shop", "other"))
    root.expect("dns.nxdomain", url.replace("shop", "absent"))
    root.expect("up", "dns", "shop.test", "--answers-exactly", "127.0.0.1")
    write("/proc/sys/net/ipv4/ping_group_range", f"{NOBODY} {NOBODY}")  # of the test's own network namespace
    root.expect("up", "ping", "shop.test", "--packets", "1")
    for charset, text in TEXTS.items():
        root.expect("internal.error" if charset == "GBK" else "up", url + charset, "--body-contains", text)


def by_authority(lab, line):
    """The join string LINE, changed so that the coordinator is verified by the system's trusted certificates."""
    prefix, _, text = line.strip().partition(":")
    content = json.loads(base64.urlsafe_b64decode(text + "=="))
    content.pop("pin", None)
    content["ca_name"] = "door.test"
    return lab.secret(prefix + ":" + base64.urlsafe_b64encode(json.dumps(content).encode()).decode().rstrip("="))


def listen(lab, path):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    lab.closers.append(receiver.close)
    receiver.bind(path)
    os.chmod(path, 0o666)
    receiver.settimeout(WAIT_S)
    return receiver


def joins_and_votes(lab, root, url, tls):
    door = free_port()
    coordinator = lab.coordinator(door={"listen": f"127.0.0.1:{door}", "addresses": [f"door.test:{door}"]})
    for source, name in zip(tls, ("door.crt", "door.key")):  # probes are shown the door's own certificate, not door.certificate
        write(os.path.join(coordinator.dir, name), read(source), 0o600)
    coordinator.start()
    lab.regions(coordinator, ["tokyo"])
    line = by_authority(lab, lab.cli(coordinator, "probe", "add", "tokyo-1", "--region", "tokyo").stdout)
    os.rename(root.file(BUNDLES["SUSE"]), root.file("aside"))
    check(root.run("join", input=line).returncode != 0, "joined without trusted certificates")
    os.rename(root.file("aside"), root.file(BUNDLES["SUSE"]))
    done = root.run("join", input=line)
    equal(done.returncode, 0, f"join: {done.stdout}{done.stderr}")
    report = root.run("doctor").stdout
    check("visitor" in report and "FAIL" not in report, f"doctor: {report}")

    manager = listen(lab, root.file("run/notify"))  # stands in for systemd
    probe = Child(lab, "tokyo-1", root.argv, env={"NOTIFY_SOCKET": "/run/notify", "WATCHDOG_USEC": "10000000"}).start()
    check(manager.recv(4096).startswith(b"READY=1"), "the first notification")
    check(manager.recv(4096).startswith(b"WATCHDOG=1"), "the second notification")
    manager.close()
    lab.wait_connected(coordinator, probe)
    shop = lab.monitor(coordinator, "shop", "http", url, interval="10s", timeout="10s")
    lab.wait_state(coordinator, shop, "up")
    os.remove(lab.file("pages", "UTF-8"))
    lab.wait_state(coordinator, shop, "down")
    equal(probe.stop(), 0, "the probe's exit status")

    journal, log = listen(lab, root.file("run/systemd/journal/socket")), os.stat(probe.log)  # stands in for journald
    probe.env["JOURNAL_STREAM"] = f"{log.st_dev}:{log.st_ino}"
    probe.start()
    entry = journal.recv(65536)
    journal.close()
    check(b"\nPRIORITY\n\1\0\0\0\0\0\0\0" in entry and b"\nMESSAGE\n" in entry, f"the journal's entry: {entry!r}")
    probe.kill()


def run_static(lab, arch, http3=False):
    ca, *tls = certificates(lab, days=DAYS, names="DNS:shop.test,DNS:door.test")
    url, root = start_servers(lab, tls), Root(lab, arch, http3=http3)
    checks(root, url, ca)
    joins_and_votes(lab, root, url, tls)


@needs("netns", "root", "by_name")
def test_static_amd64(lab):
    """The static probe verifies HTTPS by host name with the trusted certificates of each distribution, joins, and votes."""
    run_static(lab, "amd64")


@needs("netns", "root", "by_name")
def test_static_arm64(lab):
    """The same for arm64."""
    run_static(lab, "arm64")


@needs("netns", "root", "by_name")
def test_static_armhf(lab):
    """The same for 32-bit ARM."""
    run_static(lab, "armhf")


@needs("by_name")
def test_static_tolerance(lab):
    """The static probe accepts responses that Chromium shows and that libcurl 8.23 rejects. The server is a mock."""
    heads = [b"HTTP/1.1 200 OK\r\nX: a\r", b"HTTP/1.1  200 OK", b"HTTP/1.1 200 OK\r\nContent-Length: 2;", b"HTTP/1.1 200 OK\r\nTransfer-Encoding: none"]
    with socket.create_server(("127.0.0.1", 0)) as listener:
        listener.settimeout(WAIT_S)
        for head in heads:
            probe = subprocess.Popen([built("quorate-probe", native()), "check", "--allow", "127.0.0.0/8", "--timeout", "50s",
                                      f"http://127.0.0.1:{listener.getsockname()[1]}/"], stdout=subprocess.PIPE, text=True)
            with listener.accept()[0] as client:
                client.recv(4096)
                client.sendall(head + b"\r\n\r\nok")
            said = probe.communicate()[0]
            equal(probe.returncode, 0, f"{head!r}: {said}")


@needs("netns", "root", "by_name")
def test_static_http3_arm64(lab: Lab) -> None:
    """The HTTP/3 build passes the test of the static probe for arm64."""
    run_static(lab, "arm64", http3=True)


@needs("netns", "root", "by_name")
def test_static_http3_armhf(lab: Lab) -> None:
    """The HTTP/3 build passes the test of the static probe for armhf."""
    run_static(lab, "armhf", http3=True)


@needs("netns", "root", "by_name")
def test_static_kernel(lab: Lab) -> None:
    """No program declares a newer kernel than Debian 12's C library does, and the HTTP/3 build works with the system calls of Linux 3.17."""
    programs = glob.glob(f"{ROOT}/build/static/quorate*-linux-*")
    check(built(HTTP3, native()) in programs, f"the programs: {programs}")
    for path in programs:
        notes = subprocess.check_output(["readelf", "--notes", path], text=True)
        equal(re.findall(r"OS: Linux, ABI: (\S+)", notes), [KERNELS[path.rpartition("-")[2]]], f"the kernel that {path} declares")
    ca, *tls = certificates(lab, days=DAYS, names="DNS:shop.test,DNS:door.test")
    url, root = start_servers(lab, tls), Root(lab, native(), http3=True)
    old_kernel = [sys.executable, ROOT + "/tests/e2e/deployment/old_kernel.py"]
    newer = subprocess.run([*old_kernel, sys.executable, "-c", "import os; os.pidfd_open(1)"], capture_output=True, text=True)
    check("not implemented" in newer.stderr, f"a call of Linux 5.3: {newer.stderr}")
    root.enter[:0] = root.argv[:0] = old_kernel
    checks(root, url, ca)
    joins_and_votes(lab, root, url, tls)


@needs("netns", "root", "qemu_shared", "by_name")
def test_static_2038(lab: Lab) -> None:
    """The HTTP/3 build for armhf, and its OpenSSL, tell the time after 2038. libfaketime sets the clock of a dynamically linked qemu."""
    ca, *tls = certificates(lab, days=DAYS)
    port, expiry = free_port(), time.gmtime().tm_year + DAYS // 365
    Nginx(lab, "site", [server(f"127.0.0.1:{port}", "return 200;", tls)]).start(("127.0.0.1", port))
    for year, expected in ((2039, "up"), (expiry + 1, "tls.expired")):
        env = {"LD_PRELOAD": faketime(), "FAKETIME": f"@{year}-06-15 12:00:00", "DONT_FAKE_MONOTONIC": "1", "SSL_CERT_FILE": ca}
        done = subprocess.run(["/usr/bin/qemu-arm", built(HTTP3, "armhf"), "check", "-o", "ndjson", "--allow", "127.0.0.0/8", "--timeout", "50s",
                               f"https://127.0.0.1:{port}/"], env=env, capture_output=True, text=True, timeout=2 * WAIT_S)
        check(f'"{year}-06-15T' in done.stdout, f"the time of a check in {year}: {done}")
        result = json.loads(done.stdout)
        equal("up" if result["verdict"] == "up" else result["reason"], expected, f"a check in {year}: {result}")


def answer_queries(lab, server, zone):
    """Serves ZONE, which maps a name and a type to an address, to a response code, or to None for no response. unbound cannot drop single queries."""
    def serve():
        with contextlib.suppress(OSError):
            while True:
                query, client = server.recvfrom(512)
                end = query.index(0, 12)
                name = re.sub(rb"[\x01-\x1f]", b".", query[13:end]).decode()
                kind = {1: "A", 28: "AAAA"}[query[end + 2]]
                found = zone.get((name, kind), 0 if any(name == known for known, _ in zone) else 3)
                data = ipaddress.ip_address(found).packed if isinstance(found, str) else b""
                record = b"\xc0\x0c" + query[end + 1:end + 5] + struct.pack("!IH", 0, len(data)) + data if data else b""
                if found is not None:
                    server.sendto(query[:2] + struct.pack("!5H", 0x8180 | (0 if data else found), 1, bool(data), 0, 0) + query[12:end + 5] + record, client)

    lab.closers.append(server.close)
    threading.Thread(target=serve, daemon=True).start()


@needs("netns", "root", "by_name", seconds=10)
def test_static_resolver(lab):
    """Requests of the static programs find a host wherever glibc finds it with the same resolv.conf."""
    root, port = Root(lab, native(), ("quorate",)), free_port()
    subprocess.run(["ip", "address", "add", "fe80::1/64", "dev", "lo", "nodad"], check=True)
    names = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    names.bind(("::", 53))
    answer_queries(lab, names, {
        ("door", "A"): "127.0.0.1", ("door.test", "A"): "127.0.0.1", ("six.test", "AAAA"): "::1", ("lossy.test", "A"): "127.0.0.1", ("lossy.test", "AAAA"): None,
        ("door.test.broken", "A"): 2, ("door.test.broken", "AAAA"): 2})
    Nginx(lab, "site", [server(f"{host}:{port}", "return 418;") for host in ("127.0.0.1", "[::1]")]).start(("127.0.0.1", port))
    root.put("etc/hosts", "127.0.0.1 listed.test\n")
    subprocess.run(["mount", "--bind", root.file("etc/resolv.conf"), "/etc/resolv.conf"], check=True)
    subprocess.run(["mount", "--bind", root.file("etc/hosts"), "/etc/hosts"], check=True)
    local = "nameserver 127.0.0.1\n"
    for conf, host, exists in [
            (local, "door.test", True), (local, "six.test", True), (local, "listed.test", True), (local, "absent.test", False),
            ("nameserver fe80::1%lo\n", "door.test", True), (local + "search .\n", "door", True), (local + "search test\n", "six", True),
            (local + "search broken\noptions ndots:5\n", "door.test", True), (local + "options timeout:1 attempts:1\n", "lossy.test", True)]:
        root.put("etc/resolv.conf", conf)
        equal(subprocess.run(["getent", "ahosts", host], capture_output=True).returncode == 0, exists, f"glibc finds {host} with {conf!r}")
        done = root.run("--url", f"https://{host}:{port}", "status", program="quorate", QUORATE_API_KEY="key")
        equal("resolve" not in done.stderr, exists, f"{host} with {conf!r}: {done.stderr}")


# ---- the coordinator and the command line
MECHANISMS = ("plain", "login", "cram-md5")  # libcurl rejects the form of Dovecot's challenge for DIGEST-MD5


class Installation:
    """The three programs in ROOT. The command line reaches the door by name, and verifies it with the system's certificates."""

    def __init__(self, lab, root, channels, tls):
        self.root, self.port = root, free_port()
        os.mkdir(root.file("var"))
        os.chown(root.file("var"), NOBODY, NOBODY)
        door = {"listen": f"127.0.0.1:{self.port}", "addresses": [f"door.test:{self.port}"],
                "certificate": root.put_secret("etc/quorate/door.crt", read(tls[0])), "key": root.put_secret("etc/quorate/door.key", read(tls[1]))}
        root.put("etc/quorate/coordinator.yml", json.dumps({"state_dir": "/var/coordinator", "door": door, "channels": channels}))
        self.env = {"QUORATE_URL": f"https://door.test:{self.port}", "QUORATE_API_KEY_FILE": "/var/coordinator/admin.key"}
        self.coordinator = Child(lab, "coordinator", [*root.enter, "/quorate-coordinator"], env={"RUNTIME_DIRECTORY": ""}).start()
        wait_for(lambda: not self.coordinator.alive() or self.attempt("status").stdout, "the coordinator", 120)
        check(self.coordinator.alive(), self.coordinator.text())

    def attempt(self, *argv):
        return self.root.run(*argv, program="quorate", **self.env)

    def cli(self, *argv):
        return self.root.must("quorate", *argv, **self.env)


def channels_work(site, mail):
    for name in (*MECHANISMS, "hook"):
        site.cli("channel", "test", name)
    wait_for(lambda: mail.logins() == [name.upper() for name in MECHANISMS], "the mechanisms in the log of Postfix")
    # Dovecot has no NTLM, so this shows only that libcurl has it.
    for name, words in (("ntlm", "offers no login mechanism"), ("gssapi", "does not support"), ("misnamed", "certificate")):
        done = site.attempt("channel", "test", name)
        check(done.returncode == 1 and words in done.stderr, f"the channel {name}: {done.stderr}")


def needs_nothing_of_glibc(site, url):
    """Character sets, the width of characters and time zones, for which glibc would load or read files of its own."""
    for charset, name in (("cp932", "髙橋商店のみせ"), ("cp1252", "Café €")):
        with open(site.root.file("list.csv"), "wb") as file:
            file.write(f"Name,URL\n{name},{url}KOI8-R?{charset}\n".encode(charset))
        site.cli("monitor", "add", "--list", "/list.csv", "--charset", "Shift_JIS" if charset == "cp932" else charset)
    rows = {line.split()[0]: line for line in site.cli("monitor", "list").splitlines() if "https://" in line}
    equal(rows["髙橋商店のみせ"].index("https://") + 7, rows["Café"].index("https://"), f"columns after seven wide characters in {rows}")

    os.makedirs(site.root.file("usr/share/zoneinfo/Asia"))
    shutil.copy("/usr/share/zoneinfo/Asia/Kathmandu", site.root.file("usr/share/zoneinfo/Asia"))
    window = site.cli("maintenance", "add", "--label", "team=web", "--every", "monday", "--at", "06:00", "--zone", "Asia/Kathmandu", "--for", "1h", "-o", "json")
    check("T00:15:00" in window, f"a window at 06:00 in UTC+5:45: {window}")


def run_alert(lab, arch):
    ca, *tls = certificates(lab, names="DNS:shop.test,DNS:door.test,DNS:mail.test")
    url, mail, root = start_servers(lab, tls), MailServer(lab, " ".join(MECHANISMS)), Root(lab, arch, PROGRAMS)
    root.put(BUNDLES["RHEL"], read(ca))
    hook = free_port()  # without HTTP/2, over which nginx may reset the stream of a body that it does not read
    Nginx(lab, "hook", [server(f"127.0.0.1:{hook}", "return 204;", tls)]).start(("127.0.0.1", hook))
    email = {"email": ["ops@example.test"], "from": "quorate@example.test", "server": f"mail.test:{mail.ports['starttls']}", "user": "quorate",
             "password_file": root.put_secret("etc/quorate/password", lab.secret(PASSWORD)), "kinds": ["certificate"]}
    site = Installation(lab, root, [
        *({**email, "name": auth, "auth": auth} for auth in (*MECHANISMS, "ntlm", "gssapi")),
        {**email, "name": "misnamed", "server": email["server"].replace("mail", "other")},
        {**email, "name": "alerts", "server": f"mail.test:{mail.ports['tls']}", "tls": "implicit", "kinds": ["down"], "digest": "0s"},
        {"name": "hook", "webhook": f"https://shop.test:{hook}/", "kinds": ["certificate"]}], tls)
    channels_work(site, mail)

    site.cli("region", "add", "tokyo")
    root.must("quorate-probe", "join", input=lab.secret(site.cli("probe", "add", "tokyo-1", "--region", "tokyo").strip()))
    Child(lab, "tokyo-1", root.argv).start()
    wait_for(lambda: " voting " in site.cli("probe", "list"), "the probe to vote", 60)
    site.cli("monitor", "add", "shop", "--http", url, "--interval", "10s", "--timeout", "10s")
    wait_for(lambda: "shop is up" in site.cli("explain", "shop"), "the monitor to be up", 60)
    os.remove(lab.file("pages", "UTF-8"))
    wait_for(lambda: any(m["Subject"].startswith("shop") and "down" in m["Subject"] for m in mail.mails()), "the alert by email", 120)

    needs_nothing_of_glibc(site, url)
    browser = ssl.create_default_context(cafile=ca)
    browser.check_hostname = False  # only the root uses the test's name server
    with urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=browser)).open(
            f"https://127.0.0.1:{site.port}/", timeout=WAIT_S) as page:
        check(b"<script" in page.read(), "the dashboard")
    root.must("quorate-coordinator", "backup", "/var/backup")
    root.must("quorate-coordinator", "check", "/var/backup")
    root.put("postgresql.yml", "store: postgresql://quorate@door.test/quorate\n")
    done = root.run("-c", "/postgresql.yml", "--check-config", program="quorate-coordinator")
    check(done.returncode == 1 and "does not support PostgreSQL" in done.stderr, f"a store on PostgreSQL: {done.stderr}")


@needs("netns", "root", "servers", "dashboard", "by_name")
def test_static_alert_amd64(lab):
    """The three static programs monitor a site by name, and send its alert by email."""
    run_alert(lab, "amd64")


@needs("netns", "root", "servers", "dashboard", "by_name")
def test_static_alert_arm64(lab):
    """The same for arm64."""
    run_alert(lab, "arm64")


# ---- setup
UNITS = ("quorate-coordinator", "quorate-probe")
# The host has Debian 12's systemd. This imitates the filter of RHEL 8's, which does not know these calls.
OLD_FILTER = "[Service]\nRestrictNamespaces=no\nSystemCallFilter=~clone3 close_range epoll_pwait2 faccessat2 openat2 rseq\n"


def bare_host(lab, arch):
    """A host with the files of a release in root's home. Its name server knows it as monitor.test."""
    host = Host(lab, Network(lab), "server")
    names = Unbound(lab, records={"monitor.test": host.address})
    write(names.argv[-1], read(names.argv[-1]).replace("server:\n", "server:\ninterface: 10.77.0.1@53\naccess-control: 10.77.0.0/16 allow\n", 1))
    names.run()
    host.put("/etc/resolv.conf", "nameserver 10.77.0.1\n")
    host.put("/etc/systemd/system/quorate-.service.d/old-filter.conf", OLD_FILTER)
    for program in PROGRAMS:
        shutil.copy(built(program, arch), host.root + "/root")
    return host.start().wait_booted()


def setup_rejects(host, arch):
    before = host.files()
    host.sh(f"mkdir /tmp/bin && for p in {' '.join(PROGRAMS)}; do cp /root/$p-[0-9]*-{arch} /tmp/bin/$p; done")
    said = host.sh("PATH=/tmp/bin:$PATH quorate setup 2>&1", ok=False)
    check("the units need /usr/bin/quorate-coordinator" in said, f"programs in another directory: {said}")
    host.sh("mv /tmp/bin/* /usr/bin && printf '#!/bin/sh\\necho systemd 219\\n' >/tmp/bin/systemctl && chmod +x /tmp/bin/systemctl")
    said = host.sh("PATH=/tmp/bin:$PATH quorate setup 2>&1", ok=False)
    check("need systemd 239" in said, f"the systemd of Amazon Linux 2, by a mock of systemctl: {said}")
    host.sh("rm /usr/bin/quorate*")
    equal(host.files() ^ before, set(), "files after the errors")


@needs("netns", "root", "bare_host", "by_name")
def test_static_setup(lab):
    """docs/install.md: `quorate setup` installs the static programs on a host without our packages, and upgrades them."""
    arch = native()
    host = bare_host(lab, arch)
    setup_rejects(host, arch)
    steps = as_user("umask 077\n" + block("docs/install.md", "sh", "quorate setup").replace("amd64", arch), "root")
    check("local-1 votes" in host.sh(steps), "the probe")
    equal(host.sh(f"systemctl is-enabled {' '.join(UNITS)} quorate-coordinator-backup.timer").split(), ["enabled"] * 3, "the units")
    equal([host.sh(f"stat -c %U /proc/{host.pid(unit)}") for unit in UNITS], list(UNITS), "their users")
    equal(host.sh("find /usr/share/quorate-* /usr/libexec/quorate /usr/lib/*.d/*quorate* ! -perm -o=r"), "", "files that the users cannot read")
    host.sh("systemctl is-active quorate-coordinator-backup.timer && systemctl start quorate-coordinator-backup")
    host.sh("quorate-coordinator check /var/backups/quorate-coordinator/*")

    said = host.sh("quorate setup --address monitor.test:443 2>&1")
    check("https://monitor.test:443/#link=" in said and "Warning" not in said, f"a name and a low port: {said}")
    pids = [host.pid(unit) for unit in UNITS]
    said = host.sh("quorate setup")
    check("Installed" not in said and pids == [host.pid(unit) for unit in UNITS], f"a second run changes nothing: {said}")

    # The earlier release differs in one unit. Its programs are other files, with the same content.
    unit, conf = "/usr/lib/systemd/system/quorate-probe.service", host.sh("cat /etc/quorate/coordinator.yml")
    host.sh(f"echo '# earlier' >>{unit} && systemctl disable --now quorate-coordinator-backup.timer")
    check("local-1 votes" in host.sh(steps), "the probe after the upgrade")
    check(not set(pids) & {host.pid(unit) for unit in UNITS}, "both services have restarted")
    equal(host.sh(f"cat {unit}"), read(ROOT + "/packaging/systemd/quorate-probe.service").strip(), "the unit")
    equal(host.sh("cat /etc/quorate/coordinator.yml"), conf, "the configuration")
    equal(host.sh("systemctl is-enabled quorate-coordinator-backup.timer", ok=False), "disabled", "the timer that the user has disabled")


# ---- the release
@needs("by_name")
def test_static_release(lab):
    """Each program is published with its licences, and the bill of materials names its libraries and their release of Debian."""
    arch, out, env = native(), lab.file("release"), {**os.environ, "SOURCE_DATE_EPOCH": "1"}
    version = os.path.basename(built("quorate", arch)).removeprefix("quorate-").removesuffix(f"-linux-{arch}")
    subprocess.run(["sh", "packaging/static/release.sh", out, version, arch, f"http3-{arch}"], cwd=ROOT, env=env, check=True)
    files = {program: f"{out}/{program}-{version}-linux-{arch}" for program in (*PROGRAMS, HTTP3)}
    sbom = [sys.executable, "packaging/release/sbom.py", version]

    def bill(release, *programs):
        """The versions of the parts of each program, and of Debian."""
        document = json.loads(subprocess.check_output([*sbom, *map(files.get, programs)], cwd=ROOT, env=env))
        entries = {entry["SPDXID"]: entry for entry in document["packages"]}
        equal(entries["SPDXRef-OperatingSystem-debian"]["versionInfo"], release, "the release, for Trivy")
        purls = [ref["referenceLocator"] for entry in entries.values() for ref in entry.get("externalRefs", [])]
        equal([purl for purl in purls if purl.startswith("pkg:deb/debian/") and f"?distro=debian-{release}" not in purl], [], "purls without it, for Grype")
        links = [(r["spdxElementId"], r["relatedSpdxElement"]) for r in document["relationships"]]
        equal(len(set(links)), len(links), "distinct relationships")
        return [{entries[part]["name"]: entries[part]["versionInfo"] for whole, part in links if entries.get(whole, {}).get("name") == name}
                for name in (*(f"{program}-linux-{arch}" for program in programs), "debian")]

    coordinator, probe, cli, system = map(set, bill(platform.freedesktop_os_release()["VERSION_ID"], *PROGRAMS))
    check({"glibc", "curl", "openssl"} <= probe & coordinator & cli & system and "ngtcp2" not in system, "libraries of all programs")
    check({"glib2.0", "sqlite3", "preact"} <= coordinator - probe, f"what the probe lacks: {coordinator - probe}")
    notices = read(files["quorate-coordinator"] + ".licenses.txt")
    check(re.search(r"glib2\.0 \S+: LGPL", notices) and "preact" in notices, "the coordinator's licences")

    versions, http3_system = bill("13", HTTP3)
    check(versions == http3_system and "~bpo13" in versions["curl"] and "gcc-14" in versions, f"the libraries of the HTTP/3 build: {versions}")
    with open(files[HTTP3], "rb") as program:
        content, notices = program.read(), read(files[HTTP3] + ".licenses.txt")
    for library, prefix in (("curl", "libcurl/"), ("openssl", "OpenSSL "), ("ngtcp2", ""), ("nghttp3", "")):
        check((prefix + versions[library].partition("-")[0]).encode() in content, f"{library} {versions[library]} in the probe itself")
        check(f"{library} {versions[library]}: " in notices, f"the licence of {library}")
    mixed = subprocess.run([*sbom, *files.values()], cwd=ROOT, env=env, capture_output=True, text=True)
    check("a document of their own" in mixed.stderr, f"one document for both builds: {mixed.stderr}")
