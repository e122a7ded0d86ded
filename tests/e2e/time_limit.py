# SPDX-License-Identifier: MIT
"""A time limit that ends programs which hang. As in unit/own_time.h, its clock goes slower while programs wait for a processor."""
import os
import subprocess
from typing import Any

STEP_S = 1.0
SLOWEST = 4  # a second of the limit takes at most so many real ones: tests have to end


def processor_share() -> float:
    """The part of a processor that a program gets on this machine now."""
    waiting_per_processor = os.getloadavg()[0] / (os.cpu_count() or 1)
    return 1 / min(max(waiting_per_processor, 1), SLOWEST)


def run_within(limit_s: float, argv: list[str], **options: Any) -> subprocess.CompletedProcess[str]:
    """Like subprocess.run() with a timeout. OPTIONS are those of Popen."""
    with subprocess.Popen(argv, text=True, **options) as process:
        left_s = limit_s
        try:
            while True:
                try:
                    out, errors = process.communicate(timeout=STEP_S)
                    return subprocess.CompletedProcess(argv, process.returncode, out, errors)
                except subprocess.TimeoutExpired as e:
                    left_s -= STEP_S * processor_share()
                    if left_s <= 0:
                        raise subprocess.TimeoutExpired(argv, limit_s, e.stdout, e.stderr) from None
        finally:
            process.kill()
