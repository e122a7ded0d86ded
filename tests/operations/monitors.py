# SPDX-License-Identifier: MIT
"""Random monitors, and the objects that select monitors."""
from .turn import ORGANIZATIONS, Turn
from .world import HTTP_PORT, HTTPS_PORT, SITES, SMTP_PORT, Json

NAMES = ("m0", "m1", "m2", "m3", "m4")
SERVICES = ("web", "mail")
REGIONS = ("r0", "r1", "r2")  # those of the shared probes
OFFICE = "office"  # the region of the last probe, which belongs to acme


def http_options(t: Turn) -> Json:
    expect = {**t.some(0.5, response_time={"warning": "300ms", "critical": "600ms"}),
              **t.some(0.2, value={"json": "/n", "above": {"warning": 80, "critical": 90}}, same={"json": "/n"},
                       failures={"window": t.duration(3600), "warning": "5%", "critical": "20%"})}
    alert = t.some(0.15, unusual={"factor": 1.5}, forecast={"within": "14d"})
    if "same" in expect:
        alert.update(changed=True, differs_after=t.duration(60))
    return {"expect": expect, "alert": alert, "request": t.some(0.15, addresses="all", headers={"X-Key": {"secret": f"{t.organization}/token"}})}


def target(t: Turn) -> Json:
    host = f"site{t.r.randrange(SITES)}.shop.test"
    url = t.one(f"http://{host}:{HTTP_PORT}/", f"https://{host}:{HTTPS_PORT}/")
    if t.chance(0.6):
        return {"http": url, **http_options(t)}
    others: list[Json] = [
        {"ping": host}, {"dns": host}, {"ntp": host}, {"tcp": f"{host}:{HTTP_PORT}"}, {"tls": f"{host}:{HTTPS_PORT}"},
        {"grpc": f"{host}:{HTTP_PORT}"}, {"websocket": url.replace("http", "ws")},
        {"tcp": f"{host}:{SMTP_PORT}", "request": {"dialogue": [{"expect": "220"}]}},
        {"redirect": url + "moved", "expect": {"final_url": url}},
        {"journey": url, "steps": [{"name": "home"}, {"name": "cart", "url": url + "moved"}]},
        t.stage.world.special_target(host)]
    return t.one(*others)


def with_other_hosts(t: Turn, fields: Json) -> Json:
    """Sometimes the list repeats the first host, or does not fit the other options, which is refused."""
    if not t.chance(0.15) or not fields.keys() & {"http", "ping", "ntp", "tcp", "tls", "grpc", "websocket"}:
        return fields
    others = t.few([f"site{n}.shop.test" for n in range(SITES)], 2)
    return {**fields, "request": {**fields.get("request", {}), "other_hosts": others},
            "expect": {**fields.get("expect", {}), **t.some(0.5, working_hosts=t.one(2, "all"))}}


def check(t: Turn) -> Json:
    fields = with_other_hosts(t, target(t))
    fields["interval"] = t.duration(60, 60, 120, 300)
    fields["alert"] = {**fields.get("alert", {}),
                       **t.some(0.12, after=t.duration(60), recovered_after=t.duration(60), flapping={"changes": 3, "window": t.duration(1200)})}
    fields["quorum"] = t.some(0.08, seats=t.one(1, 2, 3), down=1, second_opinion=True, undetermined_after=t.duration(60))
    if t.stage.world.speed > 1:
        fields["quorum"]["gap"] = "1s"
    if t.chance(0.25):
        fields["regions"] = [OFFICE] if t.organization == "acme" else t.few(REGIONS, 2)
        fields["quorum"].pop("seats", None)
    return fields


def monitor(t: Turn, name: str, others: list[str]) -> Json:
    """Its parents are among the OTHERS with smaller names, which avoids most cycles."""
    fields: Json = {"heartbeat": t.one("1m", "5m"), "expect": {"grace": "5s"}, "alert": {}} if t.chance(0.1) else check(t)
    fields["alert"].update(t.some(0.15, remind=t.duration(120, 300), wake_after=t.duration(0, 30, 240)))
    return {"name": name, "organization": t.organization, "service": t.one(*SERVICES), "labels": {"team": t.one("a", "b")}, **fields,
            **t.some(0.5, parents=t.few([other for other in others if other < name], 2)), **t.some(0.04, enabled=False, memo=t.text())}


def new_monitor(t: Turn) -> Json:
    names = t.monitor_names()
    return monitor(t, t.one(*[name for name in NAMES if name not in names] or NAMES), names)


def changed_monitor(t: Turn, old: Json) -> Json:
    if t.chance(0.4):
        return monitor(t, old["name"], t.monitor_names())
    changes: list[Json] = [
        {"name": t.one(*NAMES)}, {"organization": t.one(*ORGANIZATIONS), "parents": []}, {"service": t.one(*SERVICES)},
        {"enabled": not old.get("enabled", True)}, {"memo": t.text()}, {"parents": []},
        {"parents": t.few([name for name in t.monitor_names() if name != old["name"]], 1)}]
    return {**old, **t.one(*changes)}


def selector(t: Turn) -> Json:
    names = t.monitor_names()
    if names and t.chance(0.6):
        return {"monitors": t.few(names, 2)}
    return {"services": t.few(SERVICES, 2)} if t.chance(0.7) else {"labels": {"team": t.one("a", "b")}}


def scope(t: Turn) -> Json:
    return {"organization": t.organization, **selector(t)}


def daily_maintenance(t: Turn) -> Json:
    return {**scope(t), "every": ["day"], "at": t.time(0, 60)[11:16], "for": "2m", "zone": "UTC"}


def maintenance(t: Turn) -> Json:
    if t.chance(0.15):
        return daily_maintenance(t)
    return {**scope(t), "from": t.time(0, 0, 20), "for": t.duration(60, 360, least=60), **t.some(0.4, reason=t.text(), announce=t.text())}


def objective(t: Turn) -> Json:
    return {**scope(t), "name": t.one("gold", "silver", "bronze"), "target": t.one("99.999%", "99.9%"), **t.some(0.5, title=t.text(), period="28d")}


def status_page(t: Turn) -> Json:
    components = [{"name": name, **selector(t), **t.some(0.3, show_response_time=True, group="Shop")} for name in "ABC"[:t.one(1, 2, 3)]]
    return {"name": f"{t.organization}-{t.one(1, 2)}", "organization": t.organization, "components": components,
            **t.some(0.4, private=True, language="ja", title=t.text()), **t.some(0.7, email_channel="sender:email")}
