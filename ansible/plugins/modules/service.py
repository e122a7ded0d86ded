#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: service
short_description: Configures and restarts a service of quorate, and rolls back if it does not start
version_added: 0.2.0
description:
  - Used by the roles. Validates the new configuration as the service's user, replaces the files, and restarts the service.
  - If the service does not start, the previous files are restored, and the task fails with the journal of the failed start.
  - On a host that does not permit user namespaces, it adds the drop-in C(no-user-namespace.conf).
author:
  - the quorate authors
options:
  name:
    description: The name of the unit and of its user.
    type: str
    required: true
  files:
    description: The files of the service. The first one is its configuration. A file without content is removed.
    type: list
    elements: dict
    required: true
    suboptions:
      path: {description: Where the file is., type: path, required: true}
      content: {description: Its content., type: str, default: ""}
      secret: {description: Its content if that must not appear in any output., type: str, default: ""}
      owner: {description: Its owner., type: str, default: root}
      group: {description: Its group., type: str, default: root}
      mode: {description: Its permissions in octal., type: str, default: "0644"}
  review:
    description:
      - What the filter C(quorate.quorate.review) found for each of the files that an operator may have written.
      - These files are recorded in C(/var/lib/NAME.ansible). One that differs from its record is copied there before it is replaced.
    type: list
    elements: dict
    default: []
    version_added: 0.4.0
    suboptions:
      path: {description: One of I(files)., type: path, required: true}
      keep: {description: Leave the file as it is., type: bool, default: false}
      changes: {description: "The changed keys, which are the diff of a YAML file.", type: list, elements: str, default: []}
      warning: {description: A warning for when the file is replaced., type: str}
  validate:
    description: A command that validates the configuration. The path of a copy is appended. It also runs in check mode.
    type: list
    elements: str
    required: true
  restart:
    description: Restart the service even if no file changes.
    type: bool
    default: false
  undoable:
    description: Keep the replaced files for M(quorate.quorate.service_undo).
    type: bool
    default: false
    version_added: 0.6.0
attributes: {}
notes:
  - Supports check mode and diff.
"""

EXAMPLES = r"""
- name: Configure the probe
  quorate.quorate.service:
    name: quorate-probe
    files:
      - {path: /etc/quorate/probe.yml, content: "min_interval: 30s\n"}
    validate: [quorate-probe, --wait, --check-config, -c]
"""

RETURN = r"""
paths:
  description: The files that changed, or would change.
  returned: success
  type: list
  elements: str
copies:
  description: The copies of replaced files that had an operator's changes.
  returned: success
  type: list
  elements: str
restarted:
  description: Whether the service was started or restarted, or would be.
  returned: success
  type: bool
"""

import grp
import os
import pwd
import re
import subprocess
import tempfile
from typing import Any

from ansible_collections.quorate.quorate.plugins.module_utils.record import Record
from ansible_collections.quorate.quorate.plugins.module_utils.systemd import File, Service, ServiceError, read, write
from ansible_collections.quorate.quorate.plugins.module_utils.unlogged import UnloggedModule


def file_of(option: dict[str, str]) -> File | None:
    text = option["secret"] or option["content"]
    if not text:
        return None
    return File(text.encode(), int(option["mode"], 8), pwd.getpwnam(option["owner"]).pw_uid, grp.getgrnam(option["group"]).gr_gid)


def credentials(service: Service, unit_text: str) -> dict[str, File]:
    """The files that the service finds by name in $CREDENTIALS_DIRECTORY. Those that are not written yet are offered there, too."""
    found = {name: read(path) for name, path in re.findall(r"(?m)^\s*LoadCredential\s*=\s*([^:/\s]+):(/.*?)\s*$", unit_text) if not os.path.isdir(path)}
    found.update({os.path.basename(path): file for path, file in service.wanted.items() if file})
    return {name: file for name, file in found.items() if file}


def validate(service: Service, command: list[str], path: str) -> None:
    """Runs COMMAND on a copy of the new configuration PATH, with the user, groups and credentials of the unit."""
    user, unit_text = pwd.getpwnam(service.unit), service.run("systemctl", "cat", service.unit)
    more = [int(g) if g.isdigit() else grp.getgrnam(g).gr_gid for g in service.property("SupplementaryGroups").split()]
    groups = os.getgrouplist(user.pw_name, user.pw_gid) + more

    def become_user() -> None:
        os.setgroups(groups)
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)

    # Only systemd can provide the other kinds of credentials. Root can at least read the originals.
    as_user = not re.search(r"(?m)^\s*(SetCredential|ImportCredential|LoadCredentialEncrypted)", unit_text)
    with tempfile.TemporaryDirectory(prefix="quorate-validate-", dir="/run") as folder:
        os.chmod(folder, 0o711)
        for name, file in credentials(service, unit_text).items():
            write(os.path.join(folder, name), File(file.content, 0o400, user.pw_uid, user.pw_gid))
        copy = os.path.join(folder, os.path.basename(path))
        done = subprocess.run([*command, copy], preexec_fn=become_user if as_user else None, cwd="/", check=False,
                              env={"PATH": os.environ["PATH"], "CREDENTIALS_DIRECTORY": folder},
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        raise ServiceError(f"{service.unit} rejects its new configuration, so nothing was changed:",
                           *done.stdout.decode(errors="replace").replace(copy, path).splitlines())


def diff_of(service: Service, option: dict[str, str], review: dict[str, Any] | None) -> dict[str, str]:
    path = option["path"]
    before = service.previous[path]
    if review and path.endswith(".yml"):
        return {"prepared": "\n".join([f"{path} changes; values are not shown", *review["changes"], ""])}
    if option["secret"] or (before and not before.mode & 0o004):
        return {"prepared": f"{path} changes; its content is not shown\n"}
    return {"before_header": path, "after_header": path, "before": before.content.decode(errors="replace") if before else "", "after": option["content"]}


def configure(module: Any) -> dict[str, Any]:
    name, files = module.params["name"], module.params["files"]
    kept = [r["path"] for r in module.params["review"] if r["keep"]]
    reviews = {r["path"]: r for r in module.params["review"] if not r["keep"]}
    service, record = Service(module, name, {f["path"]: file_of(f) for f in files if f["path"] not in kept}), Record(name)
    replaced = [path for path in reviews if path in service.previous]
    restart = bool(service.previous) or module.params["restart"] or service.property("ActiveState") != "active"
    enable = service.property("UnitFileState") != "enabled"
    result: dict[str, Any] = dict(changed=restart or enable, restarted=restart, paths=sorted(service.previous), copies=[],
                                  diff=[diff_of(service, f, reviews.get(f["path"])) for f in files if f["path"] in service.previous])
    if restart:
        validate(service, module.params["validate"], files[0]["path"])
    for path in replaced:
        if reviews[path]["warning"]:
            module.warn(reviews[path]["warning"])
    if module.check_mode:
        return result
    result["copies"] = list(filter(None, (record.keep_copy(path, service.previous[path]) for path in replaced)))
    if module.params["undoable"] and service.previous:
        record.save_undo(service.previous)
    if restart:
        service.commit()
    for path in reversed(list(reviews)):  # the configuration's entry comes last, because it marks the record as complete
        record.update(path, service.wanted[path])
    if enable:
        service.run("systemctl", "enable", name)
    return result


def main() -> None:
    file = dict(
        path=dict(type="path", required=True),
        content=dict(type="str", default=""),
        secret=dict(type="str", default="", no_log=True),
        owner=dict(type="str", default="root"),
        group=dict(type="str", default="root"),
        mode=dict(type="str", default="0644"),
    )
    review = dict(
        path=dict(type="path", required=True),
        keep=dict(type="bool", default=False),
        changes=dict(type="list", elements="str", default=[]),
        warning=dict(type="str"),
    )
    spec = dict(
        name=dict(type="str", required=True),
        files=dict(type="list", elements="dict", required=True, options=file),
        review=dict(type="list", elements="dict", default=[], options=review),
        validate=dict(type="list", elements="str", required=True),
        restart=dict(type="bool", default=False),
        undoable=dict(type="bool", default=False),
    )
    module = UnloggedModule(argument_spec=spec, supports_check_mode=True)
    try:
        module.exit_json(**configure(module))
    except ServiceError as e:
        module.fail_json(msg="\n".join(e.args))
    except (OSError, KeyError) as e:
        module.fail_json(msg=f"{module.params['name']}: {e}")


if __name__ == "__main__":
    main()
