# SPDX-License-Identifier: MIT
"""A playbook does only what it was asked: what `remove` spares, downgrades, and privileges on the controller."""
import glob
import json
import os
import subprocess
from collections.abc import Iterator
from typing import Any

import yaml

from kit.ansible import Local, outcome, says
from kit.playbook import environment, local
from lab import ROOT, Lab, check, equal, read, write
from needs import needs

HERE = {"ansible_connection": "local", "ansible_become": False}


@needs("slow", seconds=8)
def test_ansible_remove_scope(lab: Lab) -> None:
    """Which of two coordinators each limit removes. Both hosts have the command line, and the host "shared" also has a probe."""
    both = {"hosts": {"shared": HERE, "alone": HERE}}
    inventory = write(lab.file("inventory.json"), json.dumps({
        "quorate_coordinator": both, "quorate_cli": both, "quorate_probes": {"children": {"local": {"hosts": {"shared": {}}}}}}))
    book = write(lab.file("book.yml"), json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [
        {"import_tasks": ROOT + "/ansible/playbooks/tasks/remove_scope.yml"},
        *({"debug": {"msg": "{{ inventory_hostname }} loses " + part}, "when": f"quorate_removes_{part}"} for part in ("coordinator", "cli"))]}]))
    for limit, coordinators, command_lines in (("", "shared alone", "shared alone"), ("local", "", ""), ("shared,alone", "alone", "alone"),
                                               ("quorate_cli", "", "shared alone"), ("local:quorate_coordinator[0]", "shared", "shared")):
        text = subprocess.run(["ansible-playbook", "-i", inventory, book, *(["--limit", limit] if limit else [])], env=environment(lab),
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True).stdout
        equal([" ".join(host for host in both["hosts"] if f"{host} loses {part}" in text) for part in ("coordinator", "cli")],
              [coordinators, command_lines], f"--limit {limit}")


@needs("netns", "root", "peers", "slow", seconds=10)
def test_ansible_remove_backup(lab: Lab) -> None:
    """If the backup fails, `remove` changes nothing, not even a probe of another host."""
    host = Local(lab, "coordinator")
    host.machine.sh("quorate region add tokyo; quorate probe add tokyo-1 --region tokyo", "a probe")
    host.machine.sh("mkdir -p /var/backups/quorate-coordinator; mount -t tmpfs -o size=4k full /var/backups/quorate-coordinator", "a full disk")
    inventory = write(lab.file("inventory.json"), json.dumps({
        "quorate_coordinator": {"hosts": {"server": HERE}}, "quorate_probes": {"hosts": {"tokyo-1": {**HERE, "quorate_probe_region": "tokyo"}}}}))
    done = subprocess.run(["ansible-playbook", "-i", inventory, "quorate.quorate.remove", "-e", "quorate_remove=true"], env=host.env,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    check(done.returncode and done.stdout.rpartition("TASK [")[2].startswith("quorate.quorate.coordinator : Back up]"), done.stdout + done.stderr)
    check("tokyo-1" in host.machine.sh("quorate probe list", "the probes"), "the probe is still registered")


@needs("netns", "root", "peers", "slow", seconds=8)
def test_ansible_remove_other_name(lab: Lab) -> None:
    """`remove` changes nothing if the host's probe is registered under another name than the inventory's."""
    host, state = Local(lab, "coordinator"), "/var/lib/quorate-probe/coordinator.json"
    host.machine.sh("quorate region add local; quorate probe add local-1 --region local; mkdir -p /var/lib/quorate-probe", "a probe")
    write(state, json.dumps({"probe": "local-1"}))
    group = {"hosts": {"server": {**HERE, "quorate_probe_region": "local"}}}
    inventory = write(lab.file("inventory.json"), json.dumps({"quorate_coordinator": group, "quorate_probes": group}))
    done = subprocess.run(["ansible-playbook", "-i", inventory, "quorate.quorate.remove", "-e", "quorate_remove=true", "--limit", "server"],
                          env=host.env, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    check(done.returncode and "quorate_probe_name to local-1" in done.stdout and os.path.exists(state), done.stdout + done.stderr)


@needs(seconds=3)
def test_ansible_remove_without_coordinator(lab: Lab) -> None:
    """`remove` goes on to the probes if the coordinator is declared gone, although there can be no backup."""
    gone = {"ansible_ssh_executable": write(lab.file("ssh"), "#!/bin/sh\nexit 255\n", 0o755), "quorate_probe_region": "tokyo"}
    inventory = write(lab.file("inventory.json"), json.dumps({"quorate_coordinator": {"hosts": {"server": gone}}, "quorate_probes": {"hosts": {"tokyo-1": gone}}}))
    done = subprocess.run(["ansible-playbook", "-i", inventory, "quorate.quorate.remove", "-e", "quorate_remove=true quorate_probe_coordinator="],
                          env=environment(lab), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    check("tokyo-1 is unreachable" in done.stdout, done.stdout + done.stderr)


@needs(seconds=3)
def test_ansible_downgrade(lab: Lab) -> None:
    """An older version is refused unless it is permitted."""
    rows = (("0.4.0", "0.3.0", False, "failed"), ("0.4.0", "0.3.0", True, "ok"), ("0.10.0", "0.9.0", False, "failed"),
            ("0.4.0+12.g0a1b2c3", "0.4.0+9.gf9e8d7c", False, "failed"), ("0.4.0+1.g0a1b2c3", "0.4.0", False, "failed"),
            ("0.4.0+12.g0a1b2c3", "0.4.1", False, "ok"), ("0.4.0 (other files)", "0.4.0", False, "ok"), ("none", "0.3.0", False, "ok"),
            ("0.9.0+400.g0a1b2c3", "0.10.0", False, "ok"))
    results = local(lab, [{"import_tasks": ROOT + "/ansible/roles/packages/tasks/downgrade.yml", "vars": {
        "quorate_packages_plan": {"diff": {"before": {"quorate": before, "libpq5": "none"}, "after": {"quorate": after, "libpq5": "any"}}},
        "quorate_packages_allow_downgrade": allowed}} for before, after, allowed, _ in rows])
    equal(outcome(results), [row[3] for row in rows], "the outcomes")
    says(results[0], "quorate from 0.4.0 to 0.3.0", "quorate_packages_allow_downgrade")


@needs(seconds=2)
def test_ansible_newest_version(lab: Lab) -> None:
    """Of the files in a folder, 0.10.0 is newer than any build of 0.9.0."""
    for version in ("0.9.0", "0.9.0+400.g0a1b2c3", "0.10.0"):
        write(lab.file(f"quorate-probe-{version}-linux-amd64"), "")
        write(lab.file(f"quorate_{version}_amd64.deb"), "")
    script = """import sys
from ansible_collections.quorate.quorate.plugins.filter.static_binary import static_binary
from ansible_collections.quorate.quorate.plugins.modules.package_offer import find
print(static_binary(sys.argv[1], "amd64")["version"], find(sys.argv[1], "quorate", "amd64")[0])"""
    env = environment(lab)
    done = subprocess.run(["/usr/bin/python3", "-B", "-c", script, lab.dir], env={**env, "PYTHONPATH": env["ANSIBLE_COLLECTIONS_PATH"]},
                          stdout=subprocess.PIPE, text=True, check=True)
    equal(done.stdout.split(), ["0.10.0", "quorate=0.10.0"], "the chosen versions")


def tasks_in(items: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    for item in items:
        yield item
        for key in ("tasks", "block", "rescue", "always"):
            yield from tasks_in(item.get(key, []))


def all_tasks() -> list[dict[str, Any]]:
    """The plays and tasks of the collection."""
    paths = [path for pattern in ("roles/*/tasks/*.yml", "playbooks/**/*.yml") for path in glob.glob(os.path.join(ROOT, "ansible", pattern), recursive=True)]
    return [task for path in paths for task in tasks_in(yaml.safe_load(read(path)))]


@needs(seconds=2)
def test_ansible_delegates(lab: Lab) -> None:
    """No delegate_to is empty if the coordinator is declared gone. Since 2.19, ansible-core rejects that even in a task that it skips."""
    delegates = sorted({task["delegate_to"] for task in all_tasks() if "delegate_to" in task})
    turn, = (task["vars"]["quorate_turn_delegate"] for task in all_tasks() if "quorate_turn_delegate" in task.get("vars", {}))
    result, = local(lab, [("debug", {"msg": delegates})], quorate_probe_coordinator="", quorate_external_coordinator={"url": "https://q.example.net"},
                    quorate_turn_delegate=turn, quorate_coordinator_hosts=["server"], item="server")
    equal([text for text, host in zip(delegates, result["msg"], strict=True) if not host], [], "those that are empty")


@needs()
def test_ansible_controller_unprivileged(lab: Lab) -> None:
    """Every task on the controller overrides the inventory's ansible_become, which the keyword become cannot do."""
    tasks = [task for task in all_tasks() if task.get("delegate_to") == "localhost"]
    check(tasks, "tasks on the controller")
    equal([task["name"] for task in tasks if task.get("vars", {}).get("ansible_become") is not False], [], "those that may run sudo")
