# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Join requests, use, advice and prices into the result of ``cost_info``. Pure functions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import groupby
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import advice, bill, fit
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.advice import Key, Paste
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.bill import Item, Namespaces
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import (
    JOB,
    RESOURCES,
    Amounts,
    Cluster,
    Container,
    Workload,
    added,
    largest,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.prices import Priced
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.use import PERCENTILE, Use
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words


@dataclass(frozen=True)
class Measured:
    """``unknown``: why use could not be measured, and what mends that; "" if it could."""

    days: int
    uses: Mapping[Key, Use] = field(default_factory=dict)
    unknown: str = ""


@dataclass(frozen=True)
class Row:
    """A container. ``use`` and ``advice``: None if there is none. ``hours``: of data."""

    name: str
    requests: Amounts
    use: Amounts | None
    advice: Amounts | None
    hours: float
    killed: bool


@dataclass(frozen=True)
class Group:
    """A workload. ``kind``: the component of its pods."""

    name: str
    kind: str
    pods: float | None
    monthly: float | None
    containers: tuple[Row, ...]


@dataclass(frozen=True)
class Service:
    name: str
    monthly: float | None
    workloads: tuple[Group, ...]


@dataclass(frozen=True)
class Result:
    """See the module's documentation."""

    environment: str
    services: tuple[Service, ...]
    parts: tuple[Item, ...]
    nodes: Item
    apart: tuple[Item, ...]
    total: float | None
    complete: bool
    assumed: bool
    saving: fit.Saving
    paste: tuple[Paste, ...]
    notes: tuple[str, ...]
    method: tuple[str, ...]
    gaps: tuple[str, ...]
    warnings: list[str]
    changed: bool = False


def report(
    environment: str, cluster: Cluster, priced: Priced, measured: Measured, contexts: Sequence[Context], namespaces: Namespaces, estimate: Mapping[str, Any]
) -> Result:
    uses, workloads = measured.uses, cluster.workloads
    advices = [advice.advise(context, [each for each in workloads if each.service == context.name], uses) for context in contexts]
    advised = {key: requests for each in advices for key, requests in each.requests.items()}
    monthly, parts = bill.divide(priced, cluster.pods, {each.name: _share(each, uses) for each in workloads}, namespaces)
    apart = tuple(bill.apart(priced, cluster.claims, namespaces, estimate))
    nodes = Item(cost_words.nodes(len(priced.nodes)) if priced.nodes else "nodes", _float(priced.total))
    known = [Decimal(str(each.monthly)) for each in (nodes, *apart) if each.monthly is not None]
    gaps = tuple(_gaps(cluster, priced, measured, apart))
    return Result(
        environment=environment,
        services=tuple(_service(name, list(own), monthly, uses, advised) for name, own in groupby(workloads, lambda each: each.service)),
        parts=parts,
        nodes=nodes,
        apart=apart,
        total=float(sum(known)) if known else None,
        complete=len(known) == 1 + len(apart) and not priced.gaps,
        assumed=priced.assumed,
        saving=fit.saving(priced, cluster.pods, {each.key: _advised_pod(each, advised) for each in workloads}),
        paste=tuple(one for each in advices for one in each.pastes),
        notes=(*_about_data(workloads, measured, contexts), *(note for each in advices for note in each.notes)),
        method=tuple(_method(priced, measured, namespaces, estimate)),
        gaps=gaps,
        warnings=list(gaps),
    )


def _float(value: Decimal | None) -> float | None:
    return None if value is None else float(value)


def _share(workload: Workload, uses: Mapping[Key, Use]) -> dict[str, float]:
    """Return the room that a workload is charged for: of each container, the greater of request and mean use, as OpenCost's specification has it."""
    taken = added(largest([each.requests, *([use.mean] if (use := uses.get((workload.name, each.name))) else [])]) for each in workload.containers)
    return {name: max(taken[name], workload.requests[name]) * (workload.pods or 0) for name in RESOURCES}


def _advised_pod(workload: Workload, advised: Mapping[Key, Amounts]) -> Amounts:
    """Return the requests of a pod with the advice. Room beyond that of its lasting containers, such as for an init container, stays."""
    old, new = (
        added(each.requests for each in workload.containers),
        added(advised.get((workload.name, each.name), each.requests) for each in workload.containers),
    )
    return {name: max(new[name], workload.requests[name] if workload.requests[name] > old[name] else 0) for name in RESOURCES}


def _service(
    name: str, workloads: Sequence[Workload], monthly: Mapping[str, Decimal | None], uses: Mapping[Key, Use], advised: Mapping[Key, Amounts]
) -> Service:
    def row(workload: Workload, container: Container) -> Row:
        key = (workload.name, container.name)
        use = uses.get(key)
        killed = advice.killed_at(container, use) is not None
        return Row(container.name, container.requests, use.high if use else None, advised.get(key), use.hours if use else 0, killed)

    groups = tuple(
        Group(each.name, each.component, each.pods, None if each.pods is None else _float(monthly[each.name]), tuple(row(each, one) for one in each.containers))
        for each in workloads
    )
    costs = [cost for each in workloads if (cost := monthly[each.name]) is not None]
    return Service(name, float(sum(costs)) if costs else None, groups)


def _about_data(workloads: Sequence[Workload], measured: Measured, contexts: Sequence[Context]) -> Iterator[str]:
    hours = {each.name: max((use.hours for one in each.containers if (use := measured.uses.get((each.name, one.name)))), default=0) for each in workloads}
    lasting = [each for each in workloads if each.component != JOB]
    listed, released = {each.name for each in contexts}, {each.service for each in workloads}
    for text, names in (
        (
            f"no advice from less than {advice.LEAST_HOURS} hours of data",
            [] if measured.unknown else [name for name in hours if hours[name] < advice.LEAST_HOURS],
        ),
        ("without pods at present, as during sleep, and so without a share of the nodes", [each.name for each in lasting if not each.pods]),
        ("without a successful run that tells how long the job takes, and so without dollars", [each.name for each in workloads if each.pods is None]),
        ("in the inventory, but not released", sorted(listed - released)),
        ("released, but not in the inventory, and so without advice", sorted(released - listed)),
    ):
        if names:
            yield f"{text}: {', '.join(names)}"
    yield from _about_kills(workloads, measured)


def _about_kills(workloads: Sequence[Workload], measured: Measured) -> Iterator[str]:
    for workload in workloads:
        for container in workload.containers:
            limit = advice.killed_at(container, measured.uses.get((workload.name, container.name)))
            if limit is not None:
                at = f" at its limit of {cost_words.amount('memory', limit)}, which counts as its peak" if limit else ""
                yield f"{workload.name}, container {container.name}, was killed for memory{at}; it may need much more"


def _method(priced: Priced, measured: Measured, namespaces: Namespaces, estimate: Mapping[str, Any]) -> Iterator[str]:
    yield (
        f"Use is the {PERCENTILE}th percentile of CPU and the peak of memory, of the busiest pod, in the last {cost_words.days(measured.days)}. "
        f"Advice is that CPU, at least {advice.LEAST_CPU}m, and that memory plus {advice.MARGIN} %."
    )
    yield "A service pays for the pods that it has now, by the greater of request and mean use. Idle is the room that nobody pays for."
    yield from (f"Prices: {each}." for each in priced.sources)
    if namespaces.shared:
        yield "The cluster may serve others, too. Nodes, idle room and the total are those of the whole cluster."
    by_use = [each["item"] for each in estimate.get("by_use", ())]
    yield f"Not included: {'; '.join([*by_use, 'shared volumes', 'traffic', 'taxes and discounts'])}."


def _gaps(cluster: Cluster, priced: Priced, measured: Measured, apart: Sequence[Item]) -> Iterator[str]:
    if measured.unknown:
        yield f"use is unknown: {measured.unknown}"
    if cluster.hidden:
        yield f"dollars are unknown, because they need the nodes, pods and claims of the whole cluster: {cluster.hidden}"
    yield from priced.gaps
    if priced.volume_gib is None and any(each.item.startswith(bill.VOLUMES) for each in apart):
        yield "the price of volumes is unknown; write dollars a month for a GiB into the inventory: slipway_prices: {volume_gib: DOLLARS}"
