# SPDX-License-Identifier: MIT
"""Where wake_after comes from, and how the command line and the dashboard say who is informed, who is woken, and when."""
import re
import time
from datetime import datetime

from kit.browser import Browser, fill, open_details, pick
from kit.coordinators import channels, ipc, reload
from kit.dashboard import log_in, look, speak
from kit.ui_notifications import open_settings
from lab import REGIONS, Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Network, Receiver, Site


def fail_job(c: Coordinator) -> str:
    """Adds a monitor whose job fails. Returns the case of its alert."""
    c.api.must("POST", "/api/v1/monitors", {"name": "job", "heartbeat": "1h"})
    address = c.api.must("GET", "/api/v1/monitors/job/heartbeat")["address"]
    equal(c.api.get("/" + address.split("/", 3)[3] + "/fail", key=None).status, 200, "the job's report")
    return str(wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]["case"])


@needs(seconds=5)
def test_wake_after_sources(lab: Lab) -> None:
    """A coordinator without the key waits two minutes."""
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), Receiver(lab, "pager")), wake_after=None).start()
    c.api.must("POST", "/api/v1/monitors", {"name": "job", "heartbeat": "1h"})

    def shown() -> list[str]:
        row = re.search(r"(?m)^ *pager .*", lab.cli(c, "route", "explain", "job").stdout)
        return re.split(r"  +", row[0].strip())[1:3] if row else []

    equal(shown(), ["after 2m, if it is still open", "after 2m"], "without the key")
    for words in (["explain", "job"], ["monitor", "show", "job"]):
        check(re.search(r"notifies +chat\n +pager, wakes after 2m\n", lab.cli(c, *words).stdout), f"the recipients in {words}")
    reload(c, wake_after="0s")
    equal(shown(), ["at once", "at once"], "with a value in coordinator.yml")


@needs(seconds=8)
def test_wake_after_of_an_alert(lab: Lab) -> None:
    """`alert show` and `explain` name the planned and the past wake-ups, and no planned one after an acknowledgement."""
    chat, pager = Receiver(lab, "chat"), Receiver(lab, "pager")
    c = lab.coordinator(channels=channels(chat, pager), wake_after="1h").start()
    case = fail_job(c)

    def shown() -> list[str]:
        pages = [re.findall(r"\b(?:chat|pager): .*?(?= at )", lab.cli(c, *words, case).stdout) for words in (["alert", "show"], ["explain"])]
        equal(pages[0], pages[1], "the recipients in both commands")
        return sorted(pages[0])

    equal(shown(), ["chat: informed", "pager: will be woken"], "at first")
    lab.cli(c, "alert", "ack", case)
    equal(shown(), ["chat: informed"], "after the acknowledgement")
    reload(c, wake_after="0s")
    lab.cli(c, "alert", "reopen", case)
    wait_for(lambda: shown() == ["chat: informed", "pager: woken"], "the page")


def waking(c: Coordinator, monitor: str, query: str = "", **options: str) -> str:
    return str(c.api.must("GET", f"/api/v1/monitors/{monitor}/explain{query}", **options).get("waking", ""))


@needs("virtual")
def test_waking_sentence(lab: Lab) -> None:
    """`explain` says when an outage wakes whom, also before its alert opens, or why nobody. Customers see only their own recipients."""
    chat, pager, site = Receiver(lab, "chat"), Receiver(lab, "pager"), Site(lab)
    c = lab.coordinator(channels=channels(chat, pager), wake_after="10m", receivers={"allow": ["127.0.0.1/32"], "ports": [pager.port]}).start()
    probes = lab.trio(c)
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "acme", "role": "viewer", "organizations": ["acme"]})["secret"])
    shop = lab.monitor(c, "shop", "http", site.url, organization="acme")
    late = lab.monitor(c, "late", "http", site.url, alert={"after": "30m"})
    for monitor in (shop, late):
        lab.wait_all_votes(c, monitor)
    lab.wait_settled(c)
    equal(waking(c, shop), "", "without an outage")

    def says(monitor: str, pattern: str, query: str = "", **options: str) -> None:
        wait_for(lambda: re.fullmatch(pattern, waking(c, monitor, query, **options)), pattern, 30)

    site.down()
    case = wait_for(lambda: c.alerts(kind="down"), "the alert", 60)[0]["case"]
    says(shop, r"This will wake pager in about (10|9|8) minutes if nothing changes\.")
    says(late, r"This will wake pager in about (30|29|28) minutes if nothing changes\.")
    says(shop, r"このまま続くと、約\d+分後にpagerを呼び出します。", "?lang=ja")
    check(re.search(r"waking +This will wake pager", lab.cli(c, "explain", "late").stdout), "the sentence in the command")
    equal(waking(c, shop, "?audience=customer"), "", "a text to pass on")
    says(shop, r"This will wake nobody through your own channels\.", key=key)
    lab.cli(c, "secret", "set", "acme/key", input="b" * 32 + "\n")
    c.api.must("PUT", "/api/v1/receivers/acme", {"channels": [{"name": "duty", "pagerduty": {"secret": "acme/key"}, "events_url": pager.url, "incidents": "per_alert"}]})
    says(shop, r"This will wake acme/duty in about \d+ minutes if nothing changes\.", key=key)
    lab.cli(c, "alert", "ack", case)
    says(shop, r"This will wake nobody, because the alert is acknowledged\.")
    lab.cli(c, "alert", "close", case)
    says(shop, r"This will wake nobody, because the alert was closed manually\.")
    lab.cli(c, "alert", "reopen", case)

    for probe in probes:
        probe.kill()
    began = datetime.fromisoformat(c.api.must("GET", f"/api/v1/alerts/{case}")["started_at"]).timestamp()
    reload(c, wake_after=f"{int(time.time() - began) + 4}s")  # the wait ends after the last check
    page = wait_for(lambda: [text for d in pager.deliveries if "shop" in (text := d.json.get("payload", {}).get("summary", ""))], "the page", 60)[0]
    check(page.endswith(": the connection was refused; no probe could recheck it"), page)
    says(shop, r"A wake-up alert was sent to acme/duty\.", key=key)


@needs("virtual")
def test_waking_sentence_while_queued(lab: Lab) -> None:
    """A page that is still in the outbox has woken nobody."""
    pager, site = Receiver(lab, "pager"), Site(lab)
    pager.answer = 500
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), pager), wake_after="1s").start()
    lab.trio(c)
    shop = lab.monitor(c, "shop", "http", site.url)
    lab.wait_state(c, shop, "up")
    site.down()
    wait_for(lambda: pager.deliveries, "an attempt to page")
    wait_for(lambda: waking(c, shop) == "The page for pager is waiting to be sent.", "the sentence about the queued page")
    equal(waking(c, shop, "?lang=ja"), "pagerへの呼び出しは送信待ちです。", "the Japanese sentence")
    pager.answer = 200
    wait_for(lambda: "waiting" not in (text := waking(c, shop)) and "pager" in text, "the sentence about the page that was sent")


@needs("netns", "virtual")
def test_waking_sentence_in_dispute(lab: Lab) -> None:
    """One failing seat of three wakes nobody. Two wake after four times wake_after, which is known before the down alert opens."""
    c = lab.coordinator(channels=channels(Receiver(lab, "chat"), Receiver(lab, "pager")), wake_after="3m", **ipc(lab, "link")).start()
    network = Network(lab)
    site = Site(lab, address="10.77.0.1")
    lab.regions(c)
    hosts = [network.site(city) for city in REGIONS]
    lab.wait_connected(c, *(lab.probe(c, city, REGIONS[city], prefix=host.prefix).start() for city, host in zip(REGIONS, hosts)))
    shop = lab.monitor(c, "shop", "http", site.url, interval="2s", timeout="2s", quorum={"seats": 3, "dispute": "5m"})
    lab.wait_all_votes(c, shop)
    lab.wait_settled(c)
    for host, pattern in zip(hosts, ("nobody, because not enough probes see the failure", "pager in about 1[12] minutes")):
        host.firewall("ip daddr 10.77.0.1 meta l4proto tcp reject with tcp reset")
        wait_for(lambda: re.search(pattern, waking(c, shop)), pattern, 30)
    equal(c.alerts(kind="down"), [], "down alerts")


@needs("browser", "slow", seconds=20)
def test_dashboard_wake_after(lab: Lab) -> None:
    """The page of an alert says who is woken when, and the form of a route previews its own wake_after."""
    chat, pager = Receiver(lab, "chat"), Receiver(lab, "pager")
    c = lab.coordinator(channels=channels(chat, pager), wake_after="1h", receivers={"allow": ["127.0.0.1/32"], "ports": [pager.port]}).start()
    case = fail_job(c)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.wait_text(".problems", "job", 60)
    browser.click(".problems .case")
    browser.wait_text(".recipients", "Wakes in 5", 60)
    look(browser, "alert-wakes")
    reload(c, wake_after="0s")
    browser.wait_text(".recipients", "Woken (", 60)
    speak(browser, "ja")
    browser.wait_text(".recipients", "呼び出し済み", 60)
    speak(browser, "en")
    browser.click("h1 a")
    browser.wait_text(".waking", "A wake-up alert was sent to pager.", 60)
    look(browser, "monitor-waking")
    c.api.must("POST", f"/api/v1/alerts/{case}/close", {})
    browser.open(f"http://127.0.0.1:{c.port}/alerts/{case}")
    browser.wait_text(".timeline", "Closed by", 60)
    browser.wait_text(".recipients", "Woken (", 60)
    for words in ("Notified: chat", "Woken: pager"):
        browser.wait_text(".timeline", words, 60)
    woke = [d["channel"] for d in c.api.items(f"/api/v1/alerts/{case}/deliveries") if d["woke"]]
    equal(woke, ["pager"], "the notifications that woke")
    look(browser, "alert-woken")

    c.api.must("PUT", "/api/v1/secrets/key", {"value": "b" * 32})
    c.api.must("PUT", "/api/v1/receivers/default", {"channels": [{"name": "duty", "pagerduty": {"secret": "key"}, "events_url": pager.url, "incidents": "per_alert"}]})
    open_settings(browser, "routes")
    pick(browser, "Notify", "duty")
    open_details(browser, "Name and options")
    fill(browser, "Wake people after", "10m")
    browser.wait_text("[aria-labelledby=told]", "duty · wakes after 10 min", 60)
    look(browser, "route-wakes")
