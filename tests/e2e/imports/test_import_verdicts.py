# SPDX-License-Identifier: MIT
"""Imported monitors give the verdicts of the systems that they come from. Those systems do not run here: each expected verdict
follows from their source code, and the target is a small server of this test."""
import contextlib
import json
import os
import sqlite3
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

from kit.commands import run_program
from lab import Lab, check, equal, free_port, read, write
from needs import needs

DOCUMENT = b'{"ok": true, "n": 1.0, "code": "200", "name": "john", "none": null, "list": [{"a": "],"}, [1, 2], 3], "empty": [ ]}'
PASSWORD = "pass-of-a-test"


class Shop(BaseHTTPRequestHandler):
    def do_GET(self):
        pages = {"/json": DOCUMENT, "/text": b"ok\r\n", "/count": b"7\n", "/login": b'<input name="csrf" value="a+b/c">'}
        if self.path == "/orders/17" and self.headers["Authorization"] == "Bearer t0ken":
            return self.respond(200, DOCUMENT)
        self.respond(200 if self.path in pages else 404, pages.get(self.path, b""))

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        fields = json.loads(body) if self.headers["Content-Type"] == "application/json" else {k: v[0] for k, v in parse_qs(body).items()}
        self.respond(200 if fields == {"csrf": "a+b/c", "password": PASSWORD} else 403, b'{"token": "t0ken", "order": {"id": 17}}')

    def respond(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def handle(self):
        with contextlib.suppress(ConnectionResetError):  # a check of the port sends nothing
            super().handle()

    def log_message(self, *_):
        pass


def shop(lab):
    server = ThreadingHTTPServer(("127.0.0.1", 0), Shop)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    lab.closers.append(server.shutdown)
    return f"http://127.0.0.1:{server.server_port}"


def verdicts(lab, system, path, *more):
    """Imports PATH, and checks each monitor once. Returns whether each is up, by its name."""
    done = run_program(lab, "quorate", "import", system, path, "-o", lab.file("monitors.yml"), "--report", lab.file("report"))
    equal(done.returncode, 0, f"the status of the import ({done.stderr})")
    check(PASSWORD not in read(lab.file("monitors.yml")) + read(lab.file("report")), "no password is in the monitors or the report")
    done = run_program(lab, "quorate-probe", "check", "-f", lab.file("monitors.yml"), "--allow", "127.0.0.0/8", "-o", "ndjson", *more)
    equal(done.stderr, "", "standard error")
    return {result["name"]: result["reason"] == "ok" for result in map(json.loads, done.stdout.splitlines())}


GATUS = {
    "/json": {"[BODY].code == 200": True, "[BODY].code != 200": False, "[BODY].n == 1": True, "[BODY].n == 10": False,
              "[BODY].ok == true": True, "[BODY].code < 300": True, "[BODY].code < 200": False, "200 == [status]": True,
              "300 < [STATUS]": False, "[BODY].name == pat([h-k]o*)": True, "[BODY].name == any(jane, john)": True,
              "has([BODY].none) == true": False, "has([BODY].name) == true": True, "len([BODY].list) == 3": True,
              "len([BODY].list) > 3": False, "len([BODY].list) >= 3": True, "len([BODY].list) < 3": False, "len([BODY].list) != 3": False,
              "len([BODY].empty) > 0": False, "len([BODY].empty) == 0": True, "len([BODY].name) == 4": True, "len([BODY].name) <= 3": False},
    "/text": {"[BODY] == ok": True, "[BODY] != ok": False, "[BODY] == o": False, "[BODY] == any(up, ok)": True, "len([BODY]) > 0": True},
    "/count": {"[BODY] > 6": True, "[BODY] > 7": False},
}


@needs()
def test_import_verdicts_gatus(lab: Lab) -> None:
    """Conditions on bodies, a closed port, and a suite that passes values on."""
    url = shop(lab)
    endpoints = [{"name": condition, "url": url + path, "conditions": [condition]} for path in GATUS for condition in GATUS[path]]
    endpoints += [{"name": name, "url": address, "conditions": ["[CONNECTED] == false"]}
                  for name, address in (("closed", f"tcp://127.0.0.1:{free_port()}"), ("open", url.replace("http", "tcp")))]
    suites = [{"name": f"suite {name}", "context": {"name": name}, "endpoints": [
        {"name": "log in", "url": url + "/login", "method": "POST", "headers": {"Content-Type": "application/json"},
         "body": json.dumps({"csrf": "a+b/c", "password": PASSWORD}), "conditions": ["[STATUS] == 200"],
         "store": {"token": "[BODY].token", "order.id": "[BODY].order.id"}},
        {"name": "read", "url": url + "/orders/[CONTEXT].order.id", "headers": {"Authorization": "Bearer [CONTEXT].token"},
         "conditions": ["[STATUS] == 200", "[BODY].name == [CONTEXT].name"]}]} for name in ("john", "jane")]
    body = write(lab.file("body"), suites[0]["endpoints"][0]["body"])
    os.chmod(body, 0o600)
    seen = verdicts(lab, "gatus", write(lab.file("gatus.json"), json.dumps({"endpoints": endpoints, "suites": suites})),
                    "--secret", f"suite-john-body={body}")
    wanted = {condition: up for conditions in GATUS.values() for condition, up in conditions.items()}
    wanted |= {"closed": True, "open": False, "suite john": True, "suite jane": False}
    equal({name: seen.get(name) for name in wanted if seen.get(name) != wanted[name]}, {}, "the verdicts that differ")


@needs()
def test_import_verdicts_zabbix(lab: Lab) -> None:
    """A scenario reads a token from a page, and sends it with a password: as fields, and as raw text."""
    url = shop(lab)
    posts = {"fields": [{"name": "csrf", "value": "{csrf}"}, {"name": "password", "value": "{password}"}],
             "raw": "csrf={{csrf}.urlencode()}&password={password}", "wrong": "csrf=other"}
    scenarios = [{"name": name, "variables": [{"name": "{password}", "value": PASSWORD}], "steps": [
        {"name": "page", "url": "{$URL}/login", "variables": [{"name": "{csrf}", "value": 'regex:value="([^"]+)"'}]},
        {"name": "send", "url": "{$URL}/login", "posts": body, "status_codes": 200}]} for name, body in posts.items()]
    export = {"zabbix_export": {"hosts": [{"host": "shop", "macros": [{"macro": "{$URL}", "value": url}], "httptests": scenarios}]}}
    password = write(lab.file("password"), PASSWORD)
    os.chmod(password, 0o600)
    seen = verdicts(lab, "zabbix", write(lab.file("zabbix.json"), json.dumps(export)), "--secret", f"shop-fields-password={password}")
    equal(seen, {"shop: fields": True, "shop: raw": True, "shop: wrong": False}, "the verdicts")


KUMA = {("ok", "==", "true"): True, ("n", "==", "1"): True, ("code", "==", "200"): True, ("code", "!=", "200"): False,
        ("$.list[1][0]", ">=", "1"): True, ("code", ">", "200"): False, ("name", "contains", "oh"): True, ("name", "contains", "x"): False}
KUMA_TABLES = """
    PRAGMA journal_mode = WAL;
    CREATE TABLE monitor (id INTEGER PRIMARY KEY, name VARCHAR, type VARCHAR, active BOOLEAN DEFAULT 1, interval INTEGER DEFAULT 60,
        url TEXT, keyword VARCHAR, invert_keyword BOOLEAN DEFAULT 0, json_path TEXT, json_path_operator VARCHAR, expected_value VARCHAR,
        accepted_statuscodes_json TEXT DEFAULT '["200-299"]', conditions TEXT DEFAULT '[]', parent INTEGER, timeout DOUBLE DEFAULT 0);
    CREATE TABLE tag (id INTEGER PRIMARY KEY, name VARCHAR);
    CREATE TABLE monitor_tag (id INTEGER PRIMARY KEY, monitor_id INTEGER, tag_id INTEGER, value TEXT);
    CREATE TABLE maintenance (id INTEGER PRIMARY KEY, title VARCHAR);
    INSERT INTO tag VALUES (5, 'team');
    INSERT INTO monitor_tag VALUES (1, 1, 5, 'web');
    INSERT INTO maintenance VALUES (1, 'each night');
"""


@needs()
def test_import_verdicts_kuma(lab: Lab) -> None:
    """The database of Uptime Kuma 2 is read while it is in use and afterwards, and stays as it is."""
    url, folder = shop(lab), lab.file("data? #1")
    os.mkdir(folder)
    path = os.path.join(folder, "kuma.db")
    wanted = {" ".join(query): up for query, up in KUMA.items()} | {"keyword": True, "inverted": False, "missing": False}
    with contextlib.closing(sqlite3.connect(path)) as db:
        db.executescript(KUMA_TABLES)
        db.executemany("INSERT INTO monitor (name, type, url, json_path, json_path_operator, expected_value) VALUES (?, 'json-query', ?, ?, ?, ?)",
                       [(" ".join(query), url + "/json", *query) for query in KUMA])
        db.executemany("INSERT INTO monitor (name, type, url, keyword, invert_keyword) VALUES (?, 'keyword', ?, ?, ?)",
                       [("keyword", url + "/json", '{"ok":true,"n"', 0), ("inverted", url + "/json", "john", 1), ("missing", url + "/x", "x", 1)])
        db.commit()
        equal(verdicts(lab, "uptime-kuma", path), wanted, "the verdicts while the rows are in the write-ahead log")
        db.executescript("""INSERT INTO monitor (id, name, type, active, parent) VALUES (50, 'old', 'group', 0, NULL), (51, 'web', 'group', 1, 50);
                            UPDATE monitor SET parent = 51 WHERE id = 1""")
    with open(path, "rb") as file:
        before = file.read()
    done = run_program(lab, "quorate", "import", "uptime-kuma", path, "-o", "json")
    first = json.loads(done.stdout)["monitors"][0]
    equal((first["enabled"], first["service"], first["labels"]), (False, "web", {"team": "web"}), "a monitor below a paused group")
    check("covers no monitor that is imported" in " ".join(done.stderr.split()), "the report names the maintenance")
    with open(path, "rb") as file:
        equal((file.read() == before, os.listdir(folder)), (True, ["kuma.db"]), "the database and its folder afterwards")
    with open(path, "wb") as file:
        file.write(before[:5000])
    done = run_program(lab, "quorate", "import", "uptime-kuma", path)
    check(done.returncode != 0 and "kuma.db: the database cannot be read: " in done.stderr, f"a damaged database is refused: {done.stderr}")
