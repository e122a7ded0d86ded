# SPDX-License-Identifier: MIT
"""A probe without anchors tests its own line."""
import time

from kit.names import Unbound, silent_server
from lab import Lab, equal, wait_for
from needs import needs
from peers import Network, Receiver, Taker, run

PUBLIC = {"www.shop.test": "198.51.100.7", "www.blog.test": "203.0.113.9"}
PRIVATE = "10.77.0.1"


def drop(*addresses: str) -> None:
    """From now on, packets to ADDRESSES, and no others, are lost without an error."""
    run("nft", "flush ruleset; add table inet lab; add chain inet lab in { type filter hook input priority 0; }")
    for address in addresses:
        run("nft", f"add rule inet lab in ip daddr {address} drop")


@needs("netns", seconds=70)
def test_line(lab: Lab) -> None:
    """The only probe loses its line, and restarts, while its resolver still knows the names: no public site is down, and a private one
    still is. With the line back, the same silence is an outage, although the sites' own name servers are silent too."""
    Network(lab)
    for address in PUBLIC.values():
        run("ip", "address", "replace", f"{address}/32", "dev", "lo")
    upstream, provider = Unbound(lab, "upstream").run(), [silent_server(lab)]
    resolver = Unbound(lab, "resolver", PUBLIC, {".": [upstream.upstream], "shop.test.": provider, "blog.test.": provider}).run()
    receiver = Receiver(lab)
    coordinator = lab.coordinator(channels=[receiver.channel]).start()
    lab.regions(coordinator, ["one"])
    probe = lab.probe(coordinator, "one-1", "one", name_servers=[resolver.address], allow=[*PUBLIC.values(), PRIVATE]).start()
    lab.wait_connected(coordinator, probe)
    pace = {"interval": "4s", "quorum": {"gap": "1500ms", "undetermined_after": "10s"}}
    sites = [lab.monitor(coordinator, host, "tcp", f"{host}:{Taker(lab, address).port}", **pace) for host, address in PUBLIC.items()]
    intranet = lab.monitor(coordinator, "intranet", "tcp", Taker(lab, PRIVATE).where, **pace)

    def self_test() -> str:
        return coordinator.api.must("GET", "/api/v1/probes/one-1")["self_test"]

    def down_alerts() -> list[str]:
        return sorted(alert["monitor"]["name"] for alert in coordinator.alerts(kind="down"))

    def wait_discarded() -> None:
        """Until each site has a result without a vote, of a check that began after this call."""
        began = time.monotonic()
        for site in sites:
            wait_for(lambda: any(vote["reason"] == "internal.self_test" and vote["age_ms"] / 1000 + 1 < time.monotonic() - began
                                 for vote in coordinator.explain(site)["votes"]), "a result that is no vote", 60)

    lab.wait_settled(coordinator)
    for monitor in (*sites, intranet):
        lab.wait_state(coordinator, monitor, "up")
    wait_for(lambda: self_test() == "ok", "the first control query")

    upstream.freeze()
    drop(*PUBLIC.values())
    wait_discarded()
    wait_for(lambda: self_test() == "failed", "the probe to report its line", 30)
    receiver.wait("the notifications that the sites cannot be judged", 90, count=2, type="alert.opened", kind="undetermined")
    equal({(alert["monitor"]["name"], alert["severity"]) for alert in coordinator.alerts(kind="undetermined")},
          {(host, "unknown") for host in PUBLIC}, "the monitors that cannot be judged")
    probe.stop()
    probe.start()
    wait_discarded()
    equal([coordinator.state(monitor) for monitor in (*sites, intranet)], ["undetermined", "undetermined", "up"], "the states")
    drop(*PUBLIC.values(), PRIVATE)
    wait_for(down_alerts, "the outage of the private target", 60)
    equal(down_alerts(), ["intranet"], "down alerts without a line")

    upstream.thaw()
    resolver.stop()  # it would remember for a while that its upstream was silent
    resolver.run()
    wait_for(lambda: down_alerts() == ["intranet", *sorted(PUBLIC)], "the outage of the sites", 60)
    equal(self_test(), "ok", "the self-test")
    for site in sites:
        states = [entry["state"] for entry in coordinator.api.items(f"/api/v1/monitors/{site}/ledger")]
        equal((states.count("down") <= 1, "undetermined" in states), (True, True), f"the ledger {states}")
