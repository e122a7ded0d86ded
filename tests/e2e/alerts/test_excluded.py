# SPDX-License-Identifier: MIT
"""A connected probe that does not vote is not listed as voting."""
import socket

from lab import Lab, equal, wait_for
from needs import needs
from peers import Taker


@needs("virtual")
def test_excluded_resolver(lab: Lab) -> None:
    """A probe whose name server is silent is excluded, although its checks of addresses still count."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["one"])
    port = Taker(lab, "127.0.0.1").where.split(":")[1]
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        probe = lab.probe(coordinator, "one-1", "one", name_servers=[f"127.0.0.1:{silent.getsockname()[1]}"]).start()
        wait_for(lambda: coordinator.api.must("GET", "/api/v1/probes/one-1")["heard_at"], f"{probe.name} to connect", 30)
        by_address = lab.monitor(coordinator, "by-address", "tcp", f"127.0.0.1:{port}")
        lab.monitor(coordinator, "by-name", "tcp", f"shop.quorate.test:{port}")
        wait_for(lambda: coordinator.api.must("GET", "/api/v1/probes/one-1")["excluded_because"] == "internal.self_test",
                 "the probe to be excluded", 40)
        lab.wait_state(coordinator, by_address, "up", 30)
        equal(coordinator.status()["probes"]["excluded"], 1, "excluded probes")
