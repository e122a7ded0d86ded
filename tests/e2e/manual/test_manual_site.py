# SPDX-License-Identifier: MIT
"""The site of `make manual`."""
import glob
import html
import os
import re

from kit.browser import Browser
from lab import ROOT, Lab, equal, free_port, read
from needs import needs
from peers import Nginx, server

SITE = os.path.join(ROOT, "build/manual")


def dead_links() -> list[str]:
    pages = {path: read(path) for path in glob.glob(SITE + "/**/*.html", recursive=True) if not path.endswith("/404.html")}
    dead = []
    for page, text in pages.items():
        for link in set(re.findall(r'(?:href|src)="([^":]+)"', text)):
            path, _, anchor = html.unescape(link).partition("#")
            path = os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page
            if not os.path.exists(path) or (anchor and f'id="{anchor}"' not in pages.get(path, "")):
                dead.append(f"{os.path.relpath(page, SITE)}: {link}")
    return dead


@needs("peers", "chromium", "manual", "slow", seconds=20)
def test_manual_site(lab: Lab) -> None:
    """Every link and script exists. Below a path, as on GitHub Pages, the menu leads to a page, and the search finds a recipe."""
    equal(dead_links(), [], "dead links")
    port = free_port()
    Nginx(lab, "site", [server(f"127.0.0.1:{port}", f"types {{ text/html html; text/css css; text/javascript js; }} root {os.path.dirname(SITE)};")]).start(("127.0.0.1", port))
    browser = Browser(lab)
    browser.open(f"http://127.0.0.1:{port}/manual/index.html")
    browser.click(".navbar .dropdown-toggle")
    browser.click(".dropdown-menu a[href='quickstart.html']")
    browser.wait_text("h1", "Quick start")
    browser.click("[data-target='#mkdocs_search_modal']")
    browser.wait_run("the search", """const field = document.querySelector('#mkdocs-search-query');
        field.value = 'origin CDN';
        field.dispatchEvent(new Event('keyup'));
        return document.querySelector('#mkdocs-search-results').innerText.includes('behind a CDN')""")
