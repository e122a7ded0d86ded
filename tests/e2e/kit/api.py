# SPDX-License-Identifier: MIT
"""Paths of the API, and small steps with it."""
from typing import Any

from lab import Coordinator, equal, wait_for

V1 = "/api/v1"
MONITORS = "/api/v1/monitors"
FOLLOW = {"expect": {"follow": True}}


def open_alert(c: Coordinator, name: str) -> None:
    monitor = c.api.must("POST", f"{V1}/monitors", {"name": name, "type": "heartbeat", "target": "1d"})["id"]
    address = c.api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]
    equal(c.api.get(f"/beat/{address.partition('/beat/')[2]}/fail").status, 200, "the report of a failure")
    wait_for(lambda: [a for a in c.alerts() if a["monitor"]["name"] == name], f"the alert of {name}", 30)


def meaning(c):
    """The number of redirects and the cookies of each monitor, or the number of its first step."""
    return {m["name"]: m["steps"][0]["expect"]["follow"] if m["type"] == "journey" else (m["expect"]["follow"], m["request"]["cookies"])
            for m in c.api.items(f"{MONITORS}?effective=true")}


def add_disabled(c, **monitors):
    for name, options in monitors.items():
        c.api.must("POST", MONITORS, {"name": name, "type": "http", "target": "https://shop.example.com/", "enabled": False, **options})


def edit(c: Coordinator, name: str, **changes: object) -> None:
    path = f"/api/v1/monitors/{name}"
    c.api.must("PUT", path, {**c.api.must("GET", path), **changes})


def messages(response: Any) -> list[str]:
    """The warnings anywhere in RESPONSE."""
    if isinstance(response, list):
        return [m for item in response for m in messages(item)]
    if not isinstance(response, dict):
        return []
    return [w["message"] for w in response.get("warnings", [])] + messages([response.get("items"), response.get("objects")])
