#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: secret
short_description: Creates, changes and removes a secret
version_added: 0.2.0
description:
  - 'Stores a credential that monitors and channels refer to as C({secret: NAME}).'
  - The coordinator compares the value with the stored one, so an equal value is no change. No result or diff contains the value.
author:
  - the quorate authors
options:
  name:
    description:
      - C(ORGANIZATION/NAME), or C(NAME) for a secret of the organization C(default) or of the API key's only organization.
    type: str
    required: true
  value:
    description:
      - The value. Keep it in a vault. One trailing newline is removed, as by C(quorate secret set).
      - Required unless I(state=absent).
    type: str
  state:
    description:
      - C(absent) removes the secret. This fails while a monitor or a channel refers to it.
    type: str
    choices: [present, absent]
    default: present
  wait:
    description:
      - After a new value, check the first 20 monitors that use it, and warn of those that fail. These checks do not vote.
    type: bool
    default: true
    version_added: 0.11.0
extends_documentation_fragment:
  - quorate.quorate.coordinator
attributes: {}
notes:
  - Supports check mode and diff. Check mode does not test whether a secret that is to be removed is still in use.
"""

EXAMPLES = r"""
- name: Store the shop's token
  quorate.quorate.secret:
    name: acme/shop-token
    value: "Bearer {{ vault_shop_token }}"
  delegate_to: coordinator.example.net
  become: true
"""

RETURN = r"""
kind:
  description: What happened, or would happen. One of C(create), C(update), C(unchanged) and C(remove).
  returned: success
  type: str
name:
  description: The name of the secret.
  returned: success
  type: str
first_results:
  description: The results that the task has waited for, each with the C(id), C(name), C(organization) and C(result) of a monitor.
  returned: success
  type: list
  elements: dict
  version_added: 0.11.0
"""

import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of
from ansible_collections.quorate.quorate.plugins.module_utils.plan import diff_of
from ansible_collections.quorate.quorate.plugins.module_utils.unlogged import UnloggedModule

CHECKED_MAX = 20
CHECKS_AT_ONCE = 4
CHECK_S = 60  # besides api_timeout


def check_monitor(client: Client, name: str) -> dict[str, Any] | None:
    """The result of a check with the new value. None if there is no verdict, or the monitor is paused."""
    try:
        monitor = client.call("GET", path_of("monitors", name))
        trial = monitor["state"] != "paused" and client.call("POST", path_of("monitors", monitor["id"]) + "/check", wait_s=CHECK_S)
    except ApiError:  # the secret is stored, so a quota of checks must not fail the task
        return None
    votes = [vote for vote in trial["votes"] if vote["verdict"] != "none"] if trial else []
    failed = [vote for vote in votes if vote["verdict"] == "down"]
    if not votes:
        return None
    is_down = len(failed) >= min(trial["quorum"]["down"], len(votes))
    return {"id": monitor["id"], "name": monitor["name"], "organization": monitor.get("organization", "default"),
            "result": "down" if is_down else "up",
            "detail": (failed if is_down else votes)[0]["detail"]}


def check_monitors(client: Client, module: AnsibleModule, path: str) -> list[dict[str, Any]]:
    """A new value keeps the votes of its monitors, so the coordinator has no first results to wait for."""
    secret = client.call("GET", path)
    owner = secret["name"].rpartition("/")[0] or "default"
    with ThreadPoolExecutor(CHECKS_AT_ONCE) as pool:
        results = list(filter(None, pool.map(lambda name: check_monitor(client, f"{owner}/{name}"), secret["used_by"][:CHECKED_MAX])))
    for result in results:
        if result["result"] == "down":
            module.warn(f"{result['name']}: is down with the new value of the secret '{module.params['name']}': {result['detail']}")
    return results


def present(client: Client, module: AnsibleModule, path: str) -> str:
    body = {"value": re.sub(r"\r?\n\Z", "", module.params["value"])}
    kind: str = client.call("PUT", path + "?dry_run=true", body)["kind"]
    if kind != "unchanged" and not module.check_mode:
        for warning in client.call("PUT", path, body).get("warnings") or []:
            module.warn(f"secret '{module.params['name']}': {warning['path']}: {warning['message']}")
    return kind


def absent(client: Client, module: AnsibleModule, path: str) -> str:
    if module.check_mode:
        return "remove" if client.find(path) else "unchanged"
    try:  # GET does not find a secret that was set aside with its organization
        client.call("DELETE", path)
    except ApiError as e:
        if e.status == 404:
            return "unchanged"
        raise
    return "remove"


def main() -> None:
    module = UnloggedModule(supports_check_mode=True, required_if=[("state", "present", ("value",))], argument_spec=argument_spec(
        name={"type": "str", "required": True},
        value={"type": "str", "no_log": True},
        state={"type": "str", "choices": ["present", "absent"], "default": "present"},
        wait={"type": "bool", "default": True},
    ))
    name = module.params["name"]
    if module.params["state"] == "present" and not module.params["value"]:
        module.fail_json(msg=f"secret '{name}': the value is empty; to remove the secret, set state to absent")
    try:
        client, path = Client(module.params), path_of("secrets", name)
        kind = (present if module.params["state"] == "present" else absent)(client, module, path)
        results = check_monitors(client, module, path) if kind == "update" and module.params["wait"] and not module.check_mode else []
        module.exit_redacted(changed=kind != "unchanged", kind=kind, name=name, first_results=results,
                             diff=diff_of([{"kind": kind, "type": "secret", "name": name}]))
    except ApiError as e:
        module.fail_json(msg=f"secret '{name}': {e}")


if __name__ == "__main__":
    main()
