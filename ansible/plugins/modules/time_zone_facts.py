#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: time_zone_facts
short_description: Finds the time zone of a host
version_added: 0.12.0
description:
  - Sets the fact C(quorate_time_zone) to the IANA name of the zone in which the host's cron reads its schedules.
  - Ansible's own facts have only an abbreviation, such as JST.
author:
  - the quorate authors
options: {}
attributes: {}
notes:
  - Supports check mode.
"""

EXAMPLES = r"""
- name: Find the host's zone
  quorate.quorate.time_zone_facts:

- name: Expect the nightly backup in that zone
  quorate.quorate.monitor: {name: backup, type: heartbeat, target: 30 3 * * *, expect: {time_zone: "{{ ansible_facts.quorate_time_zone }}"}}
  delegate_to: coordinator.example.net
  become: true
"""

RETURN = r"""
ansible_facts:
  description: C(quorate_time_zone), for example C(Asia/Tokyo).
  returned: success
  type: dict
"""

import filecmp
import os
import re

from ansible.module_utils.basic import AnsibleModule

ZONES = "/usr/share/zoneinfo"
LOCAL_TIME = "/etc/localtime"


def name_of(path: str) -> str:
    return re.sub(r"^.*zoneinfo/(posix/|right/)?", "", path)


def copied_zone() -> str | None:
    """The zone of which LOCAL_TIME is a copy. /etc/timezone is not trusted, because it can be outdated."""
    paths = sorted(os.path.join(folder, name) for folder, _, names in os.walk(ZONES) for name in names if name[0].isupper())
    paths.sort(key=os.path.islink)  # former names are links
    return next((name_of(path) for path in paths if os.path.isfile(path) and filecmp.cmp(path, LOCAL_TIME, shallow=False)), None)


def find_zone() -> str | None:
    """In the order of the C library."""
    chosen = name_of(os.environ.get("TZ", "").lstrip(":"))
    if not os.path.isabs(chosen) and os.path.isfile(os.path.join(ZONES, chosen)):
        return chosen
    if not os.path.exists(LOCAL_TIME):
        return "UTC"
    if os.path.islink(LOCAL_TIME) and "zoneinfo/" in os.readlink(LOCAL_TIME):
        return name_of(os.readlink(LOCAL_TIME))
    return copied_zone()


def main() -> None:
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    zone = find_zone()
    if zone is None:
        module.fail_json(msg=f"{LOCAL_TIME} is none of the zones in {ZONES}; state expect.time_zone yourself")
    module.exit_json(changed=False, ansible_facts={"quorate_time_zone": zone})


if __name__ == "__main__":
    main()
