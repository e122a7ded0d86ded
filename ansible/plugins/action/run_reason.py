# SPDX-License-Identifier: MIT
"""The controller's part of the module maintenance: gives each run of a playbook a reason of its own, so that it ends only its own window,
and ends a window with the run."""
from __future__ import annotations

import hashlib
import json
import os
import socket
from typing import Any

from ansible.constants import DEFAULT_LOCAL_TMP
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action.normal import ActionModule as Normal
from ansible_collections.quorate.quorate.plugins.module_utils.after_run import AfterRun

WINDOW = ("url", "monitors", "services", "labels", "match", "organization", "reason")

after_run = AfterRun(DEFAULT_LOCAL_TMP)


class ActionModule(Normal):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        args = self._task.args
        # Each task runs in a child of ansible-playbook. Customers may read the reason, so it does not name the controller.
        run = hashlib.sha256(f"{socket.gethostname()} {os.getppid()}".encode()).hexdigest()[:8]
        args.setdefault("reason", f"Ansible run {run}")
        result = super().run(tmp, task_vars)
        if result.get("failed") or self._task.check_mode:
            return result
        window = hashlib.sha256(json.dumps([self._task.delegate_to, *map(args.get, WINDOW)], sort_keys=True, default=str).encode()).hexdigest()
        if args.get("state") != "ended" and boolean(args.get("end_with_run", False)):
            after_run.add(window, lambda: self.end(task_vars))
        else:
            after_run.cancel(window)
        return result

    def end(self, task_vars: dict[str, Any] | None) -> str:
        try:
            self._task.args["state"] = "ended"
            result = super().run(None, task_vars)
        except Exception as e:  # for example, the coordinator's host is unreachable too
            result = {"failed": True, "msg": str(e)}
        return f"the maintenance window stays until its duration is over: {result.get('msg')}" if result.get("failed") else ""
