# SPDX-License-Identifier: MIT
"""What the API says before a change of receivers, the next runs of schedules, and the keys of people."""
import copy
import datetime
from typing import Any
from zoneinfo import ZoneInfo

from kit.api import V1
from lab import Lab, check, equal, free_port
from needs import needs

OWN = f"{V1}/receivers/default"


@needs(seconds=3)
def test_consequences(lab: Lab) -> None:
    """Each kind of consequence is named for the change that has it, and for no other."""
    c = lab.coordinator().start()
    must = c.api.must
    must("PUT", f"{V1}/secrets/hook", {"value": lab.secret("https://192.0.2.1/hook/invented")})
    for name, service in (("shop", "web"), ("blog", "web"), ("db", "data")):
        must("POST", f"{V1}/monitors", {"name": name, "tcp": f"127.0.0.1:{free_port()}", "service": service})
    first = datetime.datetime.now(datetime.timezone.utc).date() - datetime.timedelta(days=3)
    day = lambda n: f"{first + datetime.timedelta(days=n)} 09:00 UTC"
    weekly = {"name": "weekly", "title": "Weekly", "members": ["anna", "ken"], "from": str(first)}
    route = {"name": "all", "title": "Page on-call", "to": ["weekly", "slack"]}
    stored: dict[str, Any] = {
        "senders": [{"name": "email", "from": "quorate@example.com", "server": "mail.example.com"}],
        "people": [{"name": name.lower(), "title": name, "email": f"{name.lower()}@example.com"} for name in ("Anna", "Ken")],
        "channels": [{"name": "slack", "title": "Slack", "slack": {"secret": "hook"}}], "groups": [], "rotas": [weekly], "routes": []}

    def said(**changes: Any) -> list[str]:
        return [x["words"] for x in must("POST", f"{OWN}/consequences", {**copy.deepcopy(stored), **changes})["items"]]

    equal(said(), [], "the consequences of the first document")
    must("PUT", OWN, stored)
    status = must("GET", f"{OWN}/status")
    equal((status["has_routes"], status["unused"], [r["channel"] for r in status["receivers"]]),
          (False, ["weekly"], ["default/anna.email", "default/ken.email", "default/slack"]), "the status without a route")
    equal(said(routes=[{**route, "to": ["weekly"]}]), ["Slack gets no more alerts."], "the first route")
    stored["routes"] = [route]
    revision = must("PUT", OWN, stored)["revision"]
    equal(must("GET", f"{OWN}/status")["unused"], [], "what no route leads to")

    table: list[tuple[dict[str, Any], list[str]]] = [
        ({}, []),
        ({"routes": [{**route, "wake_after": "5m", "then": [{"after": "10m", "to": ["ken"]}]}]}, []),
        ({"routes": [{**route, "services": ["data"]}]}, ["2 monitors will notify nobody, such as shop."]),
        ({"routes": [{**route, "services": ["web"]}]}, ["1 monitor will notify nobody: db."]),
        ({"routes": [{**route, "every": ["monday"], "at": "09:00", "for": "8h"}]}, ["At certain times, 3 monitors will notify nobody, such as shop."]),
        ({"routes": [{**route, "to": ["anna", "slack"]}]}, ["Ken gets no more alerts.", "No route uses the schedule “Weekly” any more."]),
        ({"routes": []}, [*(f"{who} gets all alerts, because no route is left." for who in ("Anna", "Ken", "Slack")),
                          "No route uses the schedule “Weekly” any more."]),
        ({"rotas": [{**weekly, "turn": "14d"}]}, [f"Anna stays on call in “Weekly” until {day(14)}, instead of {day(7)}."]),
        ({"rotas": [{**weekly, "members": ["ken", "anna"]}]}, [f"Anna stays on call in “Weekly” until {day(14)}, instead of {day(7)}."]),
        ({"rotas": [{**weekly, "turn": "5d"}]}, [f"Anna is on call in “Weekly” only until {day(5)}."]),
        ({"rotas": [{**weekly, "turn": "2d", "at": "00:00"}]}, ["Ken is on call in “Weekly” from now on, instead of Anna."]),
        ({"people": stored["people"][:1], "rotas": [{**weekly, "members": ["anna"]}]},
         ["Ken is also removed from “Weekly”.", "Anna stays on call in “Weekly”, and nobody takes over."]),
        ({"channels": [], "routes": [{**route, "to": ["weekly"]}]}, ["Slack is also removed from “Page on-call”."]),
    ]
    for changes, wanted in table:
        equal(said(**changes), wanted, f"the consequences of {changes}")
    for zone, wanted in (("UTC", []), ("Asia/Tokyo", [f"Anna is on call in “Weekly” only until {day(7).replace('UTC', 'JST')}."])):
        equal([x["words"] for x in must("POST", f"{OWN}/consequences?time_zone={zone}", stored)["items"]], wanted, f"the consequences of {zone}")
    equal(c.api.call("POST", f"{OWN}/consequences?time_zone=Mars/Base", stored).status, 422, "the status for an unknown time zone")
    equal(must("GET", OWN)["revision"], revision, "the revision after the dry runs")

    must("POST", f"{V1}/rotas/weekly/exceptions", {"who": "ken", "from": f"{first + datetime.timedelta(days=30)}T09:00:00Z", "for": "1d"})
    check(f"The override by Ken until {day(31)} is cancelled." in said(rotas=[], routes=[{**route, "to": ["slack"]}]), "a lost override is named")
    japanese = c.api.call("POST", f"{OWN}/consequences", {**stored, "routes": [{**route, "to": ["weekly"]}]}, headers={"Accept-Language": "ja"})
    equal([x["words"] for x in japanese.json["items"]], ["Slack にはアラートが届かなくなります。"], "the Japanese")
    equal(c.api.call("POST", f"{OWN}/consequences", {**stored, "channels": []}).status, 422, "a document that would be refused")


@needs(seconds=3)
def test_next_run(lab: Lab) -> None:
    """A schedule runs in its own zone, or else in that of its organization."""
    c = lab.coordinator().start()
    c.api.must("PUT", f"{V1}/organizations/default", {"time_zone": "Asia/Tokyo"})
    for body, zone, wanted in (({"schedule": "0 3 * * 1"}, "UTC", "Mon 03:00"),
                               ({"schedule": "0 3 * * 1", "organization": "default"}, "Asia/Tokyo", "Mon 03:00"),
                               ({"schedule": "Fri 04:30", "organization": "default", "zone": "Europe/Berlin"}, "Europe/Berlin", "Fri 04:30"),
                               ({"schedule": "Fri 04:30 Europe/Berlin", "organization": "default"}, "Europe/Berlin", "Fri 04:30"),
                               ({"every": ["sunday"], "at": "18:00", "for": "2h", "organization": "default"}, "Asia/Tokyo", "Sun 18:00")):
        run = c.api.must("POST", f"{V1}/next-run", body)
        at = datetime.datetime.fromisoformat(run["at"].replace("Z", "+00:00")).astimezone(ZoneInfo(zone))
        equal((run["zone"], at.strftime("%a %H:%M")), (zone, wanted), f"the next run of {body}")
    for bad in ({}, {"schedule": "61 * * * *"}, {"every": ["someday"], "at": "18:00", "for": "1h"}, {"schedule": "@daily", "zone": "Mars/Base"}):
        equal(c.api.call("POST", f"{V1}/next-run", bad).status, 422, f"the status for {bad}")


@needs(seconds=3)
def test_key_roles(lab: Lab) -> None:
    """A changed role applies at once, and gives nothing that the caller could not give. Keys say who holds them."""
    c = lab.coordinator().start()
    must = c.api.must
    must("PUT", f"{V1}/organizations/acme", {})
    must("PUT", OWN, {"senders": [{"name": "email", "from": "quorate@example.com", "server": "mail.example.com"}],
                      "people": [{"name": "anna", "title": "Anna Weber", "email": "anna@example.com"}]})
    for body in ({"name": "A. Weber", "owner": "anna"}, {"name": "Lobby", "wall": True}):
        url = must("POST", f"{V1}/invitations", body)["url"]
        must("POST", f"{V1}/invitation/accept", {"secret": url.partition("=")[2]}, key=None)
    soon = (datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)).strftime("%Y-%m-%dT%H:%M:%SZ")
    secrets = {body["name"]: lab.secret(must("POST", f"{V1}/keys", body)["secret"]) for body in (
        {"name": "robot", "owner": "anna"}, {"name": "temp", "role": "admin", "expires_at": soon}, {"name": "acme", "role": "admin", "organization": "acme"})}
    keys = {k["name"]: k for k in c.api.items(f"{V1}/keys")}
    equal([(keys[name]["holder"], keys[name].get("person")) for name in ("A. Weber", "Lobby", "robot")],
          [("person", "default/anna"), ("screen", None), ("program", None)], "the holders")

    def change(name: str, role: str, **caller: str) -> int:
        return int(c.api.call("PUT", f"{V1}/keys/{keys[name]['id']}/role", {"role": role}, **caller).status)

    equal([change("first admin", "viewer"), change("Lobby", "editor"), change("acme", "operator"), change("robot", "admin", key=secrets["temp"]),
           change("robot", "admin", key=secrets["acme"]), change("robot", "admin", key=secrets["robot"]), change("robot", "king")],
          [422, 422, 422, 422, 404, 403, 422], "the refusals")
    for role, status in (("admin", 200), ("editor", 403)):
        equal((change("robot", role), c.api.call("GET", f"{V1}/keys", key=secrets["robot"]).status), (200, status), f"the rights as {role}")
