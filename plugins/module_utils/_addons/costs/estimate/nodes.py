# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the nodes that EKS Auto Mode would use for pods: the cheapest that satisfy their requests."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from functools import cache
from math import ceil, lcm

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.line import Line, line, total
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.prices import known

_MIB = 2**20
_FAMILIES = ("c5a", "c6a", "m5a", "m6a", "m7i", "r5a", "r6a")
"""Families in the table that the node pool general-purpose may use (C, M and R from generation 5, amd64, on demand): EKS user guide, "Built-in NodePools"."""
_CPUS = {"large": 2, "xlarge": 4, "2xlarge": 8, "4xlarge": 16}
_GIB_FOR_A_CPU = {"c": 2, "m": 4, "r": 8}
VOLUME_GIB = 80
"""Volume of an Auto Mode node in GiB: EKS user guide, "Node Class Specification", ephemeralStorage."""


@dataclass(frozen=True)
class Pods:
    """``count`` identical pods. Requests of each: ``cpu`` in thousandths of a core, ``memory`` in bytes."""

    name: str
    count: int
    cpu: int
    memory: int
    sleeps: bool = False


@dataclass(frozen=True)
class _Type:
    """Instance type with the capacity that it leaves for pods, in the units of their requests."""

    name: str
    vcpus: int
    cpu: int
    memory: int


def lines(pods: Sequence[Pods], zones: int, region: str) -> tuple[Line, ...]:
    """Return the cheapest choice of instances, with the fee of Auto Mode and volumes.

    Always taking the cheapest means that one more pod never lowers the cost. Assume that pods spread over the zones, and that their kinds share nodes well.
    """
    running = [each for each in pods if each.count > 0]
    if not running:
        return ()
    choices = [choice for kind in _types() if (choice := _choice(kind, running, zones, region))]
    return min(choices, key=total, default=(Line("nodes of Auto Mode", None, None),))


def vcpus(pods: Sequence[Pods], zones: int) -> int | None:
    """Return the smallest number of vCPUs with which nodes fit the pods, under the same assumptions. None if a pod fits on no node."""
    running = [each for each in pods if each.count > 0]
    return min((kind.vcpus * count for kind in _types() if (count := _count(kind, running, zones)) is not None), default=None)


def room(instance_type: str) -> tuple[int, int]:
    """Return the CPU and memory that an instance of Auto Mode leaves for pods."""
    return next((kind.cpu, kind.memory) for kind in _types() if kind.name == instance_type)


def _choice(kind: _Type, pods: Sequence[Pods], zones: int, region: str) -> tuple[Line, ...]:
    count = _count(kind, pods, zones)
    return () if count is None else of_auto_mode(kind.name, count, region)


def of_auto_mode(instance_type: str, count: int, region: str) -> tuple[Line, ...]:
    """Return the lines of instances with the fee of Auto Mode and their volumes; none if a price is unknown."""
    price, fee = known(region, instance_type), known(region, "auto-mode")
    if price is None or fee is None:
        return ()
    return (
        Line(f"nodes, {instance_type}", count, price),
        Line("Auto Mode on them", count, replace(fee, usd=price.usd * fee.usd, unit=price.unit)),
        line("volumes of nodes, GiB", count * VOLUME_GIB, region, "ebs-gp3"),
    )


def _count(kind: _Type, pods: Sequence[Pods], zones: int) -> int | None:
    """Return the number of nodes of one type. None if a pod does not fit on it."""
    if any(each.cpu > kind.cpu or each.memory > kind.memory for each in pods):
        return None
    spread = min(zones, max((each.count for each in pods), default=0))
    by_cpu = _filled([(each.count, kind.cpu // each.cpu) for each in pods if each.cpu])
    by_memory = _filled([(each.count, kind.memory // each.memory) for each in pods if each.memory])
    return max(spread, by_cpu, by_memory)


def _filled(kinds: Sequence[tuple[int, int]]) -> int:
    """Return the number of nodes for kinds of pods, given the count of each and how many of it fit on a node.

    If a node holds three and a half pods of a kind, each pod takes a third of it. Kinds share nodes.
    """
    whole = lcm(*[fitting for _, fitting in kinds])
    taken = sum([count * (whole // fitting) for count, fitting in kinds])
    return ceil(Fraction(taken, whole))


@cache
def _types() -> list[_Type]:
    return [_left(f"{family}.{size}", cpus, cpus * _GIB_FOR_A_CPU[family[0]]) for family in _FAMILIES for size, cpus in _CPUS.items()]


def _left(name: str, cpus: int, gib: int) -> _Type:
    """Subtract what the machine, the kubelet and the eviction threshold reserve: Karpenter, pkg/providers/instancetype/types.go, for 110 pods."""
    reserved = 60 + 10 + 5 * min(cpus - 2, 2) + 2.5 * max(cpus - 4, 0)
    memory = gib * 1024 * _MIB * 925 // 1000 - (11 * 110 + 255 + 100) * _MIB
    return _Type(name, cpus, cpus * 1000 - ceil(reserved), memory)
