# SPDX-License-Identifier: MIT
"""Mails arrive through a real Postfix that wants TLS and a log-in, which dovecot judges."""
import email.message
import email.policy
import os
import re
import urllib.request

from kit.browser import Browser
from kit.coordinators import reload
from kit.mail import PASSWORD, MailServer, channel
from lab import ROOT, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Network, Site, Squid

PICTURES = os.path.join(ROOT, "build/email")  # for people who want to see the mails


def look(lab: Lab, mails: dict[str, email.message.EmailMessage]) -> None:
    """The HTML of MAILS on a phone, light and dark: nothing is beside the screen, and the background follows the theme."""
    os.makedirs(PICTURES, exist_ok=True)
    browser = Browser(lab)
    browser.resize(390, 700)
    for name, mail in mails.items():
        part = mail.get_body(("html",))
        assert part, f"{name} has no HTML"
        browser.open("file://" + write(lab.file(f"{name}.html"), part.get_content()))
        seen = set()
        for theme in ("light", "dark"):
            browser.theme(theme)
            browser.picture(os.path.join(PICTURES, f"{name}-{theme}.png"))
            seen.add(browser.run("return getComputedStyle(document.body).backgroundColor"))
            wide = browser.run("return document.documentElement.scrollWidth")
            check(wide <= 390, f"{name} is {wide} px wide on a phone")
        equal(len(seen), 2, f"backgrounds of {name}")


@needs("netns", "root", "servers", "slow", seconds=30)
def test_email_response(lab: Lab) -> None:
    """The mail to operators has the beginning of the response and the memo; the mail to customers has neither."""
    server, site = MailServer(lab), Site(lab)
    c = lab.coordinator(channels=[channel(lab, server, "starttls", digest="0s"),
                                  channel(lab, server, "tls", tls="implicit", digest="0s", audience="customer")]).start()
    lab.trio(c)
    lab.monitor(c, "shop", "http", site.url, memo="call Ken", expect={"body_contains": "absent"})
    mails = wait_for(lambda: len(server.mails()) >= 4 and server.mails(), "the alert, for two people of each channel", 90)
    texts = [mail.get_body(("plain",)).get_content() for mail in mails]
    equal(sorted(("call Ken" in text, "Response: welcome to the shop" in text, "welcome" in text) for text in texts),
          [(False, False, False)] * 2 + [(True, True, True)] * 2, f"the memo and the response in {texts}")


@needs("netns", "root", "servers", "browser", seconds=40)
def test_email(lab: Lab) -> None:
    """An outage and its end are mails of one thread, in Japanese; a wrong password or certificate is reported, and nothing is lost."""
    server, site = MailServer(lab), Site(lab)
    good = channel(lab, server, "starttls", language="ja", digest="0s")
    c = lab.coordinator(channels=[good, channel(lab, server, "tls", tls="implicit", kinds=["coordinator"])]).start()
    for name in ("mail-starttls", "mail-tls"):
        said = lab.cli(c, "channel", "test", name)
        equal(said.returncode, 0, f"a test message: {said.stdout}{said.stderr}")
    wait_for(lambda: len(server.mails()) == 4, "the test messages, for two people each", 20)
    lab.trio(c)
    shop = lab.monitor(c, "店 <b>", "http", site.url, memo="電話する")
    lab.wait_state(c, shop, "up")
    site.down()
    mails = wait_for(lambda: len(server.mails()) >= 6 and server.mails(), "the alert, for two people", 60)
    site.up()
    mails = wait_for(lambda: len(server.mails()) >= 8 and server.mails(), "its end", 60)
    opened, closed = mails[4], mails[-1]
    equal(opened["References"], closed["References"], "the thread")
    equal(closed["Subject"], "[復旧] " + opened["Subject"], "the subject of the recovery")
    check(opened["Message-ID"] != closed["Message-ID"], "each mail has an id")
    check(opened["Subject"].startswith("店 <b>: 停止"), f"the subject: {opened['Subject']}")
    text = opened.get_body(("plain",)).get_content()
    check(text.startswith("店 <b>が停止しています") and "メモ: 電話する" in text, f"the text: {text}")
    check("店 &lt;b&gt;" in opened.get_body(("html",)).get_content(), "the HTML part")
    equal((opened["Auto-Submitted"], opened["Reply-To"]), ("auto-generated", "desk@example.test"), "headers")
    look(lab, {"opened": opened, "closed": closed})


@needs("netns", "root", "servers", seconds=40)
def test_email_refusals(lab: Lab) -> None:
    """`quorate channel test` says what is wrong: the password, the certificate, the port, or the kind of TLS."""
    server = MailServer(lab)
    good = channel(lab, server, "starttls")
    wrong = write(lab.file("wrong"), "wrong\n", 0o600)
    cases = {"password": ({**good, "password_file": wrong}, "535"), "certificate": ({**good, "ca_file": None}, "certificate"),
             "relay": ({**good, "user": None, "password_file": None}, "554"),
             "imap": (channel(lab, server, "imap", timeout="2s"), "does not speak SMTP.* 587"),
             "plain": (channel(lab, server, "plain"), "does not offer STARTTLS.* tls: none"),
             "silent": (channel(lab, server, "tls", timeout="2s"), "no greeting.* tls: implicit"),
             "implicit": ({**good, "tls": "implicit"}, "tls: starttls")}
    c = lab.coordinator(channels=[{k: v for k, v in {**conf, "name": name}.items() if v} for name, (conf, _) in cases.items()]).start()
    for name, (_, words) in cases.items():
        said = lab.cli(c, "channel", "test", name, timeout=60)
        equal(said.returncode, 1, f"{name}: {said.stdout}{said.stderr}")
        check(re.search(words, said.stderr), f"{name}: {said.stderr}")
    equal(server.mails(), [], "mails")
    reload(c, channels=[good])
    equal(lab.cli(c, "channel", "test", good["name"]).returncode, 0, "after the repair")


@needs("netns", "root", "servers", seconds=40)
def test_email_mechanisms(lab: Lab) -> None:
    """A password goes by PLAIN or LOGIN although libcurl would prefer another offer, unless `auth` says otherwise."""
    server = MailServer(lab, "cram-md5 login")
    good = channel(lab, server, "starttls")
    c = lab.coordinator(channels=[{**good, "name": auth, "auth": auth} for auth in ("auto", "cram-md5", "plain")]).start()
    auto, chosen, missing = (lab.cli(c, "channel", "test", name) for name in ("auto", "cram-md5", "plain"))
    equal((auto.returncode, chosen.returncode), (0, 0), f"offered mechanisms: {auto.stderr}{chosen.stderr}")
    check(missing.returncode == 1 and "offers no login mechanism" in missing.stderr, missing.stderr)
    wait_for(lambda: server.logins() == ["LOGIN", "CRAM-MD5"], "the mechanisms in the log of Postfix")


@needs("netns", "root", "servers", seconds=40)
def test_email_other_mechanism(lab: Lab) -> None:
    """A server that offers neither PLAIN nor LOGIN works without `auth`."""
    server = MailServer(lab, "cram-md5")
    c = lab.coordinator(channels=[channel(lab, server, "starttls")]).start()
    said = lab.cli(c, "channel", "test", "mail-starttls")
    equal(said.returncode, 0, said.stderr)
    wait_for(lambda: server.logins() == ["CRAM-MD5"], "the mechanism in the log of Postfix")


@needs("netns", "root", "servers", "slow", seconds=60)
def test_email_recipients(lab: Lab) -> None:
    """A recipient that Postfix defers gets a mail and a digest later, across a restart, and nobody gets one twice."""
    server, site = MailServer(lab), Site(lab)
    server.refuse({"boss@example.test": "450 4.2.0 greylisted", "gone@example.test": "550 5.1.1 unknown"})
    c = lab.coordinator(channels=[channel(lab, server, "starttls", kinds=["down"], digest="30s",
                                          email=["ops@example.test", "boss@example.test", "gone@example.test"])]).start()
    said = lab.cli(c, "channel", "test", "mail-starttls")
    check(said.returncode == 1 and "gone@example.test: rejected (550)" in said.stderr, said.stderr)
    lab.trio(c)
    for shop in [lab.monitor(c, f"shop {i}", "http", f"{site.url}{i}") for i in range(3)]:
        lab.wait_state(c, shop, "up")
    site.down()

    def shown_for_all(receipts: str) -> bool:
        return [receipts in lab.cli(c, "alert", "show", a["case"]).stdout for a in c.alerts(kind="down")] == [True] * 3

    def got(name: str) -> list[str]:
        return sorted(m["Message-ID"] for m in server.mails()[1:] if m["Delivered-To"] == f"{name}@example.test")

    wait_for(lambda: shown_for_all("ops@example.test: delivered, boss@example.test: waiting (450)"), "the first recipient", 120)
    c.stop()
    server.refuse({"gone@example.test": "550 5.1.1 unknown"})
    c.start()
    wait_for(lambda: shown_for_all("boss@example.test: delivered, gone@example.test: rejected (550)"), "the second recipient", 60)
    wait_for(lambda: len(got("boss")) == 2, "the mail and the digest")
    equal(got("ops"), got("boss"), "the mails of both")


@needs("netns", "root", "peers", "servers", seconds=40)
def test_email_proxy(lab: Lab) -> None:
    """The mails of an organization pass squid, which gets the mail server's address and not its name. Others see no words of that server."""
    Network(lab)
    server, password = MailServer(lab), lab.secret("correct-horse-battery")
    ports = [server.ports["starttls"], server.ports["tls"]]
    squid = Squid(lab, ports, "quorate", password).start()
    rules = {"allow": ["127.0.0.1/32"], "ports": ports, "proxy": f"http://quorate@10.77.0.1:{squid.port}",
             "proxy_password_file": write(lab.file("proxy.password"), password + "\n", 0o600)}
    trusting = ["unshare", "-m", "sh", "-c", f'mount --bind {server.ca} /etc/ssl/certs/ca-certificates.crt && exec "$@"', "sh"]
    c = lab.coordinator(receivers=rules, prefix=trusting).start()
    for name, value in (("people", "ops@example.test"), ("right", PASSWORD), ("wrong", "wrong")):
        equal(lab.cli(c, "secret", "set", f"acme/{name}", input=value + "\n").returncode, 0, f"the secret {name}")
    for name, port, secret in (("starttls", "starttls", "right"), ("tls", "tls", "right"), ("stranger", "tls", "wrong")):
        added = lab.cli(c, "channel", "add", name, "email={secret: acme/people}", "from=quorate@example.test", f"server=localhost:{server.ports[port]}",
                        "user=quorate", f"password={{secret: acme/{secret}}}", "--org", "acme", f"tls={'implicit' if port == 'tls' else 'starttls'}")
        equal(added.returncode, 0, f"{name}: {added.stderr}")
    for name in ("starttls", "tls"):
        tried = lab.cli(c, "channel", "test", f"acme/{name}", timeout=60)
        equal(tried.returncode, 0, f"{name}: {tried.stderr}")
    wait_for(lambda: len(server.mails()) == 2, "both mails", 20)
    refused = lab.cli(c, "channel", "test", "acme/stranger", timeout=60)
    check("the mail server responded with status 535" in refused.stderr, refused.stderr)
    equal(set(re.findall(r"CONNECT (\S+)", read(squid.access_log))), {f"127.0.0.1:{port}" for port in ports}, "what the proxy was asked for")


@needs("netns", "root", "servers", seconds=15)
def test_email_private_response(lab: Lab) -> None:
    """A response behind credentials is neither in the mail nor on the page of its link. A template that asks for it gets it."""
    server, site = MailServer(lab), Site(lab)
    c = lab.coordinator(wake_after="0s", channels=[
        channel(lab, server, "starttls", digest="0s"),
        channel(lab, server, "tls", tls="implicit", digest="0s", text="{{headline}} Asked for: {{response_body}}")]).start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    for name, headers in ("public", {}), ("private", {"X-Api-Key": "k3y-0123456789"}):
        lab.monitor(c, name, "http", site.url, request={"headers": headers}, expect={"body_contains": "absent"})
    mails = wait_for(lambda: len(server.mails()) >= 8 and server.mails(), "two alerts, for two people of each channel", 90)
    for mail in mails:
        text, is_public = mail.get_body(("plain",)).get_content(), "public" in mail["Subject"]
        if "Asked for" in text:
            check("Asked for: welcome to the shop" in text, text)
            continue
        equal(["welcome" in part.get_content() for part in mail.walk() if not part.is_multipart()], [is_public] * 2, f"the response in {text}")
        link, = re.findall(r"Acknowledge: (\S+)", text)
        with urllib.request.urlopen(link, timeout=30) as page:
            equal(b"welcome" in page.read(), is_public, f"the response on the page of {mail['Subject']}")
