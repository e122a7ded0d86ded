# SPDX-License-Identifier: MIT
"""Writes and opens the samples of what a release has stored for organizations."""
import calendar
import contextlib
import json
import os
import sqlite3
import time
from collections.abc import Callable
from typing import Any

from kit.api import V1
from kit.clocks import WallClock
from kit.postgresql import Postgresql
from kit.released import NOW, Programs, Released, each_record
from kit.stored import lacks, without
from lab import ROOT, Lab, check, equal, read, used_ports, wait_for, write
from peers import Receiver, run

HOUR_S = 3600
WRITTEN_AT = calendar.timegm((2026, 12, 15, 12, 0, 0))  # by the programs' clock, whatever the date is
PEOPLE = ("chat", "yuki", "ken")
FILE = """
organization: acme
monitors:
  - {name: taken, heartbeat: 30d, service: shop}
  - {name: waiting, heartbeat: 30d, service: shop}
  - {name: steady, heartbeat: 30d, service: office, labels: {team: office}, expect: {early: 2m}, alert: {wake_after: 5m}}
  - {name: former, heartbeat: 30d}
  - {name: moved, http: "https://example.com/", enabled: false, quorum: {second_opinion: false, dispute: 2m},
     request: {credential_hosts: [www.example.com]}, expect: {follow: true, allow_downgrade: true}}
  - {name: billing, http: "https://example.com/", enabled: false,
     request: {auth: {token_url: "https://example.com/token", user: "urn:acme:monitor", password: {secret: acme/key}}}}
  - {name: servers, http: "https://example.com/?key={{secret:acme/key}}", enabled: false, expect: {working_hosts: 2},
     request: {other_hosts: [a.example.com, b.example.com], post_quantum: false}}
  - {name: quic, http: "https://example.com/", enabled: false, request: {http_version: 3}}
  - {name: cellar, heartbeat: 30d}
  - {name: payroll, heartbeat: 30d, service: payroll}
  - {name: banner, browser: "https://example.com/", enabled: false, interval: 10m, steps: [{name: accept, click: "#accept", optional: true}]}
channels:
  - {name: chat, title: 運用チャット, webhook: {secret: acme/chat}, secret: {secret: acme/key}}
  - {name: yuki, webhook: {secret: acme/yuki}, secret: {secret: acme/key}}
  - {name: ken, webhook: {secret: acme/ken}, secret: {secret: acme/key}}
  - {name: mail, email: {secret: acme/address}, from_name: ACME Status, customer: true}
  - {name: pager, pagerduty: {secret: acme/pager}, events_url: "https://pager.example.com/v2/enqueue", incidents: per_cause}
  - {name: push, webhook: {secret: acme/chat}, format: pushover, body: {secret: acme/push}}
  - {name: tablet, gotify: {secret: acme/pager}, server_url: "https://gotify.example.net"}
  - {name: room, matrix: {secret: acme/pager}, server_url: "https://matrix.example.net", room_id: "!invented:example.net"}
  - {name: details, email: {secret: acme/address}, text: "{{headline}} {{response_headers}} {{response_body}}"}
  - {name: tool, webhook: {secret: acme/chat}, format: pager, incidents: per_cause, actions: {trigger: open, resolve: close}, page_title: false}
senders:
  - {name: email, server: mail.example.com, from: quorate@example.com, from_name: ACME Monitoring, subscribers_a_day: 500, customer: true}
  - {name: twilio, account: AC""" + "0123456789abcdef" * 2 + """, token: {secret: acme/key}, from: "+815012345678", callback_url: "https://example.com"}
people:
  - {name: aiko, channels: [yuki]}
  - {name: ben, channels: [ken]}
  - {name: unrouted, formerly: [chie], title: Chie Sato, email: chie@example.com, sms: "+819012345678", phone: "+819012345678", customer: true}
groups:
  - {name: team, title: The team, members: [yuki, ken]}
rotas:
  - {name: oncall, title: On call, members: [aiko, ben], from: 2026-12-14, turn: 1w, at: "09:00"}
routes:
  - {name: shop, services: [shop], to: [chat], then: [{after: 1h, to: [oncall]}]}
  - {name: night, labels: {team: office}, every: day, at: "18:00", for: 15h, zone: Asia/Tokyo, severities: [critical], to: [team], reminders: false}
  - {name: firewall, title: Blocked probes, reasons: [blocked], to: [aiko], wake_after: 10m}
  - {name: tests, labels: {notify: nobody}, silent: true}
  - {name: rest, default: true, to: [chat], after: 5m, recoveries: false}
objectives:
  - {name: hours, title: Office hours, services: [office], target: 99.5%}
status_pages:
  - {name: office, components: [{name: Office, services: office, labels: {team: office}, match: all, show_response_time: true}]}
  - {name: mailed, email_channel: "sender:email", components: [{name: Office, services: office}]}
"""
PROVIDER_FILE = """
channels:
  - {name: provider, webhook: {secret: provider}, secret: {secret: key}}
  - {name: duty, pagerduty: {secret: pager}, events_url: "PAGER_URL"}
routes:
  - {name: customers, organizations: [acme], services: [office], to: [provider], shared_ack: true}
  - {name: pages, organizations: [acme], services: [payroll], to: [duty], wake_after: 1s, reminders: false}
"""
IMAGE = "data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUwAOw=="
COMMANDS = (
    "rota take oncall ben --for 12h --org acme",
    "monitor remove former",
    "maintenance add steady --every sunday --at 02:00 --zone Asia/Tokyo --for 2h --reason disks --announce Disks",
    "maintenance add --service office --label team=office --match all --org acme --from 2027-01-03T02:00:00Z --for 2h",
    "mute add --service office --label team=office --match all --org acme --for 7d",
    "report seal 2026-11 --org acme",
    "objective add office --service office --label team=office --match all --org acme --target 99.9%",
    "report exclude steady --from 2026-12-03T02:00:00Z --for 2h --reason power",
    "report exclude steady --from 2026-12-04T02:00:00Z --for 2h --reason firewall --status-pages",
    "status-page add acme --org acme --component Shop=service:shop --component Office=monitor:steady",
    "status-page notice acme Bookings Investigating",
    "status-page notice brand Payments **Cards** --stage identified --component Shop --format markdown",
    "status-page edit-notice brand Payments --text *Cards*",
    "objective set hours --target 99% --org acme",  # the sealed month keeps the former target
    "monitor pause cellar --reason retired",
    "monitor pause cellar --reason moving --for 7d",
)
# Commands whose output has to stay, and the members in it that are about the moment.
SHOWN = {
    "org show acme": (), "channel list": (), "route list": (), "rota list": (), "secret list": (), "maintenance list": (),
    "rota show oncall --org acme --from 2026-12-14T00:00:00Z --to 2027-01-14T00:00:00Z": (),
    "objective list": ("standing",), "report excluded": (), "status-page show acme": (), "monitor list": ("since",), "alert list": (),
    "audit --org acme": (), "status-page list": (), "mute list": (), "report sealed": (), "person list": (),
}


def update(day: int, minute: int, stage: str, text: str) -> dict[str, str]:
    return {"at": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(WRITTEN_AT - day * 24 * HOUR_S + minute * 60)), "stage": stage, "text": text}


# This page has more incidents and updates, and longer texts, than 0.3.0 accepts.
PAGE = {
    "name": "brand", "logo": IMAGE, "dark_logo": IMAGE, "icon": IMAGE, "language": "ja", "time_zone": "Europe/Berlin",
    "links": [{"text": "Privacy", "url": "https://acme.example.com/privacy"}], "embed_origins": ["https://app.acme.example.com"],
    "components": [{"name": "Shop", "group": "Online store", "services": "shop"}],
    "incidents": [
        *({"title": f"Outage {day}", "updates": [update(day, 0, "resolved", "It is over.")]} for day in range(10, 110)),
        {"title": "A long title " * 8 + "ends.", "components": ["Shop"],
         "updates": [*(update(5, minute, "monitoring", f"Update {minute}") for minute in range(50)), update(5, 50, "resolved", "A long text " * 90 + "ends.")]},
    ],
}


class Installation:
    """A coordinator on a fixed date, and the receivers of its organization."""

    def __init__(self, lab: Lab, ports: dict[str, int], **conf: Any) -> None:
        """PORTS are those of the receivers that a sample names; empty: any."""
        used_ports.update(ports.values())
        self.lab, self.clock, self.programs = lab, WallClock(lab, "fixed"), NOW
        self.receivers = {name: Receiver(lab, name, start=False) for name in (*PEOPLE, "duty")}
        for name, receiver in self.receivers.items():
            receiver.port = ports.get(name, receiver.port)
            receiver.start()
        self.coordinator = lab.coordinator(prefix=self.clock.prefix, url="http://127.0.0.1:9", **conf,
                                           receivers={"allow": ["127.0.0.1/32"], "ports": [r.port for r in self.receivers.values()]})

    def start(self, programs: Programs, after_s: int) -> None:
        self.programs = programs
        self.clock.set(WRITTEN_AT + after_s - round(time.time()))
        programs.run(self.coordinator)
        self.lab.wait_settled(self.coordinator.start(60))

    def stop(self) -> None:
        equal(self.coordinator.stop(), 0, "the coordinator ends")

    def quorate(self, *argv: str, input: str = "") -> str:
        done = self.programs.quorate(self.lab, self.coordinator, *argv, input=input)
        equal(done.returncode, 0, f"quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
        return done.stdout

    def administer(self, programs: Programs, command: str, *argv: str) -> None:
        run(os.path.join(programs.folder, "quorate-coordinator"), command, "-c", self.coordinator.path, *argv)

    def get(self, address: str) -> int:
        """The status of a request to ADDRESS, a URL with a secret in its path."""
        return int(self.coordinator.api.get("/" + address.split("/", 3)[3], key=None).status)

    def pages(self) -> list[tuple[str, str]]:
        """The action and the incident of each event at the provider's PagerDuty."""
        return [(d.json["event_action"], d.json["dedup_key"]) for d in self.receivers["duty"].deliveries]

    def documents(self) -> dict[str, Any]:
        out = {c: without(json.loads(self.quorate("-o", "json", *c.split())), names) for c, names in SHOWN.items()}
        out["results"] = without(self.coordinator.api.items(f"{V1}/monitors/steady/results"), ("row",))
        out["receivers"] = self.coordinator.api.must("GET", f"{V1}/receivers/acme")
        out["installation"] = self.coordinator.status()["installation"]
        out["default receivers"] = self.coordinator.api.must("GET", f"{V1}/receivers/default")
        out["notices"] = {page["name"]: json.loads(self.quorate("-o", "json", "status-page", "notices", page["name"]))
                          for page in self.coordinator.api.items(f"{V1}/status-pages")}
        out["sealed objectives"] = json.loads(self.quorate(*"-o json report availability --month 2026-11 --org acme --by objective".split()))
        return out


def begin_episode(site: Installation, job: str) -> str:
    """A failure of JOB wakes the provider. The customer acknowledges it, and adds a mute and a maintenance. Returns the incident's key."""
    c = site.coordinator
    equal(site.get(job + "/fail"), 200, "a failure of payroll")
    [(_, incident)] = wait_for(site.pages, "the page", 60)
    [case] = (alert["case"] for alert in c.alerts() if alert["monitor"]["name"] == "payroll")
    key = site.lab.secret(site.quorate(*"key add customer --role editor --org acme".split()).strip())
    c.api.must("POST", f"{V1}/alerts/{case}/ack", {}, key=key)
    check(c.api.must("GET", f"{V1}/alerts/{case}").get("seen_by_customer"), "the provider stays on duty")
    c.api.must("POST", f"{V1}/mutes", {"services": ["office"], "for": "1d"}, key=key)
    c.api.must("POST", f"{V1}/maintenances", {"services": ["office"], "from": "2027-01-10T02:00:00Z", "for": "2h"}, key=key)
    return str(incident)


def fill(site: Installation, released: Released, ask: Callable[[str, str], list[Any]]) -> dict[str, Any]:
    """Lets RELEASED store one of everything, and returns what a later version has to find. ASK(FILE, SQL) queries the store."""
    c, chat = site.coordinator, site.receivers["chat"]
    site.start(released, -16 * 24 * HOUR_S)  # the report of the sealed month has only monitors that existed in it
    site.quorate(*"org add acme --title ACME --zone Asia/Tokyo --contact it@acme.example.com --quota monitors=500".split())
    for name, value in (*((r.name, r.url) for r in site.receivers.values()), ("key", chat.secret), ("address", "it@acme.example.com")):
        site.quorate("secret", "set", f"acme/{name}", input=value)
    for name in ("acme/pager", "pager"):
        site.quorate("secret", "set", name, input="invented0123456789invented012345")
    site.quorate("secret", "set", "acme/push", input=json.dumps({"token": "invented", "user": "invented"}))
    site.quorate("secret", "set", "provider", input=chat.url)
    site.quorate("secret", "set", "key", input=chat.secret)
    site.quorate("apply", "-f", "-", input=FILE)
    site.stop()

    site.start(released, -6 * HOUR_S)
    for file in PROVIDER_FILE.replace("PAGER_URL", site.receivers["duty"].url), json.dumps({"organization": "acme", "status_pages": [PAGE]}):
        site.quorate("apply", "-f", "-", input=file)
    jobs = {name: c.api.must("GET", f"{V1}/monitors/{name}/heartbeat")["address"] for name in ("taken", "waiting", "steady", "payroll")}
    for name, address in jobs.items():
        equal(site.get(address), 200, f"a report of {name}")
        site.lab.wait_state(c, name, "up")
    wait_for(lambda: all(c.api.items(f"{V1}/monitors/{name}/results") for name in jobs), "the results")
    site.stop()

    site.start(released, 0)
    wait_for(lambda: ask("results.db", "SELECT 1 FROM pack"), "the results of past hours to be packed", 90)
    for command in COMMANDS:
        site.quorate(*command.split())
    feed = site.quorate(*"rota feed oncall --org acme".split()).split()[0]
    for name in ("taken", "waiting"):
        equal(site.get(jobs[name] + "/fail"), 200, f"a failure of {name}")
    chat.wait("both alerts", type="alert.opened", count=2)
    cases = {alert["monitor"]["name"]: alert["case"] for alert in c.alerts()}
    incident = begin_episode(site, jobs["payroll"])
    chat.answer = 503
    site.quorate("alert", "ack", cases["taken"], "--comment", "on it")
    wait_for(lambda: chat.deliveries[-1].answered == 503, "a message that has to wait")
    documents = site.documents()
    check(documents["results"], "packed results are listed")
    check(documents["sealed objectives"]["items"], "the sealed month has objectives")
    site.stop()
    return {"ports": {r.name: r.port for r in site.receivers.values()}, "documents": documents, "jobs": jobs, "feed": feed, "cases": cases,
            "waits": chat.deliveries[-1].id, "incident": incident}


def save(lab: Lab, facts: dict[str, Any], sample: str, *names: str) -> None:
    write(lab.file("facts.json"), json.dumps(facts))
    run("tar", "-C", lab.dir, "--exclude=reserve", "--exclude=*.sock", "--exclude=*-shm", "--owner=0", "--group=0", "-cJf", sample,
        "facts.json", "coordinator", *names)


def write_sqlite(lab: Lab, released: Released, sample: str) -> None:
    site = Installation(lab, {})

    def ask(file: str, sql: str) -> list[Any]:
        with contextlib.closing(sqlite3.connect(os.path.join(site.coordinator.dir, "store", file))) as db:
            return db.execute(sql).fetchall()

    facts = fill(site, released, ask)
    site.administer(released, "backup", lab.file("backup"))
    save(lab, facts, sample, "backup")


def write_postgresql(lab: Lab, released: Released, sample: str) -> None:
    server = Postgresql(lab).start()
    site = Installation(lab, {}, store=server.address, store_password_file=server.password_file)
    facts = fill(site, released, lambda _, sql: server.ask(sql))
    write(lab.file("dump.sql"), server.run("pg_dump", "-h", server.folder, "-U", "quorate", "postgres"))
    save(lab, facts, sample, "dump.sql")


def each_sample(lab: Lab, name: str, writer: Callable[[Lab, Released, str], None], test: Callable[[Lab, dict[str, Any]], None]) -> None:
    """Runs TEST with the facts of each version's sample NAME, which is unpacked into its lab."""
    def of_version(lab: Lab, version: str) -> None:
        if version == "0.1.0":  # it had none of these objects
            return
        sample = os.path.join(ROOT, "tests/released-interface", version, name)
        if os.environ.get("RELEASED") == version and not os.path.exists(sample):
            with Lab(lab.file("writing")) as own:
                writer(own, Released(), sample)
        run("tar", "-C", lab.dir, "--no-same-owner", "-xJf", sample)
        test(lab, json.loads(read(lab.file("facts.json"))))

    each_record(lab, of_version)


def goes_on(site: Installation, facts: dict[str, Any]) -> None:
    """Everything is there, the pending message arrives, the escalation continues, and the addresses with secrets still work."""
    chat, yuki, ken = (site.receivers[name] for name in PEOPLE)
    site.start(NOW, 600)
    equal(list(lacks(facts["documents"], site.documents(), "")), [], "what is missing or changed")
    equal(chat.wait("the pending message", 60, state="acknowledged").id, facts["waits"], "its idempotency key")
    equal(site.get(facts["feed"]), 200, "the rota's calendar")
    equal(ken.deliveries, [], "escalations before their time")
    site.stop()

    site.start(NOW, HOUR_S + 600)
    ken.wait("the escalation, at the person who took over", 60, case=facts["cases"]["waiting"])
    for name, case in facts["cases"].items():
        equal(site.get(facts["jobs"][name]), 200, f"a report of {name}")
        chat.wait(f"the recovery of {name}", type="alert.closed", case=case)
    if "incident" in facts:  # from 0.6.0
        equal(site.pages(), [], "pages while the episode lasts")
        equal(site.get(facts["jobs"]["payroll"]), 200, "a report of payroll")
        equal(wait_for(site.pages, "the end of the episode", 60), [("resolve", facts["incident"])], "events at PagerDuty")
    wait_for(lambda: site.coordinator.status()["outbox"]["pending"] == 0, "all messages")
    equal({d.alert["case"] for d in ken.deliveries}, {facts["cases"]["waiting"]}, "alerts that were escalated")
    equal(yuki.deliveries, [], "messages to the person who was replaced")
