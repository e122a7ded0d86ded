# SPDX-License-Identifier: MIT
"""Ansible on real hosts, beside the main path of its guide: `make e2e-journey`."""
import json
import os
import re
import shutil

import yaml

from deployment.published import debian_packages
from kit.hosts import Host
from kit.manual_hosts import ANSIBLE, HERE, World, block, furnish, phrase
from kit.playbook import install
from kit.postgresql import Postgresql
from lab import ROOT, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import run

OLD, NEW = "10.20.0.5", "10.30.0.5"


def install_from_git(lab: Lab) -> None:
    repository = lab.file("repository")
    shutil.copytree(ROOT + "/ansible", repository + "/ansible")
    for command in ("init -q", "add .", "-c user.name=test -c user.email=test@example.com commit -q -m collection"):
        run("git", "-C", repository, *command.split())
    install(lab, f"git+file://{repository}#/ansible,{run('git', '-C', repository, 'rev-parse', 'HEAD').strip()}")


@needs("netns", "root", "hosts", "by_name", limit=3600)
def test_hosts_external_coordinator(lab: Lab) -> None:
    """With the collection from git, three hosts become probes of a coordinator outside the inventory. One claims another release than the controller's."""
    w = World(lab, {"wiki": OLD})
    c = lab.coordinator(channels=[w.receiver.channel], door={"listen": f"{HERE}:7443", "addresses": ["coordinator:7443", f"{HERE}:7443"]}).start(60)
    key = lab.secret(lab.cli(c, *phrase(ANSIBLE, "key add ansible").split()[1:]).stdout.strip())
    pin = re.findall(r"sha256//\S+=", lab.cli(c, "door", "show").stdout)[0]
    w.inventory = yaml.safe_load(block(ANSIBLE, "yaml", "oregon").replace("coordinator.example.net", HERE).replace("sha256//PIN", pin))
    probes = w.inventory["quorate_probes"]
    probes["vars"].update(vault_quorate_api_key=key, quorate_probe_allow_addresses=[OLD + "/32"])
    w.serve_names({})
    for name, variables in probes["hosts"].items():
        host = Host(lab, w.network, name.split(".")[0])
        if "oregon" in name:
            furnish(host, debian_packages(lab), w.ca, "")
            host.put("/usr/lib/os-release", 'NAME="Ubuntu"\nID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\nVERSION_CODENAME=noble\n')
        host.put("/etc/resolv.conf", f"nameserver {HERE}\n")
        variables.update(ansible_host=host.start().wait_booted().address, ansible_become_user="root", ansible_become_exe="sudo")
    os.makedirs(w.folder + "/group_vars")
    write(w.folder + "/group_vars/all.yml", "{ansible_become: true, ansible_become_user: nobody, ansible_become_exe: /bin/false}")  # no sudo on the controller
    install_from_git(lab)

    equal(w.play("wrong-key", "site", "-e", "vault_quorate_api_key=mistyped", refused="does not know this API key").sum("changed"), 0, "changes")
    text = w.play("deploy", "site", "-vvv").text
    check(key not in text and "quorate-join-1" not in text, "the output has a secret")
    monitor = c.api.must("POST", "/api/v1/monitors", {"name": "wiki", "type": "http", "target": f"http://{OLD}/", "interval": "10s"})["id"]
    equal(w.play("again", "site").sum("changed"), 0, "changes of the second run")
    wait_for(lambda: sum(v["fate"] == "counted" for v in c.api.must("GET", f"/api/v1/monitors/{monitor}/explain")["votes"]) == 3, "three votes", 60)
    w.sites["wiki"].stop()
    w.receiver.wait("the outage", timeout=120, type="alert.opened", kind="down")

    one = ("--limit", "tokyo-1.example.net")
    check("ok: [" in w.play("change", "probes", *one, quorate_probe_settings={"min_interval": "5s"}).said("Wait for the votes"), "the region's turn")
    w.play("upgrade", "upgrade", *one)
    w.play("remove", "remove", *one, quorate_remove=True)
    equal(len(c.api.items("/api/v1/probes")), 2, "probes")


@needs("netns", "root", "hosts", "by_name", limit=3600)
def test_hosts_ordinary_changes(lab: Lab) -> None:
    """On one server, the guards permit a dry run, a move to another network, and new monitors while the probe is silent. `remove` keeps the keys."""
    w = World(lab, {"old": OLD, "new": NEW})
    w.server = Host(lab, w.network, "server").start().wait_booted()
    probe: dict[str, object] = {"quorate_probe_region": "local", "quorate_probe_allow_addresses": [OLD + "/32"], "quorate_probe_patience": 20}
    w.inventory = {"quorate_probes": {"hosts": {"server": probe}}, "quorate_coordinator": {"hosts": {"server": {
        "ansible_host": w.server.address, "quorate_coordinator_monitors": ["regions.yml", "monitors.yml"]}}}}
    write(w.folder + "/regions.yml", "regions: [{name: spare}]")
    site = ("site", "--tags", "probes,monitors")

    def declare(**targets: str) -> None:
        write(w.folder + "/monitors.yml", json.dumps({"monitors": [
            {"name": name, "ping": target, "interval": "10s", "regions": ["local", "spare"]} for name, target in targets.items()]}))

    def registered() -> dict[str, str]:
        return {monitor["name"]: monitor["target"] for monitor in w.ask("monitor list")["items"]}

    w.play("coordinator", "site", "--tags", "coordinator")
    declare(wiki=OLD, git=OLD)
    check("depends on the new object spare, the new region local" in " ".join(w.play("check-regions", *site, "--check").text.split()), "the warning")
    w.inventory["quorate_coordinator"]["vars"] = {"quorate_coordinator_source": "fleet", "quorate_coordinator_prune": True}
    w.play("deploy", *site)

    probe["quorate_probe_allow_addresses"] = [NEW + "/32"]
    declare(wiki=NEW, git=OLD)
    w.play("forgotten", *site, refused="have their previous settings")
    equal(registered(), {"wiki": OLD, "git": OLD}, "the monitors after a change that would cost one its quorum")
    declare(wiki=NEW)
    w.play("check-network", *site, "--check")
    check("changed: [" in w.play("move", *site).said("Apply the monitors now"), "the monitors were not applied in the region's turn")
    equal(registered(), {"wiki": NEW}, "the monitors after the move")

    w.server.put("/etc/systemd/system/quorate-probe.service.d/firewall.conf", "[Service]\nPrivateNetwork=yes\n")
    w.server.sh("systemctl daemon-reload; systemctl restart quorate-probe")
    wait_for(lambda: w.states() == {"server": "lost"}, "the probe to be lost", 120)
    declare(wiki=NEW, shop=NEW)
    w.play("silent", *site, "-e", "quorate_probe_patience=1", refused="does not vote")
    equal(registered(), {"wiki": NEW, "shop": NEW}, "the monitors while the probe is silent")

    # No database server is needed, because the playbook reads only this line.
    w.append("/etc/quorate/coordinator.yml", "store: postgresql://quorate@127.0.0.1/quorate\n")
    key = read(w.server.root + "/var/lib/quorate-coordinator/state.key")
    copy = re.findall(r"No dump .* are in (\S+)", w.play("remove", "remove", quorate_remove=True).text)[0]
    check(read(f"{w.server.root}{copy}/state.key") == key, "the copy of the key differs")


@needs("netns", "root", "hosts", "servers", "by_name", limit=3600)
def test_hosts_redeploy_postgresql(lab: Lab) -> None:
    """After `remove`, the guide's steps bring a coordinator back on its database."""
    w, database = World(lab, {}), Postgresql(lab, listen=HERE)
    with open(database.data + "/pg_hba.conf", "a") as file:
        file.write("host all all 10.77.0.0/16 scram-sha-256\n")
    database.start()
    w.server = Host(lab, w.network, "server").start().wait_booted()
    w.inventory = {"quorate_probes": {"hosts": {}}, "quorate_coordinator": {"hosts": {"server": {
        "ansible_host": w.server.address, "quorate_coordinator_store": f"postgresql://quorate@{HERE}/postgres",
        "quorate_coordinator_store_password": database.password}}}}
    w.play("deploy", "site")
    w.server.sh("quorate region add kept")
    pins = re.findall(r"sha256//\S+=", w.server.sh("quorate door show"))
    keys = re.findall(r"No dump .* are in (\S+)", w.play("remove", "remove", quorate_remove=True).text)[0]

    w.play("install", "site", "--tags", "coordinator", refused="state.key")
    w.paste(block(ANSIBLE, "sh", "KEYS").replace("KEYS", keys))
    w.play("again", "site")
    equal([region["name"] for region in w.ask("region list")["items"]], ["kept"], "the regions")
    check(pins[0] in w.server.sh("quorate door show"), "the door has another key")
