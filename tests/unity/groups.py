# SPDX-License-Identifier: MIT
"""usage: groups.py DIRECTORY SOURCE…   writes the files of a unity build below DIRECTORY, and prints each source's group for make.

Without optimization, the compiler spends most of its time in headers. A group includes several sources of one directory, so it reads
their headers once. Sources that give one name different meanings go into different groups. The patterns rely on clang-format's layout.
"""
import dataclasses
import functools
import os
import pathlib
import re
import sys

GROUP_BYTES = 120_000  # compiles in about a second, which is what an edit of one source costs

COMMENT_OR_STRING = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"', re.S)
INCLUDE = re.compile(r'\n#include ["<]([^">]+)')
MACRO = re.compile(r"\n#define (\w+)")
DECLARATOR = r"(?:\(\*(?:const )?)?\b(\w+)(?: =|[\[;,)]|\((?!\*))"
PRIVATE = re.compile(r"\n(?:[A-Z_]+\([\d, ]*\) )?(?:static|typedef|\}) [\w\s*]*?" + DECLARATOR)
PUBLIC = re.compile(r"\n(?!(?:struct|enum) \w+;)\w+[\s*][\w\s*]*?" + DECLARATOR)
VARIABLES = re.compile(r"\nstatic [^({;\"]*;")  # the compiler would merge two of one name without an error
BY_MACRO = re.compile(r"\n(?:static )?[A-Z_]+\(\s*([a-z]\w*)")
TAG = re.compile(r"(?:struct|union|enum) (\w+ \{)")
ENUM = re.compile(r"enum (?:\w+ )?\{([^}]*)\}")


@dataclasses.dataclass
class File:
    headers: list[str]
    macros: list[str]
    names: set[str]
    configures_header: bool  # a macro precedes an include, and has no effect if another source has included that header
    size_bytes: int


@functools.cache
def find_header(name: str) -> str:
    return next(filter(os.path.isfile, (name, f"include/{name}")), "")


@functools.cache
def scan(path: str) -> File:
    text = "\n" + pathlib.Path(path).read_text(encoding="utf-8")
    names = {*PRIVATE.findall(text), *BY_MACRO.findall(text), *TAG.findall(text)}
    for members in ENUM.findall(text):
        names.update(re.findall(r"(?:^|,)\s*(\w+)\b(?!\()", COMMENT_OR_STRING.sub("", members)))
    for variables in VARIABLES.findall(text):
        names.update(re.findall(r", \**(\w+)", variables))
    if path.endswith(".h"):
        names.update(PUBLIC.findall(text))
    headers = list(filter(None, map(find_header, INCLUDE.findall(text))))
    return File(headers, MACRO.findall(text), names, 0 <= text.find("\n#define") < text.rfind("\n#include"), len(text))


def with_headers(source: str) -> set[str]:
    files, pending = set(), [source]
    while pending:
        if (path := pending.pop()) not in files:
            files.add(path)
            pending += scan(path).headers
    return files


@functools.cache
def owners_in(path: str) -> dict[str, str]:
    """Each name of a file, with its owner. Sources may share the name of a macro, because a group undefines it after each."""
    file = scan(path)
    return dict.fromkeys(file.macros, path if path.endswith(".h") else "") | dict.fromkeys(file.names, path)


@dataclasses.dataclass
class Group:
    sources: list[str] = dataclasses.field(default_factory=list)
    files: set[str] = dataclasses.field(default_factory=set)
    owners: dict[str, str] = dataclasses.field(default_factory=dict)

    def accepts(self, files: set[str]) -> bool:
        if sum(scan(source).size_bytes for source in self.sources) >= GROUP_BYTES:
            return False
        return all(self.owners.get(name, owner) == owner for path in files - self.files for name, owner in owners_in(path).items())

    def add(self, source: str, files: set[str]) -> None:
        self.sources.append(source)
        for path in sorted(files - self.files):
            self.owners.update(owners_in(path))
        self.files |= files

    def text(self) -> str:
        return "".join(f'#include "{source}"\n' + "".join(f"#undef {macro}\n" for macro in scan(source).macros) for source in self.sources)


def groups_of(sources: list[str]) -> dict[str, Group]:
    directories: dict[str, list[Group]] = {}
    for source in sorted(source for source in sources if not scan(source).configures_header):
        groups, files = directories.setdefault(os.path.dirname(source), []), with_headers(source)
        group = next((group for group in groups if group.accepts(files)), None)
        if not group:
            groups.append(group := Group())
        group.add(source, files)
    return {f"{directory}/group-{i}": group for directory, groups in directories.items() for i, group in enumerate(groups, 1)}


def main(directory: pathlib.Path, sources: list[str]) -> None:
    stale = set(directory.rglob("*.c"))
    for name, group in groups_of(sources).items():
        path = directory / f"{name}.c"
        if path not in stale or path.read_text() != group.text():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(group.text())
        stale.discard(path)
        print(*(f"GROUP_{source} := {name}.c" for source in group.sources), sep="\n")
    for path in stale:
        path.unlink()


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), sys.argv[2:])
