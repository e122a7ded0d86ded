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
"""

import re

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of
from ansible_collections.quorate.quorate.plugins.module_utils.plan import diff_of
from ansible_collections.quorate.quorate.plugins.module_utils.unlogged import UnloggedModule


def present(client: Client, module: AnsibleModule, path: str) -> str:
    body = {"value": re.sub(r"\r?\n\Z", "", module.params["value"])}
    try:
        kind: str = client.call("PUT", path + "?dry_run=true", body)["kind"]
    except ApiError as e:
        if "dry_run" not in str(e):
            raise
        raise ApiError("this coordinator cannot compare secrets; upgrade it") from None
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
    ))
    name = module.params["name"]
    if module.params["state"] == "present" and not module.params["value"]:
        module.fail_json(msg=f"secret '{name}': the value is empty; to remove the secret, set state to absent")
    try:
        kind = (present if module.params["state"] == "present" else absent)(Client(module.params), module, path_of("secrets", name))
        module.exit_redacted(changed=kind != "unchanged", kind=kind, name=name, diff=diff_of([{"kind": kind, "type": "secret", "name": name}]))
    except ApiError as e:
        module.fail_json(msg=f"secret '{name}': {e}")


if __name__ == "__main__":
    main()
