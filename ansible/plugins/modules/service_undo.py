#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: service_undo
short_description: Restores the previous files of a service of quorate, and restarts it
version_added: 0.6.0
description:
  - Used by the roles. Reverts the last change that M(quorate.quorate.service) has made with I(undoable).
author:
  - the quorate authors
options:
  name:
    description: The name of the unit.
    type: str
    required: true
attributes: {}
"""

EXAMPLES = r"""
- name: Restore the probe's previous settings
  quorate.quorate.service_undo:
    name: quorate-probe
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.record import Record
from ansible_collections.quorate.quorate.plugins.module_utils.systemd import Service, ServiceError, write


def main() -> None:
    module = AnsibleModule(argument_spec=dict(name=dict(type="str", required=True)))
    record = Record(module.params["name"])
    try:
        service = Service(module, record.unit, record.load_undo())
        if service.previous:
            service.commit()
        write(record.undo, None)
        module.exit_json(changed=bool(service.previous))
    except ServiceError as e:
        module.fail_json(msg="\n".join(e.args))
    except OSError as e:
        module.fail_json(msg=f"{record.unit}: {e}")


if __name__ == "__main__":
    main()
