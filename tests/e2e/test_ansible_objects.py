# SPDX-License-Identifier: MIT
"""Secrets, API keys and objects of every kind, declared in Ansible: the modules and the coordinator role against a real coordinator.

ANSIBLE_BIN names the folder of another ansible-core than the system's.
"""
import json
import os
import stat
import subprocess

from lab import BUILD, ROOT, Api, Lab, equal, read, write
from needs import needs
from playbook import Recap, environment, local
from test_ansible_modules import coordinator_and_ways, outcome, says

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


@needs(seconds=15)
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


@needs(seconds=25)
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


PLAY = """- hosts: quorate_coordinator
  gather_facts: false
  tasks:
    - include_role: {name: quorate.quorate.coordinator, tasks_from: register}
"""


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

    def play(self, variables, *options, book=PLAY):
        """The output goes to the laboratory's logs, which are searched for secrets."""
        inventory = {"quorate_coordinator": {"hosts": {"here": {"ansible_connection": "local", **variables}}}}
        argv = ["-i", write(self.lab.file("fleet", "inventory.yml"), json.dumps(inventory)), write(self.lab.file("site.yml"), book)]
        done = subprocess.run(["ansible-playbook", *argv, "--diff", "-vvv", *options], env=self.env, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=400)
        self.runs += 1
        write(self.lab.file("log", f"ansible-{self.runs}.log"), done.stdout)
        equal(done.returncode, 0, f"ansible-playbook: {done.stdout[-3000:]}")
        return Recap(done.returncode, done.stdout)


@needs(seconds=10)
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
