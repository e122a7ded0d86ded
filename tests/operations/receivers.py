# SPDX-License-Identifier: MIT
"""Random channels, the notification settings of an organization, and coordinator.yml. Every provider's URL is that of an inbox."""
import functools
import subprocess

from .monitors import SERVICES
from .turn import Turn
from .world import HTTP_PORT, INBOXES, SMTP_PORT, URL, Json, inbox_url

CHANNELS = ("c0", "c1", "c2", "c3")
PEOPLE = ("ann", "ben")
SECRETS = {"token": "t" * 32, "bot": "123456:abc", "number": "+12025550100", "address": "ops@shop.test",
           **{f"inbox{inbox}": inbox_url(inbox) + "/hook" for inbox in range(INBOXES)}}
MAIL_SERVER = {"server": f"127.0.0.1:{SMTP_PORT}", "tls": "none", "from": "quorate@shop.test"}
CHATS = ("slack", "mattermost", "discord", "teams", "google_chat", "ntfy")


@functools.cache
def private_key() -> str:
    return subprocess.run(["openssl", "genrsa", "2048"], check=True, capture_output=True, text=True).stdout


def credential(name: str, organization: str) -> Json | str:
    """Without an ORGANIZATION, it is for coordinator.yml, which has no secrets."""
    return {"secret": f"{organization}/{name}"} if organization else SECRETS[name]


def twilio(t: Turn, organization: str) -> Json:
    return {"from": "+12025550123", "account": "AC" + "0" * 32, "token": credential("token", organization), "api_url": inbox_url(t.r.randrange(INBOXES))}


def channel(t: Turn, name: str, organization: str) -> Json:
    inbox = t.r.randrange(INBOXES)
    url, hook, token = inbox_url(inbox), credential(f"inbox{inbox}", organization), credential("token", organization)
    numbers = [credential("number", organization)]
    style = {**t.some(0.6, digest=t.one("0s", "30s", "30s")), **t.some(0.2, language="ja"), **t.some(0.3 * (organization == "acme"), customer=True)}
    common: list[Json] = [
        {t.one(*CHATS): hook, **style},
        {"slack": hook, **style},
        {"webhook": hook, **(t.some(0.3, mass_flips="grouped") or t.some(0.4, format=t.one("cloudevents", "alertmanager", "mackerel")))},
        {"pagerduty": token, "events_url": url, **t.some(0.6, incidents="per_cause")},
        {"phone": numbers, "callback_url": URL, **twilio(t, organization)},
        {"email": [credential("address", organization)], **MAIL_SERVER, **style}]
    rare: list[Json] = [
        {"sms": numbers, **twilio(t, organization)},
        {"alertmanager": hook},
        {"telegram": credential("bot", organization), "to": "-100123", "api_url": url, **style},
        {"chatwork": token, "room": 1, "api_url": url, **style},
        {"line": token, "to": "C" + "0" * 32, "api_url": url, **style},
        {"eventbridge": token, "region": "us-east-1", "access_key": "INVENTEDACCESSKEYID", "secret_key": token, "endpoint": url}]
    if not organization:
        rare.append({"lineworks": "12345a12-b12c-12d3-e123-f0123456789a", "bot": 1, "client_id": "a", "client_secret": token,
                     "service_account": "bot@shop.test", "private_key": private_key(), "api_url": url, "auth_url": url})
    self_hosted: list[Json] = [{"gotify": token, "server_url": url, **style}, {"matrix": token, "server_url": url, "room_id": "!a:shop.test", **style}]
    return {"name": name, **t.one(*common, *common, *rare, *self_hosted)}


def changed_channels(t: Turn, old: list[Json], organization: str) -> list[Json]:
    """One edit may add, remove, rename and merge channels, and change their types."""
    channels = [{key: value for key, value in c.items() if key != "formerly"} for c in old if c["name"] in CHANNELS]
    unused = [name for name in CHANNELS if name not in [c["name"] for c in channels]]
    t.r.shuffle(channels)
    t.r.shuffle(unused)
    edits = t.few(("add", "remove", "rename", "merge", "replace"), 3)
    if "replace" in edits and channels:
        channels[0] = channel(t, channels[0]["name"], organization)
    if "rename" in edits and channels and unused:
        channels[0].update(t.some(0.8, formerly=[channels[0]["name"]]), name=unused.pop())
    if "merge" in edits and len(channels) > 1:
        channels[0].setdefault("formerly", []).append(channels.pop()["name"])
    if "remove" in edits and channels:
        channels.pop()
    wanted = max(2, len(channels) + ("add" in edits))
    return channels + [channel(t, name, organization) for name in unused[:wanted - len(channels)]]


def route(t: Turn, name: str, recipients: list[str]) -> Json:
    fields = {"name": name, "to": t.few(recipients, 3), **t.some(0.4, then=[{"after": t.one("1m", "3m"), "to": t.few(recipients, 2)}]),
              **t.some(0.12, services=[t.one(*SERVICES)], severities=["critical"], wake_after=t.duration(0, 60), recoveries=False)}
    if t.organization == "default" and t.chance(0.5):
        fields.update(t.some(0.3, shared_ack=True), organizations=["all"])
    if fields.keys() >= {"services", "then"}:
        return {"silent": True, **{key: fields[key] for key in ("name", "services", "organizations") if key in fields}}
    return fields


def receivers_with(t: Turn, channels: list[Json]) -> Json:
    names = [c["name"] for c in channels]
    senders = [{"name": "email", **MAIL_SERVER}, {"name": "twilio", "callback_url": URL, **twilio(t, t.organization)}]
    fields: Json = {"channels": channels, "senders": senders, "people": [], "groups": [], "rotas": []}
    if t.chance(0.5):
        name, former = t.r.sample(PEOPLE, 2)
        fields["people"] = [{"name": name, "phone": t.one("+12025550101", "+12025550102"),
                             **t.some(0.4, sms="+12025550101", email=f"{name}@shop.test", channels=names[:1], formerly=[former])}]
        names.append(name)
    if t.chance(0.3):
        fields["groups"] = [{"name": "team", "members": t.few(names, 3)}]
        names.append("team")
    if t.chance(0.6):
        fields["rotas"] = [{"name": "oncall", "members": t.few(names, 3), "from": "2025-12-01"}]
        names.append("oncall")
    return {**fields, "routes": [route(t, name, names) for name in t.r.sample(("t0", "t1", "t2"), t.one(0, 1, 2))]}


def receivers(t: Turn) -> Json:
    old = t.fetch("getReceivers", organization=t.organization).get("channels", [])
    return receivers_with(t, old if old and t.chance(0.2) else changed_channels(t, old, t.organization))


def settings(t: Turn) -> Json:
    """The next coordinator.yml."""
    return {"url": URL, "channels": changed_channels(t, t.stage.memory.settings.get("channels", []), ""),
            "receivers": {"allow": ["127.0.0.0/8"] if t.chance(0.95) else [], "ports": [HTTP_PORT, SMTP_PORT]},
            **t.some(0.7, wake_after=t.duration(30, 120), regional_delay=t.duration(0, 60)),
            **t.some(0.1, retention_days=1, outbox_mib=1, metrics={"labels": ["team"]}, quotas={"mutes": 2, "streams": 2, "checks": 5000})}
