# SPDX-License-Identifier: MIT
"""The sites on which options make a difference, added to the laboratory of the matrix. options_rows.py names them by their labels."""
import base64
import os
import signal
import socket
import ssl

from kit.matrix_dns import Fault
from kit.matrix_lab import ALIVE, ALIVE_TOO, GREETING, REFUSED, UNREACHABLE, UNREACHABLE6, ZONE, World
from kit.matrix_paths import Packet
from lab import PEERS, Child, Lab, read, wait_for
from peers import port_open, run

WORD = "sesame"  # every password, token and key
OTHER_NAME = "other.example"
FAR, LOSSY = "10.77.99.1", "10.77.99.2"
DELAY_S = 0.1  # of the look-up of "slow", and of each packet to FAR and back
WRONG_CLOCK = f"shop.{ZONE}:1123"  # 5 s off, with a source that is FAR
FORM_WORDS = (WORD, "grant_type", "scope", "audience", "resource", "client_secret")

# /wants/WORD is also a mock of an OAuth token endpoint: it checks only that the request's body has the word.
PAGES = f"""
    add_header X-Word {WORD}; add_header X-Other 12;
    add_header Set-Cookie word={WORD}; add_header Set-Cookie other=12; add_header Set-Cookie encoded=%73{WORD[1:]};
    location = /data.json {{ default_type application/json; return 200 '{{"word":"{WORD}","queue":7,"text":"{GREETING}"}}'; }}
    location = /form {{ return 200 '<!doctype html><p>{GREETING}</p><form action=/order><input name=word><button>Order</button></form>'; }}
    location = /order {{ return 200 '<!doctype html><p>ordered: $arg_word.</p>'; }}
    location = /twice {{ return 302 /moved; }}
    location = /downgrade {{ return 302 http://$host/; }}
    location ~ ^/to/(\\w+) {{ return 302 https://$1.{ZONE}/; }}
    location = /head {{ if ($request_method != HEAD) {{ return 405; }} return 200; }}
    location = /cookie {{ if ($cookie_word = "") {{ return 302 /cookie; }} return 200 "{GREETING}"; }}
    location = /gzip {{ gzip on; gzip_min_length 1; if ($http_accept_encoding !~ gzip) {{ return 406; }} return 200 "{GREETING}"; }}
    location /wants/ {{ proxy_pass http://{ALIVE}/has/; proxy_set_header X-Body $request_body; }}
""" + "".join(f"""    location = /has/{word} {{
      default_type application/json;
      if ($http_x_body !~ {word}) {{ return 400; }}
      return 200 '{{"access_token": "{WORD}", "token_type": "Bearer", "text": "{GREETING}"}}';
    }}
""" for word in FORM_WORDS)

BASIC = base64.b64encode(f"monitor:{WORD}".encode()).decode()
RULES = {
    "keyed": f"if ($http_x_key != {WORD}) {{ return 403; }}",
    "basic": f'if ($http_authorization != "Basic {BASIC}") {{ return 401; }}',
    "bearer": f'if ($http_authorization != "Bearer {WORD}") {{ return 401; }}',
    # A mock, because nginx has no digest authentication: the hash is not verified.
    "digest": """add_header WWW-Authenticate 'Digest realm="shop", nonce="1", qop="auth"' always;
                 if ($http_authorization !~ '^Digest username="monitor"') { return 401; }""",
    "http1": 'if ($server_protocol != "HTTP/1.1") { return 505; }',
}


def is_odd_ping(p: Packet) -> bool:
    return p.protocol == socket.IPPROTO_ICMP and p.data[27] % 2 == 1


class Sites(World):
    """`identity` is the file of a client certificate with its key, which the site "mutual" requires."""

    def __init__(self, lab: Lab, browser: bool = False) -> None:
        super().__init__(lab, PAGES)
        for label, rules in RULES.items():
            self.site(label, rules)
        self.site("misnamed", certificate=self.certificate([OTHER_NAME]))
        self.site("tls12", tls="ssl_protocols TLSv1.2;")
        self.site("tls11", tls="ssl_protocols TLSv1.1; ssl_ciphers DEFAULT:@SECLEVEL=0;")
        self.site("narrow")
        self._narrow = self.addresses[-1]
        self.scripted("upgrading", self._greet_and_start_tls)
        self.name("slow", ALIVE, fault=Fault(delay_s=DELAY_S))
        self.name("slower", ALIVE, fault=Fault(delay_s=4))
        self.name("closed", REFUSED)
        self.name("half", ALIVE, UNREACHABLE)
        self.name("dead6", ALIVE, UNREACHABLE6)
        self.name("far", FAR)
        self.name("lossy", LOSSY)
        self.paths = {FAR: lambda p: DELAY_S * (1 + is_odd_ping(p)), LOSSY: lambda p: None if is_odd_ping(p) else DELAY_S}
        self.records.append(f"lasting 300 A {ALIVE}")
        self.identity = self.temporary("".join(map(read, self.certificate([]))))
        firewall, fronts = self._firewall(), self._fronts()
        self.start(browser)
        run("nft", "-f", self.temporary(firewall))
        self._start_haproxy(fronts)
        self._start_wrong_clock()
        tcp = self.conf["programs"][0]["command"][0]
        self.conf["programs"].append({"name": "port", "command": [tcp, "-H", "{address}", "-p", "{port}", "-t", "60"], "arguments": {"port": "[0-9]+"}})

    def _greet_and_start_tls(self, client: socket.socket) -> None:
        """A mock of a protocol that begins in plain text."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*self.good)
        client.sendall(b"ready\r\n")
        with context.wrap_socket(client, server_side=True) as secured:
            secured.sendall(GREETING.encode())
            secured.recv(1)

    def _firewall(self) -> str:
        """Adds sites that reject the packets with a property, and returns their rules."""
        rejected = {"sourced": f"ip saddr != {ALIVE_TOO}", "proxied": "meta skuid 0", "ttl7": "ip ttl != 7", "large": "ip length != 1028",
                    "whole": "ip frag-off & 0x4000 == 0"}
        rules = ""
        for label, packets in rejected.items():
            self.site(label)
            rules += f"ip daddr {self.addresses[-1]} {packets} meta mark set 1\n"
        return (f"table ip options {{\n chain out {{\n type filter hook output priority 0\n{rules}}}\n"
                "chain in {\n type filter hook input priority 0\n meta mark 1 reject with icmp type admin-prohibited\n"
                f" ip daddr {self._narrow} meta length > 1420 meta l4proto tcp reject with tcp reset\n}}\n}}\n")

    def _fronts(self) -> str:
        """Adds sites behind HAProxy, which rejects a client during the handshake as nginx does not, and returns their sections."""
        sections = ""
        for label, names, options in (("mutual", [f"*.{ZONE}"], f"verify required ca-file {self.ca}"), ("sni", [OTHER_NAME], "strict-sni")):
            address, pem = self.address(), self.temporary("".join(map(read, self.certificate(names))))
            self.name(label, address)
            for port, behind, more in ((443, 80, " alpn h2,http/1.1\n use_backend h2 if { ssl_fc_alpn h2 }"), (465, 7, ""), (853, 53, "")):
                sections += f"listen {label}{port}\n bind {address}:{port} ssl crt {pem} {options}{more}\n server site {ALIVE}:{behind}\n"
        return sections

    def _start_haproxy(self, sections: str) -> None:
        conf = ("global\n maxconn 200\n nbthread 1\ndefaults\n mode tcp\n timeout connect 1m\n timeout client 1m\n timeout server 1m\n"
                f"backend h2\n server site {ALIVE}:50051\n{sections}")
        haproxy = Child(self.lab, "haproxy", [os.path.join(PEERS, "haproxy"), "-db", "-f", self.temporary(conf)]).start()
        haproxy.ends = (0, -signal.SIGTERM)
        wait_for(lambda: port_open(self.addresses[-1], 853), "HAProxy to listen", asserts=False)

    def _start_wrong_clock(self) -> None:
        conf = (f"port 1123\nallow\ncmdport 0\nbindcmdaddress /\npidfile {self.lab.file('wrong-clock.pid')}\n"
                f"server {FAR} offset 5 iburst minpoll 0 maxpoll 0\n")
        Child(self.lab, "wrong-clock", [os.path.join(PEERS, "chronyd"), "-d", "-x", "-U", "-u", "root", "-f", self.temporary(conf)]).start()

    def wait_for_wrong_clock(self) -> None:
        monitor = {"ntp": WRONG_CLOCK, "timeout": "5s", "expect": {"root_distance": "1m"}}
        wait_for(lambda: self.check([monitor])[0]["reason"] == "ntp.offset", "chronyd to follow its source", asserts=False)
