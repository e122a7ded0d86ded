# SPDX-License-Identifier: MIT
"""usage: tidy.py SOURCE…   runs clang-tidy over the C files that changed since it found nothing in them.

Called by lint.sh, with the compiler's flags in LINT_CFLAGS. LINT_NODES is how far the analyzer looks into each function.
A stamp below build/lint/ holds the checksum of a clean file, of our headers that it includes, of the models in tests/lint/analyzer/, of the
flags, and of the versions of all others' headers.
"""
import concurrent.futures
import functools
import hashlib
import math
import os
import pathlib
import subprocess
import sys

STAMPS = pathlib.Path("build/lint")
CFLAGS = os.environ["LINT_CFLAGS"].split()
NODES = os.environ["LINT_NODES"]
CONFIG = pathlib.Path(".clang-tidy").read_text()
BUILDS = [*pathlib.Path("build").glob("obj"), *pathlib.Path("build").glob("*/obj")]
HEADERS = subprocess.run(["dpkg-query", "-W", "*-dev"], capture_output=True, text=True).stdout
FILES_AT_ONCE = 8  # for each clang-tidy, whose start costs as much as a small file

# Headers that take the place of those with the same name, and describe their macros and functions to the analyzer.
MODELS = pathlib.Path("tests/lint/analyzer")
MODEL_FILES = sorted(str(header) for header in MODELS.rglob("*.h"))
WITH_MODELS = f"--extra-arg-before=-I{MODELS}"
# The analyzer does not understand the macros of cmocka. The sanitizers check the tests.
NO_ANALYZER = "--checks=-clang-analyzer-*"


def in_parts(items: list[str], size: int) -> list[list[str]]:
    return [items[i:i + size] for i in range(0, len(items), size)]


def files_of(rules: str) -> list[list[str]]:
    """The files in each rule of a Makefile, of those that have any."""
    parts = [rule.split(":", 1)[1].split() for rule in rules.replace("\\\n", " ").splitlines() if ":" in rule]
    return [files for files in parts if files]


@functools.cache
def changed_at(file: str) -> float:
    return os.path.getmtime(file) if os.path.exists(file) else math.inf


def last_compiled(source: str) -> list[str]:
    """The files that SOURCE is made of, itself first, if they are as they were when it was compiled; []: that is not known."""
    for build in BUILDS:
        note = build / source.replace(".c", ".d")
        if note.exists():
            files = files_of(note.read_text())[0]
            if all(changed_at(file) <= changed_at(str(note)) for file in files):
                return files
    return []


def dependencies(sources: list[str]) -> dict[str, list[str]]:
    """The same as the compiler lists them now, which takes a third as long as to compile them."""
    made = subprocess.run(["clang-22", "-MM", *CFLAGS, *sources], check=True, capture_output=True, text=True).stdout
    return {files[0]: files for files in files_of(made)}


@functools.cache
def digest(file: str) -> bytes:
    return hashlib.sha256(pathlib.Path(file).read_bytes()).digest()


def checksum(files: list[str]) -> str:
    whole = hashlib.sha256("\0".join([NODES, CONFIG, *CFLAGS, HEADERS]).encode())
    for file in files + MODEL_FILES:
        whole.update(digest(file))
    return whole.hexdigest()


def option_for(source: str) -> str:
    if source.startswith("tests/"):
        return NO_ANALYZER
    return "" if source == "proto/base/mem.c" else WITH_MODELS  # it defines the functions that a model replaces


def stamp(source: str) -> pathlib.Path:
    return STAMPS / f"{source.replace('/', '_')}.{NODES}"


def is_clean(source: str, checksums: dict[str, str]) -> bool:
    return stamp(source).exists() and stamp(source).read_text() == checksums[source]


def tidy(option: str, sources: list[str]) -> str:
    """What clang-tidy has to say about SOURCES; "": nothing."""
    deep = ["-Xclang", "-analyzer-config", "-Xclang", f"max-nodes={NODES}"]
    ran = subprocess.run(["clang-tidy-22", "--quiet", *filter(None, [option]), *sources, "--", *CFLAGS, *deep],
                         capture_output=True, text=True)
    return "" if ran.returncode == 0 else ran.stdout.strip() or ran.stderr.strip()


def work_on(changed: list[str]) -> list[tuple[str, list[str]]]:
    """(option, sources) for each clang-tidy, the slow ones first."""
    work = []
    for option in (WITH_MODELS, "", NO_ANALYZER):
        same = [source for source in changed if option_for(source) == option]
        work += [(option, part) for part in in_parts(same, FILES_AT_ONCE)]
    return work


def main(sources: list[str]) -> int:
    files = {source: made_of for source in sources if (made_of := last_compiled(source))}
    others = [source for source in sources if source not in files]
    status = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for found in pool.map(dependencies, in_parts(others, 50)):
            files.update(found)
        checksums = {source: checksum(files[source]) for source in sources}
        work = work_on([source for source in sources if not is_clean(source, checksums)])
        for (_, part), said in zip(work, pool.map(lambda one: tidy(*one), work)):
            if said:
                print(said)
                status = 1
                continue
            for source in part:
                stamp(source).write_text(checksums[source])
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
