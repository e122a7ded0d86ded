# SPDX-License-Identifier: MIT
"""Imports from the API of a real Zabbix. ZABBIX_ROOT names the unpacked packages of another version."""
import json
import os
import re
from typing import Any

from kit.commands import run_script
from kit.importing import convert
from kit.old_state import SAMPLES
from kit.zabbix import Zabbix
from kit.zabbix_hosts import AGENT, Host, fill, midnight
from lab import Coordinator, Lab, check, equal, free_port, read, write
from needs import needs
from peers import Nginx, server


def apply(lab: Lab, c: Coordinator, file: str = "imported.json") -> str:
    return run_script(lab, c, f"sed 's/^# its value is not in the imported files: //' secrets.sh | sh; quorate apply --no-wait -f {file}")


def add_requests(zabbix: Zabbix) -> None:
    """Checks with most fields of a request, and names whose numbers depend on the order of the checks."""
    group = zabbix.create("hostgroup", name="Requests")
    is_old = zabbix.version < (7, 0)
    h = Host(zabbix, "requests", "10.77.2.1", group, name="Requests ü")
    h.item("api", AGENT, name="{$COMPANY} API", url=h.url, value_type=4, request_method=2, posts='{"a": 1}', post_type=2, status_codes="200-204", follow_redirects=0,
           headers={"X-Api-Key": "0123456789abcdef"} if is_old else [{"name": "X-Api-Key", "value": "0123456789abcdef"}], timeout="7s", verify_peer=1, verify_host=1,
           query_fields=[{"q": "a b"}] if is_old else [{"name": "q", "value": "a b"}], authtype=1, username="watch", password="open-sesame")
    h.web({"url": h.url + "login?a=1", "variables": [{"name": "{csrf}", "value": "regex:csrf=(\\w+)"}], "retrieve_mode": 0, "required": "Sign in"},
          {"posts": [{"name": "csrf", "value": "{csrf}"}, {"name": "password", "value": "open-sesame"}], "follow_redirects": 0,
           "headers": [{"name": "X-Step", "value": "2"}]}, agent="Mozilla/5.0", retries=3)
    for port in (10, 9, 100):
        h.item(f"net.tcp.service[tcp,,{port}]", name="Port")
    h.item("icmpping[,2]", name="ICMP ping").item("icmppingsec[,2]", name="Time").stock_ping()


def export(lab: Lab, zabbix: Zabbix) -> str:
    hosts = [host["hostid"] for host in zabbix.call("host.get", output=["hostid"])]
    templates = [t["templateid"] for t in zabbix.call("template.get", output=["templateid"], hostids=hosts)]
    write(lab.file("export.json"), zabbix.call("configuration.export", format="json", options={"hosts": hosts, "templates": templates}))
    return "export.json"


def secrets_of(monitors: Any) -> list[str]:
    return sorted(set(re.findall(r'"secret": "([^"]*)"', json.dumps(monitors))))


@needs("zabbix", "servers", "root", "slow", seconds=25)
def test_import_zabbix_names(lab: Lab) -> None:
    """The API and an export give the same requests, and both keep the names of an import by 0.9.0."""
    zabbix, c = Zabbix(lab), lab.coordinator().start()
    fill(zabbix)
    add_requests(zabbix)
    export(lab, zabbix)
    old = os.path.join(SAMPLES, "zabbix-import-0.9.0.json")
    before = {m["name"]: m for m in json.loads(read(old))["monitors"]}
    write(lab.file("secrets.sh"), "".join(f"echo invented | quorate secret set {name}\n" for name in secrets_of(before)))
    apply(lab, c, old)
    exported, report = convert(lab, c, zabbix, "export.json")
    check("nobody" not in json.dumps(exported) and "An export lacks maintenance" in report, f"an export silences nothing: {report}")
    live, _ = convert(lab, c, zabbix, zabbix.url)

    # 0.9.0 skips a check with a global macro as its port.
    equal(sorted(live), sorted(exported), "the names from the API and from the export")
    equal(sorted(set(before) - set(live)), [], "names that only 0.9.0 gives")
    has_passwords = "http_password" in read(lab.file("export.json"))  # Debian's 7.0 omits them
    equal("the login has no password" in report, not has_passwords, "the warning about passwords")
    equal(secrets_of(live if has_passwords else exported), secrets_of(before), "the names of the secrets")
    targets = [{name: [m.get(kind) for kind in ("ping", "tcp")] for name, m in one.items() if name.startswith("Requests")} for one in (live, before)]
    equal(targets[0], targets[1], "the targets of equal names")
    lacking = ("stock", "items-off", "triggers-off", "port", "global-text", "Requests ü: ICMP ping", "Requests ü: Time")  # inherited changes, global macros
    for name, monitor in live.items():
        monitor["labels"].pop("notify", None)
        if zabbix.version >= (7, 0) and "ping" not in monitor:
            exported[name].setdefault("timeout", "3s")  # the global one
        if not name.startswith(lacking) and (has_passwords or "auth" not in monitor.get("request", {})):
            equal(monitor, exported[name], f"{name} from the API and from the export")
    output = apply(lab, c)
    check(f"{len(live) - len(before) + 1} created" in output, f"the second import, with its route: {output}")
    equal(len(c.api.items("/api/v1/monitors")), len(live), "the number of monitors")


# A period of maintenance, and what the coordinator stores for it; None: the report names it.
NIGHT = {"start_time": 2 * 3600 + 1800, "period": 5400}
PERIODS: list[tuple[dict[str, int], list[str] | None]] = [
    ({"timeperiod_type": 2, "every": 1}, ["day"]),
    ({"timeperiod_type": 3, "every": 1, "dayofweek": 0b1000001}, ["monday", "sunday"]),
    ({"timeperiod_type": 4, "month": 4095, "day": 15}, ["15"]),
    ({"timeperiod_type": 4, "month": 4095, "every": 2, "dayofweek": 0b10}, ["second-tuesday"]),
    ({"timeperiod_type": 4, "month": 4095, "every": 5, "dayofweek": 0b10000}, ["last-friday"]),
    ({"timeperiod_type": 2, "every": 2}, None),
    ({"timeperiod_type": 3, "every": 2, "dayofweek": 1}, None),
    ({"timeperiod_type": 4, "month": 0b1001, "day": 1}, None),
]


def check_inherited_timeouts(lab: Lab, c: Coordinator, zabbix: Zabbix, proxy: str) -> None:
    kinds = [name for name in zabbix.call("proxy.get", proxyids=proxy)[0] if name.startswith("timeout_")]
    zabbix.call("proxy.update", proxyid=proxy, custom_timeouts=1, **{**dict.fromkeys(kinds, "5s"), "timeout_http_agent": "6s"})
    zabbix.call("settings.update", timeout_simple_check="7s", timeout_http_agent="8s")
    group = zabbix.create("hostgroup", name="Timeouts")
    for host in (Host(zabbix, "far", "10.77.2.8", group, monitored_by=1, proxyid=proxy), Host(zabbix, "near", "10.77.2.9", group)):
        host.agent().item("net.tcp.service[ssh]").item("net.tcp.service[tcp,,1]", timeout="3s")
    monitors, _ = convert(lab, c, zabbix, f"{zabbix.url} --group Timeouts")
    equal([monitor["timeout"] for monitor in monitors.values()], ["5s", "3s", "6s", "7s", "3s", "8s"], "the timeouts")


@needs("zabbix", "servers", "root", seconds=25)
def test_import_zabbix_api(lab: Lab) -> None:
    """Groups select hosts, maintenance and the offered route work as printed, and a token that may not see everything is refused."""
    zabbix, c = Zabbix(lab), lab.coordinator().start()
    hosts = fill(zabbix)
    group = zabbix.create("hostgroup", name="Office/Floor 1")
    proxy = zabbix.create("proxy", **({"host": "office", "status": 5} if zabbix.version < (7, 0) else {"name": "office", "operating_mode": 0}))
    desk = Host(zabbix, "desk", "10.77.2.1", group, **({"proxy_hostid": proxy} if zabbix.version < (7, 0) else {"monitored_by": 1, "proxyid": proxy}))
    desk.ping(priority=0, depends="router")
    for i, (period, _) in enumerate(PERIODS):
        desk.maintenance({**period, **NIGHT}, name=f"window {i}")
    desk.maintenance({"timeperiod_type": 0, "start_date": midnight() - 86400, "period": 3600}, name="yesterday")
    graph = Host(zabbix, "graph", "10.77.2.2", group).item("icmpping")
    for key in ("web.certificate.get[example.com]", "system.uptime"):
        graph.item(key, 0, name=key.split(".")[1][:6], interfaceid=graph.interface)
    Host(zabbix, "counted", "10.77.2.3", group).item("icmpping")
    hosts["uplink"].item("all", 15, params="last(/counted/icmpping)").trigger("last(@all)=0", description="one is down")

    monitors, report = convert(lab, c, zabbix, f"{zabbix.url}zabbix.php?action=dashboard.view --group Office --zone Asia/Tokyo")
    equal({name: m["labels"] for name, m in monitors.items()}, {
        "desk: icmpping": {"zabbix-severity": "not-classified", "zabbix-proxy": "office", "zabbix-group-Office/Floor 1": "member"},
        "graph: icmpping": {"notify": "nobody", "zabbix-group-Office/Floor 1": "member"},
        "counted: icmpping": {"zabbix-group-Office/Floor 1": "member"}}, "the labels")
    for words in ("the dependency on 'router is broken' of router is left out", "the trigger 'one is down' is not converted", "the proxy 'office'",
                  "1 agent check: graph: certif ", "metrics (1)", "coordinator.yml are still notified", "3 maintenance windows: window 5, window 6, window 7"):
        check(words in report, f"{words!r} in {report}")
    apply(lab, c)
    run_script(lab, c, "\n".join(re.findall(r"(?m)^ +(quorate (?:maintenance|route) add .*)", read(lab.file("report.txt")))))
    equal({m["reason"]: [m["every"], m["at"], m["for"], m["zone"]] for m in c.api.items("/api/v1/maintenances")},
          {f"window {i}": [days, "02:30", "90m", "Asia/Tokyo"] for i, (_, days) in enumerate(PERIODS) if days}, "the windows")
    equal(c.api.must("GET", "/api/v1/monitors/desk:%20icmpping/receivers").get("silent_route"), "zabbix-not-classified", "the offered route")
    if zabbix.version >= (7, 0):
        check_inherited_timeouts(lab, c, zabbix, proxy)

    admin = zabbix.create("user", username="ann", passwd="Plum-7-orchard", roleid="2", usrgrps=[{"usrgrpid": "7"}])
    port = free_port()
    Nginx(lab, "front", [server(f"127.0.0.1:{port}", "return 301 https://zabbix.example.test$request_uri;")]).start(("127.0.0.1", port))
    for token, arguments, words in ((zabbix.token_of(admin), [zabbix.url], "must be that of a Super admin"), ("0" * 64, [zabbix.url], "ot authorized"),
                                    ("", [zabbix.url], "--token-file FILE, or the variable ZABBIX_TOKEN"),
                                    (zabbix.token, [zabbix.url, "--group", "Lba"], "no host group 'Lba', did you mean 'Lab'?"),
                                    (zabbix.token, [zabbix.url + "nowhere/"], "accepted: the URL of Zabbix's frontend"),
                                    (zabbix.token, [f"http://ann:Plum-7@127.0.0.1:{port}/"], "redirects to https://zabbix.example.test/")):
        done = lab.cli(c, "import", "zabbix", *arguments, "--token-file", write(lab.file("token"), token, 0o600)) if token else lab.cli(c, "import", "zabbix", *arguments)
        check(done.returncode != 0 and not done.stdout and words in done.stderr and "Plum" not in done.stderr, f"{words!r} in {done}")


@needs("zabbix", "servers", "root", "slow", seconds=60)
def test_import_zabbix_many(lab: Lab) -> None:
    """2,000 hosts with Zabbix's own templates are read within the frontend's limits, and all files apply, each child after its parent."""
    zabbix, c = Zabbix(lab), lab.coordinator().start()
    group = zabbix.create("hostgroup", name="Fleet")
    templates = zabbix.call("template.get", filter={"host": ["ICMP Ping", "SSH Service", "HTTPS Service"]}, output=["templateid"])
    agent = zabbix.call("template.get", filter={"host": "Linux by Zabbix agent"}, output=["templateid"])
    for first in range(0, 2000, 100):
        zabbix.call("host.create", *({"host": f"host {i}", "groups": [{"groupid": group}], "templates": templates + (agent if i % 10 == 0 else []),
                                      "tags": [{"tag": f"fact {k}", "value": f"value {k} of host {i}"} for k in range(8)],  # for more than one file
                                      "interfaces": [{"type": 1, "main": 1, "useip": 0, "ip": "", "dns": f"h{i}.example.test", "port": "10050"}]}
                                     for i in range(first, first + 100)))
    child, parent = (zabbix.call("trigger.get", host=host, search={"description": "Unavailable"}, output=["triggerid"]) for host in ("host 0", "host 1999"))
    zabbix.call("trigger.update", **child[0], dependencies=parent)
    run_script(lab, c, f"ZABBIX_TOKEN={zabbix.token} quorate import zabbix {zabbix.url} --group Fleet -o fleet.yml --report report.txt")
    screen = read(lab.file("report.txt")).partition("---- Details")[0]
    check("6000 found, 6000 written" in screen and len(screen.splitlines()) < 24 and os.path.exists(lab.file("fleet-2.yml")), screen)
    run_script(lab, c, "\n".join(re.findall(r"(?m)^  (quorate apply .*)", screen)))
    equal([m["parents"] for m in c.api.items("/api/v1/monitors") if m.get("parents")], [[f"host 1999: {'ICMP ping' if zabbix.version < (7, 0) else 'ICMP: ICMP ping'}"]],
          "the parents")
