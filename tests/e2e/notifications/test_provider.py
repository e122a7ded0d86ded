# SPDX-License-Identifier: MIT
"""A route of the organization `default` selects the alerts of customers (docs/organizations.md)."""
import json
import re
from types import SimpleNamespace
from typing import Any

from kit.api import V1
from lab import Api, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site, Stream


def read_all(c: Coordinator, key: str, known: dict[str, str], last: str) -> dict[str, str]:
    """The response of each GET operation, and the event streams up to the event with the text LAST."""
    read = {}
    for path, methods in c.api.must("GET", f"{V1}/openapi.json")["paths"].items():
        if "get" in methods and not path.endswith("/stream"):
            response = c.api.get(re.sub(r"\{(\w+)\}", lambda name: known.get(name[1], "none"), path), key=key)
            read[methods["get"]["operationId"]] = response.body.decode(errors="replace") if response.status == 200 else ""
    for path in ("/stream", "/alerts/stream"):
        stream = Stream(SimpleNamespace(port=c.port, api=Api(c.port, key)), 0, V1 + path)
        stream.wait(last, lambda event: last in str(event))
        read[path] = json.dumps(stream.events)
        stream.close()
    return read


def having(read: dict[str, str], *words: str) -> set[str]:
    return {operation for operation, text in read.items() if any(word in text for word in words)}


@needs("virtual", seconds=7)
def test_provider(lab: Lab) -> None:
    """The provider and the customer are both notified, a failing channel is reported, and neither side's restricted key reads the other's part."""
    beeper, deputy, office, chat = hooks = [Receiver(lab, name) for name in ("beeper", "deputy", "office", "chat")]
    c, site = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port for hook in hooks]}).start(), Site(lab)
    must = c.api.must
    lab.trio(c)

    def channel(hook: Receiver, prefix: str = "") -> dict[str, Any]:
        for name, value in ((hook.name, lab.secret(hook.url)), (f"{hook.name}-key", hook.secret)):
            must("PUT", f"{V1}/secrets/{(prefix + name).replace('/', '%2F')}", {"value": value})
        return {"name": hook.name, "webhook": {"secret": prefix + hook.name}, "secret": {"secret": f"{prefix}{hook.name}-key"}}

    def fail(name: str, organization: str) -> dict[str, Any]:
        lab.monitor(c, name, "http", site.url, organization=organization, expect={"body_contains": "absent"})
        return dict(wait_for(lambda: [a for a in c.alerts(kind="down") if a["monitor"]["name"] == name], f"the alert of {name}", 90)[0])

    def names(hook: Receiver, event: str = "alert.opened") -> list[str]:
        return [m.alert["monitor"]["name"] for m in hook.messages(type=event)]

    def reports(hook: Receiver) -> list[Any]:
        return [m.alert for m in hook.messages(type="coordinator.degraded") if "critical_alert" in m.alert]

    staff, customer = (lab.secret(must("POST", f"{V1}/keys", {"name": name, "role": "admin", "organization": name})["secret"])
                       for name in ("default", "acme"))
    must("PUT", f"{V1}/receivers/acme", {"channels": [channel(chat, "acme/")]})
    route = {"name": "managed", "organizations": ["acme"], "to": ["nightshift.phone"], "then": [{"after": "1h", "to": ["deputy"]}]}
    own = {"channels": [channel(hook) for hook in (beeper, deputy, office)], "routes": [{"name": "own", "to": ["office"]}],
           "rotas": [{"name": "nightshift", "members": ["beeper"], "from": "2026-01-05"}]}
    must("PUT", f"{V1}/receivers/default", own)

    # The route also selects an alert that is open already.
    fail("blog", "globex")
    shop = fail("webshop", "acme")
    must("PUT", f"{V1}/receivers/default", {**own, "routes": [*own["routes"], route]})
    wait_for(lambda: names(beeper) and names(chat), "the openings")
    equal([names(hook) for hook in hooks], [["webshop"], [], [], ["webshop"]], "the alerts of each channel")

    # The report goes to the next step, which may know the alert. When that fails too, it goes to a channel that may not.
    beeper.answer = 410
    must("POST", f"{V1}/alerts/{shop['case']}/comment", {"comment": "one"})
    equal(wait_for(lambda: reports(deputy), "the report")[0]["critical_alert"]["name"], "webshop", "the alert in the report")
    deputy.answer = 410
    must("PUT", f"{V1}/receivers/default", {**own, "routes": [*own["routes"], {**route, "to": ["beeper", "deputy"]}]})
    equal(wait_for(lambda: reports(office), "the last report")[0]["critical_alert"], {}, "the alert in the reduced report")
    check(not any(word in str(d.alert) for d in office.deliveries for word in ("webshop", "410", shop["case"])), "the other channel gets nothing else")

    must("POST", f"{V1}/alerts/{shop['case']}/ack", {})
    known = {"monitor": shop["monitor"]["id"], "alert": shop["case"], "organization": "default", "rota": "default%2Fnightshift"}
    read = read_all(c, staff, known, "default/deputy', 'detail")
    del read["getDescription"], read["showAlert"]  # the names of all fields, and the case in the request
    equal(having(read, "webshop", shop["case"], "critical_alert", "status 410"), set(), "what a key of default reads of the alert")
    equal({(x["name"], x["pending"]) for x in json.loads(read["listChannels"])["items"] if x["problem"]},
          {("default/beeper", 0), ("default/deputy", 0)}, "the failing channels that it sees")
    check(any(x["pending"] for x in must("GET", f"{V1}/channels")["items"]), "the operator sees that messages wait")
    read = read_all(c, customer, known, "alert.acknowledged")
    read["webhook"] = str([d.alert for d in chat.deliveries])
    equal(having(read, "beeper", "deputy", "nightshift", "managed"), set(), "what the customer reads of the provider's recipients")
    check("default/beeper" in json.dumps(must("GET", f"{V1}/alerts/{shop['case']}/deliveries")), "the operator sees the messages")

    # Without the route, the channels are still due their recovery.
    must("PUT", f"{V1}/receivers/default", own)
    equal(c.api.call("PUT", f"{V1}/secrets/beeper", {"value": office.url}, key=staff).status, 422, "a new URL for a recipient of the open alert")
    must("DELETE", f"{V1}/monitors/{shop['monitor']['id']}")
    wait_for(lambda: names(chat, "alert.closed"), "the customer's closing")
    equal(c.api.call("PUT", f"{V1}/secrets/beeper", {"value": office.url}, key=staff).status, 422, "a new URL while the closing is queued")
    beeper.answer = 200
    must("PUT", f"{V1}/secrets/beeper", {"value": beeper.url + "2"})
    wait_for(lambda: names(beeper, "alert.closed"), "the closing")
    wait_for(lambda: c.api.call("PUT", f"{V1}/secrets/beeper", {"value": beeper.url}, key=staff).status == 200, "the end of the protection")


@needs("virtual")
def test_provider_report_informs(lab: Lab) -> None:
    """The pager is woken for the outage itself, so it gets the report of a failing channel only if no other channel can be informed."""
    chat, spare, office, pager = hooks = [Receiver(lab, name) for name in ("chat", "spare", "office", "pager")]
    c = lab.coordinator(channels=[(operator := Receiver(lab, "operator")).channel],
                        receivers={"allow": ["127.0.0.1/32"], "ports": [hook.port for hook in hooks]}).start()
    must = c.api.must
    for name, value in (*((hook.name, hook.url) for hook in hooks), ("key", "0123456789abcdef" * 2)):
        must("PUT", f"{V1}/secrets/{name}", {"value": value})
    channels = [*({"name": hook.name, "webhook": {"secret": hook.name}} for hook in (chat, spare, office)),
                {"name": "pager", "pagerduty": {"secret": "key"}, "events_url": pager.url}]
    lab.trio(c)
    site = Site(lab)
    chat.answer = spare.answer = 410
    for failing, others, expected in ((chat, ["office", "pager"], ["default/office"]), (spare, ["pager"], ["default/pager"])):
        must("PUT", f"{V1}/receivers/default", {"channels": channels, "routes": [{"name": "all", "to": [failing.name, *others]}]})
        lab.monitor(c, failing.name, "http", site.url, expect={"body_contains": "absent"})
        report = wait_for(lambda: [m.alert for m in operator.messages(type="coordinator.degraded") if m.alert["channel"] == f"default/{failing.name}"],
                          "the report", 60)[0]
        equal(report["recipients"], expected, f"the recipients beside {others}")
