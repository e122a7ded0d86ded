# SPDX-License-Identifier: MIT
"""usage: translations.py [ROOT]   checks the Japanese catalog against the sources, and all Japanese against the glossary.

The compiler sees none of these faults: an error of the API has no translation, a key that no source has loses its translation in
silence, or the conversions of a translation do not fit its key, so that printf reads the wrong arguments. Prints each fault, and exits 1 if there is one."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

CATALOG = "coordinator/i18n/ja.c"
FORMS = "coordinator/i18n/forms.c"
SOURCES = ("coordinator", "proto", "include")
STRING = r'"(?:\\.|[^"\\\n])*"'
# Comments and character constants are matched so that quotes in them are skipped.
TOKEN = re.compile(rf"/\*.*?\*/|//[^\n]*|'(?:\\.|[^'\\])'|({STRING}(?:(?:\s|\\\n)*(?:{STRING}|PRI[a-zA-Z]\d+))*)", re.S)
CONVERSION = re.compile(r"%%|%(?:(\d+)\$)?[-+#0]*(\*(?:\d+\$)?|\d*)(?:\.(\*(?:\d+\$)?|\d*))?((?:hh|h|ll|l|z|j|t)?[a-zA-Z]|<PRI\w+>)")
# The functions that look up a message, and the index of that argument.
LOOKUPS = {"problems_add": 2, "problems_add_at": 3, "api_problem": 3, "api_refuse": 3, "exchange_refuse": 3, "tr": 0, "tr_format": 2,
           "findings_addf": 3}
# The sources of errors that the dashboard can show. Those of configuration files and of the link are in English only.
TRANSLATED = ("coordinator/alerts", "coordinator/api", "coordinator/lists", "coordinator/notify/registered.c", "coordinator/registry",
              "coordinator/statuspages", "proto/monitor", "proto/schema")


def literals(text: str) -> Iterator[tuple[int, str]]:
    """The position and the content of each string in C source. Adjacent strings are joined, also in a macro, and PRId64 becomes <PRId64>."""
    for token in TOKEN.finditer(text):
        if token[1]:
            parts = re.findall(rf"{STRING}|PRI\w+", token[1])
            yield token.start(), "".join(part[1:-1] if part[0] == '"' else f"<{part}>" for part in parts)


def arguments(form: str) -> list[tuple[int | None, str]]:
    """The arguments that the printf format reads: the number, if the format gives one, and the type."""
    found: list[tuple[int | None, str]] = []
    for conversion in CONVERSION.finditer(form):
        number, width, precision, kind = conversion.groups()
        found += [(int(star[1:-1]) if star != "*" else None, "d") for star in (width, precision) if star and star[0] == "*"]
        if kind:
            found.append((int(number) if number else None, kind))
    return found


def misfit(key: str, translation: str) -> str | None:
    """Why printf cannot use TRANSLATION with the arguments of KEY. It may leave out the last arguments, but none before them."""
    given = [kind for _, kind in arguments(key)]
    read = arguments(translation)
    if len({number is None for number, _ in read}) > 1:
        return "it mixes numbered and unnumbered conversions"
    if given and "%" in CONVERSION.sub("", translation):
        return "it has a % that is no conversion"
    used = [(number or place, kind) for place, (number, kind) in enumerate(read, 1)]
    for number, kind in used:
        if number > len(given):
            return f"it reads argument {number}, and the key has {len(given)}"
        if kind != given[number - 1]:
            return f"it reads argument {number} as %{kind}, and the key as %{given[number - 1]}"
    numbers = {number for number, _ in used}
    skipped = set(range(1, max(numbers, default=0))) - numbers
    return f"it skips argument {min(skipped)}; hide a string with %{min(skipped)}$.0s" if skipped else None


def source_files(root: Path, *suffixes: str) -> list[Path]:
    return sorted(path for folder in SOURCES for path in (root / folder).rglob("*") if path.suffix in suffixes and "node_modules" not in path.parts)


def messages(text: str) -> Iterator[tuple[int, str]]:
    """The position and the content of each string with words that C source passes to one of LOOKUPS as the message."""
    code = TOKEN.sub(lambda token: " " * len(token[0]), text)
    for call in re.finditer(rf"\b({'|'.join(LOOKUPS)})\(", code):
        depth, ends = 1, [call.end()]
        for mark in re.compile(r"[(),]").finditer(code, call.end()):
            depth += {"(": 1, ")": -1, ",": 0}[mark[0]]
            if depth == 0 or (depth == 1 and mark[0] == ","):
                ends.append(mark.end())
            if depth == 0:
                break
        start, end = ends[LOOKUPS[call[1]]:][:2]
        yield from ((start + at, found) for at, found in literals(text[start:end]) if re.search(r"[a-z]{2} [a-z]{2}", CONVERSION.sub("", found)))


def untranslated(root: Path, keys: set[str]) -> Iterator[str]:
    for path in source_files(root, ".c"):
        if (name := str(path.relative_to(root))).startswith(TRANSLATED):
            text = path.read_text()
            yield from (f'{name}:{text.count(chr(10), 0, at) + 1}: {CATALOG} has no translation of "{message}"'
                        for at, message in messages(text) if message not in keys)


def rows(root: Path, name: str, width: int) -> Iterator[tuple[str, str, list[str]]]:
    """The place, the key and the other strings of each row of the table in the file NAME."""
    catalog = (root / name).read_text()
    strings = [(at, text) for at, text in literals(catalog) if at > catalog.index("[] = {")]
    for (at, key), *others in zip(*(strings[i::width] for i in range(width)), strict=True):
        yield f"{name}:{catalog.count(chr(10), 0, at) + 1}", key, [text for _, text in others]


def catalog_faults(root: Path) -> Iterator[str]:
    tables = {name: width for name, width in ((CATALOG, 2), (FORMS, 3)) if (root / name).exists()}
    known = {text for path in source_files(root, ".c", ".h") if str(path.relative_to(root)) not in tables for _, text in literals(path.read_text())}
    translated: set[str] = set()
    for name, width in tables.items():
        seen = set()
        for place, key, translations in rows(root, name, width):
            if key not in known:
                yield f'{place}: no source has the key "{key}"'
            if key in seen:
                yield f'{place}: the key "{key}" is there twice'
            yield from (f'{place}: the translation of "{key}" does not fit: {why}' for text in translations if (why := misfit(key, text)))
            seen.add(key)
        translated |= seen
    yield from untranslated(root, translated)


def glossary(root: Path) -> dict[str, str]:
    """Maps each term to avoid to the term to use, from the table "English | Japanese | not" of CONTRIBUTING.md."""
    rows = re.findall(r"^\|[^|\n]+\| ([^\x00-\x7f]+) \| ([^\x00-\x7f]+) \|$", (root / "CONTRIBUTING.md").read_text(), re.M)
    return {wrong: right for right, wrongs in rows for wrong in wrongs.split("、")}


def term_faults(root: Path) -> Iterator[str]:
    terms = glossary(root)
    if not terms:
        yield "CONTRIBUTING.md: the glossary is missing"
    for path in source_files(root, ".c", ".h", ".js", ".jsx") + sorted(root.glob("docs/*.ja.md")):
        for number, line in enumerate(path.read_text().splitlines(), 1):
            yield from (f"{path.relative_to(root)}:{number}: write {right} instead of {wrong}" for wrong, right in terms.items() if wrong in line)


def main() -> int:
    root = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).resolve().parents[2]
    faults = [*catalog_faults(root), *term_faults(root)]
    for fault in faults:
        print(fault)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
