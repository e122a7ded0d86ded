# SPDX-License-Identifier: MIT
"""What `status` and `coordinator list` say about a failover that would go wrong."""
import signal

from kit.clocks import WallClock
from kit.cluster import Pair
from lab import Coordinator, Lab, check, equal, wait_for
from needs import needs
from peers import Receiver

PUBLIC = "https://quorate.example.net"


def warnings(asked: Coordinator) -> dict[str, dict]:
    return {one["kind"]: one for one in asked.status()["standby"]["warnings"]}


def reload(coordinator: Coordinator, **changes: object) -> None:
    coordinator.configure(**changes)
    coordinator.signal(signal.SIGHUP)


def pager(lab: Lab, receiver: Receiver, key: str) -> dict:
    return {"name": "pager", "pagerduty": lab.secret(key * 8), "events_url": receiver.url}


@needs("netns", "root", "servers", seconds=20)
def test_failover_warnings(lab: Lab) -> None:
    """Different files, different clocks and a url of one host are shown without a value, an event or another exit status, until they are corrected."""
    hook, pages, clock = Receiver(lab), Receiver(lab, "pager"), WallClock(lab, "second", 300)
    pair = Pair(lab, alone=True, url=PUBLIC, channels=[hook.channel])
    first, second = pair.all
    second.prefix = clock.prefix
    second.configure(wake_after="77s", channels=[hook.channel, pager(lab, pages, "c0de")])
    pair.stand_by(second)
    reload(first, url=f"https://{pair.addresses[0]}", channels=[hook.channel, pager(lab, pages, "f00d")])
    keys = ["url", "door.addresses", "wake_after", "channels.pager"]
    found = wait_for(lambda: (w := warnings(second)).get("settings", {}).get("keys") == keys and len(w) == 3 and w, "three warnings")
    equal({kind: one["address"] for kind, one in found.items()},
          {"settings": pair.addresses[1], "clock": pair.addresses[1], "url": pair.addresses[0]}, "whom they name")
    check(240 < found["clock"]["ahead_s"] < 360, f"the clock: {found['clock']}")

    shown = [first.api.get(f"/api/v1/{path}").body.decode() for path in ("status", "coordinators")]
    for command in (["status", "--exit-code"], ["coordinator", "list"]):
        done = lab.cli(first, *command)
        equal((done.returncode, done.stderr), (0, ""), f"the exit status of {command}")
        shown.append(" ".join(done.stdout.split()))
        check(all(one["text"] in shown[-1] for one in found.values()), f"{command}: {done.stdout}")
    stored = str(pair.server.ask("SELECT name, encode(document, 'escape') FROM shared_file"))
    equal([value for value in (*lab.secrets, pages.url, PUBLIC, "77s", "1m17s") if value in " ".join(shown)], [], "values that are shown")
    equal([value for value in (*lab.secrets, pages.url, "wake_after") if value in stored], [], "plain text in the database")
    equal(first.api.get("/healthz").status, 200, "the health")

    clock.set(0)
    reload(first, url=PUBLIC, wake_after="77s", channels=second.conf["channels"], door={"listen": pair.addresses[0], "addresses": pair.addresses})
    wait_for(lambda: not warnings(first), "the end of the warnings")
    reload(second, channels=[hook.channel])
    wait_for(lambda: warnings(first).get("settings", {}).get("keys") == ["channels.pager"], "the warning after a reload of the standby")
    for changes, refused in (({"store_password_file": lab.file("password")}, False), ({"retention_days": "week"}, True)):
        reload(second, **changes)
        expected = {"program": "coordinator", "name": pair.addresses[1], "refused": refused, "needs_restart": ["store_password_file"]}
        wait_for(lambda: expected in first.status().get("reloads", []), f"the standby's report of {changes}")
    equal(hook.messages(type="coordinator.degraded") + pages.deliveries, [], "messages")
