# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watch the pods of a service and of its further processes for crashes, until they are old enough to be trusted."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, EVENT, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import ended_by_startup_probe, identity
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject, pods_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import health, running
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.health import Crash
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.busy import NEVER
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

AGE_SECONDS = 30.0
CLAIM = f"its pods, also those of its further processes, run for {AGE_SECONDS:.0f} s without a crash"
ASKED = (f"read the state of each pod every second, until it was {AGE_SECONDS:.0f} s old",)
_WATCH_SECONDS = 3 * AGE_SECONDS
_FALSE_START_SECONDS = 10.0
_PAUSE = 1.0
_LOG_LINES = 15

Ends = set[tuple[str, str, str]]
"""Pod, container and time of each end."""


def check(
    cluster: Cluster,
    subject: Subject,
    now: Callable[[], datetime],
    say: Progress,
) -> tuple[Judgement, dict[str, Any]]:
    """Watch the pods that exist now. Those that an autoscaler adds meanwhile would never let it end."""
    workloads = _workloads(cluster, subject)
    pods = _pods(cluster, workloads)
    watched = {identity(pod) for pod in pods}
    false_starts = {_end_of(pod, crash) for pod, crash in _crashes(pods, now()) if _is_false_start(cluster, pod, crash)}
    seen: dict[str, Any] = {"pods": [pod["metadata"]["name"] for pod in pods]}
    if empty := [workload["metadata"]["name"] for workload in workloads if _lacks_pods(workload, pods)]:
        return Judgement(UNKNOWN, f"{' and '.join(empty)} has no pod to watch"), seen
    running_since: dict[str, float] = {}
    deadline = cluster.clock() + _WATCH_SECONDS
    while pods:
        crashed = [(pod, crash) for pod, crash in _crashes(pods, now()) if _counts(pod, crash, false_starts)]
        if crashed:
            return _failure(cluster, *crashed[0]), seen
        left = AGE_SECONDS - min(_age(pod, now(), running_since, cluster.clock()) for pod in pods)
        if left <= 0:
            return _success(len(pods)), seen
        if cluster.clock() >= deadline:
            return Judgement(UNKNOWN, f"not all of its pods have run for {AGE_SECONDS:.0f} s yet"), seen
        say(Passing(f"watching the new pods of {subject.service} for crashes"))
        cluster.sleep(min(_PAUSE, left))
        pods = [pod for pod in _pods(cluster, workloads) if identity(pod) in watched]
    return Judgement(UNKNOWN, "its pods were replaced during the check" if watched else "it has no pod to watch"), seen


def _workloads(cluster: Cluster, subject: Subject) -> list[Object]:
    selector = f"{labels.NAME}={subject.service},{labels.PROCESS}"
    found = (cluster.client.find(kind, subject.namespace, selector) for kind in (DEPLOYMENT, STATEFUL_SET))
    own = [each for listed in found for each in listed]
    return [subject.deployment, *own]


def _pods(cluster: Cluster, workloads: Sequence[Object]) -> list[Object]:
    return [dict(pod) for workload in workloads for pod in running.living(pods_of(cluster, workload))]


def _crashes(pods: Sequence[Object], now: datetime) -> list[tuple[Object, Crash]]:
    return [(pod, crash) for pod in pods for crash in health.crashes(pod, now)]


def _lacks_pods(workload: Object, pods: Sequence[Object]) -> bool:
    has_pods = any(parts.process_of(pod) == parts.process_of(workload) for pod in pods)
    return bool(workload["spec"].get("replicas", 1)) and not has_pods


def _age(pod: Object, now: datetime, running_since: dict[str, float], clock: float) -> float:
    """Return for how long a pod has run. Our own clock counts, too, because the node's may be ahead."""
    states = health.container_states(pod)
    if not states or not all("running" in state for state in states):
        return 0.0
    watched_for = clock - running_since.setdefault(identity(pod), clock)
    return max(watched_for, health.seconds_up(pod, now) or 0.0)


def _end_of(pod: Object, crash: Crash) -> tuple[str, str, str]:
    return identity(pod), crash.container, crash.end.get("finishedAt", "")


def _seconds_run(crash: Crash) -> float | None:
    began, ended = crash.end.get("startedAt"), crash.end.get("finishedAt")
    return (timestamps.parse(ended) - timestamps.parse(began)).total_seconds() if began and ended else None


def _is_false_start(cluster: Cluster, pod: Object, crash: Crash) -> bool:
    """Tell whether a program that runs again had never come up, as when it waited for its database after a reboot."""
    seconds = _seconds_run(crash)
    if seconds is None or not crash.is_past:
        return False
    if seconds < _FALSE_START_SECONDS:
        return True
    metadata = pod["metadata"]
    events = cluster.client.find(EVENT, metadata["namespace"], fields=f"involvedObject.name={metadata['name']}")
    return ended_by_startup_probe(crash.container, crash.end, events)


def _counts(pod: Object, crash: Crash, false_starts: Ends) -> bool:
    """Forgive a worker that ends on purpose after a while, and the false starts before the check."""
    seconds = _seconds_run(crash)
    if seconds is None:
        return True
    if seconds >= AGE_SECONDS and crash.end.get("exitCode") == 0 and parts.process_of(pod):
        return False
    return not crash.is_past or _end_of(pod, crash) not in false_starts


def _success(pods: int) -> Judgement:
    subject = "its pod has" if pods == 1 else f"its {pods} pods have"
    return Judgement(PASS, f"{subject} run for at least {AGE_SECONDS:.0f} s without a crash")


def _failure(cluster: Cluster, pod: Object, crash: Crash) -> Judgement:
    metadata, seconds = pod["metadata"], _seconds_run(crash)
    reason = crash.text
    if seconds is not None:
        how = "used more memory than its limit" if crash.end.get("reason") == "OOMKilled" else "ended"
        reason = f"{metadata['name']}: {crash.container} {how} {seconds:.0f} s after its start"
        reason += f", with status {crash.end.get('exitCode')}"
    process = parts.process_of(pod)
    log: list[str] = []
    with suppress(SlipwayError):
        place = (metadata["namespace"], metadata["name"], crash.container)
        log = cluster.client.log(*place, lines=_LOG_LINES, previous=crash.is_past)
    crashes = f"the process {process} crashes" if process else "it crashes"
    return Judgement(FAIL, f"{crashes}: {reason}", stall=NEVER, log=tuple(log))
