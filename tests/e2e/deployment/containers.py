# SPDX-License-Identifier: MIT
"""Runs the services of a Compose file without an engine for containers: from the archives of their images, each with a root file system of
its own, volumes, a user without privileges, and what the file says of them. All share the network of the test.

What an engine does besides (cgroups, capabilities, seccomp, a network for each) is left to test_docker.py.

As a program: containers.py PLAN [ARGUMENT …] becomes the program of the container that the JSON file PLAN describes.
"""
import ctypes
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from typing import Any

HERE = os.path.dirname(os.path.abspath(__file__))
PR_SET_NO_NEW_PRIVS = 38


def interpolate(text: str) -> str:
    """Replaces ${NAME:-} by the variable of the environment."""
    return re.sub(r"\$\{(\w+):-\}", lambda found: os.environ.get(found.group(1), ""), text)


class Image:
    """The archive at PATH, unpacked into FOLDER."""

    def __init__(self, path: str, folder: str) -> None:
        with tarfile.open(path) as archive:
            def member(name: str) -> Any:
                file = archive.extractfile(name)
                assert file
                return file
            manifest = json.load(member("manifest.json"))[0]
            self.config: dict[str, Any] = json.load(member(manifest["Config"]))["config"]
            for layer in manifest["Layers"]:
                os.makedirs(folder, exist_ok=True)
                subprocess.run(["tar", "-x", "-p", "-C", folder], input=member(layer).read(), check=True)
        self.root = folder
        self.bytes = sum(os.lstat(os.path.join(at, name)).st_size for at, _, names in os.walk(folder) for name in names)


class Service:
    """A service of a Compose file: NAME is described by WANTED. VOLUMES is the folder for named volumes, and FILES has what the
    paths that begin with a dot stand for."""

    def __init__(self, name: str, wanted: dict[str, Any], image: Image, folder: str, volumes: str, files: dict[str, str]) -> None:
        self.name, self.wanted, self.image = name, wanted, image
        config = image.config
        entry = wanted.get("entrypoint", config["Entrypoint"])
        command = wanted.get("command", [] if "entrypoint" in wanted else config.get("Cmd") or [])
        self.argv = [word.replace("$$", "$") for word in [*entry, *command]]
        binds = []
        for volume in wanted.get("volumes", []):
            source, target, *options = volume.split(":")
            binds.append([files[source] if source.startswith(".") else self.volume(os.path.join(volumes, source), target), target, "ro" in options])
        uid, gid = wanted.get("user", config["User"]).split(":")
        variables = [f"{key}={interpolate(value)}" for key, value in wanted.get("environment", {}).items()]
        plan = {"root": image.root, "folder": folder, "binds": binds, "tmpfs": wanted.get("tmpfs", []), "read_only": wanted["read_only"],
                "uid": int(uid), "gid": int(gid), "env": config["Env"] + variables, "working_dir": wanted.get("working_dir", "/")}
        os.makedirs(folder)
        self.plan = os.path.join(folder, "plan.json")
        with open(self.plan, "w", encoding="utf-8") as file:
            json.dump(plan, file)

    def volume(self, folder: str, target: str) -> str:
        """A new volume belongs to the owner of the folder that the image has in its place."""
        if not os.path.exists(folder):
            os.makedirs(folder)
            there = self.image.root + target
            if os.path.exists(there):
                state = os.stat(there)
                os.chown(folder, state.st_uid, state.st_gid)
                os.chmod(folder, state.st_mode & 0o7777)
        return folder

    def command(self, *argv: str) -> list[str]:
        """What runs ARGV in the container; without ARGV: its own program."""
        return ["unshare", "--mount", "--", "/usr/bin/python3", os.path.join(HERE, "containers.py"), self.plan, *(argv or self.argv)]

    def healthy(self) -> bool:
        """Whether its health check says so."""
        test = self.wanted.get("healthcheck", {}).get("test") or self.image.config["Healthcheck"]["Test"]
        return subprocess.run(self.command(*test[1:]), capture_output=True, timeout=60).returncode == 0


def mount(*argv: str) -> None:
    subprocess.run(["mount", *argv], check=True)


def become(plan: dict[str, Any], argv: list[str]) -> None:
    """Like an engine: it makes the places at which volumes are mounted, and then the root file system cannot be written."""
    upper, work, root = (os.path.join(plan["folder"], f"{name}.{os.getpid()}") for name in ("upper", "work", "root"))
    for folder in (upper, work, root):
        os.makedirs(folder)
    shutil.copystat(plan["root"], upper)
    mount("-t", "overlay", "overlay", "-o", f"lowerdir={plan['root']},upperdir={upper},workdir={work}", root)
    for place in ("proc", "dev", "etc"):
        os.makedirs(os.path.join(root, place), exist_ok=True)
    shutil.copy("/etc/hosts", root + "/etc/hosts")
    shutil.copy("/etc/resolv.conf", root + "/etc/resolv.conf")
    for source, target, _ in plan["binds"]:
        if os.path.isdir(source):
            os.makedirs(root + target, exist_ok=True)
    if plan["read_only"]:
        mount("--bind", root, root)
        mount("-o", "remount,bind,ro", root)
    mount("--rbind", "/proc", root + "/proc")
    mount("--rbind", "/dev", root + "/dev")
    for target in plan["tmpfs"]:
        mount("-t", "tmpfs", "tmpfs", root + target)
    for source, target, read_only in plan["binds"]:
        mount("--bind", source, root + target)
        if read_only:
            mount("-o", "remount,bind,ro", root + target)
    os.chroot(root)
    os.chdir(plan["working_dir"])
    os.setgroups([])
    os.setgid(plan["gid"])
    os.setuid(plan["uid"])
    if ctypes.CDLL(None).prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0):
        sys.exit("containers.py: no_new_privs")
    os.execve(argv[0], argv, dict(variable.split("=", 1) for variable in plan["env"]))


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as plan_file:
        become(json.load(plan_file), sys.argv[2:])
