# SPDX-License-Identifier: MIT
"""The commands and files in the manual's pages, run and read as they stand there."""
import glob
import json
import os
import re
import signal
import subprocess
import time

from kit.manual import COORDINATOR, HTTP3_EXAMPLE, MONITORS, PAGES, PIN, Page, blocks, part_of_page
from kit.reader import Machine
from lab import BUILD, ROOT, Child, Lab, Skip, check, equal, read, wait_for, write
from needs import needs
from peers import Receiver, certificates


DOCKER_RECIPE = ("# /etc/quorate/docker.yml", "sudo quorate discover -c /etc/quorate/docker.yml")  # test_docker_discovery.py follows it


@needs("netns", "root", "peers")
def test_page_separate_hosts(lab: Lab) -> None:
    """From the coordinator's file to a probe that has joined, and a monitor."""
    m = Machine(lab)
    follow_separate_hosts(m)
    equal(set(m.told_elsewhere()), {"apt"}, "what the laboratory cannot run")


def fields(value: object, path: str = "") -> set[str]:
    """The paths of all members of a JSON value, with their types."""
    if isinstance(value, dict):
        return {field for key, member in value.items() for field in fields(member, f"{path}.{key}")}
    if isinstance(value, list):
        return {field for item in value for field in fields(item, path)}
    return {f"{path}: {type(value).__name__}"}


@needs("netns", "root", "peers", seconds=12)
def test_page_readme_in_order(lab: Lab) -> None:
    """README.md: its monitors are up, and an outage reaches its webhook, with the fields that it and docs/webhooks.md show."""
    m, receiver = Machine(lab).start("tokyo", "frankfurt", "virginia"), Receiver(lab)
    receiver.verify = lambda headers, body: None  # the example has no key for signatures
    write(COORDINATOR, read(COORDINATOR) + f"receivers: {{allow: [127.0.0.1/32], ports: [{receiver.port}]}}\n")
    m.sh("systemctl reload quorate-coordinator", "the permission for a local receiver")
    monitors, register, consume = (text for _, _, text in blocks("README.md") if text.startswith("monitors:") or "sudo quorate" in text)
    write(os.path.join(m.home, "shop.yml"), "defaults: {interval: 2s}\n" + monitors)
    m.sh(register + consume.replace("https://hooks.example.com/quorate", receiver.url), "README.md")
    wait_for(lambda: m.sh("quorate monitor list", "the list").count(" up ") == 4, "all monitors to be up", 30)
    m.world.nginx.stop()
    real = wait_for(lambda: [d.json for d in receiver.deliveries if d.json["data"].get("kind") == "down"], "the outage", 60)[0]
    for page in ("README.md", "docs/webhooks.md"):
        shown = next(json.loads(text) for _, _, text in blocks(page) if text.startswith('{"type": "alert.opened"'))
        equal(fields(shown) - fields(real), set(), f"fields in {page} that the message lacks")


@needs(check=True)
def test_page_readme(lab: Lab) -> None:
    """README.md: its targets exist, and it deploys with the commands and hosts that the tests of the guides run."""
    targets, steps, compose, *_ = (text for _, language, text in blocks("README.md") if language == "sh")
    inventory = next(text for _, language, text in blocks("README.md") if language == "yaml")
    guide = {line.partition("#")[0].rstrip() for _, _, text in blocks("docs/ansible.md") for line in text.splitlines()}
    equal(set((steps + inventory[inventory.index("quorate_coordinator:"):]).splitlines()) - guide, set(), "lines that the Ansible guide lacks")
    equal(set(compose.splitlines()) - set(blocks("docs/containers.md")[0][2].splitlines()), set(), "commands that the Compose guide lacks")
    known = subprocess.run(["make", "help"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    for line in targets.splitlines():
        check(re.search(rf"(?m)^{line.partition('#')[0].strip()} ", known), f"make help lacks: {line}")


def follow_separate_hosts(m: Machine) -> None:
    page = Page(m, "docs/separate-hosts.md", edits=True).follow()
    check(page.ran >= 4, "blocks of commands")
    m.sh("systemctl start quorate-probe", "the probe's unit, which the package starts")
    wait_for(lambda: " voting " in m.sh("quorate probe list", "the list"), "the probe of the page to vote")


@needs("netns", "root", "peers", "deb", "by_name")
def test_page_install(lab: Lab) -> None:
    """The same with the packages of build/deb, which apt installs as that page says."""
    packages = glob.glob(os.path.join(ROOT, "build/deb/*_amd64.deb"))
    if not packages or os.uname().machine != "x86_64":
        raise Skip("needs the packages for amd64: make deb")
    m = Machine(lab, packages=True)
    os.makedirs(os.path.join(m.home, "build"))
    os.symlink(os.path.join(ROOT, "build/deb"), os.path.join(m.home, "build/deb"))
    for path in packages:
        os.symlink(path, os.path.join(m.home, os.path.basename(path)))
    follow_separate_hosts(m)
    equal(set(m.told_elsewhere()), set(), "what the laboratory cannot run")


@needs("netns", "root", "peers", seconds=12)
def test_page_monitors(lab: Lab) -> None:
    """The pages about monitors: their files apply, and their commands succeed."""
    m = Machine(lab)
    steps = next(text for _, _, text in blocks("docs/install.md") if text.startswith("# 1. a coordinator"))
    shown = m.sh(steps, "the steps on one machine")
    for probe in ("tokyo-1", "frankfurt-1", "virginia-1"):
        check(re.search(rf"^{probe} +\w+ +all +(voting|never-seen) ", shown, re.M), f"{probe} is listed: {shown}")
    check(re.search("^example +(pending|up) ", shown, re.M) and re.search("example is (pending|up), since", shown), f"the monitor is listed and explained: {shown}")

    m.start("tokyo", "frankfurt", "virginia")
    m.sh("quorate monitor add shop --http https://shop.example.com/", "a monitor")
    write(os.path.join(m.home, MONITORS), next(text for _, _, text in blocks("docs/monitors.md") if text.startswith("# monitors.yml")))
    plugin = write(os.path.join(m.home, "plugin.yml"), next(text for _, _, text in blocks("docs/check-types.md") if "    program: ssh" in text))
    m.sh(f"quorate apply -f {plugin}", "the monitor whose history the page shows")
    to_come = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 3 * 86400))  # in every time zone
    os.makedirs("/etc/prometheus/targets")
    write("/etc/prometheus/targets/web.yml", "- targets: [shop.example.com]\n  labels: {team: web}\n")
    pin = json.loads(m.sh("quorate door show -o json", "the pin"))["pin"]
    for name in ("monitors", "check-types", "discovery", "organizations", "heartbeats", "maintenance", "migrating"):
        Page(m, f"docs/{name}.md", [("2026-12-24", to_come), (PIN, pin)]).follow(skip=(*DOCKER_RECIPE, HTTP3_EXAMPLE))
    wait_for(lambda: "web shop.example.com" in m.sh("quorate monitor list --label team=web", "the list"), "the monitor that was discovered")
    m.sh("systemctl stop quorate-discover", "the end of the discovery")
    equal(m.told_elsewhere(), {}, "what the laboratory cannot run")


@needs("netns", "root", "peers", seconds=12)
def test_page_quorum(lab: Lab) -> None:
    """docs/quorum.md: its policy applies, and another one is rehearsed on stored results."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia", "london", "sydney")  # for the page's five seats
    m.sh("quorate monitor add 'shop front' --http https://shop.example.com/ --interval 1s", "a monitor")
    wait_for(lambda: " up " in m.sh("quorate monitor list", "the list"), "the monitor to be up", 20)
    Page(m, "docs/quorum.md").follow()


@needs("netns", "root", "peers")
def test_page_agreement(lab: Lab) -> None:
    """docs/agreement.md: its file applies, and its commands compare the shop's issuer."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    Page(m, "docs/agreement.md").follow()
    m.sh("quorate monitor set issuer --interval 1s", "a short interval")
    wait_for(lambda: "the accepted value is" in m.sh("quorate explain issuer", "the explanation"), "an accepted value", 30)


@needs("netns", "root", "peers")
def test_page_browser(lab: Lab) -> None:
    """docs/browser.md: its file and its command make monitors, before there is a probe."""
    m = Machine(lab).start()
    Page(m, "docs/browser.md").follow()
    m.sh(f"quorate apply -f {MONITORS}", "the file")
    check("#password" in m.sh("quorate monitor show 'login in a browser'", "the monitor"), "its steps are shown")


@needs("netns", "root", "peers")
def test_page_ci(lab: Lab) -> None:
    """docs/ci.md: its commands and its job pass for a shop that is up."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    write(os.path.join(m.home, MONITORS), "monitors: [{name: shop front, service: shop, http: 'https://shop.example.com/'}]\n")
    m.sh(f"quorate apply -f {MONITORS}", "the monitors")
    write(os.path.join(m.home, "deploy"), "#!/bin/sh\nquorate monitor list | grep maintenance\n", 0o755)
    Page(m, "docs/ci.md").follow()
    check("now, until" not in m.sh("quorate maintenance list", "the windows"), "the window of the deploy has ended")
    check('tests="1" failures="0" errors="0"' in read(os.path.join(m.home, "report.xml")), "the report of the job")


@needs("netns", "root", "peers", seconds=18)
def test_page_alerts(lab: Lab) -> None:
    """The pages about alerts: their receiver takes a signed message about a real outage, and their commands handle that alert."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    write("/usr/local/bin/repair", "#!/bin/sh\n", 0o755)
    pages = [f"docs/{name}.md" for name in ("channels", "webhooks", "templates", "routing", "alerts")]
    parts = [block for page in pages for block in blocks(page)]
    m.sh(next(text for _, _, text in parts if "automation.secret /" in text or "openssl rand" in text), "the secret")
    write(os.path.join(m.home, "automation.secret"), read("/etc/quorate/automation.secret"), 0o600)
    program = write(os.path.join(m.home, "receiver.py"), next(text for _, language, text in parts if language == "python"))
    receiver = Child(lab, "receiver", ["python3", "-u", program], env=m.env, prefix=["env", "-C", m.home]).start()
    receiver.ends = (-signal.SIGTERM,)
    write(COORDINATOR, read(COORDINATOR) + "channels: [{name: automation, webhook: 'http://127.0.0.1:8080/', secret_file: /etc/quorate/automation.secret}]\n")
    m.sh("systemctl reload quorate-coordinator\nquorate monitor add shop --http https://shop.example.com/ --interval 1s --timeout 1s", "channel and monitor")
    wait_for(lambda: " up " in m.sh("quorate monitor list", "the list"), "the monitor to be up", 20)
    wait_for(lambda: not re.search(r"\bhold\b", m.sh("quorate status", "the status")), "the end of the coordinator's hold", 40)
    m.world.nginx.stop()
    case = wait_for(lambda: re.search(r"\b([0-9A-Z]{3}-[0-9A-Z]{3}) down open", receiver.text()), "the message at the page's receiver", 30).group(1)
    m.env["QUORATE_API_KEY"] = read("/var/lib/quorate-coordinator/admin.key").strip()
    for page in pages:
        Page(m, page, [("K7F-2QX", case), ("AC" + "X" * 32, "AC" + "0" * 32)]).follow()
    wait_for(lambda: receiver.text().count(case) >= 4, "the messages about what was done with the alert")


@needs("netns", "root", "peers")
def test_page_reports(lab: Lab) -> None:
    """docs/reports.md: its commands report a monitor that is up."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    m.sh("quorate monitor add shop --http https://shop.example.com/ --interval 1s", "a monitor")
    wait_for(lambda: " up " in m.sh("quorate monitor list", "the list"), "the monitor to be up", 20)
    m.env["QUORATE_API_KEY"] = read("/var/lib/quorate-coordinator/admin.key").strip()
    Page(m, "docs/reports.md").follow()


@needs("netns", "root", "peers")
def test_page_status_pages(lab: Lab) -> None:
    """docs/status-pages.md: its commands and its file make pages, notices and exported files."""
    m = Machine(lab).start("tokyo", "frankfurt", "virginia")
    m.sh("quorate org add acme\nfor m in shop form; do quorate monitor add $m --http https://shop.example.com/ --service $m --org acme; done", "monitors")
    to_come = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 3 * 86400))  # in every time zone
    os.makedirs("/var/www", exist_ok=True)
    Page(m, "docs/status-pages.md", [("2026-12-24", to_come)]).follow()


@needs("netns", "root", "peers")
def test_page_dashboard(lab: Lab) -> None:
    """docs/dashboard.md: its command prints a link to the coordinator's own address."""
    m = Machine(lab).start("tokyo")
    write("/etc/quorate/sign-on.secret", "of a test\n", 0o600)
    Page(m, "docs/dashboard.md").follow()
    link = m.sh("sudo quorate dashboard", "the link")
    check(link.startswith("https://coordinator.example.net:7443/#link="), f"the link is {link[:50]!r}")


@needs("netns", "root", "peers", seconds=12)
def test_page_probes(lab: Lab) -> None:
    """docs/probes.md: a probe joins as the page says, its checks succeed, and its files are read."""
    m = Machine(lab).start("frankfurt")
    m.sh("quorate region add tokyo", "a region without a probe")
    write("/etc/quorate/proxy.password", "proxied\n", 0o600)
    write(os.path.join(m.home, MONITORS), next(text for _, _, text in blocks("docs/monitors.md") if text.startswith("# monitors.yml")))
    Page(m, "docs/probes.md").follow()


@needs("netns", "root", "peers")
def test_page_network(lab: Lab) -> None:
    """docs/network.md, and its Japanese form: a probe at work has no open port, and its only connections lead to the coordinator."""
    m = Machine(lab).start()
    m.sh("quorate region add tokyo\nquorate probe add tokyo-1 --region tokyo | quorate-probe join\nsystemctl start quorate-probe", "the machine's own probe")
    wait_for(lambda: " voting " in m.sh("quorate probe list", "the list"), "the probe to vote", 20)
    for page in ("docs/network.md", "docs/network.ja.md"):
        commands = next(text for _, language, text in blocks(page) if language == "sh").splitlines()
        equal([c.partition("#")[0].split() for c in commands[:2]], [["sudo", "ss", "-lntup"], ["sudo", "ss", "-ntup"]], f"{page}: the first commands")
        open_ports, connections = (m.sh(c, page) for c in commands[:2])
        check("quorate-coordin" in open_ports and "quorate-probe" not in open_ports, f"{page}: {open_ports}")
        leads_to = {line.split()[5] for line in connections.splitlines() if "quorate-probe" in line}
        equal(leads_to, {"10.77.0.1:7443"}, f"{page}: where the probe's connections lead")
        m.sh("\n".join(commands[2:]), page)
    drop_ins = {text for page in ("docs/network.md", "docs/network.ja.md") for _, language, text in blocks(page) if language == "ini"}
    equal(len(drop_ins), 1, "different drop-ins in the two pages")


@needs("netns", "root", "peers")
def test_page_remote(lab: Lab) -> None:
    """docs/remote.md: a login from another machine, curl, and a certificate of the operator's."""
    m = Machine(lab).start("tokyo")
    _, *files = certificates(lab, names="DNS:coordinator.example.net")  # by the authority that this machine knows
    live = "/etc/letsencrypt/live/coordinator.example.net"
    for folder in (live, "/etc/letsencrypt/renewal-hooks/deploy"):
        os.makedirs(folder)
    for path, name in zip(files, ("fullchain.pem", "privkey.pem")):
        write(f"{live}/{name}", read(path), 0o600)
    pin = json.loads(m.sh("quorate door show -o json", "the pin"))["pin"]
    Page(m, "docs/remote.md", [(PIN, pin), ("acme-v02.api.letsencrypt.org", "ca.invalid")], edits=True).follow(
        skip=["# /etc/quorate/coordinator.yml\nurl:"])  # test_reverse_proxy_nginx runs it
    m.sh("quorate logout\nquorate login https://coordinator.example.net:7443 <laptop.key", "a login that needs no pin any more")
    m.sh("systemctl restart quorate-coordinator", "the coordinator's unit")
    wait_for(lambda: " voting " in m.sh("quorate probe list", "the list"), "the probe to be back", 20)


@needs("netns", "root", "peers")
def test_page_operate(lab: Lab) -> None:
    """The pages on operation: backup, the key for Prometheus, drop-ins and logs."""
    m = Machine(lab).start("tokyo")
    elsewhere = ["systemctl stop quorate-coordinator"]  # test_page_restore runs it, and test_hosts_upgrade runs docs/upgrade.md
    for name, skip in (("backup", elsewhere), ("prometheus", []), ("operate", [])):
        Page(m, f"docs/{name}.md").follow(skip=skip)
    equal(set(m.told_elsewhere()), {"journalctl"}, "what the laboratory cannot run")


@needs("netns", "root", "peers", seconds=20)
def test_page_restore(lab: Lab) -> None:
    """docs/backup.md, when the coordinator's machine is lost: on a new one its commands, and what they ask for, bring back the door on port 443, the probes and the keys."""
    m = Machine(lab)
    write(COORDINATOR, "door: {listen: 0.0.0.0:443, addresses: [coordinator.example.net:443]}\n"
          "channels: [{name: automation, webhook: 'http://127.0.0.1:8080/', secret_file: /etc/quorate/automation.secret}]\n")
    m.sh("install -m 600 -o quorate-coordinator /dev/null /etc/quorate/automation.secret\necho whsec_$(openssl rand -base64 32) >/etc/quorate/automation.secret", "a secret")
    m.sh(part_of_page("docs/operate.md", "Units and drop-ins")[0], "the drop-in for port 443")
    m.add_probes("tokyo", "frankfurt")
    key = m.sh("quorate key add mine --role editor", "a key").strip()
    backup, restore = (text for _, language, text in blocks("docs/backup.md") if language == "sh")
    m.sh(backup, "the backup")

    m.replace("/var/backups")
    os.makedirs("/run/systemd/system", exist_ok=True)
    m.sh("systemctl start quorate-coordinator", "the unit, which the package starts")
    remaining = m.sh(restore, "the restore").partition("What remains to do:\n- ")[2].split("\n- ")
    m.sh(remaining[0].partition("Keep the coordinator from starting without its volume: ")[2] + " && test -s /etc/quorate/coordinator.yml.id", "the id")
    equal(remaining[1:-2], ["Stop the old coordinator permanently, if it is still running.",
                            "Resolve the incidents that were opened after the backup, in PagerDuty and similar services: "
                            "their alerts are lost, so nothing closes them.",
                            "After the start, repeat the revocations and removals of probes, keys and links since the backup. "
                            "Probes that were added or rebuilt since then must join again.",
                            "Point coordinator.example.net:443 to this machine: the probes connect to it.",
                            "If the door's key was rotated once since the backup, run 'quorate door rotate' after the start, "
                            "or the probes cannot connect. After more rotations, let them join again."], "what is left to the operator")
    m.sh("\n".join(remaining[-2:]), "the last commands of the list")
    wait_for(lambda: m.sh("quorate probe list", "the list").count(" voting ") == 2 or None, "the probes to be back", 40)
    m.env["QUORATE_API_KEY"] = key
    m.sh("quorate monitor list", "the key that was made on the old machine")

    os.rmdir("/run/systemd/system")
    printed = m.sh("rm -r /var/lib/quorate-coordinator/before-restore\n" + restore.replace("restore ", "restore --replace "), "a restore as in a container")
    check("Start quorate-coordinator." in printed and "systemctl" not in printed, printed)


@needs("netns", "root", "peers")
def test_page_containers(lab: Lab) -> None:
    """docs/containers.md: its commands for the coordinator; test_docker.py runs those of Compose, and test_containers.py the images."""
    m = Machine(lab).start("tokyo")
    write(os.path.join(m.home, "tokyo-1.join"), "")
    of_compose = [text for _, _, text in blocks("docs/containers.md") if re.search("compose|secrets/", text)]
    Page(m, "docs/containers.md").follow(skip=of_compose)
    equal(set(m.told_elsewhere()), {"docker", "kubectl"}, "what the laboratory cannot run")


@needs("netns", "root", "peers")
def test_page_ansible(lab: Lab) -> None:
    """docs/ansible.md: names the commands that need hosts, and runs the others."""
    m = Machine(lab)
    os.symlink(os.path.join(ROOT, "ansible"), os.path.join(m.home, "ansible"))
    Page(m, "docs/ansible.md").follow(skip=["ansible-galaxy collection install quorate-quorate", "sudo systemctl stop"])  # tests with hosts run them
    equal(set(m.told_elsewhere()), {"make", "apt-get", "editor", "ansible-galaxy", "ansible-playbook", "ansible-vault"}, "what the laboratory cannot run")


@needs("netns", "root", "peers", seconds=12)
def test_page_man(lab: Lab) -> None:
    """The examples of quorate(1) and quorate-probe(8)."""
    m = Machine(lab).start("london", "frankfurt", "virginia")
    write(os.path.join(m.home, MONITORS), next(text for _, _, text in blocks("docs/monitors.md") if text.startswith("# monitors.yml")))
    for name in ("token.txt", "shop-token.txt"):
        write(os.path.join(m.home, name), "a token\n", 0o600)
    for page, begin, end in (("docs/man/quorate.1", ".Sh EXAMPLES\n.Bd -literal -offset indent\n", ".Ed"), ("docs/man/quorate-probe.8", ".SS Examples\n.nf\n", ".fi")):
        examples = read(os.path.join(ROOT, page)).partition(begin)[2].partition(end)[0].replace("\\-", "-")
        check(examples.count("\n") > 4, f"examples in {page}")
        m.sh(examples, page)


def help_of(program: str, words: tuple[str, ...], shown: dict[tuple[str, tuple[str, ...]], str | None] = {}) -> str | None:
    """What PROGRAM's help says about the command WORDS; None: there is no such command."""
    if (program, words) not in shown:
        argv = [program, "help", *words] if program == "quorate" else [program, *words, "--help"]
        done = subprocess.run([os.path.join(BUILD, argv[0]), *argv[1:]], capture_output=True, text=True, timeout=20)
        shown[program, words] = done.stdout if done.returncode == 0 else None
    return shown[program, words]


@needs()
def test_page_words(lab: Lab) -> None:
    """Each command that a page names within a sentence exists, and knows the options that stand there; so does each target of make."""
    targets = set(re.findall(r"(?m)^([a-z0-9-]+):", "".join(map(read, glob.glob(ROOT + "/Makefile") + glob.glob(ROOT + "/*/*.mk") + glob.glob(ROOT + "/*/*/*.mk")))))
    seen = 0
    for page in PAGES:
        prose = re.sub(r"(?ms)^```.*?^```", "", read(os.path.join(ROOT, page)))
        for code in re.findall(r"`([^`\n]+)`", prose):
            if code.startswith("make "):
                check(set(re.findall(r"make ([a-z0-9-]+)", code)) <= targets, f"{page}: `{code}`: there is no such target")
                continue
            found = re.match(r"(?:sudo )?(quorate(?:-probe|-coordinator)?)(?![\w./:-])((?: [a-z]+)*)(.*)", code)
            if not found or not (found.group(2) or found.group(3)):
                continue
            program, words, rest = found.group(1), tuple(found.group(2).split()), found.group(3)
            if program != "quorate":
                words = words[:1]
            while words and help_of(program, words) is None and program == "quorate":
                words = words[:-1]  # the last ones may be operands
            check(words or rest.startswith(" -"), f"{page}: `{code}`: there is no such command")
            for option in re.findall(r" (--[a-z-]+)", rest):
                check(option in (help_of(program, words) or ""), f"{page}: `{code}`: the command does not know {option}")
            seen += 1
    check(seen > 50, f"{seen} commands were found in the sentences")
