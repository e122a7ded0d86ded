# SPDX-License-Identifier: MIT
"""usage: pages.py FOLDER     Puts the manual beside the README.md of the collection in FOLDER, for readers without the
checkout. A link to a file that does not come along becomes plain text."""
import glob
import os
import re
import shutil
import sys
from collections.abc import Callable


def rewrite(text: str, target: Callable[[str], str | None]) -> str:
    """TEXT with each relative link replaced by what TARGET says; None: by its words."""
    def link(found: re.Match[str]) -> str:
        words = found.group(1)
        path, _, fragment = found.group(2).partition("#")
        if re.match(r"[a-z]+:", found.group(2)) or not path:
            return found.group()
        new = target(path)
        return f"[{words}]({new}{'#' * bool(fragment)}{fragment})" if new else words
    return re.sub(r"\[([^]]*)\]\(([^)\s]+)\)", link, text)


def main(folder: str) -> None:
    """The collection stands in FOLDER; the current folder is the checkout."""
    pages = {path: path for path in glob.glob("docs/*") + glob.glob("docs/reference/*") if os.path.isfile(path)}
    packed = {**pages, "LICENSE": "LICENSE", "ansible/example/inventory.yml": "example/inventory.yml"}
    os.makedirs(os.path.join(folder, "docs/reference"))
    for source in pages:
        def target(path: str, source: str = source) -> str | None:
            to = packed.get(os.path.normpath(os.path.join(os.path.dirname(source), path)))
            return to and os.path.relpath(to, os.path.dirname(packed[source]) or ".")
        if not source.endswith(".md"):
            shutil.copy(source, os.path.join(folder, packed[source]))
            continue
        with open(source, encoding="utf-8") as file:
            text = rewrite(file.read(), target)
        with open(os.path.join(folder, packed[source]), "w", encoding="utf-8") as file:
            file.write(text)


main(sys.argv[1])
