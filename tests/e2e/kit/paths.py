# SPDX-License-Identifier: MIT
"""Network paths with routers and filters."""
import os
from typing import Any

from kit.current_libraries import current_programs
from kit.matrix_lab import PROGRAM
from lab import Lab
from peers import NetworkSite, run

TARGET, TARGET6, CORE6 = "10.78.0.2", "fd00:78::2", "fd00:77:1::2"
LARGE = "meta length > 1420"  # as with a tunnel whose ICMP errors are filtered


def forward(*prefix: str) -> None:
    """Makes a router, which limits its ICMP errors as Linux does by default."""
    run(*prefix, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward")


class Behind:
    """A web server behind the router CORE, to which the wires of all other sites lead."""

    def __init__(self, lab: Lab, network: Any) -> None:
        self.core: NetworkSite = network.site("core")
        self.far: NetworkSite = network.site("far")
        forward()
        forward(*self.core.prefix)
        run("ip", "link", "delete", self.far.wire)  # its only way is the one through the core
        self.core.run("ip", "link", "add", "far", "type", "veth", "peer", "name", "eth0", "netns", str(self.far.holder.pid))
        self.core.run("ip", "address", "add", "10.78.0.1/24", "dev", "far")
        self.core.run("ip", "link", "set", "far", "up")
        self.far.run("ip", "address", "add", TARGET + "/24", "dev", "eth0")
        self.far.run("ip", "link", "set", "eth0", "up")
        self.far.run("ip", "route", "add", "default", "via", "10.78.0.1")
        run("ip", "route", "add", "10.78.0.0/24", "via", self.core.address)

    def add_ipv6(self, sites: list[NetworkSite]) -> None:
        """Gives the server TARGET6. The core must be the first site of the network."""
        for prefix in ([], self.core.prefix):
            run(*prefix, "sh", "-c", "echo 1 >/proc/sys/net/ipv6/conf/all/forwarding")
        wires = [([], site.wire, site, f"fd00:77:{site.wire[1:]}") for site in (self.core, *sites)]
        for prefix, wire, site, net in (*wires, (self.core.prefix, "far", self.far, "fd00:78")):
            # A router solicits its neighbours from a link-local address, which must not be tentative.
            run(*prefix, "sh", "-ec", f"ip address add {net}::1/64 dev {wire} nodad; ip address add fe80::1/64 dev {wire} nodad")
            site.run("sh", "-ec", f"ip address add {net}::2/64 dev eth0 nodad; ip address add fe80::2/64 dev eth0 nodad; ip route add default via {net}::1")
        run("ip", "route", "add", "fd00:78::/64", "via", CORE6)

    def filter(self, *rules: str) -> None:
        self.core.run("nft", "add table inet lab; add chain inet lab way { type filter hook forward priority 0; }; "
                      + "; ".join("add rule inet lab way " + rule for rule in rules))

    def cut(self, site: NetworkSite) -> None:
        """Nothing of SITE comes through the core any more."""
        self.filter(f"ip saddr {site.address} drop")


def filter_input(*rules):
    run("nft", "add table inet greeting; add chain inet greeting in { type filter hook input priority 0; }")
    for rule in rules:
        run("nft", f"add rule inet greeting in {rule}")


def probes(lab):
    return {"the host's libraries": PROGRAM, "current libraries": os.path.join(current_programs(lab).folder, "quorate-probe")}
