# SPDX-License-Identifier: MIT
"""The warnings with which the playbook `site` ends."""
import os
import runpy

from lab import ROOT, Lab, check, equal
from needs import needs
from peers import Receiver, Site

status_warnings = runpy.run_path(os.path.join(ROOT, "ansible/plugins/filter/status_warnings.py"))["status_warnings"]
failing_monitors = runpy.run_path(os.path.join(ROOT, "ansible/plugins/filter/failing_monitors.py"))["failing_monitors"]


@needs(seconds=8)
def test_ansible_warnings(lab: Lab) -> None:
    """Of the real output of `quorate status`, the routine lines are omitted, and each other one is kept whole."""
    receiver, shop = Receiver(lab), Site(lab, "shop")
    c = lab.coordinator(channels=[{**receiver.channel, "kinds": ["certificate"]}]).start()

    def warnings() -> list[str]:
        return status_warnings(lab.cli(c, "status").stdout)

    equal([w.split()[0] for w in warnings()], ["probes", "empty"], "the warnings of an empty coordinator")
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    equal(warnings(), [], "the warnings with a probe")

    monitor = lab.monitor(c, "shop", "http", shop.url)
    lab.wait_state(c, monitor, "up")
    unrouted = "unrouted no route or channel is set up for an outage of 1 monitor in default see quorate route explain MONITOR"
    equal([w for w in warnings() if not w.startswith("margin ")], [unrouted], "the warnings about a monitor that is up")
    shop.down()
    lab.wait_state(c, monitor, "down")
    check("monitors 1: 1 down" in warnings(), f"the warnings during an outage: {warnings()}")
    equal(failing_monitors(c.api.items("/api/v1/monitors")), ["down: shop; see quorate explain MONITOR"], "the monitors that are named")
    shop = c.api.must("GET", "/api/v1/monitors/shop")
    for result, lines in ("up", []), ("pending", ["pending: shop; see quorate explain MONITOR"]):
        equal(failing_monitors([shop], [{"id": shop["id"], "result": result}]), lines, f"a down monitor whose first result is {result}")
