# SPDX-License-Identifier: MIT
"""Probes that speak the link, but whose results a test decides. They report every monitor each second, and ignore bursts."""
import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Callable
from typing import Any

from kit.wire import Wire
from lab import WAIT_S, Coordinator, Lab

# (the monitor's name, the number of the report) -> members of the result
Script = Callable[[str, int], dict[str, Any]]


class ScriptedProbe:
    """One session, which lasts until stop(). NOW is the coordinator's wall clock."""

    def __init__(self, lab: Lab, coordinator: Coordinator, name: str, token: str, script: Script, now: Callable[[], float]) -> None:
        self.script, self.now = script, now
        self.assigned: dict[str, dict[str, Any]] = {}
        self.reports = 0  # that had results, and have a receipt
        self.stopped = threading.Event()
        self.report, self.orders = Wire(coordinator.report_port, timeout=WAIT_S), Wire(coordinator.orders_port, timeout=WAIT_S)
        self.session = self.report.hello(name, token, compares=True)
        self.threads = [threading.Thread(target=self.run, args=(loop,), daemon=True) for loop in (self.poll, self.send_reports)]
        for thread in self.threads:
            thread.start()
        lab.closers.append(self.stop)

    def run(self, loop: Callable[[], None]) -> None:
        try:
            loop()
        except OSError:
            if not self.stopped.is_set():
                raise

    def poll(self) -> None:
        revision = 0
        while not self.stopped.is_set():
            orders = self.orders.ask({"type": "poll", "session": self.session, "revision": revision})
            if orders.get("stale_session"):
                raise ConnectionError("the session has ended")
            revision = orders.get("revision", revision)
            assigned = {**self.assigned, **{a["monitor"]["id"]: a for a in orders.get("assign", [])}}
            self.assigned = {id: a for id, a in assigned.items() if id not in orders.get("drop", [])}

    def send_reports(self) -> None:
        sequence = itertools.count(1)
        while not self.stopped.wait(1):
            now = self.now()
            results = [{"monitor": id, "monitor_revision": a["monitor"]["revision"], "assignment": a["assignment"], "sequence": next(sequence),
                        "started_at": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now)), "duration_ms": 3, "age_ms": 0, "verdict": "up",
                        **self.script(a["monitor"]["name"], self.reports)} for id, a in self.assigned.items()]
            self.report.ask({"type": "report", "session": self.session, "sent_wall_ms": int(now * 1000), "results": results})
            self.reports += bool(results)

    def stop(self) -> None:
        self.stopped.set()
        for wire in (self.report, self.orders):
            with contextlib.suppress(OSError):  # it is closed already
                wire.socket.shutdown(socket.SHUT_RDWR)
        for thread in self.threads:
            thread.join(WAIT_S)
        self.report.close()
        self.orders.close()
