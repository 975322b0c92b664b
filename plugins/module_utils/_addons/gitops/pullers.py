# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let Flux or Argo CD apply the tree as a release would: Jobs end before pods of the new version start, and data is never deleted.

Both read annotations of the objects, and objects of their own that name the repository. These are in ``flux.py`` and ``argocd.py``.

- https://fluxcd.io/flux/components/kustomize/kustomizations/
- https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves/ and sync-options/
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_option_on
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials, labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DATA_KINDS, Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN

_OF_THE_NAMESPACE = ("ExternalSecret", "LimitRange", "Namespace", "ResourceQuota", "Role", "RoleBinding", "SecretStore")
FIRST = tuple(sorted([*_OF_THE_NAMESPACE, *(kind.kind for kind in account.BEFORE_PODS)]))
THEN = tuple(sorted(kind.kind for kind in account.WITH_PODS))

# Flux deletes what left the tree before the new pods are ready. The old ones still need their configuration if they move to another node.
_KEPT_KINDS = DATA_KINDS | {"ConfigMap"}
KEPT_BY_FLUX = {"kustomize.toolkit.fluxcd.io/prune": "disabled"}


@dataclass(frozen=True)
class Puller:
    """The controller that pulls the GitOps repository, with its settings from ``slipway_tree``.

    ``controller``: ``flux``, ``argocd``, or "" if the inventory names none.
    ``environment``, ``folder``: the environment's name, and its folder in the repository.
    ``target``: the namespace of the services.
    ``namespace``: that of the controller's own objects, if the inventory names one; see ``home``.
    ``repository``, ``revision``: the address without a login, and the branch, tag or commit to pull.
    ``source``: the name of Flux's GitRepository.
    ``project``: the project in Argo CD. With ``default``, the services get a project of their own.
    ``rollouts``: ``flagger`` if Flagger carries out the rollouts, else "".
    ``install``: Slipway installs Flux, and points it at the repository.
    ``login_files``: the files with Flux's login to the repository, by the keys of its Secret.
    """

    controller: str
    environment: str
    folder: str
    target: str
    namespace: str = ""
    repository: str = ""
    revision: str = "HEAD"
    source: str = "flux-system"
    project: str = "default"
    rollouts: str = ""
    install: bool = False
    login_files: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, tree: Mapping[str, Any], environment: str, folder: str, target: str) -> Puller:
        """Read the option ``tree``."""
        given = {each.name: tree[each.name] for each in fields(cls) if tree.get(each.name)}
        given |= {"repository": credentials.without_login(given.get("repository", "")), "install": is_option_on(tree.get("install"))}
        return cls(**{"controller": "", **given}, environment=environment, folder=folder, target=target)

    @property
    def controller_namespace(self) -> str:
        """The namespace of the controller's own objects."""
        return self.namespace or ("argocd" if self.controller == "argocd" else "flux-system")

    @property
    def admin_folder(self) -> str:
        return f"{self.folder}/{ADMIN}"

    @property
    def has_account(self) -> bool:
        """Whether the services get an account. A team's project of Argo CD stays, with its roles and sync windows."""
        return self.controller == "flux" or (self.controller == "argocd" and self.project == "default")

    @property
    def account_name(self) -> str:
        return f"slipway-{self.environment}-services"

    @property
    def has_own_source(self) -> bool:
        """Whether the tree has a GitRepository of its own. It never takes the name of the one from which Flux installs itself."""
        return self.install and bool(self.repository)

    def annotate(self, manifests: Sequence[Object]) -> list[Object]:
        """Return the manifests with the annotations that the controller needs."""
        needed = {"flux": _for_flux, "argocd": _for_argocd}.get(self.controller)
        return [with_annotations(manifest, needed(manifest)) for manifest in manifests] if needed else list(manifests)


def with_annotations(manifest: Object, annotations: Mapping[str, str]) -> Object:
    metadata = manifest["metadata"]
    return {**manifest, "metadata": {**metadata, "annotations": {**(metadata.get("annotations") or {}), **annotations}}} if annotations else manifest


def _for_flux(manifest: Object) -> dict[str, str]:
    return KEPT_BY_FLUX if manifest["kind"] in _KEPT_KINDS else {}


def _for_argocd(manifest: Object) -> dict[str, str]:
    kind, is_early = manifest["kind"], labels.of(manifest).get(labels.COMPANION) == labels.WITH_DATA
    kept = {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"} if kind in DATA_KINDS else {}
    return kept | ({"argocd.argoproj.io/sync-wave": "1"} if kind in THEN and not is_early else {})
