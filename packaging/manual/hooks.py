# SPDX-License-Identifier: MIT
"""Adapts the manual, which is written for a code host's Markdown, to MkDocs. With HOMEPAGE in the environment, links to other files of the
repository lead to its web page; without it, they become text."""
import json
import os
import posixpath
import re
from typing import Any

LINK = re.compile(r"\[([^][]*)\]\(([^)\s]+)\)")
ITEM = re.compile(r"( *)(-|\d+\.) ")


def slug(heading: str, _separator: str) -> str:
    """The anchors are those of code hosts, which the links of the pages use."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def on_config(config: Any) -> None:
    with open(os.path.join(config["docs_dir"], "README.md"), encoding="utf-8") as file:
        sections = [part.partition("\n") for part in file.read().split("\n## ")[1:]]
    config["nav"] = [{"Contents": "README.md"}] + [
        {title: [{text: path} for text, path in LINK.findall(body) if path.endswith(".md") and not path.startswith("../")]}
        for title, _, body in sections]
    config["mdx_configs"]["toc"] = {"slugify": slug}


def on_files(files: Any, config: Any) -> None:
    listed = {path for section in config["nav"][1:] for pages in section.values() for page in pages for path in page.values()}
    missing = sorted({page.src_uri for page in files.documentation_pages()} - listed - {"README.md"})
    if missing:
        raise SystemExit(f"docs/README.md does not list {', '.join(missing)}")


def with_repository_links(text: str, page: str) -> str:
    def replace(link: re.Match[str]) -> str:
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page), link[2]))
        if re.match(r"[a-z]+:|#", link[2]) or (path.startswith("docs/") and not path.startswith("docs/man")):
            return link[0]
        homepage = os.environ.get("HOMEPAGE")
        return f"[{link[1]}]({homepage}/blob/HEAD/{path})" if homepage else link[1]
    return LINK.sub(replace, text)


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    """Python-Markdown needs a blank line before a list, four spaces for each level, and indented code instead of fences within an item."""
    out: list[str] = []
    columns: list[int] = []  # where the text of each open item begins
    is_code = False
    for line in markdown.split("\n"):
        text = line.lstrip(" ")
        indent = len(line) - len(text)
        if text and not is_code:
            had_items, columns = bool(columns), [column for column in columns if column <= indent]
        if text.startswith("```"):
            is_code = not is_code
            out.append("" if columns else line)
        elif is_code:
            out.append("    " * (len(columns) + 1) + line[columns[-1]:] if columns else line)
        elif not text:
            out.append("")
        else:
            item = ITEM.match(line)
            if item and not had_items and out and out[-1]:
                out.append("")
            if text.startswith("|"):  # a code host needs \| in the code of a table, where Python-Markdown would show the backslash
                line = text = re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), text)
            out.append("    " * len(columns) + text if columns else line)
            if item:
                columns.append(item.end())
    return with_repository_links("\n".join(out), page.file.src_uri)


def on_post_page(output: str, **_: Any) -> str:
    """A wide table scrolls by itself, so that the page fits a phone."""
    return output.replace("</head>", "<style>table { display: block; overflow-x: auto } code { overflow-wrap: break-word }</style></head>", 1)


def on_post_build(config: Any) -> None:
    """The index has each page both whole and by section. The whole pages would displace the sections, and so would headings without a text.
    A heading such as "Custom domain" omits its subject, so each title begins with that of its page."""
    path = os.path.join(config["site_dir"], "search", "search_index.json")
    with open(path, encoding="utf-8") as file:
        index = json.load(file)
    pages = {entry["location"]: entry["title"] for entry in index["docs"] if "#" not in entry["location"]}
    index["docs"] = [entry for entry in index["docs"] if "#" in entry["location"] and entry["text"]]
    for entry in index["docs"]:
        page = pages[entry["location"].partition("#")[0]]
        if page.lower() not in entry["title"].lower():
            entry["title"] = f"{page}: {entry['title']}"
    with open(path, "w", encoding="utf-8") as file:
        json.dump(index, file)
