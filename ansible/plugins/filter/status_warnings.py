# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
name: status_warnings
short_description: Selects the lines of C(quorate status) that need attention
version_added: 0.4.0
description:
  - It omits the lines that a healthy coordinator prints too, and the table of alerts. A line that it does not know is a warning.
options:
  _input:
    description: The output of C(quorate status).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the warnings
  ansible.builtin.debug:
    msg: "{{ status.stdout | quorate.quorate.status_warnings }}"
"""

RETURN = r"""
_value:
  description: One string for each warning.
  type: list
  elements: str
"""

import re
from collections.abc import Callable

HEALTHY = re.compile("|".join((
    r"quorate \S+ at \S+: ok, started .*",
    r"monitors \d+(: \d+ (up|pending|maintenance|paused)(, \d+ (pending|maintenance|paused))*)?",
    r"probes \d+: \d+ voting(, \d+ private)?",
    r"alerts 0 open",
    r"door \d+ links, .*",
    r"certificate \S+ expires at .*",
    r"history [\d.]+ of [\d.]+ GiB; .*",
    r"retention deletion by age .*",
    r"hold just started: .*",
    r"messages \d+ waiting to be delivered, 0 undeliverable",
)))


def status_warnings(text: str) -> list[str]:
    summary = "\n".join(text.split("\n\n")[:2])
    entries = (" ".join(entry.split()) for entry in re.split(r"\n(?=\S)", summary))  # an indented line continues the previous one
    return [entry for entry in entries if not HEALTHY.fullmatch(entry)]


class FilterModule:
    def filters(self) -> dict[str, Callable[[str], list[str]]]:
        return {"status_warnings": status_warnings}
