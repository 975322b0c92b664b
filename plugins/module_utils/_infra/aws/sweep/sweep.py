# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a sweep (module ``aws_sweep``). List; delete stage by stage, until nothing of the stage is left; list again."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.tags import texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import traces
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep import ec2, names, others
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.model import Aliases, Kind, Left, Query, Zone

KINDS: tuple[Kind, ...] = (*ec2.KINDS, *others.KINDS, *names.KINDS)
_SHOWN = 8


@dataclass(frozen=True)
class Result(Converged):
    """``found``, ``kept``, ``left``: kind, id, name, state and reason of each resource. ``left``: not deleted; in check mode, all that are not kept.

    ``ending``: resources that AWS deletes on a scheduled day (``ends``). ``addresses``: DNS names of the load balancers that were found.
    """

    found: list[dict[str, str]] = field(default_factory=list)
    kept: list[dict[str, str]] = field(default_factory=list)
    left: list[dict[str, str]] = field(default_factory=list)
    ending: list[dict[str, str]] = field(default_factory=list)
    addresses: list[str] = field(default_factory=list)


def query(params: Mapping[str, Any]) -> Query:
    """Return the query. Raises ``InvalidInput`` if it would match resources of others, or everything."""
    result = Query(
        texts(params["tags"]),
        tuple(params["clusters"]),
        tuple(params["log_groups"]),
        tuple(Zone(item["zone_id"], item["owner"], item["prefix"]) for item in params["records"]),
        tuple(Aliases(item["zone"], item["zone_id"], tuple(item["names"]), tuple(item["targets"])) for item in params["aliases"]),
        tuple(params["keep"]),
        params["timeout"],
        params["only_own"],
    )
    if not (result.tags or result.clusters or result.log_groups or result.zones or result.aliases):
        raise InvalidInput("tags, clusters, log_groups, records and aliases are empty, which would match everything; set at least one")
    if not all(each.zone or each.zone_id for each in result.aliases):
        raise InvalidInput("aliases: an entry has neither zone nor zone_id; set one of them")
    short = [prefix for prefix in result.log_groups if len(prefix.strip("/").split("/")) < (3 if prefix.startswith("/aws") else 1) or not prefix.strip("/")]
    if short:
        raise InvalidInput(f"log_groups: {', '.join(map(repr, short))} would also match groups of others; write a longer prefix, such as /aws/eks/orders-prod/")
    return result


def sweep(aws: Aws, wanted: Query, check_mode: bool) -> Result:
    """Delete what matches. Raises ``NotReady`` for resources that remain at the deadline, and ``Conflict`` for those that a sweep never deletes."""
    wanted = _without_foreign_clusters(aws, wanted)
    everything = _found(aws, wanted, KINDS)
    found = [left for left in everything if not left.ends]
    doomed = [left for left in found if not left.is_kept(wanted.keep)]
    if not check_mode and doomed:
        _delete_all(aws, wanted)
    deletable = {kind.name for kind in KINDS if kind.delete}
    going = [left for left in doomed if left.kind in deletable]
    return Result(
        before={str(left): left.facts() for left in found},
        after={str(left): {} if left in going else left.facts() for left in found},
        actions=tuple(f"delete {left}" for left in going),
        found=_facts(found),
        kept=_facts(left for left in found if left not in doomed),
        left=_facts(doomed) if check_mode else [],
        ending=[left.facts() | {"ends": left.ends} for left in everything if left.ends],
        addresses=_addresses(found),
    )


def _without_foreign_clusters(aws: Aws, wanted: Query) -> Query:
    """The controllers of a foreign cluster with our name set the same tags as ours."""
    clusters = [name for name in wanted.clusters if not wanted.only_own or traces.had_cluster(aws, name)]
    return replace(wanted, clusters=tuple(clusters))


def _delete_all(aws: Aws, wanted: Query) -> None:
    for stage in sorted({kind.stage for kind in KINDS}):
        _clear(aws, wanted, [kind for kind in KINDS if kind.stage == stage and kind.delete])
    remaining = [left for left in _found(aws, wanted, KINDS) if not left.ends and not left.is_kept(wanted.keep)]
    if remaining:
        advice = "a sweep does not delete these: delete them with their own modules, or list them in keep"
        raise Conflict(f"left in {aws.region}: {_list(remaining)}; {advice}", left=_facts(remaining))


def _addresses(found: list[Left]) -> list[str]:
    return [each.raw["DNSName"] for each in found if "DNSName" in each.raw]


def _found(aws: Aws, wanted: Query, kinds: Iterable[Kind]) -> list[Left]:
    return [left for page in aws.together(lambda kind: kind.find(aws, wanted), kinds) for left in page]


def _clear(aws: Aws, wanted: Query, kinds: list[Kind]) -> None:
    """Delete what each check finds, and retry resources that something else still held at the previous check."""
    doing = {kind.name: kind for kind in kinds}
    asked: dict[Left, str] = {}

    def delete(left: Left) -> None:
        kind = doing[left.kind]
        if left.state in kind.busy or asked.get(left) == "":
            return
        aws.progress(f"deleting {left}")
        try:
            if kind.delete:
                kind.delete(aws, left)
            asked[left] = ""
        except Conflict as error:
            asked[left] = error.message

    def look() -> Seen[None]:
        left = [each for each in _found(aws, wanted, kinds) if not each.is_kept(wanted.keep)]
        aws.together(delete, left)
        held = next((asked[each] for each in left if asked.get(each)), "")
        return Seen(None, f"{_list(left)}{f': {held}' if held else ''}", done=not left)

    until_done(aws, f"sweep of {', '.join(doing) or 'nothing'}", look, wanted.timeout)


def _list(found: list[Left]) -> str:
    more = f" and {len(found) - _SHOWN} more" if len(found) > _SHOWN else ""
    return ", ".join(f"{left}{f' {left.state}' if left.state else ''}" for left in found[:_SHOWN]) + more


def _facts(found: Iterable[Left]) -> list[dict[str, str]]:
    return [left.facts() for left in found]
