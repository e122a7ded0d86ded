# SPDX-License-Identifier: MIT
"""Monitors that cannot be judged are reported to everybody who is responsible for them, in one message."""
import json
from typing import Any

from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site, Taker

KEY = "0123456789abcdef" * 2


def bodies(receiver: Receiver) -> list[dict[str, Any]]:
    return [delivery.json for delivery in receiver.deliveries]


def texts(receiver: Receiver, word: str) -> list[str]:
    return [text for text in map(json.dumps, bodies(receiver)) if word in text]


def incidents(pager: Receiver, action: str) -> set[str]:
    return {body["dedup_key"] for body in bodies(pager) if body["event_action"] == action}


@needs(seconds=120)
def test_unjudged(lab: Lab) -> None:
    """Two of three probes die. A customer gets one digest and one incident, also across a restart. Then the last probe sees an outage."""
    chat, pager, site = Receiver(lab, "chat"), Receiver(lab, "pager"), Site(lab)
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port, pager.port]}).start()
    probes = lab.trio(c)
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    for name, value in (("chat", chat.url), ("key", KEY)):
        equal(lab.cli(c, "secret", "set", f"acme/{name}", input=value + "\n").returncode, 0, f"the secret {name}")
    c.api.must("PUT", "/api/v1/receivers/acme", {
        "channels": [{"name": "chat", "slack": {"secret": "acme/chat"}, "digest": "30s"},
                     {"name": "pager", "pagerduty": {"secret": "acme/key"}, "events_url": pager.url}],
        "routes": [{"name": "urgent", "severities": ["critical"], "to": ["chat", "pager"]}]})
    where, names = Taker(lab, "127.0.0.1").where, [f"port{i}" for i in range(5)]
    options = {"organization": "acme", "interval": "3s"}
    monitors = [lab.monitor(c, name, "tcp", where, quorum={"undetermined_after": "10s"}, **options) for name in names]
    shop = lab.monitor(c, "shop", "http", site.url, quorum={"undetermined_after": "16s"}, **options)
    for monitor in [*monitors, shop]:
        lab.wait_all_votes(c, monitor)
    lab.wait_settled(c)

    for probe in probes[1:]:
        probe.kill()
    digest = wait_for(lambda: texts(chat, "port"), "a message about the monitors", 90)[0]
    check(all(name in digest for name in [*names, "shop"]), f"the first message names all monitors: {digest}")
    equal(len(incidents(pager, "trigger")), 1, "incidents")
    check(texts(pager, "6 monitors cannot be judged"), f"the incident has the number: {bodies(pager)}")
    equal([a["case"] for a in c.alerts(kind="undetermined") if a.get("reaches_nobody")], [], "alerts that reach nobody")

    case = next(a["case"] for a in c.alerts(kind="undetermined") if a["monitor"]["name"] == "shop")
    equal(lab.cli(c, "alert", "ack", case).returncode, 0, "the acknowledgement")
    c.stop()
    c.start()
    site.down()
    wait_for(lambda: texts(pager, "shop of acme appears to be down") and texts(chat, "appears"), "messages about the shop", 120)
    critical = [(a["case"], a["state"], a["reason"]["code"]) for a in c.alerts(severity="critical")]
    equal((critical, c.state(shop), c.alerts(kind="regional")), ([(case, "open", "tcp.refused")], "undetermined", []), "the outage")

    site.up()
    for probe in probes[1:]:
        probe.start()
    wait_for(lambda: len(c.alerts(kind="undetermined", state="closed")) == 6 and len(incidents(pager, "resolve")) >= 2, "the recovery", 60)
    equal((len(incidents(pager, "trigger")), incidents(pager, "resolve")), (2, incidents(pager, "trigger")), "incidents in the end")
    equal([text for probe in probes for receiver in (chat, pager) for text in texts(receiver, probe.name)], [], "names of shared probes")
