# SPDX-License-Identifier: MIT
"""Histories for the comparison of releases, in the text form of tests/whole/history.h, and what their targets do."""
import os
import random
import subprocess
from dataclasses import dataclass
from typing import Iterator

MONITORS = ("shop", "wiki", "switch")
ERRORS = ("503", "refusal", "timeout")


@dataclass(frozen=True)
class Failure:
    """A time in which a target fails in one way. The time up to its next failure, next_s, belongs to it."""
    kind: str  # "total", "partial" or "other"
    from_s: int
    until_s: int
    next_s: int


class History:
    def __init__(self, name: str, text: str) -> None:
        self.name, self.text = name, text
        self.actions = [line.split() for line in text.splitlines() if line.strip() and not line.startswith("#")]
        self.given = {"probes": 3, "interval": 60, "wake-after": 120, "monitors": 1}
        self.given.update((a[2], int(a[3])) for a in self.actions if a[1] == "given")
        self.monitors = MONITORS[:self.given["monitors"]]
        self.end_s = int(self.actions[-1][0])
        self.is_partial = any(a[1] == "fails" for a in self.actions)

    def states(self, monitor: str) -> Iterator[tuple[int, str]]:
        seats = ["up"] * self.given["probes"]
        is_on_server = monitor != "switch" or ["0", "with", "one-server"] in self.actions
        for second, verb, *words in self.actions:
            if verb == "fails" and words[0] == monitor:
                seats = ["up"] * len(seats)
                yield int(second), "partial"
            elif (verb, monitor) == ("finds", "shop") or (verb == "server" and is_on_server) or (verb == "serves" and words[0] == monitor):
                n = 1 if words[0] == "one" else len(seats) // 2 + 1 if words[0] == "most" else len(seats)
                seats[:n] = [words[1]] * n
                yield int(second), "total" if set(seats) <= set(ERRORS) else "up" if set(seats) == {"up"} else "other"

    def failures(self, monitor: str) -> list[Failure]:
        """They cover the whole history: the first one is empty, and takes the pages for lost probes."""
        changes = [(0, "other"), (0, "up")]
        for second, state in dict(self.states(monitor)).items():
            if state != changes[-1][1]:
                changes.append((second, state))
        changes.append((self.end_s + 1, "end"))
        return [Failure(state, second, changes[i + 1][0], next(s for s, later in changes[i + 1:] if later != "up"))
                for i, (second, state) in enumerate(changes[:-1]) if state != "up"]


def draw_partial(rng: random.Random) -> list[str]:
    """A site fails a share of its requests. It is then repaired, or it or its neighbor fails altogether."""
    monitors, at_s = rng.choice((1, 2, 3)), rng.randrange(1000, 2400)
    lines = ["0 with guarantees", "0 with push", f"0 given probes {rng.choice((1, 3))}", f"0 given monitors {monitors}"]
    lines += ["0 with per-cause"] * (rng.random() < 0.6)
    percent = rng.choice((10, 25, 33, 50))
    lines += [f"100 fails {monitor} {percent}" for monitor in MONITORS[:rng.choice((1, 1, 2))]]
    lines.append(f"{at_s} " + rng.choice(("ack shop", "close shop", "comment shop", "pagerduty acknowledge", "pagerduty resolve")))
    at_s += rng.randrange(10, 400)
    victim, ending = rng.choice(MONITORS[:min(monitors, 2)]), rng.choice(("repair", "relapse", "total", "total"))
    lines.append(f"{at_s} fails {victim} {percent}" if ending == "total" else f"{at_s} server all up")
    if ending != "repair":
        at_s += rng.randrange(30, 200)
        lines.append(f"{at_s} serves {victim} {rng.choice(ERRORS)}")
        at_s += rng.randrange(300, 900)
        lines.append(f"{at_s} server all up")
    return lines + [f"{at_s + 600} end"]


def draw(program: str, seed: int) -> History:
    """Adds what no judge knows to a history of the guarantees. Every fourth history has a partial outage instead."""
    rng = random.Random(seed)
    if seed % 4 == 0:
        lines = draw_partial(rng)
    else:
        lines = subprocess.check_output([program, "draw", "waking"], env={**os.environ, "SEED": str(seed)}, text=True).splitlines()[1:]
    base = History("", "\n".join(lines))
    more = [f"0 given seed {1 + seed % 600}", "0 with push"]
    more += ["0 with steps"] * (rng.random() < 0.4)
    if rng.random() < 0.3:
        more.append(f"{rng.randrange(base.end_s)} window shop {rng.randrange(60, 600)}")
    if "switch" in base.monitors and rng.random() < 0.6:
        more.append("1 set parent on")
        for failure in [f for f in base.failures("shop") if f.kind == "total" and rng.random() < 0.5][:4]:
            more += [f"{failure.from_s} serves switch timeout", f"{rng.randrange(failure.from_s, failure.until_s)} serves switch up"]
    return History(str(seed), "".join(line.strip() + "\n" for line in sorted(more + lines, key=lambda line: int(line.split()[0]))))
