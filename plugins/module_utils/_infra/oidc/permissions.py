# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Permissions of groups in a cluster. Pure functions.

admin: everything. reader: read everything except Secrets. approver: read versions and published state, but no logs.
developer: read and change objects in some namespaces, read their published state, and hand in records there.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

ROLES = ("admin", "approver", "developer", "reader")
READER = "slipway:reader"
"""A ClusterRole. A cluster has it once people have roles there."""
PUBLISHED = "slipway-published-"
_LONGEST = 63  # characters of a namespace's name
_OF_THE_CLUSTER = ("reader", "approver", "admin")
_API = "rbac.authorization.k8s.io"
_READ = ["get", "list", "watch"]
_EDIT = [*_READ, "create", "update", "patch", "delete", "deletecollection"]


@dataclass(frozen=True)
class Group:
    """A group as Kubernetes sees it, with its role. ``namespaces``: those of a developer."""

    name: str
    role: str
    namespaces: tuple[str, ...] = ()


def groups(access: Sequence[Mapping[str, Any]], prefix: str) -> tuple[Group, ...]:
    """Return the groups of an inventory. Raise ``InvalidInput`` for an entry that permits nothing, or more than it says."""
    found = []
    for index, entry in enumerate(access):
        name, role, namespaces = str(entry.get("group") or ""), entry.get("role"), tuple(map(str, entry.get("namespaces") or ()))
        if not name:
            raise InvalidInput(f"access[{index}]: group is missing; write a group as it is in the tokens")
        if role not in ROLES:
            raise InvalidInput(f"access[{index}]: the role of {name} is {role}; write {', '.join(ROLES[:-1])} or {ROLES[-1]}")
        if role != "developer" and namespaces:
            raise InvalidInput(f"access[{index}]: {name} has namespaces, which only a developer has; remove them, or write role: developer")
        found.append(Group(prefix + name, role, namespaces))
    return tuple(found)


def developed(people: Sequence[Group], namespaces: Sequence[str]) -> list[str]:
    """Return all namespaces in which somebody is a developer. ``namespaces``: those of other people, such as IAM roles."""
    return sorted({*namespaces, *(namespace for group in people for namespace in group.namespaces)})


def published(namespace: str) -> str:
    """Return the namespace with the published state of the environment whose services are in ``namespace``."""
    name = PUBLISHED + namespace
    return name if len(name) <= _LONGEST else f"{name[: _LONGEST - 9]}-{hashlib.sha256(name.encode()).hexdigest()[:8]}"


def objects(people: Sequence[Group], namespaces: Sequence[str] = ()) -> list[dict[str, Any]]:
    """Return the roles and their bindings.

    The groups slipway:readers, slipway:approvers and slipway:developers:<namespace> are for access entries of EKS.
    """
    readers, approvers, admins = ([group.name for group in people if group.role == role] for role in _OF_THE_CLUSTER)
    found = [
        _reader(),
        _approver(),
        _developer(),
        _recorder(),
        _binding("slipway:readers", "view", ["slipway:readers", *readers]),
        _binding("slipway:readers-of-the-cluster", READER, ["slipway:readers", *readers]),
        _binding("slipway:approvers", "slipway:approver", ["slipway:approvers", *approvers]),
    ]
    if admins:
        found.append(_binding("slipway:admins", "cluster-admin", admins))
    for namespace in developed(people, namespaces):
        own = [f"slipway:developers:{namespace}", *(group.name for group in people if namespace in group.namespaces)]
        found += [_binding("slipway:developers", "edit", own, namespace), _binding("slipway:developers-of-routes", "slipway:developer", own, namespace)]
        found.append(_binding("slipway:developers-as-readers", READER, own, namespace))
        found.append(_binding("slipway:developers", "slipway:recorder", own, published(namespace)))
    return found


def _reader() -> dict[str, Any]:
    """Kubernetes' own role view excludes Secrets and objects outside of namespaces. This role adds the latter; Secrets stay excluded."""
    networks, storage = ["gateway.k8s.aws", "gateway.networking.k8s.io", "networking.k8s.io"], ["snapshot.storage.k8s.io", "storage.k8s.io"]
    readable = ["apiextensions.k8s.io", "metrics.k8s.io", _API, "scheduling.k8s.io", *networks, *storage]
    return _role(READER, ([""], ["nodes", "persistentvolumes"], _READ), (readable, ["*"], _READ))


def _approver() -> dict[str, Any]:
    """Plans are among the ConfigMaps, and the rest tells what runs. Logs may have the data of users."""
    workloads = (["apps"], ["deployments", "statefulsets"], _READ), (["batch"], ["cronjobs", "jobs"], _READ)
    return _role("slipway:approver", ([""], ["configmaps", "pods"], _READ), *workloads)


def _recorder() -> dict[str, Any]:
    """Copies are ConfigMaps and records are Secrets, so no record can pass for a copy, and none can be changed."""
    return _role("slipway:recorder", ([""], ["configmaps"], _READ), ([""], ["secrets"], ["create"]))


def _developer() -> dict[str, Any]:
    """Kubernetes' own role edit has no routes and no snapshots, since they are not part of Kubernetes."""
    routes, snapshots = (["gateway.networking.k8s.io"], ["httproutes", "grpcroutes"]), (["snapshot.storage.k8s.io"], ["volumesnapshots"])
    sticky = (["gateway.k8s.aws"], ["listenerruleconfigurations"])  # a canary on AWS has one
    return _role("slipway:developer", (*routes, _EDIT), (*sticky, _EDIT), (*snapshots, _EDIT))


def _role(name: str, *rules: tuple[list[str], list[str], list[str]]) -> dict[str, Any]:
    allowed = [{"apiGroups": groups, "resources": resources, "verbs": verbs} for groups, resources, verbs in rules]
    return {"apiVersion": f"{_API}/v1", "kind": "ClusterRole", "metadata": {"name": name}, "rules": allowed}


def _binding(name: str, role: str, names: Sequence[str], namespace: str = "") -> dict[str, Any]:
    """Bind groups to a ClusterRole, in the whole cluster or in a namespace."""
    return {
        "apiVersion": f"{_API}/v1",
        "kind": "RoleBinding" if namespace else "ClusterRoleBinding",
        "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
        "roleRef": {"apiGroup": _API, "kind": "ClusterRole", "name": role},
        "subjects": [{"apiGroup": _API, "kind": "Group", "name": each} for each in names],
    }
