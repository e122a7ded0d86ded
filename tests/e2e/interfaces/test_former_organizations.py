# SPDX-License-Identifier: MIT
"""A name that is given to a second customer, and the purge of a history. The monitors are heartbeats, which need no probes."""
import contextlib
import json
import os
import sqlite3
import time
from collections.abc import Callable
from typing import Any

from kit.api import V1
from kit.old_state import OldState
from kit.past import Site
from lab import Lab, check, equal, wait_for
from needs import needs

READ = ("/alerts?state=any", "/audit", "/reports/availability", "/overview", "/organizations", "/secrets", "/maintenances", "/exclusions",
        "/regions", "/receivers", "/status-pages", "/objectives")


class Customer:
    """One of everything in ORG. WORD is in all of its names."""

    def __init__(self, site: Site, org: str, word: str, register: bool = True) -> None:
        self.site, self.org, self.word, api = site, org, word, site.c.api
        if register:
            site.quorate(f"org add {org} --title {word}")
        site.quorate(f"secret set {org}/{word}-hook", input=site.hook.url)
        site.quorate(f"secret set {org}/{word}-key", input=site.hook.secret)
        site.quorate(f"region add {word}-office --org {org}")
        self.key = api.must("POST", f"{V1}/keys", {"name": word, "role": "admin", "organization": org})
        hook = {"webhook": {"secret": f"{org}/{word}-hook"}, "secret": {"secret": f"{org}/{word}-key"}}
        api.must("PUT", f"{V1}/receivers/{org}", {"channels": [{"name": name, **hook} for name in ("ops", "deputy")],
                                                  "rotas": [{"name": "oncall", "members": ["ops", "deputy"], "from": "2026-01-05"}]})
        self.calendar = "/" + site.quorate(f"rota feed oncall --org {org}").split()[0].split("/", 3)[3]
        self.monitor = api.must("POST", f"{V1}/monitors", {"name": word, "organization": org, "service": "shop", "heartbeat": "30d"})["id"]
        address = api.must("GET", f"{V1}/monitors/{self.monitor}/heartbeat")["address"]
        equal(api.get("/" + address.split("/", 3)[3] + "/fail", key=None).status, 200, "the report of a failure")
        self.case = wait_for(lambda: [a["case"] for a in site.c.alerts() if a["monitor"]["name"] == word], f"the alert of {word}")[0]
        wait_for(lambda: api.items(f"{V1}/monitors/{self.monitor}/results"), "the result")
        wait_for(lambda: any(r["name"] == word and r["seconds"]["down"] for r in api.items(f"{V1}/reports/availability")),
                 "a whole second in the ledger, without which a removed monitor is in no report")
        tomorrow = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(site.now() + 86400))
        site.quorate(f"maintenance add --org {org} --from {tomorrow} --for 1h --reason {word}")
        site.quorate(f"report exclude --org {org} --from 2026-01-01T00:00:00Z --for 1h --reason {word}")

    def leave(self) -> None:
        """Removes only what prevents the removal of the organization."""
        api = self.site.c.api
        api.must("DELETE", f"{V1}/monitors/{self.monitor}")
        wait_for(lambda: self.site.c.alerts(case=self.case, state="closed"), "the alert to close")
        api.must("PUT", f"{V1}/receivers/{self.org}", {"channels": [], "rotas": []})
        api.must("DELETE", f"{V1}/keys/{self.key['id']}")

    def reads(self, word: str) -> list[str]:
        key = self.key["secret"]
        found = [path for path in READ if word in json.dumps(self.site.c.api.must("GET", V1 + path, key=key))]
        return found + ["stream"] * (word in self.site.replay(key, self.case))

    def check_apart_from(self, former: "Customer", name: str) -> None:
        """NAME is the one under which the operator finds FORMER."""
        site, api = self.site, self.site.c.api
        equal(self.reads(former.word), [], f"where {self.word} reads of {former.word}")
        equal(api.get(f"{V1}/alerts/{former.case}", key=self.key["secret"]).status, 404, "the former customer's alert")
        equal(api.get(former.calendar, key=None).status, 404, "the former customer's calendar")
        equal(api.get(self.calendar, key=None).status, 200, "its own calendar")
        own = {"/alerts?state=any", "/audit", "/reports/availability", "/secrets", "/maintenances", "/exclusions", "/regions", "stream"}
        equal(own - set(self.reads(self.word)), set(), f"where {self.word} misses its own past")
        equal(api.must("GET", f"{V1}/alerts/{former.case}")["organization"], name, "the owner of the former customer's alert")
        equal([r["name"] for r in api.items(f"{V1}/reports/availability?organization={name}")], [former.word], f"the report of {name}")
        owners = site.ask(f"SELECT DISTINCT organization FROM event WHERE document LIKE '%{former.case}%'")
        equal({row[0] for row in owners} - {""} <= {name}, True, f"the owners of its events: {owners}")
        audit = site.quorate(f"audit --org {name}")
        check(former.word in audit and self.word not in audit, f"the audit log of {name}: {audit}")
        check(name in site.quorate("org list --removed") and name not in site.quorate("org list"), f"{name} is listed as removed")


def namesakes(site: Site) -> None:
    site.hook.answer = 503
    dentist = Customer(site, "sato", "dentist")
    wait_for(lambda: site.hook.deliveries, "an attempt that fails")
    dentist.leave()
    site.quorate("org remove sato")
    equal(site.removed(), ["sato"], "removed organizations")
    check("dentist" in site.quorate("audit --org sato"), "the history keeps its name until the name is used again")
    check("--purge" in site.quorate("org remove sato", status=1), "a second removal says what is left to do")
    site.hook.answer = 200
    motors = Customer(site, "sato", "motors")
    site.hook.wait("the new customer's alert", case=motors.case)
    motors.check_apart_from(dentist, "sato~1")
    waiting = site.c.api.items(f"{V1}/alerts/{dentist.case}/deliveries")
    equal({(d["channel"].split("/")[0], d["state"]) for d in waiting}, {("sato~1", "waiting")}, "the former customer's messages")
    motors.leave()
    site.quorate("org remove sato")

    site.c.kill()
    site.start()
    bakery = Customer(site, "sato", "bakery", register=False)
    site.hook.wait("the third customer's alert", case=bakery.case)
    bakery.check_apart_from(dentist, "sato~1")
    bakery.check_apart_from(motors, "sato~2")
    equal(site.hook.messages(case=dentist.case), [], "messages of the first customer at a namesake's channel")


@needs("virtual")
def test_former_organization(lab):
    """Three customers have one name in turn: none reads of another or gets its messages, and the operator tells them apart."""
    namesakes(Site(lab, False))


@needs("netns", "root", "servers", "slow")
def test_former_organization_postgresql(lab):
    """The same on PostgreSQL."""
    namesakes(Site(lab, True))


@needs("virtual")
def test_former_organization_unregistered(lab):
    """An organization that is not registered lasts while something belongs to it, or until it is removed."""
    site = Site(lab, False)
    api = site.c.api
    dentist = Customer(site, "sato", "dentist", register=False)
    dentist.leave()
    key = api.must("POST", f"{V1}/keys", {"name": "again", "organization": "sato"})
    equal(api.get(f"{V1}/alerts/{dentist.case}", key=key["secret"]).status, 200, "its alert, while its secrets remain")
    check("again" in site.quorate("org remove sato", status=1), "the key prevents the removal")
    api.must("DELETE", f"{V1}/keys/{key['id']}")
    site.quorate("org remove sato")
    Customer(site, "sato", "motors", register=False).check_apart_from(dentist, "sato~1")

    for restart in (False, True):
        org = f"ito{int(restart)}"
        monitor = api.must("POST", f"{V1}/monitors", {"name": "florist", "organization": org, "heartbeat": "1d"})
        api.must("DELETE", f"{V1}/monitors/{monitor['id']}")
        if restart:
            site.c.stop()
            site.start()
        key = api.must("POST", f"{V1}/keys", {"name": org, "role": "admin", "organizations": [org, "other"]})
        equal([e for e in api.must("GET", f"{V1}/audit", key=key["secret"])["items"] if e["what"] == "monitor"], [], "what the namesake reads")
    equal(site.removed(), ["ito0~1", "ito1~1", "sato~1"], "removed organizations")


class OldCustomer(Customer):
    """One that an old release has stored."""

    def __init__(self, site: Site, facts: dict[str, Any]) -> None:
        vars(self).update(facts, site=site)


def upgrade(lab: Lab, old: OldState) -> None:
    """The dentist (sato) and the florist (ito) were removed. Then motors got the name sato, and could read the dentist's past."""
    site = Site(lab, old=old)
    dentist, florist, steady, motors = (OldCustomer(site, facts) for facts in old.facts["customers"])
    motors.check_apart_from(dentist, "sato~1")
    site.c.stop()
    site.start()
    Customer(site, "ito", "bakery").check_apart_from(florist, "ito~1")
    equal(site.removed(), ["ito~1", "sato~1"], "removed organizations")
    equal(steady.reads("steady"), old.facts["steady_reads"], "what an organization reads that was never removed")
    equal(site.c.api.get(steady.calendar, key=None).status, 200, "its calendar")


@needs("virtual")
def test_former_organization_upgrade(lab):
    """What version 0.1.1 has removed does not go to a namesake, whether that came before the upgrade or after it."""
    upgrade(lab, OldState(lab, "namesakes-0.1.1"))


@needs("netns", "root", "servers")
def test_former_organization_upgrade_postgresql(lab):
    """The same on PostgreSQL."""
    upgrade(lab, OldState(lab, "namesakes-0.1.1-postgresql"))


def purge(site: Site, interrupt: Callable[[Callable[[], None]], None]) -> None:
    api = site.c.api
    steady, dentist, florist = Customer(site, "kato", "steady"), Customer(site, "sato", "dentist"), Customer(site, "ito", "florist")
    before = steady.reads("steady")
    check("dentist" in site.quorate("org remove sato --purge", status=1), "a monitor prevents the purge")
    check("cannot be purged" in api.call("DELETE", f"{V1}/organizations/default?purge=true").body.decode(), "the default organization")
    dentist.leave()
    florist.leave()
    wait_for(lambda: site.c.status()["outbox"]["pending"] == 0, "all messages")
    site.quorate("org remove sato")
    site.quorate("org add sato")
    site.ask("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1500) INSERT INTO audit(wall_ms, organization, object, document) "
             "SELECT wall_ms, organization, object, document FROM n, (SELECT * FROM audit WHERE organization = 'sato~1' ORDER BY number LIMIT 1) AS one")

    def begin() -> None:
        site.quorate("org remove sato~1 --purge")
        equal([o["purging"] for o in api.items(f"{V1}/organizations?removed=true")], [True], "the purge is under way")
        site.c.kill()

    interrupt(begin)
    site.start()
    wait_for(lambda: not site.removed(), "the end of the interrupted purge")
    newest = site.ask("SELECT max(sequence) FROM event")
    site.quorate("org remove ito --purge")
    wait_for(lambda: not site.removed(), "the end of the second purge")
    equal(site.ask("SELECT max(sequence) FROM event"), newest, "the number of the newest event")
    for word in ("dentist", "florist"):
        for table in ("alert", "event", "audit"):
            equal(site.count(f"{table} WHERE document LIKE '%{word}%'"), 0, f"rows of {table} about {word}")
        equal([path for path in READ if word in json.dumps(api.must("GET", V1 + path))], [], f"where the operator reads of {word}")
    equal(site.count("event WHERE organization NOT IN ('', 'kato')"), 0, "events of others")
    equal(site.count("message WHERE channel NOT LIKE 'kato/%'"), 0, "messages of others")
    equal(site.count("object WHERE name LIKE '%~%' OR name IN ('dentist', 'florist')"), 0, "objects of others")
    equal(site.count("(SELECT DISTINCT monitor FROM span) AS m"), 1, "monitors with a ledger")
    equal(site.count("(SELECT monitor FROM result UNION SELECT monitor FROM pack) AS m", "results.db"), 1, "monitors with results")
    equal(steady.reads("steady"), before, "what another organization reads")
    equal([e["name"] for e in api.items(f"{V1}/audit") if e["what"] == "history"], ["ito~1", "sato~1"], "purges in the audit log")
    bakery = Customer(site, "ito", "bakery")
    check("data: {}" not in site.replay(api.key, bakery.case), "the stream replays no emptied event")


@needs("virtual")
def test_purge(lab):
    """A purge deletes all of one organization and nothing of another, although it is killed while it waits for the database."""
    site = Site(lab, False)

    def interrupt(begin):
        with contextlib.closing(sqlite3.connect(os.path.join(site.c.dir, "store", "results.db"), timeout=60)) as db:
            db.execute("BEGIN IMMEDIATE")
            begin()

    purge(site, interrupt)


@needs("netns", "root", "servers", "slow")
def test_purge_postgresql(lab):
    """The same on PostgreSQL, where a trigger fails the purge until the restart."""
    site = Site(lab, True)

    def interrupt(begin):
        site.ask("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE check_violation; END $$;"
                 "CREATE TRIGGER refuse BEFORE DELETE ON alert FOR EACH ROW EXECUTE FUNCTION refuse()")
        begin()
        site.ask("DROP TRIGGER refuse ON alert")

    purge(site, interrupt)


@needs("netns", "root", "servers", seconds=10)
def test_purge_while_commits_fail(lab):
    """A purge that has begun does not claim that nothing was changed. One that has not begun deletes nothing later."""
    site = Site(lab, True)
    for name in ("sato", "ito"):
        site.quorate(f"org add {name}")
    site.quorate("org remove sato")
    site.server.crash()
    check("nothing was changed" in site.quorate("org remove ito --purge", status=1), "the response about a registered organization")
    check("this is in effect" in site.quorate("org remove sato --purge", status=1), "the response about a removed one")
    site.server.start()
    wait_for(lambda: "store.recovered part=state" in site.c.text() and not site.removed(), "the end of the purge")
    equal([e["name"] for e in site.c.api.items(f"{V1}/audit") if e["what"] == "history"], ["sato~1"], "purges in the audit log")
    site.quorate("org show ito")


@needs()
def test_selector_of_several_organizations(lab):
    """Commands name the organizations that their selector matches, and a text is never announced to more than one."""
    site = Site(lab, False)
    api = site.c.api

    def shop(org, service="shop"):
        api.must("POST", f"{V1}/monitors", {"name": f"front-{service}", "organization": org, "service": service, "heartbeat": "1d"})

    def announced(org):
        path = "/" + api.must("GET", f"{V1}/status-pages/{org}")["url"].split("/", 3)[3]
        return [m["text"] for m in api.must("GET", path + "status.json", key=None)["maintenances"]]

    for org in ("beta", "acme"):
        shop(org)
    for selector in ("--service shop", "acme/front-shop beta/front-shop"):
        refusal = site.quorate(f"maintenance start {selector} --for 1h --announce Moving", status=1)
        check("acme, beta" in refusal and "--org" in refusal, refusal)
    check("acme/front-shop" in site.quorate("maintenance start front-shop --for 1h", status=1), "namesakes are listed")
    equal(api.items(f"{V1}/maintenances"), [], "maintenances")

    shop("acme", "mail")
    site.quorate("maintenance start --service mail --org acme --for 1h --announce Moving")
    shop("beta", "mail")
    for org in ("acme", "beta"):
        site.quorate(f"status-page add {org} --org {org} --component Mail=service:mail")
    site.quorate("maintenance start --service mail --org beta --for 1h --announce Painting")
    wait_for(lambda: "Painting" in announced("beta") and announced("acme"), "the pages")
    equal((announced("acme"), announced("beta")), (["Moving"], ["Painting"]), "texts, after a second organization got the service")

    for line, status in (("maintenance start --service shop --org * --for 1h", 0), ("maintenance list", 0),
                         ("report exclude --service shop --org * --from 2026-01-01T00:00:00Z --for 1h --reason power", 0), ("report excluded", 0),
                         ("objective add shop --service shop --target 99%", 0), ("status-page add all --component Shop=service:shop", 0),
                         ("monitor pause --service shop", 2), ("monitor pause --service shop --yes", 0)):
        check("acme, beta" in site.quorate(line, status=status), f"quorate {line} names both")
    equal(api.items(f"{V1}/exclusions")[0]["organizations"], ["acme", "beta"], "the organizations in the API")
