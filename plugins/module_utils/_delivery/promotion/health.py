# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the pods of a service work. A container without a probe is ready between two crashes, so recent restarts count, too. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import ended_with_its_node

_ONCE, _OFTEN = timedelta(minutes=1), timedelta(minutes=10)  # the kubelet, too, forgets crashes after ten minutes
_STARTING = ("ContainerCreating", "PodInitializing")


@dataclass(frozen=True)
class Crash:
    """A container that does not run, or has ended lately. ``end``: the state ``terminated`` of its last run, if any.

    ``is_past``: it runs again.
    """

    container: str
    text: str
    end: Mapping[str, Any]
    is_past: bool = False


def problem(ready: int, replicas: int, pods: Iterable[Mapping[str, Any]], now: datetime) -> str:
    """Return why a service is not healthy; empty if it is."""
    crash = next((crash.text for pod in pods for crash in crashes(pod, now)), "")
    return crash or (f"{ready} of {replicas} pods are ready" if ready < replicas else "")


def crashes(pod: Mapping[str, Any], now: datetime) -> Iterator[Crash]:
    status = pod.get("status") or {}
    for kind in ("initContainerStatuses", "containerStatuses"):
        for container in status.get(kind) or []:
            own, state, restarts = container["name"], container.get("state") or {}, container.get("restartCount", 0)
            name, end = f"{pod['metadata']['name']}: {own}", state.get("terminated") or {}
            waits, last = (state.get("waiting") or {}).get("reason"), (container.get("lastState") or {}).get("terminated") or {}
            if waits and waits not in _STARTING:
                yield Crash(own, f"{name} waits: {waits}", last)
            elif end and kind == "containerStatuses" and not is_job(pod):
                yield Crash(own, f"{name} has ended with status {end.get('exitCode')}", end)
            elif not end and _is_recent(last, restarts, now):
                text = f"{name} ended with status {last.get('exitCode')} at {last['finishedAt']}; restarts: {restarts}"
                yield Crash(own, text, last, is_past=True)


def container_states(pod: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    """Return the state of each container, without the init containers."""
    statuses = (pod.get("status") or {}).get("containerStatuses") or ()
    return [status.get("state") or {} for status in statuses]


def seconds_up(pod: Mapping[str, Any], now: datetime) -> float | None:
    """Return for how long all containers of a pod have run; None if its node does not tell."""
    starts = [(state.get("running") or {}).get("startedAt") for state in container_states(pod)]
    if not starts or not all(starts):
        return None
    return max(0.0, (now - max(map(timestamps.parse, starts))).total_seconds())


def _is_recent(end: Mapping[str, Any], restarts: int, now: datetime) -> bool:
    crashed = bool(end.get("finishedAt")) and not ended_with_its_node(end)
    return crashed and now - timestamps.parse(end["finishedAt"]) < (_ONCE if restarts < 2 else _OFTEN)


def is_job(pod: Mapping[str, Any]) -> bool:
    return str((pod.get("spec") or {}).get("restartPolicy", "Always")) != "Always"
