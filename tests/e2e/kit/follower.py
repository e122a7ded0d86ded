# SPDX-License-Identifier: MIT
"""A client of the event stream that asks any coordinator, and goes on after its last event at the next one when it hears nothing."""
from __future__ import annotations

import http.client
import json
import threading
import time
from collections.abc import Sequence

from lab import Coordinator, Failure, Lab, UnixConnection, wait_for

SILENCE_S = 12.0  # the stream has a beat every 5 s
PAUSE_S = 0.2  # before the next coordinator is asked

Event = tuple[str, str, str]  # type, time, case


class Follower:
    def __init__(self, lab: Lab, coordinators: Sequence[Coordinator]) -> None:
        self.coordinators, self.last, self.closed = coordinators, 0, False
        self.seen: set[Event] = set()
        lab.closers.append(self.close)
        threading.Thread(target=self._run, daemon=True).start()

    def close(self) -> None:
        self.closed = True

    def _run(self) -> None:
        while not self.closed:
            for coordinator in self.coordinators:
                try:
                    self._read(coordinator)
                except (OSError, http.client.HTTPException):
                    pass  # it is gone, stands still, or has nobody to ask
                time.sleep(PAUSE_S)

    def _read(self, coordinator: Coordinator) -> None:
        connection = UnixConnection(coordinator.api.socket_path, SILENCE_S)
        try:
            connection.request("GET", "/api/v1/stream", headers={
                "Authorization": f"Bearer {coordinator.api.key}", "Accept": "text/event-stream", "Last-Event-ID": str(self.last)})
            response = connection.getresponse()
            for line in response if response.status == 200 else ():
                if self.closed:
                    return
                self._take(line)
        finally:
            connection.close()

    def _take(self, line: bytes) -> None:
        """An event that the database cannot take yet comes without a number."""
        if line.startswith(b"id:"):
            self.last = int(line[3:])
        elif line.startswith(b"data:"):
            event = json.loads(line[5:])
            if "data" in event:  # a beat has none
                self.seen.add((event["type"], event["timestamp"], event["data"].get("case", "")))

    def check(self, stored: list[Event]) -> None:
        def missing() -> list[Event]:
            return sorted(set(stored) - self.seen)
        try:
            wait_for(lambda: not missing(), "the event stream", 30)
        except Failure:
            raise Failure(f"{len(missing())} of {len(stored)} events never came on the stream: {missing()[:5]}") from None
