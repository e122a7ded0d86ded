# SPDX-License-Identifier: MIT
"""A list means the same in the command line and the dashboard, and both say what they chose. tests/unit/lists.json has the reader's rules."""
import base64
import json
import subprocess

from kit.api import V1
from kit.browser import fill, press
from kit.dashboard import ENTER, look, start
from kit.released import NOW
from kit.ui_editor import visit
from lab import Lab, check, equal, write
from needs import needs

SHEET = """Our sites
Name;Runbook URL;URL;Port;Keyword;Interval
Café;http://127.0.0.1:9/wiki;http://127.0.0.1:9/shop;;Add to cart;30s
Database;;127.0.0.1;9;;5m
Total;;2;;;
"""
MONITORS = [("Café", "http", "http://127.0.0.1:9/shop", ["Add to cart"], "30s"), ("Database", "tcp", "127.0.0.1:9", None, "5m")]
AMBIGUOUS = "Name,Website,Admin URL\nShop,http://127.0.0.1:9/,http://127.0.0.1:9/admin\n"
# A name, the set in which iconv(1) writes it, and what a user calls that set.
CODE_PAGES = [
    ("Müller & Söhne", "CP1252", "windows-1252"),
    ("John’s Café €", "CP1252", "latin1"),
    ("Œuvre à 5 €", "ISO-8859-15", "ISO-8859-15"),
    ("Łódź sklep", "CP1250", "windows-1250"),
    ("Příliš žluťoučký", "ISO-8859-2", "iso-8859-2"),
    ("Магазин", "CP1251", "cp1251"),
    ("Почта", "KOI8-R", "KOI8-R"),
    ("Κατάστημα", "CP1253", "windows-1253"),
    ("Mağaza İzmir", "CP1254", "windows-1254"),
    ("Parduotuvė", "CP1257", "windows-1257"),
    ("متجر", "CP1256", "windows-1256"),
    ("髙橋の予約表①", "CP932", "Shift_JIS"),
    ("Web予約", "EUC-JP", "EUC-JP"),
    ("网上商店", "GBK", "gb2312"),
    ("온라인 상점", "CP949", "EUC-KR"),
]


def list_in(name: str, charset: str) -> bytes:
    return subprocess.run(["iconv", "-f", "UTF-8", "-t", charset], input=f"Name,Host\r\n{name},127.0.0.1:9\r\n".encode(), capture_output=True, check=True).stdout


def stored(c):
    return sorted((m["name"], m["type"], m["target"], m.get("expect", {}).get("body_contains"), m.get("interval")) for m in c.api.items(f"{V1}/monitors"))


@needs(check=True)
def test_list_file_says_what_it_chose(lab: Lab) -> None:
    """`monitor add --list` creates nothing from a list with a fault. Otherwise it prints its choices, and options override columns."""
    c = lab.coordinator().start()
    path = lab.file("sites.csv")
    for text, options, words in (
            (AMBIGUOUS, (), "sites.csv:1: the columns 'Website' and 'Admin URL'"),
            ("A,127.0.0.1:9\nB,127.0.0.1:8\nA,127.0.0.1:7\n", (), "sites.csv:3: line 1 has the name 'A' too"),
            ("127.0.0.1:9\nx\n", (), "sites.csv:2: no URL or host"),
            ("http://127.0.0.1:9/\n127.0.0.1\n", ("--contains=x",), "sites.csv:2: this row is not valid"),
            ("Name,URL\n", (), "has no rows"),
            ("", (), "has no rows"),
            ("a.test\0b.test", (), "CSV UTF-8"),
            ("x" * (32 * 2**20 + 1), (), "larger than 32 MiB"),
            ("127.0.0.1:9\n" + "#\n" * 20000 + "x\n", (), "sites.csv:20002: no URL or host"),
            *(("127.0.0.1:9", (option,), "--list: ") for option in ("--name=x", "--tcp=127.0.0.1:9", "x"))):
        added = lab.cli(c, "monitor", "add", "--list", write(path, text), *options)
        check(added.returncode == 2 and words in added.stderr, f"{text[:80]!r}: {added.stderr}")
    equal(stored(c), [], "the monitors of rejected lists")

    with open(path, "wb") as file:
        file.write(SHEET.replace("\n", "\r\n").encode("cp1252"))
    printed = lab.cli(c, "monitor", "add", "--list", path, "--charset", "windows-1252").stderr
    equal(stored(c), MONITORS, "the monitors")
    for words in ("'URL' as target", "columns ignored: 'Runbook URL'", ":1: skipped (title): Our sites", ":5: skipped (total)",
                  ":3: Café: http http://127.0.0.1:9/shop; expect.body_contains: [Add to cart]; interval: 30s", ":4: Database: tcp 127.0.0.1:9"):
        check(words in printed, f"{words!r} is not in {printed}")

    added = lab.cli(c, "-o", "json", "monitor", "add", "--list", write(path, "URL,Interval\ngrpcs://127.0.0.1:9,30s"), "--interval=2m", "--service=shop")
    equal([(m["interval"], m["service"], m["request"]["tls"]) for m in json.loads(added.stdout)["items"]], [("2m", "shop", True)], "the monitor")
    check("'Interval' (an option overrides it)" in added.stderr, added.stderr)


@needs(check=True)
def test_list_charsets(lab: Lab) -> None:
    """The command line and the API refuse a list in a code page until that is named. Then its names are intact."""
    c = lab.coordinator().start()
    path = lab.file("sites.csv")
    for name, written, charset in CODE_PAGES:
        data = list_in(name, written)
        with open(path, "wb") as file:
            file.write(data)
        refused = lab.cli(c, "monitor", "add", "--list", path)
        check(refused.returncode == 2 and "sites.csv: line 2 is not UTF-8" in refused.stderr and "--charset" in refused.stderr, refused.stderr)
        equal(lab.cli(c, "monitor", "add", "--list", path, "--charset", charset).returncode, 0, f"the status for {charset}")
        body = {"base64url": base64.urlsafe_b64encode(data).decode().rstrip("=")}
        equal(c.api.call("POST", f"{V1}/lists/parse", body).status, 422, f"the status of the API without {charset}")
        equal(c.api.must("POST", f"{V1}/lists/parse", {**body, "charset": charset})["items"][0]["monitor"]["name"], name, "the name from the API")
    equal([m[0] for m in stored(c)], sorted(name for name, _, _ in CODE_PAGES), "the names")
    for wrong in {"text": "127.0.0.1:9", "charset": "UTF-8"}, {"base64url": "eA", "charset": 1252}:
        equal(c.api.call("POST", f"{V1}/lists/parse", wrong).status, 422, f"the status for {wrong}")
    alone = lab.cli(c, "monitor", "add", "127.0.0.1:9", "--charset", "Shift_JIS")
    check(alone.returncode == 2 and "--list FILE" in alone.stderr, alone.stderr)


@needs("browser", "slow", seconds=15)
def test_pasted_list_says_what_it_chose(lab: Lab) -> None:
    """The dashboard names an ambiguous header, and previews the targets, options, ignored columns and skipped lines of a list."""
    c, browser = start(lab)
    visit(browser, "/new")

    def paste(text: str) -> None:
        fill(browser, "A URL or host, or rows of a spreadsheet", text)
        browser.type("#what", ENTER)

    paste("Name,URL")
    browser.wait_text("#what-error", "No line has a URL or host.")
    paste(AMBIGUOUS)
    browser.wait_text("#what-error", "Line 1: the columns 'Website' and 'Admin URL'")
    paste(SHEET)
    browser.wait_text(".rows", "new")
    for words in ("URL → target", "Columns ignored: Runbook URL", "Line 1 is skipped (title): Our sites", "Line 5 is skipped (total)",
                  "http://127.0.0.1:9/shop", "http · Keyword: Add to cart · Interval: 30s", "127.0.0.1:9"):
        check(words in browser.text("main section"), f"{words!r} is not in {browser.text('main section')}")
    look(browser, "rows-columns")
    press(browser, "Create 2 monitors")
    browser.wait_run("the overview", "return location.pathname === '/'")
    equal(stored(c), MONITORS, "the monitors")
    check(c.api.must("GET", f"{V1}/monitors/Caf%C3%A9")["expect"]["follow"], "a keyword has replaced the dashboard's default of following redirects")


@needs("browser", "slow", seconds=15)
def test_list_file_in_dashboard(lab: Lab) -> None:
    """The dashboard asks for the character set of a file that is not Unicode, in the words of its form."""
    c, browser = start(lab)
    with open(lab.file("sites.csv"), "wb") as file:
        file.write(list_in("髙橋の予約表①", "CP932"))
    visit(browser, "/new")
    browser.click("main details summary")
    browser.type("input[type=file]", lab.file("sites.csv"))
    press(browser, "Read file")
    browser.wait_text("main details", "Line 2 is not UTF-8. Enter the character set")
    check(all("422" in message for message in browser.messages()), "the browser complains only of the refusal")
    fill(browser, "Character set", "Shift_JIS")
    press(browser, "Read file")
    browser.wait_text(".rows", "new")
    look(browser, "rows-file")
    press(browser, "Create monitor")
    browser.wait_run("the overview", "return location.pathname === '/'")
    equal([m[0] for m in stored(c)], ["髙橋の予約表①"], "the names")


@needs("browser", seconds=10)
def test_list_with_keys(lab: Lab) -> None:
    """Rows that differ only in a key get one monitor each, in any order and over several lists, by both ways."""
    c, browser = start(lab)

    def by_command(rows: str) -> None:
        lab.cli(c, "monitor", "add", "--no-wait", "--list", "-", input=rows)

    def by_dashboard(rows: str) -> None:
        visit(browser, "/new")
        fill(browser, "A URL or host, or rows of a spreadsheet", rows)
        browser.type("#what", ENTER)
        browser.wait_text(".rows", "skipped")
        press(browser, "Create 2 monitors")
        browser.wait_run("the overview", "return location.pathname === '/'")

    for add in (by_command, by_dashboard):
        name = f"127.0.0.1:9/{add.__name__}"
        url = f"http://{name}?key="
        lab.monitor(c, f"{name}?key=old", "http", url + "old")  # as the previous release named a row
        for keys in (["shoes", "old", "bags"], ["hats", "bags", "shoes", "belts"]):
            add("".join(f"{url}{key}\n" for key in keys))
        equal({m["name"]: m["target"] for m in c.api.items(f"{V1}/monitors") if name in m["name"]},
              {name: url + "shoes", **{f"{name}?key={key}": url + key for key in ("old", "bags", "hats", "belts")}}, f"the monitors {add.__name__}")
    rows = c.api.must("POST", f"{V1}/lists/parse", {"text": "http://a.test/x?key=1\nhttp://a.test/x\n"})["items"]
    equal([row["monitor"]["name"] for row in rows], ["a.test/x?key=1", "a.test/x"], "the names beside a row without the key")


@needs(check=True)
def test_list_exceeds_quota(lab: Lab) -> None:
    """Rows or URLs that together exceed a quota create nothing. A name that exists does not count twice."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.cli(c, "org", "add", "tiny", "--quota", "monitors=2")
    urls, path = [f"http://127.0.0.1:9/{name}" for name in "abc"], lab.file("sites.csv")

    def add(*words):
        return NOW.quorate(lab, c, "monitor", "add", "--org", "tiny", "--paused", *words)

    for words in ["--list", write(path, "\n".join(urls))], urls:
        done = add(*words)
        check(done.returncode == 1 and "its quota is 2" in done.stderr and "no monitor was created" in done.stderr, done.stderr)
        equal(stored(c), [], "the monitors")
    for n in 1, 2:
        add("--list", write(path, "\n".join(urls[:n])))
        equal(len(stored(c)), n, "the monitors of a list that fits")
