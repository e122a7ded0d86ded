# SPDX-License-Identifier: MIT
"""Creates status pages, and reads them as a visitor does."""
import http.client
import os
import re
import sqlite3
import time
import uuid

from kit.api import V1
from kit.browser import Browser
from kit.dashboard import PICTURES
from lab import Coordinator, Lab, Response, check, equal
from peers import Site

ATOM = "{http://www.w3.org/2005/Atom}"
GIF = "R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7"


def visit(coordinator: Coordinator, path: str, **headers: str) -> Response:
    """As somebody without a key."""
    return coordinator.api.get(path, key=None, headers={name.replace("_", "-"): value for name, value in headers.items()})


def at_host(coordinator: Coordinator, path: str, host: str) -> int:
    """The status of PATH at a host name that leads to the coordinator. openapi.json does not describe what such a host has."""
    connection = http.client.HTTPConnection("127.0.0.1", coordinator.port, timeout=10)
    connection.request("GET", path, headers={"Host": host})
    status = connection.getresponse().status
    connection.close()
    return status


def page(coordinator: Coordinator, name: str) -> str:
    answer = visit(coordinator, f"/s/{name}/")
    equal(answer.status, 200, f"the status of the page, which says {answer.body[:300]!r}")
    return answer.body.decode()


def headline(text: str) -> str:
    return check(re.search("<h1>(.*?)</h1>", text), "the page has a headline")[1]


def set_up(lab: Lab, **options: object) -> tuple[Coordinator, Site]:
    """A coordinator with three probes, and a shop that is up and belongs to acme."""
    coordinator = lab.coordinator(**options).start()
    lab.trio(coordinator)
    lab.wait_settled(coordinator)
    site = Site(lab)
    coordinator.api.must("POST", f"{V1}/organizations", {"name": "acme", "title": "ACME <Ltd.>", "time_zone": "Asia/Tokyo"})
    shop = lab.monitor(coordinator, "front-7.internal", "http", site.url, organization="acme", service="shop")
    lab.wait_state(coordinator, shop, "up")
    return coordinator, site


def cli(lab: Lab, coordinator: Coordinator, *words: str) -> str:
    done = lab.cli(coordinator, "status-page", *words)
    equal(done.returncode, 0, f"the exit status of quorate status-page {' '.join(words)}, which says {done.stderr!r}")
    return str(done.stdout.strip())


def remember(coordinator: Coordinator, monitor: str, spans: list[tuple[int, int, int]]) -> None:
    """Puts SPANS (begin and end in seconds before now, state) into the ledger of MONITOR, in front of what it has; the coordinator restarts."""
    coordinator.kill()
    now, key = int(time.time()), uuid.UUID(monitor).bytes
    with sqlite3.connect(next(path for path in coordinator.databases() if path.endswith("state.db"))) as db:
        db.execute("UPDATE span SET number = number + 1000000 WHERE monitor = ?", (key,))
        db.executemany("INSERT INTO span VALUES(?, ?, ?, ?, ?, NULL)", [(key, i + 1, now - begin, now - end, state) for i, (begin, end, state) in enumerate(spans)])
    db.close()
    coordinator.start()


def look(browser: Browser, name: str, widths: tuple[int, ...] = (390, 1024, 1920)) -> None:
    """No fault, no error, nothing beside the screen, at each width and in both themes."""
    os.makedirs(PICTURES, exist_ok=True)
    for width in widths:
        browser.resize(width, 1300)
        for theme in ("light", "dark"):
            browser.theme(theme)
            browser.picture(os.path.join(PICTURES, f"{name}-{width}-{theme}.png"))
            equal(browser.faults(), [], f"what axe finds: {name}, {width} px, {theme}")
        wide = browser.run("return document.documentElement.scrollWidth")
        check(wide <= width, f"{name} is {wide} px wide in a window of {width}")
    equal(browser.messages(), [], f"what the browser complains about: {name}")
