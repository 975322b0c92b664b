# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects by which Flux pulls a tree: https://fluxcd.io/flux/components/kustomize/kustomizations/

Flux applies everything of a Kustomization at the same time, and a failure stops all of it. So each service has two of its own, and their list is in the
tree, too. The objects of ``flux.yaml`` stay the same whatever the services are.

Only those of a service read its folder, and they impersonate the environment's account:
https://fluxcd.io/flux/installation/configuration/multitenancy/
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Collection, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import arrange
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import FIRST, KEPT_BY_FLUX, THEN, Puller
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import FLUX_TREE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPANION, WITH_DATA

API, SOURCES = "kustomize.toolkit.fluxcd.io/v1", "source.toolkit.fluxcd.io/v1"
FILE, ENTRY, PARTS, CHARTS = "flux.yaml", "_flux", "_parts", "_charts"
"""The folders begin with _, which the name of no service does."""
_LEFT_OUT = "$patch: delete\napiVersion: v1\nkind: any\nmetadata:\n  name: any\n"
_LABEL_LENGTH = 63
# A database that a service brings along must start with the migration, which may need it.
_LATER = [{"kind": "|".join(THEN), "labelSelector": f"{COMPANION}!={WITH_DATA}"}]
_EARLIER = [{"kind": "|".join(FIRST)}, {"kind": "|".join(THEN), "labelSelector": f"{COMPANION}={WITH_DATA}"}]


def name(puller: Puller, suffix: str = "") -> str:
    """Return the name of a Kustomization. Flux writes it into a label. Suffixes of services begin with a dot, so that none takes the name of another part."""
    whole = f"slipway-{puller.environment}{suffix}"
    return whole if len(whole) <= _LABEL_LENGTH else f"{whole[:54].rstrip('.-')}-{hashlib.sha256(whole.encode()).hexdigest()[:8]}"


def once(puller: Puller) -> list[Object]:
    """Return the objects of flux.yaml.

    Kustomizations of these two names have applied all workloads of earlier trees. Flux would delete those if one of them pruned, or left this file.
    """
    others = "|".join(kind for kind in (*FIRST, *THEN) if kind != "Namespace")
    first = _kustomization(puller, "-first", "", prune=False, patches=_without(others))
    return [*([_repository(puller)] if puller.has_own_source else []), first, _kustomization(puller, "", ENTRY, prune=False)]


def files(puller: Puller, services: Sequence[str], charts: bool, after_charts: Collection[str]) -> dict[str, str]:
    """Return the folders with the further Kustomizations. ``after_charts``: services whose migration needs charts."""
    # An earlier flux.yaml that comes back must not take the services with it.
    listing = _kustomization(puller, "-parts", PARTS)
    listing["metadata"]["annotations"] = dict(KEPT_BY_FLUX)
    parts = [_kustomization(puller, "-namespace", "", wait=True, patches=_without("Namespace"))]
    parts += [_kustomization(puller, "-charts", CHARTS, wait=True)] if charts else []
    for service in services:
        before = _after(puller, "-namespace", *(["-charts"] if service in after_charts else []))
        parts.append(_of_service(puller, service, ".first", before, _LATER))
        parts.append(_of_service(puller, service, "", _after(puller, f".{service}.first"), _EARLIER))
    return arrange.folder(ENTRY, {"parts.yaml": [listing]}) | arrange.folder(PARTS, {"parts.yaml": parts})


def metadata(puller: Puller, called: str) -> dict[str, Any]:
    return {"name": called, "namespace": puller.controller_namespace, "labels": {FLUX_TREE: name(puller)}}


def source_name(puller: Puller) -> str:
    return name(puller) if puller.has_own_source else puller.source


def _repository(puller: Puller) -> Object:
    # Flux can't follow HEAD.
    revision = "main" if puller.revision == "HEAD" else puller.revision
    key = "commit" if re.fullmatch("[0-9a-f]{40}", revision) else "name" if revision.startswith("refs/") else "branch"
    login = {"secretRef": {"name": name(puller)}} if puller.login_files else {}
    spec = {"interval": "1m", "url": credentials.as_url(puller.repository), "ref": {key: revision}, **login}
    return {"apiVersion": SOURCES, "kind": "GitRepository", "metadata": metadata(puller, name(puller)), "spec": spec}


def _of_service(puller: Puller, service: str, step: str, after: list[dict[str, str]], others: list[Any]) -> Object:
    limited = {"path": f"./{puller.folder}/{service}", "serviceAccountName": puller.account_name}
    patches = [{"target": dict(target), "patch": _LEFT_OUT} for target in others]
    return _kustomization(puller, f".{service}{step}", "", dependsOn=after, wait=True, patches=patches, **limited)


def _kustomization(puller: Puller, suffix: str, folder: str, **more: Any) -> Object:
    """``folder``: below that of the administrators."""
    spec = {
        "interval": "10m",
        "retryInterval": "1m",
        # Until then, a wait for pods also holds back the commit that mends them. A longer migration only takes another try.
        "timeout": "3m",
        "path": f"./{puller.admin_folder}/{folder}".rstrip("/"),
        "prune": True,
        "sourceRef": {"kind": "GitRepository", "name": source_name(puller)},
    }
    return {"apiVersion": API, "kind": "Kustomization", "metadata": metadata(puller, name(puller, suffix)), "spec": spec | more}


def _after(puller: Puller, *suffixes: str) -> list[dict[str, str]]:
    return [{"name": name(puller, suffix)} for suffix in suffixes]


def _without(kinds: str) -> list[dict[str, Any]]:
    return [{"target": {"kind": kinds}, "patch": _LEFT_OUT}]
