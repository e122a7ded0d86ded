# SPDX-License-Identifier: MIT
"""The images of packaging/containers, and what is started with them: the Compose file as it stands, and the manifest for Kubernetes."""
import glob
import json
import os
import re
import shutil
import stat
import subprocess
from typing import Any

import yaml
from deployment.containers import Image, Service
from kit.artifacts import FOLDER, LARGEST, THREE, archive
from kit.probes import name_server
from lab import ROOT, Child, Lab, Skip, check, equal, free_port, patient, read, wait_for, write
from needs import needs
from peers import Nginx, run, server


def look_at(name: str, image: Image) -> None:
    """Small, without privileges, and nothing in it belongs to its user but the folders for volumes."""
    check(image.bytes < LARGEST[name], f"{name} has {image.bytes} bytes")
    user = int(image.config["User"].split(":")[0])
    check(user > 0, f"{name} runs as {image.config['User']}")
    own = []
    for at, folders, files in os.walk(image.root):
        for path in (os.path.join(at, entry) for entry in folders + files):
            state = os.lstat(path)
            check(not state.st_mode & (stat.S_ISUID | stat.S_ISGID) or stat.S_ISLNK(state.st_mode), f"{path} gives privileges")
            if state.st_uid == user:
                own.append(path[len(image.root):])
    equal(sorted(own), {"quorate-probe": ["/var/lib/quorate-probe"], "quorate-coordinator": ["/join", "/var/lib/quorate-coordinator"]}[name], "its own")
    equal(os.path.exists(image.root + "/bin/sh"), name == "quorate-coordinator", f"a shell in {name}")


def released(name: str) -> str:
    """The file NAME of packaging/containers in 0.3.0, the last version that gave each installation three probes."""
    commit = dict(line.split() for line in read(os.path.join(ROOT, "tests/released")).splitlines() if not line.startswith("#"))["0.3.0"]
    done = subprocess.run(["git", "-C", ROOT, "show", f"{commit}:packaging/containers/{name}"], capture_output=True, text=True)
    if done.returncode:
        raise Skip(f"needs the history back to 0.3.0: {done.stderr.strip()}")
    return done.stdout


class Composed:
    """The services of compose.yml, started in its order."""

    def __init__(self, lab: Lab) -> None:
        name_server(lab)
        self.lab, self.images = lab, {name: Image(archive(name), lab.file("images", name)) for name in LARGEST}
        self.file: dict[str, Any] = yaml.safe_load(read(os.path.join(FOLDER, "compose.yml")))
        self.services: dict[str, Service] = {}
        self.children: dict[str, Child] = {}
        self.starts = 0
        names = "\n".join(f"127.0.0.1 {name}" for name in ["localhost", *self.file["services"]])
        run("mount", "--bind", write(lab.file("hosts"), names + "\n"), "/etc/hosts")
        self.backups = lab.file("clone", "daily-backups")
        os.makedirs(self.backups)  # as Docker does
        # As the page says for a site in a private network.
        self.files = {".": lab.file("clone"), "./daily-backups": self.backups, **{f"./{name}": write(lab.file("clone", name), read(os.path.join(FOLDER, name)) + more)
                                                 for name, more in (("coordinator.yml", ""), ("probe.yml", "allow: [127.0.0.0/8]\n"))}}

    def up(self, probes: list[str]) -> None:
        """Starts all services that are in no profile. Then exactly the PROBES exist, and they vote."""
        self.starts += 1
        for name, wanted in self.file["services"].items():
            if "profiles" not in wanted:
                self.start(name)
        for name, child in self.children.items():
            if self.file["services"][name]["restart"] == "no":
                equal(child.process.wait(patient(40)), 0, f"the exit code of {name}: {child.text()}")
        equal([probe["name"] for probe in json.loads(self.quorate("probe", "list", "--output", "json"))["items"]], sorted(f"{name}-1" for name in probes), "the probes")
        for name in probes:
            wait_for(lambda name=name: self.voting(f"{name}-1"), f"{name} to vote", 40)

    def down(self) -> None:
        """Removes the containers, and keeps the volumes."""
        for child in reversed(self.children.values()):
            child.stop()
        self.services, self.children = {}, {}

    def volume(self, *path: str) -> str:
        return self.lab.file("volumes", *path)

    def add(self, name: str, wanted: dict[str, Any], **files: str) -> Service:
        service = Service(name, wanted, self.images[wanted["image"]], self.lab.file("containers", f"{name}.{self.starts}"), self.volume(), {**self.files, **files})
        self.services[name] = service
        return service

    def start(self, name: str) -> None:
        """Starts what NAME depends on, and then NAME."""
        if name in self.services:
            return
        wanted = self.file["services"][name]
        for other, how in wanted.get("depends_on", {}).items():
            self.start(other)
            if how["condition"] == "service_healthy":
                wait_for(self.services[other].healthy, f"{other} to be healthy", 40)
            elif how["condition"] != "service_started":
                equal((how["condition"], self.children[other].process.wait(patient(40))), ("service_completed_successfully", 0), self.children[other].text())
        for key, value in wanted.get("sysctls", {}).items():
            run("sysctl", "-qw", f"{key}={value}")
        self.children[name] = Child(self.lab, name, self.add(name, wanted).command()).start()
        if wanted["image"] == "quorate-probe":
            self.children[name].ends = (0, 1)  # 1: it was idle

    def quorate(self, *argv: str) -> str:
        """What `docker compose exec coordinator quorate …` prints."""
        done = subprocess.run(self.services["coordinator"].command("/usr/bin/quorate", *argv), capture_output=True, text=True, timeout=60)
        equal(done.returncode, 0, f"quorate {' '.join(argv)}: {done.stderr}")
        return done.stdout

    def voting(self, name: str) -> bool:
        return any(line.split()[:1] == [name] and "voting" in line for line in self.quorate("probe", "list").splitlines())


@needs("netns", "root", "images", "by_name", seconds=60)
def test_containers(lab: Lab) -> None:
    """The images are small and without privileges; a new installation has one probe, raises an alert and makes backups; a pod's probe joins."""
    composed = Composed(lab)
    for name, image in composed.images.items():
        look_at(name, image)
    built = [wanted["image"] for wanted in composed.file["services"].values() if "build" in wanted]
    equal(sorted(built), sorted(LARGEST), "the images that the services build, each once")
    composed.up(["local"])
    check(subprocess.run(composed.services["local"].command(*composed.images["quorate-probe"].config["Healthcheck"]["Test"][1:]), timeout=60).returncode == 0,
          "the health check of the probe's image")

    port = free_port()
    shop = Nginx(lab, "shop", [server(f"127.0.0.1:{port}", 'location / { return 200 "Shop"; }')])
    shop.start(("127.0.0.1", port))
    composed.quorate("monitor", "add", "shop", "--http", f"http://127.0.0.1:{port}/", "--interval", "10s")
    composed.quorate("monitor", "add", "host", "--ping", "127.0.0.1", "--interval", "10s")
    wait_for(lambda: composed.quorate("monitor", "list").count(" up ") == 2, "both monitors to be up", 60)
    wait_for(lambda: "hold" not in composed.quorate("status").replace("holds", ""), "the end of the hold", 60)
    shop.stop()
    wait_for(lambda: "1 of 1 seats say down" in composed.quorate("explain", "shop") and "shop" in composed.quorate("alert", "list"), "the alert", 60)

    link = composed.quorate("dashboard").strip()
    check(link.startswith("https://localhost:7443/"), f"the link to the dashboard: {link}")
    page = subprocess.run(["curl", "-sSLk", "-c", lab.file("cookies"), link], capture_output=True, text=True, timeout=20)
    check("<script" in page.stdout, f"the dashboard: {page}")

    backups(composed)
    composed.down()
    composed.up(["local"])
    pod(lab, composed)
    missing_volume(composed)


def backups(composed: Composed) -> None:
    """The first start has made a backup. The service makes one for each day, and the coordinator reports its failure and its recovery."""
    def made() -> list[str]:
        return sorted(glob.glob(composed.backups + "/*Z"))

    def restart() -> None:
        equal(service.stop(), 0, "the exit code of the service backup")
        service.start()

    service = composed.children["backup"]
    today, = wait_for(made, "the first backup", 40)
    equal((os.stat(composed.backups).st_uid, stat.S_IMODE(os.stat(composed.backups).st_mode)), (7443, 0o700), "the directory of the backups")
    os.rename(today, composed.backups + "/2001-01-01T00-00-00Z")
    os.chmod(composed.backups, 0o500)
    restart()
    wait_for(lambda: re.search("backup .* failed: .*/backups", composed.quorate("status")), "the failure in the status", 40)
    os.chmod(composed.backups, 0o700)
    restart()
    wait_for(lambda: "backup" not in composed.quorate("status"), "the recovery", 40)
    before = made()
    equal(len(before), 2, "backups of two days")
    restart()
    children = f"/proc/{service.pid}/task/{service.pid}/children"
    wait_for(lambda: "sleep" in subprocess.run(["ps", "-o", "args=", "-p", read(children).strip() or "1"], capture_output=True, text=True).stdout, "its next pause", 40)
    equal({name[:-10] for name in made() if name not in before} & {name[:-10] for name in before}, set(), "days with a second backup after a restart")


def missing_volume(composed: Composed) -> None:
    """Without its volumes the coordinator does not start as a new installation. A restore brings the old one back, and adds no probe."""
    composed.down()
    backup = shutil.copytree(max(glob.glob(composed.backups + "/*Z")), os.path.join(composed.files["."], "backups/newest"))
    os.chown(backup, 1000, 1000)
    shutil.rmtree(composed.volume("coordinator"))
    shutil.rmtree(composed.volume("join"))
    check("backups" not in composed.file["volumes"], "`down --volumes` would delete the backups of earlier releases")
    composed.starts += 1
    composed.start("coordinator")
    refusing = composed.children["coordinator"]
    refusing.ends = (1,)
    equal(refusing.process.wait(patient(40)), 1, "the coordinator's exit code on an empty volume")
    check("/etc/quorate/coordinator.yml.id names the installation" in refusing.text(), f"its log: {refusing.text()[-500:]}")
    equal(os.listdir(composed.volume("coordinator")), [], "the files in the empty volume")
    restore = composed.add("restore", composed.file["services"]["restore"])
    done = subprocess.run(restore.command(*restore.argv, "--replace", "backups/newest"), capture_output=True, text=True, timeout=60)
    check(done.returncode == 0 and "systemctl" not in done.stdout, f"the restore: {done}")
    composed.down()
    composed.up(["local"])


@needs("netns", "root", "images", "by_name", seconds=20)
def test_containers_demo(lab: Lab) -> None:
    """A demo has three probes instead of the local one, also at later starts without the variable."""
    composed = Composed(lab)
    os.environ.update(QUORATE_DEMO="1", QUORATE_TIME_ZONE="Asia/Tokyo")
    composed.up(THREE)
    equal(json.loads(composed.quorate("org", "list", "--output", "json"))["items"][0]["time_zone"], "Asia/Tokyo", "the time zone")
    composed.down()
    del os.environ["QUORATE_DEMO"]
    composed.up(THREE)


@needs("netns", "root", "images", "by_name", seconds=20)
def test_containers_upgrade(lab: Lab) -> None:
    """The volumes of 0.3.0's Compose file keep their three probes, and get no fourth. test_docker.py also has its images."""
    composed = Composed(lab)
    current, composed.file = composed.file, yaml.safe_load(released("compose.yml"))
    composed.up(THREE)
    composed.down()
    composed.file = current
    composed.up(THREE)
    wait_for(lambda: glob.glob(composed.backups + "/*Z"), "its first backup", 40)


def pod(lab: Lab, composed: Composed) -> None:
    """The probe of kubernetes-probes.yml, with its volumes as a cluster makes them: of root, and open to the group."""
    parts = list(yaml.safe_load_all(read(os.path.join(FOLDER, "kubernetes-probes.yml"))))
    conf = next(part for part in parts if part["kind"] == "ConfigMap")["data"]["probe.yml"]
    wanted = next(part for part in parts if part["kind"] == "StatefulSet")["spec"]["template"]["spec"]
    container, group = wanted["containers"][0], wanted["securityContext"]["fsGroup"]
    places = {mount["name"]: mount["mountPath"] for mount in container["volumeMounts"]}
    empty = [places.pop(volume["name"]) for volume in wanted["volumes"] if "emptyDir" in volume]
    folders = {name: lab.file("pod", name) for name in places}
    for name, folder in folders.items():
        os.makedirs(folder)
        os.chown(folder, 0, group)
        os.chmod(folder, 0o2775 if name == "state" else 0o755)
    write(os.path.join(folders["configuration"], "probe.yml"), conf)
    composed.quorate("region", "add", "cluster")
    line = write(os.path.join(folders["join"], "quorate-probe-0"), composed.quorate("probe", "add", "cluster-1", "--region", "cluster"), 0o440)
    os.chown(line, 0, group)
    service = composed.add("pod", {
        "image": "quorate-probe", "tmpfs": empty, "read_only": container["securityContext"]["readOnlyRootFilesystem"],
        "command": [word.replace("$(POD)", "quorate-probe-0") for word in container["args"]],
        "volumes": [f"./{name}:{place}" for name, place in places.items()],
    }, **{f"./{name}": folder for name, folder in folders.items()})
    child = Child(lab, "pod", service.command()).start()
    wait_for(lambda: composed.voting("cluster-1"), "the pod's probe to vote", 40)
    ready = container["readinessProbe"]["exec"]["command"]
    done = subprocess.run(service.command(*ready), capture_output=True, text=True, timeout=60)
    equal((done.returncode, done.stdout), (0, ""), "whether the pod is ready")
    equal(child.stop(), 0, "its exit code")
    child.start()
    wait_for(lambda: child.text().count("new=open") == 2, "its session after a restart", 20)
