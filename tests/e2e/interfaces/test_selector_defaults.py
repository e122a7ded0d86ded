# SPDX-License-Identifier: MIT
"""What a selector means if it omits `match` or its organization. There are no probes, so nothing is contacted."""
import json
import shlex
from typing import Any

from kit.old_state import OldState
from kit.released import NOW, Released
from lab import Coordinator, Lab, check, equal, write
from needs import needs

STAGING = {"services": ["shop"], "labels": {"env": "staging"}}
SHOPS = [{"name": name, "organization": owner, "tcp": "a.test:1", "service": service, "labels": {"env": env}} for owner, name, service, env in (
    ("default", "staging", "shop", "staging"), ("default", "production", "shop", "production"), ("default", "wiki", "wiki", "staging"),
    ("acme", "theirs", "shop", "staging"), ("acme", "crm", "crm", "production"))]
# The API's path, the list in a file, the command, and the other fields.
PERIODS: list[tuple[str, str, str, dict[str, Any]]] = [
    ("maintenances", "maintenances", "maintenance add --from 2099-01-01T00:00:00Z --for 1h", {"from": "2099-01-01T00:00:00Z", "for": "1h"}),
    ("exclusions", "exclusions", "report exclude --from 2020-01-01T00:00:00Z --for 1h --reason r", {"from": "2020-01-01T00:00:00Z", "for": "1h", "reason": "r"}),
    ("mutes", "", "mute add --for 1h", {"for": "1h"}),
]
# A selector, its options, the monitors that it selects or None if it is refused, and a word of what is said.
SELECTORS: list[tuple[dict[str, Any], str, str | None, str]] = [
    (STAGING, "--service shop --label env=staging", "staging", "match in acme"),
    ({**STAGING, "match": "any"}, "--service shop --label env=staging --match any", "production staging wiki", "match in acme"),
    ({**STAGING, "organization": "*"}, "--service shop --label env=staging --org '*'", "theirs staging", ""),
    ({**STAGING, "organization": "acme"}, "--service shop --label env=staging --org acme", "theirs", ""),
    ({"monitors": ["production"], "services": ["wiki"]}, "production --service wiki", "production wiki", ""),
    ({"monitors": ["crm"], "services": ["shop"]}, "crm --service shop", "crm theirs", "match in default"),
    ({"monitors": ["wiki"], **STAGING, "organization": "default"}, "wiki --service shop --label env=staging --org default", "production staging wiki", "--match all"),
    ({"monitors": ["wiki", "crm"]}, "wiki crm", "crm wiki", ""),
    ({"services": ["crm"]}, "--service crm", None, "--org '*'"),
]


def provider(lab: Lab) -> Coordinator:
    c: Coordinator = lab.coordinator().start()
    c.api.must("POST", "/api/v1/apply", {"monitors": SHOPS})
    return c


def covered(selector: dict[str, Any]) -> str:
    return " ".join(name.split("/")[1] for name in selector["covered"])


@needs(check=True)
def test_selector_defaults(lab: Lab) -> None:
    """A maintenance, mute or exclusion selects the same monitors by the API, a file and the command line."""
    c = provider(lab)
    for path, in_file, command, rest in PERIODS:
        for selector, options, expected, word in SELECTORS:
            for way in "API", "command", *(["file"] if in_file else []):
                if way == "API":
                    response = c.api.call("POST", f"/api/v1/{path}", selector | rest).json
                    said = json.dumps(response.get("warnings") or response.get("errors") or "").strip('"')
                else:
                    done = lab.cli(c, *shlex.split(f"{command} {options}" if way == "command" else "apply -f -"), input=json.dumps({in_file: [selector | rest]}))
                    said = "".join(line for line in (done.stdout + done.stderr).splitlines() if "warning" in line or done.returncode)
                made = c.api.items(f"/api/v1/{path}")
                equal([covered(x) for x in made], [expected] if expected else [], f"{path} of {selector} by the {way}")
                check(word in said and bool(word) == bool(said), f"{path} of {selector} by the {way} says: {said}")
                for x in made:
                    c.api.must("DELETE", f"/api/v1/{path}/{x['id']}")
    equal(covered(c.api.must("POST", "/api/v1/objectives", {"name": "shop", "target": "99%", **STAGING})), "staging", "an SLO")
    page = c.api.must("POST", "/api/v1/status-pages", {"name": "shop", "components": [{"name": "Shop", **STAGING}]})
    equal(page["components"][0]["covers"], 1, "a component")


@needs()
def test_selector_defaults_edit(lab: Lab) -> None:
    """A window that gets its first service stays in one organization, and a label then narrows it."""
    c = provider(lab)
    window = c.api.must("POST", "/api/v1/maintenances", {"monitors": ["wiki"], "for": "1h"})["id"]
    for options, expected in ("--service shop", "production staging wiki"), ("--unset monitors --label env=staging", "staging"):
        equal(lab.cli(c, "maintenance", "set", window, *options.split()).returncode, 0, options)
        equal(covered(c.api.must("GET", f"/api/v1/maintenances/{window}")), expected, options)
    c.stop()
    c.start()
    equal(c.api.must("GET", f"/api/v1/maintenances/{window}")["organization"], "default", "its owner after a restart")
    c.api.must("DELETE", f"/api/v1/maintenances/{window}")


@needs("released")
def test_selector_defaults_upgrade(lab: Lab) -> None:
    """Selectors of 0.10.0 survive every way of writing back what was read, and new ones survive a rollback."""
    old = Released()
    c = lab.coordinator(**OldState(lab, "selectors-0.10.0").conf).start(60)  # one of each kind with STAGING, beside SHOPS

    def counts() -> list[int]:
        selectors = [x for path in ("maintenances", "exclusions", "mutes", "objectives") for x in c.api.items(f"/api/v1/{path}")]
        return [x["covers"] for x in selectors + c.api.must("GET", "/api/v1/status-pages/shop")["components"]]

    equal(counts(), [4, 4, 4, 3, 3], "after the upgrade")
    window = c.api.items("/api/v1/maintenances")[0]["id"]
    for path in f"maintenances/{window}", "objectives/shop", "status-pages/shop":
        c.api.must("PUT", f"/api/v1/{path}", c.api.must("GET", f"/api/v1/{path}"))
    for programs in old, NOW:
        exported = write(lab.file("export.yml"), programs.quorate(lab, c, "export", "--all").stdout)
        for words in f"maintenance set {window} --reason r", "objective set shop --target 98%", "status-page set shop --title Shop", f"apply -f {exported}":
            done = programs.quorate(lab, c, *words.split())
            equal((done.returncode, counts()), (0, [4, 4, 4, 3, 3]), f"{words}: {done.stderr}")
    c.api.must("POST", "/api/v1/maintenances", STAGING | {"for": "1h"})
    c.stop()
    old.run(c).start()
    equal(counts(), [4, 1, 4, 4, 3, 3], "after a rollback")
