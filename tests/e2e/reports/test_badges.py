# SPDX-License-Identifier: MIT
"""The badges of a status page's components."""
import os
import re
import urllib.parse
import xml.etree.ElementTree as ElementTree

from kit.api import V1
from kit.status_pages import cli, page, remember, visit
from lab import Lab, check, equal, write
from needs import needs

DAY, UP, DOWN = 86400, 1, 3  # the states by their numbers in the ledger
HOSTILE = '"><script>&%s'


@needs("virtual")
def test_badges(lab: Lab) -> None:
    """Each component has its own names and the figures of its page, under the page's access rules, and in an export."""
    c = lab.coordinator().start()
    remember(c, lab.monitor(c, "shop", "http", "http://127.0.0.1:9/"), [(100 * DAY, 0, UP), (21 * DAY, 18 * DAY, DOWN)])
    components = [{"name": name, "monitors": ["shop"]} for name in ("Web shop", "web-shop", "予約", "通販", "C++", "C#", HOSTILE)]
    c.api.must("PUT", f"{V1}/status-pages/acme", {"components": components})

    def paths() -> list[str]:
        return [urllib.parse.urlsplit(badge["url"]).path for badge in c.api.items(f"{V1}/status-pages/acme/badges")]

    labels = {path.split("/")[-1]: ElementTree.fromstring(visit(c, path).body).attrib["aria-label"] for path in paths()}
    equal(len(labels), 4 * len(components), "the number of different names")
    equal(sum("_2" in name for name in labels), 4, "the names that depend on the order")
    equal(labels["badge.web-shop.7d.svg"], "Web shop, 7 days: 100% uptime", "the last week")
    check(re.search(r"^web-shop, 30 days: (89\.[6-9]\d|90\.00)% uptime", labels["badge.web-shop_2.30d.svg"]), f"3 of 29 to 30 days: {labels}")
    check(labels["badge.web-shop.90d.svg"].split(": ")[1] in page(c, "acme"), "the page has the same figure")
    check(any(label.startswith(HOSTILE + ": ") for label in labels.values()), "a name stays text")
    equal(visit(c, "/s/acme/badge.web-shop.8d.svg").status, 404, "another period")

    def shop_badge(*groups: str) -> int:
        c.api.must("PUT", f"{V1}/status-pages/moved", {"components": [{"name": "Shop", "group": g, "monitors": ["shop"]} for g in groups]})
        return int(visit(c, "/s/moved/badge.shop.30d.svg").status)

    equal((shop_badge("Europe"), shop_badge("Europe", "Asia")), (200, 404), "the URL without the group, while it is unambiguous")

    folder = lab.file("www")
    cli(lab, c, "export", folder, "acme")
    check(set(labels) <= set(os.listdir(folder)), "the export has the badges")
    write(f"{folder}/badge-of-mine.svg", "")
    c.api.must("PUT", f"{V1}/status-pages/acme", {"components": components[:1], "private": True})
    cli(lab, c, "export", folder, "acme")
    equal({name for name in os.listdir(folder) if name.startswith("badge")}, {"badge.svg", "badge-of-mine.svg", *list(labels)[:4]}, "the remaining badges")
    equal(visit(c, "/s/acme/badge.web-shop.svg").status, 404, "the badge of a private page, without its secret")
    equal(visit(c, paths()[0]).headers["Cache-Control"], "private, no-store", "with its secret")
