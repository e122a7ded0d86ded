# SPDX-License-Identifier: MIT
"""A connected probe that does not vote is not listed as voting, and the operator is notified."""
import socket

from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Taker
from test_anchors import reload


@needs(seconds=150)
def test_excluded(lab: Lab) -> None:
    """Three of four probes get anchors that do not respond. The monitor stays up on one vote, but could not go down."""
    coordinator = lab.coordinator().start()
    regions = ["one", "two", "three", "four"]
    lab.regions(coordinator, regions)
    probes = [lab.probe(coordinator, name + "-1", name).start() for name in regions]
    lab.wait_connected(coordinator, *probes, timeout=30)
    shop = lab.monitor(coordinator, "shop", "tcp", Taker(lab, "127.0.0.1").where, quorum={"seats": 4})
    lab.wait_settled(coordinator)
    wait_for(lambda: coordinator.status()["margin"]["one"] == 1, "four votes", 30)
    equal(coordinator.status()["status"], "ok", "the status at first")

    def alerts(state: str) -> list[tuple[str, str]]:
        return sorted((a["reason"]["code"], (a.get("probe") or a["monitor"])["name"]) for a in coordinator.alerts(state=state))

    for probe in probes[:3]:
        reload(probe, anchors=[{"tcp": f"127.0.0.1:{free_port()}"} for _ in range(3)])
    wait_for(lambda: coordinator.status()["probes"]["excluded"] == 3 and coordinator.status()["status"] == "degraded: quorum",
             "the status to show it", 30)
    page = lab.cli(coordinator, "status").stdout
    check("4: 1 voting, 3 excluded" in page and "1 monitor cannot be judged" in page and "degraded: quorum" in page, page)
    equal(lab.cli(coordinator, "probe", "list").stdout.count(" excluded "), 3, "excluded probes in the list")
    shown = lab.cli(coordinator, "probe", "show", "one-1").stdout
    check("excluded" in shown and "internal.self_test" in shown, shown)
    equal(coordinator.state(shop), "up", "the monitor")
    equal(alerts("open"), [], "alerts before two minutes have passed")

    expected = [("probe.excluded", name) for name in ("one-1", "three-1", "two-1")] + [("quorum.undetermined", "shop")]
    wait_for(lambda: alerts("open") == expected, "an alert for each probe, and one for the monitor", 180)

    for probe in probes[:3]:
        reload(probe, anchors=[])
    wait_for(lambda: not alerts("open") and coordinator.status()["probes"]["voting"] == 4, "the alerts to close", 40)
    equal((alerts("closed"), coordinator.status()["status"]), (expected, "ok"), "the alerts and the status in the end")


@needs(seconds=15)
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
