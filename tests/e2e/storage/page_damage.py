# SPDX-License-Identifier: MIT
"""Kinds of damage to one page of an SQLite database. The offsets are those of https://www.sqlite.org/fileformat.html#b_tree_pages."""
import contextlib
import random
import sqlite3
from collections.abc import Iterator
from typing import NamedTuple

PAGE_BYTES = 4096
CELL_COUNT_AT, RIGHT_CHILD_AT, LEAF_CELLS_AT = 3, 8, 8


class Damage(NamedTuple):
    name: str
    offset: int
    content: bytes

    def apply(self, path: str) -> None:
        with open(path, "r+b") as file:
            file.seek(self.offset)
            file.write(self.content)


def read_page(path: str, number: int) -> bytes:
    with open(path, "rb") as file:
        file.seek((number - 1) * PAGE_BYTES)
        return file.read(PAGE_BYTES)


def changes(path: str, number: int, kind: str, foreign: int) -> Iterator[tuple[str, int, bytes]]:
    """A name, an offset in the page NUMBER, and the new bytes. FOREIGN is a page of another table."""
    page = read_page(path, number)
    yield "zeros", 0, bytes(PAGE_BYTES)
    yield "random bytes", 0, random.Random(number).randbytes(PAGE_BYTES)
    if kind == "overflow":
        yield "continues in another table", 0, foreign.to_bytes(4, "big")
        return
    yield "torn write", PAGE_BYTES // 2, bytes(PAGE_BYTES // 2)
    yield "misdirected write", 0, read_page(path, foreign)
    cells = int.from_bytes(page[CELL_COUNT_AT:][:2], "big")
    yield "lost cell", CELL_COUNT_AT, (cells - 1).to_bytes(2, "big")
    if kind == "internal":
        for name, child in ("loop", number), ("child in another table", foreign), ("child beyond the file", 1 << 30):
            yield name, RIGHT_CHILD_AT, child.to_bytes(4, "big")
    elif cells > 1:
        pointers = [page[LEAF_CELLS_AT + 2 * i:][:2] for i in range(cells)]
        yield "reversed cells", LEAF_CELLS_AT, b"".join(reversed(pointers))


def places(db: sqlite3.Connection, tree: str) -> dict[int, tuple[str, str]]:
    """The name and the kind of some pages of TREE, by their numbers. New rows go through the root, and mostly to the last leaf."""
    found = {}
    for kind in "internal", "leaf", "overflow":
        pages = [number for (number,) in db.execute("SELECT pageno FROM dbstat WHERE name = ? AND pagetype = ? ORDER BY path", (tree, kind))]
        if pages:
            found[pages[-1]] = f"last {kind} page", kind
            found[pages[0]] = f"first {kind} page", kind
    return found


def damages(path: str, table: str, other_table: str) -> Iterator[Damage]:
    """Each kind of damage at each place of TABLE and of its indexes."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        (foreign,) = db.execute("SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf'", (other_table,)).fetchone()
        trees = {tree: places(db, tree) for (tree,) in db.execute("SELECT name FROM sqlite_schema WHERE tbl_name = ?", (table,))}
    for tree, pages in trees.items():
        for number, (place, kind) in pages.items():
            for name, offset, content in changes(path, number, kind, foreign):
                yield Damage(f"{tree}, {place}: {name}", (number - 1) * PAGE_BYTES + offset, content)


def lost_write(path: str, table: str) -> Damage:
    """The root of TABLE is an empty leaf again. The table is valid in itself, and nothing refers to its other pages."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        (root,) = db.execute("SELECT rootpage FROM sqlite_schema WHERE name = ?", (table,)).fetchone()
    return Damage(f"{table}: lost write", (root - 1) * PAGE_BYTES, b"\x0d\0\0\0\0" + PAGE_BYTES.to_bytes(2, "big") + b"\0")


def lost_row(path: str, table: str) -> Damage:
    """A leaf of TABLE lacks its last row, but is valid in itself, as when a write has reorganized a page with a lost cell."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        leaves = db.execute("SELECT pageno, ncell FROM dbstat WHERE name = ? AND pagetype = 'leaf' AND ncell > 1 AND mx_payload < ? ORDER BY path",
                            (table, PAGE_BYTES // 2)).fetchall()
    number, cells = leaves[len(leaves) // 2]
    # Appended cells fill a page from its end. The start of their area follows the count in the header.
    content_start = read_page(path, number)[LEAF_CELLS_AT + 2 * (cells - 2):][:2]
    return Damage(f"{table}: lost row", (number - 1) * PAGE_BYTES + CELL_COUNT_AT, (cells - 1).to_bytes(2, "big") + content_start)


def flipped_bit(path: str, index: str, offset: int) -> Damage:
    """The lowest bit changes in byte OFFSET of the first entry of INDEX. The page stays valid."""
    with contextlib.closing(sqlite3.connect(path)) as db:
        number, = db.execute("SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path", (index,)).fetchone()
    page = read_page(path, number)
    at = int.from_bytes(page[LEAF_CELLS_AT:][:2], "big") + offset
    return Damage(f"{index}: flipped bit", (number - 1) * PAGE_BYTES + at, bytes([page[at] ^ 1]))


def passes_integrity_check(path: str) -> bool:
    with contextlib.closing(sqlite3.connect(path)) as db:
        try:
            return db.execute("PRAGMA integrity_check(1)").fetchall() == [("ok",)]
        except sqlite3.DatabaseError:
            return False
