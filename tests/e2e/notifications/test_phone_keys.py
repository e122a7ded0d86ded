# SPDX-License-Identifier: MIT
"""The keys of a call act on the escalation, also during a large outage, after a restart, and without the database."""
import queue
import urllib.parse
from typing import Any

from kit.cluster import coordinator_on
from kit.postgresql import Postgresql
from kit.twilio import Call, Twilio
from lab import Coordinator, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site

ANA, BEN = "+819000000001", "+819000000002"


class OnCall:
    """Ana is called first, and Ben AFTER that. The test takes each call, and plays the person."""

    def __init__(self, lab: Lab, after: str, server: Postgresql | None = None) -> None:
        self.ringing: queue.Queue[Call] = queue.Queue()
        self.twilio, self.chat, port = Twilio(lab, {ANA: self.ringing.put, BEN: self.ringing.put}), Receiver(lab, "chat"), free_port()
        conf: dict[str, Any] = {
            "door": {"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]},
            "receivers": {"allow": ["127.0.0.1/32"], "ports": [urllib.parse.urlsplit(self.twilio.url).port, self.chat.port]}}
        self.c: Coordinator = (coordinator_on(lab, server, cluster_address=f"127.0.0.1:{port}", **conf) if server
                               else lab.coordinator(**conf)).start(60)
        for name, value in (("twilio", self.twilio.token), ("chat", self.chat.url), ("ana", ANA), ("ben", BEN)):
            self.c.api.must("PUT", f"/api/v1/secrets/{name}", {"value": lab.secret(value)})
        self.c.api.must("PUT", "/api/v1/receivers/default", {
            "senders": [{"name": "twilio", "account": self.twilio.account, "token": {"secret": "twilio"}, "from": "+815000000000",
                         "api_url": self.twilio.url, "callback_url": f"https://127.0.0.1:{port}"}],
            "channels": [{"name": name, **to, "digest": "30s"} for name, to in (
                ("ana", {"phone": [{"secret": "ana"}]}), ("ben", {"phone": [{"secret": "ben"}]}), ("chat", {"slack": {"secret": "chat"}}))],
            "routes": [{"name": "outages", "kinds": ["down"], "to": ["ana", "chat"], "then": [{"after": after, "to": ["ben"]}]}]})
        lab.trio(self.c)

    def answer(self, number: str) -> Call:
        call = self.ringing.get(timeout=90)
        equal(call.fields["To"], number, "who is called")
        call.answer()
        return call

    def called(self) -> list[str]:
        equal(self.twilio.problems, [], "Twilio's problems")
        return [call.fields["To"] for call in self.twilio.calls]

    def wait_until_idle(self) -> None:
        wait_for(lambda: not any(one["pending"] for one in self.c.api.items("/api/v1/channels") if one["type"] == "phone"), "the end of the calls", 90)


def fail(lab: Lab, c: Coordinator, name: str, address: str = "127.0.0.2") -> None:
    lab.monitor(c, name, "tcp", f"{address}:{free_port()}")


@needs("slow", "virtual", "fast", seconds=28)
def test_phone_one_cause(lab: Lab) -> None:
    """200 monitors on one server fail. Ana gets one call and presses 1, and Ben sleeps. An unrelated outage calls her again."""
    n, site = 200, Site(lab)
    people = OnCall(lab, after="35s")  # longer than the period between two calls
    c = people.c
    for i in range(n):
        lab.monitor(c, f"site {i}", "http", f"{site.url}{i}", interval="10s", timeout="5s")
    wait_for(lambda: c.status()["monitors"]["up"] == n, "all monitors to be up", 60)
    lab.wait_settled(c)
    site.down()
    call = people.answer(ANA)
    call.press("1")
    check("same cause" in call.heard[-1] and "three minutes" in call.heard[-1], f"what she hears: {call.heard}")
    call.end()
    wait_for(lambda: len(c.alerts(kind="down", acknowledged_by="the phone …0001")) == n, "all alerts to be acknowledged", 90)
    people.wait_until_idle()
    equal(people.called(), [ANA], "the calls about the server")

    fail(lab, c, "database")
    call = people.answer(ANA)
    check("database" in call.heard[0] and "site" not in call.heard[0], f"the second call: {call.heard}")
    # She stays on the line until the next step is due, which is later than that of every alert about the server.
    backup = people.answer(BEN)
    check("database" in backup.heard[0] and "site" not in backup.heard[0], f"Ben's only call: {backup.heard}")
    equal(people.called(), [ANA, ANA, BEN], "all calls")
    wait_for(lambda: any("monitors" in d.json["text"] for d in people.chat.deliveries), "the chat to be informed of the other alerts", 60)


@needs("virtual")
def test_phone_two_teams(lab: Lab) -> None:
    """Two teams share a server, and key 1 covers only the person's own alerts. A call outlasts a rename, and says if it is outdated."""
    people = OnCall(lab, after="1h")
    c = people.c
    senders = c.api.must("GET", "/api/v1/receivers/default")["senders"]

    def configure(ana: dict[str, Any]) -> None:
        c.api.must("PUT", "/api/v1/receivers/default", {
            "senders": senders, "people": [{**ana, "phone": ANA}, {"name": "ben", "phone": BEN}],
            "routes": [{"name": team, "services": [team], "to": [to]} for team, to in (("blog", ana["name"]), ("shop", "ben"))]})

    def fail_in(service: str, name: str) -> None:
        lab.monitor(c, name, "tcp", f"127.0.0.2:{free_port()}", service=service)

    def taken() -> dict[str, str | None]:
        return {a["monitor"]["name"]: a.get("acknowledged_by") for a in c.alerts(kind="down")}

    configure({"name": "ana"})
    fail_in("blog", "staging")
    fail_in("shop", "cart")
    calls = {call.fields["To"]: call for call in (people.ringing.get(timeout=90) for _ in range(2))}
    configure({"name": "anna", "formerly": ["ana"]})
    calls[ANA].answer()
    check("is being handled" not in calls[ANA].heard[0], f"Anna's call: {calls[ANA].heard}")
    calls[ANA].press("1")
    calls[ANA].end()
    fail_in("shop", "search")
    wait_for(lambda: "search" in taken(), "the later alert of the shop", 60)
    equal(taken(), {"staging": "anna", "cart": None, "search": None}, "the alerts after her key")

    lab.cli(c, "alert", "ack", "--monitor", "cart")
    calls[BEN].answer()
    check("is being handled" in calls[BEN].heard[0], f"Ben's call: {calls[BEN].heard}")
    calls[BEN].press("1")
    calls[BEN].end()
    fail_in("blog", "feed")
    fail_in("shop", "pay")
    wait_for(lambda: [taken().get(name) for name in ("search", "feed", "pay")] == ["ben", "anna", "ben"], "both covers to apply", 60)
    equal(sorted(people.called()), [ANA, BEN], "the calls")


@needs("virtual")
def test_phone_pass_on(lab: Lab) -> None:
    """Key 2 makes the next step due, and ends her calls. Only keys that do something are offered."""
    people = OnCall(lab, after="1h")
    fail(lab, people.c, "database")
    call = people.answer(ANA)
    check("Press 2" in call.heard[1] and "Press 9" not in call.heard[1], f"Ana's menu: {call.heard}")
    for key in "992":
        call.press(key)
    call.end()

    call = people.answer(BEN)
    check("Press 2" not in call.heard[1], f"Ben's menu: {call.heard}")
    for key in "299":
        call.press(key)
    call.end()
    call = people.answer(BEN)  # none of these keys has ended his calls
    call.press("1")
    call.end()
    people.wait_until_idle()
    equal(people.called(), [ANA, BEN, BEN], "the calls")


@needs("virtual")
def test_phone_restart(lab: Lab) -> None:
    """The coordinator is killed during each call. The keys work afterwards, and no call is repeated."""
    people = OnCall(lab, after="1h")
    c = people.c
    fail(lab, c, "database")
    for number, key in ((ANA, "2"), (BEN, "1")):
        call = people.answer(number)
        c.api.must("POST", "/api/v1/regions", {"name": f"commit-{key}"})  # it is committed after the call
        c.kill()
        c.start()
        equal(people.twilio.refused(call.fields["Url"], {"Digits": "1"}), 403, "a key with a wrong signature")
        call.press("7")
        check("database" in call.heard[-2], f"what is repeated after the restart: {call.heard}")
        call.press(key)
        call.end()
    equal([a["acknowledged_by"] for a in c.alerts(kind="down")], ["the phone …0002"], "the alert")
    people.wait_until_idle()
    equal(people.called(), [ANA, BEN], "the calls")


@needs("netns", "root", "servers", "slow", seconds=30)
def test_phone_without_database(lab: Lab) -> None:
    """Key 1 is confirmed while PostgreSQL is away, and stored when it is back."""
    server = Postgresql(lab).start()
    people = OnCall(lab, after="1h", server=server)
    fail(lab, people.c, "database")
    call = people.answer(ANA)
    server.crash()
    wait_for(lambda: "store.degraded part=state" in people.c.text(), "the coordinator to miss the database", 30)
    call.press("1")
    check(call.heard[-1].startswith("Thank you"), f"what she hears: {call.heard}")
    call.end()
    server.start()
    wait_for(lambda: "acknowledged" in str(server.ask("SELECT document FROM alert")), "the commit", 60)
