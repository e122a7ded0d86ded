# SPDX-License-Identifier: MIT
"""The roles on a host whose files an operator has written or edited."""
import glob
import json
import os
import runpy
import shutil

import yaml

from deployment.fleet import HERE, Fleet
from deployment.published import debian_packages
from kit.ansible import HOOK, Local
from kit.hosts import Host
from kit.manual_hosts import as_user, block, bring_packages
from kit.playbook import Recap
from lab import ROOT, Api, Lab, check, equal, read, wait_for, write
from needs import needs
from peers import Network, Receiver

COORDINATOR, PROBE = "/etc/quorate/coordinator.yml", "/etc/quorate/probe.yml"
EGRESS = "/etc/systemd/system/quorate-probe.service.d/egress.conf"
OPS, CHAT = {"name": "ops", "webhook": HOOK}, {"name": "chat", "slack": HOOK}


# path, installed, last written by the role, new, discard -> what is refused
CASES = [
    (COORDINATOR, {"channels": [OPS], "heartbeats": [{"url": HOOK}], "door": {"listen": ":1", "acme": {"email": "a"}}, "single_sign_on": {"issuer": HOOK}},
     None, {"door": {"listen": ":2"}}, [], "channels, heartbeats, door.acme, single_sign_on"),
    (COORDINATOR, {"channels": [OPS, CHAT]}, None, {"channels": [CHAT]}, [], "channels[ops]"),
    (COORDINATOR, {"channels": [OPS, CHAT]}, None, {"channels": [CHAT, OPS]}, [], ""),
    (COORDINATOR, {"channels": [{**OPS, "kinds": ["down"]}]}, None, {"channels": [OPS]}, [], "channels[ops].kinds"),
    (COORDINATOR, {"heartbeats": [{"url": "b"}, {"url": HOOK}]}, None, {"heartbeats": [{"url": "b"}]}, [], "heartbeats[1]"),
    (COORDINATOR, {"door": {"addresses": ["a:1"], "former_ports": [2]}}, None, {"door": {"addresses": ["b:1"]}}, [], ""),
    (COORDINATOR, "channels: []\nheartbeats:\nretention_days: '9'\n", None, {"retention_days": 30}, [], ""),
    (COORDINATOR, {"channels": [OPS, CHAT]}, {"channels": [OPS, CHAT]}, {}, [], ""),
    (COORDINATOR, {"channels": [OPS, CHAT]}, {"channels": [OPS]}, {}, [], "channels[chat]"),
    (COORDINATOR, {"channels": [OPS, CHAT]}, {"channels": [OPS]}, {}, ["channels"], ""),
    (COORDINATOR, {"channels": [OPS], "url": "a", "outbox_mib": 1}, None, {}, "channels, url,outbox", "outbox_mib"),
    (COORDINATOR, {"channels": [OPS]}, None, {}, "coordinator.yml", ""),
    (COORDINATOR, f"url: a\nchannels: [{HOOK}: }}\n", None, {}, [], "not valid YAML (line 2)"),
    (COORDINATOR, "channels: [", None, {}, "coordinator.yml", ""),
    (PROBE, {"allow": ["10.0.0.0/8"], "anchors": [{"http": HOOK}]}, None, {}, [], "allow, anchors"),
    (PROBE, {"allow": ["10.0.0.0/8", "fd00::/8"]}, None, {"allow": ["fd00::/8", "172.16.0.0/12"]}, [], "allow[0]"),
    (PROBE, "# only comments\n", None, {"allow": ["10.0.0.0/8"]}, [], ""),
    (EGRESS, "[Service]\nIPAddressAllow=localhost 192.0.2.1\n", None, "[Service]\nIPAddressAllow=localhost\n", [], "IPAddressAllow[1]"),
    (EGRESS, "[Service]\nIPAddressAllow=a \\\n b\n", None, "IPAddressAllow=b\nIPAddressAllow=a\n", [], ""),
    (EGRESS, "IPAddressAllow=a\nNice=5\n", "IPAddressAllow=a\n", "", [], "Nice"),
    ("/etc/quorate/store.password", HOOK, None, "another\n", [], ""),
]


@needs(seconds=1)
def test_ansible_review(lab: Lab) -> None:
    """Which settings a role refuses to remove. Its result has no values."""
    review = runpy.run_path(os.path.join(ROOT, "ansible/plugins/filter/review.py"))["review"]
    for path, *versions, discard, refused in CASES:
        installed, written, new = (json.dumps(v) if isinstance(v, dict) else v for v in versions)
        found = {"files": {path: {"installed": installed, "written": written}}, "directory": "/copies"}
        result = review([{"path": path, "secret": new}], found, discard, "discard", "host")
        what = f"{installed} -> {new}: {result}"
        equal(bool(result["errors"]), bool(refused), what)
        check(not refused or f"lacks: {refused}." in result["errors"][0] or f"is {refused}," in result["errors"][0], what)
        check(HOOK not in str(result), what)


def shows(recap: Recap, *lines: str) -> None:
    equal([line for line in lines if f"\n{line}\n" not in recap.text], [], f"lines that are missing in {recap.text[-5000:]}")


def channels() -> list[str]:
    return [channel["name"] for channel in yaml.safe_load(read(COORDINATOR)).get("channels", [])]


@needs("netns", "root", "peers", "slow", seconds=40)
def test_ansible_adopt_coordinator(lab: Lab) -> None:
    """The channels of a quick-start server stop the role until the inventory has them. So does one that is added by hand later."""
    host = Local(lab, "coordinator")
    door = {"listen": "0.0.0.0:7443", "addresses": ["coordinator.example.net:7443"]}
    original = read(COORDINATOR) + f"channels: {json.dumps([OPS])}\n"
    write(COORDINATOR, original)
    for options in (["--check"], []):
        host.play(*options, refused="coordinator.yml has settings that the inventory lacks: channels.", **door)
    shows(host.play("--check", channels=[OPS], **door), "~ door.listen", "+ door.addresses", "+ url")
    equal((read(COORDINATOR), os.path.exists(host.directory)), (original, False), "the host after refusals and check mode")

    check("The previous version is copied" in " ".join(host.play(channels=[OPS], **door).text.split()), "the warning")
    equal((channels(), host.copies()), (["ops"], [original]), "channels and copies after the adoption")
    equal(host.play(channels=[OPS], **door).sum("changed"), 0, "changes of the second run")

    edited = read(COORDINATOR).replace("channels:\n", f"channels:\n- {json.dumps(CHAT)}\n")
    write(COORDINATOR, edited)
    host.play(refused="-e 'quorate_coordinator_discard=channels[chat]'", channels=[OPS], **door)
    shows(host.play("-e", "quorate_coordinator_discard=channels[chat]", channels=[OPS], **door), "- channels[chat]")
    equal((channels(), host.copies()), (["ops"], [original, edited]), "after a channel was discarded")

    recap = host.play(**door)
    shows(recap, "- channels")
    equal((channels(), len(host.copies()), "is copied" in recap.text), ([], 2, False), "after the variable was removed")


def wake_after() -> str | None:
    return yaml.safe_load(read(COORDINATOR)).get("wake_after")


@needs("netns", "root", "peers", "long", seconds=50)
def test_ansible_wake_after(lab: Lab) -> None:
    """A run adds no wake_after, keeps an installed one, and the inventory wins."""
    host = Local(lab, "coordinator")
    door = {"listen": "0.0.0.0:7443", "addresses": ["coordinator.example.net:7443"]}
    host.play(**door)
    equal(wake_after(), None, "wake_after of a new installation")
    write(COORDINATOR, read(COORDINATOR) + "wake_after: 2m\n")
    for options, settings, expected in (([], {}, "2m"), ([], {"wake_after": "0s"}, "0s"), (["-e", "quorate_coordinator_discard=wake_after"], {}, None)):
        host.play(*options, settings=settings, **door)
        equal(wake_after(), expected, f"wake_after after run {host.runs}")


@needs("netns", "root", "peers", "slow", seconds=40)
def test_ansible_adopt_probe(lab: Lab) -> None:
    """An adopted probe keeps its operator's drop-in and password file. A host that has lost its record is adopted again."""
    host = Local(lab, "probe")
    theirs = {EGRESS: "[Service]\nIPAddressDeny=any\n", "/etc/quorate/proxy.password": lab.secret("password-of-the-operator")}
    os.makedirs(os.path.dirname(EGRESS))
    for path, text in theirs.items():
        write(path, text, 0o600)
    original, allow = read(PROBE), {"allow_addresses": ["10.77.0.0/16"]}
    host.play(refused="probe.yml has settings that the inventory lacks: allow, per_destination.")
    browser = write("/var/lib/dpkg/info/quorate-browser.md5sums", "")
    host.play(refused="set quorate_probe_browser to true", discard=["probe.yml"])
    os.unlink(browser)
    shows(host.play(discard=["per_destination"], **allow), "- per_destination")
    equal(host.play(**allow).sum("changed"), 0, "changes of the second run")
    equal(({path: read(path) for path in theirs}, host.copies()), (theirs, [original]), "the operator's files, and the copies")

    managed = read(PROBE)
    shutil.rmtree(host.directory)
    for path in theirs:
        os.unlink(path)
    equal((host.play(**allow).sum("changed"), host.copies()), (0, []), "changes and copies on a host without a record")
    write(PROBE, managed + "per_second: 5\n")
    host.play(refused="the inventory lacks: per_second.", **allow)
    shows(host.play(settings={"per_second": 6}, egress=["10.77.0.0/16"], **allow), "~ per_second")

    shutil.rmtree(host.directory)
    host.play(refused="the inventory lacks: allow, per_second.")


class QuickStart(Fleet):
    """One server that is both coordinator and probe."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.folder, self.packages = lab, lab.file("fleet"), lab.file("packages")
        self.coordinator = host = Host(lab, Network(lab), "server")
        shutil.copytree(debian_packages(lab), host.root + "/srv/debian")
        host.put("/etc/apt/sources.list", "deb [trusted=yes] file:/srv/debian ./\n")
        bring_packages(host, "/home/admin")
        host.start()
        self.receiver, self.api = Receiver(lab, address=HERE), Api(socket_path=None)
        shutil.copytree(os.path.join(ROOT, "ansible/example"), self.folder)
        self.write_packages()
        self.vault_password = write(lab.file("vault-password"), "unused\n", 0o600)
        host.wait_booted().sh("apt-get update")

    def site(self, log: str, *options: str, refused: str = "", **variables: object) -> Recap:
        group = {"hosts": {"server": {"ansible_host": self.coordinator.address}}}
        write(self.folder + "/inventory.yml", json.dumps({"all": {
            "vars": {**self.access(), "quorate_probe_name": "local-1", "quorate_probe_region": "local", **variables},
            "children": {"quorate_coordinator": group, "quorate_probes": group, "quorate_cli": {"hosts": {}}}}}))
        recap = self.play("site", "--diff", *options, log=log)
        equal((recap.code != 0, refused in recap.text), (bool(refused), True), f"whether {log} fails, and why: {recap.text[-4000:]}")
        return recap


@needs("netns", "root", "hosts", "by_name", limit=2400)
def test_ansible_after_quickstart(lab: Lab) -> None:
    """`site` adopts the server of the quick start, whose channel still notifies afterwards. `remove` leaves no copy of its secret."""
    fleet = QuickStart(lab)
    host = fleet.coordinator
    for command in block("docs/quickstart.md", "sh", "apt install").splitlines()[:2]:
        host.sh(as_user(command, "admin"))
    channel = {"name": "ops", "webhook": fleet.receiver.url, "secret": fleet.receiver.secret}
    originals = {COORDINATOR: f"channels: {json.dumps([channel])}\n", PROBE: "allow: [10.77.0.0/16]\n"}
    for path, text in originals.items():
        originals[path] = read(write(host.root + path, read(host.root + path) + text))
    host.sh("systemctl reload quorate-coordinator quorate-probe")

    equal(fleet.site("bare", refused="the inventory lacks: channels.").sum("changed"), 0, "changes")
    variables: dict[str, object] = {"quorate_coordinator_channels": [channel]}
    fleet.site("check", "--check", refused="the inventory lacks: allow.", **variables)
    equal({path: read(host.root + path) for path in originals}, originals, "the files after the refusals")

    variables["quorate_probe_allow_addresses"] = ["10.77.0.0/16"]
    fleet.site("adopt", **variables)
    equal(fleet.site("again", **variables).sum("changed"), 0, "changes of the second run")
    equal([read(path) for path in sorted(glob.glob(host.root + "/var/lib/quorate-*.ansible/*Z.*"))], list(originals.values()), "the copies")
    wait_for(lambda: fleet.connect().standing("local-1") == "voting", "the probe to vote", 60)
    host.sh(f"quorate monitor add --interval 10s http://{HERE}:9/", ok=False)
    fleet.receiver.wait("the alert", timeout=120, type="alert.opened", kind="down")

    equal(fleet.play("remove", "-e", "quorate_remove=true").code, 0, "the exit status of remove")
    equal(glob.glob(host.root + "/var/lib/quorate-*.ansible"), [], "what is left of the copies")
