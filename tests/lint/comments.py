# SPDX-License-Identifier: MIT
"""usage: comments.py FILE…

Checks that the comments in the C sources of the programs fit 100 columns. Rows of tables that clang-format leaves alone may be longer, and
so may the files in older_sources.txt, which existed before this rule."""
import os
import re
import sys
from collections.abc import Iterator

COLUMNS = 100
PROGRAMS = ("cli/", "coordinator/", "include/", "probe/", "proto/")
TOKEN = re.compile(r"""(?s)"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|/\*.*?\*/|//[^\n]*""")


def long_lines(text: str) -> Iterator[int]:
    lines = text.split("\n")
    number, counted, is_table = 0, 0, False
    for token in TOKEN.finditer(text):
        if token[0][0] != "/":
            continue
        number, counted = number + text.count("\n", counted, token.start()), token.start()
        if token[0].startswith("// clang-format"):
            is_table = token[0].endswith("off")
        if not is_table or lines[number].lstrip().startswith("/"):
            yield from (n + 1 for n in range(number, number + token[0].count("\n") + 1) if len(lines[n].expandtabs(8)) > COLUMNS)


def main() -> int:
    with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "older_sources.txt"), encoding="utf-8") as file:
        older = set(file.read().split())
    found = 0
    for path in sys.argv[1:]:
        if path.startswith(PROGRAMS) and path not in older:
            with open(path, encoding="utf-8") as file:
                for number in sorted(set(long_lines(file.read()))):
                    print(f"{path}:{number}: a line with a comment is longer than {COLUMNS} columns")
                    found += 1
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
