# SPDX-License-Identifier: MIT
"""The law of `export --all`: after any accepted sequence of changes, the file applies to its own coordinator without a change, and to an
empty one with the same behavior. Whatever differs there is listed."""
import collections
import datetime
import json
import os
import random
import re

from kit.api import V1
from kit.objects import KINDS, load
from kit.ui_editor import EXAMPLES
from lab import Lab, check, choose_seed, equal
from needs import needs
from peers import Receiver

ORGANIZATIONS, NAMES, PEOPLE, REGIONS = ("default", "acme", "globex"), ("a", "b", "c", "d"), ("ann", "bob", "cy"), ("east", "west", "north")
REQUIRED = {"udp": {"request": {"send": {"secret": "payload"}}}, "journey": {"steps": [{"name": "home"}]}, "redirect": {"expect": {"final_url": "http://127.0.0.1:9/new"}}}
CHECKS = [{kind: target, **REQUIRED.get(kind, {})} for kind, (target, _) in EXAMPLES.items()] + [{"heartbeat": "1d"}] * 2 + [
    {"http": "https://127.0.0.1:9/"}, {"http": "https://127.0.0.1:9/", "expect": {"same": {"json": "/version"}}},
    {"http": "http://127.0.0.1:9/", "expect": {"follow": True}}, {"tcp": "127.0.0.1:9", "request": {"tls": True}}]
OPTIONS = [{}, {"service": "web"}, {"labels": {"env": "test"}}, {"enabled": False}, {"interval": "2m"}, {"regions": ["east"]}, {"regions": ["@near"]},
           {"quorum": {"seats": 2}}, {"alert": {"unusual": None}}, {"external_id": "x"}, {"expect": {"certificate_days": {"warning": 21, "critical": 7}}}]
DEFAULTS = [{}, {"interval": "30s", "timeout": "5s"}, {"labels": {"team": "ops"}, "service": "web"}, {"regions": ["west"]},
            {"quorum": {"second_opinion": False}, "alert": {"unusual": {}}}, {"request": {"headers": {"X-Test": "1"}, "family": "ipv4"}},
            {"expect": {"certificate_days": {"warning": 20, "critical": 5}, "follow": True}},
            {"alert": {"changed": True, "differs_after": "5m"}, "expect": {"same": {"certificate": "issuer"}}}]
GENERATED = {"id", "revision", "state", "since", "created_at", "by", "maintenance", "standing"}


def full_name(item: dict) -> str:
    return f"{item.get('organization', 'default')}/{item['name']}"


class Installation:
    def __init__(self, lab: Lab, receiver: Receiver, name: str):
        self.lab, self.c = lab, lab.coordinator(name=name).start(60)
        self.api = self.c.api
        self.api.must("PUT", f"{V1}/secrets/payload", {"value": "hello there"})
        for organization in ORGANIZATIONS:
            self.api.must("PUT", f"{V1}/secrets/{organization}%2Fhook", {"value": receiver.url})

    def run(self, *argv, **options):
        done = self.lab.cli(self.c, *argv, **options)
        equal(done.returncode, 0, f"{argv}: {done.stderr}\n{options.get('input', '')}")
        return done

    def behavior(self) -> dict:
        """Facts by (what export calls them if it cannot carry them, object). They are read without the code of export."""
        facts = {}
        for m in self.api.items(f"{V1}/monitors?effective=true"):
            name = full_name(m)
            for member, what in (("pause", "pauses"), ("source", "sources of monitors"), ("domain", "automatic failure domains")):
                facts[what, name] = m.pop(member, None)
            if m["type"] == "heartbeat":
                facts["heartbeat URLs", name] = self.api.must("GET", f"{V1}/monitors/{m['id']}/heartbeat")["address"].partition("/beat/")[2]
            facts["monitor", name] = {key: value for key, value in m.items() if key not in GENERATED}
        for rota in self.api.items(f"{V1}/rotas"):
            facts["on call", full_name(rota)] = rota["on_call"], rota.get("next")
        for listed in self.api.items(f"{V1}/status-pages"):
            page = self.api.must("GET", f"{V1}/status-pages/{listed['name']}")
            name = full_name(page)
            facts["URLs of private status pages", name] = page["url"].partition("/s/")[2] if page.get("private") else None
            facts["notices", name] = page.get("notices") or None
            facts["components", name] = [(one["name"], one["covers"]) for one in page["components"]]
        for kind in ("maintenances", "exclusions", "objectives"):
            facts[kind, ""] = sorted(json.dumps([one.get(key) for key in ("organization", "name", "reason", "covers")]) for one in self.api.items(f"{V1}/{kind}"))
        for kind, what in (("probes", "probes"), ("mutes", "mutes")):
            facts[what, ""] = len(self.api.items(f"{V1}/{kind}"))
        return facts


def changes(dice: random.Random, here: Installation) -> dict:
    """One random request of each kind, as (method, path, body) or as the words of a command. It may be refused."""
    pick, monitors = dice.choice, sorted(here.api.items(f"{V1}/monitors?effective=true"), key=full_name)
    m = pick(monitors) if monitors else {"id": "none", "organization": "default", "name": "none"}
    org, name, region, source = pick(ORGANIZATIONS), pick(NAMES), pick(REGIONS), pick([{}, {}, {"source": "git"}])
    monitor, probe = f"{V1}/monitors/{m['id']}", f"{region}-{pick('12')}"
    named = pick([{"monitors": [m["name"]]}, {"monitors": [m["name"]]}, {"services": ["web"]}, {"labels": {"env": "test"}}])
    owned = {"organization": m["organization"], **named}
    about = pick([owned, owned, {"monitors": [m["id"]]}])
    began = datetime.date.today() - datetime.timedelta(days=250)  # in the middle of a turn, so that no hand-over happens during the test

    def apply(**lists):
        return "POST", f"{V1}/apply", {**lists, **source}

    return {
        "monitor": apply(monitors=[{"name": name, "organization": org, **pick(CHECKS), **pick(OPTIONS), **pick(OPTIONS)}]),
        "parent": apply(monitors=[{"name": name, "organization": m["organization"], **pick(CHECKS), "parents": [pick([m["name"], m.get("external_id", m["name"])])]}]),
        "rename": ["monitor", "set", m["id"], "--name", name],
        "move": ["monitor", "move", m["id"], org],
        "remove": ("DELETE", monitor, None),
        "prune": ("POST", f"{V1}/apply", {"source": "git", "prune": True, "prune_max": 100, pick([k for k in KINDS if k != "monitors"] + ["monitors"]): []}),
        "pause": ["monitor", "pause", m["id"]],
        "mute": ("POST", f"{V1}/mutes", {**owned, "for": "1d"}),
        "organization": apply(organizations=[{"name": org, "defaults": {**pick(DEFAULTS), **pick(DEFAULTS)}, "time_zone": pick(["UTC", "Asia/Tokyo"])}]),
        "remove organization": ("DELETE", f"{V1}/organizations/{org}", None),
        "region": apply(regions=[{"name": region, "sets": ["near"] if region == "east" else [], **pick([{}, {}, {}, {"organization": org}])}]),
        "remove region": ("DELETE", f"{V1}/regions/{region}", None),
        "probe": ("POST", f"{V1}/probes", {"name": probe, "region": region}),
        "remove probe": ("DELETE", f"{V1}/probes/{probe}", None),
        "rota": apply(channels=[{"name": who, "organization": org, "slack": {"secret": f"{org}/hook"}} for who in PEOPLE],
                      groups=[{"name": "team", "organization": org, "members": dice.sample(PEOPLE, 2)}],
                      rotas=[{"name": "oncall", "organization": org, "members": dice.sample(PEOPLE, pick([2, 3])), "from": str(began), "turn": "100d"}],
                      routes=[{"name": "all", "organization": org, "to": [pick(["oncall", "team"])]}]),
        "override": ("POST", f"{V1}/rotas/{org}%2Foncall/exceptions", {"who": pick(PEOPLE), "for": "1d"}),
        "maintenance": apply(maintenances=[{**about, **pick([{"from": "2199-01-01T00:00:00Z"}, {"every": ["sunday"], "at": "02:00"}]), "for": "1h"}]),
        "maintenance now": ("POST", f"{V1}/maintenances", {**about, "for": "1d"}),
        "exclusion": ("POST", f"{V1}/exclusions", {**about, "from": "2020-01-01T00:00:00Z", "for": "1h", "reason": name}),
        "objective": apply(objectives=[{"name": name, **owned, "target": "99%"}]),
        "status page": apply(status_pages=[{"name": name, "organization": m["organization"], "private": pick([True, False]),
                                            "components": [{"name": "Shop", **named}]}]),
        "notice": ["status-page", "notice", name, "Slow", "We know."],
    }


WEIGHTS = {"monitor": 8, "organization": 3, "rota": 3, "region": 2, "probe": 2, "parent": 2}


def applies_unchanged(here: Installation, after: str):
    exported = here.run("export", "--all")
    done = here.lab.cli(here.c, "apply", "-f", "-", "--dry-run", input=exported.stdout)
    check(done.returncode == 0 and "0 to create, 0 to update" in done.stdout, f"the own export after {after}: {done.stdout}{done.stderr}\n{exported.stdout}")
    return exported


def moves(here: Installation, there: Installation, exported) -> None:
    there.run("apply", "-f", "-", input=exported.stdout)
    equal(there.run("export", "--all").stdout, exported.stdout, "the export of the copy")
    listed = {what: (int(count), names) for what, count, names in re.findall(r"^  (.*) \((\d+)\)(.*)$", exported.stderr, re.M)}
    before, after = here.behavior(), there.behavior()
    equal(sorted(after), sorted(before), "the objects of the copy")
    for (what, name), fact in before.items():
        count, names = listed.get(what, (0, ""))
        if count == 0 or (name not in names and count <= 10):
            equal(after[what, name], fact, f"{what} {name} of the copy, which the export does not list: {exported.stderr}")
    equal(there.c.stop(), 0, "the exit status")


@needs("slow", seconds=40)
def test_export_law(lab: Lab) -> None:
    """Random changes from a fixed seed (or SEED); the export applies without a change, and moves the installation or lists what it cannot."""
    dice, receiver, accepted = random.Random(choose_seed()), Receiver(lab), collections.Counter()
    here = Installation(lab, receiver, "first")
    least = 300 if os.environ.get("FULL") else 150
    for step in range(1, 1501):  # some seeds need more steps until each kind has been accepted
        choices = changes(dice, here)
        kind = dice.choices(list(choices), [WEIGHTS.get(kind, 1) for kind in choices])[0]
        change = choices[kind]
        if isinstance(change, list):
            done = lab.cli(here.c, *change).returncode == 0
        else:
            response = here.api.call(*change)
            check(response.status < 500, f"{change}: {response}")
            done = response.status < 300
        accepted[kind] += done
        if done or step % 50 == 0:
            exported = applies_unchanged(here, f"step {step}, {change}")
        if step % 50 == 0:
            moves(here, Installation(lab, receiver, f"copy-{step}"), exported)
            missing = [kind for kind in choices if not accepted[kind] and kind != "remove organization"]
            if step >= least and not missing:
                break
    equal(missing, [], "kinds of changes that were never accepted")


@needs(seconds=5)
def test_export_omissions(lab: Lab) -> None:
    """What the law does not reach: inline credentials, the export of one organization, and an old file with an override that was cancelled."""
    here = Installation(lab, Receiver(lab), "first")
    here.api.must("POST", f"{V1}/apply", {
        "monitors": [{"name": "shop", "organization": "acme", "http": "http://127.0.0.1:9/", "request": {"headers": {"Authorization": "Bearer hunter2"}}},
                     {"name": "job", "organization": "globex", "heartbeat": "1d"}],
        "exclusions": [{"organization": "*", "services": ["web"], "monitors": ["acme/shop", "globex/job"], "from": "2020-01-01T00:00:00Z", "for": "1h", "reason": "ours"}],
        "channels": [{"name": who, "slack": {"secret": "default/hook"}} for who in PEOPLE],
        "rotas": [{"name": "oncall", "members": ["ann"], "from": "2020-01-06"}]})
    here.api.must("POST", f"{V1}/rotas/oncall/feed")
    for monitors in (["acme/shop", "globex/job"], ["globex/job"]):
        here.api.must("POST", f"{V1}/mutes", {"monitors": monitors, "for": "1h"})
    said = here.run("export", "--all", "--org", "acme").stderr
    for line in ("inline credentials (1): [acme/shop]", "exclusions without an organization (1)", "mutes without an organization (1)", "secrets (1)"):
        check(line in said, f"{line}: {said}")
    check("globex" not in said and "calendar" not in said and "hunter2" not in said, f"nothing of other organizations, and no credential: {said}")

    here.run("rota", "take", "oncall", "bob", "--for", "1d")
    exported = here.run("export", "--all")
    check("calendar URLs of rotas (1)" in exported.stderr, exported.stderr)
    equal([one["who"] for one in load(exported.stdout)["rotas"][0]["exceptions"]], ["bob"], "the exported overrides")
    here.run("rota", "cancel", "oncall", "bob")
    here.run("apply", "-f", "-", input=exported.stdout)
    equal(here.api.items(f"{V1}/rotas")[0]["on_call"]["who"], "ann", "on call after the old file was applied")
