# SPDX-License-Identifier: MIT
"""Webhooks with the format pager, set up as docs/on-call-tools.md says. Scripted receivers stand in for the tools."""
import json
import threading

import yaml

from kit.api import V1, open_alert
from kit.coordinators import reload
from kit.manual import blocks
from kit.old_state import OldState
from kit.pager import Pager, accepted
from lab import Lab, check, equal, stays, wait_for
from needs import needs
from peers import Receiver

# The fields with the action and the key, and the actions that open and close.
TOOLS = {"oncall": ("action", "key", ["trigger", "resolve"]),
         "goalert": ("action", "dedup", ["open", "close"]),
         "ilert": ("eventType", "alertKey", ["ALERT", "RESOLVE"]),
         "incident-io": ("status", "deduplication_key", ["firing", "resolved"])}


@needs(seconds=2)
def test_on_call_recipes(lab: Lab) -> None:
    """With each recipe, a test opens an incident and resolves it, from coordinator.yml and from an organization."""
    recipes = [yaml.safe_load(text)["channels"][0] for _, _, text in blocks("docs/on-call-tools.md") if "channels:" in text]
    tools = {name: Receiver(lab, name) for name in TOOLS}
    c = lab.coordinator(wake_after="2m", channels=[{**recipe, "webhook": tools[recipe["name"]].url} for recipe in recipes],
                        receivers={"allow": ["127.0.0.1/32"], "ports": [tool.port for tool in tools.values()]}).start()
    for recipe in recipes:
        secrets = {"webhook": tools[recipe["name"]].url} | ({"body": json.dumps(recipe["body"])} if "body" in recipe else {})
        for member, value in secrets.items():
            recipe[member] = {"secret": f"{recipe['name']}-{member}"}
            c.api.must("PUT", f"{V1}/secrets/{recipe[member]['secret']}", {"value": value})
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": recipes})
    for name, (action, key, expected) in TOOLS.items():
        for channel in (name, f"default/{name}"):
            equal(lab.cli(c, "channel", "test", channel).returncode, 0, f"the test of {channel}")
        bodies = [d.json for d in tools[name].deliveries]
        equal([body[action] for body in bodies], 2 * expected, f"the actions of {name}")
        check(bodies[0][key] == bodies[1][key] != bodies[2][key] == bodies[3][key], f"one key for each test of {name}")


@needs(seconds=2)
def test_on_call_organization(lab: Lab) -> None:
    """A pager follows the language of its organization and can reach a customer, while other webhooks still have neither option."""
    tool = Receiver(lab, "tool")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [tool.port]}).start()
    c.api.must("POST", f"{V1}/organizations", {"name": "acme", "language": "ja"})
    for name, value in {"url": tool.url, "format": "pager"}.items():
        c.api.must("PUT", f"{V1}/secrets/acme%2F{name}", {"value": value})
    hook = {"name": "hook", "webhook": {"secret": "acme/url"}, "customer": True}
    hidden = c.api.call("PUT", f"{V1}/receivers/acme", {"channels": [{**hook, "format": {"secret": "acme/format"}}]})
    equal(hidden.status, 422, "a format that routing cannot read")
    c.api.must("PUT", f"{V1}/receivers/acme", {"channels": [hook, {**hook, "name": "tool", "format": "pager"}]})
    for name in ("tool", "hook"):
        equal(lab.cli(c, "channel", "test", f"acme/{name}").returncode, 0, f"the test of {name}")
    check("テスト" in tool.deliveries[0].json["title"], "a Japanese title")


@needs(seconds=3)
def test_pager_body_with_mistake(lab: Lab) -> None:
    """A pager's body that begins like JSON and is not is refused, whether the channel or the secret comes last."""
    tool = Receiver(lab, "tool")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [tool.port]}).start()
    mistake = '{"{{action}}": "{{key}}",}'
    for name, value in {"url": tool.url, "good": '{"do": "{{action}} {{key}}"}', "bad": mistake}.items():
        c.api.must("PUT", f"{V1}/secrets/{name}", {"value": value})
    pager = {"name": "tool", "webhook": {"secret": "url"}, "format": "pager"}
    refused = [c.api.call("PUT", f"{V1}/receivers/default", {"channels": [{**pager, "body": {"secret": "bad"}}]})]
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": [{**pager, "body": {"secret": "good"}}]})
    refused.append(c.api.call("PUT", f"{V1}/secrets/good", {"value": mistake}))
    for response in refused:
        equal(response.status, 422, "a stray comma")
        check("invalid JSON at line 1, column 26" in str(response.json), f"the place of the mistake: {response.json}")
    for text in ("{{action}} {{key}}", "[quorate] {{action}} {{key}}"):
        c.api.must("PUT", f"{V1}/secrets/good", {"value": text})


@needs(seconds=1)
def test_pager_body_with_stored_mistake(lab: Lab) -> None:
    """Such a body, which 0.10.0 has stored, prevents no other change."""
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [8080]}, **OldState(lab, "pager-body-0.10.0").conf).start(60)
    stored = c.api.must("GET", f"{V1}/receivers/default")["channels"]
    c.api.must("PUT", f"{V1}/receivers/default", {"channels": [*stored, {"name": "chat", "slack": {"secret": "url"}}]})
    equal([channel["name"] for channel in c.api.must("GET", f"{V1}/receivers/default")["channels"]], ["tool", "chat"], "the channels")


class SlowPager(Pager):
    """It completes the resolve that follows hold() only when .released is set."""

    def hold(self) -> None:
        self.holding, self.released = threading.Event(), threading.Event()
        self.answer = 0

    def judge(self) -> tuple[int, dict[str, str]]:
        if self.answer == 0:
            self.answer = 200
            self.holding.set()
            self.released.wait(60)
        return 200, {}


@needs("virtual")
def test_pager_added_during_resolve(lab: Lab) -> None:
    """The trigger of a new pager does not overtake the resolve of a removed one, which would end the incident of a lasting outage."""
    pager = SlowPager(lab, "old")
    channel = {**pager.channel, "incidents": "per_alert"}  # so that both pagers have the same key
    c = lab.coordinator(channels=[channel]).start()
    lab.wait_settled(c)
    open_alert(c, "shop")
    key, = wait_for(lambda: [k for k in pager.incidents() if not k.startswith("quorate-")], "the page", 60)
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "its delivery")
    pager.hold()
    reload(c, channels=[])
    wait_for(pager.holding.is_set, "the resolve")
    reload(c, channels=[{**channel, "name": "new"}])
    wait_for(lambda: c.status()["outbox"]["pending"] == 2 or len(accepted(pager)[key]) > 1, "the next trigger")
    stays(lambda: accepted(pager)[key] == ["trigger"], "no request overtakes the resolve", 1.5)
    pager.released.set()
    wait_for(lambda: accepted(pager)[key] == ["trigger", "resolve", "trigger"], "an open incident")
