# SPDX-License-Identifier: MIT
"""Runs checks of hostile targets, and measures the probe meanwhile."""
import json
import os
import subprocess
import sys

from kit import hostile, hostile_names
from kit.checks import PROGRAM
from lab import ROOT, check, equal, write
from peers import Network, in_namespace, run

LATE_MS = 250       # past a case's deadline
RESULTS_BYTES = 1 << 20  # of the pipe: the program does not wait until this test has read its results
# A check that times out before its server has had a turn ends with another reason. Only the benchmark has the machine to itself.
PATIENCE = 1 if os.environ.get("BOUNDS") == "1" else 5
LONGEST_MS = 60000  # the largest timeout of a monitor
NAMESPACES = os.environ.get("QUORATE_LAB_NAMESPACES") == "1"
NEIGHBOUR = hostile.Case("neighbour", "ok")


def timeout_ms(case):
    if PATIENCE > 1 and not any(reason in hostile.TIMED_OUT for reason in case.reasons) and case.timeout == hostile.SOON:
        return LONGEST_MS  # the case ends by itself, however slow the machine is
    written_ms = int(case.timeout[:-2]) if case.timeout.endswith("ms") else 1000 * int(case.timeout[:-1])
    return min(PATIENCE * written_ms, LONGEST_MS)


class Hostile:
    """The hostile servers, the table of what they do, and one process after another that checks them."""

    def __init__(self, lab):
        self.lab, folder = lab, lab.file("hostile")
        os.makedirs(folder)
        if NAMESPACES:
            self.ping_and_name()
        with open(lab.file("log", "hostile.log"), "w") as log:
            self.servers = subprocess.Popen([sys.executable, "-Bm", "kit.hostile", folder], cwd=os.path.join(ROOT, "tests/e2e"), stdin=subprocess.PIPE,
                                            stdout=subprocess.PIPE, stderr=log, text=True)
        lab.closers.append(self.stop)
        self.ports = json.loads(self.servers.stdout.readline())
        self.cases = {c.name: c for c in hostile.cases(NAMESPACES)}
        self.env = {**lab.env, "SSL_CERT_FILE": os.path.join(folder, "ca.pem"), "http_proxy": "http://127.0.0.1:1", "https_proxy": "http://127.0.0.1:1"}
        self.runs = 0
        self.bare = is_bare()
        self.late_ms = 0  # the most by which a check has ended after its deadline

    def ping_and_name(self):
        self.pinged = Network(self.lab).site("pinged")
        hostile_names.serve_pings(self.pinged, in_namespace, self.lab)
        run("mount", "--bind", write(self.lab.file("resolv.conf"), f"nameserver {hostile_names.HERE}\n"), "/etc/resolv.conf")
        self.lab.closers.append(lambda: run("umount", "/etc/resolv.conf"))

    def stop(self):
        self.servers.stdin.close()
        self.servers.wait(30)

    def monitors(self, *names):
        return [{**self.cases[name].monitor(self.ports), "timeout": f"{timeout_ms(self.cases[name])}ms"} for name in names]

    def check(self, monitors, concurrency, *words, **conf):
        """The process and its results, one by one as they come."""
        self.runs += 1
        name = self.lab.file(f"run{self.runs}")
        conf = write(name + ".probe.yml", json.dumps({"state_dir": self.lab.dir, "allow": ["127.0.0.0/8", "10.77.0.0/16"], "per_destination": 1000,
                                                      "per_second": 1000, "in_flight_max": 2000, **conf}))
        path = write(name + ".yml", json.dumps({"defaults": {"regions": ["tokyo"]}, "monitors": monitors}))
        process = subprocess.Popen([PROGRAM, "check", "-c", conf, "-f", path, "-o", "ndjson", "--concurrency", str(concurrency), *words], env=self.env,
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, pipesize=RESULTS_BYTES)
        self.lab.closers.append(process.kill)
        return process, map(json.loads, process.stdout)

    def ended(self, process):
        """Down was found, and nothing else was wrong."""
        equal(process.stderr.read(), "", "standard error")
        equal(process.wait(60), 2, "exit status")

    def judge(self, results, monitors):
        """Each of MONITORS has one result, with a reason of its case."""
        equal(sorted(r["name"] for r in results), sorted(m["name"] for m in monitors), "results")
        wrong = []
        for result in results:
            case = self.cases.get(result["name"], NEIGHBOUR)
            self.late_ms = max(self.late_ms, result["duration_ms"] - timeout_ms(case))
            if result["reason"] not in case.reasons:
                wrong.append(f"{result['name']}: {result['reason']} ({result.get('detail')}) instead of {' or '.join(case.reasons)}")
        check(not wrong, "; ".join(wrong))

    def bound_lateness(self):
        self.lab.bound("ms by which a check ended after its deadline", self.late_ms, at_most=LATE_MS)


def is_bare():
    """Whether the program's figures mean something: no sanitizer in it, and no other processor that is played for it."""
    with open(PROGRAM, "rb") as f:
        text = f.read()
    return b"__asan_init" not in text and b"qemu" not in text
