#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""What it costs to create and remove one object among many monitors that do not use it: `make bench T=changes`.

Each figure is processor time of the coordinator's loop for one request, including the work that follows the response. What the
loop uses in the same time without requests is subtracted.

Probes have joined and hold all seats, so the new probe gets none. The last row is the opposite case: each monitor lacks a seat, and
gives it to the new probe."""
import time
from typing import Any, Callable

from coordinator import SEATS, Coordinator, Lab, Played, loop_s, wait_for, write

V1 = "/api/v1"
SIZES = (1000, 10000)
ROUNDS = 20
INTERVAL_S = 3600  # so that results add little noise
SETTLE_S = 0.06  # longer than the delay before seats are assigned again

# kind: method, path and body that create it, and the path that removes it ({id} comes from the response)
KINDS: dict[str, tuple[str, str, dict[str, Any], str]] = {
    "secret": ("PUT", "/secrets/one", {"value": "a value of some length"}, "/secrets/one"),
    "monitor": ("POST", "/monitors", {"name": "one", "tcp": "one.example:443"}, "/monitors/one"),
    "key": ("POST", "/keys", {"name": "one"}, "/keys/{id}"),
    "region": ("POST", "/regions", {"name": "one"}, "/regions/one"),
    "organization": ("POST", "/organizations", {"name": "one"}, "/organizations/one"),
    "maintenance": ("POST", "/maintenances", {"monitors": ["m0"], "for": "1h"}, "/maintenances/{id}"),
    "objective": ("POST", "/objectives", {"name": "one", "monitors": ["m0"], "target": 99.9}, "/objectives/{id}"),
    "probe": ("POST", "/probes", {"name": "one", "region": "region-0"}, "/probes/one"),
    "needed probe": ("POST", "/probes", {"name": "one", "region": "empty"}, "/probes/one"),
}


def spent_s(c: Coordinator, step: Callable[[], None]) -> tuple[float, float]:
    """Processor time of the loop for ROUNDS steps, and the time by the clock."""
    before, began = loop_s(c), time.monotonic()
    for _ in range(ROUNDS):
        step()
    return loop_s(c) - before, time.monotonic() - began


def cost_ms(c: Coordinator, kind: str, idle_share: float) -> float:
    method, path, body, removal = KINDS[kind]

    def create_and_remove() -> None:
        made = c.api.must(method, V1 + path, body)
        time.sleep(SETTLE_S)
        c.api.must("DELETE", V1 + removal.format(id=made["id"]))
        time.sleep(SETTLE_S)

    busy_s, clock_s = spent_s(c, create_and_remove)
    return (busy_s - idle_share * clock_s) / (2 * ROUNDS) * 1000


def join_probes(lab: Lab, c: Coordinator) -> Played:
    lines = ""
    c.api.must("POST", V1 + "/regions", {"name": "empty"})
    for i in range(SEATS):
        c.api.must("POST", V1 + "/regions", {"name": f"region-{i}"})
        made = c.api.must("POST", V1 + "/probes", {"name": f"probe-{i}", "region": f"region-{i}"})
        lines += f"probe-{i} {lab.secret(made['token'])}\n"
    return Played(lab, c, write(lab.file("probes"), lines, 0o600), INTERVAL_S * 1000)


def apply_monitors(c: Coordinator, monitors: int, quorum: dict[str, int]) -> None:
    for first in range(0, monitors, 1000):
        some = [{"name": f"m{i}", "http": f"https://m{i}.example/", "interval": f"{INTERVAL_S}s", "quorum": quorum} for i in range(first, first + 1000)]
        c.api.must("POST", V1 + "/apply", {"monitors": some}, timeout=60)


def measure(monitors: int, quorum: dict[str, int], kinds: list[str]) -> None:
    with Lab() as lab:
        c = lab.coordinator().start()
        played = join_probes(lab, c)
        apply_monitors(c, monitors, quorum)
        wait_for(lambda: played.told()["assigned"] >= monitors * SEATS, "all orders", 300)
        time.sleep(2)
        busy_s, clock_s = spent_s(c, lambda: time.sleep(0.15))
        for kind in kinds:
            print(f"{monitors:>7,} monitors  {kind:<13}{cost_ms(c, kind, busy_s / clock_s):6.2f} ms", flush=True)


def main() -> None:
    for monitors in SIZES:
        measure(monitors, {"seats": SEATS}, list(KINDS)[:-1])
        measure(monitors, {}, list(KINDS)[-1:])  # the default is more seats than there are regions


if __name__ == "__main__":
    main()
