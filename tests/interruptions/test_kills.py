# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs of site.yml that are killed at some of 20 points, which are spread evenly over the time that an undisturbed run takes.

Each run continues what the killed one before it has left. In the end, the environment must be that of an undisturbed run. The points are random within
their share of the time, by the seed of the run.
"""

from __future__ import annotations

import os
import random
import re
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from interruptions.objects import differences, objects
from interruptions.world import NAME, STATE, World, run
from support.rows import few
from support.tree import CHECKOUT

KILLS, PLAYED = 20, 6
SHOWN = {"ANSIBLE_DISPLAY_SKIPPED_HOSTS": "true"}  # otherwise, the name of a task appears only when the task ends
TASK = re.compile(r"^(\S+ \S+) .*?TASK \[(.+)\] \*+$", re.MULTILINE)


@dataclass(frozen=True)
class Task:
    """A task, and the seconds from the start of the run to its own."""

    begins: float
    name: str


@dataclass
class Kill:
    """Says when a run is to be killed: ``offset`` seconds after the start of a task, or as soon as a later task starts."""

    log: Path
    place: int
    offset: float
    places: dict[str, int]
    reached: float = field(default=float("inf"))

    def __call__(self) -> bool:
        found = tasks(self.log.read_text()) if self.log.exists() else []
        last = max((self.places.get(task.name, -1) for task in found), default=-1)
        if last == self.place:
            self.reached = min(self.reached, datetime.now().timestamp())
        return last > self.place or datetime.now().timestamp() >= self.reached + self.offset


def tasks(log: str) -> list[Task]:
    """Return the tasks in a log of Ansible in their order."""
    found = [(datetime.strptime(at, "%Y-%m-%d %H:%M:%S,%f"), name) for at, name in TASK.findall(log)]
    return [Task((at - found[0][0]).total_seconds(), name) for at, name in found]


def plan(undisturbed: Sequence[Task], log: Path) -> list[Kill]:
    """Spread the kills over the time of an undisturbed run. Only tasks whose names are unique serve as marks."""
    names = [task.name for task in undisturbed]
    marks = [task for task in undisturbed if names.count(task.name) == 1]
    places = {task.name: place for place, task in enumerate(marks)}
    share, dice = marks[-1].begins / KILLS, random.Random(os.environ["TEST_ORDER"])
    kills = []
    for number in sorted(few(range(KILLS), PLAYED)):
        moment = max((number + dice.random()) * share, marks[0].begins)
        place = max(place for place, task in enumerate(marks) if task.begins <= moment)
        kills.append(Kill(log, place, moment - marks[place].begins, places))
    return kills


def leftovers(world: World) -> set[str]:
    """Return the containers, also those of unfinished image builds, and the temporary files of the environment."""
    containers = world.podman("ps", "--all", "--external", "--format={{.Names}}").split()
    files = [str(path.relative_to(STATE)) for path in STATE.rglob(".*-????????") if "volumes" not in path.parts and "registry" not in path.parts]
    return {name for name in containers if name.startswith(NAME) or "working-container" in name} | set(files)


def remove() -> None:
    subprocess.run([CHECKOUT / "tests/remove", "interruptions"], check=True, timeout=900)


def install(log: Path) -> list[Task]:
    """Replace the environment with a new one, built from nothing but the caches, in a run that nobody disturbs."""
    remove()
    done = run(environ={"ANSIBLE_LOG_PATH": str(log), **SHOWN})
    assert done.returncode == 0, done.stdout
    return tasks(log.read_text())


def test_killed_runs_lose_nothing_and_leave_nothing(tmp_path: Path) -> None:
    log = tmp_path / "log"
    undisturbed = install(log)
    expected, clean = objects(World()), leftovers(World())
    remove()

    for kill in plan(undisturbed, log):
        log.unlink(missing_ok=True)
        done = run(meanwhile=kill, environ={"ANSIBLE_LOG_PATH": str(log), **SHOWN})
        print(f"{kill.offset:.1f} s after {list(kill.places)[kill.place]!r}: status {done.returncode}", flush=True)
        assert done.returncode == -9, f"the run ended before it was killed:\n{done.stdout}"

    done = run()
    assert done.returncode == 0, done.stdout
    again = run()
    assert re.search(r"changed=0 .* failed=0", again.stdout), again.stdout
    assert not list(differences(expected, objects(World()))), "objects of an undisturbed run, and of this one"
    assert leftovers(World()) == clean
