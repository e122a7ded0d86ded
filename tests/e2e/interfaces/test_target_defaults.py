# SPDX-License-Identifier: MIT
"""The defaults that depend on a monitor's target: when it is created, edited and upgraded. There are no probes, so nothing is contacted."""
import shlex
from typing import Any

from kit.api import MONITORS
from kit.browser import Browser, press
from kit.dashboard import log_in
from kit.old_state import OldState
from kit.released import NOW, Released
from kit.ui_editor import edit_monitor, save
from lab import Coordinator, Lab, check, equal, write
from needs import needs

DAYS = {"warning": 30, "critical": 7}
GREETING, OWN = [{"expect_regex": "^220"}], [{"expect": "ESMTP"}]
VISITOR, PLAIN, STAYS = "follow allow_downgrade compression", "follow allow_downgrade", "compression"
SITE = "https://a.test/"
# The least input, and its value in 0.10.0 and now.
LEAST: list[tuple[dict[str, Any], object, object]] = [
    ({"registration": "example.jp"}, DAYS, {}),
    ({"registration": "WWW.Example.CO.JP."}, DAYS, {}),
    ({"registration": "jp.example.com"}, DAYS, DAYS),
    ({"registration": "example.jp", "expect": {"registration_days": {"critical": 3}}}, {"critical": 3}, {"critical": 3}),
    *(({"tcp": target}, [], GREETING) for target in ("a.test:21", "a.test:25", "[2001:db8::1]:587")),
    ({"tcp": "a.test:465"}, [], []),
    ({"tls": "a.test:25"}, [], []),
    ({"tcp": "a.test:25", "request": {"dialogue": []}}, [], []),
    ({"tcp": "a.test:25", "request": {"dialogue": OWN}}, OWN, OWN),
    ({"tcp": "a.test:25", "request": {"tls": True}}, [], []),
    ({"tcp": "a.test:25", "request": {"starttls": "smtp"}}, [], []),
    ({"tcp": "a.test:25", "expect": {"port": "closed"}}, [], []),
    *(({"http": SITE, **options}, was, now) for options, was, now in (
        ({}, "", VISITOR),
        ({"expect": {"status": [200, 304]}}, "", VISITOR),
        ({"expect": {"follow": True}}, "follow", VISITOR),
        ({"expect": {"follow": False}}, "", STAYS),
        ({"expect": {"status": 301}}, "", STAYS),
        ({"expect": {"status": "3xx"}}, "", STAYS),
        ({"expect": {"status": ["2xx", "3xx"]}}, "", VISITOR),
        ({"expect": {"status": [200, 301, 302]}}, "", VISITOR),
        ({"expect": {"headers": [{"name": "location", "equals": "/en/"}]}}, "", ""),
        ({"expect": {"headers": [{"name": "Location", "absent": True}]}}, "", PLAIN),
        ({"expect": {"allow_downgrade": False}}, "", "follow compression"),
        ({"request": {"compression": False}}, "", PLAIN),
        ({"request": {"headers": {"Range": "bytes=9-"}}}, "", PLAIN),
        ({"request": {"headers": {"accept-encoding": "br"}}}, "", PLAIN))),
]
# The options of `monitor add` and `monitor set`, the value afterwards, and whether the command says that it was derived again.
EDITS: list[tuple[str, str, object, bool]] = [
    ("--registration example.com", "--registration example.jp", {}, True),
    ("--registration example.jp", "--registration example.com", DAYS, True),
    ("--registration example.jp", "--registration example.co.jp", {}, False),
    ("--registration example.com --registration-days-critical 3", "--registration example.jp", {"critical": 3}, False),
    ("--registration example.com", "--registration example.jp --registration-days-warning 60", {**DAYS, "warning": 60}, False),
    ("--registration example.jp --registration-days-warning 30 --registration-days-critical 7", "--unset expect.registration_days", {}, False),
    ("--tcp a.test:22", "--tcp a.test:25", GREETING, True),
    ("--tcp a.test:25", "--tcp a.test:22", [], True),
    ("--tcp a.test:25", "--tcp b.test:587", GREETING, False),
    ("--tcp a.test:25", "--starttls smtp", [], True),
    ("--tcp a.test:25", "--closed", [], True),
    ("--tcp a.test:25 --closed", "--unset expect.port", GREETING, True),
    ("--tcp a.test:25", "--tls a.test:465", [], False),
    ("--tcp a.test:25", "--dialogue []", [], True),
    ("--tcp a.test:22", "--tcp a.test:25 --dialogue []", [], False),
    ("--tcp a.test:25 --dialogue []", "--tcp a.test:587", [], False),
    ("--tcp a.test:25 --dialogue []", "--unset request.dialogue", GREETING, True),
    ("--tcp a.test:25 --dialogue 'expect: ESMTP'", "--tcp a.test:2525", OWN, False),
    *((f"--http {SITE} {add}", change, expected, says) for add, change, expected, says in (
        ("", "--memo x", VISITOR, False),
        ("", "--status 301", STAYS, True),
        ("--no-cookies", "--status 301", STAYS, True),
        ("--status 301", "--status 200", VISITOR, True),
        ("--follow", "--status 200-399", VISITOR, False),
        ("--status 301", "--status 200-399", VISITOR, True),
        ("--status 200-399 --no-follow", "--memo x", STAYS, False),
        ("--compression", "--expect-header Content-Encoding:gzip --expect-header ETag:a", VISITOR, False),
        ("--compression", "--expect-header Server:nginx", VISITOR, False),
        ("", "--expect-header Content-Length:9", PLAIN, True),
        ("", "--expect-header Location:/en/", STAYS, True),
        ("", "--header Accept-Encoding:br", PLAIN, True),
        ("", "--no-compression", PLAIN, False),
        ("--follow=3", "--status 200,301", VISITOR, False),
        ("--no-follow --no-compression", "--memo x", "", False),
        ("--no-follow --no-compression", "--unset expect.follow", PLAIN, True),
        ("--no-allow-downgrade", "--memo x", "follow compression", False),
        ("", "--tcp a.test:22", [], False),
        ("--no-follow --no-compression", "--tcp a.test:22", [], False))),
]


def value(c: Coordinator, name: str) -> object:
    m = c.api.must("GET", f"{MONITORS}/{name}")
    if m["type"] == "http":
        whole = c.api.must("GET", f"{MONITORS}/{name}?effective=true")
        return " ".join(option for option in VISITOR.split() if (whole["expect"] | whole["request"]).get(option))
    return m["expect"]["registration_days"] if m["type"] == "registration" else m.get("request", {}).get("dialogue") or []


def least(prefix: str) -> list[dict[str, Any]]:
    return [{"name": f"{prefix}{i}", **monitor} for i, (monitor, _, _) in enumerate(LEAST)]


def values(c: Coordinator, prefix: str) -> list[object]:
    return [value(c, monitor["name"]) for monitor in least(prefix)]


def revisions(c: Coordinator) -> dict[str, int]:
    return {m["name"]: m["revision"] for m in c.api.items(MONITORS)}


@needs(check=True)
def test_target_defaults(lab: Lab) -> None:
    """A new monitor gets the default unless its organization has another, and an edit of the target derives it again."""
    c = lab.coordinator().start()
    c.api.must("POST", "/api/v1/apply", {"monitors": least("new")})
    equal(values(c, "new"), [now for _, _, now in LEAST], "the defaults")
    for i, (add, change, expected, says) in enumerate(EDITS):
        for verb, options in ("add", add), ("set", change):
            done = lab.cli(c, "monitor", verb, f"edit{i}", *shlex.split(options))
            check(done.returncode == 0, f"{options}: {done.stderr}")
        equal((value(c, f"edit{i}"), "its default depends on" in done.stderr), (expected, says), f"{add}, then {change}")
    for follow, warns in ({"follow": False}, False), ({}, True), ({}, False):
        applied = c.api.must("POST", "/api/v1/apply", {"monitors": [{"name": "range", "http": SITE, "expect": {"status": "200-399", **follow}}]})
        equal("now follows redirects" in str(applied), warns, "apply names a monitor that begins to follow")
    c.api.must("POST", "/api/v1/organizations", {"name": "acme", "defaults": {"expect": {"registration_days": {"warning": 9}}, "request": {"dialogue": []}}})
    for name, monitor, expected in [("own-days", {"registration": "example.jp"}, {"warning": 9}), ("no-greeting", {"tcp": "a.test:25"}, [])]:
        c.api.must("POST", MONITORS, {"name": name, "organization": "acme", **monitor})
        equal(value(c, name), expected, f"{monitor} with the organization's defaults")


@needs(check=True)
def test_greeting_timeout(lab: Lab) -> None:
    """The default greeting gets 30 s or the interval. An edit derives that again, and keeps a stated timeout."""
    c = lab.coordinator().start()
    for i, (add, change, timeouts) in enumerate([
            ("a.test:25", "--interval 20s", "30s 20s"), ("a.test:25 --interval 5s", "--interval 1m", "5s 30s"),
            ("a.test:25", "--dialogue []", "30s 10s"), ("a.test:25", "--tcp a.test:22", "30s 10s"), ("a.test:22", "--tcp a.test:587", "10s 30s"),
            ("a.test:25 --timeout 10s", "--memo x", "10s 10s"), ("a.test:25 --timeout 10s", "--unset timeout", "10s 30s")]):
        found = []
        for words in f"add m{i} --tcp {add}", f"set m{i} {change}":
            done = lab.cli(c, "monitor", *words.split())
            equal(done.returncode, 0, done.stderr)
            found.append(c.api.must("GET", f"{MONITORS}/m{i}?effective=true")["timeout"])
        equal(found, timeouts.split(), f"{add}, then {change}")


@needs()
def test_target_defaults_by_every_way(lab: Lab) -> None:
    """The least input stores the same monitor by the API, a file, an option, an operand and a list."""
    c = lab.coordinator().start()

    def take() -> dict[str, Any]:
        stored = c.api.must("GET", f"{MONITORS}/m?effective=true")
        c.api.must("DELETE", f"{MONITORS}/m")
        return {key: stored[key] for key in stored.keys() - {"id", "revision", "since", "source"}}

    for kind, target, typed in (("http", SITE, "a.test"), ("http", SITE, SITE), ("http", "http://a.test/", "http://a.test/"),
                                ("tcp", "a.test:25", "a.test:25"), ("ping", "192.0.2.1", "192.0.2.1")):
        c.api.must("POST", MONITORS, {"name": "m", kind: target})
        expected = take()
        for words, text in (("apply --no-wait -f -", f"monitors: [{{name: m, {kind}: '{target}'}}]"), (f"monitor add m --{kind} {typed}", ""),
                            (f"monitor add m {typed}", ""), ("monitor add --list -", f"Name,Target\nm,{typed}\n")):
            done = lab.cli(c, "-o", "json", *words.split(), input=text)
            equal(done.returncode, 0, f"{words}: {done.stderr}")
            equal(take(), expected, f"{typed} by {words}")

    for words, kind, target, note in (("a.test:443", "http", SITE, "tcp://a.test:443"), ("a.test:80 --closed", "tcp", "a.test:80", ""),
                                      ("--tcp https://a.test/x", "tcp", "a.test:443", "as a.test:443"), ("--redirect a.test", "redirect", SITE, "")):
        done = lab.cli(c, "monitor", "add", "m", *words.split())
        stored = take()
        equal((stored["type"], stored["target"], note in done.stderr), (kind, target, True), words)


@needs("released")
def test_target_defaults_upgrade(lab: Lab) -> None:
    """Monitors of 0.10.0 survive every way of writing back what was read, and new ones survive a rollback."""
    old, sample = Released(), OldState(lab, "targets-0.10.0")
    c = lab.coordinator(**sample.conf).start(60)
    before = sample.facts["revisions"]

    def stored() -> dict[str, object]:
        return {name: value(c, name) for name in before}

    for name in before:
        c.api.must("PUT", f"{MONITORS}/{name}", c.api.must("GET", f"{MONITORS}/{name}"))
    for programs in old, NOW:
        exported = write(lab.file("export.yml"), programs.quorate(lab, c, "export").stdout)
        for argv in [("apply", "-f", exported, "--no-wait"), *(("monitor", "set", name, "--memo", programs.folder) for name in before)]:
            done = programs.quorate(lab, c, *argv)
            check(done.returncode == 0, f"{argv}: {done.stderr}")
    equal((stored(), revisions(c)), (sample.facts["values"], before), "the stored monitors")
    for name in before:  # this states the thresholds of certificates, which is a new revision
        c.api.must("PUT", f"{MONITORS}/{name}", c.api.must("GET", f"{MONITORS}/{name}?effective=true"))
    c.api.must("POST", "/api/v1/apply", {"monitors": least("new")})
    c.stop()
    old.run(c).start()
    equal((stored(), values(c, "new")), (sample.facts["values"], [row[-1] for row in LEAST]), "the values after a rollback")


@needs("released")
def test_target_defaults_older_coordinator(lab: Lab) -> None:
    """The command line creates and changes monitors at a coordinator of the previous release."""
    c = Released().run(lab.coordinator()).start()
    c.api.must("POST", MONITORS, {"name": "old", "http": SITE})
    file = write(lab.file("shop.yml"), f"monitors: [{{name: shop, http: '{SITE}'}}]")
    for words in "monitor add a.test", f"apply -f {file}", "monitor list", "monitor pause old", "maintenance start old --for 1h":
        done = NOW.quorate(lab, c, *words.split())
        equal(done.returncode, 0, f"{words}: {done.stderr}")
    equal(sorted(revisions(c)), ["a.test", "old", "shop"], "the monitors")


@needs("browser", seconds=15)
def test_target_defaults_editor(lab: Lab) -> None:
    """The dashboard keeps a value that differs from the default, and derives a default again."""
    c = lab.coordinator().start()
    browser = Browser(lab)
    log_in(lab, c, browser)
    rows: list[tuple[dict[str, Any], dict[str, str], object]] = [
        ({"registration": "example.jp", "expect": {"registration_days": DAYS}}, {"Memo": "a"}, DAYS),
        ({"registration": "example.com"}, {"Target": "example.jp"}, {}),
        ({"registration": "example.jp"}, {"Target": "example.com"}, DAYS),
        ({"tcp": "a.test:25", "request": {"dialogue": []}}, {"Memo": "a"}, []),
        ({"http": SITE, "expect": {"follow": False}, "request": {"compression": False}}, {"Memo": "a"}, ""),
        ({"http": SITE}, {"Memo": "a"}, VISITOR),
        ({"tcp": "a.test:25"}, {"Target": "a.test:22"}, []),
        ({"tcp": "a.test:22"}, {"Target": "a.test:25"}, GREETING),
    ]
    for i, (monitor, fields, expected) in enumerate(rows):
        edit_monitor(browser, c.api.must("POST", MONITORS, {"name": f"m{i}", **monitor})["id"], fields)
        equal(value(c, f"m{i}"), expected, f"{monitor} after {fields}")
    press(browser, "Remove step 1")
    save(browser)
    equal(value(c, f"m{len(rows) - 1}"), [], "the dialogue without its last step")


@needs("released")
def test_certificates_behind_redirects(lab: Lab) -> None:
    """A target that may lead to https gets the default thresholds. So does a stored one, unless it has stated others."""
    url, c = "http://a.test/", lab.coordinator(**OldState(lab, "certificates-0.10.0").conf)  # it has these monitors, as old-NAME
    monitors = {"follows": {"http": url, "expect": {"follow": True}}, "redirect": {"redirect": url},
                "journey": {"journey": url, "steps": [{"name": "home"}]}, "stays": {"http": url, "expect": {"follow": False}}}

    def add(prefix: str) -> None:
        c.api.must("POST", "/api/v1/apply", {"monitors": [{"name": prefix + name, **monitor} for name, monitor in monitors.items()]})

    def days(prefix: str) -> list[object]:
        found = [c.api.must("GET", f"{MONITORS}/{prefix}{name}?effective=true")["expect"]["certificate_days"] for name in monitors]
        return [{level: one[level] for level in ("warning", "critical") if one.get(level)} for one in found]

    def state(name: str, thresholds: dict[str, int]) -> None:
        expect = {"certificate_days": thresholds, **({"follow": True} if name == "follows" else {})}
        c.api.must("PUT", f"{MONITORS}/old-{name}", {"name": f"old-{name}", **monitors[name], "expect": expect})

    usual = {"warning": 21, "critical": 7}
    Released().run(c).start(60)
    state("follows", {"warning": 21})  # the migration of 0.11.0, after any edit
    state("journey", {"warning": 30})
    c.stop()
    NOW.run(c).start()
    add("new-")
    equal(days("new-"), [usual] * 3 + [{}], "new monitors")
    equal(days("old-"), [usual, usual, {"warning": 30}, {}], "stored monitors")
    check("certificate_days" not in c.api.must("GET", f"{MONITORS}/old-follows").get("expect", {}), "the thresholds follow the lifetime")
    state("redirect", {})
    state("journey", {"warning": 21})
    c.api.must("PUT", f"{MONITORS}/old-follows", c.api.must("GET", f"{MONITORS}/old-follows"))
    c.stop()
    c.start()
    equal(days("old-"), [usual, {}, {"warning": 21}, {}], "after edits and a restart")
