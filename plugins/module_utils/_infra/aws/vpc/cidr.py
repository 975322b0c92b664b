# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide a VPC's range into subnets, by a rule or as the options say, and check the result before anything is changed.

The rule divides the range into eighths. The private subnet of the n-th zone is the n-th eighth. The seventh eighth is divided into eight again, for the
public subnets. The last eighth is divided into quarters, one for each isolated set, and each quarter into eight, one for each zone. This leaves room for
six zones and four sets, and additions at the end move nothing. For 10.0.0.0/16, private subnets are /19 (8,187 addresses each, since every pod has an
address of its own), public ones /22 and isolated ones /24.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from ipaddress import IPv4Network

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.model import ISOLATED, PRIVATE, PUBLIC

_SIZES = range(16, 29)  # prefix lengths that AWS allows for VPCs and subnets (Amazon VPC user guide)
_SMALLEST, _SMALLEST_ISOLATED = 22, 20  # with these, the rule's public and isolated subnets are /28
_MOST_ZONES, _MOST_SETS = 6, 4


def network(text: str, where: str) -> IPv4Network:
    """Return the range. Raises ``InvalidInput`` for text that is not a range, or not one that AWS allows. ``where``: the option."""
    try:
        found = IPv4Network(text, strict=False)
    except ValueError:
        raise InvalidInput(f"{where}: {text!r} is not an IPv4 range; write a range such as 10.0.0.0/16") from None
    if str(found) != text:
        raise InvalidInput(f"{where}: {text} is an address in {found}; write {found}")
    if found.prefixlen not in _SIZES:
        raise InvalidInput(f"{where}: {text} is too {'large' if found.prefixlen < 16 else 'small'}; AWS allows ranges from /16 to /28")
    return found


def subnets(cidr: str, zones: Sequence[str], given: Mapping[str, Sequence[str]]) -> dict[str, dict[str, str]]:
    """Return CIDRs by tier and zone. ``given``: by tier, in the order of the zones; empty to apply the rule. Raises ``InvalidInput``."""
    whole = network(cidr, "cidr")
    isolated = [tier for tier in given if tier.startswith(ISOLATED)]
    chosen = {tier: _tier(whole, tier, zones, given.get(tier) or ()) for tier in (PUBLIC, PRIVATE)}
    chosen |= {tier: _isolated(whole, tier, number, zones, given[tier]) for number, tier in enumerate(isolated)}
    _apart(whole, {f"{tier} subnet of {zone}": each for tier, row in chosen.items() for zone, each in row.items()})
    return {tier: {zone: str(each) for zone, each in row.items()} for tier, row in chosen.items()}


def overlapping(cidr: str, others: Mapping[str, str]) -> list[str]:
    """Return the names of the ranges that overlap this one."""
    return sorted(name for name, other in others.items() if IPv4Network(cidr).overlaps(IPv4Network(other)))


def _tier(whole: IPv4Network, tier: str, zones: Sequence[str], given: Sequence[str]) -> dict[str, IPv4Network]:
    if given:
        return _given(tier, zones, given)
    if whole.prefixlen > _SMALLEST or len(zones) > _MOST_ZONES:
        raise InvalidInput(f"cidr: the rule can't divide {whole} for {len(zones)} zones (/{_SMALLEST} and {_MOST_ZONES} zones at most); set {tier}.cidrs")
    eighths = list(whole.subnets(3))
    parts = eighths if tier == PRIVATE else list(eighths[_MOST_ZONES].subnets(3))
    return dict(zip(zones, parts, strict=False))


def _isolated(whole: IPv4Network, tier: str, number: int, zones: Sequence[str], given: Sequence[str]) -> dict[str, IPv4Network]:
    if given:
        return _given(tier, zones, given)
    if whole.prefixlen > _SMALLEST_ISOLATED or len(zones) > _MOST_ZONES or number >= _MOST_SETS:
        raise InvalidInput(
            f"isolated: {tier.removeprefix(ISOLATED)} has no room in {whole} by the rule (/{_SMALLEST_ISOLATED}, {_MOST_ZONES} zones and {_MOST_SETS} sets "
            "at most); set its cidrs"
        )
    quarter = list(list(whole.subnets(3))[-1].subnets(2))[number]
    return dict(zip(zones, quarter.subnets(3), strict=False))


def _given(tier: str, zones: Sequence[str], given: Sequence[str]) -> dict[str, IPv4Network]:
    if len(given) != len(zones):
        raise InvalidInput(f"{tier}.cidrs: {len(given)} of {len(zones)} ranges; write one for each zone, in the order of zones, or none")
    return {zone: network(text, f"{tier}.cidrs") for zone, text in zip(zones, given, strict=True)}


def _apart(whole: IPv4Network, chosen: Mapping[str, IPv4Network]) -> None:
    seen: dict[str, IPv4Network] = {}
    for name, each in chosen.items():
        if not each.subnet_of(whole):
            raise InvalidInput(f"{name}: {each} is outside of the VPC's range {whole}; write a part of that")
        taken = next((other for other, there in seen.items() if there.overlaps(each)), None)
        if taken:
            raise InvalidInput(f"{name}: {each} overlaps {seen[taken]}, the {taken}; write ranges that do not overlap")
        seen[name] = each
