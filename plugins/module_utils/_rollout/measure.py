# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the new version of a service by its requests, the service's own queries, and the state of the new pods."""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Mapping
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._evidence.monitoring import Monitoring
from ansible_collections.slipway.platform.plugins.module_utils._k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._rollout.compose import name_beside
from ansible_collections.slipway.platform.plugins.module_utils._rollout.judge import BAD, GOOD, HOLD, UNKNOWN, Counts, Interval, Verdict, judge
from ansible_collections.slipway.platform.plugins.module_utils._rollout.strategy import Query, Strategy
from ansible_collections.slipway.platform.plugins.module_utils._rollout.traffic import Traffic, Window

_PODS = "$pods"
_OF_THE_PROGRAM = ("CrashLoop", "OOMKilled", "ContainerCannotRun", "StartupProbeFailed", "LivenessProbeFailed")
_OF_THE_NODE = ("Unknown", "ContainerStatusUnknown")
"""The reasons that a container has after its node was restarted."""
_NO_METRICS = "there are no metrics: set observability_profile to minimal"


def verdict(traffic: Traffic | None, monitoring: Monitoring | None, strategy: Strategy, new: Window, old: Window) -> Verdict:
    """Judge the new version by its responses within ``new``, those of the old version within ``old``, and the service's own queries."""
    if traffic is None:
        return Verdict(UNKNOWN, _NO_METRICS)
    try:
        lasted = (new.end - new.start) / max(1, strategy.least_seconds)
        intervals = _intervals(traffic, strategy.service, new, old)
        measured = judge(intervals, strategy.requests, lasted, strategy.budget)
        sampled = sum(each.new.requests for each in intervals) >= strategy.requests
        own = [_own(monitoring, query, strategy.service, sampled, lasted >= 1) for query in strategy.queries]
    except SlipwayError as error:
        return _unreadable(error)
    return next((each for outcome in (BAD, UNKNOWN, HOLD) for each in (measured, *own) if each.outcome == outcome), measured)


def baseline(traffic: Traffic | None, strategy: Strategy, window: Window) -> Verdict:
    """Tell whether the old version got enough requests within the window for a comparison with it."""
    if traffic is None:
        return Verdict(UNKNOWN, _NO_METRICS)
    try:
        requests = sum(each.requests for each in traffic.requests(strategy.service, False, window).values())
    except SlipwayError as error:
        return _unreadable(error)
    return Verdict(GOOD if requests >= strategy.requests else HOLD, f"{requests:.0f} of {strategy.requests} requests to the old version")


def _unreadable(error: SlipwayError) -> Verdict:
    return Verdict(UNKNOWN, f"the metrics can't be read: {error.message}")


def broken(pods: Iterable[Object], since: float) -> str:
    """Return the reason why a container of the new version ended, or "" if none did. Before ``since``, it may have waited for others as it started."""
    for pod in pods:
        for container in (pod.get("status") or {}).get("containerStatuses") or []:
            ended = (container.get("lastState") or {}).get("terminated") or {}
            if ended.get("reason") in _OF_THE_NODE:
                continue
            if container.get("restartCount") and ("finishedAt" not in ended or datetime.fromisoformat(ended["finishedAt"]).timestamp() >= since):
                status = f"{ended.get('reason', 'an error')} (exit status {ended.get('exitCode', 'unknown')})"
                return f"{pod['metadata']['name']} ended with {status} and was restarted"
    return ""


def to_blame(facts: Mapping[str, Any], manifests: Iterable[Object], services: Container[str]) -> list[str]:
    """Return the one of the services whose program did not start. A rejection lasts, so a full cluster or an unreachable registry blames none."""
    pod = str(facts.get("object", "")).rpartition("/")[2]
    owners = [m["metadata"]["name"] for m in manifests if m["kind"] == "Deployment" and pod.startswith(f"{m['metadata']['name']}-")]
    owner = max(owners, key=len, default="")
    return [owner] if owner in services and facts.get("cause") in _OF_THE_PROGRAM else []


def _own(monitoring: Monitoring | None, query: Query, service: str, sampled: bool, over: bool) -> Verdict:
    """Judge a query of the service. ``sampled``: the step has its requests. ``over``: it has lasted its time.

    A share of a few requests may be too high by chance. A rate is too low until users have come, and until its range is filled.
    """
    if monitoring is None:
        return Verdict(UNKNOWN, f"nothing can answer {query.query}: set observability_profile to minimal")
    value = monitoring.current(query.query.replace(_PODS, f"{name_beside(service)}-.+"))
    if value is None or math.isnan(value):
        return Verdict(UNKNOWN, f"{query.query} has no value")
    if query.max is not None and value > query.max:
        return Verdict(BAD if sampled or over else HOLD, f"{query.query} is {value:g}, but must be at most {query.max:g}")
    if query.min is not None and value < query.min:
        return Verdict(BAD if sampled and over else HOLD, f"{query.query} is {value:g}, but must be at least {query.min:g}")
    return Verdict(GOOD, "")


def _intervals(traffic: Traffic, service: str, new: Window, old: Window) -> list[Interval]:
    beside = traffic.requests(service, True, new)
    before = traffic.requests(service, False, old)
    if new == old:
        return [Interval(before.get(time, Counts()), beside.get(time, Counts())) for time in sorted({*before, *beside})]
    return [Interval(sum(before.values(), Counts()), Counts()), *(Interval(Counts(), counts) for _, counts in sorted(beside.items()))]
