# SPDX-License-Identifier: MIT
"""People who are on call in turn: who gets an alert, who takes over, and what a calendar program reads."""
import datetime
import json
import re
from collections.abc import Callable

from kit.clocks import noon_of
from lab import Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site

TODAY = datetime.date(2027, 1, 15)
ROTA = "oncall-of-the-web-shops-and-of-all-other-services-in-japan"  # lines of the calendar are divided
FILE = f"""
organization: acme
channels:
  - {{name: yuki, webhook: {{secret: acme/yuki}}, secret: {{secret: acme/yuki-key}}}}
  - {{name: ken, webhook: {{secret: acme/ken}}, secret: {{secret: acme/ken-key}}}}
rotas:
  - name: {ROTA}
    members: [yuki, ken]
    from: {TODAY - datetime.timedelta(days=3)}
    turn: 1w
routes:
  - {{name: all, to: [{ROTA}]}}
"""


@needs("virtual")
def test_rota(lab: Lab) -> None:
    """An alert goes to whoever is on call, also when somebody has taken over. `route explain` says who that is, and a calendar program reads the turns."""
    yuki, ken = Receiver(lab, "yuki"), Receiver(lab, "ken")
    clock = noon_of(lab, TODAY)
    c = lab.coordinator(prefix=clock.prefix, receivers={"allow": ["127.0.0.1/32"], "ports": [yuki.port, ken.port]}).start()

    def said(*argv: str, code: int = 0) -> str:
        done = lab.cli(c, *argv)
        equal(done.returncode, code, f"exit code of quorate {' '.join(argv)}: {done.stdout}{done.stderr}")
        return str(done.stdout + done.stderr)

    c.api.must("POST", "/api/v1/organizations", {"name": "acme", "time_zone": "Asia/Tokyo"})
    for receiver in (yuki, ken):
        c.api.must("PUT", f"/api/v1/secrets/acme%2F{receiver.name}", {"value": lab.secret(receiver.url)})
        c.api.must("PUT", f"/api/v1/secrets/acme%2F{receiver.name}-key", {"value": receiver.secret})
    path = write(lab.file("acme.yml"), FILE)
    check("+ create     rota acme/" in said("apply", "-f", path), "the first time")
    check("= unchanged  rota acme/" in said("apply", "-f", path), "the second time")
    check("yuki" in said("rota", "list").splitlines()[1], "who is on call")

    lab.trio(c, prefix=clock.prefix)
    site = Site(lab)
    shop = lab.monitor(c, "shop", "http", site.url, organization="acme")
    lab.wait_state(c, shop, "up")
    lab.wait_settled(c)
    explained = said("route", "explain", "shop")
    check("acme/yuki" in explained and "yuki, until " in explained and "acme/ken" not in explained, explained)
    said("rota", "take", ROTA, "kenn", "--for", "12h", "--org", "acme", code=1)
    said("rota", "take", ROTA, "ken", "--for", "12h", "--org", "acme")
    explained = said("route", "explain", "shop")
    check("acme/ken" in explained and "acme/yuki" not in explained, explained)
    site.down()
    ken.wait("the alert", 40, type="alert.opened")
    equal(len(yuki.deliveries), 0, "messages to somebody who is not on call")

    old, new = (said("rota", "feed", ROTA, "--org", "acme").split()[0] for _ in range(2))
    for address in (old, new):
        lab.secret(address.rsplit("/", 1)[1].partition(".")[0])
    get = lambda address: c.api.get("/" + address.split("/", 3)[3], key=None)
    equal((get(old).status, get(new).status), (404, 200), "the address that was replaced, and the new one")
    import icalendar  # type: ignore[import]  # `make check` loads this file, but does not install the module
    calendar = icalendar.Calendar.from_ical(get(new).body)
    equal(str(calendar["X-WR-CALNAME"]), ROTA, "the name of the calendar")
    events = sorted(calendar.walk("VEVENT"), key=lambda event: event["DTSTART"].dt)
    equal([a["DTEND"].dt for a in events[:-1]], [b["DTSTART"].dt for b in events[1:]], "each turn ends when the next one begins")
    equal(len({str(event["UID"]) for event in events}), len(events), "UIDs")
    now = [str(e["SUMMARY"]) for e in events if e["DTSTART"].dt.timestamp() <= clock.now() < e["DTEND"].dt.timestamp()]
    equal(now, [f"ken ({ROTA})"], "who is on call by the calendar")
    check(events[-1]["DTSTART"].dt.date() > TODAY + datetime.timedelta(days=150), "half a year is in it")
    long = [line for line in get(new).body.split(b"\r\n") if len(line) > 75]
    equal(long, [], "lines that are too long for the standard")
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "the end of all messages")


def with_people(lab: Lab, *names: str) -> tuple[Coordinator, Callable[..., str]]:
    """A coordinator at noon of TODAY whose organization has channels NAMES, and a function that applies a file or runs a command."""
    c = lab.coordinator(prefix=noon_of(lab, TODAY).prefix).start()
    c.api.must("PUT", "/api/v1/secrets/hook", {"value": lab.secret("https://hook.invalid/invented")})
    c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{"name": name, "webhook": {"secret": "hook"}} for name in names]})

    def run(*argv: str, file: str = "", code: int = 0) -> str:
        done = lab.cli(c, *(("apply", "-f", write(lab.file("file.yml"), file)) if file else argv))
        equal(done.returncode, code, f"exit code of quorate {' '.join(argv)}{file}: {done.stdout}{done.stderr}")
        return str(done.stdout + done.stderr)

    return c, run


@needs(seconds=10)
def test_rota_changes(lab: Lab) -> None:
    """Applying a file changes neither a running turn nor a take-over. A take-over is cancelled by its person, or by its id."""
    c, run = with_people(lab, "yuki", "ken", "mai")

    def on_call() -> str:
        return str(c.api.must("GET", "/api/v1/rotas/oncall")["on_call"]["who"])

    def file(members: str, more: str = "") -> str:
        return f"rotas: [{{name: oncall, members: [{members}], from: {TODAY - datetime.timedelta(days=17)}{more}}}]"

    run(file=file("yuki, ken"))
    check("On call in default/oncall: yuki, until " in run(file=file("yuki, ken, mai")), "apply names who is on call")
    equal(on_call(), "yuki", "who is on call with a new member")
    run("rota", "take", "oncall", "mai", "--for", "12h")
    check("= unchanged" in run(file=file("yuki, ken, mai")), "the same file")
    equal(on_call(), "mai", "who is on call after the same file")
    holiday = ", exceptions: [{who: ken, from: '2027-03-01T00:00:00Z', to: '2027-03-02T00:00:00Z'}]"
    run(file=file("yuki, ken, mai", holiday))
    check("= unchanged" in run(file=file("yuki, ken, mai", holiday)), "the same file with an exception")
    equal(on_call(), "mai", "who is on call after a file with exceptions of its own")
    check("removed in that file" in run("rota", "cancel", "oncall", "ken", code=1), "an exception of the file")

    run("rota", "take", "oncall", "mai", "--from", "2027-02-01T00:00:00Z", "--for", "12h")
    running, future = re.findall(r"[0-9a-f-]{36}", run("rota", "cancel", "oncall", "mai", code=1))
    run("rota", "cancel", "oncall", future)
    equal(on_call(), "mai", "who is on call after another take-over was cancelled")
    check("On call now: yuki" in run("rota", "cancel", "oncall", "mai"), "the running take-over ends")
    equal(c.api.call("DELETE", f"/api/v1/rotas/oncall/exceptions/{running}").status, 404, "a take-over that has ended")
    run(file=file("yuki, ken, mai"))
    equal([e["id"] for e in c.api.must("GET", "/api/v1/rotas/oncall")["exceptions"]], [running], "what is left: the hours that mai had")
    equal(c.stop(), 0, "the coordinator ends")
    c.start()
    equal(on_call(), "yuki", "who is on call after a restart")


@needs("virtual")
def test_route_hours(lab: Lab) -> None:
    """Hours follow the time zone of the organization, also after it has changed, unless they name one. A change of clocks leaves no gap."""
    c, run = with_people(lab, "day", "night", "abroad")
    lab.monitor(c, "shop", "tcp", "127.0.0.1:9")
    run(file="""routes:
      - {name: day, every: day, at: '09:00', for: 9h, to: [day]}
      - {name: night, every: day, at: '18:00', for: 15h, to: [night]}
      - {name: abroad, every: day, at: '01:00', for: 1h, zone: UTC, to: [abroad]}""")
    for zone, at, expected in (("Asia/Tokyo", "2030-01-07T10:00:00+09:00", ["abroad", "day"]), ("Asia/Tokyo", "2030-01-07T19:00:00+09:00", ["night"]),
                               ("Europe/Berlin", "2030-10-27T08:30:00+01:00", ["night"]), ("Europe/Berlin", "2030-03-31T09:30:00+02:00", ["day"])):
        c.api.must("PUT", "/api/v1/organizations/default", {"time_zone": zone})
        notified = json.loads(run("-o", "json", "route", "explain", "shop", "--at", at))["receivers"]
        equal(sorted(one["route"] for one in notified), expected, f"the routes at {at}")


@needs("virtual")
def test_route_reasons(lab: Lab) -> None:
    """The reason of an alert chooses its route, as `route explain` says."""
    network, web = Receiver(lab, "network"), Receiver(lab, "web")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [network.port, web.port]}).start()
    for receiver in (network, web):
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}", {"value": lab.secret(receiver.url)})
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}-key", {"value": receiver.secret})
    receivers = {"channels": [{"name": name, "webhook": {"secret": name}, "secret": {"secret": f"{name}-key"}} for name in ("network", "web")],
                 "routes": [{"name": "network", "reasons": ["tcp.*", "dns.timeout"], "to": ["network"]},
                            {"name": "web", "reasons": ["http.status"], "to": ["web"]}]}
    c.api.must("PUT", "/api/v1/receivers/default", receivers)
    lab.trio(c)
    site = Site(lab, rules="return 503;")
    lab.monitor(c, "shop", "http", site.url)
    for reason, expected in (("tcp.reset", ["network"]), ("dns.timeout", ["network"]), ("dns.nxdomain", []), ("http.status", ["web"])):
        explained = json.loads(lab.cli(c, "-o", "json", "route", "explain", "shop", "--reason", reason).stdout)
        equal([one["route"] for one in explained["receivers"]], expected, f"the routes for {reason}")
    refused = lab.cli(c, "route", "explain", "shop", "--reason", "dns.timout")
    check(refused.returncode == 1 and "did you mean 'dns.timeout'?" in refused.stderr, refused.stderr)

    web.wait("the alert", 40, type="alert.opened")
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "the end of all messages")
    equal(network.deliveries, [], "messages by the route of other reasons")
