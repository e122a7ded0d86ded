# SPDX-License-Identifier: MIT
"""Programs with another wall clock: by libfaketime, or by the virtual clock."""
import calendar
import glob
import os
import struct
import time

from kit.bounds import within
from kit.probes import dialler, votes_of, with_door
from lab import PEERS, REGIONS, Pace, check, equal, wait_for, write
from peers import Receiver, Site


def faketime():
    """The library, among the peers."""
    found = glob.glob(os.path.join(os.path.dirname(PEERS), "root/usr/lib/*/faketime/libfaketimeMT.so.1"))
    check(found, "build/peers lacks libfaketime: run sh tests/systems/peers.sh")
    return found[0]


class WallClock:
    """The wall clock of the programs started with .prefix, this far from the true one; their monotonic clock stays true."""

    def __init__(self, lab, name, offset_s=0):
        self.path = lab.file(name + ".offset")
        asan = lab.env["ASAN_OPTIONS"] + ":verify_asan_link_order=0"  # preloaded before the library it dead-locks at the start
        # libfaketime shifts the ends of timed waits although their clock stays true, so that they never wait: WAIT_MS makes them do so.
        self.prefix = ["env", f"LD_PRELOAD={faketime()}", "FAKETIME_WAIT_MS=50", f"ASAN_OPTIONS={asan}", "FAKETIME_DONT_FAKE_MONOTONIC=1",
                       "FAKETIME_DISABLE_SHM=1", "FAKETIME_NO_CACHE=1", f"FAKETIME_TIMESTAMP_FILE={self.path}"]
        if Pace.is_virtual:
            self.prefix = ["env", f"QUORATE_TEST_WALL_OFFSET={write(self.path, '')}"]
        self.set(offset_s)

    def set(self, offset_s):
        """At once: the program reads the file whenever it asks for the time."""
        if Pace.is_virtual:
            with open(self.path, "r+b") as mapped:
                mapped.write(struct.pack("q", offset_s))
        else:
            os.rename(write(self.path + ".new", f"{offset_s:+d}\n"), self.path)
        self.offset_s = offset_s

    def now(self):
        """What time.time() is for those programs."""
        return time.time() + self.offset_s


def noon_of(lab, day):
    """A clock that starts at 12:00 UTC of the datetime.date DAY, for a test whose results depend on the date."""
    return WallClock(lab, "fixed", calendar.timegm(day.timetuple()) + 12 * 3600 - int(time.time()))


class System:
    """Three probes over the door with clocks of their own; a shop that goes down, and what is always well."""

    def __init__(self, lab, probe_clocks, coordinator_clock=None):
        self.lab, self.receiver = lab, Receiver(lab)
        self.coordinator = with_door(lab, channels=[self.receiver.channel], prefix=coordinator_clock.prefix if coordinator_clock else ())
        self.shop, self.steady = Site(lab, "shop"), Site(lab, "steady")
        lab.regions(self.coordinator)
        self.probes = [dialler(lab, self.coordinator, f"{city}-1", region, prefix=clock.prefix if clock else ()).start()
                       for (city, region), clock in zip(REGIONS.items(), probe_clocks)]
        lab.wait_connected(self.coordinator, *self.probes, timeout=20)
        self.toggled = lab.monitor(self.coordinator, "shop", "http", self.shop.url)
        self.monitors = [lab.monitor(self.coordinator, "page", "http", self.steady.url),
                         lab.monitor(self.coordinator, "port", "tcp", f"127.0.0.1:{self.steady.port}")]
        for monitor in (self.toggled, *self.monitors):
            lab.wait_state(self.coordinator, monitor, "up")
        lab.wait_settled(self.coordinator)
        equal(self.coordinator.alerts(), [], "alerts before")

    def all_well(self):
        """Steady monitors are up, and nothing was ever said of them."""
        for monitor in self.monitors:
            equal(self.coordinator.state(monitor), "up", "a monitor's state")
        equal([a["kind"] for a in self.coordinator.alerts() if (a["monitor"] or {}).get("id") != self.toggled], [], "alerts of what is well")
        return True

    def all_count(self):
        """All three votes count on everything."""
        wait_for(lambda: self.all_well() and all(v["fate"] == "counted" for m in self.monitors for v in votes_of(self.coordinator, m).values()),
                 "all votes to count", 60)

    def outage(self):
        """Down and up again; the seconds until each was said."""
        out = []
        for act, type in ((self.shop.down, "alert.opened"), (self.shop.up, "alert.closed")):
            before, began = len(self.receiver.messages(type=type)), time.monotonic()
            act()
            within(self.lab, 15, lambda: self.all_well() and len(self.receiver.messages(type=type)) > before, type)
            out.append(round(time.monotonic() - began, 1))
        return out
