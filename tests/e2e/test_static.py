# SPDX-License-Identifier: MIT
"""The static probe, as an ordinary user in a root that has no C library. Run by `make check-static`."""
import base64
import glob
import json
import os
import platform
import shutil
import socket
import subprocess
import time

from lab import ROOT, WAIT_S, Child, check, equal, free_port, read, write
from names import Unbound
from needs import needs
from peers import Nginx, certificates, server

NOBODY = 65534
PROCESSORS = {"amd64": "x86_64", "arm64": "aarch64", "armhf": "arm"}
BUNDLES = {"Debian": "etc/ssl/certs/ca-certificates.crt", "RHEL": "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
           "Amazon Linux": "etc/pki/tls/certs/ca-bundle.crt", "Alpine": "etc/ssl/cert.pem", "SUSE": "etc/ssl/ca-bundle.pem"}
TEXTS = {"Shift_JIS": "営業中ｶﾅ", "EUC-JP": "営業中丂", "ISO-2022-JP": "営業中", "EUC-KR": "영업중", "Big5": "營業中", "windows-1252": "geöffnet €",
         "KOI8-R": "открыто", "UTF-16LE": "営業中😀", "UTF-16BE": "営業中😀", "GBK": "营业中"}
DAYS = 20 * 365  # beyond a time_t of 32 bits


class Root:
    """A directory with the probe and its configuration, and qemu if the processor is another."""

    def __init__(self, lab, arch):
        self.lab, self.dir = lab, lab.file("root")
        for directory in ("etc/quorate", "state", "tmp"):
            os.makedirs(self.file(directory))
        os.chown(self.file("state"), NOBODY, NOBODY)
        os.chmod(self.file("state"), 0o700)
        os.chmod(self.file("tmp"), 0o1777)
        built = glob.glob(f"{ROOT}/build/static/quorate-probe-*-linux-{arch}")
        equal(len(built), 1, f"files of `make static ARCH={arch}`")
        shutil.copy(built[0], self.file("quorate-probe"))
        emulator = [] if PROCESSORS[arch] == platform.machine() else ["/qemu"]
        if emulator:
            shutil.copy(f"/usr/bin/qemu-{PROCESSORS[arch]}-static", self.file("qemu"))
        self.argv = [shutil.which("chroot"), f"--userspec={NOBODY}:{NOBODY}", self.dir, *emulator, "/quorate-probe"]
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

    def run(self, *argv, input="", **env):
        return subprocess.run([*self.argv, *argv], env=env, input=input, capture_output=True, text=True, timeout=2 * WAIT_S)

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
    names = Unbound(lab, records=dict.fromkeys(["shop.test", "other.test", "door.test"], "127.0.0.1"))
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


def run_static(lab, arch):
    ca, *tls = certificates(lab, days=DAYS, names="DNS:shop.test,DNS:door.test")
    url, root = start_servers(lab, tls), Root(lab, arch)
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
