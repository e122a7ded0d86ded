# SPDX-License-Identifier: MIT
"""The paths to a target, as evidence for a fault on the way: routers and faults are the test's own."""
from typing import Any

from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Network, NetworkSite, Taker, in_namespace, run
from test_faults import ipc

TARGET = "10.78.0.2"


def forward(*prefix: str) -> None:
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

    def cut(self, site: NetworkSite) -> None:
        """Nothing of SITE comes through the core any more."""
        self.core.run("nft", "add table inet lab; add chain inet lab way { type filter hook forward priority 0; }")
        self.core.run("nft", f"add rule inet lab way ip saddr {site.address} drop")


@needs("netns", seconds=40)
def test_traces(lab: Lab) -> None:
    """One of three regions cannot reach a site: the alert has its path and that of another one side by side, and the last router on both."""
    network = Network(lab)
    behind = Behind(lab, network)
    in_namespace(behind.far.holder.pid, lambda: Taker(lab, TARGET, 80))
    c = lab.coordinator(**ipc(lab, "traces")).start()
    cities = ["tokyo", "frankfurt", "virginia"]
    lab.regions(c, cities)
    sites = {city: network.site(city) for city in cities}
    probes = [lab.probe(c, f"{city}-1", city, prefix=site.prefix, allow=["10.78.0.0/24"]).start() for city, site in sites.items()]
    lab.wait_connected(c, *probes)
    lab.wait_settled(c)
    lab.monitor(c, "far", "tcp", f"{TARGET}:80")
    lab.wait_state(c, "far", "up", 40)
    lab.wait_all_votes(c, "far")
    behind.cut(sites["tokyo"])
    alert = wait_for(lambda: next((a for a in c.alerts(state="open") if a.get("paths")), None), "an alert with the paths", 90)
    equal(alert["kind"], "regional", "the alert")
    paths = alert["paths"]
    failing, passing = paths["failing"], paths["passing"]
    equal([hop["address"] for hop in failing["hops"]], [f"10.77.{sites['tokyo'].address.split('.')[2]}.1", behind.core.address], "the path that fails")
    equal((failing["probe"], failing["reached"], passing["reached"], passing["hops"][-1]["address"]), ("tokyo-1", False, True, TARGET), "both ends")
    equal((paths["finding"], paths["last_common"]), ("common", behind.core.address), "where they part")
    for words in (lab.cli(c, "explain", "far").stdout, lab.cli(c, "alert", "show", alert["case"]).stdout, lab.cli(c, "explain", alert["case"]).stdout):
        check(f"the last router on both paths is {behind.core.address}" in words and "tokyo-1: DOWN" in words, f"the paths side by side: {words}")
    equal(c.api.get("/api/v1/alerts/" + alert["case"] + "?audience=customer").json.get("paths"), None, "what a customer sees of the network")
