# SPDX-License-Identifier: MIT
"""The controller's part of the module monitor. A heartbeat's task needs no_log for the job's URL, which also hides why it has failed."""
from __future__ import annotations

from typing import Any

from ansible.plugins.action.normal import ActionModule as Normal
from ansible.utils.display import Display


class ActionModule(Normal):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        result = super().run(tmp, task_vars)
        if self._task.no_log and result.get("job_error"):
            Display().warning(result["job_error"])
        return result
