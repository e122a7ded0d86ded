# SPDX-License-Identifier: MIT
"""The context of one step: who acts for which organization, and the random numbers of this step alone."""
import dataclasses
import datetime
import hashlib
import random
import urllib.parse
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

from .client import Exchange
from .routes import CUSTOMER, OWNER, ROUTES, VISITOR
from .stage import Stage
from .world import Json

T = TypeVar("T")

ORGANIZATIONS = ("default", "acme", "globex")
# These lists change only by requests to their own paths, so they are read again only after such a request.
STABLE_LISTS = ("listMonitors", "listOrganizations", "listStatusPages", "listObjectives", "listSecrets", "listRegions")


class Missing(Exception):
    """The step needs an object that does not exist. REMEDY names the step that creates one, if there is such a step."""

    def __init__(self, remedy: str = "") -> None:
        self.remedy = remedy


def owner_of(item: Json) -> str:
    return item.get("organization") or item.get("name", "").rpartition("/")[0] or "default"


@dataclasses.dataclass
class Turn:
    stage: Stage
    r: random.Random
    actor: str
    organization: str
    waits: bool = True  # for the response to the actor's request

    def as_owner(self) -> "Turn":
        return dataclasses.replace(self, actor=OWNER, waits=True)

    def waiting(self, waits: bool = True) -> "Turn":
        return dataclasses.replace(self, waits=waits)

    # ---- random values

    def chance(self, probability: float) -> bool:
        return self.r.random() < probability

    def one(self, *values: T) -> T:
        return self.r.choice(values)

    def few(self, values: Sequence[T], most: int) -> list[T]:
        return self.r.sample(values, min(len(values), self.r.randint(1, most)))

    def some(self, probability: float, **fields: Any) -> Json:
        return {name: value for name, value in fields.items() if self.chance(probability)}

    def duration(self, *seconds: int, least: int = 0) -> str:
        return f"{max(least, self.one(*seconds) // self.stage.world.speed)}s"

    def time(self, *offsets_s: int) -> str:
        at = datetime.datetime.fromtimestamp(self.stage.world.now() + self.one(*offsets_s), datetime.timezone.utc)
        return at.strftime("%Y-%m-%dT%H:%M:%SZ")

    def text(self) -> str:
        return self.one("New cable", "ケーブルの交換", "<b>\"a\" & *b*</b> 100%s", "kim knows more")

    # ---- requests

    def key(self) -> str:
        if self.actor == OWNER:
            return self.stage.owner_key()
        key = {"name": f"of-{self.actor}", "role": self.actor, "owner": "kim"}
        if self.actor == CUSTOMER:
            key = {"name": f"of-{self.organization}", "role": "admin", "owner": "lee", "organization": self.organization}
        keys = self.stage.memory.keys
        if key["name"] not in keys:
            keys[key["name"]] = self.fetch("createKey", key)["secret"]
        return keys[key["name"]]

    def credentials(self) -> dict[str, str]:
        if self.actor == VISITOR:
            return {}
        key, prefers_cookie = self.key(), self.actor != OWNER and self.chance(0.3)
        if prefers_cookie and key in self.stage.memory.cookies:
            return {"Cookie": self.stage.memory.cookies[key]}
        return {"Authorization": f"Bearer {key}"}

    def request(self, operation: str, body: Json | str | None = None, query: Json | None = None, headers: Json | None = None, /, **path: str) -> Exchange:
        route = ROUTES[operation]
        target = route.path.format_map({name: urllib.parse.quote(value, safe="") for name, value in path.items()})
        target += "?" + urllib.parse.urlencode(query, quote_via=urllib.parse.quote) if query else ""
        headers = {"Sec-Fetch-Site": "same-origin", **self.credentials(), **(headers or {})}
        return self.stage.send(Exchange(operation, self.actor, route.method, target, headers, body), self.waits)

    def visit(self, path: str) -> Exchange:
        return self.stage.send(Exchange("a link", VISITOR, "GET", path, {"Accept": "text/html"}), self.waits)

    def fetch(self, operation: str, body: Json | None = None, query: Json | None = None, /, **path: str) -> Any:
        """The response to a request of the owner, without which the step cannot go on."""
        exchange = self.as_owner().request(operation, body, query, **path)
        if not exchange.ok:
            raise Missing
        return exchange.json

    # ---- existing objects

    def all(self, listing: str) -> list[Json]:
        lists, route = self.stage.memory.lists, ROUTES[listing]
        if listing in STABLE_LISTS and route.path in lists:
            return lists[route.path]
        items: list[Json] = self.fetch(listing)["items"]
        self.stage.memory.lists[route.path] = items
        return items

    def own(self, listing: str) -> list[Json]:
        return [item for item in self.all(listing) if owner_of(item) == self.organization]

    def pick(self, items: Sequence[Json], remedy: str = "", where: Callable[[Json], object] = lambda item: True) -> Json:
        """Picks by name, so that the step mostly gets the same object in a sequence that was shrunk."""
        salt = self.r.random()
        ranks = [(hashlib.sha256(f"{salt}{item.get('name', i)}".encode()).digest(), i) for i, item in enumerate(items) if where(item)]
        if not ranks:
            raise Missing(remedy)
        return items[min(ranks)[1]]

    def recall(self, kind: str, remedy: str = "") -> str:
        """A secret from a recent response or message, mostly the newest one."""
        secrets = self.stage.memory.secrets[kind]
        if not secrets:
            raise Missing(remedy or kind)
        return self.one(secrets[-1], self.one(*secrets))

    def monitor(self) -> Json:
        return self.pick(self.own("listMonitors"), "createMonitor")

    def monitor_names(self) -> list[str]:
        return sorted(monitor["name"] for monitor in self.own("listMonitors"))

    def page(self) -> Json:
        return self.pick(self.own("listStatusPages"), "createStatusPage")

    def alert(self) -> Json:
        """One that was open when the overview was last read, so some are closed."""
        def visible() -> list[Json]:
            return [alert for alert in self.stage.memory.alerts if self.actor != CUSTOMER or alert["organization"] == self.organization]

        if self.chance(0.2) or not visible():
            self.stage.memory.alerts = self.fetch("getOverview")["alerts"]
        return self.pick(visible(), "job_fails")
