# SPDX-License-Identifier: MIT
"""Single sign-on: nginx, configured as docs/dashboard.md says, tells the coordinator who somebody is."""
import base64
import os
import re
import stat
import subprocess
import time

from kit.api import V1
from kit.browser import Browser, choose
from kit.fronts import replace
from lab import ROOT, Api, Coordinator, Lab, Response, check, equal, free_port, read, wait_for, write
from needs import needs
from peers import Nginx, Site

PASSWORD = "of a test"
OWN_PAGE = {"Sec-Fetch-Site": "same-origin"}


def basic(user: str, password: str = PASSWORD) -> dict[str, str]:
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()}


class Desk:
    """A coordinator that believes a proxy, and this proxy, which knows alice, bob and stranger."""

    def __init__(self, lab: Lab, **more: str) -> None:
        folder = lab.file("sign-on")
        os.mkdir(folder, 0o750)
        os.chmod(folder, 0o2750)
        self.port, self.socket = free_port(), os.path.join(folder, "socket")
        self.coordinator: Coordinator = lab.coordinator(single_sign_on={"socket": self.socket, **more}, url=f"http://127.0.0.1:{self.port}").start()
        for user, name, role in (("alice", "Alice Sato", "responder"), ("bob", "Bob", "operator")):
            done = lab.cli(self.coordinator, "key", "add", name, "--user", user, "--role", role)
            equal(done.returncode, 0, f"the exit status of quorate key add, which says {done.stderr!r}")
            lab.secret(done.stdout.strip())
        Nginx(lab, "proxy", [self.example(lab)]).start(("127.0.0.1", self.port))
        self.api = Api(self.port)

    def example(self, lab: Lab) -> str:
        """The page's, without TLS."""
        found = re.findall(r"```nginx\n(.*?)```", read(os.path.join(ROOT, "docs/dashboard.md")), re.S)
        equal(len(found), 1, "blocks of nginx in docs/dashboard.md")
        digest = subprocess.run(["openssl", "passwd", "-apr1", PASSWORD], capture_output=True, text=True, check=True).stdout.strip()
        users = write(lab.file("quorate.users"), "".join(f"{user}:{digest}\n" for user in ("alice", "bob", "stranger")))
        text = re.sub(r"(?m)^ *ssl_.*\n", "", str(found[0]))
        text = replace(text, "listen 443 ssl", f"listen 127.0.0.1:{self.port}")
        text = replace(text, "/etc/nginx/quorate.users", users)
        return replace(text, "/run/quorate-sign-on/socket", self.socket)

    def call(self, user: str, method: str, path: str, body: object = None, **headers: str) -> Response:
        """A request of USER's browser."""
        return self.api.call(method, V1 + path, body, key=None, headers={**basic(user), **OWN_PAGE, **headers})


@needs("virtual")
def test_sign_on_proxy(lab: Lab) -> None:
    """Who logs in at nginx has the rights of the key for this name; nobody else's word counts, and neither does that of a client."""
    desk = Desk(lab, log_out="/bye")
    c = desk.coordinator
    who = desk.call("alice", "GET", "/session").json
    equal((who["name"], who["role"], who["until"], who["log_out"]), ("Alice Sato", "responder", None, "/bye"), "who is logged in")
    equal(desk.call("alice", "GET", "/session", **{"Remote-User": "bob"}).json["name"], "Alice Sato", "who it is when the client says another name")
    equal(desk.api.call("GET", f"{V1}/status", key=None, headers=basic("alice", "wrong")).status, 401, "a wrong password, which nginx refuses")
    refused = desk.call("stranger", "GET", "/session")
    equal((refused.status, refused.json["type"]), (403, "urn:quorate:problem:unknown-user"), "somebody without a key")
    check("'stranger'" in refused.json["detail"] and "--user" in refused.json["detail"], f"what a stranger is told: {refused.json}")

    monitor = lab.monitor(c, "shop", "http", Site(lab).url)
    quiet = {"monitors": [monitor], "for": "1h", "reason": "new cable"}
    equal(desk.call("alice", "POST", "/maintenances", quiet, **{"Sec-Fetch-Site": "cross-site"}).status, 403, "a change that another site causes")
    equal(desk.call("alice", "POST", "/maintenances", quiet).status, 201, "a change of a responder")
    equal(desk.call("alice", "POST", "/regions", {"name": "attic"}).status, 403, "what a responder may not do")
    equal(desk.call("bob", "POST", "/regions", {"name": "attic"}).status, 201, "a change of an operator")
    wrote = {entry["what"]: (entry["by"], entry["client"]) for entry in c.api.items(f"{V1}/audit")}
    equal((wrote["maintenance"], wrote["region"]), (("Alice Sato", "127.0.0.1"), ("Bob", "127.0.0.1")), "who did it, and where, by the audit log")

    bob = next(key for key in c.api.items(f"{V1}/keys") if key.get("user") == "bob")
    c.api.must("DELETE", f"{V1}/keys/{bob['id']}")
    equal(desk.call("bob", "GET", "/session").status, 403, "bob without his key")


@needs("virtual")
def test_sign_on_header(lab: Lab) -> None:
    """The header counts on the proxy's socket only, which has the mode and the group that keep others out."""
    desk = Desk(lab)
    c = desk.coordinator
    facts = os.stat(desk.socket)
    equal((stat.S_IMODE(facts.st_mode), facts.st_gid), (0o660, os.stat(os.path.dirname(desk.socket)).st_gid), "mode and group of the socket")
    bob = {"Remote-User": "bob", **OWN_PAGE}
    proxy, local = Api(socket_path=desk.socket), Api(socket_path=c.conf["api"]["socket"])
    equal(proxy.call("GET", f"{V1}/session", headers=bob).json["log_out"], None, "where bob logs out")
    for name, api in (("the port", c.api), ("the usual socket", local)):
        equal(api.call("GET", f"{V1}/session", key=None, headers=bob).status, 401, f"bob at {name}")
    reader = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "reader"})["secret"])
    equal(c.api.call("GET", f"{V1}/session", key=reader, headers=bob).json["name"], "reader", "whose key counts beside the header")
    equal(proxy.call("GET", f"{V1}/session", key=reader).json["name"], "reader", "a key on the proxy's socket without the header")
    equal(proxy.call("GET", f"{V1}/session", headers={"Remote-User": ""}).status, 401, "an empty name")
    # Only the last address is the proxy's word, and only on its socket.
    for name, api, key, client in (("attic", proxy, None, "2001:db8::7"), ("cellar", c.api, "own", "local")):
        headers = {**bob, "X-Forwarded-For": "192.0.2.1, 2001:db8::7"} if key is None else {"X-Forwarded-For": "2001:db8::7"}
        equal(api.call("POST", f"{V1}/regions", {"name": name}, key=key, headers=headers).status, 201, f"the region {name}")
        equal(next(e for e in c.api.items(f"{V1}/audit") if e["name"] == name)["client"], client, f"from where the region {name} was made")
    # A proxy that adds the header, and does not replace it.
    twice = proxy.call("GET", f"{V1}/session", headers={"Remote-User": "bob", "remote-user": "alice"})
    equal((twice.status, "2 times" in twice.json["detail"]), (400, True), "two names")

    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3))
    c.api.must("POST", f"{V1}/keys", {"name": "Dora", "user": "dora", "expires_at": soon})
    ended = wait_for(lambda: (a := proxy.call("GET", f"{V1}/session", headers={"Remote-User": "dora"})).status == 403 and a.json, "the end of dora's key", 20)
    check("has expired" in ended["detail"], f"what dora is told then: {ended}")

    make = lambda key, **more: c.api.call("POST", f"{V1}/keys", {"name": "another", **more}, key=key)
    equal([e["path"] for e in make("own", user="bob").json["errors"]], ["user"], "a second key for bob")
    equal([e["path"] for e in make("own", user="carol", networks=["192.0.2.0/24"]).json["errors"]], ["networks"], "a network for somebody behind a proxy")
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    admin = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme", "role": "admin"})["secret"])
    equal([e["path"] for e in make(admin, user="carol").json["errors"]], ["user"], "a customer's key for somebody of single sign-on")
    said = c.api.must("GET", f"{V1}/people/bob")["registered"]
    equal(said, [{"what": "single sign-on user of the key", "name": "Bob"}], "what is stored about bob")
    c.api.must("DELETE", f"{V1}/people/bob")
    equal(proxy.call("GET", f"{V1}/session", headers=bob).status, 403, "bob, who was forgotten")


@needs("browser", "slow", seconds=40)
def test_sign_on_dashboard(lab: Lab) -> None:
    """The dashboard behind nginx needs no log-in, and shows changes; its log-out leads to the service; a stranger is told what is missing."""
    desk = Desk(lab, log_out="/alerts?bye=1")
    browser = Browser(lab)
    browser.debug("Network.enable")
    browser.debug("Network.setExtraHTTPHeaders", headers=basic("alice"))
    browser.open(f"http://127.0.0.1:{desk.port}/")
    browser.wait_text("h1", "No monitors yet", 60)
    lab.monitor(desk.coordinator, "shop", "http", Site(lab).url)
    browser.wait_text("main", "shop", 60)
    choose(browser, "Log out", "header")
    browser.wait_text("h1", "No alert is open", 60)
    equal(browser.run("return location.search"), "?bye=1", "where the log-out leads")
    browser.messages()
    browser.debug("Network.setExtraHTTPHeaders", headers=basic("stranger"))
    browser.open(f"http://127.0.0.1:{desk.port}/")
    browser.wait_text("main", "single sign-on identifies you as 'stranger'", 60)
    equal(browser.faults(), [], "what axe finds")
