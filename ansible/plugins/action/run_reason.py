# SPDX-License-Identifier: MIT
"""The controller's part of the module maintenance: gives each run of a playbook a reason of its own, so that it ends only its own window."""
from __future__ import annotations

import hashlib
import os
import socket
from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal


class ActionModule(Normal):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        # Each task runs in a child of ansible-playbook. Customers may read the reason, so it does not name the controller.
        run = hashlib.sha256(f"{socket.gethostname()} {os.getppid()}".encode()).hexdigest()[:8]
        self._task.args.setdefault("reason", f"Ansible run {run}")
        return super().run(tmp, task_vars)
