# SPDX-License-Identifier: MIT
"""The installation that provider.py measures: customers with all that is attached to their monitors, and one whose outages are timed."""
import asyncio
import collections
import json
import os
import random
import signal
import threading
import time
from typing import Any

from coordinator import INTERVAL_S, MANY, NO_LIMIT, SEATS, Turns, programs, register_probes
from lab import Child, Failure, Lab, free_port, wait_for, write

PER_CUSTOMER, SERVICES, PROBES = 60, 10, 8
FAMILIES, FAMILY = 5, 4  # of each customer: a parent and its children
BYSTANDER = "bystander"
PATIENCE_S = 300
File = dict[str, Any]


class Receiver:
    """Accepts all notifications, and notes when each outage of the bystander has arrived."""

    def __init__(self) -> None:
        self.port = free_port()
        self.counts: collections.Counter[str] = collections.Counter()  # by the first part of the path
        self.paged_at: dict[str, float] = {}  # by target
        self.loop = asyncio.new_event_loop()
        self.server = self.loop.run_until_complete(asyncio.start_server(self.serve, "127.0.0.1", self.port, backlog=1024))
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def url(self, *parts: str) -> str:
        return f"http://127.0.0.1:{self.port}/" + "/".join(parts)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while head := (await reader.readuntil(b"\r\n\r\n")).decode().lower():
                body = await reader.readexactly(int(head.partition("content-length:")[2].split()[0]))
                self.note(head.split()[1].split("/")[1:], body)
                writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")
        except (asyncio.IncompleteReadError, ConnectionError):
            writer.close()

    def note(self, path: list[str], body: bytes) -> None:
        if path[1] != BYSTANDER:
            self.counts[path[0]] += 1
        elif path[0] == "pager" and (event := json.loads(body))["type"] == "alert.opened" and event["data"]["kind"] == "down":
            self.paged_at.setdefault(event["data"]["monitor"]["target"], time.monotonic())


def host(customer: str, i: int) -> str:
    """Names differ as much as those of real sites, which matters to the search for a similar one."""
    dice = random.Random(f"{customer} {i}")
    return "".join(dice.choice("bcdfghklmnprstvw") + dice.choice("aeiou") for _ in range(dice.randint(3, 6))) + f"{i}.example"


def monitor(customer: str, i: int) -> File:
    """All customers use the same services and labels. A target begins with its customer, so that a prefix selects half of them."""
    has_parent = i < FAMILIES * FAMILY and i % FAMILY > 0 and customer != BYSTANDER
    return {"organization": customer, "name": host(customer, i), "http": f"https://{customer}.{host(customer, i)}/", "interval": f"{INTERVAL_S}s",
            "service": f"service-{i % SERVICES}", "labels": {"tier": "gold"}, "quorum": {"seats": SEATS},
            "request": {"headers": {"Authorization": {"secret": f"{customer}/token"}}},
            **({"parents": [host(customer, i - i % FAMILY)]} if has_parent else {})}


def page(customer: str, name: str, monitors: list[File]) -> File:
    """Half of the components name their monitors, and half select a service."""
    named = [{"name": f"Sites {i}", "monitors": [m["name"] for m in monitors[i::5]]} for i in range(5)]
    return {"organization": customer, "name": name, "components": named + [{"name": f"Service {i}", "services": [f"service-{i}"]} for i in range(5)]}


def file_of(*customers: str, size: int = PER_CUSTOMER) -> File:
    file: File = collections.defaultdict(list)
    for name in customers:
        own, monitors = {"organization": name}, [monitor(name, i) for i in range(size)]
        file["monitors"] += monitors
        file["channels"] += [{**own, "name": "chat", "slack": {"secret": f"{name}/chat"}, "digest": "30s"},
                             {**own, "name": "pager", "webhook": {"secret": f"{name}/pager"}}]
        file["routes"] += [{**own, "name": "services", "services": [f"service-{i}" for i in range(SERVICES)], "to": ["chat"]},
                           {**own, "name": "gold", "labels": {"tier": "gold"}, "to": ["pager"]}]
        file["status_pages"].append(page(name, name, monitors))
        file["objectives"].append({**own, "name": "gold", "labels": {"tier": "gold"}, "target": "99.99%"})
    return file


class Site:
    """At first, only the bystander has monitors. The other customers have their secrets and keys."""

    def __init__(self, lab: Lab, monitors: int, bystanders: int) -> None:
        self.lab, self.receiver, self.monitors, self.bystanders = lab, Receiver(), monitors, bystanders
        self.customers = [f"{'odd' if i % 2 else 'even'}-{i}" for i in range(monitors // PER_CUSTOMER)]
        self.turns = Turns(lab.file("turns"))
        # Waking a store thread costs the loop about twice as much on another processor, so that must not vary between runs.
        one_processor = ["taskset", "-c", str(max(os.sched_getaffinity(0)))]
        self.c = lab.coordinator(prefix=one_processor, limits=NO_LIMIT, per_target=MANY, receivers={"allow": ["127.0.0.0/8"], "ports": [self.receiver.port]})
        self.c.env.update(LD_PRELOAD=programs("turns.so"), TURNS_FILE=lab.file("turns"))
        self.c.start(60)
        self.failing: list[str] = []
        self.unused = [monitor(BYSTANDER, i)["http"] for i in range(bystanders)]
        self.lock = threading.Lock()
        self.played = self.start_probes()
        self.keys = self.add_customers()

    def start_probes(self) -> Child:
        register_probes(self.lab, self.c, self.lab.file("probes"), PROBES)
        link = self.c.conf["link"]
        played = Child(self.lab, "played", [programs("played_probes"), link["report"], link["orders"], str(INTERVAL_S * 1000)],
                       env={"FAILING": self.lab.file("failing")})
        with open(self.lab.file("probes")) as file:
            played.start(stdin=file)
        wait_for(lambda: all(p["standing"] == "voting" for p in self.c.api.items("/api/v1/probes")), "the probes", PATIENCE_S)
        return played

    def add_customers(self) -> dict[str, str]:
        names = [BYSTANDER, *self.customers]
        self.call("POST", "/apply", {"organizations": [{"name": name} for name in names]})
        self.call("PUT", "/secrets/chat", {"value": self.receiver.url("chat", "provider")})
        self.call("POST", "/apply", {"channels": [{"name": "chat", "slack": {"secret": "chat"}, "digest": "30s"}],
                                     "routes": [{"name": "customers", "organizations": ["all"], "to": ["chat"]}]})
        for name in names:
            for secret, value in ("token", "Bearer first"), ("chat", self.receiver.url("chat", name)), ("pager", self.receiver.url("pager", name)):
                self.call("PUT", f"/secrets/{name}%2F{secret}", {"value": value})
        self.call("POST", "/apply", file_of(BYSTANDER, size=self.bystanders))
        return {name: self.lab.secret(self.call("POST", "/keys", {"name": name, "role": "admin", "organization": name})["secret"]) for name in self.customers}

    def call(self, method: str, path: str, body: Any = None, by: str | None = None, status: int | None = None) -> Any:
        """BY is the customer whose key is used. A large response is not parsed, because the receiver would have to wait for that."""
        answer = self.c.api.call(method, path if path.startswith(("/s/", "/metrics")) else "/api/v1" + path, body,
                                 key=self.keys[by] if by else "own", timeout=PATIENCE_S)
        if answer.status != status if status else answer.status // 100 != 2:
            raise Failure(f"{method} {path}: {answer}")
        return answer.json if answer.body[:1] == b"{" and len(answer.body) < 100000 else None

    def await_up(self, customers: int) -> None:
        """Until the monitors of that many customers are up, and those of the bystander that have not failed. Asking has a cost, so it is rare."""
        for _ in range(PATIENCE_S):
            if self.call("GET", "/status")["monitors"]["up"] >= customers * PER_CUSTOMER + len(self.unused):
                return
            time.sleep(1)
        raise Failure("the monitors are not up")

    def set_failing(self, target: str, fails: bool = True) -> None:
        """TARGET can also be the beginning of many."""
        with self.lock:
            self.failing = [*self.failing, target] if fails else [one for one in self.failing if one != target]
            os.replace(write(self.lab.file("failing.new"), "\n".join(self.failing)), self.lab.file("failing"))
            self.played.signal(signal.SIGHUP)


class Outages:
    """Outages of the bystander: one at once, and more after growing gaps until stop() is called."""
    GAPS_S = (0.5, 0.5, 1, 2) + (4,) * 15

    def __init__(self, site: Site) -> None:
        self.site, self.stopped = site, threading.Event()
        self.began_at: dict[str, float] = {}
        self.begin()
        self.thread = threading.Thread(target=self.go_on, daemon=True)
        self.thread.start()

    def begin(self) -> None:
        target = self.site.unused.pop()
        self.began_at[target] = time.monotonic()
        self.site.set_failing(target)

    def go_on(self) -> None:
        for gap_s in self.GAPS_S:
            if self.stopped.wait(gap_s):
                return
            self.begin()

    def stop(self) -> float:
        """The longest time from a first failing result to its page."""
        self.stopped.set()
        self.thread.join()
        paged_at = self.site.receiver.paged_at
        wait_for(lambda: self.began_at.keys() <= paged_at.keys(), "the pages of the bystander", PATIENCE_S)
        return max(paged_at[target] - at for target, at in self.began_at.items())
