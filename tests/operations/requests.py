# SPDX-License-Identifier: MIT
"""A step for each operation of the API. Most are derived from openapi.json; those whose arguments depend on each other have a function."""
import base64
import contextlib
import dataclasses
import hmac
import re
import urllib.parse
from collections.abc import Callable

from . import arguments, monitors, receivers
from .routes import ACTORS, ROLES, ROUTES, Route
from .turn import Missing, Turn
from .world import INBOXES, URL, Json, inbox_url

Generator = Callable[[Turn, str], None]
SPECIAL: dict[str, Generator] = {}


def listed_values(schema: Json) -> list[str]:
    return ["true", "false"] if schema["type"] == "boolean" else list(schema.get("enum", []))


def path_parameters(route: Route) -> list[str]:
    return re.findall(r"{(\w+)}", route.path)


def missing_generators(route: Route) -> list[str]:
    missing = [name for name, schema in route.query.items() if name not in (*arguments.QUERY, "cursor") and not listed_values(schema)]
    if route.name not in SPECIAL:
        missing += [name for name in path_parameters(route) if name not in arguments.PATH]
        missing += [route.body] if route.body and route.body not in arguments.BODY else []
    return missing


def draw_query(t: Turn, route: Route) -> Json:
    names = [name for name in route.query if name != "cursor" and t.chance(min(0.4, 1.2 / len(route.query)))]
    return {name: t.one(*listed_values(route.query[name]) or [str(arguments.QUERY[name](t))]) for name in names}


def send(t: Turn, operation: str, body: Json | str | None = None, /, **path: str) -> None:
    """Draws the arguments that are not given."""
    route = ROUTES[operation]
    path = {name: path.get(name) or arguments.PATH[name](t) for name in path_parameters(route)}
    if body is None and route.body:
        body = arguments.BODY[route.body](t)
    query = draw_query(t, route)
    headers = {"Accept-Language": t.one("en", "en", "ja"), "Accept": "*/*" if route.path.startswith("/api/") else "text/html"}
    exchange = t.request(operation, body, query, headers, **path)
    if "cursor" in route.query and exchange.ok and exchange.json.get("next_cursor"):
        t.request(operation, None, {**query, "cursor": exchange.json["next_cursor"]}, **path)


def perform(t: Turn, operation: str) -> None:
    SPECIAL.get(operation, send)(t, operation)


def generates(*operations: str) -> Callable[[Generator], Generator]:
    def register(generator: Generator) -> Generator:
        SPECIAL.update(dict.fromkeys(operations, generator))
        return generator
    return register


# ---- monitors and alerts

@generates("replaceMonitor", "dryRunMonitor", "rehearseMonitor", "tryMonitorChange")
def change_monitor(t: Turn, operation: str) -> None:
    old = t.monitor()
    send(t, operation, monitors.changed_monitor(t, old), monitor=old["id"])


@generates("resumeMonitor")
def resume_monitor(t: Turn, operation: str) -> None:
    paused = [monitor for monitor in t.own("listMonitors") if monitor["state"] == "paused"]
    send(t, operation, monitor=t.pick(paused or [t.monitor()])["id"])


@generates("getHeartbeat", "renewHeartbeatAddress")
def use_job(t: Turn, operation: str) -> None:
    send(t, operation, monitor=t.pick(t.own("listMonitors"), "job_fails", lambda monitor: monitor["type"] == "heartbeat")["id"])


@generates("getAlertPicture")
def get_picture(t: Turn, operation: str) -> None:
    alerts = t.fetch("listAlerts", None, {"kind": "down", "limit": 10})["items"]
    send(t, operation, alert=t.pick(alerts, "page_fails", lambda alert: alert.get("picture") and alert["organization"] == t.organization)["id"])


@generates("acknowledgeByLink")
def acknowledge_by_link(t: Turn, operation: str) -> None:
    send(t, operation, t.one("confirm=yes", "confirm=causes"))


def search_links(t: Turn, pattern: str, remedy: str) -> tuple[str, str]:
    """A recent link whose page has PATTERN, and a match."""
    for link in reversed(list(t.stage.memory.secrets["link"])):
        if matches := re.findall(pattern, t.waiting().visit(f"/ack/{link}").text):
            return link, t.one(*matches)
    raise Missing(remedy)


@generates("acknowledgeOneByLink")
def acknowledge_one_by_link(t: Turn, operation: str) -> None:
    link, case = search_links(t, r"\b[0-9A-Z]{3}-[0-9A-Z]{3}\b", "job_fails")
    send(t, operation, "confirm=yes", link=link, case=case)


@generates("showAcknowledgementPicture")
def show_picture_by_link(t: Turn, operation: str) -> None:
    link, alert = search_links(t, r"/([\w-]+)/picture", "page_fails")
    send(t, operation, link=link, alert=alert)


@generates("answerCall")
def answer_call(t: Turn, operation: str) -> None:
    call = t.recall("call", "job_fails")
    forms = [{"CallStatus": "in-progress"}] + [{"CallStatus": "in-progress", "Digits": digit} for digit in t.one("", "1", "2", "99", "5")]
    for form in t.one(forms, forms + [{"CallStatus": "completed"}], [{"CallStatus": "no-answer"}]):
        signed = f"{URL}/api/v1/calls/{call}" + "".join(name + form[name] for name in sorted(form))
        signature = base64.b64encode(hmac.digest(receivers.SECRETS["token"].encode(), signed.encode(), "sha1")).decode()
        t.request(operation, urllib.parse.urlencode(form), None, {"X-Twilio-Signature": signature}, call=call)


# ---- status pages

@generates("setStatusPage")
def set_status_page(t: Turn, operation: str) -> None:
    page = monitors.status_page(t)
    send(t, operation, page, page=page["name"])


@generates("moveStatusPage")
def move_status_page(t: Turn, operation: str) -> None:
    send(t, operation, page=t.pick(t.own("listStatusPages"), "setStatusPage", lambda page: page.get("private"))["name"])


@generates("showStatusPreview")
def show_preview(t: Turn, operation: str) -> None:
    author = t if ROUTES[operation].permits(t.actor) else t.as_owner()
    send(author.waiting(), "createStatusPreview")
    send(t, operation, preview=t.recall("createStatusPreview"))


@generates("writeNotice")
def write_notice(t: Turn, operation: str) -> None:
    page = t.page()
    subject = {"notice": t.pick(page["notices"])["id"]} if page.get("notices") and t.chance(0.5) else {"title": t.text()}
    send(t, operation, {**subject, **arguments.notice(t)}, page=page["name"])


@generates("editNotice", "deleteNotice")
def change_notice(t: Turn, operation: str) -> None:
    page = t.pick(t.own("listStatusPages"), "writeNotice", lambda page: page.get("notices"))
    body = {"update": 1, **arguments.notice(t)} if operation == "editNotice" else None
    send(t, operation, body, page=page["name"], notice=t.pick(page["notices"])["id"])


@generates("subscribe")
def subscribe(t: Turn, operation: str) -> None:
    send(t, operation, f"email=visitor{t.r.randrange(50)}%40shop.test")
    t.stage.pause(1000)
    if t.chance(0.7):
        send(t, "confirmSubscription")


@generates("deleteSubscriber")
def delete_subscriber(t: Turn, operation: str) -> None:
    """Without subscribers, the request has another id, like that of one who has just left."""
    page = t.page()
    subscribers = t.fetch("listSubscribers", page=page["name"])["items"]
    send(t, operation, page=page["name"], subscriber=t.pick(subscribers or [page])["id"])


# ---- other objects

@generates("setObjective")
def set_objective(t: Turn, operation: str) -> None:
    objective = monitors.objective(t)
    send(t, operation, objective, objective=f"{t.organization}/{objective['name']}")


@generates("setSecret")
def set_secret(t: Turn, operation: str) -> None:
    name = t.one(*receivers.SECRETS, *arguments.SPARE)
    value = inbox_url(t.r.randrange(INBOXES)) + "/other" if name.startswith("inbox") else receivers.SECRETS.get(name, t.text())
    send(t, operation, {"value": value}, secret=f"{t.organization}/{name}")


@generates("deleteSecret")
def delete_secret(t: Turn, operation: str) -> None:
    """A secret that channels may need is created again."""
    secret = arguments.PATH["secret"](t)
    send(t, operation, secret=secret)
    if value := receivers.SECRETS.get(secret.rpartition("/")[2]):
        t.stage.pause(0)
        t.fetch("setSecret", {"value": value}, secret=secret)


@generates("cancelTakeOver")
def cancel_take_over(t: Turn, operation: str) -> None:
    send(t, operation, exception=t.pick(arguments.rota(t).get("exceptions", []), "takeOverRota")["id"])


@generates("createOrganization")
def create_organization(t: Turn, operation: str) -> None:
    send(t, operation, {**arguments.organization(t), "name": t.one(*arguments.SPARE)})


@generates("deleteOrganization")
def delete_organization(t: Turn, operation: str) -> None:
    organizations = t.fetch("listOrganizations", None, t.some(0.4, removed="true"))["items"]
    send(t, operation, organization=t.pick(organizations, "createOrganization", lambda o: o["name"] != "default")["name"])


@generates("joinProbe", "leaveProbe")
def use_enrolment_key(t: Turn, operation: str) -> None:
    if t.chance(0.3):
        send(t.as_owner(), "deleteEnrolmentKey")
        send(t.as_owner(), "createEnrolmentKey")
    name, secret = t.recall("createEnrolmentKey").split()
    probe = f"{name}-{t.one(1, 2)}"
    body = {"probe": probe, "secret": secret, "token": "qpt_" + probe.encode().hex().ljust(44, "0")}
    if operation == "leaveProbe" and t.chance(0.7):
        send(t.waiting(), "joinProbe", body)
    send(t, operation, body)


@generates("drainCoordinator")
def drain_coordinator(t: Turn, operation: str) -> None:
    """A drain closes the connections of other requests, as a restart does."""
    t.key()
    with t.stage.disruption() if t.stage.world.has_standby else contextlib.nullcontext():
        send(t.waiting(), operation)


# ---- keys and sessions

@generates("setKeyRole")
def set_key_role(t: Turn, operation: str) -> None:
    """The keys of the actors keep their roles."""
    key = t.pick(t.own("listKeys"), "createKey", lambda key: key["name"].startswith(("robot", "guest")))
    send(t, operation, {"role": t.one(*ROLES[:4])}, key=key["id"])


@generates("logIn")
def log_in(t: Turn, operation: str) -> None:
    secret = {"key": dataclasses.replace(t, actor=t.one(*ACTORS)).key()} if t.chance(0.7) else {"link": t.recall("createLink")}
    send(t, operation, {**secret, **t.some(0.5, stay=True)})


@generates("logOut")
def log_out(t: Turn, operation: str) -> None:
    if not t.stage.memory.cookies:
        raise Missing("logIn")
    t.request(operation, None, None, {"Cookie": t.one(*t.stage.memory.cookies.values())})


@generates("endSession")
def end_session(t: Turn, operation: str) -> None:
    t.fetch("logIn", {"key": t.key()})
    send(t, operation, session=arguments.visible_id("listSessions", "logIn")(t))
