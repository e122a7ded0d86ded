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


class WebhookPager(Receiver):
    """An on-call tool that takes the default body of the format pager."""

    @property
    def channel(self) -> dict[str, Any]:
        return {"name": self.name, "webhook": self.url, "format": "pager"}


def accepted(pager: Receiver) -> dict[str, list[str]]:
    """The actions that either kind of pager has accepted, by the key of their incident."""
    actions: dict[str, list[str]] = {}
    for body in (d.json for d in pager.deliveries if d.answered == 200):
        actions.setdefault(body.get("dedup_key") or body["key"], []).append(body.get("event_action") or body["action"])
    return actions
