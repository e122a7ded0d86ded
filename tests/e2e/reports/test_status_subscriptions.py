# SPDX-License-Identifier: MIT
"""Subscriptions to status pages by email, through a real Postfix."""
import base64
import datetime
import json
import re
import threading
import time
from subprocess import CompletedProcess
from types import SimpleNamespace
from typing import Any
from urllib.parse import urlparse

from kit.api import V1
from kit.browser import Browser, confirm, fill, press
from kit.clocks import noon_of
from kit.commands import said
from kit.dashboard import log_in, look
from kit.mail import MailServer, channel, mails_to, post, subscribe, text
from kit.showcase import Server, Smtp
from kit.status_pages import GIF, cli, page, set_up, visit
from kit.ui_editor import visit as visit_page
from lab import Coordinator, Lab, check, equal, read, wait_for
from needs import needs

SHOP = ("--component", "Shop=service:shop", "--email-channel", "mail-starttls")


def subscribers(c: Coordinator, name: str = "acme") -> list[str]:
    return [s["address"] for s in c.api.must("GET", f"{V1}/status-pages/{name}/subscribers")["items"]]


def start_with_sender(lab: Lab, subscribers_a_day: int) -> tuple[Coordinator, dict[str, Any], list[Any]]:
    """A coordinator at noon of 15 January 2027, a sender for it, and the list of the mails that its server gets."""
    mails: list[Any] = []
    smtp: Any = Server(("127.0.0.1", 0), Smtp)
    smtp.showcase = SimpleNamespace(mails=mails)
    threading.Thread(target=smtp.serve_forever, daemon=True).start()
    lab.closers.append(smtp.shutdown)
    port = smtp.server_address[1]
    c = lab.coordinator(prefix=noon_of(lab, datetime.date(2027, 1, 15)).prefix, receivers={"allow": ["127.0.0.0/8"], "ports": [port]}).start()
    return c, {"name": "email", "server": f"127.0.0.1:{port}", "tls": "none", "from": "status@example.test", "subscribers_a_day": subscribers_a_day}, mails


def subscribe_three(c: Coordinator, sender: dict[str, Any], mails: list[Any]) -> None:
    c.api.must("PUT", f"{V1}/receivers/default", {"senders": [sender]})
    c.api.must("PUT", f"{V1}/status-pages/a", {"components": [{"name": "Shop", "services": ["shop"]}], "email_channel": "sender:email", "time_zone": "UTC"})
    for n, name in enumerate(("anna", "bert", "carl"), 1):
        post(c, "/s/a/subscribe", email=f"{name}@example.test")
        wait_for(lambda n=n: len(mails) == n and c.status()["outbox"]["pending"] == 0, "the confirmation")
        link = check(re.search(r"/subscription/\w+", text(mails[-1])), "a link in the mail")[0]
        for tap in ("first", "second"):
            shown = post(c, f"{link}/confirm").body
            check(b"You are subscribed" in shown and b"<button" not in shown, f"no button is under the finger after the {tap} tap")


@needs("netns", "root", "servers", "slow", seconds=60)
def test_status_subscription(lab: Lab) -> None:
    """From the form to the unsubscription: outages, notices and their end arrive once, also across a restart, and only after a confirmation."""
    server = MailServer(lab)
    c, site = set_up(lab, channels=[channel(lab, server, "starttls", kinds=["coordinator"])], url="https://monitor.example.test")
    cli(lab, c, "add", "acme", "--org", "acme", *SHOP)
    check('action="https://monitor.example.test/s/acme/subscribe"' in page(c, "acme"), "the form")
    cli(lab, c, "notice", "acme", "Earlier", "Nobody was subscribed.", "--end")
    first = post(c, "/s/acme/subscribe", email="eve@example.test")
    link = check(re.search(r"/subscription/\w+", text(mails_to(server, "eve@example.test", 1)[0])), "a link in the mail")[0]
    check(b"Confirm your subscription" in visit(c, link).body, "the page of the link")
    anna = subscribe(c, server, "anna@example.test")
    subscribe(c, server, "bert@example.test")
    equal(post(c, "/s/acme/subscribe", email="anna@example.test").body, first.body, "the response for a subscribed address")
    check(b"Unsubscribe" in visit(c, anna).body, "the page of a subscriber")
    equal(subscribers(c), ["anna@example.test", "bert@example.test"], "the subscribers, whom no GET has changed")

    site.down()
    down = mails_to(server, "anna@example.test", 2)[1]
    unsubscribe = down["List-Unsubscribe"].strip()  # the parser keeps the blank of a folded line
    equal((down["Subject"], down["From"].addresses[0].display_name, unsubscribe, down["List-Unsubscribe-Post"]),
          ("[ACME <Ltd.>] Outage: Shop", "ACME <Ltd.>", f"<https://monitor.example.test{anna}>", "List-Unsubscribe=One-Click"), "the headers")
    check("front-7" not in text(down) and "Earlier" not in text(down) and "JST" in text(down), f"the text: {text(down)}")
    mails_to(server, "bert@example.test", 2)
    wait_for(lambda: c.status()["outbox"]["pending"] == 0, "an empty outbox")
    c.stop()
    c.start()
    cli(lab, c, "notice", "acme", "Orders fail", "Line 1\nLine 2")
    check("Line 1\nLine 2" in text(mails_to(server, "anna@example.test", 3)[2]).replace("\r", ""), "the notice")
    site.up()
    mails_to(server, "bert@example.test", 4)
    mails_to(server, "anna@example.test", 4)

    one_click = c.api.call("POST", urlparse(unsubscribe[1:-1]).path, key=None, headers={"Content-Type": "multipart/form-data; boundary=b"},
                           raw=b'--b\r\nContent-Disposition: form-data; name="List-Unsubscribe"\r\n\r\nOne-Click\r\n--b--\r\n')
    equal((one_click.status, subscribers(c)), (200, ["bert@example.test"]), "the unsubscription")
    c.api.must("PUT", f"{V1}/organizations/acme", {"title": "さくら", "language": "ja"})
    cli(lab, c, "edit-notice", "acme", "Orders fail", "--text", "An edit is not mailed.")
    cli(lab, c, "notice", "acme", "Orders fail", "**直りました**。<b>", "--end", "--format", "markdown")
    html = mails_to(server, "bert@example.test", 5)[4].get_body(("html",)).get_content()
    check(all(part in html for part in ("<strong>直りました</strong>。&lt;b&gt;", '<a href="https://monitor.example.test/s/acme/incident-',
                                        '.html">全文を読む</a>', '<a href="https://monitor.example.test/subscription/')) and "An edit" not in html, f"the HTML part: {html}")
    equal([m["Subject"].split("] ")[1] for m in mails_to(server, "bert@example.test", 5)],
          ["Confirm your subscription", "Outage: Shop", "Orders fail", "Resolved: outage affecting Shop", "解決済み：Orders fail"], "all mails to a subscriber")
    equal([len(mails_to(server, f"{name}@example.test", 1)) for name in ("anna", "eve")], [4, 1], "mails after unsubscribing, and without confirming")
    tomorrow = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 86400))
    said(lab, c, "maintenance", "add", "--org", "acme", "--from", tomorrow, "--for", "2h", "--announce", "The shop moves.")
    planned = mails_to(server, "bert@example.test", 6)[5]
    check("メンテナンス" in planned["Subject"] and "The shop moves." in text(planned), f"the announced maintenance: {planned}")

    secret = urlparse(cli(lab, c, "set", "acme", "--private")).path.split("/")[2]
    cli(lab, c, "notice", "acme", "Internal", "Not for the public.")
    wait_for(lambda: "subscribers=0" in c.text(), "the announcement to nobody")
    shown = visit(c, urlparse(planned["List-Unsubscribe"].strip()[1:-1]).path).body
    check(b"<button>" in shown and secret.encode() not in shown, "the page of a subscription lacks the private address")
    cli(lab, c, "set", "acme", "--public")
    equal(subscribers(c), ["bert@example.test"], "the subscribers after the page was private")

    person = f"{V1}/people/Bert@example.test"
    equal(c.api.must("GET", person)["registered"], [{"what": "subscriber of the status page", "name": "acme"}], "what is stored about a person")
    c.api.must("DELETE", person)
    cli(lab, c, "remove", "acme", "--force")
    c.kill()
    c.start()
    equal([c.api.must("GET", f"{V1}/people/{name}@example.test")["registered"] for name in ("bert", "eve")], [[], []], "what is left")
    check("bert@" not in c.text(), "the log has no address")


@needs("netns", "root", "servers", seconds=30)
def test_status_subscription_limits(lab: Lab) -> None:
    """Limits by mailbox and by client; refused addresses do not make the channel fail; a customer cannot use the operator's channel."""
    server = MailServer(lab)
    server.refuse({"gone@example.test": "550 no such user", "later@example.test": "450 try again"})
    c = lab.coordinator(channels=[channel(lab, server, "starttls", kinds=["coordinator"])]).start()
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "customer", "role": "editor", "organization": "acme"})["secret"])
    body = {"name": "own", "components": [{"name": "Shop", "services": ["shop"]}], "email_channel": "mail-starttls"}
    check(b"no email channel" in c.api.call("POST", f"{V1}/status-pages", body, key=key).body, "the operator's channel for a customer")
    for name in "abcd":
        cli(lab, c, "add", name, *SHOP)
    private = urlparse(cli(lab, c, "add", "hidden", "--private", *SHOP)).path
    for address in ("", "anna", "root@localhost", "a@example.test\r\nBcc: b@example.test", "a%b@example.test", "a@example.test,b@example.test"):
        equal(post(c, "/s/a/subscribe", email=address).status, 422, f"the status for {address!r}")
    for name, local in (("a", "eve"), ("a", "eve+1"), ("b", "Eve"), ("c", "e.ve"), ("d", "eve+2"), ("a", "gone"), ("a", "later")):
        equal(post(c, f"/s/{name}/subscribe", email=f"{local}@example.test").status, 200, f"the status for {local}")
    subscribe(c, server, "anna@example.test", private)
    wait_for(lambda: c.status()["outbox"]["pending"] == 1 and len(server.mails()) >= 4, "the end of all mails but the deferred one")
    equal(sorted(m["To"].split("@")[0] for m in server.mails()), ["Eve", "anna", "e.ve", "eve"], "three mails for one mailbox")
    check("450" in read(f"{server.folder}/log") and "notify.failing" not in c.text() and c.status()["outbox"]["dead"] == 0, "the channel works")
    equal([post(c, "/s/a/subscribe", email="eve@example.test").status for _ in range(3)], [200, 200, 429], "requests 9 to 11 of a client")
    check("anna@example.test" in cli(lab, c, "subscribers", "hidden"), "the list of subscribers")
    cli(lab, c, "set", "hidden", "--new-address")
    equal(subscribers(c, "hidden"), [], "the subscribers after the private address was replaced")


@needs("netns", seconds=10)
def test_status_subscription_sender(lab: Lab) -> None:
    """Pages share their own organization's mail server and its daily limit, which stops no alert. The emails have the page's brand."""
    c, sender, mails = start_with_sender(lab, 1)
    receivers = f"{V1}/receivers/default"
    c.api.must("PUT", receivers, {"senders": [sender], "people": [{"name": "ken", "email": "ken@example.test"}]})
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    body = {"components": [{"name": "Shop", "services": ["shop"]}], "email_channel": "sender:email", "color": "#0b5fff",
            "logo": f"data:image/gif;base64,{GIF}"}
    for name in ("sender:email", "default/sender:email"):
        equal(c.api.call("PUT", f"{V1}/status-pages/other", {**body, "organization": "acme", "email_channel": name}).status, 422, f"{name} for acme")
    for name in "ab":
        c.api.must("PUT", f"{V1}/status-pages/{name}", body)
    equal(c.api.call("PUT", receivers, {"senders": [], "people": []}).status, 422, "the removal of a sender that pages use")
    equal(post(c, "/s/a/subscribe", email="anna@example.test").status, 200, "the form")
    wait_for(lambda: mails and c.status()["outbox"]["pending"] == 0, "the confirmation")
    html, logo = mails[0].get_body(("related",)).iter_parts()
    check("#0b5fff" in html.get_content() and f"cid:{logo['Content-ID'].strip('<>')}" in html.get_content(), "the brand")
    equal(logo.get_content(), base64.b64decode(GIF), "the logo")
    equal(list(mails[0]["Message-ID"].defects), [], "the defects of the Message-ID")
    equal(post(c, "/s/b/subscribe", email="bert@example.test").status, 429, "the form of another page, when the limit is reached")
    c.api.must("POST", f"{V1}/channels/default%2Fken.email/test")
    wait_for(lambda: [m["To"] for m in mails] == ["anna@example.test", "ken@example.test"], "the email to a person")
    check("sender:" not in str(c.api.must("GET", f"{V1}/channels")), "the sender is not listed as a channel")


@needs("browser", seconds=15)
def test_status_mails_wait(lab: Lab) -> None:
    """The form, the dashboard and the status say who has to wait for the daily limit, and until when. A private page says who gets nothing."""
    c, sender, mails = start_with_sender(lab, 4)
    subscribe_three(c, sender, mails)
    refused = post(c, "/s/a/subscribe", email="dora@example.test")
    check(b"Try again after 16 January 2027 at 13:00 UTC" in refused.body and b'/s/a/feed.atom">' in refused.body, f"the form: {refused.body!r}")
    check(refused.status == 429 and 24 * 3600 < int(refused.headers["retry-after"]) <= 25 * 3600 + 1, "Retry-After")

    browser = Browser(lab)
    browser.debug("Emulation.setTimezoneOverride", timezoneId="UTC")
    log_in(lab, c, browser)
    visit_page(browser, "/settings/status-pages?page=a")
    press(browser, "Report an incident")
    browser.wait_text("dialog", "will delay this email for 2 subscribers. The wait ends at 16 Jan 2027, 13:00")
    check("get this by email" not in browser.text("dialog"), "the dialog promises nothing")
    fill(browser, "Title", "Orders fail")
    fill(browser, "Message", "We are on it.")
    look(browser, "mails-would-wait")
    press(browser, "Publish", "dialog")
    browser.wait_text("main", "2 emails wait for a sending limit. The wait ends at 16 Jan 2027, 13:00", 60)
    equal(c.status()["waiting_mails"], [{"page": "a", "mails": 2, "until": "2027-01-16T13:00:00.000Z"}], "the status")
    check("status page a: 2 emails wait for a sending limit, until 2027-01-16" in " ".join(lab.cli(c, "status").stdout.split()), "quorate status")
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "customer", "role": "viewer", "organization": "acme"})["secret"])
    check("waiting_mails" not in c.api.call("GET", f"{V1}/status", key=key).json, "another organization learns nothing")
    cli(lab, c, "set", "a", "--private")
    browser.wait_text("main", "3 subscribers get no email while the page is private.")
    look(browser, "mails-wait")


@needs("virtual")
def test_status_mails_wait_for_page(lab: Lab) -> None:
    """News that follows a burst of six emails is reported as waiting."""
    c, sender, mails = start_with_sender(lab, 250)
    subscribe_three(c, sender, mails)
    for n in range(1, 7):
        check("mail_delays" not in c.api.must("POST", f"{V1}/status-pages/a/notices", {"title": "Orders fail", "text": f"Update {n}"}), "no delay yet")
        wait_for(lambda n=n: len(mails) == 3 + 3 * n, f"update {n}", 60)
    delay = c.api.must("POST", f"{V1}/status-pages/a/notices", {"title": "Orders fail", "text": "Update 7"})["mail_delays"]["next"]
    check(delay["mails"] == 3 and delay["until"].startswith("2027-01-15T12:1"), f"the delay: {delay}")
    equal(wait_for(lambda: c.status().get("waiting_mails"), "the waiting mails", 60), [{"page": "a", **delay}], "the status")


@needs("netns", "root", "servers", "browser", seconds=20)
def test_status_page_removal(lab: Lab) -> None:
    """No way in deletes incidents or subscribers without a confirmation. A page that has neither needs none."""
    server = MailServer(lab)
    c, _ = set_up(lab, channels=[channel(lab, server, "starttls", kinds=["coordinator"])])

    def apply(*names: str) -> CompletedProcess[str]:
        pages = [{"name": name, "email_channel": "mail-starttls", "components": [{"name": "Shop", "services": ["shop"]}]} for name in names]
        return lab.cli(c, "apply", "-f", "-", "--source", "git", "--prune", input=json.dumps({"status_pages": pages}))

    def remaining() -> list[str]:
        return [p["name"] for p in c.api.items(f"{V1}/status-pages")]

    equal(apply("empty", "mail", "news", "pruned").returncode, 0, "the first apply")
    subscribe(c, server, "anna@example.test", "/s/mail/")
    cli(lab, c, "notice", "news", "Earlier", "It is over.", "--end")
    equal(apply("empty", "mail", "news").returncode, 0, "the prune of an empty page")
    cli(lab, c, "remove", "empty")
    for name, other, counts in (("mail", "news", "incidents (0) and subscribers (1)"), ("news", "mail", "incidents (1) and subscribers (0)")):
        for done in (apply(other), lab.cli(c, "status-page", "remove", name)):
            check(done.returncode == 1 and counts in done.stderr and f"remove {name} --force" in done.stderr, done.stderr)
        equal(c.api.call("DELETE", f"{V1}/status-pages/{name}").status, 422, "the API")
    equal(remaining(), ["mail", "news"], "the pages")
    cli(lab, c, "remove", "mail", "--force")

    browser = Browser(lab)
    log_in(lab, c, browser)
    visit_page(browser, "/settings/status-pages")
    confirm(browser, "Remove")
    wait_for(lambda: not remaining(), "the removal")
