# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the checked-out commit: the first run, the inner loop and the way into production."""

from __future__ import annotations

import json
import os
import shutil
import time
from collections.abc import Iterator
from datetime import datetime

from path import usage
from path.figures import ON_THE_CLOCK, Figure, Yardstick, first_answer, whole_run
from path.walk import APPROVALS, CHECKOUT, HOSTS, POD_AGE, PROD, SHIP, SITE, SOAK, STATUS, Failed, Walk, clone

VERIFIED_SECONDS, TRIAL_RATIO = 71, 1.3


def inner_loop(walk: Walk, yardstick: Yardstick) -> Iterator[Figure]:
    """Measure a standing environment. Afterwards, it serves a changed page."""
    yardstick.take()
    processor, second = walk.alone(*SITE)
    yield Figure("site.yml with nothing to change, without the cluster", processor, 3, seconds=second.seconds)
    yield Figure("its tasks that changed something", second.changed, 0, "")
    yardstick.take()
    processor, status = sorted((walk.alone(*STATUS) for _ in range(3)), key=lambda run: run[0])[1]
    yield Figure("./slipway local status, without the cluster", processor, 1.5, seconds=status.seconds)
    yardstick.take()
    yield Figure("the idle cluster, a minute", usage.idle_minute(), 3)
    yield Figure("memory of all nodes, platform and sample", usage.memory_gib(), 1.5, "GiB")
    yardstick.take()
    with walk.changed_page() as shown:
        changed = walk.run(*SITE, awaited=shown)
    yield first_answer(changed, "changed page, until its first answer", 4.5, ON_THE_CLOCK)
    yardstick.take()


def shipment(walk: Walk, yardstick: Yardstick) -> Iterator[Figure]:
    """Run README's commands for production."""
    walk.run("make", "local")
    walk.run("make", "local-prod")
    yardstick.take()
    runs = [walk.run(*SHIP, ends=2)]
    processor, waited = walk.alone(*PROD, "promote", "v1.0.0", "--provision", ends=2)
    yield Figure("a promotion that only waits, without the cluster", processor, 2.5, seconds=waited.seconds)
    runs += [walk.run(*approval) for approval in APPROVALS]
    for _ in range(2):
        time.sleep(SOAK / 2)
        yardstick.take()
    runs.append(walk.run(*SHIP))
    used, seconds = sum(each.moments[-1].processor for each in runs), sum(each.seconds for each in runs)
    yield Figure("ship, two approvals and ship, without the soak", used, seconds=seconds)
    yield from verifications(walk)


def trial_on_a_copy(walk: Walk) -> Figure:
    """Let a version with a migration wait in prod, and compare its trial with a drill."""
    migrations = walk.folder / "examples/hello/hello/migrations"
    (migrations / "0003_benchmark.sql").write_text("CREATE TABLE benchmark (id int);\n")
    walk.run("git", "add", "--all")
    walk.run("git", "-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com", "commit", "-m", "Migrate")
    walk.run(*PROD, "ship", "v1.1.0", ends=2)
    drill, trial = walk.run(*PROD, "drill"), walk.run(*PROD, "drill", "v1.1.0")
    ratio = trial.seconds / drill.seconds
    return Figure("the trial of a candidate on a copy", ratio, TRIAL_RATIO, "x a drill", trial.seconds)


def verifications(walk: Walk) -> Iterator[Figure]:
    verified = sum(verification_seconds(walk, name) for name in ("local", "local-stage", "local-prod"))
    yield Figure("its three verifications", verified, VERIFIED_SECONDS, "s")
    yield Figure("a third service adds to a verification", third_service_seconds(walk), 10, "s")


def verification_seconds(walk: Walk, environment: str) -> float:
    """Return the time from the first check of the last verification to the end of its last one."""
    files = (walk.folder / ".slipway" / environment / "evidence").glob("*.json")
    records = [json.loads(file.read_text()) for file in files]
    spans = [(datetime.fromisoformat(record["at"]).timestamp(), float(record["seconds"])) for record in records]
    return max(start + seconds for start, seconds in spans) - min(start for start, _ in spans)


def third_service_seconds(walk: Walk) -> float:
    """Verify ``local`` before and after a copy of herald joins it."""
    verify = ("./slipway", "local", "verify", "--no-rollout")
    with_two = walk.run(*verify)
    copy = shutil.copytree(walk.folder / "examples/herald", walk.folder / "examples/crier")
    score, inventory = copy / "score.yaml", walk.folder / "inventories/local/group_vars/all.yml"
    score.write_text(score.read_text().replace("name: herald", "name: crier"))
    entry = "slipway_services:\n  - {name: crier, source: examples/crier, replicas: 2}\n"
    inventory.write_text(inventory.read_text().replace("slipway_services:\n", entry))
    walk.run("git", "add", "--all")
    walk.run("git", "-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com", "commit", "-m", "Add crier")
    walk.run(*SITE)
    time.sleep(POD_AGE)  # younger pods are watched for longer, however many services there are
    return walk.run(*verify).seconds - with_two.seconds


def whole_path(walk: Walk, yardstick: Yardstick, cold: bool) -> Iterator[Figure]:
    yardstick.take()
    first = walk.run("make", "local", awaited=walk.serves)
    yardstick.take()
    if cold:
        yield first_answer(first, "empty caches, until both samples answer over HTTPS", 95)
        yield whole_run(first, "empty caches, the whole run", 135)
    walk.run("make", "local-down")
    again = walk.run("make", "local", awaited=walk.serves)
    yield first_answer(again, "new cluster with warm caches, until both samples answer")
    yield whole_run(again, "new cluster with warm caches, the whole run", 150, "ps")
    yield from inner_loop(walk, yardstick)
    report = walk.folder / "load.json"
    with walk.changed_page(), walk.load(report):
        total = whole_run(walk.run("make", "local"), "changed page under load, until all pods serve it")
    yield total
    yield Figure("requests that failed while it rolled out", json.loads(report.read_text())["failed"], 0, "")
    yield whole_run(walk.run("make", "local-down"), "make local-down")
    yield from shipment(walk, yardstick)


def in_a_clone(yardstick: Yardstick, cold: bool, ships: bool) -> Iterator[Figure]:
    with clone(cold) as walk:
        yield from shipment(walk, yardstick) if ships else whole_path(walk, yardstick, cold)
        if ships:
            yield trial_on_a_copy(walk)


def in_this_checkout(yardstick: Yardstick) -> Iterator[Figure]:
    walk = Walk(CHECKOUT, dict(os.environ))
    if not walk.serves():
        cause = f"{' and '.join(HOSTS)} do not both answer"
        raise Failed(f"--loop measures the environment local of this checkout, but {cause}: run make local first")
    yield from inner_loop(walk, yardstick)
    walk.run(*SITE)  # so that it serves the checkout's own page again
