# SPDX-License-Identifier: MIT
"""Alerts about certificates that differ between the regions."""
from kit.certificates import Bank, Front, wait_checks
from lab import REGIONS, Coordinator, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver


def start(lab: Lab, hook: Receiver, chat: Receiver) -> tuple[Coordinator, list[Front]]:
    bank = Bank(lab)
    bank.issue("new", "ca", days=90)
    bank.issue("old", "ca", days=90, at="-85d")
    c = lab.coordinator(channels=[hook.channel, {"name": "chat", "slack": chat.url, "digest": "0s"}]).start()
    lab.regions(c)
    fronts = [Front(bank) for _ in REGIONS]
    probes = [lab.probe(c, city, region, env={**lab.env, "SSL_CERT_FILE": bank.path("ca")},
                        proxies={"way": f"http://127.0.0.1:{front.server_address[1]}"}).start()
              for (city, region), front in zip(REGIONS.items(), fronts)]
    lab.wait_connected(c, *probes)
    return c, fronts


@needs("virtual", seconds=14)
def test_certificate_in_one_region(lab: Lab) -> None:
    """One seat's sighting warns, a second seat makes it critical, and a partial renewal leaves it open; each across a restart."""
    hook, chat = Receiver(lab), Receiver(lab, "chat")
    c, fronts = start(lab, hook, chat)
    monitor = lab.monitor(c, "shop", "http", f"https://localhost:{free_port()}/", request={"proxy": "way"})
    lab.wait_all_votes(c, monitor)

    def restart() -> None:
        c.stop()
        c.start()
        lab.wait_all_votes(c, monitor, 40)
        wait_checks(fronts, 3)

    def types() -> list[str]:
        return [m.type for m in hook.messages(kind="certificate")]

    fronts[0].serve("old")
    alert = hook.wait("the warning", kind="certificate").alert
    region = next(iter(REGIONS.values()))
    equal((alert["severity"], alert["reason"].get("unconfirmed"), alert["certificate"]["region"]), ("warning", True, region), "one seat's alert")
    check(f"seen only from {region}" in alert["reason"]["text"], f"the reason: {alert['reason']}")
    restart()
    equal(types(), ["alert.opened"], "messages after a restart")

    fronts[1].serve("old")
    alert = hook.wait("the confirmation", type="alert.changed").alert
    equal((alert["severity"], alert["reason"].get("unconfirmed"), alert["certificate"]["name"]), ("critical", None, "localhost"), "two seats' alert")
    fronts[0].serve("new")
    wait_checks(fronts, 3)
    restart()
    equal(types(), ["alert.opened", "alert.changed"], "messages while one region has the old certificate")

    fronts[1].serve("new")
    equal(hook.wait("the recovery", 40, type="alert.closed").alert.get("closed_because"), None, "why it has closed")
    wait_for(lambda: any(b"the new certificate is valid until" in d.body for d in chat.deliveries), "the new date in the chat", 30)
    for front in fronts:
        front.shutdown()


@needs("virtual", seconds=6)
def test_certificate_check_now(lab: Lab) -> None:
    """`monitor check` closes the alert of a renewed certificate long before the next scheduled check."""
    hook = Receiver(lab)
    c, fronts = start(lab, hook, Receiver(lab, "chat"))
    for front in fronts:
        front.serve("old")
    lab.monitor(c, "shop", "http", f"https://localhost:{free_port()}/", request={"proxy": "way"}, interval="1d")
    hook.wait("the alert", 60, kind="certificate")
    for front in fronts:
        front.serve("new")
    check("so new votes were requested" in lab.cli(c, "monitor", "check", "shop").stdout, "the command requests votes")
    hook.wait("the recovery", 120, type="alert.closed", kind="certificate")
