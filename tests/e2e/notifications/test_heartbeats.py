# SPDX-License-Identifier: MIT
"""Another service notices when the coordinator does not work any more."""
import os
import signal
import time

from kit.jobs import Service
from lab import Lab, check, wait_for
from needs import needs


@needs("virtual")
def test_heartbeats(lab: Lab) -> None:
    """Requests come at even intervals, stay away while the program stands still, and a service that refuses them is named."""
    service = Service(lab)
    url = f"http://127.0.0.1:{service.server.server_port}/TOKEN-of-the-service"
    coordinator = lab.coordinator(heartbeats=[{"url": url, "every": "10s"}]).start()
    lab.regions(coordinator, ["tokyo"])
    lab.probe(coordinator, "tokyo-1", "tokyo")  # an empty installation sends no requests
    coordinator.stop()
    coordinator.start()
    service.wait_next("the first request")
    service.wait_next("the second one")
    os.kill(coordinator.pid, signal.SIGSTOP)
    n, began = len(service.paths), time.monotonic()
    wait_for(lambda: time.monotonic() - began > 12, "more than an interval to pass", 15)
    check(len(service.paths) == n, "a program that stands still says that it works")
    service.status = 404
    os.kill(coordinator.pid, signal.SIGCONT)
    wait_for(lambda: "HTTP status 404" in lab.cli(coordinator, "status").stdout, "`quorate status` to name the service", 30)
    check("TOKEN" not in lab.cli(coordinator, "status").stdout + coordinator.text(), "the token of the URL is shown")
    check(set(service.paths) == {"/TOKEN-of-the-service"}, f"what was requested: {service.paths}")
    coordinator.stop()
    silent = lab.coordinator().start()
    check("would go unnoticed" in silent.text(), "a coordinator that is not watched says so")
