# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mark a service's Deployments with the hash of all its manifests, so that the cluster tells which commit it runs."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import with_annotations
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import MANIFESTS_HASH
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of


def stamped(manifests: Sequence[Object]) -> list[Object]:
    """The annotation is not in the template, so it replaces no pod."""
    return [with_annotations(each, {MANIFESTS_HASH: _hash(manifests, service_of(each))}) if _carries_one(each) else each for each in manifests]


def of(deployment: Object) -> str:
    return str(((deployment.get("metadata") or {}).get("annotations") or {}).get(MANIFESTS_HASH, ""))


def running(deployments: Iterable[Object]) -> dict[str, set[str]]:
    """Return the hashes of each service's Deployments in a cluster; "" for one that still replaces its pods."""
    found: dict[str, set[str]] = {}
    for each in (one for one in deployments if of(one) and not one["metadata"].get("ownerReferences")):
        found.setdefault(service_of(each), set()).add(of(each) if _has_settled(each) else "")
    return found


def _carries_one(manifest: Object) -> bool:
    return manifest["kind"] == "Deployment" and bool(service_of(manifest))


def _hash(manifests: Sequence[Object], service: str) -> str:
    texts = sorted(json.dumps(each, sort_keys=True) for each in manifests if service_of(each) == service)
    return hashlib.sha256("\n".join(texts).encode()).hexdigest()[:16]


def _has_settled(deployment: Object) -> bool:
    status = deployment.get("status") or {}
    is_seen = status.get("observedGeneration", 0) >= deployment["metadata"].get("generation", 0)
    return bool(is_seen and status.get("updatedReplicas", 0) == status.get("replicas", 0))
