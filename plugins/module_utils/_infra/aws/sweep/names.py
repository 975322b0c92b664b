# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and delete DNS records that point to load balancers of the sweep. They are deleted first, so that no name leads to an address that somebody else gets.

Records with other targets may belong to somebody who uses the name now: report but never delete them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import ZoneSelector
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import host, target
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep import ec2
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.model import Aliases, Kind, Left, Query
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.others import delete_record

_TYPES = ("A", "AAAA", "CNAME")
ELSEWHERE = "record elsewhere"


def records(kind: str, ours: bool) -> Callable[[Aws, Query], list[Left]]:
    """Return a function that lists the records that point to load balancers of the query, or those that do not."""

    def find(aws: Aws, query: Query) -> list[Left]:
        if not query.aliases:
            return []
        claimed = {host(left.raw["DNSName"]) for left in ec2.LOAD_BALANCERS(aws, query)}
        return [left for each in query.aliases for left in _of_zone(aws, each, claimed | {host(name) for name in each.targets}, kind, ours)]

    return find


def _of_zone(aws: Aws, wanted: Aliases, targets: set[str], kind: str, ours: bool) -> Iterator[Left]:
    try:
        zone = zones.find(aws, ZoneSelector(wanted.zone_id, host(wanted.zone), private=False))
    except NotFound:
        return  # a deleted zone has no records
    for name in wanted.names:
        answer = aws.call("route53", "list_resource_record_sets", HostedZoneId=zone.id, StartRecordName=f"{name}.", MaxItems="100")
        for each in answer["ResourceRecordSets"]:
            if host(each["Name"]) == host(name) and each["Type"] in _TYPES:
                leads = target(each)
                if (leads in targets and "AliasTarget" in each) == ours:
                    yield Left(kind, f"{name} {each['Type']}", because=f"leads to {leads}", raw={"zone": zone.id, "record": each})


KINDS: tuple[Kind, ...] = (
    Kind("alias record", -1, records("alias record", ours=True), delete_record),
    Kind(ELSEWHERE, 7, records(ELSEWHERE, ours=False)),
)
