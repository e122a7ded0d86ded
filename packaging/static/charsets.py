# SPDX-License-Identifier: MIT
"""usage: charsets.py <proto/base/charset.c     Prints the tables of charsets.h for the character sets that the programs read.

They record what this machine's iconv makes of each byte sequence, so that a static program reads a page or a list as the packaged one does."""
import ctypes
import errno
import re
import sys

INVALID, NODE = 0xffffffff, 0x80000000
# iconv.c computes UTF-16. The others do not fit such tables: GB18030 has over a million sequences, and two sets combine accents.
WITHOUT_TABLE = {"UTF-16LE", "UTF-16BE", "GB18030", "CP1255", "CP1258"}

libc = ctypes.CDLL(None, use_errno=True)
libc.iconv_open.restype = ctypes.c_ssize_t
nodes: list[list[int]] = []


def entry(converter: ctypes.c_void_p, sequence: bytes) -> int:
    out = ctypes.create_string_buffer(16)
    to, room = ctypes.c_void_p(ctypes.addressof(out)), ctypes.c_size_t(len(out))
    source, left = ctypes.c_char_p(sequence), ctypes.c_size_t(len(sequence))
    if libc.iconv(converter, ctypes.byref(source), ctypes.byref(left), ctypes.byref(to), ctypes.byref(room)) == -1:
        return node(converter, sequence) if ctypes.get_errno() == errno.EINVAL else INVALID
    libc.iconv(converter, None, None, ctypes.byref(to), ctypes.byref(room))
    points = [ord(c) for c in out.raw[:len(out) - room.value].decode()]
    if len(points) == 1:
        return points[0]
    first, second = points
    assert 0x10 < first < 0x8000 and second <= 0xffff, sequence
    return first << 16 | second


def node(converter: ctypes.c_void_p, prefix: bytes) -> int:
    entries = [entry(converter, prefix + bytes([byte])) for byte in range(256)]
    if entries not in nodes:
        nodes.append(entries)
    return NODE | nodes.index(entries)


def main() -> None:
    tables = []
    for name in sorted(set(re.findall(r'^\t\{"[^"]+", "([^"]+)", [A-Z_]+, \d', sys.stdin.read(), re.M)) - WITHOUT_TABLE):
        converter = libc.iconv_open(b"UTF-8", name.encode())
        if converter == -1:
            sys.exit(f"charsets.py: this machine's iconv cannot convert from {name}")
        tables.append(f'{{"{name}", {node(ctypes.c_void_p(converter), b"") - NODE}}},')
    if not tables:
        sys.exit("charsets.py: the input has no table of character sets")
    print('#include "packaging/static/charsets.h"', "const struct charset_table charset_tables[] = {", *tables, "{0}};", sep="\n")
    print("const uint32_t charset_nodes[][256] = {", *("{" + ",".join(map(hex, entries)) + "}," for entries in nodes), "};", sep="\n")


main()
