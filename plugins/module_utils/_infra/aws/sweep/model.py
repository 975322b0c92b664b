# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data types of a sweep: what to look for, what was found, and how to find and delete a kind of resources."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws


@dataclass(frozen=True)
class Zone:
    """Records that external-dns created in a hosted zone. ``owner`` and ``prefix``: its txt-owner-id and txt-prefix."""

    id: str
    owner: str
    prefix: str = ""


@dataclass(frozen=True)
class Aliases:
    """Host names in a hosted zone, given by name or id. ``targets``: DNS names of load balancers in addition to those that the query finds."""

    zone: str
    zone_id: str
    names: tuple[str, ...]
    targets: tuple[str, ...] = ()


@dataclass(frozen=True)
class Query:
    """``tags``: a resource must have all of them. ``clusters``: clusters whose controllers created it. ``log_groups``: prefixes. ``keep``: patterns.

    ``only_own``: take neither a foreign log group for its prefix, nor a network for the tags of a cluster.
    """

    tags: Mapping[str, str] = field(default_factory=dict)
    clusters: tuple[str, ...] = ()
    log_groups: tuple[str, ...] = ()
    zones: tuple[Zone, ...] = ()
    aliases: tuple[Aliases, ...] = ()
    keep: tuple[str, ...] = ()
    timeout: float = 900
    only_own: bool = False

    def keys(self) -> list[str]:
        """Return the tag keys to search by; every matching resource has at least one of them."""
        return [*self.tags, *(_MARKS if self.clusters else ()), *(f"kubernetes.io/cluster/{name}" for name in self.clusters)]

    def claim(self, tags: Mapping[str, str]) -> str:
        """Return the reason why a resource with these tags matches; "" if it does not. Resources that a cluster shares with others do not match."""
        for name in self.clusters:
            marks = [(key, name) for key in _MARKS] + [(f"kubernetes.io/cluster/{name}", "owned")]
            found = next((key for key, value in marks if tags.get(key) == value), "")
            if found:
                return f"{found}: {tags[found]}"
        return "tags" if self.tags and self.tags.items() <= tags.items() else ""


# Keys whose value is the name of a cluster: of the load balancer controller, of EKS and Auto Mode, and of the VPC CNI's network interfaces.
_MARKS = ("elbv2.k8s.aws/cluster", "eks:eks-cluster-name", "aws:eks:cluster-name", "cluster.k8s.amazonaws.com/name")


@dataclass(frozen=True)
class Left:
    """Found resource. ``because``: why it matches. ``raw``: data for its deletion. ``ends``: day on which AWS deletes it, if that is scheduled."""

    kind: str
    id: str
    name: str = ""
    state: str = ""
    because: str = ""
    raw: Mapping[str, Any] = field(default_factory=dict, repr=False, compare=False)
    ends: str = ""
    is_foreign: bool = False

    def __str__(self) -> str:
        has_own_name = self.name and self.name != self.id
        return f"{self.kind} {self.id} ({self.name})" if has_own_name else f"{self.kind} {self.id}"

    def facts(self) -> dict[str, str]:
        return {"kind": self.kind, "id": self.id, "name": self.name, "state": self.state, "because": self.because}

    def is_kept(self, keep: tuple[str, ...]) -> bool:
        if self.is_foreign:
            return True
        texts = [text for text in (self.kind, self.id, self.name) if text]
        return any(fnmatchcase(text, pattern) for text in texts for pattern in keep)


@dataclass(frozen=True)
class Kind:
    """``busy``: states in which a resource is not deleted yet, because it will disappear by itself. ``delete``: None if a sweep never deletes it."""

    name: str
    stage: int
    find: Callable[[Aws, Query], list[Left]]
    delete: Callable[[Aws, Left], object] | None = None
    busy: tuple[str, ...] = ()
