# SPDX-License-Identifier: MIT
"""`quorate person export` and `forget` for a person who was on call. Twilio is the mock of test_sms_status.py."""
import json
import re
import socketserver
import threading
from typing import Any

from kit.api import V1
from kit.past import Site
from kit.providers import ACCOUNT, REACHED, MockTwilio
from lab import Lab, check, equal, wait_for
from needs import needs

# Her short name is also that of her organization, which has to stay as it is.
SATO = {"name": "sato", "title": 'Aiko "A" Sato', "email": "aiko@home.example", "sms": "+819000000077"}
ITO = {"name": "ito", "email": "ito@example.test"}
SENDERS = [{"name": "email", "server": "localhost", "from": "quorate@example.test"}]


def forget(site: Site) -> None:
    twilio, api = MockTwilio(site.lab), site.c.api
    site.c.stop()
    site.c.configure(receivers={"allow": ["127.0.0.1/32"], "ports": [int(twilio.url.rpartition(":")[2])]})
    site.start()
    site.quorate("secret set sato/twilio", input=site.lab.secret("the token"))
    account = {"name": "twilio", "account": ACCOUNT, "token": {"secret": "sato/twilio"}, "from": "+815012345678", "api_url": f"{twilio.url}/2010-04-01"}

    def set_people(*people: dict[str, Any], to: str) -> None:
        names = [person["name"] for person in people]
        api.must("PUT", f"{V1}/receivers/sato", {
            "senders": [*SENDERS, account], "people": list(people), "groups": [{"name": "team", "members": names}],
            "rotas": [{"name": "weekly", "members": names, "from": "2026-01-05"}],
            "routes": [{"name": "all", "to": [to], "then": [{"after": "1h", "to": ["weekly", names[0]]}]}]})

    set_people(SATO, ITO, to="ito")
    set_people({**SATO, "sms": REACHED}, ITO, to="sato.sms")
    monitor = api.must("POST", f"{V1}/monitors", {"name": "job", "organization": "sato", "heartbeat": "1d"})["id"]
    address = "/" + api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"].split("/", 3)[3]
    api.get(f"{address}/fail", key=None)
    case = wait_for(site.c.alerts, "the alert")[0]["case"]
    wait_for(lambda: twilio.numbers, "her SMS", 60)
    api.get(address, key=None)
    wait_for(lambda: site.c.alerts(case=case, state="closed"), "the alert to close")
    wait_for(lambda: api.items(f"{V1}/alerts/{case}/deliveries")[0]["state"] == "delivered", "the record of her SMS", 60)

    for fact in ("sato", SATO["email"], REACHED):
        mentions = [m["name"] for m in json.loads(site.quorate(f"person export {fact}"))["registered"]]
        equal(mentions, [f"sato/sato: {text}" for text in {**SATO, "sms": REACHED}.values()], f"what is registered about {fact}")
        check("remove the person there first" in site.quorate(f"person forget {fact}", status=1), "a person in use is not erased")
    set_people(ITO, to="ito")
    found = api.must("GET", f"{V1}/people/sato")
    equal((found["registered"], [a["case"] for a in found["alerts"]], len(found["changes"])), ([], [case], 3), "her past")
    equal(api.must("GET", f"{V1}/people/team")["changes"], [], "the changes of a word that is no person")

    site.quorate("person forget sato")
    site.c.kill()
    site.start()
    stored = [row[0] for table in ("audit", "alert", "event") for row in site.ask(f"SELECT document FROM {table}")]
    stored += [json.dumps(api.must("GET", V1 + path)) for path in (f"/alerts/{case}/deliveries", "/receivers")]
    text = re.sub(r'"organization": ?"sato"|"name":"sato","organization":"sato"|"sato/', "", "\n".join(stored))
    equal(re.findall(rf'.{{0,40}}(?:sato|[Aa]iko|{SATO["sms"][1:]}|{REACHED[1:]}).{{0,40}}', text), [], "what is left of her")
    entries = [e for e in api.items(f"{V1}/audit?organization=sato") if e["what"] == "receivers"]
    equal([(e["name"], e["organization"]) for e in entries], [("sato", "sato")] * 3, "the entries of her organization")
    check(ITO["email"] in json.dumps(entries), "her colleague's address stays")


class NoSuchUser(socketserver.StreamRequestHandler):
    """A mock of a mail server that quotes the address that it rejects, as Postfix does."""

    def handle(self) -> None:
        self.wfile.write(b"220 mail ESMTP\r\n")
        for line in self.rfile:
            self.wfile.write(b"550 5.1.1 %s: User unknown\r\n" % line[8:].strip() if line.startswith(b"RCPT") else b"250 ok\r\n")


def find_in_database(site: Site, pattern: str) -> list[str]:
    """Searches every column of every table. Objects are encrypted, so the export stands for them."""
    tables = site.ask("SELECT 'quorate.' || table_name FROM information_schema.tables WHERE table_schema = 'quorate'" if site.server
                      else "SELECT name FROM sqlite_master WHERE type = 'table'")
    rows = [f"{table}: {row}" for table, in tables for row in site.ask(f"SELECT * FROM {table}")] + [site.quorate("export --all")]
    return [f"{row[:20]} {found}" for row in rows for found in re.findall(rf".{{0,60}}(?:{pattern}).{{0,60}}", row)]


def forget_everywhere(site: Site) -> None:
    twilio, api, mail = MockTwilio(site.lab), site.c.api, socketserver.ThreadingTCPServer(("127.0.0.1", 0), NoSuchUser)
    mail.daemon_threads = True
    threading.Thread(target=mail.serve_forever, daemon=True).start()
    site.lab.closers.append(mail.shutdown)
    site.c.stop()
    site.c.configure(receivers={"allow": ["127.0.0.1/32"], "ports": [int(twilio.url.rpartition(":")[2]), mail.server_address[1]]})
    site.start()
    site.quorate("secret set twilio", input=site.lab.secret("the token"))
    senders = [{"name": "email", "server": f"127.0.0.1:{mail.server_address[1]}", "tls": "none", "from": "quorate@example.test"},
               {"name": "twilio", "account": ACCOUNT, "token": {"secret": "twilio"}, "from": "+815012345678", "api_url": f"{twilio.url}/2010-04-01"}]
    her = {"name": "aiko", "formerly": ["akko"], "title": "Aiko Sato", "email": "private@home.example", "sms": REACHED}
    words = f"aiko|akko|Sato|private@|{REACHED[1:]}"

    def set_receivers(**parts: Any) -> None:
        api.must("PUT", f"{V1}/receivers/default", {"senders": senders, "people": [ITO], **parts})

    # These entries have her address without her name.
    set_receivers(senders=[{**senders[0], "reply_to": her["email"]}])
    set_receivers()
    api.must("POST", f"{V1}/receivers/default/test", {"name": "draft", "email": [her["email"]], "from": ITO["email"], "reply_to": her["email"]})
    set_receivers(people=[ITO, her], routes=[{"name": "all", "to": ["aiko.email"]}])
    site.quorate("person test aiko", status=1)
    monitor = api.must("POST", f"{V1}/monitors", {"name": "job", "heartbeat": "1d"})["id"]
    address = "/" + api.must("GET", f"{V1}/monitors/{monitor}/heartbeat")["address"].split("/", 3)[3]
    api.get(f"{address}/fail", key=None)
    case = wait_for(site.c.alerts, "the alert")[0]["case"]
    wait_for(lambda: "status 550" in json.dumps(api.items(f"{V1}/alerts/{case}/deliveries")), "the rejected email", 60)
    failing = wait_for(lambda: site.c.status()["notifications"]["failing_channels"], "the failing channel", 60)
    equal([(x["person"]["title"], x["person"]["way"]) for x in failing], [("Aiko Sato", "email")], "whom the failing channel reaches")
    api.get(address, key=None)
    wait_for(lambda: site.c.alerts(case=case, state="closed"), "the alert to close")
    wait_for(lambda: site.c.status()["outbox"]["pending"] == 0, "an empty outbox", 60)
    set_receivers()

    check("aiko.sms" in [c["name"] for c in api.must("GET", f"{V1}/people/aiko")["changes"]], "the export has the test message")
    check(find_in_database(site, words), "the search finds her")
    site.quorate("person forget aiko")
    site.c.kill()
    site.start()
    equal(find_in_database(site, words), [], "what is left of her")
    tried = [e for e in api.items(f"{V1}/audit") if e["verb"] == "tried"]
    equal([e["name"] for e in tried], ["somebody", "draft"], "the tests in the audit log")
    check(ITO["email"] in json.dumps(tried), "her colleague's address stays")


@needs(seconds=10)
def test_forget_everywhere(lab: Lab) -> None:
    """No table keeps her after test messages, drafts of channels and failed deliveries."""
    forget_everywhere(Site(lab, False))


@needs("netns", "root", "servers", "slow", seconds=25)
def test_forget_everywhere_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    forget_everywhere(Site(lab, True))


@needs("virtual")
def test_forget_receiver(lab: Lab) -> None:
    """Her name finds and erases her title, addresses and numbers, also former ones, and nothing of others."""
    forget(Site(lab, False))


@needs("netns", "root", "servers", "slow", seconds=25)
def test_forget_receiver_postgresql(lab: Lab) -> None:
    """The same on PostgreSQL."""
    forget(Site(lab, True))
