# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: egress_networks
short_description: Converts the values of systemd's IPAddressAllow to the probe's QUORATE_EGRESS
version_added: 0.6.0
description:
  - Used by the role C(probe). It expands systemd's names, such as C(localhost), and clears host bits.
options:
  _input:
    description: Addresses, networks and names.
    type: list
    required: true
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ ['localhost', '10.0.0.0/8'] | quorate.quorate.egress_networks }}"
"""

RETURN = r"""
_value:
  description: The networks, separated by commas.
  type: str
"""

import ipaddress
from collections.abc import Callable

from ansible.errors import AnsibleFilterError

# systemd.resource-control(5)
NAMES = {"any": "0.0.0.0/0,::/0", "localhost": "127.0.0.0/8,::1", "link-local": "169.254.0.0/16,fe80::/64", "multicast": "224.0.0.0/4,ff00::/8"}


def network_of(word: str) -> str:
    try:
        return NAMES.get(word) or str(ipaddress.ip_network(word, strict=False) if "/" in word else ipaddress.ip_address(word))
    except ValueError:
        raise AnsibleFilterError(f"quorate_probe_egress: '{word}'; accepted: an IP address, a network such as 192.0.2.0/24, {', '.join(NAMES)}") from None


def egress_networks(values: list[object]) -> str:
    return ",".join(network_of(word) for value in values for word in str(value).split())


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"egress_networks": egress_networks}
