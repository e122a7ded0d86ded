# SPDX-License-Identifier: MIT
"""The machine of somebody who reads the manual: its commands are run there as they stand.

The programs lie where the packages put them, with their users, folders and drop-ins, and /etc, /usr, /var and /run are private to the test. The
names in the pages lead to a small internet (World). A few programs have stand-ins, since there is no systemd here: STANDINS has them. What
cannot run here at all is in ELSEWHERE, each with its reason.
"""
import fcntl
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import threading
from collections.abc import Sequence

from lab import BUILD, PEERS, ROOT, Child, Lab, Skip, check, read, wait_for, write
from peers import Network, NetworkSite, Nginx, certificates, in_namespace, run, server

FOLDERS = ("usr", "etc", "var")
ACCOUNTS = {"quorate-coordinator": 990, "quorate-probe": 991}
OTHERS = {"prometheus": 992}  # users of other programs

# Programs that cannot run in the laboratory -> why
ELSEWHERE = {
    "make": "the laboratory is itself run by make; tests/systems/chroot.sh runs `make demo` and `make check` in an empty Debian",
    "apt": "needs the built packages: `make packages` runs the same page with them",
    "apt-get": "needs a package repository: `make e2e-ansible` runs these commands",
    "ansible-galaxy": "`make e2e-ansible` runs these commands against real hosts",
    "ansible-playbook": "the same as ansible-galaxy",
    "ansible-vault": "the same as ansible-galaxy",
    "docker": "no engine for containers runs in the laboratory; `make e2e-docker` follows the page with a real one",
    "kubectl": "needs a cluster; `make containers` runs the pod's probe",
    "npm": "the laboratory has no way to its registry; test_client does the same with packages that make has fetched",
    "npx": "the same as npm",
    "editor": "is for people",
    "journalctl": "there is no journal without systemd: `make e2e-ansible` runs it on a real host",
}

# In place of systemd: the units' programs as their users, started, stopped and told to read their configuration again.
SYSTEMCTL = """#!/bin/sh
set -eu
[ "$1" = daemon-reload ] && exit 0
action=$1; shift
[ "$1" = --now ] && shift
[ "$action" = kill ] && signal=$2 && shift 2
[ "$1" = --kill-whom=main ] && shift
unit=$1 pid=/run/$1.pid
runs() { grep -q '^State:.[^Z]' /proc/$(cat $pid)/status 2>/dev/null; }
stop() { [ ! -e $pid ] || { kill $(cat $pid); while runs; do sleep 0.05; done; rm $pid; }; }
start() {
    wait=; [ $unit = quorate-probe ] && wait=--wait
    port=; ! grep -qs ^AmbientCapabilities=CAP_NET_BIND_SERVICE /etc/systemd/system/$unit.service.d/*.conf ||
        port="--inh-caps +net_bind_service --ambient-caps +net_bind_service"
    mkdir -p /run/$unit; chown $unit: /run/$unit
    cat /etc/systemd/system/$unit.service.d/*.conf 2>/dev/null | sed -n 's/^ExecStartPre=+//p' | sh -e
    RUNTIME_DIRECTORY=/run/$unit setsid setpriv --reuid $unit --regid $unit --clear-groups $port $unit $wait >>@LOG@/$unit.log 2>&1 </dev/null &
    echo $! >$pid
    [ $unit = quorate-probe ] || until /usr/bin/quorate status >/dev/null 2>&1; do runs; sleep 0.05; done
}
discover() { # its unit has a user without a name, who gets the key as a credential
    install -m 600 -o 65534 /etc/quorate/discover.key /run/discover.key
    QUORATE_API_KEY_FILE=/run/discover.key setsid setpriv --reuid 65534 --regid 65534 --clear-groups \\
        /usr/bin/quorate discover >>@LOG@/$unit.log 2>&1 </dev/null &
    echo $! >$pid
}
case $action in
enable) discover ;;
start) start ;;
stop) stop ;;
restart) stop; start ;;
reload|try-reload-or-restart) setpriv --reuid $unit --regid $unit --clear-groups $unit --check-config; kill -HUP $(cat $pid) ;;
kill) kill -$signal $(cat $pid) ;;
*) echo "systemctl $action: not known here" >&2; exit 1 ;;
esac
"""
ENDLESS = """#!/bin/sh
case "$*" in *"{0}"*) timeout -s INT 1 /usr/bin/{1} "$@"; [ $? = 124 ]; exit ;; esac
exec /usr/bin/{1} "$@"
"""
STANDINS = {
    "sudo": '#!/bin/sh\nexec "$@"\n',                                   # the reader is root here
    "ssh": '#!/bin/sh\nshift\nexec "$@"\n',                             # the other machine is this one
    "systemctl": SYSTEMCTL,
    "mkr": f"#!/bin/sh\ncp {ROOT}/tests/e2e/imports/imported/monitors.json monitors.json\n",  # needs an account
    # what follows the alerts goes on until somebody stops it: after a second
    "quorate": ENDLESS.format("alert follow", "quorate"),
    "curl": ENDLESS.format("alerts/stream", "curl --fail"),
}


class Mail:
    """An SMTP server on a port, which also changes to TLS."""

    def __init__(self, lab: Lab, site: NetworkSite, port: int, tls: Sequence[str]) -> None:
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(*tls)
        self.socket = in_namespace(site.holder.pid, lambda: socket.create_server((site.address, port)))
        lab.closers.append(self.socket.close)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            try:
                peer = self.socket.accept()[0]
            except OSError:
                return
            threading.Thread(target=self.serve, args=(peer,), daemon=True).start()

    def serve(self, peer: socket.socket) -> None:
        try:
            with peer:
                peer.sendall(b"220 mail.example.com ESMTP\r\n")
                while line := peer.recv(1000).strip().upper():
                    if line.startswith(b"EHLO"):
                        peer.sendall(b"250-mail.example.com\r\n250 STARTTLS\r\n")
                    elif line == b"STARTTLS":
                        peer.sendall(b"220 go on\r\n")
                        peer = self.context.wrap_socket(peer, server_side=True)
                    else:
                        peer.sendall(b"221 bye\r\n")
        except OSError:
            pass


SSH = """import socket, sys
server = socket.create_server((sys.argv[1], 22))
while True:
    client = server.accept()[0]
    client.sendall(b"SSH-2.0-OpenSSH_9.2p1 Debian-2\\r\\n")
    client.recv(100)
    client.close()
"""


def programs() -> str:
    """What docs/probes.md puts into a probe's file, so that it runs a plugin."""
    found = re.search(r"(?ms)^programs:\n.*?(?=^```)", read(os.path.join(ROOT, "docs/probes.md")))
    check(bool(found), "docs/probes.md shows programs")
    return found.group() if found else ""


class World:
    """What the pages' names lead to: one site with web, mail and name servers."""

    ZONE = """$ORIGIN .
$TTL 60
@ SOA ns hostmaster 1 3600 600 86400 60
@ NS ns
* A {0}
*.com A {0}
*.net A {0}
example.com A {0}
example.com MX 10 mx1.example.com.
example.com MX 20 mx2.example.com.
*.example.com A {0}
*.example.net A {0}
"""

    def __init__(self, lab: Lab, network: Network) -> None:
        self.site = site = network.site("world")
        self.lab, self.address = lab, site.address
        self.ca, *tls = certificates(lab, names="DNS:example.com,DNS:*.example.com,DNS:*.example.net")
        self.name_server()
        pages = ('location = / { add_header Strict-Transport-Security max-age=1; return 200 "Add to cart\\n"; } location = /account { return 200 "Welcome\n"; }'
                 """ location = /login { if ($request_method = POST) { return 303 /account; } return 200 '<input name="csrf" value="a-token">'; }"""
                 """ location = /api/cart { default_type application/json; return 201 '{"id": 42}'; }"""
                 """ location = /api/cart/42 { default_type application/json; return 200 '{"total": 39.8}'; }"""
                 """ location = /health { default_type application/json; return 200 '{"status": "ok", "queue": {"length": 3}, "database": {"lag": 1}}'; }""")
        self.nginx = Nginx(lab, "world-web", [
            server(f"{site.address}:443", pages, tls), server(f"{site.address}:80", "return 301 https://$host$request_uri;")], prefix=site.prefix)
        self.nginx.start((site.address, 443))
        for port in (25, 587):
            Mail(lab, site, port, tls)
        greeter = Child(lab, "world-ssh", ["python3", "-c", SSH, site.address], prefix=site.prefix).start()
        greeter.ends = (-signal.SIGTERM,)

    def name_server(self) -> None:
        folder = self.lab.file("zones")
        os.makedirs(folder)
        write(os.path.join(folder, "root"), self.ZONE.format(self.address))
        conf = write(os.path.join(folder, "nsd.conf"), f"""server:
  ip-address: {self.address}
  username: ""
  chroot: ""
  zonesdir: "{folder}"
  database: ""
  pidfile: "{folder}/nsd.pid"
  xfrdfile: "{folder}/xfrd.state"
  zonelistfile: "{folder}/zone.list"
  cookie-secret-file: ""
remote-control:
  control-enable: no
zone:
  name: "."
  zonefile: "root"
""")
        Child(self.lab, "world-names", [os.path.join(PEERS, "nsd"), "-d", "-c", conf], prefix=self.site.prefix).start()


class Machine:
    """PACKAGES: the Debian packages of build/deb are there to be installed, and nothing is installed yet."""

    def __init__(self, lab: Lab, packages: bool = False) -> None:
        if os.geteuid() or read("/proc/self/uid_map").split() != ["0", "0", "4294967295"]:
            raise Skip("needs root: the manual's reader may use sudo")
        with open(os.path.join(BUILD, "quorate"), "rb") as program:
            if not packages and program.read(2) == b"#!":
                raise Skip("these programs are scripts around those of the packages, which only root can read")
        self.lab, self.packages = lab, packages
        network = Network(lab)
        self.world = World(lab, network)
        run("ip", "route", "add", "default", "via", self.world.address)
        run("sysctl", "-qw", "net.ipv4.ping_group_range=0 2147483647")  # as the package does
        os.chmod(lab.dir, 0o711)
        for folder in ("log", "sanitizer"):
            os.chmod(lab.file(folder), 0o777)
        self.mount("machine")
        lab.closers.append(self.unmount)
        lab.closers.append(self.stop)
        self.home = lab.file("home")
        os.makedirs(self.home)
        self.env = {**{k: v for k, v in lab.env.items() if k != "RUNTIME_DIRECTORY"}, "PATH": "/usr/local/bin:" + lab.env["PATH"], "HOME": self.home}

    def mount(self, folder: str) -> None:
        """Gives the machine folders of its own, whose changes are kept in FOLDER of the laboratory."""
        for name in FOLDERS:
            for part in ("upper", "work"):
                os.makedirs(self.lab.file(folder, part, name))
        self.furnish(self.lab.file(folder, "upper"))
        for name in FOLDERS:
            upper, work = self.lab.file(folder, "upper", name), self.lab.file(folder, "work", name)
            run("mount", "-t", "overlay", "overlay", "-o", f"lowerdir=/{name},upperdir={upper},workdir={work}", "/" + name)
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")

    def unmount(self) -> None:
        for name in ("run", *FOLDERS):
            run("umount", "-l", "/" + name)

    def replace(self, keep: str, name: str = "new-machine") -> None:
        """The machine is lost, and a new one with its address has the programs, their users, and the folder KEEP of the old one."""
        shutil.copytree(keep, self.lab.file(name + ".kept"))
        self.stop()
        self.unmount()
        self.mount(name)
        shutil.copytree(self.lab.file(name + ".kept"), keep, dirs_exist_ok=True)

    def furnish(self, root: str) -> None:
        """The stand-ins, the names that lead to this machine and to the world, and the programs."""
        os.makedirs(root + "/usr/local/bin")
        for name, text in {**{n: f'#!/bin/sh\necho "{n}" >>{self.lab.file("log")}/elsewhere\n' for n in ELSEWHERE}, **STANDINS}.items():
            if not (self.packages and name == "apt"):
                write(f"{root}/usr/local/bin/{name}", text.replace("@LOG@", self.lab.file("log")), 0o755)
        write(root + "/etc/hosts", "127.0.0.1 localhost\n10.77.0.1 coordinator.example.net probe.example.net\n")
        write(root + "/etc/resolv.conf", f"nameserver {self.world.address}\n")
        os.makedirs(root + "/etc/ssl/certs")
        write(root + "/etc/ssl/certs/ca-certificates.crt", read(self.world.ca))
        if self.packages:
            self.copy_package_state(root + "/var/lib/dpkg")
            os.makedirs(root + "/var/lib/man-db")  # without its file auto-update, apt does not index all man pages of the machine
            os.setxattr(root + "/var/lib/man-db", "trusted.overlay.opaque", b"y")
        else:
            self.install(root)

    def copy_package_state(self, to: str) -> None:
        """dpkg's files as they are when no apt is at work outside of the test. Later changes of that apt are not seen: the folder is opaque."""
        with open("/var/lib/dpkg/lock-frontend", "w") as frontend, open("/var/lib/dpkg/lock", "w") as lock:
            fcntl.lockf(frontend, fcntl.LOCK_EX)
            fcntl.lockf(lock, fcntl.LOCK_EX)
            shutil.copytree("/var/lib/dpkg", to)
        os.setxattr(to, "trusted.overlay.opaque", b"y")

    def install(self, root: str) -> None:
        """What the packages bring, and the folders that some commands need."""
        for program in ("quorate", "quorate-coordinator", "quorate-probe"):
            os.makedirs(root + "/usr/bin", exist_ok=True)
            shutil.copy(os.path.join(BUILD, program), root + "/usr/bin")
        for program, drop_ins in (("coordinator", ("port-443.conf", "credentials.conf", "single-sign-on.conf")), ("probe", ("raw-ping.conf", "proxy-password.conf"))):
            os.makedirs(f"{root}/usr/share/quorate-{program}")
            for name in drop_ins:
                shutil.copy(os.path.join(ROOT, "packaging/systemd", name), f"{root}/usr/share/quorate-{program}")
        shutil.copy(os.path.join(ROOT, "packaging/examples/coordinator.yml.example"), root + "/usr/share/quorate-coordinator/coordinator.yml")
        os.makedirs(root + "/usr/lib/nagios/plugins")
        shutil.copy(os.path.join(PEERS, "../root/usr/lib/nagios/plugins/check_ssh"), root + "/usr/lib/nagios/plugins")
        os.makedirs(root + "/etc/quorate")
        os.makedirs(root + "/etc/prometheus")
        os.makedirs(root + "/var/backups/quorate-coordinator", 0o700)
        for name, number in ACCOUNTS.items():
            os.makedirs(f"{root}/var/lib/{name}", 0o700)
            os.chown(f"{root}/var/lib/{name}", number, number)
        line = "".join(f"{name}:x:{number}:{number}::/nonexistent:/usr/sbin/nologin\n" for name, number in {**ACCOUNTS, **OTHERS}.items())
        write(root + "/etc/passwd", read("/etc/passwd") + line)
        write(root + "/etc/group", read("/etc/group") + "".join(f"{name}:x:{number}:\n" for name, number in ACCOUNTS.items()))
        shutil.copy(os.path.join(ROOT, "packaging/examples/coordinator.yml.example"), root + "/etc/quorate/coordinator.yml")
        write(root + "/etc/quorate/probe.yml", "allow: [10.77.0.0/16]\nper_destination: 100\n")

    def sh(self, script: str, what: str, typed: str = "", timeout: float = 60) -> str:
        """Runs SCRIPT as somebody pastes it, but ends at the first command that fails: what it printed. TYPED: what is typed meanwhile."""
        done = subprocess.run(["bash", "-e", "-c", "trap 'kill $(jobs -p) 2>/dev/null || :; wait' EXIT\n" + script], env=self.env, cwd=self.home, input=typed,
                              capture_output=True, text=True, timeout=timeout, errors="replace")
        check(done.returncode == 0, f"{what} ends with {done.returncode}:\n{script}\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done.stdout

    def scrape(self, config: str, what: str) -> str:
        """What Prometheus, as its own user, gets by CONFIG: the metrics."""
        program = read(os.path.join(ROOT, "tests/e2e/kit/scrape.py"))
        done = subprocess.run(["setpriv", "--reuid", "prometheus", "--clear-groups", "python3", "-c", program], input=config,
                              env=self.env, cwd="/", capture_output=True, text=True, timeout=60)
        check(done.returncode == 0, f"{what}: {done.stderr[-2000:]}")
        return done.stdout

    def start(self, *regions: str) -> "Machine":
        """The coordinator's unit, and a probe in each region."""
        write("/etc/quorate/coordinator.yml", "door: {listen: 0.0.0.0:7443, addresses: [coordinator.example.net:7443]}\n")
        self.sh("systemctl start quorate-coordinator", "the coordinator's unit")
        self.add_probes(*regions)
        return self

    def add_probes(self, *regions: str) -> None:
        """A probe in each region, that has joined and votes."""
        for region in regions:
            name, home = region + "-1", os.path.join(self.home, region)
            conf = write(home + ".yml", f"state_dir: {home}\nallow: [10.77.0.0/16]\nper_destination: 100\nmin_interval: 1s\n{programs()}")
            self.sh(f"quorate region add {region}\nquorate probe add {name} --region {region} | quorate-probe join -c {conf}", f"adding {name}")
            Child(self.lab, name, ["/usr/bin/quorate-probe", "-c", conf], env=self.env).start()
        wait_for(lambda: self.sh("quorate probe list", "the list").count(" voting ") == len(regions) or None, "the probes to vote", 20)

    def stop(self) -> None:
        for name in ACCOUNTS:
            if os.path.exists(f"/run/{name}.pid"):
                self.sh(f"systemctl stop {name}", f"the end of {name}")

    def told_elsewhere(self) -> dict[str, str]:
        """{program: why} of what the commands so far named and could not be run here."""
        path = self.lab.file("log", "elsewhere")
        names = set(read(path).split()) if os.path.exists(path) else set()
        return {name: ELSEWHERE[name] for name in sorted(names)}
