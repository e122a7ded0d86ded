# SPDX-License-Identifier: MIT
"""Generators for the parameters and bodies of requests, by their names in openapi.json."""
import urllib.parse
from collections.abc import Callable

from . import monitors, receivers
from .routes import ROLES
from .turn import ORGANIZATIONS, Turn
from .world import HTTP_PORT, PROBES, Json

DAY_S = 86400
OWNER_KEY = "first admin"  # is never removed
SPARE = ("spare1", "spare2")  # the names of objects that nothing else depends on
STAGES = ("investigating", "identified", "monitoring", "resolved")
REFERENCES = ("monitor", "monitor_name", "service", "label", "channel", "member", "recipient", "region", "region_set", "location",
              "organization", "selected_organization", "secret", "time_zone")


def own_id(listing: str, remedy: str) -> Callable[[Turn], str]:
    return lambda t: t.pick(t.own(listing), remedy)["id"]


def visible_id(listing: str, remedy: str) -> Callable[[Turn], str]:
    """For objects whose visibility depends on the key."""
    def pick(t: Turn) -> str:
        listed = t.waiting().request(listing)
        return str(t.pick(listed.json["items"] if listed.ok else t.all(listing), remedy, lambda item: item["name"] != OWNER_KEY)["id"])
    return pick


def channel_name(t: Turn) -> str:
    return str(t.pick(t.all("listChannels"), "setReceivers", lambda c: c["name"].rpartition("/")[0] in ("", t.organization))["name"])


def rota(t: Turn) -> Json:
    return t.pick(t.own("listRotas"), "setReceivers")


PATH: dict[str, Callable[[Turn], str]] = {
    "address": lambda t: urllib.parse.urlsplit(t.page()["url"]).path.split("/")[2],
    "alert": lambda t: t.alert()[t.one("id", "case")],
    "beat": lambda t: t.recall("getHeartbeat"),
    "calendar": lambda t: t.recall("createRotaFeed"),
    "channel": channel_name,
    "enrolment_key": lambda t: t.pick(t.all("listEnrolmentKeys"), "createEnrolmentKey")["name"],
    "event": lambda t: t.one("start", "fail", "log", "0", "1"),
    "exclusion": own_id("listExclusions", "createExclusion"),
    "file": lambda t: t.one("index.html", "history.html", "status.json", "feed.atom", "badge.svg", "icon.svg", "badge.a.svg", "badge.a.30d.svg"),
    "graph_secret": lambda t: t.recall("createSharedGraph"),
    "invitation": visible_id("listInvitations", "createInvitation"),
    "item": lambda t: t.one(*receivers.CHANNELS),
    "key": visible_id("listKeys", "createKey"),
    "link": lambda t: t.recall("link", "job_fails"),
    "maintenance": own_id("listMaintenances", "createMaintenance"),
    "monitor": lambda t: t.monitor()["id"],
    "mute": own_id("listMutes", "createMute"),
    "objective": own_id("listObjectives", "createObjective"),
    "organization": lambda t: t.organization,
    "page": lambda t: t.page()["name"],
    "person": lambda t: t.one("kim", "lee", "of-editor", *receivers.PEOPLE),
    "probe": lambda t: t.pick(t.all("listProbes"), "probes_return")["name"],
    "reference": lambda t: t.one(*REFERENCES),
    "region": lambda t: t.pick(t.all("listRegions"), "createRegion")["name"],
    "rota": lambda t: f"{t.organization}/{rota(t)['name']}",
    "seal": own_id("listSeals", "createSeal"),
    "secret": lambda t: t.pick(t.own("listSecrets"), "setSecret")["name"],
    "shared_graph": own_id("listSharedGraphs", "createSharedGraph"),
    "subscription": lambda t: t.recall("subscription", "subscribe"),
    "view": lambda t: t.one("edit", "channels", "slos"),
}

# Booleans and enumerations need no row, and `cursor` is taken from the previous page.
QUERY: dict[str, Callable[[Turn], object]] = {
    "defaults": lambda t: "0.11",
    "at": lambda t: t.time(0, -3600),
    "channel": channel_name,
    "digest": lambda t: t.recall("digest", "job_fails"),
    "for": lambda t: t.one(*monitors.NAMES, "team"),
    "from": lambda t: t.time(-60, -3600, -3 * DAY_S),
    "hours": lambda t: "mon-fri 09:00-18:00",
    "ids": lambda t: t.monitor()["id"],
    "key": lambda t: t.pick(t.all("listDeadLetters"))["key"],
    "label": lambda t: t.one("team", "team=a"),
    "last_event_id": lambda t: t.one(0, 20, 100000),
    "limit": lambda t: t.one(1, 3, 50),
    "measure": lambda t: "time",
    "monitor": PATH["monitor"],
    "month": lambda t: t.time(0, -31 * DAY_S)[:7],
    "moved": lambda t: 1,
    "name": lambda t: t.one("m", "1"),
    "next": lambda t: "/alerts",
    "organization": PATH["organization"],
    "part": lambda t: t.one(1, 2),
    "quarter": lambda t: t.time(0)[:4] + "-Q1",
    "reason": lambda t: t.one("dns.timeout", "blocked"),
    "region": lambda t: t.one(*monitors.REGIONS),
    "search": lambda t: t.one("m", "c1", "tok"),
    "service": lambda t: t.one(*monitors.SERVICES),
    "since": lambda t: t.recall("getOverview"),
    "source": lambda t: f"git-{t.organization}",
    "step": lambda t: t.one("1m", "1h", "1d"),
    "time_zone": lambda t: "Asia/Tokyo",
    "to": lambda t: t.time(0, 3600),
    "valid": lambda t: t.one("10s", "1h"),
    "year": lambda t: t.time(0)[:4],
}


def files(t: Turn) -> Json:
    """The content of an organization's repository."""
    names = sorted(t.r.sample(("f0", "f1", "f2"), t.one(0, 1, 2, 3)))
    channel = {**receivers.channel(t, "filed", t.organization), "organization": t.organization}
    return {"source": f"git-{t.organization}", "prune": True, "prune_max": 100, "monitors": [monitors.monitor(t, name, names) for name in names],
            **t.some(0.3, status_pages=[monitors.status_page(t)], objectives=[monitors.objective(t)], channels=[channel],
                     maintenances=[monitors.daily_maintenance(t)]),
            **t.some(0.1, dry_run=True), **t.some(0.1, mute_new=True)}


def organization(t: Turn) -> Json:
    return {"name": t.organization, **t.some(0.4, title=t.text(), language="ja", time_zone="Asia/Tokyo", people_days=30, quotas={"mutes": 3},
                                             defaults={"labels": {"tier": t.one("a", "b")}})}


def notice(t: Turn) -> Json:
    return {"text": t.text(), **t.some(0.3, format="markdown", stage=t.one(*STAGES), components=["A"])}


BODY: dict[str, Callable[[Turn], Json | str]] = {
    "alert_note": lambda t: t.some(0.8, comment=t.text()),
    "alert_selection": lambda t: {**({"alerts": [t.alert()["case"]]} if t.chance(0.5) else monitors.scope(t)), **t.some(0.5, cause=True)},
    "apply": lambda t: files(t) if t.chance(0.8) else t.fetch("exportObjects", None, t.some(0.7, organization=t.organization)),
    "channel_draft": lambda t: receivers.channel(t, t.one("new", "c0"), t.organization),
    "enrolment_key": lambda t: {"name": t.one(*SPARE), "region": PATH["region"](t), **t.some(0.4, max_probes=1, remove_after="10m")},
    "exclusion": lambda t: {**monitors.scope(t), "from": t.time(-300, -DAY_S), "for": "4m", "reason": t.text(), **t.some(0.5, status_pages=True)},
    "first_results_request": lambda t: {"monitors": [PATH["monitor"](t) for _ in range(t.one(1, 3))]},
    "maintenance_selection": monitors.scope,
    "invitation_request": lambda t: {"name": f"guest{t.r.randrange(20)}", "role": t.one(*ROLES[:4]), **t.some(0.7, organizations=[t.organization])},
    "invitation_use": lambda t: {"secret": t.recall("createInvitation"), **t.some(0.5, stay=True)},
    "key": lambda t: {"name": f"robot{t.r.randrange(20)}", "role": t.one(*ROLES[:4]),
                      **t.some(0.6, organization=t.organization, owner="kim", expires_at=t.time(60, DAY_S))},
    "link_request": lambda t: t.some(0.5, stay=True),
    "list_input": lambda t: {"text": f"Name,URL\n{t.text()},http://site0.shop.test:{HTTP_PORT}/\nhelp,\n"},
    "maintenance": monitors.maintenance,
    "monitor": monitors.new_monitor,
    "mute": lambda t: {**monitors.scope(t), "for": t.duration(60, 240, least=60), **t.some(0.5, reason=t.text())},
    "objective": monitors.objective,
    "organization": organization,
    "pause_request": lambda t: {**({"for": t.duration(60, 180, least=60)} if t.chance(0.8) else {}), **t.some(0.3, reason=t.text(), keep_longer=True)},
    "probe": lambda t: {"name": t.one(*SPARE, f"p{t.r.randrange(PROBES)}"), "region": PATH["region"](t), **t.some(0.3, provider="cloud")},
    "receivers": receivers.receivers,
    "region": lambda t: {"name": f"spare{t.r.randrange(30)}", **t.some(0.3, title=t.text(), provider="cloud", sets=["asia"], organization=t.one(*ORGANIZATIONS))},
    "resume_request": lambda t: t.some(0.3, reason=t.text()),
    "routed_monitor": lambda t: t.some(0.6, service=t.one(*monitors.SERVICES), labels=t.one({"team": "a"}, {"notify": "nobody"}), wake_after="1m"),
    "schedule_draft": lambda t: {"schedule": t.one("0 3 * * *", "*/5 * 29 2 *"), **t.some(0.5, zone="Europe/Berlin")},
    "seal": lambda t: {"organization": t.organization, "month": t.time(-20 * DAY_S, -40 * DAY_S, -80 * DAY_S)[:7]},
    "shared_graph": lambda t: {"monitor": t.monitor()["id"], **t.some(0.5, last="1d", title=t.text(), expires_at=t.time(120))},
    "status_page": monitors.status_page,
    "take_over": lambda t: {"who": t.one(*rota(t)["members"]), "for": "2m"},
    "template_preview": lambda t: t.some(0.4, text="{{monitor}}", html="<b>{{monitor}}</b>", language="ja", audience="customer"),
    "text/plain": lambda t: t.text(),
    "yaml_input": lambda t: {"text": "monitors:\n  - name: backup\n    heartbeat: 1d\n", **t.some(0.5, file=True)},
    "yaml_value": lambda t: {"value": monitors.new_monitor(t)},
}
