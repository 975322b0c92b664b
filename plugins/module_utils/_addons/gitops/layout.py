# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide an environment's manifests by the rights with which the controller applies them.

    stage/shop/      a service, applied with the environment's account
    stage/_admin/    all else, applied with the controller's own rights; only these files name the account

All files are below ``stage/``, because pipelines commit only that folder. ``stage/kustomization.yaml`` builds all
objects, so a Kustomization or Application that an earlier run has pointed at it prunes none of them.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account, argocd, arrange, flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN


def files(puller: Puller, manifests: Sequence[Object]) -> dict[str, str]:
    """Return the files with the manifests and the account, by their paths in the environment's folder."""
    if not puller.has_account:
        return arrange.arrange(manifests)
    limited, apart = list[Object](), list[Object]()
    for manifest in manifests:
        (limited if _is_limited(puller, manifest) else apart).append(manifest)
    apart += account.objects(puller.account_name, puller.controller_namespace, puller.target)
    shared = argocd.SERVICES if puller.controller == "argocd" else ""
    return arrange.arrange(limited, shared, [ADMIN]) | arrange.folder(ADMIN, arrange.by_kind(apart))


def forwarding(environment: Path) -> dict[str, str]:
    """Return files that lead an earlier flux.yaml to the administrators' folder, until somebody deletes them.

    Without a kustomization, Flux would apply the other files of such a folder, and prune all services.
    """
    present = [name for name in (flux.ENTRY, flux.PARTS) if (environment / name).is_dir()]
    return {f"{name}/{arrange.KUSTOMIZATION}": arrange.including([f"../{ADMIN}/{name}"]) for name in present}


def below(folder: str, texts: Mapping[str, str]) -> dict[str, str]:
    return {f"{folder}/{path}": text for path, text in texts.items()}


def _is_limited(puller: Puller, manifest: Object) -> bool:
    """Choose so that no object can be pruned on its way from an earlier layout.

    Flux prunes an object that leaves its Kustomization, so all that belong to no service stay together.
    Argo CD prunes one that leaves its Application, unless the project forbids it.
    """
    allowed, service = account.may_write(manifest, puller.target), service_of(manifest)
    if puller.controller == "argocd":
        return allowed
    if service and not allowed:
        raise InvalidInput(
            f"{manifest['kind']} {manifest['metadata']['name']} has the label of the service {service}, but the "
            f"services' account may write only their own kinds, and only in {puller.target}: remove its label {NAME}"
        )
    return bool(service)
