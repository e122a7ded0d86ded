# SPDX-License-Identifier: MIT
"""Runs `quorate-probe check`, and reads its results."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
from typing import Any

from lab import BUILD, ROOT, Coordinator, Lab, check, equal, read, wait_for, write
from peers import certificates

PROGRAM = os.path.join(BUILD, "quorate-probe")
NUMBER = r"-?\d+(?:\.\d+)?"
RANGE = rf"@?(?:(?:~|{NUMBER})?:)?(?:{NUMBER})?"
PERFDATA = re.compile(rf"(?:'((?:[^'=]|'')+)'|([^\s'=]+))=({NUMBER})(s|ms|us|%|B|c)?(?:;({RANGE}))?(?:;({RANGE}))?(?:;({NUMBER})?)?(?:;({NUMBER})?)?")
STATES = {"OK": 0, "WARNING": 1, "CRITICAL": 2, "UNKNOWN": 3}
PROBE = os.environ.get("PROBE") or os.path.join(BUILD, "quorate-probe")
PLUGINS = os.path.join(ROOT, "build/peers/root/usr/lib/nagios/plugins")
BROKEN = "ip daddr 10.77.0.1 meta l4proto tcp reject with tcp reset"


def plugin(done):
    """A plugin's output by the Monitoring Plugins Development Guidelines: its perfdata as label -> (value, unit, warning, critical, most)."""
    first, *_ = done.stdout.splitlines()
    text, _, perfdata = first.partition("|")
    state = re.match(r"[A-Z]+ (OK|WARNING|CRITICAL|UNKNOWN)\b", text)
    check(state or done.returncode == 2, f"no state in {done}")  # check_tcp says none when it is refused
    if state:
        equal(STATES[state[1]], done.returncode, f"exit status of {first!r}")
    values, rest = {}, perfdata.strip()
    while rest:
        m = PERFDATA.match(rest)
        check(m and (m.end() == len(rest) or rest[m.end()] == " "), f"no performance data: {rest!r} in {first!r}")
        quoted, plain, value, unit, warning, critical, _, most = m.groups()
        values[(quoted or plain).replace("''", "'")] = float(value), unit, warning or None, critical or None, most
        rest = rest[m.end():].strip()
    return values


class Checks:
    """Runs the program; each test has one."""

    def __init__(self, lab, **conf):
        self.lab = lab
        self.conf = write(lab.file("probe.yml"), json.dumps({"state_dir": lab.dir, "per_destination": 1000, **conf}))
        self.env = {**lab.env, "SSL_CERT_FILE": certificates(lab)[0]}

    def run(self, *words, status, conf=None, input=None):
        done = subprocess.run([PROGRAM, "check", "-c", conf or self.conf, *words], env=self.env, capture_output=True, text=True, timeout=30,
                              input=input)
        equal(done.returncode, status, f"exit status of check {' '.join(words)}: {done.stdout}{done.stderr}")
        return done

    def result(self, *words, status):
        done = self.run("-o", "ndjson", *words, status=status)
        equal(done.stderr, "", "standard error")
        return [json.loads(line) for line in done.stdout.splitlines()]

    def plugin(self, *words, status):
        return plugin(self.run("-o", "nagios", *words, status=status))


def plugins(lab: Lab, *names: str) -> str:
    """A folder with these plugins that every user may read: probes of root run programs as nobody."""
    folder = tempfile.mkdtemp(prefix="quorate-plugins-", dir="/tmp")
    lab.closers.append(lambda: shutil.rmtree(folder))
    os.chmod(folder, 0o755)
    for name in names:
        shutil.copy(os.path.join(PLUGINS, name), folder)
    return folder


def script(name: str, text: str, **more: Any) -> dict[str, Any]:
    return {"name": name, "command": ["/bin/sh", "-c", text], **more}


def samples(coordinator: Coordinator, monitor: str) -> list[str]:
    """The metrics with what programs measured for MONITOR."""
    scrape = coordinator.api.get("/metrics").body.decode().splitlines()
    return [line for line in scrape if line.startswith("quorate_program_value{") and f'monitor="{monitor}"' in line]


def leave(group):
    """Whatever is still in the control group is killed, then it goes."""
    def empty():
        pids = read(os.path.join(group, "cgroup.procs")).split()
        for pid in pids:
            os.kill(int(pid), signal.SIGKILL)
        return not pids
    wait_for(empty, "the end of what was limited", asserts=False)
    os.rmdir(group)


def limited(lab, mebibytes):
    """The prefix that puts a program under a memory limit as MemoryMax= does; empty where this machine has none to give."""
    for root, name in (("/sys/fs/cgroup/memory", "memory.limit_in_bytes"), ("/sys/fs/cgroup", "memory.max")):
        group = f"{root}/quorate-test-{os.getpid()}-{os.path.basename(lab.dir)}"
        try:
            os.mkdir(group)
        except OSError:
            continue
        lab.closers.append(lambda: leave(group))
        try:
            write(os.path.join(group, name), str(mebibytes << 20))
        except OSError:
            continue
        return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', os.path.join(group, "cgroup.procs")]
    return []
