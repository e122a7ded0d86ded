# SPDX-License-Identifier: MIT
"""Logs in to the dashboard, opens its pages, and audits them."""
import os

from kit.api import V1
from kit.browser import Browser
from lab import ROOT, Coordinator, Lab, check, equal

ENTER = "\ue007"
PICTURES = os.path.join(ROOT, "build/dashboard")  # for people who want to see the pages
# Each width has both themes and both languages, and so has each theme both languages.
VIEWS = [(width, *view) for width, views in (
    (390, (("light", "ja"), ("dark", "en"))), (1440, (("light", "en"), ("dark", "ja"))), (1920, (("dark", "en"), ("light", "ja")))) for view in views]
# Screenshots and axe cost much more than the other checks of a view.
AUDITED = VIEWS if os.environ.get("FULL") else [(390, "dark", "en"), (1440, "light", "en")]
RICH = {
    "name": "shop <b>front</b>", "type": "http", "target": "https://127.0.0.1:9/", "external_id": "shop-1", "labels": {"tier": "gold"}, "memo": "a\nb",
    "request": {"method": "POST", "body": "a=1", "headers": {"X-Key": "hunter2-key"}, "auth": {"user": "ann", "password": "hunter2-password"}},
    "expect": {"status": [200, "3xx"], "certificate_days": {}, "json": [{"pointer": "", "exists": True}, {"pointer": "/n", "equals": "1"}]},
    "quorum": {"down": "60%"}, "alert": {"flapping": {"changes": 0}}}
LINK_PICTURES = os.path.join(ROOT, "build/ack")  # for people who want to see the page


def begin_session(lab: Lab, coordinator: Coordinator, proof: dict[str, str], origin: str = "http://127.0.0.1") -> str:
    """The Cookie header of a browser that has logged in with PROOF."""
    answer = coordinator.api.call("POST", f"{V1}/session", proof, key=None, headers={"Origin": origin})
    equal(answer.status, 201, f"the status of a log-in, which says {answer.body!r}")
    cookie, *rules = answer.headers["set-cookie"].split("; ")
    secure = ["Secure"] if origin.startswith("https:") else []
    equal(rules, ["Path=/", "Max-Age=43200", "HttpOnly", "SameSite=Strict", *secure], "the rules of the cookie")
    equal(cookie.startswith("__Host-"), bool(secure), "whether the cookie belongs to this host alone")
    return lab.secret(cookie)


def log_in(lab: Lab, coordinator: Coordinator, browser: Browser) -> None:
    """With the link that `quorate dashboard` prints."""
    said = lab.cli(coordinator, "dashboard")
    equal(said.returncode, 0, f"the exit status of quorate dashboard, which says {said.stderr!r}")
    browser.open(said.stdout.strip())
    browser.wait_run("the log-in", "return Boolean(document.querySelector('header nav'))")  # to leave the page sooner would cancel it


def speak(browser: Browser, language: str) -> None:
    """Changes the language of the page, which has to load its words first."""
    browser.run("document.querySelector(`header button[lang=${arguments[0]}]`)?.click()", language)  # only the other language has a button
    browser.wait_run(f"the page in {language}", "return document.documentElement.lang === arguments[0]", language)


def look(browser: Browser, name: str) -> None:
    """Everything that holds for each page, on a phone and up to a wide screen, in both themes and languages: no fault, no error, nothing beside the
    screen."""
    os.makedirs(PICTURES, exist_ok=True)
    language = browser.run("return document.documentElement.lang")
    place_bars = "for (const bar of document.querySelectorAll('form > .outcome')) bar.style.position = arguments[0]"
    browser.run(place_bars, "static")  # the bar of an editor would hide the fields at the window's lower edge
    for width, theme, words in VIEWS:
        browser.resize(width)
        speak(browser, words)
        browser.run("scrollTo(0, 0)")
        browser.run("document.documentElement.dataset.theme = arguments[0]", theme)
        if (width, theme, words) in AUDITED:
            browser.picture(os.path.join(PICTURES, f"{name}-{width}-{theme}-{words}.png"))
            equal(browser.faults(), [], f"what axe finds: {name}, {width} px, {theme}, {words}")
        wide = browser.run("return document.documentElement.scrollWidth")
        check(wide <= width, f"{name} in {words} is {wide} px wide in a window of {width}")
        overflowing = browser.run("return [...document.querySelectorAll('.badge')].filter((x) => x.scrollWidth > x.clientWidth).map((x) => x.textContent)")
        equal(overflowing, [], f"texts that overflow their badge: {name}, {width} px")
    browser.run(place_bars, "")
    speak(browser, language)
    browser.resize(1440)
    equal(browser.messages(), [], f"what the browser complains about: {name}")


def start(lab):
    coordinator = lab.coordinator().start()
    browser = Browser(lab, latency_ms=20)
    log_in(lab, coordinator, browser)
    return coordinator, browser


def definition(coordinator, monitor):
    return {k: v for k, v in coordinator.api.must("GET", f"{V1}/monitors/{monitor}").items() if k not in ("state", "since")}


def visit(browser: Browser, path: str) -> None:
    """Shows the page at PATH without loading the dashboard again."""
    browser.run("history.pushState(null, '', arguments[0]); dispatchEvent(new PopStateEvent('popstate'))", path)


def look_at_link_page(browser: Browser, name: str) -> None:
    """The page on a wide screen and on a phone, light and dark: no fault, nothing beside the screen."""
    os.makedirs(LINK_PICTURES, exist_ok=True)
    for width, theme in ((1440, "light"), (390, "light"), (390, "dark")):
        browser.resize(width, 800)
        media = {"features": [{"name": "prefers-color-scheme", "value": theme}]}
        browser.call("POST", f"{browser.session}/goog/cdp/execute", {"cmd": "Emulation.setEmulatedMedia", "params": media})
        browser.picture(os.path.join(LINK_PICTURES, f"{name}-{width}-{theme}.png"))
        equal(browser.faults(), [], f"what axe finds: {name}, {width} px, {theme}")
    wide = browser.run("return document.documentElement.scrollWidth")
    check(wide <= 390, f"{name} is {wide} px wide on a phone")
