# SPDX-License-Identifier: MIT
"""The list of channels, the list of those that an alert would reach, and the test of a channel that is not stored."""
import json

from kit.api import V1
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver


@needs("virtual")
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
    own = wait_for(lambda: (items := must("GET", f"{V1}/channels", key=key)["items"])[0].get("warning") and items, "the warning about the loopback address")
    check("may not be contacted" in own[0].pop("warning"), "the reason of the warning")
    equal(own, [{"name": "acme/chat", "type": "slack", "pending": 0, "problem": None, "since": None, "stopped": False}], "the customer's list")
    for name, expected in (("acme", ["customer", "ops", "acme/chat"]), ("globex", ["ops", "globex/chat"])):
        shop = lab.monitor(coordinator, "shop", "http", hook.url, organization=name)
        equal([r["channel"] for r in must("GET", f"{V1}/monitors/{shop}/receivers")["receivers"]], expected, f"the recipients for {name}")


@needs()
def test_channel_draft(lab: Lab) -> None:
    """A channel is tested without being stored, under the rules for saving it. Only editors read its recipients."""
    hook = Receiver(lab)
    api = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port]}).start().api
    for name in ("acme", "globex"):
        api.must("POST", f"{V1}/organizations", {"name": name})
        api.must("PUT", f"{V1}/secrets/{name}%2Fhook", {"value": lab.secret(hook.url)})
    keys = {role: lab.secret(api.must("POST", f"{V1}/keys", {"name": role, "role": role, "organization": "acme"})["secret"])
            for role in ("viewer", "editor", "admin")}
    plain, stored = {"name": "new", "webhook": hook.url}, {"name": "new", "webhook": {"secret": "acme/hook"}}
    cases: list[tuple[str, str, object, int, str]] = [
        ("admin", "acme", plain, 200, '"delivered":true'),
        ("editor", "acme", stored, 200, '"delivered":true'),
        ("editor", "acme", plain, 403, "role admin"),
        ("viewer", "acme", stored, 403, "editor"),
        ("admin", "globex", plain, 404, "organization"),
        ("admin", "acme", {**plain, "webhook": f"http://127.0.0.1:{free_port()}/"}, 200, "may not be contacted"),
        ("admin", "acme", {**plain, "webhook": {"secret": "globex/hook"}}, 422, "does not belong to organization"),
        ("admin", "acme", {**plain, "webhook": {"secret": "acme/none"}}, 422, "there is no secret"),
        ("admin", "acme", {**plain, "secret_file": lab.file("key")}, 422, "names a file"),
        ("admin", "acme", {**plain, "organizations": ["globex"]}, 422, '"path":"organizations"'),
        ("admin", "acme", {**plain, "webhook": "no URL"}, 422, '"path":"webhook"'),
        ("admin", "acme", {"webhook": hook.url}, 422, '"path":"name"'),
        ("admin", "acme", {"name": "new"}, 422, "slack")]
    for role, organization, body, status, words in cases:
        response = api.call("POST", f"{V1}/receivers/{organization}/test", body, key=keys[role])
        check(response.status == status and words.encode() in response.body, f"{role}, {body}: {response.status} {response.body!r}")
    equal(len(hook.deliveries), 2, "test messages")
    equal((api.items(f"{V1}/channels"), len(api.items(f"{V1}/secrets"))), ([], 2), "channels and secrets after the tests")
    wait_for(lambda: sum(e["verb"] == "tried" for e in api.items(f"{V1}/audit")) == 3, "the tests in the audit log", 60)
    check("127.0.0.1" not in json.dumps([e["changes"] for e in api.items(f"{V1}/audit")]), "the audit log has no URL")

    api.must("PUT", f"{V1}/secrets/acme%2Fto", {"value": "ops@example.com"})
    mail = {"name": "mail", "email": [{"secret": "acme/to"}], "from": "quorate@example.com", "server": f"127.0.0.1:{hook.port}"}
    api.must("PUT", f"{V1}/receivers/acme", {"channels": [stored, mail]})
    for role, expected in (("viewer", None), ("editor", ["ops@example.com"])):
        equal({c["name"]: c.get("recipients") for c in api.must("GET", f"{V1}/channels", key=keys[role])["items"]},
              {"acme/new": None, "acme/mail": expected}, f"the recipients that the {role} sees")
