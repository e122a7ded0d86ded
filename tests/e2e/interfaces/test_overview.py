# SPDX-License-Identifier: MIT
"""What the dashboard asks for: all monitors at once, what has changed since, a regular beat, and trials of new monitors."""
import time
from collections.abc import Callable
from typing import Any

from kit.api import V1
from kit.browser import Browser
from kit.coordinators import processor_s
from kit.dashboard import log_in
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Site, Stream


@needs("virtual", check=True)
def test_overview_changes(lab: Lab) -> None:
    """GET /overview lists each change once, says when a monitor is gone, and shows a customer nothing of others."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    make = lambda name, **more: lab.monitor(coordinator, name, "tcp", "127.0.0.1:9", **more)
    shop, _, foreign = make("shop", service="web", labels={"tier": "gold"}), make("mail"), make("foreign", organization="nordwind")

    def look(since: str = "", key: str = "own") -> dict[str, Any]:
        return dict(must("GET", f"{V1}/overview" + (f"?since={since}" if since else ""), key=key))

    def names(answer: dict[str, Any]) -> list[str]:
        return sorted(m["name"] for m in answer["monitors"])

    first = look()
    equal((first["whole"], first["total"], names(first)), (True, 3, ["foreign", "mail", "shop"]), "the first answer")
    equal(next(m for m in first["monitors"] if m["id"] == shop)["labels"], {"tier": "gold"}, "labels, which the filter looks at")
    second = look(first["revision"])
    equal((second["whole"], names(second)), (False, []), "an answer when nothing has changed")
    must("POST", f"{V1}/monitors/shop/pause", {"reason": "new cable"})
    third = look(second["revision"])
    equal([(m["name"], m["state"], m["label"]) for m in third["monitors"]], [("shop", "paused", "paused")], "what has changed")
    equal(coordinator.explain("shop")["label"], "paused", "the label of one monitor")
    equal(names(look(second["revision"])), ["shop"], "the same for a second reader")
    must("DELETE", f"{V1}/monitors/mail")
    fourth = look(third["revision"])
    equal((names(fourth), fourth["total"]), ([], 2), "after a monitor was removed")
    equal(look("nonsense")["whole"], True, "whether everything is told for a revision that nobody knows")

    key = lab.secret(must("POST", f"{V1}/keys", {"name": "nordwind", "organization": "nordwind"})["secret"])
    own = look(key=key)
    equal((own["total"], [m["id"] for m in own["monitors"]]), (1, [foreign]), "what a customer sees")
    must("POST", f"{V1}/monitors/shop/resume")
    equal(look(own["revision"], key)["revision"], own["revision"], "a customer's revision after a change of somebody else")


@needs("virtual")
def test_overview_beat(lab: Lab) -> None:
    """The stream has a beat as data. Its mark changes with the state of a monitor, and with a setting; customers have no mark."""
    coordinator = lab.coordinator().start()
    must = coordinator.api.must
    must("POST", f"{V1}/monitors", {"name": "backup", "heartbeat": "1d"})
    report = "/beat/" + lab.secret(must("GET", f"{V1}/monitors/backup/heartbeat")["address"].rpartition("/beat/")[2])
    stream = Stream(coordinator, path=f"{V1}/stream")
    first = stream.wait("a beat", lambda event: event[1] == "beat")[2]
    check(first["judged_at"] <= first["at"], f"the times of {first}")
    must("POST", f"{V1}/regions", {"name": "attic"})
    second = stream.wait("the mark of the setting", lambda event: event[1] == "beat" and event[2]["mark"] != first["mark"])[2]
    equal(coordinator.api.call("POST", report + "/fail", key=None).status, 200, "the job's report")
    stream.wait("the mark of the state", lambda event: event[1] == "beat" and event[2]["mark"] not in (first["mark"], second["mark"]))
    stream.close()
    coordinator.api.key = lab.secret(must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    stream = Stream(coordinator, path=f"{V1}/stream")
    equal(sorted(stream.wait("a beat", lambda event: event[1] == "beat")[2]), ["at", "judged_at"], "what a customer's beat says")
    stream.close()


@needs(seconds=40)
def test_trial(lab: Lab) -> None:
    """Before a monitor is registered, one probe of each region tries it; nothing stays of that."""
    coordinator = lab.coordinator().start()
    must, site = coordinator.api.must, Site(lab)
    wished = {"name": "shop", "type": "http", "target": site.url}
    nothing = must("POST", f"{V1}/trial", wished)
    equal((nothing["results"], nothing["silent"], nothing["votes"]), ([], [], []), "a trial without probes")
    lab.trio(coordinator)
    seen = must("POST", f"{V1}/trial", wished, timeout=40)
    equal(sorted((r["region"], r["verdict"]) for r in seen["results"]), sorted((r["name"], "up") for r in coordinator.api.items(f"{V1}/regions")),
          "what each region has seen")
    missing = must("POST", f"{V1}/trial", {**wished, "expect": {"body_contains": "no such text"}}, timeout=40)
    equal({r["verdict"] for r in missing["results"]}, {"down"}, "the verdicts about a text that is not there")
    check(all(r["body_excerpt"] for r in missing["results"]), "each answer has the beginning of the page")
    equal(coordinator.api.items(f"{V1}/monitors"), [], "monitors after the trials")
    wait_for(lambda: all(p["monitors"] == 0 for p in coordinator.api.items(f"{V1}/probes")), "probes that have forgotten the trials")
    refused = coordinator.api.call("POST", f"{V1}/trial", {**wished, "target": "shop"})
    equal((refused.status, refused.json["errors"][0]["path"]), (422, "target"), "the answer to a target that is none")


def work(browser: Browser) -> float:
    """Seconds that the page has spent on scripts, styles and layout."""
    spent = browser.spent()
    return spent["ScriptDuration"] + spent["LayoutDuration"] + spent["RecalcStyleDuration"]


def press_keys(browser: Browser, keys: str, spent: Callable[[Browser], float]) -> list[float]:
    """Types KEYS into the empty filter: what each of them has SPENT, until the page was drawn."""
    browser.run("""const box = document.getElementById('search'); box.focus(); box.value = '';
        box.dispatchEvent(new Event('input', { bubbles: true }))""")
    found = []
    for key in keys:
        before = spent(browser)
        browser.press(key)
        browser.run("return new Promise((done) => requestAnimationFrame(() => setTimeout(done)))")
        found.append(spent(browser) - before)
    return found


def register_many(coordinator: Coordinator) -> list[dict[str, Any]]:
    """10,000 monitors of 70 customers."""
    every: list[dict[str, Any]] = [{"name": f"Site {i:05} of customer {i % 70}", "type": "http", "target": f"https://www{i}.customer-{i % 70}.example/", "service": f"web-{i % 9}",
              "organization": f"customer-{i % 70}", "interval": "5m"} for i in range(10000)]
    for start in range(0, len(every), 2000):
        coordinator.api.must("POST", f"{V1}/apply", {"monitors": every[start:start + 2000]}, timeout=200)
    return every


def change(coordinator: Coordinator, browser: Browser, monitors: list[dict[str, Any]], enabled: bool) -> None:
    """Pauses MONITORS, or resumes them, until the page shows it."""
    for monitor in monitors:
        monitor["enabled"] = enabled
    coordinator.api.must("POST", f"{V1}/apply", {"monitors": monitors}, timeout=200)
    wait_for(lambda: ("paused" in browser.text(".counts")) != enabled, "the new counts", 60)


def heap_mb(browser: Browser) -> float:
    browser.debug("HeapProfiler.collectGarbage")
    return browser.spent()["JSHeapUsedSize"] / 1e6


@needs("browser", "idle", "long", seconds=100, limit=1000)
def test_overview_many(lab: Lab) -> None:
    """With 10,000 monitors the overview takes 1.0 s of processor time, a key press in the filter looks at each of them only a few times and draws few
    rows, and the heap has 40 MB."""
    coordinator = lab.coordinator(quotas={"monitors": 20000}).start()
    every = register_many(coordinator)
    browser = Browser(lab, latency_ms=0)  # the delay would add to what is measured
    log_in(lab, coordinator, browser)
    browser.wait_text(".monitors", "Site 00000 of customer 0", 120)
    served = processor_s(coordinator.pid)
    browser.spent()  # begins to count
    browser.open(f"http://127.0.0.1:{coordinator.port}/")
    browser.wait_text(".monitors", "Site 00000 of customer 0", 120)
    served = processor_s(coordinator.pid) - served
    shown = browser.spent()["ThreadTime"]
    sizes = browser.run("return performance.getEntriesByType('resource').map((x) => x.transferSize)")
    elements = browser.run("return document.querySelectorAll('*').length")
    pressed = press_keys(browser, "site 012", work)
    browser.wait_text("#found", "120 of 10,000", 60)
    nodes = press_keys(browser, "site 012", lambda b: b.spent()["Nodes"])
    total = 0

    def calls(b: Browser) -> int:
        nonlocal total
        total += b.calls()
        return total

    called = press_keys(browser, "site 012", calls)
    for turn in range(4):  # a fifth of all monitors changes, again and again
        change(coordinator, browser, every[:2000], turn % 2 == 1)
    heap = heap_mb(browser)
    words = (f"coordinator {served:.2f} s, page {shown:.2f} s, key presses {[round(1000 * s) for s in pressed]} ms with {called} calls and {nodes} new nodes, "
             f"heap {heap:.1f} MB, {len(sizes)} requests with {sum(sizes)} bytes, {elements} elements")
    print(f"  overview of 10,000 monitors: {words}")
    # While one of the keys is pressed, the page may also take the coordinator's news.
    check(sorted(called)[-2] < 120000 and max(nodes) < 1000 and heap < 40, words)
    lab.bound("seconds of processor time for the overview", served + shown, at_most=1.0)


@needs("browser", "by_name", limit=9000)
def test_overview_hour(lab: Lab) -> None:
    """The heap of an overview of 10,000 monitors has less than 40 MB after an hour in which a fifth of them changed again and again."""
    coordinator = lab.coordinator(quotas={"monitors": 20000}).start()
    every = register_many(coordinator)
    browser = Browser(lab, latency_ms=0)  # the delay would add to what is measured
    log_in(lab, coordinator, browser)
    browser.wait_text(".monitors", "Site 00000 of customer 0", 120)
    heaps, rounds, began = [heap_mb(browser)], 0, time.monotonic()
    while time.monotonic() - began < 3600:
        change(coordinator, browser, every[:2000], rounds % 2 == 1)
        rounds += 1
        if time.monotonic() - began > 300 * len(heaps):
            heaps.append(heap_mb(browser))
        time.sleep(5)  # changes come all the time, and not all at once
    heaps.append(heap_mb(browser))
    words = f"heap after {rounds} rounds of 2,000 changes: {[round(h, 1) for h in heaps]} MB, each five minutes"
    print(f"  {words}")
    check(heaps[-1] < 40, words)
