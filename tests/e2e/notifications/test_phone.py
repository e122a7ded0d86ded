# SPDX-License-Identifier: MIT
"""People are called by way of a scripted Twilio, until somebody presses a key."""
import concurrent.futures
import os
import socket
import ssl
import threading
import urllib.parse
from typing import Any

from kit.coordinators import reload
from kit.twilio import Call, Twilio
from lab import Coordinator, Lab, check, equal, free_port, stays, wait_for, write
from needs import needs
from peers import Receiver, Site, certificates

ASLEEP, PASSES_ON, AWAKE, WRONG = "+819000000001", "+819000000002", "+819000000003", "+819000000009"


def sleep(call: Call) -> None:
    call.end("no-answer")


def pass_on(call: Call) -> None:
    call.answer()
    call.press("2")
    call.end()


def start(lab: Lab, twilio: Twilio, numbers: list[str], *channels: dict[str, Any]) -> Coordinator:
    port = free_port()
    phone = {"name": "night", "phone": numbers, "from": "+815000000000", "account": twilio.account, "kinds": ["down"],
             "token_file": write(lab.file("token"), twilio.token + "\n", 0o600), "api_url": twilio.url,
             "callback_url": f"https://127.0.0.1:{port}/"}
    door = {"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}
    return lab.coordinator(channels=[phone, *channels], door=door).start()


@needs("virtual")
def test_phone(lab: Lab) -> None:
    """The third person answers, wants the action, and acknowledges the alert; a request without Twilio's signature does nothing."""
    refused: list[int] = []

    def act(call: Call) -> None:
        refused.append(call.twilio.refused(call.fields["Url"], {"Digits": "1"}))
        call.answer()
        for key in ("7", "9", "9", "1"):
            call.press(key)
        call.end()

    receiver, site = Receiver(lab), Site(lab)
    twilio = Twilio(lab, {ASLEEP: sleep, PASSES_ON: pass_on, AWAKE: act})
    c = start(lab, twilio, [ASLEEP, WRONG, PASSES_ON, AWAKE], receiver.channel)
    lab.trio(c)
    shop = lab.monitor(c, "shop <Dial>", "http", site.url)
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    site.down()
    acted = receiver.wait("the wanted action", type="alert.action", timeout=60).alert
    acknowledged = receiver.wait("the acknowledgement", type="alert.acknowledged").alert
    equal(acted["id"], acknowledged["id"], "the alert")
    equal((acted["action_requested_by"], acknowledged["acknowledged_by"]), ("the phone …0003",) * 2, "the person")
    equal([call.fields["To"] for call in twilio.calls], [ASLEEP, PASSES_ON, AWAKE], "the calls")
    equal(len({call.fields["Url"] for call in twilio.calls}), 3, "a secret for each call")
    heard = twilio.calls[-1].heard
    check(heard[0].startswith("This is quorate. shop <Dial> has been down for ") and "Press 1" in heard[1], f"what is said: {heard}")
    equal((refused, twilio.problems, receiver.problems), ([403], [], []), "wrong signatures, and problems")
    wait_for(lambda: c.status()["outbox"]["channels"][0]["pending"] == 0, "the end of the message")


@needs("virtual")
def test_phone_of_organization(lab: Lab) -> None:
    """A route leads to a rota, whose member is called with the organization's own account and acknowledges by a key."""
    def act(call: Call) -> None:
        call.answer()
        call.press("1")
        call.end()

    site, twilio, port = Site(lab), Twilio(lab, {AWAKE: act}), free_port()
    c = lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]},
                        receivers={"allow": ["127.0.0.1/32"], "ports": [urllib.parse.urlsplit(twilio.url).port]}).start()
    for name, value in (("number", AWAKE), ("twilio", twilio.token)):
        c.api.must("PUT", f"/api/v1/secrets/{name}", {"value": lab.secret(value)})
    c.api.must("PUT", "/api/v1/receivers/default", {
        "channels": [{"name": "aiko", "phone": [{"secret": "number"}], "from": "+815000000000", "account": twilio.account,
                      "token": {"secret": "twilio"}, "api_url": twilio.url, "callback_url": f"https://127.0.0.1:{port}"}],
        "rotas": [{"name": "duty", "members": ["aiko"], "from": "2026-01-05"}],
        "routes": [{"name": "outages", "kinds": ["down"], "to": ["duty"]}]})
    lab.trio(c)
    shop = lab.monitor(c, "shop", "http", site.url)
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    site.down()
    wait_for(lambda: [a.get("acknowledged_by") for a in c.alerts(kind="down")] == ["the phone …0003"], "the acknowledgement", 60)
    equal(([call.fields["To"] for call in twilio.calls], twilio.problems), ([AWAKE], []), "the calls")
    shown = "".join(c.api.call("GET", f"/api/v1/{path}").body.decode() for path in ("receivers/default", "audit", "status", "alerts"))
    check("aiko" in shown and twilio.token not in shown and AWAKE not in shown, "a secret is in a response")


@needs("virtual")
def test_phone_answered_elsewhere(lab: Lab) -> None:
    """When somebody has acknowledged the alert in another way, nobody else is called."""
    def acknowledge(call: Call) -> None:
        alert = c.alerts(kind="down")[0]["case"]
        c.api.must("POST", f"/api/v1/alerts/{alert}/ack")
        call.end("busy")

    site = Site(lab)
    twilio = Twilio(lab, {ASLEEP: acknowledge, AWAKE: sleep})
    c = start(lab, twilio, [ASLEEP, AWAKE])
    lab.trio(c)
    shop = lab.monitor(c, "shop", "http", site.url)
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    site.down()
    wait_for(lambda: twilio.calls, "the call", 60)
    wait_for(lambda: c.status()["outbox"]["channels"][0]["pending"] == 0, "the end of the message")
    equal(([call.fields["To"] for call in twilio.calls], twilio.problems), ([ASLEEP], []), "the calls")


@needs()
def test_phone_try(lab: Lab) -> None:
    """A test calls the first number only, and says whether somebody has answered."""
    def listen(call: Call) -> None:
        call.answer()
        call.end()

    twilio = Twilio(lab, {AWAKE: listen, ASLEEP: listen})
    c = start(lab, twilio, [AWAKE, ASLEEP])
    said = lab.cli(c, "channel", "test", "night")
    equal(said.returncode, 0, f"an answered call: {said.stdout}{said.stderr}")
    twilio.people[AWAKE] = sleep
    said = lab.cli(c, "channel", "test", "night")
    check(said.returncode == 1 and "nobody has answered" in said.stdout + said.stderr, f"a call that is not answered: {said.stdout}{said.stderr}")
    equal([call.fields["To"] for call in twilio.calls], [AWAKE, AWAKE], "the calls")
    equal((twilio.calls[0].heard, twilio.problems), (["This is a test: alerts from quorate reach you here"], []), "what is said")

    def voicemail(call: Call) -> None:
        call.answer(by="machine_start")
        call.end()

    twilio.people[AWAKE] = voicemail
    said = lab.cli(c, "channel", "test", "night")
    check(said.returncode == 1 and "voicemail" in said.stdout + said.stderr, f"a call that a machine answers: {said.stdout}{said.stderr}")


@needs()
def test_phone_old_tls(lab: Lab) -> None:
    """Callbacks that know nothing newer than TLS 1.2 pass the door if the operator says so, and only those to the operator's certificate."""
    def listen(call: Call) -> None:
        call.answer()
        call.end()

    twilio = Twilio(lab, {AWAKE: listen})
    ca, certificate, key = certificates(lab)
    os.chmod(key, 0o600)
    twilio.context = ssl.create_default_context(cafile=ca)
    twilio.context.maximum_version = ssl.TLSVersion.TLSv1_2
    c = start(lab, twilio, [AWAKE])
    door = {**c.conf["door"], "certificate": certificate, "key": key}
    port = int(door["listen"].split(":")[1])

    def version(name: str = "localhost") -> str | None:
        context = ssl._create_unverified_context() if name == "quorate" else twilio.context
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        try:
            with context.wrap_socket(socket.create_connection(("127.0.0.1", port), timeout=10), server_hostname=name) as s:
                return s.version()
        except ssl.SSLError as e:
            return e.reason

    reload(c, door=door)
    equal(version(), "TLSV1_ALERT_PROTOCOL_VERSION", "TLS 1.2 at first")
    reload(c, door={**door, "tls_min": "TLSv1.2"})
    equal((version(), version("quorate")), ("TLSv1.2", "TLSV1_ALERT_PROTOCOL_VERSION"), "TLS 1.2 to the operator's certificate, and to the door's own")
    said = lab.cli(c, "channel", "test", "night")
    equal((said.returncode, twilio.problems), (0, []), f"a call: {said.stdout}{said.stderr}")


@needs()
def test_phone_turns(lab: Lab) -> None:
    """A channel has one call at a time, so that the second message does not find the line busy."""
    answered = threading.Event()

    def wait(call: Call) -> None:
        answered.wait(30)
        call.answer()
        call.end()

    twilio = Twilio(lab, {AWAKE: wait})
    c = start(lab, twilio, [AWAKE])
    with concurrent.futures.ThreadPoolExecutor() as pool:
        tests = [pool.submit(lab.cli, c, "channel", "test", "night", timeout=60) for _ in range(2)]
        wait_for(lambda: twilio.calls, "the first call")
        stays(lambda: len(twilio.calls) == 1, "one call", 1)
        answered.set()
        equal([test.result().returncode for test in tests], [0, 0], "both tests")
    equal((len(twilio.calls), twilio.problems), (2, []), "the calls")


@needs()
def test_phone_requests(lab: Lab) -> None:
    """What cannot be read as a form is refused, and a call that nobody knows is told to end."""
    c = lab.coordinator().start()

    def ask(body: bytes, kind: str = "application/x-www-form-urlencoded") -> tuple[int, bytes]:
        answer = c.api.call("POST", "/api/v1/calls/0123", raw=body, headers={"Content-Type": kind}, key=None)
        return answer.status, answer.body

    equal(ask(b"Digits=1&Name=a%20b+c%E5%BA%97&Empty="), (200, b"<Response><Hangup/></Response>"), "an unknown call")
    for body in (b"Digits=%zz", b"Digits=%e", b"a=%00", b"a=%ff", b"a=1&a=2", b"a=1\0"):
        equal(ask(body)[0], 400, f"{body!r}")
    equal(ask(b"{}", "application/json")[0], 415, "JSON")
