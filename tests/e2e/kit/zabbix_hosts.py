# SPDX-License-Identifier: MIT
"""Hosts as people configure them in Zabbix, each with an outage, and whether Zabbix notifies of it. They are created through the API."""
from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, NamedTuple

from kit.zabbix import Zabbix

EVERY = "10s"
PASSWORD = "vault-only-pw"
SIMPLE, CALCULATED, DEPENDENT, AGENT, SCRIPT = 3, 15, 18, 19, 21
JSONPATH = 12


class Host:
    """Builds one host. In expressions, @ stands for "/HOST/"."""

    def __init__(self, zabbix: Zabbix, name: str, address: str, group: str, /, **more: Any) -> None:
        self.zabbix, self.name = zabbix, name
        self.url = f"http://{name}.example.test/"
        interface = {"type": 1, "main": 1, "useip": 1, "ip": address, "dns": "", "port": "10050"}
        self.id = zabbix.create("host", **{"host": name, "groups": [{"groupid": group}], "interfaces": [interface], **more})
        self.interface = zabbix.call("hostinterface.get", hostids=self.id, filter={"type": 1})[0]["interfaceid"]

    def trigger(self, expression: str, priority: int = 4, depends: str = "", **more: Any) -> Host:
        parents = self.zabbix.call("trigger.get", host=depends, output=["triggerid"]) if depends else []
        self.zabbix.create("trigger", description=more.pop("description", f"{self.name} is broken"), expression=expression.replace("@", f"/{self.name}/"),
                           priority=priority, dependencies=parents, **more)
        return self

    def item(self, key: str, type: int = SIMPLE, **more: Any) -> Host:
        fields = {"interfaceid": self.interface} if type == SIMPLE else {}
        self.last_item = self.zabbix.create("item", **{"hostid": self.id, "name": key, "key_": key, "type": type, "value_type": 0,
                                                       **({} if type == DEPENDENT else {"delay": EVERY}), **fields, **more})
        return self

    def ping(self, expression: str = "last(@icmpping)=0", **more: Any) -> Host:
        return self.item("icmpping").trigger(expression, **more)

    def agent(self, path: str = "", **more: Any) -> Host:
        return self.item("page", AGENT, **{"url": self.url, "value_type": 4, "preprocessing": steps(path), **more})

    def web(self, *steps: dict[str, Any], **more: Any) -> Host:
        given: list[dict[str, Any]] = list(steps) or [{}]
        self.zabbix.create("httptest", hostid=self.id, name="Site", delay=EVERY, **more,
                           steps=[{"no": i, "name": f"step {i}", "url": self.url, "timeout": "9s" if len(steps) < 2 else "4s", **step}
                                  for i, step in enumerate(given, 1)])
        return self

    def macro(self, name: str, value: str, type: int = 0) -> Host:
        self.zabbix.create("usermacro", hostid=self.id, macro=name, value=value, type=type)
        return self

    def stock_ping(self, **changes: Any) -> Host:
        """Links Zabbix's own template, and changes the inherited items on this host."""
        template = self.zabbix.call("template.get", filter={"host": "ICMP Ping"}, output=["templateid"])
        self.zabbix.call("host.update", hostid=self.id, templates=template)
        for item in self.zabbix.call("item.get", hostids=self.id, output=["itemid"]):
            self.zabbix.call("item.update", **item, delay=EVERY, **changes)
        return self

    def disable_triggers(self) -> Host:
        for trigger in self.zabbix.call("trigger.get", hostids=self.id, output=["triggerid"]):
            self.zabbix.call("trigger.update", **trigger, status=1)
        return self

    def maintenance(self, period: dict[str, int], by_group: bool = False, **more: Any) -> Host:
        scope = {"groups": self.zabbix.call("hostgroup.get", filter={"name": "Lab"}, output=["groupid"])} if by_group else {"hosts": [{"hostid": self.id}]}
        self.zabbix.create("maintenance", **{"name": f"work on {self.name}", "active_since": midnight() - 2 * 86400, "active_till": midnight() + 400 * 86400,
                                             "timeperiods": [period], **scope, **more})
        return self

    def discover_port(self) -> Host:
        rule = self.zabbix.create("discoveryrule", hostid=self.id, name="ports", key_="ports", type=SCRIPT, delay=EVERY, timeout="3s",
                                  params='return JSON.stringify([{"{#PORT}": "80"}]);')
        key = "net.tcp.service[tcp,,{#PORT}]"
        self.zabbix.create("itemprototype", hostid=self.id, ruleid=rule, name="Port {#PORT}", key_=key, type=SIMPLE, value_type=3, delay=EVERY,
                           interfaceid=self.interface)
        self.zabbix.create("triggerprototype", description="Port {#PORT} is closed", expression=f"last(/{self.name}/{key})=0", priority=4)
        return self


def steps(path: str) -> list[dict[str, Any]]:
    return [{"type": JSONPATH, "params": path, "error_handler": 0, "error_handler_params": ""}] if path else []


def midnight() -> int:
    return int(time.time()) // 86400 * 86400


class Case(NamedTuple):
    build: Callable[[Host], Any]
    outage: str  # see Targets.fail()
    notifies: bool  # in Zabbix
    exception: str = ""  # quorate notifies although Zabbix does not, and the report has these words for it
    host: dict[str, Any] = {}


FAILED = "last(@web.test.fail[Site])<>0"
PORT = "net.tcp.service[tcp,,{$WEB.PORT}]"
OK = {"status_codes": "200"}
SNMP = {"type": 2, "main": 1, "useip": 1, "ip": "10.77.0.200", "dns": "", "port": "161", "details": {"version": 2, "community": "public"}}
GLOBAL_MACROS = {"{$WEB.PORT}": "80", "{$COMPANY}": "Acme"}

# Parents come before their children.
CASES: dict[str, Case] = {
    "stock": Case(lambda h: h.stock_ping(), "unplug", True, host={"tags": [{"tag": "customer", "value": "birch"}]}),
    "items-off": Case(lambda h: h.stock_ping(status=1), "unplug", False),
    "triggers-off": Case(lambda h: h.stock_ping().disable_triggers(), "unplug", False),
    "host-off": Case(lambda h: h.ping(), "unplug", False, host={"status": 1}),
    "laptop": Case(lambda h: h.item("icmpping"), "unplug", False),
    "camera": Case(lambda h: h.ping(priority=1), "unplug", True),
    "wifi": Case(lambda h: h.ping('count(@icmpping,#5,"eq","0")>=2'), "unplug", True),
    "patient": Case(lambda h: h.ping("max(@icmpping,#360)=0"), "unplug", False),
    "loss-only": Case(lambda h: h.item("icmpping[,2]").item("icmppingloss").trigger("last(@icmppingloss)=100"), "unplug", True),
    "comes-back": Case(lambda h: h.ping().trigger("last(@icmpping)=1 and last(@icmpping,#2)=0", 1, description="up again"), "unplug", True),
    "calculated": Case(lambda h: h.item("icmpping").item("percent", CALCULATED, params="last(//icmpping)*100").trigger("last(@percent)<50"), "unplug", True),
    "router": Case(lambda h: h.ping(), "unplug", True),
    "switch": Case(lambda h: h.ping("max(@icmpping,#3)=0", depends="router"), "unplug", False),
    "till": Case(lambda h: h.web(OK).trigger("min(@web.test.fail[Site],#3)>0", depends="switch"), "503", False),
    "uplink": Case(lambda h: h.ping(), "none", False),
    "nas": Case(lambda h: h.ping(depends="uplink"), "unplug", True),
    "backup": Case(lambda h: h.ping().maintenance({"timeperiod_type": 0, "start_date": midnight(), "period": 2 * 86400}), "unplug", False),
    "bench": Case(lambda h: h.ping().maintenance({"timeperiod_type": 2, "every": 1, "start_time": 0, "period": 86400}, by_group=True), "unplug", False),
    "port": Case(lambda h: h.item(PORT).item(PORT.replace("[", ".perf[")).trigger(f"last(@{PORT})=0"), "close", True),
    "firewall": Case(lambda h: h.item("net.tcp.service[tcp,,23]").trigger("last(@net.tcp.service[tcp,,23])=1"), "open", True),
    "discovered": Case(lambda h: h.discover_port(), "close", True),
    "shop": Case(lambda h: h.web(OK).trigger("length(last(@web.test.error[Site]))>0 and last(@web.test.fail[Site])>0"), "503", True),
    "by-code": Case(lambda h: h.web().trigger("last(@web.test.rspcode[Site,step 1])<>200"), "404", True),
    "tolerant": Case(lambda h: h.web().trigger("last(@web.test.rspcode[Site,step 1])>=500").trigger(FAILED, description="failed"), "404", False),
    "journey": Case(lambda h: h.web({}, {}).trigger("last(@web.test.rspcode[Site,step 2])>399"), "503", True),
    "slow": Case(lambda h: h.web().trigger("last(@web.test.time[Site,step 1,resp])>1"), "slow", True),
    "global-text": Case(lambda h: h.web({"required": "{$COMPANY}"}).trigger(FAILED), "content", True),
    "context": Case(lambda h: h.macro("{$PATH}", "gone").macro("{$PATH:shop}", "").web({"url": h.url + '{$PATH:"shop"}', **OK}).trigger(FAILED), "503", True),
    "vault": Case(lambda h: h.macro("{$PW}", PASSWORD, 1).web(OK, authentication=1, http_user="watch", http_password="{$PW}").trigger(FAILED), "503", True),
    "scenario-off": Case(lambda h: h.web(OK, status=1).trigger(FAILED), "503", False),
    "statistics": Case(lambda h: h.web(OK), "503", False),
    "text": Case(lambda h: h.agent().trigger('find(@page,,"like","UP")=0'), "content", True),
    "json": Case(lambda h: h.agent("$.status").trigger('last(@page)<>"UP"'), "content", True),
    "dependent": Case(lambda h: h.agent().item("db", DEPENDENT, master_itemid=h.last_item, preprocessing=steps("$.db")).trigger("last(@db)=0"), "content", True),
    "queue": Case(lambda h: h.agent("$.queue", value_type=3).trigger("last(@page)>100", 2), "content", True),
    "short-queue": Case(lambda h: h.agent("$.queue", value_type=3).trigger("last(@page)>1K", 2), "content", False),
    "no-data": Case(lambda h: h.agent().trigger("nodata(@page,30s)=1"), "503", True),
    # The exceptions.
    "kiosk": Case(lambda h: h.ping("last(@icmpping)=0 and dayofweek()>7"), "unplug", False, "the trigger 'kiosk is broken' is not converted"),
    "content-only": Case(lambda h: h.agent().trigger('find(@page,,"like","UP")=0'), "close", False, "no converted trigger fires when the target does not"),
    "tagged": Case(lambda h: h.ping(tags=[{"tag": "planned"}]).maintenance({"timeperiod_type": 0, "start_date": midnight(), "period": 2 * 86400},
                                                                           tags=[{"tag": "planned", "operator": 2}]), "unplug", False, "certain tags"),
}


def address_of(name: str) -> str:
    return f"10.77.1.{list(CASES).index(name) + 1}"


def fill(zabbix: Zabbix) -> dict[str, Host]:
    zabbix.call("host.delete", *(host["hostid"] for host in zabbix.call("host.get", output=["hostid"])))
    groups = {name: zabbix.create("hostgroup", name=name) for name in ("Customers/Birch", "Lab", "Lab/Benches")}
    for macro, value in GLOBAL_MACROS.items():
        zabbix.call("usermacro.createglobal", macro=macro, value=value)
    hosts = {}
    for name, case in CASES.items():
        hosts[name] = Host(zabbix, name, address_of(name), groups["Lab/Benches" if name == "bench" else "Customers/Birch"], **case.host)
        zabbix.create("hostinterface", hostid=hosts[name].id, **SNMP)  # no check uses it
        case.build(hosts[name])
    return hosts
