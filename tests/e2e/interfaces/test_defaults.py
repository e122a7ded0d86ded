# SPDX-License-Identifier: MIT
"""Options under `defaults:` that only some types of monitors have."""
import json

import yaml

from kit.ui_editor import EXAMPLES
from lab import Lab, equal, write
from needs import needs

DEFAULTS = {"interval": "30s", "quorum": {"second_opinion": True}, "alert": {"unusual": {}, "changed": True, "differs_after": "5m"},
            "expect": {"same": {"certificate": "issuer"}}}


@needs(seconds=3)
def test_defaults_for_all_types(lab: Lab) -> None:
    """Each monitor gets the defaults that fit it, and the export changes nothing when it is applied. No probe runs, so nothing is checked."""
    c = lab.coordinator().start()
    monitors = [{"name": kind, kind: target} for kind, (target, _) in EXAMPLES.items() if kind not in ("redirect", "udp", "journey")]
    monitors += [{"name": "udp", "udp": "127.0.0.1:9", "request": {"send": "hello"}},
                 {"name": "journey", "journey": "http://127.0.0.1:9/", "steps": [{"name": "home"}]},
                 {"name": "https", "http": "https://127.0.0.1:9/"},
                 {"name": "follows", "http": "http://127.0.0.1:9/", "expect": {"follow": True}},
                 {"name": "version", "http": "https://127.0.0.1:9/", "expect": {"same": {"json": "/version"}}},
                 {"name": "single", "http": "https://127.0.0.1:9/", "expect": {"same": None}, "alert": {"unusual": None}},
                 {"name": "click", "browser": "http://127.0.0.1:9/", "steps": [{"name": "buy", "click": "#buy"}]}]

    def apply(text: str) -> None:
        done = lab.cli(c, "apply", "-f", write(lab.file("monitors.yml"), text))
        equal(done.returncode, 0, done.stdout + done.stderr)

    def having(part: str, option: str) -> set[str]:
        return {m["name"] for m in c.api.items("/api/v1/monitors") if option in m.get(part, {})}

    apply(json.dumps({"defaults": DEFAULTS, "monitors": monitors}, indent=1))
    names = {str(m["name"]) for m in monitors}
    equal(having("expect", "same"), {"tls", "https", "follows", "version"}, "the monitors that compare a value")
    equal(having("alert", "changed"), {"tls", "https", "follows", "version"}, "the monitors with alert.changed")
    equal(names - having("alert", "unusual"), {"heartbeat", "program", "registration", "single"}, "the monitors without alert.unusual")
    equal(names - having("quorum", "second_opinion"), {"heartbeat"}, "the monitors without second opinions")
    before, exported = c.api.items("/api/v1/monitors?effective=true"), lab.cli(c, "export").stdout
    equal(len(yaml.safe_load(exported)["monitors"]), len(monitors), "the exported monitors")
    apply(exported)
    equal(c.api.items("/api/v1/monitors?effective=true"), before, "the monitors after the export was applied")


@needs(seconds=3)
def test_defaults_turned_off(lab: Lab) -> None:
    """A response has null for each default of the organization that the monitor turns off. The lab checks it against openapi.json."""
    c = lab.coordinator().start()
    defaults = {"service": "shop", "labels": {"tier": "gold"}, "request": {"headers": {"X-Team": "web"}}, "alert": {"unusual": {}},
                "expect": {"body_contains": "ok", "status": [204], "same": {"certificate": "issuer"}, "response_time": {"warning": "1s"}}}
    off = {"service": None, "labels": {"tier": None}, "request": {"headers": {"X-Team": None}}, "alert": {"unusual": None},
           "expect": dict.fromkeys(defaults["expect"])}
    c.api.must("POST", "/api/v1/organizations", {"name": "acme", "defaults": defaults})
    made = c.api.must("POST", "/api/v1/monitors", {"name": "shop", "organization": "acme", "http": "https://127.0.0.1:9/", **off})
    equal((made["service"], made["labels"]["tier"]), (None, None), "options that are turned off")
    equal(c.api.must("PUT", f"/api/v1/monitors/{made['id']}", made)["revision"], made["revision"], "the revision after it was sent back")
    equal(len(c.api.items("/api/v1/monitors")), 1, "the list")
