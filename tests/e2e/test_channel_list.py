# SPDX-License-Identifier: MIT
"""The list of channels, and the list of those that an alert would reach."""
from lab import Lab, equal
from needs import needs
from peers import Receiver

V1 = "/api/v1"


@needs()
def test_channel_list(lab: Lab) -> None:
    """The operator sees all channels, and a customer only its own. A customer's channel in coordinator.yml is among the recipients."""
    hook = Receiver(lab)
    customer = {"name": "customer", "slack": hook.url, "audience": "customer", "organizations": ["acme"]}
    coordinator = lab.coordinator(channels=[hook.channel, customer]).start()
    must = coordinator.api.must
    for name in ("acme", "globex"):
        must("POST", f"{V1}/organizations", {"name": name})
        must("PUT", f"{V1}/secrets/{name}%2Fhook", {"value": hook.url})
        must("PUT", f"{V1}/receivers/{name}", {"channels": [{"name": "chat", "slack": {"secret": f"{name}/hook"}}]})
    equal(sorted(c["name"] for c in must("GET", f"{V1}/channels")["items"]), ["acme/chat", "customer", "globex/chat", "ops"], "the operator's list")
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    equal(must("GET", f"{V1}/channels", key=key)["items"],
          [{"name": "acme/chat", "type": "slack", "pending": 0, "problem": None, "since": None, "stopped": False}], "the customer's list")
    for name, expected in (("acme", ["customer", "ops", "acme/chat"]), ("globex", ["ops", "globex/chat"])):
        shop = lab.monitor(coordinator, "shop", "http", hook.url, organization=name)
        equal([r["channel"] for r in must("GET", f"{V1}/monitors/{shop}/receivers")["receivers"]], expected, f"the recipients for {name}")
