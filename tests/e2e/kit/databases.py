# SPDX-License-Identifier: MIT
"""A PostgreSQL server and its synchronous standby, each in a network namespace of its own, and what a manager such as Patroni does
with them."""
from __future__ import annotations

import os
import shutil

from kit.coordinators import fill
from kit.postgresql import Postgresql
from kit.tls_servers import Servers
from lab import Failure, Lab, wait_for
from peers import NetworkSite, run

EVERYBODY = "10.77.0.0/16"
# A server notices within seconds that the other one is not reached, and comes back soon.
PROMPT = {"wal_sender_timeout": "4s", "wal_receiver_timeout": "4s", "wal_retrieve_retry_interval": "300ms", "tcp_user_timeout": "5s",
          "shared_buffers": "32MB", "min_wal_size": "32MB", "max_wal_size": "64MB", "log_line_prefix": "%m (%n) [%p] %a "}


DISK_MB = 300


class Replica(Postgresql):
    """One of two servers, on a small disk of its own. Its role is decided by what its folder has."""

    def __init__(self, lab: Lab, servers: Servers, site: NetworkSite, first: bool) -> None:
        self.first, self.site = first, site
        super().__init__(lab, site.name, servers, site.address, site.prefix)
        for name, value in PROMPT.items():
            self.argv += ["-c", f"{name}={value}"]

    def make_data(self) -> None:
        os.makedirs(self.data)
        run("mount", "-t", "tmpfs", "-o", f"size={DISK_MB}m,mode=0700,uid=nobody,gid=nogroup", "tmpfs", self.data)
        if not self.first:
            return
        super().make_data()
        with open(self.data + "/pg_hba.conf", "a") as f:
            f.write(f"host all all {EVERYBODY} scram-sha-256\nhost replication all {EVERYBODY} scram-sha-256\n")

    def configure(self, name: str, value: str) -> None:
        self.ask(f"ALTER SYSTEM SET {name} = '{value}'")
        self.ask("SELECT pg_reload_conf()")

    def fill_disk(self) -> None:
        fill(self.data + "/hog")

    def empty_disk(self) -> None:
        """With room again, the server is started if it has ended, as it does when it cannot write its log."""
        os.remove(self.data + "/hog")
        wait_for(self._answers, f"{self.name} to answer again", 60, asserts=False)

    def _answers(self) -> bool:
        if not self.alive():
            self.start()
        try:
            return bool(self.ask("SELECT 1"))
        except Failure:
            return False

    def follow(self, primary: Replica) -> None:
        """Begins anew as the standby of PRIMARY, with a copy of its data."""
        shutil.rmtree(self.data, ignore_errors=True)  # what is in it: the disk stays
        self.run("pg_basebackup", "-D", self.data, "-d", f"host={primary.site.address} user=quorate connect_timeout=2", "-R", "-c", "fast", "--no-sync")
        self.start()
        self.configure("synchronous_standby_names", "")  # for the time when it is the primary, and alone


class Databases:
    """The primary waits for the standby with each commit, whenever there is one."""

    def __init__(self, lab: Lab, sites: list[NetworkSite]) -> None:
        servers = Servers(lab)
        self.primary, self.standby = (Replica(lab, servers, site, first=site is sites[0]) for site in sites)
        self.primary.start()
        self.password_file = self.primary.password_file
        self.address = f"postgresql://quorate@{','.join(site.address for site in sites)}/postgres"
        self.add_standby()

    @property
    def servers(self) -> list[Replica]:
        return [self.primary, self.standby]

    def has_standby(self) -> bool:
        return self.primary.ask("SELECT sync_state FROM pg_stat_replication") == [["sync"]]

    def add_standby(self) -> None:
        self.standby.follow(self.primary)
        self.primary.configure("synchronous_standby_names", "*")
        wait_for(self.has_standby, "a synchronous standby", 30, asserts=False)
        self.primary.ask("SELECT pg_logical_emit_message(true, 'complete', '')")  # returns when the standby has everything before it

    def fail_over(self) -> None:
        """The standby becomes the primary, after the end of the old one."""
        self.primary.crash()
        self.standby.ask("SELECT pg_promote()")
        self.primary, self.standby = self.standby, self.primary

