#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: api_key
short_description: Creates, replaces and removes an API key
version_added: 0.2.0
description:
  - Creates the key unless one with this name exists. The coordinator reveals a key only once, so the task must either save it with
    I(dest), or have C(no_log) and register the result. A key for single sign-on (I(user)) needs neither.
  - A key cannot be changed. If the existing key differs from an option, the task fails unless I(replace=true).
  - Options that are omitted are not compared, and a replacement inherits them.
author:
  - the quorate authors
options:
  name:
    description:
      - The name of the key.
    type: str
    required: true
  organizations:
    description:
      - The organizations that the key may access. By default, all that the creating key may access.
      - Names of keys are not unique. With this option, only a key of exactly these organizations counts as the existing one.
    type: list
    elements: str
  state:
    description:
      - C(absent) removes the key, and the file I(dest).
    type: str
    choices: [present, absent]
    default: present
  role:
    description:
      - What the key may do. The coordinator's default is C(viewer).
    type: str
    choices: [viewer, responder, editor, admin, operator]
  owner:
    description:
      - Who is responsible for the key.
    type: str
  purpose:
    description:
      - What the key is for.
    type: str
  user:
    description:
      - The user of single sign-on who gets the rights of this key.
    type: str
  networks:
    description:
      - Networks (CIDR) from which the key may be used.
    type: list
    elements: str
  expires_at:
    description:
      - When the key expires, for example C(2030-01-01T00:00:00Z).
    type: str
  dest:
    description:
      - A file on the host that the module runs on. A new key is written to it with mode 0600, and is not returned.
    type: path
  replace:
    description:
      - Replace a key that differs from the options, or whose file I(dest) is missing. The old key stops working at once.
    type: bool
    default: false
extends_documentation_fragment:
  - quorate.quorate.coordinator
attributes: {}
notes:
  - Supports check mode and diff. In check mode the coordinator does not validate the options of a new key.
"""

EXAMPLES = r"""
- name: Save a key for Prometheus
  quorate.quorate.api_key:
    name: prometheus
    role: viewer
    dest: /etc/quorate/prometheus.key
  become: true

- name: Create a key for a customer
  quorate.quorate.api_key:
    name: deploy
    role: editor
    organizations: [acme]
  become: true
  no_log: true
  register: acme_deploy
"""

RETURN = r"""
kind:
  description: What happened, or would happen. One of C(create), C(update) for a replacement, C(unchanged) and C(remove).
  returned: success
  type: str
id:
  description: The identifier of the key. None for a key that does not exist.
  returned: success
  type: str
key:
  description: The new key.
  returned: when a key was created without I(dest) by a task with C(no_log)
  type: str
"""

import os
import tempfile
from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.client import ApiError, Client, argument_spec, path_of
from ansible_collections.quorate.quorate.plugins.module_utils.plan import diff_of

FIELDS = ("role", "owner", "purpose", "user", "networks", "expires_at")


def organizations_of(key: dict[str, Any]) -> list[str]:
    return sorted({*(key.get("organizations") or []), key.get("organization")} - {None})


def describe(keys: list[dict[str, Any]]) -> str:
    return "; ".join(f"{key['id']} of {', '.join(organizations_of(key)) or 'all organizations'}" for key in keys)


def find(client: Client, module: AnsibleModule) -> dict[str, Any] | None:
    name, organizations = module.params["name"], module.params["organizations"]
    named: list[dict[str, Any]] = [key for key in client.items("/keys") if key["name"] == name]
    found = [key for key in named if organizations is None or organizations_of(key) == sorted(set(organizations))]
    if len(found) > 1:
        raise ApiError(f"{len(found)} keys have this name ({describe(found)}); select one with organizations, or remove the others")
    if named and not found:
        module.warn(f"API key '{name}': keys of this name for other organizations stay valid: {describe(named)}")
    return found[0] if found else None


def comparable(field: str, value: Any) -> Any:
    if field == "networks":
        return set(value or [])
    if field == "expires_at" and value:
        try:
            time = datetime.fromisoformat(value.replace("Z", "+00:00"))
        except ValueError:
            return value
        return time if time.tzinfo else time.replace(tzinfo=timezone.utc)
    return value


def changes_of(old: dict[str, Any], params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{"path": field, "from": old.get(field), "to": params[field]} for field in FIELDS
            if params[field] is not None and comparable(field, params[field]) != comparable(field, old.get(field))]


def wanted_key(old: dict[str, Any], params: dict[str, Any]) -> dict[str, Any]:
    """Omitted options are those of OLD, so that a replacement never gains rights by omission."""
    key = {field: old.get(field) if params[field] is None else params[field] for field in FIELDS}
    key.update(name=params["name"], organizations=params["organizations"] or organizations_of(old))
    return {field: value for field, value in key.items() if value}


def save(text: str, dest: str) -> None:
    descriptor, temporary = tempfile.mkstemp(dir=os.path.dirname(dest) or ".", prefix=".quorate-key-")
    try:
        with os.fdopen(descriptor, "w", encoding="ascii") as file:
            file.write(text + "\n")
            file.flush()
            os.fsync(descriptor)
        os.replace(temporary, dest)
    except OSError:
        os.unlink(temporary)
        raise


def create(client: Client, module: AnsibleModule, wanted: dict[str, Any], old: dict[str, Any] | None) -> dict[str, Any]:
    """The old key is removed last, so that a failure leaves it valid. Only a user's key goes first: a user cannot have two."""
    dest = module.params["dest"]
    if old and old.get("user") and old["user"] == wanted.get("user"):
        client.call("DELETE", path_of("keys", old["id"]))
        old = None
    new = client.call("POST", "/keys", wanted)
    for warning in new.get("warnings") or []:
        module.warn(f"API key '{new['name']}': {warning['message']}")
    if dest:
        try:
            save(new["secret"], dest)
        except OSError:
            client.call("DELETE", path_of("keys", new["id"]))  # nobody has it, and the next run would take it for done
            raise
    if old:
        try:
            client.call("DELETE", path_of("keys", old["id"]))
        except ApiError as e:
            if dest:
                raise ApiError(f"the new key is in {dest}, but the old one ({old['id']}) is still valid: {e}") from None
            client.call("DELETE", path_of("keys", new["id"]))
            raise
    return {"id": new["id"], **({"key": new["secret"]} if module.no_log and not dest else {})}


def present(client: Client, module: AnsibleModule, old: dict[str, Any] | None) -> dict[str, Any]:
    params, dest = module.params, module.params["dest"]
    changes = changes_of(old, params) if old else []
    lost = dest and not os.path.exists(dest)
    if changes and not params["replace"]:
        differences = ", ".join(f"{c['path']} is {c['from']!r} instead of {c['to']!r}" for c in changes)
        raise ApiError(f"{differences}, and a key cannot be changed; set replace to true to get a new key in its place")
    if old and not changes and not (lost and params["replace"]):
        if lost:
            module.warn(f"API key '{params['name']}' exists, but {dest} does not; set replace to true to get a new key")
        return {"kind": "unchanged", "id": old["id"]}
    wanted = wanted_key(old or {}, params)
    if not (dest or module.no_log or "user" in wanted):
        raise ApiError("the new key would appear in Ansible's output; save it with dest, or set no_log on the task")
    result = {"kind": "update" if old else "create", "id": old and old["id"], "changes": changes}
    return result if module.check_mode else {**result, **create(client, module, wanted, old)}


def absent(client: Client, module: AnsibleModule, old: dict[str, Any] | None) -> dict[str, Any]:
    dest = module.params["dest"]
    if not old:
        return {"kind": "unchanged", "id": None}
    if not module.check_mode:
        client.call("DELETE", path_of("keys", old["id"]))
        if dest and os.path.exists(dest):
            os.unlink(dest)
    return {"kind": "remove", "id": old["id"]}


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec=argument_spec(
        name={"type": "str", "required": True},
        organizations={"type": "list", "elements": "str"},
        state={"type": "str", "choices": ["present", "absent"], "default": "present"},
        role={"type": "str", "choices": ["viewer", "responder", "editor", "admin", "operator"]},
        owner={"type": "str"},
        purpose={"type": "str"},
        user={"type": "str"},
        networks={"type": "list", "elements": "str"},
        expires_at={"type": "str"},
        dest={"type": "path"},
        replace={"type": "bool", "default": False},
    ))
    name = module.params["name"]
    try:
        client = Client(module.params)
        result = (present if module.params["state"] == "present" else absent)(client, module, find(client, module))
        diff = diff_of([{"type": "API key", "name": name, "kind": result["kind"], "changes": result.pop("changes", [])}])
        module.exit_json(changed=result["kind"] != "unchanged", diff=diff, **result)
    except ApiError as e:
        module.fail_json(msg=f"API key '{name}': {e}")
    except OSError as e:
        module.fail_json(msg=f"API key '{name}': dest: {module.params['dest']}: {e.strerror}")


if __name__ == "__main__":
    main()
