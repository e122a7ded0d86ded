# SPDX-License-Identifier: MIT
"""ntfy with its real server. Telegram, Google Chat and Twilio cannot run locally: a mock records the requests, and SDKs judge them."""
import base64
import json
import os
import urllib.error
import urllib.parse
import urllib.request

from kit.commands import said
from kit.providers import ACCOUNT, PACKAGES, Mock, Ntfy, Request, node
from lab import Coordinator, Lab, check, equal, patient, write
from needs import needs
from peers import Site


def own_channel(lab: Lab, coordinator: Coordinator, secrets: dict[str, str], *keys: str) -> None:
    """Gives the organization `default` the channel `own` with KEYS, and with a secret for each key in SECRETS."""
    for name, value in secrets.items():
        said(lab, coordinator, "secret", "set", name, given=value + "\n")
    said(lab, coordinator, "channel", "add", "own", *(f"{name}={{secret: {name}}}" for name in secrets), *keys)


@needs("ntfy", seconds=20)
def test_ntfy(lab: Lab) -> None:
    """The real ntfy accepts a test, an outage with a button, a long Japanese text and a recovery, also from an organization's channel."""
    ntfy, shop = Ntfy(lab), Site(lab)
    usual, long, own = (lab.secret(f"topic-{name}") for name in ("usual", "long", "own"))
    write(lab.file("ntfy.token"), ntfy.token + "\n", 0o600)
    common = {"token_file": lab.file("ntfy.token"), "digest": "0s"}
    coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [ntfy.port]}, channels=[
        {"name": "usual", "ntfy": f"{ntfy.url}/{usual}", **common},
        {"name": "long", "ntfy": f"{ntfy.url}/{long}", "language": "ja", "text": "{{headline}}" + '障害"\\' * 1500, **common},
        {"name": "anonymous", "ntfy": f"{ntfy.url}/{usual}", "kinds": ["loss"]}]).start()
    own_channel(lab, coordinator, {"ntfy": f"{ntfy.url}/{own}", "token": ntfy.token})
    said(lab, coordinator, "channel", "test", "default/own")
    check("This is a test" in ntfy.wait(own, 1)["message"], "the test message")
    refused = said(lab, coordinator, "channel", "test", "anonymous", code=1)
    check("403" in refused and usual not in refused, refused)

    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "店", "http", shop.url), "up")
    shop.down()
    opened, cut = ntfy.wait(usual, 1), ntfy.wait(long, 1)
    equal(opened["priority"], 5, "the priority of an outage")
    check("店" in opened["title"] and "店 has been down" in opened["message"], str(opened))
    button, = opened["actions"]
    equal((button["action"], button["label"]), ("view", "Acknowledge"), "the button")
    with urllib.request.urlopen(button["url"], timeout=patient(10)) as page:
        check("<form" in page.read().decode(), "the button opens the page that acknowledges")
    check("停止" in cut["message"] and cut["message"].endswith("…") and 3000 < len(cut["message"].encode()) <= 4000, cut["message"])
    shop.up()
    closed = ntfy.wait(usual, 2)
    equal((closed["priority"], closed.get("actions")), (2, None), "the priority and the buttons of a recovery")


def check_types(lab: Lab, mock: Mock) -> None:
    """TypeScript refuses unknown members and wrong types. The types are Google's own, and grammY's for Telegram, which publishes none."""
    telegram = [r.body for r in mock.got["telegram"]]
    google = [{**{k: v for k, v in r.query.items() if k != "token"}, "requestBody": r.body} for r in mock.got["google"]]  # only webhooks have a token
    write(lab.file("requests.ts"), f"""import type {{ ApiMethods }} from '@grammyjs/types';
        import type {{ chat_v1 }} from '@googleapis/chat';
        export const telegram: Parameters<ApiMethods<never>['sendMessage']>[0][] = {json.dumps(telegram)};
        export const google: chat_v1.Params$Resource$Spaces$Messages$Create[] = {json.dumps(google)};""")
    node(lab, os.path.join(PACKAGES, "typescript/bin/tsc"), "--noEmit", "--strict", "--skipLibCheck", "--module", "preserve", "--target", "es2022", "requests.ts")


def twilio_request(lab: Lab, token: str, body: str) -> Request:
    """The request that Twilio's SDK makes for the same message. Its HTTP client only prints it."""
    script = """const [account, token, body] = process.argv.slice(1);
        const httpClient = { request: async (r) => (console.log(JSON.stringify(r)), { statusCode: 201, body: {} }) };
        require('twilio')(account, token, { httpClient }).messages.create({ to: '+819012345678', from: '+815012345678', body });"""
    made = json.loads(node(lab, "-e", script, ACCOUNT, token, body))
    login = base64.b64encode(f"{made['username']}:{made['password']}".encode()).decode()
    return Request(made["uri"].removeprefix("https://api.twilio.com/2010-04-01/"), {}, f"Basic {login}", made["data"])


@needs("providers", "virtual", "fast", seconds=6)
def test_mobile_requests(lab: Lab) -> None:
    """The requests to Telegram, Google Chat and Twilio for a test, an outage and its recovery are those that the SDKs describe."""
    mock, shop = Mock(lab), Site(lab)
    bot, hook, token = lab.secret("123456:AAH-bot_token"), lab.secret("hook-token"), lab.secret("twilio-token")
    coordinator = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [mock.port]}, channels=[
        {"name": "telegram", "telegram": bot, "to": "-1001234567890", "topic": 17, "api_url": f"{mock.url}/telegram", "digest": "0s", "language": "ja"},
        {"name": "google", "google_chat": f"{mock.url}/google/v1/spaces/S/messages?key=K&token={hook}", "digest": "0s"}]).start()
    own_channel(lab, coordinator, {"sms": "+819012345678", "token": token}, 'from="+815012345678"', f"account={ACCOUNT}", f"api_url={mock.url}/twilio", "digest=30s")
    for name in ("telegram", "google", "default/own"):
        said(lab, coordinator, "channel", "test", name)
    lab.trio(coordinator)
    lab.wait_state(coordinator, lab.monitor(coordinator, "shop", "http", shop.url), "up")
    shop.down()
    mock.wait(2)
    case = coordinator.alerts(kind="down")[0]["case"]
    shop.up()
    mock.wait(3)

    equal([(r.path, r.body["message_thread_id"], r.body["disable_notification"]) for r in mock.got["telegram"]],
          [(f"bot{bot}/sendMessage", 17, silent) for silent in (False, False, True)], "only the recovery is silent in Telegram")
    check("停止" in mock.got["telegram"][1].body["text"], "Telegram gets Japanese")
    equal([r.body.get("thread") for r in mock.got["google"]], [None, {"threadKey": case}, {"threadKey": case}], "the threads in Google Chat")
    equal(mock.got["google"][1].query, {"key": "K", "token": hook, "messageReplyOption": "REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD"}, "its parameters")
    sms = mock.got["twilio"][1]
    check(sms.body["Body"].startswith("shop is DOWN since") and f"\n{case}\nAcknowledge: " in sms.body["Body"], sms.body["Body"])
    os.symlink(PACKAGES, lab.file("node_modules"))
    equal(sms, twilio_request(lab, token, sms.body["Body"]), "the request for an SMS")
    check_types(lab, mock)
