# SPDX-License-Identifier: MIT
"""The images and static programs that were built, and an operator who uses Docker."""
import glob
import http.client
import json
import os
import platform
import re
import shutil
import ssl
import subprocess
import time
from typing import Any

from kit.docker_host import NEAR, NEAR6, SLOW_S, DockerHost
from lab import ROOT, Failure, Lab, Skip, check, equal, read
from peers import Names, Nginx, Receiver

FOLDER = os.path.join(ROOT, "packaging/containers")
LARGEST = {"quorate-probe": 55_000_000, "quorate-coordinator": 65_000_000}  # bytes of files
THREE = ["tokyo", "frankfurt", "virginia"]
FILES = ("compose.yml", "coordinator.yml", "probe.yml")
HERE = "cd ~/quorate/packaging/containers\n"
ALLOW = f"echo 'allow: [{NEAR}/32, \"{NEAR6}/128\"]' >>probe.yml"
PROCESSORS = {"amd64": "x86_64", "arm64": "aarch64", "armhf": "arm"}
HTTP3 = "quorate-probe-http3"


def archive(name: str, folder: str = "build/images") -> str:
    """The newest archive in FOLDER of the image NAME for this machine."""
    arch = subprocess.run(["dpkg", "--print-architecture"], check=True, capture_output=True, text=True).stdout.strip()
    archives = glob.glob(os.path.join(ROOT, folder, f"{name}_*_{arch}.tar"))
    if not archives:
        raise Skip(f"needs the image {name} in {folder}")
    return max(archives, key=os.path.getmtime)


def commands(heading: str) -> list[str]:
    """The blocks of commands in a section of the page."""
    section = re.split(r"(?m)^#+ ", read(os.path.join(ROOT, "docs/containers.md")).partition(f"# {heading}\n")[2])[0]
    return re.findall(r"(?ms)^```sh\n(.*?)^```", section)


class Operator:
    """The reader of the page, on a host with Docker."""

    def __init__(self, lab: Lab) -> None:
        self.host = DockerHost(lab)
        Names(lab, NEAR)
        self.host.boot().sh("git config --global user.name Operator; git config --global user.email operator@example.com; git init -q -b main origin")
        self.key, self.here = "", HERE

    def publish(self, files: dict[str, str], images: str) -> None:
        """Commits a version with the FILES of packaging/containers. A build of it results in the images in the folder IMAGES."""
        stages = ""
        for name in LARGEST:
            shutil.copyfile(archive(name, images), os.path.join(self.host.shared, "image.tar"))
            stages += f"FROM {self.host.sh('docker load --quiet </mnt/image.tar').split()[-1]} AS {name}\n"
            os.remove(os.path.join(self.host.shared, "image.tar"))
        check("interval: 5s, timeout: 10s" in files["compose.yml"], "the health check in compose.yml")
        slow = files["compose.yml"].replace("interval: 5s, timeout: 10s", f"interval: 1h, timeout: {SLOW_S}s, start_period: {SLOW_S}s, start_interval: 2s")
        for name, text in {**files, "compose.yml": slow, "Containerfile": stages}.items():
            self.host.sh(f"mkdir -p origin/packaging/containers; cat >origin/packaging/containers/{name}", text)
        self.host.sh("cd origin; cat >.dockerignore; git add .; git commit -q -m version", read(os.path.join(ROOT, ".dockerignore")))

    def publish_current(self) -> None:
        self.publish({name: read(os.path.join(FOLDER, name)) for name in FILES}, "build/images")

    def sh(self, script: str, typed: str = "") -> str:
        return self.host.sh(self.here + script, typed)

    def read_key(self) -> None:
        self.key = self.sh("sudo cat /var/lib/docker/volumes/quorate_coordinator/_data/admin.key").strip()

    def api(self, path: str, body: Any = None) -> Any:
        """A request to the published port, which costs much less than `docker compose exec`. None: there is no response."""
        connection = http.client.HTTPSConnection("127.0.0.1", 7443, timeout=120, context=ssl._create_unverified_context())
        try:
            connection.request("POST" if body else "GET", "/api/v1/" + path, body and json.dumps(body),
                               {"Authorization": "Bearer " + self.key, "Content-Type": "application/json"})
            response = connection.getresponse()
            text = response.read()
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()
        check(response.status // 100 == 2, f"{path}: {text!r}")
        return json.loads(text)

    def wait(self, path: str, wanted: Any, what: str) -> Any:
        """Until the function WANTED accepts the response. wait_for() would poll too often for the guest."""
        deadline = time.monotonic() + SLOW_S
        while not ((found := self.api(path)) and wanted(found)):
            if time.monotonic() > deadline:
                raise Failure(f"waited {SLOW_S} s for {what}; last seen: {found}")
            time.sleep(2)
        return found

    def has_probes(self, names: list[str]) -> list[dict[str, Any]]:
        """Exactly these probes exist, and they vote."""
        probes = self.wait("probes", lambda found: all(probe["standing"] == "voting" for probe in found["items"]), "the probes to vote")["items"]
        equal([probe["name"] for probe in probes], sorted(f"{name}-1" for name in names), "the probes")
        return probes

    def monitor(self, name: str, url: str) -> None:
        """Adds a monitor, which must come up."""
        self.api("monitors", {"name": name, "type": "http", "target": url, "interval": "30s", "timeout": "20s"})
        self.is_up(name)

    def is_up(self, monitor: str) -> None:
        self.wait(f"monitors/{monitor}", lambda found: found["state"] == "up", f"{monitor} to be up")


def add_channel(me: Operator, receiver: Receiver, url: str) -> None:
    """A webhook, whose secret is in the password file of the page."""
    me.sh(commands("Password files")[0], receiver.secret + "\n")
    me.sh("cat >>coordinator.yml", f"wake_after: 0s\nchannels: [{{name: ops, webhook: '{url}', secret_file: /etc/quorate/secrets/smtp.password}}]\n")


def reports_outage(me: Operator, shop: Nginx, receiver: Receiver) -> None:
    equal(receiver.messages(kind="down"), [], "alerts before the outage")
    shop.stop()
    me.wait("status", lambda _: receiver.messages(kind="down"), "the outage to reach the channel")
    equal(receiver.problems, [], "faults of the signatures")


def native():
    return next(name for name, processor in PROCESSORS.items() if processor == platform.machine())


def built(program, arch):
    found = glob.glob(f"{ROOT}/build/static/{program}-[0-9]*-linux-{arch}")
    equal(len(found), 1, f"files of {program} from `make static {'HTTP3=1 ' * (program == HTTP3)}ARCH={arch}`")
    return found[0]
