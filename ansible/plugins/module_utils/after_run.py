# SPDX-License-Identifier: MIT
"""For action plugins: work that has to follow a run of ansible-playbook, however that ends.

Ansible runs neither `always` nor a later play when all hosts of a batch are unreachable. `ignore_unreachable` would change that, but it would
also let a deploy go on without the tasks that a host has missed. So a process stays behind with the task's connection. Each has a file in the
run's temporary directory, which it keeps locked while it lives. Removing the file dismisses it."""
from __future__ import annotations

import atexit
import contextlib
import fcntl
import glob
import multiprocessing
import os
import sys
import time
from collections.abc import Callable

POLL_S = 0.1
WAIT_S = 60


class AfterRun:
    """Create it when the plugin is imported, which ansible-playbook does before it forks for the task."""

    def __init__(self, directory: str) -> None:
        self.directory, self.over = directory, os.path.join(directory, "quorate-run-is-over")
        if multiprocessing.parent_process() is None:  # the end of a task is not that of the run
            atexit.register(self._wait)

    def _files(self, name: str) -> list[str]:
        return glob.glob(os.path.join(glob.escape(self.directory), f"quorate-after-{name}-*"))

    def cancel(self, name: str) -> None:
        for path in self._files(name):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)

    def add(self, name: str, work: Callable[[], str]) -> None:
        """From a task. WORK replaces that of the same NAME, and returns a warning or ''."""
        self.cancel(name)
        playbook, path = os.getppid(), os.path.join(self.directory, f"quorate-after-{name}-{os.getpid()}")
        with open(path, "w") as outcome:
            fcntl.flock(outcome, fcntl.LOCK_EX)
            if os.fork() != 0:
                return
            try:
                detach()
                while os.path.exists(path) and not os.path.exists(self.over) and is_running(playbook):
                    time.sleep(POLL_S)
                if os.path.exists(path):
                    outcome.write(work())
                    outcome.flush()
            finally:
                os._exit(0)

    def _wait(self) -> None:
        """A CI job may end all processes with ansible-playbook, so that waits for the work."""
        paths, deadline = self._files("*"), time.monotonic() + WAIT_S
        if paths:
            open(self.over, "w").close()
        for path in paths:
            with open(path) as outcome:
                while is_locked(outcome.fileno()) and time.monotonic() < deadline:
                    time.sleep(POLL_S)
                if warning := outcome.read():
                    print(f"[WARNING]: {warning}", file=sys.stderr)


def detach() -> None:
    """Survives Ctrl-C, and keeps no pipe of the run's output open."""
    os.setsid()
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in 0, 1, 2:
        os.dup2(null, descriptor)


def is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except OSError:
        return False
    return True


def is_locked(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    return False
