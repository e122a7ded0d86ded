# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: needs_token
short_description: Decides whether joining again would repair a probe
version_added: 0.5.0
description:
  - It would if the token is missing, damaged or rejected, or if the coordinator has a key that the probe does not trust.
  - A probe that cannot reach the coordinator keeps its token, so that it works again as soon as the network does.
options:
  _input:
    description: The output of C(quorate-probe doctor).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Check the token
  ansible.builtin.assert:
    that: not doctor.stdout | quorate.quorate.needs_token
"""

RETURN = r"""
_value:
  description: Whether it must join again.
  type: bool
"""

import re
from collections.abc import Callable

ACCEPTED = re.compile(r"^ +\w+ +token +accepted", re.M)  # at any of the coordinator's addresses
UNUSABLE = re.compile(r"^ +FAIL +(joined |token +(token file |refused: unauthorized|.*: No such file)|key .*\n.*'quorate probe token )", re.M)


def needs_token(doctor: str) -> bool:
    return bool(UNUSABLE.search(doctor)) and not ACCEPTED.search(doctor)


class FilterModule:
    def filters(self) -> dict[str, Callable[[str], bool]]:
        return {"needs_token": needs_token}
