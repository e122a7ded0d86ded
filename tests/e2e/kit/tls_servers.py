# SPDX-License-Identifier: MIT
"""The real servers of protocols with STARTTLS or a login."""
import glob
import json
import os
import re
import shutil
import signal
import subprocess
from collections import Counter

from lab import BUILD, ROOT, Child, Failure, Skip, check, equal, free_port, read, wait_for, write
from peers import certificates, port_open

SERVERS = os.path.join(ROOT, "build/peers-servers/root")
# As seen in the servers' mount namespace. The version depends on the release of Debian.
POSTGRESQL = max(glob.glob(SERVERS + "/usr/lib/postgresql/*/bin/"), default="").removeprefix(SERVERS)
ACCOUNTS = ("Debian-exim", "dovecot", "dovenull", "sshd")
CHECKS = 200 if os.environ.get("FULL") else 110  # MariaDB blocks a client after 100
FEW = 10  # for variants of a conversation that another row has repeated CHECKS times
LOGINS = os.path.join(ROOT, "build/peers-logins/root")


class Server(Child):
    ends = (*Child.ends, -signal.SIGTERM)


class Servers:
    """Runs them in a mount namespace of their own, in which Debian's files lie where they were built for."""

    def __init__(self, lab, *more_roots):
        self.lab = lab
        self.ca, self.cert, self.key = certificates(lab)
        os.chmod(lab.dir, 0o755)
        if not os.path.isdir(SERVERS):
            raise Failure("build/peers-servers is missing: run sh tests/systems/peers.sh servers")
        if read("/proc/self/uid_map").split() != ["0", "0", "4294967295"]:
            raise Skip("needs root: the servers change to accounts of their own")
        etc = lab.file("etc")
        os.makedirs(etc)
        for number, name in enumerate(ACCOUNTS, 9001):
            for file, line in (("passwd", f"{name}:x:{number}:{number}::/nonexistent:/usr/sbin/nologin\n"), ("group", f"{name}:x:{number}:\n")):
                path = os.path.join(etc, file)
                write(path, (read(path) if os.path.exists(path) else read("/etc/" + file)) + line)
        usr = ":".join(root + "/usr" for root in (SERVERS, *more_roots))
        self.inside = write(lab.file("inside.sh"), (
            f"set -e\nmount -t overlay overlay -o lowerdir={usr}:/usr /usr\n"
            f"mount -t overlay overlay -o lowerdir={etc}:{SERVERS}/etc:/etc /etc\nexec \"$@\"\n"))

    def folder(self, name):
        path = self.lab.file(name)
        os.makedirs(path)
        return path

    def port(self, protocol):
        return free_port()

    def run(self, *argv):
        subprocess.run(["unshare", "-m", "sh", self.inside, *argv], check=True, capture_output=True)

    def start(self, name, port, *argv):
        child = Server(self.lab, name, ["unshare", "-m", "sh", self.inside, *argv]).start()
        wait_for(lambda: not child.alive() or port_open("127.0.0.1", port), f"{name} at port {port}", 30, asserts=False)
        check(child.alive(), f"{name} runs: {child.text()[-1000:]}")
        return port

    # ---- one function per server: with TLS or without; each returns {protocol: port}
    def exim(self, tls):
        port, name = free_port(), f"exim-{tls}"
        folder = self.folder(name)
        crypto = f"tls_advertise_hosts = *\ntls_certificate = {self.cert}\ntls_privatekey = {self.key}\n" if tls else "tls_advertise_hosts =\n"
        conf = write(os.path.join(folder, "conf"), (
            f"exim_user = root\nexim_group = root\nnever_users =\nkeep_environment =\nspool_directory = {folder}\nlog_file_path = {folder}/%slog\n"
            f"pid_file_path = {folder}/pid\ndaemon_smtp_ports = {port}\nlocal_interfaces = 127.0.0.1\nprimary_hostname = mail.example.test\n{crypto}"
            "log_selector = +smtp_connection\n"))
        return {"smtp": self.start(name, port, "/usr/sbin/exim4", "-C", conf, "-bdf")}

    def dovecot(self, tls):
        name, ports = f"dovecot-{tls}", {p: self.port(p) for p in ("imap", "pop3", "sieve", "lmtp")}
        folder = self.folder(name)
        listener = lambda service, p: f"service {service} {{\n  inet_listener {p} {{\n    port = {ports[p]}\n  }}\n}}\n"
        none = lambda service, p: f"service {service} {{\n  inet_listener {p} {{\n    port = 0\n  }}\n}}\n"
        conf = write(os.path.join(folder, "conf"), (
            f"base_dir = {folder}/run\nprotocols = imap pop3 lmtp sieve\nlog_path = {folder}/log\nlisten = 127.0.0.1\nssl = {'yes' if tls else 'no'}\n"
            f"ssl_cert = <{self.cert}\nssl_key = <{self.key}\npassdb {{\n  driver = static\n  args = password=x\n}}\n"
            f"userdb {{\n  driver = static\n  args = uid=nobody gid=nogroup home={folder}\n}}\n"
            + listener("imap-login", "imap") + none("imap-login", "imaps") + listener("pop3-login", "pop3") + none("pop3-login", "pop3s")
            + listener("managesieve-login", "sieve") + listener("lmtp", "lmtp")))
        self.start(name, ports["imap"], "/usr/sbin/dovecot", "-F", "-c", conf)
        return ports

    def vsftpd(self, tls):
        port, name = self.port("ftp"), f"vsftpd-{tls}"
        folder = self.folder(name)
        conf = write(os.path.join(folder, "conf"), (
            f"listen=YES\nlisten_address=127.0.0.1\nlisten_port={port}\nbackground=NO\nanonymous_enable=YES\nssl_enable={'YES' if tls else 'NO'}\n"
            f"rsa_cert_file={self.cert}\nrsa_private_key_file={self.key}\nsecure_chroot_dir={folder}\nseccomp_sandbox=NO\nnopriv_user=nobody\n"
            f"ftp_username=nobody\nxferlog_enable=YES\nlog_ftp_protocol=YES\nvsftpd_log_file={folder}/log\n"))
        return {"ftp": self.start(name, port, "/usr/sbin/vsftpd", conf)}

    def prosody(self, tls):
        name, client, other = f"prosody-{tls}", free_port(), free_port()
        folder = self.folder(name)
        crypto = f'ssl = {{ certificate = "{self.cert}"; key = "{self.key}" }}\n' if tls else ""
        modules = '"tls"; "saslauth"; "s2s"' if tls else '"saslauth"; "s2s"'
        conf = write(os.path.join(folder, "conf.lua"), (
            f'run_as_root = true\npidfile = "{folder}/pid"\ndata_path = "{folder}"\ninterfaces = {{ "127.0.0.1" }}\nc2s_ports = {{ {client} }}\n'
            f's2s_ports = {{ {other} }}\nmodules_enabled = {{ {modules} }}\nc2s_require_encryption = {"true" if tls else "false"}\n'
            f's2s_require_encryption = {"true" if tls else "false"}\nlog = "{folder}/log"\n{crypto}VirtualHost "localhost"\n{crypto}'))
        self.start(name, client, "/usr/bin/lua5.4", "/usr/bin/prosody", "-F", "--config", conf)
        return {"xmpp": client, "xmpp-server": other}

    def slapd(self, tls):
        port, name = self.port("ldap"), f"slapd-{tls}"
        folder = self.folder(name)
        crypto = f"TLSCertificateFile {self.cert}\nTLSCertificateKeyFile {self.key}\n" if tls else ""
        conf = write(os.path.join(folder, "conf"), (
            f"include /etc/ldap/schema/core.schema\nmodulepath /usr/lib/ldap\nmoduleload back_mdb.la\npidfile {folder}/pid\n{crypto}"
            f"database mdb\nsuffix \"dc=example,dc=test\"\ndirectory {folder}\n"))
        return {"ldap": self.start(name, port, "/usr/sbin/slapd", "-f", conf, "-h", f"ldap://127.0.0.1:{port}", "-d", "stats")}

    def postgres(self, tls):
        port, name = self.port("postgres"), f"postgres-{tls}"
        folder = self.folder(name)
        key = shutil.copy(self.key, os.path.join(folder, "server.key"))
        for path, mode in ((folder, 0o755), (key, 0o600)):
            os.chmod(path, mode)
            shutil.chown(path, "nobody")
        nobody = ("setpriv", "--reuid", "nobody", "--regid", "nogroup", "--clear-groups")
        self.run(*nobody, POSTGRESQL + "initdb", "-D", folder + "/data", "-A", "trust", "--no-sync")
        return {"postgres": self.start(name, port, *nobody, POSTGRESQL + "postgres", "-D", folder + "/data", "-p", str(port), "-h", "127.0.0.1",
                                       "-k", folder, "-c", f"ssl={'on' if tls else 'off'}", "-c", f"ssl_cert_file={self.cert}", "-c", f"ssl_key_file={key}")}

    def mariadb(self, tls):
        port, name = free_port(), f"mariadb-{tls}"
        folder = self.folder(name)
        os.makedirs(folder + "/data")
        crypto = (f"--ssl-cert={self.cert}", f"--ssl-key={self.key}") if tls else ("--skip-ssl",)
        return {"mysql": self.start(name, port, "/usr/sbin/mariadbd", "--no-defaults", f"--datadir={folder}/data", f"--port={port}",
                                    "--bind-address=127.0.0.1", f"--socket={folder}/socket", "--skip-grant-tables", "--skip-networking=0",
                                    "--user=root", "--innodb-log-file-size=4M", *crypto)}

    ALL = (exim, dovecot, vsftpd, prosody, slapd, postgres, mariadb)


class Targets(Servers):
    """Servers on their standard ports, in the test's own network namespace, and checks of them."""

    def __init__(self, lab, *more_roots):
        super().__init__(lab, *more_roots)
        self.conf = write(lab.file("probe.yml"), json.dumps({"state_dir": lab.dir, "per_destination": 1000, "allow": ["127.0.0.0/8"]}))
        self.other_ca = lab.file("other.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", lab.file("other.key"), "-out", self.other_ca,
                        "-subj", "/CN=another CA"], check=True, capture_output=True)
        # MariaDB counts no errors of 127.0.0.1, nor of an address whose name cannot be looked up.
        write(lab.file("etc/hosts"), "127.0.0.1 localhost\n127.0.0.2 probe.test\n")

    def port(self, protocol):
        return {"imap": 143, "pop3": 110, "ftp": 21, "postgres": 5432, "ldap": 389}.get(protocol) or free_port()

    def results(self, count, kind, target, *options, trusted=True, timeout="30s"):
        done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "check", "-c", self.conf, "-o", "ndjson", "--concurrency", "1",
                               "--timeout", timeout, kind, *[target] * count, *options],
                              env={**self.lab.env, "SSL_CERT_FILE": self.ca if trusted else self.other_ca}, capture_output=True, text=True, timeout=240)
        equal(done.stderr, "", f"{kind} {target}: standard error")
        return [json.loads(line) for line in done.stdout.splitlines()]

    def reasons(self, *words, **more):
        return Counter(result["reason"] for result in self.results(*words, **more))

    def suggests(self, protocol, port):
        """A check that begins with TLS fails, and names the option that it lacks."""
        detail = self.results(1, "tls", f"localhost:{port}")[0]["detail"]
        check(detail.endswith(f"request.starttls: {protocol}"), f"port {port}: {detail}")

    def judge(self, log, good, bad, count, *words, reason="ok"):
        """Runs COUNT checks. Each adds a match of GOOD (None: nothing) to the file LOG, and none adds a match of BAD."""
        before = len(read(log)) if os.path.exists(log) else 0
        equal(self.reasons(count, *words, trusted=reason != "tls.unknown_issuer"), {reason: count}, f"{words}: the results")
        added = lambda: read(log)[before:]
        if good:
            wait_for(lambda: re.search(bad, added()) or len(re.findall(good, added())) >= count, f"{words}: {count} times {good!r} in {log}")
        check(not re.search(bad, added()), f"{words}: the server complains: {added()[-1500:]}")

    def starttls(self, protocol, port, log, good, bad):
        """The goodbye follows a rejected certificate too."""
        words = ("tls", f"localhost:{port}", "--starttls", protocol)
        self.judge(log, good, bad, CHECKS, *words)
        self.judge(log, good, bad, FEW, *words, reason="tls.unknown_issuer")

    def output(self, name):
        return next(c for c in self.lab.children if c.name == name).log

    def postfix(self):
        """Ports 25 and 2525 offer STARTTLS, port 587 does not, and port 465 begins with TLS 1.2."""
        folder = self.folder("postfix")
        for file, lines in (("passwd", "postfix:x:9011:9011::/nonexistent:/usr/sbin/nologin\n"), ("group", "postfix:x:9011:\npostdrop:x:9012:\n")):
            write(self.lab.file("etc/" + file), read(self.lab.file("etc/" + file)) + lines)
        for part in ("spool", "data", "conf"):
            os.makedirs(os.path.join(folder, part))
        os.chown(folder + "/data", 9011, 9011)
        write(folder + "/conf/main.cf", (
            f"compatibility_level = 3.6\nqueue_directory = {folder}/spool\ndata_directory = {folder}/data\nmaillog_file = {folder}/log\n"
            f"maillog_file_prefixes = {folder}\ninet_interfaces = 127.0.0.1\ninet_protocols = ipv4\nmyhostname = mail.example.test\nmydestination =\n"
            f"smtpd_tls_cert_file = {self.cert}\nsmtpd_tls_key_file = {self.key}\nsmtpd_tls_security_level = may\nlocal_recipient_maps =\n"
            "alias_maps =\nsmtpd_peername_lookup = no\n"))
        write(folder + "/conf/master.cf", (
            "25 inet n - n - - smtpd\n2525 inet n - n - - smtpd\n587 inet n - n - - smtpd -o smtpd_tls_security_level=none\n"
            "465 inet n - n - - smtpd -o smtpd_tls_wrappermode=yes -o smtpd_tls_mandatory_protocols=<=TLSv1.2\n"
            "postlog unix-dgram n - n - 1 postlogd\n" + "".join(f"{name} unix - - n - 1 {name}\n" for name in ("anvil", "tlsmgr", "proxymap"))))
        self.start("postfix", 25, "/usr/sbin/postfix", "-c", folder + "/conf", "start-fg")
        wait_for(lambda: os.path.exists(folder + "/log") and "disconnect from" in read(folder + "/log"), "the end of the test's own connection")
        return folder + "/log"

    def mariadb_with_accounts(self, tls):
        """For an unknown user, the server pretends to use the method of an account. The one with TLS asks to switch to another."""
        plugin = "unix_socket" if tls else "mysql_native_password"
        port, name = 3306 if tls else free_port(), f"mariadb-{tls}"
        folder = self.folder(name)
        server = ("/usr/sbin/mariadbd", "--no-defaults", f"--datadir={folder}", "--user=root", "--innodb-log-file-size=4M")
        sql = write(self.lab.file(name + ".sql"), (
            "CREATE DATABASE mysql;\nUSE mysql;\n" + read(SERVERS + "/usr/share/mysql/mysql_system_tables.sql")
            + f"\nINSERT INTO global_priv VALUES ('%', 'shop', '{json.dumps({'plugin': plugin, 'authentication_string': '*' + 'A' * 40})}');\n"))
        self.run("sh", "-c", f'exec "$@" --bootstrap <{sql}', "sh", *server)
        crypto = (f"--ssl-cert={self.cert}", f"--ssl-key={self.key}") if tls else ("--skip-ssl",)
        self.start(name, port, *server, f"--port={port}", "--bind-address=127.0.0.1", f"--socket={folder}/socket", *crypto)
        wait_for(lambda: "Aborted connection" in read(self.output(name)), "the end of the test's own connection")
        return port, self.output(name)

    def sshd(self) -> str:
        folder = self.folder("sshd")
        self.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder + "/key")
        self.start("sshd", 22, "sh", "-c", 'mount -t tmpfs none /run && mkdir /run/sshd && exec "$@"', "sh",
                   "/usr/sbin/sshd", "-D", "-e", "-f", "/dev/null", "-h", folder + "/key", "-p", "22", "-p", "2222")
        return self.output("sshd")

    def tigervnc(self, port: int) -> str:
        self.start(f"vnc-{port}", port, "sh", "-c", 'mount -t tmpfs none /tmp && HOME=/tmp exec "$@"', "sh",
                   "Xtigervnc", f":{port}", "-rfbport", str(port), "-geometry", "64x64", "-extension", "GLX")
        return self.output(f"vnc-{port}")

    def fail2ban(self, jail: str, log: str) -> list[str]:
        """The address of each failure that the filter of JAIL finds in LOG, in its strictest mode."""
        lines = read(log)
        if jail != "postfix":  # only its log has the format of syslog
            lines = re.sub(r"(?m)^(\w+ +\d+ [\d:]+ )?(?=.)", f"Jan  1 00:00:00 host {jail}[1]: ", lines)
        argv = ["/usr/bin/python3", LOGINS + "/usr/bin/fail2ban-regex", "-c", LOGINS + "/etc/fail2ban", "--usedns=no", "-o", "ip",
                write(self.lab.file("syslog"), lines), jail + "[mode=aggressive]"]
        return subprocess.check_output(argv, env={"PYTHONPATH": LOGINS + "/usr/lib/python3/dist-packages"}, text=True).split()
