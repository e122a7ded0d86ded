# SPDX-License-Identifier: MIT
"""usage: linked.py [http3-]ARCH PROGRAM…     Records what these static programs contain, according to the linker's maps.

It writes linked.json, for the bill of materials, and PROGRAM.licenses.txt, with the copyright files, into build/static/[http3-]ARCH."""
import functools
import glob
import json
import os
import re
import subprocess
import sys
from pathlib import Path

GNU_DUAL = "LGPL-3.0-or-later OR GPL-2.0-or-later"
# By Debian's source package: the licence of the library itself.
LICENSES = {
    "brotli": "MIT", "c-ares": "MIT", "curl": "curl", "gcc": "GPL-3.0-or-later WITH GCC-exception-3.1", "glibc": "LGPL-2.1-or-later",
    "glib2.0": "LGPL-2.1-or-later", "sqlite3": "blessing",
    "jansson": "MIT", "libevent": "BSD-3-Clause", "libidn2": f"({GNU_DUAL}) AND Unicode-DFS-2016", "libpsl": "MIT AND BSD-3-Clause AND MPL-2.0",
    "libunistring": GNU_DUAL, "libyaml": "MIT", "libzstd": "BSD-3-Clause OR GPL-2.0-only", "nanomsg": "MIT", "nghttp2": "MIT",
    "nghttp3": "MIT", "ngtcp2": "MIT", "openssl": "Apache-2.0", "pcre2": "BSD-3-Clause", "uthash": "BSD-1-Clause", "zlib": "Zlib",
}
SOURCES = Path("build/static", "http3-sources" if sys.argv[1].startswith("http3-") else "sources")
Library = tuple[str, str, Path]  # source package, version, copyright file


def field(paragraph: str, name: str) -> str:
    found = re.search(rf"^{name}: (.*)", paragraph, re.M)
    return found[1] if found else ""


def source_of(paragraph: str) -> tuple[str, str]:
    name, _, version = (field(paragraph, "Source") or field(paragraph, "Package")).partition(" ")
    return name, version.strip("()") or field(paragraph, "Version")


@functools.cache
def of_sysroot(root: Path, file: str) -> Library:
    database, inside = root / "var/lib/dpkg", "/" + os.path.relpath(file, root)
    package = next(p.stem for p in database.glob("info/*.list") if any(line.endswith(inside) for line in p.read_text().splitlines()))
    paragraph = next(p for p in (database / "status").read_text().split("\n\n") if field(p, "Package") == package)
    return (*source_of(paragraph), root / "usr/share/doc" / package / "copyright")


def of_compiler(file: str) -> Library:
    package = subprocess.check_output(["dpkg-query", "-S", file], text=True).partition(":")[0]
    name, version = source_of(subprocess.check_output(["dpkg-query", "-s", package], text=True))
    if not name.startswith("gcc-"):
        sys.exit(f"linked.py: {file} was linked from this machine instead of the sysroot")
    return name, version, Path("/usr/share/doc", package, "copyright")


def of_source(name: str) -> Library:
    description = Path(max(glob.glob(f"{SOURCES}/{name}_*.dsc"), key=os.path.getmtime)).read_text()
    version = field(description, "Version")
    return name, version if (SOURCES / name / "debian").exists() else version.rpartition("-")[0], SOURCES / name / "COPYING"


def libraries_of(arch: str, program: str) -> set[Library]:
    work, root = Path("build/static", arch).resolve(), Path(f"build/deb/sysroot-static-{arch}").resolve()
    libraries = {of_sysroot(root, f"{root}/usr/include/uthash.h")}
    for archive in {os.path.realpath(path) for path in set(re.findall(r"^(\S+\.a)\(", (work / f"static/{program}.map").read_text(), re.M))}:
        if Path(archive).is_relative_to(root):
            libraries.add(of_sysroot(root, archive))
        elif Path(archive).parent == work / "lib":
            libraries.add(of_source(Path(archive).stem.removeprefix("lib")))
        elif Path(archive).parent != work:
            libraries.add(of_compiler(archive))
    return set({library[:2]: library for library in sorted(libraries)}.values())  # a source package can have several packages


def license_of(name: str) -> str:
    return LICENSES.get("gcc" if name.startswith("gcc-") else name) or sys.exit(f"linked.py: add the licence of {name} to LICENSES")


def main(arch: str, programs: list[str]) -> None:
    work, linked = Path("build/static", arch), {program: libraries_of(arch, program) for program in programs}
    for program, libraries in linked.items():
        own = "packaging/debian/copyright" if program == "quorate-coordinator" else "LICENSE"  # the first also has the dashboard's packages
        texts = ["quorate\n\n" + Path(own).read_text()]
        texts += [f"{name} {version}: {license_of(name)}\n\n{notice.read_text()}" for name, version, notice in sorted(libraries)]
        texts += [f"{name}\n\n" + Path("/usr/share/common-licenses", name).read_text() for name in ("Apache-2.0", "GPL-3", "LGPL-2.1", "LGPL-3", "MPL-2.0")]
        (work / f"{program}.licenses.txt").write_text("\n======== ".join(texts))
    entries = [{"name": library[0], "version": library[1], "license": license_of(library[0]), "programs": [p for p in programs if library in linked[p]]}
               for library in sorted(set().union(*linked.values()))]
    (work / "linked.json").write_text(json.dumps(entries, indent=1) + "\n")


main(sys.argv[1], sys.argv[2:])
