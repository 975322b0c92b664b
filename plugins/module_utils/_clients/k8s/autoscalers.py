# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pass the number of a workload's pods between its manifest and an autoscaler.

Server-side apply gives ``spec.replicas`` an owner. A manifest that drops the field resets it to 1, and one that gains it conflicts with the autoscaler.
https://kubernetes.io/docs/reference/using-api/server-side-apply/#transferring-ownership
"""

from __future__ import annotations

from contextlib import suppress

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import AUTOSCALER, Key, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Item, Plan, obsolete

_HOLDER = f"{MANAGER}-handover"
_SCALERS = {"kube-controller-manager", MANAGER, _HOLDER}
"""The field managers that set the number for an autoscaler: its controller, ``scale_first`` and ``hold``."""


def scale_first(client: Client, item: Item, planned: Plan) -> None:
    """Give a new workload the minimum replicas of its autoscaler, which would otherwise start at one and react up to 15 s later.

    Use the ``scale`` subresource, as the autoscaler does: the number must not become a field of the manifest.
    """
    assert item.kind is not None
    autoscaler = _autoscaler_of(item, planned)
    if autoscaler and (least := autoscaler["spec"].get("minReplicas", 1)) > 1:
        client.merge(item.kind, item.key.namespace, f"{item.key.name}/scale", {"spec": {"replicas": least}})


def handed_over(item: Item, planned: Plan) -> int | None:
    """Return the pods of a workload whose last manifest had their number, and that gets an autoscaler now. Return None for any other object."""
    if item.live is None or not _has_replicas(item.live) or _autoscaler_of(item, planned) is None:
        return None
    applied = (entry for entry in item.live["metadata"].get("managedFields", []) if (entry.get("manager"), entry.get("operation")) == (MANAGER, "Apply"))
    return int(item.live["spec"]["replicas"]) if any("f:replicas" in entry.get("fieldsV1", {}).get("f:spec", {}) for entry in applied) else None


def hold(client: Client, planned: Plan) -> None:
    """Give the number of pods a second owner where the manifest is about to drop it. The autoscaler takes it over when it first scales."""
    for item in planned.items:
        if item.kind is not None and item.live is not None and handed_over(item, planned) is not None:
            hold_replicas(client, item.kind, item.live)


def hold_replicas(client: Client, kind: Kind, live: Object) -> None:
    metadata = {key: live["metadata"][key] for key in ("name", "namespace")}
    number = {"apiVersion": kind.api_version, "kind": kind.kind, "metadata": metadata, "spec": {"replicas": live["spec"]["replicas"]}}
    with suppress(Conflict):  # somebody has scaled it meanwhile, and so owns the number
        client.apply(kind, number, manager=_HOLDER)


def replaced(planned: Plan) -> dict[Key, Object]:
    """Return the autoscalers that left the set while their workloads stay, with a number of pods in their manifests."""
    fixed = [item.key for item in planned.items if _has_replicas(item.manifest)]
    gone = {key: live for key, live in obsolete(planned).items() if key.kind == AUTOSCALER.kind}
    return {key: live for key, live in gone.items() if any(_scales(live, workload) for workload in fixed)}


def left_behind(client: Client, item: Item, planned: Plan, conflict: Conflict) -> bool:
    """Return whether a conflict is only about a number of pods that a former autoscaler has set. The manifest may then take it back."""
    if set(conflict.facts.get("fields", ())) != {".spec.replicas"} or not set(conflict.facts["managers"]) <= _SCALERS:
        return False
    scaling = {live["metadata"]["name"] for live in client.find(AUTOSCALER, item.key.namespace) if _scales(live, item.key)}
    return scaling <= {key.name for key in replaced(planned) if key.namespace == item.key.namespace}


def _autoscaler_of(item: Item, planned: Plan) -> Object | None:
    """Return the set's autoscaler that alone decides the number of this workload's pods."""
    found = (other.manifest for other in planned.items if other.key.kind == AUTOSCALER.kind and _scales(other.manifest, item.key))
    return None if _has_replicas(item.manifest) else next(found, None)


def _has_replicas(workload: Object) -> bool:
    return isinstance(workload.get("spec"), dict) and "replicas" in workload["spec"]


def _scales(autoscaler: Object, workload: Key) -> bool:
    target = (autoscaler.get("spec") or {}).get("scaleTargetRef") or {}  # the server says what is wrong with a manifest
    return (target.get("kind"), autoscaler["metadata"].get("namespace"), target.get("name")) == (workload.kind, workload.namespace, workload.name)
