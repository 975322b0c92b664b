# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rights of principals in a cluster, as its access entries say. Nothing is looked up or changed."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from simulator.eks.cluster_rules import WITH_API
from simulator.eks.principals import Principal, parse
from simulator.eks.state import Cluster, Granted, Json


@dataclass(frozen=True)
class Grant:
    """An access policy; ``namespaces`` is None when it holds in the whole cluster."""

    policy: str
    namespaces: tuple[str, ...] | None


@dataclass(frozen=True)
class Access:
    """A principal's access: ``username`` and ``groups`` for RBAC, and the ``grants`` that EKS adds. Without groups and grants it has no rights."""

    username: str
    groups: tuple[str, ...]
    grants: tuple[Grant, ...]
    entry: str


def access_of(cluster: Cluster, arn: str, now: datetime) -> Access | None:
    """Return the rights of this ARN in the cluster; None if it has no entry in effect yet, so that the API server answers 401.

    ``arn`` comes from GetCallerIdentity and names a user or an assumed role. An assumed role counts as its role, whatever that role's path. The aws-auth
    ConfigMap is in the cluster and is not read: in CONFIG_MAP mode, only the creator is known here.
    """
    principal = parse(arn)
    if principal is None:
        return None
    if cluster.mode not in WITH_API:
        creator = parse(cluster.creator)
        known = creator is not None and creator.key == principal.key and cluster.bootstrap_admin
        return Access("kubernetes-admin", ("system:masters",), (), "") if known else None
    granted = cluster.counting(now)
    for entry_arn, entry in granted.entries.items():
        of_entry = parse(entry_arn)
        if of_entry and of_entry.key == principal.key:
            return _access(granted, entry_arn, entry, principal)
    return None


def _access(granted: Granted, arn: str, entry: Json, principal: Principal) -> Access:
    username = str(entry["username"])
    # The session of a node's role is the id of its instance, which has no name of its own here.
    instance = {"EC2PrivateDNSName": principal.session}
    values = {"SessionName": principal.session.replace("@", "-"), "SessionNameRaw": principal.session, "AccountID": principal.account, **instance}
    for name, value in values.items():
        username = username.replace(f"{{{{{name}}}}}", value)
    grants = tuple(_grant(association) for association in granted.policies[arn].values())
    return Access(username, tuple(entry["kubernetesGroups"]), grants, arn)


def _grant(association: Json) -> Grant:
    name, scope = str(association["policyArn"]).rpartition("/")[2], association["accessScope"]
    return Grant(name, tuple(scope["namespaces"]) if scope["type"] == "namespace" else None)
