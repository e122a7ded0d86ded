# SPDX-License-Identifier: MIT
"""usage: draw_situations.py DIRECTORY SEED COUNT     writes COUNT random scenarios of each situation below.

The histories of tests/whole have one wait for all monitors, no hours and no hosts. These draw what they cannot: the installation, the times and
a restart. Each states what people must receive, by the manual.
"""
import json
import os
import random
import sys
import time
from collections.abc import Callable

INBOX = "https://inbox.example/"
ORIGIN_S = 35200  # the time of day at which a scenario begins, in UTC
CHECKS_S = 60  # for timeouts, the confirmation and the check before a page


class Scenario:
    def __init__(self, rng: random.Random) -> None:
        self.rng, self.now_s = rng, 2
        self.probes, self.interval_s, self.wait_s = rng.choice((1, 3, 3, 5)), rng.choice((20, 30, 60)), rng.choice((60, 120, 120, 300))
        self.world, self.steps = [f"probes {self.probes} regions"], list[str]()

    def monitor(self, name: str, options: str = "", wait_s: int | None = None) -> None:
        self.world.append(f"monitor {name} interval {self.interval_s}s wake_after {wait_s or self.wait_s}s network 1 {options}")

    def do(self, step: str, *expectations: str) -> None:
        self.steps += [f"at {self.now_s}s {step}", *(f"expect {one}" for one in expectations)]

    def wait(self, least_s: int, more_s: int = 30) -> None:
        self.now_s += least_s + self.rng.randrange(more_s + 1)

    def wait_for_page(self) -> None:
        self.wait(self.wait_s + self.interval_s + CHECKS_S)

    def maybe_restart(self) -> None:
        if self.rng.random() < 0.3:
            self.do("coordinator restart")
            self.wait(2 * CHECKS_S)

    def receivers(self, chats: list[str], pagers: list[str], routes: list[dict[str, object]], **more: object) -> None:
        channels: list[dict[str, object]] = [{"name": name, "slack": {"secret": name}, "digest": "0s"} for name in chats]
        channels += [{"name": name, "pagerduty": {"secret": "key"}, "events_url": INBOX + name} for name in pagers]
        for name, value in [("key", "c" * 32), *((name, INBOX + name) for name in chats)]:
            self.do(f'api PUT /secrets/{name} {{"value":"{value}"}}')
        self.do("api PUT /receivers/default " + json.dumps({"channels": channels, "routes": routes, **more}, separators=(",", ":")))
        self.wait(300)

    def text(self) -> str:
        return "\n".join([*self.world, *self.steps, f"end {self.now_s + 1}s", ""])


def outage_before_hours(s: Scenario) -> None:
    """A team has only a pager, which a route names at certain hours. An earlier outage pages when they begin."""
    begins_s = 60 * s.rng.randrange(45, 90) - ORIGIN_S % 60
    hours = {"every": ["day"], "at": time.strftime("%H:%M", time.gmtime(ORIGIN_S + begins_s)), "for": "8h", "zone": "UTC"}
    s.monitor("shop")
    s.receivers([], ["pager"], [{"name": "office", **hours, "to": ["pager"]}])
    s.do("target shop down " + s.rng.choice(("refused", "status", "timeout")))
    s.wait(60, 900)
    s.maybe_restart()
    s.now_s = begins_s - 2
    s.do("quorate explain shop", 'output "until the hours of its route begin"')
    s.do("inbox pager", "exactly 0 items")
    s.wait(s.interval_s + CHECKS_S)
    s.do("inbox pager", "exactly 1 item event_action=trigger")


def outage_without_route(s: Scenario) -> None:
    """A chat that a route names for another service learns only the name and the case. Other chats get the details."""
    s.monitor("ledger")
    s.do("quorate monitor set ledger --memo runbook --no-wait")
    to = s.rng.choice(("partner", "partners"))
    first: dict[str, object] = {"to": [to]}
    later: dict[str, object] = {"to": ["pager"], "then": [{"after": "5m", "to": [to]}]}
    route = s.rng.choice((first, later)) | {"name": "shop", "services": ["shop"]}
    s.receivers(["partner", "team"], ["pager"], [route], groups=[{"name": "partners", "members": ["partner"]}])
    s.do("target ledger down status")
    s.wait_for_page()
    s.maybe_restart()
    s.do('api POST /alerts/CASE/comment {"comment":"confidential"}')
    if s.rng.random() < 0.5:
        s.do("quorate route add rest to=team")
    s.wait(10)
    s.do("target ledger up")
    s.wait(s.interval_s + CHECKS_S)
    details = ("runbook", "confidential", "site0", "status code", "/ack/")
    s.do("inbox partner", "exactly 2 items ~ledger", 'output "no route selects this monitor"', *(f'no output "{one}"' for one in details))
    s.do("inbox team", *(f'output "{one}"' for one in details))


def outage_after_neighbors_page(s: Scenario) -> None:
    """An outage begins before the page for its server, but is reported after it. It joins that page only if it looks the same."""
    first, second = (s.rng.choice(("refused", "timeout", "status", "404")) for _ in range(2))
    s.wait_s, s.interval_s = 120, 20
    s.monitor("blog")
    s.monitor("shop", "after 200s")
    s.receivers(["chat"], ["pager"], [])
    s.do("target blog down " + first)
    s.wait(20, 40)
    s.do("target shop down " + second)
    s.wait(200 + s.interval_s + 2 * CHECKS_S)
    is_same = first == second or {first, second} == {"refused", "timeout"}
    s.do("inbox pager", f"exactly {1 if is_same else 2} items by dedup_key event_action=trigger")


def neighbor_that_would_not_page(s: Scenario) -> None:
    """An incident ends with the outage that has paged, if its other member has a longer wait or has moved. That one pages later."""
    case = s.rng.choice(("waits", "moves", "stays"))
    s.monitor("shop")
    s.monitor("test", wait_s=3600 if case == "waits" else None)
    s.receivers(["chat"], ["pager", "other"], [{"name": "theirs", "services": ["other"], "to": ["other"]},
                                               {"name": "ours", "default": True, "to": ["chat", "pager"]}])
    began_s = s.now_s
    s.do("target test down status")
    s.wait(0, 5 if case != "waits" else 300)
    s.do("target shop down status")
    s.wait_for_page()
    s.do("inbox pager", "exactly 1 item by dedup_key event_action=trigger")
    if case == "moves":
        s.do("quorate monitor set test --service other --no-wait")
    s.wait(10, 200)
    s.maybe_restart()
    s.do("inbox pager", "exactly 0 items event_action=resolve")
    s.do("target shop up")
    s.wait(s.interval_s + CHECKS_S)
    s.do("inbox pager", f"exactly {int(case != 'stays')} items event_action=resolve", "exactly 1 item by dedup_key")
    s.maybe_restart()
    s.now_s = began_s + 3590
    s.do("inbox pager", "exactly 1 item by dedup_key")
    s.wait(s.interval_s + 2 * CHECKS_S)
    s.do("inbox pager", f"exactly {2 if case == 'waits' else 1} items by dedup_key event_action=trigger")
    s.do("target test up")
    s.wait(s.interval_s + CHECKS_S)
    s.do("inbox pager", f"exactly {2 if case == 'waits' else 1} items by dedup_key event_action=resolve")


def further_hosts_fail(s: Scenario) -> None:
    """Each host that fails informs once, however it wavers. A recovery names the hosts that still fail."""
    s.monitor("pool", "hosts 4")
    s.receivers(["chat"], ["pager"], [])
    first, second, third, last = s.rng.sample(range(1, 5), 4)
    settle_s = 2 * s.interval_s + 10
    s.do(f"target pool host {first} " + s.rng.choice(("down refused", "redirects")))
    for step, messages in [(f"{second} down status", 1), (f"{second} up", 2), (f"{second} down status", 2), (f"{third} down timeout", 2)]:
        s.wait(settle_s)
        s.do("inbox chat", f"exactly {messages} items")
        s.do("target pool host " + step)
    s.wait(settle_s)
    s.maybe_restart()
    s.do("inbox chat", "exactly 3 items")
    s.do("inbox pager", "exactly 0 items")
    for host in first, last:
        s.do(f"target pool host {host} down refused")
    s.wait_for_page()
    for host in first, second, last:
        s.do(f"target pool host {host} up")
    s.wait(settle_s + CHECKS_S)
    s.do("inbox chat", f"exactly 1 item ~again ~still ~{'site0' if third == 1 else f'host{third}'}")


def slow_host_stops(s: Scenario) -> None:
    """The alert about a slow host stays open while that host cannot be checked, and closes when it is fast again."""
    host = s.rng.randrange(1, 4)
    s.monitor("pool", "hosts 3")
    s.wait(300)
    for view in "slow warning", s.rng.choice(("down refused", "unchecked")), "up":
        s.do(f"target pool host {host} {view}")
        s.wait(3 * s.interval_s, 300)
        s.maybe_restart()
        s.steps.append(f"expect exactly {int(view != 'up')} alert slow pool open at {s.now_s}s")
        s.wait(1, 0)
    s.steps.append("expect exactly 1 alert slow pool")


def corrected_typos(s: Scenario) -> None:
    """Changes of state that edits cause are no flapping, but edits do not hide a crash loop."""
    is_crash_loop = s.rng.random() < 0.5
    s.monitor("shop")
    s.wait(300)
    for i in range(8 if is_crash_loop else 4):
        s.do("target shop " + ("up" if i % 2 else "down status"))
        if is_crash_loop:
            s.wait(s.interval_s + 15, 10)
        s.do("monitor shop revise")
        s.wait(30, 60)
    s.do("target shop down refused")
    s.wait_for_page()
    s.do("target shop up")
    s.wait(s.interval_s + CHECKS_S)
    s.steps.append(f"expect exactly {int(is_crash_loop)} alert flapping shop")


def pager_fails_while_probes_are_cut_off(s: Scenario) -> None:
    """A page is sent as soon as a receiver on the Internet works again."""
    s.wait_s = max(s.wait_s, 120)
    s.monitor("shop")
    s.receivers([], ["pager"], [])
    s.do("channels err")
    s.do("target shop down refused")
    s.wait(s.interval_s + 15, 10)
    for probe in range(1, s.probes + 1):
        s.do(f"probe {probe} cut")
    s.wait(s.wait_s + 2 * CHECKS_S + 3 * s.interval_s, 60)
    s.do("channels work")
    s.wait(45, 0)
    s.do("inbox pager", "at least 1 item event_action=trigger")


SITUATIONS: list[Callable[[Scenario], None]] = [
    outage_before_hours, outage_without_route, outage_after_neighbors_page, neighbor_that_would_not_page, further_hosts_fail, slow_host_stops,
    corrected_typos, pager_fails_while_probes_are_cut_off]


def main(directory: str, seed: int, count: int) -> None:
    os.makedirs(directory, exist_ok=True)
    for situation in SITUATIONS:
        for number in range(seed, seed + count):
            scenario = Scenario(random.Random(number))
            situation(scenario)
            with open(os.path.join(directory, f"{situation.__name__}-{number}.scn"), "w") as file:
                file.write(f"# {situation.__doc__}\n{scenario.text()}")


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
