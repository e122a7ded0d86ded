# SPDX-License-Identifier: MIT
"""Real coordinators and probes, in the laboratory of an end-to-end test."""
import contextlib
import http.client
import json
import select
import shutil
import signal
import socket
import sqlite3
import threading
import time

from kit.databases import Databases
from kit.oidc import MockProvider
from lab import Child, Coordinator, Lab, Probe, read, wait_for, write
from peers import Network, certificates

from .logs import judge_exit, judge_log
from .mocks import FIRST_DNS_PORT, Mocks
from .world import HTTP_PORT, Condition, Json, Reaction, StoreDelays, World, inbox_url, write_private

PATIENCE_S = 180  # for a start or a takeover


class Real(World):
    """One coordinator on SQLite."""
    speed = 12

    def __init__(self, lab: Lab) -> None:
        super().__init__()
        self.lab = lab
        lab.env["SSL_CERT_FILE"], certificate, key = certificates(lab, days=20, names="DNS:localhost,DNS:*.shop.test")
        lab.env["ASAN_OPTIONS"] += ":handle_abort=1:malloc_context_size=8"
        self.mocks, self.provider = Mocks(certificate, key, self.messages.append), MockProvider(lab)
        self.coordinators = self.make_coordinators()
        self.activate(self.coordinators[0])
        self.probes: dict[int, Probe] = {}
        self.running: set[Child] = set()
        self.store_delay_ms = 0
        self.store_lock = threading.Lock()
        lab.closers.append(self.store_lock.acquire)  # the thread must not outlast the database
        threading.Thread(target=self.slow_down_store, daemon=True).start()

    def make_coordinators(self) -> list[Coordinator]:
        return [Coordinator(self.lab, door={"listen": "127.0.0.1:7443", "addresses": ["127.0.0.1:7443"]})]

    def activate(self, coordinator: Coordinator) -> None:
        self.active, self.state_dir = coordinator, coordinator.dir

    # ---- programs

    def judge(self, child: Child, *accepted: int) -> None:
        self.running.discard(child)
        status = child.process.wait(PATIENCE_S)
        judge_exit(child.name, status, accepted, child.text() + "".join(self.lab.sanitizer_reports()))

    def halt(self, child: Child, kill: bool = False) -> None:
        if child in self.running:
            child.thaw()
            child.signal(signal.SIGKILL if kill else signal.SIGTERM)
            self.judge(child, -signal.SIGKILL if kill else 0)

    def await_log(self, child: Child, size: int, *events: str) -> None:
        """Waits for one of EVENTS after the first SIZE characters."""
        wait_for(lambda: not child.alive() or any(event in child.text()[size:] for event in events), f"{events} of {child.name}", PATIENCE_S)
        self.wait(0)

    def launch(self, child: Child) -> None:
        size = len(child.text())
        Child.start(child)
        self.running.add(child)
        self.await_log(child, size, "coordinator.started", "cluster.stands_by", "probe.started")
        if isinstance(child, Coordinator):
            child.api.key = read(child.dir + "/admin.key").strip()

    def hang_up(self, child: Child) -> None:
        size = len(child.text())
        child.signal(signal.SIGHUP)
        self.await_log(child, size, "config.reloaded", "config.refused")

    def now(self) -> float:
        return time.time()

    def wait(self, ms: int, connection: socket.socket | None = None) -> None:
        select.select([connection] if connection else [], [], [], ms / 1000)
        for child in [child for child in self.running if not child.alive()]:
            self.judge(child)

    def configure(self, settings: Json) -> None:
        more = {"single_sign_on": self.provider.conf(), "heartbeats": [{"url": inbox_url(1), "every": "10s"}] if "wake_after" in settings else []}
        for coordinator in self.coordinators:
            write_private(coordinator.path, json.dumps({**coordinator.conf, **more, **settings}))

    def reload(self) -> None:
        self.hang_up(self.active)

    def start(self) -> None:
        self.launch(self.active)

    def restart(self, kill: bool, downtime_s: int) -> None:
        with self.store_lock:
            self.halt(self.active, kill)
            self.wait(min(downtime_s, 20) * 1000 // self.speed)
            self.launch(self.active)

    def stop(self) -> None:
        for child in sorted(self.running, key=lambda child: child is self.active):
            self.halt(child)
        judge_log("".join(self.lab.sanitizer_reports()))

    # ---- the surroundings

    def set_site(self, site: int, condition: Condition) -> None:
        self.mocks.conditions[site] = condition

    def set_inbox(self, inbox: int, reaction: Reaction) -> None:
        self.mocks.reactions[inbox] = reaction

    def make_probe(self, number: int, token: str) -> Probe:
        """The first one uses the door. Its pin is that of the moment, so a forced rotation may lock it out."""
        options: Json = {"name_servers": [f"127.0.0.1:{FIRST_DNS_PORT + number}"], "programs": [{"name": "nap", "command": ["/bin/sleep", "1"]}]}
        if number == 0 or self.has_standby:
            options["coordinator"] = {"addresses": self.active.conf["door"]["addresses"], "pin": [self.active.status()["door"]["pin"]]}
        return Probe(self.lab, f"p{number}", token, self.active.conf["link"], **options)

    def set_probe(self, probe: int, token: str, conduct: str) -> None:
        """A slow probe is frozen, and a blind one reloads a file with an anchor that fails."""
        child = self.probes.get(probe)
        if child and (conduct == "stopped" or read(child.token_file).strip() != token):
            self.halt(child, kill=probe % 2 == 0)
        if conduct == "stopped":
            return
        if not child or child not in self.running:
            child = self.probes[probe] = self.make_probe(probe, token)
            self.launch(child)
        child.thaw()
        write_private(child.path, json.dumps({**child.conf, "anchors": [{"tcp": f"127.0.0.1:{9 if conduct == 'blind' else HTTP_PORT}"}]}))
        child.signal(signal.SIGSTOP if conduct == "slow" else signal.SIGHUP)

    def set_store(self, delays: StoreDelays) -> None:
        self.store_delay_ms = delays.state_ms // 3

    def slow_down_store(self) -> None:
        while True:
            time.sleep(0.2)
            with self.store_lock:
                if self.store_delay_ms:
                    self.block_commits(self.store_delay_ms / 1000)

    def block_commits(self, seconds: float) -> None:
        with contextlib.closing(sqlite3.connect(self.state_dir + "/store/state.db", timeout=PATIENCE_S)) as database:
            database.execute("BEGIN IMMEDIATE")
            time.sleep(seconds)

    def special_target(self, host: str) -> Json:
        return {"program": "nap", "request": {"host": host}}


class Cluster(Real):
    """Two coordinators on a PostgreSQL with a synchronous standby. Each restart is a failover."""
    has_standby = True

    def make_coordinators(self) -> list[Coordinator]:
        network = Network(self.lab)
        write("/proc/sys/net/ipv4/ip_forward", "1")  # of the test's namespace, for the replication
        self.databases = Databases(self.lab, [network.site("database-a"), network.site("database-b")])
        addresses = ["127.0.0.1:7443", "127.0.0.1:7453"]
        return [Coordinator(self.lab, name=name, store=self.databases.address, store_password_file=self.databases.password_file,
                            cluster_address=address, door={"listen": address, "addresses": addresses})
                for name, address in zip(("first", "second"), addresses)]

    def start(self) -> None:
        first, second = self.coordinators
        first.start(PATIENCE_S)
        self.running.add(first)
        for name in ("state.key", "admin.key"):
            shutil.copy(f"{first.dir}/{name}", second.dir)
        self.launch(second)
        wait_for(lambda: [item.get("obstacle") for item in first.api.items("/api/v1/coordinators")] == [None, None], "a standby", PATIENCE_S)

    def reload(self) -> None:
        for coordinator in self.coordinators:
            self.hang_up(coordinator)

    def is_active(self, coordinator: Coordinator) -> bool:
        with contextlib.suppress(OSError, http.client.HTTPException):
            listed, status = coordinator.api.get("/api/v1/coordinators"), coordinator.api.get("/api/v1/status")
            return (listed.status == status.status == 200 and not status.json["store"]["problem"] and
                    [item["address"] for item in listed.json["items"] if item["works"]] == [coordinator.conf["cluster_address"]])
        return False

    def find_active(self) -> Coordinator | None:
        for coordinator in self.coordinators:
            if not coordinator.alive() and "store.replaced" in coordinator.text()[-2000:]:
                self.judge(coordinator, 1)  # a coordinator that was replaced exits, and its service manager starts it again
                self.launch(coordinator)
        self.wait(200)
        return next((coordinator for coordinator in self.coordinators if self.is_active(coordinator)), None)

    def recover(self) -> None:
        self.activate(wait_for(self.find_active, "an active coordinator", PATIENCE_S))

    def fail_over_database(self) -> None:
        with self.store_lock:
            self.databases.fail_over()
            self.databases.add_standby()

    def block_commits(self, seconds: float) -> None:
        """Each commit of state updates this table."""
        self.databases.primary.ask(f"BEGIN; LOCK TABLE node IN EXCLUSIVE MODE; SELECT pg_sleep({seconds}); COMMIT")
