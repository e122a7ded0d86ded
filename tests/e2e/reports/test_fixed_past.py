# SPDX-License-Identifier: MIT
"""Changed, moved and removed monitors leave the past alone, and months are sealed. The monitors are heartbeats, which need no probes."""
import datetime
import json
from typing import Any

from kit.api import V1
from kit.clocks import noon_of
from kit.old_state import OldState
from kit.postgresql import Postgresql
from kit.released import NOW, Released
from lab import Lab, check, equal, wait_for
from needs import needs

JANUARY = "2027-01"


class Site:
    """A coordinator in the middle of January, where acme's monitors front and cart of the service shop have had an outage."""

    def __init__(self, lab: Lab, postgresql: bool) -> None:
        self.lab, self.clock = lab, noon_of(lab, datetime.date(2027, 1, 15))
        server = Postgresql(lab).start() if postgresql else None
        store: dict[str, Any] = {"store": server.address, "store_password_file": server.password_file} if server else {}
        self.c = lab.coordinator(prefix=self.clock.prefix, **store)
        self.start()
        self.keys = {}
        for org in ("acme", "globex"):
            self.quorate(f"org add {org}")
            self.keys[org] = self.c.api.must("POST", f"{V1}/keys", {"name": org, "role": "admin", "organization": org})
        self.ids = {name: self.c.api.must("POST", f"{V1}/monitors", {"name": name, "organization": "acme", "service": "shop",
                                                                     "labels": {"team": "web"}, "heartbeat": "90d"})["id"]
                    for name in ("front", "cart")}
        for suffix, state in (("/fail", "down"), ("", "up")):
            for monitor in self.ids.values():
                address = self.c.api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"]
                equal(self.c.api.get("/" + address.split("/", 3)[3] + suffix, key=None).status, 200, "the job's report")
            wait_for(lambda: all(any(e["state"] == state and e["seconds"] >= 2 for e in self.read(f"/monitors/{m}/ledger"))
                                 for m in self.ids.values()), f"two seconds of {state}", 60)
        self.down_s = self.down()["shop"]

    def start(self) -> None:
        self.lab.wait_settled(self.c.start(60))

    def restart(self, days_later: int = 0) -> None:
        self.c.stop()
        self.clock.set(self.clock.offset_s + days_later * 86400)
        self.start()

    def quorate(self, line: str, status: int = 0) -> str:
        done = NOW.quorate(self.lab, self.c, *line.split())
        equal(done.returncode, status, f"quorate {line}: {done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def read(self, path: str, org: str = "acme") -> list[Any]:
        return self.c.api.must("GET", V1 + path, key=self.keys[org]["secret"])["items"]

    def report(self, by: str = "service", org: str = "acme") -> list[Any]:
        return self.read(f"/reports/availability?month={JANUARY}&by={by}", org)

    def reports(self) -> list[Any]:
        return [self.report(by, org) for by in ("service", "label", "monitor") for org in self.keys]

    def down(self) -> dict[str, int]:
        return {row["name"]: row["seconds"]["down"] for row in self.report()}

    def wait_budget(self, name: str, monitors: int, spent_s: int) -> None:
        def standing() -> Any:
            found = self.c.api.must("GET", f"{V1}/objectives/{name}")["standing"]
            return found if found and found["monitors"] == monitors else None

        equal(wait_for(standing, f"{name} to be counted with {monitors} monitors", 60)["budget"]["spent_seconds"], spent_s, f"spent of {name}")


class OldSite(Site):
    """Such a site as an old release has left it."""

    def __init__(self, lab: Lab, sample: str) -> None:
        old = OldState(lab, sample)
        self.lab, self.clock, self.c, self.facts = lab, old.clock, lab.coordinator(**old.conf), old.facts
        self.keys, self.down_s = old.facts["keys"], old.facts["down_s"]
        self.start()


def changes(site: Site) -> None:
    api, front = site.c.api, site.ids["front"]
    for service in ("shop", "archive"):
        site.quorate(f"objective add {service} --org acme --service {service} --target 99% --period 30d")
    site.wait_budget("shop", 2, site.down_s)
    site.quorate("monitor set front --service archive --label team=ops")
    site.wait_budget("shop", 1, site.down_s)
    site.wait_budget("archive", 1, 0)
    equal(site.down(), {"shop": site.down_s, "archive": 0}, "downtime by service")

    site.restart(days_later=18)
    site.wait_budget("shop", 1, site.down_s)
    before = site.reports()
    site.quorate("monitor set front --name door --service lobby")
    site.quorate("monitor remove cart")
    site.quorate("monitor add later --org acme --service shop --heartbeat 1d")
    moved = json.loads(NOW.quorate(site.lab, site.c, "-o", "json", "monitor", "move", "acme/door", "globex").stdout)
    equal([m["name"] for m in site.read("/monitors", "globex")], ["door"], "the monitors of globex")
    equal([m["name"] for m in site.read("/monitors")], ["later"], "the monitors of acme")
    for _ in range(2):
        equal(site.reports(), before, "the reports of January")
        site.wait_budget("archive", 0, 0)
        site.wait_budget("shop", 1, site.down_s)
        check(front in json.dumps(site.read("/alerts?state=any")), "acme keeps the alert")
        check("down" in [e["state"] for e in site.read(f"/monitors/{front}/ledger")], "acme keeps the ledger")
        check(site.read("/alerts?state=any", "globex") == [] and "acme" not in json.dumps(site.read("/audit", "globex")), "globex reads of acme")
        equal(site.read(f"/monitors/{moved['id']}/results", "globex"), [], "the results at globex")
        check("down" not in [e["state"] for e in site.read(f"/monitors/{moved['id']}/ledger", "globex")], "the ledger at globex")
        for part in ("ledger", "results", "history"):
            equal([api.get(f"{V1}/monitors/{front}/{part}", key=key["secret"]).status for key in site.keys.values()], [200, 404],
                  f"the {part} of the former id for acme and globex")
        site.restart()


@needs("virtual")
def test_fixed_past(lab):
    """Another service, name or organization, a removal and a new monitor change no earlier report and no spent budget."""
    changes(Site(lab, False))


@needs("netns", "root", "servers", "slow", seconds=90)
def test_fixed_past_postgresql(lab):
    """The same on PostgreSQL."""
    changes(Site(lab, True))


@needs()
def test_moved_monitor(lab):
    """What clients know of a monitor still works after moves: its id, the URL of its job, its pause."""
    c = lab.coordinator().start()
    for org in ("acme", "globex"):
        c.api.must("POST", f"{V1}/organizations", {"name": org})
    acme = c.api.must("POST", f"{V1}/keys", {"name": "acme", "role": "admin", "organization": "acme"})["secret"]
    monitor = c.api.must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1d"})
    path = f"{V1}/monitors/{monitor['id']}"
    address = c.api.must("GET", f"{path}/heartbeat")["address"]
    c.api.must("POST", f"{path}/pause", {"reason": "migration"})
    check("Its job keeps its URL" in lab.cli(c, "monitor", "move", "backup", "acme").stderr, "the note about the job")
    check("backup belongs to default now" in lab.cli(c, "monitor", "move", "acme/backup", "default").stderr, "the way back")
    c.api.must("PUT", path, {"name": "backup", "heartbeat": "1d", "organization": "globex"})
    for _ in range(2):
        moved = c.api.must("GET", path)
        equal((moved["organization"], moved["pause"]["reason"]), ("globex", "migration"), "the monitor by its first id")
        equal(c.api.must("GET", f"{path}/heartbeat")["address"], address, "the URL of the job")
        equal(c.api.get("/" + address.split("/", 3)[3], key=None).status, 200, "the job's report")
        equal(c.api.get(path, key=acme).status, 404, "the monitor for its former organization")
        c.stop()
        c.start()


def upgrade(site: Site) -> None:
    equal(site.down(), {"shop": site.down_s}, "downtime after the upgrade")
    site.quorate("monitor set front --service archive")
    site.restart()
    equal(site.down(), {"shop": site.down_s, "archive": 0}, "downtime after a change")


@needs("virtual")
def test_fixed_past_upgrade(lab):
    """The ledger that version 0.1.1 wrote belongs to the service that its monitors had at the upgrade or at their removal, as for cart."""
    upgrade(OldSite(lab, "ledger-0.1.1"))


@needs("netns", "root", "servers")
def test_fixed_past_upgrade_postgresql(lab):
    """The same on PostgreSQL."""
    upgrade(OldSite(lab, "ledger-0.1.1-postgresql"))


def seals(site: Site) -> None:
    api = site.c.api
    error = site.quorate(f"report seal {JANUARY} --org acme", status=1)
    check("can be sealed from 2027-02-01T01:00:00" in error, f"a month that is not over: {error}")
    check("2026-12" in site.quorate("report seal january --org acme", status=1), "what is accepted")
    check("acme" in site.quorate("report seal 2026-12 --org acmee", status=1), "an unknown organization")
    site.restart(days_later=18)
    early = site.quorate("report exclude front --org acme --from 2027-01-20T00:00:00Z --for 1h --reason early").split()[0]
    unsealed = site.report()[0]
    for name in ("edited", "removed"):
        site.quorate(f"objective add {name} --org acme --service shop --target 99.999%")
    site.quorate(f"report seal {JANUARY} --org acme --note sent")
    site.quorate(f"report seal {JANUARY} --org acme", status=1)
    check("sent" in site.quorate("report sealed"), "the list of seals")
    equal(site.read("/seals", "globex"), [], "the seals of another organization")
    seal = site.report()[0]["seal"]
    equal((site.report()[0], seal["corrected"], seal["corrections"]), ({**unsealed, "seal": seal}, None, []), "the sealed report")
    check("report unseal" in site.quorate(f"report include {early}", status=1), "the removal of an exclusion that is sealed")

    site.quorate("monitor set front --service archive")
    late = api.must("POST", f"{V1}/exclusions", {"organization": "acme", "services": ["shop"], "from": "2027-01-15T00:00:00Z", "for": "1d",
                                                 "reason": "power cut"})
    site.quorate("org set acme --zone Asia/Tokyo")
    api.must("PUT", f"{V1}/objectives/edited", {"organization": "acme", "services": ["archive"], "target": "1%"})
    site.quorate("objective remove removed")
    site.quorate("objective add later --org acme --service shop --target 1%")
    site.restart()
    equal([(o["name"], o["target"], o["met"]) for o in site.report("objective")], [("edited", 99.999, False), ("removed", 99.999, False)],
          "the objectives of the sealed month")
    row = site.report()[0]
    seal = row.pop("seal")
    equal(row, unsealed, "the sealed figures after an exclusion, in another time zone")
    equal([(c["exclusion"], c["at"], c["reason"]) for c in seal["corrections"]], [(late["id"], late["created_at"], "power cut")], "corrections")
    first_day_s = sum(row["seconds"].values()) - 2 * 16 * 86400  # both monitors were created on 15 January
    equal((seal["corrected"]["seconds"]["down"], seal["corrected"]["seconds"]["excluded"]), (0, 3600 + first_day_s), "the corrected figures")
    equal(seal["corrections"][0]["available"], seal["corrected"]["available"], "the figure of a correction of two monitors")
    table = site.quorate(f"report availability --month {JANUARY} --by service")
    check(all(word in table for word in ("were sealed on 2027-02-0", "CORRECTED", "power cut")), f"the table: {table}")
    check("corrections" in site.quorate(f"report availability --month {JANUARY} --csv"), "the note beside a CSV file")
    site.quorate(f"report unseal {JANUARY} --org acme")
    equal((site.down()["shop"], "seal" in site.report()[0]), (0, False), "without the seal")
    equal([o["name"] for o in site.report("objective")], ["later"], "the objectives without the seal")
    for name in ("edited", "later"):
        site.quorate(f"objective remove {name}")

    site.quorate(f"report seal {JANUARY} --org acme")
    for monitor in site.ids.values():
        api.must("DELETE", f"{V1}/monitors/{monitor}")
    api.must("DELETE", f"{V1}/keys/{site.keys['acme']['id']}")
    site.quorate("org remove acme")
    site.quorate("org add acme")
    site.restart()
    equal([s["organization"] for s in api.items(f"{V1}/seals")], ["acme~1"], "the seal of a former organization")
    site.quorate("org remove acme~1 --purge")
    wait_for(lambda: not api.items(f"{V1}/seals"), "the purge")
    site.restart()
    equal(api.items(f"{V1}/seals"), [], "seals after the purge")


@needs("virtual", seconds=6)
def test_sealed_month(lab):
    """Sealed figures stay, a later exclusion is a dated correction, and a seal is part of its organization's history."""
    seals(Site(lab, False))


@needs("released", seconds=5)
def test_provider_keeps_its_seals(lab):
    """A customer removes its own seals and exclusions, but neither removes nor changes the provider's, also those of the previous release."""
    c = Released().run(lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix)).start()
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})

    def new_key(name: str, **scope: str) -> dict[str, Any]:
        return c.api.must("POST", f"{V1}/keys", {"name": name, "role": "admin", **scope})

    def exclusion(month: str) -> dict[str, str]:
        return {"organization": "acme", "from": f"{month}-02T00:00:00Z", "for": "1h", "reason": "power cut"}

    def create(key: dict[str, Any], sealed: str, excluded: str) -> list[str]:
        return [f"{V1}/{kind}/" + c.api.must("POST", f"{V1}/{kind}", body, key=key["secret"])["id"]
                for kind, body in (("seals", {"organization": "acme", "month": sealed}), ("exclusions", exclusion(excluded)))]

    def apply(**changes: str) -> int:
        return c.api.call("POST", f"{V1}/apply", {"exclusions": [exclusion("2025-03") | changes]}, key=customer["secret"]).status

    customer, leaver = new_key("customer", organization="acme"), new_key("leaver")
    providers, customers = create(new_key("staff"), "2026-01", "2025-01"), create(customer, "2026-02", "2025-02")
    c.stop()
    NOW.run(c).start()
    providers += create(leaver, "2026-03", "2025-03")
    customers += create(customer, "2026-04", "2025-04")
    c.api.must("DELETE", f"{V1}/keys/{leaver['id']}")
    c.stop()
    c.start()
    for path in providers:
        refused = c.api.call("DELETE", path, key=customer["secret"])
        check(refused.status == 422 and b"only the provider" in refused.body, f"the customer removes {path}: {refused.status}")
    equal((apply(**{"for": "1s"}), apply(reason="our fault"), apply()), (422, 422, 200), "a file that shortens, rewords or repeats the provider's exclusion")
    equal([c.api.call("DELETE", path, key=customer["secret"]).status for path in customers], [204] * 4, "the customer's own")
    equal([c.api.call("DELETE", path).status for path in providers], [204] * 4, "the provider's own")


@needs("virtual")
def test_sealed_month_upgrade(lab):
    """A seal of version 0.3.0 has no objectives, so its month is reported with the present ones."""
    site = OldSite(lab, "seal-0.3.0")
    equal((len(site.facts["report"]), site.report("objective")), (1, site.facts["report"]), "the report after the upgrade")
