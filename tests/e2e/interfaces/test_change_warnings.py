# SPDX-License-Identifier: MIT
"""docs/warnings.md: what a change says about objects that are valid but cannot work."""
import json
import re
import signal
import socket
from typing import Any

from kit.api import messages
from kit.names import Unbound
from lab import Coordinator, Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver, Site, run

SHOP = {"name": "shop", "http": "http://127.0.0.1:9/", "service": "shop", "labels": {"team": "web"}}
CHAT, PAGER = ({"name": name, "webhook": {"secret": "url"}} for name in ("chat", "pager"))
REST = {"name": "rest", "default": True, "to": ["chat"]}
OFFICE = {"name": "office", "to": ["chat"], "every": ["mon-fri"], "at": "09:00", "for": "8h"}
SHIFTS = [{"name": f"shift{i}", "to": ["chat"], "every": ["day"], "at": f"{2 * i:02}:00", "for": "2h", "zone": "UTC"} for i in range(12)]
ROTA = {"name": "oncall", "members": ["chat"], "from": "2020-01-06"}
WORKS = {"monitors": [SHOP], "channels": [CHAT]}
ROUTED = {**WORKS, "routes": [REST]}
DUTY = {"name": "duty", "webhook": {"secret": "url"}, "format": "pager"}
PAGES = {"monitors": [SHOP, {**SHOP, "name": "cart"}], "channels": [CHAT, DUTY],
         "routes": [{"name": "page", "labels": {"team": "web"}, "to": ["chat", "duty"]}, {"name": "quiet", "services": ["test"], "silent": True}, REST]}

# What exists, the change, and its only warning.
ROWS: list[tuple[dict[str, Any], dict[str, Any], str | None]] = [
    ({}, WORKS, None),
    ({}, {**ROUTED, "channels": [CHAT, PAGER], "routes": [{"name": "page", "labels": {"team": "web"}, "to": ["pager"]}, REST]}, None),
    ({}, {"monitors": [SHOP, {**SHOP, "name": "cart"}]}, r"no channel would be notified.*not yet.*'organizations' of a route.*Monitors \(2\)"),
    ({"channels": [CHAT]}, {"monitors": [SHOP], "routes": [{"name": "quiet", "services": ["shop"], "silent": True}, REST]}, None),
    (WORKS, {"channels": [{**CHAT, "kinds": ["slow"]}]}, "filter out.*kinds must include down.*shop"),
    (ROUTED, {"routes": [{"name": "rest", "to": ["chat"], "severities": ["warning"]}]}, "filter out.*severities critical.*shop"),
    (ROUTED, {"routes": [{**OFFICE, "name": "rest"}]}, "outside the hours.*shop"),
    (ROUTED, {"routes": [OFFICE]}, None),
    (ROUTED, {"routes": [{**SHIFTS[0], "name": "rest"}, *SHIFTS[1:]]}, None),
    (ROUTED, {"routes": [{**SHIFTS[0], "name": "rest"}, *SHIFTS[1:-1], {**SHIFTS[-1], "for": "1h"}]}, "outside the hours"),
    ({**WORKS, "routes": [{"name": "web", "services": ["shop"], "to": ["chat"]}]},
     {"monitors": [{**SHOP, "name": "wiki", "service": "wiki"}]}, "no route would select"),
    (PAGES, {"monitors": [{**SHOP, "labels": {"team": "www"}}]}, "no longer wake anybody"),
    (PAGES, {"monitors": [{**SHOP, "labels": {"team": "web", "tier": "1"}}]}, None),
    (PAGES, {"monitors": [{**SHOP, "name": "wiki", "labels": {}}]}, None),
    (PAGES, {"routes": [{**OFFICE, "name": "page", "labels": {"team": "web"}, "to": ["duty"]}]}, r"no longer wake anybody.*Monitors \(2\)"),
    (PAGES, {"monitors": [{**SHOP, "service": "test"}]}, "a silent route now selects it"),
    (PAGES, {"channels": [{**DUTY, "kinds": ["down"]}]}, "only the kind down"),
    (ROUTED, {"channels": [PAGER]}, "channel does not yet get alerts"),
    (ROUTED, {"rotas": [ROTA]}, "rota does not yet get alerts"),
    (ROUTED, {"routes": [{"name": "web", "labels": {"team": "wbe"}, "to": ["chat"]}]}, "has the label team=wbe"),
    (WORKS, {"maintenances": [{"services": ["shpo"], "every": ["sun"], "at": "02:00", "for": "1h", "zone": "UTC"}]}, "service 'shpo'"),
    (WORKS, {"status_pages": [{"name": "@", "components": [{"name": "Shop", "services": ["shpo"]}]}]}, "service 'shpo'"),
    (WORKS, {"status_pages": [{"name": "@", "host": "status.example.net", "components": [{"name": "Shop", "services": ["shop"]}]}]}, "no door"),
    (WORKS, {"monitors": [{**SHOP, "name": "far", "regions": ["sydney"]}]}, "no probe has joined in its regions"),
    (WORKS, {"monitors": [{**SHOP, "name": "far", "regions": ["tokyo", "sydney"]}]}, "region 'sydney' has no working probe"),
    (WORKS, {"monitors": [{**SHOP, "name": "far", "regions": ["sydney"], "enabled": False}]}, None),
    (WORKS, {"monitors": [{"name": "job", "heartbeat": "1h"}]}, "loopback address"),
]


def secret(c: Coordinator, name: str, value: str) -> Any:
    return c.api.must("PUT", "/api/v1/secrets/" + name.replace("/", "%2F"), {"value": value})


def owned(objects: dict[str, Any], organization: str) -> Any:
    text = json.dumps({kind: [{**item, "organization": organization} for item in items] for kind, items in objects.items()})
    return json.loads(text.replace('"secret": "url"', f'"secret": "{organization}/url"').replace('"@"', f'"{organization}"'))


@needs(seconds=5)
def test_change_warnings(lab: Lab) -> None:
    """Each mistake gets one warning, also in a dry run. A correct change and the same file again get none."""
    c = lab.coordinator(receivers={"allow": ["127.0.0.0/8"]}).start()
    lab.regions(c, ["tokyo", "sydney"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    for i, (before, change, expected) in enumerate(ROWS):
        organization = f"org{i}"
        secret(c, organization + "/url", "https://127.0.0.1/hook")
        if before:
            c.api.must("POST", "/api/v1/apply", owned(before, organization))
        for dry_run in (True, False):
            found = messages(c.api.must("POST", "/api/v1/apply", {**owned(change, organization), "dry_run": dry_run}))
            check([bool(re.search(expected or "^$", m)) for m in found] == [True] * bool(expected), f"{change}, dry run {dry_run}: {found}")
        equal(messages(c.api.must("POST", "/api/v1/apply", owned(change, organization))), [], f"the warnings of {change} again")


def follow(conf: dict[str, Any], text: str) -> None:
    """Edits CONF, which is probe.yml or coordinator.yml, as the remedy in TEXT says."""
    if found := re.search(r"add (.+) to the list '(\w+)' in probe.yml", text):
        conf[found[2]] = [*conf.get(found[2], []), *found[1].strip('"').split(", ")]
    elif found := re.search(r"set '(\w+): (\S+)' in probe.yml", text):
        conf[found[1]] = found[2]
    elif found := re.search(r"add '(\w+): (\S+)' to '(\w+)' in probe.yml", text):
        conf[found[3]] = {**conf.get(found[3], {}), found[1]: found[2].replace("HOST:PORT", "127.0.0.1:3128")}
    else:
        for value, key in re.findall(r"(\S+) to receivers\.(\w+)", text):
            conf.setdefault("receivers", {}).setdefault(key, []).append(json.loads(value))


@needs(seconds=5)
def test_remedies_work(lab: Lab) -> None:
    """A remedy that is followed literally makes the object work, and keeps the others working."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    probe = lab.probe(c, "tokyo-1", "tokyo", allow=["127.0.0.1"], ports=["9"], types=["http"], methods=["GET"], organizations=["default"],
                      min_interval="1m").start()
    lab.wait_connected(c, probe)
    changes: list[dict[str, Any]] = [{}, {"http": "http://127.0.0.2:9/"}, {"http": "http://127.0.0.1:19/"}, {"http": None, "tcp": "127.0.0.1:9"},
                                     {"request": {"method": "POST"}}, {"organization": "acme"}, {"interval": "30s"}, {"request": {"proxy": "dmz"}}]
    ids = []
    for i, change in enumerate(changes):
        monitor = {key: value for key, value in {**SHOP, "name": f"m{i}", **change}.items() if value}
        if change:
            refusal = c.api.call("POST", "/api/v1/monitors", monitor)
            equal(refusal.status, 422, f"the status for {change}")
            follow(probe.conf, refusal.json["errors"][0]["message"])
            write(probe.path, json.dumps(probe.conf))
            probe.signal(signal.SIGHUP)
        created = wait_for(lambda m=monitor: c.api.call("POST", "/api/v1/monitors", m).json.get("id"), f"{change} with {probe.conf}")
        ids.append(created)
    equal([c.explain(one)["refusals"] for one in ids], [[]] * len(ids), "the refusals of all monitors")

    receiver = Receiver(lab)
    secret(c, "url", receiver.url)
    secret(c, "key", receiver.secret)
    done = lab.cli(c, "channel", "add", "chat", "webhook={secret: url}", "secret={secret: key}")
    check(done.returncode == 0 and lab.cli(c, "channel", "test", "chat").returncode != 0, f"a forbidden receiver: {done}")
    follow(c.conf, done.stderr)
    c.configure()
    c.signal(signal.SIGHUP)
    test = re.findall(r"quorate (channel test \S+)", done.stderr)[0].split()
    wait_for(lambda: lab.cli(c, *test).returncode == 0, f"a test message after the remedy in {done.stderr}")
    moved = messages(secret(c, "url", "https://10.0.0.5/hook"))
    check(len(moved) == 1 and '"10.0.0.5" to receivers.allow' in moved[0], f"a secret with another URL: {moved}")


@needs("netns", "peers", seconds=6)
def test_receiver_lookups(lab: Lab) -> None:
    """A customer cannot tell an unknown host from a forbidden one. A name server that never responds causes no warning."""
    with socket.socket(type=socket.SOCK_DGRAM) as silent:
        silent.bind(("127.0.0.1", 0))
        names = Unbound(lab, records={"inner.example.net": "10.0.0.5"}, forward={"slow.example.net": [f"127.0.0.1@{silent.getsockname()[1]}"]})
        with open(names.argv[-1], "a", encoding="ascii") as conf:
            conf.write("server:\ninterface: 127.0.0.1@53\n")
        names.run()
        run("mount", "--bind", write(lab.file("resolv.conf"), "nameserver 127.0.0.1\n"), "/etc/resolv.conf")
        lab.closers.append(lambda: run("umount", "/etc/resolv.conf"))
        c = lab.coordinator().start()
        customer = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "acme", "role": "admin", "organizations": ["acme"]})["secret"])

        def warnings(host: str, key: str) -> list[str]:
            secret(c, "acme/url", f"https://{host}.example.net/hook")
            return messages(c.api.must("POST", "/api/v1/apply", {**owned({"channels": [CHAT]}, "acme"), "dry_run": True}, key=key))

        check("10.0.0.5" in warnings("inner", "own")[0] and "does not exist" in warnings("typo", "own")[0], "the operator's warnings")
        hidden = warnings("inner", customer)
        check(hidden == warnings("typo", customer) and not re.search(r"10\.0|receivers\.|setup", hidden[0]), f"the customer's warning: {hidden}")
        equal(warnings("slow", "own"), [], "the warnings without a response")


@needs(seconds=2)
def test_warning_for_several(lab: Lab) -> None:
    """`monitor add` gives a warning once for all of its targets, and `channel add` takes the id of a chat as it is typed."""
    c = lab.coordinator().start()
    lines = lab.cli(c, "monitor", "add", "--list", "-", input="a.test\nb.test\nc.test\n").stderr.splitlines()
    equal([line.partition(": no channel")[0] for line in lines if "no channel" in line],
          ["quorate: warning: https://a.test/ and 2 more: notifications"], "the warnings")
    secret(c, "bot", "12:invented")
    done = lab.cli(c, "channel", "add", "chat", "telegram={secret: bot}", "to=-100123")
    equal((done.returncode, c.api.must("GET", "/api/v1/receivers/default")["channels"][0]["to"]), (0, "-100123"), done.stderr)


@needs("peers", seconds=5)
def test_lost_seat_is_explained(lab: Lab) -> None:
    """The explanation names the probes that have lost their seats because they may not contact the address of a name."""
    site = Site(lab)
    names = Unbound(lab, records={"nas.example.net": "127.0.0.1"}).run()
    c = lab.coordinator().start()
    lab.regions(c, ["office", "tokyo"])
    lab.wait_connected(c, *(lab.probe(c, f"{region}-1", region, name_servers=[names.address], allow=allow).start()
                            for region, allow in (("office", ["127.0.0.0/8"]), ("tokyo", ["10.0.0.0/8"]))))
    monitor = lab.monitor(c, "nas", "http", f"http://nas.example.net:{site.port}/")
    refusals = wait_for(lambda: c.explain(monitor)["refusals"], "the loss of the seat", 30)
    equal([(one["probe"], "'allow'" in one["remedy"]) for one in refusals], [("tokyo-1", True)], "the refusals")
