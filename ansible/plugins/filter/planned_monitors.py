# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: planned_monitors
short_description: Selects the monitors that are created, moved or removed
version_added: 0.7.0
description:
  - Used by the playbook C(site). The present votes of such a monitor say nothing about the settings that its probes need.
  - A monitor moves if its target gets another host, or if it keeps none of its regions.
positional: kinds
options:
  _input:
    description: The registered result of a loop over M(quorate.quorate.apply).
    type: dict
    required: true
  kinds:
    description: One or more of C(create), C(move) and C(remove).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ applied | quorate.quorate.planned_monitors('move', 'remove') }}"
"""

RETURN = r"""
_value:
  description: Their ids.
  type: list
"""

from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit


def host_of(target: str) -> str | None:
    if "://" not in target and "[" not in target and target.count(":") > 1:  # a bare IPv6 address
        return target
    try:
        return urlsplit(target if "://" in target else "//" + target).hostname
    except ValueError:
        return target


def moves(change: dict[str, Any]) -> bool:
    before, after = change.get("from"), change.get("to")
    if not before or not after:
        return False
    if change["path"] == "regions":
        return set(before).isdisjoint(after) and not any(name[0] in "*@" for name in before + after)
    return change["path"] in ("target", "request.server") and host_of(before) != host_of(after)


def kind_of(monitor: dict[str, Any]) -> str:
    return "move" if any(map(moves, monitor.get("changes") or [])) else str(monitor["kind"])


def planned_monitors(registered: dict[str, Any], *kinds: str) -> list[str]:
    return [item["id"] for result in registered.get("results", []) for item in result.get("objects", [])
            if item["type"] == "monitor" and item.get("id") and kind_of(item) in kinds]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"planned_monitors": planned_monitors}
