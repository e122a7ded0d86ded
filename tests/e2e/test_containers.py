# SPDX-License-Identifier: MIT
"""The images of packaging/containers, and what is started with them: the Compose file as it stands, and the manifest for Kubernetes."""
import glob
import os
import stat
import subprocess
from typing import Any

import yaml
from containers import Image, Service
from lab import ROOT, Child, Lab, Skip, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, run, server
from test_doctor import name_server

FOLDER = os.path.join(ROOT, "packaging/containers")
LARGEST = {"quorate-probe": 55_000_000, "quorate-coordinator": 65_000_000}  # bytes of files


def images(lab: Lab) -> dict[str, Image]:
    """The newest image of each program for this machine."""
    found = {}
    arch = subprocess.run(["dpkg", "--print-architecture"], check=True, capture_output=True, text=True).stdout.strip()
    for name in LARGEST:
        archives = sorted(glob.glob(os.path.join(ROOT, f"build/images/{name}_*_{arch}.tar")), key=os.path.getmtime)
        if not archives or os.environ.get("QUORATE_LAB_NAMESPACES") != "1" or os.geteuid():
            raise Skip("needs root, namespaces and the images: make images")
        found[name] = Image(archives[-1], lab.file("images", name))
    return found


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


class Composed:
    """The services of compose.yml, started in its order."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.images = lab, images(lab)
        self.file: dict[str, Any] = yaml.safe_load(read(os.path.join(FOLDER, "compose.yml")))
        self.services: dict[str, Service] = {}
        self.children: dict[str, Child] = {}
        names = "\n".join(f"127.0.0.1 {name}" for name in ["localhost", *self.file["services"]])
        run("mount", "--bind", write(lab.file("hosts"), names + "\n"), "/etc/hosts")
        # As the page says for a site in a private network.
        self.files = {"./coordinator.yml": os.path.join(FOLDER, "coordinator.yml"),
                      "./probe.yml": write(lab.file("probe.yml"), read(os.path.join(FOLDER, "probe.yml")) + "allow: [127.0.0.0/8]\n")}

    def add(self, name: str, wanted: dict[str, Any], **files: str) -> Service:
        service = Service(name, wanted, self.images[wanted["image"]], self.lab.file("containers", name), self.lab.file("volumes"), {**self.files, **files})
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
            else:
                equal((how["condition"], self.children[other].process.wait(40)), ("service_completed_successfully", 0), self.children[other].text())
        for key, value in wanted.get("sysctls", {}).items():
            run("sysctl", "-qw", f"{key}={value}")
        self.children[name] = Child(self.lab, name, self.add(name, wanted).command()).start()

    def quorate(self, *argv: str) -> str:
        """What `docker compose exec coordinator quorate …` prints."""
        done = subprocess.run(self.services["coordinator"].command("/usr/bin/quorate", *argv), capture_output=True, text=True, timeout=60)
        equal(done.returncode, 0, f"quorate {' '.join(argv)}: {done.stderr}")
        return done.stdout

    def voting(self, name: str) -> bool:
        return any(line.split()[:1] == [name] and "voting" in line for line in self.quorate("probe", "list").splitlines())


@needs("netns", "root", "images", "by_name", seconds=60)
def test_containers(lab: Lab) -> None:
    """The images are small and without privileges; the services of the Compose file start in its order and raise an alert; a pod's probe joins."""
    name_server(lab)
    composed = Composed(lab)
    for name, image in composed.images.items():
        look_at(name, image)
    for name in composed.file["services"]:
        composed.start(name)
    probes = ["tokyo", "frankfurt", "virginia"]
    for name in probes:
        wait_for(lambda name=name: composed.voting(f"{name}-1"), f"{name} to vote", 40)
        check(composed.services[name].healthy(), f"{name} is not healthy")

    port = free_port()
    shop = Nginx(lab, "shop", [server(f"127.0.0.1:{port}", 'location / { return 200 "Shop"; }')])
    shop.start(("127.0.0.1", port))
    composed.quorate("monitor", "add", "shop", "--http", f"http://127.0.0.1:{port}/", "--interval", "10s")
    composed.quorate("monitor", "add", "host", "--ping", "127.0.0.1", "--interval", "10s")
    wait_for(lambda: composed.quorate("monitor", "list").count(" up ") == 2, "both monitors to be up", 60)
    wait_for(lambda: "hold" not in composed.quorate("status").replace("holds", ""), "the end of the hold", 60)
    shop.stop()
    wait_for(lambda: "3 of 3 seats say down" in composed.quorate("explain", "shop") and "shop" in composed.quorate("alert", "list"), "the alert", 60)

    link = composed.quorate("dashboard").strip()
    check(link.startswith("https://localhost:7443/"), f"the link to the dashboard: {link}")
    page = subprocess.run(["curl", "-sSLk", "-c", lab.file("cookies"), link], capture_output=True, text=True, timeout=20)
    check("<script" in page.stdout, f"the dashboard: {page}")

    again = composed.services["setup"].command()
    equal(subprocess.run(again, capture_output=True, timeout=60).returncode, 0, "the status of setup at the second start")
    first_wake_after(composed)
    tokyo = composed.children["tokyo"]
    equal(tokyo.stop(), 0, "the exit code of a probe")
    tokyo.start()
    wait_for(lambda: tokyo.text().count("new=open") == 2, "the probe's session after a restart", 20)
    pod(lab, composed)


def first_wake_after(composed: Composed) -> None:
    """The first start has set wake_after. A volume that lacks it, as one of 0.3.0 does, does not get it later."""
    path, = glob.glob(composed.lab.file("volumes", "*", "wake_after"))
    equal(read(path), "2m\n", "wake_after of a new installation")
    os.remove(path)
    again = subprocess.run(composed.services["init"].command(), capture_output=True, timeout=60)
    equal((again.returncode, os.path.exists(path)), (0, False), "init at the second start")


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
