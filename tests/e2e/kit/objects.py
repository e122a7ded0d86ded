# SPDX-License-Identifier: MIT
"""An example of each kind of object, as files and the API take it."""
import copy
import json
import os
import re
from typing import Any

import yaml

from kit.api import V1
from lab import ROOT, Coordinator, Lab, equal, read

SCHEMA = json.loads(read(os.path.join(ROOT, "docs/quorate.schema.json")))
KINDS = [name for name, member in SCHEMA["properties"].items() if "items" in member]
# For each kind: an object that others refer to, one that nothing refers to, a change of the latter, and an invalid value.
ROWS = {
    "organizations": ({"name": "acme", "time_zone": "Asia/Tokyo", "defaults": {"interval": "5m"}, "quotas": {"monitors": 9}},
                      {"name": "spare"}, {"title": "Spare Ltd."}, {"time_zone": "Mars/Olympus"}),
    "regions": ({"name": "tokyo", "sets": ["japan"], "organization": "acme"}, {"name": "spare"}, {"title": "Spare"}, {"organization": "nobody"}),
    "monitors": ({"name": "shop", "http": "http://127.0.0.1:9/", "service": "web", "regions": ["@japan"], "enabled": False},
                 {"name": "spare", "tcp": "127.0.0.1:9", "enabled": False}, {"memo": "changed"}, {"regions": ["nowhere"]}),
    "channels": ({"name": "chat", "slack": {"secret": "acme/hook"}}, {"name": "spare-channel", "slack": {"secret": "acme/hook"}},
                 {"language": "ja"}, {"slack": {"secret": "acme/missing"}}),
    "senders": ({"name": "email", "server": "mail.invalid", "from": "quorate@example.com"},
                {"name": "twilio", "account": "AC" + 32 * "0", "token": {"secret": "acme/hook"}, "from": "+815012345678"},
                {"from": "+815087654321"}, {"token": {"secret": "acme/missing"}}),
    "people": ({"name": "yuki", "email": "yuki@example.com"}, {"name": "spare-person", "email": "spare@example.com"},
               {"title": "Spare"}, {"channels": ["nobody"]}),
    "groups": ({"name": "team", "members": ["chat"]}, {"name": "spare-group", "members": ["chat"]}, {"members": ["team"]}, {"members": ["nobody"]}),
    "routes": ({"name": "web", "services": ["web"], "to": ["oncall"]}, {"name": "spare", "to": ["team"]}, {"after": "5m"}, {"to": ["nobody"]}),
    "rotas": ({"name": "oncall", "members": ["chat", "team"], "from": "2020-01-06",
               "exceptions": [{"who": "team", "from": "2020-02-01T00:00:00Z", "to": "2020-02-02T00:00:00Z"}]},
              {"name": "spare-rota", "members": ["chat"], "from": "2020-01-06"}, {"turn": "2d"}, {"members": ["nobody"]}),
    "maintenances": ({"monitors": ["shop"], "from": "2199-01-01T00:00:00Z", "for": "2h", "reason": "move"},
                     {"services": ["web"], "every": ["sunday"], "at": "02:00", "for": "1h", "reason": "spare"}, {"for": "3h"}, {"zone": "Mars/Olympus"}),
    "exclusions": ({"monitors": ["shop"], "from": "2020-01-01T00:00:00Z", "for": "1h", "reason": "their DNS"},
                   {"services": ["web"], "from": "2020-03-01T00:00:00Z", "for": "1h", "reason": "spare"}, {"for": "2h"}, {"monitors": ["nothing"]}),
    "objectives": ({"name": "shop", "monitors": ["shop"], "target": "99.9%"}, {"name": "spare", "services": ["web"], "target": "99%"},
                   {"period": "30d"}, {"target": "199%"}),
    "status_pages": ({"name": "acme", "components": [{"name": "Shop", "monitors": ["shop"]}]},
                     {"name": "spare", "components": [{"name": "Web", "services": ["web"]}]}, {"private": True},
                     {"components": [{"name": "Web", "monitors": ["nothing"]}]}),
}
ORGANIZATIONS = ("default", "acme")
Json = dict[str, Any]


def whole_file() -> dict:
    equal(sorted(ROWS), sorted(KINDS), "each kind has a row in this test")
    return {"organization": "acme", **{kind: copy.deepcopy(list(ROWS[kind][:2])) for kind in KINDS}}


class CoreLoader(yaml.SafeLoader):
    """As quorate and editors read YAML 1.2: dates, times, `on` and `no` are texts."""
    yaml_implicit_resolvers = {first: [(tag, pattern) for tag, pattern in resolvers if tag.endswith((":null", ":merge"))]
                               for first, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items()}


for tag, pattern in (("bool", "true|false"), ("int", r"-?\d+"), ("float", r"-?\d+(\.\d+)?(e\d+)?")):
    CoreLoader.add_implicit_resolver(f"tag:yaml.org,2002:{tag}", re.compile(f"^({pattern})$"), None)


def load(text: str):
    return yaml.load(text, CoreLoader)


def receivers(organization: str) -> Json:
    prefix = "" if organization == "default" else f"{organization}/"
    return {
        "senders": [{"name": "email", "server": "mail.example.test:25", "from": "quorate@example.test"}],
        "people": [{"name": f"{organization}-anna", "title": "Anna Weber", "email": "anna@example.test"}],
        "channels": [{"name": "mail", "email": [{"secret": f"{prefix}to"}]}, {"name": "chat", "slack": {"secret": f"{prefix}hook"}}],
        "groups": [{"name": "team", "members": ["chat"]}, {"name": "everybody", "members": ["team"]}, {"name": "other", "members": ["mail"]}],
        "rotas": [{"name": "weekly", "members": ["chat"], "from": "2026-01-05"}], "routes": []}


def populate(lab: Lab, c: Coordinator) -> None:
    """Two organizations with something of each kind. In both, `shop` depends on `router`, and `cart` on `shop`."""
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME Ltd."})
    must("POST", f"{V1}/regions", {"name": "tokyo", "title": "Tokyo, Japan", "sets": ["asia"]})
    must("POST", f"{V1}/regions", {"name": "office", "organization": "acme", "sets": ["inside"]})
    for organization, prefix in zip(ORGANIZATIONS, ("", "acme%2F")):
        must("PUT", f"{V1}/secrets/{prefix}to", {"value": "ops@example.test"})
        must("PUT", f"{V1}/secrets/{prefix}hook", {"value": "https://chat.example.test/hook"})
        must("PUT", f"{V1}/receivers/{organization}", receivers(organization))
        for name, parents in (("router", []), ("shop", ["router"]), ("cart", ["shop"]), (f"{organization}-db", [])):
            lab.monitor(c, name, "tcp", "127.0.0.1:9", organization=organization, parents=parents, service=f"{organization}-web",
                        labels={"owner": organization})
