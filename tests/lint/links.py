# SPDX-License-Identifier: MIT
"""usage: links.py [FOLDER]

Checks that each relative link of each Markdown page leads to a file, and to a heading of it if the link names one; and that each page
whose path stands in a comment, a script or a man page exists, as does each `function()` and `table[]` of CONTRIBUTING.md. Prints the dead ones, and exits 1 if there are any."""
import os
import re
import sys
from collections.abc import Iterator


def without_code(text: str) -> str:
    """TEXT with the same lines, but without what is code: there brackets are no links."""
    text = re.sub(r"(?ms)^( *)```.*?^\1```", lambda block: "\n" * block.group().count("\n"), text)
    return re.sub(r"`[^`\n]*`", "", text)


def anchors(text: str) -> set[str]:
    """The fragments of TEXT's headings, as GitHub and GitLab make them."""
    seen: dict[str, int] = {}
    found = set()
    for heading in re.findall(r"(?m)^#{1,6} +(.*?) *#*$", re.sub(r"(?ms)^( *)```.*?^\1```", "", text)):
        heading = re.sub(r"\[([^]]*)\]\([^)]*\)", r"\1", heading)
        name = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")
        found.add(f"{name}-{seen[name]}" if name in seen else name)
        seen[name] = seen.get(name, 0) + 1
    return found


def dead_links(page: str) -> Iterator[tuple[int, str]]:
    """(line, link) of PAGE that lead nowhere."""
    with open(page, encoding="utf-8") as file:
        text = without_code(file.read())
    for link in re.finditer(r"\]\(<?([^)\s>]+)", text):
        target = link.group(1)
        if re.match(r"[a-z]+:", target):
            continue
        path, _, fragment = target.partition("#")
        path = os.path.normpath(os.path.join(os.path.dirname(page), path)) if path else page
        if os.path.exists(path):
            if not fragment or not path.endswith(".md"):
                continue
            with open(path, encoding="utf-8") as file:
                if fragment in anchors(file.read()):
                    continue
        yield text.count("\n", 0, link.start()) + 1, target


def dead_names(path: str) -> Iterator[tuple[int, str]]:
    """(line, name) of pages of ours that the text at PATH names and that are not there."""
    with open(path, encoding="utf-8", errors="replace") as file:
        for number, line in enumerate(file, 1):
            for name in re.findall(r"(?<![\w/.(-])((?:docs|probe|coordinator|proto|tests|ansible)/[\w/-]*\.md)\b", line):
                if not os.path.exists(name):
                    yield number, name


def dead_identifiers(files: list[str]) -> Iterator[tuple[str, int, str]]:
    """(page, line, name) of the functions and tables that the recipes name, and that no source has."""
    if "CONTRIBUTING.md" not in files:
        return
    known: set[str] = set()
    for path in files:
        if not path.endswith(".md"):
            with open(path, encoding="utf-8", errors="replace") as file:
                known.update(re.findall(r"(\w+)[(\[]", file.read()))
    with open("CONTRIBUTING.md", encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            yield from (("CONTRIBUTING.md", number, name) for name in re.findall(r"`(\w+)(?:\(\)|\[\])`", line) if name not in known)


def found_files() -> Iterator[str]:
    """What may name a page: our texts, but not what was built, nor the test of this script."""
    for folder, folders, names in os.walk("."):
        folders[:] = [f for f in folders if f not in (".git", "build", "corpus")]
        for name in names:
            path = os.path.normpath(os.path.join(folder, name))
            if name.endswith((".md", ".c", ".h", ".py", ".js", ".jsx", ".sh", ".awk", ".1", ".5", ".8", "Makefile")) and path != "tests/lint/links_test.sh":
                yield path


def main() -> int:
    os.chdir(sys.argv[1] if len(sys.argv) > 1 else os.path.join(os.path.dirname(os.path.abspath(__file__)), "../.."))
    files = sorted(found_files())
    dead = [(page, *found) for page in files if page.endswith(".md") for found in dead_links(page)]
    dead += [(path, *found) for path in files for found in dead_names(path)]
    dead += dead_identifiers(files)
    for path, line, target in dead:
        print(f"{path}:{line}: {target} leads nowhere")
    return 1 if dead else 0


if __name__ == "__main__":
    sys.exit(main())
