# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: downgrades
short_description: Lists the programs that would be replaced by an older version
version_added: 0.5.0
description:
  - A program that is not installed, or whose version is unknown, is never listed.
options:
  _input:
    description: The diff that M(quorate.quorate.package) or M(quorate.quorate.static_probe) returns.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Refuse to install an older version
  ansible.builtin.assert:
    that: plan.diff | quorate.quorate.downgrades | length == 0
"""

RETURN = r"""
_value:
  description: C(NAME from VERSION to VERSION) for each.
  type: list
  elements: str
"""

from collections.abc import Callable

from ansible_collections.quorate.quorate.plugins.module_utils.deb import version_key


def downgrades(diff: dict[str, dict[str, str]]) -> list[str]:
    before, after = diff["before"], diff["after"]
    return [f"{name} from {before[name]} to {after[name]}" for name in sorted(after) if version_key(after[name]) < version_key(before[name])]


class FilterModule:
    def filters(self) -> dict[str, Callable[[dict[str, dict[str, str]]], list[str]]]:
        return {"downgrades": downgrades}
