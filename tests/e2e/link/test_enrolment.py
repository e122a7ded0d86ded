# SPDX-License-Identifier: MIT
"""Probes that have nothing but an enrolment key and their environment."""
import os
import subprocess

from kit.api import V1
from kit.probes import PROBE, add, create, door_coordinator, enrolled, start
from lab import REGIONS, WAIT_S, Lab, check, equal, read, stays, wait_for
from needs import needs

# As in a container with a read-only root, where only /dev/shm is writable.
READ_ONLY = ("unshare", "--mount", "sh", "-ec",
             "mount -t tmpfs none /dev/shm; for d in /tmp /var /run; do mount --rbind $d $d; mount -o remount,bind,ro $d; done; "
             'unset RUNTIME_DIRECTORY XDG_RUNTIME_DIR; exec "$@"', "sh")


@needs("netns", "slow", seconds=10)
def test_enrolment(lab: Lab) -> None:
    """Probes without a writable disk enrol up to the limit, share one seat, leave on SIGTERM, and end when their key is revoked."""
    c = door_coordinator(lab)
    lab.regions(c, ["cloud", "tokyo", "osaka"])
    key = create(lab, c, "group", "cloud", "--max-probes", "3")
    c.stop()
    group = [start(lab, "first", key, READ_ONLY)]
    wait_for(lambda: "probe.enrolment_failed" in group[0].text(), "an attempt without a coordinator", 30)
    c.start()
    group += [start(lab, label, key, READ_ONLY) for label in ("second", "third")]
    lab.wait_connected(c, *(lab.probe(c, f"{region}-1", region).start() for region in ("tokyo", "osaka")), timeout=30)
    wait_for(lambda: len(enrolled(c, "voting")) == 3, "three probes to vote", 60)
    check(any(name.startswith("quorate-probe-") for name in os.listdir(f"/proc/{group[0].pid}/root/dev/shm")), "the sockets are in memory")
    check(key not in read(f"/proc/{group[0].pid}/environ"), "the key is in the environment")

    for domain in ("region", "provider", "probe"):
        monitor = lab.monitor(c, domain, "tcp", f"127.0.0.1:{c.port}", quorum={"domain": domain})
        lab.wait_all_votes(c, monitor, 60)
        equal(sorted(v["region"] for v in c.explain(monitor)["votes"]), ["cloud", "osaka", "tokyo"], f"the voters by {domain}")
    equal(c.api.call("POST", f"{V1}/monitors", {"name": "wide", "tcp": "127.0.0.1:1", "quorum": {"domain": "probe", "seats": 5}}).status, 422, "five seats")

    program = lab.monitor(c, "program", "program", "env", regions=["cloud"], quorum={}, timeout="10s", interval="10s")
    lab.wait_state(c, program, "up", 60)

    before = enrolled(c)
    ids = {p["id"] for p in c.api.items(f"{V1}/probes")}
    late = start(lab, "late", key)
    wait_for(lambda: "limit of probes" in late.text(), "the limit", 30)
    equal(group.pop(0).stop(), 0, "the exit status")
    check(len(before - enrolled(c)) == 1, "the probe has left")
    wait_for(lambda: enrolled(c, "voting") - before, "the waiting probe to enrol", 60)
    equal({p["id"] for p in c.api.items(f"{V1}/probes")}, ids, "the ids after a replacement")
    check("group" in lab.cli(c, "enrolment", "list").stdout, "the list")
    equal([sorted(k.keys() & {"join", "hash"}) for k in c.api.items(f"{V1}/enrolment-keys")], [[]], "secrets in the list")

    equal(lab.cli(c, "enrolment", "revoke", "group").returncode, 0, "revoke")
    equal(enrolled(c), set(), "the probes of a revoked key")
    for probe in (*group, late):
        probe.ends = (1,)
        wait_for(lambda: not probe.alive(), "the probe to end", 60)
        check("enrolment key is revoked" in probe.text(), "the reason")
    equal([e["verb"] for e in c.api.items(f"{V1}/audit") if e["what"] == "enrolment key"], ["removed", "created"], "the audit log")
    equal(c.alerts(), [], "alerts")
    c.stop()
    c.start()
    equal(enrolled(c), set(), "the probes of a revoked key after a restart")


@needs("virtual", seconds=6)
def test_enrolment_silence(lab: Lab) -> None:
    """Most probes vanish while the coordinator is away. They are removed without an alert, and one that wakes up enrols again."""
    c = door_coordinator(lab)
    lab.regions(c, ["cloud"])
    key = create(lab, c, "group", "cloud", "--remove-after", "35s")
    survivor = start(lab, "survivor", key)
    wait_for(lambda: enrolled(c, "voting"), "the first probe", 30)
    first = enrolled(c)
    others = [start(lab, f"other-{i}", key) for i in range(3)]
    wait_for(lambda: len(enrolled(c, "voting")) == 4, "four probes", 60)
    monitor = lab.monitor(c, "site", "tcp", f"127.0.0.1:{c.port}", quorum={})
    lab.wait_state(c, monitor, "up")
    c.stop()
    others[0].kill()
    others[1].kill()
    others[2].freeze()
    c.start()
    equal(len(enrolled(c)), 4, "probes after the restart")
    wait_for(lambda: enrolled(c) == first, "the removal of the silent probes", 120)
    lab.wait_state(c, monitor, "up")
    stays(lambda: c.alerts() == [], "no alert", 1)
    others[2].thaw()
    wait_for(lambda: len(enrolled(c, "voting")) == 2, "the probe to enrol again", 90)
    equal(survivor.stop(), 0, "the exit status")


@needs("netns")
def test_enrolment_mistakes(lab: Lab) -> None:
    """Errors name the variable, and never show a key."""
    c = door_coordinator(lab)
    lab.regions(c)
    key = create(lab, c, "group", REGIONS["tokyo"])

    def run(*argv: str, stdin: str = "", **env: str) -> tuple[int, str]:
        done = subprocess.run([PROBE, *argv], env={**lab.env, "QUORATE_JOIN": key, **env}, input=stdin, capture_output=True, text=True, timeout=WAIT_S)
        check(key[20:60] not in done.stdout + done.stderr, "the key was printed")
        return done.returncode, done.stderr

    equal(run("--check-config", QUORATE_PROBE_PORTS="443,8000-8099", QUORATE_PROBE_ANCHORS="[{tcp: '127.0.0.1:1'}]", QUORATE_PROBE_PER_SECOND="5",
              QUORATE_PROBE_NAME_SERVERS="[::1]:53", QUORATE_PROBE_COORDINATOR_PROXY="none", QUORATE_PROBE_TYPES="")[0], 0, "valid settings")
    for variable, value, error in (
            ("QUORATE_PROBE_ALOW", key, "unknown variable, did you mean 'QUORATE_PROBE_ALLOW'"),
            ("QUORATE_PROBE_MIN_INTERVAL", "5", "min_interval: "),
            ("QUORATE_PROBE_PER_SECOND", "many", "per_second: "),
            ("QUORATE_PROBE_COORDINATOR_PROXY", "ftp://proxy", "coordinator.proxy: "),
            ("QUORATE_PROBE_ANCHORS", "[{tpc: a}]", "anchors[0]"),
            ("QUORATE_JOIN", key[:-9], "the join string is damaged"),
            ("QUORATE_JOIN", add(lab, c, "tokyo-1", REGIONS["tokyo"]), "this is the join string of one probe")):
        status, said = run("--check-config", **{variable: value})
        check(status == 2 and f"{variable}: {error}" in said, f"{variable}: {status} {said}")
    doctor = subprocess.run([PROBE, "doctor", "-o", "json"], env={**lab.env, "QUORATE_JOIN": key}, capture_output=True, text=True, timeout=60).stdout
    check("with the enrolment key group" in doctor and "keeps it in memory" in doctor, doctor)
    check("names itself" in run(QUORATE_PROBE_NAME="mine")[1], "a name")
    check("this is an enrolment key" in run("join", stdin=key, QUORATE_PROBE_STATE_DIR=lab.file("state"))[1], "join")

    lab.regions(c, ["cloud"])
    for wrong in ({"region": "nowhere"}, {"max_probes": 0}, {"remove_after": "1s"}, {"expires_at": "2020-01-01T00:00:00Z"}, {"name": "group"}):
        equal(c.api.call("POST", f"{V1}/enrolment-keys", {"name": "other", "region": "cloud", **wrong}).status, 422, str(wrong))
    create(lab, c, "other", "cloud", "--expires", "1h")
    equal(c.api.call("DELETE", f"{V1}/regions/cloud").status, 422, "removing the region of a key")
    equal(c.api.call("POST", f"{V1}/leave", {"probe": "tokyo-1", "secret": "qe_" + "0" * 44, "token": "qpt_" + "0" * 44}, key=None).status, 403, "leaving")
