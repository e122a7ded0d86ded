# SPDX-License-Identifier: MIT
"""Accepted is not delivered. Twilio cannot run locally, so this is a mock, and Twilio's SDK reads its responses and makes the same requests."""
import json
import os
from typing import Any

from kit.commands import said
from kit.providers import ACCOUNT, BLOCKED, PACKAGES, REACHED, MockTwilio, node
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Site


def fetch_with_sdk(lab: Lab, twilio: MockTwilio, token: str, index: int) -> Any:
    script = """const [account, token, url, sid] = process.argv.slice(1), client = require('twilio')(account, token);
        client.api.baseUrl = url;
        client.messages(sid).fetch().then((m) => console.log(JSON.stringify([m.status, m.errorCode])));"""
    return json.loads(node(lab, "-e", script, ACCOUNT, token, twilio.url, f"SM{index:032x}"))


@needs("providers", "virtual", "fast")
def test_sms_status(lab: Lab) -> None:
    """A test and an alert are `delivered` only if Twilio says so, and `accepted` by other receivers. A blocked SMS fails the test, and waits."""
    twilio, shop, token = MockTwilio(lab), Site(lab), lab.secret("twilio-token")
    common = {"from": "+815012345678", "account": ACCOUNT, "token": token, "api_url": f"{twilio.url}/2010-04-01"}
    coordinator = lab.coordinator(channels=[
        {"name": "reached", "sms": REACHED, **common}, {"name": "blocked", "sms": BLOCKED, **common},
        {"name": "both", "sms": [REACHED, BLOCKED], **common}, {"name": "hook", "webhook": f"{twilio.url}/hook"}]).start()
    check("was delivered" in said(lab, coordinator, "channel", "test", "reached"), "a confirmed test")
    check("http://" in twilio.texts[0], f"a test has a link, like an alert: {twilio.texts}")
    check("30034" in said(lab, coordinator, "channel", "test", "blocked", code=1), "a blocked test")
    check("not confirmed" in said(lab, coordinator, "channel", "test", "hook"), "an accepted test")
    os.symlink(PACKAGES, lab.file("node_modules"))
    equal([fetch_with_sdk(lab, twilio, token, i) for i in (0, 1)], [["delivered", None], ["undelivered", 30034]], "what the SDK reads")
    equal(twilio.fetches[:2], twilio.fetches[2:], "our status requests and those of the SDK")

    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "shop", "http", shop.url), "up")
    shop.down()
    case = wait_for(lambda: coordinator.alerts(kind="down"), "the alert", 60)[0]["case"]

    def settled() -> dict[str, Any] | None:
        items = {d["channel"]: d for d in coordinator.api.must("GET", f"/api/v1/alerts/{case}/deliveries")["items"] if d["event"] == "alert.opened"}
        return items if len(items) == 4 and all(d["state"] == "delivered" or d["attempts"] for d in items.values()) else None
    deliveries = wait_for(settled, "the first attempts", 60)
    equal({name: (d["state"] == "delivered", d["confirmed"]) for name, d in deliveries.items()},
          {"reached": (True, True), "blocked": (False, False), "both": (True, False), "hook": (True, False)}, "the deliveries")
    equal((deliveries["reached"]["error"], deliveries["both"]["error"]), (None, "[recipients: …5678: delivered, …0101: rejected (30034)]"), "their errors")
    rows = [line.split()[:3] for line in said(lab, coordinator, "alert", "show", case).splitlines()]
    check(["reached", "opened", "delivered"] in rows and ["hook", "opened", "accepted"] in rows, str(rows))
    outbox = coordinator.status()["outbox"]
    equal((outbox["dead"], {c["name"] for c in outbox["channels"] if c["problem"]}), (0, {"blocked", "both"}), "dead letters and failing channels")
