# SPDX-License-Identifier: MIT
"""The import keeps Uptime Kuma's decisions whether to alert. The rows have the values that the forms of version 2.5 store."""
import datetime
import json
import os
import re
import sqlite3
from typing import Any

from kit.commands import run_script
from lab import Coordinator, Lab, check, equal, read
from needs import needs

Row = dict[str, Any]
MONITOR: Row = {"name": "", "type": "http", "url": "https://www.example.com/", "interval": 60, "retry_interval": 60, "maxretries": 0, "parent": None,
                "domain_expiry_notification": 0, "active": 1}
WINDOW: Row = {"title": "", "active": 1, "strategy": "cron", "start_date": None, "end_date": None, "interval_day": 1, "cron": None,
               "start_time": None, "timezone": "SAME_AS_SERVER", "duration": 3600}
CHAT: Row = {"type": "slack", "slackwebhookURL": "https://127.0.0.1/chat"}
YEAR = datetime.datetime.now(datetime.UTC).year + 1


def convert(lab: Lab, c: Coordinator, monitors: list[Row], notifications: list[Row], windows: tuple[Row, ...] = (), options: str = "") -> tuple[Any, str]:
    """The file and the report. In MONITORS, `to` has ids of notifications; in WINDOWS, `of` has ids of monitors. Ids count from 1."""
    for name in ("kuma.db", "secrets.sh"):
        if os.path.exists(lab.file(name)):
            os.remove(lab.file(name))
    tables = {
        "monitor": [{key: m.get(key, value) for key, value in MONITOR.items()} for m in monitors],
        "notification": [{"name": f"n{i}", "config": json.dumps(config), "is_default": config.get("isDefault", False)}
                         for i, config in enumerate(notifications, 1)],
        "monitor_notification": [{"monitor_id": i, "notification_id": n} for i, m in enumerate(monitors, 1) for n in m.get("to", ())],
        "maintenance": [{key: w.get(key, value) for key, value in WINDOW.items()} for w in windows],
        "monitor_maintenance": [{"maintenance_id": i, "monitor_id": m} for i, w in enumerate(windows, 1) for m in w.get("of", [1])],
        "setting": [{"key": "serverTimezone", "value": '"Europe/Berlin"'}]}
    db = sqlite3.connect(lab.file("kuma.db"))
    for name, rows in tables.items():
        if rows:
            db.execute(f"create table {name} (id integer primary key, {', '.join(rows[0])})")
            db.executemany(f"insert into {name} values (null{', ?' * len(rows[0])})", [list(row.values()) for row in rows])
    db.commit()
    db.close()
    run_script(lab, c, f"quorate import uptime-kuma kuma.db --all {options} -o json --report report.txt --secrets secrets.sh >kuma.json")
    return json.loads(read(lab.file("kuma.json"))), read(lab.file("report.txt"))


# A window, and what the coordinator stores for it, or the words of the report.
BERLIN = {"zone": "Europe/Berlin", "at": "02:00", "for": "1h"}
WINDOWS: list[tuple[Row, Row | str]] = [
    ({"strategy": "recurring-interval", "cron": "0 2  * * *", "of": [2]}, {**BERLIN, "every": ["day"], "covered": ["default/inner", "default/nested"]}),
    *(({"strategy": "recurring-interval", "cron": cron, "start_time": "02:00"}, {**BERLIN, "every": ["day"]})
      for cron in ("0 2 */1 * *", "* * * * *")),  # as version 1 and the betas of version 2 wrote it
    ({"strategy": "recurring-weekday", "cron": "0 2 * * 0,3"}, {**BERLIN, "every": ["sunday", "wednesday"], "covered": ["default/shop"]}),
    ({"strategy": "recurring-day-of-month", "cron": "0 2 1,15,L * *"}, {**BERLIN, "every": ["1", "15", "last"]}),
    ({"cron": "30 23 * * MON-wed", "timezone": "Asia/Tokyo"}, {"every": ["monday", "tuesday", "wednesday"], "at": "23:30", "zone": "Asia/Tokyo"}),
    ({"cron": "0 2 * * *", "start_date": f"{YEAR}-07-01 00:00", "end_date": f"{YEAR}-12-01 00:00"},
     {"from": f"{YEAR}-06-30T22:00:00.000Z", "to": f"{YEAR}-11-30T23:00:00.000Z"}),
    ({"strategy": "single", "start_date": f"{YEAR}-07-01T02:00", "end_date": f"{YEAR}-07-01T04:30"},
     {"from": f"{YEAR}-07-01T00:00:00.000Z", "to": f"{YEAR}-07-01T02:30:00.000Z"}),
    ({"strategy": "manual"}, {"on": True}),
    ({"strategy": "manual", "active": 0}, "it is paused"),
    ({"strategy": "manual", "of": []}, "covers no monitor"),
    ({"strategy": "single", "start_date": "2020-07-01 02:00", "end_date": "2020-07-01 04:00"}, "it is over"),
    ({"strategy": "recurring-interval", "cron": "0 2  * * *", "interval_day": 3}, "every few days"),
    ({"cron": "0 2 * * *", "timezone": "Mars/Olympus"}, "time zone is not one of this system"),
    *(({"cron": cron}, "does not fit") for cron in ("0 */4 * * *", "0 2,14 * * *", "0 2 1 6 *", "0 0 2 * * *", "0 2 * * 5#2", "0 2 0 * *", "0 2 * *")),
]


@needs(seconds=4)
def test_import_kuma_maintenance(lab: Lab) -> None:
    """The commands of the report create the same windows, and it names those that do not fit."""
    c = lab.coordinator().start()
    monitors: list[Row] = [{"name": "shop"}, {"name": "Home", "type": "group"}, {"name": "inner", "parent": 2},
                           {"name": "Lab", "type": "group", "parent": 2}, {"name": "nested", "parent": 4}]
    for i, (window, expected) in enumerate(WINDOWS):
        _, report = convert(lab, c, monitors, [], ({**window, "title": f"w{i}"},))
        commands = re.findall(r"(?m)^  (quorate maintenance .*)", report)
        if isinstance(expected, str):
            check(not commands and expected in " ".join(report.split()), f"{window}: {report}")
            continue
        run_script(lab, c, " && ".join(["quorate apply -f kuma.json", *commands]))
        made = [one for one in c.api.items("/api/v1/maintenances") if one["reason"] == f"w{i}"]
        equal([{key: one.get(key) for key in expected} for one in made], [expected], f"the maintenance for {window}")


@needs(seconds=2)
def test_import_kuma_alerting(lab: Lab) -> None:
    """The retries of groups, domains without an expiry date, and which monitors are silent."""
    c = lab.coordinator().start()
    monitors: list[Row] = [
        {"name": "Home", "type": "group", "maxretries": 10, "to": [1]}, {"name": "Home", "type": "group", "maxretries": 2, "parent": 1},
        {"name": "member", "parent": 1, "maxretries": 1}, {"name": "nested", "parent": 2}, {"name": "own", "parent": 1, "to": [1]}, {"name": "alone"}]
    file, report = convert(lab, c, monitors, [CHAT])
    equal({m["name"]: (m.get("alert", {}).get("after"), list(m["labels"])) for m in file["monitors"]},
          {"member": ("11m", ["kuma-n1"]), "nested": ("12m", ["kuma-n1"]), "own": (None, ["kuma-n1"]), "alone": (None, ["notify"])}, "the waits and labels")
    for words in (r"no longer wait for the group's retries in: own ", r"it is silent.*? in: alone ", "another group has the same name"):
        check(re.search(words, " ".join(report.split())), f"{words}: {report}")

    hosts = ["nas.home.lan", "printer.local", "nas.home.arpa", "www.example.de", "192.0.2.1", "shop.example.com"]
    file, _ = convert(lab, c, [{"name": host, "url": f"https://{host}/", "domain_expiry_notification": 1} for host in hosts], [CHAT])
    equal([m["registration"] for m in file["monitors"] if "registration" in m], ["example.com"], "the registrations")
    check("nobody" not in json.dumps(file), f"no monitor is silent if none notifies: {file}")


@needs(seconds=2)
def test_import_kuma_settings(lab: Lab) -> None:
    """The settings of notifications, as the form stores them."""
    c = lab.coordinator().start()
    mail = {"type": "smtp", "smtpHost": "mail.example.com ", "smtpPort": 465, "smtpSecure": True, "smtpUsername": "me@example.com",
            "smtpPassword": " invented ", "smtpTo": "me@example.com"}
    sms = {"type": "twilio", "twilioAccountSID": "AC" + "0" * 32, "twilioAuthToken": "invented-token", "twilioToNumber": "+1 202 555 0100",
           "twilioFromNumber": "+1 (202) 555-0123"}
    file, report = convert(lab, c, [{"name": "shop", "to": [1]}], [
        mail, {**mail, "smtpSecure": False}, {**mail, "smtpSecure": False, "smtpIgnoreSTARTTLS": True, "smtpUsername": "", "smtpPassword": "", "smtpFrom": "a@example.com"},
        sms, {"type": "teams", "webhookUrl": "https://acme.webhook.office.com/webhookb2/x "}, {**mail, "smtpTo": "a@example.com," * 300000}])
    equal([one.get("tls") or one.get("from") for one in file["channels"]], ["implicit", "starttls", "none", "+12025550123", None], "the channels")
    first = file["channels"][0]
    check(first["server"] == "mail.example.com:465" and first["email"][0] != first["user"], f"the server and the secrets: {first}")
    check(" invented " in read(lab.file("secrets.sh")), "a password keeps its blanks")
    check("has retired" in report and "longer than 16 KiB" in report, report)


@needs(seconds=2)
def test_import_second_kuma(lab: Lab) -> None:
    """The report warns of a second Uptime Kuma. With a prefix, that changes nothing of the first."""
    c = lab.coordinator().start()
    chat = {**CHAT, "isDefault": True}
    _, report = convert(lab, c, [{"name": "photos", "to": [1], "domain_expiry_notification": 1}], [chat])
    check("needs --prefix" in report.partition("---- Details")[0], report)
    run_script(lab, c, "sh secrets.sh && quorate apply -f kuma.json")
    file, report = convert(lab, c, [{"name": "photos", "to": [1], "domain_expiry_notification": 1}, {"name": "printer", "to": [2]}], [chat, {"type": "signal"}],
                           options="--prefix office")
    check("needs --prefix" not in report, report)
    run_script(lab, c, "sh secrets.sh")
    applied = c.api.must("POST", "/api/v1/apply", file)
    equal({one["kind"] for one in applied["items"] + applied["objects"]}, {"create"}, f"the changes of {file}")
    equal(len(c.api.items("/api/v1/secrets")), 2, "the number of secrets")
    routed = lab.cli(c, "route", "explain", "office-printer").stdout
    equal(set(re.findall(r"[\w-]*kuma-n1", routed)), {"office-kuma-n1"}, f"the default recipients of a monitor whose notification is lost: {routed}")


@needs(seconds=3)
def test_import_first_screen(lab: Lab) -> None:
    """The first screen counts each kind and names what needs attention. Its commands work as printed, and its length is limited."""
    c = lab.coordinator().start()
    gotify: Row = {"type": "gotify", "gotifyserverurl": "http://127.0.0.1:8080", "gotifyapplicationToken": "AbCdEf123456789"}
    monitors: list[Row] = [{"name": "shop", "to": [1], "domain_expiry_notification": 1}, {"name": "container", "type": "docker"},
                           {"name": "weather", "url": "https://www.example.com/?token=0123456789abcdef", "to": [2], "active": 0},
                           {"name": "nas", "url": "http://nas.lan/", "to": [3]}, {"name": "lab", "url": "http://198.18.0.1/", "to": [1]},
                           *({"name": f"camera {i}", "url": f"http://10.1.{i}.5/"} for i in range(200))]
    _, report = convert(lab, c, monitors, [CHAT, gotify, {"type": "signal"}], ({"cron": "0 2 * * *"}, {"cron": "* * * * *", "title": "always"}))
    screen = report.partition("---- Details")[0]
    for text in ("205 found, 204 written, 1 not possible", "204 monitors, 1 added monitor, 2 channels, 3 routes", "Paused:  1 monitor: weather",
                 "Silent:  200 monitors: camera 0, camera 1", "history", "1 monitor: container", "1 notification: n3", "1 maintenance window: always",
                 "202 private targets: nas.lan, 198.18.0.1, 10.1.0.5", "Change:  127.0.0.1: ",
                 "  sudo quorate setup --allow 198.18.0.0/24 --allow 10.1.0.0/16 --receiver-port 8080\n"):
        check(text in screen, f"{text!r} is in {screen}")
    check(len(screen.splitlines()) <= 36, f"the length of {screen}")
    check("camera 199" in report, "the details name every silent monitor")
    os.rename(lab.file("kuma.json"), lab.file("FILE"))
    output = run_script(lab, c, "\n".join(line for line in screen.splitlines() if re.match("  (sh|quorate apply|quorate maintenance) ", line)))
    check("205 new monitors are muted" in output and not os.path.exists(lab.file("secrets.sh")), output)
    equal(len(c.api.items("/api/v1/maintenances")), 1, "the maintenance windows")
