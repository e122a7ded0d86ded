# SPDX-License-Identifier: MIT
"""A client of the event stream has a position before its first event."""
import contextlib
import http.client
import json
import os

from kit.api import V1, open_alert
from kit.browser import Browser
from kit.dashboard import log_in
from kit.released import NOW, Released
from lab import Child, Coordinator, Lab, equal, wait_for
from needs import needs


def open_alert_unseen(lab: Lab, c: Coordinator, name: str) -> None:
    """The alert opens while the coordinator listens on a port that no client knows."""
    c.stop()
    hidden = lab.coordinator(name="hidden", store=c.conf["store"], state_dir=c.dir)
    hidden.dir = c.dir
    open_alert(hidden.start(60), name)
    hidden.stop()
    c.start(60)


def first_block(c: Coordinator, headers: dict[str, str], query: str = "") -> dict[str, str]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", c.port, timeout=60)) as connection:
        connection.request("GET", f"{V1}/alerts/stream{query}", headers={"Authorization": f"Bearer {c.api.key}", **headers})
        return dict(line.decode().strip().split(": ") for line in iter(connection.getresponse().readline, b"\n"))


@needs(seconds=2)
def test_stream_first_block(lab: Lab) -> None:
    """The first block has the id after which the client continues."""
    c = lab.coordinator().start(60)
    c.api.must("POST", f"{V1}/organizations", {"name": "acme"})
    customer = lab.secret(c.api.must("POST", f"{V1}/keys", {"name": "acme", "organization": "acme"})["secret"])
    equal(first_block(c, {}), {"id": "0", "retry": "1000"}, "the first block without any event")
    open_alert(c, "first")
    open_alert(c, "second")
    wait_for(lambda: first_block(c, {})["id"] == "2", "the position after two events", 30)
    cases: list[tuple[str, dict[str, str], str, str]] = [
        ("a client that resumes", {"Last-Event-ID": "1"}, "", "1"),
        ("a client that begins with the oldest event", {}, "?last_event_id=0", "0"),
        ("an EventSource that repeats its URL", {"Last-Event-ID": "1"}, "?last_event_id=0", "1"),
        ("a client of another store", {"Last-Event-ID": "900"}, "", "2"),
        ("a customer, who must not notice these alerts", {"Authorization": f"Bearer {customer}"}, "", "0"),
    ]
    for what, headers, query, position in cases:
        equal(first_block(c, headers, query)["id"], position, f"the position of {what}")
    reader = {"Accept": "text/event-stream", "Cache-Control": "no-cache"}
    equal([first_block(c, headers).get("event") for headers in (reader, {**reader, "Pragma": "no-cache"})], [None, "position"],
          "the first event for a plain reader, and for npm's eventsource")
    c.stop()
    equal(first_block(c.start(60), {"User-Agent": "Mozilla/5.0 (X11; rv:128.0) Gecko/20100101 Firefox/128.0"}),
          {"id": "2", "retry": "1000", "event": "position", "data": "{}"}, "the first block for Firefox, after a restart")


@needs("released", seconds=5)
def test_stream_position_of_follow(lab: Lab) -> None:
    """`alert follow` of this version and the previous one prints an alert that opened while it was disconnected, and no earlier one."""
    c = lab.coordinator().start(60)
    open_alert(c, "earlier")
    env = {"QUORATE_URL": f"http://127.0.0.1:{c.port}", "QUORATE_API_KEY": c.api.key}
    followers = [Child(lab, f"follow-{i}", [os.path.join(programs.folder, "quorate"), "alert", "follow", "--count", "1", "-o", "json"], env).start()
                 for i, programs in enumerate([NOW, Released()])]
    wait_for(lambda: all("following" in f.text() for f in followers), "the followers to connect", 30)
    open_alert_unseen(lab, c, "meanwhile")
    wait_for(lambda: not any(f.alive() for f in followers), "an event for each follower", 60)
    for f in followers:
        equal([json.loads(line)["data"]["monitor"]["name"] for line in f.text().splitlines() if line.startswith("{")], ["meanwhile"], f.argv[0])


@needs("browser", "slow", seconds=8)
def test_stream_position_of_browser(lab: Lab) -> None:
    """An EventSource gets an alert that opened while it was disconnected, on both streams, and the dashboard shows it."""
    c = lab.coordinator().start(60)
    open_alert(c, "earlier")
    browser = Browser(lab)
    log_in(lab, c, browser)
    browser.run("""window.seen = [];
        window.sources = ['/api/v1/stream', '/api/v1/alerts/stream'].map((path) => new EventSource(path));
        for (const source of sources) source.addEventListener('alert.opened', (e) => seen.push(JSON.parse(e.data).data.monitor.name));""")
    browser.wait_run("both streams", "return sources.every((source) => source.readyState === EventSource.OPEN)")
    open_alert_unseen(lab, c, "meanwhile")
    browser.wait_run("an event on each stream", "return seen.length >= 2")
    equal(browser.run("return seen"), ["meanwhile"] * 2, "the events")
    browser.wait_text("main", "meanwhile")
