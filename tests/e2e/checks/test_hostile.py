# SPDX-License-Identifier: MIT
"""Targets that mean harm, each by itself and among the checks of others: the right reason, in time, and nobody else is disturbed."""
import datetime
import random
import re

from kit import hostile_tls
from kit.hostile_run import LONGEST_MS, NEIGHBOUR, Hostile, timeout_ms
from lab import Skip, check, equal, free_port, read
from needs import needs
from peers import Nginx, server

GROWTH_KIB = 2048   # of memory, by one case
ERROR_US = 5000     # of others' start and duration, in 99 of 100
PER_SECOND = 250    # checks started, one after the other
# Good checks before the first case. PER_SECOND of them start in one burst, which is 70 ms of work on a slow processor and delays the next ones.
WARM_UP = PER_SECOND + 50
JUDGED = 1500       # good checks between the cases


LARGE_GROUP = "TLS: uses a group of 8,192 bits"
KEEPS_BODY, KEPT_KIB = "journey: tells its value behind an endless body", 16384  # the one case that keeps a body of the largest size
# The reasons when a check has 60 s. The first two servers have sent all their bytes by then, and close within the head of the response.
SLOW = {"says the status line at 1 B/s": "tcp.closed_early", "says headers at 1 B/s": "tcp.closed_early", "says the body at 1 B/s": "http.timeout",
        "says chunks at 1 B/s": "http.timeout", "TLS: shakes hands at 1 B/s": "tls.timeout"}


def resident_kib(process):
    """The most so far; 0 when it has ended."""
    found = re.search(r"VmHWM:\s+(\d+)", read(f"/proc/{process.pid}/status"))
    return int(found[1]) if found else 0


def percentile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))]


def neighbours(h, n):
    """Monitors of a server that does what it should: connections, and pages."""
    port = free_port()
    Nginx(h.lab, "nginx", [server(f"127.0.0.1:{port}", 'location / { return 200 "well"; }')]).start(("127.0.0.1", port))
    kinds = {"tcp": f"127.0.0.1:{port}", "http": f"http://127.0.0.1:{port}/"}
    return [{"name": f"neighbour {i}", "type": kind, "target": kinds[kind], "timeout": f"{timeout_ms(NEIGHBOUR)}ms"}
            for i in range(n) for kind in [("tcp", "http")[i % 2]]]


def errors(results):
    """Of those that are well: how late each began (us), and how much longer than the usual it took. After a first burst of PER_SECOND, one begins
    every so often, whatever became of those before."""
    began = sorted(((datetime.datetime.fromisoformat(r["started_at"].replace("Z", "+00:00")).timestamp() * 1e6, r) for r in results), key=lambda b: b[0])
    due = [(at - i * 1e6 / PER_SECOND, r) for i, (at, r) in enumerate(began) if i >= WARM_UP]
    first = min(at for at, _ in due)
    well = [(at - first, r) for at, r in due if r["name"].startswith("neighbour")]
    usual = {kind: percentile([r["phases"]["total_us"] for _, r in well if r["type"] == kind], 0.5) for kind in ("tcp", "http")}
    late, longer = [at for at, _ in well], [r["phases"]["total_us"] - usual[r["type"]] for _, r in well]
    return late, longer


def among_others(h, names):
    """The cases between checks of a good server, in one process."""
    well, cases = neighbours(h, WARM_UP + JUDGED), h.monitors(*names)
    random.Random(1).shuffle(cases)
    first, rest = well[:WARM_UP], well[WARM_UP:]
    share = [rest[i * len(rest) // len(cases):(i + 1) * len(rest) // len(cases)] for i in range(len(cases))]
    order = first + [m for case, others in zip(cases, share) for m in (case, *others)]
    process, results = h.check(order, 2000, per_second=PER_SECOND)
    seen, most_kib, begun_kib = [], 0, 0
    for result in results:
        seen.append(result)
        most_kib = max(most_kib, resident_kib(process))
        if len(seen) == PER_SECOND // 2:
            begun_kib = most_kib
    h.ended(process)
    h.judge(seen, order)
    print(f"    {len(cases)} cases among {len(well)} other checks: memory +{most_kib - begun_kib} KiB")
    check(most_kib - begun_kib <= 4 * GROWTH_KIB, f"memory grew by {most_kib - begun_kib} KiB in all")
    late, longer = errors(seen)
    h.lab.bound("us by which other checks start late, 99th percentile", percentile(late, 0.99), at_most=ERROR_US)
    h.lab.bound("us by which other checks take longer, 99th percentile", percentile(longer, 0.99), at_most=ERROR_US)


def by_themselves(h, names, at_once=1):
    """The cases without other checks: by how much memory grew from one result to the next (KiB)."""
    monitors = h.monitors(*names)
    process, results = h.check(monitors, at_once)
    seen, grown, before = [], {}, 0
    for result in results:
        seen.append(result)
        now = resident_kib(process)
        grown[result["name"]], before = now - before if before and now else 0, now or before
    process.wait(60)
    equal(process.stderr.read(), "", "standard error")
    h.judge(seen, monitors)
    return grown


@needs("netns", "idle", seconds=45)
def test_hostile(lab):
    """More than 60 ways to harm a probe, hundreds of them, among checks of a good server: each ends with its reason and in time; no crash, no leak; and
    (without sanitizers) memory that does not grow, and neighbours that start in time and take as long as ever."""
    h = Hostile(lab)
    crowd = [name for name, case in h.cases.items() if not case.alone and name not in (LARGE_GROUP, KEEPS_BODY)]
    if h.bare:
        among_others(h, crowd)
    else:
        by_themselves(h, crowd, 16)
    for name, case in h.cases.items():
        if case.alone or name == KEEPS_BODY:
            by_themselves(h, [name])
    h.bound_lateness()


@needs("netns", "idle", seconds=2)
def test_hostile_large_group(lab):
    """A TLS server that wants Diffie-Hellman in a group of 8,192 bits, which would keep the probe computing, is refused."""
    if not hostile_tls.has_dhe():
        raise Skip("the OpenSSL of this Python has no DHE ciphers")
    h = Hostile(lab)
    by_themselves(h, [LARGE_GROUP])
    h.bound_lateness()


@needs("netns", "by_name", seconds=400, limit=900)
def test_hostile_alone(lab):
    """Each case by itself, all in one process: how much its memory grows; 64 MiB of a body of 10 GiB are read; servers that send
    a byte a second are borne for as long as a check may take."""
    h = Hostile(lab)
    grown = by_themselves(h, sorted(h.cases, key=lambda name: name == KEEPS_BODY))  # last, or its peak would hide the others
    grown[KEEPS_BODY] -= KEPT_KIB
    worst = sorted(grown.items(), key=lambda g: -g[1])[:5]
    print(f"    {len(grown)} cases; memory grew most with: " + ", ".join(f"{name} {kib} KiB" for name, kib in worst))
    check(all(kib <= GROWTH_KIB for kib in grown.values()), f"memory: {worst}")
    large = [{**h.cases[name].monitor(h.ports), "timeout": "60s"} for name in ("sends 10 GiB without a length", "TLS: sends 10 GiB", "HTTP/2: sends 10 GiB")]
    slow = [{**h.cases[name].monitor(h.ports), "timeout": "60s"} for name in SLOW]
    process, results = h.check(large + slow, 20, body_max=64 << 20)
    begun_kib, most_kib, seen = 0, 0, {}
    for result in results:
        seen[result["name"]] = result
        begun_kib = begun_kib or resident_kib(process)
        most_kib = resident_kib(process) or most_kib
    h.ended(process)
    for m in large:
        equal(seen[m["name"]]["reason"], "internal.limit", m["name"])
    for m in slow:
        r = seen[m["name"]]
        equal(r["reason"], SLOW[m["name"]], m["name"])
        h.late_ms = max(h.late_ms, r["duration_ms"] - LONGEST_MS)
    h.bound_lateness()
    check(most_kib - begun_kib <= GROWTH_KIB, f"memory grew by {most_kib - begun_kib} KiB from 64 MiB to the end")
