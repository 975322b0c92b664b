# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults to inject into EKS. Plan each before the call that it should hit. A fault hits once, unless its docstring says that it stays."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

LATER = {
    "AssociateIdentityProviderConfig": ("update", ""),
    "CreateAddon": ("addon", "addonName"),
    "CreateCluster": ("cluster", ""),
    "CreateNodegroup": ("nodegroup", "nodegroupName"),
    "UpdateAddon": ("update", ""),
    "UpdateClusterConfig": ("update", ""),
    "UpdateClusterVersion": ("update", ""),
    "UpdateNodegroupConfig": ("update", ""),
    "UpdateNodegroupVersion": ("update", ""),
}
"""Asynchronous operations that can fail after they were accepted: the kind of thing that fails, and the parameter that names it."""


@dataclass(frozen=True)
class Issue:
    """``code``: a value of the model's ClusterIssueCode, ErrorCode, AddonIssueCode or NodegroupIssueCode, depending on the resource."""

    code: str
    message: str
    resource_ids: tuple[str, ...] = ()

    def shown(self) -> dict[str, object]:
        """Return the issue in the format of a health issue."""
        return {"code": self.code, "message": self.message, "resourceIds": list(self.resource_ids)}


@dataclass(frozen=True)
class Finding:
    """An injected result of an insight, which replaces the simulator's own."""

    status: str
    reason: str


class Faults:
    def __init__(self) -> None:
        self.held: set[str] = set()
        self.waiting: list[tuple[str, Callable[[datetime], None]]] = []
        self.findings: dict[tuple[str, str], Finding] = {}
        self.conflicts: dict[tuple[str, str], str] = {}
        self._planned: dict[tuple[str, ...], Issue] = {}

    def fail_cluster(self, name: str, code: str, message: str, *resource_ids: str) -> None:
        """Make the next cluster of this name end FAILED, with this health issue."""
        self._planned["cluster", name] = Issue(code, message, resource_ids)

    def fail_update(self, cluster: str, kind: str, code: str, message: str, *resource_ids: str) -> None:
        """Make the cluster's next update of this type (UpdateType: VersionUpdate, AddonUpdate, ...) end Failed, without changing anything."""
        self._planned["update", cluster, kind] = Issue(code, message, resource_ids)

    def degrade_addon(self, cluster: str, name: str, code: str, message: str, *resource_ids: str) -> None:
        """Make the add-on end DEGRADED when it is next created or updated."""
        self._planned["addon", cluster, name] = Issue(code, message, resource_ids)

    def fail_nodegroup(self, cluster: str, name: str, code: str, message: str, *resource_ids: str) -> None:
        """Make the next node group of this name end CREATE_FAILED."""
        self._planned["nodegroup", cluster, name] = Issue(code, message, resource_ids)

    def fail_next(self, operation: str, parameters: Mapping[str, Any], code: str, message: str) -> None:
        """Fail the asynchronous operation that this call will start. An update fails regardless of its type."""
        cluster = parameters.get("clusterName") or parameters["name"]
        kind, name = LATER[operation]
        self._planned[(kind, cluster) if kind == "cluster" else (kind, cluster, parameters.get(name, ""))] = Issue(code, message)

    def conflict(self, cluster: str, addon: str, fields: str) -> None:
        """Simulate a manual change of ``fields`` (``DaemonSet.apps kube-proxy - .spec.template``). The fault stays until an add-on call overwrites them."""
        self.conflicts[cluster, addon] = fields

    def find(self, cluster: str, insight: str, status: str, reason: str) -> None:
        """Make the insight of this name report PASSING, WARNING, ERROR or UNKNOWN. The fault stays."""
        self.findings[cluster, insight] = Finding(status, reason)

    def hold(self, cluster: str) -> None:
        """Suspend operations on this cluster until ``release``, to simulate a cluster that an interrupted run left half-created."""
        self.held.add(cluster)

    def release(self, cluster: str, now: datetime) -> None:
        self.held.discard(cluster)
        due = [what for name, what in self.waiting if name == cluster]
        self.waiting = [(name, what) for name, what in self.waiting if name != cluster]
        for what in due:
            what(now)

    def hits(self, *what: str) -> Issue | None:
        """Return the fault that is planned for this operation, only once."""
        return self._planned.pop(what, None)
