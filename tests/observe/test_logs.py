# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No line is lost while a part of the way from a container to the store is away: each line of the nodes' log files is found in the store."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from http.client import HTTPException

import pytest
from observe.clock import FACTOR, limit
from observe.world import HERE, World
from support.waiting import until

pytestmark = pytest.mark.in_order

LINE = re.compile(r"counted ([0-9a-f]{8} \d+)")


@pytest.fixture(scope="module")
def workers(world: World) -> Iterator[list[str]]:
    """Nodes on which a pod counts."""
    world.apply_file(HERE / "counting.yml")
    world.kubectl("rollout", "status", f"--namespace={world.namespace}", "daemonset/counting", "--timeout=80s")
    yield world.nodes[1:]
    world.delete_file(HERE / "counting.yml")


def written(world: World, workers: list[str]) -> set[str]:
    files = "cat /var/log/pods/*_counting-*/counting/*.log"
    return {line for node in workers for line in LINE.findall(world.on_node(node, "sh", "-c", files))}


def check(world: World, workers: list[str], what: str) -> None:
    """Wait until the store has all lines that were written until now."""
    expected = written(world, workers)
    assert len(expected) > 20

    def missing() -> set[str]:
        try:
            stored = LINE.findall(world.page("/select/logsql/query", query="counted | fields _msg"))
        except (AssertionError, OSError, HTTPException):  # the store or its node has just started
            return expected
        print(f"{what}: {len(expected - set(stored))} of {len(expected)} lines are missing, {len(stored) - len(set(stored))} came twice")
        return expected - set(stored)

    until(lambda: not missing(), 100, f"all lines are in the store after {what}")


def scale(world: World, number: int) -> None:
    world.kubectl("scale", "--namespace=observability", "statefulset/logs", f"--replicas={number}")


def test_an_agent_is_killed(world: World, workers: list[str]) -> None:
    """Twice, since the second agent begins with what the first one left. Kubernetes waits before it starts the next one."""
    for _ in range(2):
        time.sleep(7)
        for node in workers:
            world.on_node(node, "sh", "-c", "until pkill -KILL -x log-agent; do sleep 1; done")
    check(world, workers, "killing the agents")


def test_the_store_is_away(world: World, workers: list[str]) -> None:
    """Meanwhile, the alert about the missing target arrives."""
    began = time.time()

    def told(status: str) -> bool:
        return any(
            (notice.status, notice.labels["alertname"], notice.labels.get("job")) == (status, "TargetMissing", "logs") and notice.arrived > began
            for notice in world.notices()
        )

    scale(world, 0)
    try:
        until(lambda: told("firing"), limit(14), "TargetMissing arrives")
    finally:
        scale(world, 1)
    assert time.time() - began > 600 / FACTOR
    check(world, workers, "the time without the store")
    until(lambda: told("resolved"), limit(8), "TargetMissing ends")


def test_a_node_restarts(world: World, workers: list[str]) -> None:
    world.podman("restart", "--time=10", workers[0])
    until(lambda: "NotReady" not in world.kubectl("get", "nodes", "--no-headers"), 180, "the node is ready")
    time.sleep(10)
    check(world, workers, "restarting a node")
    world.succeed("site.yml", "--tags=backup,postgres")  # the node has lost the mount of the backup store
