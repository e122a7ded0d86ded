# SPDX-License-Identifier: MIT
"""Zabbix is the judge of its import: both run beside each other, and must notify of the same outages."""
import json
import os
import re

import peers
from kit.commands import run_script
from kit.zabbix import Zabbix
from kit.zabbix_hosts import CASES, PASSWORD, address_of, fill
from lab import Coordinator, Lab, check, equal, read, stays, wait_for, write
from needs import needs
from peers import Nginx, Receiver, server

HEALTHY = {"company": "Acme", "status": "UP", "db": 1, "queue": 3, "padding": "x" * 30000}
BROKEN = {"status": "DOWN", "db": 0, "queue": 500}


class Targets:
    """One nginx at the addresses and names of all hosts."""

    def __init__(self, lab: Lab) -> None:
        self.folder = lab.file("sites")
        for name in CASES:
            os.makedirs(self.site(name))
            write(self.site(name) + "/index.html", json.dumps(HEALTHY))
        hosts = "127.0.0.1 localhost\n" + "".join(f"{address_of(name)} {name}.example.test\n" for name in CASES)
        peers.run("mount", "--bind", write(lab.file("hosts"), hosts), "/etc/hosts")
        peers.run("ip", "address", "add", "10.77.1.254/24", "dev", "lo")
        peers.run("sysctl", "-qw", "net.ipv4.ping_group_range=0 0")
        peers.run("nft", "add table ip lab; add chain ip lab in { type filter hook input priority 0; }; add set ip lab open { type ipv4_addr; };"
                         "add rule ip lab in ip daddr != @open tcp dport 23 reject with tcp reset")
        rules = "".join(f"if (-f $document_root/{status}) {{ return {status}; }} " for status in (404, 503))
        body = f"root {self.folder}/$host; {rules} if (-f $document_root/slow) {{ set $limit_rate 10k; }}"
        login = f'auth_basic closed; auth_basic_user_file {write(lab.file("logins"), f"watch:{{PLAIN}}{PASSWORD}")};'
        Nginx(lab, "nginx", [server("80 default_server", body), server("80", f"server_name vault.example.test; {body} {login}"),
                             server("23", "")]).start(("10.77.1.1", 80))

    def site(self, name: str) -> str:
        return f"{self.folder}/{name}.example.test"

    def fail(self, name: str, how: str) -> None:
        address = address_of(name)
        if how == "unplug":
            peers.run("nft", f"add rule ip lab in ip daddr {address} drop")
        elif how == "close":
            peers.run("nft", f"add rule ip lab in ip daddr {address} tcp dport 80 reject with tcp reset")
        elif how == "open":
            peers.run("nft", f"add element ip lab open {{ {address} }}")
        elif how == "content":
            os.replace(write(self.site(name) + "/new", json.dumps(BROKEN)), self.site(name) + "/index.html")
        elif how != "none":
            write(f"{self.site(name)}/{how}", "")


def notify(zabbix: Zabbix, receiver: Receiver) -> None:
    """An action for all problems, with the defaults of its form."""
    script = "var p = JSON.parse(value); new HttpRequest().post(p.url, JSON.stringify({host: p.host})); return 'OK';"
    media = zabbix.create("mediatype", name="pager", type=4, script=script, status=0,
                          parameters=[{"name": "url", "value": receiver.url}, {"name": "host", "value": "{HOST.HOST}"}])
    zabbix.call("user.update", userid="1", medias=[{"mediatypeid": media, "sendto": "on call"}])
    zabbix.create("action", name="all problems", eventsource=0, esc_period="1h", operations=[
        {"operationtype": 0, "opmessage_usr": [{"userid": "1"}], "opmessage": {"default_msg": 0, "subject": "down", "message": "down", "mediatypeid": media}}])


def move_in(lab: Lab, c: Coordinator, zabbix: Zabbix) -> str:
    """Follows the first screen of the report, and returns the report."""
    write(lab.file("token"), zabbix.token, 0o600)
    run_script(lab, c, f"quorate import zabbix {zabbix.url} --token-file token --zone UTC -o zabbix.yml --report report.txt --secrets secrets.sh")
    report = read(lab.file("report.txt"))
    commands = re.findall(r"(?m)^  ((?:sh|quorate) .*)", report.partition("---- Details")[0])
    output = run_script(lab, c, "\n".join(f"echo {PASSWORD} | {line}" if "secret set" in line else line for line in commands))
    for m in c.api.items("/api/v1/monitors"):
        wait_for(lambda: c.state(m["id"]) in ("up", "paused", "maintenance"), f"{m['name']} to be up", 60)
    run_script(lab, c, "\n".join(re.findall(r"(?m)^  (quorate mute remove .*)", output)))
    return report


@needs("zabbix", "servers", "root", "netns", "slow", seconds=240)
def test_import_zabbix_outages(lab: Lab) -> None:
    """After an import through the API, quorate notifies of the outages that Zabbix notifies of, apart from those that the report explains."""
    targets, zabbix = Targets(lab), Zabbix(lab)
    theirs, ours = Receiver(lab, "zabbix"), Receiver(lab)
    fill(zabbix)
    notify(zabbix, theirs)
    zabbix.start_server()
    c = lab.coordinator(receivers={"allow": ["127.0.0.0/8"], "ports": [ours.port]}).start()
    lab.trio(c)
    run_script(lab, c, f"echo {ours.url} | quorate secret set hook; quorate channel add hook 'webhook={{secret: hook}}'")

    wait_for(lambda: zabbix.call("item.get", host="discovered"), "the discovery", 90, asserts=False)
    wait_for(lambda: all(item["lastclock"] != "0" for item in zabbix.call("item.get", monitored=True, output=["lastclock"])), "a value of each item", 120,
             asserts=False)
    wait_for(lambda: len(zabbix.call("host.get", filter={"maintenance_status": 1})) == 3, "Zabbix to begin its maintenance", 130, asserts=False)
    report = " ".join(move_in(lab, c, zabbix).split())

    def notified() -> tuple[set[str], set[str]]:
        opened = (d.json["data"]["monitor"]["service"] for d in ours.deliveries if d.json["type"] == "alert.opened")
        return {d.json["host"] for d in theirs.deliveries}, set(opened)

    equal(notified(), (set(), set()), "the notifications of Zabbix and of quorate while all is well")
    for name, case in CASES.items():
        targets.fail(name, case.outage)
    expected = {name for name, case in CASES.items() if case.notifies}
    exceptions = {name for name, case in CASES.items() if case.exception}
    wait_for(lambda: notified()[0] >= expected, "Zabbix's notifications", 180, asserts=False)
    wait_for(lambda: notified()[1] >= expected, "quorate's notifications", 90)
    stays(lambda: notified()[0] == expected, "Zabbix's notifications", 60)  # longer than any wait of a trigger that could still fire
    equal(sorted(notified()[1]), sorted(notified()[0] | exceptions), "the hosts of which quorate has notified")
    for name in exceptions:
        check(re.search(f"{re.escape(CASES[name].exception)}(?:(?! in: ).)* in: (?:[^:]*: [^:]*, )*(?:work on )?{name}", report), f"{name} in {report}")
