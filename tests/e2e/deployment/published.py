# SPDX-License-Identifier: MIT
"""What is offered to a reader of the manual: a release of quorate, and Debian's packages that it needs."""
import os
import shutil
import subprocess

from kit.hosts import HOSTS
from lab import ROOT, Lab, check, write
from peers import run


def release(lab: Lab, earlier: str = "none") -> str:
    """The folder of a release of the packages in build/deb, with the EARLIER ones in its repository, signed by a key of this test."""
    folder, keys = lab.file("release"), lab.file("gnupg")
    os.makedirs(keys, 0o700)
    script = ("gpg --batch --quiet --passphrase '' --quick-gen-key 'A test <test@example.net>' ed25519 sign never\n"
              'sh packaging/release/release.sh "$(dpkg-deb -f build/deb/quorate_*_"$(dpkg --print-architecture)".deb Version)" "$1"\n'
              "gpgconf --kill all")
    done = subprocess.run(["sh", "-ec", script, "sh", write(lab.file("notes"), "- a note\n")], cwd=ROOT, capture_output=True, text=True,
                          env={**lab.env, "GNUPGHOME": keys, "RELEASE": folder, "EARLIER": earlier})
    check(done.returncode == 0, f"the release: {done.stdout}{done.stderr}")
    return folder


def debian_packages(lab: Lab) -> str:
    """A folder that apt reads as a repository. It has what tests/systems/ansible.sh has downloaded for bare hosts, which reach no other one."""
    folder = lab.file("debian")
    shutil.copytree(os.path.join(HOSTS, "cache", "bookworm-" + run("dpkg", "--print-architecture").strip(), "archives"), folder)
    write(os.path.join(folder, "Packages"), run("env", "-C", folder, "dpkg-scanpackages", "--multiversion", "."))
    return folder
