# SPDX-License-Identifier: MIT
"""A typed target gives the same monitor in the dashboard, in a list and on the command line. There is no probe, so no target is contacted."""
import json
import shlex

from kit.api import V1
from kit.browser import fill, press
from kit.dashboard import ENTER, start
from kit.ui_editor import visit
from lab import Lab, check, equal, write
from needs import needs

# What is typed, and the type and target of its monitor.
TARGETS = {
    "a.test": "http https://a.test/",
    "www.b.test": "http https://www.b.test/",
    "C.Test": "http https://C.Test/",
    "xn--bcher-kva.test": "http https://xn--bcher-kva.test/",
    "3d-shop.test": "http https://3d-shop.test/",
    "httpd.test": "http https://httpd.test/",
    "d.test/": "http https://d.test/",
    "e.test/cart": "http https://e.test/cart",
    "f.test/search?q=1": "http https://f.test/search?q=1",
    "bücher.v.test": "http https://xn--bcher-kva.v.test/",
    "w.test.": "http https://w.test./",
    "x.test:8080/health": "http http://x.test:8080/health",
    "::1": "ping ::1",
    "[::1]:8": "tcp [::1]:8",
    "db.test:5432": "tcp db.test:5432",
    "mail.test:25": "tcp mail.test:25",
    "g.test:443": "http https://g.test/",
    "h.test:\uff12\uff12": "tcp h.test:22",
    "127.0.0.1:9": "tcp 127.0.0.1:9",
    "127.0.0.2": "ping 127.0.0.2",
    "\uff11\uff12\uff17.0.0.3": "ping 127.0.0.3",
    "tcp://i.test:6379": "tcp i.test:6379",
    "tcp://[::1]:9": "tcp [::1]:9",
    "tls://j.test:993": "tls j.test:993",
    "tls://k.test": "tls k.test",
    "udp://l.test:9": "udp l.test:9",
    "grpc://m.test:50051": "grpc m.test:50051",
    "grpcs://n.test:443": "grpc n.test:443",
    "ntp://o.test": "ntp o.test",
    "dns://p.test": "dns p.test",
    "ping://q.test": "ping q.test",
    "wss://r.test/socket": "websocket https://r.test/socket",
    "https://s.test/": "http https://s.test/",
    "http://t.test:8080/health": "http http://t.test:8080/health",
    "https://u.test": "http https://u.test",
}
IN_THE_FORM = ["a.test", "db.test:5432", "grpcs://n.test:443", "https://s.test/"]


def stored(c):
    return sorted((m.get("organization", "default"), m["name"], m["target"]) for m in c.api.items(f"{V1}/monitors"))


def take_monitors(c):
    """The definitions of all monitors by type and target. The monitors are removed."""
    found = {}
    for m in c.api.items(f"{V1}/monitors"):
        found[f"{m['type']} {m['target']}"] = {k: v for k, v in m.items() if k not in ("id", "state", "since")}
        c.api.must("DELETE", f"{V1}/monitors/{m['id']}")
    return found


def paste(browser, text):
    visit(browser, "/new")
    fill(browser, "A URL or host, or rows of a spreadsheet", text)
    browser.type("#what", ENTER)


def create(browser, button):
    browser.wait_run(button, f"return [...document.querySelectorAll('main button')].some((x) => x.textContent === '{button}' && !x.disabled)")
    press(browser, button)
    browser.wait_run("the next page", "return location.pathname !== '/new'")


@needs("browser", "slow", seconds=15)
def test_typed_targets_agree(lab: Lab) -> None:
    """All targets give the same monitors everywhere, except that a full URL on the command line is the name."""
    c, browser = start(lab)
    lab.cli(c, "monitor", "add", "--list", "-", input="\n".join(TARGETS))
    listed = take_monitors(c)
    equal(sorted(listed), sorted(TARGETS.values()), "the monitors of the list")
    equal([key for key, m in listed.items() if (m["type"] == "http") != m.get("expect", {}).get("follow", False)], [], "wrong defaults of follow")

    paste(browser, "\n".join(TARGETS))
    create(browser, f"Create {len(TARGETS)} monitors")
    equal(take_monitors(c), listed, "the monitors of the pasted list")
    for typed in IN_THE_FORM:
        paste(browser, typed)
        create(browser, "Create monitor")
    equal(take_monitors(c), {TARGETS[typed]: listed[TARGETS[typed]] for typed in IN_THE_FORM}, "the monitors of the form")

    for typed, key in TARGETS.items():
        done = lab.cli(c, "-o", "json", "monitor", "add", typed)
        equal(done.returncode, 0, f"{typed}: {done.stderr}")
        if typed.startswith(("http://", "https://", "wss://")):
            listed[key]["name"] = typed
    equal(take_monitors(c), listed, "the monitors of the command line")


@needs(check=True)
def test_typed_target_or_name(lab: Lab) -> None:
    """An operand is a target if it has a dot and no option gives one. Options decide whether redirects are followed, also for a list."""
    c = lab.coordinator().start()
    site, rows = ("a.test", "https://a.test/"), write(lab.file("sites.csv"), "a.test\n")
    for words, expected in (
            ("shop a.test", [("shop", "https://a.test/", True)]),
            ("a.test --name shop --status 200", [("shop", "https://a.test/", True)]),
            ("--ping a.test", [("a.test", "a.test", None)]), ("--http https://a.test/", [("https://a.test/", "https://a.test/", True)]),
            ("a.test --tcp b.test:9", [("a.test", "b.test:9", None)]),
            ("a.test https://b.test/", [("a.test", "https://b.test/", True)]),
            ("a.test b.test:9 https://c.test/", [(*site, True), ("b.test:9", "b.test:9", None), ("https://c.test/", "https://c.test/", True)]),
            *((f"{target} {option}", [(*site, follow)]) for target in ("a.test", f"--list {rows}")
              for option, follow in (("--status=301", None), ("--follow=0", None), ("--follow=3", 3), ("--contains=x", True)))):
        done = lab.cli(c, "-o", "json", "monitor", "add", *words.split())
        equal(done.returncode, 0, f"{words}: {done.stderr}")
        equal("items" in json.loads(done.stdout), len(expected) > 1 or "--list" in words, f"whether {words} prints a list")
        equal(sorted((m["name"], m["target"], m.get("expect", {}).get("follow") or None) for m in take_monitors(c).values()), expected, words)
    for words, error in (
            ("shop", "the target is missing"), ("db:5432", "the target is missing"), ("v1.2", "the target is missing"),
            ("a.test tcp", "the target is missing"), ("a.test tcp b.test:9 c.test:9", "too many arguments"),
            *((f"{word} b.test", f"'{word}' is not a target") for word in ("192.0.2.1/x", "a.test,", "db:5432")),
            *((word, "is a range") for word in ("a.test:80-90", "192.0.2.1-20", "192.0.2.1-192.0.2.9", "r --ping 192.0.2.40-42", "--ping 192.0.2.40-42")),
            ("192.0.2.0/24", "'192.0.2.0/24' is not a target"),
            ("a.test shop", "too many arguments"), ("a.test b.test --name x", "too many arguments"), ("a.test:99999", "65535"),
            ("htps://x", "'htps://x' is not a URL; did you mean 'https://x'?"), ("shop https//x", "'https//x' is not a URL; did you mean 'https://x'?")):
        done = lab.cli(c, "monitor", "add", *words.split())
        check(done.returncode == 2 and error in done.stderr, f"{words}: {done.stderr}")
    equal(stored(c), [], "the monitors of rejected commands")


@needs()
def test_typed_target_frozen(lab: Lab) -> None:
    """`monitor add` says that a plain check of a login service misses a frozen server, and accepts the options that it suggests."""
    c = lab.coordinator().start()
    for port in (22, 110, 143, 993, 3306, 5900):
        target = f"a.test:{port}"
        said = lab.cli(c, "monitor", "add", target).stderr
        check("misses a frozen server" in said, said)
        options = said.split("To detect one, use ")[1].split(".\n")[0].replace("HOST:PORT", target)
        done = lab.cli(c, "monitor", "add", target, "--name", f"full {port}", *shlex.split(options))
        check(done.returncode == 0 and "To detect one" not in done.stderr, done.stderr)
        equal("use plain tcp, which misses a frozen server" in done.stderr, port in (22, 5900), f"whether the warning names the cost: {done.stderr}")
    for words in ("b.test:5432", "b.test:22 --closed", "b.test:25"):
        done = lab.cli(c, "monitor", "add", *words.split())
        check(done.returncode == 0 and "frozen" not in done.stderr, done.stderr)


@needs()
def test_typed_target_notes(lab: Lab) -> None:
    """`monitor add` says when an argument does not mean what it seems to, and `monitor set --http` takes a bare name."""
    c = lab.coordinator().start()
    for words, note, is_said in (
            ("a.test https://b.test/", "'a.test' is only the name of a monitor that checks b.test", True),
            ("127.0.0.2 tcp://b.test:9", "only the name", True), ("shop https://b.test/", "only the name", False),
            ("b.test https://b.test/", "only the name", False), ("c.test --http https://b.test/", "only the name", False),
            ("ping a.test", "--name NAME", True), ("README.md", "use --list", True), ("a.test:8080/x", "without TLS", True)):
        said = lab.cli(c, "-o", "json", "monitor", "add", *words.split()).stderr
        equal(note in said, is_said, f"{words}: {said}")
    lab.cli(c, "monitor", "set", "shop", "--http", "d.test")
    equal(take_monitors(c)["http https://d.test/"]["expect"]["follow"], True, "the options after monitor set")


@needs("browser", "slow", seconds=10)
def test_typed_target_defaults_yield(lab: Lab) -> None:
    """Compression and redirects through plain HTTP are on, unless options or the organization's defaults decide."""
    c, browser = start(lab)
    ways = ("a.test", "shop --http a.test", "--list " + write(lab.file("sites.csv"), "a.test\n"))

    def implied() -> set[tuple[bool, bool]]:
        return {(m.get("request", {}).get("compression", False), bool(m.get("expect", {}).get("allow_downgrade"))) for m in take_monitors(c).values()}

    strict = {"request": {"headers": {"Accept-Encoding": "br"}}, "expect": {"allow_downgrade": False}}
    for defaults, option, expected in (({}, "", (True, True)), ({}, "--status=301", (True, False)), ({}, "--header=accept-encoding:br", (False, True)),
                                       ({}, "--header=Range:bytes=9-", (False, True)), ({}, "--expect-header=Content-Length:9", (False, True)),
                                       (strict, "", (False, False))):
        c.api.must("POST", f"{V1}/apply", {"organizations": [{"name": "default", "defaults": defaults}]})
        for way in ways:
            done = lab.cli(c, "-o", "json", "monitor", "add", *f"{way} {option}".split())
            equal(implied(), {expected}, f"{way} {option} with {defaults}: {done.stderr}")
    for text, button in ("a.test\nb.test", "Create 2 monitors"), ("a.test", "Create monitor"):
        paste(browser, text)
        create(browser, button)
        equal(implied(), {(False, False)}, button)


@needs()
def test_edited_list_again(lab: Lab) -> None:
    """A row whose target or name was edited gets a warning, and a column of organizations is not ignored without --org."""
    c = lab.coordinator().start()

    def add(text: str, *options: str) -> tuple[int, str]:
        done = lab.cli(c, "monitor", "add", "--list", "-", *options, input=text)
        return done.returncode, done.stderr

    add("Name,URL\nsame,a.test\nmoved,b.test\nold,c.test\n")
    warnings = [line for line in add("Name,URL\nsame,a.test\nmoved,d.test\nnew,c.test\n")[1].splitlines() if "warning" in line and "not yet" not in line]
    check(len(warnings) == 2 and "'moved' still checks https://b.test/" in warnings[0] and "'old' already checks" in warnings[1], str(warnings))
    rows = "Organization,Name,URL\nacme,portal,e.test\n"
    equal(add(rows.replace("portal", "alone"))[0], 0, "the status while there is only one organization")
    lab.cli(c, "org", "add", "acme")
    status, said = add(rows)
    check(status == 2 and "--org NAME" in said, said)
    equal(add(rows, "--org", "default")[0], 0, "the status with --org")
