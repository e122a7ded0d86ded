# SPDX-License-Identifier: MIT
"""A server of several customers fails, as its provider and one customer see it."""
import re
from urllib.parse import quote

from kit.api import V1
from kit.browser import Browser, press
from kit.dashboard import log_in, look, look_at_link_page as look_plain
from kit.mail import MailServer, channel
from lab import REGIONS, Lab, check, equal, wait_for
from needs import needs
from peers import Site

CUSTOMERS = {"acme": "ACME Ltd.", "globex": "Globex", "kaede": "かえで商店"}


@needs("browser", "netns", "root", "servers", "slow", seconds=60)
def test_dashboard_cause(lab: Lab) -> None:
    """The server is one entry, which stays open when a customer acknowledges. Each status page gets an incident about its own components."""
    server = MailServer(lab)
    c = lab.coordinator(channels=[channel(lab, server, "starttls", name=language, language=language, digest="0s") for language in ("en", "ja")]).start()
    must = c.api.must

    def bodies() -> list[str]:
        return [part.get_content() for mail in server.mails() for part in mail.walk() if part.get_content_type() == "text/html"]

    lab.trio(c)
    site = Site(lab, rules="location /down { return 503; } location /down/kaede { return 404; }")
    for name, title in CUSTOMERS.items():
        must("PUT", f"{V1}/organizations/{name}", {"title": title})
        for service in ("shop", "blog"):
            shop = lab.monitor(c, service, "http", f"{site.url}down/{name}/{service}", organization=name, service=service)
        must("POST", f"{V1}/objectives", {"name": "uptime", "organization": name, "services": ["shop"], "period": "30d", "target": 99.995})
        must("PUT", f"{V1}/status-pages/{name}", {
            "organization": name, "components": [{"name": f"{name} {service}", "services": [service]} for service in ("shop", "blog", "mail")]})
    key = lab.secret(must("POST", f"{V1}/keys", {"name": "office", "organization": "kaede", "role": "responder"})["secret"])
    wait_for(lambda: sum("cause" in a for a in must("GET", f"{V1}/overview")["alerts"]) == 9, "the alerts of the monitors and the SLOs", 150)

    equal([d["page"] for d in c.api.get(f"{V1}/monitors/{shop}/notice-drafts?cause=true", key=key).json["items"]], ["kaede"], "the customer's drafts")
    equal(c.api.call("POST", f"{V1}/alerts/ack", {"monitors": [shop], "cause": True}, key=key).json["acknowledged"], 2, "what the customer acknowledges")
    browser = Browser(lab)
    for language, words in (("en", "Seen by the customer"), ("ja", "顧客は把握済み")):
        html = wait_for(lambda: next((text for text in bodies() if words in text), None), f"the provider's email in {language}", 60)
        browser.open("data:text/html;charset=utf-8," + quote(html))
        look_plain(browser, f"seen-mail-{language}")
    browser.open(lab.secret(re.findall(r"http[^\"]+/ack/[\w-]+", html)[0]))
    browser.wait_text("button", "Acknowledge")
    look_plain(browser, "seen")

    browser.resize(1440)
    log_in(lab, c, browser)
    browser.wait_text(".problems tbody th", "6 monitors on 127.0.0.1")
    browser.wait_text(".problems", "かえで商店")
    equal(browser.run("return ['tbody tr', '.slo', '.a-members small'].map((x) => document.querySelectorAll(`.problems ${x}`).length)"), [1, 3, 2],
          "the rows, their SLO alerts, and the alerts that the customer has seen")
    for status in (503, 404):
        browser.wait_text(".a-reason", f"status {status}")
    look(browser, "home-cause")
    press(browser, "Tell customers")
    browser.wait_text("dialog", "Affected components")
    look(browser, "tell-cause")
    press(browser, "Publish", "dialog")
    browser.wait_run("the dialog to close", "return !document.querySelector('dialog')")
    for page in c.api.items(f"{V1}/status-pages"):
        name = page["name"]
        equal([notice["components"] for notice in page["notices"]], [[f"{name} shop", f"{name} blog"]], f"the incidents of {name}")
        texts = str([(notice["title"], notice["texts"]) for notice in page["notices"]])
        check(not any(word in texts for word in {"127.0.0.1", *CUSTOMERS} - {name}), f"{name} reads only of itself: {texts}")
    browser.click("[aria-label='Acknowledge 6 monitors on 127.0.0.1']")
    browser.wait_text(".toast", "Alerts acknowledged: 9")


@needs("browser", "slow", seconds=15)
def test_dashboard_cause_regions(lab: Lab) -> None:
    """The entry of a server names regions only if they are those of each of its monitors."""
    c = lab.coordinator().start()
    lab.trio(c)
    site = Site(lab, rules="location /down { return 503; }")
    tokyo, frankfurt, virginia = REGIONS.values()
    browser = Browser(lab)
    log_in(lab, c, browser)
    for name in ("shop", "blog"):
        lab.monitor(c, name, "http", f"{site.url}down/{name}", regions=[tokyo, frankfurt], quorum={"seats": 2})
    browser.wait_text(".problems tbody th", "2 monitors on 127.0.0.1")
    browser.wait_text(".problems", "2 of 2")
    wiki = lab.monitor(c, "wiki", "http", f"{site.url}down/wiki", regions=[frankfurt, virginia], quorum={"seats": 2})
    lab.wait_state(c, wiki, "down")
    browser.wait_text(".problems tbody th", "3 monitors on 127.0.0.1")
    browser.wait_run("the tally to disappear", "return !document.querySelector('.problems').textContent.includes('2 of 2')")
