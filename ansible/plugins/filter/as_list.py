# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: as_list
short_description: Converts a variable to a list
version_added: 0.6.0
description:
  - Ansible accepts a string with commas for a list option of a role, as in an INI inventory, but passes it on unconverted.
options:
  _input:
    description: A list, a number, or a string of items separated by commas.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ 'monitors.yml,acme.yml' | quorate.quorate.as_list }}"
"""

RETURN = r"""
_value:
  description: The items.
  type: list
"""

from collections.abc import Callable


def as_list(value: object) -> list[object]:
    if isinstance(value, (list, tuple)):
        return list(value)
    return [item.strip() for item in str(value or "").split(",") if item.strip()]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"as_list": as_list}
