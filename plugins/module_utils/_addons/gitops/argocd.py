# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects by which Argo CD pulls a repository: https://argo-cd.readthedocs.io/en/stable/user-guide/projects/

The services' project limits namespace and kinds on every Argo CD. Its account counts only where impersonation is on:
https://argo-cd.readthedocs.io/en/stable/operator-manual/app-sync-using-impersonation/
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import HTTP_ROUTE, SERVICE, Object

FILE, SERVICES = "argocd.yaml", "_services"
_SERVER = "https://kubernetes.default.svc"
_OF_FLAGGER = (SERVICE, HTTP_ROUTE)
"""Flagger keeps Flux away from the objects that it takes over, but not Argo CD."""


def once(puller: Puller) -> list[Object]:
    """Return the objects of argocd.yaml, which a person applies once to point Argo CD at the repository.

    In a team's own project, one Application applies everything. Otherwise there are two: ``<name>-namespace`` applies
    the administrators' folder, and ``<name>`` the services, within a project that limits it to their namespace.

    If ``<name>`` applied everything before the split, it still does not prune the administrators' objects:
    Argo CD ignores live objects that the project forbids (CompareAppState in controller/state.go).
    """
    if not puller.repository:
        advice = "add -e repository=<URL>, or set slipway_tree.repository in the inventory"
        raise InvalidInput(f"Argo CD needs the address of the repository: {advice}")
    name = f"slipway-{puller.environment}"
    if not puller.has_account:
        return [_application(puller, name, puller.project, puller.folder)]
    return [
        _project(puller, name),
        _application(puller, f"{name}-namespace", puller.project, puller.admin_folder),
        _application(puller, name, name, f"{puller.folder}/{SERVICES}"),
    ]


def _project(puller: Puller, name: str) -> Object:
    """A project allows no cluster-wide kind unless it lists one. The web UI hides kinds that are not listed."""
    allowed = sorted((kind.group, kind.kind) for kind in (*account.WRITTEN, *account.WATCHED))
    impersonated = {"defaultServiceAccount": f"{puller.controller_namespace}:{puller.account_name}"}
    spec = {
        "sourceRepos": [puller.repository],
        "destinations": [_destination(puller)],
        "destinationServiceAccounts": [_destination(puller) | impersonated],
        "namespaceResourceWhitelist": [{"group": group, "kind": kind} for group, kind in allowed],
    }
    return _object(puller, "AppProject", name, spec)


def _application(puller: Puller, name: str, project: str, path: str) -> Object:
    options = ["ServerSideApply=true", "PruneLast=true"]
    options += ["RespectIgnoreDifferences=true"] if puller.rollouts else []
    ignored = [{"group": each.group, "kind": each.kind, "managedFieldsManagers": ["flagger"]} for each in _OF_FLAGGER]
    spec = {
        "project": project,
        "source": {"repoURL": puller.repository, "targetRevision": puller.revision, "path": path},
        "destination": _destination(puller),
        "syncPolicy": {"automated": {"prune": True, "selfHeal": True}, "syncOptions": options},
        **({"ignoreDifferences": ignored} if puller.rollouts else {}),
    }
    return _object(puller, "Application", name, spec)


def _destination(puller: Puller) -> dict[str, str]:
    return {"server": _SERVER, "namespace": puller.target}


def _object(puller: Puller, kind: str, name: str, spec: Object) -> Object:
    metadata = {"name": name, "namespace": puller.controller_namespace}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}
