# SPDX-License-Identifier: MIT
"""The link in a message that acknowledges its alert, as a person on a phone and as a mail scanner use it."""
import re
import sqlite3

from kit.browser import Browser, choose
from kit.dashboard import log_in, look_at_link_page
from kit.showcase import RUNBOOK
from lab import Coordinator, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Receiver, Site

FORM = {"Content-Type": "application/x-www-form-urlencoded"}
HTML = {"Accept": "text/html"}


def link_in(receiver: Receiver, case: str, label: str = "Acknowledge") -> str:
    """The address behind LABEL in the newest message of a chat about CASE."""
    def find() -> str | None:
        texts = [str(d.json["text"]) for d in receiver.deliveries if case in str(d.json["text"])]
        found = re.search(rf"^{label}: (\S+)$", texts[-1], re.M) if texts else None
        return found[1] if found else None
    return str(wait_for(find, f"the link in a message to {receiver.name}", 40))


def path_of(link: str) -> str:
    return "/" + link.split("/", 3)[3]


def case_of(c: Coordinator) -> str:
    return str(wait_for(lambda: c.alerts(kind="down", state="open"), "the alert", 60)[0]["case"])


@needs("browser", "slow", seconds=60)
def test_ack_link(lab: Lab) -> None:
    """A person acknowledges an alert on a phone; a scanner that opens the link does not; a second person learns who was faster, and that it is over."""
    yuki, ken = Receiver(lab, "yuki"), Receiver(lab, "ken")
    c = lab.coordinator(channels=[{"name": "yuki", "slack": yuki.url, "language": "ja"}, {"name": "ken", "slack": ken.url}]).start()
    lab.trio(c)
    site = Site(lab)
    lab.wait_state(c, lab.monitor(c, "shop <b>front</b>", "http", site.url, memo=RUNBOOK), "up")
    lab.wait_settled(c)
    site.down()
    case = case_of(c)
    hers, his = link_in(yuki, case, "対応を始める"), link_in(ken, case)
    check(hers != his and hers.startswith(c.conf["url"] + "/ack/"), f"the links: {hers}, {his}")
    for link in (hers, his):
        lab.secret(link.rsplit("/", 1)[1])

    for method in ("GET", "HEAD", "GET"):  # a scanner opens links, again and again
        answer = c.api.call(method, path_of(hers), key=None, headers=HTML)
        equal(answer.status, 200, f"{method} of the link")
    equal((answer.headers["referrer-policy"], answer.headers["cache-control"]), ("no-referrer", "no-store"), "what browsers keep and tell")
    check("script" not in answer.body.decode() and "default-src 'none'" in answer.headers["content-security-policy"], "the page has no scripts")
    equal(c.alerts(kind="down")[0]["acknowledged_by"], None, "who has acknowledged it")

    browser = Browser(lab, language="ja")
    browser.open(hers)
    browser.wait_text("h1", "shop <b>front</b>が停止しています")
    look_at_link_page(browser, "open-ja")
    browser.click("button")
    browser.wait_text("main", "あなたが対応中です")
    equal(browser.messages(), [], "what the browser complains about")
    equal(c.alerts(kind="down")[0]["acknowledged_by"], "yuki (link)", "who has acknowledged it")
    page = c.api.get(path_of(his), key=None, headers=HTML).body.decode()
    check("yuki (link) acknowledged it at " in page and "<button" not in page, page)
    equal(c.api.call("POST", path_of(his), raw=b"confirm=yes", headers=FORM, key=None).status, 303, "the button that was open for too long")
    equal(c.alerts(kind="down")[0]["acknowledged_by"], "yuki (link)", "who has acknowledged it, after another tried to")

    site.up()
    wait_for(lambda: c.alerts(kind="down")[0]["state"] == "closed", "the recovery", 60)
    c.kill()  # the links are good after a restart, too
    c.start()
    page = c.api.get(path_of(his), key=None, headers=HTML).body.decode()
    check("works again" in page and "The alert is closed." in page, page)
    equal(c.api.call("POST", path_of(his), raw=b"confirm=yes", headers=FORM, key=None).status, 303, "the button of an alert that is over")
    browser.open(his)
    look_at_link_page(browser, "over")
    with sqlite3.connect(f"file:{c.dir}/store/state.db?mode=ro", uri=True) as db:
        stored = "".join(str(row) for table in ("message", "event", "alert") for row in db.execute(f"SELECT * FROM {table}"))
    check(not any(link.rsplit("/", 1)[1] in stored for link in (hers, his)), "the store has no secret of a link")


@needs("browser", "slow", seconds=90)
def test_ack_digest(lab: Lab) -> None:
    """The link of a digest leads to its alerts: each has a button that acknowledges this one alone. A scanner and a wrong case change nothing."""
    yuki, secret = Receiver(lab, "yuki"), Receiver(lab, "customer")
    c = lab.coordinator(channels=[{"name": "yuki", "slack": yuki.url, "digest": "30s"},
                                  {"name": "customer", "slack": secret.url, "digest": "30s", "audience": "customer"}]).start()
    lab.trio(c)
    site = Site(lab)
    for name in ("shop <b>front</b>", "search", "checkout"):
        lab.wait_state(c, lab.monitor(c, name, "http", f"{site.url}?{name[:4]}"), "up")
    lab.wait_settled(c)
    site.down()

    def digest(receiver: Receiver) -> str | None:
        return next((str(d.json["text"]) for d in receiver.deliveries if "monitors" in str(d.json["text"]).partition("\n")[0]), None)

    text = str(wait_for(lambda: digest(yuki), "the digest", 90))
    check("/ack/" not in str(wait_for(lambda: digest(secret), "the digest for customers", 60)), "customers get no link")
    link = lab.secret(re.findall(r"^Acknowledge: (\S+)$", text, re.M)[0])
    cases = re.findall(r"\(([0-9A-Z]{3}-[0-9A-Z]{3})\)", text)
    equal(len(cases), 2, f"the alerts in {text}")
    outside = next(a["case"] for a in c.alerts(kind="down") if a["case"] not in cases)

    def taken() -> set[str]:
        return {str(a["case"]) for a in c.alerts(kind="down", acknowledged_by="yuki (link)")}

    page = c.api.get(path_of(link), key=None, headers=HTML).body.decode()
    equal((page.count("<button"), [case for case in cases if case in page], outside in page), (3, cases, False), "the buttons")
    for path, status in ((path_of(link), 303), (f"{path_of(link)}/{outside}", 404)):
        equal(c.api.call("POST", path, raw=b"confirm=yes", headers=FORM, key=None).status, status, f"POST {path}")
    equal(taken(), set(), "what is acknowledged before anybody has pressed a button")

    browser = Browser(lab)
    browser.open(link)
    browser.wait_text("h1", "These alerts are not acknowledged")
    look_at_link_page(browser, "digest")
    browser.click("form[action] button")
    browser.wait_text("main", "You acknowledged it")
    equal((len(taken()), browser.messages()), (1, []), "what one button acknowledges, and what the browser complains about")
    browser.click("form[action] button")
    browser.wait_text("h1", "All of these alerts are acknowledged or closed")
    equal(taken(), set(cases), "what is acknowledged in the end")
    site.up()
    wait_for(lambda: not c.alerts(kind="down", state="acknowledged"), "the recovery", 60)
    browser.open(link)
    browser.wait_text("main", "Closed alerts: 2")


@needs("virtual")
def test_ack_customers(lab: Lab) -> None:
    """Customers get such a link only if the route says so, and their page names nobody. An invented link does nothing."""
    told, silent = Receiver(lab, "told"), Receiver(lab, "silent")
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [told.port, silent.port]}).start()
    for receiver in (told, silent):
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}", {"value": lab.secret(receiver.url)})
    path = write(lab.file("receivers.yml"), """
channels:
  - {name: told, slack: {secret: told}, audience: customer}
  - {name: silent, slack: {secret: silent}, audience: customer}
routes:
  - {name: with, to: [told], customer_links: true}
  - {name: without, to: [silent]}
""")
    equal(lab.cli(c, "apply", "-f", path).returncode, 0, "the exit status of apply")
    lab.trio(c)
    site = Site(lab)
    lab.wait_state(c, lab.monitor(c, "shop", "http", site.url), "up")
    lab.wait_settled(c)
    site.down()
    case = case_of(c)
    link = path_of(link_in(told, case))
    message = wait_for(lambda: [d.json["text"] for d in silent.deliveries], "the other message")[0]
    check("/ack/" not in message, message)
    check('value="causes"' not in c.api.get(link, key=None, headers=HTML).body.decode(), "a customer is offered the cause")
    c.api.must("POST", f"/api/v1/alerts/{case}/ack")
    page = c.api.get(link, key=None, headers=HTML).body.decode()
    check("It was acknowledged at " in page and "admin" not in page, page)
    invented = "/ack/" + "0" * 32
    equal([c.api.call(method, invented, raw=raw, key=None, headers=FORM).status for method, raw in (("GET", None), ("POST", b"confirm=yes"))],
          [404, 404], "an invented link")


@needs("virtual")
def test_ack_cause(lab: Lab) -> None:
    """The second button and the command acknowledge a cause, and a customer's link does not. The page has the organization's time zone."""
    yuki, team, customer = (Receiver(lab, name) for name in ("yuki", "team", "customer"))
    c = lab.coordinator(receivers={"allow": ["127.0.0.1/32"], "ports": [yuki.port, team.port, customer.port]}).start()
    for receiver in (yuki, team, customer):
        c.api.must("PUT", f"/api/v1/secrets/{receiver.name}", {"value": lab.secret(receiver.url)})
    c.api.must("POST", "/api/v1/organizations", {"name": "default", "time_zone": "Asia/Tokyo"})
    c.api.must("PUT", "/api/v1/receivers/default", {
        "channels": [{"name": "yuki", "slack": {"secret": "yuki"}, "digest": "0s"},
                     {"name": "team", "slack": {"secret": "team"}, "digest": "0s"},
                     {"name": "customer", "slack": {"secret": "customer"}, "digest": "0s", "audience": "customer"}],
        "people": [{"name": "ys", "title": "Yuki Sato", "channels": ["yuki"]}],
        "routes": [{"name": "all", "to": ["yuki", "team", "customer"], "customer_links": True}]})
    lab.trio(c)
    site = Site(lab)
    site.down()
    for name in ("shop", "search"):
        lab.monitor(c, name, "http", f"{site.url}?{name}")
    lab.monitor(c, "database", "tcp", f"127.0.0.2:{free_port()}", service="db")
    wait_for(lambda: len(c.alerts(kind="down")) == 3, "the alerts", 60)
    cases = {a["monitor"]["name"]: a["case"] for a in c.alerts(kind="down")}

    def taken() -> dict[str, str]:
        return {a["monitor"]["name"]: a["acknowledged_by"] for a in c.alerts(kind="down", state="acknowledged")}

    hers, theirs = (path_of(link_in(receiver, cases["shop"])) for receiver in (yuki, customer))
    onlookers = [path_of(link_in(receiver, cases["search"])) for receiver in (team, customer)]
    page = c.api.get(hers, key=None, headers=HTML).body.decode()
    check("Acknowledge all with this cause" in page and " UTC" not in page, page)
    equal(c.api.call("POST", theirs, raw=b"confirm=causes", headers=FORM, key=None).status, 303, "the customer's form")
    equal(taken(), {"shop": "customer (link)"}, "what the customer has acknowledged")
    equal(c.api.call("POST", hers, raw=b"confirm=causes", headers=FORM, key=None).status, 303, "the second button")
    equal(taken(), {"shop": "customer (link)", "search": "yuki (link)"}, "the alerts of the cause")
    named = [b"Yuki Sato acknowledged it" in c.api.get(path, key=None, headers=HTML).body for path in onlookers]
    equal(named, [True, False], "whether the pages of a colleague and of the customer name the person")

    c.kill()
    c.start()
    lab.monitor(c, "wiki", "http", f"{site.url}?wiki")
    wait_for(lambda: taken().get("wiki") == "yuki (link)", "a later alert to be covered after a restart", 60)
    wait_for(lambda: sum("wiki" in d.json["text"] for d in yuki.deliveries), "the chat to be informed of it")

    for words, error in ((["--cause"], "nothing is selected"), (["AAA-AAA", "--cause"], "there is no open alert 'AAA-AAA'"),
                         (["--monitor", "nothing"], "there is no monitor 'nothing'")):
        said = lab.cli(c, "alert", "ack", *words)
        check(said.returncode != 0 and error in said.stderr, f"alert ack {words}: {said.stderr}")
    said = lab.cli(c, "alert", "ack", "--service", "db", "--cause", "--comment", "on it")
    check("Acknowledged 1 alert. New alerts with the same cause are covered until " in said.stderr, said.stderr)
    equal(len(taken()), 4, "the acknowledged alerts")


@needs("browser", "slow", seconds=30)
def test_ack_cause_dashboard(lab: Lab) -> None:
    """The page of an alert acknowledges all alerts with its cause."""
    c = lab.coordinator().start()
    lab.trio(c)
    for name in ("shop", "search"):
        lab.monitor(c, name, "tcp", f"127.0.0.1:{free_port()}")
    wait_for(lambda: len(c.alerts(kind="down")) == 2, "the alerts", 90)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.click(".problems .case")
    choose(browser, "Acknowledge all with this cause")
    browser.wait_text(".timeline", "Acknowledged by first admin", 60)
    equal([a["state"] for a in c.alerts(kind="down")], ["acknowledged"] * 2, "the alerts")
