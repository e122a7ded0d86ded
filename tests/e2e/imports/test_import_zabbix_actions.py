# SPDX-License-Identifier: MIT
"""Zabbix's server is the judge of which checks notify: their triggers fire, and each action in turn must select what the import says."""
import json
import re
from typing import Any

from kit.importing import convert
from kit.zabbix import Zabbix
from kit.zabbix_hosts import AGENT, DEPENDENT, Host
from lab import Lab, check, equal, read, wait_for
from needs import needs

GROUP, HOST, SEVERITY, TIME, TAG, TAG_VALUE = 0, 1, 4, 6, 25, 26
IS, IS_NOT, CONTAINS, CONTAINS_NOT, IN, AT_LEAST, AT_MOST = range(7)
AND_OR, AND, OR, FORMULA = range(4)
PORT = "net.tcp.service[tcp,127.0.0.1,1]"
CLOSED = f"last(@{PORT})=0"
Row = dict[str, Any]


def tags(**values: str) -> list[Row]:
    return [{"tag": name, "value": value} for name, value in values.items()]


def add_hosts(zabbix: Zabbix) -> dict[str, str]:
    """Each host has one check, which fails. Returns the ids of the hosts and the groups by their names."""
    zabbix.call("host.delete", *(host["hostid"] for host in zabbix.call("host.get", output=["hostid"])))
    ids = {name: zabbix.create("hostgroup", name=name) for name in ("Shop", "Shop/Tills", "Shops", "Office")}
    folder = zabbix.create("hostgroup" if zabbix.version < (6, 2) else "templategroup", name="Own templates")

    def template(name: str, **more: Any) -> list[Row]:
        return [{"templateid": zabbix.create("template", host=name, groups=[{"groupid": folder}], **more)}]

    def host(name: str, group: str = "Office", **more: Any) -> Host:
        made = Host(zabbix, name, "127.0.0.1", ids[group], **more)
        ids[name] = made.id
        return made

    inner = template("inner", tags=tags(team="database"))
    zabbix.create("item", hostid=inner[0]["templateid"], name="port", key_=PORT, type=3, value_type=3, delay="10s")
    zabbix.create("trigger", description="closed", expression=CLOSED.replace("@", "/inner/"), priority=3)
    for severity, group in enumerate(("Office", "Shop", "Shop/Tills", "Shops", "Shop", "Office")):
        host(f"severity{severity}", group).item(PORT).trigger(CLOSED, severity)
    host("host-tag", tags=tags(team="web")).item(PORT).trigger(CLOSED, 2)
    host("item-tag").item(PORT, tags=tags(team="network")).trigger(CLOSED)
    host("trigger-tag", tags=tags(team="web")).item(PORT).trigger(CLOSED, tags=tags(team="database", teamwork=""))
    host("inherited", templates=template("outer", tags=tags(tier="1"), templates=inner))
    host("linked-only", templates=template("empty", tags=tags(team="database"))).item(PORT).trigger(CLOSED)
    host("scenario").web({"url": "http://127.0.0.1:1/"}, tags=tags(team="web")).trigger("last(@web.test.fail[Site])>0")
    derived = host("dependent").item(PORT, tags=tags(tier="1"))
    derived.item("copy", DEPENDENT, master_itemid=derived.last_item, tags=tags(team="web")).trigger("last(@copy)=0")
    host("two-triggers").item(PORT).trigger(CLOSED, 1, description="first").trigger(CLOSED, 5, description="second")
    return ids


def when(kind: int, operator: int, value: str | int, tag: str = "") -> Row:
    return {"conditiontype": kind, "operator": operator, "value": str(value), **({"value2": tag} if tag else {})}


def filters(ids: dict[str, str]) -> list[Row]:
    severe, shop, web = when(SEVERITY, AT_LEAST, 3), when(GROUP, IS, ids["Shop"]), when(TAG_VALUE, IS, "web", "team")
    single = [*(when(SEVERITY, operator, 2) for operator in (IS, IS_NOT, AT_LEAST, AT_MOST)),
              *(when(kind, operator, ids[name]) for kind, name in ((GROUP, "Shop"), (HOST, "scenario")) for operator in (IS, IS_NOT)),
              *(row for operator in (IS, IS_NOT, CONTAINS, CONTAINS_NOT) for row in (when(TAG, operator, "tier" if operator < CONTAINS else "work"),
                                                                                     when(TAG_VALUE, operator, "database" if operator < CONTAINS else "w", "team")))]
    mixed = [severe, shop, when(GROUP, IS, ids["Shops"])]
    named = [{**row, "formulaid": name} for name, row in zip("ABC", (severe, shop, web))]
    return [{"evaltype": AND_OR, "conditions": []}, *({"evaltype": AND_OR, "conditions": [row]} for row in single),
            {"evaltype": AND_OR, "conditions": mixed}, {"evaltype": AND, "conditions": [severe, when(SEVERITY, AT_MOST, 4)]}, {"evaltype": OR, "conditions": mixed},
            {"evaltype": AND_OR, "conditions": [web, when(TAG_VALUE, IS, "1", "tier")]},
            {"evaltype": AND_OR, "conditions": [severe, when(TIME, IN, "1-7,00:00-24:00")]},
            *({"evaltype": FORMULA, "formula": text, "conditions": named} for text in ("A and B or C", "A and (B or C)", "not A and not (B or C)"))]


def add_actions(zabbix: Zabbix, ids: dict[str, str]) -> list[str]:
    """Returns their ids. The first one selects every problem."""
    pager, chat = (zabbix.create("mediatype", name=name, type=4, script="return 'OK';", status=0) for name in ("pager", "chat"))
    night = zabbix.create("usergroup", name="Night")
    zabbix.call("user.update", userid="1", medias=[{"mediatypeid": pager, "sendto": "all"}])
    ann = zabbix.create("user", username="ann", passwd="Plum-7-orchard", roleid="3", usrgrps=[{"usrgrpid": night}], medias=[
        {"mediatypeid": pager, "sendto": "severe", "severity": 0b110000}, {"mediatypeid": chat, "sendto": "warnings", "severity": 0b100},
        {"mediatypeid": pager, "sendto": "disabled", "active": 1}])

    def message(media: str, **to: Any) -> list[Row]:
        return [{"operationtype": 0, "opmessage": {"default_msg": 0, "subject": "down", "message": "down", "mediatypeid": media}, **to}]

    rows = [*({"filter": one, "operations": message(pager, opmessage_usr=[{"userid": "1"}])} for one in filters(ids)),
            {"operations": message(pager, opmessage_usr=[{"userid": ann}])}, {"operations": message("0", opmessage_grp=[{"usrgrpid": night}])}]
    return [zabbix.create("action", name=f"action {i}", eventsource=0, esc_period="1h", **row) for i, row in enumerate(rows)]


def notified_hosts(zabbix: Zabbix, action: str) -> set[str]:
    """Zabbix also records an alert, without a media type, for a user whom it cannot reach."""
    alerts = zabbix.call("alert.get", actionids=action, output=["sendto", "status"], selectHosts=["host"])
    return {host["host"] for alert in alerts if alert["sendto"] and alert["sendto"] != "disabled" for host in alert["hosts"]}


@needs("zabbix", "servers", "root", "slow", seconds=90)
def test_import_zabbix_actions(lab: Lab) -> None:
    """With each kind of condition and recipient, exactly the checks of which Zabbix notifies nobody are silent."""
    zabbix, c = Zabbix(lab), lab.coordinator().start()
    ids = add_hosts(zabbix)
    actions = add_actions(zabbix, ids)
    zabbix.start_server()
    n_triggers = int(zabbix.call("trigger.get", monitored=True, countOutput=True))
    wait_for(lambda: int(zabbix.call("alert.get", actionids=actions[0], countOutput=True)) == n_triggers, "a notification of each trigger", 120, asserts=False)
    wait_for(lambda: zabbix.database.ask("SELECT count(*) FROM escalations WHERE esc_step = 0") == [["0"]], "the first step of each action", 60, asserts=False)
    notified = {action: notified_hosts(zabbix, action) for action in actions}
    zabbix.server.stop()

    zabbix.call("action.update", *({"actionid": action, "status": 1} for action in actions))
    for chosen in (*([action] for action in actions), [actions[1], actions[7]]):
        zabbix.call("action.update", *({"actionid": action, "status": 0} for action in chosen))
        monitors, _ = convert(lab, c, zabbix, zabbix.url)
        theirs = set().union(*(notified[action] for action in chosen))
        check(0 < len(theirs) < len(monitors) or chosen == actions[:1], f"action {chosen} selects some hosts: {theirs}")
        equal(sorted(m["service"] for m in monitors.values() if "notify" not in m["labels"]), sorted(theirs),
              f"the hosts that notify with {json.dumps(zabbix.call('action.get', actionids=chosen, output=['name'], selectFilter='extend'))}")
        zabbix.call("action.update", *({"actionid": action, "status": 1} for action in chosen))


@needs("zabbix", "servers", "root", "slow", seconds=20)
def test_import_zabbix_first_screen(lab: Lab) -> None:
    """The first screen names the pages that stop or start, and an import that may not read the actions silences nothing."""
    zabbix, c = Zabbix(lab), lab.coordinator().start()
    zabbix.call("host.delete", *(host["hostid"] for host in zabbix.call("host.get", output=["hostid"])))
    group = zabbix.create("hostgroup", name="Office")
    Host(zabbix, "printer", "192.0.2.1", group).ping(priority=2)
    Host(zabbix, "scanner", "192.0.2.2", group).ping(depends="printer")
    Host(zabbix, "router", "192.0.2.3", group).stock_ping().item("backup", 2, delay="0").trigger("nodata(@backup,1d)=1", 5, description="No backup")
    database = Host(zabbix, "database", "192.0.2.4", group)
    database.item("agent.ping", 0, interfaceid=database.interface).trigger("nodata(@agent.ping,3m)=1", 3, description="No agent")
    database.trigger("change(@agent.ping)=1", 1, description="Trivial").trigger("last(@agent.ping)=2", 5, description="Disabled", status=1)
    Host(zabbix, "shop", "192.0.2.5", group).item("page", AGENT, url="http://shop.example.test/", value_type=3, preprocessing=[
        {"type": 6, "params": "", "error_handler": 0, "error_handler_params": ""}]).trigger("last(@page)=0", description="No database")
    zabbix.call("user.update", userid="1", medias=[{"mediatypeid": "1", "sendto": ["ops@example.test"]}])
    zabbix.create("action", name="page", eventsource=0, filter={"evaltype": AND_OR, "conditions": [when(SEVERITY, AT_LEAST, 3)]},
                  operations=[{"operationtype": 0, "opmessage": {"default_msg": 1}, "opmessage_usr": [{"userid": "1"}]}])

    screen = convert(lab, c, zabbix, zabbix.url)[1].partition("---- Details")[0]
    equal(re.findall(r"\[(\w+)\] '([^']*)' \((\w+)", screen), [("disaster", "No backup", "router"), ("high", "No database", "shop"), ("average", "No agent", "database")],
          "the lost triggers")
    for words in ("1 unmonitored host: database ", "Silent: 1 monitor: printer: icmpping ", "preprocessing step BOOL_TO_DECIMAL", "it needs the item backup,",
                  "also notify of triggers that no action selects", "behind a silent parent"):
        check(words in screen, f"{words!r} in {screen}")

    role = zabbix.create("role", name="No actions", type=3, rules={"api.mode": 0, "api": ["action.get"]})
    zabbix.token = zabbix.token_of(zabbix.create("user", username="ann", passwd="Plum-7-orchard", roleid=role, usrgrps=[{"usrgrpid": "7"}]))
    report = convert(lab, c, zabbix, zabbix.url)[1]
    check("nobody" not in read(lab.file("imported.json")) and "Actions could not be read" in report.partition("---- Details")[0], report)
