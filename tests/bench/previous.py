# SPDX-License-Identifier: MIT
"""Compares this build with the programs of a previous release, which are in the directory PREVIOUS."""
import os
import sys

PROGRAMS = ("quorate", "quorate-coordinator", "quorate-probe")
CLEARLY = 1.25  # Processor times of equal programs differ by less than this factor.


def directory() -> str | None:
    """None: there is no comparison."""
    path = os.environ.get("PREVIOUS")
    if path and not all(os.access(os.path.join(path, name), os.X_OK) for name in PROGRAMS):
        sys.exit(f"bench: PREVIOUS={path} must be a directory with {', '.join(PROGRAMS)}")
    return os.path.abspath(path) if path else None


def compare(ours: dict[str, float], theirs: dict[str, float], noise: dict[str, float]) -> None:
    """Exits with an error if one of our costs is clearly higher. NOISE has the costs to compare, each with a difference that means nothing."""
    worse = [what for what in noise if ours[what] > theirs[what] * CLEARLY + noise[what]]
    print(f"  {'':76} {'this build':>10} {'previous':>10}")
    for what in noise:
        print(f"  {what:76} {ours[what]:10.4g} {theirs[what]:10.4g}{'  WORSE' if what in worse else ''}", flush=True)
    if worse:
        sys.exit(f"bench: clearly worse than {directory()}: {'; '.join(worse)}")
