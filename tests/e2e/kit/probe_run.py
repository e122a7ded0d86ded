# SPDX-License-Identifier: MIT
"""The results of one run of a probe, and which of them were lost against a promise.

A probe numbers its results from 1, and forgets one only when a coordinator has acknowledged it. So a number that is neither stored nor in
the spool is a broken promise, with one exception: kill -9 loses the results of the last second that are not stored yet (docs/protocol.md).
At the short intervals of these tests, that also holds for results that repeat "up".
Such a loss leaves a gap when the store has refused one result and has taken a later one.
"""
from collections.abc import Iterable, Sequence

KILL_LOSES_S = 1.0


class Run:
    def __init__(self) -> None:
        self.ended_at: dict[int, float] = {}  # of each stored result, by the wall clock
        self.spooled: set[int] = set()

    def add_stored(self, number: int, ended_at: float) -> None:
        self.ended_at[number] = ended_at

    def add_spooled(self, numbers: Iterable[int]) -> None:
        self.spooled.update(numbers)

    @property
    def numbers(self) -> set[int]:
        return self.spooled | set(self.ended_at)

    def lost(self, kills: Sequence[float]) -> list[int]:
        """The missing numbers that none of KILLS explains. KILLS are the times at which this probe was killed."""
        missing = set(range(1, max(self.numbers) + 1)) - self.numbers
        return sorted(n for n in missing if not any(self._is_lost_by_kill(n, at) for at in kills))

    def _is_lost_by_kill(self, number: int, killed_at: float) -> bool:
        """Whether all later results are from the last second before the kill, and none of them has reached the spool, which is written in order."""
        later = [at for n, at in self.ended_at.items() if n > number]
        return all(n < number for n in self.spooled) and all(abs(killed_at - at) < KILL_LOSES_S for at in later)
