# SPDX-License-Identifier: MIT
"""The least input for each kind of object stores the same object by every way in. The API is the reference. No probe runs."""
import json
import os
import shlex
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from kit.api import V1
from kit.browser import Browser, fill, open_details, pick, press
from kit.dashboard import log_in
from kit.playbook import local
from kit.ui_editor import create_monitor, visit
from kit.ui_notifications import open_settings, save, tick
from lab import BUILD, Coordinator, Lab, check, equal
from needs import needs

# What says who made an object and when.
CIRCUMSTANCES = {"id", "revision", "source", "since", "created_at", "changed_at", "by", "warnings", "url", "token", "standing"}
RECEIVERS = ("channels", "groups", "routes", "rotas", "people")


@dataclass
class Row:
    key: str  # in a file
    body: dict[str, Any]
    words: str | None  # of the command line; None: it has no command for this kind
    form: Callable[[Browser], object] | None = None  # None: the form has no such input, or proposes a further value


def form(page: str, button: str, *steps: Callable[[Browser], None], submit: str = "Create") -> Callable[[Browser], None]:
    def use(browser: Browser) -> None:
        visit(browser, page) if page.startswith("/") else open_settings(browser, page)
        press(browser, button)
        for step in steps:
            step(browser)
        save(browser, submit)
    return use


def enter(label: str, value: str) -> Callable[[Browser], None]:
    return lambda browser: fill(browser, label, value)


def select(label: str, *names: str) -> Callable[[Browser], None]:
    return lambda browser: pick(browser, label, *names)


def monitor(kind: str, target: str, name: str = "") -> Row:
    name = name or kind
    return Row("monitors", {"name": name, kind: target}, f"monitor add {name} --{kind} '{target}'", lambda b: create_monitor(b, kind, name, target))


ROWS = [
    *(monitor(kind, target) for kind, target in (
        ("http", "https://a.test/"), ("ping", "192.0.2.1"), ("tcp", "a.test:5432"), ("tls", "a.test"), ("dns", "a.test"), ("ntp", "a.test"),
        ("grpc", "a.test:50051"), ("websocket", "wss://a.test/"), ("redirect", "http://a.test/"), ("browser", "https://a.test/"),
        ("registration", "example.com"), ("program", "check_disk"), ("heartbeat", "30 3 * * *"), ("udp", "a.test:53"))),
    monitor("http", "http://a.test/", "plain"), monitor("tcp", "a.test:25", "smtp"), monitor("registration", "example.jp", "jp"),
    Row("organizations", {"name": "acme"}, "org add acme", form("organizations", "New organization", enter("Name", "acme"))),
    Row("regions", {"name": "osaka"}, "region add osaka"),
    Row("maintenances", {"services": ["shop"], "every": ["sunday"], "at": "02:00", "for": "1h", "reason": "patches"},
        "maintenance add --service shop --every sunday --at 02:00 --for 1h --reason patches",
        form("maintenance", "Plan maintenance", enter("Reason", "patches"), select("Services", "shop"), lambda b: open_details(b, "Repeat"),
             lambda b: tick(b, "Days", "Sunday"), enter("Time of day", "02:00"))),
    Row("maintenances", {"services": ["shop"], "labels": {"env": "staging"}, "every": ["monday"], "at": "02:00", "for": "1h", "reason": "staging"},
        "maintenance add --service shop --label env=staging --every monday --at 02:00 --for 1h --reason staging"),
    Row("exclusions", {"services": ["shop"], "from": "2026-01-01T00:00:00Z", "to": "2026-01-01T01:00:00Z", "reason": "move"},
        "report exclude --service shop --from 2026-01-01T00:00:00Z --to 2026-01-01T01:00:00Z --reason move"),
    Row("objectives", {"name": "gold", "services": ["shop"], "target": "99.9%"}, "objective add gold --service shop --target 99.9%",
        form("/reports/slos", "Create an SLO", enter("Name", "gold"), enter("Target", "99.9%"), select("Services", "shop"))),
    Row("objectives", {"name": "silver", "services": ["shop"], "labels": {"env": "staging"}, "target": "99%"},
        "objective add silver --service shop --label env=staging --target 99%"),
    Row("status_pages", {"name": "public", "components": [{"name": "shop", "services": ["shop"]}]}, None),
    Row("channels", {"name": "chat", "slack": {"secret": "url"}}, "channel add chat 'slack={secret: url}'"),
    Row("channels", {"name": "hook", "webhook": {"secret": "url"}}, "channel add hook 'webhook={secret: url}'"),
    Row("channels", {"name": "pager", "pagerduty": {"secret": "pager-pagerduty"}}, "channel add pager 'pagerduty={secret: pager-pagerduty}'",
        form("channels", "New channel", enter("Type", "pagerduty"), enter("Integration key", "c" * 32), enter("Name", "pager"), submit="Save")),
    Row("groups", {"name": "team", "members": ["pager"]}, "group add team pager",
        form("routes", "New group", enter("Name", "team"), select("Members", "pager"), submit="Save")),
    Row("rotas", {"name": "duty", "members": ["pager"], "from": "2026-01-05"}, "rota add duty members=[pager] from=2026-01-05"),
    Row("routes", {"name": "night", "to": ["pager"], "every": ["day"], "at": "22:00", "for": "8h"}, "route add night to=[pager] every=[day] at=22:00 for=8h"),
]


def installation(lab: Lab, way: str) -> Coordinator:
    """It is in Tokyo, unlike the clients."""
    c: Coordinator = lab.coordinator(name=way).start()
    c.api.must("POST", f"{V1}/apply", {"organizations": [{"name": "default", "time_zone": "Asia/Tokyo"}],
                                       "monitors": [{"name": "base", "heartbeat": "30d", "service": "shop", "labels": {"env": "staging"}}]})
    c.api.must("PUT", f"{V1}/secrets/url", {"value": "https://127.0.0.1/hook"})
    c.api.must("PUT", f"{V1}/secrets/pager-pagerduty", {"value": "c" * 32})
    return c


def path_of(row: Row) -> str:
    return f"{V1}/{row.key.replace('_', '-')}"


def stored(c: Coordinator, row: Row) -> dict[str, Any]:
    items = c.api.must("GET", f"{V1}/receivers/default")[row.key] if row.key in RECEIVERS else c.api.items(path_of(row))
    key = "name" if "name" in row.body else "reason"
    found, = (item for item in items if item.get(key) == row.body[key])
    if row.key == "monitors":
        found = c.api.must("GET", f"{V1}/monitors/{found['id']}?effective=true")
        if found["state"] == "undetermined":  # there are no probes, so every pending monitor becomes that in time
            found["state"] = "pending"
    if "pagerduty" in found:  # the form names the secret itself
        found["pagerduty"] = list(found["pagerduty"])
    return {name: value for name, value in found.items() if name not in CIRCUMSTANCES}


def by_api(lab: Lab) -> Coordinator:
    c = installation(lab, "api")
    for row in ROWS:
        if row.key in RECEIVERS:
            c.api.must("PUT", f"{V1}/receivers/default", document([other for other in ROWS if other.key in RECEIVERS]))
        elif row.key == "status_pages":
            c.api.must("PUT", f"{path_of(row)}/{row.body['name']}", row.body)
        else:
            c.api.must("POST", path_of(row), row.body)
    return c


def document(rows: list[Row]) -> dict[str, list[dict[str, Any]]]:
    return {key: [row.body for row in rows if row.key == key] for key in dict.fromkeys(row.key for row in rows)}


def compare(reference: Coordinator, c: Coordinator, rows: list[Row]) -> None:
    differences = {}
    for row in rows:
        expected, found = stored(reference, row), stored(c, row)
        if names := [name for name in expected.keys() | found.keys() if expected.get(name) != found.get(name)]:
            differences[json.dumps(row.body)] = {name: (expected.get(name), found.get(name)) for name in names}
    equal(differences, {}, f"what {c.name} stores differently")


@needs(check=True)
def test_least_input(lab: Lab) -> None:
    """The command line and a file."""
    reference, commands, file = by_api(lab), installation(lab, "commands"), installation(lab, "file")
    rows = [row for row in ROWS if row.words]
    for row in rows:
        done = lab.cli(commands, "-o", "json", *shlex.split(row.words or ""))
        check(done.returncode == 0, f"{row.words}: {done.stderr}")
    compare(reference, commands, rows)
    done = lab.cli(file, "apply", "--no-wait", "-f", "-", input=json.dumps(document(ROWS)))
    check(done.returncode == 0, done.stderr)
    compare(reference, file, ROWS)


@needs(seconds=15)
def test_least_input_by_ansible(lab: Lab) -> None:
    """The modules apply and monitor."""
    reference, applied, single = by_api(lab), installation(lab, "apply"), installation(lab, "monitor")

    def access(c: Coordinator) -> dict[str, str]:
        return {"url": f"http://127.0.0.1:{c.port}", "api_key_file": os.path.join(c.dir, "admin.key")}
    rows = [row for row in ROWS if row.key == "monitors"]
    tasks = [("quorate.quorate.monitor", {**access(single), "name": row.body["name"], "type": kind, "target": target})
             for row in rows for kind, target in row.body.items() if kind != "name"]
    results = local(lab, [{"quorate.quorate.apply": {**access(applied), "objects": document(ROWS)}, "environment": {"PATH": f"{BUILD}:{lab.env['PATH']}"}},
                          *tasks])
    equal([result["msg"] for result in results if result.get("failed")], [], "failed tasks")
    compare(reference, applied, ROWS)
    compare(reference, single, rows)


@needs("browser", seconds=30)
def test_least_input_by_dashboard(lab: Lab) -> None:
    """The forms."""
    reference, c, browser = by_api(lab), installation(lab, "dashboard"), Browser(lab)
    log_in(lab, c, browser)
    rows = [row for row in ROWS if row.form]
    for row in rows:
        assert row.form
        row.form(browser)
    compare(reference, c, rows)
