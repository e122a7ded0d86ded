# SPDX-License-Identifier: MIT
"""A real Prometheus that scrapes a coordinator of the laboratory, with the alert rules that the packages bring."""
import http.client
import json
import os
import signal
import subprocess
import urllib.parse
from typing import Any

from lab import PEERS, ROOT, Child, Coordinator, Lab, check, free_port, wait_for, write

PROGRAMS = PEERS.replace("build/peers", "build/peers-monitoring")
RULES = os.path.join(ROOT, "packaging/monitoring/prometheus-rules.yml")


def promtool(*argv: str) -> str:
    """What `promtool ARGV` prints; a status other than 0 fails the test."""
    done = subprocess.run([os.path.join(PROGRAMS, "promtool"), *argv], capture_output=True, text=True, timeout=60)
    check(done.returncode == 0, f"promtool {' '.join(argv)}:\n{done.stdout}{done.stderr}")
    return done.stdout


def scrape_of(lab: Lab, coordinator: Coordinator, rules: list[str], **job: Any) -> dict[str, Any]:
    """A configuration that scrapes COORDINATOR each second, as the job of the manual with the further settings JOB."""
    key = write(lab.file("prometheus.key"), coordinator.api.key, 0o600)
    return {"global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": rules,
            "scrape_configs": [{"job_name": "quorate", "authorization": {"credentials_file": key},
                                "static_configs": [{"targets": [f"127.0.0.1:{coordinator.port}"]}], **job}]}


class Prometheus(Child):
    """Runs with SETTINGS, which are in the lab's prometheus.yml."""

    ends = (0, -signal.SIGKILL)

    def __init__(self, lab: Lab, settings: dict[str, Any]) -> None:
        self.port = free_port()
        conf = write(lab.file("prometheus.yml"), json.dumps(settings))
        super().__init__(lab, "prometheus", [os.path.join(PROGRAMS, "prometheus"), f"--config.file={conf}", f"--storage.tsdb.path={lab.file('tsdb')}",
                                             f"--web.listen-address=127.0.0.1:{self.port}"])
        self.start()
        wait_for(lambda: self.alive() and self.query("up == 1"), "Prometheus to scrape a target", 60)

    def get(self, path: str, **parameters: str) -> Any:
        """The data of an answer of Prometheus's API; None while it does not listen."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=20)
        try:
            connection.request("GET", f"/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
            answer = json.loads(connection.getresponse().read())
        except (ConnectionError, json.JSONDecodeError):  # it also refuses queries while it starts
            return None
        finally:
            connection.close()
        check(answer["status"] == "success", f"Prometheus refuses {path} {parameters}: {answer}")
        return answer["data"]

    def query(self, expression: str) -> list[dict[str, str]]:
        """The labels of each series that EXPRESSION has now."""
        return [series["metric"] for series in (self.get("query", query=expression) or {"result": []})["result"]]

    def values(self, expression: str) -> list[tuple[dict[str, str], float]]:
        """The labels and the value of each series that EXPRESSION has now."""
        return [(series["metric"], float(series["value"][1])) for series in self.get("query", query=expression)["result"]]

    def labels(self) -> dict[str, set[str]]:
        """Each metric of the coordinator, with the labels of its series."""
        found: dict[str, set[str]] = {}
        for series in self.get("series", **{"match[]": '{job="quorate"}'}):
            found.setdefault(series.pop("__name__"), set()).update(series)
        return found
