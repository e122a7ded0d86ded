# SPDX-License-Identifier: MIT
"""Real name servers with the zones of the tests."""
import os
import shutil
import subprocess

from kit.checks import PROGRAM
from lab import PEERS, Child, Failure, free_port, wait_for, write
from peers import port_open

ZONE = f"""$ORIGIN probe.test.
$TTL 300
@ SOA ns hostmaster 2026112201 3600 600 86400 60
@ NS ns
ns A 192.0.2.53
@ MX 10 mail
@ MX 20 mail.backup.example.
@ TXT "v=spf1 mx " "-all"
@ CAA 0 issue "ca.example"
www A 192.0.2.1
www A 192.0.2.2
www AAAA 2001:db8::1
short 5 A 192.0.2.5
alias CNAME www
one CNAME two
two CNAME one
sub NS ns.child.example.
outside CNAME www.elsewhere.example.
idn MX 10 mail.xn--bcher-kva.example.
www HTTPS 1 . alpn=h2,h3 port=8443 ipv4hint=192.0.2.1 ipv6hint=2001:db8::1
_dns SVCB 1 ns alpn=dot
_https._tcp SRV 0 5 443 www
{"".join(f'big TXT "{i:03} {"x" * 200}"' + chr(10) for i in range(40))}
$ORIGIN 2.0.192.in-addr.arpa.
"""
REVERSE = "$ORIGIN 2.0.192.in-addr.arpa.\n$TTL 60\n@ SOA ns hostmaster 1 3600 600 86400 60\n@ NS ns.probe.test.\n1 PTR www.probe.test.\n"


def run(folder, *words):
    done = subprocess.run([os.path.join(PEERS, words[0]), *words[1:]], cwd=folder, capture_output=True, text=True, timeout=30)
    if done.returncode != 0:
        raise Failure(f"{' '.join(words)}: {done.stderr}")
    return done.stdout.strip()


def name_servers(lab, more=""):
    """The ports of nsd, whose zone is signed, and of unbound, which asks it; and nsd itself. MORE are options of unbound."""
    folder, authority, resolver = lab.file("dns"), free_port(), free_port()
    os.makedirs(folder, exist_ok=True)
    write(os.path.join(folder, "zone"), ZONE.partition("$ORIGIN 2.0")[0])
    write(os.path.join(folder, "reverse"), REVERSE)
    key = run(folder, "ldns-keygen", "-a", "ECDSAP256SHA256", "-k", "probe.test")
    run(folder, "ldns-signzone", "-f", "zone.signed", "zone", key)
    nsd = write(os.path.join(folder, "nsd.conf"), f"""server:
  ip-address: 127.0.0.1@{authority}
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
  name: "probe.test"
  zonefile: "zone.signed"
zone:
  name: "2.0.192.in-addr.arpa"
  zonefile: "reverse"
""")
    unbound = write(os.path.join(folder, "unbound.conf"), f"""server:
  directory: "{folder}"
  chroot: ""
  username: ""
  pidfile: ""
  use-syslog: no
  interface: 127.0.0.1@{resolver}
  do-not-query-localhost: no
  module-config: "validator iterator"
  trust-anchor-file: "{folder}/{key}.key"
  local-zone: "test." transparent
  local-zone: "2.0.192.in-addr.arpa." transparent
  local-zone: "refused.example." always_refuse
  local-zone: "gone.example." always_nxdomain
  access-control: 127.0.0.0/8 allow
{more}
stub-zone:
  name: "probe.test"
  stub-addr: 127.0.0.1@{authority}
stub-zone:
  name: "2.0.192.in-addr.arpa"
  stub-addr: 127.0.0.1@{authority}
remote-control:
  control-enable: no
""")
    authority_program = Child(lab, "nsd", [os.path.join(PEERS, "nsd"), "-d", "-c", nsd]).start()
    Child(lab, "unbound", [os.path.join(PEERS, "unbound"), "-d", "-c", unbound]).start()
    return authority, resolver, authority_program


def is_up(c, port):
    return subprocess.run([PROGRAM, "check", "-c", c.conf, "dns", "www.probe.test", "--server", f"127.0.0.1:{port}", "--timeout", "1s"],
                          env=c.env, capture_output=True, timeout=10).returncode == 0


def dnsmasq(lab, records):
    """Serves RECORDS (name -> addresses), in another order each time, and forwards nothing. Returns its address for probe.yml."""
    port = free_port()
    program = shutil.which("dnsmasq", path=os.environ["PATH"] + ":/usr/sbin")
    child = Child(lab, "dnsmasq", [
        program, "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/test/", "--bind-interfaces",
        "--listen-address=127.0.0.1", f"--port={port}", *(f"--host-record={name},{a}" for name, all in records.items() for a in all)])
    child.start()
    wait_for(lambda: port_open("127.0.0.1", port), "dnsmasq", asserts=False)
    return f"127.0.0.1:{port}"
