# SPDX-License-Identifier: MIT
"""People and senders in files. Twilio is the mock of test_sms_status.py; the dashboard's journey sends their emails."""
import json
from typing import Any

from kit.commands import said
from kit.providers import ACCOUNT, BLOCKED, REACHED, MockTwilio
from lab import Lab, check, equal, wait_for, write
from needs import needs
from peers import Site

RECEIVERS = "/api/v1/receivers/default"
MAIL = {"name": "email", "server": "localhost", "from": "quorate@example.test"}
YUKI = {"name": "yuki", "email": "yuki@example.test", "sms": REACHED}


@needs(seconds=10)
def test_on_call_people(lab: Lab) -> None:
    """A person is reached through the senders. Only editors read the addresses, and an export applies without a change."""
    twilio = MockTwilio(lab)
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [int(twilio.url.rpartition(":")[2])]}).start()
    account = {"name": "twilio", "account": ACCOUNT, "token": {"secret": "twilio"}, "from": "+815012345678",
               "api_url": f"{twilio.url}/2010-04-01", "callback_url": "https://localhost", "most_a_day": 10}
    for name, value in (("twilio", "the first token"), ("desk", "+819000000000")):
        c.api.must("PUT", f"/api/v1/secrets/{name}", {"value": lab.secret(value) if name == "twilio" else value})

    rejected: list[tuple[dict[str, Any], str, str]] = [
        ({"senders": [{**MAIL, "server": "a b"}], "people": [{"name": "yuki", "email": "yuki@example.test"}]}, "senders[0].server", "HOST:PORT"),
        ({"senders": [{**MAIL, "email": "ops@example.test"}]}, "senders[0].email", "not for a sender"),
        ({"senders": [{**MAIL, "ca_file": lab.file("ca.pem")}]}, "senders[0].ca_file", "names a file"),
        ({"senders": [{**account, "token": "plain"}]}, "senders[0].token", "must be a secret"),
        ({"senders": [{**account, "callback_url": "nowhere"}]}, "senders[0].callback_url", "http"),
        ({"senders": [MAIL, account], "people": [{**YUKI, "email": "[redacted]"}]}, "people[0].email", "plain addresses"),
        ({"senders": [MAIL, account], "people": [{**YUKI, "sms": "090-1234"}]}, "people[0].sms", "+819012345678"),
    ]
    for body, path, words in rejected:
        errors = c.api.call("PUT", RECEIVERS, body).json["errors"]
        check([e["path"] for e in errors] == [path] and words in errors[0]["message"], f"{body}: {errors}")

    file = {"senders": [MAIL, account], "people": [{**YUKI, "phone": REACHED}], "channels": [{"name": "desk", "sms": {"secret": "desk"}}],
            "rotas": [{"name": "weekly", "members": ["yuki"], "from": "2026-01-05"}],
            "routes": [{"name": "all", "to": ["yuki.email"], "then": [{"after": "5m", "to": ["weekly"]}]}]}
    check("person default/yuki" in said(lab, c, "apply", "-f", write(lab.file("people.yml"), json.dumps(file))), "what apply creates")
    c.api.must("POST", "/api/v1/monitors", {"name": "shop", "tcp": "127.0.0.1:9"})
    told = c.api.must("GET", "/api/v1/monitors/shop/receivers")["receivers"]
    equal([r["channel"] for r in told], ["default/yuki.email", "default/yuki.phone", "default/yuki.sms"], "who would be notified")

    said(lab, c, "channel", "test", "default/yuki.sms")
    c.api.must("PUT", "/api/v1/secrets/twilio", {"value": lab.secret("the second token")})
    said(lab, c, "channel", "test", "default/desk")
    equal(twilio.numbers, [REACHED, "+819000000000"], "the recipients of the tests")
    check(twilio.fetches[0][1] != twilio.fetches[-1][1], "a new value of the sender's secret is used")
    check("sender 'twilio'" in said(lab, c, "secret", "remove", "twilio", code=1), "a secret that a sender uses stays")

    for role, reads in (("viewer", False), ("responder", False), ("editor", True)):
        key = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": role, "role": role})["secret"])
        for path in (RECEIVERS, "/api/v1/receivers", "/api/v1/export"):
            text = json.dumps(c.api.must("GET", path, key=key))
            equal((YUKI["email"] in text, REACHED in text), (reads, reads), f"whether a {role} reads addresses in {path}")

    again = said(lab, c, "apply", "-f", write(lab.file("export.yml"), lab.cli(c, "export", "--all").stdout))
    check("unchanged  person default/yuki" in again and "unchanged  sender default/twilio" in again, again)
    kept = c.api.must("PUT", RECEIVERS, {"channels": [], "groups": [], "routes": []})
    equal((len(kept["people"]), len(kept["senders"])), (1, 2), "what a client that knows neither list leaves")


@needs("virtual")
def test_person_commands(lab: Lab) -> None:
    """People are listed and tested. An override prevents a removal, and follows a rename, as the open alert does."""
    twilio, site = MockTwilio(lab), Site(lab)
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [int(twilio.url.rpartition(":")[2])]}).start()
    lab.trio(c)
    for name, value in (("twilio", lab.secret("the token")), ("desk", BLOCKED)):
        c.api.must("PUT", f"/api/v1/secrets/{name}", {"value": value})

    def apply(*people: dict[str, Any], code: int = 0) -> str:
        file = {"senders": [{"name": "twilio", "account": ACCOUNT, "token": {"secret": "twilio"}, "from": "+815012345678",
                             "api_url": f"{twilio.url}/2010-04-01"}],
                "channels": [{"name": "desk", "sms": {"secret": "desk"}}], "people": [{"name": "ken", "channels": ["desk"]}, *people],
                "rotas": [{"name": "weekly", "members": ["ken"], "from": "2026-01-05"}], "routes": [{"name": "all", "to": ["weekly"]}]}
        return said(lab, c, "apply", "--source", "git", "--prune", "-f", write(lab.file("people.yml"), json.dumps(file)), code=code)

    apply({"name": "yuki", "title": "Yuki Mori", "sms": REACHED}, {"name": "mai", "sms": REACHED, "channels": ["desk"]})
    rows = [line.split() for line in said(lab, c, "person", "list").splitlines()]
    check(["default/yuki", "Yuki", "Mori", "-", REACHED, "-", "-"] in rows and ["default/ken", "-", "-", "-", "-", "desk"] in rows, str(rows))
    tested = said(lab, c, "person", "test", "default/mai", code=1)
    check("default/mai.sms: the test message was delivered" in tested and "default/desk: not delivered" in tested, tested)
    said(lab, c, "person", "test", "yuki")
    check("has no person 'desk'" in said(lab, c, "person", "test", "desk", code=1), "a channel is no person")

    said(lab, c, "rota", "take", "weekly", "yuki", "--for", "1h")
    refused = apply(code=1)
    check("'yuki' cannot be removed" in refused and "rota cancel default/weekly yuki" in refused and "exceptions" not in refused, refused)

    lab.monitor(c, "shop", "http", site.url, expect={"body_contains": "absent"})
    wait_for(lambda: "alert.escalated" in c.text(), "the page", 90)
    alert = c.alerts(kind="down")[0]
    apply({"name": "yuki.mori", "formerly": ["yuki"], "sms": REACHED})
    equal(c.api.must("GET", "/api/v1/rotas/weekly")["on_call"]["who"], "yuki.mori", "who has the override")
    wait_for(lambda: [(r["channel"], r["at"]) for r in c.alerts(kind="down")[0]["receivers"]] == [("default/yuki.mori.sms", alert["receivers"][0]["at"])],
             "the alert has its recipient under the new name, without another opening")
