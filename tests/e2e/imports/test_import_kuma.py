# SPDX-License-Identifier: MIT
"""Moving in from Uptime Kuma with `import --all`. The channels with a provider's real URL are applied, but no message is sent to them."""
import base64
import json
import os
import re
import sqlite3
import urllib.parse

from kit.api import V1
from kit.commands import run_script
from kit.providers import ACCOUNT, Mock
from lab import Lab, check, equal, read
from needs import needs

# The columns that matter, as Uptime Kuma 1.23 and 2.x have them.
TABLES = """
create table monitor (id integer primary key, name, type, url, interval default 86400, active default 1, parent, domain_expiry_notification default 0);
create table notification (id integer primary key, name, active default 1, user_id default 1, is_default default 0, config);
create table monitor_notification (id integer primary key, monitor_id, notification_id);
create table tag (id integer primary key, name);
create table monitor_tag (id integer primary key, monitor_id, tag_id, value);
create table status_page (id integer primary key, slug, title, description, published default 1, password);
create table "group" (id integer primary key, name, public default 1, weight, status_page_id);
create table monitor_group (id integer primary key, monitor_id, group_id, weight);
create table status_page_cname (id integer primary key, status_page_id, domain);
"""
KEY = "hidden0123456789abcdef0123456789"  # every credential has "hidden" in it


def notifications(mock: str) -> dict[str, dict[str, object]]:
    """The settings by name. The ids count from 1."""
    hook = f"{mock}/google/{KEY}"
    return {
        "Ops chat": {"type": "slack", "slackwebhookURL": f"{hook}/slack", "slackchannel": "#ops"},
        "Phone": {"type": "ntfy", "ntfyserverurl": f"{mock}/twilio/", "ntfytopic": "hidden", "ntfyAuthenticationMethod": "usernamePassword",
                  "ntfyusername": "me", "ntfypassword": "hidden@:/${x} 'y"},
        "当番": {"type": "telegram", "telegramBotToken": f"12:{KEY}", "telegramChatID": -100, "telegramMessageThreadID": "7",
               "telegramServerUrl": f"{mock}/telegram"},
        "Signal": {"type": "signal", "signalURL": hook},
        "default": {"type": "discord", "discordWebhookUrl": hook, "discordChannelType": "postToThread", "threadId": "55"},
        "mm": {"type": "mattermost", "mattermostWebhookUrl": f"{hook}/mm"},
        "teams": {"type": "teams", "webhookUrl": f"{hook}/teams?a=1&sig=2"},
        "google": {"type": "GoogleChat", "googleChatWebhookURL": f"{hook}/google"},
        "hook": {"type": "webhook", "webhookURL": f"{hook}/hook", "webhookContentType": "json"},
        "matrix": {"type": "matrix", "accessToken": f"syt_{KEY}", "homeserverUrl": mock, "internalRoomId": "!a:example.net"},
        "gotify": {"type": "gotify", "gotifyapplicationToken": f"A{KEY}", "gotifyserverurl": f"{mock}/"},
        "line": {"type": "line", "lineChannelAccessToken": f"L{KEY}", "lineUserID": "U123"},
        "pager": {"type": "PagerDuty", "pagerdutyIntegrationKey": KEY, "pagerdutyIntegrationUrl": f"{hook}/pd"},
        "push": {"type": "pushover", "pushoverapptoken": f"a{KEY}", "pushoveruserkey": f"u{KEY}", "pushoverpriority": "2"},
        "sms": {"type": "twilio", "twilioAccountSID": ACCOUNT, "twilioAuthToken": f"t{KEY}", "twilioToNumber": "+12025550100",
                "twilioFromNumber": "+12025550123"},
        "mail": {"type": "smtp", "smtpHost": "127.0.0.1", "smtpPort": 9, "smtpUsername": "me", "smtpPassword": "hidden ${pass}",
                 "smtpFrom": '"Kuma, @ops" <kuma@example.com>', "smtpTo": "A <a@example.com>, b@example.com", "smtpCC": "c@example.com"},
        "with a header": {"type": "webhook", "webhookURL": f"{hook}/x", "webhookAdditionalHeaders": '{"X-Key": "hidden"}'},
        "bad chat": {"type": "telegram", "telegramBotToken": f"13:{KEY}", "telegramChatID": "hidden chat"},
    }


# A monitor's notifications in Uptime Kuma, and the channels that it has here. "Ops chat" is the default.
MONITORS = {"shop": ([1, 2], ["ops-chat", "phone"]), "api": ([3, 4], ["telegram"]), "lab": ([], []), "in group": ([], ["phone"]),
            "only signal": ([4], ["ops-chat"]), "tagged": ([5], ["default-2"])}


def write_database(path: str, mock: str) -> None:
    db = sqlite3.connect(path)
    db.executescript(TABLES)
    for n, (name, config) in enumerate(notifications(mock).items(), 1):
        db.execute("insert into notification (name, is_default, config) values (?, ?, ?)", (name, n == 1, json.dumps({"name": name, **config})))
    for n, (name, (used, _)) in enumerate(MONITORS.items(), 1):
        db.execute("insert into monitor (name, type, parent) values (?, 'push', ?)", (name, 20 if name == "in group" else None))
        db.executemany("insert into monitor_notification (monitor_id, notification_id) values (?, ?)", [(n, one) for one in used])
    db.executescript("""
        insert into monitor (id, name, type) values (20, 'Backend', 'group'), (21, 'broker', 'mqtt');
        insert into monitor_notification (monitor_id, notification_id) values (20, 2);
        insert into tag values (1, 'notify');
        insert into monitor_tag values (1, 6, 1, 'nobody');
        insert into status_page values (1, 'Main', 'Our status', 'All of it', 1, null), (2, 'inner', 'Inner', null, 0, 'hidden'), (3, 'empty', 'Empty', null, 1, null);
        insert into "group" values (1, 'Later', 1, 2, 1), (2, 'First', 1, 1, 1), (3, 'Unlisted', 0, 3, 1), (4, 'All', 1, 1, 2);
        insert into monitor_group values (1, 20, 1, 1), (2, 2, 2, 2), (3, 1, 2, 1), (4, 21, 2, 3), (5, 3, 3, 1), (6, 3, 4, 1);
        insert into status_page_cname values (1, 1, 'status.example.com');""")
    db.commit()
    db.close()


@needs(seconds=5)
def test_import_kuma(lab: Lab) -> None:
    """Each monitor notifies whom it notified, messages arrive with their credentials, the pages are private, and the report names what is left."""
    mock = Mock(lab)
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [mock.port]}).start()
    write_database(lab.file("kuma.db"), mock.url)
    # Saving a channel resolves its host, so those that have only their provider's are validated by a dry run, and then left out.
    run_script(lab, c, "quorate import uptime-kuma kuma.db --all -o json --report report.txt --secrets secrets.sh >kuma.json")
    report, file = read(lab.file("report.txt")), json.loads(read(lab.file("kuma.json")))
    check("hidden" not in report + json.dumps(file), f"a credential is in {report} or {file}")
    equal(os.stat(lab.file("secrets.sh")).st_mode & 0o777, 0o600, "the mode of the file of secrets")
    run_script(lab, c, "sh secrets.sh && quorate apply -f kuma.json --dry-run")
    equal(len(file["channels"]), 15, "the number of channels")
    check(all(one["name"].startswith("kuma-") for name in ("channels", "routes", "status_pages") for one in file[name]), f"the prefix: {file}")
    check(f"13:{KEY}" not in read(lab.file("secrets.sh")), "the secret of a channel that is skipped")
    for name in ("channels", "routes"):
        file[name] = [one for one in file[name] if one["name"] not in ("kuma-line", "kuma-push", "kuma-sms")]
    done = lab.cli(c, "apply", "-f", "-", input=json.dumps(file))
    # The lab has no probes, its URL and its receivers are on loopback, and some notifications of Kuma have no monitor.
    of_lab = "not yet checked|loopback address|its receiver|has the label kuma-|quorate channel test"
    equal((done.returncode, [line for line in done.stderr.splitlines() if not re.search(of_lab, line)]), (0, []), "the apply")

    c.api.must("POST", f"{V1}/monitors", {"name": "new", "heartbeat": "1d"})
    for name, (_, wanted) in {**MONITORS, "new": ([], ["ops-chat"])}.items():
        told = c.api.must("GET", f"{V1}/monitors/{urllib.parse.quote(name)}/receivers")
        equal(sorted(r["channel"] for r in told["receivers"]), [f"default/kuma-{one}" for one in wanted], f"the recipients of {name}")
        equal(told.get("silent_route"), None if wanted else "kuma-silent", f"the silent route of {name}")

    run_script(lab, c, "for one in ops-chat phone telegram default-2; do quorate channel test default/kuma-$one; done")
    equal([(r.path, r.query) for r in mock.got["google"]], [(f"{KEY}/slack", {}), (KEY, {"thread_id": "55", "wait": "true"})], "the chats")
    (telegram,), (ntfy,) = mock.got["telegram"], mock.got["twilio"]
    equal((telegram.path, str(telegram.body["chat_id"]), telegram.body["message_thread_id"]), (f"bot12:{KEY}/sendMessage", "-100", 7), "Telegram")
    equal((ntfy.authorization, ntfy.body["topic"]), ("Basic " + base64.b64encode(b"me:hidden@:/${x} 'y").decode(), "hidden"), "ntfy")

    pages = {page["name"]: c.api.must("GET", f"{V1}/status-pages/{page['name']}") for page in c.api.items(f"{V1}/status-pages")}
    equal([(one["group"], one["name"], one["covers"]) for one in pages["kuma-main"]["components"]],
          [("First", "shop", 1), ("First", "api", 1), ("Later", "Backend", 1)], "the components")
    equal(sorted(pages), ["kuma-inner", "kuma-main"], "the pages")
    for name, page in pages.items():
        statuses = [c.api.get(path, key=None).status for path in (f"/s/{name}", f"/s/{name}/", urllib.parse.urlsplit(page["url"]).path)]
        equal(statuses, [404, 404, 200], f"{name} by its name, and at its secret URL")
    words = " ".join(report.split())
    for text in ("notification: signal", "in: with a header", "telegramChatID is missing", "not imported: slackchannel", "in: only signal", "tag-notify",
                 "'broker' is not shown", "description", "status_page_cname", "in: Empty", "receivers.allow", "would lose recipients"):
        check(text in words, f"{text!r} is not in the report: {report}")
    check("wrong type" not in report, report)
    run_script(lab, c, "quorate import uptime-kuma kuma.db --all --org acme -o acme.yml --secrets acme.sh && sh acme.sh && quorate apply -f acme.yml --dry-run")
    plain = run_script(lab, c, "quorate import uptime-kuma kuma.db 2>&1")
    check("kuma-silent" not in plain and "notification settings are not imported" in plain, plain)


@needs()
def test_import_kuma_limits(lab: Lab) -> None:
    """A backup of version 1 has notifications too, monitors of one domain share the recipients of its registration, and a long page is merged."""
    c = lab.coordinator().start()

    def convert(document):
        done = lab.cli(c, "import", "uptime-kuma", "-", "--all", "-o", "json", input=json.dumps(document))
        equal(done.returncode, 0, done.stderr)
        return json.loads(done.stdout), " ".join(done.stderr.split())

    chats = [{"id": n, "name": "chat", "isDefault": n == 2, "config": json.dumps({"type": "slack", "slackwebhookURL": f"https://chat.test/{n}"})} for n in range(1, 101)]
    sites = [{"id": n, "name": f"site{n}", "type": "http", "url": f"https://s{n}.example.com/", "domainExpiryNotification": True, "notificationIDList": {n: True}}
             for n in (1, 2)]
    file, report = convert({"version": "1.23.16", "notificationList": chats, "monitorList": sites})
    equal([sorted(m["labels"]) for m in file["monitors"]], [["kuma-chat"], ["kuma-chat", "kuma-chat-2"], ["kuma-chat-2"]], "the labels")
    equal((len(file["channels"]), file["routes"][-1]), (98, {"name": "kuma-default", "default": True, "to": ["kuma-chat-2"]}), "the channels")
    check("at most 98 channels" in report and "a backup has no status pages" in report, report)

    jobs = [{"id": n, "name": f"job{n}", "type": "push", "interval": 86400} for n in range(31)]
    file, report = convert({"sqlite": {"monitor": jobs, "status_page": [{"id": 1, "slug": "jobs", "title": "é" * 100}],
                                       "group": [{"id": 1, "name": "Jobs", "public": 1, "status_page_id": 1}],
                                       "monitor_group": [{"monitor_id": n, "group_id": 1} for n in range(31)]}})
    c.api.must("POST", f"{V1}/apply", file)
    equal([(one["name"], one["covers"]) for one in c.api.must("GET", f"{V1}/status-pages/kuma-jobs")["components"]], [("Jobs", 31)], "the components")
    equal(lab.cli(c, "import", "gatus", "-", "--all", input="").returncode, 2, "the status for another format")
