#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""usage: extract.py CLONE… >outages.csv   the outages in the commit logs of Upptime repositories, for `make bench T=outages`

Upptime (https://github.com/upptime/upptime) commits the state of each site daily, and whenever it changes. Only the subjects of the
commits are read, so `git clone --bare --filter=tree:0` suffices. Repositories and sites get numbers in place of their names:
  site,REPOSITORY,SITE,FIRST_DAY,DAYS_OBSERVED
  down,REPOSITORY,SITE,START,SECONDS,HTTP_STATUS
Days and START (in seconds) count from the midnight before the repository's first record. Status 0 means no response."""
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

DAY_S = 86400
GAP_S = 3 * DAY_S  # without a commit for longer than this, Upptime was not running
LEAST_OBSERVED_S = 30 * DAY_S
MOST_DOWN = 0.2  # a site that is down for a larger share of the time is abandoned
SUBJECT = re.compile(r"\S+ (?P<site>.+) (?P<state>is up|is down|has degraded performance) \((?P<status>\d+) in \d+")
TEMPLATE_SITES = ("google", "wikipedia", "hacker news", "internet archive", "secret site", "ipv6 test", "broken site", "test broken site")


class Record(NamedTuple):
    at_s: int
    is_down: bool
    status: int


class Outage(NamedTuple):
    from_s: int
    length_s: int
    status: int


@dataclass
class Site:
    first_s: int
    observed_s: int = 0
    down_s: int = 0
    outages: list[Outage] = field(default_factory=list)


def records_of(clone: str) -> dict[str, list[Record]]:
    """The records of each site, the oldest first."""
    log = subprocess.run(["git", "-C", clone, "log", "--reverse", "--format=%at %s"], stdout=subprocess.PIPE, encoding="utf-8", errors="replace")
    if log.returncode != 0:
        sys.exit(f"extract.py: cannot read the commits of {clone}")
    records = defaultdict(list)
    for line in log.stdout.splitlines():
        at, _, subject = line.partition(" ")
        if found := SUBJECT.match(subject):
            records[found["site"]].append(Record(int(at), found["state"] == "is down", int(found["status"])))
    return {name: sorted(each, key=lambda record: record.at_s) for name, each in records.items()}


def summarize(records: list[Record]) -> Site:
    """An outage counts only if both its beginning and its end were observed."""
    site = Site(records[0].at_s)
    onset = None
    for before, record in zip(records, records[1:]):
        elapsed_s = record.at_s - before.at_s
        if elapsed_s > GAP_S:
            onset = None
            continue
        site.observed_s += elapsed_s
        site.down_s += elapsed_s if before.is_down else 0
        if record.is_down and not before.is_down:
            onset = record
        elif onset and not record.is_down:
            site.outages.append(Outage(onset.at_s, record.at_s - onset.at_s, onset.status))
            onset = None
    return site


def sites_of(clone: str, seen: set[tuple[str, int]]) -> Iterator[Site]:
    """SEEN has the sites of earlier clones, because a fork repeats their history."""
    for name, records in records_of(clone).items():
        site = summarize(records)
        if name.lower() in TEMPLATE_SITES or (name, site.first_s) in seen:
            continue
        if site.observed_s >= LEAST_OBSERVED_S and site.down_s <= MOST_DOWN * site.observed_s:
            seen.add((name, site.first_s))
            yield site


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    seen: set[tuple[str, int]] = set()
    number = 0
    for repository, clone in enumerate(sys.argv[1:], 1):
        sites = list(sites_of(clone, seen))
        origin_s = min((site.first_s for site in sites), default=0) // DAY_S * DAY_S
        for site in sites:
            number += 1
            print("site", repository, number, (site.first_s - origin_s) // DAY_S, site.observed_s // DAY_S, sep=",")
            for outage in site.outages:
                print("down", repository, number, outage.from_s - origin_s, outage.length_s, outage.status, sep=",")


if __name__ == "__main__":
    main()
