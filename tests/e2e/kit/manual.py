# SPDX-License-Identifier: MIT
"""Reads the manual's pages, and follows them."""
import glob
import os
import re
import subprocess
from collections.abc import Iterable

from kit.reader import Machine
from lab import ROOT, check, equal, read, write

PIN = "sha256//47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU="  # of no key: the pages' own
COORDINATOR, PROBE, MONITORS = "/etc/quorate/coordinator.yml", "/etc/quorate/probe.yml", "monitors.yml"
PAGES = sorted(os.path.relpath(p, ROOT) for folder in ("", "docs", "ansible", "tests") for p in glob.glob(os.path.join(ROOT, folder, "*.md")))
HTTP3_EXAMPLE = "monitors:\n  - name: shop over HTTP/3"  # these probes lack HTTP/3; test_http3.py applies it


def blocks(page: str) -> list[tuple[int, str, str]]:
    """(line, language, text) of each fenced block of PAGE."""
    text = read(os.path.join(ROOT, page))
    return [(text.count("\n", 0, b.start()) + 1, b.group(1), b.group(2)) for b in re.finditer(r"(?ms)^```(\w*)\n(.*?)^```", text)]


class Page:
    """Follows a page from its top: files are written or checked, commands are run."""

    def __init__(self, machine: Machine, name: str, words: Iterable[tuple[str, str]] = (), edits: bool = False) -> None:
        """WORDS: (word of the page, what it is in this run). EDITS: the page's coordinator.yml becomes the machine's."""
        self.machine, self.name, self.words, self.edits, self.ran = machine, name, words, edits, 0

    def follow(self, skip: Iterable[str] = ()) -> "Page":
        """All blocks in their order; SKIP: beginnings of those that a test of their own runs."""
        for line, language, text in blocks(self.name):
            what = f"{self.name}:{line}"
            if any(text.startswith(beginning) for beginning in skip):
                continue
            for word, value in self.words:
                text = text.replace(word, value)
            if language == "sh":
                self.machine.sh(text, what, typed="a value that was typed\n")
                self.ran += 1
            elif language == "yaml":
                self.take_file(text, what)
        check(self.ran, f"{self.name} has commands")
        for program, why in self.machine.told_elsewhere().items():
            print(f"    {self.name}: `{program}` was not run: {why}")
        return self

    def take_file(self, text: str, what: str) -> None:
        """A file of the reader's, checked by the program that reads it."""
        sh = self.machine.sh
        keys = set(re.findall(r"(?m)^(\w+):", text))
        if "monitors" in keys:
            for name in set(re.findall(r"{secret: ([^}]*)}", text)):
                sh(f"echo {'https://chat.example.com/TOKEN' if 'channels' in keys else 'of a test'} | quorate secret set {name}", what)
            write(os.path.join(self.machine.home, MONITORS), text)
            sh(f"quorate apply -f {MONITORS} --dry-run", what)
        elif "routes" in keys:
            for name in set(re.findall(r"{secret: ([^}]*)}", text)):
                sh(f"echo https://chat.example.com/TOKEN | quorate secret set {name}", what)
            write(os.path.join(self.machine.home, "receivers.yml"), text)
        elif "people" in keys:
            sh("echo of a test | quorate secret set twilio", what)
            sh(f"quorate apply -f {write(os.path.join(self.machine.home, 'people.yml'), text)} --dry-run", what)
        elif "objectives" in keys:
            sh(f"quorate apply -f {write(os.path.join(self.machine.home, 'objectives.yml'), text)} --dry-run", what)
        elif keys & {"quorum", "alert", "expect"}:  # of a monitor
            inner = "".join("    " + line for line in text.splitlines(True))
            path = write(os.path.join(self.machine.home, "part.yml"), f"monitors:\n  - name: part\n    http: https://example.com/\n{inner}")
            sh(f"quorate apply -f {path} --dry-run", what)
        elif keys & {"door", "channels", "heartbeats", "quotas", "metrics", "single_sign_on"}:
            path = write(COORDINATOR if self.edits else os.path.join(self.machine.home, "coordinator.yml"), text)
            sh(f"quorate-coordinator -c {path} --check-config", what)
        elif keys & {"anchors", "name_servers", "coordinator"}:
            path = write(os.path.join(self.machine.home, "probe.yml"), text)
            sh(f"quorate-probe -c {path} --wait --check-config", what)
        elif keys == {"programs"}:
            write("/etc/quorate/probe.yml", read("/etc/quorate/probe.yml") + text)
        elif "status_pages" in keys:
            write(os.path.join(self.machine.home, "pages.yml"), text)
            sh("quorate apply -f pages.yml", what)
        elif "sources" in keys:
            write("/etc/quorate/discover.yml", text)
        elif keys == {"scrape_configs"}:
            check("quorate_store_ok 1" in self.machine.scrape(text, what), f"{what}: Prometheus gets the metrics")
        elif keys in ({"verify"}, {"deploy"}):  # a job of a pipeline
            sh("\n".join(re.findall(r"(?m)^    - (.*)", text)), what)
        elif keys & {"quorate_coordinator", "quorate_probes"}:  # groups of an inventory
            known = "".join(map(read, glob.glob(os.path.join(ROOT, "ansible/roles/*/meta/argument_specs.yml"))))
            for name in re.findall(r"[ {](quorate_\w+):", text):
                check(f"  {name}:" in known, f"{what}: the variable {name}")
        else:
            check(text.startswith("- hosts:"), f"{what}: a file that no program here reads")
            print(f"    {what}: not read: it is Ansible's")


def part_of_page(page: str, heading: str) -> list[str]:
    """The commands under HEADING, a block each."""
    text = read(os.path.join(ROOT, page)).partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return re.findall(r"(?ms)^```sh\n(.*?)^```", text)


def follow_manual(lab, server, program):
    """Runs the command of docs/postgresql.md that begins with PROGRAM."""
    [command] = [text for _, _, text in blocks("docs/postgresql.md") if text.startswith(program + " ")]
    done = subprocess.run([*server.inside, "sh", "-c", f"cd {server.folder} && {server.programs}{command}"], capture_output=True, text=True, timeout=60,
                          env={**lab.env, "URL": server.address, "PGPASSWORD": server.password})
    equal(done.returncode, 0, f"{program}: {done.stderr}")
