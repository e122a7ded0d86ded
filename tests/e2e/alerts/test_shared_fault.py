# SPDX-License-Identifier: MIT
"""Two of three real probes are at one provider, which loses its path to the targets."""
import json

from kit.checks import BROKEN
from kit.coordinators import ipc
from lab import REGIONS, Lab, check, equal, wait_for
from needs import needs
from peers import Network, Receiver, Site


@needs("netns", "virtual")
def test_shared_fault(lab: Lab) -> None:
    """The chat learns of the provider at once, and the pager only when the third probe fails too. A restart changes neither."""
    network, chat, pager = Network(lab), Receiver(lab, "chat"), Receiver(lab, "pager")
    site = Site(lab, address="10.77.0.1")
    channels = [{"name": "chat", "slack": chat.url}, {"name": "pager", "pagerduty": "a" * 32, "events_url": pager.url}]
    c = lab.coordinator(channels=channels, **ipc(lab, "link")).start()
    hosts, probes = {}, []
    for city, provider in (("tokyo", "bigcloud"), ("frankfurt", "bigcloud"), ("virginia", "smallhost")):
        c.api.must("POST", "/api/v1/regions", {"name": REGIONS[city], "provider": provider})
        hosts[city] = network.site(city)
        probes.append(lab.probe(c, city, REGIONS[city], prefix=hosts[city].prefix).start())
    lab.wait_connected(c, *probes)
    shop = lab.monitor(c, "shop", "http", site.url, interval="5s", timeout="5s", quorum={"gap": "500ms", "dispute": "1s"})
    lab.wait_all_votes(c, shop)
    lab.wait_settled(c)

    def sent(receiver: Receiver) -> str:
        return json.dumps([delivery.json for delivery in receiver.deliveries])

    def waits() -> bool:
        return "shared_fault" in {hold["why"] for hold in c.explain(shop)["holding"]}

    hosts["tokyo"].firewall(BROKEN)
    hosts["frankfurt"].firewall(BROKEN)
    wait_for(lambda: "bigcloud" in sent(chat), "the message that names the provider", 60)
    wait_for(waits, "explain to name the wait")
    check("the failing probes share one provider" in " ".join(lab.cli(c, "explain", "shop").stdout.split()), "what explain says")
    c.stop()
    c.start()
    wait_for(waits, "the wait after a restart", 120)
    alerts = c.alerts()
    equal([(a["kind"], a["reason"].get("unconfirmed")) for a in alerts], [("regional", True)], "the alerts")
    equal(pager.deliveries, [], "what the pager has got")

    hosts["virginia"].firewall(BROKEN)
    wait_for(lambda: "trigger" in sent(pager), "the page", 60)
    equal([(a["kind"], a["case"]) for a in c.alerts()], [("down", alerts[0]["case"])], "the alerts")
