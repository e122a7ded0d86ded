# SPDX-License-Identifier: MIT
"""For modules with secrets in suboptions."""
from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule


class UnloggedModule(AnsibleModule):
    """Ansible writes a module's arguments to the host's journal. It masks a no_log suboption by searching for its value in the
    repr() of the option, which fails if the value has a line break or a backslash."""

    def log(self, msg: str, log_args: object = None) -> None:
        pass
