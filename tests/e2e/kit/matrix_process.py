# SPDX-License-Identifier: MIT
"""Runs a part of the matrix's network outside of the test's process. On a busy machine, a thread among dozens waits so long for
Python's global lock that it delays packets by seconds."""
import os
import signal
import threading
from collections.abc import Callable

from lab import Lab


def in_own_process(lab: Lab, start: Callable[[], None]) -> None:
    """Calls START in a copy of this process, which lives until the test ends. Later changes of the test's objects do not reach it."""
    parent_ended, parent_lives = os.pipe()
    pid = os.fork()
    if pid == 0:
        try:
            os.close(parent_lives)
            threading.Thread(target=start, daemon=True).start()
            os.read(parent_ended, 1)
        finally:
            os._exit(0)
    os.close(parent_ended)

    def stop() -> None:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
        os.close(parent_lives)
    lab.closers.append(stop)
