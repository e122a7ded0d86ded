# SPDX-License-Identifier: MIT
"""The laws about the coordinator's state. client.py judges each response, and logs.py the output of each program."""
import datetime
import json
from typing import Any

from .turn import Turn
from .world import Finding, Json

SETTLE_MS = 9000  # more than any delay of the store
CLOSING_S = 30  # for the alerts of a monitor that was removed


def read(t: Turn, operation: str, query: Json | None = None, /, **path: str) -> Any:
    exchange = t.request(operation, None, query, **path)
    if not exchange.ok:
        raise Finding(f"status {exchange.status} for {operation} in an audit", f"{exchange}\n{exchange.text}")
    return exchange.json


def seconds(text: str | None) -> float:
    return datetime.datetime.fromisoformat(text).timestamp() if text else 0


def open_links(t: Turn) -> None:
    links = t.stage.memory.links
    for path in [path for path, is_opened in links.items() if not is_opened]:
        links[path] = True
        t.waiting().visit(path)


def orphans(t: Turn) -> list[Json]:
    """The open alerts without a monitor. The overview has those in memory, and the list those in the store."""
    overview = read(t, "getOverview")
    known = {None, *(monitor["id"] for monitor in overview["monitors"])}
    stored = read(t, "listAlerts", {"state": "open", "limit": 500})["items"]
    return ([alert for alert in overview["alerts"] if alert["monitor"] not in known] +
            [alert for alert in stored if alert["monitor"] and alert["monitor"]["id"] not in known])


def judge_orphans(t: Turn) -> None:
    deadline = t.stage.world.now() + CLOSING_S
    while found := orphans(t):
        if t.stage.world.now() > deadline:
            raise Finding("an alert outlives its monitor", json.dumps(found[0]))
        t.stage.pause(SETTLE_MS)


def lasting(value: Any, now: float) -> Any:
    """VALUE without the maintenances and overrides that have ended by NOW, which an export omits."""
    if isinstance(value, dict):
        return {name: item if name == "exclusions" else lasting(item, now) for name, item in value.items()}
    if isinstance(value, list):
        return [lasting(item, now) for item in value if not (isinstance(item, dict) and {"from", "to"} <= set(item) and seconds(item["to"]) <= now)]
    return value


def compare_exports(before: Json, after: Json, now: float) -> None:
    old, new = ({f"{kind}: {json.dumps(item, sort_keys=True)}" for kind, items in lasting(export, now).items() for item in items}
                for export in (before, after))
    if old != new:
        raise Finding("a restart changes the export", "\n".join([*(f"- {line}" for line in old - new), *(f"+ {line}" for line in new - old)]))


def open_alerts(t: Turn) -> dict[str, str]:
    return {alert["id"]: alert["state"] for alert in read(t, "getOverview")["alerts"]}


def compare_alerts(t: Turn, before: dict[str, str], after: dict[str, str], since: float) -> None:
    """Checks go on meanwhile, so a difference is accepted if the alert dates that very change after SINCE."""
    t.stage.pause(SETTLE_MS)
    for id in sorted(id for id in {*before, *after} if before.get(id) != after.get(id)):
        alert = read(t, "getAlert", alert=id)
        dates = ["opened_at"] if id not in before else ["closed_at"] if id not in after else ["acknowledged_at", "reopened_at", "changed_at"]
        if all(seconds(alert.get(date)) < since - 0.001 for date in dates):
            raise Finding("a restart changes the open alerts", f"{before.get(id)} before, {after.get(id)} after: {json.dumps(alert)}")


def audit(t: Turn) -> None:
    stage = t.stage
    stage.restore_store()
    stage.client.wait_for_all()
    stage.pause(SETTLE_MS)
    open_links(t)
    judge_orphans(t)
    export, since, alerts = read(t, "exportObjects"), stage.world.now(), open_alerts(t)
    stage.restart(kill=False, downtime_s=0)
    loaded = open_alerts(t)
    compare_exports(export, read(t, "exportObjects"), stage.world.now())
    compare_alerts(t, alerts, loaded, since)
