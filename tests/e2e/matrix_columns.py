# SPDX-License-Identifier: MIT
"""The columns of the conformance matrix: for each check type and transport, a monitor that is up on a site of matrix_lab.py."""
from typing import NamedTuple

from matrix_lab import DOMAIN, GREETING, ZONE, Json


class Column(NamedTuple):
    type: str
    target: str  # in the target and the request, {host} stands for the site, and {path} for the path of a page
    request: Json = {}
    expect: Json = {}
    more: Json = {}  # other keys of the monitor

    def monitor(self, host: str, path: str = "/") -> Json:
        def filled(text: str) -> str:
            return text.replace("{host}", host).replace("{path}", path)
        request = {key: filled(value) if isinstance(value, str) else value for key, value in self.request.items()}
        return {"type": self.type, "target": filled(self.target), "request": request, "expect": dict(self.expect), **self.more}


PAGE = {"body_contains": GREETING}
DIALOGUE = {"dialogue": [{"expect": GREETING}]}
COLUMNS = {
    "ping": Column("ping", "{host}", {"packets": 2, "packet_interval": "20ms"}),
    "tcp": Column("tcp", "{host}:7", DIALOGUE),
    "tcp+tls": Column("tcp", "{host}:465", {"tls": True, **DIALOGUE}),
    "tls": Column("tls", "{host}"),
    "http": Column("http", "http://{host}{path}", expect={"follow": 20, **PAGE}),
    "https": Column("http", "https://{host}{path}", expect={"follow": 20, **PAGE}),
    "redirect": Column("redirect", "https://{host}{path}", expect={"max_hops": 20}),
    "journey": Column("journey", "https://{host}{path}", more={"steps": [{"name": "page", "expect": {"follow": 20, **PAGE}}]}),
    "ws": Column("websocket", "ws://{host}/socket", expect={"body_contains": "welcome"}),
    "wss": Column("websocket", "wss://{host}/socket", expect={"body_contains": "welcome"}),
    "grpc": Column("grpc", "{host}:50051"),
    "grpc+tls": Column("grpc", "{host}:443", {"tls": True}),
    "dns": Column("dns", f"www.{ZONE}", {"server": "{host}"}),
    "dns+tcp": Column("dns", f"www.{ZONE}", {"server": "{host}", "transport": "tcp"}),
    "dns+tls": Column("dns", f"www.{ZONE}", {"server": "tls://{host}"}),
    "dns+https": Column("dns", f"www.{ZONE}", {"server": "https://{host}/dns-query"}),
    "udp": Column("udp", "{host}:7", {"send": "hello"}, PAGE),
    "ntp": Column("ntp", "{host}", expect={"clock_offset": "1m", "root_distance": "1m"}),
    "rdap": Column("registration", DOMAIN, {"directory": "https://{host}/rdap.json"}),
    "program": Column("program", "tcp", {"host": "{host}"}),
    "browser": Column("browser", "http://{host}{path}", expect=PAGE, more={"timeout": "60s"}),
}
