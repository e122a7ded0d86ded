# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: with_numbers
short_description: Converts strings to numbers where quorate expects a number
version_added: 0.6.0
description:
  - Used by the roles. Before ansible-core 2.19, a template yields a string. So does C(-e NAME=VALUE).
options:
  _input:
    description: The content of C(coordinator.yml) or C(probe.yml).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ {'retention_days': '30'} | quorate.quorate.with_numbers }}"
"""

RETURN = r"""
_value:
  description: The same settings.
  type: dict
"""

from collections.abc import Callable

from ansible_collections.quorate.quorate.plugins.module_utils.numeric import with_numbers


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"with_numbers": with_numbers}
