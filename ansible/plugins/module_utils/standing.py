# SPDX-License-Identifier: MIT
"""Decides what a probe's standing means for a deployment."""
from __future__ import annotations

from typing import Any


def is_silent(probe: dict[str, Any], hold: bool) -> bool:
    """Whether PROBE should vote, and is known not to. During the HOLD after its start, a coordinator calls every probe lost that has not
    reconnected yet."""
    if probe["standing"] == "lost":
        return bool(probe.get("heard_at")) or not hold
    return probe["standing"] in ("never-seen", "excluded")
