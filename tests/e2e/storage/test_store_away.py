# SPDX-License-Identifier: MIT
"""A store that hangs, or stays away for long. tests/unit/store_outage_test.c has the details."""
import json
import os
import signal
import subprocess
import sys
import time
from collections import Counter

from kit.api import V1
from kit.coordinators import check_alerts_are_not_hidden, readiness
from kit.postgresql import Postgresql
from lab import ROOT, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site, without_promotions

sys.path.insert(0, os.path.join(ROOT, "tests/bench"))

MIB = 1 << 20
# This is a mock of a hung volume, because freezing a file system needs a block device.
HANGING_SYNC = r"""
#include <sys/syscall.h>
#include <unistd.h>
static int sync_later(long call, int fd)
{
	while (access(FLAG, F_OK) == 0)
		usleep(20000);
	return (int)syscall(call, fd);
}
int fsync(int fd) { return sync_later(SYS_fsync, fd); }
int fdatasync(int fd) { return sync_later(SYS_fdatasync, fd); }
"""


def metric(c, name: str) -> float:
    return next(float(line.split()[-1]) for line in c.api.call("GET", "/metrics").body.decode().splitlines() if line.startswith(name + " "))


@needs(seconds=30)
def test_disk_hangs(lab: Lab) -> None:
    """While the disk hangs, an outage is notified and the status says why; afterwards everything is stored, and nothing is sent twice."""
    flag, shim = lab.file("hangs"), lab.file("sync.so")
    subprocess.run(["gcc", "-shared", "-fPIC", f'-DFLAG="{flag}"', "-o", shim, write(lab.file("sync.c"), HANGING_SYNC)], check=True)
    receiver, site = Receiver(lab), Site(lab)
    prefix = ["env", f"LD_PRELOAD={shim}", f"ASAN_OPTIONS={lab.env['ASAN_OPTIONS']}:verify_asan_link_order=0"]
    c = lab.coordinator(channels=[receiver.channel], prefix=prefix).start(60)
    lab.trio(c)
    lab.wait_state(c, lab.monitor(c, "shop", "http", site.url), "up", 60)
    lab.wait_settled(c)

    record = os.path.join(c.dir, "last-backup")  # the coordinator reads it every 10 s, and a pipe blocks as the disk would
    os.mkfifo(record)
    pipe = os.open(record, os.O_RDWR)
    write(flag, "")
    try:
        site.down()
        opened = receiver.wait("the alert in spite of the disk", 90, type="alert.opened")
        equal(receiver.wait("the warning", 30, type="coordinator.degraded").alert["detail"], "the disk has not responded for 10 s", "its reason")
        equal((readiness(c), c.status()["store"]["ok"]), ("degraded: store", False), "/readyz and the status")
        equal(metric(c, 'quorate_store_ok{what="state"}'), 0, "the metric")
        equal(c.api.call("POST", f"{V1}/regions", {"name": "refused"}).status, 503, "a change")
        check_alerts_are_not_hidden(lab, c, opened.alert["case"])
        site.up()
        receiver.wait("the recovery", 60, type="alert.closed")
        equal(c.api.call("GET", f"{V1}/alerts/{opened.alert['case']}").status, 503, "the closed alert, which is not stored")
    finally:
        os.unlink(flag)
        os.unlink(record)
        os.close(pipe)
    receiver.wait("the end of the warning", 60, type="coordinator.recovered")
    wait_for(lambda: readiness(c) == "ok" and c.status()["outbox"]["pending"] == 0, "an empty outbox", 60)
    equal(c.stop(60), 0, "the stop")
    c.start(60)
    equal([(a["id"], a["state"]) for a in c.alerts()], [(opened.alert["id"], "closed")], "the stored alerts")
    check("refused" not in [r["name"] for r in c.api.items(f"{V1}/regions")], "the refused change was not stored")
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox after the restart", 60)
    equal([d.type for d in without_promotions(receiver.deliveries) if d.type.startswith("alert")], ["alert.opened", "alert.closed"], "all deliveries")


@needs("netns", "root", "servers", "played_probes", "long", seconds=420, limit=2400)
def test_postgresql_away_while_monitors_flip(lab: Lab) -> None:
    """PostgreSQL is away for five minutes while 1,000 monitors flip: memory stays bounded, the channel gets every outage, and the final
    states are stored when the database returns."""
    from coordinator import NO_LIMIT, Played, memory_mb, register_probes
    monitors, away_s = 1000, 300
    lab.env["ASAN_OPTIONS"] += ":quarantine_size_mb=1"  # memory is measured here
    server, receiver = Postgresql(lab).start(), Receiver(lab)
    c = lab.coordinator(channels=[receiver.channel], store=server.address, store_password_file=server.password_file, limits=NO_LIMIT).start(60)
    register_probes(lab, c, lab.file("probes"), 24)
    declared = [{"name": f"m{i}", "type": "http", "target": f"http://host-{i}.example.com/", "interval": "5s", "timeout": "2s",
                 "alert": {"after": "0s", "recovered_after": "0s", "flapping": {"changes": 0}}} for i in range(monitors)]
    applied = lab.cli(c, "apply", "-f", write(lab.file("monitors.json"), json.dumps({"monitors": declared})), timeout=300)
    equal(applied.returncode, 0, f"apply: {applied.stderr}")
    played = Played(lab, c, lab.file("probes"), 5000)
    wait_for(lambda: c.status()["monitors"]["up"] == monitors, "all monitors to be up", 300)
    samples: list[tuple[float, float]] = []

    def flip(down: bool) -> None:
        def done() -> bool:
            samples.append((metric(c, "quorate_store_backlog_bytes") / MIB, memory_mb(c.pid)))
            time.sleep(0.5)
            status = c.status()
            others = len(c.api.items(f"{V1}/alerts?state=open&kind=probe"))  # about probes that all fail together
            return status["alerts"]["open"] - others == monitors * down and status["outbox"]["pending"] == 0

        played.signal(signal.SIGUSR1 if down else signal.SIGUSR2)
        wait_for(done, f"all alerts to be {'open' if down else 'closed'} and notified", 300)

    before_mb, began, outages = memory_mb(c.pid), time.monotonic(), 1
    server.crash()
    flip(True)
    while time.monotonic() - began < away_s or (outages < 10 and "will have a gap" not in str(c.status()["store"])):
        flip(False)
        flip(True)
        outages += 1
    check("will have a gap" in lab.cli(c, "status").stdout, f"the limit was reached: {c.status()['store']}")
    final = {a["id"] for a in c.api.items(f"{V1}/alerts?state=open&kind=down&limit=500")}
    returned = time.monotonic()
    server.start()
    stored = lambda: {row[0] for row in server.ask("SELECT id FROM quorate.alert WHERE open AND kind = 'down'")}
    wait_for(lambda: stored() == final, "the open alerts in the database", 300)
    gap = wait_for(lambda: "has a gap" in (said := c.status()["store"]["backlog_problem"]) and said, "the report of the gap", 60)
    print(f"    away for {returned - began:.0f} s, {outages} outages of {monitors} monitors; the backlog was {max(s[0] for s in samples):.0f} MiB at most; "
          f"memory {before_mb:.0f} MB before, {max(s[1] for s in samples[:len(samples) // 2]):.0f} MB at most in the first half, "
          f"{max(s[1] for s in samples):.0f} MB in all; stored after {time.monotonic() - returned:.0f} s; {gap}")

    equal(len(final), monitors, "open alerts")
    check(max(s[0] for s in samples) <= 80, "the backlog exceeds its 64 MiB by what comes in a second at most")
    check(max(s[1] for s in samples) - before_mb <= 250, "the growth of memory, which includes the allocator's own")
    wait_for(lambda: server.ask("SELECT count(*) FROM quorate.span WHERE to_wall_s IS NULL AND alert_case IS NOT NULL") == [[str(monitors)]], "the ledger", 60)
    wait_for(lambda: server.ask("SELECT count(*) FROM quorate.event WHERE document LIKE '%has a gap%'") == [["1"]], "the event that marks the gap", 60)
    counted: Counter[str] = Counter()
    for d in receiver.deliveries:
        if d.alert.get("kind") != "probe":
            counted[d.type.partition(".")[2]] += d.alert["count"] if d.type.startswith("alerts.") else 1
    equal((counted["opened"], counted["closed"]), (outages * monitors, (outages - 1) * monitors), "notified openings and closings")
    equal(len({d.id for d in receiver.deliveries}), len(receiver.deliveries), "distinct messages")
