# SPDX-License-Identifier: MIT
"""GET /choices offers exactly what a save accepts, in every field that refers to something, and for every kind of key."""
import itertools
import re
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple
from urllib.parse import urlencode

from kit.api import V1
from kit.objects import ORGANIZATIONS, Json, populate, receivers
from lab import Api, Lab, check, equal, free_port
from needs import needs

NUMBERS = itertools.count()


class Save(NamedTuple):
    method: str
    path: str
    body: Json
    of: str = ""  # the stored object, for `for`


Row = Callable[[str, str], Save]  # from the organization and the value


def fresh() -> str:
    return f"new-{next(NUMBERS)}"


def monitor(members: Callable[[str], Json]) -> Row:
    return lambda org, x: Save("POST", f"monitors/{org}%2Fshop/dry-run", {
        "name": "shop", "type": "http", "target": "http://127.0.0.1:9/", "organization": org, **members(x)}, "shop")


def listed(key: str, item: Callable[[str], Json], of: str = "") -> Row:
    """Adds an item to the receivers, or replaces the one named OF."""
    def row(org: str, x: str) -> Save:
        own = receivers(org)
        items = [*(old for old in own[key] if old["name"] != of), {"name": of or "new", **item(x)}]
        return Save("PUT", f"receivers/{org}?dry_run=true", {**own, key: items}, of)
    return row


def post(path: str, body: Callable[[str, str], Json]) -> Row:
    return lambda org, x: Save("POST", path, body(org, x))


def pair(text: str) -> Json:
    return dict([text.split("=")])


def selector(name: str, make: Callable[[Json], tuple[str, str, Json]]) -> dict[str, Row]:
    def row(members: Callable[[str, str], Json]) -> Row:
        return lambda org, x: Save(*make(members(org, x)))
    return {f"{name}.monitors": row(lambda org, x: {"organization": org, "monitors": [x]}),
            f"{name}.services": row(lambda org, x: {"organization": org, "services": [x]}),
            f"{name}.labels": row(lambda org, x: {"organization": org, "labels": pair(x)}),
            f"{name}.organization": row(lambda org, x: {"organization": x, "services": ["web"]})}


def page(org: str, component: Json | None = None, **more: str) -> Json:
    return {"name": fresh(), "organization": org, "components": [{"name": "Shop", **(component or {"services": ["web"]})}], **more}


def past() -> Json:
    minute = next(NUMBERS)
    return {"from": f"2020-01-01T{minute // 60 % 24:02}:{minute % 60:02}:00Z", "to": "2020-01-02T00:00:00Z", "reason": "test"}


HOURS = {"every": ["monday"], "at": "09:00"}
ROTA = {"members": ["chat"], "from": "2026-01-05"}
FIELDS: dict[str, Row] = {
    "monitor.organization": post("apply", lambda org, x: {"dry_run": True, "monitors": [{"name": "new", "tcp": "127.0.0.1:9", "organization": x}]}),
    "monitor.service": monitor(lambda x: {"service": x}),
    "monitor.labels": monitor(lambda x: {"labels": pair(x)}),
    "monitor.regions": monitor(lambda x: {"regions": [x]}),
    "monitor.parents": monitor(lambda x: {"parents": [x]}),
    "monitor.expect.time_zone": monitor(lambda x: {"type": "heartbeat", "target": "0 3 * * *", "expect": {"time_zone": x}}),
    "secret": monitor(lambda x: {"request": {"headers": {"X-Token": {"secret": x}}}}),
    "receivers.people.channels": listed("people", lambda x: {"channels": [x]}),
    "receivers.groups.members": listed("groups", lambda x: {"members": [x]}, of="team"),
    "receivers.rotas.members": listed("rotas", lambda x: {**ROTA, "members": [x]}),
    "receivers.rotas.zone": listed("rotas", lambda x: {**ROTA, "zone": x}),
    "receivers.rotas.exceptions.who": listed("rotas", lambda x: {**ROTA, "exceptions": [
        {"who": x, "from": "2090-01-01T00:00:00Z", "to": "2090-01-02T00:00:00Z"}]}),
    "receivers.routes.to": listed("routes", lambda x: {"to": [x]}),
    "receivers.routes.then.to": listed("routes", lambda x: {"to": ["chat"], "then": [{"to": [x], "after": "5m"}]}),
    "receivers.routes.organizations": listed("routes", lambda x: {"to": ["chat"], "organizations": [x]}),
    "receivers.routes.services": listed("routes", lambda x: {"to": ["chat"], "services": [x]}),
    "receivers.routes.labels": listed("routes", lambda x: {"to": ["chat"], "labels": pair(x)}),
    "receivers.routes.zone": listed("routes", lambda x: {"to": ["chat"], **HOURS, "for": "8h", "zone": x}),
    "routed_monitor.service": lambda org, x: Save("POST", f"receivers/{org}/preview", {"service": x}),
    "routed_monitor.labels": lambda org, x: Save("POST", f"receivers/{org}/preview", {"labels": pair(x)}),
    "take_over.who": lambda org, x: Save("POST", f"rotas/{org}%2Fweekly/exceptions", {"who": x, "for": "1h"}),
    **selector("maintenance", lambda about: ("POST", "maintenances", {"for": "1h", "reason": fresh(), **about})),
    "maintenance.zone": post("maintenances", lambda org, x: {"organization": org, **HOURS, "for": "1h", "zone": x, "reason": fresh()}),
    **selector("mute", lambda about: ("POST", "mutes", {"for": "1h", **about})),
    **selector("alert_selection", lambda about: ("POST", "alerts/ack", about)),
    **selector("exclusion", lambda about: ("POST", "exclusions", {**past(), **about})),
    **selector("objective", lambda about: ("POST", "objectives", {"name": fresh(), "target": 99.9, **about})),
    "status_page.organization": post("status-previews", lambda org, x: page(x)),
    "status_page.email_channel": post("status-pages", lambda org, x: page(org, email_channel=x)),
    "status_page.time_zone": post("status-previews", lambda org, x: page(org, time_zone=x)),
    "status_page.components.monitors": post("status-previews", lambda org, x: page(org, {"monitors": [x]})),
    "status_page.components.services": post("status-previews", lambda org, x: page(org, {"services": [x]})),
    "status_page.components.labels": post("status-previews", lambda org, x: page(org, {"labels": pair(x)})),
    "shared_graph.organization": post("shared-graphs", lambda org, x: {"organization": x, "monitor": "shop"}),
    "shared_graph.monitor": post("shared-graphs", lambda org, x: {"organization": org, "monitor": x}),
    "seal.organization": post("seals", lambda org, x: {"organization": x, "month": f"{2000 + next(NUMBERS) % 20}-{next(NUMBERS) % 12 + 1:02}"}),
    "key.organization": post("keys", lambda org, x: {"name": fresh(), "role": "viewer", "organization": x}),
    "key.organizations": post("keys", lambda org, x: {"name": fresh(), "role": "viewer", "organizations": [x]}),
    "invitation_request.organizations": post("invitations", lambda org, x: {"name": fresh(), "role": "viewer", "organizations": [x]}),
    "region.organization": post("regions", lambda org, x: {"name": fresh(), "organization": x}),
    "region.sets": post("regions", lambda org, x: {"name": fresh(), "sets": [x]}),
    "probe.organization": post("probes", lambda org, x: {"name": fresh(), "region": "tokyo", "organization": x}),
    "probe.region": post("probes", lambda org, x: {"name": fresh(), "region": x, "organization": org}),
    "enrolment_key.organization": post("enrolment-keys", lambda org, x: {"name": fresh(), "region": "tokyo", "organization": x}),
    "enrolment_key.region": post("enrolment-keys", lambda org, x: {"name": fresh(), "region": x, "organization": org}),
    "organization.time_zone": post("organizations", lambda org, x: {"name": fresh(), "time_zone": x}),
}

RECEIVERS = ["default-anna", "acme-anna", "acme-anna.email", "acme-anna.sms", "mail", "chat", "team", "everybody", "other", "weekly",
             "weekly.email", "weekly.phone", "email"]
# Values that are tried besides the offered ones. A kind that takes any text has none.
CANDIDATES = {
    "monitor_name": ["router", "shop", "cart", "default-db", "acme-db"], "service": [], "label": [], "region_set": [],
    "channel": RECEIVERS, "member": RECEIVERS, "recipient": RECEIVERS,
    "email_channel": ["operator-mail", "operator-chat", "mail", "default/mail", "acme/mail", "default/chat", "default/default-anna.email", "default/email",
                      "sender:email"],
    "region": ["tokyo", "office", "@asia"], "location": ["*", "tokyo", "office", "@asia", "@inside"],
    "organization": ORGANIZATIONS, "selected_organization": [*ORGANIZATIONS, "all"],
    "secret": ["to", "hook", "acme/to", "acme/hook"], "time_zone": ["UTC", "Asia/Tokyo", "Etc/GMT+9", "Asia", "UTC+9"],
}


def references(schema: Any, path: str) -> Iterator[tuple[str, str]]:
    """The path and the kind of each field that has choices. All credentials share one schema, so they count as one field."""
    if not isinstance(schema, dict) or schema.get("readOnly"):
        return
    if schema.get("x-refers-to", "color") != "color":
        yield "secret" if schema["x-refers-to"] == "secret" else path, schema["x-refers-to"]
    for name, member in {**schema.get("properties", {}), **schema.get("x-forms", {})}.items():
        yield from references(member, f"{path}.{name}")
    for inner in (schema.get("items"), schema.get("additionalProperties"), *schema.get("oneOf", ())):
        yield from references(inner, path)


def choices(api: Api, kind: str, **query: str | int) -> list[Json]:
    return list(api.must("GET", f"{V1}/choices/{kind}?{urlencode({name: x for name, x in query.items() if x})}")["items"])


def disagreements(api: Api, name: str, kind: str, org: str, candidates: list[str]) -> Iterator[str]:
    save = FIELDS[name](org, "a=b")
    query = {"organization": "" if kind == "organization" else org, "for": save.of}
    offered = [x["value"] for x in choices(api, kind, **query, limit=3 if kind == "time_zone" else 100)]
    for value in dict.fromkeys([*offered, *candidates]):
        save = FIELDS[name](org, value)
        response = api.call(save.method, f"{V1}/{save.path}", save.body)
        if response.status == 403 and name.split(".")[0] in ("region", "probe", "enrolment_key", "organization"):
            return  # such a key has no form for these objects
        is_offered = value in offered or value in [x["value"] for x in choices(api, kind, **query, search=value)]
        if is_offered != (response.status < 300):
            yield f"{name} of {org}: {value} is {'offered' if is_offered else 'not offered'}, and gets {response.status} {response.body[:200]!r}"


def missing(name: str, kind: str) -> list[str]:
    """A name that nothing has, unless the field takes it: a selector may be for an organization or a service that comes later."""
    is_open = CANDIDATES.get(kind) == [] or re.fullmatch(r"(maintenance|mute|exclusion|alert_selection)\.organization", name)
    return [] if is_open else ["nothing"]


@needs("slow", "virtual", seconds=16)
def test_choices_agree(lab: Lab) -> None:
    """Each offered value is accepted, and each accepted one is offered. A new referring field needs a row in FIELDS."""
    channels = [{"name": "operator-mail", "email": ["ops@example.test"], "from": "quorate@example.test", "server": "127.0.0.1:9"},
                {"name": "operator-chat", "slack": "http://127.0.0.1:9/"}]
    door = f"127.0.0.1:{free_port()}"
    c = lab.coordinator(channels=channels, door={"listen": door, "addresses": [door]}).start()
    populate(lab, c)
    document = c.api.must("GET", f"{V1}/openapi.json")
    bodies = str([operation.get("requestBody") for path in document["paths"].values() for operation in path.values() if isinstance(operation, dict)])
    # No form ends a window by its selector, and that request succeeds only if such a window is in progress.
    kinds = dict(found for name in set(re.findall(r"#/components/schemas/(\w+)", bodies)) - {"maintenance_selection"}
                 for found in references(document["components"]["schemas"][name], name))
    equal(sorted(kinds), sorted(FIELDS), "the fields that refer to something, and the rows")
    candidates = {**CANDIDATES, "monitor": [m["id"] for m in c.api.items(f"{V1}/monitors")]}
    keys = {org: Api(c.port, c.api.must("POST", f"{V1}/keys", {"name": org, "role": "admin", "organization": org})["secret"]) for org in ORGANIZATIONS}
    found = [f"{who}: {x}" for name in FIELDS for who, api, org in (*((org, keys[org], org) for org in keys), *(("operator", c.api, org) for org in keys))
             if kinds[name] != "organization" or org == "acme"
             for x in disagreements(api, name, kinds[name], org, [*candidates[kinds[name]], *missing(name, kinds[name])])]
    check(not found, "\n".join(found))


@needs("virtual")
def test_choices_search(lab: Lab) -> None:
    """Choices have display names, are ordered by how well they match, are limited, and reveal nothing of other organizations."""
    c = lab.coordinator().start()
    populate(lab, c)
    c.api.must("POST", f"{V1}/apply", {"monitors": [
        {"name": "a checkout", "http": "https://shop.acme.example/pay"}, {"name": "old shop.acme", "tcp": "127.0.0.1:9"},
        {"name": "shop.acme.example", "tcp": "127.0.0.1:9"}, {"name": "データベース", "tcp": "127.0.0.1:9"},
        *({"name": f"node {i}", "tcp": "127.0.0.1:9", "service": "nodes"} for i in range(120, 0, -1))]})

    def texts(kind: str, api: Api = c.api, **query: str | int) -> list[str]:
        return [x["text"] for x in choices(api, kind, **query)]

    equal(texts("monitor", search="shop.acme"), ["shop.acme.example", "old shop.acme", "a checkout"], "names before targets")
    equal(texts("monitor", search="ﾃﾞｰﾀ"), ["データベース"], "a search in half-width kana")
    equal(texts("monitor", search="NODE", limit=11), [f"node {i}" for i in range(1, 12)], "the first of many")
    equal([c.api.must("GET", f"{V1}/choices/monitor?search=node&limit={n}")["more"] for n in (119, 120)], [True, False], "whether there are more")
    equal(texts("service", organization="default"), ["default-web", "nodes"], "each service once")
    equal(texts("time_zone", search="new york"), ["America/New_York"], "a time zone")
    equal(texts("recipient"), ["Anna Weber", "weekly", "everybody", "other", "team", "chat", "mail", "Anna Weber (Email)", "weekly (Email)"], "recipients")
    japanese = c.api.must("GET", f"{V1}/choices/member?search=anna.email", headers={"Accept-Language": "ja"})["items"]
    equal(japanese, [{"value": "default-anna.email", "text": "Anna Weber（メール）", "type": "way", "note": "担当者"}], "a choice in Japanese")
    servers = c.api.must("GET", f"{V1}/choices/email_channel?search=sender", headers={"Accept-Language": "ja"})["items"]
    equal([x["text"] for x in servers], ["メールサーバー"], "the mail server in Japanese")

    editor, viewer = (Api(c.port, c.api.must("POST", f"{V1}/keys", {"name": role, "role": role, "organization": "acme"})["secret"])
                      for role in ("editor", "viewer"))
    equal([texts(kind, editor) for kind in ("service", "label", "organization")], [["acme-web"], ["owner=acme"], ["ACME Ltd."]], "a customer's choices")
    for kind in ("monitor", *CANDIDATES):
        equal(texts(kind, editor, organization="default"), [], f"the choices of {kind} in another organization")
    equal([api.get(f"{V1}/choices/{path}").status for api, path in (
        (viewer, "secret"), (viewer, "monitor"), (editor, "color"), (editor, "monitor?limit=501"), (editor, f"monitor?search={'a' * 1025}"))],
        [403, 200, 404, 400, 400], "refusals")
