#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance
short_description: Starts and ends a maintenance window
version_added: 0.11.0
description:
  - During the window its monitors are checked, but raise no alert. When it ends, they are checked again, and those that are down raise one.
  - A window is identified by its selector and its I(reason). If one with both is in progress already, a start replaces it.
  - For planned and recurring windows, use M(quorate.quorate.apply).
author:
  - the quorate authors
options:
  state:
    description:
      - C(ended) changes nothing if no such window is in progress, and fails if several are.
    type: str
    choices: [started, ended]
    default: started
  duration:
    description:
      - The time after which the window ends by itself, for example C(30m). Required to start one.
    type: str
  end_with_run:
    description:
      - End the window when ansible-playbook exits, unless a task has ended it. So a deploy pages if it fails, is interrupted, or loses its hosts.
      - For this, a process waits on the controller, and then uses the connection of this task once more.
    type: bool
    default: false
    version_added: 0.12.0
  monitors:
    description:
      - These monitors, by name, external_id or id.
    type: list
    elements: str
  services:
    description:
      - The monitors of these services.
    type: list
    elements: str
  labels:
    description:
      - The monitors that have all of these labels.
    type: dict
  match:
    description:
      - Whether a monitor must match all of I(monitors), I(services) and I(labels), or any. By default, labels narrow services down.
    type: str
    choices: [all, any]
  organization:
    description:
      - The organization in which monitors are selected. Without other criteria, all of its monitors are.
    type: str
  reason:
    description:
      - What the window is for. The default names the run of the playbook, so overlapping deploys have their own windows.
      - Give one if another run is to end the window.
    type: str
  announce:
    description:
      - The announcement on status pages.
    type: str
extends_documentation_fragment:
  - quorate.quorate.coordinator
attributes: {}
notes:
  - Supports check mode.
  - Use C(run_once), so that the hosts of a play share one window.
"""

EXAMPLES = r"""
- name: Deploy the shop
  hosts: shop
  become: true
  pre_tasks:
    - name: Start the window
      quorate.quorate.maintenance: {services: [shop], duration: 30m, end_with_run: true}
      delegate_to: coordinator.example.net
      run_once: true
  roles: [shop]
  post_tasks:
    - name: End it, after the handlers of the role
      quorate.quorate.maintenance: {services: [shop], state: ended}
      delegate_to: coordinator.example.net
      run_once: true
"""

RETURN = r"""
id:
  description: The id of the window. None if there is none, as in check mode.
  returned: success
  type: str
covers:
  description: The number of its monitors. None if there is no window.
  returned: success
  type: int
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of

SELECTOR = ("monitors", "services", "labels", "match", "organization")
SELECTION = (*SELECTOR, "reason")


def given(module: AnsibleModule, *names: str) -> dict[str, Any]:
    return {name: module.params[name] for name in names if module.params[name] is not None}


def find_window(client: Client, module: AnsibleModule, *members: str) -> dict[str, Any] | None:
    try:
        window: dict[str, Any] = client.call("POST", "/maintenances/end?dry_run=true", given(module, *members))
    except ApiError as e:
        # In check mode, the monitors may be those that an earlier task would create.
        if e.status == 404 or (module.check_mode and "there is no monitor" in str(e)):
            return None
        raise
    return window


def warn_of_others(client: Client, module: AnsibleModule) -> None:
    try:
        remains = find_window(client, module, *SELECTOR) is not None
    except ApiError as e:
        remains = e.status == 409  # several
    if remains:
        module.warn("maintenance: another run has a window for the same monitors, so they raise no alert yet; see 'quorate maintenance list'")


def start(client: Client, module: AnsibleModule, running: dict[str, Any] | None) -> dict[str, Any]:
    """The new window begins before the running one ends, so that no alert opens in between."""
    window: dict[str, Any] = client.call("POST", "/maintenances", {**given(module, *SELECTION, "announce"), "for": module.params["duration"]})
    if running:
        client.call("POST", path_of("maintenances", running["id"]) + "/end")
    for warning in window.get("warnings", []):
        module.warn(f"maintenance: {warning['path']}: {warning['message']}")
    return window


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, required_if=[("state", "started", ("duration",))], argument_spec=argument_spec(
        state={"type": "str", "choices": ["started", "ended"], "default": "started"},
        duration={"type": "str"},
        end_with_run={"type": "bool", "default": False},  # for the action plugin
        monitors={"type": "list", "elements": "str"},
        services={"type": "list", "elements": "str"},
        labels={"type": "dict"},
        match={"type": "str", "choices": ["all", "any"]},
        organization={"type": "str"},
        reason={"type": "str"},
        announce={"type": "str"},
    ))
    starts = module.params["state"] == "started"
    try:
        client = Client(module.params)
        window = find_window(client, module, *SELECTION)
        if starts and not module.check_mode:
            window = start(client, module, window)
        elif window and not module.check_mode:
            client.call("POST", path_of("maintenances", window["id"]) + "/end")
        if not starts and not module.check_mode:
            warn_of_others(client, module)
        module.exit_json(changed=starts or window is not None, id=window and window["id"], covers=window and window["covers"])
    except ApiError as e:
        module.fail_json(msg=f"maintenance: {e}")


if __name__ == "__main__":
    main()
