# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the pods of a service work. A container without a probe is ready between two crashes, so recent restarts count, too. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import ended_with_its_node

_ONCE, _OFTEN = timedelta(minutes=1), timedelta(minutes=10)  # the kubelet, too, forgets crashes after ten minutes
_STARTING = ("ContainerCreating", "PodInitializing")


def problem(ready: int, replicas: int, pods: Iterable[Mapping[str, Any]], now: datetime) -> str:
    """Return why a service is not healthy; empty if it is."""
    crash = next((text for pod in pods for text in _crashes(pod, now)), "")
    return crash or (f"{ready} of {replicas} pods are ready" if ready < replicas else "")


def _crashes(pod: Mapping[str, Any], now: datetime) -> Iterator[str]:
    status = pod.get("status") or {}
    for kind in ("initContainerStatuses", "containerStatuses"):
        for container in status.get(kind) or []:
            name, state, restarts = f"{pod['metadata']['name']}: {container['name']}", container.get("state") or {}, container.get("restartCount", 0)
            waits, last = (state.get("waiting") or {}).get("reason"), (container.get("lastState") or {}).get("terminated") or {}
            if waits and waits not in _STARTING:
                yield f"{name} waits: {waits}"
            elif state.get("terminated") and kind == "containerStatuses" and not is_job(pod):
                yield f"{name} has ended with status {state['terminated'].get('exitCode')}"
            elif not state.get("terminated") and _is_recent(last, restarts, now):
                yield f"{name} ended with status {last.get('exitCode')} at {last['finishedAt']}; restarts: {restarts}"


def _is_recent(end: Mapping[str, Any], restarts: int, now: datetime) -> bool:
    crashed = bool(end.get("finishedAt")) and not ended_with_its_node(end)
    return crashed and now - timestamps.parse(end["finishedAt"]) < (_ONCE if restarts < 2 else _OFTEN)


def is_job(pod: Mapping[str, Any]) -> bool:
    return str((pod.get("spec") or {}).get("restartPolicy", "Always")) != "Always"
