# SPDX-License-Identifier: MIT
"""What a run does with a probe in each state. The probes are real, and the test calls doctor, the filter and the module as the role's
join.yml does. test_hosts_journey.py runs the role itself."""
import json
import os
import runpy
import shutil
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from kit.playbook import environment
from kit.probes import Joined, add, standing
from lab import ROOT, Coordinator, Lab, equal, free_port, read, wait_for, write
from needs import needs
from peers import Network, Taker, run

needs_token = runpy.run_path(os.path.join(ROOT, "ansible/plugins/filter/needs_token.py"))["needs_token"]

JOINS = threading.Semaphore(4)  # with sanitizers, all joins at once can time out on a busy machine

# What happened, the state before the run, what the run does, and the state after it.
ROWS = (
    ("", "never-seen", "joins", "voting"),
    ("start", "voting", "keeps", "voting"),
    ("start remove", None, "joins", "voting"),
    ("start stop", "lost", "keeps", "voting"),
    ("start stop new_host", "lost", "joins", "voting"),
    ("start stop new_host", "voting", "joins", "voting"),  # the coordinator has not noticed yet
    ("start new_token", "voting", "joins", "voting"),
    ("start delete_token", "voting", "joins", "voting"),
    ("start damage_token", "voting", "joins", "voting"),
    ("start other_pin", "voting", "joins", "voting"),
    ("start stop unreachable", "lost", "keeps", "lost"),
    ("start provider", "voting", "joins", "voting"),
    ("start rename", "voting", "joins", "voting"),
    ("start new_host", "voting", "refuses", "voting"),
    ("start new_host provider", "voting", "refuses", "voting"),
    ("start drain", "drained", "keeps", "drained"),
    ("start drain provider", "drained", "joins", "drained"),
    ("start drain rename", "drained", "joins", "drained"),
    ("start drain stop new_host", "drained", "joins", "drained"),
    ("start drain new_host", "drained", "refuses", "drained"),
    ("start revoke", "revoked", "keeps", "revoked"),
    ("start revoke new_host", "revoked", "keeps", "revoked"),
    ("start revoke provider", "revoked", "keeps", "revoked"),
    ("start revoke rename", "revoked", "refuses", "revoked"),
    ("start clone", "twins", "joins", "voting"),
    ("dead_anchors start", "excluded", "keeps", "excluded"),
    ("contradict", "quarantined", "keeps", "quarantined"),
)


class Case:
    """A registered probe, its host and its variables. The words of ROWS are its methods."""

    def __init__(self, lab: Lab, c: Coordinator, collections: str, name: str) -> None:
        self.lab, self.c, self.collections, self.name = lab, c, collections, name
        lab.regions(c, [name])
        self.line, self.host, self.declared = add(lab, c, name, name), Joined(lab, name), {"name": name, "region": name}

    def state(self) -> str | None:
        return next((p["standing"] for p in self.c.api.items("/api/v1/probes") if p["name"] == self.name), None)

    def start(self) -> None:
        with JOINS:
            done = self.host.join(self.line)
        equal(done.returncode, 0, f"join: {done.stderr}")
        self.host.start()
        wait_for(lambda: standing(self.c, self.name) != "never-seen", f"{self.name} to connect")

    def stop(self) -> None:
        self.host.stop()

    def remove(self) -> None:
        self.c.api.must("DELETE", f"/api/v1/probes/{self.name}")

    def drain(self) -> None:
        self.c.api.must("POST", f"/api/v1/probes/{self.name}/drain")

    def revoke(self) -> None:
        self.c.api.must("POST", f"/api/v1/probes/{self.name}/revoke")

    def new_token(self) -> None:
        self.c.api.must("POST", f"/api/v1/probes/{self.name}/token")

    def delete_token(self) -> None:
        os.unlink(self.host.token_file)

    def damage_token(self) -> None:
        write(self.host.token_file, "", 0o600)

    def edit(self, **fields: list[str]) -> None:
        self.stop()
        path = self.host.dir + "/coordinator.json"
        write(path, json.dumps({**json.loads(read(path)), **fields}), 0o600)

    def other_pin(self) -> None:
        self.edit(pin=["sha256//" + "A" * 43 + "="])

    def unreachable(self) -> None:
        self.edit(addresses=["127.0.0.1:1"])

    def new_host(self) -> None:
        self.host = Joined(self.lab, self.name + "-new")

    def provider(self) -> None:
        self.declared["provider"] = "another"

    def rename(self) -> None:
        self.declared.update(name=self.name + "-renamed", former_name=self.name)

    def clone(self) -> None:
        twin = Joined(self.lab, self.name + "-twin")
        for file in ("coordinator.json", "token"):
            shutil.copy(os.path.join(self.host.dir, file), twin.dir)
        twin.start()

    def dead_anchors(self) -> None:
        self.host = Joined(self.lab, self.name, anchors=json.dumps([{"tcp": f"127.0.0.1:{port}"} for port in (1, 2, 3)]))

    def contradict(self) -> None:
        """It loses canaries in three networks, which three other probes reach."""
        site, target = Network(self.lab).site("ill"), Taker(self.lab, "0.0.0.0")
        self.host = Joined(self.lab, self.name, prefix=site.prefix)
        write(self.host.path, read(self.host.path).replace("127.0.0.0/8", "10.78.0.0/16"))
        self.start()
        self.lab.trio(self.c, allow=["10.78.0.0/16"])
        for address in ("10.78.1.1", "10.78.2.1", "10.78.3.1"):
            run("ip", "address", "add", address, "dev", "lo")
            monitor = self.lab.monitor(self.c, address, "tcp", f"{address}:{target.port}", labels={"quorate.canary": "true"},
                                       quorum={"seats": 4, "rounds": 1, "gap": "500ms"})
            wait_for(lambda: [vote.get("verdict") for vote in self.c.api.must("GET", f"/api/v1/monitors/{monitor}/explain")["votes"]] == ["up"] * 4, "four votes")
        site.firewall("ip daddr 10.78.0.0/16 meta l4proto tcp reject with tcp reset")

    def module(self, **options: object) -> Any:
        arguments = {"ANSIBLE_MODULE_ARGS": {"url": f"http://127.0.0.1:{self.c.port}", "api_key": self.c.api.key, **options}}
        return json.loads(subprocess.run(["/usr/bin/python3", "-B", "-m", "ansible_collections.quorate.quorate.plugins.modules.probe"],
                                         cwd=self.collections, input=json.dumps(arguments), stdout=subprocess.PIPE, text=True).stdout)

    def deploy(self) -> str:
        host = self.host
        join = needs_token(subprocess.run([*host.prefix, host.argv[0], "doctor", "-c", host.path], env=host.env, capture_output=True, text=True).stdout)
        if join or "former_name" in self.declared:
            self.stop()
        result = self.module(state="registered", join=join, **self.declared)
        if result.get("failed"):
            return "refuses" if "from another host" in result["msg"] or "is revoked" in result["msg"] else str(result["msg"])
        equal(result["changed"], "join" in result, f"whether {self.name} has changed")
        if result["changed"]:
            self.stop()
            equal(host.join(self.lab.secret(result["join"]), "--force").returncode, 0, "join")
            self.name = self.declared["name"]
        if not host.alive() and (result["changed"] or not join):
            starts = read(host.log).count("msg=uplink.") if host.process else 0
            host.start()
            wait_for(lambda: read(host.log).count("msg=uplink.") > starts, f"{self.name} to start")
        return "joins" if result["changed"] else "keeps"


@needs("netns", "slow", seconds=60)
def test_ansible_probe_states(lab: Lab) -> None:
    """A run keeps a deliberate state, repairs a broken one, and displaces no probe that is connected from another host."""
    states = json.loads(read(ROOT + "/docs/reference/openapi.json"))["components"]["schemas"]["probe"]["properties"]["standing"]["enum"]
    equal({row[1] for row in ROWS}, {None, *states}, "the states in the table")
    Network(lab)
    door = f"10.77.0.1:{free_port()}"
    c, collections = lab.coordinator(door={"listen": door, "addresses": [door]}).start(), environment(lab)["ANSIBLE_COLLECTIONS_PATH"]
    cases = [Case(lab, c, collections, f"row-{i}") for i in range(len(ROWS))]

    def try_row(case: Case, row: tuple[str, str | None, str, str]) -> None:
        history, before, action, after = row
        for word in history.split():
            getattr(case, word)()
        wait_for(lambda: case.state() == before or time.sleep(0.5), f"{history}: {before}", 120)
        equal(case.deploy(), action, f"{history}: the run")
        wait_for(lambda: case.state() == after or time.sleep(0.5), f"{history}: {after} after the run", 60)
        if after in ("drained", "revoked", "quarantined"):
            result = case.module(state="query", name=case.name, wait=1)
            equal((result.get("standing"), " stays " in str(result.get("warnings"))), (after, True), f"{history}: the wait for its vote, and the warning")

    with ThreadPoolExecutor(len(ROWS)) as pool:
        tried = [pool.submit(try_row, case, row) for case, row in zip(cases, ROWS)]
    equal([repr(row.exception()) for row in tried if row.exception()], [], "rows that failed")
    equal({p["name"]: p.get("provider") for p in c.api.items("/api/v1/probes") if p["name"].startswith("row-")},
          {case.name: case.declared.get("provider") if row[2] == "joins" else None for case, row in zip(cases, ROWS)}, "the registrations")
