# SPDX-License-Identifier: MIT
"""Restores numbers that a template, an INI inventory or `-e` has turned into strings. The key decides, because a password or a label
may consist of digits too. test_ansible_numbers compares the keys with the reference."""
from __future__ import annotations

import re
from typing import Any

# Paths omit the positions in lists.
NUMERIC = re.compile(r"""
      per_target | retention_days | results_gib | outbox_mib | door\.(connections|per_address|former_ports) | limits\.\w+ | metrics\.series
    | (organizations\.)?quotas\.\w+ | channels\.(subscribers_a_day|topic|room|bot|most_a_day)
    | (programs|browsers)_at_once | browser_checks_per_minute | per_second | per_destination | (in_flight|body|results|spool)_max
    | (monitors|(organizations\.)?defaults)\.(
          quorum\.(seats|per_seat|rounds|down|up) | alert\.(flapping\.changes|unusual\.factor) | request\.(packets|size|ttl)
        | (steps\.)?expect\.(follow | max_hops | hops\.status | working_(addresses|hosts) | json\.(less|greater)
                            | (certificate_days|registration_days|value\.above|value\.below)\.(warning|critical)))
""", re.VERBOSE)


def with_numbers(value: Any, path: str = "") -> Any:
    if isinstance(value, dict):
        return {key: with_numbers(item, f"{path}.{key}" if path else str(key)) for key, item in value.items()}
    if isinstance(value, list):
        return [with_numbers(item, path) for item in value]
    if isinstance(value, str) and NUMERIC.fullmatch(path) and re.fullmatch(r"-?[0-9]+(\.[0-9]+)?", value):
        return float(value) if "." in value else int(value)
    return value
