# SPDX-License-Identifier: MIT
"""What the channels send, validated by the providers' own packages (tests/e2e/npm/providers/package.json, and Debian's botocore).

The TypeScript compiler checks each request against the provider's type: names, types and enumerations, but not lengths. Discord's types
are those of the discord.js project. Each validator must also reject a wrong sample. The receivers here only record, and accept everything.
Alertmanager is tested as the real program, in test_alertmanager.py. Mattermost, Chatwork, LINE WORKS and Mackerel's webhook form have no
such package; their tests follow the documents.

To add a provider: a row in CHANNELS, its package, and a row in TYPES."""
import http.server
import json
import os
import shutil
import subprocess
import threading
from typing import Any, NamedTuple

from kit.twilio import Call, Twilio
from lab import ROOT, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Site

PACKAGES = os.path.join(ROOT, "build/providers/node_modules")
NUMBER = "+819000000001"
Samples = dict[str, list[Any]]

# The keys of each channel. {url} is its own address at the recorder, and {file} a file with a secret.
CHANNELS: dict[str, dict[str, str]] = {
    "slack": {"slack": "{url}"},
    "discord": {"discord": "{url}"},
    "teams": {"teams": "{url}"},
    "line": {"line": "TOKEN", "to": "C0123", "api_url": "{url}"},
    "pagerduty": {"pagerduty": "0123456789abcdef" * 2, "events_url": "{url}"},
    "eventbridge": {"eventbridge": "default", "region": "ap-northeast-1", "access_key": "INVENTEDACCESSKEYID", "secret_key_file": "{file}",
                    "endpoint": "{url}"},
}


class Type(NamedTuple):
    expression: str  # in TypeScript
    wrong: dict[str, Any]  # members that make a sample invalid


TYPES = {
    "slack": Type('import("@slack/webhook").IncomingWebhookSendArguments & Pick<import("@slack/web-api").ChatPostMessageArguments, "mrkdwn">',
                  {"mrkdwn": "no"}),
    # The type of a message accepts any block that has a type.
    "slack block": Type('import("@slack/web-api").SectionBlock', {"text": {"type": "plain_text", "text": "x", "verbatim": True}}),
    "discord": Type('import("discord-api-types/v10").RESTPostAPIWebhookWithTokenJSONBody', {"text": "x"}),
    "line": Type('import("@line/bot-sdk").messagingApi.PushMessageRequest', {"messages": [{"type": "txt", "text": "x"}]}),
    "pagerduty trigger": Type('import("@pagerduty/pdjs/build/src/events").EventPayloadV2', {"payload": {"summary": "x", "source": "x", "severity": "unknown"}}),
    # The package requires a payload in every event; the API wants one only in a trigger.
    "pagerduty other": Type('Omit<import("@pagerduty/pdjs/build/src/events").EventPayloadV2, "payload">', {"event_action": "close"}),
    "twilio call": Type('import("twilio/lib/rest/api/v2010/account/call").CallListInstanceCreateOptions', {"ringTime": 1}),
    "twilio Say": Type('import("twilio/lib/twiml/VoiceResponse").SayAttributes', {"voice": "Polly.Nobody"}),
    "twilio Gather": Type('import("twilio/lib/twiml/VoiceResponse").GatherAttributes', {"digits": 1}),
}


class Recorder:
    """Keeps the JSON body of each request under the first segment of its path, and under the operation if it is one of AWS."""

    def __init__(self, lab: Lab) -> None:
        self.bodies: Samples = {}
        bodies = self.bodies

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["content-length"])))
                bodies.setdefault(self.headers.get("x-amz-target") or self.path.split("?")[0].split("/")[1], []).append(body)
                self.send_response(200)
                self.send_header("content-length", "2")
                self.end_headers()
                self.wfile.write(b"{}")

            def log_message(self, *_: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", free_port()), Handler)
        self.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        lab.closers.append(server.shutdown)


def acknowledge(call: Call) -> None:
    call.answer()
    if call.action:
        call.press("1")
    call.end()


def as_options(fields: dict[str, str]) -> dict[str, Any]:
    """Form fields or XML attributes as Twilio's library names and types them."""
    return {name[0].lower() + name[1:]: int(value) if value.isdigit() else value for name, value in fields.items()}


def record(lab: Lab) -> Samples:
    """What the channels send for a test, an outage with its acknowledgement and its end, and a monitor that has lost its probes."""
    recorder, twilio, site, port = Recorder(lab), Twilio(lab, {NUMBER: acknowledge}), Site(lab), free_port()
    secret = write(lab.file("secret"), twilio.token + "\n", 0o600)
    channels: list[dict[str, Any]] = [
        {"name": name, "digest": "0s", **{key: value.format(url=f"{recorder.url}/{name}", file=secret) for key, value in keys.items()}}
        for name, keys in CHANNELS.items()]
    channels.append({"name": "phone", "phone": [NUMBER], "from": "+815000000000", "account": twilio.account, "token_file": secret, "language": "ja",
                     "kinds": ["down", "regional"], "api_url": twilio.url, "callback_url": f"https://127.0.0.1:{port}/"})
    c = lab.coordinator(channels=channels, door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
    for channel in channels:
        said = lab.cli(c, "channel", "test", channel["name"])
        equal(said.returncode, 0, f"the test of {channel['name']}: {said.stdout}{said.stderr}")
    probes = lab.trio(c)
    shop = lab.monitor(c, "店 & <shop>", "http", site.url, memo="障害の手順 😀 " * 120, quorum={"seats": 3, "undetermined_after": "10s"})
    lab.wait_state(c, shop, "up")
    site.down()
    wait_for(lambda: c.alerts(state="acknowledged"), "the acknowledgement by phone", 60)
    site.up()
    wait_for(lambda: not c.alerts(state="acknowledged"), "the recovery", 60)
    for probe in probes[1:]:
        probe.kill()
    wait_for(lambda: c.alerts(kind="undetermined", severity="unknown"), "an alert of unknown severity", 120)
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox", 60)
    c.stop()
    samples = recorder.bodies
    samples["slack block"] = [block for body in samples["slack"] for part in (body, *body.get("attachments", [])) for block in part["blocks"]]
    events = samples.pop("pagerduty")
    equal({event["event_action"] for event in events}, {"trigger", "acknowledge", "resolve"}, "PagerDuty's actions")
    for event in events:
        samples.setdefault("pagerduty trigger" if event["event_action"] == "trigger" else "pagerduty other", []).append(event)
    samples["twilio call"] = [as_options(call.fields) for call in twilio.calls]
    for verb in ("Say", "Gather"):
        samples[f"twilio {verb}"] = [as_options(element.attrib) for call in twilio.calls for document in call.documents for element in document.iter(verb)]
    return samples


def node(folder: str, *argv: str, text: str = "") -> str:
    done = subprocess.run(["node", *argv], cwd=folder, input=text, capture_output=True, text=True, timeout=400)
    check(done.returncode == 0, f"{argv[0]} ends with {done.returncode}:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout


def check_types(folder: str, samples: Samples) -> None:
    for name, kind in TYPES.items():
        bodies = samples.pop(name)
        check(bodies, f"no sample of {name}")
        lines = ["export {};", f"type Request = {kind.expression};", *(f"({json.dumps(body)}) satisfies Request;" for body in bodies),
                 "// @ts-expect-error", f"({json.dumps({**bodies[0], **kind.wrong})}) satisfies Request;"]
        write(os.path.join(folder, name.replace(" ", "_") + ".cts"), "\n".join(lines) + "\n")
    write(os.path.join(folder, "tsconfig.json"), json.dumps({"compilerOptions": {
        "strict": True, "noEmit": True, "skipLibCheck": True, "target": "es2022", "module": "nodenext", "types": ["node"]}}))
    node(folder, "node_modules/typescript/bin/tsc")


def check_cards(folder: str, messages: list[Any]) -> None:
    cards = [attachment["content"] for message in messages for attachment in message["attachments"]]
    wrong = {**cards[0], "body": [{"type": "TextBlock", "text": "x", "spacing": "Nothing"}]}
    *errors, expected = json.loads(node(folder, "cards.cjs", text=json.dumps([*cards, wrong])))
    equal(errors, [[]] * len(cards), "errors in Adaptive Cards")
    check(expected, "the library accepts a wrong card")


def check_aws(operation: str, requests: list[Any]) -> None:
    import botocore.session  # not at the top: the runner imports this file also where the package is missing
    import botocore.validate

    shape = botocore.session.get_session().get_service_model("events").operation_model(operation).input_shape
    *errors, expected = [botocore.validate.ParamValidator().validate(request, shape).generate_report() for request in (*requests, {"Wrong": 1})]
    equal(errors, [""] * len(requests), f"errors in {operation}")
    check(expected, "botocore accepts a wrong request")


@needs("providers", "virtual", seconds=14)
def test_providers(lab: Lab) -> None:
    """The requests to PagerDuty, Slack, Discord, Teams, LINE, Twilio and EventBridge are valid for the providers' own packages."""
    samples = record(lab)
    folder = lab.file("providers")
    shutil.copytree(os.path.join(ROOT, "tests/e2e/npm/providers"), folder)
    os.symlink(PACKAGES, os.path.join(folder, "node_modules"))
    check_types(folder, samples)
    check_cards(folder, samples.pop("teams"))
    for operation in ("PutEvents", "DescribeEventBus"):
        check_aws(operation, samples.pop(f"AWSEvents.{operation}"))
    equal(list(samples), [], "requests that nothing has validated")
