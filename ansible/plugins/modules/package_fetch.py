#!/usr/bin/python
# SPDX-License-Identifier: MIT
from __future__ import absolute_import, division, print_function

__metaclass__ = type

DOCUMENTATION = r"""
module: package_fetch
short_description: Downloads quorate's packages from a signed package repository to the controller
version_added: 0.2.0
description:
  - Leaves the newest version of each package in a folder, and removes older ones from there.
  - It uses the controller's apt with lists of its own. Nothing is installed, and root is not needed.
author:
  - the quorate authors
options:
  repository:
    description:
      - URL of the repository, which has the suite C(stable) with the component C(main).
    type: str
    required: true
  key:
    description:
      - File with the public key that signs the repository.
    type: path
    required: true
  names:
    description:
      - Names of the packages.
    type: list
    elements: str
    required: true
  architecture:
    description:
      - The architecture, as C(dpkg --print-architecture) says it.
    type: str
    required: true
  folder:
    description:
      - Folder for the packages.
    type: path
    required: true
attributes: {}
"""

EXAMPLES = r"""
- name: Fetch the probe's package
  quorate.quorate.package_fetch:
    repository: https://packages.example.net/quorate
    key: quorate.asc
    names: [quorate-probe]
    architecture: arm64
    folder: ~/packages
  delegate_to: localhost
"""

RETURN = r"""
files:
  description: Paths of the packages.
  returned: success
  type: list
  elements: str
"""

import fcntl
import getpass
import glob
import os
import tempfile

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorate.quorate.plugins.module_utils.deb import DebError, apt_get, last_words


def prepare(root: str, repository: str, key: str, architecture: str) -> list[str]:
    """The options of an apt that knows this repository only, and keeps its lists in ROOT."""
    for folder in ("lists/partial", "archives/partial"):
        os.makedirs(os.path.join(root, folder), exist_ok=True)
    with open(os.path.join(root, "sources.list"), "w", encoding="utf-8") as file:
        file.write(f"deb [arch={architecture} signed-by={os.path.abspath(key)}] {repository} stable main\n")
    with open(os.path.join(root, "status"), "w", encoding="utf-8"):
        pass  # nothing is installed
    return [f"Dir::State={root}", f"Dir::State::lists={root}/lists", f"Dir::State::status={root}/status", f"Dir::Cache={root}",
            f"Dir::Etc::sourcelist={root}/sources.list", "Dir::Etc::sourceparts=-", "Dir::Etc::preferencesparts=-", "Dir::Etc::preferences=/dev/null",
            f"APT::Architecture={architecture}", f"APT::Architectures::={architecture}", f"APT::Sandbox::User={getpass.getuser()}", "Debug::NoLocking=1"]


def fetch(module: AnsibleModule) -> list[str]:
    """Leaves the newest packages in the folder: their paths."""
    p = module.params
    if not module.get_bin_path("apt-get"):
        raise DebError("quorate_packages_repository needs apt on the controller; instead, download the packages into a folder, and name it in quorate_packages")
    if not os.access(p["key"], os.R_OK):
        raise DebError(f"{p['key']} cannot be read: quorate_packages_key names the file quorate.asc of the repository")
    options = prepare(os.path.join(p["folder"], "apt-" + p["architecture"]), p["repository"], p["key"], p["architecture"])
    status, said = apt_get(module, options + ["APT::Update::Error-Mode=any"], ["update"])
    if status:
        raise DebError(f"the controller cannot use the repository {p['repository']}: {last_words(said)}")
    with tempfile.TemporaryDirectory(dir=p["folder"]) as new:
        os.chdir(new)  # apt downloads to the current folder
        status, said = apt_get(module, options, ["download", *p["names"]])
        os.chdir(p["folder"])
        if status:
            raise DebError(f"{p['repository']} has no {', '.join(p['names'])} for {p['architecture']}: {last_words(said)}")
        files = sorted(os.path.join(p["folder"], name) for name in os.listdir(new))
        for path in files:  # at no moment is a package missing that another host of the play may look for
            os.replace(os.path.join(new, os.path.basename(path)), path)
    for name in p["names"]:
        for path in set(glob.glob(os.path.join(p["folder"], f"{name}_*_{p['architecture']}.deb"))) - set(files):
            os.unlink(path)
    return files


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "repository": {"type": "str", "required": True},
        "key": {"type": "path", "required": True, "no_log": False},
        "names": {"type": "list", "elements": "str", "required": True},
        "architecture": {"type": "str", "required": True},
        "folder": {"type": "path", "required": True},
    })
    try:
        os.makedirs(module.params["folder"], exist_ok=True)
        with open(os.path.join(module.params["folder"], "lock"), "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # the hosts of a play share the folder
            module.exit_json(changed=False, files=fetch(module))
    except DebError as e:
        module.fail_json(msg=str(e))
    except OSError as e:
        module.fail_json(msg=f"{e.filename}: {e.strerror}")


if __name__ == "__main__":
    main()
