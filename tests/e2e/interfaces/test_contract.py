# SPDX-License-Identifier: MIT
"""openapi.json as a promise. All other end-to-end tests compare the answers that they get with it, too (contract.py)."""
import base64
import json
import re
import signal
import secrets

import lab as laboratory
from kit.api import V1
from kit.browser_checks import JPEG, MockProbe, fail, link_in, next_request, picture_of, pictures_behind
from kit.contract import Contract
from kit.oidc import MockProvider
from lab import Coordinator, Lab, Probe, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site, Stream


def contract_of(c: Coordinator) -> Contract:
    """What the answers of C are compared with."""
    return check(laboratory.watcher and laboratory.watcher.of(c.api), "run.py compares the answers")


def start(lab: Lab) -> tuple[Coordinator, Receiver, Receiver, Contract, list[Probe]]:
    """A coordinator that has everything its API speaks of: a door, a channel for programs, one for people, and a trio of probes."""
    receiver, chat, port = Receiver(lab), Receiver(lab, "chat"), free_port()
    channels = [receiver.channel, {"name": "chat", "slack": chat.url, "digest": "0s"}]
    coordinator = lab.coordinator(channels=channels, door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
    contract = contract_of(coordinator)
    probes = lab.trio(coordinator)
    return coordinator, receiver, chat, contract, probes


def use_monitors(lab: Lab, c: Coordinator) -> str:
    """Leaves one monitor whose target is down: its id."""
    must, site = c.api.must, Site(lab)
    site.down()
    shop = lab.monitor(c, "shop", "http", site.url, service="web", memo="call the shop", labels={"team": "web"})
    must("GET", f"{V1}/monitors?effective=true&label=team&state=pending")
    must("PUT", f"{V1}/monitors/shop", must("GET", f"{V1}/monitors/shop"))
    equal(len(must("POST", f"{V1}/trial", {"name": "new", "type": "http", "target": site.url}, timeout=30)["results"]), 3, "who has tried")
    equal(len(must("POST", f"{V1}/monitors/shop/check", timeout=30)["results"]), 3, "who has checked")
    equal(len(must("POST", f"{V1}/monitors/shop/trial", must("GET", f"{V1}/monitors/shop"), timeout=30)["results"]), 3, "the results for a change")
    equal(len(must("POST", f"{V1}/first-results", {"monitors": ["shop"]}, timeout=40)["first_results"]["items"]), 1, "the first results")
    must("POST", f"{V1}/apply", {"monitors": [{"name": "spare", "type": "tcp", "target": "127.0.0.1:9", "enabled": False}]})
    must("POST", f"{V1}/apply", must("GET", f"{V1}/export"))
    must("POST", f"{V1}/lists/parse", {"text": "Sites\nName,URL,Owner,\nshop,shop.example,ann,x\nhelp,,,"})
    must("POST", f"{V1}/yaml/parse", must("POST", f"{V1}/yaml/format", {"value": {"name": "shop"}}))
    must("POST", f"{V1}/monitors/shop/dry-run", {**must("GET", f"{V1}/monitors/shop"), "name": "store"})
    must("POST", f"{V1}/monitors/spare/pause", {"for": "1h", "reason": "new cable"})
    must("GET", f"{V1}/monitors/spare/explain")
    check(c.api.call("POST", f"{V1}/monitors/spare/resume").status in (200, 409), "resume")
    must("POST", f"{V1}/monitors/shop/resume")
    must("DELETE", f"{V1}/monitors/spare")
    return shop


def use_heartbeat(lab: Lab, c: Coordinator) -> None:
    must = c.api.must
    must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1d"})
    must("GET", f"{V1}/monitors/backup/heartbeat")
    place = "/beat/" + lab.secret(must("POST", f"{V1}/monitors/backup/heartbeat/address")["address"].rsplit("/", 1)[1])
    for path in (place, f"{place}/start"):
        equal(c.api.get(path, key=None).status, 200, "a report")
        equal(c.api.call("POST", path, raw=b"done", key=None).status, 200, "a report with output")
        equal(c.api.call("PUT", path, raw=b"done", key=None).status, 200, "a report with an upload")
    must("GET", f"{V1}/monitors/backup/explain")
    must("GET", f"{V1}/monitors/backup?effective=true")
    must("GET", f"{V1}/monitors/backup/heartbeat")
    must("DELETE", f"{V1}/monitors/backup")


def use_alerts(lab: Lab, c: Coordinator, shop: str) -> None:
    must = c.api.must
    alert = wait_for(lambda: c.alerts(kind="down"), "the alert", 40)[0]["case"]
    for view in ("", "?audience=customer", "?lang=ja", "?audience=customer&lang=ja"):
        must("GET", f"{V1}/monitors/{shop}/explain{view}")
        must("GET", f"{V1}/alerts/{alert}{view}")
        must("GET", f"{V1}/alerts/{alert}/explain{view}")
    for act in ("ack", "comment", "reopen", "close", "reopen"):
        must("POST", f"{V1}/alerts/{alert}/{act}", {"comment": f"this is to {act}"})
    must("POST", f"{V1}/alerts/ack", {"alerts": [alert], "cause": True})
    must("POST", f"{V1}/alerts/{alert}/reopen")
    must("GET", f"{V1}/monitors/{shop}/actions")
    for path in ("explain", "deliveries", "receivers", "actions"):
        must("GET", f"{V1}/alerts/{alert}/{path}")
    for body in (None, {"text": "{{monitor}}", "html": "<b>{{monitor}}</b>", "channel": "ops", "language": "ja"}):
        must("POST", f"{V1}/alerts/{alert}/preview", body)
    wait_for(lambda: must("GET", f"{V1}/monitors/{shop}/results")["items"], "results")
    check(must("POST", f"{V1}/monitors/{shop}/rehearsal", must("GET", f"{V1}/monitors/{shop}"))["votes"], "results that were played")
    for since in ("", f"?since={must('GET', f'{V1}/overview')['revision']}"):
        check(must("GET", f"{V1}/overview{since}")["attention"], "the votes about the shop")
    must("GET", f"{V1}/monitors/{shop}/ledger")
    must("GET", f"{V1}/monitors/{shop}/outages")
    must("GET", f"{V1}/reports/outages")
    for path in (f"overview/figures?ledger=true&regions=true&ids={shop}", f"overview/checks?ids={shop}", "overview/regions",
                 f"monitors/{shop}/regions", f"monitors/{shop}/regional-outages"):
        must("GET", f"{V1}/{path}")
    must("GET", f"{V1}/monitors/{shop}/history?step=1m&phase=connect")
    must("GET", f"{V1}/monitors/{shop}/usual-times")
    must("GET", f"{V1}/reports/availability?month=2026-12&by=label")
    must("GET", f"{V1}/reports/monthly")
    made = must("POST", f"{V1}/exclusions", {"monitors": ["shop"], "from": "2026-12-03T00:00:00Z", "for": "2h", "reason": "power cut"})
    must("GET", f"{V1}/exclusions")
    must("DELETE", f"{V1}/exclusions/{made['id']}")
    must("POST", f"{V1}/seals", {"month": "2020-01"})
    must("GET", f"{V1}/seals")
    must("DELETE", f"{V1}/seals/2020-01")
    must("POST", f"{V1}/objectives", {"name": "shop", "monitors": ["shop"], "target": "99.9%"})
    must("PUT", f"{V1}/objectives/shop", {"monitors": ["shop"], "target": 99, "period": "30d"})
    wait_for(lambda: must("GET", f"{V1}/objectives/shop")["standing"], "the objective to be counted", 30)
    must("GET", f"{V1}/objectives")
    check(must("GET", f"{V1}/monitors/{shop}/removal-warnings")["warnings"], "the objective that lists the monitor")
    must("DELETE", f"{V1}/objectives/shop")
    stream = Stream(c, last_id=0)
    stream.wait("the first event", lambda event: event[1] == "alert.opened")
    stream.close()
    stream = Stream(c, last_id=0, path=f"{V1}/stream")
    stream.wait("a beat", lambda event: event[1] == "beat")
    stream.wait("the first event", lambda event: event[1] == "alert.opened")
    stream.close()
    for page in ("/alerts", f"/alerts/{alert}"):
        check("quorate" in c.api.get(page).body.decode(), page)


def use_probes(lab: Lab, c: Coordinator) -> None:
    must = c.api.must
    must("POST", f"{V1}/regions", {"name": "attic"})
    for path in ("regions", "regions/attic"):
        must("GET", f"{V1}/{path}")
    made = must("POST", f"{V1}/probes?valid=1m", {"name": "attic-1", "region": "attic"})
    line = lab.secret(made["join"]).split(":", 1)[1]
    place = json.loads(base64.urlsafe_b64decode(line + "=" * (-len(line) % 4)))
    token = lab.secret("qpt_" + secrets.token_hex(22))
    must("POST", f"{V1}/join", {"probe": "attic-1", "secret": place["secret"], "token": token}, key=None)
    for act in ("drain", "undrain", "token", "revoke"):
        must("POST", f"{V1}/probes/attic-1/{act}")
    must("GET", f"{V1}/probes/attic-1")
    must("DELETE", f"{V1}/probes/attic-1")
    line = lab.secret(must("POST", f"{V1}/enrolment-keys", {"name": "attic", "region": "attic"})["join"]).split(":", 1)[1]
    secret = json.loads(base64.urlsafe_b64decode(line + "=" * (-len(line) % 4)))["secret"]
    for act in ("join", "leave"):
        must("POST", f"{V1}/{act}", {"probe": "attic-2", "secret": secret, "token": token}, key=None)
    must("GET", f"{V1}/enrolment-keys")
    must("DELETE", f"{V1}/enrolment-keys/attic")
    must("DELETE", f"{V1}/regions/attic")
    must("GET", f"{V1}/door")
    must("POST", f"{V1}/door/rotate?force=true")


def use_pages(c: Coordinator) -> None:
    """The dashboard's server side, as a browser uses it."""
    must = c.api.must
    link = must("POST", f"{V1}/session/link")["url"].partition("#link=")[2]
    must("POST", f"{V1}/session", {"link": link}, key=None)
    must("GET", f"{V1}/session")
    must("DELETE", f"{V1}/session")
    invitations = [must("POST", f"{V1}/invitations", {"name": name}) for name in ("Ida", "Jon")]
    must("GET", f"{V1}/invitations")
    must("DELETE", f"{V1}/invitations/{invitations[1]['id']}")
    for step in ("preview", "accept"):
        must("POST", f"{V1}/invitation/{step}", {"secret": invitations[0]["url"].partition("=")[2]}, key=None)
    must("DELETE", f"{V1}/sessions/{must('GET', f'{V1}/sessions')['items'][0]['id']}")
    for page in ("/", "/monitors/shop", "/probes", "/regions", "/new", "/notifications", "/reports", "/settings", "/assets/icon.svg", "/monitors/shop/edit",
                 "/probes/tokyo-1", "/reports/slos", "/settings/channels", "/settings/channels/chat"):
        equal(c.api.get(page, key=None).status, 200, page)


def use_subscriptions(c: Coordinator) -> None:
    """No mail is sent: channels of organizations may not contact this port."""
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "mailer"})
    must("PUT", f"{V1}/secrets/mailer%2Fto", {"value": "ops@example.test"})
    mail = {"name": "mail", "email": [{"secret": "mailer/to"}], "from": "status@example.test", "server": f"127.0.0.1:{c.port}"}
    must("PUT", f"{V1}/receivers/mailer", {"channels": [mail]})
    must("PUT", f"{V1}/status-pages/mailer", {"organization": "mailer", "email_channel": "mailer/mail", "components": [{"name": "Shop", "services": ["web"]}]})
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    equal(c.api.call("POST", "/s/mailer/subscribe", raw=b"email=anna%40example.test", headers=form, key=None).status, 200, "the subscription form")


def use_status_pages(c: Coordinator) -> None:
    must, page = c.api.must, f"{V1}/status-pages/acme"
    body: dict[str, object] = {"name": "acme", "private": True, "components": [{"name": "Shop", "services": ["web"]}]}
    must("POST", f"{V1}/status-pages", body)
    must("PUT", page, must("GET", page))
    must("POST", f"{page}/address")
    note = must("POST", f"{page}/notices", {"title": "Orders fail", "text": "We look at it."})["notices"][0]["id"]
    must("POST", f"{page}/notices/{note}/edit", {"update": 1, "text": "We *look* at it.", "format": "markdown", "stage": "identified"})
    must("GET", f"{V1}/monitors/shop/notice-drafts")
    check(must("GET", f"{V1}/overview")["incidents"], "the open incident")
    must("DELETE", f"{page}/notices/{note}")
    must("GET", f"{page}/files")
    must("GET", f"{page}/badges")
    must("PUT", page, dict(body, private=False))
    must("GET", f"{V1}/status-pages")
    preview = must("POST", f"{V1}/status-previews", body)["id"]
    equal(c.api.get(f"{V1}/status-previews/{preview}").status, 200, "the preview")
    must("GET", f"{page}/subscribers")
    must("DELETE", f"{page}/subscribers/{preview}")
    for method, path in (("GET", ""), ("POST", "/confirm"), ("POST", "")):
        equal(c.api.call(method, f"/subscription/unknown{path}", key=None).status, 200, f"{method} of a subscription that has ended")
    for path, status in (("/s/acme", 301), ("/s/acme/", 200), ("/s/acme/feed.atom", 200)):
        equal(c.api.get(path, key=None).status, status, path)
    must("DELETE", page)


def use_organizations(c: Coordinator) -> None:
    must = c.api.must
    must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME Ltd.", "defaults": {"interval": "30s"}})
    must("PUT", f"{V1}/organizations/acme", {"title": "ACME", "quotas": {"monitors": 5}})
    for path in ("organizations", "organizations/acme", "audit?organization=acme", "audit?monitor=shop"):
        must("GET", f"{V1}/{path}")
    must("DELETE", f"{V1}/organizations/acme")
    must("GET", f"{V1}/people/ops")
    must("DELETE", f"{V1}/people/ops")


def use_links(lab: Lab, c: Coordinator, chat: Receiver) -> None:
    """The link in a message, which needs no key."""
    text = wait_for(lambda: next((d.json["text"] for d in chat.deliveries if "/ack/" in d.json["text"]), None), "a message with a link")
    link = "/ack/" + lab.secret(text.partition("/ack/")[2].split()[0])
    equal(c.api.get(link, key=None).status, 200, "the page")
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    equal(c.api.call("POST", link, raw=b"confirm=yes", headers=form, key=None).status, 303, "its button")
    case = re.findall(r"\b[0-9A-Z]{3}-[0-9A-Z]{3}\b", text)[0]
    for button, status in ((case, 303), ("000-000", 404)):
        equal(c.api.call("POST", f"{link}/{button}", raw=b"confirm=yes", headers=form, key=None).status, status, f"the button for {button}")


def use_pictures(lab: Lab, c: Coordinator, chat: Receiver) -> None:
    probe = MockProbe(lab, c, "lima", browser_checks_per_minute=1)
    case = fail(c, [probe], "page")["case"]
    probe.send(next_request([probe])[1], JPEG)
    picture_of(c, case)
    equal(pictures_behind(c, link_in(lab, chat, case)), [JPEG], "the screenshot of the link")
    for path in ("monitors/page", "probes/lima", "regions/lima"):
        c.api.must("DELETE", f"{V1}/{path}")


def use_sign_on(lab: Lab, c: Coordinator) -> None:
    provider = MockProvider(lab)
    c.configure(single_sign_on=provider.conf())
    c.signal(signal.SIGHUP)
    wait_for(lambda: c.api.must("GET", f"{V1}/session/methods", key=None)["single_sign_on"], "the reload")
    equal(provider.log_in(c).status, 200, "a login with OpenID Connect")


def use_rotas(lab: Lab, c: Coordinator) -> None:
    must = c.api.must
    must("GET", f"{V1}/rotas")
    taken = must("POST", f"{V1}/rotas/oncall/exceptions", {"who": "hook", "for": "2h"})["exceptions"][0]
    must("DELETE", f"{V1}/rotas/oncall/exceptions/{taken['id']}")
    must("GET", f"{V1}/rotas/oncall?limit=5")
    path = must("POST", f"{V1}/rotas/oncall/feed")["url"].partition("/calendar/")[2]
    lab.secret(path.partition(".")[0])
    equal(c.api.get(f"/calendar/{path}", key=None).status, 200, "the calendar")


def use_receivers(lab: Lab, c: Coordinator) -> None:
    must = c.api.must
    must("PUT", f"{V1}/secrets/hook", {"value": lab.secret("https://192.0.2.1/hook/invented")})
    own: dict[str, object] = {"channels": [{"name": "hook", "webhook": {"secret": "hook"}}], "groups": [{"name": "team", "members": ["hook"]}],
           "routes": [{"name": "rest", "default": True, "to": ["oncall"], "after": "1h"}],
           "rotas": [{"name": "oncall", "members": ["team"], "from": "2026-01-05"}]}
    must("PUT", f"{V1}/receivers/default?dry_run=true", own)
    must("PUT", f"{V1}/receivers/default", own)
    refused = must("POST", f"{V1}/receivers/default/test", {"name": "new", "slack": f"http://127.0.0.1:{free_port()}/"})
    equal(refused["delivered"], False, "the test of a channel that may not contact loopback")
    for path in ("channels", "receivers", "receivers/default", "receivers/default/status", "monitors/shop/receivers", "choices/recipient"):
        must("GET", f"{V1}/{path}")
    must("POST", f"{V1}/receivers/default/consequences", {**own, "routes": []})
    must("POST", f"{V1}/receivers/default/preview", {"service": "shop", "labels": {"team": "a"}})
    must("POST", f"{V1}/next-run", {"schedule": "0 3 * * *"})
    other: dict[str, object] = {**own, "routes": [{"name": "all", "to": ["hook"]}]}
    would = must("POST", f"{V1}/monitors/shop/receivers?severity=warning", other)
    equal([told["route"] for told in would["receivers"] if told["channel"] == "default/hook"], ["all"], "the route that there would be")
    use_rotas(lab, c)
    must("PUT", f"{V1}/receivers/default", {"rotas": []})
    must("DELETE", f"{V1}/secrets/hook")


def use_the_rest(lab: Lab, c: Coordinator, channel: str, probes: list[Probe]) -> None:
    must = c.api.must
    graph = must("POST", f"{V1}/shared-graphs", {"monitor": "shop"})
    shared = "shared/" + lab.secret(graph["url"].rpartition("/")[2])
    for path in ("monitors/shop/graph", "monitors/shop/availability", "shared-graphs", shared):
        must("GET", f"{V1}/{path}")
    c.api.get(f"/{shared}", key=None, headers={"Accept": "text/html"})
    must("DELETE", f"{V1}/shared-graphs/{graph['id']}")
    mute = must("POST", f"{V1}/mutes", {"monitors": ["shop"], "for": "1h"})
    for path in ("mutes", "monitors/shop/explain"):
        must("GET", f"{V1}/{path}")
    must("DELETE", f"{V1}/mutes/{mute['id']}")
    planned = must("POST", f"{V1}/maintenances", {"monitors": ["shop"], "for": "1h", "reason": "new cable"})
    wait_for(lambda: must("GET", f"{V1}/maintenances/{planned['id']}")["on"], "the maintenance")
    for path in ("monitors", "monitors/shop", "monitors/shop/explain", "maintenances"):
        must("GET", f"{V1}/{path}")
    must("PUT", f"{V1}/maintenances/{planned['id']}", {**planned, "reason": "new switch"})
    must("POST", f"{V1}/maintenances/end?dry_run=true", {"monitors": ["shop"]})
    must("POST", f"{V1}/maintenances/shop/end")
    must("DELETE", f"{V1}/maintenances/{planned['id']}")
    for _ in range(2):  # made, and changed
        must("PUT", f"{V1}/secrets/token", {"value": lab.secret("Bearer invented")})
    for path in ("secrets", "secrets/token", "keys", "deadletters", "status"):
        must("GET", f"{V1}/{path}")
    must("DELETE", f"{V1}/secrets/token")
    key = must("POST", f"{V1}/keys", {"name": "robot"})
    lab.secret(key["secret"])
    must("PUT", f"{V1}/keys/{key['id']}/role", {"role": "editor"})
    must("DELETE", f"{V1}/keys/{key['id']}")
    equal(must("POST", f"{V1}/channels/{channel}/test")["problem"], None, "the answer to a test message")
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    equal(c.api.call("POST", f"{V1}/calls/over", raw=b"CallStatus=completed", headers=form, key=None).status, 200, "the end of a call")
    use_receivers(lab, c)
    must("POST", f"{V1}/deadletters/send?channel={channel}")
    must("DELETE", f"{V1}/deadletters?channel={channel}")
    must("GET", f"{V1}/coordinators")
    equal(c.api.call("POST", f"{V1}/coordinators/drain").status, 409, "nobody can take over; test_cluster.py has two coordinators")
    for path in ("/metrics", "/readyz", "/healthz"):
        c.api.get(path)
    for probe in probes:
        probe.freeze()
    c.kill()
    c.start()
    equal(c.api.get("/readyz").status, 503, "before it has heard its probes it is not ready, and says so in a document of its own")
    for probe in probes:
        probe.thaw()


@needs("virtual", seconds=11)
def test_contract_operations(lab: Lab) -> None:
    """Every operation of openapi.json is asked for once and succeeds, and all answers are as it says."""
    c, receiver, chat, contract, probes = start(lab)
    lab.wait_settled(c)
    shop = use_monitors(lab, c)
    use_heartbeat(lab, c)
    use_alerts(lab, c, shop)
    use_links(lab, c, chat)
    use_pictures(lab, c, chat)
    use_probes(lab, c)
    use_pages(c)
    use_status_pages(c)
    use_organizations(c)
    use_sign_on(lab, c)
    use_the_rest(lab, c, receiver.channel["name"], probes)
    use_subscriptions(c)
    equal(contract.unreached(), ["drainCoordinator"], "operations of openapi.json that no test reaches; add them to test_contract.py")
    assert laboratory.watcher  # since there is a contract
    equal(list(laboratory.watcher.complaints), [], "answers that openapi.json does not describe")


@needs(check=True)
def test_contract_parameters(lab: Lab) -> None:
    """A parameter accepts the values that openapi.json lists for it, and no others: the refusal names the same ones."""
    c, _, _, contract, _ = start(lab)
    seen = 0
    for path, methods in contract.document["paths"].items():
        for method, operation in methods.items():
            for p in operation["parameters"]:
                names = ["false", "true"] if p["schema"]["type"] == "boolean" else p["schema"].get("enum")
                if p["in"] != "query" or not names:
                    continue
                body: dict[str, str] | None = {} if "requestBody" in operation else None
                answer = c.api.call(method.upper(), path.replace("{", "").replace("}", "") + f"?{p['name']}=nonsense", body)
                what = f"{operation['operationId']}, {p['name']}"
                equal(answer.status, 400, what)
                check(answer.json["detail"].endswith("accepted: " + ", ".join(names)), f"{what}: {names}, but: {answer.json['detail']}")
                seen += 1
    check(seen > 10, f"{seen} parameters have a list of values")


@needs(check=True)
def test_contract_watcher(lab: Lab) -> None:
    """Comparing answers finds a member too many, one too few, a wrong type, a wrong value, and a status that is not listed."""
    c = lab.coordinator().start()
    contract = contract_of(c)
    good = c.api.get(f"{V1}/status")

    def complaints(changes: dict[str, object], status: int = 200) -> str:
        body = {k: v for k, v in {**good.json, **changes}.items() if v != "absent"}
        answer = laboratory.Response(status, good.headers, json.dumps(body).encode())
        return "; ".join(contract.complaints_about_answer("GET", f"{V1}/status", answer))

    equal(complaints({}), "", "the answer as it is")
    cases: list[tuple[dict[str, object], int, str]] = [
        ({"extra": 1}, 200, "extra"), ({"version": "absent"}, 200, "version"), ({"hold": "no"}, 200, "hold"),
        ({"started_at": "yesterday"}, 200, "started_at"), ({}, 418, "418")]
    for changes, status, words in cases:
        check(words in complaints(changes, status), f"{changes}, {status}: {complaints(changes, status)!r}")
