# SPDX-License-Identifier: MIT
"""docs/warnings.md, First results: every way in reports what the probes find after a change."""
import json
import re
import socket
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from kit.browser import navigate
from kit.cluster import Pair
from kit.dashboard import start
from kit.names import Unbound
from kit.ui_editor import TARGET_LABELS, edit_monitor
from lab import Coordinator, Lab, check, equal, free_port, wait_for
from needs import needs
from peers import Receiver, Site

RULES = "location = /moved { return 301 /; } location = /admin { return 401; } location = /token { if ($http_x_token != right-token) { return 403; } return 200; } location = /login { return 302 /admin; } location = /public { return 302 http://gone.example.net/; }"


def apply(lab: Lab, c: Coordinator, monitors: list[dict[str, Any]], *options: str) -> str:
    done = lab.cli(c, "apply", "-f", "-", *options, input=json.dumps({"monitors": monitors}), timeout=60)
    check(done.returncode == 0 and "warning" not in done.stdout, str(done))
    return str(done.stderr)


def has_lines(text: str, *patterns: str) -> None:
    check(all(re.search(pattern, text) for pattern in patterns) and len(text.splitlines()) == len(patterns), f"{patterns} in {text}")


@needs("peers", "virtual")
def test_first_results_of_commands(lab: Lab) -> None:
    """`apply`, `add` and `set` name the monitors that fail, also by a timeout. Their standard output and exit status stay the same."""
    names = Unbound(lab, records={"nas.example.net": "192.168.77.5", "www.example.net": "127.0.0.1"}).run()
    c = lab.coordinator(channels=[Receiver(lab).channel], url="https://monitor.example.net").start()
    base = f"http://www.example.net:{Site(lab, rules=RULES).port}"

    check("result" not in apply(lab, c, [{"name": "early", "http": base + "/admin"}]), "nothing is awaited without a probe")
    lab.regions(c, ["tokyo"])
    lab.wait_connected(c, lab.probe(c, "tokyo-1", "tokyo", name_servers=[names.address]).start())
    with socket.create_server(("127.0.0.1", 0)) as silent:
        monitors: list[dict[str, Any]] = [
            {"name": "works", "http": base}, {"name": "admin", "http": base + "/admin"}, {"name": "typo", "http": "http://wwww.example.net/"},
            {"name": "nas", "http": "http://nas.example.net/"}, {"name": "hangs", "http": f"http://127.0.0.1:{silent.getsockname()[1]}/", "timeout": "6s"},
            {"name": "moved", "http": base + "/moved", "expect": {"follow": False}},
            {"name": "job", "heartbeat": "1h"}, {"name": "paused", "tcp": f"127.0.0.1:{free_port()}", "enabled": False}]
        has_lines(apply(lab, c, monitors), "admin: is down: status 401", "typo: is down: .*wwww", r"nas: cannot be checked: .*192\.168\.77\.5",
                  r"add \"192\.168\.77\.5\" to the list 'allow'", "hangs: is down: ")
    equal(apply(lab, c, monitors), "", "the same file again")
    for option in ("--dry-run", "--no-wait"):
        equal(apply(lab, c, [{"name": "other", "http": base + "/admin"}], option), "", f"the messages with {option}")
    has_lines(apply(lab, c, [{"name": "works", "http": base + "/admin"}]), "works: is down: status 401")
    equal(apply(lab, c, [{"name": "works", "http": base + "/admin", "memo": "known"}]), "", "the messages if the check stays")
    for words, warns in (("set moved --http {}/admin", True), ("set moved --memo known", False), ("set moved --http {}/admin?2 --no-wait", False),
                         ("add a --http {}/admin", True), ("add b --http {}/admin -o json", True), ("add c --http {}/admin --no-wait", False)):
        done = lab.cli(c, "monitor", *words.format(base).split())
        equal((done.returncode, "is down: status 401" in done.stderr), (0, warns), f"{words}: {done.stderr}")
    has_lines(apply(lab, c, [{"name": name, "http": f"{base}/{name}"} for name in ("login", "public")]), "login: is down", "public: is down",
              "login: a redirect ends in .*--status 401 .*--no-follow", "public: .*redirect to gone.example.net; .*--no-follow .*--status")
    lab.cli(c, "secret", "set", "token", input="right-token")
    apply(lab, c, [{"name": name, "http": base + "/token", "enabled": name == "api", "request": {"headers": {"X-Token": {"secret": "token"}}}} for name in ("api", "off")])
    for value, options, warned in ("wrong-token", [], ["api"]), ("other-token", ["--no-wait"], []), ("right-token", [], []):
        done = lab.cli(c, "secret", "set", "token", *options, input=value)
        equal((done.returncode, re.findall(r"(\w+): is down with the new value: status 403", done.stderr)), (0, warned), f"{value}: {done.stderr}")
    many = apply(lab, c, [{"name": f"n{i}", "http": f"{base}/{'admin' if i >= 22 else ''}?{i}"} for i in range(45)])
    has_lines(many, *(f"n{i}: is down" for i in range(22, 42)), "further monitors that are down: 3")


@needs("peers", seconds=12)
def test_first_results_of_api(lab: Lab) -> None:
    """The API waits only on request. A region that may not contact the target gets a remedy, and a frozen probe leaves a monitor pending.
    A stop ends the wait with a response."""
    names = Unbound(lab, records={"www.example.net": "127.0.0.1"}).run()
    c = lab.coordinator(channels=[Receiver(lab).channel]).start()
    base = f"http://www.example.net:{Site(lab, rules=RULES).port}"
    lab.regions(c, ["tokyo", "paris"])
    tokyo = lab.probe(c, "tokyo-1", "tokyo", name_servers=[names.address]).start()
    lab.wait_connected(c, tokyo, lab.probe(c, "paris-1", "paris", name_servers=[names.address], allow=["192.0.2.0/24"]).start())
    shop = {"name": "shop", "http": base, "regions": ["tokyo"]}

    def results(method: str, path: str, body: dict[str, Any]) -> dict[str, str]:
        return {item["name"]: item["result"] for item in c.api.must(method, f"/api/v1{path}", body)["first_results"]["items"]}

    check("first_results" not in c.api.must("POST", "/api/v1/monitors", {**shop, "name": "plain"}), "a response without the parameter")
    equal(results("POST", "/monitors?wait=true", shop), {"shop": "up"}, "a new monitor")
    equal(results("PUT", "/monitors/shop?wait=true", {**shop, "memo": "known"}), {}, "the same check")
    saved = c.api.must("PUT", "/api/v1/monitors/shop?wait=true", {**shop, "http": base + "/admin"})
    equal(saved["first_results"]["warnings"], [f"shop: is down: status 401 from {base}/admin"], "a changed check")
    equal(results("PUT", "/monitors/shop?wait=true", saved), {}, "the response as a request")
    equal(results("POST", "/first-results", {"monitors": ["plain", saved["id"]]}), {"plain": "up", "shop": "down"}, "afterwards")
    has_lines(apply(lab, c, [{"name": "wiki", "http": base}]), r"wiki: .*give the monitor 'regions: \[tokyo\]'")
    tokyo.freeze()
    has_lines(apply(lab, c, [{**shop, "name": "late", "timeout": "1s"}]), "late: has no result yet")
    equal(results("POST", "/apply?wait=true", {"monitors": [{**shop, "name": "plain", "interval": "5m"}]}), {}, "another interval")
    with ThreadPoolExecutor() as pool:
        interrupted = pool.submit(results, "POST", "/monitors?wait=true", {**shop, "name": "last", "timeout": "25s"})
        wait_for(lambda: c.api.call("GET", "/api/v1/monitors/last").status == 200, "the change")
        c.stop()
        equal(interrupted.result(), {"last": "pending"}, "the response to an interrupted wait")


@needs("peers", seconds=8)
def test_first_results_of_customers_and_edits(lab: Lab) -> None:
    """A customer learns why her target cannot be checked, but no address. `monitor edit` reports the result too."""
    names = Unbound(lab, records={"nas.example.net": "192.168.77.5", "www.example.net": "127.0.0.1"}).run()
    c = lab.coordinator(channels=[Receiver(lab).channel]).start()
    lab.trio(c, name_servers=[names.address])
    c.api.must("POST", "/api/v1/organizations", {"name": "acme"})
    key = lab.secret(c.api.must("POST", "/api/v1/keys", {"name": "customer", "role": "editor", "organization": "acme"})["secret"])
    report = c.api.must("POST", "/api/v1/monitors?wait=true", {"name": "nas", "http": "http://nas.example.net/"}, key=key)["first_results"]
    has_lines("\n".join(report["warnings"]), "nas: cannot be checked: .*its address is private")
    check("192.168" not in str(report) and "probe.yml" not in str(report), f"the operator's details: {report}")

    lab.monitor(c, "shop", "http", f"http://www.example.net:{Site(lab, rules=RULES).port}/moved")
    lab.env["VISUAL"] = "sed -i s/moved/admin/"
    done = lab.cli(c, "monitor", "edit", "shop")
    check(done.returncode == 0 and "shop: is down: status 401" in done.stderr, str(done))


@needs("netns", "root", "servers", "slow", seconds=40)
def test_first_results_of_pair(lab: Lab) -> None:
    """On PostgreSQL, a standby passes the wait on. A failover during it changes no exit status, and the successor has the monitor."""
    pair = Pair(lab, channels=[Receiver(lab).channel])
    pair.trio()
    url = f"http://127.0.0.1:{Site(lab, rules=RULES).port}/admin"
    has_lines(apply(lab, pair.second, [{"name": "shop", "http": url}]), "shop: is down: status 401")
    with socket.create_server(("127.0.0.1", 0)) as silent, ThreadPoolExecutor() as pool:
        interrupted = pool.submit(apply, lab, pair.second, [{"name": "hangs", "http": f"http://127.0.0.1:{silent.getsockname()[1]}/", "timeout": "25s"}])
        wait_for(lambda: pair.first.api.call("GET", "/api/v1/monitors/hangs").status == 200, "the change")
        pair.first.kill()
        check(re.search("the change is stored, but|hangs: ", interrupted.result()), "the messages of an interrupted wait")
    wait_for(lambda: lab.cli(pair.second, "monitor", "show", "hangs").returncode == 0, "the successor", 60)


@needs("peers", "browser", "slow", seconds=25)
def test_first_results_of_dashboard(lab: Lab) -> None:
    """Save shows the first result of the changed check, also if the editor was left before it arrives."""
    c, browser = start(lab)
    probes = lab.trio(c)
    url = f"http://localhost:{Site(lab, rules=RULES).port}"
    shop = lab.monitor(c, "shop", "http", url)
    for path, words, tone in ("/admin", "Saved. shop: is down: status 401", "t-down"), ("/", "is up.", "t-up"):
        edit_monitor(browser, shop, {TARGET_LABELS.get("http", "Target"): url + path})
        browser.wait_text(f".outcome .{tone}", words, 30)

    for probe in probes:
        probe.freeze()
    edit_monitor(browser, shop, {TARGET_LABELS.get("http", "Target"): url + "/admin", "Interval": "30", "Timeout": "25"})
    navigate(browser, "/alerts")
    for probe in probes:
        probe.thaw()
    browser.wait_text("body", "shop: is down: status 401", 60)
