# SPDX-License-Identifier: MIT
"""The errors of forms speak of the form. Each form is sent empty, and with typical mistakes in each field, as the dashboard sends it."""
import re
from collections.abc import Iterator
from typing import Any

from kit.api import V1
from kit.objects import Json, populate, receivers
from lab import Lab, check, equal, free_port
from needs import needs

# Commands, options, JSON and its types, and the keys of files.
OF_THE_API = re.compile(r"quorate |coordinator\.yml| --\w|[{\[]\"|\{secret|\b(string|boolean|object|quotes)\b|(?<!\?)\b[a-z]+_[a-z]+\b"
                        r"|\b(request|expect|quorum|alert)\.[a-z]|'(to|for|from|every)'|^(is |are )?missing|文字列|オブジェクト")
ENGLISH = re.compile(r"\b[a-z]+,? [a-z]+,? [a-z]+\b")
TARGETS = {"http": "http://127.0.0.1:9/", "tcp": "127.0.0.1:9", "ping": "127.0.0.1", "dns": "shop.test", "heartbeat": "1h"}
# The path, the schema, and enough to pass the first checks.
FORMS: list[tuple[str, str, Json]] = [
    ("maintenances", "maintenance", {"services": ["web"]}), ("maintenances", "maintenance", {"services": ["web"], "every": ["monday"]}),
    ("exclusions", "exclusion", {"services": ["web"]}), ("mutes", "mute", {"services": ["web"]}), ("seals", "seal", {}),
    ("objectives", "objective", {"name": "slo", "services": ["web"], "target": "99%"}), ("regions", "region", {"name": "tokyo"}),
    ("status-previews", "status_page", {"name": "page", "components": [{"name": "Shop", "services": ["web"]}]}),
    ("organizations", "organization", {"name": "acme"}), ("keys", "key", {}), ("invitations", "invitation_request", {}),
    ("probes", "probe", {"region": "tokyo"}), ("enrolment-keys", "enrolment_key", {"region": "tokyo"}),
    ("rotas/weekly/exceptions", "take_over", {"who": "chat"})]
LISTS: Json = {"people": {"name": "new"}, "groups": {"name": "team"}, "routes": {"name": "new", "to": ["chat"]},
               "rotas": {"name": "new", "members": ["chat"], "from": "2026-01-05"}}
NOT_TYPED = ("defaults", "formerly", "exceptions", "kinds", "severities", "every", "type")


def mistakes(schema: Json, variant: str = "") -> Iterator[Any]:
    """What a user can enter by mistake. Lists, switches and pickers offer valid values only."""
    if schema.get("readOnly") or {"enum", "x-refers-to", "x-secret-only"} & set(schema) or schema.get("type") == "boolean":
        return
    if "properties" in schema:
        yield from ({key: x} for key, member in schema["properties"].items()
                    if key not in NOT_TYPED and variant in member.get("x-only", [variant]) for x in mistakes(member, variant))
    elif schema.get("type") == "array":
        yield from ([x] for x in (*([{}] if "properties" in schema["items"] else []), *mistakes(schema["items"], variant)))
    elif isinstance(schema.get("additionalProperties"), dict):
        yield from ({"": "x"}, {"a b": ""})
    elif schema.get("format") == "date-time":
        yield "2020-01-01T00:00:00Z"
    else:
        yield from ("No(", "9999d" if schema.get("type") == "string" else 99999)


def submissions(schemas: Json) -> Iterator[tuple[str, str, Json]]:
    types = schemas["monitor"]["properties"]["type"]["enum"]
    for kind in types:
        yield from (("POST", "monitors", {"type": kind, **x}) for x in ({}, {"name": "new", "target": "No("}))
    seen = []
    for kind, target in TARGETS.items():
        for x in mistakes(schemas["monitor"], kind):
            if x not in seen and not set(x) & set(types):
                seen.append(x)
                yield "POST", "monitors/default%2Fshop/dry-run", {"name": "shop", "type": kind, "target": target, **x}
    for path, name, base in FORMS:
        yield from (("POST", path, body) for body in ({}, base, *({**base, **x} for x in mistakes(schemas[name]))))
    own = receivers("default")
    items = [(key, item) for key, base in LISTS.items()
             for item in ({}, base, *({**base, **x} for x in mistakes(schemas["receivers"]["properties"][key]["items"])))]
    for kind, form in schemas["channel_settings"]["x-forms"].items():
        wrong: Any = {"secret": "wrong"} if form["properties"][kind].get("x-secret-only") else "No("
        items += [("channels", x) for x in ({kind: ""}, {"name": "new", kind: ""}, {"name": "new", kind: wrong})]
    items += [("senders", {"name": "twilio"}), ("senders", {"name": "twilio", "account": "No(", "from": "No("})]
    yield from (("PUT", "receivers/default?dry_run=true", {**own, key: [*own[key], item]}) for key, item in items)
    yield from (("PUT", path, {"value": ""}) for path in ("secrets/new", "secrets/No("))


@needs("virtual", seconds=7)
def test_form_messages(lab: Lab) -> None:
    """No error of a form names a command, a key or a JSON type, and none is English in a Japanese form. Programs keep the API's wording."""
    door = f"127.0.0.1:{free_port()}"
    c = lab.coordinator(door={"listen": door, "addresses": [door]}).start()
    populate(lab, c)
    c.api.must("PUT", f"{V1}/secrets/wrong", {"value": "No( no"})

    def errors(method: str, path: str, body: Json, language: str) -> list[str]:
        response = c.api.call(method, f"{V1}/{path}", body, headers={"Accept-Language": language})
        return [] if response.status < 300 else [x["message"] for x in response.json.get("errors", [])] or [response.json["detail"]]

    found: dict[str, set[str]] = {"en": set(), "ja": set()}
    for submission in submissions(c.api.must("GET", f"{V1}/openapi.json")["components"]["schemas"]):
        for language, messages in found.items():
            messages.update(errors(*submission, f"{language}-x-form"))
    check(min(map(len, found.values())) > 80, "the submissions cause few errors")
    # PCRE2 has its errors in English only.
    wrong = [x for language, messages in found.items() for x in sorted(messages)
             if OF_THE_API.search(x) or (language == "ja" and ENGLISH.search(x.partition("PCRE2 のエラー")[0]))]
    check(not wrong, "\n".join(wrong))
    empty = ("PUT", "receivers/default?dry_run=true", {"channels": [{"name": "chat", "slack": ""}]})
    equal([errors(*empty, language)[0].partition(";")[0] for language in ("en-x-form", "ja-x-form", "en")],
          ["This field is required.", "この項目は必須です。", "must be a secret: {secret: NAME}"], "an empty recipient")
