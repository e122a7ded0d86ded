# SPDX-License-Identifier: MIT
"""The state of one run: its world, its requests, and its trace."""
import collections
import contextlib
import pathlib
from collections.abc import Iterator

from .client import Client, Exchange
from .memory import Memory
from .world import StoreDelays, World

READ_INTERVAL_MS = 2000


class Stage:
    def __init__(self, world: World) -> None:
        self.world, self.memory, self.client = world, Memory(), Client(world, self.read_response)
        self.began_at = world.now()
        self.trace: list[str] = []
        self.statuses: collections.Counter[tuple[str, str, int]] = collections.Counter()  # by operation and actor
        self.slow_until = 0.0  # 0: the store is not slow

    def note(self, text: str) -> None:
        self.trace.append(f"{self.world.now() - self.began_at:9.3f} {text}")

    def owner_key(self) -> str:
        return pathlib.Path(self.world.state_dir, "admin.key").read_text().strip()

    def read_response(self, exchange: Exchange) -> None:
        problem = "" if exchange.ok or not exchange.json else exchange.json.get("errors") or exchange.json.get("detail")
        self.note(f"    {exchange.status} {exchange.operation} {problem}")
        self.statuses[exchange.operation, exchange.actor, exchange.status] += 1
        self.memory.read_response(exchange)

    def send(self, exchange: Exchange, waits: bool) -> Exchange:
        self.note(f"  {exchange}")
        self.client.send(exchange)
        if waits:
            self.client.wait_for(exchange)
        return exchange

    def slow_down_store(self, delays: StoreDelays, seconds: int) -> None:
        self.note(f"  {delays} for {seconds} s")
        self.world.set_store(delays)
        self.slow_until = self.world.now() + seconds / self.world.speed

    def restore_store(self) -> None:
        self.world.set_store(StoreDelays())
        self.slow_until = 0

    def pause(self, ms: int) -> None:
        ms //= self.world.speed
        # A large response does not fit into its socket, and the coordinator disconnects a client that does not read.
        while ms > READ_INTERVAL_MS and any(not exchange.status for exchange in self.client.in_flight):
            self.world.wait(READ_INTERVAL_MS)
            self.client.poll()
            ms -= READ_INTERVAL_MS
        self.world.wait(ms)
        if 0 < self.slow_until <= self.world.now():
            self.restore_store()
        self.client.poll()
        while self.world.messages:
            self.memory.read_message(*self.world.messages.popleft())

    @contextlib.contextmanager
    def disruption(self) -> Iterator[None]:
        """Earlier requests stay open while the active coordinator stops, but need no response."""
        earlier, self.client.in_flight = self.client.in_flight, {}
        yield
        self.world.recover()
        for connection in earlier.values():
            connection.close()
        self.memory.lists.clear()

    def restart(self, kill: bool, downtime_s: int) -> None:
        self.note("  kill" if kill else "  stop")
        with self.disruption():
            self.world.restart(kill, downtime_s)
