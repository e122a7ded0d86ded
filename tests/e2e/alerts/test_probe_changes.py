# SPDX-License-Identifier: MIT
"""What people are sent when probes are drained, have not joined, or join during an outage."""
from kit.coordinators import channels
from kit.probes import create, door_coordinator, enrolled, start
from lab import Lab, check, equal, wait_for
from needs import needs
from peers import Receiver, Site


@needs("virtual")
def test_drain_without_replacement(lab: Lab) -> None:
    """`probe drain` names the monitors that depend on the probe. Those without a probe in service wake nobody."""
    site, pager = Site(lab), Receiver(lab, "pager")
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), pager), wake_after="1s").start()
    lab.regions(c, ["a", "b", "c"])
    a1, a2, b1 = (lab.probe(c, name, name[0]).start() for name in ("a1", "a2", "b1"))
    lab.probe(c, "c1", "c")
    lab.wait_connected(c, a1, a2, b1, timeout=60)
    for name, regions in ("shop", ["a", "b"]), ("intra", ["b"]), ("far", ["c"]):
        lab.monitor(c, name, "http", site.url, regions=regions, quorum={"domain": "region", "undetermined_after": "5s"})
    lab.wait_state(c, "shop", "up", 60)
    seated = next(v["probe"] for v in c.explain("shop")["votes"] if v["region"] == "a")
    check("its seats go to others" in lab.cli(c, "probe", "drain", seated).stderr, "a probe with a replacement")
    equal(lab.cli(c, "probe", "drain", "b1").stderr.splitlines(),
          ["Probe b1 is drained: while it runs, it keeps voting where no other probe can replace it.",
           "When it stops, 1 monitor loses a seat: default/shop", "When it stops, 1 monitor loses all checks: default/intra"], "one without")
    b1.stop()
    wait_for(lambda: len(c.alerts(kind="undetermined")) == 3, "the alerts", 90)
    site.down()
    wait_for(lambda: any(d.json["payload"]["severity"] == "critical" for d in pager.deliveries), "the page for the outage", 60)
    equal([d.json["payload"]["source"] for d in pager.deliveries], ["shop"], "the pages")
    lab.cli(c, "probe", "undrain", "b1")
    wait_for(lambda: any(d.json["payload"]["source"] == "intra" for d in pager.deliveries), "the page when the probe should run", 90)


@needs("virtual")
def test_last_probe(lab: Lab) -> None:
    """Each command that takes away the last probe of a monitor names it. A probe with a replacement costs nothing."""
    rows = [("probe remove spare", None), ("probe drain a", "When it stops"), ("probe revoke b", "Until it joins again"),
            ("probe token c", "Until it joins again"), ("probe remove d", "As a result"), ("enrolment revoke e", "As a result")]
    c = door_coordinator(lab)
    lab.regions(c, list("abcde"))
    key = create(lab, c, "e", "e")
    for label in ("first", "second"):
        start(lab, label, key).ends = (0, 1)
    lab.wait_connected(c, lab.probe(c, "spare", "d").start(), *(lab.probe(c, name, name).start() for name in "abcd"), timeout=60)
    wait_for(lambda: len(enrolled(c, "voting")) == 2, "the enrolled probes", 60)
    for monitor in [lab.monitor(c, name, "tcp", f"localhost:{c.port}", regions=[name], quorum={"domain": "region"}) for name in "abcde"]:
        wait_for(lambda: c.explain(monitor)["votes"], "a seat", 60)
    customer = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "acme", "organization": "acme"})["secret"])
    check("lose_checks" not in c.api.must("GET", "/api/v1/probes/a?losses=true", key=customer), "a customer sees no monitors of others")
    for command, when in rows:
        done = lab.cli(c, *command.split())
        equal((done.returncode, [line for line in done.stderr.splitlines() if " lose" in line]),
              (0, [f"{when}, 1 monitor loses all checks: default/{command[-1]}"] if when else []), command)


@needs("virtual")
def test_probe_joins_outage(lab: Lab) -> None:
    """An outage that gets its quorum late keeps its case, its start, its acknowledgement and its incident."""
    site, pager = Site(lab), Receiver(lab, "pager")
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), pager), wake_after="1s").start()
    lab.regions(c, ["a", "b"])
    first, late = (lab.probe(c, name, name) for name in "ab")
    lab.wait_connected(c, first.start(), timeout=60)
    names = {"shop": {}, "seen": {}, "delayed": {"after": "3s"}}
    for name, alert in names.items():
        lab.monitor(c, name, "http", site.url, quorum={"down": 2, "gap": "500ms"}, alert=alert)
        lab.wait_state(c, name, "up", 60)
    site.down()
    wait_for(lambda: len(pager.deliveries) == 3, "the pages", 90)
    before = {a["monitor"]["name"]: a for a in c.alerts(kind="undetermined")}
    lab.cli(c, "alert", "ack", before["seen"]["case"])
    late.start()
    wait_for(lambda: len(c.alerts(kind="down")) == 3, "the quorum", 60)
    for down in c.alerts(kind="down"):
        name = down["monitor"]["name"]
        equal((down["case"], down["state"]), (before[name]["case"], "acknowledged" if name == "seen" else "open"), name)
        check(down["started_at"] < before[name]["opened_at"], f"the start of {down}")
    site.up()
    wait_for(lambda: sum(d.json["event_action"] == "resolve" for d in pager.deliveries) == 3, "the recoveries", 60)
    equal(len({d.json["dedup_key"] for d in pager.deliveries}), 3, "the incidents")
