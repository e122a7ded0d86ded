# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: unknown_variables
short_description: Finds variables that are nearly called like one of the collection's
version_added: 0.2.0
description:
  - A variable with a typing error in its name has no effect, and the host gets a default in its place. This filter finds such names.
  - A name that begins with C(quorate_) and is near to none of the collection's may be meant so. It only gets a warning.
options:
  _input:
    description: The names of all variables of a host.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse variables with a typing error in their name
  ansible.builtin.assert:
    that: hostvars[inventory_hostname] | quorate.quorate.unknown_variables | length == 0
"""

RETURN = r"""
_value:
  description: A sentence for each such variable, with the name that is probably meant.
  type: list
  elements: str
"""

import difflib
import functools
import glob
import os
import re
from collections.abc import Callable, Iterable

from ansible.utils.display import Display

COLLECTION = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
OF_PLAYBOOKS = {"quorate_remove", "quorate_remove_backups", "quorate_upgrade_patience"}
NEAR = 0.8


def names_in(pattern: str, *files: str) -> set[str]:
    """What PATTERN finds in the collection's FILES."""
    found: set[str] = set()
    for path in (p for f in files for p in glob.glob(os.path.join(COLLECTION, f), recursive=True)):
        with open(path, encoding="utf-8") as text:
            found.update(re.findall(pattern, text.read()))
    return found


@functools.lru_cache(maxsize=None)
def offered() -> frozenset[str]:
    """The variables that users may set."""
    return frozenset(names_in(r"(?m)^ +(quorate_\w+):", "roles/*/meta/argument_specs.yml") | OF_PLAYBOOKS)


@functools.lru_cache(maxsize=None)
def used() -> frozenset[str]:
    """Every variable of the collection: its own ones are there, too, once a role has run."""
    return frozenset(names_in(r"\bquorate_\w+", "roles/**/*.yml", "playbooks/**/*.yml"))


def unknown_variables(names: Iterable[str]) -> list[str]:
    sentences = []
    for name in sorted(n for n in names if n.startswith("quorate_") and n not in used()):
        near = difflib.get_close_matches(name, sorted(offered()), 1, NEAR)
        if near:
            sentences.append(f"{name}: there is no such variable; did you mean {near[0]}?")
        else:
            Display().warning(f"{name}: no role of quorate uses this variable")
    return sentences


class FilterModule:
    def filters(self) -> dict[str, Callable[[Iterable[str]], list[str]]]:
        return {"unknown_variables": unknown_variables}
