# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide the price of the nodes among services, platform and idle room, and list the costs besides the nodes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import ROUND_DOWN, Decimal
from math import ceil
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import RESOURCES, Claim, Pod, added
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.prices import CENT, Priced

SERVICES, DATABASES, PLATFORM, OTHERS, IDLE = "services", "databases and caches", "platform", "other namespaces", "idle"
VOLUMES = "volumes of pods"
_WEIGHTS = {"cpu": 9 / 1000, "memory": 1 / 2**30}
"""A core weighs as much as 9 GiB: AWS's Cost and Usage Report user guide, "Example of split cost allocation data"."""

Share = Mapping[str, float]


@dataclass(frozen=True)
class Item:
    """``monthly``: dollars, or None if unknown."""

    item: str
    monthly: float | None


@dataclass(frozen=True)
class Namespaces:
    """Those of this environment. ``shared``: the cluster also serves others, whose pods are no part of the platform."""

    services: str
    databases: Collection[str]
    platform: Collection[str]
    shared: bool

    def part(self, namespace: str) -> str:
        if namespace in self.databases:
            return DATABASES
        return PLATFORM if not self.shared or namespace in (self.services, *self.platform) else OTHERS


def divide(priced: Priced, pods: Sequence[Pod], services: Mapping[str, Share], namespaces: Namespaces) -> tuple[dict[str, Decimal | None], tuple[Item, ...]]:
    """Return the dollars of each share in ``services``, and the parts of the nodes' price. The parts add up to it, to the cent."""
    names = {each.name for each in priced.nodes}
    parts: dict[str, list[Pod]] = {DATABASES: [], PLATFORM: [], OTHERS: []}
    for pod in pods:
        if pod.workload is None and pod.node in names:
            parts[PLATFORM if pod.namespace == "kube-system" else namespaces.part(pod.namespace)].append(pod)
    shares: dict[str, Share] = {part: added(each.requests for each in found) for part, found in parts.items() if found or part == PLATFORM}
    if priced.total is None:
        return dict.fromkeys(services), tuple(Item(part, None) for part in (SERVICES, *shares, IDLE))
    cost = _rate(priced, priced.total, [*services.values(), *shares.values()])
    each_service = {name: cost(share) for name, share in services.items()}
    sums = {SERVICES: sum(each_service.values(), Decimal(0))} | {part: cost(share) for part, share in shares.items()}
    sums[IDLE] = priced.total - sum(sums.values())
    return dict(each_service), tuple(Item(part, float(monthly)) for part, monthly in sums.items())


def _rate(priced: Priced, total: Decimal, shares: Sequence[Share]) -> Callable[[Share], Decimal]:
    """Return the price of a share. If all shares exceed the nodes, they shrink alike. Parts of cents count as idle, which is so never negative."""
    room = added(each.room for each in priced.nodes)
    weight = sum(_WEIGHTS[name] * room[name] for name in RESOURCES) or 1
    whole = {name: max(room[name], sum(each[name] for each in shares), 1) for name in RESOURCES}

    def cost(share: Share) -> Decimal:
        part = sum(_WEIGHTS[name] * room[name] / weight * share[name] / whole[name] for name in RESOURCES)
        return (total * Decimal(part)).quantize(CENT, ROUND_DOWN)

    return cost


def apart(priced: Priced, claims: Sequence[Claim], namespaces: Namespaces, estimate: Mapping[str, Any]) -> Iterator[Item]:
    """Yield the volumes of this environment, and all that the estimate has besides its nodes. Shared volumes, such as those of EFS, cost by use."""
    size = sum(each.size for each in claims if not each.shared and namespaces.part(each.namespace) != OTHERS)
    if gib := ceil(size / 2**30):
        yield Item(f"{VOLUMES}, {gib} GiB", None if priced.volume_gib is None else float((priced.volume_gib * gib).quantize(CENT)))
    for each in estimate.get("items", ()):
        if each["item"] not in estimate["node_items"]:
            yield Item(each["item"] + (f": {each['quantity']}" if (each["quantity"] or 1) > 1 else ""), each["monthly"])
