# SPDX-License-Identifier: MIT
"""Replaces the files of a systemd service and restarts it, as one transaction."""
from __future__ import annotations

import os
import stat
import tempfile
import time
from typing import Any, NamedTuple

JOURNAL_LINES = 12
NO_USER_NAMESPACE = b"# Added by Ansible: this host does not permit user namespaces.\n[Service]\nPrivateUsers=no\n"


class ServiceError(Exception):
    """Its arguments are the lines of the message."""


class File(NamedTuple):
    content: bytes
    mode: int = 0o644
    uid: int = 0
    gid: int = 0


def read(path: str) -> File | None:
    """None if it does not exist. A link is followed only if root made it: the service's user owns some of the directories."""
    try:
        fd = os.open(path, os.O_RDONLY | os.O_NONBLOCK | (os.O_NOFOLLOW if os.lstat(path).st_uid else 0))
    except FileNotFoundError:
        return None
    with open(fd, "rb") as f:
        found = os.fstat(fd)
        return File(f.read(), stat.S_IMODE(found.st_mode), found.st_uid, found.st_gid)


def write(path: str, file: File | None) -> None:
    """Replaces PATH atomically; None removes it."""
    if file is None:
        if os.path.lexists(path):
            os.unlink(path)
        return
    folder = os.path.dirname(path)
    if not os.path.isdir(folder):
        os.makedirs(folder)
        os.chmod(folder, 0o755)
    with tempfile.NamedTemporaryFile(dir=folder, prefix=".quorate-", delete=False) as f:
        try:
            os.fchown(f.fileno(), file.uid, file.gid)
            os.fchmod(f.fileno(), file.mode)
            f.write(file.content)
            f.flush()
            os.fsync(f.fileno())
            os.rename(f.name, path)
        except OSError:
            os.unlink(f.name)
            raise


class Service:
    """UNIT, and the files that it should have: path -> File, or None for one that should not exist."""

    def __init__(self, module: Any, unit: str, wanted: dict[str, File | None]) -> None:
        self.module, self.unit, self.wanted = module, unit, wanted
        self.previous = {path: found for path in wanted for found in [read(path)] if found != wanted[path]}

    def run(self, *argv: str) -> str:
        rc, out, err = self.module.run_command(list(argv))
        if rc:
            raise ServiceError(f"{' '.join(argv)}: {(err or out).strip()}")
        return str(out)

    def succeeds(self, *argv: str) -> bool:
        return bool(self.module.run_command(list(argv))[0] == 0)

    def property(self, name: str) -> str:
        return self.run("systemctl", "show", "-p", name, self.unit).strip().partition("=")[2]

    def install(self, files: dict[str, File | None]) -> None:
        for path, file in files.items():
            write(path, file)
            if file:
                self.module.set_default_selinux_context(path, False)
        self.run("systemctl", "daemon-reload")

    def restart(self) -> list[str]:
        """The journal of the start if it failed, otherwise nothing."""
        self.succeeds("systemctl", "stop", self.unit)
        since = f"@{time.time():.6f}"
        rc, _, error = self.module.run_command(["systemctl", "start", self.unit])
        if rc == 0:
            return []
        self.succeeds("journalctl", "--sync")
        journal = self.module.run_command(["journalctl", "-q", "--no-pager", "-o", "cat", "-u", self.unit, "--since", since])[1]
        lines = list(dict.fromkeys(journal.splitlines()))  # systemd repeats the start
        return lines[-JOURNAL_LINES:] or [error.strip()]

    def restart_anywhere(self) -> list[str]:
        """As restart(), but adapts the unit to a container in which PrivateUsers= fails."""
        journal = self.restart()
        path = f"/etc/systemd/system/{self.unit}.service.d/no-user-namespace.conf"
        if not any("status=217/USER" in line for line in journal) or os.path.exists(path):
            return journal
        self.previous[path] = None
        self.install({path: File(NO_USER_NAMESPACE)})
        self.module.warn(f"{self.unit} cannot create a user namespace on this host: {path} turns PrivateUsers off")
        return self.restart()

    def commit(self, *preparations: tuple[str, ...]) -> None:
        """Writes the files, runs the commands PREPARATIONS, and restarts. After a failure the previous files are back."""
        try:
            self.install({path: self.wanted[path] for path in self.previous})
            for argv in preparations:
                self.run(*argv)
            reason = self.restart_anywhere()
        except (OSError, ServiceError) as e:
            reason = [str(e)]
        if not reason:
            return
        if not self.previous:
            raise ServiceError(f"{self.unit} does not start:", *reason)
        self.install(self.previous)
        outcome = "it does not start with them either" if self.restart() else "it runs again"
        raise ServiceError(f"{self.unit} does not start with its new files. The previous ones were restored, and {outcome}. The reason:", *reason)
