# SPDX-License-Identifier: MIT
"""Waiting for an outcome that the product promises within a certain time."""
import time
from collections.abc import Callable

from lab import Lab, wait_for

SLACK_S = 60  # for a busy machine


def within(lab: Lab, seconds: float, condition: Callable[[], object], what: str, since: float | None = None) -> None:
    """CONDITION has to become true. That it does so within SECONDS, from now or from the monotonic instant SINCE, is a bound."""
    began = time.monotonic() if since is None else since
    wait_for(condition, what, seconds + SLACK_S)
    lab.bound(f"seconds of waiting for {what}", time.monotonic() - began, at_most=seconds)
