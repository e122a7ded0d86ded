# SPDX-License-Identifier: MIT
"""What people are told when the coordinator refuses something: in their language, and in the dashboard at the field that it is about."""
import re
from typing import Any

from kit.api import V1
from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from lab import Coordinator, Lab, Response, check, equal, wait_for
from needs import needs
from peers import Site

JAPANESE = {"Accept-Language": "ja,en;q=0.5"}

# What the forms of the dashboard can send, and where the mistake is: "" for a sentence about all of it.
MONITOR: dict[str, Any] = {"name": "shop", "type": "http", "target": "https://shop.example.com/"}
CHANGES: list[tuple[dict[str, Any], str]] = [
    ({"name": ""}, "name"), ({"name": " "}, "name"), ({"name": "x" * 300}, "name"), ({"name": "shop\u200b"}, "name"), ({"name": "shop\n2"}, "name"),
    ({"name": "twin"}, "name"), ({"organization": "Big Corp"}, "organization"), ({"organization": "acmee"}, "organization"),
    ({"interval": "5"}, "interval"), ({"interval": "1ms"}, "interval"), ({"interval": "soon"}, "interval"),
    ({"expect": {"response_time": {"warning": "10s"}}}, "expect.response_time"), ({"expect": {"response_time": {"warning": "0ms"}}}, "expect.response_time.warning"),
    ({"expect": {"certificate_days": {"warning": 3, "critical": 7}}}, "expect.certificate_days.warning"),
    ({"expect": {"certificate_days": {"warning": 9999}}}, "expect.certificate_days.warning"), ({"expect": {"body_contains": "x" * 2000}}, "expect.body_contains"),
    ({"alert": {"after": "999d"}}, "alert.after")]
TARGETS = [
    ("http", "shop.example.com"), ("http", "https://"), ("http", "https://a b/"), ("http", "https://a/#top"), ("http", "https://me:pass@a/"), ("http", "https://a:0/"),
    ("http", "https://-/"), ("http", "https://" + "a" * 3000), ("tcp", "a.example"), ("tcp", "::1:80"), ("tcp", "[x]:80"), ("tcp", "[::1]80"), ("ping", "a b"),
    ("dns", "a..b"), ("tls", "a:b"), ("program", "-")]
ROUTES: list[tuple[dict[str, Any], str]] = [
    ({"to": []}, "to"), ({"to": ["chap"]}, "to"), ({"labels": {"tier": None}}, "labels.tier"), ({"every": ["day"], "at": "25:00", "for": "1h"}, "at"),
    ({"every": ["day"], "for": "1h"}, "at"), ({"every": ["day"], "at": "18:00"}, "for"), ({"every": ["day"], "at": "18:00", "for": "14"}, "for"),
    ({"every": ["day"], "at": "18:00", "for": "1h", "zone": "Mars"}, "zone"), ({"default": True, "services": ["shop"]}, "default")]
REFUSED: list[tuple[str, str, dict[str, Any], str]] = [
    *[("POST", "/monitors", {**MONITOR, **change}, path) for change, path in CHANGES],
    *[("POST", "/monitors", {"name": "new", "type": kind, "target": target}, "target") for kind, target in TARGETS],
    *[("PUT", "/receivers/default", {"routes": [{"name": "a", "to": ["chat"], **change}]}, f"routes[0].{path}") for change, path in ROUTES],
    ("POST", "/apply", {"monitors": [MONITOR, MONITOR]}, "monitors[1].name"),
    # So many are planned in several turns of the loop, after the handler has returned.
    ("POST", "/apply", {"monitors": [*({**MONITOR, "name": f"m{i}"} for i in range(300)), {**MONITOR, "interval": "5"}]}, "monitors[300].interval"),
    ("POST", "/monitors/twin/pause", {"for": "9999d", "reason": "new cable"}, "for"),
    ("POST", "/monitors/twin/pause", {"for": "1h", "reason": ""}, "reason"),
    ("POST", "/maintenances", {"monitors": ["twin"], "for": "1h", "reason": "x" * 3000}, "reason"),
    ("POST", "/keys", {"name": ""}, "name"), ("POST", "/keys", {"name": "night\u202e"}, "name"), ("POST", "/keys", {"name": "x", "organization": "A B"}, "organization"),
    ("POST", "/keys", {"name": "x", "expires_at": "2001-01-01T00:00:00Z"}, "expires_at"),
    ("POST", "/organizations", {"name": "A B"}, "name"), ("POST", "/organizations", {"name": "acme"}, "name"),
    ("POST", "/organizations", {"name": "b", "time_zone": "Mars"}, "time_zone"),
    ("PUT", "/receivers/default", {"groups": [{"name": "a", "members": ["a"]}]}, "groups[0].members"),
    ("PUT", "/receivers/default", {"revision": 77}, "revision"),
    ("POST", "/alerts/K7F-2QX/ack", {}, ""), ("POST", "/monitors/nobody/check", {}, ""),
]


def english(text: str) -> str:
    """Words of TEXT that are still English; names, values and examples may be."""
    found = re.search(r"\b[A-Za-z]+ [a-z]+ [a-z]+", re.sub(r"'[^']*'|\([^)]*\)", "", text))
    return found[0] if found else ""


def sentences(refused: Response) -> list[str]:
    return [refused.json["detail"], *(error["message"] for error in refused.json.get("errors", []))]


@needs("virtual", check=True)
def test_refusals_japanese(lab: Lab) -> None:
    """Who asks for Japanese gets it for all that the dashboard's forms can send; everybody else reads English as before."""
    coordinator: Coordinator = lab.coordinator().start()
    must, call = coordinator.api.must, coordinator.api.call
    must("POST", f"{V1}/organizations", {"name": "acme"})
    lab.monitor(coordinator, "twin", "http", "https://a.example.com/")
    wrong = []
    for method, path, body, at in REFUSED:
        refused = call(method, V1 + path, body or None, headers=JAPANESE)
        check(400 <= refused.status < 500, f"{method} {path} {body} is accepted: {refused}")
        if at and at not in [error["path"] for error in refused.json["errors"]]:
            wrong.append(f"{path} {str(body)[:90]}: not at {at}: {refused.json['errors']}")
        wrong += [f"{path} {str(body)[:90]}: {text}" for text in sentences(refused) if english(text)]
        check(all(english(text) for text in sentences(call(method, V1 + path, body or None))[:1]), f"the English sentence about {path} {body}")
    equal(wrong, [], "refusals that are not in Japanese")

    viewer = lab.secret(must("POST", f"{V1}/keys", {"name": "reader"})["secret"])
    brief = lab.secret(must("POST", f"{V1}/keys", {"name": "brief", "role": "admin", "expires_at": "2190-01-01T00:00:00Z"})["secret"])
    remote = lab.secret(must("POST", f"{V1}/keys", {"name": "remote", "networks": ["192.0.2.0/24"]})["secret"])
    for who, refused in {
        "a key that would be outlived": call("POST", f"{V1}/keys", {"name": "x", "expires_at": "2191-01-01T00:00:00Z"}, key=brief, headers=JAPANESE),
        "a key of another network": call("GET", f"{V1}/monitors", key=remote, headers=JAPANESE),
        "too large a body": call("POST", f"{V1}/keys", {"name": "x" * 100000}, headers=JAPANESE),
        "a viewer": call("POST", f"{V1}/monitors", MONITOR, key=viewer, headers=JAPANESE),
        "a stranger": call("POST", f"{V1}/session", {"key": "qk_x"}, key=None, headers=JAPANESE),
        "an editor who was late": call("PUT", f"{V1}/monitors/twin", must("GET", f"{V1}/monitors/twin"), headers={**JAPANESE, "If-Match": '"77"'}),
    }.items():
        equal({english(text) for text in sentences(refused)}, {""}, f"English words for {who}, who reads {refused.json['detail']!r}")


def mistakes(browser: Browser) -> dict[str, str]:
    """What stands at the fields that are wrong, by their labels, as a screen reader says it."""
    found = browser.run("""return [...document.querySelectorAll('[aria-invalid=true]')].map((x) => [x.labels?.[0].textContent ?? x.querySelector('legend').textContent,
        x.getAttribute('aria-describedby').split(' ').map((id) => document.getElementById(id)?.innerText ?? '').join(' ')])""")
    return dict(found)


@needs("browser", "slow", seconds=60)
def test_refusals_fields(lab: Lab) -> None:
    """In the forms of the dashboard each mistake stands at its field, which gets the focus; what was typed stays, and the mistake goes when the field changes."""
    coordinator = lab.coordinator().start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    site = Site(lab)
    twin = lab.monitor(coordinator, "twin", "http", site.url)
    foreign = coordinator.api.call("POST", f"{V1}/monitors", {"name": "a", "type": "ping", "target": "192.0.2.1"}, headers=JAPANESE)
    equal([english(text) for text in sentences(foreign)], ["", ""], f"English words about a target that no probe may contact: {foreign.json['detail']}")
    browser = Browser(lab)
    focus = "return document.activeElement.labels?.[0].textContent"
    log_in(lab, coordinator, browser)
    browser.click("nav a[href='/new']")
    browser.type("#what", "https://127.0.0.1:0/\ue007")
    wait_for(lambda: "has no valid port" in mistakes(browser).get("Target", ""), "the mistake in an address", 60)
    fill(browser, "Target", site.url)
    equal(mistakes(browser), {}, "mistakes in an address that has changed")
    press(browser, "Run check")
    browser.wait_text(".trial", "3 of 3", 60)
    fill(browser, "Name", "twin")
    fill(browser, "Response time limit (ms)", "99999")
    press(browser, "Create monitor")
    wait_for(lambda: "Response time limit (ms)" in mistakes(browser), "the mistake in a number", 60)
    wait_for(lambda: browser.run(focus) == "Response time limit (ms)", "the focus in that field")  # it moves after the next frame
    fill(browser, "Response time limit (ms)", "2000")
    press(browser, "Create monitor")
    wait_for(lambda: "another monitor" in mistakes(browser).get("Name", ""), "the mistake in the name", 60)
    wait_for(lambda: browser.run(focus) == "Name", "the focus in that field")
    equal(list(mistakes(browser)), ["Name"], "what is wrong")
    equal(browser.run("return [...document.querySelectorAll('.fields input')].map((x) => x.value).includes('2000')"), True, "what was typed stays")
    browser.messages()  # it has noted each refusal
    look(browser, "refused")

    browser.open(f"http://127.0.0.1:{coordinator.port}/monitors/{twin}?lang=ja")
    browser.wait_text(".summary", "正常", 60)
    browser.click(".monitor-actions a[href$='/edit']")
    browser.wait_text(".fields", "オプションを追加", 60)
    fill(browser, "対象", "https://")
    press(browser, "保存")
    wait_for(lambda: mistakes(browser).get("対象", "").startswith("'https://' にホスト名がありません"), "the mistake in Japanese", 60)
    coordinator.api.must("PUT", f"{V1}/monitors/{twin}", {**coordinator.api.must("GET", f"{V1}/monitors/{twin}"), "memo": "changed"})
    fill(browser, "対象", site.url)
    press(browser, "保存")
    browser.wait_text(".outcome [role=alert]", "他のユーザーによる変更", 60)
