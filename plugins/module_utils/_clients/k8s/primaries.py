# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the Deployment that serves the users of a service under Flagger, and tell whether it has the committed version.

Flagger copies the Deployment ``shop`` of the tree, its target, to ``shop-primary``. The target has pods only while Flagger judges a new version. The primary
has none of the target's labels. Its pods have them all, but the label with their name ends in ``-primary``, too.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import TYPE_CHECKING, Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import PRIMARY

if TYPE_CHECKING:  # the daily commands start without the client
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client

CANARY = Kind("flagger.app", "v1beta1", "Canary", "canaries", True)
MARK = "slipway.platform/rollouts"
"""Annotation of a target. Without it, nobody needs to ask for a primary."""
SERVING, WAITING, REJECTED = "serving", "waiting", "rejected"
_AT_REST = ("Initialized", "Succeeded", "Failed")

Lookup = Callable[[str], Object | None]
"""Returns the Deployment with a name, or None."""


def lookup(client: Client, namespace: str) -> Lookup:
    return lambda name: client.get(DEPLOYMENT, namespace, name)


def is_target(workload: Mapping[str, Any]) -> bool:
    return MARK in (workload["metadata"].get("annotations") or {}) and not _is_primary(workload)


def name_of(workload: Mapping[str, Any]) -> str:
    """Return the name that a workload has in the manifests."""
    return str(workload["metadata"]["name"]).removesuffix(PRIMARY if _is_primary(workload) else "")


def serving(workloads: Iterable[Object], get: Lookup) -> list[Object]:
    """Return the workloads, with its primary in place of each target that has one. The primary gets the labels of the target."""
    return [_primary_of(each, get) or each for each in workloads if not _is_primary(each)]


def with_primaries(workloads: Iterable[Object], get: Lookup) -> list[Object]:
    """Return the workloads and their primaries: all that may have pods."""
    return [found for each in workloads if not _is_primary(each) for found in (each, _primary_of(each, get)) if found]


def progress(target: Object, primary: Object | None, canary: Object | None) -> dict[str, str]:
    """Return ``state`` and ``reason``: whether users have the version of the target, or Flagger works on it, or has rolled it back."""
    name, namespace = target["metadata"]["name"], target["metadata"]["namespace"]
    status = (canary or {}).get("status") or {}
    phase, look = status.get("phase"), f"kubectl --namespace {namespace} describe canary {name}"
    if primary is None or phase in (None, "", "Initializing"):
        return {"state": WAITING, "reason": f"Flagger has not taken it over yet; see {look}"}
    if phase not in _AT_REST:
        share = f", and {status['canaryWeight']} % of the users get it" if status.get("canaryWeight") else ""
        return {"state": WAITING, "reason": f"Flagger rolls the committed version out ({phase}){share}"}
    if _pods(target) == _pods(primary):
        return {"state": SERVING, "reason": ""}
    if phase == "Failed" and _has_seen(status, target):
        return {"state": REJECTED, "reason": f"Flagger has rolled the committed version back, and users get the one before; for the cause, see {look}"}
    return {"state": WAITING, "reason": "Flagger has not begun with the committed version yet"}


def _is_primary(workload: Mapping[str, Any]) -> bool:
    """A team's Flagger may be set to copy labels, so that a search by them finds primaries, too."""
    return any(owner["kind"] == CANARY.kind for owner in workload["metadata"].get("ownerReferences") or ())


def _primary_of(target: Object, get: Lookup) -> Object | None:
    primary = get(target["metadata"]["name"] + PRIMARY) if is_target(target) else None
    if primary is None:
        return None
    template = primary["spec"]["template"]
    template = template | {"metadata": template["metadata"] | {"labels": target["spec"]["template"]["metadata"]["labels"]}}
    return primary | {"metadata": primary["metadata"] | {"labels": target["metadata"]["labels"]}, "spec": primary["spec"] | {"template": template}}


def _pods(deployment: Object) -> str:
    """Return the specification of the pods, without what Flagger appends to the names in its copy."""
    return json.dumps(deployment["spec"]["template"]["spec"], sort_keys=True).replace(PRIMARY, "")


def _has_seen(status: Mapping[str, Any], target: Object) -> bool:
    """Tell a failure of this version from one of the version before, which the Canary shows until Flagger's next round. Each round renews its time."""
    writers = [each for each in target["metadata"].get("managedFields") or () if "f:template" in each.get("fieldsV1", {}).get("f:spec", {})]
    changed = max((datetime.fromisoformat(each["time"]) for each in writers if each.get("time")), default=None)
    return changed is not None and not target["spec"].get("replicas") and datetime.fromisoformat(status["lastTransitionTime"]) > changed
