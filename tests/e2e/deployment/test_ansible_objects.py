# SPDX-License-Identifier: MIT
"""Secrets, API keys and objects of every kind, declared in Ansible: the modules and the coordinator role against a real coordinator.

ANSIBLE_BIN names the folder of another ansible-core than the system's.
"""
import json
import os
import re
import stat
import subprocess

from kit.ansible import coordinator_and_ways, outcome, says
from kit.objects import KINDS, ROWS, whole_file
from kit.playbook import Recap, environment, local
from kit.released import NOW, Released
from lab import BUILD, ROOT, Api, Lab, check, equal, read, write
from needs import needs

SECRET, API_KEY, APPLY = "quorate.quorate.secret", "quorate.quorate.api_key", "quorate.quorate.apply"
TOKEN, NEW_TOKEN, HOOK = "Bearer first-token", "Bearer second-token", "https://chat.invalid/hook-of-acme"


def start(lab):
    lab.env["PATH"] = ":".join(filter(None, [os.environ.get("ANSIBLE_BIN"), BUILD, lab.env["PATH"]]))
    for text in (TOKEN, NEW_TOKEN, HOOK):
        lab.secret(text)
    return coordinator_and_ways(lab)


def hides_secrets(lab, results):
    equal([s for s in lab.secrets if s in str(results)], [], "secrets in the results")


def names(c, kind):
    return sorted(item["name"] for item in c.api.items(f"/api/v1/{kind}"))


def status_with(c, key):
    return Api(c.port, key.strip()).call("GET", "/api/v1/monitors").status


@needs("slow", seconds=15)
def test_ansible_secret(lab: Lab) -> None:
    """The module secret: only another value is a change, check mode stores nothing, and no result has the value."""
    c, socket, door, _ = start(lab)
    first, second = ({"name": "acme/token", "value": value, **socket} for value in (TOKEN, NEW_TOKEN))
    gone = {"name": "acme/token", "state": "absent", **socket}
    results = local(lab, [
        {SECRET: first, "check_mode": True}, (SECRET, first), (SECRET, {"name": "acme/token", "value": TOKEN + "\n", **door}),
        {SECRET: second, "check_mode": True}, {SECRET: gone, "check_mode": True}, (SECRET, first), (SECRET, second),
        {SECRET: {**first, "name": "no name"}, "check_mode": True}, (SECRET, {**first, "value": ""}),
    ], "--diff", "-vvv")
    equal([r.get("kind") for r in results[:7]], ["create", "create", "unchanged", "update", "remove", "unchanged", "update"], "kinds")
    equal(outcome(results), ["changed", "changed", "ok", "changed", "changed", "ok", "changed", "failed", "failed"], "outcomes")
    equal(results[6]["diff"], {"prepared": "~ update secret acme/token"}, "the diff")
    says(results[7], "'no name'", "accepted")
    says(results[8], "is empty")
    hides_secrets(lab, results)
    equal([(s["name"], s["revision"]) for s in c.api.items("/api/v1/secrets")], [("acme/token", 2)], "two values were stored")
    equal((outcome(local(lab, [(SECRET, gone)] * 2)), names(c, "secrets")), (["changed", "ok"], []), "removal")


@needs("slow", seconds=25)
def test_ansible_api_key(lab: Lab) -> None:
    """The module api_key: a key is saved or returned once, replaced only on request, and removed; a failure leaves no key behind."""
    c, socket, _, _ = start(lab)
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    before, dest = names(c, "keys"), lab.file("deploy.key")
    short = {"name": "deploy", "dest": dest, **socket}
    deploy = {**short, "role": "editor", "organizations": ["acme"], "expires_at": "2199-01-01T09:00:00+09:00"}
    returned = {API_KEY: {"name": "returned", **socket}, "no_log": True, "register": "made"}
    results = local(lab, [
        {API_KEY: deploy, "check_mode": True}, (API_KEY, deploy), (API_KEY, deploy), (API_KEY, {**short, "role": "viewer"}),
        (API_KEY, {"name": "shown", **socket}), (API_KEY, {**short, "name": "unsaved", "dest": lab.file("missing", "key")}),
        returned, {"copy": {"content": "{{ made.key }}", "dest": lab.file("returned.key"), "mode": "0600"}, "no_log": True}, returned,
    ], "--diff", "-vvv")
    equal(outcome(results), ["changed", "changed", "ok", "failed", "failed", "failed", "changed", "changed", "ok"], "outcomes")
    says(results[3], "role is 'editor' instead of 'viewer'", "replace")
    says(results[4], "dest", "no_log")
    says(results[5], "missing/key", "No such file")
    old, other = lab.secret(read(dest).strip()), lab.secret(read(lab.file("returned.key")))
    hides_secrets(lab, results)
    equal((stat.S_IMODE(os.stat(dest).st_mode), status_with(c, old), status_with(c, other)), (0o600, 200, 200), "the keys work")
    equal(names(c, "keys"), sorted([*before, "deploy", "returned"]), "keys")

    results = local(lab, [(API_KEY, {**short, "role": "viewer", "replace": True})] * 2, "--diff")
    equal(outcome(results), ["changed", "ok"], "replacement")
    equal(results[0]["diff"]["prepared"], '~ update API key deploy\n      role: "editor" -> "viewer"', "the diff")
    equal((status_with(c, old), status_with(c, read(dest))), (401, 200), "the old key and the new one")
    equal([(k["role"], k["organizations"], k["expires_at"][:19]) for k in c.api.items("/api/v1/keys") if k["name"] == "deploy"],
          [("viewer", ["acme"], "2199-01-01T00:00:00")], "the replacement inherits the limits")

    c.api.must("POST", "/api/v1/keys", {"name": "deploy", "networks": ["10.0.0.0/8", "2001:db8::/32"]})
    namesake = {"name": "deploy", "organizations": [], "networks": ["2001:db8::/32", "10.0.0.0/8"], **socket}
    gone = {**deploy, "state": "absent"}
    results = local(lab, [(API_KEY, {**short, "state": "absent"}), {API_KEY: gone, "check_mode": True}, (API_KEY, gone), (API_KEY, gone),
                          (API_KEY, namesake)])
    equal(outcome(results), ["failed", "changed", "changed", "ok", "ok"], "removal")
    says(results[0], "2 keys have this name", "of acme")
    equal((names(c, "keys"), os.path.exists(dest)), (sorted([*before, "deploy", "returned"]), False), "the namesake stays")


@needs("slow", seconds=40)
def test_ansible_apply_kinds(lab: Lab) -> None:
    """The module apply: for each kind of object, an update and a pruning are changes, and the dry run has the diff of the real one."""
    c, socket, door, _ = start(lab)
    c.api.must("PUT", "/api/v1/secrets/acme%2Fhook", {"value": HOOK})
    file, source = whole_file(), {"source": "fleet", "prune": True, "prune_max": 20}

    def task(way=socket):
        return {APPLY: {"objects": json.loads(json.dumps(file)), **source, **way}}

    tasks = [{**task(), "check_mode": True}, task(), task(door)]
    for kind in KINDS:
        file[kind][1].update(ROWS[kind][2])
        tasks.append(task())
    for kind in KINDS:
        del file[kind][1]
    results = local(lab, [*tasks, {**task(), "check_mode": True}, task(), task()], "--diff")
    equal(outcome(results), ["changed", "changed", "ok"] + ["changed"] * (len(KINDS) + 2) + ["ok"], f"outcomes ({[r.get('msg') for r in results]})")
    for kind, result in zip(KINDS, results[3:]):
        head, *fields = (line for line in result["diff"]["prepared"].splitlines() if not line.lstrip().startswith(("every ", "monitors: acme/")))
        noun = "person" if kind == "people" else kind[:-1].replace("_", " ")
        check(head.startswith(f"~ update {noun} ") and fields and all(" -> " in f for f in fields), f"{kind}: {result['diff']}")
    for dry, real, mark, n in ((*results[:2], "+ create", 2 * len(KINDS)), (*results[-3:-1], "- remove", len(KINDS))):
        equal((dry["diff"], real["diff"]["prepared"].count(mark)), (real["diff"], n), f"the dry run's diff, and the number of '{mark}'")
    equal(names(c, "monitors"), ["shop"], "monitors")


SHOP = """defaults: {enabled: false}
monitors:
  - name: shop
    http: http://127.0.0.1:9/
    request:
      headers: {Authorization: "%s"}
"""


@needs(seconds=15)
def test_ansible_apply_files(lab: Lab) -> None:
    """The module apply: templates are rendered, errors name the file and the line, and a refusal changes nothing."""
    c, socket, _, _ = start(lab)
    write(lab.file("shop.yml.j2"), SHOP % "{{ token }}")
    write(lab.file("variable.yml"), SHOP % "{{ token }}")
    write(lab.file("literal.yml"), SHOP % TOKEN + '    memo: "{{ stays }}"\n')
    write(lab.file("bad.yml"), "monitors:\n  - {name: other, tcp: '127.0.0.1:9', enabled: false}\nstatus_pages:\n  - {name: public}\n")
    results = local(lab, [(APPLY, {**options, **socket}) for options in (
        {"files": ["shop.yml.j2"]}, {"files": ["literal.yml"]}, {"files": ["variable.yml"]}, {"files": ["shop.yml.j2", "bad.yml"]},
        {}, {"files": ["literal.yml"], "prune": True}, {"files": ["literal.yml"], "objects": {"organization": "acme", "monitors": []}},
    )], "--diff", "-vvv", token=TOKEN)
    equal(outcome(results), ["changed", "changed"] + ["failed"] * 5, f"outcomes ({results[0].get('msg')})")
    equal([change["path"] for change in results[1]["objects"][0]["changes"]], ["memo"], "the template had the token in its header")
    says(results[2], "variable.yml:6", ".j2")
    says(results[3], "bad.yml:4", "components")
    says(results[4], "nothing to apply")
    says(results[5], "source")
    says(results[6], "literal.yml: its monitors would get the organization of objects")
    hides_secrets(lab, results)
    equal((names(c, "monitors"), c.api.must("GET", "/api/v1/monitors/shop")["memo"]), (["shop"], "{{ stays }}"), "what is stored")


class Controller:
    """An inventory whose coordinator is this machine, with values from `ansible-vault encrypt_string`."""

    def __init__(self, lab, c):
        self.lab, self.runs = lab, 0
        self.env = environment(lab, QUORATE_URL=f"http://127.0.0.1:{c.port}", QUORATE_API_KEY=lab.secret(c.api.key),
                               ANSIBLE_VAULT_PASSWORD_FILE=write(lab.file("password"), "of the vault\n", 0o600))
        os.makedirs(lab.file("fleet", "group_vars"))
        write(lab.file("fleet", "group_vars", "all.yml"), "".join(
            self.vault("encrypt_string", "--stdin-name", name, input=value) + "\n" for name, value in (("vault_hook", HOOK), ("vault_token", TOKEN))))

    def vault(self, *argv, **options):
        return subprocess.run(["ansible-vault", *argv], env=self.env, capture_output=True, text=True, check=True, **options).stdout

    def play(self, variables, *options, book=None, status=0):
        """Runs BOOK, or the part of the playbook site that needs no packages. The laboratory searches the output for secrets."""
        inventory = {"quorate_coordinator": {"hosts": {"here": {"ansible_connection": "local", "ansible_become": False, **variables}}}}
        argv = ["-i", write(self.lab.file("fleet", "inventory.yml"), json.dumps(inventory)),
                *([write(self.lab.file("book.yml"), book)] if book else ["quorate.quorate.site", "--tags", "monitors"])]
        done = subprocess.run(["ansible-playbook", *argv, "--diff", "-vvv", *options], env=self.env, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=400)
        self.runs += 1
        write(self.lab.file("log", f"ansible-{self.runs}.log"), done.stdout)
        equal(done.returncode, status, f"ansible-playbook: {done.stdout[-3000:]}")
        return Recap(done.returncode, done.stdout)


@needs("slow", seconds=40)
def test_ansible_register(lab: Lab) -> None:
    """The coordinator role registers secrets, objects and keys in the order of their references, and removes them in reverse."""
    c, _, _, _ = start(lab)
    controller, keys = Controller(lab, c), names(c, "keys")
    controller.vault("encrypt", write(lab.file("fleet", "shop.yml"), "organization: default\n" + SHOP % NEW_TOKEN))
    declared = {
        "quorate_coordinator_secrets": [{"name": "acme/hook", "value": "{{ vault_hook }}"}],
        "quorate_coordinator_monitors": ["shop.yml"],
        "quorate_coordinator_objects": {
            "organization": "acme", "organizations": [{"name": "acme"}], "channels": [{"name": "chat", "slack": {"secret": "acme/hook"}}],
            "monitors": [{"name": "api", "http": "http://127.0.0.1:9/", "enabled": False, "request": {"headers": {"Authorization": "{{ vault_token }}"}}}]},
        "quorate_coordinator_source": "fleet", "quorate_coordinator_prune": True,
        "quorate_coordinator_api_keys": [{"name": "deploy", "organizations": ["acme"], "dest": lab.file("deploy.key")}],
    }
    recap = controller.play(declared, "--check")
    check("the dry run is incomplete" in recap.text, "a warning of the missing secret")
    equal((recap.sum("changed"), names(c, "secrets"), names(c, "monitors"), names(c, "keys")), (3, [], [], keys), "check mode on nothing")
    equal([controller.play(declared).sum("changed") for _ in range(2)], [3, 0], "changed tasks of two runs")
    equal(status_with(c, lab.secret(read(lab.file("deploy.key")).strip())), 200, "the saved key")
    equal(c.api.must("PUT", "/api/v1/secrets/acme%2Fhook?dry_run=true", {"value": HOOK})["kind"], "unchanged", "the secret was decrypted")
    write(lab.file("api.yml"), "organization: acme\n" + SHOP.replace("shop", "api") % TOKEN)
    check("= unchanged" in lab.cli(c, "apply", "-f", lab.file("api.yml"), "--source", "fleet", "--dry-run").stdout, "the header was decrypted")

    recap = controller.play({**declared, "quorate_coordinator_objects": {"organizations": [{"name": "acme"}]}}, "--check")
    check("- remove monitor acme/api\n" in recap.text and "- remove channel acme/chat\n" in recap.text, "the dry run as the diff")
    fewer = {**declared, "quorate_coordinator_objects": {}, "quorate_coordinator_secrets": [{"name": "acme/hook", "state": "absent"}],
             "quorate_coordinator_api_keys": [{"name": "deploy", "state": "absent"}]}
    check("depends on the removal of the API key" in " ".join(controller.play(fewer, "--check").text.split()), "a warning of the key")
    equal((names(c, "monitors"), names(c, "secrets"), "deploy" in names(c, "keys")), (["api", "shop"], ["acme/hook"], True), "after the dry runs")
    equal((controller.play(fewer).sum("changed"), names(c, "secrets"), names(c, "monitors"), names(c, "keys")), (3, [], ["shop"], keys), "removal")
    equal(("acme" in names(c, "organizations"), controller.play(fewer).sum("changed")), (False, 0), "the organization, and one more run")


@needs("slow", seconds=15)
def test_ansible_register_errors(lab: Lab) -> None:
    """Errors in the role's variables are named without the secrets beside them, and change nothing."""
    c, _, _, _ = start(lab)
    controller = Controller(lab, c)
    monitor = {"name": "api", "http": "http://127.0.0.1:9/", "request": {"headers": {"Authorization": "{{ vault_token }}"}}}
    for name, value, words in (
        ("secrets", {"hook": "{{ vault_hook }}"}, "quorate_coordinator_secrets"),
        ("secrets", ["{{ vault_hook }}"], "quorate_coordinator_secrets"),
        ("secrets", [{"name": "hook", "values": "{{ vault_hook }}"}], "values"),
        ("objects", [monitor], "quorate_coordinator_objects"),
        ("objects", {"monitors": [{**monitor, "intervall": "1m"}]}, "did you mean 'interval'"),
    ):
        text = controller.play({f"quorate_coordinator_{name}": value}, status=2).text
        check(words in text[re.search("^(fatal|failed): ", text, re.M).start():], f"{value}: {text[-2000:]}")
        hides_secrets(lab, text)
    objects = {"channels": [{"name": "chat", "slack": {"secret": "hook"}}], "monitors": [{**monitor, "regions": ["nowhere"]}]}
    pending = {"quorate_coordinator_secrets": [{"name": "hook", "value": "{{ vault_hook }}"}], "quorate_coordinator_objects": objects}
    check("'nowhere'" in controller.play(pending, "--check", status=2).text, "a secret that is still missing hides no other error")
    equal((names(c, "monitors"), names(c, "secrets")), ([], []), "what is stored")


@needs("slow", seconds=10)
def test_ansible_register_after_silent_probe(lab: Lab) -> None:
    """A rejected monitor does not hide the probe that has stopped the changes. The inventory has the facts that the play of the probes would leave."""
    c, _, _, _ = start(lab)
    probes = write(lab.file("probes.json"), json.dumps({"quorate_probes": {"hosts": {"b": {
        "ansible_connection": "local", "ansible_become": False, "quorate_probe_failure": ["does not vote"], "quorate_turn_blockers": ["b: was silent"]}}}}))
    rejected = {"quorate_coordinator_objects": {"monitors": [{"name": "api", "http": "http://127.0.0.1:9/", "regions": ["nowhere"]}]}}
    text = Controller(lab, c).play(rejected, "-i", probes, "--tags", "probes", "--start-at-task", "Register secrets, objects and API keys", status=2).text
    before, _, last = text.rpartition("fatal: ")
    check("'nowhere'" in before and last.startswith("[b]") and "b: was silent" in last and "Monitors failed too" in last, text[-3000:])


@needs("slow", seconds=5)
def test_ansible_renamed_monitor(lab: Lab) -> None:
    """A run names the monitor that a rename leaves behind, but not those of another source."""
    c, _, _, _ = start(lab)
    controller, path = Controller(lab, c), lab.file("fleet", "shop.yml")
    for name, *options in (("shop",), ("discovered", "--source", "kubernetes")):
        equal(lab.cli(c, "apply", "-f", write(path, SHOP.replace("shop", name) % TOKEN), *options).returncode, 0, "apply")
    write(path, SHOP.replace("shop", "store") % TOKEN)
    text = controller.play({"quorate_coordinator_monitors": ["shop.yml"]}).text
    check("not in the inventory: shop. " in text, text[-3000:])


def register_files(lab, programs):
    """With the variable of the released collections alone. The playbook site leaves the programs at their version."""
    lab.env["PATH"] = ":".join(filter(None, [os.environ.get("ANSIBLE_BIN"), programs.folder, lab.env["PATH"]]))
    c = lab.coordinator()
    programs.run(c).start()
    controller = Controller(lab, c)
    shop = write(lab.file("fleet", "shop.yml"), SHOP % lab.secret(TOKEN))
    files = {"quorate_coordinator_monitors": ["shop.yml", shop]}  # without a source, files may have the same monitor
    equal([controller.play(files).sum("changed") for _ in range(2)], [1, 0], "changed tasks of two runs")
    write(shop, SHOP % lab.secret(NEW_TOKEN) + "    interval: 5m\n")
    recap = controller.play(files, "--check")
    check(re.search(r"^~ update +(monitor )?shop\n( .*\n)*? +interval: .*5m", recap.text, re.M), f"the diff: {recap.text[-3000:]}")
    equal(c.api.must("GET", "/api/v1/monitors/shop")["revision"], 1, "the revision after the dry run")
    if c.api.get("/api/v1/objectives").status == 200:
        write(shop, "objectives: [{name: shop, monitors: [shop], target: 99%}]\n")
        equal([controller.play(files).sum("changed") for _ in range(2)], [1, 0], "changed tasks for a file without monitors")


@needs("slow", seconds=20)
def test_ansible_files(lab: Lab) -> None:
    """An inventory that names only files works as it did with the released collections."""
    register_files(lab, NOW)


@needs("released", "slow", seconds=40, limit=3600)
def test_ansible_files_released(lab: Lab) -> None:
    """The same with the programs of the previous release."""
    register_files(lab, Released())


@needs("slow", seconds=10)
def test_ansible_vault_in_templates(lab: Lab) -> None:
    """Values from `ansible-vault encrypt_string` are decrypted in the configuration files of both roles."""
    c, _, _, _ = start(lab)
    roles = ("coordinator", "probe")
    book = [{"hosts": "all", "gather_facts": False, "tasks": [
        {"template": {"src": f"{ROOT}/ansible/roles/{role}/templates/{role}.yml.j2", "dest": lab.file(f"{role}.out"), "mode": "0600"}, "diff": False}
        for role in roles]}]
    Controller(lab, c).play({f"quorate_{role}_config": {"z": [{"secret": "{{ vault_token }}"}], "a": 1} for role in roles}, book=json.dumps(book))
    for role in roles:
        equal([line for line in read(lab.file(f"{role}.out")).splitlines() if line and line[0] != "#"], ["z:", f"- secret: {TOKEN}", "a: 1"], role)
