# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the tests that tests/suites.yml lists.

make test                            lint, the quick unit tests and the scenario default
make test ARGS="unit postgres"       only the named steps and suites
make test-changed                    the suites nearest to the changed paths, for about half an hour
make test-changed ARGS=--all         all suites that the changed paths select
make test-all ARGS=--list            show the steps and suites with their costs, and run nothing
make test-all ARGS="--shard 3/10"    the third of ten fixed parts of all suites; it fails if one is left out
make test ARGS=--write-costs         write the measured costs to the table, and run nothing
"""

from __future__ import annotations

import argparse
import math
import signal
import sys
import time
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))

from tiers import changes, costs, machine, process, schedule, shards, suites
from tiers.schedule import Outcome
from tiers.selection import Selection
from tiers.suites import CHECKOUT, Suite

from benchmarks.machine import busy_seconds

STATE = CHECKOUT / ".slipway/suites"
HAS_PASSED = "it has passed with the same files; --again runs it"
FORMER_NAMES = {"rehearsal of production": "rehearsal", "check mode on an empty machine": "molecule", "roles and the whole path": "molecule"}


def options() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="test", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", type=lambda name: FORMER_NAMES.get(name, name), help="steps and suites to run instead of the tier")
    parser.add_argument("--tier", choices=("quick", "changed", "all"), default="quick", help="each has its make target (default: %(default)s)")
    parser.add_argument("--since", default="", metavar="COMMIT", help="select suites by the changes after this commit")
    parser.add_argument("--within", type=int, metavar="SECONDS", help="after the quick tier, fill this time with steps and suites, as CI does")
    parser.add_argument("--shard", type=shards.parse, metavar="K/N", help="run only this part of test-all")
    parser.add_argument("--all", action="store_true", help=f"let test-changed exceed {schedule.BUDGET} processor s")
    parser.add_argument("--again", action="store_true", help="also run the suites that have passed with the same files")
    parser.add_argument("--no-skip", action="store_true", help="fail if no cluster can start, as CI does")
    parser.add_argument("--list", action="store_true", help="show the plan and run nothing")
    parser.add_argument("--write-costs", action="store_true", help="write the cost of each suite's last pass to the table, and run nothing")
    return parser


def choose(selection: Selection, given: argparse.Namespace) -> tuple[list[Suite], list[Outcome]]:
    """Return the suites to run, and those that the tier all leaves out."""
    table = selection.table
    if given.shard:
        if given.tier != "all" or given.names or given.since or given.within is not None:
            raise ValueError("--shard divides all suites: give it to make test-all, without names, --since and --within")
        return shards.divide(table, given.shard.count)[given.shard.number - 1], []
    if given.names:
        return table.named(given.names), []
    quick = list(table.quick) if given.tier == "quick" else []
    if quick and given.within is None and not given.since:
        return quick, []
    found = changes.changed(CHECKOUT, given.since)
    if given.tier == "all":
        spared = selection.spared(found.paths)
        reason = f"it only runs after a change of the files that its row names, and there is none in {found.basis}; to run it: make test ARGS="
        due = [suite for suite in (*table.quick, *table.suites) if suite not in spared]
        return due, [Outcome(suite, left_out=reason + suite.name) for suite in spared]
    selected = selection.selected(found.paths, nearest_first=given.tier == "changed")
    print(f"Selecting by {found.basis}: {len(found.paths)} files select {len(selected)} of {len(table.suites)} suites.")
    if quick and given.within is not None:
        return [*quick, *table.by_priority(selected)], []
    return quick + selected, []


def within_budget(due: Sequence[Suite]) -> tuple[list[Suite], list[Outcome]]:
    """Return the suites that `make test-changed` runs now, and the others with the way to run them."""
    taken, limit = schedule.affordable(due, schedule.BUDGET), f"{schedule.BUDGET} processor s"

    def reason(suite: Suite) -> str:
        if suite.whole_cost > schedule.BUDGET:
            return f"not run, since it alone costs more than {limit}; to run it: make test ARGS={suite.name}"
        return f"not run, since nearer suites leave too little of {limit}; repeat the call, or add ARGS=--all"

    return taken, [Outcome(suite, left_out=reason(suite)) for suite in due if suite not in taken]


def possible(due: Sequence[Suite], may_skip: bool) -> tuple[list[Suite], list[Outcome]]:
    """Return the suites that this machine can run, and the outcomes of the others. Say at once what it lacks."""
    with_cluster = [suite for suite in due if suite.needs_cluster]
    obstacles = machine.obstacles_to_clusters() if with_cluster else []
    if not obstacles:
        return list(due), []
    names = ", ".join(suite.name for suite in with_cluster)
    print("No cluster can start on this machine:", *(f"- {obstacle}" for obstacle in obstacles), sep="\n")
    print(f"So these suites {'are skipped' if may_skip else 'count as failed'}: {names}\n", flush=True)
    reason = f"no cluster can start: {obstacles[0]}"
    outcome = partial(Outcome, left_out=reason, skipped=True) if may_skip else partial(Outcome, failed=[reason])
    return [suite for suite in due if not suite.needs_cluster], [outcome(suite) for suite in with_cluster]


def show_plan(planned: Sequence[Suite]) -> None:
    cold = schedule.costs(planned)
    total, fresh = sum(cold.values()), sum(suite.fresh for suite in planned)
    for suite in planned:
        more = f", and {suite.fresh} more with empty caches" if suite.fresh else ""
        print(f"{suite.name:20} about {cold[suite.name] - suite.fresh:5} processor s{more}")
    print(f"The plan costs {total - fresh} processor s, and {total} with empty caches.")


def start(suite: Suite, command: str, seconds: float) -> tuple[int | None, str]:
    print(f"\n=== {suite.name}:", *(f"{name}={value}" for name, value in suite.env.items()), command, flush=True)
    return process.run(command, CHECKOUT, suite.env, STATE / f"{suite.name}{'' if command == suite.command else '.cleanup'}.log", seconds)


def row(name: str, outcomes: Sequence[Outcome]) -> str:
    passed, failed = sum(each.passed for each in outcomes), sum(len(each.failed) for each in outcomes)
    return (
        f"{name:20} {passed:5} passed {failed:3} failed {sum(each.seconds for each in outcomes):6.0f} s {sum(each.busy for each in outcomes):6.0f} processor s"
    )


def line(outcome: Outcome) -> str:
    if not outcome.left_out:
        return row(outcome.suite.name, [outcome])
    return f"{outcome.suite.name:20} {'skipped' if outcome.skipped else 'left out'}: {outcome.left_out}"


def as_required(outcome: Outcome) -> Outcome:
    """The shards together prove a commit, so a suite without a result fails its shard."""
    if outcome.left_out in ("", HAS_PASSED):
        return outcome
    return replace(outcome, failed=[*outcome.failed, f"left out: {outcome.left_out}"], left_out="", skipped=False)


def summarize(outcomes: Sequence[Outcome]) -> int:
    """Print every outcome, and return the exit status."""
    print(f"\n=== summary (the output of each suite is in {STATE.relative_to(CHECKOUT)})")
    for outcome in outcomes:
        print(line(outcome), *(f"    {each}" for each in outcome.failed), *(f"        {each}" for each in outcome.reasons), sep="\n")
    failed = sum(len(outcome.failed) for outcome in outcomes)
    passed, skipped = sum(outcome.passed for outcome in outcomes), sum(outcome.skipped for outcome in outcomes)
    verdict = f"{passed} passed, {failed} failed" + (f", {skipped} skipped for lack of a cluster" if skipped else "")
    print(row("total", outcomes), verdict, sep="\n", flush=True)
    has_tested_nothing = skipped and not passed
    return 1 if failed or has_tested_nothing else 0


def write_costs() -> int:
    path = CHECKOUT / suites.TABLE
    text, told = costs.written(path.read_text(), schedule.Record(STATE, {}).costs())
    path.write_text(text)
    print(*told, sep="\n")
    return 0


def main(given: argparse.Namespace) -> int:
    try:
        selection = Selection(suites.load(), *changes.contents(CHECKOUT))
        if given.write_costs:
            return write_costs()
        chosen, left_out = choose(selection, given)
    except ValueError as error:
        print(f"test: {error}", file=sys.stderr)
        return 2
    record = schedule.Record(STATE, selection.fingerprints(chosen))
    resumes = given.tier != "quick" and not given.names and not given.again
    due = [suite for suite in chosen if not (resumes and record.has_passed(suite))]
    left_out += [Outcome(suite, left_out=HAS_PASSED) for suite in chosen if suite not in due]
    due, impossible = possible(due, may_skip=not given.no_skip)
    left_out += impossible
    if given.tier == "changed" and not (given.names or given.all) and given.within is None:
        due, others = within_budget(due)
        left_out += others
    if given.within is None:
        due = [each for suite in due for each in suite.steps or [suite]]  # so that each step is measured
    seconds = math.inf if given.within is None else given.within
    planned = schedule.together(schedule.plan(due, seconds))
    left_out += [Outcome(suite, left_out=schedule.NOT_PLANNED) for suite in due if suite not in planned]
    show_plan(planned)
    if given.list:
        print(*map(line, left_out), sep="\n")
        return 0
    outcomes = []
    for outcome in schedule.run(planned, schedule.Machine(start, time.monotonic, busy_seconds), seconds):
        record.keep(outcome)
        outcomes.append(outcome)
        print(f"=== {line(outcome)}", flush=True)
    outcomes += left_out
    return summarize([as_required(outcome) for outcome in outcomes] if given.shard else outcomes)


if __name__ == "__main__":
    # A suite has a session of its own, so these signals would leave it running.
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)
    try:
        sys.exit(main(options().parse_args()))
    except KeyboardInterrupt:
        sys.exit("test: interrupted; make test-all and make test-changed resume with the suite that was running")
