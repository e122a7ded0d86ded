# SPDX-License-Identifier: MIT
"""What visitors see without a login, and the URL under which they see it."""
import os
import subprocess

from kit.api import V1
from lab import BUILD, Lab, check, equal
from needs import needs


@needs(check=True)
def test_public_graph_titles(lab: Lab) -> None:
    """A shared graph does not show the path or query of a monitor that is named after its URL."""
    c = lab.coordinator().start()
    url = "https://shop.example.com/hook/t0ken?key=t0ken"
    lab.cli(c, "monitor", "add", url)
    unnamed = c.api.items(f"{V1}/monitors")[0]
    named = c.api.must("POST", f"{V1}/monitors", {"name": "EU/shop", "type": "http", "target": url})
    bare = c.api.must("POST", f"{V1}/monitors", {"name": url.removeprefix("https://"), "type": "http", "target": url})
    for monitor, given, wanted in ((unnamed, {}, "shop.example.com"), (unnamed, {"title": unnamed["name"]}, "shop.example.com"),
                                   (unnamed, {"title": "Our shop"}, "Our shop"), (named, {}, "EU/shop"), (bare, {}, "shop.example.com")):
        link = c.api.must("POST", f"{V1}/shared-graphs", {"monitor": monitor["id"], **given})
        seen = c.api.get(f"{V1}/shared/{lab.secret(link['url'].rpartition('/')[2])}", key=None)
        equal((link["title"], seen.json["title"]), (wanted, wanted), f"the title of {monitor['name']} with {given}")
        check(b"t0ken" not in seen.body, f"a visitor gets {seen}")


@needs(check=True)
def test_public_url_with_path(lab: Lab) -> None:
    """A url with a path is accepted, as in older versions, but with a warning."""
    c = lab.coordinator()
    for url, warns in (("https://example.net/quorate", True), ("https://example.net", False), ("https://example.net/", False)):
        c.configure(url=url)
        done = subprocess.run([os.path.join(BUILD, "quorate-coordinator"), "-c", c.path, "--check-config"], capture_output=True, text=True, env=lab.env)
        equal((done.returncode, "config.url_has_path" in done.stderr), (0, warns), f"{url}: {done.stderr}")
