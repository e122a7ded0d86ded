# SPDX-License-Identifier: MIT
"""A mass flip told to people and to programs, with real programs, two real receivers and a kill -9 between hold and message."""
from kit.commands import keep_secrets, said
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site

N = 30


@needs("idle", "slow", "virtual", "fast", seconds=14)
def test_mass_grouped(lab):
    """Thirty monitors flip at once: the channel for people gets one message that names them, the other each alert; a kill -9
    before the message is sent loses none and repeats none; their return is told as one, too."""
    programs, people = Receiver(lab, "programs"), Receiver(lab, "people")
    channels = [programs.channel, {**people.channel, "mass_flips": "grouped"}]
    coordinator = lab.coordinator(channels=channels).start()
    site = Site(lab, "mass")
    lab.trio(coordinator)
    names = {f"shop {i}" for i in range(N)}
    monitors = [lab.monitor(coordinator, name, "http", f"{site.url}{name[5:]}", organization="acme") for name in sorted(names)]
    for monitor in monitors:
        lab.wait_state(coordinator, monitor, "up", timeout=30)
        lab.wait_all_votes(coordinator, monitor)  # with two probes the monitors go down too far apart, and fewer are held back
    lab.wait_settled(coordinator)

    def singles(receiver, end):
        return [d for d in receiver.messages(type=f"alert.{end}") if d.alert["kind"] == "down"]

    def held(receiver, end):
        return [d for d in singles(receiver, end) if "mass_flip" in d.json]

    def told_to_people(end):
        """Which monitor was told of how often, in whatever message."""
        listed = [a["monitor"]["name"] for d in people.messages(type=f"alerts.{end}") for a in d.json["data"]["alerts"]]
        return sorted(listed + [d.alert["monitor"]["name"] for d in singles(people, end)])

    site.down()
    wait_for(lambda: len(held(programs, "opened")) >= 20 or None, "what the mass flip held back, for programs", 40)
    coordinator.kill()
    equal(people.messages(type="alerts.opened"), [], "what people were told before the crash")
    coordinator.check_integrity()
    coordinator.start()
    wait_for(lambda: len(told_to_people("opened")) >= N or None, "every opened alert to be told to people", 60)
    groups = people.messages(type="alerts.opened")
    data = groups[0].json["data"]
    check(data["count"] >= 20 and data["more"] == 0, f"the first message: {data['count']} alerts, {data['more']} more")
    equal(data["organization"], "acme", "its organization")
    check(data["held_ms"] >= 5000, f"held for {data['held_ms']} ms")
    lab.bound("ms for which the alerts were held", data["held_ms"], at_most=61000)
    check(all(f"{a['monitor']['name']} ({a['case']})" in data["text"] for a in data["alerts"]), data["text"])
    check({d.json["mass_flip"]["id"] for d in held(programs, "opened")} >= {data["mass_flip"]["id"]}, "the flip's id, for programs")
    check(len(groups) <= 2, f"{len(groups)} messages for people")
    equal(told_to_people("opened"), sorted(names), "each told once")

    lab.wait_settled(coordinator)
    site.up()
    wait_for(lambda: len(told_to_people("closed")) >= N or None, "every closed alert to be told to people", 60)
    equal(told_to_people("closed"), sorted(names), "each end told once")
    groups = people.messages(type="alerts.closed")
    check(1 <= len(groups) <= 2 and "are up again" in groups[0].json["data"]["text"], f"{len(groups)} messages about the end")
    for end in ("opened", "closed"):
        equal(sorted(d.alert["monitor"]["name"] for d in singles(programs, end)), sorted(names), f"each {end}, for programs")
    equal((programs.problems, people.problems), ([], []), "what the receivers complain about")


def names_in(receiver: Receiver) -> list[str]:
    """The monitors that a channel was told of, in whatever message."""
    single = [d.alert["monitor"]["name"] for d in receiver.messages(type="alert.opened")]
    return sorted(single + [a["monitor"]["name"] for d in receiver.messages(type="alerts.digest") for a in d.json["data"]["alerts"]])


@needs("virtual", seconds=7)
def test_mass_digest(lab: Lab) -> None:
    """Monitors that are down when they are registered: people get the first alert at once and the others as one message, and a program
    gets each. Channels of organizations do the same. The link of the message leads to the whole list."""
    programs, people, own = Receiver(lab, "programs"), Receiver(lab, "people"), Receiver(lab, "own")
    coordinator = lab.coordinator(channels=[programs.channel, {**people.channel, "digest": "30s"}],
                                  receivers={"allow": ["127.0.0.1/32"], "ports": [own.port]}).start()
    keep_secrets(lab, coordinator, own)
    said(lab, coordinator, "channel", "add", "own", "webhook={secret: acme/own}", "secret={secret: acme/own-key}", "digest=30s", "--org", "acme")
    site = Site(lab, "down")
    site.down()
    lab.trio(coordinator)
    names = sorted(f"shop {i}" for i in range(N))
    for name in names:
        lab.monitor(coordinator, name, "http", f"{site.url}{name[5:]}", organization="acme")
    wait_for(lambda: len(programs.messages(type="alert.opened")) >= N or None, "every alert, for programs", 90)
    for receiver in (people, own):
        wait_for(lambda: len(names_in(receiver)) >= N or None, f"every alert to be told to {receiver.name}", 90)
        equal(names_in(receiver), names, "each told once")
        digests = receiver.messages(type="alerts.digest")
        check(1 <= len(digests) <= 2 and len(receiver.messages()) == 1 + len(digests), f"{len(receiver.messages())} messages")
        data = digests[0].json["data"]
        common = ("address", "127.0.0.1") if receiver is people else ("reason", "tcp.refused")  # a customer gets no addresses
        equal([(one["what"], one["value"]) for one in data["in_common"]][:1], [common], "what they have in common")
        listed = coordinator.api.items(f"/api/v1/alerts{data['url'].partition('/alerts')[2]}")
        equal(sorted(a["case"] for a in listed), sorted(a["case"] for a in data["alerts"]), "the list behind the link")
    equal([r.problems for r in (programs, people, own)], [[], [], []], "what the receivers complain about")
