# SPDX-License-Identifier: MIT
"""Sources of monitors: discovery, blackbox_exporter and Zabbix."""
import json
import os
import subprocess
from typing import Any

from kit.commands import run_script
from kit.zabbix import Zabbix
from lab import BUILD, PEERS, Coordinator, Lab, equal, read, write

GONE = "its target is not in discover/fleet any more"
EXPORTER = os.path.join(PEERS.replace("build/peers", "build/peers-exporter"), "prometheus-blackbox-exporter")
Monitors = dict[str, dict[str, Any]]


class Discovery:
    """A discover.yml with a source `fleet`, and `quorate discover --once` with it."""

    def __init__(self, lab: Lab, coordinator: Coordinator, **source: Any) -> None:
        self.lab, self.coordinator = lab, coordinator
        self.targets, self.conf = lab.file("targets.json"), lab.file("discover.yml")
        self.source = {"name": "fleet", "file_sd": [self.targets], "interval": "1s",
                       "template": {"name": "{label name}", "tcp": "{host}:443", "labels": {"team": "{label team}"}}, **source}
        write(self.conf, json.dumps({"sources": [self.source]}))

    def list(self, *names: str, **labels: str) -> None:
        """The file with one target for each name."""
        write(self.targets, json.dumps([{"targets": [f"{name}.example"], "labels": {"name": name, **labels}} for name in names]))

    def begin(self, *options: str) -> subprocess.Popen[str]:
        """Starts a look."""
        env = {**self.lab.env, "QUORATE_URL": f"http://127.0.0.1:{self.coordinator.port}", "QUORATE_API_KEY": self.coordinator.api.key}
        return subprocess.Popen([os.path.join(BUILD, "quorate"), "discover", "-c", self.conf, "--once", *options], env=env,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def look(self, *options: str, code: int = 0) -> str:
        """Once: what it says."""
        look = self.begin(*options)
        said = look.communicate(timeout=120)[0]
        equal(look.returncode, code, f"exit code of a look: {said}")
        return said

    def monitors(self) -> dict[str, str]:
        """name -> "on", or why it is paused."""
        items = self.coordinator.api.items("/api/v1/monitors?source=discover/fleet")
        return {m["name"]: m["pause"].get("reason", "?") if "pause" in m else "on" for m in items}


def convert(lab: Lab, c: Coordinator, zabbix: Zabbix, arguments: str) -> tuple[Monitors, str]:
    """The monitors by their names, and the report in one line. The file is imported.json."""
    run_script(lab, c, f"rm -f secrets.sh; ZABBIX_TOKEN={zabbix.token} quorate import zabbix {arguments} -o json --report report.txt --secrets secrets.sh >imported.json")
    return {m["name"]: m for m in json.loads(read(lab.file("imported.json")))["monitors"]}, " ".join(read(lab.file("report.txt")).split())
