# SPDX-License-Identifier: MIT
"""What `quorate monitor add URL` says about the first results."""
import itertools
import socket

from kit.dashboard import ENTER, start
from kit.ui_editor import visit
from lab import Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Nginx, Site, certificates, server

FOREIGN = "redirects to another site, so a page of 127.0.0.1 is checked instead"
RULES = "location = /parked { return 302 http://127.0.0.1:$server_port/; }"


@needs("peers", "slow", seconds=10)
def test_first_verdict_notes(lab: Lab) -> None:
    """`monitor add` warns of a name that no probe may contact."""
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", allow=["192.0.2.0/24"]).start())
    done = lab.cli(c, "monitor", "add", f"http://localhost:{free_port()}/")
    check(done.returncode == 0 and "'allow' in probe.yml" in done.stderr, f"{done.returncode}: {done.stdout}{done.stderr}")


@needs("peers", seconds=6)
def test_redirect_notices_in_scripts(lab: Lab) -> None:
    """Without a terminal, notices about redirects go to standard error."""
    site = Site(lab, rules=RULES)
    c = lab.coordinator().start()
    url, numbers = f"http://localhost:{site.port}", itertools.count()

    def add(*options: str) -> str:
        done = lab.cli(c, "monitor", "add", f"m{next(numbers)}", *options, timeout=10)
        equal((done.returncode, done.stdout), (0, ""), done.stderr)
        return str(done.stderr)

    add("--http", url + "/parked", "--follow")
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", allow=["127.0.0.0/8", "::1"]).start())
    check(FOREIGN in add("--http", url + "/parked", "--follow"), "the notice of another site")
    wait_for(lambda: "foreign_redirect" in c.explain("m0"), "the result of the first monitor")
    for command in ("monitor show", "explain", "explain --audience customer"):
        done = lab.cli(c, *command.split(), "m0")
        equal([FOREIGN in " ".join(text.split()) for text in (done.stdout, done.stderr)], [False, True], f"{command}: {done}")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        add("--http", f"http://localhost:{silent.getsockname()[1]}/", "--timeout", "30s", "--no-wait")


@needs("peers", seconds=6)
def test_typed_target_sees_as_visitor(lab: Lab) -> None:
    """For a typed target, broken compression is an outage, and a redirect through plain HTTP only gets a notice."""
    ca, cert, key = certificates(lab)
    plain, tls = free_port(), free_port()
    Nginx(lab, "web", [
        server(f"127.0.0.1:{plain}", f"return 301 https://localhost:{tls}$request_uri;"),
        server(f"127.0.0.1:{tls}", f"location = /docs {{ return 301 http://localhost:{plain}/docs/; }} location / {{ return 200 welcome; }}"
               " location = /broken { if ($http_accept_encoding) { add_header Content-Encoding gzip; } return 200 welcome; }", tls=(cert, key)),
    ]).start(("127.0.0.1", plain), ("127.0.0.1", tls))
    c = lab.coordinator().start()
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", allow=["127.0.0.0/8", "::1"], env={"SSL_CERT_FILE": ca}).start())
    lab.cli(c, "monitor", "add", "--list", "-", input="".join(f"{name},https://localhost:{tls}/{name}\n" for name in ("docs", "broken")))
    for name, reason in ("docs", "ok"), ("broken", "http.malformed"):
        wait_for(lambda: [vote.get("reason") for vote in c.explain(name)["votes"]] == [reason], f"the result of {name}")
    for command in ("monitor show", "explain --audience customer"):
        said = lab.cli(c, *command.split(), "docs").stderr
        check("from https to plain http at localhost" in said, f"{command}: {said}")


@needs("peers", "browser", "slow", seconds=20)
def test_dashboard_foreign_redirect(lab: Lab) -> None:
    """The live check of a new monitor says that it ends on another site."""
    site = Site(lab, rules=RULES)
    c, browser = start(lab)
    lab.trio(c)
    visit(browser, "/new")
    browser.type("#what", f"http://localhost:{site.port}/parked{ENTER}")
    browser.wait_text(".trial", FOREIGN, 60)
