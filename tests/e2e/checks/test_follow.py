# SPDX-License-Identifier: MIT
"""`follow: true` follows redirects as a browser does, with probes and coordinators of every version."""
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from uuid import uuid4

from kit.api import FOLLOW, MONITORS, add_disabled, meaning
from kit.checks import Checks
from kit.old_state import OldState
from kit.probes import Joined
from kit.released import NOW, Released
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Site, run

RULES = "".join(f"location = /{n} {{ return 302 /{n - 1 or ''}; }}\n" for n in range(1, 22)) + """
    location = /loop { return 302 /loop; }
    location = /cookie { add_header Set-Cookie seen=1; if ($cookie_seen != 1) { return 302 /cookie; } return 200; }
    location = /door { add_header Set-Cookie seen=1; return 302 /inside; }
    location = /inside { if ($cookie_seen != 1) { return 403; } return 200; }
    location = /account { add_header Set-Cookie lang=en; return 302 /session; }
    location = /session { if ($http_cookie != "session=1") { return 401; } return 200; }
    location = /endless { add_header Set-Cookie n=$request_id; return 302 /endless; }
"""
TOO_MANY, LOOP = "http.too_many_redirects", "http.redirect_loop"


def step(**expect):
    return {"type": "journey", "steps": [{"name": "page", **({"expect": expect} if expect else {})}]}


CASES = [("20", FOLLOW, "ok"), ("21", FOLLOW, TOO_MANY), ("door", FOLLOW, "ok"), ("cookie", FOLLOW, "ok"),
         ("loop", FOLLOW, LOOP), ("endless", FOLLOW, TOO_MANY),
         ("6", {"expect": {"follow": 5}}, TOO_MANY), ("cookie", {"expect": {"follow": 20}}, LOOP),
         ("cookie", {**FOLLOW, "request": {"cookies": False}}, LOOP),
         ("account", {**FOLLOW, "request": {"headers": {"cookie": "session=1"}}}, "ok"),
         ("20", step(), "ok"), ("21", step(), TOO_MANY), ("20", step(follow=True), "ok"), ("6", step(follow=5), TOO_MANY)]


def run_cases(lab, programs):
    """A probe of PROGRAMS checks the cases for the current coordinator."""
    site, door = Site(lab, rules=RULES), f"127.0.0.1:{free_port()}"
    c = lab.coordinator(door={"listen": door, "addresses": [door]}).start()
    lab.regions(c, ["tokyo"])
    probe = programs.run(Joined(lab, "tokyo-1", per_destination=1000))
    equal(probe.join(lab.secret(lab.cli(c, "probe", "add", probe.name, "--region", "tokyo").stdout.strip()) + "\n").returncode, 0, "the probe joins")
    probe.token()
    lab.wait_connected(c, probe.start())
    ids = [c.api.must("POST", MONITORS, {"name": str(i), "type": "http", "target": site.url + path, "interval": "10s", **options})["id"]
           for i, (path, options, _) in enumerate(CASES)]
    for id, (path, options, reason) in zip(ids, CASES):
        equal(wait_for(lambda: c.api.items(f"{MONITORS}/{id}/results"), "a result", 60)[-1].get("reason", "ok"), reason, f"/{path} with {options}")


@needs("peers", seconds=10)
def test_follow(lab: Lab) -> None:
    """20 redirects with cookies, also in a step. Stated numbers and `cookies: false` hold, and loops are down."""
    run_cases(lab, NOW)


@needs("peers", "released", seconds=40)
def test_follow_released_probes(lab: Lab) -> None:
    """Probes of the previous release give the same results."""
    run_cases(lab, Released())


@needs("released")
def test_follow_stored(lab: Lab) -> None:
    """Monitors that 0.3.0 has stored keep their meaning in an upgrade, an export, an edit and a rollback, and `--follow` can be turned off again."""
    released = Released()
    c = lab.coordinator(**OldState(lab, "follow-0.3.0").conf).start(60)  # old=FOLLOW, old_step=step(), switched={}
    add_disabled(c, new=FOLLOW, new_step=step(), five=step(follow=5), plain={**FOLLOW, "request": {"cookies": False}})
    wanted = {"old": (5, False), "old_step": 5, "switched": (0, False), "new": (20, True), "new_step": 20, "five": 5, "plain": (20, False)}
    equal(meaning(c), wanted, "after the upgrade")
    for programs in NOW, released:
        commands = [f"monitor set {name} --memo {programs is NOW}" for name in wanted] + ["monitor set switched --follow", "monitor set switched --follow 0"]
        for command in commands:
            equal(programs.quorate(lab, c, *command.split()).returncode, 0, command)
        equal(programs.quorate(lab, c, "apply", "-f", "-", input=programs.quorate(lab, c, "export").stdout).returncode, 0, "the export is applied")
        equal(meaning(c), wanted, f"after the commands of {programs.folder}")
    c.stop()
    equal(meaning(released.run(c).start(60)), wanted, "after the rollback")


@needs(check=True)
def test_follow_set_keeps_cookies(lab: Lab) -> None:
    """`monitor set` changes the cookies of a monitor that follows redirects only on request, and says what became of them."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    add_disabled(c, m={"expect": {"follow": False}})
    for words, wanted, note in [("--follow", (20, True), "now kept"), ("--follow=5", (5, True), "stay on"), ("--no-cookies", (5, False), ""),
                                ("--follow", (20, False), "stay off"), ("--cookies", (20, True), ""), ("--header Cookie:a=1", (20, True), "stay on"),
                                ("--memo text", (20, True), ""), ("--unset request.cookies", (20, False), ""),
                                ("--unset request.headers", (20, False), ""), ("--follow=0", (0, False), ""), ("--follow --no-cookies", (20, False), "")]:
        said = lab.cli(c, "monitor", "set", "m", *words.split()).stderr
        equal(meaning(c)["m"], wanted, words)
        check(note in said and ("Cookies" in said) == bool(note), f"{words}: {said}")


@needs(check=True)
def test_follow_from_organization(lab: Lab) -> None:
    """An option that needs `follow` is rejected if the organization's defaults turn that off."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    NOW.quorate(lab, c, "apply", "-f", "-", input="organizations: [{name: acme}, {name: plain, defaults: {expect: {follow: false}}}]")
    for org in "acme", "plain":
        monitor = f"organization: {org}, http: 'http://127.0.0.1:9/', request: {{cookies: true}}"
        for words, text in [("apply -f -", f"monitors: [{{name: a, {monitor}}}]"), ("monitor add -f -", f"{{name: b, {monitor}}}"),
                            (f"monitor add c --org {org} --http http://127.0.0.1:9/ --cookies", "")]:
            done = NOW.quorate(lab, c, *words.split(), input=text)
            equal((done.returncode == 0, "expect.follow" in done.stderr), (org == "acme", org == "plain"), f"{words}: {done.stderr}")
    equal(meaning(c), dict.fromkeys("abc", (20, True)), "the monitors")


@needs(seconds=3)
def test_follow_one_return(lab: Lab) -> None:
    """A flood filter sends a visitor back to the same URL, without a cookie. That is up, as for curl. A loop is one at every limit."""
    admitted: list[str] = []

    class Filter(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            first = self.path.split("/")[1]
            to = {"": f"/admit/{uuid4()}", "admit": "/", "closed": f"/deny/{uuid4()}", "deny": "/closed", "self": "/self", "a": "/b", "b": "/a"}[first]
            if first == "admit":
                admitted.append(self.path)
            elif first == "" and admitted:
                admitted.pop()
                to = ""
            self.send_response_only(302 if to else 200)
            if to:
                self.send_header("Location", to)
            self.end_headers()

    site = HTTPServer(("127.0.0.1", 0), Filter)
    Thread(target=site.serve_forever, daemon=True).start()
    lab.closers.append(site.shutdown)
    url, checks = f"http://127.0.0.1:{site.server_port}", Checks(lab, allow=["127.0.0.0/8"])
    run("curl", "-sSfL", "--noproxy", "*", url + "/")
    for path, limit, reason in (("/", 20, "ok"), ("/", 2, "ok"), *((path, limit, LOOP) for path in ("/self", "/a", "/closed") for limit in (1, 2, 3, 20))):
        r, = checks.result("http", url + path, "--follow", str(limit), status=0 if reason == "ok" else 2)
        equal(r["reason"], reason, f"{path} with a limit of {limit}: {r}")
