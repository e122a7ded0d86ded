# SPDX-License-Identifier: MIT
"""Messages that must not disturb people for nothing: regional alerts, and reports of failing channels."""
import json
import subprocess
import time
from datetime import datetime

from kit.coordinators import ipc, reload
from lab import REGIONS, Lab, check, equal, wait_for, write
from needs import needs
from peers import Network, Receiver, Site


def organize(lab: Lab, receivers: list[Receiver], **conf):
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [one.port for one in receivers]}, **conf).start()
    for one in receivers:
        c.api.must("PUT", f"/api/v1/secrets/{one.name}", {"value": lab.secret(one.url)})
        c.api.must("PUT", f"/api/v1/secrets/{one.name}-key", {"value": one.secret})
    return c


def webhook(one: Receiver) -> dict:
    return {"name": one.name, "webhook": {"secret": one.name}, "secret": {"secret": f"{one.name}-key"}}


@needs("virtual")
def test_regional_delay(lab: Lab) -> None:
    """The rehearsal of a route shows which channels wait for a regional alert, with the default and with another delay."""
    chat, hook = Receiver(lab, "chat"), Receiver(lab, "hook")
    c = organize(lab, [chat, hook], channels=[{"name": "ops", "slack": chat.url}])
    c.api.must("PUT", "/api/v1/receivers/default", {
        "channels": [webhook(hook), *({"name": name, "slack": {"secret": "chat"}} for name in ("chat", "boss", "network"))],
        "routes": [{"name": "all", "to": ["chat", "hook"], "then": [{"after": "10m", "to": ["boss"]}]},
                   {"name": "paths", "kinds": ["regional"], "to": ["network"]}]})
    lab.monitor(c, "shop", "http", Site(lab).url)

    def minutes(kind: str) -> dict[str, float]:
        out = json.loads(lab.cli(c, "-o", "json", "route", "explain", "shop", "--kind", kind).stdout)
        return {one["channel"].removeprefix("default/"): (datetime.fromisoformat(one["at"]) - datetime.fromisoformat(out["at"])).seconds / 60
                for one in out["receivers"]}

    equal(minutes("down"), {"ops": 0, "hook": 0, "chat": 0, "boss": 10}, "an outage")
    equal(minutes("regional"), {"ops": 15, "hook": 0, "network": 0, "chat": 15, "boss": 25}, "a regional alert")
    reload(c, regional_delay="0s")
    equal(minutes("regional"), {"ops": 0, "hook": 0, "network": 0, "chat": 0, "boss": 10}, "without the delay")


@needs("netns", "virtual")
def test_regional_alerts_wait(lab: Lab) -> None:
    """One region cannot reach two monitors. A webhook gets their alerts at once, `explain` shows the delay, and a chat gets
    them after it."""
    chat, hook, far = Receiver(lab, "chat"), Receiver(lab, "hook"), Network(lab).site("virginia")
    site = Site(lab, address="10.77.0.1")
    c = lab.coordinator(channels=[hook.channel, {"name": "chat", "slack": chat.url, "digest": "30s"}], **ipc(lab, "wait")).start()
    lab.regions(c)
    lab.wait_connected(c, *(lab.probe(c, city, region, prefix=far.prefix if city == "virginia" else ()).start() for city, region in REGIONS.items()))
    healthy = Site(lab, "healthy", "10.77.0.1")
    for i in range(6):  # or the probe would be blamed
        lab.monitor(c, f"healthy {i}", "http", f"{healthy.url}{i}")
    for name in ("shop", "wiki"):
        lab.wait_all_votes(c, lab.monitor(c, name, "http", site.url + name))
        c.api.must("POST", f"/api/v1/monitors/{name}/pause", {})
    far.firewall(f"ip daddr 10.77.0.1 tcp dport {site.port} reject with tcp reset")
    for name in ("shop", "wiki"):  # the first checks after a pause fail at the same time
        c.api.must("POST", f"/api/v1/monitors/{name}/resume")
    wait_for(lambda: len(hook.messages(type="alert.opened", kind="regional")) == 2, "both alerts", 60)
    case = hook.deliveries[0].alert["case"]
    for words in (lab.cli(c, "explain", case).stdout, lab.cli(c, "alert", "show", case).stdout):
        check("people are notified if it lasts until" in words, words)
    equal(chat.deliveries, [], "the chat's messages during the delay")
    reload(c, regional_delay="6s")
    wait_for(lambda: all(name in json.dumps([d.json for d in chat.deliveries]) for name in ("shop", "wiki")), "the chat's messages", 90)


@needs("virtual")
def test_own_problem_informs_default(lab: Lab) -> None:
    """A failed backup reaches the channels of default that get warnings, unless a channel of coordinator.yml takes it."""
    operator, chat, pager = Receiver(lab), Receiver(lab, "chat"), Receiver(lab, "pager")
    c = organize(lab, [chat, pager], channels=[{**operator.channel, "kinds": ["down"]}])
    c.api.must("PUT", "/api/v1/receivers/default", {
        "channels": [webhook(chat), webhook(pager)],
        "routes": [{"name": "all", "to": ["chat"]}, {"name": "outages", "kinds": ["down"], "to": ["pager"]}]})
    write(lab.file("file"), "")

    def back_up(folder: str) -> None:
        subprocess.run([c.argv[0], "backup", "-c", c.path, "--keep", "1", lab.file(folder)], capture_output=True, timeout=60)

    back_up("file/backups")
    equal(chat.wait("the problem", 60, type="coordinator.degraded").alert["recipients"], ["default/chat"], "its recipients")
    back_up("backups")
    chat.wait("its end", 60, type="coordinator.recovered")

    c.stop()
    c.configure(channels=[operator.channel])
    c.start()
    back_up("file/backups")
    check("recipients" not in operator.wait("the next problem", 60, type="coordinator.degraded").alert, "only the operator gets it")
    equal([len(one.messages()) for one in (operator, chat, pager)], [1, 2, 0], "the messages of each channel")


@needs("virtual")
def test_failing_channel_follows_routes(lab: Lab) -> None:
    """A chat that fails for a warning is reported to nobody outside the routes. When a critical alert depends on it, the person on
    call is notified, and gets the recovery after a restart."""
    operator, site = Receiver(lab), Site(lab, rules="location /n { return 200 '{\"n\": 50}'; } location /bad { return 503; }")
    chat, on, off = everybody = [Receiver(lab, name) for name in ("chat", "on", "off")]
    chat.answer = 410
    c = organize(lab, everybody, channels=[operator.channel])
    document = {"channels": [webhook(one) for one in everybody], "routes": [{"name": "all", "to": ["chat"]}],
                "rotas": [{"name": "oncall", "members": ["on", "off"], "from": datetime.fromtimestamp(time.time() - 2 * 86400).strftime("%F")}]}
    c.api.must("PUT", "/api/v1/receivers/default", document)
    lab.trio(c)
    lab.monitor(c, "queue", "http", f"{site.url}n", expect={"value": {"json": "/n", "above": {"warning": 10}}})
    first = operator.wait("the report", 60, type="coordinator.degraded").alert
    equal((first["recipients"], first.get("critical_alert")), ([], None), "the report for a warning")

    lab.monitor(c, "shop", "http", f"{site.url}bad")
    second = on.wait("the report for the outage", 60, type="coordinator.degraded").alert
    equal((second["recipients"], second["critical_alert"]["name"]), (["default/on"], "shop"), "the report for a critical alert")

    c.stop()
    chat.answer = 200
    c.start()
    on.wait("the recovery", 60, type="coordinator.recovered")
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox")
    equal([d.type for d in on.deliveries], ["coordinator.degraded", "coordinator.recovered"], "the messages of the person on call")
    equal(off.deliveries, [], "the messages of the person who is off duty")
