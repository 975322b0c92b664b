# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the use of a workload's containers, over all pods that it had.

Each query joins the pods on the server, so the size of an answer does not grow with their number. The queries are plain PromQL without subqueries and long
ranges, which VictoriaMetrics, Prometheus and CloudWatch all answer.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from math import ceil, isfinite
from statistics import fmean
from typing import Any, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import JOB, Amounts, Workload

STEP = 300
PERCENTILE = 95
_HOUR = 3600
_NAME_BASE = 58
"""Kubernetes cuts the beginning of a generated name to this length, and appends five characters."""


class Source(Protocol):
    def series(self, query: str, start: float, end: float, step: int) -> list[dict[str, Any]]: ...


@dataclass(frozen=True)
class Use:
    """``high``: the percentile of CPU and the peak of memory, both of the busiest pod at each moment. ``mean``: of all pods.

    ``hours``: time in which both were measured, without gaps. ``killed_at``: the highest limit at which it was killed for memory.
    """

    high: Amounts
    mean: Amounts
    hours: float
    killed_at: int | None = None


def measure(source: Source, workload: Workload, scope: str, start: float, end: float) -> dict[str, Use]:
    """Return the use by container; one without data is missing. ``scope``: conditions on labels that select the namespace of the services."""

    def values(query: str, step: int = STEP) -> Mapping[str, list[float]]:
        found = source.series(query, start + step, end, step)
        return {each["metric"].get("container", ""): [value for _, text in each["values"] if isfinite(value := float(text))] for each in found}

    pods = f'{scope},pod=~"{pod_names(workload.name)}",container!="",container!="POD"'
    # Prometheus would spread the work of a short run over the whole range.
    cpu = f"{'irate' if workload.component == JOB else 'rate'}(container_cpu_usage_seconds_total{{{pods}}}[{STEP}s]) * 1000"
    memory = f"container_memory_working_set_bytes{{{pods}}}[{STEP}s]"
    busiest, peaks = values(f"max by (container) ({cpu})"), values(f"max by (container) (max_over_time({memory}))")
    usual = {"cpu": values(f"avg by (container) ({cpu})"), "memory": values(f"avg by (container) (avg_over_time({memory}))")}
    kills = values(_kills(pods), _HOUR)
    return {
        name: Use(
            {"cpu": _whole(percentile(busiest[name])), "memory": _whole(max(peaks[name]))},
            {resource: _whole(fmean(found.get(name) or [0])) for resource, found in usual.items()},
            min(len(busiest[name]), len(peaks[name])) * STEP / _HOUR,
            _whole(max(kills[name])) if kills.get(name) else None,
        )
        for name in busiest
        if busiest[name] and peaks.get(name)
    }


def percentile(values: Sequence[float]) -> float:
    """Return the percentile by nearest rank: a value that was measured."""
    return sorted(values)[ceil(len(values) * PERCENTILE / 100) - 1]


def pod_names(workload: str) -> str:
    """Return an expression for the names of a workload's pods, also of those that are gone. They have the hash of a template or the minute of a run."""
    if len(workload) + len("-0123456789-") <= _NAME_BASE:
        return f"{workload}-[a-z0-9]{{6,10}}-[a-z0-9]{{5}}"
    bases = ("".join([*workload, "-", *["[a-z0-9]"] * length, "-"][:_NAME_BASE]) for length in range(6, 11))
    return f"({'|'.join(dict.fromkeys(bases))})[a-z0-9]{{5}}"


def _kills(pods: str) -> str:
    """Return the limits of containers that were killed for memory. No sample shows such a peak."""
    ended = (f'max_over_time(kube_pod_container_status_{when}_reason{{{pods},reason="OOMKilled"}}[1h]) > 0' for when in ("last_terminated", "terminated"))
    limits = f'max_over_time(kube_pod_container_resource_limits{{{pods},resource="memory"}}[1h])'
    return f"max by (container) ({limits} and on (pod, container) ({' or '.join(ended)}))"


def _whole(value: float) -> int:
    """Round up, but not for the noise of floating point."""
    return ceil(round(value, 3))
