# SPDX-License-Identifier: MIT
"""What the coordinator does for browser monitors. The probes are mocks that speak the link, since a real one neither sends a broken
screenshot nor is of another release; test_browser_quorum.py has real ones."""
import json
import os
import re
import sqlite3
import subprocess

from kit.api import V1
from kit.browser_checks import FAILED, JPEG, MockProbe, add_monitor, fail, link_in, next_request, picture_of, pictures_behind
from lab import Lab, check, equal, wait_for, write
from needs import needs
from peers import Receiver


@needs("virtual")
def test_browser_picture(lab: Lab) -> None:
    """The alert is sent before its screenshot exists. Only a JPEG from a probe that was asked is kept, and only its organization gets it."""
    chat = Receiver(lab, "chat")
    c = lab.coordinator(channels=[{"name": "chat", "slack": chat.url, "digest": "30s"}]).start()
    probes = [MockProbe(lab, c, name, browser_checks_per_minute=10) for name in ("tokyo", "paris", "lima")]
    keys = {}
    for name in ("acme", "globex"):
        c.api.must("POST", f"{V1}/organizations", {"name": name})
        keys[name] = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": name, "role": "viewer", "organization": name})["secret"])
    alert = fail(c, probes, "shop", organization="acme")
    case, path = alert["case"], f"{V1}/alerts/{alert['case']}/picture"
    link = link_in(lab, chat, case)
    for words in ("log in", "Failed requests", "&lt;app&gt;", "(status 404)"):
        check(words in chat.deliveries[0].json["text"], f"{words} in {chat.deliveries[0].json['text']}")
    check("has no screenshot" in lab.cli(c, "alert", "picture", case, lab.file("none.jpg")).stderr, "the error without a screenshot")
    check(not os.path.exists(lab.file("none.jpg")), "no file is made then")

    first, request = next_request(probes)
    for other in probes:
        if other is not first:
            other.send(request, JPEG[:500])
    first.send(request, b"<html><body>not an image</body></html>")
    second, request = next_request(probes)
    second.send(request, None)
    third, request = next_request(probes)
    equal({first, second, third}, set(probes), "who was asked")
    third.send(request, JPEG)
    got = picture_of(c, case)
    equal((got.body, got.headers["Content-Type"], got.headers["X-Content-Type-Options"]), (JPEG, "image/jpeg", "nosniff"), "the screenshot")

    own = c.api.must("GET", f"{V1}/alerts/{case}", key=keys["acme"])
    equal((sorted(own["picture"]), own["picture"]["region"]), (["public", "region", "taken_at"], third.name), "what the customer sees")
    equal(own["observed"]["failed_requests"], FAILED, "the failed requests")
    equal([c.api.get(path, key=key).status for key in (keys["acme"], keys["globex"], None)], [200, 404, 401], "who gets it")
    equal(pictures_behind(c, link), [JPEG], "the screenshot on the page of the link")
    equal(c.api.get(f"/ack/{'0' * 32}/{alert['id']}/picture", key=None).status, 404, "another link")
    for command in (("alert", "show"), ("explain",)):
        check(f"quorate alert picture {case} FILE" in lab.cli(c, *command, case).stdout, f"the hint of {command}")
    check("<app>.js: status 404" in lab.cli(c, "alert", "show", case).stdout, "the failed requests in the terminal")

    # An older alert without a screenshot does not get that of the next one.
    without, newer = fail(c, probes[:1], "blog"), fail(c, probes[1:2], "wiki")
    probes[1].send(next_request(probes[1:2])[1], JPEG[:100])
    equal(picture_of(c, newer["case"]).body, JPEG[:100], "the screenshot of another alert")
    private = fail(c, probes[2:], "admin", request={"headers": {"X-Key": "0123456789"}})
    probes[2].send(next_request(probes[2:])[1], JPEG[:200])
    equal(picture_of(c, private["case"]).body, JPEG[:200], "a page behind credentials, after a login")
    equal(c.api.get(f"{V1}/alerts/{without['case']}/picture").status, 404, "an alert without one")
    equal(c.api.get(f"{link}/{newer['id']}/picture", key=None).status, 404, "the link of another alert")
    equal(pictures_behind(c, link_in(lab, chat, newer["case"])), [JPEG[:100]], "the screenshots behind the link of a digest")
    its_link = link_in(lab, chat, private["case"])
    equal((JPEG[:200] in pictures_behind(c, its_link), c.api.get(f"{its_link}/{private['id']}/picture", key=None).status), (False, 404),
          "that page without a login")

    c.api.must("DELETE", f"{V1}/monitors/{alert['monitor']['id']}")
    c.stop()
    c.start()
    equal(pictures_behind(c, link), [JPEG], "the screenshot of the link, after the alert has closed")
    equal(lab.cli(c, "alert", "picture", case.lower(), lab.file("shop.jpg")).returncode, 0, "saving it, closed and after a restart")
    with open(lab.file("shop.jpg"), "rb") as file:
        equal(file.read(), JPEG, "the file")
    for key in c.api.items(f"{V1}/keys"):
        if key["name"] == "acme":
            c.api.must("DELETE", f"{V1}/keys/{key['id']}")
    c.api.must("DELETE", f"{V1}/organizations/acme?purge=true")
    wait_for(lambda: not c.api.items(f"{V1}/organizations?removed=true"), "the purge")
    c.stop()
    with sqlite3.connect(os.path.join(c.dir, "store", "state.db")) as db:
        equal(db.execute("SELECT count(*) FROM object WHERE length(document) > 100000").fetchone(), (0,), "screenshots after the purge")


@needs(seconds=5)
def test_browser_capacity(lab: Lab) -> None:
    """Browser monitors go only to probes that have a browser and room for them, and explain says why the others have none."""
    c = lab.coordinator(quotas={"browser_checks": 1}).start()
    MockProbe(lab, c, "plain", browser_checks_per_minute=0)
    MockProbe(lab, c, "strict", browser_checks_per_minute=10, methods=["GET"])
    refused = c.api.call("POST", f"{V1}/monitors", {"name": "shop", "browser": "https://shop.test/", "regions": ["plain", "strict"]})
    for words in ("has no browser (package quorate-browser)", "sends no HEAD"):
        check(refused.status == 422 and words in refused.body.decode(), f"{words}: {refused}")

    small = MockProbe(lab, c, "small", browser_checks_per_minute=1)
    first, second, third = (add_monitor(c, name, interval="2m") for name in ("first", "second", "third"))

    def voters(monitor: str) -> list[str]:
        return [vote["probe"] for vote in c.explain(monitor)["votes"]]

    equal([voters(m) for m in (first, second, third)], [["small"], ["small"], []], "the voters")
    why = {r["probe"]: (r["why"], r["remedy"]) for r in c.explain(third)["refusals"]}
    equal(why["small"], ("has no browser capacity left (1 per minute)", "browser_checks_per_minute: 2"), "the reason")
    check("no browser capacity left" in lab.cli(c, "explain", "third").stdout, "the reason in the terminal")
    check("small" not in [r["probe"] for r in c.explain(first)["refusals"]], "a voter has room for its own monitor")
    c.api.must("POST", f"{V1}/monitors/first/pause", {"for": "1h"})
    wait_for(lambda: voters(third) == ["small"], "the room of the paused monitor to be used")
    c.api.must("POST", f"{V1}/monitors/first/resume")
    equal([voters(m) for m in (first, second, third)], [[], ["small"], ["small"]], "nobody is displaced")
    small.join(c, browser_checks_per_minute=2)
    wait_for(lambda: voters(first) == ["small"], "the larger capacity to be used")

    add_monitor(c, "within", organization="acme")
    over = c.api.call("POST", f"{V1}/monitors", {"name": "over", "organization": "acme", "browser": "https://shop.test/", "interval": "1m"})
    check("browser checks per minute; its quota is 1" in over.body.decode(), f"the quota: {over}")


@needs("virtual")
def test_browser_capacity_warning(lab: Lab) -> None:
    """A monitor that lacks seats for want of room gets a warning, also if the other monitors of its file take the room."""
    c = lab.coordinator().start()
    MockProbe(lab, c, "small", browser_checks_per_minute=1)
    MockProbe(lab, c, "large", browser_checks_per_minute=2)

    def apply(names: str, *options: str) -> list[tuple[str, str]]:
        monitors = [{"name": name, "browser": "https://shop.test/", "interval": "1m"} for name in names]
        done = lab.cli(c, "apply", "-f", write(lab.file("monitors.yml"), json.dumps({"monitors": monitors}, indent=1)), "--source", "git", *options)
        equal(done.returncode, 0, done.stderr)
        return re.findall(r"warning: (\w): interval: gets (\d) of 2 seats", done.stderr)

    for when in ("new", "unchanged"):
        equal(apply("abc"), [("b", "1"), ("c", "0")], f"the warnings about {when} monitors")
    equal([len(c.explain(name)["votes"]) for name in "abc"], [2, 1, 0], "the seats")
    done = lab.cli(c, "monitor", "add", "d", "--browser", "https://shop.test/")
    check(done.returncode == 0 and "gets 0 of 2 seats, because probes have no browser capacity left" in done.stderr, done.stderr)
    c.api.must("DELETE", f"{V1}/monitors/d")
    equal(apply("e", "--prune", "--prune-max", "3"), [], "the warnings if removed monitors leave their room")


@needs(seconds=8)
def test_browser_picture_after_restart(lab: Lab) -> None:
    """A screenshot that had not arrived when the coordinator ended is fetched from the first probe that is back. A backup has it."""
    c = lab.coordinator().start()
    probes = [MockProbe(lab, c, name, browser_checks_per_minute=10) for name in ("tokyo", "paris")]
    case = fail(c, probes, "shop")["case"]
    first, _ = next_request(probes)
    other = next(probe for probe in probes if probe is not first)
    c.stop()
    c.start()
    other.join(c, browser_checks_per_minute=10)
    other.send(next_request([other])[1], JPEG)
    equal(picture_of(c, case).body, JPEG, "the screenshot")

    new = lab.coordinator(name="new")
    for coordinator, command in ((c, "backup"), (new, "restore")):
        subprocess.run([c.argv[0], command, "-c", coordinator.path, lab.file("backup")], check=True, capture_output=True)
    c.stop()
    equal(picture_of(new.start(), case).body, JPEG, "the screenshot after a restore")


@needs(seconds=8)
def test_browser_second_opinion(lab: Lab) -> None:
    """Seats on probes that are full get second opinions too, and the screenshot does not come from a seat that was overruled."""
    c = lab.coordinator().start()
    regions = ("lima", "paris", "tokyo")
    probes = {name: MockProbe(lab, c, name, browser_checks_per_minute=1) for name in regions}
    probes |= {f"{name}2": MockProbe(lab, c, f"{name}2", name, browser_checks_per_minute=1) for name in regions}
    probes["oslo"] = MockProbe(lab, c, "oslo", browser_checks_per_minute=1)
    monitor = add_monitor(c, "shop", interval="1m", quorum={"seats": 4, "down": 2, "second_opinion": True})
    equal(c.explain(monitor)["second_opinion"]["without"], ["oslo"], "the regions without a second probe")

    voters = {vote["probe"]: vote["region"] for vote in c.explain(monitor)["votes"]}
    for name in voters:  # a seat counts only after it has reached the target
        probes[name].vote(monitor, "up")
    lab.wait_all_votes(c, monitor)
    for name in voters:
        probes[name].vote(monitor, "up") if name == "oslo" else probes[name].vote(monitor, "down", reason="browser.timeout")
    for name in voters:
        number = wait_for(lambda: probes[name].bursts, "the order of a round")[0]["first_round"]
        if name == "oslo":
            probes[name].vote(monitor, "up", round=number)
        else:
            probes[name].vote(monitor, "down", reason="browser.timeout", round=number)
    overruled = next(name for name in voters if name != "oslo")  # would be asked first
    for name in sorted(set(probes) - set(voters), key=lambda name: not name.startswith(voters[overruled])):
        copy = wait_for(lambda: [m for m in probes[name].assigned if m != monitor], "the request for an opinion")[0]
        if name.startswith(voters[overruled]):
            probes[name].vote(copy, "up")
        else:
            probes[name].vote(copy, "down", reason="browser.timeout")
    check(next_request(list(probes.values()))[0].name != overruled, "the screenshot is not that of the overruled seat")
