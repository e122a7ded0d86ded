# SPDX-License-Identifier: MIT
"""The columns of the conformance matrix: for each check type and transport, a monitor that is up on a site of matrix_lab.py."""
import enum
from collections.abc import Mapping
from typing import NamedTuple

from kit.matrix_lab import DOMAIN, GREETING, ZONE, Json, bracketed


class Trait(enum.Flag):
    """What a column does on its way to a verdict. A row applies to the columns that have all of its traits."""
    NAME = enum.auto()  # looks up the host name
    CONTACT = enum.auto()  # contacts an address of the host
    TLS = enum.auto()
    HTTP = enum.auto()  # sends an HTTP request
    PAGE = enum.auto()  # requests the row's path, and follows redirects
    BODY = enum.auto()  # searches that page for a string
    PROXY = enum.auto()  # accepts request.proxy
    OTHERS = enum.auto()  # accepts request.other_hosts


NAME, CONTACT, TLS, HTTP, PAGE, BODY, PROXY = Trait.NAME, Trait.CONTACT, Trait.TLS, Trait.HTTP, Trait.PAGE, Trait.BODY, Trait.PROXY
OTHERS = Trait.OTHERS
HOST = NAME | CONTACT
WEB = HOST | HTTP


class Option(enum.Flag):
    """Options that a monitor gets only in the rows that are about them. Each type has its own way to write them."""
    FOLLOW = enum.auto()  # follows redirects, to any host
    SEARCH = enum.auto()  # expects the site's text
    BRIEF = enum.auto()  # few pings, for the table of options


FOLLOW, SEARCH, BRIEF = Option.FOLLOW, Option.SEARCH, Option.BRIEF


class Column(NamedTuple):
    type: str
    target: str  # in the target and the request, {host} stands for the site, and {path} for the path of a page
    traits: Trait
    request: Json = {}  # only what selects the transport or the server
    options: Mapping[Option, Json] = {}  # keys for `request` and `expect`; those for `expect` go into the step of a journey

    def monitor(self, host: str, path: str = "/", about: Option = Option(0)) -> Json:
        def filled(text: str) -> str:
            return text.replace("{host}", host if self.type in ("ping", "program") else bracketed(host)).replace("{path}", path)
        request = {key: filled(value) if isinstance(value, str) else value for key, value in self.request.items()}
        monitor: Json = {"type": self.type, "target": filled(self.target), "request": request, "expect": {}}
        if self.type == "journey":
            monitor["steps"] = [{"name": "page", "expect": {}}]
        for option, keys in self.options.items():
            if option in about:
                request.update(keys.get("request", {}))
                monitor.get("steps", [monitor])[0]["expect"].update(keys.get("expect", {}))
        return monitor


TEXT = {"expect": {"body_contains": GREETING}}
OF_PAGE: Mapping[Option, Json] = {SEARCH: TEXT}
OF_TCP = {SEARCH: {"request": {"dialogue": [{"expect": GREETING}]}}}
OF_WEBSOCKET = {SEARCH: {"expect": {"body_contains": "welcome"}}}
COLUMNS = {
    "ping": Column("ping", "{host}", HOST | OTHERS, options={BRIEF: {"request": {"packets": 2, "packet_interval": "20ms"}}}),
    "tcp": Column("tcp", "{host}:7", HOST | OTHERS, options=OF_TCP),
    "tcp+tls": Column("tcp", "{host}:465", HOST | OTHERS | TLS, {"tls": True}, OF_TCP),
    "tls": Column("tls", "{host}", HOST | OTHERS | TLS),
    "http": Column("http", "http://{host}{path}", WEB | OTHERS | PAGE | BODY | PROXY, options=OF_PAGE),
    "https": Column("http", "https://{host}{path}", WEB | OTHERS | TLS | PAGE | BODY | PROXY, options=OF_PAGE),
    "redirect": Column("redirect", "https://{host}{path}", WEB | TLS | PAGE | PROXY, options={FOLLOW: {"expect": {"max_hops": 20}}}),
    "journey": Column("journey", "https://{host}{path}", WEB | TLS | PAGE | BODY | PROXY, options={SEARCH: TEXT}),
    "ws": Column("websocket", "ws://{host}/socket", WEB | OTHERS | PROXY, options=OF_WEBSOCKET),
    "wss": Column("websocket", "wss://{host}/socket", WEB | OTHERS | TLS | PROXY, options=OF_WEBSOCKET),
    "grpc": Column("grpc", "{host}:50051", WEB | OTHERS | PROXY),
    "grpc+tls": Column("grpc", "{host}:443", WEB | OTHERS | TLS | PROXY, {"tls": True}),
    "lookup": Column("dns", "{host}", NAME),
    "dns": Column("dns", f"www.{ZONE}", HOST | OTHERS, {"server": "{host}"}),
    "dns+tcp": Column("dns", f"www.{ZONE}", HOST | OTHERS, {"server": "{host}", "transport": "tcp"}),
    "dns+tls": Column("dns", f"www.{ZONE}", HOST | OTHERS | TLS, {"server": "{host}", "transport": "tls"}),
    "dns+https": Column("dns", f"www.{ZONE}", WEB | OTHERS | TLS, {"server": "https://{host}/dns-query"}),
    "udp": Column("udp", "{host}:7", HOST | OTHERS, options={SEARCH: {"request": {"send": "hello"}, **TEXT}}),
    "ntp": Column("ntp", "{host}", HOST | OTHERS),
    "rdap": Column("registration", DOMAIN, WEB | TLS, {"directory": "https://{host}/rdap.json"}),
    "program": Column("program", "tcp", HOST, {"host": "{host}"}),
    "browser": Column("browser", "https://{host}{path}", WEB | TLS | PAGE | BODY, options={FOLLOW: {"request": {"hosts": ["*"]}}, SEARCH: TEXT}),
}
