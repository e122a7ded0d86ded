# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: static_binary
short_description: Finds the newest static probe binary in a folder of the controller
version_added: 0.2.0
description:
  - The files are named C(PROGRAM-VERSION-linux-ARCHITECTURE), as C(make static) and the releases name them.
positional: architecture, program
options:
  _input:
    description: The folder.
    type: path
    required: true
  architecture:
    description: C(amd64), C(arm64) or C(armhf).
    type: str
    required: true
  program:
    description: C(quorate-probe), or C(quorate-probe-http3) for the build with HTTP/3.
    type: str
    default: quorate-probe
"""

EXAMPLES = r"""
- name: Find the binary
  ansible.builtin.set_fact:
    binary: "{{ 'build/static' | quorate.quorate.static_binary('arm64') }}"
"""

RETURN = r"""
_value:
  description: Its C(path), C(version) and C(sha256). Empty if there is none.
  type: dict
"""

import hashlib
import os
import re
from collections.abc import Callable

from ansible_collections.quorate.quorate.plugins.module_utils.deb import version_key


def static_binary(folder: str, architecture: str, program: str = "quorate-probe") -> dict[str, str]:
    folder = os.path.abspath(os.path.expanduser(folder))
    pattern = re.compile(rf"{re.escape(program)}-(\d.*)-linux-{re.escape(architecture)}")
    found = [m for m in map(pattern.fullmatch, os.listdir(folder) if os.path.isdir(folder) else []) if m]
    if not found:
        return {}
    newest = max(found, key=lambda m: version_key(m[1]))
    path = os.path.join(folder, newest[0])
    with open(path, "rb") as f:
        return {"path": path, "version": newest[1], "sha256": hashlib.sha256(f.read()).hexdigest()}


class FilterModule:
    def filters(self) -> dict[str, Callable[[str, str, str], dict[str, str]]]:
        return {"static_binary": static_binary}
