# SPDX-License-Identifier: MIT
"""request.other_hosts, against three each of nsd, chronyd and nginx. Slack and PagerDuty are recording mocks."""
import json
import os
import pathlib
import time
from datetime import datetime

from kit.browser import Browser, fill, press
from kit.dashboard import log_in, look
from kit.names import Unbound, silent_server
from kit.released import Released
from kit.ui_editor import add_option
from lab import PEERS, REGIONS, Child, check, equal, wait_for, write
from needs import needs
from peers import Nginx, Receiver, port_open, server

ADDRESSES = {n: f"127.0.1.{n}" for n in (1, 2, 3)}
CDN = "127.0.1.9"
NAMES = {f"{kind}{n}.shop.test": address for kind in ("ns", "ntp", "web") for n, address in ADDRESSES.items()}
TIMES = {"interval": "2s", "timeout": "2s"}
TWO = {"working_hosts": 2}


def others(kind):
    return [f"{kind}2.shop.test", f"{kind}3.shop.test"]


MONITORS = {
    "ns": ("dns", "www.zone.test", {"server": "ns1.shop.test", "other_hosts": others("ns")}),
    "ntp": ("ntp", "ntp1.shop.test", {"other_hosts": others("ntp")}),
    "web": ("http", "http://shop.test/", {"connect_to": "web1.shop.test:80", "other_hosts": others("web")}),
}


def machine(lab, n):
    """The name server, the time server and the web server at address N, which are running."""
    address, folder = ADDRESSES[n], lab.file(f"machine{n}")
    os.makedirs(folder)
    write(f"{folder}/zone", "$ORIGIN zone.test.\n$TTL 60\n@ SOA ns hostmaster 1 3600 600 86400 60\n@ NS ns\nwww A 192.0.2.1\n")
    nsd = write(f"{folder}/nsd.conf", "\n".join([
        "server:", f"ip-address: {address}", 'username: ""', 'chroot: ""', f'zonesdir: "{folder}"', 'database: ""', f'pidfile: "{folder}/nsd.pid"',
        f'xfrdfile: "{folder}/xfrd"', f'zonelistfile: "{folder}/list"', 'cookie-secret-file: ""', "remote-control:", "control-enable: no",
        "zone:", 'name: "zone.test"', 'zonefile: "zone"', ""]))
    chrony = write(f"{folder}/chrony.conf", f"bindaddress {address}\nallow\ncmdport 0\nbindcmdaddress /\nlocal stratum 3\npidfile {folder}/chronyd.pid\n")
    servers = [Child(lab, f"nsd{n}", [os.path.join(PEERS, "nsd"), "-d", "-c", nsd]).start(),
               Child(lab, f"chronyd{n}", [os.path.join(PEERS, "chronyd"), "-d", "-x", "-U", "-u", "root", "-f", chrony]).start(),
               Nginx(lab, f"nginx{n}", [server(f"{address}:80", "return 200 ok;")]).start((address, 80))]
    wait_for(lambda: port_open(address, 53), f"nsd{n}", asserts=False)
    return servers


def hosts_of(seen):
    return [(one["host"], one["verdict"]) for one in seen["addresses"]]


def texts(receiver):
    return [d.body.decode() for d in receiver.deliveries]


def incidents(pager):
    events = map(json.loads, texts(pager))
    return {event["dedup_key"]: event["payload"]["summary"] for event in events if event["event_action"] == "trigger"}


def seconds_of(text):
    return datetime.fromisoformat(text).timestamp()


@needs("netns", "peers", "released", seconds=70)
def test_several_hosts_outage(lab):
    """One of three hosts fails: nobody is woken, also across a restart. A second one fails: one page names both, and only that time is down.
    One further probe is of the previous release, and one has a dead resolver."""
    machines = {n: machine(lab, n) for n in ADDRESSES}
    names = Unbound(lab, records=NAMES).run()
    chat, pager, hook = Receiver(lab, "chat"), Receiver(lab, "pager"), Receiver(lab, "hook")
    c = lab.coordinator(wake_after="3s", channels=[
        hook.channel, {"name": "chat", "slack": chat.url},
        {"name": "pager", "pagerduty": "a" * 32, "events_url": pager.url, "incidents": "per_alert"}]).start()
    probes = lab.trio(c, name_servers=[names.address])
    lab.regions(c, ["old", "deaf"])
    probes += [Released().run(lab.probe(c, "old-1", "old", name_servers=[names.address])).start(),
               lab.probe(c, "deaf-1", "deaf", name_servers=[silent_server(lab).replace("@", ":")]).start()]
    lab.wait_connected(c, *probes)
    ids = {name: lab.monitor(c, name, kind, target, request=request, expect=TWO, quorum={"seats": 5, "gap": "500ms"}, **TIMES)
           for name, (kind, target, request) in MONITORS.items()}
    for name, monitor in ids.items():
        lab.wait_state(c, monitor, "up")
        wait_for(lambda: {v["probe"]: v.get("verdict") for v in c.explain(monitor)["votes"]}.get("old-1") == "up", f"the previous release's vote on {name}")
        wait_for(lambda: {v["probe"]: v["reason"] for v in c.explain(monitor)["votes"]}.get("deaf-1") == "internal.self_test",
                 f"the probe with the dead resolver to abstain on {name}")

    for program in machines[3]:
        program.stop()
    hook.wait("a warning for each monitor", count=3, type="alert.opened", kind="addresses")
    for name in ids:
        wait_for(lambda: any(f"{name}3" in text for text in texts(chat)), f"the chat to be told of {name}3", 90)
    c.stop()
    c.start()
    lab.wait_connected(c, *probes)
    lab.wait_settled(c)
    for name, monitor in ids.items():
        lab.wait_state(c, monitor, "degraded")
        alert, = [a for a in c.alerts() if a.get("monitor", {}).get("id") == monitor]
        equal((alert["kind"], alert["state"], alert["monitor"]["other_hosts"]), ("addresses", "open", others(name)), f"the alert of {name}")
        equal(hosts_of(alert["observed"]), [(f"{name}{n}.shop.test", "down" if n == 3 else "up") for n in ADDRESSES], name)
        check(f"{name}3.shop.test down" in lab.cli(c, "alert", "show", alert["case"]).stdout, f"alert show of {name}")
        check("different_addresses" not in c.explain(monitor), f"the explanation of {name} compares the addresses of different hosts")
    equal(incidents(pager), {}, "the pages while two hosts work")

    began = time.time()
    for program in machines[1]:
        program.stop()
    wait_for(lambda: len(incidents(pager)) >= 3, "a page for each monitor", 90)
    for program in machines[1]:
        program.start()
    hook.wait("the recoveries", 90, count=3, type="alert.closed", kind="down")
    ended = time.time()
    pages = sorted(incidents(pager).values())
    equal(len(pages), 3, f"the pages: {pages}")
    for (name, monitor), page in zip(ids.items(), pages):
        check(f"{name}1.shop.test" in page and f"{name}3.shop.test" in page and f"{name}2.shop.test" not in page, f"the page of {name}: {page}")
        outage, = wait_for(lambda: [o for o in c.api.items(f"/api/v1/monitors/{monitor}/outages") if o["to"]], f"the outage of {name}")
        check(began - 3 <= seconds_of(outage["from"]) < seconds_of(outage["to"]) <= ended, f"{name} is down outside of {began} to {ended}: {outage}")


def add(lab, c, name, *words):
    done = lab.cli(c, "monitor", "add", name, *words, "--interval", "2s")
    return done.stdout + done.stderr


@needs("netns", seconds=20)
def test_several_hosts_redirects(lab):
    """The servers of a pool redirect to www. If www has their addresses, each one's application is checked; otherwise a warning says so."""
    www = "location = / { return 302 http://$args/page; } location = /page { if (-f %s) { return 500; } return 200 ok; }"
    failover = "location = /shop { error_page 500 =302 http://cdn.shop.test/page; if (-f %s) { return 500; } return 200 ok; }"
    Nginx(lab, "nginx", [server(f"{a}:80", www % lab.file(a) + failover % lab.file(a)) for a in (*ADDRESSES.values(), CDN)]).start((CDN, 80))
    names = Unbound(lab)
    names.write_records({**{name: [a] for name, a in NAMES.items()}, "www.shop.test": ADDRESSES.values(), "cdn.shop.test": [CDN]})
    hook = Receiver(lab)
    c = lab.coordinator(channels=[hook.channel]).start()
    lab.trio(c, name_servers=[names.run().address])
    pool = ("--other-host", "web2.shop.test", "--other-host", "web3.shop.test")
    chosen = ("--connect-to", "web1.shop.test:80", *pool)
    healthy = {"own": ("http://web1.shop.test/?www.shop.test", *pool), "chosen": ("http://shop.test/?www.shop.test", *chosen),
               "failover": ("http://web1.shop.test/shop", *pool)}
    for name, words in healthy.items():
        check("warning" not in (said := add(lab, c, name, "--http", *words)), f"{name}: {said}")
        lab.wait_state(c, name, "up")
    for name, words in {"left": ("http://web1.shop.test/?cdn.shop.test", *pool), "left-chosen": ("http://shop.test/?cdn.shop.test", *chosen)}.items():
        check("a listed host only redirects to cdn.shop.test" in (said := add(lab, c, name, "--http", *words)), f"{name}: {said}")
        lab.wait_state(c, name, "degraded")

    write(lab.file(ADDRESSES[2]), "")
    hook.wait("an alert for each monitor", count=5, type="alert.opened", kind="addresses")
    alerts = {a["monitor"]["name"]: a for a in c.alerts()}
    for name, verdict in {"own": "down", "chosen": "down", "failover": "warning"}.items():
        equal([v for _, v in hosts_of(alerts[name]["observed"])], ["up", verdict, "up"], f"the hosts of {name}")
    check(alerts["failover"]["reason"]["text"].startswith("3 of 3 hosts work; a redirect leaves web2.shop.test for cdn.shop.test"), str(alerts["failover"]["reason"]))


@needs("netns", seconds=15)
def test_several_hosts_limits(lab):
    """Each host obeys the address policy and counts toward the limits. Customers see their hosts, and hidden credentials go to no new one."""
    Nginx(lab, "nginx", [server(f"{ADDRESSES[1]}:80", "return 200 ok;"), server(f"{ADDRESSES[2]}:80", "return 200 ok;"),
                         server(f"{ADDRESSES[3]}:80", "return 503;")]).start((ADDRESSES[1], 80))
    names = Unbound(lab, records={**NAMES, "lan.shop.test": "192.168.7.7"}).run()
    astray = Unbound(lab, "astray", {**NAMES, "web2.shop.test": CDN, "lan.shop.test": "192.168.7.7"}).run()
    c = lab.coordinator(per_target=70, quotas={"checks": 60, "checks_of_host": 20}).start()
    lab.regions(c)
    lab.wait_connected(c, *(lab.probe(c, f"{city}-1", region, name_servers=[(names if n else astray).address]).start()
                            for n, (city, region) in enumerate(REGIONS.items())))
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})

    def post(first, *hosts, path="/api/v1/monitors", request={}, **more):
        return c.api.call("POST", path, {"name": first, "http": f"http://{first}.shop.test/", "interval": "10s",
                                         "request": {"other_hosts": list(hosts), **request}, **more})

    def refused(response, path, words):
        check(any(e["path"] == path and words in e["message"] for e in response.json.get("errors", [])), f"{words}: {response}")

    refused(post("web1", "192.168.7.7"), "request.other_hosts", "may not contact 192.168.7.7")
    said = lab.cli(c, "monitor", "add", "lan", "--tcp", "ns1.shop.test:80", "--other-host", "lan.shop.test").stderr
    check("is degraded" in said and "lan.shop.test is not checked" in said and "192.168.7.7" in said, f"a spare host with a private address: {said}")
    said = lab.cli(c, "monitor", "set", "lan", "--working-hosts", "all").stderr
    check('no probe may contact this target' in said and '"192.168.7.7"' in said, f"a needed host with a private address: {said}")
    said = lab.cli(c, "monitor", "add", "astray", "--tcp", "ns1.shop.test:80", "--other-host", "web2.shop.test").stderr
    check(f"web2.shop.test fails from {next(iter(REGIONS.values()))} but works from" in said, f"a region that does not reach a host: {said}")

    # Each monitor checks each of its hosts 18 times a minute. per_target assumes five seats, and so 30 times.
    shop = post("ntp1", "web3.shop.test", organization="acme", request={"headers": {"Authorization": lab.secret("Bearer invented-token")}}).json
    refused(post("ntp2", "WEB3.shop.test.", organization="acme"), "interval", "would check web3.shop.test 36 times")
    refused(post("ntp2", "ntp3.shop.test", organization="acme"), "interval", "would make 72 checks")
    check((second := post("ns2", "web3.shop.test")).status == 201, f"a second monitor of the host: {second}")
    refused(post("ns3", "web3.shop.test"), "interval", "all monitors of web3.shop.test would make 90 checks")

    trial = f"/api/v1/monitors/{shop['id']}/trial"
    refused(post("ntp1", "ntp2.shop.test", path=trial, organization="acme", request={"headers": shop["request"]["headers"]}),
            "request.other_hosts", "sends hidden credentials only to the saved destination")

    key = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "customer", "role": "viewer", "organization": "acme"})["secret"])
    lab.wait_all_votes(c, shop["id"])
    alert, = wait_for(lambda: c.api.must("GET", "/api/v1/alerts", key=key)["items"], "the customer's alert", 90)
    for seen in alert["observed"], *c.api.must("GET", f"/api/v1/monitors/{shop['id']}/explain", key=key)["votes"]:
        equal(hosts_of(seen), [("ntp1.shop.test", "up"), ("web3.shop.test", "down")], "the hosts that the customer sees")
        check("127.0.1." not in json.dumps(seen), f"an address for the customer: {seen}")


@needs("netns", seconds=30)
def test_several_hosts_changes(lab):
    """The alert follows the hosts that fail, also if one region never reaches a host."""
    Nginx(lab, "nginx", [server(f"{a}:80", f"if (-f {lab.file(a)}) {{ return 503; }} return 200;") for a in ADDRESSES.values()]).start((ADDRESSES[1], 80))
    names, astray = Unbound(lab, records=NAMES).run(), Unbound(lab, "astray", {**NAMES, "web3.shop.test": CDN}).run()
    c = lab.coordinator().start()
    lab.regions(c)
    lab.wait_connected(c, *(
        lab.probe(c, f"{city}-1", region, name_servers=[(names if n else astray).address]).start() for n, (city, region) in enumerate(REGIONS.items())))
    words = ("--http", "http://web1.shop.test/", "--other-host", "web2.shop.test")
    check("too few regions" not in (said := add(lab, c, "pool", *words, "--other-host", "web3.shop.test")), f"a warning with three regions: {said}")

    def failed():
        return [[host for host, verdict in hosts_of(a["observed"]) if verdict == "down"] for a in c.alerts(kind="addresses", state="open")
                if a["monitor"]["name"] == "pool"]
    for down in ([1], [1, 2], [2]):
        for n, address in ADDRESSES.items():
            write(lab.file(address), "") if n in down else pathlib.Path(lab.file(address)).unlink(missing_ok=True)
        wanted = [f"web{n}.shop.test" for n in down]
        wait_for(lambda: failed() in ([wanted], [[*wanted, "web3.shop.test"]]), f"the alert to name {wanted}", 60)


@needs("netns", "browser", seconds=30)
def test_several_hosts_dashboard(lab):
    """The editor takes the hosts and their number. The monitor's page and its alert have a row for each host."""
    Nginx(lab, "nginx", [server(f"{a}:80", "return 503;" if n == 3 else "return 200 ok;") for n, a in ADDRESSES.items()]).start((ADDRESSES[1], 80))
    c = lab.coordinator().start()
    lab.trio(c, name_servers=[Unbound(lab, records=NAMES).run().address])
    monitor = lab.monitor(c, "pool", "http", "http://web1.shop.test/", **TIMES)
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.open(f"http://127.0.0.1:{c.port}/monitors/{monitor}/edit")
    add_option(browser, "Other hosts")
    fill(browser, "Other hosts", "\n".join(others("web")))
    fill(browser, "Down when fewer hosts work than", "2")
    look(browser, "several-hosts-editor")
    press(browser, "Save")
    browser.wait_text("main", "web3.shop.test fails")
    stored = c.api.must("GET", f"/api/v1/monitors/{monitor}")
    equal((stored["request"]["other_hosts"], stored["expect"]["working_hosts"]), (others("web"), 2), "the saved options")

    alert, = wait_for(c.alerts, "the alert")
    for name, path in ("monitor", f"monitors/{monitor}"), ("alert", f"alerts/{alert['case']}"):
        browser.open(f"http://127.0.0.1:{c.port}/{path}")
        browser.wait_text("main", "and 2 more hosts")
        rows = browser.run("return [...document.querySelectorAll('[aria-labelledby=hosts] tr')].map((r) => [...r.cells].map((x) => x.textContent))")
        equal([row[:2] for row in rows], [["web1.shop.test", "Up"], ["web2.shop.test", "Up"], ["web3.shop.test", "Down"]], f"the hosts of the {name}")
        look(browser, f"several-hosts-{name}")
