# SPDX-License-Identifier: MIT
"""Second opinions with real probes, each behind a firewall of its own: two regions have two probes, and one has a single one."""
import json
import re

from kit.browser import Browser
from kit.checks import BROKEN
from kit.coordinators import ipc
from kit.dashboard import log_in, look, speak
from kit.released import NOW, Released
from lab import REGIONS, check, equal, wait_for, write
from needs import needs
from peers import Network, Receiver, Site

QUORUM = {"seats": 3, "gap": "500ms", "second_opinion": True}


class Fleet:
    """A monitor that is up. .voters and .spares are the probes with and without a seat in the two larger regions."""

    def __init__(self, lab, programs=NOW):
        network, self.receiver = Network(lab), Receiver(lab)
        self.site = Site(lab, address="10.77.0.1")
        self.c = c = lab.coordinator(channels=[self.receiver.channel], **ipc(lab, "link")).start()
        lab.regions(c)
        self.hosts, probes = {}, []
        for name in ("tokyo-1", "tokyo-2", "frankfurt-1", "frankfurt-2", "virginia-1"):
            self.hosts[name] = network.site(name)
            probes.append(programs.run(lab.probe(c, name, REGIONS[name[:-2]], prefix=self.hosts[name].prefix)).start())
        lab.wait_connected(c, *probes)
        self.shop = lab.monitor(c, "shop", "http", self.site.url, interval="5s", timeout="5s", quorum=QUORUM)
        lab.wait_all_votes(c, self.shop)
        lab.wait_settled(c)
        seated = {v["probe"] for v in c.explain(self.shop)["votes"]}
        self.voters, self.spares = sorted(seated - {"virginia-1"}), sorted(set(self.hosts) - seated)

    def cut(self, names):
        for name in names:
            self.hosts[name].firewall(BROKEN)

    def metric(self, name):
        return int(re.search(rf"(?m)^{name} (\d+)", self.c.api.get("/metrics").body.decode())[1])

    def overruled(self):
        """Breaks the paths of two voters, and waits until both seats are overruled."""
        self.cut(self.voters)
        wait_for(lambda: opinions(self.c.explain(self.shop)) == dict.fromkeys(self.spares, "overrules")
                 and "overruled" in {h["why"] for h in self.c.explain(self.shop)["holding"]}, "both seats to be overruled")
        equal((self.c.state(self.shop), self.c.alerts(kind="down")), ("up", []), "the state and the alerts")


def opinions(evidence):
    return {v["second_opinion"].get("probe"): v["second_opinion"]["state"] for v in evidence["votes"] if "second_opinion" in v}


@needs("netns", "virtual")
def test_second_opinion(lab):
    """A unanimous outage asks nobody. Two broken paths of three are overruled, until the other probes of their regions fail too.
    Those probes keep no assignment and leave no history."""
    f = Fleet(lab)
    c = f.c
    equal(c.explain(f.shop)["second_opinion"]["without"], [REGIONS["virginia"]], "regions with a single probe")
    f.site.down()
    alert = f.receiver.wait("the unanimous outage", type="alert.opened", kind="down").alert
    equal((opinions(alert), f.metric("quorate_second_opinions_total")), ({}, 0), "opinions about it")
    f.site.up()
    f.receiver.wait("its end", type="alert.closed", id=alert["id"])
    wait_for(lambda: {v["verdict"] for v in c.explain(f.shop)["votes"]} == {"up"}, "three votes for up")

    f.cut(f.voters)
    regional = f.receiver.wait("the regional alert", 60, type="alert.opened", kind="regional").alert
    equal(set(opinions(regional)), set(f.spares), "the opinions in it")
    check("overrules" in opinions(regional).values(), f"the opinions in it: {opinions(regional)}")
    equal((c.state(f.shop), len(f.receiver.messages(type="alert.opened", kind="down"))), ("up", 1), "the state and the outages")
    page = wait_for(lambda: (text := lab.cli(c, "explain", "shop").stdout).count("second opinion: overrules") == 2 and text, "explain to show them")
    check("NOT CONFIRMED" in page and f"no other probe is available in {REGIONS['virginia']}" in page, page)
    print("    " + page.replace("\n", "\n    "))
    check(f.metric("quorate_second_opinions_overruling_total") >= 2, "the metric")

    f.cut(f.spares)
    alert = wait_for(lambda: [a for a in c.alerts(kind="down") if a["state"] != "closed"], "the outage of two regions", 90)[0]
    equal(opinions(c.api.must("GET", f"/api/v1/alerts/{alert['case']}")), dict.fromkeys(f.spares, "confirms"), "the opinions in it")
    equal([p["monitors"] for p in c.api.items("/api/v1/probes") if p["name"] in f.spares], [0, 0], "assignments of the other probes")
    stored = json.dumps(c.api.must("GET", f"/api/v1/monitors/{f.shop}/results?limit=500"))
    check(f.voters[0] in stored and not any(name in stored for name in f.spares), "only voters are in the history")
    check("second opinions are not stored" in lab.cli(c, "rehearse", "shop").stderr, "what rehearse says")


@needs("netns", "released")
def test_second_opinion_released(lab):
    """Probes of the newest released version give second opinions."""
    Fleet(lab, Released()).overruled()


@needs("netns", "browser", "slow", seconds=50)
def test_second_opinion_dashboard(lab):
    """The pages of the monitor and of its alert show what the other probes saw."""
    f = Fleet(lab)
    f.overruled()
    browser = Browser(lab)
    log_in(lab, f.c, browser)
    browser.open(f"http://127.0.0.1:{f.c.port}/monitors/{f.shop}")
    browser.wait_text(".c-saw small .state", "Up")
    browser.wait_text("main", "other probes reach the target")
    case = wait_for(lambda: f.c.alerts(kind="regional"), "the regional alert", 90)[0]["case"]
    browser.open(f"http://127.0.0.1:{f.c.port}/alerts/{case}")
    browser.wait_text(".evidence small .state", "Up")
    look(browser, "alert-second-opinion")
    speak(browser, "ja")
    browser.wait_text(".evidence", "別のプローブ")


@needs(seconds=4)
def test_second_opinion_defaults(lab):
    """As a default the option is accepted for all monitors, with a warning for those that cannot have it."""
    c, site = lab.coordinator().start(), Site(lab)
    lab.trio(c)
    c.api.must("PUT", "/api/v1/secrets/token", {"value": lab.secret("invented-for-this-test")})
    monitors = [{"name": "plain", "http": site.url}, {"name": "job", "heartbeat": "30 3 * * *"},
                {"name": "post", "http": site.url, "request": {"method": "POST"}},
                {"name": "quiet", "http": site.url, "request": {"method": "POST"}, "quorum": {"second_opinion": False}},
                {"name": "private", "http": site.url, "request": {"headers": {"X-Token": {"secret": "token"}}}}]
    path = write(lab.file("monitors.yml"), json.dumps({"defaults": {"quorum": {"second_opinion": True}}, "monitors": monitors}, indent=1))
    done = lab.cli(c, "apply", "-f", path)
    text = done.stdout + done.stderr
    print("    " + text.replace("\n", "\n    "))
    equal((done.returncode, re.findall(r"has no effect, because (\S+)", text)), (0, ["quorum.rounds", "secrets"]), text)
    equal([c.explain(name).get("second_opinion", {}).get("applies") for name in ("plain", "post", "quiet", "private")],
          [True, False, None, False], "where it applies")
    equal(lab.cli(c, "monitor", "set", "quiet", "--second-opinion").returncode, 0, "the option of the command")
    check("quorum.rounds is 0" in lab.cli(c, "explain", "quiet").stdout, "explain says why not")
    replayed = c.api.must("POST", "/api/v1/monitors/plain/rehearsal", c.api.must("GET", "/api/v1/monitors/plain"))
    check("cannot be replayed" in replayed["not_replayed"], f"the rehearsal: {replayed}")
