# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the daily commands in another commit and in the last one, and judge their ratios.

The goals are those against ac71bb02. All commands exist since then.
"""

from __future__ import annotations

import statistics
import subprocess
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass

from path import usage
from path.figures import Figure, Yardstick
from path.walk import APPROVALS, CHECKOUT, POD_AGE, SHIP, SITE, SOAK, STATUS, Failed, Walk, clone, tell


@dataclass(frozen=True)
class Measure:
    """``goal``: the highest ratio to the other commit. ``unit``: seconds on the clock, or processor seconds."""

    title: str
    goal: float
    unit: str = "s"


MEASURES = {
    "local": Measure("make local from empty caches", 0.75),
    "site": Measure("site.yml with nothing to do", 0.7),
    "status": Measure("status", 0.5),
    "deploy": Measure("deploy --service of one variable", 0.45),
    "ship": Measure("ship and approvals, outside the soak", 0.5),
    "idle": Measure("a minute of three idle environments", 0.6, "ps"),
    "test": Measure("make test", 0.7),
}
FLOOR, FLOOR_RATIO = "floor", 2.5
"""kubectl replaces the pods of both samples. The floor comes with ``deploy``, which may take so many times as long."""
_KUBECTL = (".slipway/local/bin/kubectl", "--kubeconfig=.slipway/local/kubeconfig", "--namespace=hello")
_SAMPLES = ("deployment/hello", "deployment/herald")
_REPEATS = 3

Results = Iterator[tuple[str, float]]


def compare(commit: str, chosen: Collection[str], warm: bool, yardstick: Yardstick) -> Iterator[Figure]:
    """Yield each ratio as soon as it is known. A failure ends only its clone; ``Failed`` follows the other results."""
    earlier, current = _resolved(commit), _resolved("HEAD")  # the branch may move during the run
    failures: list[str] = []

    def results(revision: str, names: Collection[str], cold: bool) -> Results:
        yardstick.take()
        try:
            with clone(cold, revision) as walk:
                for name, value in walk_through(walk, names, time.sleep):
                    tell(f"{revision}, {name}: {value:.1f} {MEASURES[name].unit if name in MEASURES else 's'}")
                    yield name, value
        except Failed as error:
            tell(f"{revision}: {error}")
            failures.append(f"{revision}: {str(error).splitlines()[0].rstrip(':')}")

    for names, cold in clones(chosen, warm):
        before = dict(results(earlier, names, cold))
        yield from ratios(earlier, before, results(current, names, cold))
    if failures:
        raise Failed("\n".join(["the comparison is incomplete; .slipway/bench.log has the output", *failures]))


def clones(chosen: Collection[str], warm: bool) -> list[tuple[set[str], bool]]:
    """Return the measures of each clone, and whether its caches are empty. The first run always needs empty ones."""
    with_empty_caches = set(chosen) & {"local"} if warm else set(chosen)
    groups = [(with_empty_caches, True), (set(chosen) - with_empty_caches, False)]
    return [(names, cold) for names, cold in groups if names]


def ratios(commit: str, before: dict[str, float], results: Results) -> Iterator[Figure]:
    """``before``: the results of ``commit``, which lack those after a failure."""
    current = {}
    for name, value in results:
        current[name] = value
        if name == FLOOR:
            deploy = current["deploy"]
            yield Figure(f"the same, to kubectl's {value:.1f} s", deploy / value, FLOOR_RATIO, "times", deploy)
        elif name in before:
            measure = MEASURES[name]
            title = f"{measure.title}; {commit}: {before[name]:.1f} {measure.unit}"
            yield Figure(title, value / before[name], measure.goal, "times", value if measure.unit == "s" else 0)


def walk_through(walk: Walk, chosen: Collection[str], sleep: Callable[[float], object]) -> Results:
    """Yield the chosen measures, and run only the commands that they need."""
    first_run = walk.run("make", "local")
    if "local" in chosen:
        yield "local", first_run.seconds
    yield from _in_one_environment(walk, chosen, sleep)
    if "ship" in chosen or "idle" in chosen:
        walk.run("make", "local-prod")
        shipping = [walk.run(*SHIP, ends=2), *(walk.run(*approval) for approval in APPROVALS), walk.run(*SHIP)]
        if "ship" in chosen:  # the second ship waits for the rest of the soak, so the commands span all of it
            yield "ship", sum(made.seconds for made in shipping) - SOAK
    if "idle" in chosen:
        sleep(POD_AGE)  # replaced pods are still ending
        yield "idle", usage.idle_minute()
    if "test" in chosen:
        walk.run("make", "local-down")
        yield "test", walk.run("make", "test", "ARGS=--no-skip").seconds  # a skipped suite would look like a gain


def _in_one_environment(walk: Walk, chosen: Collection[str], sleep: Callable[[float], object]) -> Results:
    if {"site", "status", "deploy"}.intersection(chosen):
        sleep(POD_AGE)  # new pods are still starting up
    if "site" in chosen:
        runs = [walk.run(*SITE) for _ in range(_REPEATS)]
        unchanged = [made.seconds for made in runs if not made.changed]
        if not unchanged:
            raise Failed(f"each of {_REPEATS} runs of site.yml changed something, so none had nothing to do")
        yield "site", statistics.median(unchanged)
    if "status" in chosen:
        yield "status", statistics.median(walk.run(*STATUS).seconds for _ in range(_REPEATS))
    if "deploy" in chosen:
        yield "deploy", _deploy_seconds(walk)
        sleep(POD_AGE)  # replaced pods are still ending
        yield FLOOR, _floor_seconds(walk)
        if "ship" in chosen or "idle" in chosen:
            walk.run(*SITE)  # ship must find the committed variable running


def _deploy_seconds(walk: Walk) -> float:
    with walk.changed_variable() as shown:
        deployed = walk.run("./slipway", "local", "deploy", "--service", "hello")
        if not shown():
            raise Failed("deploy --service hello has ended, but hello does not show the changed variable")
    return deployed.seconds


def _floor_seconds(walk: Walk) -> float:
    runs = [walk.run(*_KUBECTL, "rollout", "restart", *_SAMPLES)]
    runs += [walk.run(*_KUBECTL, "rollout", "status", sample, "--timeout=5m") for sample in _SAMPLES]
    return sum(made.seconds for made in runs)


def _resolved(commit: str) -> str:
    argv = ["git", "rev-parse", "--verify", "--quiet", "--short=8", f"{commit}^{{commit}}"]
    found = subprocess.run(argv, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    if found.returncode:
        raise Failed(f"--against: {CHECKOUT} has no commit {commit}; git log --oneline lists them")
    return found.stdout.strip()
