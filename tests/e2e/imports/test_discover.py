# SPDX-License-Identifier: MIT
"""quorate discover: a monitor for each target of a source, and what happens when targets, sources and the coordinator come and go."""
import http.server
import json
import os
import re
import signal
import subprocess
import threading
from typing import Any

from kit.clocks import WallClock
from kit.importing import GONE, Discovery
from lab import BUILD, ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Site

DAY = 86400


@needs(seconds=12)
def test_discover(lab: Lab) -> None:
    """Targets appear, disappear, return and are removed a week later, over kill -9 of the coordinator; a broken source changes nothing; other monitors stay."""
    clock = WallClock(lab, "coordinator")
    coordinator = lab.coordinator(prefix=clock.prefix).start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    on = lambda *names: {name: "on" for name in names}

    d.list("a", "b", "c", "d", "e", "f")
    check("6 created" in d.look("--dry-run") and d.monitors() == {}, "a dry run")
    check("+ create     a" in d.look(), "what is created is named")
    equal(d.monitors(), on(*"abcdef"), "a monitor for each target")
    check("0 created, 0 updated, 0 resumed, 0 paused, 0 removed" in d.look(), "a second look changes nothing")
    before = {m["id"] for m in coordinator.api.items("/api/v1/monitors")}
    d.list("a", "b", "c", "d", "e", "f", team="web\", \"enabled\": false, \"x\": \"")
    check("6 updated" in d.look(), "labels that change")
    check(all(m["enabled"] and m["labels"]["team"].startswith("web\"") for m in coordinator.api.items("/api/v1/monitors?effective=true")),
          "a label's text adds no option")

    d.list("b", "c", "d", "e", "f")
    check("! pause      a" in d.look(), "a target that disappears")
    equal(d.monitors(), {**on(*"bcdef"), "a": GONE}, "its monitor is paused")
    d.list("a", "b", "c", "d", "e", "f")
    check("> resume     a" in d.look(), "the target is back")
    equal({m["id"] for m in coordinator.api.items("/api/v1/monitors")}, before, "the monitors are the same ones")

    broken = {"half a file": read(d.targets)[:-9], "an empty one": "", "an empty list": "[]", "no list": "{}x"}
    for what, text in broken.items():
        write(d.targets, text)
        check("fleet: " in d.look(code=1), what)
    d.list("a", "b", "c")
    check("3 of them can still alert" in d.look(code=1), "half of the targets are missing")
    os.unlink(d.targets)
    check("there is no file" in d.look(code=1), "no file")
    equal(d.monitors(), on(*"abcdef"), "all monitors stay")

    lab.cli(coordinator, "monitor", "pause", "b", "--reason", "rack 7")
    d.list("c", "d", "e", "f")
    d.look()
    equal(d.monitors(), {**on(*"cdef"), "a": GONE, "b": "rack 7"}, "a person's pause stays")
    coordinator.kill()
    check("nothing is listening" in d.look(code=1), "a coordinator that is away")
    coordinator.start()
    clock.set(6 * DAY)
    d.look()
    equal(d.monitors(), {**on(*"cdef"), "a": GONE, "b": GONE}, "six days later, after the restart")
    clock.set(8 * DAY)
    check("- remove     a" in d.look(), "eight days later")
    equal(d.monitors(), {**on(*"cdef"), "b": GONE}, "it is removed, but a person's pause keeps the other one")

    coordinator.api.must("POST", "/api/v1/monitors", {"name": "mine", "ping": "192.0.2.1"})
    d.list("b", "c", "d", "e", "f", "mine", "g")
    said = d.look(code=1)
    check("no monitor 'mine': " in said and "'mine' is registered already" in said and "1 created" in said, said)
    equal(d.monitors()["b"], "rack 7", "the pause that is left after the return of a target")
    equal(coordinator.api.must("GET", "/api/v1/monitors/mine")["type"], "ping", "a monitor that somebody else has registered")
    d.list("c")
    check("! pause      g" in d.look("--any-loss"), "a loss that is true")
    equal(lab.cli(coordinator, "monitor", "remove", "--source", "discover/fleet", "--yes").returncode, 0, "all monitors of a source")
    equal([m["name"] for m in coordinator.api.items("/api/v1/monitors")], ["mine"], "what is left")


@needs("virtual")
def test_discover_large_loss(lab: Lab) -> None:
    """Of too many targets that leave, those that work are paused. A dead one alerts until it returns or the loss is accepted, and new ones are added."""
    site, c = Site(lab), lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo").start())
    d = Discovery(lab, c, template={"name": "{label name}", "external_id": "{label name}", "http": "{address}", "interval": "5s"})
    dead = f"http://127.0.0.1:{free_port()}/"

    def publish(names: str) -> None:
        write(d.targets, json.dumps([{"targets": [(dead if name == "x" else site.url) + f"?{name}"], "labels": {"name": name}} for name in names]))

    publish("abcdijx")
    d.look()
    publish("ab")
    check("5 of them can still alert" in d.look(code=1), "a list that lacks most targets is reported")
    equal(d.monitors(), dict.fromkeys("abcdijx", "on"), "the monitors of such a list")
    publish("abcdijx")
    d.look()
    for names in "abeij", "abefghij":
        publish(names)
        check("1 of them can still alert" in d.look(code=1), "the dead target is reported")
        equal(d.monitors(), {**dict.fromkeys(names + "x", "on"), "c": GONE, "d": GONE}, "the monitors")
    check("--only fleet --any-loss" in " ".join(lab.cli(c, "status").stdout.split()), "the status has the command")
    lab.wait_state(c, "x", "down")
    for names, options, code in ("abx", ["--any-loss"], 0), ("e", [], 1), ("e", ["--any-loss"], 0):
        publish(names)
        d.look(*options, code=code)
        equal(c.api.must("GET", "/api/v1/status").get("missing_targets"), {"fleet": 3} if code else None, f"the status with {names} {options}")
    equal(d.monitors()["x"], GONE, "the accepted loss")


@needs()
def test_discover_pauses(lab: Lab) -> None:
    """A timed pause of all monitors revives neither a retired one nor one whose target is gone, and discovery ends only its own pause."""
    clock = WallClock(lab, "coordinator")
    coordinator = lab.coordinator(prefix=clock.prefix).start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator, max_loss="100%", remove_after="1h")

    def run(*argv: str) -> str:
        done = lab.cli(coordinator, "monitor", *argv)
        equal(done.returncode, 0, done.stderr)
        return done.stdout + done.stderr

    d.list("live", "retired", "gone", "leaves", "returns")
    d.look()
    run("pause", "retired")
    d.list("live", "retired", "leaves")
    d.look()
    run("pause", "--source", "discover/fleet", "--for", "1d", "--yes")
    shown = run("show", "gone")
    check(shown.count("paused by") == 2 and GONE in shown, shown)
    check(re.search(r"^resumes +only when it is resumed: a pause has no end", shown, re.M) and re.search(r"^until +no end", shown, re.M), shown)
    check("until it is resumed" in coordinator.explain("gone")["sentence"], "explain names the pause without an end")
    check(re.search(r"^resumes +\d{4}-", run("show", "live"), re.M), "the end of a timed pause")
    equal({line.split()[0] for line in run("list").splitlines() if "ends in" in line}, {"live", "leaves"}, "monitors that resume by themselves")
    d.list("live", "retired", "returns")
    check("1 resumed, 1 paused" in d.look(), "one target returns, and one leaves")
    equal(d.monitors(), {"live": "?", "retired": "?", "gone": "?", "leaves": GONE, "returns": "?"}, "the newest pauses")
    clock.set(DAY // 2)
    check("0 paused, 0 removed" in d.look(), "a pause postpones the removal")
    coordinator.kill()
    coordinator.start()
    clock.set(2 * DAY)
    wait_for(lambda: d.monitors()["live"] == "on", "the end of the timed pause")
    equal(d.monitors(), {"live": "on", "retired": "?", "gone": GONE, "leaves": GONE, "returns": "on"}, "the other pauses")
    check("2 removed" in d.look(), "the removal, counted from discovery's own pause")
    run("pause", "retired", "--reason", "a second one")
    timed = run("pause", "retired", "--for", "1h", "--reason", "warm-up")
    check(re.search(r"will stay paused .* has no end .*reason: a second one", timed), timed)
    check("will stay" not in run("pause", "retired", "--reason", "a third one"), "a pause that no other outlasts")
    run("resume", "retired")
    equal(d.monitors()["retired"], "on", "resume ends all pauses")
    coordinator.api.must("POST", "/api/v1/monitors", {"name": "off", "tcp": "127.0.0.1:9", "enabled": False})
    run("pause", "off", "--for", "1h")
    check("when it is enabled" in run("show", "off") and "by its definition" in coordinator.explain("off")["sentence"], "a disabled monitor")


@needs("virtual")
def test_discover_resume(lab: Lab) -> None:
    """A resume by filter keeps discovery's pause. The service restores it after a resume by name, with an unchanged source and a rejected target."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    d.list("live", "gone")
    d.look()
    d.list("live")
    d.look()
    lab.cli(coordinator, "monitor", "pause", "--org", "default", "--yes", "--reason", "deploy")
    done = lab.cli(coordinator, "monitor", "resume", "--org", "default", "--yes")
    check(done.returncode == 0 and f"Monitor gone stays paused: {GONE}." in done.stderr and "live is checked again" in done.stderr, done.stderr)
    equal(d.monitors(), {"live": "on", "gone": GONE}, "the monitors after a resume by filter")

    key = write(lab.file("key"), coordinator.api.key + "\n", 0o600)
    write(d.conf, json.dumps({"url": f"http://127.0.0.1:{coordinator.port}", "key_file": key, "sources": [d.source]}))
    service = Child(lab, "discover", [os.path.join(BUILD, "quorate"), "discover", "-c", d.conf])
    service.ends = (-signal.SIGTERM,)
    service.start()
    for names in (["live", "new"], ["live", "new", "newer", "no host"]):
        d.list(*names)
        wait_for(lambda: len(d.monitors()) == len({*names, "gone"} - {"no host"}), "the new monitor")
        for _ in range(2):
            check("gone is checked again" in lab.cli(coordinator, "monitor", "resume", "gone").stderr, "a resume by name")
            wait_for(lambda: d.monitors()["gone"] == GONE, "the pause to return")
    equal(service.text().count("discover.refused"), 1, "reports of the rejected target")


@needs()
def test_discover_during_bulk_pause(lab: Lab) -> None:
    """A target that leaves during a pause without an end stays paused after it. A bulk pause continues after a monitor that rejects it."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    everything = ("--source", "discover/fleet", "--yes")
    d.list(*"abcd")
    d.look()
    lab.cli(coordinator, "monitor", "pause", *everything)
    d.list(*"abc")
    check("1 paused" in d.look(), "a paused monitor loses its target")
    lab.cli(coordinator, "monitor", "resume", *everything)
    equal(d.monitors(), {"a": "on", "b": "on", "c": "on", "d": GONE}, "the monitors after the resume")

    for i in range(100):
        coordinator.api.must("POST", "/api/v1/monitors/b/pause", {"reason": f"deploy {i}"})
    done = lab.cli(coordinator, "monitor", "pause", *everything, "--reason", "work")
    check(done.returncode == 1 and "monitor b could not be paused" in done.stderr and "3 of 4 monitors are paused" in done.stderr, done.stderr)
    equal(d.monitors(), {"a": "work", "b": "deploy 99", "c": "work", "d": "work"}, "the newest pauses")


@needs("virtual")
def test_discover_at_once(lab: Lab) -> None:
    """Several looks at the same source and other changes at the same time: each monitor is there once, and nobody's change is lost."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    names = [f"m{i}" for i in range(60)]
    d.list(*names)
    looks = [d.begin() for _ in range(4)]
    for i in range(20):
        equal(coordinator.api.call("POST", "/api/v1/monitors", {"name": f"other {i}", "ping": "192.0.2.1"}).status, 201, "somebody else's monitor")
    for look in looks:
        said = look.communicate(timeout=120)[0]
        equal(look.returncode, 0, f"exit code of a look: {said}")
    equal(sorted(d.monitors()), sorted(names), "the monitors")
    equal(len(coordinator.api.items("/api/v1/monitors")), len(names) + 20, "all monitors")

    names += [f"n{i}" for i in range(600)]
    d.list(*names)
    look = d.begin()
    wait_for(lambda: len(d.monitors()) > 60 or look.poll() is not None, "the first part", 60)
    coordinator.kill()
    coordinator.start()
    look.communicate(timeout=120)
    d.look()
    equal(sorted(d.monitors()), sorted(names), "the monitors after a crash of the coordinator in between")


@needs()
def test_discover_customers(lab: Lab) -> None:
    """A source's monitors belong to the organization that its file names, or to that of the key; they can move to another one."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    made = coordinator.api.must("POST", "/api/v1/keys", {"name": "of globex", "role": "editor", "organization": "globex"})
    owners = lambda: sorted((m["organization"], m["name"], "pause" in m) for m in coordinator.api.items("/api/v1/monitors"))

    d = Discovery(lab, coordinator, organization="acme")
    d.list("a", "b")
    check("2 created" in d.look(), "acme's monitors")
    operator, coordinator.api.key = coordinator.api.key, lab.secret(made["secret"])
    check("for organization 'globex' only" in d.look(code=1), "a key of another organization")
    Discovery(lab, coordinator)
    check("2 created" in d.look(), "those of the key's organization, with the same names")
    coordinator.api.key = operator
    equal(owners(), [("acme", "a", False), ("acme", "b", False), ("globex", "a", False), ("globex", "b", False)], "all monitors")
    lab.cli(coordinator, "monitor", "remove", "--org", "globex", "--yes")

    Discovery(lab, coordinator, organization="initech")
    check("2 of them can still alert" in d.look(code=1), "another organization in the file")
    check("2 paused" in d.look("--any-loss"), "the same, and it is meant")
    equal(owners(), [("acme", "a", True), ("acme", "b", True), ("initech", "a", False), ("initech", "b", False)], "all monitors afterwards")


class Inventory:
    """An http_sd server with an ETag, which wants a token."""

    def __init__(self, lab: Lab) -> None:
        self.names, self.token = ["a"], lab.secret("token-of-the-inventory")
        self.answers: list[int] = []
        inventory = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                etag = '"' + "-".join(inventory.names) + '"'
                status = 401 if self.headers["Authorization"] != "Bearer " + inventory.token else 200
                status = 304 if status == 200 and self.headers["If-None-Match"] == etag else status
                body = json.dumps([{"targets": [f"{n}.example" for n in inventory.names]}]).encode() if status == 200 else b""
                inventory.answers.append(status)
                self.send_response(status)
                self.send_header("ETag", etag)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *args: Any) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()
        lab.closers.append(self.server.shutdown)
        self.url = f"http://127.0.0.1:{self.server.server_port}/targets"


@needs("virtual")
def test_discover_service(lab: Lab) -> None:
    """The service waits for a coordinator that is away, follows an http_sd source, only lists the monitors while all stays the same, and reports a failure once."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    inventory = Inventory(lab)
    token, key = write(lab.file("token"), inventory.token + "\n", 0o600), write(lab.file("key"), coordinator.api.key + "\n", 0o600)
    d = Discovery(lab, coordinator, file_sd=None, http_sd=inventory.url, token_file=token)
    write(d.conf, json.dumps({"url": f"http://127.0.0.1:{coordinator.port}", "key_file": key, "sources": [d.source]}))
    coordinator.stop()
    service = Child(lab, "discover", [os.path.join(BUILD, "quorate"), "discover", "-c", d.conf])
    service.ends = (-signal.SIGTERM,)
    service.start()
    wait_for(lambda: "discover.failed" in service.text(), "a report that the coordinator is away")
    coordinator.start()
    wait_for(lambda: list(d.monitors()) == ["a.example"], "the monitor, when the coordinator is back")
    wait_for(lambda: "discover.works" in service.text(), "a report that all is well")

    wait_for(lambda: inventory.answers[-3:] == [304] * 3, "three answers without a change")
    requests = lambda: sum(float(line.split()[-1]) for line in coordinator.api.get("/metrics").body.decode().splitlines()
                           if line.startswith("quorate_api_requests_total"))
    seen, before = len(inventory.answers), requests()
    wait_for(lambda: len(inventory.answers) >= seen + 5, "five more looks")
    # One request is this test's own, and a look that had already read the source may add another.
    check(requests() - before <= len(inventory.answers) - seen + 2, "one request to the coordinator for each look")
    inventory.names.append("b")
    wait_for(lambda: sorted(d.monitors()) == ["a.example", "b.example"], "another target")
    inventory.token += "x"
    wait_for(lambda: "responded with status 401" in service.text(), "a refusal by the source")
    seen = len(inventory.answers)
    wait_for(lambda: len(inventory.answers) >= seen + 2, "two more looks")
    equal(service.text().count("status 401"), 1, "reports of it")
    equal(set(d.monitors().values()), {"on"}, "the monitors stay")


@needs()
def test_discover_unreadable_sources(lab: Lab) -> None:
    """The unit's command fails if it can read no source, and goes on if it can read one."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    broken = {**d.source, "name": "broken", "file_sd": None, "program": ["false"]}
    conf = {"url": f"http://127.0.0.1:{coordinator.port}", "key_file": write(lab.file("key"), coordinator.api.key + "\n", 0o600)}
    argv = ["discover", "--require-source", "-c", write(d.conf, json.dumps({**conf, "sources": [broken]}))]
    done = lab.cli(coordinator, *argv)
    check(done.returncode == 1 and "no source could be read" in done.stderr, str(done))
    write(d.conf, json.dumps({**conf, "sources": [broken, d.source]}))
    d.list("a")
    service = Child(lab, "discover", [os.path.join(BUILD, "quorate"), *argv])
    service.ends = (-signal.SIGTERM,)
    service.start()
    wait_for(lambda: "a" in d.monitors(), "the first scan")
    d.list("a", "b")
    wait_for(lambda: "b" in d.monitors(), "a later scan")


PROGRAMS = {
    "echo '[{\"targets\": [\"a.example\"]}]'": (0, "1 created"),
    "echo '[{\"targets\": [\"a.example\"]}]'; exit 3": (1, "exited with status 3"),
    "echo '[{\"targets\": [\"a.example\"]}]'; sleep 60 & exit 0": (0, "1 targets"),
    "sleep 60": (1, "exceeded its timeout"),
    "while :; do echo y; sleep 0.1; done": (1, "exceeded its timeout"),
    "cat /dev/zero": (1, "too large"),
    "kill -9 $$": (1, "was killed by signal 9"),
    "test -z \"$QUORATE_API_KEY\" || exit 4; exit 5": (1, "exited with status 5"),
}


@needs()
def test_discover_program(lab: Lab) -> None:
    """What a program prints becomes monitors; one that fails, prints too much or does not end changes nothing, and none of its processes stays."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    for script, (code, words) in PROGRAMS.items():
        d = Discovery(lab, coordinator, file_sd=None, program=["sh", "-c", script], timeout="1s" if "timeout" in words else "30s")
        said = d.look(code=code)
        check(words in said, f"{script}: {said}")
    check("sleep 60" not in subprocess.run(["ps", "-eo", "args"], capture_output=True, text=True).stdout, "no process is left")
    d = Discovery(lab, coordinator, file_sd=None, program=["/no/such/program"])
    check("cannot run /no/such/program: No such file" in d.look(code=1), "a program that does not exist")


@needs()
def test_discover_refused(lab: Lab) -> None:
    """A target that is wrong does not keep the others away; if the template is wrong, the coordinator is not asked again and again."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    d = Discovery(lab, coordinator)
    d.list("a", "b", "no host", "x" * 200)
    said = d.look(code=1)
    check("no monitor 'no host': tcp: " in said and "2 created" in said and "2 refused" in said, said)
    d = Discovery(lab, coordinator, template={"name": "{label name}", "tcp": "{host}:443", "regions": ["osaka"]})
    d.list("a", "b", *(f"x{i}" for i in range(100)))
    said = d.look(code=1)
    check("'osaka'" in said and "rejected too many monitors" in said and said.count("no monitor") == 10, said)


# A mock: there is no AWS here. It wants the arguments that `aws` has to get, and prints what aws-cli 1.45 prints for them when a
# server on loopback answers as DescribeInstances is documented.
AWS = """#!/bin/sh
[ "$*" = "ec2 describe-instances --region eu-central-1 --output json --filters Name=instance-state-name,Values=running \
Name=tag:monitor,Values=yes Name=tag-key,Values=team --query Reservations[].Instances[] | [?PublicIpAddress].{targets: [PublicIpAddress], \
labels: {id: InstanceId, name: Tags[?Key=='Name'] | [0].Value, dns: PublicDnsName, zone: Placement.AvailabilityZone, \
private: PrivateIpAddress, \\"team\\": Tags[?Key=='team'] | [0].Value}}" ] || { echo "not expected: $*" >&2; exit 252; }
cat <<'END'
[
    {
        "targets": [
            "192.0.2.1"
        ],
        "labels": {
            "id": "i-0abc",
            "name": "web 1",
            "dns": "a.example",
            "zone": "eu-central-1a",
            "private": "10.0.0.1",
            "team": "ops"
        }
    },
    {
        "targets": [
            "192.0.2.3"
        ],
        "labels": {
            "id": "i-0def",
            "name": null,
            "dns": null,
            "zone": null,
            "private": null,
            "team": "web"
        }
    }
]
END
"""


@needs()
def test_discover_aws(lab: Lab) -> None:
    """The program for instances of AWS, with a mock in place of `aws`: tags choose and become labels, and it says so when `aws` is missing."""
    coordinator = lab.coordinator().start()
    lab.regions(coordinator, ["tokyo"])
    program = ["/bin/sh", os.path.join(ROOT, "cli/discover/discover-aws"), "--tag", "monitor=yes", "--tag", "team", "--label", "team",
               "--", "--region", "eu-central-1"]
    d = Discovery(lab, coordinator, file_sd=None, program=program, template={"name": "{label name}", "ping": "{host}", "service": "{label team}"})
    usual = lab.env["PATH"]
    os.mkdir(lab.file("bin"))
    lab.env["PATH"] = lab.file("bin")
    check("there is no program 'aws' here" in d.look(code=1), "a machine without the AWS CLI")
    write(lab.file("bin/aws"), AWS, 0o755)
    lab.env["PATH"] = lab.file("bin") + ":" + usual
    d.look()
    found = {m["name"]: (m["target"], m["service"]) for m in coordinator.api.items("/api/v1/monitors")}
    equal(found, {"web 1": ("192.0.2.1", "ops"), "192.0.2.3": ("192.0.2.3", "web")}, "the monitors")


@needs()
def test_discover_aws_japanese_tags(lab: Lab) -> None:
    """Tags in any script reach `aws`, for which a mock stands in; characters that have a meaning in its expressions do not."""
    os.mkdir(lab.file("bin"))
    write(lab.file("bin/aws"), """#!/bin/sh\nprintf '%s\\n' "$@"\n""", 0o755)

    def run(*options: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(["/bin/sh", os.path.join(ROOT, "cli/discover/discover-aws"), *options], capture_output=True, encoding="utf-8",
                              env={"PATH": lab.file("bin") + ":/usr/bin:/bin"}, check=False)

    passed = run("--tag", "環境=本番", "--label", "担当").stdout
    check("\nName=tag:環境,Values=本番\n" in passed and "Tags[?Key=='担当']" in passed, passed)
    for tag in ("環境=本番,x", "環'境", "環境=*", "環境=", "環境\n"):
        equal(run("--tag", tag).returncode, 2, f"the exit status for {tag!r}")
