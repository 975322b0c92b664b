# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The account with which Flux or Argo CD applies the services of an environment, and the kinds that it may write.

The account has no right outside the services' namespace. Inside, it has none to Secrets, RBAC, quotas or limits.
"""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds, mesh
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, OPENSHIFT_ROUTE, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.primaries import CANARY

BEFORE_PODS = (
    kinds.CONFIG_MAP,
    kinds.JOB,
    kinds.NETWORK_POLICY,
    kinds.SERVICE,
    BY_NAME["ServiceAccount"],
    mesh.AUTHENTICATION,
    mesh.AUTHORIZATION,
)
WITH_PODS = (
    kinds.AUTOSCALER,
    kinds.CLAIM,
    kinds.CRON_JOB,
    kinds.DEPLOYMENT,
    kinds.STATEFUL_SET,
    kinds.HTTP_ROUTE,
    BY_NAME["PodDisruptionBudget"],
    CANARY,
    Kind(CANARY.group, CANARY.version, "MetricTemplate", "metrictemplates", True),
    OPENSHIFT_ROUTE,
)
"""These wait until all Jobs have ended. Claims are among them: many volumes are only created when a pod asks."""
WRITTEN = (*BEFORE_PODS, *WITH_PODS)
"""All kinds of a service's manifests. The Role, Argo CD's project and the order of applying follow from this."""
WATCHED = (kinds.POD, kinds.REPLICA_SET)
"""Flux lists these to judge a Deployment (fluxcd/cli-utils, pkg/kstatus/polling/statusreaders)."""

_ACCOUNT, _ROLE, _BINDING = (BY_NAME[name] for name in ("ServiceAccount", "Role", "RoleBinding"))
_READ = ("get", "list", "watch")
_WRITE = (*_READ, "create", "update", "patch")


def may_write(manifest: Object, namespace: str) -> bool:
    group, _ = kinds.split_api_version(manifest["apiVersion"])
    known = any((kind.group, kind.kind) == (group, manifest["kind"]) for kind in WRITTEN)
    return known and (manifest["metadata"].get("namespace") or namespace) == namespace


def objects(name: str, home: str, namespace: str) -> list[Object]:
    """Return the account, its Role and their binding. ``home``: the controller's namespace, where Flux looks for it."""
    rules = [
        *_rules((kind for kind in WRITTEN if kind.kind not in kinds.DATA_KINDS), (*_WRITE, "delete")),
        *_rules((kind for kind in WRITTEN if kind.kind in kinds.DATA_KINDS), _WRITE),
        *_rules(WATCHED, _READ),
        # OpenShift asks for these when a Route names its host, and when that changes.
        {"apiGroups": [OPENSHIFT_ROUTE.group], "resources": [f"{OPENSHIFT_ROUTE.plural}/custom-host"], "verbs": ["create", "update"]},
    ]
    role = {"apiGroup": _ROLE.group, "kind": _ROLE.kind, "name": name}
    subject = {"kind": _ACCOUNT.kind, "name": name, "namespace": home}
    return [
        _ACCOUNT.manifest(name, home, automountServiceAccountToken=False),
        _ROLE.manifest(name, namespace, rules=rules),
        _BINDING.manifest(name, namespace, roleRef=role, subjects=[subject]),
    ]


def _rules(allowed: Iterable[Kind], verbs: Iterable[str]) -> list[Object]:
    groups: dict[str, list[str]] = {}
    for kind in allowed:
        groups.setdefault(kind.group, []).append(kind.plural)
    return [{"apiGroups": [key], "resources": sorted(groups[key]), "verbs": list(verbs)} for key in sorted(groups)]
