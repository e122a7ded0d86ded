# SPDX-License-Identifier: MIT
"""What a selector selects in each kind of object, and what commands and diffs say about it."""
import json
import os
import runpy

from kit.api import V1
from lab import ROOT, check, equal, write
from needs import needs

MIXED = "'match: all'"
DAILY = {"every": ["day"], "at": "02:00", "for": "1h"}
PAST = {"from": "2020-01-01T00:00:00Z", "for": "1h", "reason": "power"}
MONITORS = [{"name": name, "organization": org, "service": service, "labels": {"env": env}, "heartbeat": "1d"} for name, org, service, env in (
    ("production", "default", "shop", "production"), ("staging", "default", "shop", "staging"), ("wiki", "default", "wiki", "staging"),
    ("own", "default", "db", "production"), ("orders", "acme", "db", "production"))]


class Site:
    def __init__(self, lab):
        self.lab, self.c = lab, lab.coordinator().start()

    def run(self, *argv):
        done = self.lab.cli(self.c, *argv)
        equal(done.returncode, 0, f"{argv}: {done.stderr}")
        return done.stdout + done.stderr

    def apply(self, *argv, **file):
        return self.run("apply", "-f", write(self.lab.file("file.json"), json.dumps(file)), *argv)


@needs("slow")
def test_selectors(lab):
    """Each kind combines criteria in the same way, warns of a union of all three, and names the monitors that it silences."""
    site = Site(lab)
    site.apply(monitors=MONITORS)
    commands = ("maintenance start --for 1h", "mute add --for 1h", "report exclude --from 2020-01-01T00:00:00Z --for 1h --reason power",
                "objective add slo{} --target 99%")
    rows = (("--service shop", "production staging", False),
            ("--service shop --label env=staging", "staging", False),
            ("--service shop --label env=staging --match any", "production staging wiki", False),
            ("--service shop --label env=staging --match all", "staging", False),
            ("wiki --service shop", "production staging wiki", False),
            ("wiki staging --service shop --match all", "staging", False),
            ("own --service shop --label env=staging", "own production staging wiki", True))
    for command in commands:
        for i, (selector, names, warns) in enumerate(rows):
            line, covered = f"{command.format(i)} {selector}", [f"default/{name}" for name in names.split()]
            done = lab.cli(site.c, "-o", "json", *line.split())
            equal((json.loads(done.stdout)["covered"], MIXED in done.stderr), (covered, warns and "objective" not in line), line)
            check("objective" in line or f"monitors: {', '.join(covered)}; organization: default" in done.stderr, f"{line}: {done.stderr}")
    check("monitors: acme/orders, default/own; organizations: acme, default" in site.run(*"mute add --service db --org * --for 1h".split()), "two organizations")

    union = site.c.api.items(f"{V1}/maintenances")[2]["id"]
    said = site.run("maintenance", "set", union, "--match", "all")
    check("monitors: default/staging;" in said and MIXED not in said, said)
    check("service shop with label env=staging" in site.run("maintenance", "list"), "the list shows how criteria are combined")

    mixed = {"services": ["shop"], "labels": {"env": "staging"}}
    site.apply(status_pages=[{"name": "page", "components": [{"name": "Any", **mixed, "match": "any"}, {"name": "All", **mixed}]}])
    equal([one["covers"] for one in site.c.api.must("GET", f"{V1}/status-pages/page")["components"]], [3, 1], "components")
    for kind, more in (("maintenances", DAILY), ("exclusions", PAST), ("objectives", {"name": "file", "target": "99%"})):
        site.apply(**{kind: [{**mixed, **more, "match": "any"}]})
        said = site.apply(**{kind: [{**mixed, **more}]})
        check("0 created, 1 updated" in said and MIXED not in said, f"the default changes the stored object of {kind}: {said}")

    # The removal of a named monitor must not widen the selection.
    one = site.c.api.must("POST", f"{V1}/maintenances", {"monitors": ["staging"], "services": ["shop"], "match": "all", "for": "1h"})
    for i in (4, 5):
        site.run("objective", "remove", f"slo{i}")
    site.run("monitor", "remove", "staging")
    equal([(m["covers"], len(m["monitors"])) for m in site.c.api.items(f"{V1}/maintenances") if m["id"] == one["id"]], [(0, 1)], "without its monitor")

    many = [{"name": f"m{i:02}", "service": "many", "heartbeat": "1d"} for i in reversed(range(12))]
    said = site.apply("--dry-run", monitors=many, maintenances=[{"services": ["many"], **DAILY}])
    check(f"monitors: {', '.join(f'default/m{i:02}' for i in range(10))} and 2 more; organization: default" in said, said)

    plan = site.c.api.must("POST", f"{V1}/apply", {"dry_run": True, "monitors": many, "maintenances": [{"services": ["many"], **DAILY}]})
    diff = runpy.run_path(os.path.join(ROOT, "ansible/plugins/module_utils/plan.py"))["diff_of"](plan["objects"])["prepared"]
    changes = [line for line in said.splitlines() if not line.startswith("quorate: warning: ")]
    equal(diff.splitlines()[1:], changes[-3:-1], "Ansible's diff says the same")


@needs()
def test_selectors_in_files(lab):
    """A file silences other organizations only if it says so, and its diff describes windows and routes."""
    site = Site(lab)
    site.c.api.must("PUT", f"{V1}/secrets/hook", {"value": lab.secret("http://127.0.0.1:9/hook-of-the-test")})
    said = site.apply("--dry-run", monitors=MONITORS, maintenances=[{"monitors": ["own"], **DAILY}, {"services": ["wiki"], **DAILY, "zone": "Asia/Tokyo"}],
                      channels=[{"name": "hook", "webhook": {"secret": "hook"}}], routes=[{"name": "typo", "services": ["shop", "shpo"], "to": ["hook"]}])
    for text in ("maintenance own\n      every day at 02:00 UTC for 1h\n      monitors: default/own; organization: default",
                 "maintenance default/service wiki\n      every day at 02:00 Asia/Tokyo for 1h", "has the service 'shpo'"):
        check(text in said, f"{text}: {said}")
    check("the service 'shop'" not in said and "organization: missing" not in said, said)
    site.apply(monitors=MONITORS)

    both = ["acme/orders", "default/own"]
    for kind, more in (("maintenances", DAILY), ("exclusions", PAST)):
        for selector, stored, covered, warning in (
                ({}, False, both[1:], "only monitors of 'default'"),
                ({"monitors": ["own"]}, False, both[1:], "only monitors of 'default'"),
                ({"organization": "acme"}, False, both[:1], None),
                ({"organization": "*"}, False, both, None),
                ({"monitors": ["acme/orders"]}, False, both[:1], "only monitors of 'acme'"),
                ({}, True, both[1:], "only monitors of 'default'")):
            written = {"services": ["db"], **selector, **more}
            if stored:
                site.c.api.must("POST", f"{V1}/{kind}", written)
            for _ in range(2):
                said = site.apply(**{kind: [written]})
                check(warning in said and "acme" in said if warning else "organization: missing" not in said, f"{written}: {said}")
            exported = site.run("apply", "-f", write(lab.file("export.yml"), lab.cli(site.c, "export", "--all").stdout))
            check("0 created, 0 updated" in exported and "organization: missing" not in exported, f"the export of {written}: {exported}")
            only, = site.c.api.items(f"{V1}/{kind}")
            equal(only["covered"], covered, f"{kind}: {written}")
            site.c.api.must("DELETE", f"{V1}/{kind}/{only['id']}")
