# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the table, their goals, and the yardstick in which most goals are given."""

from __future__ import annotations

import json
import os
import statistics
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from path.walk import CHECKOUT, Failed, Made, Walk

Y, ON_THE_CLOCK = "Y", "Y on the clock"
HEAD = "| figure | measured | goal | processor | clock |\n| --- | --- | --- | --- | --- |"


@dataclass(frozen=True)
class Figure:
    """A row of the table. ``seconds``: the time on the clock.

    ``goal`` is in ``unit``; so is ``measured``, but for yardsticks it is in seconds.
    """

    name: str
    measured: float
    goal: float | None = None
    unit: str = Y
    seconds: float = 0.0

    def missed(self, sizes: dict[str, float]) -> bool:
        return self.goal is not None and self.measured / sizes.get(self.unit, 1) > self.goal

    def row(self, sizes: dict[str, float]) -> str:
        """``sizes``: the seconds of both yardsticks."""
        result = f"{self.measured / sizes.get(self.unit, 1):.2f} {self.unit}"
        goal = "" if self.goal is None else f"{self.goal:g} {'MISSED' if self.missed(sizes) else 'ok'}"
        processor = f"{self.measured:.1f} ps" if self.unit == Y else ""
        clock = f"{self.seconds:.1f} s" if self.seconds else ""
        return f"| {self.name:<58} | {result:<20} | {goal:<10} | {processor:>9} | {clock:>7} |"


def whole_run(made: Made, name: str, goal: float | None = None, unit: str = Y) -> Figure:
    return Figure(name, made.moments[-1].processor, goal, unit, made.seconds)


def first_answer(made: Made, name: str, goal: float | None = None, unit: str = Y) -> Figure:
    if not made.answered:
        raise Failed(f"{name}: the run ended without that answer")
    first = made.answered[0]
    return Figure(name, first.seconds if unit == ON_THE_CLOCK else first.processor, goal, unit, first.seconds)


@dataclass(frozen=True)
class Yardstick:
    """Runs of ansible-core with 100 empty tasks, without anything of Slipway.

    ``runs``: the processor time and the time on the clock of each.
    """

    runs: list[tuple[float, float]] = field(default_factory=list)

    def take(self) -> None:
        with tempfile.TemporaryDirectory(prefix="slipway-yardstick-") as folder:
            settings, playbook = Path(folder, "ansible.cfg"), Path(folder, "yardstick.yml")
            settings.write_text("[defaults]\ninternal_poll_interval = 0.01\n")
            play = {"hosts": "all", "gather_facts": False, "tasks": [{"set_fact": {"a": 1}}] * 100}
            playbook.write_text(json.dumps([play]))
            env = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
            walk = Walk(CHECKOUT, env | {"ANSIBLE_CONFIG": str(settings)})
            processor, made = walk.alone("ansible-playbook", "-i", "localhost,", "-c", "local", str(playbook))
        self.runs.append((processor, made.seconds))

    @property
    def sizes(self) -> dict[str, float]:
        processor, clock = zip(*self.runs, strict=True)
        return {Y: statistics.median(processor), ON_THE_CLOCK: statistics.median(clock)}

    def described(self) -> str:
        each = ", ".join(f"{processor:.2f}" for processor, _ in self.runs)
        sizes = self.sizes
        return f"Y is {sizes[Y]:.2f} ps, the median of {each}; on the clock, it is {sizes[ON_THE_CLOCK]:.2f} s"
