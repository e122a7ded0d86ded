# SPDX-License-Identifier: MIT
"""Alerts in the real Alertmanager, which forgets what is not repeated."""
import json
import os
from typing import Any

from kit.commands import keep_secrets, said
from kit.old_state import OldState
from kit.providers import RESOLVE_SECONDS, Alertmanager
from lab import Lab, check, equal, stays, wait_for, write
from needs import needs
from peers import Receiver, Site


@needs("netns", "peers", "slow", seconds=25)
def test_alertmanager(lab: Lab) -> None:
    """An alert lasts in Alertmanager as long as the outage does, although Alertmanager is killed and forgets it; then it is resolved."""
    people, site = Receiver(lab, "people"), Site(lab)
    manager = Alertmanager(lab, people)
    manager.up()
    c = lab.coordinator(channels=[{"name": "am", "alertmanager": manager.url + "/", "repeat": "1s"}]).start()
    equal(lab.cli(c, "channel", "test", "am").returncode, 0, "a test message")
    check([a["annotations"]["summary"] for a in manager.firing()] == ["This is a test: alerts from quorate reach you here"], "the test in Alertmanager")
    lab.trio(c)
    shop = lab.monitor(c, 'shop "x"', "http", site.url, labels={"team": "web"})
    lab.wait_state(c, shop, "up")
    site.down()

    def outage() -> list[dict[str, Any]]:
        return [a for a in manager.firing() if a["labels"]["alertname"] == "down"]
    found = wait_for(outage, "the alert", 60)
    labels = {name: found[0]["labels"].get(name) for name in ("monitor", "instance", "team", "severity")}
    equal(labels, {"monitor": 'shop "x"', "instance": site.url, "team": "web", "severity": "critical"}, "its labels")
    stays(lambda: len(outage()) == 1, "one alert, also behind resolve_timeout", RESOLVE_SECONDS + 2)
    manager.kill()
    manager.up()
    wait_for(outage, "the alert after a kill -9 of Alertmanager", 20)
    c.kill()
    c.start()
    stays(lambda: len(outage()) == 1, "one alert after a kill -9 of the coordinator", RESOLVE_SECONDS + 2)
    site.up()
    wait_for(lambda: not outage(), "its end", 60)

    def told() -> list[str]:
        return [d.json["status"] for d in people.deliveries if d.json["groupLabels"] == {"alertname": "down"}]
    wait_for(lambda: told()[-1:] == ["resolved"], "Alertmanager's message about the end")
    equal(told().count("resolved"), 1, f"one end, and none before; all messages: {told()}")


@needs("netns", "peers", seconds=30)
def test_alertmanager_identities(lab: Lab) -> None:
    """Every set of labels that was sent is ended, after changes of severity, a restart and a new name: in Alertmanager and in its webhook form.
    In that form the alert keeps one groupKey, also for a customer."""
    hook, own = Receiver(lab, "hook"), Receiver(lab, "own")
    manager = Alertmanager(lab, Receiver(lab, "people"), resolve_seconds=3600)
    manager.up()
    value = lab.file("value.json")
    site = Site(lab, rules=f"location = /value {{ alias {value}; open_file_cache off; }}")
    c = lab.coordinator(channels=[{"name": "am", "alertmanager": manager.url, "kinds": ["value"]},
                                  {**hook.channel, "format": "alertmanager", "kinds": ["value"]}],
                        receivers={"allow": ["127.0.0.1/32"], "ports": [own.port]}).start()
    keep_secrets(lab, c, own)
    said(lab, c, "channel", "add", "own", "--org", "acme", "webhook={secret: acme/own}", "secret={secret: acme/own-key}", "format=alertmanager")

    def expect(n: int, *severities: str) -> None:
        os.replace(write(value + ".new", json.dumps({"n": n})), value)
        wait_for(lambda: tuple(a["labels"]["severity"] for a in manager.firing()) == severities, f"only {severities} in Alertmanager", 60)

    expect(1)
    lab.trio(c)
    queue = lab.monitor(c, "queue", "http", site.url + "value", organization="acme", labels={"team": "web"},
                        expect={"value": {"json": "/n", "above": {"warning": 100, "critical": 1000}}})
    expect(200, "warning")
    expect(2000, "critical")
    c.kill()
    c.start()
    expect(200, "warning")
    path = f"/api/v1/monitors/{queue}"
    c.api.must("PUT", path, {**c.api.must("GET", path), "name": "backlog", "labels": {"team": "data"}})
    expect(1)
    equal(lab.cli(c, "channel", "test", "hook").returncode, 0, "a test message")

    def statuses() -> dict[tuple[str, ...], str]:
        return {tuple(sorted(a["labels"].values())): a["status"] for d in hook.deliveries for a in d.json["alerts"]}
    wait_for(lambda: set(statuses().values()) == {"resolved"}, "the end of all labels at the webhook")
    check(len(statuses()) >= 4, f"two severities, the new name and the test: {statuses()}")
    wait_for(lambda: own.deliveries and own.deliveries[-1].json["status"] == "resolved", "the end at the customer's webhook")
    alert, = c.alerts(kind="value")
    equal({d.json["groupKey"] for d in hook.deliveries + own.deliveries if d.json["groupLabels"] == {"alertname": "value"}},
          {f'{{}}:{{incident="{alert["id"]}"}}'}, "the keys of the alert")


@needs(seconds=5)
def test_alertmanager_keys_after_rollback(lab: Lab) -> None:
    """Two alerts end with the groupKeys that they began with: 0.8.0 has opened that of wiki, and after a rollback it has stored that of shop again."""
    hook, old = Receiver(lab), OldState(lab, "group-keys-0.8.0")
    c = lab.coordinator(channels=[{**hook.channel, "format": "alertmanager", "kinds": ["down"]}], **old.conf).start(60)
    for name, job in old.facts["jobs"].items():
        equal(c.api.get(job["path"], key=None).status, 200, f"the report of {name}")
        keys = wait_for(lambda: [d.json["groupKey"] for d in hook.deliveries
                                 if (d.json["commonLabels"].get("monitor"), d.json["status"]) == (name, "resolved")], f"the end of {name}", 60)
        equal(keys, [job["groupKey"]], f"the key of {name}")
