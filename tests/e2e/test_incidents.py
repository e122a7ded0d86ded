# SPDX-License-Identifier: MIT
"""Problems of the coordinator are reported, and resolved also after a restart. Scripted receivers stand in for PagerDuty and Slack."""
from lab import Lab, check, equal, stays, wait_for
from needs import needs
from peers import Receiver, Site


@needs(seconds=35)
def test_incidents(lab: Lab) -> None:
    """Channels that reject everything are reported to PagerDuty. After a kill -9, an incident is resolved when its channel is gone or works."""
    pager, chat, site = Receiver(lab, "pager"), Receiver(lab, "chat"), Site(lab)
    chat.answer = 400
    channels = [{"name": "pager", "pagerduty": "0123456789abcdef" * 2, "events_url": pager.url, "kinds": ["coordinator"]},
                *({"name": name, "slack": chat.url, "digest": "0s", "kinds": ["down", "regional"]} for name in ("kept", "removed"))]
    c = lab.coordinator(channels=channels).start()
    lab.trio(c)
    site.down()
    for i in range(3):
        lab.monitor(c, f"shop {i}", "http", f"{site.url}{i}")

    def incidents() -> dict[str, str]:
        return {d.json["dedup_key"].removeprefix("quorate-channel-"): d.json["event_action"] for d in pager.deliveries}

    def failing() -> set[str]:
        return {channel["name"] for channel in c.status()["outbox"]["channels"] if channel["problem"]}

    wait_for(lambda: incidents() == {"kept": "trigger", "removed": "trigger"}, "an incident for each channel", 60)
    equal(failing(), {"kept", "removed"}, "failing channels")
    said = lab.cli(c, "status").stdout
    check("HTTP status 400" in said, said)
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox")
    c.kill()
    c.configure(channels=channels[:2])
    c.start()
    wait_for(lambda: incidents()["removed"] == "resolve", "the end of the removed channel's incident", 60)
    stays(lambda: incidents()["kept"] == "trigger" and failing() == {"kept"}, "a restart does not repair a channel", 1)
    chat.answer = 200
    equal(lab.cli(c, "channel", "test", "kept").returncode, 0, "a test message")
    wait_for(lambda: incidents()["kept"] == "resolve", "the end of the repaired channel's incident")
    equal(failing(), set(), "failing channels")
