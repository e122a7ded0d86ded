# SPDX-License-Identifier: MIT
"""Configuration as code: the rules of apply and export, for each kind of object that the published JSON Schema lists."""
import contextlib
import glob
import json
import os
import re
import sqlite3
import time

import jsonschema

from kit.api import V1
from kit.objects import KINDS, ROWS, SCHEMA, load, whole_file
from kit.postgresql import Postgresql
from kit.released import NOW, Released
from kit.tls_servers import Servers
from lab import ROOT, Api, Lab, check, equal, read, write
from needs import needs

OPERATORS = ("organizations", "regions")  # a key of an organization cannot change these


class Installation:
    def __init__(self, lab: Lab, **options):
        self.lab, self.c = lab, lab.coordinator(**options).start(60)
        self.c.api.must("PUT", f"{V1}/secrets/acme%2Fhook", {"value": lab.secret("https://chat.invalid/hook-of-acme")})

    def run(self, *argv, **options):
        done = self.lab.cli(self.c, *argv, **options)
        equal(done.returncode, 0, f"{argv}: {done.stderr}")
        return done

    def attempt(self, file, *argv):
        return self.lab.cli(self.c, "apply", "-f", write(self.lab.file("file.json"), json.dumps(file, indent=1)), *argv)

    def export(self) -> str:
        return self.run("export", "--all").stdout

    def state(self):
        """Everything that an apply can change; the audit log has an entry for each write."""
        return self.export(), self.c.api.items(f"{V1}/audit")

    def apply(self, file, *argv) -> list:
        """Applies FILE after a dry run, which must change nothing and report the same. Returns (list, verb, name, changed members)."""
        before, results = self.state(), []
        for more in (["--dry-run"], []):
            done = self.attempt(file, "-o", "json", *argv, *more)
            equal(done.returncode, 0, f"apply {argv} {more}: {done.stderr}")
            response = json.loads(done.stdout)
            results.append([{**item, "type": "monitor", "id": None} for item in response["items"]] + response["objects"])
            if more:
                equal(self.state(), before, "a dry run changes nothing")
        equal(results[0], results[1], "the dry run and the real run")
        changes = [("people" if r["type"] == "person" else r["type"] + "s", r["kind"], r["name"], [c["path"] for c in r["changes"]])
                   for r in results[1] if r["kind"] != "unchanged"]
        equal(self.state() != before, bool(changes), "something is written if and only if a change is reported")
        return changes


def round_trip(lab: Lab, first: Installation, second: Installation) -> None:
    first.run("monitor", "add", "old", "--tcp", "127.0.0.1:9", "--org", "globex")  # an organization that is not registered
    equal(len(first.apply(whole_file())), 2 * len(KINDS), "objects created")
    # A removed monitor stays in what refers to it.
    first.run("monitor", "add", "gone", "--tcp", "127.0.0.1:9", "--org", "acme")
    first.apply({"exclusions": [{"monitors": ["gone"], "organization": "acme", "from": "2020-05-01T00:00:00Z", "for": "1h", "reason": "gone"}]})
    first.run("monitor", "remove", "acme/gone")
    text = first.export()
    exported = load(text)
    equal(sorted(exported), sorted(KINDS), "the lists of the export")
    check("hook-of-acme" not in text, "the export has no value of a secret")
    jsonschema.validate(exported, SCHEMA)
    equal(first.apply(exported), [], "changes by the installation's own export")
    second.run("apply", "-f", "-", input=text)
    equal(second.export(), text, "the export of the copy")
    equal(second.c.stop(), 0, "the exit status")
    second.c.start(60)
    equal(second.export(), text, "the export of the copy after a restart")
    plain = second.run("export")
    equal(load(plain.stdout), {"monitors": exported["monitors"]}, "the export without --all")
    for kind in set(KINDS) - {"monitors"}:
        check(f"{kind} ({len(exported[kind])})" in plain.stderr, f"{kind} are named as left out: {plain.stderr}")


@needs(seconds=15)
def test_apply_round_trip(lab: Lab) -> None:
    """An installation with every kind of object is exported, applied to an empty coordinator, and exported again with the same result."""
    round_trip(lab, Installation(lab), Installation(lab, name="second"))


@needs("netns", "root", "servers", "slow", seconds=40)
def test_apply_round_trip_postgresql(lab: Lab) -> None:
    """The same round trip between two coordinators on PostgreSQL."""
    servers = Servers(lab)

    def on_postgresql(name: str) -> Installation:
        server = Postgresql(lab, f"postgresql-{name}", servers).start()
        return Installation(lab, name=name, store=server.address, store_password_file=server.password_file)
    round_trip(lab, on_postgresql("first"), on_postgresql("second"))


@needs("slow", seconds=30)
def test_apply_changes(lab: Lab) -> None:
    """For each kind, an update shows its members, and --prune removes what the source has lost and nothing else."""
    here, file, prune = Installation(lab), whole_file(), ("--source", "git", "--prune")
    here.apply(file, *prune)
    for kind in KINDS:
        file[kind][1].update(ROWS[kind][2])
        changes = here.apply(file, *prune)
        equal([c[:2] for c in changes], [(kind, "update")], f"the update of {kind}")
        equal(len(changes[0][3]), 1, f"the changed members of {kind}: {changes}")
    done = here.attempt(file, "--source", "git", "--prune-max", "1")
    check(done.returncode == 0 and "--prune-max has no effect without --prune" in done.stderr, f"the warning about --prune-max: {done.stderr}")
    lost = {**file, **{kind: file[kind][:1] for kind in KINDS}}
    equal(here.apply(lost, "--source", "git"), [], "changes without --prune")
    equal(here.apply({"monitors": []}, "--source", "other", "--prune"), [], "changes by pruning another source")
    before = here.state()
    used = [{**lost["monitors"][0], "organization": "acme"}]
    equal(here.c.api.must("POST", f"{V1}/apply", {"monitors": used, "source": "git", "prune": True, "dry_run": True})["objects"], [],
          "a request without other lists prunes monitors only")
    for refused, why in (({**lost, "channels": []}, "no channel"), ({**lost, "organizations": []}, "organization 'acme' cannot be removed"),
                         ({**lost, "regions": [], "monitors": [{**lost["monitors"][0], "regions": ["tokyo"]}]}, "tokyo")):
        done = here.attempt(refused, *prune, "--prune-max", "99")
        check(done.returncode == 1 and why in done.stderr, f"pruning what is still used: {done.stderr}")
    check("--prune-max" in here.attempt(lost, *prune, "--prune-max", "1").stderr, "the limit of pruning")
    equal(here.state(), before, "the state after refused requests")
    for kind in KINDS:
        name = file[kind].pop()
        equal(here.apply(file, *prune), [(kind, "remove", name.get("name") or name["reason"], [])], f"the pruning of {kind}")
    equal(len(here.apply(whole_file())), len(KINDS), "objects created without a source")
    equal(here.apply(file, *prune), [], "changes by pruning beside objects without a source")
    equal(here.c.stop(), 0, "the exit status")
    here.c.start()
    equal(here.apply(file, *prune), [], "changes after a restart")
    spares = {**file, **{kind: [ROWS[kind][1]] for kind in KINDS}}
    equal({tuple(c[3]) for c in here.apply(spares, "--source", "git")}, {("source",)}, "what changes when a source adopts objects")
    equal(len(here.apply(file, *prune, "--prune-max", "99")), len(KINDS), "adopted objects that are pruned")


@needs("slow", seconds=20)
def test_apply_is_atomic(lab: Lab) -> None:
    """Nothing is stored if one object of any kind is invalid, or if the database fails to write one."""
    here = Installation(lab)
    empty, all_wrong = here.state(), whole_file()
    for kind in KINDS:
        file = whole_file()
        file[kind][1].update(ROWS[kind][3])
        all_wrong[kind] = file[kind]
        dry, real = here.attempt(file, "--dry-run"), here.attempt(file)
        equal((dry.returncode, dry.stderr), (1, real.stderr), f"the dry run with invalid {kind}")
        equal((real.returncode, re.findall(r"file\.json:\d+:\d+: (\w+\[\d\])", real.stderr)[:1]), (1, [f"{kind}[1]"]), real.stderr)
        equal(here.state(), empty, f"the state after invalid {kind}")
    errors = here.attempt(all_wrong, "--dry-run").stderr
    for kind in ("organizations", "regions", "monitors", "channels", "maintenances", "objectives"):
        check(f" {kind}[1]" in errors, f"one run reports the error in {kind}, too: {errors}")

    # A trigger fails the write of one kind, wherever it stands in the transaction.
    other = Installation(lab, name="other")
    other.apply(whole_file())
    stored_kinds = set(run_sql(other, "SELECT kind FROM object")) - set(run_sql(here, "SELECT kind FROM object"))
    equal(len(stored_kinds), len(KINDS) - 5, "kinds in the store, where the six lists of receivers are one")
    for kind, in sorted(stored_kinds):
        run_sql(here, "DROP TRIGGER IF EXISTS fail",
                f"CREATE TRIGGER fail BEFORE INSERT ON object WHEN NEW.kind = {kind} BEGIN SELECT RAISE(ABORT, 'injected'); END")
        done = here.attempt(whole_file())
        check(done.returncode == 1, f"a failed write of kind {kind}: {done.stderr}")
        equal(here.state(), empty, f"the state after a failed write of kind {kind}")
    run_sql(here, "DROP TRIGGER fail")
    equal(here.state(), empty, "the state after a restart")
    equal(len(here.apply(whole_file())), 2 * len(KINDS), "objects created in the end")


def run_sql(installation: Installation, *statements: str) -> list:
    """Stops the coordinator for STATEMENTS on its state. Returns the rows of the last one."""
    path = next(path for path in installation.c.databases() if os.path.basename(path) == "state.db")
    equal(installation.c.stop(), 0, "the exit status")
    with contextlib.closing(sqlite3.connect(path)) as db:
        rows = [db.execute(statement).fetchall() for statement in statements][-1]
    installation.c.start(60)
    return rows


@needs(seconds=15)
def test_apply_of_other_organizations(lab: Lab) -> None:
    """The key of an organization neither sees, changes nor prunes the objects of another one, and cannot raise its own rights."""
    here, file = Installation(lab), whole_file()
    file["organizations"].append({"name": "globex"})
    here.apply(file, "--source", "git")

    def api_of(organization: str | None) -> Api:
        body = {"name": organization or "editor", "role": "editor", "organization": organization}
        return Api(here.c.port, lab.secret(here.c.api.must("POST", f"{V1}/keys", body)["secret"]))
    globex, acme, editor = api_of("globex"), api_of("acme"), api_of(None)
    before = here.state()
    equal(globex.must("GET", f"{V1}/export"), {"organizations": [{"name": "globex"}]}, "the export of another organization")
    equal(globex.must("GET", f"{V1}/export?organization=acme"), {}, "the export when it names the organization")
    equal(globex.must("POST", f"{V1}/apply", {"source": "git", "prune": True, **{kind: [] for kind in KINDS}}), {"items": [], "objects": []},
          "pruning by the same source")
    for kind in KINDS:
        owner = {} if kind == "organizations" else {"organization": "acme"}
        stored = {**ROWS[kind][0], **owner}
        absent = {**stored, **({"name": "absent"} if "name" in stored else {"from": "2198-01-01T00:00:00Z"})}
        responses = [globex.call("POST", f"{V1}/apply", {kind: [one]}) for one in (stored, absent)]
        equal([r.status for r in responses], [422, 422], f"{kind} of another organization")
        if kind != "status_pages":  # their names are in public addresses
            equal(responses[0].json, responses[1].json, f"the error does not reveal which {kind} exist")
    own = acme.must("GET", f"{V1}/export")
    equal({r["kind"] for r in acme.must("POST", f"{V1}/apply", own)["objects"]}, {"unchanged"}, "an organization applies its own export")
    for kind in OPERATORS:
        equal(acme.call("POST", f"{V1}/apply", {kind: [{**own[kind][0], "title": "Mine"}]}).status, 422, f"an organization changes its {kind}")
    equal(editor.call("POST", f"{V1}/apply", {"organizations": [{"name": "acme"}]}).status, 422, "an editor changes an organization")
    equal(editor.must("POST", f"{V1}/apply", {"source": "git", "prune": True, "organizations": []})["objects"], [], "an editor prunes organizations")
    equal(here.state(), before, "the state in the end")


@needs("virtual")
def test_apply_keeps_operations(lab: Lab) -> None:
    """What people do while they operate outlasts an apply: pauses, take-overs, notices, and a maintenance that was ended early."""
    here, file = Installation(lab), whole_file()
    file["maintenances"] = [{"services": ["web"], "every": ["day"], "at": time.strftime("%H:00", time.gmtime()), "zone": "UTC", "for": "2h"},
                            {"monitors": ["shop"], "from": "2020-01-01T00:00:00Z", "for": "1h"}]
    check("has ended" in here.attempt(file).stderr, "a maintenance that is over is only a warning")
    here.run("monitor", "pause", "shop")
    here.c.api.must("POST", f"{V1}/rotas/acme%2Foncall/exceptions", {"who": "team", "for": "1d"})
    here.run("status-page", "notice", "acme", "Slow", "We know.")
    here.c.api.must("POST", f"{V1}/maintenances/{here.c.api.items(f'{V1}/maintenances')[0]['id']}/end")
    equal(here.apply(file), [], "changes by the file")
    equal(here.apply(load(here.export())), [], "changes by the export")
    file["maintenances"][1] = {"monitors": ["shop"], "for": "1h"}
    check("maintenances[1].from" in here.attempt(file).stderr, "a maintenance that each apply would begin again is refused")

    for member, text in (({"for": "1h"}, "適用のたびに"), ({"for": "1h", "from": "2020-01-01T00:00:00Z"}, "終了しています")):
        response = here.c.api.call("POST", f"{V1}/apply", {"maintenances": [{"services": ["web"], **member}]}, headers={"Accept-Language": "ja"})
        check(text in json.dumps(response.json, ensure_ascii=False), f"in Japanese: {response.json}")

    folder = lab.file("www")
    here.run("status-page", "export", folder)
    here.run("status-page", "set", "acme", "--private")
    here.run("status-page", "export", folder)
    equal(os.listdir(folder), ["spare"], "exported pages after one has become private")
    check("private: true → false" in here.attempt(whole_file(), "--dry-run").stdout, "a dry run shows that a page would become public")


@needs(seconds=3)
def test_apply_schema(lab: Lab) -> None:
    """The JSON Schema accepts the files in the manual, and rejects wrong ones."""
    jsonschema.Draft7Validator.check_schema(SCHEMA)
    validator, seen, errors = jsonschema.Draft7Validator(SCHEMA), set(), []
    for page in [os.path.join(ROOT, "README.md"), *sorted(glob.glob(os.path.join(ROOT, "docs/*.md")))]:
        for block in re.findall(r"^```yaml\n(.*?)^```", read(page), re.M | re.S):
            keys = set(re.findall(r"^([\w-]+):", block, re.M))
            if keys & set(KINDS) and keys <= set(SCHEMA["properties"]):
                errors += [f"{page}: {e.json_path}: {e.message}" for e in validator.iter_errors(load(block))]
                seen |= keys
    equal(errors, [], "errors in the examples of the manual")
    equal(set(KINDS) - seen, set(), "kinds without an example in the manual")
    check(validator.is_valid(whole_file()), "the file of this test is valid")
    for kind in KINDS:
        check(not validator.is_valid({kind: [{**ROWS[kind][0], "colour": "red"}]}), f"an unknown member in {kind} is rejected")
    for wrong in ({"monitor": []}, {"monitors": [{"http": "https://example.com/"}]}, {"defaults": {"interval": 60}}, {"routes": [{"name": "all"}]},
                  {"objectives": [{"name": "shop", "target": "99%", "period": "year"}]}):
        check(not validator.is_valid(wrong), f"{wrong} is rejected")


@needs(seconds=5)
def test_apply_renames_keep_overrides(lab: Lab) -> None:
    """An override follows the rename of its channel and of its rota. If it is removed with its rota, apply warns."""
    here = Installation(lab)

    def apply(channel: dict, rota: str, members: list) -> str:
        channels = [{**one, "organization": "acme", "slack": {"secret": "acme/hook"}} for one in ({"name": "ken"}, channel)]
        rotas = [{"name": rota, "organization": "acme", "members": members, "from": "2026-01-05"}]
        done = here.attempt({"channels": channels, "rotas": rotas}, "--source", "git", "--prune")
        equal(done.returncode, 0, done.stderr)
        return done.stderr

    apply({"name": "mai"}, "first", ["ken"])
    here.c.api.must("POST", f"{V1}/rotas/acme%2Ffirst/exceptions", {"who": "mai", "for": "1d"})
    for rota in ("first", "second"):
        check("override" not in apply({"name": "may", "formerly": ["mai"]}, rota, ["ken"]), "no warning")
        equal([e["who"] for e in here.c.api.must("GET", f"{V1}/rotas/acme%2F{rota}")["exceptions"]], ["may"], f"the overrides of {rota}")
    check("the override by 'may'" in apply({"name": "may"}, "third", ["ken", "may"]), "the warning")


@needs(seconds=5)
def test_apply_recognizes_renames(lab: Lab) -> None:
    """A channel or a person whose name alone has changed continues the pruned one, so its override follows. One with other settings does not."""
    here = Installation(lab)

    def apply(kind: str, item: dict) -> str:
        file = {"senders": [{"name": "email", "organization": "acme", "server": "mail.example.com", "from": "q@example.com"}], "monitors": [],
                "channels": [{"name": "ken", "organization": "acme", "slack": {"secret": "acme/hook"}}], "people": [],
                "rotas": [{"name": "duty", "organization": "acme", "members": ["ken"], "from": "2026-01-05"}]}
        file[kind].append({**item, "organization": "acme"})
        done = here.attempt(file, "--source", "git", "--prune")
        return f"status {done.returncode}: {done.stderr}"

    for kind, settings, other in (("channels", {"discord": {"secret": "acme/hook"}}, {"teams": {"secret": "acme/hook"}}),
                                  ("people", {"email": "mai@example.com"}, {"email": "sam@example.com"})):
        old, new = f"old-{kind}", f"new-{kind}"
        check(apply(kind, {"name": old, **settings}).startswith("status 0"), f"{kind}: the first file")
        here.c.api.must("POST", f"{V1}/rotas/acme%2Fduty/exceptions", {"who": old, "for": "1d"})
        check("cannot be removed, because of an override" in apply(kind, {"name": new, **other}), f"{kind}: other settings are no rename")
        check(f"it has the settings of '{old}'" in apply(kind, {"name": new, **settings}), f"{kind}: apply reports the rename")
        [moved] = here.c.api.must("GET", f"{V1}/rotas/acme%2Fduty")["exceptions"]
        equal(moved["who"], new, f"{kind}: who has the override")
        here.c.api.must("DELETE", f"{V1}/rotas/acme%2Fduty/exceptions/{moved['id']}")


@needs(seconds=5)
def test_apply_parents_in_use(lab: Lab) -> None:
    """A parent cannot be removed alone, but a filter removes a whole family."""
    here = Installation(lab)
    family = [("a", []), ("b", ["id-a"]), ("c", ["default/b", "a"]), ("d", ["c"])]
    here.apply({"monitors": [{"name": name, "external_id": f"id-{name}", "heartbeat": "1d", "parents": parents} for name, parents in family]})
    check("quorate: monitor 'c' is in use: monitor 'd' names it in 'parents'" in lab.cli(here.c, "monitor", "remove", "c").stderr, "the error names the child")
    here.run("monitor", "remove", "--org", "default", "--yes")
    equal(here.c.api.items(f"{V1}/monitors"), [], "the monitors that are left")


@needs("released")
def test_apply_moves_released_window(lab: Lab) -> None:
    """A window from a file of the previous release is recognized when the file is applied again, and can then be moved. That release still opens the store."""
    def apply(at: str) -> list[str]:
        window = {"organization": "default", "every": ["day"], "at": at, "for": "1h", "reason": "backup"}
        return [item["kind"] for item in c.api.must("POST", f"{V1}/apply", {"maintenances": [window]})["objects"]]

    c = Released().run(lab.coordinator()).start()
    apply("02:00")
    c.stop()
    NOW.run(c).start()
    equal((apply("02:00"), apply("04:00")), (["unchanged"], ["create", "remove"]), "the changes")
    c.stop()
    Released().run(c).start()
    equal([window["at"] for window in c.api.items(f"{V1}/maintenances")], ["04:00"], "the windows after a rollback")
