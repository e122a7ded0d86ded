# SPDX-License-Identifier: MIT
"""The size of the TLS ClientHello, with this host's OpenSSL and with one that has post-quantum keys."""
import os
import socketserver
import subprocess

from kit.current_libraries import current_nginx, current_programs
from kit.matrix_columns import COLUMNS, TLS
from kit.matrix_dns import TcpServer, serve
from kit.matrix_lab import NEEDS, PROGRAM, World, require_none
from kit.paths import LARGE, filter_input, probes
from kit.probes import Joined, line_of, standing
from kit.released import PREVIOUS, Released
from lab import check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Receiver, certificates, run, server

AS_BROWSERS = ("https", "redirect", "journey", "wss", "tls")


@needs(*NEEDS, "http3", seconds=10)
def test_greeting_size(lab):
    """Only what browsers visit gets the large ClientHello, unless request.post_quantum says otherwise. A result has the group."""
    world = World(lab)
    narrow, narrow_address = world.site("narrow"), world.addresses[-1]
    modern = world.name("modern", address := world.address())
    world.start()
    current_nginx(lab, [server(f"{address}:443", "ssl_ecdh_curve X25519MLKEM768:X25519; return 200;", world.good)]).start((address, 443))
    filter_input(f"ip daddr {narrow_address} {LARGE} meta l4proto tcp reject with tcp reset")
    monitors = {name: column.monitor(narrow) for name, column in COLUMNS.items() if TLS in column.traits and name != "browser"}
    monitors["tls on another port"] = {"tls": f"{narrow}:465", "request": {}}
    cases = [(name, option, {**monitor, "request": {**monitor["request"], "post_quantum": option}})
             for name, monitor in monitors.items() for option in (None, True, False)]
    problems = []
    for flag, status in (("--post-quantum", 2), ("--no-post-quantum", 0)):
        done = world.execute([PROGRAM, "check", "--allow", narrow_address, "tls", flag, f"{narrow}:465"])
        equal(done.returncode, status, f"{flag}: {done.stdout}{done.stderr}")
    for libraries, world.program in probes(lab).items():
        for (name, option, _), result in zip(cases, world.check([monitor for *_, monitor in cases])):
            if (result["reason"] != "ok") != (name in AS_BROWSERS if option is None else option):
                problems.append(f"{libraries}, {name}, post_quantum: {option}: {result['reason']}: {result.get('detail')}")
        large, small = world.check([{"http": f"https://{modern}/"}, {"tls": modern, "request": {"post_quantum": False}}])
        equal(small["certificate"]["group"], "x25519", f"the group of the small ClientHello with {libraries}")
        check(large["certificate"]["group"] == "X25519MLKEM768" or world.program == PROGRAM, f"the group with {libraries}: {large}")
    require_none(problems)


@needs("netns", "root", "peers", seconds=15)
def test_greeting_explained(lab):
    """If only the large ClientHello fails, the alert says so after one small one for each outage. A server that fails anyway gets no such hint."""
    ca, *tls = certificates(lab)
    Nginx(lab, "nginx", [server("127.0.0.1:80", "return 301 https://localhost/;"), server("127.0.0.1:443", "return 200;", tls)],
          streams=[server(f"127.0.0.1:{port}", "return ok;", tls) for port in (444, 445)]).start(("127.0.0.1", 445))
    rules = [f"tcp dport {{ 443, 444 }} {LARGE} reject with tcp reset", "tcp dport 443 @ih,0,8 0x16 @ih,40,8 1 counter",
             "tcp dport 445 @ih,0,8 0x16 reject with tcp reset"]
    filter_input(*rules)
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", env={"SSL_CERT_FILE": ca}).start())
    lab.wait_settled(c)
    site = lab.monitor(c, "site", "http", "http://localhost/")
    lab.monitor(c, "port", "tls", "localhost:444", request={"post_quantum": True})
    lab.monitor(c, "dead", "http", "https://localhost:445/")

    def explained():
        return {a["monitor"]["name"]: "small ClientHello works" in a["reason"]["text"] for a in c.api.items("/api/v1/alerts") if a["state"] != "closed"}

    for outage in "first", "second":
        wait_for(lambda: explained() == {"site": True, "port": True, "dead": False}, f"the alerts of the {outage} outage")
        check("post_quantum: false" in lab.cli(c, "explain", "site").stdout.replace("\n", " "), "explain names the option")
        counted = subprocess.run(["nft", "list", "ruleset"], capture_output=True, text=True, check=True).stdout
        check("counter packets 1 " in counted, f"one small ClientHello in the {outage} outage: {counted}")
        run("nft", "delete table inet greeting")
        filter_input(rules[2])
        lab.wait_state(c, site, "up")
        filter_input(*rules)


@needs("netns", "root", "peers", "http3", seconds=10)
def test_greeting_own_connections(lab):
    """With OpenSSL 3.5, the link, the command line, webhooks and mail still pass a path that loses the ClientHello of a check."""
    ca, *tls = certificates(lab)
    current, hook, mails = current_programs(lab), Receiver(lab), []

    class Smtp(socketserver.StreamRequestHandler):
        """A mock, since only its TLS matters here, and that is nginx's."""
        def handle(self):
            self.wfile.write(b"220 ready\r\n")
            for line in self.rfile:
                if line.startswith(b"MAIL"):
                    mails.append(line)
                self.wfile.write(b"451 later\r\n" if line.startswith(b"RCPT") else b"250 ok\r\n")
    serve(lab, TcpServer(("127.0.0.1", 25), Smtp))
    c = lab.coordinator(door={"listen": "127.0.0.1:7443", "addresses": ["localhost:7443"]}, channels=[
        {**hook.channel, "webhook": "https://localhost/hook"},
        {"name": "mail", "email": ["ops@example.com"], "server": "localhost:465", "from": "quorate@example.com"}])
    front = f"location /hook {{ return 204; access_log {lab.file('hooks')}; }} location / {{ proxy_pass http://127.0.0.1:{c.port}; }}"
    Nginx(lab, "nginx", [server("127.0.0.1:443", front, tls)], streams=[server("127.0.0.1:465", "proxy_pass 127.0.0.1:25;", tls)]).start(("127.0.0.1", 465))
    # Later packets would be large on a loopback interface only, so just handshake records are lost.
    filter_input(f"tcp dport {{ 443, 465, 7443 }} {LARGE} @ih,0,8 0x16 drop")
    run("mount", "--bind", ca, "/etc/ssl/certs/ca-certificates.crt")
    lab.closers.append(lambda: run("umount", "/etc/ssl/certs/ca-certificates.crt"))
    current.run(c).start()

    env = {**lab.env, "QUORATE_URL": "https://localhost", "QUORATE_API_KEY": c.api.key}
    def program(name, *words):
        return subprocess.run([os.path.join(current.folder, name), *words], env=env, capture_output=True, text=True, timeout=120)
    done = program("quorate-probe", "check", "--allow", "127.0.0.0/8", "--timeout", "3s", "https://localhost/healthz")
    check("tls.timeout" in done.stdout, f"the path loses a large ClientHello: {done.stdout}{done.stderr}")
    done = program("quorate", "region", "add", "tokyo")
    equal(done.returncode, 0, f"the command line: {done.stderr}")
    for name in (hook.name, "mail"):
        program("quorate", "channel", "test", name)
    wait_for(lambda: os.path.getsize(lab.file("hooks")) > 0 and mails, "a webhook and a mail")
    probe = current.run(Joined(lab, "tokyo-1"))
    done = probe.join(line_of(lab, program("quorate", "probe", "add", "tokyo-1", "--region", "tokyo")))
    equal(done.returncode, 0, f"join: {done.stderr}")
    probe.start()
    wait_for(lambda: standing(c, "tokyo-1") == "voting", "the link")


@needs("released", seconds=5)
def test_greeting_upgrade(lab):
    """A probe of the previous release votes on a monitor with post_quantum: false, and the monitor permits a rollback."""
    ca, *tls = certificates(lab)
    port = free_port()
    Nginx(lab, "nginx", [server(f"127.0.0.1:{port}", "return 200;", tls)]).start(("127.0.0.1", port))
    c = lab.coordinator().start()
    lab.regions(c, ["old", "new"])
    env = {"SSL_CERT_FILE": ca}
    lab.wait_connected(c, Released().run(lab.probe(c, "old-1", "old", env=env)).start(), lab.probe(c, "new-1", "new", env=env).start())
    monitor = lab.monitor(c, "appliance", "http", f"https://localhost:{port}/", request={"post_quantum": False}, timeout="5s", interval="5s")
    wait_for(lambda: [v.get("verdict") for v in c.explain(monitor)["votes"]] == ["up", "up"], "the votes of both probes", 30)
    c.stop()
    done = subprocess.run([c.argv[0], "rollback", "-c", c.path, PREVIOUS], env=lab.env, capture_output=True, text=True)
    check(done.returncode == 0 and "can read the state" in done.stdout + done.stderr, f"rollback: {done.stdout}{done.stderr}")
