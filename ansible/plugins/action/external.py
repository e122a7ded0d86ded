# SPDX-License-Identifier: MIT
"""The controller's part of the modules probe and quorum: turns the option `external` into their connection options."""
from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action.normal import ActionModule as Normal

REQUIRED, OPTIONAL = {"url", "api_key"}, {"pins", "ca_file"}


def options_of(external: object, inventory_dir: str) -> dict[str, Any]:
    options = {key: value for key, value in external.items() if value} if isinstance(external, Mapping) else {}
    if not REQUIRED <= set(options) <= REQUIRED | OPTIONAL:
        raise AnsibleActionFail(f"quorate_external_coordinator has {', '.join(map(str, options)) or 'no keys'}; "
                                "accepted: a dictionary with url and api_key, and optionally pins or ca_file")
    options["api_key"] = str(options["api_key"]).strip()
    if "ca_file" in options:
        options["ca_file"] = os.path.join(inventory_dir, os.path.expanduser(options["ca_file"]))
    return options


class ActionModule(Normal):
    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        external = self._task.args.pop("external", None)
        if external:
            self._task.args.update(options_of(external, (task_vars or {}).get("inventory_dir") or "."))
            # The controller may have no sudo, and a task cannot override the inventory's ansible_become for this case alone.
            self._connection.set_become_plugin(None)
        return super().run(tmp, task_vars)
