# SPDX-License-Identifier: MIT
"""Puts a test and the programs that it starts on the virtual clock (shared.h)."""
import ctypes
import os
import socketserver
import time

LIBRARY = "build/virtual-clock.so"
running: list[ctypes.CDLL] = []


def tick() -> None:
    """Gives the next request a later millisecond than the last one, as real time would. Ids and lists are ordered by it."""
    for clock in running:
        clock.clock_skip_ns(ctypes.c_int64(1_000_000))


def start(root: str, folder: str) -> dict[str, str]:
    """Starts the clock, with its file in FOLDER. Returns the environment of the programs that are to use it."""
    path, library = os.path.join(folder, "clock"), os.path.join(root, LIBRARY)
    with open(path, "w"):
        os.chmod(path, 0o666)  # some programs run as other users
    clock = ctypes.CDLL(library)
    clock.clock_virtual_ns.restype = ctypes.c_int64
    clock.keeper_start(path.encode())
    running.append(clock)

    def wall_s() -> float:
        wall = (ctypes.c_int64 * 2)()
        clock.clock_gettime(time.CLOCK_REALTIME, wall)
        return float(wall[0] + wall[1] / 1e9)

    # Modules that have imported these by name, such as subprocess and threading, keep real timeouts.
    setattr(time, "monotonic", lambda: clock.clock_virtual_ns() / 1e9)
    setattr(time, "time", wall_s)
    setattr(time, "sleep", lambda seconds: clock.clock_sleep_ns(ctypes.c_int64(int(seconds * 1e9))))
    # The kernel's timers stay real, so no mock may wait for them: for a repeated SYN, or for a delayed acknowledgement.
    socketserver.TCPServer.request_queue_size = 1024
    setattr(socketserver.StreamRequestHandler, "disable_nagle_algorithm", True)
    return {"LD_PRELOAD": library, "QUORATE_TEST_CLOCK": path}
