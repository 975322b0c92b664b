# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the sets that Slipway applied to a cluster, by their parents, and the members of these sets outside of namespaces."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PARENT_TYPE, ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN, SECRET, Kind

_PREFIX = "applyset-"


@dataclass(frozen=True)
class Member:
    """An object of a set. ``namespace`` is "" for cluster-scoped kinds."""

    kind: Kind
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind.kind} {self.namespace}/{self.name}" if self.namespace else f"{self.kind.kind} {self.name}"


def owners(client: Client) -> list[ApplySet]:
    """Return all sets in the cluster, sorted by namespace and name."""
    parents = client.find(SECRET, fields=f"type={PARENT_TYPE}")
    places = sorted((each["metadata"]["namespace"], each["metadata"]["name"]) for each in parents)
    return [ApplySet(name.removeprefix(_PREFIX), namespace) for namespace, name in places if name.startswith(_PREFIX)]


def cluster_wide(client: Client, sets: Iterable[ApplySet], without: Collection[str]) -> list[Member]:
    """Return the cluster-scoped members of these sets, except those of kinds in ``without``."""
    found: dict[Member, None] = {}
    for each in sets:
        scope = each.read(client)
        for key, live in (each.members(client, scope, BUILT_IN.values()) if scope else {}).items():
            if not key.namespace and key.kind not in without:
                kind = client.kind(live["apiVersion"], key.kind)
                if kind:
                    found[Member(kind, "", key.name)] = None
    return list(found)
