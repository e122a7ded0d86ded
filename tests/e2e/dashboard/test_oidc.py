# SPDX-License-Identifier: MIT
"""Logins with OpenID Connect: in Chromium against oidc-provider, and against a mock for what a real provider does not do."""
import concurrent.futures
import hashlib
import os
import subprocess
import time

from kit.api import V1
from kit.browser import Browser
from kit.coordinators import reload
from kit.dashboard import look, look_at_link_page as look_at_plain_page
from kit.oidc import GROUPS, MockProvider, Provider, authenticate, cookies_of, log_in_with_provider
from lab import BUILD, Lab, check, equal, free_port, wait_for, write
from needs import needs
from peers import Receiver, Site

DISCOVERY = "/.well-known/openid-configuration"


def start(lab, **changes):
    mock = MockProvider(lab)
    return mock, lab.coordinator(single_sign_on=mock.conf(**changes)).start()


def call(c, login, method, path, body=None):
    """A request of the browser that got the response LOGIN."""
    return c.api.call(method, V1 + path, body, key=None, headers={"Cookie": cookies_of(login), "Sec-Fetch-Site": "same-origin"})


def role(c, login):
    equal(login.status, 200, f"the login: {login}")
    return call(c, login, "GET", "/session").json.get("role")


def key_of(c, name):
    return next((key for key in c.api.items(f"{V1}/keys") if key.get("user") == f"{name}@example.com"), None)


def refused(response, status, words):
    equal((response.status, cookies_of(response)), (status, ""), f"status and cookies of {response}")
    check(words in response.json["detail"], f"{words!r} in {response}")


def wait_problem(c, words):
    wait_for(lambda: words in (c.status()["single_sign_on"]["problem"] or ""), f"{words!r} in the status")


@needs("browser", "oidc", "slow", seconds=50)
def test_oidc_alert_link(lab: Lab) -> None:
    """A person follows the link of an alert, logs in at the provider, is back at the alert, and acknowledges it; all over TLS."""
    provider, receiver, port = Provider(lab), Receiver(lab), free_port()
    c = provider.coordinator(channels=[receiver.channel], url=f"https://127.0.0.1:{port}",
                             door={"listen": f"127.0.0.1:{port}", "addresses": [f"127.0.0.1:{port}"]}).start()
    lab.trio(c)
    site = Site(lab)
    site.down()
    lab.monitor(c, "shop", "http", site.url)
    browser = Browser(lab)
    alert = wait_for(lambda: c.alerts(kind="down"), "the alert", 90)[0]
    browser.open(f"{c.conf['url']}/alerts/{alert['case']}?lang=en&from=a%26b")
    browser.wait_text("#sign-on", "Log in with single sign-on")
    browser.messages()  # the 401 of /session
    look(browser, "sign-on")
    log_in_with_provider(browser, "bob")
    browser.wait_text("h1", "shop")
    equal(browser.run("return location.pathname"), f"/alerts/{alert['case']}", "the page after the login")
    status = browser.run(f"return fetch('{V1}/alerts/{alert['case']}/ack', {{method: 'POST'}}).then((r) => r.status)")
    equal((status, c.alerts(kind="down")[0]["acknowledged_by"]), (200, "bob@example.com"), "who acknowledged it")
    cookies = [(x["name"].startswith("__Host-"), x["secure"], x["httpOnly"], x["sameSite"]) for x in browser.call("GET", f"{browser.session}/cookie")]
    equal(cookies, [(True, True, True, "Strict")], "the cookies that remain")
    equal((key_of(c, "bob")["role"], key_of(c, "bob")["group"]), ("responder", "support"), "the key, from the claims of the userinfo endpoint")


@needs("browser", "oidc", seconds=30)
def test_oidc_refusals_in_browser(lab: Lab) -> None:
    """With ES256: a cancelled login and a stranger get a page that says why; a key lets the stranger in; sessions outlast the provider."""
    provider = Provider(lab, "ES256")
    c = provider.coordinator().start()
    browser = Browser(lab, language="ja")
    browser.open(c.conf["url"] + "/probes")
    browser.click("#sign-on")
    browser.click("#deny")
    browser.wait_text("main", "'access_denied'")
    check("cancelled <b>by</b> the user" in browser.text("main"), "the provider's description is shown as text")
    equal(browser.text("h1"), "シングルサインオンに失敗しました", "the headline")
    look_at_plain_page(browser, "sign-on-cancelled")
    browser.click("main p:last-child a")
    authenticate(browser, "stranger")
    browser.wait_text("main", "'stranger@example.com'")
    lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "Guest", "user": "stranger@example.com"})["secret"])
    browser.click("main a")  # tries again; the provider remembers the person
    browser.wait_run("the dashboard", "return location.pathname === '/probes' && Boolean(document.querySelector('header nav'))")
    provider.node.stop()
    reload(c, single_sign_on=provider.conf())
    wait_problem(c, "failed")
    check(f"the request to {provider.url}{DISCOVERY} failed" in lab.cli(c, "status").stdout, "quorate status names the provider")
    equal(browser.run(f"return fetch('{V1}/session').then((r) => r.json()).then((s) => s.name)"), "Guest", "who is logged in")


@needs("browser", "oidc", "slow", seconds=20)
def test_oidc_name_claim(lab: Lab) -> None:
    """A person whose subject is a GUID gets a readable name from the userinfo endpoint, and the provider accepts client_secret_post."""
    provider, guid = Provider(lab), "00000000-0000-0000-66f3-3332eca7ea81"
    provider.client["token_endpoint_auth_method"] = "client_secret_post"
    provider.accounts[guid] = {"name": "Aiko Sato", "groups": ["sre"]}
    c = provider.coordinator()
    c.configure(single_sign_on=provider.conf(scopes=["profile", "groups"], user_claim="sub", name_claim="name", client_secret_method="post"))
    c.start()
    browser = Browser(lab)
    browser.open(c.conf["url"] + "/probes")
    log_in_with_provider(browser, guid)
    browser.run(f"return fetch('{V1}/regions', {{method: 'POST', headers: {{'Content-Type': 'application/json'}}, body: '{{\"name\": \"attic\"}}'}})"
                ".then((r) => r.status)")
    equal([e["by"] for e in c.api.items(f"{V1}/audit") if e["name"] == "attic"], [f"Aiko Sato ({hashlib.sha256(guid.encode()).hexdigest()[:8]})"],
          "the author in the audit log")


@needs(seconds=3)
def test_oidc_names(lab: Lab) -> None:
    """The name follows the claim without ending sessions, and one that cannot be shown is not used."""
    mock, c = start(lab, name_claim="display")
    first = mock.log_in(c, display="Alice")
    tag = key_of(c, "alice")["name"].removeprefix("Alice")
    for name, shown in (("first admin", "first admin" + tag), ("あ" * 99, "あ" * 39 + tag), *((bad, "alice@example.com") for bad in ("a\nb", "a\u202eb", " ", 7))):
        equal(role(c, mock.log_in(c, display=name)), "operator", f"a login as {name!r}")
        equal(call(c, first, "GET", "/session").json["name"], shown, f"the name for {name!r}")
    c.stop()
    c.start()


@needs("virtual", check=True, seconds=8)
def test_oidc_rights(lab: Lab) -> None:
    """A person's own key comes before the groups. A group's key follows the groups, expires, is bound to one account, and creates no keys."""
    mock, c = start(lab, groups=[*GROUPS, {"group": "acme-it", "role": "admin", "organizations": ["acme"]}])
    first = mock.log_in(c, groups=["support", "sre"])
    equal(role(c, first), "operator", "the role of the first matching row")
    key = key_of(c, "alice")
    left = time.mktime(time.strptime(key["expires_at"][:19], "%Y-%m-%dT%H:%M:%S")) - time.mktime(time.strptime(key["created_at"][:19], "%Y-%m-%dT%H:%M:%S"))
    check(key["group"] == "sre" and 43140 <= left <= 43200 and "subject" not in key, f"the key lasts 12 hours: {key}")
    for path, body in (("/keys", {"name": "spare"}), ("/invitations", {"name": "spare"})):
        made = call(c, first, "POST", path, body)
        check(made.status == 422 and "single sign-on" in made.json["detail"], f"a group's key at {path}: {made}")
    equal(role(c, mock.log_in(c)), "operator", "a second login")
    renewed = key_of(c, "alice")
    check(renewed["id"] == key["id"] and renewed["expires_at"] > key["expires_at"], f"the key is renewed: {renewed}")
    equal(role(c, first), "operator", "the first session after the renewal")
    equal({e["by"] for e in c.api.items(f"{V1}/audit") if e["name"] == "alice@example.com"}, {"single sign-on"}, "the author in the audit log")

    c.stop()
    c.start()
    equal(key_of(c, "alice")["group"], "sre", "the group after a restart")
    refused(mock.log_in(c, sub="successor"), 403, "belongs to another account")
    second = mock.log_in(c, groups="support")
    equal((role(c, second), role(c, first)), ("responder", None), "the new and the former session after a change of groups")
    refused(mock.log_in(c, groups=[]), 403, "'alice@example.com', who has no access")
    wait_for(lambda: role(c, second) is None and not key_of(c, "alice"), "the end of the key of somebody who left all groups")

    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    equal(call(c, mock.log_in(c, "carol", groups=["acme-it"]), "GET", "/session").json["organizations"], ["acme"], "what a customer sees")
    own = c.api.must("POST", f"{V1}/keys", {"name": "Bob", "user": "bob@example.com", "role": "admin", "group": "sre"})
    lab.secret(own["secret"])
    lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "Dora", "user": "dora@example.com"})["secret"])
    equal(role(c, mock.log_in(c, "dora")), "viewer", "the role of a member of sre with an own key")
    check(not key_of(c, "dora").get("expires_at") and not own.get("group"), "own keys get neither an expiry nor a group")
    refused(mock.log_in(c, "dora", sub="successor"), 403, "belongs to another account")
    bob = mock.log_in(c, "bob")
    lab.secret(call(c, bob, "POST", "/keys", {"name": "spare"}).json["secret"])
    c.api.must("DELETE", f"{V1}/keys/{own['id']}")
    equal(role(c, bob), None, "a session after the removal of its key")
    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3))
    eve = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "Eve", "user": "eve@example.com", "expires_at": soon})["secret"])
    wait_for(lambda: c.api.get(f"{V1}/session", key=eve).status == 401, "the expiry of Eve's key")
    refused(mock.log_in(c, "eve"), 403, "has expired")


@needs(seconds=3)
def test_oidc_unknown_is_not_no(lab: Lab) -> None:
    """Letter case does not hide a person's key, unknown groups end no session, and refused credentials stay in the status."""
    mock, c = start(lab, user_claim="preferred_username")
    log_in = lambda user, **claims: mock.log_in(c, user, preferred_username=user, **claims)
    add = lambda user: c.api.call("POST", f"{V1}/keys", {"name": user, "user": user})
    for own, spelled, wanted in (("dora@example.com", "Dora@Example.COM", "viewer"), ("émile@example.com", "Émile@example.com", "operator"),
                                 ("fred", "Fred", "operator")):
        lab.secret(add(own).json["secret"])
        equal(role(c, log_in(spelled)), wanted, f"the role of {spelled}, a member of sre, when {own} has a viewer's key")
    equal(add("DORA@example.com").status, 422, "a second key for one address")

    first = log_in("alice")
    mock.responses["/me"] = (200, {"sub": "alice"})
    refused(log_in("alice", groups=None, _claim_names={"groups": "src1"}), 403, "left the groups of 'alice' out")
    mock.responses["/me"] = (401, {})
    refused(log_in("alice", groups=None), 503, "status 401")
    equal(role(c, log_in("fred", groups=None)), "viewer", "an own key, while the userinfo endpoint refuses")
    equal(role(c, first), "operator", "the first session after logins with unknown groups")
    mock.responses["/me"] = (200, {"sub": "alice"})
    refused(log_in("alice", groups=None), 403, "who has no access")
    wait_for(lambda: role(c, first) is None, "the end of the session of somebody in no group")

    for code in ("invalid_client", "unauthorized_client"):
        mock.responses["/token"] = (401, {"error": code})
        refused(log_in("fred"), 503, code)
        fetched = mock.requests.count("/keys")
        mock.authorize(c)
        check(mock.requests.count("/keys") > fetched and code in (c.status()["single_sign_on"]["problem"] or ""), f"{code} after a refresh")
        del mock.responses["/token"]
        equal((role(c, log_in("fred")), c.status()["single_sign_on"]["problem"]), ("viewer", None), "after a successful login")


@needs(seconds=5)
def test_oidc_invalid_logins(lab: Lab) -> None:
    """Wrong tokens, cookies and parameters begin no session, and the response says what was wrong."""
    mock, c = start(lab)
    mock.responses["/me"] = (200, {"sub": "bob", "groups": ["sre"]})
    for claims, words in (({"nonce": "other"}, "'nonce'"), ({"aud": "other"}, "'aud'"), ({"exp": 1}, "has expired"), ({"iss": mock.url + "/"}, "issuer"),
                          ({"email_verified": False}, "not verified"), ({"groups": None}, "another subject")):
        refused(mock.log_in(c, **claims), 403, words)
    for page in ("//example.com/", "https://example.com/", "/%5Cexample.com", "/sign-on", "/" + "x" * 1024):
        refused(c.api.get(f"/sign-on?next={page}", key=None), 400, "'next'")

    (path, cookie), (_, other) = mock.authorize(c, page='/alerts?q="><b>'), mock.authorize(c)
    back = lambda path, cookie, **more: c.api.get(path, key=None, headers={"Cookie": cookie, **more})
    refused(back(path, "a=b"), 400, "has not begun a login")
    refused(back(path, cookie.replace("=1", "=2", 1)), 400, "has not begun a login")
    refused(back(path, other), 400, "'state'")
    refused(back(path.replace("code=", "kode="), cookie), 400, "'code'")
    refused(back(path + "&iss=https://localhost", cookie), 403, "'iss'")
    refused(back(path, other, **{"Accept-Language": "ja"}), 400, "ログイン")
    equal(key_of(c, "alice"), None, "a key after these refusals")
    done = back(path + "&session_state=1", "a=b; " + cookie)
    check(role(c, done) and b'url=/alerts?q=&quot;&gt;&lt;b&gt;"' in done.body, f"the page continues to the wanted one: {done.body[:500]!r}")
    refused(back(path, cookie), 403, "invalid_grant")
    equal(c.status()["single_sign_on"]["problem"], None, "invalid logins are no problem of the provider")
    moved = c.api.get("/sign-on?next=/alerts", key=None, headers={"Host": f"localhost:{c.port}"})
    equal((moved.headers["Location"], cookies_of(moved)), (c.conf["url"] + "/sign-on?next=%2Falerts&moved=1", ""), "a login under another host name")

    mock.rotate()
    equal(role(c, mock.log_in(c)), "operator", "a login after the provider has changed its key")
    mock.rotate(publish=False)
    fetched = mock.requests.count("/keys")
    for _ in range(3):
        refused(mock.log_in(c), 403, "does not publish")
    check(mock.requests.count("/keys") <= fetched + 1, "unknown keys cause one request a minute")


@needs(seconds=5)
def test_oidc_provider_faults(lab: Lab) -> None:
    """A reload turns OpenID Connect on and off. Faults of the provider are in the status, and logins work again when they are over."""
    mock, c = MockProvider(lab), lab.coordinator().start()
    offered = lambda: c.api.get(f"{V1}/session/methods", key=None).json["single_sign_on"]
    equal((offered(), c.status()["single_sign_on"]), (False, None), "without a provider")
    refused(c.api.get("/sign-on", key=None), 400, "no OpenID provider")
    untrusted = {k: v for k, v in mock.conf().items() if k != "ca_file"}
    for conf, response, words in ((untrusted, (200, mock.discovery), "certificate"), (mock.conf(), (302, {}), "status 302"),
                                  (mock.conf(), (200, []), "not a JSON object"), (mock.conf(), (200, {"x": "x" * 300000}), "256 KiB"),
                                  (mock.conf(issuer=mock.url + "/"), (200, mock.discovery), "must be identical"),
                                  (mock.conf(), (200, {**mock.discovery, "token_endpoint": f"http://localhost:{mock.port}/token"}), "https://")):
        mock.responses[DISCOVERY] = response
        reload(c, single_sign_on=conf)
        wait_problem(c, words)
        refused(c.api.get("/sign-on", key=None), 503, words)
    mock.discovery["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
    mock.responses[DISCOVERY] = (200, mock.discovery)
    equal((offered(), role(c, mock.log_in(c)), c.status()["single_sign_on"]["problem"]), (True, "operator", None), "after the faults")
    write(mock.secret_file, "outdated\n", 0o600)
    refused(mock.log_in(c), 503, "invalid_client")
    wait_problem(c, "invalid_client")
    write(mock.secret_file, mock.secret, 0o600)

    back = lambda begun: c.api.get(begun[0], key=None, headers={"Cookie": begun[1]})
    logins = [mock.authorize(c) for _ in range(10)]
    mock.tokens_pass.clear()
    before = mock.requests.count("/token")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        waiting = [pool.submit(back, begun) for begun in logins[:8]]
        wait_for(lambda: mock.requests.count("/token") == before + 8, "eight exchanges")
        refused(back(logins[8]), 503, "too many logins")
        reload(c, single_sign_on=mock.conf())
        for future in waiting:
            refused(future.result(), 503, "reloaded")
        pool.submit(back, logins[9])
        wait_for(lambda: mock.requests.count("/token") == before + 9, "another exchange")
        equal(c.stop(), 0, "the exit status when it stops during an exchange")
    c.start()
    reload(c, single_sign_on={})
    equal((offered(), c.status()["single_sign_on"]), (False, None), "after the provider was removed")


@needs(check=True)
def test_oidc_configuration(lab: Lab) -> None:
    """Mistakes in single_sign_on are refused with their key."""
    good = {"issuer": "https://localhost/realm", "client_id": "quorate", "client_secret_file": write(lab.file("secret"), "of a test\n", 0o600)}
    c = lab.coordinator()
    for conf, words in ((good, "is valid"), ({**good, "issuer": "http://localhost"}, "issuer: "), ({**good, "issuer": "https://a@localhost"}, "issuer: "),
                        ({**good, "issuer": "https://localhost/?a"}, "issuer: "), ({**good, "socket": lab.file("s")}, "socket: is for a proxy"),
                        ({**good, "log_out": "/bye"}, "log_out: is for a proxy"), ({"groups": GROUPS}, "groups: is for an OpenID provider"),
                        ({"user_claim": "sub"}, "user_claim: is for an OpenID provider"), ({**good, "client_id": None}, "client_id: missing"),
                        ({**good, "client_secret_file": write(lab.file("open"), "of a test\n", 0o644)}, "client_secret_file: "),
                        ({**good, "scopes": ["email groups"]}, "scopes: "), ({**good, "groups": GROUPS * 2}, "groups[2].group: 'sre' is in groups[0]"),
                        ({**good, "groups": [{"group": "a"}]}, "groups[0].role: "),
                        ({**good, "groups": [{**GROUPS[0], "organizations": ["acme"]}]}, "groups[0].role: 'operator' is for all")):
        c.configure(single_sign_on=conf)
        done = subprocess.run([os.path.join(BUILD, "quorate-coordinator"), "-c", c.path, "--check-config"], capture_output=True, text=True, env=lab.env)
        check(words in done.stdout + done.stderr and (done.returncode == 0) == (conf is good), f"{conf}: {done.stdout}{done.stderr}")
