# SPDX-License-Identifier: MIT
"""Coordinators on PostgreSQL, alone and as a pair."""
import os
import shutil
import subprocess
import time

from kit.postgresql import Postgresql
from kit.released import NOW, Programs
from lab import BUILD, Coordinator, Lab, Probe, check, equal, free_port, wait_for

TAKES_MS = 20000  # the promise is 10 s on a machine that has nothing else to do; the times are printed


def coordinator_on(lab: Lab, server: Postgresql, **options: object) -> Coordinator:
    return lab.coordinator(store=server.address, store_password_file=server.password_file, **options)


def run_store_tests(lab: Lab, server: Postgresql) -> None:
    for program in ("store_conformance_test", "store_postgres_test"):
        run = subprocess.run([os.path.join(BUILD, "tests/unit", program)], capture_output=True, text=True, timeout=300,
                             env={**lab.env, "QUORATE_TEST_POSTGRESQL": server.address, "PGPASSWORD": server.password})
        equal(run.returncode, 0, program + run.stderr[-3000:])
        check("SKIPPED" not in run.stdout + run.stderr, f"{program} ran on PostgreSQL")


class Pair:
    """Coordinators on one database. The first one works at the beginning."""

    def __init__(self, lab: Lab, alone: bool = False, patience_ms: int = 0, server: Postgresql | None = None, programs: Programs = NOW,
                 **options: object) -> None:
        """ALONE: only the first one runs, and says nothing of the second. PATIENCE_MS: outages are told without the database after this time."""
        self.lab, self.server = lab, server or Postgresql(lab).start()
        self.addresses = [f"127.0.0.1:{free_port()}" for _ in range(2)]
        self.all = [coordinator_on(lab, self.server, name=name, cluster_address=address,
                                   door={"listen": address, "addresses": self.addresses}, **options)
                    for name, address in zip(("first", "second"), self.addresses)]
        self.first, self.second = self.all
        for coordinator in self.all:
            programs.run(coordinator)
            coordinator.ends = (*coordinator.ends, 1)  # one that was replaced ends with 1
            if patience_ms:
                coordinator.env = {**coordinator.env, "QUORATE_TEST_WITHOUT_DATABASE_MS": str(patience_ms)}
        if alone:
            self.first.configure(door={"listen": self.addresses[0], "addresses": self.addresses[:1]})
        self.first.start(60)
        if not alone:
            self.stand_by(self.second)

    def stand_by(self, coordinator: Coordinator) -> None:
        """Starts COORDINATOR. It answers the API by the other one."""
        for name in ("state.key", "admin.key"):
            if not os.path.exists(os.path.join(coordinator.dir, name)):
                shutil.copy(os.path.join(self.first.dir, name), coordinator.dir)
        coordinator.start(60)
        check(coordinator.text().rindex("cluster.stands_by") > coordinator.text().rfind("coordinator.started"), "it stands by")

    def trio(self) -> list[Probe]:
        """Three probes that know both doors."""
        pin = self.first.status()["door"]["pin"]
        probes: list[Probe] = self.lab.trio(self.first, coordinator={"addresses": self.addresses, "pin": [pin]})
        return probes


def works(coordinator: Coordinator, monitor: str, state: str) -> bool:
    """Whether COORDINATOR itself judges the monitor, and says STATE."""
    if coordinator.text().rfind("coordinator.started") < coordinator.text().rfind("cluster.stands_by") or not coordinator.api.answers():
        return False
    explained = coordinator.api.get(f"/api/v1/monitors/{monitor}/explain")
    return explained.status == 200 and not explained.json["held"] and explained.json["state"] == state


def judged(what: str, since: float, coordinator: Coordinator, monitor: str, state: str) -> None:
    wait_for(lambda: works(coordinator, monitor, state), f"{coordinator.name} to judge after {what}", TAKES_MS / 1000)
    print(f"judged again {time.monotonic() - since:.1f} s after {what}")


def coordinators(asked: Coordinator) -> dict[str, tuple[bool, str | None]]:
    """Whether each one works, and why it could not take over; by their addresses."""
    return {one["address"]: (one["works"], one["obstacle"]) for one in asked.api.items("/api/v1/coordinators")}
