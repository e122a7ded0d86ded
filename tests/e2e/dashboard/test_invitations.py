# SPDX-License-Identifier: MIT
"""Invitations, stored sessions and wall screens, through the API and the command line."""
import json
import re

from kit.api import V1
from lab import Lab, check, equal
from needs import needs

FIREFOX = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"


@needs()
def test_invitations(lab: Lab) -> None:
    """An invitation works once and within the inviter's rights; its session is listed, survives a restart, and can be ended."""
    c = lab.coordinator().start()
    api = c.api

    def invite(*words):
        return lab.secret(lab.cli(c, "invitation", "add", *words).stdout.strip().partition("#invitation=")[2])

    def use(step, secret, **more):
        return api.call("POST", f"{V1}/invitation/{step}", {"secret": secret, **more}, key=None, headers={"User-Agent": FIREFOX})

    def browser(response):
        headers = {"Cookie": lab.secret(response.headers["set-cookie"].split("; ")[0]), "Sec-Fetch-Site": "same-origin"}
        return lambda method, path, body=None: api.call(method, V1 + path, body, key=None, headers=headers)

    link = invite("Alice", "--role", "admin", "--org", "acme")
    equal([use("preview", link).json["name"] for _ in range(2)], ["Alice"] * 2, "two previews")
    again, namesakes = invite("Alice", "--org", "acme"), [invite("Alice", "--org", "globex"), invite("Alice")]
    accepted = use("accept", link, stay=True)
    equal([use("preview", x).status for x in (again, *namesakes)], [403, 200, 200], "other invitations for the name, and for namesakes")
    for namesake in api.items(f"{V1}/invitations"):
        api.must("DELETE", f"{V1}/invitations/{namesake['id']}")
    check(f"Max-Age={30 * 86400};" in accepted.headers["set-cookie"], "the cookie lasts 30 days")
    equal(api.must("GET", f"{V1}/session", key=accepted.json["secret"])["organizations"], ["acme"], "what the new key sees")
    equal(use("accept", link).status, 403, "a second use")
    alice = browser(accepted)
    for more in ({"role": "operator"}, {"organizations": ["globex"]}, {"role": "editor", "wall": True}, {"valid": "31d"}):
        equal(alice("POST", "/invitations", {"name": "x", **more}).status, 422, f"an invitation with {more}")
    by_alice = alice("POST", "/invitations", {"name": "Bob"}).json
    equal(by_alice["organizations"], ["acme"], "the organizations of an invitation that names none")
    forgotten = invite("Carol")
    equal([i["name"] for i in alice("GET", "/invitations").json["items"]], ["Bob"], "the invitations that a customer sees")

    accepted = use("accept", invite("Lobby", "--wall"))
    equal((accepted.json["until"], accepted.json.get("secret")), (None, None), "the end and the key of a wall screen")
    wall = browser(accepted)
    c.kill()
    c.start()
    equal((wall("GET", "/status").status, wall("POST", "/session/link").status), (200, 403), "what a wall screen may do")
    equal([(s["name"], s["device"], s["current"]) for s in alice("GET", "/sessions").json["items"]], [("Alice", "Firefox, Linux", True)], "a customer's list")
    reads = [path for path, methods in api.must("GET", f"{V1}/openapi.json")["paths"].items() if "get" in methods and path.startswith(V1)]
    reads = [re.sub(r"\{\w+\}", "x", path.removeprefix(V1)) for path in reads if not path.endswith("/stream")]
    equal({path for path in reads if api.get(V1 + path, key=None).status == 401 and wall("GET", path).status != 403},
          {"/session", "/overview", "/overview/figures", "/overview/checks", "/overview/regions",
           "/status", "/probes", "/regions", "/organizations"}, "what a wall screen may read")
    screen = next(s["id"] for s in api.items(f"{V1}/sessions") if s["kind"] == "wall")
    equal(alice("DELETE", f"/sessions/{screen}").status, 404, "ending a foreign session")
    check(screen in lab.cli(c, "session", "list").stdout, "the operator's list has the wall screen")
    lab.cli(c, "session", "remove", screen)
    equal(wall("GET", "/status").status, 401, "a revoked wall screen")

    mentions = lambda name: [m["what"] for m in api.must("GET", f"{V1}/people/{name}")["registered"]]
    equal((mentions("Alice"), mentions("Carol")), (["name of the key", "has the session"], ["has the invitation"]), "personal data")
    lab.cli(c, "person", "forget", "Carol")
    equal(use("accept", forgotten).status, 403, "the invitation of a forgotten person")
    audit = json.dumps(api.must("GET", f"{V1}/audit"))
    equal(("Bob" in audit, "Carol" in audit), (True, False), "invited people in the audit log")
    lab.cli(c, "key", "remove", "Alice")
    equal((alice("GET", "/status").status, use("accept", by_alice["url"].partition("=")[2]).status), (401, 403), "the session and invitation of a removed key")
