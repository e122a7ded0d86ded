# SPDX-License-Identifier: MIT
"""The collection's modules against a real coordinator: over its socket, its door by pin, loopback."""
import importlib.util
import os
import subprocess
from socket import create_server

from kit.ansible import MONITOR, PROBE, QUORUM, coordinator_and_ways, outcome, says
from kit.playbook import local
from kit.released import NOW, Released
from lab import BUILD, ROOT, Lab, check, equal, write
from needs import needs

HEADER = "Bearer of-nobody-elses-business"


def join(lab, line):
    """What quorate-probe says of a join string whose address nobody answers at."""
    path = write(lab.file("j.yml"), f"state_dir: {lab.file('j')}\n")
    done = subprocess.run([os.path.join(BUILD, "quorate-probe"), "join", "-c", path], env=lab.env, input=line + "\n", capture_output=True,
                          text=True, timeout=60)
    return done.stderr


DPKG_FAILS = """Unpacking quorate-probe (0.2.0) over (0.1.0) ...
dpkg: error processing archive /tmp/quorate-x/quorate-probe_0.2.0_amd64.deb (--unpack):
 trying to overwrite '/usr/bin/quorate-probe', which is also in package other 1.0
dpkg-deb: error: paste subprocess was killed by signal (Broken pipe)
Errors were encountered while processing:
 /tmp/quorate-x/quorate-probe_0.2.0_amd64.deb
E: Sub-process /usr/bin/dpkg returned an error code (1)
"""


@needs()
def test_ansible_apt_words(lab):
    """When apt fails, dpkg's own message is shown, and apt's when dpkg said nothing."""
    spec = importlib.util.spec_from_file_location("deb", os.path.join(ROOT, "ansible/plugins/module_utils/deb.py"))
    deb = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(deb)
    shown = deb.last_words(DPKG_FAILS)
    check("trying to overwrite '/usr/bin/quorate-probe', which is also in package other 1.0" in shown, shown)
    equal(deb.last_words("Reading package lists...\nW: old\nE: Unable to locate package x\n"), "E: Unable to locate package x", "apt's own error")
    equal(deb.last_words("first\nlast\n", 1), "last", "a program without errors")
    unmet = "The following packages have unmet dependencies:\n quorate : Depends: libc6 (>= 2.38) but 2.36-9 is to be installed\n"
    check("libc6 (>= 2.38)" in deb.last_words(unmet + "E: Unable to correct problems, you have held broken packages.\n"), "the missing dependency")


@needs(seconds=10)
def test_ansible_monitor(lab):
    """The module monitor: creates, changes and removes, each once; check mode changes nothing; diffs have no secrets; refusals name the option."""
    c, socket, door, loopback = coordinator_and_ways(lab)
    lab.secret(HEADER)
    shop = {"name": "shop", "type": "http", "target": "https://shop.example.com/", "request": {"headers": {"Authorization": HEADER, "DNT": "1", "X": "-"}},
            "labels": {"tier": "gold"}, "options": {"memo": "hush"}, "quorum": {"rounds": "2"}}
    again = {**shop, "interval": "30s"}
    tasks = [(MONITOR, {**shop, **socket}), (MONITOR, {**shop, **door}), (MONITOR, {**again, **loopback})]
    results = local(lab, tasks, "--check", "--diff")
    equal((outcome(results), c.api.items("/api/v1/monitors")), (["changed"] * 3, []), "check mode on nothing")
    results = local(lab, tasks, "--diff")
    equal(outcome(results), ["changed", "ok", "changed"], "create, the same, another interval")
    equal([r["kind"] for r in results], ["create", "unchanged", "update"], "kinds")
    equal(results[2]["diff"], {"before": {"interval": "1m"}, "after": {"interval": "30s"}}, "the diff of a change")
    check(HEADER not in str(results) and "hush" not in str(results), "a secret value is shown")
    stored = c.api.items("/api/v1/monitors")
    equal([(m["name"], m["interval"], m["labels"]) for m in stored], [("shop", "30s", {"tier": "gold"})], "what is stored")
    equal(results[0]["id"], stored[0]["id"], "the id, of which a header's value is a part")

    renamed = {"external_id": "s-1", "type": "tcp", "target": "db.example.com:5432", "expect": {"port": "closed"}}
    gone = {"name": "shop", "state": "absent", **socket}
    results = local(lab, [
        (MONITOR, {"name": "database", **renamed, **socket}), (MONITOR, {"name": "the database", **renamed, **socket}),
        (MONITOR, gone), (MONITOR, gone), (MONITOR, {**shop, "interval": "30", **socket}),
        (MONITOR, {"name": "x", "type": "tcp", "target": "x.example.com:80", "expect": {"prot": "open"}, **socket}),
        (MONITOR, {"name": "x", **socket}), (MONITOR, {**shop, **door, "pins": ["sha256//" + "A" * 43 + "="]}),
        (MONITOR, {**shop, **loopback, "api_key": "qk_wrong"}), (MONITOR, {**shop, "url": "unix:/nowhere", "api_key": "k"}),
        (MONITOR, {**shop, "url": "http://198.51.100.1", "api_key": "k"}), (MONITOR, {**shop, **door, "pins": []}),
    ])
    equal(outcome(results), ["changed", "changed", "changed", "ok"] + ["failed"] * 8, "the rest")
    says(results[4], "monitor 'shop'", "interval: '30'", "accepted")
    says(results[5], "expect.prot", "did you mean 'port'")
    says(results[6], "type, target")
    says(results[7], "not one of the pinned ones")
    says(results[8], "does not know this API key")
    says(results[9], "unix:/nowhere", "No such file")
    says(results[10], "in the clear")
    says(results[11], "cannot verify the certificate", "pins", "ca_file")
    equal([m["name"] for m in c.api.items("/api/v1/monitors")], ["the database"], "what is left")


@needs(seconds=6)
def test_ansible_request(lab):
    """The module monitor has each option of request. A body that Ansible has parsed stays JSON, and errors name a missing secret."""
    c, socket, _, _ = coordinator_and_ways(lab)
    lab.secret(HEADER)
    shop = {"name": "shop", "type": "http", "target": "https://shop.example.com/", **socket}
    results = local(lab, [(MONITOR, {**shop, "request": {"method": "POST", **request}}) for request in (
        {"body": {"query": None}, "auth": {"user": "o", "password": HEADER}}, {"body": {"secret": "shop-order-body"}, "auth": {"user": "o", "password": HEADER}})], "--diff")
    equal(outcome(results), ["changed", "failed"], "the tasks")
    check(HEADER not in str(results), "a password is shown")
    says(results[1], "there is no secret 'shop-order-body'")
    request = {"method": "POST", "body": '{"query": null}', "auth": {"user": "o", "password": HEADER}}
    [planned] = c.api.must("POST", "/api/v1/apply", {"monitors": [{"name": "shop", "http": shop["target"], "request": request}], "dry_run": True})["items"]
    equal(planned["kind"], "unchanged", "what is stored")


@needs("slow", seconds=20)
def test_ansible_probe(lab):
    """The module probe: a registered probe gets a join string once, or anew when asked; it is drained; nobody waits for it for ever."""
    c, socket, door, _ = coordinator_and_ways(lab)
    tokyo = {"name": "tokyo-1", "region": "tokyo", **socket}
    tasks = [(PROBE, {**tokyo, "create_region": True}), (PROBE, {**tokyo, **door, "api_key_file": None}), (PROBE, {**tokyo, "state": "drained"}),
             (PROBE, {**tokyo, "state": "drained"}), (PROBE, tokyo), (PROBE, {**tokyo, "region": "tokio"}),
             (PROBE, {**tokyo, "join": True, "addresses": ["10.9.8.7:443"]}), (PROBE, {**tokyo, "wait": 1})]
    results = local(lab, tasks[:1], "--check")
    equal((outcome(results), c.api.items("/api/v1/regions")), (["changed"], []), "check mode on nothing")
    check("join" not in results[0], "a join string in check mode")
    results = local(lab, tasks, "--diff")
    for r in results:
        lab.secret(r.get("join") or "none")
    lab.secrets.discard("none")
    equal(outcome(results), ["changed", "ok", "changed", "ok", "changed", "failed", "changed", "failed"], "a probe's life")
    check(results[0]["join"].startswith("quorate-join-1:") and "join" not in results[1], "a join string for the new probe only")
    says(results[5], "did you mean 'tokyo'")
    says(results[7], "tokyo-1", "does not vote after 1 s", "never came")
    joined = join(lab, results[6]["join"])
    check("10.9.8.7:443" in joined, f"the address that was asked for is not where it joins: {joined}")


@needs(seconds=15)
def test_ansible_self_test(lab: Lab) -> None:
    """The module probe waits for the first self-test of a probe that has just started, and fails if that does."""
    c, socket, _, _ = coordinator_and_ways(lab)
    lab.regions(c, ["tokyo"])
    with create_server(("127.0.0.1", 0)) as silent:  # each anchor needs its whole timeout
        anchors = [{"http": f"http://127.0.0.1:{silent.getsockname()[1]}/{n}"} for n in range(3)]
        lab.probe(c, "tokyo-1", "tokyo", anchors=anchors).start()
        results = local(lab, [(PROBE, {"name": "tokyo-1", "region": "tokyo", "wait": 5, **socket})])
    equal(outcome(results), ["failed"], "the wait")
    says(results[0], "its results are not votes (internal.self_test)")


@needs("slow", seconds=20)
def test_ansible_quorum(lab: Lab) -> None:
    """The modules probe and quorum wait for votes, and name those that are missing after a probe was removed; a probe is moved."""
    c, socket, _, _ = coordinator_and_ways(lab)
    tokyo = {"name": "tokyo-1", "region": "tokyo", **socket}
    lab.regions(c, ["tokyo"])
    lab.probe(c, "tokyo-1", "tokyo")
    again = lab.probe(c, "osaka-1", "tokyo").start()
    lab.wait_connected(c, again)
    lab.monitor(c, "web", "tcp", f"127.0.0.1:{c.port}", quorum={"seats": 1, "rounds": 0})
    lab.monitor(c, "disabled", "tcp", "127.0.0.1:1", enabled=False)
    c.api.must("POST", f"/api/v1/monitors/{lab.monitor(c, 'paused', 'tcp', '127.0.0.1:1')}/pause", {})
    results = local(lab, [
        (QUORUM, {**socket, "wait": 30}), (PROBE, {"name": "osaka-1", "region": "tokyo", "wait": 20, **socket}),
        (PROBE, {"name": "osaka-1", "state": "absent", **socket}), (PROBE, {"name": "osaka-1", "state": "absent", **socket}),
        (QUORUM, {**socket, "wait": 2}), (QUORUM, {**socket, "wait": 0, "fail": False}), (QUORUM, {**socket, "wait": 0, "excuse": ["web"]}),
        (PROBE, {**tokyo, "region": "kyoto", "create_region": True}), (PROBE, {**tokyo, "region": "kyoto"}),
    ])
    equal(outcome(results), ["ok", "ok", "changed", "ok", "failed", "ok", "ok", "changed", "ok"], "waiting and removing")
    equal((results[0]["monitors"], results[1]["standing"], results[5]["short"]), (1, "voting", ["web"]), "answers")
    says(results[4], "votes are missing", "web (0 of 1 seats vote, 1 are needed)")
    lab.secret(results[7]["join"])
    equal([(p["name"], p["region"]) for p in c.api.items("/api/v1/probes")], [("tokyo-1", "kyoto")], "what is left")


@needs("released", seconds=5)
def test_ansible_monitor_defaults(lab: Lab) -> None:
    """The module's monitor has the current defaults, also at a coordinator of the previous release."""
    c = lab.coordinator()
    task = (MONITOR, {"url": f"http://127.0.0.1:{c.port}", "api_key_file": os.path.join(c.dir, "admin.key"), "name": "shop", "type": "http",
                      "target": "https://a.test/"})
    Released().run(c).start()
    equal(outcome(local(lab, [task])), ["changed"], "the run at the previous release")
    c.stop()
    NOW.run(c).start()
    equal(outcome(local(lab, [task, task])), ["ok", "ok"], "two runs after the upgrade")
    equal(c.api.must("GET", "/api/v1/monitors/shop")["expect"], {"follow": True, "allow_downgrade": True}, "the defaults")
