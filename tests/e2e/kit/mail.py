# SPDX-License-Identifier: MIT
"""A real mail server, and the mails of subscribers."""
import email.message
import email.policy
import mailbox
import os
import re
from email.message import EmailMessage
from typing import Any, cast
from urllib.parse import urlencode

from kit.tls_servers import Servers
from lab import Coordinator, Lab, Response, check, equal, free_port, read, wait_for, write

PASSWORD = "pass word-店"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


class MailServer:
    """Postfix with a mailbox for everybody at example.test. It takes mail on one port after STARTTLS, on the other with TLS at once."""

    def __init__(self, lab: Lab, mechanisms: str = "plain login", introspection: str | None = None) -> None:
        """MECHANISMS are those of SASL. Dovecot verifies OAuth tokens at the URL INTROSPECTION."""
        servers = Servers(lab)
        self.mechanisms, self.introspection = mechanisms, introspection
        self.ca, self.folder = servers.ca, servers.folder("postfix")
        self.ports = {"starttls": free_port(), "tls": free_port(), "plain": free_port()}
        etc = lab.file("etc")
        for number, name in ((9011, "postfix"), (9012, "postdrop")):
            for file, line in (("passwd", f"{name}:x:{number}:{number}::/nonexistent:/usr/sbin/nologin\n"), ("group", f"{name}:x:{number}:\n")):
                write(os.path.join(etc, file), read(os.path.join(etc, file)) + line)
        for part in ("spool", "data", "mail", "conf"):
            os.makedirs(os.path.join(self.folder, part))
        for part, owner in (("data", 9011), ("mail", 65534)):
            os.chown(os.path.join(self.folder, part), owner, owner)
        self.accounts(servers)
        self.configure(servers)
        self.refuse({})
        servers.start("postfix", self.ports["starttls"], "/usr/sbin/postfix", "-c", self.folder + "/conf", "start-fg")

    def accounts(self, servers: Servers) -> None:
        """Dovecot knows one user, and tells Postfix over a socket."""
        oauth = write(os.path.join(self.folder, "oauth.conf"), (
            f"introspection_url = {self.introspection}\nintrospection_mode = post\nactive_attribute = active\nactive_value = true\n"))
        tokens = f"passdb {{\n  driver = oauth2\n  mechanisms = xoauth2\n  args = {oauth}\n}}\n" if self.introspection else ""
        conf = write(os.path.join(self.folder, "dovecot.conf"), (
            f"base_dir = {self.folder}/run\nprotocols = imap\nlog_path = {self.folder}/dovecot.log\nlisten = 127.0.0.1\nssl = no\n"
            f"disable_plaintext_auth = no\nauth_mechanisms = {self.mechanisms}\nauth_failure_delay = 0\n{tokens}"
            f"passdb {{\n  driver = passwd-file\n  args = {self.folder}/users\n}}\nuserdb {{\n  driver = static\n  args = uid=nobody gid=nogroup home=/\n}}\n"
            f"service auth {{\n  unix_listener {self.folder}/auth {{\n    mode = 0666\n  }}\n}}\n"
            f"service imap-login {{\n  inet_listener imap {{\n    port = {(port := free_port())}\n  }}\n  inet_listener imaps {{\n    port = 0\n  }}\n}}\n"))
        write(os.path.join(self.folder, "users"), f"quorate:{{PLAIN}}{PASSWORD}\n")
        self.ports["imap"] = port
        servers.start("dovecot", port, "/usr/sbin/dovecot", "-F", "-c", conf)

    def configure(self, servers: Servers) -> None:
        write(os.path.join(self.folder, "conf/main.cf"), (
            f"compatibility_level = 3.6\nqueue_directory = {self.folder}/spool\ndata_directory = {self.folder}/data\nmaillog_file = {self.folder}/log\n"
            f"maillog_file_prefixes = {self.folder}\ninet_interfaces = 127.0.0.1\ninet_protocols = ipv4\nmyhostname = mail.example.test\nmydestination =\n"
            f"smtpd_tls_cert_file = {servers.cert}\nsmtpd_tls_key_file = {servers.key}\nsmtpd_tls_security_level = encrypt\n"
            f"smtpd_sasl_auth_enable = yes\nsmtpd_sasl_type = dovecot\nsmtpd_sasl_path = {self.folder}/auth\nsmtpd_tls_auth_only = yes\n"
            f"proxy_read_maps =\nlocal_recipient_maps =\nsmtpd_relay_restrictions = permit_sasl_authenticated, reject\nnotify_classes =\n"
            "smtpd_helo_restrictions = reject_non_fqdn_helo_hostname\n"
            f"smtpd_recipient_restrictions = check_recipient_access texthash:{self.folder}/refused\nmax_use = 1\n"
            f"virtual_mailbox_domains = example.test\nvirtual_mailbox_base = {self.folder}/mail\nvirtual_mailbox_maps = static:inbox\n"
            f"virtual_uid_maps = static:65534\nvirtual_gid_maps = static:65534\ndefault_transport = error:nobody is contacted\n"))
        services = (("cleanup", "unix", "n", "0", "cleanup"), ("qmgr", "unix", "n", "1", "qmgr"), ("rewrite", "unix", "-", "-", "trivial-rewrite"),
                    ("bounce", "unix", "-", "0", "bounce"), ("defer", "unix", "-", "0", "bounce"), ("error", "unix", "-", "-", "error"),
                    ("virtual", "unix", "-", "-", "virtual"), ("anvil", "unix", "-", "1", "anvil"), ("postlog", "unix-dgram", "n", "1", "postlogd"),
                    ("tlsmgr", "unix", "-", "1", "tlsmgr"), ("proxymap", "unix", "-", "-", "proxymap"))
        lines = [f"127.0.0.1:{self.ports['starttls']} inet n - n - - smtpd",
                 f"127.0.0.1:{self.ports['plain']} inet n - n - - smtpd -o smtpd_tls_security_level=none",
                 f"127.0.0.1:{self.ports['tls']} inet n - n - - smtpd -o smtpd_tls_wrappermode=yes"]
        lines += [f"{name} {kind} {private} {'n' if name == 'virtual' else '-'} n - {most} {program}" for name, kind, private, most, program in services]
        write(os.path.join(self.folder, "conf/master.cf"), "\n".join(lines) + "\n")

    def refuse(self, responses: dict[str, str]) -> None:
        """The responses to RCPT for some addresses. Each connection has a new process, which reads them."""
        write(os.path.join(self.folder, "refused"), "".join(f"{address} {text}\n" for address, text in responses.items()))

    def logins(self) -> list[str]:
        """The SASL mechanism of each accepted mail."""
        return re.findall(r"client=\S+ sasl_method=([\w-]+)", read(os.path.join(self.folder, "log")))

    def mails(self) -> list[email.message.EmailMessage]:
        path = os.path.join(self.folder, "mail/inbox")
        if not os.path.exists(path):
            return []
        parsed = (email.message_from_bytes(m.as_bytes(), policy=email.policy.default) for m in mailbox.mbox(path, create=False))
        return [cast(email.message.EmailMessage, m) for m in parsed]  # which that policy makes


def channel(lab: Lab, server: MailServer, port: str, **more: Any) -> dict[str, Any]:
    password = write(lab.file(f"password-{port}"), lab.secret(PASSWORD) + "\n", 0o600)
    return {"name": f"mail-{port}", "email": ["ops@example.test", "boss@example.test"], "from": "quorate@example.test", "reply_to": "desk@example.test",
            "server": f"localhost:{server.ports[port]}", "user": "quorate", "password_file": password, "ca_file": server.ca, **more}


def post(c: Coordinator, path: str, **fields: str) -> Response:
    return c.api.call("POST", path, raw=urlencode(fields).encode(), headers=FORM, key=None)


def mails_to(server: MailServer, address: str, n: int) -> list[EmailMessage]:
    """All mails to ADDRESS, when there are N."""
    found = lambda: [m for m in server.mails() if m["To"] == address]
    return wait_for(lambda: len(found()) >= n and found(), f"mail {n} to {address}", 60)


def text(mail: EmailMessage) -> str:
    return mail.get_body(("plain",)).get_content()


def subscribe(c: Coordinator, server: MailServer, address: str, path: str = "/s/acme/") -> str:
    """Returns the path of the link in the mail."""
    equal(post(c, f"{path}subscribe", email=address).status, 200, "the status of the form")
    link = check(re.search(r"/subscription/\w+", text(mails_to(server, address, 1)[0])), "a link in the mail")[0]
    equal(post(c, f"{link}/confirm").status, 200, "the status of the confirmation")
    return link
