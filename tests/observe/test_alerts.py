# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts reach their receiver when their cause is made, and end with it. All causes are made at once, since most alerts wait for minutes by design.

``tests/unit/module_utils/_operations/observability/test_firing.py`` tests all rules, also those whose cause can't be made here.
"""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from http.client import HTTPException

import pytest
from observe.clock import FACTOR, limit
from observe.world import HERE, Notice, World
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = pytest.mark.in_order

SMALL = "/var/lib/small"
RESOLVED = 18
"""Minutes until the receiver knows that a cause is gone: up to 10 that rules look back, and 5 between two notifications about a group."""


def nothing(world: World) -> None:
    """Causes that are a file in ``causes`` need no more."""


@dataclass(frozen=True)
class Cause:
    """``about``: a word in the alert's labels; ``minutes``: until the receiver must know."""

    alert: str
    about: str
    minutes: int
    begin: Callable[[World], None] = nothing
    end: Callable[[World], None] = nothing

    def fits(self, labels: dict[str, str]) -> bool:
        return labels["alertname"] == self.alert and self.about in " ".join(labels.values())


def mount(world: World) -> None:
    world.on_node(world.nodes[-1], "sh", "-c", f"mkdir -p {SMALL} && mount -t tmpfs -o size=16m tmpfs {SMALL}")


def unmount(world: World) -> None:
    world.on_node(world.nodes[-1], "umount", "--lazy", SMALL)


def stop_postgres(world: World) -> None:
    world.kubectl("scale", "--namespace=postgres", "statefulset/postgres", "--replicas=0")


def start_postgres(world: World) -> None:
    world.kubectl("scale", "--namespace=postgres", "statefulset/postgres", "--replicas=1")


def lose_receiver(world: World) -> None:
    world.kubectl("delete", "service", f"--namespace={world.namespace}", "second-receiver")


def find_receiver(world: World) -> None:
    world.apply_file(HERE / "receiver.yml")


class Users:
    """Requests with the same wish, until they are stopped."""

    def __init__(self, wish: str) -> None:
        self._wish, self._done = wish, threading.Event()

    def start(self, world: World) -> None:
        threading.Thread(target=self._send, args=(world,), daemon=True).start()

    def stop(self, world: World) -> None:
        self._done.set()

    def _send(self, world: World) -> None:
        while not self._done.wait(0.25):
            with suppress(OSError, HTTPException):
                world.get("faulty.localhost", f"/?{self._wish}")


FAILING, SLOW = Users("status=500"), Users("seconds=0.5")
CAUSES = (
    Cause("ErrorBudgetBurn", "faulty", 5, FAILING.start, FAILING.stop),
    Cause("LatencyBudgetBurn", "faulty", 5, SLOW.start, SLOW.stop),
    Cause("PostgresDown", "postgres", 6, stop_postgres, start_postgres),
    Cause("VolumeAlmostFull", "small", 9, mount, unmount),
    Cause("TargetDown", "silent", 9),
    Cause("TargetOverLimit", "crowded", 9),
    Cause("NotificationsFailing", "", 15, lose_receiver, find_receiver),  # a notification is sent again and again for 5 minutes before it has failed
    Cause("ReleaseStuck", "unready", 14),
    Cause("ContainerCrashLoop", "crashing", 14),
    Cause("ImagePullFailing", "unpushed", 14),
    Cause("RulesFailing", "", 15),
    Cause("PodPending", "homeless", 19),
)
CASES = pytest.mark.parametrize("cause", CAUSES, ids=lambda cause: cause.alert)


@pytest.fixture(scope="module")
def causes(request: pytest.FixtureRequest) -> list[Cause]:
    """The causes of the selected tests."""
    selected = [item.callspec.params["cause"] for item in request.session.items if hasattr(item, "callspec") and "cause" in item.callspec.params]
    return [cause for cause in CAUSES if cause in selected]


@pytest.fixture(scope="module")
def begun(world: World, causes: list[Cause]) -> dict[str, float]:
    """Make all causes and return the time of each. An alert that another test has left would prove nothing, and its receiver would not be told again."""

    def active() -> list[str]:
        alerts = json.loads(world.page("/api/v1/alerts"))["data"]["alerts"]
        return [cause.alert for cause in causes if any(cause.fits(alert["labels"]) for alert in alerts)]

    until(lambda: not active(), limit(RESOLVED), lambda: f"{active()} must end before their causes are made", despite=(AssertionError, OSError, HTTPException))
    times = {}
    for cause in causes:
        cause.begin(world)
        times[cause.alert] = time.time()
        if (path := HERE / f"causes/{cause.alert}.yml").exists():
            world.apply_file(path)
    return times


@pytest.fixture(scope="module")
def ended(world: World, causes: list[Cause]) -> Iterator[dict[str, float]]:
    """The causes that are over, with their times. At the end, all are."""
    times: dict[str, float] = {}
    yield times
    for cause in causes:
        if cause.alert not in times:
            end(world, cause)


def end(world: World, cause: Cause) -> None:
    if (path := HERE / f"causes/{cause.alert}.yml").exists():
        world.delete_file(path)
    cause.end(world)


def notices(world: World, cause: Cause, status: str, since: float) -> list[Notice]:
    return [notice for notice in world.notices() if (notice.path, notice.status) == ("/", status) and notice.arrived >= since and cause.fits(notice.labels)]


@CASES
def test_an_alert_reaches_its_receiver(world: World, begun: dict[str, float], ended: dict[str, float], cause: Cause) -> None:
    since = begun[cause.alert]
    until(lambda: bool(notices(world, cause, "firing", since)), max(5, int(since + limit(cause.minutes) - time.time())), f"{cause.alert} arrives")
    notice = notices(world, cause, "firing", since)[0]
    end(world, cause)
    ended[cause.alert] = time.time()
    print(f"{cause.alert} arrived after {(notice.arrived - since) / 60:.1f} minutes")
    assert notice.arrived - since < limit(cause.minutes)
    assert (CHECKOUT / notice.annotations["runbook"]).is_file()
    assert notice.labels["environment"] == "observe"
    assert not [text for text in notice.annotations.values() if "{{" in text or "no value" in text or not text]


@CASES
def test_it_ends_with_its_cause(world: World, begun: dict[str, float], ended: dict[str, float], cause: Cause) -> None:
    left = ended[cause.alert] + limit(RESOLVED) - time.time()
    until(lambda: bool(notices(world, cause, "resolved", begun[cause.alert])), max(5, int(left)), f"{cause.alert} ends")


def test_the_heartbeat_does_not_stop(world: World, begun: dict[str, float]) -> None:
    """Its receiver raises the alarm when it misses one."""
    since = min(begun.values(), default=0)  # another test may have restarted the receiver's node
    times = [notice.arrived for notice in world.notices() if notice.path == "/heartbeat" and notice.arrived > since]
    assert len(times) > 2
    assert max(later - earlier for earlier, later in zip(times, [*times[1:], time.time()], strict=True)) < 7 * 60 / FACTOR
    assert {notice.labels["alertname"] for notice in world.notices() if notice.path == "/heartbeat"} == {"DeadMansSwitch"}
