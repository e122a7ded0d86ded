# SPDX-License-Identifier: MIT
"""A coordinator on the database of docs/postgresql.md: Patroni with two servers, of which one is a synchronous standby."""
import json
import os
import shutil
import signal
import subprocess
import time
from collections import Counter
from typing import Any

from kit.postgresql import NOBODY, PROGRAMS
from kit.targets import etcd
from kit.tls_servers import Servers
from lab import Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, Site, without_promotions

ROLE = "CREATE ROLE quorate LOGIN PASSWORD '{}'"
DATABASE = "CREATE DATABASE quorate OWNER quorate ENCODING 'UTF8' TEMPLATE template0"


class Node:
    """A server of PostgreSQL that Patroni looks after."""

    def __init__(self, lab: Lab, servers: Servers, name: str, dcs: int, password: str) -> None:
        self.port, self.api = free_port(), free_port()
        self.folder = servers.folder(name)
        self.inside = ("unshare", "-m", "sh", servers.inside, *NOBODY)
        self.password = password
        conf: dict[str, Any] = {
            "scope": "quorate", "name": name,
            "restapi": {"listen": f"127.0.0.1:{self.api}", "connect_address": f"127.0.0.1:{self.api}"},
            "etcd3": {"host": f"127.0.0.1:{dcs}"},
            "bootstrap": {
                "dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 4, "synchronous_mode": True},
                "initdb": [{"encoding": "UTF8"}, {"locale": "C.UTF-8"}, "no-sync"],
                "pg_hba": ["local all all trust", "host all all 127.0.0.1/32 scram-sha-256", "host replication all 127.0.0.1/32 scram-sha-256"]},
            "postgresql": {
                "listen": f"127.0.0.1:{self.port}", "connect_address": f"127.0.0.1:{self.port}", "data_dir": self.folder + "/data",
                "basebackup": [{"checkpoint": "fast"}], "bin_dir": PROGRAMS.rstrip("/"), "pgpass": self.folder + "/pgpass",
                "authentication": {"superuser": {"username": "postgres", "password": password}, "replication": {"username": "copier", "password": password}},
                "parameters": {"unix_socket_directories": self.folder, "fsync": "off"}}}
        path = write(self.folder + "/patroni.yml", json.dumps(conf), 0o600)
        for owned in (self.folder, path):
            shutil.chown(owned, "nobody")
        self.child = Child(lab, name, [*self.inside, "/usr/bin/patroni", path]).start()
        self.child.ends = (0, 1, -signal.SIGTERM, -signal.SIGKILL, 137)
        lab.closers.append(self.lose)

    def sql(self, text: str) -> str:
        done = subprocess.run([*self.inside, PROGRAMS + "psql", "-XAtq", "-h", self.folder, "-p", str(self.port), "-U", "postgres", "-c", text],
                              env={**os.environ, "PGPASSWORD": self.password}, capture_output=True, text=True, timeout=30)
        return done.stdout.strip()

    def writes(self) -> bool:
        return self.sql("SELECT pg_is_in_recovery()") == "f"

    def lose(self) -> None:
        """The machine is lost: Patroni and its server are gone at once."""
        pid = self.folder + "/data/postmaster.pid"
        self.child.kill()
        if os.path.exists(pid):
            try:
                os.kill(int(read(pid).split()[0]), signal.SIGKILL)
            except ProcessLookupError:
                pass


@needs("netns", "root", "monitoring", "servers", "slow", seconds=70)
def test_postgresql_patroni(lab: Lab) -> None:
    """The machine of the primary is lost while a site is down: Patroni promotes the standby, which has everything, and the coordinator finds it."""
    servers, password = Servers(lab), lab.secret("Sesame-und-Patroni")
    dcs = etcd(lab, "etcd")
    first = Node(lab, servers, "db1", dcs, password)
    wait_for(first.writes, "the first server to accept writes", 60)
    for statement in (ROLE.format(password), DATABASE):
        first.sql(statement)
    second = Node(lab, servers, "db2", dcs, password)
    wait_for(lambda: first.sql("SELECT sync_state FROM pg_stat_replication") == "sync", "the synchronous standby", 60)

    receiver, shop, blog = Receiver(lab), Site(lab, "shop"), Site(lab, "blog")
    coordinator = lab.coordinator(store=f"postgresql://quorate@127.0.0.1:{first.port},127.0.0.1:{second.port}/quorate",
                                  store_password_file=write(lab.file("store.password"), password + "\n", 0o600), channels=[receiver.channel]).start(60)
    check("no synchronous standby" not in coordinator.text(), "it sees the synchronous standby")
    lab.trio(coordinator)
    monitors = [lab.monitor(coordinator, name, "http", site.url) for name, site in (("shop", shop), ("blog", blog))]
    for monitor in monitors:
        lab.wait_state(coordinator, monitor, "up", 60)
    lab.wait_settled(coordinator)
    shop.down()
    case = receiver.wait("the alert", 60, type="alert.opened").alert["case"]

    first.lose()
    began = time.monotonic()
    blog.down()
    wait_for(lambda: len(receiver.messages(type="alert.opened")) == 2, "the alert about the second site", 60)
    told_s = time.monotonic() - began
    wait_for(second.writes, "the standby to be promoted", 60)
    wait_for(lambda: "store.recovered part=state" in coordinator.text(), "the coordinator to find the new primary", 60)
    print(f"    the second alert came after {told_s:.1f} s; the coordinator writes again after {time.monotonic() - began:.1f} s")
    check(case in [a["case"] for a in coordinator.alerts(state="open")], "the alert of before")
    for site in (shop, blog):
        site.up()
    receiver.wait("the ends", 60, count=2, type="alert.closed")
    types = Counter(d.type for d in without_promotions(receiver.messages()) if d.type.startswith("alert."))
    equal(types, Counter({"alert.opened": 2, "alert.closed": 2}), "what was told")
    equal(second.sql("SELECT count(*) > 0 FROM pg_tables WHERE schemaname = 'quorate'"), "f", "the tables are in the database quorate, not in postgres")
