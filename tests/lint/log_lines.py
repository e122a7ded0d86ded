# SPDX-License-Identifier: MIT
"""usage: log_lines.py SOURCE…   checks that the format of each log call is logfmt: an event, and then pairs with unique keys.

The logger itself writes ts, level and msg, and a parser keeps only one value for each key. Prints each fault, and exits 1 if there is one."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from translations import literals

CALL = re.compile(r"\b(log_(?:error|warning|info|debug|errno|fatal))\(\s*$")
EVENT = re.compile(r"[a-z0-9_%]+(\.[a-z0-9_%]+)+|%s(?= )")
# A %s in the place of a pair stands for pairs that the caller has formatted.
PAIR = re.compile(r' (?:([a-z0-9_.%]+)=(?:\\"(?:(?!\\").)*\\"|[^ "\\=]*)(?:%s)*|%s)(?= |$)')


def fault(function: str, form: str) -> str | None:
    event = EVENT.match(form)
    if not event:
        return "does not begin with an event such as probe.lost"
    keys, at = ["ts", "level", "msg", *(["errno"] if function == "log_errno" else [])], event.end()
    while at < len(form):
        pair = PAIR.match(form, at)
        if not pair:
            return f"has no key=value at {form[at:at + 30]!r}"
        if pair[1] in keys:
            return f"has the key {pair[1]} twice" + ('; write detail="…"' if pair[1] == "msg" else "")
        keys += [pair[1]] if pair[1] else []
        at = pair.end()
    return None


def faults(path: str) -> Iterator[str]:
    text = Path(path).read_text()
    for at, form in literals(text):
        call = CALL.search(text, max(0, at - 40), at)
        if call:
            why = fault(call[1], form)
        else:  # a part of a line that is chosen or formatted elsewhere
            why = 'has a second msg; write detail="…"' if form.startswith("msg=") or ' msg=\\"' in form else None
        if why:
            yield f"{path}:{text.count(chr(10), 0, at) + 1}: the log line {why}"


if __name__ == "__main__":
    found = [line for path in sys.argv[1:] if not path.startswith("tests/") for line in faults(path)]
    print(*found, sep="\n", end="\n" if found else "")
    sys.exit(bool(found))
