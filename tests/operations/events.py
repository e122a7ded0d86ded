# SPDX-License-Identifier: MIT
"""The steps that are no single request: faults of the surroundings, reloads, restarts, and tasks of several requests."""
import dataclasses
from collections.abc import Callable

from . import arguments, judge, monitors, receivers, requests
from .memory import join_secret
from .routes import ROUTES
from .turn import Turn
from .world import CONDUCTS, INBOXES, PROBES, SERVERS, SITES, Condition, Json, Reaction, StoreDelays

Event = Callable[[Turn], None]
EVENTS: dict[str, Event] = {}

OUTAGES = (Condition("http.status", 503), Condition("tcp.refused", -1), Condition("tcp.timeout", -1, 9000), Condition("dns.nxdomain", -1))
TROUBLES = (
    Condition("http.status", 403), Condition("http.status", 429), Condition("http.status", 503, percent=50), Condition("http.status", 503, percent=25),
    Condition("tcp.refused", -1, probes=1), Condition("tcp.timeout", -1, 9000, probes=2),
    Condition("slow.response", duration_ms=400), Condition("slow.response", duration_ms=700, critical=True),
    Condition("tls.expires_soon", certificate_days=5, critical=True), Condition(certificate_days=25),
    Condition("content.value", value=85), Condition(value=2), Condition(value=3, probes=1), Condition("l3.loss"), Condition("addresses.failing"))
REJECTIONS = (Reaction(0, 15000), Reaction(500, 3000), Reaction(429), Reaction(401, 3000), Reaction(400, 5000), Reaction(410), Reaction(413))
# What keeps an organization from being removed: the operations that list and delete it.
POSSESSIONS = (("listStatusPages", "deleteStatusPage", "page"), ("listObjectives", "deleteObjective", "objective"),
               ("listMaintenances", "deleteMaintenance", "maintenance"), ("listMutes", "deleteMute", "mute"),
               ("listSharedGraphs", "deleteSharedGraph", "shared_graph"), ("listKeys", "deleteKey", "key"),
               ("listEnrolmentKeys", "deleteEnrolmentKey", "enrolment_key"), ("listMonitors", "deleteMonitor", "monitor"),
               ("listMonitors", "deleteMonitor", "monitor"), ("listProbes", "deleteProbe", "probe"), ("listRegions", "deleteRegion", "region"))


def event(function: Event) -> Event:
    EVENTS[function.__name__] = function
    return function


# ---- the surroundings

@event
def nothing(t: Turn) -> None:
    """Stands for the time of the steps that shrinking has removed."""


@event
def sites_change(t: Turn) -> None:
    condition = t.one(Condition(), t.one(*OUTAGES), t.one(*TROUBLES))
    first = t.r.randrange(SITES)
    sites = t.one(range(first, first + 1), range(first % SERVERS, SITES, SERVERS), range(SITES))
    t.stage.note(f"  sites {list(sites)}: {condition}")
    for site in sites:
        t.stage.world.set_site(site, condition)


@event
def job_fails(t: Turn) -> None:
    """The fastest way to an alert."""
    name = t.one("job0", "job1")
    if name not in t.monitor_names():
        t.fetch("createMonitor", {"name": name, "organization": t.organization, "heartbeat": "1h", "service": t.one(*monitors.SERVICES)})
    beat = t.fetch("getHeartbeat", monitor=f"{t.organization}/{name}")["address"].rpartition("/")[2]
    for status in "01":
        t.fetch("reportEvent", beat=beat, event=status)
        t.stage.pause(500)


@event
def page_fails(t: Turn) -> None:
    """An alert of a browser check has a screenshot."""
    site = t.r.randrange(SITES)
    target = t.stage.world.special_target(f"site{site}.shop.test")
    t.stage.world.set_site(site, OUTAGES[0])
    t.as_owner().request("deleteMonitor", monitor=f"{t.organization}/page")
    t.fetch("createMonitor", {"name": "page", "organization": t.organization, "quorum": {"rounds": 0}, **target})
    t.stage.pause(20000)


@event
def inbox_changes(t: Turn) -> None:
    reaction = t.one(Reaction(), Reaction(), Reaction(delay_ms=9000), t.one(*REJECTIONS), t.one(*REJECTIONS))
    for inbox in t.few(range(INBOXES), INBOXES):
        t.stage.note(f"  inbox {inbox}: {reaction}")
        t.stage.world.set_inbox(inbox, reaction)


@event
def store_slows(t: Turn) -> None:
    """A status page needs dozens of queries in turn, and the coordinator closes a request after 30 s. So queries are not delayed as much."""
    t.stage.slow_down_store(StoreDelays(t.one(0, 50, 700, 2500), t.one(0, 0, 2500), t.one(0, 50, 300)), t.one(5, 20, 60))


@event
def probes_fail(t: Turn) -> None:
    conduct = t.one("stopped", *CONDUCTS[1:])
    for probe in t.one([t.r.randrange(PROBES)], [PROBES - 1], t.few(range(PROBES), PROBES)):
        t.stage.note(f"  probe {probe}: {conduct}")
        if probe in t.stage.memory.tokens:
            t.stage.world.set_probe(probe, t.stage.memory.tokens[probe], conduct)
    if t.chance(0.15):  # until they count as lost
        t.stage.pause(240000)


def register_probe(t: Turn, probe: int, exists: bool) -> None:
    name, region = f"p{probe}", (*monitors.REGIONS, monitors.OFFICE)[probe]
    owner = {"organization": "acme"} if region == monitors.OFFICE else {}
    if exists:
        response = t.fetch("renewProbeToken", probe=name)
    else:
        t.as_owner().request("createRegion", {"name": region, **owner})
        response = t.fetch("createProbe", {"name": name, "region": region, **owner, **t.some(0.2, provider="cloud")})
    token = "qpt_" + t.r.randbytes(22).hex()
    t.fetch("joinProbe", {"probe": name, "secret": join_secret(response), "token": token})
    t.stage.memory.tokens[probe] = token


@event
def probes_return(t: Turn) -> None:
    standings = {probe["name"]: probe["standing"] for probe in t.all("listProbes")}
    for probe in range(PROBES):
        standing = standings.get(f"p{probe}")
        if standing == "drained":
            t.fetch("undrainProbe", probe=f"p{probe}")
        if standing in (None, "never-seen", "revoked") or probe not in t.stage.memory.tokens or standing == "lost" and t.chance(0.5):
            register_probe(t, probe, exists=standing is not None)
        t.stage.world.set_probe(probe, t.stage.memory.tokens[probe], "normal")


# ---- the coordinator

def write_settings(t: Turn) -> None:
    t.stage.memory.settings = receivers.settings(t)
    t.stage.note(f"  coordinator.yml: {t.stage.memory.settings}")
    t.stage.world.configure(t.stage.memory.settings)


@event
def reload(t: Turn) -> None:
    write_settings(t)
    t.stage.world.reload()


@event
def reload_fixed_key(t: Turn) -> None:
    """The key needs a restart, before which the change is taken back."""
    world = t.stage.world
    changes: list[Json] = [{"door": {}}, {"state_dir": world.state_dir + "/other"}, {"api": {"socket": world.state_dir + "/other.sock"}}]
    change = t.one(*changes)
    t.stage.note(f"  coordinator.yml: {change}")
    world.configure({**t.stage.memory.settings, **change})
    world.reload()
    world.configure(t.stage.memory.settings)


@event
def restart(t: Turn) -> None:
    if t.chance(0.3):
        write_settings(t)
    if t.chance(0.5):  # between the commits of a change
        t.stage.slow_down_store(StoreDelays(state_ms=700, queries_ms=300), 2)
        collide(t)
        t.stage.pause(t.one(0, 800, 1500))
    t.stage.restart(kill=t.chance(0.5), downtime_s=t.one(0, 20, 200, 4000, 4 * arguments.DAY_S, 40 * arguments.DAY_S))


@event
def audit(t: Turn) -> None:
    judge.audit(t.as_owner())


# ---- people

@event
def open_links(t: Turn) -> None:
    judge.open_links(t)


@event
def close_tab(t: Turn) -> None:
    """A client disconnects before its response."""
    if t.stage.client.in_flight:
        t.stage.client.abandon(t.one(*t.stage.client.in_flight))


@event
def collide(t: Turn) -> None:
    """Several requests about one monitor arrive together."""
    old, hasty = t.monitor(), t.waiting(False)
    scope = {"organization": t.organization, "monitors": [old["name"]]}
    child = {**monitors.new_monitor(t), "parents": [old["name"]]}
    changed = monitors.changed_monitor(t, old)
    bodies: dict[str, Json | None] = {
        "replaceMonitor": changed, "tryMonitorChange": changed, "rehearseMonitor": changed, "createMonitor": child,
        "applyMonitors": {"monitors": [monitors.monitor(t, old["name"], [])]}, "pauseMonitor": {"for": "1m"}, "resumeMonitor": {},
        "createMute": {**scope, "for": "1m"}, "createMaintenance": {**scope, "for": "1m"}, "acknowledgeAlerts": scope,
        "createSharedGraph": {"monitor": old["id"]}, "deleteMonitor": None, "checkMonitor": None, "renewHeartbeatAddress": None}
    reads = [route.name for route in ROUTES.values() if route.method == "GET" and route.path.startswith("/api/v1/monitors/")]
    for operation in t.few(reads, 2) + t.r.sample(list(bodies), 3):
        hasty.request(operation, bodies.get(operation), monitor=old["id"])


@event
def large_apply(t: Turn) -> None:
    """It is carried out in parts, between which other requests are handled."""
    names = [f"x{i:02}" for i in range(70)]
    many = [{"name": name, "organization": t.organization, "ping": f"site{i % SITES}.shop.test", "parents": names[:i][:1], "quorum": {"seats": 1}}
            for i, name in enumerate(names)]
    for content in (many, []):
        t.monitor()
        applied = t.waiting(False).request("applyMonitors", {"monitors": content, "source": "large", "prune": True, "prune_max": 100})
        collide(t)
        t.stage.client.wait_for(applied)


@event
def customer_arrives(t: Turn) -> None:
    t = t.as_owner()
    t.request("createOrganization", arguments.organization(t))
    for name, value in receivers.SECRETS.items():
        t.waiting(False).request("setSecret", {"value": value}, secret=f"{t.organization}/{name}")
    t.stage.client.wait_for_all("setSecret")
    t.request("setReceivers", receivers.receivers(t), organization=t.organization)
    for _ in range(0 if t.organization == "default" else 3):
        requests.perform(t, "createMonitor")


def remove_all(t: Turn, listing: str, operation: str, parameter: str) -> None:
    """Children mostly have greater names than their parents, and go first."""
    for item in sorted(t.own(listing), key=lambda item: str(item.get("name")), reverse=True):
        query = {"force": "true"} if operation == "deleteStatusPage" else None
        t.request(operation, None, query, **{parameter: item["name" if parameter in ("probe", "region", "secret", "page") else "id"]})


@event
def customer_leaves(t: Turn) -> None:
    t = dataclasses.replace(t.as_owner(), organization=t.organization.replace("default", "globex"))
    if t.chance(0.5):  # with alerts whose messages are still queued
        t.stage.restore_store()
        job_fails(t)
    for possession in POSSESSIONS:
        remove_all(t, *possession)
    t.request("setReceivers", dict.fromkeys(("channels", "senders", "people", "groups", "rotas", "routes"), []), organization=t.organization)
    remove_all(t, "listSecrets", "deleteSecret", "secret")
    if t.chance(0.5):  # the timers of its last messages expire during the removal
        t.stage.pause(t.r.randrange(30000))
        t.stage.slow_down_store(StoreDelays(state_ms=8000), 5)
    t.request("deleteOrganization", None, t.some(0.7, purge="true"), organization=t.organization)
