# SPDX-License-Identifier: MIT
"""Jobs that report by themselves, and a service that gets the coordinator's heartbeats."""
import http.server
import subprocess
import threading
from typing import Any

from kit.api import V1
from lab import WAIT_S, Coordinator, Lab, free_port, wait_for


def start(lab: Lab) -> Coordinator:
    """A coordinator with a door, whose certificate is its own."""
    place = f"127.0.0.1:{free_port()}"
    coordinator: Coordinator = lab.coordinator(door={"listen": place, "addresses": [place]}, url=f"https://{place}").start()
    lab.wait_settled(coordinator)
    return coordinator


def add(lab: Lab, c: Coordinator, name: str, schedule: str, **expect: str) -> dict[str, Any]:
    c.api.must("POST", f"{V1}/monitors", {"name": name, "heartbeat": schedule, "expect": expect,
                                             "alert": {"flapping": {"changes": 0}}})  # many outages in a minute
    job: dict[str, Any] = c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")
    lab.secret(job["address"].rsplit("/", 1)[1])
    return job


def curl(job: dict[str, Any], event: str = "", *options: str) -> str:
    """What people write into a crontab, and its exit status."""
    done = subprocess.run(["curl", "-fsS", "--insecure", "--pinnedpubkey", job["pins"], *options, job["address"] + event],
                          capture_output=True, text=True, timeout=WAIT_S)
    return done.stdout if done.returncode == 0 else done.stderr


class Service:
    """Counts the requests to it, as such services do, and answers each with `status`."""

    def __init__(self, lab: Lab) -> None:
        self.status, self.paths = 200, list[str]()
        service = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                service.paths.append(self.path)
                self.send_response(service.status)
                self.send_header("content-length", "0")
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)

    def wait_next(self, what: str) -> None:
        n = len(self.paths)
        wait_for(lambda: len(self.paths) > n, what, 30)
