#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Whether the costs of a provider grow faster than its customers: `make bench T=provider`.

The same operations run with 1,200 monitors of 20 customers, and with ten times as many of both (provider_site.py). An operation of a customer
is done once for each, so the work is always ten times as much. A cost is processor time of the coordinator's loop, less what the loop uses
at rest. In the large installation, monitors of one more customer fail during each operation, and the time to their page is measured.

Each figure is the best of ROUNDS rounds (3). MONITORS=N runs only that size, and so judges no ratio."""
import dataclasses
import os
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from coordinator import loop_s
from lab import BUILD, Lab, wait_for
from page import machine
from provider_site import FAMILIES, FAMILY, PATIENCE_S, PER_CUSTOMER, Outages, Site, file_of, host, monitor, page

SIZES = 1200, 12000
RATIO_MAX, TURN_MAX_MS, JUDGED_FROM_S = 15, 100, 0.05
DELAY_MAX_S = 2  # of the page, beyond its time at rest
MASS_PAGE_MAX_S = 30  # in a mass flip, every alert waits ten seconds for another check
MASS_FLIP_S = 70  # the failures begin within ten seconds, and count for a minute
BYSTANDERS = 400  # so many that their own outages are no mass flip
STAGGER_S = 15
REST_S = 10  # the interval at which SLOs are counted
FAILING_HALF = "https://odd-"


# ---- the operations


def apply_all(s: Site) -> None:
    s.call("POST", "/apply", file_of(*s.customers))
    s.await_up(len(s.customers))


def apply_unchanged(s: Site) -> None:
    s.call("POST", "/apply", {**file_of(*s.customers), "dry_run": True})


def apply_typo(s: Site) -> None:
    """The status page names monitors that do not exist, because their list is refused."""
    name = s.customers[0]
    new = [monitor(name, PER_CUSTOMER + i) for i in range(s.monitors // 40)]
    new[3]["interval"] = "1 minut"
    s.call("POST", "/apply", {"monitors": new, "status_pages": [page(name, "new", new)]}, status=422)


def apply_each(s: Site) -> None:
    for name in s.customers:
        file = file_of(name)
        file["monitors"][0]["timeout"] = "7s"
        file["routes"][0]["services"].pop()
        s.call("POST", "/apply", file, by=name)


def pause_parents(s: Site) -> None:
    for name in s.customers:
        for verb in "pause", "resume":
            s.call("POST", f"/monitors/{host(name, FAMILY)}/{verb}", {}, by=name)


def add_and_remove(s: Site) -> None:
    for name in s.customers:
        path = "/monitors/" + s.call("POST", "/monitors", monitor(name, PER_CUSTOMER), by=name)["id"]
        s.call("GET", path + "/removal-warnings", by=name)
        s.call("DELETE", path, by=name)


def set_secrets(s: Site) -> None:
    for name in s.customers:
        s.call("PUT", "/secrets/token", {"value": "Bearer second"}, by=name)


def visit_pages(s: Site) -> None:
    for name in s.customers:
        s.call("GET", f"/s/{name}/")


def open_dashboards(s: Site) -> None:
    for name in s.customers:
        for path in "/status", "/overview", "/monitors", "/objectives", f"/receivers/{name}":
            s.call("GET", path, by=name)


def report_each(s: Site) -> None:
    for name in s.customers:
        s.call("GET", f"/reports/monthly?organization={name}&month={time.strftime('%Y-%m', time.gmtime())}", by=name)


def report_all(s: Site) -> None:
    s.call("GET", "/reports/availability")


def export(s: Site) -> None:
    done = s.lab.cli(s.c, "export", "--all", timeout=PATIENCE_S)
    if done.returncode:
        sys.exit("bench: export: " + done.stderr[-1000:])


def back_up(s: Site) -> None:
    subprocess.run([os.path.join(BUILD, "quorate-coordinator"), "backup", "-c", s.c.path, s.lab.file("backup")],
                   env=s.lab.env, check=True, stdout=subprocess.DEVNULL, timeout=PATIENCE_S)


def mass_outage(s: Site) -> None:
    """It includes the digests and SLO alerts, and lasts until the mass flip is over. Children have no alert of their own."""
    expected = s.receiver.counts["pager"] + len(s.customers) // 2 * (PER_CUSTOMER - FAMILIES * (FAMILY - 1))
    s.set_failing(FAILING_HALF)
    time.sleep(MASS_FLIP_S)
    wait_for(lambda: s.receiver.counts["pager"] >= expected, "the notifications of the mass outage", PATIENCE_S)


def change_chats(s: Site) -> None:
    """These are the customers without an outage."""
    for name in s.customers[::2]:
        s.call("PUT", "/secrets/chat", {"value": s.receiver.url("chat", name, "new")}, by=name)


def mute_outage(s: Site) -> None:
    for name in s.customers[1::2]:
        s.call("POST", "/mutes", {"organization": name, "for": "1h"}, by=name)
    time.sleep(REST_S)


def recover(s: Site) -> None:
    s.set_failing(FAILING_HALF, False)
    s.await_up(len(s.customers))


Operation = Callable[[Site], None]
AT_REST, FIRST, MASS_OUTAGE, RECOVERY = "ten seconds at rest", "apply a file with all customers", "mass outage of half of the customers", "its recovery"
OPERATIONS: dict[str, Operation] = {
    "dry run of that file": apply_unchanged,
    "apply a file with a typo": apply_typo,
    "each customer applies an edited file": apply_each,
    "each pauses and resumes a parent": pause_parents,
    "each adds and removes a monitor": add_and_remove,
    "each sets the secret of all its monitors": set_secrets,
    "each status page is visited": visit_pages,
    "each opens the dashboard": open_dashboards,
    "each gets a monthly report": report_each,
    "availability report of all": report_all,
    "export": export,
    "backup": back_up,
    MASS_OUTAGE: mass_outage,
    "the others change their chat's address": change_chats,
    "its mutes, and ten more seconds": mute_outage,
    RECOVERY: recover,
}


# ---- measuring


@dataclasses.dataclass
class Figures:
    cost_s: float
    turn_ms: float
    page_s: float  # 0: not measured


Round = dict[str, Figures]


def measure(s: Site, operation: Operation, rest: float, times_pages: bool) -> Figures:
    """REST is the share of a processor that the loop uses anyway. The turns include those of work that follows the response."""
    outages = Outages(s) if times_pages else None
    began, spent = time.monotonic(), loop_s(s.c)
    operation(s)
    cost_s = loop_s(s.c) - spent - rest * (time.monotonic() - began)
    page_s = outages.stop() if outages else 0
    time.sleep(0.2)
    return Figures(max(cost_s, 0), s.turns.take_longest_ms(), page_s)


def run(monitors: int, times_pages: bool, after_s: float = 0) -> Round:
    time.sleep(after_s)
    with Lab() as lab:
        s = Site(lab, monitors, BYSTANDERS if times_pages else BYSTANDERS // 10)
        s.await_up(0)
        lab.wait_settled(s.c)
        s.turns.take_longest_ms()
        found = {FIRST: measure(s, apply_all, 0, times_pages)}
        found[AT_REST] = measure(s, lambda _: time.sleep(REST_S), 0, times_pages)
        for name, operation in OPERATIONS.items():
            began = time.monotonic()
            found[name] = measure(s, operation, found[AT_REST].cost_s / REST_S, times_pages)
            if os.environ.get("V"):
                print(f"  {monitors:6} {name:44} {found[name]}, {time.monotonic() - began:.0f} s", flush=True)
        s.played.stop()
        s.c.stop(60)
    return found


def best(rounds: list[Round], name: str) -> Figures:
    each = [one[name] for one in rounds]
    return Figures(min(f.cost_s for f in each), min(f.turn_ms for f in each), min(f.page_s for f in each))


def best_costs(small: list[Round], large: list[Round], name: str) -> tuple[float, float]:
    """The two costs of the round with the lowest ratio."""
    return min(((max(a[name].cost_s, 1e-6), b[name].cost_s) for a, b in zip(small, large)), key=lambda pair: pair[1] / pair[0])


def judge(small: list[Round], large: list[Round]) -> int:
    """Prints the table, and returns the number of figures beyond their limit. SMALL may be empty."""
    print(f"\n{'':44}{'small, ms':>10}{'large, ms':>10}{'ratio':>7}{'turn, ms':>10}{'page, s':>9}")
    failures = 0
    for name in large[0]:
        one = best(large, name)
        small_s, large_s = best_costs(small, large, name) if small else (0, one.cost_s)
        ratio = large_s / small_s if small and large_s >= JUDGED_FROM_S else None
        turn_ms = max(one.turn_ms, best(small, name).turn_ms if small else 0)
        page_max_s = MASS_PAGE_MAX_S if name in (MASS_OUTAGE, RECOVERY) else best(large, AT_REST).page_s + DELAY_MAX_S
        exceeded = [what for what, value, most in (("ratio", ratio or 0, RATIO_MAX), ("turn", turn_ms, TURN_MAX_MS), ("page", one.page_s, page_max_s))
                    if value > most]
        failures += len(exceeded)
        print(f"{name:44}{f'{small_s * 1000:.0f}' if small else '–':>10}{large_s * 1000:>10.0f}{f'{ratio:.1f}' if ratio else '–':>7}"
              f"{turn_ms:>10.0f}{one.page_s:>9.1f}" + "".join(f"  {what.upper()} EXCEEDED" for what in exceeded))
    return failures


def main() -> None:
    sizes = (int(os.environ["MONITORS"]),) if os.environ.get("MONITORS") else SIZES
    n_rounds, began = int(os.environ.get("ROUNDS") or 3), time.monotonic()
    print(f"{machine()}, load {os.getloadavg()[0]:.1f}; {' and '.join(f'{n:,}' for n in sizes)} monitors; rounds: {n_rounds}", flush=True)
    small: list[Round] = []
    if len(sizes) > 1:
        with ThreadPoolExecutor(n_rounds) as pool:  # these rounds mostly wait, and their busy seconds do not overlap
            small = list(pool.map(lambda i: run(sizes[0], False, i * STAGGER_S), range(n_rounds)))
    failures = judge(small, [run(sizes[-1], True) for _ in range(n_rounds)])
    print(f"\n{failures} figures exceed their limit; the run took {time.monotonic() - began:.0f} s")
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
