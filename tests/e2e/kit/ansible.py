# SPDX-License-Identifier: MIT
"""Runs the collection's modules and roles on this machine."""
import glob
import json
import os
import subprocess

from kit.playbook import Recap, environment
from kit.reader import Machine
from lab import Lab, check, equal, free_port, read, write
from peers import run

BACKUPS = "/var/backups/quorate-coordinator"
HOOK = "https://hooks.example.com/token-of-the-operator"
# What the module service needs beyond the systemctl of reader.py.
SYSTEMCTL = """#!/bin/sh
case "$*" in
"show -p ActiveState "*) [ ! -e /run/$4.pid ] || echo ActiveState=active ;;
"show -p UnitFileState "*) echo UnitFileState=enabled ;;
"show "* | "cat "*) ;;
*) exec /usr/local/bin/systemctl "$@" ;;
esac
"""
MONITOR, PROBE, QUORUM = "quorate.quorate.monitor", "quorate.quorate.probe", "quorate.quorate.quorum"


def configured(fleet):
    """What decides how each host runs: its files, and since when its unit has run."""
    return {name: host.sh("sha256sum /etc/quorate/* $(find /etc/systemd/system -name '*.conf'); systemctl show -p ActiveEnterTimestampMonotonic 'quorate-*.service'")
            for name, host in fleet.hosts.items()}


class Local:
    """Runs the tasks of a role that read and replace its files, on a machine whose programs are installed and running."""

    def __init__(self, lab: Lab, role: str) -> None:
        self.lab, self.role, self.machine, self.runs = lab, role, Machine(lab), 0
        self.directory = f"/var/lib/quorate-{role}.ansible"
        os.makedirs(lab.file("bin"))
        write(lab.file("bin", "systemctl"), SYSTEMCTL, 0o755)
        os.unlink("/usr/local/bin/ansible-playbook")
        self.env = environment(lab, ANSIBLE_PIPELINING="1")
        self.env["PATH"] = f"{lab.file('bin')}:{self.env['PATH']}"
        self.machine.sh(f"systemctl start quorate-{role}", "the unit")
        lab.secret(HOOK)

    def play(self, *options: str, refused: str = "", **variables: object) -> Recap:
        """VARIABLES are those of the role, without their prefix. The output goes to a log, which is searched for secrets."""
        book = [{"hosts": "localhost", "connection": "local", "gather_facts": False,
                 "vars": {"quorate_probe_coordinator": "localhost", **{f"quorate_{self.role}_{name}": value for name, value in variables.items()}},
                 "tasks": [{"import_role": {"name": f"quorate.quorate.{self.role}", "tasks_from": name}} for name in ("review", "configure")]}]
        path = write(self.lab.file("book.yml"), json.dumps(book), 0o600)
        done = subprocess.run(["ansible-playbook", path, "--diff", "-vvv", *options], env=self.env, cwd=self.lab.dir, text=True, timeout=400,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.runs += 1
        write(self.lab.file("log", f"ansible-{self.runs}.log"), done.stdout)
        equal(done.returncode != 0, bool(refused), f"whether run {self.runs} fails: {done.stdout[-3000:]}")
        check(refused in done.stdout, f"no {refused!r} in {done.stdout[-3000:]}")
        return Recap(done.returncode, done.stdout)

    def copies(self) -> list[str]:
        paths = sorted(glob.glob(self.directory + "/*Z.*"), key=os.path.getmtime)
        if paths:
            equal(run("find", self.directory, "-maxdepth", "1", "!", "-name", "written", "(", "-perm", "/077", "-o", "!", "-user", "root", ")"), "",
                  "copies that others than root can read")
        return [read(path) for path in paths]


def coordinator_and_ways(lab):
    """A coordinator, and the options by which modules find it: by socket, by door and pin, by loopback."""
    port = free_port()
    c = lab.coordinator(door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
    pin = next(word[5:-1] for word in c.text().split() if word.startswith('pin="sha256//'))
    key = os.path.join(c.dir, "admin.key")
    return c, {"url": "unix:" + c.conf["api"]["socket"], "api_key_file": key}, {
        "url": f"https://127.0.0.1:{port}", "api_key": c.api.key, "pins": [pin]}, {
        "url": f"http://127.0.0.1:{c.port}", "api_key": c.api.key}


def says(result, *words):
    check(result.get("failed") and all(w in result["msg"] for w in words), f"expected a refusal with {words}: {result}")


def outcome(results):
    """What each task came to, without a word."""
    return ["failed" if r.get("failed") else "changed" if r.get("changed") else "ok" for r in results]
