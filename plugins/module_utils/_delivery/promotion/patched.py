# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what the patches of roles will change in the cluster's objects. It only reads.

A role renders its objects from the results of its earlier steps, so a plan can't render them.
It applies the patches to the live objects instead.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patches
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import Patch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import RESULT_SIGN
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.sent import title_of


def results(client: Client | None, sets: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return a line for each value that changes. ``sets``: the ``name``, ``namespace`` and ``patches`` of each."""
    lines: list[str] = []
    for given in sets:
        of_set = patches.read(given["patches"])
        try:
            members = _members(client, ApplySet(given["name"], given["namespace"]), of_set) if client else []
        except Denied:
            lines += [f"{patch.title}: result unknown, since you may not read its objects" for patch in of_set]
        else:
            lines += _lines(of_set, members)
    return [f"{RESULT_SIGN} {line}" for line in lines]


def _members(client: Client, applyset: ApplySet, of_set: Sequence[Patch]) -> list[Object]:
    scope = applyset.read(client)
    if scope is None:
        return []
    wanted_kinds = {kind for patch in of_set for kind in patch.kinds}
    group_kinds = frozenset(name for name in scope.group_kinds if name.partition(".")[0] in wanted_kinds)
    members = applyset.members(client, replace(scope, group_kinds=group_kinds), ()).values()
    return sorted(members, key=title_of)


def _lines(of_set: Sequence[Patch], members: Sequence[Object]) -> Iterator[str]:
    for live in members:
        for path, before, after in patches.differences(live, patches.applied(of_set, live)):
            # Other tools copy the data of a Secret into its annotations.
            is_hidden = live["kind"] == SECRET.kind and before is not None
            yield f"{title_of(live)} {path}: {'(hidden)' if is_hidden else _shown(before)} -> {_shown(after)}"
    for patch in of_set:
        if not any(map(patch.part_of, members)):
            yield f"{patch.title}: result unknown, since it matches no {patch.kind} in the cluster yet"


def _shown(value: Any) -> str:
    return "(none)" if value is None else json.dumps(value, sort_keys=True)
