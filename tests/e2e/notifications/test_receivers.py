# SPDX-License-Identifier: MIT
"""Channels, groups and routes that an organization has registered itself."""
import os
import re
import time
from datetime import datetime

from kit.commands import keep_secrets, said
from kit.coordinators import reload
from lab import Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Names, Network, Receiver, Site, Squid, run

HERE = "10.77.0.1"

FILE = """
organization: acme
channels:
  - name: chat
    webhook: {secret: acme/chat}
    secret: {secret: acme/chat-key}
  - name: phone
    webhook: {secret: acme/phone}
    secret: {secret: acme/phone-key}
groups:
  - {name: team, members: [chat]}
routes:
  - name: shop
    services: [shop]
    to: [team]
    then:
      - {after: 2s, to: [phone]}
  - {name: rest, default: true, to: [chat], recoveries: false}
"""


@needs("virtual", check=True)
def test_receivers(lab: Lab) -> None:
    """An organization's own channels get its alerts by its routes: step by step until somebody acknowledges; others get what they got before."""
    operator, chat, phone = (Receiver(lab, name) for name in ("ops", "chat", "phone"))
    coordinator = lab.coordinator(channels=[operator.channel],
                                  receivers={"allow": ["127.0.0.1/32"], "ports": [chat.port, phone.port]}).start()
    for receiver in (chat, phone):
        keep_secrets(lab, coordinator, receiver)
    path = lab.file("acme.yml")
    write(path, FILE.replace("to: [phone]", "to: [phne]"))
    refused = said(lab, coordinator, "apply", "-f", path, code=1)
    check("acme.yml:17:" in refused and "no group 'phne', did you mean 'phone'?" in refused, refused)
    write(path, FILE)
    check("+ create     channel acme/chat" in said(lab, coordinator, "apply", "-f", path), "the first time")
    check("~ update" not in said(lab, coordinator, "apply", "-f", path), "the second time")
    said(lab, coordinator, "channel", "test", "acme/chat")
    equal(chat.wait("a test message", 10, type="channel.test").answered, 200, "its answer")

    lab.trio(coordinator)
    site, other = Site(lab), Site(lab, "other")
    shop = lab.monitor(coordinator, "shop front", "http", site.url, organization="acme", service="shop")
    lab.monitor(coordinator, "blog", "http", other.url, organization="acme")
    lab.monitor(coordinator, "own", "http", other.url)
    lab.wait_state(coordinator, shop, "up")
    lab.wait_settled(coordinator)
    explained = said(lab, coordinator, "route", "explain", "shop front")
    check("after 2s, if it is still open" in explained and "acme/phone" in explained and "ops" in explained, explained)

    site.down()
    _, later = (r.wait("the alert", 40, type="alert.opened") for r in (chat, phone))
    # Measured from the opening, since a busy machine can delay the first message by any time.
    waited = time.time() - (time.monotonic() - later.at) - datetime.fromisoformat(later.alert["opened_at"]).timestamp()
    check(waited > 1.9, f"the second step came {waited:.1f} s after the alert had opened")
    case = coordinator.alerts(kind="down")[0]["case"]
    said(lab, coordinator, "alert", "ack", case)
    for receiver in (operator, chat, phone):
        receiver.wait("the acknowledgement", 10, type="alert.acknowledged")
    site.up()
    for receiver in (operator, chat, phone):
        receiver.wait("the recovery", 40, type="alert.closed")
    equal(len(phone.messages(type="alert.opened")), 1, "messages to the second step")

    other.down()
    wait_for(lambda: len(operator.messages(type="alert.opened")) == 3, "the alerts of both organizations", 40)
    wait_for(lambda: len(chat.messages(type="alert.opened")) == 2, "the other one of acme", 10)
    equal([r.problems for r in (operator, chat, phone)], [[], [], []], "problems with signatures")

    told = said(lab, coordinator, "explain", case)
    check(re.search(r"acme/phone +escalated +accepted", told), told)
    chat.answer = 410
    site.down()
    for receiver in (operator, phone):
        receiver.wait("the trouble of another channel", 40, type="coordinator.degraded", channel="acme/chat")
    case = next(a["case"] for a in coordinator.alerts(state="open") if a["monitor"]["service"] == "shop")
    told = said(lab, coordinator, "alert", "show", case)
    check(re.search(r"acme/chat +opened +waiting .*HTTP status 410: the receiver is gone", told), told)


@needs()
def test_receivers_fenced(lab: Lab) -> None:
    """A channel of an organization contacts nothing that the operator does not allow, follows no redirect, and tells of no answer."""
    chat = Receiver(lab, "chat")
    coordinator = lab.coordinator().start()
    keep_secrets(lab, coordinator, chat)
    said(lab, coordinator, "channel", "add", "chat", "webhook={secret: acme/chat}", "secret={secret: acme/chat-key}", "--org", "acme")
    wait_for(lambda: re.search(r"(?s)acme/chat: .*receivers\.allow", said(lab, coordinator, "status")), "the warning in the status")
    refused = said(lab, coordinator, "channel", "test", "acme/chat", code=1)
    check("may not be contacted by channels of organizations" in refused, refused)
    check("receivers.allow and receivers.ports in coordinator.yml" in refused, refused)
    equal(len(chat.deliveries), 0, "messages")
    plain = said(lab, coordinator, "channel", "add", "x", f"slack={chat.url}", "--org", "acme", code=1)
    check("must be a secret" in plain, plain)
    listed = said(lab, coordinator, "channel", "list")
    check("acme/chat" in listed and chat.url not in listed, listed)


@needs()
def test_channel_list_configured(lab: Lab) -> None:
    """`channel list` shows the channels of coordinator.yml, without their secrets."""
    ops = Receiver(lab, "ops")
    coordinator = lab.coordinator(channels=[ops.channel]).start()
    listed = said(lab, coordinator, "channel", "list")
    check(re.search(r"^ops +webhook, in coordinator.yml$", listed, re.M), listed)
    listed = said(lab, coordinator, "-o", "json", "channel", "list")
    check('"ops"' in listed and ops.url not in listed, listed)


@needs("netns", "root", "peers")
def test_receivers_proxy(lab: Lab) -> None:
    """Where squid is the only way out, it is asked for the checked address of a receiver and never for its name. The operator's own channels use the environment."""
    Network(lab)
    Names(lab, HERE)
    chat, password = Receiver(lab, "chat", address=HERE), lab.secret("correct-horse-battery")
    squid = Squid(lab, [chat.port], "quorate", password).start()
    chat.url = chat.url.replace(HERE, "hooks.example.net")
    run("nft", "add table inet lab; add chain inet lab out { type filter hook output priority 0; }")
    run("nft", f"add rule inet lab out tcp dport {chat.port} meta skuid != proxy reject")
    rules = {"allow": [f"{HERE}/32"], "ports": [chat.port], "proxy": f"http://quorate@{HERE}:{squid.port}",
             "proxy_password_file": write(lab.file("proxy.password"), password + "\n", 0o600)}
    own = {"name": "own", "webhook": f"https://hooks.example.net:{chat.port}/"}
    coordinator = lab.coordinator(channels=[own], receivers=rules,
                                  prefix=["env", f"https_proxy=http://quorate:{password}@{HERE}:{squid.port}"]).start()
    keep_secrets(lab, coordinator, chat)
    said(lab, coordinator, "channel", "add", "chat", "webhook={secret: acme/chat}", "secret={secret: acme/chat-key}", "--org", "acme")

    def asked() -> list[str]:
        return re.findall(r"CONNECT (\S+)", read(squid.access_log)) if os.path.exists(squid.access_log) else []

    said(lab, coordinator, "channel", "test", "acme/chat")
    equal((len(chat.deliveries), chat.problems), (1, []), "messages, and problems with them")
    equal(set(asked()), {f"{HERE}:{chat.port}"}, "what the proxy was asked for")
    said(lab, coordinator, "channel", "test", "own", code=1)  # the receiver does not speak TLS
    check(f"hooks.example.net:{chat.port}" in asked(), f"the proxy was not asked for the operator's receiver: {asked()}")

    before = asked()
    wrong = write(lab.file("wrong.password"), "wrong\n", 0o600)
    cases: list[tuple[dict[str, object], str]] = [
        ({"allow": []}, "may not be contacted by channels of organizations"),
        ({"proxy": "none"}, "connect"),
        ({"proxy_password_file": wrong}, "the proxy does not connect to the receiver: it responded with HTTP status 407")]
    for change, words in cases:
        reload(coordinator, receivers={**rules, **change})
        refused = said(lab, coordinator, "channel", "test", "acme/chat", code=1)
        check(words in refused, f"{change}: {refused}")
        equal(len(asked()) > len(before), change.get("proxy_password_file") == wrong, f"whether the proxy was asked with {change}")
    equal(len(chat.deliveries), 1, "messages")
