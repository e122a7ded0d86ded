# SPDX-License-Identifier: MIT
"""Later runs of the playbooks cost neither votes nor data: their decisions by tables, and the whole on real hosts (`make e2e-ansible`)."""
import glob
import json
import os
import re
import runpy
import shutil
import subprocess
import time
from typing import Any

import yaml

from deployment.fleet import HERE, Fleet
from kit.ansible import BACKUPS, configured, coordinator_and_ways
from kit.playbook import Recap, environment, local
from lab import ROOT, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Site, run


def plugin(path: str, name: str = "") -> Any:
    return runpy.run_path(f"{ROOT}/ansible/plugins/{path}.py")[name or os.path.basename(path)]


@needs()
def test_ansible_turns(lab: Lab) -> None:
    """Which probes are changed first, and which failed hosts stop the other regions. Turns need the strategy linear."""
    is_silent, blocking_hosts = plugin("module_utils/standing", "is_silent"), plugin("filter/blocking_hosts")
    for standing, heard_at, hold, silent in (("voting", "1", False, False), ("lost", "1", True, True), ("lost", None, True, False), ("lost", None, False, True),
                                             ("excluded", "1", False, True), ("never-seen", None, False, True), ("drained", None, False, False)):
        equal(is_silent({"standing": standing, "heard_at": heard_at}, hold), silent, f"{standing}, {heard_at}, {hold}")
    voting = {"standing": "voting", "silent": False}
    for what, variables, blocks in (
            ("unreachable", {}, False),
            ("new", {"registration": {"skipped": True}, "turn": "", "failure": ["no vote"]}, False),
            ("voting, and its configuration is rejected", {"registration": voting}, False),
            ("silenced by this run", {"registration": voting, "turn": "tokyo"}, True),
            ("silenced by an earlier run", {"registration": {"standing": "lost", "silent": True}}, True),
            ("silenced a moment ago", {"registration": voting, "turn": "", "failure": ["no vote"]}, True),
            ("drained", {"registration": {"standing": "drained"}, "turn": "tokyo"}, False)):
        equal(bool(blocking_hosts([{"inventory_hostname": "a", **{"quorate_probe_" + k: v for k, v in variables.items()}}])), blocks, what)
    plays = [play for path in glob.glob(ROOT + "/ansible/playbooks/*.yml") for play in yaml.safe_load(read(path)) if "hosts" in play]
    equal({play.get("strategy") for play in plays}, {"linear"}, "the strategies")


@needs()
def test_ansible_numbers(lab: Lab) -> None:
    """A string of digits becomes a number for each numeric key of the reference, and for no key that takes a string."""
    with_numbers, seen = plugin("module_utils/numeric", "with_numbers"), set()
    for page, prefix in (("coordinator-config", ""), ("probe-config", ""), ("monitor-options", "monitors.")):
        for key, kind in re.findall(r"(?m)^\| `(\S+)` \| [^|]*?(an integer|a number|string)", read(f"{ROOT}/docs/reference/{page}.md")):
            equal(with_numbers("12", prefix + key.replace("[]", "")), "12" if kind == "string" else 12, f"{key}; see module_utils/numeric.py")
            seen.add(kind)
    equal(len(seen), 3, "kinds of keys in the reference")


@needs(seconds=3)
def test_ansible_ini(lab: Lab) -> None:
    """The roles accept lists and numbers in the form that an INI inventory gives them."""
    inventory = write(lab.file("hosts.ini"), "localhost quorate_coordinator_monitors=a.yml,b.yml quorate_coordinator_addresses=a.example:443 weeks=2 "
                      "quorate_coordinator_former_ports=7443 quorate_probe_egress=10.1.2.3/8,192.0.2.1 quorate_probe_allow_addresses=10.0.0.0/8,fd00::/8\n")
    tasks: list[object] = []
    for role in ("coordinator", "probe"):
        shutil.copytree(f"{ROOT}/ansible/roles/{role}/templates", lab.file("templates"), dirs_exist_ok=True)
        tasks.append({"import_role": {"name": f"quorate.quorate.{role}", "tasks_from": "review"}, "when": False})
    tasks.append(("debug", {"msg": ["{{ quorate_coordinator_transactions }}", "{{ quorate_coordinator_files[0].secret | from_yaml }}",
                                    "{{ quorate_probe_files[0].content | from_yaml }}", "{{ quorate_probe_files[3].content }}"]}))
    files, coordinator, probe, egress = local(lab, tasks, "-i", inventory, quorate_probe_coordinator="localhost",
                                              quorate_coordinator_settings={"retention_days": "{{ weeks * 7 }}"})[-1]["msg"]
    equal(files, [["a.yml"], ["b.yml"]], "the files")
    equal(coordinator, {"door": {"listen": "[::]:443", "addresses": ["a.example:443"], "former_ports": [7443]}, "url": "https://a.example",
                        "retention_days": 14}, "coordinator.yml")
    equal(probe, {"allow": ["10.0.0.0/8", "fd00::/8"]}, "probe.yml")
    check("=192.0.2.1\nEnvironment=QUORATE_EGRESS=127.0.0.0/8,::1,10.0.0.0/8,192.0.2.1\n" in egress, egress)


@needs(seconds=3)
def test_ansible_region_rename(lab: Lab) -> None:
    """Monitors follow the last probe of a region, and keep everything else. A file that leads back to an empty region is rejected, or gets a warning."""
    c, socket, _, _ = coordinator_and_ways(lab)
    for region, sets in (("old", ["inside"]), ("other", [])):
        c.api.must("POST", "/api/v1/regions", {"name": region, "sets": sets})
    before, after = zip((["old"], ["new"]), (["old", "other"], ["other", "new"]), (["@inside"], ["@inside", "new"]), (["other"], ["other"]), (["*"], ["*"]))

    def apply(selections: tuple[list[str], ...]) -> set[str]:
        return {item["kind"] for item in c.api.must("POST", "/api/v1/apply", {"source": "fleet", "monitors": [
            {"name": f"m{i}", "type": "http", "target": "https://shop.example.com/", "request": {"headers": {"Authorization": "secret"}}, "regions": regions}
            for i, regions in enumerate(selections)]})["items"]}
    for name in "ab":
        lab.probe(c, name, "old")
    apply(before)

    def move(name: str, region: str) -> list[str]:
        arguments = {"ANSIBLE_MODULE_ARGS": {"name": name, "region": region, "create_region": True, "state": "registered", **socket}}
        done = subprocess.run(["/usr/bin/python3", "-B", "-m", "ansible_collections.quorate.quorate.plugins.modules.probe"], input=json.dumps(arguments),
                              cwd=environment(lab)["ANSIBLE_COLLECTIONS_PATH"], stdout=subprocess.PIPE, text=True, check=True)
        return json.loads(done.stdout)["followed"]
    for name, expected in (("a", before), ("b", after)):
        followed = move(name, "new")
        equal(apply(expected), {"unchanged"}, f"the monitors after {name} has moved: {followed}")

    def apply_stale(region: str) -> subprocess.CompletedProcess[str]:
        return lab.cli(c, "apply", "--source", "fleet", "-f", "-", input=f"monitors: [{{name: m0, http: 'https://shop.example.com/', regions: [{region}]}}]")
    equal([move(name, "newer")[-1:] for name in "ab"], [[], ["the empty region new is removed"]], "the end of a second rename")
    check("'new' is not a registered region" in (done := apply_stale("new")).stderr and done.returncode, done.stderr)
    equal(c.api.must("GET", "/api/v1/monitors/m0")["regions"], ["newer"], "the monitor after a file with the former name")
    for done in (apply_stale("old"), lab.cli(c, "monitor", "set", "m4", "--region", "other")):
        check("no probe has joined in its regions" in done.stderr and done.returncode == 0, done.stderr)


@needs(seconds=1)
def test_ansible_planned_monitors(lab: Lab) -> None:
    """Which edits in the coordinator's dry run excuse a monitor that loses its votes."""
    c, planned = lab.coordinator().start(), plugin("filter/planned_monitors")
    lab.regions(c, ["a", "b"])
    wiki = {"name": "wiki", "type": "http", "target": "http://old.example.test/", "regions": ["a"]}
    made = c.api.must("POST", "/api/v1/monitors", wiki)
    for edit, moves in (({"target": "http://new.example.test/"}, True), ({"target": "https://old.example.test/health"}, False), ({"interval": "5m"}, False),
                        ({"regions": ["b"]}, True), ({"regions": ["a", "b"]}, False), ({"regions": ["*"]}, False)):
        [item] = c.api.must("POST", "/api/v1/apply", {"dry_run": True, "monitors": [{**wiki, **edit}]})["items"]
        equal(planned({"results": [{"objects": [{"type": "monitor", **item}]}]}, "move"), [made["id"]] * moves, str(item))


@needs(seconds=3)
def test_probe_egress_list(lab: Lab) -> None:
    """A connection outside of QUORATE_EGRESS is no vote, also after a redirect. Inside of it, an outage is one."""
    outside = Site(lab, "outside", "127.0.0.2")
    inside = Site(lab, "inside", rules=f"location /away {{ return 302 {outside.url}; }}")
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    probe = lab.probe(c, "tokyo-1", "tokyo", env={"QUORATE_EGRESS": "127.0.0.1,fd00::/8"})
    done = subprocess.run([*probe.argv, "--check-config"], env={**lab.env, "QUORATE_EGRESS": "::1,office"}, capture_output=True, text=True)
    check(done.returncode == 2 and "QUORATE_EGRESS: 'office'; accepted" in done.stderr, done.stderr)
    lab.wait_connected(c, probe.start())
    rows = (("http", f"http://localhost:{inside.port}/", {}, "up"), ("tcp", "localhost:1", {}, "down"), ("http", outside.url, {}, None),
            ("http", inside.url + "away", {"expect": {"follow": True}}, None), ("tcp", "127.0.0.2:1", {}, None),
            ("dns", "example.com", {"request": {"server": "127.0.0.2", "transport": "tcp"}}, None))
    monitors = [lab.monitor(c, f"m{i}", kind, target, **more) for i, (kind, target, more, _) in enumerate(rows)]
    for monitor, row in zip(monitors, rows):
        wait_for(lambda: any(r["verdict"] == row[3] if row[3] else r.get("reason") == "internal.permission" and "egress list" in r["detail"]
                             for r in c.api.must("GET", f"/api/v1/monitors/{monitor}/results")["items"]), f"the result of {row}")


# ---- real hosts

DEAD_ANCHORS = {"quorate_probe_settings": {"anchors": [{"tcp": f"127.0.0.{n}:9"} for n in (2, 3, 4)]}, "quorate_probe_patience": 5}


def play(fleet: Fleet, log: str, *argv: str, refused: str = "", **variables: object) -> Recap:
    recap: Recap = fleet.play(*argv, "-e", json.dumps(variables), log=log)
    equal((recap.code != 0, refused in recap.text), (bool(refused), True), f"whether {log} fails, and why: {recap.text[-4000:]}")
    return recap


def write_monitors(fleet: Fleet, *more: dict[str, object]) -> None:
    write(fleet.folder + "/monitors.yml", json.dumps({"defaults": {"interval": "10s"}, "monitors": [{"name": "shop", "http": f"http://{HERE}/"}, *more]}))


def stage_deploy(fleet: Fleet) -> None:
    """the kernel's egress filter is no vote, and site names a monitor that is down"""
    run("ip", "address", "add", "11.0.0.80/32", "dev", "lo")  # this address exists only in the test's namespace
    outside = {"http": "http://11.0.0.80/", "ping": "11.0.0.80", "ntp": "11.0.0.80"}
    write_monitors(fleet, {"name": "mistyped", "http": f"http://{HERE}:9/"}, *({"name": k, k: v, "regions": ["tokyo"]} for k, v in outside.items()))
    play(fleet, "deploy", "site")
    fleet.connect()
    for name in outside:
        equal(wait_for(lambda: fleet.results(name), "a result", 60)[0]["reason"], "internal.permission", name)
    wait_for(lambda: fleet.states()["mistyped"] == "down", "the outage", 60)
    check("down: mistyped;" in play(fleet, "down", "site", "--tags", "monitors").text, "the monitor is not named")
    for name in ("mistyped", *outside):
        fleet.api.must("DELETE", f"/api/v1/monitors/{name}")
    write_monitors(fleet)


def stage_repeat(fleet: Fleet) -> None:
    """a failed run is repeated, and then runs while the silent host is dead: no further region stays silent"""
    play(fleet, "first", "probes", refused="frankfurt-1: failed with", **DEAD_ANCHORS)
    before, office = configured(fleet), fleet.hosts["office-1"]
    play(fleet, "second", "probes", refused="frankfurt-1: was silent before this run", **DEAD_ANCHORS)
    equal(configured(fleet), before, "the hosts after the second run")

    files = "cat /etc/quorate/* /var/lib/quorate-probe.ansible/written/* | sha256sum"
    previous = office.sh(files)
    os.makedirs(fleet.folder + "/host_vars")
    dead = write(fleet.folder + "/host_vars/frankfurt-1.yml", "ansible_port: 9\n")
    # The new provider voids the token, and the proxy prevents joining again.
    play(fleet, "dead", "probes", refused="previous settings were restored", quorate_probe_provider="west", quorate_probe_proxy=f"http://office@{HERE}:9")
    os.unlink(dead)
    equal((office.sh(files), configured(fleet)["tokyo-1"]), (previous, before["tokyo-1"]), "the restored host, and the next one")
    wait_for(lambda: fleet.standing("office-1") == "voting", "the restored probe to vote", 60)


def stage_rename(fleet: Fleet) -> None:
    """one run repairs the silent region, and renames all regions"""
    regions = ("office", "tokyo")
    write_monitors(fleet, *({"name": region, "ping": HERE, "regions": [region]} for region in regions))
    play(fleet, "intranet", "site", "--tags", "monitors")
    fleet.wait_states("up")
    write_monitors(fleet, *({"name": region, "ping": HERE, "regions": ["new-" + region]} for region in regions))
    write(fleet.folder + "/inventory.yml", json.dumps(fleet.inventory()).replace('_region": "', '_region": "new-'))
    play(fleet, "rename", "site", "--tags", "probes,monitors")
    fleet.wait_states("up")


def stage_quorum(fleet: Fleet) -> None:
    """a change that leaves the probe voting, but costs a monitor its quorum, is undone"""
    play(fleet, "quorum", "probes", "--limit", "tokyo-1", refused="have their previous settings", quorate_probe_settings={"types": ["http"]},
         quorate_probe_patience=15)
    check("types" not in fleet.hosts["tokyo-1"].sh("cat /etc/quorate/probe.yml"), "the setting has stayed")
    fleet.wait_states("up")


def stage_held(fleet: Fleet) -> None:
    """site upgrades held packages after a backup, and a probe gets the coordinator's new address before anything else"""
    host, tokyo = fleet.coordinator, fleet.hosts["tokyo-1"]
    host.sh("apt-mark hold quorate quorate-coordinator")
    fleet.raise_version("+1")
    recap = play(fleet, "held", "site", "--limit", "coordinator,tokyo-1", quorate_coordinator_listen="[::]:7443", quorate_coordinator_former_ports=[],
                 quorate_coordinator_addresses=[f"{host.address}:7443"])
    check("changed: [tokyo-1]" in recap.said("quorate.quorate.probe : Give the coordinator's new address to a probe that has lost it"), "the early step")
    check(tokyo.sh("ss -Htn dport = :7443"), "a connection to the new address")
    check(re.fullmatch(r"hi \S+\+1", host.sh("dpkg-query -W -f '${db:Status-Abbrev}${Version}' quorate-coordinator")), "the new version is held")
    host.sh(f"ls {BACKUPS}/before-upgrade-from-*/state.db")


def stage_downgrade(fleet: Fleet) -> None:
    """a version that cannot read the state is not installed"""
    for path in glob.glob(fleet.packages + "/*"):
        os.rename(path, re.sub(r"_[^_/]+_(\w+\.deb)$", r"_0.2.0_\1", path))
    recap = play(fleet, "downgrade", "site", "--tags", "coordinator", refused="See 'Roll back'", quorate_packages_allow_downgrade=True)
    equal(recap.sum("changed"), 0, "changes")


@needs("netns", "root", "peers", "hosts", "by_name", limit=5400)
def test_ansible_reruns(lab: Lab) -> None:
    """A fleet keeps its votes and its state through wrong settings, renamed regions and other versions."""
    fleet = Fleet(lab)
    for stage in (stage_deploy, stage_repeat, stage_rename, stage_quorum, stage_held, stage_downgrade):
        began = time.monotonic()
        stage(fleet)
        print(f"    {time.monotonic() - began:6.1f} s  {stage.__doc__}", flush=True)
