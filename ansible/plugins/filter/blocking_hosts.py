# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: blocking_hosts
short_description: Selects the failed hosts that stop the playbook from changing further regions
version_added: 0.6.0
description:
  - Used by the playbook C(probes). A probe that fails with the inventory's settings is evidence against them, also if an earlier run wrote them.
  - A host that was never reached or has never joined is no evidence. Nor is a probe that an operator has taken out of service.
options:
  _input:
    description: The variables of each host that has failed.
    type: list
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) | map('extract', hostvars) | quorate.quorate.blocking_hosts }}"
"""

RETURN = r"""
_value:
  description: Their inventory names.
  type: list
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any


def blocks(host: Mapping[str, Any]) -> bool:
    before = host.get("quorate_probe_registration", {})
    if before.get("standing") in ("drained", "revoked"):
        return False
    # The coordinator may not yet have noticed the silence of a probe that the previous run has broken.
    return bool(before.get("silent") or host.get("quorate_probe_turn") or ("standing" in before and host.get("quorate_probe_failure")))


def blocking_hosts(failed: Iterable[Mapping[str, Any]]) -> list[str]:
    return sorted(host["inventory_hostname"] for host in failed if blocks(host))


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"blocking_hosts": blocking_hosts}
