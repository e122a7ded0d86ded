# SPDX-License-Identifier: MIT
"""Two coordinators, a database with a synchronous standby, and nine probes in three regions. Each place has a network namespace of its
own, and the roads between them can be cut, also in one direction only. Receiver and targets are at 10.77.0.1, where everybody gets."""
from __future__ import annotations

import http.client
import os
import shutil
import signal
import time
from collections.abc import Sequence

from kit.clocks import WallClock
from kit.databases import Databases
from kit.probes import NOWHERE
from lab import Api, Child, Coordinator, Lab, Probe, check, wait_for
from peers import Network, NetworkSite, Receiver, run

HERE = "10.77.0.1"
DOOR = 7443
REGIONS = ("tokyo", "frankfurt", "virginia")
PER_REGION = 3
RESTART_S = 2.0  # RestartSec= of the coordinator's unit


class Roads:
    """Between the sites of a network, through this namespace."""

    def __init__(self) -> None:
        run("sysctl", "-qw", "net.ipv4.ip_forward=1")
        run("nft", "add table inet roads; add set inet roads cut { type ipv4_addr . ipv4_addr; }; "
            "add chain inet roads way { type filter hook forward priority 0; }; add rule inet roads way ip saddr . ip daddr @cut drop")

    def _each(self, verb: str, pairs: list[tuple[NetworkSite, NetworkSite]]) -> None:
        if pairs:
            run("nft", f"{verb} element inet roads cut {{ {', '.join(f'{a.address} . {b.address}' for a, b in pairs)} }}")

    def cut(self, pairs: list[tuple[NetworkSite, NetworkSite]]) -> None:
        """What the first of each pair sends to the second vanishes."""
        self._each("add", pairs)

    def heal(self, pairs: list[tuple[NetworkSite, NetworkSite]]) -> None:
        self._each("delete", pairs)


class Member(Coordinator):
    """One of the coordinators, with a wall clock of its own. It is started again when it ends, as its unit says."""

    ends = (*Coordinator.ends, 1, -signal.SIGTERM)  # one that was replaced, and one that is just taking over when the test ends

    def __init__(self, lab: Lab, site: NetworkSite, databases: Databases, addresses: list[str], receivers: Sequence[Receiver]) -> None:
        """The first of RECEIVERS is the operator's channel; organizations may have channels to the others."""
        self.site, self.clock = site, WallClock(lab, site.name)
        self.address = f"{site.address}:{DOOR}"
        self.ended_at = 0.0
        self.log_from = 0  # where its present run begins in its log
        self.wanted = True  # False while a harm keeps it down
        super().__init__(lab, [receivers[0].channel], [*site.prefix, *self.clock.prefix], site.name, store=databases.address,
                         store_password_file=databases.password_file, cluster_address=self.address,
                         receivers={"allow": [f"{HERE}/32"], "ports": [one.port for one in receivers]},
                         door={"listen": self.address, "addresses": addresses})
        self.api = Api(socket_path=self.conf["api"]["socket"])

    def start(self, timeout: float = 10) -> Member:
        self.log_from = len(self.text())
        super().start(timeout)
        return self

    def begin(self) -> None:
        """Starts the program, and does not wait for it."""
        self.log_from = len(self.text())
        Child.start(self)
        self.ended_at = 0.0

    def revive(self) -> None:
        """What systemd does."""
        now = time.monotonic()
        if self.alive() or not self.wanted:
            return
        self.ended_at = self.ended_at or now
        if now - self.ended_at >= RESTART_S:
            self.begin()

    def last_said(self, event: str) -> int:
        """Where its present run has logged EVENT last; -1: nowhere, or it does not run."""
        return self.text().rfind(event, self.log_from) if self.alive() else -1

    def works(self) -> bool:
        """Whether this coordinator has the work: its API might be answered by the other one."""
        return self.last_said("coordinator.started") > self.last_said("cluster.stands_by")

    def stands_by(self) -> bool:
        return self.last_said("cluster.stands_by") > self.last_said("coordinator.started")

    def judges(self) -> bool:
        """Whether it works, and opens and closes alerts again after its start."""
        try:
            answer = self.api.get("/api/v1/status") if self.works() else None
        except (OSError, http.client.HTTPException):
            return False
        return answer is not None and answer.status == 200 and answer.json["hold"] is False


class Stage:
    def __init__(self, lab: Lab, network: Network, receivers: Sequence[Receiver], program: str | None = None) -> None:
        self.lab, self.roads, self.began = lab, Roads(), time.monotonic()
        sites = {name: network.site(name) for name in ("database-1", "database-2", "coordinator-1", "coordinator-2", *REGIONS)}
        self.regions = [sites[name] for name in REGIONS]
        self.databases = Databases(lab, [sites["database-1"], sites["database-2"]])
        homes = [sites["coordinator-1"], sites["coordinator-2"]]
        addresses = [f"{home.address}:{DOOR}" for home in homes]
        self.members = [Member(lab, home, self.databases, addresses, receivers) for home in homes]
        for member in self.members:
            member.argv[0] = program or member.argv[0]
        self.first = self.members[0].start(60)
        self.probes = self._probes(addresses)
        self._second()

    def _second(self) -> None:
        second = self.members[1]
        for name in ("state.key", "admin.key"):
            shutil.copy(os.path.join(self.first.dir, name), second.dir)
        second.start(60)
        check(second.stands_by(), "the second coordinator stands by")

    def _probes(self, addresses: list[str]) -> list[Probe]:
        lab, door = self.lab, {"addresses": addresses, "pin": [self.first.status()["door"]["pin"]]}
        lab.regions(self.first, REGIONS)
        probes = [lab.probe(self.first, f"{region.name}-{i + 1}", region.name, link=NOWHERE, prefix=region.prefix, coordinator=door).start()
                  for region in self.regions for i in range(PER_REGION)]
        lab.wait_connected(self.first, *probes, timeout=60)
        return probes

    def working(self) -> Member | None:
        return next((m for m in self.members if m.works()), None)

    def revive(self) -> None:
        for member in self.members:
            member.revive()

    def wait_whole(self) -> Member:
        """Until one coordinator judges and the other stands by; the one that judges."""
        def whole() -> Member | None:
            self.revive()
            judging = next((m for m in self.members if m.judges()), None)
            return judging if judging and any(m.stands_by() for m in self.members) else None
        found: Member = wait_for(whole, "one coordinator that judges, and one that stands by", 90)
        return found
