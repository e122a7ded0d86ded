# SPDX-License-Identifier: MIT
"""For modules with secrets in their options."""
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

DISTINCTIVE_LENGTH = 10  # a shorter value may be part of an id or a name by chance


class UnloggedModule(AnsibleModule):
    """Ansible writes a module's arguments to the host's journal. It masks a no_log suboption by searching for its value in the
    repr() of the option, which fails if the value has a line break or a backslash."""

    def log(self, msg: str, log_args: object = None) -> None:
        pass

    def exit_redacted(self, **result: object) -> None:
        """Like exit_json(), for a RESULT without secrets. Ansible masks each no_log value wherever it occurs, so the header `DNT: 1`
        would damage ids and names. The arguments, which Ansible would add to the result, are left out instead."""
        self.no_log_values.difference_update([value for value in self.no_log_values if len(value) < DISTINCTIVE_LENGTH])
        self.exit_json(invocation={"module_args": {}}, **result)
