# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a claim the volume of its copy, and its own volume to a new claim. No byte is written or deleted.

The name of a claim can't change, but a volume can be reserved for another claim
(https://kubernetes.io/docs/concepts/storage/persistent-volumes/#reserving-a-persistentvolume). A ConfigMap holds the plan until all of it is done.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.claims import COPY, PART
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.jobs import Jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, CONFIG_MAP, POD, VOLUME, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs

_UNFINISHED = "slipway.platform/unfinished"
"""Annotation of a copy until it is restored and compared."""
SWAPPED = "slipway.platform/swapped"
_SIZE: Object = {"f:spec": {"f:resources": {"f:requests": {"f:storage": {}}}}}
_OURS = [{"manager": MANAGER, "operation": "Apply", "apiVersion": "v1", "fieldsType": "FieldsV1", "fieldsV1": _SIZE}]


@dataclass(frozen=True)
class Plan:
    """``leaving``: the uids of the claims to delete, by name. ``coming``: the claims to create, the live one first. ``policies``: by volume."""

    label: str
    keep_as: str
    leaving: dict[str, str]
    coming: list[Object]
    policies: dict[str, str]


def name_of(target: BackupTarget, label: str) -> str:
    """Return the name of the claim of a copy."""
    return f"{target.name}-{label}"


def begin_copy(client: Client, target: BackupTarget, label: str, namespace: str, spec: Object) -> None:
    """Create the claim of a copy. No swap takes it before ``end_copy``."""
    claim = _copy_claim(target, label, namespace, spec)
    client.create(CLAIM, claim | {"metadata": claim["metadata"] | {"annotations": {_UNFINISHED: "true"}}})


def end_copy(client: Client, target: BackupTarget, label: str, namespace: str, annotations: Mapping[str, str]) -> Object:
    return client.merge(CLAIM, namespace, name_of(target, label), {"metadata": {"annotations": {_UNFINISHED: None, **annotations}}})


def _copy_claim(target: BackupTarget, label: str, namespace: str, spec: Object) -> Object:
    return CLAIM.manifest(name_of(target, label), namespace, {PART: short(target.name, 63), COPY: label}, spec=spec)


def pending(client: Client, target: BackupTarget) -> Plan | None:
    """Return the plan of an exchange that was interrupted."""
    found = client.get(CONFIG_MAP, target.namespace, name_of(target, "swap"))
    return Plan(**read_json(found["data"]["plan"], f"the plan of the swap of {target.name}")) if found else None


def swap(jobs: Jobs, target: BackupTarget, label: str, keep_as: str, saved: Object | None) -> None:
    """``saved``: the claim as it was at the backup, in case it is lost."""
    client = jobs.client
    if earlier := pending(client, target):
        _carry_out(jobs, target, earlier)
    live, copy = (client.get(CLAIM, target.namespace, name) for name in (target.claim, name_of(target, label)))
    if not copy:
        if live and (live["metadata"].get("annotations") or {}).get(SWAPPED) == label:
            return
        raise NotFound(f"{target.name} has no copy {label}: there is no claim {target.namespace}/{name_of(target, label)}")
    plan = _plan(client, target, live, copy, keep_as, saved)
    labels, data = {PART: short(target.name, 63)}, {"plan": json.dumps(asdict(plan))}
    client.create(CONFIG_MAP, CONFIG_MAP.manifest(name_of(target, "swap"), target.namespace, labels, data=data))
    _carry_out(jobs, target, plan)


def _check_swap(client: Client, target: BackupTarget, copy: Object, label: str, keep_as: str) -> None:
    if _UNFINISHED in (copy["metadata"].get("annotations") or {}) or not copy["spec"].get("volumeName") or copy["metadata"].get("deletionTimestamp"):
        raise Conflict(f"the copy {label} of {target.name} is incomplete: restore it again")
    if client.get(CLAIM, target.namespace, name_of(target, keep_as)):
        raise Conflict(f"{target.name} has a copy {keep_as} already, so its live data can't be kept under that name: delete the copy first")
    for pod in _mounting(client, target.namespace, target.claim):
        if not pod["metadata"].get("ownerReferences") and pod["status"]["phase"] == "Running":
            raise Busy(f"the pod {target.namespace}/{pod['metadata']['name']} uses {target.claim}, and nothing would start it again: delete it first")


def _plan(client: Client, target: BackupTarget, live: Object | None, copy: Object, keep_as: str, saved: Object | None) -> Plan:
    label = copy["metadata"]["name"].removeprefix(name_of(target, ""))
    _check_swap(client, target, copy, label, keep_as)
    notes = claims.shape(live)["metadata"] if live else (saved or {}).get("metadata", {})
    metadata = notes | {"name": target.claim, "namespace": target.namespace, "annotations": notes.get("annotations", {}) | {SWAPPED: label}}
    metadata |= {key: live["metadata"][key] for key in ("managedFields", "ownerReferences") if key in live["metadata"]} if live else {"managedFields": _OURS}
    coming = [claims.shape(copy) | {"metadata": metadata, "spec": _bound(copy)}]
    if live and live["spec"].get("volumeName") and client.get(VOLUME, None, live["spec"]["volumeName"]):
        coming.append(_copy_claim(target, keep_as, target.namespace, _bound(live)))
    volumes = [_volume(client, each) for each in coming]
    leaving = {each["metadata"]["name"]: each["metadata"]["uid"] for each in (copy, live) if each}
    return Plan(label, keep_as, leaving, coming, {each["metadata"]["name"]: each["spec"]["persistentVolumeReclaimPolicy"] for each in volumes})


def _bound(claim: Object) -> Object:
    return {**claims.shape(claim)["spec"], "volumeName": claim["spec"]["volumeName"]}


def _carry_out(jobs: Jobs, target: BackupTarget, plan: Plan) -> None:
    client, copy = jobs.client, name_of(target, plan.label)
    for volume in plan.policies:
        client.merge(VOLUME, None, volume, {"spec": {"persistentVolumeReclaimPolicy": "Retain"}})
    delete(jobs, target.namespace, copy, plan.leaving[copy])
    # Reserved first: whoever creates the live claim again, be it a StatefulSet or site.yml after a kill, gets this volume and no empty one.
    _reserve(client, plan.coming[0])
    if target.claim in plan.leaving:
        delete(jobs, target.namespace, target.claim, plan.leaving[target.claim])
    for claim in plan.coming:
        _reserve(client, claim)
        with suppress(Conflict):
            client.create(CLAIM, claim)
    for claim in plan.coming:
        _confirm(jobs, claim)
    for volume, policy in plan.policies.items():
        client.merge(VOLUME, None, volume, {"spec": {"persistentVolumeReclaimPolicy": policy}})
    client.delete(CONFIG_MAP, target.namespace, name_of(target, "swap"))


def delete(jobs: Jobs, namespace: str, name: str, uid: str) -> None:
    """Delete a claim, and the pods that hold it. Their successors wait for the next claim of this name, so no workload needs scaling."""

    def remaining() -> list[Object]:
        # Pods first: one that is listed while the claim still exists can't belong to the next claim.
        pods, claim = _mounting(jobs.client, namespace, name), jobs.client.get(CLAIM, namespace, name)
        if not claim or claim["metadata"]["uid"] != uid:
            return []
        for pod in pods:
            if not pod["metadata"].get("deletionTimestamp"):
                jobs.client.delete(POD, namespace, pod["metadata"]["name"], uid=pod["metadata"]["uid"])
        return [*pods, claim]

    jobs.client.delete(CLAIM, namespace, name, uid=uid)
    jobs.until_none(remaining)


def _mounting(client: Client, namespace: str, claim: str) -> list[Object]:
    return [pod for pod in client.find(POD, namespace) if pod["spec"].get("nodeName") and claim in needs.Needs((pod,)).claims]


def _volume(client: Client, claim: Object) -> Object:
    if not (found := client.get(VOLUME, None, claim["spec"]["volumeName"])):
        raise NotFound(f"the volume {claim['spec']['volumeName']} for the claim {claim['metadata']['name']} is gone: restore the data again")
    return found


def _reserve(client: Client, claim: Object) -> None:
    volume, wanted = _volume(client, claim), {key: claim["metadata"][key] for key in ("namespace", "name")}
    if (volume["spec"].get("claimRef") or {}).get("name") != wanted["name"]:
        client.merge(VOLUME, None, volume["metadata"]["name"], {"spec": {"claimRef": wanted | {"uid": None, "resourceVersion": None}}})


def _confirm(jobs: Jobs, claim: Object) -> None:
    """Wait until the claim has its volume. Give its fields back to their earlier managers, whose next change would otherwise be a conflict."""
    metadata, volume = claim["metadata"], claim["spec"]["volumeName"]
    place = (CLAIM, metadata["namespace"], metadata["name"])
    wait.until_bound(jobs.client, *place[1:])
    found = jobs.client.merge(*place, {"metadata": {key: metadata[key] for key in ("labels", "annotations") if metadata.get(key)}})
    if found["spec"].get("volumeName") != volume or found["status"]["phase"] != "Bound":
        raise Conflict(f"somebody made the claim {metadata['name']} with another volume; the data is safe on {volume}: delete that claim, and try again")
    if metadata.get("managedFields"):
        jobs.client.merge(*place, {"metadata": {"managedFields": metadata["managedFields"]}})
