# SPDX-License-Identifier: MIT
"""The rule by which the cluster's tests tell a broken promise from what kill -9 may lose (probe_run.py)."""
from kit.probe_run import Run
from lab import Lab, equal
from needs import needs

KILLED_AT = 100.0


def lost(stored: dict[int, float], spooled: tuple[int, ...] = (), kills: tuple[float, ...] = (KILLED_AT,)) -> list[int]:
    run = Run()
    for number, ended_at in stored.items():
        run.add_stored(number, ended_at)
    run.add_spooled(spooled)
    return run.lost(kills)


@needs()
def test_lost_results(lab: Lab) -> None:
    """A missing result counts as lost, unless its probe was killed within a second and before it wrote the spool again."""
    equal(lost({1: 98.0, 3: 99.5}, spooled=(2,)), [], "all are stored or in the spool")
    equal(lost({1: 98.0, 3: 99.5}), [], "a gap in the last second before the kill")
    equal(lost({1: 98.0, 3: 99.5}, kills=()), [2], "the same gap without a kill")
    equal(lost({1: 98.0, 3: 98.9, 5: 99.5}), [2], "an older gap")
    equal(lost({1: 98.0, 3: 99.5}, spooled=(4,)), [2], "a gap before a result that has reached the spool")
    equal(lost({1: 98.0, 3: 99.5, 4: 105.0}), [2], "a gap in a run that the kill did not end")
    equal(lost({2: 50.0}), [1], "the first result")
