# SPDX-License-Identifier: MIT
"""`quorate setup`, the quick start, and first verdicts. The machine has a mock of systemctl: see reader.py."""
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import time

from kit.commands import check_fit, on_terminal
from kit.manual import COORDINATOR, blocks, part_of_page
from kit.providers import NTFY
from kit.reader import Machine
from lab import ROOT, Child, Lab, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Receiver, certificates, run

PAGE = "docs/quickstart.md"
PUBLIC = "11.0.0.80"  # a channel contacts no private address by default; this one exists only in the test's namespace
TOKEN = "/var/lib/quorate-probe/token"


def installed(lab: Lab) -> Machine:
    """A machine as the packages leave it: both units run."""
    m = Machine(lab)
    os.makedirs("/run/systemd/system")
    m.sh("systemctl start quorate-coordinator\nsystemctl start quorate-probe", "the units")
    return m


def fails(m: Machine, command: str, *words: str) -> None:
    done = subprocess.run(["bash", "-c", command], env=m.env, cwd="/", capture_output=True, text=True, timeout=120)
    check(done.returncode != 0 and all(w in done.stderr for w in words), f"`{command}` ends with {done.returncode}: {done.stderr}")


def snapshot(m: Machine) -> list[str]:
    files = [COORDINATOR, "/run/quorate-coordinator.pid", "/run/quorate-probe.pid", "/var/lib/quorate-probe/coordinator.json"]
    return [*map(read, files), m.sh("quorate probe list | cut -d' ' -f1; quorate region list", "the lists")]


@needs("netns", "root", "peers", "idle", seconds=30)
def test_page_quickstart(lab: Lab) -> None:
    """docs/quickstart.md: four commands monitor five sites, and show the first alert."""
    m = installed(lab)
    first, *others = [text for _, language, text in blocks(PAGE) if language == "sh"]
    install, setup, add, follow = re.split(r"(?<!\\)\n", first.strip())
    began = time.monotonic()
    m.sh(install, PAGE)
    shown = m.sh(setup, PAGE, timeout=120)
    check("https://10.77.0.1:7443/#link=" in shown and "quorate monitor add" in shown, f"the link and the next command: {shown}")
    equal(read(COORDINATOR + ".id").strip(), re.search(r'"id": ?"(\w{16})"', m.sh("quorate status -o json", "the id"))[1], "the pinned id")
    added = time.monotonic()
    shown = m.sh(add, PAGE)
    lab.bound("s until five first verdicts", round(time.monotonic() - added, 1), at_most=5)
    equal(len(re.findall(r"(?m)^up +https://\S+ +status 200", shown)), 5, f"first verdicts in {shown}")
    follower = Child(lab, "follow", ["/usr/bin/quorate", *follow.split()[2:]], env=m.env).start()  # without the stand-in that ends it
    follower.ends = (-signal.SIGTERM,)
    wait_for(lambda: "following" in follower.text(), "the stream")
    m.world.nginx.stop()
    wait_for(lambda: re.search(r"opened .* critical down: https://", follower.text()), "the first alert", 120)
    lab.bound("s from the installed packages to the first alert", round(time.monotonic() - began), at_most=120)

    m.world.nginx.start((m.world.address, 443))
    shown = m.sh(others[0], PAGE)
    check(re.search(r"(?m)^down +https://example.com/no-such-page .*404", shown) and "first_round" not in shown, shown)
    wait_for(lambda: re.search(r"opened .* down: https://example.com/no-such-page", follower.text()), "the alert of the missing page", 60)
    m.sh(others[1], PAGE)
    wait_for(lambda: re.search(r"closed .* down: https://example.com/no-such-page", follower.text()), "its end")
    equal(m.sh("exec 2>&1\n" + others[-1], PAGE).count("both must agree"), 2, "notes about the second region and its probe")
    third = m.sh("exec 2>&1; umask 022; quorate region add paris; quorate probe add paris-1 --region paris >paris.join", "a third region")
    check("both must agree" not in third and "--save" in third, third)
    equal(set(m.told_elsewhere()), {"apt"}, "what the laboratory cannot run")


@needs("netns", "root", "peers", "ntfy", "slow", seconds=20)
def test_page_phone(lab: Lab) -> None:
    """docs/quickstart.md: a real ntfy, under the public server's name, gets the test alert, and then an outage of the README's monitors."""
    _, certificate, key = certificates(lab, names="DNS:ntfy.sh,DNS:example.com,DNS:*.example.com")  # the machine's world takes the same
    m = installed(lab)
    run(*m.world.site.prefix, "ip", "address", "add", f"{PUBLIC}/32", "dev", "lo")
    write("/etc/hosts", read("/etc/hosts") + f"{PUBLIC} ntfy.sh\n")
    conf = {"listen-http": f"{PUBLIC}:80", "listen-https": f"{PUBLIC}:443", "cert-file": certificate, "key-file": key,
            "cache-file": lab.file("ntfy.db"), "visitor-request-limit-burst": 10000}  # the test polls
    ntfy = Child(lab, "ntfy", [NTFY, "serve", "-c", write(lab.file("ntfy.yml"), json.dumps(conf))], prefix=m.world.site.prefix)
    ntfy.ends = (*ntfy.ends, -signal.SIGTERM)
    ntfy.start()
    m.sh("sudo quorate setup", PAGE, timeout=120)
    wait_for(lambda: m.sh("curl -s https://ntfy.sh/v1/health || :", "ntfy"), "ntfy to listen")
    add, test = part_of_page(PAGE, "Get alerts on your phone")
    topic = m.sh(add, PAGE).split()[0]
    check(re.fullmatch("[a-z]{16}", topic), f"the topic is {topic!r}")
    shown = m.sh("exec 2>&1\n" + test, PAGE)
    check("accepted" in shown, shown)

    def priorities(pattern: str) -> list[int]:
        messages = map(json.loads, m.sh(f"/usr/bin/curl -s 'https://ntfy.sh/{topic}/json?poll=1'", "the topic").splitlines())
        return [message.get("priority", 3) for message in messages if re.search(pattern, message.get("message", ""))]

    equal(wait_for(lambda: priorities("This is a test"), "the test alert"), [5], "the priority of the test alert")
    m.world.nginx.stop()
    write(os.path.join(m.home, "shop.yml"), next(text for _, language, text in blocks("README.md") if text.startswith("monitors:")))
    m.sh("quorate apply -f shop.yml", "README.md")
    equal(wait_for(lambda: priorities(r"shop has been down|Critical: .*\bshop\b"), "the outage", 120)[0], 2, "the priority of the first message, which is quiet")


@needs("netns", "root", "peers", "slow", seconds=25)
def test_setup_again(lab: Lab) -> None:
    """Setup keeps the user's file, changes nothing the second time, and moves the door to another address."""
    m = installed(lab)
    check(m.sh("quorate dashboard", "the link").startswith("https://127.0.0.1:7443/#link="), "the link before setup")
    before = read(COORDINATOR) + "retention_days: 9  # mine\n"
    write(COORDINATOR, before)
    m.sh("ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime", "the time zone")
    m.sh("quorate setup --address coordinator.example.net --region home", "setup", timeout=120)
    equal(json.loads(m.sh("quorate -o json org show default", "the organization"))["time_zone"], "Europe/Berlin", "its time zone")
    kept = read(COORDINATOR)
    equal(kept.replace('  addresses: ["coordinator.example.net:7443"]\n', ""), before, "the rest of the file")
    for host in ("127.0.0.1", "::1"):
        socket.create_connection((host, 7443)).close()
    state = snapshot(m)
    for options in ("", "--address coordinator.example.net --region home"):
        check("home-1 votes" in m.sh(f"quorate setup {options}", "setup again"), "the probe")
    screen = on_terminal(["/usr/bin/quorate", "setup"], m.env, 80)
    check_fit("setup", screen, 80)
    check("'sudo quorate dashboard'" in screen and re.search(r"(?m)^ *https://\S+#link=\S+\n\n", screen), screen)
    fails(m, "quorate setup --region away", "already in region home")
    equal(snapshot(m), state, "the machine after further runs")
    token = read(TOKEN)
    shown = m.sh("quorate setup --address probe.example.net:443", "another address", timeout=120)
    check("https://probe.example.net:443/#link=" in shown and "home-1 votes" in shown and "Port 7443 stays open" in shown, shown)
    for port, former in ((8443, "[7443, 443]"), (7443, "[443, 8443]")):
        m.sh(f"quorate setup --address probe.example.net:{port}", "another port", timeout=120)
        check(f"former_ports: {former}\n" in read(COORDINATOR), read(COORDINATOR))
    equal(read(TOKEN), token, "the token after the moves")
    m.sh("quorate probe token home-1", "a revoked token")
    m.sh("systemctl restart quorate-coordinator", "a coordinator that has not heard the probe")
    check("home-1 votes" in m.sh("quorate setup", "setup with a revoked token", timeout=120), "the probe has joined again")
    check(m.sh("quorate monitor add https://example.com/", "a monitor").startswith("up "), "the probe checks")


@needs("netns", "root", "peers", "slow", seconds=10)
def test_setup_behind_proxy(lab: Lab) -> None:
    """The local probe joins and votes although the environment has a proxy, and no exception for loopback."""
    m = Machine(lab)
    m.env = {**{k: v for k, v in m.env.items() if k.lower() != "no_proxy"}, "https_proxy": "http://127.0.0.1:1"}
    os.makedirs("/run/systemd/system")
    m.sh("systemctl start quorate-coordinator\nsystemctl start quorate-probe\nquorate setup", "setup", timeout=120)
    wait_for(lambda: "voting" in m.sh("quorate probe list", "the probes"), "the local probe to vote")


@needs("netns", "root", "peers", "slow", seconds=20)
def test_setup_allow(lab: Lab) -> None:
    """The remedies name `setup --allow`, which edits both files once, and does not open the network to customers unasked."""
    m = installed(lab)
    fails(m, "quorate setup --allow 10.77.0.0/16", "without --allow first")
    m.sh("quorate setup", "setup", timeout=120)
    files = [COORDINATOR, "/etc/quorate/probe.yml"]
    before = [read(path) for path in files]
    for network in ("0.0.0.0/0", "::/0", "169.254.169.254", "128.0.0.0/1", "fe80::/64", "10.0.0.1/8", "home"):
        fails(m, f"quorate setup --allow {network}", f"'{network}' is not accepted")
    fails(m, "quorate setup --allow 10.0.0.0/8 --region home", "--region")
    fails(m, "quorate monitor add own --tcp 127.0.0.1:7443", "to the list 'allow' in probe.yml")

    receiver = Receiver(lab, address="10.77.0.1")
    m.sh(f"echo {receiver.url} | quorate secret set url; echo {receiver.secret} | quorate secret set key", "the secrets")
    warning = m.sh("quorate channel add own 'webhook={secret: url}' 'secret={secret: key}' 2>&1", "a channel")
    shown = m.sh(re.findall(r"run '(sudo quorate setup [^']+)'", warning)[0], "the remedy for the channel")
    check("every organization" in shown and "It contains this host" in shown, shown)
    m.sh("quorate channel test own", "the channel")
    add = "quorate monitor add nas --tcp 10.99.0.5:445"
    command = re.findall(r"run '(sudo quorate setup [^']+)'", m.sh(add + " 2>&1 || true", "a private target"))[0]
    check("does not contain this host" in m.sh(command, "the remedy for the monitor"), "whether it has this host")
    m.sh(add, "the monitor")
    after = [read(path) for path in files]
    equal([after[0].partition("receivers:\n  ports: ")[0], after[1].replace('"10.99.0.5", ', "")], before, "the rest of the files")

    check("your own network" in m.sh("quorate org add acme 2>&1", "a customer"), "the warning of org add")
    fails(m, "quorate monitor add nas --org acme --tcp 10.99.0.6:445", "to the list 'allow' in probe.yml")
    check("nothing was changed" in m.sh(command, "the same network again"), "the second run")
    fails(m, "quorate setup --allow 10.98.0.0/16 </dev/null", "customers", "--yes")
    write(COORDINATOR, after[0] + "misspelt: 1\n")
    fails(m, "quorate setup --allow 10.98.0.0/16 --yes", "nothing was changed")
    equal([read(path) for path in files], [after[0] + "misspelt: 1\n", after[1]], "the files after the refusals")
    write(COORDINATOR, after[0])
    m.sh("quorate setup --allow 10.98.0.0/16 --yes && quorate monitor add lab --tcp 10.98.0.5:22", "a further network")


@needs("netns", "root", "peers", "slow", seconds=35)
def test_setup_restored(lab: Lab) -> None:
    """After a restore on a new machine and the printed steps, the local probe has its name and its settings, and checks again."""
    m, config = installed(lab), "/etc/quorate/probe.yml"
    settings = read(config) + "# mine\n"
    write(config, settings, 0o644)
    m.sh("quorate setup --region home; quorate monitor add shop --http https://example.com/ --interval 10s", "the old server", timeout=120)
    m.sh(f"quorate-coordinator backup --without-results /var/backups/night && ! grep -rqFf {TOKEN} /var/backups/night", "a backup without the token")
    restore = "systemctl stop quorate-coordinator; rm -rf /var/lib/quorate-coordinator/before-restore; quorate-coordinator restore --replace /var/backups/night"
    check("quorate setup" not in m.sh(restore, "a restore on the same machine"), "a probe that exists needs no step")

    m.replace("/var/backups")
    os.makedirs("/run/systemd/system", exist_ok=True)
    m.sh("systemctl start quorate-probe", "the unit, which the package starts")
    check("/var/backups/night/probe.yml" in m.sh(restore, "a restore") and read(config) != settings, "an edited probe.yml stays")
    write("/usr/share/quorate-probe/probe.yml", read(config))

    def restore_and_follow(what: str) -> None:
        steps = m.sh(restore, what).partition("What remains to do:")[2]
        m.sh("\n".join(re.findall(r"(?m)(?:^-|:) ((?:echo|systemctl|quorate) .*)$", steps)), "the printed commands", timeout=120)
        equal(read(config), settings, "probe.yml")
        equal(re.findall(r"(?m)^(\S+) +(\w+) +all +(\S+)", m.sh("quorate probe list", "the list")), [("home-1", "home", "voting")], "the probes")
        wait_for(lambda: re.search(r"home-1 .* up .* counted", m.sh("quorate explain shop", "the votes")), "a vote", 60)
        equal(read(COORDINATOR), read("/var/backups/night/coordinator.yml"), "coordinator.yml")

    restore_and_follow("a restore over the package's example")

    m.replace("/var/backups", "third-machine")
    os.makedirs("/run/systemd/system", exist_ok=True)
    write("/usr/share/quorate-probe/probe.yml", read(config))
    m.sh("quorate setup --address probe.example.net:8443", "another installation", timeout=120)
    displaced = read(COORDINATOR)
    restore_and_follow("a restore over that installation")
    equal(read(COORDINATOR + ".before-restore"), displaced, "its configuration")


@needs("netns", "root", "peers", "slow", seconds=20)
def test_setup_errors(lab: Lab) -> None:
    """Each error says what to do, and setup succeeds after it, also with IPv6 disabled."""
    m = Machine(lab)
    before = read(COORDINATOR)
    fails(m, "quorate setup --address https://coordinator.example.net/", "HOST or HOST:PORT")
    fails(m, "setpriv --reuid 65534 /usr/bin/quorate setup", "sudo quorate setup")
    fails(m, "quorate setup", "needs systemd")
    os.makedirs("/run/systemd/system")
    os.chmod("/usr/bin/quorate-probe", 0o644)
    fails(m, "PATH=/usr/local/bin:/usr/bin quorate setup", "quorate-probe is not installed")
    os.chmod("/usr/bin/quorate-probe", 0o755)
    with socket.create_server(("127.0.0.1", 7443)):
        fails(m, "quorate setup", "port 7443 is in use", "--address 10.77.0.1:8443")
    with socket.create_server(("127.0.0.1", 7444)):
        fails(m, "quorate setup", "did not start", "journalctl")
    os.remove("/run/quorate-coordinator.pid")  # the mock cannot stop a unit that has failed
    equal(read(COORDINATOR), before, "the file after the errors")
    write(COORDINATOR, before + "retention: 9\n")
    fails(m, "quorate setup", "retention_days", "is unchanged")
    write(COORDINATOR, before + "wake_after: 0s\n")
    run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1", "net.ipv6.bindv6only=1")
    shown = m.sh(f"quorate setup --address {m.world.address} 2>&1", "an address that the machine cannot reach", timeout=120)
    check("local-1 votes" in shown and f"cannot connect to {m.world.address}:7443" in shown, shown)
    equal(re.findall(r"(?m)^wake_after.*", read(COORDINATOR)), ["wake_after: 0s"], "the user's own value")
    check(f"runs at {m.world.address}:7443" in m.sh("quorate setup", "setup again"), "a given address stays")
    check("Warning" not in m.sh("quorate setup --address 10.77.0.1 2>&1", "setup", timeout=120), "an address that works")


@needs("netns", "root", "peers", "slow", seconds=15)
def test_setup_new_network(lab: Lab) -> None:
    """The machine gets another IP address: setup replaces the one that it has detected, and the probe keeps its token."""
    m = installed(lab)
    check("runs at 10.77.0.1:7443" in m.sh("quorate setup", "setup", timeout=120), "the detected address")
    token = read(TOKEN)
    run("ip", "address", "delete", "10.77.0.1/32", "dev", "lo")
    shown = m.sh("quorate setup", "setup in the new network", timeout=120)
    check("runs at 10.77.1.1:7443" in shown and "local-1 votes" in shown, shown)
    equal(read(TOKEN), token, "the token")


@needs("virtual")
def test_first_vote_after_hold(lab: Lab) -> None:
    """A daily monitor has a verdict at once, and again when its probe returns after the hold of a restarted coordinator."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    probe = lab.probe(c, "tokyo-1", "tokyo").start()
    lab.wait_connected(c, probe)
    with socket.create_server(("127.0.0.1", 0)) as target:
        monitor = lab.monitor(c, "daily", "tcp", f"127.0.0.1:{target.getsockname()[1]}", interval="24h")
        wait_for(lambda: c.state(monitor) == "up", "the first verdict")
        os.kill(probe.pid, signal.SIGSTOP)
        try:
            c.stop()
            c.start()
            wait_for(lambda: not c.status()["hold"], "the end of the hold", 60)
        finally:
            os.kill(probe.pid, signal.SIGCONT)
        wait_for(lambda: c.explain(monitor)["decision"] == "up", "the vote", 60)


# Runs its arguments as in a kernel that was booted with ipv6.disable=1.
WITHOUT_IPV6 = f"""import errno, os, socket, sys
sys.path.insert(0, "{ROOT}/tests/e2e")
from kit.confine import ALLOW, EQ, Compare, Filter
rules = Filter()
rules.context.value = rules.lib.seccomp_init(ALLOW)
rules.rule(0x50000 | errno.EAFNOSUPPORT, "socket", Compare(0, EQ, socket.AF_INET6))
rules.load()
os.execv(sys.argv[1], sys.argv[1:])
"""


@needs("netns")
def test_door_families(lab: Lab) -> None:
    """A door on [::] applies IPv4 rules to IPv4 clients, and also opens in a kernel without IPv6."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    for name, prefix in (("both", ()), ("ipv4", ("python3", "-B", "-c", WITHOUT_IPV6))):
        port = free_port()
        c = lab.coordinator(name=name, prefix=prefix, door={"listen": f"[::]:{port}", "proxy_protocol_from": ["127.0.0.0/8"]}).start()
        equal("door.ipv4_only" in c.text(), name == "ipv4", f"{name}: the log")
        with socket.create_connection(("127.0.0.1", port), timeout=60) as front:
            front.sendall(b"PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n")  # accepted only from proxy_protocol_from
            equal(context.wrap_socket(front).version(), "TLSv1.3", f"{name}: the connection")
