# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether the advised requests would save a node. Only that saves money: room that a service gives up is idle.

A pod's ``workload`` is the tuple (service, component, process), or None if it belongs to no service.
A ``bound`` pod can't move to another node: it belongs to a DaemonSet, or to the node itself.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import JOB, RESOURCES, Amounts, Node, Pod
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate import nodes as estimated
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.line import total
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.prices import Priced
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ZONE
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words


@dataclass(frozen=True)
class Saving:
    """``nodes`` and ``monthly``: what the advice saves, negative if it needs more; None if unknown. ``text``: a sentence for people."""

    nodes: int | None
    monthly: float | None
    text: str


def saving(priced: Priced, pods: Sequence[Pod], advised: Mapping[tuple[str, str, str], Amounts]) -> Saving:
    """Pack the pods that run now with their requests and with the advice, and compare. ``advised``: the requests of a pod, by workload."""
    nodes = sorted((each for each in priced.nodes if each.takes_pods), key=lambda each: (-each.room["cpu"], -each.room["memory"], each.name))
    names = {each.name for each in nodes}
    before = [each for each in pods if each.node in names and not _is_scheduled_job(each)]
    if not any(each.workload for each in before):
        reason = "no service has pods" if priced.nodes else "the nodes can't be read"
        return Saving(None, None, f"It is unknown whether smaller requests would save a node: {reason}.")
    after = [replace(each, requests=advised.get(each.workload, each.requests)) if each.workload else each for each in before]
    least = _fewest_nodes(nodes, before)
    now, then = (max(least, _needed(nodes, each)) for each in (before, after))
    if now != then:
        return _other_number([priced.monthly[each.name] for each in nodes], now, then)
    if cheaper := _smaller_nodes(priced.auto_region, before, after, least):
        return Saving(0, float(cheaper), f"The advice would save no node, but Auto Mode could choose smaller ones, for about ${cheaper:,.2f} a month less.")
    return Saving(0, 0.0, _no_node(len(nodes), now, least, before != after))


def _is_scheduled_job(pod: Pod) -> bool:
    if not pod.workload:
        return False
    _service, component, _process = pod.workload
    return component == JOB


def _fewest_nodes(nodes: Sequence[Node], pods: Sequence[Pod]) -> int:
    """Return the number of nodes that even the smallest pods need, because replicas spread over the zones."""
    zones = {node.labels.get(ZONE) for node in nodes}
    replicas = Counter(pod.workload for pod in pods if pod.workload)
    return min(len(zones), max(replicas.values()))


def _other_number(monthly: Sequence[Decimal | None], now: int, then: int) -> Saving:
    """Price the step from ``now`` to ``then`` nodes. ``monthly``: the price of each node, in the order of packing."""
    prices = monthly[min(now, then) : max(now, then)]
    money = None if None in prices or max(now, then) > len(monthly) else float(sum(each or 0 for each in prices))
    worth = "" if money is None else f", about ${money:,.2f} a month"
    if then > now:
        text = f"The advice needs {cost_words.nodes(then - now, 'more ')}{worth}: services use more than they request."
        return Saving(now - then, money and -money, text)
    text = f"The advice could save {cost_words.nodes(now - then)}{worth}: the pods would fit on {then} instead of {now}."
    return Saving(now - then, money, text)


def _no_node(have: int, needed: int, least: int, advised: bool) -> str:
    spare = f" The present requests already fit on {needed} of the {have} nodes that take services." if needed < have else ""
    if needed == least:
        reason = f"the replicas of a service need a node in each of {least} zones" if least > 1 else "all pods fit on a single one"
        return f"Smaller requests would save no node: {reason}.{spare}"
    if advised:
        return f"The advice would save no node: the pods need {needed} with it and without it.{spare}"
    return f"No advice changes a request, so it saves no node.{spare}"


def _needed(nodes: Sequence[Node], pods: Sequence[Pod]) -> int:
    """Return the number of nodes after placing each pod, the largest first, on the first node with room. Further nodes are like the first."""
    free = {each.name: [*(each.room[name] for name in RESOURCES), each.most_pods] for each in nodes}
    for pod in pods:
        if pod.bound:
            free[pod.node] = _less(free[pod.node], pod)
    rooms = list(free.values())
    empty, used = rooms[0], 1
    movable = [pod for pod in pods if not pod.bound]
    for pod in sorted(movable, key=lambda each: -_largest_share(each, nodes[0])):
        at = next((at for at, room in enumerate(rooms) if min(_less(room, pod)) >= 0), len(rooms))
        if at == len(rooms):  # it fits nowhere, so add a node
            rooms.append(empty)
        rooms[at] = _less(rooms[at], pod)
        used = max(used, at + 1)
    return used


def _largest_share(pod: Pod, node: Node) -> float:
    """Return the share of the node's CPU or memory that the pod requests, whichever is larger."""
    return max(pod.requests[name] / (node.room[name] or 1) for name in RESOURCES)


def _less(room: Sequence[int], pod: Pod) -> list[int]:
    """Return the CPU, the memory and the number of pods that are still free after placing the pod."""
    return [room[0] - pod.requests["cpu"], room[1] - pod.requests["memory"], room[2] - 1]


def _smaller_nodes(region: str, before: Sequence[Pod], after: Sequence[Pod], zones: int) -> Decimal:
    """Return the dollars a month that the estimate's choice of instances would save."""

    def choice(pods: Sequence[Pod]) -> Decimal:
        same = Counter((each.workload, each.requests["cpu"], each.requests["memory"]) for each in pods if not each.bound)
        return total(estimated.lines([estimated.Pods("", count, cpu, memory) for (_, cpu, memory), count in same.items()], zones, region))

    now, then = (choice(before), choice(after)) if region else (Decimal(0), Decimal(0))
    return max(now - then, Decimal(0)) if then else Decimal(0)
