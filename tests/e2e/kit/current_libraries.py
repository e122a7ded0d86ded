# SPDX-License-Identifier: MIT
"""Debian 13's OpenSSL, which has ML-KEM, the libcurl of its backports, which has HTTP/3, and its nginx. The test needs "http3"."""
import glob
import os
from collections.abc import Sequence

from kit.released import Programs
from lab import BUILD, ROOT, Lab, write
from peers import Nginx

SYSROOT = os.path.join(ROOT, "build/deb/sysroot-http3")


def wrap(lab: Lab, program: str) -> str:
    """A script that runs PROGRAM with these libraries. They need the loader of their own C library."""
    lib = f"{SYSROOT}/usr/lib/{os.uname().machine}-linux-gnu"
    loader, = glob.glob(f"{lib}/ld-linux*.so.*")
    os.makedirs(lab.file("current"), exist_ok=True)
    return write(lab.file("current", os.path.basename(program)), f'#!/bin/sh\nexec "{loader}" --library-path "{lib}" "{program}" "$@"\n', 0o755)


def current_programs(lab: Lab) -> Programs:
    """The programs of this build, as they run on a host that has these libraries."""
    for name in ("quorate", "quorate-probe", "quorate-coordinator"):
        wrap(lab, os.path.join(BUILD, name))
    return Programs(lab.file("current"))


def current_nginx(lab: Lab, servers: Sequence[str]) -> Nginx:
    """It is not started."""
    nginx = Nginx(lab, "current-nginx", servers)
    nginx.argv[0] = wrap(lab, f"{SYSROOT}/usr/sbin/nginx")
    return nginx
