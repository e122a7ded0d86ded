# SPDX-License-Identifier: MIT
"""The modules show the coordinator's warnings about their change, once."""
import os
import shutil
from typing import Any

from kit.ansible import MONITOR, coordinator_and_ways, outcome
from kit.playbook import local
from lab import BUILD, ROOT, Lab, check, equal, free_port
from needs import needs
from peers import Receiver, Site

APPLY, SECRET = "quorate.quorate.apply", "quorate.quorate.secret"
PATH = f"{BUILD}:{os.environ['PATH']}"


def run(lab: Lab, tasks: list[tuple[str, dict[str, Any]]], *options: str, path: str = PATH) -> list[dict[str, Any]]:
    results: list[dict[str, Any]] = local(lab, [{module: args, "environment": {"PATH": path}} for module, args in tasks], *options)
    return results


def warns(result: dict[str, Any], *expected: str) -> None:
    """RESULT has one warning for each of the EXPECTED words, and no other."""
    found = result.get("warnings", [])
    check(not result.get("failed") and len(found) == len(expected) and all(words in str(found) for words in expected), f"{expected}: {result}")


@needs("slow", seconds=20)
def test_ansible_change_warnings(lab: Lab) -> None:
    """monitor, apply and secret warn of their change, also in check mode. A second run is silent, and so are the dry runs that plan a run."""
    c, socket, _, _ = coordinator_and_ways(lab)
    database = (MONITOR, {"name": "db", "type": "tls", "target": "127.0.0.1:3306", "service": "db", **socket})
    warns(run(lab, [database], "--check")[0], "max_connect_errors", "not yet checked", "no channel would be notified")
    objects = {"monitors": [{"name": "other db", "tls": "127.0.0.1:3306"}], "channels": [{"name": "hook", "webhook": {"secret": "url"}}],
               "routes": [{"name": "db", "services": ["db"], "to": ["hook"]}]}
    tasks = [database, (SECRET, {"name": "url", "value": "http://127.0.0.1:9/first", **socket}), (APPLY, {"objects": objects, **socket})]
    first = run(lab, tasks)
    equal(outcome(first), ["changed"] * 3, "the first run")
    warns(first[0], "monitor 'db': target: ", "not yet checked", "no channel would be notified")
    warns(first[1])
    warns(first[2], "max_connect_errors", "not yet checked", "no route would select", "cannot deliver")
    second = run(lab, tasks)
    equal((outcome(second), [r.get("warnings") for r in second]), (["ok"] * 3, [None] * 3), "the second run")

    secret, removal = run(lab, [(SECRET, {"name": "url", "value": "http://127.0.0.1:9/second", **socket}),
                                (MONITOR, {"name": "db", "state": "absent", **socket})])
    warns(secret, "cannot deliver")
    warns(removal, "route")
    check("/second" not in str(secret), f"the value is shown: {secret}")

    new = {"objects": {"monitors": [{"name": "new", "tcp": "127.0.0.1:9", "service": "db"}]}, **socket}
    _, plan, pending = local(lab, [
        {APPLY: {**new, "defer": True}, "register": "read"},
        {APPLY: {"deferred": "{{ read.deferred }}"}, "check_mode": True, "environment": {"PATH": PATH}},
        {APPLY: {**new, "pending_regions": ["tokyo"]}, "check_mode": True, "environment": {"PATH": PATH}}])
    warns(plan)
    warns(pending)


@needs("slow", seconds=20)
def test_ansible_no_false_warnings(lab: Lab) -> None:
    """The example's monitors get no warning once probes vote. Each module reports a first result that is down, unless it must not wait."""
    c = lab.coordinator(channels=[Receiver(lab).channel]).start()
    socket = {"url": "unix:" + c.conf["api"]["socket"], "api_key": c.api.key}
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    example = shutil.copy(os.path.join(ROOT, "ansible/example/monitors.yml"), lab.file("monitors.yml"))
    warns(run(lab, [(APPLY, {"files": [example], **socket})], "--check")[0])  # a real run would contact its targets

    site = Site(lab, rules='location = /api { if ($http_authorization != "right-token") { return 401; } return 200; }')
    closed, api = f"127.0.0.1:{free_port()}", {"name": "api", "http": f"http://127.0.0.1:{site.port}/api"}
    rows: list[tuple[str, dict[str, Any], list[str], list[str]]] = [
        (APPLY, {"objects": {"monitors": [{"name": "a", "tcp": closed}]}}, ["a: is down: "], ["down"]),
        (APPLY, {"objects": {"monitors": [{"name": "b", "tcp": closed}]}, "wait": False}, [], []),
        (MONITOR, {"name": "c", "type": "tcp", "target": closed}, ["c: is down: "], ["down"]),
        (MONITOR, {"name": "d", "type": "tcp", "target": closed, "wait": False}, [], []),
        (SECRET, {"name": "token", "value": "right-token"}, [], []),
        (APPLY, {"objects": {"monitors": [{**api, "request": {"headers": {"Authorization": {"secret": "token"}}}}]}}, [], ["up"]),
        (SECRET, {"name": "token", "value": "wrong-token"}, ["api: is down with the new value of the secret 'token': status 401"], ["down"]),
        (SECRET, {"name": "token", "value": "right-token"}, [], ["up"])]
    for (_, args, warnings, results), result in zip(rows, run(lab, [(module, {**args, **socket}) for module, args, _, _ in rows]), strict=True):
        warns(result, *warnings)
        equal((result["changed"], [one["result"] for one in result["first_results"]]), (True, results), str(args))
