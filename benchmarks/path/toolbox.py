# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare runs in the toolbox with those of root on this machine."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from path.figures import Figure, Yardstick
from path.walk import CHECKOUT, STATUS, Walk, clone

TOOLBOX_RATIO = 1.25


@contextmanager
def clone_with_a_toolbox() -> Iterator[Walk]:
    """Yield the clone of a user without root, on a Docker engine of its own and with this machine's caches."""
    # The other measurements need only Python's own library.
    sys.path[:0] = [str(CHECKOUT / "collections"), str(CHECKOUT / "tests")]
    from support.engine import Machine

    laptop = Machine(Path("/var/tmp/slipway-toolbox-benchmark"))
    try:
        folder = laptop.create_with_a_toolbox("platform")
        yield Walk(folder, dict(os.environ), lambda argv: laptop.as_user(argv, folder))
    finally:
        laptop.remove()


def warm_runs(walk: Walk) -> dict[str, float]:
    """Return the seconds of each run. The first one only fills the caches and the registry."""
    walk.run("make", "local")
    walk.run("make", "local-down")
    runs = {"new cluster with warm caches": walk.run("make", "local")}
    runs["make local with nothing to change"] = walk.run("make", "local")
    runs["./slipway local status"] = walk.run(*STATUS)
    with walk.changed_page():
        runs["changed page, until all pods serve it"] = walk.run("make", "local")
    return {name: made.seconds for name, made in runs.items()}


def in_the_toolbox(yardstick: Yardstick) -> Iterator[Figure]:
    yardstick.take()
    with clone(cold=False) as walk:
        native = warm_runs(walk)
    yardstick.take()
    with clone_with_a_toolbox() as walk:
        inside = warm_runs(walk)
    yardstick.take()
    for name, seconds in inside.items():
        yield Figure(f"{name}; native: {native[name]:.1f} s", seconds / native[name], TOOLBOX_RATIO, "times", seconds)
