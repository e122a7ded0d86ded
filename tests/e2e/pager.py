# SPDX-License-Identifier: MIT
"""A pager for tests that count pages."""
from typing import Any

from peers import Receiver

PAGER_KEY = "0123456789abcdef" * 2


class Pager(Receiver):
    """A mock of PagerDuty's Events API."""

    @property
    def channel(self) -> dict[str, Any]:
        return {"name": self.name, "pagerduty": PAGER_KEY, "events_url": self.url}

    def incidents(self, action: str = "trigger") -> list[str]:
        """The key of each request with ACTION."""
        return [d.json["dedup_key"] for d in self.deliveries if d.json["event_action"] == action]

    def pages(self) -> list[tuple[float, str]]:
        """The time and the summary of each trigger."""
        return [(d.at, d.json["payload"]["summary"]) for d in self.deliveries if d.json["event_action"] == "trigger"]
