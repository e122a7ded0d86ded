# SPDX-License-Identifier: MIT
"""Only a recovery closes an alert as good news, and only downtime opens that of an SLO."""
import datetime
import os

from kit.api import V1
from kit.clocks import noon_of
from kit.names import Unbound
from lab import REGIONS, check, equal, free_port, wait_for, write
from needs import needs
from peers import Nginx, Receiver, server


def cli(lab, c, line):
    done = lab.cli(c, *line.split())
    equal(done.returncode, 0, f"quorate {line}: {done.stderr}")


def have_outages(lab, c, names, lasting=()):
    """Adds heartbeat monitors, which need no probes. Each is down for two seconds or more; those in LASTING stay down."""
    ids = {name: c.api.must("POST", f"{V1}/monitors", {"name": name, "service": name, "heartbeat": "90d"})["id"] for name in names}
    for suffix, state in (("/fail", "down"), ("", "up")):
        monitors = [m for name, m in ids.items() if state == "down" or name not in lasting]
        for monitor in monitors:
            address = c.api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]
            equal(c.api.get("/" + address.split("/", 3)[3] + suffix, key=None).status, 200, "the job's report")
        wait_for(lambda: all(any(e["state"] == state and e["seconds"] >= 2 for e in c.api.items(f"{V1}/monitors/{m}/ledger")) for m in monitors),
                 f"two seconds of {state}", 60)


def standings(c, after=None):
    """The standings by name, from counts that began later than those of AFTER."""
    def counted():
        found = {o["name"]: c.api.must("GET", f"{V1}/objectives/{o['name']}")["standing"] for o in c.api.items(f"{V1}/objectives")}
        return all(s and (not after or s["at"] > after[name]["at"]) for name, s in found.items()) and found

    return wait_for(counted, "a count", 60)


def wait_closed(c, kind, subject, expected):
    """EXPECTED has closed_because by the name of the subject, and None for a recovery."""
    def reasons():
        found = {a[subject]["name"]: a.get("closed_because") for a in c.alerts(kind=kind, state="closed")}
        return set(expected) <= set(found) and {name: found[name] for name in expected}

    equal(wait_for(reasons, f"the alerts of {sorted(expected)} to close", 90), expected, "why they closed")


@needs("virtual")
def test_objective_needs_downtime(lab):
    """Monitors that are no longer checked keep their share of the budget, and a budget that shrinks with time opens no alert."""
    clock = noon_of(lab, datetime.date(2027, 1, 31))
    clock.set(clock.offset_s + 6 * 3600)
    c = lab.coordinator(prefix=clock.prefix).start()
    lab.wait_settled(c)
    cli(lab, c, "org add acme")
    actions = {"paused": "monitor pause paused", "timed": "monitor pause timed --for 1d", "removed": "monitor remove removed",
               "moved": "monitor move moved acme", "unselected": "monitor set unselected --service other"}
    have_outages(lab, c, [*actions, "disabled"])
    for name in (*actions, "disabled"):
        cli(lab, c, f"objective add {name} --service {name} --target 95%")
    before = standings(c)
    for line in actions.values():
        cli(lab, c, line)
    c.api.must("PUT", f"{V1}/monitors/disabled", {"name": "disabled", "service": "disabled", "heartbeat": "90d", "enabled": False})
    c.stop()
    c.start()
    after = standings(c)
    for name, standing in after.items():
        check(standing["budget"]["seconds"] > 0.9 * before[name]["budget"]["seconds"], f"the budget of {name}: {standing}")

    clock.set(clock.offset_s + round(-clock.now() % 86400) - 150)
    late = standings(c, standings(c, after))["paused"]
    check(late["paces"][2]["spent"] >= late["paces"][2]["limit"], f"the budget at the end of the month: {late}")
    equal(c.alerts(kind="objective", state="any"), [], "alerts without new downtime")


@needs("virtual")
def test_objective_endings(lab):
    """An edit, an exclusion, more monitors, a new month and a pause during the outage are no recovery."""
    clock = noon_of(lab, datetime.date(2027, 1, 28))
    c = lab.coordinator(prefix=clock.prefix).start()
    lab.wait_settled(c)
    periods = {"target": "month", "selector": "month", "excluded": "month", "grown": "month",
               "monthly": "month", "paused": "30d", "recovered": "30d"}
    have_outages(lab, c, periods, lasting=["paused"])
    for name, period in periods.items():
        cli(lab, c, f"objective add {name} --service {name} --target 99.999% --period {period}")
    wait_for(lambda: len(c.alerts(kind="objective")) == len(periods), "the alerts", 60)
    cli(lab, c, "monitor pause paused")
    c.api.must("PUT", f"{V1}/objectives/target", {"services": ["target"], "target": "50%"})
    c.api.must("PUT", f"{V1}/objectives/selector", {"services": ["other"], "target": "99.999%"})
    cli(lab, c, "report exclude excluded --from 2027-01-01T00:00:00Z --for 31d --reason test")
    for n in range(100):
        c.api.must("POST", f"{V1}/monitors", {"name": f"new-{n}", "service": "grown", "heartbeat": "90d"})
    wait_closed(c, "objective", "objective", {"target": "the objective was changed", "selector": "the objective was changed",
                                              "excluded": "the downtime was excluded", "grown": "the objective covers more monitors"})
    c.stop()
    clock.set(clock.offset_s + 4 * 86400)
    c.start()
    wait_closed(c, "objective", "objective", {"monthly": "a new month has begun", "recovered": None,
                                              "paused": "a monitor was paused, changed or removed while it was down"})


@needs("virtual")
def test_forecast_endings(lab):
    """A forecast has the memo. It ends as good news only if the threshold will not be reached after all."""
    receiver, clock = Receiver(lab), noon_of(lab, datetime.date(2027, 1, 15))
    c = lab.coordinator(channels=[receiver.channel], prefix=clock.prefix).start()
    lab.trio(c, prefix=clock.prefix)
    root, port = lab.file("values"), free_port()
    os.makedirs(root)
    Nginx(lab, "billing", [server(f"127.0.0.1:{port}", f"root {root};")]).start(("127.0.0.1", port))

    def serve(name, value):
        os.replace(write(f"{root}/next", f'{{"bytes": {value}}}'), f"{root}/{name}")

    def definition(name, limit=20, within="14d", memo="Call the carrier."):
        return {"name": name, "type": "http", "target": f"http://127.0.0.1:{port}/{name}", "interval": "2s", "timeout": "2s", "memo": memo,
                "expect": {"value": {"json": "/bytes", "above": {"warning": limit}}}, "alert": {"forecast": {"within": within, "value": "month"}}}

    def edit(name, **changes):
        """An edit also starts a round of forecasts."""
        c.api.must("PUT", f"{V1}/monitors/{name}", definition(name, **changes))

    names = ("threshold", "within", "reached", "recovered", "monthly")
    for name in names:
        serve(name, 12)
        c.api.must("POST", f"{V1}/monitors", definition(name))
    receiver.wait("the forecasts", 90, count=len(names), type="alert.opened", kind="forecast")
    equal({m.alert["monitor"].get("memo") for m in receiver.messages(kind="forecast")}, {"Call the carrier."}, "the memo")

    for name, value in (("reached", 21), ("recovered", 1)):
        serve(name, value)
        wait_for(lambda: [v.get("value") for v in c.explain(name)["votes"]] == [value] * 3, f"the value of {name}", 30)
    edit("threshold", limit=100)
    edit("within", within="1d")
    edit("recovered", memo="This edit has no effect on the forecast.")
    wait_closed(c, "forecast", "monitor", {"threshold": "the monitor was changed", "within": "the monitor was changed",
                                           "reached": "the threshold has been reached", "recovered": None})
    c.stop()
    clock.set(clock.offset_s + 17 * 86400)
    c.start()
    wait_closed(c, "forecast", "monitor", {"monthly": "a new month has begun"})


@needs("virtual")
def test_partial_recovery(lab):
    """The name leads each region to a server of its own. Two of the three come back, and the message names the third."""
    receiver, port = Receiver(lab), free_port()
    c = lab.coordinator(channels=[receiver.channel]).start()
    lab.regions(c)
    addresses = {city: f"127.0.1.{n}" for n, city in enumerate(REGIONS, 1)}
    lab.wait_connected(c, *(lab.probe(c, city, region, name_servers=[Unbound(lab, f"dns-{city}", {"shop.test": addresses[city]}).run().address]).start()
                            for city, region in REGIONS.items()))
    everywhere = Nginx(lab, "all", [server(f"{address}:{port}", "return 200;") for address in addresses.values()]).start((addresses["tokyo"], port))
    lab.wait_state(c, lab.monitor(c, "shop", "http", f"http://shop.test:{port}/"), "up")
    everywhere.stop()
    receiver.wait("the outage", 60, type="alert.opened", kind="down")
    working = [address for city, address in addresses.items() if city != "tokyo"]
    Nginx(lab, "shop", [server(f"{address}:{port}", "return 200;") for address in working]).start((working[0], port))
    headline = receiver.wait("the recovery", 60, type="alert.closed", kind="down").json["text"].splitlines()[0]
    check("shop works again" in headline and headline.endswith(f" from {REGIONS['tokyo']}"), headline)
