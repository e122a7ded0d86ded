# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: failing_monitors
short_description: Names the monitors that are down, degraded, undetermined or without their first result
version_added: 0.6.0
description:
  - Used by the playbook C(site), because C(quorate status) only counts them.
options:
  _input:
    description: The items of C(quorate monitor list -o json).
    type: list
    required: true
  first_results:
    description: The C(first_results) of this run's tasks. They are newer than the states, which change only after a confirmation.
    type: list
    default: []
    version_added: 0.11.0
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ (listed.stdout | from_json)['items'] | quorate.quorate.failing_monitors }}"
"""

RETURN = r"""
_value:
  description: A line for each of these states that occurs.
  type: list
"""

from collections.abc import Callable, Iterable
from typing import Any

NAMED_MAX = 20


def name_of(monitor: dict[str, Any]) -> str:
    organization = monitor.get("organization", "default")
    return str(monitor["name"]) if organization == "default" else f"{organization}/{monitor['name']}"


def failing_monitors(monitors: list[dict[str, Any]], first_results: Iterable[dict[str, Any]] = ()) -> list[str]:
    # Other monitors are pending for good reasons, such as a job before its first run.
    states = {monitor["id"]: monitor["state"] for monitor in monitors if monitor["state"] != "pending"}
    states.update({result["id"]: result["result"] for result in first_results})
    lines = []
    for state in ("down", "degraded", "undetermined", "pending"):
        names = sorted(name_of(monitor) for monitor in monitors if states.get(monitor["id"]) == state)
        more = f" and {len(names) - NAMED_MAX} more" if len(names) > NAMED_MAX else ""
        if names:
            lines.append(f"{state}: {', '.join(names[:NAMED_MAX])}{more}; see quorate explain MONITOR")
    return lines


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"failing_monitors": failing_monitors}
