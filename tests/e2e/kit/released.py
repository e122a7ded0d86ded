# SPDX-License-Identifier: MIT
"""The programs of the previous release (`make released`), and what tests/released-interface has of each release."""
import json
import os
import re
import shlex
import subprocess
import time
from collections.abc import Callable
from typing import Any

from kit.probes import Joined
from lab import BUILD, REGIONS, ROOT, WAIT_S, Child, Coordinator, Failure, Lab, Skip, check, equal, read


class Programs:
    """The three programs of one version."""

    def __init__(self, folder: str) -> None:
        self.folder = folder

    def run(self, child: Child) -> Child:
        """Lets CHILD be started as this version's program from now on."""
        child.argv[0] = os.path.join(self.folder, os.path.basename(child.argv[0]))
        return child

    def quorate(self, lab: Lab, coordinator: Coordinator, *argv: str, input: str = "") -> subprocess.CompletedProcess[str]:
        env = {**lab.env, "QUORATE_URL": f"http://127.0.0.1:{coordinator.port}", "QUORATE_API_KEY": coordinator.api.key, "VISUAL": "true"}
        return subprocess.run([os.path.join(self.folder, "quorate"), *argv], env=env, input=input, capture_output=True, text=True, timeout=WAIT_S)


NOW = Programs(BUILD)


def versions() -> list[str]:
    """The names of all released versions, the oldest first."""
    lines = read(os.path.join(ROOT, "tests/released")).splitlines()
    return [line.split()[0] for line in lines if line and not line.startswith("#")]


PREVIOUS = subprocess.check_output(["sh", os.path.join(ROOT, "tests/systems/previous.sh")], text=True).split()[0]


class Released(Programs):
    """The previous release."""

    def __init__(self) -> None:
        super().__init__(os.path.join(ROOT, "build/released", PREVIOUS))
        self.interface = os.path.join(ROOT, "tests/released-interface", PREVIOUS)
        if os.path.exists(missing := os.path.join(self.folder, "missing")):
            raise Skip(read(missing).strip())
        if not os.path.exists(os.path.join(self.folder, ".done")):
            raise Failure(f'{PREVIOUS} is not built: the test needs "released"')

    def offers(self, program: str) -> dict[str, dict[str, Any]]:
        """What PROGRAM of this version offered."""
        found: dict[str, dict[str, Any]] = json.loads(read(os.path.join(self.interface, program + ".json")))
        return found


def each_record(lab: Lab, test: Callable[[Lab, str], None]) -> None:
    """Runs TEST, which needs only a version's files in tests/released-interface, for every released version."""
    run_each(lab, test, versions())


def run_each(lab: Lab, test: Callable[[Lab, str], None], chosen: list[str]) -> None:
    """Each version gets a lab of its own."""
    check(chosen, "a version to test")
    os.chmod(lab.dir, 0o711)  # servers that run as nobody have their files below it
    for version in chosen:
        with Lab(lab.file(version)) as own:
            try:
                test(own, version)
            except Failure:
                print(f"    with version {version}:")
                raise


def joined(lab: Lab, coordinator: Coordinator, command: Programs, probes: Programs) -> list[Joined]:
    """Three running probes that joined with what `quorate probe add` of COMMAND printed."""
    out = []
    for city, region in REGIONS.items():
        probe = Joined(lab, f"{city}-1", per_destination=100)
        probes.run(probe)
        line = command.quorate(lab, coordinator, "probe", "add", probe.name, "--region", region).stdout
        done = probe.join(lab.secret(line.strip()) + "\n")
        equal((done.returncode, done.stderr), (0, ""), f"{probe.name} joins")
        probe.token()
        out.append(probe.start())
    lab.wait_connected(coordinator, *out)
    return out


def certificate() -> str:
    """A new certificate with its private key, as PEM."""
    return subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-noenc", "-subj", "/CN=monitor", "-keyout", "-"],
                          capture_output=True, text=True, check=True).stdout


# ---- every command with every option

def commands(released: Released, **words: str) -> list[tuple[list[str], str]]:
    """What tests/released-interface/VERSION/commands says: arguments and standard input of each; {id} and {last} are still in them."""
    out = []
    for line in read(os.path.join(released.interface, "commands")).splitlines():
        if line and not line.startswith("#"):
            for name, word in words.items():
                line = line.replace("{" + name + "}", word)
            command, _, input = line.partition(" <<< ")
            out.append((shlex.split(command), input))
    return out


def named(argv: list[str], offers: dict[str, dict[str, str]]) -> set[str]:
    """The members of OFFERS, the list of what `quorate` offers, that a command line uses."""
    command = next((c for n in (2, 1) if (c := " ".join(["quorate", *argv[:n]])) in offers and " -" not in c), "quorate")
    known = [n for n in offers if re.fullmatch(f"({command}|quorate) --[a-z0-9-]+", n)]
    words = {word.split("=")[0] for word in argv}
    return {command, *(n for n in known if n.split()[-1] in words or "-" + offers[n].get("letter", "-") in words)}


def tour(lab: Lab, released: Released, programs: Programs, coordinator: Coordinator, case: str) -> None:
    """Runs every command of RELEASED with PROGRAMS, while CASE is an open alert of the monitor shop."""
    offers = released.offers("quorate")
    folder, used, first, last = lab.file("tour"), set(), "", ""
    os.makedirs(folder)
    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
    for argv, input in commands(released, case=case, folder=folder, state=coordinator.dir, url=coordinator.conf["url"], soon=soon,
                                key=coordinator.api.key, pem=certificate(), interface=released.interface):
        status = int(argv.pop(0)[1:]) if argv[0].startswith("!") else 3 if "--exit-code" in argv else 0
        argv = [word.replace("{id}", first).replace("{last}", last) for word in argv]
        done = programs.quorate(lab, coordinator, *argv, input=input)
        if "whose defaults differ" in done.stderr:  # the tour needs the objects, so the coordinator's own version creates them
            check(argv[0] in ("apply", "discover") or argv[1] in ("add", "start", "exclude"), f"quorate {shlex.join(argv)}: {done.stderr}")
            done = released.quorate(lab, coordinator, *argv, input=input)
        if argv[0] == "dashboard" and "was built without the dashboard" in done.stderr:  # as all released coordinators are
            status = 1
        equal(done.returncode, status, f"quorate {shlex.join(argv)}: {done.stdout}{done.stderr}")
        first = (done.stdout.split() or [""])[0]
        last = [last, *re.findall(r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", done.stdout)][-1]
        used |= named(argv, offers)
    equal(sorted(set(offers) - used - {"quorate"}), [], "commands and options that were left out")
