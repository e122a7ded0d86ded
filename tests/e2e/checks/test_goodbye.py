# SPDX-License-Identifier: MIT
"""Many checks in a row do no harm: real servers see each conversation end as they expect, and block nobody."""
import json
import os
import re
import signal
import socket
import subprocess
import threading
from collections import Counter

from kit.targets import etcd
from kit.tls_servers import CHECKS, FEW, LOGINS, Targets
from lab import BUILD, PEERS, REGIONS, ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, port_open

BAN = 5  # failures, for fail2ban and TigerVNC


@needs("netns", "root", "servers", "logins", seconds=20)
def test_goodbye_no_ban(lab: Lab) -> None:
    """Plain checks stay below a ban, on standard ports and on others. The same server does count a client that just closes."""
    t = Targets(lab, LOGINS)
    sshd, postfix, vnc = t.sshd(), t.postfix(), [t.tigervnc(port) for port in (5901, 15901)]
    t.dovecot(True)
    mysql, mariadb = t.mariadb_with_accounts(False)
    services = {  # the ports of each, and the addresses that it has counted
        "sshd": ((22, 2222), lambda: t.fail2ban("sshd", sshd)),
        "Postfix": ((25, 465, 2525), lambda: t.fail2ban("postfix", postfix)),
        "Dovecot": ((143, 110), lambda: t.fail2ban("dovecot", lab.file("dovecot-True/log"))),
        "TigerVNC": ((5901, 15901), lambda: re.findall(r"accepted: ([\d.]+)", "".join(map(read, vnc)))),
        "MariaDB": ((mysql,), lambda: re.findall(r"Aborted connection .* host: '([\d.]+)'", read(mariadb))),
    }
    # Each port has its own clients, so that the logs tell them apart.
    number = {port: i for i, port in enumerate((port for ports, _ in services.values() for port in ports), 1)}
    c = lab.coordinator().start()
    lab.regions(c)
    probe = lab.probe(c, "tokyo-1", REGIONS["tokyo"]).start()
    lab.wait_connected(c, probe)
    monitors = [lab.monitor(c, f"port-{port}", "tcp", f"localhost:{port}", request={"source": f"127.0.1.{i}"}) for port, i in number.items()]
    for monitor in monitors:
        wait_for(lambda: sum(r["verdict"] == "up" for r in c.api.items(f"/api/v1/monitors/{monitor}/results")) >= FEW, f"{FEW} checks", 60)
    probe.kill()
    banned = []
    for name, (ports, counted) in services.items():
        for port in ports:
            with socket.create_connection(("127.0.0.1", port), 30, (f"127.0.2.{number[port]}", 0)) as client, client.makefile("rb") as stream:
                client.shutdown(socket.SHUT_WR)
                stream.read()
        wait_for(lambda: {f"127.0.2.{number[port]}" for port in ports} <= set(counted()), f"{name} to count a normal close", 30)
        counts = Counter(counted())
        banned += [f"{name} at {port}" for port in ports if counts[f"127.0.1.{number[port]}"] >= BAN]
    equal(banned, [], "the servers that count the checks")


@needs("netns", "root", seconds=1)
def test_goodbye_rootless(lab: Lab) -> None:
    """A probe warns in a container that has a user namespace, and not in one of root."""
    c = lab.coordinator().start()
    lab.regions(c)
    container = ("sh", "-c", 'mount -t tmpfs none /run && touch /run/.containerenv && exec "$@"', "sh")
    for name, namespaces in (("rootless", "-Urm"), ("rootful", "-m")):
        probe = lab.probe(c, name, REGIONS["tokyo"], prefix=("unshare", namespaces, *container)).start()
        lab.wait_connected(c, probe)
        equal("probe.rootless" in probe.text(), name == "rootless", f"{name}: the warning")


@needs("netns", "root", "servers", seconds=10)
def test_default_greeting(lab: Lab) -> None:
    """The least check of Postfix says goodbye, and fails when Postfix is frozen or turns the client away. `dialogue: []` sees only the port."""
    t = Targets(lab)
    log = t.postfix()
    for port in 25, 587:
        t.judge(log, r"disconnect from .* quit=1", "lost connection", 2, "tcp", f"localhost:{port}")

    def verdicts(port: int) -> list[str]:
        return [t.results(1, "tcp", f"localhost:{port}", *more, timeout="3s")[0]["verdict"] for more in ((), ("--dialogue", "[]"))]

    conf = lab.file("postfix/conf")
    write(conf + "/master.cf", read(conf + "/master.cf") + "21 inet n - n - - smtpd -o smtpd_delay_reject=no -o smtpd_client_restrictions=reject -o reject_code=421\n")
    master = int(read(lab.file("postfix/spool/pid/master.pid")))
    os.kill(master, signal.SIGHUP)
    wait_for(lambda: port_open("127.0.0.1", 21), "the port that greets with 421")
    equal(verdicts(21), ["down", "up"], "the checks of a server that greets with 421")
    check("421 " in read(log), "Postfix has logged its greeting")
    os.killpg(os.getpgid(master), signal.SIGSTOP)
    try:
        equal(verdicts(25), ["down", "up"], "the checks of a frozen server")
        detail = t.results(1, "tcp", "localhost:25", timeout="1s")[0]["detail"]
        check("'timeout'" in detail and "'dialogue: []'" in detail, f"the remedies: {detail}")
    finally:
        os.killpg(os.getpgid(master), signal.SIGCONT)


@needs("netns", "root", "servers", "slow", seconds=15)
def test_goodbye_smtp(lab):
    """Postfix and Exim get a QUIT: after STARTTLS, a refusal or a rejected certificate, and from checks that name no protocol."""
    t = Targets(lab)
    postfix = (t.postfix(), r"disconnect from .* quit=1", r"lost connection|SSL_accept error|improper command|warning: TLS")
    t.starttls("smtp", 25, *postfix)
    t.judge(*postfix, FEW, "tls", "localhost:587", "--starttls", "smtp", reason="tls.starttls_refused")
    t.judge(*postfix, FEW, "tls", "localhost:465")
    t.judge(*postfix, FEW, "tls", "localhost:465", reason="tls.unknown_issuer")
    t.judge(*postfix, FEW, "tcp", "localhost:25")
    t.judge(*postfix, FEW, "tcp", "localhost:25", "--dialogue", '{expect: "220"}')
    t.judge(*postfix, FEW, "tcp", "localhost:25", "--dialogue", '{expect: "220"}', "--dialogue", r'{send: "QUIT\r\n"}')
    t.suggests("smtp", 25)
    t.suggests("smtp", 587)
    port, log = t.exim(True)["smtp"], lab.file("exim-True/mainlog")
    wait_for(lambda: os.path.exists(log) and "SMTP connection from" in read(log) and " lost" in read(log), "the end of the test's own connection")
    t.starttls("smtp", port, log, "closed by QUIT", r"lost|error|unexpected")


@needs("netns", "root", "servers", "slow", seconds=25)
def test_goodbye_mailboxes(lab):
    """Dovecot sees a logout in each of its protocols, and no attempt to log in."""
    t = Targets(lab)
    ports, log = t.dovecot(True), lab.file("dovecot-True/log")
    wait_for(lambda: os.path.exists(log) and "Disconnected" in read(log), "the end of the test's own connection")
    ending = (log, r"Aborted login by logging out|Logged out", r"Connection closed|Connection reset|failed|Error")
    for protocol, port in ports.items():
        t.starttls(protocol, port, *ending)
    for port in (143, 110):
        t.judge(*ending, FEW, "tcp", f"localhost:{port}", "--dialogue", "{expect: OK}")


@needs("netns", "root", "servers", "slow", seconds=15)
def test_goodbye_ftp_ldap_xmpp(lab):
    """vsftpd gets a QUIT, slapd an unbind, and Prosody a complete handshake and close_notify."""
    t = Targets(lab)
    vsftpd = (lab.file("vsftpd-True/log"), r"221 Goodbye", r"OOPS|error|without SSL shutdown")
    t.starttls("ftp", t.vsftpd(True)["ftp"], *vsftpd)
    t.judge(*vsftpd, FEW, "tcp", "localhost:21")
    port, log = t.slapd(True)["ldap"], t.output("slapd-True")
    wait_for(lambda: "connection lost" in read(log), "the end of the test's own connection")
    t.starttls("ldap", port, log, r"UNBIND", r"connection lost|failure| BIND")
    t.suggests("ldap", port)
    t.suggests("ftp", 21)
    ports, log = t.prosody(True), lab.file("prosody-True/log")
    wait_for(lambda: "Client disconnected" in read(log), "the end of the test's own connection")
    for protocol, port in ports.items():
        t.starttls(protocol, port, log, "disconnected: connection closed" if protocol == "xmpp" else None, r"\twarn\t|\terror\t|unexpected eof|handshake|reset")


@needs("netns", "root", "servers", "slow", seconds=20)
def test_goodbye_databases(lab):
    """PostgreSQL logs nothing. MariaDB blocks the probe only for the checks that get a warning."""
    t = Targets(lab)
    postgres = (t.postgres(True)["postgres"], t.output("postgres-True"), None, r"LOG|FATAL")
    wait_for(lambda: "ready to accept" in read(postgres[1]), "the start of PostgreSQL")
    t.starttls("postgres", *postgres)
    t.judge(*postgres[1:], CHECKS, "tcp", "localhost:5432")
    t.suggests("postgres", 5432)
    for tls, reasons in ((False, ["tls.starttls_refused"]), (True, ["ok", "tls.unknown_issuer"])):
        port, log = t.mariadb_with_accounts(tls)
        target = (f"localhost:{port}", "--source", "127.0.0.2")
        for reason in reasons:
            t.judge(log, r"Access denied for user ''@'probe.test'", r"Aborted connection", CHECKS,
                    "tls", *target, "--starttls", "mysql", reason=reason)
    equal(t.reasons(CHECKS, "tcp", *target), {"ok": CHECKS}, "plain checks")
    equal(t.reasons(1, "tls", *target, "--starttls", "mysql"), {"ok": 1}, "after plain checks, the address is not blocked")
    t.suggests("mysql", 3306)
    t.reasons(CHECKS, "tcp", *target, "--dialogue", "{expect: a}")
    equal(t.reasons(1, "tls", *target, "--starttls", "mysql"), {"tcp.service_refused": 1}, "after unfinished handshakes, the address is blocked")


@needs("netns", "root", "servers", "mysql", "long", seconds=30)
def test_goodbye_mysql(lab):
    """MySQL with the plugin connection_control counts no plain check, and the setting that the warning names limits the other ones."""
    t = Targets(lab)
    folder, programs = t.folder("mysql"), os.path.join(ROOT, "build/mysql/bin")
    server = (programs + "/mysqld", "--no-defaults", "--user=root", f"--datadir={folder}/data", "--innodb-redo-log-capacity=8M")
    t.run(*server, "--initialize-insecure")
    t.start("mysql", 3306, *server, f"--socket={folder}/socket", "--mysqlx=0", "--bind-address=127.0.0.1",
            "--plugin-load-add=connection_control.so", "--connection-control-max-connection-delay=1000")

    def number(query):
        client = [programs + "/mysql", "--no-defaults", "-S", folder + "/socket", "-u", "root", "-NBe", query]
        return int(subprocess.run(client, capture_output=True, text=True, check=True).stdout)

    errors = "SELECT coalesce(sum(sum_connect_errors), 0) FROM performance_schema.host_cache"
    denied = "SELECT coalesce(sum(failed_attempts), 0) FROM information_schema.connection_control_failed_login_attempts WHERE userhost LIKE '%probe%'"
    number("CREATE USER shop; SELECT 1")  # without an account for its host, a client gets no greeting
    target = ("localhost:3306", "--source", "127.0.0.2")
    equal(t.reasons(FEW, "tls", *target, "--starttls", "mysql", "--no-verify"), {"ok": FEW}, "checks with TLS")
    wait_for(lambda: number(denied) == FEW, "the end of the denied logins")
    equal(number(errors), 0, "unfinished handshakes")
    equal(t.reasons(CHECKS, "tcp", *target), {"ok": CHECKS}, "plain checks")
    # A check whose process is held up for 200 ms does reach the server.
    check(number(errors) < FEW and number(denied) < 2 * FEW, "the server does not count plain checks")


@needs("netns", "root", seconds=1)
def test_goodbye_ports_run_out(lab):
    """Closed connections keep their local ports for a minute. A probe that has none left does not vote."""
    with socket.create_server(("127.0.0.1", 8125)) as server:
        def serve():
            for _ in range(4):
                with server.accept()[0] as connection:
                    connection.recv(1)
        threading.Thread(target=serve, daemon=True).start()
        write("/proc/sys/net/ipv4/tcp_tw_reuse", "0")
        write("/proc/sys/net/ipv4/ip_local_port_range", "40000 40003")
        done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "--allow", "127.0.0.0/8", "-o", "ndjson", "tcp", *["127.0.0.1:8125"] * 6],
                              env=lab.env, capture_output=True, text=True, timeout=240)
    equal(Counter((r["verdict"], r["reason"]) for r in map(json.loads, done.stdout.splitlines())),
          {("up", "ok"): 4, ("none", "internal.resources"): 2}, "the results")


@needs("netns", "root", "servers", "peers", "monitoring", "slow", seconds=10)
def test_goodbye_proxies(lab):
    """nginx, at its log level info, and HAProxy have no complaint about TLS, HTTP and the HTTP/2 of gRPC."""
    t = Targets(lab)
    folder, nginx, haproxy = t.folder("web"), free_port(), free_port()
    server = Nginx(lab, "nginx", [(
        f"server {{ listen 127.0.0.1:{nginx} ssl http2; ssl_certificate {t.cert}; ssl_certificate_key {t.key}; error_log {folder}/log info;\n"
        f"  location / {{ return 200 ok; }}\n"
        f"  location /grpc. {{ grpc_pass 127.0.0.1:{etcd(lab, 'etcd')}; }} }}\n")])
    server.start(("127.0.0.1", nginx))
    both = write(folder + "/both.pem", read(t.cert) + read(t.key))
    conf = write(folder + "/haproxy.cfg", (
        f"global\n log stdout format raw local0\ndefaults\n mode http\n log global\n option httplog\n option dontlognull\n timeout client 30s\n"
        f"frontend web\n bind 127.0.0.1:{haproxy} ssl crt {both} alpn h2,http/1.1\n http-request return status 200\n"))
    proxy = Child(lab, "haproxy", [os.path.join(PEERS, "haproxy"), "-db", "-f", conf]).start()
    proxy.ends = (0, -signal.SIGTERM)
    wait_for(lambda: port_open("127.0.0.1", haproxy), "HAProxy to listen", asserts=False)
    wait_for(lambda: "closed connection" in read(folder + "/log"), "the end of the test's own connection")
    for port, log, bad in ((nginx, folder + "/log", r"failed|prematurely|handshaking|reset"), (haproxy, proxy.log, r"(?i)failure|error|closed| C[A-Z]-- ")):
        t.judge(log, None, bad, CHECKS, "tls", f"localhost:{port}")
        t.judge(log, None, bad, CHECKS, "http", f"https://localhost:{port}/")
    t.judge(folder + "/log", None, r"failed|prematurely|handshaking|reset", CHECKS, "grpc", f"grpcs://localhost:{nginx}")
