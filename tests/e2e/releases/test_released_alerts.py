# SPDX-License-Identifier: MIT
"""The state of released coordinators with an open alert of every kind. `make e2e TEST=write_open_alerts` writes the newest one's sample."""
import calendar
import functools
import json
import os
import time
from typing import Any

from kit.clocks import WallClock
from kit.released import NOW, Programs, Released, run_each, versions
from kit.released_objects import save
from lab import REGIONS, ROOT, Lab, check, equal, read, wait_for
from needs import needs
from peers import Receiver, run
from releases.scripted import ScriptedProbe

FIRST = "0.3.0"  # this version and all later ones have a sample
BEGIN = calendar.timegm((2027, 1, 27, 12, 0, 0))  # by the coordinator's clock; the error budget for the rest of this month is 3 s
HOUR_S = 3600
LOST = "osaka"  # this probe has no seats
KINDS = {"down", "slow", "certificate", "loss", "value", "addresses", "failures", "regional", "undetermined", "flapping", "probe", "objective",
         "forecast", "differs", "changed"}
# Each monitor has the name of the kind of its alert.
FILE = """
defaults:
  interval: 5s
  timeout: 1s
  regions: [tokyo, frankfurt, virginia]
  quorum: {seats: 3, rounds: 0, second_opinion: false, dispute: 0s}
monitors:
  - {name: down, http: "https://down.example.com/", service: shop, labels: {tier: gold}, memo: Runbook 7}
  - {name: slow, http: "https://slow.example.com/", expect: {response_time: {warning: 500ms}}}
  - {name: certificate, http: "https://certificate.example.com/", expect: {certificate_days: {warning: 30, critical: 3}}}
  - {name: loss, ping: loss.example.com, timeout: 2s, expect: {loss: {warning: 10%}}}
  - {name: value, http: "https://value.example.com/", expect: {value: {json: /queue, above: {warning: 50}}}}
  - {name: addresses, http: "https://addresses.example.com/", request: {addresses: all}}
  - {name: failures, http: "https://failures.example.com/", expect: {failures: {window: 1m, warning: 5%}}}
  - {name: regional, http: "https://regional.example.com/"}
  - {name: undetermined, http: "https://undetermined.example.com/", quorum: {undetermined_after: 20s}}
  - {name: flapping, http: "https://flapping.example.com/", alert: {flapping: {changes: 3}}}
  - {name: differs, http: "https://differs.example.com/", expect: {same: {json: /version}}, alert: {differs_after: 1s}}
  - {name: changed, http: "https://changed.example.com/", expect: {same: {json: /version}}, alert: {changed: true}}
  - {name: forecast, http: "https://forecast.example.com/", expect: {value: {json: /bytes, above: {critical: 20e12}}},
     alert: {forecast: {within: 14d, value: month, unit: B}}}
objectives:
  - {name: objective, monitors: [flapping], target: 99.999%}
"""
DOWN = {"verdict": "down", "reason": "http.status", "status": 503, "detail": "status 503"}


def sample_of(version: str) -> str:
    return os.path.join(ROOT, f"tests/e2e/samples/open-alerts-{version}.tar.xz")


def crossed(threshold: str, reason: str, **more: Any) -> dict[str, Any]:
    return {"verdict": "warning", "reason": reason, "severity": {threshold: "warning"}, **more}


def seen(version: int) -> dict[str, Any]:
    return {"seen": {"hash": f"{version:032x}", "text": str(version)}}


def certificate(days: int) -> dict[str, Any]:
    not_after = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(BEGIN + (days * 24 + 12) * HOUR_S))
    return {"certificate": {"subject": "CN=certificate.example.com", "issuer": "CN=Example CA", "not_after": not_after, "days": days}}


HEALTHY: dict[str, dict[str, Any]] = {
    "slow": {"phases": {"total_us": 3000}}, "certificate": certificate(89), "loss": {"ping": {"sent": 5, "received": 5}}, "value": {"value": 1},
    "differs": seen(1), "changed": seen(1), "forecast": {"value": 1e12},
}
FAULTY: dict[str, dict[str, Any]] = {
    "down": DOWN,
    "slow": crossed("slow", "slow.response", phases={"total_us": 900000}),
    "certificate": crossed("certificate", "tls.expires_soon", **certificate(20)),
    "loss": crossed("loss", "l3.loss", ping={"sent": 5, "received": 3}),
    "value": crossed("value", "content.value", value=70),
    "addresses": crossed("addresses", "addresses.failing", detail="1 of 2 addresses fail"),
    "undetermined": {"verdict": "none", "reason": "internal.error"},
    "changed": seen(2),
    "forecast": {"value": 19e12},
}


class World:
    """A coordinator on a fixed date, its probes, and what they find."""

    def __init__(self, lab: Lab, tokens: dict[str, str]) -> None:
        self.lab, self.tokens, self.clock, self.receiver = lab, tokens, WallClock(lab, "fixed"), Receiver(lab)
        self.coordinator = lab.coordinator(prefix=self.clock.prefix, url="http://127.0.0.1:9", channels=[self.receiver.channel])
        self.probes: dict[str, ScriptedProbe] = {}
        self.healthy: set[str] = set()  # monitors
        self.flapping_is_down = False

    def find(self, seat: int, monitor: str, report: int) -> dict[str, Any]:
        if monitor == "flapping" and self.flapping_is_down:
            return DOWN
        faults = {**FAULTY, **({"regional": DOWN, "differs": seen(2)} if seat == 0 else {}), **({"failures": DOWN} if report % 6 == 2 * seat else {})}
        return {**HEALTHY, **({} if monitor in self.healthy else faults)}.get(monitor, {})

    def start(self, programs: Programs, at: float) -> None:
        self.clock.set(round(at - time.time()))
        programs.run(self.coordinator)
        self.coordinator.start(60)

    def connect(self, *names: str) -> None:
        self.probes = {name: ScriptedProbe(self.lab, self.coordinator, name, self.tokens[name], functools.partial(self.find, seat), self.clock.now)
                       for seat, name in enumerate(names)}

    def wait_reports(self, count: int) -> None:
        """Until each probe with seats has sent COUNT more reports."""
        goals = [(self.probes[name], self.probes[name].reports + count) for name in REGIONS]
        wait_for(lambda: all(probe.reports >= goal for probe, goal in goals), f"{count} reports of each probe")

    def wait_delivered(self) -> None:
        wait_for(lambda: self.coordinator.status()["outbox"]["pending"] == 0, "all messages")

    def stop(self) -> None:
        for probe in self.probes.values():
            probe.stop()
        equal(self.coordinator.stop(), 0, "the coordinator ends")

    def open_alerts(self) -> list[dict[str, Any]]:
        api = self.coordinator.api
        return [api.must("GET", f"/api/v1/alerts/{a['case']}") for a in self.coordinator.alerts() if a["state"] != "closed"]


@needs("released", "by_name")
def test_write_open_alerts(lab: Lab) -> None:
    """Lets the newest released coordinator write its sample for released_alerts."""
    sample = sample_of(versions()[-1])
    check(not os.path.exists(sample), f"{sample} exists, and stays as it is")
    released, world = Released(), World(lab, {})
    c, names = world.coordinator, [*REGIONS, LOST]
    world.healthy = {"changed"}  # its first value is the accepted one
    world.start(released, BEGIN)
    lab.regions(c, names)
    world.tokens = {name: c.api.must("POST", "/api/v1/probes", {"name": name, "region": name})["token"] for name in names}
    world.connect(*names)
    done = released.quorate(lab, c, "apply", "-f", "-", input=FILE)
    equal(done.returncode, 0, done.stderr)
    lab.wait_settled(c)
    world.wait_reports(15)

    for world.flapping_is_down in (True, False, True, False):
        lab.wait_state(c, "flapping", "down" if world.flapping_is_down else "up")
        world.wait_reports(4)
    world.healthy = set()
    world.probes[LOST].stop()
    wait_for(lambda: sorted(a["kind"] for a in world.open_alerts()) == sorted(KINDS), "an alert of every kind", 180)
    case = c.alerts(kind="value")[0]["case"]
    equal(released.quorate(lab, c, "alert", "ack", case, "--comment", "on it").returncode, 0, "the acknowledgement")
    world.wait_delivered()
    alerts = world.open_alerts()
    world.stop()
    save(lab, {"written_at": world.clock.now(), "tokens": world.tokens, "alerts": alerts}, sample)


def open_sample(lab: Lab, version: str) -> None:
    run("tar", "-C", lab.dir, "--no-same-owner", "-xJf", sample_of(version))
    facts = json.loads(read(lab.file("facts.json")))
    world, stored = World(lab, facts["tokens"]), {alert["kind"]: alert for alert in facts["alerts"]}
    c, receiver = world.coordinator, world.receiver
    world.start(NOW, facts["written_at"] + 1)
    shown = {alert["kind"]: alert for alert in world.open_alerts()}
    equal(set(stored), KINDS, "the kinds in the sample")
    for alerts in (shown, stored):  # the first review of the alerts derives it anew, before or after the request above
        alerts["objective"].pop("follows_outages", None)
    for alert in (*shown.values(), *stored.values()):  # it is not stored, but worded for each response
        alert["reason"].pop("display", None)
    regions = {kind: alert.pop("regions") for kind, alert in stored.items() if "regions" in alert}  # present votes, which need the probes
    for kind, alert in stored.items():
        equal(shown.get(kind), alert, f"the {kind} alert")
    if version != FIRST and os.environ.get("FULL") != "1":  # the rest takes a minute
        return

    world.connect(*REGIONS)
    lab.wait_settled(c)
    world.wait_reports(12)  # longer than the period in which objectives are counted
    world.wait_delivered()
    equal([(a["case"], a["state"]) for a in world.open_alerts()], [(a["case"], a["state"]) for a in facts["alerts"]], "the open alerts")
    equal({a["kind"]: a.get("regions") for a in world.open_alerts() if a["kind"] in regions}, regions, "who sees the outages")
    equal(receiver.deliveries, [], "messages while nothing changes")
    world.stop()

    # The alert of an exhausted budget ends after six hours. Flapping ends after a sixth of its window, by the monotonic clock.
    world.healthy = KINDS
    world.start(NOW, facts["written_at"] + 7 * HOUR_S)
    flapping = c.api.must("GET", "/api/v1/monitors/flapping")
    c.api.must("PUT", "/api/v1/monitors/flapping", {**flapping, "alert": {"flapping": {"changes": 3, "window": "1m"}}})
    world.connect(*REGIONS, LOST)
    for kind, alert in stored.items():
        closed = receiver.wait(f"the end of the {kind} alert", 90, type="alert.closed", case=alert["case"]).alert
        equal((closed["kind"], closed["closed_by"], closed.get("closed_because")), (kind, None, None), "how it has closed")
    world.wait_delivered()
    equal([m for m in receiver.messages() if m.type != "alert.closed"], [], "other messages")
    equal(world.open_alerts(), [], "alerts that are still open")


@needs(seconds=70)
def test_released_alerts(lab: Lab) -> None:
    """An open alert of every kind that a release has stored is shown as before. Those of 0.3.0, and with FULL=1 those of all later versions,
    are also not notified again, and close when their causes end."""
    run_each(lab, open_sample, versions()[versions().index(FIRST):])
