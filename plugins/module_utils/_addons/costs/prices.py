# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Price nodes and volumes: by the inventory, else by the list prices of the estimate. Without either, the price is unknown."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import Node
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate import nodes as estimated
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.line import Line, line, total
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.prices import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words

CENT = Decimal("0.01")
ASSUMED_TYPE, ASSUMED_REGION = "m6a.large", "us-east-1"
_TYPE, _REGION = "node.kubernetes.io/instance-type", "topology.kubernetes.io/region"
_SPOT = {("karpenter.sh/capacity-type", "spot"), ("eks.amazonaws.com/capacityType", "SPOT")}
_AUTO = ("eks.amazonaws.com/compute-type", "auto")
_MOST = 10**7
_Price = tuple[Decimal | None, str]


@dataclass(frozen=True)
class Given:
    """The inventory's prices in dollars a month."""

    node: Decimal | None
    node_types: Mapping[str, Decimal]
    volume_gib: Decimal | None


@dataclass(frozen=True)
class Priced:
    """``monthly``: by the name of each node; None if unknown. ``auto_region``: the region if Auto Mode chooses all nodes. ``sources``, ``gaps``: for people."""

    nodes: tuple[Node, ...]
    monthly: Mapping[str, Decimal | None]
    volume_gib: Decimal | None
    auto_region: str
    assumed: bool
    sources: tuple[str, ...]
    gaps: tuple[str, ...]

    @property
    def total(self) -> Decimal | None:
        """The sum of the known prices; None if there is none."""
        found = [each for each in self.monthly.values() if each is not None]
        return sum(found, Decimal(0)) if found else None


def given(prices: Mapping[str, Any] | None) -> Given:
    """Convert ``slipway_prices``. Raise ``InvalidInput`` for a value that is no price."""
    prices = prices or {}
    node, volume = (None if prices.get(key) is None else _price(key, prices[key]) for key in ("node", "volume_gib"))
    return Given(node, {str(name): _price(f"node_types.{name}", each) for name, each in (prices.get("node_types") or {}).items()}, volume)


def _price(key: str, value: Any) -> Decimal:
    try:
        if not isinstance(value, bool) and 0 <= float(value) < _MOST:
            return Decimal(str(float(value)))
    except (TypeError, ValueError):
        pass
    raise InvalidInput(f"slipway_prices.{key}: {value!r} is not a price; write dollars a month as a number without a sign, such as 70.5")


def price(nodes: Sequence[Node], own: Given, embedded: bool) -> Priced:
    """Price the nodes. Those of the embedded cluster are containers that each report the whole machine, so instances of AWS stand in for them."""
    assumed = embedded and own.node is None
    if assumed:
        room = dict(zip(("cpu", "memory"), estimated.room(ASSUMED_TYPE), strict=True))
        nodes = [replace(each, room=room, labels={**each.labels, _TYPE: ASSUMED_TYPE, _REGION: ASSUMED_REGION}) for each in nodes if each.takes_pods]
    found = {each.name: _node(each, own) for each in nodes}
    regions = {each.labels.get(_REGION, "") for each in nodes}
    region = regions.pop() if len(regions) == 1 else ""
    listed = known(region, "ebs-gp3")
    return Priced(
        nodes=tuple(nodes),
        monthly={name: monthly for name, (monthly, _) in found.items()},
        volume_gib=own.volume_gib if own.volume_gib is not None else listed.usd if listed else None,
        auto_region=region if all(_AUTO in each.labels.items() for each in nodes) else "",
        assumed=assumed,
        sources=tuple(_sources(nodes, found.values(), own, assumed)),
        gaps=tuple(_gaps([each for each in nodes if found[each.name][0] is None])),
    )


def _node(node: Node, own: Given) -> _Price:
    """Return the dollars a month of a node, and where they come from."""
    kind, region = node.labels.get(_TYPE, ""), node.labels.get(_REGION, "")
    written = own.node_types.get(kind, own.node)
    if written is not None:
        return written.quantize(CENT), f"{kind and f' ({kind})'} at ${written:,.2f} a month each, from slipway_prices"
    listed = known(region, kind)
    if listed is None or _SPOT & set(node.labels.items()):
        return None, ""
    auto = estimated.of_auto_mode(kind, 1, region) if _AUTO in node.labels.items() else ()
    lines: tuple[Line, ...] = auto or (line(kind, 1, region, kind),)
    what = f"{kind} with Auto Mode and its volume" if auto else kind
    return total(lines), f" ({what}) at ${total(lines):,.2f} a month each, the list price of AWS in {region} on {listed.source.day}"


def _sources(nodes: Sequence[Node], found: Iterable[_Price], own: Given, assumed: bool) -> Iterator[str]:
    begin = "the embedded cluster costs nothing, so these are assumed: " if assumed else ""
    for text, number in Counter(text for monthly, text in found if monthly is not None).items():
        yield f"{begin}{cost_words.nodes(number)}{text}"
    kinds = {each.labels.get(_TYPE, "") for each in nodes}
    if (unused := own.node_types.keys() - kinds) and kinds - own.node_types.keys():  # no warning: an autoscaler may bring such nodes later
        yield f"slipway_prices.node_types names {', '.join(sorted(unused))}, but no node has such a type"


def _gaps(nodes: Sequence[Node]) -> Iterator[str]:
    if nodes:
        kinds = {each.labels.get(_TYPE, "") for each in nodes}
        keys = "node: DOLLARS" if "" in kinds else f"node_types: {{{', '.join(f'{kind}: DOLLARS' for kind in sorted(kinds))}}}"
        yield f"the price of {cost_words.nodes(len(nodes))} is unknown; write dollars a month into the inventory: slipway_prices: {{{keys}}}"
