#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import annotations

DOCUMENTATION = r"""
module: static_probe
short_description: Installs or removes the static probe binary, with its unit, user and directories
version_added: 0.2.0
description:
  - Used by the role C(quorate.quorate.probe) on hosts for which there is no package, and where the inventory asks for the binary.
  - It replaces an installed package, and keeps the probe's state and configuration.
  - The files have the paths of the Debian package, so that the package can replace them later.
  - If the probe does not start after an upgrade, the previous files are restored.
author:
  - the quorate authors
options:
  state:
    description: C(absent) also removes the configuration.
    type: str
    choices: [present, absent]
    default: present
  version:
    description: The version of the binary.
    type: str
  sha256:
    description: The checksum of the binary.
    type: str
  src:
    description: A copy of the binary on the host. It is not read in check mode, or if the installed one has that checksum.
    type: path
  files:
    description: The text of each of C(service), C(sysusers), C(tmpfiles), C(sysctl) and C(example).
    type: dict
attributes: {}
notes:
  - Supports check mode and diff.
"""

EXAMPLES = r"""
- name: Remove the static probe
  quorate.quorate.static_probe:
    state: absent
"""

RETURN = r"""
diff:
  description: The version before and after, as M(quorate.quorate.package) returns it.
  returned: state is present
  type: dict
"""

import hashlib
import os
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.deb import apt_get, last_words
from ansible_collections.quorate.quorate.plugins.module_utils.systemd import File, Service, ServiceError, read, write

NAME = "quorate-probe"
BINARY = "/usr/bin/quorate-probe"
PATHS = {
    "service": "/usr/lib/systemd/system/quorate-probe.service",
    "sysusers": "/usr/lib/sysusers.d/quorate-probe.conf",
    "tmpfiles": "/usr/lib/tmpfiles.d/quorate-probe.conf",
    "sysctl": "/usr/lib/sysctl.d/50-quorate-probe.conf",
    "example": "/usr/share/quorate-probe/probe.yml",
}


def is_packaged(name: str = NAME) -> bool:
    return os.path.exists(f"/var/lib/dpkg/info/{name}.md5sums")


def purge_package(module: Any) -> None:
    """The package's postrm would delete the token. After a mere removal, it would still do so whenever somebody purges old packages."""
    module.run_command(["apt-mark", "manual", "ca-certificates"], check_rc=True)  # or autoremove would take the trusted certificates
    write(f"/var/lib/dpkg/info/{NAME}.postrm", None)
    rc, said = apt_get(module, ["DPkg::Lock::Timeout=120"], ["--allow-change-held-packages", "purge", NAME])
    if rc:
        raise ServiceError(f"cannot remove the package {NAME}: {last_words(said)}")


def matches(file: File | None, sha256: str) -> bool:
    return file is not None and hashlib.sha256(file.content).hexdigest() == sha256


def installed_version(module: Any) -> str:
    words = module.run_command([BINARY, "--version"], handle_exceptions=False)[1].split()
    return str(words[1]) if len(words) > 1 else "unknown"


def install(module: Any, files: dict[str, File | None]) -> None:
    # The probe tests once, at its start, whether it may ping. In a container the setting may be read-only.
    Service(module, NAME, files).commit(("systemd-sysusers", PATHS["sysusers"]), ("systemd-tmpfiles", "--create", PATHS["tmpfiles"]),
                                        ("sh", "-c", "/usr/lib/systemd/systemd-sysctl 50-quorate-probe.conf || true"))


def present(module: Any) -> dict[str, Any]:
    if is_packaged("quorate-browser"):
        raise ServiceError("quorate-browser needs the package: run 'apt purge quorate-browser' first, or set quorate_probe_install to package")
    version, sha256 = module.params["version"], module.params["sha256"]
    wanted: dict[str, File | None] = {path: File(module.params["files"][key].encode()) for key, path in PATHS.items()}
    binary = read(BINARY)
    if matches(binary, sha256) and not is_packaged() and not Service(module, NAME, wanted).previous:
        return dict(changed=False, diff=dict(before={NAME: version}, after={NAME: version}))
    try:
        before = installed_version(module) if binary else "none"
    except OSError:
        before = "unknown"
    diff = dict(before={NAME: before + " (other files)" * (before == version)}, after={NAME: version})
    if module.check_mode:
        return dict(changed=True, diff=diff)
    if not matches(binary, sha256):
        binary = read(module.params["src"])
    if binary is None or not matches(binary, sha256):
        raise ServiceError(f"{module.params['src']} does not have the checksum {sha256}")
    wanted[BINARY] = File(binary.content, 0o755)
    install(module, wanted)
    # The package goes only after the binary has started in its place, so that a failure leaves it whole. It takes the new files along.
    if is_packaged():
        purge_package(module)
        install(module, wanted)
    return dict(changed=True, diff=diff)


def absent(module: Any) -> dict[str, Any]:
    if is_packaged() or not os.path.exists(PATHS["service"]):
        return dict(changed=False)
    if not module.check_mode:
        module.run_command(["systemctl", "disable", "--now", NAME], check_rc=True)
        for path in (BINARY, "/etc/quorate/probe.yml", *PATHS.values()):
            write(path, None)
        for folder in ("/etc/quorate", os.path.dirname(PATHS["example"])):
            if os.path.isdir(folder) and not os.listdir(folder):
                os.rmdir(folder)
    return dict(changed=True)


def main() -> None:
    spec = dict(
        state=dict(type="str", choices=["present", "absent"], default="present"),
        version=dict(type="str"),
        sha256=dict(type="str"),
        src=dict(type="path"),
        files=dict(type="dict"),
    )
    module = AnsibleModule(argument_spec=spec, supports_check_mode=True, required_if=[("state", "present", ("version", "sha256", "src", "files"))])
    try:
        module.exit_json(**(present if module.params["state"] == "present" else absent)(module))
    except ServiceError as e:
        module.fail_json(msg="\n".join(e.args))
    except OSError as e:
        module.fail_json(msg=f"{NAME}: {e}")


if __name__ == "__main__":
    main()
